//! A connection to the OpenID provider, tunnelled through a gateway's gRPC call.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures::{Stream, StreamExt};
use proto::api::v1::with_provider_request::Message as Heard;
use proto::api::v1::with_provider_response::{Connect, Message as Said};
use proto::api::v1::{WithProviderRequest, WithProviderResponse};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::mpsc::UnboundedSender;
use tonic::Status;

/// Sends response messages to the gateway that tunnels the connection to the OpenID provider.
pub(super) type GatewaySender = UnboundedSender<Result<WithProviderResponse, Status>>;

/// A tunnel to the OpenID provider through a gateway, carrying one connection at a time. `S` is the
/// stream of messages from the gateway.
pub(super) struct Tunnel<S> {
    incoming: S,
    sender: GatewaySender,
    /// Bytes received but not yet read.
    buffered: Bytes,
    /// Whether the current connection has reached EOF.
    is_eof: bool,
    /// Whether the gateway has ended the gRPC call that carries the tunnel.
    is_call_ended: bool,
}

impl<S> Tunnel<S>
where
    S: Stream<Item = Result<WithProviderRequest, Status>> + Unpin,
{
    pub fn new(incoming: S, sender: GatewaySender) -> Self {
        Self { incoming, sender, buffered: Bytes::new(), is_eof: true, is_call_ended: false }
    }

    /// Opens a new connection, discarding any remaining data of the previous one.
    pub async fn connect(&mut self, host: &str, port: u16) -> io::Result<()> {
        self.say(Said::Connect(Connect { host: host.to_owned(), port: u32::from(port) }))?;
        loop {
            let incoming = self.incoming.next().await;
            self.is_call_ended = !matches!(incoming, Some(Ok(_)));
            match incoming {
                Some(Ok(WithProviderRequest { message: Some(Heard::Connected(_)) })) => break,
                Some(Ok(WithProviderRequest { message: Some(Heard::Closed(why)) }))
                    if !why.is_empty() =>
                {
                    return Err(io::Error::other(why));
                }
                Some(Ok(_)) => {}
                Some(Err(status)) => return Err(io::Error::other(status.message().to_owned())),
                None => return Err(io::ErrorKind::ConnectionAborted.into()),
            }
        }
        (self.buffered, self.is_eof) = (Bytes::new(), false);
        Ok(())
    }

    /// Returns whether the gateway has ended the gRPC call that carries the tunnel.
    pub fn is_call_ended(&self) -> bool {
        self.is_call_ended || self.sender.is_closed()
    }

    fn say(&self, message: Said) -> io::Result<()> {
        let message = WithProviderResponse { message: Some(message) };
        self.sender.send(Ok(message)).map_err(|_| io::ErrorKind::BrokenPipe.into())
    }
}

impl<S> AsyncRead for Tunnel<S>
where
    S: Stream<Item = Result<WithProviderRequest, Status>> + Unpin,
{
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let tunnel = &mut *self;
        while tunnel.buffered.is_empty() && !tunnel.is_eof {
            let incoming = ready!(tunnel.incoming.poll_next_unpin(cx));
            tunnel.is_call_ended = !matches!(incoming, Some(Ok(_)));
            match incoming {
                Some(Ok(WithProviderRequest { message: Some(Heard::Data(data)) })) => {
                    tunnel.buffered = data;
                }
                // Report EOF; TLS detects truncation.
                Some(Ok(_)) | None => tunnel.is_eof = true,
                Some(Err(status)) => {
                    let why = status.message().to_owned();
                    return Poll::Ready(Err(io::Error::other(why)));
                }
            }
        }
        let part = tunnel.buffered.split_to(tunnel.buffered.len().min(buf.remaining()));
        buf.put_slice(&part);
        Poll::Ready(Ok(()))
    }
}

/// Sends data through the gateway without backpressure, since requests to the provider are short.
impl<S> AsyncWrite for Tunnel<S>
where
    S: Stream<Item = Result<WithProviderRequest, Status>> + Unpin,
{
    fn poll_write(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let sent = self.say(Said::Data(Bytes::copy_from_slice(bytes)));
        Poll::Ready(sent.map(|()| bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
