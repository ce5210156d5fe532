//! `quorumcall campaign`: outbound campaigns.

mod add;
mod change;
mod create;
mod export;
mod read;
mod report;
mod settings;
mod settings_view;

use std::io::Write;

use acd::features::campaigns::CampaignStatus;
use clap::Subcommand;
use proto::files;

use self::change::{CampaignChangeArgs, CampaignResetArgs, CampaignSetArgs};
use self::create::{CampaignCheckArgs, CampaignCreateArgs};
use self::export::CampaignExportArgs;
use self::read::CampaignShowArgs;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::terminal::Terminal;

pub use self::report::CampaignRow;

const LIST_COMMAND: &str = "quorumcall campaign list";

/// Campaign subcommands.
#[derive(Debug, Subcommand)]
pub enum CampaignVerb {
    /// Validate a call list without importing it.
    Check(CampaignCheckArgs),
    /// Import a call list and start calling it.
    Create(Box<CampaignCreateArgs>),
    /// Add rows to a campaign's list.
    Add(Box<add::CampaignAddArgs>),
    /// List the campaigns with their progress.
    List(ReadArgs),
    /// Show a campaign's progress, results and settings.
    Show(CampaignShowArgs),
    /// Change a campaign's settings.
    Set(Box<CampaignSetArgs>),
    /// Pause a campaign; calls in progress continue.
    Pause(CampaignChangeArgs),
    /// Resume a paused campaign.
    Resume(CampaignChangeArgs),
    /// Call the rows with one result again.
    Reset(CampaignResetArgs),
    /// End a campaign permanently, and keep its results.
    End(CampaignChangeArgs),
    /// Save each row with its consent, attempts and result as CSV.
    Export(CampaignExportArgs),
    /// Delete an inactive campaign with its list and results.
    Delete(CampaignChangeArgs),
}

impl Noun for CampaignVerb {
    fn effect(&self) -> Effect {
        let consent = match self {
            Self::Check(_) | Self::List(_) | Self::Show(_) | Self::Export(_) => {
                return Effect::Read;
            }
            Self::Create(args) => &args.consent,
            Self::Add(args) => &args.consent,
            Self::Set(args) => &args.consent,
            Self::Reset(args) => &args.consent,
            Self::Pause(args) | Self::Resume(args) | Self::End(args) | Self::Delete(args) => {
                &args.consent
            }
        };
        Effect::for_dry_run(consent.dry_run)
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        use CampaignStatus::{Ended, Paused, Running};
        let connection = &ClusterConnection::open(options)?;
        match self {
            Self::Check(args) => create::check(options, connection, args),
            Self::Create(args) => {
                let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
                create::create(flow, connection, args)
            }
            Self::Add(args) => add::add(
                ChangeFlow { options, consent: &args.consent, terminal, out },
                connection,
                args,
            ),
            Self::List(args) => read::list(options, connection, *args),
            Self::Show(args) => read::show(options, connection, args),
            Self::Set(args) => change::set(options, connection, args, terminal),
            Self::Pause(args) => change::set_status(options, connection, args, Paused, terminal),
            Self::Resume(args) => change::set_status(options, connection, args, Running, terminal),
            Self::Reset(args) => change::reset(options, connection, args, terminal),
            Self::End(args) => change::set_status(options, connection, args, Ended, terminal),
            Self::Export(args) => export::export(options, connection, args, terminal),
            Self::Delete(args) => change::delete(options, connection, args, terminal),
        }
    }

    fn touches_files(&self) -> bool {
        match self {
            Self::Check(args) => !files::is_dash(&args.file),
            Self::Create(args) => !files::is_dash(&args.list),
            Self::Add(args) => !files::is_dash(&args.list),
            Self::Export(_) => true,
            _ => false,
        }
    }

    fn reads_standard_input(&self) -> bool {
        match self {
            Self::Check(args) => files::is_stdin(&args.file),
            Self::Create(args) => files::is_stdin(&args.list),
            Self::Add(args) => files::is_stdin(&args.list),
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests;
