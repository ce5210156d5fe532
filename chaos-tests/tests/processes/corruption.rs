//! Starting a node whose disk was corrupted or modified while it was stopped.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use acd::time::LogTime;
use node::environment::RealDisk;
use storage::records::{
    PAGE_MAX, RecordQuery, RecordStore, SORTED_INDEX_DIR, SearchKey, SortedIndex,
};
use test_support::ClusterPermit;

use crate::client::Clients;
use crate::cluster::{Cluster, copy_dir};
use crate::load::{self, Load, put_skill};
use crate::{POLL_INTERVAL, SMALL_LOG_SETTINGS, WAIT_TIMEOUT, wait_for_contacts};

/// Number of record segment files that a node writes before its disk is corrupted.
const SEGMENTS: usize = 3;
/// Number of contacts enqueued after the record segments are written, so that the log extends past
/// the snapshot.
const CONTACTS: usize = 100;

/// A stopped node, with a pristine copy of its data directory.
struct StoppedNode {
    cluster: Cluster,
    pristine: PathBuf,
}

impl StoppedNode {
    async fn stopped() -> Self {
        let mut cluster = Cluster::bootstrap_with(1, SMALL_LOG_SETTINGS);
        cluster.start_all();
        let clients = Arc::new(Clients::for_cluster(&cluster));
        load::configure(&clients).await;
        let load = Load::start_with_large_contacts(&clients, 1);
        wait_for_segments(&load, &cluster).await;
        load.stop_load().await;
        cluster.stop(1);
        let pristine = cluster.bootstrap_path().join("good");
        copy_dir(&cluster.data_path(1), &pristine);
        Self { cluster, pristine }
    }

    /// Resets the data directory from the pristine copy.
    fn reset_data_dir(&self) -> PathBuf {
        let data = self.cluster.data_path(1);
        fs::remove_dir_all(&data).expect("the entry exists");
        copy_dir(&self.pristine, &data);
        data
    }

    /// Asserts that the node fails to start, with exit code `code` and every string of `expected`
    /// in its output.
    fn assert_start_fails(&self, code: i32, expected: &[&str]) {
        let (exit, output) = self.cluster.refused(1);
        assert_eq!(exit, code, "{output}");
        for expected in expected {
            assert!(output.contains(expected), "`{expected}` is not in: {output}");
        }
    }

    /// Asserts that the node starts, logs `expected`, and accepts a command.
    async fn assert_starts(&mut self, expected: &str) {
        let before = self.cluster.log(1).len();
        self.cluster.start(1);
        let clients = Clients::for_cluster(&self.cluster);
        clients.must_commit(1, &put_skill("afterwards")).await;
        self.cluster.stop(1);
        let output = self.cluster.log(1).split_off(before);
        assert!(output.contains(expected), "`{expected}` is not in: {output}");
    }
}

/// Waits until every node has written several record segments, followed by further log entries.
async fn wait_for_segments(load: &Load, cluster: &Cluster) {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    let count = |node| list_files(&cluster.data_path(node).join("records"), ".seg").len();
    while !cluster.nodes().all(|node| count(node) >= SEGMENTS) {
        assert!(Instant::now() < deadline, "no segments are written");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    wait_for_contacts(load, cluster, load.contact_count() + CONTACTS).await;
}

/// Returns the files in `dir` whose names end with `suffix`, sorted, or an empty list if the
/// directory does not exist.
fn list_files(dir: &Path, suffix: &str) -> Vec<PathBuf> {
    let Ok(files) = fs::read_dir(dir) else { return Vec::new() };
    let files = files.map(|file| file.expect("a file").path());
    let mut files: Vec<_> = files.filter(|file| file.to_string_lossy().ends_with(suffix)).collect();
    files.sort();
    files
}

/// Counts the records in a node's data directory. Returns the number found through the record
/// index, and the total number.
fn count_records(data_dir: &Path) -> (u64, u64) {
    let disk = RealDisk::new(data_dir);
    let index = SortedIndex::open(disk.clone()).expect("an index");
    let store = RecordStore::open(Arc::new(disk), Box::new(index)).expect("valid records");
    let (from, to) = (LogTime(0), LogTime(u64::MAX));
    let mut query = RecordQuery { by: SearchKey::Time, from, to, limit: PAGE_MAX, after: None };
    let mut found = 0;
    loop {
        let page = store.find(&query).expect("a valid index");
        found += page.records.len() as u64;
        query.after = page.next;
        if query.after.is_none() {
            break;
        }
    }
    (found, store.segments().iter().filter_map(|segment| segment.records).sum())
}

/// Flips a bit at `per_mille` thousandths of the file's length.
fn flip_bit(file: &Path, per_mille: usize) {
    let mut bytes = fs::read(file).expect("a file");
    let at = (bytes.len() - 1) * per_mille / 1_000;
    bytes[at] ^= 0x40;
    fs::write(file, bytes).expect("a file");
}

fn name(file: &Path) -> &str {
    file.file_name().and_then(|name| name.to_str()).expect("file names are UTF-8")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_data_is_rejected_or_repaired() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut node = StoppedNode::stopped().await;

    // The log: only an incomplete record is truncated.
    let chunk = list_files(&node.reset_data_dir().join("log"), ".wal").pop().expect("a chunk");
    let mut bytes = fs::read(&chunk).expect("a chunk");
    bytes.extend([0, 0, 0, 1]);
    fs::write(&chunk, bytes).expect("a chunk");
    node.assert_starts("discarding incomplete log record").await;
    for per_mille in [100, 500, 990, 1_000] {
        let chunk = list_files(&node.reset_data_dir().join("log"), ".wal").pop().expect("a chunk");
        flip_bit(&chunk, per_mille);
        let expected =
            ["E-LOG-DAMAGED", name(&chunk), "except for `island`, `backups` and `recording-store`"];
        node.assert_start_fails(1, &expected);
    }
    let chunk = list_files(&node.reset_data_dir().join("log"), ".wal").pop().expect("a chunk");
    let length = fs::metadata(&chunk).expect("a chunk").len();
    let shorter = fs::OpenOptions::new().write(true).open(&chunk).expect("a chunk");
    shorter.set_len(length - 100).expect("the file can be truncated");
    node.assert_start_fails(1, &["E-LOG-DAMAGED", "its tail is missing"]);
    fs::remove_dir_all(node.reset_data_dir().join("log")).expect("a log");
    node.assert_start_fails(1, &["E-LOG-DAMAGED"]);
    fs::write(node.reset_data_dir().join("log/copy of r-1.wal"), b"").expect("a file");
    node.assert_start_fails(1, &["E-STRANGE-FILE", "copy of r-1.wal"]);

    // A snapshot, which is the only copy of the log before it.
    for per_mille in [1, 500, 1_000] {
        let snapshot = list_files(&node.reset_data_dir().join("snapshots"), ".snap")
            .pop()
            .expect("a snapshot");
        flip_bit(&snapshot, per_mille);
        node.assert_start_fails(1, &["E-SNAPSHOT-DAMAGED", name(&snapshot), "rejoin the cluster"]);
    }

    // Records: the node runs without them.
    for per_mille in [1, 700] {
        let segment = list_files(&node.reset_data_dir().join("records"), ".seg").remove(0);
        flip_bit(&segment, per_mille);
        // Without its index, the node reads every segment.
        fs::remove_dir_all(node.cluster.data_path(1).join(SORTED_INDEX_DIR)).expect("an index");
        let expected = format!(
            "{} is corrupt",
            segment
                .strip_prefix(node.cluster.data_path(1))
                .expect("the path is inside the directory")
                .display()
        );
        node.assert_starts(&expected).await;
    }

    // The record index is rebuilt.
    for per_mille in [0, 500, 1_000] {
        let index = list_files(&node.reset_data_dir().join(SORTED_INDEX_DIR), ".index").remove(0);
        flip_bit(&index, per_mille);
        node.assert_starts("node is running").await;
        let (found, existing) = count_records(&node.cluster.data_path(1));
        assert_eq!(found, existing, "{per_mille}");
    }

    wrong_dir_is_rejected_with_hint(&node);
    second_process_on_dir_is_rejected(node).await;
}

fn wrong_dir_is_rejected_with_hint(node: &StoppedNode) {
    let other = Cluster::bootstrap_with(1, "");

    // The identity and settings of another cluster with this data, and the reverse.
    let data = node.reset_data_dir();
    for file in ["node.identity", "founding.toml"] {
        fs::copy(other.data_path(1).join(file), data.join(file)).expect("a copy");
    }
    node.assert_start_fails(2, &["E-FOUNDED-BEFORE", "move founding.toml elsewhere"]);
    fs::remove_file(data.join("founding.done.toml")).expect("a file");
    node.assert_start_fails(1, &["E-MARKER-OF-ANOTHER", "mount this node's disk"]);

    // A wiped disk with every file from `bootstrap` restored except `founding.toml`.
    let data = node.reset_data_dir();
    for dir in ["log", "snapshots", "records", SORTED_INDEX_DIR] {
        fs::remove_dir_all(data.join(dir)).expect("a folder");
    }
    for file in ["marker", "log-mark"] {
        fs::remove_file(data.join(file)).expect("a file");
    }
    node.assert_start_fails(1, &["E-NO-MARKER", "rejoin the cluster"]);
    // Only the marker is missing, and `founding.toml` has been restored.
    let data = node.reset_data_dir();
    fs::remove_file(data.join("marker")).expect("a marker");
    fs::rename(data.join("founding.done.toml"), data.join("founding.toml")).expect("a founding");
    node.assert_start_fails(1, &["E-NO-MARKER"]);
    let data = node.reset_data_dir();
    flip_bit(&data.join("marker"), 500);
    node.assert_start_fails(1, &["E-MARKER-DAMAGED", "stop using this disk"]);

    // A key that is readable by other users.
    let identity = node.reset_data_dir().join("node.identity");
    let exposed = std::os::unix::fs::PermissionsExt::from_mode(0o644);
    fs::set_permissions(&identity, exposed).expect("the test owns the resource");
    node.assert_start_fails(2, &["E-IDENTITY-EXPOSED", "chmod 600"]);
}

async fn second_process_on_dir_is_rejected(node: StoppedNode) {
    node.reset_data_dir();
    let StoppedNode { mut cluster, .. } = node;
    cluster.start(1);
    Clients::for_cluster(&cluster).must_commit(1, &put_skill("there")).await;
    let (code, output) = cluster.refused(1);
    assert_eq!(code, 3, "{output}");
    assert!(output.contains("E-LISTEN-IN-USE"), "{output}");

    // On another port, startup gets as far as opening the log.
    let settings = cluster.data_path(1).join("node.toml");
    let text = fs::read_to_string(&settings).expect("node.toml");
    let host = cluster.addresses[0].rsplit_once(':').expect("host:port").0;
    let listen = text.lines().find(|line| line.starts_with("listen")).expect("a listen address");
    let text = text.replace(listen, &format!("listen = \"{host}:0\""));
    fs::write(&settings, text).expect("node.toml");
    let (code, output) = cluster.refused(1);
    assert_eq!(code, 3, "{output}");
    assert!(output.contains("E-LOG-IN-USE"), "{output}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_segment_is_fetched_from_peer() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut cluster = Cluster::bootstrap_with(3, SMALL_LOG_SETTINGS);
    cluster.start_all();
    let clients = Arc::new(Clients::for_cluster(&cluster));
    load::configure(&clients).await;
    let load = Load::start_with_large_contacts(&clients, 3);
    wait_for_segments(&load, &cluster).await;
    load.stop_load().await;
    cluster.stop(1);
    let dir = cluster.data_path(1).join("records");
    let segments = list_files(&dir, ".seg");
    assert!(segments.len() >= 3, "{segments:?}");
    let range = segment_range(&segments[1]);
    let read = |data: PathBuf| {
        let index = Box::new(storage::records::MemoryIndex::default());
        let store = storage::RecordStore::open(Arc::new(RealDisk::new(&data)), index);
        store.expect("records").records(range.clone()).expect("the records are readable")
    };
    let before = read(cluster.data_path(1));
    fs::rename(&segments[1], dir.join("aside")).expect("the file can be moved");
    cluster.start(1);
    let deadline = Instant::now() + WAIT_TIMEOUT;
    // Nodes cut segments at different entries, so the range may come back as several files.
    let is_covered = || {
        let present: Vec<_> =
            list_files(&dir, ".seg").iter().map(|file| segment_range(file)).collect();
        range.clone().all(|index| present.iter().any(|segment| segment.contains(&index)))
    };
    while !is_covered() {
        assert!(Instant::now() < deadline, "{}", cluster.log(1));
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    cluster.stop(1);
    assert_eq!(read(cluster.data_path(1)), before);
}

/// Returns the log indexes that a segment covers, from its file name `FROM-TO.seg`.
fn segment_range(segment: &Path) -> std::ops::RangeInclusive<u64> {
    let name = segment.file_stem().and_then(|name| name.to_str()).expect("a name");
    let (from, to) = name.split_once('-').expect("a range");
    from.parse().expect("an index")..=to.parse().expect("an index")
}
