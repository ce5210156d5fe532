//! Wake-ups of an idle node.

use std::time::{Duration, Instant};

use node::config::Profile;
use node::daemon::Daemon;
use openraft_rt::watch::WatchReceiver;

use crate::common::*;

/// How long a node is observed while idle: longer than several heartbeats.
const IDLE_PERIOD: Duration = Duration::from_secs(1);

/// Returns whether Raft's loop ran fewer than about five times per heartbeat during an idle period.
/// Each iteration updates Raft's metrics.
async fn stays_idle(daemon: &Daemon, profile: Profile) -> bool {
    let tick = Duration::from_millis(profile.timing().heartbeat_ms) * 13 / 64;
    let mut metrics = daemon.node().raft().metrics();
    let (started_at, mut turns) = (Instant::now(), 0);
    let count = async {
        while metrics.changed().await.is_ok() {
            turns += 1;
        }
    };
    let _ = tokio::time::timeout(IDLE_PERIOD, count).await;
    turns < started_at.elapsed().as_millis() / tick.as_millis()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn raft_wakes_up_for_heartbeats_and_not_for_ticks() {
    for (sites, profile) in [(&SITES[..1], Profile::City), (&SITES[..], Profile::Wan)] {
        let cluster = Cluster::bootstrap_with_options(ClusterOptions {
            sites,
            profile,
            ..ClusterOptions::default()
        })
        .await;
        cluster.reply(1, ADMIN, put_skill("any")).await;
        for daemon in cluster.running.iter().flatten() {
            // Retry, since some idle periods contain a write.
            wait_for("a quiet rest", async || stays_idle(daemon, profile).await.then_some(()))
                .await;
        }
    }
}
