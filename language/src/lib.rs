//! Localisation of Quorumcall's user-facing text.
//!
//! The English text is written inline, so that the code shows what is printed:
//!
//! ```
//! use language::{Language, tr};
//!
//! let (count, site) = (3_u64, "Львів");
//! let text = || tr!("{count} contact waits in {site}" | "{count} contacts wait in {site}", count, site);
//! assert_eq!(text(), "3 contacts wait in Львів");
//! assert_eq!(Language::English.within(|| tr!("no queues")), "no queues");
//! ```
//!
//! Translations are [Fluent](https://projectfluent.org) files in `texts/`. The web app reads only
//! `pages.ftl`, and `quorumcall explain` prints `errors.md`. A message's id is its hyphenated
//! English text ([`id`]), using the plural form if there is one: `no-queues = немає черг`. A text
//! without a translation stays English, and the test `every_text_is_translated` reports it.
//!
//! [`refusal`] formats a rejection from its code and values. [`received`] translates the
//! English-only text that nodes produce, and [`quoted`] handles text that may come from a library.
//! [`Advice`] explains alarms.
//!
//! The crate also handles user input consistently at every entry point: [`fold`] and
//! [`CollationKey`] compare and sort text, [`numbers`] completes telephone numbers, and
//! [`durations`] parses durations.

mod advice;
mod bundle;
mod choice;
mod date;
pub mod durations;
mod idn;
pub mod numbers;
mod received;
mod refusal;
mod sought;
mod texts;
mod type_errors;
mod typist;
mod unicode;
mod values;

use std::borrow::Cow;
use std::cell::Cell;
use std::sync::atomic::{AtomicU8, Ordering};

pub use advice::Advice;
pub use bundle::{Message, id, translation};
pub use choice::{choose, parse_language, set_language_from_args};
pub use date::date;
pub use received::{quoted, received};
pub use refusal::{refusal, rejection, rejection_values};
pub use sought::SearchTerm;
pub use texts::errors;
pub use type_errors::parser_message;
pub use typist::ask_typist;
pub use unicode::{CollationKey, fold};
#[doc(hidden)] // for `tr!`
pub use values::{counted, filled, has_exact_placeholders};

/// A language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// `en`
    English,
    /// `uk`
    Ukrainian,
    /// `ru`
    Russian,
}

/// The process-wide language, as an index into [`Language::ALL`].
static CURRENT_LANGUAGE: AtomicU8 = AtomicU8::new(0);

thread_local! {
    /// A thread-local override of the language.
    static HERE: Cell<Option<Language>> = const { Cell::new(None) };
}

impl Language {
    /// All languages.
    pub const ALL: [Self; 3] = [Self::English, Self::Ukrainian, Self::Russian];

    /// Returns the ISO 639 code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Ukrainian => "uk",
            Self::Russian => "ru",
        }
    }

    /// Parses an ISO 639 code, ignoring case.
    pub fn parse(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.code().eq_ignore_ascii_case(code))
    }

    /// Returns the language of a POSIX locale name such as `uk_UA.UTF-8`.
    pub fn of_locale(locale: &str) -> Option<Self> {
        Self::parse(locale.split(['_', '.', '@', '-']).next()?)
    }

    /// Returns the current thread's language.
    pub fn current() -> Self {
        HERE.get()
            .unwrap_or_else(|| Self::ALL[usize::from(CURRENT_LANGUAGE.load(Ordering::Relaxed))])
    }

    /// Sets the process-wide language.
    pub fn choose(self) {
        CURRENT_LANGUAGE.store(self as u8, Ordering::Relaxed);
    }

    /// Calls `run` with this as the current thread's language.
    pub fn within<T>(self, run: impl FnOnce() -> T) -> T {
        /// Restores the previous language on drop, even after a panic.
        struct Restore(Option<Language>);
        impl Drop for Restore {
            fn drop(&mut self) {
                HERE.set(self.0);
            }
        }
        let _restore = Restore(HERE.replace(Some(self)));
        run()
    }
}

/// Translates a static text into the current language.
pub fn fixed(text: &'static str) -> &'static str {
    match translation(text).map(|message| message.text()) {
        Some(Cow::Borrowed(translated)) => translated,
        _ => text,
    }
}

/// Translates an ambiguous word that is prefixed with its context. `key: open` has its own
/// translation, and is `open` in English.
pub fn in_context(text: &'static str) -> &'static str {
    let text = fixed(text);
    text.split_once(": ").map_or(text, |(_, word)| word)
}

/// Translates a text known only at run time, such as a description from the command-line parser.
pub fn text(text: &str) -> Cow<'_, str> {
    translation(text).map_or(Cow::Borrowed(text), |message| message.text())
}

/// Translates a text into the current language.
///
/// `tr!("no queues")` yields a `&'static str`. With arguments it yields a `String`:
/// `tr!("{site} is lost", site)` or `tr!("{site} is lost", site = row.name)`.
///
/// Two texts give the singular and plural: `tr!("{count} agent" | "{count} agents", count)`. The
/// count must be the first argument and an integer.
#[macro_export]
macro_rules! tr {
    (@ $name:ident) => { $name };
    (@ $name:ident = $value:expr) => { $value };
    (@@ $name:ident $(= $value:expr)?) => {
        (::core::stringify!($name), &$crate::tr!(@ $name $(= $value)?) as &dyn ::core::fmt::Display)
    };
    ($text:literal $(,)?) => { $crate::fixed($text) };
    ($one:literal | $many:literal, $count:ident $(= $number:expr)? $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        const {
            let names = &[::core::stringify!($count) $(, ::core::stringify!($name))*];
            ::core::assert!($crate::has_exact_placeholders($one, names) && $crate::has_exact_placeholders($many, names));
        };
        let $count = $crate::tr!(@ $count $(= $number)?);
        $crate::counted(
            $one,
            $many,
            (::core::stringify!($count), $count),
            &[$($crate::tr!(@@ $name $(= $value)?)),*],
        )
    }};
    ($text:literal, $($name:ident $(= $value:expr)?),+ $(,)?) => {{
        const { ::core::assert!($crate::has_exact_placeholders($text, &[$(::core::stringify!($name)),+])) };
        $crate::filled($text, &[$($crate::tr!(@@ $name $(= $value)?)),+])
    }};
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn language_is_parsed_from_locale() {
        assert_eq!(Language::of_locale("uk_UA.UTF-8"), Some(Language::Ukrainian));
        assert_eq!(Language::of_locale("ru"), Some(Language::Russian));
        assert_eq!(Language::of_locale("C.UTF-8"), None);
        assert_eq!(Language::of_locale(""), None);
    }

    #[test]
    fn plurals_follow_language_rules() {
        let agents = |count: u64| tr!("{count} agent" | "{count} agents", count);
        assert_eq!(
            Language::English.within(|| (agents(1), agents(2))),
            ("1 agent".into(), "2 agents".into())
        );
        let ukrainian = Language::Ukrainian.within(|| [1, 2, 5, 21].map(agents));
        assert_eq!(ukrainian, ["1 оператор", "2 оператори", "5 операторів", "21 оператор"]);
        let russian = Language::Russian.within(|| [1, 2, 5, 21].map(agents));
        assert_eq!(russian, ["1 оператор", "2 оператора", "5 операторов", "21 оператор"]);
    }

    #[test]
    fn context_selects_translation() {
        let both = || (fixed("open"), in_context("key: open"));
        assert_eq!(Language::English.within(both), ("open", "open"));
        assert_eq!(Language::Ukrainian.within(both), ("відкрито", "відкрити"));
    }

    #[test]
    fn untranslated_text_stays_english() {
        let site = "{ $x }";
        Language::Russian.within(|| {
            assert_eq!(tr!("this sentence has no translation"), "this sentence has no translation");
            assert_eq!(tr!("nor has that of {site}", site), "nor has that of { $x }");
        });
        assert_eq!(Language::current(), Language::English);
    }
}
