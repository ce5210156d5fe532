//! The SSH log-in of the node on this machine, for people who come in by SSH: it knows them, so they need
//! no certificate. Its session is good at the [other nodes](elsewhere), too.

pub(super) mod elsewhere;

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

/// The endpoint of the node at which somebody has logged in.
pub const THIS_MACHINE: &str = "this machine";
/// Time limit for an answer: the node asks a majority whether a key is still valid.
const ANSWER_WITHIN: Duration = Duration::from_secs(10);
/// The longest answer to a session, in bytes.
const ANSWER_BYTES_MAX: usize = 1_024;

type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The node's word that a session is over: with its time, its key, or because the node restarted while
/// it alone knew it.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct SessionOver(String);

/// The session of a person who came in by SSH. The secret is never printed.
#[derive(Clone)]
pub struct Visit {
    socket: PathBuf,
    secret: String,
    /// The person.
    pub principal: PrincipalId,
    /// The cluster's number: 32 hex digits.
    pub cluster: String,
    /// The authority's certificate, DER.
    pub authority: Vec<u8>,
    /// Held open: when it closes, however this program ends, the node ends the session.
    held: Option<Arc<BlockingStream>>,
    /// The nodes that the cluster has named. All identities of the visit share them, as it has no file for them.
    pub(super) known: Arc<Mutex<Vec<String>>>,
}

impl std::fmt::Debug for Visit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Visit").field("principal", &self.principal).finish_non_exhaustive()
    }
}

/// Sends one line to the node. Returns the answer with its connection, or the reason why there is none.
fn ask(socket: &Path, line: &str) -> Result<(String, BlockingStream), String> {
    let asked = || {
        let mut stream = BlockingStream::connect(socket)?;
        stream.set_read_timeout(Some(ANSWER_WITHIN))?;
        stream.write_all(format!("{line}\n").as_bytes())?;
        let (mut answer, mut reader) = (String::new(), BufReader::new(stream));
        reader.read_line(&mut answer)?;
        Ok::<_, io::Error>((answer, reader.into_inner()))
    };
    let (answer, stream) = asked().map_err(|error| {
        format!("the node on this machine does not answer at {}: {error}", socket.display())
    })?;
    match answer.trim_end_matches('\n').split_once(' ') {
        Some(("refused", why)) => Err(why.to_owned()),
        Some((_, rest)) => Ok((rest.to_owned(), stream)),
        None => Err("the node on this machine ended the conversation".to_owned()),
    }
}

/// The ticket for the holder of an SSH key; `sshd` asks for it. `uid` is the account used to log
/// in.
///
/// # Errors
///
/// The reason why there is no ticket.
pub fn ticket_for_key(socket: &Path, uid: u32, key: &str) -> Result<String, String> {
    ask(socket, &format!("key {uid} {key}")).map(|(ticket, _)| ticket)
}

/// The ticket for the name in a certificate of OpenSSH, which is valid until this time, in seconds since
/// 1970.
///
/// # Errors
///
/// The reason why there is no ticket.
pub fn ticket_for_name(socket: &Path, uid: u32, name: &str, until: u64) -> Result<String, String> {
    ask(socket, &format!("name {uid} {name} {until}")).map(|(ticket, _)| ticket)
}

/// The same, also with the time from which it is valid: one from before somebody of this name was removed is no good.
///
/// # Errors
///
/// The reason why there is no ticket.
pub fn ticket_for_certificate(
    socket: &Path,
    uid: u32,
    name: &str,
    from: u64,
    until: u64,
) -> Result<String, String> {
    let asked = ask(socket, &format!("name {uid} {name} {until} {from}"));
    // A node that still runs the release before does not know the last word.
    asked.map(|(ticket, _)| ticket).or_else(|_| ticket_for_name(socket, uid, name, until))
}

impl Visit {
    /// Opens a session with a ticket. After its first use, a ticket works only for the same SSH
    /// connection: one word that tells connections apart. `from`: how and from where, for the audit
    /// trail.
    ///
    /// # Errors
    ///
    /// The reason for the refusal.
    pub fn begin(
        socket: &Path,
        ticket: &str,
        connection: &str,
        from: &str,
    ) -> Result<Self, String> {
        let (answer, held) = ask(socket, &format!("enter {ticket} {connection} {from}"))?;
        let bad =
            || "the node on this machine gave an answer that this program does not know".to_owned();
        let [secret, principal, cluster, authority] = answer.split(' ').collect::<Vec<_>>()[..]
        else {
            return Err(bad());
        };
        Ok(Self {
            socket: socket.to_owned(),
            secret: secret.to_owned(),
            principal: PrincipalId::new(principal).map_err(|_| bad())?,
            cluster: cluster.to_owned(),
            authority: BASE64.decode(authority.as_bytes()).map_err(|_| bad())?,
            held: Some(Arc::new(held)),
            known: Arc::default(),
        })
    }

    /// Ends the session. That takes a moment if the node of this machine is silent. One that is not ended ends by its time.
    pub fn leave(&self) {
        self.leave_elsewhere();
        // The node ends it when this connection closes, as it does now. A second sign-out would be refused, and stand in the
        // audit trail. A node that was restarted has closed the connection.
        let is_held = self.held.as_ref().is_some_and(|held| {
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

    /// Tells a node whose connection this is.
    async fn greet<S>(&self, mut stream: S) -> Result<TokioIo<S>, BoxError>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        stream.write_all(format!("session {}\n", self.secret).as_bytes()).await?;
        stream.flush().await?;
        // Nothing after the line is read, as gRPC follows it.
        let mut answer = Vec::new();
        while answer.len() < ANSWER_BYTES_MAX {
            match stream.read_u8().await? {
                b'\n' => break,
                byte => answer.push(byte),
            }
        }
        let answer = String::from_utf8_lossy(&answer);
        match answer.split_once(' ') {
            None if answer == "ok" => Ok(TokioIo::new(stream)),
            Some(("over", why)) => Err(SessionOver(why.to_owned()).into()),
            Some((_, why)) => Err(why.into()),
            None => Err("the node on this machine ended the conversation".into()),
        }
    }
}

/// Opens connections for gRPC.
impl Service<Uri> for Visit {
    type Response = TokioIo<UnixStream>;
    type Error = BoxError;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, BoxError>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let visit = self.clone();
        Box::pin(async move { visit.greet(UnixStream::connect(&visit.socket).await?).await })
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1::GetClusterRequest;
    use tokio::net::UnixListener;

    use super::*;
    use crate::{Client, ClientError, Identity, reads};

    #[tokio::test]
    async fn a_session_that_is_over_is_told_at_once_and_not_asked_for_again() {
        let folder = tempfile::tempdir().expect("a folder");
        let socket = folder.path().join("ssh");
        let node = UnixListener::bind(&socket).expect("a socket");
        tokio::spawn(async move {
            let (mut stream, _) = node.accept().await.expect("a client");
            let mut line = Vec::new();
            while line.last() != Some(&b'\n') {
                line.push(stream.read_u8().await.expect("a line"));
            }
            assert_eq!(line, b"session qs_secret\n");
            stream.write_all(b"over this session is over\n").await.expect("it reads");
        });
        let visit = Visit {
            socket,
            secret: "qs_secret".to_owned(),
            principal: PrincipalId::new("olena").expect("a name"),
            cluster: String::new(),
            authority: Vec::new(),
            held: None,
            known: Arc::default(),
        };
        // Programs name endpoints that count for other identities only.
        let named = ["127.0.0.1:9".to_owned()];
        let client = Client::new(&Identity::of_visit(visit), &named, Duration::from_secs(60));
        let ask =
            |channel| async move { reads(channel).get_cluster(GetClusterRequest::default()).await };
        let error = client.expect("a way").read(ask).await.expect_err("it is over");
        assert!(matches!(error, ClientError::KeyNotGood { .. }), "{error:?}");
        assert_eq!(error.to_string(), "this session is over");
    }
}
