//! Tracks nodes that stalled a call, such as a hung process whose OS still accepts connections.
//!
//! Calls try other nodes first, so that such a node delays one call instead of every call.
//! Occasionally one call tries it first again. The table is shared by all clients in the process,
//! because the console creates a client per command.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use tonic::transport::Channel;

/// A call that fails after this long marks its node as slow.
const SLOW_THRESHOLD: Duration = Duration::from_secs(1);
/// Time after which one call tries a slow node first again.
const SLOW_RETRY_DELAY: Duration = Duration::from_secs(15);

/// Maps each slow node's address to the time until which it is tried last.
static SLOW_NODES: Mutex<BTreeMap<String, Instant>> = Mutex::new(BTreeMap::new());

fn lock_slow_nodes() -> MutexGuard<'static, BTreeMap<String, Instant>> {
    // The map is consistent after every statement, so poisoning is harmless.
    SLOW_NODES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Records the duration and outcome of a call to a node.
pub(crate) fn record_call(endpoint: &str, elapsed: Duration, has_responded: bool) {
    if has_responded {
        lock_slow_nodes().remove(endpoint);
    } else if elapsed >= SLOW_THRESHOLD {
        mark_slow(endpoint);
    }
}

/// Marks a node as slow.
pub(crate) fn mark_slow(endpoint: &str) {
    lock_slow_nodes().insert(endpoint.to_owned(), Instant::now() + SLOW_RETRY_DELAY);
}

/// Returns the nodes in the order in which a call should try them, with slow nodes last.
pub(crate) fn in_order<'a>(
    nodes: impl IntoIterator<Item = &'a (String, Channel)>,
) -> Vec<&'a (String, Channel)> {
    let (mut slow, now) = (lock_slow_nodes(), Instant::now());
    let (mut first, mut last) = (Vec::new(), Vec::new());
    for node in nodes {
        match slow.get_mut(&node.0) {
            Some(until) if *until > now => last.push(node),
            // Let only this call try the node until it has responded.
            Some(until) => {
                *until = now + SLOW_RETRY_DELAY;
                first.push(node);
            }
            None => first.push(node),
        }
    }
    first.append(&mut last);
    first
}
