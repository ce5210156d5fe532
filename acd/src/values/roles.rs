//! Roles and sets of roles.

use core::fmt;

use crate::channel::small_set;

/// An access-control (RBAC) role, which permits a principal to run certain commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Role {
    /// Has read-only access to everything.
    Viewer = 0,
    /// Manages agents and queues.
    Supervisor = 1,
    /// Manages sites, failover and drills, closes queues and moves agents.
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
