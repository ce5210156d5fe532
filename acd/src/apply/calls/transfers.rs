//! Transfers to a queue, an agent or the consulted colleague, and the transferring agent's wrap-up.

use alloc::sync::Arc;

use crate::agent::{Agent, TransferWrapUp};
use crate::apply::Outcome;
use crate::apply::contacts::admission::Admission;
use crate::apply::contacts::closing::disposition_event;
use crate::channel::{Channel, Medium};
use crate::collections::timers::DeadlineOwner;
use crate::command::{TransferTarget, WorkCommand};
use crate::config::PhoneNumber;
use crate::contact::{Contact, ContactSegment, Engagement, Stage};
use crate::event::{AgentEvent, ContactEvent, Event, OfferEnd};
use crate::event_history::HistoryEvent;
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, SessionEpoch};
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::report::Attribution;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, MatchView, named, view};
use crate::table::Slot;
use crate::text::{Label, Notes};
use crate::time::Millis;
use crate::{level, limits};

/// Why an agent leaves a conversation whose contact stays open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detachment {
    Transfer,
    /// The call lost its ingress. Counts as a handled conversation, but not as a transfer.
    Interruption,
}

impl Centre {
    pub(crate) fn transfer(
        &mut self,
        slot: Slot<Contact>,
        with: Engagement,
        to: TransferTarget,
    ) -> Outcome {
        if let TransferTarget::Number(number) = to {
            return self.transfer_external(slot, with, number);
        }
        if let TransferTarget::Flow(flow) = &to {
            return self.transfer_to_flow(slot, flow);
        }
        let contact = self.contacts.get(slot);
        if !matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. }) {
            return Err(self.wrong_state(slot));
        }
        if contact.asks_outside() {
            return Err(self.not_customer_call_rejection(slot));
        }
        let is_loop = contact.transfers >= limits::TRANSFERS_PER_CONTACT_MAX;
        let (channel, from) = (contact.waits_as(), contact.queue);
        let (mut to, agent) = self.resolve_target(slot, to)?;
        if let Some(consult) = self.connected_consultation(slot, to, agent.as_ref()) {
            self.complete_consult_transfer(slot, with, consult);
            return Ok(Reply::Done);
        }
        if is_loop {
            let max = u64::from(limits::TRANSFERS_PER_CONTACT_MAX);
            return Err(Rejection::LimitReached { what: "transfers of a contact", max });
        }
        let mut admission = self.admit_from(from, to, channel);
        if let Some(agent) = &agent {
            // An available agent takes the customer immediately, regardless of opening hours.
            if matches!(admission, Admission::NotAdmitted(_))
                && !self.can_take_transfer(agent, slot)
            {
                return Err(self.is_closed(to));
            }
            admission = Admission::Admitted;
        }
        match admission {
            Admission::NotAdmitted(_) => return Err(self.is_closed(to)),
            Admission::Overflow(other, _) => to = other,
            Admission::Admitted | Admission::AsCallback(_) => {}
        }
        self.detach_for_transfer(slot, with, to);
        self.contacts.get_mut(slot).preferred = None;
        if let Some(agent) = agent {
            let wait = self.queues.get(to).config.preferred_wait;
            self.set_preferred_agent(slot, agent, self.clocks.now.plus(wait));
        }
        if let Admission::AsCallback(cause) = admission {
            self.turn_into_callback(slot, Some(cause));
        }
        self.return_to_queue(slot);
        Ok(Reply::Done)
    }

    /// Transfers a caller to an external number, which ends the conversation.
    fn transfer_external(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        number: PhoneNumber,
    ) -> Outcome {
        let contact = self.contacts.get(slot);
        let was_passed_out = contact.details.as_ref().is_some_and(|details| details.passed_out);
        if was_passed_out {
            return Ok(Reply::Done); // A retry during wrap-up.
        }
        if !matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. }) {
            return Err(self.wrong_state(slot));
        }
        if contact.channel.medium() != Medium::Voice || contact.consult_of().is_some() {
            return Err(self.not_customer_call_rejection(slot));
        }
        self.record_external_transfer(slot, engagement, number);
        self.end_conversation(slot)
    }

    pub(crate) fn record_external_transfer(
        &mut self,
        slot: Slot<Contact>,
        with: Engagement,
        number: PhoneNumber,
    ) {
        self.contacts.get_mut(slot).details_mut().passed_out = true;
        self.count_transfer(slot, with);
        let agent = self.agents.get(with.agent).id().clone();
        self.emit_contact_event(slot, ContactEvent::PassedOut { agent, number });
        self.delay_customer_callbacks(slot, limits::ON_THE_LINE_FOR);
    }

    fn count_transfer(&mut self, slot: Slot<Contact>, with: Engagement) {
        if self.is_customer(slot) {
            let (now, settings) = (self.clocks.now, &self.settings);
            let queue = self.contacts.get(slot).queue;
            self.queues.get_mut(queue).metrics.count(now, settings, |c| c.count_transferred());
            self.sites.get_mut(with.site).metrics.count(now, settings, |c| c.count_transferred());
            self.agents.get_mut(with.agent).metrics.count(now, settings, |c| c.count_transferred());
        }
    }

    /// Takes an agent off a call that continues without them, and records any disposition in the
    /// agent's `command`.
    ///
    /// The customer is transferred to the consulted agent of consultation `colleague`. If that is
    /// `None`, the customer is left to their own partitioned site, which may be serving the call in
    /// island mode.
    pub(crate) fn leave_conference(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        colleague: Option<Slot<Contact>>,
        command: &WorkCommand,
    ) -> Outcome {
        match colleague {
            Some(colleague) => self.complete_consult_transfer(slot, engagement, colleague),
            // The customer still awaits the reply that failed.
            None if self.has_unseen_failure(slot) => {
                self.reassign_from_lost_agent(slot, engagement)
            }
            None => self.split_cross_site_call(slot, engagement),
        }
        let (contact, token) = command.subject();
        // Only notes can be rejected, and these commands have none.
        if let Some(input) = wrap_up_input(command) {
            self.record_agent_input(contact, token, input)?;
        }
        if let WorkCommand::Complete { .. } = command {
            self.end_wrap_up(engagement.agent, token);
        }
        Ok(Reply::Done)
    }

    /// Takes a contact from the transferring agent, starts that agent's wrap-up and assigns the
    /// contact to queue `to`. The calling function must then requeue or offer the contact.
    pub(crate) fn detach_for_transfer(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        to: Slot<Queue>,
    ) {
        self.detach_from_agent(slot, engagement, to, Detachment::Transfer);
    }

    /// Ends an agent's part in a conversation, starts that agent's wrap-up and assigns the contact
    /// to queue `to`. Ingresses and desktops receive the events of a transfer in either case.
    pub(crate) fn detach_from_agent(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        to: Slot<Queue>,
        cause: Detachment,
    ) {
        let from = self.contacts.get(slot).queue;
        let was_outbound = self.contacts.get(slot).is_outbound_to_customer();
        self.split_conference(slot);
        self.finish_talk(slot);
        // Wrap-up is counted when it ends.
        self.count_handled(slot, engagement, Millis::ZERO);
        if cause == Detachment::Transfer {
            self.count_transfer(slot, engagement);
            let contact = self.contacts.get_mut(slot);
            contact.transfers = contact.transfers.saturating_add(1);
        }
        let contact = self.contacts.get_mut(slot);
        contact.talk.0 = contact.talk.0.saturating_add(contact.talk_here.0);
        contact.hold.0 = contact.hold.0.saturating_add(contact.hold_here.0);
        (contact.talk_here, contact.hold_here) = (Millis::ZERO, Millis::ZERO);
        contact.orphaned = false;
        self.change_queue(slot, to);
        self.limit_wait(slot);
        // The contact was answered in the old queue but is unanswered in the new one.
        self.queues.get_mut(to).length += u32::from(self.is_customer(slot));
        let event = ContactEvent::Transferred {
            agent: self.agents.get(engagement.agent).id().clone(),
            from: self.queues.get(from).id().clone(),
            to: self.queues.get(to).id().clone(),
        };
        match cause {
            Detachment::Transfer => self.emit_contact_event(slot, event),
            Detachment::Interruption => {
                self.append_history(slot, None, HistoryEvent::OfferEnded(OfferEnd::IngressLost));
                self.emit_unrecorded_event(slot, event);
            }
        }
        self.begin_wrap_up(slot, engagement, from, was_outbound);
        self.end_offer(slot, engagement, OfferEnd::Transferred);
        if self.supports_level(level::CALL_CONTROL) {
            self.contacts.get_mut(slot).record_transfer(engagement.token);
            self.withdraw_consultations(slot);
        }
    }

    /// Returns whether the agent of a text contact, such as a chat, has disconnected and the
    /// contact can be given to another agent. Consultations are never reassigned.
    pub(crate) fn can_reassign(&self, slot: Slot<Contact>, engagement: Engagement) -> bool {
        let contact = self.contacts.get(slot);
        self.supports_level(level::REQUEUE_ABANDONED_WORK)
            && self.agents.get(engagement.agent).live_session().is_none()
            && !contact.channel.needs_bridging()
            && contact.consult_of().is_none()
            && (contact.transfers < limits::TRANSFERS_PER_CONTACT_MAX
                || self.takeover_consultation(slot).is_some())
    }

    /// Takes a text contact from its disconnected agent and transfers it to the consulted agent in
    /// its conference, or else back to its queue.
    ///
    /// As after any transfer, a disposition or notes that the disconnected agent submits later are
    /// still recorded for the contact.
    pub(crate) fn reassign_from_lost_agent(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        if let Some(colleague) = self.takeover_consultation(slot) {
            return self.complete_consult_transfer(slot, engagement, colleague);
        }
        let queue = self.contacts.get(slot).queue;
        self.detach_for_transfer(slot, engagement, queue);
        self.return_to_queue(slot);
    }

    /// Returns whether `agent`, the target of a transfer, could take the contact immediately. The
    /// agent must be available, or be receiving an offer of a consultation about that contact.
    fn can_take_transfer(&self, agent: &AgentId, contact: Slot<Contact>) -> bool {
        let contact = self.contacts.get(contact);
        let Some(slot) = self.agents.find(agent.as_str()) else { return false };
        let is_asked = self.agents.get(slot).work.iter().any(|work| {
            let work = self.contacts.get(*work);
            work.consult_of() == Some(&contact.id) && !work.stage.is_live()
        });
        (is_asked || self.is_available_for(slot, contact.channel.medium()))
            && !contact.excludes(agent, self.clocks.now)
            && self.can_reach(contact, self.agents.get(slot))
    }

    // -- Consultative transfer --------------------------------------------------------------------

    /// Returns the contact's answered consultation with the target of a transfer, if there is one.
    /// The target is `agent` if given, and otherwise any agent who was consulted through queue
    /// `to`.
    fn connected_consultation(
        &self,
        slot: Slot<Contact>,
        to: Slot<Queue>,
        agent: Option<&AgentId>,
    ) -> Option<Slot<Contact>> {
        let details = self
            .contacts
            .get(slot)
            .details
            .as_deref()
            .filter(|_| self.supports_level(level::CALL_CONTROL))?;
        details.consults.iter().find_map(|consult| {
            let consult = self.contacts.find(consult.as_str())?;
            let consultation = self.contacts.get(consult);
            if consultation.asks_outside() {
                return None;
            }
            let (Stage::Connected { with, .. } | Stage::Held { with, .. }) = consultation.stage
            else {
                return None;
            };
            let colleague = self.agents.get(with.agent);
            let is_target = match agent {
                Some(agent) => colleague.id() == agent,
                None => consultation.queue == to,
            };
            (is_target && colleague.live_session().is_some()).then_some(consult)
        })
    }

    /// Transfers a contact to the agent who answered consultation `consult`, and closes that
    /// consultation. The contact reaches that agent as an already accepted offer, so that the
    /// customer is requeued if bridging fails.
    fn complete_consult_transfer(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        consult: Slot<Contact>,
    ) {
        let consultation = self.contacts.get(consult);
        let queue = consultation.queue;
        let Some(colleague) = consultation.stage.engagement().map(|engagement| engagement.agent)
        else {
            return;
        };
        self.detach_for_transfer(slot, engagement, queue);
        self.finish_talk(consult);
        self.close(consult, Ending::Handled);
        let reason = named(colleague, slot, view!(self));
        self.offer(slot, AgentSelection { agent: colleague, reason, site_state: None });
        if let Some(engagement) = self.contacts.get(slot).stage.engagement() {
            // Accepting never fails.
            let _ = self.accept(slot, engagement);
        }
    }

    // -- Wrap-up ------------------------------------------------------------------------------------

    /// Returns an agent's wrap-up time for a contact of `queue`.
    pub(crate) fn wrap_up_time(&self, agent: Slot<Agent>, queue: Slot<Queue>) -> Millis {
        self.agents.get(agent).wrap_up_for(self.queues.get(queue))
    }

    /// Starts the wrap-up of an agent who is transferring a contact out of queue `from`, if a
    /// wrap-up time applies and the agent is connected. The wrap-up occupies the capacity that the
    /// contact did.
    fn begin_wrap_up(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        from: Slot<Queue>,
        was_outbound: bool,
    ) {
        let queue = &self.queues.get(from).config;
        let agent_is_there = self.agents.get(engagement.agent).live_session().is_some();
        let is_due =
            self.supports_level(level::CALL_CONTROL) && self.is_customer(slot) && agent_is_there;
        let wrap_up = self.wrap_up_time(engagement.agent, from);
        if !is_due || wrap_up == Millis::ZERO {
            return;
        }
        let contact = self.contacts.get(slot);
        let medium = contact.channel.medium();
        let transferred = TransferWrapUp {
            contact: contact.id.clone(),
            token: engagement.token,
            queue: queue.id.clone(),
            site: self.sites.get(engagement.site).id().clone(),
            medium,
            since: self.event_time(slot),
            deadline: self.attended_time_after(wrap_up),
            outgoing: was_outbound,
        };
        self.transfer_wrap_ups.insert(engagement.token, engagement.agent);
        let agent = self.agents.get_mut(engagement.agent);
        agent.passed_on.push(transferred);
        agent.load[medium.index()] += 1;
        let agent = agent.id().clone();
        self.emit_contact_event(slot, ContactEvent::WrapUpStarted { agent });
    }

    /// Ends an agent's wrap-up of the contact that they handled under offer `token` and then
    /// transferred.
    pub(crate) fn end_wrap_up(&mut self, slot: Slot<Agent>, token: OfferToken) {
        let found = self.agents.get(slot).passed_on.iter().position(|p| p.token == token);
        let Some(at) = found else { return };
        self.account_time(slot);
        self.transfer_wrap_ups.remove(&token);
        let agent = self.agents.get_mut(slot);
        let transferred = agent.passed_on.remove(at);
        agent.load[transferred.medium.index()] -= 1;
        let spent = self.clocks.now.since(transferred.since);
        self.count_wrap_up(slot, &transferred, spent);
        let agent = self.agents.get(slot).id().clone();
        if let Some(earlier) = self.transferred_segment(&transferred.contact, token) {
            earlier.wrap_up.0 = earlier.wrap_up.0.saturating_add(spent.0);
            if let Some(contact) = self.contacts.find(transferred.contact.as_str()) {
                self.append_history(contact, None, HistoryEvent::WrappedUp(agent));
            }
        } else {
            self.add_wrap_up_stats(&agent, &transferred, spent);
        }
        self.emit_agent_event(slot, AgentEvent::WrapUpEnded { contact: transferred.contact });
        self.on_contact_released(slot);
    }

    /// Adds the time that an agent `spent` wrapping up a transferred contact directly to the
    /// interval statistics. Used when that contact has already closed, so that its record cannot
    /// carry the time.
    fn add_wrap_up_stats(&mut self, agent: &AgentId, transferred: &TransferWrapUp, spent: Millis) {
        let TransferWrapUp { contact, token, queue, site, medium, outgoing, .. } = transferred;
        let closed = self.closed.find(contact).filter(|closed| closed.seq.0 < token.0);
        // A wrap-up may outlast the memory of closed contacts.
        let usual = || Channel::ALL.into_iter().find(|channel| channel.medium() == *medium);
        let channel = match closed {
            Some(closed) => closed.channel,
            None if *outgoing => Channel::Outgoing,
            None => usual().unwrap_or(Channel::Voice),
        };
        let at = self.clocks.now;
        let attribution = Attribution { at, queue, site: Some(site), agent: Some(agent) };
        let stats = Arc::make_mut(&mut self.stats);
        match *outgoing {
            true => stats.add_outbound_wrap_up(attribution, channel, spent),
            false => stats.add_wrap_up(attribution, channel, spent),
        }
    }

    fn count_wrap_up(&mut self, slot: Slot<Agent>, transferred: &TransferWrapUp, spent: Millis) {
        // The queue or site may have been deleted.
        let queue = self.queues.find(transferred.queue.as_str());
        if transferred.outgoing {
            if let Some(queue) = queue {
                self.count_outbound(queue, slot, |c| c.add_wrap_up(spent));
            }
            return;
        }
        let (now, settings) = (self.clocks.now, &self.settings);
        self.agents.get_mut(slot).metrics.count(now, settings, |c| c.add_wrap_up(spent));
        if let Some(queue) = queue {
            self.queues.get_mut(queue).metrics.count(now, settings, |c| c.add_wrap_up(spent));
        }
        if let Some(site) = self.sites.find(transferred.site.as_str()) {
            self.sites.get_mut(site).metrics.count(now, settings, |c| c.add_wrap_up(spent));
        }
    }

    /// Applies a command, such as setting a disposition or completing wrap-up, from an agent who is
    /// wrapping up a contact that they transferred. Returns `None` if the command is not for such a
    /// wrap-up.
    pub(crate) fn apply_wrap_up_command(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        command: &WorkCommand,
    ) -> Option<Outcome> {
        let input = wrap_up_input(command)?;
        let (contact, token) = command.subject();
        let agent = *self.transfer_wrap_ups.get(&token)?;
        self.fire_overdue_of(DeadlineOwner::Agent, agent.index());
        let mut transferred = self.agents.get(agent).passed_on.iter();
        transferred
            .find(|transferred| transferred.token == token && transferred.contact == *contact)?;
        let recorded = self
            .check_agent_session(principal, session, agent)
            .and_then(|()| self.record_agent_input(contact, token, input));
        if let Err(rejection) = recorded {
            return Some(Err(rejection));
        }
        if let WorkCommand::Complete { .. } = command {
            self.end_wrap_up(agent, token);
        }
        Some(Ok(Reply::Done))
    }

    /// Records the disposition and notes that an agent enters for a transferred contact whose
    /// wrap-up has ended or was skipped.
    pub(crate) fn record_late_input(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        agent: &AgentId,
        command: &WorkCommand,
    ) -> Outcome {
        let (contact, token) = command.subject();
        if let Some(input) = wrap_up_input(command).filter(|input| *input != WrapUpInput::default())
        {
            if let Some(agent) = self.agents.find(agent.as_str()) {
                self.check_agent_session(principal, session, agent)?;
            }
            self.record_agent_input(contact, token, input)?;
        }
        Ok(Reply::Done)
    }

    /// Records the disposition and notes that a contact's last agent submits after the contact has
    /// closed.
    ///
    /// The state machine no longer has the earlier values, so it cannot recognise a retry. That is
    /// left to the stored contact records.
    pub(crate) fn record_input_after_close(
        &mut self,
        command: &WorkCommand,
    ) -> Result<(), Rejection> {
        let (contact, token) = command.subject();
        match wrap_up_input(command) {
            Some(input) => self.record_agent_input(contact, token, input),
            None => Ok(()),
        }
    }

    /// Records an agent's disposition and notes for a contact that they have transferred or that
    /// has closed, leaving omitted fields unchanged. For a closed contact, the values are only
    /// emitted for its stored record.
    fn record_agent_input(
        &mut self,
        id: &ContactId,
        token: OfferToken,
        input: WrapUpInput,
    ) -> Result<(), Rejection> {
        let WrapUpInput { disposition, resolved, notes } = input;
        if let Some(notes) = notes {
            self.set_notes(id, token, notes)?;
        }
        if disposition.is_none() && resolved.is_none() {
            return Ok(());
        }
        let mut resolution = resolved;
        if let Some(earlier) = self.transferred_segment(id, token) {
            earlier.disposition = disposition.clone().or(earlier.disposition.take());
            earlier.resolved = resolved.or(earlier.resolved);
            resolution = earlier.resolved;
        }
        let resolution = self.resolution(disposition.as_ref(), resolution);
        let what = disposition_event(disposition, resolution);
        self.events.extend(what.map(|what| Event::Contact { contact: id.clone(), what }));
        Ok(())
    }

    /// Looks up the open contact `id` that an agent has or had under offer `token`. Returns `None`
    /// if that contact has closed, even if a newer contact has reused its id.
    pub(crate) fn contact_for_token(
        &self,
        id: &ContactId,
        token: OfferToken,
    ) -> Option<Slot<Contact>> {
        let slot = self.contacts.find(id.as_str())?;
        // The id may have been reused by a contact that arrived after the offer.
        (self.contacts.get(slot).seq.0 <= token.0).then_some(slot)
    }

    /// Returns the disposition, notes and wrap-up time that contact `id` keeps for the agent who
    /// handled it under offer `token` and then transferred it. Returns `None` if the contact is
    /// closed.
    fn transferred_segment(
        &mut self,
        id: &ContactId,
        token: OfferToken,
    ) -> Option<&mut ContactSegment> {
        let slot = self.contact_for_token(id, token)?;
        Some(self.contacts.get_mut(slot).segment_mut(token))
    }

    /// Returns the total wrap-up time so far of the agents who transferred a contact.
    pub(crate) fn total_wrap_up(&self, earlier_segments: &[ContactSegment]) -> Millis {
        let continues = |token: &OfferToken| {
            let mut transferred =
                self.agents.get(*self.transfer_wrap_ups.get(token)?).passed_on.iter();
            let transferred = transferred.find(|transferred| transferred.token == *token)?;
            Some(self.clocks.now.since(transferred.since))
        };
        let each = earlier_segments.iter().map(|e| {
            let so_far = continues(&e.token).unwrap_or_default();
            e.wrap_up.0.saturating_add(so_far.0)
        });
        Millis(each.fold(0, u64::saturating_add))
    }

    /// Returns whether a contact is an inbound customer contact, the only kind that queue
    /// statistics count.
    pub(crate) fn is_customer(&self, slot: Slot<Contact>) -> bool {
        self.contacts.get(slot).is_customer(self.feature_level)
    }
}

/// The disposition, resolution and notes that an agent submits with a wrap-up command.
#[derive(Default, PartialEq)]
struct WrapUpInput {
    /// The disposition code.
    disposition: Option<Label>,
    /// Whether the customer's issue was resolved.
    resolved: Option<bool>,
    notes: Option<Notes>,
}

/// Extracts the disposition, resolution and notes from a wrap-up command. Returns `None` for any
/// other command.
fn wrap_up_input(command: &WorkCommand) -> Option<WrapUpInput> {
    Some(match command {
        WorkCommand::End { .. } => WrapUpInput::default(),
        WorkCommand::Complete { disposition, resolved, .. } => {
            WrapUpInput { disposition: disposition.clone(), resolved: *resolved, notes: None }
        }
        WorkCommand::SetDisposition { disposition, resolved, .. } => {
            let (disposition, resolved) = (Some(disposition.clone()), Some(*resolved));
            WrapUpInput { disposition, resolved, notes: None }
        }
        WorkCommand::SetNotes { notes, .. } => {
            WrapUpInput { notes: Some(notes.clone()), ..WrapUpInput::default() }
        }
        _ => return None,
    })
}
