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

    #[test]
    fn every_message_file_is_embedded() {
        for language in [Language::Ukrainian, Language::Russian] {
            let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("texts").join(language.code());
            let files = fs::read_dir(dir).expect("a folder").count();
            let others = ["errors.md"].len();
            assert_eq!(messages(language).len() + others, files, "{language:?}");
        }
    }
}
