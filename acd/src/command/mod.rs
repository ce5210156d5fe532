//! Everything that can be asked of the contact centre. There is no other way to change it.

mod agent;
mod cluster;
mod completion;
mod config;
mod contact;
mod drill;
mod duty;
mod identity;
mod put;
mod site;
mod subject;
mod terms;
mod work;

pub use agent::AgentCommand;
pub use cluster::{CheckpointVote, ClusterCommand, LeaderChoice};
pub use completion::CompletedNumber;
pub use config::ConfigCommand;
pub use contact::{
    BridgeFailure, ContactCommand, Enqueue, HeldContact, ListenerPhone, Overhearing,
};
pub use drill::DrillCommand;
pub use duty::{AccessKind, DutyCommand, NewSession};
pub use identity::IdentityCommand;
pub use put::Put;
pub use site::SiteCommand;
pub use subject::Subject;
pub use terms::{Limit, SentBy, Terms};
pub use work::{TransferTarget, WorkCommand};

use alloc::vec::Vec;

use crate::ids::{PrincipalId, RequestId, Seq, SessionEpoch};
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// One command, by one of the parties.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// By the leader: time, gaps, checkpoints.
    Cluster(ClusterCommand),
    /// By front ends: what customers do.
    Contact(ContactCommand),
    /// By agents: what they do with a contact.
    Work(WorkCommand),
    /// By agents, their nodes and supervisors: sessions and presence.
    Agent(AgentCommand),
    /// By operators and the leader: cities and nodes.
    Site(SiteCommand),
    /// By administrators and supervisors: configuration.
    Config(ConfigCommand),
    /// By administrators: certificates of people and machines.
    Identity(IdentityCommand),
    /// By operators and the leader: rehearsed failures.
    Drill(DrillCommand),
    /// By people on duty and the leader: elevations and alarms.
    Duty(DutyCommand),
}

/// Identifies an administrative request, so that a retry gets the first answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// Chosen at random by the client.
    pub id: RequestId,
    /// Time at which the client first asked. Older than [`crate::limits::REQUEST_WINDOW`] is refused: the
    /// first answer may be forgotten.
    pub issued_at: LogTime,
    /// From a console: the elevation it is made under. It is refused when that is not the principal's,
    /// or is over; 0 is none that ever was. None: from whoever needs none, such as a script. It means
    /// nothing before version 2 of the rules.
    pub elevation: Option<Seq>,
}

/// A command with who asks, and, for administration, under which request and why.
#[derive(Clone, Debug, PartialEq)]
pub struct Submission {
    /// The principal who asks, as the node authenticated them.
    pub principal: PrincipalId,
    /// For what agents do with contacts: the session it comes from. The agent's old sessions are
    /// refused; none: whoever speaks for the agent keeps them apart.
    pub session: Option<SessionEpoch>,
    /// For administration: the request.
    pub request: Option<Request>,
    /// For administration: why. Goes into the audit trail.
    pub reason: Option<Label>,
    /// For administration: how whoever asks has come in, and from where, as the node that took it says. Goes into the audit
    /// trail, and is no part of what tells a repeat from another request. It means nothing before version 4 of the rules.
    pub way: Option<Label>,
    /// For an event that an ingress reports late: how long before this command the event happened. Ignored below feature
    /// level 5.
    pub age: Option<Millis>,
    /// Telephone numbers of the command that the receiving node completed. Not part of what identifies a retry, and ignored
    /// below feature level 5.
    pub numbers: Vec<CompletedNumber>,
    /// The command itself.
    pub command: Command,
}

impl Submission {
    /// A command without request id and reason.
    pub fn new(principal: PrincipalId, command: Command) -> Self {
        Self {
            principal,
            session: None,
            request: None,
            reason: None,
            way: None,
            age: None,
            numbers: Vec::new(),
            command,
        }
    }
}

macro_rules! into_command {
    ($($inner:ident => $variant:ident),*) => {
        $(impl From<$inner> for Command {
            fn from(inner: $inner) -> Self {
                Command::$variant(inner)
            }
        })*
    };
}
into_command!(
    ClusterCommand => Cluster, ContactCommand => Contact, WorkCommand => Work,
    AgentCommand => Agent, SiteCommand => Site, ConfigCommand => Config,
    IdentityCommand => Identity, DrillCommand => Drill, DutyCommand => Duty
);
