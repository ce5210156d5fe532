//! Tests of drills against an in-process node.

use acd::command::{ClusterCommand, ConfigCommand, Put, SiteCommand, Submission};
use acd::config::{SiteConfig, SiteOptions, WholeSite};
use acd::ids::{NodeId, Seq, SiteId};
use acd::island::Island;
use clap::Parser;
use language::Language;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde_json::Value;
use test_support::label;

use super::*;
use crate::cli::tests::is_documented;
use crate::cli::{self, Cli};
use crate::testing::{ADMIN, Fault, Node, Ran, principal, wall_time};

fn city(id: &str) -> SiteId {
    SiteId::new(id).expect("a slug")
}

/// Starts three sites with one node each, and no work that a drill could affect.
fn three_cities() -> Node {
    let node = Node::start();
    {
        let mut inside = node.inside();
        for id in ["lviv", "dnipro"] {
            let config = SiteConfig::new(city(id), label(id));
            inside
                .configure(SiteCommand::Put { config, expected: None })
                .expect("the operator role suffices");
            inside
                .configure(SiteCommand::AddNode { site: city(id) })
                .expect("the admin role suffices");
        }
        inside.boards.impact.queues.clear();
        inside.boards.impact.load_then_per_mille = Some(900);
        inside.boards.impact.revision = 1;
        let active = stored::site_state::State::Active(stored::site_state::Active {});
        inside.boards.impact.state = Some(stored::SiteState { state: Some(active) });
    }
    node
}

fn run(node: &Node, more: &[&str]) -> Ran {
    let args = ["drill", "run", "site-loss", "--site", "lviv", "--reason", "twice a year", "--yes"];
    node.run(&[&args[..], more].concat())
}

/// Closes the last drill, as the leader would.
fn close(node: &Node, same: Option<bool>) {
    let mut inside = node.inside();
    let drill = inside.centre.drills().last().expect("a drill").id;
    let logs = vec![acd::drill::LogCheck { node: NodeId(2), index: 9, same }];
    let end = DrillCommand::End { drill, logs };
    inside.apply(Submission::new(principal("node-1"), end.into())).expect("a node");
}

#[test]
fn drill_is_planned_started_aborted_and_reported() {
    let node = three_cities();
    let planned = node.run(&["drill", "run", "site-loss", "--site", "lviv", "--dry-run"]).ok();
    assert!(planned.out.contains("the site's nodes STOP SERVING"), "{}", planned.out);
    assert!(node.inside().centre.drills().is_empty());

    let rule = ["--abort-if", "longest-wait=60s", "--abort-if", "service-level=80%"];
    let more = ["--objective", "nobody is lost", "--no-wait", "-o", "json"];
    let begun = run(&node, &[&rule[..], &more].concat()).ok().json();
    is_documented(&begun);
    assert_eq!((&begun["outcome"]["outcome"], &begun["id"]), (&"done".into(), &1.into()));
    {
        let inside = node.inside();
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
    node.inside().fault = Fault::Unsure;
    let unsure = node.run(&[&abort[..], &["--timeout", "2s"]].concat());
    assert_eq!(unsure.error(), "E-OUTCOME-UNKNOWN");
    assert!(
        unsure.err.contains("it is not yet known whether drill 1 was aborted"),
        "{}",
        unsure.err
    );
    assert!(unsure.err.contains("`quorumcall audit list --request "), "{}", unsure.err);
    node.inside().fault = Fault::None;
    node.run(&abort).ok();
    let late = node.run(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]);
    assert_eq!(late.error(), "E-PRECONDITION");
    assert!(late.err.contains("aborted, recovering"), "{}", late.err);

    close(&node, Some(true));
    let shown = node.run(&["drill", "show", "1", "-o", "json"]).ok().json();
    is_documented(&shown);
    let drill = &shown["drill"];
    assert_eq!(drill["phase"], "over");
    assert_eq!(drill["aborted"]["why"], "enough seen");
    assert_eq!(drill["acknowledged_operations_lost"], 0);
    assert_eq!(drill["by"], "olena");
    assert_eq!(drill["times"]["full_return_ms"], Value::Null);
    assert_eq!(drill["recovery"]["seen_by_this_terminal_ms"], Value::Null);
    for args in [&["drill", "show"][..], &["drill", "show", "1", "-o", "markdown"]] {
        let text = node.run(args).ok().out;
        for part in [
            "# Drill 1: loss of lviv",
            "- Objective: nobody is lost",
            "- Run by: olena (twice a year)",
            "by olena: enough seen",
            "| site declared lost | – | – | 4s | MISSED |",
            "- Acknowledged operations lost: 0 (",
            "## Deviations",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
    let told = Language::Ukrainian.within(|| node.run(&["drill", "show", "1"]).ok().out);
    for part in ["# Навчання 1: втрата майданчика lviv", "- Стан: перервано", "| збій | "]
    {
        assert!(told.contains(part), "{part}: {told}");
    }
    let list = node.run(&["drill", "list"]).ok();
    assert!(list.out.contains("aborted"), "{}", list.out);
    is_documented(&node.run(&["drill", "list", "-o", "json"]).ok().json());
}

/// A terminal with scripted answers.
struct Person {
    answers: std::vec::IntoIter<&'static str>,
    asked: Vec<String>,
}

impl Terminal for Person {
    fn is_attended(&self) -> bool {
        true
    }

    fn ask(&mut self, _: &str, question: &str) -> std::io::Result<String> {
        self.asked.push(question.to_owned());
        Ok(self.answers.next().unwrap_or_default().to_owned())
    }

    fn say(&mut self, _: &str) {}

    fn progress(&mut self, _: usize, _: usize) {}
}

#[test]
fn drill_prompts_for_duration_and_objective() {
    let node = three_cities();
    let identity = node.identity(ADMIN, &[node.address]);
    let start = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
    let line = ["drill", "run", "site-loss", "--site", "lviv", "--no-wait"];
    let cli = Cli::try_parse_from(start.into_iter().chain(line)).expect("proper");
    let cli::Command::Drill(verb) = &cli.command else { panic!() };
    let answers = vec!["soon", "30s", "nobody is lost", "lviv", "twice a year"].into_iter();
    let mut person = Person { answers, asked: Vec::new() };
    let begun =
        verb.run(&cli.options, &mut person, &mut std::io::sink()).expect("the operation starts");
    assert_eq!(begun.failure, None);
    assert!(
        person.asked[1].starts_with("expected a duration from 10s to 1h. Duration"),
        "{:?}",
        person.asked
    );
    let inside = node.inside();
    let plan = &inside.centre.running_drill().expect("the operation continues").plan;
    assert_eq!(plan.duration, Millis::seconds(30));
    assert_eq!(plan.objective, Some(label("nobody is lost")));
}

#[test]
fn report_includes_console_observations() {
    let node = three_cities();
    run(&node, &["--no-wait"]).ok();
    let began_ms = node.inside().centre.drills()[0].started.0;
    let watched =
        Watched { drill: 1, from_ms: began_ms + 300, to_ms: began_ms + 9_000, silence_ms: 1_200 };
    let options = Options::of(node.identity(ADMIN, &[node.address]));
    let args = DrillShowArgs { drill: 0, read: ReadArgs { linearizable: false } };
    let told = |watched| show(&Options { watched, ..options.clone() }, &args).expect("a report");
    let text = told(Some(watched));
    let words =
        "(300ms to 9s after the fault): the longest time without a response from any node was 1.2s";
    assert!(text.contains(words), "{text}");
    let another = Watched { drill: 7, ..watched };
    assert!([None, Some(another)].map(told).iter().all(|text| text.contains("not monitored")));
}

#[test]
fn differing_log_is_loss_and_missing_log_is_unknown() {
    for (same, json, words) in
        [(Some(false), Value::from(1), "AT LEAST 1"), (None, Value::Null, "lost: unknown (entry")]
    {
        let node = three_cities();
        run(&node, &["--no-wait"]).ok();
        node.run(&["drill", "abort", "1", "--yes", "--reason", "x"]).ok();
        close(&node, same);
        let shown = node.run(&["drill", "show", "-o", "json"]).ok().json();
        assert_eq!(shown["drill"]["acknowledged_operations_lost"], json);
        let text = node.run(&["drill", "show"]).ok().out;
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn drill_that_risks_outage_is_not_started() {
    let node = three_cities();
    let obstacle = |spoil: &dyn Fn(&mut api::SiteImpact, &mut api::ClusterStatus)| {
        let whole = node.inside().boards.impact.clone();
        let mut cluster = api::ClusterStatus::default();
        spoil(&mut node.inside().boards.impact, &mut cluster);
        node.inside().boards.cluster = Some(cluster);
        let refused = run(&node, &["--no-wait"]);
        let inside = &mut *node.inside();
        (inside.boards.impact, inside.boards.cluster) = (whole, None);
        assert!(inside.centre.drills().is_empty());
        assert_eq!(refused.error(), "E-PRECONDITION");
        refused.err
    };
    let told = obstacle(&|impact, _| impact.quorum.as_mut().expect("told").kept = false);
    assert!(told.contains("quorum LOST without this site"), "{told}");
    let told = obstacle(&|_, cluster| {
        let lost = stored::site_state::State::Lost(stored::site_state::Lost {});
        let state = Some(stored::SiteState { state: Some(lost) });
        cluster.sites =
            vec![api::SiteStatus { id: "kyiv".into(), state, ..api::SiteStatus::default() }];
    });
    assert!(told.contains("kyiv is lost"), "{told}");
    let told = obstacle(&|_, cluster| {
        cluster.nodes =
            vec![api::NodeStatus { node: 3, leaving: true, ..api::NodeStatus::default() }];
    });
    assert!(told.contains("node 3 is being retired"), "{told}");
    let short = |impact: &mut api::SiteImpact, _: &mut api::ClusterStatus| {
        impact.queues = vec![api::site_impact::QueueImpact {
            queue: "billing".into(),
            load_then_per_mille: Some(1_182),
            ..api::site_impact::QueueImpact::default()
        }];
    };
    let told = obstacle(&short);
    assert!(told.contains("OVERLOAD") && told.contains("billing 118.2 %"), "{told}");
    // Agents who serve several queues are overloaded although no single queue is.
    let told = obstacle(&|impact, _| {
        (impact.load_now_per_mille, impact.load_then_per_mille) = (Some(1_100), Some(1_644));
    });
    assert!(told.contains("(--accept-load): load 164.4 %"), "{told}");

    short(&mut node.inside().boards.impact, &mut api::ClusterStatus::default());
    run(&node, &["--no-wait", "--accept-load"]).ok();
}

#[test]
fn island_drill_reports_activity_during_partition() {
    let node = three_cities();
    let told = api::GetIslandResponse { node: 2, site: "lviv".into(), ..Default::default() };
    node.inside().boards.island = Some(told.clone());
    let refused = run(&node, &["--island", "--no-wait"]);
    assert_eq!(refused.error(), "E-PRECONDITION");
    assert!(refused.err.contains("`island` is not set for this site"), "{}", refused.err);

    let after_ms = Some(10_000);
    node.inside().boards.island = Some(api::GetIslandResponse { after_ms, ..told });
    let refused = run(&node, &["--island", "--duration", "10s", "--no-wait"]);
    assert!(
        refused.err.contains("only after 10s, by which time the drill has ended"),
        "{}",
        refused.err
    );
    let config = SiteConfig::new(city("lviv"), label("lviv"));
    let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
    node.inside()
        .configure(Put::new(WholeSite { config, options }))
        .expect("the operator role suffices");
    let begun = run(&node, &["--island", "--no-wait", "-o", "json"]).ok().json();
    is_documented(&begun);
    assert_eq!(begun["plan"]["island"], true);

    let began = node.inside().centre.running_drill().expect("the operation continues").started;
    let (site, after, front_ends) = (city("lviv"), Seq(1), Vec::new());
    let island = Island { epoch: 7, site, began, index: 1, after, front_ends };
    let (drawn, part, last, items) = (Seq(9), 0, true, Vec::new());
    let part = ClusterCommand::Adopt { island, drawn, part, last, items };
    node.inside().must("node-1", part);
    node.run(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]).ok();
    close(&node, Some(true));
    let shown = node.run(&["drill", "show", "-o", "json"]).ok().json();
    is_documented(&shown);
    let island = &shown["drill"]["island"];
    assert_eq!((&island["parted"], &island["given_back"][0]["whole"]), (&0.into(), &true.into()));
    let text = node.run(&["drill", "show"]).ok().out;
    for part in
        ["## Island mode at lviv", "started 0s after the fault", "their agent or ingress: 0\n"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("did not serve its local callers"), "{text}");
}

#[test]
fn waiting_prints_report_and_exit_code_signals_abort() {
    let node = three_cities();
    let config = ConfigCommand::PutSkill {
        skill: acd::ids::SkillId::new("x").expect("a slug"),
        name: label("x"),
        expected: None,
    };
    std::thread::scope(|threads| {
        threads.spawn(|| {
            let begun = wall_time();
            while node.inside().centre.running_drill().is_none() {
                assert!(wall_time().since(begun) < Millis::minutes(1), "the drill never started");
                std::thread::sleep(std::time::Duration::from_millis(10));
            }
            let abort =
                DrillCommand::Abort { drill: DrillId(1), why: label("dnipro does not answer") };
            node.inside()
                .apply(Submission::new(principal("node-1"), abort.into()))
                .expect("a node");
            node.inside().configure(config.clone()).expect("time advances");
            close(&node, Some(true));
        });
        let ran = run(&node, &["-o", "json"]);
        assert_eq!(ran.error(), "E-DRILL-ABORTED");
        assert!(ran.err.contains("node-1: dnipro does not answer"), "{}", ran.err);
        let json = ran.json();
        is_documented(&json);
        assert!(json["drill"]["recovery"]["seen_by_this_terminal_ms"].is_u64(), "{json}");
    });
}

#[test]
fn only_drills_support_markdown_output() {
    let node = Node::start();
    let ran = node.run(&["cluster", "status", "-o", "markdown"]);
    assert!(ran.err.contains("support Markdown output"), "{}", ran.err);
}
