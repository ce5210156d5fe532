//! What agents do now, as supervisors ask for it.

use super::Board;
use crate::agent::{Agent, Presence};
use crate::channel::Medium;
use crate::contact::{Contact, Stage};
use crate::time::LogTime;

/// The activity of an agent. Of several contacts, the one that stands first here counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Doing {
    /// Speaks with a customer.
    Talking,
    /// Answers a chat, an e-mail or a message.
    Writing,
    /// A customer and the agent are being connected.
    Connecting,
    /// An offer waits for the agent's answer.
    Ringing,
    /// The customer is on hold.
    OnHold,
    /// Wraps up.
    WrapUp,
    /// Has nothing to do, and can be offered contacts.
    Ready,
    /// Has nothing to do, and cannot be offered any.
    NotReady,
    /// The session is lost, whatever the agent has.
    Unreachable,
    /// Not logged in.
    Offline,
}

impl Doing {
    /// All of them, in their order.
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

    /// The word for it.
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

    /// The activity of the agent of a contact, and its beginning.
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
    /// The activity of an agent of this board, and its beginning. Looks at each contact of the agent.
    pub fn doing(&self, agent: &Agent) -> (Doing, LogTime) {
        let idle = match agent.presence {
            Presence::Offline => return (Doing::Offline, agent.activity_since),
            Presence::Unreachable { .. } => return (Doing::Unreachable, agent.activity_since),
            Presence::Ready => (Doing::Ready, agent.idle_since),
            // A call that the agent makes meanwhile does not end a break.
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
