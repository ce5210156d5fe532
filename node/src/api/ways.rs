//! Reassembles complete contact histories.
//!
//! ```text
//! history chunk ─▶ history chunk ─▶ … ─▶ latest events, in the contact's record or in the state
//! ```
//!
//! Few histories are long enough to have chunks; the others need no lookups.

use std::ops::ControlFlow;

use acd::ids::{AgentId, ContactId};
use acd::record::ContactRecord;
use acd::time::LogTime;
use acd::way::{Happened, Moment, Passage, Passages};

use crate::storage::StorageError;
use crate::storage::records::{By, LoggedRecord, Query, RecordStore};

/// Maximum number of events from history chunks per response, about 300 KB. Any excess is replaced
/// by a count.
pub(super) const CHUNK_EVENTS_MAX: usize = 10_000;
/// Number of history chunks read per page.
const AT_ONCE: usize = 100;

/// Reads history chunks from disk and from memory.
pub(super) struct HistoryReader<'a> {
    records: &'a RecordStore,
    /// Recent history chunks, some of which may also be on disk.
    recent: Vec<&'a LoggedRecord>,
}

impl<'a> HistoryReader<'a> {
    /// Creates a reader. `recent` holds the latest records and must be fetched before the disk is
    /// read.
    pub fn new(
        records: &'a RecordStore,
        recent: impl IntoIterator<Item = &'a LoggedRecord>,
    ) -> Self {
        let recent = recent.into_iter().filter(|logged| logged.record.passage().is_some());
        Self { records, recent: recent.collect() }
    }

    /// Calls `see` in order, until it breaks, on a contact's history chunks recorded from `since`
    /// onwards.
    ///
    /// `arrived` disambiguates reused contact ids.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`]. Damaged records are skipped.
    pub fn passages(
        &self,
        (contact, arrived): (&ContactId, LogTime),
        since: LogTime,
        mut see: impl FnMut(&Passage) -> ControlFlow<()>,
    ) -> Result<(), StorageError> {
        let mut next = 0;
        let mut see = |logged: &LoggedRecord| match logged.record.passage() {
            Some((of, passage))
                if (of, passage.arrived) == (contact, arrived) && passage.earlier >= next =>
            {
                next = passage.earlier.saturating_add(passage.moments.len() as u32);
                see(passage)
            }
            _ => ControlFlow::Continue(()),
        };
        let (by, to) = (By::Passages(contact.clone()), LogTime(u64::MAX));
        let mut query = Query { by, from: since, to, limit: AT_ONCE, after: None };
        loop {
            let (page, _) = self.records.find_skipping_corrupt(&query)?;
            for logged in &page.records {
                if see(logged).is_break() {
                    return Ok(());
                }
            }
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        for logged in self.recent.iter().copied() {
            if see(logged).is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Returns a contact's complete history. `room` is the response's remaining budget of chunk
    /// events, and is reduced accordingly.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`].
    pub fn whole(
        &self,
        contact: (&ContactId, LogTime),
        passed: Option<&Passages>,
        way: &[Moment],
        room: &mut usize,
    ) -> Result<Vec<Moment>, StorageError> {
        let Some(passed) = passed else { return Ok(way.to_vec()) };
        let (mut whole, mut told) = (Vec::new(), 0);
        self.passages(contact, contact.1, |passage| {
            let (earlier, moments) = (passage.earlier, &passage.moments);
            // More chunks may have been recorded since the contact's state was read.
            if earlier >= passed.moments || moments.len() > *room {
                return ControlFlow::Break(());
            }
            *room -= moments.len();
            whole.extend(omitted_placeholder(earlier.saturating_sub(told), moments));
            whole.extend_from_slice(moments);
            told = earlier.saturating_add(moments.len() as u32);
            ControlFlow::Continue(())
        })?;
        whole.extend(omitted_placeholder(passed.moments.saturating_sub(told), way));
        whole.extend_from_slice(way);
        Ok(whole)
    }

    /// Replaces the history in a contact's record with the complete history.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`].
    pub fn complete(
        &self,
        record: &mut ContactRecord,
        room: &mut usize,
    ) -> Result<(), StorageError> {
        if let Some(passed) = record.passages.take() {
            let contact = (&record.contact, record.arrived);
            record.way = self.whole(contact, Some(&passed), &record.way, room)?;
        }
        Ok(())
    }
}

/// Appends to a closed contact's history the later wrap-up of an agent who had transferred it.
pub(super) fn append_late_wrap_up(record: &mut ContactRecord, agent: &AgentId, at: LogTime) {
    let after = at.since(record.arrived);
    record.way.push(Moment { after, what: Happened::WrappedUp(agent.clone()) });
}

/// Returns a placeholder for `count` omitted events, timed at the first event of `next`.
fn omitted_placeholder(count: u32, next: &[Moment]) -> Option<Moment> {
    let after = next.first()?.after;
    (count > 0).then_some(Moment { after, what: Happened::LeftOut(count) })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::time::Millis;
    use acd::way::Plain;

    use super::*;
    use crate::seams::RealDisk;
    use crate::storage::records::MemoryIndex;
    use crate::storage::records::tests::contact;
    use crate::storage::records::tests::passages::{passage, passed};

    /// Returns a history with one event per second.
    fn moments(from: u32, to: u32) -> Vec<Moment> {
        let moment = |second: u32| {
            let plain = if second.is_multiple_of(2) { Plain::Held } else { Plain::Retrieved };
            Moment { after: Millis::seconds(second.into()), what: Happened::Plain(plain) }
        };
        (from..to).map(moment).collect()
    }

    /// Returns the `n`th history chunk, in its own log entry.
    fn recorded(n: u32) -> LoggedRecord {
        let record = passage(&contact(7), 10 * n, moments(10 * n, 10 * n + 10));
        let index = u64::from(n) + 1;
        LoggedRecord { index, ordinal: 0, stamp: LogTime(1_000 * index), record }
    }

    #[test]
    fn history_is_reassembled_with_placeholders_for_gaps() {
        let all: Vec<_> = (0..4).map(recorded).collect();
        let closed = ContactRecord { passages: passed(40), way: moments(40, 45), ..contact(7) };
        let told = |on_disk: &[LoggedRecord], recent: &[LoggedRecord], mut room: usize| {
            let folder = tempfile::tempdir().unwrap();
            let disk = Arc::new(RealDisk::new(folder.path()));
            let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
            store.write_segment(0..=9, on_disk.to_vec()).unwrap();
            let mut told = closed.clone();
            HistoryReader::new(&store, recent).complete(&mut told, &mut room).unwrap();
            assert_eq!(told.passages, None);
            told.way
        };
        for on_disk in 0..=all.len() {
            // Some chunks are both on disk and in memory.
            let recent = &all[on_disk.saturating_sub(1)..];
            assert_eq!(told(&all[..on_disk], recent, 40), moments(0, 45), "{on_disk}");
        }
        let left_out = |before: u64| {
            vec![Moment { after: Millis::seconds(before), what: Happened::LeftOut(10) }]
        };
        let lacks_second = [moments(0, 10), left_out(20), moments(20, 45)].concat();
        assert_eq!(told(&all[..1], &all[2..], 40), lacks_second);
        let has_no_room = [moments(0, 30), left_out(40), moments(40, 45)].concat();
        assert_eq!(told(&all, &[], 39), has_no_room);
    }
}
