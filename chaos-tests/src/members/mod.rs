//! Membership changes under faults.
//!
//! ```text
//! 1, 2 and 3 bootstrap the cluster at three sites
//! 4 joins at a fourth site with a token; 5 joins at a fifth as a learner and is promoted
//! one initial node is retired (the leader about half the time); 6 replaces it at its site
//! another loses its disk, restarts under the same ID, and is retired
//! the third is demoted, leaving 4, 5 and 6 as voters and itself as a learner
//! ```
//!
//! The administrator only declares the intended membership and does not wait. The leader reconciles
//! it while faults are injected. Nodes join through the production code (`join`).

mod join;

use std::sync::Arc;
use std::time::Duration;

use acd::command::SiteCommand;
use acd::ids::{NodeId, SiteId};
use acd::members::{VoterCandidate, spread};
use acd::site::NodeRole;
use acd::time::Millis;
use node::joining::{Token, TokenKey};
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;

use crate::cluster::{Cluster, PORT};
use crate::history::{Outcome, Recorder};
use crate::sim::faults::FaultTarget;
use crate::sim::{Host, NodeRuntime};
use crate::workload::{Administrator, SplitMix64, Transport};

/// The site of each node with which the cluster is bootstrapped.
pub(crate) const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// Number of nodes that join the cluster after bootstrap.
pub(crate) const JOINING_NODES: u64 = 3;
/// A site that is configured for agents and ingresses before it has a node.
const KNOWN_SITE: &str = "odesa";
/// A site that is created along with its first node.
const NEW_SITE: &str = "kharkiv";

/// How long a join token remains valid.
const TOKEN_TTL: Millis = Millis::hours(1);

/// A scenario in which a simulated administrator changes the cluster membership.
pub(crate) struct MembershipScenario<T: Transport> {
    cluster: Arc<Cluster>,
    recorder: Recorder,
    administrator: Administrator<T>,
    rng: SplitMix64,
}

impl<T: Transport> MembershipScenario<T> {
    pub(crate) fn new(
        seed: u64,
        cluster: &Arc<Cluster>,
        recorder: &Recorder,
        administrator: Administrator<T>,
    ) -> Self {
        let (cluster, recorder) = (cluster.clone(), recorder.clone());
        Self { cluster, recorder, administrator, rng: SplitMix64::new(seed, "members") }
    }

    /// Returns the nodes that clients may call, with the sites that the workload assumes.
    ///
    /// The workload does not know the fifth node's site, so that node's users have their home site
    /// elsewhere.
    pub(crate) fn nodes() -> Vec<(NodeId, SiteId)> {
        let sites = SITES.into_iter().chain([KNOWN_SITE, SITES[0], SITES[0]]);
        let site = |site| SiteId::new(site).expect("a valid site ID");
        (1..).map(NodeId).zip(sites.map(site)).collect()
    }

    /// Requests all membership changes, and returns without waiting for them to complete.
    pub(crate) async fn run(mut self) {
        self.pause(500, 3_000).await;
        self.join(4, KNOWN_SITE, NodeRole::Voter).await;
        self.pause(0, 2_000).await;
        self.join(5, NEW_SITE, NodeRole::Learner).await;
        self.pause(0, 3_000).await;
        self.set_role(5, NodeRole::Voter).await;

        let mut founders = vec![1, 2, 3];
        self.pause(0, 4_000).await;
        let retired = self.take_random_node(&mut founders);
        self.retire(retired).await;
        self.pause(0, 2_000).await;
        self.join(6, SITES[retired as usize - 1], NodeRole::Voter).await;

        self.pause(0, 4_000).await;
        let wiped = self.take_random_node(&mut founders);
        let incarnation = self.random();
        self.recorder.record_wipe(wiped);
        self.cluster.wipe(wiped, incarnation);
        self.cluster.start(wiped).await;
        self.pause(500, 4_000).await;
        self.retire(wiped).await;

        self.pause(0, 4_000).await;
        self.set_role(founders[0], NodeRole::Learner).await;
    }

    async fn pause(&mut self, low: u64, high: u64) {
        NodeRuntime::sleep(Duration::from_millis(self.rng.between(low, high))).await;
    }

    fn random(&mut self) -> u128 {
        u128::from(self.rng.next()) << 64 | u128::from(self.rng.next())
    }

    /// Removes a random node from `candidates` and returns it. If the leader is a candidate, it is
    /// chosen at least half the time.
    fn take_random_node(&mut self, candidates: &mut Vec<u64>) -> u64 {
        let any = self.rng.below(candidates.len() as u64) as usize;
        let leader = self.cluster.leader().filter(|_| self.rng.percent(50));
        let leads = candidates.iter().position(|node| Some(*node) == leader);
        candidates.remove(leads.unwrap_or(any))
    }

    /// Retries a command until it commits. There is no competing administrator, so a rejection is a
    /// bug.
    async fn must_commit(&mut self, command: SiteCommand) {
        loop {
            match self.administrator.submit::<NodeRuntime>(command.clone()).await {
                Some(Outcome::Committed { .. }) => return,
                Some(refused) => panic!("{command:?}: {refused:?}"),
                None => {} // No node was reachable for a long time.
            }
        }
    }

    async fn set_role(&mut self, node: u64, role: NodeRole) {
        let node = NodeId(node);
        self.must_commit(SiteCommand::SetNodeRole { node, role, fewer: true, expected: None })
            .await;
    }

    async fn retire(&mut self, node: u64) {
        let node = NodeId(node);
        self.must_commit(SiteCommand::RetireNode { node, fewer: true, expected: None }).await;
    }

    /// Joins a new node to the cluster, and starts it after a random pause.
    async fn join(&mut self, node_id: u64, site: &str, role: NodeRole) {
        let mut secret = [0; 32];
        secret[..16].copy_from_slice(&self.random().to_be_bytes());
        let hash = TokenKey::from_secret(&secret).hash();
        let site = SiteId::new(site).expect("a valid site ID");
        let ttl = TOKEN_TTL;
        self.must_commit(SiteCommand::IssueToken { hash, site: site.clone(), role, ttl }).await;
        let token = join_token(&self.cluster, secret, site, role);
        let (key, incarnation) = (self.random(), self.random());
        let setup = join::join(&self.cluster, token, node_id, key, incarnation).await;
        // In production, too, a new node may be started some time after joining.
        self.pause(0, 5_000).await;
        self.cluster.install(node_id, setup, incarnation);
        self.cluster.start(node_id).await;
    }
}

/// Returns the join token with the given secret, as the command line would print it.
fn join_token(cluster: &Cluster, secret: [u8; 32], site: SiteId, role: NodeRole) -> Token {
    let address = |node: &u64| Host::Node(*node).address(PORT);
    Token {
        cluster: cluster.cluster_id(),
        ca_hash: cluster.ca_hash(),
        expires_ms: u64::MAX,
        serve_toml: String::new(),
        replaces: None,
        secret,
        addresses: cluster.members().iter().map(address).collect(),
        site,
        role: acd::codec::node_role_to_stored(&role).try_into().unwrap_or_default(),
    }
}

/// Joins the spare machine `node_id` to the cluster and starts it. A token with `secret` must have
/// been issued for a voter at `site`.
pub async fn add_node(cluster: &Arc<Cluster>, node_id: u64, site: SiteId, secret: [u8; 32]) {
    let token = join_token(cluster, secret, site, NodeRole::Voter);
    let unique = u128::from(node_id);
    let setup = join::join(cluster, token, node_id, unique, unique).await;
    cluster.install(node_id, setup, unique);
    cluster.start(node_id).await;
}

/// Returns whether the Raft membership matches the intended membership in the leader's state, and
/// no removed node is still running.
pub fn has_converged(cluster: &Cluster) -> bool {
    let Some(leader) = cluster.leader().and_then(|leader| cluster.node(leader)) else {
        return false;
    };
    let (membership, is_committed) = {
        let metrics = leader.raft().metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.clone();
        let is_committed = metrics.committed_membership_config == membership;
        (membership, is_committed)
    };
    let membership = membership.membership();
    let [voters] = membership.get_joint_config().as_slice() else { return false };
    let view = leader.state().view();
    let intended: Vec<_> = view.centre().members().collect();
    let are_members =
        membership.nodes().map(|(node, _)| *node).eq(intended.iter().map(|m| m.0.id.0));
    let seats = intended.iter().filter(|(node, _)| node.role.votes() && !node.leaving);
    let seats: Vec<_> = seats
        .map(|(node, site)| VoterCandidate {
            node: node.id,
            site,
            votes: voters.contains(&node.id.0),
        })
        .collect();
    let should_vote = spread(&seats).into_iter().map(|node| node.0);
    let nobody_else = |node: &u64| membership.nodes().any(|(member, _)| member == node);
    is_committed
        && are_members
        && intended.iter().all(|(node, _)| !node.leaving)
        && should_vote.eq(voters.iter().copied())
        && cluster.running().iter().all(nobody_else)
}
