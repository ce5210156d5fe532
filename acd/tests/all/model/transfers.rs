//! Transfers and the wrap-up that follows them.

use acd::agent::TransferWrapUp;
use acd::channel::Medium;
use acd::command::{TransferTarget, WorkCommand};
use acd::config::PhoneNumber;
use acd::contact::ContactSegment;
use acd::event::{AgentEvent, ContactEvent, OfferEnd};
use acd::event_history::HistoryEvent;
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, SessionEpoch};
use acd::limits;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::{Label, Notes};
use acd::time::Millis;

use super::callbacks::Admission;
use super::{Model, Outcome};

impl Model {
    pub fn transfer(&mut self, id: &ContactId, to: TransferTarget) -> Outcome {
        if self.c(id).is_external_consultation() {
            return Err(Rejection::WrongState { contact: id.clone(), state: "no call" });
        }
        let (mut to, agent) = self.target(id, &to)?;
        if let Some(consult) = self.find_consultation(id, &to, agent.as_ref()) {
            self.complete_transfer(id, &consult);
            return Ok(Reply::Done);
        }
        if self.c(id).transfers >= limits::TRANSFERS_PER_CONTACT_MAX {
            let max = u64::from(limits::TRANSFERS_PER_CONTACT_MAX);
            return Err(Rejection::LimitReached { what: "transfers of a contact", max });
        }
        let mut called_back = None;
        match self.admit_from(&self.c(id).queue, &to, self.c(id).queueing_channel()) {
            Admission::Rejected
                if !agent.as_ref().is_some_and(|agent| self.can_take(agent, id)) =>
            {
                return Err(self.closed_rejection(&to));
            }
            Admission::Other(other, _) if agent.is_none() => to = other,
            Admission::Callback(cause) if agent.is_none() => called_back = Some(cause),
            _ => {}
        }
        self.transfer_to_queue(id, &to);
        self.prefer(id, agent, &to);
        if called_back.is_some() {
            self.become_callback(id, called_back);
        }
        self.return_to_queue(id);
        Ok(Reply::Done)
    }

    /// Transfers a contact to an external number, which ends it in the centre.
    pub fn transfer_external(&mut self, id: &ContactId, number: PhoneNumber) -> Outcome {
        let contact = self.c(id).clone();
        if contact.transferred_out {
            return Ok(Reply::Done);
        }
        if !contact.is_talking() {
            return Err(self.wrong_state(id));
        }
        if contact.channel.medium() != Medium::Voice || contact.consult_of.is_some() {
            return Err(Rejection::WrongState { contact: id.clone(), state: "no call" });
        }
        self.emit_external_transfer(id, number);
        self.end_conversation(id)
    }

    pub fn emit_external_transfer(&mut self, id: &ContactId, number: PhoneNumber) {
        let contact = self.c(id).clone();
        let with = contact.with.expect("an agent");
        if self.is_customer(id) {
            self.count_queue(&contact.queue, |c| c.transferred += 1);
            self.count_site(&with.site, |c| c.transferred += 1);
            self.count_agent(&with.agent, |c| c.transferred += 1);
        }
        self.cm(id).transferred_out = true;
        self.emit_contact_event(id, ContactEvent::PassedOut { agent: with.agent, number });
        self.delay_callbacks(id, limits::ON_THE_LINE_FOR);
    }

    fn can_take(&self, agent: &AgentId, id: &ContactId) -> bool {
        let contact = self.c(id);
        let is_asked =
            contact.consults.iter().filter_map(|consult| self.contacts.get(consult)).any(|c| {
                c.is_before_answer() && c.with.as_ref().is_some_and(|with| with.agent == *agent)
            });
        (is_asked || self.free_media(&self.agents[agent]).contains(contact.channel.medium()))
            && !contact.excludes(agent, self.now)
            && self.can_reach(contact, agent)
    }

    /// Transfers a contact from its agent to the queue `to`, and starts that agent's wrap-up if one
    /// applies.
    fn transfer_to_queue(&mut self, id: &ContactId, to: &QueueId) {
        let from = self.c(id).queue.clone();
        let with = self.c(id).with.clone().expect("an agent");
        let token = with.token;
        let was_outgoing = self.c(id).is_outbound();
        self.split_conference(id);
        self.finish_talk(id);
        self.count_handled(id, Millis::ZERO);
        if self.is_customer(id) {
            self.count_queue(&from, |c| c.transferred += 1);
            self.count_site(&with.site, |c| c.transferred += 1);
            self.count_agent(&with.agent, |c| c.transferred += 1);
        }
        let contact = self.cm(id);
        contact.talk += std::mem::take(&mut contact.talk_here);
        contact.hold += std::mem::take(&mut contact.hold_here);
        contact.transfers += 1;
        contact.orphaned = false;
        self.enter_queue(id, to);
        self.limit_wait(id);
        let (agent, to) = (with.agent.clone(), to.clone());
        self.emit_contact_event(id, ContactEvent::Transferred { agent, from: from.clone(), to });
        let wrap_up = self.wrap_up_time(&with.agent, &from);
        let is_connected = self.agents[&with.agent].works_at().is_some();
        if self.feature_level >= 3 && self.is_customer(id) && is_connected && wrap_up > Millis::ZERO
        {
            let transferred = TransferWrapUp {
                contact: id.clone(),
                token: with.token,
                queue: from,
                site: with.site,
                medium: self.c(id).channel.medium(),
                since: self.now,
                deadline: self.attended_in(wrap_up),
                outgoing: was_outgoing,
            };
            self.am(&with.agent).transferred.push(transferred);
            self.emit_contact_event(id, ContactEvent::WrapUpStarted { agent: with.agent });
        }
        self.end_offer(id, OfferEnd::Transferred);
        if self.feature_level >= 3 {
            let contact = self.cm(id);
            let (disposition, resolved) = (contact.disposition.take(), contact.resolved.take());
            let (wrap_up, notes) = (Millis::ZERO, None);
            contact.earlier.push(ContactSegment { token, disposition, resolved, wrap_up, notes });
            self.withdraw_consultations(id);
        }
    }

    /// Reassigns a text contact, such as a chat, whose agent has lost the session. A consulted
    /// agent in its conference takes over; otherwise the contact returns to its queue. Returns
    /// whether either happened.
    pub fn reassign(&mut self, id: &ContactId) -> bool {
        let contact = self.c(id);
        let agent = &contact.with.as_ref().expect("an agent").agent;
        let is_connected = self.agents[agent].works_at().is_some();
        let is_spoken = contact.channel.medium() == Medium::Voice;
        let is_question = contact.consult_of.is_some();
        if self.feature_level < 3 || is_connected || is_spoken || is_question {
            return false;
        }
        self.take_from_agent(id)
    }

    /// Gives a contact to the consulted agent in its conference, or else returns it to its queue.
    /// Returns whether either happened.
    pub fn take_from_agent(&mut self, id: &ContactId) -> bool {
        let is_loop = self.c(id).transfers >= limits::TRANSFERS_PER_CONTACT_MAX;
        if let Some(colleague) = self.successor_leg(id) {
            self.complete_transfer(id, &colleague);
            return true;
        }
        if is_loop {
            return false;
        }
        let queue = self.c(id).queue.clone();
        self.transfer_to_queue(id, &queue);
        self.return_to_queue(id);
        true
    }

    /// Returns the disposition, wrap-up time and notes of the agent who handled the contact under
    /// offer `token` before transferring it, creating an empty entry if needed.
    fn transferred_segment(
        &mut self,
        id: &ContactId,
        token: OfferToken,
    ) -> Option<&mut ContactSegment> {
        let contact = self.contacts.get_mut(id).filter(|contact| contact.seq < token.0)?;
        if contact.earlier.iter().all(|earlier| earlier.token != token) {
            let (disposition, resolved, wrap_up, notes) = (None, None, Millis::ZERO, None);
            contact.earlier.push(ContactSegment { token, disposition, resolved, wrap_up, notes });
            contact.earlier.sort_by_key(|earlier| earlier.token);
        }
        contact.earlier.iter_mut().find(|earlier| earlier.token == token)
    }

    pub fn set_disposition(
        &mut self,
        id: &ContactId,
        token: OfferToken,
        disposition: Option<Label>,
        resolved: Option<bool>,
    ) {
        if disposition.is_none() && resolved.is_none() {
            return;
        }
        let mut resolution = resolved;
        if let Some(earlier) = self.transferred_segment(id, token) {
            if disposition.is_some() {
                earlier.disposition = disposition.clone();
            }
            if resolved.is_some() {
                earlier.resolved = resolved;
            }
            resolution = earlier.resolved;
        }
        self.emit_disposition(id, disposition, resolution);
    }

    /// Sets the notes on a contact for the agent identified by the offer `token`. The current
    /// agent's text replaces the notes; from an agent who has transferred the contact, only new
    /// lines are added.
    pub fn set_notes(
        &mut self,
        id: &ContactId,
        token: OfferToken,
        notes: Notes,
    ) -> Result<(), Rejection> {
        let Some(before) = self.contacts.get(id).filter(|c| c.seq < token.0).cloned() else {
            if notes != Notes::default() && !self.is_customer_erased(id) {
                self.emit_contact_event(id, ContactEvent::NotesSet { notes });
            }
            return Ok(());
        };
        if before.with.as_ref().is_some_and(|with| with.token == token) {
            self.cm(id).notes = notes.written();
        } else {
            self.transferred_segment(id, token).expect("the entry exists").notes = None;
            let new = notes.beyond(&self.c(id).all_notes()).written();
            self.transferred_segment(id, token).expect("the entry exists").notes = new;
        }
        let notes = self.c(id).all_notes();
        let is_changed = Notes::new(notes.as_str()).map(|_| notes != before.all_notes());
        match is_changed {
            Ok(true) => {
                let notes = if before.erased.is_some() { Notes::default() } else { notes };
                self.emit_contact_event(id, ContactEvent::NotesSet { notes });
            }
            _ => drop(self.contacts.insert(id.clone(), before)),
        }
        is_changed.map(drop)
    }

    pub fn emit_disposition(
        &mut self,
        id: &ContactId,
        subject: Option<Label>,
        resolved: Option<bool>,
    ) {
        let what = match subject {
            None => {
                ContactEvent::ResolvedSet { resolved: resolved.expect("the command sets a value") }
            }
            Some(disposition) => match resolved {
                Some(resolved) => ContactEvent::DispositionSet { disposition, resolved },
                None => ContactEvent::SubjectSet { disposition },
            },
        };
        self.emit_contact_event(id, what);
    }

    /// Returns the ongoing consultation about contact `id` with the transfer target, if any. The
    /// target is `agent` if given, otherwise any agent consulted through `queue`.
    fn find_consultation(
        &self,
        id: &ContactId,
        queue: &QueueId,
        agent: Option<&AgentId>,
    ) -> Option<ContactId> {
        let mut consults = self.c(id).consults.iter().filter(|_| self.feature_level >= 3);
        let is_target = |consult: &&ContactId| {
            let Some(consult) = self
                .contacts
                .get(*consult)
                .filter(|c| c.is_talking() && !c.is_external_consultation())
            else {
                return false;
            };
            let colleague = &consult.with.as_ref().expect("an agent").agent;
            let is_connected = self.agents[colleague].works_at().is_some();
            is_connected && agent.map_or(consult.queue == *queue, |agent| agent == colleague)
        };
        consults.find(is_target).cloned()
    }

    pub fn complete_transfer(&mut self, id: &ContactId, consult: &ContactId) {
        let queue = self.c(consult).queue.clone();
        let colleague = self.c(consult).with.clone().expect("an agent").agent;
        self.transfer_to_queue(id, &queue);
        self.finish_talk(consult);
        self.close(consult, Ending::Handled);
        let reason = self.reason_preferred(self.c(id), &self.agents[&colleague]);
        self.offer(id, &colleague, reason);
        self.accept(id);
    }

    /// Returns the agent who transferred the contact under `token` and is still wrapping up.
    fn wrap_up_agent(&self, id: &ContactId, token: OfferToken) -> Option<AgentId> {
        let mut agents = self.agents.values();
        let is_match = |p: &TransferWrapUp| p.token == token && p.contact == *id;
        agents
            .find(|agent| agent.transferred.iter().any(is_match))
            .map(|agent| agent.config.id.clone())
    }

    pub fn wrap_up_command(
        &mut self,
        who: &PrincipalId,
        session: Option<SessionEpoch>,
        command: &WorkCommand,
    ) -> Option<Outcome> {
        let (disposition, resolved) = match command {
            WorkCommand::End { .. } => (None, None),
            WorkCommand::Complete { disposition, resolved, .. } => (disposition.clone(), *resolved),
            WorkCommand::SetDisposition { disposition, resolved, .. } => {
                (Some(disposition.clone()), Some(*resolved))
            }
            WorkCommand::SetNotes { .. } => (None, None),
            _ => return None,
        };
        let (id, token) = command.subject();
        let agent = self.wrap_up_agent(id, token)?;
        self.fire_overdue_agent(&agent);
        self.wrap_up_agent(id, token)?;
        if let Err(rejection) = self.check_desktop(who, session, &agent) {
            return Some(Err(rejection));
        }
        self.set_disposition(id, token, disposition, resolved);
        match command {
            WorkCommand::SetNotes { notes, .. } => {
                if let Err(rejection) = self.set_notes(id, token, notes.clone()) {
                    return Some(Err(rejection));
                }
            }
            WorkCommand::Complete { .. } => self.end_wrap_up(&agent, token),
            _ => {}
        }
        Some(Ok(Reply::Done))
    }

    pub fn wrap_up_time(&self, agent: &AgentId, queue: &QueueId) -> Millis {
        let own = self.agents[agent].options.wrap_up;
        own.unwrap_or(self.queues[queue].config.wrap_up)
    }

    pub fn end_wrap_up(&mut self, agent: &AgentId, token: OfferToken) {
        self.account_time(agent);
        let transferred = &mut self.am(agent).transferred;
        let at =
            transferred.iter().position(|p| p.token == token).expect("the contact was transferred");
        let ended = transferred.remove(at);
        let spent = self.now.since(ended.since).0;
        let has_queue = self.queues.contains_key(&ended.queue);
        if ended.outgoing && has_queue {
            self.count_outbound(&ended.queue, agent, |c| c.handling_ms += spent);
        }
        if !ended.outgoing {
            self.count_agent(agent, |c| c.wrap_up_ms += spent);
        }
        if !ended.outgoing && has_queue {
            self.count_queue(&ended.queue, |c| c.wrap_up_ms += spent);
        }
        if !ended.outgoing && self.sites.contains_key(&ended.site) {
            self.count_site(&ended.site, |c| c.wrap_up_ms += spent);
        }
        if let Some(earlier) = self.transferred_segment(&ended.contact, token) {
            earlier.wrap_up = Millis(spent);
            self.append_history(&ended.contact, HistoryEvent::WrappedUp(agent.clone()));
        }
        self.emit_agent_event(agent, AgentEvent::WrapUpEnded { contact: ended.contact });
        self.on_work_released(agent);
    }

    pub fn is_customer(&self, id: &ContactId) -> bool {
        self.feature_level < 3 || self.c(id).consult_of.is_none() && !self.c(id).is_outbound()
    }
}
