//! Request-response exchanges over UDP, TCP and TLS. Callers apply the timeout.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::ProbeError;
use super::stun::{HEADER_BYTES, StunMessage};
use crate::ice::{IceUrl, Transport};
use crate::sip::DATAGRAM_BYTES_MAX;

const RETRANSMIT_INTERVAL: Duration = Duration::from_millis(500);

pub(super) async fn connect_udp(server: SocketAddr) -> io::Result<UdpSocket> {
    let any: IpAddr =
        if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(server).await?;
    Ok(socket)
}

/// Retransmits `request` until `parse` accepts a response.
pub(super) async fn exchange_udp<T>(
    socket: &UdpSocket,
    request: &[u8],
    parse: impl Fn(&[u8]) -> Option<T>,
) -> io::Result<T> {
    let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
    loop {
        socket.send(request).await?;
        while let Ok(length) = timeout(RETRANSMIT_INTERVAL, socket.recv(&mut buffer)).await {
            if let Some(response) = parse(&buffer[..length?]) {
                return Ok(response);
            }
        }
    }
}

pub(super) enum StunConnection {
    Udp(UdpSocket),
    Tcp(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

impl StunConnection {
    pub async fn open(url: &IceUrl, roots: RootCertStore) -> io::Result<Self> {
        let server = (url.host.as_str(), url.port);
        match url.transport {
            Transport::Udp => {
                let address = lookup_host(server).await?.min_by_key(SocketAddr::is_ipv6);
                connect_udp(address.ok_or(io::ErrorKind::NotFound)?).await.map(Self::Udp)
            }
            Transport::Tcp => TcpStream::connect(server).await.map(Self::Tcp),
            Transport::Tls => {
                #[expect(
                    deprecated,
                    reason = "ring lacks post-quantum key exchange; see deny.toml"
                )]
                let provider = Arc::new(rustls::crypto::ring::default_provider());
                let config = ClientConfig::builder_with_provider(provider)
                    .with_safe_default_protocol_versions()
                    .map_err(io::Error::other)?
                    .with_root_certificates(roots)
                    .with_no_client_auth();
                let name = ServerName::try_from(url.host.clone()).map_err(io::Error::other)?;
                let stream = TcpStream::connect(server).await?;
                let stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await?;
                Ok(Self::Tls(Box::new(stream)))
            }
        }
    }

    pub async fn exchange(&mut self, request: StunMessage) -> Result<StunMessage, ProbeError> {
        match self {
            Self::Udp(socket) => {
                let parse = |bytes: &[u8]| request.match_response(bytes);
                Ok(exchange_udp(socket, request.bytes(), parse).await?)
            }
            Self::Tcp(stream) => exchange_on_stream(stream, &request).await,
            Self::Tls(stream) => exchange_on_stream(stream, &request).await,
        }
    }
}

async fn exchange_on_stream(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    request: &StunMessage,
) -> Result<StunMessage, ProbeError> {
    stream.write_all(request.bytes()).await?;
    stream.flush().await?;
    let mut bytes = vec![0; HEADER_BYTES];
    stream.read_exact(&mut bytes).await?;
    request.match_response(&bytes).ok_or(ProbeError::Unexpected)?;
    bytes.resize(HEADER_BYTES + usize::from(u16::from_be_bytes([bytes[2], bytes[3]])), 0);
    stream.read_exact(&mut bytes[HEADER_BYTES..]).await?;
    request.match_response(&bytes).ok_or(ProbeError::Unexpected)
}
