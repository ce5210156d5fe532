//! Tunnels a node's connections to the OpenID provider. Nodes usually have no outbound access, so
//! the gateway opens the connections and relays the bytes. They are TLS, so it can neither read nor
//! modify them.

use std::sync::LazyLock;
use std::time::Duration;

use client::Client;
use futures::stream;
use hyper::body::Bytes;
use proto::api::v1::WithProviderRequest;
use proto::api::v1::sign_in_client::SignInClient;
use proto::api::v1::with_provider_request::{Connected, Message as Wanted};
use proto::api::v1::with_provider_response::{Connect, Message as Said};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tonic::Status;
use tonic::transport::Channel;
use upstream::outbound::{ByteStream, OutboundClient, PostError};

use super::calls::should_fail_over;

/// Timeout for a node's first message on a tunnel to the OpenID provider.
const NODE_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout for connecting to the OpenID provider.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
/// The timeout for one node's entire exchange with the OpenID provider, which the gateway tunnels.
/// The node's own timeout is slightly shorter.
const CALL_TIMEOUT: Duration = Duration::from_secs(16);
/// Maximum number of chunks from the OpenID provider that are buffered for the node.
const CHUNKS_MAX: usize = 8;
const CHUNK_BYTES_MAX: usize = 16 << 10;

/// The next input to the relay between a node and the OpenID provider.
enum RelayInput {
    Node(Option<Box<Said>>),
    /// The number of bytes read from the provider; 0 if its connection has closed.
    Provider(usize),
}

/// Has a cluster node send `request` to the OpenID provider, with the gateway tunnelling the
/// connection. Tries each node in turn. Failover stops once a node has contacted the provider,
/// since authorisation codes and refresh tokens are often single-use.
pub(super) async fn relay_via_nodes(client: &Client, request: &Wanted) -> Result<Said, Status> {
    let mut last = Status::unavailable("no node is reachable");
    for (address, channel) in client.nodes_to_ask() {
        let mut has_asked = false;
        let call = relay(channel.clone(), request.clone(), &mut has_asked);
        let status = match timeout(CALL_TIMEOUT, call).await {
            Ok(Ok(message)) => return Ok(message),
            Ok(Err(status)) => status,
            Err(_) => Status::deadline_exceeded("the request timed out"),
        };
        if has_asked || !should_fail_over(status.code()) {
            return Err(status);
        }
        tracing::debug!(address, %status, "node did not process the OpenID request");
        last = status;
    }
    Err(last)
}

/// Sends an OpenID request to one cluster node and returns the node's result. Meanwhile, the
/// gateway tunnels the node's connection to the OpenID provider. Sets `has_contacted_provider` as
/// soon as the node requests that connection.
async fn relay(
    channel: Channel,
    request: Wanted,
    has_contacted_provider: &mut bool,
) -> Result<Said, Status> {
    let (sender, said) = mpsc::channel(CHUNKS_MAX);
    send_to_node(&sender, request).await;
    let said = stream::unfold(said, |mut said| async move { Some((said.recv().await?, said)) });
    let mut client = SignInClient::new(channel);
    let started = timeout(NODE_TIMEOUT, async {
        let mut inbound = client.with_provider(said).await?.into_inner();
        let first = inbound.message().await?;
        Ok::<_, Status>((first, inbound))
    });
    let started =
        started.await.unwrap_or_else(|_| Err(Status::unavailable("timed out opening the tunnel")));
    let (first, mut inbound) = started?;
    let mut next = RelayInput::Node(first.and_then(|first| first.message).map(Box::new));
    let mut provider: Option<Box<dyn ByteStream>> = None;
    let mut part = vec![0; CHUNK_BYTES_MAX];
    loop {
        match next {
            RelayInput::Node(Some(said)) => match *said {
                Said::Connect(Connect { host, port }) => {
                    *has_contacted_provider = true;
                    provider = match connect(&host, port).await {
                        Ok(stream) => {
                            send_to_node(&sender, Wanted::Connected(Connected {})).await;
                            Some(stream)
                        }
                        Err(error) => {
                            tracing::warn!(%host, port, %error, "failed to connect to the OpenID provider");
                            send_to_node(&sender, Wanted::Closed(error.to_string())).await;
                            None
                        }
                    };
                }
                Said::Data(data) => {
                    if let Some(stream) = &mut provider {
                        // The next read detects a broken connection.
                        let _ = stream.write_all(&data).await;
                        let _ = stream.flush().await;
                    }
                }
                last => return Ok(last),
            },
            RelayInput::Node(None) => return Err(Status::internal("the node sent no response")),
            RelayInput::Provider(0) => {
                provider = None;
                send_to_node(&sender, Wanted::Closed(String::new())).await;
            }
            RelayInput::Provider(read) => {
                send_to_node(&sender, Wanted::Data(Bytes::copy_from_slice(&part[..read]))).await;
            }
        }
        let message = match &mut provider {
            None => inbound.message().await,
            Some(stream) => tokio::select! {
                message = inbound.message() => message,
                read = stream.read(&mut part) => {
                    next = RelayInput::Provider(read.unwrap_or(0));
                    continue;
                }
            },
        };
        next = RelayInput::Node(message?.and_then(|message| message.message).map(Box::new));
    }
}

async fn send_to_node(node: &mpsc::Sender<WithProviderRequest>, message: Wanted) {
    // A node that has stopped reading already has its result.
    let _ = node.send(WithProviderRequest { message: Some(message) }).await;
}

async fn connect(host: &str, port: u32) -> Result<Box<dyn ByteStream>, PostError> {
    static OUTBOUND: LazyLock<OutboundClient> = LazyLock::new(OutboundClient::for_provider);
    let port = u16::try_from(port).map_err(|_| PostError::InvalidUrl)?;
    let opened = timeout(CONNECT_TIMEOUT, OUTBOUND.open_relay(host, port)).await;
    opened.unwrap_or(Err(PostError::TimedOut))
}
