//! Decoding of text whose character set may be undeclared.

use encoding_rs::{Encoding, KOI8_U, UTF_8, WINDOWS_1251, WINDOWS_1252};
use mail_parser::decoders::charsets::map::charset_decoder;

/// Decodes `bytes` from `charset`, or from a guess if `charset` is missing, unknown or ASCII.
pub(super) fn decode(bytes: &[u8], charset: Option<&str>) -> String {
    let label = charset.filter(|name| !name.eq_ignore_ascii_case("us-ascii"));
    let label = label.unwrap_or_default().as_bytes();
    match (Encoding::for_label_no_replacement(label), charset_decoder(label)) {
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
