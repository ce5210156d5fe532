//! The limit on a plan's size in clusters of earlier releases.

use acd::level;
use acd::limits::REQUESTS_MAX;
use i18n::tr;

use crate::failure::{ErrorCode, Failure};

/// Rejects a plan that a cluster below feature level 5 would stop half way. Such a cluster accepts
/// a limited number of requests from all clients together, so the attempt would also block all
/// administration for ten minutes.
pub(super) fn check_size(feature_level: u32, changes: usize) -> Result<(), Failure> {
    if feature_level >= level::PRINCIPAL_QUOTAS || changes < REQUESTS_MAX {
        return Ok(());
    }
    Err(Failure::new(
        ErrorCode::Precondition,
        tr!("error-nothing-changed"),
        tr!("apply-rate-limit-cause", changes, max = REQUESTS_MAX),
        tr!("apply-rate-limit-remedy"),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oversized_plan_is_rejected_only_below_level_5() {
        assert!(check_size(4, REQUESTS_MAX - 1).is_ok());
        assert_eq!(check_size(4, REQUESTS_MAX).unwrap_err().code, ErrorCode::Precondition);
        assert!(check_size(level::PRINCIPAL_QUOTAS, acd::limits::AGENTS_MAX).is_ok());
    }
}
