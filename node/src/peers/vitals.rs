//! A node's vitals: disk space, certificate expiry, missing records and disk rollback status.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acd::Centre;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::{HolderReport, ProbeResponse};
use storage::assets::AssetStore;
use storage::records::{Period, RecordStore};

use super::disk_space::DiskSpaceCache;
use super::rollback::{RollbackState, RollbackTracker};
use super::service_reports::ServiceReports;
use crate::assets::FileStatus;
use crate::environment::{Disk, DiskSpace};
use crate::holder_status::HolderSlot;
use crate::identity::{Credentials, HttpsReports};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Vitals {
    /// Space on the log disk, or `None` if unknown.
    pub disk: Option<DiskSpace>,
    /// Certificate expiry in ms since the Unix epoch, or `None` if unknown.
    pub certificate_expiry_ms: Option<u64>,
    /// The time span whose records this node has yet to backfill from peers. `None` if it has them
    /// all or does not report this.
    pub records_missing: Option<Period>,
    /// The state of a recent disk rollback, if any.
    pub rollback: Option<RollbackState>,
    pub has_damaged_recordings: bool,
    /// Whether the recordings volume is full, or forecast to be full within days.
    pub has_filling_recordings_volume: bool,
    /// Whether the contacts' files take most of their disk budget.
    pub has_filling_file_budget: bool,
    /// Whether the node's records keep a contact's file that no node has.
    pub has_lost_files: bool,
    /// Whether the node cannot bind its socket for SSH logins.
    pub has_failed_ssh_socket: bool,
    /// The number of recording parts, if the node is a holder and has counted them.
    pub recording_parts: Option<u64>,
    /// Whether the node has yet to copy recording parts from another holder.
    pub lacks_recordings: bool,
    pub holder: HolderReport,
}

impl Vitals {
    pub(super) fn of(answer: &ProbeResponse) -> Self {
        let ProbeResponse {
            disk_free: free,
            disk_size: size,
            certificate_until_ms: certificate_expiry_ms,
            ..
        } = *answer;
        let lacks =
            if answer.lacks_log { RollbackState::MissingEntries } else { RollbackState::CaughtUp };
        let missing = answer.records_missing_from_ms.zip(answer.records_missing_to_ms);
        Self {
            // Free space can legitimately be 0, so a size of 0 marks an unreported disk.
            disk: (size > 0).then_some(DiskSpace { free, size }),
            certificate_expiry_ms,
            records_missing: missing
                .map(|(from, to)| Period { from: LogTime(from), to: LogTime(to) }),
            rollback: answer.went_back.then_some(lacks),
            has_damaged_recordings: answer.has_damaged_recordings,
            has_filling_recordings_volume: answer.has_filling_recordings_volume,
            has_filling_file_budget: answer.has_filling_file_budget,
            has_lost_files: answer.has_lost_files,
            has_failed_ssh_socket: answer.has_failed_ssh_socket,
            recording_parts: answer.recording_parts,
            lacks_recordings: answer.lacks_recordings,
            holder: answer.holder_report.unwrap_or_default(),
        }
    }
}

/// The source of this node's health data: disk space, certificate expiry, missing records and disk
/// rollback status. Clones share state.
#[derive(Clone)]
pub struct OwnVitals {
    /// Space on the log disk.
    pub disk_space: DiskSpaceCache,
    pub credentials: Credentials,
    /// The HTTPS certificates that gateways have reported to this node.
    pub https_reports: HttpsReports,
    /// The heartbeats that gateways have sent to this node.
    pub service_reports: ServiceReports,
    pub records: Arc<RecordStore>,
    pub assets: Arc<AssetStore>,
    pub(crate) files: Arc<FileStatus>,
    pub holder: Arc<HolderSlot>,
    pub(crate) has_failed_ssh_socket: Arc<AtomicBool>,
    rollback: RollbackTracker,
}

impl OwnVitals {
    /// Creates the vitals source, blocking to measure `disk`, which holds the log.
    pub fn new<RT: AsyncRuntime>(
        disk: Arc<dyn Disk>,
        credentials: Credentials,
        records: Arc<RecordStore>,
        assets: Arc<AssetStore>,
        holder: Arc<HolderSlot>,
        rollback: RollbackTracker,
    ) -> Self {
        // Disk errors are reported elsewhere.
        let disk_space = DiskSpaceCache::new::<RT>(move || disk.space().ok());
        Self {
            disk_space,
            credentials,
            https_reports: HttpsReports::default(),
            service_reports: ServiceReports::default(),
            records,
            assets,
            files: Arc::default(),
            has_failed_ssh_socket: Arc::default(),
            holder,
            rollback,
        }
    }

    /// Returns whether this node has yet to fetch an asset that `centre` or a record names.
    pub fn lacks_assets(&self, centre: &Centre) -> bool {
        self.files.missing(&self.records) != Some(0)
            || !self.assets.missing(&centre.assets()).is_empty()
    }

    /// Returns the vitals without blocking. The disk space may be a few seconds old.
    pub fn read<RT: AsyncRuntime>(&self) -> Vitals {
        // Omit the expiry if it is unknown.
        let expires_s = self.credentials.current().expires_s().ok();
        // The report is read first, so that `lacks_recordings` is at least as recent.
        let (report, holder) = (self.holder.report(), self.holder.status());
        Vitals {
            disk: self.disk_space.get::<RT>(),
            certificate_expiry_ms: expires_s.map(|s| s.saturating_mul(1_000)),
            records_missing: self.records.missing_period(),
            rollback: self.rollback.state(),
            has_damaged_recordings: holder.as_ref().is_some_and(|holder| holder.is_damaged()),
            has_filling_recordings_volume: holder.as_ref().is_some_and(|it| it.is_filling()),
            has_filling_file_budget: self.files.is_filling(),
            has_lost_files: self.files.has_lost(),
            has_failed_ssh_socket: self.has_failed_ssh_socket.load(Ordering::Relaxed),
            recording_parts: holder.as_ref().and_then(|holder| holder.counted_parts()),
            lacks_recordings: holder.is_some_and(|holder| holder.lacks_parts()),
            holder: report,
        }
    }
}
