//! Limits of elevations.

use crate::time::Millis;

/// The maximum number of unexpired elevations (grants of write access to a console), enough for a
/// few consoles per site. They take 26 KB at 100 B per elevation.
pub const ELEVATIONS_MAX: usize = 256;
/// The maximum number of elevations (grants of write access to a console) per principal, so that
/// one client cannot use up [`ELEVATIONS_MAX`]. Applies from feature level 5.
pub const ELEVATIONS_PER_PRINCIPAL_MAX: usize = 32;
/// The minimum duration of an elevation, which is a console's temporary write access.
pub const ELEVATION_MIN: Millis = Millis::minutes(1);
/// The maximum duration of an elevation, which is a console's temporary write access. Covers a
/// shift.
pub const ELEVATION_MAX: Millis = Millis::hours(8);
