//! Process resource usage, read from Linux's `/proc`.

use std::fs;

/// The kernel's CPU time unit, which is the same on every Linux.
const TICKS_PER_SECOND: f64 = 100.0;

/// Returns a process's resident memory in MiB.
pub fn resident_mib(pid: u32) -> f64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).expect("the process is running");
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))
        .expect("the status includes VmRSS");
    let kib: f64 = line.trim().trim_end_matches(" kB").parse().expect("a number");
    kib / 1_024.0
}

/// Returns the total CPU time of the processes in seconds.
pub fn cpu_seconds(pids: impl IntoIterator<Item = u32>) -> f64 {
    let ticks = pids.into_iter().map(|pid| {
        // Format: pid (name) state …; fields 12 and 13 after the name are user and system time.
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).expect("the process is running");
        let (_, rest) = stat.rsplit_once(") ").expect("a name");
        rest.split(' ')
            .skip(11)
            .take(2)
            .map(|ticks| ticks.parse::<f64>().expect("a number"))
            .sum::<f64>()
    });
    ticks.sum::<f64>() / TICKS_PER_SECOND
}
