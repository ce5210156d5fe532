//! The leader's task that keeps promised callbacks within their customers' calling hours.

use std::time::Duration;

use acd::level;
use futures::future::join_all;
use openraft_rt::AsyncRuntime;

use crate::api::features::outbound::{is_cluster_leader, submit};
use crate::node::Node;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        if !is_cluster_leader(&node) || node.state().view().centre().version() < level::DIAL_RESULTS
        {
            continue;
        }
        let now = node.now();
        let commands = dialler::promises::postponements(node.state().view().centre(), now);
        let results = join_all(commands.into_iter().map(|command| submit(&node, command))).await;
        for error in results.into_iter().filter_map(Result::err) {
            tracing::warn!(%error, "failed to postpone a promised callback; will retry");
        }
    }
}
