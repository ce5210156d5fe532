//! The `Backups` service: streams a full or incremental backup of the cluster.

mod gaps;

use std::sync::Arc;
use std::task::{Poll, ready};
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use futures::stream::{self, BoxStream};
use i18n::{error_text, rejection_error};
use openraft_rt::AsyncRuntime;
use proto::api::v1::backups_server::Backups;
use proto::api::v1::{SaveBackupRequest, SaveBackupResponse, SaveIncrementalBackupRequest};
use proto::backup::STORED_OBJECTS_MAX;
use proto::record_gaps::RecordGaps;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tonic::{Request, Response, Status};

use super::administration::NO_REQUEST;
use crate::api::auth::core_methods::check_stream_access;
use crate::api::common::intake::{admin_submission, authenticated_caller};
use crate::api::common::missing_records::retry_later_error;
use crate::backup::{
    BackupChunks, BackupOptions, LAST_BACKUP, Passphrase, StoredObjects, check_events, seal,
    start_backup,
};
use crate::environment::Disk;
use crate::errors;
use crate::identity::SecretStore;
use crate::node::Node;
use crate::replica::ReplicaState;
use crate::rpc::Caller;
use crate::submit::Answer;

/// Maximum number of concurrent backups.
const CONCURRENT_BACKUPS_MAX: usize = 2;
/// Timeout for the client to read one chunk of about 1 MiB. A whole backup has no time limit.
const CHUNK_READ_TIMEOUT: Duration = Duration::from_secs(60);
/// Rejection code for a caller that no longer has the required role.
const NOT_PERMITTED: &str = "not-permitted";
const SAVE_PATH: &str = "/quorumcall.api.v1.Backups/Save";

/// Streams cluster backups from this node's data.
pub struct BackupsService<RT: AsyncRuntime> {
    node: Node<RT>,
    secret_store: Arc<dyn SecretStore>,
    permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> BackupsService<RT> {
    /// Maximum size of a request in bytes: the names of the client's objects, and 4 KiB.
    pub(crate) const REQUEST_BYTES_MAX: usize = STORED_OBJECTS_MAX * size_of::<u128>() + (4 << 10);

    pub fn new(node: Node<RT>, secret_store: Arc<dyn SecretStore>) -> Self {
        Self { node, secret_store, permits: Arc::new(Semaphore::new(CONCURRENT_BACKUPS_MAX)) }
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
        require_committed(self.node.router().call(&submission).await)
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

/// Fails unless the command that audits a call was committed.
pub(crate) fn require_committed(answer: Answer) -> Result<(), Status> {
    match answer {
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
                        LAST_BACKUP.store::<RT>(self.disk, self.chunks.taken_ms()).await;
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
        // A rejected backup gets no audit entry.
        check_events(&self.node).await.map_err(retry_later_error)?;
        let missing = RecordGaps::from_iter(self.node.records().unavailable());
        let accepted = without_records.iter().map(|range| range.from..=range.to).collect();
        let peer_gaps = self.node.peer_probes().missing_record_ranges();
        gaps::check(&missing, peer_gaps.values().map(Vec::as_slice), &accepted)?;
        let reason = gaps::audit_reason(&missing, reason);
        self.audit(&caller, request, reason, sealed_ca.is_some()).await?;
        // The backup includes the audit entry.
        let options = BackupOptions { missing, sealed_ca, stored };
        let chunks = start_backup(&self.node, options).await?;
        let (to, from) = mpsc::channel(1);
        let state = self.node.state().clone();
        let (principal, disk) = (caller.principal, self.node.disk().clone());
        let sending = BackupInProgress { chunks, state, principal, to, disk, _permit: place };
        // The task ends when the client disconnects or times out.
        drop(RT::spawn(sending.send::<RT>()));
        Ok(Response::new(backup_response_stream(from)))
    }
}
