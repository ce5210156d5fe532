//! Validity of certificates and other credentials.

use std::collections::BTreeSet;

use acd::command::IdentityCommand;
use acd::event::Event;
use acd::identity::{Certificate, CertificateSubject, Unlisted};
use acd::ids::{PrincipalId, Revision};
use acd::limits;
use acd::password::{Invitation, Password, PasswordHash};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::ssh_key::{PublicKey, SshKey};
use acd::time::{LogTime, Millis};

use super::config::check_revision;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn is_revoked(&self, principal: &PrincipalId) -> bool {
        let existing = self.subjects.iter().find(|subject| subject.id == *principal);
        let is_nobody = self.manual_roles_of(principal) == Roles::NONE;
        existing.is_some_and(|subject| is_revoked(subject, is_nobody))
    }

    /// Returns whether an admin other than `except` has a valid, unexpired certificate.
    pub fn other_admin_can_act(&self, except: &PrincipalId) -> bool {
        let mut admins = self.principals.iter().filter(|(_, p)| p.roles.contains(Role::Admin));
        admins.any(|(id, _)| {
            let existing = self.subjects.iter().find(|subject| subject.id == *id);
            id != except && existing.is_none_or(|subject| self.can_act(subject))
        })
    }

    fn can_act(&self, subject: &CertificateSubject) -> bool {
        // In a replay cluster, no unlisted certificate is valid after a removal.
        subject.unlisted.is_some() && subject.since < LogTime(u64::MAX)
            || subject.certificates.iter().any(|c| self.replay || c.expires > self.now)
    }

    pub fn identity_command(&mut self, command: IdentityCommand) -> Outcome {
        let principal = match command.clone() {
            IdentityCommand::Issue { principal, .. }
            | IdentityCommand::Revoke { principal, .. }
            | IdentityCommand::Renew { principal, .. }
            | IdentityCommand::Reactivate { principal, .. }
            | IdentityCommand::PutSshKey { principal, .. }
            | IdentityCommand::Invite { principal, .. }
            | IdentityCommand::DeletePassword { principal }
            | IdentityCommand::Vouch { principal, .. } => principal,
            // The generators bind no accounts.
            IdentityCommand::UnbindSso { principal } => {
                return Err(unknown_object("SSO binding", principal.as_str()));
            }
            IdentityCommand::DeleteSshKey { key } => {
                let Some(gone) = self.ssh_keys.remove(&key) else {
                    return Err(unknown_object("SSH key", key.as_str()));
                };
                self.sign_ins.retain(|_, session| session.ssh_key.as_ref() != Some(&key));
                self.events.push(Event::Identity { principal: gone.principal, revoked: true });
                return Ok(Reply::Done);
            }
        };
        if principal.as_str().starts_with("node-") {
            return Err(Rejection::NodeIdentity { name: principal.to_string() });
        }
        if let IdentityCommand::Vouch { roles, limits, until, .. } = command {
            return self.record_assertion(principal, roles, limits, until);
        }
        if let IdentityCommand::Invite { invitation, expires, .. } = command {
            return self.invite(principal, invitation, expires);
        }
        if let IdentityCommand::DeletePassword { .. } = command {
            if !self.drop_password(&principal) {
                return Err(unknown_object("password of", principal.as_str()));
            }
            self.events.push(Event::Identity { principal, revoked: true });
            return Ok(Reply::Done);
        }
        if let IdentityCommand::PutSshKey { key, name, expires, .. } = command {
            self.check_admitted(&principal)?;
            let now = if self.replay { 0 } else { self.now.0 };
            if let Some(LogTime(value)) = expires.filter(|expires| expires.0 <= now) {
                let (what, min, max) = ("end of a key", now + 1, limits::STAMP_MAX);
                return Err(Rejection::OutOfRange { what, value, min, max });
            }
            let added = self.now;
            let new =
                SshKey { key: key.clone(), principal: principal.clone(), name, added, expires };
            let old = self.ssh_keys.insert(key.clone(), new);
            let revoked = old.is_some_and(|old| old.principal != principal);
            if revoked {
                self.sign_ins.retain(|_, session| session.ssh_key.as_ref() != Some(&key));
            }
            self.events.push(Event::Identity { principal, revoked });
            return Ok(Reply::Done);
        }
        let existing = self.subjects.iter().find(|subject| subject.id == principal).cloned();
        let before = self.subject_or_new(&principal);
        let after = match command {
            IdentityCommand::Issue { serial, expires, instead, expected, .. } => {
                let revision = existing.as_ref().map(|subject| subject.revision.0);
                check_revision(principal.as_str(), expected, revision)?;
                self.after_issue(before.clone(), serial, expires, instead)?
            }
            IdentityCommand::Renew { serial, expires, .. } => {
                let mut after = before.clone();
                match after.certificates.iter_mut().find(|c| c.serial == serial) {
                    Some(listed) if listed.expires < expires => listed.expires = expires,
                    Some(_) => {}
                    None => return Err(unknown_object("certificate", &format!("{serial:x}"))),
                }
                after
            }
            IdentityCommand::Reactivate { expected, .. } => {
                if self.manual_roles_of(&principal) == Roles::NONE {
                    return Err(unknown_object("principal", principal.as_str()));
                }
                let revision = existing.as_ref().map(|subject| subject.revision.0);
                check_revision(principal.as_str(), expected, revision)?;
                if !is_revoked(&before, false) {
                    return Ok(Reply::Revised { revision: before.revision });
                }
                self.drop_credentials(&principal);
                CertificateSubject { reactivated: true, ..before.clone() }
            }
            IdentityCommand::Revoke { serial, expected, .. } => {
                if existing.is_none() && self.roles_of(&principal) == Roles::NONE {
                    return Err(unknown_object("principal", principal.as_str()));
                }
                let revision = existing.as_ref().map(|subject| subject.revision.0);
                check_revision(principal.as_str(), expected, revision)?;
                let after = self.after_revocation(before.clone(), serial)?;
                if serial.is_none() {
                    self.drop_credentials(&principal);
                }
                after
            }
            IdentityCommand::PutSshKey { .. }
            | IdentityCommand::DeleteSshKey { .. }
            | IdentityCommand::Invite { .. }
            | IdentityCommand::DeletePassword { .. }
            | IdentityCommand::UnbindSso { .. }
            | IdentityCommand::Vouch { .. } => unreachable!("handled above"),
        };
        if existing.as_ref() == Some(&after) {
            return Ok(Reply::Revised { revision: after.revision });
        }
        let revision = Revision(before.revision.0 + 1);
        let revoked = invalidates_any(&before, &after);
        self.subjects.retain(|subject| subject.id != principal);
        self.subjects.push(CertificateSubject { revision, ..after });
        self.events.push(Event::Identity { principal: principal.clone(), revoked });
        self.log_out_if_revoked(&principal);
        if self.is_revoked(&principal) {
            self.revoke_tokens_of(&principal);
        }
        Ok(Reply::Revised { revision })
    }

    /// Checks that the principal exists and is not revoked.
    fn check_admitted(&self, principal: &PrincipalId) -> Result<(), Rejection> {
        if self.manual_roles_of(principal) == Roles::NONE {
            return Err(unknown_object("principal", principal.as_str()));
        }
        if self.is_revoked(principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.to_string() });
        }
        Ok(())
    }

    fn invite(&mut self, principal: PrincipalId, key: PublicKey, expires: LogTime) -> Outcome {
        self.check_admitted(&principal)?;
        let machines = Roles::of(&[Role::Ingress, Role::Gateway]);
        if self.feature_level >= 4 && self.manual_roles_of(&principal).any_of(machines) {
            return Err(Rejection::InvalidConfig { what: "programs have keys" });
        }
        let now = if self.replay { LogTime(0) } else { self.now };
        if expires <= now {
            let (what, value) = ("end of an invitation", expires.0);
            return Err(Rejection::OutOfRange { what, value, min: now.0 + 1, max: u64::MAX });
        }
        self.invitations.retain(|_, existing| existing.expires > now);
        if self.feature_level >= 7 {
            self.invitations.retain(|_, existing| existing.principal != principal);
        }
        let longest = if self.replay { expires } else { now.plus(Millis::days(30)) };
        let new = Invitation {
            key: key.clone(),
            principal: principal.clone(),
            expires: expires.min(longest),
            used: false,
        };
        self.invitations.insert(key, new);
        self.events.push(Event::Identity { principal, revoked: false });
        Ok(Reply::Done)
    }

    pub fn set_password(
        &mut self,
        principal: &PrincipalId,
        invitation: PublicKey,
        hash: Option<PasswordHash>,
    ) -> Outcome {
        let is_wrong = || Rejection::Malformed { what: "the key is of another kind".into() };
        let hash = hash.ok_or_else(is_wrong)?;
        let now = if self.replay { LogTime(0) } else { self.now };
        let existing = self.invitations.get(&invitation);
        let is_good =
            |existing: &&Invitation| existing.principal == *principal && existing.expires > now;
        let Some(existing) = existing.filter(is_good).filter(|existing| !existing.used).cloned()
        else {
            return Err(unknown_object("invitation", invitation.as_str()));
        };
        self.drop_password(principal);
        let (principal, chosen) = (principal.clone(), self.now);
        self.invitations.insert(invitation, Invitation { used: true, ..existing });
        let new = Password { principal: principal.clone(), hash, chosen };
        self.passwords.insert(principal.clone(), new);
        self.events.push(Event::Identity { principal, revoked: true });
        Ok(Reply::Done)
    }

    /// Removes a principal's password and invitations, and returns whether there were any.
    fn drop_password(&mut self, who: &PrincipalId) -> bool {
        let existing = self.passwords.len() + self.invitations.len();
        self.passwords.remove(who);
        self.invitations.retain(|_, existing| existing.principal != *who);
        let were_any = self.passwords.len() + self.invitations.len() < existing;
        if were_any {
            self.sign_ins.retain(|_, existing| {
                existing.principal != *who || existing.ssh_key.is_some() || existing.vouched
            });
        }
        were_any
    }

    /// Removes the credentials of a principal that has no roles left.
    pub fn prune_if_roleless(&mut self, who: &PrincipalId) {
        if self.manual_roles_of(who) != Roles::NONE {
            return;
        }
        let had_certificates = self.feature_level >= 4 && self.end_certificates(who);
        if self.drop_credentials(who) || had_certificates {
            self.events.push(Event::Identity { principal: who.clone(), revoked: true });
        }
    }

    /// Removes the credentials of all principals that have neither roles nor an IdP assertion.
    pub fn prune_roleless(&mut self) {
        let names = self.subjects.iter().map(|subject| subject.id.clone());
        let is_nobody = |id: &PrincipalId| {
            self.manual_roles_of(id) == Roles::NONE && self.assertion(id).is_none()
        };
        let names: BTreeSet<_> = names.filter(is_nobody).collect();
        for principal in names {
            if self.end_certificates(&principal) {
                self.events.push(Event::Identity { principal, revoked: true });
            }
        }
    }

    /// Invalidates all certificates issued to `who` so far, and returns whether any may have been
    /// valid.
    fn end_certificates(&mut self, who: &PrincipalId) -> bool {
        let before = self.subject_or_new(who);
        let barred = is_revoked(&before, false);
        let mut after = CertificateSubject {
            certificates: Vec::new(),
            unlisted: Some(Unlisted { revoked: Vec::new(), barred }),
            since: self.signed_until_now(),
            reactivated: false,
            ..before.clone()
        };
        if after != before {
            after.revision.0 += 1;
            self.subjects.retain(|subject| subject.id != *who);
            self.subjects.push(after.clone());
        }
        invalidates_any(&before, &after)
    }

    /// Returns the cut-off for revoking all of a principal's certificates: those signed before this
    /// time become invalid. It is unbounded in a replay cluster, whose simulated clock is not
    /// comparable with signing times.
    fn signed_until_now(&self) -> LogTime {
        match (self.replay, self.feature_level) {
            (true, _) => LogTime(u64::MAX),
            (false, 5..) => LogTime(self.now.0 - self.now.0 % 1_000 + 1_000),
            (false, _) => self.now,
        }
    }

    fn subject_or_new(&self, who: &PrincipalId) -> CertificateSubject {
        let existing = self.subjects.iter().find(|subject| subject.id == *who);
        existing.cloned().unwrap_or_else(|| CertificateSubject {
            id: who.clone(),
            certificates: Vec::new(),
            unlisted: Some(Unlisted::default()),
            since: LogTime(0),
            reactivated: false,
            revision: Revision(0),
        })
    }

    /// Removes a principal's IdP assertion, keys, sign-in sessions, password and invitations.
    /// Returns whether there were any, not counting the assertion.
    fn drop_credentials(&mut self, who: &PrincipalId) -> bool {
        self.assertions.remove(who);
        let existing = self.ssh_keys.len() + self.sign_ins.len();
        self.ssh_keys.retain(|_, key| key.principal != *who);
        self.sign_ins.retain(|_, session| session.principal != *who);
        let were_any = self.ssh_keys.len() + self.sign_ins.len() < existing;
        self.drop_password(who) || were_any
    }

    fn after_issue(
        &self,
        mut subject: CertificateSubject,
        serial: u128,
        expires: LogTime,
        instead: bool,
    ) -> Result<CertificateSubject, Rejection> {
        let is_over = |at: LogTime| !self.replay && at <= self.now;
        if is_over(expires) || expires == LogTime(0) {
            let (value, max) = (expires.0, limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end", value, min: 0, max });
        }
        subject.reactivated = false;
        subject.certificates.retain(|c| !is_over(c.expires.plus(limits::CERTIFICATE_KEPT)));
        if instead {
            subject.unlisted = None;
            subject.certificates.retain(|c| c.serial == serial);
        }
        if let Some(unlisted) = &mut subject.unlisted {
            unlisted.revoked.retain(|revoked| *revoked != serial);
        }
        if subject.certificates.iter().all(|c| c.serial != serial) {
            subject.certificates.push(Certificate { serial, issued: self.now, expires });
        }
        if subject.certificates.len() > 8 {
            return Err(Rejection::LimitReached { what: "certificates", max: 8 });
        }
        Ok(subject)
    }

    fn after_revocation(
        &self,
        mut subject: CertificateSubject,
        serial: Option<u128>,
    ) -> Result<CertificateSubject, Rejection> {
        if self.feature_level >= 4 && serial.is_none() && !is_revoked(&subject, false) {
            subject.since = self.signed_until_now();
        }
        subject.reactivated &= serial.is_some();
        let is_this = |c: &Certificate| Some(c.serial) == serial;
        let was_listed = subject.certificates.iter().any(is_this);
        subject.certificates.retain(|c| serial.is_some() && !is_this(c));
        match (serial, &mut subject.unlisted) {
            (None, unlisted) => *unlisted = None,
            (Some(_), None) if was_listed => {}
            (Some(serial), None) => {
                return Err(unknown_object("certificate", &format!("{serial:x}")));
            }
            (Some(serial), Some(unlisted)) if !unlisted.revoked.contains(&serial) => {
                unlisted.revoked.push(serial);
                if unlisted.revoked.len() > 16 {
                    return Err(Rejection::LimitReached { what: "revoked", max: 16 });
                }
            }
            (Some(_), Some(_)) => {}
        }
        let roles = self.principals.get(&subject.id).map_or(Roles::NONE, |p| p.roles);
        let is_admin = roles.contains(Role::Admin);
        if is_admin && !self.can_act(&subject) && !self.other_admin_can_act(&subject.id) {
            return Err(Rejection::LastAdmin);
        }
        Ok(subject)
    }
}

/// Returns whether a change to a certificate subject from `before` to `after` invalidates any
/// certificate, whether or not its serial number is recorded in the state.
fn invalidates_any(before: &CertificateSubject, after: &CertificateSubject) -> bool {
    let is_lost = |serial: u128| {
        let mut times = [LogTime(0), before.since, LogTime(u64::MAX)].into_iter();
        times.any(|at| before.admits_signed(serial, at) && !after.admits_signed(serial, at))
    };
    // The last serial number represents all unknown ones.
    (0..50).chain([u128::MAX]).any(is_lost) || before.reactivated && is_revoked(after, false)
}

/// Returns whether `subject` has no valid certificate. `has_no_role` means that it has no
/// explicitly granted role.
fn is_revoked(subject: &CertificateSubject, has_no_role: bool) -> bool {
    subject.certificates.is_empty()
        && !subject.reactivated
        && subject.unlisted.as_ref().is_none_or(|unlisted| unlisted.barred && has_no_role)
}
