//! Tasks tied to the node's lifetime.

use openraft_rt::AsyncRuntime;

use super::Assembly;
use crate::replica::{HaltReason, ReplicaState};
use crate::shutdown::Shutdown;

impl<RT: AsyncRuntime> Assembly<RT> {
    /// Spawns a task that must run until shutdown.
    pub(super) fn spawn_until_shutdown(
        &self,
        task: &'static str,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let work = self.shutdown.cancel_on_shutdown::<RT>(work);
        spawn_critical::<RT>(task, &self.state, &self.shutdown, work);
    }
}

/// Spawns a task that must run for the node's lifetime. The node halts if the task ends early.
pub(super) fn spawn_critical<RT: AsyncRuntime>(
    task: &'static str,
    state: &ReplicaState,
    shutdown: &Shutdown,
    work: impl Future<Output = ()> + Send + 'static,
) {
    let (state, shutdown) = (state.clone(), shutdown.clone());
    drop(RT::spawn(async move {
        // This also returns when the task panics.
        let _ = RT::spawn(work).await;
        if !shutdown.is_triggered() {
            state.halt(HaltReason::TaskEnded { task });
        }
    }));
}
