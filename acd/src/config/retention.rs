//! Retention of records.

use crate::limits;
use crate::rejection::Rejection;
use crate::time::Millis;

/// The retention period of each kind of record. Each is at least one day, or `None` to keep records
/// indefinitely.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Retention {
    /// How long contact records and their later amendments are kept, or `None` to keep them
    /// indefinitely.
    pub contacts: Option<Millis>,
    /// How long audit entries are kept, or `None` to keep them indefinitely.
    pub audit: Option<Millis>,
    /// How long interval statistics and agent state records are kept, or `None` to keep them
    /// indefinitely. Must be at least as long as for contact records.
    pub counters: Option<Millis>,
}

impl Retention {
    /// Checks that each retention period is in range, and that interval statistics are kept at
    /// least as long as contact records.
    pub fn normalise(self) -> Result<Self, Rejection> {
        let (min, max) = (Millis::days(1), limits::RECORDS_KEPT_MAX);
        for period in [self.contacts, self.audit, self.counters].into_iter().flatten() {
            if !(min..=max).contains(&period) {
                let what = "ms to keep records";
                return Err(Rejection::OutOfRange {
                    what,
                    value: period.0,
                    min: min.0,
                    max: max.0,
                });
            }
        }
        // Missing interval statistics would be recomputed from contact records.
        let is_longer = |counters| self.contacts.is_none_or(|contacts| contacts > counters);
        if self.counters.is_some_and(is_longer) {
            let what = "counters are kept for at least as long as contacts";
            return Err(Rejection::InvalidConfig { what });
        }
        Ok(self)
    }
}
