//! Limits of announcements.

use crate::time::Millis;

/// Maximum number of current announcements in the centre.
pub const ANNOUNCEMENTS_MAX: usize = 256;
/// Maximum number of current announcements for one team, queue or site. It keeps an agent's screen
/// readable, and stops a supervisor with a small scope from using up [`ANNOUNCEMENTS_MAX`].
pub const PER_AUDIENCE_MAX: usize = 8;
/// Maximum length of an announcement, in Unicode characters.
pub const TEXT_CHARS_MAX: usize = 280;
/// Minimum time until an announcement expires.
pub const DURATION_MIN: Millis = Millis::seconds(1);
/// Maximum time until an announcement expires.
pub const DURATION_MAX: Millis = Millis::days(7);
/// The duration that the CLI and the HTTP API use if none is given: one shift.
pub const DURATION_DEFAULT: Millis = Millis::hours(8);
