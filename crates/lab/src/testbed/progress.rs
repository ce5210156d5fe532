//! Progress output for a long-running command.

use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

use cli::is_dumb;

/// Minimum interval between progress updates on a terminal. Other outputs receive only milestones.
const UPDATE_INTERVAL: Duration = Duration::from_millis(500);

/// Writes progress to standard error.
pub struct Progress<'a> {
    to: &'a mut dyn Write,
    /// Whether lines can be overwritten in place.
    in_place: bool,
    /// Whether the current line is unterminated.
    is_line_open: bool,
    last_update: Option<Instant>,
}

impl<'a> Progress<'a> {
    /// Creates a progress writer for `output`, which is assumed to be standard error.
    pub fn new(output: &'a mut dyn Write) -> Self {
        Self {
            to: output,
            in_place: io::stderr().is_terminal() && !is_dumb(),
            is_line_open: false,
            last_update: None,
        }
    }

    /// Writes a line that later progress updates do not overwrite.
    pub fn say(&mut self, text: &str) {
        let start = if self.is_line_open { "\r\x1b[K" } else { "" };
        // Progress is best effort; standard error may be closed.
        let _ = writeln!(self.to, "{start}{text}");
        let _ = self.to.flush();
        self.is_line_open = false;
    }

    /// Writes a transient line that the next one replaces. Does nothing if lines cannot be
    /// overwritten.
    pub fn write_transient(&mut self, text: impl FnOnce() -> String) {
        if !self.in_place
            || self.last_update.is_some_and(|last_update| last_update.elapsed() < UPDATE_INTERVAL)
        {
            return;
        }
        self.last_update = Some(Instant::now());
        // Best effort.
        let _ = write!(self.to, "\r\x1b[K{}", text());
        let _ = self.to.flush();
        self.is_line_open = true;
    }
}

impl Drop for Progress<'_> {
    fn drop(&mut self) {
        if self.is_line_open {
            // Best effort.
            let _ = write!(self.to, "\r\x1b[K");
        }
    }
}
