//! Reads and validates a backup's header, state and sealed CA key.

use std::path::Path;

use acd::Centre;
use backup::{BackupReader, Content, Progress, Summary};
use i18n::tr;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, SealedAuthority};

use super::BackupError;
use super::target::{Extractor, SharedProgress};
use crate::environment::RealDisk;
use crate::identity::ClusterId;
use crate::raft::LogId;
use crate::raft::stored::log_id_from_stored;

/// A backup without its records and assets.
pub(super) struct BackupContents {
    /// The backup's path or URL.
    pub name: String,
    pub head: BackupHead,
    pub cluster: ClusterId,
    pub at: LogId,
    pub centre: Centre,
    pub missing_assets: usize,
    pub missing_records: RecordGaps,
    pub sealed_ca: Option<SealedAuthority>,
}

/// Reads a backup. Its records and assets are extracted to `disk`, or else skipped.
pub(super) fn read(
    reader: &mut BackupReader<'_>,
    passphrase: Option<&str>,
    disk: Option<&RealDisk>,
    progress: &mut dyn Progress,
) -> Result<BackupContents, BackupError> {
    let (name, progress) = (reader.name().to_owned(), SharedProgress::new(progress));
    let mut extractor = disk.map(|disk| Extractor::new(&name, disk, &progress));
    let content = if disk.is_some() { Content::All } else { Content::Outline };
    let (mut head, mut sealed_ca) = (None, None);
    let bad = |what: String| BackupError::bad(Path::new(&name), what);
    let (summary, centre) = reader.read(content, passphrase, &mut &progress, |item| {
        match item {
            Item::Head(found) => head = Some(found.clone()),
            Item::Authority(found) => sealed_ca = Some(found.clone()),
            _ => {}
        }
        extractor.as_mut().map_or(Ok(()), |extractor| extractor.push(item))
    })?;
    extractor.as_mut().map_or(Ok(()), Extractor::close)?;
    let head: BackupHead = head.ok_or_else(|| bad("the backup header is missing".into()))?;
    let at = head.log_id.map(log_id_from_stored);
    let at = at.ok_or_else(|| bad("the backup has no log position".into()))?;
    // The new epoch needs one more entry and one more term.
    if at.index == u64::MAX || at.committed_leader_id().term == u64::MAX {
        return Err(bad("the backup's log position is at the maximum value".into()));
    }
    let Summary { missing_assets, missing_records, .. } = summary;
    // Earlier releases did not declare that the oldest records had been deleted.
    if head.incomplete_until_ms.is_none()
        && let Some(gap) = missing_records.ranges.iter().find(|gap| *gap.start() > 0)
    {
        let (from, to) = (gap.start(), gap.end());
        return Err(bad(tr!("restore-records-missing", from, to)));
    }
    let cluster = <[u8; 16]>::try_from(&head.cluster[..]).map(u128::from_be_bytes);
    let cluster = ClusterId(cluster.map_err(|_| bad("the backup contains no cluster id".into()))?);
    Ok(BackupContents {
        name,
        head,
        cluster,
        at,
        centre,
        missing_assets,
        missing_records,
        sealed_ca,
    })
}
