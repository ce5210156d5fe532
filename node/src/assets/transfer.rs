//! Assets as gRPC streams of chunks.

use std::time::Duration;

use acd::asset::CHUNK_BYTES_MAX;
use bytes::{Bytes, BytesMut};
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::stored::v1::AssetChunk;
use tonic::{Status, Streaming};

use crate::errors;
use crate::peers::Pacer;

/// Timeout for each chunk of an incoming asset.
pub(super) const CHUNK_TIMEOUT: Duration = Duration::from_secs(20);

/// Streams `content`. With a `pacer`, the transfer yields to the Raft traffic on the same link.
pub(crate) fn send<RT: AsyncRuntime>(
    content: Bytes,
    pacer: Option<Pacer<RT>>,
) -> BoxStream<'static, Result<AssetChunk, Status>> {
    Box::pin(stream::unfold((content, pacer), |(mut rest, pacer)| async move {
        if rest.is_empty() {
            return None;
        }
        let chunk_bytes = pacer.as_ref().map_or(usize::MAX, Pacer::chunk_bytes);
        let data = rest.split_to(rest.len().min(chunk_bytes).min(CHUNK_BYTES_MAX));
        if let Some(pacer) = &pacer {
            pacer.throttle(data.len()).await;
        }
        Some((Ok(AssetChunk { data }), (rest, pacer)))
    }))
}

/// Collects a stream of at most `bytes_max` bytes.
pub(crate) async fn receive<RT: AsyncRuntime>(
    mut chunks: Streaming<AssetChunk>,
    bytes_max: u64,
) -> Result<Bytes, Status> {
    let mut content = BytesMut::new();
    loop {
        let next = RT::timeout(CHUNK_TIMEOUT, chunks.message()).await;
        let next = next.map_err(|_| errors::deadline_exceeded(error_text!("upload-stalled")))??;
        let Some(AssetChunk { data }) = next else { return Ok(content.freeze()) };
        if data.is_empty() {
            return Err(errors::invalid_argument(error_text!("upload-chunk-empty")));
        }
        if (content.len() + data.len()) as u64 > bytes_max {
            return Err(errors::invalid_argument(error_text!("upload-too-large", max = bytes_max)));
        }
        content.extend_from_slice(&data);
    }
}
