//! The parts that await transcription, and their leases.
//!
//! The backlog is derived from the store, so a restart loses only the leases. A part may then be
//! transcribed twice, and the first transcript wins. Beyond [`PARTS_MAX`], older parts are only
//! counted, until a sweep loads them again.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::time::LogTime;
use storage::recordings::PartKey;

use super::rules::TranscriptionReason;

/// The number of parts that are kept in memory, apart from further ones under review.
const PARTS_MAX: usize = 10_000;

struct PendingPart {
    reason: TranscriptionReason,
    leased_until: Option<LogTime>,
}

#[derive(Default)]
pub(super) struct TranscriptionBacklog {
    parts: BTreeMap<PartKey, PendingPart>,
    /// The number of each hour's parts for which there was no room.
    omitted: BTreeMap<u64, u64>,
}

impl TranscriptionBacklog {
    pub fn count(&self) -> u64 {
        self.parts.len() as u64 + self.omitted.values().sum::<u64>()
    }

    pub fn is_full(&self) -> bool {
        self.parts.len() >= PARTS_MAX
    }

    pub fn keys(&self) -> Vec<PartKey> {
        self.parts.keys().cloned().collect()
    }

    pub fn reason(&self, key: &PartKey) -> Option<TranscriptionReason> {
        self.parts.get(key).map(|part| part.reason)
    }

    /// Adds or updates a part, keeping its lease. Without a reason, removes the part.
    pub fn set(&mut self, key: &PartKey, reason: Option<TranscriptionReason>) {
        let leased_until = self.parts.remove(key).and_then(|part| part.leased_until);
        if let Some(reason) = reason {
            self.parts.insert(key.clone(), PendingPart { reason, leased_until });
        }
        if self.parts.len() > PARTS_MAX {
            let oldest = self.parts.iter().find(|(_, it)| it.reason == TranscriptionReason::Share);
            if let Some(oldest) = oldest.map(|(key, _)| key.clone()) {
                self.parts.remove(&oldest);
                *self.omitted.entry(oldest.name().hour()).or_default() += 1;
            }
        }
    }

    /// Stops counting the omitted parts of the hours for which `is_reset` holds.
    pub fn reset_omitted(&mut self, is_reset: impl Fn(u64) -> bool) {
        self.omitted.retain(|hour, _| !is_reset(*hour));
    }

    /// Returns the newest hours with omitted parts, if the backlog has room for more.
    pub fn hours_to_load(&self) -> Vec<u64> {
        let (mut hours, mut count) = (Vec::new(), self.parts.len() as u64);
        for (hour, omitted) in self.omitted.iter().rev() {
            if count >= PARTS_MAX as u64 / 2 {
                break;
            }
            hours.push(*hour);
            count += omitted;
        }
        hours
    }

    /// Returns the next part to transcribe. Parts whose lease expired come last, so that a part
    /// that always fails cannot block the others.
    pub fn most_urgent(&self, now: LogTime) -> Option<PartKey> {
        let unleased = self.parts.iter().filter(|(_, part)| part.leased_until <= Some(now));
        let first = unleased.min_by_key(|(key, it)| (it.leased_until, it.reason, Reverse(*key)));
        first.map(|(key, _)| key.clone())
    }

    pub fn lease(&mut self, key: &PartKey, until: LogTime) {
        if let Some(part) = self.parts.get_mut(key) {
            part.leased_until = Some(until);
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::ContactId;
    use storage::recordings::HOUR_MS;

    use super::*;

    #[test]
    fn oldest_parts_beyond_the_limit_are_counted_until_there_is_room() {
        let key = |started_ms| PartKey { started_ms, contact: ContactId::new("c").unwrap() };
        let mut backlog = TranscriptionBacklog::default();
        backlog.set(&key(0), Some(TranscriptionReason::Review));
        let recent = (0..PARTS_MAX as u64 - 1).map(|at| 9 * HOUR_MS + at);
        for started_ms in [1, 2, HOUR_MS].into_iter().chain(recent.clone()) {
            backlog.set(&key(started_ms), Some(TranscriptionReason::Share));
        }
        assert_eq!((backlog.keys().len(), backlog.count()), (PARTS_MAX, PARTS_MAX as u64 + 3));
        assert_eq!(backlog.most_urgent(LogTime(0)), Some(key(0)));
        assert!(backlog.hours_to_load().is_empty());

        recent.for_each(|started_ms| backlog.set(&key(started_ms), None));
        assert_eq!(backlog.hours_to_load(), [1, 0]);
        backlog.reset_omitted(|hour| hour == 0);
        assert_eq!(backlog.count(), 2);
    }
}
