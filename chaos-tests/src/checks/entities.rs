//! Contacts and agents in the ledger.

use acd::channel::{Channel, Media, Medium};
use acd::config::{AgentConfig, Assignment, Requirements};
use acd::event::OfferEnd;
use acd::ids::{AgentId, ContactId, OfferToken, QueueId, SessionEpoch, SiteId};
use acd::time::LogTime;

/// The offer that assigns a contact to an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AgentOffer {
    pub(crate) token: OfferToken,
    pub(crate) agent: AgentId,
}

/// A contact's lifecycle stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    Scheduled { until: LogTime },
    Queued,
    Stranded,
    Offered(AgentOffer),
    Accepted(AgentOffer),
    Connected(AgentOffer),
    Held(AgentOffer),
    WrapUp(AgentOffer),
}

impl Stage {
    pub(crate) fn offer(&self) -> Option<&AgentOffer> {
        match self {
            Self::Scheduled { .. } | Self::Queued | Self::Stranded => None,
            Self::Offered(with)
            | Self::Accepted(with)
            | Self::Connected(with)
            | Self::Held(with)
            | Self::WrapUp(with) => Some(with),
        }
    }

    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Scheduled { .. } => "scheduled",
            Self::Queued => "queued",
            Self::Stranded => "stranded",
            Self::Offered(_) => "offered",
            Self::Accepted(_) => "accepted",
            Self::Connected(_) => "connected",
            Self::Held(_) => "held",
            Self::WrapUp(_) => "wrap-up",
        }
    }
}

/// An ended offer of a live contact.
#[derive(Clone, Debug)]
pub(crate) struct PastOffer {
    pub(crate) offer: AgentOffer,
    pub(crate) end: OfferEnd,
    pub(crate) excluded_until: LogTime,
    /// Whether the exclusion may not apply, because the agent's phone may have been in another
    /// call.
    pub(crate) may_be_waived: bool,
}

/// Wrap-up of a contact that its agent has transferred.
#[derive(Clone, Debug)]
pub(crate) struct TransferWrapUp {
    pub(crate) contact: ContactId,
    pub(crate) agent: AgentId,
    pub(crate) medium: Medium,
    /// Deadline of the wrap-up, in attended time (log time without the periods that had no quorum).
    pub(crate) due: u64,
    /// Index of the log entry that ended the wrap-up, if it has ended.
    pub(crate) ended_index: Option<u64>,
}

#[derive(Clone, Debug)]
pub(crate) struct Contact {
    /// The contact's sequence number, as reported to the client.
    pub(crate) seq: u64,
    pub(crate) queue: QueueId,
    /// The queue from which the contact was last transferred.
    pub(crate) previous_queue: Option<QueueId>,
    pub(crate) channel: Channel,
    pub(crate) effective: i64,
    pub(crate) site: SiteId,
    pub(crate) requirements: Requirements,
    pub(crate) step: u8,
    pub(crate) spilled: bool,
    pub(crate) entered: LogTime,
    pub(crate) stage: Stage,
    /// Earliest attended time at which the current stage may time out.
    pub(crate) due: u64,
    /// Earliest time at which the wait in the current queue may time out.
    pub(crate) wait_due: u64,
    pub(crate) past_offers: Vec<PastOffer>,
}

impl Contact {
    /// Returns the key that orders waiting contacts of one demand class: effective arrival, then
    /// sequence number.
    pub(crate) fn sort_key(&self) -> (i64, u64) {
        (self.effective, self.seq)
    }

    pub(crate) fn excludes(&self, agent: &AgentId, now: LogTime) -> bool {
        self.past_offers.iter().any(|past| now < past.excluded_until && past.offer.agent == *agent)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Presence {
    Offline,
    Ready,
    NotReady,
    Unreachable,
}

#[derive(Clone, Debug)]
pub(crate) struct Session {
    pub(crate) epoch: SessionEpoch,
    /// Where the agent works.
    pub(crate) site: SiteId,
    /// The site whose servers carry the session.
    pub(crate) host: SiteId,
}

#[derive(Clone, Debug)]
pub(crate) struct Agent {
    pub(crate) config: AgentConfig,
    pub(crate) queue_override: Option<Vec<Assignment>>,
    pub(crate) session: Option<Session>,
    pub(crate) presence: Presence,
    /// Whether the agent becomes not ready when the current work ends.
    pub(crate) break_pending: bool,
    pub(crate) closed_media: Media,
    pub(crate) load: [u8; Medium::COUNT],
    /// Earliest time at which the agent may be set offline while unreachable.
    pub(crate) offline_due: u64,
}

impl Agent {
    pub(crate) fn queues(&self) -> &[Assignment] {
        self.queue_override.as_deref().unwrap_or(&self.config.queues)
    }

    pub(super) fn new(config: AgentConfig) -> Self {
        Self {
            config,
            queue_override: None,
            session: None,
            presence: Presence::Offline,
            break_pending: false,
            closed_media: Media::NONE,
            load: [0; Medium::COUNT],
            offline_due: 0,
        }
    }
}
