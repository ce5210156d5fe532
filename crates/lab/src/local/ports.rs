//! Loopback port allocation for child processes.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::Range;

use tokio::net::TcpSocket;

/// The range from which nodes' ports are picked, below Linux's ephemeral range.
const PORTS: Range<u16> = 20_000..32_768;
const PORTS_TRIED_MAX: usize = 32;

/// Tries random ports until `bind` succeeds.
pub(crate) fn bind_any<T>(bind: impl Fn(u16) -> io::Result<T>) -> io::Result<T> {
    let mut tried = (0..PORTS_TRIED_MAX).map(|_| bind(rand::random_range(PORTS)));
    tried.find(Result::is_ok).unwrap_or_else(|| bind(0))
}

/// A port reserved for one process until dropped, even while that process is down.
pub(crate) struct Port {
    pub address: SocketAddr,
    _held: Option<TcpSocket>,
}

impl Port {
    pub(crate) fn reserve() -> io::Result<Self> {
        let socket = bind_any(|port| {
            let socket = TcpSocket::new_v4()?;
            socket.bind((Ipv4Addr::LOCALHOST, port).into())?;
            Ok(socket)
        })?;
        let address = socket.local_addr()?;
        // On Linux, a server can listen alongside this non-listening socket if both set
        // `SO_REUSEADDR`, as servers do. Other systems do not allow this, so there the port is
        // released immediately.
        socket.set_reuseaddr(true)?;
        Ok(Self { address, _held: cfg!(target_os = "linux").then_some(socket) })
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn port_stays_reserved_while_process_is_down() {
        let port = Port::reserve().expect("a free port");
        for _ in 0..2 {
            let other = TcpSocket::new_v4().expect("a socket");
            assert_eq!(other.bind(port.address).is_err(), cfg!(target_os = "linux"));
            drop(other);
            drop(TcpListener::bind(port.address).expect("the port is available to the binary"));
        }
    }
}
