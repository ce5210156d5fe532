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

/// An access-control (RBAC) role, which permits a principal to run certain commands.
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
    /// The role of a cluster node. Derived from cluster membership, not granted manually.
    Node = 4,
    /// The role of a client that enqueues contacts and carries their media, such as a PBX
    /// connector.
    Ingress = 5,
    /// Handles contacts. Derived from the roster, not granted manually.
    Agent = 6,
    /// Acts on behalf of many agents or ingresses, as the server behind the agents' desktops does.
    Gateway = 7,
    /// May play back call recordings.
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

/// An authenticated identity (a person or a machine) with its roles and scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    /// Id of the person or machine.
    pub id: PrincipalId,
    /// The explicitly granted roles.
    pub roles: Roles,
    /// If the principal is an ingress, the site at which its contacts' media is assumed to be
    /// unless a contact names another.
    pub site: Option<SiteId>,
    /// Revision, incremented on each change.
    pub revision: Revision,
    /// The teams, queues and sites to which the principal is restricted, or `None` if unrestricted.
    pub scope: Option<Box<Scope>>,
    /// The principal's additional configuration fields. Currently empty; reserved for later feature
    /// levels.
    pub options: PrincipalOptions,
}

/// The roles that may report a customer's actions, such as hanging up; any one suffices.
pub(crate) const CUSTOMER_ACTION_ROLES: Roles =
    Roles(1 << Role::Ingress as u8 | 1 << Role::Gateway as u8);
/// The roles reserved for machines, which authenticate with certificates and API keys instead of
/// signing in.
#[doc(alias = "MACHINE_ROLES")]
pub const OF_MACHINES: Roles = Roles(CUSTOMER_ACTION_ROLES.0 | 1 << Role::Wallboard as u8);
/// The roles that may perform agent actions on a contact; any one suffices.
pub(crate) const AGENT_ACTION_ROLES: Roles =
    Roles(1 << Role::Agent as u8 | 1 << Role::Gateway as u8);

/// The roles that cannot be restricted to certain teams, queues or sites, because they assign such
/// restrictions or act on behalf of many principals.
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
