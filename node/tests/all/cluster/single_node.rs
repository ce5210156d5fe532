//! Tests of a single-node cluster.

use std::time::Duration;

use acd::time::Millis;
use node::config::Profile;

use crate::common::*;

/// How long the node is left idle: several times its timing profile's quorum timeout.
const IDLE_PERIOD: Duration = Duration::from_secs(1);

/// Commits a command and returns the total time so far that the log records as having had no
/// quorum.
async fn gaps_after_a_command(cluster: &Cluster) -> Millis {
    cluster.reply(1, ADMIN, put_skill("any")).await;
    cluster.node(1).state().view().centre().clocks().gaps
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idle_sole_voter_records_no_gap() {
    let how =
        ClusterOptions { sites: &["kyiv"], profile: Profile::City, ..ClusterOptions::default() };
    let cluster = Cluster::bootstrap_with_options(how).await;
    // A stalled machine also causes gaps, but not in every idle period.
    let mut before = gaps_after_a_command(&cluster).await;
    wait_for("a rest without a gap", async || {
        tokio::time::sleep(IDLE_PERIOD).await;
        let after = gaps_after_a_command(&cluster).await;
        (std::mem::replace(&mut before, after) == after).then_some(())
    })
    .await;
    let is_fresh = || cluster.node(1).freshness().age.is_some_and(|age| age <= IDLE_PERIOD);
    wait_until("what it has is fresh", is_fresh).await;
}
