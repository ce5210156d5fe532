//! Campaigns in a cluster whose upgrade from feature level 4 has not been finalised.

use super::cluster::{ReleasedCluster, current_binary};
use super::environment::{AFTER_LEVEL_4, run_at};
use crate::sites::text;

#[test]
fn campaigns_and_do_not_call_need_the_upgrade() {
    run_at(AFTER_LEVEL_4, || {
        let cluster = ReleasedCluster::start(current_binary(), "092e8bd4");
        std::fs::write(cluster.dir.join("list.csv"), "+380671234567").expect("writable");
        for line in [
            "campaign create spring --list list.csv --queue billing --caller-id 0442000000 --time-zone UTC --yes",
            "dnc add +380671234567",
            "dnc import registry list.csv",
        ] {
            let output = cluster.run_in(&cluster.dir, line);
            let expected =
                "needs-upgrade: this requires feature level 5, but the cluster is at level 4";
            assert!(text(&output.stderr).contains(expected), "{line}: {output:?}");
        }
    });
}
