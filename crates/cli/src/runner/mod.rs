//! Runs a parsed command line, prints its result and chooses the exit code.

pub(crate) mod dispatch;
mod search;
pub mod usage;
mod watch;

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use clap::CommandFactory;
use clap::error::ErrorKind;
use i18n::tr;

use self::usage::usage_error;
use self::watch::DisplayMode;
use crate::commands::Cli;
use crate::failure::{CommandOutput, Failure};
use crate::output::write;
use crate::terminal::{StandardTerminal, is_dumb};

pub use self::dispatch::dispatch;

/// Runs a command interactively, writing output to `out` and errors to `err`.
pub fn run(cli: Cli, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    if cli.is_output_unsupported() {
        return report_usage_error(ErrorKind::InvalidValue, no_markdown_message(), out, err);
    }
    if cli.options.watch.is_some() && !cli.command.is_query() {
        let words = if cli.command.is_mutating() {
            watch_mutation_message()
        } else {
            watch_offline_message()
        };
        return report_usage_error(ErrorKind::ArgumentConflict, words, out, err);
    }
    if cli.command.has_confidential_output() {
        proto::files::restrict_to_owner(io::stdout());
    }
    let done = match cli.options.watch {
        Some(pause) => {
            let can_draw = io::stdout().is_terminal() && !is_dumb();
            let screen = if can_draw { DisplayMode::Redrawn } else { DisplayMode::Appended };
            watch::watch(cli, pause, screen, out, err).map(|()| String::new().into())
        }
        None => dispatch(&cli, &mut StandardTerminal, out),
    };
    finish(done, out, err)
}

/// Returns the error message for a command that has no Markdown output.
pub fn no_markdown_message() -> &'static str {
    tr!("usage-markdown-unsupported")
}

/// Returns the error message for `--watch` with a mutating command.
pub fn watch_mutation_message() -> &'static str {
    tr!("usage-watch-read-only")
}

/// Returns the error message for `--watch` with a command that does not query a cluster.
pub fn watch_offline_message() -> &'static str {
    tr!("usage-watch-needs-cluster")
}

/// Reports a usage error in a command line that parsed successfully.
pub fn report_usage_error(
    kind: ErrorKind,
    message: &str,
    out: &mut impl Write,
    err: &mut impl Write,
) -> ExitCode {
    print_usage(&usage_error(Cli::command(), kind, message), out, err)
}

/// Prints a command's result and returns the exit code.
pub fn finish(
    result: Result<CommandOutput, Failure>,
    out: &mut impl Write,
    err: &mut impl Write,
) -> ExitCode {
    let result = result.and_then(|answer| {
        write(&answer.text, out)?;
        answer.failure.map_or(Ok(()), Err)
    });
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            // Fails only if stderr is closed. The exit code still reports the result.
            let _ = writeln!(err, "{failure}");
            ExitCode::from(failure.code.exit_code())
        }
    }
}

/// Prints a parser message: help and version to `out`, usage errors to `err`.
pub fn print_usage(error: &clap::Error, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    let text = usage::text(error);
    // Fails only if the stream is closed.
    let _ = if error.use_stderr() { write!(err, "{text}") } else { write!(out, "{text}") };
    u8::try_from(error.exit_code()).map_or(ExitCode::FAILURE, ExitCode::from)
}
