//! The shutdown signal for all tasks of a node.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use openraft_rt::AsyncRuntime;
use tokio::sync::Notify;

/// A one-shot flag that tasks can wait on. Clones share state.
#[derive(Clone, Debug, Default)]
pub struct Shutdown {
    shared: Arc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    is_triggered: AtomicBool,
    waiters: Notify,
    /// Number of outstanding `ShutdownGuard` guards.
    guards: AtomicUsize,
    released: Notify,
}

/// A guard that delays the completion of shutdown until dropped.
pub struct ShutdownGuard(Shutdown);

impl Drop for ShutdownGuard {
    fn drop(&mut self) {
        self.0.shared.guards.fetch_sub(1, Ordering::AcqRel);
        self.0.shared.released.notify_waiters();
    }
}

impl Shutdown {
    pub fn trigger(&self) {
        self.shared.is_triggered.store(true, Ordering::Release);
        self.shared.waiters.notify_waiters();
    }

    /// Returns whether shutdown has begun.
    pub fn is_triggered(&self) -> bool {
        self.shared.is_triggered.load(Ordering::Acquire)
    }

    /// Waits until shutdown begins.
    pub async fn wait(&self) {
        let mut notified = pin!(self.shared.waiters.notified());
        // Register before reading the flag, so that a concurrent signal is not missed.
        notified.as_mut().enable();
        if !self.is_triggered() {
            notified.await;
        }
    }

    /// Returns a guard that delays the node's exit, for work that must finish after shutdown has
    /// begun.
    pub fn delay_exit(&self) -> ShutdownGuard {
        self.shared.guards.fetch_add(1, Ordering::AcqRel);
        ShutdownGuard(self.clone())
    }

    /// Waits until all `ShutdownGuard` guards have been dropped.
    pub async fn wait_released(&self) {
        loop {
            let mut released = pin!(self.shared.released.notified());
            released.as_mut().enable();
            if self.shared.guards.load(Ordering::Acquire) == 0 {
                return;
            }
            released.await;
        }
    }

    /// Wraps `work` so that it is cancelled at shutdown.
    pub fn cancel_on_shutdown<RT: AsyncRuntime>(
        &self,
        work: impl Future<Output = ()> + Send + 'static,
    ) -> impl Future<Output = ()> + Send + 'static {
        let shutdown = self.clone();
        async move {
            RT::select2(pin!(shutdown.wait()), pin!(work)).await;
        }
    }
}
