//! A benchmark client with its own certificate and one command stream.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acd::codec::encode_submission;
use acd::command::Submission;
use acd::ids::{ContactId, NodeId};
use acd::reply::Reply;
use futures::stream;
use node::environment::{SystemClock, TcpConnector};
use node::identity::{client_config, node_name};
use node::rpc::{Channel, DialConfig, Timer};
use node::submit::outcome_from_wire;
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::submit_request::Command;
use proto::api::v1::{SubmitRequest, SubmitResponse};
use tokio::sync::mpsc;
use tonic::Streaming;

use super::load::{CLIENT, CommandFactory, Half, expect_committed};
use super::{TestBed, Tokio};

/// Number of commands per message.
const BATCH_SIZE: usize = 1_000;

/// A command stream to a node.
pub struct Client {
    requests: mpsc::Sender<SubmitRequest>,
    responses: Streaming<SubmitResponse>,
}

/// The result of a benchmark run.
pub struct RunResult {
    pub elapsed: Duration,
    /// Per-command latencies, sorted.
    pub latencies: Vec<Duration>,
}

/// A slot for one in-flight command, alternating between a contact's arrival and its hang-up.
struct Slot {
    contact: Option<ContactId>,
    since: Instant,
}

/// Returns the origin URI used for all gRPC calls.
pub fn origin() -> hyper::Uri {
    hyper::Uri::from_static("https://quorumcall")
}

/// Connects to a node as `principal`.
pub fn channel(test_bed: &TestBed, node: u64, principal: &str) -> Channel<Tokio> {
    let member = test_bed.cluster.bootstrap.member(NodeId(node)).expect("a founder");
    let tls = client_config(&test_bed.identity(principal), Arc::new(SystemClock));
    let dial = DialConfig {
        connector: Arc::new(TcpConnector),
        address: member.address.clone(),
        server_name: node_name(test_bed.cluster.bootstrap.cluster, NodeId(node)),
        tls: tls.expect("a valid identity").into(),
        headers: Vec::new(),
        connect_timeout: Duration::from_secs(5),
        keep_alive: Duration::from_secs(5),
    };
    Channel::new(dial, Timer::start())
}

impl Client {
    /// Opens a stream to a node.
    pub async fn connect(test_bed: &TestBed, node: u64) -> Self {
        Self::open(channel(test_bed, node, CLIENT), origin()).await
    }

    /// Opens a command stream on `channel`. `origin` is the origin URI of the calls, which may
    /// address an island.
    pub async fn open(channel: Channel<Tokio>, origin: hyper::Uri) -> Self {
        let mut client = CommandsClient::with_origin(channel, origin);
        let (requests, queue) = mpsc::channel(64);
        let queue = stream::unfold(queue, |mut queue: mpsc::Receiver<_>| async move {
            Some((queue.recv().await?, queue))
        });
        let responses = client.submit(queue).await.expect("the node accepts commands");
        Self { requests, responses: responses.into_inner() }
    }

    /// Executes the commands one message at a time, and returns the replies in order.
    pub async fn run_all(&mut self, commands: impl IntoIterator<Item = Submission>) -> Vec<Reply> {
        let commands: Vec<_> = commands.into_iter().collect();
        let mut replies = Vec::with_capacity(commands.len());
        for some in commands.chunks(BATCH_SIZE) {
            let wired = (0..).zip(some).map(|(tag, command)| to_wire(tag, command));
            let request = SubmitRequest { commands: wired.collect() };
            self.requests.send(request).await.expect("the stream is open");
            let mut answers = BTreeMap::new();
            while answers.len() < some.len() {
                let response = self.responses.message().await.expect("the stream is open");
                let response = response.expect("the stream is open");
                answers.extend(response.outcomes.into_iter().map(outcome_from_wire));
            }
            replies.extend(answers.into_values().map(expect_committed));
        }
        replies
    }

    /// Keeps `in_flight` commands in flight for `duration`. Contacts arrive, are offered to an
    /// agent immediately, and then hang up. Each response message is followed by one request
    /// message with the same number of commands.
    pub async fn run(
        &mut self,
        factory: &mut CommandFactory,
        in_flight: usize,
        duration: Duration,
    ) -> RunResult {
        let mut latencies = Vec::new();
        let mut slots: Vec<Slot> = Vec::new();
        slots.resize_with(in_flight, || Slot { contact: None, since: Instant::now() });
        let begin = Instant::now();
        let mut next: Vec<u64> = (0..in_flight as u64).collect();
        let mut waiting = 0;
        // Hang up the remaining contacts, so that every run starts from the same state.
        loop {
            let over = begin.elapsed() >= duration;
            next.retain(|tag| !over || slots[*tag as usize].contact.is_some());
            if next.is_empty() && waiting == 0 {
                break;
            }
            waiting += next.len();
            if !next.is_empty() {
                let commands = next.drain(..).map(|tag| slots[tag as usize].next(tag, factory));
                let request = SubmitRequest { commands: commands.collect() };
                self.requests.send(request).await.expect("the stream is open");
            }
            let response = self.responses.message().await.expect("the stream is open");
            let response = response.expect("the stream is open");
            let now = Instant::now();
            for outcome in response.outcomes {
                let (tag, answer) = outcome_from_wire(outcome);
                expect_committed(answer);
                latencies.push(now - slots[tag as usize].since);
                next.push(tag);
                waiting -= 1;
            }
        }
        let elapsed = begin.elapsed();
        latencies.sort();
        RunResult { elapsed, latencies }
    }
}

impl Slot {
    fn next(&mut self, tag: u64, maker: &mut CommandFactory) -> Command {
        let submission = match self.contact.take() {
            Some(contact) => maker.hang_up(contact),
            None => {
                let (contact, enqueue) = maker.enqueue(Half::Available);
                self.contact = Some(contact);
                enqueue
            }
        };
        self.since = Instant::now();
        to_wire(tag, &submission)
    }
}

/// Encodes a command for the command stream. The command's class, and whether it must be the first
/// in a log entry, are left for the node to derive.
fn to_wire(tag: u64, submission: &Submission) -> Command {
    let submission = encode_submission(submission).into();
    Command { tag, submission, arrival: false, leads: false }
}
