//! Commands, which are the only way to change the contact centre's state.

mod agent;
mod cluster;
mod completion;
mod config;
mod contact;
mod identity;
pub(crate) mod metadata;
mod operations;
pub(crate) mod permissions;
mod put;
mod screening;
mod site;
mod subject;
mod work;

pub use crate::features::drills::DrillCommand;
pub use agent::AgentCommand;
pub use cluster::{CheckpointVote, ClusterCommand, LeaderChoice};
pub use completion::CompletedNumber;
pub use config::ConfigCommand;
pub(crate) use config::feature_config_command;
pub use contact::{
    BridgeFailure, ContactCommand, Enqueue, HeldContact, ListenerPhone, MonitorMode,
};
pub use identity::IdentityCommand;
pub use metadata::{CommandMetadata, ScopeHandling, SentBy};
pub use operations::{AccessKind, NewSession, OperationsCommand};
pub use put::Put;
pub use screening::{CallPurpose, ClassifiedNumber, NumberKind, OutboundCall, Screening};
pub use site::SiteCommand;
pub use subject::Subject;
pub use work::{TransferTarget, WorkCommand};

use alloc::vec::Vec;

use crate::ids::{PrincipalId, RequestId, Seq, SessionEpoch};
use crate::text::Label;
use crate::time::{LogTime, Millis};

released_names!(command);

/// Declares [`Command`] from its groups, with a conversion from each group.
macro_rules! commands {
    ($($(#[$doc:meta])+ $group:ident($inner:ty),)+) => {
        /// A command that changes the contact centre's replicated state. Each variant is a group of
        /// related commands, and a [feature](crate::features) can add its own.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Command {
            $($(#[$doc])+ $group($inner),)+
        }

        $(impl From<$inner> for Command {
            fn from(inner: $inner) -> Self {
                Self::$group(inner)
            }
        })+
    };
}

crate::features::with_command_groups! { commands! {
    /// A command that acts on the cluster itself, such as its log time or checkpoints. Mostly sent
    /// by the leader.
    Cluster(ClusterCommand),
    /// A report of a customer event, such as an arrival or hang-up. Mostly sent by ingresses.
    Contact(ContactCommand),
    /// An agent's command for handling a contact, such as accept, hold or transfer.
    Work(WorkCommand),
    /// A change to an agent's session or presence. Sent by agents, their nodes and supervisors.
    Agent(AgentCommand),
    /// A change to a site or node. Sent by operators and the leader.
    Site(SiteCommand),
    /// A configuration change. Sent by administrators and supervisors.
    Config(ConfigCommand),
    /// A change to the credentials of a user or machine. Sent by administrators.
    Identity(IdentityCommand),
    /// A command that grants temporary write access, manages alarms or sign-ins, or audits a read
    /// of customer data. Sent by users and nodes.
    Duty(OperationsCommand),
}}

/// The idempotency key of an administrative request. A retry gets the original reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The request id, chosen at random by the client.
    pub id: RequestId,
    /// Time of the client's first attempt. A request older than [`crate::limits::REQUEST_WINDOW`]
    /// is rejected because its original reply may have expired.
    pub issued_at: LogTime,
    /// The number of the elevation (time-limited write access) under which the console makes the
    /// request, or `None` for a client that needs none, such as a script.
    ///
    /// The request is rejected if the elevation has expired or is not the sender's; 0 is never
    /// valid. Ignored below feature level 2.
    pub elevation: Option<Seq>,
}

/// A command with its sender and, for an administrative command, its request id and reason.
#[derive(Clone, Debug, PartialEq)]
pub struct Submission {
    /// The command's sender, as authenticated by the node that received the command.
    pub principal: PrincipalId,
    /// For an agent's command on a contact, the epoch of the agent's session. The command is
    /// rejected if the epoch is stale. If `None`, the client acting for the agent must itself
    /// ensure that commands from an old session are not sent.
    pub session: Option<SessionEpoch>,
    /// For an administrative command, the idempotency key.
    pub request: Option<Request>,
    /// For an administrative command, the reason to record in the audit log.
    pub reason: Option<Label>,
    /// For an administrative command, the sender's authentication method and network address, which
    /// the receiving node supplies for the audit log. Ignored when detecting retries, and below
    /// feature level 4.
    pub way: Option<Label>,
    /// If an ingress reports an event late, such as a hang-up, how long before this command the
    /// event happened. Ignored below feature level 5.
    pub age: Option<Millis>,
    /// The command's telephone numbers that the receiving node expanded to E.164. Ignored when
    /// detecting retries, and below feature level 5.
    pub numbers: Vec<CompletedNumber>,
    /// The receiving node's do-not-call lookup, if the command may cause a call.
    pub screening: Option<Screening>,
    /// The command to apply to the state machine.
    pub command: Command,
}

impl Submission {
    /// Creates a submission without a request id or reason.
    pub fn new(principal: PrincipalId, command: Command) -> Self {
        Self {
            principal,
            session: None,
            request: None,
            reason: None,
            way: None,
            age: None,
            numbers: Vec::new(),
            screening: None,
            command,
        }
    }
}
