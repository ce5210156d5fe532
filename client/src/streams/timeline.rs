//! A queue of scheduled actions, which an ingress or desktop runs between events from the cluster.

use std::collections::BTreeMap;

use tokio::time::{Instant, sleep_until};

/// A queue of actions ordered by due time. Actions with equal times keep their insertion order.
#[derive(Debug)]
pub struct Timeline<A> {
    actions: BTreeMap<(Instant, u64), A>,
    last_sequence: u64,
}

impl<A> Default for Timeline<A> {
    fn default() -> Self {
        Self { actions: BTreeMap::new(), last_sequence: 0 }
    }
}

impl<A> Timeline<A> {
    /// Schedules an action.
    pub fn schedule(&mut self, at: Instant, action: A) {
        self.last_sequence += 1;
        self.actions.insert((at, self.last_sequence), action);
    }

    /// Removes and returns the next due action.
    pub fn due(&mut self, now: Instant) -> Option<A> {
        let first = self.actions.first_entry().filter(|first| first.key().0 <= now)?;
        Some(first.remove())
    }

    /// Waits until an action is due; forever if none is scheduled. Cancel safe.
    pub async fn wait(&self) {
        match self.actions.first_key_value() {
            Some(((at, _), _)) => sleep_until(*at).await,
            None => std::future::pending().await,
        }
    }

    /// Returns whether any scheduled action satisfies `predicate`.
    pub fn any(&self, predicate: impl Fn(&A) -> bool) -> bool {
        self.actions.values().any(predicate)
    }

    /// Cancels all actions.
    pub fn clear(&mut self) {
        self.actions.clear();
    }
}
