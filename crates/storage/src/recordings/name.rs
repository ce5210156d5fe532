//! The name of a part's files, which identifies the part even without its metadata.

use std::fmt;
use std::ops::Range;

use xxhash_rust::xxh3::xxh3_128;

/// The period that one table of the index covers.
pub const HOUR_MS: u64 = 3_600_000;
pub const HOURS_PER_DAY: u64 = 24;
pub(super) const DAY_MS: u64 = HOURS_PER_DAY * HOUR_MS;

/// A part's file name without the extension: `START-CONTACT_HASH`. Names are ordered by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartName {
    pub started_ms: u64,
    /// The [hash](contact_hash) of the contact id.
    pub contact_hash: u128,
}

/// Hashes a contact id for a file name, since the id may contain slashes.
pub fn contact_hash(contact: &str) -> u128 {
    xxh3_128(contact.as_bytes())
}

pub(super) fn hours_of(day: u64) -> Range<u64> {
    day * HOURS_PER_DAY..(day + 1) * HOURS_PER_DAY
}

impl PartName {
    /// Parses a name in exactly the form in which it is displayed.
    pub fn parse(text: &str) -> Option<Self> {
        let (start, hash) = text.split_once('-')?;
        let (started_ms, contact_hash) =
            (start.parse().ok()?, u128::from_str_radix(hash, 16).ok()?);
        Some(Self { started_ms, contact_hash }).filter(|name| name.to_string() == text)
    }

    /// Returns the day of the part's start, counted from 1970-01-01 (UTC).
    pub fn day(self) -> u64 {
        self.started_ms / DAY_MS
    }

    /// Returns the hour of the part's start, counted from 1970-01-01 (UTC).
    pub fn hour(self) -> u64 {
        self.started_ms / HOUR_MS
    }
}

impl fmt::Display for PartName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:032x}", self.started_ms, self.contact_hash)
    }
}
