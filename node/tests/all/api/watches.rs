//! Watches: ordered events, resumable from a token at any node.

use std::collections::BTreeSet;

use acd::command::ConfigCommand;
use acd::ids::PrincipalId;
use acd::roles::{Role, Roles};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use hyper::body::Incoming;
use hyper::client::conn::http2::SendRequest;
use hyper_util::rt::{TokioExecutor, TokioIo};
use node::environment::{Connector as _, SystemClock, TcpConnector, WallClock};
use proto::api::v1 as api;
use proto::api::v1::watch_request::{Filter, Kind};
use proto::api::v1::watch_response::{News, Why};
use proto::api::v1::watches_client::WatchesClient;
use proto::stored::v1::Event;
use proto::stored::v1::event;
use tonic::body::Body;
use tonic::{Code, Streaming};

use super::centre::*;
use crate::common::*;

async fn watch(
    centre: &TestCentre,
    number: u64,
    after: Option<api::Token>,
    kinds: &[Kind],
) -> Streaming<api::WatchResponse> {
    let filter = Some(Filter { kinds: kinds.iter().map(|kind| (*kind).into()).collect() });
    let request = api::WatchRequest { after, filter };
    centre.watches(number, "vera").watch(request).await.unwrap().into_inner()
}

async fn next(watch: &mut Streaming<api::WatchResponse>) -> (api::Token, News) {
    let message = tokio::time::timeout(TEST_TIMEOUT, watch.message()).await.unwrap();
    let api::WatchResponse { token, news } = message.unwrap().unwrap();
    (token.unwrap(), news.unwrap())
}

async fn started(watch: &mut Streaming<api::WatchResponse>) -> api::Token {
    let (token, News::Started(_)) = next(watch).await else { panic!("the watch did not start") };
    token
}

async fn ended(watch: &mut Streaming<api::WatchResponse>) -> Why {
    loop {
        if let (_, News::Ended(over)) = next(watch).await {
            assert_eq!(watch.message().await.unwrap(), None, "nothing comes after the end");
            return over.why();
        }
    }
}

/// Collects events up to log index `index`, grouped by log entry, each group with its resume token.
async fn events_up_to(
    watch: &mut Streaming<api::WatchResponse>,
    index: u64,
) -> Vec<(api::Token, Vec<Event>)> {
    let mut received = Vec::new();
    loop {
        let (token, News::Entry(entry)) = next(watch).await else { panic!("the watch has ended") };
        assert!(!entry.events.is_empty() && !entry.more && entry.stamp_ms > 0);
        received.push((token, entry.events));
        if token.index >= index {
            return received;
        }
    }
}

async fn token(centre: &TestCentre, number: u64) -> api::Token {
    let request = api::ListQueuesRequest { linearizable: true, queue: None };
    let list = async || centre.reads(number, "vera").list_queues(request.clone()).await;
    with_retry(list).await.freshness.unwrap().token.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_resumes_exactly_after_list_on_every_node() {
    let centre = TestCentre::open("").await;
    let from = token(&centre, 1).await;
    for id in ["one", "two", "three"] {
        centre.configure(put_skill(id)).await;
    }
    centre.enqueue("c1", "loans").await;
    centre.hang_up("c1").await;
    centre.cluster.assert_converged().await;
    let upto = token(&centre, 1).await;

    // Only the three configuration events, without earlier ones or repetitions.
    let mut configured = watch(&centre, 1, Some(from), &[Kind::Config]).await;
    assert_eq!(started(&mut configured).await, from);
    for id in ["one", "two", "three"] {
        let (token, News::Entry(entry)) = next(&mut configured).await else { panic!() };
        assert!(token.index > from.index && token.index <= upto.index);
        let [Event { event: Some(event::Event::Config(changed)) }] = &*entry.events else {
            panic!("{entry:?}")
        };
        assert_eq!((&*changed.id, changed.revision), (id, Some(1)));
    }

    // All nodes send the same events, and a watch can resume midway on another node.
    let kinds = [Kind::Config, Kind::Contact];
    let mut at_1 = watch(&centre, 1, Some(from), &kinds).await;
    started(&mut at_1).await;
    let mut all = Vec::new();
    let over = |received: &[(api::Token, Vec<Event>)]| {
        let over = |event: &Event| {
            matches!(&event.event, Some(event::Event::Contact(contact))
            if matches!(contact.event, Some(proto::stored::v1::contact_event::Event::Closed(_))))
        };
        received.iter().any(|(_, events)| events.iter().any(over))
    };
    while !over(&all) {
        let index = all.last().map_or(from.index, |(token, _): &(api::Token, _)| token.index) + 1;
        all.extend(events_up_to(&mut at_1, index).await);
    }
    assert_eq!(all.len(), 5, "{all:?}");
    let (last, _) = all[all.len() - 1];
    for (number, after) in [(2, 0), (3, 2), (1, 4)] {
        let (resumed, rest) = match after {
            0 => (from, &all[..]),
            _ => (all[after - 1].0, &all[after..]),
        };
        let mut watch = watch(&centre, number, Some(resumed), &kinds).await;
        assert_eq!(started(&mut watch).await, resumed);
        assert_eq!(events_up_to(&mut watch, last.index).await, rest);
    }

    // Without a token, the watch starts at the current position.
    let mut live = watch(&centre, 2, None, &[Kind::Audit]).await;
    started(&mut live).await;
    centre.configure(put_skill("four")).await;
    // Vera's contact watch is audited too.
    let audit_entry = loop {
        let (_, News::Entry(entry)) = next(&mut live).await else { panic!() };
        let audit_entries = entry.events.into_iter().map(|event| match event.event {
            Some(event::Event::Audit(audit_entry)) => audit_entry,
            other => panic!("{other:?}"),
        });
        if let Some(audit_entry) =
            audit_entries.into_iter().find(|audit_entry| audit_entry.principal != "vera")
        {
            break audit_entry;
        }
    };
    assert_eq!((&*audit_entry.principal, &audit_entry.refused), (ADMIN, &None));

    // A token from another epoch, and one that is ahead of all nodes.
    let other_life = api::Token { epoch: from.epoch + 1, ..from };
    assert_eq!(ended(&mut watch(&centre, 1, Some(other_life), &[]).await).await, Why::Compacted);
    // A client that has missed events can resume from the oldest retained cursor.
    let mut late = watch(&centre, 1, Some(other_life), &[]).await;
    let (first, News::Ended(_)) = next(&mut late).await else { panic!("the command is accepted") };
    assert!(first.epoch == from.epoch && first.index < from.index, "{first:?}");
    assert_eq!(started(&mut watch(&centre, 1, Some(first), &[]).await).await, first);
    let ahead = api::Token { index: upto.index + 1_000_000, ..upto };
    assert_eq!(ended(&mut watch(&centre, 1, Some(ahead), &[]).await).await, Why::Behind);

    // Node shutdown ends the watch.
    let mut last = watch(&centre, 3, None, &[]).await;
    started(&mut last).await;
    centre.cluster.node(3).state().close();
    assert_eq!(ended(&mut last).await, Why::NodeEnding);
}

/// A connection with a small flow-control window, simulating a slow reader.
#[derive(Clone)]
struct SlowConnection(SendRequest<Body>);

impl SlowConnection {
    const WINDOW_BYTES: u32 = 65_535;

    async fn open(centre: &TestCentre, number: u64, who: &str) -> Self {
        let dial = centre.cluster.dial_config(number, &centre.cluster.identity(who));
        let stream = TcpConnector.connect(&dial.address).await.unwrap();
        let tls = tokio_rustls::TlsConnector::from(dial.tls.config());
        let stream = tls.connect(dial.server_name, stream).await.unwrap();
        let (sender, connection) = hyper::client::conn::http2::Builder::new(TokioExecutor::new())
            .initial_stream_window_size(Self::WINDOW_BYTES)
            .initial_connection_window_size(Self::WINDOW_BYTES)
            .handshake(TokioIo::new(stream))
            .await
            .unwrap();
        tokio::spawn(connection);
        Self(sender)
    }
}

impl tower_service::Service<hyper::Request<Body>> for SlowConnection {
    type Response = hyper::Response<Incoming>;
    type Error = hyper::Error;
    type Future = BoxFuture<'static, Result<Self::Response, Self::Error>>;

    fn poll_ready(
        &mut self,
        _: &mut std::task::Context<'_>,
    ) -> std::task::Poll<Result<(), Self::Error>> {
        std::task::Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: hyper::Request<Body>) -> Self::Future {
        Box::pin(self.0.send_request(request))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_watcher_uses_bounded_memory_and_ends_as_compacted() {
    let settings = "[events]\nkeep_bytes = 0\n[limits]\nwatch_events = 1024\n";
    let centre = TestCentre::open(settings).await;
    let from = token(&centre, 1).await;
    let narrow = SlowConnection::open(&centre, 1, "vera").await;
    let mut client = WatchesClient::with_origin(narrow, origin());
    let request = api::WatchRequest { after: Some(from), filter: None };
    let mut unread = client.watch(request).await.unwrap().into_inner();
    started(&mut unread).await;

    // Far more than the window and the ring can hold.
    let attributes = proto::stored::v1::Attributes {
        items: vec![proto::stored::v1::Attribute { name: "note".into(), value: "x".repeat(2_000) }],
    };
    let attributes: Bytes = prost::Message::encode_to_vec(&attributes).into();
    let clients: Vec<_> = (0..16).map(|n| centre.contacts(1 + n % 3, "edge")).collect();
    let calls = clients.into_iter().enumerate().map(async |(n, client)| {
        for m in 0..64 {
            let id = format!("call-{n}-{m}");
            let enqueue =
                proto::stored::v1::Enqueue { attributes: attributes.clone(), ..call(&id, "loans") };
            retry_until_committed(async || client.clone().enqueue(enqueue.clone()).await).await;
            let hang_up = proto::stored::v1::contact_command::HangUp { contact: id };
            retry_until_committed(async || client.clone().hang_up(hang_up.clone()).await).await;
        }
    });
    join_all(calls).await;
    centre.cluster.assert_converged().await;

    // Events that were in flight when the window filled arrive in order, then the stream ends: the
    // node buffered one message for this watch, not 2 MB.
    let (mut bytes, mut last) = (0, from);
    let why = loop {
        let (token, news) = next(&mut unread).await;
        match news {
            News::Entry(entry) => {
                bytes += prost::Message::encoded_len(&entry);
                if !entry.more {
                    assert!(token.index > last.index);
                    last = token;
                }
            }
            News::Ended(over) => break over.why(),
            News::Started(_) => panic!("the watch had already started"),
        }
    };
    assert_eq!(why, Why::Compacted);
    assert!(bytes < 1 << 20, "{bytes} bytes were buffered");
    // The old token is no longer valid; a list gives a new one.
    assert_eq!(ended(&mut watch(&centre, 2, Some(last), &[]).await).await, Why::Compacted);
    let again = token(&centre, 2).await;
    assert_eq!(started(&mut watch(&centre, 2, Some(again), &[]).await).await, again);
}

/// Returns the configuration events from `from` up to the object named `last`, or `None` if the
/// node does not have them all.
async fn config_events(
    centre: &TestCentre,
    node_id: u64,
    from: api::Token,
    last: &str,
) -> Option<Vec<(api::Token, String)>> {
    let mut watch = watch(centre, node_id, Some(from), &[Kind::Config]).await;
    let mut received = Vec::new();
    loop {
        match next(&mut watch).await {
            (token, News::Started(_)) => assert_eq!(token, from),
            (token, News::Entry(entry)) => {
                for event in entry.events {
                    let Some(event::Event::Config(changed)) = event.event else { panic!() };
                    received.push((token, changed.id));
                }
                if received.last().is_some_and(|(_, id)| id == last) {
                    return Some(received);
                }
            }
            (_, News::Ended(_)) => return None,
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_and_lagging_nodes_serve_events_from_disk() {
    let settings =
        "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 0\n[limits]\nwatch_events = 1024\n";
    let mut centre = TestCentre::open(settings).await;
    let from = token(&centre, 1).await;
    let away = 3;
    let before = centre.cluster.stop(away).await.applied;
    // Waits until neither the log nor memory has the events after the token.
    let purged = |centre: &TestCentre, number| {
        use openraft_rt::watch::WatchReceiver;
        let metrics = centre.cluster.node(number).raft().metrics();
        let purged = metrics.borrow_watched().purged;
        purged.map_or(0, |id| id.index)
    };
    let mut number = 0;
    while purged(&centre, 1).min(purged(&centre, 2)) <= before || number < 1_100 {
        assert!(number < 5_000, "nothing is purged");
        let names = (number..number + 50).map(|number| format!("{}-{number}", "x".repeat(40)));
        let at = 1 + number / 50 % 2;
        join_all(names.map(|name| centre.cluster.reply(at, ADMIN, put_skill(&name)))).await;
        number += 50;
    }
    centre.cluster.reply(1, ADMIN, put_skill("the-last")).await;
    let all = config_events(&centre, 1, from, "the-last")
        .await
        .expect("the event was available throughout");
    let names: BTreeSet<_> =
        all.iter().map(|(_, id)| id).filter(|id| id.starts_with('x')).collect();
    assert_eq!(names.len() as u64, number);

    centre.cluster.stop(2).await;
    centre.cluster.start(2).await;
    centre.cluster.start(away).await;
    centre.cluster.assert_converged().await;
    let restarted = config_events(&centre, 2, from, "the-last").await;
    assert_eq!(restarted.as_ref(), Some(&all));
    // The node installed a snapshot and backfills the earlier events.
    let fetched = wait_for("it has fetched the events", async || {
        config_events(&centre, away, from, "the-last").await
    });
    assert_eq!(fetched.await, all);
    // Resume midway, after the last event of an entry.
    let middle = all[500].0;
    let rest: Vec<_> = all.into_iter().filter(|(token, _)| token.index > middle.index).collect();
    assert_eq!(config_events(&centre, away, middle, "the-last").await.unwrap(), rest);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn large_entry_is_split_across_messages() {
    let centre = TestCentre::open("").await;
    let attributes = proto::stored::v1::Attributes {
        items: vec![proto::stored::v1::Attribute { name: "note".into(), value: "x".repeat(4_000) }],
    };
    let attributes: Bytes = prost::Message::encode_to_vec(&attributes).into();
    let clients: Vec<_> = (0..16).map(|n| centre.contacts(1 + n % 3, "edge")).collect();
    let calls = clients.into_iter().enumerate().map(async |(n, client)| {
        for m in 0..16 {
            let id = format!("call-{n}-{m}");
            let enqueue =
                proto::stored::v1::Enqueue { attributes: attributes.clone(), ..call(&id, "loans") };
            retry_until_committed(async || client.clone().enqueue(enqueue.clone()).await).await;
        }
    });
    join_all(calls).await;
    let from = token(&centre, 1).await;
    // One entry ends all waiting contacts: 256 records of 4 KB.
    let close = ConfigCommand::CloseQueue {
        queue: acd::ids::QueueId::new("loans").unwrap(),
        flush: true,
        until: acd::time::LogTime(SystemClock.now_ms() + 3_600_000),
        expected: None,
    };
    centre.configure(close).await;
    let mut parts = watch(&centre, 1, Some(from), &[Kind::Contact]).await;
    started(&mut parts).await;
    let (mut closed, mut messages) = (0, 0);
    loop {
        let (token, News::Entry(entry)) = next(&mut parts).await else { panic!() };
        assert!(prost::Message::encoded_len(&entry) < 512 << 10);
        messages += 1;
        closed += entry.events.len();
        if !entry.more {
            assert!(token.index > from.index);
            break;
        }
        assert_eq!(token, from, "the watch resumes with the whole entry");
    }
    assert_eq!(closed, 256);
    assert!(messages > 2, "{messages}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_ends_when_role_is_removed() {
    let centre = TestCentre::open("").await;
    let from = token(&centre, 2).await;
    let mut contacts = watch(&centre, 2, Some(from), &[Kind::Contact]).await;
    started(&mut contacts).await;
    let principal = PrincipalId::new("vera").unwrap();
    let roles = Roles::of(&[Role::Ingress]);
    let now = ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None };
    centre.configure(now).await;
    centre.enqueue("c1", "loans").await;
    let received = tokio::time::timeout(TEST_TIMEOUT, contacts.message()).await.unwrap();
    let status = received.unwrap_err();
    assert_eq!(status.code(), Code::PermissionDenied, "{status}");
    assert!(status.message().contains("vera has ingress"), "{status}");
}

/// Closes a call and erases its customer. Returns the token from before the call.
async fn close_and_erase_call(centre: &TestCentre) -> api::Token {
    const CUSTOMER: &str = "+380441234567";
    let before = token(centre, 1).await;
    let attributes = acd::text::Attributes::default().with_prepended("from", CUSTOMER).unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let call = proto::stored::v1::Enqueue { attributes, ..call("c-1", "billing") };
    retry_until_committed(async || centre.contacts(1, "edge").enqueue(call.clone()).await).await;
    centre.hang_up("c-1").await;
    let (request, customer) = (Some(request()), CUSTOMER.to_owned());
    let erase = api::EraseCustomerRequest { request, reason: None, customer };
    retry_until_committed(async || {
        centre.administration(1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;
    centre.cluster.assert_converged().await;
    before
}

/// Asserts that a watch from `after` gets an erasure notice before any event of a later contact.
async fn assert_erasure_is_notified(centre: &TestCentre, after: api::Token) {
    centre.enqueue("later", "loans").await;
    let mut contacts = watch(centre, 1, Some(after), &[Kind::Contact]).await;
    started(&mut contacts).await;
    loop {
        let (_, News::Entry(entry)) = next(&mut contacts).await else { panic!("the watch ended") };
        if entry.erased_until_ms.is_some() {
            return;
        }
        let is_later = |event: &Event| matches!(&event.event, Some(event::Event::Contact(about)) if about.contact == "later");
        assert!(!entry.events.iter().any(is_later), "events were withheld without notice");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_reports_withheld_event_of_erased_customer() {
    let centre = TestCentre::open("").await;
    let before = close_and_erase_call(&centre).await;
    assert_erasure_is_notified(&centre, before).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn watch_from_disk_reports_purged_events_of_erased_customer() {
    let centre = TestCentre::open("[limits]\nwatch_events = 1024\n").await;
    let before = close_and_erase_call(&centre).await;
    // Evict the call's events from memory.
    for first in (0..1_100).step_by(50) {
        let skills = (first..first + 50).map(|number| put_skill(&format!("skill-{number}")));
        join_all(skills.map(|skill| centre.cluster.reply(1, ADMIN, skill))).await;
    }
    wait_for("the events are purged", async || {
        let (events, mut cursor) = (centre.cluster.node(1).events(), before.index);
        loop {
            let entries = events.read_after(cursor).ok()?;
            let Some(last) = entries.last() else { return Some(()) };
            let mut all = entries.iter().flat_map(|entry| entry.events.iter());
            if all.any(|event| matches!(event, acd::event::Event::Contact { .. })) {
                return None;
            }
            cursor = last.index;
        }
    })
    .await;
    assert_erasure_is_notified(&centre, before).await;
}
