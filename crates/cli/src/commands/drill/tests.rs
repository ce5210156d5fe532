//! Tests of drills against an in-process node.

use acd::command::{ClusterCommand, ConfigCommand, Put, SiteCommand, Submission};
use acd::config::{SiteConfig, SiteOptions, WholeSite};
use acd::ids::{NodeId, Seq, SiteId};
use acd::island::Island;
use clap::Parser;
use i18n::Language;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde_json::Value;
use test_node::{ADMIN, Fault, TestNode, principal, wall_time};
use test_support::label;

use super::*;
use crate::commands::tests::assert_documented;
use crate::commands::{self, Cli};
use crate::options::DrillObservation;
use crate::testing::{CliRun, RunCli};

fn city(id: &str) -> SiteId {
    SiteId::new(id).expect("a slug")
}

/// Starts three sites with one node each, and no work that a drill could affect.
fn three_sites() -> TestNode {
    let node = TestNode::start();
    {
        let mut inside = node.state();
        for id in ["lviv", "dnipro"] {
            let config = SiteConfig::new(city(id), label(id));
            inside
                .configure(SiteCommand::Put { config, expected: None })
                .expect("the operator role suffices");
            inside
                .configure(SiteCommand::AddNode { site: city(id) })
                .expect("the admin role suffices");
        }
        inside.canned.impact.queues.clear();
        inside.canned.impact.load_then_per_mille = Some(900);
        inside.canned.impact.revision = 1;
        let active = stored::site_state::State::Active(stored::site_state::Active {});
        inside.canned.impact.state = Some(stored::SiteState { state: Some(active) });
    }
    node
}

fn run(node: &TestNode, more: &[&str]) -> CliRun {
    let args = ["drill", "run", "site-loss", "--site", "lviv", "--reason", "twice a year", "--yes"];
    node.run(&[&args[..], more].concat())
}

/// Closes the last drill, as the leader would. `logs_match` is the result of comparing the nodes'
/// logs, if known.
fn close_drill(node: &TestNode, logs_match: Option<bool>) {
    let mut inside = node.state();
    let drill = inside.centre.drills().last().expect("a drill").id;
    let logs = vec![acd::drill::LogCheck { node: NodeId(2), index: 9, same: logs_match }];
    let end = DrillCommand::End { drill, logs };
    inside.apply(Submission::new(principal("node-1"), end.into())).expect("a node");
}

#[test]
fn drill_is_planned_started_aborted_and_reported() {
    let node = three_sites();
    let planned =
        node.run(&["drill", "run", "site-loss", "--site", "lviv", "--dry-run"]).assert_ok();
    assert!(planned.out.contains("the site's nodes STOP SERVING"), "{}", planned.out);
    assert!(node.state().centre.drills().is_empty());

    let rule = ["--abort-if", "longest-wait=60s", "--abort-if", "service-level=80%"];
    let more = ["--objective", "nobody is lost", "--no-wait", "-o", "json"];
    let started = run(&node, &[&rule[..], &more].concat()).assert_ok().json();
    assert_documented(&started);
    assert_eq!((&started["outcome"]["outcome"], &started["id"]), (&"done".into(), &1.into()));
    {
        let inside = node.state();
        let drill = inside.centre.running_drill().expect("the operation continues");
        assert_eq!(drill.plan.objective, Some(label("nobody is lost")));
        assert_eq!(drill.reason, Some(label("twice a year")));
        let rule = StopRule { longest_wait: Some(Millis::minutes(1)), service_level: Some(80) };
        assert_eq!(drill.plan.stop, rule);
    }
    let again = run(&node, &["--no-wait"]);
    assert_eq!(again.error(), "E-REFUSED", "this node's dashboard snapshot lacks the drill");
    assert!(again.err.contains("drill-running"), "{}", again.err);

    let unexplained = node.run(&["drill", "abort", "1", "--yes"]);
    assert_eq!(unexplained.error(), "E-NEEDS-REASON");
    assert!(unexplained.out.contains("the results so far are kept"), "{}", unexplained.out);
    let abort = ["drill", "abort", "1", "--yes", "--reason", "enough seen"];
    node.state().fault = Fault::UnknownOutcome;
    let unsure = node.run(&[&abort[..], &["--timeout", "2s"]].concat());
    assert_eq!(unsure.error(), "E-OUTCOME-UNKNOWN");
    assert!(
        unsure.err.contains("it is not yet known whether drill 1 was aborted"),
        "{}",
        unsure.err
    );
    assert!(unsure.err.contains("`quorumcall audit list --request "), "{}", unsure.err);
    node.state().fault = Fault::None;
    node.run(&abort).assert_ok();
    let late = node.run(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]);
    assert_eq!(late.error(), "E-PRECONDITION");
    assert!(late.err.contains("aborted, recovering"), "{}", late.err);

    close_drill(&node, Some(true));
    let shown = node.run(&["drill", "show", "1", "-o", "json"]).assert_ok().json();
    assert_documented(&shown);
    let drill = &shown["drill"];
    assert_eq!(drill["phase"], "over");
    assert_eq!(drill["aborted"]["why"], "enough seen");
    assert_eq!(drill["acknowledged_operations_lost"], 0);
    assert_eq!(drill["by"], "olena");
    assert_eq!(drill["times"]["full_return_ms"], Value::Null);
    assert_eq!(drill["recovery"]["seen_by_this_terminal_ms"], Value::Null);
    for args in [&["drill", "show"][..], &["drill", "show", "1", "-o", "markdown"]] {
        let text = node.run(args).assert_ok().out;
        for part in [
            "# Drill 1: loss of lviv",
            "- Objective: nobody is lost",
            "- Run by: olena (twice a year)",
            "by olena: enough seen",
            "| site declared lost | – | – | 4s |",
            "- Acknowledged operations lost: 0 (",
            "| during | 0 | 0 | 0 | 0 | no data | – |",
            "still waiting at the end are not counted",
            "## Deviations",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
        let events = ["| fault |", "| report finalised |", "| site declared lost | – |"];
        let positions = events.map(|event| text.find(event).expect(event));
        assert!(positions.is_sorted(), "events are in time order, and missing ones last: {text}");
    }
    let output = Language::Ukrainian.scope(|| node.run(&["drill", "show", "1"]).assert_ok().out);
    for part in ["# Навчання 1: втрата майданчика lviv", "- Стан: перервано", "| збій | "]
    {
        assert!(output.contains(part), "{part}: {output}");
    }
    let list = node.run(&["drill", "list"]).assert_ok();
    assert!(list.out.contains("aborted"), "{}", list.out);
    assert_documented(&node.run(&["drill", "list", "-o", "json"]).assert_ok().json());
}

/// A terminal with scripted answers.
struct ScriptedTerminal {
    answers: std::vec::IntoIter<&'static str>,
    prompts: Vec<String>,
    is_console: bool,
}

impl Terminal for ScriptedTerminal {
    fn is_attended(&self) -> bool {
        true
    }

    fn is_console(&self) -> bool {
        self.is_console
    }

    fn prompt(&mut self, _: &str, prompt: &str) -> std::io::Result<String> {
        self.prompts.push(prompt.to_owned());
        Ok(self.answers.next().unwrap_or_default().to_owned())
    }

    fn say(&mut self, _: &str) {}

    fn progress(&mut self, _: usize, _: usize) {}
}

#[test]
fn drill_prompts_for_duration_and_objective() {
    let node = three_sites();
    let identity = node.identity(ADMIN, &[node.address]);
    let start = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
    let line = ["drill", "run", "site-loss", "--site", "lviv", "--no-wait"];
    let cli = Cli::try_parse_from(start.into_iter().chain(line)).expect("proper");
    let commands::Command::Drill(verb) = &cli.command else { panic!() };
    let answers = vec!["soon", "30s", "nobody is lost", "lviv", "twice a year"].into_iter();
    let mut person = ScriptedTerminal { answers, prompts: Vec::new(), is_console: false };
    let started =
        verb.run(&cli.options, &mut person, &mut std::io::sink()).expect("the operation starts");
    assert_eq!(started.failure, None);
    assert!(
        person.prompts[1].starts_with("expected a duration from 10s to 1h. Duration"),
        "{:?}",
        person.prompts
    );
    let inside = node.state();
    let plan = &inside.centre.running_drill().expect("the operation continues").plan;
    assert_eq!(plan.duration, Millis::seconds(30));
    assert_eq!(plan.objective, Some(label("nobody is lost")));
}

#[test]
fn console_asks_whether_to_accept_an_overload() {
    let node = three_sites();
    node.state().canned.impact.load_then_per_mille = Some(1_644);
    let options = Options::with_identity(node.identity(ADMIN, &[node.address]));
    let cli = Cli::parse_from("quorumcall drill run site-loss --site lviv --no-wait".split(' '));
    let commands::Command::Drill(verb) = &cli.command else { panic!() };
    for (is_console, answer, expected) in
        [(false, "yes", None), (true, "no", None), (true, "yes", Some(true))]
    {
        let answers = vec!["", "", answer, "lviv", "twice a year"].into_iter();
        let mut terminal = ScriptedTerminal { answers, prompts: Vec::new(), is_console };
        verb.run(&options, &mut terminal, &mut std::io::sink()).expect("a plan");
        assert_eq!(node.state().centre.running_drill().map(|it| it.plan.overload), expected);
    }
}

#[test]
fn report_includes_console_observations() {
    let node = three_sites();
    run(&node, &["--no-wait"]).assert_ok();
    let began_ms = node.state().centre.drills()[0].started.0;
    let watched = DrillObservation {
        drill: 1,
        from_ms: began_ms + 300,
        to_ms: began_ms + 9_000,
        longest_gap_ms: 1_200,
    };
    let options = Options::with_identity(node.identity(ADMIN, &[node.address]));
    let args = DrillShowArgs { drill: 0, read: ReadArgs { linearizable: false } };
    let output = |watched| show(&Options { watched, ..options.clone() }, &args).expect("a report");
    let text = output(Some(watched));
    let expected =
        "(300ms to 9s after the fault): the longest time without a response from any node was 1.2s";
    assert!(text.contains(expected), "{text}");
    let another = DrillObservation { drill: 7, ..watched };
    assert!([None, Some(another)].map(output).iter().all(|text| text.contains("not monitored")));
}

#[test]
fn differing_log_is_loss_and_missing_log_is_unknown() {
    for (same, json, expected) in [
        (Some(false), Value::from(1), "AT LEAST 1"),
        (None, Value::Null, "lost: unknown (last entry"),
    ] {
        let node = three_sites();
        run(&node, &["--no-wait"]).assert_ok();
        node.run(&["drill", "abort", "1", "--yes", "--reason", "x"]).assert_ok();
        close_drill(&node, same);
        let shown = node.run(&["drill", "show", "-o", "json"]).assert_ok().json();
        assert_eq!(shown["drill"]["acknowledged_operations_lost"], json);
        let text = node.run(&["drill", "show"]).assert_ok().out;
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn drill_that_risks_outage_is_not_started() {
    let node = three_sites();
    let obstacle = |spoil: &dyn Fn(&mut api::SiteImpact, &mut api::ClusterStatus)| {
        let whole = node.state().canned.impact.clone();
        let mut cluster = api::ClusterStatus::default();
        spoil(&mut node.state().canned.impact, &mut cluster);
        node.state().canned.cluster = Some(cluster);
        let refused = run(&node, &["--no-wait"]);
        let inside = &mut *node.state();
        (inside.canned.impact, inside.canned.cluster) = (whole, None);
        assert!(inside.centre.drills().is_empty());
        assert_eq!(refused.error(), "E-PRECONDITION");
        refused.err
    };
    let output = obstacle(&|impact, _| impact.quorum.as_mut().expect("told").kept = false);
    assert!(output.contains("quorum LOST without this site"), "{output}");
    let output = obstacle(&|_, cluster| {
        let lost = stored::site_state::State::Lost(stored::site_state::Lost {});
        let state = Some(stored::SiteState { state: Some(lost) });
        cluster.sites =
            vec![api::SiteStatus { id: "kyiv".into(), state, ..api::SiteStatus::default() }];
    });
    assert!(output.contains("kyiv is lost"), "{output}");
    let output = obstacle(&|_, cluster| {
        cluster.nodes =
            vec![api::NodeStatus { node: 3, leaving: true, ..api::NodeStatus::default() }];
    });
    assert!(output.contains("node 3 is being retired"), "{output}");
    let short = |impact: &mut api::SiteImpact, _: &mut api::ClusterStatus| {
        impact.queues = vec![api::site_impact::QueueImpact {
            queue: "billing".into(),
            load_then_per_mille: Some(1_182),
            ..api::site_impact::QueueImpact::default()
        }];
    };
    let output = obstacle(&short);
    assert!(output.contains("OVERLOAD") && output.contains("billing 118.2 %"), "{output}");
    // Agents who serve several queues are overloaded although no single queue is.
    let output = obstacle(&|impact, _| {
        (impact.load_now_per_mille, impact.load_then_per_mille) = (Some(1_100), Some(1_644));
    });
    assert!(output.contains("(--accept-load): load 164.4 %"), "{output}");

    short(&mut node.state().canned.impact, &mut api::ClusterStatus::default());
    run(&node, &["--no-wait", "--accept-load"]).assert_ok();
}

#[test]
fn island_drill_reports_activity_during_partition() {
    let node = three_sites();
    let output = api::GetIslandResponse { node: 2, site: "lviv".into(), ..Default::default() };
    node.state().canned.island = Some(output.clone());
    let refused = run(&node, &["--island", "--no-wait"]);
    assert_eq!(refused.error(), "E-PRECONDITION");
    assert!(refused.err.contains("`island` is not set for this site"), "{}", refused.err);

    let after_ms = Some(10_000);
    node.state().canned.island = Some(api::GetIslandResponse { after_ms, ..output });
    let refused = run(&node, &["--island", "--duration", "10s", "--no-wait"]);
    assert!(
        refused.err.contains("only after 10s, by which time the drill has ended"),
        "{}",
        refused.err
    );
    let config = SiteConfig::new(city("lviv"), label("lviv"));
    let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
    node.state()
        .configure(Put::new(WholeSite { config, options }))
        .expect("the operator role suffices");
    let started = run(&node, &["--island", "--no-wait", "-o", "json"]).assert_ok().json();
    assert_documented(&started);
    assert_eq!(started["plan"]["island"], true);

    let began = node.state().centre.running_drill().expect("the operation continues").started;
    let (site, after, ingresses) = (city("lviv"), Seq(1), Vec::new());
    let island = Island { epoch: 7, site, began, index: 1, after, front_ends: ingresses };
    let (drawn, part, last, items) = (Seq(9), 0, true, Vec::new());
    let part = ClusterCommand::Adopt { island, drawn, part, last, items };
    node.state().must_apply("node-1", part);
    node.run(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]).assert_ok();
    close_drill(&node, Some(true));
    let shown = node.run(&["drill", "show", "-o", "json"]).assert_ok().json();
    assert_documented(&shown);
    let island = &shown["drill"]["island"];
    assert_eq!((&island["parted"], &island["given_back"][0]["whole"]), (&0.into(), &true.into()));
    let text = node.run(&["drill", "show"]).assert_ok().out;
    for part in
        ["## Island mode at lviv", "started 0s after the fault", "their agent or ingress: 0\n"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("did not serve its local callers"), "{text}");
}

#[test]
fn waiting_prints_report_and_exit_code_signals_abort() {
    let node = three_sites();
    let config = ConfigCommand::PutSkill {
        skill: acd::ids::SkillId::new("x").expect("a slug"),
        name: label("x"),
        expected: None,
    };
    std::thread::scope(|threads| {
        threads.spawn(|| {
            let started = wall_time();
            while node.state().centre.running_drill().is_none() {
                assert!(wall_time().since(started) < Millis::minutes(1), "the drill never started");
                std::thread::sleep(std::time::Duration::from_millis(10));
            }
            let abort =
                DrillCommand::Abort { drill: DrillId(1), why: label("dnipro does not answer") };
            node.state().apply(Submission::new(principal("node-1"), abort.into())).expect("a node");
            node.state().configure(config.clone()).expect("time advances");
            close_drill(&node, Some(true));
        });
        let output = run(&node, &["-o", "json"]);
        assert_eq!(output.error(), "E-DRILL-ABORTED");
        assert!(output.err.contains("node-1: dnipro does not answer"), "{}", output.err);
        let json = output.json();
        assert_documented(&json);
        assert!(json["drill"]["recovery"]["seen_by_this_terminal_ms"].is_u64(), "{json}");
    });
}

#[test]
fn only_drills_support_markdown_output() {
    let node = TestNode::start();
    let output = node.run(&["cluster", "status", "-o", "markdown"]);
    assert!(output.err.contains("support Markdown output"), "{}", output.err);
}

#[test]
fn link_drill_is_planned_started_and_reported() {
    let node = three_sites();
    let link = ["drill", "run", "link-loss", "--site", "lviv", "--other", "dnipro"];
    let planned = node.run(&[&link[..], &["--dry-run"]].concat()).assert_ok();
    assert!(planned.out.contains("DROP EACH OTHER'S TRAFFIC"), "{}", planned.out);
    node.run(&[&link[..], &["--reason", "yearly", "--yes", "--no-wait"]].concat()).assert_ok();
    let report = node.run(&["drill", "show"]).assert_ok().out;
    assert!(report.contains("loss of the link between lviv and dnipro"), "{report}");
    let list = node.run(&["drill", "list"]).assert_ok().out;
    assert!(list.contains("lviv~dnipro") && list.contains("link-loss"), "{list}");
}

#[test]
fn contradictory_arguments_are_rejected_before_planning() {
    let node = three_sites();
    for (arguments, cause) in [
        ("link-loss --site lviv --other lviv", "are the same site"),
        ("site-loss --site lviv --island --test-call billing", "omit `--test-call`"),
    ] {
        let line = format!("drill run {arguments} --dry-run");
        let rejected = node.run(&line.split(' ').collect::<Vec<_>>());
        assert_eq!((rejected.error(), &*rejected.out), ("E-INVALID-ARGUMENT", ""));
        assert!(rejected.err.contains(cause), "{}", rejected.err);
    }
}
