//! Opens a data directory: its disk identity, log and records, and the log's latest timestamp and
//! membership.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use acd::time::LogTime;
use openraft::storage::{RaftLogReader, RaftLogStorage};
use storage::disk_identity::MARKER;
use storage::log::LOG_DIR;
use storage::totals::TotalsStore;
use storage::{
    DiskIdentity, FileLog, LogSettings, RecordStore, SnapshotStore, SortedIndex, StorageError,
};

use super::DaemonError;
use crate::bootstrap::BOOTSTRAP_FILE;
use crate::environment::RealDisk;
use crate::raft::{LogId, Member, NodeId, scan_log_backwards};
use crate::recovery::{self, RecoveryError};
use crate::runtime::TokioRuntime;
use crate::setup::NodeSetup;

pub(super) struct OpenedDataDir {
    pub disk: RealDisk,
    pub disk_identity: DiskIdentity,
    pub log: FileLog<TokioRuntime>,
    pub records: RecordStore,
    pub last_timestamp: LogTime,
    pub members: BTreeMap<NodeId, Member>,
}

/// Opens a node's data directory, or creates it for a bootstrap node.
pub(super) async fn open(setup: &NodeSetup) -> Result<OpenedDataDir, DaemonError> {
    let disk = RealDisk::new(&setup.config.data);
    if recovery::is_unfinished(disk.root()) {
        return Err(RecoveryError::Unfinished { folder: disk.root().to_owned() }.into());
    }
    let (disk_identity, mut log) = match DiskIdentity::open(&disk) {
        Err(StorageError::NoMarker { .. }) if setup.bootstrap.is_some() => {
            initialise_dir(setup, &disk).await?
        }
        disk_identity => {
            let disk_identity = disk_identity?;
            check_disk_identity(setup, &disk_identity)?;
            (disk_identity, open_log(&disk, FileLog::open).await?)
        }
    };
    let records = {
        let disk = disk.clone();
        blocking(move || {
            let index = SortedIndex::open(disk.clone())?;
            let totals = TotalsStore::new(&disk);
            Ok(RecordStore::open(Arc::new(disk), Box::new(index))?.with_totals(totals))
        })
        .await?
    };
    let store = SnapshotStore::open(Arc::new(disk.clone()))?;
    let snapshot = store.latest()?.map(|snapshot| snapshot.meta);
    let covered = snapshot.as_ref().and_then(|snapshot| snapshot.last_log_id);
    purge_covered(&mut log, covered).await.map_err(|error| log_read_error(&disk, error))?;
    let end = scan_log_backwards(&mut log).await.map_err(|error| log_read_error(&disk, error))?;
    let stored = end.members.or_else(|| {
        let members = snapshot?.last_membership;
        Some(members.membership().nodes().map(|(node, member)| (*node, member.clone())).collect())
    });
    let founders = || setup.bootstrap.as_ref().map(|bootstrap| bootstrap.raft_members());
    let joined_members = || setup.joined.as_ref().map(|joined| joined.raft_members());
    let own = setup.config.node.0;
    let stored = stored.filter(|members| !members.is_empty()).map(|mut members| {
        // A membership that predates this node may list only nodes that no longer exist.
        if !members.contains_key(&own) {
            members.extend(joined_members().into_iter().flatten());
        }
        members
    });
    let members = stored.or_else(founders).or_else(joined_members);
    let members = members
        .ok_or_else(|| DaemonError::NoMembers { folder: disk.root().display().to_string() })?;
    Ok(OpenedDataDir { disk, disk_identity, log, records, last_timestamp: end.timestamp, members })
}

async fn initialise_dir(
    setup: &NodeSetup,
    disk: &RealDisk,
) -> Result<(DiskIdentity, FileLog<TokioRuntime>), DaemonError> {
    let no_marker = || StorageError::NoMarker { file: MARKER.into() };
    let founder =
        setup.bootstrap.as_ref().and_then(|bootstrap| bootstrap.member(setup.config.node));
    // The setup has been validated, so the bootstrap configuration includes this node.
    let founder = founder.ok_or_else(no_marker)?;
    let marker = DiskIdentity {
        cluster: setup.identity.cluster().0,
        node: setup.config.node.0,
        incarnation: founder.incarnation,
        site: founder.site.to_string(),
    };
    let log = create(disk, &marker).await?;
    Ok((marker, log))
}

/// Creates a data directory. The disk identity marker is written after the log, so that a marker
/// without a log reveals that the log was lost.
pub(super) async fn create(
    disk: &RealDisk,
    marker: &DiskIdentity,
) -> Result<FileLog<TokioRuntime>, DaemonError> {
    let mut log = open_log(disk, FileLog::open_or_create).await?;
    let state = log.get_log_state().await.map_err(|error| log_read_error(disk, error))?;
    let vote = log.read_vote().await.map_err(|error| log_read_error(disk, error))?;
    if state.last_log_id.is_some() || vote.is_some() {
        // This is the log of another node whose marker was removed.
        return Err(StorageError::NoMarker { file: MARKER.into() }.into());
    }
    let (to_create, disk) = (marker.clone(), disk.clone());
    blocking(move || to_create.create(&disk)).await?;
    Ok(log)
}

/// Checks that the disk identity stored in the data directory matches the configured node.
fn check_disk_identity(setup: &NodeSetup, marker: &DiskIdentity) -> Result<(), StorageError> {
    let DiskIdentity { cluster, node, incarnation, site } = marker;
    let founder =
        setup.bootstrap.as_ref().and_then(|bootstrap| bootstrap.member(setup.config.node));
    let what = if *cluster != setup.identity.cluster().0 {
        format!(
            "the data belongs to cluster {cluster:032x}, but node.identity specifies {}",
            setup.identity.cluster()
        )
    } else if *node != setup.config.node.0 {
        format!("the data belongs to node {node}, but node.toml specifies {}", setup.config.node.0)
    } else if site != setup.config.site.as_str() {
        format!("the data belongs to site {site}, but node.toml specifies {}", setup.config.site)
    } else if founder.is_some_and(|founder| founder.incarnation != *incarnation) {
        format!(
            "the data belongs to a different disk of node {node} than the one recorded in \
                 {BOOTSTRAP_FILE}"
        )
    } else {
        return Ok(());
    };
    Err(StorageError::ForeignMarker { file: MARKER.into(), what })
}

type OpenLog = fn(&RealDisk, LogSettings) -> Result<FileLog<TokioRuntime>, StorageError>;

async fn open_log(disk: &RealDisk, open: OpenLog) -> Result<FileLog<TokioRuntime>, StorageError> {
    let disk = disk.clone();
    blocking(move || open(&disk, LogSettings::default())).await
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StorageError> + Send + 'static,
) -> Result<T, StorageError> {
    match tokio::task::spawn_blocking(work).await {
        Ok(result) => result,
        // The task panicked, which ends the process, or the runtime is shutting down.
        Err(error) => Err(StorageError::io("open", "the data directory")(io::Error::other(error))),
    }
}

/// Converts an error from the log reader into a `StorageError`.
fn log_read_error(disk: &RealDisk, error: io::Error) -> StorageError {
    error.downcast::<StorageError>().unwrap_or_else(|error| {
        StorageError::io("read", &disk.root().join(LOG_DIR).display().to_string())(error)
    })
}

/// Purges a log that ends before the snapshot does.
///
/// A node can stop between installing a peer's snapshot and the subsequent purge. openraft repeats
/// that purge, except when the log ends in a later term than the snapshot.
async fn purge_covered(log: &mut FileLog<TokioRuntime>, covered: Option<LogId>) -> io::Result<()> {
    let last = log.get_log_state().await?.last_log_id;
    match covered.filter(|covered| last.is_none_or(|last| last.index < covered.index)) {
        Some(covered) => log.purge(covered).await,
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use acd::codec::encode_entry;
    use openraft::storage::IOFlushed;
    use openraft::type_config::TypeConfigExt;

    use super::*;
    use crate::raft::{Entry, EntryBytes, LeaderId, Membership, Payload, Types};

    fn member(address: &str) -> Member {
        Member { address: address.into(), site: "kyiv".into(), incarnation: 1 }
    }

    #[tokio::test]
    async fn log_ending_before_snapshot_is_purged() {
        let dir = tempfile::tempdir().unwrap();
        let disk = RealDisk::new(dir.path());
        let mut log = open_log(&disk, FileLog::open_or_create).await.unwrap();
        let id = |term, index| LogId::new(LeaderId { term, node_id: 1 }, index);
        // The last two entries were written in term 3 and never replicated.
        let ids = [id(1, 0), id(3, 1), id(3, 2)];
        let entries = ids.map(|log_id| Entry { log_id, payload: Payload::Blank });
        let (sender, flushed) = Types::<TokioRuntime>::oneshot();
        log.append(entries, IOFlushed::signal(sender)).await.unwrap();
        flushed.await.unwrap().unwrap();
        log.save_committed(Some(id(1, 0))).await.unwrap();

        for (covered, purged, last) in [
            (None, None, id(3, 2)),
            (Some(id(1, 0)), None, id(3, 2)),
            (Some(id(2, 5)), Some(id(2, 5)), id(2, 5)),
        ] {
            purge_covered(&mut log, covered).await.unwrap();
            let state = log.get_log_state().await.unwrap();
            assert_eq!((state.last_purged_log_id, state.last_log_id), (purged, Some(last)));
        }
    }

    #[tokio::test]
    async fn log_tail_yields_timestamp_and_members() {
        let dir = tempfile::tempdir().unwrap();
        let disk = RealDisk::new(dir.path());
        let mut log = open_log(&disk, FileLog::open_or_create).await.unwrap();
        let empty = scan_log_backwards(&mut log).await.unwrap();
        assert_eq!((empty.timestamp, empty.members), (LogTime(0), None));

        // Two memberships, the later one far from the end, and a last entry without a timestamp.
        let first = Membership::new_with_defaults(vec![[1].into()], []);
        let members = BTreeMap::from([(1, member("a:1")), (2, member("b:2"))]);
        let second = Membership::new(vec![[1, 2].into()], members.clone()).unwrap();
        let payload = |index| match index {
            0 => Payload::Membership(first.clone()),
            1 => Payload::Membership(second.clone()),
            2..300 => {
                let none: [Vec<u8>; 0] = [];
                Payload::Normal(EntryBytes(encode_entry(LogTime(index), none).into()))
            }
            _ => Payload::Blank,
        };
        let leader = LeaderId { term: 1, node_id: 1 };
        let entry = |index| Entry { log_id: LogId::new(leader, index), payload: payload(index) };
        let (sender, flushed) = Types::<TokioRuntime>::oneshot();
        log.append((0..310).map(entry), IOFlushed::signal(sender)).await.unwrap();
        flushed.await.unwrap().unwrap();
        let end = scan_log_backwards(&mut log).await.unwrap();
        assert_eq!((end.timestamp, end.members), (LogTime(299), Some(members)));
    }
}
