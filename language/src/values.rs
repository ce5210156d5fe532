//! Formatting of messages with arguments, kept out of line because [`tr!`](crate::tr) has about a
//! thousand call sites.

use std::fmt::{Display, Write};

use fluent_bundle::FluentValue;

use crate::bundle::{Message, translation};

/// Named arguments.
type NamedArgs<'a> = [(&'static str, &'a dyn Display)];

/// Translates `text` and fills in its arguments.
pub fn filled(text: &'static str, values: &NamedArgs<'_>) -> String {
    match translation(text) {
        Some(message) => translated(&message, values, None),
        None => fill(text, values),
    }
}

/// Selects the singular or plural text by the count, translates it and fills in its arguments,
/// including the count.
pub fn counted<N>(
    one: &'static str,
    many: &'static str,
    (name, count): (&'static str, N),
    values: &NamedArgs<'_>,
) -> String
where
    N: Copy + Display + From<u8> + Into<FluentValue<'static>> + PartialEq,
{
    match translation(many) {
        Some(message) => translated(&message, values, Some((name, count.into()))),
        None => {
            let text = if count == N::from(1) { one } else { many };
            fill(text, &[&[(name, &count as &dyn Display)][..], values].concat())
        }
    }
}

fn translated(
    message: &Message,
    values: &NamedArgs<'_>,
    count: Option<(&'static str, FluentValue<'_>)>,
) -> String {
    let values: Vec<_> = values.iter().map(|(name, value)| (*name, value.to_string())).collect();
    message.with(&values, count)
}

fn fill(text: &str, values: &NamedArgs<'_>) -> String {
    let mut filled = String::with_capacity(2 * text.len());
    for (at, part) in text.split(['{', '}']).enumerate() {
        match values.iter().find(|(name, _)| at % 2 == 1 && *name == part) {
            // Writing to a `String` cannot fail.
            Some((_, value)) => _ = write!(filled, "{value}"),
            None => filled.push_str(part),
        }
    }
    filled
}

/// Returns whether the placeholders in `text` are exactly `names`. Evaluated at compile time.
pub const fn has_exact_placeholders(text: &str, names: &[&str]) -> bool {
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

/// Returns whether the placeholder starting at `begin` is `name`.
const fn is_placeholder_named(text: &[u8], begin: usize, name: &[u8]) -> bool {
    let end = begin + name.len();
    if end >= text.len() || text[end] != b'}' {
        return false;
    }
    let mut at = 0;
    while at < name.len() && text[begin + at] == name[at] {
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
        let values: [(&str, &dyn Display); 2] = [("site", &"{count}"), ("count", &7)];
        assert_eq!(fill(text, &values), "{count} has 7 agents; {count} is lost");
    }
}
