//! Localisation of Quorumcall's user-facing text.
//!
//! Messages are [Fluent](https://projectfluent.org) files in `texts/`, one directory per language.
//! Code refers to a message by its stable id, so rewording English keeps the translations:
//!
//! ```
//! use language::{Language, tr};
//!
//! let agents = |count: u64| tr!("agent-count", count);
//! assert_eq!(agents(3), "3 agents");
//! assert_eq!(Language::Ukrainian.within(|| agents(3)), "3 оператори");
//! ```
//!
//! Text that is available only as English is mapped to its id through `texts/en`:
//!
//! | Text | Function | Files |
//! |---|---|---|
//! | Column headers, states, command-line help | [`fixed`], [`text`] | `labels`, `help` |
//! | Rejections | [`refusal()`] | `rejections` |
//! | Alarms; errors of nodes and libraries | [`received()`], [`quoted`] | `alarms`, `received`, `system` |
//!
//! In those files, a `.released` attribute holds a wording that a release stored or still sends,
//! or that is part of the replicated state. It is displayed in the current wording, in English too.
//!
//! The web app reads only `pages.ftl`, whose ids come from [`text_key`]. `quorumcall explain`
//! prints `errors.md`, and [`Advice`] explains alarms.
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
mod key;
mod message;
pub mod numbers;
mod placeholders;
mod received;
mod refusal;
mod sought;
mod texts;
mod type_errors;
mod typist;
mod unicode;

use std::borrow::Cow;
use std::cell::Cell;
use std::sync::atomic::{AtomicU8, Ordering};

pub use advice::Advice;
pub use choice::{choose, parse_language, set_language_from_args};
pub use date::date;
pub use key::text_key;
pub use message::Message;
pub use received::{quoted, received};
pub use refusal::{refusal, rejection, rejection_message, rejection_values};
pub use sought::SearchTerm;
pub use texts::errors;
pub use type_errors::parser_message;
pub use typist::ask_typist;
pub use unicode::{CollationKey, fold};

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

/// Translates a static English label into the current language. An unknown label is unchanged.
pub fn fixed(english: &'static str) -> &'static str {
    replacement(english).map_or(english, Message::text)
}

/// Translates an English text known only at run time, such as a description from the command-line
/// parser. An unknown text is unchanged.
pub fn text(english: &str) -> Cow<'_, str> {
    replacement(english).map_or(Cow::Borrowed(english), |message| message.localised())
}

/// Returns the message to display instead of an English text, or `None` if the text is unknown or
/// is already the current wording in the current language.
fn replacement(english: &str) -> Option<Message> {
    let (message, is_released) = Message::find(english)?;
    (is_released || Language::current() != Language::English).then_some(message)
}

/// Formats the message with the given id in the current language.
///
/// `tr!("id")` yields a `&'static str`. With arguments it yields a `String`: `tr!("id", site)` or
/// `tr!("id", site = row.name)`. An unknown id, or a missing or unused argument, is a compile
/// error.
#[macro_export]
macro_rules! tr {
    (@ $name:ident) => { $name };
    (@ $name:ident = $value:expr) => { $value };
    ($id:literal $(,)?) => { $crate::Message::text(const { $crate::Message::checked($id, &[]) }) };
    ($id:literal, $($name:ident $(= $value:expr)?),+ $(,)?) => {{
        let message = const { $crate::Message::checked($id, &[$(::core::stringify!($name)),+]) };
        message.format(&[$((
            ::core::stringify!($name),
            &$crate::tr!(@ $name $(= $value)?) as &dyn ::core::fmt::Display,
        )),+])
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
        let agents = |count: u64| tr!("agent-count", count);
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
    fn unknown_label_stays_english() {
        let label = "this label has no translation";
        assert_eq!(Language::Russian.within(|| fixed(label)), label);
        assert_eq!(Language::current(), Language::English);
    }
}
