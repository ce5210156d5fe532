//! Backup passphrases: a passphrase that looks the same on paper derives the same key.
//!
//! [`normalise`] is part of the backup format and must not change. Unicode guarantees that NFC is
//! stable for assigned characters, and the other mappings are fixed lists.

use std::io::{self, ErrorKind, Read};
use std::ops::RangeInclusive;

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};

/// Valid lengths of a passphrase, in bytes of UTF-8.
pub const BYTES: RangeInclusive<usize> = 12..=1_024;
/// Maximum number of bytes read from a passphrase file.
const LINE_BYTES_MAX: u64 = 4_096;
const BYTE_ORDER_MARK: char = '\u{feff}';

/// Reads the first line of a passphrase file, without surrounding white space.
///
/// The file must be UTF-8, or UTF-16 with a byte-order mark. A UTF-8 byte-order mark is kept,
/// because [`candidates`] needs the line as earlier releases read it.
///
/// # Errors
///
/// Returns any read error, or [`ErrorKind::InvalidData`] for another encoding.
pub fn read_line(file: impl Read) -> io::Result<String> {
    let mut line = Vec::new();
    // Stops at the end of the line, because a terminal or a pipe may stay open.
    for byte in io::BufReader::new(file.take(LINE_BYTES_MAX)).bytes() {
        line.push(byte?);
        let is_complete = match line[..] {
            [0xff, 0xfe, ..] => line.len().is_multiple_of(2) && line.ends_with(b"\n\0"),
            [0xfe, 0xff, ..] => line.len().is_multiple_of(2) && line.ends_with(b"\0\n"),
            _ => line.ends_with(b"\n"),
        };
        if is_complete {
            break;
        }
    }
    let utf16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes.as_chunks();
        let units: Vec<_> = pairs.iter().copied().map(unit).collect();
        String::from_utf16(&units).ok().filter(|_| rest.is_empty())
    };
    let text = match &line[..] {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => String::from_utf8(line).ok(),
    };
    Ok(text.ok_or(ErrorKind::InvalidData)?.trim().to_owned())
}

/// Normalises a passphrase before the key of a new backup is derived from it.
///
/// Keeps only the first line, removes invisible characters and surrounding spaces, converts spaces
/// and apostrophes to their ASCII forms, and applies Unicode NFC.
pub fn normalise(passphrase: &str) -> String {
    let line = passphrase.split('\r').next().unwrap_or_default();
    let plain = line.chars().filter_map(|c| match c {
        '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2060}' | BYTE_ORDER_MARK => None,
        '\u{a0}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}' => Some(' '),
        '\u{2bc}' | '\u{2018}' | '\u{2019}' => Some('\''),
        c => Some(c),
    });
    let plain: String = plain.collect();
    ComposingNormalizerBorrowed::new_nfc().normalize(plain.trim()).into_owned()
}

/// Returns the variants of a passphrase to try when decrypting a backup, starting with the
/// normalised form.
///
/// Earlier releases derived the key from the raw bytes of the passphrase file, which may have had a
/// byte-order mark or decomposed letters.
pub fn candidates(passphrase: &str) -> Vec<String> {
    let unmarked = passphrase.trim_start_matches(BYTE_ORDER_MARK);
    let normalised = normalise(passphrase);
    let spellings = [
        normalised.clone(),
        unmarked.to_owned(),
        ComposingNormalizerBorrowed::new_nfc().normalize(unmarked).into_owned(),
        DecomposingNormalizerBorrowed::new_nfd().normalize(unmarked).into_owned(),
    ];
    let marked = spellings.clone().map(|spelling| format!("{BYTE_ORDER_MARK}{spelling}"));
    let mut candidates = vec![normalised];
    for candidate in [passphrase.to_owned()].into_iter().chain(spellings).chain(marked) {
        if !candidates.contains(&candidate) {
            candidates.push(candidate);
        }
    }
    candidates
}
