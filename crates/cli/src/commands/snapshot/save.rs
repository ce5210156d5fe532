//! `quorumcall snapshot save`.

mod incremental;
mod single_file;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;

use acd::text::Label;
use backup::{Archive, Keys, Retention, SavedList, Summary};
use clap::Args;
use client::ClientError;
use i18n::tr;
use proto::files;
use proto::record_gaps::RecordGaps;
use rustix::fs::{OFlags, fcntl_getfl, fstat, stat};

use self::incremental::NodeSource;
use self::single_file::save_file;
use super::passphrase_input::{self, PassphraseUse};
use super::progress::TerminalProgress;
use super::scratch::ScratchDir;
use super::summary::{self, Verification};
use crate::commands::customer::export_erasure_list;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::file::keep_stdout_for_data;
use crate::output::print;
use crate::terminal::Terminal;

/// The interval between progress messages while a backup is saved.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Arguments of `quorumcall snapshot save`.
#[derive(Debug, Args)]
pub struct SaveArgs {
    /// Output file, `-` for standard output, an existing directory, or `s3://BUCKET/PREFIX`. A new
    /// file is readable only by its owner.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// File whose first line is the passphrase that encrypts the backup. Default: the file named by
    /// QUORUMCALL_PASSPHRASE_FILE, or else the cluster's recovery key.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// Omit the CA key. All identities must then be reissued after a restore.
    #[arg(long)]
    pub without_authority: bool,
    /// Accept a backup without these log entries' records, which every node has lost. The error of
    /// a rejected backup names the ranges.
    #[arg(long, value_name = "RANGES", value_parser = parse_gaps)]
    pub without_records: Option<RecordGaps>,
    /// Prompt for a passphrase in a terminal, instead of using the recovery key.
    #[arg(long)]
    pub encrypt: bool,
    /// Leave customers' data and secrets unencrypted. A passphrase then protects only the CA key.
    #[arg(long, conflicts_with = "encrypt")]
    pub clear_text: bool,
    /// After a verified backup, keep only this many of the cluster's backups in the directory or S3
    /// location. Default: all.
    #[arg(long, value_name = "COUNT")]
    pub keep: Option<NonZeroUsize>,
    /// Write only the records and audio that the directory or S3 location lacks. Needs feature
    /// level 6.
    #[arg(long)]
    pub incremental: bool,
    /// Overwrite the file if it exists.
    #[arg(long)]
    pub force: bool,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
}

fn parse_gaps(text: &str) -> Result<RecordGaps, String> {
    RecordGaps::parse(text).ok_or_else(|| tr!("backup-ranges-invalid").into())
}

/// Returns whether the process was started without standard output. Rust's runtime then opens
/// `/dev/null` for reading and writing in its place, whereas a shell's `>/dev/null` opens it for
/// writing only.
fn is_stdout_closed() -> bool {
    let stdout = std::io::stdout();
    let (Ok(open), Ok(null)) = (fstat(&stdout), stat("/dev/null")) else { return false };
    (open.st_dev, open.st_ino) == (null.st_dev, null.st_ino)
        && fcntl_getfl(&stdout).is_ok_and(|flags| flags.contains(OFlags::RDWR))
}

pub(super) fn run(
    options: &Options,
    args: &SaveArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let path = &args.file;
    let is_location =
        backup::split_url(path)?.is_some() || (path.is_dir() && !files::is_dash(path));
    let archive = is_location.then(|| Archive::open_location(path)).transpose()?;
    check_arguments(args, is_location)?;
    let entered = entered_passphrase(args, terminal)?;
    let connection = ClusterConnection::open(options)?;
    let reason = args.reason.as_ref().map(Label::as_str);
    let passphrase = match entered {
        Some(entered) => Some(passphrase_input::normalise_new_passphrase(&entered)?),
        None if args.clear_text => None,
        None => Some(default_passphrase(&connection, reason, terminal)?),
    };
    let encrypts = passphrase.as_deref().filter(|_| !args.clear_text);
    let seals = passphrase.as_deref().filter(|_| !args.without_authority);
    let lost = &args.without_records.clone().unwrap_or_default();
    let request = BackupRequest { connection: &connection, encrypts, seals, reason, lost };
    let saved = match archive.as_ref().zip(encrypts) {
        None => save_file(request, path, terminal),
        Some((archive, passphrase)) => {
            save_to_archive(request, archive, passphrase, args.incremental, terminal)
                .map(|stored| (stored, Verification::ReadBack))
        }
    };
    let (saved, verification) = saved.map_err(|failure| explain_no_quorum(&connection, failure))?;
    // The backup is good either way.
    if let Err(Failure { why, .. }) = summary::record(&saved, verification, &connection, reason) {
        terminal.say(&tr!("backup-verification-not-recorded", why));
    }
    if seals.is_some() && !saved.authority {
        terminal.say(tr!("backup-ca-key-unavailable-warning"));
    }
    summary::warn_of_defects(&saved, terminal);
    if let Some((archive, keep)) = archive.zip(args.keep) {
        let progress = &mut TerminalProgress(terminal);
        archive.expire(&saved.id, saved.taken_ms, Retention::Count(keep), progress)?;
    }
    Ok(keep_stdout_for_data(path, print(&saved, options.output)?.into(), terminal))
}

/// Rejects the arguments that cannot work, before any prompt.
fn check_arguments(args: &SaveArgs, is_location: bool) -> Result<(), Failure> {
    let (path, invalid) = (&args.file, ErrorCode::InvalidArgument);
    let (code, why, remedy) = if !is_location && (args.incremental || args.keep.is_some()) {
        let option = if args.incremental { "--incremental" } else { "--keep" };
        (invalid, tr!("backup-option-needs-location", option), tr!("s3-url-remedy"))
    } else if is_location && args.clear_text {
        (invalid, tr!("backup-location-is-encrypted").into(), tr!("backup-clear-text-remedy"))
    } else if args.clear_text && args.without_authority && args.passphrase_file.is_some() {
        (
            invalid,
            tr!("backup-passphrase-unused-cause").into(),
            tr!("backup-passphrase-unused-remedy"),
        )
    } else if files::is_stdout(path) && is_stdout_closed() {
        (ErrorCode::Output, tr!("backup-stdout-closed").into(), tr!("backup-terminal-remedy"))
    } else if !is_location && files::would_overwrite(path) && !args.force {
        let why = tr!("backup-file-exists", file = path.display());
        (ErrorCode::FileExists, why, tr!("backup-file-exists-remedy"))
    } else {
        return Ok(());
    };
    Err(Failure::new(code, tr!("backup-not-created"), why, remedy))
}

/// Returns the passphrase that the user supplies, if any.
fn entered_passphrase(
    args: &SaveArgs,
    terminal: &mut dyn Terminal,
) -> Result<Option<String>, Failure> {
    if args.clear_text && args.without_authority {
        return Ok(None);
    }
    if let Some(given) = passphrase_input::given(args.passphrase_file.as_deref())? {
        return Ok(Some(given));
    }
    if (args.clear_text || args.encrypt) && terminal.is_attended() {
        let purpose = if args.clear_text { PassphraseUse::CaKey } else { PassphraseUse::Backup };
        return passphrase_input::prompt_passphrase(terminal, purpose, true).map(Some);
    }
    if args.clear_text {
        // An unattended backup without the key is better than none.
        terminal.say(tr!("backup-no-passphrase-warning"));
    }
    Ok(None)
}

/// Returns the recovery key or, if no node can supply it, prompts for a passphrase.
fn default_passphrase(
    connection: &ClusterConnection,
    reason: Option<&str>,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let error = match passphrase_input::export_recovery_key(connection, reason)? {
        Ok(exported) => {
            terminal.say(&tr!("backup-uses-recovery-key", fingerprint = exported.fingerprint));
            return Ok(exported.key);
        }
        Err(error) => error,
    };
    let why = match &error {
        ClientError::Refused { code, .. } if code == "needs-upgrade" => {
            tr!("backup-key-needs-upgrade").into()
        }
        // The CA key may be kept offline.
        ClientError::Unavailable { .. }
        | ClientError::NotYet { .. }
        | ClientError::Unknown { .. }
            if matches!(connection.has_quorum(), Ok(true)) =>
        {
            tr!("backup-key-unavailable", why = Failure::from_error(&error).why)
        }
        _ => return Err(explain_no_quorum(connection, error.into())),
    };
    if !terminal.is_attended() {
        let remedy = tr!("backup-key-unavailable-remedy");
        return Err(Failure::new(ErrorCode::Passphrase, tr!("backup-not-created"), why, remedy));
    }
    terminal.say(&why);
    let entered = passphrase_input::prompt_passphrase(terminal, PassphraseUse::Backup, true)?;
    passphrase_input::normalise_new_passphrase(&entered)
}

/// Replaces the nodes' errors, whose advice is meant for reads, if the cause is a lost quorum.
fn explain_no_quorum(connection: &ClusterConnection, failure: Failure) -> Failure {
    let may_lack_quorum =
        matches!(failure.code, ErrorCode::Unavailable | ErrorCode::OutcomeUnknown);
    if !may_lack_quorum || !matches!(connection.has_quorum(), Ok(false)) {
        return failure;
    }
    let why = tr!("backup-needs-quorum");
    let remedy = match i18n::Installation::current() {
        i18n::Installation::Separate => tr!("backup-needs-quorum-remedy").to_owned(),
        site => tr!("backup-needs-quorum-remedy-serve", command = site.recover_command()),
    };
    Failure::new(ErrorCode::Unavailable, tr!("backup-not-created"), why, remedy)
}

/// The source and protection of a new backup.
#[derive(Clone, Copy)]
struct BackupRequest<'a> {
    connection: &'a ClusterConnection,
    /// The passphrase for the whole backup.
    encrypts: Option<&'a str>,
    /// The passphrase for the CA key, which is otherwise omitted.
    seals: Option<&'a str>,
    reason: Option<&'a str>,
    /// The records that the backup may lack.
    lost: &'a RecordGaps,
}

fn read_list(connection: &ClusterConnection) -> Result<SavedList, Failure> {
    export_erasure_list(connection)?.parse().map_err(Failure::unexpected_response)
}

/// Stores a backup with its list. If no backup can be received, stores only the list.
fn save_to_archive(
    request: BackupRequest<'_>,
    archive: &Archive,
    passphrase: &str,
    is_incremental: bool,
    terminal: &mut dyn Terminal,
) -> Result<Summary, Failure> {
    let (connection, cluster) =
        (request.connection, request.connection.identity().cluster.as_str());
    let saved = if is_incremental {
        let keys = Keys::derive(passphrase, cluster);
        NodeSource::save(request, archive, &keys, terminal)
    } else {
        save_staged_file(request, archive, passphrase, terminal)
    };
    if saved.as_ref().is_err_and(|failure| failure.code != ErrorCode::S3)
        && let Ok(list) = read_list(connection)
    {
        // The existing backups need the latest erasures. The command fails either way.
        let _ = archive.append_list(cluster, &list, passphrase, &mut ());
    }
    saved
}

/// Receives a single-file backup into a temporary directory, and uploads it.
fn save_staged_file(
    request: BackupRequest<'_>,
    archive: &Archive,
    passphrase: &str,
    terminal: &mut dyn Terminal,
) -> Result<Summary, Failure> {
    let directory = ScratchDir::create(&std::env::temp_dir());
    let directory = directory.map_err(backup::Error::temporary_failed)?;
    let staged = directory.content();
    let (summary, _) = save_file(request, &staged, terminal)?;
    let file = files::open(&staged).map_err(|error| Failure::read_failed(&staged, &error))?;
    let list = read_list(request.connection)?;
    Ok(archive.save_file(&file, &summary, &list, passphrase, &mut TerminalProgress(terminal))?)
}
