//! Tests of the proxy: forwarding, dropping and refusing traffic.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use chaos_tests::proxy::{IN_FLIGHT_BYTES_MAX, Proxy, Wire};
use node::environment::{BoxByteStream, Connector, TcpConnectorFrom};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

const PORT: u16 = 7400;
/// Timeout for each step of a proxy test, longer than any step should take.
const STEP_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a test waits to confirm that no data arrives. A slow machine may hide a bug, but cannot
/// make a correct proxy fail.
const QUIET_PERIOD: Duration = Duration::from_millis(200);

/// A proxy test fixture: a client host A, a server host B, and the proxy address that forwards to
/// B.
struct Fixture {
    proxy: Proxy,
    a: IpAddr,
    b: IpAddr,
    front: SocketAddr,
    listener: TcpListener,
}

impl Fixture {
    /// Creates a fixture whose loopback addresses are unique to `test_number`.
    async fn new(test_number: u8) -> Self {
        let [_, _, high, low] = std::process::id().to_be_bytes();
        let host = |n| IpAddr::V4(Ipv4Addr::new(127, 64 | high & 31, low, test_number * 8 + n));
        let (a, b) = (host(1), host(2));
        let listener = TcpListener::bind((b, PORT)).await.expect("a free address");
        let front = SocketAddr::new(host(3), PORT);
        let mut proxy = Proxy::new();
        proxy.forward(front, SocketAddr::new(b, PORT)).await.expect("a free address");
        Self { proxy, a, b, front, listener }
    }

    async fn dial(&self) -> BoxByteStream {
        let dial = TcpConnectorFrom { source: self.a }.connect(&self.front.to_string());
        timeout(STEP_TIMEOUT, dial).await.expect("no timeout").expect("the proxy is listening")
    }

    async fn accept(&self) -> (TcpStream, SocketAddr) {
        timeout(STEP_TIMEOUT, self.listener.accept())
            .await
            .expect("no timeout")
            .expect("a connection")
    }

    /// Opens a connection from the client host to the server host through the proxy, and delivers
    /// one byte over it.
    async fn connect(&self) -> (BoxByteStream, TcpStream) {
        let mut dialled = self.dial().await;
        let (mut accepted, from) = self.accept().await;
        assert_eq!(from.ip(), self.a, "B sees the client's address");
        dialled.write_all(b"!").await.expect("the item is open");
        assert_eq!(receive(&mut accepted, 1).await, b"!");
        (dialled, accepted)
    }
}

async fn receive(stream: &mut (impl AsyncReadExt + Unpin), count: usize) -> Vec<u8> {
    let mut bytes = vec![0; count];
    let received = timeout(STEP_TIMEOUT, stream.read_exact(&mut bytes)).await;
    received.expect("no timeout").expect("an open connection");
    bytes
}

async fn receives_nothing(stream: &mut (impl AsyncReadExt + Unpin)) -> bool {
    timeout(QUIET_PERIOD, stream.read(&mut [0; 1])).await.is_err()
}

#[tokio::test]
async fn bytes_arrive_in_order_after_per_direction_delay() {
    let scene = Fixture::new(0).await;
    let (outbound, back) = (Duration::from_millis(60), Duration::from_millis(20));
    scene.proxy.set_delay(scene.a, scene.b, outbound);
    scene.proxy.set_delay(scene.b, scene.a, back);
    let dialled = Instant::now();
    let (mut a, mut b) = scene.connect().await;
    assert!(dialled.elapsed() >= back + 2 * outbound, "the connection takes a round trip");

    let sent = Instant::now();
    let bytes: Vec<u8> = (0..300_000_u32).map(|n| n as u8 ^ (n >> 8) as u8).collect();
    a.write_all(&bytes).await.unwrap();
    assert_eq!(receive(&mut b, bytes.len()).await, bytes);
    assert!(sent.elapsed() >= outbound);

    // Shortening the delay preserves order.
    a.write_all(&bytes).await.unwrap();
    scene.proxy.set_delay(scene.a, scene.b, Duration::ZERO);
    a.write_all(b"end").await.unwrap();
    assert_eq!(receive(&mut b, bytes.len()).await, bytes);
    assert_eq!(receive(&mut b, 3).await, b"end");

    let sent = Instant::now();
    b.write_all(b"yes").await.unwrap();
    assert_eq!(receive(&mut a, 3).await, b"yes");
    assert!(sent.elapsed() >= back);
}

#[tokio::test]
async fn eof_is_relayed_like_data() {
    let scene = Fixture::new(1).await;
    let (mut a, mut b) = scene.connect().await;
    a.write_all(b"bye").await.unwrap();
    a.shutdown().await.unwrap();
    let mut all = Vec::new();
    timeout(STEP_TIMEOUT, b.read_to_end(&mut all)).await.unwrap().unwrap();
    assert_eq!(all, b"bye");
    b.write_all(b"well").await.expect("the other half is open");
    drop(b);
    let mut all = Vec::new();
    timeout(STEP_TIMEOUT, a.read_to_end(&mut all)).await.unwrap().unwrap();
    assert_eq!(all, b"well");
}

#[tokio::test]
async fn black_hole_drops_data_and_eof_without_closing() {
    let scene = Fixture::new(2).await;
    let (mut a, mut b) = scene.connect().await;
    let (gone, mut left) = scene.connect().await;
    for (from, to) in [(scene.a, scene.b), (scene.b, scene.a)] {
        scene.proxy.set_wire(from, to, Wire::BlackHole);
    }
    a.write_all(b"lost").await.expect("the sender gets no error");
    b.write_all(b"lost").await.expect("the sender gets no error");
    drop(gone);
    let mut late = scene.dial().await;
    late.write_all(b"lost").await.expect("the sender gets no error");
    assert!(receives_nothing(&mut b).await, "bytes passed through the partition");
    assert!(receives_nothing(&mut left).await, "a close passed through the partition");
    assert!(receives_nothing(&mut late).await, "a connection passed through the partition");

    // The old stream has a gap and stays silent; a new connection works.
    scene.proxy.heal();
    a.write_all(b"mute").await.unwrap();
    assert!(receives_nothing(&mut b).await);
    assert!(receives_nothing(&mut a).await);
    assert!(receives_nothing(&mut left).await, "the peer is never notified");
    scene.connect().await;
}

#[tokio::test]
async fn one_way_cut_leaves_reverse_direction_open() {
    let scene = Fixture::new(3).await;
    let (mut a, mut b) = scene.connect().await;
    scene.proxy.set_wire(scene.a, scene.b, Wire::BlackHole);
    a.write_all(b"lost").await.expect("the sender gets no error");
    b.write_all(b"heard").await.unwrap();
    assert_eq!(receive(&mut a, 5).await, b"heard");
    assert!(receives_nothing(&mut b).await);
}

#[tokio::test]
async fn refusing_wire_or_missing_listener_refuses_connections() {
    let scene = Fixture::new(4).await;
    let (mut a, mut b) = scene.connect().await;
    scene.proxy.set_wire(scene.a, scene.b, Wire::Refusing);
    let mut refused = scene.dial().await;
    let end = timeout(STEP_TIMEOUT, refused.read(&mut [0; 1])).await.expect("no timeout");
    assert!(matches!(end, Err(_) | Ok(0)));
    // Existing connections stay open.
    a.write_all(b"on").await.unwrap();
    assert_eq!(receive(&mut b, 2).await, b"on");

    scene.proxy.heal();
    let Fixture { proxy, a, front, listener, .. } = scene;
    drop(listener);
    let mut refused = TcpConnectorFrom { source: a }
        .connect(&front.to_string())
        .await
        .expect("the proxy is listening");
    let end = timeout(STEP_TIMEOUT, refused.read(&mut [0; 1])).await.expect("no timeout");
    assert!(matches!(end, Err(_) | Ok(0)));
    drop(proxy);
}

#[tokio::test]
async fn sender_blocks_at_in_flight_limit() {
    let scene = Fixture::new(5).await;
    let (mut a, _b) = scene.connect().await;
    let piece = vec![0; 1 << 20];
    let mut sent = 0;
    // B reads nothing. The limit allows for socket buffers in addition to the proxy's.
    while let Ok(written) = timeout(STEP_TIMEOUT.min(Duration::from_secs(1)), a.write(&piece)).await
    {
        sent += written.expect("the item is open");
        assert!(sent < 4 * IN_FLIGHT_BYTES_MAX as usize, "the proxy applies no backpressure");
    }
}
