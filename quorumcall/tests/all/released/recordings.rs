//! Migrates the recording store of release 1fe1c4e5, and then restores an earlier backup.

use std::fs;

use super::cluster::{NODES, ReleasedCluster, current_binary, endpoint, node_command, wait_for};
use super::customer_data::Customer;
use super::environment::{AFTER_LEVEL_5, run_at};
use super::level_5::FIXTURE;
use crate::sites::TEST_TIMEOUT;
use crate::world::json;

const CUSTOMER: Customer = Customer { id: "new", number: "+380673330001", marker: "quetzalcoatl" };

/// Replaces the cluster with one node that has the state of `early.qc` and node 1's recordings.
fn restore_with_recordings(cluster: &mut ReleasedCluster) {
    cluster.stop(&NODES);
    let (data, lost) = (cluster.data_dir(1), cluster.dir.join("lost"));
    fs::rename(&data, &lost).unwrap();
    let mut restore = node_command(current_binary(), "restore", &data);
    restore.args(["early.qc", "--authority", "cluster/ca.pem", "--site", "kyiv"]);
    restore.args(["--erased", "/dev/null"]);
    restore.args(["--listen", &endpoint(1), "--profile", "wan"]).current_dir(&cluster.dir);
    let restored = restore.output().unwrap();
    assert!(restored.status.success(), "{restored:?}");
    fs::rename(lost.join("recordings"), data.join("recordings")).unwrap();
    let settings = fs::read_to_string(data.join("node.toml")).unwrap();
    fs::write(data.join("node.toml"), format!("recordings_dir = 'recordings'\n{settings}"))
        .unwrap();
    cluster.start_node(current_binary(), 1);
}

#[test]
fn migrated_recording_is_exported_and_erased_without_its_record() {
    run_at(AFTER_LEVEL_5, || {
        let mut cluster = ReleasedCluster::start(current_binary(), FIXTURE);
        cluster.wait_for_lost_agents();
        cluster.run_ok("snapshot save early.qc --without-authority --clear-text");
        CUSTOMER.write(&cluster);
        cluster.finalise_upgrade();
        CUSTOMER.wait_until_attributed(&cluster);

        restore_with_recordings(&mut cluster);
        cluster.finalise_upgrade();
        CUSTOMER.wait_until_attributed(&cluster);
        let number = CUSTOMER.number;
        let export = json(&cluster.run_ok(&format!("customer export {number} -o json")));
        assert_eq!(export["contacts"], serde_json::json!([]));
        assert!(export["call_transcripts"].to_string().contains(CUSTOMER.marker), "{export}");
        let erase = format!("customer erase {number} --yes --reason test -o json");
        assert_eq!(json(&cluster.run_ok(&erase))["plan"]["recordings"], 1);
        wait_for(TEST_TIMEOUT, || {
            let traces = CUSTOMER.traces(&cluster.data_dir(1));
            traces.is_empty().then_some(()).ok_or(format!("not erased: {traces:?}"))
        });
        assert!(cluster.run_ok("customer erased --clear-text").contains("recording kyiv:new"));
        cluster.run_ok("recording download scripted-0 kept.wav");
    });
}
