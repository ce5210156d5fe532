//! Keeps backups from filling a disk.

use std::io;
use std::path::{Path, PathBuf};

use acd::alarm::DISK_FREE_PERCENT_MIN;
use backup::{Error, ErrorKind};
use i18n::tr;

use crate::environment::{Disk as _, DiskSpace, RealDisk};
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// The share of a node's disk that backups leave free. It is above the threshold of the disk alarm,
/// and below the reserve of recordings, which therefore cannot crowd out the backups.
pub(super) const BACKUP_RESERVE_PERCENT: u64 = DISK_FREE_PERCENT_MIN + 1;
/// The share that lists leave free, and backups on a file server. A list is small, and without it a
/// restore would undo erasures.
pub(super) const MINIMAL_RESERVE_PERCENT: u64 = 1;

/// The `statfs` types of network and cluster file systems.
const NETWORK_FILE_SYSTEMS: [u32; 11] = [
    0x6969,      // NFS
    0xFF53_4D42, // CIFS
    0xFE53_4D42, // SMB 2 and 3
    0x00C3_6400, // CephFS
    0x6573_5546, // FUSE: SSHFS, GlusterFS, rclone
    0x0102_1997, // 9P
    0x5346_414F, // AFS
    0x0BD0_0BD0, // Lustre
    0x4750_4653, // GPFS
    0x0116_1970, // GFS2
    0x7461_636F, // OCFS2
];

/// Returns whether `dir` is known to be stored on another machine. Blocks.
pub(super) fn is_network_share(dir: &Path) -> bool {
    rustix::fs::statfs(dir).is_ok_and(|it| NETWORK_FILE_SYSTEMS.contains(&(it.f_type as u32)))
}

/// Estimates the size of a first backup, or of a restore, from the node's records and assets.
pub(super) fn history_bytes(node: &Node<TokioRuntime>) -> u64 {
    let records: u64 = node.records().segments().iter().filter_map(|segment| segment.bytes).sum();
    records + node.assets().store().usage().1
}

/// The share of a file system that must stay free.
#[derive(Clone)]
pub(super) struct Reserve {
    dir: PathBuf,
    percent: u64,
}

impl Reserve {
    pub fn new(dir: &Path, percent: u64) -> Self {
        Self { dir: dir.to_owned(), percent }
    }

    /// Fails if writing `bytes` would use the reserve. Blocks.
    pub fn admit(&self, bytes: u64) -> Result<(), Error> {
        // If the directory is inaccessible, the write fails with a better error.
        match RealDisk::new(&self.dir).space() {
            Ok(space) if !has_room(space, bytes, self.percent) => Err(Error::new(
                ErrorKind::Write(io::ErrorKind::StorageFull),
                tr!("scheduler-no-space", directory = self.dir.display()),
                tr!("scheduler-no-space-cause", percent = self.percent),
                tr!("scheduler-no-space-remedy"),
            )),
            _ => Ok(()),
        }
    }
}

fn has_room(DiskSpace { free, size }: DiskSpace, bytes: u64, reserve_percent: u64) -> bool {
    free.checked_sub(bytes).is_some_and(|left| left >= size / 100 * reserve_percent)
}

#[cfg(test)]
mod tests {
    use acd::features::backups::FailureKind;

    use super::super::failure::JobFailure;
    use super::*;

    #[test]
    fn backup_stops_above_the_disk_alarm() {
        let fits =
            |free, bytes| has_room(DiskSpace { free, size: 1_000 }, bytes, BACKUP_RESERVE_PERCENT);
        assert!(fits(200, 90));
        assert!(!fits(200, 91));
        assert!(!fits(DISK_FREE_PERCENT_MIN * 10, 0));
        assert!(!fits(200, u64::MAX));
    }

    #[test]
    fn exhausted_reserve_is_reported_as_a_skip() {
        let dir = tempfile::tempdir().unwrap();
        let reserve = Reserve::new(dir.path(), 0);
        reserve.admit(1).unwrap();
        let failure = JobFailure::from(reserve.admit(u64::MAX).unwrap_err());
        assert_eq!(failure.kind, FailureKind::NoSpace);
        assert!(!is_network_share(&dir.path().join("missing")));
    }
}
