//! Reads the head of an HTTP/1.1 message, for tests that check messages as they are on the wire.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

/// Reads a request or response up to its body. Returns the start line, and the header fields by
/// lower-case name. The values of a repeated field, such as `Set-Cookie`, are joined by newlines.
///
/// # Errors
///
/// Fails if the connection breaks or ends before the head is complete.
pub fn read_http_head(stream: &mut impl BufRead) -> io::Result<(String, BTreeMap<String, String>)> {
    let mut lines = stream.lines();
    let mut next_line = || lines.next().unwrap_or_else(|| Err(io::ErrorKind::UnexpectedEof.into()));
    let start_line = next_line()?;
    let mut headers = BTreeMap::<String, String>::new();
    while let Some((name, value)) = next_line()?.split_once(':') {
        let values = headers.entry(name.to_lowercase()).or_default();
        if !values.is_empty() {
            values.push('\n');
        }
        values.push_str(value.trim());
    }
    Ok((start_line, headers))
}
