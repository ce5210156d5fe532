//! The client's estimate of the cluster's clock.
//!
//! An administrative request carries its issue time. The cluster rejects requests older than ten
//! minutes, because it could no longer detect them as retries. Age is measured in log time, which
//! differs from the local clock if that clock is wrong or if clients advance the cluster's time, as
//! in a replay. Responses carry log time, so new requests are timestamped with it. A retry keeps
//! its original timestamp.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::error::ClientError;
use super::response_freshness::{Fresh, is_current};
use super::retry::ReadRetry;
use super::{Client, new_request, reads};

/// Timeout for one node to report the time before the next node is queried.
const CLOCK_QUERY_TIMEOUT: Duration = Duration::from_secs(1);
/// Overall timeout for reading the cluster's clock, after which no more nodes are queried. Allows
/// for a few unreachable nodes.
const CLOCK_SYNC_TIMEOUT: Duration = Duration::from_secs(3);
/// The smallest offset in ms between the local and the cluster's clock that could explain the
/// rejection of a request's timestamp.
const CLOCK_OFFSET_MS_MIN: u64 = 60_000;
/// The rejection code for a request whose timestamp is too old.
pub(crate) const REQUEST_TOO_OLD: &str = "request-too-old";
const REQUEST_FROM_FUTURE: &str = "request-from-future";

/// The offset of log time from the local clock in ms, or `None` if not yet known. Shared between
/// clones.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClusterClock(Arc<Mutex<Option<i64>>>);

impl ClusterClock {
    /// Updates the clock offset from a response that has just arrived.
    pub(crate) fn observe(&self, response: &impl Fresh) {
        if let Some(freshness) = response.freshness().filter(|_| is_current(response)) {
            let ahead = freshness.now_ms.cast_signed().wrapping_sub(wall_ms().cast_signed());
            *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(ahead);
        }
    }

    pub(crate) fn reset(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    fn offset_ms(&self) -> Option<i64> {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the local time in ms since the Unix epoch. A clock set before the epoch yields 0, which
/// nodes reject.
pub(crate) fn wall_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    now.map_or(0, |now| now.as_millis() as u64)
}

impl Client {
    /// Creates an administrative request with a random id, timestamped with the cluster's clock if
    /// a node reports it.
    pub async fn new_request(&self) -> stored::Request {
        self.sync_clock().await;
        self.timestamped_request()
    }

    /// Creates a request for a certificate, whose validity starts at the request's timestamp.
    ///
    /// Uses the cluster's clock, or the local clock if clients control the cluster's time, as in a
    /// replay.
    pub async fn new_dated_request(&self) -> stored::Request {
        let response = self.query_log_time(|node| async move {
            let query = api::GetClusterRequest { linearizable: false };
            reads(node).get_cluster(query).await
        });
        let cluster = response.await.and_then(|response| response.cluster);
        match cluster.is_some_and(|cluster| cluster.replay) {
            true => new_request(),
            false => self.timestamped_request(),
        }
    }

    fn timestamped_request(&self) -> stored::Request {
        let (request, ahead) = (new_request(), self.clock.offset_ms().unwrap_or_default());
        let issued_at_ms = request.issued_at_ms.saturating_add_signed(ahead);
        let id = match &self.request_id_prefix {
            Some(action) => [&action[..], &request.id[action.len()..]].concat().into(),
            None => request.id,
        };
        stored::Request { id, issued_at_ms, elevation: None }
    }

    /// Queries the nodes for log time unless the offset is already known. If no node reports it,
    /// the local clock is used.
    async fn sync_clock(&self) {
        if self.clock.offset_ms().is_some() {
            return;
        }
        // The cheapest read whose response carries freshness.
        let response = self.query_log_time(|node| async move {
            reads(node).list_drills(api::ListDrillsRequest::default()).await
        });
        drop(response.await);
    }

    /// Queries each node once for log time. Returns the first response that carries it, if any.
    async fn query_log_time<T, F>(&self, query: impl Fn(Channel) -> F) -> Option<T>
    where
        T: Fresh,
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let started = Instant::now();
        let mut reading = ReadRetry::new(self);
        while started.elapsed() < CLOCK_SYNC_TIMEOUT
            && let Ok(Some((node, until))) = reading.next_node()
        {
            let until = until.min(Instant::now() + CLOCK_QUERY_TIMEOUT);
            match reading.answer(until, query(node)).await {
                Some(Ok(response)) => {
                    let response = response.into_inner();
                    self.clock.observe(&response);
                    if self.clock.offset_ms().is_some() {
                        return Some(response);
                    }
                }
                // Try the next node.
                Some(Err(_)) => {}
                None => reading.note_silence(),
            }
        }
        None
    }

    /// Adds the local clock offset to the message of a rejection caused by a request's timestamp.
    pub(crate) async fn add_clock_offset(&self, error: ClientError) -> ClientError {
        let ClientError::Refused { code, message } = error else { return error };
        if ![REQUEST_TOO_OLD, REQUEST_FROM_FUTURE].contains(&&*code) {
            return ClientError::Refused { code, message };
        }
        self.sync_clock().await;
        let description = match self.clock.offset_ms() {
            // The clocks agree, so the request really is that old.
            Some(ahead) if ahead.unsigned_abs() < CLOCK_OFFSET_MS_MIN => {
                return ClientError::Refused { code, message };
            }
            Some(ahead) => {
                let side = if ahead > 0 { "behind" } else { "ahead of" };
                let seconds = ahead.unsigned_abs() / 1_000;
                format!("this machine's clock is {seconds} s {side} the cluster's")
            }
            None => "compare this machine's clock with the cluster's".to_owned(),
        };
        ClientError::Refused { code, message: format!("{message}; {description}") }
    }
}
