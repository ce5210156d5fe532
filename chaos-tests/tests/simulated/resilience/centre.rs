//! A simulated cluster in which failures are injected, and observed through writes and test calls.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acd::channel::Channel;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, SiteCommand, Submission,
    WorkCommand,
};
use acd::config::{ReturnMode, SiteConfig};
use acd::ids::{ContactId, NodeId, PrincipalId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::time::Millis;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Network, NodeRuntime, World};
use chaos_tests::transport::SimTransport;
use hyper::Uri;
use node::config::Profile;
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::api::v1::failure_scenario::Kind;
use proto::api::v1::workforce_client::WorkforceClient;
use proto::api::v1::{FailureAssessment, FailureScenario, GetResilienceRequest};

use super::layout::{Layout, SECOND_STEP, SKILL};
use crate::cluster::{noop_observers, put_skill, start_all, submit_as_operator};
use crate::partial_partition::site_config;

const GATEWAY: &str = "gateway";
const WRITE_TIMEOUT: Duration = Duration::from_secs(1);
/// The time in which new nodes probe each other.
const STARTUP: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Millis = Millis(250);

pub struct SimulatedCentre {
    pub layout: Layout,
    world: World,
    network: Network,
    cluster: Arc<Cluster>,
    transport: SimTransport,
    /// The sites whose agents are gone.
    evacuated: BTreeSet<String>,
}

fn principal(name: &str) -> PrincipalId {
    PrincipalId::new(name).unwrap()
}

fn configuration(layout: &Layout) -> Vec<Command> {
    let grant = |name: &str, role, site| {
        let (principal, roles) = (principal(name), Roles::of(&[role]));
        Command::from(ConfigCommand::PutPrincipal { principal, roles, site, expected: None })
    };
    let mut commands = vec![put_skill(SKILL).command, grant(GATEWAY, Role::Gateway, None)];
    for site in layout.sites {
        // A returning site takes only its own calls, which the recovery time does not include.
        let config =
            SiteConfig { return_mode: ReturnMode::After(Millis(1_500)), ..site_config(site) };
        commands.push(SiteCommand::Put { config, expected: None }.into());
        commands.push(grant(&format!("pbx-{site}"), Role::Ingress, SiteId::new(site).ok()));
    }
    // A routing step can name only queues that exist.
    for has_steps in [false, true] {
        for mut config in layout.queues.iter().cloned() {
            config.steps.truncate(if has_steps { usize::MAX } else { 1 });
            commands.push(ConfigCommand::PutQueue { config, expected: None }.into());
        }
    }
    for config in layout.agents.iter().cloned() {
        commands.push(ConfigCommand::PutAgent { config, expected: None }.into());
    }
    commands
}

impl SimulatedCentre {
    pub async fn start(world: World, layout: Layout) -> Self {
        let network = Network::new(&world);
        let cluster =
            Cluster::found(&world, &network, &layout.nodes, Profile::Wan, noop_observers());
        let cluster = start_all(cluster).await;
        NodeRuntime::sleep(STARTUP).await;
        let transport = SimTransport::new(&world, &network, &cluster);
        let centre =
            Self { layout, world, network, cluster, transport, evacuated: BTreeSet::new() };
        let leader = centre.cluster.leader().expect("a leader");
        for command in configuration(&centre.layout) {
            let submission = Submission::new(principal(ADMIN), command);
            let answer =
                submit_as_operator(&centre.world, &centre.cluster, leader, submission).await;
            assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        }
        centre
    }

    /// Returns the reply if the command is committed through `node` in time.
    async fn submit(&self, node: u64, sender: &str, command: impl Into<Command>) -> Option<Reply> {
        let submission = Submission::new(principal(sender), command.into());
        let call = submit_as_operator(&self.world, &self.cluster, node, submission);
        match NodeRuntime::timeout(WRITE_TIMEOUT, call).await {
            Ok(Answer::Committed { reply, .. }) => Some(reply),
            _ => None,
        }
    }

    pub fn running_nodes(&self) -> Vec<u64> {
        self.cluster.running()
    }

    /// Reads the failure matrix, with pairs of sites, from `node`.
    pub async fn matrix(&self, node: u64) -> Vec<FailureAssessment> {
        let channel = self.transport.channel(&principal(ADMIN), node);
        let mut client =
            WorkforceClient::with_origin(channel, Uri::from_static("https://quorumcall"));
        let request = GetResilienceRequest { pairs: true, critical_only: true };
        client.get_resilience(request).await.expect("the node responds").into_inner().failures
    }

    pub fn inject(&mut self, failure: &FailureScenario) {
        let hosts =
            |site: &String| self.layout.nodes_at(site).into_iter().map(Host::Node).collect();
        let hosts: Vec<Vec<_>> = failure.sites.iter().map(hosts).collect();
        match failure.kind() {
            Kind::Node => self.world.crash(Host::Node(failure.node())),
            Kind::Link => self.network.partition(&[&hosts[0], &hosts[1]]),
            Kind::Site => self.world.power_cut(&hosts[0]),
            Kind::SiteAndAgents | Kind::SitePair => {
                self.world.power_cut(&hosts.concat());
                self.evacuated.extend(failure.sites.iter().cloned());
            }
            kind => panic!("the simulation has no {kind:?}"),
        }
    }

    /// Returns the leader if it commits a write, which proves a quorum.
    pub async fn writable_leader(&self) -> Option<u64> {
        for node in self.cluster.leaders() {
            if self.submit(node, ADMIN, put_skill("probe").command).await.is_some() {
                return Some(node);
            }
        }
        None
    }

    /// Returns the node at which the agents of `home` log in: at that site if one runs there, and
    /// otherwise at the remaining site with the most agents.
    fn login_node(&self, home: &str) -> Option<u64> {
        self.running_nodes().into_iter().min_by_key(|node| {
            let site = self.layout.site_of(*node);
            (site != home, Reverse(self.layout.count_agents_at(site)), site)
        })
    }

    /// Logs in each remaining agent who has no session, as the agent's desktop would.
    async fn log_in_agents(&self, leader: u64) {
        for config in &self.layout.agents {
            let (agent, home) = (config.id.clone(), config.home_site.as_str());
            let has_session = self.cluster.read(leader, |centre| {
                centre.agent(&agent).is_some_and(|agent| agent.live_session().is_some())
            });
            if has_session == Some(true) || self.evacuated.contains(home) {
                continue;
            }
            let node = self.login_node(home).expect("a running node");
            let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(node) };
            // A partitioned node commits nothing.
            if let Some(Reply::LoggedIn { epoch, .. }) = self.submit(node, GATEWAY, log_in).await {
                self.submit(node, GATEWAY, AgentCommand::Ready { agent, epoch }).await;
            }
        }
    }

    /// Calls each queue at the leader's site, and returns the queues in which an agent accepts.
    pub async fn served_queues(&self, leader: u64) -> BTreeSet<String> {
        self.log_in_agents(leader).await;
        let ingress = format!("pbx-{}", self.layout.site_of(leader));
        let mut served = BTreeSet::new();
        for queue in self.layout.queues.iter().map(|config| &config.id) {
            let contact = ContactId::new(&format!("{queue}-{}", self.world.now().as_millis()));
            let contact = contact.unwrap();
            let call = Enqueue::new(contact.clone(), queue.clone(), Channel::Voice);
            let enqueued = self.submit(leader, &ingress, ContactCommand::Enqueue(call)).await;
            enqueued.expect("the call is enqueued");
            if self.accept(leader, &contact).await.is_some() {
                served.insert(queue.to_string());
            }
            let ended = self.submit(leader, &ingress, ContactCommand::HangUp { contact }).await;
            ended.expect("the caller hangs up");
        }
        served
    }

    /// Waits for the last routing step to offer `contact`, and accepts through the agent's node.
    async fn accept(&self, leader: u64, contact: &ContactId) -> Option<Reply> {
        for _ in 0..SECOND_STEP.0 / POLL_INTERVAL.0 + 2 {
            NodeRuntime::sleep(Duration::from_millis(POLL_INTERVAL.0)).await;
            let offer = self.cluster.read(leader, |centre| {
                let stage = centre.contact(contact)?.stage;
                let with = stage.engagement()?;
                Some((with.token, centre.tables().agent(with.agent).live_session()?.node.0))
            });
            if let Some((token, node)) = offer.flatten() {
                self.running_nodes().contains(&node).then_some(())?;
                let accept = WorkCommand::Accept { contact: contact.clone(), token };
                return self.submit(node, GATEWAY, accept).await;
            }
        }
        None
    }
}
