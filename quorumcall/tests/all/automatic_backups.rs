//! The backups that nodes take by themselves.

use std::fs;
use std::path::Path;
use std::time::Instant;

use backup::{Archive, SavedList};
use serde_json::Value;
use test_support::ClusterPermit;

use crate::backups::apply;
use crate::world::{TEST_TIMEOUT, World, json, wait_until};

/// The learner's data directory and site.
const LEARNER: &str = "odesa";

/// Polls `snapshot status` until it satisfies `condition`, and returns that status.
fn wait_for_backups(world: &World, what: &str, condition: impl Fn(&Value) -> bool) -> Value {
    let started = Instant::now();
    loop {
        let status = json(&world.must_run(&["snapshot", "status", "-o", "json"]));
        if condition(&status) {
            return status;
        }
        // The first backup alone takes a minute to become due.
        assert!(started.elapsed() < 2 * TEST_TIMEOUT, "timed out: {what}: {status}");
        test_support::back_off(started);
    }
}

/// Returns the list that a restore of the newest backup in `dir` would apply.
fn newest_list(dir: &Path, key: &str) -> Option<SavedList> {
    let archive = Archive::directory(dir);
    let stored = archive.select(None, &mut ()).ok()?;
    let mut reader = archive.reader(&stored, &mut ()).ok()?;
    let summary = reader.verify(backup::Content::Outline, Some(key), &mut ()).ok()?;
    let found = archive.read_lists(&stored.id, stored.taken_ms, summary.epoch, &[key], &mut ());
    Some(found.ok()?.lists.into_iter().next()?.list)
}

/// Waits until the lists in all `dirs` have one erased customer and the given number of objections.
fn wait_for_lists(world: &World, dirs: &[&str], key: &str, objections: usize) {
    for dir in dirs {
        wait_until(&format!("the list in {dir}"), || {
            newest_list(&world.data_path(dir), key).is_some_and(|list| {
                let objected = list.safeguards.map_or(0, |it| it.recent.len());
                (list.erased.customers.len(), objected) == (1, objections)
            })
        });
    }
}

#[test]
fn cluster_backs_itself_up_and_survives_the_uploaders_death() {
    let _permit = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("automatic-backups");
    world.grow_to_three();
    world.join_as("learner", LEARNER, LEARNER);
    let members = world.wait_for_status("four nodes", |status| status["nodes"][3]["id"] == 4);
    world.endpoint = members["nodes"][1]["address"].as_str().map(str::to_owned);
    assert!(world.endpoint.is_some(), "{members}");

    // No command precedes the first backup, its restore check and its mirror.
    let first = wait_for_backups(&world, "the first backup", |status| {
        let [voter, learner] = [0, 3].map(|node| &status["nodes"][node]["backups"]);
        voter["checked_ms"].is_u64() && learner["newest_ms"] == voter["newest_ms"]
    });
    assert_eq!(first["nodes"][0]["backups"]["check_error"], Value::Null, "{first}");
    assert_eq!(first["nodes"][3]["has_key"], false);
    let printed = json(&world.must_run(&["snapshot", "key", "-o", "json"]));
    let key = printed["key"].as_str().expect("the recovery key");

    let destination = world.data_path("off-site");
    fs::create_dir(&destination).unwrap();
    apply(&world, &format!("[backup]\ndestination = \"{}\"\n", destination.display()));
    let uploaded = wait_for_backups(&world, "the first off-site backup", |status| {
        status["off_site"]["backups"]["newest_ms"].is_u64()
    });
    assert_eq!(uploaded["off_site"]["uploader"], 1);

    let erased = world.data_path("erased").display().to_string();
    world.must_run(&["customer", "erase", "olena", "--yes", "--erased", &erased]);
    world.must_run(&["dnc", "add", "+380441234567", "--reason", "objected"]);
    wait_for_lists(&world, &["kyiv/backups", "odesa/backups", "off-site"], key, 1);
    apply(&world, "[[principal]]\nid = \"web\"\nroles = [\"viewer\"]\n");
    wait_until("the changed roles in the list", || {
        let list = newest_list(&destination, key);
        let grants = list.and_then(|list| list.safeguards?.grants);
        grants.is_some_and(|grants| grants.principals.iter().any(|it| it.id == "web"))
    });

    world.kill("kyiv");
    world.wait_for_status("a new leader", |status| {
        status["leader"].as_u64().is_some_and(|leader| leader != 1)
    });
    world.must_run(&["dnc", "add", "+380447654321", "--reason", "objected"]);
    wait_for_lists(&world, &["off-site"], key, 2);
    let last = json(&world.must_run(&["snapshot", "now", "--wait", "2m", "-o", "json"]));
    let newest_ms = |backups: &Value| backups["backups"]["newest_ms"].as_u64().expect("a backup");
    assert_ne!(last["off_site"]["uploader"], 1);
    for location in [&last["off_site"], &last["nodes"][1], &last["nodes"][3]] {
        assert!(newest_ms(location) > newest_ms(&uploaded["off_site"]), "{last}");
    }
    wait_for_lists(&world, &["lviv/backups", "odesa/backups"], key, 2);

    let key_file = world.data_path("recovery.key").display().to_string();
    fs::write(&key_file, key).unwrap();
    for dir in ["odesa/backups", "off-site"] {
        let dir = world.data_path(dir).display().to_string();
        world.must_run(&["snapshot", "check", &dir, "--passphrase-file", &key_file]);
    }
}
