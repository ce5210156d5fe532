//! Issuing, distinguishing and revoking user certificates over real sockets.

use crate::common::*;
use acd::command::ConfigCommand;
use acd::roles::{Role, Roles};
use node::bootstrap::CA_FILE;
use node::environment::{SystemClock, WallClock};
use node::identity::{Identity, NewKey, Validity};
use node::submit::Answer;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Wire;
use proto::api::v1::identities_client::IdentitiesClient;
use proto::api::v1::issue_certificate_response::Result as Issued;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::watches_client::WatchesClient;
use proto::stored::v1 as stored;
use proto::stored::v1::identity_command::{Command, Issue, Revoke};
use tonic::{Code, Status};

const VERA: &str = "vera";

/// Installs the CA key on every node.
fn install_ca_key(cluster: &Cluster) {
    for number in 1..=3 {
        let dir = cluster.data(number);
        // Write and rename, since the node may be saving a copy from a peer concurrently.
        let given = dir.join("given.pem");
        cluster.bootstrapped.ca.save(&given).unwrap();
        std::fs::rename(given, dir.join(CA_FILE)).unwrap();
    }
}

/// Bootstraps three sites with the CA key on every node, and adds a viewer.
async fn bootstrap_with_ca() -> Cluster {
    let cluster = Cluster::bootstrap("").await;
    install_ca_key(&cluster);
    grant(&cluster, &[Role::Viewer]).await;
    cluster
}

/// Grants roles to the test user `vera` and waits until all nodes have applied them.
async fn grant(cluster: &Cluster, roles: &[Role]) {
    cluster.grant(VERA, roles, None).await;
    let has_applied = |node: u64| {
        let view = cluster.node(node).state().view();
        view.centre().roles_of(&principal(VERA)) == Roles::of(roles)
    };
    wait_until("it is known everywhere", || (1..=3).all(has_applied)).await;
}

fn certificate_request(key: &NewKey, who: &str) -> api::IssueCertificateRequest {
    api::IssueCertificateRequest {
        request: Some(request()),
        reason: Some("a new desk".into()),
        principal: who.into(),
        signing_request: key.request().unwrap().into(),
        days: 30,
    }
}

async fn issue_as(
    cluster: &Cluster,
    node: u64,
    who: &Identity,
    request: &api::IssueCertificateRequest,
) -> Result<Issued, Status> {
    let channel = cluster.channel(node, who);
    let mut client = IdentitiesClient::with_origin(channel, origin());
    Ok(client.issue(request.clone()).await?.into_inner().result.unwrap())
}

/// Requests a certificate, retrying until there is a leader.
async fn issue_certificate(
    cluster: &Cluster,
    node: u64,
    request: &api::IssueCertificateRequest,
) -> api::IssuedCertificate {
    wait_for("a certificate", async || {
        let operator = &cluster.bootstrapped.operator;
        match issue_as(cluster, node, operator, request).await.unwrap() {
            Issued::Issued(issued) => Some(issued),
            _ => None,
        }
    })
    .await
}

async fn new_identity(cluster: &Cluster, who: &str) -> (Identity, api::IssuedCertificate) {
    let key = NewKey::generate().unwrap();
    let issued = issue_certificate(cluster, 1, &certificate_request(&key, who)).await;
    let (certificate, ca) = (issued.certificate.to_vec(), issued.authority.to_vec());
    (key.identity(certificate.into(), ca.into()).unwrap(), issued)
}

/// Submits an identity command at node 1 as the initial operator.
async fn submit_identity_command(cluster: &Cluster, command: Command) -> Wire {
    let identity_request = api::SteerIdentityRequest {
        request: Some(request()),
        reason: Some("lost a laptop".into()),
        command: Some(stored::IdentityCommand { command: Some(command) }),
    };
    wait_for("an answer", async || {
        let mut client = cluster.administration(1, &cluster.bootstrapped.operator);
        let answer = client
            .steer_identity(identity_request.clone())
            .await
            .unwrap()
            .into_inner()
            .answer
            .unwrap();
        // There is no leader yet.
        (!matches!(answer, Wire::Unavailable(_) | Wire::Unknown(_))).then_some(answer)
    })
    .await
}

fn revoke(who: &str) -> Command {
    Command::Revoke(Revoke { principal: who.into(), serial: None, expected: None })
}

/// Attempts a read at a node as `who`.
async fn try_read(cluster: &Cluster, node: u64, who: &Identity) -> Result<(), Status> {
    let mut reads = ReadsClient::with_origin(cluster.channel(node, who), origin());
    reads.get_cluster(api::GetClusterRequest::default()).await.map(drop)
}

/// Waits until a node accepts `who`. After a revocation, the node must first apply the entry that
/// lists the new certificate.
async fn wait_accepted(cluster: &Cluster, node: u64, who: &Identity) {
    wait_for("accepted", async || try_read(cluster, node, who).await.ok()).await;
}

/// Waits until all nodes reject requests authenticated as `who`.
async fn wait_rejected_everywhere(cluster: &Cluster, who: &Identity) {
    for node in 1..=3 {
        let status = wait_for("refused", async || {
            // Revocation also closes connections, possibly the one that carries this call.
            let rejection = try_read(cluster, node, who).await.err();
            rejection.filter(|status| status.code() == Code::PermissionDenied)
        });
        let status = status.await;
        let why = status.message();
        assert!(why.contains("has been revoked") || why.contains("is invalid"), "{status}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn issuance_is_idempotent_across_nodes_and_access_follows_roles() {
    let cluster = Cluster::bootstrap("").await;
    let key = NewKey::generate().unwrap();
    let request = certificate_request(&key, VERA);
    let operator = &cluster.bootstrapped.operator;
    let Issued::Elsewhere(redirect) = issue_as(&cluster, 1, operator, &request).await.unwrap()
    else {
        panic!("no node has the key")
    };
    assert!(redirect.key_missing && redirect.addresses.len() == 2, "{redirect:?}");
    let has_none = |node: u64| cluster.node(node).state().view().centre().subjects().count() == 0;
    assert!((1..=3).all(has_none), "nothing was listed");
    install_ca_key(&cluster);
    let first = issue_certificate(&cluster, 1, &request).await;
    assert!(first.roles.is_empty());
    for node in [2, 3, 1] {
        assert_eq!(issue_certificate(&cluster, node, &request).await, first);
    }
    let listed = |node: u64| {
        let view = cluster.node(node).state().view();
        view.centre().subject(&principal(VERA)).map(|subject| subject.certificates.len())
    };
    wait_until("it is listed once", || (1..=3).all(|node| listed(node) == Some(1))).await;
    let (certificate, ca) = (first.certificate.to_vec(), first.authority.to_vec());
    let vera = key.identity(certificate.into(), ca.into()).unwrap();
    assert_eq!(vera.principal(), &principal(VERA));
    let refused = try_read(&cluster, 2, &vera).await.unwrap_err();
    assert!(refused.message().contains("vera has no roles"), "{refused}");
    grant(&cluster, &[Role::Viewer]).await;
    try_read(&cluster, 2, &vera).await.unwrap();
    // Only admins can issue certificates, and users cannot take a node's name.
    let refused = issue_as(&cluster, 1, &vera, &request).await.unwrap_err();
    assert_eq!(refused.code(), Code::PermissionDenied);
    let node = self::certificate_request(&key, "node-1");
    let Issued::Answer(answer) = issue_as(&cluster, 1, operator, &node).await.unwrap() else {
        panic!("a node certificate must be rejected")
    };
    assert!(matches!(answer.answer, Some(Wire::Refused(why)) if why.code == "node-identity"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn revocation_closes_streams_and_denies_access_on_all_nodes() {
    let cluster = bootstrap_with_ca().await;
    grant(&cluster, &[Role::Viewer, Role::Supervisor]).await;
    let (vera, _) = new_identity(&cluster, VERA).await;
    let offline = cluster.bootstrapped.ca.issue_to(&principal(VERA), validity(), &mut rand::rng());
    let offline = offline.unwrap();
    let mut watching = Vec::new();
    for (node, who) in [(1, &vera), (2, &vera), (3, &offline)] {
        let mut watches = WatchesClient::with_origin(cluster.channel(node, who), origin());
        let mut stream = watches.watch(api::WatchRequest::default()).await.unwrap().into_inner();
        assert!(stream.message().await.unwrap().is_some(), "the command is accepted");
        watching.push(stream);
    }
    let mut operators =
        WatchesClient::with_origin(cluster.channel(2, &cluster.bootstrapped.operator), origin());
    let mut open_watch = operators.watch(api::WatchRequest::default()).await.unwrap().into_inner();
    assert!(matches!(submit_identity_command(&cluster, revoke(VERA)).await, Wire::Committed(_)));
    for mut stream in watching {
        let ended = async { while let Ok(Some(_)) = stream.message().await {} };
        tokio::time::timeout(TEST_TIMEOUT, ended).await.expect("the stream is closed");
    }
    assert!(open_watch.message().await.unwrap().is_some(), "other streams are unaffected");
    wait_rejected_everywhere(&cluster, &vera).await;
    wait_rejected_everywhere(&cluster, &offline).await;
    // A node that has not yet applied the revocation would forward the command.
    for node in 1..=3 {
        let answer = cluster.node(node).call(&submission(VERA, put_skill("english"))).await;
        assert!(matches!(answer, Answer::Rejected { code, .. } if code == "identity-revoked"));
    }
    // Certificates issued later are valid, and the revoked ones stay revoked.
    let (again, _) = new_identity(&cluster, VERA).await;
    wait_accepted(&cluster, 1, &again).await;
    wait_rejected_everywhere(&cluster, &vera).await;
    wait_rejected_everywhere(&cluster, &offline).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reused_principal_name_requires_newly_signed_certificate() {
    let cluster = bootstrap_with_ca().await;
    // Sign offline with the CA key, without involving a node.
    let sign = |at_ms: u64| {
        let valid = Validity::long_lived(at_ms);
        let signed = cluster.bootstrapped.ca.issue_to(&principal(VERA), valid, &mut rand::rng());
        signed.unwrap()
    };
    let first = sign(SystemClock.now_ms() - 60_000);
    try_read(&cluster, 1, &first).await.unwrap();
    let delete = ConfigCommand::DeletePrincipal { principal: principal(VERA), expected: None };
    cluster.reply(1, ADMIN, delete).await;
    grant(&cluster, &[Role::Viewer]).await;
    wait_rejected_everywhere(&cluster, &first).await;
    try_read(&cluster, 1, &sign(SystemClock.now_ms() + 60_000)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rotation_leaves_one_certificate_and_keeps_last_admin() {
    let cluster = bootstrap_with_ca().await;
    let (first, _) = new_identity(&cluster, VERA).await;
    let (second, issued) = new_identity(&cluster, VERA).await;
    for who in [&first, &second] {
        try_read(&cluster, 1, who).await.unwrap();
    }
    let instead = Command::Issue(Issue {
        principal: VERA.into(),
        serial: issued.serial.clone(),
        expires_ms: issued.expires_ms,
        instead: true,
        expected: None,
    });
    assert!(matches!(submit_identity_command(&cluster, instead).await, Wire::Committed(_)));
    wait_rejected_everywhere(&cluster, &first).await;
    for node in 1..=3 {
        try_read(&cluster, node, &second).await.unwrap();
    }
    let channel = cluster.channel(1, &cluster.bootstrapped.operator);
    let mut identities = IdentitiesClient::with_origin(channel, origin());
    let all = api::ListIdentitiesRequest { linearizable: true, ..Default::default() };
    let all = identities.list(all).await.unwrap().into_inner();
    let row = |name: &str| all.identities.iter().find(|row| row.principal == name).unwrap();
    assert_eq!((row(VERA).certificates.len(), row(VERA).unlisted), (1, false));
    assert_eq!(row(VERA).certificates[0].serial, issued.serial);
    assert_eq!((row(ADMIN).certificates.len(), row(ADMIN).unlisted), (0, true));
    let page = api::ListIdentitiesRequest { page_size: 1, ..Default::default() };
    let page = identities.list(page).await.unwrap().into_inner();
    assert!(page.more && page.identities.len() == 1 && page.identities[0].principal == ADMIN);
    let Wire::Refused(refused) = submit_identity_command(&cluster, revoke(ADMIN)).await else {
        panic!("the cluster must keep an administrator")
    };
    assert_eq!(refused.code, "last-admin");
    try_read(&cluster, 1, &cluster.bootstrapped.operator).await.unwrap();
}
