//! `quorumcall recording`: the audio and transcripts of calls.

mod parts;
mod play;
mod transcripts;

use std::io::Write;

use clap::Subcommand;

use self::parts::{RecordingArgs, RecordingDownloadArgs};
use self::play::RecordingPlayArgs;
use self::transcripts::RecordingSearchArgs;
pub(super) use self::transcripts::TranscriptRow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::print;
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
        let (connection, format) = (&ClusterConnection::open(options)?, options.output);
        let text = match self {
            Self::Play(args) => return play::run(options, connection, args),
            Self::Download(args) => return parts::download(options, connection, args, terminal),
            Self::List(args) => print(&parts::list(connection, &args.contact)?, format),
            Self::Transcript(args) => print(&transcripts::read(connection, &args.contact)?, format),
            Self::Search(args) => print(&transcripts::search(connection, args)?, format),
        };
        text.map(CommandOutput::from)
    }
}
