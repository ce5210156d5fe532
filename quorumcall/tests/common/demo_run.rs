//! Options, directories and processes of a demo under test.

use std::path::{Path, PathBuf};

use rustix::process::Pid;

/// Options that minimise the demo's load. With the `wan` timing profile, a busy machine does not
/// trigger elections.
pub const LIGHT_LOAD: [&str; 6] = ["--profile", "wan", "--agents", "20", "--history", "0"];

/// Counts the node processes whose data is under `dir`.
pub fn node_count(dir: &Path) -> usize {
    node_processes(dir).len()
}

pub fn node_processes(dir: &Path) -> Vec<Pid> {
    let dir = dir.to_str().expect("UTF-8");
    let processes = std::fs::read_dir("/proc").expect("a system with /proc");
    let lines = processes.filter_map(|entry| {
        // Processes that exit in the meantime are unreadable.
        let entry = entry.ok()?;
        let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
        Some((pid, std::fs::read_to_string(entry.path().join("cmdline")).ok()?))
    });
    let nodes = lines.filter(|(_, line)| line.contains("\0node\0run\0") && line.contains(dir));
    nodes.map(|(pid, _)| pid).collect()
}

pub fn dir(name: &str) -> PathBuf {
    test_support::folder(env!("CARGO_TARGET_TMPDIR"), name)
}
