//! Limits of PINs.

use crate::time::Millis;

/// The minimum number of digits in a PIN.
pub const PIN_DIGITS_MIN: usize = 6;
/// The maximum number of digits in a PIN.
pub const PIN_DIGITS_MAX: usize = 12;
/// The number of consecutive incorrect entries that locks a PIN.
pub const FAILURES_BEFORE_LOCK: u32 = 5;
/// The duration of the first lock. Each further incorrect entry doubles it.
pub const LOCK_MIN: Millis = Millis::minutes(1);
/// The longest lock, which limits guessing to 24 entries a day.
pub const LOCK_MAX: Millis = Millis::hours(1);
