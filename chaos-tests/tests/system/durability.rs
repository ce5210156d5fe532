//! Checks the order of the daemon's system calls with `strace`.

use std::fs;
use std::process::Command;

use acd::command::ConfigCommand;
use acd::ids::{PrincipalId, SkillId};
use acd::text::Label;
use node::submit::Answer;
use test_support::ClusterPermit;

use crate::client::Clients;
use crate::cluster::{ADMIN, Cluster};
use crate::load::by_admin;

const COMMANDS: usize = 40;
/// Minimum size, in bytes, of a socket write that may be a reply to the client. Encrypted HTTP/2
/// control frames are shorter: 39 bytes for a ping and 35 for a window update.
const REPLY_BYTES_MIN: u64 = 45;

/// A traced system call that matters for checking that the log is synced before a reply is sent.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Syscall {
    /// A command's entry is written to the log.
    Write(usize),
    /// An fsync of the Raft log has returned.
    Synced,
    /// Data that may be a reply is sent to the client.
    Send,
}

fn text(number: usize) -> String {
    format!("evidence-number-{number:04}")
}

/// Parses the log writes, syncs and socket sends in `strace` output. A write is ordered by its
/// start, a sync by its end.
fn calls(trace: &str) -> Vec<Syscall> {
    let mut calls = Vec::new();
    let mut syncing: Vec<&str> = Vec::new();
    for line in trace.lines() {
        let Some((process, call)) = line.split_once(' ') else { continue };
        let call = call.trim_start();
        let of_log = call.contains("/log/r-");
        if call.starts_with("fdatasync(") && of_log {
            if call.ends_with("<unfinished ...>") {
                syncing.push(process);
            } else if call.ends_with("= 0") {
                calls.push(Syscall::Synced);
            }
        } else if call.starts_with("<... fdatasync resumed>") {
            let was_log = syncing.iter().position(|other| *other == process);
            if was_log.map(|at| syncing.swap_remove(at)).is_some() && call.ends_with("= 0") {
                calls.push(Syscall::Synced);
            }
        } else if of_log {
            calls.extend((0..COMMANDS).filter(|n| call.contains(&text(*n))).map(Syscall::Write));
        } else if call.contains("<TCP") || call.contains("<socket:") {
            let sent = call.rsplit_once("= ").and_then(|(_, sent)| sent.trim().parse().ok());
            // A call that is split across trace lines always counts.
            if sent.is_none_or(|sent: u64| sent >= REPLY_BYTES_MIN) {
                calls.push(Syscall::Send);
            }
        }
    }
    calls
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reply_is_sent_only_after_log_sync() {
    test_support::require_program("strace", "strace");
    let _turn = ClusterPermit::acquire_loaded();
    let mut cluster = Cluster::bootstrap_with(1, "");
    let trace = cluster.bootstrap_path().join("strace.out");
    let daemon = cluster.command(1);
    let traced = Command::new("strace")
        .args(["-f", "-y", "-s", "2000", "-o"])
        .arg(&trace)
        .args(["-e", "trace=write,writev,sendto,sendmsg,pwrite64,fdatasync"])
        .arg(daemon.get_program())
        .args(daemon.get_args())
        .env_remove("QUORUMCALL_LOG")
        // Otherwise the daemon re-executes itself, which only lengthens the trace.
        .env("MIMALLOC_ALLOW_THP", "0")
        .stderr(cluster.log_file(1))
        .spawn()
        .expect("strace starts");
    cluster.register_process(1, traced);
    let may_trace = tokio::task::block_in_place(|| cluster.wait_for_startup(1));
    assert!(may_trace, "this test needs permission to use ptrace: {}", cluster.log(1));
    cluster.wait_for_log(1, "cluster bootstrap complete");
    let clients = Clients::for_cluster(&cluster);
    let operator = PrincipalId::new(ADMIN).expect("a valid name");
    let mut conversation = clients.open_stream(1, &operator).await;
    for number in 0..COMMANDS {
        let name = Label::new(&text(number)).expect("a valid name");
        let skill = SkillId::new(&format!("skill-{number}")).expect("a valid name");
        let put = by_admin(ConfigCommand::PutSkill { skill, name, expected: None });
        let answer = conversation.submit(&put).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
    }
    cluster.stop_traced(1);
    let calls = calls(&fs::read_to_string(&trace).expect("the strace output"));

    // With one command in flight, nothing may be sent between the write of its entry and the sync,
    // and its reply must be sent between the sync and the next write.
    let begin = calls.iter().position(|call| *call == Syscall::Write(0)).expect("the first entry");
    let mut waiting = None;
    let mut answers = 0;
    for call in &calls[begin..] {
        match call {
            Syscall::Write(number) => {
                assert_eq!(
                    *number, answers,
                    "written before the previous command was acknowledged: {calls:?}"
                );
                waiting = Some((*number, false));
            }
            Syscall::Synced => waiting = waiting.map(|(number, _)| (number, true)),
            // If no command is pending, this is the remainder of a fragmented reply.
            Syscall::Send => {
                if let Some((number, synced)) = waiting.take() {
                    assert!(synced, "the response to {number} was sent before the sync: {calls:?}");
                    answers = number + 1;
                }
            }
        }
    }
    assert_eq!(answers, COMMANDS, "{calls:?}");
}
