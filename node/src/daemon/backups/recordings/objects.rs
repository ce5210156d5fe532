//! The objects of recordings below an archive's prefix. No object is ever overwritten.
//!
//! ```text
//! CLUSTER.recordings/DAY.day                   an empty marker: the day has objects
//! CLUSTER.recordings/DAY/NAME.N.wav            piece N of the audio
//! CLUSTER.recordings/DAY/NAME.PIECES.meta      the part and its attribution, written after the audio
//! CLUSTER.recordings/DAY/NAME.PIECES.text      the same with the transcript
//! CLUSTER.recordings/DAY/NAME.TIME.retired     an empty marker: backups from TIME on lack the part
//! ```

use std::collections::{BTreeMap, BTreeSet};

use backup::{Error, Keys, Progress, Storage, WriteOutcome};
use prost::Message;
use proto::stored::v1::RecordingMetadata;
use storage::recordings::PartKey;

/// The size of a piece of audio, which one request can carry.
pub(super) const PIECE_BYTES: u64 = 8 << 20;
const DAY_SUFFIX: &str = ".day";

/// The kinds of a part's objects, in the order of their deletion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ObjectKind {
    Transcribed,
    Metadata,
    Audio,
    Retirement,
}

impl ObjectKind {
    const ALL: [Self; 4] = [Self::Transcribed, Self::Metadata, Self::Audio, Self::Retirement];

    fn extension(self) -> &'static str {
        match self {
            Self::Transcribed => "text",
            Self::Metadata => "meta",
            Self::Audio => "wav",
            Self::Retirement => "retired",
        }
    }
}

/// The objects that exist of one part, each with the number in its name.
#[derive(Debug)]
pub(super) struct ArchivedPart {
    day: u64,
    name: u128,
    objects: BTreeSet<(ObjectKind, u64)>,
}

impl ArchivedPart {
    pub fn new(day: u64, name: u128) -> Self {
        Self { day, name, objects: BTreeSet::new() }
    }

    fn file_name(&self, (kind, number): (ObjectKind, u64)) -> String {
        format!("{:032x}.{number}.{}", self.name, kind.extension())
    }

    pub fn has(&self, object: (ObjectKind, u64)) -> bool {
        self.objects.contains(&object)
    }

    /// Returns the fullest metadata object.
    pub fn metadata(&self) -> Option<(ObjectKind, u64)> {
        self.objects.first().copied().filter(|(kind, _)| *kind <= ObjectKind::Metadata)
    }

    /// Returns whether all objects exist, with the transcript if the part `has_transcript`.
    pub fn is_complete(&self, has_transcript: bool) -> bool {
        self.metadata().is_some_and(|(kind, pieces)| {
            (kind == ObjectKind::Transcribed || !has_transcript)
                && (0..pieces).all(|piece| self.has((ObjectKind::Audio, piece)))
        })
    }

    /// Returns the time of the first backup that lacks the part.
    pub fn retired_ms(&self) -> Option<u64> {
        self.objects.last().filter(|(kind, _)| *kind == ObjectKind::Retirement).map(|it| it.1)
    }
}

/// One cluster's recordings in an archive. All methods block.
pub(super) struct RecordingObjects<'a> {
    storage: &'a Storage,
    keys: &'a Keys,
    directory: String,
}

impl<'a> RecordingObjects<'a> {
    pub fn new(storage: &'a Storage, keys: &'a Keys, cluster: &str) -> Self {
        Self { storage, keys, directory: format!("{cluster}.recordings") }
    }

    /// Returns the keyed hash that names a part's objects.
    pub fn name_of(&self, key: &PartKey) -> u128 {
        self.keys.name(format!("recording {} {}", key.started_ms, key.contact).as_bytes())
    }

    fn day_marker(&self, day: u64) -> String {
        format!("{}/{day}{DAY_SUFFIX}", self.directory)
    }

    pub fn days(&self) -> Result<BTreeSet<u64>, Error> {
        let files = self.storage.list(&self.directory)?;
        Ok(files.iter().filter_map(|it| it.name.strip_suffix(DAY_SUFFIX)?.parse().ok()).collect())
    }

    pub fn add_day(&self, day: u64, progress: &mut dyn Progress) -> Result<(), Error> {
        self.storage.put_verified(&self.day_marker(day), Vec::new(), progress)
    }

    pub fn remove_day(&self, day: u64) -> Result<(), Error> {
        self.storage.delete(&self.day_marker(day)).map(drop)
    }

    /// Returns a day's parts by name. Ignores foreign files.
    pub fn parts(&self, day: u64) -> Result<BTreeMap<u128, ArchivedPart>, Error> {
        let mut parts = BTreeMap::new();
        for file in self.storage.list(&format!("{}/{day}", self.directory))? {
            if let Some((name, object)) = parse_file_name(&file.name) {
                let part = parts.entry(name).or_insert_with(|| ArchivedPart::new(day, name));
                part.objects.insert(object);
            }
        }
        Ok(parts)
    }

    /// Returns an object's path, and the associated data that binds its content to its file name.
    fn locate(&self, part: &ArchivedPart, object: (ObjectKind, u64)) -> (String, u128) {
        let file = part.file_name(object);
        (format!("{}/{}/{file}", self.directory, part.day), self.keys.name(file.as_bytes()))
    }

    /// Encrypts and stores an object, and reads it back.
    pub fn put(
        &self,
        part: &ArchivedPart,
        object: (ObjectKind, u64),
        content: Vec<u8>,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let (path, name) = self.locate(part, object);
        self.storage.put_verified(&path, self.keys.encrypt(name, content)?, progress)
    }

    /// Returns an object's content, or `None` if it is missing or damaged.
    fn get(
        &self,
        part: &ArchivedPart,
        object: (ObjectKind, u64),
    ) -> Result<Option<Vec<u8>>, Error> {
        let (path, name) = self.locate(part, object);
        Ok(self.storage.get(&path)?.and_then(|content| self.keys.decrypt(name, content)))
    }

    /// Returns a part's metadata, or `None` if it is missing or damaged.
    pub fn read_metadata(&self, part: &ArchivedPart) -> Result<Option<RecordingMetadata>, Error> {
        let content = part.metadata().map(|object| self.get(part, object)).transpose()?.flatten();
        Ok(content.and_then(|content| RecordingMetadata::decode(&content[..]).ok()))
    }

    /// Returns a part's audio, or `None` if a piece is missing or damaged.
    pub fn read_audio(&self, part: &ArchivedPart) -> Result<Option<Vec<u8>>, Error> {
        let mut audio = Vec::new();
        for piece in 0..part.metadata().map_or(0, |(_, pieces)| pieces) {
            let Some(content) = self.get(part, (ObjectKind::Audio, piece))? else {
                return Ok(None);
            };
            audio.extend(content);
        }
        Ok(Some(audio))
    }

    pub fn retire(
        &self,
        part: &ArchivedPart,
        at_ms: u64,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let (path, _) = self.locate(part, (ObjectKind::Retirement, at_ms));
        self.storage.put_verified(&path, Vec::new(), progress)
    }

    /// Deletes a part's objects of the kinds from `first` on. Stops and returns `false` at one that
    /// is locked.
    pub fn delete(&self, part: &ArchivedPart, first: ObjectKind) -> Result<bool, Error> {
        for object in part.objects.range((first, 0)..) {
            if let WriteOutcome::Locked(_) = self.storage.delete(&self.locate(part, *object).0)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

fn parse_file_name(file: &str) -> Option<(u128, (ObjectKind, u64))> {
    let (name, rest) = file.split_once('.')?;
    let (number, extension) = rest.split_once('.')?;
    let kind = ObjectKind::ALL.into_iter().find(|kind| kind.extension() == extension)?;
    let (name, object) = (u128::from_str_radix(name, 16).ok()?, (kind, number.parse().ok()?));
    (ArchivedPart::new(0, name).file_name(object) == file).then_some((name, object))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use backup::Archive;

    use super::ObjectKind::{Audio, Metadata, Transcribed};
    use super::*;

    #[test]
    fn part_is_complete_with_all_objects_and_unreadable_if_they_are_swapped() {
        let dir = tempfile::tempdir().unwrap();
        let (archive, keys) = (Archive::directory(dir.path()), Keys::derive("twelve bytes", "c"));
        let objects = RecordingObjects::new(archive.storage(), &keys, "c");
        let listed = || objects.parts(9).unwrap().remove(&7).unwrap();
        let put = |object, content: &str| {
            objects.put(&ArchivedPart::new(9, 7), object, content.into(), &mut ()).unwrap();
            [false, true].map(|has_transcript| listed().is_complete(has_transcript))
        };
        assert_eq!(put((Audio, 0), "first "), [false, false]);
        assert_eq!(put((Metadata, 2), ""), [false, false]);
        assert_eq!(put((Audio, 1), "second"), [true, false]);
        assert_eq!(put((Transcribed, 2), ""), [true, true]);
        assert_eq!(objects.read_audio(&listed()).unwrap().unwrap(), b"first second");

        let path = |piece| dir.path().join(objects.locate(&listed(), (Audio, piece)).0);
        fs::copy(path(0), path(1)).unwrap();
        assert_eq!(objects.read_audio(&listed()).unwrap(), None);

        let foreign = path(0).with_file_name("7.0.wav");
        fs::write(&foreign, "").unwrap();
        objects.retire(&listed(), 55, &mut ()).unwrap();
        assert_eq!(listed().retired_ms(), Some(55));
        assert!(objects.delete(&listed(), Transcribed).unwrap());
        assert!(objects.parts(9).unwrap().is_empty() && foreign.exists());
    }
}
