//! Limits of alarms.

use crate::time::Millis;

/// The maximum number of active alarms; operators could not read more. They take 128 KB at 500 B
/// per alarm.
pub const ALARMS_MAX: usize = 256;
/// The minimum time for which an operator can shelve (temporarily suppress) an alarm.
pub const SHELVED_MIN: Millis = Millis::minutes(1);
/// The maximum time for which an operator can shelve (temporarily suppress) an alarm.
pub const SHELVED_MAX: Millis = Millis::days(7);
