//! Line-oriented, human-readable command output.

use std::io::{self, Write};

use super::json_output::{self, json_progress};
use super::name::adapt_to_invocation;

/// Prints a line of command output to standard output, ignoring write errors.
pub fn say(line: &str) {
    let line = adapt_to_invocation(line);
    let line = if json_output::is_selected() { json_progress(&line) } else { line };
    let mut out = io::stdout().lock();
    let _ = writeln!(out, "{line}").and_then(|()| out.flush());
}

/// Prints a line of progress to standard error, ignoring write errors.
pub fn note(line: &str) {
    let line = if json_output::is_selected() { json_progress(line) } else { line.to_owned() };
    let _ = writeln!(io::stderr(), "{line}");
}

/// Prints an indented line that adds detail to the previous line of output.
pub fn detail(line: &str) {
    say(&format!("  {line}"));
}

/// Prints a suggested next command.
pub fn command(line: &str) {
    say(&format!("    {line}"));
}
