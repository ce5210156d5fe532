//! `quorumcall snapshot save`.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use acd::text::Label;
use clap::Args;
use i18n::tr;
use proto::backup::{BadBackup, Reader};
use proto::encrypted::Encrypter;
use proto::files;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use rustix::fs::{OFlags, fcntl_getfl, fstat, stat};

use super::archive::Archive;
use super::file::{self, BackupSummary, Verification, Verifier};
use super::incremental::Increment;
use super::passphrase_input::{self, PassphraseUse};
use super::scratch::ScratchDir;
use crate::bucket::temporary_failed;
use crate::commands::customer::export_erasure_list;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::file::{OutputFile, keep_stdout_for_data};
use crate::output::print;
use crate::terminal::Terminal;

/// The interval between progress messages while a backup is saved.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Arguments of `quorumcall snapshot save`.
#[derive(Debug, Args)]
pub struct SaveArgs {
    /// Output file, `-` for standard output, or `s3://BUCKET/PREFIX`, which implies `--encrypt`. A
    /// new file is readable only by its owner.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// File whose first line is the passphrase that protects the CA key. Default: the file named by
    /// QUORUMCALL_PASSPHRASE_FILE, or a prompt. With neither a file nor a terminal, the key is
    /// omitted.
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// Omit the CA key. All identities must then be reissued after a restore.
    #[arg(long)]
    pub without_authority: bool,
    /// Accept a backup without these log entries' records, which every node has lost. The error of
    /// a rejected backup names the ranges.
    #[arg(long, value_name = "RANGES", value_parser = parse_gaps)]
    pub without_records: Option<RecordGaps>,
    /// Encrypt the entire backup with the passphrase; it cannot be read without it.
    #[arg(long)]
    pub encrypt: bool,
    /// After a verified upload to S3, keep only this many backups of the cluster. Default: all.
    #[arg(long, value_name = "COUNT")]
    pub keep: Option<NonZeroUsize>,
    /// Upload only the records and audio that the S3 location lacks. Needs feature level 6.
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
    let SaveArgs { file: path, passphrase_file, without_authority, keep, force, reason, .. } = args;
    let archive = Archive::open_prefix(path)?;
    if (keep.is_some() || args.incremental) && archive.is_none() {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("backup-not-created"),
            if args.incremental {
                tr!("s3-incremental-without-s3")
            } else {
                tr!("s3-keep-without-s3")
            },
            tr!("s3-url-remedy"),
        ));
    }
    let encrypt = args.encrypt || archive.is_some();
    let needs_no_passphrase = *without_authority && !encrypt;
    if needs_no_passphrase && passphrase_file.is_some() {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("backup-not-created"),
            tr!("backup-passphrase-unused-cause"),
            tr!("backup-passphrase-unused-remedy"),
        ));
    }
    if files::is_stdout(path) && is_stdout_closed() {
        return Err(Failure::new(
            ErrorCode::Output,
            tr!("backup-not-created"),
            tr!("backup-stdout-closed"),
            tr!("backup-terminal-remedy"),
        ));
    }
    // Check this before prompting for a passphrase.
    if files::would_overwrite(path) && !force {
        return Err(Failure::new(
            ErrorCode::FileExists,
            tr!("backup-not-created"),
            tr!("backup-file-exists", file = path.display()),
            tr!("backup-file-exists-remedy"),
        ));
    }
    let passphrase = match passphrase_file {
        _ if needs_no_passphrase => None,
        Some(path) => Some(passphrase_input::from_file(path)?),
        None => match passphrase_input::from_environment()? {
            Some(passphrase) => Some(passphrase),
            None if encrypt => {
                Some(passphrase_input::prompt_passphrase(terminal, PassphraseUse::Backup, true)?)
            }
            None if terminal.is_attended() => {
                Some(passphrase_input::prompt_passphrase(terminal, PassphraseUse::CaKey, true)?)
            }
            None => {
                // An unattended backup without the key is better than none.
                terminal.say(tr!("backup-no-passphrase-warning"));
                None
            }
        },
    };
    let passphrase =
        passphrase.as_deref().map(passphrase_input::normalise_new_passphrase).transpose()?;
    let connection = ClusterConnection::open(options)?;
    let reason = reason.as_ref().map(Label::as_str);
    let encrypts = passphrase.as_deref().filter(|_| encrypt);
    let seals = passphrase.as_deref().filter(|_| !without_authority);
    let lost = &args.without_records.clone().unwrap_or_default();
    let request = BackupRequest { connection: &connection, encrypts, seals, reason, lost };
    let (summary, verification) = match archive.as_ref().zip(encrypts) {
        None => save_file(request, path, terminal)?,
        Some((archive, passphrase)) => {
            let stored = save_to_archive(request, archive, passphrase, args.incremental, terminal)?;
            (stored, Verification::ReadBack)
        }
    };
    // The backup is good either way.
    if let Err(Failure { why, .. }) = summary.record(verification, &connection, reason) {
        terminal.say(&tr!("backup-verification-not-recorded", why));
    }
    if seals.is_some() && !summary.has_ca_key() {
        terminal.say(tr!("backup-ca-key-unavailable-warning"));
    }
    summary.warn_of_defects(terminal);
    if let Some((archive, keep)) = archive.zip(*keep) {
        archive.expire(&summary.id, summary.taken_ms, keep, terminal)?;
    }
    Ok(keep_stdout_for_data(path, print(&summary, options.output)?.into(), terminal))
}

/// The source and protection of a new backup.
#[derive(Clone, Copy)]
pub(super) struct BackupRequest<'a> {
    pub connection: &'a ClusterConnection,
    /// The passphrase for the whole backup.
    encrypts: Option<&'a str>,
    /// The passphrase for the CA key, which is otherwise omitted.
    pub seals: Option<&'a str>,
    pub reason: Option<&'a str>,
    /// The records that the backup may lack.
    pub lost: &'a RecordGaps,
}

/// Receives a backup into a temporary directory, uploads it with its list, and verifies the upload.
fn save_to_archive(
    request: BackupRequest<'_>,
    archive: &Archive,
    passphrase: &str,
    is_incremental: bool,
    terminal: &mut dyn Terminal,
) -> Result<BackupSummary, Failure> {
    let connection = request.connection;
    let directory = ScratchDir::create(&std::env::temp_dir()).map_err(temporary_failed);
    let saved = directory.and_then(|directory| {
        let staged = directory.content();
        if !is_incremental {
            return Ok((save_file(request, &staged, terminal)?.0, None, directory));
        }
        let (summary, increment) =
            Increment::receive(request, archive, passphrase, staged, terminal)?;
        Ok((summary, Some(increment), directory))
    });
    if saved.is_err() {
        // The existing backups need the latest erasures. The command fails either way.
        let _ = export_erasure_list(connection).and_then(|list| {
            archive.append_list(&connection.identity().cluster, &list, passphrase)
        });
    }
    let (summary, increment, directory) = saved?;
    // The list goes first, so that no backup is stored without it.
    let list = export_erasure_list(connection)?;
    archive.store_list(&summary.id, summary.taken_ms, summary.epoch, &list, passphrase)?;
    archive.mark_incomplete(&summary.id, summary.taken_ms, &summary.missing_records)?;
    let stored = match increment {
        None => archive.store(&directory.content(), &summary, passphrase, terminal)?,
        Some(increment) => increment.store(archive, summary, passphrase, terminal)?,
    };
    archive.update_shared_list(&stored.id, stored.taken_ms, &list, passphrase)?;
    Ok(stored)
}

/// Receives a backup into a file or stream, and verifies it.
fn save_file(
    BackupRequest { connection, encrypts, seals, reason, lost }: BackupRequest<'_>,
    path: &Path,
    terminal: &mut dyn Terminal,
) -> Result<(BackupSummary, Verification), Failure> {
    let mut to = BackupWriter::create(path, encrypts)?;
    let mut backup = connection.request(|client| async move {
        client.backup_without_records(seals, reason, lost).await
    })?;
    terminal.say(&tr!("backup-receiving", node = backup.endpoint()));
    let mut download = BackupDownload::new(path);
    // A stream cannot be read back, so the bytes are verified as they pass.
    let mut verifier = to.output.output().is_direct().then(|| Verifier::new(path));
    loop {
        let (piece, sending) = connection.request(|_| async move {
            let piece = backup.piece().await;
            piece.map(|piece| (piece, backup))
        })?;
        backup = sending;
        let Some(piece) = piece else { break };
        download.push(&piece, terminal)?;
        if let Some(verifier) = &mut verifier {
            verifier.push(&piece)?;
        }
        to.write(&piece)?;
    }
    download.finish()?;
    let (mut part, bytes) = to.finish()?;
    let verification =
        if verifier.is_some() { Verification::InTransit } else { Verification::ReadBack };
    let summary = match verifier {
        Some(verifier) => verifier.finish(bytes, encrypts.is_some())?,
        None => {
            // Verify the file on disk rather than the received bytes.
            terminal.say(tr!("backup-verifying"));
            file::read(path, part.read_back()?, || Ok(encrypts.unwrap_or_default().into()))?
        }
    };
    // A node of release 0.1.5 does not notice that its oldest records are missing.
    if !summary.missing_records.is_within(lost) {
        let ranges = summary.missing_records.to_string();
        return Err(Failure::new(
            ErrorCode::BackupDamaged,
            tr!("backup-not-created"),
            tr!("backup-node-lacks-records", node = backup.endpoint()),
            tr!("backup-node-lacks-records-remedy", ranges),
        ));
    }
    part.publish()?;
    Ok((summary, verification))
}

/// The backup being written, with optional encryption.
struct BackupWriter {
    output: OutputFile,
    encrypter: Option<Encrypter>,
    /// The encryption header, held back until data arrives so that a failed request writes nothing
    /// to a pipe.
    header: Vec<u8>,
    /// Bytes written so far.
    bytes: u64,
}

impl BackupWriter {
    fn create(path: &Path, passphrase: Option<&str>) -> Result<Self, Failure> {
        let output = OutputFile::create(path)?;
        if output.output().is_terminal() {
            return Err(Failure::new(
                ErrorCode::InvalidArgument,
                tr!("backup-not-created"),
                tr!("backup-output-is-terminal"),
                tr!("backup-terminal-remedy"),
            ));
        }
        let started = passphrase.map(|passphrase| Encrypter::begin(passphrase.as_bytes()));
        let (encrypter, header) =
            started.transpose().map_err(|error| output.failed(error))?.unzip();
        Ok(Self { output, encrypter, header: header.unwrap_or_default(), bytes: 0 })
    }

    fn write_raw(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        let header = std::mem::take(&mut self.header);
        self.bytes += (header.len() + bytes.len()) as u64;
        self.output.write(&header)?;
        self.output.write(bytes)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        match &mut self.encrypter {
            None => self.write_raw(bytes),
            Some(encrypter) => {
                let ready = encrypter.push(bytes).map_err(|error| self.output.failed(error))?;
                self.write_raw(&ready)
            }
        }
    }

    /// Writes the end of the backup. Returns the unpublished output and its size in bytes.
    fn finish(mut self) -> Result<(OutputFile, u64), Failure> {
        if let Some(encrypter) = self.encrypter.take() {
            let end = encrypter.end().map_err(|error| self.output.failed(error))?;
            self.write_raw(&end)?;
        }
        Ok((self.output, self.bytes))
    }
}

/// Validates the incoming backup stream and reports progress.
struct BackupDownload<'a> {
    path: &'a Path,
    reader: Reader,
    bytes: u64,
    records: (u64, u64),
    reported_at: Instant,
}

impl<'a> BackupDownload<'a> {
    fn new(path: &'a Path) -> Self {
        let (reader, reported_at) = (Reader::new(), Instant::now());
        Self { path, reader, bytes: 0, records: (0, 0), reported_at }
    }

    fn push(&mut self, piece: &[u8], terminal: &mut dyn Terminal) -> Result<(), Failure> {
        self.bytes += piece.len() as u64;
        let records = &mut self.records;
        let pushed = self.reader.push(piece, |item| {
            match item {
                Item::Head(head) => records.1 = head.record_bytes,
                Item::Records(bytes) => records.0 += bytes.len() as u64,
                _ => {}
            }
            Ok::<_, BadBackup>(())
        });
        pushed.map_err(|why| file::damaged(self.path, &why.to_string()))?;
        if self.reported_at.elapsed() >= PROGRESS_INTERVAL {
            self.reported_at = Instant::now();
            let megabytes = |bytes: u64| bytes / 1_000_000;
            let (done, all) = self.records;
            let text = tr!(
                "backup-progress",
                sum = megabytes(self.bytes),
                done = megabytes(done),
                all = megabytes(all)
            );
            terminal.say(&format!("  {text}"));
        }
        Ok(())
    }

    fn finish(self) -> Result<(), Failure> {
        self.reader.finish().map_err(|why| file::damaged(self.path, &why.to_string()))
    }
}
