//! Contact commands: arrivals, hang-ups, callback requests, and moves and removals by supervisors.

use alloc::sync::Arc;

use crate::apply::contacts::admission::Admission;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::command::ContactCommand;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, OfferEnd, OverflowCause};
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::level;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;
use crate::time::LogTime;

impl Centre {
    pub(crate) fn contact_command(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        command: ContactCommand,
    ) -> Outcome {
        match command {
            ContactCommand::Enqueue(enqueue) => self.enqueue(principal, enqueue),
            ContactCommand::HangUp { contact } => {
                let had_record = self.end_running_record(principal, &contact);
                match self.hang_up(principal, &contact) {
                    // The cluster's own version may be long closed, or belong to another connector.
                    Err(_) if had_record => Ok(Reply::Done),
                    outcome => outcome,
                }
            }
            ContactCommand::Interrupted { contact } => self.on_interrupted(principal, &contact),
            ContactCommand::ReportIvrSession { session } => self.count_ivr_session(*session),
            ContactCommand::ReportControls { contact, token, state } => {
                self.on_controls_reported(principal, &contact, token, state)
            }
            ContactCommand::LeaveQueue { contact, key } => {
                self.leave_queue_by_key(principal, &contact, &key)
            }
            ContactCommand::FinishFlow { contact, id, result, attributes } => {
                self.finish_flow(principal, &contact, id, &result, &attributes)
            }
            ContactCommand::ReportCaller { report } => self.on_caller_report(principal, *report),
            ContactCommand::ScreenRescues { assets_revision, allowed, listed } => {
                self.screen_rescues(assets_revision, &allowed, &listed)
            }
            ContactCommand::PickUp { contact, token, agent } => {
                self.pick_up(principal, &contact, token, &agent)
            }
            ContactCommand::SetQueueOpen { queue, phone, open } => {
                self.set_queue_open(principal, queue, &phone, open)
            }
            ContactCommand::Bridged { contact, token } => {
                self.on_bridged(principal, &contact, token)
            }
            ContactCommand::BridgeFailed { contact, token } => {
                self.on_bridge_failed(principal, &contact, token, None)
            }
            ContactCommand::BridgeFailedBecause { contact, token, why } => {
                self.on_bridge_failed(principal, &contact, token, Some(why))
            }
            ContactCommand::WithdrawCallback { contact } => {
                self.withdraw_callback(principal, &contact)
            }
            ContactCommand::RequestCallback { contact, not_before } => {
                self.request_callback(principal, &contact, not_before)
            }
            ContactCommand::SetRecording { contact, reference } => {
                self.set_recording(principal, &contact, reference)
            }
            ContactCommand::RecordCsat { contact, score } => {
                self.record_survey(principal, &contact, Some(score), None)
            }
            ContactCommand::RecordSurvey { contact, csat, nps } => {
                self.record_survey(principal, &contact, csat, nps)
            }
            ContactCommand::Attach { ingress, node } => self.attach(principal, ingress, node),
            ContactCommand::Detach { ingress, node } => self.detach(principal, ingress, node),
            ContactCommand::Reattach { contacts } => self.reattach(principal, &contacts),
            ContactCommand::Move { contact, to } => self.move_contact(&contact, &to),
            ContactCommand::Remove { contact } => self.remove_contact(&contact),
            ContactCommand::Dismiss { contacts, .. } => self.dismiss_contacts(contacts),
            ContactCommand::Update { contact, priority, queue, attributes } => {
                self.update_contact(principal, &contact, priority, queue.as_ref(), &attributes)
            }
            ContactCommand::Annotate { contact, notes, disposition, resolved } => {
                self.annotate(principal, &contact, notes, disposition, resolved)
            }
            ContactCommand::Discard { contact } => self.discard(principal, &contact),
            ContactCommand::Overhear { contact, phone, how } => {
                self.monitor(principal, reason, &contact, phone, how)
            }
            ContactCommand::PlayRecording { contact, recording, phone } => {
                self.play_recording(principal, reason, contact, recording, phone)
            }
            ContactCommand::ListenerCalled { contact, phone, outcome } => {
                self.notify_listener(contact, phone, outcome)
            }
            ContactCommand::OnTheLine { contact, number, stays } => {
                self.on_channel_report(principal, contact, number, stays)
            }
        }
    }

    // -- Customers ----------------------------------------------------------------------------------

    pub(super) fn hang_up(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            let closed = self.closed.find(id).is_some();
            return if closed {
                Ok(Reply::Done)
            } else {
                Err(unknown_object("contact", id.as_str()))
            };
        };
        if self.is_foreign_callback(slot, principal) {
            return Ok(Reply::Done); // Another connector has taken over the call.
        }
        self.backdate(slot, None);
        let contact = self.contacts.get(slot);
        if contact.stage.is_live() {
            if let Stage::Connected { .. } | Stage::Held { .. } = contact.stage {
                self.append_history(slot, None, HistoryEvent::Plain(SimpleEvent::HungUp));
            }
            return self.end_conversation(slot);
        }
        if let Stage::Accepted { with, .. } = contact.stage
            && contact.is_outgoing()
        {
            self.close_failed_outbound(slot, with, None);
            return Ok(Reply::Done);
        }
        // This ends the call in which the callback was requested or announced.
        if contact.waits_as() == Channel::Callback && contact.callback().had_called {
            // Or it ends the callback attempt in progress.
            if let Stage::Accepted { .. } = contact.stage {
                self.contacts.get_mut(slot).callback_mut().hung_up = true;
            }
            return Ok(Reply::Done);
        }
        self.abandon(slot);
        Ok(Reply::Done)
    }

    fn request_callback(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        not_before: Option<LogTime>,
    ) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            return Err(self.closed_or_unknown(id));
        };
        let contact = self.contacts.get(slot);
        let channel = contact.waits_as();
        if channel == Channel::Callback
            || contact.channel == Channel::Callback && contact.stage.is_live()
        {
            return Ok(Reply::Done); // A retry.
        }
        if !self.is_callback_eligible(slot) {
            let queue = self.queues.get(contact.queue).id();
            return Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() });
        }
        if contact.stage.is_live() {
            let state = contact.stage.word();
            return Err(Rejection::WrongState { contact: id.clone(), state });
        }
        let later = self.checked_callback_time(not_before)?;
        let was_stranded = matches!(contact.stage, Stage::Stranded { .. });
        self.convert_to_callback(slot, None);
        match later {
            Some(until) => self.schedule(slot, until),
            None if was_stranded && !self.supports_level(level::CALLBACK_RETRIES) => {
                self.strand(slot)
            }
            None => self.return_to_queue(slot),
        }
        Ok(Reply::Done)
    }

    /// Removes an unanswered contact from its queue or offer and converts it to a callback. The
    /// calling function must then schedule or requeue it.
    pub(crate) fn convert_to_callback(
        &mut self,
        slot: Slot<Contact>,
        cause: Option<OverflowCause>,
    ) {
        self.unmark_kept_for_island(slot);
        match self.contacts.get(slot).stage {
            Stage::Queued => self.stop_waiting(slot),
            Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                self.end_offer(slot, with, OfferEnd::Withdrawn);
            }
            _ => {}
        }
        self.turn_into_callback(slot, cause);
    }

    fn set_recording(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        reference: Label,
    ) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            if !self.supports_level(level::LATE_INPUT) {
                return Err(self.closed_or_unknown(id));
            }
            // A partitioned ingress reports the recording on reconnecting. It goes to the records,
            // or is deleted if the customer has since been erased.
            let erased = self.erasures.customers_of(id);
            if !erased.is_empty() {
                let erasures = Arc::make_mut(&mut self.erasures);
                for customer in erased {
                    erasures.add_recording(customer, reference.clone());
                }
                erasures.prune_recordings();
                return Ok(Reply::Done);
            }
            let what = ContactEvent::RecordingSet { reference };
            self.events.push(Event::Contact { contact: id.clone(), what });
            return Ok(Reply::Done);
        };
        if self.is_foreign_callback(slot, principal) {
            // Belongs to an earlier call; another connector records the current one.
            return Ok(Reply::Done);
        }
        self.contacts.get_mut(slot).details_mut().recording = Some(reference.clone());
        self.emit_contact_event(slot, ContactEvent::RecordingSet { reference });
        Ok(Reply::Done)
    }

    /// Records a CSAT score from 0 to 100 and an NPS answer from 0 to 10. Answers can arrive long
    /// after their contact has closed, so they are stored only in the records
    /// ([`crate::record::of_entry`]), not in the replicated state.
    fn record_survey(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        csat: Option<u8>,
        nps: Option<u8>,
    ) -> Outcome {
        if let Some(value @ 101..) = csat.map(u64::from) {
            return Err(Rejection::OutOfRange { what: "CSAT score", value, min: 0, max: 100 });
        }
        if let Some(value @ 11..) = nps.map(u64::from) {
            return Err(Rejection::OutOfRange { what: "NPS answer", value, min: 0, max: 10 });
        }
        self.find_own_contact(principal, contact)?;
        let csat = csat.map(|score| ContactEvent::CsatReceived { score });
        let nps = nps.map(|score| ContactEvent::NpsReceived { score });
        for what in csat.into_iter().chain(nps) {
            self.events.push(Event::Contact { contact: contact.clone(), what });
        }
        Ok(Reply::Done)
    }

    // -- Supervisors --------------------------------------------------------------------------------

    fn move_contact(&mut self, id: &ContactId, to: &QueueId) -> Outcome {
        let to = self.find_queue(to)?;
        let Some(slot) = self.find_contact(id) else {
            return Err(self.closed_or_unknown(id));
        };
        let contact = self.contacts.get(slot);
        let config = &self.queues.get(to).config;
        if !contact.matches_channels(config.channels) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        if contact.stage.is_live() || contact.is_outgoing() {
            let state = contact.stage.word();
            return Err(Rejection::WrongState { contact: id.clone(), state });
        }
        if contact.queue == to {
            return Ok(Reply::Done);
        }
        let admission = self.admit_from(contact.queue, to, contact.waits_as());
        if let Admission::NotAdmitted(_) = admission {
            return Err(self.is_closed(to));
        }
        self.move_unanswered(slot, to, OverflowCause::Moved, admission);
        Ok(Reply::Done)
    }

    fn remove_contact(&mut self, id: &ContactId) -> Outcome {
        let Some(slot) = self.find_contact(id) else {
            return Err(self.closed_or_unknown(id));
        };
        let stage = self.contacts.get(slot).stage;
        if stage.is_live() {
            let state = stage.word();
            return Err(Rejection::WrongState { contact: id.clone(), state });
        }
        self.close_before_answer(slot, Ending::Removed, OfferEnd::Withdrawn);
        Ok(Reply::Done)
    }
}
