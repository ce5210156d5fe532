//! Loads libphonenumber's metadata before a request needs it on a thread that also runs Raft.

use std::time::Duration;

use acd::Centre;

use crate::node::Node;
use crate::runtime::TokioRuntime;

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Waits until the centre has a numbering plan or a connector, and then loads the metadata on a
/// blocking thread.
pub(super) async fn preload(node: Node<TokioRuntime>) {
    let is_needed = |centre: &Centre| {
        centre.number_plans().next().is_some() || centre.connectors().next().is_some()
    };
    loop {
        let applied = node.state().next_applied();
        if is_needed(node.state().view().centre()) {
            drop(tokio::task::spawn_blocking(i18n::numbers::preload_metadata));
            return;
        }
        applied.await;
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}
