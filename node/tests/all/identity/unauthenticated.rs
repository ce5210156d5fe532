//! Unauthenticated clients: the resources they can use and the information they can get.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use crate::common::joining::{
    Joiner, bootstrap, issue_join_token, settled_state_hash, submit_site_command, token,
};
use crate::common::*;
use acd::command::SiteCommand;
use acd::site::NodeRole;
use bytes::Bytes;
use hyper::body::{Body, Frame};
use hyper::http::Request;
use node::TokioRuntime;
use node::environment::SystemClock;
use node::identity::{NewKey, join_name, pinned_config, sha256};
use node::joining::Token;
use node::rpc::{Channel, DialConfig, Timer, UNAUTHENTICATED_MAX};
use proto::api::v1 as api;
use proto::api::v1::join_response::Result as Outcome;
use proto::api::v1::joining_client::JoiningClient;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tower_service::Service as _;

fn tls(cluster: &Cluster) -> Arc<rustls::ClientConfig> {
    let pin = sha256(&[cluster.bootstrapped.ca.certificate()]);
    pinned_config(cluster.bootstrapped.bootstrap.cluster, pin, Arc::new(SystemClock)).unwrap()
}

/// Opens an unauthenticated connection to node 1.
fn channel(cluster: &Cluster) -> Channel<TokioRuntime> {
    let server_name = join_name(cluster.bootstrapped.bootstrap.cluster);
    let known = cluster.dial_config(1, &cluster.bootstrapped.operator);
    Channel::new(DialConfig { server_name, tls: tls(cluster).into(), ..known }, Timer::start())
}

async fn try_join(cluster: &Cluster, request: api::JoinRequest) -> Outcome {
    let mut joining = JoiningClient::with_origin(channel(cluster), origin());
    joining.join(request).await.unwrap().into_inner().result.unwrap()
}

fn signing_request() -> Bytes {
    NewKey::generate().unwrap().request().unwrap().into()
}

/// Builds a join request for a token.
fn request(token: &Token, address: &str) -> api::JoinRequest {
    let mut request = api::JoinRequest {
        cluster: token.cluster.0.to_be_bytes().to_vec().into(),
        signing_request: signing_request(),
        address: address.to_owned(),
        incarnation: vec![5; 16].into(),
        rules: acd::limits::CLUSTER_VERSION_MAX,
        ..Default::default()
    };
    token.key().sign(&mut request);
    request
}

fn code(outcome: Outcome) -> String {
    match outcome {
        Outcome::Refused(refused) => refused.code,
        other => panic!("{other:?}"),
    }
}

/// An HTTP body that never ends.
struct EndlessBody;

impl Body for EndlessBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        Poll::Pending
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_unauthenticated_clients_do_not_block_joins() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let mut connections = Vec::new();
    let mut calls = Vec::new();
    for number in 0..2 * UNAUTHENTICATED_MAX {
        if number % 2 == 0 {
            // Complete the handshake, then send nothing.
            let connector = TlsConnector::from(tls(&cluster));
            let address = cluster.setup(1).config.address;
            let stream = TcpStream::connect(address).await.unwrap();
            let name = join_name(cluster.bootstrapped.bootstrap.cluster);
            connections.push(connector.connect(name, stream).await.unwrap());
            continue;
        }
        // Start a call and never finish it.
        let path = "https://quorumcall/quorumcall.api.v1.Joining/Join";
        let call = Request::post(path).header("content-type", "application/grpc");
        let call = call.header("te", "trailers").body(tonic::body::Body::new(EndlessBody)).unwrap();
        let mut channel = channel(&cluster);
        calls.push(tokio::spawn(async move { channel.call(call).await.map(drop) }));
    }
    let counted = || cluster.node(1).rpc_stats().connections.get() >= UNAUTHENTICATED_MAX as u64;
    wait_until("they are there", counted).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let outcome = try_join(&cluster, request(&token, &joiner.address)).await;
    assert!(matches!(outcome, Outcome::Joined(_)), "{outcome:?}");
    for call in calls {
        call.abort();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_token_reveals_nothing_and_needs_no_quorum() {
    let mut cluster = bootstrap(&["kyiv", "lviv", "dnipro"]).await;
    let valid_token = issue_join_token(&cluster, 1, "odesa", NodeRole::Learner).await;
    let revoked = issue_join_token(&cluster, 2, "odesa", NodeRole::Learner).await;
    let (state, hash) = (cluster.node(1).state(), revoked.hash());
    let id_here = || state.view().centre().tokens().find(|t| t.hash == hash).map(|token| token.id);
    // Here and below, the leader may reply before this node has applied the command.
    wait_until("node 1 knows of the token", || id_here().is_some()).await;
    let id = id_here().unwrap();
    submit_site_command(&cluster, 1, SiteCommand::RevokeToken { token: id }).await;
    let applied = |node| cluster.node(node).state().last_applied();
    let revocation = (1..=3).map(applied).max();
    wait_until("node 1 knows of the revocation", || Some(applied(1)) >= revocation).await;
    let unknown = token(&cluster, 9);
    let joiner = Joiner::new(&cluster, "odesa").await;
    let address = &*joiner.address;
    assert_eq!(code(try_join(&cluster, request(&unknown, address)).await), "token-unknown");
    cluster.stop(2).await;
    cluster.stop(3).await;
    assert_eq!(code(try_join(&cluster, request(&revoked, address)).await), "token-revoked");
    for _ in 0..3 {
        let outcome = try_join(&cluster, request(&unknown, address)).await;
        let Outcome::Elsewhere(redirect) = outcome else { panic!("{outcome:?}") };
        assert!(redirect.addresses.is_empty(), "{redirect:?}");
    }
    let outcome = try_join(&cluster, request(&valid_token, address)).await;
    let Outcome::Elsewhere(redirect) = outcome else { panic!("{outcome:?}") };
    assert_eq!(redirect.addresses.len(), 2, "{redirect:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn man_in_the_middle_cannot_reuse_join_request() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let other = Joiner::new(&cluster, "elsewhere").await;
    let sent = request(&token, &joiner.address);
    let before = settled_state_hash(&cluster).await;
    let changes: [&dyn Fn(&mut api::JoinRequest); 4] = [
        &|request| request.signing_request = signing_request(),
        &|request| request.address.clone_from(&other.address),
        &|request| request.incarnation = vec![6; 16].into(),
        &|request| request.signature = Bytes::new(),
    ];
    for change in changes {
        let mut changed = sent.clone();
        change(&mut changed);
        assert_eq!(code(try_join(&cluster, changed).await), "join-malformed");
    }
    assert_eq!(cluster.node(1).state().view().centre().state_hash(), before);
    // Replaying the request unchanged only completes the original join.
    for _ in 0..2 {
        let outcome = try_join(&cluster, sent.clone()).await;
        let Outcome::Joined(joined) = outcome else { panic!("{outcome:?}") };
        assert_eq!(joined.node, 2);
    }
    let joiner = Joiner::new(&cluster, "late").await;
    let late = request(&token, &joiner.address);
    assert_eq!(code(try_join(&cluster, late).await), "token-used");
}
