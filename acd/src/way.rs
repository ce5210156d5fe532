//! The history of a contact: its events with their times.
//!
//! The state has the last ones until the contact is closed, and then its record has them. Those before them go to the
//! records while the contact lives, in [passages](Passage):
//!
//! ```text
//! passage │ passage │ … │ up to 64 moments in the state or in the contact's own record
//! ```

mod passage;

use alloc::boxed::Box;
use alloc::vec::Vec;

pub(crate) use self::passage::Part;
pub use self::passage::{CarryOver, OpenWrapUp, Passage, Passages, WithAgent};
use crate::digest::Digest;
use crate::event::{ContactEvent, OfferEnd, OverflowCause};
use crate::ids::{AgentId, ContactId, QueueId, SiteId};
use crate::limits;
use crate::time::Millis;

/// One thing that happened on the way of a contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// Time since the contact arrived.
    pub after: Millis,
    /// The event.
    pub what: Happened,
}

/// An event on the way of a contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Happened {
    /// It came into its first queue.
    Enqueued(QueueId),
    /// It went to another queue without an agent.
    Overflowed {
        /// The queue it went to.
        to: QueueId,
        /// Reason for the move.
        cause: OverflowCause,
    },
    /// The agent who had it passed it on to this queue, or stayed away from something written.
    Transferred(QueueId),
    /// It was offered to an agent.
    Offered {
        /// The agent.
        agent: AgentId,
        /// The site the agent worked at.
        site: SiteId,
    },
    /// The offer, or the agent's part in it, came to nothing.
    OfferEnded(OfferEnd),
    /// A colleague was asked; this is the contact of that question.
    Consulted(ContactId),
    /// That colleague was let into the conversation.
    Conferred(ContactId),
    /// This agent, who had passed it on, has wrapped up.
    WrappedUp(AgentId),
    /// The customer is to be called back; the reason, if they did not ask for it.
    BecameCallback(Option<OverflowCause>),
    /// So many moments are missing here. It is told of passages that a node does not have.
    LeftOut(u32),
    /// The same in ways from before there were passages; reports need nothing of these moments but the time on hold.
    Shortened {
        /// Number of them.
        count: u32,
        /// The time on hold among them.
        hold: Millis,
    },
    /// Something of which there is no more to say.
    Plain(Plain),
}

/// An event without further details.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Plain {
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
    /// The agent passed the customer on to a number outside.
    PassedOut = 5,
    /// A call back was put off.
    Scheduled = 6,
    /// Its front end was gone.
    Stranded = 7,
    /// Its front end was back.
    Resumed = 8,
    /// Its agent or front end was gone in the middle of the conversation.
    Orphaned = 9,
    /// They were back.
    Adopted = 10,
    /// The agent who had it last began to wrap up.
    WrapUp = 11,
    /// The time of a call back that was put off has come: it waits.
    Due = 12,
}

impl Happened {
    /// The moment that an event adds to the way, if any.
    pub(crate) fn of(event: &ContactEvent) -> Option<Self> {
        use ContactEvent as E;
        Some(match event {
            E::Overflowed { to, cause, .. } => Self::Overflowed { to: to.clone(), cause: *cause },
            E::Transferred { to, .. } => Self::Transferred(to.clone()),
            E::Offered { agent, site, .. } => {
                Self::Offered { agent: agent.clone(), site: site.clone() }
            }
            // That it was passed on is said already.
            E::OfferEnded { end: OfferEnd::Transferred, .. } => return None,
            E::OfferEnded { end, .. } => Self::OfferEnded(*end),
            E::ConsultStarted { consult } => Self::Consulted(consult.clone()),
            E::ConferenceStarted { consult } => Self::Conferred(consult.clone()),
            E::WrapUpStarted { .. } => Self::Plain(Plain::WrapUp),
            E::Connected { .. } => Self::Plain(Plain::Connected),
            E::Held => Self::Plain(Plain::Held),
            E::Retrieved => Self::Plain(Plain::Retrieved),
            E::PassedOut { .. } => Self::Plain(Plain::PassedOut),
            E::BecameCallback { cause } => Self::BecameCallback(*cause),
            E::Scheduled { .. } => Self::Plain(Plain::Scheduled),
            E::Stranded { .. } => Self::Plain(Plain::Stranded),
            E::Resumed => Self::Plain(Plain::Resumed),
            E::Orphaned { .. } => Self::Plain(Plain::Orphaned),
            E::Adopted => Self::Plain(Plain::Adopted),
            // It arrived, waits, or was closed: that stands in every record.
            E::Enqueued { .. } | E::Queued { .. } | E::Closed(_) => return None,
            E::StepReached { .. } | E::PlaceChanged { .. } | E::Spilled => return None,
            E::PreferredGivenUp { .. } | E::Accepted { .. } | E::Muted { .. } => return None,
            E::DispositionSet { .. } | E::SubjectSet { .. } | E::ResolvedSet { .. } => return None,
            E::RecordingSet { .. } | E::CsatReceived { .. } | E::Ring { .. } => return None,
            E::Overheard { .. } | E::RecordingPlayed { .. } | E::NotesSet { .. } => return None,
            E::RecordingAsked { .. } | E::ListenerCalled { .. } => return None,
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
        };
    }
}

/// Moments of a contact that is answered at the first offer.
const MOST_HAVE: usize = 6;

/// The way of a live contact so far. Empty until something happened to it beside waiting in its first queue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Way {
    /// None: all of it is in `moments`.
    passages: Option<Box<Passages>>,
    moments: Vec<Moment>,
}

impl Way {
    /// A way that was stored.
    pub(crate) fn of(passages: Option<Passages>, moments: Vec<Moment>) -> Self {
        Self { passages: passages.map(Box::new), moments }
    }

    /// The part of it that is in the records. None: nothing is.
    pub fn passages(&self) -> Option<&Passages> {
        self.passages.as_deref()
    }

    /// The moments after that, in their order.
    pub fn moments(&self) -> &[Moment] {
        &self.moments
    }

    pub(crate) fn into_parts(self) -> (Option<Box<Passages>>, Vec<Moment>) {
        (self.passages, self.moments)
    }

    /// The queues that the contact was in, some of them more than once.
    pub fn queues(&self) -> impl Iterator<Item = &QueueId> {
        let passed = self.passages.iter().flat_map(|passages| &passages.queues);
        passed.chain(self.part().queues())
    }

    /// The agents who answered it, in the same way.
    pub fn agents(&self) -> impl Iterator<Item = &AgentId> {
        let passed = self.passages.iter().flat_map(|passages| &passages.agents);
        passed.chain(self.part().agents())
    }

    /// The sites where agents worked to whom it was offered, in the same way.
    pub fn sites(&self) -> impl Iterator<Item = &SiteId> {
        let passed = self.passages.iter().flat_map(|passages| &passages.sites);
        passed.chain(self.part().sites())
    }

    fn part(&self) -> Part<'_> {
        Part::of(self.passages.as_deref(), &self.moments)
    }

    /// Read only when somebody needs the hash of the contact: most are closed before.
    pub(crate) fn digest(&self, out: &mut Digest) {
        // Nothing where there is none: as before ways had passages.
        if let Some(passages) = &self.passages {
            passages.digest(out);
        }
        for Moment { after, what } in &self.moments {
            what.digest(out.u64(after.0));
        }
    }

    /// Whether there is no room for another moment: the first ones go to the records.
    pub(crate) fn is_full(&self) -> bool {
        self.moments.len() >= limits::MOMENTS_MAX
    }

    /// Takes out the first moments of a full way.
    pub(crate) fn take_first(&mut self) -> Vec<Moment> {
        // Who wraps up after passing a contact on follows from the moment before.
        let is_wrap_up = |moment: &Moment| moment.what == Happened::Plain(Plain::WrapUp);
        let splits_wrap_up = self.moments.get(limits::PASSAGE_MOMENTS).is_some_and(is_wrap_up);
        let count = limits::PASSAGE_MOMENTS + usize::from(splits_wrap_up);
        self.moments.drain(..count).collect()
    }

    /// Remembers what matters of a passage that was [taken out](Self::take_first).
    pub(crate) fn note_passage(&mut self, passage: &Passage) {
        self.passages = Some(Box::new(Passages::with(self.passages.take(), passage)));
    }

    /// Moves later moments back to `after`, so that the history stays in order when a backdated event follows them.
    pub(crate) fn clamp_to(&mut self, after: Millis) {
        for moment in &mut self.moments {
            moment.after = moment.after.min(after);
        }
    }

    pub(crate) fn note(&mut self, moment: Moment) {
        if self.moments.is_empty() {
            self.moments.reserve(MOST_HAVE);
        }
        self.moments.push(moment);
    }
}
