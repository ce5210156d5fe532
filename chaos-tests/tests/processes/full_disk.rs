//! A leader with a full disk.

use std::process::{Command, Stdio};
use std::sync::Arc;

use test_support::ClusterPermit;

use crate::client::Clients;
use crate::cluster::Cluster;
use crate::load::{self, Load};
use crate::{
    CONTACTS_BETWEEN_KILLS, check_nodes, stop_all, wait_for_contacts, wait_for_leader_after,
    wait_for_records,
};

/// File size limit for the leader, in 512-byte blocks: enough for a log of a few hundred commands.
const FILE_SIZE_LIMIT_BLOCKS: u32 = 512;

/// Starts a node with a file size limit, beyond which writes fail as on a full disk.
fn start_limited(cluster: &mut Cluster, node: u64) {
    let run = cluster.command(node);
    let mut limited = Command::new("sh");
    // With SIGXFSZ ignored, exceeding the limit fails the write.
    limited.args(["-c", "trap '' XFSZ; ulimit -f \"$0\" && exec \"$@\""]);
    limited.arg(FILE_SIZE_LIMIT_BLOCKS.to_string()).arg(run.get_program()).args(run.get_args());
    limited.env_remove("QUORUMCALL_LOG").env_remove("MIMALLOC_ALLOW_THP");
    limited.stdin(Stdio::null()).stdout(Stdio::null()).stderr(cluster.log_file(node));
    let child = limited.spawn().expect("a shell is available");
    cluster.register_process(node, child);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_disk_stops_node_without_losing_acknowledged_writes() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut cluster = Cluster::bootstrap_with(3, "");
    start_limited(&mut cluster, 1);
    for node in [2, 3] {
        cluster.start(node);
    }
    for node in cluster.nodes() {
        cluster.wait_for_log(node, "cluster bootstrap complete");
    }
    let clients = Arc::new(Clients::for_cluster(&cluster));
    load::configure(&clients).await;
    let load = Load::start_with_large_contacts(&clients, 3);
    let status = cluster.wait(1);
    let log = cluster.log(1);
    assert_eq!(status.code(), Some(1), "{log}");
    for expected in ["E-NODE-ENDED", "File too large", "free space"] {
        assert!(log.contains(expected), "`{expected}` is not in: {log}");
    }

    // The other nodes continue, and this one rejoins once it has space.
    wait_for_leader_after(&cluster, 0).await;
    wait_for_contacts(&load, &cluster, load.contact_count() + CONTACTS_BETWEEN_KILLS).await;
    cluster.start(1);
    wait_for_contacts(&load, &cluster, load.contact_count() + CONTACTS_BETWEEN_KILLS).await;
    let acknowledged = load.stop_load().await;
    wait_for_records(&clients, &cluster, acknowledged.last_index).await;
    let stopped = stop_all(&mut cluster, acknowledged.last_index);
    check_nodes(&cluster, &stopped, &acknowledged).await;
}
