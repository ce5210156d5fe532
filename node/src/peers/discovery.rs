//! Member discovery. A node with a stale log may not know the leader, so it queries the members
//! that it does know.

use std::time::Duration;

use openraft_rt::AsyncRuntime;
use proto::peer::v1::MembersRequest;

use super::members::MemberDirectory;
use super::network::Peers;
use crate::raft::stored::member_from_stored;

/// Minimum interval between rounds of member discovery.
const DISCOVERY_INTERVAL: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);

/// Requests the member list from all known members whenever an RPC arrives from an unknown node.
pub async fn discover<RT: AsyncRuntime>(directory: MemberDirectory, peers: Peers<RT>) {
    loop {
        directory.wait_for_unknown_caller().await;
        for (node, member) in directory.other_members() {
            let mut peer = peers.urgent_client(node, &member);
            let response = RT::timeout(REQUEST_TIMEOUT, peer.members(MembersRequest {})).await;
            let Ok(Ok(answer)) = response else { continue };
            let members = answer.into_inner().members.into_iter();
            match members.map(member_from_stored).collect::<Result<Vec<_>, _>>() {
                Ok(members) => directory.introduce(members.into_iter().collect()),
                Err(error) => tracing::warn!(node, %error, "failed to decode a peer's member list"),
            }
        }
        RT::sleep(DISCOVERY_INTERVAL).await;
    }
}
