//! Agent sessions.

use std::sync::Arc;

use acd::command::{AgentCommand, Command, ContactCommand, Submission, WorkCommand};
use acd::ids::{NodeId, OfferToken};
use hyper_util::rt::TokioIo;
use node::environment::SystemClock;
use node::identity::{Identity, client_config, node_name};
use node::rpc::Executor;
use proto::api::v1::desktop_request::{LogOut, NotReady, UsePhone};

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_session_takes_over_agent_contacts() {
    let cluster = setup_centre(&["anna"]).await;
    let anna = cluster.identity("anna");
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let mut first = log_in(cluster.channel(2, &anna), "anna").await;
    let (old, _) = first.opened().await;
    first.request_ok(Ask::Ready(Ready {})).await;
    edge.call("c-1").await;
    let token = first.wait_item("c-1", Stage::Offered).await;
    first.request_ok(accept("c-1", token)).await;
    edge.bridge("c-1").await;
    first.wait_item("c-1", Stage::Connected).await;

    let mut second = log_in(cluster.channel(3, &anna), "anna").await;
    let (epoch, items) = second.opened().await;
    assert!(epoch > old);
    assert_eq!(items, [("c-1".to_owned(), Stage::Connected)]);
    assert_eq!(first.wait_ended().await, Why::TakenOver);
    // The old desktop's commands are rejected on every path.
    let (contact, token) = (ContactId::new("c-1").unwrap(), OfferToken(token));
    let hold: Command = WorkCommand::Hold { contact, token }.into();
    let late = Submission { session: Some(old), ..submission("anna", hold) };
    let answer = cluster.submit(1, &anna, &late).await;
    assert!(
        matches!(&answer, Answer::Rejected { code, .. } if code == "stale-session"),
        "{answer:?}"
    );
    let hold = stored::work_command::Hold { contact: "c-1".into(), token: token.0 };
    second.request_ok(work(OfWork::Hold(hold))).await;
    second.wait_item("c-1", Stage::Held).await;
    // No call was reported as lost.
    cluster.assert_converged().await;
    assert_eq!(presence(&cluster, 1, "anna"), Presence::Ready);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broken_stream_marks_agent_unreachable_until_new_session() {
    let cluster = setup_centre(&["anna"]).await;
    let anna = cluster.identity("anna");
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let mut first = log_in(cluster.channel(2, &anna), "anna").await;
    first.opened().await;
    first.request_ok(Ask::Ready(Ready {})).await;
    edge.call("c-1").await;
    let token = first.wait_item("c-1", Stage::Offered).await;
    first.request_ok(accept("c-1", token)).await;
    edge.bridge("c-1").await;
    first.wait_item("c-1", Stage::Connected).await;
    drop(first);
    wait_until("unreachable", || is_unreachable(&cluster, 1, "anna")).await;
    assert_eq!(stage_of(&cluster, 1, "c-1"), Some("connected"), "the talk path may be up");
    edge.call("c-2").await;
    wait_until("no new offers", || stage_of(&cluster, 1, "c-2") == Some("queued")).await;

    let mut second = log_in(cluster.channel(3, &anna), "anna").await;
    assert_eq!(second.opened().await.1, [("c-1".to_owned(), Stage::Connected)]);
    let complete =
        stored::work_command::Complete { contact: "c-1".into(), token, ..Default::default() };
    second.request_ok(work(OfWork::Complete(complete))).await;
    second.wait_gone("c-1").await;
    second.wait_item("c-2", Stage::Offered).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_node_ends_its_stale_sessions() {
    let mut cluster = setup_centre(&["anna"]).await;
    let killed = 3;
    cluster.stop(killed).await;
    // Simulate a node that was killed with an open session and stream, both still in the state.
    let node = NodeId(killed);
    let log_in_there = AgentCommand::LogIn { agent: AgentId::new("anna").unwrap(), node };
    let attach_there = ContactCommand::Attach { ingress: principal(EDGE), node };
    let streams = |centre: &Centre| centre.streams_of(&principal(EDGE)).to_vec();
    // On a loaded machine the leader may mark the node as down in the meantime and end them itself.
    wait_for("the state has both", async || {
        cluster.reply(1, DESK, log_in_there.clone()).await;
        cluster.reply(1, EDGE, attach_there.clone()).await;
        cluster.assert_converged().await;
        let has_stream = read(&cluster, 1, streams) == [node];
        (has_stream && !is_unreachable(&cluster, 1, "anna")).then_some(())
    })
    .await;
    cluster.start(killed).await;
    wait_until("the session is over", || is_unreachable(&cluster, 1, "anna")).await;
    assert_eq!(read(&cluster, 1, streams), []);
    // The node then accepts new sessions.
    let mut session = log_in(cluster.channel(killed, &cluster.identity("anna")), "anna").await;
    session.opened().await;
    session.request_ok(Ask::Ready(Ready {})).await;
    wait_until("ready", || presence(&cluster, killed, "anna") == Presence::Ready).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stopping_node_notifies_agents_to_reconnect_elsewhere() {
    let mut cluster = setup_centre(&["anna"]).await;
    let anna = cluster.identity("anna");
    let mut session = log_in(cluster.channel(3, &anna), "anna").await;
    session.opened().await;
    let mut edge = attach(cluster.channel(3, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let ending = async {
        let why = session.wait_ended().await;
        (why, edge.read_to_end().await.code())
    };
    let stop = cluster.stop(3);
    let (_, (why, status)) = tokio::join!(stop, ending);
    assert_eq!((why, status), (Why::NodeEnding, Code::Unavailable));
    // The client closed its stream cleanly, so no timeout is involved.
    wait_until("unreachable", || is_unreachable(&cluster, 1, "anna")).await;
    let streams = |centre: &Centre| centre.streams_of(&principal(EDGE)).len();
    wait_until("detached", || read(&cluster, 1, streams) == 0).await;
    let mut session = log_in(cluster.channel(1, &anna), "anna").await;
    session.opened().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voluntary_and_forced_logouts_end_session_with_reason() {
    let cluster = setup_centre(&["anna", "petro"]).await;
    let mut anna = log_in(cluster.channel(2, &cluster.identity("anna")), "anna").await;
    anna.opened().await;
    anna.request_ok(Ask::LogOut(LogOut {})).await;
    assert_eq!(anna.wait_ended().await, Why::LoggedOut);
    wait_until("offline", || presence(&cluster, 2, "anna") == Presence::Offline).await;

    let mut petro = log_in(cluster.channel(2, &cluster.identity("petro")), "petro").await;
    petro.opened().await;
    let force = AgentCommand::ForceLogOut { agent: AgentId::new("petro").unwrap() };
    cluster.reply(1, ADMIN, force).await;
    assert_eq!(petro.wait_ended().await, Why::Forced);
    wait_until("offline", || presence(&cluster, 2, "petro") == Presence::Offline).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agent_sees_who_changed_their_state_and_when() {
    let cluster = setup_centre(&["petro"]).await;
    let mut petro = log_in(cluster.channel(2, &cluster.identity("petro")), "petro").await;
    petro.opened().await;
    let (agent, reason) = (AgentId::new("petro").unwrap(), label("training"));
    cluster.reply(1, ADMIN, AgentCommand::SetNotReady { agent, reason }).await;
    let state = petro.find("not ready", |message| match &message.event {
        Some(Told::Standing(state)) => Some(state.clone()),
        _ => None,
    });
    let state = state.await;
    assert_eq!(state.set_by.as_deref(), Some(ADMIN));
    assert!(state.since_ms.is_some());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn logout_during_conversation_is_rejected() {
    let cluster = setup_centre(&["anna"]).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let mut anna = log_in(cluster.channel(1, &cluster.identity("anna")), "anna").await;
    anna.opened().await;
    anna.request_ok(Ask::Ready(Ready {})).await;
    edge.call("c-1").await;
    let token = anna.wait_item("c-1", Stage::Offered).await;
    anna.request_ok(accept("c-1", token)).await;
    edge.bridge("c-1").await;
    let answer = anna.request(Ask::LogOut(LogOut {})).await;
    assert!(matches!(&answer, Answer::Rejected { code, .. } if code == "agent-busy"), "{answer:?}");
    let too_long = Ask::NotReady(NotReady { reason: "x".repeat(201) });
    let answer = anna.request(too_long).await;
    assert!(
        matches!(&answer, Answer::Rejected { code, .. } if code == "invalid-label"),
        "{answer:?}"
    );
    let answer = anna.request(Ask::UsePhone(UsePhone { alone: true, ..UsePhone::default() })).await;
    assert!(
        matches!(&answer, Answer::Rejected { code, .. } if code == "invalid-config"),
        "the agent has none configured: {answer:?}"
    );
    anna.request_ok(Ask::NotReady(NotReady { reason: "lunch".into() })).await;
    let pending = anna.find("pending", |message| match &message.event {
        Some(Told::Standing(state)) => state.pending.clone(),
        _ => None,
    });
    let said = stored::not_ready_reason::Reason::Said("lunch".into());
    assert_eq!(pending.await.reason, Some(said));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pipelined_requests_are_each_answered_once() {
    let cluster = setup_centre(&["anna"]).await;
    let mut anna = log_in(cluster.channel(2, &cluster.identity("anna")), "anna").await;
    anna.opened().await;
    // Exceed the in-flight limit: the node reads the remaining requests as it sends responses.
    for tag in 1..=500 {
        let request = match tag % 2 {
            0 => Ask::Ready(Ready {}),
            _ => Ask::NotReady(NotReady { reason: "lunch".into() }),
        };
        anna.send(DesktopRequest { tag, request: Some(request) }).await;
    }
    for tag in 1..=500 {
        committed_or_retry(&anna.wait_answer(tag).await);
    }
    let again = |message: &DesktopEvent| matches!(message.event, Some(Told::Answered(_)));
    assert!(!anna.received.iter().any(again));
    anna.request_ok(Ask::Ready(Ready {})).await;
    wait_until("ready at last", || presence(&cluster, 2, "anna") == Presence::Ready).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gateway_sessions_share_one_connection_and_end_with_it() {
    let names: Vec<String> = (0..200).map(|n| format!("agent-{n}")).collect();
    let agents: Vec<&str> = names.iter().map(String::as_str).collect();
    let cluster = setup_centre(&agents).await;
    let channel = cluster.channel(2, &cluster.identity(DESK));
    let mut sessions = Vec::new();
    for agent in &agents {
        sessions.push(log_in(channel.clone(), agent).await);
    }
    for session in &mut sessions {
        session.opened().await;
    }
    join_all(sessions.iter_mut().map(|session| session.request_ok(Ask::Ready(Ready {})))).await;
    let all = |is: fn(&Presence) -> bool| {
        read(&cluster, 2, |centre| {
            centre.tables().agents().filter(|agent| is(&agent.presence)).count() == names.len()
        })
    };
    wait_until("all are ready", || all(|presence| *presence == Presence::Ready)).await;
    drop(sessions);
    wait_until("all are unreachable", || all(|p| matches!(p, Presence::Unreachable { .. }))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_session_requests_are_rejected_with_reason() {
    let cluster = setup_centre(&["anna", "petro"]).await;
    let anna = cluster.channel(1, &cluster.identity("anna"));
    let status = refused(anna.clone(), Ask::Ready(Ready {})).await;
    assert_eq!(status.code(), Code::InvalidArgument);
    assert_eq!(status.message(), "the first message must be `open`");
    let status = refused(anna.clone(), open("Anna Petrivna")).await;
    assert_eq!(status.code(), Code::InvalidArgument, "{status}");
    let gateway = cluster.channel(1, &cluster.identity(DESK));
    let status = refused(gateway, open("nobody")).await;
    assert_eq!(status.code(), Code::NotFound, "{status}");
    let status = refused(cluster.channel(2, &cluster.identity("petro")), open("anna")).await;
    assert_eq!(status.code(), Code::PermissionDenied, "{status}");
    let status = refused(cluster.channel(2, &cluster.identity(EDGE)), open("anna")).await;
    assert_eq!(status.code(), Code::PermissionDenied, "{status}");

    let mut twice = log_in(anna.clone(), "anna").await;
    twice.opened().await;
    twice.send(DesktopRequest { tag: 1, request: Some(open("anna")) }).await;
    assert_eq!(twice.read_to_end().await.code(), Code::InvalidArgument);
    wait_until("that session is over", || is_unreachable(&cluster, 1, "anna")).await;

    let mut line = log_in(anna, "anna").await;
    line.opened().await;
    line.send(DesktopRequest { tag: 9, request: None }).await;
    let answer = line.wait_answer(9).await;
    assert!(matches!(&answer, Answer::Rejected { code, .. } if code == "malformed"), "{answer:?}");
    // Closing the request stream ends the session.
    let TestStream { to, mut from, .. } = line;
    drop(to);
    assert!(matches!(from.message().await, Ok(None)));
    wait_until("that one is over", || is_unreachable(&cluster, 1, "anna")).await;
}

/// A connection with a very small per-stream flow-control window.
#[derive(Clone)]
struct SlowConnection(hyper::client::conn::http2::SendRequest<tonic::body::Body>);

impl SlowConnection {
    async fn open(cluster: &Cluster, number: u64, identity: &Identity) -> Self {
        let tls = client_config(identity, Arc::new(SystemClock)).unwrap();
        let tls = tokio_rustls::TlsConnector::from(tls);
        let address = cluster.setup(number).config.address;
        let stream = tokio::net::TcpStream::connect(address).await.unwrap();
        let name = node_name(cluster.bootstrapped.bootstrap.cluster, NodeId(number));
        let stream = tls.connect(name, stream).await.unwrap();
        let (sender, connection) =
            hyper::client::conn::http2::Builder::new(Executor::<TokioRuntime>::default())
                .initial_stream_window_size(2_048)
                .handshake(TokioIo::new(stream))
                .await
                .unwrap();
        tokio::spawn(connection);
        Self(sender)
    }
}

impl tower_service::Service<hyper::Request<tonic::body::Body>> for SlowConnection {
    type Response = hyper::Response<hyper::body::Incoming>;
    type Error = hyper::Error;
    type Future = futures::future::BoxFuture<'static, Result<Self::Response, Self::Error>>;

    fn poll_ready(
        &mut self,
        _: &mut std::task::Context<'_>,
    ) -> std::task::Poll<Result<(), Self::Error>> {
        std::task::Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: hyper::Request<tonic::body::Body>) -> Self::Future {
        Box::pin(self.0.send_request(request))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stalled_desktop_is_disconnected() {
    let cluster = setup_centre(&["anna"]).await;
    let narrow = SlowConnection::open(&cluster, 2, &cluster.identity("anna")).await;
    let (to, requests) = requests(DesktopRequest { tag: 0, request: Some(open("anna")) });
    let mut client = DesktopClient::with_origin(narrow, origin());
    let from = client.session(requests).await.unwrap().into_inner();
    let mut anna = TestStream { to, from, received: VecDeque::new(), tag: 0 };
    let (epoch, _) = anna.opened().await;
    // Send the stalled desktop far more events than its window and queue can hold.
    let agent = AgentId::new("anna").unwrap();
    let mut toggles = 0;
    while !is_unreachable(&cluster, 2, "anna") {
        toggles += 1;
        assert!(toggles < 2_000, "the desktop was never disconnected");
        let reason = label(&format!("{toggles:0>200}"));
        let not_ready = AgentCommand::NotReady { agent: agent.clone(), epoch, reason };
        let not_ready = submission("anna", not_ready);
        // Rejected once the session is lost.
        let _ = cluster.node(2).call(&not_ready).await;
    }
    let status = anna.read_to_end().await;
    assert_eq!(status.code(), Code::ResourceExhausted, "{status}");
}
