//! Parses responses leniently, because one unparsable update would block all later ones.

use serde_json::Value;

/// Below the recursion limit of `serde_json`.
const DEPTH_MAX: usize = 100;

/// Parses JSON, replacing invalid UTF-8, unpaired surrogates, unescaped control characters and
/// excessive nesting. Returns `null` for anything else that is invalid.
pub(super) fn parse_lossy(body: &[u8]) -> Value {
    serde_json::from_slice(body)
        .or_else(|_| serde_json::from_str(&repair(&String::from_utf8_lossy(body))))
        .unwrap_or_default()
}

fn repair(mut rest: &str) -> String {
    let (mut repaired, mut depth, mut is_in_string) = (String::new(), 0_usize, false);
    while let Some(first) = rest.chars().next() {
        let unit_at =
            |at: usize| u16::from_str_radix(rest.get(at..at + 6)?.strip_prefix("\\u")?, 16).ok();
        let (length, mut replacement) = match (unit_at(0), unit_at(6)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => (12, None),
            (Some(0xd800..=0xdfff), _) => (6, Some("\u{fffd}")),
            _ if rest.starts_with("\\\\") || rest.starts_with("\\\"") => (2, None),
            _ => (first.len_utf8(), None),
        };
        let is_kept = depth <= DEPTH_MAX;
        match first {
            '"' => is_in_string = !is_in_string,
            '\0'..='\x1f' if is_in_string => replacement = Some(" "),
            '[' | '{' if !is_in_string => {
                depth += 1;
                replacement = (depth > DEPTH_MAX).then_some("\"…\"");
            }
            ']' | '}' if !is_in_string => depth = depth.saturating_sub(1),
            _ => {}
        }
        if is_kept {
            repaired.push_str(replacement.unwrap_or(&rest[..length]));
        }
        rest = &rest[length..];
    }
    repaired
}

#[cfg(test)]
mod tests {
    #[test]
    fn unescaped_control_character_does_not_invalidate_a_batch() {
        assert_eq!(super::parse_lossy(b"[\"a\x01b\",\n2]"), serde_json::json!(["a b", 2]));
    }
}
