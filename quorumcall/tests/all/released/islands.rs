//! Merges islands that were still running when an earlier release stopped.

use super::cluster::{ReleasedCluster, current_binary, endpoint};
use super::environment::{AFTER_LEVEL_4, AFTER_LEVEL_5, AFTER_LEVEL_6, run_at};
use crate::sites::text;
use crate::world::json;

/// Starts `fixture`, ends the island of node 1, and waits until another site has its calls.
fn merge(fixture: &str) -> ReleasedCluster {
    let cluster = ReleasedCluster::start(current_binary(), fixture);
    // Without a gateway, the node would end the island only after three minutes.
    cluster.run_ok(&format!("node island end 1 --endpoint {} --yes --reason upgrade", endpoint(1)));
    for contact in ["unmerged-0", "unmerged-1", "unmerged-2"] {
        let at_another_site = ["contact", "show", contact, "--endpoint", &endpoint(2)];
        cluster.operator.retry_until(&at_another_site, |shown| shown.status.success());
    }
    cluster
}

/// Like [`merge`], and also waits for the do-not-call entry that was added on the island.
fn merge_with_do_not_call_entry(fixture: &str) {
    let cluster = merge(fixture);
    let check = ["dnc", "check", "+380671110009", "-o", "json", "--endpoint", &endpoint(2)];
    cluster.operator.retry_until(&check, |output| {
        output.status.success() && json(text(&output.stdout))["listed"] == true
    });
}

#[test]
fn unmerged_level_4_island_is_merged() {
    run_at(AFTER_LEVEL_4, || drop(merge("092e8bd4-island")));
}

#[test]
fn unmerged_level_5_island_is_merged_with_its_do_not_call_entry() {
    run_at(AFTER_LEVEL_5, || merge_with_do_not_call_entry("1fe1c4e5-island"));
}

#[test]
fn unmerged_level_6_island_is_merged_with_its_do_not_call_entry() {
    run_at(AFTER_LEVEL_6, || merge_with_do_not_call_entry("57352271-island"));
}
