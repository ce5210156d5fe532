//! The files in `texts/`, embedded in the binary.

use crate::Language;

/// Returns the contents of a language's Fluent files. The list is empty for English, which the
/// build script compiles instead.
pub fn messages(language: Language) -> &'static [&'static str] {
    match language {
        Language::English => &[],
        Language::Ukrainian => include!(concat!(env!("OUT_DIR"), "/uk.rs")),
        Language::Russian => include!(concat!(env!("OUT_DIR"), "/ru.rs")),
    }
}

/// Returns the translated explanations of error codes, with one section per code. Returns `None`
/// for English, whose texts are in `docs/errors.md`.
pub fn error_explanations(language: Language) -> Option<&'static str> {
    match language {
        Language::English => None,
        Language::Ukrainian => Some(include_str!("../texts/uk/errors.md")),
        Language::Russian => Some(include_str!("../texts/ru/errors.md")),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    /// Returns the commands, settings and values enclosed in backticks in `text`, including
    /// duplicates.
    fn code_spans(text: &str) -> Vec<String> {
        let quotes = text.split('`').skip(1).step_by(2);
        let in_a_line = |quote: &str| quote.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut quotes: Vec<_> = quotes.map(in_a_line).collect();
        quotes.sort();
        quotes
    }

    #[test]
    fn every_message_file_is_embedded() {
        for language in [Language::Ukrainian, Language::Russian] {
            let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("texts").join(language.code());
            let files = fs::read_dir(dir).expect("a folder").count();
            let others = ["errors.md"].len();
            assert_eq!(messages(language).len() + others, files, "{language:?}");
        }
    }

    #[test]
    fn translated_error_explanations_keep_all_quoted_terms() {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/errors");
        let files = fs::read_dir(dir).expect("a folder").map(|file| file.expect("a file").path());
        let files: Vec<_> = files.filter(|path| path.is_file()).collect();
        assert!(!files.is_empty());
        for language in [Language::Ukrainian, Language::Russian] {
            let all = error_explanations(language).expect("a translation");
            for path in &files {
                let code = path.file_stem().and_then(|name| name.to_str()).expect("a code");
                let heading = format!("\n# {code}\n");
                let (_, told) = all.split_once(&heading).unwrap_or_else(|| panic!("{code}"));
                let told = told.split("\n# ").next().unwrap_or_default();
                let english = fs::read_to_string(path).expect("a text");
                assert_eq!(code_spans(told), code_spans(&english), "{code} in {language:?}");
            }
        }
    }
}
