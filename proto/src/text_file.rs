//! Decoding of text files that people edit or copy: settings, identities, tokens and lists.
//!
//! Notepad, and `>` in PowerShell, write UTF-16 or add a byte-order mark. Such a file reads like
//! the same text in UTF-8.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// Reads a text file of at most `bytes_max` bytes and [decodes](decode) it from UTF-8 or UTF-16.
///
/// # Errors
///
/// Fails if the file cannot be opened, or if [`read_from`] fails.
pub fn read(path: &Path, bytes_max: u64) -> io::Result<String> {
    read_from(File::open(path)?, bytes_max)
}

/// Reads at most `bytes_max` bytes of text from `input` and [decodes](decode) them from UTF-8 or
/// UTF-16.
///
/// # Errors
///
/// Returns any read or decoding error, or [`ErrorKind::FileTooLarge`] if the input is longer.
pub fn read_from(input: impl Read, bytes_max: u64) -> io::Result<String> {
    let mut bytes = Vec::new();
    input.take(bytes_max.saturating_add(1)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > bytes_max {
        let why = format!("it has more than {bytes_max} bytes");
        return Err(io::Error::new(ErrorKind::FileTooLarge, why));
    }
    decode(bytes)
}

/// Decodes UTF-8 or UTF-16 text, dropping any byte-order mark.
///
/// # Errors
///
/// Returns [`ErrorKind::InvalidData`] for any other encoding.
pub fn decode(bytes: Vec<u8>) -> io::Result<String> {
    // Without a byte-order mark, UTF-16 is detected by the zero byte in its first character, since
    // all supported formats start with ASCII.
    let text = match bytes[..] {
        [0xff, 0xfe, ..] | [1..=0x7f, 0, ..] => decode_utf_16(&bytes, u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=0x7f, ..] => decode_utf_16(&bytes, u16::from_be_bytes),
        _ => String::from_utf8(bytes).ok(),
    };
    // A NUL means UTF-32 or binary data.
    let mut text = text.filter(|text| !text.contains('\0')).ok_or_else(|| {
        io::Error::new(ErrorKind::InvalidData, "the text is not valid UTF-8 or UTF-16")
    })?;
    text.drain(..text.len() - text.trim_start_matches('\u{feff}').len());
    Ok(text)
}

fn decode_utf_16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (units, []) = bytes.as_chunks() else { return None };
    char::decode_utf16(units.iter().copied().map(unit)).collect::<Result<_, _>>().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_unicode_encoding_gives_the_same_text() {
        let text = "name = \"Київ 🙂\"\r\n";
        for saved in [text.to_owned(), format!("\u{feff}{text}")] {
            let wide = |unit: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(unit).collect();
            for bytes in
                [saved.clone().into_bytes(), wide(u16::to_le_bytes), wide(u16::to_be_bytes)]
            {
                assert_eq!(decode(bytes).unwrap(), text);
            }
        }
        assert_eq!(decode(Vec::new()).unwrap(), "");
    }

    #[test]
    fn other_encodings_and_endless_inputs_are_rejected() {
        let (windows_1251, utf_32) = (b"name = \xca\xe8\xbf\xe2", b"\xff\xfe\0\0a\0\0\0");
        for bytes in [&windows_1251[..], utf_32, b"\xff\xfea", b"\xff\xfe\x00\xd8"] {
            assert_eq!(decode(bytes.to_vec()).unwrap_err().kind(), ErrorKind::InvalidData);
        }
        assert_eq!(read_from(io::repeat(b'a'), 10).unwrap_err().kind(), ErrorKind::FileTooLarge);
        assert_eq!(read_from(&b"abc"[..], 3).unwrap(), "abc");
    }
}
