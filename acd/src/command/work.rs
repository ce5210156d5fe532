//! Agent commands for a contact. Each carries the contact's offer token as a fencing token.

use crate::config::PhoneNumber;
use crate::ids::{AgentId, ContactId, OfferToken, QueueId};
use crate::text::{Label, Notes};
use crate::time::LogTime;

/// Target of a transfer or a consultation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TransferTarget {
    /// A queue.
    Queue(QueueId),
    /// An agent. The contact waits in its queue with this agent as its preferred agent.
    Agent(AgentId),
    /// An external number. Only for calls; a transfer to it ends the contact.
    Number(PhoneNumber),
}

/// An agent's command for a contact that the agent has or is being offered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WorkCommand {
    /// Accepts the offer.
    Accept {
        /// The contact that is offered.
        contact: ContactId,
        /// The offer to accept.
        token: OfferToken,
    },
    /// Declines the offer.
    Decline {
        /// The contact that is offered.
        contact: ContactId,
        /// The offer to decline.
        token: OfferToken,
    },
    /// Puts the customer on hold.
    Hold {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
    },
    /// Takes the customer off hold.
    Retrieve {
        /// The contact on hold.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
    },
    /// Ends the conversation and starts wrap-up, if the queue has any.
    End {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
    },
    /// Ends both the conversation and wrap-up.
    Complete {
        /// The contact in conversation or wrap-up.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The disposition code, or `None` to keep the current one.
        disposition: Option<Label>,
        /// Whether the issue was resolved, or `None` to keep the current value.
        resolved: Option<bool>,
    },
    /// Sets the disposition during the conversation or wrap-up.
    SetDisposition {
        /// The contact in conversation or wrap-up.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The disposition code.
        disposition: Label,
        /// Whether the customer's issue was resolved.
        resolved: bool,
    },
    /// Transfers the contact. It keeps its arrival time, and routing steps restart. If the target
    /// is being consulted, that colleague takes over immediately.
    Transfer {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The destination queue, agent or number.
        to: TransferTarget,
    },
    /// Consults a colleague or an external party through a second, linked contact.
    Consult {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The id for the consultation's contact.
        consult: ContactId,
        /// The queue, agent or number to consult.
        to: TransferTarget,
    },
    /// Starts a conference of the customer, the agent and a consulted colleague. When one agent
    /// leaves, the other parties continue.
    Conference {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The consultation's contact.
        consult: ContactId,
    },
    /// Mutes or unmutes the agent. Muting ends on hold, on transfer and with the conversation.
    Mute {
        /// The contact in conversation.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// Whether the agent is muted.
        muted: bool,
    },
    /// Starts or pauses recording, if the queue allows it. A pause ends on transfer.
    Record {
        /// The call in progress.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// `true` to start recording the call, or `false` to pause the recording.
        on: bool,
    },
    /// Replaces the notes during the conversation or wrap-up. They are shown to the next agent and
    /// stored in the record.
    SetNotes {
        /// The contact in conversation or wrap-up.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The new notes. An empty text clears them.
        notes: Notes,
    },
    /// Schedules a callback as a separate contact in the same queue, with this agent as its
    /// preferred agent.
    CallBackAt {
        /// The call in conversation or wrap-up.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The id of the callback.
        callback: ContactId,
        /// The time at which the customer is to be called back.
        at: LogTime,
        /// The number to call, or `None` for the contact's number.
        number: Option<PhoneNumber>,
    },
    /// Ends the agent's consultation, or withdraws it if it is still unanswered.
    EndConsult {
        /// The customer's contact.
        contact: ContactId,
        /// The contact's offer token.
        token: OfferToken,
        /// The consultation's contact.
        consult: ContactId,
    },
}

impl WorkCommand {
    /// Returns the contact and offer token that the command targets.
    pub fn subject(&self) -> (&ContactId, OfferToken) {
        match self {
            Self::Accept { contact, token }
            | Self::Decline { contact, token }
            | Self::Hold { contact, token }
            | Self::Retrieve { contact, token }
            | Self::End { contact, token }
            | Self::Complete { contact, token, .. }
            | Self::SetDisposition { contact, token, .. }
            | Self::Transfer { contact, token, .. }
            | Self::Consult { contact, token, .. }
            | Self::Conference { contact, token, .. }
            | Self::Mute { contact, token, .. }
            | Self::Record { contact, token, .. }
            | Self::SetNotes { contact, token, .. }
            | Self::CallBackAt { contact, token, .. }
            | Self::EndConsult { contact, token, .. } => (contact, *token),
        }
    }
}
