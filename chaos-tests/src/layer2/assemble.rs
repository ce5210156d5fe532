//! Assembles a history for the checks from external observations and the nodes' disks.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::Event;
use acd::time::LogTime;

use super::cluster::Cluster;
use super::disk::{InternedEntries, LogFile, records};
use super::inject::Downtime;
use super::net::nodes;
use super::{RunError, downtime_margin_ms};
use crate::history::{AgreedLog, History, ReplicaAction, WatchMessage};

/// Number of log entries before and after an entry that are used to estimate its write time. They
/// span a few seconds, over which timestamps drift by at most a few hundredths of a second.
const NEIGHBOUR_ENTRIES: usize = 64;

/// Adds the stopped nodes' logs and records to `history`, up to the last observed index. Then
/// derives the write times of entries and the leaderless intervals.
pub(super) async fn complete_history(
    history: &mut History,
    cluster: &Cluster,
    downtimes: &[Downtime],
    rtt_ms: u64,
) -> Result<(), RunError> {
    let Some(ending) = &mut history.final_state else {
        return Err(RunError("the final state was not recorded".into()));
    };
    let upto = ending.nodes.iter().map(|node| node.applied).max().unwrap_or(0);
    let mut interned = InternedEntries::new();
    let mut runs = Vec::new();
    for node in nodes() {
        let mut log = LogFile::open(&cluster.data_dir(node)).await?;
        if let Some(final_node) = ending.nodes.iter_mut().find(|final_node| final_node.node == node)
        {
            final_node.purged = log.purged;
            final_node.records = Some(records(&cluster.data_dir(node), upto));
            // Entries that the node had not applied may not be committed.
            runs.push(log.replay(node, final_node.applied, &mut interned).await?);
        }
    }
    history.runs.extend(runs);
    truncate_history(history, upto);
    estimate_write_times(history);
    history.leaderless = leaderless_intervals(history, downtimes, rtt_ms);
    Ok(())
}

/// Removes everything after log index `last_index` from `history`. Needed because watches keep
/// running while the nodes are inspected and stopped.
fn truncate_history(history: &mut History, last_index: u64) {
    for messages in history.watches.values_mut() {
        let is_later = |(_, messages): &(u64, WatchMessage)| match messages {
            WatchMessage::Entry { token, .. } | WatchMessage::Listed { token, .. } => {
                token.index > last_index
            }
            _ => false,
        };
        if let Some(at) = messages.iter().position(is_later) {
            messages.truncate(at);
        }
    }
    for run in &mut history.runs {
        run.actions.retain(|action| match action {
            ReplicaAction::Restored { index, .. } => *index <= last_index,
            ReplicaAction::Applied(entry) => entry.index <= last_index,
        });
    }
}

/// Estimates when each entry first appeared in any log, which is not observable externally.
///
/// Watches and clients see an entry later: usually at commit, or after an election if the leader
/// was lost. However, between two entries of the same leader, real time and the stamp difference
/// agree to within 1%. Each entry is therefore assigned the smallest stamp-to-report delay among
/// its neighbours.
///
/// Log time alone is insufficient, because it stops while there is no quorum.
fn estimate_write_times(history: &mut History) {
    let log = AgreedLog::of(history);
    let messages = |index: &u64, stamp: LogTime| {
        let at = i64::try_from(*history.written_at.get(index)?).ok()?;
        at.checked_sub_unsigned(stamp.0)
    };
    // Log time advances steadily within a stretch, which ends at a new term or a clock jump.
    let mut stretches: Vec<Vec<(u64, LogTime, Option<i64>)>> = Vec::new();
    for (index, entry) in &log.entries {
        let is_new = entry
            .events
            .iter()
            .any(|event| matches!(event, Event::TermStarted { .. } | Event::TimeSet { .. }));
        if is_new || stretches.is_empty() {
            stretches.push(Vec::new());
        }
        if let Some(span) = stretches.last_mut() {
            span.push((*index, entry.stamp, messages(index, entry.stamp)));
        }
    }
    let mut written_at = BTreeMap::new();
    for span in &stretches {
        for (at, (index, stamp, _)) in span.iter().enumerate() {
            let near =
                &span[at.saturating_sub(NEIGHBOUR_ENTRIES)..span.len().min(at + NEIGHBOUR_ENTRIES)];
            let late = near.iter().filter_map(|(_, _, late)| *late).min();
            let written = late.and_then(|late| stamp.0.checked_add_signed(late));
            written_at.extend(written.map(|written| (*index, written)));
        }
    }
    history.written_at = written_at;
}

/// Returns the leaderless intervals: from the arrival of a stopped leader's last messages until the
/// next leader starts its term. The log identifies the leaders.
///
/// `downtimes` must be in chronological order. The returned intervals do not overlap.
fn leaderless_intervals(history: &History, downtimes: &[Downtime], rtt_ms: u64) -> Vec<(u64, u64)> {
    let terms: Vec<(u64, u64)> = AgreedLog::of(history)
        .entries
        .values()
        .flat_map(|entry| {
            let at = history.written_at.get(&entry.index).copied().unwrap_or_default();
            entry.events.iter().filter_map(move |event| match event {
                Event::TermStarted { leader, .. } => Some((at, leader.0)),
                _ => None,
            })
        })
        .collect();
    let mut all: Vec<(u64, u64)> = Vec::new();
    for Downtime { nodes, from, until } in downtimes {
        let nodes: BTreeSet<_> = nodes.iter().collect();
        let led = terms.iter().rfind(|(at, _)| at <= from).map(|(_, leader)| leader);
        let next = terms.iter().find(|(at, _)| at > from).map(|(at, _)| *at);
        let (Some(led), Some(ended)) = (led, next.into_iter().chain(*until).min()) else {
            continue;
        };
        // The last leader may be stopped again before any successor has logged its term.
        let covered_until = all.last().map_or(0, |(_, until)| *until);
        let from = covered_until.max(from + rtt_ms / 2 + downtime_margin_ms());
        if nodes.contains(led) && from < ended {
            all.push((from, ended));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::ids::NodeId;
    use acd::time::Millis;

    use super::*;
    use crate::history::{AppliedEntry, ReplicaRun};

    fn entry(index: u64, stamp: u64, leader: Option<u64>) -> ReplicaAction {
        let term = |leader| Event::TermStarted { leader: NodeId(leader), gap: Millis(0) };
        ReplicaAction::Applied(Arc::new(AppliedEntry {
            index,
            stamp: LogTime(stamp),
            submissions: Vec::new(),
            results: Vec::new(),
            events: leader.map(term).into_iter().collect(),
            hash: None,
        }))
    }

    /// Returns a history in which leader 1 is killed at 3,000 ms. Node 2 starts its term at 8,000
    /// ms, with log time having stopped, and commits node 1's entry 4.
    fn failover_history() -> History {
        let actions = vec![
            entry(1, 1_000, Some(1)),
            entry(2, 2_000, None),
            entry(3, 2_500, None),
            entry(4, 2_900, None),
            entry(5, 3_400, Some(2)),
            entry(6, 3_900, None),
        ];
        let mut history = History {
            runs: vec![ReplicaRun { node: 3, run: 0, started: 0, actions }],
            written_at: [(1, 1_030), (2, 2_020), (3, 2_540), (4, 8_060), (5, 8_060), (6, 8_510)]
                .into(),
            ..History::default()
        };
        estimate_write_times(&mut history);
        history
    }

    #[test]
    fn entry_write_time_is_estimated_from_neighbours() {
        let written: Vec<_> = failover_history().written_at.into_iter().collect();
        let expected = [(1, 1_020), (2, 2_020), (3, 2_520), (4, 2_920), (5, 8_010), (6, 8_510)];
        assert_eq!(written, expected);
    }

    #[test]
    fn leaderless_interval_runs_from_leader_loss_to_next_term() {
        let silence = |node, from, until| Downtime { nodes: vec![node], from, until };
        let lead = |silence| leaderless_intervals(&failover_history(), &[silence], 20);
        let from = 3_000 + 10 + downtime_margin_ms();
        assert_eq!(lead(silence(1, 3_000, None)), [(from, 8_010)]);
        assert_eq!(
            lead(silence(1, 3_000, Some(4_000))),
            [(from, 4_000)],
            "the operation continues"
        );
        assert_eq!(lead(silence(2, 3_000, None)), [], "the node was not the leader");
        assert_eq!(lead(silence(2, 8_100, None)), [], "no leader is elected afterwards");
    }

    #[test]
    fn second_kill_before_next_term_is_not_counted_twice() {
        let kills = [3_000, 7_000].map(|from| Downtime { nodes: vec![1], from, until: None });
        let intervals = leaderless_intervals(&failover_history(), &kills, 0);
        assert_eq!(intervals, [(3_000 + downtime_margin_ms(), 8_010)]);
    }

    #[test]
    fn events_after_final_inspection_are_dropped() {
        let mut history = failover_history();
        let token = |index| crate::history::ResumeToken { epoch: 1, index };
        let messages = |index| WatchMessage::Entry { token: token(index), events: Arc::default() };
        let messages = vec![(9, messages(4)), (9, messages(5)), (9, WatchMessage::Ended)];
        history.watches.insert("node-1".to_owned(), messages);
        truncate_history(&mut history, 4);
        assert_eq!(history.watches["node-1"].len(), 1);
        assert_eq!(history.runs[0].actions.len(), 4);
    }
}
