//! Verifies a backup file, and extracts its state, records and assets.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, Read, Seek};
use std::path::Path;
use std::sync::Arc;

use acd::Centre;
use acd::asset::Asset;
use acd::snapshot::Restorer;
use i18n::tr;
use proto::backup::{PIECE_BYTES, Reader};
use proto::encrypted::{self, Unreadable};
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, SealedAuthority};
use storage::StorageError;
use storage::assets::AssetStore;
use storage::records::{RECORD_DIR, RecordStore, segment_file};

use super::{BackupError, Passphrase};
use crate::environment::{Disk, RealDisk};
use crate::identity::ClusterId;
use crate::raft::LogId;
use crate::raft::stored::log_id_from_stored;

/// A backup without its records.
pub(super) struct BackupContents {
    pub head: BackupHead,
    pub cluster: ClusterId,
    pub at: LogId,
    pub centre: Centre,
    pub missing_assets: usize,
    pub missing_records: RecordGaps,
    pub sealed_ca: Option<SealedAuthority>,
}

/// An open backup file. It is read once to verify it, and again to extract records and assets.
pub(super) struct BackupSource<'a> {
    path: &'a Path,
    file: File,
    passphrases: Vec<String>,
}

impl<'a> BackupSource<'a> {
    pub(super) fn open(
        path: &'a Path,
        passphrase: Option<&Passphrase>,
    ) -> Result<Self, BackupError> {
        let file = proto::files::open_seekable(path)
            .map_err(|error| BackupError::File { path: path.to_owned(), error })?;
        let passphrases = passphrase.map(Passphrase::candidates).unwrap_or_default();
        Ok(Self { path, file, passphrases })
    }
}

/// Calls `on_item` on every item of a backup and verifies the whole file.
fn for_each_item(
    source: &BackupSource<'_>,
    mut on_item: impl FnMut(Item) -> Result<(), BackupError>,
) -> Result<(), BackupError> {
    let path = source.path;
    let failed = |error: io::Error| match error.kind() {
        ErrorKind::InvalidData => BackupError::bad(path, error.to_string()),
        _ => BackupError::File { path: path.to_owned(), error },
    };
    let mut file = source.file.try_clone().map_err(failed)?;
    file.rewind().map_err(failed)?;
    let file = encrypted::open_with_any(file, &source.passphrases);
    let mut file = file.map_err(|why| match why {
        Unreadable::Io(error) => failed(error),
        Unreadable::NoPassphrase => BackupError::Encrypted { given: false },
        Unreadable::WrongPassphrase => BackupError::Encrypted { given: true },
    })?;
    let mut reader = Reader::new();
    let mut piece = vec![0; PIECE_BYTES];
    let named = |error| match error {
        BackupError::Corrupt { what, .. } => BackupError::bad(path, what),
        other => other,
    };
    loop {
        match file.read(&mut piece) {
            Ok(0) => break,
            Ok(read) => reader.push(&piece[..read], &mut on_item).map_err(named)?,
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(failed(error)),
        }
    }
    reader.finish().map_err(|bad| BackupError::bad(path, bad.to_string()))
}

/// Reads a backup, skipping its records.
pub(super) fn read(source: &BackupSource<'_>) -> Result<BackupContents, BackupError> {
    let (mut head, mut sealed_ca) = (None, None);
    let (mut assets, mut segments) = (BTreeSet::new(), Vec::new());
    let mut restorer = Some(Restorer::new());
    let bad = |what: String| BackupError::bad(source.path, what);
    for_each_item(source, |item| {
        match item {
            Item::Head(found) => head = Some(found),
            Item::State(bytes) => {
                let so_far =
                    restorer.take().ok_or_else(|| bad("the cluster state is truncated".into()))?;
                let more = so_far.push(&bytes).map_err(|why| bad(why.to_string()))?;
                restorer = Some(more);
            }
            Item::Authority(found) => sealed_ca = Some(found),
            Item::Asset(asset) => assets.extend(Asset::try_from(asset).ok()),
            Item::Segment(segment) => segments.push(segment),
            Item::Records(_) | Item::AssetData(_) | Item::End(_) => {}
        }
        Ok(())
    })?;
    let head: BackupHead = head.ok_or_else(|| bad("the backup header is missing".into()))?;
    let at = head.log_id.map(log_id_from_stored);
    let at = at.ok_or_else(|| bad("the backup has no log position".into()))?;
    // The new epoch needs one more entry and one more term.
    if at.index == u64::MAX || at.committed_leader_id().term == u64::MAX {
        return Err(bad("the backup's log position is at the maximum value".into()));
    }
    let restorer = restorer.ok_or_else(|| bad("the cluster state is truncated".into()))?;
    let centre = restorer.finish().map_err(|why| bad(why.to_string()))?;
    let missing_assets = centre.assets().difference(&assets).count() + head.lost_files as usize;
    let missing_records = RecordGaps::between(&segments);
    // Earlier releases did not declare that the oldest records had been deleted.
    if head.incomplete_until_ms.is_none()
        && let Some(gap) = missing_records.ranges.iter().find(|gap| *gap.start() > 0)
    {
        let (from, to) = (gap.start(), gap.end());
        return Err(bad(tr!("restore-records-missing", from, to)));
    }
    let cluster = <[u8; 16]>::try_from(&head.cluster[..]).map(u128::from_be_bytes);
    let cluster = ClusterId(cluster.map_err(|_| bad("the backup contains no cluster id".into()))?);
    Ok(BackupContents { head, cluster, at, centre, missing_assets, missing_records, sealed_ca })
}

/// Writes the record files and verifies their checksums.
pub(super) fn write_records(
    source: &BackupSource<'_>,
    disk: &RealDisk,
    to: u64,
) -> Result<(), BackupError> {
    let path = source.path;
    let mut open: Option<(String, Box<dyn crate::environment::DiskFile>, u64)> = None;
    let close = |file: Option<(String, Box<dyn crate::environment::DiskFile>, u64)>| match file {
        None => Ok(()),
        Some((name, mut file, _)) => file.sync().map_err(StorageError::io("sync", &name)),
    };
    for_each_item(source, |item| {
        match item {
            Item::Segment(segment) => {
                close(open.take())?;
                let name = segment_file(segment.from, segment.to);
                let file = disk.create(&name).map_err(StorageError::io("create", &name))?;
                open = Some((name, file, 0));
            }
            Item::Records(bytes) => {
                let Some((name, file, at)) = &mut open else {
                    return Err(BackupError::bad(
                        path,
                        "the backup has records that belong to no file",
                    ));
                };
                file.write_at(*at, &bytes).map_err(StorageError::io("write", name))?;
                *at += bytes.len() as u64;
            }
            _ => {}
        }
        Ok(())
    })?;
    close(open.take())?;
    if disk.root().join(RECORD_DIR).is_dir() {
        disk.sync_dir(RECORD_DIR).map_err(StorageError::io("sync", RECORD_DIR))?;
    }
    let inspection = RecordStore::inspect(Arc::new(disk.clone()))?;
    if let Some(damage) = inspection.damage.into_iter().next() {
        return Err(damage.into());
    }
    let reach = inspection.segments.last().map(|segment| segment.to);
    match reach {
        Some(reach) if reach == to => Ok(()),
        _ => Err(BackupError::bad(path, "the backup's records end before its state snapshot")),
    }
}

/// Writes the assets, and verifies each against its hash.
pub(super) fn write_assets(source: &BackupSource<'_>, disk: &RealDisk) -> Result<(), BackupError> {
    let store = AssetStore::open(Arc::new(disk.clone()))?;
    let corrupt = || BackupError::bad(source.path, "an asset in the backup is corrupt");
    let mut current: Option<(Asset, Vec<u8>)> = None;
    for_each_item(source, |item| {
        if let Item::AssetData(data) = &item {
            let (asset, content) = current.as_mut().ok_or_else(corrupt)?;
            content.extend_from_slice(data);
            return if content.len() as u64 > asset.bytes { Err(corrupt()) } else { Ok(()) };
        }
        // Any other item, at the latest the end marker, completes the current asset.
        if let Some((asset, content)) = current.take()
            && store.insert(&content)? != asset
        {
            return Err(corrupt());
        }
        if let Item::Asset(asset) = item {
            current = Some((asset.try_into().map_err(|_| corrupt())?, Vec::new()));
        }
        Ok(())
    })
}
