//! A node's vitals: the room on its disk, the end of its certificate, the records that it lacks, and whether
//! its disk went back.

use std::sync::Arc;

use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::ProbeResponse;

use super::last_room::LastRoom;
use super::went_back::{Past, WentBack};
use crate::identity::{Credentials, HttpsReports};
use crate::seams::{Disk, Room};
use crate::storage::records::{Period, RecordStore};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Vitals {
    /// The room on the disk with its log. None: unknown.
    pub disk: Option<Room>,
    /// The end of its certificates, in ms since 1970. None: unknown.
    pub certificate_until_ms: Option<u64>,
    /// The time of the records that it still has to fetch from others. None: it has all, or does
    /// not tell.
    pub records_missing: Option<Period>,
    /// What became of its disk, if that went back lately.
    pub went_back: Option<WentBack>,
}

impl Vitals {
    pub(super) fn of(answer: &ProbeResponse) -> Self {
        let ProbeResponse { disk_free: free, disk_size: size, certificate_until_ms, .. } = *answer;
        let lacks = if answer.lacks_log { WentBack::Lacks } else { WentBack::CaughtUp };
        let missing = answer.records_missing_from_ms.zip(answer.records_missing_to_ms);
        Self {
            // A disk's free space may be 0, but not its size.
            disk: (size > 0).then_some(Room { free, size }),
            certificate_until_ms,
            records_missing: missing
                .map(|(from, to)| Period { from: LogTime(from), to: LogTime(to) }),
            went_back: answer.went_back.then_some(lacks),
        }
    }
}

/// Reads a node's vitals. Clones read the same.
#[derive(Clone)]
pub struct OwnVitals {
    /// The room on the disk with the log.
    pub room: LastRoom,
    pub credentials: Credentials,
    /// The HTTPS certificates that gateways have reported to this node.
    pub https_reports: HttpsReports,
    pub records: Arc<RecordStore>,
    past: Past,
}

impl OwnVitals {
    /// `disk`: the one with the log. Blocks.
    pub fn new<RT: AsyncRuntime>(
        disk: Arc<dyn Disk>,
        credentials: Credentials,
        records: Arc<RecordStore>,
        past: Past,
    ) -> Self {
        // The disk reports its errors elsewhere.
        let room = LastRoom::new::<RT>(move || disk.room().ok());
        Self { room, credentials, https_reports: HttpsReports::default(), records, past }
    }

    /// Reads the vitals without waiting: the room on the disk is as it was some seconds ago.
    pub fn read<RT: AsyncRuntime>(&self) -> Vitals {
        // Unknown values are left out.
        let expires_s = self.credentials.held().expires_s().ok();
        Vitals {
            disk: self.room.get::<RT>(),
            certificate_until_ms: expires_s.map(|s| s.saturating_mul(1_000)),
            records_missing: self.records.missing_time(),
            went_back: self.past.went_back(),
        }
    }
}
