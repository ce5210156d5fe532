//! Runs the flow to which an agent has transferred a call. The channel stays with its call, which
//! receives the result. If the agent has left by then, the caller follows the flow's exit.

use std::time::Duration;

use acd::features::ivr::{Action, Destination};
use ivr::{Attributes, Exit, Instruction, Progress};
use proto::api::v1::GetContactRequest;
use proto::stored::v1::FlowTransfer;
use upstream::contact::decode_attributes;

use super::{FLOW_CALLER, IvrCaller, IvrEvent};
use crate::ari::{Channel, Request};
use crate::call::{FlowEnd, OUTCOME_CONTEXT};
use crate::connector::Connector;
use crate::connector::background_requests::BackgroundResult;
use crate::flow_state::{FLOW_VARIABLE, FlowState, STATE_VARIABLE};
use crate::outbox::Report;

/// The time that a channel needs to leave its bridge, before which the agent could hear it.
const SETTLING_TIME: Duration = Duration::from_millis(500);
/// Leaves most of a contact's notes to its agents.
const NOTE_BYTES_MAX: usize = 200;

pub(super) struct TransferredCaller {
    contact: String,
    channel: Channel,
    flow: FlowTransfer,
    /// The contact's attributes, which the flow's lookups receive.
    pub attributes: Attributes,
    pub is_cancelled: bool,
    /// As in [`FlowEnd`].
    key_timeout: Option<Duration>,
}

impl Connector {
    pub(in crate::connector) fn start_flow_transfer(
        &mut self,
        contact: &str,
        channel: Channel,
        flow: FlowTransfer,
    ) {
        // The response follows the call's earlier requests, which take the caller out of the bridge.
        let state = self.read_variable(contact, Request::get_variable(&channel.id, STATE_VARIABLE));
        let (client, id) = (self.cluster.client.clone(), channel.id.clone());
        let request = GetContactRequest { linearizable: true, contact: contact.to_owned() };
        let caller = TransferredCaller {
            contact: contact.to_owned(),
            channel,
            flow,
            attributes: Attributes::new(),
            is_cancelled: false,
            key_timeout: None,
        };
        self.ivr.transfers.insert(id.clone(), caller);
        self.spawn_request(async move {
            let (state, found) = tokio::join!(state, client.ask(request));
            tokio::time::sleep(SETTLING_TIME).await;
            let attributes = found.ok().map(|found| {
                let closed = found.records.first().map(|record| &record.attributes);
                found
                    .live
                    .as_ref()
                    .map(|live| &live.attributes)
                    .or(closed)
                    .map(|it| decode_attributes(it))
                    .unwrap_or_default()
            });
            Some(BackgroundResult::Ivr(IvrEvent::TransferReady { channel: id, state, attributes }))
        });
    }

    /// Starts the flow, or continues it after a restart. `attributes` is `None` without a quorum.
    pub(super) fn on_transfer_ready(
        &mut self,
        id: &str,
        state: Option<&str>,
        attributes: Option<Attributes>,
    ) {
        let Some(transfer) = self.ivr.transfers.get_mut(id) else { return };
        let mut state: FlowState =
            state.and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default();
        let FlowTransfer { id: transfer_id, destination } = transfer.flow.clone();
        if state.transfer == transfer_id && state.has_ended {
            // A payment must not be repeated because its result was not reported before a restart.
            return self.end_flow_transfer(id, Exit::HangUp, Some(&state.progress));
        }
        let exists =
            !self.ivr.catalogue.is_initialised || self.ivr.catalogue.flow(&destination).is_some();
        let Some(attributes) = attributes.filter(|_| exists && !transfer.is_cancelled) else {
            return self.end_flow_transfer(id, Exit::HangUp, None);
        };
        if state.transfer != transfer_id {
            // A voicemail or a later contact stays with the same customer.
            let customer =
                attributes.get_key_value("customer").map(|(name, id)| (name.clone(), id.clone()));
            let progress = Progress::with_attributes(customer.into_iter().collect());
            let (visit, playback) = (state.visit.wrapping_add(1), state.playback);
            state = FlowState {
                visit,
                playback,
                transfer: transfer_id,
                progress,
                ..Default::default()
            };
        }
        transfer.attributes = attributes;
        let mut channel = transfer.channel.clone();
        channel.channelvars.extend([
            (STATE_VARIABLE.into(), state.encode()),
            (FLOW_VARIABLE.into(), destination.clone()),
        ]);
        self.on_flow_caller(&[FLOW_CALLER.into(), destination], &channel);
    }

    /// Ends the flow, after any lookup in progress, whose result the agent needs.
    pub(in crate::connector) fn cancel_flow_transfer(&mut self, channel: &str) {
        let Some(transfer) = self.ivr.transfers.get_mut(channel) else { return };
        transfer.is_cancelled = true;
        let Some(mut caller) = self.ivr.callers.remove(channel) else { return };
        if let Action::Input { is_sensitive: true, retry, .. } = &caller.session.step().action {
            transfer.key_timeout = Some(Duration::from_millis(retry.timeout.0));
        }
        let (exit, playback) = (Instruction::Exit(Exit::HangUp), caller.playback_id());
        if let Some(recording) = &caller.state.recording {
            self.request_for(channel, Request::end_recording(recording));
        } else if caller.is_playing {
            caller.deferred = Some(exit);
        } else if !caller.session.is_requesting() {
            return self.instruct(caller, exit);
        }
        self.ivr.callers.insert(channel.to_owned(), caller);
        self.stop_flow_playback(playback);
    }

    pub(super) fn on_transferred_caller_gone(&mut self, channel: &str) {
        if self.ivr.has_transfer(channel) {
            let progress =
                self.ivr.callers.get(channel).map(|it: &IvrCaller| it.session.progress().clone());
            self.end_flow_transfer(channel, Exit::HangUp, progress.as_ref());
        }
    }

    /// Passes the result to the call. `progress` is `None` if the flow has not run.
    pub(super) fn end_flow_transfer(
        &mut self,
        channel: &str,
        exit: Exit,
        progress: Option<&Progress>,
    ) {
        let Some(TransferredCaller { contact, flow, is_cancelled, key_timeout, .. }) =
            self.ivr.transfers.remove(channel)
        else {
            return;
        };
        self.request(Request::stop_silence(channel));
        if !is_cancelled
            && self.calls.get(&contact).is_none_or(|call| !call.has_customer_channel(channel))
        {
            self.follow_exit(channel, &exit);
        }
        let result = match progress {
            Some(progress) if is_cancelled => format!("cancelled:{}", progress.step()),
            Some(progress) => progress.step().to_owned(),
            None => "unavailable".to_owned(),
        };
        let attributes = progress.map(Progress::attributes).cloned().unwrap_or_default();
        // The attributes hold only the latest result, and only while the contact is open.
        if Destination::new(&flow.destination).is_ok_and(|it| it.voicemail().is_none()) {
            let note = result_note(&flow.destination, &result, &attributes);
            self.outbox.send(Report::FlowResult { contact: contact.clone(), note });
        }
        self.with_call(&contact, |call| {
            call.on_flow_ended(FlowEnd { exit, result, attributes, key_timeout })
        });
    }

    /// Sends a caller whose agent has left to the place in the dial plan that handles `exit`.
    pub(in crate::connector) fn follow_exit(&mut self, channel: &str, exit: &Exit) {
        self.request(Request::end_after(channel, crate::call::UNATTENDED_TALK_MAX));
        let (variable, value, context, extension) = match exit {
            Exit::Queue { queue, .. } => ("ARG1", queue.as_str(), "quorumcall-queue", "s"),
            Exit::Transfer(number) => {
                let departure = Request::continue_in_dialplan(channel, OUTCOME_CONTEXT, "transfer");
                return self.transfer_from_flow(channel, number.as_str(), departure);
            }
            Exit::HangUp => ("QC_OUTCOME", "over", OUTCOME_CONTEXT, "over"),
        };
        self.request(Request::set_variable(channel, variable, value));
        self.request(Request::continue_in_dialplan(channel, context, extension));
    }
}

/// Formats a line such as `payment: paid; receipt=7`, with the attributes that fit.
fn result_note(flow: &str, result: &str, attributes: &Attributes) -> String {
    let mut note = format!("{flow}: {result}");
    for (name, value) in attributes.iter().filter(|(name, _)| *name != "customer") {
        let item = format!("; {name}={value}").replace(char::is_control, " ");
        if note.len() + item.len() > NOTE_BYTES_MAX {
            return note + "; …";
        }
        note += &item;
    }
    note
}
