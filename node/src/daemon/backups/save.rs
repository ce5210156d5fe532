//! Writes one backup of this node's data.

use std::sync::Arc;

use acd::features::backups::{FailureKind, SavedBackup};
use backup::{Archive, Progress as _, SavedList, Source, Summary};
use i18n::error_text;
use openraft_rt::AsyncRuntime as _;
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};
use proto::backup::STORED_OBJECTS_MAX;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::SealedAuthority;

use super::failure::JobFailure;
use super::location::Location;
use super::rotation;
use super::space::history_bytes;
use super::worker::Worker;
use crate::backup::list::build_list;
use crate::backup::{
    BackupChunks, BackupOptions, Passphrase, StoredObjects, check_events, seal, start_backup,
};
use crate::errors;
use crate::identity::SecretStore as _;
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// Takes a backup and verifies it. Blocks.
pub(super) fn save(location: &Arc<Location>, worker: &Worker) -> Result<SavedBackup, JobFailure> {
    let (scheduler, archive) = (&location.scheduler, location.open()?);
    let (passphrase, keys) = (Passphrase::new(&scheduler.passphrase()?)?, scheduler.keys()?);
    let ca = scheduler.secret_store.authority().map_err(JobFailure::other)?;
    let sealed_ca = ca.map(|ca| seal(&ca, &passphrase)).transpose().map_err(JobFailure::other)?;
    let mut progress = worker.with_reserve(location.backup_reserve());
    if archive.list(Some(&scheduler.cluster))?.is_empty() {
        let node = scheduler.node.clone();
        progress.admit(worker.call(async move { history_bytes(&node) })?)?;
    }
    let mut source = NodeSource { node: scheduler.node.clone(), worker, sealed_ca, chunks: None };
    let summary: Summary =
        with_room(location, &archive, worker, || archive.save(&mut source, &keys, &mut progress))?;
    Ok(SavedBackup {
        taken_ms: summary.taken_ms,
        index: summary.index,
        node: scheduler.node.number(),
        written_bytes: summary.uploaded_bytes,
        is_incomplete: !summary.missing_records.is_empty(),
        lacks_ca_key: !summary.authority,
    })
}

/// Runs `write`. If the node's own disk is too full, deletes the oldest backup and tries again,
/// until only the newest is left. The off-site destination keeps its retention.
pub(super) fn with_room<T>(
    location: &Location,
    archive: &Archive,
    worker: &Worker,
    mut write: impl FnMut() -> Result<T, JobFailure>,
) -> Result<T, JobFailure> {
    let cluster = &location.scheduler.cluster;
    loop {
        match write() {
            Err(failure) if failure.kind == FailureKind::NoSpace && location.is_local() => {
                if !rotation::delete_oldest(archive, cluster, worker)? {
                    archive.discard_unfinished(cluster, &mut worker.clone())?;
                    return Err(failure);
                }
            }
            result => return result,
        }
    }
}

/// Supplies a backup from this node, as `Backups.SaveIncremental` does for a client.
struct NodeSource<'a> {
    node: Node<TokioRuntime>,
    worker: &'a Worker,
    sealed_ca: Option<SealedAuthority>,
    chunks: Option<BackupChunks>,
}

impl Source for NodeSource<'_> {
    type Error = JobFailure;

    fn start(
        &mut self,
        stored: StoredBackupObjects,
        _previous: Option<&str>,
    ) -> Result<String, JobFailure> {
        let too_many = || error_text!("backup-objects-invalid", max = STORED_OBJECTS_MAX).message;
        let stored = StoredObjects::parse(&stored).ok_or_else(|| JobFailure::other(too_many()))?;
        let (node, sealed_ca) = (self.node.clone(), self.sealed_ca.clone());
        let started = self.worker.call(async move {
            check_events(&node).await.map_err(errors::unavailable)?;
            // A backup with gaps is marked as incomplete, and is better than none.
            let missing = RecordGaps::from_iter(node.records().unavailable());
            start_backup(&node, BackupOptions { missing, sealed_ca, stored: Some(stored) }).await
        });
        self.chunks = Some(started??);
        Ok(format!("node-{}", self.node.number()))
    }

    fn next_message(&mut self) -> Result<Option<SaveBackupResponse>, JobFailure> {
        let Some(mut chunks) = self.chunks.take() else { return Ok(None) };
        // Reading takes the stores' locks, so it runs at normal priority.
        let read = move || (chunks.next_chunk(), chunks);
        let read = self.worker.call(async move { TokioRuntime::spawn_blocking(read).await })?;
        let (chunk, chunks) = read.map_err(JobFailure::other)?;
        self.chunks = Some(chunks);
        chunk.map_err(JobFailure::other)
    }

    fn list(&mut self) -> Result<SavedList, JobFailure> {
        let node = self.node.clone();
        Ok(self.worker.call(async move { build_list(&node).await })??)
    }
}
