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
    let head = line.trim_ascii_end().strip_suffix(b"}")?;
    let digits = &head[head.iter().rposition(|byte| *byte == b'{')? + 1..];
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
    let candidates = [line.clone(), line.replace(['[', ']'], "")];
    let mut candidates =
        candidates.iter().map(|line| [line.as_bytes(), b"\r\n", literals].concat());
    if let Some(repaired) = candidates.find(|candidate| is_parsable(candidate)) {
        return repaired;
    }
    let is_search = line.to_ascii_uppercase().trim_start_matches(['*', ' ']).starts_with("SEARCH");
    if is_search || !(line.is_empty() || line.starts_with('*')) {
        return response;
    }
    // The response may quote a mail.
    tracing::debug!(bytes = response.len(), "unparsable IMAP response dropped");
    Vec::new()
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
    use proptest::prelude::*;
    use tokio::io::AsyncReadExt;

    use super::*;

    /// Pieces of responses, without line breaks or the end of a literal's header.
    const SYNTAX: &[&[u8]] = &[
        b" ",
        b"1",
        b"99999999999999999999",
        b"OK ",
        b"1 FETCH (",
        b"FLAGS (",
        b"UID 1",
        b"BODY[]",
        b"LIST ",
        b"SEARCH ",
        b"[UIDNEXT ",
        b"\\Seen",
        b"(",
        b")",
        b"]",
        b"{",
        b"\"",
        b"\\",
        b"\0",
        b"\xff",
    ];
    const FRAMING: &[&[u8]] = &[
        b"\r\n",
        b"\r\n* ",
        b"\n",
        b"\r",
        b"A1 ",
        b"+ ",
        b"}",
        b"{0}\r\n",
        b"{3}\r\n",
        b"{-1}\r\n",
    ];

    fn text(pieces: Vec<&'static [u8]>) -> impl Strategy<Value = Vec<u8>> {
        prop::collection::vec(prop::sample::select(pieces), 0..30).prop_map(|it| it.concat())
    }

    /// Filters `input`, which arrives in reads of `read_bytes`.
    fn filter_in_reads(input: &[u8], read_bytes: usize) -> Vec<u8> {
        let reader = input.chunks(read_bytes).rev().fold(
            Box::new(tokio::io::empty()) as Box<dyn AsyncRead + Unpin + '_>,
            |rest, chunk| Box::new(AsyncReadExt::chain(chunk, rest)),
        );
        let mut output = Vec::new();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime.block_on(ResponseFilter::new(reader).read_to_end(&mut output)).unwrap();
        output
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: prop::test_runner::RngSeed::Fixed(1),
            ..ProptestConfig::default()
        })]

        #[test]
        fn output_does_not_depend_on_read_boundaries(
            input in text([SYNTAX, FRAMING].concat()),
            read_bytes in 1..20_usize,
        ) {
            let input = [b"* ".as_slice(), &input, b"\r\n"].concat();
            prop_assert_eq!(filter_in_reads(&input, read_bytes), filter_in_reads(&input, READ_BYTES));
        }

        #[test]
        fn damaged_response_never_affects_the_next_mail(
            damaged in text(SYNTAX.to_vec()),
            mut mail in text([SYNTAX, FRAMING].concat()),
            read_bytes in 4..40_usize,
        ) {
            // A literal cannot contain NUL.
            mail.retain(|byte| *byte != 0);
            let head = format!("* 2 FETCH (UID 2 BODY[] {{{}}}\r\n", mail.len());
            let valid = [head.as_bytes(), &mail, b")\r\nA1 OK done\r\n"].concat();
            let damaged = [b"* ".as_slice(), &damaged, b"\r\n"].concat();
            let output = filter_in_reads(&[damaged.as_slice(), &valid].concat(), read_bytes);
            prop_assert!(output.ends_with(&valid));
            let repaired = &output[..output.len() - valid.len()];
            let is_search = damaged[1..].trim_ascii_start().starts_with(b"SEARCH");
            let is_unchanged_or_dropped = if is_search { repaired == damaged } else { repaired.is_empty() };
            prop_assert!(is_parsable(repaired) || is_unchanged_or_dropped);
        }
    }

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
        let cases: [(&[u8], &[u8]); 5] = [
            (b"\r\n* 2 EXISTS\r\n", b"* 2 EXISTS\r\n"),
            (b"* FLAGS (a\"{ \\Seen)\r\n* 2  EXISTS\r\n", b"* 2 EXISTS\r\n"),
            (b"A1 OK \0\r\n", b"A1 OK ?\r\n"),
            (b"* XNEW {3}\r\na\r\n b\r\n* 2 EXISTS\r\n", b"* 2 EXISTS\r\n"),
            // A dropped result would hide mail.
            (b"* SEARCH 1 x\r\n", b"* SEARCH 1 x\r\n"),
        ];
        for (input, expected) in cases {
            assert_eq!(filter(input).await, expected, "{}", input.escape_ascii());
        }
    }
}
