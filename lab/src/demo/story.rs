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
use language::tr;
use proto::api::v1 as api;
use proto::stored::v1::Outcome;

use super::ledger::Ledger;
use super::verify;

/// Page size, larger than this centre's number of live contacts.
const CONTACTS_MAX: u32 = 1_000;

/// A contact's state, reduced to what the narration needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallerState {
    /// Not yet answered. `in_line` is set if it is not ringing either.
    Waits {
        place: (i64, u64),
        in_line: bool,
        transfers: u32,
    },
    InConversation {
        transfers: u32,
    },
    /// Ended normally by the customer or agent.
    Over,
    /// Dropped because either party's machines were lost.
    Cut,
    /// Unknown to the cluster.
    Unknown,
}

impl CallerState {
    fn of(contact: &api::ContactStatus) -> Self {
        let transfers = contact.transfers;
        match &*contact.stage {
            "connected" | "held" => Self::InConversation { transfers },
            "wrap-up" => Self::Over,
            stage => Self::Waits {
                place: (contact.effective_ms, contact.seq),
                in_line: matches!(stage, "queued" | "stranded"),
                transfers,
            },
        }
    }

    fn found(answer: Option<api::GetContactResponse>) -> Self {
        let Some(api::GetContactResponse { live, records, closed, .. }) = answer else {
            return Self::Unknown;
        };
        if let Some(contact) = &live {
            return Self::of(contact);
        }
        let recorded = records.first().map(|record| record.outcome());
        match closed.map(|closed| closed.outcome()).or(recorded) {
            Some(Outcome::LostIngress | Outcome::Orphaned | Outcome::Cut) => Self::Cut,
            _ => Self::Over,
        }
    }
}

/// Contact counts by what happened to them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Facts {
    /// Waiting and not ringing at the time of the loss.
    pub waited: usize,
    /// Waiting or ringing contacts that lost their queue position.
    pub misplaced: usize,
    pub talked: usize,
    /// Conversations that were dropped.
    pub cut: usize,
    /// Acknowledged but unknown to the cluster.
    pub lost: usize,
}

impl Facts {
    /// Summarises the counts in a sentence.
    pub fn words(&self) -> String {
        let Self { waited, misplaced, talked, cut, lost } = *self;
        let waited = match misplaced {
            0 if waited == 0 => tr!("demo-story-queue-empty").to_owned(),
            0 => tr!("demo-story-positions-kept", waited),
            count => tr!("demo-story-positions-lost", waited, count),
        };
        let talked = match cut {
            0 => tr!("demo-story-conversations-kept", talked),
            count => tr!("demo-story-conversations-dropped", talked, count),
        };
        let lost = match lost {
            0 => tr!("demo-story-none-lost").to_owned(),
            lost => tr!("demo-story-contacts-lost", lost),
        };
        format!("{waited} {talked} {lost}")
    }
}

/// The contacts waiting or talking just before a loss, and what has happened to them since.
#[derive(Debug, Default)]
pub(super) struct Callers {
    before: BTreeMap<String, CallerState>,
    /// Contacts whose fate is final.
    settled: BTreeSet<String>,
    misplaced: BTreeSet<String>,
    cut: BTreeSet<String>,
}

impl Callers {
    /// Takes a snapshot of the contacts waiting and talking now.
    pub async fn look(client: &Client) -> Result<Self, ClientError> {
        let live = live(client).await?;
        let before = live.into_iter().filter(|(_, fate)| *fate != CallerState::Over).collect();
        Ok(Self { before, ..Self::default() })
    }

    /// Rechecks the contacts and returns the updated counts.
    pub async fn recheck_contacts(
        &mut self,
        client: &Client,
        ledger: &Ledger,
    ) -> Result<Facts, ClientError> {
        // Read the ledger before querying, so that the cluster must know all of these.
        let mut wanted: BTreeSet<String> = ledger.open().into_iter().collect();
        wanted.extend(self.before.keys().filter(|id| !self.settled.contains(*id)).cloned());
        let mut fates = live(client).await?;
        wanted.retain(|id| !fates.contains_key(id));
        let found = verify::find(client, wanted.into_iter().collect()).await?;
        fates.extend(found.into_iter().map(|(id, answer)| (id, CallerState::found(answer))));
        let lost = fates.values().filter(|fate| **fate == CallerState::Unknown).count();
        fates.iter().for_each(|(id, fate)| self.judge(id, *fate));
        Ok(Facts { lost, ..self.facts() })
    }

    fn judge(&mut self, id: &str, now: CallerState) {
        let Some(before) = self.before.get(id).filter(|_| !self.settled.contains(id)) else {
            return;
        };
        let id = id.to_owned();
        match (*before, now) {
            (_, CallerState::Unknown) => {}
            (CallerState::Waits { place, .. }, CallerState::Waits { place: now, .. })
                if now <= place => {}
            (CallerState::Waits { .. }, CallerState::Waits { .. } | CallerState::Cut) => {
                _ = self.misplaced.insert(id)
            }
            (CallerState::Waits { .. }, _) => _ = self.settled.insert(id),
            (CallerState::InConversation { .. }, CallerState::InConversation { .. }) => {}
            (_, CallerState::Over) => _ = self.settled.insert(id),
            // The agent transferred the customer.
            (
                CallerState::InConversation { transfers },
                CallerState::Waits { transfers: now, .. },
            ) if now > transfers => {
                self.settled.insert(id);
            }
            _ => _ = self.cut.insert(id),
        }
    }

    /// Returns the counts, except for lost contacts.
    pub fn facts(&self) -> Facts {
        let waits = |fate: &&CallerState| matches!(fate, CallerState::Waits { in_line: true, .. });
        let talks = |fate: &&CallerState| matches!(fate, CallerState::InConversation { .. });
        Facts {
            waited: self.before.values().filter(waits).count(),
            misplaced: self.misplaced.len(),
            talked: self.before.values().filter(talks).count(),
            cut: self.cut.len(),
            lost: 0,
        }
    }
}

/// Returns all live contacts.
async fn live(client: &Client) -> Result<BTreeMap<String, CallerState>, ClientError> {
    let ask = api::ListContactsRequest {
        linearizable: true,
        page_size: CONTACTS_MAX,
        ..Default::default()
    };
    let listed = client.ask(ask).await?.contacts.into_iter();
    Ok(listed.map(|contact| (contact.id.clone(), CallerState::of(&contact))).collect())
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    fn waits(effective_ms: i64, seq: u64, stage: &str) -> CallerState {
        let stage = stage.to_owned();
        CallerState::of(&api::ContactStatus { effective_ms, seq, stage, ..Default::default() })
    }

    fn talks() -> CallerState {
        CallerState::of(&api::ContactStatus { stage: "held".into(), ..Default::default() })
    }

    fn closed(outcome: Outcome) -> CallerState {
        let closed = stored::ClosedContact { outcome: outcome.into(), ..Default::default() };
        CallerState::found(Some(api::GetContactResponse {
            closed: Some(closed),
            ..Default::default()
        }))
    }

    /// Returns six callers before a loss: three waiting, one ringing and two talking.
    fn callers() -> Callers {
        let before = [
            ("first", waits(1_000, 1, "queued")),
            ("second", waits(1_000, 2, "queued")),
            ("third", waits(3_000, 3, "stranded")),
            ("rings", waits(500, 4, "offered")),
            ("talks", talks()),
            ("ends", talks()),
        ];
        let before = before.into_iter().map(|(id, fate)| (id.to_owned(), fate)).collect();
        Callers { before, ..Callers::default() }
    }

    fn facts(callers: &Callers) -> (usize, usize, usize, usize) {
        let Facts { waited, misplaced, talked, cut, .. } = callers.facts();
        (waited, misplaced, talked, cut)
    }

    #[test]
    fn served_abandoned_or_advanced_callers_keep_their_position() {
        let mut callers = callers();
        for (id, now) in [
            ("first", closed(Outcome::Abandoned)),
            ("second", talks()),
            // A queue step moved this contact forward.
            ("third", waits(1_500, 3, "queued")),
            // The agent was at the lost site.
            ("rings", waits(500, 4, "queued")),
            ("talks", talks()),
            ("ends", closed(Outcome::Handled)),
            ("came-later", waits(100, 9, "queued")),
        ] {
            callers.judge(id, now);
        }
        assert_eq!(facts(&callers), (3, 0, 2, 0));
        // An answered call that drops later is not attributed to the loss.
        callers.judge("second", closed(Outcome::Orphaned));
        assert_eq!(facts(&callers), (3, 0, 2, 0));
    }

    #[test]
    fn displaced_and_dropped_callers_are_counted_once() {
        let mut callers = callers();
        for _ in 0..2 {
            callers.judge("first", waits(1_000, 10, "queued"));
            callers.judge("rings", waits(4_000, 4, "queued"));
            callers.judge("third", closed(Outcome::LostIngress));
            callers.judge("talks", waits(0, 5, "queued"));
            callers.judge("ends", closed(Outcome::Orphaned));
        }
        assert_eq!(facts(&callers), (3, 3, 2, 2));
    }

    #[test]
    fn transferred_customer_is_not_counted_as_dropped() {
        let mut callers = callers();
        let passed_on =
            api::ContactStatus { transfers: 1, stage: "queued".into(), ..Default::default() };
        callers.judge("talks", CallerState::of(&passed_on));
        assert_eq!(facts(&callers), (3, 0, 2, 0));
    }

    #[test]
    fn summary_sentence_reports_problems() {
        let good = Facts { waited: 12, talked: 6, ..Facts::default() };
        for (facts, words) in [
            (good, "12 waiting: all positions kept. 6 conversations continue. 0 lost."),
            (
                Facts { waited: 1, talked: 1, ..good },
                "1 waiting: position kept. 1 conversation continues. 0 lost.",
            ),
            (Facts { waited: 0, ..good }, "The queue was empty. 6 conversations continue. 0 lost."),
            (
                Facts { misplaced: 2, cut: 1, lost: 3, ..good },
                "12 waiting. POSITIONS LOST: 2. 6 talking. DROPPED: 1. 3 LOST.",
            ),
        ] {
            assert_eq!(facts.words(), words);
        }
    }
}
