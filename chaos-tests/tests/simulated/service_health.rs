//! Gateways' heartbeats and their alarms, with real nodes on virtual time.

use std::sync::Arc;
use std::time::Duration;

use acd::features::service_health::limits::REPORT_INTERVAL;
use acd::features::service_health::{
    GatewayHealth, ServiceHealthCommand, ServiceKind, ServiceState,
};
use acd::ids::PrincipalId;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Network, NodeRuntime, World, run};
use chaos_tests::transport::SimTransport;
use chaos_tests::workload::Transport;
use hyper::Uri;
use node::config::Profile;
use openraft_rt::AsyncRuntime;
use proto::api::v1::workforce_client::WorkforceClient;
use proto::api::v1::{GetResilienceRequest, ReportServicesRequest, ServiceReport};

use crate::cluster::{noop_observers, start_all};
use crate::partial_partition::{configure, register_connector};

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const NONE: [&str; 0] = [];
const INBOX_ALARM: [&str; 1] = ["inbox-receive-failing"];

/// Three sites, and a gateway that reaches only the follower at its own site.
struct Fixture {
    network: Network,
    cluster: Arc<Cluster>,
    transport: SimTransport,
    gateway: PrincipalId,
    leader: u64,
    local: u64,
    /// The third node, whose state the tests read.
    observer: u64,
}

impl Fixture {
    async fn start(world: &World) -> Self {
        let network = Network::new(world);
        let cluster = Cluster::found(world, &network, &SITES, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        NodeRuntime::sleep(Duration::from_secs(5)).await;
        let leader = cluster.leader().expect("a leader");
        let (local, observer) = (leader % 3 + 1, (leader + 1) % 3 + 1);
        let gateway = register_connector(world, &cluster, SITES[local as usize - 1]).await;
        NodeRuntime::sleep(Duration::from_secs(1)).await;
        let transport = SimTransport::new(world, &network, &cluster);
        Self { network, cluster, transport, gateway, leader, local, observer }
    }

    async fn send(&self, process: u64, state: ServiceState, backlog: u64) {
        let inbox = ServiceReport {
            kind: ServiceKind::InboxReceive.to_wire(),
            name: "support".into(),
            state: state.to_wire(),
            age_ms: 0,
            last_error: Some(format!("attempt {backlog} failed")),
            backlog: Some(backlog),
        };
        let (site, services) = (SITES[self.local as usize - 1].into(), vec![inbox]);
        let report =
            ReportServicesRequest { site, process, services, relay: true, ..Default::default() };
        self.transport.report_services(self.local, &self.gateway, report).await;
    }

    /// Sends `count` heartbeats, and checks the alarms after each.
    async fn report(&self, count: u64, process: u64, state: ServiceState, alarms: &[&str]) {
        for backlog in 0..count {
            self.send(process, state, backlog).await;
            NodeRuntime::sleep(REPORT_INTERVAL).await;
            assert_eq!(self.alarms(), alarms, "heartbeat {backlog}, {state:?}");
        }
    }

    /// Returns the kinds of the alarms about gateways and services.
    fn alarms(&self) -> Vec<String> {
        let kinds = self.cluster.read(self.observer, |centre| {
            let alarms = centre.alarms().into_iter();
            let kinds = alarms.filter_map(|alarm| alarm.id.as_str().split(':').next());
            let kinds = kinds.filter(|it| it.ends_with("-failing") || *it == "gateway-silent");
            kinds.map(str::to_owned).collect()
        });
        kinds.unwrap()
    }

    fn health(&self) -> Option<GatewayHealth> {
        self.cluster.read(self.observer, |centre| centre.gateways().next().cloned()).unwrap()
    }

    /// Returns the gateways that the local node's failure matrix merely assumes to work.
    async fn overdue_gateways(&self) -> Vec<String> {
        let channel = self.transport.channel(&PrincipalId::new(ADMIN).unwrap(), self.local);
        let mut client =
            WorkforceClient::with_origin(channel, Uri::from_static("https://quorumcall"));
        let request = GetResilienceRequest { pairs: false, critical_only: true };
        client.get_resilience(request).await.unwrap().into_inner().overdue_gateways
    }

    fn isolate(&self, node: u64) {
        let others: Vec<_> = (1..=3).filter(|other| *other != node).map(Host::Node).collect();
        self.network.partition(&[&[Host::Node(node)], &others]);
    }
}

#[test]
fn service_alarm_outlasts_a_restart_and_a_leader_change() {
    run(1, |world: World| async move {
        let fixture = Fixture::start(&world).await;
        fixture.report(1, 1, ServiceState::Credentials, &INBOX_ALARM).await;
        let applied = || fixture.cluster.node(fixture.observer).unwrap().freshness().applied;
        let (health, start) = (fixture.health(), applied());
        NodeRuntime::sleep(3 * REPORT_INTERVAL).await;
        let (idle_entries, before) = (applied() - start, applied());
        fixture.report(3, 1, ServiceState::Credentials, &INBOX_ALARM).await;
        // Two equal periods can differ by one checkpoint.
        assert!(applied() - before <= idle_entries + 1, "heartbeats must not enter the log");
        fixture.isolate(fixture.leader);
        fixture.report(8, 1, ServiceState::Credentials, &INBOX_ALARM).await;
        assert_eq!(fixture.health(), health);

        fixture.report(5, 2, ServiceState::Unknown, &INBOX_ALARM).await;
        fixture.report(4, 2, ServiceState::Healthy, &NONE).await;
    });
}

#[test]
fn silent_gateway_raises_an_alarm_until_it_reports_or_is_retired() {
    run(2, |world: World| async move {
        let fixture = Fixture::start(&world).await;
        fixture.report(1, 1, ServiceState::Healthy, &NONE).await;
        assert_eq!(fixture.overdue_gateways().await, NONE);
        NodeRuntime::sleep(Duration::from_secs(10)).await;
        let gateway = format!("pbx@{}", SITES[fixture.local as usize - 1]);
        assert_eq!(fixture.overdue_gateways().await, [gateway]);
        NodeRuntime::sleep(Duration::from_secs(30)).await;
        assert_eq!(fixture.alarms(), ["gateway-silent"]);
        assert_eq!(fixture.overdue_gateways().await, NONE);
        assert_eq!(fixture.health().unwrap().services[0].state, ServiceState::Unknown);
        fixture.report(1, 2, ServiceState::Healthy, &NONE).await;

        fixture.send(2, ServiceState::Healthy, 0).await;
        let retire = ServiceHealthCommand::Retire { gateway: fixture.gateway.clone() };
        configure(&world, &fixture.cluster, retire).await;
        NodeRuntime::sleep(Duration::from_secs(45)).await;
        assert_eq!((fixture.health(), fixture.alarms()), (None, Vec::new()));
    });
}

#[test]
fn gateway_of_a_partitioned_site_raises_no_alarm() {
    run(3, |world: World| async move {
        let fixture = Fixture::start(&world).await;
        fixture.report(1, 1, ServiceState::Healthy, &NONE).await;
        fixture.isolate(fixture.local);
        fixture.report(9, 1, ServiceState::Healthy, &NONE).await;
        assert_eq!(fixture.health().unwrap().services[0].state, ServiceState::Unknown);
        fixture.network.heal_all();
        NodeRuntime::sleep(Duration::from_secs(20)).await;
        assert_eq!(fixture.alarms(), NONE, "the gateway gets time to reconnect");
        fixture.report(1, 1, ServiceState::Healthy, &NONE).await;
        assert_eq!(fixture.health().unwrap().silent_since, None);
    });
}
