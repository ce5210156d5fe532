//! A cluster of 20 sites in one Raft group, with five voters and fifteen learners.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, SiteCommand, Submission,
};
use acd::config::{AgentConfig, Assignment, Grade, QueueConfig};
use acd::event::SiteState;
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SessionEpoch, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::Millis;
use chaos_tests::cluster::Cluster;
use chaos_tests::members::{add_node, has_converged};
use chaos_tests::sim::faults::FaultTarget;
use chaos_tests::sim::{Host, Network, NodeRuntime, World, run};
use node::config::Profile;
use node::joining::TokenKey;
use node::submit::Answer;
use openraft_rt::AsyncRuntime;

use crate::cluster::{noop_observers, put_skill, start_all, submit_as_operator};
use crate::drill::wait_until;
use crate::failover::WAN_LINK;
use crate::partial_partition::configure;

/// The number of sites. Site `n` has node `n`, one connector, one agent and one caller.
const SITES: u64 = 20;
const BOOTSTRAP_SITES: [&str; 5] = ["site-1", "site-2", "site-3", "site-4", "site-5"];
/// The documented target for the `wan` profile.
const FAILOVER_TARGET: Duration = Duration::from_secs(2);

fn site(n: u64) -> SiteId {
    SiteId::new(&format!("site-{n}")).unwrap()
}

fn connector(n: u64) -> PrincipalId {
    PrincipalId::new(&format!("pbx-{n}")).unwrap()
}

fn agent(n: u64) -> AgentId {
    AgentId::new(&format!("agent-{n}")).unwrap()
}

fn caller(n: u64) -> ContactId {
    ContactId::new(&format!("call-{n}")).unwrap()
}

fn queue() -> QueueId {
    QueueId::new("support").unwrap()
}

/// Bootstraps five sites, and joins the others with tokens.
async fn start_sites(world: &World, network: &Network) -> Arc<Cluster> {
    let initial = BOOTSTRAP_SITES.len() as u64;
    let (spares, observers) = (SITES - initial, noop_observers());
    let cluster = Cluster::bootstrap_with_spares(
        world,
        network,
        &BOOTSTRAP_SITES,
        spares,
        Profile::Wan,
        observers,
    );
    let cluster = start_all(cluster).await;
    for n in initial + 1..=SITES {
        let (secret, role, ttl) = ([n as u8; 32], NodeRole::Voter, Millis::hours(1));
        let hash = TokenKey::from_secret(&secret).hash();
        let issue = SiteCommand::IssueToken { hash, site: site(n), role, ttl };
        configure(world, &cluster, issue).await;
        add_node(&cluster, n, site(n), secret).await;
    }
    let is_ready = || has_converged(&cluster) && inactive_sites(&cluster).is_empty();
    wait_until(world, "all sites serve", is_ready).await;
    cluster
}

/// Returns the sites that are not active in the leader's state, or all if there is no leader.
fn inactive_sites(cluster: &Cluster) -> Vec<u64> {
    let state = |n| cluster.read(cluster.leader()?, |centre| Some(centre.site(&site(n))?.state))?;
    (1..=SITES).filter(|n| state(*n) != Some(SiteState::Active)).collect()
}

/// Commits a command of site `n`'s connector through the site's own node.
async fn commit(world: &World, cluster: &Arc<Cluster>, n: u64, command: Command) -> Reply {
    match submit_as_operator(world, cluster, n, Submission::new(connector(n), command)).await {
        Answer::Committed { reply, .. } => reply,
        answer => panic!("site {n}: {answer:?}"),
    }
}

/// Gives site `n` a waiting caller, and an agent who is logged in but not ready.
async fn open_site(world: &World, cluster: &Arc<Cluster>, n: u64) -> SessionEpoch {
    let roles = Roles::of(&[Role::Ingress, Role::Gateway]);
    let (principal, at) = (connector(n), Some(site(n)));
    let grant = ConfigCommand::PutPrincipal { principal, roles, site: at, expected: None };
    configure(world, cluster, grant).await;
    let queues = vec![Assignment { queue: queue(), grade: Grade::new(1).unwrap() }];
    let name = Label::new("Agent").unwrap();
    let config = AgentConfig { queues, ..AgentConfig::new(agent(n), name, site(n)) };
    configure(world, cluster, ConfigCommand::PutAgent { config, expected: None }).await;

    let node = NodeId(n);
    commit(world, cluster, n, ContactCommand::Attach { ingress: connector(n), node }.into()).await;
    let call = Enqueue::new(caller(n), queue(), Channel::Voice);
    commit(world, cluster, n, ContactCommand::Enqueue(call).into()).await;
    match commit(world, cluster, n, AgentCommand::LogIn { agent: agent(n), node }.into()).await {
        Reply::LoggedIn { epoch, .. } => epoch,
        reply => panic!("site {n}: {reply:?}"),
    }
}

fn have_equal_states(cluster: &Cluster, nodes: &[u64]) -> bool {
    let hashes = nodes.iter().map(|node| cluster.read(*node, Centre::state_hash));
    let hashes: BTreeSet<_> = hashes.collect();
    hashes.len() == 1 && !hashes.contains(&None)
}

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn twenty_sites_survive_loss_of_leaders_site() {
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let cluster = start_sites(&world, &network).await;
        let config = QueueConfig::new(queue(), Label::new("Support").unwrap());
        configure(&world, &cluster, ConfigCommand::PutQueue { config, expected: None }).await;
        let mut sessions = Vec::new();
        for n in 1..=SITES {
            sessions.push((n, open_site(&world, &cluster, n).await));
        }
        network.set_default_link(WAN_LINK);
        NodeRuntime::sleep(Duration::from_secs(2)).await;

        let lost = cluster.leader().expect("a leader");
        world.crash(Host::Node(lost));
        let lost_at = world.now();
        // The last site has a learner, which forwards the command to the new leader.
        loop {
            let answer = submit_as_operator(&world, &cluster, SITES, put_skill("first")).await;
            let elapsed = world.now() - lost_at;
            assert!(elapsed < FAILOVER_TARGET, "{elapsed:?}: {answer:?}");
            if matches!(answer, Answer::Committed { .. }) {
                break println!("first write after {elapsed:?}");
            }
            NodeRuntime::sleep(Duration::from_millis(10)).await;
        }
        let state_of_lost = || cluster.read(SITES, |it| it.site(&site(lost)).unwrap().state);
        wait_until(&world, "the site is lost", || state_of_lost() == Some(SiteState::Lost)).await;
        assert_eq!(inactive_sites(&cluster), [lost]);

        // The other sites kept their sessions and callers, and every one of those callers is offered.
        sessions.retain(|(n, _)| *n != lost);
        for (n, epoch) in &sessions {
            let ready = AgentCommand::Ready { agent: agent(*n), epoch: *epoch };
            commit(&world, &cluster, *n, ready.into()).await;
        }
        let survivors: Vec<_> = sessions.iter().map(|(n, _)| *n).collect();
        wait_until(&world, "the survivors agree", || have_equal_states(&cluster, &survivors)).await;
        for n in 1..=SITES {
            let stage = cluster.read(SITES, |it| it.contact(&caller(n)).unwrap().stage.word());
            assert_eq!(stage, Some(if n == lost { "stranded" } else { "offered" }), "site {n}");
        }

        FaultTarget::start(&*cluster, lost).await;
        let all = cluster.nodes();
        let is_whole = || inactive_sites(&cluster).is_empty() && have_equal_states(&cluster, &all);
        wait_until(&world, "the site returns", is_whole).await;
    });
}
