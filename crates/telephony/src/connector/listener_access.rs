//! Ends monitoring and playback by phone when the user loses access.
//!
//! The connector polls, because access also ends without an event, when a group role expires.

use std::time::Duration;

use tokio::time::{Instant, timeout};

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::call::Call;
use crate::phone_agents::REQUEST_TIMEOUT;

const CHECK_INTERVAL: Duration = Duration::from_secs(2);

impl Connector {
    /// Requests the cluster's decision on each listener, and schedules the next check. Without a
    /// response the listener stays connected, as every call does while the cluster is unreachable.
    pub(super) fn check_listeners(&mut self) {
        self.timeline.schedule(Instant::now() + CHECK_INTERVAL, Scheduled::CheckListeners);
        let monitors = self.calls.values().flat_map(Call::listener_checks);
        for (line, check) in monitors.chain(self.unowned.playbacks.listener_checks()) {
            let client = self.cluster.client.clone();
            self.spawn_request(async move {
                let principal = check.principal.clone();
                let Ok(Ok(decision)) = timeout(REQUEST_TIMEOUT, client.ask(check)).await else {
                    tracing::warn!(principal, "access check failed; the listener stays connected");
                    return None;
                };
                (!decision.is_allowed).then(|| {
                    tracing::info!(principal, "monitoring or playback ended: access was withdrawn");
                    BackgroundResult::ListenerDenied(line)
                })
            });
        }
    }
}
