//! IdP assertions: confirmations by the OpenID provider that a person's account is still valid.
//!
//! Sessions started through the provider last only as long as it keeps confirming the account. A
//! node revalidates within a minute, and the state stores the expiry of the last assertion. If the
//! provider refuses, or no node revalidates in time, all of the person's provider sessions end
//! immediately. Until then, the person also has the roles of their groups, however they sign in.
//!
//! A group can grant its roles for a limited scope, like groups with divisions in Genesys Cloud. A
//! role's scope is the union of the scopes of the groups that grant it. Joining a group therefore
//! never reduces a person's rights. A person who can view everything through one group, and
//! supervises a team through another, manages only that team.
//!
//! Group roles are not part of the configuration. Keys, passwords and certificates are only for
//! configured principals, and the last admin must be one of those.

use alloc::vec::Vec;
use core::mem;

use crate::collections::digest::Digest;
use crate::config::limit;
use crate::ids::PrincipalId;
use crate::limits::{GROUP_NAMES_MAX, GROUPS_MAX};
use crate::rejection::Rejection;
use crate::roles::Roles;
use crate::scope::{RoleLimit, Scope};
use crate::table::Entity;
use crate::time::LogTime;

released_names!(assertion);

/// An IdP assertion: a time-limited confirmation by the OpenID provider that a person's account is
/// valid, with the roles that it grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdpAssertion {
    /// The person whose account the OpenID provider confirmed.
    pub principal: PrincipalId,
    /// The roles granted by the person's groups at the OpenID provider.
    pub roles: Roles,
    /// Scopes that restrict some of the granted roles. A role without a scope is unrestricted.
    pub limits: Vec<RoleLimit>,
    /// Time at which the assertion expires.
    pub until: LogTime,
}

impl IdpAssertion {
    /// Returns the scope (queues, sites and teams) within which the person may perform an action
    /// that requires any of the `needed` roles, or `None` if the person is unrestricted.
    pub(crate) fn scope_for(&self, needed: Roles) -> Option<Scope> {
        let (mut limited, mut scope) = (Roles::NONE, Scope::default());
        for limit in self.limits.iter().filter(|limit| limit.roles.any_of(needed)) {
            limited = limit.roles.iter().fold(limited, Roles::with);
            scope.include(&limit.scope);
        }
        let is_free =
            self.roles.iter().any(|role| needed.contains(role) && !limited.contains(role));
        (!is_free && !scope.is_everything()).then_some(scope)
    }
}

/// Validates and normalises the scopes that restrict the roles a person gets from their identity
/// provider groups. There is at most one scope per group, and scopes that restrict nothing are
/// dropped.
pub(crate) fn normalise_limits(mut limits: Vec<RoleLimit>) -> Result<Vec<RoleLimit>, Rejection> {
    limit("groups of a provider", limits.len(), GROUPS_MAX)?;
    for limit in &mut limits {
        limit.scope = mem::take(&mut limit.scope).normalise()?;
    }
    let names: usize = limits.iter().map(|limit| limit.scope.entry_count()).sum();
    limit("names in the limits of groups", names, GROUP_NAMES_MAX)?;
    limits.retain(|limit| !limit.scope.is_everything());
    Ok(limits)
}

impl Entity for IdpAssertion {
    type Names<'a> = ();
    const KIND: u8 = 24;

    fn key(&self) -> &str {
        self.principal.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { principal, roles, limits, until } = self;
        out.str(principal.as_str()).u32(u32::from(roles.0)).u64(until.0);
        out.list(limits.iter(), |out, RoleLimit { roles, scope }| {
            scope.digest(out.u32(u32::from(roles.0)));
        });
    }
}
