//! A mock node. It has one user per role, and returns an empty response to every call unless a test
//! needs more.

mod fixtures;
mod resilience;
mod sign_in;
mod wire;

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::iter;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

use client::Identity;
use futures::{StreamExt, stream};
use http_body_util::StreamBody;
use hyper::body::{Bytes, Frame, Incoming};
use hyper::header::{AUTHORIZATION, HeaderValue};
use hyper::server::conn::http2::Builder;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo};
use proto::CONTACT_OVER;
use proto::api::v1 as api;
use proto::api::v1::desktop_event::{Answered, Event, Opened};
use proto::api::v1::desktop_request::{Request as Asked, UsePhone};
use proto::api::v1::get_rules_response::Card;
use proto::api::v1::watch_response::{Entry, News, Started};
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::Command as Change;
use proto::stored::v1::contact_command::Command as Steered;
use proto::stored::v1::work_command::Command as Work;
use rcgen::{CertificateParams, KeyPair};
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use rustls::version::TLS13;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio_rustls::TlsAcceptor;
use tonic::Code;
use upstream::outbound::crypto_provider;

use self::fixtures::{CLUSTER, trusting_identity};
pub(crate) use self::fixtures::{identity, kyiv_numbers};
use self::sign_in::{password_sign_in, person, query_provider};
use self::wire::{
    Messages, committed, framed, grpc, ok_reply, refuse, refused, reply, revised_reply,
};
use crate::cluster::administration::wrap_config_command;
use crate::protocol::responses::Body;
use crate::views::now_ms;

/// The password that the mock node accepts for every test user.
pub const PASSWORD: &str = "correct horse battery";

/// The RBAC table that lists the roles allowed to call each RPC method. Any one listed role is
/// enough. The real node is tested against the same table, so the mock node and the real node
/// authorise alike.
const PERMISSIONS: &str = include_str!("../../../test-support/permissions");

/// Returns the session secret that the mock node accepts for the test user who has `role`.
pub fn secret(role: &str) -> String {
    format!("qs_{role:a<32}")
}

/// Returns an API key that the mock node accepts as having `role`.
pub fn key(role: &str) -> String {
    format!("qc_{role:a<32}")
}

#[derive(Clone, Default)]
pub struct MockNode(Arc<Mutex<MockState>>);

#[derive(Default)]
struct MockState {
    /// The RPC methods called on the mock node. Each is paired with its destination: an island's
    /// epoch, or `None` for the cluster.
    calls: BTreeSet<(Option<u64>, String)>,
    /// The RPC methods that were called without the required credentials (a user's session or an
    /// API key).
    without_session: BTreeSet<String>,
    /// Sends events to the gateway on the mock node's newest agent session stream.
    desktop: Option<UnboundedSender<api::DesktopEvent>>,
    /// Whether the mock node simulates a network partition by failing every RPC with `Unavailable`.
    is_partitioned: bool,
    are_sessions_revoked: bool,
    /// The number of agent session streams that have been opened on the mock node.
    opened: usize,
    /// The epoch of a simulated agent session on another gateway. If set, the mock node reports
    /// this session for every agent.
    other_session: Option<u64>,
    /// The most recent `UsePhone` request, with which an agent selects a phone. The mock node
    /// reports that phone in `GetAgent` responses.
    phone: UsePhone,
    /// The numbers that agents have dialled or scheduled callbacks to.
    dialled: Vec<String>,
    /// The supervisor commands that the mock node has received, such as moving or removing a
    /// contact. Each is paired with the reason given for the audit log.
    supervisor_commands: Vec<(Steered, Option<String>)>,
    /// The queues' screen pop and CRM lookup settings, which the mock node returns from `GetRules`.
    screen_pops: Vec<Card>,
    /// The priority in each enqueue request that the mock node has received, including rejected
    /// requests.
    priorities: Vec<u32>,
    /// The browser id in each password sign-in that the mock node received. `None` if the device
    /// cookie did not list the user.
    browsers: Vec<Option<String>>,
    /// The configuration changes that the mock node has accepted, by request id.
    changes: BTreeMap<Bytes, Change>,
    /// The roles that the mock node reports for the `wallboards` principal. This principal owns the
    /// wallboards' API keys.
    wallboard_roles: Vec<i32>,
    /// The log time, in milliseconds, that the mock node reports in `GetOutcome` responses, or
    /// `None` to report no time.
    now_ms: Option<u64>,
    /// Whether configuration changes fail for lack of a leader.
    has_no_leader: bool,
    /// The events that the mock node streams in response to the gateway's own `Watch` RPCs. Each
    /// event forms one log entry, starting at index 1.
    happened: Vec<stored::Event>,
    /// The number of `Watch` streams that the gateway has closed. Counts only streams opened with
    /// the gateway's own identity, not a user's.
    closed_watches: usize,
    /// The `GetContact` responses for closed contacts, by contact id.
    closed_contacts: BTreeMap<String, api::GetContactResponse>,
    /// The enqueue command of a simulated live contact. The mock node rejects any different command
    /// that reuses the contact's id.
    enqueued: Option<stored::Enqueue>,
    /// The age in milliseconds of a simulated closed contact. If set, the mock node treats every
    /// API enqueue as a retry for that contact. If `None`, every enqueue creates a new contact.
    replay_age_ms: Option<u64>,
}

/// A guard held by one of the gateway's own `Watch` streams on the mock node. When dropped, it
/// counts the stream as closed.
struct OwnWatch(MockNode);

impl Drop for OwnWatch {
    fn drop(&mut self) {
        self.0.with_state(|seen| seen.closed_watches += 1);
    }
}

impl MockNode {
    /// Rejects every user's session from now on.
    pub fn revoke_sessions(&self) {
        self.with_state(|seen| seen.are_sessions_revoked = true);
    }

    /// Starts a mock node, and returns it with the identity of a gateway that trusts it.
    pub async fn start() -> (Self, Identity) {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
        let names = vec![format!("nodes.{CLUSTER}.quorumcall.internal")];
        let key = KeyPair::generate().expect("a key");
        let certificate = CertificateParams::new(names).expect("a name").self_signed(&key);
        let certificate = certificate.expect("a certificate");
        let secret = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let config = ServerConfig::builder_with_provider(crypto_provider())
            .with_protocol_versions(&[&TLS13])
            .expect("the value is supported")
            .with_no_client_auth()
            .with_single_cert(vec![certificate.der().clone()], secret);
        let mut config = config.expect("a certificate");
        config.alpn_protocols = vec![b"h2".to_vec()];
        let address = listener.local_addr().expect("bound");
        let identity = trusting_identity(address, &certificate.pem());
        let node = Self::default();
        tokio::spawn(node.clone().serve(listener, TlsAcceptor::from(Arc::new(config))));
        (node, identity)
    }

    async fn serve(self, listener: TcpListener, acceptor: TlsAcceptor) {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(self.clone().serve_connection(stream, acceptor.clone()));
        }
    }

    async fn serve_connection(self, stream: TcpStream, acceptor: TlsAcceptor) {
        let Ok(stream) = acceptor.accept(stream).await else { return };
        let service = service_fn(move |request: Request<Incoming>| {
            let node = self.clone();
            async move { Ok::<_, Infallible>(node.handle(request).await) }
        });
        // An error only means that the gateway disconnected.
        let _ = Builder::new(TokioExecutor::new())
            .serve_connection(TokioIo::new(stream), service)
            .await;
    }

    fn with_state<T>(&self, access: impl FnOnce(&mut MockState) -> T) -> T {
        access(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns the RPC methods that were called without the required credentials (a user's session
    /// or an API key).
    pub fn calls_without_session(&self) -> BTreeSet<String> {
        self.with_state(|seen| seen.without_session.clone())
    }

    /// Returns whether the mock node received a call to the RPC `method`. `island` selects the
    /// call's destination: an island's epoch, or `None` for the cluster.
    pub fn was_called(&self, island: Option<u64>, method: &str) -> bool {
        self.with_state(|seen| seen.calls.contains(&(island, method.to_owned())))
    }

    /// Returns the number of agent session streams that have been opened on the mock node.
    pub fn opened_stream_count(&self) -> usize {
        self.with_state(|seen| seen.opened)
    }

    /// Returns the name and site of the phone that an agent selected.
    pub fn phone(&self) -> Option<(String, String)> {
        self.with_state(|seen| seen.phone.phone.clone()).map(|phone| (phone.name, phone.site))
    }

    /// Returns the numbers that agents have dialled or scheduled callbacks to.
    pub fn dialled(&self) -> Vec<String> {
        self.with_state(|seen| seen.dialled.clone())
    }

    /// Returns the supervisor commands received, such as moving or removing a contact. Each is
    /// paired with the reason given for the audit log.
    pub fn supervisor_commands(&self) -> Vec<(Steered, Option<String>)> {
        self.with_state(|seen| seen.supervisor_commands.clone())
    }

    /// Simulates a network partition: every later RPC fails with `Unavailable`.
    pub fn partition(&self) {
        self.with_state(|seen| seen.is_partitioned = true);
    }

    /// Sets the log time, in milliseconds, that the mock node reports in `GetOutcome` responses.
    pub fn set_time(&self, now_ms: u64) {
        self.with_state(|seen| seen.now_ms = Some(now_ms));
    }

    /// Makes configuration changes fail for lack of a leader.
    pub fn lose_leader(&self) {
        self.with_state(|seen| seen.has_no_leader = true);
    }

    /// Makes the mock node report every agent as having a session with this `epoch`, as if logged
    /// in through another gateway.
    pub fn log_in_elsewhere(&self, epoch: u64) {
        self.with_state(|seen| seen.other_session = Some(epoch));
    }

    pub fn configure(&self, cards: Vec<Card>) {
        self.with_state(|seen| seen.screen_pops = cards);
    }

    /// Returns the priority in each enqueue request received, including rejected requests.
    pub fn priorities(&self) -> Vec<u32> {
        self.with_state(|seen| seen.priorities.clone())
    }

    /// Returns the browser id in each password sign-in received. An entry is `None` if the device
    /// cookie did not list the user.
    pub fn browsers(&self) -> Vec<Option<String>> {
        self.with_state(|seen| seen.browsers.clone())
    }

    /// Returns the configuration changes that the mock node has accepted, in no particular order.
    pub fn changes(&self) -> Vec<Change> {
        self.with_state(|seen| seen.changes.values().cloned().collect())
    }

    /// Sets the role that the mock node reports for the `wallboards` principal. This principal owns
    /// the wallboards' API keys.
    pub fn set_wallboard_role(&self, role: stored::Role) {
        self.with_state(|seen| seen.wallboard_roles = vec![role.into()]);
    }

    /// Sets the events that the mock node streams in response to the gateway's own `Watch` RPCs.
    pub fn set_events(&self, events: Vec<stored::Event>) {
        self.with_state(|seen| seen.happened = events);
    }

    /// Makes the mock node report `contact` as closed, with sequence number `seq`. If `is_recorded`
    /// is false, the contact's record is missing, as it is after a data erasure.
    pub fn close_contact(&self, contact: &str, seq: u64, is_recorded: bool) {
        let closed = Some(stored::ClosedContact { seq, ..Default::default() });
        let record = stored::ContactRecord { seq, ..Default::default() };
        let records = if is_recorded { vec![record] } else { Vec::new() };
        let existing = api::GetContactResponse { closed, records, ..Default::default() };
        self.with_state(|seen| seen.closed_contacts.insert(contact.to_owned(), existing));
    }

    /// Simulates a contact of which only its record remains.
    pub fn keep_record(&self, record: stored::ContactRecord) {
        let contact = record.contact.clone();
        let existing = api::GetContactResponse { records: vec![record], ..Default::default() };
        self.with_state(|seen| seen.closed_contacts.insert(contact, existing));
    }

    /// Simulates a live contact that was enqueued with the command `new`. The mock node then
    /// rejects any different command that reuses the contact's id.
    pub fn set_enqueued(&self, new: stored::Enqueue) {
        self.with_state(|seen| seen.enqueued = Some(new));
    }

    /// Makes the mock node treat every API enqueue as a retry for an already closed contact.
    /// `age_ms` is the time since the original enqueue.
    pub fn close_all(&self, age_ms: u64) {
        self.with_state(|seen| seen.replay_age_ms = Some(age_ms));
    }

    /// Returns the number of `Watch` streams that the gateway has closed. Counts only streams
    /// opened with the gateway's own identity, not a user's.
    pub fn left(&self) -> usize {
        self.with_state(|seen| seen.closed_watches)
    }

    /// Sends `event` to the gateway on the most recently opened agent session stream.
    pub fn send_event(&self, event: Event) {
        let desktop = self.with_state(|seen| seen.desktop.clone()).expect("a desktop");
        desktop
            .send(api::DesktopEvent { index: 7, event: Some(event) })
            .expect("the peer is listening");
    }

    async fn handle(&self, request: Request<Incoming>) -> Response<Body> {
        if self.with_state(|seen| seen.is_partitioned) {
            return refuse(Code::Unavailable, "there is no leader");
        }
        let (head, body) = request.into_parts();
        let method = head.uri.path().trim_start_matches("/quorumcall.api.v1.").to_owned();
        let island = head.uri.authority().and_then(|at| proto::island_of(at.as_str()));
        self.with_state(|seen| seen.calls.insert((island, method.clone())));
        let bearer = head.headers.get(AUTHORIZATION).and_then(|bearer| bearer.to_str().ok());
        let role = bearer.and_then(|bearer| {
            bearer.strip_prefix("Bearer qs_").or_else(|| bearer.strip_prefix("Bearer qc_"))
        });
        let role = role.map(|role| role.trim_end_matches('a').to_owned());
        let mut messages = Messages::of(body);
        if method.starts_with("Contacts/") {
            return self.handle_contact_command(&method, messages).await;
        }
        let Some(role) = role else {
            return match method.as_str() {
                "SignIn/WithPassword" => {
                    let typed: api::WithPasswordRequest = messages.next().await.expect("a request");
                    self.with_state(|seen| seen.browsers.push(typed.browser.clone()));
                    password_sign_in(&typed)
                }
                "Reads/GetRules" => {
                    let cards = self.with_state(|seen| seen.screen_pops.clone());
                    reply(&api::GetRulesResponse { cards, ..api::GetRulesResponse::default() })
                }
                "SignIn/GetProvider" => {
                    let name = Some("Example ID".to_owned());
                    reply(&api::GetProviderResponse { name })
                }
                "Services/GetTicketKey" => reply(&api::TicketKey { key: vec![7; 32].into() }),
                "SignIn/WithProvider" => query_provider(messages),
                "Watches/Watch" if self.with_state(|seen| !seen.happened.is_empty()) => {
                    self.stream_events(messages).await
                }
                // The gateway makes these reads with its own identity: agent locations, the time,
                // and what to deliver.
                "Reads/GetAgent" => {
                    let home_site = "lviv".to_owned();
                    let queues = vec![stored::Assignment { queue: "support".to_owned(), grade: 1 }];
                    let config =
                        Some(stored::AgentConfig { home_site, queues, ..Default::default() });
                    let epoch = self.with_state(|seen| seen.other_session);
                    let session =
                        epoch.map(|epoch| stored::Session { epoch, ..Default::default() });
                    let UsePhone { phone, alone, .. } = self.with_state(|seen| seen.phone.clone());
                    let agent = api::AgentStatus {
                        config,
                        session,
                        phone,
                        alone,
                        ..api::AgentStatus::default()
                    };
                    let agent = Some(agent);
                    reply(&api::GetAgentResponse { agent, ..Default::default() })
                }
                "Reads/GetContact" => {
                    let received: api::GetContactRequest =
                        messages.next().await.expect("a request");
                    let existing = self
                        .with_state(|seen| seen.closed_contacts.get(&received.contact).cloned());
                    existing.map_or_else(
                        || refuse(Code::NotFound, "unknown"),
                        |existing| reply(&existing),
                    )
                }
                "Reads/GetCluster" | "Reads/ListDrills" | "Reads/ListQueues"
                | "Reads/ListWebhooks" => reply(&api::GetClusterResponse::default()),
                _ => {
                    self.with_state(|seen| seen.without_session.insert(method.clone()));
                    reply(&api::GetClusterResponse::default())
                }
            };
        };
        if role == "nobody" || self.with_state(|seen| seen.are_sessions_revoked) {
            return refuse(Code::Unauthenticated, "this session is over");
        }
        let mut rights = PERMISSIONS.lines().map(str::split_whitespace);
        let needed = rights.find_map(|mut fields| {
            (fields.next() == Some(head.uri.path())).then(|| fields.collect::<Vec<_>>())
        });
        let Some(needed) = needed else {
            return refuse(Code::Unimplemented, &format!("there is no {method}"));
        };
        if !needed.contains(&role.as_str()) && !needed.contains(&"anybody") {
            return refuse(Code::PermissionDenied, "takes another role");
        }
        match method.as_str() {
            "SignIn/GetPerson" => reply(&person(&role)),
            "SignIn/SignOut"
            | "Announcements/Submit"
            | "Incidents/Submit"
            | "Workforce/Submit"
            | "Administration/SteerAgent"
            | "Administration/SteerDuty"
            | "Administration/SteerIdentity" => reply(&ok_reply()),
            "Administration/SteerContact" => {
                let received: api::SteerContactRequest = messages.next().await.expect("a request");
                let command = received.command.and_then(|command| command.command);
                let command = command.expect("a command");
                self.with_state(|seen| seen.supervisor_commands.push((command, received.reason)));
                reply(&ok_reply())
            }
            "Administration/Configure" if self.with_state(|seen| seen.has_no_leader) => {
                refuse(Code::Unavailable, "there is no leader")
            }
            "Administration/Configure" => self.handle_config_change(&role, messages).await,
            "Identities/List" => {
                let roles = self.with_state(|seen| seen.wallboard_roles.clone());
                let identities = vec![api::IdentityRow { roles, ..Default::default() }];
                reply(&api::ListIdentitiesResponse { identities, ..Default::default() })
            }
            "Reads/GetOutcome" => {
                let received: api::GetOutcomeRequest = messages.next().await.expect("a request");
                let is_known = self.with_state(|seen| seen.changes.contains_key(&received.id));
                let answer = is_known.then(revised_reply);
                let freshness = self.with_state(|seen| seen.now_ms).map(|now_ms| api::Freshness {
                    leader: Some(1),
                    age_ms: Some(0),
                    now_ms,
                    ..api::Freshness::default()
                });
                reply(&api::GetOutcomeResponse { freshness, answer })
            }
            "Workforce/GetRebalancing" => {
                let put = wrap_config_command(Change::PutQueue(Default::default()));
                let commands = vec![stored::AnyCommand { command: Some(put) }];
                let options = vec![api::RebalancingOption { commands, ..Default::default() }];
                reply(&api::GetRebalancingResponse { options, ..Default::default() })
            }
            "Workforce/GetResilience" => {
                let received: api::GetResilienceRequest = messages.next().await.expect("a request");
                reply(&resilience::matrix(&received))
            }
            "Reads/Preview" => reply(&resilience::preview()),
            "Reads/GetReport" => {
                let dispositions = Some(api::DispositionReport::default());
                let surveys = Some(api::SurveyReport::default());
                reply(&api::GetReportResponse { dispositions, surveys, ..Default::default() })
            }
            "Desktop/Session" => self.open_session(messages),
            "Watches/Watch" => {
                let news = Some(News::Started(Started {}));
                let first = framed(&api::WatchResponse { news, ..api::WatchResponse::default() });
                let first = stream::iter([Ok::<_, Infallible>(Frame::data(first))]);
                // No events follow.
                grpc(Body::new(StreamBody::new(first.chain(stream::pending()))))
            }
            _ => reply(&api::GetClusterResponse::default()),
        }
    }

    /// Handles a `Watch` RPC on the mock node. Streams the events after the request's cursor, then
    /// keeps the stream open.
    async fn stream_events(&self, mut messages: Messages) -> Response<Body> {
        let received: api::WatchRequest = messages.next().await.expect("a request");
        let after = received.after.expect("a log position");
        let told = |index, news| {
            let token = Some(api::Token { index, ..after });
            Frame::data(framed(&api::WatchResponse { token, news: Some(news) }))
        };
        let happened = self.with_state(|seen| seen.happened.clone());
        let later = (1..).zip(happened).filter(|(index, _)| *index > after.index);
        let entries = later.map(|(index, event)| {
            let entry = Entry { stamp_ms: now_ms(), events: vec![event], ..Entry::default() };
            told(index, News::Entry(entry))
        });
        let started = told(after.index, News::Started(Started {}));
        let frames: Vec<_> = iter::once(started).chain(entries).collect();
        let watch = OwnWatch(self.clone());
        let frames = stream::iter(frames).chain(stream::pending()).map(move |frame| {
            // Drop the guard with the stream.
            let _watch = &watch;
            Ok::<_, Infallible>(frame)
        });
        grpc(Body::new(StreamBody::new(frames)))
    }

    /// Handles a configuration change RPC on the mock node, checking the caller's `role`. Changes
    /// to webhooks and principals require an admin. Other changes require a supervisor, except that
    /// an operator may also close a queue.
    async fn handle_config_change(&self, role: &str, mut messages: Messages) -> Response<Body> {
        let received: api::ConfigureRequest = messages.next().await.expect("a request");
        let change = received.command.and_then(|command| command.command).expect("a change");
        let needed: &[&str] = match change {
            Change::PutWebhook(_)
            | Change::DeleteWebhook(_)
            | Change::ReplayWebhook(_)
            | Change::PutPrincipal(_) => &["admin"],
            Change::CloseQueue(_) | Change::ReopenQueue(_) => &["supervisor", "operator"],
            _ => &["supervisor"],
        };
        if !needed.contains(&role) {
            return reply(&refused("not-permitted"));
        }
        let request = received.request.expect("a request").id;
        self.with_state(|seen| seen.changes.insert(request, change));
        reply(&revised_reply())
    }

    /// Handles an RPC to the mock node's `Contacts` service. Every method except `Enqueue` is
    /// rejected. An `Enqueue` is also rejected if it names a preferred agent other than `anna`.
    async fn handle_contact_command(&self, method: &str, mut messages: Messages) -> Response<Body> {
        if method != "Contacts/Enqueue" {
            return reply(&refused("invalid-id"));
        }
        let new: stored::Enqueue = messages.next().await.expect("a contact");
        let (existing, over_after_ms) = self.with_state(|seen| {
            seen.priorities.push(new.priority);
            (seen.enqueued.clone(), seen.replay_age_ms)
        });
        if existing.is_some_and(|existing| existing.contact == new.contact && existing != new) {
            return reply(&refused("contact-id-reused"));
        }
        if let Some(age) = over_after_ms {
            let first = stored::reply::Enqueued::default();
            let mut answer = reply(&committed(stored::reply::Reply::Enqueued(first)));
            answer.headers_mut().insert(CONTACT_OVER, HeaderValue::from(age));
            return answer;
        }
        reply(&match new.preferred {
            Some(agent) if agent != "anna" => {
                let message = format!("there is no agent {agent}");
                let refused = api::answer::Refused {
                    code: "unknown".to_owned(),
                    message,
                    ..Default::default()
                };
                api::Answer { answer: Some(api::answer::Answer::Refused(refused)) }
            }
            _ => ok_reply(),
        })
    }

    /// Simulates an agent's session stream. The agent starts with no contacts, and every request
    /// except `NotReady` succeeds.
    fn open_session(&self, mut messages: Messages) -> Response<Body> {
        let (sender, told) = unbounded_channel();
        self.with_state(|seen| {
            seen.desktop = Some(sender.clone());
            seen.opened += 1;
        });
        let node = self.clone();
        tokio::spawn(async move {
            while let Some(api::DesktopRequest { tag, request }) = messages.next().await {
                match &request {
                    Some(Asked::UsePhone(phone)) => {
                        node.with_state(|seen| seen.phone.clone_from(phone));
                    }
                    Some(Asked::Call(call)) => {
                        node.with_state(|seen| seen.dialled.push(call.number.clone()));
                    }
                    Some(Asked::Work(stored::WorkCommand {
                        command: Some(Work::CallBackAt(call)),
                    })) => {
                        node.with_state(|seen| seen.dialled.extend(call.number.clone()));
                    }
                    _ => {}
                }
                let event = match request {
                    Some(Asked::Open(_)) => Event::Opened(Opened::default()),
                    Some(Asked::NotReady(_)) => {
                        Event::Answered(Answered { tag, answer: Some(refused("invalid-label")) })
                    }
                    _ => Event::Answered(Answered { tag, answer: Some(ok_reply()) }),
                };
                let event = api::DesktopEvent { index: 1, event: Some(event) };
                if sender.send(event).is_err() {
                    return;
                }
            }
        });
        let events = stream::unfold(told, |mut told| async move {
            let event: api::DesktopEvent = told.recv().await?;
            Some((Ok::<_, Infallible>(Frame::data(framed(&event))), told))
        });
        grpc(Body::new(StreamBody::new(events)))
    }
}
