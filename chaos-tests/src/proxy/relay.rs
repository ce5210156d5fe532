//! Relays a single proxied connection.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::{Instant, sleep_until};

use super::{IN_FLIGHT_BYTES_MAX, Wire, WireState};

/// Size of the relay's read buffer, in bytes.
const CHUNK_BYTES: usize = 64 << 10;
/// Approximate memory overhead of each chunk in flight, in bytes.
const CHUNK_OVERHEAD: u32 = 256;

/// Data or end-of-stream in flight, with its delivery time.
struct Chunk {
    due: Instant,
    bytes: Option<Bytes>,
    /// The chunk's share of the connection's in-flight byte limit, released on drop.
    _permit: Option<OwnedSemaphorePermit>,
}

/// Relays data in both directions until both ends have closed. Nothing is delivered before
/// `opened_at`.
pub(super) async fn relay(
    client: TcpStream,
    upstream: TcpStream,
    outbound: Arc<WireState>,
    inbound: Arc<WireState>,
    opened_at: Instant,
) {
    let (from_a, to_a) = client.into_split();
    let (from_b, to_b) = upstream.into_split();
    // Keep both write halves until the end, since dropping one would close its connection.
    let _held = tokio::join!(
        relay_one_way(from_a, to_b, outbound, opened_at),
        relay_one_way(from_b, to_a, inbound, opened_at)
    );
}

/// Discards data until the peer closes, simulating a connection into a black hole.
pub(super) async fn discard(mut stream: TcpStream) {
    let mut buffer = vec![0; CHUNK_BYTES];
    while let Ok(1..) = stream.read(&mut buffer).await {}
}

/// Relays data in one direction until the sender closes. Returns the receiver's write half, which
/// is still open if the close was dropped.
async fn relay_one_way(
    from: OwnedReadHalf,
    to: OwnedWriteHalf,
    wire: Arc<WireState>,
    opened_at: Instant,
) -> OwnedWriteHalf {
    let (pieces, in_flight) = mpsc::unbounded_channel();
    let mute = AtomicBool::new(false);
    let ((), to) = tokio::join!(
        read_chunks(from, pieces, &wire, &mute, opened_at),
        deliver(in_flight, to, &wire, &mute)
    );
    to
}

/// Reads data from the sender and schedules its delivery.
async fn read_chunks(
    mut from: OwnedReadHalf,
    chunks: mpsc::UnboundedSender<Chunk>,
    wire: &WireState,
    mute: &AtomicBool,
    opened_at: Instant,
) {
    let room = Arc::new(Semaphore::new(IN_FLIGHT_BYTES_MAX as usize));
    let mut buffer = vec![0; CHUNK_BYTES];
    let mut due = opened_at;
    loop {
        // A killed sender resets the connection; treat that as end-of-stream.
        let read = from.read(&mut buffer).await.unwrap_or(0);
        let (kind, delay) = wire.load();
        if kind == Wire::BlackHole {
            mute.store(true, Ordering::Relaxed);
        }
        // Preserve order when the delay shrinks.
        due = due.max(Instant::now() + delay).max(opened_at + delay);
        let (bytes, _permit) = if read == 0 {
            (None, None)
        } else {
            let cost = CHUNK_OVERHEAD + u32::try_from(read).unwrap_or(u32::MAX);
            // Cannot fail: the semaphore is never closed.
            let Ok(room) = room.clone().acquire_many_owned(cost).await else { return };
            (Some(Bytes::copy_from_slice(&buffer[..read])), Some(room))
        };
        // Cannot fail: the receiver runs until this sender is dropped.
        let _ = chunks.send(Chunk { due, bytes, _permit });
        if read == 0 {
            return;
        }
    }
}

/// Writes each in-flight chunk to the receiver when it is due. If the receiver is gone, the sender
/// learns of it only through the opposite direction of the connection.
async fn deliver(
    mut in_flight: mpsc::UnboundedReceiver<Chunk>,
    mut to: OwnedWriteHalf,
    wire: &WireState,
    mute: &AtomicBool,
) -> OwnedWriteHalf {
    let mut is_gone = false;
    while let Some(piece) = in_flight.recv().await {
        if piece.due > Instant::now() {
            sleep_until(piece.due).await;
        }
        if wire.wire() == Wire::BlackHole {
            mute.store(true, Ordering::Relaxed);
        }
        if mute.load(Ordering::Relaxed) || is_gone {
            continue;
        }
        is_gone = match piece.bytes {
            Some(bytes) => to.write_all(&bytes).await.is_err(),
            None => to.shutdown().await.is_err(),
        };
    }
    to
}
