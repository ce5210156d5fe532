//! Leader placement, relays and the island decision during partial partitions, with real nodes on
//! virtual time.

use std::sync::Arc;
use std::time::Duration;

use acd::channel::Channel;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, Put, SiteCommand, Submission,
    WorkCommand,
};
use acd::config::{
    AgentConfig, Assignment, Grade, QueueConfig, SiteConfig, SiteOptions, WholeSite,
};
use acd::event::SiteState;
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::Millis;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Network, NodeRuntime, World, run};
use chaos_tests::transport::SimTransport;
use client::islands::{Decision, NodeAdvice, PlacementTracker, PollHistory, Side, decide};
use hyper::Uri;
use node::config::Profile;
use node::submit::Answer;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::islands_client::IslandsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::{BeginIslandRequest, GetClusterRequest, GetIslandRequest};

use crate::cluster::{noop_observers, start_all, submit_as_operator};

/// The documented time within which a site is served again after a partial partition.
const RECOVERY_BOUND: Duration = Duration::from_secs(15);

pub(super) fn site_config(id: &str) -> SiteConfig {
    SiteConfig::new(SiteId::new(id).unwrap(), Label::new(id).unwrap())
}

pub(super) async fn configure(world: &World, cluster: &Arc<Cluster>, command: impl Into<Command>) {
    let submission = Submission::new(PrincipalId::new(ADMIN).unwrap(), command.into());
    let answer = submit_as_operator(world, cluster, 1, submission).await;
    assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
}

pub(super) async fn register_connector(
    world: &World,
    cluster: &Arc<Cluster>,
    site: &str,
) -> PrincipalId {
    let connector = PrincipalId::new("pbx").unwrap();
    let grant = ConfigCommand::PutPrincipal {
        principal: connector.clone(),
        roles: Roles::of(&[Role::Ingress, Role::Gateway]),
        site: Some(SiteId::new(site).unwrap()),
        expected: None,
    };
    configure(world, cluster, grant).await;
    connector
}

async fn enable_island_mode(world: &World, cluster: &Arc<Cluster>, site: &str) {
    let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
    configure(world, cluster, Put::new(WholeSite { config: site_config(site), options })).await;
}

#[test]
fn leadership_moves_to_the_site_that_reaches_all_and_stays_there() {
    const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let first = cluster.leader().expect("a leader");
        let (cut, hub) = (first % 3 + 1, (first + 1) % 3 + 1);
        let site = |node: u64| SITES[node as usize - 1];
        let config = SiteConfig { leader_priority: 90, ..site_config(site(first)) };
        configure(&world, &cluster, SiteCommand::Put { config, expected: None }).await;
        let state_of_cut_site = || {
            let id = SiteId::new(site(cut)).unwrap();
            cluster.read(hub, |centre| centre.site(&id).unwrap().state).unwrap()
        };

        network.partition(&[&[Host::Node(first)], &[Host::Node(cut)]]);
        NodeRuntime::sleep(RECOVERY_BOUND).await;
        assert!(matches!(state_of_cut_site(), SiteState::Returning { .. }));
        // The former leader's priority would bring the leadership back after two minutes.
        for _ in 0..140 {
            assert_eq!(cluster.leader(), Some(hub));
            NodeRuntime::sleep(Duration::from_secs(1)).await;
        }
        assert_eq!(state_of_cut_site(), SiteState::Active);

        network.heal_all();
        NodeRuntime::sleep(RECOVERY_BOUND).await;
        assert_eq!(cluster.leader(), Some(first));
    });
}

#[test]
fn failed_link_is_reported_at_both_ends_until_it_recovers() {
    const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let transport = SimTransport::new(&world, &network, &cluster);
        let mut reads = [1, 2].map(|node| {
            let channel = transport.channel(&PrincipalId::new(ADMIN).unwrap(), node);
            ReadsClient::with_origin(channel, Uri::from_static("https://quorumcall"))
        });

        network.partition(&[&[Host::Node(1)], &[Host::Node(2)]]);
        for is_down in [true, false] {
            NodeRuntime::sleep(2 * RECOVERY_BOUND).await;
            for (client, far_end) in reads.iter_mut().zip([2, 1]) {
                let response = client.get_cluster(GetClusterRequest::default()).await.unwrap();
                let status = response.into_inner().cluster.unwrap();
                let has_alarm = status.alarms.iter().any(|it| it.id == "site-link-down:kyiv~lviv");
                assert_eq!(has_alarm, is_down, "{:?}", status.alarms);
                for node in &status.nodes {
                    assert_eq!(node.reached_by_leader, is_down && node.node == far_end, "{node:?}");
                }
            }
            network.heal_all();
        }
    });
}

#[test]
fn heartbeats_of_a_leader_without_a_quorum_do_not_prevent_an_island() {
    const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "kharkiv"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let mut cluster =
            Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        cluster.enable_islands();
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().expect("a leader");
        let follower = leader % 5 + 1;
        let site = SITES[follower as usize - 1];
        let connector = register_connector(&world, &cluster, site).await;
        enable_island_mode(&world, &cluster, site).await;
        NodeRuntime::sleep(Duration::from_secs(2)).await;

        let minority = [leader, follower];
        let majority = cluster.nodes().into_iter().filter(|node| !minority.contains(node));
        let majority: Vec<_> = majority.map(Host::Node).collect();
        network.partition(&[&minority.map(Host::Node), &majority]);
        NodeRuntime::sleep(Duration::from_secs(11)).await;
        assert_eq!(cluster.leader_of(follower), Some(leader));

        let transport = SimTransport::new(&world, &network, &cluster);
        let mut responses = Vec::new();
        for node in minority {
            let channel = transport.channel(&connector, node);
            let origin = Uri::from_static("https://quorumcall");
            let mut islands = IslandsClient::with_origin(channel, origin);
            let response =
                islands.get_island(GetIslandRequest {}).await.expect("the node is reachable");
            responses.push((node.to_string(), response.into_inner()));
        }
        let seen = PollHistory::new(connector.as_str(), site, true).take(0, responses, None);
        assert_eq!(decide(&seen, &Side::Cluster), Decision::Begin(follower.to_string()));
    });
}

#[test]
fn one_failed_probe_after_enabling_island_mode_starts_no_island() {
    const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let mut cluster = Cluster::found(&world, &network, &SITES, Profile::Wan, noop_observers());
        cluster.enable_islands();
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().expect("a leader");
        let site = SITES[leader as usize - 1];
        let connector = register_connector(&world, &cluster, site).await;
        enable_island_mode(&world, &cluster, site).await;

        let followers = cluster.nodes().into_iter().filter(|node| *node != leader);
        let followers: Vec<_> = followers.map(Host::Node).collect();
        network.partition(&[&[Host::Node(leader)], &followers]);
        let channel = SimTransport::new(&world, &network, &cluster).channel(&connector, leader);
        let mut islands =
            IslandsClient::with_origin(channel, Uri::from_static("https://quorumcall"));
        let early = islands.begin(BeginIslandRequest::default()).await;
        let rejection = early.expect_err("the quorum was confirmed a moment ago");
        assert_eq!(rejection.code(), tonic::Code::FailedPrecondition, "{rejection}");

        NodeRuntime::sleep(Duration::from_secs(4)).await;
        islands.begin(BeginIslandRequest::default()).await.expect("the quorum is lost");
    });
}

/// The reason why the relay node, the only remote node that a site can reach, cannot host that
/// site's sessions.
#[derive(Clone, Copy)]
enum Relay {
    Witness,
    Drained,
}

#[test]
fn site_is_served_through_a_witness() {
    assert_served_through_relay(Relay::Witness, false);
}

#[test]
fn site_is_served_through_a_drained_site() {
    assert_served_through_relay(Relay::Drained, false);
}

#[test]
fn leadership_does_not_move_out_of_reach_of_a_drained_relay() {
    assert_served_through_relay(Relay::Drained, true);
}

/// Asserts that a site is still served when it can reach only a relay node of the given `kind`.
///
/// Four links between five sites fail, so that the relay also cannot reach a third site. No voter
/// reaches all sites, so leadership does not move. With `has_rival`, the leader also loses the
/// third site, which only a voter without a link to the relay still reaches.
fn assert_served_through_relay(kind: Relay, has_rival: bool) {
    const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "kharkiv"];
    run(1, move |world: World| async move {
        let network = Network::new(&world);
        let mut cluster =
            Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        cluster.enable_islands();
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().expect("a leader");
        let [local, relay, far, other] = [0, 1, 2, 3].map(|step| (leader + step) % 5 + 1);
        let site_of = |node: u64| SiteId::new(SITES[node as usize - 1]).unwrap();
        let site = site_of(local);
        let connector = register_connector(&world, &cluster, site.as_str()).await;
        let (agent, queue) = staff_queue(&world, &cluster, &site).await;
        let command = match kind {
            Relay::Witness => SiteCommand::SetNodeRole {
                node: NodeId(relay),
                role: NodeRole::Witness,
                fewer: false,
                expected: None,
            },
            Relay::Drained => SiteCommand::Drain {
                site: site_of(relay),
                deadline: Millis::seconds(1),
                expiry: Millis::minutes(10),
                callback: false,
                force: false,
                expected: None,
            },
        };
        configure(&world, &cluster, command).await;

        network.partition(&[&[Host::Node(local)], &[leader, far, other].map(Host::Node)]);
        network.partition(&[&[Host::Node(relay)], &[Host::Node(far)]]);
        if has_rival {
            network.partition(&[&[Host::Node(leader)], &[Host::Node(far)]]);
            network.partition(&[&[Host::Node(relay)], &[Host::Node(other)]]);
        }
        let failed_at = <NodeRuntime as AsyncRuntime>::Instant::now();
        let submit = async |command: Command| match submit_as_operator(
            &world,
            &cluster,
            relay,
            Submission::new(connector.clone(), command),
        )
        .await
        {
            Answer::Committed { index, reply } => {
                let node = cluster.node(relay).expect("the process is running");
                node.state().wait_applied(index).await.expect("the process is running");
                reply
            }
            answer => panic!("{answer:?}"),
        };

        // The gateway polls the two nodes that it reaches, and follows the placement.
        let transport = SimTransport::new(&world, &network, &cluster);
        let mut looks = PollHistory::new(connector.as_str(), site.as_str(), true);
        let mut tracker = PlacementTracker::default();
        let (contact, node) = (ContactId::new("caller").unwrap(), NodeId(relay));
        loop {
            assert!(failed_at.elapsed() < RECOVERY_BOUND, "the relay is not advised");
            NodeRuntime::sleep(Duration::from_secs(1)).await;
            let mut responses = Vec::new();
            for node in [local, relay] {
                let origin = Uri::from_static("https://quorumcall");
                let mut islands =
                    IslandsClient::with_origin(transport.channel(&connector, node), origin);
                let response = islands.get_island(GetIslandRequest {}).await.expect("a response");
                responses.push((node.to_string(), response.into_inner()));
            }
            let now_ms = failed_at.elapsed().as_millis() as u64;
            let placement = tracker.update(now_ms, &looks.take(now_ms, responses, None));
            match placement.advice(&relay.to_string()) {
                NodeAdvice::Preferred => {
                    submit(ContactCommand::Attach { ingress: connector.clone(), node }.into())
                        .await;
                    let call = Enqueue::new(contact.clone(), queue.clone(), Channel::Voice);
                    submit(ContactCommand::Enqueue(call).into()).await;
                }
                NodeAdvice::Relay => break,
                _ => {}
            }
        }
        let logged_in = submit(AgentCommand::LogIn { agent: agent.clone(), node }.into()).await;
        let Reply::LoggedIn { epoch, .. } = logged_in else { panic!("{logged_in:?}") };
        submit(AgentCommand::Ready { agent: agent.clone(), epoch }.into()).await;
        let stage =
            || cluster.read(relay, |centre| centre.contact(&contact).unwrap().stage).unwrap();
        let token = stage().engagement().expect("the caller is offered").token;
        submit(WorkCommand::Accept { contact: contact.clone(), token }.into()).await;
        submit(ContactCommand::Bridged { contact: contact.clone(), token }.into()).await;
        assert!(failed_at.elapsed() < RECOVERY_BOUND);

        // The failure detector leaves the relayed session alone.
        NodeRuntime::sleep(RECOVERY_BOUND).await;
        assert_eq!(stage().word(), "connected");
        let state = cluster.read(relay, |centre| {
            let is_logged_in = centre.agent(&agent).unwrap().live_session().is_some();
            (centre.site(&site).unwrap().state, is_logged_in)
        });
        assert_eq!((state, cluster.leader()), (Some((SiteState::Lost, true)), Some(leader)));
    });
}

/// Creates a queue with one agent, who works at `site`.
async fn staff_queue(world: &World, cluster: &Arc<Cluster>, site: &SiteId) -> (AgentId, QueueId) {
    let (agent, queue) = (AgentId::new("anna").unwrap(), QueueId::new("support").unwrap());
    let config = QueueConfig::new(queue.clone(), Label::new("Support").unwrap());
    configure(world, cluster, ConfigCommand::PutQueue { config, expected: None }).await;
    let queues = vec![Assignment { queue: queue.clone(), grade: Grade::new(1).unwrap() }];
    let name = Label::new("Anna").unwrap();
    let config = AgentConfig { queues, ..AgentConfig::new(agent.clone(), name, site.clone()) };
    configure(world, cluster, ConfigCommand::PutAgent { config, expected: None }).await;
    (agent, queue)
}
