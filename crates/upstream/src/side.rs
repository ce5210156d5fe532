//! The side of a partition that the gateway works with: the cluster, or its site's island.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use client::Identity;
use client::islands::{Placement, Side};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::discovery::NodeAddress;

/// Shared state that records whether the gateway is using the cluster or is in island mode. In
/// island mode, a partitioned site serves its callers locally. All of the gateway's services follow
/// this state.
#[derive(Clone, Debug)]
pub struct SharedSide {
    pub current: watch::Receiver<Side>,
    /// The cluster nodes that agent sessions and event streams should currently prefer. Empty in
    /// island mode.
    pub placement: watch::Receiver<Placement>,
    /// When the cluster last executed a command from any of this gateway's services.
    last_executed: Arc<Mutex<Option<Instant>>>,
    is_switching: Arc<AtomicBool>,
}

impl SharedSide {
    /// Creates the state from the channels on which the island monitor publishes its decisions.
    pub fn new(current: watch::Receiver<Side>, placement: watch::Receiver<Placement>) -> Self {
        Self { current, placement, last_executed: Arc::default(), is_switching: Arc::default() }
    }

    /// Records whether the gateway is switching between the cluster and an island.
    pub fn set_switching(&self, is_switching: bool) {
        self.is_switching.store(is_switching, Ordering::Relaxed);
    }

    /// Returns whether the gateway is switching between the cluster and an island, and so cannot
    /// serve callers for the moment.
    pub fn is_switching(&self) -> bool {
        self.is_switching.load(Ordering::Relaxed)
    }

    /// Records the current time as the last time that the cluster executed a command from this
    /// gateway. Does nothing in island mode.
    pub fn record_executed(&self) {
        if *self.current.borrow() == Side::Cluster {
            // Poisoning is harmless: the value is replaced as a whole.
            *self.last_executed.lock().unwrap_or_else(PoisonError::into_inner) =
                Some(Instant::now());
        }
    }

    /// Returns the milliseconds since the cluster last executed a command from this gateway.
    pub fn last_executed_ms(&self) -> Option<u64> {
        let last = *self.last_executed.lock().unwrap_or_else(PoisonError::into_inner);
        last.map(|at| at.elapsed().as_millis() as u64)
    }
}

/// Returns the identity and node addresses for connecting to `side` (the cluster or an island).
/// `nodes` are the cluster's nodes.
pub fn connection_params(
    side: &Side,
    identity: &Arc<Identity>,
    nodes: &[NodeAddress],
) -> (Arc<Identity>, Vec<NodeAddress>) {
    match side {
        Side::Cluster => (identity.clone(), nodes.to_vec()),
        Side::Island { epoch, site, address } => {
            (Arc::new(identity.on_island(*epoch)), vec![(site.clone(), address.clone())])
        }
    }
}
