//! Checks shared by the fixtures from feature level 5, which have a `said/facts.json`.
//!
//! That file holds the CLI's JSON output before the shutdown under each fact's name, the facts'
//! command lines under `commands`, and TOML and CSV output under `texts`.

use std::collections::BTreeMap;

use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use serde_json::Value;

use super::cli_output::{assert_compatible, compare_csv, compare_json};
use super::cluster::{NODES, ReleasedCluster, current_binary, endpoint};
use crate::http::Gateway;
use crate::world::{json, reserve_address};

/// JSON output by command line.
pub type Outputs = BTreeMap<String, Value>;

pub fn read_facts(cluster: &ReleasedCluster) -> Value {
    json(&cluster.recorded("facts.json"))
}

pub fn sha256(bytes: &[u8]) -> String {
    HEXLOWER.encode(digest(&SHA256, bytes).as_ref())
}

/// Returns the command line and the recorded output of each fact whose name `is_selected`.
pub fn recorded_outputs(facts: &Value, is_selected: impl Fn(&str) -> bool) -> Outputs {
    let commands = facts["commands"].as_object().expect("command lines").iter();
    commands
        .filter(|(name, _)| is_selected(name))
        .map(|(name, line)| (line.as_str().expect("a line").to_owned(), facts[name].clone()))
        .collect()
}

/// Repeats the command lines of `outputs` with `run`, and describes the incompatible differences.
/// `qualifier` precedes each line when its exemptions are looked up.
pub fn compare_outputs(
    outputs: Outputs,
    level: u32,
    qualifier: &str,
    run: impl Fn(&str) -> String,
) -> Vec<String> {
    let compare = |(line, old): (String, Value)| {
        let new = json(&run(&format!("{line} -o json")));
        compare_json(level, &format!("{qualifier}{line}"), old, new)
    };
    outputs.into_iter().flat_map(compare).collect()
}

/// Like [`compare_outputs`], for the texts of `facts` and for all facts that are not `skipped`.
pub fn compare_facts(
    facts: &Value,
    skipped: &[&str],
    level: u32,
    qualifier: &str,
    run: impl Fn(&str) -> String,
) -> Vec<String> {
    let outputs = recorded_outputs(facts, |name| !skipped.contains(&name));
    let mut found = compare_outputs(outputs, level, qualifier, &run);
    for (line, old) in facts["texts"].as_object().expect("texts") {
        let (old, new) = (old.as_str().expect("a text"), run(line));
        if line != "config export" {
            found.extend(compare_csv(level, &format!("{qualifier}{line}"), old, &new));
        } else if old != new {
            found.push(format!("{qualifier}{line} is now:\n{new}"));
        }
    }
    found
}

/// Starts only node 1, and compares its output with `outputs`. Without a quorum, log time stays at
/// the shutdown, so even the current interval's metrics are compared exactly.
pub fn check_node_without_quorum(mut cluster: ReleasedCluster, level: u32, outputs: Outputs) {
    // Each node takes its own dashboard snapshots, and the facts came from node 1.
    cluster.start_node(current_binary(), 1);
    let last_entry = &json(&cluster.recorded("check-1"))["applied"];
    let status = ["queue", "list", "--endpoint", &endpoint(1)];
    cluster.operator.watch_until(&status, |json| json["freshness"]["applied"] == *last_entry);
    assert_compatible(&compare_outputs(outputs, level, "stale ", |line| {
        let mut new = json(&cluster.run_ok(&format!("{line} --endpoint {}", endpoint(1))));
        if let Some(Value::Array(incidents)) = new.get_mut("incidents") {
            // The node also lists its present lack of a quorum.
            incidents.retain(|incident| incident["state"] != "provisional");
        }
        new.to_string()
    }));
}

/// Checks that every node serves the prompts, the recordings and the voicemail with the recorded
/// `hashes`.
pub fn check_audio(cluster: &ReleasedCluster, hashes: &Value) {
    let file = cluster.dir.join("audio.wav");
    for node in NODES {
        for (name, line) in [
            ("welcome", "prompt download welcome"),
            ("welcome_uk", "prompt download --language uk welcome"),
            ("recording", "recording download scripted-0"),
            ("recording", "recording download scripted-1"),
        ] {
            cluster.run_ok(&format!("{line} audio.wav --endpoint {}", endpoint(node)));
            let audio = std::fs::read(&file).expect("a download");
            assert_eq!(sha256(&audio), hashes[name], "{line} at node {node}");
            std::fs::remove_file(&file).expect("removable");
        }
        let voicemail = cluster.with_client("operator", node, async |client| {
            client.voicemail_audio(None, "voicemail-0").await.expect("the voicemail")
        });
        assert_eq!(sha256(&voicemail), hashes["voicemail"], "node {node}");
    }
}

/// Checks that the release's audit export can be continued, and that its hash chain verifies.
/// `backups_with_ca_key` states for each backup in the audit log whether it included the CA key.
pub fn check_audit_export(cluster: &ReleasedCluster, backups_with_ca_key: &[bool]) {
    let released = cluster.recorded("audit-export.jsonl");
    cluster.run_ok("audit export said/audit-export.jsonl");
    let continued = cluster.recorded("audit-export.jsonl");
    assert!(continued.strip_prefix(&released).is_some_and(|appended| !appended.is_empty()));
    cluster.run_ok("audit verify said/audit-export.jsonl");

    cluster.run_ok("audit export said/current.jsonl");
    cluster.run_ok("audit verify said/current.jsonl");
    let current = cluster.recorded("current.jsonl");
    let backups = current.lines().map(json).filter(|it| it["command"] == "snapshot save");
    let includes_key: Vec<_> = backups.map(|it| it["includes_ca_key"].clone()).collect();
    assert_eq!(includes_key, backups_with_ca_key);
}

/// Checks that a gateway accepts the API `key` that the release issued.
pub fn check_api_key(cluster: &ReleasedCluster, key: &str) {
    let dir = &cluster.dir;
    std::fs::copy(cluster.issue_identity("web"), dir.join("gateway.identity")).expect("writable");
    // The gateway would otherwise deliver events to the fixture's webhook address.
    cluster.run_ok("webhook remove crm --yes --reason test");
    let gateway = Gateway::start_binary(current_binary(), dir, "kyiv", &reserve_address(), "");
    assert_eq!(gateway.request(key, "GET /v1/queues", "", "").status, 200);
}
