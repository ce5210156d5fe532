//! The [`Client`]: identities, channels to nodes, retries and failover.

pub(crate) mod clock;
pub(crate) mod error;
pub(crate) mod identity;
mod known_nodes;
pub(crate) mod liveness;
pub(crate) mod outcome;
pub(crate) mod response_freshness;
pub(crate) mod retry;
pub(crate) mod slow_nodes;
pub(crate) mod ssh_login;
mod ssh_remote;
#[cfg(test)]
mod tests;
pub(crate) mod tls;
pub(crate) mod translation;

use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1 as stored;
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Response, Status};

use clock::ClusterClock;
use error::ClientError;
use identity::Identity;
use outcome::Committed;
use response_freshness::{Fresh, ResponseQuality};
use retry::{CommandRetry, ReadRetry};
use ssh_login::{SshSession, THIS_MACHINE};
use ssh_remote::RemoteConnector;

/// Timeout for connecting to one node before trying another.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for the TLS handshake. The OS accepts connections even for a process that hangs.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// Keep-alive interval and timeout for connections with open streams. This is the only way for an
/// idle agent to detect a hung node.
pub(crate) const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
pub(crate) const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);
/// Minimum time that a node gets to respond before another is tried, deadline permitting.
pub(crate) const ATTEMPT_TIMEOUT_MIN: Duration = Duration::from_secs(1);
/// How long a read waits for a better response from another node after a "not found", "not
/// permitted" or incomplete response.
///
/// Also limits how long a read is retried if some nodes do not implement it and the rest are down.
pub(crate) const BETTER_RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to keep retrying a request while every node responds with "retry later".
pub(crate) const RETRY_LATER_TIMEOUT: Duration = Duration::from_secs(1);
/// Pause before all endpoints are tried again.
pub(crate) const RETRY_DELAY: Duration = Duration::from_millis(50);
/// Maximum response size: 1,000 agents of 1 KiB each, with headroom.
pub(crate) const ANSWER_BYTES_MAX: usize = 32 << 20;

/// A cluster client. Clones share connections.
#[derive(Clone, Debug)]
pub struct Client {
    /// The nodes by endpoint, with the explicitly configured nodes first.
    pub(crate) nodes: Vec<(String, Channel)>,
    /// Number of explicitly configured nodes. The rest are tried only when none of these can
    /// respond.
    pub(crate) configured_count: usize,
    pub(crate) deadline: Duration,
    /// Whether each node gets only its share of the deadline. A query that computes for seconds needs
    /// all of it, or every node would start the same work in turn. A silent node is skipped either way.
    pub(crate) splits_deadline: bool,
    /// Whether a timeout at a live node is reported as a slow query instead of as an outage.
    pub(crate) reports_slow_query: bool,
    /// The id of the elevation (time-limited write access) attached to administrative requests.
    pub(crate) elevation: Option<u64>,
    /// A common prefix for request ids, or `None` for fully random ids.
    pub(crate) request_id_prefix: Option<[u8; ACT_BYTES]>,
    /// The clock used to timestamp requests.
    pub(crate) clock: ClusterClock,
}

impl Client {
    /// Creates a client that acts as the principal of `identity`. It connects lazily, and each call
    /// takes at most `deadline`.
    ///
    /// If `endpoints` is empty, the client uses the identity's endpoints and its cached nodes. An
    /// SSH login always starts at the local node, regardless of `endpoints`.
    ///
    /// Must be called within a tokio runtime.
    pub fn new(
        identity: &Identity,
        endpoints: &[String],
        deadline: Duration,
    ) -> Result<Self, ClientError> {
        match endpoints {
            _ if identity.ssh_session.is_some() => {
                Self::of(identity, &[THIS_MACHINE.to_owned()], &identity.cached_nodes(), deadline)
            }
            [] => Self::of(identity, &identity.endpoints, &identity.cached_nodes(), deadline),
            named => Self::only_at(identity, named, deadline),
        }
    }

    /// Like [`new`](Self::new), but uses only `endpoints`, even for an SSH login. `endpoints` must
    /// not be empty.
    #[doc(alias = "with_endpoints")]
    pub fn only_at(
        identity: &Identity,
        endpoints: &[String],
        deadline: Duration,
    ) -> Result<Self, ClientError> {
        Self::of(identity, endpoints, &[], deadline)
    }

    fn of(
        identity: &Identity,
        endpoints: &[String],
        cached: &[String],
        deadline: Duration,
    ) -> Result<Self, ClientError> {
        if endpoints.is_empty() && cached.is_empty() {
            return Err(ClientError::NoEndpoint);
        }
        let nodes = endpoints.iter().map(|endpoint| {
            let channel = channel(identity, endpoint)?;
            Ok((endpoint.clone(), channel))
        });
        let (nodes, clock) = (nodes.collect::<Result<_, _>>()?, ClusterClock::default());
        let named = Self {
            nodes,
            configured_count: endpoints.len(),
            deadline,
            elevation: None,
            request_id_prefix: None,
            splits_deadline: true,
            reports_slow_query: false,
            clock,
        };
        named.with_cached_nodes(identity, cached)
    }

    /// Returns a clone that uses the nodes currently [cached](Identity::remember) by `identity`.
    /// Existing connections are kept.
    ///
    /// Must be called within a tokio runtime.
    #[doc(alias = "with_cached_nodes")]
    pub fn with_known(&self, identity: &Identity) -> Result<Self, ClientError> {
        self.clone().with_cached_nodes(identity, &identity.cached_nodes())
    }

    fn with_cached_nodes(
        mut self,
        identity: &Identity,
        cached: &[String],
    ) -> Result<Self, ClientError> {
        let mut others = self.nodes.split_off(self.configured_count);
        for endpoint in cached {
            if self.nodes.iter().any(|(other, _)| other == endpoint) {
                continue;
            }
            let at = others.iter().position(|(other, _)| other == endpoint);
            let node = match at {
                Some(at) => others.swap_remove(at),
                None => (endpoint.clone(), channel(identity, endpoint)?),
            };
            self.nodes.push(node);
        }
        Ok(self)
    }

    /// Sets the elevation attached to administrative requests, as consoles must.
    ///
    /// Requests are rejected as `not-elevated` once the elevation has ended. Pass `Some(0)` for a
    /// read-only console, or `None` if no elevation is needed.
    pub fn with_elevation(self, elevation: Option<u64>) -> Self {
        Self { elevation, ..self }
    }

    /// Groups this client's administrative requests into one action, such as moving several agents.
    /// Their ids share the first [`ACT_BYTES`] bytes, which links them in the audit log.
    #[doc(alias = "for_one_action")]
    pub fn for_one_act(self) -> Self {
        Self { request_id_prefix: Some(rand::random()), ..self }
    }

    /// Sets the deadline of each call.
    pub fn with_deadline(self, deadline: Duration) -> Self {
        Self { deadline, ..self }
    }

    /// Returns a clone for a query that may compute for seconds, such as a report or a search. A node
    /// that answers probes keeps the whole deadline.
    pub(crate) fn for_long_query(&self) -> Self {
        Self { splits_deadline: false, reports_slow_query: true, ..self.clone() }
    }

    /// Attaches this client's elevation to a request.
    pub(crate) fn attach_elevation(&self, request: stored::Request) -> stored::Request {
        stored::Request { elevation: self.elevation, ..request }
    }

    /// Returns the client's nodes as pairs of endpoint and channel.
    pub fn nodes(&self) -> impl Iterator<Item = (&str, &Channel)> {
        self.nodes.iter().map(|(endpoint, channel)| (endpoint.as_str(), channel))
    }

    /// Returns the nodes in the order in which calls try them. Nodes that recently stalled a call
    /// come last.
    #[doc(alias = "nodes_in_retry_order")]
    pub fn nodes_to_ask(&self) -> impl Iterator<Item = (&str, &Channel)> {
        let nodes = slow_nodes::in_order(&self.nodes).into_iter();
        nodes.map(|(endpoint, channel)| (endpoint.as_str(), channel))
    }

    /// Records the duration and outcome of a call made directly over a node's channel. This affects
    /// the order in which later calls try nodes.
    #[doc(alias = "record_call")]
    pub fn note_call(endpoint: &str, elapsed: Duration, has_responded: bool) {
        slow_nodes::record_call(endpoint, elapsed, has_responded);
    }

    /// Returns whether `endpoint` was explicitly configured rather than cached.
    fn is_configured(&self, endpoint: &str) -> bool {
        self.nodes[..self.configured_count].iter().any(|(named, _)| named == endpoint)
    }

    /// Sends a read request to each node in turn until one responds.
    pub async fn read<T, F>(&self, call: impl Fn(Channel) -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.read_preferring(call, |_| ResponseQuality::Complete, |_, _| false).await
    }

    /// Tries each node in turn until one returns a current response.
    ///
    /// A response is current if the node has not halted, has had recent contact with a leader and
    /// is not far behind. If there is none, this returns the best stale response, whose age the
    /// caller should display. If a node lacks records, the other nodes get as long as that node
    /// took, and at least one second, to return a complete response.
    pub async fn read_fresh<T, F>(&self, call: impl Fn(Channel) -> F) -> Result<T, ClientError>
    where
        T: Fresh,
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let answer = self
            .read_preferring(
                call,
                response_freshness::response_quality,
                response_freshness::is_better,
            )
            .await?;
        self.clock.observe(&answer);
        Ok(answer)
    }

    /// Sends a read request to each node in turn. Returns the first current and complete response,
    /// or the best response after one round.
    ///
    /// A lagging node may report "not found" or "not permitted". That error is returned unless
    /// another node has a current response.
    pub(crate) async fn read_preferring<T, F>(
        &self,
        call: impl Fn(Channel) -> F,
        quality: impl Fn(&T) -> ResponseQuality,
        is_better: impl Fn(&T, &T) -> bool,
    ) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let mut reading = ReadRetry::new(self);
        loop {
            let mut best: Option<T> = None;
            while let Some((node, until)) = reading.next_node()? {
                match reading.answer(until, call(node)).await {
                    Some(Ok(answer)) => {
                        reading.note_heard();
                        let answer = answer.into_inner();
                        match quality(&answer) {
                            ResponseQuality::Complete => return Ok(answer),
                            quality => reading.note_answer(&quality),
                        }
                        if best.as_ref().is_none_or(|best| is_better(&answer, best)) {
                            best = Some(answer);
                        }
                    }
                    Some(Err(status)) => reading.note_error(&status)?,
                    None => reading.note_silence(),
                }
            }
            if let Some(best) = best {
                return Ok(best);
            }
            reading.begin_again().await?;
        }
    }

    /// Returns the deadline for one node's response.
    pub(crate) fn attempt_deadline(&self, until: Instant) -> Instant {
        let nodes = u32::try_from(self.nodes.len()).unwrap_or(u32::MAX);
        let share = (self.deadline / nodes).max(ATTEMPT_TIMEOUT_MIN);
        until.min(Instant::now() + share)
    }

    /// Sends a command to each node in turn until its outcome is known. `send` must send the same
    /// command each time, including the ids that make it idempotent.
    pub async fn command<F>(&self, send: impl Fn(Channel) -> F) -> Result<Committed, ClientError>
    where
        F: Future<Output = Result<Response<api::Answer>, Status>>,
    {
        let mut sending = CommandRetry::new(self);
        loop {
            while let Some((node, until)) = sending.next_node() {
                let answer = sending.answer(until, send(node)).await;
                if let Some(outcome) = sending.outcome(answer).await {
                    return outcome;
                }
            }
            sending.begin_again().await?;
        }
    }
}

/// The message recorded for a node that does not respond.
pub(crate) const NO_RESPONSE: &str = "no response before the timeout";

/// The last response of each node, kept separately so that a dead node does not mask another node's
/// error.
#[derive(Default)]
pub(crate) struct LastResponses(BTreeMap<String, String>);

impl LastResponses {
    /// Records a response. A timeout does not overwrite an earlier, more informative response.
    pub(crate) fn record(&mut self, endpoint: &str, message: String) {
        if message != NO_RESPONSE || !self.0.contains_key(endpoint) {
            self.0.insert(endpoint.to_owned(), message);
        }
    }

    pub(crate) fn summary(&self) -> String {
        if self.0.is_empty() {
            return "no node could be reached".to_owned();
        }
        let lines = self.0.iter().map(|(endpoint, message)| format!("{endpoint}: {message}"));
        lines.collect::<Vec<_>>().join("; ")
    }
}

/// Length of the id prefix shared by the requests of one action. Unrelated requests have random,
/// and thus different, prefixes.
#[doc(alias = "ACTION_PREFIX_BYTES")]
pub const ACT_BYTES: usize = 8;

/// Creates an administrative request with a random id, timestamped with the local clock.
/// [`Client::new_request`] uses the cluster's clock instead.
pub fn new_request() -> stored::Request {
    let id: u128 = rand::random();
    let id = id.to_be_bytes().to_vec().into();
    stored::Request { id, issued_at_ms: clock::wall_ms(), elevation: None }
}

/// Creates the channel from an SSH login to a node.
pub(crate) fn ssh_login_channel(
    identity: &Identity,
    ssh_session: &SshSession,
    endpoint: &str,
) -> Result<Channel, ClientError> {
    // A placeholder URI: the connector knows the address and handles TLS.
    let node = tonic::transport::Endpoint::from_static("http://ssh")
        .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT);
    let node = route_to_island(node, identity.island_epoch)?;
    if endpoint == THIS_MACHINE {
        return Ok(node.connect_with_connector_lazy(ssh_session.clone()));
    }
    let connector = RemoteConnector::new(ssh_session, endpoint, identity.shared_node_name())
        .map_err(|why| ClientError::BadIdentity { why: why.to_string() })?;
    let node = node.connect_timeout(CONNECT_TIMEOUT + HANDSHAKE_TIMEOUT);
    Ok(node.connect_with_connector_lazy(connector))
}

/// Routes calls to the island with the given epoch, if any, instead of to the node that hosts it.
pub(crate) fn route_to_island(
    node: tonic::transport::Endpoint,
    island: Option<u64>,
) -> Result<tonic::transport::Endpoint, ClientError> {
    let Some(epoch) = island else { return Ok(node) };
    let authority = proto::island_authority(epoch);
    let bad = || ClientError::BadEndpoint { endpoint: authority.clone() };
    Ok(node.origin(format!("https://{authority}").parse().map_err(|_| bad())?))
}

/// Returns whether `text` has the form `host:port`.
pub(crate) fn is_endpoint(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty() && port.parse::<u16>().is_ok() && !host.contains('/')
    })
}

pub(crate) fn channel(identity: &Identity, endpoint: &str) -> Result<Channel, ClientError> {
    if let Some(ssh_session) = &identity.ssh_session {
        return ssh_login_channel(identity, ssh_session, endpoint);
    }
    let bad = || ClientError::BadEndpoint { endpoint: endpoint.to_owned() };
    if !is_endpoint(endpoint) {
        return Err(bad());
    }
    // The `http` scheme stops tonic from adding its own TLS on top of the connector's. Requests use
    // the `https` origin.
    let node = tonic::transport::Endpoint::from_shared(format!("http://{endpoint}"));
    let origin = format!("https://{endpoint}").parse().map_err(|_| bad())?;
    Ok(route_to_island(node.map_err(|_| bad())?.origin(origin), identity.island_epoch)?
        .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
        .connect_with_connector_lazy(tls::Connector::new(identity)?))
}

/// Creates a client for a node's Reads service.
pub fn reads(channel: Channel) -> ReadsClient<Channel> {
    ReadsClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

/// Returns the maximum response size in bytes that clients should accept.
#[doc(alias = "response_bytes_max")]
pub const fn answer_bytes_max() -> usize {
    ANSWER_BYTES_MAX
}
