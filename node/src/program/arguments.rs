//! The daemon's command-line arguments.

use std::path::PathBuf;
use std::sync::LazyLock;

use acd::ids::{PrincipalId, SiteId};
use acd::text::{Label, is_loopback};
use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use i18n::{Language, parse_language};
use jiff::Timestamp;

use crate::config::{Profile, is_address};

/// A node of Quorumcall, the distributed contact centre.
#[derive(Parser)]
#[command(name = "quorumcall-node", version = version())]
pub struct Arguments {
    /// Language of human-readable output: en, uk or ru. Default: the locale's language on a
    /// terminal, English in files and pipes
    // The language is read from the raw arguments, so that parse errors are localised too.
    #[arg(long = "lang", global = true, value_name = "CODE", value_parser = parse_language)]
    pub language: Option<Language>,
    /// Subcommand to run.
    #[command(subcommand)]
    pub command: Command,
}

/// Subcommand to run.
#[derive(Subcommand)]
pub enum Command {
    /// Run a node in the foreground, first joining or bootstrapping a cluster if necessary.
    ///
    /// Runs the node in the data directory. With an empty directory, joins with the token file,
    /// bootstraps a cluster if permitted, or else waits for the token file.
    Start(StartArguments),
    /// Create a single-node cluster that other nodes can join
    Init(InitArguments),
    /// Join a cluster and run the node in the foreground until SIGTERM or Ctrl-C
    Join(JoinArguments),
    /// Bootstrap a multi-node cluster: generate its keys and a data directory for each node
    #[command(alias = "found")]
    Bootstrap(BootstrapArguments),
    /// Issue an identity to an ingress, a desktop, an operator, or a node whose identity has
    /// expired
    Issue(IssueArguments),
    /// Run a node in the foreground until SIGTERM or Ctrl-C
    Run(RunArguments),
    /// Verify a node's entire data directory without modifying it
    Check(CheckArguments),
    /// Recover a cluster from this node alone after permanent loss of quorum
    Recover(RecoverArguments),
    /// Restore a cluster from a backup onto one new node. Works offline
    ///
    /// `quorumcall node restore` and `quorumcall snapshot restore` are the same command. Other
    /// sites then join with tokens.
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

/// Backup to restore and settings of the new node.
#[derive(Args, Debug)]
pub struct RestoreArguments {
    /// Backup file, `-` for standard input, or a location, whose newest backup is restored: an
    /// `s3://` URL, a directory of backups, or a node's or site's directory
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Data directory, empty or not yet created. Rerunning the command starts over
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Site of the new node. Default: the site of the node that took the backup
    #[arg(long, value_name = "SITE", value_parser = site)]
    pub site: Option<SiteId>,
    /// Address to listen on. Default: the advertised port, on all interfaces
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_listen)]
    pub listen: Option<String>,
    /// Address advertised to other nodes and clients. Default: the listen address, or, if that is a
    /// wildcard or omitted, the site's address in the backup
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_advertised)]
    pub address: Option<String>,
    /// Timing profile for the latency between sites: round trips of up to 5, 20 or 80 ms. Default:
    /// the profile in the backup, or else wan
    #[arg(long, value_name = "city|metro|wan", value_parser = parse_profile)]
    pub profile: Option<Profile>,
    /// Keys and lists
    #[command(flatten)]
    pub inputs: RestoreInputs,
    /// Owner of the first identity issued by a new CA. Default: the first admin in alphabetical
    /// order
    #[arg(long, value_name = "NAME", value_parser = parse_person)]
    pub admin: Option<PrincipalId>,
    // Set by `snapshot check`, which must write no keys.
    #[arg(long, hide = true)]
    pub check_only: bool,
    /// Reason to record in the audit log: 1 to 200 bytes
    #[arg(long, value_name = "TEXT", value_parser = parse_label)]
    pub reason: Option<Label>,
}

/// The keys and lists of a restore.
#[derive(Args, Clone, Debug)]
pub struct RestoreInputs {
    /// File whose first line is the recovery key or the backup's passphrase; `-` reads standard
    /// input. Default: the file named by QUORUMCALL_PASSPHRASE_FILE, or a prompt
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// The cluster's CA certificate and key, if stored outside the backup: ca.pem or an
    /// authority.pem
    #[arg(long, value_name = "FILE")]
    pub authority: Option<PathBuf>,
    /// Create a new CA even if the backup contains one. All identities must then be reissued
    #[arg(long, conflicts_with = "authority")]
    pub new_authority: bool,
    /// List of erasures, objections and revocations: a file from `quorumcall customer erased`, or a
    /// location of backups. /dev/null accepts their loss. Default: the newest list that is found
    #[arg(long, value_name = "FILE")]
    pub erased: Option<PathBuf>,
    /// File with the list's passphrase, if that is neither the backup's nor the recovery key
    #[arg(long, value_name = "FILE")]
    pub erased_passphrase_file: Option<PathBuf>,
}

/// Arguments of `check`.
#[derive(Args)]
pub struct CheckArguments {
    /// Data directory of a stopped node
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Output format
    #[arg(short, long, value_enum, default_value = "table")]
    pub output: OutputFormat,
}

/// Output format.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum OutputFormat {
    /// Human-readable text.
    Table,
    /// Machine-readable JSON with stable fields.
    Json,
}

/// Arguments of `recover`.
#[derive(Args)]
pub struct RecoverArguments {
    /// Data directory of a stopped node
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Another surviving node: its data directory, or its `check -o json` output; repeatable
    #[arg(long, value_name = "DIR|FILE")]
    pub survivor: Vec<PathBuf>,
    /// Perform the recovery. Without this flag, only the plan is shown
    #[arg(long, requires = "reason")]
    pub yes: bool,
    /// Reason to record in the audit log: 1 to 200 bytes
    #[arg(long, value_name = "TEXT", value_parser = parse_label)]
    pub reason: Option<Label>,
}

/// Arguments of `init`.
#[derive(Args)]
pub struct InitArguments {
    /// Display name of the cluster
    #[arg(long, value_name = "NAME", value_parser = parse_label)]
    pub cluster: Label,
    /// Site of the node: up to 63 characters from a-z, 0-9, `.`, `_` and `-`
    #[arg(long, value_name = "SITE", value_parser = site)]
    pub site: SiteId,
    /// Address to listen on
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_listen)]
    pub listen: String,
    /// Data directory, empty or not yet created
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address advertised to other nodes and clients. Default: the listen address, unless it is a
    /// wildcard
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_advertised)]
    pub address: Option<String>,
    /// Name of the first operator
    #[arg(long, value_name = "NAME", value_parser = parse_person, default_value = "operator")]
    pub admin: PrincipalId,
    /// Timing profile for the latency between sites: round trips of up to 5, 20 or 80 ms
    #[arg(long, value_name = "city|metro|wan", value_parser = parse_profile, default_value = "metro")]
    pub profile: Profile,
    /// Let clients control the cluster's clock, for replays and tests
    #[arg(long)]
    pub replay: bool,
}

/// Arguments of `start`.
#[derive(Args)]
pub struct StartArguments {
    /// Data directory; created if it does not exist
    #[arg(long, env = "QUORUMCALL_NODE_DATA", value_name = "DIR")]
    pub data: PathBuf,
    /// Site of the node: up to 63 characters from a-z, 0-9, `.`, `_` and `-`
    #[arg(long, env = "QUORUMCALL_NODE_SITE", value_name = "SITE", value_parser = site)]
    pub site: SiteId,
    /// Address to listen on
    #[arg(long, env = "QUORUMCALL_NODE_LISTEN", value_name = "HOST:PORT")]
    #[arg(value_parser = parse_fixed_listen, default_value = "0.0.0.0:7400")]
    pub listen: String,
    /// Address advertised to other nodes and clients. Default: the listen address, unless it is a
    /// wildcard
    #[arg(long, env = "QUORUMCALL_NODE_ADDRESS", value_name = "HOST:PORT")]
    #[arg(value_parser = parse_advertised)]
    pub address: Option<String>,
    /// File with a token from `quorumcall cluster join-token --reusable`; it may appear later
    #[arg(long, env = "QUORUMCALL_NODE_TOKEN_FILE", value_name = "FILE")]
    pub token_file: Option<PathBuf>,
    /// Up to 16 comma-separated addresses of nodes at all sites, in addition to those in the token
    #[arg(long, env = "QUORUMCALL_NODE_PEERS", value_name = "HOST:PORT")]
    #[arg(value_parser = parse_advertised, value_delimiter = ',')]
    pub peers: Vec<String>,
    /// Advertised address of the one node that may bootstrap the cluster. Ignored if there is a
    /// token, or if a peer accepts connections
    #[arg(long, env = "QUORUMCALL_NODE_BOOTSTRAP_NODE", value_name = "HOST:PORT")]
    #[arg(value_parser = parse_advertised, requires_all = ["bootstrap_until", "cluster"])]
    pub bootstrap_node: Option<String>,
    /// Time at which the permission to bootstrap expires, at most 24 h ahead, such as
    /// 2027-03-01T12:00:00Z
    #[arg(long, env = "QUORUMCALL_NODE_BOOTSTRAP_UNTIL", value_name = "TIME")]
    #[arg(requires = "bootstrap_node")]
    pub bootstrap_until: Option<Timestamp>,
    /// Display name of the cluster to bootstrap
    #[arg(long, env = "QUORUMCALL_NODE_CLUSTER", value_name = "NAME", value_parser = parse_label)]
    pub cluster: Option<Label>,
    /// Name of the first operator
    #[arg(long, env = "QUORUMCALL_NODE_ADMIN", value_name = "NAME")]
    #[arg(value_parser = parse_person, default_value = "operator")]
    pub admin: PrincipalId,
    /// Timing profile of the cluster to bootstrap: round trips of up to 5, 20 or 80 ms
    #[arg(long, env = "QUORUMCALL_NODE_PROFILE", value_name = "city|metro|wan")]
    #[arg(value_parser = parse_profile, default_value = "metro")]
    pub profile: Profile,
    /// Runtime options
    #[command(flatten)]
    pub run: RunOptions,
}

/// Arguments of `join`.
#[derive(Args)]
pub struct JoinArguments {
    /// Token from `quorumcall cluster join-token`; `@FILE` reads it from a file, `-` from standard
    /// input
    #[arg(long, value_name = "TOKEN")]
    pub token: String,
    /// Address to listen on
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_fixed_listen)]
    pub listen: String,
    /// Data directory, empty or not yet created. Rerunning the command resumes the join
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Address advertised to other nodes and clients. Default: the listen address, unless it is a
    /// wildcard
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_advertised)]
    pub address: Option<String>,
    /// Only create the data directory; start the node later with `run`
    #[arg(long)]
    pub no_run: bool,
    /// Runtime options
    #[command(flatten)]
    pub run: RunOptions,
}

/// Arguments of `bootstrap`.
#[derive(Args)]
pub struct BootstrapArguments {
    /// Plan file with the cluster's name, first operator and nodes
    #[arg(long, value_name = "FILE")]
    pub plan: PathBuf,
    /// Output directory for the nodes' data directories, empty or not yet created
    #[arg(long, value_name = "DIR")]
    pub out: PathBuf,
}

/// Arguments of `issue`.
#[derive(Args)]
pub struct IssueArguments {
    /// The cluster's CA file: the `ca.pem` written by `bootstrap`, or a voter's `authority.pem`
    #[arg(long, value_name = "FILE")]
    pub authority: PathBuf,
    /// Name of the principal: up to 63 characters from a-z, 0-9, `.`, `_` and `-`. Permissions are
    /// set in the cluster, not in the identity
    #[arg(long, value_name = "NAME", value_parser = parse_principal)]
    #[arg(required_unless_present = "node")]
    pub principal: Option<PrincipalId>,
    /// ID of a node whose certificate expired while it was down
    #[arg(long, value_name = "NUMBER", value_parser = value_parser!(u64).range(1..))]
    #[arg(conflicts_with_all = ["principal", "endpoints"])]
    pub node: Option<u64>,
    /// Issue `node-p256.identity`, for clients of the node that do not support Ed25519. Nodes
    /// generate it themselves unless the CA key is stored elsewhere
    #[arg(long, requires = "node")]
    pub p256: bool,
    /// Node address to embed in the identity; repeatable. Default: with a voter's `authority.pem`,
    /// all sites
    #[arg(long = "endpoint", value_name = "HOST:PORT")]
    pub endpoints: Vec<String>,
    /// Output file; must not exist
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

fn parse_principal(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|refused| refused.to_string())
}

/// Parses a user name.
pub fn parse_person(text: &str) -> Result<PrincipalId, String> {
    match text.starts_with("node-") {
        true => Err("names of the form node-NUMBER are reserved for nodes".to_owned()),
        false => parse_principal(text),
    }
}

fn site(text: &str) -> Result<SiteId, String> {
    SiteId::new(text).map_err(|refused| refused.to_string())
}

fn parse_label(text: &str) -> Result<Label, String> {
    Label::new(text).map_err(|refused| refused.to_string())
}

fn parse_profile(text: &str) -> Result<Profile, String> {
    let found = Profile::ALL.into_iter().find(|profile| profile.keyword() == text);
    found.ok_or_else(|| "expected city, metro or wan".to_owned())
}

fn parse_listen(text: &str) -> Result<String, String> {
    accept_address(text, is_address(text, true))
}

/// Parses an advertised address. Also accepts wildcards and short forms such as `127.1`, which work
/// on a single machine.
pub fn parse_advertised(text: &str) -> Result<String, String> {
    let is_local = proto::address::is_unspecified(text)
        || ["0:", "127.1:", "127.0.1:"].iter().any(|host| text.starts_with(host));
    accept_address(text, proto::address::is_dialable(text) || is_local && is_address(text, false))
}

/// Returns the address on which a node must listen to be reached at `advertised`: the same port on
/// all interfaces, or a loopback address itself.
pub fn listen_address_for(advertised: &str) -> String {
    match advertised.rsplit_once(':').filter(|_| !is_loopback(advertised)) {
        Some((host, port)) if host.starts_with('[') => format!("[::]:{port}"),
        Some((_, port)) => format!("0.0.0.0:{port}"),
        None => advertised.to_owned(),
    }
}

/// Parses a listen address whose port is not 0.
pub fn parse_fixed_listen(text: &str) -> Result<String, String> {
    accept_address(text, is_address(text, false))
}

fn accept_address(text: &str, is_valid: bool) -> Result<String, String> {
    match is_valid {
        true => Ok(text.to_owned()),
        false => {
            Err("use the form kyiv-1.example:7400, 10.0.0.1:7400 or [fd00::1]:7400".to_owned())
        }
    }
}

/// Arguments of `run`.
#[derive(Args)]
pub struct RunArguments {
    /// Data directory, with node.toml, node.identity and, for a bootstrap node, founding.toml
    #[arg(long, value_name = "DIR")]
    pub data: PathBuf,
    /// Runtime options
    #[command(flatten)]
    pub run: RunOptions,
}

/// Runtime options shared by the commands that start a node.
#[derive(Args, Clone)]
pub struct RunOptions {
    /// Also stop when standard input closes, so that the node does not outlive its parent process
    #[arg(long)]
    pub stop_at_end_of_input: bool,
    /// Format of the log on standard error
    #[arg(long, value_enum, env = "QUORUMCALL_LOG_FORMAT", default_value = "text")]
    pub log_format: LogFormat,
    /// Log filter, such as `info` or `node=debug,openraft=warn`
    #[arg(
        long,
        value_name = "FILTER",
        env = "QUORUMCALL_LOG",
        default_value = "info,openraft=warn"
    )]
    pub log: String,
}

/// Log format.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    /// Human-readable text.
    Text,
    /// One JSON object per line.
    Json,
}
