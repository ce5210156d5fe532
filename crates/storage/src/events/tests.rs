mod damage;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs;
use std::ops::ControlFlow;

use acd::Centre;
use acd::command::{ClusterCommand, Submission};
use acd::erasure::Erasures;
use acd::event::ContactEvent;
use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::text::{DtmfDigits, Label};
use proto::erased::hashed;

use super::*;
use crate::disk::RealDisk;
use crate::power_cut::PowerCutDisk;
use crate::records::ErasedCustomers;
use crate::testing::{FailingDisk, contact};

const RETENTION: EventRetention = EventRetention { age_max: Millis::days(3), bytes: 1 << 30 };
const NOW: LogTime = LogTime(1_000_000);

fn open(dir: &tempfile::TempDir, keep: EventRetention) -> EventStore {
    EventStore::open(Arc::new(RealDisk::new(dir.path())), keep)
}

/// Returns an entry with a single `Queued` event.
fn entry(index: u64) -> Arc<EntryEvents> {
    let contact = ContactId::new(&format!("call-{}", index % 7)).unwrap();
    let queue = QueueId::new("loans").unwrap();
    let event = Event::Contact { contact, what: ContactEvent::Queued { queue } };
    EntryEvents::of(index, LogTime(NOW.0 + index), vec![event]).unwrap()
}

fn buffer_entries(store: &EventStore, range: RangeInclusive<u64>) {
    for index in range {
        store.buffer(&entry(index));
    }
}

/// Writes three event files, for log entries 1–3, 4–6 and 7–9.
fn write_three_files(store: &EventStore) {
    for to in [3, 6, 9] {
        buffer_entries(store, to - 2..=to);
        store.write(to).unwrap();
    }
}

/// Returns the indexes of the entries after `after`, read as a watcher would.
fn read(store: &EventStore, mut after: u64) -> Result<Vec<u64>, EventsGone> {
    let mut all = Vec::new();
    loop {
        let entries = store.read_after(after)?;
        let Some(last) = entries.last() else { return Ok(all) };
        after = last.index;
        all.extend(entries.iter().map(|entry| entry.index));
    }
}

fn files(dir: &tempfile::TempDir) -> Vec<std::path::PathBuf> {
    let files = fs::read_dir(dir.path().join(EVENT_DIR)).unwrap();
    let mut files: Vec<_> = files.map(|file| file.unwrap().path()).collect();
    files.sort();
    files
}

#[test]
fn events_are_read_in_order_from_any_cursor_across_restarts() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    buffer_entries(&store, 1..=3_000);
    store.write(2_000).unwrap();
    assert_eq!(read(&store, 0).unwrap(), (1..=3_000).collect::<Vec<_>>());
    assert_eq!(read(&store, 1_999).unwrap()[0], 2_000);
    assert_eq!(store.read_after(1_234).unwrap()[0], entry(1_235), "whole");
    assert_eq!(read(&store, 3_000), Ok(vec![]));

    // The log replays everything after its snapshot, which overlaps the files.
    let store = open(&dir, RETENTION);
    store.on_restored(1_500);
    buffer_entries(&store, 1_501..=3_100);
    assert_eq!(read(&store, 10).unwrap(), (11..=3_100).collect::<Vec<_>>());
    assert_eq!(store.gaps(NOW), []);
}

#[test]
fn dtmf_digits_are_not_written() {
    let with_tones = |digits| {
        let what = ContactEvent::DtmfRequested { digits: DtmfDigits::new(digits).unwrap(), id: 7 };
        let tones = Event::Contact { contact: ContactId::new("call").unwrap(), what };
        EntryEvents::of(1, NOW, vec![tones, entry(1).events[0].clone()]).unwrap()
    };
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    store.buffer(&with_tones("7391#"));
    store.write(1).unwrap();
    assert_eq!(store.read_after(0).unwrap(), [with_tones("*")]);
}

#[test]
fn entries_without_events_are_not_gaps() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    buffer_entries(&store, 5..=6);
    store.write(9).unwrap();
    store.write(20).unwrap();
    let store = open(&dir, RETENTION);
    store.on_restored(20);
    buffer_entries(&store, 25..=25);
    assert_eq!(read(&store, 0).unwrap(), [5, 6, 25]);
    assert_eq!(read(&store, 12).unwrap(), [25]);
    assert_eq!(store.gaps(NOW), []);
}

#[test]
fn returning_node_backfills_missing_events() {
    let (local, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (local, other) = (open(&local, RETENTION), open(&other, RETENTION));
    buffer_entries(&other, 1..=4_000);
    buffer_entries(&local, 1..=1_000);
    local.write(1_000).unwrap();
    local.on_restored(3_000);
    buffer_entries(&local, 3_001..=4_000);
    assert_eq!(local.read_after(1_000), Err(EventsGone), "the following events are unknown");
    assert_eq!(local.contiguous_after(), Some(3_000));
    let gaps = local.gaps(NOW);
    assert_eq!(gaps, [EventGap { range: 1_001..=3_000, is_oldest: false }]);

    let (mut to, mut blocks) = (3_000, Vec::new());
    while let Some(block) = other.last_block(1_001..=to, LogTime(0), 4_000) {
        assert_eq!(block.header().to, to);
        to = block.header().from - 1;
        blocks.insert(0, block);
    }
    assert_eq!(to, 1_000);
    // The connection drops before the oldest events arrive.
    let later = blocks.split_off(1);
    local.backfill(later).unwrap();
    let [EventGap { range, .. }] = &local.gaps(NOW)[..] else { panic!("one gap remains") };
    assert_eq!(*range, blocks[0].header().from..=blocks[0].header().to);
    local.backfill(blocks.clone()).unwrap();
    assert_eq!(local.contiguous_after(), Some(0));
    assert_eq!(read(&local, 0).unwrap(), (1..=4_000).collect::<Vec<_>>());
    assert!(local.backfill(blocks).is_err(), "there is no gap any more");
}

#[test]
fn peer_serves_events_below_its_own_gap() {
    let (local, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (local, other) = (open(&local, RETENTION), open(&other, RETENTION));
    buffer_entries(&other, 1..=1_000);
    other.write(1_000).unwrap();
    other.on_restored(2_000);
    buffer_entries(&other, 2_001..=4_000);
    local.on_restored(3_000);
    let range = |to| other.last_block(500..=to, LogTime(0), 4_000).map(|block| block.header());
    let above = range(3_000).unwrap();
    assert_eq!(above.to, 3_000);
    let mut next = above;
    while next.from > 2_001 {
        next = range(next.from - 1).unwrap();
    }
    assert_eq!(range(2_000).unwrap().to, 1_000, "1,001 to 2,000 are missing on the peer too");
    assert!(other.last_block(1_001..=2_000, LogTime(0), 4_000).is_none());
    assert!(other.last_block(0..=0, LogTime(0), 4_000).is_some(), "the range has no events");

    let below = other.last_block(900..=2_000, LogTime(0), 4_000).unwrap();
    local.backfill(vec![below]).unwrap();
    let missing: Vec<_> = local.gaps(NOW).into_iter().map(|gap| gap.range).collect();
    assert_eq!(missing[0], 1_001..=3_000);
}

#[test]
fn new_node_backfills_only_unexpired_events() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    store.on_restored(500);
    let before = [EventGap { range: 0..=500, is_oldest: true }];
    assert_eq!(store.gaps(NOW), before);
    buffer_entries(&store, 501..=510);
    store.write(510).unwrap();
    assert_eq!(store.gaps(NOW), before);
    assert_eq!(
        store.gaps(LogTime(NOW.0 + 2 * RETENTION.age_max.0)),
        [],
        "the range is past retention on every node"
    );
}

#[test]
fn files_are_deleted_by_age_and_size() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    for n in 0..4 {
        buffer_entries(&store, 100 * n + 1..=100 * n + 100);
        store.write(100 * n + 100).unwrap();
    }
    store.expire(LogTime(NOW.0 + RETENTION.age_max.0 + 150));
    assert_eq!(store.read_after(50), Err(EventsGone));
    assert_eq!(read(&store, 100).unwrap().len(), 300);
    let bytes = store.bytes();
    let store = open(&dir, EventRetention { bytes: bytes / 2, ..RETENTION });
    store.expire(NOW);
    assert_eq!(read(&store, 300).unwrap().len(), 100);
    assert_eq!((store.read_after(200), files(&dir).len()), (Err(EventsGone), 1));

    let none = open(&tempfile::tempdir().unwrap(), EventRetention { bytes: 0, ..RETENTION });
    buffer_entries(&none, 1..=10);
    assert_eq!((none.read_after(0), none.gaps(NOW)), (Err(EventsGone), vec![]));
}

#[test]
fn corrupt_file_becomes_gap_without_affecting_others() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    for n in 0..3 {
        buffer_entries(&store, 100 * n + 1..=100 * n + 100);
        store.write(100 * n + 100).unwrap();
    }
    let change = |file: &std::path::Path, at: fn(usize) -> usize| {
        let mut bytes = fs::read(file).unwrap();
        let at = at(bytes.len());
        bytes[at] ^= 1;
        fs::write(file, bytes).unwrap();
    };
    let files = files(&dir);
    // Corrupt the events while running, and a header before startup.
    change(&files[1], |length| length - 10);
    assert_eq!(store.read_after(100), Err(EventsGone));
    assert_eq!(read(&store, 200).unwrap().len(), 100);
    assert_eq!(store.gaps(NOW), [EventGap { range: 101..=200, is_oldest: false }]);
    change(&files[0], |_| 40);
    let store = open(&dir, RETENTION);
    assert_eq!(store.read_after(0), Err(EventsGone));
    assert_eq!(read(&store, 200).unwrap().len(), 100);
    assert_eq!(store.gaps(NOW), [EventGap { range: 0..=200, is_oldest: true }]);
}

#[test]
fn power_cut_at_any_byte_loses_no_event() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    buffer_entries(&store, 1..=3);
    store.write(3).unwrap();
    drop(store);
    // After each start, the log replays what follows its snapshot.
    let replay = |store: &EventStore| {
        store.on_restored(3);
        buffer_entries(store, 4..=6);
    };
    let (mut bytes, mut is_written) = (0, false);
    while !is_written {
        let store =
            EventStore::open(Arc::new(PowerCutDisk::failing_after(bytes, dir.path())), RETENTION);
        replay(&store);
        is_written = store.write(6).is_ok();
        drop(store);
        let store = open(&dir, RETENTION);
        replay(&store);
        assert_eq!(read(&store, 0).unwrap(), [1, 2, 3, 4, 5, 6], "{bytes} bytes");
        assert_eq!(store.gaps(NOW), []);
        assert_eq!(files(&dir).len(), 1 + usize::from(is_written), "{bytes} bytes");
        bytes += 1;
    }
    assert!(bytes > 100, "a file has more than {bytes} bytes");
}

#[test]
fn log_replay_restores_unsynced_events_after_power_cut() {
    let damages: [fn(&std::path::Path); 4] = [
        |file| fs::remove_file(file).unwrap(),
        |file| fs::write(file, "").unwrap(),
        |file| {
            // The length is right, but the last bytes were never written.
            let mut bytes = fs::read(file).unwrap();
            *bytes.last_mut().unwrap() = 0xff;
            fs::write(file, bytes).unwrap();
        },
        |_| {},
    ];
    for (number, damage) in damages.into_iter().enumerate() {
        let dir = tempfile::tempdir().unwrap();
        let store = open(&dir, RETENTION);
        for to in [3, 6, 9, 12] {
            buffer_entries(&store, to - 2..=to);
            store.write(to).unwrap();
        }
        assert!(!store.sync_next(3).unwrap(), "the oldest file is synced already");
        drop(store);
        damage(&files(&dir)[2]);
        let store = open(&dir, RETENTION);
        store.check_unsynced(Some(3));
        assert_eq!(files(&dir).len(), if number == 3 { 4 } else { 2 }, "{number}");
        store.on_restored(3);
        buffer_entries(&store, 4..=13);
        assert_eq!(read(&store, 0).unwrap(), (1..=13).collect::<Vec<_>>(), "{number}");
        assert_eq!(store.gaps(NOW), [], "{number}");
    }
}

#[test]
fn failed_sync_does_not_block_other_files() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    write_three_files(&store);
    // The oldest file is already synced.
    fs::remove_file(&files(&dir)[1]).unwrap();
    assert!((0..2).all(|_| store.sync_next(9).unwrap()));
    assert!(!store.sync_next(9).unwrap());
}

#[test]
fn corrupt_or_truncated_file_never_yields_wrong_events() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    write_three_files(&store);
    drop(store);
    let file = &files(&dir)[1];
    let original = fs::read(file).unwrap();
    let changed = (0..original.len()).map(|at| {
        let mut bytes = original.clone();
        bytes[at] ^= 0x08;
        bytes
    });
    let cut = (0..original.len()).map(|length| original[..length].to_vec());
    let whole: Vec<_> = (4..=6).map(entry).collect();
    for (number, bytes) in changed.chain(cut).enumerate() {
        // Corruption while the node is running.
        fs::write(file, &original).unwrap();
        let store = open(&dir, RETENTION);
        fs::write(file, &bytes).unwrap();
        let result = store.read_after(3);
        assert!(result == Err(EventsGone) || result.as_ref() == Ok(&whole), "{number}: {result:?}");
        drop(store);
        // Corruption at startup.
        fs::write(file, &bytes).unwrap();
        let store = open(&dir, RETENTION);
        assert_eq!(store.read_after(3), Err(EventsGone), "{number}");
        assert_eq!(store.gaps(NOW), [EventGap { range: 4..=6, is_oldest: false }], "{number}");
        assert_eq!(read(&store, 6).unwrap(), [7, 8, 9], "{number}");
    }
}

#[test]
fn unwritable_disk_drops_oldest_events_to_bound_memory() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join(EVENT_DIR), "in the way").unwrap();
    let store = open(&dir, RETENTION);
    let many = |index| {
        let event = Event::TimeSet { from: LogTime(0), to: LogTime(index) };
        EntryEvents::of(index, NOW, vec![event; 10_000]).unwrap()
    };
    for index in 1..=100 {
        store.buffer(&many(index));
    }
    assert!(store.write_if_due().is_err());
    assert_eq!(store.read_after(1), Err(EventsGone));
    let retained = read(&store, 90).unwrap();
    assert_eq!(retained, (91..=100).collect::<Vec<_>>());
    assert!(store.buffered().events <= EVENTS_BUFFERED_MAX);
}

#[test]
fn timeline_visits_newest_first() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    buffer_entries(&store, 1..=2_000);
    store.write(1_500).unwrap();
    let mut seen = Vec::new();
    store.visit_newest_first(LogTime(NOW.0 + 1_000)..LogTime(NOW.0 + 1_600), None, |entry| {
        seen.push(entry.index);
        if seen.len() < 500 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    assert_eq!(seen, (1_100..1_600).rev().collect::<Vec<_>>());
}

/// Returns an entry that closes a contact and names its customer.
fn closing_entry(index: u64, number: u64, customer: &str) -> Arc<EntryEvents> {
    let mut record = contact(number);
    record.attributes = record.attributes.with_prepended("from", customer).unwrap();
    let contact = record.contact.clone();
    let event = Event::Contact { contact, what: ContactEvent::Closed(Box::new(record)) };
    EntryEvents::of(index, LogTime(NOW.0 + index), vec![event]).unwrap()
}

#[test]
fn streamed_file_reads_like_any_other() {
    let dir = tempfile::tempdir().unwrap();
    let disk = RealDisk::new(dir.path());
    let entries: Vec<_> =
        (10..2_010).map(|index| closing_entry(index, index, "+380441234567")).collect();
    let written = EventFile::write_entries(&disk, 5..=2_020, &entries).unwrap();
    let written = written.expect("the header length is as predicted");
    let file = EventFile::open(&disk, &written.name()).unwrap();
    assert_eq!((&file.blocks, file.bytes), (&written.blocks, written.bytes));
    assert!(file.blocks.len() > 3, "{} blocks", file.blocks.len());
    let blocks = (0..file.blocks.len()).map(|at| file.block(&disk, at).unwrap());
    let read: Vec<_> = blocks.flat_map(|block| block.entries().unwrap()).collect();
    assert_eq!(read, entries);
}

#[test]
fn events_are_written_when_size_estimate_is_wrong() {
    let dir = tempfile::tempdir().unwrap();
    let long = (321..=640).map(|index| closing_entry(index, index, "+380441234567"));
    let entries: Vec<_> = (1..=320).map(entry).chain(long).collect();
    let unforeseen = EventFile::write_entries(&RealDisk::new(dir.path()), 1..=640, &entries);
    assert!(unforeseen.unwrap().is_none());
    assert!(files(&dir).is_empty());
    let store = open(&dir, RETENTION);
    entries.iter().for_each(|entry| store.buffer(entry));
    store.write(640).unwrap();
    assert_eq!(read(&open(&dir, RETENTION), 0).unwrap(), (1..=640).collect::<Vec<_>>());
}

#[test]
fn oversized_batch_is_split_into_two_files() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    let long = "x".repeat(4_000);
    (1..=3_400).for_each(|index| store.buffer(&closing_entry(index, index, &long)));
    store.write(3_400).unwrap();
    assert_eq!(files(&dir).len(), 2);
    assert_eq!(read(&open(&dir, RETENTION), 0).unwrap(), (1..=3_400).collect::<Vec<_>>());
}

#[test]
fn erasure_removes_all_events_of_customer_contacts() {
    const ERASED: &str = "+380441234567";
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    // The third of seven contacts belongs to the customer, who later calls again.
    buffer_entries(&store, 1..=50);
    store.write(30).unwrap();
    store.buffer(&closing_entry(51, 3, ERASED));
    store.buffer(&closing_entry(52, 4, "+380441111111"));
    store.buffer(&closing_entry(61, 5, ERASED));
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, ERASED)], 60));
    let is_named =
        |entry: &EntryEvents| names_erased_customer(&erased, entry.index, &entry.events[0]);
    assert!(store.read_after(50).unwrap().iter().any(|entry| is_named(entry)));
    while store.erase_step(&erased).unwrap() {}
    let left: Vec<_> = (1..=50).filter(|index| index % 7 != 3).chain([52, 61]).collect();
    assert_eq!(read(&store, 0).unwrap(), left);
    assert!(!store.erase_step(&erased).unwrap(), "a repeated erasure changes nothing");

    // Events from a peer may still include the customer.
    let store = open(&dir, RETENTION);
    assert!(!store.erase_step(&erased).unwrap(), "the erasure is not repeated after a restart");
    store.on_restored(99);
    let peer_blocks = encode_blocks(61..=99, [&*closing_entry(61, 5, ERASED)]);
    store.backfill(peer_blocks).unwrap();
    assert!(store.erase_step(&erased).unwrap());
}

#[test]
fn later_erasure_reads_only_the_files_of_its_customer() {
    let bytes_read = |file_count: u64| {
        let dir = tempfile::tempdir().unwrap();
        let disk = FailingDisk::new(dir.path());
        let store = EventStore::open(Arc::new(disk.clone()), RETENTION);
        // Contact 3 is queued in the first file, and closes in the second. Contact 5 never closes.
        buffer_entries(&store, 3..=3);
        buffer_entries(&store, 5..=5);
        let last = 10 * file_count + 9;
        for index in 10..=last {
            let number = if index == 15 { 3 } else { index };
            if index.is_multiple_of(10) {
                store.write(index - 1).unwrap();
            }
            store.buffer(&closing_entry(index, number, &format!("customer-{number}")));
        }
        store.write(last).unwrap();
        let first = Erasures::of_all(5, [hashed(5, "unknown")], last + 1);
        let second = first.clone().with(5, [hashed(5, "customer-3")], last + 2);
        while store.erase_step(&ErasedCustomers::with_erasures(first.clone())).unwrap() {}
        disk.take_byte_counts();
        let second = ErasedCustomers::with_erasures(second);
        while store.erase_with_orphans(&second, |_| Ok(false)).unwrap() {}
        let [bytes, _] = disk.take_byte_counts();
        let left: Vec<_> = (10..=last).filter(|index| *index != 15).collect();
        assert_eq!(read(&store, 0).unwrap(), left);
        bytes
    };
    assert_eq!(bytes_read(3), bytes_read(30));
}

#[test]
fn erasure_removes_contacts_without_closing_event() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    // One peer had not yet erased contacts 3 and 5. Another had, and sent only the other contacts'
    // closing events.
    buffer_entries(&store, 1..=20);
    store.write(20).unwrap();
    store.buffer(&closing_entry(21, 4, "+380441111111"));
    buffer_entries(&store, 22..=30);
    let erased =
        ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "+380441234567")], 29));
    let queried = RefCell::new(BTreeSet::new());
    let is_known = |id: &ContactId| {
        queried.borrow_mut().insert(id.to_string());
        Ok(!["call-3", "call-5"].contains(&id.as_str()))
    };
    while store.erase_with_orphans(&erased, is_known).unwrap() {}
    let left: Vec<_> = (1..=30).filter(|index| ![3, 5].contains(&(index % 7))).collect();
    assert_eq!(read(&store, 0).unwrap(), left);
    let without_end = ["call-0", "call-1", "call-2", "call-3", "call-5", "call-6"];
    assert_eq!(*queried.borrow(), BTreeSet::from(without_end.map(String::from)));
}

#[test]
fn erasure_removes_earlier_events_of_open_contact() {
    let admin = PrincipalId::new("olena").unwrap();
    let init = ClusterCommand::Init {
        cluster: Label::new("Test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: admin.clone(),
        replay: false,
        rules: Some(CLUSTER_VERSION_MAX),
    };
    let erase = |customer, contacts| {
        let (customers, recordings) = (vec![customer], Vec::new());
        ClusterCommand::Erase { key: 5, customers, recordings, contacts }
    };
    let open_one = vec![ContactId::new("call-3").unwrap()];
    // The contact's later events are kept, despite the erasure of another customer.
    let all = [(1, init), (60, erase(1, open_one)), (69, erase(2, Vec::new()))];
    let mut centre = Centre::new();
    for (index, command) in all {
        let submission = Submission::new(admin.clone(), command.into());
        centre.apply(index, NOW, submission, &mut Vec::new()).unwrap();
    }
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir, RETENTION);
    buffer_entries(&store, 1..=70);
    while store.erase_step(&ErasedCustomers::by(&centre)).unwrap() {}
    let left: Vec<_> = (1..=70).filter(|index| *index > 60 || index % 7 != 3).collect();
    assert_eq!(read(&store, 0).unwrap(), left);
}

#[test]
fn erasure_is_repeated_after_log_replay() {
    const ERASED: &str = "+380441234567";
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, ERASED)], 60));
    // The snapshot covers the first file, and only the last file has the customer's events.
    for lost in [1, 2] {
        let dir = tempfile::tempdir().unwrap();
        let store = open(&dir, RETENTION);
        let happen = |store: &EventStore| {
            buffer_entries(store, 11..=20);
            store.buffer(&closing_entry(21, 3, ERASED));
            buffer_entries(store, 22..=70);
        };
        buffer_entries(&store, 1..=2);
        store.write(10).unwrap();
        happen(&store);
        store.write(12).unwrap();
        while store.erase_step(&erased).unwrap() {}
        drop(store);
        let other: Vec<_> =
            files(&dir).into_iter().filter(|file| file.extension().is_some()).collect();
        assert_eq!(other.len(), 3);
        fs::remove_file(&other[lost]).unwrap();

        let store = open(&dir, RETENTION);
        store.check_unsynced(Some(10));
        store.on_restored(10);
        happen(&store);
        while store.erase_step(&erased).unwrap() {}
        let is_left = |index: &u64| *index >= 60 || index % 7 != 3 && *index != 21;
        let left: Vec<_> = (1..=2).chain(11..=70).filter(is_left).collect();
        assert_eq!(read(&store, 0).unwrap(), left, "without file {lost}");
    }
}

#[test]
fn interrupted_erasure_leaves_no_events() {
    const ERASED: &str = "+380441234567";
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, ERASED)], 60));
    let (mut steps, mut is_over) = (0, false);
    while !is_over {
        let dir = tempfile::tempdir().unwrap();
        let store = open(&dir, RETENTION);
        // The event naming the customer is in a file between two others with the contact's events.
        buffer_entries(&store, 1..=20);
        store.write(20).unwrap();
        store.buffer(&closing_entry(21, 3, ERASED));
        store.write(21).unwrap();
        buffer_entries(&store, 22..=40);
        store.write(59).unwrap();
        is_over = !(0..steps).all(|_| store.erase_step(&erased).unwrap());
        drop(store);
        let store = open(&dir, RETENTION);
        while store.erase_step(&erased).unwrap() {}
        let left: Vec<_> = (1..=20).chain(22..=40).filter(|index| index % 7 != 3).collect();
        assert_eq!(read(&store, 0).unwrap(), left, "stopped after {steps} steps");
        steps += 1;
    }
}
