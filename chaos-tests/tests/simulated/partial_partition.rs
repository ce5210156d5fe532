//! Leader placement and the island decision during partial partitions, with real nodes on virtual time.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, ConfigCommand, Put, SiteCommand, Submission};
use acd::config::{SiteConfig, SiteOptions, WholeSite};
use acd::event::SiteState;
use acd::ids::{PrincipalId, SiteId};
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Network, NodeRuntime, World, run};
use chaos_tests::transport::SimTransport;
use client::islands::{Decision, Looks, Side, decide};
use hyper::Uri;
use node::config::Profile;
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::api::v1::GetIslandRequest;
use proto::api::v1::islands_client::IslandsClient;

use crate::cluster::{begin, call, nobody};

/// The documented time within which a site is served again.
const SERVED_WITHIN: Duration = Duration::from_secs(15);

fn site_config(id: &str) -> SiteConfig {
    SiteConfig::new(SiteId::new(id).unwrap(), Label::new(id).unwrap())
}

async fn configure(world: &World, cluster: &Arc<Cluster>, command: impl Into<Command>) {
    let submission = Submission::new(PrincipalId::new(ADMIN).unwrap(), command.into());
    let answer = call(world, cluster, 1, submission).await;
    assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
}

#[test]
fn leadership_moves_to_the_site_that_reaches_all_and_stays_there() {
    const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, nobody());
        let cluster = begin(cluster).await;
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
        NodeRuntime::sleep(SERVED_WITHIN).await;
        assert!(matches!(state_of_cut_site(), SiteState::Returning { .. }));
        // The former leader's priority would bring the leadership back after two minutes.
        for _ in 0..140 {
            assert_eq!(cluster.leader(), Some(hub));
            NodeRuntime::sleep(Duration::from_secs(1)).await;
        }
        assert_eq!(state_of_cut_site(), SiteState::Active);

        network.heal_all();
        NodeRuntime::sleep(SERVED_WITHIN).await;
        assert_eq!(cluster.leader(), Some(first));
    });
}

#[test]
fn heartbeats_of_a_leader_without_a_quorum_do_not_prevent_an_island() {
    const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "kharkiv"];
    run(1, |world: World| async move {
        let network = Network::new(&world);
        let mut cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, nobody());
        cluster.keep_islands();
        let cluster = begin(cluster).await;
        let leader = cluster.leader().expect("a leader");
        let follower = leader % 5 + 1;
        let config = site_config(SITES[follower as usize - 1]);
        let (site, connector) = (config.id.clone(), PrincipalId::new("pbx").unwrap());
        let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
        configure(&world, &cluster, Put::new(WholeSite { config, options })).await;
        let grant = ConfigCommand::PutPrincipal {
            principal: connector.clone(),
            roles: Roles::of(&[Role::Ingress, Role::Gateway]),
            site: Some(site.clone()),
            expected: None,
        };
        configure(&world, &cluster, grant).await;
        NodeRuntime::sleep(Duration::from_secs(2)).await;

        let minority = [leader, follower];
        let majority = cluster.nodes().into_iter().filter(|node| !minority.contains(node));
        let majority: Vec<_> = majority.map(Host::Node).collect();
        network.partition(&[&minority.map(Host::Node), &majority]);
        NodeRuntime::sleep(Duration::from_secs(11)).await;
        assert_eq!(cluster.follows(follower), Some(leader));

        let transport = SimTransport::new(&world, &network, &cluster);
        let mut responses = Vec::new();
        for node in minority {
            let channel = transport.channel(&connector, node);
            let origin = Uri::from_static("https://quorumcall");
            let mut islands = IslandsClient::with_origin(channel, origin);
            let response = islands.get_island(GetIslandRequest {}).await.expect("it is reachable");
            responses.push((node.to_string(), response.into_inner()));
        }
        let seen = Looks::new(connector.as_str(), site.as_str(), true).take(0, responses, None);
        assert_eq!(decide(&seen, &Side::Cluster), Decision::Begin(follower.to_string()));
    });
}
