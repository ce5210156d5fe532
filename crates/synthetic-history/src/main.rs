//! Writes a year of synthetic records into the data directory of a stopped node, for
//! the benchmarks in `chaos-tests`. Routing ten million contacts through a node would take hours.
//!
//! The directory must have no records. The new segments stand in for the log entries up to
//! `LAST_INDEX`, which the node must already have: one entry per segment, and the rest in the last.

mod traffic;

use std::error::Error;
use std::sync::Arc;

use acd::time::LogTime;
use storage::disk::RealDisk;
use storage::records::LoggedRecord;
use storage::{RecordStore, SortedIndex};

use self::traffic::{QUARTERS, Traffic};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "usage: synthetic-history DATA_DIR CONTACTS AGENTS FIRST_DAY_MS LAST_INDEX";
/// The number of records at which a node closes a segment.
const RECORDS_PER_SEGMENT: usize = 10_000;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let (data, numbers) = arguments.split_first().ok_or(USAGE)?;
    let numbers: Result<Vec<u64>, _> = numbers.iter().map(|number| number.parse()).collect();
    let Ok(&[contacts, agents, first_day, last_index]) = numbers.as_deref() else {
        return Err(USAGE.into());
    };
    if contacts < 1_000 || agents == 0 {
        return Err("expected at least 1,000 contacts and one agent".into());
    }
    let disk = RealDisk::new(data);
    let index = SortedIndex::open(disk.clone())?;
    let store = RecordStore::open(Arc::new(disk), Box::new(index))?;
    store.write_segment(0..=0, Vec::new())?;

    let mut traffic = Traffic::new(contacts, agents, LogTime(first_day));
    let (mut index, mut segment) = (1, Vec::new());
    for quarter in 0..QUARTERS {
        if segment.len() >= RECORDS_PER_SEGMENT {
            store.write_segment(index..=index, std::mem::take(&mut segment))?;
            index += 1;
        }
        if index > last_index {
            return Err("LAST_INDEX is below the number of segments".into());
        }
        for (timestamp, record) in traffic.records_of(quarter) {
            segment.push(LoggedRecord { index, ordinal: segment.len() as u32, timestamp, record });
        }
    }
    store.write_segment(index..=last_index, segment)?;
    Ok(())
}
