//! Benchmarks a store with millions of records: size on disk, startup time and the first lookup
//! after startup.
//!
//! The files are evicted from the page cache before each start, as after a reboot. With up to a
//! million records, the time to rebuild the index is also measured.
//!
//! `cargo bench -p quorumcall-node --bench records -- [records]`

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a benchmark runs on this machine's clocks"
)]

#[allow(dead_code, reason = "it uses a part of it")]
#[path = "bed/machine.rs"]
mod machine;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use acd::channel::Channel;
use acd::config::{Priority, ServiceTarget};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use acd::record::{ContactRecord, Outcome, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use acd::way::{Happened, Moment, Plain};
use node::seams::RealDisk;
use node::storage::records::{
    By, LoggedRecord, Query, RECORD_DIR, RecordStore, SORTED_INDEX_DIR, SortedIndex,
};
use rustix::fs::{Advice, fadvise};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const RECORDS: u64 = 1_000_000;
/// The same segment size as in a node.
const RECORDS_PER_SEGMENT: u64 = 10_000;
const AGENTS: u64 = 10_000;
const QUEUES: u64 = 100;
/// Interval between contacts, for 500,000 a day.
const EVERY_MS: u64 = 172;
/// Rows per page.
const ROWS: usize = 50;
/// Number of starts per scenario.
const STARTS: u64 = 5;

/// Hashes `n`, so that consecutive inputs are far apart.
fn scattered(n: u64) -> u64 {
    n.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 16
}

fn contact_id(n: u64) -> ContactId {
    let (a, b) = (scattered(n), scattered(n + (1 << 40)));
    let id = format!("{:08x}-{:04x}-4{:03x}-9c1d-{b:012x}", a >> 16, a & 0xffff, n & 0xfff);
    ContactId::new(&id).expect("a valid ID")
}

fn agent_id(n: u64) -> AgentId {
    AgentId::new(&format!("agent{}", scattered(n) % AGENTS)).expect("a valid ID")
}

fn queue_id(n: u64) -> QueueId {
    QueueId::new(&format!("queue{}", scattered(n) % QUEUES)).expect("a valid ID")
}

fn customer(n: u64) -> String {
    format!("+38044{:07}", scattered(n) % 5_000_000)
}

/// Returns 256 bytes of attributes that differ per contact: a telephone number and a note.
fn attributes(n: u64) -> Attributes {
    let mut note = String::new();
    for part in 0..17 {
        note += &format!("{:012x} ", scattered(32 * n + part));
    }
    let attributes = Attributes::default().behind("note", &note).expect("a short text");
    let attributes = attributes.behind("from", &customer(n)).expect("a short text");
    assert!((250..=260).contains(&attributes.as_bytes().len()));
    attributes
}

/// Returns a history in which one agent answers and transfers the contact, and another answers it.
fn way(n: u64) -> Vec<Moment> {
    let site = SiteId::new("kyiv").expect("a valid ID");
    let offered = |n| Happened::Offered { agent: agent_id(n), site: site.clone() };
    let all = [
        (0, Happened::Enqueued(queue_id(n + 1))),
        (8_000, offered(n + 1)),
        (12_000, Happened::Plain(Plain::Connected)),
        (90_000, Happened::Transferred(queue_id(n))),
        (95_000, offered(n)),
        (100_000, Happened::Plain(Plain::Connected)),
        (110_000, Happened::WrappedUp(agent_id(n + 1))),
        (270_000, Happened::Plain(Plain::HungUp)),
        (270_000, Happened::Plain(Plain::WrapUp)),
    ];
    all.into_iter().map(|(after, what)| Moment { after: Millis(after), what }).collect()
}

fn record(n: u64) -> LoggedRecord {
    let at = LogTime(1_790_000_000_000 + n * EVERY_MS);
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
        way: way(n),
        notes: None,
        origin: None,
        targets: vec![target; 2],
        about: Attributes::default(),
        passages: None,
    };
    LoggedRecord { index: 3 * n, ordinal: 0, stamp: at, record: Record::Contact(Box::new(record)) }
}

fn open(folder: &Path) -> RecordStore {
    let disk = RealDisk::new(folder);
    let index = SortedIndex::open(disk.clone()).expect("an index");
    RecordStore::open(Arc::new(disk), Box::new(index)).expect("valid records")
}

fn tend(store: &RecordStore) {
    while store.tend().expect("the disk has free space") {}
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let folders = [RECORD_DIR, SORTED_INDEX_DIR].map(|name| folder.join(name));
    let files = folders.iter().filter_map(|folder| folder.read_dir().ok()).flatten();
    files.map(|file| file.expect("a file").path()).collect()
}

fn drop_from_cache(folder: &Path) {
    for path in files(folder) {
        let file = File::open(path).expect("a file");
        fadvise(&file, 0, None, Advice::DontNeed).expect("a file can be dropped from the cache");
    }
}

fn main() {
    let records = std::env::args().find_map(|n| n.parse().ok()).unwrap_or(RECORDS);
    let root = std::env::var_os("QUORUMCALL_BENCH_DIR").map(PathBuf::from);
    let root = root.unwrap_or_else(std::env::temp_dir);
    let folder = tempfile::tempdir_in(root).expect("a directory can be created");
    let folder = folder.path();
    machine::say_disk(folder);

    let store = open(folder);
    let begin = Instant::now();
    let mut writing = Duration::ZERO;
    for first in (0..records).step_by(RECORDS_PER_SEGMENT as usize) {
        let end = records.min(first + RECORDS_PER_SEGMENT);
        let segment = (first..end).map(record).collect();
        let begin = Instant::now();
        store.write_segment(3 * first..=3 * end - 1, segment).expect("the disk has free space");
        writing += begin.elapsed();
        tend(&store);
    }
    let each = |bytes: u64| bytes as f64 / records as f64;
    let micros = |time: Duration| time.as_secs_f64() * 1e6 / records as f64;
    println!(
        "{records} records: {:.0} B each, their index {:.0} B each in {} files; written in {:.1} µs each, \
         {:.1} with merging",
        each(machine::bytes_under(&folder.join(RECORD_DIR))),
        each(machine::bytes_under(&folder.join(SORTED_INDEX_DIR))),
        folder.join(SORTED_INDEX_DIR).read_dir().expect("the index").count(),
        micros(writing),
        micros(begin.elapsed()),
    );
    drop(store);

    println!(
        "{:>10} {:>10} {:>10} {:>10} {:>10} {:>10}   (ms; the first look-up after a start)",
        "start", "contact", "customer", "queue", "agent", "time"
    );
    for start in 0..STARTS {
        let n = scattered(start) % records;
        let by = [
            By::Contact(contact_id(n)),
            By::Customer(customer(n)),
            By::Queue(queue_id(n)),
            By::Agent(agent_id(n)),
            By::Time,
        ];
        let mut times = Vec::new();
        for by in by {
            drop_from_cache(folder);
            let begin = Instant::now();
            let store = open(folder);
            let opened = begin.elapsed();
            // Give the search a start time, since there are more matches than a user would read.
            let from = match by {
                By::Contact(_) | By::Customer(_) => LogTime(0),
                _ => record(n / 2).stamp,
            };
            let query = Query { by, from, to: LogTime(u64::MAX), limit: ROWS, after: None };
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
    std::fs::remove_dir_all(folder.join(SORTED_INDEX_DIR)).expect("the index");
    let store = open(folder);
    let begin = Instant::now();
    tend(&store);
    println!("the index made anew: {:.1} s", begin.elapsed().as_secs_f64());
}
