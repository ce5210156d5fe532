//! Limits of campaigns.

use crate::time::Millis;

/// Maximum number of campaigns, including ended ones.
pub const CAMPAIGNS_MAX: usize = 100;
/// Maximum number of rows in one list.
pub const ROWS_MAX: usize = 2_000_000;
/// Maximum number of rows in all lists. A row takes up to 8 bytes of state once it has been tried.
pub const TOTAL_ROWS_MAX: usize = 10_000_000;
/// Maximum number of parts of one list.
pub const PARTS_MAX: usize = 200;
/// Maximum number of rows in one part.
pub const PART_ROWS_MAX: usize = 20_000;
/// Maximum size of one encoded part, in bytes.
pub const PART_BYTES_MAX: usize = 3 << 20;
/// Maximum number of a list's columns besides the number and the time zone.
pub const COLUMNS_MAX: usize = 20;
/// Maximum size of a row's values and their column names together, in bytes.
pub const ROW_BYTES_MAX: usize = 3_000;
/// Maximum number of attempts per row.
pub const ATTEMPTS_MAX: u32 = 15;
/// Maximum number of attempts per row and day.
pub const ATTEMPTS_PER_DAY_MAX: u32 = 7;
/// Maximum retry delay: 90 days.
pub const RETRY_MINUTES_MAX: u32 = 90 * 24 * 60;
/// The highest abandonment limit, per 1,000 answered calls.
pub const ABANDON_LIMIT_PERMILLE_MAX: u32 = 50;
/// Maximum number of a campaign's conversion dispositions.
pub const CONVERSION_DISPOSITIONS_MAX: usize = 16;
/// Maximum number of a campaign's retry dispositions.
pub const RETRY_DISPOSITIONS_MAX: usize = 16;
/// Maximum number of rows in one `Exclude` or `Refuse` command.
pub const EXCLUDED_AT_ONCE_MAX: usize = 10_000;
/// The number of discarded list parts that the state remembers.
pub const DISCARDED_MAX: usize = 2_000;
/// How long a connector lets a predictive line ring.
pub const RING_TIME: Millis = Millis::seconds(25);
/// The time after which a predictive line without a report counts as abandoned.
pub const LINE_TIMEOUT: Millis = Millis::seconds(40);
/// How long a site makes no campaign calls after it had no free trunk channel.
pub const TRUNK_BACKOFF: Millis = Millis::seconds(15);
/// How long after its contact has closed a disposition still changes a row's result.
pub const LATE_DISPOSITION: Millis = Millis::minutes(2);
/// The number of different rows whose rejection suspends dialling, if no other call is pending.
pub const REJECTIONS_TO_SUSPEND: usize = 5;
/// Maximum number of rows in a run of rejections.
pub const REJECTED_ROWS_MAX: usize = 1_000;
/// Maximum number of parts of a list with its additions.
pub const EXTENDED_PARTS_MAX: usize = 2_000;
/// The highest assumed number of people among 1,000 detected answering machines.
pub const MACHINE_ERROR_PERMILLE_MAX: u32 = 500;
/// Maximum number of numbers in one request to stop stored rows.
pub const REFUSED_NUMBERS_MAX: usize = 250_000;
/// Maximum number of changes of a campaign's basis of consent after its first attempt.
pub const CONSENT_CHANGES_MAX: usize = 100;
