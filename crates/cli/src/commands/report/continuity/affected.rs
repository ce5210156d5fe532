//! Decides from a contact's history whether a disruption affected it, and with what outcome.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::moment::What;
use proto::stored::v1::{Channel, OfferEnd, Outcome, OverflowCause, Plain};
use serde::{Serialize, Serializer};

/// A period in which a site served its own callers.
#[derive(Clone, Debug, Serialize)]
pub(super) struct IslandPeriod {
    pub site: String,
    pub started_ms: u64,
    pub merged_ms: u64,
}

/// What became of an affected contact. Each contact has exactly one outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum ContinuityOutcome {
    /// The contact resumed in its queue position, or its conversation continued.
    KeptPlace,
    Redialled,
    CalledBack,
    Island,
    CalledDespiteIsland,
    /// The contact was dropped although the customer's number is known.
    Lost,
    LostWithoutNumber,
    Open,
}

impl ContinuityOutcome {
    pub const ALL: [Self; 8] = [
        Self::KeptPlace,
        Self::Redialled,
        Self::CalledBack,
        Self::Island,
        Self::CalledDespiteIsland,
        Self::Lost,
        Self::LostWithoutNumber,
        Self::Open,
    ];

    pub fn is_lost(self) -> bool {
        matches!(self, Self::Lost | Self::LostWithoutNumber)
    }
}

/// A contact that a disruption affected. It has no customer identifiers.
#[derive(Clone, Debug, Serialize)]
pub(super) struct AffectedContact {
    pub contact: String,
    pub queue: String,
    /// When the contact was interrupted, or entered an island.
    pub affected_ms: u64,
    /// Whether the customer was talking to an agent when interrupted.
    pub in_conversation: bool,
    pub outcome: ContinuityOutcome,
    /// The contact that the customer's redial created.
    pub redial: Option<String>,
    /// How the contact closed, or how `redial` did if there is one. `None` while it is live.
    #[serde(serialize_with = "serialise_ending")]
    pub ending: Option<Outcome>,
    /// When the customer was next with an agent; `affected_ms` if the conversation continued.
    pub served_ms: Option<u64>,
}

fn serialise_ending<S: Serializer>(
    ending: &Option<Outcome>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    ending.map(|ending| crate::text::labels::outcome(ending).0).serialize(serializer)
}

/// A number of contacts, and how many of them reached an agent afterwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct ContactCount {
    pub contacts: u64,
    pub served: u64,
}

/// Counts of affected contacts. `by_outcome` has every outcome, and adds up to `all`.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Totals {
    #[serde(flatten)]
    pub all: ContactCount,
    pub by_outcome: BTreeMap<ContinuityOutcome, ContactCount>,
}

impl Default for Totals {
    fn default() -> Self {
        let by_outcome = ContinuityOutcome::ALL.map(|outcome| (outcome, ContactCount::default()));
        Self { all: ContactCount::default(), by_outcome: by_outcome.into() }
    }
}

impl Totals {
    pub fn add(&mut self, contact: &AffectedContact) {
        for count in [&mut self.all, self.by_outcome.entry(contact.outcome).or_default()] {
            count.contacts += 1;
            count.served += u64::from(contact.served_ms.is_some());
        }
    }

    /// Returns the number of contacts that were dropped, with or without a number.
    pub fn lost(&self) -> u64 {
        let lost = self.by_outcome.iter().filter(|(outcome, _)| outcome.is_lost());
        lost.map(|(_, count)| count.contacts).sum()
    }
}

/// Affected contacts and their totals.
#[derive(Debug, Default, Serialize)]
pub(super) struct AffectedContacts {
    pub totals: Totals,
    /// Ordered by the time at which they were affected.
    pub contacts: Vec<AffectedContact>,
}

impl AffectedContacts {
    pub fn new(mut contacts: Vec<AffectedContact>) -> Self {
        contacts.sort_by(|a, b| (a.affected_ms, &a.contact).cmp(&(b.affected_ms, &b.contact)));
        let mut totals = Totals::default();
        contacts.iter().for_each(|contact| totals.add(contact));
        Self { totals, contacts }
    }
}

/// The parts of a live or closed contact that determine its outcome.
#[derive(Debug)]
pub(super) struct ContactTrace {
    pub id: String,
    pub arrived_ms: u64,
    queue: String,
    /// The site at which the contact arrived.
    site: String,
    channel: Channel,
    has_number: bool,
    /// The history's events with their times.
    events: Vec<(u64, What)>,
    /// When and how the contact closed. `None` while it is live.
    closed: Option<(u64, Outcome)>,
}

impl From<stored::ContactRecord> for ContactTrace {
    fn from(record: stored::ContactRecord) -> Self {
        Self {
            channel: record.channel(),
            closed: Some((record.closed_ms, record.outcome())),
            has_number: has_number(&record.attributes),
            events: timed_events(record.arrived_ms, record.way),
            id: record.contact,
            arrived_ms: record.arrived_ms,
            queue: record.queue,
            site: record.origin.map_or(record.site, |origin| origin.site),
        }
    }
}

impl From<api::ContactStatus> for ContactTrace {
    fn from(live: api::ContactStatus) -> Self {
        Self {
            channel: live.channel(),
            closed: None,
            has_number: has_number(&live.attributes),
            events: timed_events(live.arrived_ms, live.way),
            id: live.id,
            arrived_ms: live.arrived_ms,
            queue: live.queue,
            site: live.site,
        }
    }
}

fn timed_events(arrived_ms: u64, history: Vec<stored::Moment>) -> Vec<(u64, What)> {
    let timed =
        |event: stored::Moment| Some((arrived_ms.saturating_add(event.after_ms), event.what?));
    history.into_iter().filter_map(timed).collect()
}

/// Returns whether encoded attributes have a number, as opposed to a placeholder such as
/// `anonymous` or `0000`.
fn has_number(attributes: &[u8]) -> bool {
    let attributes = stored::Attributes::decode(attributes).unwrap_or_default();
    attributes.items.iter().any(|item| {
        matches!(item.name.as_str(), "from" | "to" | "callback")
            && item.value.contains(|c| matches!(c, '1'..='9'))
    })
}

fn is_plain(event: &What, plain: Plain) -> bool {
    *event == What::Plain(plain.into())
}

fn is_rescue(event: &What) -> bool {
    *event == What::BecameCallback(OverflowCause::SiteLost.into())
}

fn is_interruption(event: &What) -> bool {
    is_plain(event, Plain::Stranded) || is_plain(event, Plain::Orphaned) || is_rescue(event)
}

impl ContactTrace {
    /// Returns how the contact closed, or `None` while it is live.
    pub fn ending(&self) -> Option<Outcome> {
        self.closed.map(|(_, ending)| ending)
    }

    /// Returns when an agent first answered at or after `from_ms`.
    pub fn connected_since(&self, from_ms: u64) -> Option<u64> {
        let mut events = self.events.iter();
        let connected =
            events.find(|(at_ms, it)| *at_ms >= from_ms && is_plain(it, Plain::Connected));
        connected.map(|(at_ms, _)| *at_ms)
    }

    /// Returns whether the customer was with an agent just before `at_ms`.
    fn is_in_conversation_before(&self, at_ms: u64) -> bool {
        let earlier = self.events.iter().take_while(|(other_ms, _)| *other_ms < at_ms);
        earlier.fold(false, |is_talking, (_, event)| match event {
            What::Transferred(_) | What::OfferEnded(_) => false,
            event if is_plain(event, Plain::WrapUp) => false,
            event => {
                is_talking || is_plain(event, Plain::Connected) || is_plain(event, Plain::Adopted)
            }
        })
    }

    /// Returns when the contact entered one of `islands`.
    fn island_entry_ms(&self, islands: &[IslandPeriod]) -> Option<u64> {
        // Callbacks and e-mails stay with the cluster.
        let is_on_the_line =
            matches!(self.channel, Channel::Voice | Channel::Chat | Channel::Outgoing);
        let island = islands.iter().find(|island| {
            island.site == self.site
                && self.arrived_ms < island.merged_ms
                && self.closed.is_none_or(|(closed_ms, _)| closed_ms >= island.started_ms)
        });
        island.filter(|_| is_on_the_line).map(|island| island.started_ms.max(self.arrived_ms))
    }

    /// Returns the contact's outcome if it was interrupted within `window` or was on one of
    /// `islands`. For a redial, the caller must fill in the new contact's ending.
    pub fn assess(
        &self,
        window: &RangeInclusive<u64>,
        islands: &[IslandPeriod],
    ) -> Option<AffectedContact> {
        let first = self
            .events
            .iter()
            .position(|(at_ms, it)| window.contains(at_ms) && is_interruption(it));
        let since = &self.events[first.unwrap_or(self.events.len())..];
        let island_ms = self.island_entry_ms(islands);
        let affected_ms = since.first().map(|(at_ms, _)| *at_ms).or(island_ms)?;
        let in_conversation = self.is_in_conversation_before(affected_ms);

        let has = |plain: Plain| since.iter().any(|(_, event)| is_plain(event, plain));
        let redial = since.iter().find_map(|(_, event)| match event {
            What::Redialled(contact) => Some(contact.clone()),
            _ => None,
        });
        let (ending, connected_ms) = (self.ending(), self.connected_since(affected_ms));
        // A stranded contact closes as orphaned if its ingress turns out to have connected it.
        let is_unreported_call = ending == Some(Outcome::Orphaned)
            && !(has(Plain::Orphaned) && self.is_in_conversation_before(u64::MAX));
        let is_requeued =
            since.iter().any(|(_, it)| *it == What::OfferEnded(OfferEnd::AgentLost.into()));
        let was_stranded = has(Plain::Stranded) && !has(Plain::Adopted);
        let has_continued = is_unreported_call || in_conversation && !is_requeued && !was_stranded;
        let has_resumed =
            has_continued || is_requeued || connected_ms.is_some() || has(Plain::Resumed);
        // A rescue is cancelled if the call turns out to be still on the line.
        let is_rescued =
            self.channel == Channel::Callback && since.iter().any(|(_, it)| is_rescue(it));
        let lost = if self.has_number {
            ContinuityOutcome::Lost
        } else {
            ContinuityOutcome::LostWithoutNumber
        };
        let outcome = match ending {
            _ if has(Plain::CalledDespiteIsland) => ContinuityOutcome::CalledDespiteIsland,
            None => ContinuityOutcome::Open,
            _ if redial.is_some() => ContinuityOutcome::Redialled,
            _ if is_rescued => ContinuityOutcome::CalledBack,
            Some(Outcome::LostIngress | Outcome::Orphaned | Outcome::Cut)
                if !is_unreported_call =>
            {
                lost
            }
            _ if island_ms.is_some() => ContinuityOutcome::Island,
            _ if has_resumed => ContinuityOutcome::KeptPlace,
            // The ingress returned without the call, and reported a hang-up.
            _ => lost,
        };
        let continued_ms = has_continued.then_some(affected_ms);
        let served_ms = match outcome {
            ContinuityOutcome::KeptPlace | ContinuityOutcome::Island => {
                continued_ms.or(connected_ms)
            }
            ContinuityOutcome::Lost
            | ContinuityOutcome::LostWithoutNumber
            | ContinuityOutcome::Redialled => None,
            ContinuityOutcome::CalledBack
            | ContinuityOutcome::CalledDespiteIsland
            | ContinuityOutcome::Open => connected_ms,
        };
        let (contact, queue) = (self.id.clone(), self.queue.clone());
        Some(AffectedContact {
            contact,
            queue,
            affected_ms,
            in_conversation,
            outcome,
            redial,
            ending,
            served_ms,
        })
    }
}
