//! Streams an upload to the nearest holder that accepts it, without buffering the file.

use std::future::ready;
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;

use acd::time::LogTime;
use futures::stream::{self, BoxStream};
use futures::{FutureExt, StreamExt, TryStreamExt};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{RecordingChunk, UploadOutcome, UploadRecordingResponse};
use proto::stored::v1::RecordingPart;
use tonic::{Code, Status, Streaming};

use super::attribution::from_upload;
use super::holder::{AudioStream, Holder};
use super::holders::{HolderTransport, Holders, call_first, within};
use super::validation::{check_customer_ids, check_upload, require};
use crate::assets;
use crate::errors;
use crate::peers::Pacer;

pub(super) const CHUNK_TIMEOUT: Duration = Duration::from_secs(20);

/// A validated part whose audio is still arriving.
pub(super) struct IncomingPart {
    part: RecordingPart,
    customer_ids: Vec<String>,
    audio: AudioStream,
}

impl IncomingPart {
    /// Reads and checks the first chunk.
    pub async fn start<RT: AsyncRuntime>(
        mut chunks: Streaming<RecordingChunk>,
        now: LogTime,
    ) -> Result<Self, Status> {
        let first = within::<RT, _>(CHUNK_TIMEOUT, chunks.message()).await?;
        let Some(RecordingChunk { part: Some(part), data, customer_ids }) = first else {
            return Err(errors::invalid_argument(error_text!("recording-upload-no-header")));
        };
        check_upload(&part, &data, now)?;
        check_customer_ids(&customer_ids)?;
        let rest = stream::try_unfold(chunks, |mut chunks| async move {
            let next = within::<RT, _>(CHUNK_TIMEOUT, chunks.message()).await?;
            let Some(RecordingChunk { data, .. }) = next else { return Ok(None) };
            require(!data.is_empty(), error_text!("upload-chunk-empty"))
                .map(|()| Some((data, chunks)))
        });
        Ok(Self { part, customer_ids, audio: stream::once(ready(Ok(data))).chain(rest).boxed() })
    }

    pub async fn store<RT: AsyncRuntime>(
        self,
        holders: &Holders<RT>,
    ) -> Result<UploadRecordingResponse, Status> {
        let part = &self.part;
        let offered = call_first(holders.nearest_first(), |link| async move {
            Ok((link.clone().offer(part.clone()).await?, link))
        });
        let link = match offered.await {
            Ok((response, link)) if response.outcome() == UploadOutcome::Unspecified => link,
            Ok((response, _)) => return Ok(response),
            Err(status) if status.code() == Code::NotFound && holders.is_holder_expected() => {
                return Err(errors::unavailable(error_text!("recording-store-not-open")));
            }
            Err(status) if status.code() == Code::NotFound => {
                return Ok(UploadRecordingResponse { outcome: UploadOutcome::NoHolders.into() });
            }
            Err(status) => return Err(status),
        };
        match &link.transport {
            HolderTransport::Local(holder) => self.store_locally(holder).await,
            HolderTransport::Remote(client, pacer) => {
                let (mut client, chunks) = (client.clone(), self.into_chunks(pacer.clone()));
                // Without boxing, rustc cannot prove that the enclosing future is `Send`.
                let stored = client.store(chunks).boxed();
                Ok(stored.await?.into_inner())
            }
        }
    }

    /// Stores the part on this node, which has accepted its offer.
    pub async fn store_locally<RT: AsyncRuntime>(
        self,
        holder: &Arc<Holder<RT>>,
    ) -> Result<UploadRecordingResponse, Status> {
        let started = LogTime(self.part.started_ms);
        let attribution =
            from_upload(holder.node.state().view().centre(), &self.customer_ids, started);
        holder.receive(self.part, self.audio, None, attribution).await
    }

    /// Returns the chunks to forward. An error ends them early, so the holder discards the audio.
    fn into_chunks<RT: AsyncRuntime>(self, pacer: Pacer<RT>) -> BoxStream<'static, RecordingChunk> {
        let paced = self.audio.map_ok(move |data| assets::send(data, Some(pacer.clone())));
        let (part, customer_ids) = (Some(self.part), self.customer_ids);
        let header = RecordingChunk { part, customer_ids, ..RecordingChunk::default() };
        let chunks = paced.try_flatten().scan(header, |header, chunk| {
            ready(chunk.ok().map(|chunk| RecordingChunk { data: chunk.data, ..take(header) }))
        });
        chunks.boxed()
    }
}
