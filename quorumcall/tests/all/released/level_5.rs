//! The data of release 1fe1c4e5 (0.1.5, feature level 5).
//!
//! The cluster has the data of level 4, and prompts, an IVR flow, a voicemail, a campaign,
//! do-not-call entries, conversations, a schedule, an incident, reviews, recordings, a script,
//! surveys and an announcement. The reports in `lines-1fe1c4e5` were recorded after their period
//! had ended.

use super::cli_output::{assert_compatible, compare_lines};
use super::cluster::ReleasedCluster;
use super::environment::{AFTER_LEVEL_5, run_at};
use super::facts::{
    check_api_key, check_audio, check_audit_export, check_node_without_quorum, compare_facts,
    read_facts, recorded_outputs,
};

pub const FIXTURE: &str = "1fe1c4e5";

/// Facts that can be compared only without a quorum. A new leader records the downtime as a quorum
/// loss, which extends the fixture's incident.
const INCIDENT_FACTS: [&str; 2] = ["incident", "incidents"];

#[test]
fn data_opens_with_same_state_and_output() {
    run_at(AFTER_LEVEL_5, || {
        let cluster = ReleasedCluster::unpack(FIXTURE).check_and_start();
        let facts = read_facts(&cluster);
        let mut found = compare_facts(&facts, &INCIDENT_FACTS, 5, "", |line| cluster.run_ok(line));
        found.extend(compare_lines(&cluster, 5, "lines-1fe1c4e5"));
        assert_compatible(&found);
        check_audio(&cluster, &facts["audio_sha256"]);
        check_audit_export(&cluster, &[false, true, true]);
        let export = cluster.run_in(&cluster.dir, "report export contacts");
        assert!(String::from_utf8_lossy(&export.stderr).contains("needs-upgrade"), "{export:?}");
        check_api_key(&cluster, facts["key"].as_str().expect("an API key"));
    });
}

#[test]
fn node_without_quorum_shows_same_metrics_and_incident() {
    run_at(AFTER_LEVEL_5, || {
        let cluster = ReleasedCluster::unpack(FIXTURE);
        let outputs = recorded_outputs(&read_facts(&cluster), |name| {
            ["queues", "agents"].contains(&name) || INCIDENT_FACTS.contains(&name)
        });
        check_node_without_quorum(cluster, 5, outputs);
    });
}
