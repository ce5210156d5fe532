//! `quorumcall snapshot inspect`.

use std::fs::File;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};

use backup::{Archive, BackupReader, Content};
use clap::Args;
use i18n::tr;

use super::progress::TerminalProgress;
use super::{passphrase_input, summary};
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;

/// Arguments of `quorumcall snapshot inspect` and `check`.
#[derive(Debug, Args)]
pub struct InspectArgs {
    /// Backup file, `-` for standard input, or the `s3://` URL of a backup. A directory or an S3
    /// prefix selects its newest backup.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// File whose first line is the backup's passphrase or recovery key. Default: the file named by
    /// QUORUMCALL_PASSPHRASE_FILE, the cluster's recovery key, or a prompt.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
}

pub(super) fn run(
    options: &Options,
    InspectArgs { file: path, passphrase_file }: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let (archive, progress) = (Archive::open_source(path)?, &mut TerminalProgress(terminal));
    let mut reader = match &archive {
        Some(archive) => archive.reader(&archive.select(None, progress)?, progress)?,
        None => BackupReader::from_file(path, open_file(path)?)?,
    };
    let given = passphrase_file.as_deref();
    let (verified, _) =
        passphrase_input::verify(&mut reader, Content::All, given, options, terminal)?;
    summary::warn_of_defects(&verified, terminal);
    print(&verified, options.output)
}

/// Opens the backup named on the command line, which may be a stream.
pub(super) fn open_file(path: &Path) -> Result<File, Failure> {
    let file = proto::files::open(path).map_err(|error| Failure::read_failed(path, &error))?;
    match file.is_terminal() {
        false => Ok(file),
        true => Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("file-read-failed", file = path.display()),
            tr!("backup-input-is-terminal"),
            tr!("backup-terminal-remedy"),
        )),
    }
}
