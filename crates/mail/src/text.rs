//! Bounding and hashing of untrusted text.

pub(crate) use mail_thread::digest;

/// Returns the longest prefix of `text` that has at most `bytes_max` bytes.
pub(crate) fn prefix(text: &str, bytes_max: usize) -> &str {
    (0..=bytes_max.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

/// Shortens `text`, and replaces its control characters by spaces. So too the bidirectional
/// controls, which can disguise a file's extension.
pub(crate) fn single_line(text: &str, bytes_max: usize) -> String {
    let is_control =
        |c: char| c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    prefix(text, bytes_max).replace(is_control, " ").trim().to_owned()
}

pub(crate) fn contains_any(text: &str, phrases: &[&str]) -> bool {
    phrases.iter().any(|phrase| text.contains(phrase))
}
