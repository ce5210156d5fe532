//! `quorumcall cluster`.

pub(super) mod token;
mod transfer;
mod upgrade;

use std::io::Write;

use clap::Subcommand;

use self::token::{JoinTokenArgs, RevokeTokenArgs};
use self::transfer::TransferLeaderArgs;
use self::upgrade::FinalizeUpgradeArgs;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::output::print;
use crate::status::StatusReport;
use crate::terminal::Terminal;

/// Cluster subcommands.
#[derive(Debug, Subcommand)]
pub enum ClusterVerb {
    /// Show the leader, each node's replication progress and the state of each site.
    Status(ReadArgs),
    /// Create a join token for one node or for a site, and print only the token.
    ///
    /// On the new machine, run `quorumcall node join --token TOKEN --listen HOST:PORT --data DIR`.
    /// The cluster stores only a hash of the token.
    JoinToken(JoinTokenArgs),
    /// List active and recently ended join tokens.
    Tokens(ReadArgs),
    /// Revoke a reusable or unused join token.
    RevokeToken(RevokeTokenArgs),
    /// Transfer leadership to another node, after previewing the impact.
    ///
    /// Prompts for confirmation on a terminal; otherwise requires --yes. If the target node cannot
    /// become leader now, the transfer is rejected with the reason.
    TransferLeader(TransferLeaderArgs),
    /// Finalise a rolling upgrade: show the feature level that each node supports, then activate
    /// the new level.
    ///
    /// Prompts for confirmation on a terminal; otherwise requires --yes and --reason. Rejected
    /// until every node supports the new feature level. This is irreversible: nodes running an
    /// older release will stop.
    FinalizeUpgrade(FinalizeUpgradeArgs),
}

impl Noun for ClusterVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::Status(_) | Self::Tokens(_) => Effect::Read,
            Self::JoinToken(args) => Effect::for_dry_run(args.dry_run),
            Self::RevokeToken(args) => Effect::for_dry_run(args.dry_run),
            Self::TransferLeader(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::FinalizeUpgrade(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::Status(read) => {
                let status = StatusReport::read_with_islands(options, *read)?;
                let text = print(&status, options.output)?;
                Ok(CommandOutput { text, failure: status.no_quorum_failure() })
            }
            Self::JoinToken(args) => token::issue(options, args, terminal),
            Self::Tokens(read) => token::list(options, *read).map(CommandOutput::from),
            Self::RevokeToken(args) => token::revoke(options, args, terminal),
            Self::TransferLeader(args) => transfer::run(options, args, terminal),
            Self::FinalizeUpgrade(args) => upgrade::run(options, args, terminal, out),
        }
    }
}
