//! Errors in a centre file.

use acd::rejection::Rejection;
use i18n::{format_rejection, localise_or_quote, reword_parser_error, tr};

/// An error in a centre file, with its location.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CentreFileError {
    /// The text is not valid TOML or does not match the schema.
    #[error("{}", tr!(
        "config-syntax-error", line, column, message = localise_or_quote(.message)
    ))]
    Toml {
        /// The 1-based line number of the error.
        line: usize,
        /// The 1-based column of the error, in characters.
        column: usize,
        /// The parser's message.
        message: String,
    },
    /// The file exceeds the size limits that any valid configuration stays within.
    #[error("{}", tr!("config-too-many-values", line))]
    TooLarge {
        /// The 1-based line at which the limit is exceeded.
        line: usize,
    },
    /// An entry failed validation.
    #[error("{entry}: {}", format_rejection(.why))]
    Invalid {
        /// The entry's kind and id, such as `queue ps`.
        entry: String,
        why: Rejection,
    },
    /// An IVR flow, an agent script or one of their steps is invalid.
    #[error("{entry}: {why}")]
    InvalidFlow {
        /// The flow or script and, if known, the step.
        entry: String,
        /// The localised reason.
        why: String,
    },
    /// Two entries have the same id.
    #[error("{}", tr!("config-duplicate-entry", entry))]
    DuplicateId { entry: String },
    /// An entry refers to an object that is not in the file.
    #[error("{}", tr!("config-undefined-reference", entry, kind, id))]
    UnknownReference {
        entry: String,
        /// The kind of the missing object.
        kind: &'static str,
        id: String,
    },
    /// An entry names a prompt that the cluster does not have.
    #[error("{}", tr!("prompt-not-uploaded", entry, id))]
    UnknownPrompt { entry: String, id: String },
    /// A programmatically built centre cannot be serialised.
    #[error("{}", tr!("config-serialise-failed", what))]
    NotWritable { what: String },
}

impl CentreFileError {
    /// Converts a TOML error, locating it in `text`.
    pub(super) fn from_toml(error: &toml::de::Error, text: &str) -> Self {
        // An error without a span concerns the whole file; report it at the start.
        let offset = error.span().map_or(0, |span| span.start);
        let before = text.get(..offset).unwrap_or(text);
        let line_start = before.rfind('\n').map_or(0, |at| at + 1);
        Self::Toml {
            line: before.matches('\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
            message: reword_parser_error(error.message()).replace('\n', "; "),
        }
    }

    /// Returns human-readable advice on fixing the error.
    pub fn remedy(&self) -> String {
        match self {
            Self::Toml { line, .. } => tr!("config-syntax-error-remedy", line),
            Self::TooLarge { .. } => tr!("config-wrong-file-remedy").into(),
            Self::Invalid { entry, .. } | Self::InvalidFlow { entry, .. } => {
                tr!("config-invalid-entry-remedy", entry)
            }
            Self::DuplicateId { entry } => tr!("config-duplicate-entry-remedy", entry),
            Self::UnknownReference { kind, id, .. } => {
                tr!("config-undefined-reference-remedy", kind, id)
            }
            Self::UnknownPrompt { id, .. } => tr!("prompt-not-uploaded-remedy", id),
            Self::NotWritable { .. } => tr!("error-report-bug-remedy").into(),
        }
    }
}
