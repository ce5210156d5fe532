//! Connections from an SSH login to remote nodes. TLS authenticates the node, and the session
//! secret then authenticates the user.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::thread;
use std::time::Duration;

use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use proto::api::v1 as api;
use proto::api::v1::sign_in_client::SignInClient;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::ServerName;
use tokio::net::TcpStream;
use tokio::runtime::Builder;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::codegen::Service;
use tonic::codegen::http::Uri;

use super::Client;
use super::error::ClientError;
use super::identity::Identity;
use super::ssh_login::{BoxError, SshSession, THIS_MACHINE};

/// Timeout for the local node when ending a session.
const LOCAL_NODE_TIMEOUT: Duration = Duration::from_secs(1);
/// Timeout for ending an SSH session through remote nodes. Longer than the local timeout, because
/// the nodes tried include the local node and may include others at its site.
const REMOTE_NODES_TIMEOUT: Duration = Duration::from_secs(8);

impl SshSession {
    /// Ends the session through another known node if the local node does not respond.
    pub(crate) fn end_session_remotely(&self) {
        let identity = Identity::of_visit(self.clone());
        let others = identity.cached_nodes();
        if others.is_empty() {
            return;
        }
        let leave = async {
            let local_client =
                Client::only_at(&identity, &[THIS_MACHINE.to_owned()], LOCAL_NODE_TIMEOUT)?;
            let answer = local_client.ask(api::GetClusterRequest::default()).await;
            if let Err(ClientError::Unavailable { .. }) = answer {
                let sign_out = |channel| async {
                    SignInClient::new(channel).sign_out(api::SignOutRequest {}).await
                };
                Client::only_at(&identity, &others, REMOTE_NODES_TIMEOUT)?
                    .command(sign_out)
                    .await?;
            }
            Ok::<_, BoxError>(())
        };
        // Use a separate thread because the caller may be inside a runtime. On failure, the session
        // expires on its own.
        let left = || Builder::new_current_thread().enable_all().build()?.block_on(leave);
        thread::scope(|scope| drop(scope.spawn(left).join()));
    }
}

/// Opens connections for gRPC to one node.
#[derive(Clone)]
pub(crate) struct RemoteConnector {
    ssh_session: SshSession,
    /// The node's `host:port`.
    address: String,
    /// The TLS server name shared by all nodes of the cluster.
    name: ServerName<'static>,
    tls: TlsConnector,
}

impl RemoteConnector {
    pub(crate) fn new(
        ssh_session: &SshSession,
        address: &str,
        name: String,
    ) -> Result<Self, BoxError> {
        let mut roots = RootCertStore::empty();
        roots.add(ssh_session.authority.clone().into())?;
        let provider = super::tls::crypto_provider();
        let mut config = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])?
            .with_root_certificates(roots)
            .with_no_client_auth();
        config.alpn_protocols = vec![proto::VISIT_PROTOCOL.to_vec()];
        Ok(Self {
            ssh_session: ssh_session.clone(),
            address: address.to_owned(),
            name: name.try_into()?,
            tls: Arc::new(config).into(),
        })
    }
}

impl Service<Uri> for RemoteConnector {
    type Response = TokioIo<TlsStream<TcpStream>>;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<Self::Response, BoxError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let Self { ssh_session, address, name, tls } = self.clone();
        Box::pin(async move {
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            ssh_session.authenticate_connection(tls.connect(name, stream).await?).await
        })
    }
}
