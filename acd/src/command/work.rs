//! Agent commands for a contact. Each carries the contact's offer token as a fencing token.

use alloc::vec::Vec;

use crate::call_quality::CallQuality;
use crate::config::PhoneNumber;
use crate::features::scripts::{ScriptId, ScriptText};
use crate::ids::{AgentId, ContactId, OfferToken, QueueId, Revision};
use crate::text::{DtmfDigits, Label, Notes};
use crate::time::LogTime;

/// Target of a transfer or a consultation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TransferTarget {
    /// Transfers to or consults any eligible agent of this queue.
    Queue(QueueId),
    /// Transfers to or consults a specific agent. The contact waits in its queue with this agent as
    /// its preferred agent.
    Agent(AgentId),
    /// Transfers to or consults an external phone number. Only valid for calls; a transfer to an
    /// external number ends the contact.
    Number(PhoneNumber),
    /// A flow or voicemail. The call is held until the flow ends. Not for consultations.
    Flow(crate::features::ivr::Destination),
}

/// An agent's command for a contact that the agent is handling or being offered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WorkCommand {
    /// Accepts the contact that is offered to the agent.
    Accept {
        /// The contact that is offered.
        contact: ContactId,
        /// The fencing token of the offer to accept.
        token: OfferToken,
    },
    /// Declines the contact that is offered to the agent.
    Decline {
        /// The contact that is offered.
        contact: ContactId,
        /// The fencing token of the offer to decline.
        token: OfferToken,
    },
    /// Puts the customer on hold.
    Hold {
        /// The contact whose customer is put on hold.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
    },
    /// Takes the customer off hold.
    Retrieve {
        /// The contact whose customer is taken off hold.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
    },
    /// Ends the conversation and starts wrap-up, unless wrap-up is disabled.
    End {
        /// The contact whose conversation is ended.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
    },
    /// Completes a contact, ending both its conversation and the agent's wrap-up.
    Complete {
        /// The contact to complete. It must be in conversation or wrap-up.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The disposition code, or `None` to keep the current one.
        disposition: Option<Label>,
        /// Whether the customer's issue was resolved, or `None` to keep the current value.
        resolved: Option<bool>,
    },
    /// Sets the disposition during the conversation or wrap-up.
    SetDisposition {
        /// The contact whose disposition is set. It must be in conversation or wrap-up.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The disposition (outcome code) that the agent assigns to the contact.
        disposition: Label,
        /// Whether the customer's issue was resolved.
        resolved: bool,
    },
    /// Transfers the contact to a queue, agent or external number. The contact keeps its arrival
    /// time, and its routing steps restart. If the agent is already consulting the transfer target,
    /// that target takes over immediately.
    Transfer {
        /// The contact to transfer. It must be in conversation.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The destination queue, agent or number.
        to: TransferTarget,
    },
    /// Consults another agent or an external party. The consultation is a new contact, linked to
    /// the customer's contact.
    Consult {
        /// The customer's contact that the consultation is about.
        contact: ContactId,
        /// The fencing token of the offer that assigned the customer's contact to the agent.
        token: OfferToken,
        /// The id of the new contact to create for the consultation.
        consult: ContactId,
        /// The queue, agent or number to consult.
        to: TransferTarget,
    },
    /// Starts a conference of the customer, the handling agent and the consulted agent. When one
    /// agent leaves, the other parties continue.
    Conference {
        /// The contact of the customer who joins the conference.
        contact: ContactId,
        /// The fencing token of the offer that assigned the customer's contact to the agent.
        token: OfferToken,
        /// The contact of the consultation whose consulted party joins the conference.
        consult: ContactId,
    },
    /// Mutes or unmutes the agent. A mute ends with the agent's conversation, and below
    /// [`CALL_PRIVACY`](crate::level::CALL_PRIVACY) also with a hold.
    Mute {
        /// The contact on which the agent is muted or unmuted.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// `true` to mute the agent, or `false` to unmute.
        muted: bool,
    },
    /// Starts or pauses call recording, if the queue allows it. A pause of the recording ends when
    /// the call is transferred.
    Record {
        /// The call whose recording is started or paused.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// `true` to start recording the call, or `false` to pause the recording.
        on: bool,
    },
    /// Replaces the agent's notes on a contact during the conversation or wrap-up. The notes are
    /// shown to the next agent after a transfer and stored in the contact's record.
    SetNotes {
        /// The contact whose notes are replaced. It must be in conversation or wrap-up.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The agent's new notes on the contact. An empty text clears them.
        notes: Notes,
    },
    /// Schedules a callback to the customer of the current call. The callback is a separate contact
    /// in the same queue, with the scheduling agent as its preferred agent.
    CallBackAt {
        /// The call whose customer is to be called back. It must be in conversation or wrap-up.
        contact: ContactId,
        /// The fencing token of the offer that assigned the current call to the agent.
        token: OfferToken,
        /// The id of the new contact to create for the callback.
        callback: ContactId,
        /// The time at which the customer is to be called back.
        at: LogTime,
        /// The phone number to call back, or `None` for the customer's number on the current call.
        number: Option<PhoneNumber>,
    },
    /// Ends the agent's consultation, or withdraws it if it is still unanswered.
    EndConsult {
        /// The customer's contact that the consultation is about.
        contact: ContactId,
        /// The fencing token of the offer that assigned the customer's contact to the agent.
        token: OfferToken,
        /// The contact of the consultation to end.
        consult: ContactId,
    },
    /// Sends DTMF tones to the other party of a connected call.
    SendDtmf {
        /// The call, or a consultation with an external number.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The tones to send.
        digits: DtmfDigits,
        /// A random number that a retry repeats, so that the ingress plays the tones only once.
        id: u64,
    },
    /// Replaces the answers to the contact's script. Reaching an ending sets the disposition.
    AnswerScript {
        /// The contact, which must be in conversation or wrap-up.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The contact's script.
        script: ScriptId,
        /// The revision of the contact's script.
        revision: Revision,
        /// One value per completed step, from the first step on.
        answers: Vec<ScriptText>,
    },
    /// Reports a softphone's audio quality, replacing the connection's earlier report. Ignored once
    /// the contact has closed.
    ReportQuality {
        /// The call.
        contact: ContactId,
        /// The fencing token of the offer that assigned the contact to the agent.
        token: OfferToken,
        /// The cumulative figures of the media connection.
        quality: CallQuality,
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
            | Self::SendDtmf { contact, token, .. }
            | Self::AnswerScript { contact, token, .. }
            | Self::ReportQuality { contact, token, .. }
            | Self::SetNotes { contact, token, .. }
            | Self::CallBackAt { contact, token, .. }
            | Self::EndConsult { contact, token, .. } => (contact, *token),
        }
    }
}
