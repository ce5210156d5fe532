//! Bootstraps three sites as the guide describes, with real processes and one command per site. One
//! node is killed and replaced by a witness; then the leader's site is lost.

use std::time::{Duration, Instant};

use test_support::ClusterPermit;

use crate::pane::Pane;
use crate::world::{TEST_TIMEOUT, World, json, reserve_address, text, voters, with_long_timeout};

/// Returns the captured standard output of the node whose data directory is `dir_name`.
fn node_stdout(world: &World, dir_name: &str) -> String {
    std::fs::read_to_string(world.data_path(&format!("{dir_name}.out"))).unwrap_or_default()
}

#[test]
fn bootstrapped_cluster_survives_node_replacement_and_site_loss() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("from-nothing");
    identity_is_issued_rotated_and_revoked(&world);
    let single_site = json(&world.must_run(&["cluster", "status", "-o", "json"]));
    assert_eq!(single_site["survival"]["automatic"], false);

    let used = world.join("lviv", "lviv");
    let two = world.wait_for_status("the second one is a learner", |status| {
        status["nodes"].as_array().is_some_and(|nodes| nodes.len() == 2)
            && status["nodes"][1]["state"] == "following"
    });
    assert_eq!(two["nodes"][1]["role"], "learner", "two voters tolerate no more failures than one");
    assert_eq!(two["survival"]["automatic"], false);
    let why = two["survival"]["why"].as_str().expect("words");
    assert!(why.contains("all voters are at kyiv") && why.contains("a witness"), "{why}");
    // The token holds a loopback address, which refers to whichever machine uses it.
    let hint = "that address is local to this machine; if the cluster runs on another machine, run";
    assert!(node_stdout(&world, "lviv").contains(hint), "{}", node_stdout(&world, "lviv"));
    world.join("dnipro", "dnipro");
    let three = world.wait_for_status("three vote", |status| voters(status) == [1, 2, 3]);
    assert_eq!(three["survival"]["automatic"], true);
    for field in ["id", "site", "role", "state", "applied", "lag"] {
        assert!(three["nodes"][2].get(field).is_some(), "{field}");
    }
    for field in ["id", "state", "agents", "leader_priority"] {
        assert!(three["sites"][2].get(field).is_some(), "{field}");
    }
    let start = Instant::now();
    while !node_stdout(&world, "dnipro").contains("voter, one of 3: join complete") {
        assert!(start.elapsed() < TEST_TIMEOUT, "{}", node_stdout(&world, "dnipro"));
        std::thread::sleep(Duration::from_millis(200));
    }

    // A token is single-use, and a rejected join leaves no files behind.
    let again = ["join", "--token", &used, "--listen", &reserve_address()];
    let again = world.run_node_command(&again, "again");
    assert_eq!(again.status.code(), Some(1));
    assert!(text(&again.stderr).contains("token-used"), "{}", text(&again.stderr));
    assert!(!world.data_path("again").exists());

    // A killed node restarts with the same identity.
    world.kill("lviv");
    world.start(&["run"], "lviv");
    world.wait_for_status("it is back", |status| status["nodes"][1]["lag"] == 0);

    world.join_as("witness", "odesa", "odesa");
    world.wait_for_status("the fourth one follows", |status| {
        status["nodes"][3]["state"] == "following"
    });
    world.must_run(&["node", "remove", "2", "--reason", "machine is old", "--yes"]);
    let replaced = world.wait_for_status("it is replaced", |status| {
        // The node loses its vote first, then its membership, then its ID.
        voters(status) == [1, 3] && status["nodes"].as_array().is_some_and(|all| all.len() == 3)
    });
    assert_eq!(replaced["nodes"][2]["role"], "witness");
    assert_eq!(replaced["survival"]["automatic"], true, "two sites and a witness");
    let (_, mut old) = world.nodes.remove(
        world.nodes.iter().position(|(name, _)| name == "lviv").expect("the process is running"),
    );
    let start = Instant::now();
    let ended = loop {
        if let Some(ended) = old.try_wait().expect("the test owns the resource") {
            break ended;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "the operation continues");
        std::thread::sleep(Duration::from_millis(200));
    };
    assert_eq!(ended.code(), Some(1));
    assert!(!world.data_path("lviv").join("authority.pem").exists(), "the node stores no CA key");

    let audit_log = json(&world.must_run(&["audit", "list", "-o", "json"]));
    assert!(!audit_log.to_string().contains("request-too-old"), "{audit_log}");
    let entries = audit_log["acts"].as_array().expect("acts").iter();
    let entries: Vec<_> = entries.map(|entry| entry["command"].as_str().expect("a word")).collect();
    assert_eq!(entries.iter().filter(|entry| **entry == "node join").count(), 3, "{entries:?}");
    assert_eq!(entries.last(), Some(&"node remove"));

    // A slow machine may have elected another leader.
    let lead = ["cluster", "transfer-leader", "--to", "1", "--reason", "to begin with", "--yes"];
    world.must_run(&lead);
    // The operator's identity dates from the single-node cluster and lists only that node.
    let console = Pane::open(&world.identity);
    console.wait_for_text(&["via kyiv-1"]);
    world.kill("kyiv");
    console.wait_for_text(&["kyiv went down"]);
    world.wait_for_status("somebody leads", |status| {
        status["leader"].as_u64().is_some_and(|at| at > 1)
    });
    // Writes succeed again, possibly led by the witness, which transfers leadership after a minute.
    world.join_token("lviv", "voter");
    world.wait_for_status("the other city leads", |status| status["leader"] == 3);
}

fn identity_is_issued_rotated_and_revoked(world: &World) {
    let (vera, own) = (world.data_path("vera"), world.data_path("kyiv").join("operator.identity"));
    let (vera, own) = (vera.display().to_string(), own.display().to_string());
    let issue =
        world.run_as_operator(&with_long_timeout(&["identity", "issue", "vera", "--out", &vera]));
    assert_eq!(issue.status.code(), Some(0), "{}", text(&issue.stderr));
    assert!(text(&issue.stderr).contains("has no roles"), "{}", text(&issue.stderr));
    let centre = world.data_path("centre.toml");
    let principal = "[[principal]]\nid = \"vera\"\nroles = [\"viewer\"]\n";
    std::fs::write(&centre, principal).expect("writable");
    let centre = centre.display().to_string();
    world.must_run(&["apply", "-f", &centre, "--yes", "--reason", "vera starts"]);
    let as_vera = ["cluster", "status", "--identity", &vera];
    world.must_run(&as_vera);
    let given = std::fs::read_to_string(&vera).expect("there");

    // Rotate Vera's compromised key, then the operator's own key using that same identity.
    let consent = ["--reason", "seen by others", "--yes"];
    world.must_run(
        &[&["identity", "rotate", "vera", "--out", &vera, "--replace"][..], &consent].concat(),
    );
    world.must_run(&as_vera);
    std::fs::write(&vera, given).expect("writable");
    let old = world.run_as_operator(&as_vera);
    assert_eq!(old.status.code(), Some(5), "{}", text(&old.stderr));
    let before = std::fs::read_to_string(&own).expect("there");
    for _ in 0..2 {
        let rotate = ["identity", "rotate", "operator", "--out", &own, "--replace"];
        world.must_run(&[&rotate[..], &consent].concat());
    }
    world.must_run(&["cluster", "status"]);
    assert_ne!(std::fs::read_to_string(&own).expect("there"), before);

    world.must_run(&[&["identity", "revoke", "vera"][..], &consent].concat());
    let list = json(&world.must_run(&["identity", "list", "-o", "json"]));
    let rows = list["identities"].as_array().expect("a list");
    let listed: Vec<_> = rows.iter().map(|row| (&row["principal"], &row["revoked"])).collect();
    assert_eq!(listed, [(&"operator".into(), &false.into()), (&"vera".into(), &true.into())]);
    assert_eq!(rows[0]["certificates"].as_array().expect("a list").len(), 1);
}

#[test]
fn stopped_voter_does_not_flood_the_log() {
    /// Allows for each of the Raft library's warnings once. Unthrottled, it logs several a second.
    const WARNINGS_MAX: usize = 15;
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("log-throttle");
    world.grow_to_three();
    let count_warnings = |world: &World| {
        let logs = ["kyiv.err", "lviv.err"].map(|name| world.data_path(name));
        let logs = logs.map(|path| std::fs::read_to_string(path).expect("a log")).concat();
        logs.lines().filter(|line| line.contains("WARN") && line.contains("openraft")).count()
    };
    let before = count_warnings(&world);
    world.kill("dnipro");
    world.wait_for_status("the alarm", |status| status.to_string().contains("site-lost:dnipro"));
    let warnings = count_warnings(&world) - before;
    assert!(warnings <= WARNINGS_MAX, "{warnings} warnings");
}
