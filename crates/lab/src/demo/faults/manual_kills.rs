//! Handles nodes that the user stops from outside the demo, for example with `kill -9`: reports the
//! failover, and restarts the node later.

use std::time::Duration;

use i18n::tr;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::sleep;

use super::kills::{FaultInjector, POLL_INTERVAL, RESTART_DELAY};
use crate::demo::tracking::shared_state::{Phase, wait_for_phase};
use crate::local::LocalError;

/// How long to wait for the first offer after a kill before the node's restart is scheduled
/// regardless.
const REROUTING_TIMEOUT: Duration = Duration::from_secs(60);

impl FaultInjector {
    /// Watches for manually stopped nodes until the demo ends.
    pub async fn watch_manual_kills(mut self) -> Result<(), LocalError> {
        let mut outages = JoinSet::new();
        loop {
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                () = wait_for_phase(&mut self.phase, Phase::Closing) => return Ok(()),
            }
            for (node, site) in self.processes.take_manual_kills() {
                outages.spawn(self.clone().on_manual_kill(node, site));
            }
            while let Some(restarted) = outages.try_join_next() {
                // After a panic the node stays down, which the summary shows.
                restarted.unwrap_or(Ok(()))?;
            }
        }
    }

    async fn on_manual_kill(self, node: u64, site: String) -> Result<(), LocalError> {
        let shared = &self.shared;
        let was_leader =
            self.cluster_view.borrow().leader().is_some_and(|(leader, _)| leader == node);
        shared.failovers.record_kill(&site, was_leader);
        shared.push_message(match was_leader {
            true => tr!("demo-leader-stopped-externally", node, site),
            false => tr!("demo-node-stopped-externally", node, site),
        });
        let rerouted = async {
            loop {
                match shared.failovers.failover_time(&site) {
                    Some(after) => return after.as_millis(),
                    None => sleep(POLL_INTERVAL).await,
                }
            }
        };
        let report = async {
            if let Ok(ms) = tokio::time::timeout(REROUTING_TIMEOUT, rerouted).await {
                shared.push_message(tr!("demo-routing-resumed", ms));
            }
        };
        tokio::join!(report, sleep(RESTART_DELAY));
        shared.push_message(tr!("demo-node-restarting", node, site));
        shared.failovers.record_restart(&site);
        let machines = self.processes.clone();
        spawn_blocking(move || machines.start_node(node)).await.unwrap_or(Ok(()))
    }
}
