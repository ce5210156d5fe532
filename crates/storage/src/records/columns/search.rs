//! Resumable searches of a period's records, by columns where a segment has them.

use std::ops::{ControlFlow, Range};

use acd::time::LogTime;

use super::amendments::{IdFilter, SegmentAmendments, has_searchable_content};
use super::filter::ColumnFilter;
use super::view::{RecordView, cost};
use crate::error::StorageError;
use crate::records::index::{LOG_POSITION_BYTES, encode_log_position, encode_position};
use crate::records::search::{cursor, parse_cursor};
use crate::records::{LoggedRecord, SegmentSummary};
use crate::yielding::yield_cpu;

/// The [`cost`] after which a scan returns a cursor: about a second of CPU time.
const SCAN_COST_MAX: u64 = 5_000_000;

/// Whether a scan continues.
type Flow = Result<ControlFlow<()>, StorageError>;

/// The period, order and starting point of a search.
#[derive(Clone, Debug)]
pub struct SearchRange {
    /// The period in which the records were written.
    pub time: Range<LogTime>,
    /// The cursor that the previous search returned, or that of [a record](crate::records::cursor_of).
    pub after: Option<String>,
    pub newest_first: bool,
}

impl RecordView<'_> {
    /// Visits the records that may pass `filter`, until `visit` returns `Break` or the scan has
    /// taken about a second. Returns the cursor from which to resume, or `None` at the period's end.
    ///
    /// `visit` must check all conditions itself. Expired records and segments that are known to be
    /// corrupt are skipped.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::BadCursor`], [`StorageError::SegmentDamaged`], [`StorageError::Io`]
    /// or the error of `visit`.
    pub fn search(
        &self,
        filter: &ColumnFilter,
        range: &SearchRange,
        mut visit: impl FnMut(&LoggedRecord) -> Flow,
    ) -> Result<Option<String>, StorageError> {
        let scan = Scan {
            view: self,
            filter,
            range,
            visit: &mut visit,
            position: range.after.as_deref().map(parse_cursor).transpose()?,
            cost_limit: self.spent.get() + SCAN_COST_MAX,
            visited: 0,
            amended: IdFilter::default(),
            unsearched: None,
        };
        scan.run()
    }
}

struct Scan<'s, 'v> {
    view: &'s RecordView<'v>,
    filter: &'s ColumnFilter,
    range: &'s SearchRange,
    visit: &'s mut dyn FnMut(&LoggedRecord) -> Flow,
    /// The position up to which the scan is complete, inclusive.
    position: Option<[u8; LOG_POSITION_BYTES]>,
    /// The view's total cost at which the scan stops.
    cost_limit: u64,
    visited: usize,
    /// The contacts that may match because of a loose amendment.
    amended: IdFilter,
    /// The number of oldest segments that `amended` does not reflect, or `None` before it is used.
    unsearched: Option<usize>,
}

impl Scan<'_, '_> {
    fn run(mut self) -> Result<Option<String>, StorageError> {
        let view = self.view;
        // The records in memory are like a last segment.
        for at in self.in_order(view.segments.len() + 1) {
            let flow = match view.segments.get(at) {
                Some(segment) => self.scan_segment(at, segment)?,
                None => self.visit_all(view.unwritten.len(), |at| &*view.unwritten[at])?,
            };
            if flow.is_break() {
                return Ok(self.position.map(|position| cursor(&position)));
            }
        }
        Ok(None)
    }

    /// Returns the numbers below `count` in the scan's order.
    fn in_order(&self, count: usize) -> impl Iterator<Item = usize> + use<> {
        let newest_first = self.range.newest_first;
        (0..count).map(move |at| if newest_first { count - 1 - at } else { at })
    }

    fn is_ahead(&self, position: [u8; LOG_POSITION_BYTES]) -> bool {
        self.position.is_none_or(|done| {
            if self.range.newest_first { position < done } else { position > done }
        })
    }

    /// Moves the scan to `position`, and breaks if its budget is exhausted.
    fn advance(&mut self, position: [u8; LOG_POSITION_BYTES]) -> ControlFlow<()> {
        self.position = Some(position);
        match self.view.spent.get() < self.cost_limit {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    }

    fn scan_segment(&mut self, at: usize, segment: &SegmentSummary) -> Flow {
        let SegmentSummary { identity, period, .. } = segment;
        let end = match self.range.newest_first {
            true => encode_position(&[period.from.0, identity.from, 0, 0]),
            false => encode_position(&[period.to.0, identity.to, u32::MAX.into(), 0]),
        };
        if !period.overlaps_range(&self.range.time) || !self.is_ahead(end) {
            return Ok(ControlFlow::Continue(()));
        }
        yield_cpu();
        let by_columns = match self.candidates(at) {
            Some(offsets) => self.visit_candidates(segment, &offsets)?,
            None => None,
        };
        let flow = match by_columns {
            Some(flow) => flow,
            None => {
                let placed = self.view.read_segment(segment)?;
                self.visit_all(placed.len(), |at| &placed[at].record)?
            }
        };
        Ok(if flow.is_break() { flow } else { self.advance(end) })
    }

    /// Returns the offsets of the candidates in segment number `at`, or `None` if its columns cannot
    /// be used.
    fn candidates(&mut self, at: usize) -> Option<Vec<u64>> {
        let (view, filter) = (self.view, self.filter);
        let (columns, segment) = (&view.store.columns, &view.segments[at].identity);
        columns.file_of(segment)?;
        if filter.depends_on_amendments() {
            self.collect_amended_ids(at)?;
        }
        let mut rows = columns.read(segment, |file| {
            let bytes = file.byte_count(filter.target.row_group());
            view.spend(cost::COLUMN_FILE + bytes / cost::COLUMN_BYTES_PER_UNIT);
            filter.candidates(file, &self.amended)
        })?;
        rows.retain(|row| {
            self.range.time.contains(&LogTime(row[0])) && self.is_ahead(encode_position(row))
        });
        Some(rows.into_iter().map(|[.., offset]| offset).collect())
    }

    /// Extends `amended` to segment number `at` and everything after it. Notes and dispositions
    /// never precede their contact's record. Returns `None` if too many segments lack columns.
    fn collect_amended_ids(&mut self, at: usize) -> Option<()> {
        let (view, filter) = (self.view, self.filter);
        if self.unsearched.is_none() {
            self.add_amended_ids(&view.unwritten_amendments().0);
            self.unsearched = Some(view.segments.len());
        }
        for number in (at..self.unsearched?).rev() {
            let (columns, segment) = (&view.store.columns, &view.segments[number]);
            let has_content = columns.loose().segments.get(&segment.identity.from).copied();
            if has_content != Some(false) {
                yield_cpu();
                match columns.read(&segment.identity, |file| filter.amended_ids(file)) {
                    Some(ids) => ids.into_iter().for_each(|id| self.amended.insert(id)),
                    None => {
                        let placed = view.read_for_preparation(segment)?;
                        let records = placed.iter().map(|placed| &placed.record);
                        self.add_amended_ids(&SegmentAmendments::of(records));
                    }
                }
            }
            self.unsearched = Some(number);
        }
        Some(())
    }

    fn add_amended_ids(&mut self, amendments: &SegmentAmendments<'_>) {
        let searchable = amendments.loose.iter().filter(|(_, it)| has_searchable_content(it));
        searchable.for_each(|(id, _)| self.amended.insert(*id));
    }

    /// Visits the records at `offsets`. Returns `None` if the segment has been rewritten.
    fn visit_candidates(
        &mut self,
        segment: &SegmentSummary,
        offsets: &[u64],
    ) -> Result<Option<ControlFlow<()>>, StorageError> {
        for at in self.in_order(offsets.len()) {
            let Some(logged) = self.view.read_record(&segment.identity, offsets[at])? else {
                return Ok(None);
            };
            if self.visit_one(&logged)?.is_break() {
                return Ok(Some(ControlFlow::Break(())));
            }
        }
        Ok(Some(ControlFlow::Continue(())))
    }

    /// Visits `count` records, which `record` returns in log order.
    fn visit_all<'r>(&mut self, count: usize, record: impl Fn(usize) -> &'r LoggedRecord) -> Flow {
        for at in self.in_order(count) {
            if self.visit_one(record(at))?.is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
        Ok(ControlFlow::Continue(()))
    }

    fn visit_one(&mut self, logged: &LoggedRecord) -> Flow {
        let position = encode_log_position(logged);
        let is_wanted = self.filter.target.includes(&logged.record)
            && self.range.time.contains(&logged.timestamp)
            && self.is_ahead(position)
            && !self.view.expiry.is_expired(logged);
        if !is_wanted {
            return Ok(ControlFlow::Continue(()));
        }
        self.visited += 1;
        if self.visited.is_multiple_of(256) {
            yield_cpu();
        }
        let flow = (self.visit)(logged)?;
        let budget = self.advance(position);
        Ok(if flow.is_break() { flow } else { budget })
    }
}
