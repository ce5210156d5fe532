//! Finds the latest lists of erasures, objections and revocations for a backup.

use std::io::{self, Cursor, Read};
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use backup::{
    Archive, Epoch, ErrorKind, FoundList, FoundLists, Progress, SavedList, backups_of_node,
};
use i18n::tr;
use proto::encrypted::is_encrypted;
use proto::{erased, files, text_file};

use super::contents::BackupContents;
use super::keys::Keyring;
use super::source::Source;
use super::{BackupError, RestorePrompts, RestoreRequest};
use crate::backup::destination_directory;

/// A list that a restore applied.
#[derive(Debug, PartialEq, Eq)]
pub struct AppliedList {
    /// Its path or URL.
    pub name: String,
    /// When it was written, in milliseconds since the Unix epoch. Unknown for a stream.
    pub written_ms: Option<u64>,
}

/// The lists to apply, at most one for each epoch. Empty if the operator has accepted the loss.
#[derive(Default)]
pub(super) struct Lists {
    pub saved: Vec<SavedList>,
    /// The origin of each saved list.
    pub applied: Vec<AppliedList>,
    /// A location that may have a later list.
    pub unused: Option<String>,
}

impl Lists {
    fn add(&mut self, found: Vec<FoundList>) {
        for FoundList { url, written_ms, list } in found {
            self.applied.push(AppliedList { name: url, written_ms: Some(written_ms) });
            self.saved.push(list);
        }
    }
}

/// Returns the lists that the request names, or else the newest that can be found.
pub(super) fn obtain(
    source: &Source,
    request: &RestoreRequest,
    contents: &BackupContents,
    keys: &mut Keyring<'_>,
    prompts: &mut dyn RestorePrompts,
) -> Result<Lists, BackupError> {
    if request.lists.is_empty() {
        return match search(source, request, contents, keys, prompts) {
            Err(missing @ (BackupError::ListMissing { .. } | BackupError::ListFinal { .. })) => {
                read_named(&[prompts.list()?.ok_or(missing)?], contents, keys, prompts)
            }
            found => found,
        };
    }
    let mut lists = read_named(&request.lists, contents, keys, prompts)?;
    // An older list is a legitimate way to undo a mistake, so a later one is only reported.
    let named_ms = lists.applied.iter().map(|it| it.written_ms.unwrap_or(u64::MAX)).max();
    let found = search(source, request, contents, keys, &mut ()).unwrap_or_default();
    lists.unused = found.applied.into_iter().find(|it| it.written_ms > named_ms).map(|it| it.name);
    Ok(lists)
}

/// Returns the lists that the request names, or else those in the backup's own archive.
pub(super) fn for_check(
    source: &Source,
    request: &RestoreRequest,
    contents: &BackupContents,
    keys: &mut Keyring<'_>,
    prompts: &mut dyn RestorePrompts,
) -> Result<Lists, BackupError> {
    let mut lists = read_named(&request.lists, contents, keys, prompts)?;
    if let Some(archive) = source.archive().filter(|_| request.lists.is_empty()) {
        lists.add(read_required(archive, contents, keys, prompts)?);
    }
    Ok(lists)
}

/// Searches beside the backup, in the old node's directory, and in the off-site directory.
fn search(
    source: &Source,
    request: &RestoreRequest,
    contents: &BackupContents,
    keys: &Keyring<'_>,
    progress: &mut dyn Progress,
) -> Result<Lists, BackupError> {
    let destination = contents.centre.backup_settings().map(|it| it.destination.clone());
    let off_site = contents.centre.off_site_backups().and_then(destination_directory);
    let directories = [
        source.parent(),
        request.old_dir.as_deref().map(backups_of_node),
        off_site.map(PathBuf::from),
    ];
    let directories = directories.into_iter().flatten().filter(|path| path.read_dir().is_ok());
    let others: Vec<_> = directories.map(|path| Archive::directory(&path)).collect();
    let (mut newest, mut searched) = (Vec::<FoundList>::new(), Vec::new());
    let (mut is_current, mut final_location) = (false, None);
    for (position, archive) in source.archive().into_iter().chain(&others).enumerate() {
        if searched.contains(&archive.url()) {
            continue;
        }
        searched.push(archive.url());
        let FoundLists { lists, skipped } = read_archive(archive, contents, keys, progress)?;
        if let Some(name) = skipped.into_iter().next() {
            return Err(BackupError::ListUnreadable { why: tr!("restore-list-locked", name) });
        }
        let is_final = archive.has_final_list(&contents.cluster.to_string())?;
        final_location = final_location.or_else(|| is_final.then(|| archive.url()));
        for found in lists {
            // A list from before the backup says nothing about the time since, unless it was
            // stored with the backup.
            let is_own = position == 0 && source.archive().is_some();
            is_current |= !is_final && (is_own || found.written_ms >= contents.head.taken_ms);
            match newest.iter_mut().find(|it| it.list.erased.epoch == found.list.erased.epoch) {
                Some(known) if known.written_ms < found.written_ms => *known = found,
                Some(_) => {}
                None => newest.push(found),
            }
        }
    }
    let is_searched = |url: &String| searched.iter().any(|it| Path::new(it) == Path::new(url));
    let unused = destination.filter(|url| !is_searched(url));
    if !is_current {
        return Err(match final_location {
            Some(location) => BackupError::ListFinal { location },
            None => BackupError::ListMissing { destination: unused },
        });
    }
    newest.sort_by_key(|found| found.list.erased.epoch != Some(contents.centre.epoch()));
    let mut lists = Lists { unused, ..Lists::default() };
    lists.add(newest);
    Ok(lists)
}

fn read_archive(
    archive: &Archive,
    contents: &BackupContents,
    keys: &Keyring<'_>,
    progress: &mut dyn Progress,
) -> Result<FoundLists, BackupError> {
    let (cluster, taken_ms) = (format!("{:032x}", contents.cluster.0), contents.head.taken_ms);
    let passphrases = keys.list_passphrases();
    let passphrases: Vec<_> = passphrases.iter().map(String::as_str).collect();
    let epoch = Epoch::of(&contents.centre, taken_ms);
    archive.read_lists(&cluster, taken_ms, epoch, &passphrases, progress).map_err(|error| {
        match error.kind {
            ErrorKind::Passphrase | ErrorKind::Damaged => {
                BackupError::ListUnreadable { why: error.to_string() }
            }
            ErrorKind::Read(io::ErrorKind::NotFound) => {
                let destination = contents.centre.backup_settings().map(|it| &it.destination);
                let is_other = |url: &&String| Path::new(url) != Path::new(&archive.url());
                BackupError::ListMissing { destination: destination.filter(is_other).cloned() }
            }
            _ => error.into(),
        }
    })
}

/// Returns the latest lists in `archive` that can be decrypted, of which there must be one.
fn read_required(
    archive: &Archive,
    contents: &BackupContents,
    keys: &Keyring<'_>,
    progress: &mut dyn Progress,
) -> Result<Vec<FoundList>, BackupError> {
    let lists = read_archive(archive, contents, keys, progress)?.lists;
    if lists.is_empty() { Err(BackupError::ListMissing { destination: None }) } else { Ok(lists) }
}

/// Reads the lists at `paths`, each of which is a file, a stream or an archive.
fn read_named(
    paths: &[PathBuf],
    contents: &BackupContents,
    keys: &mut Keyring<'_>,
    prompts: &mut dyn RestorePrompts,
) -> Result<Lists, BackupError> {
    let mut lists = Lists::default();
    for path in paths {
        if let Some(archive) = Archive::open_source(path)? {
            lists.add(read_required(&archive, contents, keys, prompts)?);
        } else if let Some((list, written_ms)) = read_file(path, keys, prompts)? {
            lists.applied.push(AppliedList { name: path.display().to_string(), written_ms });
            lists.saved.push(list);
        }
    }
    let given = lists.saved.first().and_then(|list| list.erased.key);
    if given.zip(contents.centre.erasures().key()).is_some_and(|(given, own)| given != own) {
        let what = "the list of erased customers belongs to another cluster";
        return Err(BackupError::bad(Path::new(&contents.name), what));
    }
    Ok(lists)
}

/// Reads a list in clear text or encrypted, with the file's modification time. Returns `None` for
/// `/dev/null`.
fn read_file(
    path: &Path,
    keys: &mut Keyring<'_>,
    prompts: &mut dyn RestorePrompts,
) -> Result<Option<(SavedList, Option<u64>)>, BackupError> {
    let invalid = |what: String| BackupError::BadErasureList { path: path.to_owned(), what };
    let file = files::open(path).map_err(BackupError::file(path))?;
    let metadata = file.metadata().map_err(BackupError::file(path))?;
    let mut bytes = Vec::new();
    let read = file.take(backup::LIST_BYTES_MAX + 1).read_to_end(&mut bytes);
    if read.map_err(BackupError::file(path))? == 0 {
        // A failed `customer erased >FILE` leaves an empty file, which must not accept the loss.
        let is_null = metadata.file_type().is_char_device() && !files::is_stdin(path);
        return if is_null { Ok(None) } else { Err(invalid(tr!("restore-list-empty").into())) };
    }
    if let Ok(text) = text_file::decode(bytes.clone()) {
        let damaged = |_| invalid(tr!("restore-list-damaged").into());
        bytes = erased::parse_encrypted(&text).map_err(damaged)?.unwrap_or(bytes);
    }
    if keys.list_passphrases().is_empty() && matches!(is_encrypted(&bytes[..]), Ok((true, _))) {
        keys.obtain_passphrase(prompts)?;
    }
    let (name, passphrases) = (path.display().to_string(), keys.list_passphrases());
    let passphrases: Vec<_> = passphrases.iter().map(String::as_str).collect();
    let list =
        SavedList::read(&name, Cursor::new(bytes), &passphrases).map_err(|error| {
            match error.kind {
                ErrorKind::Passphrase => {
                    BackupError::ListUnreadable { why: tr!("restore-list-locked", name) }
                }
                _ => invalid(error.why),
            }
        })?;
    let modified = metadata.modified().ok().filter(|_| metadata.is_file());
    let written = modified.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    Ok(Some((list, written.map(|it| it.as_millis() as u64))))
}
