//! The names of an archive's files.
//!
//! Every name contains the cluster id, so that a new or foreign cluster cannot expire good backups.
//! Only the shared list is ever overwritten.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use proto::stored::v1::BackupObject;

use super::Epoch;

const TIME_FORMAT: &str = "%Y%m%dT%H%M%S%.3fZ";
/// Follows the name of a single-file backup in that of an incremental one.
const MANIFEST_SUFFIX: &str = ".manifest";
/// Follows the cluster id in the name of the directory of record files and assets.
pub(super) const OBJECTS_SUFFIX: &str = ".objects";
/// Follows the cluster id in the name of the directory of the lists' parts.
pub(super) const LIST_PARTS_SUFFIX: &str = ".list-parts";

/// A kind of top-level file. Deleting a backup's files in this order is safe at every step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FileKind {
    /// `TIME-CLUSTER.qc`: a single-file backup.
    Backup,
    /// `TIME-CLUSTER.qc.manifest`: an incremental backup's state and the order of its objects.
    Manifest,
    /// `CLUSTER.MS.final`, empty: the cluster has stopped updating the lists after this one.
    Final,
    /// `CLUSTER.MS.erased`: the erasures, objections and revocations at that time.
    WholeList,
    /// `CLUSTER.MS.EPOCH.list`: the same, as the order of shared parts. Since feature level 7.
    PartedList(Epoch),
    /// `CLUSTER.MS.EPOCH.epoch`, empty: the backup's place in the history.
    Marker(Epoch),
    /// `CLUSTER.MS.N.incomplete`, empty: the backup lacks the records of N log entries.
    Incomplete(u64),
    /// `CLUSTER.MS.pending`, empty: a save is uploading objects, or was interrupted.
    Pending,
    /// `CLUSTER.MS.references`: the backup's objects, unencrypted, for pruning.
    References,
    /// `CLUSTER.MS.list-references`: the list's parts, unencrypted, for pruning.
    ListReferences,
}

impl FileKind {
    pub fn is_backup(self) -> bool {
        matches!(self, Self::Backup | Self::Manifest)
    }

    pub fn name(self, cluster: &str, at_ms: u64) -> String {
        let suffix = match self {
            Self::Backup => {
                let taken = Timestamp::from_millisecond(at_ms as i64).unwrap_or_default();
                return format!("{}-{cluster}.qc", taken.strftime(TIME_FORMAT));
            }
            Self::Manifest => return Self::Backup.name(cluster, at_ms) + MANIFEST_SUFFIX,
            Self::Final => "final".into(),
            Self::WholeList => "erased".into(),
            Self::PartedList(epoch) => format!("{epoch}.list"),
            Self::Marker(epoch) => format!("{epoch}.epoch"),
            Self::Incomplete(entries) => format!("{entries}.incomplete"),
            Self::Pending => "pending".into(),
            Self::References => "references".into(),
            Self::ListReferences => "list-references".into(),
        };
        format!("{cluster}.{at_ms}.{suffix}")
    }
}

/// Returns the name of the copy of the latest list, which earlier releases and their backups use.
pub(super) fn shared_list_name(cluster: &str) -> String {
    format!("{cluster}.erased")
}

/// Returns the name of the empty file that marks an epoch as a copy of a running cluster.
pub(super) fn copy_marker_name(cluster: &str, epoch: u64) -> String {
    format!("{cluster}.{epoch}.copy")
}

/// Returns the epoch in a [`copy_marker_name`].
pub(super) fn parse_copy_marker(cluster: &str, name: &str) -> Option<u64> {
    name.strip_prefix(cluster)?.strip_prefix('.')?.strip_suffix(".copy")?.parse().ok()
}

/// Returns whether `name` is that of an incremental backup, which may have been renamed.
pub(super) fn is_manifest(name: &str) -> bool {
    name.strip_suffix(MANIFEST_SUFFIX).is_some_and(|name| name.ends_with(".qc"))
}

fn is_cluster_id(text: &str) -> bool {
    (1..=32).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Returns whether an archive generates `name`, for a top-level file or an object.
pub(crate) fn is_archive_file(name: &str) -> bool {
    let Some((directory, object)) = name.split_once('/') else {
        return FileName::parse(name).is_some();
    };
    let suffixes = [OBJECTS_SUFFIX, LIST_PARTS_SUFFIX];
    suffixes.iter().any(|suffix| directory.strip_suffix(suffix).is_some_and(is_cluster_id))
        && ObjectId::parse(object, 0).is_some()
}

/// The parts of a top-level file's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FileName<'a> {
    pub cluster: &'a str,
    pub at_ms: u64,
    pub kind: FileKind,
}

impl<'a> FileName<'a> {
    /// Returns `None` unless [`FileKind::name`] generates exactly this name.
    pub fn parse(name: &'a str) -> Option<Self> {
        let parsed = Self::parse_backup(name).or_else(|| Self::parse_sidecar(name))?;
        let Self { cluster, at_ms, kind } = parsed;
        (is_cluster_id(cluster) && kind.name(cluster, at_ms) == name).then_some(parsed)
    }

    fn parse_backup(name: &'a str) -> Option<Self> {
        let (name, kind) = match name.strip_suffix(MANIFEST_SUFFIX) {
            Some(name) => (name, FileKind::Manifest),
            None => (name, FileKind::Backup),
        };
        let (time, cluster) = name.strip_suffix(".qc")?.split_once('-')?;
        let time = time.strip_suffix('Z')?.parse::<DateTime>().ok()?;
        let at_ms = u64::try_from(Offset::UTC.to_timestamp(time).ok()?.as_millisecond()).ok()?;
        Some(Self { cluster, at_ms, kind })
    }

    fn parse_sidecar(name: &'a str) -> Option<Self> {
        let parts: Vec<_> = name.split('.').collect();
        let ([cluster, time], suffix) = parts.split_first_chunk()?;
        let kind = match *suffix {
            ["final"] => FileKind::Final,
            ["erased"] => FileKind::WholeList,
            [epoch, "list"] => FileKind::PartedList(Epoch::parse(epoch)?),
            [epoch, "epoch"] => FileKind::Marker(Epoch::parse(epoch)?),
            [entries, "incomplete"] => FileKind::Incomplete(entries.parse().ok()?),
            ["pending"] => FileKind::Pending,
            ["references"] => FileKind::References,
            ["list-references"] => FileKind::ListReferences,
            _ => return None,
        };
        Some(Self { cluster, at_ms: time.parse().ok()?, kind })
    }
}

/// One upload of an object.
///
/// Each upload has its own key. A repair therefore overwrites no locked object, and a concurrent
/// prune cannot delete a new copy of the content that it found unused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ObjectId {
    /// A keyed hash that identifies the content.
    pub name: u128,
    /// The time of the backup or list that uploaded the object.
    pub upload_ms: u64,
    /// The stored size. A truncated object thus differs from the one that a backup references.
    pub bytes: u64,
}

impl ObjectId {
    pub fn to_stored(self) -> BackupObject {
        let name = self.name.to_be_bytes().to_vec().into();
        BackupObject { name, upload_ms: self.upload_ms, bytes: self.bytes }
    }

    pub fn from_stored(stored: &BackupObject) -> Option<Self> {
        let name = u128::from_be_bytes(stored.name[..].try_into().ok()?);
        Some(Self { name, upload_ms: stored.upload_ms, bytes: stored.bytes })
    }

    pub fn file_name(self) -> String {
        format!("{:032x}.{}", self.name, self.upload_ms)
    }

    pub(super) fn parse(file_name: &str, bytes: u64) -> Option<Self> {
        let (name, upload_ms) = file_name.split_once('.')?;
        let name = u128::from_str_radix(name, 16).ok()?;
        let id = Self { name, upload_ms: upload_ms.parse().ok()?, bytes };
        (id.file_name() == file_name).then_some(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_generated_names_belong_to_an_archive() {
        let (at_ms, kind) = (1_799_024_400_120, FileKind::Backup);
        let name = kind.name("0f", at_ms);
        assert_eq!(name, "20270104T010000.120Z-0f.qc");
        assert_eq!(FileName::parse(&name), Some(FileName { cluster: "0f", at_ms, kind }));
        let object = format!("{:032x}.5", 7);
        for name in ["0f.5.1-0-0.list", "0f.5.pending", &format!("0f.objects/{object}")] {
            assert!(is_archive_file(name), "{name}");
        }
        for other in [
            "0f.erased",
            "0f.+5.erased",
            "2027-01-04.qc",
            "20270104Z-0f.qc",
            "0f.objects/../authority.pem",
            &name.replace("0f", "0f-x"),
            &format!("../{name}"),
            &format!("/0f.objects/{object}"),
        ] {
            assert!(!is_archive_file(other), "{other}");
        }
    }
}
