//! Invitations and passwords.

use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::event::Event;
use crate::features::sign_in::SignIn;
use crate::ids::PrincipalId;
use crate::password::{Invitation, Password, PasswordHash};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::OF_MACHINES;
use crate::ssh_key::{PublicKey, wrong_key_kind};
use crate::state::centre::Centre;
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    /// Invites a user to choose a password. Also removes the user's earlier invitations, and all
    /// expired ones.
    pub(in crate::features::sign_in) fn invite(
        &mut self,
        principal: PrincipalId,
        key: PublicKey,
        expires: LogTime,
    ) -> Outcome {
        if !key.is_invitation() {
            return Err(wrong_key_kind());
        }
        self.check_principal_active(&principal)?;
        if self.supports_level(level::STRICT_CREDENTIALS)
            && self.permanent_roles(&principal).any_of(OF_MACHINES)
        {
            return Err(Rejection::InvalidConfig { what: "programs have keys, not passwords" });
        }
        let now = self.certificate_time();
        if expires <= now {
            let (value, min, max) = (expires.0, now.0.saturating_add(1), limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end of an invitation", value, min, max });
        }
        let invitations = &mut self.features.sign_in.invitations;
        let mut over = invitations.expired(now);
        over.extend(invitations.find(key.as_str()));
        if self.feature_level >= level::ACCOUNT_BINDING {
            over.extend(invitations.of_principal(&principal));
        }
        let count = invitations.len() - over.len() + 1;
        limit("invitations of people", count, limits::invitations_max(self.feature_level))?;
        invitations.remove_all(over);
        // Clamp the expiry to allow for clock skew.
        let longest = if self.replay { expires } else { now.plus(limits::INVITATION_MAX) };
        let expires = expires.min(longest);
        let invited = principal.clone();
        self.features.sign_in.invitations.insert(Invitation {
            key,
            principal: invited,
            expires,
            used: false,
        });
        self.events.push(Event::Identity { principal, revoked: false });
        Ok(Reply::Done)
    }

    /// Sets a user's password by redeeming an invitation.
    pub(in crate::features::sign_in) fn set_password(
        &mut self,
        principal: &PrincipalId,
        key: &PublicKey,
        hash: Option<PasswordHash>,
    ) -> Outcome {
        // The hash is absent only in audit entries.
        let hash = hash.ok_or_else(wrong_key_kind)?;
        let invitation = self.invitation(key, self.certificate_time());
        let invitation =
            invitation.filter(|existing| existing.principal == *principal && !existing.used);
        let invitation =
            invitation.cloned().ok_or_else(|| unknown_object("invitation", key.as_str()))?;
        let is_first = self.features.sign_in.passwords.by_key(principal.as_str()).is_none();
        let count = self.features.sign_in.passwords.len() + usize::from(is_first);
        limit("passwords of people", count, limits::PASSWORDS_MAX)?;
        self.drop_password(principal);
        if !is_first {
            self.reset_phone_pin(principal);
        }
        let (principal, chosen) = (principal.clone(), self.clocks.now);
        self.features.sign_in.passwords.insert(Password {
            principal: principal.clone(),
            hash,
            chosen,
        });
        self.features.sign_in.invitations.insert(Invitation { used: true, ..invitation });
        self.events.push(Event::Identity { principal, revoked: true });
        Ok(Reply::Done)
    }

    pub(in crate::features::sign_in) fn delete_password(
        &mut self,
        principal: &PrincipalId,
    ) -> Outcome {
        let is_invited = !self.features.sign_in.invitations.of_principal(principal).is_empty();
        if self.features.sign_in.passwords.by_key(principal.as_str()).is_none() && !is_invited {
            return Err(unknown_object("password of", principal.as_str()));
        }
        self.drop_password(principal);
        self.reset_phone_pin(principal);
        self.events.push(Event::Identity { principal: principal.clone(), revoked: true });
        Ok(Reply::Done)
    }

    /// Removes a user's password and invitations, and returns whether anything was removed.
    ///
    /// Also ends the user's sessions, which anyone who knew the password could hold. Sessions based
    /// on an SSH key or on the OpenID provider continue.
    pub(in crate::features::sign_in) fn drop_password(&mut self, principal: &PrincipalId) -> bool {
        let SignIn { sessions, passwords, invitations, .. } = &mut self.features.sign_in;
        let mut ended = sessions.of_principal(principal);
        ended.retain(|slot| {
            let session = sessions.get(*slot);
            session.ssh_key.is_none() && !session.vouched
        });
        let had_sessions = sessions.remove_all(ended);
        let was_invited = invitations.remove_all(invitations.of_principal(principal));
        let had_password = passwords.remove_key(principal.as_str());
        had_sessions || was_invited || had_password
    }
}
