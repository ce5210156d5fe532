//! Checks that every user-facing text in the Rust sources has a message, and the reverse.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use acd::alarm;
use i18n::{Language, Message, localise_received, text_key};

use crate::catalogue::{message_files, messages};
use crate::lexer::{Token, tokenise};
use crate::workspace_root;

/// The source directories with user-facing text.
const USER_FACING_DIRS: &[&str] = &[
    "admin-tui/src",
    "crates/asterisk-setup/src",
    "crates/audio/src",
    "crates/backup/src",
    "crates/call-list/src",
    "crates/centre-file/src",
    "crates/cli/src",
    "crates/http-api/src/api/config",
    "crates/lab/src",
    "crates/i18n/src",
    "crates/sheet-writer/src",
    "crates/spreadsheet/src",
    "node/src/program",
    "quorumcall/src",
];
/// The names of functions that take a static English label and translate it when it is displayed.
const LABEL_FUNCTIONS: [&str; 4] = ["fact", "left", "right", "whole"];
/// The names of functions that take a static English label and translate it on display, but only in
/// the console's source files.
const CONSOLE_LABEL_FUNCTIONS: [&str; 3] = ["number", "text", "wide"];
/// The names of fields and functions whose string literals are user-facing even without `tr!`, as
/// in `why: "…"` or `Err("…".into())`.
const USER_FACING_IDENTIFIERS: [&str; 11] = [
    "Err",
    "detail",
    "error",
    "map_err",
    "no_result",
    "ok_or",
    "ok_or_else",
    "remedy",
    "say",
    "what",
    "why",
];
/// Source files that are exempt from translation, because they write to centre.toml or the sshd
/// log, both of which are in English.
const ENGLISH_ONLY_FILES: [&str; 2] = ["crates/cli/src/import/centre.rs", "quorumcall/src/ssh.rs"];
/// The source directories whose messages are produced in English and translated by the client that
/// displays them.
const TRANSLATED_ON_RECEIPT_DIRS: [&str; 8] = [
    "acd/src",
    "client/src",
    "crates/dialler/src",
    "crates/hours/src",
    "crates/storage/src",
    "crates/workforce/src",
    "node/src",
    "proto/src",
];
/// The sources of the errors of a channel's connection test, which the gateway translates.
const CONNECTION_TEST_DIRS: [&str; 5] = [
    "crates/gateway/src",
    "crates/http-api/src/api/admin",
    "crates/mail/src",
    "crates/messaging/src/telegram",
    "crates/upstream/src/outbound",
];
/// Source files that define user-facing errors.
const ERROR_FILES: [&str; 8] = [
    "acd/src/values/rejection/mod.rs",
    "/rejections.rs",
    "client/src/connection/error.rs",
    "client/src/connection/identity.rs",
    "client/src/certificates/new_key.rs",
    "node/src/identity/names.rs",
    "node/src/read_index.rs",
    "node/src/replica/state.rs",
];
/// The names of fields and functions that take the state machine's error descriptions, as in
/// `what: "a priority is listed twice"` or `limit("skills of an agent", …)`.
const REJECTION_TEXT_IDENTIFIERS: [&str; 7] =
    ["check_range", "in_range", "is_unsafe", "limit", "state", "what", "why"];

/// The names of the daemon's functions that build an error message from their string arguments.
const DAEMON_ERROR_FUNCTIONS: [&str; 11] = [
    "bad",
    "damaged",
    "elsewhere",
    "malformed",
    "nothing",
    "nowhere",
    "odd",
    "refusal",
    "refuse",
    "refused",
    "unsuitable",
];
/// Daemon modules whose errors need no translation, because they are only logged or sent to other
/// nodes.
const LOG_ONLY_MODULES: [&str; 5] = [
    "node/src/identity/handshake.rs",
    "node/src/metrics/",
    "node/src/peer_api/",
    "crates/storage/src/events/",
    "crates/storage/src/dashboard_snapshots/",
];
/// Error headings in the daemon that are never printed, and so need no translation.
const UNPRINTED_HEADINGS: [&str; 3] =
    ["records are missing", "the log cannot be replayed", "the node's certificate expires soon"];

/// Recursively reads the Rust source files under `dir` into `found`, keyed by path. Test code is
/// excluded.
fn collect_sources(dir: &Path, found: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(dir).expect("a folder") {
        let path = entry.expect("an entry").path();
        let name = path.file_name().expect("a name").to_string_lossy().into_owned();
        if path.is_dir() && !["tests", "testing"].contains(&name.as_str()) {
            collect_sources(&path, found);
        } else if name.ends_with(".rs") && !["tests.rs", "testing.rs"].contains(&name.as_str()) {
            let source = fs::read_to_string(&path).expect("a source");
            // Tests are at the end of a file or in separate files.
            let source =
                source.split("#[cfg(test)]\nmod tests {").next().expect("a part").to_owned();
            found.insert(path.display().to_string(), source);
        }
    }
}

/// Returns the user-facing sentences in `tokens` that are not wrapped in `tr!`. Each comes with a
/// flag that is `true` for a plain literal, and `false` for a `format!` string, which cannot be
/// looked up.
fn find_unmarked_sentences(tokens: &[Token]) -> Vec<(&str, bool)> {
    let mut found = Vec::new();
    for (at, token) in tokens.iter().enumerate() {
        let Token::Word(word) = token else { continue };
        let [Token::Sign('(' | ':'), rest @ ..] = &tokens[at + 1..] else { continue };
        let rest = match rest {
            [Token::Sign('&'), rest @ ..] => rest,
            // A closure: `|| "…"`, `|_| "…"`.
            [Token::Sign('|'), Token::Sign('|'), rest @ ..] => rest,
            [Token::Sign('|'), Token::Word(_), Token::Sign('|'), rest @ ..] => rest,
            _ => rest,
        };
        let (text, is_static) = match rest {
            [Token::Text(text), ..] => (text, true),
            [Token::Word(format), Token::Sign('!'), Token::Sign('('), Token::Text(text), ..]
                if format == "format" =>
            {
                (text, false)
            }
            _ => continue,
        };
        // Single words are codes or object kinds.
        let has_words = literal_fragments(text).any(|part| part.contains(char::is_alphabetic));
        if USER_FACING_IDENTIFIERS.contains(&word.as_str()) && has_words && text.contains(' ') {
            found.push((text.as_str(), is_static));
        }
    }
    found
}

/// Returns the string literals inside the parentheses at the start of `tokens`.
fn parenthesised_literals(tokens: &[Token]) -> Vec<&str> {
    let (mut texts, mut depth) = (Vec::new(), 0);
    for token in tokens {
        match token {
            Token::Sign('(') => depth += 1,
            Token::Sign(')') => depth -= 1,
            Token::Text(text) if depth > 0 => texts.push(text.as_str()),
            _ => {}
        }
        if depth == 0 {
            break;
        }
    }
    texts
}

/// Returns the literal fragments of a template, between its `{name}` placeholders.
fn literal_fragments(template: &str) -> impl Iterator<Item = &str> {
    template.split(['{', '}']).step_by(2)
}

/// Returns the path and tokens of each source file whose messages are produced in English and
/// translated by the client that displays them.
fn translated_on_receipt_sources(root: &Path) -> Vec<(String, Vec<Token>)> {
    let mut all = BTreeMap::new();
    TRANSLATED_ON_RECEIPT_DIRS.iter().for_each(|dir| collect_sources(&root.join(dir), &mut all));
    let by_hand = all.into_iter().filter(|(path, _)| !path.contains("/generated/"));
    by_hand.map(|(path, source)| (path, tokenise(&source))).collect()
}

/// Returns the path and tokens of each source file that contains user-facing text.
fn user_facing_sources() -> Vec<(String, Vec<Token>)> {
    sources_in(USER_FACING_DIRS)
}

fn sources_in(dirs: &[&str]) -> Vec<(String, Vec<Token>)> {
    let mut all = BTreeMap::new();
    dirs.iter().for_each(|dir| collect_sources(&workspace_root().join(dir), &mut all));
    all.into_iter().map(|(path, source)| (path, tokenise(&source))).collect()
}

/// Returns the string literals and doc comments in the given tokenised source files.
fn extract_strings(sources: Vec<(String, Vec<Token>)>) -> Vec<String> {
    let tokens = sources.into_iter().flat_map(|(_, tokens)| tokens);
    let texts = tokens.filter_map(|token| match token {
        Token::Text(text) => Some(text),
        _ => None,
    });
    texts.collect()
}

/// Returns the ids that the sources under `dir` pass to `error_text!`.
pub fn error_ids(dir: &str) -> BTreeSet<String> {
    let mut sources = BTreeMap::new();
    collect_sources(&workspace_root().join(dir), &mut sources);
    let calls = sources.values().flat_map(|source| source.split("error_text!(").skip(1));
    calls.filter_map(|call| call.split('"').nth(1)).map(str::to_owned).collect()
}

/// Returns a message's current English text and the wordings used by earlier releases, with
/// placeholders written as `{name}`. `fluent` is the message's Fluent source.
fn wordings(id: &str, fluent: &str) -> Vec<String> {
    let released = fluent.lines().filter(|line| line.trim_start().starts_with(".released"));
    let released = released.filter_map(|line| Some(line.split_once(" = ")?.1.to_owned()));
    released.chain([Message::with_id(id).expect("a message").english().to_owned()]).collect()
}

#[test]
fn every_label_has_a_message() {
    for (path, tokens) in user_facing_sources() {
        for three in tokens.windows(3) {
            let [Token::Word(word), Token::Sign('('), Token::Text(text)] = three else { continue };
            let in_console =
                path.contains("/admin-tui/src/") && CONSOLE_LABEL_FUNCTIONS.contains(&&**word);
            if (in_console || LABEL_FUNCTIONS.contains(&&**word))
                && text.contains(char::is_alphabetic)
            {
                assert!(
                    Message::with_text(text).is_some(),
                    "{path}: {text:?} is not in labels.ftl"
                );
            }
        }
    }
}

#[test]
fn every_alarm_text_is_translated() {
    for template in alarm::SENTENCES {
        let text = literal_fragments(template).collect::<Vec<_>>().join("x7");
        assert_ne!(Language::Ukrainian.scope(|| localise_received(&text)), text);
    }
}

#[test]
fn every_message_is_used() {
    let (mut keys, mut written_texts) = (error_ids("crates/http-api/src"), String::new());
    for sources in [user_facing_sources(), sources_in(&CONNECTION_TEST_DIRS)] {
        keys.extend(extract_strings(sources).iter().map(|text| text_key(text)));
    }
    for text in extract_strings(translated_on_receipt_sources(&workspace_root())) {
        // A prefix or suffix of a text is also looked up on its own.
        let ends = text.match_indices([':', ';']);
        let parts = ends.flat_map(|(at, _)| [text.get(..at), text.get(at + 2..)]).flatten();
        keys.extend(parts.chain([text.as_str()]).map(text_key));
        written_texts += &format!("{text}\n");
    }
    let is_written = |template: &str| {
        let parts = literal_fragments(template)
            .map(|part| part.trim_matches(|c: char| !c.is_alphanumeric()));
        template.contains('{') && { parts }.all(|part| written_texts.contains(part))
    };
    let mut unused = Vec::new();
    // Libraries and the operating system write the texts in `system.ftl`.
    for file in message_files("en").iter().filter(|file| *file != "system.ftl") {
        for (id, fluent) in messages("en", file) {
            let occurs = |text: &String| keys.contains(&text_key(text)) || is_written(text);
            if !keys.contains(&id) && !wordings(&id, &fluent).iter().any(occurs) {
                unused.push(id);
            }
        }
    }
    assert!(unused.is_empty(), "no source uses {unused:#?}");
}

#[test]
fn no_user_facing_sentence_is_untranslated() {
    for (path, found) in user_facing_sources() {
        if ENGLISH_ONLY_FILES.iter().any(|english| path.ends_with(english)) {
            continue;
        }
        let failures = (3..found.len()).filter(|at| {
            let [kind, new] = ["Failure", "new"].map(|word| Token::Word(word.to_owned()));
            (&found[at - 3], &found[*at]) == (&kind, &new)
        });
        let told = failures.flat_map(|at| parenthesised_literals(&found[at + 1..]));
        let told = told.filter(|text| {
            text.contains(' ')
                && literal_fragments(text).any(|part| part.contains(char::is_alphabetic))
        });
        let told = told.map(|text| (text, true));
        for (text, is_static) in find_unmarked_sentences(&found).into_iter().chain(told) {
            let is_translated = is_static && Message::with_text(text).is_some();
            assert!(is_translated, "{path}: {text:?} is written without tr!");
        }
    }
}

#[test]
fn unmarked_sentences_are_found() {
    let source =
        "Failure { what: \"it is late\", why: format!(\"{a} is {b}\"), remedy: tr!(\"go-on\") }
        Err(\"code\"); say(&format!(\"{a}: {b}\")); other(\"a name\");
        a.ok_or_else(|| \"no a\".into()); b.map_err(|_| \"no b\"); c.map_err(|why| why.text)";
    let found = tokenise(source);
    assert_eq!(
        find_unmarked_sentences(&found),
        [("it is late", true), ("{a} is {b}", false), ("no a", true), ("no b", true)]
    );
}

#[test]
fn rejections_and_errors_are_translated_on_receipt() {
    for (path, tokens) in translated_on_receipt_sources(&workspace_root()) {
        let has_errors = ERROR_FILES.iter().any(|file| path.ends_with(file));
        let is_centre = path.contains("acd/src/")
            && ["/apply", "src/config/", "values/text.rs"].iter().any(|part| path.contains(part));
        for three in tokens.windows(3) {
            let [Token::Word(word), Token::Sign('(' | ':' | '='), Token::Text(text)] = three else {
                continue;
            };
            let is_read = match word.as_str() {
                "error" => has_errors,
                // Single words are object kinds.
                word => {
                    is_centre && REJECTION_TEXT_IDENTIFIERS.contains(&word) && text.contains(' ')
                }
            };
            let has_words = literal_fragments(text).any(|part| part.contains(char::is_alphabetic));
            if is_read && has_words {
                // `Debug` puts a value in quotation marks.
                let text = &text.replace("{text:?}", "\"{text}\"");
                let text = literal_fragments(text).collect::<Vec<_>>().join("x7");
                let translated =
                    Language::Ukrainian.scope(|| localise_received(&text).into_owned());
                assert_ne!(translated, text, "{path}");
            }
        }
    }
}

#[test]
fn wrong_method_reasons_are_translated() {
    let functions = ["node_only_metadata", "nodes_only", "via_dedicated_method"];
    for (path, tokens) in translated_on_receipt_sources(&workspace_root()) {
        for (at, token) in tokens.iter().enumerate() {
            if matches!(token, Token::Word(word) if functions.contains(&word.as_str())) {
                for text in parenthesised_literals(&tokens[at + 1..]) {
                    assert!(Message::with_text(text).is_some(), "{path}: {text:?} has no message");
                }
            }
        }
    }
}

#[test]
fn daemon_errors_are_translated_when_printed() {
    let is_seen = |path: &str| {
        (path.contains("node/src/") || path.contains("crates/storage/src/"))
            && !LOG_ONLY_MODULES.iter().any(|unseen| path.contains(unseen))
    };
    for (path, tokens) in translated_on_receipt_sources(&workspace_root()) {
        if !is_seen(&path) {
            continue;
        }
        let explains = |at: usize| match &tokens[at] {
            // `Explanation::new(…)`
            Token::Word(word) if word == "new" => {
                at >= 3 && tokens[at - 3] == Token::Word("Explanation".into())
            }
            Token::Word(word) => DAEMON_ERROR_FUNCTIONS.contains(&word.as_str()),
            _ => false,
        };
        for at in (0..tokens.len()).filter(|at| explains(*at)) {
            for text in parenthesised_literals(&tokens[at + 1..]) {
                // Single words are codes or placeholders.
                let is_sentence = literal_fragments(text)
                    .any(|part| part.trim_matches(|c: char| !c.is_alphanumeric()).contains(' '));
                if !is_sentence || UNPRINTED_HEADINGS.contains(&text) {
                    continue;
                }
                let text = literal_fragments(text).collect::<Vec<_>>().join("x7");
                let translated =
                    Language::Ukrainian.scope(|| localise_received(&text).into_owned());
                assert_ne!(translated, text, "{path}");
            }
        }
    }
}

#[test]
fn every_status_of_a_node_has_an_id() {
    let constructors = "aborted already_exists cancelled data_loss deadline_exceeded \
        failed_precondition internal invalid_argument new not_found out_of_range permission_denied \
        resource_exhausted unauthenticated unavailable unimplemented unknown with_metadata";
    let mut sources = BTreeMap::new();
    collect_sources(&workspace_root().join("node/src"), &mut sources);
    for (path, source) in sources {
        let converts_to_status = source.contains("for Status {");
        for tokens in tokenise(&source).windows(4) {
            if let [Token::Word(of), Token::Sign(':'), Token::Sign(':'), Token::Word(name)] = tokens
                && (of == "Status" || of == "Self" && converts_to_status && name != "new")
            {
                let is_constructor = constructors.split(' ').any(|it| it == name);
                assert!(!is_constructor, "{path}: replace Status::{name}; see node/src/errors.rs");
            }
        }
    }
}
