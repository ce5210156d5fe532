//! Current agent activity, as shown to supervisors.

use super::Board;
use crate::agent::{Agent, Presence};
use crate::channel::Medium;
use crate::contact::{Contact, Stage};
use crate::time::LogTime;

/// An agent's current activity, as shown to supervisors. For an agent with several contacts, the
/// variant declared first applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AgentActivity {
    /// Talking to a customer.
    Talking,
    /// Handling a chat, an e-mail or a message.
    Writing,
    /// Being connected to a customer.
    Connecting,
    /// Being offered a contact.
    Ringing,
    /// The customer is on hold.
    OnHold,
    /// In wrap-up.
    WrapUp,
    /// Idle and available for offers.
    Ready,
    /// Idle and not available for offers.
    NotReady,
    /// The agent's session has lost its connection. Applies even if the agent still has contacts.
    Unreachable,
    /// Not logged in.
    Offline,
}

impl AgentActivity {
    /// All agent activities, in the order of precedence that applies to an agent with several
    /// contacts.
    pub const ALL: [Self; 10] = [
        Self::Talking,
        Self::Writing,
        Self::Connecting,
        Self::Ringing,
        Self::OnHold,
        Self::WrapUp,
        Self::Ready,
        Self::NotReady,
        Self::Unreachable,
        Self::Offline,
    ];

    /// Returns the name of this activity.
    pub fn word(self) -> &'static str {
        match self {
            Self::Talking => "talking",
            Self::Writing => "writing",
            Self::Connecting => "connecting",
            Self::Ringing => "ringing",
            Self::OnHold => "on-hold",
            Self::WrapUp => "wrap-up",
            Self::Ready => "ready",
            Self::NotReady => "not-ready",
            Self::Unreachable => "unreachable",
            Self::Offline => "offline",
        }
    }

    /// Returns the activity that a contact implies for its agent, and the time at which that
    /// activity began. Returns `None` if the contact has no agent.
    pub(super) fn with(contact: &Contact) -> Option<(Self, LogTime)> {
        match contact.stage {
            Stage::Scheduled { .. } | Stage::Queued | Stage::Stranded { .. } => None,
            Stage::Offered { with, .. } => Some((Self::Ringing, with.offered)),
            Stage::Accepted { with, .. } => Some((Self::Connecting, with.offered)),
            Stage::Connected { with, .. } => {
                let activity = match contact.channel.medium() {
                    Medium::Voice => Self::Talking,
                    Medium::Chat | Medium::Email | Medium::Message => Self::Writing,
                };
                Some((activity, contact.answered.unwrap_or(with.offered)))
            }
            Stage::Held { since, .. } => Some((Self::OnHold, since)),
            Stage::WrapUp { since, .. } => Some((Self::WrapUp, since)),
        }
    }
}

impl Board {
    /// Returns an agent's activity and its start time. Scans the agent's contacts.
    pub fn activity(&self, agent: &Agent) -> (AgentActivity, LogTime) {
        let idle = match agent.presence {
            Presence::Offline => return (AgentActivity::Offline, agent.activity_since),
            Presence::Unreachable { .. } => {
                return (AgentActivity::Unreachable, agent.activity_since);
            }
            Presence::Ready => (AgentActivity::Ready, agent.idle_since),
            // An outbound call during a break does not end the break.
            Presence::NotReady(_) => {
                let since = agent.stretch.as_deref().map(|period| period.since);
                (AgentActivity::NotReady, since.unwrap_or(agent.activity_since))
            }
        };
        let at_hand = agent.work.iter().filter_map(|slot| AgentActivity::with(self.contact(*slot)));
        let transferred =
            agent.passed_on.iter().map(|transferred| (AgentActivity::WrapUp, transferred.since));
        at_hand.chain(transferred).min().unwrap_or(idle)
    }
}
