//! Translations of the web app's strings.

use language::{Language, id};

const IN_UKRAINIAN: &str = include_str!("../../../../language/texts/uk/pages.ftl");
const IN_RUSSIAN: &str = include_str!("../../../../language/texts/ru/pages.ftl");

/// Translates an English UI string. Strings without a translation, such as names and user text, are
/// returned unchanged.
pub fn in_language(language: Language, english: &str) -> String {
    let texts = match language {
        Language::English => return english.to_owned(),
        Language::Ukrainian => IN_UKRAINIAN,
        Language::Russian => IN_RUSSIAN,
    };
    let id = id(english);
    let said = texts.lines().find_map(|line| line.strip_prefix(&*id)?.strip_prefix(" = "));
    said.unwrap_or(english).to_owned()
}

/// Returns the language's native name.
pub fn own_name(language: Language) -> &'static str {
    match language {
        Language::English => "English",
        Language::Ukrainian => "Українська",
        Language::Russian => "Русский",
    }
}
