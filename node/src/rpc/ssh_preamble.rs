//! The line-based preamble that opens an SSH login's connection, over the local socket or over TLS
//! to another node.

use std::io;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tonic::{Code, Status};

use super::caller::{Caller, Gate};
use crate::environment::BoxByteStream;

/// Maximum length of a line in the SSH login preamble, in bytes: enough for a key and a few words.
const LINE_BYTES_MAX: usize = 4_096;

/// Reads exactly one line without reading ahead, since another protocol may follow.
pub(crate) async fn read_line(stream: &mut BoxByteStream) -> io::Result<String> {
    let mut line = Vec::new();
    loop {
        match stream.read_u8().await? {
            b'\n' => break,
            _ if line.len() == LINE_BYTES_MAX => {
                return Err(io::Error::new(io::ErrorKind::InvalidData, "line too long"));
            }
            byte => line.push(byte),
        }
    }
    String::from_utf8(line).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Responds to the `session SECRET` line of an SSH login preamble with the result of looking up the
/// session. On failure, closes the connection and returns `None`.
pub(crate) async fn respond_to_session<T>(
    stream: &mut BoxByteStream,
    lookup: Result<T, Status>,
) -> io::Result<Option<T>> {
    let answer = match &lookup {
        Ok(_) => "ok\n".to_owned(),
        Err(why) if why.code() == Code::Unauthenticated => format!("over {}\n", why.message()),
        Err(why) => format!("refused {}\n", why.message()),
    };
    stream.write_all(answer.as_bytes()).await?;
    match lookup {
        Ok(lookup) => stream.flush().await.map(|()| Some(lookup)),
        Err(_) => stream.shutdown().await.map(|()| None),
    }
}

/// Authenticates a user who logged in over SSH on another machine. Returns `None` after sending a
/// rejection if there is no such session.
pub(super) async fn authenticate_ssh_login(
    stream: &mut BoxByteStream,
    gate: &dyn Gate,
) -> io::Result<Option<Caller>> {
    let line = read_line(stream).await?;
    let secret = line.strip_prefix("session ").unwrap_or_default();
    respond_to_session(stream, gate.resolve_ssh_login(secret).await).await
}
