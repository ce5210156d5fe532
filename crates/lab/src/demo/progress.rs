//! Progress output for a long-running command.

use std::io::{self, Write};

use cli::{ErrorCode, Failure};
use i18n::tr;
use tokio::sync::mpsc;

/// Writes progress to standard error, or to the console.
pub(super) struct Progress<'a> {
    pub err: &'a mut dyn Write,
    pub quiet: bool,
    /// The channel that sends progress messages to the console while the console owns the terminal.
    pub console: Option<mpsc::UnboundedSender<String>>,
}

impl Progress<'_> {
    pub fn say(&mut self, what: &str) {
        if let Some(console) = &self.console {
            // The console may have just closed.
            let _ = console.send(what.to_owned());
        } else if !self.quiet {
            // Progress is best effort; standard error may be closed.
            let _ = writeln!(self.err, "{what}");
        }
    }
}

pub(super) fn output_failure(error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::Output,
        tr!("demo-output-failed"),
        error.to_string(),
        tr!("output-write-failed-remedy"),
    )
}
