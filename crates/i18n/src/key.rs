//! Lookup keys of English texts. Shared with the build script.

/// Returns the lookup key of an English text, made by joining its words with hyphens:
/// `{count} agents wait.` becomes `count-agents-wait`.
pub fn text_key(english: &str) -> String {
    let words = english.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let key = words.collect::<Vec<_>>().join("-");
    // A Fluent id must start with a letter.
    if key.starts_with(|c: char| c.is_ascii_digit()) { format!("n{key}") } else { key }
}
