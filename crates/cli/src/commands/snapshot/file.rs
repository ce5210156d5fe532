//! Reads a backup, verifying all of it and rebuilding its state in memory.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, IsTerminal, Read};
use std::path::Path;
use std::rc::Rc;

use acd::asset::Asset;
use acd::command::OperationsCommand;
use acd::level;
use acd::snapshot::Restorer;
use acd::time::LogTime;
use i18n::{localise_received, tr};
use proto::backup::{BadBackup, PIECE_BYTES, Reader};
use proto::encrypted::{self, Unreadable};
use proto::passphrase::candidates;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, BackupSegment};
use serde::Serialize;

use super::archive::Epoch;
use super::passphrase_input;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::output::{Printable, PropertyList, time};
use crate::terminal::Terminal;

/// A summary of a backup's contents.
#[derive(Debug, Serialize)]
pub(super) struct BackupSummary {
    pub file: String,
    pub bytes: u64,
    /// The size of an incremental backup's manifest and new objects. Only `save` knows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uploaded_bytes: Option<u64>,
    name: String,
    /// The cluster's id, in hex.
    pub id: String,
    /// When the backup was taken, in milliseconds since the Unix epoch.
    pub taken_ms: u64,
    /// The node that took the backup.
    node: u64,
    /// The index of the last log entry included.
    index: u64,
    term: u64,
    /// The log time of the state.
    log_time_ms: u64,
    state_hash: String,
    version: u32,
    contacts: usize,
    agents: usize,
    queues: usize,
    sites: usize,
    nodes: usize,
    /// The number of record files.
    segments: u64,
    /// The total size of the record files, in bytes.
    record_bytes: u64,
    /// Whether the backup contains the sealed CA key.
    authority: bool,
    /// Whether the whole backup is encrypted.
    encrypted: bool,
    /// The number of assets that the state or the records name and the backup lacks.
    missing_assets: usize,
    /// The prompts that lack audio in at least one language.
    incomplete_prompts: Vec<String>,
    /// The log ranges whose records the backup lacks.
    #[serde(serialize_with = "serialise_gaps")]
    pub missing_records: RecordGaps,
    /// The latest time that `missing_records` affects, if the backup states it.
    incomplete_until_ms: Option<u64>,
    /// Whether the records may contain customers who were erased before the backup.
    awaits_erasure: bool,
    #[serde(skip)]
    pub epoch: Epoch,
}

fn serialise_gaps<S: serde::Serializer>(gaps: &RecordGaps, out: S) -> Result<S::Ok, S::Error> {
    out.collect_seq(gaps.ranges.iter().map(|gap| [*gap.start(), *gap.end()]))
}

impl Printable for BackupSummary {
    fn table(&self) -> String {
        let mut facts = PropertyList::default();
        let key = match self.authority {
            true => tr!("backup-ca-key-included"),
            false => tr!("backup-ca-key-missing"),
        };
        facts
            .fact("backup", tr!("backup-file-size", file = self.file, bytes = self.bytes))
            .fact("cluster", format!("{} ({})", self.name, self.id))
            .fact("taken", tr!("backup-taken-at", time = time(self.taken_ms), node = self.node))
            .fact(
                "state",
                tr!(
                    "backup-state-hash",
                    hash = self.state_hash,
                    index = self.index,
                    term = self.term
                ),
            )
            .fact("log time", time(self.log_time_ms))
            .fact("contacts", self.contacts.to_string())
            .fact("agents", self.agents.to_string())
            .fact("queues", self.queues.to_string())
            .fact("sites", tr!("backup-sites-and-nodes", sites = self.sites, nodes = self.nodes))
            .fact(
                "records",
                tr!("backup-records-size", bytes = self.record_bytes, files = self.segments),
            )
            .fact("CA", key)
            .fact(
                "encrypted",
                match self.encrypted {
                    true => tr!("backup-encrypted-yes"),
                    false => tr!("backup-encrypted-no"),
                },
            )
            .fact("feature level", self.version.to_string());
        facts.text()
    }
}

/// Opens the backup named on the command line, which may be a stream.
pub(super) fn open(path: &Path) -> Result<File, Failure> {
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

/// Counts the bytes that are read, because a pipe has no size.
struct CountingReader(File, Rc<Cell<u64>>);

impl Read for CountingReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.0.read(buffer)?;
        self.1.set(self.1.get() + read as u64);
        Ok(read)
    }
}

/// Reads and verifies a whole backup in one pass. `passphrase` is called only if the backup is
/// encrypted.
pub(super) fn read(
    path: &Path,
    file: File,
    passphrase: impl FnOnce() -> Result<String, Failure>,
) -> Result<BackupSummary, Failure> {
    let failed = |error: io::Error| Failure::read_failed(path, &error);
    let bytes = Rc::new(Cell::new(0));
    let (encrypted, file) =
        encrypted::is_encrypted(CountingReader(file, bytes.clone())).map_err(failed)?;
    let candidates = if encrypted { candidates(&passphrase()?) } else { Vec::new() };
    let mut file = encrypted::open_with_any(file, &candidates).map_err(|why| match why {
        Unreadable::Io(error) => failed(error),
        Unreadable::NoPassphrase | Unreadable::WrongPassphrase => {
            passphrase_input::wrong_passphrase(path)
        }
    })?;
    let mut verifier = Verifier::new(path);
    let mut piece = vec![0; PIECE_BYTES];
    loop {
        match file.read(&mut piece) {
            Ok(0) => return verifier.finish(bytes.get(), encrypted),
            Ok(read) => verifier.push(&piece[..read])?,
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                return Err(damaged(path, &error.to_string()));
            }
            Err(error) => return Err(failed(error)),
        }
    }
}

/// Checks the decrypted bytes of a backup and rebuilds its state.
pub(super) struct Verifier<'a> {
    path: &'a Path,
    reader: Reader,
    restorer: Option<Restorer>,
    head: Option<BackupHead>,
    has_ca: bool,
    assets: BTreeSet<Asset>,
    segments: Vec<BackupSegment>,
}

impl<'a> Verifier<'a> {
    pub(super) fn new(path: &'a Path) -> Self {
        let (reader, restorer) = (Reader::new(), Some(Restorer::new()));
        Self {
            path,
            reader,
            restorer,
            head: None,
            has_ca: false,
            assets: BTreeSet::new(),
            segments: Vec::new(),
        }
    }

    pub(super) fn push(&mut self, piece: &[u8]) -> Result<(), Failure> {
        let Self { path, reader, restorer, head, has_ca, assets, segments } = self;
        let pushed = reader.push(piece, |item| {
            match item {
                Item::Head(found) => *head = Some(found),
                Item::State(bytes) => {
                    let so_far = restorer
                        .take()
                        .ok_or(BackupReadError::State(tr!("backup-data-truncated").into()))?;
                    let more = so_far.push(&bytes);
                    *restorer = Some(more.map_err(|why| BackupReadError::State(why.to_string()))?);
                }
                Item::Authority(_) => *has_ca = true,
                Item::Asset(asset) => assets.extend(Asset::try_from(asset).ok()),
                Item::Segment(segment) => segments.push(segment),
                Item::Records(_) | Item::AssetData(_) | Item::End(_) => {}
            }
            Ok::<_, BackupReadError>(())
        });
        pushed.map_err(|why| match why {
            BackupReadError::Backup(why) => damaged(path, &why.to_string()),
            BackupReadError::State(why) => damaged_state(path, &why),
        })
    }

    /// Completes the verification. `bytes` and `encrypted` describe the file as stored.
    pub(super) fn finish(self, bytes: u64, encrypted: bool) -> Result<BackupSummary, Failure> {
        let Self { path, reader, restorer, head, has_ca, assets, segments } = self;
        let bad = |why: &str| damaged(path, why);
        let bad_state = |why: &str| damaged_state(path, why);
        reader.finish().map_err(|why| bad(&why.to_string()))?;
        let centre = restorer.ok_or_else(|| bad(tr!("backup-state-truncated")))?.finish();
        let centre = centre.map_err(|why| bad_state(&why.to_string()))?;
        let head: BackupHead = head.ok_or_else(|| bad(tr!("backup-header-missing")))?;
        let log_id = head.log_id.ok_or_else(|| bad(tr!("backup-log-position-missing")))?;
        let (contacts, agents, queues, sites) = centre.counts();
        let incomplete_prompts = centre
            .prompts()
            .filter(|prompt| prompt.audio.iter().any(|audio| !assets.contains(&audio.asset)));
        Ok(BackupSummary {
            file: path.display().to_string(),
            bytes,
            uploaded_bytes: None,
            name: crate::text::sanitise(&head.name).into_owned(),
            id: data_encoding::HEXLOWER.encode(&head.cluster),
            taken_ms: head.taken_ms,
            node: head.node,
            index: log_id.index,
            term: log_id.term,
            log_time_ms: centre.now().0,
            state_hash: format!("{:032x}", centre.state_hash()),
            version: centre.version(),
            contacts,
            agents,
            queues,
            sites,
            nodes: centre.nodes().count(),
            segments: head.segments,
            record_bytes: head.record_bytes,
            epoch: Epoch::of(&centre, head.taken_ms),
            missing_records: RecordGaps::between(&segments),
            incomplete_until_ms: head.incomplete_until_ms,
            awaits_erasure: head.awaits_erasure,
            authority: has_ca,
            encrypted,
            missing_assets: centre.assets().difference(&assets).count() + head.lost_files as usize,
            incomplete_prompts: incomplete_prompts.map(|prompt| prompt.id.to_string()).collect(),
        })
    }
}

fn damaged_state(path: &Path, why: &str) -> Failure {
    damaged(path, &tr!("backup-state-invalid", why = localise_received(why)))
}

impl BackupSummary {
    /// Warns if the backup may contain erased customers, or lacks records or audio.
    pub(super) fn warn_of_defects(&self, terminal: &mut dyn Terminal) {
        if self.awaits_erasure {
            terminal.say(tr!("backup-erasure-unfinished-warning"));
        }
        if !self.missing_records.is_empty() {
            let ranges = self.missing_records.to_string();
            terminal.say(&tr!("backup-records-missing-warning", ranges));
        }
        if let Some(until_ms) = self.incomplete_until_ms {
            terminal.say(&tr!("backup-records-complete-after", time = time(until_ms)));
        }
        if self.missing_assets > 0 {
            terminal.say(&tr!("backup-assets-missing-warning", count = self.missing_assets));
        }
        if !self.incomplete_prompts.is_empty() {
            let prompts = self.incomplete_prompts.join(", ");
            terminal.say(&tr!("backup-assets-missing-remedy", prompts));
        }
    }

    /// Returns whether the backup contains the CA key.
    pub(super) fn has_ca_key(&self) -> bool {
        self.authority
    }

    /// Records the verification in the audit log, if the feature level permits.
    pub(super) fn record(
        &self,
        verification: Verification,
        connection: &ClusterConnection,
        reason: Option<&str>,
    ) -> Result<(), Failure> {
        if self.version < level::VERIFIED_BACKUPS {
            return Ok(());
        }
        let command = OperationsCommand::BackupVerified {
            taken: LogTime(self.taken_ms),
            index: self.index,
            read_back: verification != Verification::InTransit,
            has_ca_key: self.authority,
            restored: verification == Verification::Restored,
        }
        .into();
        // A node of release 0.1.5 does not audit the one gap that its backup can have.
        let is_undeclared = !self.missing_records.is_empty() && self.incomplete_until_ms.is_none();
        let note = is_undeclared.then(|| format!("--without-records {}", self.missing_records));
        let reason = note.as_deref().or(reason);
        let recorded =
            connection.request(|client| async move { client.administer(&command, reason).await });
        recorded.map(drop)
    }
}

/// How a backup was verified.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verification {
    /// While it was written to a stream.
    InTransit,
    /// By reading the stored copy.
    ReadBack,
    /// By restoring the stored copy.
    Restored,
}

/// Why a backup cannot be read.
enum BackupReadError {
    Backup(BadBackup),
    State(String),
}

impl From<BadBackup> for BackupReadError {
    fn from(bad: BadBackup) -> Self {
        Self::Backup(bad)
    }
}

/// The error for a file that is damaged or not a backup.
pub(super) fn damaged(path: &Path, reason: &str) -> Failure {
    Failure::new(
        ErrorCode::BackupDamaged,
        tr!("backup-damaged", file = path.display()),
        localise_received(reason).into_owned(),
        tr!("backup-damaged-remedy"),
    )
}
