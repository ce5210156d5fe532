//! A grant of temporary write access, as returned in replies.

use crate::ids::{PrincipalId, Seq};
use crate::time::LogTime;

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
}
