//! Tracks what happens to callers when a site is lost, and summarises it in a sentence.
//!
//! Just before the loss, the cluster is queried for waiting contacts with their queue positions,
//! and for conversations. Each is then rechecked until the site is back. All reads are
//! linearizable, so they include everything acknowledged.
//!
//! - A **queue position** is a contact's effective arrival time, then its sequence number. Queue
//!   steps may move it forward, but nothing may move it back. A contact that was answered or
//!   abandoned meanwhile has not lost its position.
//! - A **conversation** continues until either party ends it.
//! - A contact is **lost** if it was acknowledged but is unknown to the cluster, as in the final
//!   summary.

use std::collections::{BTreeMap, BTreeSet};

use client::{Client, ClientError};
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1::Outcome;

use crate::demo::tracking::ledger::Ledger;
use crate::demo::tracking::verify;

/// The page size for listing contacts, larger than the demo's number of live contacts.
const CONTACTS_MAX: u32 = 1_000;

/// A contact's state, reduced to what the summary of a site loss needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallerState {
    /// The contact has not been answered yet. `queued` is set if it is not ringing at an agent
    /// either.
    Waiting {
        position: (i64, u64),
        queued: bool,
        transfers: u32,
    },
    InConversation {
        transfers: u32,
    },
    /// Ended normally by the customer or agent.
    Ended,
    /// The conversation was dropped because the site of the customer or the agent was lost.
    Dropped,
    /// Unknown to the cluster.
    Unknown,
}

impl CallerState {
    fn of(contact: &api::ContactStatus) -> Self {
        let transfers = contact.transfers;
        match &*contact.stage {
            "connected" | "held" => Self::InConversation { transfers },
            "wrap-up" => Self::Ended,
            stage => Self::Waiting {
                position: (contact.effective_ms, contact.seq),
                queued: matches!(stage, "queued" | "stranded"),
                transfers,
            },
        }
    }

    fn for_lookup(answer: Option<api::GetContactResponse>) -> Self {
        let Some(api::GetContactResponse { live, records, closed, .. }) = answer else {
            return Self::Unknown;
        };
        if let Some(contact) = &live {
            return Self::of(contact);
        }
        let recorded = records.first().map(|record| record.outcome());
        match closed.map(|closed| closed.outcome()).or(recorded) {
            Some(Outcome::LostIngress | Outcome::Orphaned | Outcome::Cut) => Self::Dropped,
            _ => Self::Ended,
        }
    }
}

/// The numbers of contacts affected by a site loss, by outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LossSummary {
    /// The number of contacts that were waiting and not ringing when the site was lost.
    pub waiting: usize,
    /// The number of waiting or ringing contacts that lost their queue position.
    pub misplaced: usize,
    pub talking: usize,
    /// The number of conversations that the site loss dropped.
    pub dropped: usize,
    /// The number of contacts that the cluster acknowledged but no longer knows.
    pub lost: usize,
}

impl LossSummary {
    /// Summarises the site loss's impact on callers in one sentence.
    pub fn describe(&self) -> String {
        let Self { waiting, misplaced, talking, dropped, lost } = *self;
        let waiting = match misplaced {
            0 if waiting == 0 => tr!("demo-story-queue-empty").to_owned(),
            0 => tr!("demo-story-positions-kept", waited = waiting),
            count => tr!("demo-story-positions-lost", waited = waiting, count),
        };
        let talking = match dropped {
            0 => tr!("demo-story-conversations-kept", talked = talking),
            count => tr!("demo-story-conversations-dropped", talked = talking, count),
        };
        let lost = match lost {
            0 => tr!("demo-story-none-lost").to_owned(),
            lost => tr!("demo-story-contacts-lost", lost),
        };
        format!("{waiting} {talking} {lost}")
    }
}

/// The contacts waiting or talking just before a site loss, and what has happened to them since.
#[derive(Debug, Default)]
pub(super) struct Callers {
    before: BTreeMap<String, CallerState>,
    /// The ids of the contacts whose outcome is final.
    settled: BTreeSet<String>,
    misplaced: BTreeSet<String>,
    dropped: BTreeSet<String>,
}

impl Callers {
    /// Takes a snapshot of the contacts waiting and talking now.
    pub async fn snapshot(client: &Client) -> Result<Self, ClientError> {
        let live = live_contacts(client).await?;
        let before = live.into_iter().filter(|(_, state)| *state != CallerState::Ended).collect();
        Ok(Self { before, ..Self::default() })
    }

    /// Rechecks the contacts and returns the updated counts.
    pub async fn recheck_contacts(
        &mut self,
        client: &Client,
        ledger: &Ledger,
    ) -> Result<LossSummary, ClientError> {
        // Read the ledger before querying, so that the cluster must know all of these.
        let mut wanted: BTreeSet<String> = ledger.open_contacts().into_iter().collect();
        wanted.extend(self.before.keys().filter(|id| !self.settled.contains(*id)).cloned());
        let mut states = live_contacts(client).await?;
        wanted.retain(|id| !states.contains_key(id));
        let found = verify::look_up_contacts(client, wanted.into_iter().collect()).await?;
        states.extend(found.into_iter().map(|(id, answer)| (id, CallerState::for_lookup(answer))));
        let lost = states.values().filter(|state| **state == CallerState::Unknown).count();
        states.iter().for_each(|(id, state)| self.classify(id, *state));
        Ok(LossSummary { lost, ..self.summary() })
    }

    fn classify(&mut self, id: &str, now: CallerState) {
        let Some(before) = self.before.get(id).filter(|_| !self.settled.contains(id)) else {
            return;
        };
        let id = id.to_owned();
        match (*before, now) {
            (_, CallerState::Unknown) => {}
            (CallerState::Waiting { position, .. }, CallerState::Waiting { position: now, .. })
                if now <= position => {}
            (CallerState::Waiting { .. }, CallerState::Waiting { .. } | CallerState::Dropped) => {
                _ = self.misplaced.insert(id)
            }
            (CallerState::Waiting { .. }, _) => _ = self.settled.insert(id),
            (CallerState::InConversation { .. }, CallerState::InConversation { .. }) => {}
            (_, CallerState::Ended) => _ = self.settled.insert(id),
            // The agent transferred the customer.
            (
                CallerState::InConversation { transfers },
                CallerState::Waiting { transfers: now, .. },
            ) if now > transfers => {
                self.settled.insert(id);
            }
            _ => _ = self.dropped.insert(id),
        }
    }

    /// Returns the numbers of contacts by outcome, leaving the count of lost contacts unset.
    pub fn summary(&self) -> LossSummary {
        let waits =
            |state: &&CallerState| matches!(state, CallerState::Waiting { queued: true, .. });
        let is_talking = |state: &&CallerState| matches!(state, CallerState::InConversation { .. });
        LossSummary {
            waiting: self.before.values().filter(waits).count(),
            misplaced: self.misplaced.len(),
            talking: self.before.values().filter(is_talking).count(),
            dropped: self.dropped.len(),
            lost: 0,
        }
    }
}

/// Returns all live contacts.
async fn live_contacts(client: &Client) -> Result<BTreeMap<String, CallerState>, ClientError> {
    let request = api::ListContactsRequest {
        linearizable: true,
        page_size: CONTACTS_MAX,
        ..Default::default()
    };
    let listed = client.ask(request).await?.contacts.into_iter();
    Ok(listed.map(|contact| (contact.id.clone(), CallerState::of(&contact))).collect())
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    fn waiting(effective_ms: i64, seq: u64, stage: &str) -> CallerState {
        let stage = stage.to_owned();
        CallerState::of(&api::ContactStatus { effective_ms, seq, stage, ..Default::default() })
    }

    fn talking() -> CallerState {
        CallerState::of(&api::ContactStatus { stage: "held".into(), ..Default::default() })
    }

    fn closed(outcome: Outcome) -> CallerState {
        let closed = stored::ClosedContact { outcome: outcome.into(), ..Default::default() };
        CallerState::for_lookup(Some(api::GetContactResponse {
            closed: Some(closed),
            ..Default::default()
        }))
    }

    /// Returns six callers before a loss: three waiting, one ringing and two talking.
    fn callers() -> Callers {
        let before = [
            ("first", waiting(1_000, 1, "queued")),
            ("second", waiting(1_000, 2, "queued")),
            ("third", waiting(3_000, 3, "stranded")),
            ("rings", waiting(500, 4, "offered")),
            ("talks", talking()),
            ("ends", talking()),
        ];
        let before = before.into_iter().map(|(id, state)| (id.to_owned(), state)).collect();
        Callers { before, ..Callers::default() }
    }

    fn summary_counts(callers: &Callers) -> (usize, usize, usize, usize) {
        let LossSummary { waiting, misplaced, talking, dropped, .. } = callers.summary();
        (waiting, misplaced, talking, dropped)
    }

    #[test]
    fn served_abandoned_or_advanced_callers_keep_their_position() {
        let mut callers = callers();
        for (id, now) in [
            ("first", closed(Outcome::Abandoned)),
            ("second", talking()),
            // A queue step moved this contact forward.
            ("third", waiting(1_500, 3, "queued")),
            // The agent was at the lost site.
            ("rings", waiting(500, 4, "queued")),
            ("talks", talking()),
            ("ends", closed(Outcome::Handled)),
            ("came-later", waiting(100, 9, "queued")),
        ] {
            callers.classify(id, now);
        }
        assert_eq!(summary_counts(&callers), (3, 0, 2, 0));
        // An answered call that drops later is not attributed to the loss.
        callers.classify("second", closed(Outcome::Orphaned));
        assert_eq!(summary_counts(&callers), (3, 0, 2, 0));
    }

    #[test]
    fn displaced_and_dropped_callers_are_counted_once() {
        let mut callers = callers();
        for _ in 0..2 {
            callers.classify("first", waiting(1_000, 10, "queued"));
            callers.classify("rings", waiting(4_000, 4, "queued"));
            callers.classify("third", closed(Outcome::LostIngress));
            callers.classify("talks", waiting(0, 5, "queued"));
            callers.classify("ends", closed(Outcome::Orphaned));
        }
        assert_eq!(summary_counts(&callers), (3, 3, 2, 2));
    }

    #[test]
    fn transferred_customer_is_not_counted_as_dropped() {
        let mut callers = callers();
        let transferred =
            api::ContactStatus { transfers: 1, stage: "queued".into(), ..Default::default() };
        callers.classify("talks", CallerState::of(&transferred));
        assert_eq!(summary_counts(&callers), (3, 0, 2, 0));
    }

    #[test]
    fn summary_sentence_reports_problems() {
        let good = LossSummary { waiting: 12, talking: 6, ..LossSummary::default() };
        for (facts, expected) in [
            (good, "12 waiting: all positions kept. 6 conversations continue. 0 lost."),
            (
                LossSummary { waiting: 1, talking: 1, ..good },
                "1 waiting: position kept. 1 conversation continues. 0 lost.",
            ),
            (
                LossSummary { waiting: 0, ..good },
                "The queue was empty. 6 conversations continue. 0 lost.",
            ),
            (
                LossSummary { misplaced: 2, dropped: 1, lost: 3, ..good },
                "12 waiting. POSITIONS LOST: 2. 6 talking. DROPPED: 1. 3 LOST.",
            ),
        ] {
            assert_eq!(facts.describe(), expected);
        }
    }
}
