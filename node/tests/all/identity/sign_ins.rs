//! User sessions, authenticated by a secret on each call.

use std::sync::Arc;

use crate::common::*;
use acd::command::{NewSession, OperationsCommand};
use acd::roles::Role;
use acd::time::{LogTime, Millis};
use futures::{StreamExt, stream};
use node::environment::{SystemClock, WallClock};
use node::identity::{client_config, node_name};
use node::sessions::hash_secret;
use proto::api::v1 as api;
use proto::api::v1::boards_client::BoardsClient;
use proto::api::v1::reads_client::ReadsClient;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::{Code, Request, Status};

const VERA: &str = "vera";
const SECRET: &str = "qs_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";

/// Wraps `message` in a request that carries the test session's secret as a bearer token, to be
/// sent over the initial operator's connection.
fn with_secret<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    let bearer = format!("Bearer {SECRET}").parse().unwrap();
    request.metadata_mut().insert("authorization", bearer);
    request
}

async fn try_read(cluster: &Cluster, node: u64) -> Result<(), Status> {
    let channel = cluster.channel(node, &cluster.bootstrapped.operator);
    let mut reads = ReadsClient::with_origin(channel, origin());
    reads.get_cluster(with_secret(api::GetClusterRequest::default())).await.map(drop)
}

/// Opens a dashboard stream as the user of the test session.
async fn follow(cluster: &Cluster, node: u64) -> tonic::Streaming<api::FollowResponse> {
    let channel = cluster.channel(node, &cluster.bootstrapped.operator);
    let mut boards = BoardsClient::with_origin(channel, origin());
    let requests = stream::iter([api::FollowRequest::default()]).chain(stream::pending());
    let mut dashboard = boards.follow(with_secret(requests)).await.unwrap().into_inner();
    let first = dashboard.message().await.unwrap().unwrap();
    assert_eq!(first.viewer.unwrap().principal, VERA);
    dashboard
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_is_valid_cluster_wide_until_sign_out() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.grant(VERA, &[Role::Viewer], None).await;
    let rejected = wait_for("a majority", async || {
        try_read(&cluster, 2).await.err().filter(|status| status.code() != Code::Unavailable)
    });
    assert_eq!(rejected.await.code(), Code::Unauthenticated);

    let key = hash_secret(SECRET.as_bytes());
    let expires = LogTime(SystemClock.now_ms()).plus(Millis::hours(1));
    let session = Some(NewSession { key: key.clone(), expires, ssh_key: None, vouched: false });
    cluster.reply(1, VERA, OperationsCommand::SignIn { way: label("a page"), session }).await;
    for node in 1..=3 {
        wait_for("it is good there", async || try_read(&cluster, node).await.ok()).await;
    }
    cluster.stop(2).await;
    cluster.start(2).await;
    wait_for("it is good after the restart", async || try_read(&cluster, 2).await.ok()).await;

    // The call has the user's roles, not those of the operator who owns the connection.
    let steer = with_secret(api::SteerIdentityRequest::default());
    let refused =
        cluster.administration(1, &cluster.bootstrapped.operator).steer_identity(steer).await;
    let refused = refused.unwrap_err();
    assert_eq!(refused.code(), Code::PermissionDenied, "{refused}");
    assert!(refused.message().contains("vera has viewer"), "{refused}");

    let mut dashboard = follow(&cluster, 3).await;
    cluster.reply(1, VERA, OperationsCommand::SignOut { session: key }).await;
    let ended = async { while let Ok(Some(_)) = dashboard.message().await {} };
    tokio::time::timeout(TEST_TIMEOUT, ended).await.expect("the stream ends with the session");
    wait_for("it is over at other nodes, too", async || {
        try_read(&cluster, 1).await.err().filter(|status| status.code() == Code::Unauthenticated)
    })
    .await;
}

/// Returns a node's response to the first line of an SSH login, which requires no client
/// certificate.
async fn ssh_preamble(cluster: &Cluster, node: u64, line: &str) -> String {
    let tls = client_config(&cluster.bootstrapped.operator, Arc::new(SystemClock)).unwrap();
    let mut tls = Arc::unwrap_or_clone(tls);
    tls.alpn_protocols = vec![proto::VISIT_PROTOCOL.to_vec()];
    let stream = TcpStream::connect(cluster.setup(node).config.address).await.unwrap();
    let name = node_name(cluster.bootstrapped.bootstrap.cluster, acd::ids::NodeId(node));
    let stream = TlsConnector::from(Arc::new(tls)).connect(name, stream).await.unwrap();
    let (mut stream, mut answer) = (BufReader::new(stream), String::new());
    stream.write_all(format!("{line}\n").as_bytes()).await.unwrap();
    stream.read_line(&mut answer).await.unwrap();
    answer
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_ssh_login_secret_replaces_client_certificate() {
    const SSH_SECRET: &str = "qv_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    let cluster = Cluster::bootstrap("").await;
    cluster.grant(VERA, &[Role::Viewer], None).await;
    for secret in [SECRET, SSH_SECRET] {
        let key = hash_secret(secret.as_bytes());
        let expires = LogTime(SystemClock.now_ms()).plus(Millis::hours(1));
        let session = Some(NewSession { key, expires, ssh_key: None, vouched: false });
        cluster.reply(1, VERA, OperationsCommand::SignIn { way: label("a way"), session }).await;
    }
    let expect_response = async |line: &str, expected: &str| {
        let matches = async || (ssh_preamble(&cluster, 2, line).await == expected).then_some(());
        wait_for(expected, matches).await;
    };
    let by_ssh = format!("session {SSH_SECRET}");
    expect_response(&by_ssh, "ok\n").await;
    for line in [&format!("session {SECRET}"), SSH_SECRET, "session ", ""] {
        expect_response(line, "refused the request does not come from an SSH login\n").await;
    }
    cluster
        .reply(1, VERA, OperationsCommand::SignOut { session: hash_secret(SSH_SECRET.as_bytes()) })
        .await;
    expect_response(&by_ssh, "over this session has ended\n").await;
}
