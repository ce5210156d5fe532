//! Commands for agent sessions and presence.

use crate::channel::Medium;
use crate::config::{Phone, PhoneNumber};
use crate::ids::{AgentId, ContactId, NodeId, QueueId, SessionEpoch};
use crate::text::{Attributes, Label};

/// A command that changes an agent's session or presence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentCommand {
    /// Logs an agent in by opening a session on a node. The new session replaces any existing one
    /// and takes over its offers and contacts.
    LogIn {
        /// The agent who logs in.
        agent: AgentId,
        /// The node that hosts the agent's session. For routing, the agent works at this node's
        /// site.
        node: NodeId,
    },
    /// Ends the agent's session and requeues the contacts on offer to the agent. The agent's
    /// conversations must be ended first.
    LogOut {
        /// The agent who logs out.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's session to end. The command is rejected if the
        /// epoch is stale.
        epoch: SessionEpoch,
    },
    /// Makes the agent available for offers.
    Ready {
        /// The agent who is ready.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's current session.
        epoch: SessionEpoch,
    },
    /// Makes the agent unavailable for offers. For a busy agent, takes effect once the agent is
    /// free.
    NotReady {
        /// The agent who is not ready.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's current session.
        epoch: SessionEpoch,
        /// The reason why the agent is not ready, such as lunch or training.
        reason: Label,
    },
    /// Resumes offers of one medium, such as voice, that were suspended because the agent missed an
    /// offer (RONA).
    OpenMedium {
        /// The agent who is to receive offers of the medium again.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's current session.
        epoch: SessionEpoch,
        /// The medium, such as voice or chat, whose offers resume after the agent missed one.
        medium: Medium,
    },
    /// Reports that the connection of an agent's session is lost. Sent by the node that hosts the
    /// session.
    SessionLost {
        /// The agent whose connection is lost.
        agent: AgentId,
        /// The epoch of the agent's session that lost its connection. A newer session is
        /// unaffected.
        epoch: SessionEpoch,
    },
    /// Sets an agent ready on behalf of a supervisor.
    SetReady {
        /// The agent who is set ready.
        agent: AgentId,
    },
    /// Sets an agent not ready on behalf of a supervisor.
    SetNotReady {
        /// The agent who is set not ready.
        agent: AgentId,
        /// The not-ready reason that the supervisor sets for the agent.
        reason: Label,
    },
    /// Ends an agent's session on behalf of a supervisor. The agent's conversations are orphaned,
    /// that is, left without an agent.
    ForceLogOut {
        /// The agent whose session is ended.
        agent: AgentId,
    },
    /// Selects the phone on which the agent receives calls. The selection lasts until the agent
    /// goes offline.
    UsePhone {
        /// The agent who uses the phone.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's current session.
        epoch: SessionEpoch,
        /// The phone to ring for the agent's calls, or `None` for the phone in the agent's roster
        /// entry.
        phone: Option<Phone>,
        /// Whether the agent works without a desktop and accepts offers by answering the phone.
        alone: bool,
    },
    /// Reports the start or end of a non-ACD call on the agent's phone.
    PhoneInUse {
        /// The agent whose phone started or ended a non-ACD call.
        agent: AgentId,
        /// Whether the agent's phone is busy with a non-ACD call. If so, a ready agent becomes not
        /// ready until that call ends.
        in_use: bool,
    },
    /// Places an outbound call. The connector rings the agent's phone, then the customer's.
    Call {
        /// The agent who places the outbound call.
        agent: AgentId,
        /// The epoch (fencing number) of the agent's current session, or `None` to skip the check.
        epoch: Option<SessionEpoch>,
        /// The id of the contact to create for the outbound call. It also serves as the idempotency
        /// key.
        contact: ContactId,
        /// The queue on whose behalf the outbound call is placed.
        queue: QueueId,
        /// The customer's phone number to dial. It becomes the contact's first attribute, `to`.
        number: PhoneNumber,
        /// Contact attributes in addition to the dialled number. They are shown on the agent's
        /// desktop and stored in the contact's record.
        attributes: Attributes,
    },
}

impl AgentCommand {
    /// Returns the agent that the command targets.
    pub fn subject(&self) -> &AgentId {
        match self {
            Self::LogIn { agent, .. }
            | Self::LogOut { agent, .. }
            | Self::Ready { agent, .. }
            | Self::NotReady { agent, .. }
            | Self::OpenMedium { agent, .. }
            | Self::SessionLost { agent, .. }
            | Self::SetReady { agent }
            | Self::SetNotReady { agent, .. }
            | Self::ForceLogOut { agent }
            | Self::UsePhone { agent, .. }
            | Self::PhoneInUse { agent, .. }
            | Self::Call { agent, .. } => agent,
        }
    }
}
