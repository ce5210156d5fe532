//! Read accessors for sessions, passwords, invitations and IdP assertions.

use crate::agent::Agent;
use crate::assertion::IdpAssertion;
use crate::features::Feature;
use crate::features::sign_in::SignInFork;
use crate::ids::PrincipalId;
use crate::password::{Invitation, Password};
use crate::sign_in::SignInSession;
use crate::ssh_key::PublicKey;
use crate::state::centre::Centre;
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    /// Iterates over sign-in sessions in arbitrary order. May include expired ones.
    pub fn sign_ins(&self) -> impl Iterator<Item = &SignInSession> {
        self.features.sign_in.sessions.iter()
    }

    /// Returns the sign-in session whose secret hashes to `key`, even if the session has expired.
    pub fn sign_in_session(&self, key: &PublicKey) -> Option<&SignInSession> {
        self.features.sign_in.sessions.by_key(key.as_str())
    }

    /// Iterates over the users' password hashes in arbitrary order.
    pub fn passwords(&self) -> impl Iterator<Item = &Password> {
        self.features.sign_in.passwords.iter()
    }

    /// Returns a user's password hash, or `None` if the user has no password or is revoked.
    pub fn password_of(&self, principal: &PrincipalId) -> Option<&Password> {
        let found = self.features.sign_in.passwords.by_key(principal.as_str());
        found.filter(|found| !self.is_revoked(&found.principal))
    }

    /// Iterates over the invitations to set a password, in arbitrary order. May include used and
    /// expired invitations.
    pub fn invitations(&self) -> impl Iterator<Item = &Invitation> {
        self.features.sign_in.invitations.iter()
    }

    /// Returns the invitation to set a password whose secret hashes to `key`, unless it has expired
    /// at `now`. It may already have been used.
    pub fn invitation(&self, key: &PublicKey, now: LogTime) -> Option<&Invitation> {
        self.features.sign_in.invitations.by_key(key.as_str()).filter(|found| now < found.expires)
    }

    /// Like [`Self::invitation`], but returns `None` if another unused invitation of the same user
    /// expires later. Such pairs were created below feature level 7, which stored no creation time.
    pub fn newest_invitation(&self, key: &PublicKey, now: LogTime) -> Option<&Invitation> {
        let invitations = &self.features.sign_in.invitations;
        self.invitation(key, now).filter(|found| {
            let mut others = invitations.of_principal(&found.principal).into_iter();
            others.all(|slot| {
                let other = invitations.get(slot);
                other.used || other.expires <= found.expires
            })
        })
    }

    /// Returns the account whose ownership `proof` shows at `now`, for binding it to an SSO identity.
    /// `proof` must be an unused invitation or a recent password session.
    pub fn binding_owner(&self, proof: &PublicKey, now: LogTime) -> Option<&PrincipalId> {
        let Some(session) = self.sign_in_session(proof) else {
            let invitation = self.newest_invitation(proof, now).filter(|found| !found.used);
            return invitation.map(|found| &found.principal);
        };
        let is_recent = now <= session.began.plus(limits::BINDING_SESSION_AGE_MAX);
        let is_by_password = !session.vouched
            && session.ssh_key.is_none()
            && self.password_of(&session.principal).is_some();
        self.owner_of(proof, now).filter(|_| is_recent && is_by_password).map(|(owner, _)| owner)
    }

    /// Iterates over the IdP assertions, by which the OpenID provider confirms users' accounts, in
    /// arbitrary order. May include expired assertions.
    pub fn assertions(&self) -> impl Iterator<Item = &IdpAssertion> {
        self.features.sign_in.assertions.iter()
    }

    /// Returns the OpenID provider's latest confirmation of a user's account, unless it has expired
    /// at `now`.
    pub fn assertion(&self, principal: &PrincipalId, now: LogTime) -> Option<&IdpAssertion> {
        self.features
            .sign_in
            .assertions
            .by_key(principal.as_str())
            .filter(|found| now < found.until)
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

    /// Forks the sign-in state, for reads on another thread.
    pub(crate) fn fork_sign_in(&self) -> SignInFork {
        self.features.sign_in.fork()
    }
}

impl SignInFork {
    /// Iterates over the principals that have a session, a password, an invitation or an SSO binding.
    /// A principal may appear several times.
    pub(crate) fn principals(&self) -> impl Iterator<Item = &PrincipalId> {
        let sessions = self.sessions.iter().map(|session| &session.principal);
        let passwords = self.passwords.iter().map(|password| &password.principal);
        let invitations = self.invitations.iter().map(|invitation| &invitation.principal);
        let bindings = self.bindings.iter().map(|binding| &binding.principal);
        sessions.chain(passwords).chain(invitations).chain(bindings)
    }
}
