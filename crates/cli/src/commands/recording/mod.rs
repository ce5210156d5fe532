//! `quorumcall recording`: the audio and transcripts of calls.

mod abandon;
mod parts;
mod play;
mod problems;
mod transcripts;

use std::io::Write;

use clap::Subcommand;
use proto::api::v1::GetClusterRequest;

use self::abandon::RecordingAbandonArgs;
use self::parts::{RecordingArgs, RecordingDownloadArgs};
use self::play::RecordingPlayArgs;
use self::problems::{RecordingCheckArgs, RecordingEraseArgs};
use self::transcripts::RecordingSearchArgs;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::{Printable, note_zone, print};
use crate::terminal::Terminal;

/// Recording subcommands.
#[derive(Debug, Subcommand)]
pub enum RecordingVerb {
    /// Play a contact's recording on a phone.
    Play(RecordingPlayArgs),
    /// List the parts of a contact's recording, and the sites that store them.
    List(RecordingArgs),
    /// Save a part of a recording as a WAV file.
    Download(RecordingDownloadArgs),
    /// Print a call's transcript.
    Transcript(RecordingArgs),
    /// Find calls by their transcripts, newest first.
    Search(RecordingSearchArgs),
    /// List the parts that are damaged, or whose customer or expiry is unknown.
    Check(RecordingCheckArgs),
    /// Erase parts that `recording check` lists.
    Erase(RecordingEraseArgs),
    /// Finish the removal of a node, and lose the recordings that only this node has.
    Abandon(RecordingAbandonArgs),
}

impl Noun for RecordingVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::Play(_) => Effect::Change,
            Self::Erase(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Abandon(args) => Effect::for_dry_run(args.consent.dry_run),
            _ => Effect::Read,
        }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::Download(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = &ClusterConnection::open(options)?;
        match self {
            Self::Play(args) => play::run(options, connection, args),
            Self::Download(args) => parts::download(options, connection, args, terminal),
            Self::List(args) => {
                show(options, connection, &parts::list(connection, &args.contact, terminal)?)
            }
            Self::Check(args) => show(options, connection, &problems::check(connection, args)?),
            Self::Erase(args) => problems::erase(options, connection, args, terminal, out),
            Self::Abandon(RecordingAbandonArgs { holder, consent }) => {
                abandon::run(ChangeFlow { options, consent, terminal, out }, connection, *holder)
            }
            Self::Transcript(args) => {
                show(options, connection, &transcripts::read(connection, &args.contact, terminal)?)
            }
            Self::Search(args) => {
                show(options, connection, &transcripts::search(connection, args, options.output)?)
            }
        }
    }
}

/// Prints `list` in the centre's time zone. If the zone cannot be read, as with the `listener` role
/// alone, times are in UTC and marked `Z`.
fn show(
    options: &Options,
    connection: &ClusterConnection,
    list: &impl Printable,
) -> Result<CommandOutput, Failure> {
    if let Ok(response) = connection.read(GetClusterRequest::default()) {
        note_zone(&response.cluster.unwrap_or_default().time_zone);
    }
    print(list, options.output).map(CommandOutput::from)
}
