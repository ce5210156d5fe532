//! Commands for agent sessions and presence.

use crate::channel::Medium;
use crate::config::{Phone, PhoneNumber};
use crate::ids::{AgentId, ContactId, NodeId, QueueId, SessionEpoch};
use crate::text::{Attributes, Label};

/// A command that changes an agent's session or presence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentCommand {
    /// Opens a session on a node, taking over any existing session with its offers and contacts.
    LogIn {
        /// The agent who logs in.
        agent: AgentId,
        /// The node that hosts the session. Its site is where the agent works.
        node: NodeId,
    },
    /// Ends the session and requeues its offers. Live contacts must be ended first.
    LogOut {
        /// The agent who logs out.
        agent: AgentId,
        /// The session to end. A stale epoch is rejected.
        epoch: SessionEpoch,
    },
    /// Makes the agent available for offers.
    Ready {
        /// The agent who is ready.
        agent: AgentId,
        /// The agent's current session.
        epoch: SessionEpoch,
    },
    /// Makes the agent unavailable for offers. For a busy agent, takes effect once the agent is
    /// free.
    NotReady {
        /// The agent who is not ready.
        agent: AgentId,
        /// The agent's current session.
        epoch: SessionEpoch,
        /// The reason, such as lunch or training.
        reason: Label,
    },
    /// Reopens a medium that was closed after a missed offer (RONA).
    OpenMedium {
        /// The agent whose medium is reopened.
        agent: AgentId,
        /// The agent's current session.
        epoch: SessionEpoch,
        /// The medium to reopen.
        medium: Medium,
    },
    /// Reports that a session's connection is lost. Sent by its node.
    SessionLost {
        /// The agent whose connection is lost.
        agent: AgentId,
        /// The session that was lost. A newer session is unaffected.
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
        /// The reason given by the supervisor.
        reason: Label,
    },
    /// Ends an agent's session on behalf of a supervisor. Live contacts become orphans.
    ForceLogOut {
        /// The agent whose session is ended.
        agent: AgentId,
    },
    /// Selects the phone to ring until the agent goes offline.
    UsePhone {
        /// The agent who uses the phone.
        agent: AgentId,
        /// The agent's current session.
        epoch: SessionEpoch,
        /// The phone, or `None` to use the roster's phone.
        phone: Option<Phone>,
        /// Whether the agent is phone-only and accepts offers by answering the phone.
        alone: bool,
    },
    /// Reports the start or end of a non-ACD call on the agent's phone.
    PhoneInUse {
        /// The agent whose phone is reported on.
        agent: AgentId,
        /// Whether the phone is in use. A ready agent becomes not ready until the call ends.
        in_use: bool,
    },
    /// Places an outbound call. The connector rings the agent's phone, then the customer's.
    Call {
        /// The agent who calls.
        agent: AgentId,
        /// The agent's current session, or `None` for any session.
        epoch: Option<SessionEpoch>,
        /// The id of the new contact, which is the idempotency key.
        contact: ContactId,
        /// The queue for which the call is made.
        queue: QueueId,
        /// The customer's number. It becomes the first attribute, `to`.
        number: PhoneNumber,
        /// Further attributes for the agent's desktop and the record.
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
