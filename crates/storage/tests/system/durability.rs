//! Checks the order of the storage layer's system calls with `strace`.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use bytes::Bytes;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft_rt_tokio::TokioRuntime;
use storage::disk::RealDisk;
use storage::raft::{Entry, EntryBytes, LeaderId, LogId, Payload, Types, Vote};
use storage::{FileLog, LogSettings};

/// The environment variable that holds the traced process's data directory.
const DIR: &str = "QUORUMCALL_TEST_FOLDER";
/// The file to which the traced process writes one line per storage acknowledgement or failure.
const ACK_FILE: &str = "told";
const ROUNDS: u64 = 20;

/// The child process that runs under `strace`: it appends, votes, truncates and purges on a Raft
/// log, and records each acknowledgement.
#[tokio::test]
#[ignore = "run under strace by the tests beside it"]
async fn traced() {
    let dir = std::env::var(DIR).expect("this helper is run by the neighbouring tests");
    let mut acks = OpenOptions::new()
        .create(true)
        .append(true)
        .open(Path::new(&dir).join(ACK_FILE))
        .expect("a file in the directory");
    let mut note = |result: std::io::Result<()>| {
        // One write per line, since the tracer observes writes.
        let word: &[u8] = if result.is_ok() { b"done\n" } else { b"failed\n" };
        acks.write_all(word).expect("a write");
    };
    let settings = LogSettings { chunk_bytes: 2_000, ..Default::default() };
    let mut log =
        FileLog::<TokioRuntime>::open_or_create(&RealDisk::new(&dir), settings).expect("a log");
    for round in 0..ROUNDS {
        let leader_id = LeaderId { term: round + 1, node_id: 1 };
        note(log.save_vote(&Vote { leader_id, committed: true }).await);

        let entry = |index| Entry {
            log_id: LogId::new(leader_id, index),
            payload: Payload::Normal(EntryBytes(Bytes::from_static(&[7; 100]))),
        };
        let (sender, flushed) = Types::<TokioRuntime>::oneshot();
        let entries = [entry(2 * round), entry(2 * round + 1), entry(2 * round + 2)];
        let last = entries[1].log_id;
        let appended = log.append(entries, IOFlushed::signal(sender)).await;
        let flushed = flushed.await.expect("the result is always reported");
        note(appended.and(flushed));
        note(log.truncate_after(Some(last)).await);
        if round % 8 == 7 {
            // A purge does not wait for the disk; the next operation reports any failure.
            let _ = log.purge(last).await;
        }
    }
}

/// Runs the storage test's child process under `strace`. Returns the `strace` output and the
/// acknowledgements that the child recorded.
fn trace(dir: &Path, extra_args: &[&str]) -> (String, Vec<String>) {
    test_support::require_program("strace", "strace");
    let output = dir.join("strace.out");
    let status = Command::new("strace")
        .args(["-f", "-y", "-o"])
        .arg(&output)
        .args(["-e", "trace=write,writev,pwrite64,fdatasync,fsync,unlink,unlinkat"])
        .args(extra_args)
        .arg(std::env::current_exe().expect("the test binary's path"))
        .args(["--exact", "durability::traced", "--ignored", "--quiet"])
        .env(DIR, dir)
        .output();
    let acks = fs::read_to_string(dir.join(ACK_FILE)).unwrap_or_default();
    let output_of = status.expect("strace starts");
    let lines = fs::read_to_string(&output).unwrap_or_default();
    let stderr = String::from_utf8_lossy(&output_of.stderr);
    let has_traced = !acks.is_empty() && lines.contains("fdatasync");
    assert!(has_traced, "no sync was traced; this test needs permission to use ptrace: {stderr}");
    (lines, acks.lines().map(String::from).collect())
}

/// A system call that matters for durability.
#[derive(Clone, Debug, PartialEq)]
enum Call {
    WriteLog,
    SyncedLog,
    RemoveLog,
    Acknowledged,
}

/// Parses `strace` output, ordering writes by their start and syncs by their completion.
fn calls(lines: &str) -> Vec<Call> {
    let mut calls = Vec::new();
    let mut syncing = Vec::new();
    for line in lines.lines() {
        let (process, call) = line.split_once(' ').expect("strace -f prints the PID first");
        let call = call.trim_start();
        let of_log = call.contains("/log/r-");
        if call.starts_with("fdatasync(") && of_log {
            if call.ends_with("<unfinished ...>") {
                syncing.push(process);
            } else if call.ends_with("= 0") {
                calls.push(Call::SyncedLog);
            }
        } else if call.starts_with("<... fdatasync resumed>") {
            let was_log = syncing.iter().position(|other| *other == process);
            if was_log.map(|at| syncing.swap_remove(at)).is_some() && call.ends_with("= 0") {
                calls.push(Call::SyncedLog);
            }
        } else if call.contains("write") && of_log {
            calls.push(Call::WriteLog);
        } else if call.starts_with("unlink") && of_log {
            calls.push(Call::RemoveLog);
        } else if call.starts_with("write(") && call.contains("/told>") {
            calls.push(Call::Acknowledged);
        }
    }
    calls
}

fn dir() -> (tempfile::TempDir, PathBuf) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let path = dir.path().to_path_buf();
    (dir, path)
}

#[test]
fn writes_are_acknowledged_only_after_sync() {
    let (_dir, path) = dir();
    let (lines, acks) = trace(&path, &[]);
    let calls = calls(&lines);
    let rounds = ROUNDS as usize;
    assert_eq!(acks, vec!["done"; 3 * rounds]);

    let (mut unsynced, mut syncs, mut tellings, mut removals) = (0, 0, 0, 0);
    for call in &calls {
        match call {
            Call::WriteLog => unsynced += 1,
            Call::SyncedLog => (unsynced, syncs) = (0, syncs + 1),
            // Files may be deleted only once the purge is durable.
            Call::RemoveLog => {
                removals += 1;
                assert!(syncs > tellings, "removed before the sync: {calls:?}");
            }
            Call::Acknowledged => {
                tellings += 1;
                assert_eq!(unsynced, 0, "acknowledged before the sync: {calls:?}");
                assert!(syncs >= tellings, "acknowledged without a sync: {calls:?}");
            }
        }
    }
    assert_eq!(tellings, acks.len());
    assert!(removals > 0, "nothing was purged");
}

#[test]
fn failed_sync_fails_all_later_operations() {
    let (_dir, path) = dir();
    let inject = ["-e", "inject=fdatasync:error=EIO:when=20+"];
    let (_, acks) = trace(&path, &inject);
    let done = acks.iter().take_while(|word| *word == "done").count();
    assert!(done > 5, "{acks:?}");
    assert!(done < acks.len(), "no sync failed: {acks:?}");
    assert!(acks[done..].iter().all(|word| word == "failed"), "{acks:?}");
}
