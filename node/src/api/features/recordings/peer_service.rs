//! The `RecordingHolder` service, through which other nodes reach this node's recordings.

use std::sync::Arc;

use acd::level;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::peer::v1 as peer;
use proto::peer::v1::recording_holder_server::RecordingHolder;
use proto::stored::v1::{AssetChunk, RecordingPart};
use tonic::{Request, Response, Status, Streaming};

use super::assignment::LocalHolder;
use super::holder::{Holder, not_a_holder};
use super::holders::within;
use super::upload::{CHUNK_TIMEOUT, IncomingPart};
use crate::assets;
use crate::errors;
use crate::node::Node;
use crate::peers::Pacer;
use crate::raft::NodeId;
use crate::rpc::Caller;

type Reply<T> = Result<Response<T>, Status>;

pub(super) struct HolderService<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub local: Arc<LocalHolder<RT>>,
}

impl<RT: AsyncRuntime> HolderService<RT> {
    fn authenticate<T>(&self, request: &Request<T>) -> Result<NodeId, Status> {
        self.node.directory().check_peer(request.extensions().get::<Caller>(), request.metadata())
    }

    /// Returns the holder, if the caller is a member.
    fn holder_for<T>(&self, request: &Request<T>) -> Result<Arc<Holder<RT>>, Status> {
        self.authenticate(request)?;
        self.local.get().ok_or_else(not_a_holder)
    }

    fn pacer_for<T>(&self, request: &Request<T>) -> Result<Pacer<RT>, Status> {
        let caller = self.authenticate(request)?;
        let member = self.node.directory().get(caller);
        let member = member
            .ok_or_else(|| errors::permission_denied(error_text!("peer-caller-not-member")))?;
        Ok(self.node.peers().pacer(caller, &member))
    }

    /// Fails if a response is incomplete and the caller may run release 0.1.5, which ignores a
    /// holder's `incomplete_sites`.
    fn check_complete(&self, incomplete_sites: &[String]) -> Result<(), Status> {
        let is_finalised =
            self.node.state().view().centre().version() >= level::RECORDING_ATTRIBUTION;
        match is_finalised || incomplete_sites.is_empty() {
            true => Ok(()),
            false => Err(errors::unavailable(error_text!("recording-store-not-open"))),
        }
    }
}

/// Responds with a listing, which yields to Raft's traffic if it is large.
async fn paced<RT: AsyncRuntime, T: Message>(pacer: Pacer<RT>, listing: T) -> Reply<T> {
    // Throttling an idle poll would widen the pacer's window without testing the link.
    if listing.encoded_len() > pacer.chunk_bytes() {
        pacer.throttle(listing.encoded_len()).await;
    }
    Ok(Response::new(listing))
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> RecordingHolder for HolderService<RT> {
    type CopyAudioStream = BoxStream<'static, Result<AssetChunk, Status>>;

    async fn offer(&self, request: Request<RecordingPart>) -> Reply<api::UploadRecordingResponse> {
        self.holder_for(&request)?.offer(request.into_inner()).await.map(Response::new)
    }

    async fn store(
        &self,
        request: Request<Streaming<api::RecordingChunk>>,
    ) -> Reply<api::UploadRecordingResponse> {
        let holder = self.holder_for(&request)?;
        let incoming = IncomingPart::start::<RT>(request.into_inner(), self.node.now()).await?;
        incoming.store_locally(&holder).await.map(Response::new)
    }

    async fn store_copy(
        &self,
        request: Request<Streaming<peer::PartCopy>>,
    ) -> Reply<api::UploadRecordingResponse> {
        let (holder, mut pieces) = (self.holder_for(&request)?, request.into_inner());
        let first = within::<RT, _>(CHUNK_TIMEOUT, pieces.message()).await?;
        let Some(peer::HeldPart { part: Some(part), transcript, attribution, .. }) =
            first.and_then(|piece| piece.held)
        else {
            return Err(errors::invalid_argument(error_text!("recording-upload-no-header")));
        };
        let audio = stream::try_unfold(pieces, |mut pieces| async move {
            let next = within::<RT, _>(CHUNK_TIMEOUT, pieces.message()).await?;
            Ok(next.map(|piece| (piece.data, pieces)))
        });
        holder.receive(part, audio.boxed(), transcript, attribution).await.map(Response::new)
    }

    async fn list(
        &self,
        request: Request<api::ListRecordingsRequest>,
    ) -> Reply<api::ListRecordingsResponse> {
        let list = self.holder_for(&request)?.list(request.into_inner()).await?;
        self.check_complete(&list.unreachable_sites).map(|()| Response::new(list))
    }

    async fn get_part(&self, request: Request<peer::GetPartRequest>) -> Reply<peer::HeldPart> {
        self.holder_for(&request)?.get_part(request.into_inner()).await.map(Response::new)
    }

    async fn read_audio(
        &self,
        request: Request<api::ReadRecordingRequest>,
    ) -> Reply<api::RecordingRange> {
        self.holder_for(&request)?.read_audio(request.into_inner()).await.map(Response::new)
    }

    async fn copy_audio(
        &self,
        request: Request<api::ReadRecordingRequest>,
    ) -> Reply<Self::CopyAudioStream> {
        let pacer = self.pacer_for(&request)?;
        let range = self.holder_for(&request)?.read_audio(request.into_inner()).await?;
        Ok(Response::new(assets::send(range.data, Some(pacer))))
    }

    async fn list_changes(&self, request: Request<peer::ChangeCursor>) -> Reply<peer::PartChanges> {
        let pacer = self.pacer_for(&request)?;
        let page = self.holder_for(&request)?.list_changes(request.into_inner()).await?;
        paced(pacer, page).await
    }

    async fn list_digests(
        &self,
        request: Request<peer::ListDigestsRequest>,
    ) -> Reply<peer::PartDigests> {
        let pacer = self.pacer_for(&request)?;
        let digests = self.holder_for(&request)?.list_digests(request.into_inner()).await?;
        paced(pacer, digests).await
    }

    async fn list_parts(
        &self,
        request: Request<peer::ListPartsRequest>,
    ) -> Reply<peer::PartChanges> {
        let pacer = self.pacer_for(&request)?;
        let page = self.holder_for(&request)?.list_parts(request.into_inner()).await?;
        paced(pacer, page).await
    }

    async fn search(
        &self,
        request: Request<peer::ScopedSearch>,
    ) -> Reply<api::SearchTranscriptsResponse> {
        let page = self.holder_for(&request)?.search(request.into_inner()).await?;
        self.check_complete(&page.unreachable_sites).map(|()| Response::new(page))
    }

    async fn find_by_customer(
        &self,
        request: Request<peer::CustomerHashes>,
    ) -> Reply<api::FindRecordingsResponse> {
        self.holder_for(&request)?.find_by_customer(request.into_inner()).await.map(Response::new)
    }

    async fn list_problems(
        &self,
        request: Request<api::ListRecordingProblemsRequest>,
    ) -> Reply<api::ListRecordingProblemsResponse> {
        self.holder_for(&request)?.list_problems(request.into_inner()).await.map(Response::new)
    }

    async fn claim(
        &self,
        request: Request<api::ClaimTranscriptionRequest>,
    ) -> Reply<api::ClaimTranscriptionResponse> {
        self.holder_for(&request)?.claim(request.into_inner()).await.map(Response::new)
    }

    async fn put_transcript(
        &self,
        request: Request<api::PutTranscriptRequest>,
    ) -> Reply<api::PutTranscriptResponse> {
        self.holder_for(&request)?.put_transcript(request.into_inner()).await.map(Response::new)
    }
}
