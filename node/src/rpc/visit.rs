//! The lines with which a log-in by SSH begins a connection, at the socket of its own machine or by TLS at another node.

use std::io;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tonic::{Code, Status};

use super::caller::{Caller, Gate};
use crate::seams::BoxByteStream;

/// The longest line in bytes: a key and some words.
const LINE_BYTES_MAX: usize = 4_096;

/// Reads one line and nothing after it, as another protocol may follow.
pub(crate) async fn read_line(stream: &mut BoxByteStream) -> io::Result<String> {
    let mut line = Vec::new();
    loop {
        match stream.read_u8().await? {
            b'\n' => break,
            _ if line.len() == LINE_BYTES_MAX => {
                return Err(io::Error::new(io::ErrorKind::InvalidData, "a line is too long"));
            }
            byte => line.push(byte),
        }
    }
    String::from_utf8(line).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Answers the line `session SECRET`, and returns what was found. None: the connection is over.
pub(crate) async fn answer_session<T>(
    stream: &mut BoxByteStream,
    found: Result<T, Status>,
) -> io::Result<Option<T>> {
    let answer = match &found {
        Ok(_) => "ok\n".to_owned(),
        Err(why) if why.code() == Code::Unauthenticated => format!("over {}\n", why.message()),
        Err(why) => format!("refused {}\n", why.message()),
    };
    stream.write_all(answer.as_bytes()).await?;
    match found {
        Ok(found) => stream.flush().await.map(|()| Some(found)),
        Err(_) => stream.shutdown().await.map(|()| None),
    }
}

/// The person who has logged in by SSH at another machine. None: nobody has, and the caller was told.
pub(super) async fn visitor(
    stream: &mut BoxByteStream,
    gate: &dyn Gate,
) -> io::Result<Option<Caller>> {
    let line = read_line(stream).await?;
    let secret = line.strip_prefix("session ").unwrap_or_default();
    answer_session(stream, gate.visitor(secret).await).await
}
