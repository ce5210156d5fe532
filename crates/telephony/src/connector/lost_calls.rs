//! Reports calls that the cluster still tracks but Asterisk no longer has.
//!
//! A call that began before the running Asterisk started was lost with the previous process. It is
//! reported as interrupted, so that the caller keeps their place for a redial or a rescue callback.
//! Any other missing call ended while only the connector was away, and is reported as a hang-up.
//!
//! The cluster may offer a lost call before the report commits, and an offer does not say whether
//! the contact has become a callback. Such offers are withheld until the cluster's list of calls
//! settles that, so that no agent's phone rings for a dead call.

use std::collections::{HashMap, HashSet};

use acd::reply::Verdict;
use client::{ClientError, Committed};
use futures::stream;
use jiff::Timestamp;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::commands_client::CommandsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp, Interrupted};
use proto::stored::v1::contact_event::Event as Happened;
use serde_json::Value;
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::Connector;
use super::background_requests::BackgroundResult;
use super::nodes::ClusterAccess;

/// Tracks which calls were lost with an earlier Asterisk process.
#[derive(Debug, Default)]
pub(super) struct LostCalls {
    /// When the running Asterisk started, by its own clock.
    asterisk_started: Option<Timestamp>,
    /// The contacts whose calls are known to be lost, each with the withheld events of its current
    /// offers.
    withheld: HashMap<String, Vec<Happened>>,
    /// The interrupted contacts that have been reported, or whose report is in flight. They stay
    /// live in the cluster until the caller's place expires.
    reported: HashSet<String>,
}

impl LostCalls {
    /// Forgets the contacts that are not among the live `calls`, and the reports that have had no
    /// lasting effect, because the cluster is routing their calls again.
    ///
    /// Returns the withheld events of the forgotten contacts, which may be callbacks by now.
    fn retain(&mut self, calls: &[api::ContactStatus]) -> Vec<(String, Vec<Happened>)> {
        let is_routed = |call: &api::ContactStatus| {
            call.channel() == stored::Channel::Voice && matches!(&*call.stage, "queued" | "offered")
        };
        let live: HashMap<_, _> = calls.iter().map(|call| (&call.id, call)).collect();
        self.reported.retain(|contact| live.get(contact).is_some_and(|call| !is_routed(call)));
        self.withheld.extract_if(|contact, _| !live.contains_key(contact)).collect()
    }

    /// Withholds `event` if the call of `contact` is lost, and otherwise returns it.
    fn withhold(&mut self, contact: &str, event: Happened) -> Option<Happened> {
        let Some(events) = self.withheld.get_mut(contact) else { return Some(event) };
        match event {
            Happened::BecameCallback(_) | Happened::Closed(_) => _ = self.withheld.remove(contact),
            Happened::Queued(_) | Happened::StrandedUntilMs(_) => events.clear(),
            event => events.push(event),
        }
        None
    }

    fn is_interrupted(&self, call: &api::ContactStatus) -> bool {
        let times = began_at(call).zip(self.asterisk_started);
        self.withheld.contains_key(&call.id)
            || times.is_some_and(|(began, started)| began < started.as_second())
    }
}

/// The outcome of reporting an interrupted call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InterruptionReport {
    Accepted,
    /// The cluster does not accept the report, for example below feature level 5. The call must be
    /// ended instead.
    Rejected,
    /// The cluster did not respond.
    Unanswered,
}

/// Returns when the customer's channel was created, in seconds since the Unix epoch.
///
/// An inbound call's id is its channel's, `[SYSTEM-]SECONDS.NUMBER[.vVISIT]`. The channel of a
/// callback or outbound call is created after the offer.
fn began_at(call: &api::ContactStatus) -> Option<i64> {
    if call.channel() != stored::Channel::Voice {
        return i64::try_from(call.with.as_ref()?.offered_ms / 1_000).ok();
    }
    let (seconds, rest) = call_of(&call.id).rsplit('-').next()?.split_once('.')?;
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    seconds.parse().ok().filter(|_| rest.split(".v").all(is_number))
}

/// Returns the id of a contact's call. The contact of a caller in a flow is `CALL.ivr-N`.
fn call_of(contact: &str) -> &str {
    contact.rsplit_once(".ivr-").map_or(contact, |(call, _)| call)
}

/// Reads the start time from Asterisk's response to `GET /asterisk/info?only=status`.
pub(super) fn parse_start_time(body: &str) -> Option<Timestamp> {
    let info: Value = serde_json::from_str(body).ok()?;
    info["status"]["startup_time"].as_str()?.parse().ok()
}

impl Connector {
    /// Records when Asterisk started. If it has restarted, drops the calls whose customers were on
    /// the line, without reporting hang-ups.
    pub(super) fn on_asterisk_start_time(&mut self, started: Timestamp) {
        if self.lost_calls.asterisk_started.replace(started).is_none_or(|known| known == started) {
            return;
        }
        self.unqueued.on_asterisk_restarted();
        let on_line = self.calls.iter().filter(|(_, call)| call.line().is_some());
        let lost = on_line.filter(|(_, call)| call.is_from_earlier_connection());
        for contact in lost.map(|(contact, _)| contact.clone()).collect::<Vec<_>>() {
            self.remove_call(&contact);
            self.lost_calls.withheld.insert(contact, Vec::new());
        }
    }

    /// Reports each of `calls` that has no call on this connector, as interrupted or as hung up.
    /// `calls` are the live contacts that the cluster attributes to this connector.
    pub(super) fn report_lost_calls(&mut self, calls: &[api::ContactStatus]) {
        for (contact, events) in self.lost_calls.retain(calls) {
            events.into_iter().for_each(|event| self.deliver_to_call(&contact, event));
        }
        for call in calls {
            if !self.lost_calls.is_interrupted(call) {
                self.hang_up_lost(call.id.clone());
            } else if !self.has_live_call(&call.id)
                && self.lost_calls.reported.insert(call.id.clone())
            {
                // An earlier offer may have created a callback's placeholder. The streams would
                // claim that call as soon as the cluster strands it.
                self.with_call(&call.id, |call| call.apply_verdict(Verdict::Closed));
                self.lost_calls.withheld.entry(call.id.clone()).or_default();
                let (cluster, contact) = (self.cluster.clone(), call.id.clone());
                self.spawn_request(async move {
                    let report = cluster.report_interrupted(&contact).await;
                    Some(BackgroundResult::Interrupted { contact, report })
                });
            }
        }
    }

    /// Returns `event`, unless the call of `contact` is lost. An offer of such a contact requests
    /// the cluster's list of calls, which leads to a report or releases the offer.
    pub(super) fn withhold_if_lost(&mut self, contact: &str, event: Happened) -> Option<Happened> {
        if self.calls.contains_key(contact) {
            return Some(event);
        }
        let is_offer = matches!(event, Happened::Offered(_));
        let event = self.lost_calls.withhold(contact, event);
        if is_offer && event.is_none() {
            self.list_cluster_calls();
        }
        event
    }

    /// Requests the live contacts that the cluster attributes to this connector.
    pub(super) fn list_cluster_calls(&self) {
        let site = self.context.config.site.as_str().to_owned();
        let name = self.cluster.name.clone();
        self.spawn_lookup(|directory| async move {
            match directory.calls_of(&name, &site).await {
                Ok(calls) => Some(BackgroundResult::ClusterCalls(calls)),
                Err(error) => {
                    tracing::warn!(%error, "failed to list the cluster's calls");
                    None
                }
            }
        });
    }

    pub(super) fn on_interruption_report(&mut self, contact: String, report: InterruptionReport) {
        match report {
            InterruptionReport::Accepted => {}
            InterruptionReport::Rejected => self.hang_up_lost(contact),
            // The next reconciliation repeats the report.
            InterruptionReport::Unanswered => _ = self.lost_calls.reported.remove(&contact),
        }
    }

    /// Reports a hang-up for the live `contact`, unless it still has a call on this connector.
    pub(super) fn hang_up_lost(&mut self, contact: String) {
        if !self.has_live_call(&contact) {
            tracing::info!(contact, "call ended while the connector was disconnected");
            self.submit(Command::HangUp(HangUp { contact }));
        }
    }

    fn has_live_call(&self, contact: &str) -> bool {
        self.calls.get(contact).is_some_and(|call| !call.is_awaiting_callback())
            || self.consultations.contains_key(contact)
            // The caller's own report or enqueue decides what becomes of the contact.
            || call_of(contact) != contact
                && (self.unqueued.contains(call_of(contact)) || self.calls.contains_key(call_of(contact)))
    }
}

impl ClusterAccess {
    /// Reports that the call of `contact` was lost with its PBX.
    ///
    /// The report bypasses the ingress streams. They are closed while Asterisk is down, so that the
    /// cluster assigns no calls to this connector.
    pub(super) async fn report_interrupted(&self, contact: &str) -> InterruptionReport {
        let command = Some(Command::Interrupted(Interrupted { contact: contact.to_owned() }));
        let command =
            Some(stored::submission::Command::Contact(stored::ContactCommand { command }));
        let principal = self.name.clone();
        let submission = stored::Submission { principal, command, ..Default::default() };
        let result: Result<Committed, _> =
            self.client.command(|channel| submit(channel, submission.encode_to_vec())).await;
        match result {
            Ok(_) => {
                tracing::info!(contact, "reported a call that was lost with its Asterisk");
                InterruptionReport::Accepted
            }
            Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => {
                InterruptionReport::Unanswered
            }
            Err(error) => {
                tracing::info!(contact, %error, "cluster rejected the report of an interrupted call");
                InterruptionReport::Rejected
            }
        }
    }
}

/// Submits one encoded command to one node.
async fn submit(channel: Channel, submission: Vec<u8>) -> Result<Response<api::Answer>, Status> {
    let command =
        api::submit_request::Command { submission: submission.into(), ..Default::default() };
    let requests = stream::iter([api::SubmitRequest { commands: vec![command] }]);
    let mut responses = CommandsClient::new(channel).submit(requests).await?.into_inner();
    let outcome = responses.message().await?.and_then(|mut response| response.outcomes.pop());
    let answer = outcome.and_then(|outcome| outcome.answer);
    answer.map(Response::new).ok_or_else(|| Status::unavailable("the node closed the stream"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn inbound(id: &str) -> api::ContactStatus {
        let channel = stored::Channel::Voice.into();
        api::ContactStatus { id: id.to_owned(), channel, ..Default::default() }
    }

    fn after_restart() -> LostCalls {
        let info = r#"{"status":{"startup_time":"2026-12-20T08:07:58.250+0200"}}"#;
        let asterisk_started = parse_start_time(info);
        assert_eq!(asterisk_started.map(Timestamp::as_second), Some(1_797_746_878));
        LostCalls { asterisk_started, ..LostCalls::default() }
    }

    #[test]
    fn only_calls_older_than_asterisk_are_interrupted() {
        let lost = after_restart();
        for id in
            ["pbx-1-1797746877.12", "1797746000.0", "kyiv-1797746000.3.v2", "1797746000.0.ivr-7"]
        {
            assert!(lost.is_interrupted(&inbound(id)), "{id}");
        }
        for id in ["kyiv-1797746878.0", "kyiv-1797749999.1.v2", "drill-7", "kyiv-1.x"] {
            assert!(!lost.is_interrupted(&inbound(id)), "{id}");
        }
    }

    #[test]
    fn lost_call_is_reported_again_if_it_is_requeued() {
        let mut lost = after_restart();
        lost.reported.extend(["stranded", "queued", "offered", "closed"].map(String::from));
        let live = ["stranded", "queued", "offered"]
            .map(|stage| api::ContactStatus { stage: stage.into(), ..inbound(stage) });
        lost.retain(&live);
        assert_eq!(lost.reported, HashSet::from(["stranded".to_owned()]));
    }

    #[test]
    fn withheld_offer_is_released_only_for_a_callback() {
        let offer = |token| {
            Happened::Offered(stored::contact_event::Offered { token, ..Default::default() })
        };
        let mut lost = after_restart();
        assert_eq!(lost.withhold("other", offer(1)), Some(offer(1)));
        for contact in ["call", "listed-callback", "announced-callback"] {
            lost.withheld.insert(contact.to_owned(), Vec::new());
            for event in [offer(1), Happened::StrandedUntilMs(0), offer(2)] {
                assert_eq!(lost.withhold(contact, event), None);
            }
        }
        lost.withhold("announced-callback", Happened::BecameCallback(Default::default()));
        assert_eq!(lost.withhold("announced-callback", offer(3)), Some(offer(3)));
        let released = lost.retain(&[inbound("call")]);
        assert_eq!(released, [("listed-callback".to_owned(), vec![offer(2)])]);
        assert_eq!(lost.withhold("call", offer(4)), None);
    }

    #[test]
    fn callback_is_judged_by_its_offer_rather_than_its_id() {
        let callback = |offered_ms| api::ContactStatus {
            channel: stored::Channel::Callback.into(),
            with: Some(stored::Engagement { offered_ms, ..Default::default() }),
            ..inbound("kyiv-1797740000.0")
        };
        assert!(after_restart().is_interrupted(&callback(1_797_746_000_000)));
        assert!(!after_restart().is_interrupted(&callback(1_797_747_000_000)));
    }
}
