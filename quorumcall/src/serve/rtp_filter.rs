//! Loads the packet filter against crashed calls' audio, and raises an alarm while it is inactive.

use std::path::Path;
use std::time::Duration;

use asterisk_setup::RtpFilter;
use gateway::ServicesConfig;
use i18n::tr;
use node::program::say;
use rustix::process::geteuid;
use tokio::task::spawn_blocking;
use upstream::service_health::{FailureKind, ServiceKind};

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
            let checked = filter.clone();
            let check = spawn_blocking(move || {
                if may_load && !checked.is_active().unwrap_or(false) {
                    checked.load(!is_root);
                }
                checked.is_active()
            });
            if matches!(check.await, Ok(Ok(true))) {
                health.report_success();
            } else {
                if !matches!(health.last_outcome(), Some(Err(_))) {
                    say(&tr!("serve-rtp-filter-missing", path = filter.path.display()));
                }
                health.report_failure(FailureKind::Rejected, "the packet filter is not loaded");
            }
            may_load = is_root;
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    });
}
