//! Makes text that others wrote safe for a terminal.

use std::borrow::Cow;

/// Replaces a character that a terminal would obey instead of showing it.
const REPLACEMENT: char = '\u{fffd}';

/// The text without characters that move the cursor, change colours, break lines or turn the
/// direction of writing.
pub(crate) fn plain(text: &str) -> Cow<'_, str> {
    if text.chars().any(is_obeyed) {
        text.chars().map(|c| if is_obeyed(c) { REPLACEMENT } else { c }).collect()
    } else {
        Cow::Borrowed(text)
    }
}

/// Replaces the control characters in `text`, apart from tabs and line ends. A carriage return on its own is replaced,
/// because it lets later text overwrite the line.
pub(crate) fn without_escapes(text: &str) -> String {
    let replace = |(at, c): (usize, char)| match c {
        '\t' | '\n' => c,
        '\r' if text[at..].starts_with("\r\n") => c,
        _ if c.is_control() => REPLACEMENT,
        _ => c,
    };
    text.char_indices().map(replace).collect()
}

/// Writes DEL and the C1 controls in a JSON document as `\u` escapes, which `serde_json` does only for C0 controls.
/// Terminals obey U+009B like `ESC [`. The decoded value is unchanged.
pub(crate) fn escape_json_controls(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len() + 1);
    for c in json.chars() {
        match c {
            '\u{7f}'..='\u{9f}' => escaped.push_str(&format!("\\u{:04x}", u32::from(c))),
            _ => escaped.push(c),
        }
    }
    escaped
}

/// Controls, line and paragraph separators, and the marks with which right-to-left text can make a
/// line read differently from what it says.
fn is_obeyed(c: char) -> bool {
    c.is_control()
        || matches!(
            c,
            '\u{061c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_terminal_would_obey_is_replaced() {
        assert_eq!(plain("a\u{1b}[2Jb\n\u{202e}c"), "a\u{fffd}[2Jb\u{fffd}\u{fffd}c");
        assert_eq!(plain("\u{9b}31m"), "\u{fffd}31m");
        assert!(matches!(plain("Київ, 電話 🙂"), Cow::Borrowed(_)));
    }

    #[test]
    fn json_keeps_its_value_without_raw_controls() {
        let value = "a\u{1b}\u{7f}\u{9b}31m é";
        let json = escape_json_controls(&serde_json::to_string(value).unwrap());
        assert!(!json.contains(char::is_control), "{json:?}");
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), value);
    }
}
