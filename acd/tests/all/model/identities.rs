//! Validity of certificates and other credentials.

use std::collections::BTreeSet;

use acd::command::IdentityCommand;
use acd::event::Event;
use acd::identity::{Certificate, Holder, Unlisted};
use acd::ids::{PrincipalId, Revision};
use acd::limits;
use acd::password::{Invitation, Password, PasswordHash};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::ssh_key::{PublicKey, SshKey};
use acd::time::{LogTime, Millis};

use super::config::revision_is;
use super::{Model, Outcome, unknown};

impl Model {
    pub fn is_revoked(&self, principal: &PrincipalId) -> bool {
        let known = self.holders.iter().find(|holder| holder.id == *principal);
        let is_nobody = self.lasting_roles_of(principal) == Roles::NONE;
        known.is_some_and(|holder| is_revoked(holder, is_nobody))
    }

    /// Returns whether an admin other than `but` has a valid, unexpired certificate.
    pub fn other_admin_can_act(&self, but: &PrincipalId) -> bool {
        let mut admins = self.principals.iter().filter(|(_, p)| p.roles.contains(Role::Admin));
        admins.any(|(id, _)| {
            let known = self.holders.iter().find(|holder| holder.id == *id);
            id != but && known.is_none_or(|holder| self.can_act(holder))
        })
    }

    fn can_act(&self, holder: &Holder) -> bool {
        // In a replay cluster, no unlisted certificate is valid after a removal.
        holder.unlisted.is_some() && holder.since < LogTime(u64::MAX)
            || holder.certificates.iter().any(|c| self.replay || c.expires > self.now)
    }

    pub fn identity_command(&mut self, command: IdentityCommand) -> Outcome {
        let principal = match command.clone() {
            IdentityCommand::Issue { principal, .. }
            | IdentityCommand::Revoke { principal, .. }
            | IdentityCommand::Renew { principal, .. }
            | IdentityCommand::PutSshKey { principal, .. }
            | IdentityCommand::Invite { principal, .. }
            | IdentityCommand::DeletePassword { principal }
            | IdentityCommand::Vouch { principal, .. } => principal,
            IdentityCommand::DeleteSshKey { key } => {
                let Some(gone) = self.ssh_keys.remove(&key) else {
                    return Err(unknown("SSH key", key.as_str()));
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
            return self.vouch(principal, roles, limits, until);
        }
        if let IdentityCommand::Invite { invitation, expires, .. } = command {
            return self.invite(principal, invitation, expires);
        }
        if let IdentityCommand::DeletePassword { .. } = command {
            if !self.drop_password(&principal) {
                return Err(unknown("password of", principal.as_str()));
            }
            self.events.push(Event::Identity { principal, revoked: true });
            return Ok(Reply::Done);
        }
        if let IdentityCommand::PutSshKey { key, name, expires, .. } = command {
            self.may_come_in(&principal)?;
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
        let known = self.holders.iter().find(|holder| holder.id == principal).cloned();
        let before = self.holder_or_new(&principal);
        let after = match command {
            IdentityCommand::Issue { serial, expires, instead, expected, .. } => {
                let revision = known.as_ref().map(|holder| holder.revision.0);
                revision_is(principal.as_str(), expected, revision)?;
                self.after_issue(before.clone(), serial, expires, instead)?
            }
            IdentityCommand::Renew { serial, expires, .. } => {
                let mut after = before.clone();
                match after.certificates.iter_mut().find(|c| c.serial == serial) {
                    Some(listed) if listed.expires < expires => listed.expires = expires,
                    Some(_) => {}
                    None => return Err(unknown("certificate", &format!("{serial:x}"))),
                }
                after
            }
            IdentityCommand::Revoke { serial, expected, .. } => {
                if known.is_none() && self.roles_of(&principal) == Roles::NONE {
                    return Err(unknown("principal", principal.as_str()));
                }
                let revision = known.as_ref().map(|holder| holder.revision.0);
                revision_is(principal.as_str(), expected, revision)?;
                let after = self.after_revocation(before.clone(), serial)?;
                if serial.is_none() {
                    self.drop_ways_in(&principal);
                }
                after
            }
            IdentityCommand::PutSshKey { .. }
            | IdentityCommand::DeleteSshKey { .. }
            | IdentityCommand::Invite { .. }
            | IdentityCommand::DeletePassword { .. }
            | IdentityCommand::Vouch { .. } => unreachable!("handled above"),
        };
        if known.as_ref() == Some(&after) {
            return Ok(Reply::Revised { revision: after.revision });
        }
        let revision = Revision(before.revision.0 + 1);
        let revoked = takes_away(&before, &after);
        self.holders.retain(|holder| holder.id != principal);
        self.holders.push(Holder { revision, ..after });
        self.events.push(Event::Identity { principal, revoked });
        Ok(Reply::Revised { revision })
    }

    /// Checks that the principal exists and is not revoked.
    fn may_come_in(&self, principal: &PrincipalId) -> Result<(), Rejection> {
        if self.lasting_roles_of(principal) == Roles::NONE {
            return Err(unknown("principal", principal.as_str()));
        }
        if self.is_revoked(principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.to_string() });
        }
        Ok(())
    }

    fn invite(&mut self, principal: PrincipalId, key: PublicKey, expires: LogTime) -> Outcome {
        self.may_come_in(&principal)?;
        let machines = Roles::of(&[Role::Ingress, Role::Gateway]);
        if self.version >= 4 && self.lasting_roles_of(&principal).any_of(machines) {
            return Err(Rejection::InvalidConfig { what: "programs have keys" });
        }
        let now = if self.replay { LogTime(0) } else { self.now };
        if expires <= now {
            let (what, value) = ("end of an invitation", expires.0);
            return Err(Rejection::OutOfRange { what, value, min: now.0 + 1, max: u64::MAX });
        }
        self.invitations.retain(|_, known| known.expires > now);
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
        let known = self.invitations.get(&invitation);
        let is_good = |known: &&Invitation| known.principal == *principal && known.expires > now;
        let Some(known) = known.filter(is_good).filter(|known| !known.used).cloned() else {
            return Err(unknown("invitation", invitation.as_str()));
        };
        self.drop_password(principal);
        let (principal, chosen) = (principal.clone(), self.now);
        self.invitations.insert(invitation, Invitation { used: true, ..known });
        let new = Password { principal: principal.clone(), hash, chosen };
        self.passwords.insert(principal.clone(), new);
        self.events.push(Event::Identity { principal, revoked: true });
        Ok(Reply::Done)
    }

    /// Removes a principal's password and invitations, and returns whether there were any.
    fn drop_password(&mut self, who: &PrincipalId) -> bool {
        let known = self.passwords.len() + self.invitations.len();
        self.passwords.remove(who);
        self.invitations.retain(|_, known| known.principal != *who);
        let were_any = self.passwords.len() + self.invitations.len() < known;
        if were_any {
            self.sign_ins.retain(|_, known| {
                known.principal != *who || known.ssh_key.is_some() || known.vouched
            });
        }
        were_any
    }

    /// Removes the credentials of a principal that has no roles left.
    pub fn forget_if_nobody(&mut self, who: &PrincipalId) {
        if self.lasting_roles_of(who) != Roles::NONE {
            return;
        }
        let had_certificates = self.version >= 4 && self.end_certificates(who);
        if self.drop_ways_in(who) || had_certificates {
            self.events.push(Event::Identity { principal: who.clone(), revoked: true });
        }
    }

    /// Removes the credentials of all names that have neither roles nor an IdP assertion.
    pub fn forget_nobodies(&mut self) {
        let names = self.holders.iter().map(|holder| holder.id.clone());
        let is_nobody = |id: &PrincipalId| {
            self.lasting_roles_of(id) == Roles::NONE && self.voucher(id).is_none()
        };
        let names: BTreeSet<_> = names.filter(is_nobody).collect();
        for principal in names {
            if self.end_certificates(&principal) {
                self.events.push(Event::Identity { principal, revoked: true });
            }
        }
    }

    /// Invalidates a principal's certificates, and returns whether any may have been valid.
    fn end_certificates(&mut self, who: &PrincipalId) -> bool {
        let before = self.holder_or_new(who);
        let barred = is_revoked(&before, false);
        let mut after = Holder {
            certificates: Vec::new(),
            unlisted: Some(Unlisted { revoked: Vec::new(), barred }),
            since: self.signed_until_now(),
            ..before.clone()
        };
        if after != before {
            after.revision.0 += 1;
            self.holders.retain(|holder| holder.id != *who);
            self.holders.push(after.clone());
        }
        takes_away(&before, &after)
    }

    /// Returns the cut-off for certificates signed so far. In a replay cluster signing times are
    /// not comparable, so it is unbounded.
    fn signed_until_now(&self) -> LogTime {
        match (self.replay, self.version) {
            (true, _) => LogTime(u64::MAX),
            (false, 5..) => LogTime(self.now.0 - self.now.0 % 1_000 + 1_000),
            (false, _) => self.now,
        }
    }

    fn holder_or_new(&self, who: &PrincipalId) -> Holder {
        let known = self.holders.iter().find(|holder| holder.id == *who);
        known.cloned().unwrap_or_else(|| Holder {
            id: who.clone(),
            certificates: Vec::new(),
            unlisted: Some(Unlisted::default()),
            since: LogTime(0),
            revision: Revision(0),
        })
    }

    /// Removes a principal's remaining credentials and sessions, and returns whether there were
    /// any.
    fn drop_ways_in(&mut self, who: &PrincipalId) -> bool {
        self.vouchers.remove(who);
        let known = self.ssh_keys.len() + self.sign_ins.len();
        self.ssh_keys.retain(|_, key| key.principal != *who);
        self.sign_ins.retain(|_, session| session.principal != *who);
        let were_any = self.ssh_keys.len() + self.sign_ins.len() < known;
        self.drop_password(who) || were_any
    }

    fn after_issue(
        &self,
        mut holder: Holder,
        serial: u128,
        expires: LogTime,
        instead: bool,
    ) -> Result<Holder, Rejection> {
        let is_over = |at: LogTime| !self.replay && at <= self.now;
        if is_over(expires) || expires == LogTime(0) {
            let (value, max) = (expires.0, limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end", value, min: 0, max });
        }
        holder.certificates.retain(|c| !is_over(c.expires.plus(limits::CERTIFICATE_KEPT)));
        if instead {
            holder.unlisted = None;
            holder.certificates.retain(|c| c.serial == serial);
        }
        if let Some(unlisted) = &mut holder.unlisted {
            unlisted.revoked.retain(|revoked| *revoked != serial);
        }
        if holder.certificates.iter().all(|c| c.serial != serial) {
            holder.certificates.push(Certificate { serial, issued: self.now, expires });
        }
        if holder.certificates.len() > 8 {
            return Err(Rejection::LimitReached { what: "certificates", max: 8 });
        }
        Ok(holder)
    }

    fn after_revocation(
        &self,
        mut holder: Holder,
        serial: Option<u128>,
    ) -> Result<Holder, Rejection> {
        if self.version >= 4 && serial.is_none() && !is_revoked(&holder, false) {
            holder.since = self.signed_until_now();
        }
        let is_this = |c: &Certificate| Some(c.serial) == serial;
        let was_listed = holder.certificates.iter().any(is_this);
        holder.certificates.retain(|c| serial.is_some() && !is_this(c));
        match (serial, &mut holder.unlisted) {
            (None, unlisted) => *unlisted = None,
            (Some(_), None) if was_listed => {}
            (Some(serial), None) => return Err(unknown("certificate", &format!("{serial:x}"))),
            (Some(serial), Some(unlisted)) if !unlisted.revoked.contains(&serial) => {
                unlisted.revoked.push(serial);
                if unlisted.revoked.len() > 16 {
                    return Err(Rejection::LimitReached { what: "revoked", max: 16 });
                }
            }
            (Some(_), Some(_)) => {}
        }
        let roles = self.principals.get(&holder.id).map_or(Roles::NONE, |p| p.roles);
        let is_admin = roles.contains(Role::Admin);
        if is_admin && !self.can_act(&holder) && !self.other_admin_can_act(&holder.id) {
            return Err(Rejection::LastAdmin);
        }
        Ok(holder)
    }
}

/// Returns whether any certificate, listed or not, was valid in `before` and is invalid in `after`.
fn takes_away(before: &Holder, after: &Holder) -> bool {
    let is_lost = |serial: u128| {
        let mut times = [LogTime(0), before.since, LogTime(u64::MAX)].into_iter();
        times.any(|at| before.admits_signed(serial, at) && !after.admits_signed(serial, at))
    };
    // The last serial number represents all unknown ones.
    (0..50).chain([u128::MAX]).any(is_lost)
}

/// Returns whether a name has no valid certificate. `is_nobody` means that it has no explicitly
/// granted role.
fn is_revoked(holder: &Holder, is_nobody: bool) -> bool {
    holder.certificates.is_empty()
        && holder.unlisted.as_ref().is_none_or(|unlisted| unlisted.barred && is_nobody)
}
