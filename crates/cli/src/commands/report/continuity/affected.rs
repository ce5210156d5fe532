//! The contacts that a disruption affected, with their outcomes and totals.

use std::collections::{BTreeMap, BTreeSet};

use proto::stored::v1::{Channel, Outcome};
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
    /// The rescue callback was cancelled, for example by the do-not-call list.
    CallbackWithdrawn,
    Island,
    CalledDespiteIsland,
    /// A rescue callback was dialled, although the original call was still connected.
    CalledWhileOnLine,
    /// The contact was dropped although the customer's number is known.
    Lost,
    LostWithoutNumber,
    /// The customer abandoned before routing resumed.
    Abandoned,
    /// The connector could not enqueue the call, and returned it to the dial plan or the carrier.
    TurnedAway,
    /// The contact was live in a restored state, and may have been served since.
    Unknown,
    Open,
}

impl ContinuityOutcome {
    pub const ALL: [Self; 13] = [
        Self::KeptPlace,
        Self::Redialled,
        Self::CalledBack,
        Self::CallbackWithdrawn,
        Self::Island,
        Self::CalledDespiteIsland,
        Self::CalledWhileOnLine,
        Self::Lost,
        Self::LostWithoutNumber,
        Self::Abandoned,
        Self::TurnedAway,
        Self::Unknown,
        Self::Open,
    ];

    pub fn is_lost(self) -> bool {
        matches!(self, Self::Lost | Self::LostWithoutNumber | Self::Abandoned | Self::TurnedAway)
    }
}

/// A contact that a disruption affected. It has no customer identifiers.
#[derive(Clone, Debug, Serialize)]
pub(super) struct AffectedContact {
    pub contact: String,
    pub queue: String,
    /// The site at which the contact arrived.
    pub site: String,
    /// The channel on which the contact arrived.
    #[serde(serialize_with = "serialise_channel")]
    pub channel: Channel,
    pub arrived_ms: u64,
    /// When the contact was interrupted, or entered a service gap or an island.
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
    /// Whether the call became a rescue callback.
    #[serde(skip)]
    pub is_rescued: bool,
}

fn serialise_channel<S: Serializer>(channel: &Channel, serializer: S) -> Result<S::Ok, S::Error> {
    channel.as_str_name().trim_start_matches("CHANNEL_").to_ascii_lowercase().serialize(serializer)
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

    /// Returns the number of contacts that a failure ended unserved.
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

/// The arrival time of each call's latest contact. A connector derives the ids of a call's contacts
/// from its channel: `CHANNEL.ivr-1`, `CHANNEL`, `CHANNEL.v2`.
#[derive(Default)]
pub(super) struct CallVisits(BTreeMap<String, u64>);

impl CallVisits {
    fn channel_of(contact: &str) -> &str {
        let parts = contact.rsplit_once(".v").or_else(|| contact.rsplit_once(".ivr-"));
        parts
            .filter(|(_, visit)| visit.parse::<u64>().is_ok())
            .map_or(contact, |(channel, _)| channel)
    }

    pub fn add(&mut self, contact: &str, arrived_ms: u64) {
        let latest_ms = self.0.entry(Self::channel_of(contact).to_owned()).or_default();
        *latest_ms = arrived_ms.max(*latest_ms);
    }

    /// Classifies the rescues of calls that had survived. A served rescue of an IVR caller stands
    /// for the whole call, so that the customer counts once.
    pub fn resolve_double_calls(
        &self,
        affected: &mut Vec<AffectedContact>,
        islands: &[IslandPeriod],
    ) {
        let mut served = BTreeSet::new();
        for contact in affected.iter_mut() {
            self.mark_double_call(contact);
            if contact.outcome == ContinuityOutcome::CalledDespiteIsland
                && islands.iter().all(|island| island.site != contact.site)
            {
                contact.outcome = ContinuityOutcome::CalledWhileOnLine;
            }
            if contact.is_rescued && contact.served_ms.is_some() {
                served
                    .extend(contact.contact.rsplit_once(".ivr-").map(|(call, _)| call.to_owned()));
            }
        }
        affected.retain(|contact| contact.is_rescued || !served.contains(&contact.contact));
    }

    /// Marks a dialled rescue callback whose call entered a queue again, and so had not been lost.
    fn mark_double_call(&self, contact: &mut AffectedContact) {
        let was_dialled = contact.served_ms.is_some()
            || matches!(contact.ending, Some(Outcome::Unreached | Outcome::LostIngress));
        let has_survived =
            self.0.get(Self::channel_of(&contact.contact)) > Some(&contact.arrived_ms);
        if contact.outcome == ContinuityOutcome::CalledBack && was_dialled && has_survived {
            contact.outcome = ContinuityOutcome::CalledWhileOnLine;
        }
    }
}
