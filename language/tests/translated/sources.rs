//! Checks that every user-facing text in the Rust sources has a message, and the reverse.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use acd::alarm;
use language::{Language, Message, received, text_key};

use crate::catalogue::{files, messages};
use crate::lexer::{Token, tokens};
use crate::root;

/// The source directories with user-facing text.
const SOURCES: [&str; 5] =
    ["admin-tui/src", "lab/src", "language/src", "node/src/program", "quorumcall/src"];
/// Functions that take a static text and translate it when it is displayed.
const TAKES_TEXT: [&str; 4] = ["fact", "left", "right", "whole"];
/// Further such functions in the console.
const TAKES_TEXT_IN_CONSOLE: [&str; 3] = ["number", "text", "wide"];
/// Fields and functions whose texts are user-facing even without a marker, as in `why: "…"` or
/// `Err("…".into())`.
const READ: [&str; 11] = [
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
/// Files that write to centre.toml or to the sshd log, both of which are in English.
const ENGLISH: [&str; 2] = ["admin-tui/src/import/centre.rs", "quorumcall/src/ssh.rs"];
/// The source directories whose messages are translated on receipt.
const WRITES: [&str; 5] = ["acd/src", "client/src", "hours/src", "node/src", "proto/src"];
/// Files that define user-facing errors.
const ERRORS: [&str; 7] = [
    "acd/src/rejection.rs",
    "client/src/error.rs",
    "client/src/identity.rs",
    "client/src/new_key.rs",
    "node/src/identity/names.rs",
    "node/src/read_index.rs",
    "node/src/replica/state.rs",
];
/// Fields and functions through which the state machine describes an error, as in
/// `what: "a priority is listed twice"` or `limit("skills of an agent", …)`.
const SAYS: [&str; 7] = ["check_range", "in_range", "is_unsafe", "limit", "state", "what", "why"];

/// Daemon functions that build an error, or part of one, from their string arguments.
const EXPLAINS: [&str; 11] = [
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
/// Daemon modules whose errors appear only in logs or go to other nodes.
const UNSEEN: [&str; 5] = [
    "node/src/identity/handshake.rs",
    "node/src/metrics/",
    "node/src/peer_api/",
    "node/src/storage/events/",
    "node/src/storage/dashboard_snapshots/",
];
/// Error texts that are never printed: the headings of findings.
const UNPRINTED: [&str; 3] =
    ["records are missing", "the log cannot be replayed", "the node's certificate expires soon"];

/// Collects the sources under a directory by path, excluding tests.
fn sources(folder: &Path, found: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        let name = path.file_name().expect("a name").to_string_lossy().into_owned();
        if path.is_dir() && !["tests", "testing"].contains(&name.as_str()) {
            sources(&path, found);
        } else if name.ends_with(".rs") && name != "tests.rs" {
            let source = fs::read_to_string(&path).expect("a source");
            // Tests are at the end of a file or in separate files.
            let source =
                source.split("#[cfg(test)]\nmod tests {").next().expect("a part").to_owned();
            found.insert(path.display().to_string(), source);
        }
    }
}

/// Returns user-facing sentences that are not marked for translation. The flag is false for
/// sentences built with `format!`, which cannot be looked up.
fn unmarked(tokens: &[Token]) -> Vec<(&str, bool)> {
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
        let has_words = literals(text).any(|part| part.contains(char::is_alphabetic));
        if READ.contains(&word.as_str()) && has_words && text.contains(' ') {
            found.push((text.as_str(), is_static));
        }
    }
    found
}

/// Returns the string literals inside the parentheses at the start of `tokens`.
fn in_parentheses(tokens: &[Token]) -> Vec<&str> {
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

/// Returns the literal parts between a text's placeholders.
fn literals(text: &str) -> impl Iterator<Item = &str> {
    text.split(['{', '}']).step_by(2)
}

/// Returns the path and tokens of each source whose texts are translated on receipt.
fn written(root: &Path) -> Vec<(String, Vec<Token>)> {
    let mut all = BTreeMap::new();
    WRITES.iter().for_each(|folder| sources(&root.join(folder), &mut all));
    let by_hand = all.into_iter().filter(|(path, _)| !path.contains("/generated/"));
    by_hand.map(|(path, source)| (path, tokens(&source))).collect()
}

/// Returns the path and tokens of each source with user-facing text.
fn displayed() -> Vec<(String, Vec<Token>)> {
    let mut all = BTreeMap::new();
    SOURCES.iter().for_each(|dir| sources(&root().join(dir), &mut all));
    all.into_iter().map(|(path, source)| (path, tokens(&source))).collect()
}

/// Returns the string literals and doc comments of the given sources.
fn texts(sources: Vec<(String, Vec<Token>)>) -> Vec<String> {
    let tokens = sources.into_iter().flat_map(|(_, tokens)| tokens);
    let texts = tokens.filter_map(|token| match token {
        Token::Text(text) => Some(text),
        _ => None,
    });
    texts.collect()
}

/// Returns the current and released wordings of a message, with placeholders written as `{name}`.
fn wordings(id: &str, fluent: &str) -> Vec<String> {
    let released = fluent.lines().filter(|line| line.trim_start().starts_with(".released"));
    let released = released.filter_map(|line| Some(line.split_once(" = ")?.1.to_owned()));
    released.chain([Message::with_id(id).expect("a message").english().to_owned()]).collect()
}

#[test]
fn every_label_has_a_message() {
    for (path, tokens) in displayed() {
        for three in tokens.windows(3) {
            let [Token::Word(word), Token::Sign('('), Token::Text(text)] = three else { continue };
            let in_console = path.contains("/console/") && TAKES_TEXT_IN_CONSOLE.contains(&&**word);
            if (in_console || TAKES_TEXT.contains(&&**word)) && text.contains(char::is_alphabetic) {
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
        let text = literals(template).collect::<Vec<_>>().join("x7");
        assert_ne!(Language::Ukrainian.within(|| received(&text)), text);
    }
}

#[test]
fn every_message_is_used() {
    let (mut keys, mut written_texts) = (BTreeSet::new(), String::new());
    for text in texts(displayed()) {
        keys.insert(text_key(&text));
    }
    for text in texts(written(&root())) {
        // A prefix or suffix of a text is also looked up on its own.
        let ends = text.match_indices([':', ';']);
        let parts = ends.flat_map(|(at, _)| [text.get(..at), text.get(at + 2..)]).flatten();
        keys.extend(parts.chain([text.as_str()]).map(text_key));
        written_texts += &format!("{text}\n");
    }
    let is_written = |template: &str| {
        let parts =
            literals(template).map(|part| part.trim_matches(|c: char| !c.is_alphanumeric()));
        template.contains('{') && { parts }.all(|part| written_texts.contains(part))
    };
    let mut unused = Vec::new();
    // Libraries and the operating system write the texts in `system.ftl`.
    for file in files("en").iter().filter(|file| *file != "system.ftl") {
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
    for (path, found) in displayed() {
        if ENGLISH.iter().any(|english| path.ends_with(english)) {
            continue;
        }
        let failures = (3..found.len()).filter(|at| {
            let [kind, new] = ["Failure", "new"].map(|word| Token::Word(word.to_owned()));
            (&found[at - 3], &found[*at]) == (&kind, &new)
        });
        let told = failures.flat_map(|at| in_parentheses(&found[at + 1..]));
        let told = told.filter(|text| {
            text.contains(' ') && literals(text).any(|part| part.contains(char::is_alphabetic))
        });
        let told = told.map(|text| (text, true));
        for (text, is_static) in unmarked(&found).into_iter().chain(told) {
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
    let found = tokens(source);
    assert_eq!(
        unmarked(&found),
        [("it is late", true), ("{a} is {b}", false), ("no a", true), ("no b", true)]
    );
}

#[test]
fn rejections_and_errors_are_translated_on_receipt() {
    for (path, tokens) in written(&root()) {
        let has_errors = ERRORS.iter().any(|file| path.ends_with(file));
        let is_centre = ["apply/", "config/", "text.rs"]
            .iter()
            .any(|part| path.contains(&format!("acd/src/{part}")));
        for three in tokens.windows(3) {
            let [Token::Word(word), Token::Sign('(' | ':' | '='), Token::Text(text)] = three else {
                continue;
            };
            let is_read = match word.as_str() {
                "error" => has_errors,
                // Single words are object kinds.
                word => is_centre && SAYS.contains(&word) && text.contains(' '),
            };
            let has_words = literals(text).any(|part| part.contains(char::is_alphabetic));
            if is_read && has_words {
                let text = literals(text).collect::<Vec<_>>().join("x7");
                let translated = Language::Ukrainian.within(|| received(&text).into_owned());
                assert_ne!(translated, text, "{path}");
            }
        }
    }
}

#[test]
fn daemon_errors_are_translated_when_printed() {
    let is_seen = |path: &str| {
        path.contains("node/src/") && !UNSEEN.iter().any(|unseen| path.contains(unseen))
    };
    for (path, tokens) in written(&root()) {
        if !is_seen(&path) {
            continue;
        }
        let explains = |at: usize| match &tokens[at] {
            // `Explanation::new(…)`
            Token::Word(word) if word == "new" => {
                at >= 3 && tokens[at - 3] == Token::Word("Explanation".into())
            }
            Token::Word(word) => EXPLAINS.contains(&word.as_str()),
            _ => false,
        };
        for at in (0..tokens.len()).filter(|at| explains(*at)) {
            for text in in_parentheses(&tokens[at + 1..]) {
                // Single words are codes or placeholders.
                let is_sentence = literals(text)
                    .any(|part| part.trim_matches(|c: char| !c.is_alphanumeric()).contains(' '));
                if !is_sentence || UNPRINTED.contains(&text) {
                    continue;
                }
                let text = literals(text).collect::<Vec<_>>().join("x7");
                let translated = Language::Ukrainian.within(|| received(&text).into_owned());
                assert_ne!(translated, text, "{path}");
            }
        }
    }
}
