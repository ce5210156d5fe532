//! The progress of a list's rows, in up to 8 bytes per row and without personal data.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;

use proto::stored::v1::{DialCause, RowResult};

use crate::collections::digest::Digest;
use crate::table::HashMode;

/// The number of rows that are allocated, shared with snapshots, and stored together.
pub(super) const CHUNK_ROWS: usize = 1_024;
const MINUTE_MAX: u32 = (1 << 20) - 1;
/// The number of low bits that hold the cause in a row's attempt details.
const CAUSE_BITS: u32 = 19;
const CAUSE_MASK: u32 = (1 << CAUSE_BITS) - 1;

/// What has happened to one row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RowState {
    /// The latest result.
    pub result: RowResult,
    /// How often the number was dialled.
    pub attempts: u32,
    /// The attempts on the customer's calendar day of the latest result.
    pub(super) attempts_that_day: u32,
    /// Whether a call was abandoned, after which every attempt has its own agent.
    pub was_abandoned: bool,
    /// The time of the latest result, in minutes since the campaign's creation, rounded up.
    pub(super) minute: u32,
}

impl RowState {
    const PENDING: u32 = RowResult::Pending as u32;

    pub(super) fn unpack(bits: u32) -> Self {
        Self {
            result: RowResult::try_from((bits & 15).cast_signed()).unwrap_or_default(),
            attempts: bits >> 4 & 15,
            attempts_that_day: bits >> 8 & 7,
            was_abandoned: bits >> 11 & 1 == 1,
            minute: bits >> 12,
        }
    }

    fn pack(self) -> u32 {
        self.result as u32
            | self.attempts.min(15) << 4
            | self.attempts_that_day.min(7) << 8
            | u32::from(self.was_abandoned) << 11
            | self.minute.min(MINUTE_MAX) << 12
    }
}

/// The states of all rows of a list. Clones share unchanged chunks.
#[derive(Clone)]
pub struct Progress {
    rows: u32,
    /// Chunks without a tried row are absent.
    pub(super) chunks: BTreeMap<u32, Arc<[u32; CHUNK_ROWS]>>,
    /// The details of each row's latest attempt: its cause, and above that the index of its basis of
    /// consent. Chunks of zeros are absent.
    pub(super) details: BTreeMap<u32, Arc<[u32; CHUNK_ROWS]>>,
    /// The number of rows by their low byte, which holds the result and the attempts.
    counts: [u32; 256],
    /// The wrapping sum of the rows' hashes.
    sum: u128,
}

fn row_hash(row: u32, bits: u32) -> u128 {
    match bits {
        RowState::PENDING => 0,
        _ => xxhash_rust::xxh3::xxh3_128(&(u64::from(row) << 32 | u64::from(bits)).to_le_bytes()),
    }
}

fn details_hash(row: u32, bits: u32) -> u128 {
    // The inverted index keeps the input apart from those of `row_hash`.
    match bits {
        0 => 0,
        _ => xxhash_rust::xxh3::xxh3_128(&(u64::from(!row) << 32 | u64::from(bits)).to_le_bytes()),
    }
}

impl Progress {
    pub(super) fn new(rows: u32) -> Self {
        let mut counts = [0; 256];
        counts[RowState::PENDING as usize] = rows;
        Self { rows, chunks: BTreeMap::new(), details: BTreeMap::new(), counts, sum: 0 }
    }

    /// Adds pending rows.
    pub(super) fn extend(&mut self, rows: u32) {
        self.rows += rows;
        self.counts[RowState::PENDING as usize] += rows;
    }

    /// Returns the number of rows in the list.
    pub fn rows(&self) -> u32 {
        self.rows
    }

    /// Returns an index from which all rows are pending.
    pub fn untried_from(&self) -> u32 {
        self.chunks.last_key_value().map_or(0, |(chunk, _)| (chunk + 1) * CHUNK_ROWS as u32)
    }

    /// Returns the state of `row`, or `None` if the list is shorter.
    pub fn get(&self, row: u32) -> Option<RowState> {
        let chunk = self.chunks.get(&(row / CHUNK_ROWS as u32));
        let bits = chunk.map_or(RowState::PENDING, |chunk| chunk[row as usize % CHUNK_ROWS]);
        (row < self.rows).then(|| RowState::unpack(bits))
    }

    /// Changes the state of `row`, if the list has such a row.
    pub(super) fn update(&mut self, row: u32, change: impl FnOnce(&mut RowState)) {
        let Some(mut state) = self.get(row) else { return };
        change(&mut state);
        let chunk = self.chunks.entry(row / CHUNK_ROWS as u32);
        let chunk = chunk.or_insert_with(|| Arc::new([RowState::PENDING; CHUNK_ROWS]));
        let new = state.pack();
        let old = core::mem::replace(&mut Arc::make_mut(chunk)[row as usize % CHUNK_ROWS], new);
        self.counts[old as usize % 256] -= 1;
        self.counts[new as usize % 256] += 1;
        self.sum = self.sum.wrapping_sub(row_hash(row, old)).wrapping_add(row_hash(row, new));
    }

    /// Returns how the latest call to `row` ended, if it was unanswered and its cause is known.
    pub fn cause(&self, row: u32) -> Option<DialCause> {
        let bits = self.details_of(row) & CAUSE_MASK;
        let (sip_status, q850_cause, fault) =
            (bits >> 9, bits >> 2 & 127, (bits & 3).cast_signed());
        (bits != 0).then_some(DialCause { sip_status, q850_cause, fault })
    }

    pub(super) fn set_cause(&mut self, row: u32, cause: Option<DialCause>) {
        let new = cause.map_or(0, |it| it.sip_status << 9 | it.q850_cause << 2 | it.fault() as u32);
        self.set_details(row, self.details_of(row) & !CAUSE_MASK | new);
    }

    /// Returns how often the basis of consent had changed before the latest attempt at `row`.
    pub(super) fn consent_index(&self, row: u32) -> u32 {
        self.details_of(row) >> CAUSE_BITS
    }

    pub(super) fn set_consent_index(&mut self, row: u32, index: u32) {
        self.set_details(row, index << CAUSE_BITS | self.details_of(row) & CAUSE_MASK);
    }

    fn details_of(&self, row: u32) -> u32 {
        let chunk = self.details.get(&(row / CHUNK_ROWS as u32));
        chunk.map_or(0, |chunk| chunk[row as usize % CHUNK_ROWS])
    }

    pub(super) fn set_details(&mut self, row: u32, new: u32) {
        if self.details_of(row) == new {
            return;
        }
        let at = row / CHUNK_ROWS as u32;
        let chunk = self.details.entry(at).or_insert_with(|| Arc::new([0; CHUNK_ROWS]));
        let old = core::mem::replace(&mut Arc::make_mut(chunk)[row as usize % CHUNK_ROWS], new);
        // Backwards, because a reset clears the rows in ascending order.
        if new == 0 && chunk.iter().rev().all(|bits| *bits == 0) {
            self.details.remove(&at);
        }
        self.sum =
            self.sum.wrapping_sub(details_hash(row, old)).wrapping_add(details_hash(row, new));
    }

    /// Counts the rows whose result and number of attempts satisfy `predicate`, in constant time.
    pub fn count(&self, predicate: impl Fn(RowResult, u32) -> bool) -> u32 {
        let groups = (0..).map(RowState::unpack).zip(self.counts);
        groups.filter(|(it, _)| predicate(it.result, it.attempts)).map(|(_, rows)| rows).sum()
    }

    pub(super) fn digest(&self, mode: HashMode, out: &mut Digest) {
        if !matches!(mode, HashMode::Recompute) {
            out.u128(self.sum);
            return;
        }
        let rows =
            self.chunks.iter().flat_map(|(at, it)| (at * CHUNK_ROWS as u32..).zip(it.iter()));
        let details =
            self.details.iter().flat_map(|(at, it)| (at * CHUNK_ROWS as u32..).zip(it.iter()));
        let rows = rows.map(|(row, bits)| row_hash(row, *bits));
        let details = details.map(|(row, bits)| details_hash(row, *bits));
        out.u128(rows.chain(details).fold(0, u128::wrapping_add));
    }
}
