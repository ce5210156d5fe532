//! Prompts: the catalogue, its commands, and the transfer of audio.

use std::time::Duration;

use acd::asset::{Asset, AssetId, CHUNK_BYTES_MAX};
use bytes::{Bytes, BytesMut};
use futures::stream;
use proto::api::v1 as api;
use proto::api::v1::prompts_client::PromptsClient;
use proto::stored::v1 as stored;
use ring::digest::{SHA256, digest};
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::level_5::{explain_missing_service, explain_upgrade};
use crate::calls::query::Question;
use crate::connection::error::ClientError;
use crate::connection::response_freshness::Fresh;
use crate::connection::{ANSWER_BYTES_MAX, Client};
use crate::secrets::bearer::{Bearer, on_behalf_of};

/// The slowest transfer that a deadline allows for, in bytes per second: 0.5 Mbit/s.
const TRANSFER_RATE_MIN: u64 = 64 << 10;

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::PromptCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitPromptRequest { request, reason, command: Some(command) };
    explain_missing_service(PromptsClient::new(channel).submit(on_behalf_of(owner, message)).await)
}

impl Question for api::ListPromptsRequest {
    type Answer = api::ListPromptsResponse;

    async fn put(
        self,
        client: &Client,
        owner: Option<&Bearer>,
    ) -> Result<Self::Answer, ClientError> {
        let list = |channel| {
            let mut node = PromptsClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX);
            let request = on_behalf_of(owner, self);
            async move { node.list(request).await }
        };
        client.read_fresh(list).await.map_err(explain_upgrade)
    }
}

impl Fresh for api::ListPromptsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Question for api::CheckUploadRequest {
    type Answer = api::CheckUploadResponse;

    async fn put(
        self,
        client: &Client,
        owner: Option<&Bearer>,
    ) -> Result<Self::Answer, ClientError> {
        let check = |channel| {
            let request = on_behalf_of(owner, self);
            async move { PromptsClient::new(channel).check_upload(request).await }
        };
        client.read(check).await.map_err(explain_upgrade)
    }
}

impl Client {
    /// Uploads a prompt's audio, on behalf of `owner` if given, and returns once a majority of
    /// sites has stored it. `wav` must have the format of [`acd::features::prompts::wav`].
    ///
    /// The upload changes nothing until a `PromptCommand::Put` names the asset, so it can be retried.
    pub async fn upload_prompt_audio(
        &self,
        owner: Option<&Bearer>,
        wav: Bytes,
    ) -> Result<Asset, ClientError> {
        let upload = |channel| {
            let chunks = wav.chunks(CHUNK_BYTES_MAX);
            let chunks = chunks.map(|chunk| stored::AssetChunk { data: wav.slice_ref(chunk) });
            let request = on_behalf_of(owner, stream::iter(chunks.collect::<Vec<_>>()));
            async move { PromptsClient::new(channel).upload(request).await }
        };
        let asset = asset_of(&wav);
        // The audio travels twice: to a node, and from that node to the other sites.
        self.for_transfer(2 * asset.bytes).read(upload).await.map_err(explain_upgrade)?;
        Ok(asset)
    }

    /// Downloads and verifies audio that a prompt names, on behalf of `owner` if given.
    pub async fn download_prompt_audio(
        &self,
        owner: Option<&Bearer>,
        asset: Asset,
    ) -> Result<Bytes, ClientError> {
        let download = |channel| async move {
            let request = on_behalf_of(owner, stored::Asset::from(asset));
            let mut chunks = PromptsClient::new(channel).download(request).await?.into_inner();
            let mut content = BytesMut::new();
            while content.len() as u64 <= asset.bytes
                && let Some(chunk) = chunks.message().await?
            {
                content.extend_from_slice(&chunk.data);
            }
            match asset_of(&content) == asset {
                true => Ok(Response::new(content.freeze())),
                false => Err(Status::unavailable("the node sent corrupt audio")),
            }
        };
        self.for_transfer(asset.bytes).read(download).await.map_err(explain_upgrade)
    }

    /// Returns a client that gives one node enough time to transfer `bytes` over a slow link.
    pub(super) fn for_transfer(&self, bytes: u64) -> Self {
        self.for_slow_call(Duration::from_secs(bytes / TRANSFER_RATE_MIN))
    }

    /// Returns a client that gives one node the whole deadline, and `extra` time.
    pub(super) fn for_slow_call(&self, extra: Duration) -> Self {
        Self { splits_deadline: false, ..self.clone() }.with_deadline(self.deadline + extra)
    }
}

fn asset_of(content: &[u8]) -> Asset {
    let mut id = [0; 32];
    id.copy_from_slice(digest(&SHA256, content).as_ref());
    Asset { id: AssetId(id), bytes: content.len() as u64 }
}
