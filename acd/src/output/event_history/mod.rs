//! The history of a contact: its events with their times.
//!
//! The state holds the most recent events until the contact closes, when they move to its record.
//! Earlier events are recorded in [history chunks](HistoryChunk) while the contact is live:
//!
//! ```text
//! chunk │ chunk │ … │ up to 64 events in the state or in the contact's own record
//! ```

mod chunk;

use alloc::boxed::Box;
use alloc::vec::Vec;

pub(crate) use self::chunk::HistorySlice;
pub use self::chunk::{CarryOver, ChunkSummary, HistoryChunk, OpenWrapUp, WithAgent};

use crate::call_quality::CallQuality;
use crate::collections::digest::Digest;
use crate::event::{ContactEvent, OfferEnd, OverflowCause};
use crate::ids::{AgentId, ContactId, QueueId, SiteId};
use crate::limits;
use crate::time::Millis;

released_names!(event_history);

/// A timestamped event in a contact's history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    /// Time since the contact arrived.
    pub after: Millis,
    /// The event that occurred.
    pub what: HistoryEvent,
}

/// An event in a contact's history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HistoryEvent {
    /// The contact entered its first queue.
    Enqueued(QueueId),
    /// The contact overflowed to another queue.
    Overflowed {
        /// The destination queue.
        to: QueueId,
        /// Why the contact moved to another queue.
        cause: OverflowCause,
    },
    /// The contact was transferred to the given queue, either by its agent or automatically because
    /// the agent handling a chat, e-mail or message did not reconnect in time.
    Transferred(QueueId),
    /// The contact was offered to an agent.
    Offered {
        /// The agent who was offered the contact.
        agent: AgentId,
        /// The agent's site.
        site: SiteId,
    },
    /// The offer, or the agent's participation in the contact, ended for the given reason. After an
    /// answer, [`OfferEnd::IngressLost`] means that the conversation was interrupted.
    OfferEnded(OfferEnd),
    /// The agent started a consultation. Contains the consultation's contact id.
    Consulted(ContactId),
    /// The consulted agent joined a conference with the customer and the contact's agent. Contains
    /// the consultation's contact id.
    Conferred(ContactId),
    /// The given agent finished wrap-up after transferring the contact.
    WrappedUp(AgentId),
    /// The contact became a callback. Carries the cause, unless the customer requested the
    /// callback.
    BecameCallback(Option<OverflowCause>),
    /// A placeholder for the given number of events that cannot be shown, because this node lacks
    /// the records (history chunks) that contain them.
    LeftOut(u32),
    /// A placeholder for events that an older release dropped from a long contact history. Keeps
    /// their count and their hold time, which is all that reports need.
    Shortened {
        /// The number of events that were dropped from the contact's history.
        count: u32,
        /// The time that the customer spent on hold during the events dropped from the contact's
        /// history.
        hold: Millis,
    },
    /// A history event that carries no data.
    Plain(SimpleEvent),
    /// The contact took the place of the given interrupted contact from the same number.
    RedialOf(ContactId),
    /// The given contact from the same number took the place of this interrupted contact.
    Redialled(ContactId),
    /// The latest figures of one softphone connection, at the time of its first report.
    CallQuality(CallQuality),
}

/// A contact history event that carries no data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum SimpleEvent {
    /// Customer and agent were connected.
    Connected = 0,
    /// The customer was put on hold.
    Held = 1,
    /// The customer was taken off hold.
    Retrieved = 2,
    /// The customer ended the conversation.
    HungUp = 3,
    /// The agent ended the conversation.
    Ended = 4,
    /// The agent transferred the customer to an external number.
    PassedOut = 5,
    /// A callback was scheduled for later.
    Scheduled = 6,
    /// The contact's ingress disconnected while the contact was waiting.
    Stranded = 7,
    /// The contact's ingress reconnected, and the contact resumed waiting.
    Resumed = 8,
    /// The agent or ingress disconnected during the conversation.
    Orphaned = 9,
    /// The agent or ingress that had disconnected during the conversation reconnected. After an
    /// interruption, the conversation turned out to have continued with the agent last offered.
    Adopted = 10,
    /// The conversation ended, and the contact's agent started wrap-up.
    WrapUp = 11,
    /// A scheduled callback became due and started waiting.
    Due = 12,
    /// A merge showed that an island had served the customer of a rescue callback.
    CalledDespiteIsland = 13,
    /// An integration raised the priority.
    PriorityRaised = 14,
    /// An integration lowered the priority.
    PriorityLowered = 15,
    /// An integration changed the attributes.
    AttributesChanged = 16,
    /// An integration added notes or set the disposition.
    Annotated = 17,
    /// The connector could not enqueue the call, and reported it afterwards.
    TurnedAway = 18,
    /// The site had no quorum and rejected the call, which the carrier may have sent elsewhere.
    RefusedToCarrier = 19,
    /// The caller was in an IVR flow or a greeting when the connector or the PBX was lost.
    InIvr = 20,
    /// The record is an island's conversation with a customer whose contact the cluster also handled.
    IslandConversation = 21,
    /// An agent started, reopened or resumed the conversation, so the next answer ends no wait.
    AgentInitiated = 22,
}

impl HistoryEvent {
    /// Converts a contact event to a history event, or returns `None` if the history does not
    /// record it.
    pub(crate) fn of(event: &ContactEvent) -> Option<Self> {
        use ContactEvent as E;
        Some(match event {
            E::Overflowed { to, cause, .. } => Self::Overflowed { to: to.clone(), cause: *cause },
            E::Transferred { to, .. } => Self::Transferred(to.clone()),
            E::Offered { agent, site, .. } => {
                Self::Offered { agent: agent.clone(), site: site.clone() }
            }
            // The transfer has its own history event.
            E::OfferEnded { end: OfferEnd::Transferred, .. } => return None,
            E::OfferEnded { end, .. } => Self::OfferEnded(*end),
            E::ConsultStarted { consult } => Self::Consulted(consult.clone()),
            E::ConferenceStarted { consult } => Self::Conferred(consult.clone()),
            E::WrapUpStarted { .. } => Self::Plain(SimpleEvent::WrapUp),
            E::Connected { .. } => Self::Plain(SimpleEvent::Connected),
            E::Held => Self::Plain(SimpleEvent::Held),
            E::Retrieved => Self::Plain(SimpleEvent::Retrieved),
            E::PassedOut { .. } => Self::Plain(SimpleEvent::PassedOut),
            E::BecameCallback { cause } => Self::BecameCallback(*cause),
            E::Scheduled { .. } => Self::Plain(SimpleEvent::Scheduled),
            E::Stranded { .. } => Self::Plain(SimpleEvent::Stranded),
            E::Resumed => Self::Plain(SimpleEvent::Resumed),
            E::Orphaned { .. } => Self::Plain(SimpleEvent::Orphaned),
            E::Adopted => Self::Plain(SimpleEvent::Adopted),
            E::PriorityChanged { from, to, .. } if to.get() > from.get() => {
                Self::Plain(SimpleEvent::PriorityRaised)
            }
            E::PriorityChanged { .. } => Self::Plain(SimpleEvent::PriorityLowered),
            E::AttributesChanged => Self::Plain(SimpleEvent::AttributesChanged),
            E::Annotated => Self::Plain(SimpleEvent::Annotated),
            // Arrival, queueing and closing are implicit in every record.
            E::Enqueued { .. } | E::Queued { .. } | E::Closed(_) => return None,
            E::StepReached { .. } | E::PlaceChanged { .. } | E::Spilled => return None,
            E::DtmfRequested { .. } | E::ControlsRequested(_) => return None,
            E::PreferredGivenUp { .. } | E::Accepted { .. } | E::Muted { .. } => return None,
            E::DispositionSet { .. } | E::SubjectSet { .. } | E::ResolvedSet { .. } => return None,
            E::RecordingSet { .. } | E::CsatReceived { .. } | E::Ring { .. } => return None,
            E::Overheard { .. } | E::RecordingPlayed { .. } | E::NotesSet { .. } => return None,
            E::RecordingAsked { .. } | E::ListenerCalled { .. } => return None,
            E::Reviewed(_) => return None,
            E::UnverifiedCaller | E::RingAgain { .. } | E::NpsReceived { .. } => return None,
        })
    }

    fn digest(&self, out: &mut Digest) {
        match self {
            Self::Enqueued(queue) => out.u8(0).str(queue.as_str()),
            Self::Overflowed { to, cause } => out.u8(1).str(to.as_str()).u8(*cause as u8),
            Self::Transferred(to) => out.u8(2).str(to.as_str()),
            Self::Offered { agent, site } => out.u8(3).str(agent.as_str()).str(site.as_str()),
            Self::OfferEnded(end) => out.u8(4).u8(*end as u8),
            Self::Consulted(consult) => out.u8(5).str(consult.as_str()),
            Self::Conferred(consult) => out.u8(6).str(consult.as_str()),
            Self::WrappedUp(agent) => out.u8(7).str(agent.as_str()),
            Self::Plain(plain) => out.u8(8).u8(*plain as u8),
            Self::BecameCallback(cause) => out.u8(9).option(*cause, |out, cause| {
                out.u8(cause as u8);
            }),
            Self::LeftOut(count) => out.u8(10).u32(*count),
            Self::Shortened { count, hold } => out.u8(11).u32(*count).u64(hold.0),
            Self::RedialOf(contact) => out.u8(12).str(contact.as_str()),
            Self::Redialled(contact) => out.u8(13).str(contact.as_str()),
            Self::CallQuality(CallQuality { connection, packets, lost, jitter_ms }) => {
                out.u8(14).u32(*connection).u32(*packets).u32(*lost).u32(*jitter_ms)
            }
        };
    }
}

/// The number of history events of a contact that is answered on the first offer. Used as the
/// initial capacity of a contact's history.
const TYPICAL_EVENT_COUNT: usize = 6;

/// The history of a live contact. Empty while the contact has only waited in its first queue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContactHistory {
    /// A summary of the older events already moved to the records as history chunks, or `None` if
    /// `events` is the whole history.
    chunks: Option<Box<ChunkSummary>>,
    events: Vec<HistoryEntry>,
}

impl ContactHistory {
    /// Restores a history from its stored chunk summary and remaining events.
    pub(crate) fn of(chunks: Option<ChunkSummary>, events: Vec<HistoryEntry>) -> Self {
        Self { chunks: chunks.map(Box::new), events }
    }

    /// Returns a summary of the older events already moved to the records as history chunks, if
    /// any.
    pub fn chunk_summary(&self) -> Option<&ChunkSummary> {
        self.chunks.as_deref()
    }

    /// Returns, in order, the events that have not yet been moved to the records as a history
    /// chunk.
    pub fn entries(&self) -> &[HistoryEntry] {
        &self.events
    }

    pub(crate) fn into_parts(self) -> (Option<Box<ChunkSummary>>, Vec<HistoryEntry>) {
        (self.chunks, self.events)
    }

    /// Returns the queues that the contact visited, possibly with duplicates.
    pub fn queues(&self) -> impl Iterator<Item = &QueueId> {
        let passed = self.chunks.iter().flat_map(|chunks| &chunks.queues);
        passed.chain(self.history_slice().queues())
    }

    /// Returns the agents who answered the contact, possibly with duplicates.
    pub fn agents(&self) -> impl Iterator<Item = &AgentId> {
        let passed = self.chunks.iter().flat_map(|chunks| &chunks.agents);
        passed.chain(self.history_slice().agents())
    }

    /// Returns the sites of the agents to whom the contact was offered, possibly with duplicates.
    pub fn sites(&self) -> impl Iterator<Item = &SiteId> {
        let passed = self.chunks.iter().flat_map(|chunks| &chunks.sites);
        passed.chain(self.history_slice().sites())
    }

    /// Returns whether the next answer belongs to an agent who initiated the contact.
    pub(crate) fn awaits_initiator(&self) -> bool {
        let latest_first = self.events.iter().rev().map(|entry| &entry.what);
        latest_first
            .take_while(|event| **event != HistoryEvent::Plain(SimpleEvent::Connected))
            .any(|event| *event == HistoryEvent::Plain(SimpleEvent::AgentInitiated))
    }

    fn history_slice(&self) -> HistorySlice<'_> {
        HistorySlice::of(self.chunks.as_deref(), &self.events)
    }

    /// Adds the history to the contact's hash. Computed on demand, because most contacts close
    /// before they are hashed.
    pub(crate) fn digest(&self, out: &mut Digest) {
        // Omitted when unset, so that hashes stay compatible with releases that lack history
        // chunks.
        if let Some(chunks) = &self.chunks {
            chunks.digest(out);
        }
        for HistoryEntry { after, what } in &self.events {
            what.digest(out.u64(after.0));
        }
    }

    /// Returns whether the history has reached `limits::MOMENTS_MAX` events, so that the oldest
    /// must be moved from the state to a separate record (a history chunk).
    pub(crate) fn is_full(&self) -> bool {
        self.events.len() >= limits::MOMENTS_MAX
    }

    /// Removes and returns the oldest events of a full history, to be recorded as a history chunk.
    pub(crate) fn take_oldest(&mut self) -> Vec<HistoryEntry> {
        // Keep a wrap-up with the preceding transfer, which identifies its agent.
        let is_wrap_up =
            |event: &HistoryEntry| event.what == HistoryEvent::Plain(SimpleEvent::WrapUp);
        let splits_wrap_up = self.events.get(limits::PASSAGE_MOMENTS).is_some_and(is_wrap_up);
        let count = limits::PASSAGE_MOMENTS + usize::from(splits_wrap_up);
        self.events.drain(..count).collect()
    }

    /// Updates the chunk summary with a chunk of events that were [removed](Self::take_oldest) from
    /// the history.
    pub(crate) fn summarise_chunk(&mut self, chunk: &HistoryChunk) {
        self.chunks = Some(Box::new(ChunkSummary::with(self.chunks.take(), chunk)));
    }

    /// Clamps event times to at most `limit`, so that the history stays ordered when a backdated
    /// event follows.
    pub(crate) fn clamp_to(&mut self, limit: Millis) {
        for event in &mut self.events {
            event.after = event.after.min(limit);
        }
    }

    /// Returns the figures that the current agent's softphone last reported for `connection`.
    pub(crate) fn quality_mut(&mut self, connection: u32) -> Option<&mut CallQuality> {
        let events = self.events.iter_mut().rev().map(|entry| &mut entry.what);
        let mut current = events.take_while(|event| !matches!(event, HistoryEvent::Offered { .. }));
        current.find_map(|event| match event {
            HistoryEvent::CallQuality(quality) if quality.connection == connection => Some(quality),
            _ => None,
        })
    }

    pub(crate) fn push(&mut self, event: HistoryEntry) {
        if self.events.is_empty() {
            self.events.reserve(TYPICAL_EVENT_COUNT);
        }
        self.events.push(event);
    }
}
