//! A fake node without a state machine, whose responses are scripted by the test.

pub mod frozen;

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard};

use acd::codec::reply_to_stored;
use acd::reply::{Reply, Verdict};
use futures::stream::{self, BoxStream};
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer, Committed, Unavailable};
use proto::api::v1::desktop_event::{Event as Shown, Opened, Why};
use proto::api::v1::desktop_request::Request as Asked;
use proto::api::v1::desktop_server::{Desktop, DesktopServer};
use proto::api::v1::ingress_event::{Attached, Event};
use proto::api::v1::ingress_request::Request as Order;
use proto::api::v1::ingress_server::{Ingress, IngressServer};
use proto::stored::v1::ContactEvent;
use proto::stored::v1::contact_command::Command;
use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::{mpsc, watch};
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status, Streaming};

type Sender<T> = mpsc::Sender<Result<T, Status>>;

/// Capacity of a stream in these tests.
const STREAM_CAPACITY: usize = 64;

#[derive(Default)]
struct State {
    unresponsive: bool,
    partitioned: bool,
    index: u64,
    epoch: u64,
    attached: Vec<Sender<api::IngressEvent>>,
    sessions: Vec<Sender<api::DesktopEvent>>,
    commands: Vec<Command>,
    requests: usize,
    verdicts: BTreeMap<String, Verdict>,
    /// Offer tokens of the contacts that the last attached ingress reported as connected.
    connected: BTreeMap<String, u64>,
}

#[derive(Clone)]
struct Shared {
    state: Arc<Mutex<State>>,
    alive: Arc<watch::Sender<bool>>,
}

/// A scriptable fake node.
pub struct FakeNode {
    address: SocketAddr,
    /// Reserves the port against outgoing connections while the node is not listening.
    _port: Option<TcpSocket>,
    shared: Shared,
}

/// Returns a bound socket that is not yet listening. Several such sockets can share an address.
fn bind_socket(address: SocketAddr) -> TcpSocket {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_reuseaddr(true).expect("a new object has no previous value");
    socket.bind(address).expect("the address is free");
    socket
}

fn listen(address: SocketAddr) -> TcpListener {
    bind_socket(address).listen(128).expect("the address has no other listener")
}

impl FakeNode {
    /// Starts a node with its log at `index`.
    pub fn start(index: u64) -> Self {
        let shared = Shared::new(index);
        let port = bind_socket((Ipv4Addr::LOCALHOST, 0).into());
        let address = port.local_addr().expect("a valid address");
        // Outside Linux, the reservation would prevent listening on the port.
        let port = cfg!(target_os = "linux").then_some(port);
        let node = Self { address, _port: port, shared };
        node.serve(listen(address));
        node
    }

    fn serve(&self, listener: TcpListener) {
        let mut alive = self.shared.alive.subscribe();
        let server = Server::builder()
            .add_service(IngressServer::new(self.shared.clone()))
            .add_service(DesktopServer::new(self.shared.clone()))
            .serve_with_incoming(TcpIncoming::from(listener));
        tokio::spawn(async move {
            tokio::select! {
                served = server => served.expect("the server is running"),
                dead = alive.wait_for(|alive| !alive) => drop(dead),
            }
        });
    }

    pub fn endpoint(&self) -> String {
        self.address.to_string()
    }

    /// Stops the node and closes all its streams.
    pub fn kill(&self) {
        self.shared.alive.send_replace(false);
        let mut state = self.state();
        state.attached.clear();
        state.sessions.clear();
    }

    /// Restarts the node.
    pub fn restart(&self) {
        self.shared.alive.send_replace(true);
        self.serve(listen(self.address));
    }

    /// Simulates a recovery: starts `epoch` with the log at `index`.
    pub fn simulate_recovery(&self, epoch: u64, index: u64) {
        let mut state = self.state();
        (state.epoch, state.index) = (epoch, index);
    }

    /// Sets whether the node leaves all requests unanswered.
    pub fn set_unresponsive(&self, unresponsive: bool) {
        self.state().unresponsive = unresponsive;
    }

    /// Sets whether the node is partitioned and accepts no commands.
    pub fn set_partitioned(&self, partitioned: bool) {
        self.state().partitioned = partitioned;
    }

    pub fn attached(&self) -> usize {
        self.state().attached.len()
    }

    /// Returns the offer token with which the last attached ingress reported `contact` as
    /// connected.
    pub fn connected(&self, contact: &str) -> Option<u64> {
        self.state().connected.get(contact).copied()
    }

    pub fn commands(&self) -> Vec<Command> {
        self.state().commands.clone()
    }

    pub fn requests(&self) -> usize {
        self.state().requests
    }

    /// Sets the verdict on a contact. The default verdict is waiting.
    pub fn set_verdict(&self, contact: &str, verdict: Verdict) {
        self.state().verdicts.insert(contact.to_owned(), verdict);
    }

    /// Sends an event to all attached ingresses.
    pub fn emit(&self, index: u64, event: ContactEvent) {
        for stream in &self.state().attached {
            let event = Some(Event::Happened(event.clone()));
            stream.try_send(Ok(api::IngressEvent { index, event })).expect("room");
        }
    }

    /// Tells all desktop sessions that this node's site is drained, and that `site` is in service.
    pub fn advise_move_to(&self, site: &str) {
        let section = api::Availability { move_to: vec![site.to_owned()], ..Default::default() };
        for session in &self.state().sessions {
            let (name, value) = ("availability".into(), prost::Message::encode_to_vec(&section));
            let event = Shown::Section(api::desktop_event::Section { name, value: value.into() });
            session.try_send(Ok(api::DesktopEvent { index: 1, event: Some(event) })).expect("room");
        }
    }

    /// Ends all desktop sessions.
    pub fn end_sessions(&self, reason: Why) {
        for session in self.state().sessions.drain(..) {
            let reason = reason.into();
            let event = Some(Shown::Ended(api::desktop_event::Ended { why: reason, by: None }));
            session.try_send(Ok(api::DesktopEvent { index: 1, event })).expect("room");
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.shared.state()
    }
}

impl Shared {
    fn new(index: u64) -> Self {
        let state = State { index, ..State::default() };
        let alive = Arc::new(watch::Sender::new(true));
        Self { state: Arc::new(Mutex::new(state)), alive }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("the lock is not poisoned")
    }

    /// Returns the response to a command.
    fn command_response(&self) -> api::Answer {
        if self.state().partitioned {
            let words = "no leader is known just now".to_owned();
            return api::Answer {
                answer: Some(Answer::Unavailable(Unavailable { message: words, leader: None })),
            };
        }
        self.committed(&Reply::Done)
    }

    fn committed(&self, reply: &Reply) -> api::Answer {
        let mut state = self.state();
        state.index += 1;
        let reply = Some(reply_to_stored(reply));
        let committed = Committed { index: state.index, reply, over: false };
        api::Answer { answer: Some(Answer::Committed(committed)) }
    }

    /// Waits for the next message. Returns `None` if the client disconnected or the node was
    /// killed.
    async fn next<T>(&self, requests: &mut Streaming<T>) -> Option<T> {
        let mut alive = self.alive.subscribe();
        tokio::select! {
            request = requests.message() => request.ok().flatten(),
            dead = alive.wait_for(|alive| !alive) => { drop(dead); None }
        }
    }
}

fn into_stream<T: Send + 'static>(
    events: mpsc::Receiver<Result<T, Status>>,
) -> BoxStream<'static, Result<T, Status>> {
    Box::pin(stream::unfold(
        events,
        |mut events| async move { Some((events.recv().await?, events)) },
    ))
}

#[tonic::async_trait]
impl Ingress for Shared {
    type AttachStream = BoxStream<'static, Result<api::IngressEvent, Status>>;

    async fn attach(
        &self,
        request: Request<Streaming<api::IngressRequest>>,
    ) -> Result<Response<Self::AttachStream>, Status> {
        let mut requests = request.into_inner();
        let (events, out) = mpsc::channel(STREAM_CAPACITY);
        let node = self.clone();
        tokio::spawn(async move {
            while let Some(request) = node.next(&mut requests).await {
                let event = match request.request {
                    Some(Order::Attach(_)) if node.state().partitioned => {
                        // The client may have disconnected.
                        let _ = events.try_send(Err(Status::unavailable("there is no leader")));
                        break;
                    }
                    Some(Order::Attach(attach)) => {
                        let judge = |contact: &str| {
                            let verdicts = &node.state().verdicts;
                            verdicts.get(contact).copied().unwrap_or(Verdict::Waiting)
                        };
                        let held = attach.held.iter().map(|held| judge(&held.contact));
                        let reply = Reply::Verdicts(held.collect());
                        let connected = attach.held.iter();
                        let connected =
                            connected.filter_map(|held| Some((held.contact.clone(), held.token?)));
                        node.state().connected = connected.collect();
                        node.state().attached.push(events.clone());
                        let epoch = node.state().epoch;
                        Event::Attached(Attached { verdicts: Some(node.committed(&reply)), epoch })
                    }
                    Some(Order::Detach(_)) => break,
                    Some(Order::Command(command)) => {
                        let mute = {
                            let mut state = node.state();
                            state.commands.extend(command.command);
                            state.unresponsive
                        };
                        if mute {
                            continue;
                        }
                        let answer = Some(node.command_response());
                        Event::Answered(api::ingress_event::Answered { tag: request.tag, answer })
                    }
                    None => continue,
                };
                let event = api::IngressEvent { index: node.state().index, event: Some(event) };
                if events.try_send(Ok(event)).is_err() {
                    break;
                }
            }
        });
        Ok(Response::new(into_stream(out)))
    }
}

#[tonic::async_trait]
impl Desktop for Shared {
    type SessionStream = BoxStream<'static, Result<api::DesktopEvent, Status>>;

    async fn session(
        &self,
        request: Request<Streaming<api::DesktopRequest>>,
    ) -> Result<Response<Self::SessionStream>, Status> {
        let mut requests = request.into_inner();
        let (events, out) = mpsc::channel(STREAM_CAPACITY);
        let node = self.clone();
        tokio::spawn(async move {
            while let Some(request) = node.next(&mut requests).await {
                let event = match request.request {
                    Some(Asked::Open(_)) => {
                        node.state().sessions.push(events.clone());
                        Shown::Opened(Opened::default())
                    }
                    Some(_) => {
                        let mute = {
                            let mut state = node.state();
                            state.requests += 1;
                            state.unresponsive
                        };
                        if mute {
                            continue;
                        }
                        let answer = Some(node.command_response());
                        Shown::Answered(api::desktop_event::Answered { tag: request.tag, answer })
                    }
                    None => continue,
                };
                let event = api::DesktopEvent { index: node.state().index, event: Some(event) };
                if events.try_send(Ok(event)).is_err() {
                    break;
                }
            }
        });
        Ok(Response::new(into_stream(out)))
    }
}
