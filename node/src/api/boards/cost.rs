//! Benchmark of a dashboard response. Run it on an otherwise idle machine.

#![allow(clippy::disallowed_methods, reason = "the benchmark measures wall-clock time")]

use std::time::Instant;

use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission,
};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, NodeId, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use api::follow_request::{AgentWindow, ContactWindow, Rows};
use prost::Message as _;

use super::*;
use crate::replica::CounterSamples;

const AGENTS: usize = 10_000;
const CONTACTS: usize = 5_000;
const QUEUES: usize = 20;
/// How long a response may block commands: half a heartbeat of the `city` profile.
const STATE_HELD_MAX: Duration = Duration::from_millis(20);

fn enqueue(contact: String, queue: QueueId) -> Command {
    let enqueue = Enqueue::new(ContactId::new(&contact).unwrap(), queue, Channel::Voice);
    ContactCommand::Enqueue(enqueue).into()
}

/// Creates a centre with ready agents in the first queue and waiting contacts in the others.
fn benchmark_centre() -> Centre {
    let mut centre = Centre::new();
    let (label, site) = (|text: &str| Label::new(text).unwrap(), SiteId::new("kyiv").unwrap());
    let queue = |n: usize| QueueId::new(&format!("queue-{n}")).unwrap();
    let principal = |id: &str| PrincipalId::new(id).unwrap();
    let mut index = 0;
    let mut apply = |who: &str, command: Command| {
        index += 1;
        let submission = Submission::new(principal(who), command);
        let stamp = LogTime(1_800_000_000_000 + index);
        centre.apply(index, stamp, submission, &mut Vec::new()).unwrap()
    };
    let init = ClusterCommand::Init {
        cluster: label("test"),
        site: site.clone(),
        admin: principal("olena"),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    apply("olena", init.into());
    for (who, role, site) in
        [("edge", Role::Ingress, Some(site.clone())), ("desk", Role::Gateway, None)]
    {
        let (principal, roles) = (principal(who), Roles::of(&[role]));
        let put_principal = ConfigCommand::PutPrincipal { principal, roles, site, expected: None };
        apply("olena", put_principal.into());
    }
    for n in 0..QUEUES {
        let config = QueueConfig::new(queue(n), label("Queue"));
        apply("olena", ConfigCommand::PutQueue { config, expected: None }.into());
    }
    for n in 0..AGENTS {
        let id = AgentId::new(&format!("agent-{n}")).unwrap();
        let config = AgentConfig {
            id: id.clone(),
            name: label(&format!("Agent {n}")),
            home_site: site.clone(),
            skills: Vec::new(),
            queues: vec![Assignment { queue: queue(0), grade: Grade::new(1).unwrap() }],
            capacity: Capacity::default(),
        };
        apply("olena", ConfigCommand::PutAgent { config, expected: None }.into());
        let log_in = AgentCommand::LogIn { agent: id.clone(), node: NodeId(1) };
        let Reply::LoggedIn { epoch, .. } = apply("desk", log_in.into()) else { panic!() };
        apply("desk", AgentCommand::Ready { agent: id, epoch }.into());
    }
    for n in 0..CONTACTS {
        apply("edge", enqueue(format!("contact-{n}"), queue(1 + n % (QUEUES - 1))));
    }
    centre
}

/// Times each phase of building a dashboard response. Run with `--ignored --nocapture`.
#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn the_cost_of_an_answer() {
    let (centre, scope) = (benchmark_centre(), Scope::default());
    let samples = CounterSamples::default();
    let agents = |order: api::AgentOrder| {
        Some(Rows::Agents(AgentWindow { order: order.into(), ..AgentWindow::default() }))
    };
    let contacts = ContactWindow { queue: "queue-1".into(), ..ContactWindow::default() };
    for (what, rows_wanted) in [
        ("no rows", None),
        ("agents by name", agents(api::AgentOrder::Name)),
        ("agents by presence", agents(api::AgentOrder::Presence)),
        ("contacts", Some(Rows::Contacts(contacts))),
    ] {
        let window =
            RowWindow::parse(api::FollowRequest { rows: rows_wanted, ..Default::default() });
        let window = window.unwrap();
        for _ in 0..3 {
            let started = Instant::now();
            let in_state = cluster::basic_status(&centre);
            let board = centre.board();
            let forked = started.elapsed();
            let mut explain_time = Duration::ZERO;
            let explain = |contacts: &[_]| {
                let started = Instant::now();
                let exclusions = centre.exclusions(contacts, DEMANDS_MAX);
                explain_time = started.elapsed();
                exclusions
            };
            let (rows, _) = rows_response(&board, &scope, &window, None, explain);
            let with_rows = started.elapsed();
            let rolling = samples.window(&board);
            let queues = queues::statuses(&board, &scope, &rolling, None);
            let cluster = Some(cluster::with_sites(&board, &scope, &rolling, in_state));
            let answer = api::FollowResponse { cluster, queues, ..rows };
            let build_time = started.elapsed();
            let bytes = answer.encode_to_vec().len();
            println!(
                "{what}: state held {forked:?} and {explain_time:?}; rows {:?}, the rest {:?}, \
                 encoded {:?}; {bytes} bytes",
                with_rows - forked - explain_time,
                build_time - with_rows,
                started.elapsed() - build_time,
            );
            assert!(forked + explain_time <= STATE_HELD_MAX, "{what}");
        }
    }
}
