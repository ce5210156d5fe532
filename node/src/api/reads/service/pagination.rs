//! Pagination over on-disk records and recent records not yet in a segment.

use std::sync::Arc;

use acd::report::LATE_AFTER;
use acd::time::LogTime;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordQuery, RecordStore, SearchKey, cursor_at};
use tonic::Status;

use crate::api::common::missing_records::unreadable_error;
use crate::errors;

/// Maximum number of pages of on-disk records scanned per response, since few records may match.
const PAGES_MAX: usize = 10;

/// Specifies which records to scan for one page of results.
pub(in crate::api) struct PageRequest {
    pub by: SearchKey,
    pub from: LogTime,
    pub to: LogTime,
    pub limit: usize,
    pub after: Option<String>,
    pub newest_first: bool,
}

/// One page of matching records, and the cursor of the next page if there may be more.
pub(in crate::api) type Page<T> = (Vec<T>, Option<String>);

/// Returns a page of the records for which `pick` returns `Some`.
///
/// `recent` holds the latest records of all kinds, at least those since the last segment, and must
/// be fetched before the disk is read.
pub(in crate::api) fn read_page<T>(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    mut request: PageRequest,
    mut pick: impl FnMut(&LoggedRecord) -> Option<T>,
) -> Result<Page<T>, StorageError> {
    if request.newest_first {
        return page_in_reverse(records, recent, request, pick);
    }
    let mut picked = Vec::new();
    let mut is_disk_read = false;
    for _ in 0..PAGES_MAX {
        let found = records.find(&RecordQuery {
            by: request.by.clone(),
            from: request.from,
            to: request.to,
            limit: request.limit - picked.len(),
            after: request.after.clone(),
        })?;
        picked.extend(found.records.iter().filter_map(&mut pick));
        request.after = found.records.last().map(cursor_of).or(request.after);
        is_disk_read = found.next.is_none();
        if is_disk_read || picked.len() >= request.limit {
            break;
        }
    }
    if !is_disk_read {
        return Ok((picked, request.after));
    }
    // Cursors are in log order, so on-disk records come first.
    let up_to = |after: &String| recent.partition_point(|logged| cursor_of(logged) <= *after);
    let cursor_position = request.after.as_ref().map_or(0, up_to);
    let (time, mut last) = (request.from..request.to, None);
    for logged in recent[cursor_position..].iter().filter(|logged| time.contains(&logged.timestamp))
    {
        let Some(one) = pick(logged) else { continue };
        if picked.len() >= request.limit {
            return Ok((picked, last.map(cursor_of).or(request.after)));
        }
        picked.push(one);
        last = Some(&**logged);
    }
    Ok((picked, None))
}

/// Returns a page in reverse order, starting at the latest record. Skips duplicates of recent
/// records that are also on disk.
fn page_in_reverse<T>(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    mut request: PageRequest,
    mut pick: impl FnMut(&LoggedRecord) -> Option<T>,
) -> Result<Page<T>, StorageError> {
    let time = request.from..request.to;
    // Cursors are in log order.
    let before = |end: &String| recent.partition_point(|logged| cursor_of(logged) < *end);
    let left = request.after.as_ref().map_or(recent.len(), before);
    let is_in_time = |logged: &&Arc<LoggedRecord>| time.contains(&logged.timestamp);
    let mut recent = recent[..left].iter().rev().filter(is_in_time).peekable();
    let mut picked = Vec::new();
    for _ in 0..PAGES_MAX {
        let found = records.find_newest_first(&RecordQuery {
            by: request.by.clone(),
            from: request.from,
            to: request.to,
            limit: request.limit - picked.len(),
            after: request.after.clone(),
        })?;
        let is_disk_read = found.next.is_none();
        let mut all = Vec::new();
        for logged in found.records {
            let at = record_position(&logged);
            while let Some(later) = recent.next_if(|recent| record_position(recent) >= at) {
                if record_position(later) > at {
                    all.push(later.clone());
                }
            }
            all.push(Arc::new(logged));
        }
        if is_disk_read {
            all.extend(recent.by_ref().cloned());
        }
        let mut last = None;
        for logged in &all {
            if picked.len() >= request.limit {
                return Ok((picked, last.map(cursor_of).or(request.after)));
            }
            picked.extend(pick(logged));
            last = Some(&**logged);
        }
        if is_disk_read {
            return Ok((picked, None));
        }
        request.after = last.map(cursor_of).or(request.after);
    }
    Ok((picked, request.after))
}

fn record_position(logged: &LoggedRecord) -> (u64, u32) {
    (logged.index, logged.ordinal)
}

/// Returns a page of the contacts that count towards a report figure: first those recorded soon
/// after the figure's period, then those recorded later.
pub(crate) fn drill_down_page<T>(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    request: PageRequest,
    mut pick: impl FnMut(&LoggedRecord) -> Option<T>,
) -> Result<Page<T>, StorageError> {
    let PageRequest { by, from, to, limit, after, newest_first } = request;
    let (soon, end) = (to.plus(LATE_AFTER), LogTime(u64::MAX));
    let mut parts = vec![(by, from..soon), (SearchKey::LateContacts, soon..end)];
    parts.retain(|(_, time)| !time.is_empty());
    if newest_first {
        parts.reverse();
    }
    let mut picked = Vec::new();
    for (by, time) in parts {
        if picked.len() >= limit {
            return Ok((picked, Some(cursor_at(soon))));
        }
        let (limit, after) = (limit - picked.len(), after.clone());
        let request =
            PageRequest { by, from: time.start, to: time.end, limit, after, newest_first };
        let (more, next) = read_page(records, recent, request, &mut pick)?;
        picked.extend(more);
        if next.is_some() {
            return Ok((picked, next));
        }
    }
    Ok((picked, None))
}

/// Converts a storage error into a gRPC status.
pub(crate) fn refused(error: StorageError) -> Status {
    match error {
        StorageError::BadCursor { .. } => errors::invalid_argument(errors::relayed(error)),
        error => unreadable_error(&error),
    }
}

#[cfg(test)]
thread_local! {
    /// Number of pagination cursors formatted on this thread.
    static CURSORS_WRITTEN: std::cell::Cell<usize> = const { std::cell::Cell::new(0) };
}

/// Formats the cursor of a page that ends with `record`. Tests count the calls, which allocate.
fn cursor_of(record: &LoggedRecord) -> String {
    #[cfg(test)]
    CURSORS_WRITTEN.set(CURSORS_WRITTEN.get() + 1);
    storage::records::cursor_of(record)
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use acd::ids::{AgentId, SiteId};
    use acd::record::{ContactRecord, Record};
    use acd::time::Millis;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    /// Returns the log indexes of the records on all pages, in log order.
    fn read_all(
        time: Range<LogTime>,
        limit: usize,
        newest_first: bool,
        read: impl Fn(PageRequest) -> Result<Page<u64>, StorageError>,
    ) -> Vec<u64> {
        let (mut found, mut after) = (Vec::new(), None);
        loop {
            let (by, from, to) = (SearchKey::Time, time.start, time.end);
            let (page, next) =
                read(PageRequest { by, from, to, limit, after, newest_first }).unwrap();
            assert!(page.len() <= limit);
            found.extend(page);
            if next.is_none() {
                break;
            }
            after = next;
        }
        if newest_first {
            found.reverse();
        }
        found
    }

    #[test]
    fn clients_do_not_wait_for_index_or_damaged_file() {
        let is_too_early = |error| refused(error).metadata().contains_key(proto::RETRY_AFTER);
        assert!(is_too_early(StorageError::Unindexed { segments: 7 }));
        let (file, what) = ("records/1".to_owned(), "it is cut short".to_owned());
        assert!(is_too_early(StorageError::SegmentDamaged { file, what }));
    }

    #[test]
    fn few_cursors_are_encoded_for_many_records() {
        let logged = |index| {
            let record = Record::Contact(Box::new(contact(index)));
            LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record }
        };
        let all: Vec<_> = (1..=200).map(logged).collect();
        let (on_disk, recent) = all.split_at(100);
        let (_dir, store) = store_of(on_disk);
        let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
        for newest_first in [false, true] {
            let before = CURSORS_WRITTEN.get();
            let found = read_all(LogTime(0)..LogTime(u64::MAX), 50, newest_first, |wanted| {
                read_page(&store, &recent, wanted, |logged| Some(logged.index))
            });
            assert_eq!(found, (1..=200).collect::<Vec<u64>>());
            let written = CURSORS_WRITTEN.get() - before;
            assert!(written < 50, "{written} cursors for 200 records");
        }
    }

    #[test]
    fn drill_down_includes_contacts_closed_days_later() {
        let start = LogTime(Millis::days(100).0);
        let end = start.plus(Millis::minutes(15));
        let answered = |index: u64, closed_after: u64| {
            let closed = start.plus(Millis::days(closed_after));
            let record = ContactRecord {
                agent: Some(AgentId::new("anna").unwrap()),
                agent_site: Some(SiteId::new("kyiv").unwrap()),
                arrived: start,
                answered: Some(start),
                closed,
                ..contact(index)
            };
            let record = Record::Contact(Box::new(record));
            LoggedRecord { index, ordinal: 0, timestamp: closed, record }
        };
        let all = [answered(1, 0), answered(2, 0), answered(3, 3), answered(4, 5)];
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            // Some records are both on disk and in memory.
            let recent = all[on_disk.saturating_sub(1)..].iter().cloned();
            let recent: Vec<_> = recent.map(Arc::new).collect();
            for (limit, newest_first) in (1..=5).flat_map(|limit| [(limit, false), (limit, true)]) {
                let found = read_all(start..end, limit, newest_first, |wanted| {
                    drill_down_page(&store, &recent, wanted, |logged| Some(logged.index))
                });
                assert_eq!(found, [1, 2, 3, 4], "{on_disk} on disk, {limit} per page");
            }
        }
    }
}
