//! `quorumcall report`: statistics and contact records, printed or exported for spreadsheets.

mod contacts;
mod continuity;
pub(crate) mod coverage;
mod ivr;
mod mail;
mod pages;
mod quality;
mod row;
mod stats;
mod surveys;

use std::io::Write;

use clap::Subcommand;
use proto::api::v1::ReportSubject;

use self::contacts::ContactsArgs;
use self::contacts::partitions::{self, ExportArgs};
use self::continuity::ContinuityArgs;
use self::ivr::IvrReportArgs;
use self::mail::MailArgs;
use self::quality::QualityReportArgs;
use self::stats::{QueuesArgs, StatsArgs};
use self::surveys::SurveysArgs;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::terminal::Terminal;

pub(crate) use self::contacts::{ContactRecords, read as read_contacts};

/// Report subcommands.
#[derive(Debug, Subcommand)]
pub enum ReportVerb {
    /// Report contact statistics by queue.
    Queues(QueuesArgs),
    /// Report activity and ready time by agent.
    Agents(StatsArgs),
    /// Report contact statistics by site.
    Sites(StatsArgs),
    /// List the closed contacts counted in the other reports.
    Contacts(ContactsArgs),
    /// Write daily Parquet partitions of the closed contacts, and update the days that have changed.
    Export(ExportArgs),
    /// Report containment by IVR flow, and choices and hang-ups by step.
    Ivr(IvrReportArgs),
    /// Report mean review scores, with their margins of error.
    Quality(QualityReportArgs),
    /// Report customer satisfaction (CSAT) and Net Promoter Score (NPS).
    Surveys(SurveysArgs),
    /// Report outages, drills, affected contacts, backups and open risks for an audit.
    Continuity(ContinuityArgs),
    /// Send report files by e-mail.
    Mail(MailArgs),
}

impl Noun for ReportVerb {
    fn effect(&self) -> Effect {
        if matches!(self, Self::Mail(_)) { Effect::None } else { Effect::Read }
    }

    fn supports_markdown(&self) -> bool {
        matches!(self, Self::Continuity(_))
    }

    fn touches_files(&self) -> bool {
        let file = match self {
            Self::Queues(args) => &args.numbers.file,
            Self::Agents(args) | Self::Sites(args) => &args.file,
            Self::Contacts(args) => &args.file,
            Self::Continuity(args) => return args.file_on_disk().is_some(),
            Self::Ivr(args) => &args.file,
            Self::Quality(args) => &args.file,
            Self::Surveys(args) => &args.file,
            Self::Export(_) | Self::Mail(_) => return true,
        };
        file.is_on_disk()
    }

    fn reads_standard_input(&self) -> bool {
        matches!(self, Self::Mail(args) if args.files.iter().any(|file| proto::files::is_stdin(file)))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let (subject, args, repeats) = match self {
            Self::Queues(args) => (ReportSubject::Queues, &args.numbers, args.repeats),
            Self::Agents(args) => (ReportSubject::Agents, args, None),
            Self::Sites(args) => (ReportSubject::Sites, args, None),
            Self::Contacts(args) => {
                return contacts::run(options, args, terminal, out).map(CommandOutput::from);
            }
            Self::Export(args) => return partitions::run(options, args, terminal),
            Self::Continuity(args) => {
                return continuity::run(options, args).map(CommandOutput::from);
            }
            Self::Ivr(args) => return ivr::run(options, args, terminal).map(CommandOutput::from),
            Self::Surveys(args) => {
                return surveys::run(options, args, terminal).map(CommandOutput::from);
            }
            Self::Quality(args) => {
                return quality::run(options, args, terminal).map(CommandOutput::from);
            }
            Self::Mail(args) => return mail::run(args).map(CommandOutput::from),
        };
        stats::run(options, subject, args, repeats, terminal).map(CommandOutput::from)
    }
}
