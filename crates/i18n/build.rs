//! Compiles the English messages in `texts/en` into static tables. This lets `tr!` check ids and
//! arguments at compile time, and English needs no parsing at run time. Also lists the translated
//! files to embed, which have the same names as the English ones.

#[path = "src/key.rs"]
mod key;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{env, fs};

use fluent_syntax::ast::{
    Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey,
};
use fluent_syntax::unicode::unescape_unicode_to_string;

// Only enables features; see the workspace's `Cargo.toml`.
use regex_automata as _;

const DIRECTORY: &str = "texts/en";
/// The Fluent files whose messages arrive at run time as formatted English, and are identified by
/// matching that text against their templates.
const TEMPLATE_FILES: [&str; 5] = ["alarms", "api-usage", "received", "rejections", "system"];
/// The Fluent files of labels and command-line help, whose messages are looked up by their English
/// text rather than by id.
const LABEL_FILES: [&str; 2] = ["help", "labels"];

/// An English message, with placeholders written as `{name}`.
struct Message {
    /// The name of the Fluent file that defines the message, without its extension.
    file: String,
    /// The English text. For a message that varies with a count, this is the plural form.
    text: String,
    /// For a message that varies with a count: the name of the count variable, and the text for a
    /// count of 1.
    singular: Option<(String, String)>,
    /// Alternative English wordings of the message, which released versions have stored or still
    /// send.
    released_wordings: Vec<String>,
}

fn main() {
    println!("cargo::rerun-if-changed={DIRECTORY}");
    let messages = read_messages();
    let entries: Vec<_> = messages
        .iter()
        .map(|(id, Message { text, singular, .. })| {
            format!("CatalogueEntry {{ id: {id:?}, text: {text:?}, singular: {singular:?} }}")
        })
        .collect();
    let messages: Vec<_> = messages.into_values().collect();
    // `ENTRIES` must be an array, not a reference to one. `tr!` constants point into the table, and
    // rustc copies an anonymous allocation into every codegen unit that refers to it.
    let tables = format!(
        "static ENTRIES: [CatalogueEntry; {}] = [{}];
        static BY_TEXT: &[(&str, usize, bool)] = &{:?};
        static TEMPLATES: &[(&str, usize)] = &{:?};",
        entries.len(),
        entries.join(",\n"),
        index_by_text(&messages),
        sorted_templates(&messages),
    );
    write_generated("english.rs", &tables);
    for language in ["uk", "ru"] {
        write_generated(&format!("{language}.rs"), &embedded_files(language, &messages));
    }
}

fn write_generated(name: &str, source: &str) {
    let path = Path::new(&env::var("OUT_DIR").expect("set by Cargo")).join(name);
    fs::write(path, source).expect("OUT_DIR is writable");
}

/// Returns an expression that embeds the `language` translation of each English file.
fn embedded_files(language: &str, messages: &[Message]) -> String {
    let files: BTreeSet<_> = messages.iter().map(|message| &message.file).collect();
    let embed = |file| {
        let path = format!("/texts/{language}/{file}.ftl");
        format!("include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?}))")
    };
    format!("&[{}]", files.into_iter().map(embed).collect::<Vec<_>>().join(",\n"))
}

/// Parses all English Fluent files and returns their messages by id.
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
            let released_wordings =
                message.attributes.iter().map(|old| pattern_to_template(&old.value)).collect();
            let message = Message { file: file.to_string(), text, singular, released_wordings };
            assert!(messages.insert(id.to_owned(), message).is_none(), "duplicate id {id}");
        }
    }
    messages
}

/// Returns the default text of a Fluent pattern. If the pattern varies with a count, also returns
/// the count variable's name and the singular text.
fn plural_forms(pattern: &Pattern<&str>) -> (String, Option<(String, String)>) {
    let [PatternElement::Placeable { expression: Expression::Select { selector, variants } }] =
        &pattern.elements[..]
    else {
        return (pattern_to_template(pattern), None);
    };
    match (selector, &variants[..]) {
        (InlineExpression::VariableReference { id }, [one, other])
            if one.key == (VariantKey::Identifier { name: "one" }) && other.default =>
        {
            (
                pattern_to_template(&other.value),
                Some((id.name.to_owned(), pattern_to_template(&one.value))),
            )
        }
        _ => panic!("English selects only between [one] and *[other]: {pattern:?}"),
    }
}

/// Converts a Fluent pattern of text, string literals and variables into a template with `{name}`
/// placeholders.
fn pattern_to_template(pattern: &Pattern<&str>) -> String {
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

/// Builds the sorted index for looking up messages without placeholders by their English text.
///
/// Each row holds the lookup key, the message's index, and whether the text is a legacy
/// (`.released`) wording. If keys collide, messages that are looked up by text take precedence over
/// those that only `tr!` uses.
fn index_by_text(messages: &[Message]) -> Vec<(String, usize, bool)> {
    let (by_text, by_id): (Vec<_>, Vec<_>) =
        messages.iter().enumerate().filter(|(_, message)| !message.text.contains('{')).partition(
            |(_, message)| [&TEMPLATE_FILES[..], &LABEL_FILES].concat().contains(&&*message.file),
        );
    let mut index = BTreeMap::new();
    for (at, message) in by_text {
        let released = message.released_wordings.iter().map(|text| (text, true));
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

/// Returns the templates against which formatted English text is matched, each with its message's
/// index.
///
/// Templates with more literal text come first, so that a shorter template cannot capture that text
/// as a value.
fn sorted_templates(messages: &[Message]) -> Vec<(&String, usize)> {
    let mut templates: Vec<_> = messages
        .iter()
        .enumerate()
        .filter(|(_, message)| {
            TEMPLATE_FILES.contains(&&*message.file) && message.text.contains('{')
        })
        .flat_map(|(at, message)| {
            [&message.text]
                .into_iter()
                .chain(&message.released_wordings)
                .map(move |text| (text, at))
        })
        .collect();
    templates.sort_by_key(|(text, _)| {
        Reverse(text.split(['{', '}']).step_by(2).map(str::len).sum::<usize>())
    });
    templates
}
