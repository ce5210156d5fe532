//! Tests for logs with corrupt files.

use std::fs;
use std::os::unix::fs::FileExt;

use openraft::storage::RaftLogStorage;
use openraft_rt_tokio::TokioRuntime;
use raft_log::api::raft_log_writer::RaftLogWriter as _;

use super::check::{TornWrite, check};
use super::tests::*;
use super::*;
use crate::raft::{Entry, Payload};

/// Overwrites bytes of a file in place.
fn overwrite(path: &Path, at: usize, bytes: &[u8]) {
    let file = fs::OpenOptions::new().write(true).open(path).unwrap();
    file.write_all_at(bytes, at as u64).unwrap();
}

/// Truncates a file, or extends it with zeros.
fn set_length(path: &Path, length: u64) {
    fs::OpenOptions::new().write(true).open(path).unwrap().set_len(length).unwrap();
}

/// Creates a log chunk file that has every kind of record, with `last` selecting the final one.
/// Also returns the record offsets and the end offset.
async fn log_with_all_kinds(last: u8) -> (tempfile::TempDir, RealDisk, Vec<u64>) {
    let (_original, disk) = new_disk();
    let mut log = create(&disk);
    log.save_vote(&vote(1)).await.unwrap();
    append(&mut log, [Entry { log_id: id(1, 0), payload: Payload::Blank }]).await;
    append(&mut log, [membership(1, 1), entry(1, 2, 3), entry(1, 3, 0)]).await;
    log.save_committed(Some(id(1, 1))).await.unwrap();
    append(&mut log, [entry(1, 4, 300), entry(1, 5, 1)]).await;
    log.truncate_after(Some(id(1, 3))).await.unwrap();
    log.purge(id(1, 0)).await.unwrap();
    match last {
        0 => log.save_vote(&vote(2)).await.unwrap(),
        1 => append(&mut log, [entry(2, 4, 40)]).await,
        2 => log.save_committed(Some(id(1, 3))).await.unwrap(),
        3 => log.truncate_after(Some(id(1, 2))).await.unwrap(),
        4 => log.purge(id(1, 2)).await.unwrap(),
        _ => unreachable!("there are five kinds of actions"),
    }
    if matches!(last, 2 | 4) {
        // These records are not on disk yet.
        log.save_durable_position().unwrap();
        // Reset the mark, so that the other checks must find the corruption.
        durable_mark::write(&disk, 0).unwrap();
    }
    let (dir, disk) = crash_copy(&disk);
    let bytes = fs::read(&chunk_files(&disk)[0]).unwrap();
    let mut rest = &bytes[..];
    let mut boundaries = vec![0];
    while !rest.is_empty() {
        <codec::Record<TokioRuntime> as codeq::Decode>::decode(&mut rest).unwrap();
        boundaries.push((bytes.len() - rest.len()) as u64);
    }
    (dir, disk, boundaries)
}

fn check_log(disk: &RealDisk) -> Result<check::LogCheck, StorageError> {
    check::<TokioRuntime>(&disk.root().join(LOG_DIR), &mut |_| {})
}

/// Demonstrates why the log is validated before it is opened: `raft-log` does not protect the
/// length prefix of a string, and drops entries if it is corrupt.
#[test]
fn plain_raft_log_drops_entries_on_corrupt_length() {
    use std::sync::mpsc::{SyncSender, sync_channel};

    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Plain;

    impl raft_log::Types for Plain {
        type LogId = (u64, u64);
        type LogPayload = String;
        type Vote = (u64, u64);
        type UserData = ();
        type Callback = SyncSender<io::Result<()>>;

        fn log_index(log_id: &Self::LogId) -> u64 {
            log_id.1
        }

        fn payload_size(payload: &String) -> u64 {
            payload.len() as u64
        }
    }

    let dir = tempfile::tempdir().unwrap();
    let config = Arc::new(raft_log::Config::new(dir.path().to_str().unwrap()));
    let mut log = RaftLog::<Plain>::open(config.clone()).unwrap();
    let entries: Vec<_> = (0..10).map(|index| ((1, index), "entry".to_string())).collect();
    log.append(entries.clone()).unwrap();
    let (sender, receiver) = sync_channel(1);
    log.flush(true, Some(sender)).unwrap();
    receiver.recv().unwrap().unwrap();
    drop(log);

    let path = dir.path().join(chunked_wal::Config::chunk_file_name(0.into()));
    let bytes = fs::read(&path).unwrap();
    let third = bytes.windows(5).enumerate().filter(|(_, text)| text == b"entry").nth(2).unwrap().0;
    overwrite(&path, third - 4, &[1]);
    let log = RaftLog::<Plain>::open(config).unwrap();
    let left: Vec<_> = log.read(0, 100).map(Result::unwrap).collect();
    assert_eq!(left, entries[..2], "eight synced entries are lost without an error");
}

#[tokio::test]
async fn corrupt_byte_is_never_treated_as_torn_write() {
    for last in 0..5 {
        let (_dir, disk, boundaries) = log_with_all_kinds(last).await;
        let path = &chunk_files(&disk)[0];
        let original = fs::read(path).unwrap();
        let whole = check_log(&disk).unwrap();
        assert_eq!((whole.torn.len(), whole.end), (0, original.len() as u64));
        let last_record = boundaries[boundaries.len() - 2] as usize;
        // The records before the last are the same in every iteration.
        let first = if last == 0 { 0 } else { last_record };
        for at in first..original.len() {
            // Try every value in the last record, where torn writes occur, and single-bit flips
            // elsewhere.
            let near_end = at >= last_record;
            let values = (1..=u8::MAX).filter(|change| near_end || change.count_ones() == 1);
            for change in values {
                overwrite(path, at, &[original[at] ^ change]);
                let found = check_log(&disk);
                let Err(error) = found else {
                    panic!("kind {last}, byte {at} ^ {change:#x}: {found:?}");
                };
                assert_eq!(error.code(), "E-LOG-DAMAGED", "byte {at}: {error}");
            }
            overwrite(path, at, &original[at..=at]);
        }
    }
}

#[tokio::test]
async fn torn_write_loses_only_the_incomplete_record() {
    for last in 0..5 {
        let (_dir, disk, boundaries) = log_with_all_kinds(last).await;
        let path = &chunk_files(&disk)[0];
        let original = fs::read(path).unwrap();
        for length in (0..original.len() as u64).rev() {
            let truncate_to = *boundaries.iter().rfind(|start| **start <= length).unwrap();
            set_length(path, length);
            let found = check_log(&disk).unwrap();
            assert_eq!(found.end, truncate_to, "{length} bytes");
            let expected = match (truncate_to, length) {
                (0, _) => vec![TornWrite::Chunk { file: path.clone() }],
                (truncate_to, length) if truncate_to == length => vec![],
                (truncate_to, _) => vec![TornWrite::Record { file: path.clone(), truncate_to }],
            };
            assert_eq!(found.torn, expected, "{length} bytes");

            // Repeat with zeros up to the original end of the file.
            set_length(path, truncate_to);
            set_length(path, original.len() as u64);
            let found = check_log(&disk).unwrap();
            assert_eq!(
                (found.end, found.torn.len()),
                (truncate_to, 1),
                "zeros from {truncate_to} on"
            );
            overwrite(path, 0, &original);
        }
    }
}

#[tokio::test]
async fn zeros_inside_record_or_before_data_are_corruption() {
    let (_dir, disk, boundaries) = log_with_all_kinds(1).await;
    let path = &chunk_files(&disk)[0];
    let original = fs::read(path).unwrap();
    let [.., before, last, _] = boundaries[..] else { panic!("there are many records") };
    let mut wiped = original.clone();
    wiped[before as usize..last as usize].fill(0);
    let mut half = original.clone();
    half[last as usize + 6..].fill(0);
    for bytes in [wiped, half] {
        fs::write(path, &bytes).unwrap();
        assert_eq!(check_log(&disk).unwrap_err().code(), "E-LOG-DAMAGED");
    }
}

/// Checks that a log record with unwritten blocks is truncated as a torn write. A power cut on ext4
/// can leave a file at its new length with the later blocks unwritten.
#[tokio::test]
async fn record_with_unwritten_blocks_is_truncated() {
    const BLOCK: usize = 4096;
    let (_original, disk) = new_disk();
    let mut log = create(&disk);
    let retained = [entry(1, 0, 20), entry(1, 1, 3 * BLOCK)];
    append(&mut log, retained.clone()).await;
    let acknowledged = fs::metadata(&chunk_files(&disk)[0]).unwrap().len() as usize;
    // One write of several records, the first of which spans blocks.
    append(&mut log, [entry(1, 2, 3 * BLOCK), entry(1, 3, 10), entry(1, 4, BLOCK)]).await;
    let (_dir, disk) = crash_copy(&disk);
    let path = &chunk_files(&disk)[0];
    let original = fs::read(path).unwrap();
    let second = acknowledged + 3 * BLOCK;

    for border in (BLOCK..original.len()).step_by(BLOCK).filter(|border| *border > acknowledged) {
        let mut torn = original.clone();
        torn[border..].fill(0);
        fs::write(path, &torn).unwrap();
        let found = check_log(&disk).unwrap();
        assert_eq!(found.torn.len(), 1, "zeros from {border} on");
        assert_eq!(found.end == acknowledged as u64, border < second, "zeros from {border} on");

        // Data after the zeros.
        overwrite(path, original.len() - 1, &[1]);
        assert_eq!(check_log(&disk).unwrap_err().code(), "E-LOG-DAMAGED", "zeros from {border} on");
        // Corruption in acknowledged data.
        fs::write(path, &torn).unwrap();
        overwrite(path, acknowledged - 20, &[original[acknowledged - 20] ^ 1]);
        assert_eq!(check_log(&disk).unwrap_err().code(), "E-LOG-DAMAGED", "zeros from {border} on");
    }

    let mut torn = original;
    torn[acknowledged.next_multiple_of(BLOCK)..].fill(0);
    fs::write(path, &torn).unwrap();
    let mut log = open(&disk).unwrap();
    assert_eq!(all_entries(&mut log).await, retained);
    append(&mut log, [entry(2, 2, 5)]).await;
}

#[tokio::test]
async fn log_is_usable_after_torn_record_is_truncated() {
    let (_original, disk) = new_disk();
    let mut log = create(&disk);
    append(&mut log, (0..3).map(|index| entry(1, index, 20))).await;
    let (_dir, disk) = crash_copy(&disk);
    let path = &chunk_files(&disk)[0];
    let length = fs::metadata(path).unwrap().len();
    set_length(path, length - 1);
    // Verification is read-only.
    for _ in 0..2 {
        let found = Log::verify(&disk).unwrap();
        assert_eq!((found.records, found.torn.len()), (3, 1));
    }

    let mut log = open(&disk).unwrap();
    assert_eq!(Log::verify(&disk).unwrap_err().code(), "E-LOG-IN-USE");
    assert_eq!(all_entries(&mut log).await, [entry(1, 0, 20), entry(1, 1, 20)]);
    append(&mut log, [entry(2, 2, 5)]).await;
    drop(log);
    let mut log = open(&disk).unwrap();
    assert_eq!(all_entries(&mut log).await.len(), 3);
}

#[tokio::test]
async fn log_with_corrupt_or_missing_chunk_is_rejected() {
    let (_original, disk) = new_disk();
    let mut log = Log::open_or_create(&disk, settings(600)).unwrap();
    append(&mut log, (0..40).map(|index| entry(1, index, 50))).await;
    log.save_durable_position().unwrap();
    let files = chunk_files(&disk).len();
    assert!(files >= 4, "{files} files");

    for at in 0..files {
        let last = at + 1 == files;
        // The file is missing.
        let (_dir, copy) = crash_copy(&disk);
        let path = &chunk_files(&copy)[at];
        fs::remove_file(path).unwrap();
        assert_eq!(open(&copy).err().unwrap().code(), "E-LOG-DAMAGED", "file {at} missing");
        // The file is empty.
        fs::write(path, []).unwrap();
        assert_eq!(open(&copy).err().unwrap().code(), "E-LOG-DAMAGED", "file {at} empty");
        // The file is misnamed.
        let (_dir, copy) = crash_copy(&disk);
        let path = &chunk_files(&copy)[at];
        fs::rename(path, path.with_extension("bak")).unwrap();
        assert_eq!(open(&copy).err().unwrap().code(), "E-STRANGE-FILE", "file {at} renamed");
        // The file is truncated. In the last file, only the mark distinguishes this from a crash.
        let (_dir, copy) = crash_copy(&disk);
        let path = &chunk_files(&copy)[at];
        let original = fs::read(path).unwrap();
        for length in (0..original.len()).rev() {
            set_length(path, length as u64);
            assert_eq!(check_log(&copy).is_ok(), last, "file {at} of {length} bytes");
        }
        fs::write(path, &original[..original.len() - 1]).unwrap();
        assert_eq!(open(&copy).err().unwrap().code(), "E-LOG-DAMAGED", "file {at} truncated");
        // A byte is corrupt.
        overwrite(path, 0, &original);
        for position in 0..original.len() {
            overwrite(path, position, &[original[position] ^ 0x04]);
            assert_eq!(check_log(&copy).unwrap_err().code(), "E-LOG-DAMAGED", "{at}: {position}");
            overwrite(path, position, &original[position..=position]);
        }
    }
}

#[tokio::test]
async fn unwritten_trailing_chunk_is_removed() {
    let (_original, disk) = new_disk();
    let mut log = create(&disk);
    append(&mut log, (0..3).map(|index| entry(1, index, 20))).await;
    for (torn, zeros) in [(false, 0), (false, 100), (true, 0), (true, 100)] {
        let (_dir, copy) = crash_copy(&disk);
        let first = &chunk_files(&copy)[0];
        let length = fs::metadata(first).unwrap().len();
        let next = chunked_wal::Config::chunk_file_name(length.into());
        fs::write(first.with_file_name(next), vec![0; zeros]).unwrap();
        if torn {
            let file = fs::OpenOptions::new().write(true).open(first).unwrap();
            file.set_len(length - 3).unwrap();
        }
        let mut log = open(&copy).unwrap();
        assert_eq!(all_entries(&mut log).await.len(), if torn { 2 } else { 3 });
    }
}

#[tokio::test]
async fn started_chunk_requires_complete_predecessor() {
    let (_original, disk) = new_disk();
    let mut log = create(&disk);
    append(&mut log, (0..3).map(|index| entry(1, index, 20))).await;
    let (_dir, copy) = crash_copy(&disk);
    let first = &chunk_files(&copy)[0];
    let original = fs::read(first).unwrap();
    let next = chunked_wal::Config::chunk_file_name((original.len() as u64).into());
    // The next file has only the first bytes of its first record.
    fs::write(first.with_file_name(next), [0, 0, 0, 5, 1]).unwrap();
    assert_eq!(check_log(&copy).unwrap().torn.len(), 1);
    fs::write(first, &original[..original.len() - 1]).unwrap();
    assert_eq!(check_log(&copy).unwrap_err().code(), "E-LOG-DAMAGED");
}

#[tokio::test]
async fn missing_log_is_not_treated_as_new() {
    let (_dir, disk) = new_disk();
    let mut log = create(&disk);
    log.save_vote(&vote(1)).await.unwrap();
    drop(log);
    fs::remove_dir_all(disk.root().join(LOG_DIR)).unwrap();
    let error = open(&disk).err().unwrap();
    assert_eq!(error.code(), "E-LOG-DAMAGED");
    assert!(error.to_string().contains("its tail is missing"), "{error}");
}

#[tokio::test]
async fn log_without_mark_is_rejected() {
    let (_dir, disk) = new_disk();
    let mut log = create(&disk);
    log.save_vote(&vote(1)).await.unwrap();
    drop(log);
    fs::remove_file(disk.root().join("log-mark")).unwrap();
    assert_eq!(open(&disk).err().unwrap().code(), "E-LOG-DAMAGED");
    let again = Log::open_or_create(&disk, LogSettings::default());
    assert_eq!(again.err().unwrap().code(), "E-LOG-DAMAGED");
    fs::remove_dir_all(disk.root().join(LOG_DIR)).unwrap();
    assert_eq!(open(&disk).err().unwrap().code(), "E-LOG-DAMAGED");
}

#[tokio::test]
async fn crash_during_log_creation_is_recoverable() {
    let (_dir, disk) = new_disk();
    drop(create(&disk));
    fs::remove_file(disk.root().join("log-mark")).unwrap();
    assert_eq!(open(&disk).err().unwrap().code(), "E-LOG-DAMAGED");
    drop(create(&disk));
    fs::remove_file(disk.root().join("log-mark")).unwrap();
    fs::write(&chunk_files(&disk)[0], []).unwrap();
    drop(create(&disk));
    assert!(open(&disk).is_ok());
}

#[tokio::test]
async fn newer_log_version_is_rejected_with_explanation() {
    let (_dir, disk, boundaries) = log_with_all_kinds(1).await;
    let path = &chunk_files(&disk)[0];
    let mut bytes = fs::read(path).unwrap();
    // Rewrite the last record's log id as version 2, with a valid header check.
    let at = boundaries[boundaries.len() - 2] as usize + 4;
    bytes[at + 1] = 2;
    let check = xxhash_rust::xxh3::xxh3_64(&bytes[at..at + 6]) as u32;
    bytes[at + 6..at + 10].copy_from_slice(&check.to_be_bytes());
    fs::write(path, &bytes).unwrap();
    let error = open(&disk).err().unwrap();
    assert_eq!(error.code(), "E-NEWER-FORMAT");
    assert!(error.to_string().contains("version 2; this release supports version 1"), "{error}");
}
