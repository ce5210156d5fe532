//! Agent commands on contacts.

use acd::channel::Channel;
use acd::command::{TransferTarget, WorkCommand};
use acd::event::{ContactEvent, OfferEnd};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, SessionEpoch};
use acd::limits;
use acd::record::{Outcome as Ending, RejectReason};
use acd::rejection::{ContactNow, Rejection};
use acd::reply::Reply;
use acd::time::Millis;

use super::entities::{Contact, CreateRequest, Stage};
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn work_command(
        &mut self,
        who: &PrincipalId,
        session: Option<SessionEpoch>,
        command: WorkCommand,
    ) -> Outcome {
        if let Some(outcome) = self.wrap_up_command(who, session, &command) {
            return outcome;
        }
        let (id, token) = command.subject();
        let id = &id.clone();
        self.fire_overdue_contact(id);
        let Some(contact) = self.contacts.get(id) else {
            return self.retry_of_closed(who, id, token, &command);
        };
        let Some(with) = contact.with.clone().filter(|with| with.token == token) else {
            return self.retry_of_past_offer(who, session, id, &command);
        };
        self.check_desktop(who, session, &with.agent)?;
        if let Some(left) = self.leave_conference(id, &command) {
            return left;
        }
        let contact = self.c(id);
        match command {
            WorkCommand::Accept { .. } => {
                let bridging = contact.channel.needs_bridging();
                if contact.stage == Stage::Offered {
                    self.accept(id);
                }
                Ok(Reply::Accepted { bridging })
            }
            WorkCommand::Decline { .. } if contact.stage == Stage::Offered => {
                let agent = contact.with.clone().expect("an offer").agent;
                let was_busy = self.feature_level >= 4
                    && self.is_phone_only(&agent)
                    && self.is_away_for_call(&agent);
                self.end_offer(
                    id,
                    if was_busy { OfferEnd::BridgeFailed } else { OfferEnd::Declined },
                );
                self.return_to_queue(id);
                Ok(Reply::Done)
            }
            WorkCommand::Decline { .. } => Err(self.wrong_state(id)),
            WorkCommand::Hold { .. } => self.hold(id),
            WorkCommand::Retrieve { .. } => self.retrieve(id),
            WorkCommand::Mute { muted, .. } => self.mute(id, muted),
            WorkCommand::Record { on, .. } => self.request_recording(id, on),
            WorkCommand::Conference { consult, .. } => self.start_conference(id, consult),
            WorkCommand::EndConsult { consult, .. } => self.end_consult(id, &consult),
            WorkCommand::AnswerScript { .. } => unreachable!("the model has no scripts"),
            WorkCommand::ReportQuality { .. } => unreachable!("the model has no softphones"),
            WorkCommand::SendDtmf { digits, id: request, .. } => {
                self.request_dtmf(id, digits, request)
            }
            WorkCommand::End { .. } if self.is_calling(id) => {
                self.give_up_call(id);
                Ok(Reply::Done)
            }
            WorkCommand::End { .. } => {
                if contact.is_talking() {
                    self.append_history(id, HistoryEvent::Plain(SimpleEvent::Ended));
                    self.delay_callbacks(id, limits::SURVEY_FOR);
                }
                self.end_conversation(id)
            }
            WorkCommand::Transfer { to: TransferTarget::Number(number), .. } => {
                self.transfer_external(id, number)
            }
            _ if matches!(command, WorkCommand::Transfer { .. } | WorkCommand::Consult { .. }) => {
                if let WorkCommand::Consult { consult, to, .. } = &command
                    && let Some(repeat) =
                        self.retry_reply(consult, &CreateRequest::Consult(id.clone(), to.clone()))?
                {
                    return Ok(repeat);
                }
                if !contact.is_talking() {
                    return Err(self.wrong_state(id));
                }
                match command {
                    WorkCommand::Transfer { to, .. } => self.transfer(id, to),
                    WorkCommand::Consult { consult, to, .. } => self.consult(id, consult, to),
                    _ => unreachable!("expected a transfer or a consultation"),
                }
            }
            _ if !contact.is_live() => Err(self.wrong_state(id)),
            WorkCommand::Complete { disposition, resolved, .. } => {
                if contact.is_talking() {
                    self.append_history(id, HistoryEvent::Plain(SimpleEvent::Ended));
                    self.delay_callbacks(id, limits::SURVEY_FOR);
                }
                let contact = self.cm(id);
                contact.disposition = disposition.or(contact.disposition.take());
                contact.resolved = resolved.or(contact.resolved);
                if contact.is_talking() {
                    self.end_conference(id);
                    self.finish_talk(id);
                }
                self.close(id, Ending::Handled);
                Ok(Reply::Done)
            }
            WorkCommand::SetDisposition { disposition, resolved, .. } => {
                let contact = self.cm(id);
                contact.disposition = Some(disposition.clone());
                contact.resolved = Some(resolved);
                self.emit_contact_event(id, ContactEvent::DispositionSet { disposition, resolved });
                Ok(Reply::Done)
            }
            WorkCommand::SetNotes { notes, .. } => {
                self.set_notes(id, token, notes)?;
                Ok(Reply::Done)
            }
            WorkCommand::CallBackAt { callback, at, number, .. } => {
                self.schedule_agent_callback(id, callback, at, number)
            }
            other => panic!("{other:?} is not handled"),
        }
    }

    pub fn check_desktop(
        &self,
        who: &PrincipalId,
        session: Option<SessionEpoch>,
        agent: &AgentId,
    ) -> Result<(), Rejection> {
        self.check_owner(who, agent.as_str())?;
        let present = self.agents[agent].session.as_ref();
        if session.is_some_and(|epoch| present.is_none_or(|s| s.epoch != epoch.0)) {
            return Err(Rejection::StaleSession { agent: agent.as_str().into() });
        }
        Ok(())
    }

    /// Accepts the offer of contact `id` for its agent. A call then waits for the ingress to bridge
    /// it; other contacts connect immediately.
    pub fn accept(&mut self, id: &ContactId) {
        let contact = self.c(id);
        if !contact.channel.needs_bridging() {
            return self.connect(id);
        }
        let with = contact.with.clone().expect("an offer");
        let timeout = match contact.is_outbound() {
            true => limits::CALLING_FOR,
            false => self.queues[&contact.queue].config.connect_timeout,
        };
        let is_called = self.feature_level >= 3 && contact.queueing_channel() == Channel::Callback;
        let deadline = self.attended_in(timeout);
        let longest = self.queues[&contact.queue].config.handle_max.min(limits::CALLED_BACK_FOR);
        let called_until = deadline.plus(longest);
        let contact = self.cm(id);
        (contact.stage, contact.deadline) = (Stage::Accepted, Some(deadline));
        if let Some(callback) = &mut contact.callback {
            callback.hung_up = false;
        }
        if is_called {
            contact.callback.get_or_insert_default().called_until = called_until;
        }
        self.ring(id, true);
        self.emit_contact_event(
            id,
            ContactEvent::Accepted { token: with.token, agent: with.agent },
        );
    }

    /// Handles an agent's command on a contact that has already closed. A retry gets its original
    /// reply, and a late disposition or note from the last agent is still recorded. Other commands
    /// are rejected as stale.
    fn retry_of_closed(
        &mut self,
        who: &PrincipalId,
        id: &ContactId,
        token: OfferToken,
        command: &WorkCommand,
    ) -> Outcome {
        let closed =
            self.find_closed(id).ok_or_else(|| unknown_object("contact", id.as_str()))?.clone();
        let stale = Rejection::StaleToken { contact: id.clone(), now: ContactNow::Closed };
        if closed.token != Some(token) {
            return Err(stale);
        }
        self.check_owner(who, closed.agent.as_ref().expect("a token has an agent").as_str())?;
        match command {
            WorkCommand::Accept { .. } => {
                Ok(Reply::Accepted { bridging: closed.channel.needs_bridging() })
            }
            WorkCommand::Complete { disposition, resolved, .. } => {
                if self.feature_level >= 3 {
                    self.set_disposition(id, token, disposition.clone(), *resolved);
                }
                Ok(Reply::Done)
            }
            WorkCommand::SetDisposition { disposition, resolved, .. }
                if self.feature_level >= 3 =>
            {
                self.set_disposition(id, token, Some(disposition.clone()), Some(*resolved));
                Ok(Reply::Done)
            }
            WorkCommand::SetNotes { notes, .. } => {
                self.set_notes(id, token, notes.clone())?;
                Ok(Reply::Done)
            }
            WorkCommand::End { .. } => Ok(Reply::Done),
            WorkCommand::Transfer { to: TransferTarget::Number(_), .. }
                if closed.outcome == Ending::PassedOut =>
            {
                Ok(Reply::Done)
            }
            // The second contact may still exist, and detects its own retries.
            WorkCommand::Consult { consult, to, .. } => {
                let request = CreateRequest::Consult(id.clone(), to.clone());
                self.retry_reply(consult, &request)?.ok_or(stale)
            }
            WorkCommand::CallBackAt { callback, at, number, .. } => {
                let request = CreateRequest::AgentCallback(id.clone(), *at, number.clone());
                self.retry_reply(callback, &request)?.ok_or(stale)
            }
            _ => Err(stale),
        }
    }

    /// Handles an agent's command whose offer has already ended. A retry gets its original reply,
    /// and an agent who transferred the contact may still set a disposition or notes. Other
    /// commands are rejected.
    fn retry_of_past_offer(
        &mut self,
        who: &PrincipalId,
        session: Option<SessionEpoch>,
        id: &ContactId,
        command: &WorkCommand,
    ) -> Outcome {
        let (_, token) = command.subject();
        if let Some(past) = self.c(id).past_offers.iter().find(|o| o.token == token).cloned() {
            self.check_owner(who, past.agent.as_str())?;
            if let WorkCommand::Consult { consult, to, .. } = command
                && let Some(repeat) =
                    self.retry_reply(consult, &CreateRequest::Consult(id.clone(), to.clone()))?
            {
                return Ok(repeat);
            }
            if let WorkCommand::CallBackAt { callback, at, number, .. } = command
                && let Some(repeat) = self.retry_reply(
                    callback,
                    &CreateRequest::AgentCallback(id.clone(), *at, number.clone()),
                )?
            {
                return Ok(repeat);
            }
            // An agent who transferred the contact may still set a disposition.
            let (disposition, resolved) = match command {
                WorkCommand::Complete { disposition, resolved, .. } => {
                    (disposition.clone(), *resolved)
                }
                WorkCommand::SetDisposition { disposition, resolved, .. } => {
                    (Some(disposition.clone()), Some(*resolved))
                }
                _ => (None, None),
            };
            let notes = match command {
                WorkCommand::SetNotes { notes, .. } => Some(notes.clone()),
                _ => None,
            };
            let says_something = disposition.is_some() || resolved.is_some() || notes.is_some();
            if says_something && self.feature_level >= 3 && past.end == OfferEnd::Transferred {
                if self.agents.contains_key(&past.agent) {
                    self.check_desktop(who, session, &past.agent)?;
                }
                self.set_disposition(id, token, disposition, resolved);
                if let Some(notes) = notes {
                    self.set_notes(id, token, notes)?;
                }
                return Ok(Reply::Done);
            }
            let repeats = match command {
                WorkCommand::Decline { .. } => past.end == OfferEnd::Declined,
                WorkCommand::Transfer { .. } => past.end == OfferEnd::Transferred,
                WorkCommand::End { .. } if self.c(id).is_outbound() => true,
                WorkCommand::End { .. } | WorkCommand::Complete { .. } => {
                    self.feature_level >= 3 && past.end == OfferEnd::Transferred
                }
                _ => false,
            };
            if repeats {
                return Ok(Reply::Done);
            }
        }
        Err(self.stale_token(id))
    }

    pub fn stale_token(&self, id: &ContactId) -> Rejection {
        let with_agent = self.c(id).with.is_some();
        let now = if with_agent { ContactNow::WithAgent } else { ContactNow::Waiting };
        Rejection::StaleToken { contact: id.clone(), now }
    }

    pub fn wrong_state(&self, id: &ContactId) -> Rejection {
        Rejection::WrongState { contact: id.clone(), state: self.c(id).word() }
    }

    pub fn end_conversation(&mut self, id: &ContactId) -> Outcome {
        let contact = self.c(id);
        if let Stage::WrapUp { .. } = contact.stage {
            return Ok(Reply::Done);
        }
        if !contact.is_talking() {
            return Err(self.wrong_state(id));
        }
        let agent = contact.with.clone().expect("an agent").agent;
        let wrap_up = self.wrap_up_time(&agent, &contact.queue);
        self.end_conference(id);
        self.end_external_consultations(id);
        self.finish_talk(id);
        let is_there = self.agents[&agent].works_at().is_some();
        let is_question = self.feature_level >= 3 && self.c(id).consult_of.is_some();
        if wrap_up == Millis::ZERO || !is_there || is_question {
            self.close(id, Ending::Handled);
            return Ok(Reply::Done);
        }
        let (since, deadline) = (self.now, Some(self.attended_in(wrap_up)));
        let contact = self.cm(id);
        (contact.stage, contact.deadline) = (Stage::WrapUp { since }, deadline);
        contact.orphaned = false;
        self.emit_contact_event(id, ContactEvent::WrapUpStarted { agent });
        self.on_possible_hang_up(id);
        Ok(Reply::Done)
    }

    pub fn finish_talk(&mut self, id: &ContactId) {
        let now = self.now;
        let contact = self.cm(id);
        if let Stage::Held { since } = contact.stage {
            contact.hold_here += now.since(since).0;
        }
        let since_answer = contact.answered.map_or(0, |at| now.since(at).0);
        contact.talk_here = since_answer - contact.hold_here;
        (contact.muted, contact.in_conference) = (false, false);
    }

    pub fn target(
        &self,
        id: &ContactId,
        to: &TransferTarget,
    ) -> Result<(QueueId, Option<AgentId>), Rejection> {
        let (queue, agent) = match to {
            TransferTarget::Queue(queue) => (queue.clone(), None),
            TransferTarget::Agent(agent) => (self.c(id).queue.clone(), Some(agent.clone())),
            TransferTarget::Number(number) => {
                return Err(unknown_object("colleague", number.as_str()));
            }
            TransferTarget::Flow(_) => unreachable!("the model has no flows"),
        };
        let config = &self.find_queue(&queue)?.config;
        if let Some(agent) = &agent {
            self.find_agent(agent)?;
        }
        if !self.c(id).is_accepted_by(config) {
            return Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() });
        }
        Ok((queue, agent))
    }

    pub fn prefer(&mut self, id: &ContactId, agent: Option<AgentId>, queue: &QueueId) {
        let until = self.now.plus(self.queues[queue].config.preferred_wait);
        self.cm(id).preferred = agent.map(|agent| (agent, until));
    }

    fn consult(&mut self, id: &ContactId, consult: ContactId, to: TransferTarget) -> Outcome {
        let request = CreateRequest::Consult(id.clone(), to.clone());
        if self.c(id).consults.len() >= limits::CONSULTS_PER_CONTACT_MAX {
            let max = limits::CONSULTS_PER_CONTACT_MAX as u64;
            return Err(Rejection::LimitReached { what: "consultations of a contact", max });
        }
        if let TransferTarget::Number(number) = &to {
            return self.consult_external(id, consult, number, request);
        }
        let (queue, agent) = self.target(id, &to)?;
        let is_closed = self.rejection_cause(&queue) == Some(RejectReason::Closed);
        if self.feature_level >= 3 && agent.is_none() && is_closed {
            return Err(self.closed_rejection(&queue));
        }
        self.cm(id).consults.push(consult.clone());
        self.emit_contact_event(id, ContactEvent::ConsultStarted { consult: consult.clone() });
        let parent = self.c(id).clone();
        let channel = parent.queueing_channel();
        let (site, ingress) = (parent.site, parent.ingress);
        let reply = self.create(Contact {
            priority: parent.priority,
            effective_arrival: parent.effective_arrival,
            consult_of: Some(parent.id),
            ..self.blank_contact(consult.clone(), channel, queue.clone(), site, ingress, request)
        });
        self.prefer(&consult, agent, &queue);
        if self.lacks_ingress(&consult) {
            self.strand(&consult);
        } else {
            self.start_waiting(&consult);
        }
        Ok(reply)
    }
}
