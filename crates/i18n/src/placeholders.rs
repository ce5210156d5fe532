//! Compile-time check of the arguments of [`tr!`](crate::tr).

/// Returns whether the placeholders in `text` are exactly `names`. Evaluated at compile time.
pub(crate) const fn has_exact_placeholders(text: &str, names: &[&str]) -> bool {
    let text = text.as_bytes();
    let (mut at, mut found) = (0, 0_u64);
    while at < text.len() {
        if text[at] == b'{' {
            let mut name = 0;
            while name < names.len() && !is_placeholder_named(text, at + 1, names[name].as_bytes())
            {
                name += 1;
            }
            if name == names.len() {
                return false;
            }
            found |= 1 << name;
        }
        at += 1;
    }
    found == (1 << names.len()) - 1
}

/// Returns whether the placeholder whose name starts at byte offset `start` of `text` is called
/// `name`.
const fn is_placeholder_named(text: &[u8], start: usize, name: &[u8]) -> bool {
    let end = start + name.len();
    if end >= text.len() || text[end] != b'}' {
        return false;
    }
    let mut at = 0;
    while at < name.len() && text[start + at] == name[at] {
        at += 1;
    }
    at == name.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_must_match_arguments_exactly() {
        let text = "{site} has {count} agents; {site} is lost";
        assert!(
            has_exact_placeholders(text, &["count", "site"]) && has_exact_placeholders("none", &[])
        );
        for others in [&["site"][..], &["count", "sit"], &["count", "site", "node"]] {
            assert!(!has_exact_placeholders(text, others), "{others:?}");
        }
        assert!(
            !has_exact_placeholders("{{site}}", &["site"])
                && !has_exact_placeholders("{site", &["site"])
        );
    }
}
