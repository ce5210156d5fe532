//! Stores dashboard snapshots (screens): one every 10 s for a day, and one a minute for a month.
//!
//! ```text
//! screen ──▶ current minute ──compressed──▶ current hour ──▶ one file per hour
//! ```
//!
//! The screens within a minute are nearly identical, so they are compressed together, to about 3 KB
//! for twenty queues or 120 MB a month. The current hour's file is rewritten every minute, and
//! downsampled after a day. Showing a point in time reads one file and decompresses one minute.
//!
//! Peers hold the same screens, so a corrupt file is simply deleted, a minute lost in a crash is
//! backfilled, and nothing waits for the disk. All methods block and must run on a blocking thread.

mod compression;
mod file;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::time::LogTime;
use bytes::Bytes;
use proto::stored::v1;

use self::compression::{compress, decompress, decompress_first};
use self::file::{HourInfo, Minutes, name, open_hour, read_hour, write_hour};
use super::framed::{path, remove_temporary};
use crate::disk::Disk;
use crate::error::StorageError;

/// The subdirectory of the data directory that holds dashboard snapshots.
pub const DASHBOARD_SNAPSHOT_DIR: &str = "screens";

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
/// The narrowest interval that always contains the first snapshot of a minute.
const WIDE_INTERVAL_MS: u64 = MINUTE_MS + 10_000;
/// The interval between snapshots from which at least one has been missed.
const GAP_MS: u64 = 15_000;
/// The longest gap that [`ScreenStore::incomplete_hours`] can overlook.
const SHORT_GAP_MS: u64 = 4 * MINUTE_MS;
/// Age in hours after which dashboard snapshots are downsampled to one a minute.
const FULL_RESOLUTION_HOURS: u64 = 24;
/// Age in hours after which dashboard snapshots are deleted (31 days).
pub const RETENTION_HOURS: u64 = 31 * 24;
/// Total size of the dashboard snapshot files, in bytes, above which the oldest are deleted. About
/// eight times what twenty queues need.
const BYTES_MAX: u64 = 1 << 30;

/// A dashboard snapshot at one point in time.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredDashboardSnapshot {
    pub at: LogTime,
    /// The snapshot as an encoded API message.
    pub encoded: Bytes,
}

pub struct ScreenStore {
    disk: Arc<dyn Disk>,
    inner: Mutex<Inner>,
    /// When snapshots resumed after a start or a gap, until that is reported; otherwise 0.
    resumed_ms: AtomicU64,
}

#[derive(Default)]
struct Inner {
    /// Metadata of the hourly dashboard snapshot files, keyed by the start of the hour.
    hours: BTreeMap<u64, HourInfo>,
    /// The start of the current hour, and the dashboard snapshots in that hour's file.
    current_hour: Option<(u64, Minutes)>,
    /// The dashboard snapshots of the current minute.
    minute: Vec<StoredDashboardSnapshot>,
}

impl ScreenStore {
    /// Opens the dashboard snapshot store of a data directory. Unusable files are logged and
    /// skipped, because missing snapshots must not prevent startup.
    pub fn open(disk: Arc<dyn Disk>) -> Self {
        let hours = remove_temporary(&*disk, DASHBOARD_SNAPSHOT_DIR)
            .and_then(|()| {
                disk.list(DASHBOARD_SNAPSHOT_DIR)
                    .map_err(StorageError::io("list", DASHBOARD_SNAPSHOT_DIR))
            })
            .map(|names| names.iter().filter_map(|name| open_hour(&*disk, name)).collect());
        let hours = hours.unwrap_or_else(|error| {
            tracing::error!(%error, "stored dashboard snapshots are unusable");
            BTreeMap::new()
        });
        Self {
            disk,
            inner: Mutex::new(Inner { hours, ..Inner::default() }),
            resumed_ms: AtomicU64::new(0),
        }
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // Poisoning is harmless: an incomplete minute is backfilled.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a dashboard snapshot. The previous minute's snapshots are written when a new minute
    /// begins.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`, in which case the data is written with the next minute.
    pub fn add_snapshot(&self, snapshot: StoredDashboardSnapshot) -> Result<(), StorageError> {
        let mut inner = self.inner();
        let at = snapshot.at.0;
        let last = inner.minute.last().map(|last| last.at.0);
        // Log time is frozen on a partitioned node, and never goes backwards.
        if last.is_some_and(|last| at <= last) {
            return Ok(());
        }
        if last.is_none_or(|last| at - last >= GAP_MS) {
            self.resumed_ms.store(at, Ordering::Relaxed);
        }
        let written = match last.map(|last| last / MINUTE_MS * MINUTE_MS) {
            Some(minute) if at - minute >= MINUTE_MS => self.write_minute(&mut inner, minute),
            _ => Ok(()),
        };
        inner.minute.push(snapshot);
        written
    }

    /// Compresses the dashboard snapshots of a completed minute and rewrites its hour's file.
    fn write_minute(&self, inner: &mut Inner, minute: u64) -> Result<(), StorageError> {
        let packed = compress(minute, &std::mem::take(&mut inner.minute));
        let hour = minute / HOUR_MS * HOUR_MS;
        if inner.current_hour.as_ref().is_none_or(|(running, _)| *running != hour) {
            // After a restart, continue the hour's existing file.
            let existing =
                inner.hours.contains_key(&hour).then(|| self.read(inner, hour)).flatten();
            inner.current_hour = Some((hour, existing.unwrap_or_default()));
        }
        let Some((_, minutes)) = &mut inner.current_hour else { return Ok(()) };
        let merged = minutes.get(&minute).and_then(|backfilled| fill_gaps(&packed, backfilled));
        minutes.insert(minute, merged.unwrap_or(packed));
        let written = write_hour(&*self.disk, hour, minutes, false)?;
        inner.hours.insert(hour, written);
        Ok(())
    }

    /// Reads the file of one hour's dashboard snapshots, deleting it if it is corrupt.
    fn read(&self, inner: &mut Inner, hour: u64) -> Option<Minutes> {
        match read_hour(&*self.disk, hour) {
            Ok(minutes) => Some(minutes),
            Err(error @ StorageError::SegmentDamaged { .. }) => {
                tracing::error!(%error, "deleting one hour of damaged dashboard snapshots; they will be fetched from \
                     a peer");
                self.remove(inner, hour);
                None
            }
            Err(error) => {
                tracing::warn!(%error, "failed to read one hour of dashboard snapshots");
                None
            }
        }
    }

    fn remove(&self, inner: &mut Inner, hour: u64) {
        inner.hours.remove(&hour);
        inner.current_hour.take_if(|(running, _)| *running == hour);
        let name = path(DASHBOARD_SNAPSHOT_DIR, &name(hour));
        if let Err(error) = self.disk.remove(&name) {
            tracing::warn!(%error, file = name, "failed to delete dashboard snapshot file");
        }
    }

    /// Returns an hour's dashboard snapshots by minute, if there are any.
    fn snapshots_in_hour(&self, hour: u64) -> Option<Minutes> {
        let mut inner = self.inner();
        if let Some((running, minutes)) = &inner.current_hour
            && *running == hour
        {
            return Some(minutes.clone());
        }
        inner.hours.contains_key(&hour).then(|| self.read(&mut inner, hour)).flatten()
    }

    // -- Queries ----------------------------------------------------------------------------------

    /// Returns the last dashboard snapshot at or before `at`, unless it is more than an hour older.
    pub fn at(&self, at: LogTime) -> Option<StoredDashboardSnapshot> {
        let not_later = |screen: &StoredDashboardSnapshot| screen.at <= at;
        let running = self.inner().minute.iter().rfind(|screen| not_later(screen)).cloned();
        let hour = at.0 / HOUR_MS * HOUR_MS;
        let found = running.or_else(|| {
            [Some(hour), hour.checked_sub(HOUR_MS)].into_iter().flatten().find_map(|hour| {
                let minutes = self.snapshots_in_hour(hour)?;
                let mut before = minutes.range(..=at.0).rev();
                before.find_map(|(_, minute)| decompress(minute).into_iter().rfind(not_later))
            })
        });
        found.filter(|screen| at.0 - screen.at.0 <= HOUR_MS)
    }

    /// Divides `period` into `count` equal intervals and returns one dashboard snapshot for each,
    /// oldest first. Empty intervals are omitted.
    pub fn sample(&self, period: Range<LogTime>, count: u64) -> Vec<StoredDashboardSnapshot> {
        let (from, to) = (period.start.0, period.end.0);
        let width = to.saturating_sub(from).div_ceil(count.max(1)).max(1);
        let mut sampled: BTreeMap<u64, StoredDashboardSnapshot> = BTreeMap::new();
        let mut take = |screens: Vec<StoredDashboardSnapshot>| {
            for screen in screens.into_iter().filter(|screen| period.contains(&screen.at)) {
                sampled.entry((screen.at.0 - from) / width).or_insert(screen);
            }
        };
        let hours: Vec<_> = {
            let inner = self.inner();
            let first = from / HOUR_MS * HOUR_MS;
            inner.hours.range(first..to.max(first)).map(|(hour, _)| *hour).collect()
        };
        let part = |at: u64| at.saturating_sub(from) / width;
        let mut taken = None;
        for hour in hours {
            // For intervals of an hour or more, one minute of one file is enough.
            if width >= HOUR_MS && taken == Some(part(hour)) {
                continue;
            }
            for (minute, packed) in self.snapshots_in_hour(hour).unwrap_or_default() {
                let is_new = taken != Some(part(minute)) || width < MINUTE_MS;
                if is_new && minute + MINUTE_MS > from && minute < to {
                    taken = Some(part(minute));
                    // In a wide interval, the first snapshot of a minute is all that is needed.
                    match width >= WIDE_INTERVAL_MS && minute >= from {
                        true => take(decompress_first(&packed).into_iter().collect()),
                        false => take(decompress(&packed)),
                    }
                }
            }
        }
        take(self.inner().minute.clone());
        sampled.into_values().collect()
    }

    /// Returns the total size of the dashboard snapshot files, in bytes.
    pub fn bytes(&self) -> u64 {
        self.inner().hours.values().map(|hour| hour.bytes).sum()
    }

    // -- Retention --------------------------------------------------------------------------------

    /// Downsamples or deletes one old hour of dashboard snapshots. Returns whether more work may
    /// remain.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`. The caller should retry later.
    pub fn expire(&self, now: LogTime) -> Result<bool, StorageError> {
        let mut inner = self.inner();
        let running = now.0 / HOUR_MS * HOUR_MS;
        let bytes: u64 = inner.hours.values().map(|hour| hour.bytes).sum();
        if let Some(oldest) = inner.hours.keys().next().copied()
            && (oldest + RETENTION_HOURS * HOUR_MS < running || bytes > BYTES_MAX)
        {
            self.remove(&mut inner, oldest);
            return Ok(true);
        }
        let is_due = |(hour, info): &(&u64, &HourInfo)| {
            !info.is_downsampled && **hour + FULL_RESOLUTION_HOURS * HOUR_MS < running
        };
        let Some(hour) = inner.hours.iter().find(is_due).map(|(hour, _)| *hour) else {
            return Ok(false);
        };
        let Some(minutes) = self.read(&mut inner, hour) else {
            // The file was deleted as corrupt, or the read failed.
            return Ok(!inner.hours.contains_key(&hour));
        };
        let thin = |(minute, packed): (u64, v1::ScreenMinute)| {
            let first: Vec<_> = decompress(&packed).into_iter().take(1).collect();
            (!first.is_empty()).then(|| (minute, compress(minute, &first)))
        };
        let thinned: BTreeMap<_, _> = minutes.into_iter().filter_map(thin).collect();
        let written = write_hour(&*self.disk, hour, &thinned, true)?;
        // The hour may still be cached as current if no screen has been added since.
        inner.current_hour.take_if(|(running, _)| *running == hour);
        inner.hours.insert(hour, written);
        Ok(true)
    }

    // -- Backfill ---------------------------------------------------------------------------------

    /// Returns the hours in which some minutes lack dashboard snapshots, newest first, each with
    /// the number of minutes present.
    pub fn incomplete_hours(&self, now: LogTime) -> Vec<(u64, u32)> {
        let inner = self.inner();
        let running = now.0 / HOUR_MS;
        let oldest = running.saturating_sub(RETENTION_HOURS);
        // Hours deleted because of the size limit do not count as missing.
        let bytes: u64 = inner.hours.values().map(|hour| hour.bytes).sum();
        let first = inner.hours.keys().next().filter(|_| bytes > BYTES_MAX / 10 * 9);
        let first = first.map_or(oldest, |first| oldest.max(first / HOUR_MS));
        let hours = (first..=running).rev();
        let incomplete = |hour: u64| {
            // The current and previous minutes may not have been written yet.
            let all = (now.0 - hour * HOUR_MS).min(HOUR_MS) / MINUTE_MS;
            let existing = inner.hours.get(&(hour * HOUR_MS)).map_or(0, |hour| hour.minutes);
            (u64::from(existing) + 2 < all).then_some((hour * HOUR_MS, existing))
        };
        hours.filter_map(incomplete).collect()
    }

    /// Returns, once, the hours of a gap that has just ended. Counting minutes would miss a gap as
    /// short as a restart. Does not block.
    pub fn take_interrupted_hours(&self) -> Vec<u64> {
        let end = self.resumed_ms.swap(0, Ordering::Relaxed);
        let hours = end.saturating_sub(SHORT_GAP_MS) / HOUR_MS..end.div_ceil(HOUR_MS);
        hours.rev().map(|hour| hour * HOUR_MS).collect()
    }

    /// Filters `hours` to those with dashboard snapshots on this node.
    pub fn filter_stored_hours(&self, mut hours: Vec<u64>) -> Vec<u64> {
        let inner = self.inner();
        let running = inner.current_hour.as_ref().map(|(hour, _)| *hour);
        let unwritten = inner.minute.first().map(|first| first.at.0 / HOUR_MS * HOUR_MS);
        hours.retain(|hour| {
            [running, unwritten].contains(&Some(*hour)) || inner.hours.contains_key(hour)
        });
        hours
    }

    /// Returns an hour's snapshots for a peer, including those that have not been written yet.
    pub fn minutes(&self, hour: u64) -> Vec<v1::ScreenMinute> {
        let unwritten = self.inner().minute.clone();
        let first = unwritten.first().filter(|first| first.at.0 / HOUR_MS * HOUR_MS == hour);
        let latest = first.map(|first| compress(first.at.0 / MINUTE_MS * MINUTE_MS, &unwritten));
        self.snapshots_in_hour(hour).unwrap_or_default().into_values().chain(latest).collect()
    }

    /// Adds a peer's dashboard snapshots for the times that are missing here, and returns the
    /// number of minutes added or completed.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn backfill(&self, from_peer: Vec<v1::ScreenMinute>) -> Result<usize, StorageError> {
        let mut by_hour: BTreeMap<u64, Vec<v1::ScreenMinute>> = BTreeMap::new();
        for minute in from_peer {
            // Skip minutes that cannot be decompressed, as they could not be shown.
            if minute.minute_ms.is_multiple_of(MINUTE_MS) && !decompress(&minute).is_empty() {
                by_hour.entry(minute.minute_ms / HOUR_MS * HOUR_MS).or_default().push(minute);
            }
        }
        let mut filled = 0;
        for (hour, new) in by_hour {
            let mut inner = self.inner();
            let info = inner.hours.get(&hour).copied();
            let running = inner.current_hour.take_if(|(running, _)| *running == hour);
            let is_running = running.is_some();
            let existing = running.map(|(_, minutes)| minutes);
            let mut minutes = match existing {
                Some(minutes) => minutes,
                None if info.is_some() => self.read(&mut inner, hour).unwrap_or_default(),
                None => Minutes::new(),
            };
            let before = filled;
            for minute in new {
                let completed = match minutes.get(&minute.minute_ms) {
                    None => Some(minute),
                    Some(_) if info.is_some_and(|info| info.is_downsampled) => None,
                    Some(own) => fill_gaps(own, &minute),
                };
                if let Some(minute) = completed {
                    minutes.insert(minute.minute_ms, minute);
                    filled += 1;
                }
            }
            if filled == before {
                if is_running {
                    inner.current_hour = Some((hour, minutes));
                }
                continue;
            }
            // Mark the hour as not downsampled, since the peer may have several screens a minute.
            let written = write_hour(&*self.disk, hour, &minutes, false);
            if is_running {
                inner.current_hour = Some((hour, minutes));
            }
            inner.hours.insert(hour, written?);
        }
        Ok(filled)
    }
}

/// Returns `own` with the snapshots of `other` that fall into its gaps, or `None` if none does.
fn fill_gaps(own: &v1::ScreenMinute, other: &v1::ScreenMinute) -> Option<v1::ScreenMinute> {
    /// The regular interval: nodes take their snapshots at different moments within it.
    const SPACING_MS: u64 = 10_000;
    let (mut snapshots, mut missing) = (decompress(own), decompress(other));
    missing.retain(|new| snapshots.iter().all(|kept| kept.at.0.abs_diff(new.at.0) >= SPACING_MS));
    (!missing.is_empty()).then(|| {
        snapshots.extend(missing);
        snapshots.sort_by_key(|snapshot| snapshot.at);
        compress(own.minute_ms, &snapshots)
    })
}
