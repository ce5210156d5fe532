//! Elevations: temporary write access for a console.
//!
//! A console is read-only until its operator requests an *elevation*, which has a number, an owner
//! and an expiry. The console's requests name that number and are rejected after expiry, so an
//! unattended console cannot change anything. An elevation grants no additional roles. Scripts and
//! other clients need none.
//!
//! Expiry is checked against log time and needs no timer.

use crate::collections::digest::Digest;
use crate::ids::{PrincipalId, Seq};
use crate::level;
use crate::time::LogTime;

pub use crate::compat::aliases::elevation::*;

/// The feature level that introduced elevations and alarms.
pub const ELEVATION_LEVEL: u32 = level::ELEVATION;

/// One principal's temporary write access from a console.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Elevation {
    /// The number that identifies this grant of write access. The console includes it in its
    /// requests.
    pub number: Seq,
    /// The principal who has the write access.
    pub principal: PrincipalId,
    /// The time at which the write access expires.
    pub until: LogTime,
}

impl Elevation {
    /// Returns whether the elevation is still valid at `now`.
    #[doc(alias = "is_valid")]
    pub fn is_good(&self, now: LogTime) -> bool {
        now < self.until
    }

    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { number, principal, until } = self;
        out.start(12);
        out.u64(number.0).str(principal.as_str()).u64(until.0);
        out.finish()
    }
}
