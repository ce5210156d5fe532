//! Disk measurements for benchmarks.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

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
