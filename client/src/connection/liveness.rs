//! Distinguishes unresponsive nodes from nodes that are working on a slow response.
//!
//! A hung process or a partitioned site looks the same as a slow node. A node that has not
//! responded yet is therefore sent a health probe. If the probe also goes unanswered, all other
//! nodes are probed, and the first to respond gets the call:
//!
//! ```text
//! call ──200 ms──▶ probe the node ──200 ms──▶ probe the others ──▶ first to respond
//! ```
//!
//! Hedged requests (Dean and Barroso, "The Tail at Scale") would call a second node immediately.
//! That saves some time, but makes several nodes compute each long report just when they are busy.
//!
//! Over a slow link, a live node may appear unresponsive. The last node of a round has no
//! alternatives and gets its full time, unless an earlier node has responded. If that earlier node
//! answers a probe first, its response is used.

use std::error::Error as _;
use std::future::pending;
use std::pin::pin;
use std::time::Duration;

use futures::future::join;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use proto::grpc::health::v1::HealthCheckRequest;
use proto::grpc::health::v1::health_client::HealthClient;
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;

use super::slow_nodes;

/// Time to wait for a call's response before probing the node.
pub(crate) const PROBE_DELAY: Duration = Duration::from_millis(200);
/// How long a node has to respond to a liveness probe before alternative nodes are probed.
const PROBE_TIMEOUT: Duration = Duration::from_millis(200);
/// Interval between probes of a live node.
const PROBE_INTERVAL: Duration = Duration::from_millis(500);
/// How long the node of an open session may leave a probe unanswered. The cluster declares a node
/// lost after the same time.
const SESSION_PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// How long before [`SESSION_PROBE_TIMEOUT`] the other nodes are probed. Covers connecting to them.
const ALTERNATIVES_LEAD_TIME: Duration = Duration::from_secs(1);

/// Probes `nodes[own]`, which holds a session, and returns `None` once it responds.
///
/// If that node is unresponsive while others respond, returns the lowest index among those. If no
/// node responds, the fault is probably at this end, so the wait continues.
pub(crate) async fn find_replacement(nodes: Vec<Channel>, own: usize) -> Option<usize> {
    let replacement = async {
        sleep(SESSION_PROBE_TIMEOUT - ALTERNATIVES_LEAD_TIME).await;
        let others = nodes.iter().cloned().enumerate().filter(|(index, _)| *index != own);
        let probes = others.map(|(index, node)| probe_node(node).map(move |()| index));
        let mut probes: FuturesUnordered<_> = probes.collect();
        let lead_time = sleep(ALTERNATIVES_LEAD_TIME);
        let responsive: Vec<usize> = probes.by_ref().take_until(lead_time).collect().await;
        match responsive.into_iter().min() {
            Some(index) => Some(index),
            None => probes.next().await,
        }
    };
    let earliest = sleep(SESSION_PROBE_TIMEOUT);
    tokio::select! {
        biased;
        () = probe_node(nodes[own].clone()) => None,
        (index, ()) = join(replacement, earliest) => index,
    }
}

/// Completes when the given node is unresponsive and one of `alternatives` is alive, and returns
/// the live node's index in `alternatives`.
///
/// The first probe is sent after `probe_delay`. Later calls try the unresponsive node last. Never
/// completes while the node is alive, or if `alternatives` is empty.
pub async fn until_silent(
    (endpoint, node): &(String, Channel),
    alternatives: &[&(String, Channel)],
    probe_delay: Duration,
) -> usize {
    let node_at = |place: usize| match place.checked_sub(1) {
        None => node.clone(),
        Some(other) => alternatives[other].1.clone(),
    };
    let other = first_responsive_alternative(probe_delay, alternatives.len(), |place| {
        probe_node(node_at(place))
    })
    .await;
    slow_nodes::mark_slow(endpoint);
    other
}

/// Completes when `node` responds to a probe. Never completes if the node is unreachable, in which
/// case the call itself fails too.
pub(super) async fn probe_node(node: Channel) {
    let response = HealthClient::new(node).check(HealthCheckRequest::default()).await;
    // An error response is also a sign of life. Only connection errors have a source.
    if response.is_err_and(|status| status.source().is_some()) {
        pending::<()>().await;
    }
}

/// Waits until the node that is handling a call is unresponsive, and returns the index of the first
/// alternative node that responds.
///
/// `probe` probes a node by index: 0 is the node with the call, followed by the `alternative_count`
/// alternatives.
async fn first_responsive_alternative<F: Future<Output = ()>>(
    probe_delay: Duration,
    alternative_count: usize,
    probe: impl Fn(usize) -> F,
) -> usize {
    if alternative_count == 0 {
        return pending().await;
    }
    let mut pause = probe_delay;
    loop {
        sleep(pause).await;
        pause = PROBE_INTERVAL;
        let mut own = pin!(probe(0));
        if timeout(PROBE_TIMEOUT, &mut own).await.is_ok() {
            continue;
        }
        let place = |place: usize| {
            let alive = probe(place);
            async move {
                alive.await;
                place - 1
            }
        };
        let mut first: FuturesUnordered<_> = (1..=alternative_count).map(place).collect();
        tokio::select! {
            biased;
            () = own => {}
            Some(other) = first.next() => return other,
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[tokio::test(start_paused = true)]
    async fn unresponsive_node_loses_call_to_first_live_node() {
        let started = Instant::now();
        // The next node hangs too.
        let probe = |place| async move {
            match place {
                2 => sleep(Duration::from_millis(80)).await,
                3 => sleep(Duration::from_millis(20)).await,
                _ => pending().await,
            }
        };
        assert_eq!(first_responsive_alternative(PROBE_DELAY, 3, probe).await, 2);
        assert!(started.elapsed() < Duration::from_millis(500), "{:?}", started.elapsed());
    }

    #[tokio::test(start_paused = true)]
    async fn node_that_hangs_later_loses_call_within_one_second() {
        let started = Instant::now();
        // The node answers the first probe.
        let probe = |place: usize| async move {
            if place == 0 && started.elapsed() > 2 * PROBE_DELAY {
                pending::<()>().await;
            }
        };
        assert_eq!(first_responsive_alternative(PROBE_DELAY, 1, probe).await, 0);
        assert!(
            started.elapsed() < PROBE_DELAY + Duration::from_secs(1),
            "{:?}",
            started.elapsed()
        );
    }

    #[tokio::test(start_paused = true)]
    async fn busy_node_keeps_its_call() {
        let probe = |place| async move { assert_eq!(place, 0, "no other node is probed") };
        assert!(
            timeout(MINUTE, first_responsive_alternative(PROBE_DELAY, 3, probe)).await.is_err()
        );
        // Over a slow link all probes are slow, and the current node was probed first.
        let is_far = |_| sleep(Duration::from_millis(900));
        assert!(
            timeout(MINUTE, first_responsive_alternative(PROBE_DELAY, 3, is_far)).await.is_err()
        );
    }

    #[tokio::test(start_paused = true)]
    async fn last_node_keeps_its_call() {
        assert!(
            timeout(MINUTE, first_responsive_alternative(PROBE_DELAY, 0, |_| pending()))
                .await
                .is_err()
        );
    }
}
