//! Transfers leadership when the policy and backoff call for it, or when the disk stalls.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

use super::backoff::TransferBackoff;
use super::policy::{DueTransfer, TransferReason};
use super::reachability::Debounce;
use super::stall::DiskWatch;
use crate::leader::tasks::LeaderTasks;

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Transfers leadership when due. Followers also record the leader history, since any of them
    /// may lead next.
    pub(in crate::leader) async fn place_leader(self: Arc<Self>) {
        let started = RT::Instant::now();
        let since_start = || RT::Instant::now().saturating_duration_since(started);
        let mut backoff = TransferBackoff::default();
        let mut disk = DiskWatch::default();
        let mut debounce = Debounce::default();
        let mut was_stuck = false;
        loop {
            self.pulse.beat().await;
            backoff.record_leader(since_start(), self.leadership.leader());
            if disk.check(&self.leadership, since_start()).await {
                continue;
            }
            let seen = self.leadership.with_policy_input(|input| {
                if input.has_unreachable_site() {
                    self.leadership.peer_probes.watch_links();
                }
                (
                    input.better_connected_voter(),
                    input.due_transfer(&backoff, since_start()),
                    input.drain_blocker(),
                )
            });
            let better = seen.as_ref().and_then(|(better, ..)| *better);
            let is_urgent = debounce.observe(since_start(), better.is_some())
                && backoff.allows_urgent(since_start());
            let Some((_, due, stuck)) = seen else {
                was_stuck = false;
                continue;
            };
            if let Some(why) = stuck.as_ref().filter(|_| !was_stuck) {
                tracing::warn!(
                    %why,
                    "the leader's site is drained, but no other node is eligible; keeping \
                     leadership"
                );
            }
            was_stuck = stuck.is_some();
            let urgent = better
                .filter(|_| is_urgent)
                .map(|to| DueTransfer { to, why: TransferReason::Reachability });
            let Some(due) = urgent.or(due) else { continue };
            // An operator's transfer in progress takes precedence.
            let Ok(_moving) = self.leadership.transfer_lock.try_lock() else { continue };
            match due.why {
                TransferReason::Drained => {
                    tracing::info!(to = due.to, "transferring leadership away from a drained site")
                }
                TransferReason::Reachability => tracing::warn!(
                    to = due.to,
                    "partial partition: transferring leadership to a voter that reaches more sites"
                ),
                TransferReason::Priority => {
                    tracing::info!(
                        to = due.to,
                        "transferring leadership to a site with a higher priority"
                    );
                }
            }
            let timeout: Duration = 2 * self.lease;
            let was_taken = self.leadership.transfer_to(due.to, timeout).await;
            backoff.record_attempt(since_start(), due.to, was_taken);
        }
    }
}
