//! Operator-configurable node limits and the reasoning behind their defaults. Contact centre limits
//! are in [`acd::limits`].

use acd::limits::{COMMANDS_PER_ENTRY_MAX, SNAPSHOT_ITEM_BYTES_MAX};

const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;

/// The allowed range and default of a setting.
pub(super) struct SettingRange {
    pub key: &'static str,
    pub min: u64,
    pub max: u64,
    pub default: u64,
}

/// The range and default of the maximum number of commands waiting to be batched. The default is
/// twice the 16,384 commands that are in flight at 175,000 commands per second between sites 80 ms
/// apart.
pub(super) const INBOUND_COMMANDS: SettingRange =
    SettingRange { key: "inbound_commands", min: 64, max: 1_000_000, default: 32_768 };

/// The range and default of the maximum total size of commands waiting to be batched. A command
/// takes 200 to 400 bytes, or at most 4 KiB with all attributes. The default holds 32,768 commands
/// of 2 KiB.
pub(super) const INBOUND_BYTES: SettingRange =
    SettingRange { key: "inbound_bytes", min: MIB, max: 4_096 * MIB, default: 64 * MIB };

/// The range and default of the maximum number of commands per log entry.
///
/// Entries exceed 256 commands only when more are waiting than the in-flight entries can hold. At
/// 400,000 commands per second, applying 1,024 delays other commands by 2.5 ms.
pub(super) const BATCH_COMMANDS: SettingRange = SettingRange {
    key: "batch_commands",
    min: 1,
    max: COMMANDS_PER_ENTRY_MAX as u64,
    default: 1_024,
};

/// The range and default of the maximum size of a log entry, in bytes. The default holds 1,024
/// commands of 256 bytes and is a quarter of a peer message. The largest single command, a
/// calendar, must fit.
pub(super) const BATCH_BYTES: SettingRange = SettingRange {
    key: "batch_bytes",
    min: SNAPSHOT_ITEM_BYTES_MAX as u64,
    max: MIB,
    default: 256 * KIB,
};

/// The range and default of the maximum number of log entries proposed but not yet applied.
///
/// With an 80 ms round trip, 32 entries allow 400 batches per second: 400,000 commands in full
/// batches, with a 2.5 ms wait per batch. They take at most 8 MiB.
pub(super) const BATCHES_IN_FLIGHT: SettingRange =
    SettingRange { key: "batches_in_flight", min: 1, max: 1_024, default: 32 };

/// The range and default of the number of events kept in memory for reconnecting watches.
///
/// A command produces one or two events of about 200 bytes, so 131,072 events take 26 MB and cover
/// 6 s at 10,000 contact commands per second, or minutes on a normal day.
pub(super) const WATCH_EVENTS: SettingRange =
    SettingRange { key: "watch_events", min: 1_024, max: 16_777_216, default: 131_072 };

/// The range and default of the number of log bytes written between snapshots.
///
/// At startup a node replays the log after the last snapshot. 64 MiB is 350,000 commands averaging
/// 190 bytes (a contact needs two, of 330 and 50 bytes), which take 0.7 s at 500,000 per second.
/// Restoring 100,000 contacts takes up to 0.5 s. Together this meets the 2 s restart target, at the
/// cost of a 43 MB snapshot per 64 MiB of log.
pub(super) const SNAPSHOT_AFTER_BYTES: SettingRange = SettingRange {
    key: "snapshot_after_bytes",
    min: 64 * KIB,
    max: 4_096 * MIB,
    default: 64 * MIB,
};

/// The range and default of the number of log entries that compaction retains before the latest
/// snapshot, for briefly disconnected followers. The default covers 8 s at 1,000 batches per
/// second, and takes 2 GiB if all entries have the maximum size.
pub(super) const KEPT_ENTRIES: SettingRange =
    SettingRange { key: "kept_entries", min: 0, max: 1_000_000, default: 8_192 };

/// The range and default of the number of hours for which events are kept on disk. The default lets
/// a consumer be offline for a long weekend.
pub(super) const EVENT_HOURS: SettingRange =
    SettingRange { key: "keep_hours", min: 1, max: 8_760, default: 72 };

/// The range and default of the maximum size of the events on disk. A contact produces about 10
/// events totalling 2 KB, so 4 GiB holds two million contacts.
pub(super) const EVENT_BYTES: SettingRange =
    SettingRange { key: "keep_bytes", min: 0, max: 1 << 40, default: 4_096 * MIB };

/// Limits on in-memory queues and caches. A node rejects excess load rather than growing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of commands waiting to be batched. Default: 32,768.
    pub inbound_commands: usize,
    /// Maximum total size of waiting commands, in bytes. Default: 64 MiB.
    pub inbound_bytes: usize,
    /// Maximum number of commands per log entry. Default: 1,024.
    pub batch_commands: usize,
    /// Maximum size of a log entry, in bytes. A single command always fits. Default: 256 KiB.
    pub batch_bytes: usize,
    /// Maximum number of log entries proposed but not yet applied. Default: 32.
    pub batches_in_flight: usize,
    /// Number of events kept for reconnecting watches. Default: 131,072.
    pub watch_events: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            inbound_commands: INBOUND_COMMANDS.default as usize,
            inbound_bytes: INBOUND_BYTES.default as usize,
            batch_commands: BATCH_COMMANDS.default as usize,
            batch_bytes: BATCH_BYTES.default as usize,
            batches_in_flight: BATCHES_IN_FLIGHT.default as usize,
            watch_events: WATCH_EVENTS.default as usize,
        }
    }
}

/// Snapshot and compaction settings of the Raft log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogSettings {
    /// Number of log bytes written between snapshots. Default: 64 MiB.
    pub snapshot_after_bytes: u64,
    /// Number of log entries that compaction retains before the latest snapshot. Default: 8,192.
    pub kept_entries: u64,
}

impl Default for LogSettings {
    fn default() -> Self {
        Self {
            snapshot_after_bytes: SNAPSHOT_AFTER_BYTES.default,
            kept_entries: KEPT_ENTRIES.default,
        }
    }
}

/// Retention of on-disk events, which watches and the timeline read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventSettings {
    /// Maximum age of events, in hours. Default: 72.
    pub keep_hours: u64,
    /// Total size in bytes above which the oldest events are deleted. 0 disables on-disk events.
    /// Default: 4 GiB.
    pub keep_bytes: u64,
}

impl Default for EventSettings {
    fn default() -> Self {
        Self { keep_hours: EVENT_HOURS.default, keep_bytes: EVENT_BYTES.default }
    }
}
