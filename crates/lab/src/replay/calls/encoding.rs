//! Decodes a file into lines of UTF-8 text.
//!
//! The encoding is detected only from a byte order mark or from the zero bytes of UTF-16. Otherwise
//! a non-UTF-8 name could be Cyrillic or Western, so the user must specify the encoding.

use std::io::{BufRead, BufReader, Cursor, Read};

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1251, WINDOWS_1252};
use encoding_rs_io::DecodeReaderBytesBuilder;

use super::CallLogError;
use super::bounded_lines::{BoundedLines, line_end};

/// The number of leading bytes used to detect a file's encoding, enough to include the header.
const HEAD_BYTES: u64 = 4_096;

/// Magic numbers of file types that are commonly mistaken for text tables.
const BINARY_SIGNATURES: [(&[u8], &str); 6] = [
    (b"PK\x03\x04", "a workbook (XLSX, ODS) or a ZIP archive"),
    (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "an Excel workbook (XLS)"),
    (b"\x1f\x8b", "compressed with gzip"),
    (b"BZh", "compressed with bzip2"),
    (b"\xfd7zXZ\0", "compressed with xz"),
    (b"\x28\xb5\x2f\xfd", "compressed with zstd"),
];

/// The description of unrecognised non-text data.
const BINARY: &str = "binary data";

/// The encodings in which an error message displays a non-UTF-8 name, so that the user can
/// recognise the file's encoding.
const COMMON_ENCODINGS: [&Encoding; 2] = [WINDOWS_1251, WINDOWS_1252];

/// Decodes a file into lines of UTF-8. `fallback` is used if no encoding is detected; without it,
/// bytes pass through unchanged.
pub(super) fn decode(
    mut input: impl Read,
    fallback: Option<&'static Encoding>,
) -> Result<BoundedLines<impl BufRead>, CallLogError> {
    let mut head = Vec::new();
    let read = input.by_ref().take(HEAD_BYTES).read_to_end(&mut head);
    read.map_err(|source| CallLogError::Io { line: 1, source })?;
    let encoding = detect_encoding(&head, fallback)?.filter(|encoding| *encoding != UTF_8);
    let end = match encoding {
        Some(encoding) => line_end(encoding.decode_without_bom_handling(&head).0.as_bytes()),
        None => line_end(&head),
    };
    let text = DecodeReaderBytesBuilder::new()
        .encoding(encoding)
        .bom_sniffing(false)
        .build(Cursor::new(head).chain(input));
    Ok(BoundedLines::new(BufReader::with_capacity(1 << 16, text), end))
}

fn detect_encoding(
    head: &[u8],
    fallback: Option<&'static Encoding>,
) -> Result<Option<&'static Encoding>, CallLogError> {
    if let Some((_, what)) = BINARY_SIGNATURES.iter().find(|(first, _)| head.starts_with(first)) {
        return Err(CallLogError::NotText { what });
    }
    if let Some((encoding, _)) = Encoding::for_bom(head) {
        return Ok(Some(encoding));
    }
    // A single zero byte may be corruption. In UTF-16, every second byte of the header is zero.
    let many_zeros_from = |first: usize| {
        let zeros = head.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
        zeros > head.len() / 8
    };
    match (many_zeros_from(0), many_zeros_from(1)) {
        (false, false) => Ok(fallback),
        (false, true) => Ok(Some(UTF_16LE)),
        (true, false) => Ok(Some(UTF_16BE)),
        (true, true) => Err(CallLogError::NotText { what: BINARY }),
    }
}

/// Decodes non-UTF-8 bytes in each common encoding, returning the encoding's name and the text.
pub(super) fn candidate_decodings(bytes: &[u8]) -> impl Iterator<Item = (&'static str, String)> {
    COMMON_ENCODINGS.into_iter().map(move |encoding| {
        let (text, _) = encoding.decode_without_bom_handling(bytes);
        (encoding.name(), text.into_owned())
    })
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn non_text_file_types_are_translated() {
        for what in BINARY_SIGNATURES.map(|(_, what)| what).into_iter().chain([BINARY]) {
            for language in [Language::Ukrainian, Language::Russian] {
                assert_ne!(language.scope(|| i18n::text(what)), what);
            }
        }
    }
}
