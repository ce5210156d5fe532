//! Localisation of Quorumcall's user-facing text.
//!
//! Messages are [Fluent](https://projectfluent.org) files in `texts/`, one directory per language.
//! Code refers to a message by its stable id, so rewording English keeps the translations:
//!
//! ```
//! use i18n::{Language, tr};
//!
//! let agents = |count: u64| tr!("agent-count", count);
//! assert_eq!(agents(3), "3 agents");
//! assert_eq!(Language::Ukrainian.scope(|| agents(3)), "3 оператори");
//! ```
//!
//! A node builds its errors with [`error_text!`], and clients translate them with
//! [`localise_error`].
//!
//! Text that is available only as English is mapped to its id through `texts/en`:
//!
//! | Text | Function | Files |
//! |---|---|---|
//! | Column headers, states, command-line help | [`localise_static`], [`text`] | `labels`, `help` |
//! | Rejections | [`refusal()`] | `rejections` |
//! | Stored text; errors of released nodes and libraries | [`localise_received()`], [`localise_or_quote`] | `alarms`, `received`, `system` |
//!
//! In those files, a `.released` attribute holds a wording that a release stored or still sends,
//! or that is part of the replicated state. It is displayed in the current wording, in English too.
//!
//! The web app has its own messages, in `web/locales`. `quorumcall explain` prints `errors.md`,
//! and [`Advice`] explains alarms.
//!
//! The crate also handles user input consistently at every entry point: [`fold`] and
//! [`CollationKey`] compare and sort text, [`numbers`] completes telephone numbers, and
//! [`durations`] parses durations.

mod advice;
pub mod backups;
mod bundle;
mod choice;
mod compat;
mod date;
pub mod durations;
mod error;
mod idn;
mod installation;
mod key;
mod last_copies;
mod mentions;
mod message;
pub mod numbers;
mod placeholders;
mod prompt;
pub mod ranged;
mod refusal;
pub mod resilience;
mod search_term;
mod secret_prompt;
mod texts;
mod type_errors;
mod unicode;

use std::borrow::Cow;
use std::cell::Cell;
use std::sync::atomic::{AtomicU8, Ordering};

pub use advice::Advice;
pub use choice::{parse_language, select_language, set_language_from_args};
pub use compat::{localise_or_quote, localise_received};
pub use date::format_date;
pub use error::{build_error, localise_error, rejection_error};
pub use installation::{Installation, SITE_SETTINGS_FILE};
pub use key::text_key;
pub use last_copies::LastCopy;
pub use mentions::mentions;
pub use message::Message;
pub use prompt::prompt_if_interactive;
pub use refusal::{format_rejection, refusal, rejection_message, rejection_values};
pub use search_term::{SearchTerm, search_key};
pub use secret_prompt::{OnSignal, prompt_secret};
pub use texts::error_explanations;
pub use type_errors::reword_parser_error;
pub use unicode::{CollationKey, fold};

/// A language in which user-facing text can be displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// English (`en`), the default language.
    English,
    /// Ukrainian (ISO 639 code `uk`).
    Ukrainian,
    /// Russian (ISO 639 code `ru`).
    Russian,
}

/// The process-wide language, as an index into [`Language::ALL`].
static CURRENT_LANGUAGE: AtomicU8 = AtomicU8::new(0);

thread_local! {
    /// The current thread's override of the process-wide language, if any.
    static THREAD_LANGUAGE: Cell<Option<Language>> = const { Cell::new(None) };
}

impl Language {
    /// All supported languages, in declaration order.
    pub const ALL: [Self; 3] = [Self::English, Self::Ukrainian, Self::Russian];

    /// Returns the language's two-letter ISO 639 code.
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

    /// Returns the language in effect: the current thread's override if set, otherwise the
    /// process-wide language.
    pub fn current() -> Self {
        THREAD_LANGUAGE
            .get()
            .unwrap_or_else(|| Self::ALL[usize::from(CURRENT_LANGUAGE.load(Ordering::Relaxed))])
    }

    /// Makes this language the process-wide default.
    pub fn set_global(self) {
        CURRENT_LANGUAGE.store(self as u8, Ordering::Relaxed);
    }

    /// Runs `f` with the current thread's language set to `self`, then restores the previous
    /// language.
    pub fn scope<T>(self, f: impl FnOnce() -> T) -> T {
        /// A guard that restores the thread's previous language on drop, even after a panic.
        struct LanguageGuard(Option<Language>);
        impl Drop for LanguageGuard {
            fn drop(&mut self) {
                THREAD_LANGUAGE.set(self.0);
            }
        }
        let _restore = LanguageGuard(THREAD_LANGUAGE.replace(Some(self)));
        f()
    }
}

/// Translates a static English label into the current language. A label without a translation is
/// returned unchanged.
pub fn localise_static(english: &'static str) -> &'static str {
    find_replacement(english).map_or(english, Message::text)
}

/// Translates an English text known only at run time, such as command-line help, into the current
/// language. A text without a translation is returned unchanged.
pub fn text(english: &str) -> Cow<'_, str> {
    find_replacement(english).map_or(Cow::Borrowed(english), |message| message.localise())
}

/// Looks up the message to display in place of `english`. Returns `None` if there is no such
/// message, or if the text needs neither translating nor rewording.
fn find_replacement(english: &str) -> Option<Message> {
    let (message, is_released) = Message::find_by_english(english)?;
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
            Language::English.scope(|| (agents(1), agents(2))),
            ("1 agent".into(), "2 agents".into())
        );
        let ukrainian = Language::Ukrainian.scope(|| [1, 2, 5, 21].map(agents));
        assert_eq!(ukrainian, ["1 оператор", "2 оператори", "5 операторів", "21 оператор"]);
        let russian = Language::Russian.scope(|| [1, 2, 5, 21].map(agents));
        assert_eq!(russian, ["1 оператор", "2 оператора", "5 операторов", "21 оператор"]);
    }

    #[test]
    fn unknown_label_stays_english() {
        let label = "this label has no translation";
        assert_eq!(Language::Russian.scope(|| localise_static(label)), label);
        assert_eq!(Language::current(), Language::English);
    }
}
