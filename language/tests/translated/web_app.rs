//! Translations of the web app, whose message ids are derived from its English texts.

use std::collections::BTreeMap;
use std::fs;

use language::text_key;

use crate::catalogue::{PAGES_FILE, messages, names};
use crate::root;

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

#[test]
fn every_web_app_text_is_translated() {
    let mut texts = BTreeMap::new();
    for entry in fs::read_dir(root().join("gateway/pages")).expect("a directory") {
        let path = entry.expect("an entry").path().display().to_string();
        let read = || fs::read_to_string(&path).expect("a source");
        let found = match path.rsplit_once('.') {
            Some((_, "js")) => in_script(&read()),
            Some((_, "html")) => in_markup(&read()),
            _ => continue,
        };
        for text in found {
            let other = texts.insert(text_key(&text), text.clone());
            assert!(other.is_none_or(|other| other == text), "{path}: the id of {text:?} is taken");
        }
    }
    assert!(!texts.is_empty());
    for language in ["uk", "ru"] {
        let messages = messages(language, PAGES_FILE);
        for (id, text) in &texts {
            let translated = messages.get(id).unwrap_or_else(|| panic!("{language} lacks {id}"));
            let variables = names(&text.replace("{{", ""), "{");
            assert_eq!(names(translated, "$"), variables, "{language}: {id}");
        }
        let unused: Vec<_> = messages.keys().filter(|id| !texts.contains_key(*id)).collect();
        assert!(unused.is_empty(), "{language} has texts that no page uses: {unused:#?}");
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
