//! Events, which are the only account of what the state machine did. Watches, records, external
//! metrics and tests all consume them.

mod contact;

use alloc::{boxed::Box, string::String};

pub use self::contact::{ContactEvent, OfferEnd, OfferReason, OverflowCause, SiteChoice};
use crate::channel::Medium;
use crate::ids::{
    AgentId, AlarmId, ContactId, DrillId, NodeId, PrincipalId, QueueId, Revision, Seq,
    SessionEpoch, SiteId,
};
use crate::record::{AgentRecord, AuditRecord};
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::values::node_role::NodeRole;
pub use crate::values::object_kind::ObjectKind;

/// The reason why an agent is not ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotReadyReason {
    /// The agent has just logged in.
    LoggedIn,
    /// The agent missed a call (RONA).
    Rona,
    /// The agent chose to become not ready and gave this reason.
    Said(Label),
    /// A supervisor set the agent to not ready and gave this reason.
    Supervisor(Label),
    /// The agent's phone is off.
    PhoneOff,
    /// The agent's phone is busy with a call that the ACD did not route.
    OtherCall,
}

/// A change in an agent's session, availability or queue assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentEvent {
    /// The agent logged in.
    LoggedIn {
        /// The fencing token of the agent's new session.
        epoch: SessionEpoch,
        /// The node that hosts the agent's new session.
        node: NodeId,
        /// The site at which the agent works.
        site: SiteId,
        /// The site whose servers carry the session, or `None` if it is `site`.
        host: Option<SiteId>,
        /// The agent's previous session, if this login replaced one.
        instead_of: Option<SessionEpoch>,
    },
    /// The agent logged out.
    LoggedOut,
    /// The agent's session was lost. The agent goes offline unless they reconnect in time.
    Unreachable,
    /// The agent went offline after failing to reconnect in time to a lost session.
    Offline,
    /// The agent became ready.
    Ready,
    /// The agent became not ready.
    NotReady {
        /// Why the agent is not ready.
        reason: NotReadyReason,
    },
    /// The agent will become not ready after finishing their current contacts, and gets no new
    /// offers until then.
    NotReadyWhenFree {
        /// The not-ready reason that applies once the agent has finished their current contacts.
        reason: NotReadyReason,
    },
    /// The agent missed an offer (RONA) and gets no more contacts of that offer's medium, such as
    /// chat.
    MediumClosed {
        /// The medium, such as chat, in which the agent gets no more offers.
        medium: Medium,
    },
    /// The agent again gets offers in a medium that was suspended after a missed offer (RONA).
    MediumOpened {
        /// The medium, such as chat, in which the agent gets offers again.
        medium: Medium,
    },
    /// The agent was moved to other queues.
    Moved {
        /// The time at which the agent returns to their usual queues, or `None` if the reassignment
        /// is permanent.
        until: Option<LogTime>,
    },
    /// The agent's temporary assignment to other queues ended.
    MoveEnded,
    /// The agent finished wrap-up for a contact that they had transferred.
    WrapUpEnded {
        /// The transferred contact whose wrap-up ended. It may be closed by now.
        contact: ContactId,
    },
    /// The agent's period in one state, such as ready or on a break, ended. Contains the period's
    /// record.
    StateEnded(Box<AgentRecord>),
}

/// The state of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SiteState {
    /// In service. The site's agents get offers.
    Active,
    /// The site has just stopped responding. Its agents get no new offers until it recovers or is
    /// declared lost.
    Suspect,
    /// The site has stayed unreachable beyond the suspect period, or was declared lost by an
    /// operator.
    Lost,
    /// The site is reachable again after being lost, but is not yet back in service.
    Returning {
        /// Time at which the site returns to service automatically, or `None` if an operator must
        /// return it.
        until: Option<LogTime>,
    },
    /// The site is being taken out of service. Its agents finish their conversations and get no new
    /// offers.
    Draining,
    /// The site has finished draining and is out of service.
    Drained,
}

impl SiteState {
    /// Returns whether the site's agents get offers.
    pub fn takes_offers(self) -> bool {
        self == Self::Active
    }

    /// Returns whether the site is out of service. A suspect site is not: it recovers or is lost
    /// within seconds, and only new offers stop until then.
    pub fn is_out(self) -> bool {
        !matches!(self, Self::Active | Self::Suspect)
    }

    /// Returns the name of this state.
    pub fn word(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Suspect => "suspect",
            Self::Lost => "lost",
            Self::Returning { .. } => "returning",
            Self::Draining => "draining",
            Self::Drained => "drained",
        }
    }
}

/// An alarm event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alarm {
    /// A calendar's list of opening hours ends soon. After that, the queues that use the calendar
    /// count as always open.
    CalendarEnds {
        /// Id of the calendar.
        calendar: String,
        /// Time up to which the calendar lists opening hours.
        at: LogTime,
    },
    /// A drain expired while its site was unhealthy, so the site remains out of service.
    DrainExpiredUnwell {
        /// The drained site.
        site: SiteId,
    },
    /// An alarm was raised or updated.
    Raised {
        /// The alarm's id, made of its kind and subject, such as `site-lost:lviv`.
        alarm: AlarmId,
        /// A human-readable description of the fault.
        text: Label,
        /// Whether the alarm requires immediate action.
        critical: bool,
    },
    /// An alarm was cleared, or evicted by a critical one.
    Cleared {
        /// The cleared alarm.
        alarm: AlarmId,
    },
}

/// An event emitted by the state machine.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// An event in a contact's lifecycle, such as an offer or a transfer.
    Contact {
        /// The contact that the event concerns.
        contact: ContactId,
        /// What happened to the contact.
        what: ContactEvent,
    },
    /// A change in an agent's session, availability or queue assignment.
    Agent {
        /// The agent that the event concerns.
        agent: AgentId,
        /// What happened to the agent.
        what: AgentEvent,
    },
    /// A site changed its state.
    Site {
        /// The site that changed.
        site: SiteId,
        /// The site's new state.
        state: SiteState,
    },
    /// A site's drain reached its deadline. Reports the work that remained at the site.
    DrainDeadline {
        /// The site being drained.
        site: SiteId,
        /// The number of offers to the draining site's agents that were withdrawn at the deadline.
        withdrawn: u32,
        /// The number of conversations and wrap-ups at the draining site at the deadline. They
        /// continue, unless the drain is forced.
        live: u32,
        /// The number of waiting contacts whose media is still at the draining site.
        waiting: u32,
    },
    /// A queue was closed manually.
    QueueClosed {
        /// The closed queue.
        queue: QueueId,
        /// Time at which the queue reopens automatically.
        until: LogTime,
    },
    /// A queue's manual closure ended.
    QueueReopened {
        /// The reopened queue.
        queue: QueueId,
    },
    /// A configured object was created, updated or deleted, by a command or by a timer such as the
    /// end of a closure or temporary move.
    Config {
        /// The kind of configuration object that changed.
        kind: ObjectKind,
        /// The id of the configuration object that changed.
        id: String,
        /// The new revision, or `None` if the object was deleted.
        revision: Option<Revision>,
    },
    /// A node was added to the cluster.
    NodeAdded {
        /// The new member.
        node: NodeId,
        /// The node's site.
        site: SiteId,
        /// The node's role.
        role: NodeRole,
    },
    /// A node was assigned a different role in the cluster, such as voter or learner.
    NodeRoleChanged {
        /// The node whose role changed.
        node: NodeId,
        /// The node's new role.
        role: NodeRole,
    },
    /// A node is being retired.
    NodeLeaving {
        /// The node that is being retired from the cluster.
        node: NodeId,
    },
    /// A join token, which admits a new node to the cluster, was used or revoked.
    TokenEnded {
        /// The number of the join token that was used or revoked.
        token: Seq,
    },
    /// A principal's credentials changed.
    Identity {
        /// The principal whose credentials changed.
        principal: PrincipalId,
        /// Whether a previously valid credential became invalid.
        revoked: bool,
    },
    /// A node was removed from the cluster.
    NodeRemoved {
        /// The node that was removed.
        node: NodeId,
    },
    /// A failover drill started. The drilled site's nodes now isolate themselves to simulate the
    /// site's loss.
    DrillStarted {
        /// The id of the drill that started.
        drill: DrillId,
        /// The site whose loss the drill simulates.
        site: SiteId,
        /// The duration of the drill's simulated failure, unless the drill is aborted.
        duration: Millis,
        /// The planned end of the drill's simulated failure.
        until: LogTime,
    },
    /// A drill was aborted.
    DrillAborted {
        /// The id of the drill that was aborted.
        drill: DrillId,
    },
    /// A drill's report was finalised.
    DrillEnded {
        /// The id of the drill that ended.
        drill: DrillId,
    },
    /// A node was lost, along with the agent sessions and ingress streams that it hosted.
    NodeLost {
        /// The lost node.
        node: NodeId,
    },
    /// An ingress opened or lost a stream to a cluster node.
    IngressStreams {
        /// The ingress that opened or lost a stream.
        ingress: PrincipalId,
        /// Number of nodes to which the ingress is now attached.
        nodes: u32,
    },
    /// A leader began its term.
    TermStarted {
        /// The new leader.
        leader: NodeId,
        /// The time for which the cluster had no leader before this term.
        gap: Millis,
    },
    /// Log time was corrected.
    TimeSet {
        /// Log time before the correction.
        from: LogTime,
        /// Log time after the correction.
        to: LogTime,
    },
    /// The replica computed its state hash at a checkpoint, so that replicas can compare hashes and
    /// detect divergence.
    Checkpoint {
        /// The log index at which the state hash was computed.
        index: u64,
        /// The state hash at the checkpoint.
        hash: u128,
    },
    /// This replica's state differs from the quorum's, so it must stop serving.
    Diverged {
        /// The log index of the checkpoint at which the state hashes differed.
        index: u64,
        /// This replica's state hash at the checkpoint.
        own: u128,
        /// The state hash on which a quorum agrees.
        majority: u128,
    },
    /// The feature level was raised.
    VersionRaised {
        /// The new feature level.
        to: u32,
    },
    /// The cluster reached a feature level that this binary does not support. The replica must stop
    /// and be upgraded.
    VersionUnknown {
        /// The unsupported feature level.
        to: u32,
    },
    /// An alarm event.
    Alarm(Alarm),
    /// An audit entry for an administrative action.
    Audit(Box<AuditRecord>),
}
