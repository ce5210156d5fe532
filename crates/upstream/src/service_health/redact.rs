//! Masks whatever resembles a secret or customer data in an error text.

use std::net::{IpAddr, SocketAddr};

use acd::limits::LABEL_BYTES_MAX;

const MASK: &str = "***";
/// The number of digits from which a word may be a telephone number. Status codes are shorter.
const NUMBER_DIGITS_MIN: usize = 6;
/// The length from which a word may be a token.
const TOKEN_BYTES_MIN: usize = 24;

/// Returns `text` as one line that fits a label. Quotations, URLs, paths, e-mail addresses,
/// assignments, long numbers and long words are masked.
pub(super) fn redact(text: &str) -> String {
    let unquoted = text.split('"').step_by(2).collect::<Vec<_>>().join(MASK);
    let words = unquoted.split(|c: char| c.is_whitespace() || c.is_control());
    let mut line = String::new();
    for word in words.filter(|word| !word.is_empty()) {
        let word = if is_sensitive(word) { MASK } else { word };
        if line.len() + word.len() > LABEL_BYTES_MAX {
            break;
        }
        line.extend([word, " "]);
    }
    line.pop();
    line
}

fn is_sensitive(word: &str) -> bool {
    let bare = word.trim_end_matches([':', ',']);
    if bare.parse::<IpAddr>().is_ok() || bare.parse::<SocketAddr>().is_ok() {
        return false;
    }
    word.contains(['@', '=', '+'])
        || word.contains("://")
        || word.starts_with('/')
        || word.len() >= TOKEN_BYTES_MIN
        || word.bytes().filter(u8::is_ascii_digit).count() >= NUMBER_DIGITS_MIN
}

#[cfg(test)]
mod tests {
    use acd::text::Label;

    use super::*;

    #[test]
    fn secrets_and_customer_data_are_masked() {
        for (text, expected) in [
            ("Connection refused (os error 111)", "Connection refused (os error 111)"),
            ("POST https://a.test/bot1:x failed", "POST *** failed"),
            ("550 5.1.1 <ann@a.test>\r\nunknown", "550 5.1.1 *** unknown"),
            ("192.168.10.1:993: refused", "192.168.10.1:993: refused"),
            ("no route to 044-123-45-67", "no route to ***"),
            ("invalid string \"Ann Lee\" at 3", "invalid string *** at 3"),
            ("bad key sk-abcdefghijklmnopqrstuvwx, pin=12", "bad key *** ***"),
        ] {
            assert_eq!(redact(text), expected);
        }
    }

    #[test]
    fn any_text_becomes_a_label() {
        let pieces = ["word", " ", " ", "\"", "ї", "\n", "\u{1b}", "\u{85}", "7", "a@b"];
        let mut seed = 1_u64;
        for length in 0..500 {
            let next = |_| {
                seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                pieces[(seed >> 33) as usize % pieces.len()]
            };
            let line = redact(&(0..length).map(next).collect::<String>());
            assert!(line.is_empty() || Label::new(&line).is_ok(), "{line:?}");
            assert!(!line.contains('@'), "{line:?}");
        }
    }
}
