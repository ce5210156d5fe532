//! Issuing and revoking client certificates.

use alloc::format;
use alloc::vec::Vec;

use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::command::IdentityCommand;
use crate::config::limit;
use crate::event::Event;
use crate::features::dispatch;
use crate::identity::{ANY_SIGNING_TIME, Certificate, CertificateSubject, Unlisted};
use crate::ids::{PrincipalId, Revision};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    pub(crate) fn identity_command(&mut self, command: IdentityCommand) -> Outcome {
        match command {
            IdentityCommand::Issue { principal, serial, expires, instead, expected } => {
                check_not_node(&principal)?;
                let existing = self.subject(&principal).map(|subject| subject.revision);
                check_revision(principal.as_str(), expected, existing)?;
                self.issue_certificate(&principal, serial, expires, instead)
            }
            IdentityCommand::Renew { principal, serial, expires } => {
                check_not_node(&principal)?;
                self.renew_certificate(&principal, serial, expires)
            }
            IdentityCommand::Revoke { principal, serial, expected } => {
                check_not_node(&principal)?;
                self.revoke(&principal, serial, expected)
            }
            IdentityCommand::Reactivate { principal, expected } => {
                check_not_node(&principal)?;
                self.reactivate(&principal, expected)
            }
            IdentityCommand::PutSshKey { .. }
            | IdentityCommand::DeleteSshKey { .. }
            | IdentityCommand::Invite { .. }
            | IdentityCommand::DeletePassword { .. }
            | IdentityCommand::UnbindSso { .. }
            | IdentityCommand::Vouch { .. } => dispatch::misrouted(),
        }
    }

    /// Rejects a new credential for an unknown or revoked principal.
    pub(crate) fn check_principal_active(&self, principal: &PrincipalId) -> Result<(), Rejection> {
        // A mistyped name would admit a user without any permissions.
        if self.permanent_roles(principal).is_empty() {
            return Err(unknown_object("principal", principal.as_str()));
        }
        match self.is_revoked(principal) {
            true => Err(Rejection::IdentityRevoked { principal: principal.as_str().into() }),
            false => Ok(()),
        }
    }

    pub(crate) fn issue_certificate(
        &mut self,
        principal: &PrincipalId,
        serial: u128,
        expires: LogTime,
        instead: bool,
    ) -> Outcome {
        let now = self.certificate_time();
        if expires <= now {
            let (value, min, max) = (expires.0, now.0.saturating_add(1), limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end of a certificate", value, min, max });
        }
        let mut subject = self.subject_or_new(principal);
        subject.reactivated = false;
        subject.certificates.retain(|existing| {
            // Allow for clock skew: a certificate that has just expired may still be in use.
            existing.expires.plus(limits::CERTIFICATE_KEPT) > now
        });
        if instead {
            subject.certificates.retain(|existing| existing.serial == serial);
            subject.unlisted = None;
        }
        if let Some(unlisted) = &mut subject.unlisted {
            unlisted.revoked.retain(|revoked| *revoked != serial);
        }
        if !subject.certificates.iter().any(|existing| existing.serial == serial) {
            let (is, max) = (subject.certificates.len() + 1, limits::CERTIFICATES_PER_HOLDER_MAX);
            limit("certificates of one principal", is, max)?;
            let issued = self.clocks.now;
            subject.certificates.push(Certificate { serial, issued, expires });
        }
        self.put_subject(subject)
    }

    fn renew_certificate(
        &mut self,
        principal: &PrincipalId,
        serial: u128,
        expires: LogTime,
    ) -> Outcome {
        let mut subject = self.subject_or_new(principal);
        // A revoked certificate is no longer listed, so a renewal that races with the revocation
        // fails here.
        let listed = subject.certificates.iter_mut().find(|listed| listed.serial == serial);
        let listed =
            listed.ok_or_else(|| unknown_object("certificate", &format!("{serial:032x}")))?;
        listed.expires = listed.expires.max(expires);
        self.put_subject(subject)
    }

    fn revoke(
        &mut self,
        principal: &PrincipalId,
        serial: Option<u128>,
        expected: Option<Revision>,
    ) -> Outcome {
        let existing = self.subject(principal);
        // Revoking a mistyped name must not appear to succeed.
        if existing.is_none() && self.roles_of(principal).is_empty() {
            return Err(unknown_object("principal", principal.as_str()));
        }
        check_revision(principal.as_str(), expected, existing.map(|subject| subject.revision))?;
        let mut subject = self.subject_or_new(principal);
        match serial {
            None => {
                if self.supports_level(level::STRICT_CREDENTIALS) && !subject.is_revoked() {
                    subject.since = self.signing_time_bound();
                }
                (subject.certificates, subject.unlisted) = (Vec::new(), None);
                subject.reactivated = false;
            }
            Some(serial) => {
                let listed = subject.certificates.len();
                subject.certificates.retain(|existing| existing.serial != serial);
                match &mut subject.unlisted {
                    // The certificate is now unlisted, so it needs an explicit revocation entry.
                    Some(unlisted) if !unlisted.revoked.contains(&serial) => {
                        let max = limits::REVOKED_PER_HOLDER_MAX;
                        limit(
                            "revoked certificates of one principal",
                            unlisted.revoked.len() + 1,
                            max,
                        )?;
                        unlisted.revoked.push(serial);
                    }
                    Some(_) => {}
                    None if subject.certificates.len() == listed => {
                        return Err(unknown_object("certificate", &format!("{serial:032x}")));
                    }
                    None => {}
                }
            }
        }
        let admin = Roles::of(&[Role::Admin]);
        let is_admin =
            self.principals.by_key(principal.as_str()).is_some_and(|p| p.roles.any_of(admin));
        let can_act = subject.can_act(self.certificate_time());
        if is_admin && !can_act && !self.has_another_admin(principal) {
            return Err(Rejection::LastAdmin);
        }
        let revised = self.put_subject(subject)?;
        if serial.is_none() {
            // A stolen key must not become valid again with the next certificate.
            dispatch::on_revocation(self, principal);
        }
        Ok(revised)
    }

    fn reactivate(&mut self, principal: &PrincipalId, expected: Option<Revision>) -> Outcome {
        // An account with only group roles exists through its binding.
        if self.permanent_roles(principal).is_empty() && self.sso_binding(principal).is_none() {
            return Err(unknown_object("principal", principal.as_str()));
        }
        let existing = self.subject(principal).map(|subject| subject.revision);
        check_revision(principal.as_str(), expected, existing)?;
        let mut subject = self.subject_or_new(principal);
        if subject.is_revoked() {
            subject.reactivated = true;
            // Revoking the last certificate by its serial number only suspends passwords and keys.
            dispatch::on_revocation(self, principal);
        }
        self.put_subject(subject)
    }

    /// Invalidates the credentials of a principal that has no roles left, because the name may be
    /// reused.
    pub(crate) fn invalidate_if_roleless(&mut self, principal: &PrincipalId) {
        if !self.permanent_roles(principal).is_empty() {
            return;
        }
        let had_certificates = self.supports_level(level::STRICT_CREDENTIALS)
            && self.invalidate_certificates(principal);
        if dispatch::on_revocation(self, principal) || had_certificates {
            self.events.push(Event::Identity { principal: principal.clone(), revoked: true });
        }
    }

    /// Invalidates the certificates of all principals that have been removed. Runs on the upgrade
    /// to feature level 4, because earlier levels kept such certificates listed as valid.
    pub(crate) fn invalidate_removed_principals(&mut self) {
        let now = self.certificate_time();
        let is_nobody = |id: &&PrincipalId| {
            // The IdP may vouch for a principal that has no manually assigned role.
            self.permanent_roles(id).is_empty() && self.assertion(id, now).is_none()
        };
        let names = self.subjects.iter().map(|subject| &subject.id).filter(is_nobody);
        let mut names: Vec<_> = names.cloned().collect();
        names.sort();
        for principal in names {
            if self.invalidate_certificates(&principal) {
                self.events.push(Event::Identity { principal, revoked: true });
            }
        }
    }

    /// Invalidates all certificates signed so far for `principal`, so that a future principal of
    /// the same name inherits none. Returns whether any may have been valid.
    fn invalidate_certificates(&mut self, principal: &PrincipalId) -> bool {
        let before = self.subject_or_new(principal);
        // IdP groups could otherwise readmit a revoked principal.
        let barred = before.is_revoked();
        let since = self.signing_time_bound();
        let unlisted = Some(Unlisted { revoked: Vec::new(), barred });
        let after = CertificateSubject {
            certificates: Vec::new(),
            unlisted,
            since,
            reactivated: false,
            ..before.clone()
        };
        let were_any = invalidates_certificate(&before, &after);
        if after != before {
            // Fails only if there are more certificate subjects than there can be users.
            drop(self.store_subject(after));
        }
        were_any
    }

    pub(crate) fn subject_or_new(&self, principal: &PrincipalId) -> CertificateSubject {
        self.subject(principal).cloned().unwrap_or_else(|| CertificateSubject {
            id: principal.clone(),
            certificates: Vec::new(),
            unlisted: Some(Unlisted::default()),
            since: LogTime(0),
            reactivated: false,
            revision: Revision(0),
        })
    }

    /// Stores a certificate subject (the record of a principal's valid and revoked certificates)
    /// and emits an identity event. Does nothing if the subject is unchanged.
    fn put_subject(&mut self, subject: CertificateSubject) -> Outcome {
        let before = self.subject_or_new(&subject.id);
        if subject == before {
            return Ok(Reply::Revised { revision: before.revision });
        }
        let (principal, revoked) = (subject.id.clone(), invalidates_certificate(&before, &subject));
        let revision = self.store_subject(subject)?;
        self.events.push(Event::Identity { principal: principal.clone(), revoked });
        self.log_out_if_revoked(&principal);
        if self.is_revoked(&principal) {
            self.revoke_tokens_of_issuer(&principal);
        }
        Ok(Reply::Revised { revision })
    }

    /// Stores a certificate subject (the record of a principal's valid and revoked certificates)
    /// and returns its new revision.
    pub(crate) fn store_subject(
        &mut self,
        mut subject: CertificateSubject,
    ) -> Result<Revision, Rejection> {
        subject.revision.0 += 1;
        let revision = subject.revision;
        if let Some(slot) = self.subjects.find(subject.id.as_str()) {
            *self.subjects.get_mut(slot) = subject;
            return Ok(revision);
        }
        if self.subjects.len() >= limits::HOLDERS_MAX {
            self.evict_oldest_subject();
        }
        limit("holders of certificates", self.subjects.len() + 1, limits::HOLDERS_MAX)?;
        self.subjects.insert(subject);
        Ok(revision)
    }

    /// Makes room in the table of certificate subjects by evicting the one whose principal was
    /// removed longest ago and has not been recreated. That principal's certificates have most
    /// likely expired.
    fn evict_oldest_subject(&mut self) {
        let removed = self.subjects.slots().filter_map(|slot| {
            let subject = self.subjects.get(slot);
            let is_nobody = |_: &LogTime| self.permanent_roles(&subject.id).is_empty();
            Some((subject.removed().filter(is_nobody)?, &subject.id, slot))
        });
        if let Some(first) = removed.min().map(|(.., slot)| slot) {
            self.subjects.remove(first);
        }
    }

    /// Returns whether a principal other than `except` is an admin with usable credentials.
    pub(crate) fn has_another_admin(&self, except: &PrincipalId) -> bool {
        let admin = Roles::of(&[Role::Admin]);
        let now = self.certificate_time();
        self.principals.iter().any(|other| {
            other.id != *except
                && other.roles.any_of(admin)
                && self.subject(&other.id).is_none_or(|subject| subject.can_act(now))
        })
    }

    /// Returns the time against which the expiry of certificates and other credentials is checked.
    /// This is the log time, except in a replay cluster, where it is zero so that credentials never
    /// expire.
    pub(crate) fn certificate_time(&self) -> LogTime {
        if self.replay { LogTime::default() } else { self.clocks.now }
    }

    /// Returns an upper bound on the time at which any existing client certificate was signed.
    fn signing_time_bound(&self) -> LogTime {
        match self.clocks.now {
            _ if self.replay => ANY_SIGNING_TIME,
            // Certificates are dated in whole seconds. One dated in this second may predate the
            // command, so it is included.
            LogTime(ms) if self.supports_level(level::CERTIFICATE_CUTOFF) => {
                LogTime((ms / 1_000 + 1) * 1_000)
            }
            now => now,
        }
    }
}

/// Returns whether changing a certificate subject from `before` to `after` invalidates a previously
/// valid certificate, or ends a reactivation.
pub(crate) fn invalidates_certificate(
    before: &CertificateSubject,
    after: &CertificateSubject,
) -> bool {
    let others = match (&before.unlisted, &after.unlisted) {
        (Some(except), Some(now_but)) => {
            after.is_past(before.since)
                || now_but.revoked.iter().any(|serial| !except.revoked.contains(serial))
        }
        (Some(_), None) => true,
        (None, _) => false,
    };
    let is_deactivation = before.reactivated && after.is_revoked();
    is_deactivation
        || others
        || before.certificates.iter().any(|certificate| !after.admits(certificate.serial))
}

/// Rejects a credential command for a node's principal (`node-…`), because node certificates are
/// issued separately.
pub(crate) fn check_not_node(principal: &PrincipalId) -> Result<(), Rejection> {
    match principal.as_str().starts_with("node-") {
        true => Err(Rejection::NodeIdentity { name: principal.as_str().into() }),
        false => Ok(()),
    }
}
