//! Reconnect storm: a node dies, and all its sessions reconnect to the other nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::agent::Presence;
use acd::config::SitePolicy;
use acd::event::{AgentEvent, Event};
use acd::ids::NodeId;
use acd::time::LogTime;
use chaos_tests::sim::{Host, NodeRuntime, SimWallClock, World, run};
use futures::{StreamExt, stream};
use node::identity::{client_config, node_name};
use node::rpc::{Channel, DialConfig, Timer};
use openraft_rt::AsyncRuntime;
use proto::api::v1::DesktopRequest;
use proto::api::v1::desktop_client::DesktopClient;
use proto::api::v1::desktop_event::Event as Told;
use proto::api::v1::desktop_request::{Open, Request};

use super::centre::{DESK, LoadCluster, SITES, agent, principal, wait_until};

/// Number of agent sessions on the node that the reconnect storm test kills.
/// `quorumcall bench --lose-node` tests 10,000 in real time.
const SESSIONS: usize = 300;
/// Number of agent sessions multiplexed on each connection to a node.
const SESSIONS_PER_CONNECTION: usize = 100;
/// Logins that a node admits per second, after an initial burst of `LOGIN_BURST`, its concurrency
/// limit.
const LOGINS_PER_SECOND: u64 = 1_000;
const LOGIN_BURST: u64 = 64;
const QUEUE: &str = "storm";
/// Maximum random delay before a desktop reconnects, in milliseconds. Much shorter than the time
/// needed to admit all sessions.
const JITTER_MS: usize = 20;

/// A desktop server with several connections to each node.
struct Server {
    channels: BTreeMap<(u64, usize), Channel<NodeRuntime>>,
}

impl Server {
    fn new(centre: &LoadCluster) -> Self {
        let identity = centre.cluster.identity(&principal(DESK));
        let host = Host::Client(1);
        let clock = Arc::new(SimWallClock::new(&centre.world, host));
        let tls = client_config(&identity, clock).unwrap();
        let dial = |node| DialConfig {
            connector: Arc::new(centre.network.connector(host)),
            address: Host::Node(node).address(7400),
            server_name: node_name(centre.cluster.cluster_id(), NodeId(node)),
            tls: tls.clone().into(),
            headers: Vec::new(),
            connect_timeout: Duration::from_secs(1),
            keep_alive: Duration::from_secs(1),
        };
        let places = (1..=3).flat_map(|node| {
            (0..SESSIONS.div_ceil(SESSIONS_PER_CONNECTION)).map(move |number| (node, number))
        });
        let channel = |(node, number)| ((node, number), Channel::new(dial(node), Timer::start()));
        Self { channels: places.map(channel).collect() }
    }

    /// Opens an agent's session at `node` and returns when the session ends.
    async fn keep_session(&self, node: u64, agent_index: usize) {
        let channel = self.channels[&(node, agent_index / SESSIONS_PER_CONNECTION)].clone();
        let origin = hyper::Uri::from_static("https://quorumcall");
        let mut client = DesktopClient::with_origin(channel, origin);
        let open = Request::Open(Open { agent: agent_id(agent_index).as_str().to_owned() });
        let open = DesktopRequest { tag: 0, request: Some(open) };
        // The desktop sends nothing more, but keeps its half of the stream open.
        let requests = stream::iter([open]).chain(stream::pending());
        let Ok(events) = client.session(requests).await else { return };
        let mut events = events.into_inner();
        while let Ok(Some(event)) = events.message().await {
            if let Some(Told::Ended(_)) = event.event {
                return;
            }
        }
    }
}

fn agent_id(number: usize) -> acd::ids::AgentId {
    agent(QUEUE, SITES[number % 3], number / 3)
}

/// Runs a desktop that stays connected to its home node until that node fails, then tries the
/// remaining nodes in turn.
async fn run_desktop(server: Arc<Server>, home: u64, agent_index: usize) {
    server.keep_session(home, agent_index).await;
    let mut others: Vec<u64> = (1..=3).filter(|node| *node != home).collect();
    others.rotate_left(agent_index % 2);
    for node in others.into_iter().cycle() {
        let jitter = (agent_index * 7) % JITTER_MS;
        NodeRuntime::sleep(Duration::from_millis(jitter as u64)).await;
        server.keep_session(node, agent_index).await;
    }
}

/// Returns the numbers of agents with a session at a live node and of agents who have lost their
/// session.
fn session_counts(centre: &LoadCluster, node_id: u64, dead_node: Option<u64>) -> (usize, usize) {
    let counts = centre.cluster.read(node_id, |state| {
        let agents = || state.tables().agents();
        let lost = |presence: &Presence| matches!(presence, Presence::Unreachable { .. });
        let unreachable = agents().filter(|agent| lost(&agent.presence)).count();
        let has_session = |session: &acd::agent::Session| Some(session.node.0) != dead_node;
        let connected = agents()
            .filter(|agent| !lost(&agent.presence))
            .filter(|agent| agent.session.as_ref().is_some_and(has_session));
        (connected.count(), unreachable)
    });
    counts.unwrap()
}

#[test]
fn sessions_of_dead_node_reconnect_at_bounded_rate() {
    run(12, |world: World| async move {
        let centre = LoadCluster::bootstrap(&world).await;
        centre.put_queue(QUEUE, SitePolicy::Any, SESSIONS / 3).await;
        // The first node records the events, so it must not die.
        let dies = if centre.cluster.leader() == Some(3) { 2 } else { 3 };
        let server = Arc::new(Server::new(&centre));
        for number in 0..SESSIONS {
            let desktop = run_desktop(server.clone(), dies, number);
            drop(world.spawn_on(Host::Client(1), desktop));
        }
        wait_until("all are logged in", || session_counts(&centre, 1, None).0 == SESSIONS).await;
        let before = centre.events.all().len();

        world.crash(Host::Node(dies));
        wait_until("all are lost", || session_counts(&centre, 1, Some(dies)).0 < SESSIONS / 2)
            .await;
        wait_until("all are back", || session_counts(&centre, 1, Some(dies)).0 == SESSIONS).await;
        NodeRuntime::sleep(Duration::from_secs(10)).await;
        assert_eq!(
            session_counts(&centre, 1, Some(dies)),
            (SESSIONS, 0),
            "all sessions have moved"
        );

        let record = centre.events.all();
        assert_login_rate(&record[..before], SESSIONS);
        assert_admission_order(&record[..before]);
        assert_login_rate(&record[before..], SESSIONS);
    });
}

/// Checks that the sessions of each connection were admitted in order.
fn assert_admission_order(events: &[(LogTime, Event)]) {
    let numbers: BTreeMap<_, _> = (0..SESSIONS).map(|number| (agent_id(number), number)).collect();
    let logged_in = events.iter().filter_map(|(_, event)| match event {
        Event::Agent { agent, what: AgentEvent::LoggedIn { .. } } => numbers.get(agent).copied(),
        _ => None,
    });
    let mut last: BTreeMap<usize, usize> = BTreeMap::new();
    for number in logged_in {
        let before = last.insert(number / SESSIONS_PER_CONNECTION, number);
        assert!(before.is_none_or(|before| before < number), "{number} after {before:?}");
    }
    assert_eq!(last.len(), SESSIONS.div_ceil(SESSIONS_PER_CONNECTION));
}

/// Checks that no node exceeded its login rate in any interval.
fn assert_login_rate(events: &[(LogTime, Event)], expected: usize) {
    let mut by_node: BTreeMap<u64, Vec<LogTime>> = BTreeMap::new();
    for (stamp, event) in events {
        if let Event::Agent { what: AgentEvent::LoggedIn { node, .. }, .. } = event {
            by_node.entry(node.0).or_default().push(*stamp);
        }
    }
    assert!(by_node.values().map(Vec::len).sum::<usize>() >= expected, "{by_node:?}");
    for (node, stamps) in by_node {
        for (first, from) in stamps.iter().enumerate() {
            for (last, to) in stamps.iter().enumerate().skip(first) {
                let (took, within) = ((last - first) as u64 + 1, to.since(*from).0 + 1);
                // Logins in progress may have been admitted before their entries' stamps.
                let most = 2 * LOGIN_BURST + within * LOGINS_PER_SECOND / 1_000;
                assert!(took <= most, "node {node} took {took} in {within} ms");
            }
        }
    }
}
