//! Incidents across a backup and restore.

use test_support::ClusterPermit;

use crate::sites::text;
use crate::world::{World, expect_success, json as parsed, reserve_address};

#[test]
fn full_outage_is_an_incident_that_survives_restore() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("incident-restore");
    let run_json = |world: &World, args: &[&str]| {
        let output = world.run_as_operator(&[args, &["-o", "json"]].concat());
        output.status.success().then(|| parsed(text(&output.stdout)))
    };
    world.kill("kyiv");
    // A shorter outage would count as an election.
    std::thread::sleep(std::time::Duration::from_secs(7));
    world.start(&["run"], "kyiv");
    world.wait_for_status("the incident is committed", |_| {
        run_json(&world, &["incident", "show", "1"]).is_some()
    });
    world.must_run(&["incident", "note", "1", "Kernel panic"]);
    let file = world.data_path("backup.qc").display().to_string();
    world.must_run(&["snapshot", "save", &file, "--without-authority", "--clear-text"]);
    world.kill("kyiv");

    let listen = reserve_address();
    let restore = ["restore", &file, "--new-authority", "--site", "lviv", "--listen", &listen];
    let restore = [&restore[..], &["--erased", "/dev/null"]].concat();
    expect_success(world.run_node_command(&restore, "lviv"));
    world.start(&["run"], "lviv");
    (world.identity, world.endpoint) = (world.data_path("lviv/operator.identity"), None);
    world.wait_for_status("the restored node leads", |status| status["leader"].is_u64());
    let incident = run_json(&world, &["incident", "show", "1"]).expect("the incident");
    assert_eq!(incident["kind"], "quorum-loss");
    assert_eq!(incident["notes"][0]["text"], "Kernel panic");
}
