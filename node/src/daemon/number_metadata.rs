//! Loads libphonenumber's metadata before a request needs it on a thread that also runs Raft.

use std::time::Duration;

use crate::node::Node;
use crate::runtime::TokioRuntime;

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Waits until the centre has a numbering plan, and then loads the metadata on a blocking thread.
pub(super) async fn preload(node: Node<TokioRuntime>) {
    let first_plan = || node.state().view().centre().number_plans().next().map(|it| it.1.clone());
    loop {
        let applied = node.state().next_applied();
        if let Some(plan) = first_plan() {
            drop(tokio::task::spawn_blocking(move || i18n::numbers::preload_metadata(&plan)));
            return;
        }
        applied.await;
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}
