//! `quorumcall snapshot inspect`.

use std::path::PathBuf;

use clap::Args;

use super::secret::Opens;
use super::{file, secret};
use crate::failure::Failure;
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;

/// Which backup to look at.
#[derive(Debug, Args)]
pub struct InspectArgs {
    /// The backup. `-` is standard input.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// A file whose first line is the passphrase of an encrypted backup. Default: the file that QUORUMCALL_PASSPHRASE_FILE
    /// names, else you are asked.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
}

pub(super) fn run(
    options: &Options,
    args: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let InspectArgs { file: path, passphrase_file } = args;
    let passphrase = || secret::to_open(Opens::Backup, passphrase_file.as_deref(), terminal);
    print(&file::read(path, file::open(path)?, passphrase)?, options.output)
}
