//! The languages in which Quorumcall talks to people.
//!
//! English stands in the code, so that a reader sees what is printed:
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
//! Translations are [Fluent](https://projectfluent.org) files in `texts/`; web pages read `pages.ftl` only, and
//! `quorumcall explain` prints `errors.md`. The id of a message is the English text with hyphens ([`id`]), of the plural
//! if there are two: `no-queues = немає черг`. A text without a translation stays English, and the test
//! `every_text_is_translated` names it.
//!
//! [`refusal`] puts a refusal into words, by its code and what it names. [`received`] translates what nodes write as text, where
//! English is the only language, and [`quoted`] what may be the words of a library. [`Advice`] says what alarms mean.
//!
//! The crate also reads what people write, in the same way at every entry point: [`fold`] and [`CollationKey`] compare and sort
//! text, [`numbers`] completes telephone numbers, and [`durations`] parses durations.

mod advice;
mod bundle;
mod choice;
mod date;
pub mod durations;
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
pub use choice::{choose, choose_by_line, parse_language};
pub use date::date;
pub use received::{quoted, received};
pub use refusal::{refusal, refusal_values, rejection};
pub use sought::Sought;
pub use texts::errors;
pub use type_errors::parser_message;
pub use typist::ask_typist;
pub use unicode::{CollationKey, fold};
#[doc(hidden)] // for `tr!`
pub use values::{counted, filled, has_values};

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

/// The language of this process: a position in [`Language::ALL`].
static CHOSEN: AtomicU8 = AtomicU8::new(0);

thread_local! {
    /// The language of this thread, if it differs.
    static HERE: Cell<Option<Language>> = const { Cell::new(None) };
}

impl Language {
    /// All languages.
    pub const ALL: [Self; 3] = [Self::English, Self::Ukrainian, Self::Russian];

    /// The code of ISO 639.
    pub const fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Ukrainian => "uk",
            Self::Russian => "ru",
        }
    }

    /// The language with a code.
    pub fn parse(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.code().eq_ignore_ascii_case(code))
    }

    /// The language of a locale as POSIX names it: `uk_UA.UTF-8`.
    pub fn of_locale(locale: &str) -> Option<Self> {
        Self::parse(locale.split(['_', '.', '@', '-']).next()?)
    }

    /// The language of this thread.
    pub fn current() -> Self {
        HERE.get().unwrap_or_else(|| Self::ALL[usize::from(CHOSEN.load(Ordering::Relaxed))])
    }

    /// Makes it the language of this process.
    pub fn choose(self) {
        CHOSEN.store(self as u8, Ordering::Relaxed);
    }

    /// Runs something in this language, on this thread.
    pub fn within<T>(self, run: impl FnOnce() -> T) -> T {
        /// Restores the language, also after a panic.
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

/// A text that stands in the code, in the current language.
pub fn fixed(text: &'static str) -> &'static str {
    match translation(text).map(|message| message.text()) {
        Some(Cow::Borrowed(translated)) => translated,
        _ => text,
    }
}

/// A word that means something else elsewhere, after its context: `key: open` has a translation of its own, and is
/// `open` in English.
pub fn in_context(text: &'static str) -> &'static str {
    let text = fixed(text);
    text.split_once(": ").map_or(text, |(_, word)| word)
}

/// A text that is known at run time only, such as a description from the command line's parser.
pub fn text(text: &str) -> Cow<'_, str> {
    translation(text).map_or(Cow::Borrowed(text), |message| message.text())
}

/// A text in the current language.
///
/// `tr!("no queues")` is a `&'static str`. With values it is a `String`: `tr!("{site} is lost", site)`,
/// `tr!("{site} is lost", site = row.name)`. With two texts, the first is for one: `tr!("{count} agent" | "{count}
/// agents", count)`. The count comes first among the values, and is an integer.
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
            ::core::assert!($crate::has_values($one, names) && $crate::has_values($many, names));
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
        const { ::core::assert!($crate::has_values($text, &[$(::core::stringify!($name)),+])) };
        $crate::filled($text, &[$($crate::tr!(@@ $name $(= $value)?)),+])
    }};
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_locale_names_its_language() {
        assert_eq!(Language::of_locale("uk_UA.UTF-8"), Some(Language::Ukrainian));
        assert_eq!(Language::of_locale("ru"), Some(Language::Russian));
        assert_eq!(Language::of_locale("C.UTF-8"), None);
        assert_eq!(Language::of_locale(""), None);
    }

    #[test]
    fn plurals_follow_the_rules_of_the_language() {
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
    fn a_word_is_translated_by_its_context() {
        let both = || (fixed("open"), in_context("key: open"));
        assert_eq!(Language::English.within(both), ("open", "open"));
        assert_eq!(Language::Ukrainian.within(both), ("відкрито", "відкрити"));
    }

    #[test]
    fn what_has_no_translation_stays_english() {
        let site = "{ $x }";
        Language::Russian.within(|| {
            assert_eq!(tr!("this sentence has no translation"), "this sentence has no translation");
            assert_eq!(tr!("nor has that of {site}", site), "nor has that of { $x }");
        });
        assert_eq!(Language::current(), Language::English);
    }
}
