//! Under an old version of the rules this program computes what a program of that version did: the same
//! states, the same events, the same bytes of a snapshot.
//!
//! `rules_N/log` is a log of commands under version N: a length (4 bytes, big-endian) and an encoded entry,
//! again and again. After a length of 0, the log of another cluster begins. `rules_N/expected` is what the
//! release that knew no later version made of it: after some entries, the hash of the state and of all that was
//! said so far. Neither is ever made anew: if this fails, a change is missing its gate (`Command::since`,
//! `Centre::version`), or does something it should not.

use acd::Centre;
use acd::codec;
use acd::event::Event;
use acd::record;
use acd::rejection::Rejection;
use acd::reply::Reply;
use bytes::Bytes;
use prost::Message;
use xxhash_rust::xxh3::{Xxh3, xxh3_128};

/// The encoded entries of each cluster.
fn logs(file: Vec<u8>) -> Vec<Vec<Bytes>> {
    let mut rest = Bytes::from(file);
    let mut logs = vec![Vec::new()];
    while !rest.is_empty() {
        let length = rest.split_to(4);
        match u32::from_be_bytes(length[..].try_into().expect("four bytes")) {
            0 => logs.push(Vec::new()),
            length => logs.last_mut().expect("there is one").push(rest.split_to(length as usize)),
        }
    }
    logs
}

/// Sensible and hostile commands of many cities, with commands of later versions among them, which nobody may
/// notice.
#[test]
fn a_log_of_version_1_means_what_it_meant() {
    check(1);
}

/// What people, front ends, nodes and operators come up with in three cities.
#[test]
fn a_log_of_version_2_means_what_it_meant() {
    check(2);
}

/// The commands, events and refusals that there were when version 3 was released, in the logs of several clusters.
#[test]
fn a_log_of_version_3_means_what_it_meant() {
    check(3);
}

/// Randomised command sequences, and scenarios for islands, busy lines, alarms, credentials, erasure and the audit chain.
#[test]
fn level_4_logs_replay_as_released() {
    check(4);
}

fn check(version: u32) {
    let folder = format!("{}/tests/all/rules_{version}", env!("CARGO_MANIFEST_DIR"));
    let read = |file: &str| std::fs::read(format!("{folder}/{file}")).expect("it is there");
    let found: String = logs(read("log")).iter().map(|log| play(log, version)).collect();
    assert_eq!(found.as_bytes(), read("expected"), "{found}");
}

/// The whole log of a cluster that ran the released program. It has what the log above lacks: people who are limited to teams and
/// queues, a provider, and pages of a CRM. It is that of node 1 in `quorumcall/tests/released/5d74c742.tar.xz`, where `said/check-1` has
/// the state that the released program came to.
#[test]
fn a_cluster_of_version_3_comes_to_the_state_that_it_came_to() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/rules_3/cluster");
    let parts = logs(std::fs::read(path).expect("it is there"));
    assert_eq!(parts.len(), 2);
    let mut centre = Centre::new();
    // Entries that are for Raft alone stand before each part.
    for (first, part) in [2, 1225].into_iter().zip(parts) {
        for (index, entry) in (first..).zip(part) {
            apply(&mut centre, index, entry);
        }
    }
    assert_eq!(format!("{:032x}", centre.state_hash()), "0bf0d2322cd916ffca14d7e39ae94918");
    assert_eq!(centre.version(), 3);
}

/// Applies an entry. Returns the answers and the events.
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

/// What this program makes of the log of a cluster that ends with a version of the rules.
fn play(log: &[Bytes], version: u32) -> String {
    let mut centre = Centre::new();
    let mut said = Xxh3::new();
    let mut found = String::new();
    for (index, entry) in (1..).zip(log.iter().cloned()) {
        let (answers, events) = apply(&mut centre, index, entry);
        for answer in answers {
            // Before version 3, a refusal is compared by the traces it leaves: a program of version 1 could not
            // read commands that came later, and refused them with other words.
            match answer {
                _ if version < 3 => {}
                Ok(reply) => said.update(&codec::reply_to_stored(&reply).encode_to_vec()),
                Err(rejection) => said.update(rejection.code().as_bytes()),
            }
        }
        for event in &events {
            said.update(&codec::event_to_stored(event).encode_to_vec());
        }
        if version >= 4 {
            for record in record::of_entry(&centre, &events) {
                said.update(&codec::encode_record(&record));
            }
        }
        if index % 40 == 0 || index == log.len() as u64 {
            let (state, said) = (centre.state_hash(), said.digest());
            found += &format!("{index} {state:032x} {said:016x}\n");
        }
    }
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    found += &format!("snapshot {:032x} of {} bytes\n", xxh3_128(&bytes), bytes.len());
    assert_eq!(centre.version(), version);
    found
}
