//! The rule for how long monitoring and playback by phone may continue.

use crate::ids::{ContactId, PrincipalId};
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;

impl Centre {
    /// Returns whether `principal` may still monitor the call of `contact`.
    pub fn may_monitor(&self, principal: &PrincipalId, contact: &ContactId) -> bool {
        self.has_role_for(principal, Role::Supervisor, contact)
    }

    /// Returns whether `principal` may still play the recording of `contact`.
    pub fn may_hear_recording(&self, principal: &PrincipalId, contact: &ContactId) -> bool {
        self.has_role_for(principal, Role::Listener, contact)
    }

    /// Returns whether `principal` is active and has `role`, in a scope that covers `contact`. Every
    /// scope covers a closed contact, whose queue and agent are not in the state.
    fn has_role_for(&self, principal: &PrincipalId, role: Role, contact: &ContactId) -> bool {
        let needed = Roles::of(&[role]);
        let scoped = self.limit_of(principal, needed).zip(self.contacts.by_key(contact.as_str()));
        !self.is_revoked(principal)
            && self.has_any_role(principal, needed)
            && scoped.is_none_or(|(scope, contact)| self.covers(&scope, contact))
    }
}
