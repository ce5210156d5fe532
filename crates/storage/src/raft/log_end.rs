//! Reads the log time and membership that a node starts with from the tail of its log.

use std::collections::BTreeMap;
use std::io;

use acd::time::LogTime;
use openraft::storage::{RaftLogReader, RaftLogStorage};
use openraft_rt::AsyncRuntime;

use super::stored::timestamp;
use super::{Member, NodeId, Payload, Types};

/// Number of entries read at a time when scanning the Raft log backwards. A batch is at most 16 MiB
/// if every entry has the maximum size.
const SCAN_BATCH_ENTRIES: u64 = 64;

#[derive(Default)]
pub struct LogEnd {
    /// The timestamp of the last timestamped log entry, or 0 if there is none.
    pub timestamp: LogTime,
    /// The last membership, committed or not, if any.
    pub members: Option<BTreeMap<NodeId, Member>>,
}

/// Reads the log backwards until it finds both a timestamp and a membership. Membership entries are
/// rare, so this usually reads the whole log, which is in memory once opened.
pub async fn scan_log_backwards<RT: AsyncRuntime, L: RaftLogStorage<Types<RT>>>(
    log: &mut L,
) -> io::Result<LogEnd> {
    let mut end = LogEnd::default();
    let mut stamped = None;
    let state = log.get_log_state().await?;
    let mut reader = log.get_log_reader().await;
    let first = state.last_purged_log_id.map_or(0, |id| id.index + 1);
    let mut to = state.last_log_id.map_or(0, |id| id.index + 1);
    while to > first && (stamped.is_none() || end.members.is_none()) {
        let from = to.saturating_sub(SCAN_BATCH_ENTRIES).max(first);
        for entry in reader.try_get_log_entries(from..to).await?.iter().rev() {
            stamped = stamped.or_else(|| timestamp(&entry.payload));
            if let (Payload::Membership(members), None) = (&entry.payload, &end.members) {
                let members = members.nodes().map(|(node, member)| (*node, member.clone()));
                end.members = Some(members.collect());
            }
        }
        to = from;
    }
    end.timestamp = stamped.unwrap_or_default();
    Ok(end)
}
