//! Host measurements: disk sync latency, and the nodes' CPU time and memory.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use super::histogram::{Latencies, Percentiles};

/// The number of disk syncs timed to measure sync latency.
const SYNCS: usize = 200;
/// The time limit for measuring disk sync latency, which shortens the measurement on a slow disk.
const SYNCS_TIMEOUT: Duration = Duration::from_secs(10);
/// The kernel's CPU time unit, which is the same on every Linux.
const TICKS_PER_SECOND: f64 = 100.0;

/// `statfs` types of the in-memory file systems tmpfs and ramfs (`linux/magic.h`).
const IN_MEMORY_FS_TYPES: [u64; 2] = [0x0102_1994, 0x8584_58F6];

/// Returns whether a directory is on an in-memory file system, where syncing provides no
/// durability.
pub(super) fn is_in_memory(dir: &Path) -> io::Result<bool> {
    let system = rustix::fs::statfs(dir)?;
    Ok(IN_MEMORY_FS_TYPES.contains(&(system.f_type as u64)))
}

/// Measures the sync latency after 4 KiB appends, the access pattern of a log.
pub(super) fn measure_sync_latency(dir: &Path) -> io::Result<Option<Percentiles>> {
    let path = dir.join("sync-probe");
    let mut file = File::create(&path)?;
    let mut times = Latencies::new();
    let started = Instant::now();
    for _ in 0..SYNCS {
        file.write_all(&[7; 4_096])?;
        let sync = Instant::now();
        file.sync_data()?;
        times.record(sync.elapsed());
        if started.elapsed() > SYNCS_TIMEOUT {
            break;
        }
    }
    drop(file);
    fs::remove_file(path)?;
    Ok(times.percentiles())
}

/// Returns a process's CPU time in seconds, or `None` if unavailable.
pub(super) fn cpu_seconds(pid: u32) -> Option<f64> {
    // Format: pid (name) state …; fields 12 and 13 after the name are user and system time.
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    parse_cpu_seconds(&stat)
}

fn parse_cpu_seconds(stat: &str) -> Option<f64> {
    let (_, rest) = stat.rsplit_once(") ")?;
    let mut ticks = rest.split(' ').skip(11).map_while(|ticks| ticks.parse::<f64>().ok());
    Some((ticks.next()? + ticks.next()?) / TICKS_PER_SECOND)
}

/// Returns a process's resident memory in MiB, or `None` if unavailable.
pub(super) fn resident_mib(pid: u32) -> Option<f64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kib: f64 = line.split_whitespace().next()?.parse().ok()?;
    Some(kib / 1_024.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_time_is_parsed_despite_odd_process_name() {
        let stat = "7 (a) b ( c) S 1 7 7 0 -1 4194560 10 0 0 0 150 50 0 0 20 0 1 0 5 1 1";
        assert_eq!(parse_cpu_seconds(stat), Some(2.0));
        assert_eq!(parse_cpu_seconds("nonsense"), None);
    }

    #[test]
    fn disk_sync_is_measured_in_given_directory() {
        let times = measure_sync_latency(&std::env::temp_dir()).expect("a temporary directory");
        assert!(times.is_some_and(|times| times.max >= times.p50));
    }
}
