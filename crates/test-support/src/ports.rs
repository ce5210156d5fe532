//! Port allocation for processes started by tests.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::Range;
use std::process;
use std::sync::atomic::{AtomicUsize, Ordering};

use socket2::{Domain, Socket, Type};

/// The ports allocated to tests, all below Linux's ephemeral range.
const PORTS: Range<u16> = 20_000..32_768;

/// Allocates a free port on `host` and returns the socket address.
///
/// The port is outside the ephemeral range, so no outgoing connection takes it while its server is
/// not running.
///
/// # Panics
///
/// Panics if all ports are taken.
pub fn address(host: Ipv4Addr) -> SocketAddr {
    /// Number of ports allocated so far in this process, which ensures that no two tests get the
    /// same port.
    static PORTS_ALLOCATED: AtomicUsize = AtomicUsize::new(0);

    let free = (0..PORTS.len()).find_map(|_| {
        // Concurrent test processes start at widely separated ports.
        let number = process::id() as usize * 101 + PORTS_ALLOCATED.fetch_add(1, Ordering::Relaxed);
        let port = PORTS.start + (number % PORTS.len()) as u16;
        let address = SocketAddr::from((host, port));
        probe_bind(address).is_ok().then_some(address)
    });
    free.expect("a free port")
}

/// Briefly binds a socket to `address` without listening. Fails if the address is in use.
fn probe_bind(address: SocketAddr) -> io::Result<()> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    socket.bind(&address.into())?;
    // A process forked concurrently by another thread holds a copy of the socket until it execs.
    // Linux allows listening alongside a non-listening socket if both set `SO_REUSEADDR`.
    socket.set_reuse_address(true)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn allocated_ports_are_distinct_and_free() {
        let host = Ipv4Addr::LOCALHOST;
        let first = address(host);
        let _taken = TcpListener::bind(first).expect("the port is free");
        let others = [address(host), address(host)];
        assert!(others[0] != others[1] && !others.contains(&first), "{first} {others:?}");
        assert!(others.iter().all(|other| PORTS.contains(&other.port())));
    }
}
