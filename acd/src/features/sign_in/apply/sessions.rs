//! User sign-in and sign-out.

use alloc::collections::BTreeSet;

use crate::apply::{Outcome, unknown_object};
use crate::command::NewSession;
use crate::config::limit;
use crate::event::Event;
use crate::ids::PrincipalId;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::sign_in::SignInSession;
use crate::ssh_key::{PublicKey, wrong_key_kind};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::{level, limits};

impl Centre {
    /// Signs a principal in, opening `session` if one is given. Also removes expired sessions.
    pub(in crate::features::sign_in) fn sign_in(
        &mut self,
        principal: &PrincipalId,
        method: Label,
        session: Option<NewSession>,
    ) -> Outcome {
        // Only recorded in the audit log.
        let Some(session) = session else { return Ok(Reply::Done) };
        let NewSession { key, expires, ssh_key, vouched } = session;
        if !key.is_session() {
            return Err(wrong_key_kind());
        }
        let now = self.certificate_time();
        if expires <= now {
            let (value, min, max) = (expires.0, now.0.saturating_add(1), limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end of a session", value, min, max });
        }
        if let Some(ssh_key) = &ssh_key {
            // The key may have been revoked since OpenSSH checked it.
            let found = self.admitted_by(ssh_key, now);
            if found.is_none_or(|found| found.principal != *principal) {
                return Err(unknown_object("SSH key", ssh_key.as_str()));
            }
        }
        if vouched && self.assertion(principal, now).is_none() {
            return Err(unknown_object("word of the OpenID provider for", principal.as_str()));
        }
        let sessions = &self.features.sign_in.sessions;
        let mut gone = self.ended_sessions(now);
        gone.extend(sessions.find(key.as_str()));
        let mut own_sessions = sessions.of_principal(principal);
        own_sessions.retain(|slot| !gone.contains(slot));
        let makes_room = own_sessions.len() >= limits::SESSIONS_PER_PERSON_MAX;
        let first_to_expire = own_sessions.into_iter().min_by_key(|slot| {
            let session = sessions.get(*slot);
            (session.expires, &session.key)
        });
        gone.extend(first_to_expire.filter(|_| makes_room));
        let count = sessions.len() - gone.len() + 1;
        limit("sessions of people", count, limits::sessions_max(self.feature_level))?;

        self.features.sign_in.sessions.remove_all(gone);
        if makes_room {
            self.events.push(Event::Identity { principal: principal.clone(), revoked: true });
        }
        // Clamp the expiry to allow for clock skew.
        let longest = if self.replay { expires } else { now.plus(limits::SESSION_MAX) };
        self.features.sign_in.sessions.insert(SignInSession {
            key,
            principal: principal.clone(),
            way: method,
            began: self.clocks.now,
            expires: expires.min(longest),
            ssh_key,
            vouched,
        });
        Ok(Reply::Done)
    }

    /// Ends one of the principal's sign-in sessions, identified by its public key. Fails if the
    /// principal has no such session.
    pub(in crate::features::sign_in) fn sign_out(
        &mut self,
        principal: &PrincipalId,
        session: &PublicKey,
    ) -> Outcome {
        let is_theirs = |slot: &Slot<SignInSession>| {
            self.features.sign_in.sessions.get(*slot).principal == *principal
        };
        let Some(slot) = self.features.sign_in.sessions.find(session.as_str()).filter(is_theirs)
        else {
            return Err(unknown_object("session", session.as_str()));
        };
        self.features.sign_in.sessions.remove(slot);
        self.events.push(Event::Identity { principal: principal.clone(), revoked: true });
        Ok(Reply::Done)
    }

    /// Removes expired sign-in sessions once a minute. A session is extended while its agent is
    /// busy, so an expired one could otherwise become valid again with the agent's next contact.
    pub(in crate::features::sign_in) fn prune_ended_sessions(&mut self) {
        let minute = |at: LogTime| at.0 / Millis::minutes(1).0;
        let now = self.certificate_time();
        if self.supports_level(level::SESSION_EXTENSION)
            && minute(self.entry.previous) < minute(now)
        {
            let ended = self.ended_sessions(now);
            self.features.sign_in.sessions.remove_all(ended);
        }
    }

    /// Returns the sign-in sessions that have expired at `now` and are not extended.
    fn ended_sessions(&self, now: LogTime) -> BTreeSet<Slot<SignInSession>> {
        let sessions = &self.features.sign_in.sessions;
        let mut ended = sessions.expired(now);
        ended.retain(|slot| self.end_of(sessions.get(*slot), now) <= now);
        ended
    }

    /// Ends the sign-in sessions that were opened with the SSH key `key`.
    pub(crate) fn end_sessions_of_key(&mut self, key: &PublicKey) {
        self.features
            .sign_in
            .sessions
            .remove_where(|session| session.ssh_key.as_ref() == Some(key));
    }

    /// Merges a sign-in session from an island into the cluster, if its principal is still allowed
    /// to sign in.
    pub(in crate::features::sign_in) fn merge_session(&mut self, session: SignInSession) {
        let now = self.certificate_time();
        let who = &session.principal;
        let is_past = self.subject(who).is_some_and(|subject| subject.is_past(session.began));
        let may_come = !is_past
            && !self.is_revoked(who)
            && (session.vouched || !self.permanent_roles(who).is_empty());
        let has_room = self.features.sign_in.sessions.len()
            < limits::sessions_max(self.feature_level)
            && self.sign_in_session(&session.key).is_none();
        if may_come && has_room && now < self.end_of(&session, now) {
            self.features.sign_in.sessions.insert(session);
        }
    }
}
