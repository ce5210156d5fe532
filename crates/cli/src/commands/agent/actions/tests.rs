//! Tests of supervisor actions against an in-process node.

use acd::agent::Presence;
use acd::command::{ConfigCommand, ContactCommand, WorkCommand};
use acd::config::{Assignment, Grade};
use acd::event::NotReadyReason;
use acd::ids::{ContactId, OfferToken, QueueId};
use acd::time::Millis;
use clap::Parser;
use i18n::Language;
use test_node::{ADMIN, Fault, TestNode};
use unicode_width::UnicodeWidthStr;

use super::*;
use crate::commands::agent::AgentVerb;
use crate::commands::tests::assert_documented;
use crate::testing::{CliRun, RunCli};

fn presence(node: &TestNode, name: &str) -> Presence {
    let agent = AgentId::new(name).expect("a slug");
    node.state().centre.agent(&agent).expect("there").presence.clone()
}

fn run_action(node: &TestNode, args: &[&str]) -> CliRun {
    node.run(&[&["agent"], args, &["--yes"]].concat())
}

/// Returns the agent to whom `c-1` is offered, and the offer token.
fn current_offer(node: &TestNode) -> (String, OfferToken) {
    let contact = ContactId::new("c-1").expect("a valid ID");
    let inside = node.state();
    let snapshot = inside.centre.board();
    let slot = inside.centre.contact_slot(&contact).expect("live");
    let with = snapshot.with(snapshot.contact(slot)).expect("offered");
    (with.agent.to_string(), with.token)
}

/// Connects `c-1` to the agent it is offered to, and returns that agent.
fn connect(node: &TestNode) -> String {
    let contact = ContactId::new("c-1").expect("a valid ID");
    let (agent, token) = current_offer(node);
    let mut inside = node.state();
    inside.must_apply(&agent, WorkCommand::Accept { contact: contact.clone(), token });
    inside.must_apply("edge", ContactCommand::Bridged { contact, token });
    drop(inside);
    node.refresh_dashboard();
    agent
}

#[test]
fn busy_agent_becomes_not_ready_once_idle() {
    let node = TestNode::with_live_work();
    let json = run_action(&node, &["not-ready", "anna", "--for-reason", "training", "-o", "json"]);
    let json = json.assert_ok().json();
    assert_documented(&json);
    assert_eq!(
        (&json["action"], &json["agents"][0]["then"]),
        (&"not-ready".into(), &"not ready after current contacts".into())
    );
    let agent = AgentId::new("anna").expect("a slug");
    let pending = node.state().centre.agent(&agent).expect("there").pending.clone();
    let training = NotReadyReason::Supervisor(Label::new("training").expect("a label"));
    assert_eq!(pending, Some(training));
    node.refresh_dashboard();
    run_action(&node, &["ready", "anna", "petro"]).assert_ok();
    assert_eq!(node.sent_commands().len(), 1, "petro is ready already");
    assert_eq!(node.state().centre.agent(&agent).expect("there").pending, None);
}

#[test]
fn agent_with_contact_is_never_shown_as_ready() {
    let node = TestNode::with_live_work();
    for line in [
        "agent list",
        "agent show anna",
        "agent not-ready anna --dry-run",
        "agent move anna --to general --dry-run",
    ] {
        let text = node.run(&line.split(' ').collect::<Vec<_>>()).assert_ok().out;
        assert!(text.contains("  ringing") && !text.contains("  ready"), "{line}: {text}");
    }
}

#[test]
fn audit_reason_doubles_as_not_ready_reason() {
    let node = TestNode::with_live_work();
    assert_eq!(run_action(&node, &["not-ready", "anna"]).error(), "E-NEEDS-REASON");
    run_action(&node, &["not-ready", "anna", "--reason", "a talk"]).assert_ok();
    let reason = Label::new("a talk").expect("a label");
    let agent = AgentId::new("anna").expect("a slug");
    assert_eq!(node.sent_commands(), [AgentCommand::SetNotReady { agent, reason }.into()]);
}

#[test]
fn named_agents_must_be_logged_in_but_filters_skip() {
    let node = TestNode::with_live_work();
    let output = run_action(&node, &["ready", "anna", "olha"]);
    assert_eq!(output.error(), "E-PRECONDITION");
    assert!(output.err.contains("olha is not logged in"), "{}", output.err);
    assert_eq!(run_action(&node, &["ready", "nobody"]).error(), "E-NOT-FOUND");
    assert_eq!(node.sent_commands(), []);
    let to_meeting = ["not-ready", "--queue", "billing", "--reason", "a meeting"];
    run_action(&node, &to_meeting).assert_ok();
    assert_eq!(node.sent_commands().len(), 2);
    node.state().fault = Fault::NoPreviews;
    run_action(&node, &to_meeting).assert_ok();
    assert_eq!(node.sent_commands().len(), 4, "nodes of the previous release give no preview");
    run_action(&node, &["end-move", "--queue", "billing"]).assert_ok();
    assert_eq!(node.sent_commands().len(), 4, "no agent was moved");
}

#[test]
fn log_out_plan_names_orphaned_conversations() {
    let node = TestNode::with_live_work();
    let agent = connect(&node);
    let log_out = ["log-out", &agent, "--reason", "gone home"];
    let plan = node.run(&[&["agent"], &log_out[..], &["--dry-run"]].concat()).assert_ok();
    for part in ["1 conversation continues", "WITHOUT THE AGENT"] {
        assert!(plan.out.contains(part), "{part}: {}", plan.out);
    }
    assert_eq!(node.sent_commands(), []);
    assert_eq!(run_action(&node, &log_out[..2]).error(), "E-NEEDS-REASON");
    run_action(&node, &log_out).assert_ok();
    assert_eq!(presence(&node, &agent), Presence::Offline);
    node.refresh_dashboard();
    let again = run_action(&node, &log_out).assert_ok();
    assert!(again.out.contains("unchanged"), "{}", again.out);
}

#[test]
fn plans_fit_standard_terminal_in_every_language() {
    let node = TestNode::with_live_work();
    let agent = connect(&node);
    let changes: [&[&str]; 3] = [
        &["move", &agent, "--serve", "billing=1,general=2,post=3"],
        &["move", &agent, "--to", "general", "--for", "1h"],
        &["not-ready", &agent],
    ];
    for change in changes {
        run_action(&node, &[change, &["--reason", "training in the new building"]].concat())
            .assert_ok();
        node.refresh_dashboard();
    }
    for language in Language::ALL {
        for verb in ["log-out", "end-move"] {
            let plan = || node.run(&["agent", verb, &agent, "--dry-run"]).assert_ok().out;
            let plan = language.scope(plan);
            let (table, _age) = plan.trim_end().rsplit_once('\n').expect("lines");
            assert!(table.lines().all(|line| line.width() < 80), "{plan}");
            assert!(table.contains(&agent) && table.contains("training"), "{plan}");
        }
    }
}

/// A terminal that confirms the plan after the agent has taken the call.
struct SlowTerminal<'a>(&'a TestNode);

impl Terminal for SlowTerminal<'_> {
    fn is_attended(&self) -> bool {
        true
    }

    fn prompt(&mut self, _text: &str, _prompt: &str) -> std::io::Result<String> {
        connect(self.0);
        Ok("yes".into())
    }

    fn say(&mut self, _line: &str) {}

    fn progress(&mut self, _done: usize, _all: usize) {}
}

#[test]
fn log_out_fails_if_conversation_began_after_plan() {
    let node = TestNode::with_live_work();
    let (agent, _) = current_offer(&node);
    let identity = node.identity(ADMIN, &[node.address]);
    let identity = identity.to_str().expect("UTF-8");
    let line = ["quorumcall", "--identity", identity, "agent", "log-out", &agent, "--reason", "x"];
    let cli = crate::commands::Cli::try_parse_from(line).expect("proper");
    let crate::commands::Command::Agent(AgentVerb::LogOut(args)) = &cli.command else { panic!() };
    let refused = run(&cli.options, args, AgentAction::LogOut, &mut SlowTerminal(&node))
        .expect_err("a stale plan");
    assert_eq!(refused.code, ErrorCode::StalePlan);
    assert!(refused.why.contains("started a conversation"), "{refused}");
    assert_eq!(node.sent_commands(), []);
}

#[test]
fn temporary_move_can_end_early() {
    let node = TestNode::with_live_work();
    let agent = AgentId::new("anna").expect("a slug");
    let queue = QueueId::new("general").expect("a slug");
    let grade = Grade::new(1).expect("a grade");
    let moved = ConfigCommand::MoveAgent {
        agent: agent.clone(),
        queues: vec![Assignment { queue, grade }],
        home_site: None,
        duration: Some(Millis::hours(1)),
        expected: None,
    };
    node.state().must_apply(ADMIN, moved);
    node.refresh_dashboard();
    let output = run_action(&node, &["end-move", "anna", "petro"]).assert_ok();
    assert!(output.out.contains("serves billing 1  done, revision 3"), "{}", output.out);
    assert!(output.out.contains("unchanged"), "petro was not moved: {}", output.out);
    assert_eq!(node.state().centre.agent(&agent).expect("there").moved, None);
}
