//! Determines the position of each contact in a list.
//!
//! A contact normally appears at the position of its own record. In the drill-down for a report
//! figure, it appears at the first record that counts towards the figure; for a long history, that
//! may be a history chunk ([`HistoryChunk`]) through which the index finds it. Positions depend
//! only on the records, so no contact appears on two pages.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acd::channel::Channel;
use acd::event_history::HistoryChunk;
use acd::ids::ContactId;
use acd::record::{ContactRecord, Record};
use acd::time::LogTime;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore, SearchKey};

use super::search::RecordFilter;
use crate::api::common::contact_history::HistoryReader;

/// Decides where each contact appears in a list of closed contacts: at the log position of its
/// contact record, or at that of one of its history chunks.
pub(crate) struct ListPositions<'a> {
    records: &'a RecordStore,
    recent: &'a [Arc<LoggedRecord>],
    histories: &'a HistoryReader<'a>,
    filter: &'a RecordFilter,
    /// Whether the list is a drill-down for a report figure.
    is_drill_down: bool,
    /// Whether the index being searched also returns the history chunks that count towards the
    /// report figure.
    finds_chunks: bool,
    /// For each contact and arrival time, the cached event offset of the first history chunk that
    /// counts towards the report figure, or `None` if there is no such chunk.
    first_offsets: BTreeMap<(ContactId, LogTime), Option<u32>>,
}

impl<'a> ListPositions<'a> {
    /// Creates the position resolver for a list of closed contacts that is looked up by the index
    /// key `by`.
    pub fn new(
        records: &'a RecordStore,
        recent: &'a [Arc<LoggedRecord>],
        histories: &'a HistoryReader<'a>,
        filter: &'a RecordFilter,
        is_drill_down: bool,
        by: &SearchKey,
    ) -> Self {
        let is_of_whole_contacts = match by {
            SearchKey::Customer(_) | SearchKey::Customers(_) | SearchKey::AnyFlag(..) => true,
            SearchKey::Marked(mark, _) => mark.is_outcome(),
            _ => false,
        };
        let finds_chunks = is_drill_down && !is_of_whole_contacts;
        let first_offsets = BTreeMap::new();
        Self { records, recent, histories, filter, is_drill_down, finds_chunks, first_offsets }
    }

    /// Returns the record of the contact that the list shows at the log position of `logged`, or
    /// `None` if it shows no contact there.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`].
    pub fn contact_at<'b>(
        &mut self,
        logged: &'b LoggedRecord,
    ) -> Result<Option<Cow<'b, LoggedRecord>>, StorageError>
    where
        'a: 'b,
    {
        if let Some((contact, chunk)) = logged.record.history_chunk() {
            let has_place = self.finds_chunks
                && self.matches_chunk(chunk)
                && self.first_chunk_offset(contact, chunk.arrived)? == Some(chunk.earlier);
            return if has_place { self.closed_record(contact, chunk.arrived) } else { Ok(None) };
        }
        let Record::Contact(record) = &logged.record else { return Ok(None) };
        Ok(self.check_listed_at_record(record)?.then_some(Cow::Borrowed(logged)))
    }

    /// Returns whether a contact belongs in the list.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`].
    pub fn check_listed(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        Ok(self.filter.matches_record(record) || self.check_listed_by_chunk(record)?)
    }

    /// Returns whether a contact appears in the list at the position of its contact record, rather
    /// than at one of its history chunks or not at all.
    fn check_listed_at_record(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        if self.finds_chunks {
            return Ok(self.filter.matches_record(record) && !self.check_listed_by_chunk(record)?);
        }
        self.check_listed(record)
    }

    /// Returns whether a contact is listed because of one of its history chunks.
    fn check_listed_by_chunk(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        let may_be = record.passages.is_some()
            && self.filter.matches_basic(record)
            && (self.is_drill_down || self.matches_channel(record.channel));
        Ok(may_be && self.first_chunk_offset(&record.contact, record.arrived)?.is_some())
    }

    fn matches_channel(&self, kind: Channel) -> bool {
        self.filter.channel.is_none_or(|channel| kind == channel)
    }

    fn matches_chunk(&self, chunk: &HistoryChunk) -> bool {
        (!self.is_drill_down || self.matches_channel(chunk.channel))
            && self.filter.figure.as_ref().is_some_and(|number| number.counts_passage(chunk))
    }

    /// Returns the event offset of the contact's first history chunk that counts towards the report
    /// figure, or `None` if none does.
    fn first_chunk_offset(
        &mut self,
        contact: &ContactId,
        arrived: LogTime,
    ) -> Result<Option<u32>, StorageError> {
        let key = (contact.clone(), arrived);
        if let Some(cached) = self.first_offsets.get(&key) {
            return Ok(*cached);
        }
        // A chunk is recorded after its events, so earlier chunks cannot count.
        let since = self.filter.figure.as_ref().map_or(arrived, |number| number.time.start);
        let mut first = None;
        self.histories.visit_chunks((contact, arrived), since, |chunk| {
            if !self.matches_chunk(chunk) {
                return ControlFlow::Continue(());
            }
            first = Some(chunk.earlier);
            ControlFlow::Break(())
        })?;
        self.first_offsets.insert(key, first);
        Ok(first)
    }

    /// Returns a contact's record, or `None` if the contact is still live or another filter
    /// excludes it.
    fn closed_record(
        &self,
        contact: &ContactId,
        arrived: LogTime,
    ) -> Result<Option<Cow<'a, LoggedRecord>>, StorageError> {
        let is_match = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(record) => {
                (&record.contact, record.arrived) == (contact, arrived)
                    && self.filter.matches_basic(record)
            }
            _ => false,
        };
        if let Some(found) = self.recent.iter().find(|logged| is_match(logged)) {
            return Ok(Some(Cow::Borrowed(&**found)));
        }
        Ok(self.records.contact(contact)?.into_iter().find(is_match).map(Cow::Owned))
    }
}

#[cfg(test)]
mod tests {
    use acd::time::Millis;
    use proto::api::v1 as api;
    use storage::testing::{chunk_summary, contact, declined_history, history_chunk};

    use super::*;
    use crate::api::reads::records::search::SearchPlan;
    use crate::api::reads::service::pagination::{PageRequest, drill_down_page};
    use crate::api::reads::service::testing::store_of;

    /// Pages through the contacts that the agent Anna declined in the given period, and returns
    /// their ids.
    fn list_declined_contacts(
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
        (from, to): (LogTime, LogTime),
        (limit, newest_first): (usize, bool),
    ) -> Vec<String> {
        let request = api::ListRecordsRequest {
            from_ms: from.0,
            to_ms: Some(to.0),
            agent: Some("anna".to_owned()),
            counted_as: Some(api::CountedAs::Declined.into()),
            ..api::ListRecordsRequest::default()
        };
        let SearchPlan { filter, by, time, .. } = SearchPlan::parse(&request).unwrap();
        let histories = HistoryReader::new(records, recent.iter().map(Arc::as_ref));
        let (mut all, mut after) = (Vec::new(), None);
        loop {
            let mut places = ListPositions::new(records, recent, &histories, &filter, true, &by);
            let (by, from, to) = (by.clone(), time.start, time.end);
            let wanted = PageRequest { by, from, to, limit, after, newest_first };
            let pick = |logged: &LoggedRecord| {
                let found = places.contact_at(logged).unwrap()?;
                let Record::Contact(record) = &found.record else { panic!("{found:?}") };
                Some(record.contact.to_string())
            };
            let (page, next) = drill_down_page(records, recent, wanted, pick).unwrap();
            assert!(page.len() <= limit);
            all.extend(page);
            after = next;
            if after.is_none() {
                return all;
            }
        }
    }

    #[test]
    fn drill_down_lists_each_contact_once() {
        let start = LogTime(Millis::days(100).0);
        let (quarter, later) = (Millis::minutes(15), Millis::days(3));
        let of = |n: u64| ContactRecord { arrived: start, ..contact(n) };
        let closed = |n: u64, chunks: u32, history| {
            let chunks = chunk_summary(chunks).filter(|_| chunks > 0);
            Record::Contact(Box::new(ContactRecord { passages: chunks, way: history, ..of(n) }))
        };
        let (now, then) = (|| declined_history(Millis::seconds(1)), || declined_history(later));
        let all = [
            // Contact 1 counts in both history chunks and in its own record.
            (Millis::ZERO, history_chunk(&of(1), 0, now())),
            (Millis::minutes(1), history_chunk(&of(1), 2, now())),
            (Millis::minutes(2), closed(1, 4, now())),
            // Contact 2 is still live.
            (Millis::minutes(3), history_chunk(&of(2), 0, now())),
            (Millis::minutes(4), closed(3, 0, now())),
            // The first chunk of contact 4 is recorded days later.
            (later, history_chunk(&of(4), 0, [now(), then()].concat())),
            (later, closed(4, 4, then())),
        ];
        let logged = (1..).zip(all).map(|(index, (after, record))| {
            let timestamp = start.plus(Millis::seconds(10)).plus(after);
            LoggedRecord { index, ordinal: 0, timestamp, record }
        });
        let all: Vec<_> = logged.collect();
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent = all[on_disk.saturating_sub(1)..].iter().cloned();
            let recent: Vec<_> = recent.map(Arc::new).collect();
            for limit in 1..=4 {
                let listed = |from: LogTime, newest_first| {
                    list_declined_contacts(
                        &store,
                        &recent,
                        (from, from.plus(quarter)),
                        (limit, newest_first),
                    )
                };
                let at_first = ["call-1", "call-3", "call-4"];
                assert_eq!(listed(start, false), at_first, "{on_disk} on the disk, {limit}");
                let mut back = listed(start, true);
                back.reverse();
                assert_eq!(back, at_first, "{on_disk} on the disk, {limit}, backwards");
                assert_eq!(listed(start.plus(later), false), ["call-4"], "{on_disk}, {limit}");
            }
        }
    }
}
