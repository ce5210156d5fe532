//! The implementation of [`crate::ssh_login`].

use std::future::Future;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixStream as BlockingStream;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;

use acd::ids::PrincipalId;
use data_encoding::BASE64;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::UnixStream;
use tonic::codegen::Service;
use tonic::codegen::http::Uri;

/// The pseudo-endpoint of the node at which the user logged in.
#[doc(alias = "LOCAL_ENDPOINT")]
pub const THIS_MACHINE: &str = "this machine";
/// Timeout for the local node's response during an SSH login. Long enough for the node to check
/// with a quorum that the key is still valid.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum length in bytes of the reply to a `session` line.
const RESPONSE_BYTES_MAX: usize = 1_024;

pub(super) type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The node reported that the session has ended: it expired, its key was removed, or the only node
/// that knew it restarted.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct SessionEnded(String);

/// The session of a user who logged in over SSH. `Debug` redacts the secret.
#[derive(Clone)]
pub struct SshSession {
    socket: PathBuf,
    secret: String,
    /// The user who logged in.
    pub principal: PrincipalId,
    /// The cluster id, as 32 hex digits.
    pub cluster: String,
    /// The CA certificate, in DER form.
    pub authority: Vec<u8>,
    /// A connection held open so that the node ends the session when this process exits for any
    /// reason.
    held_connection: Option<Arc<BlockingStream>>,
    /// Nodes discovered from the cluster. Shared by all identities of the session, which has no
    /// cache file.
    pub(crate) cached_nodes: Arc<Mutex<Vec<String>>>,
}

impl std::fmt::Debug for SshSession {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Visit").field("principal", &self.principal).finish_non_exhaustive()
    }
}

/// Sends one line to the node and returns the reply with the connection, or an error message.
fn send_line(socket: &Path, line: &str) -> Result<(String, BlockingStream), String> {
    let exchange = || {
        let mut stream = BlockingStream::connect(socket)?;
        stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
        stream.write_all(format!("{line}\n").as_bytes())?;
        let (mut answer, mut reader) = (String::new(), BufReader::new(stream));
        reader.read_line(&mut answer)?;
        Ok::<_, io::Error>((answer, reader.into_inner()))
    };
    let (answer, stream) = exchange().map_err(|error| {
        format!("cannot connect to the local node at {}: {error}", socket.display())
    })?;
    match answer.trim_end_matches('\n').split_once(' ') {
        Some(("refused", why)) => Err(why.to_owned()),
        Some((_, rest)) => Ok((rest.to_owned(), stream)),
        None => Err("the local node closed the connection".to_owned()),
    }
}

/// Requests a ticket for the owner of an SSH key, on behalf of `sshd`. `uid` is the account used to
/// log in.
///
/// # Errors
///
/// Returns the reason why no ticket was issued.
pub fn ticket_for_key(socket: &Path, uid: u32, key: &str) -> Result<String, String> {
    send_line(socket, &format!("key {uid} {key}")).map(|(ticket, _)| ticket)
}

/// Lets `key` pass `sshd` for two minutes, without any access to the cluster, so that a machine's
/// set-up can be tested. Returns the node's principal and cluster id, separated by a space.
///
/// # Errors
///
/// Returns the reason why the node did not accept the key.
pub fn allow_test_key(socket: &Path, key: &str) -> Result<String, String> {
    send_line(socket, &format!("test {key}")).map(|(node, _)| node)
}

/// Requests a login ticket for the principal `name` in an OpenSSH certificate that expires at
/// `valid_until`, in seconds since the Unix epoch.
///
/// # Errors
///
/// Returns the reason why no ticket was issued.
pub fn ticket_for_name(
    socket: &Path,
    uid: u32,
    name: &str,
    valid_until: u64,
) -> Result<String, String> {
    send_line(socket, &format!("name {uid} {name} {valid_until}")).map(|(ticket, _)| ticket)
}

/// Requests a login ticket for the principal `name` in an OpenSSH certificate with the given
/// validity period. A certificate issued before a principal of that name was removed is rejected.
///
/// # Errors
///
/// Returns the reason why no ticket was issued.
pub fn ticket_for_certificate(
    socket: &Path,
    uid: u32,
    name: &str,
    valid_from: u64,
    valid_until: u64,
) -> Result<String, String> {
    let exchange = send_line(socket, &format!("name {uid} {name} {valid_until} {valid_from}"));
    // A node of the previous release does not accept the last argument.
    exchange.map(|(ticket, _)| ticket).or_else(|_| ticket_for_name(socket, uid, name, valid_until))
}

impl SshSession {
    /// Opens a session with a login ticket.
    ///
    /// After its first use, a ticket is bound to `connection`, a single word that identifies the
    /// SSH connection. `origin` gives the login method and source address for the audit log.
    ///
    /// # Errors
    ///
    /// Returns the reason for the rejection.
    pub fn begin(
        socket: &Path,
        ticket: &str,
        connection: &str,
        origin: &str,
    ) -> Result<Self, String> {
        let (answer, held) = send_line(socket, &format!("enter {ticket} {connection} {origin}"))?;
        let bad = || "the local node sent an unrecognised response".to_owned();
        let [secret, principal, cluster, ca] = answer.split(' ').collect::<Vec<_>>()[..] else {
            return Err(bad());
        };
        Ok(Self {
            socket: socket.to_owned(),
            secret: secret.to_owned(),
            principal: PrincipalId::new(principal).map_err(|_| bad())?,
            cluster: cluster.to_owned(),
            authority: BASE64.decode(ca.as_bytes()).map_err(|_| bad())?,
            held_connection: Some(Arc::new(held)),
            cached_nodes: Arc::default(),
        })
    }

    /// Ends the session. Blocks briefly if the local node is unresponsive. A session that cannot be
    /// ended expires on its own.
    #[doc(alias = "close")]
    pub fn leave(&self) {
        self.end_session_remotely();
        // The node ends the session when the held connection closes, which is about to happen. A
        // second sign-out would be rejected and audited. If the node has restarted, the connection
        // is already closed.
        let is_held = self.held_connection.as_ref().is_some_and(|held| {
            let read = held.set_nonblocking(true).and_then(|()| (&mut &**held).read(&mut [0]));
            read.is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
        });
        if is_held {
            return;
        }
        let left = BlockingStream::connect(&self.socket)
            .and_then(|mut stream| stream.write_all(format!("leave {}\n", self.secret).as_bytes()));
        // The node may be down.
        drop(left);
    }

    /// Authenticates a new connection with the session secret.
    pub(super) async fn authenticate_connection<S>(
        &self,
        mut stream: S,
    ) -> Result<TokioIo<S>, BoxError>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        stream.write_all(format!("session {}\n", self.secret).as_bytes()).await?;
        stream.flush().await?;
        // Read byte by byte so as not to consume the gRPC data that follows the line.
        let mut answer = Vec::new();
        while answer.len() < RESPONSE_BYTES_MAX {
            match stream.read_u8().await? {
                b'\n' => break,
                byte => answer.push(byte),
            }
        }
        let answer = String::from_utf8_lossy(&answer);
        match answer.split_once(' ') {
            None if answer == "ok" => Ok(TokioIo::new(stream)),
            Some(("over", why)) => Err(SessionEnded(why.to_owned()).into()),
            Some((_, why)) => Err(why.into()),
            None => Err("the local node closed the connection".into()),
        }
    }
}

/// Opens connections for gRPC.
impl Service<Uri> for SshSession {
    type Response = TokioIo<UnixStream>;
    type Error = BoxError;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, BoxError>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let ssh_session = self.clone();
        Box::pin(async move {
            ssh_session
                .authenticate_connection(UnixStream::connect(&ssh_session.socket).await?)
                .await
        })
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1::GetClusterRequest;
    use tokio::net::UnixListener;

    use super::*;
    use crate::connection::error::ClientError;
    use crate::connection::identity::Identity;
    use crate::connection::{Client, reads};

    #[tokio::test]
    async fn ended_session_fails_immediately_without_retry() {
        let dir = tempfile::tempdir().expect("a folder");
        let socket = dir.path().join("ssh");
        let node = UnixListener::bind(&socket).expect("a socket");
        tokio::spawn(async move {
            let (mut stream, _) = node.accept().await.expect("a client");
            let mut line = Vec::new();
            while line.last() != Some(&b'\n') {
                line.push(stream.read_u8().await.expect("a line"));
            }
            assert_eq!(line, b"session qs_secret\n");
            stream.write_all(b"over this session has ended\n").await.expect("the peer is reading");
        });
        let ssh_session = SshSession {
            socket,
            secret: "qs_secret".to_owned(),
            principal: PrincipalId::new("olena").expect("a name"),
            cluster: String::new(),
            authority: Vec::new(),
            held_connection: None,
            cached_nodes: Arc::default(),
        };
        // Callers pass endpoints that apply only to other identities.
        let named = ["127.0.0.1:9".to_owned()];
        let client = Client::new(&Identity::of_visit(ssh_session), &named, Duration::from_secs(60));
        let request =
            |channel| async move { reads(channel).get_cluster(GetClusterRequest::default()).await };
        let error =
            client.expect("a client").read(request).await.expect_err("the session has ended");
        assert!(matches!(error, ClientError::KeyNotGood { .. }), "{error:?}");
        assert_eq!(error.to_string(), "this session has ended");
    }
}
