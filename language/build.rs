//! Compiles the English messages in `texts/en` into static tables. This lets `tr!` check ids and
//! arguments at compile time, and English needs no parsing at run time.

#[path = "src/key.rs"]
mod key;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;
use std::{env, fs};

use fluent_syntax::ast::{
    Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey,
};
use fluent_syntax::unicode::unescape_unicode_to_string;

const DIRECTORY: &str = "texts/en";
/// Files whose messages arrive as formatted English, and are recognised by their templates.
const RECEIVED: [&str; 4] = ["alarms", "received", "rejections", "system"];
/// Further files whose messages are looked up by their English text.
const LABELS: [&str; 2] = ["help", "labels"];

/// An English message, with placeholders written as `{name}`.
struct Message {
    /// Name of the file, without its extension.
    file: String,
    /// The text, or its plural form.
    text: String,
    /// Name of the count, and the text for a count of 1.
    singular: Option<(String, String)>,
    /// Wordings that releases stored or still send.
    released: Vec<String>,
}

fn main() {
    println!("cargo::rerun-if-changed={DIRECTORY}");
    let messages = read_messages();
    let entries: Vec<_> = messages
        .iter()
        .map(|(id, Message { text, singular, .. })| {
            format!("Entry {{ id: {id:?}, text: {text:?}, singular: {singular:?} }}")
        })
        .collect();
    let messages: Vec<_> = messages.into_values().collect();
    let tables = format!(
        "static ENTRIES: &[Entry] = &[{}];
        static BY_TEXT: &[(&str, usize, bool)] = &{:?};
        static TEMPLATES: &[(&str, usize)] = &{:?};",
        entries.join(",\n"),
        index_by_text(&messages),
        templates(&messages),
    );
    let path = Path::new(&env::var("OUT_DIR").expect("set by Cargo")).join("english.rs");
    fs::write(path, tables).expect("OUT_DIR is writable");
}

/// Parses all files, and returns their messages by id.
fn read_messages() -> BTreeMap<String, Message> {
    let mut messages = BTreeMap::new();
    for entry in fs::read_dir(DIRECTORY).expect("the directory of English messages") {
        let path = entry.expect("a directory entry").path();
        if path.extension().is_none_or(|extension| extension != "ftl") {
            continue;
        }
        let file = path.file_stem().expect("a file name").to_string_lossy();
        let source = fs::read_to_string(&path).expect("a UTF-8 file");
        let resource = fluent_syntax::parser::parse(source.as_str())
            .unwrap_or_else(|(_, errors)| panic!("{}: {errors:?}", path.display()));
        for entry in resource.body {
            let Entry::Message(message) = entry else { continue };
            let id = message.id.name;
            let value = message.value.unwrap_or_else(|| panic!("{id} has no text"));
            let (text, singular) = plural_forms(&value);
            let released = message.attributes.iter().map(|old| flatten(&old.value)).collect();
            let message = Message { file: file.to_string(), text, singular, released };
            assert!(messages.insert(id.to_owned(), message).is_none(), "duplicate id {id}");
        }
    }
    messages
}

/// Returns the default text of a pattern and, if the pattern selects by a count, the count's name
/// and the singular text.
fn plural_forms(pattern: &Pattern<&str>) -> (String, Option<(String, String)>) {
    let [PatternElement::Placeable { expression: Expression::Select { selector, variants } }] =
        &pattern.elements[..]
    else {
        return (flatten(pattern), None);
    };
    match (selector, &variants[..]) {
        (InlineExpression::VariableReference { id }, [one, other])
            if one.key == (VariantKey::Identifier { name: "one" }) && other.default =>
        {
            (flatten(&other.value), Some((id.name.to_owned(), flatten(&one.value))))
        }
        _ => panic!("English selects only between [one] and *[other]: {pattern:?}"),
    }
}

/// Converts a pattern of text, string literals and variables into a template.
fn flatten(pattern: &Pattern<&str>) -> String {
    let part = |element: &PatternElement<&str>| match element {
        PatternElement::TextElement { value } => (*value).to_owned(),
        PatternElement::Placeable { expression } => match expression {
            Expression::Inline(InlineExpression::VariableReference { id }) => {
                format!("{{{}}}", id.name)
            }
            Expression::Inline(InlineExpression::StringLiteral { value }) => {
                unescape_unicode_to_string(value).into_owned()
            }
            other => panic!("unsupported expression in an English message: {other:?}"),
        },
    };
    pattern.elements.iter().map(part).collect()
}

/// Returns the key, message index and `released` flag of each text without placeholders, sorted by
/// key. Messages that are looked up by text take precedence over those that only `tr!` uses.
fn index_by_text(messages: &[Message]) -> Vec<(String, usize, bool)> {
    let (by_text, by_id): (Vec<_>, Vec<_>) = messages
        .iter()
        .enumerate()
        .filter(|(_, message)| !message.text.contains('{'))
        .partition(|(_, message)| [&RECEIVED[..], &LABELS].concat().contains(&&*message.file));
    let mut index = BTreeMap::new();
    for (at, message) in by_text {
        let released = message.released.iter().map(|text| (text, true));
        for (text, is_released) in [(&message.text, false)].into_iter().chain(released) {
            let other = index.insert(key::text_key(text), (at, is_released));
            assert!(other.is_none_or(|(other, _)| other == at), "two messages read {text:?}");
        }
    }
    for (at, message) in by_id {
        index.entry(key::text_key(&message.text)).or_insert((at, false));
    }
    index.into_iter().map(|(key, (at, is_released))| (key, at, is_released)).collect()
}

/// Returns the templates of received messages with their message indexes. Templates with more
/// literal text come first, so that a shorter one cannot capture that text as a value.
fn templates(messages: &[Message]) -> Vec<(&String, usize)> {
    let mut templates: Vec<_> = messages
        .iter()
        .enumerate()
        .filter(|(_, message)| RECEIVED.contains(&&*message.file) && message.text.contains('{'))
        .flat_map(|(at, message)| {
            [&message.text].into_iter().chain(&message.released).map(move |text| (text, at))
        })
        .collect();
    templates.sort_by_key(|(text, _)| {
        Reverse(text.split(['{', '}']).step_by(2).map(str::len).sum::<usize>())
    });
    templates
}
