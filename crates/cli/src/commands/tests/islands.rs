//! Tests of viewing and controlling island mode.

use acd::command::{ClusterCommand, Command};
use clap::Parser;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::site_state::{Lost, State};
use test_node::{ADMIN, TestNode};

use super::assert_documented;
use super::fixtures::node;
use crate::commands::Cli;
use crate::testing::RunCli;

/// Returns the status of node 1 in Kyiv after a minute without quorum.
fn partitioned_status() -> api::GetIslandResponse {
    api::GetIslandResponse {
        node: 1,
        site: "kyiv".into(),
        heard_ms: Some(60_000),
        after_ms: Some(10_000),
        ..api::GetIslandResponse::default()
    }
}

fn serving_island() -> api::IslandStatus {
    let island = stored::Island {
        epoch: 0xfeed,
        site: "kyiv".into(),
        began_ms: 1_000,
        ..Default::default()
    };
    api::IslandStatus {
        island: Some(island),
        state: api::island_status::State::Serves.into(),
        contacts: 12,
        agents: 5,
        to_give_back: 31,
        ended_by: None,
    }
}

fn lose_kyiv(node: &TestNode) {
    let state = stored::SiteState { state: Some(State::Lost(Lost {})) };
    let mut inside = node.state();
    let cluster = inside.canned.cluster.as_mut().expect("the value was set earlier");
    cluster.sites[0].state = Some(state);
    cluster.alarms.push(stored::Alarm {
        id: "island:kyiv".into(),
        text: acd::alarm::may_be_island("kyiv"),
        ..stored::Alarm::default()
    });
}

#[test]
fn island_is_visible_from_both_sides() {
    let node = node();
    lose_kyiv(&node);
    let status = ["cluster", "status"];
    let output = node.run(&status).assert_ok().out;
    assert!(output.contains("kyiv may be in island mode"), "{output}");

    node.state().canned.island =
        Some(api::GetIslandResponse { island: Some(serving_island()), ..partitioned_status() });
    let expected =
        "kyiv in ISLAND MODE since 1970-01-01 00:00:01Z: 12 calls, 5 agents; 31 left to merge";
    for args in [&status[..], &["site", "show", "kyiv"]] {
        let output = node.run(args).assert_ok().out;
        assert!(output.contains(expected) && !output.contains("may be in island mode"), "{output}");
        assert_documented(&node.run(&[args, &["-o", "json"]].concat()).assert_ok().json());
    }
    let json = node.run(&["cluster", "status", "-o", "json"]).assert_ok().json();
    assert_eq!(json["islands"][0]["epoch"], "000000000000feed");
    assert_eq!(json["islands"][0]["to_give_back"], 31);
}

#[test]
fn live_commands_go_to_island_only_without_quorum() {
    let node = node();
    let epoch = |line: &[&str], last_seen_ms| {
        node.state().canned.island = Some(api::GetIslandResponse {
            heard_ms: last_seen_ms,
            island: Some(serving_island()),
            ..partitioned_status()
        });
        let identity = node.identity(ADMIN, &[node.address]);
        let program = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
        let cli = Cli::try_parse_from(program.iter().chain(line)).expect("a command");
        Some(crate::runner::dispatch::island_options(&cli)?.island?.epoch)
    };
    for line in [&["alarm", "list"][..], &["contact", "list"], &["agent", "ready", "anna"]] {
        assert_eq!(epoch(line, Some(60_000)), Some(0xfeed), "{line:?}");
        assert_eq!(epoch(line, None), Some(0xfeed), "{line:?}");
        assert_eq!(epoch(line, Some(200)), None, "{line:?}");
    }
    assert_eq!(epoch(&["cluster", "status"], Some(60_000)), None);
}

#[test]
fn island_responses_are_marked() {
    let node = node();
    node.state().freshness.island = true;
    let run_result = node.run(&["alarm", "list"]);
    assert!(
        run_result.out.contains("ISLAND MODE: ") && run_result.out.contains("only that site"),
        "{}",
        run_result.out
    );
    assert_eq!(run_result.error(), "E-NOTHING-DECIDED");
    let json = node.run(&["queue", "list", "-o", "json"]).assert_ok().json();
    assert_eq!(json["freshness"]["island"], true);
}

#[test]
fn island_is_shown_until_fully_merged() {
    let node = node();
    let mut island = serving_island();
    island.set_state(api::island_status::State::Ended);
    let (last_seen_ms, island) = (Some(200), Some(island));
    let output = api::GetIslandResponse {
        heard_ms: last_seen_ms,
        in_service: true,
        island,
        ..partitioned_status()
    };
    node.state().canned.island = Some(output);
    let output = node.run(&["cluster", "status"]).assert_ok().out;
    assert!(output.contains("kyiv has left island mode: 31 left to merge"), "{output}");
}

#[test]
fn operator_starts_and_ends_island() {
    let node = node();
    let begin = ["node", "island", "begin"];
    assert_eq!(node.run(&begin).error(), "E-UNAVAILABLE", "a node of an earlier release");
    node.state().canned.island =
        Some(api::GetIslandResponse { heard_ms: Some(200), ..partitioned_status() });
    let refused = node.run(&begin);
    assert_eq!(refused.error(), "E-PRECONDITION");
    assert!(refused.err.contains("the cluster is serving its site"), "{}", refused.err);

    node.state().canned.island = Some(partitioned_status());
    let planned = node.run(&[&begin[..], &["--dry-run"]].concat()).assert_ok().out;
    assert!(planned.contains("has had no quorum for 1m"), "{planned}");
    assert_eq!(node.run(&[&begin[..], &["--yes"]].concat()).error(), "E-NEEDS-REASON");
    let sure = ["--yes", "--reason", "the gateway is down", "-o", "json"];
    let started = node.run(&[&begin[..], &sure].concat()).assert_ok().json();
    assert_documented(&started);
    assert_eq!(started["outcome"]["outcome"], "done");
    assert_eq!(started["island"]["state"], "serves");
    let again = node.run(&[&begin[..], &sure].concat()).assert_ok().json();
    assert_eq!(again["outcome"]["outcome"], "unchanged");

    let end = ["node", "island", "end", "1", "--yes", "--reason", "it was a mistake"];
    let ended = node.run(&end).assert_ok().out;
    assert!(ended.contains("THE SITE'S CALLERS ARE NOT SERVED"), "{ended}");
    assert!(ended.contains("kyiv has left island mode"), "{ended}");
    let sent = node.sent_commands();
    assert!(
        matches!(
            &sent[..],
            [
                Command::Cluster(ClusterCommand::Isolated { .. }),
                Command::Cluster(ClusterCommand::EndIsland { .. })
            ]
        ),
        "{sent:?}"
    );
}

#[test]
fn operator_forbids_island_before_it_starts() {
    let node = node();
    let forbid = ["node", "island", "forbid", "--yes", "--reason", "the phones are dead, too"];
    node.state().canned.island =
        Some(api::GetIslandResponse { heard_ms: Some(200), ..partitioned_status() });
    assert_eq!(node.run(&forbid).error(), "E-PRECONDITION", "the cluster serves the site");
    node.state().canned.island = Some(partitioned_status());
    let output = node.run(&forbid).assert_ok().out;
    assert!(output.contains("THE SITE'S CALLERS ARE NOT SERVED"), "{output}");
    let sent = node.sent_commands();
    let [Command::Cluster(first), Command::Cluster(last)] = &sent[..] else { panic!("{sent:?}") };
    assert!(matches!(first, ClusterCommand::Isolated { .. }), "{first:?}");
    assert!(matches!(last, ClusterCommand::EndIsland { .. }), "{last:?}");
}
