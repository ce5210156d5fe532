//! `quorumcall snapshot`: backups of a whole cluster.

pub(super) mod automatic;
mod check;
mod held;
mod inspect;
mod list;
mod passphrase_input;
mod progress;
mod save;
mod scratch;
mod summary;

use std::io::Write;
use std::path::PathBuf;

use clap::Subcommand;
use i18n::tr;
use proto::files;

use self::held::DiscardArgs;
use self::inspect::InspectArgs;
use self::list::ListArgs;
use self::save::SaveArgs;
use crate::change::consent::Consent;
use crate::change::flow::ChangeFlow;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::terminal::Terminal;

/// Backup subcommands.
#[derive(Debug, Subcommand)]
pub enum SnapshotVerb {
    /// Manage automatic backups.
    #[command(flatten)]
    Automatic(automatic::AutomaticVerb),
    /// Take an encrypted backup of the cluster: state, records and the CA key.
    ///
    /// The backup includes every change acknowledged before it started. Requires the admin role.
    Save(SaveArgs),
    /// Verify a backup in full and show its contents. Works offline.
    Inspect(InspectArgs),
    /// List the backups in a directory or in S3-compatible storage. Needs no cluster.
    List(ListArgs),
    /// Restore a backup into a temporary directory, and record the result for the continuity
    /// report.
    Check(InspectArgs),
    /// List the callbacks and replies that wait for a decision after a restore.
    Held(ReadArgs),
    /// Drop held callbacks and replies that were completed after the backup.
    Discard(DiscardArgs),
    /// Dial all held callbacks, and send all held replies.
    Resume(Consent),
}

impl SnapshotVerb {
    /// Returns the files that the command reads.
    fn inputs(&self) -> impl Iterator<Item = &PathBuf> {
        let inputs = match self {
            Self::Save(args) => vec![args.passphrase_file.as_ref()],
            Self::Automatic(_) => Vec::new(),
            Self::List(_) | Self::Held(_) | Self::Discard(_) | Self::Resume(_) => Vec::new(),
            Self::Inspect(args) | Self::Check(args) => {
                vec![Some(&args.file), args.passphrase_file.as_ref()]
            }
        };
        inputs.into_iter().flatten()
    }
}

impl Noun for SnapshotVerb {
    fn effect(&self) -> Effect {
        match self {
            // Taking or checking a backup adds an audit entry.
            Self::Save(_) | Self::Check(_) => Effect::Change,
            Self::Inspect(_) | Self::List(_) => Effect::None,
            Self::Automatic(verb) => verb.effect(),
            Self::Held(_) => Effect::Read,
            Self::Discard(DiscardArgs { consent, .. }) | Self::Resume(consent) => {
                Effect::for_dry_run(consent.dry_run)
            }
        }
    }

    fn reads_standard_input(&self) -> bool {
        self.inputs().any(|path| files::is_stdin(path))
    }

    fn touches_files(&self) -> bool {
        !matches!(self, Self::Automatic(_) | Self::Held(_) | Self::Discard(_) | Self::Resume(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        if self.inputs().filter(|path| files::is_stdin(path)).count() > 1 {
            return Err(Failure::new(
                ErrorCode::InvalidArgument,
                tr!("error-nothing-done"),
                tr!("stdin-used-twice-cause"),
                tr!("stdin-used-twice-remedy"),
            ));
        }
        match self {
            Self::Save(args) => save::run(options, args, terminal),
            Self::Inspect(args) => inspect::run(options, args, terminal).map(CommandOutput::from),
            Self::List(args) => list::run(options, args).map(CommandOutput::from),
            Self::Check(args) => check::run(options, args, terminal).map(CommandOutput::from),
            Self::Automatic(verb) => verb.run(options, terminal, out),
            Self::Held(read) => held::list(options, *read).map(CommandOutput::from),
            Self::Discard(DiscardArgs { contacts, consent, .. }) => {
                held::decide(ChangeFlow { options, consent, terminal, out }, Some(contacts))
            }
            Self::Resume(consent) => {
                held::decide(ChangeFlow { options, consent, terminal, out }, None)
            }
        }
    }
}
