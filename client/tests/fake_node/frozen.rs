//! A fake node whose process can be frozen while its OS keeps accepting connections.
//!
//! Connections are in memory, so tests with simulated time never really wait.

use std::convert::Infallible;
use std::future::{Ready, ready};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::stream;
use hyper_util::rt::TokioIo;
use proto::api::v1::desktop_server::DesktopServer;
use proto::api::v1::ingress_server::IngressServer;
use tokio::io::{DuplexStream, copy_bidirectional, duplex};
use tokio::sync::{mpsc, watch};
use tonic::codegen::Service;
use tonic::codegen::http::Uri;
use tonic::transport::{Channel, Endpoint, Server};

use super::Shared;

/// The client's HTTP/2 keep-alive interval.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);
const BUFFER_BYTES: usize = 64 << 10;

/// A fake node that can be frozen. Clones share the same node.
#[derive(Clone)]
pub struct FreezingNode {
    shared: Shared,
    connections: mpsc::UnboundedSender<DuplexStream>,
    frozen: Arc<watch::Sender<bool>>,
}

impl FreezingNode {
    /// Starts a node with its log at `index`.
    pub fn start(index: u64) -> Self {
        let shared = Shared::new(index);
        let (connections, incoming) = mpsc::unbounded_channel();
        let incoming = stream::unfold(incoming, |mut incoming| async move {
            Some((Ok::<DuplexStream, Infallible>(incoming.recv().await?), incoming))
        });
        let server = Server::builder()
            .add_service(IngressServer::new(shared.clone()))
            .add_service(DesktopServer::new(shared.clone()))
            .serve_with_incoming(incoming);
        tokio::spawn(server);
        Self { shared, connections, frozen: Arc::new(watch::Sender::new(false)) }
    }

    /// Freezes or resumes the node's process.
    pub fn freeze(&self, frozen: bool) {
        self.frozen.send_replace(frozen);
    }

    pub fn channel(&self) -> Channel {
        Endpoint::from_static("http://node")
            .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .connect_with_connector_lazy(self.clone())
    }

    /// Returns the number of ingress commands received.
    pub fn command_count(&self) -> usize {
        self.shared.state().commands.len()
    }
}

impl Service<Uri> for FreezingNode {
    type Response = TokioIo<DuplexStream>;
    type Error = Infallible;
    type Future = Ready<Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let (client, system) = duplex(BUFFER_BYTES);
        let (process, node) = duplex(BUFFER_BYTES);
        self.connections.send(node).expect("the server is running");
        tokio::spawn(forward(system, process, self.frozen.subscribe()));
        ready(Ok(TokioIo::new(client)))
    }
}

/// Forwards bytes between a client and the node's process, except while the process is frozen.
async fn forward(
    mut client: DuplexStream,
    mut process: DuplexStream,
    mut frozen: watch::Receiver<bool>,
) {
    loop {
        tokio::select! {
            biased;
            stands = frozen.wait_for(|frozen| *frozen) => {
                if stands.is_err() {
                    return;
                }
            }
            _ = copy_bidirectional(&mut client, &mut process) => return,
        }
        if frozen.wait_for(|frozen| !*frozen).await.is_err() {
            return;
        }
    }
}
