//! Counters of softphone call quality.

use crate::call_quality::CallQuality;

/// The summed audio quality of softphone calls. Each call is weighted by its number of packets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QualityCounters {
    /// The number of RTP packets expected, including lost ones.
    pub packets: u64,
    /// The number of lost packets.
    pub lost: u64,
    /// The jitter, summed over all packets.
    pub jitter_sum_ms: u64,
}

impl QualityCounters {
    /// Adds `other` to these counters.
    pub fn merge(&mut self, other: Self) {
        self.packets = self.packets.saturating_add(other.packets);
        self.lost = self.lost.saturating_add(other.lost);
        self.jitter_sum_ms = self.jitter_sum_ms.saturating_add(other.jitter_sum_ms);
    }
}

impl From<CallQuality> for QualityCounters {
    fn from(quality: CallQuality) -> Self {
        let packets = u64::from(quality.packets);
        let jitter_sum_ms = packets * u64::from(quality.jitter_ms);
        Self { packets, lost: quality.lost.into(), jitter_sum_ms }
    }
}
