//! `quorumcall snapshot inspect`.

use std::path::PathBuf;

use clap::Args;

use super::file;
use super::passphrase_input::{self, PassphraseUse};
use super::source::BackupSource;
use crate::failure::Failure;
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;

/// Arguments of `quorumcall snapshot inspect` and `check`.
#[derive(Debug, Args)]
pub struct InspectArgs {
    /// Backup file, `-` for standard input, or the `s3://` URL of a backup. An S3 prefix selects
    /// its newest backup.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// File whose first line is the passphrase of an encrypted backup. Default: the file named by
    /// QUORUMCALL_PASSPHRASE_FILE, or a prompt.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
}

pub(super) fn run(
    options: &Options,
    args: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let InspectArgs { file: path, passphrase_file } = args;
    let source = BackupSource::open(path, passphrase_file.as_deref(), None, terminal)?;
    let passphrase = || match source.passphrase {
        Some(passphrase) => Ok(passphrase),
        None => passphrase_input::obtain_existing(
            PassphraseUse::Backup,
            passphrase_file.as_deref(),
            terminal,
        ),
    };
    let summary = file::read(&source.name, source.file, passphrase)?;
    summary.warn_of_defects(terminal);
    print(&summary, options.output)
}
