//! Disk rollbacks and cloned data directories, as caused by restoring or copying a machine.

use std::fs;
use std::path::Path;

use node::bootstrap::CONFIG_FILE;
use node::daemon::Daemon;
use node::environment::{SystemClock, TcpAcceptor, WallClock};
use node::setup::NodeSetup;

use crate::common::*;

/// Copies a directory recursively.
fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let to = to.join(entry.file_name());
        match entry.file_type().unwrap().is_dir() {
            true => copy(&entry.path(), &to),
            false => drop(fs::copy(entry.path(), to).unwrap()),
        }
    }
}

/// Waits for an alarm, and returns its text.
async fn wait_for_alarm(cluster: &Cluster, node_id: u64, id: &str) -> String {
    wait_for(id, async || {
        let view = cluster.node(node_id).state().view();
        let found = view.centre().alarms().into_iter().find(|alarm| alarm.id.as_str() == id);
        found.map(|alarm| alarm.text.as_str().to_owned())
    })
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rolled_back_voter_catches_up_and_restores_fault_tolerance() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.reply(1, ADMIN, put_skill("before")).await;
    let leads = wait_for_leader(&cluster).await;
    let (back, other) = (leads % 3 + 1, (leads + 1) % 3 + 1);
    cluster.stop(back).await;
    let (data, older) = (cluster.data(back), cluster.dir.path().join("older"));
    copy(&data, &older);
    cluster.start(back).await;
    for number in 0..20 {
        cluster.reply(leads, ADMIN, put_skill(&format!("lost-{number}"))).await;
    }
    cluster.assert_converged().await;
    cluster.stop(back).await;
    fs::remove_dir_all(&data).unwrap();
    fs::rename(&older, &data).unwrap();
    cluster.start(back).await;
    let text = wait_for_alarm(&cluster, leads, &format!("disk-went-back:{back}")).await;
    assert!(text.contains("disk rollback"), "{text}");
    cluster.assert_converged().await;

    // The two remaining nodes form a quorum.
    cluster.stop(other).await;
    cluster.reply(leads, ADMIN, put_skill("after")).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cloned_disk_is_reported_with_both_addresses() {
    let mut cluster = Cluster::bootstrap("").await;
    let copied = wait_for_leader(&cluster).await % 3 + 1;
    cluster.stop(copied).await;
    let data = cluster.dir.path().join("copy");
    copy(&cluster.data(copied), &data);
    cluster.start(copied).await;

    let acceptor = TcpAcceptor::bind(&format!("{}:0", allocate_loopback_address())).await.unwrap();
    let (address, known) =
        (acceptor.address().unwrap().to_string(), cluster.setup(copied).config.address);
    let config = fs::read_to_string(data.join(CONFIG_FILE)).unwrap();
    fs::write(data.join(CONFIG_FILE), config.replace(&known, &address)).unwrap();
    let setup = NodeSetup::load(&data, SystemClock.now_ms()).unwrap();
    let second = Daemon::start(setup, acceptor).await.unwrap();

    let text = wait_for_alarm(&cluster, copied % 3 + 1, &format!("disk-runs-twice:{copied}")).await;
    assert!(text.contains(&address) && text.contains(&known), "{text}");
    second.stop().await;
    cluster.reply(copied, ADMIN, put_skill("after")).await;
    cluster.assert_converged().await;
}
