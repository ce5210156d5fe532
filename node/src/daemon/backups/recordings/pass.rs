//! One comparison of the off-site recordings with a holder, newest day first.

use std::collections::BTreeSet;

use backup::Progress;
use prost::Message;
use proto::api::v1::UploadOutcome;
use storage::recordings::PartKey;
use tonic::{Code, Status};

use super::super::failure::JobFailure;
use super::super::worker::Worker;
use super::objects::{ArchivedPart, ObjectKind, PIECE_BYTES, RecordingObjects};
use crate::api::BackupAccess;
use crate::runtime::TokioRuntime;

/// The number of days of which a pass reads back one part.
const SAMPLED_DAYS: usize = 8;

/// When the destination's backups were taken.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct BackupTimes {
    pub newest_ms: u64,
    pub oldest_ms: u64,
    /// When the backup that this cluster was last restored from was taken, and when it was restored.
    pub restore: Option<(u64, u64)>,
}

impl BackupTimes {
    /// Returns whether a restore has undone the change that retired a part, such as a mistaken
    /// retention period. The part is then judged again.
    fn is_undone(self, retired_ms: u64) -> bool {
        self.restore.is_some_and(|(taken, restored)| taken < retired_ms && retired_ms <= restored)
    }

    /// Returns whether no backup predates a part's retirement.
    fn has_expired(self, retired_ms: u64) -> bool {
        self.oldest_ms >= retired_ms
    }
}

/// The numbers of parts that a pass has found or changed.
#[derive(Debug, Default)]
pub(super) struct PassOutcome {
    /// The complete parts that are neither expired nor erased.
    pub kept: u64,
    uploaded: u64,
    restored: u64,
    retired: u64,
    deleted: u64,
    /// The parts whose objects are damaged, and cannot be replaced.
    pub damaged: u64,
}

pub(super) struct Pass<'a> {
    objects: RecordingObjects<'a>,
    access: BackupAccess<TokioRuntime>,
    worker: Worker,
    times: BackupTimes,
    /// The first failure of an upload, after which there are no more. Retention and erasure must
    /// still reach a destination that is full.
    upload_failure: Option<JobFailure>,
    uploads: bool,
    /// The same for a restore, because the holder may be full.
    restore_failure: Option<Status>,
    /// The first failure to read a sample.
    sample_failure: Option<JobFailure>,
    outcome: PassOutcome,
}

impl<'a> Pass<'a> {
    pub fn new(
        objects: RecordingObjects<'a>,
        access: BackupAccess<TokioRuntime>,
        worker: Worker,
        times: BackupTimes,
        uploads: bool,
    ) -> Self {
        let (upload_failure, restore_failure, sample_failure, outcome) = Default::default();
        Self {
            objects,
            access,
            worker,
            times,
            upload_failure,
            uploads,
            restore_failure,
            sample_failure,
            outcome,
        }
    }

    /// Compares the holder's days and the `archived` ones. Blocks.
    pub fn run(mut self, archived: BTreeSet<u64>) -> Result<PassOutcome, JobFailure> {
        let mut days = archived.clone();
        if self.uploads {
            days.extend(self.worker.call(self.access.clone().days())??);
        }
        let mut sampled = Vec::from_iter(archived.iter().copied());
        sampled.sort_by_key(|day| self.draw(u128::from(*day)));
        sampled.truncate(SAMPLED_DAYS);
        for day in days.into_iter().rev() {
            if !archived.contains(&day) {
                self.objects.add_day(day, &mut self.worker)?;
            }
            self.compare_day(day, sampled.contains(&day))?;
        }
        let failure = self.upload_failure.or(self.restore_failure.map(JobFailure::from));
        failure.or(self.sample_failure).map_or(Ok(self.outcome), Err)
    }

    /// Returns a pseudo-random number for `value`, which differs from pass to pass.
    fn draw(&self, value: u128) -> u128 {
        proto::keyed_hash(self.times.newest_ms.into(), &value.to_be_bytes())
    }

    fn compare_day(&mut self, day: u64, is_sampled: bool) -> Result<(), JobFailure> {
        // The objects are listed first, so that the holder lists whatever an earlier uploader is
        // still writing.
        let mut archived = self.objects.parts(day)?;
        let held = self.worker.call(self.access.clone().parts(day))??;
        if archived.is_empty() && held.is_empty() {
            return Ok(self.objects.remove_day(day)?);
        }
        let names = held.keys().map(|key| self.objects.name_of(key));
        let names = names.filter(|name| is_sampled && archived.contains_key(name));
        let sample = names.min_by_key(|name| self.draw(*name));
        for (key, has_transcript) in held.into_iter().rev() {
            let name = self.objects.name_of(&key);
            let mut part = archived.remove(&name).unwrap_or_else(|| ArchivedPart::new(day, name));
            self.objects.delete(&part, ObjectKind::Retirement)?;
            if sample == Some(name) && part.is_complete(has_transcript) {
                match self.delete_if_damaged(&part) {
                    Ok(true) => part = ArchivedPart::new(day, name),
                    Ok(false) => {}
                    Err(failure) => _ = self.sample_failure.get_or_insert(failure),
                }
            }
            if part.is_complete(has_transcript) {
                self.outcome.kept += 1;
            } else if self.uploads && self.upload_failure.is_none() {
                self.upload_failure = self.upload(key, &part).err();
            }
        }
        archived.values().try_for_each(|part| self.settle(part))
    }

    /// Reads back a part that the holder has. Returns whether it was damaged, and is now deleted.
    fn delete_if_damaged(&mut self, part: &ArchivedPart) -> Result<bool, JobFailure> {
        if self.objects.read_metadata(part)?.is_some() && self.objects.read_audio(part)?.is_some() {
            return Ok(false);
        }
        tracing::warn!(?part, "the off-site copy of a recording is damaged");
        let is_deleted = self.objects.delete(part, ObjectKind::Transcribed)?;
        self.outcome.damaged += u64::from(!is_deleted);
        Ok(is_deleted)
    }

    /// Uploads the missing objects of a part, unless the holder has just deleted or quarantined it.
    fn upload(&mut self, key: PartKey, part: &ArchivedPart) -> Result<(), JobFailure> {
        let metadata = self.worker.call(self.access.clone().metadata(key.clone()))?;
        let Some(metadata) = unless_gone(metadata)? else { return Ok(()) };
        let bytes = metadata.part.as_ref().map_or(0, |part| part.bytes);
        let pieces = bytes.div_ceil(PIECE_BYTES);
        for piece in (0..pieces).filter(|piece| !part.has((ObjectKind::Audio, *piece))) {
            let offset = piece * PIECE_BYTES;
            let audio =
                self.access.clone().audio(key.clone(), offset, PIECE_BYTES.min(bytes - offset));
            let Some(audio) = unless_gone(self.worker.call(audio)?)? else { return Ok(()) };
            self.objects.put(part, (ObjectKind::Audio, piece), audio, &mut self.worker)?;
        }
        let kind = match metadata.transcript {
            Some(_) => ObjectKind::Transcribed,
            None => ObjectKind::Metadata,
        };
        if !part.has((kind, pieces)) {
            self.objects.put(part, (kind, pieces), metadata.encode_to_vec(), &mut self.worker)?;
        }
        self.outcome.uploaded += 1;
        self.outcome.kept += 1;
        Ok(())
    }

    /// Restores, retires or deletes a part that the holder lacks.
    fn settle(&mut self, part: &ArchivedPart) -> Result<(), JobFailure> {
        self.worker.admit(0)?;
        let (retired_ms, is_unfinished) = (part.retired_ms(), part.metadata().is_none());
        if !is_unfinished && retired_ms.is_none_or(|at| self.times.is_undone(at)) {
            if self.restore(part)? {
                self.outcome.kept += 1;
                return Ok(());
            }
            if retired_ms.is_none() {
                self.outcome.retired += 1;
                return Ok(self.objects.retire(part, self.times.newest_ms, &mut self.worker)?);
            }
        }
        if is_unfinished || retired_ms.is_some_and(|at| self.times.has_expired(at)) {
            self.outcome.deleted += u64::from(self.objects.delete(part, ObjectKind::Transcribed)?);
        }
        Ok(())
    }

    /// Restores a part if possible. Returns `false` if it has expired, was erased, or is damaged.
    fn restore(&mut self, part: &ArchivedPart) -> Result<bool, JobFailure> {
        let Some(metadata) = self.objects.read_metadata(part)? else {
            return Ok(self.note_damage(part));
        };
        let mut outcome = self.worker.call(self.access.clone().offer(metadata.clone()))?;
        if matches!(outcome, Ok(UploadOutcome::Unspecified)) && self.restore_failure.is_none() {
            let Some(audio) = self.objects.read_audio(part)? else {
                return Ok(self.note_damage(part));
            };
            outcome = self.worker.call(self.access.clone().restore(metadata, audio.into()))?;
            self.outcome.restored += u64::from(matches!(outcome, Ok(UploadOutcome::Stored)));
        }
        match outcome {
            Ok(outcome) => Ok(outcome != UploadOutcome::Discarded),
            Err(status) => {
                self.restore_failure.get_or_insert(status);
                Ok(true)
            }
        }
    }

    /// Counts a lost part, and returns that it is not kept.
    fn note_damage(&mut self, part: &ArchivedPart) -> bool {
        tracing::error!(?part, "cannot restore a recording: its off-site copy is damaged");
        self.outcome.damaged += 1;
        false
    }
}

fn unless_gone<T>(result: Result<T, Status>) -> Result<Option<T>, Status> {
    match result {
        Err(status) if matches!(status.code(), Code::NotFound | Code::DataLoss) => Ok(None),
        result => result.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retired_part_lasts_as_long_as_the_earlier_backups() {
        let times = BackupTimes { newest_ms: 90, oldest_ms: 30, restore: Some((40, 60)) };
        assert_eq!([20, 30, 40].map(|at| times.has_expired(at)), [true, true, false]);
        assert_eq!([40, 50, 70].map(|at| times.is_undone(at)), [false, true, false]);
    }
}
