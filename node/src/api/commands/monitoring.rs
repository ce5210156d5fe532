//! Rejects monitoring and playback requests if the listener's phone does not ring.
//!
//! The state machine knows only which phones are in use by agents. Any other outcome is reported by
//! the ingress that calls the phone, and this node waits for that report.
//!
//! ```text
//!   overhear, play_recording ──▶ the log ──▶ ingress ──▶ phone
//!               ▲                               │
//!               └─ committed or rejected ◀─ `ListenerCalled`
//! ```

use std::time::Duration;

use acd::command::ListenerPhone;
use acd::event::{ContactEvent, Event};
use acd::level;
use acd::rejection::Rejection;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{Answer, answer};
use proto::stored::v1 as stored;
use tonic::Response;

use crate::api::common::intake::rejection_response;
use crate::replica::{ReplicaState, Watch};

/// How long to wait for the ingress to report whether a monitoring supervisor's phone rings. After
/// that the request succeeds, since the phone may still ring. Clients fail over to another node
/// after one second.
const INGRESS_REPORT_TIMEOUT: Duration = Duration::from_millis(900);

/// A pending request to monitor a call, or play a recording, on the requester's phone.
pub(crate) struct PendingMonitorRequest {
    contact: String,
    phone: stored::Phone,
    watch: Watch,
}

impl PendingMonitorRequest {
    /// Starts watching for the ingress's report on whether `phone` rings; call this before
    /// submitting the command. Returns `None` if no ingress would report.
    pub fn new(state: &ReplicaState, contact: &str, phone: Option<&stored::Phone>) -> Option<Self> {
        let (version, watch) = state.watch(acd::Centre::version);
        let phone = phone.filter(|_| version >= level::MONITORING_OUTCOME)?.clone();
        Some(Self { contact: contact.to_owned(), phone, watch })
    }

    /// Waits for the ingress's report, and turns `response` into a rejection if the listener's
    /// phone does not ring.
    pub async fn await_outcome<RT: AsyncRuntime>(
        mut self,
        response: Response<Answer>,
    ) -> Response<Answer> {
        let Some(answer::Answer::Committed(committed)) = &response.get_ref().answer else {
            return response;
        };
        let report = RT::timeout(INGRESS_REPORT_TIMEOUT, self.await_report(committed.index)).await;
        let rejection = |why| {
            let phone = self.phone.name.clone();
            rejection_response(&Rejection::PhoneSilent { phone, why })
        };
        match report {
            Ok(Some(ListenerPhone::Busy)) => rejection("the phone is on another call"),
            Ok(Some(ListenerPhone::Unreachable)) => rejection("the phone is off or unreachable"),
            Ok(Some(ListenerPhone::Rings) | None) | Err(_) => response,
        }
    }

    /// Waits for the ingress's report on the listener's phone, after log index `request_index`.
    /// Returns `None` if the event stream ends.
    async fn await_report(&mut self, request_index: u64) -> Option<ListenerPhone> {
        loop {
            let entry = self.watch.next().await.ok()?;
            let report =
                entry.events.iter().filter(|_| entry.index > request_index).find_map(|event| {
                    let Event::Contact { contact, what } = event else { return None };
                    let ContactEvent::ListenerCalled { phone, outcome } = what else { return None };
                    let is_this = contact.as_str() == self.contact
                        && phone.name.as_str() == self.phone.name
                        && phone.site.as_str() == self.phone.site;
                    is_this.then_some(*outcome)
                });
            if report.is_some() {
                return report;
            }
        }
    }
}
