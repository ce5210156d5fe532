//! The command's options.

use std::net::IpAddr;
use std::path::PathBuf;

use acd::ids::{QueueId, SiteId};
use clap::Args;
use i18n::{format_rejection, tr};

/// The maximum length of an extension or a context name, as in Asterisk.
const NAME_BYTES_MAX: usize = 79;

/// Arguments of `quorumcall gateway setup`.
#[derive(Debug, Args)]
pub struct SetupArgs {
    /// This PBX's site id in centre.toml. Required for the first run.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub(crate) site: Option<String>,
    /// Unused extension that leads to --queue. Default: 600.
    #[arg(long, value_name = "NUMBER", value_parser = parse_number)]
    pub(crate) number: Option<String>,
    /// Queue for --number and for agents' outbound calls. Default: support.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub(crate) queue: Option<String>,
    /// Prefix of the agents' feature codes. Default: `*4`, or `*1` on FreePBX.
    #[arg(long, value_name = "PREFIX", value_parser = parse_keys)]
    pub(crate) keys: Option<String>,
    /// Dial plan context of the phones. Default: from-internal.
    #[arg(long, value_name = "CONTEXT", value_parser = parse_context)]
    pub(crate) phones: Option<String>,
    /// Send a FreePBX queue's calls to Quorumcall, with the old queue as the fallback. QUEUE
    /// defaults to NUMBER. May be repeated.
    #[arg(long = "move", value_name = "NUMBER[=QUEUE]", value_parser = parse_move)]
    pub(crate) moves: Vec<(String, String)>,
    /// Return a moved queue's calls to FreePBX. May be repeated.
    #[arg(long, value_name = "NUMBER", value_parser = parse_number)]
    pub(crate) move_back: Vec<String>,
    /// Remove everything that the setup added.
    #[arg(long, conflicts_with_all = ["site", "number", "queue", "keys", "phones", "moves", "move_back"])]
    pub(crate) undo: bool,
    /// Asterisk's configuration directory. Default: the one that Asterisk reports.
    #[arg(long, value_name = "DIR")]
    pub(crate) asterisk_dir: Option<PathBuf>,
    /// Asterisk's spool directory. Default: the one that Asterisk reports.
    #[arg(long, value_name = "DIR")]
    pub(crate) spool_dir: Option<PathBuf>,
    /// Directory of gateway.toml.
    #[arg(long, value_name = "DIR", default_value = "/etc/quorumcall")]
    pub(crate) gateway_dir: PathBuf,
    /// Account that runs the gateway, and owns its configuration and identity.
    #[arg(long, value_name = "USER", default_value = "quorumcall-gateway")]
    pub(crate) gateway_user: String,
    /// Add the connector and softphones to an existing gateway.toml, and reload Asterisk. IP is the
    /// address at which browsers reach Asterisk.
    #[arg(long, value_name = "IP", requires = "yes", conflicts_with = "undo")]
    pub(crate) softphone: Option<IpAddr>,
    /// Skip the confirmation prompt.
    #[arg(long)]
    pub(crate) yes: bool,
    /// Show the plan without making changes.
    #[arg(long, conflicts_with = "yes")]
    pub(crate) dry_run: bool,
}

fn parse_site(text: &str) -> Result<String, String> {
    SiteId::new(text).map(|id| id.to_string()).map_err(|why| format_rejection(&why))
}

fn parse_queue(text: &str) -> Result<String, String> {
    QueueId::new(text).map(|id| id.to_string()).map_err(|why| format_rejection(&why))
}

fn parse_number(text: &str) -> Result<String, String> {
    parse_name(text, |c| c.is_ascii_digit()).ok_or_else(|| tr!("setup-number-invalid").to_owned())
}

fn parse_context(text: &str) -> Result<String, String> {
    parse_name(text, |c| c.is_ascii_alphanumeric() || "_-".contains(c))
        .ok_or_else(|| tr!("setup-context-invalid").to_owned())
}

fn parse_name(text: &str, is_allowed: fn(char) -> bool) -> Option<String> {
    let is_valid = (1..=NAME_BYTES_MAX).contains(&text.len()) && text.chars().all(is_allowed);
    is_valid.then(|| text.to_owned())
}

fn parse_keys(text: &str) -> Result<String, String> {
    match text.as_bytes() {
        [b'*', b'0'..=b'9'] => Ok(text.to_owned()),
        _ => Err(tr!("setup-keys-invalid").to_owned()),
    }
}

fn parse_move(text: &str) -> Result<(String, String), String> {
    let (number, queue) = text.split_once('=').unwrap_or((text, text));
    Ok((parse_number(number)?, parse_queue(queue)?))
}
