//! The declaration of a gRPC method: the roles that may call it, and how it treats scoped callers.
//!
//! This is only the outermost check; the state machine authorises each command again in detail.

use std::borrow::Cow;

use acd::Centre;
use acd::ids::PrincipalId;
use acd::roles::Role::{
    self, Admin, Agent, Gateway, Ingress, Operator, Supervisor, Viewer, Wallboard,
};
use acd::roles::Roles;
use acd::scope::Scope;

use crate::api::auth::denial::Denial;
use crate::identity::node_of;

/// The callers that may use a method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AccessRule {
    /// The method is for callers without a certificate, who may call no other method.
    Unauthenticated,
    /// Any caller with a cluster certificate.
    Authenticated,
    /// Only cluster nodes may call the method. The service itself verifies membership and disk
    /// incarnation on each call, because an uninitialised cluster already has members.
    Nodes,
    /// Any caller with one of these roles.
    AnyOf(&'static [Role]),
}

/// How a method treats callers scoped to certain teams, queues and sites ([`acd::scope`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScopePolicy {
    /// Scope is irrelevant: the method concerns only the caller's own data, or no contacts or
    /// agents.
    Irrelevant,
    /// The method submits commands, and the state machine rejects those that are out of scope.
    Commands,
    /// The response is filtered to the caller's scope.
    Filtered,
    /// The method is denied because it concerns the whole centre.
    Denied,
}

/// What a call of a method changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Nothing. An SSH login that is not yet in the log may call only such methods.
    ReadOnly,
    /// Contacts, sessions or the Raft log, in normal operation.
    Operational,
    /// Something that the audit log records. The node logs denied attempts.
    Administrative,
}

/// Whether a method accepts API keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ApiKeyUse {
    Denied,
    /// Only once a quorum has confirmed that the key is valid.
    WithQuorum,
    /// Without a quorum too, in which case the key is checked against the local replica.
    Always,
}

/// The access policy of one gRPC method.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Method {
    /// The request path, `/package.Service/Method`.
    pub path: &'static str,
    pub rule: AccessRule,
    pub scope: ScopePolicy,
    pub effect: Effect,
    pub api_keys: ApiKeyUse,
    /// Whether the method stays available while a drill isolates the node.
    pub is_fence_exempt: bool,
}

impl Method {
    /// Declares an [operational](Effect::Operational) method that does not accept API keys.
    pub const fn new(path: &'static str, rule: AccessRule, scope: ScopePolicy) -> Self {
        let (effect, api_keys) = (Effect::Operational, ApiKeyUse::Denied);
        Self { path, rule, scope, effect, api_keys, is_fence_exempt: false }
    }

    pub const fn read_only(self) -> Self {
        Self { effect: Effect::ReadOnly, ..self }
    }

    pub const fn administrative(self) -> Self {
        Self { effect: Effect::Administrative, ..self }
    }

    pub const fn api_keys(self, api_keys: ApiKeyUse) -> Self {
        Self { api_keys, ..self }
    }

    pub const fn fence_exempt(self) -> Self {
        Self { is_fence_exempt: true, ..self }
    }

    /// Checks that `principal` may call this method.
    pub fn check_access(&self, centre: &Centre, principal: &PrincipalId) -> Result<(), Denial> {
        check_rule(self.rule, principal, || centre.roles_of(principal))?;
        let needed = match self.rule {
            AccessRule::AnyOf(needed) => needed,
            AccessRule::Unauthenticated | AccessRule::Authenticated | AccessRule::Nodes => {
                &Role::ALL
            }
        };
        match self.scope {
            ScopePolicy::Denied if centre.limit_of(principal, Roles::of(needed)).is_some() => {
                Err(Denial::LimitedScope(principal.clone()))
            }
            _ => Ok(()),
        }
    }
}

pub(crate) const INGRESSES: AccessRule = AccessRule::AnyOf(&[Ingress, Gateway]);
/// The roles that may start and end island mode for a site: ingresses, gateways, operators and
/// admins.
pub(crate) const ISLAND_CONTROLLERS: AccessRule =
    AccessRule::AnyOf(&[Ingress, Gateway, Operator, Admin]);
pub(crate) const DESKTOPS: AccessRule = AccessRule::AnyOf(&[Agent, Gateway]);
/// Roles that may read everything except the audit log.
pub(crate) const READER_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
pub(crate) const READERS: AccessRule = AccessRule::AnyOf(READER_ROLES);
/// Roles that may read statistics and agent availability, including publicly visible wallboards.
pub(crate) const STATS_READER_ROLES: &[Role] =
    &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
pub(crate) const STATS_READERS: AccessRule = AccessRule::AnyOf(STATS_READER_ROLES);
/// Roles that may read the audit log. Gateways are excluded.
pub(crate) const AUDITOR_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin];
pub(crate) const AUDITORS: AccessRule = AccessRule::AnyOf(AUDITOR_ROLES);
pub(crate) const SUPERVISORS: AccessRule = AccessRule::AnyOf(&[Supervisor]);

/// Returns the caller's scope for operations that require one of the `needed` roles.
///
/// # Errors
///
/// Fails if the caller has none of the roles. Group roles, and their scopes, can expire during a
/// call.
pub(crate) fn scope_of(
    centre: &Centre,
    principal: &PrincipalId,
    needed: &'static [Role],
) -> Result<Scope, Denial> {
    check_rule(AccessRule::AnyOf(needed), principal, || centre.roles_of(principal))?;
    let limit = centre.limit_of(principal, Roles::of(needed));
    Ok(limit.map(Cow::into_owned).unwrap_or_default())
}

/// Checks a caller against an access rule. The error lists the required roles and the roles held.
pub(crate) fn check_rule(
    rule: AccessRule,
    principal: &PrincipalId,
    roles: impl FnOnce() -> Roles,
) -> Result<(), Denial> {
    let (needed, held) = match rule {
        AccessRule::Unauthenticated | AccessRule::Authenticated => return Ok(()),
        AccessRule::Nodes if node_of(principal).is_some() => return Ok(()),
        AccessRule::Nodes => return Err(Denial::NotANode(principal.clone())),
        AccessRule::AnyOf(needed) => (Roles::of(needed), roles()),
    };
    if held.any_of(needed) {
        return Ok(());
    }
    Err(Denial::MissingRole { principal: principal.clone(), needed, held })
}
