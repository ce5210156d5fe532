//! Clients for real nodes: gRPC over TLS, with identities from the cluster CA.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acd::codec::encode_submission;
use acd::command::Submission;
use acd::ids::{NodeId, PrincipalId};
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use node::environment::{SystemClock, TcpConnector, WallClock};
use node::identity::{CertificateAuthority, Identity, Validity, client_config, node_name};
use node::rpc::{Channel, DialConfig, Timer};
use node::submit::{Answer, outcome_from_wire};
use openraft_rt_tokio::TokioRuntime;
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::submit_request::Command;
use proto::api::v1::{GetClusterRequest, SubmitRequest, SubmitResponse};
use tokio::sync::mpsc;

use crate::cluster::Cluster;

const YEAR_MS: u64 = 365 * 86_400_000;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for an RPC, longer than a node's own command timeout.
const CALL_TIMEOUT: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(25);

type Connection = Channel<TokioRuntime>;

/// Clients that call any node as any principal.
pub struct Clients {
    operator: Identity,
    ca: CertificateAuthority,
    addresses: Vec<String>,
    timer: Timer<TokioRuntime>,
    connections: Mutex<BTreeMap<(PrincipalId, u64), Connection>>,
}

impl Clients {
    /// Creates clients that use the CA written to the cluster's directory at bootstrap.
    pub fn for_cluster(cluster: &Cluster) -> Self {
        let operator = Identity::load(&cluster.bootstrap_path().join("operator.identity"));
        let operator = operator.expect("the first operator's identity");
        let ca = CertificateAuthority::load(&cluster.bootstrap_path().join("ca.pem"));
        let ca = ca.expect("the cluster's CA");
        Self {
            operator,
            ca,
            addresses: cluster.addresses.clone(),
            timer: Timer::start(),
            connections: Mutex::default(),
        }
    }

    fn issue(&self, principal: &PrincipalId) -> Identity {
        let now_ms = SystemClock.now_ms();
        let validity = Validity { not_before_ms: now_ms - YEAR_MS, not_after_ms: now_ms + YEAR_MS };
        let issued = self.ca.issue_to(principal, validity, &mut rand::rng());
        issued.expect("a certificate is issued for any non-node subject")
    }

    fn connection(&self, principal: &PrincipalId, node: u64) -> Connection {
        let mut connections = self.connections.lock().expect("the lock is not poisoned");
        let make = || {
            let issued;
            let identity = if principal == self.operator.principal() {
                &self.operator
            } else {
                issued = self.issue(principal);
                &issued
            };
            let dial = DialConfig {
                connector: Arc::new(TcpConnector),
                address: self.addresses[node as usize - 1].clone(),
                server_name: node_name(self.ca.cluster(), NodeId(node)),
                tls: client_config(identity, Arc::new(SystemClock))
                    .expect("a valid identity")
                    .into(),
                headers: Vec::new(),
                connect_timeout: CONNECT_TIMEOUT,
                keep_alive: CONNECT_TIMEOUT,
            };
            Channel::new(dial, self.timer.clone())
        };
        connections.entry((principal.clone(), node)).or_insert_with(make).clone()
    }

    /// Submits a command to one node, without retrying. Any error yields an unknown outcome.
    pub async fn submit(&self, node: u64, submission: &Submission) -> Answer {
        let channel = self.connection(&submission.principal, node);
        let origin = hyper::Uri::from_static("https://quorumcall");
        let mut client = CommandsClient::with_origin(channel, origin);
        let submission = encode_submission(submission).into();
        let command = Command { tag: 1, submission, arrival: false, leads: false };
        let once = stream::iter([SubmitRequest { commands: vec![command] }]);
        let call = async {
            let responses = client.submit(once).await.map_err(|status| status.to_string())?;
            let response = responses.into_inner().message().await;
            let response = response.map_err(|status| status.to_string())?;
            let outcome = response.and_then(|response| response.outcomes.into_iter().next());
            outcome.map(|outcome| outcome_from_wire(outcome).1).ok_or("no answer".to_owned())
        };
        match tokio::time::timeout(CALL_TIMEOUT, call).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(message)) => Answer::Unknown { message },
            Err(_) => Answer::unknown("no answer in time"),
        }
    }

    /// Returns whether a node has applied the log entry at `last_index` and has the records of all
    /// earlier entries.
    pub async fn has_records_up_to(&self, node: u64, last_index: u64) -> bool {
        let origin = hyper::Uri::from_static("https://quorumcall");
        let channel = self.connection(self.operator.principal(), node);
        let mut reads = ReadsClient::with_origin(channel, origin);
        let answer = reads.get_cluster(GetClusterRequest::default()).await;
        let cluster = answer.ok().and_then(|answer| answer.into_inner().cluster);
        cluster.is_some_and(|cluster| {
            cluster.nodes.iter().any(|status| {
                status.node == node
                    && status.applied >= Some(last_index)
                    && status.records_missing_from_ms.is_none()
            })
        })
    }

    /// Opens a command stream.
    pub async fn open_stream(&self, node: u64, principal: &PrincipalId) -> CommandStream {
        let origin = hyper::Uri::from_static("https://quorumcall");
        let channel = self.connection(principal, node);
        let mut client = CommandsClient::with_origin(channel, origin);
        let (to, requests) = mpsc::channel(1);
        let requests = stream::unfold(requests, |mut requests| async move {
            Some((requests.recv().await?, requests))
        });
        let responses = client.submit(requests).await.expect("the node responds");
        let responses = responses.into_inner().map(|response| response.expect("an answer"));
        CommandStream { to, responses: responses.boxed(), tag: 0 }
    }

    /// Submits a command to each node in turn, starting with `first_node`, until one reports the
    /// outcome. Retries reuse the command's IDs, so they are idempotent.
    pub async fn submit_with_retry(&self, first_node: u64, submission: &Submission) -> Answer {
        let nodes = self.addresses.len() as u64;
        let mut node = first_node;
        loop {
            node = match self.submit(node, submission).await {
                Answer::Unavailable { leader: Some(leader), .. } if leader != node => leader,
                Answer::Unavailable { .. } | Answer::Unknown { .. } => node % nodes + 1,
                outcome => return outcome,
            };
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Submits a command with retries, asserts that it commits, and returns its log index.
    pub async fn must_commit(&self, first_node: u64, submission: &Submission) -> u64 {
        let result = tokio::time::timeout(
            crate::cluster::WAIT_TIMEOUT,
            self.submit_with_retry(first_node, submission),
        );
        match result.await.expect("an answer") {
            Answer::Committed { index, .. } => index,
            other => panic!("{submission:?}: {other:?}"),
        }
    }
}

/// A command stream with one command in flight at a time.
pub struct CommandStream {
    to: mpsc::Sender<SubmitRequest>,
    responses: BoxStream<'static, SubmitResponse>,
    tag: u64,
}

impl CommandStream {
    /// Sends a command and waits for its reply.
    pub async fn submit(&mut self, submission: &Submission) -> Answer {
        self.tag += 1;
        let submission = encode_submission(submission).into();
        let command = Command { tag: self.tag, submission, arrival: false, leads: false };
        self.to.send(SubmitRequest { commands: vec![command] }).await.expect("an open stream");
        let response = self.responses.next().await.expect("an open stream");
        let mut outcomes = response.outcomes.into_iter().map(outcome_from_wire);
        let (tag, answer) = outcomes.next().expect("an outcome");
        assert_eq!(tag, self.tag);
        answer
    }
}
