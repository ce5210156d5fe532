//! The `Backups` service: streams a full or incremental backup of the cluster.

mod erasure;
mod gaps;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::task::{Poll, ready};
use std::time::Duration;

use acd::asset::Asset;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use futures::stream::{self, BoxStream};
use i18n::{error_text, rejection_error};
use openraft_rt::watch::WatchReceiver as _;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::backups_server::Backups;
use proto::api::v1::{SaveBackupRequest, SaveBackupResponse, SaveIncrementalBackupRequest};
use proto::backup::STORED_OBJECTS_MAX;
use proto::record_gaps::RecordGaps;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use storage::records::{ErasedCustomers, RecordStore};
use storage::{Snapshot, SnapshotStore};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tonic::{Code, Request, Response, Status};

use super::administration::NO_REQUEST;
use crate::api::auth::core_methods::check_stream_access;
use crate::api::common::intake::{admin_submission, authenticated_caller};
use crate::api::common::missing_records::{retry_later_error, still_replicating};
use crate::backup::{BackupChunks, BackupInputs, LAST_BACKUP, Passphrase, StoredObjects, seal};
use crate::environment::Disk;
use crate::errors;
use crate::identity::{ClusterId, SecretStore};
use crate::node::Node;
use crate::replica::{ReplicaState, would_lose_events};
use crate::rpc::Caller;
use crate::submit::Answer;

/// Maximum number of concurrent backups.
const CONCURRENT_BACKUPS_MAX: usize = 2;
/// Timeout for building a snapshot. A snapshot of 200,000 contacts takes seconds.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Timeout for the client to read one chunk of about 1 MiB. A whole backup has no time limit.
const CHUNK_READ_TIMEOUT: Duration = Duration::from_secs(60);
/// Rejection code for a caller that no longer has the required role.
const NOT_PERMITTED: &str = "not-permitted";
const SAVE_PATH: &str = "/quorumcall.api.v1.Backups/Save";

/// Streams cluster backups from this node's data.
pub struct BackupsService<RT: AsyncRuntime> {
    node: Node<RT>,
    snapshots: Arc<SnapshotStore>,
    records: Arc<RecordStore>,
    disk: Arc<dyn Disk>,
    secret_store: Arc<dyn SecretStore>,
    permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> BackupsService<RT> {
    /// Maximum size of a request in bytes: the names of the client's objects, and 4 KiB.
    pub(crate) const REQUEST_BYTES_MAX: usize = STORED_OBJECTS_MAX * size_of::<u128>() + (4 << 10);

    pub fn new(
        node: Node<RT>,
        snapshots: Arc<SnapshotStore>,
        records: Arc<RecordStore>,
        disk: Arc<dyn Disk>,
        secret_store: Arc<dyn SecretStore>,
    ) -> Self {
        let permits = Arc::new(Semaphore::new(CONCURRENT_BACKUPS_MAX));
        Self { node, snapshots, records, disk, secret_store, permits }
    }

    /// Returns a snapshot that includes every write acknowledged before this call.
    async fn take_snapshot(&self) -> Result<Snapshot, Status> {
        let needed = {
            let view = self.node.catch_up().await?;
            view.applied().map(|id| id.index)
        };
        let metrics = self.node.raft().data_metrics();
        let until = RT::Instant::now() + SNAPSHOT_TIMEOUT;
        loop {
            if metrics.borrow_watched().snapshot.map(|id| id.index) >= needed {
                break;
            }
            // A snapshot already in progress may be too old, so keep triggering until one is recent
            // enough.
            let triggered = self.node.raft().trigger().snapshot().await;
            triggered.map_err(|_| errors::unavailable(error_text!("backup-node-shutting-down")))?;
            if RT::Instant::now() >= until {
                return Err(errors::unavailable(error_text!("backup-snapshot-timed-out")));
            }
            RT::sleep(POLL_INTERVAL).await;
        }
        let store = self.snapshots.clone();
        let latest = RT::spawn_blocking(move || store.latest()).await.map_err(error_status)?;
        latest
            .map_err(error_status)?
            .ok_or_else(|| errors::unavailable(error_text!("backup-no-data-yet")))
    }

    /// Verifies this node's copies of `assets` and fetches missing ones. Returns the assets to back
    /// up. An asset that no node has is left out, so that its loss does not prevent all backups.
    /// The assets in `stored` need no local copy.
    async fn gather_assets(
        &self,
        assets: BTreeSet<Asset>,
        stored: Option<&StoredObjects>,
    ) -> Result<Vec<Asset>, Status> {
        let mut available = Vec::new();
        for asset in assets {
            if stored.is_some_and(|stored| stored.contains(stored.asset_name(asset))) {
                available.push(asset);
                continue;
            }
            match self.node.assets().ensure_local(asset, None).await {
                Ok(()) => available.push(asset),
                Err(status) if status.code() == Code::NotFound => {
                    tracing::error!(asset = %asset.id, "no node has an asset; the backup omits it");
                }
                Err(status) => return Err(status),
            }
        }
        Ok(available)
    }

    /// Records the backup in the audit log.
    ///
    /// If the feature level lacks this audit entry, the backup proceeds anyway: backups matter most
    /// before an upgrade is finalised.
    async fn audit(
        &self,
        caller: &Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        includes_ca_key: bool,
    ) -> Result<(), Status> {
        if request.is_none() {
            return Err(errors::invalid_argument(errors::rejection(&NO_REQUEST)));
        }
        let node = self.node.number();
        let back_up = stored::cluster_command::BackUp { node, with_authority: includes_ca_key };
        let command = Some(stored::cluster_command::Command::BackUp(back_up));
        let command = Some(Group::Cluster(stored::ClusterCommand { command }));
        let (submission, version) = {
            let view = self.node.catch_up().await?;
            let submission = admin_submission(view.centre(), caller, request, reason, command);
            (submission, view.centre().version())
        };
        let submission = submission
            .map_err(|rejection| errors::invalid_argument(errors::rejection(&rejection)))?;
        if version < submission.command.since() {
            let (principal, reason) = (submission.principal.as_str(), &submission.reason);
            tracing::warn!(
                principal,
                ?reason,
                includes_ca_key,
                "backup not recorded in the audit log: the upgrade has not been finalised"
            );
            return Ok(());
        }
        match self.node.router().call(&submission).await {
            Answer::Committed { .. } => Ok(()),
            Answer::Rejected { code, message, values, .. } if code == NOT_PERMITTED => {
                Err(errors::permission_denied(rejection_error(&code, message, values)))
            }
            Answer::Rejected { code, message, values, .. } => {
                let why = rejection_error(&code, message, values);
                Err(errors::failed_precondition(error_text!("command-rejected", code; why)))
            }
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                Err(errors::unavailable(errors::relayed(message)))
            }
        }
    }

    async fn authority(
        &self,
        passphrase: String,
    ) -> Result<proto::stored::v1::SealedAuthority, Status> {
        let passphrase = Passphrase::new(&passphrase)
            .map_err(|error| errors::invalid_argument(errors::relayed(error)))?;
        let secret_store = self.secret_store.clone();
        let sealed = RT::spawn_blocking(move || {
            secret_store.authority()?.map(|ca| seal(&ca, &passphrase)).transpose()
        });
        let sealed = sealed.await.map_err(error_status)?.map_err(error_status)?;
        // Only voters hold the CA key, so the client should retry on another node.
        sealed.ok_or_else(|| {
            let node = self.node.number();
            // Released clients recognise this wording.
            let released = format!(
                "node {node} does not keep the authority's key; ask one that votes, or save \
                 without it if no node has it"
            );
            errors::unavailable(
                error_text!("backup-node-lacks-ca-key", node).with_message(released),
            )
        })
    }
}

fn error_status(error: impl std::fmt::Display) -> Status {
    errors::internal(error)
}

/// The next chunk of a backup or the error that aborted it. `None` once the backup is complete.
type NextChunk = Option<Result<SaveBackupResponse, Status>>;
type BackupStream = BoxStream<'static, Result<SaveBackupResponse, Status>>;

/// A backup in progress and its concurrency permit.
struct BackupInProgress {
    chunks: BackupChunks,
    state: ReplicaState,
    principal: PrincipalId,
    to: mpsc::Sender<NextChunk>,
    disk: Arc<dyn Disk>,
    taken_ms: u64,
    _permit: OwnedSemaphorePermit,
}

impl BackupInProgress {
    /// Streams the backup until it completes, or the client stalls or loses permission. The
    /// timeout ensures that the permit is released.
    async fn send<RT: AsyncRuntime>(mut self) {
        loop {
            let read = RT::spawn_blocking(move || {
                let mut sending = self;
                (sending.chunks.next_chunk(), sending)
            });
            let (piece, sending) = match read.await {
                Ok(read) => read,
                Err(error) => {
                    tracing::error!(%error, "reading backup data failed");
                    return;
                }
            };
            self = sending;
            let next = match piece {
                Ok(piece) => match check_stream_access(&self.state, &self.principal, SAVE_PATH) {
                    Ok(()) => piece.map(Ok),
                    Err(why) => Some(Err(why.status(SAVE_PATH))),
                },
                Err(error) => Some(Err(error_status(error))),
            };
            let (is_last, is_complete) = (!matches!(next, Some(Ok(_))), next.is_none());
            match RT::timeout(CHUNK_READ_TIMEOUT, self.to.send(next)).await {
                Ok(Ok(())) if !is_last => {}
                Ok(Ok(())) if is_complete => {
                    // From feature level 5, a backup counts only once its client has verified it.
                    let feature_level = self.state.view().centre().version();
                    if feature_level < acd::level::VERIFIED_BACKUPS {
                        LAST_BACKUP.store::<RT>(self.disk, self.taken_ms).await;
                    }
                    return;
                }
                // The backup failed or the client disconnected.
                Ok(_) => return,
                Err(_) => {
                    let principal = self.principal.as_str();
                    tracing::warn!(principal, "backup download stalled; aborting");
                    return;
                }
            }
        }
    }
}

fn backup_response_stream(mut from: mpsc::Receiver<NextChunk>) -> BackupStream {
    let mut is_over = false;
    Box::pin(stream::poll_fn(move |context| {
        if is_over {
            return Poll::Ready(None);
        }
        let next = match ready!(from.poll_recv(context)) {
            Some(next) => next,
            None => Some(Err(errors::deadline_exceeded(error_text!("backup-download-timed-out")))),
        };
        is_over = !matches!(next, Some(Ok(_)));
        Poll::Ready(next)
    }))
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Backups for BackupsService<RT> {
    type SaveStream = BackupStream;
    type SaveIncrementalStream = BackupStream;

    async fn save(
        &self,
        request: Request<SaveBackupRequest>,
    ) -> Result<Response<Self::SaveStream>, Status> {
        let caller = authenticated_caller(&request)?;
        self.start(caller, request.into_inner(), None).await
    }

    async fn save_incremental(
        &self,
        request: Request<SaveIncrementalBackupRequest>,
    ) -> Result<Response<Self::SaveIncrementalStream>, Status> {
        let caller = authenticated_caller(&request)?;
        // Before finalisation, a rollback would leave backups that the release cannot restore.
        let now = self.node.catch_up().await?.centre().version();
        let needs = acd::level::INCREMENTAL_BACKUPS;
        if now < needs {
            let rejection = Rejection::NeedsUpgrade { now, needs };
            return Err(errors::failed_precondition(errors::rejection(&rejection)));
        }
        let SaveIncrementalBackupRequest { backup, stored } = request.into_inner();
        let stored = RT::spawn_blocking(move || stored.as_ref().and_then(StoredObjects::parse));
        let stored = stored.await.map_err(error_status)?.ok_or_else(|| {
            errors::invalid_argument(error_text!(
                "backup-objects-invalid",
                max = STORED_OBJECTS_MAX
            ))
        })?;
        self.start(caller, backup.unwrap_or_default(), Some(stored)).await
    }
}

impl<RT: AsyncRuntime> BackupsService<RT> {
    /// Audits a backup and starts to stream it. With `stored`, the backup is incremental.
    async fn start(
        &self,
        caller: Caller,
        request: SaveBackupRequest,
        stored: Option<StoredObjects>,
    ) -> Result<Response<BackupStream>, Status> {
        let place = self.permits.clone().try_acquire_owned();
        let place = place.map_err(|_| {
            errors::unavailable(error_text!(
                "backup-too-many-downloads",
                count = CONCURRENT_BACKUPS_MAX
            ))
        })?;
        let SaveBackupRequest { passphrase, request, reason, without_records } = request;
        let sealed_ca = match passphrase {
            None => None,
            Some(passphrase) => Some(self.authority(passphrase).await?),
        };
        // Check this before auditing the backup. Waiting would not help, because an operator has to
        // fix the disk.
        if would_lose_events::<RT>(self.node.state(), self.node.events()).await {
            return Err(retry_later_error(error_text!("backup-events-unwritable")));
        }
        let missing = RecordGaps::from_iter(self.records.unavailable());
        let accepted = without_records.iter().map(|range| range.from..=range.to).collect();
        let peer_gaps = self.node.peer_probes().missing_record_ranges();
        gaps::check(&missing, peer_gaps.values().map(Vec::as_slice), &accepted)?;
        let reason = gaps::audit_reason(&missing, reason);
        self.audit(&caller, request, reason, sealed_ca.is_some()).await?;
        // The snapshot covers everything so far, including the audit entry.
        let mut assets = self.node.state().view().centre().assets();
        let erasure_index = ErasedCustomers::by(self.node.state().view().centre()).latest_index();
        let snapshot = self.take_snapshot().await?;
        // The snapshot was taken between these two views of the state.
        assets.extend(self.node.state().view().centre().assets());
        let is_erased = erasure::wait_for::<RT>(erasure_index, self.node.state(), &self.records);
        let awaits_erasure = !is_erased.await;
        let mut files = self.node.assets().contact_files(self.node.state()).await?;
        files.retain(|file| !assets.contains(file));
        let mut assets = self.gather_assets(assets, stored.as_ref()).await?;
        // Contacts' files are too many to verify before the response, so only absent ones are gathered.
        let absent = BTreeSet::from_iter(self.node.assets().store().missing(&files));
        assets.extend(files.difference(&absent));
        let absent_count = absent.len();
        let gathered = self.gather_assets(absent, stored.as_ref()).await?;
        let lost_files = (absent_count - gathered.len()) as u64;
        assets.extend(gathered);
        let to = snapshot.meta.last_log_id.map_or(0, |id| id.index);
        let mut segments = self.records.segment_files(to);
        // A corrupt file counts as a gap.
        segments.retain(|(it, _)| !missing.ranges.iter().any(|gap| gap.contains(&it.from)));
        let reach = segments.last().map(|(segment, _)| segment.to);
        if reach != Some(to) || self.records.unavailable() != missing.ranges {
            return Err(errors::unavailable(still_replicating()));
        }
        let name = {
            let view = self.node.state().view();
            view.centre().cluster().map(|name| name.as_str().to_owned()).unwrap_or_default()
        };
        let taken_ms = self.node.wall_ms();
        let incomplete_until = self.records.incomplete_until().filter(|_| !missing.is_empty());
        let parts = BackupInputs {
            cluster: ClusterId(self.node.directory().own_identity().cluster),
            name,
            node: self.node.number(),
            taken_ms,
            snapshot,
            disk: self.disk.clone(),
            records: self.records.clone(),
            segments,
            incomplete_until_ms: incomplete_until.map(|time| time.0.min(taken_ms)),
            awaits_erasure,
            assets,
            lost_files,
            asset_store: self.node.assets().store().clone(),
            sealed_ca,
            stored,
        };
        let chunks = RT::spawn_blocking(move || BackupChunks::start(parts)).await;
        let chunks = chunks.map_err(error_status)?.map_err(error_status)?;
        let (to, from) = mpsc::channel(1);
        let state = self.node.state().clone();
        let (principal, disk) = (caller.principal, self.disk.clone());
        let sending =
            BackupInProgress { chunks, state, principal, to, disk, taken_ms, _permit: place };
        // The task ends when the client disconnects or times out.
        drop(RT::spawn(sending.send::<RT>()));
        Ok(Response::new(backup_response_stream(from)))
    }
}
