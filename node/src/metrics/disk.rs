//! Storage metrics.

use std::fmt;
use std::path::Path;

use acd::time::LogTime;
use monitoring::MetricsWriter;
use storage::FileLog;
use storage::records::Period;

use super::histogram::write_histogram;
use crate::backup::LAST_EXPORT;
use crate::environment::{Disk as _, RealDisk};
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// Microseconds per second.
const US_PER_S: f64 = 1e6;

pub(super) fn write(
    page: &mut MetricsWriter<'_>,
    node: &Node<TokioRuntime>,
    log: &FileLog<TokioRuntime>,
    data: &Path,
) -> fmt::Result {
    page.write_gauge(
        "quorumcall_log_bytes",
        "Size of the Raft log files, in bytes.",
        Some(log.on_disk_size()),
    )?;
    write_histogram(
        page,
        "quorumcall_log_flush_seconds",
        "Duration of Raft log writes, from submission to the disk until durable; concurrent \
         writes share one sync.",
        &log.flush_times().read(),
        US_PER_S,
    )?;
    let segments = node.records().segments();
    let damaged = segments.iter().filter(|segment| segment.records.is_none()).count();
    let bytes: u64 = segments.iter().filter_map(|segment| segment.bytes).sum();
    page.write_gauge(
        "quorumcall_records_segments",
        "Number of record segments (closed contacts and administrative actions).",
        Some(segments.len() as u64),
    )?;
    page.write_gauge(
        "quorumcall_records_damaged_segments",
        "Number of record segments that were unreadable at node startup.",
        Some(damaged as u64),
    )?;
    page.write_gauge(
        "quorumcall_records_segments_without_columns",
        "Number of record segments that have no column file yet, and are slow to search.",
        Some(node.records().segments_without_columns() as u64),
    )?;
    page.write_gauge(
        "quorumcall_records_unindexed_segments",
        "Number of record segments that this node has yet to index or reindex, newest first.",
        Some(node.records().unindexed_count() as u64),
    )?;
    let missing = node.records().missing();
    let entries = missing.iter().map(|range| range.end() - range.start() + 1);
    page.write_gauge(
        "quorumcall_records_missing_ranges",
        "Number of log ranges whose records are missing on this node; they are fetched from peers.",
        Some(missing.len() as u64),
    )?;
    page.write_gauge(
        "quorumcall_records_missing_entries",
        "Number of log entries whose records are missing on this node.",
        Some(entries.sum::<u64>()),
    )?;
    let time = node.records().missing_period();
    let seconds = |at: LogTime| at.min(node.now()).0 / 1_000;
    page.write_gauge(
        "quorumcall_records_missing_start_timestamp_seconds",
        "Unix time of the oldest record that may be missing on this node; 0 if the gap starts at \
         the beginning or nothing is missing.",
        Some(time.map_or(0, |Period { from, .. }| seconds(from))),
    )?;
    page.write_gauge(
        "quorumcall_records_missing_end_timestamp_seconds",
        "Unix time of the newest record that may be missing on this node; 0 if nothing is \
         missing. The newest records are fetched first.",
        Some(time.map_or(0, |Period { to, .. }| seconds(to))),
    )?;
    page.write_gauge(
        "quorumcall_daily_totals_pending",
        "Number of daily totals that this node has yet to compute; reports read those days' records. \
         Absent until the node has checked them, and before feature level 6.",
        node.records().totals().pending().map(|count| count as u64),
    )?;
    page.write_gauge(
        "quorumcall_records_bytes",
        "Size of the records in segments, in bytes.",
        Some(bytes),
    )?;
    page.write_gauge(
        "quorumcall_events_bytes",
        "Size of the event files that serve watches and the timeline, in bytes.",
        Some(node.events().bytes()),
    )?;
    let gaps = node.events().gaps(node.now());
    page.write_gauge(
        "quorumcall_events_missing_ranges",
        "Number of gaps in this node's stored events; they are filled from peers.",
        Some(gaps.iter().filter(|gap| !gap.is_oldest).count() as u64),
    )?;
    page.write_gauge(
        "quorumcall_screens_bytes",
        "Size of the dashboard snapshots stored for the timeline, in bytes.",
        Some(node.dashboard_snapshots().bytes()),
    )?;
    let assets = node.assets().store();
    let (count, bytes) = assets.usage();
    page.write_gauge(
        "quorumcall_assets",
        "Number of assets (prompts, lists and contacts' files) on this node, including unreferenced ones.",
        Some(count as u64),
    )?;
    page.write_gauge(
        "quorumcall_assets_bytes",
        "Size of the assets on this node, in bytes.",
        Some(bytes),
    )?;
    let referenced = node.state().view().centre().assets();
    page.write_gauge(
        "quorumcall_assets_missing",
        "Number of assets that the state names but this node lacks; they are fetched from peers.",
        Some(assets.missing(&referenced).len() as u64),
    )?;
    page.write_gauge(
        "quorumcall_contact_files_missing",
        "Number of contacts' files that this node lacks; they are fetched from peers.",
        node.own_vitals().files.missing(node.records()).map(|count| count as u64),
    )?;
    super::backups::write(page, node, data)?;
    page.write_gauge(
        "quorumcall_export_last_timestamp_seconds",
        "Unix time of the last successful `report export` that this node recorded; 0 if none.",
        Some(LAST_EXPORT.load(&RealDisk::new(data)).unwrap_or(0) / 1_000),
    )?;
    // An inaccessible directory is reported elsewhere.
    let room = RealDisk::new(data).space().ok();
    page.write_gauge(
        "quorumcall_data_free_bytes",
        "Space available to the node on the file system of its data directory, in bytes.",
        room.map(|room| room.free),
    )?;
    page.write_gauge(
        "quorumcall_data_size_bytes",
        "Size of the data directory's file system, excluding reserved space, in bytes.",
        room.map(|room| room.size),
    )
}
