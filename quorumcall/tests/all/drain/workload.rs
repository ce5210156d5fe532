//! Workload for three sites: ingresses that enqueue contacts continuously, and a desktop server
//! that handles them for all agents.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::pin::pin;
use std::sync::{Arc, LazyLock, Mutex};
use std::time::Duration;

use acd::channel::{Channel, Channels};
use acd::codec::{encode_submission, event_from_stored, reply_from_stored};
use acd::command::{AgentCommand, Command, ConfigCommand, Submission};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, NodeId, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;
use client::commands::CommandStream;
use client::watch::Watch;
use client::{Client, Endpoint, Ingress, IngressUpdate};
use futures::future::BoxFuture;
use futures::stream::{FuturesUnordered, StreamExt};
use proto::api::v1::answer::Answer;
use proto::api::v1::work_client::WorkClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Bridged, Command as Ask};
use proto::stored::v1::contact_event::Event as Happens;
use proto::stored::v1::work_command::{Accept, Complete};
pub use test_support::principal;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use super::ledger::Ledger;

/// The site of each node in the drain test's cluster, in order of node ID.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// Environment variable that sets the number of agents at the site to be drained.
const DRAINED_AGENTS_VAR: &str = "QUORUMCALL_DRAINED_AGENTS";
/// Number of agents at each site, in the order of `SITES`.
pub static AGENTS_PER_SITE: LazyLock<[usize; 3]> = LazyLock::new(|| {
    let first = env::var(DRAINED_AGENTS_VAR).map_or(40, |text| text.parse().expect("a number"));
    [first, first * 3 / 10, first * 3 / 10]
});
/// Durations of the simulated conversations in milliseconds, used round-robin.
const TALK_TIMES_MS: [u64; 5] = [2_000, 3_500, 5_000, 2_500, 4_000];
/// Timeout for each RPC, long enough to include leader elections.
const RPC_TIMEOUT: Duration = Duration::from_secs(60);
/// ID of the desktop server's principal, which acts on behalf of the agents.
pub const DESK: &str = "desk";
const QUEUE: &str = "calls";

pub fn site(name: &str) -> SiteId {
    SiteId::new(name).expect("a slug")
}

fn agent(site: &str, number: usize) -> AgentId {
    AgentId::new(&format!("{site}-{number}")).expect("a slug")
}

/// Returns all agents, each with its site and that site's node.
fn agents() -> impl Iterator<Item = (AgentId, &'static str, NodeId)> {
    SITES.into_iter().zip(*AGENTS_PER_SITE).zip(1..).flat_map(|((site, count), node)| {
        (0..count).map(move |number| (agent(site, number), site, NodeId(node)))
    })
}

/// Returns the commands that configure the contact centre for the drain test.
pub fn setup_commands() -> Vec<Command> {
    let grant = |name: &str, role, site| {
        let roles = Roles::of(&[role]);
        let principal = principal(name);
        ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into()
    };
    let mut all: Vec<Command> = vec![grant(DESK, Role::Gateway, None)];
    for site_name in SITES {
        all.push(grant(&ingress_name(site_name), Role::Ingress, Some(site(site_name))));
    }
    let id = QueueId::new(QUEUE).expect("a slug");
    let config = QueueConfig {
        channels: Channels::of(&[Channel::Voice]),
        // Long timeouts prevent RONA on a loaded machine.
        offer_timeout: Millis::seconds(600),
        connect_timeout: Millis::seconds(600),
        wrap_up: Millis::ZERO,
        ..QueueConfig::new(id.clone(), Label::new(QUEUE).expect("a label"))
    };
    all.push(ConfigCommand::PutQueue { config, expected: None }.into());
    for (agent, site_name, _) in agents() {
        let config = AgentConfig {
            name: Label::new(agent.as_str()).expect("a label"),
            id: agent,
            home_site: site(site_name),
            skills: Vec::new(),
            queues: vec![Assignment { queue: id.clone(), grade: Grade::new(1).expect("a grade") }],
            capacity: Capacity::default(),
        };
        all.push(ConfigCommand::PutAgent { config, expected: None }.into());
    }
    all
}

pub fn ingress_name(site: &str) -> String {
    format!("edge-{site}")
}

/// Pipelines `commands` to one node and returns the replies. Resubmits those that the node
/// declines during an election, as the API requires of its clients.
pub async fn execute_all(
    client: &Client,
    principal_name: &str,
    commands: Vec<Command>,
) -> Vec<Reply> {
    let (_, channel) = client.nodes().next().expect("a node");
    let mut stream = CommandStream::open(channel.clone()).await.expect("a stream");
    let encoded = commands.into_iter().enumerate().map(|(tag, command)| {
        (tag as u64, encode_submission(&Submission::new(principal(principal_name), command)).into())
    });
    let mut pending: Vec<(u64, _)> = encoded.collect();
    let (mut replies, deadline) = (BTreeMap::new(), Instant::now() + RPC_TIMEOUT);
    loop {
        stream.send(pending.clone()).await.expect("the send succeeds");
        let mut answers = Vec::new();
        while answers.len() < pending.len() {
            answers.extend(stream.next().await.expect("answers"));
        }
        for (tag, answer) in answers {
            match answer.answer {
                Some(Answer::Committed(done)) => {
                    let reply = reply_from_stored(done.reply.unwrap_or_default());
                    replies.insert(tag, reply.expect("a reply"));
                }
                Some(Answer::Unavailable(_)) if Instant::now() < deadline => {}
                other => panic!("the command was not committed: {other:?}"),
            }
        }
        pending.retain(|(tag, _)| !replies.contains_key(tag));
        if pending.is_empty() {
            return replies.into_values().collect();
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Logs in all agents and makes them ready.
pub async fn log_in_agents(client: &Client) {
    let log_in = |(agent, _, node)| AgentCommand::LogIn { agent, node }.into();
    let sessions = execute_all(client, DESK, agents().map(log_in).collect()).await;
    let ready = agents().zip(sessions).map(|((agent, ..), reply)| {
        let Reply::LoggedIn { epoch, .. } = reply else { panic!("{reply:?}") };
        AgentCommand::Ready { agent, epoch }.into()
    });
    execute_all(client, DESK, ready.collect()).await;
}

/// Returns the node endpoints for an ingress at `site`, with the local node first.
pub fn endpoints(client: &Client, site_name: &str) -> Vec<Endpoint> {
    let nodes = SITES.into_iter().zip(client.nodes());
    let mut endpoints: Vec<_> = nodes
        .map(|(site, (address, channel))| Endpoint {
            site: site.to_owned(),
            address: address.to_owned(),
            channel: channel.clone(),
        })
        .collect();
    endpoints.sort_by_key(|endpoint| endpoint.site != site_name);
    endpoints
}

/// Runs an ingress that keeps a constant number of contacts live until `running` becomes `false`,
/// then waits for them to close. Returns the acknowledged contacts.
pub async fn run_ingress(
    site: &str,
    client: Client,
    mut running: watch::Receiver<bool>,
) -> BTreeSet<String> {
    let mut ingress = Ingress::new(&ingress_name(site), endpoints(&client, site), 2, RPC_TIMEOUT);
    let mut acknowledged = BTreeSet::new();
    let mut alive = BTreeSet::new();
    let mut enqueued = 0;
    // In total, the ingresses keep more contacts live than there are agents.
    let at_a_time = AGENTS_PER_SITE.iter().sum::<usize>() * 2 / 5;
    loop {
        let is_open = *running.borrow_and_update();
        if !is_open && alive.is_empty() && ingress.pending() == 0 {
            return acknowledged;
        }
        while is_open && alive.len() < at_a_time {
            enqueued += 1;
            let contact = format!("{site}:{enqueued}");
            let enqueue = stored::Enqueue {
                contact: contact.clone(),
                queue: QUEUE.to_owned(),
                channel: stored::Channel::Voice.into(),
                ..stored::Enqueue::default()
            };
            ingress.ask(Ask::Enqueue(enqueue)).expect("the ingress has capacity for the request");
            alive.insert(contact);
        }
        let news = tokio::select! {
            news = ingress.next() => news,
            changed = running.changed() => {
                changed.expect("the sender is alive");
                continue;
            }
        };
        match news {
            IngressUpdate::Answered { command: Ask::Enqueue(enqueue), result, .. } => {
                result.unwrap_or_else(|error| panic!("{}: {error}", enqueue.contact));
                acknowledged.insert(enqueue.contact);
            }
            IngressUpdate::Happened { event, .. } => match event.event {
                Some(Happens::Accepted(accepted)) => {
                    let (contact, token) = (event.contact, accepted.token);
                    let bridged = Ask::Bridged(Bridged { contact, token });
                    ingress.ask(bridged).expect("the ingress has capacity for the request");
                }
                Some(Happens::Closed(_)) => {
                    ingress.forget(&event.contact);
                    alive.remove(&event.contact);
                }
                _ => {}
            },
            IngressUpdate::Verdict { contact, verdict: acd::reply::Verdict::Closed, .. } => {
                ingress.forget(&contact);
                alive.remove(&contact);
            }
            _ => {}
        }
    }
}

/// Runs a desktop server that accepts offers and ends each contact after its talk time, until
/// `running` becomes `false`. Each event is recorded in `ledger` before it is acted on.
pub async fn run_desktop_server(
    client: Client,
    mut seen: Watch,
    ledger: Arc<Mutex<Ledger>>,
    mut running: watch::Receiver<bool>,
) {
    let mut calls: FuturesUnordered<BoxFuture<'static, ()>> = FuturesUnordered::new();
    let mut due: BTreeMap<(Instant, u64), (String, u64)> = BTreeMap::new();
    let mut number = 0;
    while *running.borrow_and_update() {
        let first = due.first_key_value().map(|((at, _), _)| *at);
        let timer = pin!(async {
            match first {
                Some(at) => sleep_until(at).await,
                None => std::future::pending().await,
            }
        });
        tokio::select! {
            entry = seen.next() => {
                let entry = entry.expect("the watched node is up");
                let events: Vec<_> = entry
                    .events
                    .into_iter()
                    .map(|event| event_from_stored(event).expect("an event"))
                    .collect();
                ledger.lock().expect("no thread panicked").record_entry(entry.index, &events);
                for event in events {
                    let Event::Contact { contact, what } = event else { continue };
                    let contact = contact.as_str().to_owned();
                    match what {
                        ContactEvent::Offered { token, .. } => {
                            let accept = Accept { contact, token: token.0 };
                            calls.push(Box::pin(accept_offer(client.clone(), accept)));
                        }
                        ContactEvent::Connected { token, .. } => {
                            number += 1;
                            let talk_ms = TALK_TIMES_MS[number as usize % TALK_TIMES_MS.len()];
                            let at = Instant::now() + Duration::from_millis(talk_ms);
                            due.insert((at, number), (contact, token.0));
                        }
                        _ => {}
                    }
                }
            }
            Some(()) = calls.next() => {}
            () = timer => {
                if let Some((_, (contact, token))) = due.pop_first() {
                    let complete = Complete { contact, token, ..Complete::default() };
                    calls.push(Box::pin(complete_contact(client.clone(), complete)));
                }
            }
            changed = running.changed() => changed.expect("the sender is alive"),
        }
    }
}

/// Accepts an offer. A rejection means that the offer has ended, which the ledger records.
async fn accept_offer(client: Client, accept: Accept) {
    let response = client.command(|channel| {
        let accept = accept.clone();
        async move { WorkClient::new(channel).accept(accept).await }
    });
    let _ = response.await;
}

async fn complete_contact(client: Client, complete: Complete) {
    let response = client.command(|channel| {
        let complete = complete.clone();
        async move { WorkClient::new(channel).complete(complete).await }
    });
    let _ = response.await;
}
