//! Tests that run real `quorumcall-node` processes on loopback and kill, corrupt, proxy and trace
//! them.
//!
//! `QUORUMCALL_KILLS=20 cargo test -p chaos-tests --test processes leaders` kills 20 leaders.

#[cfg(target_os = "linux")] // Other systems have only one loopback address by default.
mod cities; // Has the longest tests, and tests start in name order.
mod client;
mod cluster;
mod damage;
mod full_disk;
mod kept_results;
mod load;
mod offline;
mod order;
#[cfg(target_os = "linux")]
mod proxy;

use std::sync::Arc;
use std::time::Instant;

use client::Clients;
use cluster::{Cluster, LOOK_EVERY, PATIENCE, Stopped, tail};
use load::{Acknowledged, Load};
use offline::Offline;
use test_support::Turn;

/// Environment variable that sets the number of leaders to kill.
const KILLS: &str = "QUORUMCALL_KILLS";
const KILLS_DEFAULT: u64 = 4;
/// Number of contacts that must be acknowledged between two kills.
const CONTACTS_BETWEEN: usize = 200;
/// Settings for a snapshot about every second, and logs too short for an absent node to catch up
/// from.
const SMALL: &str = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 64\n";

/// Waits until there is a leader in a term later than `term`.
async fn leader_after(cluster: &Cluster, term: u64) {
    let deadline = Instant::now() + PATIENCE;
    while cluster.leader().is_none_or(|(_, later)| later <= term) {
        assert!(Instant::now() < deadline, "no leader after term {term}");
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

/// Waits until `count` contacts are acknowledged.
async fn contacts(load: &Load, cluster: &Cluster, count: usize) {
    let deadline = Instant::now() + PATIENCE;
    while load.contacts() < count {
        let logs = || cluster.nodes().map(|node| tail(&cluster.log(node))).collect::<Vec<_>>();
        assert!(Instant::now() < deadline, "the load has stalled: {:#?}", logs());
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

/// Stops all nodes once they have the same entries, and returns their final states.
fn stop_all(cluster: &mut Cluster, last_acknowledged: u64) -> Vec<Stopped> {
    let deadline = Instant::now() + PATIENCE;
    loop {
        let leader = cluster.leader().map_or(1, |(leader, _)| leader);
        // Stop the leader last, so that the followers learn of its commits.
        let mut order: Vec<_> = cluster.nodes().filter(|node| *node != leader).collect();
        order.push(leader);
        let mut stopped: Vec<_> =
            order.into_iter().map(|node| (node, cluster.stop(node))).collect();
        stopped.sort_by_key(|(node, _)| *node);
        let stopped: Vec<_> = stopped.into_iter().map(|(_, stopped)| stopped).collect();
        if stopped.iter().all(|stopped| stopped.applied >= last_acknowledged) {
            return stopped;
        }
        assert!(Instant::now() < deadline, "a node does not catch up: {stopped:?}");
        for node in cluster.nodes() {
            cluster.start(node);
            cluster.wait_for(node, "the node runs");
        }
        // Wait for a leader to be elected and the followers to catch up.
        std::thread::sleep(100 * LOOK_EVERY);
    }
}

/// Waits until every node has applied entry `upto` and fetched any missing records.
async fn until_complete(clients: &Clients, cluster: &Cluster, upto: u64) {
    let deadline = Instant::now() + PATIENCE;
    for node in cluster.nodes() {
        while !clients.is_complete(node, upto).await {
            assert!(Instant::now() < deadline, "node {node} does not catch up");
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

/// Checks that every live contact is in the state, every closed contact is in the records, and none
/// is in both.
fn check_contacts(offline: &Offline, acknowledged: &Acknowledged) {
    for (contact, seq) in &acknowledged.contacts {
        let live = offline.centre.contact(contact).map(|contact| contact.seq.0);
        let records: &[_] = offline.records.get(contact).map_or(&[], Vec::as_slice);
        let recorded = records.iter().map(|record| record.seq.0);
        let found: Vec<_> = live.into_iter().chain(recorded).collect();
        assert_eq!(
            found,
            [*seq],
            "{contact:?}: an acknowledged contact must be found exactly once"
        );
        assert!(
            live.is_none() || !acknowledged.ended.contains(contact),
            "{contact:?} hung up but is still waiting"
        );
    }
    for (contact, records) in &offline.records {
        assert_eq!(records.len(), 1, "{contact:?} ended twice");
        assert!(
            offline.centre.contact(contact).is_none(),
            "{contact:?} ended but is still waiting"
        );
    }
}

/// Checks that every node has all acknowledged operations, and that all have the same state at
/// their last common index.
///
/// Returns that index and the smallest number of records in any node's segments at that index.
async fn judge(
    cluster: &Cluster,
    stopped: &[Stopped],
    acknowledged: &Acknowledged,
) -> (u64, usize) {
    let mut upto = stopped.iter().map(|stopped| stopped.applied).min().expect("nodes");
    for node in cluster.nodes() {
        let extent = offline::extent(&cluster.data(node)).await;
        // The snapshot may be newer than the rest of a node's log.
        upto = upto.max(extent.snapshot);
        assert!(extent.last >= upto, "node {node}: {extent:?} of {upto}");
    }
    let (mut hashes, mut in_segments) = (Vec::new(), Vec::new());
    for node in cluster.nodes() {
        let offline = offline::restore(&cluster.data(node), upto).await;
        check_contacts(&offline, acknowledged);
        in_segments.push(offline.in_segments);
        hashes.push(format!("{:032x}", offline.centre.state_hash()));
    }
    assert!(hashes.iter().all(|hash| *hash == hashes[0]), "at {upto}: {hashes:?}");
    for stopped in stopped.iter().filter(|stopped| stopped.applied == upto) {
        assert_eq!(stopped.state_hash, hashes[0], "at {upto}");
    }
    (upto, in_segments.into_iter().min().expect("nodes"))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killing_leaders_under_load_loses_nothing_acknowledged() {
    let _turn = Turn::loaded();
    let kills = std::env::var(KILLS).map_or(KILLS_DEFAULT, |text| text.parse().expect("a number"));
    let mut cluster = Cluster::found(3, SMALL);
    cluster.run();
    let clients = Arc::new(Clients::of(&cluster));
    load::configure(&clients).await;
    let load = Load::begin(&clients, 3);

    let began = Instant::now();
    for kill in 0..kills {
        // Once contacts are acknowledged, the leader has logged its role. A leader that returns
        // before it is missed continues its term.
        contacts(&load, &cluster, load.contacts() + CONTACTS_BETWEEN).await;
        let (leader, term) = cluster.leader().expect("contacts are acknowledged");
        cluster.kill(leader);
        // Alternate between restarting before the node is missed and after the others have moved
        // on.
        if kill % 2 == 1 {
            leader_after(&cluster, term).await;
            contacts(&load, &cluster, load.contacts() + CONTACTS_BETWEEN).await;
        }
        cluster.start(leader);
    }
    contacts(&load, &cluster, load.contacts() + CONTACTS_BETWEEN).await;
    let acknowledged = load.end().await;
    let took = began.elapsed();
    until_complete(&clients, &cluster, acknowledged.last).await;
    let stopped = stop_all(&mut cluster, acknowledged.last);

    let (upto, in_segments) = judge(&cluster, &stopped, &acknowledged).await;
    assert!(in_segments > 0, "a node wrote no records");
    eprintln!(
        "{kills} leaders killed in {took:.1?}; {} contacts acknowledged, {} ended, {upto} entries",
        acknowledged.contacts.len(),
        acknowledged.ended.len()
    );
}
