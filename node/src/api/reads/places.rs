//! Determines the position of each contact in a list.
//!
//! A contact normally appears at the position of its own record. In the drill-down for a report
//! figure, it appears at the first record that counts towards the figure; for a long history, that
//! may be a history chunk ([`Passage`]) through which the index finds it. Positions depend only on
//! the records, so no contact appears on two pages.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use acd::channel::Channel;
use acd::ids::ContactId;
use acd::record::{ContactRecord, Record};
use acd::time::LogTime;
use acd::way::Passage;

use super::search::Filter;
use crate::api::ways::HistoryReader;
use crate::storage::StorageError;
use crate::storage::records::{By, LoggedRecord, RecordStore};

/// Decides which record represents each contact in a list.
pub(super) struct Places<'a> {
    records: &'a RecordStore,
    recent: &'a [Arc<LoggedRecord>],
    ways: &'a HistoryReader<'a>,
    filter: &'a Filter,
    /// Whether the list is a drill-down for a report figure.
    is_of_number: bool,
    /// Whether the index returns the history chunks that count towards the figure.
    finds_passages: bool,
    /// Caches the event offset of the first history chunk that counts, by contact and arrival time.
    /// `None` if no chunk counts.
    known: BTreeMap<(ContactId, LogTime), Option<u32>>,
}

impl<'a> Places<'a> {
    /// Creates the resolver for a list that is looked up by the index key `by`.
    pub fn new(
        records: &'a RecordStore,
        recent: &'a [Arc<LoggedRecord>],
        ways: &'a HistoryReader<'a>,
        filter: &'a Filter,
        is_of_number: bool,
        by: &By,
    ) -> Self {
        let is_of_whole_contacts = match by {
            By::Customer(_) | By::Customers(_) => true,
            By::Marked(mark, _) => mark.is_outcome(),
            _ => false,
        };
        let finds_passages = is_of_number && !is_of_whole_contacts;
        let known = BTreeMap::new();
        Self { records, recent, ways, filter, is_of_number, finds_passages, known }
    }

    /// Returns the record of the contact listed at the position of `logged`, or `None` if there is
    /// none.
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
        if let Some((contact, passage)) = logged.record.passage() {
            let has_place = self.finds_passages
                && self.matches_chunk(passage)
                && self.first(contact, passage.arrived)? == Some(passage.earlier);
            return if has_place { self.closed(contact, passage.arrived) } else { Ok(None) };
        }
        let Record::Contact(record) = &logged.record else { return Ok(None) };
        Ok(self.check_listed_at_record(record)?.then_some(Cow::Borrowed(logged)))
    }

    /// Returns whether a contact belongs in the list.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`].
    pub fn has(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        Ok(self.filter.has(record) || self.check_listed_by_chunk(record)?)
    }

    /// Returns whether a contact is listed at the position of its own record.
    fn check_listed_at_record(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        if self.finds_passages {
            return Ok(self.filter.has(record) && !self.check_listed_by_chunk(record)?);
        }
        self.has(record)
    }

    /// Returns whether a contact is listed because of one of its history chunks.
    fn check_listed_by_chunk(&mut self, record: &ContactRecord) -> Result<bool, StorageError> {
        let may_be = record.passages.is_some()
            && self.filter.fits(record)
            && (self.is_of_number || self.matches_channel(record.channel));
        Ok(may_be && self.first(&record.contact, record.arrived)?.is_some())
    }

    fn matches_channel(&self, kind: Channel) -> bool {
        self.filter.channel.is_none_or(|channel| kind == channel)
    }

    fn matches_chunk(&self, passage: &Passage) -> bool {
        (!self.is_of_number || self.matches_channel(passage.channel))
            && self.filter.number.as_ref().is_some_and(|number| number.counts_passage(passage))
    }

    /// Returns the event offset of the contact's first history chunk that counts, or `None` if none
    /// does.
    fn first(
        &mut self,
        contact: &ContactId,
        arrived: LogTime,
    ) -> Result<Option<u32>, StorageError> {
        let key = (contact.clone(), arrived);
        if let Some(known) = self.known.get(&key) {
            return Ok(*known);
        }
        // A chunk is recorded after its events, so earlier chunks cannot count.
        let since = self.filter.number.as_ref().map_or(arrived, |number| number.time.start);
        let mut first = None;
        self.ways.passages((contact, arrived), since, |passage| {
            if !self.matches_chunk(passage) {
                return ControlFlow::Continue(());
            }
            first = Some(passage.earlier);
            ControlFlow::Break(())
        })?;
        self.known.insert(key, first);
        Ok(first)
    }

    /// Returns a contact's record, or `None` if the contact is still live or another filter
    /// excludes it.
    fn closed(
        &self,
        contact: &ContactId,
        arrived: LogTime,
    ) -> Result<Option<Cow<'a, LoggedRecord>>, StorageError> {
        let is_it = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(record) => {
                (&record.contact, record.arrived) == (contact, arrived) && self.filter.fits(record)
            }
            _ => false,
        };
        if let Some(found) = self.recent.iter().find(|logged| is_it(logged)) {
            return Ok(Some(Cow::Borrowed(&**found)));
        }
        Ok(self.records.contact(contact)?.into_iter().find(is_it).map(Cow::Owned))
    }
}

#[cfg(test)]
mod tests {
    use acd::time::Millis;
    use proto::api::v1 as api;

    use super::*;
    use crate::api::reads::paged::{Wanted, drill_down_page};
    use crate::api::reads::search::Search;
    use crate::api::reads::testing::store_of;
    use crate::storage::records::tests::contact;
    use crate::storage::records::tests::passages::{declined, passage, passed};

    /// Pages through the contacts that Anna declined in the given period.
    fn listed(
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
        let Search { filter, by, time, .. } = Search::parse(&request).unwrap();
        let ways = HistoryReader::new(records, recent.iter().map(Arc::as_ref));
        let (mut all, mut after) = (Vec::new(), None);
        loop {
            let mut places = Places::new(records, recent, &ways, &filter, true, &by);
            let (by, from, to) = (by.clone(), time.start, time.end);
            let wanted = Wanted { by, from, to, limit, after, newest_first };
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
        let closed = |n: u64, passages: u32, way| {
            let passages = passed(passages).filter(|_| passages > 0);
            Record::Contact(Box::new(ContactRecord { passages, way, ..of(n) }))
        };
        let (now, then) = (|| declined(Millis::seconds(1)), || declined(later));
        let all = [
            // Contact 1 counts in both history chunks and in its own record.
            (Millis::ZERO, passage(&of(1), 0, now())),
            (Millis::minutes(1), passage(&of(1), 2, now())),
            (Millis::minutes(2), closed(1, 4, now())),
            // Contact 2 is still live.
            (Millis::minutes(3), passage(&of(2), 0, now())),
            (Millis::minutes(4), closed(3, 0, now())),
            // The first chunk of contact 4 is recorded days later.
            (later, passage(&of(4), 0, [now(), then()].concat())),
            (later, closed(4, 4, then())),
        ];
        let logged = (1..).zip(all).map(|(index, (after, record))| {
            let stamp = start.plus(Millis::seconds(10)).plus(after);
            LoggedRecord { index, ordinal: 0, stamp, record }
        });
        let all: Vec<_> = logged.collect();
        for on_disk in 0..=all.len() {
            let (_folder, store) = store_of(&all[..on_disk]);
            let recent = all[on_disk.saturating_sub(1)..].iter().cloned();
            let recent: Vec<_> = recent.map(Arc::new).collect();
            for limit in 1..=4 {
                let listed = |from: LogTime, newest_first| {
                    listed(&store, &recent, (from, from.plus(quarter)), (limit, newest_first))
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
