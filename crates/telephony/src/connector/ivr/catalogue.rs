//! The connector's copy of the IVR flows and their opening hours.
//!
//! Sessions use only this copy, so they continue without a quorum, and without any node.

use std::collections::BTreeSet;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use acd::codec::calendar_from_stored;
use acd::config::Calendar;
use acd::features::ivr::{Action, Speech};
use acd::features::ivr::{Flow, FlowEntry};
use acd::ids::CalendarId;
use acd::time::LogTime;
use proto::api::v1 as api;
use tokio::time::Instant;

use super::IvrEvent;
use crate::connector::background_requests::BackgroundResult;
use crate::connector::{Connector, Scheduled};

/// The delay between requests for the flows. A response is tiny unless a flow has changed.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct Catalogue {
    /// Whether the first request for the flows has ended, successfully or not.
    pub is_initialised: bool,
    version: Option<u64>,
    flows: HashMap<String, Arc<Flow>>,
    calendars: HashMap<CalendarId, Calendar>,
}

impl Catalogue {
    pub fn flow(&self, id: &str) -> Option<Arc<Flow>> {
        self.flows.get(id).cloned().or_else(|| super::voicemail::flow_for(id).map(Arc::new))
    }

    /// Returns the languages other than English in which flows read values, in Asterisk's notation.
    fn spoken_languages(&self) -> BTreeSet<String> {
        let is_value = |it: &Speech| !matches!(it, Speech::Prompt { .. } | Speech::Sound { .. });
        let flows = self
            .flows
            .values()
            .filter(|flow| flow.steps.iter().flat_map(|it| &it.play).any(is_value));
        let languages = flows.flat_map(|flow| {
            let chosen = flow.steps.iter().filter_map(|step| match &step.action {
                Action::SetLanguage { language, .. } => Some(language),
                _ => None,
            });
            chosen.chain(&flow.language)
        });
        languages
            .filter(|it| !it.as_str().starts_with("en"))
            .map(|it| it.as_str().replace('-', "_"))
            .collect()
    }

    /// Returns whether a calendar is open by this host's clock. Like a queue's calendar, it counts
    /// as open when its hours are unknown.
    pub fn is_open(&self, id: &CalendarId) -> bool {
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
        self.calendars.get(id).is_none_or(|calendar| calendar.is_open(LogTime(now)))
    }

    fn update(&mut self, response: api::ListFlowsResponse) {
        if self.version.replace(response.version) == Some(response.version) {
            return;
        }
        let flows = response.flows.into_iter().filter_map(|stored| {
            let id = stored.flow.as_ref()?.id.clone();
            // A later release may have steps that this one cannot run.
            let entry = FlowEntry::try_from(stored)
                .inspect_err(|error| tracing::error!(flow = id, %error, "cannot run the IVR flow"));
            Some((id, entry.ok()?.flow))
        });
        self.flows = flows.collect();
        // Nodes send only validated calendars.
        let calendars = response.calendars.into_iter().flat_map(calendar_from_stored);
        self.calendars = calendars.map(|calendar| (calendar.id.clone(), calendar)).collect();
        if !self.flows.is_empty() {
            tracing::info!(flows = self.flows.len(), "loaded the IVR flows");
        }
    }
}

impl Connector {
    pub(super) fn poll_flows(&self) {
        let (client, known_version) = (self.cluster.client.clone(), self.ivr.catalogue.version);
        self.spawn_request(async move {
            let request = api::ListFlowsRequest { linearizable: false, known_version };
            let response = client.ask(request).await;
            let response =
                response.inspect_err(|error| tracing::debug!(%error, "failed to list IVR flows"));
            Some(BackgroundResult::Ivr(IvrEvent::Flows(response.ok().map(Box::new))))
        });
    }

    /// Updates the flows, or keeps them if no node responded. Schedules the next request.
    pub(super) fn on_flows(&mut self, response: Option<api::ListFlowsResponse>) {
        self.timeline.schedule(Instant::now() + POLL_INTERVAL, Scheduled::Ivr(IvrEvent::PollFlows));
        self.ivr.catalogue.is_initialised = true;
        if let Some(response) = response {
            self.ivr.catalogue.update(response);
            self.check_sounds(self.ivr.catalogue.spoken_languages());
        }
    }
}
