//! Tests that at an old feature level this binary computes exactly what the release of that level
//! did: the same states, events and snapshot bytes.
//!
//! `rules_N/log` is a command log at level N: a sequence of encoded entries, each prefixed with a
//! 4-byte big-endian length. A length of 0 starts the log of another cluster. `rules_N/expected` is
//! the output of the release whose highest level was N: the hash of the state and of all output so
//! far, at selected entries.
//!
//! Never regenerate either file. A failure means that a change lacks its feature-level gate
//! (`Command::since`, `Centre::version`) or has an unintended effect.

use acd::Centre;
use acd::codec;
use acd::event::Event;
use acd::record;
use acd::rejection::Rejection;
use acd::reply::Reply;
use bytes::Bytes;
use prost::Message;
use xxhash_rust::xxh3::{Xxh3, xxh3_128};

/// Splits a test fixture file into one command log per cluster. Each encoded entry has a 4-byte
/// length prefix, and a length of 0 starts the next log.
fn logs(file: Vec<u8>) -> Vec<Vec<Bytes>> {
    let mut rest = Bytes::from(file);
    let mut logs = vec![Vec::new()];
    while !rest.is_empty() {
        let length = rest.split_to(4);
        match u32::from_be_bytes(length[..].try_into().expect("four bytes")) {
            0 => logs.push(Vec::new()),
            length => logs
                .last_mut()
                .expect("at least one element exists")
                .push(rest.split_to(length as usize)),
        }
    }
    logs
}

/// Tests that feature level 1 logs give the same results as in the release of that level. The logs
/// hold valid and hostile commands from many sites, and commands of later levels, which must have
/// no effect.
#[test]
fn level_1_logs_replay_as_released() {
    check(1);
}

/// Tests that feature level 2 logs give the same results as in the release of that level. The logs
/// hold random commands from users, ingresses, nodes and operators at three sites.
#[test]
fn level_2_logs_replay_as_released() {
    check(2);
}

/// Tests that feature level 3 logs give the same results as in the release of that level. The logs
/// come from several clusters and cover that release's commands, events and rejections.
#[test]
fn level_3_logs_replay_as_released() {
    check(3);
}

/// Tests that feature level 4 logs give the same results as in the release of that level. The logs
/// hold random commands and scenarios for island mode, busy phones, alarms, credentials, erasure
/// and the audit chain.
#[test]
fn level_4_logs_replay_as_released() {
    check(4);
}

/// Tests that feature level 5 logs give the same results as in the release of that level. The logs
/// hold random commands and scenarios for that level's features, such as campaigns, conversations,
/// IVR flows, incidents and reviews.
#[test]
fn level_5_logs_replay_as_released() {
    check(5);
}

/// Tests that feature level 6 logs give the same results as in the release of that level. The logs
/// hold random commands, and scenarios for that level's features and for the behaviour that level 7
/// changes, such as outbound calls, campaigns, sign-in, phone logins, call controls and erasure.
#[test]
fn level_6_logs_replay_as_released() {
    check(6);
}

fn check(version: u32) {
    let dir = format!("{}/tests/all/rules_{version}", env!("CARGO_MANIFEST_DIR"));
    let read = |file: &str| std::fs::read(format!("{dir}/{file}")).expect("the entry exists");
    let found: String = logs(read("log")).iter().map(|log| replay_log(log, version)).collect();
    assert_eq!(found.as_bytes(), read("expected"), "{found}");
}

/// Tests that replaying the log of a real cluster that ran the feature level 3 release reaches the
/// same state hash as that release. The log covers features missing from the generated logs: scoped
/// principals, an OpenID provider and screen pops.
///
/// It is the log of node 1 in `quorumcall/tests/released/5d74c742.tar.gz`, where `said/check-1`
/// holds the state that the released binary reached.
#[test]
fn level_3_cluster_reaches_released_state() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/rules_3/cluster");
    let parts = logs(std::fs::read(path).expect("the entry exists"));
    assert_eq!(parts.len(), 2);
    let mut centre = Centre::new();
    // Each part is preceded by Raft-internal entries.
    for (first, part) in [2, 1225].into_iter().zip(parts) {
        for (index, entry) in (first..).zip(part) {
            apply(&mut centre, index, entry);
        }
    }
    assert_eq!(format!("{:032x}", centre.state_hash()), "0bf0d2322cd916ffca14d7e39ae94918");
    assert_eq!(centre.version(), 3);
}

/// Decodes a log entry, applies it to `centre` at `index`, and returns the resulting replies and
/// events.
fn apply(
    centre: &mut Centre,
    index: u64,
    entry: Bytes,
) -> (Vec<Result<Reply, Rejection>>, Vec<Event>) {
    let entry = codec::decode_entry(entry).expect("an entry");
    let (mut answers, mut events) = (Vec::new(), Vec::new());
    centre.begin(index, entry.stamp);
    for submission in &entry.submissions {
        answers.push(centre.execute_encoded(submission, &mut events));
    }
    centre.end(&mut events);
    (answers, events)
}

/// Replays the log of a cluster that ends at feature level `level`. Returns a text listing of the
/// state and output hashes at every 40th entry and the last, followed by the hash of the final
/// snapshot.
fn replay_log(log: &[Bytes], level: u32) -> String {
    let mut centre = Centre::new();
    let mut output = Xxh3::new();
    let mut found = String::new();
    for (index, entry) in (1..).zip(log.iter().cloned()) {
        let (answers, events) = apply(&mut centre, index, entry);
        for answer in answers {
            // Below level 3, compare rejections only by their effects. A level 1 binary could not
            // decode later commands and rejected them with different messages.
            match answer {
                _ if level < 3 => {}
                Ok(reply) => output.update(&codec::reply_to_stored(&reply).encode_to_vec()),
                Err(rejection) => output.update(rejection.code().as_bytes()),
            }
        }
        for event in &events {
            output.update(&codec::event_to_stored(event).encode_to_vec());
        }
        if level >= 4 {
            for record in record::of_entry(&centre, &events) {
                output.update(&codec::encode_record(&record));
            }
        }
        if index % 40 == 0 || index == log.len() as u64 {
            let (state, output) = (centre.state_hash(), output.digest());
            found += &format!("{index} {state:032x} {output:016x}\n");
        }
    }
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    found += &format!("snapshot {:032x} of {} bytes\n", xxh3_128(&bytes), bytes.len());
    assert_eq!(centre.version(), level);
    found
}
