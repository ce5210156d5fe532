//! Current agent activity, as shown to supervisors.

use super::Board;
use crate::agent::{Agent, Presence};
use crate::channel::Medium;
use crate::contact::{Contact, Stage};
use crate::time::LogTime;

/// An agent's activity. With several contacts, the variant declared first wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Doing {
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
    /// The session is lost, with or without contacts.
    Unreachable,
    /// Not logged in.
    Offline,
}

impl Doing {
    /// All activities, in priority order.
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

    /// Returns the activity of a contact's agent and its start time.
    pub(super) fn with(contact: &Contact) -> Option<(Self, LogTime)> {
        match contact.stage {
            Stage::Scheduled { .. } | Stage::Queued | Stage::Stranded { .. } => None,
            Stage::Offered { with, .. } => Some((Self::Ringing, with.offered)),
            Stage::Accepted { with, .. } => Some((Self::Connecting, with.offered)),
            Stage::Connected { with, .. } => {
                let doing = match contact.channel.medium() {
                    Medium::Voice => Self::Talking,
                    Medium::Chat | Medium::Email | Medium::Message => Self::Writing,
                };
                Some((doing, contact.answered.unwrap_or(with.offered)))
            }
            Stage::Held { since, .. } => Some((Self::OnHold, since)),
            Stage::WrapUp { since, .. } => Some((Self::WrapUp, since)),
        }
    }
}

impl Board {
    /// Returns an agent's activity and its start time. Scans the agent's contacts.
    pub fn doing(&self, agent: &Agent) -> (Doing, LogTime) {
        let idle = match agent.presence {
            Presence::Offline => return (Doing::Offline, agent.activity_since),
            Presence::Unreachable { .. } => return (Doing::Unreachable, agent.activity_since),
            Presence::Ready => (Doing::Ready, agent.idle_since),
            // An outbound call during a break does not end the break.
            Presence::NotReady(_) => {
                let since = agent.stretch.as_deref().map(|stretch| stretch.since);
                (Doing::NotReady, since.unwrap_or(agent.activity_since))
            }
        };
        let at_hand = agent.work.iter().filter_map(|slot| Doing::with(self.contact(*slot)));
        let passed_on = agent.passed_on.iter().map(|passed_on| (Doing::WrapUp, passed_on.since));
        at_hand.chain(passed_on).min().unwrap_or(idle)
    }
}
