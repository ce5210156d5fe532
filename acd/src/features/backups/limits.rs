//! The schedule and limits of automatic backups.

use crate::time::Millis;

/// The time between two backups in one location.
pub const INTERVAL: Millis = Millis::hours(12);
/// The retention of a node's own backups.
pub const LOCAL_KEEP: Millis = Millis::days(3);
/// The default retention of off-site backups.
pub const KEEP_DEFAULT: Millis = Millis::days(30);
/// Minimum retention of off-site backups.
pub const KEEP_MIN: Millis = Millis::days(1);
/// Maximum retention of off-site backups.
pub const KEEP_MAX: Millis = crate::limits::DURATION_MAX;
/// The time between two restore checks.
pub const CHECK_INTERVAL: Millis = Millis::days(7);

/// The time that a node has for its first backup.
pub const FIRST_BACKUP_GRACE: Millis = Millis::hours(1);
/// Maximum age of a location's newest backup. It allows for one missed backup.
pub const AGE_MAX: Millis = Millis::hours(26);
/// Maximum age of the last successful restore check.
pub const CHECK_AGE_MAX: Millis = Millis::days(8);
/// The time after which an unconfirmed recovery key raises an alarm.
pub const CONFIRMATION_GRACE: Millis = Millis::days(1);

/// Minimum time between the backups in the history, which thus has one for each [`INTERVAL`].
pub const HISTORY_GAP: Millis = Millis::hours(11);
/// Maximum number of backups in the history: over 400 days.
pub const HISTORY_MAX: usize = 1_000;
/// Maximum number of restore checks in the history.
pub const CHECKS_MAX: usize = 64;
/// Maximum number of former destinations whose backups have not expired.
pub const FORMER_MAX: usize = 4;
/// Maximum size of a destination, a directory or an error.
pub const TEXT_BYTES_MAX: usize = 1_024;
/// Maximum size of the options that `serve` remembers.
pub const SERVE_TOML_BYTES_MAX: usize = 4 << 10;
/// Maximum size of a site's `gateway.toml`.
pub const GATEWAY_TOML_BYTES_MAX: usize = 64 << 10;
