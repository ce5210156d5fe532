//! The JSON representation of softphone call quality.

use acd::metrics::Ratio;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

/// The audio quality of one or more softphone calls. Packet loss is `lost` / `packets`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CallQuality {
    /// Number of RTP packets expected, including lost ones.
    pub packets: u64,
    /// Number of lost packets.
    pub lost: u64,
    /// Mean jitter per packet, in ms.
    pub jitter_ms: u64,
}

impl CallQuality {
    /// Returns the fraction of packets that were lost.
    pub fn packet_loss(&self) -> Ratio {
        Ratio::new(self.lost, self.packets)
    }
}

impl From<stored::CallQuality> for CallQuality {
    fn from(stored::CallQuality { packets, lost, jitter_ms, .. }: stored::CallQuality) -> Self {
        Self { packets: packets.into(), lost: lost.into(), jitter_ms: jitter_ms.into() }
    }
}

impl From<stored::QualityCounters> for CallQuality {
    fn from(sums: stored::QualityCounters) -> Self {
        let jitter_ms = Ratio::new(sums.jitter_sum_ms, sums.packets).scaled(1).unwrap_or(0);
        Self { packets: sums.packets, lost: sums.lost, jitter_ms }
    }
}
