//! Writes the initial disk contents of a new epoch, for a cluster recovered from a single node or a
//! partitioned site entering island mode.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use acd::codec::{encode_entry, encode_submission};
use acd::command::{ClusterCommand, Command, Submission};
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::limits::{ERASED_AT_ONCE_MAX, ERASED_RECORDINGS_MAX};
use acd::text::{Address, Label};
use acd::{Centre, level};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft_rt::AsyncRuntime;
use proto::erased::{ErasedList, hashed};
use storage::{DiskIdentity, FileLog, LogSettings, SnapshotStore, StorageError};

use super::RecoveryError;
use crate::environment::{Disk, RealDisk};
use crate::raft::{
    Entry, EntryBytes, LeaderId, LogId, Member, Membership, Payload, SnapshotMeta,
    StoredMembership, Types, Vote,
};
use crate::runtime::TokioRuntime;

/// A single-node log that continues from an existing state.
pub(crate) struct InitialLog<'a> {
    /// The last log entry applied to the state from which the new log continues.
    pub last_applied: LogId,
    /// The Raft term of the new log, greater than all known terms.
    pub term: u64,
    pub identity: &'a DiskIdentity,
    pub address: &'a str,
}

impl InitialLog<'_> {
    /// Returns the metadata for a snapshot of the state, with this node as the only member.
    pub fn meta(&self) -> Result<SnapshotMeta, RecoveryError> {
        let DiskIdentity { node, incarnation, ref site, .. } = *self.identity;
        let member = Member { address: self.address.to_owned(), site: site.clone(), incarnation };
        let members = BTreeMap::from([(node, member)]);
        let membership = Membership::new(vec![[node].into()], members)
            .map_err(|error| RecoveryError::Inconsistent { what: error.to_string() })?;
        Ok(SnapshotMeta {
            last_log_id: Some(self.last_applied),
            last_membership: StoredMembership::new(Some(self.last_applied), membership),
        })
    }

    /// Initialises an empty log as if this node had been sole leader for a term and had committed
    /// one entry.
    pub async fn write<RT: AsyncRuntime, L: RaftLogStorage<Types<RT>>>(
        &self,
        log: &mut L,
        commands: Vec<u8>,
    ) -> io::Result<()> {
        let leader = LeaderId { term: self.term, node_id: self.identity.node };
        log.save_vote(&Vote { leader_id: leader, committed: true }).await?;
        log.purge(self.last_applied).await?;
        let committed = LogId::new(leader, self.last_applied.index + 1);
        let payload = Payload::Normal(EntryBytes(commands.into()));
        let (sender, receiver) = Types::<RT>::oneshot();
        log.append([Entry { log_id: committed, payload }], IOFlushed::signal(sender)).await?;
        receiver.await.map_err(|_| io::Error::from(io::ErrorKind::BrokenPipe))??;
        // This becomes durable with the next write. If it is lost, the sole voter commits the entry
        // again.
        log.save_committed(Some(committed)).await
    }
}

/// The inputs for starting a new cluster epoch with a single node.
pub(crate) struct NewEpoch<'a> {
    pub centre: &'a mut Centre,
    /// The last log entry applied to the state from which the new epoch starts.
    pub last_applied: LogId,
    /// The Raft term in which the new epoch starts, greater than all known terms.
    pub term: u64,
    /// The node's identity, with a new disk incarnation.
    pub identity: DiskIdentity,
    pub address: String,
    /// The cluster's new epoch, chosen at random.
    pub epoch: u64,
    /// Whether the cluster switches to a new CA.
    pub new_ca: bool,
    pub reason: Label,
    /// Customers erased after the last entry applied to the state.
    pub erased: ErasedList,
    /// Further commands for the first log entry.
    pub commands: Vec<Command>,
}

impl NewEpoch<'_> {
    /// Writes the snapshot, the log and finally the disk identity file to a directory that has none
    /// of them.
    ///
    /// # Errors
    ///
    /// Returns [`RecoveryError::Storage`] if writing fails, or `Inconsistent` if a name is invalid.
    pub async fn write(self, disk: &RealDisk) -> Result<(), RecoveryError> {
        let commands = self.encode_first_entry()?;
        self.centre.leave_out_numbers();
        let first = InitialLog {
            last_applied: self.last_applied,
            term: self.term,
            identity: &self.identity,
            address: &self.address,
        };
        let snapshot = {
            let frozen = self.centre.snapshot();
            let (disk, meta) = (Arc::new(disk.clone()), first.meta()?);
            move || write_snapshot(disk, &frozen, &meta)
        };
        blocking(snapshot).await?;
        let to_open = disk.clone();
        let mut log: FileLog<TokioRuntime> =
            blocking(move || FileLog::open_or_create(&to_open, LogSettings::default())).await?;
        let written = first.write::<TokioRuntime, _>(&mut log, commands).await;
        written.map_err(StorageError::io("write", "log"))?;
        let (marker, disk) = (self.identity, disk.clone());
        blocking(move || {
            log.save_durable_position()?;
            // Close the log so that it can be moved.
            drop(log);
            marker.create(&disk)
        })
        .await?;
        Ok(())
    }

    /// Encodes the first log entry of the new epoch.
    fn encode_first_entry(&self) -> Result<Vec<u8>, RecoveryError> {
        let DiskIdentity { node, incarnation, ref site, .. } = self.identity;
        let unsuitable = |rejection: acd::rejection::Rejection| RecoveryError::Inconsistent {
            what: rejection.to_string(),
        };
        let command = ClusterCommand::Recovered {
            epoch: self.epoch,
            node: NodeId(node),
            site: SiteId::new(site).map_err(unsuitable)?,
            address: Address::new(&self.address).map_err(unsuitable)?,
            incarnation,
            new_authority: self.new_ca,
        };
        let principal = PrincipalId::new(&format!("node-{node}")).map_err(unsuitable)?;
        let mut submission = Submission::new(principal, command.into());
        submission.reason = Some(self.reason.clone());
        let mut submissions = vec![encode_submission(&submission)];
        if let Some(key) = self.erased.key.filter(|_| self.centre.version() >= level::ERASURE) {
            let ErasedList { customers, recordings, .. } = &self.erased;
            let customers: Vec<u128> = customers.keys().copied().collect();
            let erased =
                self.centre.erasures().with_lists().flat_map(|erasure| &erasure.recordings);
            let erased: BTreeSet<_> = erased.map(Label::as_str).collect();
            let new = recordings.iter().filter(|reference| !erased.contains(reference.as_str()));
            let recordings = new.map(|reference| Label::new(reference));
            let recordings = recordings.collect::<Result<Vec<_>, _>>().map_err(unsuitable)?;
            let all = customers.chunks(ERASED_AT_ONCE_MAX).map(|some| (some.to_vec(), Vec::new()));
            // Connectors delete every listed recording. The hash is a placeholder that matches no
            // customer.
            let named = recordings.chunks(ERASED_RECORDINGS_MAX).map(|some| {
                let first = some.first().map_or("", Label::as_str);
                (vec![hashed(key, &format!("\0{first}"))], some.to_vec())
            });
            for (customers, recordings) in all.chain(named) {
                let contacts = Vec::new();
                submission.command =
                    ClusterCommand::Erase { key, customers, recordings, contacts }.into();
                submissions.push(encode_submission(&submission));
            }
        }
        for command in &self.commands {
            submission.command = command.clone();
            submission.reason = command.metadata().is_administration().then(|| self.reason.clone());
            submissions.push(encode_submission(&submission));
        }
        // Log time does not advance: the next leader counts the outage as leaderless time.
        Ok(encode_entry(self.centre.now(), submissions))
    }
}

/// Durably writes a snapshot of the state.
pub(crate) fn write_snapshot(
    disk: Arc<dyn Disk>,
    frozen: &acd::snapshot::Snapshot,
    meta: &SnapshotMeta,
) -> Result<(), StorageError> {
    let mut writer = SnapshotStore::open(disk)?.writer(meta)?;
    let mut failure = None;
    frozen.write(&mut |chunk| {
        if failure.is_none() {
            failure = writer.write(chunk).err();
        }
    });
    match failure {
        Some(failure) => Err(failure),
        None => writer.finish().map(drop),
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StorageError> + Send + 'static,
) -> Result<T, StorageError> {
    match TokioRuntime::spawn_blocking(work).await {
        Ok(result) => result,
        Err(error) => Err(StorageError::io("write", "the data directory")(error)),
    }
}
