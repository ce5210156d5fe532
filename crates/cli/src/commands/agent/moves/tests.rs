//! Tests of `agent move` against an in-process node.

use acd::channel::Channel;
use acd::codec::{agent_config_to_stored, queue_config_to_stored, temporary_move_to_stored};
use acd::command::{Command, ConfigCommand, ContactCommand, Enqueue};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::text::Label;
use acd::time::Millis;
use clap::Parser;
use proto::api::v1 as api;
use serde_json::json;
use test_node::{Fault, TestNode};

use crate::commands::agent::AgentVerb;
use crate::commands::tests::assert_documented;
use crate::commands::{self, Cli};
use crate::terminal::Terminal;
use crate::testing::{CliRun, RunCli};

fn agent(id: &str) -> AgentId {
    AgentId::new(id).expect("a slug")
}

fn queue(id: &str) -> QueueId {
    QueueId::new(id).expect("a slug")
}

/// Starts a node with the queues `billing`, `general` and `sales`. `count` agents serve `general`
/// at grade 2 and `sales` at grade 1; olha serves `sales`.
fn node(count: usize) -> TestNode {
    let node = TestNode::start();
    {
        let mut inside = node.state();
        let label = |text: &str| Label::new(text).expect("a label");
        for id in ["billing", "general", "sales"] {
            let config = QueueConfig::new(queue(id), label(id));
            inside.configure(ConfigCommand::PutQueue { config, expected: None }).expect("put");
        }
        let assignment = |id: &str, grade| Assignment {
            queue: queue(id),
            grade: Grade::new(grade).expect("a grade"),
        };
        let mut put = |id: &str, queues: Vec<Assignment>| {
            let config = AgentConfig {
                id: agent(id),
                name: label(id),
                home_site: SiteId::new("kyiv").expect("a slug"),
                skills: Vec::new(),
                queues,
                capacity: Capacity::default(),
            };
            inside.configure(ConfigCommand::PutAgent { config, expected: None }).expect("put");
        };
        for n in 0..count {
            put(&format!("agent-{n:02}"), vec![assignment("general", 2), assignment("sales", 1)]);
        }
        put("olha", vec![assignment("sales", 1)]);
    }
    refresh_snapshots(&node);
    node
}

/// Refreshes the dashboard snapshots from the current state.
fn refresh_snapshots(node: &TestNode) {
    let mut inside = node.state();
    let tables = inside.centre.tables();
    let mut agents: Vec<_> = tables
        .agents()
        .map(|agent| api::AgentStatus {
            config: Some(agent_config_to_stored(&agent.config)),
            revision: agent.revision.0,
            moved: agent.moved.as_deref().map(temporary_move_to_stored),
            ..api::AgentStatus::default()
        })
        .collect();
    let queues = tables.queues().map(|queue| api::QueueStatus {
        config: Some(queue_config_to_stored(&queue.config)),
        ..api::QueueStatus::default()
    });
    let queues: Vec<_> = queues.collect();
    agents.sort_by_key(|agent| agent.config.as_ref().map(|config| config.id.clone()));
    inside.canned.agents = agents;
    inside.canned.queues = queues;
    inside.commands.clear();
}

fn run_move(node: &TestNode, args: &[&str]) -> CliRun {
    node.run(&[&["agent", "move"], args, &["--reason", "rush", "--yes"]].concat())
}

fn queues_of(node: &TestNode, id: &str) -> Vec<(String, u8)> {
    let inside = node.state();
    let agent = inside.centre.agent(&agent(id)).expect("there");
    agent.queues().iter().map(|a| (a.queue.to_string(), a.grade.get())).collect()
}

fn queues(list: &[(&str, u8)]) -> Vec<(String, u8)> {
    list.iter().map(|(queue, grade)| ((*queue).to_owned(), *grade)).collect()
}

#[test]
fn temporary_move_expires() {
    let node = node(1);
    let output = run_move(&node, &["agent-00", "--to", "billing", "--for", "1h"]).assert_ok();
    assert!(output.out.contains("general 2, sales 1  billing 1  done"), "{}", output.out);
    assert!(output.out.contains("1 agent to move, reverts automatically"), "{}", output.out);
    assert_eq!(queues_of(&node, "agent-00"), queues(&[("billing", 1)]));
    let (commands, back) = {
        let inside = node.state();
        let agent = inside.centre.agent(&agent("agent-00")).expect("there");
        let left = agent.moved.as_ref().expect("for a while").until.since(inside.centre.now());
        (inside.commands.clone(), left <= Millis::hours(1) && left > Millis::minutes(50))
    };
    assert!(back);
    let [(Command::Config(ConfigCommand::MoveAgent { duration, expected, .. }), reason)] =
        &*commands
    else {
        panic!("{commands:?}")
    };
    assert_eq!((*duration, expected.map(|at| at.0)), (Some(Millis::hours(1)), Some(1)));
    assert_eq!(reason.as_ref().map(Label::as_str), Some("rush"));

    // A permanent move starts from the agent's usual queues.
    refresh_snapshots(&node);
    let output = run_move(&node, &["agent-00", "--from", "sales", "--to", "billing"]).assert_ok();
    assert!(output.out.contains("agent-00 already has a temporary move until"), "{}", output.out);
    assert_eq!(queues_of(&node, "agent-00"), queues(&[("billing", 1), ("general", 2)]));
    assert!(node.state().centre.agent(&agent("agent-00")).expect("there").moved.is_none());
}

#[test]
fn temporary_move_of_one_agent_needs_no_confirmation() {
    let node = node(2);
    let output =
        node.run(&["agent", "move", "agent-00", "--to", "billing", "--for", "1h"]).assert_ok();
    assert!(output.out.contains("done"), "{}", output.out);
    assert_eq!(queues_of(&node, "agent-00"), queues(&[("billing", 1)]));
    for more in [
        &["agent-01", "--to", "billing"][..],
        &["agent-00", "agent-01", "--to", "billing", "--for", "1h"],
    ] {
        assert_eq!(
            node.run(&[&["agent", "move"], more].concat()).error(),
            "E-NEEDS-YES",
            "{more:?}"
        );
    }
}

#[test]
fn plan_that_will_be_rejected_is_not_offered_for_confirmation() {
    struct Attended;
    impl Terminal for Attended {
        fn is_attended(&self) -> bool {
            true
        }

        fn prompt(&mut self, _: &str, question: &str) -> std::io::Result<String> {
            panic!("asked {question}")
        }

        fn say(&mut self, _: &str) {}

        fn progress(&mut self, _: usize, _: usize) {}
    }
    let node = node(1);
    node.state().canned.preview = Some(test_node::preview_with(Err("not-permitted")));
    let identity = node.identity(test_node::ADMIN, &[node.address]);
    let line = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
    let line = line.into_iter().chain(["agent", "move", "agent-00", "--to", "billing"]);
    let cli = Cli::try_parse_from(line).expect("valid");
    let commands::Command::Agent(AgentVerb::Move(args)) = &cli.command else { panic!() };
    let output = super::run(&cli.options, args, &mut Attended).expect("the plan");
    assert!(output.text.contains("would currently be REJECTED"), "{}", output.text);
    assert!(output.failure.is_some_and(|failure| failure.why.contains("not-permitted")));
    assert!(node.state().commands.is_empty());
}

#[test]
fn from_replaces_only_the_named_queue() {
    let node = node(1);
    run_move(&node, &["agent-00", "--from", "general", "--to", "billing"]).assert_ok();
    assert_eq!(queues_of(&node, "agent-00"), queues(&[("billing", 2), ("sales", 1)]));
    refresh_snapshots(&node);
    run_move(&node, &["agent-00", "--from", "billing", "--to", "general", "--grade", "5"])
        .assert_ok();
    assert_eq!(queues_of(&node, "agent-00"), queues(&[("general", 5), ("sales", 1)]));
    refresh_snapshots(&node);
    let output = run_move(&node, &["olha", "--from", "general", "--to", "billing"]);
    assert_eq!(output.error(), "E-PRECONDITION");
    assert!(output.err.contains("olha does not serve general"), "{}", output.err);
    assert_eq!(node.state().commands.len(), 0);
}

#[test]
fn filter_moves_and_lists_all_matching_agents() {
    let node = node(20);
    let filter = ["agent", "move", "--queue", "general", "--from", "general", "--to", "billing"];
    let plan = node.run(&[&filter[..], &["--dry-run", "-o", "json"]].concat()).assert_ok().json();
    let rows = plan["moves"].as_array().expect("moves");
    assert_eq!((rows.len(), &rows[19]["agent"]), (20, &"agent-19".into()));
    assert_eq!(
        (&rows[0]["outcome"], &rows[0]["serves_then"]["billing"]),
        (&"planned".into(), &2.into())
    );
    assert_documented(&plan);
    assert_eq!(node.state().commands.len(), 0);

    let done = run_move(&node, &[&filter[2..], &["-o", "json"]].concat()).assert_ok().json();
    let all = done["moves"].as_array().expect("moves");
    assert!(all.iter().all(|row| row["outcome"] == "done" && row["new_revision"] == 2), "{done}");
    assert_documented(&done);
    assert_eq!(queues_of(&node, "agent-19"), queues(&[("billing", 2), ("sales", 1)]));
    assert_eq!(queues_of(&node, "olha"), queues(&[("sales", 1)]));

    refresh_snapshots(&node);
    let none = run_move(&node, &["--queue", "general", "--to", "billing"]).assert_ok();
    assert!(none.out.starts_with("no matching agents"), "{}", none.out);
}

#[test]
fn stale_agent_is_skipped_and_others_are_moved() {
    let node = node(3);
    {
        let mut inside = node.state();
        let config = (*inside.centre.agent(&agent("agent-01")).expect("there").config).clone();
        inside.configure(ConfigCommand::PutAgent { config, expected: None }).expect("put");
    }
    let output = run_move(&node, &["--queue", "general", "--to", "billing", "-o", "json"]);
    assert_eq!(output.error(), "E-STALE-PLAN");
    assert!(
        output.err.contains("agent-01 was not moved")
            && output.err.contains("review the remaining agents"),
        "{}",
        output.err
    );
    let json = output.json();
    let outcomes: Vec<_> =
        json["moves"].as_array().expect("moves").iter().map(|row| row["outcome"].clone()).collect();
    assert_eq!(outcomes, ["done", "refused", "done"]);
    assert_documented(&json);
}

#[test]
fn unknown_outcome_stops_remaining_moves() {
    let node = node(20);
    node.state().fault = Fault::UnknownOutcome;
    let args = ["--queue", "general", "--to", "billing", "--timeout", "300ms", "-o", "json"];
    let output = run_move(&node, &args);
    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN");
    assert!(output.err.contains("`quorumcall audit list --request "), "{}", output.err);
    let json = output.json();
    let count = |word: &str| {
        json["moves"].as_array().expect("moves").iter().filter(|row| row["outcome"] == word).count()
    };
    assert_eq!((count("unknown"), count("not-tried")), (16, 4));
}

#[test]
fn unknown_ids_move_no_agents() {
    let node = node(1);
    for args in [
        &["agent-00", "--to", "nothing"][..],
        &["nobody", "--to", "billing"],
        &["agent-00", "--from", "nothing", "--to", "billing"],
        &["agent-00", "--to-site", "odesa"],
    ] {
        assert_eq!(run_move(&node, args).error(), "E-NOT-FOUND", "{args:?}");
    }
    let so = run_move(&node, &["olha", "--to", "sales"]).assert_ok();
    assert!(so.out.contains("unchanged") && so.out.contains("0 agents to move"), "{}", so.out);
    assert_eq!(node.state().commands.len(), 0);
}

#[test]
fn plan_reports_contacts_offered_immediately() {
    let node = TestNode::with_live_work();
    let contact = |id: &str| ContactId::new(id).expect("a valid ID");
    let plan = || {
        let petro = ["agent", "move", "petro", "--to", "general", "--for", "1h", "--dry-run"];
        node.run(&[&petro[..], &["-o", "json"]].concat()).assert_ok().json()
    };
    let now = plan();
    assert_eq!(now["offered"], 0);
    let changed = json!([
        { "queue": "billing", "waiting": 1, "agents_now": 2, "agents_then": 1 },
        { "queue": "general", "waiting": 0, "agents_now": 0, "agents_then": 1 },
    ]);
    assert_eq!(now["queues"], changed);
    let mut inside = node.state();
    // Petro becomes idle, and no agent serves the next caller.
    for id in ["c-3", "c-2"] {
        inside.must_apply("edge", ContactCommand::HangUp { contact: contact(id) });
    }
    let call = Enqueue::new(contact("c-4"), queue("general"), Channel::Voice);
    inside.must_apply("edge", ContactCommand::Enqueue(call));
    drop(inside);
    node.refresh_dashboard();
    let text = plan();
    assert_documented(&text);
    assert_eq!(text["offered"], 1, "{text}");
}

#[test]
fn plan_reports_combined_effect_of_moves() {
    let node = TestNode::with_live_work();
    let to_general = ["agent", "move", "anna", "petro", "olha", "--to", "general"];
    let plan = || node.run(&[&to_general[..], &["--dry-run"]].concat()).assert_ok().out;
    let text = plan();
    let row = |id: &str| text.lines().find(|line| line.starts_with(id)).map(str::to_owned);
    let numbers = |id: &str| {
        let row = row(id).unwrap_or_else(|| panic!("no {id}: {text}"));
        row.split_whitespace().skip(1).map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(numbers("billing"), ["1", "2", "0"]);
    assert_eq!(numbers("general"), ["0", "0", "2"]);
    node.state().fault = Fault::NoPreviews;
    let text = plan();
    assert!(text.contains("no node can preview the effect at the moment"), "{text}");
    assert!(!text.contains("no queues affected"), "{text}");
}
