//! Translations of the web app's strings.

use i18n::{Language, text_key};

const IN_UKRAINIAN: &str = include_str!("../../../../crates/i18n/texts/uk/pages.ftl");
const IN_RUSSIAN: &str = include_str!("../../../../crates/i18n/texts/ru/pages.ftl");

/// Translates an English UI string. Strings without a translation, such as names and user text, are
/// returned unchanged.
pub fn translate(language: Language, english: &str) -> String {
    let texts = match language {
        Language::English => return english.to_owned(),
        Language::Ukrainian => IN_UKRAINIAN,
        Language::Russian => IN_RUSSIAN,
    };
    let id = text_key(english);
    let translation = texts.lines().find_map(|line| line.strip_prefix(&*id)?.strip_prefix(" = "));
    translation.unwrap_or(english).to_owned()
}

/// Returns the language's native name.
pub fn native_name(language: Language) -> &'static str {
    match language {
        Language::English => "English",
        Language::Ukrainian => "Українська",
        Language::Russian => "Русский",
    }
}
