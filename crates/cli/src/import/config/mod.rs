//! Parser for Asterisk configuration files, following Asterisk's `main/config.c`.
//!
//! ```text
//! [common](!)               a template, used only for inheritance
//! timeout = 18
//! [sales](common,support)   inherits the settings that these sections have so far
//! member => PJSIP/203
//! #include "sales.conf"     continues the most recent section, here [sales]
//! [sales](+)                appends to an existing section
//! ```
//!
//! All values of a repeated setting are kept, in order. Files that Asterisk rejects are rejected
//! here too, and lines that it ignores are reported. `#exec` is never run.

mod comments;
mod filter;
mod include;
mod reader;

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::{fmt, fs, io};

use i18n::tr;

use self::reader::Reader;

/// A file and line in an Asterisk configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SourceLocation {
    /// The file, relative to the configuration directory.
    file: Rc<str>,
    /// One-based line number.
    line: usize,
}

impl SourceLocation {
    /// Formats the location in the user's language.
    fn describe(&self) -> String {
        tr!("import-file-line", file = self.file, line = self.line)
    }
}

/// Formats in English, for comments in `centre.toml`.
impl fmt::Display for SourceLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} line {}", self.file, self.line)
    }
}

/// A `name = value` setting in an Asterisk configuration file.
#[derive(Clone, Debug)]
pub(super) struct Setting {
    pub(super) name: String,
    pub(super) value: String,
}

impl Setting {
    /// Returns whether the setting has this name, ignoring case.
    pub(super) fn has_name(&self, name: &str) -> bool {
        self.name.eq_ignore_ascii_case(name)
    }
}

/// A `[name]` section and its settings.
#[derive(Debug)]
pub(super) struct Section {
    pub(super) name: String,
    is_template: bool,
    settings: Vec<Rc<Setting>>,
}

impl Section {
    /// Returns the settings in order, inherited ones first.
    pub(super) fn settings(&self) -> impl DoubleEndedIterator<Item = &Setting> {
        self.settings.iter().map(|setting| &**setting)
    }

    /// Returns all values of a setting, in order.
    pub(super) fn values<'a>(&'a self, name: &'a str) -> impl DoubleEndedIterator<Item = &'a str> {
        self.settings().filter(move |setting| setting.has_name(name)).map(|setting| &*setting.value)
    }
}

/// An error reading a configuration.
#[derive(Debug, thiserror::Error)]
pub(super) enum ConfigError {
    /// A file exists but cannot be read.
    #[error("{}: {error}", .path.display())]
    Unreadable { path: PathBuf, error: io::Error },
    /// Asterisk would reject the configuration, or it exceeds a size limit.
    #[error("{}: {why}", .place.describe())]
    Rejected { place: SourceLocation, why: String },
}

/// A configuration file with its includes resolved.
#[derive(Debug, Default)]
pub(super) struct Config {
    sections: Vec<Section>,
    /// Ignored lines, with reasons.
    pub(super) ignored_lines: Vec<String>,
}

impl Config {
    /// Reads the Asterisk configuration file `name` in `dir`. Returns `None` if it does not exist.
    pub(super) fn read(dir: &Path, name: &str) -> Result<Option<Self>, ConfigError> {
        let path = dir.join(name);
        let found = fs::metadata(&path).and_then(|found| match found.is_file() {
            true => Ok(()),
            // Reading a pipe could block forever.
            false => Err(io::Error::other(tr!("import-not-regular-file"))),
        });
        match found {
            Err(error) if is_missing(&error) => return Ok(None),
            Err(error) => return Err(ConfigError::Unreadable { path, error }),
            Ok(()) => {}
        }
        let mut reader = Reader::new(dir);
        reader.read(vec![path], &SourceLocation { file: name.into(), line: 1 })?;
        Ok(Some(reader.config))
    }

    /// Returns all sections except templates.
    pub(super) fn sections(&self) -> impl Iterator<Item = &Section> {
        self.sections.iter().filter(|section| !section.is_template)
    }
}

/// Returns whether the error means that the file or directory does not exist.
fn is_missing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory)
}

fn refused<T>(place: &SourceLocation, why: impl Into<String>) -> Result<T, ConfigError> {
    Err(ConfigError::Rejected { place: place.clone(), why: why.into() })
}

/// Trims whitespace and control characters.
fn strip(text: &str) -> &str {
    text.trim_matches(|c| c <= ' ')
}

#[cfg(test)]
mod tests;
