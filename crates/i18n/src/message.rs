//! Message lookup and formatting.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt::{Display, Write};
use std::sync::{Mutex, PoisonError};

use crate::bundle::translate;
use crate::key::text_key;
use crate::placeholders::has_exact_placeholders;

/// The English source of a message, compiled from `texts/en` by the build script.
#[derive(Debug, PartialEq, Eq)]
struct CatalogueEntry {
    id: &'static str,
    /// The English text, with placeholders written as `{name}`. For a message that varies with a
    /// count, this is the plural form.
    text: &'static str,
    /// For a message that varies with a count: the name of the count variable, and the text for a
    /// count of 1.
    singular: Option<(&'static str, &'static str)>,
}

// Defines `ENTRIES`, sorted by id; `BY_TEXT`, sorted by key; and `TEMPLATES`.
include!(concat!(env!("OUT_DIR"), "/english.rs"));

/// A user-facing message, available in every language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message(&'static CatalogueEntry);

impl Message {
    /// Looks up a message by its Fluent id.
    pub const fn with_id(id: &str) -> Option<Self> {
        let (mut low, mut high) = (0, ENTRIES.len());
        while low < high {
            let middle = low.midpoint(high);
            match compare_bytes(ENTRIES[middle].id.as_bytes(), id.as_bytes()) {
                Ordering::Less => low = middle + 1,
                Ordering::Equal => return Some(Self(&ENTRIES[middle])),
                Ordering::Greater => high = middle,
            }
        }
        None
    }

    /// Looks up a message for [`tr!`](crate::tr), which calls this at compile time.
    ///
    /// # Panics
    ///
    /// Panics if the id is unknown, or if `arguments` are not exactly the message's variables.
    pub const fn checked(id: &str, arguments: &[&str]) -> Self {
        let Some(message) = Self::with_id(id) else {
            panic!("no message in crates/i18n/texts/en has this id");
        };
        assert!(
            has_exact_placeholders(message.0.text, arguments),
            "the arguments differ from the message's variables"
        );
        message
    }

    /// Looks up a message without variables by its English text, ignoring punctuation. Wordings
    /// used by earlier releases also match.
    pub fn with_text(english: &str) -> Option<Self> {
        Self::find_by_english(english).map(|(message, _)| message)
    }

    /// Looks up a message without variables by its English text. Also returns whether `english` is
    /// a legacy wording from a released version rather than the current one.
    pub(crate) fn find_by_english(english: &str) -> Option<(Self, bool)> {
        // A translated text that contains an English name would get that name's key.
        if english.chars().any(|c| !c.is_ascii() && c.is_alphabetic()) {
            return None;
        }
        let key = text_key(english);
        let found = BY_TEXT.binary_search_by_key(&key.as_str(), |(key, ..)| key).ok()?;
        let (_, at, is_released) = BY_TEXT[found];
        Some((Self(&ENTRIES[at]), is_released))
    }

    /// Returns the English templates used to identify already formatted text, such as errors from
    /// nodes, each with its message.
    ///
    /// Includes the wordings of earlier releases. The most specific templates come first.
    pub(crate) fn templates() -> impl Iterator<Item = (&'static str, Self)> {
        TEMPLATES.iter().map(|(template, at)| (*template, Self(&ENTRIES[*at])))
    }

    /// Returns the message's id in the Fluent files.
    pub const fn id(self) -> &'static str {
        self.0.id
    }

    /// Returns the English text, with placeholders written as `{name}`.
    pub const fn english(self) -> &'static str {
        self.0.text
    }

    /// Returns the text of a message without variables, in the current language.
    pub fn text(self) -> &'static str {
        match self.localise() {
            Cow::Borrowed(text) => text,
            Cow::Owned(text) => intern(text),
        }
    }

    /// Returns the text of a message without variables, in the current language. A translation of
    /// several lines is assembled on each call.
    pub(crate) fn localise(self) -> Cow<'static, str> {
        translate(self.0.id, &[], "").unwrap_or(Cow::Borrowed(self.0.text))
    }

    /// Formats the message in the current language, substituting `arguments` for its variables.
    pub fn format(self, arguments: &[(&'static str, &dyn Display)]) -> String {
        let count_name = self.0.singular.map_or("count", |(name, _)| name);
        if let Some(translated) = translate(self.0.id, arguments, count_name) {
            return translated.into_owned();
        }
        let count = arguments.iter().find(|(name, _)| *name == count_name);
        let is_one = || count.is_some_and(|(_, count)| count.to_string() == "1");
        match self.0.singular {
            Some((_, singular)) if is_one() => fill_template(singular, arguments),
            _ => fill_template(self.0.text, arguments),
        }
    }
}

/// Returns a `'static` copy of a translation. Each distinct text is allocated once, so the catalogue
/// bounds the memory used.
fn intern(text: String) -> &'static str {
    static TEXTS: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut texts = TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
    texts.get(text.as_str()).copied().unwrap_or_else(|| {
        let text: &'static str = text.leak();
        texts.insert(text);
        text
    })
}

/// Compares byte strings like `Ord::cmp`, which is not `const`.
const fn compare_bytes(left: &[u8], right: &[u8]) -> Ordering {
    let mut at = 0;
    while at < left.len() && at < right.len() && left[at] == right[at] {
        at += 1;
    }
    match (at == left.len(), at == right.len()) {
        (true, true) => Ordering::Equal,
        (true, false) => Ordering::Less,
        (false, false) if left[at] < right[at] => Ordering::Less,
        (false, _) => Ordering::Greater,
    }
}

/// Replaces each `{name}` placeholder in an English template with the value of the argument of that
/// name.
fn fill_template(template: &str, arguments: &[(&'static str, &dyn Display)]) -> String {
    let mut filled = String::with_capacity(2 * template.len());
    for (at, part) in template.split(['{', '}']).enumerate() {
        match arguments.iter().find(|(name, _)| at % 2 == 1 && *name == part) {
            // Writing to a `String` cannot fail.
            Some((_, value)) => _ = write!(filled, "{value}"),
            None => filled.push_str(part),
        }
    }
    filled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_message_is_found_by_its_id() {
        for entry in &ENTRIES {
            assert_eq!(Message::with_id(entry.id), Some(Message(entry)));
        }
        for unknown in ["", "a", "agent-coun", "agent-count-", "zzz"] {
            assert_eq!(Message::with_id(unknown), None, "{unknown}");
        }
    }

    #[test]
    fn argument_values_are_not_interpreted_as_placeholders() {
        let arguments: [(&str, &dyn Display); 2] = [("site", &"{count}"), ("count", &7)];
        assert_eq!(fill_template("{site} has {count} agents", &arguments), "{count} has 7 agents");
    }

    #[test]
    fn text_key_joins_words_with_hyphens() {
        assert_eq!(text_key("{count} agents wait: call them!"), "count-agents-wait-call-them");
        assert_eq!(text_key("2 of {all}"), "n2-of-all");
        assert_eq!(text_key("QUEUE"), "QUEUE");
    }

    #[test]
    fn text_is_translated_even_if_it_has_several_lines() {
        for language in [crate::Language::Ukrainian, crate::Language::Russian] {
            let mut multiline = 0;
            for entry in ENTRIES.iter().filter(|entry| has_exact_placeholders(entry.text, &[])) {
                let translation = language.scope(|| translate(entry.id, &[], "")).expect(entry.id);
                let [text, again] = [(); 2].map(|()| language.scope(|| Message(entry).text()));
                assert_eq!(text, translation, "{}", entry.id);
                assert!(std::ptr::eq(text, again), "{} is allocated on each call", entry.id);
                multiline += usize::from(text.contains('\n'));
            }
            assert!(multiline > 0, "no translation has several lines");
        }
    }
}
