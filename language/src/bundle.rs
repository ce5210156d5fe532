//! Fluent bundles and message lookup.

use std::borrow::Cow;
use std::sync::LazyLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentMessage, FluentResource, FluentValue};
use unic_langid::LanguageIdentifier;

use crate::Language;
use crate::texts::messages;

type Bundle = FluentBundle<FluentResource>;

static UKRAINIAN_BUNDLE: LazyLock<Bundle> = LazyLock::new(|| bundle(Language::Ukrainian));
static RUSSIAN_BUNDLE: LazyLock<Bundle> = LazyLock::new(|| bundle(Language::Russian));

fn bundle(language: Language) -> Bundle {
    let names: Vec<LanguageIdentifier> = language.code().parse().into_iter().collect();
    let mut bundle = Bundle::new_concurrent(names);
    // Terminals would display the bidirectional isolation marks.
    bundle.set_use_isolating(false);
    for file in messages(language) {
        // A malformed message is skipped and stays English; tests catch this.
        let file = FluentResource::try_new((*file).to_owned()).unwrap_or_else(|(good, _)| good);
        let _ = bundle.add_resource(file);
    }
    bundle
}

/// A message in the current language.
pub struct Message {
    bundle: &'static Bundle,
    message: FluentMessage<'static>,
}

/// Looks up the translation of an English text. Returns `None` if the current language is English
/// or has no such message.
pub fn translation(english: &str) -> Option<Message> {
    let bundle: &'static Bundle = match Language::current() {
        Language::English => return None,
        Language::Ukrainian => &UKRAINIAN_BUNDLE,
        Language::Russian => &RUSSIAN_BUNDLE,
    };
    // An already translated text that contains an English name would get that name's id.
    if english.chars().any(|c| !c.is_ascii() && c.is_alphabetic()) {
        return None;
    }
    let message = bundle.get_message(&id(english))?;
    Some(Message { bundle, message })
}

/// Returns the message id of an English text: `{count} agents wait.` becomes `count-agents-wait`.
pub fn id(english: &str) -> String {
    let mut id = String::with_capacity(english.len());
    for part in english.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty())
    {
        match id.is_empty() {
            // An id must start with a letter.
            true if part.starts_with(|c: char| c.is_ascii_digit()) => id.push('n'),
            true => {}
            false => id.push('-'),
        }
        id.push_str(part);
    }
    id
}

impl Message {
    /// Formats a message that has no arguments.
    pub fn text(&self) -> Cow<'static, str> {
        self.write(None)
    }

    /// Formats the message, or returns `None` if it needs arguments.
    pub fn whole(&self) -> Option<Cow<'static, str>> {
        let mut missing = Vec::new();
        let text = self.bundle.format_pattern(self.message.value()?, None, &mut missing);
        missing.is_empty().then_some(text)
    }

    /// Formats the message with arguments. `count` selects the plural form.
    pub fn with(
        &self,
        values: &[(&'static str, String)],
        count: Option<(&'static str, FluentValue<'_>)>,
    ) -> String {
        let mut all = FluentArgs::with_capacity(values.len() + 1);
        for (name, value) in values {
            all.set(*name, value.as_str());
        }
        if let Some((name, value)) = count {
            all.set(name, value);
        }
        self.write(Some(&all)).into_owned()
    }

    fn write(&self, values: Option<&FluentArgs<'_>>) -> Cow<'static, str> {
        let Some(pattern) = self.message.value() else { return Cow::Borrowed("") };
        // A missing argument is shown by name; tests catch this.
        self.bundle.format_pattern(pattern, values, &mut Vec::new())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use fluent_syntax::ast::Entry;

    use super::*;

    /// Returns the message ids of a language.
    fn ids(language: Language) -> BTreeSet<String> {
        let mut ids = BTreeSet::new();
        for file in messages(language) {
            let file = FluentResource::try_new((*file).to_owned());
            let file = file.unwrap_or_else(|(_, errors)| panic!("{language:?}: {errors:?}"));
            for entry in file.entries() {
                if let Entry::Message(message) = entry {
                    let id = message.id.name;
                    assert!(ids.insert(id.to_owned()), "{language:?} has {id} twice");
                }
            }
        }
        ids
    }

    #[test]
    fn both_translations_have_the_same_messages() {
        let ids = ids(Language::Ukrainian);
        assert!(ids.len() > 1_000, "{}", ids.len());
        assert_eq!(ids, self::ids(Language::Russian));
    }

    #[test]
    fn id_is_hyphenated_text() {
        assert_eq!(id("{count} agents wait: call them!"), "count-agents-wait-call-them");
        assert_eq!(id("2 of {all}"), "n2-of-all");
        assert_eq!(id("QUEUE"), "QUEUE");
    }
}
