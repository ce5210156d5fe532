//! Progress messages for a joining node, until it is a full member.

use std::time::Duration;

use acd::ids::NodeId;
use acd::members::{VoterCandidate, spread_replacing};
use acd::site::NodeRole;
use i18n::tr;
use openraft_rt::watch::WatchReceiver;

use crate::node::Node;
use crate::program::output::say;
use crate::runtime::TokioRuntime;

/// Interval between checks of a joining node's progress.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Prints a joining node's progress to standard output until it has its intended role.
pub async fn print_progress(node: Node<TokioRuntime>) {
    let mut last = String::new();
    loop {
        let (message, is_done) = join_progress(&node);
        if message != last {
            last.clone_from(&message);
            // A blocked terminal must not stall the node. An error means the node is shutting down.
            let _ = tokio::task::spawn_blocking(move || say(&message)).await;
        }
        if is_done {
            return;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Explains why an intended voter is still a learner.
fn learner_reason(node: &Node<TokioRuntime>) -> &'static str {
    let view = node.state().view();
    let members: Vec<_> = view.centre().members().collect();
    let voters = members.iter().filter(|(known, _)| known.role.votes() && !known.leaving);
    let votes = |member: NodeId| node.raft().voter_ids().any(|voter| voter == member.0);
    let candidates =
        voters.map(|(known, site)| VoterCandidate { node: known.id, site, votes: votes(known.id) });
    let candidates: Vec<_> = candidates.collect();
    let vacated = members.iter().filter(|(known, _)| known.leaving && votes(known.id));
    let vacated: Vec<_> = vacated.map(|(_, site)| *site).collect();
    match spread_replacing(&candidates, &vacated).contains(&NodeId(node.number())) {
        true => tr!("join-progress-awaiting-promotion"),
        false => tr!("join-progress-stays-learner"),
    }
}

/// Returns a message describing a node's progress in joining the cluster, and whether the join is
/// complete.
fn join_progress(node: &Node<TokioRuntime>) -> (String, bool) {
    let number = node.number();
    let (is_member, voters, is_voter) = {
        let metrics = node.raft().metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters: Vec<_> = membership.voter_ids().collect();
        let is_member = membership.get_node(&number).is_some();
        (is_member, voters.len(), voters.contains(&number))
    };
    let freshness = node.freshness();
    if !is_member || freshness.applied == 0 {
        return (tr!("join-progress-awaiting-leader").to_owned(), false);
    }
    let (applied, committed) = (freshness.applied, freshness.applied + freshness.lag);
    let wished = node.state().view().centre().node(NodeId(number)).map(|member| member.role);
    match wished {
        _ if is_voter => (tr!("join-progress-voter", voters), true),
        Some(NodeRole::Learner) if freshness.lag == 0 => {
            (tr!("join-progress-learner", applied), true)
        }
        Some(NodeRole::Voter | NodeRole::Witness) if freshness.lag == 0 => {
            (learner_reason(node).to_owned(), false)
        }
        _ => (tr!("join-progress-catching-up", applied, committed), false),
    }
}
