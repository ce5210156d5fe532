//! The client of a cluster. It calls any node, and another one if that does not answer.
//!
//! ```text
//! identity file → Client ─┬─ channel to endpoint 1 (mutual TLS, opened when first used)
//!                         ├─ channel to endpoint 2
//!                         └─ …
//! ```
//!
//! [`Client`] makes calls. [`Ingress`] and [`Desktop`] keep the streams of front ends and agents
//! open, and move to another node when one is gone. [`Boards`] and [`watch::Watch`] follow the
//! state and the events at one node.
//!
//! A call is tried at one node after the other until the deadline, or for a second if every node
//! says that it is too early to ask again; a command does not wait for nodes that are down then.
//! A command carries what makes it safe to repeat (a contact id, a token, a request id), so the
//! client repeats it until its outcome is known; at the deadline it reports the outcome as unknown.
//! A node that hangs loses the call to another one within half a second, and later calls ask it last. One that works on a long
//! answer gets a share of the time.
//!
//! An identity may name the nodes of one city only. The others are remembered beside it, and asked when none of those it
//! names can answer.
//!
//! A node that has halted or is cut off still answers with the state it has. Reads therefore prefer
//! an answer that is current, and take the best other one only if there is none.
//!
//! While a cluster is upgraded, its older nodes do not know every call. One that does not is asked once. The others are
//! asked until one answers: for a second if it is a read, and until the deadline if it is a command. The error
//! `Unimplemented` means that none of them could answer.
//!
//! | module | what it is |
//! |---|---|
//! | `identity`, `new_key`, `token`, `invitation`, `program_key`, `bearer` | certificates, keys and secrets |
//! | `tls`, `renewal` | mutual TLS to nodes; renewal and reloading of the client certificate |
//! | `question` | what nodes can be asked |
//! | `endpoint`, `known_nodes`, `rounds`, `silence`, `slow`, `fresh`, `outcome`, `error`, `refusals` | the node to ask next, and what its answer is worth |
//! | `ingress`, `desktop` | the streams of a front end and of an agent |
//! | [`commands`], `outbox`, `timeline` | commands over streams that may break; actions that are due later |
//! | [`islands`] | cities that are cut off, and serve their own callers |
//! | `boards`, [`watch`], `history`, `replicas` | the state, the events, the last hours; whether all nodes agree |
//! | `administration`, `identities`, `duty`, [`webhook`], `backup` | what operators do |
//! | `clock` | the cluster's time, for requests |
//! | [`ssh_login`] | people who come in by SSH |
//! | [`live`], [`counters`], [`record`], [`labels`] | the present, counters and closed contacts in JSON; words for people |

#![warn(missing_docs)]

mod administration;
mod backup;
mod bearer;
mod boards;
mod clock;
pub mod commands;
pub mod counters;
mod desktop;
mod duty;
mod endpoint;
mod error;
mod export;
mod fresh;
mod history;
mod identities;
mod identity;
mod ingress;
mod invitation;
pub mod islands;
mod known_nodes;
pub mod labels;
pub mod live;
mod new_key;
mod outbox;
mod outcome;
mod program_key;
mod question;
pub mod record;
mod refusals;
mod renewal;
mod replicas;
mod rounds;
mod silence;
mod slow;
pub mod ssh_login;
#[cfg(test)]
mod tests;
mod timeline;
mod tls;
mod token;
pub mod watch;
pub mod webhook;

use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1 as stored;
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Response, Status};

pub use administration::administer_at;
pub use bearer::{Bearer, SessionSecret};
pub use boards::Boards;
use clock::ClusterClock;
pub use desktop::{Desktop, DesktopNews};
pub use endpoint::Endpoint;
pub use error::ClientError;
use error::{failed, is_elsewhere, is_too_early, may_be_begun, was_not_sent, words};
pub use export::Export;
pub use fresh::CURRENT_MS_MAX;
pub use fresh::Fresh;
use fresh::Worth;
pub use fresh::is_current;
pub use identity::{Identity, IdentityError};
pub use ingress::{Ingress, IngressNews, event_age_ms};
pub use invitation::Invitation;
pub use new_key::{NewKey, NewKeyError};
pub use outcome::Committed;
use outcome::{Outcome, outcome, too_late};
pub use program_key::ProgramKey;
pub use question::Question;
pub use renewal::RenewalError;
pub use replicas::Comparison;
use rounds::{Reading, Sending};
pub use silence::until_silent;
use ssh_login::elsewhere::Elsewhere;
use ssh_login::{THIS_MACHINE, Visit};
pub use timeline::Timeline;
pub use tls::{CertificateExpired, certificate_expiry_ms};
pub use token::{ADDRESSES_MAX as TOKEN_ADDRESSES_MAX, Secret};

/// Time limit for connecting to one node, before another one is asked.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time limit for the TLS handshake after that. The system takes connections for a process that hangs.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// Silence after which a connection with open streams is pinged, and the time limit for the answer. An agent notices a node
/// that hangs by this alone, while nothing is asked.
const PING_AFTER: Duration = Duration::from_secs(1);
const PONG_WITHIN: Duration = Duration::from_secs(5);
/// The least time that a node gets for an answer before another one is asked, if that much is left.
const ATTEMPT_MIN: Duration = Duration::from_secs(1);
/// Time limit for all other nodes to contradict one that reports "not found" or "not permitted", or to
/// complete the answer of one that lacks records. Also the time after which a read fails if some nodes do not know it and
/// the others are gone.
const OBJECTION: Duration = Duration::from_secs(1);
/// Time for which all nodes are asked again although each says that it is too early.
const TOO_EARLY: Duration = Duration::from_secs(1);
/// Pause before all endpoints are tried again.
const PAUSE: Duration = Duration::from_millis(50);
/// Largest answer in bytes: 1,000 agents of 1 KiB, with room.
const ANSWER_BYTES_MAX: usize = 32 << 20;

/// A client of a cluster. Clones share its connections.
#[derive(Clone, Debug)]
pub struct Client {
    /// The nodes by their endpoints, first those that its maker has named.
    nodes: Vec<(String, Channel)>,
    /// The number of those. The others are asked when none of them can answer.
    named: usize,
    deadline: Duration,
    /// The elevation under which it makes requests.
    elevation: Option<u64>,
    /// The beginning of the ids of its requests. None: they have nothing in common.
    act: Option<[u8; ACT_BYTES]>,
    /// The clock that dates its requests.
    clock: ClusterClock,
}

impl Client {
    /// A client with the principal of `identity`. It uses `endpoints`, or those of the identity if
    /// there are none; then it knows the other nodes, too, that are remembered beside the identity.
    /// Connects on first use; each call takes at most `deadline`.
    ///
    /// A log-in by SSH begins at the node of its machine, whatever the endpoints.
    ///
    /// Must be called within a tokio runtime.
    pub fn new(
        identity: &Identity,
        endpoints: &[String],
        deadline: Duration,
    ) -> Result<Self, ClientError> {
        match endpoints {
            _ if identity.visit.is_some() => {
                Self::of(identity, &[THIS_MACHINE.to_owned()], &identity.known(), deadline)
            }
            [] => Self::of(identity, &identity.endpoints, &identity.known(), deadline),
            named => Self::only_at(identity, named, deadline),
        }
    }

    /// Like [`new`](Self::new), but it asks these nodes and no others, also for a log-in by SSH. There must be one at least.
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
        known: &[String],
        deadline: Duration,
    ) -> Result<Self, ClientError> {
        if endpoints.is_empty() && known.is_empty() {
            return Err(ClientError::NoEndpoint);
        }
        let nodes = endpoints.iter().map(|endpoint| {
            let channel = channel(identity, endpoint)?;
            Ok((endpoint.clone(), channel))
        });
        let (nodes, clock) = (nodes.collect::<Result<_, _>>()?, ClusterClock::default());
        let named =
            Self { nodes, named: endpoints.len(), deadline, elevation: None, act: None, clock };
        named.and_known(identity, known)
    }

    /// This client with the nodes that its identity [remembers](Identity::remember) by now. It keeps the connections that it
    /// has.
    ///
    /// Must be called within a tokio runtime.
    pub fn with_known(&self, identity: &Identity) -> Result<Self, ClientError> {
        self.clone().and_known(identity, &identity.known())
    }

    fn and_known(mut self, identity: &Identity, known: &[String]) -> Result<Self, ClientError> {
        let mut others = self.nodes.split_off(self.named);
        for endpoint in known {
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

    /// A client whose requests of administration name this elevation, as consoles must. They are
    /// refused as `not-elevated` after it has ended. 0: a console that only looks. None: no
    /// elevation is needed.
    pub fn under(self, elevation: Option<u64>) -> Self {
        Self { elevation, ..self }
    }

    /// A client whose requests of administration are one act together, such as the move of several agents: their ids begin
    /// with the same [`ACT_BYTES`], by which the audit trail finds all of them.
    pub fn for_one_act(self) -> Self {
        Self { act: Some(rand::random()), ..self }
    }

    /// This client with another deadline for each call.
    pub fn within(self, deadline: Duration) -> Self {
        Self { deadline, ..self }
    }

    /// Puts this client's elevation into a request.
    fn sign(&self, request: stored::Request) -> stored::Request {
        stored::Request { elevation: self.elevation, ..request }
    }

    /// The nodes that it asks, by their endpoints.
    pub fn nodes(&self) -> impl Iterator<Item = (&str, &Channel)> {
        self.nodes.iter().map(|(endpoint, channel)| (endpoint.as_str(), channel))
    }

    /// The nodes in the order in which calls ask them: those that kept an earlier one waiting for nothing are the last.
    pub fn nodes_to_ask(&self) -> impl Iterator<Item = (&str, &Channel)> {
        let nodes = slow::in_order(&self.nodes).into_iter();
        nodes.map(|(endpoint, channel)| (endpoint.as_str(), channel))
    }

    /// Takes note of a call that its user made over a node's channel: how long it took, and whether the node has answered.
    /// This decides which nodes later calls ask first.
    pub fn note_call(endpoint: &str, took: Duration, has_answered: bool) {
        slow::note(endpoint, took, has_answered);
    }

    /// Whether its maker has named this node. The others are remembered.
    fn is_named(&self, endpoint: &str) -> bool {
        self.nodes[..self.named].iter().any(|(named, _)| named == endpoint)
    }

    /// Asks one node after the other until one answers.
    pub async fn read<T, F>(&self, ask: impl Fn(Channel) -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.read_preferring(ask, |_| Worth::Whole, |_, _| false).await
    }

    /// Asks one node after the other until one gives a current answer: the node has not halted,
    /// knows a leader, has heard of it a moment ago, and is not far behind. Without one, returns the
    /// best other answer; its user should show how old it is. If the node lacks records, the others
    /// get as long as it took, and a second at least, to give a complete answer.
    pub async fn read_fresh<T, F>(&self, ask: impl Fn(Channel) -> F) -> Result<T, ClientError>
    where
        T: Fresh,
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let answer = self.read_preferring(ask, fresh::worth, fresh::is_better).await?;
        self.clock.note(&answer);
        Ok(answer)
    }

    /// Returns the first whole answer, or after a round the best other one. A node that is behind
    /// may report "not found" or "not permitted": that counts unless another node has a current
    /// answer.
    async fn read_preferring<T, F>(
        &self,
        ask: impl Fn(Channel) -> F,
        worth: impl Fn(&T) -> Worth,
        is_better: impl Fn(&T, &T) -> bool,
    ) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let mut reading = Reading::new(self);
        loop {
            let mut best: Option<T> = None;
            while let Some((node, until)) = reading.next_node()? {
                match reading.answer(until, ask(node)).await {
                    Some(Ok(answer)) => {
                        reading.note_heard();
                        let answer = answer.into_inner();
                        match worth(&answer) {
                            Worth::Whole => return Ok(answer),
                            worth => reading.note_answer(&worth),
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

    /// The deadline for one node's answer.
    fn attempt(&self, until: Instant) -> Instant {
        let nodes = u32::try_from(self.nodes.len()).unwrap_or(u32::MAX);
        let share = (self.deadline / nodes).max(ATTEMPT_MIN);
        until.min(Instant::now() + share)
    }

    /// Sends a command to one node after the other until its outcome is known. `send` must send the
    /// same command each time, with the ids that make it safe to repeat.
    pub async fn command<F>(&self, send: impl Fn(Channel) -> F) -> Result<Committed, ClientError>
    where
        F: Future<Output = Result<Response<api::Answer>, Status>>,
    {
        let mut sending = Sending::new(self);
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

/// Noted for a node that does not answer.
const NO_ANSWER: &str = "no answer in time";

/// The last answer of each node. Kept apart, so that a dead node does not hide another one's error.
#[derive(Default)]
struct Heard(BTreeMap<String, String>);

impl Heard {
    /// Silence does not replace an earlier answer, which says more.
    fn note(&mut self, endpoint: &str, words: String) {
        if words != NO_ANSWER || !self.0.contains_key(endpoint) {
            self.0.insert(endpoint.to_owned(), words);
        }
    }

    fn words(&self) -> String {
        if self.0.is_empty() {
            return "none was reached".to_owned();
        }
        let said = self.0.iter().map(|(endpoint, words)| format!("{endpoint}: {words}"));
        said.collect::<Vec<_>>().join("; ")
    }
}

/// Bytes with which the ids of requests begin that are one act. Those of other requests differ in them, as they are random.
pub const ACT_BYTES: usize = 8;

/// A new request of administration: a random id, dated by the clock of this machine.
/// [`Client::new_request`] uses the cluster's clock.
pub fn new_request() -> stored::Request {
    let id: u128 = rand::random();
    let id = id.to_be_bytes().to_vec().into();
    stored::Request { id, issued_at_ms: clock::wall_ms(), elevation: None }
}

/// The channel of a log-in by SSH to a node.
fn visit_channel(
    identity: &Identity,
    visit: &Visit,
    endpoint: &str,
) -> Result<Channel, ClientError> {
    // A placeholder: the connector knows the address, and makes TLS.
    let node = tonic::transport::Endpoint::from_static("http://ssh")
        .http2_keep_alive_interval(PING_AFTER)
        .keep_alive_timeout(PONG_WITHIN);
    let node = addressed(node, identity.island)?;
    if endpoint == THIS_MACHINE {
        return Ok(node.connect_with_connector_lazy(visit.clone()));
    }
    let elsewhere = Elsewhere::new(visit, endpoint, identity.any_node())
        .map_err(|why| ClientError::BadIdentity { why: why.to_string() })?;
    let node = node.connect_timeout(CONNECT_TIMEOUT + HANDSHAKE_TIMEOUT);
    Ok(node.connect_with_connector_lazy(elsewhere))
}

/// Has the node answer calls for an island that it has, if there is one, and not for itself.
fn addressed(
    node: tonic::transport::Endpoint,
    island: Option<u64>,
) -> Result<tonic::transport::Endpoint, ClientError> {
    let Some(epoch) = island else { return Ok(node) };
    let authority = proto::island_authority(epoch);
    let bad = || ClientError::BadEndpoint { endpoint: authority.clone() };
    Ok(node.origin(format!("https://{authority}").parse().map_err(|_| bad())?))
}

/// Whether it is host:port.
fn is_endpoint(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty() && port.parse::<u16>().is_ok() && !host.contains('/')
    })
}

fn channel(identity: &Identity, endpoint: &str) -> Result<Channel, ClientError> {
    if let Some(visit) = &identity.visit {
        return visit_channel(identity, visit, endpoint);
    }
    let bad = || ClientError::BadEndpoint { endpoint: endpoint.to_owned() };
    if !is_endpoint(endpoint) {
        return Err(bad());
    }
    // The scheme `http` keeps tonic from adding TLS to the connector's. Requests name the `https` origin.
    let node = tonic::transport::Endpoint::from_shared(format!("http://{endpoint}"));
    let origin = format!("https://{endpoint}").parse().map_err(|_| bad())?;
    Ok(addressed(node.map_err(|_| bad())?.origin(origin), identity.island)?
        .http2_keep_alive_interval(PING_AFTER)
        .keep_alive_timeout(PONG_WITHIN)
        .connect_with_connector_lazy(tls::Connector::new(identity)?))
}

/// A client of a node's Reads service.
pub fn reads(channel: Channel) -> ReadsClient<Channel> {
    ReadsClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX)
}

/// Largest answer in bytes that clients should accept.
pub const fn answer_bytes_max() -> usize {
    ANSWER_BYTES_MAX
}
