//! The parts that await transcription, and their leases.
//!
//! The backlog is derived from the store, so a restart loses only the leases. A part may then be
//! transcribed twice, and the first transcript wins.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::time::LogTime;
use storage::recordings::PartKey;

use super::rules::TranscriptionReason;

struct PendingPart {
    reason: TranscriptionReason,
    leased_until: Option<LogTime>,
}

#[derive(Default)]
pub(super) struct TranscriptionBacklog(BTreeMap<PartKey, PendingPart>);

impl TranscriptionBacklog {
    pub fn count(&self) -> u64 {
        self.0.len() as u64
    }

    pub fn keys(&self) -> Vec<PartKey> {
        self.0.keys().cloned().collect()
    }

    /// Adds or updates a part, keeping its lease. Without a reason, removes the part.
    pub fn set(&mut self, key: &PartKey, reason: Option<TranscriptionReason>) {
        let leased_until = self.0.remove(key).and_then(|part| part.leased_until);
        if let Some(reason) = reason {
            self.0.insert(key.clone(), PendingPart { reason, leased_until });
        }
    }

    /// Returns the next part to transcribe. Parts whose lease expired come last, so that a part
    /// that always fails cannot block the others.
    pub fn most_urgent(&self, now: LogTime) -> Option<PartKey> {
        let unleased = self.0.iter().filter(|(_, part)| part.leased_until <= Some(now));
        let first = unleased.min_by_key(|(key, it)| (it.leased_until, it.reason, Reverse(*key)));
        first.map(|(key, _)| key.clone())
    }

    pub fn lease(&mut self, key: &PartKey, until: LogTime) {
        if let Some(part) = self.0.get_mut(key) {
            part.leased_until = Some(until);
        }
    }
}
