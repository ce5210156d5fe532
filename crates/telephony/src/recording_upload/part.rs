//! The metadata of a part that has not been uploaded yet.

use proto::stored::v1::{RecordingPart, RecordingPause};
use serde::{Deserialize, Serialize};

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
    /// Whether the two sides are also recorded separately.
    pub has_sides: bool,
}

/// A part that is being recorded or awaits upload. This is the format of the journal's files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PendingPart {
    /// The name of the mono recording in Asterisk.
    pub name: String,
    pub origin: PartOrigin,
    pub has_stereo_failed: bool,
    /// In milliseconds since the Unix epoch.
    started_ms: u64,
    /// The start and end of each pause, in milliseconds after `started_ms`.
    pauses: Vec<(u64, Option<u64>)>,
}

impl PendingPart {
    pub fn new(name: String, origin: PartOrigin, started_ms: u64) -> Self {
        Self { name, origin, has_stereo_failed: false, started_ms, pauses: Vec::new() }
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
            _ => return false,
        }
        true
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
    fn pauses_are_bounded() {
        let mut part = PendingPart::new("a".into(), PartOrigin::default(), 0);
        for at in 0..1_000 {
            part.apply(if at % 2 == 0 { &Paused } else { &Resumed }, at);
        }
        assert_eq!(part.metadata(1_000, 1).pauses.len(), PAUSES_MAX);
    }
}
