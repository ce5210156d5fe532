use acd::command::{ClusterCommand, Command, SiteCommand};
use acd::config::SiteConfig;
use acd::ids::SiteId;
use acd::text::Label;
use proto::api::v1 as api;
use test_node::{Fault, TestNode};

use crate::testing::RunCli;

const FINALIZE: [&str; 2] = ["cluster", "finalize-upgrade"];
const YES: [&str; 3] = ["--yes", "--reason", "all is new"];

/// Starts a test node that reports three members with the given supported feature levels, where
/// `None` means unreachable. The first member is the responding node.
fn node(supported: [Option<u32>; 3]) -> TestNode {
    let node = TestNode::start();
    let mut inside = node.state();
    let now = inside.centre.version();
    let member = |(number, (site, supported)): (u64, (&str, Option<u32>))| api::NodeStatus {
        node: number,
        site: site.into(),
        voter: true,
        member: true,
        applied: Some(90),
        heard_ms: Some(if supported.is_some() { 100 } else { 9_000 }),
        rules_known: Some(supported.unwrap_or(now + 1)),
        program: "9.9.9".into(),
        ..api::NodeStatus::default()
    };
    let sites = ["kyiv", "lviv", "dnipro"];
    inside.canned.cluster = Some(api::ClusterStatus {
        version: now,
        nodes: (1..).zip(sites.into_iter().zip(supported)).map(member).collect(),
        ..api::ClusterStatus::default()
    });
    drop(inside);
    node
}

fn current_level() -> u32 {
    TestNode::start().state().centre.version()
}

fn raised_levels(node: &TestNode) -> Vec<u32> {
    let to = |(command, reason): &(Command, Option<Label>)| match command {
        Command::Cluster(ClusterCommand::RaiseVersion { to }) => {
            assert_eq!(reason.as_ref().map(Label::as_str), Some("all is new"));
            *to
        }
        other => panic!("{other:?}"),
    };
    node.state().commands.iter().map(to).collect()
}

#[test]
fn level_is_raised_when_all_nodes_support_it() {
    let (now, next) = (current_level(), current_level() + 1);
    let node = node([Some(next); 3]);
    let status = node.run(&["cluster", "status"]).assert_ok();
    let ready = format!(
        "{now}; level {next} is ready: activate it with `quorumcall cluster finalize-upgrade`"
    );
    assert!(status.out.contains(&ready), "{}", status.out);
    let plan = node.run(&[&FINALIZE[..], &["--dry-run"]].concat()).assert_ok();
    assert!(plan.out.contains(&format!("feature level: {now} → {next}. This cannot be undone")));
    assert_eq!(raised_levels(&node), [0; 0], "a plan changes nothing");
    let refused = node.run(&FINALIZE);
    assert_eq!(refused.error(), "E-NEEDS-YES");
    assert_eq!(node.run(&[&FINALIZE[..], &["--yes"]].concat()).error(), "E-NEEDS-REASON");
    let done = node.run(&[&FINALIZE[..], &YES].concat()).assert_ok();
    assert!(done.out.starts_with("NODE  SITE"), "the plan is printed: {}", done.out);
    assert!(
        done.out.ends_with(&format!("\n\nfeature level: {now} → {next}: done\n")),
        "{}",
        done.out
    );
    assert_eq!(raised_levels(&node), [next]);
}

#[test]
fn upgrade_names_old_and_unreachable_nodes() {
    let (now, next) = (current_level(), current_level() + 1);
    let node = node([Some(next), Some(now), None]);
    let expected = format!(
        "feature level {next} is blocked by node 2 (lviv), which supports level {now}; node 3 \
         (dnipro), which is unreachable"
    );
    let run_result = node.run(&[&FINALIZE[..], &YES].concat());
    assert_eq!(run_result.error(), "E-PRECONDITION");
    assert!(run_result.err.contains(&expected), "{}", run_result.err);
    assert_eq!(raised_levels(&node), [0; 0]);
    let json = node.run(&["cluster", "status", "-o", "json"]).assert_ok().json();
    assert_eq!((&json["rules"], &json["upgrade"]["state"]), (&now.into(), &"waits".into()));
    assert_eq!(json["upgrade"]["next"], next);
    let held = json["upgrade"]["waits_for"].as_array().expect("a list");
    assert_eq!(
        (held.len(), &held[0]["node"], &held[0]["rules_known"]),
        (2, &2.into(), &now.into())
    );
    assert_eq!(
        (&json["nodes"][0]["rules_known"], &json["nodes"][0]["program"]),
        (&next.into(), &"9.9.9".into())
    );
}

#[test]
fn upgrade_does_nothing_at_highest_level() {
    let node = node([Some(current_level()); 3]);
    let run_result = node.run(&[&FINALIZE[..], &YES].concat()).assert_ok();
    assert!(run_result.out.contains("no node supports a higher one"), "{}", run_result.out);
    assert_eq!(raised_levels(&node), [0; 0]);
    let json = node.run(&[&FINALIZE[..], &YES, &["-o", "json"]].concat()).assert_ok().json();
    assert_eq!(
        (&json["plan"]["next"], &json["outcome"]["outcome"]),
        (&serde_json::Value::Null, &"unchanged".into())
    );
    let reference = &crate::commands::tests::REFERENCE;
    for part in ["plan", "outcome"] {
        for field in json[part].as_object().expect("an object").keys() {
            assert!(reference.contains(&format!("`{field}`")), "`{field}` is not documented");
        }
    }
}

#[test]
fn older_node_cannot_report_upgrade_progress() {
    let node = node([Some(current_level()); 3]);
    let forget = |row: &mut api::NodeStatus| {
        (row.rules_known, row.program) = (None, String::new());
    };
    node.state().canned.cluster.as_mut().expect("there").nodes.iter_mut().for_each(forget);
    let run_result = node.run(&[&FINALIZE[..], &YES].concat());
    assert_eq!(run_result.error(), "E-PRECONDITION");
    assert!(run_result.err.contains("--endpoint"), "{}", run_result.err);
    let status = node.run(&["cluster", "status"]).assert_ok();
    assert!(status.out.contains("does not report supported feature levels"), "{}", status.out);
}

#[test]
fn rejection_and_unknown_outcome_are_reported() {
    let next = current_level() + 1;
    let node = node([Some(next); 3]);
    node.state().upgrade_rejection = Some("node 2 (lviv) supports feature level 1".into());
    let run_result = node.run(&[&FINALIZE[..], &YES].concat());
    assert_eq!(run_result.error(), "E-REFUSED");
    assert!(
        run_result.err.contains("upgrade-waits: node 2 (lviv) supports feature level 1"),
        "{}",
        run_result.err
    );
    node.state().upgrade_rejection = None;
    node.state().fault = Fault::UnknownOutcome;
    let run_result = node.run(&[&FINALIZE[..], &YES, &["--timeout", "1s"]].concat());
    assert_eq!(run_result.error(), "E-OUTCOME-UNKNOWN");
}

#[test]
fn retirement_can_be_cancelled() {
    let node = node([Some(current_level()); 3]);
    let set = |leaving| {
        let mut inside = node.state();
        let revision = inside.centre.members_revision().0;
        let cluster = inside.canned.cluster.as_mut().expect("there");
        for row in &mut cluster.nodes {
            row.role = proto::stored::v1::NodeRole::Voter.into();
        }
        cluster.nodes[1].leaving = leaving;
        cluster.members_revision = revision;
    };
    {
        let mut inside = node.state();
        let lviv = SiteId::new("lviv").expect("a slug");
        let config = SiteConfig::new(lviv.clone(), Label::new("Lviv").expect("a label"));
        inside.configure(SiteCommand::Put { config, expected: None }).expect("a site");
        inside.configure(SiteCommand::AddNode { site: lviv }).expect("a node");
        let retire =
            SiteCommand::RetireNode { node: acd::ids::NodeId(2), fewer: true, expected: None };
        inside.configure(retire).expect("retired");
    }
    set(true);
    let plan = node.run(&["node", "keep", "2", "--dry-run"]).assert_ok();
    assert!(plan.out.contains("none → voter"), "{}", plan.out);
    assert!(plan.out.contains("1 → 1, 2, 3"), "{}", plan.out);
    let keep_args = [&["node", "keep", "2"][..], &YES].concat();
    assert!(node.run(&keep_args).assert_ok().out.contains("\n\nnode 2: done"));
    assert!(!node.state().centre.node(acd::ids::NodeId(2)).expect("there").leaving);
    set(false);
    assert_eq!(node.run(&keep_args).assert_ok().out, "node 2: unchanged\n");
    assert_eq!(node.state().commands.len(), 1);
}

#[test]
fn plan_lists_the_defaults_that_change() {
    let node = node([Some(7); 3]);
    node.state().canned.cluster.as_mut().expect("a canned status").version = 6;
    let plan = node.run(&[&FINALIZE[..], &["--dry-run"]].concat()).assert_ok();
    let changes = "These defaults change:\n- Calls to premium-rate and impossible numbers";
    assert!(plan.out.contains(changes), "{}", plan.out);
}
