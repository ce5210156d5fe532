//! A user-space TCP proxy between real processes that can delay, drop or refuse traffic in each
//! direction independently.
//!
//! ```text
//!             B's front: the address that other hosts use
//!  A ── dials ──▶ ┌───────┐   wire A→B: bytes are forwarded after `delay`      ┌───┐
//!  (127.x.y.1)    │ relay │ ─────────────────────────────────────────────────▶ │ B │
//!                 └───────┘ ◀───────────────────────────────────────────────── └───┘
//!                             wire B→A
//! ```
//!
//! A host is an IP address, and each host has a [front](Proxy::forward). The proxy identifies the
//! caller by the connection's source address (`source` in `node.toml`), so hosts need not be aware
//! of the proxy. Each pair of hosts has one wire per direction, shared by all connections
//! regardless of which side opened them.
//!
//! Differences from a real network:
//!
//! - Order is preserved and bandwidth is unlimited, but the bytes in flight are bounded
//!   ([`IN_FLIGHT_BYTES_MAX`]).
//! - Opening a connection takes one round trip. Delays are rounded up to tokio's millisecond
//!   resolution.
//! - A [black hole](Wire::BlackHole) silently drops data and closes. Real TCP would retransmit once
//!   the link heals; here a connection that has lost data stays silent in that direction, because
//!   its stream has a gap. The application must detect this and reconnect.

mod relay;

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, sleep};

use relay::{discard, relay};

/// Maximum bytes buffered per direction of a proxied connection, including overhead. Beyond this
/// limit, the sender gets backpressure. At a delay of 40 ms this allows 400 MB/s.
pub const IN_FLIGHT_BYTES_MAX: u32 = 16 << 20;
/// Maximum concurrent connections per proxy listener. A node has three to each of its four peers; a
/// client has one.
const CONNECTIONS_MAX: usize = 4_096;
/// Back-off after `accept` fails for lack of file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wire {
    Open,
    /// Data and connection closes are silently dropped.
    BlackHole,
    /// Data is delivered, but new connections are refused.
    Refusing,
}

/// The state of a one-way link between two hosts, packed for lock-free reads: the `Wire` variant in
/// the two lowest bits, and the delay in microseconds above them.
#[derive(Debug, Default)]
struct WireState(AtomicU64);

impl WireState {
    fn load(&self) -> (Wire, Duration) {
        let packed = self.0.load(Ordering::Acquire);
        let wire = match packed & 3 {
            0 => Wire::Open,
            1 => Wire::BlackHole,
            _ => Wire::Refusing,
        };
        (wire, Duration::from_micros(packed >> 2))
    }

    fn store(&self, (wire, delay): (Wire, Duration)) {
        let micros = u64::try_from(delay.as_micros()).unwrap_or(u64::MAX >> 2);
        self.0.store(micros << 2 | wire as u64, Ordering::Release);
    }

    fn wire(&self) -> Wire {
        self.load().0
    }

    fn delay(&self) -> Duration {
        self.load().1
    }
}

/// The state of each one-way link, keyed by source and destination address.
type WireMap = BTreeMap<(IpAddr, IpAddr), Arc<WireState>>;

/// Shared handle to the states of the one-way links between all hosts.
#[derive(Clone, Debug, Default)]
struct Wires(Arc<Mutex<WireMap>>);

impl Wires {
    fn between(&self, from: IpAddr, to: IpAddr) -> Arc<WireState> {
        // Ignore poisoning: the data is consistent after every statement.
        let mut wires = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        wires.entry((from, to)).or_default().clone()
    }
}

/// A fault-injecting TCP proxy. Dropping it closes all its connections.
#[derive(Debug, Default)]
pub struct Proxy {
    wires: Wires,
    listeners: Vec<JoinHandle<()>>,
}

impl Proxy {
    /// Creates a proxy with no listeners. All links are open and have no delay.
    pub fn new() -> Self {
        Self::default()
    }

    /// Listens on `listen_address` and forwards each connection to `upstream`.
    ///
    /// # Errors
    ///
    /// Returns an error if `listen_address` cannot be bound.
    pub async fn forward(
        &mut self,
        listen_address: SocketAddr,
        upstream: SocketAddr,
    ) -> io::Result<()> {
        let listener = TcpListener::bind(listen_address).await?;
        self.listeners.push(tokio::spawn(serve(listener, upstream, self.wires.clone())));
        Ok(())
    }

    /// Sets the delay of traffic from one host to another. Data stays in order when the delay
    /// changes.
    pub fn set_delay(&self, from: IpAddr, to: IpAddr, delay: Duration) {
        let state = self.wires.between(from, to);
        state.store((state.wire(), delay));
    }

    /// Sets whether traffic from one host to another is delivered, dropped or refused.
    pub fn set_wire(&self, from: IpAddr, to: IpAddr, wire: Wire) {
        let state = self.wires.between(from, to);
        state.store((wire, state.delay()));
    }

    /// Restores traffic on all links, keeping their delays.
    pub fn heal(&self) {
        let wires = self.wires.0.lock().unwrap_or_else(PoisonError::into_inner);
        for state in wires.values() {
            state.store((Wire::Open, state.delay()));
        }
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        for front in &self.listeners {
            front.abort();
        }
    }
}

/// Accepts connections and relays them to `upstream` until the task is aborted.
async fn serve(listener: TcpListener, upstream: SocketAddr, wires: Wires) {
    // Dropping the set closes the connections along with this task.
    let mut connections = JoinSet::new();
    loop {
        while connections.try_join_next().is_some() {}
        let Ok((stream, from)) = listener.accept().await else {
            sleep(ACCEPT_BACKOFF).await;
            continue;
        };
        if connections.len() >= CONNECTIONS_MAX {
            refuse(stream);
            continue;
        }
        let outbound = wires.between(from.ip(), upstream.ip());
        let back = wires.between(upstream.ip(), from.ip());
        connections.spawn(connect(stream, from.ip(), upstream, outbound, back));
    }
}

/// Connects to `upstream`, if the link states allow it, and relays the `client` connection to it.
async fn connect(
    client: TcpStream,
    from: IpAddr,
    upstream: SocketAddr,
    outbound: Arc<WireState>,
    inbound: Arc<WireState>,
) {
    if outbound.wire() == Wire::Refusing {
        return refuse(client);
    }
    if outbound.wire() == Wire::BlackHole || inbound.wire() == Wire::BlackHole {
        return discard(client).await;
    }
    let opened = Instant::now() + outbound.delay() + inbound.delay();
    let Ok(stream) = dial(from, upstream).await else {
        tokio::time::sleep_until(opened).await;
        return refuse(client);
    };
    // Only the configured delay should apply. A failure here merely slows the relay.
    let _ = client.set_nodelay(true);
    let _ = stream.set_nodelay(true);
    relay(client, stream, outbound, inbound, opened).await;
}

/// Connects to `upstream` from the proxied client's own address, so that the server sees its real
/// peer.
async fn dial(source: IpAddr, upstream: SocketAddr) -> io::Result<TcpStream> {
    let socket = if source.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    socket.bind(SocketAddr::new(source, 0))?;
    socket.connect(upstream).await
}

/// Resets a connection, as a port without a listener does.
fn refuse(stream: TcpStream) {
    // If this fails, the connection closes normally, which is good enough.
    let _ = stream.set_zero_linger();
}
