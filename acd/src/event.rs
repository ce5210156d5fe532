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
use crate::site::NodeRole;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The reason why an agent is not ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotReadyReason {
    /// The agent has just logged in.
    LoggedIn,
    /// The agent missed a call (RONA).
    Rona,
    /// A reason given by the agent.
    Said(Label),
    /// A reason given by a supervisor.
    Supervisor(Label),
    /// The agent's phone is off.
    PhoneOff,
    /// The agent's phone is in a non-ACD call.
    OtherCall,
}

/// An event of an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentEvent {
    /// The agent logged in.
    LoggedIn {
        /// The session's fencing token.
        epoch: SessionEpoch,
        /// The node that hosts the session.
        node: NodeId,
        /// The node's site, which is where the agent works.
        site: SiteId,
        /// The session that was taken over, if any.
        instead_of: Option<SessionEpoch>,
    },
    /// The agent logged out.
    LoggedOut,
    /// The session was lost.
    Unreachable,
    /// The agent did not reconnect in time.
    Offline,
    /// The agent became ready.
    Ready,
    /// The agent became not ready.
    NotReady {
        /// Why the agent is not ready.
        reason: NotReadyReason,
    },
    /// The agent will become not ready once free.
    NotReadyWhenFree {
        /// The reason that will apply.
        reason: NotReadyReason,
    },
    /// A medium was closed because the agent missed an offer.
    MediumClosed {
        /// The closed medium.
        medium: Medium,
    },
    /// A medium was reopened.
    MediumOpened {
        /// The reopened medium.
        medium: Medium,
    },
    /// The agent was moved to other queues.
    Moved {
        /// End of the move, or `None` if it is permanent.
        until: Option<LogTime>,
    },
    /// The agent's temporary move ended.
    MoveEnded,
    /// The wrap-up of a transferred contact ended.
    WrapUpEnded {
        /// The contact, which may be closed by now.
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
    /// Briefly unreachable. The site gets no new offers.
    Suspect,
    /// The site has stayed unreachable beyond the suspect period, or was declared lost by an
    /// operator.
    Lost,
    /// Reachable again but not yet back in service.
    Returning {
        /// Time at which the site returns to service automatically, or `None` if an operator must
        /// return it.
        until: Option<LogTime>,
    },
    /// Finishing current work and getting no new work.
    Draining,
    /// Drained of all work.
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

/// The kind of a configured object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum ObjectKind {
    /// A queue.
    Queue = 0,
    /// An agent's roster entry.
    Agent = 1,
    /// A site.
    Site = 2,
    /// A skill.
    Skill = 3,
    /// A calendar of opening hours.
    Calendar = 4,
    /// A principal's roles.
    Principal = 5,
    /// The settings of the centre.
    Settings = 6,
    /// A break reason code.
    Break = 7,
    /// A disposition code.
    Disposition = 8,
    /// A webhook.
    Webhook = 9,
}

/// An alarm event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alarm {
    /// A calendar is running out, after which its queues count as open.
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
    /// An event of a contact.
    Contact {
        /// The contact that the event concerns.
        contact: ContactId,
        /// What happened to the contact.
        what: ContactEvent,
    },
    /// An event of an agent.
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
    /// The deadline of a drain has passed.
    DrainDeadline {
        /// The site being drained.
        site: SiteId,
        /// Number of offers withdrawn.
        withdrawn: u32,
        /// Number of conversations and wrap-ups that continue at the site, or were ended by force.
        live: u32,
        /// Number of waiting contacts whose media is at the site.
        waiting: u32,
    },
    /// A queue was closed manually.
    QueueClosed {
        /// The closed queue.
        queue: QueueId,
        /// Time at which the queue reopens automatically.
        until: LogTime,
    },
    /// A manual closure ended.
    QueueReopened {
        /// The reopened queue.
        queue: QueueId,
    },
    /// A configured object was created, updated or deleted, by a command or by a timer such as the
    /// end of a closure or temporary move.
    Config {
        /// Kind of object.
        kind: ObjectKind,
        /// Id of the object.
        id: String,
        /// The new revision, or `None` if the object was deleted.
        revision: Option<Revision>,
    },
    /// A node became a member.
    NodeAdded {
        /// The new member.
        node: NodeId,
        /// The node's site.
        site: SiteId,
        /// The node's role.
        role: NodeRole,
    },
    /// A node's desired role changed.
    NodeRoleChanged {
        /// The member that changed.
        node: NodeId,
        /// The node's new role.
        role: NodeRole,
    },
    /// A node is being retired.
    NodeLeaving {
        /// The departing member.
        node: NodeId,
    },
    /// A join token was used or revoked.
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
    /// A node is no longer a member.
    NodeRemoved {
        /// The node that was removed.
        node: NodeId,
    },
    /// A drill started. Its site now counts as lost, including to its own nodes.
    DrillStarted {
        /// Number of the drill.
        drill: DrillId,
        /// The isolated site.
        site: SiteId,
        /// The maximum duration of the failure.
        duration: Millis,
        /// Planned end of the failure.
        until: LogTime,
    },
    /// A drill was aborted.
    DrillAborted {
        /// Number of the drill.
        drill: DrillId,
    },
    /// A drill's report was finalised.
    DrillEnded {
        /// Number of the drill.
        drill: DrillId,
    },
    /// A node's sessions and streams were lost.
    NodeLost {
        /// The lost node.
        node: NodeId,
    },
    /// The number of an ingress's streams changed.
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
    /// A checkpoint was taken.
    Checkpoint {
        /// Log index of the checkpoint.
        index: u64,
        /// The state hash at the checkpoint.
        hash: u128,
    },
    /// This replica's state differs from the quorum's, so it must stop serving.
    Diverged {
        /// Index of the checkpoint.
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
