//! The metadata of a part that has not been uploaded yet.

use std::ops::RangeInclusive;

use proto::stored::v1::{RecordingPart, RecordingPause, UnconfirmedPause};
use serde::{Deserialize, Serialize};

use crate::redaction::Passage;

/// The audio that is discarded before an unconfirmed pause, because a file's start time is inexact.
const START_MARGIN_MS: u64 = 250;

/// The audio that is discarded after a missed pause is found, while Asterisk applies the pause.
const MUTE_MARGIN_MS: u64 = 1_000;

/// The most pauses that the store accepts for a part. Further pauses are silent, but not listed.
const PAUSES_MAX: usize = 256;

/// A change in the recording of one part. Repeating an event has no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartEvent {
    Started(PartOrigin),
    Paused,
    Resumed,
    /// The separate recordings of the two sides must not be used.
    StereoFailed,
    /// The key log of the agent's `channel` has been read, which ends any outage.
    KeysChecked {
        channel: String,
        has_missed_pause: bool,
    },
    Ended,
}

/// The conversation that a part records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartOrigin {
    pub contact: String,
    pub queue: String,
    /// Empty if unknown.
    pub agent: String,
    /// The contact's recording reference, by which erasure finds the part.
    pub reference: String,
    /// The customer's numbers and ids, by which erasure finds the part if its contact is lost.
    #[serde(default)]
    pub customer_ids: Vec<String>,
    /// Whether the two sides are also recorded separately.
    pub has_sides: bool,
}

/// A part that is being recorded or awaits upload. This is the format of the journal's files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PendingPart {
    /// The name of the mono recording in Asterisk.
    pub name: String,
    pub origin: PartOrigin,
    pub has_stereo_failed: bool,
    /// In milliseconds since the Unix epoch.
    pub started_ms: u64,
    /// The start and end of each pause, in milliseconds after `started_ms`.
    pauses: Vec<(u64, Option<u64>)>,
    /// The agent's channel, if it has a key log.
    pub key_log: Option<String>,
    /// The offset from which the agent's keys may have been missed.
    pub outage_start: Option<u64>,
    /// The outages in which the agent pressed the pause key, at an unknown time.
    #[serde(default)]
    pub missed_pauses: Vec<Passage>,
}

impl PendingPart {
    pub fn new(name: String, origin: PartOrigin, started_ms: u64) -> Self {
        Self { name, origin, started_ms, ..Self::default() }
    }

    /// Notes that keys may have been missed since the Unix time `at_ms`.
    pub fn begin_outage(&mut self, at_ms: u64) {
        self.outage_start.get_or_insert(at_ms.saturating_sub(self.started_ms + START_MARGIN_MS));
    }

    /// Discards the period before the Unix time `until_ms` in which a pause may have been requested.
    pub fn add_late_pause(&mut self, since_ms: u64, until_ms: u64) {
        let [start, end] = [since_ms, until_ms].map(|at| at.saturating_sub(self.started_ms));
        self.missed_pauses.push(start.saturating_sub(START_MARGIN_MS)..end + MUTE_MARGIN_MS);
    }

    /// Applies an event that happened at the Unix time `at_ms`. Returns whether the part changed.
    pub fn apply(&mut self, event: &PartEvent, at_ms: u64) -> bool {
        // The system clock may step back, but pauses must stay in order.
        let latest = self.pauses.last().map_or(0, |(start, end)| end.unwrap_or(*start));
        let offset = at_ms.saturating_sub(self.started_ms).max(latest);
        let has_room = self.pauses.len() < PAUSES_MAX;
        match (event, self.pauses.last_mut().filter(|(_, end)| end.is_none())) {
            (PartEvent::Paused, None) if has_room => self.pauses.push((offset, None)),
            (PartEvent::Resumed, Some((_, end))) => *end = Some(offset),
            (PartEvent::StereoFailed, _) => self.has_stereo_failed = true,
            (PartEvent::KeysChecked { channel, has_missed_pause }, _) => {
                self.key_log = Some(channel.clone());
                let start = self.outage_start.take().filter(|_| *has_missed_pause);
                self.missed_pauses.extend(start.map(|start| start..offset + MUTE_MARGIN_MS));
            }
            _ => return false,
        }
        true
    }

    /// Converts periods of log time to passages of this part. Log time was `log_now_ms` at some
    /// moment within `now_ms` on this host's clock.
    pub fn locate(
        &self,
        pauses: &[UnconfirmedPause],
        log_now_ms: u64,
        now_ms: RangeInclusive<u64>,
    ) -> Vec<Passage> {
        // Assume the smallest difference between the clocks that explains the reading.
        let now_ms = log_now_ms.max(*now_ms.start()).min(*now_ms.end());
        let offset = |at_ms: u64| (at_ms + now_ms).saturating_sub(log_now_ms + self.started_ms);
        let passage = |pause: &UnconfirmedPause| {
            let start = offset(pause.from_ms).saturating_sub(START_MARGIN_MS);
            start..pause.until_ms.map_or(u64::MAX, offset)
        };
        pauses.iter().map(passage).filter(|passage| !passage.is_empty()).collect()
    }

    /// Lists discarded `passages` as pauses, merging those that overlap.
    pub fn add_pauses(&mut self, passages: &[Passage]) {
        self.pauses.extend(passages.iter().map(|passage| (passage.start, Some(passage.end))));
        self.pauses.sort_unstable();
        self.pauses.dedup_by(|(start, end), (_, previous_end)| {
            let overlaps = previous_end.is_none_or(|previous_end| *start <= previous_end);
            if overlaps {
                *previous_end = previous_end.zip(*end).map(|(one, other)| one.max(other));
            }
            overlaps
        });
        self.pauses.truncate(PAUSES_MAX);
    }

    /// Returns the metadata to upload with audio of the given length.
    pub fn metadata(&self, duration_ms: u64, channels: u32) -> RecordingPart {
        let PartOrigin { contact, queue, agent, reference, .. } = self.origin.clone();
        let within_audio = |&(start_ms, end): &(u64, Option<u64>)| {
            let end_ms = end.unwrap_or(duration_ms).min(duration_ms);
            (start_ms < end_ms).then(|| RecordingPause { start_ms, duration_ms: end_ms - start_ms })
        };
        RecordingPart {
            contact,
            started_ms: self.started_ms,
            duration_ms,
            queue,
            agent,
            reference,
            channels,
            pauses: self.pauses.iter().filter_map(within_audio).collect(),
            ..RecordingPart::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::PartEvent::{Paused, Resumed};
    use super::*;

    #[test]
    fn pauses_ignore_repeats_and_end_with_the_audio() {
        let mut part = PendingPart::new("a".into(), PartOrigin::default(), 1_000);
        for (event, at) in [(Resumed, 5), (Paused, 10), (Paused, 20), (Resumed, 30), (Paused, 70)] {
            part.apply(&event, 1_000 + at);
        }
        let pauses = |duration_ms| -> Vec<_> {
            let pauses = part.metadata(duration_ms, 1).pauses;
            pauses.iter().map(|pause| (pause.start_ms, pause.duration_ms)).collect()
        };
        assert_eq!(pauses(100), [(10, 20), (70, 30)]);
        assert_eq!(pauses(25), [(10, 15)]);
    }

    #[test]
    fn unconfirmed_pauses_are_located_despite_clock_skew() {
        let mut part = PendingPart::new("a".into(), PartOrigin::default(), 10_000);
        // Log time is 100 s ahead. The first pause belongs to an earlier part.
        let pauses = [(101_000, Some(102_000)), (112_000, Some(115_000)), (118_000, None)];
        let pauses = pauses.map(|(from_ms, until_ms)| UnconfirmedPause { from_ms, until_ms });
        let passages = part.locate(&pauses, 130_000, 29_990..=30_000);
        assert_eq!(passages, [1_750..5_000, 7_750..u64::MAX]);
        part.apply(&Paused, 14_900);
        part.apply(&Resumed, 16_000);
        part.add_pauses(&passages);
        assert_eq!(part.pauses, [(1_750, Some(6_000)), (7_750, Some(u64::MAX))]);
    }

    #[test]
    fn only_an_outage_with_a_missed_pause_is_discarded() {
        let mut part = PendingPart::new("a".into(), PartOrigin::default(), 0);
        for (at, has_missed_pause) in [(10_000, true), (20_000, false), (30_000, true)] {
            part.begin_outage(at);
            part.begin_outage(at + 2_000);
            let checked = PartEvent::KeysChecked { channel: "qc-7".into(), has_missed_pause };
            part.apply(&checked, at + 5_000);
        }
        assert_eq!(part.missed_pauses, [9_750..16_000, 29_750..36_000]);
    }

    #[test]
    fn pauses_are_bounded() {
        let mut part = PendingPart::new("a".into(), PartOrigin::default(), 0);
        for at in 0..1_000 {
            part.apply(if at % 2 == 0 { &Paused } else { &Resumed }, at);
        }
        assert_eq!(part.metadata(1_000, 1).pauses.len(), PAUSES_MAX);
    }
}
