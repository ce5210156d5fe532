//! Loads the packet filter against crashed calls' audio, and raises an alarm while it is inactive.

use std::path::Path;
use std::time::Duration;

use asterisk_setup::RtpFilter;
use gateway::ServicesConfig;
use i18n::tr;
use node::program::say;
use rustix::process::geteuid;
use tokio::task::spawn_blocking;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind};

/// A reload of the firewall can remove the filter at any time.
const CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// Starts to monitor the filter of the site in `dir`, if the site has a PBX. `has_used_sudo` is set
/// if this start has set up Asterisk, so that the user's password is cached.
pub fn monitor(dir: &Path, config: &ServicesConfig, has_used_sudo: bool) {
    let (Some(connector), Some(filter)) = (&config.connector, RtpFilter::find(dir)) else { return };
    let health = connector.services.register(ServiceKind::PbxFeature, "rtp-filter");
    let is_root = geteuid().is_root();
    tokio::spawn(async move {
        let mut may_load = is_root || has_used_sudo;
        loop {
            check(&filter, may_load, &health).await;
            may_load = is_root;
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    });
}

/// Tests the filter and reports the result to `health`. If `may_load` is set, first loads an inactive
/// filter.
async fn check(filter: &RtpFilter, may_load: bool, health: &ServiceHandle) {
    let checked = filter.clone();
    let is_active = spawn_blocking(move || {
        if may_load && !checked.is_active().unwrap_or(false) {
            checked.load(!geteuid().is_root());
        }
        checked.is_active()
    });
    if matches!(is_active.await, Ok(Ok(true))) {
        return health.report_success();
    }
    if !matches!(health.last_outcome(), Some(Err(_))) {
        say(&tr!("serve-rtp-filter-missing", path = filter.path.display()));
    }
    health.report_failure(FailureKind::Rejected, "the packet filter is not loaded");
}

#[cfg(test)]
mod tests {
    use upstream::service_health::ServiceRegistry;

    use super::*;

    #[tokio::test]
    async fn inactive_filter_is_reported_as_failing() {
        let dir = tempfile::tempdir().unwrap();
        // Outside the range of a filter that the host may have for its own Asterisk.
        std::fs::write(dir.path().join("stale-rtp.nft"), "define rtp_ports = 61000-61100\n")
            .unwrap();
        let health = ServiceRegistry::default().register(ServiceKind::PbxFeature, "rtp-filter");
        check(&RtpFilter::find(dir.path()).unwrap(), false, &health).await;
        assert_eq!(health.last_outcome(), Some(Err(FailureKind::Rejected)));
    }
}
