//! Compares this node's wall clock with those of its peers, to keep a node with a wrong clock from
//! leading.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::ClusterCommand;
use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};

use super::tasks::LeaderTasks;
use crate::peers::CLOCK_ERROR_MAX_MS;
use crate::raft::NodeId;
use crate::replica::HaltReason;
use crate::submit::Answer;

pub(super) const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between probes of the peers' clocks while the log is empty. It is short because the
/// first log entry cannot be timestamped until those clocks have been read.
const INITIAL_PROBE_INTERVAL: Duration = Duration::from_millis(50);

/// Delay after a failed leadership transfer. Writes are blocked during each attempt.
const TRANSFER_RETRY_DELAY: Duration = Duration::from_secs(10);

/// A new cluster gets its time from the bootstrap, and a replay from its input.
pub(super) fn can_set_time(centre: &Centre) -> bool {
    centre.cluster().is_some() && !centre.is_replay()
}

/// Logs the outcome of a command that advances log time to `to`.
fn log_correction(to: LogTime, answer: &Answer) {
    let to_ms = to.0;
    match answer {
        Answer::Committed { .. } => {
            tracing::info!(to_ms, "log time was far behind the wall clock; advanced it")
        }
        Answer::Rejected { code, .. } => tracing::warn!(to_ms, %code, "failed to advance log time"),
        Answer::Unavailable { message: error, .. } => {
            tracing::warn!(to_ms, %error, "failed to advance log time")
        }
        Answer::Unknown { message: error } => {
            tracing::warn!(to_ms, %error, "the outcome of advancing log time is unknown")
        }
    }
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Polls the peers' clocks. A leader with a wrong clock transfers leadership, and a leader
    /// whose log time is far behind corrects it.
    pub(super) async fn compare_clocks(self: Arc<Self>) {
        let mut fit = true;
        let mut stands = None;
        let mut slow = BTreeSet::new();
        loop {
            let before = (self.wall_clock.now_ms(), RT::Instant::now());
            let applied = self.state.last_applied();
            self.peer_probes
                .probe_all(&self.peers, &self.directory, &self.wall_clock, applied)
                .await;
            if self.peer_probes.is_reported_removed() {
                // Halting also ends the process.
                self.delete_ca_key();
                self.state.halt(HaltReason::Removed);
                return;
            }
            // The measured offsets are relative to this node's clock during the poll, so detect
            // jumps.
            let wall_ms = self.wall_clock.now_ms();
            let passed = RT::Instant::now().saturating_duration_since(before.1).as_millis() as u64;
            let jumped = wall_ms.abs_diff(before.0 + passed) > CLOCK_ERROR_MAX_MS.unsigned_abs();
            self.warn_of_slow_peers(&mut slow);
            let error_ms = self.peer_probes.clock_error_ms();
            // Without enough responses, keep the previous verdict.
            let fits = error_ms.map_or(fit, |error| error.abs() <= CLOCK_ERROR_MAX_MS);
            if fits != fit {
                fit = fits;
                match fit {
                    true => tracing::info!(
                        "clock skew resolved; this node is eligible for leadership again"
                    ),
                    false => tracing::error!(
                        error_ms,
                        "clock skew detected; this node is not eligible for leadership. Check \
                         its time synchronisation"
                    ),
                }
            }
            // After a long time without a leader, let a node with a wrong clock campaign, since it
            // may be the only one with the complete log. It transfers leadership as soon as another
            // node is eligible.
            let nobody_leads =
                || self.clock.since_attended().is_none_or(|since| since > 4 * self.lease);
            // No node stands for election before the disk rollback check, and a node that may lack
            // entries waits until it has them.
            if self.rollback.is_query_done() {
                let may_stand = self.rollback.can_campaign() && (fit || nobody_leads());
                if stands != Some(may_stand) {
                    stands = Some(may_stand);
                    self.raft.runtime_config().elect(may_stand);
                    self.pulse.set_eligible(may_stand);
                }
            }
            let is_agreed =
                fit && !jumped && self.peer_probes.has_clock_quorum(self.node, &self.voters());
            if is_agreed {
                self.clock.record_agreed_wall(wall_ms);
            }
            if self.is_leader() && !fit {
                if let Some(to) = self.leadership.successor()
                    && !self.leadership.transfer_to(to, 2 * self.lease).await
                {
                    RT::sleep(TRANSFER_RETRY_DELAY).await;
                }
            } else if self.is_leader()
                && is_agreed
                // The start of the term makes the first correction.
                && !self.clock.is_resuming()
                && let Some(to) = self.clock.correction(wall_ms)
                && can_set_time(self.state.view().centre())
            {
                log_correction(to, &self.submit_as_leader(ClusterCommand::SetTime { to }).await);
            }
            let is_new = self.clock.is_new();
            RT::sleep(if is_new { INITIAL_PROBE_INTERVAL } else { PROBE_INTERVAL }).await;
        }
    }

    /// Deletes the CA key from a removed node, unless it may be the last copy.
    fn delete_ca_key(&self) {
        if matches!(self.secret_store.authority(), Ok(None)) {
            return;
        }
        if !self.peer_probes.has_ca_key_holder() {
            return tracing::error!(
                "this node was removed but still holds the CA key, because no other node has \
                 confirmed a copy. Unless a voter has authority.pem, copy it to a voter's \
                 directory; then delete it here"
            );
        }
        if let Err(error) = self.secret_store.delete_ca() {
            tracing::error!(%error, "failed to remove the CA key from this node: delete it manually");
        }
    }

    /// Warns once about each peer whose round-trip time is too long for this node's Raft timing.
    /// Late heartbeat responses make the cluster consider the leader lost. An alarm tracks the
    /// current state.
    fn warn_of_slow_peers(&self, warned_peers: &mut BTreeSet<NodeId>) {
        for (node, reading) in self.peer_probes.readings() {
            if reading.round_trip > self.round_trip_max && warned_peers.insert(node) {
                tracing::warn!(
                    node,
                    round_trip_ms = reading.round_trip.as_millis() as u64,
                    "latency to this peer is too high for the profile in node.toml: if the alarm \
                     profile-too-fast follows, set the next slower profile on every node"
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn unknown_outcome_of_a_correction_is_a_warning() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let log = tracing_subscriber::fmt().with_writer(file.reopen().unwrap()).finish();
        let answer = Answer::Unknown { message: "leadership was lost".to_owned() };
        tracing::subscriber::with_default(log, || log_correction(LogTime(7), &answer));
        let line = fs::read_to_string(file.path()).unwrap();
        for part in ["WARN", "is unknown", "leadership was lost"] {
            assert!(line.contains(part), "{line}");
        }
    }
}
