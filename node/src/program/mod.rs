//! The daemon's command line and subcommands.
//!
//! Exit codes: 0 success; 1 rejected, or the node stopped on its own; 2 invalid usage or
//! configuration; 3 required resource unavailable; 4 panic.

mod arguments;
mod exit_codes;
mod failure;
mod huge_pages;
mod json_output;
mod log_filter;
mod log_throttle;
mod logging;
mod name;
mod output;
mod subcommands;
#[cfg(test)]
mod tests;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use self::arguments::Command;
use self::subcommands::{bootstrap, check, init, issue, join, recover, run, start};
use crate::dir;

pub use arguments::{
    Arguments, LogFormat, RestoreArguments, RestoreInputs, RunOptions, listen_address_for,
    parse_advertised, parse_fixed_listen, parse_person, version,
};
pub use exit_codes::exit_code;
pub use failure::Failure;
pub use json_output::{json_error, json_usage_error};
pub use name::{STANDALONE_NAME, is_standalone};
pub use output::say;
pub use subcommands::join::read_token_text;
pub use subcommands::recover::{PlannedRecovery, finish_recovery, recovery_code};
pub use subcommands::restore::{fallback_profile, print_restored, restore};
pub use subcommands::run::{end_foreground, run_in_foreground};

/// Runs the daemon's command line. The first argument is the binary name.
pub fn main(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments: Vec<_> = arguments.into_iter().collect();
    i18n::set_language_from_args(&arguments);
    dir::restrict_umask();
    match Arguments::parse_from(arguments).command {
        Command::Start(arguments) => {
            disable_huge_pages(arguments.run.log_format);
            start::start(&arguments)
        }
        Command::Init(arguments) => init::init(&arguments),
        Command::Join(arguments) => {
            disable_huge_pages(arguments.run.log_format);
            join::join(&arguments)
        }
        Command::Bootstrap(arguments) => bootstrap::bootstrap_cluster(&arguments),
        Command::Check(arguments) => check::check(&arguments),
        Command::Recover(arguments) => recover::recover(&arguments),
        Command::Restore(arguments) => restore(&arguments),
        Command::Issue(arguments) => issue::issue(&arguments),
        Command::Run(arguments) => {
            disable_huge_pages(arguments.run.log_format);
            run::run(&arguments)
        }
    }
}

fn disable_huge_pages(format: LogFormat) {
    let Err(warning) = huge_pages::without_huge_pages() else { return };
    match format {
        LogFormat::Text => eprintln!("{warning}"),
        LogFormat::Json => eprintln!("{}", json_output::json_progress(&warning)),
    }
}
