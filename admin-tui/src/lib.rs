//! The operator's command line and console.
//!
//! A command takes its arguments, and returns its output or a [`Failure`]. Only [`run`] writes
//! output and chooses the exit code. Questions and progress are an exception: they cannot wait, and
//! go to the terminal at once.
//!
//! | module | what it is |
//! |---|---|
//! | [`cli`] | the command line, a file a noun: plan, question, command, outcome |
//! | [`console`] | the operator's console: a pure core, its screens, and what carries out its commands |
//! | [`centre_file`] | `centre.toml` and the commands that it stands for |
//! | [`import`] | `centre.toml` from the configuration of an Asterisk |
//! | [`names`] | ids for the names that other systems have |
//! | [`codes`] | the codes of errors and alarms, which `find` looks through |
//! | `dispatch`, `watch` | run a command once, or again and again |
//! | `reconcile` | the differences between a file and a running centre, in an order in which they can be sent |
//! | `output` | answers as tables, JSON and reports |
//! | `labels` | the words for states, kinds and reasons |
//! | `options`, `values` | options that all commands have; values of arguments |
//! | `terminal`, [`stop`] | questions to the person at the terminal; Ctrl-C |
//! | [`daemon`] | this program, started again as a node |
//! | `access`, `conversation` | the identity and the cluster of a command; its calls to the cluster |
//! | `island_route` | sends commands about live work to the local island during a partition |
//! | `failure`, `client_failure` | errors with a code, a reason and a remedy |
//! | `usage` | what is wrong with a command line |

mod access;
pub mod centre_file;
pub mod cli;
mod client_failure;
pub mod codes;
pub mod console;
mod conversation;
pub mod daemon;
mod dispatch;
mod failure;
pub mod import;
mod island_route;
mod labels;
pub mod names;
mod options;
mod output;
mod reconcile;
pub mod stop;
mod terminal;
#[cfg(test)]
mod testing;
mod usage;
mod values;
mod watch;

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use clap::CommandFactory;
use clap::error::ErrorKind;
use language::tr;

use cli::Cli;
pub use client_failure::{expired_identity, no_identity};
use dispatch::dispatch;
pub use failure::{Answer, ErrorCode, Failure};
pub use options::{Options, Output, ReadArgs};
pub use output::{Printed, print, write, write_tables_for_programs};
use terminal::StandardTerminal;
pub use terminal::is_dumb;
pub use usage::not_meant;
use watch::Screen;

/// Runs a command for the person at the terminal. Answers go to `out`, errors to `err`.
pub fn run(cli: Cli, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    if cli.has_no_such_output() {
        return wrong_use(ErrorKind::InvalidValue, no_markdown(), out, err);
    }
    if cli.options.watch.is_some() && !cli.command.reads() {
        let words = if cli.command.changes() { watched_change() } else { watched_nothing() };
        return wrong_use(ErrorKind::ArgumentConflict, words, out, err);
    }
    let done = match cli.options.watch {
        Some(pause) => {
            let can_draw = io::stdout().is_terminal() && !is_dumb();
            let screen = if can_draw { Screen::Redrawn } else { Screen::Appended };
            watch::watch(cli, pause, screen, out, err).map(|()| String::new().into())
        }
        None => dispatch(&cli, &mut StandardTerminal, out),
    };
    finish(done, out, err)
}

/// The error for a command without Markdown.
pub fn no_markdown() -> &'static str {
    tr!("only `drill show` and `drill run` answer in Markdown: write -o table or -o json\n")
}

/// The error for `--watch` with a command that changes something.
pub fn watched_change() -> &'static str {
    tr!("--watch repeats what changes nothing: look at the plan with --dry-run\n")
}

/// The error for `--watch` with a command that asks no cluster.
pub fn watched_nothing() -> &'static str {
    tr!("--watch repeats what a cluster is asked, and this asks none\n")
}

/// Reports a wrong use of a valid command line.
pub fn wrong_use(
    kind: ErrorKind,
    words: &str,
    out: &mut impl Write,
    err: &mut impl Write,
) -> ExitCode {
    print_usage(&not_meant(Cli::command(), kind, words), out, err)
}

/// Prints the answer of a command, and chooses the exit code.
pub fn finish(
    done: Result<Answer, Failure>,
    out: &mut impl Write,
    err: &mut impl Write,
) -> ExitCode {
    let done = done.and_then(|answer| {
        write(&answer.text, out)?;
        answer.failure.map_or(Ok(()), Err)
    });
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            // This fails only if stderr is closed. The exit code still tells the result.
            let _ = writeln!(err, "{failure}");
            ExitCode::from(failure.code.exit_code())
        }
    }
}

/// Prints a message of the parser. Help and version are answers, everything else is a wrong use.
pub fn print_usage(error: &clap::Error, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    let text = usage::text(error);
    // As above: this fails only if the stream is closed.
    let _ = if error.use_stderr() { write!(err, "{text}") } else { write!(out, "{text}") };
    u8::try_from(error.exit_code()).map_or(ExitCode::FAILURE, ExitCode::from)
}
