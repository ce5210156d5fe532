//! Tests of how a client ranks responses from several nodes, without a network.

use std::cell::Cell;
use std::convert::Infallible;
use std::future::{Ready, pending, ready};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};

use acd::codec::reply_to_stored;
use acd::reply::Reply;
use futures::future::BoxFuture;
use futures::{FutureExt, stream};
use hyper_util::rt::TokioIo;
use tokio::io::{DuplexStream, duplex};
use tokio::sync::mpsc;
use tonic::Code;
use tonic::codegen::Service;
use tonic::codegen::http::{self, Uri};
use tonic::metadata::MetadataValue;
use tonic::service::Routes;
use tonic::transport::{Endpoint, Server};

use super::*;

/// An in-memory connector. `None` simulates an unreachable node.
#[derive(Clone)]
struct MemoryConnector(Option<mpsc::UnboundedSender<DuplexStream>>);

impl Service<Uri> for MemoryConnector {
    type Response = TokioIo<DuplexStream>;
    type Error = io::Error;
    type Future = Ready<io::Result<Self::Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let Some(node) = &self.0 else {
            return ready(Err(io::ErrorKind::ConnectionRefused.into()));
        };
        let (client_end, server_end) = duplex(64 << 10);
        node.send(server_end).expect("the server is running");
        ready(Ok(TokioIo::new(client_end)))
    }
}

fn channel_with(dial: MemoryConnector) -> Channel {
    Endpoint::from_static("http://node").connect_with_connector_lazy(dial)
}

/// Returns a channel to a node that implements no calls, which is enough to answer a probe.
fn live_channel() -> Channel {
    channel_to(Routes::default())
}

fn channel_to(routes: Routes) -> Channel {
    let (dialled, incoming) = mpsc::unbounded_channel();
    let incoming = stream::unfold(incoming, |mut incoming| async move {
        Some((Ok::<DuplexStream, Infallible>(incoming.recv().await?), incoming))
    });
    let server = Server::builder().add_routes(routes);
    tokio::spawn(server.serve_with_incoming(incoming));
    channel_with(MemoryConnector(Some(dialled)))
}

/// Returns a client of three nodes, of which the first `configured_count` are explicitly
/// configured.
fn three_node_client(configured_count: usize) -> Client {
    // Use distinct names per test, because slow nodes are tracked process-wide.
    static CLIENTS: AtomicU64 = AtomicU64::new(0);
    let client = CLIENTS.fetch_add(1, Ordering::Relaxed);
    let channel = channel_with(MemoryConnector(None));
    let nodes =
        ["kyiv", "lviv", "dnipro"].map(|name| (format!("{name}-{client}"), channel.clone()));
    let (nodes, deadline) = (nodes.into(), Duration::from_secs(10));
    let clock = ClusterClock::default();
    Client {
        nodes,
        configured_count,
        deadline,
        splits_deadline: true,
        reports_slow_query: false,
        elevation: None,
        request_id_prefix: None,
        clock,
    }
}

fn client() -> Client {
    three_node_client(3)
}

#[tokio::test(start_paused = true)]
async fn not_found_from_lagging_node_is_overruled() {
    let attempts = Cell::new(0);
    let knows_later = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => Err(Status::not_found("there is no such queue")),
                false => Ok(Response::new("support")),
            }
        }
    };
    assert_eq!(client().read(knows_later).await.expect("an answer"), "support");
    assert_eq!(attempts.get(), 2);
}

#[tokio::test(start_paused = true)]
async fn not_found_is_reported_promptly_despite_unresponsive_nodes() {
    let (attempts, started) = (Cell::new(0), Instant::now());
    let missing = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => Err::<Response<()>, _>(Status::not_found("there is no such queue")),
                false => pending().await,
            }
        }
    };
    let refused = client().read(missing).await.expect_err("no node has the object");
    assert!(matches!(refused, ClientError::NotFound { .. }), "{refused}");
    assert_eq!(started.elapsed().as_secs(), BETTER_RESPONSE_TIMEOUT.as_secs());
}

#[tokio::test(start_paused = true)]
async fn read_is_retried_only_briefly_if_no_node_is_ready() {
    let missing = || {
        let mut status = Status::unavailable("records are on their way");
        status.metadata_mut().insert(proto::RETRY_AFTER, MetadataValue::from_static("10"));
        status
    };
    let started = Instant::now();
    let refused = client().read(|_| async { Err::<Response<()>, _>(missing()) }).await;
    assert!(matches!(refused, Err(ClientError::NotYet { .. })), "{refused:?}");
    assert_eq!(started.elapsed().as_secs(), RETRY_LATER_TIMEOUT.as_secs());

    // One node is restarting and has the records.
    let (attempts, started) = (Cell::new(0), Instant::now());
    let third_starts = |_| {
        let is_third = attempts.replace(attempts.get() + 1) % 3 == 2;
        async move {
            match is_third {
                true if started.elapsed() > 2 * RETRY_LATER_TIMEOUT => Ok(Response::new("found")),
                true => Err(Status::unavailable("it starts")),
                false => Err(missing()),
            }
        }
    };
    assert_eq!(client().read(third_starts).await.expect("an answer"), "found");
}

fn contact_response(incomplete: bool) -> api::GetContactResponse {
    let freshness = api::Freshness { leader: Some(1), age_ms: Some(0), ..Default::default() };
    api::GetContactResponse { freshness: Some(freshness), incomplete, ..Default::default() }
}

#[tokio::test(start_paused = true)]
async fn incomplete_response_is_briefly_retried_on_other_nodes() {
    let attempts = Cell::new(0);
    let second_has_all = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move { Ok(Response::new(contact_response(is_first))) }
    };
    let answer = client().read_fresh(second_has_all).await.expect("an answer");
    assert_eq!((answer.incomplete, attempts.get()), (false, 2));

    let (attempts, started) = (Cell::new(0), Instant::now());
    let others_are_silent = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => Ok(Response::new(contact_response(true))),
                false => pending().await,
            }
        }
    };
    let answer = client().read_fresh(others_are_silent).await.expect("an answer");
    assert!(answer.incomplete);
    assert_eq!(started.elapsed().as_secs(), BETTER_RESPONSE_TIMEOUT.as_secs());
}

#[tokio::test(start_paused = true)]
async fn outcome_is_known_if_no_node_started_command() {
    let not_begun = |_| async {
        let mut status = Status::unavailable("no majority");
        status.metadata_mut().insert(proto::NOT_DONE, MetadataValue::from_static("1"));
        Err(status)
    };
    let error = client().command(not_begun).await.expect_err("no node executes the command");
    assert!(matches!(error, ClientError::Unavailable { .. }), "{error}");
    let broken = |_| async { Err(Status::unavailable("the connection broke")) };
    let error = client().command(broken).await.expect_err("no node executes the command");
    assert!(matches!(error, ClientError::Unknown { .. }), "{error}");
}

#[tokio::test(start_paused = true)]
async fn deferred_command_is_retried_briefly_unless_possibly_applied() {
    let started = Instant::now();
    let error = client()
        .command(|_| async { Ok(retry_later()) })
        .await
        .expect_err("no node executes the command");
    assert!(matches!(error, ClientError::NotYet { .. }), "{error}");
    assert_eq!(started.elapsed().as_secs(), RETRY_LATER_TIMEOUT.as_secs());

    let started = Instant::now();
    let error = client()
        .command(first_attempt_breaks(|| Ok(retry_later())))
        .await
        .expect_err("the outcome is unknown");
    assert!(matches!(error, ClientError::Unknown { .. }), "{error}");
    assert_eq!(started.elapsed().as_secs(), client().deadline.as_secs());
}

#[tokio::test(start_paused = true)]
async fn deferred_command_does_not_wait_for_down_node() {
    let attempts = Cell::new(0);
    let second_is_down = |_| {
        let number = attempts.replace(attempts.get() + 1);
        let refused = || Status::from_error(Box::new(tonic::ConnectError("refused".into())));
        ready(if number % 3 == 1 { Err(refused()) } else { Ok(retry_later()) })
    };
    let started = Instant::now();
    let error = client().command(second_is_down).await.expect_err("no node executes the command");
    assert!(matches!(error, ClientError::NotYet { .. }), "{error}");
    assert_eq!(started.elapsed().as_secs(), RETRY_LATER_TIMEOUT.as_secs());
}

/// Returns the response of a node that lacks records needed by the command.
fn retry_later() -> Response<api::Answer> {
    let message = "records are on their way".to_owned();
    let unavailable = api::answer::Unavailable { message, leader: None };
    let answer = Some(api::answer::Answer::Unavailable(unavailable));
    let mut answer = Response::new(api::Answer { answer });
    answer.metadata_mut().insert(proto::RETRY_AFTER, MetadataValue::from_static("10"));
    answer
}

/// Returns a mock call whose first attempt breaks and may have been applied.
fn first_attempt_breaks<T>(
    respond: impl Fn() -> Result<T, Status>,
) -> impl Fn(Channel) -> Ready<Result<T, Status>> {
    let is_first = Cell::new(true);
    move |_| match is_first.replace(false) {
        true => ready(Err(Status::unavailable("the connection broke"))),
        false => ready(respond()),
    }
}

/// Returns the error of a node whose release does not implement the call.
fn unimplemented_status() -> Status {
    Status::unimplemented("there is no such call here")
}

fn committed_response() -> Response<api::Answer> {
    let reply = Some(reply_to_stored(&Reply::Done));
    let done = api::answer::Committed { index: 7, reply, over: false };
    Response::new(api::Answer { answer: Some(api::answer::Answer::Committed(done)) })
}

#[tokio::test(start_paused = true)]
async fn call_unknown_to_old_nodes_is_retried_on_upgraded_node() {
    let attempts = Cell::new(0);
    let second_is_upgraded = |_| {
        let before = attempts.replace(attempts.get() + 1);
        async move {
            match before {
                0 | 2 => Err(unimplemented_status()),
                1 => Err(Status::unavailable("it starts")),
                _ => Ok(committed_response()),
            }
        }
    };
    let answer = client().read(second_is_upgraded).await.expect("an answer");
    assert_eq!((answer, attempts.replace(0)), (committed_response().into_inner(), 4));
    let committed = client().command(second_is_upgraded).await.expect("the operation succeeds");
    assert_eq!((committed.index, attempts.get()), (7, 4));
}

#[tokio::test(start_paused = true)]
async fn unimplemented_is_reported_promptly() {
    let is_unimplemented = |error: &ClientError| {
        matches!(error, ClientError::Failed { code: Code::Unimplemented, .. })
    };
    let started = Instant::now();
    let all_are_older = |_| async { Err::<Response<api::Answer>, _>(unimplemented_status()) };
    let error = client().read(all_are_older).await.expect_err("no node has the object");
    assert!(is_unimplemented(&error), "{error}");
    let error = client().command(all_are_older).await.expect_err("no node has the object");
    assert!(is_unimplemented(&error), "{error}");
    assert!(started.elapsed().is_zero());

    let attempts = Cell::new(0);
    let others_are_gone = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => Err::<Response<()>, _>(unimplemented_status()),
                false => Err(Status::unavailable("no connection")),
            }
        }
    };
    let error = client().read(others_are_gone).await.expect_err("no node has the object");
    assert!(is_unimplemented(&error), "{error}");
    assert_eq!(started.elapsed().as_secs(), BETTER_RESPONSE_TIMEOUT.as_secs());

    attempts.set(0);
    let hasty = client().with_deadline(BETTER_RESPONSE_TIMEOUT / 2);
    let error = hasty.read(others_are_gone).await.expect_err("no node has the object");
    assert!(is_unimplemented(&error), "{error}");
}

#[tokio::test(start_paused = true)]
async fn unimplemented_does_not_mask_unknown_outcome() {
    let error = client()
        .command(first_attempt_breaks(|| Err(unimplemented_status())))
        .await
        .expect_err("the outcome is unknown");
    assert!(matches!(error, ClientError::Unknown { .. }), "{error}");
}

/// Returns a mock call in which every third attempt, starting with the first, hangs. The other
/// attempts return their number.
fn every_third_hangs(attempts: &Cell<u64>) -> impl Fn(Channel) -> BoxFuture<'static, CallResult> {
    move |_| {
        let number = attempts.replace(attempts.get() + 1);
        async move {
            match number % 3 {
                0 => pending().await,
                _ => Ok(Response::new(number)),
            }
        }
        .boxed()
    }
}
type CallResult = Result<Response<u64>, Status>;

#[tokio::test(start_paused = true)]
async fn unresponsive_node_delays_one_call_and_is_retried_later() {
    let (client, attempts) = (client(), Cell::new(0));
    let share = client.deadline / 3;
    let first_is_silent = every_third_hangs(&attempts);
    let took = async || {
        let started = Instant::now();
        client.read(&first_is_silent).await.expect("an answer");
        started.elapsed()
    };
    // The first node hangs and the second responds.
    assert!(took().await >= share);
    assert!(took().await.is_zero(), "the second node was queried first");
    tokio::time::advance(Duration::from_secs(60)).await;
    assert!(took().await >= share, "the first node was queried again");
    assert!(took().await.is_zero());
}

#[tokio::test(start_paused = true)]
async fn reads_and_commands_fail_over_from_unresponsive_node() {
    let mut client = client();
    client.nodes[2].1 = live_channel();
    let attempts = Cell::new(0);
    let first_is_silent = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => pending().await,
                false => Ok(committed_response()),
            }
        }
    };
    let started = Instant::now();
    client.read(first_is_silent).await.expect("an answer");
    assert_eq!(attempts.replace(0), 2);
    let last = client.nodes_to_ask().last().expect("three").0.to_owned();
    assert_eq!(last, client.nodes[0].0, "the unresponsive node is now queried last");
    let committed = client.command(first_is_silent).await.expect("the operation succeeds");
    assert_eq!((committed.index, attempts.get()), (7, 2));
    assert!(started.elapsed() < Duration::from_secs(1), "{:?}", started.elapsed());
}

#[tokio::test(start_paused = true)]
async fn unresponsive_nodes_do_not_delay_stale_response() {
    let mut client = client();
    client.nodes[0].1 = live_channel();
    let (attempts, started) = (Cell::new(0), Instant::now());
    let first_is_alone = |_| {
        let is_first = attempts.replace(attempts.get() + 1) == 0;
        async move {
            match is_first {
                true => Ok(Response::new(api::GetClusterResponse::default())),
                false => pending().await,
            }
        }
    };
    client.read_fresh(first_is_alone).await.expect("a stale response");
    assert_eq!(attempts.get(), 3, "the other nodes might have had a fresher response");
    assert!(started.elapsed() < Duration::from_secs(1), "{:?}", started.elapsed());
}

#[tokio::test(start_paused = true)]
async fn cached_nodes_are_tried_when_configured_nodes_fail() {
    let attempts = Cell::new(0);
    let first = |answer: fn() -> Result<Response<&'static str>, Status>| {
        attempts.set(0);
        let attempts = &attempts;
        move |_| {
            let is_first = attempts.replace(attempts.get() + 1) == 0;
            async move {
                match is_first {
                    true => answer(),
                    false => Ok(Response::new("found")),
                }
            }
        }
    };
    let gone = || Err(Status::unavailable("no connection"));
    assert_eq!(three_node_client(1).read(first(gone)).await.expect("an answer"), "found");

    let missing = || Err(Status::not_found("there is no such queue"));
    let refused =
        three_node_client(1).read(first(missing)).await.expect_err("the rejection is returned");
    assert!(matches!(refused, ClientError::NotFound { .. }), "{refused}");
    assert_eq!(attempts.get(), 1, "no other node is queried");

    // A hung configured node leaves some time for the cached nodes.
    attempts.set(0);
    let hangs = every_third_hangs(&attempts);
    assert_eq!(three_node_client(1).read(hangs).await.expect("an answer"), 1);
}

/// Returns a client of three nodes that answer probes at once, and reads after `delay`, with the
/// status `OutOfRange`.
fn client_of_slow_nodes(configured_count: usize, delay: Duration) -> Client {
    let mut client = three_node_client(configured_count);
    for (_, channel) in &mut client.nodes {
        *channel = channel_to(Routes::new(SlowReads(delay)));
    }
    client
}

#[derive(Clone)]
struct SlowReads(Duration);

impl tonic::server::NamedService for SlowReads {
    const NAME: &str = "quorumcall.api.v1.Reads";
}

impl<B> Service<http::Request<B>> for SlowReads {
    type Response = http::Response<tonic::body::Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: http::Request<B>) -> Self::Future {
        tokio::time::sleep(self.0).map(|()| Ok(Status::out_of_range("").into_http())).boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn report_gets_whole_deadline_at_live_node() {
    for configured_count in [1, 3] {
        let client = client_of_slow_nodes(configured_count, Duration::from_secs(9));
        let error = client.ask(api::GetReportRequest::default()).await.expect_err("the answer");
        assert!(matches!(error, ClientError::Failed { code: Code::OutOfRange, .. }), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn slow_report_is_distinguished_from_outage() {
    let (busy, started) = (client_of_slow_nodes(3, Duration::from_secs(11)), Instant::now());
    let error = busy.ask(api::GetReportRequest::default()).await.expect_err("a timeout");
    assert!(matches!(error, ClientError::Failed { code: Code::DeadlineExceeded, .. }), "{error}");
    assert_eq!(started.elapsed().as_secs(), 10);

    let hung = client().for_long_query();
    let error = hung.read::<(), _>(|_| pending()).await.expect_err("a timeout");
    assert!(matches!(error, ClientError::Unavailable { .. }), "{error}");
}
