//! Replacement of a lost machine, over real sockets and disks.

use acd::command::SiteCommand;
use acd::ids::NodeId;
use acd::site::NodeRole;
use node::joining::{JoinError, TokenKey};
use node::seams::TcpAcceptor;

use crate::common::joining::{
    HOUR, Joiner, Member, act, first, found, invite, secret, three, token, voters,
};
use crate::common::*;

/// Stops a member, and returns an empty machine at its address.
async fn wipe(cluster: &Cluster, member: Member) -> Joiner {
    let node = member.daemon.node();
    let address = node.directory().get(node.number()).unwrap().address;
    member.daemon.stop().await;
    let acceptor = answered("the port is free", async || TcpAcceptor::bind(&address).await.ok());
    Joiner { folder: cluster.folder.path().join("new"), acceptor: acceptor.await, address }
}

fn members(cluster: &Cluster) -> Vec<u64> {
    cluster.node(1).state().view().centre().nodes().map(|(node, _)| node.0).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replacement_takes_the_address_and_the_vote_ahead_of_a_spare() {
    let cluster = found(&["kyiv"]).await;
    let (lviv, dnipro) = three(&cluster).await;
    let spare = invite(&cluster, 3, "odesa", NodeRole::Witness).await;
    let spare = Joiner::new(&cluster, "odesa").await.join(&spare).await;
    let machine = wipe(&cluster, dnipro).await;

    let ordinary = invite(&cluster, 4, "dnipro", NodeRole::Voter).await;
    let error = machine.refused(&ordinary).await;
    assert!(matches!(&error, JoinError::Refused { code, .. } if code == "address-taken"));
    assert!(error.to_string().contains("join-token --replaces"), "{error}");

    let hash = TokenKey::from_secret(&secret(5)).hash();
    act(&cluster, 1, SiteCommand::IssueReplacementToken { hash, node: NodeId(3), ttl: HOUR }).await;
    let new = machine.join(&token(&cluster, 5)).await;
    until("the old node is gone", || members(&cluster) == [1, 2, 4, 5]).await;
    until("the new node votes", || voters(first(&cluster)) == [1, 2, 5]).await;
    for member in [lviv, spare, new] {
        member.daemon.stop().await;
    }
}
