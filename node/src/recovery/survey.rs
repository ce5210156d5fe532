//! Read-only inspection of a node's data directory.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::report::{Finding, LogReport, MemberReport, Range, RecordReport, Report};
use super::swap;
use crate::TokioRuntime;
use crate::config::NodeConfig;
use crate::explain::{Explain, Explanation};
use crate::founding::{AUTHORITY_FILE, CONFIG_FILE, IDENTITY_FILE};
use crate::identity::{Authority, Identity, IdentityError};
use crate::replica::Replay;
use crate::seams::RealDisk;
use crate::storage::log::{Contents, Held};
use crate::storage::records::{OLD_INDEX_DIR, RecordStore, SORTED_INDEX_DIR};
use crate::storage::{DiskIdentity, SnapshotStore, StorageError};

/// A certificate that expires within this many seconds (7 days) is reported as a finding.
const CERTIFICATE_LEFT_MIN_S: u64 = 7 * 86_400;

/// An inspected data directory and its report. No node can start on the directory while this value
/// exists.
pub struct DirInspection {
    pub report: Report,
    pub data: PathBuf,
    /// The node's `node.toml`, if readable.
    pub config: Option<NodeConfig>,
    /// The disk marker, if readable.
    pub marker: Option<DiskIdentity>,
    /// The state at the end of the log, if the whole log is readable.
    pub(crate) replay: Option<Replay>,
    /// The log lock. Declared last so that it is dropped last.
    _held: Option<Held<TokioRuntime>>,
}

/// Inspects a node's data directory, blocking while it reads every file. `now_ms` is the current
/// time in milliseconds since the Unix epoch.
///
/// # Errors
///
/// Returns `StorageError::LogInUse` if a node is running on the directory, or `StorageError::Io` if
/// it cannot be read. All other problems appear in the report.
pub fn survey(folder: &Path, now_ms: u64) -> Result<DirInspection, StorageError> {
    let mut findings = Findings::default();
    let config = findings.take("config", NodeConfig::load(&folder.join(CONFIG_FILE)));
    let data = config.as_ref().map_or_else(|| folder.to_owned(), |config| config.data.clone());
    let disk = RealDisk::new(&data);
    let mut report = Report { folder: folder.display().to_string(), ..Report::default() };

    if swap::is_unfinished(&data) {
        let unfinished = swap::unfinished(&data).explain();
        findings.0.push(Finding::new("recovery", unfinished, true));
    }
    let marker = findings.storage("marker", true, DiskIdentity::open(&disk))?;
    if let Some(marker) = &marker {
        let DiskIdentity { cluster, node, incarnation, site } = marker;
        report.cluster = Some(format!("{cluster:032x}"));
        report.node = Some(*node);
        report.site = Some(site.clone());
        report.incarnation = Some(format!("{incarnation:032x}"));
        if let Some(config) = &config
            && (config.node.0, config.site.as_str()) != (*node, site.as_str())
        {
            let what = format!(
                "the marker is for node {node} at {site}, but node.toml is for node {} at {}",
                config.node.0, config.site
            );
            let other = StorageError::ForeignMarker { file: "marker".into(), what };
            findings.0.push(Finding::new("marker", other.explain(), true));
        }
    }
    let held = findings.storage("log", true, Held::<TokioRuntime>::hold(&disk))?;
    let log = match &held {
        Some(held) => findings.storage("log", true, held.read())?,
        None => None,
    };
    if let Some(log) = &log {
        report.vote = log.vote.map(Into::into);
        report.log = Some(LogReport {
            first: log.entries.keys().next().copied(),
            last: log.last.map(Into::into),
            committed: log.committed.map(Into::into),
            torn: !log.found.torn.is_empty(),
        });
    }
    let replay = replay(&disk, log.as_ref(), &mut report, &mut findings)?;
    if let Some(replay) = &replay {
        describe_replay(replay, &mut report);
    }
    inspect_records(&disk, &mut report, &mut findings)?;
    inspect_secrets(folder, marker.as_ref(), now_ms, &mut report, &mut findings);
    report.islands = island_epochs(&data);
    findings.0.sort_by_key(|finding| !finding.state_in_doubt);
    report.findings = findings.0;
    Ok(DirInspection { report, data, config, marker, replay, _held: held })
}

/// Returns the hexadecimal epochs of the islands in a data directory.
fn island_epochs(data: &Path) -> Vec<String> {
    // Ignore errors: most nodes have no island directory, and an unreadable one is reported at
    // startup.
    let entries = std::fs::read_dir(data.join(crate::folder::ISLANDS)).into_iter().flatten();
    let mut epochs: Vec<_> = entries
        .flatten()
        .filter(|entry| entry.path().join(crate::storage::disk_identity::MARKER).exists())
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| u64::from_str_radix(name, 16).is_ok())
        .collect();
    epochs.sort_unstable();
    epochs
}

#[derive(Default)]
struct Findings(Vec<Finding>);

impl Findings {
    /// Returns the value, or records the error as a finding.
    fn take<T, E: Explain>(&mut self, part: &str, found: Result<T, E>) -> Option<T> {
        match found {
            Ok(there) => Some(there),
            Err(error) => {
                self.0.push(Finding::new(part, error.explain(), false));
                None
            }
        }
    }

    /// Like [`take`](Self::take), for storage errors. A missing file is not a finding. A locked log
    /// or an I/O error aborts the survey.
    fn storage<T>(
        &mut self,
        part: &str,
        state_in_doubt: bool,
        found: Result<T, StorageError>,
    ) -> Result<Option<T>, StorageError> {
        match found {
            Ok(there) => Ok(Some(there)),
            Err(StorageError::Io { source, .. }) if source.kind() == io::ErrorKind::NotFound => {
                Ok(None)
            }
            Err(error @ (StorageError::LogInUse { .. } | StorageError::Io { .. })) => Err(error),
            Err(error) => {
                self.0.push(Finding::new(part, error.explain(), state_in_doubt));
                Ok(None)
            }
        }
    }
}

/// Verifies the snapshots and replays the log on top of the latest.
fn replay(
    disk: &RealDisk,
    log: Option<&Contents>,
    report: &mut Report,
    findings: &mut Findings,
) -> Result<Option<Replay>, StorageError> {
    let store = SnapshotStore::look(Arc::new(disk.clone()));
    let checked = store.check()?;
    let count = checked.len();
    let mut latest = None;
    for (at, snapshot) in checked.into_iter().enumerate() {
        let is_latest = at + 1 == count;
        // Older snapshots are unused, so damage to them does not put the state in doubt.
        let snapshot = findings.storage("snapshots", is_latest, snapshot)?;
        if is_latest {
            let Some(snapshot) = snapshot else { return Ok(None) };
            report.snapshot = snapshot.meta.last_log_id.map(Into::into);
            latest = Some(snapshot);
        }
    }
    let begun = Replay::begin(latest.as_ref());
    let Some(mut replay) = findings.storage("snapshots", true, begun)? else { return Ok(None) };
    let Some(log) = log else { return Ok(None) };
    for entry in log.entries.values() {
        if let Err(halt) = replay.apply(entry) {
            let index = entry.log_id.index;
            let cannot = Explanation::new(
                "E-CHECK-STATE",
                "the log cannot be replayed",
                format!("at entry {index}: {halt}"),
                "the node would halt at that entry; follow the instructions above, or rejoin it \
                 to the cluster as a new node",
            );
            findings.0.push(Finding::new("state", cannot, true));
            return Ok(None);
        }
    }
    let reaches = replay.applied().map(|id| id.index);
    if reaches < log.last.map(|id| id.index) {
        let missing = Explanation::new(
            "E-CHECK-STATE",
            "the log cannot be replayed",
            format!(
                "the log was purged beyond the snapshots, which end at {}",
                reaches.map_or("nothing".to_owned(), |index| format!("entry {index}"))
            ),
            "keep a copy of the data directory, and rejoin the cluster as a new node",
        );
        findings.0.push(Finding::new("state", missing, true));
        return Ok(None);
    }
    Ok(Some(replay))
}

fn describe_replay(replay: &Replay, report: &mut Report) {
    let centre = replay.centre();
    report.applied = replay.applied().map(|id| id.index);
    report.state_hash = Some(format!("{:032x}", centre.state_hash()));
    report.log_time_ms = Some(centre.now().0);
    report.rules_version = Some(centre.version());
    report.epoch = Some(format!("{:016x}", centre.epoch()));
    report.name = centre.cluster().map(|name| name.as_str().to_owned());
    let membership = replay.membership().membership();
    let voters: Vec<u64> = membership.voter_ids().collect();
    report.members = membership
        .nodes()
        .map(|(node, member)| MemberReport {
            node: *node,
            site: member.site.clone(),
            address: member.address.clone(),
            voter: voters.contains(node),
        })
        .collect();
}

fn inspect_records(
    disk: &RealDisk,
    report: &mut Report,
    findings: &mut Findings,
) -> Result<(), StorageError> {
    let looked = RecordStore::look(Arc::new(disk.clone()));
    let Some(looked) = findings.storage("records", false, looked)? else { return Ok(()) };
    let range =
        |range: &std::ops::RangeInclusive<u64>| Range { from: *range.start(), to: *range.end() };
    let (first, last) = (looked.segments.first(), looked.segments.last());
    // Records are written before the snapshot that covers their entries, so these must have
    // existed.
    let next = last.map_or(0, |last| last.to.saturating_add(1));
    let behind = report.snapshot.map(|end| end.index).filter(|end| next <= *end);
    let behind = behind.map(|end| Range { from: next, to: end });
    report.records = Some(RecordReport {
        segments: looked.segments.len() as u64,
        records: looked.segments.iter().filter_map(|segment| segment.records).sum(),
        covers: first.zip(last).map(|(first, last)| Range { from: first.from, to: last.to }),
        missing: looked.missing.iter().map(range).chain(behind).collect(),
        indexed: looked.segments.is_empty()
            || [SORTED_INDEX_DIR, OLD_INDEX_DIR].iter().any(|at| disk.root().join(at).is_dir()),
    });
    for missing in &looked.missing {
        let (from, to) = (*missing.start(), *missing.end());
        let missing = StorageError::SegmentMissing { folder: "records".into(), from, to };
        findings.0.push(Finding::new("records", missing.explain(), false));
    }
    if let Some(Range { from, to }) = behind {
        let behind = Explanation::new(
            "E-CHECK-RECORDS",
            "records are missing",
            format!(
                "the snapshot ends at entry {to}, but the records of entries {from} to {to} are \
                 missing"
            ),
            "start the node to fetch them from a peer; if no peer has them, they exist only in \
             backups",
        );
        findings.0.push(Finding::new("records", behind, false));
    }
    for damage in looked.damage {
        findings.storage::<()>("records", false, Err(damage))?;
    }
    Ok(())
}

fn inspect_secrets(
    folder: &Path,
    marker: Option<&DiskIdentity>,
    now_ms: u64,
    report: &mut Report,
    findings: &mut Findings,
) {
    let identity = findings.take("identity", Identity::load(&folder.join(IDENTITY_FILE)));
    if let Some(identity) = &identity {
        findings.take("identity", identity.check(now_ms));
        report.certificate_expires_s = findings.take("identity", identity.expires_s());
        if let Some(expires) = report.certificate_expires_s
            && (now_ms / 1_000..now_ms / 1_000 + CERTIFICATE_LEFT_MIN_S).contains(&expires)
        {
            let soon = Explanation::new(
                "E-CHECK-CERTIFICATE",
                "the node's certificate expires soon",
                format!("it expires in {} days", (expires - now_ms / 1_000) / 86_400),
                "renew the node's certificate before it expires",
            );
            findings.0.push(Finding::new("identity", soon, false));
        }
        if let Some(marker) = marker
            && (identity.cluster().0, identity.node().map(|node| node.0))
                != (marker.cluster, Some(marker.node))
        {
            let what = format!(
                "the marker is for node {} of cluster {:032x}, but node.identity is for {} of \
                 cluster {}",
                marker.node,
                marker.cluster,
                identity.principal(),
                identity.cluster()
            );
            let other = StorageError::ForeignMarker { file: "marker".into(), what };
            findings.0.push(Finding::new("identity", other.explain(), false));
        }
    }
    let authority = match Authority::load(&folder.join(AUTHORITY_FILE)) {
        Err(IdentityError::File { error, .. }) if error.kind() == io::ErrorKind::NotFound => None,
        other => findings.take("authority", other),
    };
    report.authority = authority.is_some();
    if let (Some(authority), Some(marker)) = (&authority, marker)
        && authority.cluster().0 != marker.cluster
    {
        let what = format!("authority.pem belongs to cluster {}", authority.cluster());
        let other = StorageError::ForeignMarker { file: "marker".into(), what };
        findings.0.push(Finding::new("authority", other.explain(), false));
    }
}
