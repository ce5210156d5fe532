//! Remembers the periods that have no unserved customers, so that the list need not read them again.
//!
//! A contact that was served or dismissed never returns to the list. Each page therefore records
//! the periods between the entries that it found, and later pages read only those entries and new
//! records. The cache is local to a node, and is saved to its disk.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::board::Board;
use acd::time::LogTime;
use storage::StorageError;
use storage::records::{FlagScope, LoggedRecord, RecordStore, SearchKey, cursor_at, cursor_time};

use super::service_status::unserved_flags;
use crate::api::reads::service::pagination::{Page, PageRequest, read_page};

/// The number of records and periods after which a page ends, however few entries it has.
const READS_PER_PAGE: usize = 5_000;
/// The most periods that are remembered. There is about one per entry of the list.
const PERIODS_MAX: usize = 200_000;
/// The number of newly settled records at which the periods are saved.
const UNSAVED_RECORDS_MAX: usize = 200;

/// Disjoint periods of log time, as the end of each by its start.
#[derive(Default)]
struct PeriodSet(BTreeMap<LogTime, LogTime>);

impl PeriodSet {
    /// Adds `period`, and merges it with the periods that it touches.
    fn insert(&mut self, period: Range<LogTime>) {
        if period.is_empty() {
            return;
        }
        let Range { mut start, mut end } = period;
        let mut is_merged = false;
        while let Some((&from, &to)) = self.0.range(..=end).next_back()
            && to >= start
        {
            self.0.remove(&from);
            (start, end, is_merged) = (start.min(from), end.max(to), true);
        }
        if is_merged || self.0.len() < PERIODS_MAX {
            self.0.insert(start, end);
        }
    }

    /// Returns the first or last part of `time` that no period covers.
    fn next_gap(&self, time: &Range<LogTime>, is_last: bool) -> Option<Range<LogTime>> {
        let Range { mut start, mut end } = time.clone();
        if is_last {
            let last_before = |end: LogTime| self.0.range(..end).next_back();
            end = last_before(end).filter(|(_, to)| **to >= end).map_or(end, |(from, _)| *from);
            start = last_before(end).map_or(start, |(_, to)| start.max(*to));
        } else {
            start = self.0.range(..=start).next_back().map_or(start, |(_, to)| start.max(*to));
            end = self.0.range(start..).next().map_or(end, |(from, _)| end.min(*from));
        }
        (start < end).then_some(start..end)
    }
}

/// The periods in which no record can be on the list of unserved customers.
pub(crate) struct SettledPeriods {
    /// The release that classified the contacts, and the numbering plans under which it compared
    /// their customers.
    definition: String,
    periods: Mutex<PeriodSet>,
    /// The number of records that were settled since the periods were saved.
    unsaved: Mutex<usize>,
}

/// A node's [`SettledPeriods`].
#[derive(Default)]
pub(crate) struct SettledPeriodsCache(Mutex<Option<Arc<SettledPeriods>>>);

impl SettledPeriodsCache {
    /// Returns the periods that are valid for the numbering plans of `board`.
    pub fn for_board(&self, board: &Board, records: &RecordStore) -> Arc<SettledPeriods> {
        let (general, sites) = board.number_plans();
        let plans: Vec<_> = general.into_iter().chain(sites).collect();
        let definition = format!("{} {plans:?}", env!("CARGO_PKG_VERSION"));
        let mut current = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        current.take_if(|it| it.definition != definition);
        let load = || {
            let saved = records.settled_periods(&definition).into_iter();
            let periods = PeriodSet(saved.map(|period| (period.start, period.end)).collect());
            Arc::new(SettledPeriods { definition, periods: periods.into(), unsaved: 0.into() })
        };
        current.get_or_insert_with(load).clone()
    }
}

impl SettledPeriods {
    fn periods(&self) -> MutexGuard<'_, PeriodSet> {
        self.periods.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a page like [`read_page`], but ignores `request.by` and skips the settled periods.
    ///
    /// `is_open` returns whether a record can be listed by any query, now or later. `pick` receives
    /// only those records.
    pub(super) fn read_page<T>(
        &self,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
        request: PageRequest,
        is_open: impl Fn(&LoggedRecord) -> Result<bool, StorageError>,
        mut pick: impl FnMut(&LoggedRecord) -> Result<Option<T>, StorageError>,
    ) -> Result<Page<T>, StorageError> {
        let PageRequest { from, to, limit, after, newest_first, .. } = request;
        let complete = complete_period(records, recent);
        let resumed = after.as_deref().map(cursor_time).transpose()?;
        let mut rest = match (resumed, newest_first) {
            (None, _) => from..to,
            (Some(at), true) => from..to.min(following(at)),
            (Some(at), false) => from.max(at)..to,
        };
        let (mut picked, mut reads) = (Vec::new(), 0);
        loop {
            let Some(gap) = self.periods().next_gap(&rest, newest_first) else {
                return Ok((picked, None));
            };
            if picked.len() >= limit || reads >= READS_PER_PAGE {
                return Ok((
                    picked,
                    Some(cursor_at(if newest_first { gap.end } else { gap.start })),
                ));
            }
            let by = match gap.end == following(gap.start) {
                true => SearchKey::Time,
                false => records.usable_key(SearchKey::AnyFlag(unserved_flags(), FlagScope::All)),
            };
            let (from, to, limit, after) =
                (gap.start, gap.end, limit - picked.len(), after.clone());
            let position = |time| recent.partition_point(|logged| logged.timestamp < time);
            // Another page has the rest of the cursor's millisecond.
            let (mut open, mut failure) = (resumed.into_iter().collect::<Vec<_>>(), None);
            let mut closed = 0;
            let mut visit = |logged: &LoggedRecord| -> Result<Option<T>, StorageError> {
                reads += 1;
                if !is_open(logged)? {
                    closed += 1;
                    return Ok(None);
                }
                open.push(logged.timestamp);
                pick(logged)
            };
            let (found, next) = read_page(
                records,
                &recent[position(from)..position(to)],
                PageRequest { by, from, to, limit, after, newest_first },
                |logged| visit(logged).map_err(|error| failure = Some(error)).ok().flatten(),
            )?;
            if let Some(error) = failure {
                return Err(error);
            }
            reads += 1;
            picked.extend(found);
            let read = match (next.as_deref().map(cursor_time).transpose()?, newest_first) {
                (None, _) => from..to,
                (Some(end), true) => following(end).max(from)..to,
                (Some(end), false) => from..end.min(to),
            };
            self.settle(read.start.max(complete.start)..read.end.min(complete.end), open);
            self.save_if_due(records, closed);
            if next.is_some() {
                return Ok((picked, next));
            }
            rest = if newest_first { rest.start..from } else { to..rest.end };
        }
    }

    /// Counts `settled` further records, and saves the periods once a restart would repeat many reads.
    fn save_if_due(&self, records: &RecordStore, settled: usize) {
        // The lock also keeps concurrent pages from writing the file at once.
        let mut unsaved = self.unsaved.lock().unwrap_or_else(PoisonError::into_inner);
        *unsaved += settled;
        if *unsaved >= UNSAVED_RECORDS_MAX {
            *unsaved = 0;
            let periods: Vec<_> = self.periods().0.iter().map(|(from, to)| *from..*to).collect();
            if let Err(error) = records.save_settled_periods(&self.definition, &periods) {
                tracing::warn!(%error, "failed to save the cache of unserved customers");
            }
        }
    }

    /// Marks `period` as settled, except for the milliseconds in `open`.
    fn settle(&self, period: Range<LogTime>, mut open: Vec<LogTime>) {
        open.retain(|time| period.contains(time));
        open.sort_unstable();
        let (mut periods, mut start) = (self.periods(), period.start);
        for time in open {
            periods.insert(start..time);
            start = following(time);
        }
        periods.insert(start..period.end);
    }
}

fn following(time: LogTime) -> LogTime {
    LogTime(time.0.saturating_add(1))
}

/// Returns a period for which this node has all records, and will receive no more.
fn complete_period(records: &RecordStore, recent: &[Arc<LoggedRecord>]) -> Range<LogTime> {
    let latest = recent.last().map(|logged| logged.timestamp);
    let latest = latest.or_else(|| records.fingerprints().period().map(|period| period.to));
    records.incomplete_until().map_or(LogTime(0), following)..latest.unwrap_or(LogTime(0))
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use acd::Centre;
    use acd::record::{ContactRecord, Outcome, Record};
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::{board_for_country, store_of};

    /// Returns abandoned calls with the log indexes 1 to `count`, two per millisecond.
    fn abandoned_calls(count: u64) -> Vec<LoggedRecord> {
        let logged = |index: u64| {
            let record = ContactRecord { outcome: Outcome::Abandoned, ..contact(index) };
            let (timestamp, record) = (LogTime(1_000 + index / 2), Box::new(record));
            LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) }
        };
        (1..=count).map(logged).collect()
    }

    /// Reads all pages. Returns the log indexes found, ascending, and the number of records read.
    fn list(
        settled: &SettledPeriods,
        (store, recent): (&RecordStore, &[Arc<LoggedRecord>]),
        (limit, newest_first): (usize, bool),
        open: &[u64],
    ) -> (Vec<u64>, usize) {
        let (mut found, mut after, reads) = (Vec::new(), None, Cell::new(0));
        loop {
            let (by, from, to) = (SearchKey::Time, LogTime(0), LogTime(u64::MAX));
            let request = PageRequest { by, from, to, limit, after, newest_first };
            let is_open = |logged: &LoggedRecord| {
                reads.set(reads.get() + 1);
                Ok(open.contains(&logged.index))
            };
            let (page, next) = settled
                .read_page(store, recent, request, is_open, |logged| Ok(Some(logged.index)))
                .unwrap();
            assert!(page.len() <= limit);
            found.extend(page);
            after = next;
            if after.is_none() {
                break;
            }
        }
        if newest_first {
            found.reverse();
        }
        (found, reads.get())
    }

    #[test]
    fn repeated_list_reads_only_its_entries_and_new_records() {
        let (all, board) = (abandoned_calls(600), Centre::new().board());
        let open = [1, 2, 3, 77, 300, 301, 450, 599];
        for on_disk in [0, 301, 500] {
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            for paging in [(1, true), (1, false), (3, true), (3, false), (100, true), (100, false)]
            {
                let (_dir, store) = store_of(&all[..on_disk]);
                let (earlier, later) = ((&store, &recent[..500 - on_disk]), (&store, &recent[..]));
                let settled = SettledPeriodsCache::default().for_board(&board, &store);
                assert_eq!(list(&settled, earlier, paging, &open).0, open[..7], "{paging:?}");
                assert_eq!(list(&settled, later, paging, &open).0, open, "{paging:?}");
                // This also settles the milliseconds in which earlier pages ended.
                assert_eq!(list(&settled, later, (100, true), &open).0, open, "{paging:?}");
                let (found, reads) = list(&settled, later, paging, &open[1..]);
                assert_eq!(found, open[1..], "{on_disk} on disk, {paging:?}");
                assert!(reads < 40, "{reads} records read, {on_disk} on disk, {paging:?}");
            }
        }
    }

    #[test]
    fn cache_survives_a_restart_but_not_a_new_numbering_plan() {
        let ((_dir, store), open) = (store_of(&abandoned_calls(600)), [3, 300]);
        let reads = |cache: &SettledPeriodsCache, board: &Board| {
            let (found, reads) =
                list(&cache.for_board(board, &store), (&store, &[]), (100, true), &open);
            assert_eq!(found, open);
            reads
        };
        let (board, restarted) = (Centre::new().board(), SettledPeriodsCache::default());
        assert_eq!(reads(&SettledPeriodsCache::default(), &board), 600);
        assert!(reads(&restarted, &board) < 10);
        assert_eq!(reads(&restarted, &board_for_country("380")), 600);
    }
}
