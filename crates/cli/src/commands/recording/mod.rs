//! `quorumcall recording`: the audio and transcripts of calls.

mod parts;
mod play;
mod transcripts;

use std::io::Write;

use clap::Subcommand;
use proto::api::v1::GetClusterRequest;

use self::parts::{RecordingArgs, RecordingDownloadArgs};
use self::play::RecordingPlayArgs;
use self::transcripts::RecordingSearchArgs;
pub(super) use self::transcripts::TranscriptRow;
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
}

impl Noun for RecordingVerb {
    fn effect(&self) -> Effect {
        if matches!(self, Self::Play(_)) { Effect::Change } else { Effect::Read }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::Download(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = &ClusterConnection::open(options)?;
        match self {
            Self::Play(args) => play::run(options, connection, args),
            Self::Download(args) => parts::download(options, connection, args, terminal),
            Self::List(args) => show(options, connection, &parts::list(connection, &args.contact)?),
            Self::Transcript(args) => {
                show(options, connection, &transcripts::read(connection, &args.contact)?)
            }
            Self::Search(args) => {
                show(options, connection, &transcripts::search(connection, args)?)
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
