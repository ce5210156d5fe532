//! Limits of schedules and automatic moves.

use crate::level::LARGE_CENTRES;
use crate::time::Millis;

/// Maximum number of parts of a schedule upload. A part holds about a week for 1,500 agents.
pub const PARTS_MAX: u32 = 64;
/// Maximum number of periods in one agent's schedule: five a day for a year.
pub const PERIODS_MAX: usize = 2_000;
/// Maximum number of periods in all schedules together. They take 8 bytes each. Applies up to
/// feature level 5; see [`all_periods_max`].
pub const ALL_PERIODS_MAX: usize = 4_000_000;
/// How long a past period is kept. The next import removes older ones.
pub const SCHEDULE_KEPT: Millis = Millis::days(62);
/// Number of automatic moves in the state. The audit log has all earlier ones.
pub const MOVES_MAX: usize = 64;
/// Maximum number of queues whose predictions a move records.
pub const EFFECTS_MAX: usize = 8;
/// The time after which an automatic move expires if no leader reverts it.
pub const MOVE_DURATION: Millis = Millis::hours(12);

/// Returns the maximum number of periods in all schedules together at a feature level. From level
/// 6, it allows 50,000 agents four periods on each of 80 working days.
pub const fn all_periods_max(level: u32) -> usize {
    if level >= LARGE_CENTRES { 16_000_000 } else { ALL_PERIODS_MAX }
}
