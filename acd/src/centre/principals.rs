//! Read accessors for principals, credentials and access rights.

use alloc::{sync::Arc, vec::Vec};

use super::Centre;
use crate::agent::Agent;
use crate::assertion::IdpAssertion;
use crate::elevation::Elevation;
use crate::identity::CertificateSubject;
use crate::ids::PrincipalId;
use crate::password::{Invitation, Password};
use crate::roles::{Principal, Role};
use crate::sign_in::SignInSession;
use crate::ssh_key::{PublicKey, SshKey, SshKeys};
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    /// Looks up a principal with manually assigned roles.
    pub fn principal(&self, id: &PrincipalId) -> Option<&Principal> {
        self.principals.by_key(id.as_str())
    }

    /// Iterates over the admins in id order.
    pub fn admins(&self) -> impl Iterator<Item = &PrincipalId> {
        let admins = self.principals.iter().filter(|p| p.roles.contains(Role::Admin));
        let mut admins: Vec<_> = admins.map(|principal| &principal.id).collect();
        admins.sort();
        admins.into_iter()
    }

    /// Iterates over the principals with manually assigned roles, in arbitrary order.
    pub fn principals(&self) -> impl Iterator<Item = &Principal> {
        self.principals.iter()
    }

    /// Returns a principal's client certificates, or `None` if none was ever registered or revoked.
    pub fn subject(&self, principal: &PrincipalId) -> Option<&CertificateSubject> {
        self.subjects.by_key(principal.as_str())
    }

    /// Former name of [`Self::subject`].
    #[deprecated(since = "0.1.5", note = "renamed to `subject`")]
    pub fn holder(&self, principal: &PrincipalId) -> Option<&CertificateSubject> {
        self.subject(principal)
    }

    /// Iterates over the principals with registered or revoked client certificates, in arbitrary
    /// order.
    pub fn subjects(&self) -> impl Iterator<Item = &CertificateSubject> {
        self.subjects.iter()
    }

    /// Former name of [`Self::subjects`].
    #[deprecated(since = "0.1.5", note = "renamed to `subjects`")]
    pub fn holders(&self) -> impl Iterator<Item = &CertificateSubject> {
        self.subjects()
    }

    /// Returns whether the client certificate with this principal and serial number may
    /// authenticate, when its signing time is unknown. The caller must have verified the signature.
    /// Does not apply to node certificates.
    #[doc(alias = "accepts_certificate")]
    pub fn admits(&self, principal: &PrincipalId, serial: u128) -> bool {
        self.admits_signed(principal, serial, LogTime(0))
    }

    /// Returns whether the client certificate with this principal and serial number, signed at
    /// `signed`, may authenticate. The caller must have verified the signature. Does not apply to
    /// node certificates.
    #[doc(alias = "accepts_signed_certificate")]
    pub fn admits_signed(&self, principal: &PrincipalId, serial: u128, signed: LogTime) -> bool {
        self.subject(principal).is_none_or(|subject| subject.admits_signed(serial, signed))
            && !self.is_revoked(principal)
    }

    /// Returns whether an OpenSSH certificate for `principal` may authenticate. Such certificates
    /// are not registered in the state, so one is rejected only if the principal is revoked or
    /// `valid_from` predates a revocation.
    #[doc(alias = "accepts_ssh_certificate")]
    pub fn admits_by_ssh(&self, principal: &PrincipalId, valid_from: LogTime) -> bool {
        self.subject(principal).is_none_or(|subject| !subject.is_past(valid_from))
            && !self.is_revoked(principal)
    }

    /// Returns whether all of a principal's certificates are revoked.
    pub fn is_revoked(&self, principal: &PrincipalId) -> bool {
        let is_revoked = |subject: &CertificateSubject| {
            subject.is_revoked()
                || subject.is_barred() && self.permanent_roles(principal).is_empty()
        };
        !self.subjects.is_empty() && self.subject(principal).is_some_and(is_revoked)
    }

    /// Iterates over a principal's unexpired elevations (grants of time-limited write access) in
    /// creation order.
    pub fn elevations_of(&self, principal: &PrincipalId) -> impl Iterator<Item = &Elevation> {
        let now = self.clocks.now;
        let all = self.elevations.values();
        all.filter(move |entry| entry.principal == *principal && entry.is_good(now))
    }

    /// Returns the registered SSH keys of users and API keys of integrations.
    pub fn ssh_keys(&self) -> &Arc<SshKeys> {
        &self.ssh_keys
    }

    /// Returns the registration of the SSH or API key `key`, or `None` if the key is unknown, has
    /// expired at `now` or belongs to a revoked principal.
    #[doc(alias = "authenticate_key")]
    pub fn admitted_by(&self, key: &PublicKey, now: LogTime) -> Option<&SshKey> {
        let found = self.ssh_keys.find(key).filter(|found| found.is_good(now));
        found.filter(|found| !self.is_revoked(&found.principal))
    }

    /// Iterates over sign-in sessions in arbitrary order. May include expired ones.
    pub fn sign_ins(&self) -> impl Iterator<Item = &SignInSession> {
        self.sign_ins.iter()
    }

    /// Returns the sign-in session whose secret hashes to `key`, even if the session has expired.
    pub fn sign_in_session(&self, key: &PublicKey) -> Option<&SignInSession> {
        self.sign_ins.by_key(key.as_str())
    }

    /// Iterates over the users' password hashes in arbitrary order.
    pub fn passwords(&self) -> impl Iterator<Item = &Password> {
        self.passwords.iter()
    }

    /// Returns a user's password hash, or `None` if the user has no password or is revoked.
    pub fn password_of(&self, principal: &PrincipalId) -> Option<&Password> {
        let found = self.passwords.by_key(principal.as_str());
        found.filter(|found| !self.is_revoked(&found.principal))
    }

    /// Iterates over the invitations to set a password, in arbitrary order. May include used and
    /// expired invitations.
    pub fn invitations(&self) -> impl Iterator<Item = &Invitation> {
        self.invitations.iter()
    }

    /// Returns the invitation to set a password whose secret hashes to `key`, unless it has expired
    /// at `now`. It may already have been used.
    pub fn invitation(&self, key: &PublicKey, now: LogTime) -> Option<&Invitation> {
        self.invitations.by_key(key.as_str()).filter(|found| now < found.expires)
    }

    /// Iterates over the IdP assertions, by which the OpenID provider confirms users' accounts, in
    /// arbitrary order. May include expired assertions.
    pub fn assertions(&self) -> impl Iterator<Item = &IdpAssertion> {
        self.assertions.iter()
    }

    /// Former name of [`Self::assertions`].
    #[deprecated(since = "0.1.5", note = "renamed to `assertions`")]
    pub fn vouchers(&self) -> impl Iterator<Item = &IdpAssertion> {
        self.assertions()
    }

    /// Returns the OpenID provider's latest confirmation of a user's account, unless it has expired
    /// at `now`.
    pub fn assertion(&self, principal: &PrincipalId, now: LogTime) -> Option<&IdpAssertion> {
        self.assertions.by_key(principal.as_str()).filter(|found| now < found.until)
    }

    /// Former name of [`Self::assertion`].
    #[deprecated(since = "0.1.5", note = "renamed to `assertion`")]
    pub fn voucher(&self, principal: &PrincipalId, now: LogTime) -> Option<&IdpAssertion> {
        self.assertion(principal, now)
    }

    /// Returns the principal that `key` authenticates at `now`, and the time at which that access
    /// expires, if ever. `key` identifies an SSH key, an API key or a sign-in session.
    pub fn owner_of(
        &self,
        key: &PublicKey,
        now: LogTime,
    ) -> Option<(&PrincipalId, Option<LogTime>)> {
        let Some(session) = self.sign_in_session(key) else {
            return self.admitted_by(key, now).map(|found| (&found.principal, found.expires));
        };
        let SignInSession { principal, ssh_key, vouched, .. } = session;
        let mut until = self.end_of(session, now);
        if let Some(ssh_key) = ssh_key {
            let ends = self.admitted_by(ssh_key, now)?.expires;
            until = until.min(ends.unwrap_or(until));
        }
        if *vouched {
            until = until.min(self.assertion(principal, now)?.until);
        }
        (now < until && !self.is_revoked(principal)).then_some((principal, Some(until)))
    }

    /// Returns the time at which a sign-in session expires. If its user is an agent who is busy at
    /// expiry, the session is extended, so that the agent need not sign in again during a contact.
    #[doc(alias = "session_expiry")]
    pub fn end_of(&self, session: &SignInSession, now: LogTime) -> LogTime {
        let SignInSession { principal, expires, .. } = session;
        let is_busy = || self.agents.by_key(principal.as_str()).is_some_and(Agent::is_busy);
        if now < *expires || !self.supports_level(level::SESSION_EXTENSION) || !is_busy() {
            return *expires;
        }
        now.plus(limits::SESSION_EXTENSION).min(expires.plus(limits::SESSION_MAX))
    }
}
