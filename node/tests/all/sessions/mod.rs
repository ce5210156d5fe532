//! Agent sessions and ingress streams over the network, on three nodes.

mod agents;
mod availability;
mod calls;
mod hot_desks;
mod ingresses;
mod islands;
mod keypad;
mod unserved;

use std::collections::VecDeque;

use crate::common::*;
use acd::Centre;
use acd::agent::Presence;
use acd::command::ConfigCommand;
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, QueueId, SessionEpoch};
use acd::roles::Role;
use acd::time::Millis;
use futures::future::join_all;
use futures::stream;
use hyper::Uri;
use node::TokioRuntime;
use node::rpc::Channel;
use node::submit::{Answer, response_from_wire};
use proto::api::v1::desktop_client::DesktopClient;
use proto::api::v1::desktop_event::{Event as Told, Stage, Why};
use proto::api::v1::desktop_request::{Open, Ready, Request as Ask};
use proto::api::v1::ingress_client::IngressClient;
use proto::api::v1::ingress_event::Event as Heard;
use proto::api::v1::ingress_request::{Attach, Request as Report};
use proto::api::v1::{DesktopEvent, DesktopRequest, IngressEvent, IngressRequest};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as OfContact;
use proto::stored::v1::contact_event::Event as Happened;
use proto::stored::v1::work_command::Command as OfWork;
use tokio::sync::mpsc;
use tonic::{Code, Status, Streaming};

const EDGE: &str = "edge";
const DESK: &str = "desk";
const QUEUE: &str = "sales";

/// Sets up a centre with a voice queue, the given agents, the ingress `edge` and the gateway
/// `desk`.
async fn setup_centre(agents: &[&str]) -> Cluster {
    let cluster = Cluster::bootstrap("").await;
    let queue = QueueId::new(QUEUE).unwrap();
    let config = QueueConfig {
        wrap_up: Millis::minutes(5),
        offer_timeout: Millis::minutes(5),
        ..QueueConfig::new(queue.clone(), label("Sales"))
    };
    cluster.reply(1, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
    for (who, role) in [(EDGE, Role::Ingress), (DESK, Role::Gateway)] {
        cluster.grant(who, &[role], Some("kyiv")).await;
    }
    let put = agents.iter().map(|id| {
        let config = AgentConfig {
            id: AgentId::new(id).unwrap(),
            name: label(id),
            home_site: site("kyiv"),
            skills: Vec::new(),
            queues: vec![Assignment { queue: queue.clone(), grade: Grade::new(1).unwrap() }],
            capacity: Capacity::default(),
        };
        cluster.reply(1, ADMIN, ConfigCommand::PutAgent { config, expected: None })
    });
    join_all(put).await;
    // Wait until all nodes have applied the roles needed to open streams.
    cluster.assert_converged().await;
    cluster
}

/// Reads the state of a node.
fn read<T>(cluster: &Cluster, number: u64, read: impl FnOnce(&Centre) -> T) -> T {
    read(cluster.node(number).state().view().centre())
}

fn presence(cluster: &Cluster, number: u64, agent: &str) -> Presence {
    let agent = AgentId::new(agent).unwrap();
    read(cluster, number, |centre| centre.agent(&agent).unwrap().presence.clone())
}

fn is_unreachable(cluster: &Cluster, number: u64, agent: &str) -> bool {
    matches!(presence(cluster, number, agent), Presence::Unreachable { .. })
}

fn stage_of(cluster: &Cluster, number: u64, contact: &str) -> Option<&'static str> {
    let contact = ContactId::new(contact).unwrap();
    read(cluster, number, |centre| centre.contact(&contact).map(|contact| contact.stage.word()))
}

/// Returns `Some` if the command was committed, or `None` if there is no leader yet and the caller
/// should retry.
fn committed_or_retry(answer: &Answer) -> Option<()> {
    match answer {
        Answer::Committed { .. } => Some(()),
        Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
        refused => panic!("{refused:?}"),
    }
}

/// A bidirectional stream, with a buffer of received messages.
struct TestStream<Q, M> {
    to: mpsc::Sender<Q>,
    from: Streaming<M>,
    received: VecDeque<M>,
    tag: u64,
}

impl<Q, M> TestStream<Q, M> {
    async fn next(&mut self) -> Result<Option<M>, Status> {
        tokio::time::timeout(TEST_TIMEOUT, self.from.message())
            .await
            .expect("a message arrives before the timeout")
    }

    /// Returns the next matching message, leaving other messages in the buffer.
    async fn find<T>(&mut self, what: &str, mut matcher: impl FnMut(&M) -> Option<T>) -> T {
        let buffered = self.received.iter().enumerate().find_map(|(at, m)| Some((at, matcher(m)?)));
        if let Some((at, found)) = buffered {
            self.received.remove(at);
            return found;
        }
        loop {
            let message = self.next().await.unwrap_or_else(|status| panic!("{what}: {status}"));
            let message = message.unwrap_or_else(|| panic!("{what}: the stream ended"));
            match matcher(&message) {
                Some(found) => return found,
                None => self.received.push_back(message),
            }
        }
    }

    async fn send(&self, request: Q) {
        assert!(self.to.send(request).await.is_ok(), "the stream is closed");
    }

    /// Reads the stream to its end and returns the final status.
    async fn read_to_end(&mut self) -> Status {
        loop {
            match self.next().await {
                Ok(Some(_)) => {}
                Ok(None) => return Status::new(Code::Ok, ""),
                Err(status) => return status,
            }
        }
    }
}

fn requests<Q: Send + 'static>(
    first: Q,
) -> (mpsc::Sender<Q>, impl futures::Stream<Item = Q> + Send + 'static) {
    let (to, requests) = mpsc::channel(1_024);
    assert!(to.try_send(first).is_ok());
    let requests = stream::unfold(requests, |mut requests: mpsc::Receiver<Q>| async move {
        Some((requests.recv().await?, requests))
    });
    (to, requests)
}

type Desktop = TestStream<DesktopRequest, DesktopEvent>;

/// Opens a desktop stream and sends the first message.
async fn open_desktop(channel: Channel<TokioRuntime>, first: Ask) -> Result<Desktop, Status> {
    open_desktop_at(origin(), channel, first).await
}

async fn open_desktop_at(
    side: Uri,
    channel: Channel<TokioRuntime>,
    first: Ask,
) -> Result<Desktop, Status> {
    let (to, requests) = requests(DesktopRequest { tag: 0, request: Some(first) });
    let mut client = DesktopClient::with_origin(channel, side);
    let from = client.session(requests).await?.into_inner();
    Ok(TestStream { to, from, received: VecDeque::new(), tag: 0 })
}

fn open(agent: &str) -> Ask {
    Ask::Open(Open { agent: agent.into() })
}

async fn log_in(channel: Channel<TokioRuntime>, agent: &str) -> Desktop {
    open_desktop(channel, open(agent)).await.unwrap()
}

/// Opens a desktop stream with `first_request` and returns the stream's final status.
async fn refused(channel: Channel<TokioRuntime>, first_request: Ask) -> Status {
    match open_desktop(channel, first_request).await {
        Ok(mut line) => line.read_to_end().await,
        Err(status) => status,
    }
}

impl Desktop {
    async fn opened(&mut self) -> (SessionEpoch, Vec<(String, Stage)>) {
        let opened = self.find("opened", |message| match &message.event {
            Some(Told::Opened(opened)) => Some(opened.clone()),
            _ => None,
        });
        let opened = opened.await;
        let items = opened.items.iter().map(|item| (item.contact.clone(), item.stage()));
        (SessionEpoch(opened.epoch), items.collect())
    }

    async fn request(&mut self, request: Ask) -> Answer {
        self.tag += 1;
        let tag = self.tag;
        self.send(DesktopRequest { tag, request: Some(request) }).await;
        self.wait_answer(tag).await
    }

    async fn wait_answer(&mut self, tag: u64) -> Answer {
        self.find("an answer", |message| match &message.event {
            Some(Told::Answered(answered)) if answered.tag == tag => {
                Some(response_from_wire(answered.answer.clone()))
            }
            _ => None,
        })
        .await
    }

    async fn request_ok(&mut self, request: Ask) {
        wait_for("carried out", async || committed_or_retry(&self.request(request.clone()).await))
            .await;
    }

    /// Waits until a contact reaches `stage` and returns its token.
    async fn wait_item(&mut self, contact: &str, stage: Stage) -> u64 {
        self.find(&format!("{contact} {stage:?}"), |message| match &message.event {
            Some(Told::Changed(item)) if item.contact == contact && item.stage() == stage => {
                Some(item.token)
            }
            _ => None,
        })
        .await
    }

    async fn wait_gone(&mut self, contact: &str) {
        self.find(&format!("{contact} gone"), |message| match &message.event {
            Some(Told::Gone(gone)) if gone.contact == contact => Some(()),
            _ => None,
        })
        .await;
    }

    async fn wait_ended(&mut self) -> Why {
        let why = self.find("ended", |message| match &message.event {
            Some(Told::Ended(ended)) => Some(ended.why()),
            _ => None,
        });
        let why = why.await;
        assert!(matches!(self.next().await, Ok(None)), "the stream ends");
        why
    }
}

fn work(command: OfWork) -> Ask {
    Ask::Work(stored::WorkCommand { command: Some(command) })
}

fn accept(contact: &str, token: u64) -> Ask {
    work(OfWork::Accept(stored::work_command::Accept { contact: contact.into(), token }))
}

type TestIngress = TestStream<IngressRequest, IngressEvent>;

async fn open_ingress(
    channel: Channel<TokioRuntime>,
    first: Report,
) -> Result<TestIngress, Status> {
    open_ingress_at(origin(), channel, first).await
}

async fn open_ingress_at(
    side: Uri,
    channel: Channel<TokioRuntime>,
    first: Report,
) -> Result<TestIngress, Status> {
    let (to, requests) = requests(IngressRequest { tag: 0, request: Some(first), age_ms: 0 });
    let mut client = IngressClient::with_origin(channel, side);
    let from = client.attach(requests).await?.into_inner();
    Ok(TestStream { to, from, received: VecDeque::new(), tag: 0 })
}

fn attach_request(ingress: &str, held: &[&str]) -> Report {
    let held = held.iter().map(|id| stored::HeldContact { contact: (*id).into(), token: None });
    Report::Attach(Attach { ingress: ingress.to_owned(), held: held.collect() })
}

async fn attach(channel: Channel<TokioRuntime>, ingress: &str, held: &[&str]) -> TestIngress {
    open_ingress(channel, attach_request(ingress, held)).await.unwrap()
}

/// Opens an ingress stream with `first_request` and returns the stream's final status.
async fn attach_error(channel: Channel<TokioRuntime>, first_request: Report) -> Status {
    match open_ingress(channel, first_request).await {
        Ok(mut line) => line.read_to_end().await,
        Err(status) => status,
    }
}

impl TestIngress {
    /// Waits for the response to the attach request, and returns the cluster's verdict on each
    /// contact that the ingress claimed to hold.
    async fn wait_attached(&mut self) -> Vec<acd::reply::Verdict> {
        let first = self.next().await.unwrap().unwrap();
        let Some(Heard::Attached(attached)) = first.event else { panic!("{first:?}") };
        match response_from_wire(attached.verdicts) {
            Answer::Committed { reply: acd::reply::Reply::Verdicts(verdicts), .. } => verdicts,
            other => panic!("{other:?}"),
        }
    }

    /// Sends a command and returns the tag that its response will carry.
    async fn send_command(&mut self, command: OfContact) -> u64 {
        self.tag += 1;
        let command = stored::ContactCommand { command: Some(command) };
        let request = Some(Report::Command(command));
        self.send(IngressRequest { tag: self.tag, request, age_ms: 0 }).await;
        self.tag
    }

    async fn wait_outcome(&mut self, tag: u64) -> Answer {
        self.find("an answer", |message| match &message.event {
            Some(Heard::Answered(answered)) if answered.tag == tag => {
                Some(response_from_wire(answered.answer.clone()))
            }
            _ => None,
        })
        .await
    }

    async fn submit(&mut self, command: OfContact) -> Answer {
        let tag = self.send_command(command).await;
        self.wait_outcome(tag).await
    }

    async fn submit_ok(&mut self, command: OfContact) {
        wait_for("carried out", async || committed_or_retry(&self.submit(command.clone()).await))
            .await;
    }

    /// Submits many commands concurrently and waits until all are committed.
    async fn submit_all_ok(&mut self, commands: impl Iterator<Item = OfContact>) {
        let mut tags = Vec::new();
        for command in commands {
            tags.push((self.send_command(command.clone()).await, command));
        }
        for (tag, command) in tags {
            if committed_or_retry(&self.wait_outcome(tag).await).is_none() {
                self.submit_ok(command).await;
            }
        }
    }

    async fn wait_event<T>(&mut self, contact: &str, is: impl Fn(&Happened) -> Option<T>) -> T {
        self.find(contact, |message| match &message.event {
            Some(Heard::Happened(happened)) if happened.contact == contact => {
                is(happened.event.as_ref()?)
            }
            _ => None,
        })
        .await
    }

    async fn call(&mut self, contact: &str) {
        self.submit_ok(enqueue(contact)).await;
    }

    /// Waits until an agent accepts the contact, then reports it as bridged.
    async fn bridge(&mut self, contact: &str) {
        let accepted = |event: &Happened| match event {
            Happened::Accepted(accepted) => Some(accepted.token),
            _ => None,
        };
        let token = self.wait_event(contact, accepted).await;
        let contact = contact.to_owned();
        self.submit_ok(OfContact::Bridged(stored::contact_command::Bridged { contact, token }))
            .await;
    }
}

fn enqueue(contact: &str) -> OfContact {
    OfContact::Enqueue(stored::Enqueue {
        contact: contact.into(),
        queue: QUEUE.into(),
        channel: stored::Channel::Voice as i32,
        ..stored::Enqueue::default()
    })
}
