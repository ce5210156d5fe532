//! Fluent bundles of the translations.

use std::borrow::Cow;
use std::fmt::Display;
use std::sync::LazyLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};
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

/// Formats a message in the current language. The argument named `count_name` is passed as a
/// number, so that it selects the plural form.
///
/// Returns `None` if the current language is English or lacks the message.
pub(crate) fn translate(
    id: &str,
    arguments: &[(&'static str, &dyn Display)],
    count_name: &str,
) -> Option<Cow<'static, str>> {
    let bundle: &'static Bundle = match Language::current() {
        Language::English => return None,
        Language::Ukrainian => &UKRAINIAN_BUNDLE,
        Language::Russian => &RUSSIAN_BUNDLE,
    };
    let pattern = bundle.get_message(id)?.value()?;
    let mut values = FluentArgs::with_capacity(arguments.len());
    for (name, value) in arguments {
        let value = value.to_string();
        let count = value.parse::<u64>().ok().filter(|_| *name == count_name);
        values.set(*name, count.map_or_else(|| value.into(), FluentValue::from));
    }
    // A missing argument is shown by name; tests catch this.
    Some(bundle.format_pattern(pattern, Some(&values), &mut Vec::new()))
}
