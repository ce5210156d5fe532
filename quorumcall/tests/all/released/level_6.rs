//! The data of release 57352271 (0.1.6, feature level 6).
//!
//! The cluster has the data of level 5, and channels with their secrets, a parked e-mail with
//! internal notes, linked customers, a blocked sender, set-aside mail, a screenshot, call controls,
//! queue exits, trunk limits, marketing-only do-not-call entries, a campaign with SIP causes,
//! temporary routing changes, services, an open incident, the recording store's index, column files
//! and daily totals. [`super::served`] and [`super::s3`] open the release's other fixtures.

use proto::api::v1 as api;
use serde_json::Value;

use super::cli_output::assert_compatible;
use super::cluster::{NODES, ReleasedCluster};
use super::environment::{AFTER_LEVEL_6, run_at};
use super::facts::{
    check_api_key, check_audio, check_audit_export, check_node_without_quorum, compare_facts,
    compare_outputs, read_facts, sha256,
};
use super::read_fixture;
use crate::world::json;

pub const FIXTURE: &str = "57352271";
pub const LEVEL: u32 = 6;

/// Facts about agents, connectors and gateways that were still connected. They do not reconnect, so a
/// cluster with a quorum gives them up. `stale-57352271.json` has the release's output of their
/// final state instead, from node 1 without a quorum.
const LIVE_FACTS: [&str; 7] =
    ["agents", "contacts", "incident", "incidents", "queues", "services", "status"];

#[test]
fn data_opens_with_same_output_before_and_after_finalisation() {
    run_at(AFTER_LEVEL_6, || {
        let cluster = ReleasedCluster::unpack(FIXTURE).check_and_start();
        let facts = read_facts(&cluster);
        let run = |line: &str| cluster.run_ok(line);
        let check_facts = |qualifier| {
            assert_compatible(&compare_facts(&facts, &LIVE_FACTS, LEVEL, qualifier, run));
            check_screenshot(&cluster, &facts);
            check_channel_secrets(&cluster, &facts["channel_secrets"]);
        };
        check_facts("");
        check_audio(&cluster, &facts["audio_sha256"]);

        // These queues hold the callback and the written contacts. The calls time out meanwhile.
        let live = ["contact list --queue later", "contact list --queue invoices"]
            .map(|line| (line.to_owned(), json(&run(&format!("{line} -o json")))));
        cluster.finalise_upgrade();
        cluster.catch_up();
        assert_compatible(&compare_outputs(live.into(), LEVEL, "finalised ", run));
        check_facts("finalised ");
        check_audit_export(&cluster, &[true, true, false, true, true]);
        check_api_key(&cluster, facts["key"].as_str().expect("an API key"));
    });
}

#[test]
fn node_without_quorum_shows_same_live_state() {
    run_at(AFTER_LEVEL_6, || {
        let outputs = serde_json::from_str(&read_fixture("stale-57352271.json")).expect("JSON");
        check_node_without_quorum(ReleasedCluster::unpack(FIXTURE), LEVEL, outputs);
    });
}

/// Checks that every node serves the image in the second message of the fixture's chat.
fn check_screenshot(cluster: &ReleasedCluster, facts: &Value) {
    let contact = facts["chat"]["messages"][1]["contact"].as_str().expect("a contact");
    for node in NODES {
        let request = api::GetScreenshotRequest { contact: contact.into(), seq: 2, attachment: 0 };
        let image = cluster.with_client("operator", node, async |client| {
            client.ask(request).await.expect("the screenshot")
        });
        assert_eq!(sha256(&image.content), facts["screenshot_sha256"], "node {node}");
    }
}

/// Checks that node 1, which holds the CA key, decrypts exactly the `expected` secrets.
fn check_channel_secrets(cluster: &ReleasedCluster, expected: &Value) {
    let secrets = cluster.with_client("web", 1, async |client| {
        let list = client.ask(api::ListChannelsRequest::default()).await.expect("the channels");
        let mut secrets = serde_json::Map::new();
        for status in list.channels.into_iter().filter(|status| status.has_secret) {
            let (channel, revision) = (status.config.expect("a configuration").id, status.revision);
            let request = api::GetChannelSecretRequest { channel: channel.clone(), revision };
            secrets.insert(channel, client.ask(request).await.expect("the secret").value.into());
        }
        secrets
    });
    assert_eq!(Value::Object(secrets), *expected);
}
