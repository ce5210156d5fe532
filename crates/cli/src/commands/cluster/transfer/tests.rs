use std::io;

use acd::command::{Command, SiteCommand};
use acd::config::SiteConfig;
use clap::Parser;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_node::{ADMIN, Fault, TestNode};

use super::*;
use crate::commands::cluster::ClusterVerb;
use crate::commands::{self, Cli};
use crate::testing::RunCli;

const TRANSFER: [&str; 4] = ["cluster", "transfer-leader", "--reason", "new fans"];

/// Starts a cluster led by node 1 in Kyiv, with node 2 in Lviv and node 3 in Dnipro.
fn node() -> TestNode {
    let node = TestNode::start();
    let active = stored::site_state::State::Active(stored::site_state::Active {});
    let site = |(number, id): (u64, &str)| api::SiteStatus {
        id: id.into(),
        state: Some(stored::SiteState { state: Some(active) }),
        leader_priority: if id == "kyiv" { 90 } else { 50 },
        nodes: vec![number],
        ..api::SiteStatus::default()
    };
    let member = |(number, id): (u64, &str)| api::NodeStatus {
        node: number,
        site: id.into(),
        voter: true,
        leads: number == 1,
        ..api::NodeStatus::default()
    };
    let all = [(1, "kyiv"), (2, "lviv"), (3, "dnipro")];
    let mut inside = node.state();
    inside.canned.cluster = Some(api::ClusterStatus {
        nodes: all.into_iter().map(member).collect(),
        sites: all.into_iter().map(site).collect(),
        ..api::ClusterStatus::default()
    });
    for (_, id) in &all[1..] {
        let id = SiteId::new(id).expect("a slug");
        let config = SiteConfig::new(id.clone(), Label::new(id.as_str()).expect("a label"));
        inside.configure(SiteCommand::Put { config, expected: None }).expect("a site");
        inside.configure(SiteCommand::AddNode { site: id }).expect("a node");
    }
    drop(inside);
    node
}

struct ScriptedTerminal {
    answer: Option<bool>,
    shown: String,
}

impl Terminal for ScriptedTerminal {
    fn is_attended(&self) -> bool {
        self.answer.is_some()
    }

    fn prompt(&mut self, text: &str, question: &str) -> io::Result<String> {
        self.shown = format!("{text}{question}");
        let answer = self.answer.ok_or(io::ErrorKind::UnexpectedEof)?;
        Ok(if answer { "yes" } else { "no" }.into())
    }

    fn say(&mut self, _: &str) {}

    fn progress(&mut self, _: usize, _: usize) {}
}

/// Runs the command with the given answer to the prompt, or unattended if `None`. Also returns the
/// text shown to the operator.
fn run_with_answer(
    node: &TestNode,
    answer: Option<bool>,
    args: &[&str],
) -> (Result<CommandOutput, Failure>, String) {
    let identity = node.identity(ADMIN, &[node.address]);
    let start = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
    let cli = Cli::try_parse_from(start.iter().chain(&TRANSFER).chain(args)).expect("proper");
    let commands::Command::Cluster(ClusterVerb::TransferLeader(args)) = &cli.command else {
        panic!()
    };
    let mut person = ScriptedTerminal { answer, shown: String::new() };
    let run_result = run(&cli.options, args, &mut person);
    (run_result, person.shown)
}

fn leader_requests(node: &TestNode) -> Vec<(LeaderChoice, String)> {
    let to_request = |(command, reason): &(Command, Option<Label>)| match command {
        Command::Cluster(acd::command::ClusterCommand::TransferLeader { to, .. }) => {
            (to.clone(), reason.as_ref().expect("a reason").to_string())
        }
        other => panic!("{other:?}"),
    };
    node.state().commands.iter().map(to_request).collect()
}

#[test]
fn transfer_runs_after_confirmation() {
    let node = node();
    node.state().elected = Some(2);
    let (run_result, read) = run_with_answer(&node, Some(true), &["--to-site", "lviv"]);
    let answer = run_result.expect("done");
    assert_eq!(answer.failure, None);
    assert!(
        read.starts_with(
            "node 1 (kyiv) is the leader in term 7; leadership passes to a node at lviv.\n"
        ),
        "{read}"
    );
    assert!(read.contains("kyiv has a higher leader priority (90)"), "{read}");
    assert!(read.ends_with("Transfer leadership of Three cities? [y/N]"), "{read}");
    let text = answer.text;
    assert!(
        text.starts_with("leadership transferred from node 1 (kyiv) to node 2 (lviv)\nkyiv has"),
        "{text}"
    );
    let lviv = LeaderChoice::Site(SiteId::new("lviv").expect("a slug"));
    assert_eq!(leader_requests(&node), [(lviv, "new fans".to_owned())]);
}

#[test]
fn nothing_is_sent_without_confirmation() {
    let node = node();
    let (run_result, _) = run_with_answer(&node, Some(false), &["--to", "2"]);
    assert_eq!(run_result.expect_err("refused").code, ErrorCode::NotConfirmed);
    let (run_result, _) = run_with_answer(&node, None, &["--to", "2"]);
    let answer = run_result.expect("the plan is printed");
    assert!(
        answer
            .text
            .starts_with("node 1 (kyiv) is the leader in term 7; leadership passes to node 2")
    );
    assert_eq!(answer.failure.map(|failure| failure.code), Some(ErrorCode::NeedsYes));
    let run_result = node.run(&[&TRANSFER[..], &["--to", "2", "--dry-run"]].concat()).assert_ok();
    assert_eq!(run_result.out, answer.text);
    assert_eq!(leader_requests(&node), []);
}

#[test]
fn scripts_get_json_and_need_no_terminal() {
    let node = node();
    node.state().elected = Some(3);
    let json = node.run(&[&TRANSFER[..], &["--yes", "-o", "json"]].concat()).assert_ok().json();
    assert_eq!(leader_requests(&node), [(LeaderChoice::NotNode(NodeId(1)), "new fans".to_owned())]);
    assert_eq!((&json["from"], &json["leader"]), (&1.into(), &3.into()));
    assert_eq!((&json["site"], &json["moved"]), (&"dnipro".into(), &true.into()));
    assert_eq!(json["returns_to"], "kyiv");
    assert!(json["index"].as_u64().is_some_and(|index| index > 0), "{json}");
    let reference = &crate::commands::tests::REFERENCE;
    for field in json.as_object().expect("an object").keys() {
        assert!(reference.contains(&format!("`{field}`")), "`{field}` is not documented");
    }
}

#[test]
fn transfer_to_current_leader_does_nothing() {
    let node = node();
    for to in [&["--to", "1"][..], &["--to-site", "kyiv"]] {
        let run_result = node.run(&[&TRANSFER[..], to].concat()).assert_ok();
        assert_eq!(run_result.out, "node 1 (kyiv) is still the leader\n");
    }
    assert_eq!(leader_requests(&node), []);
}

#[test]
fn rejected_transfer_reports_reason() {
    let node = node();
    node.state().transfer_rejection = Some("node 2 is not responding".into());
    let run_result = node.run(&[&TRANSFER[..], &["--to", "2", "--yes"]].concat());
    assert_eq!(run_result.error(), "E-REFUSED");
    let why = "why: leader-stays: leadership was not transferred: node 2 is not responding";
    assert!(run_result.err.contains(why), "{}", run_result.err);
}

#[test]
fn unexpected_election_result_is_reported() {
    let node = node();
    node.state().elected = Some(3);
    let run_result = node.run(&[&TRANSFER[..], &["--to", "2", "--yes"]].concat());
    assert_eq!(run_result.error(), "E-LEADER-ELSEWHERE");
    assert!(
        run_result.err.contains("the leader is node 3 (dnipro), not node 2"),
        "{}",
        run_result.err
    );
    assert!(
        run_result.out.starts_with("leadership transferred from node 1 (kyiv) to node 3 (dnipro)"),
        "{}",
        run_result.out
    );
}

#[test]
fn transfer_fails_without_target_or_leader() {
    let node = node();
    for (to, part) in
        [(["--to", "9"], "node 9 not found"), (["--to-site", "odesa"], "site odesa not found")]
    {
        let run_result = node.run(&[&TRANSFER[..], &to, &["--yes"]].concat());
        assert_eq!(run_result.error(), "E-NOT-FOUND");
        assert!(run_result.err.contains(part), "{}", run_result.err);
    }
    node.state().freshness.leader = None;
    assert_eq!(node.run(&[&TRANSFER[..], &["--yes"]].concat()).error(), "E-UNAVAILABLE");
}

#[test]
fn unknown_outcome_is_reported() {
    let node = node();
    node.state().fault = Fault::UnknownOutcome;
    let (run_result, _) = run_with_answer(&node, None, &["--to", "2", "--yes", "--timeout", "1s"]);
    let failure = run_result.expect_err("unknown");
    assert_eq!(failure.code, ErrorCode::OutcomeUnknown);
    let request = failure.request.expect("the failure has a request ID for the console to look up");
    let hint = format!("`quorumcall audit list --request {:032x}`", request.0);
    assert!(failure.remedy.contains(&hint), "{failure}");
}

#[test]
fn highest_priority_site_keeps_leadership() {
    let node = node();
    node.state().elected = Some(2);
    let priority = |at: usize, priority: u32| {
        let mut inside = node.state();
        let sites = &mut inside.canned.cluster.as_mut().expect("there").sites;
        sites[at].leader_priority = priority;
    };
    let returns_to = |args: &[&str]| {
        let args = [&TRANSFER[..], args, &["--yes", "-o", "json"]].concat();
        node.run(&args).assert_ok().json()["returns_to"].clone()
    };
    priority(0, 50);
    assert_eq!(
        returns_to(&["--to", "2"]),
        serde_json::Value::Null,
        "an equally ranked node keeps leadership"
    );
    priority(2, 70);
    assert_eq!(returns_to(&["--to", "2"]), "dnipro");
    assert_eq!(returns_to(&[]), serde_json::Value::Null, "leadership goes to the best other node");
}
