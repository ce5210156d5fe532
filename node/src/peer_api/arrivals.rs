//! Resumable snapshot reception. Received bytes survive a dropped connection, so the peer sends
//! only the remainder.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::peer::v1;
use storage::{Snapshot, SnapshotReceiver, SnapshotStore};
use tonic::metadata::MetadataMap;
use tonic::{Status, Streaming};

use super::compression::StreamDecoder;
use super::{error_status, refused};
use crate::errors;
use crate::peers::SnapshotOffset;
use crate::raft::Vote;
use crate::raft::stored::vote_from_stored;

/// The snapshot being received. Only one is in progress at a time, since a different snapshot from
/// a peer is always newer.
pub struct SnapshotInbox {
    store: Arc<SnapshotStore>,
    current: Mutex<IncomingSnapshot>,
}

#[derive(Default)]
struct IncomingSnapshot {
    /// The sequence number of the latest snapshot transfer RPC, the only one allowed to append to
    /// the snapshot.
    call: u64,
    /// The snapshot's checksum, or `None` if the leader runs an older release.
    checksum: Option<u128>,
    receiver: Option<SnapshotReceiver>,
    /// The complete snapshot, retained until it is installed.
    complete: Option<Snapshot>,
}

impl IncomingSnapshot {
    /// Returns the number of bytes received.
    fn length(&self) -> u64 {
        let received = self.receiver.as_ref().map(SnapshotReceiver::length);
        received.or(self.complete.as_ref().map(Snapshot::length)).unwrap_or(0)
    }
}

impl SnapshotInbox {
    pub fn new(store: Arc<SnapshotStore>) -> Self {
        Self { store, current: Mutex::default() }
    }

    /// Locks the snapshot being received. The lock is held during disk I/O, so call this only from
    /// threads that may block.
    fn lock_current(&self) -> MutexGuard<'_, IncomingSnapshot> {
        // Poisoning is harmless: each change is a single write, covered by the checksum.
        self.current.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `work` on a blocking thread.
    async fn run_blocking<RT: AsyncRuntime, T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let inbox = self.clone();
        RT::spawn_blocking(move || work(&inbox)).await.map_err(error_status)?
    }

    /// Registers a snapshot transfer RPC and returns its sequence number. Supersedes any earlier
    /// RPC, which may not yet have noticed that its connection dropped.
    fn begin(&self, offset: Option<SnapshotOffset>) -> Result<u64, Status> {
        let mut last = self.lock_current();
        last.call += 1;
        let received = last.length();
        if let Some(offset) = offset
            && last.checksum == Some(offset.checksum)
            && received > 0
        {
            if offset.from == received {
                return Ok(last.call);
            }
            let mut headers = MetadataMap::new();
            SnapshotOffset { from: received, ..offset }.write_headers(&mut headers);
            let mut status =
                errors::aborted(error_text!("peer-snapshot-partial", bytes = received));
            *status.metadata_mut() = headers;
            return Err(status);
        }
        if offset.is_some_and(|offset| offset.from > 0) {
            return Err(error_status(
                "cannot resume the snapshot transfer: the partial snapshot has been discarded",
            ));
        }
        last.checksum = offset.map(|offset| offset.checksum);
        (last.receiver, last.complete) = (None, None);
        last.receiver = Some(self.store.receiver().map_err(error_status)?);
        Ok(last.call)
    }

    fn write(&self, call: u64, data: &[u8], length: u64) -> Result<(), Status> {
        let mut last = self.lock_current();
        let is_current = last.call == call;
        let Some(receiver) = last.receiver.as_mut().filter(|_| is_current) else {
            return Err(error_status("snapshot transfer superseded by a newer request"));
        };
        if receiver.length() + data.len() as u64 > length {
            last.receiver = None;
            return Err(refused(format!("snapshot exceeds its declared length of {length} bytes")));
        }
        let written = receiver.write(data);
        if written.is_err() {
            // A sync that follows a failed one may succeed despite lost bytes, so make the peer
            // start over.
            last.receiver = None;
        }
        written.map_err(error_status)
    }

    /// Receives a snapshot, or its remainder, and verifies all of it.
    pub(super) async fn receive<RT: AsyncRuntime>(
        self: &Arc<Self>,
        offset: Option<SnapshotOffset>,
        mut chunks: Streaming<v1::SnapshotChunk>,
    ) -> Result<(Vote, Snapshot), Status> {
        use v1::snapshot_chunk::Chunk;
        let Some(Chunk::Start(start)) = chunks.message().await?.and_then(|first| first.chunk)
        else {
            return Err(refused("a snapshot transfer must begin with a start message"));
        };
        let vote = start.vote.map(vote_from_stored);
        let vote = vote.ok_or_else(|| refused("the snapshot's start message has no vote"))?;
        let length = start.length;
        let call = self.run_blocking::<RT, _>(move |inbox| inbox.begin(offset)).await?;
        let mut decoder = StreamDecoder::new();
        while let Some(v1::SnapshotChunk { chunk }) = chunks.message().await? {
            let store = move |inbox: &Self| {
                let write = |data: &[u8]| inbox.write(call, data, length);
                match chunk {
                    Some(Chunk::Data(data)) => write(&data),
                    Some(Chunk::Compressed(data)) => decoder.decode(&data, write),
                    _ => Err(refused("only data chunks may follow a snapshot's start message")),
                }
                .map(|()| decoder)
            };
            decoder = self.run_blocking::<RT, _>(store).await?;
        }
        let snapshot = self.run_blocking::<RT, _>(move |inbox| inbox.finish(call, length)).await?;
        Ok((vote, snapshot))
    }

    /// Finishes the snapshot transfer made by the RPC with sequence number `call`, and returns the
    /// complete snapshot.
    fn finish(&self, call: u64, length: u64) -> Result<Snapshot, Status> {
        let receiver = {
            let mut last = self.lock_current();
            let is_current = last.call == call;
            if is_current && let Some(snapshot) = &last.complete {
                return Ok(snapshot.clone());
            }
            last.receiver.take_if(|receiver| is_current && receiver.length() == length)
        };
        let receiver = receiver.ok_or_else(|| refused("the snapshot stream ended prematurely"))?;
        let snapshot = receiver.finish().map_err(error_status)?;
        self.retain_snapshot(call, &snapshot);
        Ok(snapshot)
    }

    /// Retains a complete snapshot until [`release`](Self::release), because the connection may
    /// drop while a large snapshot is being verified and installed.
    fn retain_snapshot(&self, call: u64, snapshot: &Snapshot) {
        let mut last = self.lock_current();
        if last.call == call {
            last.complete = Some(snapshot.clone());
        }
    }

    /// Releases a snapshot once it has been installed or rejected. A rejected snapshot's file is
    /// deleted.
    pub(super) async fn release<RT: AsyncRuntime>(self: &Arc<Self>, snapshot: Snapshot) {
        let forget = move |inbox: &Self| {
            inbox.lock_current().complete = None;
            drop(snapshot);
            Ok(())
        };
        // An error means the node is shutting down.
        let _ = self.run_blocking::<RT, _>(forget).await;
    }
}

#[cfg(test)]
mod tests {
    use storage::testing::FailingDisk;

    use super::*;
    use crate::environment::RealDisk;
    use crate::raft::SnapshotMeta;
    use crate::runtime::TokioRuntime;

    #[test]
    fn interrupted_snapshot_transfer_resumes() {
        let dir = tempfile::tempdir().unwrap();
        let store = SnapshotStore::open(Arc::new(RealDisk::new(dir.path()))).unwrap();
        let arrivals = SnapshotInbox::new(Arc::new(store));
        let part = |from| Some(SnapshotOffset { checksum: 7, from });
        let cut = arrivals.begin(part(0)).unwrap();
        arrivals.write(cut, b"snap", 8).unwrap();

        // The leader learns the resume offset, and the earlier call is superseded.
        let refused = arrivals.begin(part(0)).unwrap_err();
        assert_eq!(SnapshotOffset::read(refused.metadata()), part(4));
        arrivals.write(cut, b"late", 8).unwrap_err();
        let next = arrivals.begin(part(4)).unwrap();
        arrivals.write(next, b"shot", 8).unwrap();
        assert_eq!(arrivals.lock_current().length(), 8);

        // A different snapshot, or one without a checksum, starts from offset zero.
        arrivals.begin(Some(SnapshotOffset { checksum: 8, from: 4 })).unwrap_err();
        for part in [Some(SnapshotOffset { checksum: 8, from: 0 }), None, None] {
            let call = arrivals.begin(part).unwrap();
            arrivals.write(call, b"other", 8).unwrap();
            assert_eq!(arrivals.lock_current().length(), 5);
        }
    }

    #[test]
    fn snapshot_is_resent_after_failed_sync() {
        let dir = tempfile::tempdir().unwrap();
        let disk = FailingDisk::new(dir.path());
        let store = SnapshotStore::open(Arc::new(disk.clone())).unwrap();
        let arrivals = SnapshotInbox::new(Arc::new(store));
        let whole = Some(SnapshotOffset { checksum: 7, from: 0 });
        let half = vec![7; 3 << 20];
        let call = arrivals.begin(whole).unwrap();
        arrivals.write(call, &half, 6 << 20).unwrap();
        // Fail the sync that follows the write of the second half.
        disk.fail_changes(1..2);
        arrivals.write(call, &half, 6 << 20).unwrap_err();
        arrivals.begin(whole).unwrap();
        assert_eq!(arrivals.lock_current().length(), 0);
    }

    #[tokio::test]
    async fn complete_snapshot_is_not_resent_before_install() {
        let dir = tempfile::tempdir().unwrap();
        let store = SnapshotStore::open(Arc::new(RealDisk::new(dir.path()))).unwrap();
        let snapshot = store.writer(&SnapshotMeta::default()).unwrap().finish().unwrap();
        let arrivals = Arc::new(SnapshotInbox::new(Arc::new(store)));
        let part = |from| Some(SnapshotOffset { checksum: 7, from });
        let call = arrivals.begin(part(0)).unwrap();
        arrivals.lock_current().receiver = None;
        arrivals.retain_snapshot(call, &snapshot);
        let refused = arrivals.begin(part(0)).unwrap_err();
        assert_eq!(SnapshotOffset::read(refused.metadata()), part(snapshot.length()));
        arrivals.begin(part(snapshot.length())).unwrap();
        assert!(arrivals.lock_current().complete.is_some(), "no more data is expected");
        arrivals.release::<TokioRuntime>(snapshot).await;
        arrivals.begin(part(0)).unwrap();
    }
}
