//! Loss and return of sites and nodes.

use std::time::Duration;

use crate::common::*;
use acd::Centre;
use acd::channel::Channel;
use acd::command::{AgentCommand, ConfigCommand, ContactCommand, Enqueue, SiteCommand};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig, ReturnMode, SiteConfig};
use acd::event::{Event, SiteState};
use acd::ids::{AgentId, ContactId, NodeId, QueueId, SessionEpoch};
use acd::reply::Reply;
use acd::roles::Role;
use acd::time::Millis;
use node::replica::Watch;

const EDGE: &str = "edge";
/// How long the cluster is observed while idle: eight heartbeats, at each of which the leader
/// checks which nodes respond.
const IDLE_PERIOD: Duration = Duration::from_secs(2);

fn agent(id: &str) -> AgentId {
    AgentId::new(id).unwrap()
}
fn queue() -> QueueId {
    QueueId::new("billing").unwrap()
}

impl Cluster {
    /// Sets up a queue with long timeouts, two agents, and an ingress at node `node_id`.
    async fn set_up_queue(&self, node_id: u64) {
        let mut config = QueueConfig::new(queue(), label("Billing"));
        config.offer_timeout = Millis::minutes(10);
        config.handle_max = Millis::hours(1);
        self.reply(node_id, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
        for name in ["anna", "boris"] {
            let config = AgentConfig {
                id: agent(name),
                name: label(name),
                home_site: site("kyiv"),
                skills: Vec::new(),
                queues: vec![Assignment { queue: queue(), grade: Grade::new(1).unwrap() }],
                capacity: Capacity::default(),
            };
            self.reply(node_id, ADMIN, ConfigCommand::PutAgent { config, expected: None }).await;
        }
        self.grant(EDGE, &[Role::Ingress], Some("kyiv")).await;
        self.wait_serving(node_id).await;
        let ingress = principal(EDGE);
        self.reply(node_id, EDGE, ContactCommand::Attach { ingress, node: NodeId(node_id) }).await;
    }

    /// Logs an agent in at a node.
    async fn log_in(&self, name: &str, node_id: u64) -> SessionEpoch {
        self.wait_serving(node_id).await;
        let log_in = AgentCommand::LogIn { agent: agent(name), node: NodeId(node_id) };
        let Reply::LoggedIn { epoch, .. } = self.reply(node_id, name, log_in).await else {
            panic!("{name} is not logged in")
        };
        epoch
    }

    /// Logs an agent in and makes them ready.
    async fn log_in_ready(&self, name: &str, node_id: u64) {
        let epoch = self.log_in(name, node_id).await;
        self.reply(node_id, name, AgentCommand::Ready { agent: agent(name), epoch }).await;
    }

    async fn enqueue_call(&self, id: &str, at: u64) {
        let enqueue = Enqueue::new(ContactId::new(id).unwrap(), queue(), Channel::Voice);
        self.reply(at, EDGE, ContactCommand::Enqueue(enqueue)).await;
    }

    /// Waits until a node's state satisfies `condition`.
    async fn wait_state(&self, node_id: u64, what: &str, condition: impl Fn(&Centre) -> bool) {
        wait_until(what, || condition(self.node(node_id).state().view().centre())).await;
    }

    /// Waits until the log stays almost idle across many of the leader's liveness checks.
    async fn wait_idle(&self, node_id: u64) {
        let applied = || self.node(node_id).state().last_applied();
        let mut before = applied();
        wait_for("nothing is written while nothing happens", async || {
            tokio::time::sleep(IDLE_PERIOD).await;
            let now = applied();
            (now - std::mem::replace(&mut before, now) < 5).then_some(())
        })
        .await;
    }

    /// Returns the events that a watch has received so far.
    async fn received_events(&self, node_id: u64, watch: &mut Watch) -> Vec<Event> {
        self.reply(node_id, ADMIN, put_skill("the-end")).await;
        let is_end = |event: &Event| matches!(event, Event::Config { id, .. } if id == "the-end");
        let mut seen = Vec::new();
        while !seen.iter().any(is_end) {
            let entry = tokio::time::timeout(TEST_TIMEOUT, watch.next()).await.unwrap().unwrap();
            seen.extend(entry.events.iter().cloned());
        }
        seen
    }
}

/// Returns the agent to whom a call is offered.
fn offered_to(centre: &Centre, id: &str) -> Option<String> {
    let contact = centre.contact(&ContactId::new(id).unwrap())?;
    let with = contact.stage.engagement()?;
    Some(centre.tables().agent(with.agent).id().to_string())
}

fn presence(centre: &Centre, name: &str) -> &'static str {
    centre.agent(&agent(name)).map_or("nobody", |agent| agent.presence.word())
}

fn state(centre: &Centre, id: &str) -> Option<SiteState> {
    centre.site(&site(id)).map(|site| site.state)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn offers_move_elsewhere_while_leader_site_is_lost() {
    let mut cluster = Cluster::bootstrap("").await;
    let gone = wait_for_leader(&cluster).await;
    let survivor = gone % 3 + 1;
    let site_name = SITES[gone as usize - 1];
    let mut config = SiteConfig::new(site(site_name), label(site_name));
    config.return_mode = ReturnMode::After(Millis(300));
    cluster.reply(survivor, ADMIN, SiteCommand::Put { config, expected: None }).await;
    cluster.set_up_queue(survivor).await;
    cluster.log_in_ready("anna", gone).await;
    cluster.enqueue_call("call-1", survivor).await;
    cluster
        .wait_state(survivor, "the call rings there", |c| offered_to(c, "call-1").is_some())
        .await;
    cluster.log_in_ready("boris", survivor).await;
    let ((), mut watch) = cluster.node(survivor).state().watch(|_| ());
    cluster.wait_idle(survivor).await;

    cluster.stop(gone).await;
    cluster
        .wait_state(survivor, "the city is lost", |c| state(c, site_name) == Some(SiteState::Lost))
        .await;
    let is_elsewhere = |c: &Centre| offered_to(c, "call-1").as_deref() == Some("boris");
    cluster.wait_state(survivor, "the call rings elsewhere", is_elsewhere).await;
    cluster
        .wait_state(survivor, "anna is unreachable", |c| presence(c, "anna") == "unreachable")
        .await;
    cluster.wait_idle(survivor).await;

    cluster.start(gone).await;
    cluster
        .wait_state(survivor, "it is back", |c| state(c, site_name) == Some(SiteState::Active))
        .await;
    cluster.log_in("anna", gone).await;
    cluster.enqueue_call("call-2", survivor).await;
    let is_offered = |c: &Centre| offered_to(c, "call-2").as_deref() == Some("anna");
    cluster.wait_state(survivor, "calls ring there again", is_offered).await;
    cluster.wait_idle(survivor).await;

    let events = cluster.received_events(survivor, &mut watch).await;
    let states = events.iter().filter_map(|event| match event {
        Event::Site { site, state } if site.as_str() == site_name => Some(state.word()),
        _ => None,
    });
    let states: Vec<_> = states.collect();
    let lost = states.iter().position(|state| *state == "lost").unwrap();
    assert_eq!(
        states[lost - 1..lost + 3],
        ["suspect", "lost", "returning", "active"],
        "{states:?}"
    );
    let ends = events.iter().filter(|event| {
        let Event::Contact { contact, what } = event else { return false };
        let is_end = matches!(what, acd::event::ContactEvent::OfferEnded { .. });
        contact.as_str() == "call-1" && is_end
    });
    assert_eq!(ends.count(), 1, "the offer was withdrawn once");
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn losing_one_node_of_site_loses_only_its_sessions() {
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &["kyiv", "kyiv", "lviv"],
        ..ClusterOptions::default()
    })
    .await;
    let leads = wait_for_leader(&cluster).await;
    let gone = if leads == 1 { 2 } else { 1 };
    let neighbour = 3 - gone;
    cluster.set_up_queue(3).await;
    cluster.log_in_ready("anna", gone).await;
    cluster.enqueue_call("call-1", 3).await;
    cluster.wait_state(3, "the call rings there", |c| offered_to(c, "call-1").is_some()).await;
    cluster.log_in_ready("boris", neighbour).await;
    let ((), mut watch) = cluster.node(3).state().watch(|_| ());

    cluster.stop(gone).await;
    cluster.wait_state(3, "anna is unreachable", |c| presence(c, "anna") == "unreachable").await;
    let is_elsewhere = |c: &Centre| offered_to(c, "call-1").as_deref() == Some("boris");
    cluster.wait_state(3, "the call rings at the neighbour's", is_elsewhere).await;
    cluster.wait_idle(3).await;
    cluster.start(gone).await;
    cluster.assert_converged().await;

    let events = cluster.received_events(3, &mut watch).await;
    let lost: Vec<_> = events.iter().filter(|e| matches!(e, Event::NodeLost { .. })).collect();
    assert_eq!(lost, [&Event::NodeLost { node: NodeId(gone) }]);
    let is_lost = |event: &&Event| matches!(event, Event::Site { state: SiteState::Lost, .. });
    assert_eq!(events.iter().find(is_lost), None, "the site is not declared lost");
}
