//! Replies to successfully applied commands.

use alloc::vec::Vec;

use crate::elevation::Elevation;
use crate::ids::{ContactId, DrillId, NodeId, OfferToken, Revision, Seq, SessionEpoch};
use crate::record::RejectReason;
use crate::time::{AttendedTime, LogTime};

/// Stage of an agent's contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkState {
    /// The contact is offered to the agent, who must accept by this deadline.
    Offered(AttendedTime),
    /// The agent has accepted the contact, which is being connected.
    Accepted,
    /// The customer is in conversation with the agent.
    Connected,
    /// The customer is on hold during a conversation.
    Held,
    /// The conversation has ended and the agent is in wrap-up.
    WrapUp,
}

/// One of an agent's contacts, as reported to a new session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkItem {
    /// Id of the contact.
    pub contact: ContactId,
    /// Token of the offer.
    pub token: OfferToken,
    /// The contact's current stage.
    pub state: WorkState,
}

/// The status of a contact that an ingress still holds, as reported to that ingress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The contact is queued; keep the customer waiting.
    Waiting,
    /// The contact is assigned to an agent under the given offer token.
    WithAgent(OfferToken),
    /// The contact is closed; release the customer unless they are talking to an agent.
    Closed,
    /// The contact is unknown; enqueue it again or release the customer.
    Unknown,
    /// The contact belongs to another ingress.
    NotYours,
}

/// The reply to a successfully applied command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Success, with no further data.
    Done,
    /// The contact was enqueued.
    Enqueued {
        /// Sequence number, which breaks ties between equal effective arrival times.
        seq: Seq,
        /// Arrival time.
        arrived: LogTime,
    },
    /// The contact was rejected on arrival and is already closed.
    TurnedAway {
        /// Whether the queue was closed or full.
        why: RejectReason,
    },
    /// The agent accepted the offer.
    Accepted {
        /// Whether the ingress will now bridge the agent and the customer and report the result.
        bridging: bool,
    },
    /// The session is open. Carries the agent's full state.
    LoggedIn {
        /// The session's fencing token.
        epoch: SessionEpoch,
        /// The agent's offers and contacts, in the order received.
        work: Vec<WorkItem>,
    },
    /// A configured object was changed. Carries its new revision.
    Revised {
        /// The object's revision after the change.
        revision: Revision,
    },
    /// A node was added.
    NodeAdded {
        /// The node's id, which is never reused.
        node: NodeId,
    },
    /// A join token was issued.
    TokenIssued {
        /// Id of the token.
        token: Seq,
        /// Time at which the join token expires.
        expires: LogTime,
    },
    /// A drill has started.
    DrillStarted {
        /// Id of the drill.
        drill: DrillId,
        /// Time by which the drill's simulated failure ends.
        until: LogTime,
    },
    /// The console was granted write access.
    Elevated(Elevation),
    /// The status of each contact that the ingress still holds, in request order.
    Verdicts(Vec<Verdict>),
    /// The current log time.
    Time {
        /// Log time after the command.
        now: LogTime,
        /// Log time of the state machine's next deadline, if any.
        next_deadline: Option<LogTime>,
    },
    /// The state hash at the checkpoint's log index.
    Checkpoint {
        /// The hash, which is identical on every replica.
        hash: u128,
    },
}
