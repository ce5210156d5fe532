//! Append times, which the checks use as the earliest time at which an entry was visible.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use node::raft::{Entry, LogId, Payload};

use crate::sim::{Host, lock};

/// Shared record of the appends to all logs, with their times.
#[derive(Clone, Default)]
pub struct Appends(Arc<Mutex<AppendRecords>>);

#[derive(Default)]
struct AppendRecords {
    /// Virtual time at which each entry first appeared in any log.
    first: BTreeMap<LogId, Duration>,
    /// Index of the last entry appended to each host's log. A crash may have truncated the log
    /// since.
    last_indexes: BTreeMap<Host, u64>,
    /// For each membership entry, the last index of every host's log when that entry was first
    /// appended anywhere.
    at_membership: BTreeMap<LogId, BTreeMap<Host, u64>>,
}

impl Appends {
    pub(super) fn record(&self, host: Host, entries: &[Entry], now: Duration) {
        let mut records = lock(&self.0);
        let AppendRecords { first, last_indexes, at_membership } = &mut *records;
        for entry in entries {
            first.entry(entry.log_id).or_insert(now);
            if let Payload::Membership(_) = entry.payload {
                at_membership.entry(entry.log_id).or_insert_with(|| last_indexes.clone());
            }
        }
        if let Some(last) = entries.last() {
            last_indexes.insert(host, last.log_id.index);
        }
    }

    /// Records that a snapshot has replaced the entries of `host`'s log up to `last_index`.
    pub(super) fn record_purge(&self, host: Host, last_index: u64) {
        let mut records = lock(&self.0);
        let reached = records.last_indexes.entry(host).or_default();
        *reached = last_index.max(*reached);
    }

    /// Returns the time at which an entry was first appended, or `None` if no recorded log has it.
    pub fn first_appended(&self, entry: LogId) -> Option<Duration> {
        lock(&self.0).first.get(&entry).copied()
    }

    /// Returns the last index of each log at the time when `membership` first appeared in any log.
    pub fn last_indexes_at(&self, membership: LogId) -> BTreeMap<Host, u64> {
        lock(&self.0).at_membership.get(&membership).cloned().unwrap_or_default()
    }
}
