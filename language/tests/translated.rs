//! Compares the texts in the sources with their translations.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use acd::alarm;
use acd::rejection::Rejection;
use fluent_bundle::FluentResource;
use language::{Language, id, received};

/// The source directories with user-facing text.
const SOURCES: [&str; 5] =
    ["admin-tui/src", "lab/src", "language/src", "node/src/program", "quorumcall/src"];
/// Functions that take a static text and translate it when it is displayed.
const TAKES_TEXT: [&str; 5] = ["fact", "in_context", "left", "right", "whole"];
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
/// The templates of node messages, which are translated on receipt.
const TEMPLATES: &str = "language/src/received/templates.rs";
/// The source directories that produce those messages, including messages without values.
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
/// The web app's pages and scripts.
const PAGES: &str = "gateway/pages";
/// The web app's translations, which nothing else reads.
const PAGES_FILE: &str = "pages.ftl";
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
    "node/src/storage/screens/",
];
/// Error texts that are never printed: the headings of findings.
const UNPRINTED: [&str; 3] =
    ["records are missing", "the log cannot be applied", "the node's certificate runs out soon"];

#[derive(Debug, PartialEq, Eq)]
enum Token {
    Word(String),
    Text(String),
    Sign(char),
}

/// Splits a source into the identifiers, punctuation and strings needed here. Doc comments count as
/// strings, because the command line prints them.
fn tokens(source: &str) -> Vec<Token> {
    let (mut tokens, mut docs) = (Vec::new(), Vec::new());
    let mut rest = source;
    while let Some(first) = rest.chars().next() {
        if let Some(comment) = rest.strip_prefix("//") {
            let (line, after) = comment.split_once('\n').unwrap_or((comment, ""));
            if let Some(doc) = line.strip_prefix('/') {
                docs.push(doc.trim());
            }
            let goes_on =
                after.trim_start().strip_prefix("///").is_some_and(|next| !next.starts_with('\n'));
            if !goes_on && !docs.is_empty() {
                tokens.push(Token::Text(docs.join(" ").trim().trim_end_matches('.').to_owned()));
                docs.clear();
            }
            rest = after;
        } else if first == '"' {
            let (text, after) = literal(&rest[1..]);
            tokens.push(Token::Text(text));
            rest = after;
        } else if first == '\'' {
            // Either a character literal, which may be a quote, or a lifetime.
            let end =
                if rest.starts_with("'\\") { rest[3..].find('\'').map(|at| at + 4) } else { None };
            let plain =
                rest.char_indices().nth(2).filter(|(_, c)| *c == '\'').map(|(at, _)| at + 1);
            rest = &rest[end.or(plain).unwrap_or(1)..];
        } else if first.is_alphabetic() || first == '_' {
            let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(rest.len());
            tokens.push(Token::Word(rest[..end].to_owned()));
            rest = &rest[end..];
        } else {
            if !first.is_whitespace() {
                tokens.push(Token::Sign(first));
            }
            rest = &rest[first.len_utf8()..];
        }
    }
    tokens
}

/// Parses a string literal after its opening quote, and returns it with the remaining input.
fn literal(mut rest: &str) -> (String, &str) {
    let mut text = String::new();
    loop {
        let end = rest.find(['"', '\\']).expect("a literal ends");
        text.push_str(&rest[..end]);
        if rest[end..].starts_with('"') {
            return (text, &rest[end + 1..]);
        }
        let escaped = rest[end + 1..].chars().next().expect("a character behind \\");
        rest = &rest[end + 1 + escaped.len_utf8()..];
        match escaped {
            '\n' => rest = rest.trim_start(),
            'n' => text.push('\n'),
            escaped => text.push(escaped),
        }
    }
}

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

/// Returns the variable names that follow each occurrence of `open`.
fn names(text: &str, open: &str) -> BTreeSet<String> {
    let name = |part: &str| {
        part.split(|c: char| !c.is_alphanumeric() && c != '_').next().map(str::to_owned)
    };
    text.split(open).skip(1).filter_map(name).filter(|name| !name.is_empty()).collect()
}

/// Returns a language's messages by id.
fn messages(root: &Path, language: &str) -> BTreeMap<String, String> {
    let folder = fs::read_dir(root.join("language/texts").join(language)).expect("a folder");
    let files = folder.map(|entry| entry.expect("a file").path());
    let is_read = |path: &Path| {
        path.extension().is_some_and(|end| end == "ftl") && !path.ends_with(PAGES_FILE)
    };
    let files = files.filter(|path| is_read(path));
    files.flat_map(|path| messages_of(&fs::read_to_string(path).expect("a text"))).collect()
}

/// Returns a file's messages by id.
fn messages_of(file: &str) -> BTreeMap<String, String> {
    let mut messages: BTreeMap<String, String> = BTreeMap::new();
    let mut last = None;
    for line in file.lines().filter(|line| !line.starts_with('#')) {
        if let Some((id, text)) =
            line.split_once(" =").filter(|_| line.starts_with(|c: char| c.is_alphabetic()))
        {
            messages.insert(id.to_owned(), text.to_owned());
            last = Some(id.to_owned());
        } else if let Some(text) = last.as_ref().and_then(|last| messages.get_mut(last)) {
            text.push_str(line);
        }
    }
    messages
}

/// English texts with their source files, keyed by message id.
type Texts = BTreeMap<String, (String, String)>;

fn insert(texts: &mut Texts, text: String, path: &str) {
    let other = texts.insert(id(&text), (text.clone(), path.to_owned()));
    let before = other.map_or_else(|| text.clone(), |(before, _)| before);
    assert_eq!(before, text, "{path}: both would have one translation");
}

/// Asserts that each text has a translation with the same variables.
fn check(language: &str, texts: &Texts, messages: &BTreeMap<String, String>) {
    let missing: Vec<_> = texts.iter().filter(|(id, _)| !messages.contains_key(*id)).collect();
    assert!(missing.is_empty(), "{language} lacks {} texts: {missing:#?}", missing.len());
    for (id, (text, path)) in texts {
        let translated = names(&messages[id], "$");
        assert_eq!(translated, names(&text.replace("{{", ""), "{"), "{language}: {id} of {path}");
    }
}

/// Returns the texts in a script: the argument of `t('…')`, or the second of
/// `t('…', '…', {count})`.
fn in_script(source: &str) -> Vec<String> {
    let text = |source: &str| {
        let (text, rest) = source.trim_start().strip_prefix('\'')?.split_once('\'')?;
        Some((text.to_owned(), rest.to_owned()))
    };
    let calls = source.match_indices("t(").filter(|(at, _)| {
        // Skip matches that end a longer name or are in a comment.
        !source[..*at].ends_with(|c: char| c.is_alphanumeric() || "_.$`".contains(c))
    });
    let found = calls.filter_map(|(at, call)| {
        let (one, rest) = text(&source[at + call.len()..])?;
        let many = rest.strip_prefix(',').and_then(text);
        Some(many.map_or(one, |(many, _)| many))
    });
    found.collect()
}

/// Returns the texts of the elements marked with `data-t`.
fn in_markup(source: &str) -> Vec<String> {
    // Other attributes share the prefix, such as `data-typed`.
    let is_whole = |rest: &&str| rest.starts_with(|next: char| next == '>' || next.is_whitespace());
    let marked = source.split(" data-t").skip(1).filter(is_whole);
    let marked = marked.filter_map(|rest| rest.split_once('>'));
    let texts = marked.filter_map(|(_, text)| text.split('<').next());
    texts.map(|text| text.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

/// Returns the string literals that are list elements.
fn listed(tokens: &[Token]) -> Vec<String> {
    let listed = tokens.windows(2).filter_map(|two| match two {
        [Token::Sign('[' | ','), Token::Text(text)] => Some(text.clone()),
        _ => None,
    });
    listed.collect()
}

/// Returns user-facing sentences that are not marked for translation. Sentences built with
/// `format!` cannot be translated and have no message id.
fn unmarked(tokens: &[Token]) -> Vec<(&str, Option<String>)> {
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
        let (text, message) = match rest {
            [Token::Text(text), ..] => (text, Some(id(text))),
            [Token::Word(format), Token::Sign('!'), Token::Sign('('), Token::Text(text), ..]
                if format == "format" =>
            {
                (text, None)
            }
            _ => continue,
        };
        // Single words are codes or object kinds.
        let has_words = literals(text).any(|part| part.contains(char::is_alphabetic));
        if READ.contains(&word.as_str()) && has_words && text.contains(' ') {
            found.push((text.as_str(), message));
        }
    }
    found
}

/// Returns the text of the `tr!` at the start of `tokens`. For a singular and plural pair, returns
/// the plural.
fn marked(tokens: &[Token]) -> Option<&String> {
    let [Token::Word(tr), Token::Sign('!'), Token::Sign('('), Token::Text(text), rest @ ..] =
        tokens
    else {
        return None;
    };
    let message = match rest {
        [Token::Sign('|'), Token::Text(many), ..] => many,
        _ => text,
    };
    (tr == "tr").then_some(message)
}

/// Returns the string literals inside the parentheses at the start of `tokens`, except those in
/// `tr!`.
fn in_parentheses(tokens: &[Token]) -> Vec<&str> {
    let (mut texts, mut depth) = (Vec::new(), 0);
    for (at, token) in tokens.iter().enumerate() {
        let is_marked = || at >= 3 && marked(&tokens[at - 3..]).is_some();
        match token {
            Token::Sign('(') => depth += 1,
            Token::Sign(')') => depth -= 1,
            Token::Text(text) if depth > 0 && !is_marked() => texts.push(text.as_str()),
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

/// Returns the texts that a source displays in the user's language.
fn shown(path: &str, tokens: &[Token]) -> Vec<String> {
    if path.ends_with(TEMPLATES) {
        return listed(tokens);
    }
    let mut shown = Vec::new();
    for (at, token) in tokens.iter().enumerate() {
        let after = |on: usize| tokens.get(at + on);
        let text = |on: usize| match after(on) {
            Some(Token::Text(text)) => Some(text.clone()),
            _ => None,
        };
        let Token::Word(word) = token else { continue };
        let is_defined = at.checked_sub(1).is_some_and(|at| tokens[at] == Token::Word("fn".into()));
        let is_opened = after(1) == Some(&Token::Sign('(')) && !is_defined;
        match word.as_str() {
            "tr" => shown.extend(marked(&tokens[at..]).cloned()),
            // `one_of(count, "agent", "agents")` uses the message of `{count} agents`.
            "one_of" if is_opened => {
                let texts = tokens[at..].iter().filter_map(|token| match token {
                    Token::Text(text) => Some(text),
                    _ => None,
                });
                shown.extend(texts.take(2).last().map(|many| format!("{{count}} {many}")));
            }
            word if is_opened => {
                let in_console =
                    path.contains("/console/") && TAKES_TEXT_IN_CONSOLE.contains(&word);
                if in_console || TAKES_TEXT.contains(&word) {
                    shown.extend(text(2));
                }
            }
            _ => {}
        }
    }
    shown.retain(|text| text.chars().any(char::is_alphabetic));
    shown
}

#[test]
fn every_text_is_translated() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut all = BTreeMap::new();
    SOURCES.iter().for_each(|folder| sources(&root.join(folder), &mut all));
    let mut texts = Texts::new();
    let mut literals = BTreeSet::new();
    for (path, source) in &all {
        let tokens = tokens(source);
        literals.extend(tokens.iter().filter_map(|token| match token {
            Token::Text(text) => Some(id(text)),
            _ => None,
        }));
        for text in shown(path, &tokens) {
            insert(&mut texts, text, path);
        }
    }
    let refusals = Rejection::sentences().map(|(_, sentence)| sentence);
    for sentence in refusals.chain(alarm::SENTENCES.iter().copied()) {
        insert(&mut texts, sentence.to_owned(), "acd");
    }
    for (path, tokens) in written(&root) {
        for (at, token) in tokens.iter().enumerate() {
            // The daemon's errors are marked, too.
            if let Some(text) = marked(&tokens[at..]) {
                insert(&mut texts, text.clone(), &path);
            }
            let Token::Text(text) = token else { continue };
            // A prefix or suffix of a text is also looked up on its own.
            let ends = text.match_indices([':', ';']);
            let parts = ends.flat_map(|(at, _)| [text.get(..at), text.get(at + 2..)]).flatten();
            literals.extend(parts.chain([text.as_str()]).map(id));
        }
    }
    literals.extend(texts.keys().cloned());
    for language in ["uk", "ru"] {
        let messages = messages(&root, language);
        check(language, &texts, &messages);
        let unused: Vec<_> = messages.keys().filter(|id| !literals.contains(*id)).collect();
        assert!(unused.is_empty(), "{language} has texts that no source has: {unused:#?}");
    }
}

#[test]
fn no_user_facing_sentence_is_untranslated() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut all = BTreeMap::new();
    SOURCES.iter().for_each(|folder| sources(&root.join(folder), &mut all));
    let translated = messages(&root, "uk");
    all.retain(|path, _| !ENGLISH.iter().any(|english| path.ends_with(english)));
    for (path, source) in &all {
        let found = tokens(source);
        let failures = (3..found.len()).filter(|at| {
            let [kind, new] = ["Failure", "new"].map(|word| Token::Word(word.to_owned()));
            (&found[at - 3], &found[*at]) == (&kind, &new)
        });
        let told = failures.flat_map(|at| in_parentheses(&found[at + 1..]));
        let told = told.filter(|text| {
            text.contains(' ') && literals(text).any(|part| part.contains(char::is_alphabetic))
        });
        let told = told.map(|text| (text, Some(id(text))));
        for (text, message) in unmarked(&found).into_iter().chain(told) {
            let is_translated = message.is_some_and(|id| translated.contains_key(&id));
            assert!(is_translated, "{path}: {text:?} is written without tr!");
        }
    }
}

#[test]
fn every_web_app_text_is_translated() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut texts = Texts::new();
    for entry in fs::read_dir(root.join(PAGES)).expect("a folder") {
        let path = entry.expect("an entry").path().display().to_string();
        let read = || fs::read_to_string(&path).expect("a source");
        let found = match path.rsplit_once('.') {
            Some((_, "js")) => in_script(&read()),
            Some((_, "html")) => in_markup(&read()),
            _ => continue,
        };
        found.into_iter().for_each(|text| insert(&mut texts, text, &path));
    }
    assert!(!texts.is_empty(), "pages have texts");
    for language in ["uk", "ru"] {
        let file = root.join("language/texts").join(language).join(PAGES_FILE);
        let file = fs::read_to_string(file).expect("a text");
        let messages = messages_of(&file);
        check(language, &texts, &messages);
        let unused: Vec<_> = messages.keys().filter(|id| !texts.contains_key(*id)).collect();
        assert!(unused.is_empty(), "{language} has texts that no page has: {unused:#?}");
        let errors = FluentResource::try_new(file).err().map(|(_, errors)| errors);
        assert!(errors.is_none(), "{language}: {errors:?}");
    }
}

#[test]
fn web_app_and_console_translate_shared_texts_alike() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for language in ["uk", "ru"] {
        let file = root.join("language/texts").join(language).join(PAGES_FILE);
        let pages = messages_of(&fs::read_to_string(file).expect("a text"));
        let console = messages(&root, language);
        // Short texts may be inflected differently depending on context.
        let plans = pages.iter().filter(|(id, _)| id.split('-').count() > 3);
        let both: Vec<_> = plans.filter(|(id, _)| console.contains_key(*id)).collect();
        assert!(both.len() > 10, "plans are the same: {both:?}");
        for (id, text) in both {
            assert_eq!(text, &console[id], "{language}: {id}");
        }
    }
}

#[test]
fn web_app_texts_are_extracted() {
    let script =
        "`t('no')` split('no') x.t('no') t(name) t('a {b}', {b})\n t(\n 'one', 'many', {n})";
    assert_eq!(in_script(script), ["a {b}", "many"]);
    let markup = "<p data-t class=x>My\n day</p> <b data-t>End</b> <i data-typed>no</i>";
    assert_eq!(in_markup(markup), ["My day", "End"]);
}

#[test]
fn unmarked_sentences_are_found() {
    let source =
        "Failure { what: \"it is late\", why: format!(\"{a} is {b}\"), remedy: tr!(\"go on\") }
        Err(\"code\"); say(&format!(\"{a}: {b}\")); other(\"a name\");
        a.ok_or_else(|| \"no a\".into()); b.map_err(|_| \"no b\"); c.map_err(|why| why.text)";
    let found = tokens(source);
    let message = |id: &str| Some(id.to_owned());
    assert_eq!(
        unmarked(&found),
        [
            ("it is late", message("it-is-late")),
            ("{a} is {b}", None),
            ("no a", message("no-a")),
            ("no b", message("no-b"))
        ]
    );
}

#[test]
fn rejections_and_errors_are_translated_on_receipt() {
    for (path, tokens) in written(&Path::new(env!("CARGO_MANIFEST_DIR")).join("..")) {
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
    for (path, tokens) in written(&Path::new(env!("CARGO_MANIFEST_DIR")).join("..")) {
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

#[test]
fn every_template_occurs_in_sources() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let all = written(&root).into_iter().flat_map(|(_, tokens)| tokens);
    let texts = all.filter_map(|token| match token {
        Token::Text(text) => Some(text),
        _ => None,
    });
    let texts = texts.collect::<Vec<_>>().join("\n");
    let templates = fs::read_to_string(root.join(TEMPLATES)).expect("a source");
    // Third-party templates come last.
    let ours = templates.split("const SYSTEM").next().expect("a part");
    for template in listed(&tokens(ours)) {
        for part in literals(&template) {
            let part = part.trim_matches(|c: char| !c.is_alphanumeric());
            assert!(texts.contains(part), "nobody writes {part:?} of {template:?}");
        }
    }
}

#[test]
fn tokeniser_matches_rust_lexing() {
    let text = |text: &str| Token::Text(text.into());
    let source = "f('\"', \"a \\\"b\\\" \\\n    c\") // \"no\"\n/// Does it,\n/// and more.\n///\n/// Long.\nfn x<'a>() {}";
    let found = tokens(source);
    assert!(
        found.contains(&text("a \"b\" c")) && found.contains(&text("Does it, and more")),
        "{found:?}"
    );
    assert!(!found.contains(&text("no")) && found.contains(&Token::Word("x".into())), "{found:?}");
}
