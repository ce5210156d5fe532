//! Today's customer satisfaction (CSAT) scores.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acd::ids::{AgentId, ContactId};
use acd::record::{Amended, Record};
use acd::time::LogTime;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore};

/// One day's CSAT scores. Read incrementally, unless records were missing on the previous read.
#[derive(Default)]
pub(super) struct CsatScores {
    day: LogTime,
    /// The timestamp and log position of the last record read.
    last_read: Option<(LogTime, (u64, u32))>,
    /// Whether records were missing on the previous read. They may have arrived since, and would
    /// precede `last_read`.
    had_gaps: bool,
    /// Each contact's score and last agent. The agent is `None` until the contact closes.
    scores: BTreeMap<ContactId, (u8, Option<AgentId>)>,
}

impl CsatScores {
    /// Reads the scores recorded since `day`, the start of the reporting day.
    pub fn refresh(
        &mut self,
        day: LogTime,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
    ) -> Result<(), StorageError> {
        if self.day != day || self.had_gaps {
            *self = Self { day, ..Self::default() };
        }
        let is_known = |logged: &Arc<LoggedRecord>| {
            self.last_read.is_some_and(|(_, last)| (logged.index, logged.ordinal) <= last)
        };
        if !recent.first().is_some_and(is_known) {
            let since = self.last_read.map_or(day, |(at, _)| at);
            let visited = records.visit(since..LogTime(u64::MAX), |logged| {
                self.add_record(logged);
                ControlFlow::Continue(())
            })?;
            self.had_gaps = !visited.is_complete;
        }
        recent
            .iter()
            .filter(|logged| logged.timestamp >= day)
            .for_each(|logged| self.add_record(logged));
        self.attribute_to_agents(records, recent)
    }

    fn add_record(&mut self, logged: &LoggedRecord) {
        let place = (logged.index, logged.ordinal);
        if self.last_read.is_some_and(|(_, last)| place <= last) {
            return;
        }
        self.last_read = Some((logged.timestamp, place));
        if let Record::Amendment(amendment) = &logged.record
            && let Amended::Csat(score) = amendment.what
        {
            self.scores.insert(amendment.contact.clone(), (score, None));
        }
    }

    /// Attributes the scores of closed contacts to their agents.
    fn attribute_to_agents(
        &mut self,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
    ) -> Result<(), StorageError> {
        let closed = recent.iter().filter_map(|logged| match &logged.record {
            Record::Contact(record) => Some((&record.contact, &record.agent)),
            _ => None,
        });
        let closed: BTreeMap<_, _> = closed.collect();
        for (contact, (_, agent)) in &mut self.scores {
            if agent.is_some() {
                continue;
            }
            *agent = match closed.get(contact) {
                Some(agent) => (*agent).clone(),
                None => {
                    let found = records.contact(contact)?;
                    found.into_iter().rev().find_map(|logged| match logged.record {
                        Record::Contact(record) => record.agent,
                        _ => None,
                    })
                }
            };
        }
        Ok(())
    }

    /// Returns each CSAT score whose agent is known, with that agent.
    pub fn iter(&self) -> impl Iterator<Item = (&AgentId, u8)> {
        self.scores.values().filter_map(|(score, agent)| Some((agent.as_ref()?, *score)))
    }
}

#[cfg(test)]
mod tests {
    use acd::record::{Amendment, ContactRecord};
    use storage::records::MemoryIndex;
    use storage::testing::contact;
    use tempfile::TempDir;

    use super::*;
    use crate::environment::RealDisk;

    const DAY: LogTime = LogTime(1_000);

    /// Returns the record of a contact handled by the agent Anna or, if `score` is set, the
    /// amendment with that contact's CSAT score.
    fn contact_or_score_record(index: u64, id: &str, score: Option<u8>) -> LoggedRecord {
        let id = ContactId::new(id).unwrap();
        let record = match score {
            Some(score) => {
                Record::Amendment(Box::new(Amendment { contact: id, what: Amended::Csat(score) }))
            }
            None => {
                let agent = Some(AgentId::new("anna").unwrap());
                Record::Contact(Box::new(ContactRecord { contact: id, agent, ..contact(index) }))
            }
        };
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(990 + 10 * index), record }
    }

    /// Creates an empty store in a temporary directory.
    fn store() -> (TempDir, RecordStore) {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        (dir, store)
    }

    fn read_scores(
        opinions: &mut CsatScores,
        store: &RecordStore,
        recent: &[LoggedRecord],
    ) -> Vec<u8> {
        let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
        opinions.refresh(DAY, store, &recent).unwrap();
        opinions.iter().map(|(_, score)| score).collect()
    }

    #[test]
    fn scores_count_once_on_disk_or_in_memory() {
        let all = [
            contact_or_score_record(0, "yesterday", Some(1)),
            contact_or_score_record(1, "a", None),
            contact_or_score_record(2, "a", Some(90)),
            contact_or_score_record(3, "b", Some(70)),
            contact_or_score_record(4, "b", None),
            contact_or_score_record(5, "c", Some(50)),
        ];
        for on_disk in 0..=all.len() {
            let (_dir, store) = store();
            let mut opinions = CsatScores::default();
            let mut scores = |recent| read_scores(&mut opinions, &store, recent);
            assert_eq!(scores(&all[..3]), [90], "nothing is on the disk yet");
            if on_disk > 0 {
                store.write_segment(0..=on_disk as u64 - 1, all[..on_disk].to_vec()).unwrap();
            }
            let recent = &all[on_disk.saturating_sub(1)..];
            assert_eq!(scores(recent), [90, 70], "{on_disk} on the disk");
            assert_eq!(scores(recent), [90, 70], "a second query gives the full result");
        }
    }

    #[test]
    fn scores_fetched_from_peer_are_counted() {
        let (_dir, store) = store();
        store.on_restored(2, LogTime(1_010));
        let mut opinions = CsatScores::default();
        let recent =
            [contact_or_score_record(3, "b", None), contact_or_score_record(4, "b", Some(70))];
        assert_eq!(read_scores(&mut opinions, &store, &recent), [70]);
        let earlier =
            vec![contact_or_score_record(1, "a", None), contact_or_score_record(2, "a", Some(90))];
        store.write_segment(0..=2, earlier).unwrap();
        assert_eq!(read_scores(&mut opinions, &store, &recent), [90, 70]);
    }
}
