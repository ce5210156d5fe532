//! Network byte streams. TLS, HTTP/2 and gRPC run on top, identically over TCP and simulated pipes.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::pin;
use std::time::Duration;

use futures::StreamExt;
use futures::future::{self, BoxFuture, Either};
use futures::stream::FuturesUnordered;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpSocket, TcpStream, lookup_host};

/// A raw, unauthenticated connection.
pub trait ByteStream: AsyncRead + AsyncWrite + Send + Unpin + 'static {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> ByteStream for T {}

pub type BoxByteStream = Box<dyn ByteStream>;

pub trait Connector: Send + Sync + 'static {
    /// Connects to a `host:port` address. The caller is responsible for the timeout.
    fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<BoxByteStream>>;
}

/// An incoming connection.
pub struct IncomingConnection {
    pub stream: BoxByteStream,
    /// The remote address, for logging.
    pub from: String,
}

pub trait Listener: Send + 'static {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<IncomingConnection>>;
}

/// Connects over TCP to whichever of a host's addresses responds first. See `happy_eyeballs`.
#[derive(Clone, Copy, Debug)]
pub struct TcpConnector;

impl Connector for TcpConnector {
    fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<BoxByteStream>> {
        let address = address.to_owned();
        Box::pin(async move {
            let addresses = lookup_host(&address).await?.collect();
            let stream = happy_eyeballs(addresses, TcpStream::connect).await?;
            stream.set_nodelay(true)?;
            Ok(Box::new(stream) as BoxByteStream)
        })
    }
}

/// Connects over TCP from a fixed source address, for multi-homed machines whose firewalls or
/// routes identify a node by that address.
#[derive(Clone, Copy, Debug)]
pub struct TcpConnectorFrom {
    pub source: IpAddr,
}

impl Connector for TcpConnectorFrom {
    fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<BoxByteStream>> {
        let (source, address) = (self.source, address.to_owned());
        Box::pin(async move {
            let addresses = lookup_host(&address).await?;
            let addresses: Vec<_> =
                addresses.filter(|to| to.is_ipv4() == source.is_ipv4()).collect();
            if addresses.is_empty() {
                let message = format!("{address} has no address in the same family as {source}");
                return Err(io::Error::new(io::ErrorKind::AddrNotAvailable, message));
            }
            let stream = happy_eyeballs(addresses, |to| connect_from(source, to)).await?;
            stream.set_nodelay(true)?;
            Ok(Box::new(stream) as BoxByteStream)
        })
    }
}

async fn connect_from(source: IpAddr, to: SocketAddr) -> io::Result<TcpStream> {
    let socket = if to.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    socket.bind(SocketAddr::new(source, 0)).map_err(|error| {
        io::Error::new(error.kind(), format!("failed to bind source address {source}: {error}"))
    })?;
    socket.connect(to).await
}

/// Delay between staggered connection attempts to a host's addresses (Happy Eyeballs, RFC 8305,
/// section 8).
const CONNECTION_ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Connects using Happy Eyeballs (RFC 8305, section 5): starts staggered attempts without
/// cancelling earlier ones, and returns the first to succeed. A firewall may silently drop IPv6
/// packets.
async fn happy_eyeballs<T, F>(
    addresses: Vec<SocketAddr>,
    connect: impl Fn(SocketAddr) -> F,
) -> io::Result<T>
where
    F: Future<Output = io::Result<T>>,
{
    let mut waiting = interleave_families(addresses).into_iter();
    let mut attempts = FuturesUnordered::new();
    let mut failed =
        io::Error::new(io::ErrorKind::AddrNotAvailable, "the host name resolves to no address");
    loop {
        attempts.extend(waiting.next().map(&connect));
        let is_last = waiting.len() == 0;
        let timeout = async {
            if is_last {
                return future::pending().await;
            }
            #[expect(clippy::disallowed_methods, reason = "real sockets run in real time")]
            tokio::time::sleep(CONNECTION_ATTEMPT_DELAY).await;
        };
        match future::select(attempts.next(), pin!(timeout)).await {
            Either::Left((Some(Ok(connected)), _)) => return Ok(connected),
            Either::Left((Some(Err(error)), _)) => failed = error,
            Either::Left((None, _)) => return Err(failed),
            Either::Right(((), _)) => {}
        }
    }
}

/// Interleaves IPv6 and IPv4, starting with the family of the first address (RFC 8305, section 4).
fn interleave_families(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let Some(first) = addresses.first().copied() else { return addresses };
    let (same, other): (Vec<_>, Vec<_>) =
        addresses.into_iter().partition(|address| address.is_ipv4() == first.is_ipv4());
    let (mut same, mut other) = (same.into_iter(), other.into_iter());
    let mut turns = Vec::new();
    loop {
        let before = turns.len();
        turns.extend(same.next());
        turns.extend(other.next());
        if turns.len() == before {
            return turns;
        }
    }
}

pub struct TcpAcceptor {
    listener: TcpListener,
}

impl TcpAcceptor {
    /// Listens on a `host:port` address.
    pub async fn bind(address: &str) -> io::Result<Self> {
        Ok(Self { listener: TcpListener::bind(address).await? })
    }

    /// Returns the local address, including the assigned port if port 0 was requested.
    pub fn address(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }
}

impl Listener for TcpAcceptor {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<IncomingConnection>> {
        Box::pin(async move {
            let (stream, from) = self.listener.accept().await?;
            stream.set_nodelay(true)?;
            Ok(IncomingConnection { stream: Box::new(stream), from: from.to_string() })
        })
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt::AsyncRuntime;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    #[test]
    fn address_families_are_interleaved() {
        let parse = |addresses: &[&str]| -> Vec<SocketAddr> {
            addresses.iter().map(|address| address.parse().unwrap()).collect()
        };
        let sorted = parse(&["[::1]:1", "[::2]:1", "[::3]:1", "127.0.0.1:1", "127.0.0.2:1"]);
        let turns = parse(&["[::1]:1", "127.0.0.1:1", "[::2]:1", "127.0.0.2:1", "[::3]:1"]);
        assert_eq!(interleave_families(sorted), turns);
    }

    #[cfg(target_os = "linux")] // Elsewhere a full queue refuses, and loopback has one address.
    #[tokio::test]
    async fn unresponsive_address_does_not_block_the_next() {
        let unresponsive = TcpSocket::new_v4().unwrap();
        unresponsive.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        let unresponsive = unresponsive.listen(0).unwrap();
        // This listener never accepts, so one connection fills its backlog.
        let _first = TcpStream::connect(unresponsive.local_addr().unwrap()).await.unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let answers = listener.local_addr().unwrap();

        let addresses = vec![unresponsive.local_addr().unwrap(), answers];
        let connected = happy_eyeballs(addresses, TcpStream::connect).await.unwrap();
        assert_eq!(connected.peer_addr().unwrap(), answers);
    }

    #[tokio::test(start_paused = true)]
    async fn next_address_is_tried_after_attempt_delay() {
        let addresses: Vec<SocketAddr> =
            vec!["[::1]:1".parse().unwrap(), "127.0.0.1:1".parse().unwrap()];
        let connect = |to: SocketAddr| async move {
            if to.is_ipv6() { future::pending().await } else { io::Result::Ok(to) }
        };
        let connected = happy_eyeballs(addresses.clone(), connect);
        let connected = TokioRuntime::timeout(2 * CONNECTION_ATTEMPT_DELAY, connected).await;
        assert_eq!(connected.expect("no timeout").unwrap(), addresses[1]);
    }

    #[tokio::test]
    async fn last_error_is_returned_when_all_addresses_fail() {
        let addresses = vec!["127.0.0.1:1".parse().unwrap(), "[::1]:2".parse().unwrap()];
        let refused =
            |to: SocketAddr| async move { Err::<(), _>(io::Error::other(to.to_string())) };
        let error = happy_eyeballs(addresses, refused).await.unwrap_err();
        assert_eq!(error.to_string(), "[::1]:2");
        let error = happy_eyeballs(Vec::new(), refused).await.unwrap_err();
        assert_eq!(error.to_string(), "the host name resolves to no address");
    }
}
