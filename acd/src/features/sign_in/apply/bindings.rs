//! Creates and removes [SSO bindings](crate::features::sign_in::binding).

use alloc::vec::Vec;

use crate::apply::access::certificates::check_not_node;
use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::event::Event;
use crate::features::sign_in::SignIn;
use crate::features::sign_in::binding::{SsoBinding, SsoIdentity};
use crate::features::sign_in::limits::SSO_BINDINGS_MAX;
use crate::ids::PrincipalId;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::OF_MACHINES;
use crate::ssh_key::PublicKey;
use crate::state::centre::Centre;

impl Centre {
    /// Binds an account to `identity`. With a `proof` of ownership, which is consumed, this replaces
    /// the earlier bindings of both.
    pub(in crate::features::sign_in) fn bind_sso(
        &mut self,
        principal: PrincipalId,
        identity: SsoIdentity,
        proof: Option<&PublicKey>,
    ) -> Outcome {
        check_not_node(&principal)?;
        if self.is_revoked(&principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.as_str().into() });
        }
        let previous = self.sso_account(&identity).cloned();
        let is_bound = previous.as_ref() == Some(&principal);
        let is_owner = match proof {
            Some(proof) => self.binding_owner(proof, self.certificate_time()) == Some(&principal),
            // Two browsers may sign in at once.
            None if is_bound => return Ok(Reply::Done),
            None => previous.is_none() && self.can_bind_by_name(&principal),
        };
        if !is_owner || self.permanent_roles(&principal).any_of(OF_MACHINES) {
            let owner = principal.as_str().into();
            return Err(Rejection::NotYours { principal: "the OpenID provider".into(), owner });
        }
        if previous.is_none() && self.sso_binding(&principal).is_none() {
            self.reserve_binding()?;
        }
        if proof.is_some() {
            let SignIn { sessions, invitations, .. } = &mut self.features.sign_in;
            sessions.remove_all(proof.and_then(|proof| sessions.find(proof.as_str())));
            invitations.remove_all(invitations.of_principal(&principal));
        }
        if !is_bound {
            if let Some(previous) = previous {
                self.drop_binding(&previous);
                self.events.push(Event::Identity { principal: previous, revoked: true });
            }
            // Sessions from before the account was bound may belong to a namesake of its owner.
            if proof.is_some() {
                self.drop_binding(&principal);
            }
            let binding = SsoBinding { principal: principal.clone(), identity, bound: self.now() };
            self.features.sign_in.bindings.insert(binding);
        }
        self.events.push(Event::Identity { principal, revoked: proof.is_some() });
        Ok(Reply::Done)
    }

    pub(in crate::features::sign_in) fn unbind_sso(&mut self, principal: PrincipalId) -> Outcome {
        if self.sso_binding(&principal).is_none() {
            return Err(unknown_object("SSO binding", principal.as_str()));
        }
        self.drop_binding(&principal);
        self.reset_phone_pin(&principal);
        self.events.push(Event::Identity { principal, revoked: true });
        Ok(Reply::Done)
    }

    /// Removes an account's binding, SSO sessions and group roles.
    pub(crate) fn drop_binding(&mut self, principal: &PrincipalId) {
        let SignIn { sessions, assertions, bindings, .. } = &mut self.features.sign_in;
        let mut ended: Vec<_> = sessions.of_principal(principal);
        ended.retain(|slot| sessions.get(*slot).vouched);
        sessions.remove_all(ended);
        assertions.remove_all(assertions.of_principal(principal));
        bindings.remove(principal);
    }

    /// Makes room for a binding. Accounts that come from groups are never deleted, so a full table
    /// evicts the oldest of their bindings that is not in use. Such an account has no roles to inherit.
    fn reserve_binding(&mut self) -> Result<(), Rejection> {
        if self.features.sign_in.bindings.len() >= SSO_BINDINGS_MAX {
            let unused = self.sso_bindings().filter(|binding| {
                self.roles_of(&binding.principal).is_empty() && !self.is_revoked(&binding.principal)
            });
            let oldest = unused.map(|binding| (binding.bound, binding.principal.clone())).min();
            if let Some((_, principal)) = oldest {
                self.drop_binding(&principal);
            }
        }
        let count = self.features.sign_in.bindings.len() + 1;
        limit("people who sign in by the provider", count, SSO_BINDINGS_MAX)
    }
}
