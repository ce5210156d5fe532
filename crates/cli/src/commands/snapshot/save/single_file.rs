//! Receives a single-file backup, encrypts it and verifies it.

use std::path::Path;
use std::time::Instant;

use backup::{BackupReader, Content, Summary, Verifier};
use i18n::tr;
use proto::backup::{BadBackup, Reader};
use proto::encrypted::Encrypter;
use proto::stored::v1::backup_item::Item;

use super::{BackupRequest, PROGRESS_INTERVAL};
use crate::commands::snapshot::summary::Verification;
use crate::failure::{ErrorCode, Failure};
use crate::output::file::OutputFile;
use crate::terminal::Terminal;

/// Receives a backup into a file or stream, and verifies it.
pub(super) fn save_file(
    BackupRequest { connection, encrypts, seals, reason, lost }: BackupRequest<'_>,
    path: &Path,
    terminal: &mut dyn Terminal,
) -> Result<(Summary, Verification), Failure> {
    let mut to = BackupWriter::create(path, encrypts)?;
    let mut backup = connection.request(|client| async move {
        client.backup_without_records(seals, reason, lost).await
    })?;
    terminal.say(&tr!("backup-receiving", node = backup.endpoint()));
    let mut download = BackupDownload::new(path);
    // A stream cannot be read back, so the bytes are verified as they pass.
    let mut verifier =
        to.output.output().is_direct().then(|| Verifier::new(&path.display().to_string()));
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
            BackupReader::from_file(path, part.read_back()?)?.verify(
                Content::All,
                encrypts,
                &mut (),
            )?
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
        let (encrypter, header) =
            passphrase.map(backup::passphrase::encrypter).transpose()?.unzip();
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
        pushed.map_err(|why| backup::Error::damaged(self.path.display(), why))?;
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
        Ok(self.reader.finish().map_err(|why| backup::Error::damaged(self.path.display(), why))?)
    }
}
