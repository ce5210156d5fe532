//! Splits a reply into messages that Telegram accepts.

/// The maximum length of a message. Counting UTF-16 code units is the strictest reading of the
/// documented "4096 characters".
pub(super) const MESSAGE_UNITS_MAX: usize = 4_096;

/// Splits `text`, preferably between lines or words. Omits blank parts, which Telegram rejects.
pub(super) fn split_text(mut text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    while !text.is_empty() {
        let mut units = 0;
        let overflow = text.find(|character: char| {
            units += character.len_utf16();
            units > MESSAGE_UNITS_MAX
        });
        let end = overflow.map_or(text.len(), |limit| {
            let late_break =
                |separator| text[..limit].rfind(separator).filter(|at| *at > limit / 2);
            late_break('\n').or_else(|| late_break(' ')).map_or(limit, |at| at + 1)
        });
        parts.push(&text[..end]);
        text = &text[end..];
    }
    parts.retain(|part| !part.trim().is_empty());
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_fit_and_keep_the_text() {
        for (text, expected) in [
            ("я".repeat(4_096), vec![4_096]),
            ("я".repeat(4_097), vec![4_096, 1]),
            (format!("a{}", "🙂".repeat(2_048)), vec![4_095, 2]),
            ("word ".repeat(1_000), vec![4_095, 905]),
            (format!("{0}\n{0}", "word ".repeat(600)), vec![3_001, 3_000]),
        ] {
            let parts = split_text(&text);
            let lengths: Vec<_> = parts.iter().map(|part| part.encode_utf16().count()).collect();
            assert_eq!((lengths, &parts.concat()), (expected, &text));
        }
        assert!(split_text(" \n").is_empty());
    }
}
