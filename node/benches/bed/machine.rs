//! Host measurements: disk latency, CPU time per thread and percentiles.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

/// Number of kernel clock ticks per second of CPU time, which is the same on every Linux system.
const TICKS_PER_SECOND: f64 = 100.0;

/// Measures how long the disk takes to durably append 4 KiB, as the log does. Returns the sorted
/// samples.
pub fn sync_times(dir: &Path) -> Vec<Duration> {
    let path = dir.join("sync-probe");
    let mut file = File::create(&path).expect("a file");
    let mut times = Vec::new();
    for _ in 0..500 {
        file.write_all(&[7; 4096]).expect("the disk has free space");
        let begin = Instant::now();
        file.sync_data().expect("a sync");
        times.push(begin.elapsed());
    }
    drop(file);
    fs::remove_file(path).expect("the file exists");
    times.sort();
    times
}

/// Prints the sync latency of the disk that holds `dir`.
pub fn print_disk_latency(dir: &Path) {
    let times = sync_times(dir);
    let (p50, p99, max) = (quantile(&times, 500), quantile(&times, 990), quantile(&times, 1_000));
    println!("fdatasync of 4 KiB: p50 {p50:.1?}, p99 {p99:.1?}, max {max:.1?}");
}

/// Returns the `per_mille` quantile of sorted durations.
pub fn quantile(sorted: &[Duration], per_mille: usize) -> Duration {
    match sorted.len() {
        0 => Duration::ZERO,
        n => sorted[(n - 1) * per_mille / 1_000],
    }
}

/// Returns the total size in bytes of the files under `dir`.
pub fn dir_size(dir: &Path) -> u64 {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    entries
        .map(|entry| match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => dir_size(&entry.path()),
            Ok(metadata) => metadata.len(),
            // The file was removed concurrently.
            Err(_) => 0,
        })
        .sum()
}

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
