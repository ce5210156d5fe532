//! IdP assertions from the OpenID provider. See [`crate::assertion`].

use alloc::vec::Vec;

use crate::apply::{Outcome, unknown_object};
use crate::assertion::{IdpAssertion, normalise_limits};
use crate::config::limit;
use crate::event::Event;
use crate::ids::PrincipalId;
use crate::limits::{STAMP_MAX, VOUCHER_MAX, VOUCHERS_MAX};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{OF_MACHINES, Roles};
use crate::scope::RoleLimit;
use crate::state::centre::Centre;
use crate::time::LogTime;

impl Centre {
    /// Stores the identity provider's (IdP's) assertion that a user holds `roles` until `until`. If
    /// the user has no assertion yet, also removes expired assertions.
    pub(in crate::features::sign_in) fn put_idp_assertion(
        &mut self,
        principal: PrincipalId,
        roles: Roles,
        limits: Vec<RoleLimit>,
        until: LogTime,
    ) -> Outcome {
        let limits = normalise_limits(limits)?;
        let lasting = self.permanent_roles(&principal);
        if lasting.any_of(OF_MACHINES) {
            // The IdP must not be able to impersonate a machine principal.
            let owner = principal.as_str().into();
            return Err(Rejection::NotYours { principal: "the OpenID provider".into(), owner });
        }
        if lasting.is_empty() && roles.is_empty() {
            return Err(unknown_object("principal", principal.as_str()));
        }
        if self.is_revoked(&principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.as_str().into() });
        }
        let now = self.certificate_time();
        if until <= now {
            let (value, min, max) = (until.0, now.0.saturating_add(1), STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end of a session", value, min, max });
        }
        // Clamp the expiry to allow for clock skew.
        let longest = if self.replay { until } else { now.plus(VOUCHER_MAX) };
        let until = until.min(longest);
        let assertion = IdpAssertion { principal: principal.clone(), roles, limits, until };
        let assertions = &mut self.features.sign_in.assertions;
        let Some(existing) = assertions.find(principal.as_str()) else {
            let over = assertions.expired(now);
            let count = assertions.len() - over.len() + 1;
            limit("people who sign in by the provider", count, VOUCHERS_MAX)?;
            assertions.remove_all(over);
            assertions.insert(assertion);
            return Ok(Reply::Done);
        };
        let before = assertions.remove(existing);
        assertions.insert(assertion);
        if before.until > now && before.roles.iter().any(|role| !roles.contains(role)) {
            self.events.push(Event::Identity { principal, revoked: true });
        }
        Ok(Reply::Done)
    }
}
