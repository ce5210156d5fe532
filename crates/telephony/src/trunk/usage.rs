//! Counts a trunk's channels, and spaces its outbound calls.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use proto::stored::v1::TrunkCapacity;
use tokio::time::Instant;

use super::TrunkConfig;
use crate::ari::Request;

/// The time over which one second's calls are spread. The rest is a margin for jitter.
const RATE_PERIOD: Duration = Duration::from_millis(1_100);
/// The same for campaigns, which thereby leave some of the rate to other calls.
const CAMPAIGN_RATE_PERIOD_MS: u32 = 1_250;
/// The most calls that wait to be dialled, in seconds of the trunk's rate.
const BACKLOG_SECONDS_MAX: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChannelUse {
    Inbound,
    Campaign,
    OtherOutbound,
}

/// The calls on a trunk. Reads no clock.
#[derive(Default)]
pub struct TrunkUsage {
    config: TrunkConfig,
    /// By channel id.
    pub channels: HashMap<String, ChannelUse>,
    backlog: VecDeque<Request>,
    /// The channel that was dialled last, and the earliest time for the next.
    latest: Option<(String, Instant)>,
}

impl TrunkUsage {
    pub fn new(config: TrunkConfig) -> Self {
        Self { config, ..Self::default() }
    }

    fn count(&self, wanted: ChannelUse) -> u32 {
        self.channels.values().filter(|it| **it == wanted).count() as u32
    }

    /// Returns the channels that are free or used by campaigns.
    fn shared_channels(&self) -> Option<u32> {
        let channels = self.config.channels?.get();
        let inbound = self.count(ChannelUse::Inbound).max(self.config.inbound_reserve);
        Some(channels.saturating_sub(inbound + self.count(ChannelUse::OtherOutbound)))
    }

    pub fn is_full(&self) -> bool {
        self.shared_channels().is_some_and(|shared| self.count(ChannelUse::Campaign) >= shared)
            || self
                .config
                .calls_per_second
                .is_some_and(|rate| self.backlog.len() as u32 / BACKLOG_SECONDS_MAX >= rate.get())
    }

    pub fn capacity(&self, is_failing: bool) -> TrunkCapacity {
        TrunkCapacity {
            // Campaigns would otherwise take every channel before a callback or an agent could.
            campaign_channels: self.shared_channels().map(|shared| shared - u32::from(shared > 1)),
            interval_ms: self
                .config
                .calls_per_second
                .map_or(0, |rate| CAMPAIGN_RATE_PERIOD_MS.div_ceil(rate.get())),
            is_unavailable: is_failing || self.is_full(),
            is_full: self.is_full(),
        }
    }

    /// Queues `request` if it dials over a trunk with a limited rate, and otherwise returns it.
    pub fn hold_dial(&mut self, request: Request) -> Option<Request> {
        if self.config.calls_per_second.is_none()
            || !request.dialled_channel().is_some_and(|id| self.channels.contains_key(id))
        {
            return Some(request);
        }
        self.backlog.push_back(request);
        None
    }

    /// Returns the next request to dial, if it is due.
    pub fn release_dial(&mut self, now: Instant) -> Option<Request> {
        self.backlog.retain(|request| self.channels.contains_key(request.subject()));
        if self.next_dial().is_some_and(|due| now < due) {
            return None;
        }
        let request = self.backlog.pop_front()?;
        self.latest = Some((request.subject().to_owned(), now + RATE_PERIOD));
        Some(request)
    }

    /// Starts the interval when Asterisk has dialled, so that a stall cannot bunch calls together.
    pub fn on_dialled(&mut self, channel: &str, now: Instant) {
        if let (Some((latest, due)), Some(rate)) = (&mut self.latest, self.config.calls_per_second)
            && latest == channel
        {
            *due = now + RATE_PERIOD / rate.get();
        }
    }

    /// Returns when the next call is due, if one is waiting.
    pub fn next_dial(&self) -> Option<Instant> {
        self.latest.as_ref().filter(|_| !self.backlog.is_empty()).map(|(_, due)| *due)
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU32;

    use super::*;

    #[test]
    fn inbound_calls_use_the_reserve_before_the_shared_channels() {
        let mut trunk = TrunkUsage::new(TrunkConfig {
            channels: NonZeroU32::new(6),
            inbound_reserve: 2,
            ..Default::default()
        });
        let calls = [
            ChannelUse::Inbound,
            ChannelUse::Inbound,
            ChannelUse::Inbound,
            ChannelUse::Campaign,
            ChannelUse::OtherOutbound,
            ChannelUse::OtherOutbound,
        ];
        let seen = calls.map(|call| {
            trunk.channels.insert(trunk.channels.len().to_string(), call);
            (trunk.capacity(false).campaign_channels(), trunk.is_full())
        });
        assert_eq!(seen, [(3, false), (3, false), (2, false), (2, false), (1, false), (1, true)]);
    }

    #[test]
    fn interval_starts_when_asterisk_has_dialled() {
        let mut trunk = TrunkUsage::new(TrunkConfig {
            calls_per_second: NonZeroU32::new(5),
            ..Default::default()
        });
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        for id in ["first", "cancelled", "last"] {
            trunk.channels.insert(id.into(), ChannelUse::Campaign);
            assert_eq!(trunk.hold_dial(Request::dial(id, RATE_PERIOD)), None);
        }
        assert!(trunk.release_dial(start).is_some() && trunk.release_dial(at(500)).is_none());
        trunk.channels.remove("cancelled");
        trunk.on_dialled("first", at(600));
        assert_eq!(trunk.release_dial(at(800)), None);
        assert_eq!(trunk.release_dial(at(820)).unwrap().subject(), "last");
    }
}
