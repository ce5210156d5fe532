//! Elevations: temporary write access for a console.
//!
//! A console is read-only until its operator requests an *elevation*, which has a number, an owner
//! and an expiry. The console's requests name that number and are rejected after expiry, so an
//! unattended console cannot change anything. An elevation grants no additional roles. Scripts and
//! other clients need none.
//!
//! Expiry is checked against log time and needs no timer.

use crate::collections::digest::Digest;
use crate::level;
pub use crate::values::elevation::Elevation;

released_names!(elevation);

/// The feature level that introduced elevations and alarms.
pub const ELEVATION_LEVEL: u32 = level::ELEVATION;

impl Elevation {
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { number, principal, until } = self;
        out.start(12);
        out.u64(number.0).str(principal.as_str()).u64(until.0);
        out.finish()
    }
}
