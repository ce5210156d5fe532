//! The change from the domain-wide cookies of release 0.1.6 to host-only cookies.
//!
//! Until the upgrade is finalised, a browser may fail over to a gateway of that release, so all
//! gateways keep its cookies. A new cluster never reads them.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// The feature level from which cookies are host-only, and nodes provide the key for tickets.
const HOST_ONLY_LEVEL: u32 = acd::level::CALL_PRIVACY;
/// The longest time that a session can outlast the finalisation, with all its extensions.
const MIGRATION_PERIOD: Duration = Duration::from_millis(2 * acd::limits::SESSION_MAX.0);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CookiePhase {
    /// Only legacy cookies are read and written.
    Legacy,
    /// Legacy cookies are read until they have been replaced.
    Migrating,
    /// Legacy cookies are ignored, since any server in the domain can set them.
    HostOnly,
}

/// Derives the [`CookiePhase`] from the cluster's feature level. Clones share their state.
#[derive(Clone, Debug, Default)]
pub(crate) struct CookieUpgrade {
    /// 0 until a node has responded.
    feature_level: Arc<AtomicU32>,
    last_legacy: Arc<Mutex<Option<Instant>>>,
}

impl CookieUpgrade {
    pub fn new(feature_level: Arc<AtomicU32>) -> Self {
        Self { feature_level, last_legacy: Arc::default() }
    }

    /// Returns the current phase. Call it regularly: the migration period starts with the last call
    /// before the finalisation.
    pub fn phase(&self) -> CookiePhase {
        // Poisoning is harmless: the value is replaced as a whole.
        let mut last_legacy = self.last_legacy.lock().unwrap_or_else(PoisonError::into_inner);
        if (1..HOST_ONLY_LEVEL).contains(&self.feature_level.load(Ordering::Relaxed)) {
            *last_legacy = Some(Instant::now());
            CookiePhase::Legacy
        } else if last_legacy.is_some_and(|at| at.elapsed() < MIGRATION_PERIOD) {
            CookiePhase::Migrating
        } else {
            CookiePhase::HostOnly
        }
    }
}

impl PartialEq for CookieUpgrade {
    fn eq(&self, other: &Self) -> bool {
        self.phase() == other.phase()
    }
}

impl Eq for CookieUpgrade {}

#[cfg(test)]
impl CookieUpgrade {
    pub fn in_phase(phase: CookiePhase) -> Self {
        let level =
            if phase == CookiePhase::Legacy { HOST_ONLY_LEVEL - 1 } else { HOST_ONLY_LEVEL };
        let last_legacy = (phase == CookiePhase::Migrating).then(Instant::now);
        Self { feature_level: Arc::new(level.into()), last_legacy: Arc::new(last_legacy.into()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn legacy_cookies_are_read_only_for_a_day_after_finalisation() {
        let level = Arc::new(AtomicU32::new(0));
        let upgraded = CookieUpgrade::new(level.clone());
        assert_eq!(upgraded.phase(), CookiePhase::HostOnly);
        level.store(6, Ordering::Relaxed);
        assert_eq!(upgraded.phase(), CookiePhase::Legacy);
        level.store(7, Ordering::Relaxed);
        assert_eq!(CookieUpgrade::new(level).phase(), CookiePhase::HostOnly, "a new cluster");
        tokio::time::advance(Duration::from_hours(23)).await;
        assert_eq!(upgraded.phase(), CookiePhase::Migrating);
        tokio::time::advance(Duration::from_hours(1)).await;
        assert_eq!(upgraded.phase(), CookiePhase::HostOnly);
    }
}
