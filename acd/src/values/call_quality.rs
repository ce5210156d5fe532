//! Packet loss and jitter, as measured by softphones.

use crate::rejection::Rejection;

/// The highest jitter that a softphone may report, in ms.
pub const JITTER_MS_MAX: u32 = 60_000;

/// The cumulative audio quality of one media connection between a softphone and the PBX.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallQuality {
    /// A random number that identifies the connection. A conversation has several connections if
    /// the page reconnects.
    pub connection: u32,
    /// The number of RTP packets expected, including lost ones. At least 1.
    pub packets: u32,
    /// The number of lost packets. At most `packets`.
    pub lost: u32,
    /// The mean interarrival jitter (RFC 3550). At most [`JITTER_MS_MAX`].
    pub jitter_ms: u32,
}

impl CallQuality {
    /// Rejects figures outside their documented ranges.
    pub(crate) fn validate(&self) -> Result<(), Rejection> {
        for (what, value, min, max) in [
            ("CallQuality.packets", self.packets, 1, u32::MAX),
            ("CallQuality.lost", self.lost, 0, self.packets),
            ("CallQuality.jitter_ms", self.jitter_ms, 0, JITTER_MS_MAX),
        ] {
            if !(min..=max).contains(&value) {
                let [value, min, max] = [value, min, max].map(u64::from);
                return Err(Rejection::OutOfRange { what, value, min, max });
            }
        }
        Ok(())
    }
}
