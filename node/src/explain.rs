//! User-facing errors in three parts: problem, cause and remedy.

use std::fmt;

use i18n::Language;
use storage::StorageError;

/// A user-facing error. Never contains secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// A stable code with an entry in `docs/errors.md`.
    pub code: &'static str,
    pub problem: String,
    pub why: String,
    pub remedy: String,
}

impl Explanation {
    pub(crate) fn new(
        code: &'static str,
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self { code, problem: what.into(), why: why.into(), remedy: remedy.into() }
    }
}

/// Formats the error as three lines for a terminal.
impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { code, problem, why, remedy } = self;
        write!(f, "error {code}: {problem}\n  why: {why}\n  do:  {remedy}")
    }
}

/// An error that can describe its cause and remedy.
pub trait Explain: std::error::Error {
    /// Returns the user-facing form of the error.
    ///
    /// Sentences with interpolated values are already translated. Fixed sentences, and messages
    /// from libraries and the OS, are translated when printed.
    fn explain(&self) -> Explanation;

    /// Returns the error as one line of English, for logs and other machines.
    ///
    /// A sentence that was formatted before the error was created stays in the process's language.
    fn line(&self) -> String {
        let Explanation { code, problem, why, remedy } = Language::English.scope(|| self.explain());
        format!("{problem}: {why} ({code}; {remedy})")
    }
}

impl Explain for StorageError {
    fn explain(&self) -> Explanation {
        Explanation::new(
            self.code(),
            "the node cannot use its data directory",
            self.what(),
            self.remedy(),
        )
    }
}
