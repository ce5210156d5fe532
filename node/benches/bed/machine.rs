//! Host measurements: disk latency, CPU time per thread and percentiles.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

pub use storage::testing::measure::*;

/// Number of kernel clock ticks per second of CPU time, which is the same on every Linux system.
const TICKS_PER_SECOND: f64 = 100.0;

/// Returns the number of bytes that this process has written to disk, according to the kernel.
pub fn bytes_written() -> u64 {
    let io = fs::read_to_string("/proc/self/io").unwrap_or_default();
    let line = io.lines().find_map(|line| line.strip_prefix("write_bytes: "));
    line.and_then(|bytes| bytes.parse().ok()).unwrap_or(0)
}

/// Returns this process's CPU time in seconds, including exited threads.
pub fn cpu_seconds() -> f64 {
    task_cpu_seconds(Path::new("/proc/self")).map_or(0.0, |(_, seconds)| seconds)
}

/// Returns the CPU time of live threads in seconds, by thread name.
pub fn cpu_seconds_by_thread() -> BTreeMap<String, f64> {
    let mut by_thread = BTreeMap::new();
    for task in fs::read_dir("/proc/self/task").into_iter().flatten().flatten() {
        if let Some((name, seconds)) = task_cpu_seconds(&task.path()) {
            *by_thread.entry(name).or_default() += seconds;
        }
    }
    by_thread
}

/// Returns the name and CPU time of a process or thread.
fn task_cpu_seconds(dir: &Path) -> Option<(String, f64)> {
    // The format is `pid (name) state …`. User and system time are the 12th and 13th fields after
    // the name.
    let stat = fs::read_to_string(dir.join("stat")).ok()?;
    let (head, rest) = stat.rsplit_once(") ")?;
    let (_, name) = head.split_once('(')?;
    let ticks = rest.split(' ').skip(11).take(2).filter_map(|ticks| ticks.parse::<f64>().ok());
    Some((name.to_owned(), ticks.sum::<f64>() / TICKS_PER_SECOND))
}
