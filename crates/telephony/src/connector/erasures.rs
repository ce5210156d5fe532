//! Deletes erased customers' recordings from the PBX.
//!
//! New erasures are applied promptly, because a restore may lose an erasure after the holders have
//! deleted the last link between the customer and the files. The periodic review applies all
//! erasures again, which retries failed deletions.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::background_requests::BackgroundResult;
use super::{AsteriskState, Connector, Scheduled};
use crate::cluster::directory::{Directory, ErasedRecordings};

/// The pause after a poll, for each page that it read. A long list thus causes no more traffic.
const POLL_PAUSE_PER_PAGE: Duration = Duration::from_secs(10);
/// How often, and at what interval, a review tries to read the erasures with a quorum.
const READ_ATTEMPTS: usize = 12;
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Returns the erased recordings of `site`. When a site returns, its node may be unavailable or
/// behind, so a stale read is only the last resort.
async fn read_erased_recordings(directory: &Directory, site: &str) -> Option<ErasedRecordings> {
    for _ in 0..READ_ATTEMPTS {
        match directory.erased_recordings(site, true).await {
            Ok(erased) => return Some(erased),
            Err(error) => tracing::debug!(%error, "failed to read erasures; will retry"),
        }
        sleep(RETRY_INTERVAL).await;
    }
    // A cluster that has not been upgraded has no erasures. Otherwise, the next review retries.
    let erased = directory.erased_recordings(site, false).await;
    erased
        .inspect_err(|error| tracing::warn!(%error, "cannot read erasures; erased recordings stay on the PBX until a node responds"))
        .ok()
}

impl Connector {
    /// Deletes the recordings of all erasures.
    pub(super) fn review_erasures(&self) {
        let site = self.context.config.site.to_string();
        self.spawn_lookup(|directory| async move {
            let erased = read_erased_recordings(&directory, &site).await?;
            Some(BackgroundResult::ErasedRecordings(Vec::from_iter(erased.names)))
        });
    }

    pub(super) fn poll_erasures(&self) {
        let site = self.context.config.site.to_string();
        self.spawn_lookup(|directory| async move {
            let erased = directory.erased_recordings(&site, false).await;
            let erased = erased.inspect_err(|error| tracing::debug!(%error, "erasure poll failed"));
            Some(BackgroundResult::ErasurePoll(erased.ok()))
        });
    }

    /// Deletes the recordings that were erased since the last successful poll, and schedules the next.
    pub(super) fn on_erasure_poll(&mut self, erased: Option<ErasedRecordings>) {
        let pause = POLL_PAUSE_PER_PAGE * erased.as_ref().map_or(1, |erased| erased.pages);
        self.timeline.schedule(Instant::now() + pause, Scheduled::PollErasures);
        // Only Asterisk can delete the originals.
        let is_connected = matches!(self.asterisk.state, AsteriskState::Connected);
        let Some(ErasedRecordings { names, .. }) = erased.filter(|_| is_connected) else { return };
        if names != self.erased_recordings {
            self.archive.delete(names.difference(&self.erased_recordings).cloned().collect());
            self.erased_recordings = names;
        }
    }
}
