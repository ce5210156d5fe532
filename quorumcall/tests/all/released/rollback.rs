//! Upgrades a cluster, rolls it back, erases a customer with the released binary, and upgrades again.
//!
//! Until `cluster finalize-upgrade`, a node must write nothing that release 57352271 cannot read and
//! erase. To cover a storage change, extend the workload in [`super::customer_data`].
//!
//! ```text
//! QUORUMCALL_RELEASED=/path/to/quorumcall cargo test --workspace --test all released::rollback -- --ignored
//! ```

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use super::cluster::{
    NODES, ReleasedCluster, are_all_replicating, current_binary, node_command, wait_for,
};
use super::customer_data::Customer;
use super::environment::{AFTER_LEVEL_6, run_at};
use super::level_6::{FIXTURE, LEVEL};
use crate::sites::{TEST_TIMEOUT, text};

/// The time that the release may take to erase. Assets take the longest: with their grace period of
/// three minutes, up to five garbage collections, which are slightly more than a minute apart.
const ERASURE_DEADLINE: Duration = Duration::from_secs(330);

/// Written by the release. The upgrade may migrate or index this data before it is erased.
const OLD: Customer = Customer { id: "old", number: "+380677770001", marker: "quetzalcoatl" };
/// Written by the current binary, and erased by the release. It has the same number so that one
/// erasure suffices, because nodes purge their logs at most every 15 minutes.
const NEW: Customer = Customer { id: "new", number: OLD.number, marker: "tezcatlipoca" };
/// Written by the current binary, and never erased. Its data is only in the log at the rollback.
const KEPT: Customer = Customer { id: "kept", number: "+380677770003", marker: "xochiquetzal" };
/// Written after the rollback, so that an index left by the first upgrade would lack it.
const LATE: Customer = Customer { id: "late", number: "+380677770004", marker: "coyolxauhqui" };

fn released_binary() -> PathBuf {
    let path = PathBuf::from(std::env::var_os("QUORUMCALL_RELEASED").unwrap_or_default());
    assert!(path.is_absolute(), "QUORUMCALL_RELEASED must be the released binary's absolute path");
    let version =
        Command::new(&path).arg("--version").output().expect("the released binary starts");
    let version = text(&version.stdout);
    assert!(version.ends_with(&format!("(feature level {LEVEL})\n")), "wrong release: {version}");
    path
}

/// Restarts one node at a time, replacing the binary `from` with `to`. Both binaries must find the
/// same state and records in each stopped node's files.
fn replace_binary(cluster: &mut ReleasedCluster, from: &Path, to: &Path) {
    for node in NODES {
        cluster.stop(&[node]);
        let [before, after] = [from, to].map(|binary| cluster.check(binary, node));
        for field in ["/applied", "/state_hash", "/records/records", "/findings"] {
            assert_eq!(before.pointer(field), after.pointer(field), "{field} of node {node}");
        }
        cluster.start_node(to, node);
        cluster.catch_up();
        cluster.operator.watch_until(&["cluster", "status", "--linearizable"], are_all_replicating);
    }
}

fn traces_of_erased(cluster: &ReleasedCluster) -> Vec<String> {
    let traces = |dir: PathBuf| [OLD.traces(&dir), NEW.traces(&dir)].concat();
    NODES.map(|node| traces(cluster.data_dir(node))).concat()
}

/// Waits until every node has built a column file with data of `customer`.
fn wait_for_column_files(cluster: &ReleasedCluster, customer: &Customer) {
    wait_for(TEST_TIMEOUT, || {
        let has_file = |node| !customer.column_traces(&cluster.data_dir(node)).is_empty();
        let is_built = NODES.into_iter().all(has_file);
        is_built.then_some(()).ok_or(format!("no column file has {}", customer.id))
    });
}

fn assert_only_erased_data_is_gone(cluster: &ReleasedCluster) {
    cluster.catch_up();
    [OLD, NEW].iter().for_each(|customer| customer.assert_unreadable(cluster));
    [KEPT, LATE].iter().for_each(|customer| customer.assert_readable(cluster));
    assert_eq!(traces_of_erased(cluster), [""; 0]);
}

#[test]
#[ignore = "needs the released binary in QUORUMCALL_RELEASED; run by chaos-tests/before-release"]
fn release_reads_and_erases_everything_written_before_finalisation() {
    run_at(AFTER_LEVEL_6, || {
        let (released, current) = (&released_binary(), current_binary());
        let mut cluster = ReleasedCluster::start(released, FIXTURE);
        cluster.wait_for_lost_agents();
        OLD.write(&cluster);

        replace_binary(&mut cluster, released, current);
        NEW.write(&cluster);
        cluster.take_snapshots();
        wait_for_column_files(&cluster, &NEW);
        KEPT.write(&cluster);
        cluster.catch_up();
        [OLD, NEW, KEPT].iter().for_each(|customer| customer.assert_readable(&cluster));

        replace_binary(&mut cluster, current, released);
        [OLD, NEW, KEPT].iter().for_each(|customer| customer.assert_readable(&cluster));
        let traces = NEW.traces(&cluster.data_dir(1)).join("\n");
        for store in ["assets", "columns", "events", "log", "recordings", "records"] {
            assert!(traces.contains(&format!("node-1/{store}")), "no trace in {store}: {traces}");
        }
        LATE.write(&cluster);
        cluster.run_ok(&format!("customer erase {} --yes --reason test", OLD.number));
        wait_for(ERASURE_DEADLINE, || {
            let traces = traces_of_erased(&cluster);
            traces.is_empty().then_some(()).ok_or(format!("not erased: {traces:#?}"))
        });
        assert_only_erased_data_is_gone(&cluster);

        replace_binary(&mut cluster, released, current);
        assert_only_erased_data_is_gone(&cluster);

        cluster.finalise_upgrade();
        [KEPT, LATE].iter().for_each(|customer| customer.wait_until_attributed(&cluster));
        cluster.take_snapshots();
        wait_for_column_files(&cluster, &LATE);
        assert_only_erased_data_is_gone(&cluster);
        cluster.stop(&NODES);
        let mut run = node_command(released, "run", &cluster.data_dir(1));
        let rejected = run.arg("--stop-at-end-of-input").output().expect("the binary starts");
        assert!(text(&rejected.stderr).contains("E-RULES-UNKNOWN"), "{rejected:?}");
        for node in NODES {
            assert_eq!(cluster.check(current, node)["rules_version"], acd::level::LATEST);
        }
    });
}
