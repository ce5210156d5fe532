//! The Fluent files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use fluent_syntax::ast::Entry;

use crate::workspace_root;

/// Returns the names of the variables in `text`, a Fluent message.
pub fn variable_names(text: &str) -> BTreeSet<String> {
    let name = |part: &str| {
        part.split(|c: char| !c.is_alphanumeric() && c != '_').next().map(str::to_owned)
    };
    text.split('$').skip(1).filter_map(name).filter(|name| !name.is_empty()).collect()
}

/// Reads one Fluent file of `language` and returns the source of each message, by id.
pub fn messages(language: &str, file: &str) -> BTreeMap<String, String> {
    let path = workspace_root().join("crates/i18n/texts").join(language).join(file);
    let source = fs::read_to_string(&path).expect("a message file");
    let resource = fluent_syntax::parser::parse(source.as_str())
        .unwrap_or_else(|(_, errors)| panic!("{}: {errors:?}", path.display()));
    let mut messages = BTreeMap::new();
    for entry in resource.body {
        let Entry::Message(message) = entry else { continue };
        let id = message.id.name.to_owned();
        let resource = fluent_syntax::ast::Resource { body: vec![Entry::Message(message)] };
        let text = fluent_syntax::serializer::serialize(&resource);
        let (_, text) = text.split_once(" =").expect("a value");
        assert!(messages.insert(id.clone(), text.to_owned()).is_none(), "{language}: {id} twice");
    }
    messages
}

/// Returns the names of a language's Fluent files.
pub fn message_files(language: &str) -> BTreeSet<String> {
    let entries = fs::read_dir(workspace_root().join("crates/i18n/texts").join(language))
        .expect("a directory");
    let names = entries.map(|entry| entry.expect("an entry").file_name().into_string().unwrap());
    names.filter(|name| name.ends_with(".ftl")).collect()
}

#[test]
fn all_languages_have_the_same_messages_and_variables() {
    for language in ["uk", "ru"] {
        assert_eq!(message_files(language), message_files("en"));
        for file in message_files("en") {
            let (english, translated) = (messages("en", &file), messages(language, &file));
            let missing: Vec<_> =
                english.keys().filter(|id| !translated.contains_key(*id)).collect();
            assert!(missing.is_empty(), "{language}/{file} lacks {missing:#?}");
            for (id, text) in &translated {
                let english = english.get(id).unwrap_or_else(|| panic!("en/{file} lacks {id}"));
                assert_eq!(variable_names(text), variable_names(english), "{language}: {id}");
            }
        }
    }
}

#[test]
fn other_crates_share_one_copy_of_the_catalogue() {
    let constant = const { i18n::Message::checked("agent-count", &["count"]) };
    let looked_up = i18n::Message::with_id(std::hint::black_box("agent-count")).expect("a message");
    assert!(std::ptr::eq(constant.english(), looked_up.english()));
}
