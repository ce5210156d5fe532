//! Replacement and removal of a lost machine, over real sockets and disks.

use acd::command::{Put, SiteCommand};
use acd::config::{SiteConfig, SiteOptions, WholeSite};
use acd::event::SiteState;
use acd::ids::NodeId;
use acd::site::NodeRole;
use acd::time::Millis;
use node::environment::TcpAcceptor;
use node::joining::{JoinError, TokenKey};
use proto::api::v1::ListRecordsRequest;
use proto::api::v1::reads_client::ReadsClient;

use crate::common::joining::{
    HOUR, JoinedNode, Joiner, bootstrap, first_node, grow_to_three, issue_join_token, secret,
    submit_site_command, token, voters,
};
use crate::common::*;

/// Stops a member, and returns an empty machine at its address.
async fn wipe(cluster: &Cluster, member: JoinedNode) -> Joiner {
    let node = member.daemon.node();
    let address = node.directory().get(node.number()).unwrap().address;
    member.daemon.stop().await;
    let acceptor = wait_for("the port is free", async || TcpAcceptor::bind(&address).await.ok());
    Joiner { dir: cluster.dir.path().join("new"), acceptor: acceptor.await, address }
}

fn members(cluster: &Cluster) -> Vec<u64> {
    cluster.node(1).state().view().centre().nodes().map(|(node, _)| node.0).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replacement_takes_the_address_and_the_vote_ahead_of_a_spare() {
    let cluster = bootstrap(&["kyiv"]).await;
    let (lviv, dnipro) = grow_to_three(&cluster).await;
    let spare = issue_join_token(&cluster, 3, "odesa", NodeRole::Witness).await;
    let spare = Joiner::new(&cluster, "odesa").await.join(&spare).await;
    let machine = wipe(&cluster, dnipro).await;

    let ordinary = issue_join_token(&cluster, 4, "dnipro", NodeRole::Voter).await;
    let error = machine.refused(&ordinary).await;
    assert!(matches!(&error, JoinError::Rejected { code, .. } if code == "address-taken"));
    assert!(error.to_string().contains("join-token --replaces"), "{error}");

    let hash = TokenKey::from_secret(&secret(5)).hash();
    submit_site_command(
        &cluster,
        1,
        SiteCommand::IssueReplacementToken { hash, node: NodeId(3), ttl: HOUR },
    )
    .await;
    let new = machine.join(&token(&cluster, 5)).await;
    wait_until("the old node is gone", || members(&cluster) == [1, 2, 4, 5]).await;
    wait_until("the new node votes", || voters(first_node(&cluster)) == [1, 2, 5]).await;
    for member in [lviv, spare, new] {
        member.daemon.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removal_of_a_node_that_never_started_waits_for_no_island() {
    let cluster = bootstrap(&["kyiv"]).await;
    let config = SiteConfig::new(site("lviv"), label("Lviv"));
    let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
    cluster.reply(1, ADMIN, Put::new(WholeSite { config, options })).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let machine = Joiner::new(&cluster, "lviv").await;
    let node = machine.request_join(&token, &machine.begin(&token)).await.unwrap().node;
    drop(machine);
    let is_lost = || {
        let view = cluster.node(1).state().view();
        view.centre().site(&site("lviv")).unwrap().state == SiteState::Lost
    };
    wait_until("Lviv is lost", is_lost).await;

    submit_site_command(
        &cluster,
        1,
        SiteCommand::RetireNode { node, fewer: false, expected: None },
    )
    .await;
    wait_until("the node is gone", || members(&cluster) == [1]).await;
    let channel = cluster.channel(1, &cluster.identity(ADMIN));
    let request = ListRecordsRequest { linearizable: true, ..Default::default() };
    let found = ReadsClient::with_origin(channel, origin()).list_records(request).await;
    assert!(!found.unwrap().into_inner().incomplete);
}
