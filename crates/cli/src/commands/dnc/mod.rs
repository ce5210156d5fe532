//! `quorumcall dnc`: the do-not-call list.

mod change;
mod read;

use std::io::{self, Write};

use clap::Subcommand;
use proto::files;

use self::change::{DncDeleteArgs, DncImportArgs, DncNumberArgs};
use self::read::DncCheckArgs;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::output::print;
use crate::terminal::Terminal;

/// Do-not-call subcommands.
#[derive(Debug, Subcommand)]
pub enum DncVerb {
    /// Block outbound calls to a number.
    Add(change::DncAddArgs),
    /// Allow calls to a number again, even if an imported list has it.
    Remove(DncNumberArgs),
    /// Show whether a number is blocked, by whom and why.
    Check(DncCheckArgs),
    /// Import a do-not-call list from a file, or replace it.
    Import(DncImportArgs),
    /// List the imported do-not-call lists.
    List(ReadArgs),
    /// Delete an imported do-not-call list.
    Delete(DncDeleteArgs),
}

impl Noun for DncVerb {
    fn effect(&self) -> Effect {
        let consent = match self {
            Self::Check(_) | Self::List(_) => return Effect::Read,
            Self::Add(args) => &args.common.consent,
            Self::Remove(args) => &args.consent,
            Self::Import(args) => &args.consent,
            Self::Delete(args) => &args.consent,
        };
        Effect::for_dry_run(consent.dry_run)
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let (connection, out) = (&ClusterConnection::open(options)?, &mut io::sink());
        match self {
            Self::Add(args) => {
                let flow = ChangeFlow { options, consent: &args.common.consent, terminal, out };
                change::add(flow, connection, args)
            }
            Self::Remove(args) => {
                let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
                change::remove(flow, connection, args)
            }
            Self::Check(args) => {
                Ok(print(&read::check(connection, &args.number)?, options.output)?.into())
            }
            Self::Import(args) => {
                let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
                change::import(flow, connection, args)
            }
            Self::List(args) => {
                Ok(print(&read::list(connection, args.linearizable)?, options.output)?.into())
            }
            Self::Delete(args) => {
                let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
                change::delete(flow, connection, args)
            }
        }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::Import(args) if !files::is_dash(&args.file))
    }

    fn reads_standard_input(&self) -> bool {
        matches!(self, Self::Import(args) if files::is_stdin(&args.file))
    }

    // An island accepts opt-outs, and enforces its own copy of the list.
    fn concerns_live_work(&self) -> bool {
        matches!(self, Self::Add(_) | Self::Check(_))
    }
}
