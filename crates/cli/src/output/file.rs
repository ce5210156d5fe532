//! Output arguments of commands. [`proto::files`] has the conventions.

use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use proto::files::{self, Output};

use crate::failure::{CommandOutput, Failure};
use crate::terminal::Terminal;

/// A file or stream, named on the command line, to which a command is writing. A regular file is
/// unchanged until the output is published.
pub(crate) struct OutputFile {
    path: PathBuf,
    output: Output,
}

impl OutputFile {
    pub fn create(path: &Path) -> Result<Self, Failure> {
        let output = Output::create(path).map_err(|error| Failure::write_failed(path, &error))?;
        Ok(Self { path: path.to_owned(), output })
    }

    pub fn output(&self) -> &Output {
        &self.output
    }

    pub fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.output.write_all(bytes).map_err(|error| self.failed(error))
    }

    /// Converts a write error into a failure that names the file.
    pub fn failed(&self, error: io::Error) -> Failure {
        Failure::write_failed(&self.path, &error)
    }

    /// Opens the content written so far for reading. See [`Output::read_back`].
    pub fn read_back(&mut self) -> Result<File, Failure> {
        self.output.read_back().map_err(|error| self.failed(error))
    }

    /// Makes the content durable under the target's name.
    pub fn publish(self) -> Result<(), Failure> {
        self.output.commit().map_err(|error| Failure::write_failed(&self.path, &error))
    }
}

/// Moves a command's summary to standard error if its data went to standard output.
pub(crate) fn keep_stdout_for_data(
    path: &Path,
    mut output: CommandOutput,
    terminal: &mut dyn Terminal,
) -> CommandOutput {
    if files::is_stdout(path) && !output.text.is_empty() {
        terminal.say(std::mem::take(&mut output.text).trim_end());
    }
    output
}
