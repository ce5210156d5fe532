//! Handles channels entering the application: callers, phones dialling feature codes, and channels
//! that the connector created.

use proto::stored::v1::CallerState;

use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request};
use crate::call::{Arrival, Call};
use crate::connector::Connector;
use crate::connector::admission::is_admission_check;
use crate::connector::dialled_numbers::looked_up_number;
use crate::connector::drills::TEST_CALLER;
use crate::connector::ivr::FLOW_CALLER;

impl Connector {
    pub(in crate::connector) fn on_channel_started(&mut self, args: &[String], channel: &Channel) {
        self.untrack_phone_channel(&channel.id);
        if matches!(args.first().map(String::as_str), Some("call" | FLOW_CALLER)) {
            self.check_caller_endpoint(channel);
        }
        match args.first().map(String::as_str) {
            Some("call") if is_admission_check(args) => self.on_admission_check(channel),
            Some("call") => match looked_up_number(args) {
                Some(number) => self.on_route_lookup(number, channel),
                None => self.on_caller_arrived(args, channel),
            },
            Some("dial") if channel.variable("QC_TOKEN").is_none() => {
                self.on_agent_dialled(args, channel)
            }
            Some(FLOW_CALLER) => self.on_flow_caller(args, channel),
            Some("amd") => {
                let is_machine = args.get(1).is_some_and(|status| status == "MACHINE");
                self.note_detection(true);
                self.with_owner(&channel.id, |call, _| call.on_detection(is_machine));
                self.request(Request::hang_up(&channel.id, NORMAL));
            }
            Some("duty") => self.on_feature_code(args, channel),
            Some("player") => self.on_player_started(channel),
            Some(TEST_CALLER) => self.on_test_call_answered(channel),
            Some("csat" | "nps") => self.on_survey_answer(args, channel),
            Some("left") => self.on_local_phone_gone(channel),
            None if self.is_transferred_here(channel) => self.on_channel_transferred(channel),
            // The channel's call has ended, or belonged to a previous connector.
            _ if self.call_for_channel(&channel.id).is_none() => {
                self.request(Request::hang_up(&channel.id, NORMAL));
            }
            _ => self.with_owner(&channel.id, |call, id| call.on_channel_started(id)),
        }
        if self.is_other_call(&channel.id) {
            self.track_phone_channel(channel);
        }
    }

    pub(in crate::connector) fn on_caller_arrived(&mut self, args: &[String], channel: &Channel) {
        let owner = self.call_for_channel(&channel.id);
        if owner.is_some_and(|call| call.has_customer_channel(&channel.id)) {
            return; // Already found by reconciliation.
        }
        let Some(mut arrival) = Arrival::new(&self.context, args, channel) else {
            tracing::error!(
                exten = channel.dialplan.exten,
                "the dial plan passed no queue; expected Stasis(…,call,QUEUE)"
            );
            return self.request(Request::return_to_dialplan(&channel.id));
        };
        self.label_test_call(&mut arrival, channel);
        self.add_inbound_call(&contact_id_of(channel), channel, arrival);
    }

    fn add_inbound_call(&mut self, contact: &str, channel: &Channel, arrival: Arrival) {
        let enqueue = arrival.to_enqueue(contact, "");
        let call = Call::inbound(self.context.clone(), contact, channel, arrival);
        let state =
            if call.is_in_greeting() { CallerState::Present } else { CallerState::Unspecified };
        self.unqueued.track(&channel.id, enqueue, state);
        self.send_caller_report(contact);
        self.add_call(call);
    }

    /// Enqueues a waiting caller again after their contact was closed.
    pub(in crate::connector) fn re_enqueue(
        &mut self,
        previous_contact: &str,
        channel_id: String,
        arrival: Arrival,
    ) {
        let contact = next_contact_id(&channel_id, previous_contact);
        let channel = Channel { id: channel_id, state: "Up".to_owned(), ..Channel::default() };
        tracing::info!(
            contact,
            previous_contact,
            "re-enqueuing a waiting caller whose contact was closed"
        );
        self.add_inbound_call(&contact, &channel, arrival);
    }
}

/// Returns the contact id under which the caller on `channel` enters their next queue.
pub(in crate::connector) fn contact_id_of(channel: &Channel) -> String {
    match channel.variable("QC_CONTACT") {
        None => channel.id.clone(),
        Some(before) => next_contact_id(&channel.id, before),
    }
}

/// Returns a new contact id for a call that re-enters a queue: the channel id plus a sequence
/// number. The old id cannot be reused, because the cluster would only repeat its responses for the
/// closed contact.
fn next_contact_id(channel: &str, previous_contact: &str) -> String {
    let visit = previous_contact
        .strip_prefix(channel)
        .and_then(|rest| rest.strip_prefix(".v")?.parse::<u32>().ok());
    format!("{channel}.v{}", visit.unwrap_or(1).saturating_add(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_queue_visit_gets_new_contact_id() {
        let second = next_contact_id("pbx1-17.0", "pbx1-17.0");
        assert_eq!(second, "pbx1-17.0.v2");
        assert_eq!(next_contact_id("pbx1-17.0", &second), "pbx1-17.0.v3");
    }
}
