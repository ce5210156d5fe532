//! Tests of node selection, membership, clock skew and authentication.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use acd::command::{Command, SiteCommand};
use acd::ids::{NodeId, SiteId};
use acd::text::Address;
use proto::api::v1 as api;
use serde_json::Value;
use test_node::{ADMIN, Fault, TestNode};

use super::fixtures::{cluster, node};
use super::{assert_documented, run_unattended};
use crate::testing::{RunCli, run_as};

#[test]
fn client_fails_over_from_dead_or_hung_node() {
    let first = node();
    let second = first.start_peer();
    second.state().canned.cluster = Some(cluster());
    let identity = first.identity(ADMIN, &[first.address, second.address]);
    let status = ["cluster", "status", "--timeout", "4m", "-o", "json"];
    let answered = || run_as(&identity, &status).assert_ok().json()["freshness"]["node"].clone();
    assert_eq!(answered(), 1);
    let started = Instant::now();
    for fault in [Fault::Hangs, Fault::Unavailable] {
        first.state().fault = fault;
        assert_eq!(answered(), 2, "{fault:?}");
    }
    // Failover takes about half a second. Without it, the hung node's share of the timeout would be
    // two minutes.
    assert!(started.elapsed() < Duration::from_secs(60), "{:?}", started.elapsed());
    let identity = second.identity(ADMIN, &[first.address, second.address]);
    let endpoint = first.kill().to_string();
    let status = ["cluster", "status", "-o", "json"];
    assert_eq!(
        run_as(&identity, &status).assert_ok().json()["freshness"]["node"],
        2,
        "the node is down"
    );
    let status = ["cluster", "status", "--timeout", "1s", "--endpoint", &endpoint];
    let run_result = run_as(&second.identity(ADMIN, &[]), &status);
    assert_eq!(run_result.error(), "E-UNAVAILABLE");
    assert!(
        run_result.err.contains(&endpoint) && run_result.err.contains("refused"),
        "{}",
        run_result.err
    );
}

#[test]
fn halted_or_partitioned_node_is_last_resort() {
    let first = node();
    let second = first.start_peer();
    second.state().canned.cluster = Some(cluster());
    let identity = first.identity(ADMIN, &[first.address, second.address]);
    let status = ["cluster", "status"];
    first.state().freshness.halted = Some("its state\u{7} differs".into());
    let run_result = run_as(&identity, &status).assert_ok();
    assert!(
        run_result.out.contains("leader node 2 (kyiv)") && !run_result.out.contains("HALTED"),
        "{}",
        run_result.out
    );

    let stale = api::Freshness {
        leader: None,
        age_ms: Some(45_000),
        part: api::Part::Follower.into(),
        ..second.state().freshness.clone()
    };
    second.state().freshness = stale;
    let run_result = run_as(&identity, &status);
    assert_eq!(run_result.error(), "E-NOTHING-DECIDED");
    assert!(run_result.out.contains("NO LEADER is known to node 2"), "{}", run_result.out);
    assert!(run_result.out.contains("as of 45s ago, lag 0, follower node 2"), "{}", run_result.out);
    assert!(run_result.out.contains("leader         NONE"), "{}", run_result.out);

    second.state().fault = Fault::Unavailable;
    let run_result = run_as(&identity, &status);
    assert_eq!(run_result.error(), "E-NOTHING-DECIDED");
    assert!(
        run_result.out.contains("HALTED: node 1 (kyiv) has stopped (its state\u{fffd} differs)"),
        "{}",
        run_result.out
    );
    assert!(
        run_result.out.contains("halted"),
        "the node's row shows the state too: {}",
        run_result.out
    );
    let json = run_as(&identity, &["node", "list", "-o", "json"]).assert_ok().json();
    assert_eq!(json["nodes"][0]["state"], "halted");
}

#[test]
fn status_reports_missing_quorum() {
    let node = node();
    let json = node.run(&["cluster", "status", "-o", "json"]).assert_ok().json();
    assert_eq!(json["decides"], true);
    if let Some(cluster) = &mut node.state().canned.cluster {
        cluster.nodes[1].heard_ms = Some(8_000);
    }
    // Whether the remaining node was follower or leader, it still remembers a leader.
    for leader in [1, 2] {
        let freshness = node.state().freshness.clone();
        node.state().freshness =
            api::Freshness { leader: Some(leader), age_ms: Some(8_000), ..freshness };
        let reported = node.run(&["cluster", "status"]);
        assert_eq!(reported.error(), "E-NOTHING-DECIDED");
        let losses = "resilience     NO QUORUM: 1 of 2 voters reachable, 2 required\n";
        assert!(reported.out.contains(losses), "{}", reported.out);
        assert!(reported.out.contains("leader         NONE, term 7"), "{}", reported.out);
        assert!(!reported.out.contains("leading"), "{}", reported.out);
        let json = node.run(&["cluster", "status", "-o", "json"]).json();
        assert_eq!((&json["decides"], &json["leader"]), (&false.into(), &Value::Null));
        assert_eq!(json["freshness"]["leader"], Value::Null);
        assert_documented(&json);
        assert!(!reported.out.contains("leader node"), "{}", reported.out);
        let sites = node.run(&["site", "list", "-o", "json"]).assert_ok().json();
        let silent = |at: usize| sites["sites"][at]["silent"].clone();
        assert_eq!(
            (silent(0), silent(1)),
            (false.into(), true.into()),
            "the flags match the nodes' reachability"
        );
        if let Some(cluster) = &mut node.state().canned.cluster {
            cluster.alarms.clear();
        }
        let alarms = node.run(&["alarm", "list"]);
        assert_eq!(alarms.error(), "E-NOTHING-DECIDED");
        assert!(alarms.out.starts_with("alarm status is unknown\n"), "{}", alarms.out);
    }
}

/// Returns three healthy voters in three active sites, modified by `change`.
fn three_sites(change: impl FnOnce(&mut api::ClusterStatus)) -> api::ClusterStatus {
    let mut cluster = cluster();
    let (node, site) = (cluster.nodes[1].clone(), cluster.sites[0].clone());
    (cluster.nodes, cluster.sites) = (Vec::new(), Vec::new());
    for (number, id) in (1..).zip(["kyiv", "lviv", "dnipro"]) {
        let (applied, last_seen_ms, leads) = (Some(100), Some(0), number == 1);
        let row = api::NodeStatus {
            node: number,
            applied,
            heard_ms: last_seen_ms,
            leads,
            ..node.clone()
        };
        let address = format!("{id}.example:7400");
        cluster.nodes.push(api::NodeStatus { site: id.into(), address, ..row });
        cluster.sites.push(api::SiteStatus { id: id.into(), drain: None, ..site.clone() });
    }
    change(&mut cluster);
    cluster
}

#[test]
fn wait_lasts_until_votes_settle_and_sites_return() {
    use proto::stored::v1::SiteState;
    use proto::stored::v1::site_state::{Returning, State};

    let returning = |until_ms| {
        let state = Some(State::Returning(Returning { until_ms }));
        three_sites(|cluster| cluster.sites[2].state = Some(SiteState { state }))
    };
    let node = node();
    let set = |cluster| node.state().canned.cluster = Some(cluster);
    for (cluster, reason) in [
        (
            three_sites(|cluster| cluster.nodes[1..].iter_mut().for_each(|row| row.voter = false)),
            "node 2 has not been promoted to voter yet",
        ),
        (
            three_sites(|cluster| cluster.nodes[1].leaving = true),
            "node 2 has not transferred its vote yet",
        ),
        (returning(Some(u64::MAX)), "dnipro is not back in service yet: returning"),
        (
            returning(None),
            "dnipro stays out of service until you run `quorumcall site return dnipro`",
        ),
    ] {
        set(cluster);
        let (_, messages) = run_unattended(&node, "node wait 3", || set(three_sites(|_| {})));
        assert_eq!(messages, [reason]);
    }
}

#[test]
fn wait_ends_at_an_explicit_timeout() {
    let node = node();
    node.state().canned.cluster = Some(three_sites(|cluster| cluster.nodes[2].applied = Some(1)));
    for line in [["node", "wait", "--timeout", "2s"], ["--timeout", "2s", "node", "wait"]] {
        let run_result = node.run(&line);
        assert_eq!(run_result.error(), "E-PRECONDITION");
        assert!(run_result.err.contains("timed out: it is not yet safe"), "{}", run_result.err);
    }
}

#[test]
fn lost_retired_node_is_explained_and_not_awaited() {
    let node = node();
    node.state().canned.cluster = Some(three_sites(|cluster| {
        let (voter, leaving, last_seen_ms) = (false, true, Some(60_000));
        let old = api::NodeStatus {
            node: 4,
            voter,
            leaving,
            heard_ms: last_seen_ms,
            ..cluster.nodes[2].clone()
        };
        cluster.nodes.push(old);
    }));
    for line in [&["node", "wait", "--timeout", "1m"][..], &["node", "show", "4"]] {
        let out = node.run(line).assert_ok().out;
        assert!(out.contains("node 4 is retired and unreachable"), "{out}");
    }
}

#[test]
fn replacement_token_inherits_site_and_role() {
    let node = node();
    node.state().canned.cluster = Some(three_sites(|_| {}));
    let run = |more: &[&str]| node.run(&[&["cluster", "join-token", "--replaces"], more].concat());
    let plan = run(&["3", "--dry-run", "-o", "json"]).assert_ok().json();
    assert_eq!((&plan["site"], &plan["replaces"]), (&"dnipro".into(), &3.into()));
    assert_eq!(plan["addresses"], serde_json::json!(["kyiv.example:7400", "lviv.example:7400"]));
    assert_eq!(run(&["9"]).error(), "E-NOT-FOUND");
    assert_eq!(run(&["3", "--site", "lviv"]).error(), "E-INVALID-ARGUMENT");
    assert_eq!(run(&["3", "--role", "learner"]).error(), "E-INVALID-ARGUMENT");
    // The cluster behind this node has no members, and rejects the command.
    run(&["3", "--site", "dnipro", "--role", "voter"]);
    let sent = node.sent_commands().pop();
    let Some(Command::Site(SiteCommand::IssueReplacementToken { node, .. })) = sent else {
        panic!("{sent:?}")
    };
    assert_eq!(node, NodeId(3));
}

#[test]
fn non_voter_is_removed_without_fewer_flag() {
    let node = node();
    let fewer = |votes: bool| {
        if let Some(cluster) = &mut node.state().canned.cluster {
            cluster.nodes[1].voter = votes;
        }
        // The cluster behind this node has no members, and rejects the command.
        node.run(&["node", "remove", "2", "--reason", "it never came", "--yes"]);
        match node.sent_commands().last() {
            Some(Command::Site(SiteCommand::RetireNode { fewer, .. })) => *fewer,
            other => panic!("{other:?}"),
        }
    };
    assert_eq!([true, false].map(fewer), [false, true]);
}

#[test]
fn wait_reports_progress_until_node_catches_up() {
    let node = node();
    let report = |applied: [u64; 2]| {
        let mut inside = node.state();
        let rows = &mut inside.canned.cluster.as_mut().expect("there").nodes;
        for (row, applied) in rows.iter_mut().zip(applied) {
            (row.applied, row.heard_ms) = (Some(applied), Some(0));
        }
    };
    report([100, 90]);
    let (shown, messages) = run_unattended(&node, "node wait 2", || report([100, 100]));
    let warning = "with fewer than three voters, restarting a voter interrupts service";
    assert_eq!(messages, ["node 2 has applied 90 of 100 log entries", warning]);
    assert!(shown.contains("lviv.example:7400") && !shown.contains("kyiv.example"), "{shown}");
    let all = node.run(&["node", "wait"]).assert_ok().out;
    assert!(all.contains("lviv.example:7400") && all.contains("kyiv.example:7400"), "{all}");
    assert_documented(&node.run(&["node", "wait", "2", "-o", "json"]).assert_ok().json());
    assert_eq!(node.run(&["node", "wait", "9"]).error(), "E-NOT-FOUND");
}

#[test]
fn node_moves_only_to_unused_address() {
    let node = node();
    let site = SiteId::new("kyiv").expect("a slug");
    node.state().configure(SiteCommand::AddNode { site }).expect("a node");
    let move_to = |address: &str, more: &[&str]| {
        node.run(&[&["node", "address", "2", address][..], more].concat())
    };
    let consent = ["--reason", "new network", "--yes"];
    assert_eq!(move_to("kyiv.example:7400", &consent).error(), "E-PRECONDITION");
    assert_documented(&move_to("lviv-2:7400", &["--dry-run", "-o", "json"]).assert_ok().json());
    assert_eq!(node.sent_commands(), []);
    let reported = move_to("lviv-2:7400", &consent).assert_ok().out;
    assert!(reported.contains("lviv.example:7400 → lviv-2:7400"), "{reported}");
    let next =
        "node 2: done, revision 3; now set `address = \"lviv-2:7400\"` in the node's node.toml";
    assert!(reported.contains(next), "{reported}");
    let inside = node.state();
    let moved_to = inside.centre.node(NodeId(2)).expect("a member").moved_to.as_ref();
    assert_eq!(moved_to.map(Address::as_str), Some("lviv-2:7400"));
}

#[test]
fn join_token_for_loopback_cluster_includes_advice() {
    let node = node();
    let advises = |id: &str| {
        let (_, messages) = run_unattended(&node, "cluster join-token --site lviv", || {});
        let advice = format!("first run `quorumcall node address {id} HOST:PORT`");
        messages.iter().any(|line| line.contains(&advice))
    };
    assert!(!advises("1"));
    for row in &mut node.state().canned.cluster.as_mut().expect("there").nodes {
        row.address = node.address.to_string();
    }
    assert!(advises("1"));
    // After a restore, node 1 is no longer a member.
    node.state().canned.cluster.as_mut().expect("there").nodes[0].member = false;
    assert!(advises("2"));
}

#[test]
fn record_backfill_progress_is_shown() {
    const LATEST_MS: u64 = 1_801_476_000_000;
    let node = node();
    let tables = [&["node", "list"][..], &["node", "show", "2"], &["cluster", "status"]];
    for (from_ms, reported) in [
        (None, None),
        (Some(0), Some("from before 2027-02-01 10:00:00Z\n")),
        (Some(LATEST_MS - 3_600_000), Some("from 2027-02-01 09:00:00Z to 2027-02-01 10:00:00Z\n")),
    ] {
        if let Some(cluster) = &mut node.state().canned.cluster {
            cluster.nodes[1].records_missing_from_ms = from_ms;
            cluster.nodes[1].records_missing_to_ms = from_ms.map(|_| LATEST_MS);
        }
        for table in tables {
            let printed = node.run(table).assert_ok().out;
            let line = printed.split_once("\nnode 2 (lviv) is still fetching records ");
            assert_eq!(line.is_some(), reported.is_some(), "{printed}");
            let is_expected =
                line.zip(reported).is_none_or(|((_, rest), reported)| rest.starts_with(reported));
            assert!(is_expected, "{printed}");
        }
    }
}

#[test]
fn commands_tolerate_skewed_operator_clock() {
    const MINUTE: i64 = 60_000;
    // A slow clock, a fast clock, and a cluster running on replay time.
    for ahead_ms in [11 * MINUTE, -11 * MINUTE, -500 * 24 * 60 * MINUTE] {
        let node = TestNode::start_ahead(ahead_ms);
        let file = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n\n[[queue]]\nid = \"billing\"\nname = \"B\"\n";
        let path = node.write_file("centre.toml", file);
        let path = path.to_str().expect("UTF-8");
        node.run(&["apply", "-f", path, "--yes"]).assert_ok();
        node.refresh_dashboard();
        let close = ["queue", "close", "billing", "--for", "10m", "--yes", "--reason", "now"];
        node.run(&close).assert_ok();
        let left = {
            let inside = node.state();
            let queue = acd::ids::QueueId::new("billing").expect("a slug");
            let closure = inside.centre.queue(&queue).expect("there").closure.expect("closed");
            closure.until.since(inside.now()).0
        };
        assert!((9 * 60_000..=600_000).contains(&left), "{left} ms");
    }
}

#[test]
fn certificate_is_dated_by_cluster_clock() {
    const DAY: i64 = 86_400_000;
    for ahead_ms in [11 * 60_000, -500 * DAY] {
        let node = TestNode::start_ahead(ahead_ms);
        let out = node.write_file("petro", "");
        let out = out.to_str().expect("UTF-8");
        let issue = ["identity", "issue", "petro", "--days", "2", "--out", out, "--replace"];
        let issued = node.run(&[&issue[..], &["-o", "json"]].concat()).assert_ok().json();
        let ends = issued["expires_ms"].as_i64().expect("a time");
        let left = ends - node.state().now().0.cast_signed();
        assert!((2 * DAY - 600_000..=2 * DAY).contains(&left), "{left} ms");
    }
}

#[test]
fn replay_cluster_dates_certificate_locally_and_reports_skew() {
    let node = TestNode::start_ahead(11 * 60_000);
    let replay = api::ClusterStatus { replay: true, ..api::ClusterStatus::default() };
    node.state().canned.cluster = Some(replay);
    let out = node.write_file("petro", "");
    let out = out.to_str().expect("UTF-8");
    let issue = ["identity", "issue", "petro", "--out", out, "--replace"];
    let refused = node.run(&issue);
    assert_eq!(refused.error(), "E-REFUSED");
    let (_, clock) = refused.err.split_once("this machine's clock is ").expect("named");
    let (seconds, rest) = clock.split_once(" s ").expect("the clock offset is shown");
    assert!(rest.starts_with("behind the cluster's"), "{}", refused.err);
    // Allow for the response time.
    assert!((540..=660).contains(&seconds.parse::<u64>().expect("a number")), "{seconds}");
}

#[test]
fn response_without_freshness_is_an_error() {
    let node = node();
    let run_result = node.run(&["agent", "show", "agent-0"]).assert_ok();
    assert!(run_result.out.contains("as of"), "{}", run_result.out);
    assert!(
        crate::output::Freshness::of(None)
            .is_err_and(|failure| { failure.code == crate::failure::ErrorCode::NodeFailed })
    );
}

#[test]
fn unusable_identity_sends_no_request() {
    use std::os::unix::fs::PermissionsExt;
    let node = node();
    let missing = PathBuf::from("/nowhere/operator.identity");
    assert_eq!(run_as(&missing, &["queue", "list"]).error(), "E-IDENTITY-MISSING");
    let exposed = node.identity(ADMIN, &[node.address]);
    let mode = std::fs::Permissions::from_mode(0o644);
    std::fs::set_permissions(&exposed, mode).expect("mine");
    assert_eq!(run_as(&exposed, &["queue", "list"]).error(), "E-IDENTITY-EXPOSED");
    let malformed = node.write_file("other.identity", "nothing");
    let mode = std::fs::Permissions::from_mode(0o600);
    std::fs::set_permissions(&malformed, mode).expect("mine");
    assert_eq!(run_as(&malformed, &["queue", "list"]).error(), "E-IDENTITY-MALFORMED");
    let alone = node.identity(ADMIN, &[]);
    assert_eq!(run_as(&alone, &["queue", "list"]).error(), "E-NO-ENDPOINT");
    let endpoint = node.address.to_string();
    run_as(&alone, &["queue", "list", "--endpoint", &endpoint]).assert_ok();
}

#[test]
fn identity_of_another_cluster_is_rejected() {
    let (ours, theirs) = (node(), node());
    let identity = ours.identity(ADMIN, &[theirs.address]);
    let run_result = run_as(&identity, &["queue", "list", "--timeout", "5s"]);
    assert_eq!(run_result.error(), "E-UNAVAILABLE");
    assert!(run_result.err.contains("certificate"), "{}", run_result.err);
}
