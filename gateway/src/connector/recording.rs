//! Recording and retention of conversations, by the rules of their queues.

use std::time::Duration;

use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

use super::errands::Done;
use super::{Connector, Due};
use crate::ari::Request;
use crate::call::Part;
use crate::config::Config;
use crate::recordings::{Archive, is_drawn, place};

/// Interval between reviews of all files, of which a network share may hold 100,000.
const REVIEW_INTERVAL: Duration = Duration::from_secs(600);

/// Opens the archive, which copies recordings and reports those due for deletion.
pub(super) fn archive(config: &Config, does: UnboundedSender<Done>) -> Archive {
    Archive::open(config.recordings.clone(), move |names| {
        // The connector may have exited.
        let _ = does.send(Done::Over(names));
    })
}

impl Connector {
    pub(super) fn look_up_recording(&self, contact: &str, part: Part) {
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.spawn_request(async move {
            let rules = directory.recording(&part.queue).await;
            let is_on = |share| part.is_wanted || is_drawn(&contact, share);
            let before = || part.place.clone().unwrap_or_else(|| place(&contact));
            let place = rules.filter(|rules| is_on(rules.share)).map(|_| before());
            Some(Done::Recording { contact, part, place })
        });
    }

    /// Queries whether a phone in a recorded conversation has the other party on hold.
    pub(super) fn look_up_phone_hold(&mut self, contact: &str, phone: String) {
        // Keep the request in order with the call's other requests.
        let holds = self.query_bool(contact, Request::holds(&phone));
        let contact = contact.to_owned();
        self.spawn_request(async move {
            // If the connection is lost, the query is repeated later. A wrong result would stop the
            // hold music.
            let holds = holds.await?;
            Some(Done::PhoneHold { contact, phone, holds })
        });
    }

    pub(super) fn review_recordings(&mut self) {
        self.timeline.note(Instant::now() + REVIEW_INTERVAL, Due::Recordings);
        let directory = self.cluster.directory.clone();
        self.spawn_request(async move {
            // Without the rules nothing is deleted until the next review.
            let keep = directory.keep().await.ok()?;
            (!keep.is_empty()).then_some(Done::Keep(keep))
        });
        let directory = self.cluster.directory.clone();
        let site = self.shared.config.site.to_string();
        self.spawn_request(async move {
            // A cluster that has not been upgraded has no erasures.
            let places = directory.erased(&site).await.ok()?;
            (!places.is_empty()).then_some(Done::Erased(places))
        });
    }
}
