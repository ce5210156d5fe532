//! Replies to successfully applied commands.

use alloc::vec::Vec;

use crate::ids::{ContactId, DrillId, NodeId, OfferToken, Revision, Seq, SessionEpoch};
use crate::record::RejectReason;
use crate::text::Label;
use crate::time::{AttendedTime, LogTime};
use crate::values::elevation::Elevation;

/// The stage that a contact assigned to an agent has reached, from offer to wrap-up.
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

/// A contact that an agent is being offered or is handling, as listed in the reply to the agent's
/// login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkItem {
    /// Id of the contact.
    pub contact: ContactId,
    /// Fencing token of the offer that assigned the contact to the agent.
    pub token: OfferToken,
    /// The contact's current stage.
    pub state: WorkState,
}

/// The cluster's status for a contact whose customer is still connected to an ingress. Sent to the
/// ingress when it reattaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The contact is queued; keep the customer waiting.
    Waiting,
    /// The contact is assigned to an agent under the given offer token.
    WithAgent(OfferToken),
    /// The contact is closed. The ingress should disconnect the customer, unless the customer is
    /// talking to an agent.
    Closed,
    /// The cluster does not know the contact. The ingress should enqueue it again or disconnect the
    /// customer.
    Unknown,
    /// The contact belongs to an ingress other than the one that is reattaching.
    NotYours,
}

/// The reply to a successfully applied command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Success, with no further data.
    Done,
    /// The contact was enqueued.
    Enqueued {
        /// The contact's sequence number, which orders contacts that have equal effective arrival
        /// times.
        seq: Seq,
        /// Log time at which the contact arrived.
        arrived: LogTime,
    },
    /// The contact was rejected on arrival and is already closed.
    TurnedAway {
        /// Why the contact was rejected: its queue was closed or full.
        why: RejectReason,
    },
    /// The agent accepted the offer.
    Accepted {
        /// Whether the ingress will now bridge the agent and the customer and report the result.
        bridging: bool,
    },
    /// The agent has logged in. Carries the new session's epoch and the agent's current offers and
    /// contacts.
    LoggedIn {
        /// The epoch of the agent's new session, a fencing token that invalidates earlier sessions.
        epoch: SessionEpoch,
        /// The agent's offers and contacts, in the order received.
        work: Vec<WorkItem>,
    },
    /// A configuration object, such as a queue, agent or site, was changed. Carries its new
    /// revision.
    Revised {
        /// The revision of the configuration object (such as a queue or agent) after the change.
        revision: Revision,
    },
    /// A node was added.
    NodeAdded {
        /// The node's id, which is never reused.
        node: NodeId,
    },
    /// A join token was issued.
    TokenIssued {
        /// Id of the join token that was issued.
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
    /// The status of each contact that a reattaching ingress listed as still connected, in the
    /// order listed.
    Verdicts(Vec<Verdict>),
    /// The current log time.
    Time {
        /// Log time after the command.
        now: LogTime,
        /// Log time of the state machine's next deadline, if any.
        next_deadline: Option<LogTime>,
    },
    /// The reply to a checkpoint command: the state hash at the command's log index, for comparison
    /// between replicas.
    Checkpoint {
        /// The state hash at the checkpoint, which must be identical on every replica.
        hash: u128,
    },
    /// The message is part of its conversation.
    Posted {
        /// The conversation's contact.
        contact: ContactId,
        /// The message's number within the contact.
        seq: u32,
    },
    /// The review was opened.
    ReviewOpened {
        /// Id of the review.
        review: u64,
    },
    /// The sender holds the lease on the inbox.
    Leased {
        /// The inbox's read position, if any.
        cursor: Option<Label>,
    },
}
