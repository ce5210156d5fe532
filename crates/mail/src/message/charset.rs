//! Decoding of text whose character set may be undeclared or wrong.

use encoding_rs::{Encoding, ISO_2022_JP, KOI8_U, UTF_8, WINDOWS_1251, WINDOWS_1252};
use mail_parser::decoders::charsets::{DecoderFnc, charset_decoder};

/// Decodes `bytes` from `charset`, unless they are evidently in another character set.
pub(super) fn decode(bytes: &[u8], charset: Option<&str>) -> String {
    let label = charset.filter(|name| !name.eq_ignore_ascii_case("us-ascii"));
    let label = label.unwrap_or_default().as_bytes();
    let has_run =
        |length: usize, first: u8| bytes.split(|&byte| byte < first).any(|run| run.len() >= length);
    let is_utf8 = str::from_utf8(bytes).is_ok();
    let is_doubtful = match Encoding::for_label_no_replacement(label) {
        None => charset_decoder(label).is_none(),
        Some(declared) if declared == UTF_8 => !is_utf8,
        // The default label of many web forms. No Western word has five accented letters in a row.
        Some(declared) if declared == WINDOWS_1252 => is_utf8 || has_run(5, 0xc0),
        // A short word in another script can be valid UTF-8 by chance, such as "Ні" in windows-1251.
        Some(declared) => {
            declared.is_single_byte() && is_utf8 && (is_latin(declared) || has_run(6, 0x80))
        }
    };
    if is_doubtful {
        detect(bytes).decode(bytes).0.into_owned()
    } else {
        decode_as_labelled(bytes, charset, charset_decoder)
    }
}

/// Returns whether a single-byte encoding is for a Latin alphabet. All those have `é` at one place.
fn is_latin(encoding: &'static Encoding) -> bool {
    encoding.decode(b"\xe9").0 == "é"
}

fn detect(bytes: &[u8]) -> &'static Encoding {
    if bytes.is_ascii() {
        return if bytes.windows(3).any(|escape| escape == b"\x1b$B") {
            ISO_2022_JP
        } else {
            UTF_8
        };
    }
    let valid =
        bytes.utf8_chunks().flat_map(|chunk| chunk.valid().chars()).filter(|c| !c.is_ascii());
    if valid.count() >= bytes.utf8_chunks().filter(|chunk| !chunk.invalid().is_empty()).count() {
        return UTF_8;
    }
    let pairs = || bytes.windows(2).map(|pair| (pair[0].min(pair[1]), pair[0].max(pair[1])));
    let mixed = pairs().filter(|&(low, high)| low.is_ascii_alphabetic() && high >= 0xc0).count();
    // Accented Latin letters adjoin ASCII letters, whereas Cyrillic ones adjoin each other.
    if mixed >= pairs().filter(|&(low, _)| low >= 0xc0).count() {
        WINDOWS_1252
    } else if is_upper_case_windows_1251(bytes) {
        WINDOWS_1251
    } else {
        guess(bytes)
    }
}

/// Upper case in windows-1251 has the bytes of lower case in KOI8, so letter frequencies decide.
fn is_upper_case_windows_1251(bytes: &[u8]) -> bool {
    let frequent = |encoding: &'static Encoding| {
        encoding.decode(bytes).0.chars().filter(|&c| "аеиінотАЕИІНОТ".contains(c)).count()
    };
    bytes.iter().all(|&byte| byte < 0xe0) && 2 * frequent(WINDOWS_1251) > 3 * frequent(KOI8_U)
}

/// Decodes `bytes` from `charset`, or from a guess if `charset` is missing, unknown or ASCII.
/// `find_decoder` supplies the character sets that the web lacks.
///
/// Stored fingerprints depend on the result, so it must not change.
pub(super) fn decode_as_labelled(
    bytes: &[u8],
    charset: Option<&str>,
    find_decoder: fn(&[u8]) -> Option<DecoderFnc>,
) -> String {
    let label = charset.filter(|name| !name.eq_ignore_ascii_case("us-ascii"));
    let label = label.unwrap_or_default().as_bytes();
    match (Encoding::for_label_no_replacement(label), find_decoder(label)) {
        (Some(encoding), _) => encoding.decode(bytes).0.into_owned(),
        // UTF-7 and other encodings that exist in mail but not on the web.
        (None, Some(decode)) => decode(bytes),
        (None, None) => guess(bytes).decode(bytes).0.into_owned(),
    }
}

fn guess(bytes: &[u8]) -> &'static Encoding {
    // A partial download may end within a character.
    if str::from_utf8(bytes).err().and_then(|error| error.error_len()).is_none() {
        return UTF_8;
    }
    let count_from = |first: u8| bytes.iter().filter(|&&byte| byte >= first).count();
    let letters = count_from(0xc0);
    let adjacent = bytes.windows(2).filter(|pair| pair.iter().all(|&byte| byte >= 0xc0)).count();
    // Accented Latin letters are isolated, whereas Cyrillic ones form words. Lower case dominates,
    // and it begins at 0xE0 in windows-1251 but at 0xC0 in KOI8.
    if adjacent * 3 <= letters {
        WINDOWS_1252
    } else if count_from(0xe0) * 2 >= letters {
        WINDOWS_1251
    } else {
        KOI8_U
    }
}
