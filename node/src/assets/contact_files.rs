//! The assets that records keep: their backfill, their loss, and their disk budget.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize};
use std::time::Duration;

use acd::asset::Asset;
use acd::level;
use acd::record::Record;
use bytes::Bytes;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::assets::AssetStore;
use storage::records::RecordStore;
use tonic::{Code, Status};

use super::Assets;
use crate::errors;
use crate::replica::ReplicaState;

/// The share of the data volume that is the budget of contacts' files.
const BUDGET_PERCENT: u64 = 50;
/// The share of the budget from which the alarm is raised.
const ALARM_PERCENT: u64 = 80;
/// Interval between comparisons of the store with the records.
const BACKFILL_INTERVAL: Duration = Duration::from_secs(5);
/// The delay after a backfill that has failed, or has found lost files.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// A kind of upload that the budget limits. Voicemail is exempt, because callers cannot retry.
#[derive(Clone, Copy)]
pub(crate) enum UploadKind {
    /// Rejected from the alarm's threshold, so that anonymous visitors cannot exhaust the budget.
    Screenshot,
    Attachment,
}

/// The result of the latest comparison of the store with the records.
#[derive(Default)]
pub struct FileStatus {
    /// Whether the file records have yet to be read, so that any file may be missing.
    is_unknown: AtomicBool,
    /// The [`RecordStore::backfilled_file_count`] that the comparison covers.
    backfilled: AtomicUsize,
    missing: AtomicUsize,
    has_lost: AtomicBool,
    used_percent: AtomicU64,
}

impl FileStatus {
    /// Returns the number of files that this node has yet to fetch, or `None` if it is unknown.
    pub(crate) fn missing(&self, records: &RecordStore) -> Option<usize> {
        let is_known = !self.is_unknown.load(Relaxed)
            && self.backfilled.load(Relaxed) == records.backfilled_file_count();
        is_known.then(|| self.missing.load(Relaxed))
    }

    /// Returns whether a record keeps a file that no node has.
    pub(crate) fn has_lost(&self) -> bool {
        self.has_lost.load(Relaxed)
    }

    /// Returns whether the files take enough of their budget to raise the alarm.
    pub(crate) fn is_filling(&self) -> bool {
        !self.has_room_for(UploadKind::Screenshot)
    }

    fn has_room_for(&self, kind: UploadKind) -> bool {
        let limit = match kind {
            UploadKind::Screenshot => ALARM_PERCENT,
            UploadKind::Attachment => 100,
        };
        self.used_percent.load(Relaxed) < limit
    }

    fn set_usage(&self, file_bytes: u64, volume_bytes: u64) {
        let budget = volume_bytes / 100 * BUDGET_PERCENT;
        let percent = file_bytes.saturating_mul(100).checked_div(budget);
        self.used_percent.store(percent.unwrap_or(0), Relaxed);
    }
}

impl<RT: AsyncRuntime> Assets<RT> {
    /// Fails if the budget has no room for an upload.
    pub(crate) fn check_budget(&self, kind: UploadKind) -> Result<(), Status> {
        match self.vitals.files.has_room_for(kind) {
            true => Ok(()),
            false => Err(errors::failed_precondition(error_text!("asset-budget-exhausted"))),
        }
    }

    /// Returns the assets that this node's records keep.
    ///
    /// # Errors
    ///
    /// Fails while the records are being indexed.
    pub(crate) async fn contact_files(
        &self,
        state: &ReplicaState,
    ) -> Result<BTreeSet<Asset>, Status> {
        if state.view().centre().version() < level::CONTACT_FILES {
            return Ok(BTreeSet::new());
        }
        // In this order, a record that is flushed meanwhile is seen twice rather than missed.
        let (records, recent) = (self.vitals.records.clone(), state.recent_records());
        let covered_to = records.covered_to();
        let mut files = match records.file_assets() {
            Some(files) => files,
            None => {
                let load = move |_: &AssetStore| {
                    records.load_files().map(|()| records.file_assets().unwrap_or_default())
                };
                self.vitals.files.is_unknown.store(true, Relaxed);
                self.with_store(load).await?
            }
        };
        // A flushed record stays among the recent ones even after its erasure.
        let unflushed = recent.iter().filter(|logged| Some(logged.index) > covered_to);
        files.extend(unflushed.filter_map(|logged| match &logged.record {
            Record::File(file) => Some(file.asset),
            _ => None,
        }));
        Ok(files)
    }

    /// Reads a contact's file.
    ///
    /// # Errors
    ///
    /// If no node has the file, fails with `DataLoss` if a record keeps it, and otherwise with
    /// `NotFound`.
    pub(crate) async fn read_contact_file(
        &self,
        asset: Asset,
        state: &ReplicaState,
    ) -> Result<Bytes, Status> {
        let result = self.read(asset).await;
        let is_absent = matches!(&result, Err(status) if status.code() == Code::NotFound);
        if is_absent && self.contact_files(state).await?.contains(&asset) {
            return Err(errors::data_loss(error_text!("asset-on-no-node", id = asset.id)));
        }
        result
    }

    /// Fetches the files that this node lacks, and measures their use of the budget. Never returns.
    pub(super) async fn run_file_backfill(&self, state: &ReplicaState) {
        // A file stays lost while a member is unreachable, so that the alarm does not flap.
        let mut lost = BTreeSet::new();
        loop {
            let delay = match self.backfill_files(state, &mut lost).await {
                Ok(()) if lost.is_empty() => BACKFILL_INTERVAL,
                Ok(()) => RETRY_DELAY,
                Err(status) => {
                    let why = status.message();
                    tracing::warn!(why, "backfill of contacts' files failed; will retry");
                    RETRY_DELAY
                }
            };
            RT::sleep(delay).await;
        }
    }

    async fn backfill_files(
        &self,
        state: &ReplicaState,
        lost: &mut BTreeSet<Asset>,
    ) -> Result<(), Status> {
        let backfilled = self.vitals.records.backfilled_file_count();
        let (mut files, status) = (self.contact_files(state).await?, &self.vitals.files);
        let missing = BTreeSet::from_iter(self.store().missing(&files));
        lost.retain(|asset| missing.contains(asset));
        status.missing.store(missing.len() - lost.len(), Relaxed);
        status.has_lost.store(!lost.is_empty(), Relaxed);
        status.backfilled.store(backfilled, Relaxed);
        status.is_unknown.store(false, Relaxed);
        let volume_bytes = match files.is_empty() {
            true => 0,
            false => self.with_store(AssetStore::volume_bytes).await?,
        };
        status.set_usage(files.iter().map(|file| file.bytes).sum(), volume_bytes);
        let (mut result, mut refresh_at) = (Ok(()), RT::Instant::now() + BACKFILL_INTERVAL);
        for asset in missing {
            // A long backfill must not fetch a file that has been erased since it began.
            if RT::Instant::now() >= refresh_at {
                files = self.contact_files(state).await?;
                refresh_at = RT::Instant::now() + BACKFILL_INTERVAL;
            }
            if !files.contains(&asset) {
                continue;
            }
            let was_pending = !lost.contains(&asset);
            match self.ensure_local(asset, None).await {
                Ok(()) => {
                    lost.remove(&asset);
                }
                Err(failure) if failure.code() == Code::NotFound => {
                    if lost.insert(asset) {
                        tracing::error!(asset = %asset.id, "a contact's file is lost on all nodes");
                    }
                }
                Err(failure) => {
                    result = Err(failure);
                    continue;
                }
            }
            status.missing.fetch_sub(usize::from(was_pending), Relaxed);
            status.has_lost.store(!lost.is_empty(), Relaxed);
        }
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screenshots_stop_at_the_alarm_and_attachments_at_the_budget() {
        let status = FileStatus::default();
        let at = |file_bytes| {
            status.set_usage(file_bytes, 1_000);
            (status.is_filling(), status.has_room_for(UploadKind::Attachment))
        };
        let expected = [(false, true), (true, true), (true, false), (false, true)];
        assert_eq!([399, 400, 500, 0].map(at), expected);
    }
}
