//! Creates a new node's directory from a backup.
//!
//! ```text
//! source ─▶ state and CA key ─▶ lists ─▶ the caller places the node ─▶ records and assets
//!        ─▶ erasures, objections and revocations ─▶ identities ─▶ new epoch
//! ```
//!
//! Everything that the operator may have to correct is checked before the records are read. Only a
//! stream, which cannot be read twice, is extracted at once. A failed restore removes its files,
//! and an interrupted one can be repeated. All functions block.

mod contents;
mod erasures;
mod facts;
mod keys;
mod lists;
mod new_node;
mod objections;
mod safeguards;
mod source;
mod target;

use std::path::{Path, PathBuf};

use acd::ids::PrincipalId;
use acd::text::Label;
use acd::time::LogTime;
use backup::{Archive, BackupReader, Progress, StoredBackup};
use i18n::tr;
use rand::Rng;

use self::contents::BackupContents;
pub use self::facts::{BackupFacts, SiteFacts};
use self::keys::Keyring;
pub use self::lists::AppliedList;
use self::lists::Lists;
pub use self::new_node::{NewNode, Restored};
pub use self::safeguards::Reapplied;
use self::source::Source;
pub use self::target::KEPT_ENTRIES;
use self::target::Target;
use super::BackupError;
use crate::environment::{RealDisk, SystemClock, WallClock};
use crate::identity::CertificateAuthority;

/// The backup to restore, and its keys and lists.
#[derive(Default)]
pub struct RestoreRequest {
    /// A file, a stream, an `s3://` URL, a directory of backups, or a node's or site's directory.
    pub source: PathBuf,
    /// The new node's directory. It must not exist, or have only the [`KEPT_ENTRIES`].
    pub data_dir: PathBuf,
    /// An earlier node's directory, whose backups may include a later list.
    pub old_dir: Option<PathBuf>,
    /// The recovery key, or the backup's passphrase.
    pub passphrase: Option<String>,
    /// The cluster's CA, if it was stored separately from the backup.
    pub ca: Option<CertificateAuthority>,
    /// Whether to create a new CA even if the backup contains one.
    pub new_ca: bool,
    /// The admin who is issued an identity, if any is. Defaults to the first admin by name.
    pub admin: Option<PrincipalId>,
    /// The files or locations of the lists to apply. Empty to apply the newest that can be found.
    pub lists: Vec<PathBuf>,
    /// The lists' passphrase, if it is neither the backup's nor the recovery key.
    pub list_passphrase: Option<String>,
    pub reason: Option<Label>,
    /// The wall time, in milliseconds since the Unix epoch.
    pub now_ms: u64,
}

/// Supplies what a [`RestoreRequest`] lacks. The defaults suit an unattended restore.
pub trait RestorePrompts: Progress {
    /// Returns the recovery key or passphrase, or `None` if there is none.
    fn passphrase(&mut self) -> Result<Option<String>, BackupError> {
        Ok(None)
    }

    /// Returns the path of a list after the search has found none, or `None` to stop the restore.
    fn list(&mut self) -> Result<Option<PathBuf>, BackupError> {
        Ok(None)
    }
}

impl RestorePrompts for () {}

/// Restores a backup as the node that `place` describes. `rng` generates ids and serial numbers;
/// keys come from system entropy.
///
/// # Errors
///
/// Returns the error of `place`, or a [`BackupError`] if the backup cannot be restored.
pub fn restore<E: From<BackupError>>(
    request: &RestoreRequest,
    prompts: &mut dyn RestorePrompts,
    rng: &mut (impl Rng + ?Sized),
    place: impl FnOnce(&BackupFacts) -> Result<NewNode, E>,
) -> Result<Restored, E> {
    let source = Source::open(&request.source, prompts)?;
    let mut backup = OpenBackup::read(&source, request, prompts)?;
    let is_selected = matches!(source, Source::Stored { is_selected: true, .. });
    if is_selected && backup.keys.ca().is_none() && !request.new_ca {
        // The operator cannot know that the selected backup would invalidate all identities.
        return Err(BackupError::NoCa { backup: backup.contents.name }.into());
    }
    let lists = lists::obtain(&source, request, &backup.contents, &mut backup.keys, prompts)?;
    let node = place(&BackupFacts::of(&backup.contents, backup.keys.ca()))?;
    Ok(new_node::create(backup, lists, node, request, prompts, rng)?)
}

/// Restores the records and assets of the backup in `request`, and applies its lists. Writes
/// neither the keys nor the state, which holds secrets, so no node can start from the directory.
///
/// # Errors
///
/// Returns a [`BackupError`] if the backup cannot be restored.
pub fn check(
    request: &RestoreRequest,
    prompts: &mut dyn RestorePrompts,
) -> Result<(), BackupError> {
    let source = Source::open(&request.source, prompts)?;
    check_source(&source, request, prompts)
}

/// Like [`check`], for one backup of an archive. Damaged objects are marked, so that the next
/// backup replaces them.
///
/// # Errors
///
/// Returns a [`BackupError`] if the backup cannot be restored, or if `progress` stops the check.
pub fn check_restore(
    archive: &Archive,
    stored: &StoredBackup,
    passphrase: &str,
    scratch: &Path,
    progress: &mut dyn Progress,
) -> Result<(), BackupError> {
    let request = RestoreRequest {
        data_dir: scratch.to_owned(),
        passphrase: Some(passphrase.to_owned()),
        now_ms: SystemClock.now_ms(),
        ..RestoreRequest::default()
    };
    let progress = target::SharedProgress::new(progress);
    let (archive, stored) = (Box::new(archive.clone()), stored.clone());
    check_source(&Source::Stored { archive, stored, is_selected: false }, &request, &mut &progress)
}

fn check_source(
    source: &Source,
    request: &RestoreRequest,
    prompts: &mut dyn RestorePrompts,
) -> Result<(), BackupError> {
    let mut backup = OpenBackup::read(source, request, prompts)?;
    backup.reader.marks_damage = true;
    let lists = lists::for_check(source, request, &backup.contents, &mut backup.keys, prompts)?;
    let disk = backup.extract(prompts)?;
    backup.reapply(&disk, &lists, LogTime(request.now_ms), prompts)?;
    backup.target.keep()
}

/// A backup whose state and CA key have been read.
struct OpenBackup<'a> {
    reader: BackupReader<'a>,
    contents: BackupContents,
    keys: Keyring<'a>,
    target: Target,
    /// The new node's disk, once the records and assets are on it.
    disk: Option<RealDisk>,
}

impl<'a> OpenBackup<'a> {
    fn read(
        source: &'a Source,
        request: &'a RestoreRequest,
        prompts: &mut dyn RestorePrompts,
    ) -> Result<Self, BackupError> {
        let mut target = Target::new(&request.data_dir)?;
        let (mut reader, mut keys) = (source.reader(prompts)?, Keyring::new(request));
        if reader.is_encrypted() && keys.obtain_passphrase(prompts)?.is_none() {
            return Err(BackupError::Encrypted);
        }
        prompts.on_message(&tr!("restore-reading", backup = reader.name()));
        let is_single_pass = source.is_stream() && !target.has_node();
        let disk = is_single_pass.then(|| target.begin()).transpose()?;
        let contents = contents::read(&mut reader, keys.passphrase(), disk.as_ref(), prompts)?;
        keys.unseal_ca(&contents, prompts)?;
        Ok(Self { reader, contents, keys, target, disk })
    }

    /// Writes the records and assets, and verifies them. Returns the new node's disk.
    fn extract(&mut self, progress: &mut dyn Progress) -> Result<RealDisk, BackupError> {
        let disk = match self.disk.take() {
            Some(disk) => disk,
            None => {
                let megabytes = self.contents.head.record_bytes.div_ceil(1_000_000);
                progress.on_message(&tr!("restore-extracting", megabytes));
                let disk = self.target.begin()?;
                target::extract(&mut self.reader, self.keys.passphrase(), &disk, progress)?;
                disk
            }
        };
        target::verify_records(&disk, &self.contents)?;
        Ok(disk)
    }

    /// Applies the lists to the state and the records. Also returns the erasures that the new
    /// epoch's first entry must repeat.
    fn reapply(
        &mut self,
        disk: &RealDisk,
        lists: &Lists,
        now: LogTime,
        progress: &mut dyn Progress,
    ) -> Result<(Reapplied, proto::erased::ErasedList), BackupError> {
        if !lists.applied.is_empty() {
            progress.on_message(tr!("restore-reapplying"));
        }
        let BackupContents { head, at, centre, .. } = &mut self.contents;
        let erased = erasures::reapply(disk, centre, &lists.saved, at.index + 1, now)?;
        Ok((safeguards::reapply(disk, centre, head, &lists.saved, now)?, erased))
    }
}
