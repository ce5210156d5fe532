//! Reports callers in IVR flows and greetings, and callers rejected without a quorum.

use std::collections::{HashSet, VecDeque};

use acd::features::ivr::Action;
use acd::ids::QueueId;
use acd::record::LEFT_GREETING_ATTRIBUTE;
use client::{ClientError, Committed};
use ivr::Session;
use proto::stored::v1::contact_command::{Command, HangUp, ReportCaller};
use proto::stored::v1::{CallerState, Enqueue};
use tokio::time::Instant;

use super::Connector;
use super::asterisk::AsteriskState;
use super::inbound::contact_id_of;
use crate::ari::Channel;
use crate::call::{Arrival, Call};

/// Returns the queue that is the fewest steps away from the session's current step.
fn nearest_queue(session: &Session) -> Option<QueueId> {
    let flow = session.flow();
    let (mut steps, mut seen) = (VecDeque::from([session.step()]), HashSet::new());
    while let Some(step) = steps.pop_front() {
        if let Action::Enqueue { queue, .. } | Action::Callback { queue, .. } = &step.action {
            return Some(queue.clone());
        }
        let next = step.action.targets().into_iter().filter_map(|id| flow.position(id));
        steps.extend(next.filter(|at| seen.insert(*at)).map(|at| &flow.steps[at]));
    }
    None
}

impl Connector {
    /// Tracks a caller whose queue is not known yet. Only the numbers are reported, no IVR input.
    fn track_numbers(&mut self, channel: &Channel, state: CallerState) {
        let args = [String::new(), "unknown".to_owned()];
        let Some(mut arrival) = Arrival::new(&self.context, &args, channel) else { return };
        arrival.attributes.clear();
        arrival.name.clear();
        let call =
            Enqueue { queue: String::new(), ..arrival.to_enqueue(&contact_id_of(channel), "") };
        self.unqueued.track(&channel.id, call, state);
    }

    pub(super) fn register_flow_caller(&mut self, channel: &Channel, session: &Session) {
        self.track_numbers(channel, CallerState::Present);
        self.update_flow_caller(channel, session);
    }

    /// Reports the queue for which a caller in a flow is heading, if that has changed.
    pub(super) fn update_flow_caller(&mut self, channel: &Channel, session: &Session) {
        let call = contact_id_of(channel);
        if let Some(queue) = nearest_queue(session) {
            self.unqueued.set_queue(&call, queue.as_str());
        }
        self.send_caller_report(&call);
    }

    /// Reports that the caller of `call` needs no rescue.
    pub(super) fn unregister_caller(&mut self, call: &str) {
        self.unqueued.end(call, CallerState::Left, Instant::now());
        self.send_caller_report(call);
    }

    /// Reports that the caller of `call` hung up during a greeting, which the cluster counts.
    pub(super) fn report_greeting_hang_up(&mut self, call: &str) {
        self.unqueued.mark_unserved(call, LEFT_GREETING_ATTRIBUTE, "abandoned");
        self.unregister_caller(call);
    }

    /// Remembers a call that the admission check has rejected for lack of a quorum.
    pub(super) fn note_refused_caller(&mut self, channel: &Channel) {
        self.track_numbers(channel, CallerState::Unspecified);
        self.unqueued.end(&contact_id_of(channel), CallerState::RefusedToCarrier, Instant::now());
    }

    pub(super) fn send_caller_report(&mut self, call: &str) {
        // Without Asterisk, a renewal would cancel the rescue of a caller who may be gone.
        if matches!(self.asterisk.state, AsteriskState::Connected)
            && !self.cluster.is_island()
            && let Some(report) = self.unqueued.take_report(call)
        {
            self.submit(Command::ReportCaller(ReportCaller { report: Some(report) }));
        }
    }

    /// Submits a call's hang-up, unless the report of its rejection must be committed first.
    pub(super) fn submit_hang_up(&mut self, hang_up: HangUp) {
        if self.cluster.is_island() || !self.unqueued.defer_hang_up(&hang_up.contact) {
            self.submit(Command::HangUp(hang_up));
        }
    }

    /// Sends all due reports.
    pub(super) fn send_caller_reports(&mut self) {
        let is_present = |call: &str, channel: &str| {
            self.calls.contains_key(call) || self.ivr.has_caller(channel)
        };
        for call in self.unqueued.review(is_present) {
            self.send_caller_report(&call);
        }
    }

    /// Reports a caller whose queue is missing or cannot take the call, so that the caller is listed.
    pub(super) fn report_rejected_enqueue(
        &mut self,
        command: &Command,
        result: &Result<Committed, ClientError>,
    ) {
        if let (Command::Enqueue(new), Err(ClientError::Refused { code, .. })) = (command, result)
            && ["unknown", "channel-not-taken", "limit-reached"].contains(&code.as_str())
        {
            self.unqueued.end(&new.contact, CallerState::TurnedAway, Instant::now());
            self.send_caller_report(&new.contact);
        }
    }

    /// Updates the unqueued callers with the response to an enqueue or a report.
    pub(super) fn on_caller_response(
        &mut self,
        command: &Command,
        result: &Result<Committed, ClientError>,
    ) {
        let is_unanswered =
            matches!(result, Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }));
        match command {
            // The enqueue has ended the registration, or the island's merge will.
            Command::Enqueue(new)
                if result.is_ok()
                    || self.calls.get(&new.contact).is_some_and(Call::is_enqueued) =>
            {
                self.unqueued.forget(&new.contact)
            }
            Command::Enqueue(new) if is_unanswered => {
                match self.streams.hang_up_time(&new.contact) {
                    Some(at) => self.unqueued.end(&new.contact, CallerState::Abandoned, at),
                    None => {
                        self.unqueued.end(&new.contact, CallerState::TurnedAway, Instant::now())
                    }
                }
                self.send_caller_report(&new.contact);
            }
            Command::ReportCaller(ReportCaller { report: Some(report) }) => {
                let is_early = matches!(result, Err(ClientError::Refused { code, .. })
                    if ["cut-off", "island-over", "needs-upgrade", "limit-reached"].contains(&code.as_str()));
                let is_final = !is_unanswered && !is_early;
                if self.unqueued.on_response(report, is_final) {
                    self.submit(Command::HangUp(HangUp { contact: report.call.clone() }));
                }
                match result {
                    Err(error) if is_final => {
                        tracing::error!(call = report.call, %error, "cluster rejected a caller report");
                    }
                    // The next status poll repeats the report.
                    Err(_) if is_early => {}
                    _ => self.send_caller_report(&report.call),
                }
            }
            _ => {}
        }
    }
}
