//! Errors in a centre file.

use acd::rejection::Rejection;
use language::{parser_message, quoted, rejection, tr};

/// An error in a centre file, with its place.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CentreFileError {
    /// The text is no TOML, or does not describe a centre.
    #[error("{}", tr!(
        "line {line}, column {column}: {message}", line, column, message = quoted(.message)
    ))]
    Toml {
        /// Line, from 1.
        line: usize,
        /// Column in characters, from 1.
        column: usize,
        /// The message for that place.
        message: String,
    },
    /// The text has more values than any valid centre.
    #[error("{}", tr!("line {line}: the file has more values than any contact centre", line))]
    TooLarge {
        /// The line at which the limit is exceeded, from 1.
        line: usize,
    },
    /// The content of an entry is refused.
    #[error("{entry}: {}", rejection(.why))]
    Refused {
        /// The entry: `queue ps`.
        entry: String,
        why: Rejection,
    },
    /// Two entries have the same id.
    #[error("{}", tr!("{entry} is there twice", entry))]
    Twice { entry: String },
    /// An entry refers to something that is not in the file.
    #[error("{}", tr!("{entry} names the {kind} {id}, which is not in the file", entry, kind, id))]
    UnknownReference {
        entry: String,
        /// The kind of the missing object.
        kind: &'static str,
        id: String,
    },
    /// A centre made by a program contains something that cannot be written.
    #[error("{}", tr!("the centre cannot be written: {what}", what))]
    NotWritable { what: String },
}

impl CentreFileError {
    /// Finds the place of the error in `text`.
    pub(super) fn from_toml(error: &toml::de::Error, text: &str) -> Self {
        // An error without a place concerns the whole file, so it gets the beginning.
        let offset = error.span().map_or(0, |span| span.start);
        let before = text.get(..offset).unwrap_or(text);
        let line_start = before.rfind('\n').map_or(0, |at| at + 1);
        Self::Toml {
            line: before.matches('\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
            message: parser_message(error.message()).replace('\n', "; "),
        }
    }

    /// The advice for people.
    pub fn remedy(&self) -> String {
        match self {
            Self::Toml { line, .. } => tr!("correct line {line}", line),
            Self::TooLarge { .. } => tr!("give the file of a contact centre").into(),
            Self::Refused { entry, .. } => tr!("correct the entry of {entry}", entry),
            Self::Twice { entry } => tr!("keep one entry of {entry}", entry),
            Self::UnknownReference { kind, id, .. } => {
                tr!("add a [[{kind}]] with id = \"{id}\", or name one that is there", kind, id)
            }
            Self::NotWritable { .. } => tr!("report this with the command that led to it").into(),
        }
    }
}
