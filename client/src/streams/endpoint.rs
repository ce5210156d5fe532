//! Endpoint selection for streams, with exponential backoff.
//!
//! A refused connection fails fast, so the next node at the same site is tried immediately. An
//! unresponsive node costs seconds, and its whole site may be affected, so another site is tried
//! next.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;
use tonic::transport::Channel;

use crate::islands::{NodeAdvice, Placement};

/// The reason given for leaving a stalled node.
pub(crate) const STALLED_REASON: &str = "the node is unreachable or has no quorum";
/// Initial backoff after a failure to connect to an endpoint.
const BACKOFF_MIN: Duration = Duration::from_millis(100);
const BACKOFF_MAX: Duration = Duration::from_secs(2);
/// A failure that takes at least this long marks the node as unresponsive.
const UNRESPONSIVE_THRESHOLD: Duration = Duration::from_secs(1);
/// Timeout for a node's first response. Longer than the connect timeout.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// The shortened timeout for a node's first response, used when a node at the same site has failed
/// and another site has had no failures.
const SAME_SITE_RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// A node that streams can be opened to.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// The node's site.
    pub site: String,
    /// The node's listening address, as `host:port`.
    pub address: String,
    /// A connection to the node, established on first use.
    pub channel: Channel,
}

/// An endpoint with its recent failures.
#[derive(Debug)]
pub(crate) struct EndpointState {
    pub node: Endpoint,
    /// Number of consecutive failures.
    pub failures: u32,
    /// Time at which the endpoint's backoff ends.
    pub not_before: Instant,
    /// Time at which the node was last unresponsive. Cleared when any stream opens.
    unresponsive_at: Option<Instant>,
    /// The latest advice from the `Placement` on whether to use the node.
    pub advice: NodeAdvice,
}

impl EndpointState {
    pub fn new(node: Endpoint) -> Self {
        Self {
            node,
            failures: 0,
            not_before: Instant::now(),
            unresponsive_at: None,
            advice: NodeAdvice::Neutral,
        }
    }

    pub fn is_stalled(&self) -> bool {
        self.advice == NodeAdvice::Stalled
    }

    pub fn is_rested(&self, now: Instant) -> bool {
        self.not_before <= now
    }

    pub fn failed(&mut self, now: Instant) {
        let rest = BACKOFF_MIN.saturating_mul(1 << self.failures.min(8)).min(BACKOFF_MAX);
        self.failures = self.failures.saturating_add(1);
        self.not_before = now + rest;
    }

    /// Records that an attempt to open a stream failed after `elapsed`.
    pub fn not_opened(&mut self, elapsed: Duration) {
        let now = Instant::now();
        self.failed(now);
        if elapsed >= UNRESPONSIVE_THRESHOLD {
            self.unresponsive_at = Some(now);
        }
    }

    pub fn worked(&mut self) {
        self.failures = 0;
    }
}

/// A subscription to a [`Placement`]. The default has no source and gives no advice.
#[derive(Default)]
pub(crate) struct PlacementFeed(Option<watch::Receiver<Placement>>);

impl PlacementFeed {
    pub fn new(mut placement: watch::Receiver<Placement>) -> Self {
        placement.mark_changed();
        Self(Some(placement))
    }

    /// Returns whether the feed has a source.
    pub fn has_source(&self) -> bool {
        self.0.is_some()
    }

    /// Makes the next [`apply`](Self::apply) copy the placement advice even if it has not changed.
    pub fn invalidate(&mut self) {
        if let Some(placement) = &mut self.0 {
            placement.mark_changed();
        }
    }

    /// Copies changed placement advice to the endpoints, and returns whether there was a change.
    /// Advice that prefers none of the endpoints is ignored, so at least one endpoint always
    /// remains usable.
    pub fn apply(&mut self, endpoints: &mut [EndpointState]) -> bool {
        // `Receiver::has_changed` would fail once the sender is dropped, and the unconsumed change
        // would complete every later `changed` at once.
        let placement = self.0.as_mut().map(watch::Receiver::borrow_and_update);
        let Some(placement) = placement.filter(watch::Ref::has_changed) else { return false };
        let advice =
            |endpoint_state: &EndpointState| placement.advice(&endpoint_state.node.address);
        let applies = endpoints.iter().any(|endpoint_state| advice(endpoint_state).is_preferred());
        for endpoint_state in endpoints {
            endpoint_state.advice =
                if applies { advice(endpoint_state) } else { NodeAdvice::Neutral };
        }
        true
    }

    /// Waits until there is new placement advice to [`apply`](Self::apply). Cancel safe.
    pub async fn changed(&mut self) {
        if let Some(placement) = &mut self.0
            && placement.changed().await.is_ok()
        {
            return placement.mark_changed();
        }
        std::future::pending().await
    }
}

/// Returns the endpoint to try next, skipping those that are stalled or in backoff.
///
/// Preferred endpoints come first. Ties go to the first endpoint at a responsive site, then to the
/// site that was unresponsive least recently.
pub(crate) fn next_endpoint(endpoints: &[EndpointState], now: Instant) -> Option<usize> {
    let site_silent_at = |site: &str| {
        endpoints
            .iter()
            .filter(|endpoint_state| endpoint_state.node.site == site)
            .filter_map(|t| t.unresponsive_at)
            .max()
    };
    let rested = (0..endpoints.len()).filter(|at| endpoints[*at].is_rested(now));
    rested.filter(|at| !endpoints[*at].is_stalled()).min_by_key(|at| {
        let endpoint_state = &endpoints[*at];
        let is_fallback = !endpoint_state.advice.is_preferred();
        (
            is_fallback,
            site_silent_at(&endpoint_state.node.site),
            endpoint_state.unresponsive_at,
            *at,
        )
    })
}

/// Returns the timeout for an endpoint's first response.
pub(crate) fn first_response_timeout(endpoints: &[EndpointState], index: usize) -> Duration {
    let failed = |site: &str| {
        let mut same_site =
            endpoints.iter().filter(|endpoint_state| endpoint_state.node.site == site);
        same_site.any(|endpoint_state| endpoint_state.failures > 0)
    };
    let is_better = |endpoint_state: &EndpointState| !failed(&endpoint_state.node.site);
    match failed(&endpoints[index].node.site) && endpoints.iter().any(is_better) {
        true => SAME_SITE_RESPONSE_TIMEOUT,
        false => FIRST_RESPONSE_TIMEOUT,
    }
}

/// Resets all failure history after a stream has opened, so that the next search starts from the
/// first endpoint.
pub(crate) fn reset_failures(endpoints: &mut [EndpointState]) {
    for endpoint_state in endpoints {
        endpoint_state.worked();
        endpoint_state.unresponsive_at = None;
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn closed_feed_stays_pending_after_its_last_advice() {
        let mut feed = PlacementFeed::new(watch::Sender::default().subscribe());
        assert!(feed.apply(&mut []));
        assert!(!feed.apply(&mut []));
        assert_eq!(feed.changed().now_or_never(), None);
    }
}
