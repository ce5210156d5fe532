//! Removes comments from lines.

/// Maximum comment nesting, as in Asterisk.
const COMMENT_DEPTH_MAX: i32 = 128;

/// Strips `;` line comments and nestable, multi-line `;-- … --;` block comments. `\;` is a literal
/// semicolon.
///
/// `depth` carries the nesting depth from line to line.
pub(super) fn strip_comments(line: &str, depth: &mut i32) -> String {
    let mut kept = String::new();
    // As in Asterisk, an unmatched terminator also counts, and hides the text from the next line
    // on.
    let mut is_kept = *depth == 0;
    let mut rest = line;
    while let Some(at) = rest.find(';') {
        let (before, after) = (&rest[..at], &rest[at + 1..]);
        let mut keep = |text: &str| {
            if is_kept {
                kept.push_str(text);
            }
        };
        if let Some(before) = before.strip_suffix('\\') {
            keep(before);
            keep(";");
            rest = after;
        } else if after.starts_with("--") && !after.starts_with("---") && *depth < COMMENT_DEPTH_MAX
        {
            keep(before);
            is_kept = false;
            *depth += 1;
            rest = &after[2..];
        } else if before.ends_with("--") {
            keep(&rest[..=at]);
            *depth -= 1;
            is_kept |= *depth == 0;
            rest = after;
        } else if *depth == 0 {
            keep(before);
            return kept;
        } else {
            keep(&rest[..=at]);
            rest = after;
        }
    }
    if is_kept {
        kept.push_str(rest);
    }
    kept
}
