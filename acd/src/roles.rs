//! Roles: who may do what. They are state: a role that is taken away in one log entry is gone for the
//! next command, on every replica. The roles `agent` and `node` are not given by hand: they follow from
//! the roster and from membership, so neither outlives what it stands for.

use alloc::boxed::Box;
use core::fmt;

use crate::channel::small_set;
use crate::command::Command;
use crate::config::PrincipalOptions;
use crate::ids::{PrincipalId, Revision, SiteId};
use crate::scope::Scope;

/// A role, which permits certain commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Role {
    /// Sees everything, changes nothing.
    Viewer = 0,
    /// Agents and queues.
    Supervisor = 1,
    /// Sites, failover, drills.
    Operator = 2,
    /// Membership, identities, settings.
    Admin = 3,
    /// A node of the cluster. Comes with membership, not by hand.
    Node = 4,
    /// Puts contacts in.
    Ingress = 5,
    /// Takes contacts. Comes with the roster, not by hand.
    Agent = 6,
    /// Speaks for many agents or ingresses: a desktop server.
    Gateway = 7,
    /// Listens to recordings.
    Listener = 8,
    /// Sees what hangs on the wall: figures, and who is ready. Nothing of customers.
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

    /// The word for it.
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
    /// Whether any of `needed` is held.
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
    /// The roles given by hand.
    pub roles: Roles,
    /// For an ingress: where its media is, unless the contact says.
    pub site: Option<SiteId>,
    /// Revision, one more with each change.
    pub revision: Revision,
    /// Their limit, if they have one.
    pub scope: Option<Box<Scope>>,
    /// The latest fields.
    pub options: PrincipalOptions,
}

/// The roles of which one is enough to report what customers do.
pub(crate) const FOR_CUSTOMERS: Roles = Roles(1 << Role::Ingress as u8 | 1 << Role::Gateway as u8);
/// The roles that only machines have. They come in by certificates and keys, not as people do.
pub const OF_MACHINES: Roles = Roles(FOR_CUSTOMERS.0 | 1 << Role::Wallboard as u8);
/// The roles of which one is enough for what agents do with a contact.
pub(crate) const FOR_WORK: Roles = Roles(1 << Role::Agent as u8 | 1 << Role::Gateway as u8);

/// The roles that have no limits: whoever gives them to others, and whoever acts for many.
pub(crate) const UNLIMITED: Roles =
    Roles(1 << Role::Admin as u8 | 1 << Role::Gateway as u8 | 1 << Role::Node as u8);

/// The roles of which one is enough for this command: [`Terms::roles`](crate::command::Terms::roles).
pub fn needed(command: &Command) -> Roles {
    command.terms().roles
}

/// Like [`needed`], at a given feature level. Below level 5, the use of a wallboard's key is not a permitted sign-in.
pub fn needed_at(command: &Command, level: u32) -> Roles {
    let needed = needed(command);
    match command {
        Command::Duty(crate::command::DutyCommand::SignIn { .. })
            if level < crate::rules::LEVEL_5 =>
        {
            Roles(needed.0 & !(1 << Role::Wallboard as u8))
        }
        _ => needed,
    }
}

/// Whether this is administration: recorded in the audit trail, whatever comes of it.
pub fn is_administration(command: &Command) -> bool {
    command.terms().is_administration()
}
