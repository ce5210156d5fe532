//! Copies a voter's newest backup and list to a node that lacks the recovery key.

use std::time::Duration;

use backup::{Error, MirrorSource, Mirrored, StoredFile};
use i18n::error_text;
use proto::peer::v1::peer_client::PeerClient;
use proto::peer::v1::{FetchBackupFileRequest, ListBackupFilesRequest};
use tonic::Status;

use super::failure::JobFailure;
use super::location::Location;
use super::save::with_room;
use super::worker::Worker;
use crate::node::Node;
use crate::raft::NodeId;
use crate::rpc::Channel;
use crate::runtime::TokioRuntime;
use crate::{assets, errors};

/// Timeout for the start of a peer's response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// Maximum size of one response to `FetchBackupFile`.
const PART_BYTES_MAX: u64 = 1 << 20;

/// Copies the files that this node lacks from `voter`. Blocks.
pub(super) fn mirror(
    location: &Location,
    voter: NodeId,
    worker: &Worker,
) -> Result<Mirrored, JobFailure> {
    let (scheduler, archive) = (&location.scheduler, location.open()?);
    let mut source = PeerArchive { node: scheduler.node.clone(), voter, worker };
    let mut progress = worker.with_reserve(location.backup_reserve());
    with_room(location, &archive, worker, || {
        Ok(archive.mirror(&scheduler.cluster, &mut source, &mut progress)?)
    })
}

/// A voter's backup directory, read through the peer API.
struct PeerArchive<'a> {
    node: Node<TokioRuntime>,
    voter: NodeId,
    worker: &'a Worker,
}

impl PeerArchive<'_> {
    fn call<T: Send + 'static, F: Future<Output = Result<T, Status>> + Send>(
        &self,
        request: impl FnOnce(PeerClient<Channel<TokioRuntime>>) -> F + Send + 'static,
    ) -> Result<T, Error> {
        let (node, voter) = (self.node.clone(), self.voter);
        let response = self.worker.call(async move {
            let member = node.directory().get(voter).ok_or_else(no_response)?;
            request(node.peers().bulk_client(voter, &member)).await
        });
        response?.map_err(|status| Error::source_failed(status.message()))
    }
}

fn no_response() -> Status {
    errors::unavailable(error_text!("client-no-response"))
}

async fn in_time<T>(response: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    tokio::time::timeout(RESPONSE_TIMEOUT, response).await.map_err(|_| no_response())?
}

impl MirrorSource for PeerArchive<'_> {
    fn files(&mut self) -> Result<Vec<StoredFile>, Error> {
        let listing = self.call(|mut peer| async move {
            in_time(peer.list_backup_files(ListBackupFilesRequest {})).await
        })?;
        let files = listing.into_inner().files.into_iter();
        Ok(files
            .map(|it| StoredFile { name: it.name, bytes: it.bytes, modified_ms: it.modified_ms })
            .collect())
    }

    fn read_file(&mut self, name: &str, offset: u64) -> Result<Vec<u8>, Error> {
        let request = FetchBackupFileRequest { name: name.to_owned(), offset };
        let part = self.call(|mut peer| async move {
            let chunks = in_time(peer.fetch_backup_file(request)).await?.into_inner();
            assets::receive::<TokioRuntime>(chunks, PART_BYTES_MAX).await
        });
        part.map(Vec::from)
    }
}
