//! Role-based access control (RBAC).
//!
//! Roles are replicated state: a role revoked in one log entry is gone for the next command on
//! every replica. The `agent` and `node` roles are not granted manually. They derive from the
//! roster and from membership, so they cannot outlive either.

use alloc::boxed::Box;
use core::fmt;

use crate::channel::small_set;
use crate::command::Command;
use crate::config::PrincipalOptions;
use crate::ids::{PrincipalId, Revision, SiteId};
use crate::level;
use crate::scope::Scope;

/// A role, which permits certain commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Role {
    /// Has read-only access to everything.
    Viewer = 0,
    /// Manages agents and queues.
    Supervisor = 1,
    /// Manages sites, failover and drills.
    Operator = 2,
    /// Manages membership, identities and settings.
    Admin = 3,
    /// A cluster node. Derived from membership, not granted manually.
    Node = 4,
    /// Enqueues contacts.
    Ingress = 5,
    /// Handles contacts. Derived from the roster, not granted manually.
    Agent = 6,
    /// Acts on behalf of many agents or ingresses, as a desktop server does.
    Gateway = 7,
    /// Listens to recordings.
    Listener = 8,
    /// Reads wallboard data: statistics and agent availability, but no customer data.
    Wallboard = 9,
}

impl Role {
    /// All roles, in order.
    pub const ALL: [Self; 10] = [
        Self::Viewer,
        Self::Supervisor,
        Self::Operator,
        Self::Admin,
        Self::Node,
        Self::Ingress,
        Self::Agent,
        Self::Gateway,
        Self::Listener,
        Self::Wallboard,
    ];

    /// Returns the role's name.
    pub fn word(self) -> &'static str {
        match self {
            Self::Viewer => "viewer",
            Self::Supervisor => "supervisor",
            Self::Operator => "operator",
            Self::Admin => "admin",
            Self::Node => "node",
            Self::Ingress => "ingress",
            Self::Agent => "agent",
            Self::Gateway => "gateway",
            Self::Listener => "listener",
            Self::Wallboard => "wallboard",
        }
    }
}

small_set!(
    /// A set of roles.
    Roles(u16) of Role
);

impl Roles {
    /// Returns whether the set contains any of `needed`.
    pub fn any_of(self, needed: Self) -> bool {
        self.0 & needed.0 != 0
    }
}

impl fmt::Display for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, role) in self.iter().enumerate() {
            let separator = if at == 0 { "" } else { ", " };
            write!(f, "{separator}{}", role.word())?;
        }
        Ok(())
    }
}

/// A principal with roles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    /// The person or machine.
    pub id: PrincipalId,
    /// The explicitly granted roles.
    pub roles: Roles,
    /// For an ingress, the default media site of its contacts.
    pub site: Option<SiteId>,
    /// Revision, incremented on each change.
    pub revision: Revision,
    /// The principal's scope, if restricted.
    pub scope: Option<Box<Scope>>,
    /// Configuration fields that were added to principals after the first release.
    pub options: PrincipalOptions,
}

/// The roles that may report customer actions; any one suffices.
pub(crate) const CUSTOMER_ACTION_ROLES: Roles =
    Roles(1 << Role::Ingress as u8 | 1 << Role::Gateway as u8);
/// The roles reserved for machines, which authenticate with certificates and API keys instead of
/// signing in.
#[doc(alias = "MACHINE_ROLES")]
pub const OF_MACHINES: Roles = Roles(CUSTOMER_ACTION_ROLES.0 | 1 << Role::Wallboard as u8);
/// The roles that may perform agent actions on a contact; any one suffices.
pub(crate) const AGENT_ACTION_ROLES: Roles =
    Roles(1 << Role::Agent as u8 | 1 << Role::Gateway as u8);

/// The roles that cannot be scoped, because they assign scopes or act on behalf of many principals.
pub(crate) const UNSCOPED_ROLES: Roles =
    Roles(1 << Role::Admin as u8 | 1 << Role::Gateway as u8 | 1 << Role::Node as u8);

/// Returns the roles that permit `command`; any one suffices. See
/// [`CommandMetadata::roles`](crate::command::CommandMetadata::roles).
#[doc(alias = "required_roles")]
pub fn needed(command: &Command) -> Roles {
    command.metadata().roles
}

/// Returns the roles that permit `command` at feature level `level`; any one suffices. Below level
/// 5, a wallboard's API key is not permitted to sign in.
pub fn needed_at(command: &Command, level: u32) -> Roles {
    let needed = needed(command);
    match command {
        Command::Duty(crate::command::OperationsCommand::SignIn { .. })
            if level < level::WALLBOARD_SIGN_IN =>
        {
            Roles(needed.0 & !(1 << Role::Wallboard as u8))
        }
        _ => needed,
    }
}

/// Returns whether `command` is administrative and therefore audited, whatever its outcome.
pub fn is_administration(command: &Command) -> bool {
    command.metadata().is_administration()
}
