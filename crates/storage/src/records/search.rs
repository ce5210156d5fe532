//! Paginated record search using the index.

use std::sync::PoisonError;

use acd::ids::ContactId;
use acd::record::{KeyAccess, RecordKey};
use acd::time::LogTime;

use super::index::{LOG_POSITION_BYTES, SearchKey, encode_log_position, first_position_at};
use super::{LoggedRecord, PAGE_MAX, RecordStore};
use crate::error::StorageError;

/// The order of record search results: oldest or newest first.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SearchOrder {
    OldestFirst,
    NewestFirst,
}

/// A record query. Results are ordered by time.
#[derive(Clone, Debug)]
pub struct RecordQuery {
    pub by: SearchKey,
    /// The start time, inclusive.
    pub from: LogTime,
    /// The end time, exclusive.
    pub to: LogTime,
    /// The page size, at most [`PAGE_MAX`].
    pub limit: usize,
    /// The previous page's [`RecordPage::next`] cursor.
    pub after: Option<String>,
}

/// A page of search results.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordPage {
    /// The records, ordered by time and log position.
    pub records: Vec<LoggedRecord>,
    /// The cursor for [`RecordQuery::after`], or `None` on the last page.
    pub next: Option<String>,
}

impl RecordStore {
    /// Returns up to [`PAGE_MAX`] records of a contact, oldest first. There is more than one
    /// contact record only if the id was reused after the contact left the state.
    ///
    /// # Errors
    ///
    /// See [`find`](Self::find).
    pub fn contact(&self, id: &ContactId) -> Result<Vec<LoggedRecord>, StorageError> {
        let page = self.find(&RecordQuery {
            by: SearchKey::Contact(id.clone()),
            from: LogTime(0),
            to: LogTime(u64::MAX),
            limit: PAGE_MAX,
            after: None,
        })?;
        Ok(page.records)
    }

    /// Visits all matching records, oldest first, reading a page at a time.
    ///
    /// # Errors
    ///
    /// See [`find`](Self::find).
    pub fn find_each(
        &self,
        by: SearchKey,
        mut visit: impl FnMut(LoggedRecord),
    ) -> Result<(), StorageError> {
        let (from, to) = (LogTime(0), LogTime(u64::MAX));
        let mut query = RecordQuery { by, from, to, limit: PAGE_MAX, after: None };
        loop {
            let page = self.find(&query)?;
            page.records.into_iter().for_each(&mut visit);
            query.after = page.next;
            if query.after.is_none() {
                return Ok(());
            }
        }
    }

    /// Returns the narrowest currently usable key that covers `by`.
    ///
    /// After an upgrade, records may lack new kinds of keys until they are reindexed. The caller
    /// must then filter the results.
    pub fn usable_key(&self, mut by: SearchKey) -> SearchKey {
        while self.index.lacks_kind(&by.prefix())
            && let Some(wider) = by.wider()
        {
            by = wider;
        }
        by
    }

    /// Returns a page of matching records.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Unindexed`] while records since `query.from` are being indexed, or
    /// [`StorageError::BadCursor`], [`StorageError::SegmentDamaged`],
    /// [`StorageError::IndexDamaged`] or [`StorageError::Io`].
    pub fn find(&self, query: &RecordQuery) -> Result<RecordPage, StorageError> {
        self.look_up(query, SearchOrder::OldestFirst, Err)
    }

    /// Like [`find`](Self::find), but newest first.
    ///
    /// # Errors
    ///
    /// See [`find`](Self::find).
    pub fn find_newest_first(&self, query: &RecordQuery) -> Result<RecordPage, StorageError> {
        self.look_up(query, SearchOrder::NewestFirst, Err)
    }

    /// Like [`find`](Self::find), but logs and skips corrupt records. Also returns `true` if none
    /// were skipped.
    ///
    /// # Errors
    ///
    /// As for [`find`](Self::find), except for [`StorageError::SegmentDamaged`].
    pub fn find_skipping_corrupt(
        &self,
        query: &RecordQuery,
    ) -> Result<(RecordPage, bool), StorageError> {
        let mut is_whole = true;
        let page = self.look_up(query, SearchOrder::OldestFirst, |error| match error {
            StorageError::SegmentDamaged { .. } => {
                tracing::warn!(%error, "skipping unreadable record");
                is_whole = false;
                Ok(())
            }
            error => Err(error),
        })?;
        Ok((page, is_whole))
    }

    /// Returns the earliest time to search. This skips the keys of expired records, which remain in
    /// the index and would otherwise be read one by one.
    fn earliest_search_time(&self, query: &RecordQuery, order: SearchOrder) -> LogTime {
        let oldest = || self.segments.oldest_record_time(&query.by).max(query.from);
        match query.by {
            // These lookups are frequent and match few keys.
            SearchKey::Contact(_)
            | SearchKey::HistoryChunks(_)
            | SearchKey::Customer(_)
            | SearchKey::Feature(RecordKey { access: KeyAccess::Lookup, .. }) => query.from,
            // The cursor is already past the expired keys.
            _ if query.after.is_some() && order == SearchOrder::OldestFirst => query.from,
            // These never match history chunks, which can outlive the cutoff, so expired records
            // still on disk can be skipped too.
            SearchKey::Principal(_)
            | SearchKey::Audit
            | SearchKey::Continuity
            | SearchKey::WebChanges
            | SearchKey::Incidents
            | SearchKey::Incident(_)
            | SearchKey::IncidentNotes(_)
            | SearchKey::States(_)
            | SearchKey::Stats { .. }
            | SearchKey::LateStats { .. } => oldest().max(self.expiry().cutoff_for(&query.by)),
            _ => oldest(),
        }
    }

    fn look_up(
        &self,
        query: &RecordQuery,
        order: SearchOrder,
        mut unreadable: impl FnMut(StorageError) -> Result<(), StorageError>,
    ) -> Result<RecordPage, StorageError> {
        let keys: Vec<_> = match &query.by {
            SearchKey::Customers(names) => names.iter().cloned().map(SearchKey::Customer).collect(),
            SearchKey::AnyFlag(flags, scope) => {
                flags.iter().map(|flag| SearchKey::Marked(*flag, scope.clone())).collect()
            }
            _ => return self.look_up_one(query, order, unreadable),
        };
        let (mut pages, mut query) = (Vec::new(), query.clone());
        for by in keys {
            query.by = by;
            let page = self.look_up_one(&query, order, &mut unreadable)?;
            // The merged page ends where this one does, so the other keys need no records beyond.
            if let Some(next) = &page.next {
                let end = cursor_time(next)?;
                match order {
                    SearchOrder::OldestFirst => query.to = LogTime(end.0.saturating_add(1)),
                    SearchOrder::NewestFirst => query.from = end,
                }
            }
            pages.push(page);
        }
        Ok(merge_pages(pages, order, query.limit.clamp(1, PAGE_MAX)))
    }

    fn look_up_one(
        &self,
        query: &RecordQuery,
        order: SearchOrder,
        mut unreadable: impl FnMut(StorageError) -> Result<(), StorageError>,
    ) -> Result<RecordPage, StorageError> {
        let since = self.earliest_search_time(query, order);
        match self.look_up_since(query, order, since, &mut unreadable) {
            // A page that fills up within the indexed period needs no older records.
            Err(error @ StorageError::Unindexed { .. }) if order == SearchOrder::NewestFirst => {
                let since = since.max(self.indexed_since());
                let page = self.look_up_since(query, order, since, &mut unreadable)?;
                if page.next.is_some() { Ok(page) } else { Err(error) }
            }
            page => page,
        }
    }

    /// Like [`look_up_one`](Self::look_up_one), for the records written at or after `since`.
    fn look_up_since(
        &self,
        query: &RecordQuery,
        order: SearchOrder,
        since: LogTime,
        unreadable: &mut dyn FnMut(StorageError) -> Result<(), StorageError>,
    ) -> Result<RecordPage, StorageError> {
        let _unchanged = self.rewrite_lock.read().unwrap_or_else(PoisonError::into_inner);
        let prefix = query.by.prefix();
        let key = |at: &[u8]| [&prefix[..], at].concat();
        // These bounds are prefixes of the keys at those times, so they sort before them.
        let mut after = key(&first_position_at(since)[..8]);
        let mut to = key(&first_position_at(query.to)[..8]);
        if let Some(cursor) = &query.after {
            let cursor = key(&parse_cursor(cursor)?);
            match order {
                SearchOrder::OldestFirst => after = after.max(cursor),
                SearchOrder::NewestFirst => to = to.min(cursor),
            }
        }
        let limit = query.limit.clamp(1, PAGE_MAX);
        let expiry = self.expiry();

        let mut records = Vec::new();
        let mut next = None;
        // Fetch one extra result to detect whether there is a next page.
        while records.len() < limit {
            let wanted = limit - records.len() + 1;
            let found = match order {
                SearchOrder::OldestFirst => self.scan(&after, &to, wanted, since)?,
                SearchOrder::NewestFirst => self.search(since, |index, is_needed| {
                    index.scan_back(&after, &to, wanted, is_needed)
                })?,
            };
            let more = found.len() == wanted;
            // Continue from the last key.
            let last = match order {
                SearchOrder::OldestFirst => &mut after,
                SearchOrder::NewestFirst => &mut to,
            };
            for (key, place) in found.into_iter().take(wanted - 1) {
                // The record may have expired meanwhile.
                match self.segments.read_record(place.segment, place.offset) {
                    Ok(record) => {
                        records.extend(record.filter(|record| !expiry.is_expired(record)))
                    }
                    Err(error) => {
                        self.record_corruption(place.segment, &error);
                        unreadable(error)?;
                    }
                }
                *last = key;
            }
            next = more.then(|| cursor(&last[prefix.len()..]));
            if !more {
                break;
            }
        }
        Ok(RecordPage { records, next })
    }
}

/// Merges several pages of search results into one without duplicates, up to the position that all
/// of them cover.
fn merge_pages(pages: Vec<RecordPage>, order: SearchOrder, limit: usize) -> RecordPage {
    // Cursors sort in record order.
    let ends = pages.iter().filter_map(|page| page.next.clone());
    let end = if order == SearchOrder::OldestFirst { ends.min() } else { ends.max() };
    let is_before_end = |record: &LoggedRecord| {
        end.as_ref().is_none_or(|end| match order {
            SearchOrder::OldestFirst => cursor_of(record) <= *end,
            SearchOrder::NewestFirst => cursor_of(record) >= *end,
        })
    };
    let records = pages.into_iter().flat_map(|page| page.records);
    let mut records: Vec<_> = records.filter(is_before_end).collect();
    records.sort_by_key(encode_log_position);
    records.dedup_by_key(|record| encode_log_position(record));
    if order == SearchOrder::NewestFirst {
        records.reverse();
    }
    if records.len() <= limit {
        return RecordPage { records, next: end };
    }
    records.truncate(limit);
    let next = records.last().map(cursor_of);
    RecordPage { records, next }
}

/// Returns the cursor of a page that ends with `record`.
pub fn cursor_of(record: &LoggedRecord) -> String {
    cursor(&encode_log_position(record))
}

/// Returns the cursor of a page that ends just before `time`.
pub fn cursor_at(time: LogTime) -> String {
    cursor(&first_position_at(time))
}

/// Returns the time of the record at which `cursor` points.
///
/// # Errors
///
/// Returns [`StorageError::BadCursor`].
pub fn cursor_time(cursor: &str) -> Result<LogTime, StorageError> {
    let place = parse_cursor(cursor)?;
    Ok(LogTime(place.first_chunk().copied().map_or(0, u64::from_be_bytes)))
}

pub(super) fn cursor(place: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(place)
}

pub(super) fn parse_cursor(text: &str) -> Result<[u8; LOG_POSITION_BYTES], StorageError> {
    let bad = || StorageError::BadCursor { what: text.escape_debug().take(64).collect() };
    let mut place = [0; LOG_POSITION_BYTES];
    if text.len() != 2 * LOG_POSITION_BYTES || !text.is_ascii() {
        return Err(bad());
    }
    for (at, byte) in place.iter_mut().enumerate() {
        *byte = u8::from_str_radix(&text[2 * at..2 * at + 2], 16).map_err(|_| bad())?;
    }
    Ok(place)
}
