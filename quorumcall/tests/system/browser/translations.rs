//! Translations of the web app's messages.

use std::collections::HashMap;
use std::fs;

use i18n::Language;
use serde_json::Value;

/// Message files that screens load without naming them in their routes.
const SHARED_FILES: [&str; 4] = ["core", "softphone", "conversation", "transcript"];

fn read(path: &str) -> String {
    let path = format!("{}/../web/{path}", env!("CARGO_MANIFEST_DIR"));
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the texts of a Fluent file, each with its message's id and its variant, if any.
fn messages(source: &str) -> impl Iterator<Item = ((&str, Option<&str>), &str)> {
    let mut id = "";
    source.lines().filter_map(move |line| {
        if let Some(variant) = line.trim_start_matches([' ', '*']).strip_prefix('[') {
            return variant.split_once("] ").map(|(key, text)| ((id, Some(key)), text));
        }
        let (name, text) = line.split_once(" = ")?;
        id = name;
        Some(((id, None), text))
    })
}

/// Returns the messages in `language` by their English text. Where several have the same English
/// text, the first one of the screen at `path` is used.
pub fn load(language: Language, path: &str) -> HashMap<String, String> {
    let mut routes: Vec<Value> = serde_json::from_str(&read("app/routes.json")).expect("JSON");
    let screen = format!("/{}", path.split('/').nth(1).unwrap_or_default());
    routes.sort_by_key(|route| route["path"] != screen);
    let files = routes.iter().flat_map(|route| {
        let names = route["messages"].as_array().expect("a list");
        names.iter().filter_map(Value::as_str).chain(SHARED_FILES)
    });
    let mut translations = HashMap::new();
    for file in files {
        let [english, translated] =
            ["en", language.code()].map(|code| read(&format!("locales/{code}/{file}.ftl")));
        let translated: HashMap<_, _> = messages(&translated).collect();
        for (id, text) in messages(&english) {
            if let Some(&translation) = translated.get(&id) {
                translations.entry(text.to_owned()).or_insert_with(|| translation.to_owned());
            }
        }
    }
    translations
}

/// Returns the language's native name.
pub fn native_name(language: Language) -> &'static str {
    match language {
        Language::English => "English",
        Language::Ukrainian => "Українська",
        Language::Russian => "Русский",
    }
}
