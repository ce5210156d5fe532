//! Recording and retention of conversations, by the rules of their queues.

use std::time::Duration;

use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::ari::{Request, key_log};
use crate::call::NewPart;
use crate::config::ConnectorConfig;
use crate::recordings::{Archive, is_sampled, name_prefix};

/// Interval between scans of all recording files for copying and retention. A network share may
/// hold 100,000 such files.
const REVIEW_INTERVAL: Duration = Duration::from_secs(600);

/// Opens the recording archive, which copies call recordings. The archive sends the names of
/// expired recordings to `sender` for deletion.
pub(super) fn open_archive(
    config: &ConnectorConfig,
    sender: UnboundedSender<BackgroundResult>,
) -> Archive {
    Archive::open(config.recordings.clone(), move |names| {
        // The connector may have exited.
        let _ = sender.send(BackgroundResult::ExpiredRecordings(names));
    })
}

impl Connector {
    pub(super) fn look_up_recording(&self, contact: &str, part: NewPart) {
        let contact = contact.to_owned();
        self.spawn_lookup(|directory| async move {
            let rules = directory.recording_rules(&part.queue).await;
            let is_on = |share| part.is_wanted || is_sampled(&contact, share);
            let before = || part.prefix.clone().unwrap_or_else(|| name_prefix(&contact));
            let prefix = rules.filter(|rules| is_on(rules.share)).map(|_| before());
            Some(BackgroundResult::RecordingDecision { contact, part, prefix })
        });
    }

    /// Queries whether a phone in a recorded conversation has the other party on hold.
    pub(super) fn look_up_phone_hold(&mut self, contact: &str, phone: String) {
        // Keep the request in order with the call's other requests.
        let is_holding = self.query_bool(contact, Request::check_hold(&phone));
        let contact = contact.to_owned();
        self.spawn_request(async move {
            // If the connection is lost, the query is repeated later. A wrong result would stop the
            // hold music.
            let is_holding = is_holding.await?;
            Some(BackgroundResult::PhoneHold { contact, phone, is_holding })
        });
    }

    pub(super) fn read_key_log(&mut self, contact: &str, phone: String) {
        let request = key_log::start_and_read(&phone, &self.context.config.recordings.pause_key);
        let (response, contact) = (self.read_variable(contact, request), contact.to_owned());
        self.spawn_request(async move {
            // Without a response, the next connection or the part's upload reads the log.
            let Some(digits) = key_log::parse(&response.await?).map(str::to_owned) else {
                tracing::warn!(contact, "the pause key will not survive an outage; run `gateway setup`, and load app_dtmfstore, func_evalexten and func_global");
                return None;
            };
            Some(BackgroundResult::KeyLog { contact, phone, digits })
        });
    }

    pub(super) fn review_recordings(&mut self) {
        self.timeline.schedule(Instant::now() + REVIEW_INTERVAL, Scheduled::ReviewRecordings);
        self.spawn_lookup(|directory| async move {
            // Without the rules nothing is deleted until the next review.
            directory.retention().await.ok().map(BackgroundResult::Retention)
        });
        self.review_erasures();
    }
}
