//! Deliveries to a local receiver whose responses each test controls.

use std::convert::Infallible;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::UNIX_EPOCH;

use futures::{StreamExt, stream};
use http_body_util::{BodyExt, Empty};
use hyper::body::{Bytes, Incoming};
use hyper::header::LOCATION;
use hyper::http::request::Parts;
use hyper::server::conn::http1::Builder;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::{mpsc, oneshot};
use upstream::outbound::Secret;

use super::event_reader::EntryEvents;
use super::lanes::{CustomerData, PendingEvent};
use super::*;
use crate::mock_node::MockNode;
use crate::mock_node::identity;
use crate::views::now_ms;

const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
const BACKOFF: Backoff =
    Backoff { initial: Duration::from_millis(5), max: Duration::from_millis(20) };

/// A request received by the mock webhook receiver. It stays pending until the test responds to it.
struct ReceivedPost {
    head: Parts,
    body: Bytes,
    responder: oneshot::Sender<StatusCode>,
}

impl ReceivedPost {
    /// Responds to the webhook request with `status`, and returns the id of the event that it
    /// carried.
    fn respond(self, status: StatusCode) -> String {
        let event: Value = serde_json::from_slice(&self.body).expect("JSON");
        self.responder.send(status).expect("the gateway is waiting");
        event["id"].as_str().expect("a valid ID").to_owned()
    }
}

/// A mock webhook receiver whose responses the test controls.
struct MockReceiver(mpsc::UnboundedReceiver<ReceivedPost>);

impl MockReceiver {
    fn start(listener: TcpListener) -> Self {
        let (posts, posted) = mpsc::unbounded_channel();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let posts = posts.clone();
                tokio::spawn(async move {
                    let service = service_fn(|request| handle_post(request, &posts));
                    // Ends when the gateway closes the connection.
                    let _ = Builder::new().serve_connection(TokioIo::new(stream), service).await;
                });
            }
        });
        Self(posted)
    }

    /// Waits for the next webhook request and returns it, after verifying its signature.
    async fn next(&mut self) -> ReceivedPost {
        let post = self.0.recv().await.expect("the receiver is running");
        let header = |name: &str| post.head.headers[name].to_str().expect("ASCII");
        let seconds = header("webhook-timestamp").parse().expect("a number");
        let (secret, at) = (Secret::new(SECRET), UNIX_EPOCH + Duration::from_secs(seconds));
        let signed = secret.expect("a secret").sign(header("webhook-id"), at, &post.body);
        assert_eq!(header("webhook-signature"), signed["webhook-signature"]);
        assert_eq!(header("content-type"), "application/cloudevents+json");
        post
    }

    /// Responds to the next `count` webhook requests with 204, and returns their event ids.
    async fn accept(&mut self, count: usize) -> Vec<String> {
        let mut ids = Vec::new();
        for _ in 0..count {
            ids.push(self.next().await.respond(StatusCode::NO_CONTENT));
        }
        ids
    }
}

async fn handle_post(
    request: Request<Incoming>,
    posts: &mpsc::UnboundedSender<ReceivedPost>,
) -> Result<Response<Empty<Bytes>>, Infallible> {
    let (head, body) = request.into_parts();
    let body = body.collect().await.expect("the whole body arrives").to_bytes();
    let (responder, status) = oneshot::channel();
    posts.send(ReceivedPost { head, body, responder }).expect("the test is running");
    let response = Response::builder().header(LOCATION, "/elsewhere");
    // A finished test sends no response.
    let status = status.await.unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    Ok(response.status(status).body(Empty::new()).expect("a response"))
}

/// A test fixture that runs a webhook delivery task. The test supplies the events to deliver.
struct Fixture {
    reads: mpsc::Sender<EntryEvents>,
    /// The further streams that the task opens, each with the log index after which it starts.
    opened: mpsc::UnboundedReceiver<(u64, mpsc::Sender<EntryEvents>)>,
    progress: watch::Receiver<stored::WebhookProgress>,
    services: ServiceRegistry,
    _delivery: JoinSet<()>,
}

impl Fixture {
    /// Starts a webhook delivery task that posts to `address`. `private_allowlist` lists the
    /// private IP addresses that it may connect to. A new or changed webhook first gets a test
    /// event; set `tested` to skip it.
    fn start(address: SocketAddr, private_allowlist: &[&str], tested: bool) -> Self {
        Self::start_with(
            unused_nodes(address),
            Arc::new(OutboundClient::new()),
            address,
            private_allowlist,
            tested,
        )
    }

    fn start_with(
        nodes: Arc<Nodes>,
        outbound: Arc<OutboundClient>,
        address: SocketAddr,
        addresses: &[&str],
        tested: bool,
    ) -> Self {
        let progress = stored::WebhookProgress { tested: u64::from(tested), ..Default::default() };
        Self::resume(nodes, outbound, address, addresses, progress)
    }

    fn resume(
        nodes: Arc<Nodes>,
        outbound: Arc<OutboundClient>,
        address: SocketAddr,
        addresses: &[&str],
        progress: stored::WebhookProgress,
    ) -> Self {
        let webhook = stored::Webhook {
            config: Some(stored::WebhookConfig {
                id: "crm".to_owned(),
                url: format!("http://{address}/hook"),
                addresses: addresses.iter().map(|address| (*address).to_owned()).collect(),
                ..Default::default()
            }),
            secret: SECRET.to_owned(),
            revision: 1,
            progress: Some(stored::WebhookProgress { epoch: 1, upto_ms: 1_000, ..progress }),
            ..Default::default()
        };
        let services = ServiceRegistry::default();
        let health = services.register(ServiceKind::Webhook, "crm");
        let receiver = WebhookReceiver::new(&webhook, outbound, health).expect("a receiver");
        let (reported, progress) = watch::channel(stored::WebhookProgress::default());
        let (reads, read) = mpsc::channel(64);
        let (opening, opened) = mpsc::unbounded_channel();
        let first = std::cell::Cell::new(Some(read));
        let open_events = Box::new(move |after: api::Token| {
            let mut entries = first.take().unwrap_or_else(|| {
                let (sender, entries) = mpsc::channel(64);
                opening.send((after.index, sender)).expect("the test is running");
                entries
            });
            stream::poll_fn(move |context| entries.poll_recv(context)).boxed()
        });
        let mut tasks = JoinSet::new();
        tasks.spawn(Delivery::new(nodes, receiver, &webhook, open_events, BACKOFF, reported).run());
        Self { reads, opened, progress, services, _delivery: tasks }
    }

    #[track_caller]
    fn assert_health(&self, outcome: Result<(), FailureKind>, backlog: u64) {
        assert_eq!(self.services.last_outcome(ServiceKind::Webhook, "crm"), Some(outcome));
        assert_eq!(self.services.backlog(ServiceKind::Webhook, "crm"), Some(backlog));
    }

    /// Passes the delivery task a log entry at `index` that contains one event with the given `id`.
    async fn supply_event(&self, index: u64, id: &str) {
        self.supply_entry(index, vec![pending_event(index, id)], false).await;
    }

    async fn supply_entry(&self, index: u64, events: Vec<PendingEvent>, has_gap: bool) {
        let token = api::Token { epoch: 1, index };
        let read =
            EntryEvents { token, stamp_ms: now_ms(), events, has_gap, erased_until_ms: None };
        assert!(self.reads.send(read).await.is_ok(), "the delivery task is running");
    }

    /// Waits until the webhook's published delivery progress satisfies `predicate`, and returns
    /// that progress.
    async fn wait_for_progress(
        &mut self,
        predicate: impl FnMut(&stored::WebhookProgress) -> bool,
    ) -> stored::WebhookProgress {
        self.progress.wait_for(predicate).await.expect("the delivery task is running").clone()
    }
}

/// Creates a webhook event for the log entry at `index`. The first letter of `id` names the
/// contact: `a1` is the first event of contact `a`.
fn pending_event(index: u64, id: &str) -> PendingEvent {
    PendingEvent {
        subject: id[..1].to_owned(),
        id: id.to_owned(),
        after: api::Token { epoch: 1, index: index - 1 },
        stamp_ms: now_ms(),
        customer_data: None,
        body: json!({ "id": id }).to_string().into(),
    }
}

/// Returns placeholder connections to the cluster's nodes. Webhook delivery queries the nodes only
/// for events with customer data, and these tests have none.
fn unused_nodes(address: SocketAddr) -> Arc<Nodes> {
    let dir = tempfile::tempdir().expect("a folder");
    Arc::new(Nodes::without_discovery(identity(dir.path(), address), Duration::from_secs(10), 3))
}

/// Starts a mock webhook receiver and a delivery task that sends to it.
async fn fixture() -> (Fixture, MockReceiver) {
    fixture_with(Arc::new(OutboundClient::new())).await
}

async fn fixture_with(outbound: Arc<OutboundClient>) -> (Fixture, MockReceiver) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let address = listener.local_addr().expect("bound");
    let nodes = unused_nodes(address);
    (
        Fixture::start_with(nodes, outbound, address, &["127.0.0.1"], true),
        MockReceiver::start(listener),
    )
}

/// Reserves a port without listening on it.
fn reserved_port() -> (TcpSocket, SocketAddr) {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind((Ipv4Addr::LOCALHOST, 0).into()).expect("a port");
    let address = socket.local_addr().expect("bound");
    (socket, address)
}

/// Returns whether the event ids are in order within each contact. An id such as `a2` denotes the
/// second event of contact `a`.
fn are_in_order(ids: &[String]) -> bool {
    let of =
        |contact: char| ids.iter().filter(move |id| id.starts_with(contact)).collect::<Vec<_>>();
    ['a', 'b', 'c'].into_iter().all(|contact| of(contact).is_sorted())
}

#[tokio::test]
async fn receiver_gets_all_events_in_order_after_outage() {
    let (socket, address) = reserved_port();
    let mut scene = Fixture::start(address, &["127.0.0.1"], true);
    let ids = ["a1", "b1", "a2", "c1", "b2", "a3", "c2", "a4"];
    for (index, id) in (1..).zip(ids) {
        scene.supply_event(index, id).await;
    }
    let off = scene
        .wait_for_progress(|reported| reported.waiting == 8 && reported.failure.is_some())
        .await;
    assert_eq!(off.index, 0, "delivery resumes before the first event");
    scene.assert_health(Err(FailureKind::Unreachable), 8);

    let mut crm = MockReceiver::start(socket.listen(16).expect("a listener"));
    let taken = crm.accept(8).await;
    assert!(are_in_order(&taken), "{taken:?}");
    let on = scene.wait_for_progress(|reported| reported.waiting == 0).await;
    assert_eq!((on.index, on.failure, on.missed), (8, None, None));
    scene.assert_health(Ok(()), 0);
}

#[tokio::test]
async fn closed_event_without_record_becomes_missed_notice() {
    let (node, identity) = MockNode::start().await;
    node.close_contact("a", 1, false);
    node.close_contact("b", 2, true);
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let address = listener.local_addr().expect("bound");
    let mut crm = MockReceiver::start(listener);
    let nodes = Arc::new(Nodes::without_discovery(identity, Duration::from_secs(10), 3));
    let outbound = Arc::new(OutboundClient::new());
    let mut scene = Fixture::start_with(nodes, outbound, address, &["127.0.0.1"], true);
    // The receiver was down for a minute, during which a customer was erased or the record expired.
    for (index, id, seq) in [(1, "a1", Some(1)), (2, "a2", None), (3, "b1", Some(2))] {
        let customer_data = seq.map(|seq| CustomerData::Record { seq });
        let event =
            PendingEvent { customer_data, stamp_ms: now_ms() - 60_000, ..pending_event(index, id) };
        scene.supply_entry(index, vec![event], false).await;
    }
    let mut taken = crm.accept(3).await;
    taken.sort();
    assert_eq!(taken[..2], ["a2", "b1"]);
    assert!(taken[2].starts_with("missed-crm-"), "{taken:?}");
    let progress =
        scene.wait_for_progress(|reported| reported.waiting == 0 && reported.index == 3).await;
    assert_eq!(progress.missed, None, "a withheld event raises no alarm");
}

#[tokio::test]
async fn oversized_backlog_waits_at_nodes_and_arrives_in_order() {
    const EVENTS: usize = 500;
    const CONTACTS: [&str; 3] = ["a", "b", "c"];

    // 8 MB in total.
    let queued = |index: usize| {
        let event = stored::contact_event::Event::Queued("x".repeat(16 << 10));
        let contact = CONTACTS[index % CONTACTS.len()].to_owned();
        let about = stored::ContactEvent { contact, event: Some(event) };
        stored::Event { event: Some(stored::event::Event::Contact(about)) }
    };
    let (node, identity) = MockNode::start().await;
    node.set_events((1..=EVENTS).map(queued).collect());
    let (socket, address) = reserved_port();
    let mut scene = Fixture::start(address, &["127.0.0.1"], true);
    let nodes = Arc::new(Nodes::without_discovery(identity, Duration::from_secs(10), 3));
    let source = WatchSource { nodes, owner: None, kinds: Vec::new() };
    let reader = Reader::new(source, &stored::WebhookConfig::default());
    let mut reading = JoinSet::new();
    reading.spawn(reader.run(api::Token { epoch: 1, index: 0 }, scene.reads.clone()));
    while node.left() == 0 {
        sleep(Duration::from_millis(10)).await;
    }
    let off = scene.wait_for_progress(|reported| reported.failure.is_some()).await;
    assert!(off.index == 0 && off.waiting < EVENTS as u32, "{off:?}");

    let mut crm = MockReceiver::start(socket.listen(16).expect("a listener"));
    let taken = crm.accept(EVENTS).await;
    for (at, contact) in CONTACTS.into_iter().enumerate() {
        let its = (1..=EVENTS).filter(|index| index % CONTACTS.len() == at);
        let its: Vec<_> =
            its.map(|index| format!("1-{index}-contact.queued-{contact}-0")).collect();
        let got = taken.iter().filter(|id| id.ends_with(&format!("-{contact}-0")));
        assert!(got.eq(&its), "{taken:?}");
    }
    let on = scene
        .wait_for_progress(|reported| reported.waiting == 0 && reported.index == EVENTS as u64)
        .await;
    assert_eq!(on.missed, None);
}

#[tokio::test]
async fn unresponsive_receiver_does_not_delay_others() {
    // All of a gateway's webhooks share one HTTP client.
    let outbound = Arc::new(OutboundClient::new());
    let (slow, mut slow_crm) = fixture_with(outbound.clone()).await;
    let (quick, mut crm) = fixture_with(outbound).await;
    // Fill the in-flight limit.
    let mut unanswered = Vec::new();
    for (index, contact) in (1..=16).zip('a'..) {
        slow.supply_event(index, &format!("{contact}1")).await;
        unanswered.push(slow_crm.next().await);
    }
    quick.supply_event(1, "a1").await;
    assert_eq!(crm.accept(1).await, ["a1"]);
}

#[tokio::test]
async fn rejected_event_blocks_only_its_contact() {
    let (mut scene, mut crm) = fixture().await;
    scene.supply_event(1, "a1").await;
    // Redirects are not followed.
    for status in [StatusCode::INTERNAL_SERVER_ERROR, StatusCode::TEMPORARY_REDIRECT] {
        let post = crm.next().await;
        assert_eq!(post.head.uri, "/hook");
        assert_eq!(post.respond(status), "a1");
    }
    let post = crm.next().await;
    scene.supply_event(2, "a2").await;
    scene.supply_event(3, "b1").await;
    scene.supply_event(4, "b2").await;
    assert_eq!(crm.accept(2).await, ["b1", "b2"]);
    let behind = scene.wait_for_progress(|reported| reported.waiting == 2).await;
    assert_eq!(behind.index, 0, "all later events may be redelivered");
    let why = "the receiver responded with status 307 Temporary Redirect";
    assert_eq!(behind.failure.as_deref(), Some(why));

    assert_eq!(post.respond(StatusCode::OK), "a1");
    assert_eq!(crm.accept(1).await, ["a2"]);
    let reported = scene.wait_for_progress(|reported| reported.waiting == 0).await;
    assert_eq!((reported.index, reported.failure), (4, None));
}

#[tokio::test]
async fn permanently_rejected_event_is_kept_for_replay_and_others_continue() {
    let (mut scene, mut crm) = fixture().await;
    scene.supply_event(1, "a1").await;
    scene.supply_event(2, "a2").await;
    let (mut index, mut next, mut reported) = (2, false, false);
    while !(next && reported) {
        let post = crm.next().await;
        let event: Value = serde_json::from_slice(&post.body).expect("JSON");
        next |= event["id"] == "a2";
        reported |= event["type"] == "quorumcall.webhook.events-missed";
        let is_odd = event["id"] == "a1";
        post.respond(if is_odd { StatusCode::BAD_REQUEST } else { StatusCode::OK });
        if is_odd {
            index += 1;
            scene.supply_event(index, "b1").await;
        }
    }
    let progress = scene.wait_for_progress(|reported| reported.missed.is_some()).await;
    let kept = progress.rejected.iter().map(|it| (it.epoch, it.index, it.id.as_deref()));
    assert_eq!(Vec::from_iter(kept), [(1, 0, Some("a1"))], "a replay begins before the event");
}

/// Returns the log entry at `index`, whose time in milliseconds is also `index`.
fn entry_at(index: u64, ids: &[&str], has_gap: bool) -> EntryEvents {
    let events = ids.iter().map(|id| PendingEvent { stamp_ms: index, ..pending_event(index, id) });
    let (token, events) = (api::Token { epoch: 1, index }, events.collect());
    EntryEvents { token, stamp_ms: index, events, has_gap, erased_until_ms: None }
}

#[tokio::test]
async fn replay_sends_only_rejected_events_and_reports_the_expired() {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let address = listener.local_addr().expect("bound");
    let mut crm = MockReceiver::start(listener);
    let rejected = |from_ms: u64, to_ms, id: Option<&str>, is_replaying| {
        let (index, id) = (from_ms - 1, id.map(str::to_owned));
        stored::RejectedEvents { epoch: 1, index, from_ms, to_ms, id, is_replaying }
    };
    let wanted = [(10, 10, Some("a1")), (20, 20, Some("b1")), (30, 31, None)];
    let wanted = wanted.map(|(from, to, id)| rejected(from, to, id, true)).into();
    let progress = stored::WebhookProgress { tested: 1, rejected: wanted, ..Default::default() };
    let (nodes, outbound) = (unused_nodes(address), Arc::new(OutboundClient::new()));
    let mut scene = Fixture::resume(nodes, outbound, address, &["127.0.0.1"], progress);
    let mut supply = async |after, entries: Vec<EntryEvents>| {
        let (index, stream) = scene.opened.recv().await.expect("the delivery task is running");
        assert_eq!(index, after);
        for entry in entries {
            assert!(stream.send(entry).await.is_ok(), "the replay is running");
        }
    };

    supply(9, vec![entry_at(15, &["x1"], true)]).await;
    assert_eq!(crm.accept(1).await, ["missed-crm-10-10"]);
    supply(19, vec![entry_at(20, &["x2", "b1"], false)]).await;
    assert_eq!(crm.accept(1).await, ["b1"]);
    let period = [(30, "c1"), (31, "c2"), (32, "x3")];
    supply(29, period.map(|(index, id)| entry_at(index, &[id], false)).into()).await;
    assert_eq!(crm.next().await.respond(StatusCode::BAD_REQUEST), "c1");
    assert_eq!(crm.accept(1).await, ["c2"]);

    let is_over = |it: &stored::WebhookProgress| it.rejected.iter().all(|it| !it.is_replaying);
    let progress = scene.wait_for_progress(|it| it.missed.is_some() && is_over(it)).await;
    assert_eq!(progress.rejected, [rejected(30, 30, Some("c1"), false)]);
    assert_eq!(progress.index, 0, "a replay leaves the cursor alone");
    assert!(crm.0.try_recv().is_err(), "no accepted event is repeated");
}

#[tokio::test]
async fn backlog_includes_the_events_that_do_not_fit_into_memory() {
    let (_closed, address) = reserved_port();
    let mut scene = Fixture::start(address, &["127.0.0.1"], true);
    let large = PendingEvent { body: vec![b' '; 4 << 20].into(), ..pending_event(1, "a1") };
    scene.supply_entry(1, vec![large], false).await;
    let (after, ahead) = scene.opened.recv().await.expect("the delivery task is running");
    assert_eq!(after, 1);
    assert!(ahead.send(entry_at(2, &["b1", "c1"], false)).await.is_ok());
    scene.wait_for_progress(|reported| reported.waiting == 3).await;
    assert_eq!(scene.services.backlog(ServiceKind::Webhook, "crm"), Some(3));
}

#[tokio::test]
async fn private_address_is_called_only_if_allowed() {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let address = listener.local_addr().expect("bound");
    let mut crm = MockReceiver::start(listener);
    for allowed in [Vec::new(), vec!["127.0.0.2", "10.0.0.1"]] {
        let mut scene = Fixture::start(address, &allowed, true);
        scene.supply_event(1, "a1").await;
        let reported = scene.wait_for_progress(|reported| reported.failure.is_some()).await;
        let why = "127.0.0.1 is a private address and is not on the allow list";
        assert_eq!(reported.failure.as_deref(), Some(why));
    }
    assert!(crm.0.try_recv().is_err(), "the receiver got no request");
    // The same address in IPv4-mapped form.
    let scene = Fixture::start(address, &["::ffff:127.0.0.1"], true);
    scene.supply_event(1, "a1").await;
    assert_eq!(crm.accept(1).await, ["a1"]);
}

#[tokio::test]
async fn receiver_gets_nothing_after_410() {
    let (mut scene, mut crm) = fixture().await;
    scene.supply_event(1, "a1").await;
    scene.supply_event(2, "a2").await;
    assert_eq!(crm.next().await.respond(StatusCode::GONE), "a1");
    let reported = scene.wait_for_progress(|reported| reported.gone).await;
    assert_eq!(reported.index, 0);
    scene.supply_event(3, "b1").await;
    assert!(crm.0.try_recv().is_err(), "no request is sent");
}

#[tokio::test]
async fn receiver_is_notified_of_missed_events() {
    let (mut scene, mut crm) = fixture().await;
    scene.supply_entry(9, Vec::new(), true).await;
    let post = crm.next().await;
    let event: Value = serde_json::from_slice(&post.body).expect("JSON");
    assert_eq!(event["type"], "quorumcall.webhook.events-missed");
    assert_eq!((&event["subject"], &event["source"]), (&json!("crm"), &json!("//c")));
    assert_eq!(event["data"]["from"], "1970-01-01T00:00:01.000Z");
    let missed = scene
        .wait_for_progress(|reported| reported.missed.is_some())
        .await
        .missed
        .expect("the value was just observed");
    assert_eq!((missed.from_ms, missed.told_ms), (1_000, None));
    post.respond(StatusCode::OK);
    scene
        .wait_for_progress(|reported| {
            reported.missed.is_some_and(|missed| missed.told_ms.is_some())
        })
        .await;
}

#[tokio::test]
async fn each_revision_gets_its_own_test_event() {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let address = listener.local_addr().expect("bound");
    let mut crm = MockReceiver::start(listener);
    let mut scene = Fixture::start(address, &["127.0.0.1"], false);
    assert_eq!(crm.next().await.respond(StatusCode::NOT_FOUND), "test-crm-1");
    let reported = scene.wait_for_progress(|reported| reported.tested == 1).await;
    assert_eq!(
        reported.test_failure.as_deref(),
        Some("the receiver responded with status 404 Not Found")
    );
    scene.supply_event(1, "a1").await;
    assert_eq!(crm.accept(1).await, ["a1"], "the webhook still receives events");
    let reported =
        scene.wait_for_progress(|reported| reported.waiting == 0 && reported.index == 1).await;
    assert_eq!(reported.failure, None);
}

#[tokio::test]
async fn erased_events_are_notified_without_an_alarm() {
    let (mut scene, mut crm) = fixture().await;
    let (token, erased_until_ms) = (api::Token { epoch: 1, index: 9 }, Some(5_000));
    let read = EntryEvents {
        token,
        stamp_ms: now_ms(),
        events: Vec::new(),
        has_gap: false,
        erased_until_ms,
    };
    assert!(scene.reads.send(read).await.is_ok(), "the delivery task is running");
    let post = crm.next().await;
    let event: Value = serde_json::from_slice(&post.body).expect("JSON");
    assert_eq!(event["type"], "quorumcall.webhook.events-missed");
    assert_eq!(
        event["data"],
        json!({ "from": "1970-01-01T00:00:01.000Z", "to": "1970-01-01T00:00:05.000Z" })
    );
    let pending = scene.wait_for_progress(|reported| reported.waiting == 1).await;
    assert_eq!(pending.index, 0, "another gateway would repeat the notice");
    post.respond(StatusCode::OK);
    assert_eq!(scene.wait_for_progress(|reported| reported.index == 9).await.missed, None);
}

#[tokio::test]
async fn failed_test_event_is_repeated_until_the_receiver_is_repaired() {
    async fn skip(seconds: u64) {
        tokio::time::pause();
        tokio::time::advance(Duration::from_secs(seconds)).await;
        tokio::time::resume();
    }
    for kind in [FailureKind::Credentials, FailureKind::Timeout] {
        let (socket, address) = reserved_port();
        let mut crm = MockReceiver::start(socket.listen(16).expect("a listener"));
        let mut scene = Fixture::start(address, &["127.0.0.1"], false);
        let post = crm.next().await;
        match kind {
            FailureKind::Timeout => skip(15).await,
            _ => drop(post.respond(StatusCode::UNAUTHORIZED)),
        }
        scene.wait_for_progress(|reported| reported.failure.is_some()).await;
        scene.assert_health(Err(kind), 0);
        skip(30).await;
        assert_eq!(crm.accept(1).await, ["test-crm-1"]);
        scene.wait_for_progress(|reported| reported.failure.is_none()).await;
        scene.assert_health(Ok(()), 0);
    }
}
