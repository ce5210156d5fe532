//! Selects the output language of a command.

use std::ffi::OsString;
use std::io::{self, IsTerminal};

use crate::{Language, tr};

/// Selects and sets the output language of this process.
///
/// Uses `requested` if given. Otherwise uses the locale's language on a terminal, and English for
/// files and pipes. JSON output and its errors are always in English.
pub fn select_language(requested: Option<Language>, is_json: bool) {
    // Errors may be redirected to a file while output goes to the terminal.
    let is_read_here = || io::stdout().is_terminal() && io::stderr().is_terminal();
    let chosen = match is_json {
        true => None,
        false => requested.or_else(|| is_read_here().then(language_from_env).flatten()),
    };
    chosen.unwrap_or(Language::English).set_global();
}

/// Sets the language from the raw command line before it is parsed, so that parse errors are
/// translated too.
pub fn set_language_from_args(args: &[OsString]) {
    let (language, is_json) = scan_language_args(args);
    select_language(language, is_json);
}

/// Parses the language code passed to `--lang`.
///
/// # Errors
///
/// Returns a message that lists the valid codes.
pub fn parse_language(text: &str) -> Result<Language, String> {
    Language::parse(text).ok_or_else(|| tr!("language-invalid-choice").into())
}

/// Returns the language specified anywhere on a command line, and whether JSON output is requested.
fn scan_language_args(args: &[OsString]) -> (Option<Language>, bool) {
    let words = args.iter().map(|word| word.to_str().unwrap_or_default());
    let words: Vec<_> = words.take_while(|word| *word != "--").collect();
    let value = |option: &str| {
        words.iter().enumerate().find_map(|(at, word)| match word.strip_prefix(option)? {
            "" => words.get(at + 1).copied(),
            value => value.strip_prefix('='),
        })
    };
    let is_json = words.contains(&"-ojson")
        || ["-o", "--output"].into_iter().any(|option| value(option) == Some("json"));
    (value("--lang").and_then(Language::parse), is_json)
}

/// Returns the language selected by the locale environment variables, or `None` if it is
/// unsupported or the locale does not use UTF-8.
fn language_from_env() -> Option<Language> {
    let first = |names: [&str; 3]| {
        names.into_iter().filter_map(std::env::var_os).find(|value| !value.is_empty())
    };
    let letters = first(["LC_ALL", "LC_CTYPE", "LANG"])?.to_string_lossy().to_lowercase();
    let messages = first(["LC_ALL", "LC_MESSAGES", "LANG"])?;
    let is_utf8 = letters.contains("utf-8") || letters.contains("utf8");
    is_utf8.then(|| Language::of_locale(&messages.to_string_lossy())).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn language_is_found_in_invalid_command_line() {
        for (line, language, is_json) in [
            ("site drian --lang uk", Some(Language::Ukrainian), false),
            ("--lang=ru site drian", Some(Language::Russian), false),
            ("site drian --lang uk -o json", Some(Language::Ukrainian), true),
            ("site drian --output=json", None, true),
            ("site drian -ojson", None, true),
            ("site drian --lang", None, false),
            ("site drian --lang xx -o table", None, false),
            ("site drian -- --lang uk", None, false),
        ] {
            let words: Vec<_> = line.split(' ').map(OsString::from).collect();
            assert_eq!(scan_language_args(&words), (language, is_json), "{line}");
        }
    }
}
