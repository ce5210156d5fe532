//! The data of release 1fe1c4e5 (0.1.5, feature level 5).
//!
//! The cluster has the data of level 4, and prompts, an IVR flow, a voicemail, a campaign,
//! do-not-call entries, conversations, a schedule, an incident, reviews, recordings, a script,
//! surveys and an announcement. `said/facts.json` in the archive holds the CLI's output before the
//! shutdown, and the command lines under `commands`. The reports in `lines-1fe1c4e5` were recorded
//! after their period had ended.

use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use serde_json::Value;

use super::cli_output::{assert_compatible, compare_csv, compare_json, compare_lines};
use super::cluster::{NODES, ReleasedCluster, current_binary, endpoint};
use super::environment::{AFTER_LEVEL_5, run_at};
use crate::http::Gateway;
use crate::world::{json, reserve_address};

pub const FIXTURE: &str = "1fe1c4e5";

/// Facts that can be compared only without a quorum. A new leader records the downtime as a quorum
/// loss, which extends the fixture's incident.
const INCIDENT_FACTS: [&str; 2] = ["incident", "incidents"];

fn read_facts(cluster: &ReleasedCluster) -> Value {
    json(&cluster.recorded("facts.json"))
}

#[test]
fn data_opens_with_same_state_and_output() {
    run_at(AFTER_LEVEL_5, || {
        let cluster = ReleasedCluster::unpack(FIXTURE).check_and_start();
        let facts = read_facts(&cluster);
        let mut found = Vec::new();
        for (name, line) in facts["commands"].as_object().expect("command lines") {
            if !INCIDENT_FACTS.contains(&name.as_str()) {
                let line = format!("{} -o json", line.as_str().expect("a command line"));
                found.extend(compare_json(
                    5,
                    &line,
                    facts[name].clone(),
                    json(&cluster.run_ok(&line)),
                ));
            }
        }
        found.extend(compare_lines(&cluster, 5, "lines-1fe1c4e5"));
        let export = "campaign export renewals -";
        let recorded = facts["texts"][export].as_str().expect("CSV");
        found.extend(compare_csv(5, export, recorded, &cluster.run_ok(export)));
        assert_compatible(&found);
        assert_eq!(cluster.run_ok("config export"), facts["texts"]["config export"]);
        check_audio(&cluster, &facts["audio_sha256"]);
        check_audit_export(&cluster);
        let export = cluster.run_in(&cluster.dir, "report export contacts");
        assert!(String::from_utf8_lossy(&export.stderr).contains("needs-upgrade"), "{export:?}");
        check_api_key(&cluster, facts["key"].as_str().expect("an API key"));
    });
}

/// Without a quorum, log time stays at the shutdown, so even the current interval's metrics are
/// compared exactly.
#[test]
fn node_without_quorum_shows_same_metrics_and_incident() {
    run_at(AFTER_LEVEL_5, || {
        let mut cluster = ReleasedCluster::unpack(FIXTURE);
        let facts = read_facts(&cluster);
        // Each node takes its own dashboard snapshots, and the facts came from node 1.
        cluster.start_node(current_binary(), 1);
        let last_entry = &facts["status"]["freshness"]["applied"];
        let status = ["queue", "list", "--endpoint", &endpoint(1)];
        cluster.operator.watch_until(&status, |json| json["freshness"]["applied"] == *last_entry);
        let mut found = Vec::new();
        for name in ["queues", "agents"].into_iter().chain(INCIDENT_FACTS) {
            let line = facts["commands"][name].as_str().expect("a command line");
            let mut new =
                json(&cluster.run_ok(&format!("{line} -o json --endpoint {}", endpoint(1))));
            if let Some(Value::Array(incidents)) = new.get_mut("incidents") {
                // The node also lists its present lack of a quorum.
                incidents.retain(|incident| incident["state"] != "provisional");
            }
            found.extend(compare_json(5, &format!("stale {line}"), facts[name].clone(), new));
        }
        assert_compatible(&found);
    });
}

/// Checks that every node serves the prompts, the recordings and the voicemail with the recorded
/// `hashes`.
fn check_audio(cluster: &ReleasedCluster, hashes: &Value) {
    let sha256 = |audio: &[u8]| HEXLOWER.encode(digest(&SHA256, audio).as_ref());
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
fn check_audit_export(cluster: &ReleasedCluster) {
    let released = cluster.recorded("audit-export.jsonl");
    cluster.run_ok("audit export said/audit-export.jsonl");
    let continued = cluster.recorded("audit-export.jsonl");
    assert!(continued.strip_prefix(&released).is_some_and(|appended| !appended.is_empty()));
    cluster.run_ok("audit verify said/audit-export.jsonl");

    cluster.run_ok("audit export said/current.jsonl");
    cluster.run_ok("audit verify said/current.jsonl");
    let current = cluster.recorded("current.jsonl");
    let backups = current.lines().map(json).filter(|it| it["command"] == "snapshot save");
    let includes_key: Vec<_> = backups.map(|it| it["includes_ca_key"].as_bool()).collect();
    assert_eq!(includes_key, [Some(false), Some(true), Some(true)]);
}

fn check_api_key(cluster: &ReleasedCluster, key: &str) {
    let dir = &cluster.dir;
    std::fs::copy(cluster.issue_identity("web"), dir.join("gateway.identity")).expect("writable");
    // The gateway would otherwise deliver events to the fixture's webhook address.
    cluster.run_ok("webhook remove crm --yes --reason test");
    let gateway = Gateway::start_binary(current_binary(), dir, "kyiv", &reserve_address(), "");
    assert_eq!(gateway.request(key, "GET /v1/queues", "", "").status, 200);
}
