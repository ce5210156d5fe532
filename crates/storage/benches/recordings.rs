//! Compares the start-up time and the memory of a recording store at two sizes.
//!
//! The store has 100,000 parts a day. Each measurement runs in a new process, which opens the
//! indexed store, looks up 1,000 contacts, reads every hour's summary and searches for a customer.
//!
//! `cargo bench -p quorumcall-storage --bench recordings -- [parts]`

#![allow(clippy::disallowed_methods, reason = "a benchmark runs on this machine's clocks")]

use std::path::Path;
use std::process::Command;
use std::time::Instant;
use std::{env, fs, io};

use acd::ids::ContactId;
use prost::Message;
use proto::stored::v1::{RecordingMetadata, RecordingPart};
use storage::recordings::{PartEntry, RecordingStore};
use xxhash_rust::xxh3::xxh3_64;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Makes the benchmark measure the store in the given directory.
const MEASURE: &str = "QUORUMCALL_BENCH_RECORDINGS";
const LOOK_UPS: u64 = 1_000;
const OPEN_SECONDS_MAX: f64 = 5.0;
/// Allows for the cache of `sled`, which the smaller store does not fill.
const EXTRA_MIB_MAX: f64 = 16.0;

fn contact(number: u64) -> String {
    format!("pbx1-{}.{number}", 1_797_000_000 + number)
}

/// Writes a part's files directly, since the store would sync each.
fn write_part(root: &Path, number: u64) -> io::Result<()> {
    let part = RecordingPart {
        contact: contact(number),
        started_ms: number * 864,
        queue: format!("queue-{}", number % 20),
        agent: format!("agent-{}", number % 2_500),
        reference: format!("kyiv:{number}"),
        ..Default::default()
    };
    let name = PartEntry::new(&part).expect("the ids are valid").key.name();
    let day = root.join(format!("day-{}", name.day()));
    fs::create_dir_all(&day)?;
    let metadata = RecordingMetadata { format_version: 1, part: Some(part), ..Default::default() };
    let body = metadata.encode_to_vec();
    let path = day.join(format!("{name}.meta"));
    fs::write(&path, [&xxh3_64(&body).to_le_bytes()[..], &body].concat())?;
    // Any file will do as the audio of an empty part, and a link needs no inode.
    fs::hard_link(&path, path.with_extension("wav"))
}

fn peak_memory_mib() -> io::Result<f64> {
    let status = fs::read_to_string("/proc/self/status")?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"));
    let kib = line.and_then(|line| line.split_whitespace().nth(1)?.parse::<f64>().ok());
    Ok(kib.expect("Linux reports the peak") / 1_024.0)
}

/// Prints the seconds to open the store, and the peak memory in MiB.
fn measure(dir: &Path) -> io::Result<()> {
    let started = Instant::now();
    let store = RecordingStore::open(dir)?;
    let (opened, parts) = (started.elapsed(), store.totals().parts);
    assert!(store.is_complete());

    let started = Instant::now();
    for number in (0..LOOK_UPS).map(|at| at * parts / LOOK_UPS) {
        let contact = ContactId::new(&contact(number)).expect("the id is valid");
        assert_eq!(store.parts_of(&contact).len(), 1);
    }
    let look_up = started.elapsed() / LOOK_UPS as u32;
    let groups = store.hours().into_iter().flat_map(|hour| store.groups(hour));
    assert_eq!(groups.map(|group| group.parts).sum::<u64>(), parts);
    let started = Instant::now();
    assert!(store.hours_with_keys(&[1]).is_empty());
    let (erasure, memory) = (started.elapsed(), peak_memory_mib()?);
    eprintln!(
        "{parts} parts: opened in {opened:.1?}, {memory:.0} MiB, contact look-up {look_up:.1?}, \
         customer look-up {erasure:.1?}"
    );
    println!("{} {memory}", opened.as_secs_f64());
    Ok(())
}

fn main() -> io::Result<()> {
    if let Some(dir) = env::var_os(MEASURE) {
        return measure(dir.as_ref());
    }
    let large: u64 = env::args().find_map(|argument| argument.parse().ok()).unwrap_or(1_000_000);
    let (dir, mut memory) = (tempfile::tempdir()?, Vec::new());
    for numbers in [0..large / 10, large / 10..large] {
        numbers.clone().try_for_each(|number| write_part(dir.path(), number))?;
        let (store, started) = (RecordingStore::open(dir.path())?, Instant::now());
        while store.index_step() {}
        assert!(store.is_complete() && store.totals().parts == numbers.end);
        eprintln!("indexed parts {numbers:?} in {:.1?}", started.elapsed());
        drop(store);

        let output = Command::new(env::current_exe()?).env(MEASURE, dir.path()).output()?;
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        let text = String::from_utf8_lossy(&output.stdout);
        let figures: Vec<f64> = text.split_whitespace().filter_map(|it| it.parse().ok()).collect();
        assert!(output.status.success() && figures[0] <= OPEN_SECONDS_MAX);
        memory.push(figures[1]);
    }
    assert!(memory[1] - memory[0] <= EXTRA_MIB_MAX, "{memory:?} MiB");
    Ok(())
}
