//! Translations of the web app, whose message ids are derived from its English texts.

use std::collections::BTreeMap;
use std::fs;

use i18n::text_key;

use crate::catalogue::{WEB_APP_FILE, messages, variable_names};
use crate::workspace_root;

/// Returns the translatable strings in JavaScript source: the argument of `t('…')`, or the second
/// argument of `t('…', '…', {count})`.
fn extract_script_strings(source: &str) -> Vec<String> {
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

/// Returns the translatable strings in HTML source: the text of each element with a `data-t`
/// attribute.
fn extract_html_strings(source: &str) -> Vec<String> {
    // Other attributes share the prefix, such as `data-typed`.
    let is_whole = |rest: &&str| rest.starts_with(|next: char| next == '>' || next.is_whitespace());
    let marked = source.split(" data-t").skip(1).filter(is_whole);
    let marked = marked.filter_map(|rest| rest.split_once('>'));
    let texts = marked.filter_map(|(_, text)| text.split('<').next());
    texts.map(|text| text.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn every_web_app_text_is_translated() {
    let mut texts = BTreeMap::new();
    for entry in fs::read_dir(workspace_root().join("web")).expect("a directory") {
        let path = entry.expect("an entry").path().display().to_string();
        let read = || fs::read_to_string(&path).expect("a source");
        let found = match path.rsplit_once('.') {
            Some((_, "js")) => extract_script_strings(&read()),
            Some((_, "html")) => extract_html_strings(&read()),
            _ => continue,
        };
        for text in found {
            let other = texts.insert(text_key(&text), text.clone());
            assert!(other.is_none_or(|other| other == text), "{path}: the id of {text:?} is taken");
        }
    }
    assert!(!texts.is_empty());
    for language in ["uk", "ru"] {
        let messages = messages(language, WEB_APP_FILE);
        for (id, text) in &texts {
            let translated = messages.get(id).unwrap_or_else(|| panic!("{language} lacks {id}"));
            let variables = variable_names(&text.replace("{{", ""), "{");
            assert_eq!(variable_names(translated, "$"), variables, "{language}: {id}");
        }
        let unused: Vec<_> = messages.keys().filter(|id| !texts.contains_key(*id)).collect();
        assert!(unused.is_empty(), "{language} has texts that no page uses: {unused:#?}");
    }
}

#[test]
fn web_app_texts_are_extracted() {
    let script =
        "`t('no')` split('no') x.t('no') t(name) t('a {b}', {b})\n t(\n 'one', 'many', {n})";
    assert_eq!(extract_script_strings(script), ["a {b}", "many"]);
    let markup = "<p data-t class=x>My\n day</p> <b data-t>End</b> <i data-typed>no</i>";
    assert_eq!(extract_html_strings(markup), ["My day", "End"]);
}
