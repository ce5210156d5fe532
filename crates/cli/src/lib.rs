//! The operator command line, `quorumcall NOUN VERB`.
//!
//! A command takes its arguments and returns its output or a [`Failure`]. Only [`run`] writes
//! output and chooses the exit code. Prompts and progress are the exception: they go straight to
//! the terminal.
//!
//! Each module imports only from the rows below it.
//!
//! | module | purpose |
//! |---|---|
//! | [`runner`] | runs a command once or repeatedly, and reports usage errors |
//! | [`commands`], [`import`] | one file or directory per noun; `centre.toml` from Asterisk |
//! | `noun`, `change` | the trait that nouns implement; plan, confirmation, request and outcome |
//! | [`audit_log`], [`records`] | audit entries; contact records and search results |
//! | [`status`] | the state of nodes, sites, links, islands and agents |
//! | [`connection`] | identities, contexts and requests to a cluster or an island |
//! | [`options`] | global options and argument values |
//! | [`output`] | tables, JSON and report files |
//! | [`failure`] | errors with a code, a reason and a remedy |
//! | [`text`], [`terminal`], [`process`] | labels and sanitising; prompts; signals and child nodes |

pub mod audit_log;
mod change;
pub mod commands;
pub mod connection;
pub mod failure;
pub mod import;
mod noun;
pub mod options;
pub mod output;
pub mod process;
pub mod records;
pub mod runner;
pub mod status;
pub mod terminal;
pub mod text;

pub use self::change::consent::confirm_local_change;
pub use self::commands::{Cli, Command};
pub use self::failure::client_error::{expired_identity, unusable_identity};
pub use self::failure::codes::register_codes;
pub use self::failure::{CommandOutput, ErrorCode, Failure};
pub use self::options::{Options, ReadArgs};
pub use self::output::format::Output;
pub use self::output::{Printable, print, set_machine_readable, write};
pub use self::runner::usage::usage_error;
pub use self::runner::{
    finish, no_markdown_message, print_usage, report_usage_error, run, watch_mutation_message,
    watch_offline_message,
};
pub use self::terminal::is_dumb;

#[cfg(test)]
mod testing;
