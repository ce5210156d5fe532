//! Tests of whole archives, with a sender that has a real state and opaque record files.

mod bucket;
mod former;
mod lists;
mod mock_bucket;
mod prune;
mod saves;

use std::collections::VecDeque;
use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use acd::Centre;
use acd::command::{ClusterCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::text::Label;
use acd::time::LogTime;
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};
use proto::backup::{PIECE_BYTES, Writer};
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::{BackupHead, BackupSegment, LogId};
use tempfile::TempDir;

use crate::archive::FileKind;
use crate::*;

const CLUSTER: &str = "000000000000000000000000000000c1";
const START_MS: u64 = 1_700_000_000_000;
const DAY_MS: u64 = 86_400_000;
const KEEP_ONE: Retention = Retention::Count(NonZeroUsize::MIN);

fn recovery_key() -> String {
    RecoveryKey::derive(b"a CA key").to_string()
}

fn keys() -> Keys {
    Keys::derive(&recovery_key(), CLUSTER)
}

/// Returns reproducible bytes without repetitions.
fn noise(seed: u64, bytes: usize) -> Vec<u8> {
    let mut state = seed;
    let next = || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 56) as u8
    };
    std::iter::repeat_with(next).take(bytes).collect()
}

fn directory() -> (Archive, TempDir) {
    let directory = tempfile::tempdir().unwrap();
    (Archive::directory(directory.path()), directory)
}

/// Returns the paths of all files at any depth.
fn all_files(directory: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let mut files: Vec<_> =
        paths.flat_map(|path| if path.is_dir() { all_files(&path) } else { vec![path] }).collect();
    files.sort();
    files
}

fn count_files(directory: &TempDir, name_part: &str) -> usize {
    let files = all_files(directory.path());
    files.iter().filter(|path| path.to_str().unwrap().contains(name_part)).count()
}

struct FakeNode {
    centre: Centre,
    segments: Vec<Vec<u8>>,
    list: SavedList,
    taken_ms: u64,
    messages: VecDeque<SaveBackupResponse>,
    /// The number of record files that the latest backup sent.
    sent: usize,
}

impl FakeNode {
    fn new() -> Self {
        Self::at_level(CLUSTER_VERSION_MAX)
    }

    fn at_level(level: u32) -> Self {
        let (mut centre, admin) = (Centre::new(), PrincipalId::new("olena").unwrap());
        let init = ClusterCommand::Init {
            cluster: Label::new("Three cities").unwrap(),
            site: SiteId::new("kyiv").unwrap(),
            admin: admin.clone(),
            replay: false,
            rules: Some(level),
        };
        let init = Submission::new(admin, init.into());
        centre.apply(1, LogTime(START_MS), init, &mut Vec::new()).unwrap();
        let segments = vec![noise(1, PIECE_BYTES + 1), noise(2, 10_000)];
        let (list, messages) = (SavedList::default(), VecDeque::new());
        Self { centre, segments, list, taken_ms: 0, messages, sent: 0 }
    }

    fn epoch(&self) -> Epoch {
        Epoch::of(&self.centre, START_MS)
    }

    fn save(&mut self, archive: &Archive, taken_ms: u64) -> Summary {
        self.taken_ms = taken_ms;
        archive.save(self, &keys(), &mut ()).unwrap()
    }
}

impl Source for FakeNode {
    type Error = Error;

    fn start(&mut self, stored: StoredBackupObjects, _: Option<&str>) -> Result<String, Error> {
        let head = BackupHead {
            cluster: 0xc1_u128.to_be_bytes().to_vec().into(),
            log_id: Some(LogId::default()),
            taken_ms: self.taken_ms,
            ..BackupHead::default()
        };
        let message = |bytes| SaveBackupResponse { bytes, ..Default::default() };
        let ((mut writer, header), mut state) = (Writer::begin(), Vec::new());
        self.centre.snapshot().write(&mut |bytes| state.extend_from_slice(bytes));
        let items = [Item::Head(head), Item::State(state.into())].map(|item| writer.item(item));
        (self.messages, self.sent) = ([header].into_iter().chain(items).map(message).collect(), 0);
        let name_key = u128::from_be_bytes(stored.name_key[..].try_into().unwrap());
        for (index, content) in (0..).zip(&self.segments) {
            let name = proto::keyed_hash(name_key, content).to_be_bytes();
            let item =
                message(writer.item(Item::Segment(BackupSegment { from: index, to: index })));
            self.messages
                .push_back(SaveBackupResponse { object_name: name.to_vec().into(), ..item });
            if !stored.names.as_chunks().0.contains(&name) {
                self.sent += 1;
                self.messages.extend(content.chunks(PIECE_BYTES).map(|piece| SaveBackupResponse {
                    object_data: piece.to_vec().into(),
                    ..Default::default()
                }));
            }
        }
        self.messages.push_back(message(writer.end()));
        Ok("kyiv".into())
    }

    fn next_message(&mut self) -> Result<Option<SaveBackupResponse>, Error> {
        Ok(self.messages.pop_front())
    }

    fn list(&mut self) -> Result<SavedList, Error> {
        Ok(self.list.clone())
    }
}

/// Returns the concatenated record files of a backup, and marks damaged objects.
fn read_records(archive: &Archive, backup: &Summary) -> Result<Vec<u8>, Error> {
    let backups = archive.list(Some(CLUSTER))?;
    let stored = backups.iter().find(|it| it.taken_ms == backup.taken_ms).unwrap();
    let (mut reader, mut records) = (archive.reader(stored, &mut ())?, Vec::new());
    reader.marks_damage = true;
    let (summary, _) = reader.read(Content::All, Some(&recovery_key()), &mut (), |item| {
        if let Item::Records(bytes) = item {
            records.extend_from_slice(bytes);
        }
        Ok::<_, Error>(())
    })?;
    assert_eq!(summary.state_hash, backup.state_hash);
    Ok(records)
}
