//! Sends a snapshot to a peer: compressed, paced, and resumed after an interruption.

use std::io::{self, Read};

use flate2::read::DeflateEncoder;
use futures::{Stream, StreamExt, stream};
use openraft_rt::AsyncRuntime;
use proto::peer::v1;
use proto::peer::v1::peer_client::PeerClient;
use proto::peer::v1::snapshot_chunk::Chunk;
use storage::Snapshot;
use tonic::{Code, Request, Response, Status};

use super::pacer::Pacer;
use super::snapshot_resume::SnapshotOffset;
use crate::errors;
use crate::peer_api::compress_stream;
use crate::raft::Vote;
use crate::raft::stored::vote_to_stored;
use crate::rpc::Channel;

/// The parameters of one call that transfers a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TransferAttempt {
    offset: SnapshotOffset,
    is_compressed: bool,
}

impl TransferAttempt {
    /// Returns the attempt that overcomes the peer's rejection of this one, if there is one. A
    /// transfer resumes at most once, and falls back at most once.
    fn after(self, rejection: &Status) -> Option<Self> {
        match SnapshotOffset::read(rejection.metadata()) {
            Some(received) => {
                let is_prefix = received.checksum == self.offset.checksum && received.from > 0;
                (is_prefix && self.offset.from == 0).then_some(Self { offset: received, ..self })
            }
            // Releases up to 0.1.5 reject the first compressed chunk, and store nothing of it.
            None => (self.is_compressed && rejection.code() == Code::InvalidArgument)
                .then_some(Self { is_compressed: false, ..self }),
        }
    }
}

/// Sends a snapshot, or the part of it that the peer lacks.
pub(super) async fn send_snapshot<RT: AsyncRuntime>(
    mut peer: PeerClient<Channel<RT>>,
    pacer: Pacer<RT>,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<Response<v1::SnapshotResponse>, Status> {
    let task_snapshot = snapshot.clone();
    let checksum = RT::spawn_blocking(move || task_snapshot.checksum()).await;
    let checksum = checksum.map_err(read_failed)?.map_err(read_failed)?;
    let mut attempt =
        TransferAttempt { offset: SnapshotOffset { checksum, from: 0 }, is_compressed: true };
    loop {
        let mut request = Request::new(chunks(vote, snapshot.clone(), attempt, pacer.clone()));
        attempt.offset.write_headers(request.metadata_mut());
        let rejection = match peer.install_snapshot(request).await {
            Ok(response) => return Ok(response),
            Err(rejection) => rejection,
        };
        let Some(next) = attempt.after(&rejection) else { return Err(rejection) };
        if next.is_compressed == attempt.is_compressed {
            let (from, compressed) = (next.offset.from, next.is_compressed);
            tracing::info!(from, compressed, "resuming snapshot transfer to peer");
        } else {
            let error = rejection.message();
            tracing::info!(error, "peer rejected a compressed snapshot; sending it uncompressed");
        }
        attempt = next;
    }
}

fn read_failed(error: impl std::fmt::Display) -> Status {
    tracing::error!(%error, "failed to read snapshot for transfer");
    errors::unavailable(errors::relayed(error))
}

/// Reads a snapshot's file from an offset.
struct FileReader {
    snapshot: Snapshot,
    offset: u64,
}

impl Read for FileReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.snapshot.read_raw(self.offset, buffer).map_err(io::Error::other)?;
        self.offset += length as u64;
        Ok(length)
    }
}

/// The bytes that a transfer sends.
enum ChunkSource {
    Plain(FileReader),
    Compressed(Box<DeflateEncoder<FileReader>>),
}

impl ChunkSource {
    /// Reads up to `limit` bytes. The result is empty at the end.
    fn read(&mut self, limit: usize) -> io::Result<Vec<u8>> {
        let source: &mut dyn Read = match self {
            Self::Plain(file) => file,
            Self::Compressed(encoder) => encoder,
        };
        let mut piece = Vec::with_capacity(limit);
        source.take(limit as u64).read_to_end(&mut piece)?;
        Ok(piece)
    }
}

/// Streams a snapshot's file in chunks. A read error ends the stream early, and the receiver then
/// rejects the snapshot as too short.
fn chunks<RT: AsyncRuntime>(
    vote: Vote,
    snapshot: Snapshot,
    attempt: TransferAttempt,
    pacer: Pacer<RT>,
) -> impl Stream<Item = v1::SnapshotChunk> {
    let start = v1::SnapshotStart { vote: Some(vote_to_stored(&vote)), length: snapshot.length() };
    let file = FileReader { snapshot, offset: attempt.offset.from };
    let source = match attempt.is_compressed {
        true => ChunkSource::Compressed(Box::new(compress_stream(file))),
        false => ChunkSource::Plain(file),
    };
    let message = |chunk| v1::SnapshotChunk { chunk: Some(chunk) };
    let rest = stream::unfold(source, move |mut source| {
        let pacer = pacer.clone();
        async move {
            let limit = pacer.chunk_bytes();
            let read = RT::spawn_blocking(move || (source.read(limit), source));
            let (piece, source) = read.await.map_err(read_failed).ok()?;
            let piece = piece.map_err(read_failed).ok().filter(|piece| !piece.is_empty())?;
            pacer.throttle(piece.len()).await;
            let chunk = match source {
                ChunkSource::Plain(_) => Chunk::Data(piece.into()),
                ChunkSource::Compressed(_) => Chunk::Compressed(piece.into()),
            };
            Some((message(chunk), source))
        }
    });
    stream::once(std::future::ready(message(Chunk::Start(start)))).chain(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempt(from: u64, is_compressed: bool) -> TransferAttempt {
        TransferAttempt { offset: SnapshotOffset { checksum: 7, from }, is_compressed }
    }

    fn partial(checksum: u128, from: u64) -> Status {
        let mut status = Status::aborted("");
        SnapshotOffset { checksum, from }.write_headers(status.metadata_mut());
        status
    }

    #[test]
    fn transfer_resumes_once_and_only_for_the_same_snapshot() {
        assert_eq!(attempt(0, true).after(&partial(7, 4)), Some(attempt(4, true)));
        assert_eq!(attempt(4, true).after(&partial(7, 6)), None);
        assert_eq!(attempt(0, true).after(&partial(8, 4)), None);
        assert_eq!(attempt(0, true).after(&partial(7, 0)), None);
        assert_eq!(attempt(0, true).after(&Status::unavailable("")), None);
    }

    #[test]
    fn older_release_gets_the_remainder_uncompressed() {
        let rejection = Status::invalid_argument("");
        assert_eq!(attempt(4, true).after(&rejection), Some(attempt(4, false)));
        assert_eq!(attempt(4, false).after(&rejection), None);
    }
}
