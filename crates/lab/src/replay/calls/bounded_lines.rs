//! Reads lines of bounded length, so that a file without line breaks cannot exhaust memory.
//!
//! Lines end in `\n` or `\r\n`, or in `\r` for files without any `\n`, as written by old Mac
//! software.

use std::io::{self, BufRead, Read};

use super::CallLogError;

/// The maximum length of a line in a call log, in bytes. The longest line in the Technion
/// "Anonymous Bank" call-centre data set has 140.
pub(super) const LINE_BYTES_MAX: usize = 4_096;

/// A line without its terminator.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum RawLine<'a> {
    /// The line's bytes, which may not be valid UTF-8.
    Bytes(&'a [u8]),
    /// A skipped line longer than [`LINE_BYTES_MAX`].
    TooLong,
}

pub(super) struct BoundedLines<R> {
    input: R,
    line: Vec<u8>,
    /// One-based number of the last line read.
    number: u64,
    /// The last byte of the line terminator.
    terminator: u8,
}

impl<R: BufRead> BoundedLines<R> {
    /// Creates a reader for lines that end in the byte `terminator`.
    pub(super) fn new(input: R, terminator: u8) -> Self {
        Self { input, line: Vec::new(), number: 0, terminator }
    }

    /// Returns the number of the last line read.
    pub(super) fn number(&self) -> u64 {
        self.number
    }

    /// Returns the next line, or `None` at the end of the file.
    pub(super) fn next(&mut self) -> Result<Option<RawLine<'_>>, CallLogError> {
        self.number += 1;
        let number = self.number;
        let failed = |source| CallLogError::Io { line: number, source };
        self.line.clear();
        let end = self.terminator;
        // Allow for the longest line plus a two-byte terminator.
        let bound = LINE_BYTES_MAX as u64 + 2;
        self.input.by_ref().take(bound).read_until(end, &mut self.line).map_err(failed)?;
        if self.line.is_empty() {
            return Ok(None);
        }
        if self.line.last() == Some(&end) {
            self.line.pop();
        } else if self.line.len() as u64 == bound {
            skip_line(&mut self.input, end).map_err(failed)?;
        }
        if self.line.last() == Some(&b'\r') {
            self.line.pop();
        }
        if self.line.len() > LINE_BYTES_MAX {
            return Ok(Some(RawLine::TooLong));
        }
        Ok(Some(RawLine::Bytes(&self.line)))
    }
}

/// Detects the last byte of the line terminator from the start of a file.
pub(super) fn line_end(head: &[u8]) -> u8 {
    // The last byte may be the first half of `\r\n`.
    let has_lone_cr = head.windows(2).any(|pair| pair[0] == b'\r');
    if has_lone_cr && !head.contains(&b'\n') { b'\r' } else { b'\n' }
}

/// Discards the rest of a line without buffering it.
fn skip_line(input: &mut impl BufRead, terminator: u8) -> io::Result<()> {
    loop {
        let (used, found) = match input.fill_buf() {
            Ok(buffer) => match buffer.iter().position(|byte| *byte == terminator) {
                Some(at) => (at + 1, true),
                None => (buffer.len(), buffer.is_empty()),
            },
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        };
        input.consume(used);
        if found {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(input: &[u8]) -> Vec<String> {
        // Use a small buffer so that lines span several fills.
        let mut lines = BoundedLines::new(io::BufReader::with_capacity(7, input), line_end(input));
        let mut found = Vec::new();
        while let Some(line) = lines.next().expect("reads from memory") {
            found.push(match line {
                RawLine::Bytes(bytes) => format!("{} bytes", bytes.len()),
                RawLine::TooLong => "TooLong".to_owned(),
            });
        }
        found
    }

    #[test]
    fn line_ends_at_lf_crlf_or_eof() {
        assert_eq!(all(b"one\ntwo2\r\n\r\nthree"), ["3 bytes", "4 bytes", "0 bytes", "5 bytes"]);
        assert_eq!(all(b""), [""; 0]);
    }

    #[test]
    fn overlong_line_is_skipped() {
        let fits = "x".repeat(LINE_BYTES_MAX);
        for (end, extra) in [("\r\n", 0), ("\n", 1), ("\r\n", 1), ("\n", 2), ("\n", 100_000)] {
            let input = format!("{fits}{}{end}next", "x".repeat(extra));
            let first = if extra == 0 { "4096 bytes" } else { "TooLong" };
            assert_eq!(all(input.as_bytes()), [first, "4 bytes"], "{extra} bytes over the limit");
        }
        let unended = "x".repeat(LINE_BYTES_MAX + 3);
        assert_eq!(all(unended.as_bytes()), ["TooLong"]);
    }

    #[test]
    fn cr_ends_lines_in_files_without_lf() {
        assert_eq!(all(b"one\rtwo2\r\rthree"), ["3 bytes", "4 bytes", "0 bytes", "5 bytes"]);
        assert_eq!(
            all(b"o\ne\rtwo2"),
            ["1 bytes", "6 bytes"],
            "CR does not end lines in a file with LF"
        );
    }
}
