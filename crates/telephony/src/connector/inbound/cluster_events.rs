//! Handles cluster events about calls and agents.

use acd::reply::Verdict;
use client::{ClientError, Committed, IngressUpdate};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp};
use proto::stored::v1::contact_event::{Event as Happened, Overheard};
use tokio::time::Instant;

use crate::ari::Request;
use crate::call::Call;
use crate::connector::Connector;
use crate::phone_agents::PhoneAgentEvent;
use crate::requester::ListenRequester;

impl Connector {
    pub(in crate::connector) fn on_cluster_event(&mut self, news: IngressUpdate) {
        match news {
            IngressUpdate::Attached { endpoint, streams } => {
                tracing::info!(endpoint, streams, "connected to the cluster");
                self.phones.remote.on_cluster_connected(self.streams.on_attached());
                self.discover_nodes();
                self.unqueued.on_attached();
                self.send_caller_reports();
                if streams == 1 {
                    // The cluster may have been restored from a backup.
                    self.capacity_reports.committed = None;
                    self.report_trunk();
                    // The last reconciliation may have had no response, or one from the other side
                    // (cluster or island).
                    self.find_lost_calls();
                }
            }
            IngressUpdate::Detached { endpoint, why, streams } => {
                tracing::warn!(endpoint, why, streams, "lost a stream to the cluster");
                if streams == 0 {
                    self.calls.values_mut().for_each(Call::on_cluster_lost);
                    self.phones.remote.on_cluster_lost();
                }
            }
            IngressUpdate::Answered { tag, command, result } => {
                self.streams.mark_answered(tag);
                self.on_cluster_response(command, result);
                self.streams.end_retry();
            }
            // Already delivered by the previous streams.
            IngressUpdate::Happened { index, .. } | IngressUpdate::Verdict { index, .. }
                if self.streams.is_repeated(index) => {}
            IngressUpdate::Happened { index, event } => {
                self.streams.mark_delivered(index);
                if let Some(what) = event.event {
                    self.happened(&event.contact, what);
                }
            }
            IngressUpdate::Verdict { contact, verdict, .. } => {
                tracing::debug!(contact, ?verdict);
                match self.consultations.get(&contact).cloned() {
                    Some(about) => {
                        self.with_call(&about, |call| {
                            call.apply_consult_verdict(&contact, verdict)
                        });
                    }
                    None => self.on_call_verdict(contact, verdict),
                }
            }
        }
    }

    fn on_call_verdict(&mut self, contact: String, verdict: Verdict) {
        let was_bridged = self.calls.get(&contact).and_then(Call::bridged_token).is_some();
        self.with_call(&contact, |call| call.apply_verdict(verdict));
        if was_bridged && !self.calls.contains_key(&contact) {
            // After an island's merge, the conversation's record waits for this report.
            self.submit(Command::HangUp(HangUp { contact }));
        }
    }

    fn on_cluster_response(&mut self, command: Command, result: Result<Committed, ClientError>) {
        if result.is_ok() {
            self.sides.record_executed();
            self.reconciliation.note_quorum();
            self.admission.confirm(Instant::now());
        }
        if let Command::HangUp(HangUp { contact }) = &command
            && (result.is_ok() || !self.calls.contains_key(contact))
        {
            self.streams.forget_hang_up(contact);
        }
        if self.sides.is_switching() && self.is_unanswered_enqueue(&command, &result) {
            // Retry, so that no caller is rejected just before the other side can serve them.
            return self.submit(command);
        }
        self.on_caller_response(&command, &result);
        if self.retry_corrected_enqueue(&command, &result)
            || self.on_flow_response(&command, &result)
        {
            return;
        }
        self.report_rejected_enqueue(&command, &result);
        if let Some(contact) = command_contact_id(&command) {
            let about = self.consultations.get(contact).cloned();
            let contact = about.unwrap_or_else(|| contact.to_owned());
            self.with_call(&contact, |call| call.on_command_result(command, result));
        }
    }

    /// Returns whether `command` is an enqueue that got no response from the cluster, and its call
    /// is still tracked. This includes callers who have since hung up, since they must be counted
    /// in the statistics.
    fn is_unanswered_enqueue(
        &self,
        command: &Command,
        result: &Result<Committed, ClientError>,
    ) -> bool {
        let Command::Enqueue(new) = command else { return false };
        matches!(result, Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }))
            && self.calls.contains_key(&new.contact)
    }

    pub(in crate::connector) fn happened(&mut self, contact: &str, what: Happened) {
        match &what {
            Happened::Closed(record) => tracing::debug!(contact, closed = ?record.outcome()),
            // The digits may be a PIN.
            Happened::DtmfRequested(_) => tracing::debug!(contact, "DTMF requested"),
            what => tracing::debug!(contact, happened = ?what),
        }
        if let Happened::RecordingPlayed(played) = what {
            // The contact may have closed long ago.
            return self.play_recording(contact, played);
        }
        if let Some(log) = &mut self.queue_log
            && !self.consultations.contains_key(contact)
        {
            log.record(contact, &what, self.calls.get(contact).and_then(Call::caller_number));
        }
        if self.reject_if_busy(contact, &what) {
            return;
        }
        if let Some(about) = self.consultations.get(contact).cloned() {
            if let Happened::Overheard(Overheard { phone: Some(phone), .. }) = what {
                // Consultations cannot be monitored.
                let mut requester =
                    ListenRequester::new(contact, phone, self.context.config.site.as_str());
                return self
                    .submit_phone_report(requester.report(stored::ListenerPhone::Unreachable));
            }
            return self.with_call(&about, |call| call.happened(contact, what));
        }
        if let Some(what) = self.withhold_if_lost(contact, what) {
            self.deliver_to_call(contact, what);
        }
    }

    /// Passes a cluster event to the contact's call. Creates the call of an outbound contact or an
    /// offered callback.
    pub(in crate::connector) fn deliver_to_call(&mut self, contact: &str, what: Happened) {
        let is_outgoing = |new: &stored::contact_event::Enqueued| {
            new.channel() == stored::Channel::Outgoing && !self.calls.contains_key(contact)
        };
        if matches!(&what, Happened::Enqueued(new) if is_outgoing(new)) {
            self.streams.current.hold(contact, None);
            self.calls
                .insert(contact.to_owned(), Call::desktop_outbound(self.context.clone(), contact));
        }
        let is_offered =
            matches!(what, Happened::Offered(_) | Happened::Ring(_) | Happened::Accepted(_));
        if !self.calls.contains_key(contact) && is_offered {
            // A callback requested before this connector started.
            self.streams.current.hold(contact, None);
            self.calls
                .insert(contact.to_owned(), Call::restore_callback(self.context.clone(), contact));
        }
        self.with_call(contact, |call| call.happened(contact, what));
    }

    pub(in crate::connector) fn on_phone_agent_event(&mut self, news: PhoneAgentEvent) {
        match news {
            PhoneAgentEvent::Outcome { line, succeeded } => {
                self.answer_feature_code(line, succeeded)
            }
            // Another agent is using the phone by now.
            PhoneAgentEvent::Availability { agent, phone, ready: false }
                if self
                    .phones
                    .agents
                    .agent_at(&phone)
                    .is_some_and(|occupant| occupant != agent) => {}
            PhoneAgentEvent::Availability { agent, phone, ready } => {
                self.phones.agents.record_lamp(&phone, ready);
                if ready {
                    let site = self.context.config.site.as_str().to_owned();
                    self.check_ready(vec![(agent, stored::Phone { name: phone.clone(), site })]);
                }
                self.request(Request::set_lamp(&format!("ready-{phone}"), ready));
            }
            PhoneAgentEvent::SessionEnded { agent } => self.phones.agents.remove_ended(&agent),
        }
    }
}

fn command_contact_id(command: &Command) -> Option<&str> {
    Some(match command {
        Command::Enqueue(command) => &command.contact,
        Command::HangUp(command) => &command.contact,
        Command::Bridged(command) => &command.contact,
        Command::BridgeFailed(command) => &command.contact,
        Command::BridgeFailedBecause(command) => &command.contact,
        Command::RequestCallback(command) => &command.contact,
        Command::ReportControls(command) => &command.contact,
        Command::SetRecording(command) => &command.contact,
        Command::WithdrawCallback(command) => &command.contact,
        Command::LeaveQueue(command) => &command.contact,
        Command::FinishFlow(command) => &command.contact,
        Command::PickUp(command) => &command.contact,
        _ => return None,
    })
}
