//! The catalogue of error codes, with meanings and remedies.
//!
//! The English texts are in `docs/errors.md`, whose other parts [`reference_page`] generates.
//! Translations are in `crates/i18n/texts/`, one file per language.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use cli::ErrorCode;
use i18n::{Language, rejection_message, tr};
use node::program::exit_code;

/// The written text under each heading of the reference.
static ENGLISH_TEXTS: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| {
    let sections = include_str!("../../docs/errors.md").split("\n#").skip(1);
    let sections = sections.filter_map(|section| section.split_once('\n'));
    sections
        .map(|(heading, body)| (heading.trim_matches(['#', ' ', '`']), written_text(body)))
        .collect()
});

/// Removes the generated message and exit code from the start of a section.
fn written_text(body: &str) -> &str {
    [("> ", "\n\n"), ("Exit code ", ". ")].into_iter().fold(
        body.trim_start(),
        |text, (start, end)| {
            text.strip_prefix(start)
                .and_then(|rest| rest.split_once(end))
                .map_or(text, |(_, rest)| rest)
        },
    )
}

fn english_text(heading: &str) -> &'static str {
    ENGLISH_TEXTS.get(heading).copied().unwrap_or_default()
}

/// An error code with its documentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErrorEntry {
    /// The error code, such as `E-DISK` or `stale-revision`.
    pub code: &'static str,
    /// The process exit code for this error. `None` if the error appears only in responses, logs or
    /// diagnostic findings, or if the exit code depends on the command.
    pub exit_code: Option<u8>,
    /// The error's meaning and remedy, in Markdown.
    pub text: &'static str,
}

impl ErrorEntry {
    /// Returns the message template of a rejection code as a Markdown block quote. Returns an empty
    /// string if the code is not a rejection or the current language is not English.
    pub fn quoted_message(&self) -> String {
        let is_english = Language::current() == Language::English;
        let message = rejection_message(self.code).filter(|_| is_english);
        message.map_or_else(String::new, |message| format!("> {}\n\n", message.english()))
    }

    /// Returns the error's meaning and remedy in the current language.
    pub fn localised_text(&self) -> &'static str {
        find_translation(self.code).unwrap_or(self.text)
    }
}

/// Looks up the translated error documentation under `heading`, which is an error code or a section
/// title. Returns `None` if the current language is English.
fn find_translation(heading: &str) -> Option<&'static str> {
    let all = i18n::error_explanations(Language::current())?;
    all.split("\n# ").find_map(|part| part.strip_prefix(heading)?.strip_prefix("\n\n"))
}

/// Returns the title and introduction of a section of the error reference, in the current language.
fn section_heading(title: &'static str) -> (&'static str, &'static str) {
    match find_translation(title) {
        Some(part) => part.split_once("\n\n").unwrap_or((part.trim_end(), "")),
        None => (title, english_text(title)),
    }
}

/// A section of the error reference, listing the error codes of one component.
struct Section {
    title: &'static str,
    entries: &'static [&'static str],
}

impl Section {
    fn entries(&self) -> impl Iterator<Item = ErrorEntry> {
        self.entries.iter().map(|&code| ErrorEntry {
            code,
            exit_code: exit_code(code),
            text: english_text(code),
        })
    }
}

/// Builds a slice of error codes, from the list that `acd::refusal_codes!` passes.
macro_rules! entries {
    ($($code:literal;)+) => {
        &[$($code),+]
    };
}

/// The sections of the error reference. They cover every error code except the CLI's own, which are
/// in [`ErrorCode`].
const SECTIONS: &[Section] = &[
    Section { title: "Command rejections", entries: acd::refusal_codes!(entries) },
    Section {
        title: "HTTP API errors",
        entries: entries! {
            "bad-request";
            "key-missing";
            "key-not-good";
            "not-signed-in";
            "wrong-password";
            "invitation-over";
            "foreign-origin";
            "no-session";
            "too-late";
            "file-owned";
            "number-not-callable";
            "not-found";
            "original-gone";
            "source-unavailable";
            "method-not-allowed";
            "idempotency-key-missing";
            "body-too-large";
            "too-many-requests";
            "events-gone";
            "unavailable";
            "query-timeout";
            "export-incomplete";
            "outcome-unknown";
            "node-failed";
        },
    },
    Section {
        title: "Errors of `quorumcall node`: identity",
        entries: entries! {
            "E-IDENTITY-FILE";
            "E-CERTIFICATE-BAD";
            "E-CERTIFICATE-NAMELESS";
            "E-CERTIFICATE-FOREIGN";
            "E-OTHER-CLUSTER";
            "E-NAME-RESERVED";
            "E-VALIDITY";
            "E-ADDRESS-UNSPECIFIED";
            "E-FOUNDED-BEFORE";
            "E-TOKEN-MALFORMED";
            "E-JOIN-REFUSED";
            "E-JOIN-OTHER-CLUSTER";
            "E-JOIN-AUTHORITY";
            "E-JOIN-NO-ANSWER";
            "E-JOIN-UNREACHABLE";
            "E-JOIN-ANSWER";
            "E-JOIN-FOLDER";
            "E-JOIN-FILE";
            "E-SIGNING-REQUEST";
            "E-CRYPTO";
            "E-PEER-NAMELESS";
            "E-PEER-CLUSTER";
            "E-PEER-FOREIGN";
            "E-PEER-OTHER";
            "E-PEER-DATE";
            "E-PEER-PROTOCOL";
            "E-PEER-REFUSES";
            "E-PEER-BROKEN";
        },
    },
    Section {
        title: "Errors of `quorumcall node`: configuration",
        entries: entries! {
            "E-CONFIG-FILE";
            "E-CONFIG-SYNTAX";
            "E-CONFIG-VALUE";
        },
    },
    Section {
        title: "Errors of `quorumcall node`: bootstrap and startup",
        entries: entries! {
            "E-IDENTITY-EXISTS";
            "E-FOUND-NOT-EMPTY";
            "E-FOUND-FOLDER";
            "E-SETUP-MISMATCH";
            "E-LISTEN-IN-USE";
            "E-LISTEN-ELSEWHERE";
            "E-LISTEN-FORBIDDEN";
            "E-LISTEN";
            "E-METRICS-IN-USE";
            "E-METRICS-LISTEN";
            "E-NO-MEMBERS";
            "E-RAFT-START";
            "E-NODE-ENDED";
            "E-FAULT";
            "E-LOG-FILTER";
        },
    },
    Section {
        title: "Node recovery and backups",
        entries: entries! {
            "E-CHECK-STATE";
            "E-CHECK-RECORDS";
            "E-CHECK-CERTIFICATE";
            "E-RECOVER-UNFINISHED";
            "E-RECOVER-FOLDER";
            "E-RECOVER-DOUBTFUL";
            "E-RECOVER-NOTHING";
            "E-RECOVER-UNSUITABLE";
            "E-RECOVER-BEHIND";
            "E-RECOVER-QUORUM";
            "E-RECOVER-SURVIVOR";
            "E-FOLDER-OWNER";
            "E-BACKUP-FILE";
            "E-BACKUP-NOT-EMPTY";
            "E-BACKUP-ADMIN";
            "E-BACKUP-NO-CA";
            "E-ERASED-LIST";
            "E-ERASED-MISSING";
            "E-PASSPHRASE-MISSING";
            "E-PASSPHRASE-WRONG";
        },
    },
    Section {
        title: "Node storage",
        entries: entries! {
            "E-DISK";
            "E-NEWER-FORMAT";
            "E-OLDER-FORMAT";
            "E-MARKER-EXISTS";
            "E-NO-MARKER";
            "E-MARKER-DAMAGED";
            "E-MARKER-OF-ANOTHER";
            "E-LOG-DAMAGED";
            "E-STRANGE-FILE";
            "E-LOG-IN-USE";
            "E-LOG-REFUSED";
            "E-SNAPSHOT-DAMAGED";
            "E-RULES-UNKNOWN";
            "E-SNAPSHOT-REFUSED";
            "E-SEGMENT-DAMAGED";
            "E-SEGMENT-MISSING";
            "E-SEGMENT-OUT-OF-ORDER";
            "E-INDEX";
            "E-UNINDEXED";
            "E-BAD-CURSOR";
        },
    },
];

/// Returns each process exit code with its localised meaning.
fn exit_codes() -> [(u8, &'static str); 6] {
    [
        (1, tr!("exit-code-rejected")),
        (2, tr!("exit-code-usage")),
        (3, tr!("exit-code-unavailable")),
        (4, tr!("exit-code-unknown")),
        (5, tr!("exit-code-denied")),
        (130, tr!("exit-code-interrupted")),
    ]
}

/// Returns the CLI's error codes.
fn cli_entries() -> impl Iterator<Item = ErrorEntry> {
    ErrorCode::ALL.iter().map(|code| ErrorEntry {
        code: code.as_str(),
        exit_code: Some(code.exit_code()),
        text: english_text(code.as_str()),
    })
}

/// Returns all error codes, in the order of the error reference.
pub fn all_entries() -> impl Iterator<Item = ErrorEntry> {
    cli_entries().chain(SECTIONS.iter().flat_map(Section::entries))
}

/// Returns an error code's documentation as Markdown, or `None` if the code is unknown.
pub fn text(code: &str) -> Option<&'static str> {
    all_entries().find(|entry| entry.code == code).map(|entry| entry.text)
}

/// Returns the error reference as Markdown.
pub fn reference_page() -> String {
    let (title, introduction) = section_heading("Errors");
    let mut page =
        format!("# {title}\n\n{introduction}\n## {}\n\n", tr!("errors-heading-exit-codes"));
    page += &render_index();
    page += &format!("\n## {}\n", tr!("errors-heading-cli"));
    cli_entries().for_each(|entry| page += &format_as_section(&entry));
    for section in SECTIONS {
        let (title, introduction) = section_heading(section.title);
        page += &format!("\n## {title}\n");
        if !introduction.is_empty() {
            page += &format!("\n{introduction}");
        }
        section.entries().for_each(|entry| page += &format_as_section(&entry));
    }
    page
}

/// Renders a Markdown table of the error codes, grouped by exit code.
fn render_index() -> String {
    let mut by_exit_code: BTreeMap<u8, Vec<String>> = BTreeMap::new();
    for ErrorEntry { code, exit_code, .. } in all_entries() {
        if let Some(exit_code) = exit_code {
            let link = format!("[{code}](#{})", code.to_lowercase());
            by_exit_code.entry(exit_code).or_default().push(link);
        }
    }
    let [code, meaning, errors] =
        [tr!("errors-column-exit-code"), tr!("errors-column-meaning"), tr!("errors-column-errors")];
    let mut table = format!("| {code} | {meaning} | {errors} |\n|---|---|---|\n");
    for (exit_code, meaning) in exit_codes() {
        let links = by_exit_code.remove(&exit_code).unwrap_or_default().join(", ");
        table += &format!("| {exit_code} | {meaning} | {links} |\n");
    }
    table
}

fn format_as_section(entry: &ErrorEntry) -> String {
    let ErrorEntry { code, exit_code, .. } = entry;
    let heading = if code.starts_with("E-") { (*code).to_owned() } else { format!("`{code}`") };
    let exit_code =
        exit_code.map(|code| tr!("errors-exit-code-sentence", code) + " ").unwrap_or_default();
    format!("\n### {heading}\n{}{exit_code}{}", entry.quoted_message(), entry.localised_text())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;
    use std::path::Path;

    use super::*;

    /// Adds every word, including hyphenated ones, in the source files under `dir` to `words`.
    fn collect_words(dir: &Path, words: &mut BTreeSet<String>) {
        for entry in fs::read_dir(dir).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                collect_words(&path, words);
            } else if path.extension().is_some_and(|extension| extension == "rs")
                && !path.ends_with("program/exit_codes.rs")
            {
                // `exit_codes.rs` lists error codes without producing any.
                let source = fs::read_to_string(path).expect("a source");
                let is_part = |c: char| c.is_ascii_alphanumeric() || c == '-';
                words.extend(source.split(|c| !is_part(c)).map(str::to_owned));
            }
        }
    }

    #[test]
    fn codes_and_texts_correspond_one_to_one() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let codes: BTreeSet<String> = all_entries().map(|entry| entry.code.to_owned()).collect();
        assert_eq!(codes.len(), all_entries().count(), "each code has one row");
        // The reference's own test finds texts without a code.
        assert_eq!(all_entries().find(|entry| entry.text.is_empty()), None);
        let mut used = BTreeSet::new();
        let parents = [root.clone(), root.join("crates")].into_iter();
        let members = parents.flat_map(|dir| fs::read_dir(dir).expect("a directory"));
        for member in members.map(|entry| entry.expect("an entry").path()) {
            // This package lists the codes and the fault tests expect them; neither produces them.
            let is_excluded =
                ["quorumcall", "chaos-tests"].iter().any(|name| member.ends_with(name));
            if member.join("Cargo.toml").exists() && !is_excluded {
                collect_words(&member.join("src"), &mut used);
            }
        }
        let unused: Vec<_> = codes.difference(&used).collect();
        assert!(unused.is_empty(), "no program has these codes: {unused:?}");
        let is_code = |word: &&String| {
            word.len() > 2
                && word.starts_with("E-")
                && word.bytes().all(|b| b.is_ascii_uppercase() || b == b'-')
        };
        let unexplained: Vec<_> =
            used.iter().filter(is_code).filter(|word| !codes.contains(*word)).collect();
        assert!(unexplained.is_empty(), "without a row: {unexplained:?}");
    }

    /// Returns the code spans and link targets in Markdown `text`. Translations must leave them
    /// unchanged.
    fn verbatim_spans(text: &str) -> Vec<String> {
        let quotes = text.split('`').skip(1).step_by(2);
        let links = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        let in_a_line = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut spans: Vec<_> = quotes.chain(links).map(in_a_line).collect();
        spans.sort();
        spans
    }

    #[test]
    fn translations_preserve_code_spans_and_links() {
        for language in [Language::Ukrainian, Language::Russian] {
            let all_texts = i18n::error_explanations(language).expect("a translation");
            language.scope(|| {
                for entry in all_entries() {
                    let translation =
                        find_translation(entry.code).unwrap_or_else(|| panic!("{entry:?}"));
                    assert_eq!(
                        verbatim_spans(translation),
                        verbatim_spans(entry.text),
                        "{}",
                        entry.code
                    );
                }
                for title in SECTIONS.iter().map(|section| section.title).chain(["Errors"]) {
                    assert!(find_translation(title).is_some(), "{title}");
                }
            });
            let headings = all_texts.split("\n# ").skip(1).count();
            assert_eq!(
                headings,
                all_entries().count() + SECTIONS.len() + 1,
                "none is left of an old text"
            );
        }
    }

    #[test]
    fn cli_and_daemon_agree_on_exit_codes() {
        for entry in cli_entries() {
            let daemon = exit_code(entry.code);
            assert!(daemon.is_none() || daemon == entry.exit_code, "{entry:?}: {daemon:?}");
        }
    }

    #[test]
    fn every_exit_code_is_documented() {
        for entry in all_entries() {
            let is_known = |code| exit_codes().iter().any(|(listed, _)| *listed == code);
            assert!(entry.exit_code.is_none_or(is_known), "{entry:?}");
        }
    }
}
