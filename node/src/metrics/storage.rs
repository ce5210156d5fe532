//! Storage metrics.

use std::fmt;
use std::path::Path;

use acd::time::LogTime;

use super::page::Page;
use crate::seams::{Disk as _, RealDisk};
use crate::storage::FileLog;
use crate::storage::records::Period;
use crate::{Node, TokioRuntime};

/// Microseconds per second.
const US_PER_S: f64 = 1e6;

pub(super) fn write(
    page: &mut Page<'_>,
    node: &Node<TokioRuntime>,
    log: &FileLog<TokioRuntime>,
    data: &Path,
) -> fmt::Result {
    page.gauge(
        "quorumcall_log_bytes",
        "Size of the files of Raft's log.",
        Some(log.on_disk_size()),
    )?;
    page.histogram(
        "quorumcall_log_flush_seconds",
        "Duration of writes of Raft's log, from the hand-over to the disk until they \
         were durable; writes that wait together are synced together.",
        &log.flush_times().read(),
        US_PER_S,
    )?;
    let segments = node.records().segments();
    let damaged = segments.iter().filter(|segment| segment.records.is_none()).count();
    let bytes: u64 = segments.iter().filter_map(|segment| segment.bytes).sum();
    page.gauge(
        "quorumcall_records_segments",
        "Segments of records of closed contacts and of administration.",
        Some(segments.len() as u64),
    )?;
    page.gauge(
        "quorumcall_records_damaged_segments",
        "Segments of records that could not be read when the node started.",
        Some(damaged as u64),
    )?;
    let missing = node.records().missing();
    let entries = missing.iter().map(|range| range.end() - range.start() + 1);
    page.gauge(
        "quorumcall_records_missing_ranges",
        "Ranges of the log whose records are missing here; they are fetched from peers.",
        Some(missing.len() as u64),
    )?;
    page.gauge(
        "quorumcall_records_missing_entries",
        "Entries of the log in these ranges.",
        Some(entries.sum::<u64>()),
    )?;
    let time = node.records().missing_period();
    let seconds = |at: LogTime| at.min(node.now()).0 / 1_000;
    page.gauge(
        "quorumcall_records_missing_start_timestamp_seconds",
        "Time of the oldest record that may be missing here, in seconds since 1970; 0: from the \
         beginning, or none is missing.",
        Some(time.map_or(0, |Period { from, .. }| seconds(from))),
    )?;
    page.gauge(
        "quorumcall_records_missing_end_timestamp_seconds",
        "Time of the newest record that may be missing here, in seconds since 1970; 0: none is \
         missing. The latest come first.",
        Some(time.map_or(0, |Period { to, .. }| seconds(to))),
    )?;
    page.gauge("quorumcall_records_bytes", "Size of the records in segments.", Some(bytes))?;
    page.gauge(
        "quorumcall_events_bytes",
        "Size of the files of events, which watches and the timeline read.",
        Some(node.events().bytes()),
    )?;
    let gaps = node.events().gaps(node.now());
    page.gauge(
        "quorumcall_events_missing_ranges",
        "Ranges of the log between others whose events are missing here; they are fetched from peers.",
        Some(gaps.iter().filter(|gap| !gap.is_oldest).count() as u64),
    )?;
    page.gauge(
        "quorumcall_screens_bytes",
        "Size of what is kept of boards for the timeline.",
        Some(node.screens().bytes()),
    )?;
    page.gauge(
        "quorumcall_backup_last_timestamp_seconds",
        "Time of the last backup that this node sent completely, in seconds since 1970; 0: none. \
         The maximum over all nodes is the cluster's last backup.",
        Some(crate::backup::last_backup_ms(&RealDisk::new(data)).unwrap_or(0) / 1_000),
    )?;
    // An inaccessible directory is reported elsewhere.
    let room = RealDisk::new(data).room().ok();
    page.gauge(
        "quorumcall_data_free_bytes",
        "Space that the node may still use on the file system of its data folder.",
        room.map(|room| room.free),
    )?;
    page.gauge(
        "quorumcall_data_size_bytes",
        "Size of the file system of the data folder, without what is reserved for others.",
        room.map(|room| room.size),
    )
}
