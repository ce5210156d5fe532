//! Benchmarks a store with millions of records: size on disk, startup time and the first lookup
//! after startup.
//!
//! The files are evicted from the page cache before each start, as after a reboot. With up to a
//! million records, the time to rebuild the index is also measured.
//!
//! `cargo bench -p quorumcall-storage --bench records -- [records]`

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a benchmark runs on this machine's clocks"
)]

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use acd::channel::Channel;
use acd::config::{Priority, ServiceTarget};
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use acd::record::{ContactRecord, Outcome, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use rustix::fs::{Advice, fadvise};
use storage::disk::RealDisk;
use storage::records::{
    LoggedRecord, RECORD_DIR, RecordQuery, RecordStore, SORTED_INDEX_DIR, SearchKey, SortedIndex,
};
use storage::testing::measure;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const RECORDS: u64 = 1_000_000;
/// Number of records per segment, the same as in a production node.
const RECORDS_PER_SEGMENT: u64 = 10_000;
const AGENTS: u64 = 10_000;
const QUEUES: u64 = 100;
/// Interval between contact arrivals in ms, which gives 500,000 contacts a day.
const ARRIVAL_INTERVAL_MS: u64 = 172;
/// Number of records requested per page in the benchmark's lookups.
const PAGE_ROWS: usize = 50;
/// Number of times that startup is measured per scenario.
const STARTS: u64 = 5;

/// Hashes `n`, so that consecutive inputs are far apart.
fn scatter(n: u64) -> u64 {
    n.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 16
}

fn contact_id(n: u64) -> ContactId {
    let (a, b) = (scatter(n), scatter(n + (1 << 40)));
    let id = format!("{:08x}-{:04x}-4{:03x}-9c1d-{b:012x}", a >> 16, a & 0xffff, n & 0xfff);
    ContactId::new(&id).expect("a valid ID")
}

fn agent_id(n: u64) -> AgentId {
    AgentId::new(&format!("agent{}", scatter(n) % AGENTS)).expect("a valid ID")
}

fn queue_id(n: u64) -> QueueId {
    QueueId::new(&format!("queue{}", scatter(n) % QUEUES)).expect("a valid ID")
}

fn customer(n: u64) -> String {
    format!("+38044{:07}", scatter(n) % 5_000_000)
}

/// Returns 256 bytes of attributes that differ per contact: a telephone number and a note.
fn attributes(n: u64) -> Attributes {
    let mut note = String::new();
    for part in 0..17 {
        note += &format!("{:012x} ", scatter(32 * n + part));
    }
    let attributes = Attributes::default().with_prepended("note", &note).expect("a short text");
    let attributes = attributes.with_prepended("from", &customer(n)).expect("a short text");
    assert!((250..=260).contains(&attributes.as_bytes().len()));
    attributes
}

/// Returns a contact history in which one agent answers and transfers the contact, and a second
/// agent then answers it.
fn history(n: u64) -> Vec<HistoryEntry> {
    let site = SiteId::new("kyiv").expect("a valid ID");
    let offered = |n| HistoryEvent::Offered { agent: agent_id(n), site: site.clone() };
    let all = [
        (0, HistoryEvent::Enqueued(queue_id(n + 1))),
        (8_000, offered(n + 1)),
        (12_000, HistoryEvent::Plain(SimpleEvent::Connected)),
        (90_000, HistoryEvent::Transferred(queue_id(n))),
        (95_000, offered(n)),
        (100_000, HistoryEvent::Plain(SimpleEvent::Connected)),
        (110_000, HistoryEvent::WrappedUp(agent_id(n + 1))),
        (270_000, HistoryEvent::Plain(SimpleEvent::HungUp)),
        (270_000, HistoryEvent::Plain(SimpleEvent::WrapUp)),
    ];
    all.into_iter().map(|(after, what)| HistoryEntry { after: Millis(after), what }).collect()
}

fn record(n: u64) -> LoggedRecord {
    let at = LogTime(1_790_000_000_000 + n * ARRIVAL_INTERVAL_MS);
    let site = SiteId::new("kyiv").expect("a valid ID");
    let (within, short_abandon) = (Millis(20_000), Millis(5_000));
    let target = ServiceTarget { percent: 80, within, short_abandon };
    let record = ContactRecord {
        contact: contact_id(n),
        seq: Seq(9 * n),
        channel: Channel::Voice,
        priority: Priority::default(),
        ingress: PrincipalId::new("sip-kyiv").expect("a valid ID"),
        site: site.clone(),
        queue: queue_id(n),
        agent: Some(agent_id(n)),
        agent_site: Some(site),
        token: Some(OfferToken(9 * n + 3)),
        outcome: Outcome::Handled,
        arrived: LogTime(at.0 - 300_000),
        entered_queue: LogTime(at.0 - 300_000),
        answered: Some(LogTime(at.0 - 280_000)),
        closed: at,
        talk: Millis(240_000),
        hold: Millis(10_000),
        wrap_up: Millis(30_000),
        transfers: 1,
        failed_offers: 0,
        disposition: None,
        resolved: None,
        recording: None,
        consult_of: None,
        attributes: attributes(n),
        way: history(n),
        notes: None,
        origin: None,
        targets: vec![target; 2],
        about: Attributes::default(),
        conversation: None,
        script: None,
        passages: None,
    };
    LoggedRecord {
        index: 3 * n,
        ordinal: 0,
        timestamp: at,
        record: Record::Contact(Box::new(record)),
    }
}

fn open(dir: &Path) -> RecordStore {
    let disk = RealDisk::new(dir);
    let index = SortedIndex::open(disk.clone()).expect("an index");
    RecordStore::open(Arc::new(disk), Box::new(index)).expect("valid records")
}

fn maintain(store: &RecordStore) {
    while store.maintain_index().expect("the disk has free space") {}
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let dirs = [RECORD_DIR, SORTED_INDEX_DIR].map(|name| dir.join(name));
    let files = dirs.iter().filter_map(|dir| dir.read_dir().ok()).flatten();
    files.map(|file| file.expect("a file").path()).collect()
}

fn drop_from_cache(dir: &Path) {
    for path in files(dir) {
        let file = File::open(path).expect("a file");
        fadvise(&file, 0, None, Advice::DontNeed).expect("a file can be dropped from the cache");
    }
}

fn main() {
    let records = std::env::args().find_map(|n| n.parse().ok()).unwrap_or(RECORDS);
    let root = std::env::var_os("QUORUMCALL_BENCH_DIR").map(PathBuf::from);
    let root = root.unwrap_or_else(std::env::temp_dir);
    let dir = tempfile::tempdir_in(root).expect("a directory can be created");
    let dir = dir.path();
    measure::print_disk_latency(dir);

    let store = open(dir);
    let begin = Instant::now();
    let mut writing = Duration::ZERO;
    for first in (0..records).step_by(RECORDS_PER_SEGMENT as usize) {
        let end = records.min(first + RECORDS_PER_SEGMENT);
        let segment = (first..end).map(record).collect();
        let begin = Instant::now();
        store.write_segment(3 * first..=3 * end - 1, segment).expect("the disk has free space");
        writing += begin.elapsed();
        maintain(&store);
    }
    let each = |bytes: u64| bytes as f64 / records as f64;
    let micros = |time: Duration| time.as_secs_f64() * 1e6 / records as f64;
    println!(
        "{records} records: {:.0} B each, their index {:.0} B each in {} files; written in {:.1} µs each, \
         {:.1} with merging",
        each(measure::dir_size(&dir.join(RECORD_DIR))),
        each(measure::dir_size(&dir.join(SORTED_INDEX_DIR))),
        dir.join(SORTED_INDEX_DIR).read_dir().expect("the index").count(),
        micros(writing),
        micros(begin.elapsed()),
    );
    drop(store);

    println!(
        "{:>10} {:>10} {:>10} {:>10} {:>10} {:>10}   (ms; the first look-up after a start)",
        "start", "contact", "customer", "queue", "agent", "time"
    );
    for start in 0..STARTS {
        let n = scatter(start) % records;
        let by = [
            SearchKey::Contact(contact_id(n)),
            SearchKey::Customer(customer(n)),
            SearchKey::Queue(queue_id(n)),
            SearchKey::Agent(agent_id(n)),
            SearchKey::Time,
        ];
        let mut times = Vec::new();
        for by in by {
            drop_from_cache(dir);
            let begin = Instant::now();
            let store = open(dir);
            let opened = begin.elapsed();
            // Give the search a start time, since there are more matches than a user would read.
            let from = match by {
                SearchKey::Contact(_) | SearchKey::Customer(_) => LogTime(0),
                _ => record(n / 2).timestamp,
            };
            let query =
                RecordQuery { by, from, to: LogTime(u64::MAX), limit: PAGE_ROWS, after: None };
            let begin = Instant::now();
            let page = store.find(&query).expect("an index");
            times.push((opened, begin.elapsed()));
            assert!(!page.records.is_empty(), "{query:?}");
        }
        let opened = times.iter().map(|(opened, _)| *opened).max().unwrap_or_default();
        let ms = |time: Duration| time.as_secs_f64() * 1e3;
        print!("{:>10.1}", ms(opened));
        times.iter().for_each(|(_, found)| print!(" {:>10.1}", ms(*found)));
        println!();
    }

    if records > RECORDS {
        return; // That would take many minutes.
    }
    std::fs::remove_dir_all(dir.join(SORTED_INDEX_DIR)).expect("the index");
    let store = open(dir);
    let begin = Instant::now();
    maintain(&store);
    println!("the index made anew: {:.1} s", begin.elapsed().as_secs_f64());
}
