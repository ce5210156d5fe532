//! Read-only inspection of a node's data directory.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use storage::log::{LogContents, LogLock};
use storage::records::{OLD_INDEX_DIR, RecordStore, SORTED_INDEX_DIR};
use storage::{DiskIdentity, SnapshotStore, StorageError};

use super::report::{DirReport, EntryRange, Finding, LogReport, MemberReport, RecordReport};
use super::swap;
use crate::bootstrap::{CA_FILE, CONFIG_FILE, IDENTITY_FILE};
use crate::config::NodeConfig;
use crate::environment::RealDisk;
use crate::explain::{Explain, Explanation};
use crate::identity::{CertificateAuthority, Identity, IdentityError};
use crate::replica::Replay;
use crate::runtime::TokioRuntime;

/// A certificate that expires within this many seconds (7 days) is reported as a finding.
const CERTIFICATE_VALIDITY_MIN_S: u64 = 7 * 86_400;

/// An inspected data directory and its report. No node can start on the directory while this value
/// exists.
pub struct DirInspection {
    pub report: DirReport,
    pub data: PathBuf,
    /// The node's `node.toml`, if readable.
    pub config: Option<NodeConfig>,
    /// The identity in the data directory's marker file, if readable.
    pub identity: Option<DiskIdentity>,
    /// The state obtained by replaying the log to its end, if the whole log is readable.
    pub(crate) replay: Option<Replay>,
    /// The log lock. Declared last so that it is dropped last.
    _log_lock: Option<LogLock<TokioRuntime>>,
}

/// Inspects a node's data directory, blocking while it reads every file. `now_ms` is the current
/// time in milliseconds since the Unix epoch.
///
/// # Errors
///
/// Returns `StorageError::LogInUse` if a node is running on the directory, or `StorageError::Io` if
/// it cannot be read. All other problems appear in the report.
pub fn inspect_dir(dir: &Path, now_ms: u64) -> Result<DirInspection, StorageError> {
    let mut findings = Findings::default();
    let config = findings.check("config", NodeConfig::load(&dir.join(CONFIG_FILE)));
    let data = config.as_ref().map_or_else(|| dir.to_owned(), |config| config.data.clone());
    let disk = RealDisk::new(&data);
    let mut report = DirReport { folder: dir.display().to_string(), ..DirReport::default() };

    if swap::is_unfinished(&data) {
        let unfinished = swap::unfinished_error(&data).explain();
        findings.0.push(Finding::new("recovery", unfinished, true));
    }
    let identity = findings.check_storage("marker", true, DiskIdentity::open(&disk))?;
    if let Some(identity) = &identity {
        let DiskIdentity { cluster, node, incarnation, site } = identity;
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
    let held = findings.check_storage("log", true, LogLock::<TokioRuntime>::acquire(&disk))?;
    let log = match &held {
        Some(held) => findings.check_storage("log", true, held.read())?,
        None => None,
    };
    if let Some(log) = &log {
        report.vote = log.vote.map(Into::into);
        report.log = Some(LogReport {
            first: log.entries.keys().next().copied(),
            last: log.last.map(Into::into),
            committed: log.committed.map(Into::into),
            torn: !log.check.torn.is_empty(),
        });
    }
    let replay = replay(&disk, log.as_ref(), &mut report, &mut findings)?;
    if let Some(replay) = &replay {
        describe_replay(replay, &mut report);
    }
    inspect_records(&disk, &mut report, &mut findings)?;
    inspect_secrets(dir, identity.as_ref(), now_ms, &mut report, &mut findings);
    report.islands = island_epochs(&data);
    findings.0.sort_by_key(|finding| !finding.state_in_doubt);
    report.findings = findings.0;
    Ok(DirInspection { report, data, config, identity, replay, _log_lock: held })
}

/// Returns the epochs, in hexadecimal, of the island-mode states stored in a data directory.
fn island_epochs(data_dir: &Path) -> Vec<String> {
    // Ignore errors: most nodes have no island directory, and an unreadable one is reported at
    // startup.
    let entries = std::fs::read_dir(data_dir.join(crate::dir::ISLANDS)).into_iter().flatten();
    let mut epochs: Vec<_> = entries
        .flatten()
        .filter(|entry| entry.path().join(storage::disk_identity::MARKER).exists())
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| u64::from_str_radix(name, 16).is_ok())
        .collect();
    epochs.sort_unstable();
    epochs
}

#[derive(Default)]
struct Findings(Vec<Finding>);

impl Findings {
    /// Returns the value of `result`, or records its error as a finding about `component`.
    fn check<T, E: Explain>(&mut self, component: &str, result: Result<T, E>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(error) => {
                self.0.push(Finding::new(component, error.explain(), false));
                None
            }
        }
    }

    /// Returns the value of `result`, or records its storage error as a finding about `component`.
    /// A missing file is not a finding. A locked log or an I/O error aborts the inspection.
    fn check_storage<T>(
        &mut self,
        component: &str,
        state_in_doubt: bool,
        result: Result<T, StorageError>,
    ) -> Result<Option<T>, StorageError> {
        match result {
            Ok(value) => Ok(Some(value)),
            Err(StorageError::Io { source, .. }) if source.kind() == io::ErrorKind::NotFound => {
                Ok(None)
            }
            Err(error @ (StorageError::LogInUse { .. } | StorageError::Io { .. })) => Err(error),
            Err(error) => {
                self.0.push(Finding::new(component, error.explain(), state_in_doubt));
                Ok(None)
            }
        }
    }
}

/// Verifies the snapshots and replays the log on top of the latest.
fn replay(
    disk: &RealDisk,
    log: Option<&LogContents>,
    report: &mut DirReport,
    findings: &mut Findings,
) -> Result<Option<Replay>, StorageError> {
    let store = SnapshotStore::open_read_only(Arc::new(disk.clone()));
    let checked = store.check()?;
    let count = checked.len();
    let mut latest = None;
    for (at, snapshot) in checked.into_iter().enumerate() {
        let is_latest = at + 1 == count;
        // Older snapshots are unused, so damage to them does not put the state in doubt.
        let snapshot = findings.check_storage("snapshots", is_latest, snapshot)?;
        if is_latest {
            let Some(snapshot) = snapshot else { return Ok(None) };
            report.snapshot = snapshot.meta.last_log_id.map(Into::into);
            latest = Some(snapshot);
        }
    }
    let started = Replay::begin(latest.as_ref());
    let Some(mut replay) = findings.check_storage("snapshots", true, started)? else {
        return Ok(None);
    };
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

fn describe_replay(replay: &Replay, report: &mut DirReport) {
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
    report: &mut DirReport,
    findings: &mut Findings,
) -> Result<(), StorageError> {
    let inspection = RecordStore::inspect(Arc::new(disk.clone()));
    let Some(inspection) = findings.check_storage("records", false, inspection)? else {
        return Ok(());
    };
    let range = |range: &std::ops::RangeInclusive<u64>| EntryRange {
        from: *range.start(),
        to: *range.end(),
    };
    let (first, last) = (inspection.segments.first(), inspection.segments.last());
    // Records are written before the snapshot that covers their entries, so these must have
    // existed.
    let next = last.map_or(0, |last| last.to.saturating_add(1));
    let behind = report.snapshot.map(|end| end.index).filter(|end| next <= *end);
    let behind = behind.map(|end| EntryRange { from: next, to: end });
    report.records = Some(RecordReport {
        segments: inspection.segments.len() as u64,
        records: inspection.segments.iter().filter_map(|segment| segment.records).sum(),
        covers: first.zip(last).map(|(first, last)| EntryRange { from: first.from, to: last.to }),
        missing: inspection.missing.iter().map(range).chain(behind).collect(),
        indexed: inspection.segments.is_empty()
            || [SORTED_INDEX_DIR, OLD_INDEX_DIR].iter().any(|at| disk.root().join(at).is_dir()),
    });
    for missing in &inspection.missing {
        let (from, to) = (*missing.start(), *missing.end());
        let missing = StorageError::SegmentMissing { folder: "records".into(), from, to };
        findings.0.push(Finding::new("records", missing.explain(), false));
    }
    if let Some(EntryRange { from, to }) = behind {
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
    for damage in inspection.damage {
        findings.check_storage::<()>("records", false, Err(damage))?;
    }
    Ok(())
}

fn inspect_secrets(
    dir: &Path,
    marker: Option<&DiskIdentity>,
    now_ms: u64,
    report: &mut DirReport,
    findings: &mut Findings,
) {
    let identity = findings.check("identity", Identity::load(&dir.join(IDENTITY_FILE)));
    if let Some(identity) = &identity {
        findings.check("identity", identity.check(now_ms));
        report.certificate_expires_s = findings.check("identity", identity.expires_s());
        if let Some(expires) = report.certificate_expires_s
            && (now_ms / 1_000..now_ms / 1_000 + CERTIFICATE_VALIDITY_MIN_S).contains(&expires)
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
    let ca = match CertificateAuthority::load(&dir.join(CA_FILE)) {
        Err(IdentityError::File { error, .. }) if error.kind() == io::ErrorKind::NotFound => None,
        other => findings.check("authority", other),
    };
    report.authority = ca.is_some();
    if let (Some(ca), Some(marker)) = (&ca, marker)
        && ca.cluster().0 != marker.cluster
    {
        let what = format!("authority.pem belongs to cluster {}", ca.cluster());
        let other = StorageError::ForeignMarker { file: "marker".into(), what };
        findings.0.push(Finding::new("authority", other.explain(), false));
    }
}
