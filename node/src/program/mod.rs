//! The daemon's command line and subcommands.
//!
//! Exit codes: 0 success; 1 rejected, or the node stopped on its own; 2 invalid usage or
//! configuration; 3 required resource unavailable; 4 panic.

mod check;
mod erased_list;
mod exit_codes;
mod failure;
mod found;
mod hangup;
mod huge_pages;
mod init;
mod issue;
mod join;
mod json_output;
mod log_filter;
mod log_throttle;
mod logging;
mod name;
mod owner;
mod progress;
mod recover;
mod restore;
mod run;
mod say;
#[cfg(test)]
mod tests;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::LazyLock;

use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use language::{Language, parse_language};

use crate::config::{Profile, is_address};
use crate::folder;
pub use exit_codes::exit_code;
pub use failure::Failure;
pub use json_output::json_error;
pub use name::{ALONE, is_standalone};
pub use run::{end_foreground, run_in_foreground};

/// A node of Quorumcall, a distributed contact centre.
#[derive(Parser)]
#[command(name = "quorumcall-node", version = version())]
pub struct Arguments {
    /// The language for people: en, uk or ru. Default: that of the locale at a terminal, and English in
    /// files and pipes
    // The language is read from the raw arguments, so that parse errors are localised too.
    #[arg(long = "lang", global = true, value_name = "CODE", value_parser = parse_language)]
    pub language: Option<Language>,
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

/// What to do.
#[derive(Subcommand)]
pub enum Command {
    /// Founds a cluster with one node, to which others join
    Init(InitArguments),
    /// Joins a cluster, and runs the node in the foreground, until SIGTERM or Ctrl-C
    Join(JoinArguments),
    /// Founds a cluster with several nodes at once: makes its keys, and a folder for each node
    #[command(alias = "found")]
    Bootstrap(FoundArguments),
    /// Issues an identity to a front end, a desktop or an operator, or to a node whose own has expired
    Issue(IssueArguments),
    /// Runs a node in the foreground, until SIGTERM or Ctrl-C
    Run(RunArguments),
    /// Checks a node's folder, every byte of it, and changes nothing
    Check(CheckArguments),
    /// Restarts a cluster whose majority is gone for good, with this node alone
    Recover(RecoverArguments),
    /// Starts a cluster again from a backup, with one new node
    Restore(RestoreArguments),
}

/// Returns the text of `--version`: the release and the highest feature level that it supports.
pub fn version() -> &'static str {
    static VERSION: LazyLock<String> = LazyLock::new(|| {
        let level = acd::limits::CLUSTER_VERSION_MAX;
        format!("{} (feature level {level})", env!("CARGO_PKG_VERSION"))
    });
    &VERSION
}

/// Runs the daemon's command line. The first argument is the binary name.
pub fn main(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments: Vec<_> = arguments.into_iter().collect();
    language::set_language_from_args(&arguments);
    folder::restrict_umask();
    match Arguments::parse_from(arguments).command {
        Command::Init(arguments) => init::init(&arguments),
        Command::Join(arguments) => {
            huge_pages::without_huge_pages();
            join::join(&arguments)
        }
        Command::Bootstrap(arguments) => found::found(&arguments),
        Command::Check(arguments) => check::check(&arguments),
        Command::Recover(arguments) => recover::recover(&arguments),
        Command::Restore(arguments) => restore::restore(&arguments),
        Command::Issue(arguments) => issue::issue(&arguments),
        Command::Run(arguments) => {
            huge_pages::without_huge_pages();
            run::run(&arguments)
        }
    }
}

/// What to restore, and where.
#[derive(Args)]
pub struct RestoreArguments {
    /// The backup, as `quorumcall snapshot save` wrote it
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The new node's city: a-z, 0-9, `.`, `_` and `-`, at most 63
    #[arg(long, value_name = "SITE", value_parser = site)]
    pub site: SiteId,
    /// Address on which the node accepts connections
    #[arg(long, value_name = "HOST:PORT", value_parser = listen)]
    pub listen: String,
    /// The node's folder; empty, or not there yet. Repeated, the command starts over
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address at which others reach the node. Default: where it listens, unless that is all
    /// addresses of the machine
    #[arg(long, value_name = "HOST:PORT", value_parser = others)]
    pub address: Option<String>,
    /// How far apart the cities are: round trips of up to 5, 20 or 80 ms. Use the one in the old
    /// node.toml, because the backup does not have it
    #[arg(long, value_name = "city|metro|wan", value_parser = profile)]
    pub profile: Profile,
    /// A file whose first line is the passphrase of the authority's key, or of an encrypted backup; `-` reads standard input
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// The cluster's authority with its key, if it was kept elsewhere: ca.pem or an authority.pem
    #[arg(long, value_name = "FILE")]
    pub authority: Option<PathBuf>,
    /// Makes a new authority although the backup has one: everybody needs a new identity
    #[arg(long, conflicts_with = "authority")]
    pub new_authority: bool,
    /// The owner of the first identity of a new authority. Default: the first admin by name
    #[arg(long, value_name = "NAME", value_parser = person)]
    pub admin: Option<PrincipalId>,
    /// The list of erased customers, as `quorumcall customer erased` wrote it last: the backup may be older. /dev/null
    /// if nobody was erased. Without it you are asked, if you type the command yourself
    #[arg(long, value_name = "FILE")]
    pub erased: Option<PathBuf>,
    /// Why, for the audit trail: 1 to 200 bytes
    #[arg(long, value_name = "TEXT", value_parser = label)]
    pub reason: Option<Label>,
}

/// Which folder to look at.
#[derive(Args)]
pub struct CheckArguments {
    /// The node's folder; the node must not run
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// How to print what was found
    #[arg(short, long, value_enum, default_value = "table")]
    pub output: Output,
}

/// How to print something.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// For people.
    Table,
    /// For programs; fields are stable.
    Json,
}

/// The node with which a cluster starts again.
#[derive(Args)]
pub struct RecoverArguments {
    /// The node's folder; the node must not run
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Another survivor: its folder, or what `check -o json` printed for it; repeatable
    #[arg(long, value_name = "DIR|FILE")]
    pub survivor: Vec<PathBuf>,
    /// Does it. Without this the plan is shown, and nothing is changed
    #[arg(long, requires = "reason")]
    pub yes: bool,
    /// Why, for the audit trail: 1 to 200 bytes
    #[arg(long, value_name = "TEXT", value_parser = label)]
    pub reason: Option<Label>,
}

/// How to found a cluster with one node.
#[derive(Args)]
pub struct InitArguments {
    /// The cluster's name, as people see it
    #[arg(long, value_name = "NAME", value_parser = label)]
    pub cluster: Label,
    /// The node's city: a-z, 0-9, `.`, `_` and `-`, at most 63
    #[arg(long, value_name = "SITE", value_parser = site)]
    pub site: SiteId,
    /// Address on which the node accepts connections
    #[arg(long, value_name = "HOST:PORT", value_parser = listen)]
    pub listen: String,
    /// The node's folder; empty, or not there yet
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address at which others reach the node. Default: where it listens, unless that is all
    /// addresses of the machine
    #[arg(long, value_name = "HOST:PORT", value_parser = others)]
    pub address: Option<String>,
    /// The first operator's name
    #[arg(long, value_name = "NAME", value_parser = person, default_value = "operator")]
    pub admin: PrincipalId,
    /// How far apart the cities will be: round trips of up to 5, 20 or 80 ms
    #[arg(long, value_name = "city|metro|wan", value_parser = profile, default_value = "metro")]
    pub profile: Profile,
    /// Clients move the cluster's time: for replays and tests
    #[arg(long)]
    pub replay: bool,
}

/// How to join a cluster.
#[derive(Args)]
pub struct JoinArguments {
    /// What `quorumcall cluster join-token` printed; `@FILE` reads it from a file, `-` from standard
    /// input
    #[arg(long, value_name = "TOKEN")]
    pub token: String,
    /// Address on which the node accepts connections
    #[arg(long, value_name = "HOST:PORT", value_parser = others)]
    pub listen: String,
    /// The node's folder; empty, or not there yet. Repeated, the command continues where it stopped
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address at which others reach the node. Default: where it listens, unless that is all
    /// addresses of the machine
    #[arg(long, value_name = "HOST:PORT", value_parser = others)]
    pub address: Option<String>,
    /// Only makes the folder; `run` starts the node
    #[arg(long)]
    pub no_run: bool,
    /// How to run
    #[command(flatten)]
    pub run: RunOptions,
}

/// How to found a cluster with several nodes.
#[derive(Args)]
pub struct FoundArguments {
    /// The plan: name, first operator, nodes
    #[arg(long, value_name = "FILE")]
    pub plan: PathBuf,
    /// Where the folders go; empty, or not there yet
    #[arg(long, value_name = "DIR")]
    pub out: PathBuf,
}

/// To whom to issue an identity.
#[derive(Args)]
pub struct IssueArguments {
    /// The cluster's authority: `ca.pem` that `found` wrote, or `authority.pem` of a voter
    #[arg(long, value_name = "FILE")]
    pub authority: PathBuf,
    /// The owner's name: a-z, 0-9, `.`, `_` and `-`, at most 63. Permissions are set in the
    /// cluster, not here
    #[arg(long, value_name = "NAME", value_parser = principal)]
    #[arg(required_unless_present = "node")]
    pub principal: Option<PrincipalId>,
    /// The number of a node whose certificate ended while it was off
    #[arg(long, value_name = "NUMBER", value_parser = value_parser!(u64).range(1..))]
    #[arg(conflicts_with_all = ["principal", "endpoints"])]
    pub node: Option<u64>,
    /// For the node's clients that do not know Ed25519: `node-p256.identity`. Nodes make it themselves unless
    /// the authority's key is kept elsewhere
    #[arg(long, requires = "node")]
    pub p256: bool,
    /// Where a node listens, for the identity's holder to find it; repeatable
    #[arg(long = "endpoint", value_name = "HOST:PORT")]
    pub endpoints: Vec<String>,
    /// The file; must not exist yet
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

fn principal(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|refused| refused.to_string())
}

fn person(text: &str) -> Result<PrincipalId, String> {
    match text.starts_with("node-") {
        true => Err("node-NUMBER is the name of a node".to_owned()),
        false => principal(text),
    }
}

fn site(text: &str) -> Result<SiteId, String> {
    SiteId::new(text).map_err(|refused| refused.to_string())
}

fn label(text: &str) -> Result<Label, String> {
    Label::new(text).map_err(|refused| refused.to_string())
}

fn profile(text: &str) -> Result<Profile, String> {
    let found = Profile::ALL.into_iter().find(|profile| profile.word() == text);
    found.ok_or_else(|| "it is city, metro or wan".to_owned())
}

fn listen(text: &str) -> Result<String, String> {
    address(text, true)
}

fn others(text: &str) -> Result<String, String> {
    address(text, false)
}

fn address(text: &str, port_zero: bool) -> Result<String, String> {
    match is_address(text, port_zero) {
        true => Ok(text.to_owned()),
        false => Err("write it as kyiv-1.example:7400, 10.0.0.1:7400 or [fd00::1]:7400".to_owned()),
    }
}

/// How to run a node.
#[derive(Args)]
pub struct RunArguments {
    /// The node's folder, with node.toml, node.identity and, for a founder, founding.toml
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// How to run
    #[command(flatten)]
    pub run: RunOptions,
}

/// How to run, however the node came to be.
#[derive(Args)]
pub struct RunOptions {
    /// Also stops when standard input ends: for programs that start nodes, so that no node outlives
    /// the one that started it
    #[arg(long)]
    pub stop_at_end_of_input: bool,
    /// How log lines are written, on standard error
    #[arg(long, value_enum, default_value = "text")]
    pub log_format: LogFormat,
    /// What is logged, such as `info` or `node=debug,openraft=warn`
    #[arg(
        long,
        value_name = "FILTER",
        env = "QUORUMCALL_LOG",
        default_value = "info,openraft=warn"
    )]
    pub log: String,
}

/// How log lines are written.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    /// For people.
    Text,
    /// One JSON object a line.
    Json,
}
