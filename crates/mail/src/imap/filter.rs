//! Repairs or drops the responses that the IMAP parser rejects.
//!
//! The library closes the connection at the first such response, and a server repeats it on every
//! connection: one mail's unusual keyword appears in the folder's `FLAGS`, for example. Dropping
//! loses no mail, because a `FETCH` without data is an error. A search result or a command's
//! completion is never dropped.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use async_imap::imap_proto::Response;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

const RESPONSE_BYTES_MAX: usize = 2 * super::MAIL_BYTES_MAX as usize;
const READ_BYTES: usize = 16 << 10;
const STATUSES: [&str; 5] = ["OK", "NO", "BAD", "BYE", "PREAUTH"];

/// A connection whose reads yield only whole responses, repaired if necessary.
#[derive(Debug)]
pub(super) struct ResponseFilter<S> {
    inner: S,
    input: Vec<u8>,
    /// The offset in `input` of the first response's current line, which may follow a literal.
    line_start: usize,
    output: io::Cursor<Vec<u8>>,
}

impl<S> ResponseFilter<S> {
    pub fn new(inner: S) -> Self {
        Self { inner, input: Vec::new(), line_start: 0, output: io::Cursor::default() }
    }

    /// Removes the first response from the input, if it is complete.
    fn take_response(&mut self) -> Option<Vec<u8>> {
        loop {
            let rest = self.input.get(self.line_start..)?;
            let line = &rest[..=rest.iter().position(|byte| *byte == b'\n')?];
            let end = self.line_start + line.len();
            // The text of a status may end like a literal's header.
            let is_text = self.line_start == 0 && is_status(&String::from_utf8_lossy(line));
            let Some(bytes) = literal_length(line).filter(|_| !is_text) else {
                self.line_start = 0;
                let later = self.input.split_off(end);
                return Some(std::mem::replace(&mut self.input, later));
            };
            self.line_start = end.saturating_add(bytes);
        }
    }
}

fn is_status(line: &str) -> bool {
    let second = line.split_whitespace().nth(1).unwrap_or_default();
    line.starts_with('+') || STATUSES.iter().any(|status| status.eq_ignore_ascii_case(second))
}

/// Returns the `N` of a line that ends with `{N}`.
fn literal_length(line: &[u8]) -> Option<usize> {
    let digits = line.trim_ascii_end().strip_suffix(b"}")?.rsplit(|byte| *byte == b'{').next()?;
    std::str::from_utf8(digits).ok()?.parse().ok()
}

fn is_parsable(response: &[u8]) -> bool {
    Response::parse(response).is_ok_and(|(rest, _)| rest.is_empty())
}

/// Returns a parsable form of `response`, nothing if it is dispensable, or else `response` itself.
fn repair(response: Vec<u8>) -> Vec<u8> {
    if is_parsable(&response) {
        return response;
    }
    let line_end = response.iter().position(|byte| *byte == b'\n').map_or(0, |at| at + 1);
    let (line, literals) = response.split_at(line_end);
    let printable = |byte: &u8| if (b' '..=b'~').contains(byte) { char::from(*byte) } else { '?' };
    let line: String = line.trim_ascii_end().iter().map(printable).collect();
    let line = line.split_whitespace().collect::<Vec<_>>().join(" ");
    let candidates = [line.clone(), without_keywords(&line), line.replace(['[', ']'], "")];
    let mut candidates =
        candidates.iter().map(|line| [line.as_bytes(), b"\r\n", literals].concat());
    if let Some(repaired) = candidates.find(|candidate| is_parsable(candidate)) {
        return repaired;
    }
    if !line.starts_with('*') || line.to_ascii_uppercase().starts_with("* SEARCH") {
        return response;
    }
    // The response may quote a mail.
    tracing::debug!(bytes = response.len(), "unparsable IMAP response dropped");
    Vec::new()
}

/// Reduces a line's list of flags to `\Seen`, the only flag that matters.
fn without_keywords(line: &str) -> String {
    let parts =
        line.split_once("FLAGS (").and_then(|(head, rest)| Some((head, rest.split_once(')')?)));
    let Some((head, (flags, tail))) = parts else { return line.to_owned() };
    let seen = flags.split(' ').find(|flag| flag.eq_ignore_ascii_case("\\Seen"));
    format!("{head}FLAGS ({}){tail}", seen.unwrap_or_default())
}

impl<S: AsyncRead + Unpin> AsyncRead for ResponseFilter<S> {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        while this.output.position() == this.output.get_ref().len() as u64 {
            if let Some(response) = this.take_response() {
                this.output = io::Cursor::new(repair(response));
                continue;
            }
            if this.input.len() > RESPONSE_BYTES_MAX {
                return Poll::Ready(Err(io::Error::other("the response is too large")));
            }
            let mut bytes = [0; READ_BYTES];
            let mut chunk = ReadBuf::new(&mut bytes);
            ready!(Pin::new(&mut this.inner).poll_read(cx, &mut chunk))?;
            if chunk.filled().is_empty() {
                return Poll::Ready(Ok(()));
            }
            this.input.extend_from_slice(chunk.filled());
        }
        Pin::new(&mut this.output).poll_read(cx, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for ResponseFilter<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.inner).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncReadExt;

    use super::*;

    async fn filter(input: &[u8]) -> Vec<u8> {
        let (first, second) = input.split_at(input.len() / 2);
        let mut output = Vec::new();
        ResponseFilter::new(first.chain(second)).read_to_end(&mut output).await.unwrap();
        output
    }

    #[tokio::test]
    async fn valid_responses_and_their_literals_are_unchanged() {
        let input =
            b"* OK ends {3}\r\n* 1 FETCH (UID 1 BODY[] {9}\r\n* ?\xff{2}\r\n)\r\nA1 OK done\r\n";
        assert_eq!(filter(input).await, input);
    }

    #[tokio::test]
    async fn unparsable_responses_are_repaired_or_dropped() {
        let cases: [(&[u8], &[u8]); 4] = [
            (b"* 1 FETCH (FLAGS (a\"{ \\Seen) UID 1)\r\n", b"* 1 FETCH (FLAGS (\\Seen) UID 1)\r\n"),
            (b"A1 OK \xe4\r\n", b"A1 OK ?\r\n"),
            (b"* XNEW {3}\r\na\r\n b\r\n* 2 EXISTS\r\n", b"* 2 EXISTS\r\n"),
            // A dropped result would hide mail.
            (b"* SEARCH 1 x\r\n", b"* SEARCH 1 x\r\n"),
        ];
        for (input, expected) in cases {
            assert_eq!(filter(input).await, expected, "{}", input.escape_ascii());
        }
    }
}
