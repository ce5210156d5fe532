//! Messages on disk: erasure at every site, backfill, backup and restore.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Instant;

use acd::record::Record;
use proto::api::v1::search_messages_request::Only;
use proto::stored::v1::MessageContent;
use storage::disk::RealDisk;
use storage::records::{MemoryIndex, RECORD_DIR, RecordStore};
use test_support::{ClusterPermit, quorumcall_binary};

use super::reads::{chat_of, client_at, close_chat, configure, receive, search, texts, transcript};
use super::unhandled::{list, set_aside, submit_mail};
use crate::sites::{TEST_TIMEOUT, bootstrap_three_sites};

const SECRET: &str = "my passport is QX-7391-ZK";
const RETAINED: [&str; 2] = ["I lost my passport", "I have found it"];

/// The text of a set-aside message, which is retained too.
const SET_ASIDE: &str = "taras is away";

/// Returns the files at or below `path` that contain `SECRET` as plain text.
fn files_with_secret(path: &Path) -> Vec<PathBuf> {
    // The log's files are too large for an unoptimised search.
    let grep = Command::new("grep").args(["-rlsF", SECRET]).arg(path).env("LC_ALL", "C").output();
    String::from_utf8_lossy(&grep.expect("grep starts").stdout).lines().map(Into::into).collect()
}

/// Returns the texts in a node's record segments, which are compressed.
fn recorded_texts(data_dir: &Path) -> Vec<String> {
    // Opening a store would delete the running node's temporary files, so this reads a copy.
    let copy = tempfile::tempdir().expect("a directory");
    let records = copy.path().join(RECORD_DIR);
    fs::create_dir(&records).expect("writable");
    for file in fs::read_dir(data_dir.join(RECORD_DIR)).into_iter().flatten().flatten() {
        if file.path().extension().is_some_and(|extension| extension == "seg") {
            fs::copy(file.path(), records.join(file.file_name())).expect("a segment");
        }
    }
    let disk = Arc::new(RealDisk::new(copy.path()));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).expect("valid segments");
    let records =
        store.segments().into_iter().flat_map(|it| store.records(it.from..=it.to).unwrap());
    let texts = records.filter_map(|logged| match logged.record {
        Record::Message(message) => Some(message.posted()?.content.text.clone()),
        _ => None,
    });
    texts.filter(|text| text != SET_ASIDE).collect()
}

/// Waits until a data directory has the retained messages, and no trace of the erased ones.
fn wait_until_erased(data_dir: &Path) {
    let start = Instant::now();
    while recorded_texts(data_dir) != RETAINED || !files_with_secret(data_dir).is_empty() {
        assert!(
            start.elapsed() < TEST_TIMEOUT,
            "{data_dir:?}: {:?}, {:?}",
            recorded_texts(data_dir),
            files_with_secret(data_dir)
        );
        test_support::back_off(start);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn erased_messages_leave_every_site_and_others_survive_a_restore() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut cluster, operator) = bootstrap_three_sites("message-erasure");
    configure(&cluster, &operator);
    let [backup, erased, ca] = ["backup.qc", "erased.txt", "cluster/ca.pem"]
        .map(|name| cluster.dir().join(name).display().to_string());
    // A linearizable read waits until the node knows the gateway's role.
    for node in cluster.nodes() {
        let endpoint = cluster.endpoint(node).expect("a node");
        operator.run_ok(&["--endpoint", endpoint, "queue", "list", "--linearizable"]);
    }
    let gateway = client_at(&cluster, "gateway", 1);
    let closed = receive(&gateway, "web", "olena", SECRET).await;
    close_chat(&cluster, &closed).await;
    let live = receive(&gateway, "mail", "olena", SECRET).await;
    let retained = receive(&gateway, "mail", "petro", RETAINED[0]).await;
    for node in cluster.nodes() {
        let client = client_at(&cluster, "gateway", node);
        assert_eq!(texts(&transcript(&client, &live).await), [SECRET]);
        assert!(!files_with_secret(&cluster.data_dir(node)).is_empty());
    }

    // One site misses a message and the erasure. Olena's last message is in no segment yet.
    cluster.kill(3);
    let aside = set_aside(&gateway, "taras").await;
    receive(&gateway, "mail", "petro", RETAINED[1]).await;
    operator.run_ok(&["snapshot", "save", &backup, "--without-authority", "--clear-text"]);
    receive(&gateway, "mail", "olena", SECRET).await;
    operator.run_ok(&["customer", "erase", "olena", "--yes", "--erased", &erased]);
    let check_reads = async |client: client::Client, notices: &[&str]| {
        assert_eq!(texts(&transcript(&client, &retained).await), [&RETAINED[..], notices].concat());
        assert_eq!(texts(&search(&client, "passport").await), RETAINED[..1]);
        assert_eq!(texts(&list(&client, Only::SetAside).await), [SET_ASIDE]);
        let bounce = MessageContent { text: SECRET.into(), is_echo: true, ..Default::default() };
        assert_eq!(submit_mail(&client, "olena", bounce).await, None);
        assert_eq!(transcript(&client, &closed).await, []);
        assert_eq!(transcript(&client, &live).await, []);
        assert_eq!(client.ask(chat_of("olena")).await.unwrap().messages, []);
    };
    check_reads(gateway, &[]).await;

    // Node 1 keeps running, node 2 crashes, and node 3 returns after the others have purged their logs.
    cluster.kill(2);
    cluster.start(2).expect("the node starts");
    [1, 2].into_iter().for_each(|node| wait_until_erased(&cluster.data_dir(node)));
    cluster.start(3).expect("the node starts");
    wait_until_erased(&cluster.data_dir(3));
    check_reads(client_at(&cluster, "gateway", 3), &[]).await;
    for node in cluster.nodes() {
        assert!(files_with_secret(&cluster.log_path(node)).is_empty());
    }

    // Nodes restart from their purged logs.
    cluster.nodes().for_each(|node| cluster.kill(node));
    cluster.start_all().expect("the nodes start");
    check_reads(client_at(&cluster, "gateway", 2), &[]).await;

    let plan = || operator.run_ok(&["customer", "erase", "+380441234567", "--dry-run"]);
    assert!(!plan().contains("on the PBX is NOT ERASED"));

    // All disks are lost, and the backup predates the erasure. The list has a generated key.
    let key = cluster.dir().join("recovery.key");
    fs::write(&key, operator.run_ok(&["snapshot", "key"])).expect("writable");
    cluster.nodes().for_each(|node| cluster.kill(node));
    let data = cluster.data_dir(1);
    fs::remove_dir_all(&data).expect("removable");
    let mut restore = Command::new(quorumcall_binary());
    restore.args(["node", "restore", &backup, "--site", "kyiv", "--profile", "metro"]);
    restore.args(["--listen", cluster.endpoint(1).expect("a node"), "--authority", &ca]);
    restore.arg("--erased-passphrase-file").arg(&key);
    let output = restore.args(["--erased", &erased, "--data"]).arg(&data).output();
    assert!(output.as_ref().is_ok_and(|output| output.status.success()), "{output:?}");
    assert_eq!(fs::read(data.join("recovery.key")).ok(), fs::read(&key).ok());
    wait_until_erased(&data);
    cluster.start(1).expect("the node starts");
    let notice = "Restored from a backup: this conversation may already have been answered.";
    check_reads(client_at(&cluster, "gateway", 1), &[notice]).await;
    assert!(plan().contains("on the PBX is NOT ERASED"));
    operator.run_ok(&["message", "release", aside.as_str(), "--yes"]);
    assert!(transcript(&client_at(&cluster, "gateway", 1), &aside).await[0].released);
}
