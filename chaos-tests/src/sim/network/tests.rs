use std::io;

use node::environment::{BoxByteStream, Connector, Listener};
use openraft_rt::AsyncRuntime;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::*;
use crate::sim::{NodeRuntime, run};

const A: Host = Host::Node(1);
const B: Host = Host::Node(2);
const SECOND: Duration = Duration::from_secs(1);

async fn connect(network: &Network, from: Host, to: &str) -> io::Result<BoxByteStream> {
    network.connector(from).connect(to).await
}

/// Opens a connection from A to B and returns both ends.
async fn connected_pair(network: &Network) -> (BoxByteStream, BoxByteStream) {
    let mut listener = network.listen(B, 7101).expect("a free port");
    let opened = connect(network, A, "node-2:7101").await.expect("connected");
    let accepted = listener.accept().await.expect("accepted");
    assert!(accepted.from.starts_with("node-1:"));
    (opened, accepted.stream)
}

async fn within<F: Future + Send>(limit: Duration, f: F) -> Option<F::Output> {
    NodeRuntime::timeout(limit, f).await.ok()
}

#[test]
fn bytes_and_eof_arrive_in_order_after_delay() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        let start = world.now();
        for byte in 0..100 {
            a.write_all(&[byte]).await.expect("written");
        }
        a.shutdown().await.expect("shut");
        let mut seen = Vec::new();
        b.read_to_end(&mut seen).await.expect("read");
        assert_eq!(seen, (0..100).collect::<Vec<_>>());
        let link = Link::default();
        let took = world.now() - start;
        assert!(took >= link.delay && took <= link.delay + link.jitter, "{took:?}");
        // The reverse direction is still open.
        b.write_all(b"x").await.expect("written");
        assert_eq!(a.read_u8().await.expect("read"), b'x');
        drop((a, b));
        assert_eq!(network.connection_count(), 0);
    });
}

#[test]
fn rate_limit_bounds_throughput_and_short_message_delay() {
    run(2, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        let mut listener = network.listen(B, 7102).expect("a free port");
        let mut urgent = connect(&network, A, "node-2:7102").await.expect("connected");
        let mut other = listener.accept().await.expect("accepted").stream;
        let queue = SECOND / 2;
        let rate = Some(Rate { bytes_per_second: 100_000, queue });
        network.set_link(A, B, Link { rate, ..Link::default() });
        let start = world.now();
        for _ in 0..10 {
            a.write_all(&[0; 20_000]).await.expect("written");
        }
        urgent.write_all(b"x").await.expect("written");
        other.read_u8().await.expect("read");
        let took = world.now() - start;
        assert!(took >= queue && took < queue + SECOND / 100, "{took:?}");
        b.read_exact(&mut [0; 200_000]).await.expect("read");
        let took = world.now() - start;
        assert!(took >= 2 * SECOND && took < 2 * SECOND + SECOND / 100, "{took:?}");
    });
}

#[test]
fn lost_segment_delays_later_segments() {
    run(3, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        let lossy = Link { loss: 0.3, ..Link::default() };
        network.set_link(A, B, lossy);
        let start = world.now();
        for byte in 0..20 {
            a.write_all(&[byte]).await.expect("written");
        }
        let mut seen = [0; 20];
        b.read_exact(&mut seen).await.expect("read");
        assert!(seen.is_sorted());
        assert!(world.now() - start >= RETRANSMIT_FIRST);
    });
}

#[test]
fn one_way_cut_leaves_reverse_direction_open() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        network.cut(A, B);
        a.write_all(b"a").await.expect("written");
        b.write_all(b"b").await.expect("written");
        assert_eq!(a.read_u8().await.expect("read"), b'b');
        assert!(within(10 * SECOND, b.read_u8()).await.is_none());
        network.heal(A, B);
        let healed = world.now();
        assert_eq!(b.read_u8().await.expect("read"), b'a');
        // The retransmission timeout has backed off.
        let late = world.now() - healed;
        assert!(late > SECOND && late < 10 * SECOND, "{late:?}");
    });
}

#[test]
fn partition_blocks_connection_close() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (a, mut b) = connected_pair(&network).await;
        network.partition(&[&[A], &[B]]);
        drop(a);
        let mut rest = Vec::new();
        assert!(within(60 * SECOND, b.read_to_end(&mut rest)).await.is_none());
        network.heal_partition(&[&[A], &[B]]);
        assert_eq!(b.read_to_end(&mut rest).await.expect("read"), 0);
    });
}

#[test]
fn cuts_nest() {
    run(1, |world| async move {
        let network = Network::new(&world);
        network.cut(A, B);
        network.partition(&[&[A], &[B]]);
        network.heal(A, B);
        assert!(network.is_cut(A, B) && network.is_cut(B, A));
        network.heal_all();
        assert!(!network.is_cut(A, B) && !network.is_cut(B, A));
    });
}

#[test]
fn connect_over_cut_link_hangs_until_healed() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let _listener = network.listen(B, 7101).expect("a free port");
        network.cut(B, A);
        let opening = connect(&network, A, "node-2:7101");
        assert!(within(10 * SECOND, opening).await.is_none());
        let opening = connect(&network, A, "node-2:7101");
        let healer = network.clone();
        let after = world.clone();
        world.spawn_on(Host::Outside, async move {
            after.sleep(2 * SECOND).await;
            healer.heal(B, A);
        });
        let start = world.now();
        assert!(opening.await.is_ok());
        assert!(world.now() - start >= 3 * SECOND);
    });
}

#[test]
fn crashed_host_refuses_connections_until_restarted() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let mut old = network.listen(B, 7101).expect("a free port");
        world.crash(B);
        let refused = connect(&network, A, "node-2:7101").await.err().map(|e| e.kind());
        assert_eq!(refused, Some(io::ErrorKind::ConnectionRefused));
        assert!(old.accept().await.is_err());
        let _new = network.listen(B, 7101).expect("the port is free after the crash");
        drop(old);
        assert!(connect(&network, A, "node-2:7101").await.is_ok());
    });
}

#[test]
fn crash_resets_reachable_peers() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, b) = connected_pair(&network).await;
        world.crash(B);
        let error = a.read_u8().await.expect_err("reset");
        assert_eq!(error.kind(), io::ErrorKind::ConnectionReset);
        assert!(a.write_all(b"x").await.is_err());
        drop(b);
    });
}

#[test]
fn middlebox_reset_breaks_both_ends() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        network.reset_connections(B, A);
        assert!(a.read_u8().await.is_err());
        assert!(b.write_all(b"x").await.is_err());
    });
}

#[test]
fn partitioned_peer_detects_crash_on_write_after_heal() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, _b) = connected_pair(&network).await;
        network.partition(&[&[A], &[B]]);
        world.crash(B);
        assert!(within(10 * SECOND, a.read_u8()).await.is_none());
        network.heal_all();
        assert!(within(10 * SECOND, a.read_u8()).await.is_none());
        a.write_all(b"x").await.expect("buffered");
        let error = a.read_u8().await.expect_err("reset");
        assert_eq!(error.kind(), io::ErrorKind::ConnectionReset);
    });
}

#[test]
fn full_window_blocks_writer() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        let bytes = vec![7; WINDOW_BYTES + 1];
        assert!(within(10 * SECOND, a.write_all(&bytes)).await.is_none());
        let mut seen = vec![0; WINDOW_BYTES];
        b.read_exact(&mut seen).await.expect("read");
        assert!(within(SECOND, a.write_all(b"more")).await.is_some());
    });
}

#[test]
fn writer_blocks_at_window_without_acknowledgements() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let (mut a, mut b) = connected_pair(&network).await;
        network.cut(B, A);
        a.write_all(&vec![7; WINDOW_BYTES]).await.expect("written");
        let mut seen = vec![0; WINDOW_BYTES];
        b.read_exact(&mut seen).await.expect("read");
        assert!(within(10 * SECOND, a.write_all(b"more")).await.is_none());
        network.heal(B, A);
        assert!(within(SECOND, a.write_all(b"more")).await.is_some());
    });
}

#[test]
fn paused_host_accepts_connections_up_to_backlog() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let mut listener = network.listen(B, 7101).expect("a free port");
        world.pause(B);
        let mut open = Vec::new();
        for _ in 0..BACKLOG {
            open.push(connect(&network, A, "node-2:7101").await.expect("connected"));
        }
        let more = connect(&network, A, "node-2:7101");
        assert!(within(10 * SECOND, more).await.is_none());
        world.resume(B);
        for _ in 0..BACKLOG {
            listener.accept().await.expect("accepted");
        }
        assert!(connect(&network, A, "node-2:7101").await.is_ok());
    });
}
