//! What commands print for people, a line at a time.

use std::io::{self, Write};

use super::json_output::{self, json_progress};
use super::name::as_called;

/// Prints a line to standard output. If that is closed, the command continues without it.
pub fn say(line: &str) {
    let line = as_called(line);
    let line = if json_output::is_selected() { json_progress(&line) } else { line };
    let mut out = io::stdout().lock();
    let _ = writeln!(out, "{line}").and_then(|()| out.flush());
}

/// Prints more about the line before.
pub fn detail(line: &str) {
    say(&format!("  {line}"));
}

/// Prints a command to run next.
pub fn command(line: &str) {
    say(&format!("    {line}"));
}
