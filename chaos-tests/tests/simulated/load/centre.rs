//! A three-site cluster that records its events.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use acd::channel::{Channel, Channels};
use acd::command::{Command, ConfigCommand, Submission};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig, SitePolicy};
use acd::event::Event;
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Network, NodeRuntime, World};
use node::config::Profile;
use node::raft::LogId;
use node::replica::{ObservedEntry, Observer};
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
pub use test_support::principal;

/// The site of each node in the load test cluster, in order of node ID.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// ID of the desktop server's principal, which acts on behalf of the agents.
pub const DESK: &str = "desk";

/// All events that node 1 has applied, each with the timestamp of its log entry.
#[derive(Clone, Default)]
pub struct EventLog(Arc<Mutex<Vec<(LogTime, Event)>>>);

impl EventLog {
    pub fn all(&self) -> Vec<(LogTime, Event)> {
        self.0.lock().unwrap().clone()
    }
}

struct EventObserver(Option<EventLog>);

impl Observer for EventObserver {
    fn applied(&self, entry: ObservedEntry<'_>) {
        if let Some(EventLog(record)) = &self.0 {
            let events = entry.events.iter().map(|event| (entry.timestamp, event.clone()));
            record.lock().unwrap().extend(events);
        }
    }

    fn on_restored(&self, _: Option<LogId>, _: u128) {}
}

pub struct LoadCluster {
    pub world: World,
    pub network: Network,
    pub cluster: Arc<Cluster>,
    pub events: EventLog,
}

pub fn queue(name: &str) -> QueueId {
    QueueId::new(name).unwrap()
}

pub fn site(name: &str) -> SiteId {
    SiteId::new(name).unwrap()
}

pub fn agent(queue: &str, site: &str, number: usize) -> AgentId {
    AgentId::new(&format!("{queue}-{site}-{number}")).unwrap()
}

pub fn ingress_principal(site: &str) -> PrincipalId {
    principal(&format!("edge-{site}"))
}

/// Waits up to two virtual minutes for a condition.
pub async fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    for _ in 0..2_400 {
        if condition() {
            return;
        }
        NodeRuntime::sleep(Duration::from_millis(50)).await;
    }
    panic!("timed out: {description}");
}

impl LoadCluster {
    /// Bootstraps a cluster with ingresses and a desktop server.
    pub async fn bootstrap(world: &World) -> Self {
        let network = Network::new(world);
        let events = EventLog::default();
        let observers = {
            let events = events.clone();
            // All nodes apply the same entries, so observing the first is enough.
            Arc::new(move |node| {
                Arc::new(EventObserver((node == 1).then(|| events.clone()))) as Arc<dyn Observer>
            })
        };
        let cluster = Cluster::found(world, &network, &SITES, Profile::Metro, observers);
        let cluster = Arc::new(cluster);
        for node in cluster.nodes() {
            cluster.start_node(node).await;
        }
        let members = |node| cluster.read(node, |centre| centre.nodes().count());
        wait_until("the cluster is bootstrapped", || {
            cluster.nodes().iter().all(|n| members(*n) == Some(3))
        })
        .await;
        let centre = Self { world: world.clone(), network, cluster, events };
        let grant = |who: PrincipalId, role, site| {
            let roles = Roles::of(&[role]);
            ConfigCommand::PutPrincipal { principal: who, roles, site, expected: None }
        };
        centre.configure(grant(principal(DESK), Role::Gateway, None)).await;
        for site_name in SITES {
            centre
                .configure(grant(
                    ingress_principal(site_name),
                    Role::Ingress,
                    Some(site(site_name)),
                ))
                .await;
        }
        centre
    }

    pub async fn must_execute(&self, node: u64, who: PrincipalId, command: Command) -> Reply {
        let submission = Submission::new(who, command);
        loop {
            let at = self.cluster.node(node).unwrap();
            let request = submission.clone();
            let call =
                self.world.spawn_on(Host::Node(node), async move { at.call(&request).await });
            match call.await.unwrap() {
                Answer::Committed { reply, .. } => return reply,
                Answer::Unavailable { .. } => {}
                other => panic!("{submission:?}: {other:?}"),
            }
            NodeRuntime::sleep(Duration::from_millis(20)).await;
        }
    }

    pub async fn configure(&self, command: ConfigCommand) {
        self.must_execute(1, principal(ADMIN), command.into()).await;
    }

    /// Adds a queue with its own agents at each site. The queue uses the message channel, which
    /// needs no media bridge.
    pub async fn put_queue(&self, name: &str, site_policy: SitePolicy, agents_per_site: usize) {
        let config = QueueConfig {
            channels: Channels::of(&[Channel::Message]),
            wrap_up: Millis::ZERO,
            site_policy,
            ..QueueConfig::new(queue(name), Label::new(name).unwrap())
        };
        self.configure(ConfigCommand::PutQueue { config, expected: None }).await;
        for site_name in SITES {
            for number in 0..agents_per_site {
                let id = agent(name, site_name, number);
                let config = AgentConfig {
                    name: Label::new(id.as_str()).unwrap(),
                    id,
                    home_site: site(site_name),
                    skills: Vec::new(),
                    queues: vec![Assignment { queue: queue(name), grade: Grade::new(1).unwrap() }],
                    capacity: Capacity { max: [1; 4], ..Capacity::default() },
                };
                self.configure(ConfigCommand::PutAgent { config, expected: None }).await;
            }
        }
    }
}
