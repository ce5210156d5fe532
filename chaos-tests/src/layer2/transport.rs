//! Client connections to real nodes: gRPC over TLS with identities from the cluster CA, dialled
//! from the client's site through the proxy.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::codec::{encode_submission, event_from_stored};
use acd::command::Submission;
use acd::event::Event;
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId};
use futures::stream;
use hyper::Uri;
use node::environment::{SystemClock, TcpConnectorFrom, WallClock};
use node::identity::{CertificateAuthority, Identity, Validity, client_config, node_name};
use node::rpc::{Channel, DialConfig, Timer};
use node::submit::outcome_from_wire;
use openraft_rt_tokio::TokioRuntime;
use proto::api::v1 as api;
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::submit_request::Command;
use proto::api::v1::watch_response::{News, Why};
use proto::api::v1::watches_client::WatchesClient;
use proto::grpc::health::v1::HealthCheckRequest;
use proto::grpc::health::v1::health_check_response::ServingStatus;
use proto::grpc::health::v1::health_client::HealthClient;
use tokio::time::timeout;

use super::RunError;
use super::cluster::{ADMIN, Cluster};
use super::net::{SITES, client_address, proxy_address, site_of};
use crate::history::{ContactPlace, Contacts, Outcome, ResumeToken};
use crate::workload::{Transport, Watch, WatchUpdate};

pub type Connection = Channel<TokioRuntime>;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Idle time before a keep-alive ping, and the timeout for its reply.
const KEEP_ALIVE: Duration = Duration::from_secs(2);
/// Timeout for querying a node's status.
const STATUS_TIMEOUT: Duration = Duration::from_millis(700);
/// Page size for listing contacts. Exceeds the workload's maximum number of live contacts.
const PAGE_SIZE: u32 = 1_000;
const YEAR_MS: u64 = 365 * 86_400_000;
/// Maximum size of a message to a client, in bytes.
const MESSAGE_BYTES_MAX: usize = 32 << 20;

/// A gRPC transport that can call any node process as any principal.
pub struct ProcessTransport {
    operator: Identity,
    ca: CertificateAuthority,
    /// Directory for desktop identity files.
    dir: PathBuf,
    timer: Timer<TokioRuntime>,
    connections: Mutex<BTreeMap<(PrincipalId, u64), Connection>>,
}

/// Returns the origin URI for calls. The server is identified by its certificate, not by this URI.
pub fn origin() -> Uri {
    Uri::from_static("https://quorumcall")
}

impl ProcessTransport {
    /// Creates a transport that uses the CA written to the cluster's directory at bootstrap.
    ///
    /// # Errors
    ///
    /// Returns an error if the CA or the operator's identity cannot be read.
    pub fn new(cluster: &Cluster) -> Result<Self, RunError> {
        let operator = Identity::load(&cluster.bootstrap_dir().join("operator.identity"));
        let ca = CertificateAuthority::load(&cluster.bootstrap_dir().join("ca.pem"));
        Ok(Self {
            operator: operator.map_err(|error| RunError(error.to_string()))?,
            ca: ca.map_err(|error| RunError(error.to_string()))?,
            dir: cluster.bootstrap_dir(),
            timer: Timer::start(),
            connections: Mutex::default(),
        })
    }

    /// Returns the shared connection from `principal` to `node`.
    ///
    /// A principal named after a site dials from that site. The administrator and gateways dial
    /// from the node's own site.
    ///
    /// # Errors
    ///
    /// Returns an error if a certificate cannot be issued.
    pub fn connection(&self, principal: &PrincipalId, node: u64) -> Result<Connection, RunError> {
        // Ignore poisoning: the data is consistent after every statement.
        let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(connection) = connections.get(&(principal.clone(), node)) {
            return Ok(connection.clone());
        }
        let connection = self.dial(principal, node)?;
        connections.insert((principal.clone(), node), connection.clone());
        Ok(connection)
    }

    /// Creates a dedicated connection from `principal` to `node`.
    ///
    /// # Errors
    ///
    /// Returns an error if a certificate cannot be issued.
    pub fn dial(&self, principal: &PrincipalId, node: u64) -> Result<Connection, RunError> {
        let issued;
        let identity = if principal == self.operator.principal() {
            &self.operator
        } else {
            issued = self.issue(principal)?;
            &issued
        };
        let named_after = |site: &usize| principal.as_str().contains(SITES[*site]);
        let site = (0..SITES.len()).find(named_after).unwrap_or(site_of(node));
        let tls = client_config(identity, Arc::new(SystemClock));
        let dial = DialConfig {
            connector: Arc::new(TcpConnectorFrom { source: client_address(site) }),
            address: proxy_address(node).to_string(),
            server_name: node_name(self.ca.cluster(), NodeId(node)),
            tls: tls.map_err(|error| RunError(error.to_string()))?.into(),
            headers: Vec::new(),
            connect_timeout: CONNECT_TIMEOUT,
            keep_alive: KEEP_ALIVE,
        };
        Ok(Channel::new(dial, self.timer.clone()))
    }

    fn issue(&self, principal: &PrincipalId) -> Result<Identity, RunError> {
        let now_ms = SystemClock.now_ms();
        let (from, to) = (now_ms.saturating_sub(YEAR_MS), now_ms + YEAR_MS);
        let validity = Validity { not_before_ms: from, not_after_ms: to };
        let issued = self.ca.issue_to(principal, validity, &mut rand::rng());
        issued.map_err(|error| RunError(error.to_string()))
    }

    /// Returns endpoints for `nodes`, as used by an agent's desktop at `site`.
    ///
    /// # Errors
    ///
    /// Returns an error if a certificate cannot be issued or written.
    pub fn endpoints(
        &self,
        agent: &PrincipalId,
        site_name: usize,
        nodes: &[u64],
    ) -> Result<Vec<client::Endpoint>, RunError> {
        let path = self.dir.join(format!("{agent}.identity"));
        self.issue(agent)?.save(&path).map_err(|error| RunError(error.to_string()))?;
        let identity =
            client::Identity::load(&path).map_err(|error| RunError(error.to_string()))?;
        let identity = identity.from_address(client_address(site_name));
        let addresses: Vec<_> = nodes.iter().map(|node| proxy_address(*node).to_string()).collect();
        let client = client::Client::new(&identity, &addresses, CONNECT_TIMEOUT);
        let client = client.map_err(|error| RunError(error.to_string()))?;
        let endpoints = nodes.iter().zip(client.nodes()).map(|(node, (address, channel))| {
            let site = SITES[site_of(*node)].to_owned();
            client::Endpoint { site, address: address.to_owned(), channel: channel.clone() }
        });
        Ok(endpoints.collect())
    }

    fn admin(&self, node: u64) -> Option<Connection> {
        self.connection(self.operator.principal(), node).ok()
    }

    /// Returns a node's status, or `None` if it does not respond.
    pub async fn status(&self, node: u64) -> Option<api::GetClusterResponse> {
        let mut reads = ReadsClient::with_origin(self.admin(node)?, origin());
        let request = reads.get_cluster(api::GetClusterRequest { linearizable: false });
        Some(timeout(STATUS_TIMEOUT, request).await.ok()?.ok()?.into_inner())
    }

    /// Returns whether a node accepts sessions and streams.
    pub async fn is_serving(&self, node: u64) -> bool {
        let Some(connection) = self.admin(node) else { return false };
        let mut health = HealthClient::with_origin(connection, origin());
        let request = health.check(HealthCheckRequest::default());
        let answer = timeout(STATUS_TIMEOUT, request).await;
        answer.is_ok_and(|response| {
            response.is_ok_and(|response| response.into_inner().status() == ServingStatus::Serving)
        })
    }

    /// Watches a node's cluster events, such as new terms. Unlike contact events, they are also
    /// served by a node that is still catching up after a partition.
    pub(super) async fn watch_cluster(&self, node: u64) -> Result<ProcessWatch, RunError> {
        let connection = self.connection(self.operator.principal(), node)?;
        let kinds = vec![api::watch_request::Kind::Cluster.into()];
        let request =
            api::WatchRequest { after: None, filter: Some(api::watch_request::Filter { kinds }) };
        let response = WatchesClient::with_origin(connection, origin()).watch(request).await;
        let response = response
            .map_err(|status| RunError(format!("node {node} cannot be watched: {status}")))?;
        Ok(ProcessWatch { stream: response.into_inner(), listed: None, partial_entry: Vec::new() })
    }

    /// Returns a node's live contacts, with metadata on how current the node's state is. Returns
    /// `None` if the node does not respond or the contacts exceed one page.
    pub async fn contacts(&self, node: u64) -> Option<(api::Freshness, Contacts)> {
        let mut reads = ReadsClient::with_origin(self.admin(node)?, origin())
            .max_decoding_message_size(MESSAGE_BYTES_MAX);
        let request = api::ListContactsRequest { page_size: PAGE_SIZE, ..Default::default() };
        let list = reads.list_contacts(request).await.ok()?.into_inner();
        let contacts: Option<Contacts> = list.contacts.into_iter().map(contact).collect();
        let contacts = contacts.filter(|contacts| contacts.len() as u64 == list.total)?;
        Some((list.freshness?, contacts))
    }
}

fn contact(status: api::ContactStatus) -> Option<(ContactId, ContactPlace)> {
    let place = match (status.stage.as_str(), status.with) {
        ("scheduled", _) => ContactPlace::Scheduled,
        ("queued", _) => ContactPlace::Queued,
        ("stranded", _) => ContactPlace::Stranded,
        (stage, Some(with)) => ContactPlace::WithAgent {
            agent: AgentId::new(&with.agent).ok()?,
            token: OfferToken(with.token),
            stage: static_stage_name(stage)?,
        },
        _ => return None,
    };
    Some((ContactId::new(&status.id).ok()?, place))
}

/// Returns the `'static` copy of a contact stage name, or `None` if the stage is unknown.
fn static_stage_name(stage: &str) -> Option<&'static str> {
    ["offered", "accepted", "connected", "held", "wrap-up"].into_iter().find(|word| *word == stage)
}

impl Transport for ProcessTransport {
    type Watch = ProcessWatch;

    async fn submit(&self, node: u64, submission: Submission) -> Outcome {
        let Ok(connection) = self.connection(&submission.principal, node) else {
            return Outcome::Unknown;
        };
        let mut client = CommandsClient::with_origin(connection, origin());
        let bytes = encode_submission(&submission).into();
        let command = Command { tag: 1, submission: bytes, arrival: false, leads: false };
        let once = stream::iter([api::SubmitRequest { commands: vec![command] }]);
        let Ok(responses) = client.submit(once).await else { return Outcome::Unknown };
        let Ok(Some(response)) = responses.into_inner().message().await else {
            return Outcome::Unknown;
        };
        match response.outcomes.into_iter().next().map(outcome_from_wire) {
            Some((_, answer)) => Outcome::of_response(answer),
            None => Outcome::Unknown,
        }
    }

    async fn watch(&self, node: u64, from: Option<ResumeToken>) -> Option<Self::Watch> {
        let (after, listed) = match from {
            Some(token) => (token, None),
            None => {
                let (freshness, contacts) = self.contacts(node).await?;
                let token = resume_token(freshness.token?);
                (token, Some(WatchUpdate::Listed { token, contacts }))
            }
        };
        let mut watches = WatchesClient::with_origin(self.admin(node)?, origin())
            .max_decoding_message_size(MESSAGE_BYTES_MAX);
        let token = api::Token { epoch: after.epoch, index: after.index };
        let request = api::WatchRequest { after: Some(token), filter: None };
        let stream = watches.watch(request).await.ok()?.into_inner();
        Some(ProcessWatch { stream, listed, partial_entry: Vec::new() })
    }
}

fn resume_token(token: api::Token) -> ResumeToken {
    ResumeToken { epoch: token.epoch, index: token.index }
}

/// An event watch on a real node process, over gRPC.
pub struct ProcessWatch {
    stream: tonic::Streaming<api::WatchResponse>,
    listed: Option<WatchUpdate>,
    /// Events received so far for a log entry that spans several stream messages.
    partial_entry: Vec<Event>,
}

impl Watch for ProcessWatch {
    async fn next(&mut self) -> WatchUpdate {
        if let Some(listed) = self.listed.take() {
            return listed;
        }
        loop {
            let Ok(Some(response)) = self.stream.message().await else { return WatchUpdate::Ended };
            let token = response.token.map(resume_token);
            match (response.news, token) {
                (Some(News::Started(_)), _) => {}
                (Some(News::Entry(entry)), Some(token)) => {
                    for event in entry.events {
                        // Nodes of the same version send only events that this binary can decode.
                        let Ok(event) = event_from_stored(event) else { return WatchUpdate::Ended };
                        self.partial_entry.push(event);
                    }
                    if !entry.more {
                        let events = Arc::new(std::mem::take(&mut self.partial_entry));
                        return WatchUpdate::Entry { token, events };
                    }
                }
                (Some(News::Ended(over)), _) if over.why() == Why::Compacted => {
                    return WatchUpdate::Compacted;
                }
                _ => return WatchUpdate::Ended,
            }
        }
    }
}

pub fn admin() -> PrincipalId {
    PrincipalId::new(ADMIN).expect("a valid name")
}
