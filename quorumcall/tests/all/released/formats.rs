//! Checks that, before the upgrade is finalised, nodes write only files that release 57352271 knows.
//!
//! After a rollback, that release would reject a newer format, and would not erase customer data
//! from an unknown file. If this test fails, gate the new file or format on feature level 7.
//! `acd`'s replay of level 6 logs checks the bytes of records, events and snapshots, and
//! [`super::rollback`] runs the released binary itself.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

use proto::stored::v1::{RecordingMetadata, RecordingPart};
use storage::recordings::RecordingStore;

use super::cluster::{NODES, ReleasedCluster, current_binary};
use super::customer_data::Customer;
use super::environment::{AFTER_LEVEL_6, run_at};
use super::level_6::{FIXTURE, LEVEL};

const CUSTOMER: Customer = Customer { id: "new", number: "+380677770001", marker: "quetzalcoatl" };

/// Kinds of file that the release writes, but that its fixture happens to lack: a journalled read
/// that is not yet in the audit log, and the snapshots of the `sled` databases.
const TRANSIENT_KINDS: [&str; 4] =
    ["reads/#-#", "recordings/index/db/snap.#", "sorted-index/list/snap.#", "totals/snap.#"];

/// Describes a file by its path with `#` for each number or hash and, if the file is framed, by its
/// magic number and format version: `records/#-#.seg QC-RECS 1`.
fn file_kind(data_dir: &Path, file: &Path) -> String {
    const SEPARATORS: [char; 4] = ['/', '-', '.', '_'];
    let name = file.strip_prefix(data_dir).expect("a relative path").to_str().expect("UTF-8");
    let mask = |piece: &str| {
        let word = piece.trim_end_matches(SEPARATORS);
        let is_number = word.chars().all(|c| c.is_ascii_hexdigit()) && word != "db";
        if is_number { piece.replacen(word, "#", 1) } else { piece.to_owned() }
    };
    let mut kind: String = name.split_inclusive(SEPARATORS).map(mask).collect();
    let mut head = [0; 12];
    if File::open(file).expect("readable").read_exact(&mut head).is_ok() && head.starts_with(b"QC-")
    {
        let version = u32::from_be_bytes(head[8..].try_into().expect("four bytes"));
        kind += &format!(" {} {version}", head[..7].escape_ascii());
    }
    kind
}

/// Returns the [kinds](file_kind) of all files of a stopped cluster.
fn file_kinds(cluster: &ReleasedCluster) -> BTreeSet<String> {
    let mut kinds = BTreeSet::new();
    for data_dir in NODES.map(|node| cluster.data_dir(node)) {
        let mut pending = vec![data_dir.clone()];
        while let Some(path) = pending.pop() {
            if path.is_dir() {
                pending.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
            } else {
                kinds.insert(file_kind(&data_dir, &path));
            }
        }
    }
    kinds
}

/// Returns `metadata` without the fields that were added after the release.
#[allow(clippy::needless_update, reason = "resets the fields that later releases add")]
fn released_fields(metadata: RecordingMetadata) -> RecordingMetadata {
    let RecordingMetadata {
        part, checksums, transcript, word_filter, attribution, is_damaged, ..
    } = metadata;
    let part = part.map(|part| RecordingPart {
        contact: part.contact,
        started_ms: part.started_ms,
        duration_ms: part.duration_ms,
        queue: part.queue,
        agent: part.agent,
        reference: part.reference,
        channels: part.channels,
        pauses: part.pauses,
        bytes: part.bytes,
        ..Default::default()
    });
    RecordingMetadata {
        format_version: 1,
        part,
        checksums,
        transcript,
        word_filter,
        attribution,
        is_damaged,
        ..Default::default()
    }
}

#[test]
fn only_released_formats_are_written_before_finalisation() {
    run_at(AFTER_LEVEL_6, || {
        let mut cluster = ReleasedCluster::unpack(FIXTURE);
        let mut released = file_kinds(&cluster);
        released.extend(TRANSIENT_KINDS.map(str::to_owned));

        cluster.start_all(current_binary());
        cluster.wait_for_lost_agents();
        CUSTOMER.write(&cluster);
        cluster.take_snapshots();
        CUSTOMER.assert_readable(&cluster);
        cluster.stop(&NODES);

        let written = file_kinds(&cluster);
        let unknown: Vec<_> = written.difference(&released).collect();
        assert!(unknown.is_empty(), "release {FIXTURE} does not know {unknown:#?}");
        assert_eq!(cluster.check(current_binary(), 1)["rules_version"], LEVEL);
        for holder in [1, 2] {
            let store = RecordingStore::open(&cluster.data_dir(holder).join("recordings")).unwrap();
            while store.index_step() {}
            assert_eq!(store.totals().parts, 3);
            let entries = store.hours().into_iter().flat_map(|hour| store.entries(hour));
            for metadata in entries.map(|entry| store.metadata(&entry.key).unwrap()) {
                assert_eq!(metadata, released_fields(metadata.clone()));
            }
        }
    });
}
