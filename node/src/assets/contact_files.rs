//! The assets that records keep: their backfill, and their disk budget.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize};
use std::time::Duration;

use acd::asset::Asset;
use acd::level;
use acd::record::Record;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use storage::assets::AssetStore;
use tonic::Status;

use super::Assets;
use crate::errors;
use crate::replica::ReplicaState;

/// The share of the data volume that is the budget of contacts' files.
const BUDGET_PERCENT: u64 = 50;
/// The share of the budget from which the alarm is raised.
const ALARM_PERCENT: u64 = 80;
/// Interval between comparisons of the store with the records.
const BACKFILL_INTERVAL: Duration = Duration::from_secs(5);
/// The delay after a failed backfill.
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
    missing: AtomicUsize,
    used_percent: AtomicU64,
}

impl FileStatus {
    /// Returns the number of files that this node lacks, or `None` if it is unknown.
    pub(crate) fn missing(&self) -> Option<usize> {
        (!self.is_unknown.load(Relaxed)).then(|| self.missing.load(Relaxed))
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

    /// Fetches the files that this node lacks, and measures their use of the budget. Never returns.
    pub(super) async fn run_file_backfill(&self, state: &ReplicaState) {
        loop {
            let delay = match self.backfill_files(state).await {
                Ok(()) => BACKFILL_INTERVAL,
                Err(status) => {
                    let why = status.message();
                    tracing::warn!(why, "backfill of contacts' files failed; will retry");
                    RETRY_DELAY
                }
            };
            RT::sleep(delay).await;
        }
    }

    async fn backfill_files(&self, state: &ReplicaState) -> Result<(), Status> {
        let (files, status) = (self.contact_files(state).await?, &self.vitals.files);
        let missing = self.store().missing(&files);
        status.missing.store(missing.len(), Relaxed);
        status.is_unknown.store(false, Relaxed);
        let volume_bytes = match files.is_empty() {
            true => 0,
            false => self.with_store(AssetStore::volume_bytes).await?,
        };
        status.set_usage(files.iter().map(|file| file.bytes).sum(), volume_bytes);
        let mut result = Ok(());
        for asset in missing {
            match self.ensure_local(asset, None).await {
                Ok(()) => {
                    status.missing.fetch_sub(1, Relaxed);
                }
                Err(failure) => result = Err(failure),
            }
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
