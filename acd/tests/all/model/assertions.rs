//! IdP assertions from the OpenID provider.

use acd::assertion::IdpAssertion;
use acd::event::Event;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::scope::RoleLimit;
use acd::time::{LogTime, Millis};

use super::{Model, Outcome, unknown_object};

impl Model {
    /// Returns a person's IdP assertion if it is valid.
    pub fn assertion(&self, who: &PrincipalId) -> Option<&IdpAssertion> {
        self.assertions.get(who).filter(|word| self.replay || word.until > self.now)
    }

    pub fn record_assertion(
        &mut self,
        principal: PrincipalId,
        roles: Roles,
        limits: Vec<RoleLimit>,
        until: LogTime,
    ) -> Outcome {
        let lasting = self.manual_roles_of(&principal);
        if lasting.contains(Role::Ingress) || lasting.contains(Role::Gateway) {
            let owner = principal.to_string();
            return Err(Rejection::NotYours { principal: "provider".into(), owner });
        }
        if lasting == Roles::NONE && roles == Roles::NONE {
            return Err(unknown_object("principal", principal.as_str()));
        }
        if self.is_revoked(&principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.to_string() });
        }
        let now = if self.replay { LogTime(0) } else { self.now };
        if until <= now {
            let (what, value) = ("end of a session", until.0);
            return Err(Rejection::OutOfRange { what, value, min: now.0 + 1, max: u64::MAX });
        }
        let longest = if self.replay { until } else { now.plus(Millis(60_000)) };
        let until = until.min(longest);
        let word = IdpAssertion { principal: principal.clone(), roles, limits, until };
        let previous_roles = self.assertion(&principal).map_or(Roles::NONE, |word| word.roles);
        if !self.assertions.contains_key(&principal) {
            self.assertions.retain(|_, word| word.until > now);
        }
        self.assertions.insert(principal.clone(), word);
        if previous_roles.iter().any(|role| !roles.contains(role)) {
            self.events.push(Event::Identity { principal, revoked: true });
        }
        Ok(Reply::Done)
    }
}
