//! Agent and ingress commands for an offered or connected contact: accept, bridge, hold, mute and
//! end.

use crate::agent::Agent;
use crate::apply::contacts::enqueue::consult_fingerprint;
use crate::apply::contacts::offers::MissedOffer;
use crate::apply::contacts::scheduled_callbacks::callback_fingerprint;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::command::{BridgeFailure, TransferTarget, WorkCommand};
use crate::contact::{Contact, Engagement, Stage};
use crate::event::{ContactEvent, NotReadyReason, OfferEnd};
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::features::dispatch;
use crate::ids::{ContactId, OfferToken, PrincipalId, SessionEpoch};
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::Outcome as Ending;
use crate::rejection::{ContactNow, Rejection};
use crate::reply::Reply;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::{DtmfDigits, Label};
use crate::time::{AttendedTime, Millis};
use crate::{level, limits};

impl Centre {
    pub(crate) fn work_command(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        command: WorkCommand,
    ) -> Outcome {
        if let Some(outcome) = self.apply_wrap_up_command(principal, session, &command) {
            return outcome;
        }
        let (contact, token) = command.subject();
        let Some(slot) = self.find_contact(contact) else {
            return self.on_command_after_close(principal, &command);
        };
        let found = self.contacts.get(slot);
        let fits = |with: &Engagement| with.token == token || mutated!(self, FenceNotChecked);
        let Some(with) = found.stage.engagement().filter(fits) else {
            if let Some(with) = found.engagement_by_token(token) {
                // A parallel offer of a ring-all.
                self.check_agent_session(principal, session, with.agent)?;
                return match command {
                    WorkCommand::Accept { .. } => self.accept(slot, with),
                    WorkCommand::Decline { .. } => self.decline(slot, with),
                    _ => Err(self.wrong_state(slot)),
                };
            }
            return self.on_stale_offer_command(principal, session, slot, &command);
        };
        self.check_agent_session(principal, session, with.agent)?;
        let is_by_ingress = || session.is_none() && *principal == self.contacts.get(slot).ingress;
        match command {
            WorkCommand::Hold { .. } => {
                let is_pending = !is_by_ingress();
                self.set_hold_pending(slot, is_pending);
            }
            // A returning connector reports that the phone is not holding. That must not cancel a
            // hold that the connector has missed.
            WorkCommand::Retrieve { .. } if is_by_ingress() && self.is_hold_pending(slot) => {
                return Ok(Reply::Done);
            }
            _ => {}
        }
        self.backdate(slot, None);
        let is_by_agent =
            session.is_some() || principal.as_str() == self.agents.get(with.agent).id().as_str();
        if !self.leaves_phone_connected(slot, &command, is_by_agent) {
            return self.change_conversation(slot, with, command);
        }
        // Collected first because the command may close the contact.
        let agents = self.agents_blocked_by_call(slot, with.agent);
        let reply = self.change_conversation(slot, with, command)?;
        agents.into_iter().for_each(|agent| self.begin_other_call(agent));
        Ok(reply)
    }

    /// Applies a command from the contact's agent. If the agent ends their participation in a
    /// conference, the customer is handed over to the consulted agent or external party.
    fn change_conversation(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        command: WorkCommand,
    ) -> Outcome {
        if let WorkCommand::End { .. } | WorkCommand::Complete { .. } = command {
            self.check_messages_read(slot)?;
            let colleague = self.takeover_consultation(slot);
            if colleague.is_some()
                || self.may_continue_on_island(slot)
                || self.has_unseen_failure(slot)
            {
                return self.leave_conference(slot, engagement, colleague, &command);
            }
            self.transfer_to_external_party(slot, engagement);
        }
        self.dispatch_work_command(slot, engagement, command)
    }

    /// Calls the handler for a command from the contact's agent, such as accept, hold or transfer.
    ///
    /// Kept separate from the command's validation for speed: a function that destructures a
    /// command has to update drop flags before every call.
    fn dispatch_work_command(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        command: WorkCommand,
    ) -> Outcome {
        match command {
            WorkCommand::Accept { .. } => self.accept(slot, engagement),
            WorkCommand::Decline { .. } => self.decline(slot, engagement),
            WorkCommand::Hold { .. } => self.hold(slot),
            WorkCommand::Retrieve { .. } => self.retrieve(slot),
            WorkCommand::End { .. } if self.is_dialling_out(slot) => {
                self.give_up_outbound(slot, engagement);
                Ok(Reply::Done)
            }
            WorkCommand::End { .. } => {
                self.record_ended_by_agent(slot);
                self.end_conversation(slot)
            }
            WorkCommand::Complete { disposition, resolved, .. } => {
                self.complete(slot, disposition, resolved)
            }
            WorkCommand::SetDisposition { disposition, resolved, .. } => {
                self.require_live(slot)?;
                self.set_disposition(slot, disposition, resolved);
                Ok(Reply::Done)
            }
            WorkCommand::Transfer { to, .. } => self.transfer(slot, engagement, to),
            WorkCommand::Consult { consult, to, .. } => self.consult(slot, engagement, consult, to),
            WorkCommand::Conference { consult, .. } => self.start_conference(slot, consult),
            WorkCommand::Mute { muted, .. } => self.mute(slot, muted),
            WorkCommand::Record { on, .. } => self.request_recording(slot, on),
            WorkCommand::SetNotes { contact, token, notes } => {
                self.require_live(slot)?;
                self.set_notes(&contact, token, notes)?;
                Ok(Reply::Done)
            }
            WorkCommand::CallBackAt { callback, at, number, .. } => {
                self.require_live(slot)?;
                self.schedule_agent_callback(slot, engagement, callback, at, number)
            }
            WorkCommand::AnswerScript { script, revision, answers, .. } => {
                self.require_live(slot)?;
                self.answer_script(slot, &script, revision, answers)
            }
            WorkCommand::EndConsult { consult, .. } => self.end_consult(slot, &consult),
            WorkCommand::SendDtmf { digits, id, .. } => self.request_dtmf(slot, digits, id),
            WorkCommand::ReportQuality { quality, .. } => self.record_quality(slot, quality),
        }
    }

    /// Rejects a principal that may not act for the agent, and commands from a stale session.
    pub(crate) fn check_agent_session(
        &self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        agent: Slot<Agent>,
    ) -> Result<(), Rejection> {
        let agent = self.agents.get(agent);
        self.check_owner(principal, agent.id().as_str())?;
        let present = agent.session.map(|s| s.epoch);
        if session.is_some() && session != present && !mutated!(self, FenceNotChecked) {
            return Err(Rejection::StaleSession { agent: agent.id().as_str().into() });
        }
        Ok(())
    }

    /// Handles an agent's command for a contact that has already closed.
    ///
    /// A retry of a command that closed the contact, or led to its closing, gets the original
    /// reply. A disposition, notes or script answers from the contact's last agent are still
    /// recorded, from any of that agent's sessions.
    ///
    /// A closed contact's failed offers are not remembered, so a repeated `Decline` (or
    /// `BridgeFailed`, see [`Self::closed_or_unknown`]) is rejected as `stale-token` with state
    /// "closed", which is all the sender needs.
    fn on_command_after_close(
        &mut self,
        principal: &PrincipalId,
        command: &WorkCommand,
    ) -> Outcome {
        let (contact, token) = command.subject();
        let Some(closed) = self.closed.find(contact) else {
            return Err(unknown_object("contact", contact.as_str()));
        };
        let stale = Rejection::StaleToken { contact: contact.clone(), now: ContactNow::Closed };
        let Some(agent) = closed.agent.as_ref().filter(|_| closed.token == Some(token)) else {
            return Err(stale);
        };
        self.check_owner(principal, agent.as_str())?;
        match command {
            WorkCommand::Accept { .. } => {
                Ok(Reply::Accepted { bridging: closed.channel.needs_bridging() })
            }
            WorkCommand::Complete { .. }
            | WorkCommand::SetDisposition { .. }
            | WorkCommand::SetNotes { .. }
                if self.supports_level(level::LATE_INPUT) =>
            {
                self.record_input_after_close(command)?;
                Ok(Reply::Done)
            }
            WorkCommand::AnswerScript { script, revision, answers, .. }
                if self.supports_level(level::CAMPAIGN_SAFEGUARDS) =>
            {
                self.answer_script_after_close(contact, script, *revision, answers.clone())
            }
            WorkCommand::End { .. }
            | WorkCommand::Complete { .. }
            | WorkCommand::ReportQuality { .. } => Ok(Reply::Done),
            WorkCommand::Transfer { to: TransferTarget::Number(_), .. }
                if closed.outcome == Ending::PassedOut =>
            {
                Ok(Reply::Done)
            }
            _ => self.second_contact_retry_reply(command)?.ok_or(stale),
        }
    }

    /// Returns the original reply if `command` is a retry of one that created a consultation or a
    /// scheduled callback.
    fn second_contact_retry_reply(
        &self,
        command: &WorkCommand,
    ) -> Result<Option<Reply>, Rejection> {
        let (contact, _) = command.subject();
        match command {
            WorkCommand::Consult { consult, to, .. } => {
                self.enqueue_retry_reply(consult, consult_fingerprint(contact, to))
            }
            WorkCommand::CallBackAt { callback, at, number, .. } => {
                let fingerprint = callback_fingerprint(contact, *at, number.as_ref());
                self.enqueue_retry_reply(callback, fingerprint)
            }
            _ => Ok(None),
        }
    }

    /// Handles an agent's command whose offer token is not that of the contact's current offer.
    ///
    /// A retry of the command that ended the offer gets the original reply, and a disposition or
    /// notes sent after a transfer are recorded. Anything else is rejected with the contact's
    /// current state. This includes a repeated accept after a failed bridge, since "accepted" would
    /// leave the agent waiting for a caller who is back in the queue.
    fn on_stale_offer_command(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        slot: Slot<Contact>,
        command: &WorkCommand,
    ) -> Outcome {
        let contact = self.contacts.get(slot);
        let (_, token) = command.subject();
        if let Some(past) = contact.past_offers.iter().find(|past| past.token == token) {
            self.check_owner(principal, past.agent.as_str())?;
            match (command, past.end) {
                (WorkCommand::Decline { .. }, OfferEnd::Declined)
                | (WorkCommand::Transfer { .. }, OfferEnd::Transferred) => return Ok(Reply::Done),
                (WorkCommand::End { .. }, OfferEnd::IngressLost)
                    if self.supports_level(level::LATE_CALL_RESULTS) && contact.is_outgoing() =>
                {
                    return Ok(Reply::Done);
                }
                // The agent has left a conference.
                (WorkCommand::End { .. }, OfferEnd::Transferred)
                    if self.supports_level(level::CALL_CONTROL) =>
                {
                    return Ok(Reply::Done);
                }
                (
                    WorkCommand::Complete { .. }
                    | WorkCommand::SetDisposition { .. }
                    | WorkCommand::SetNotes { .. },
                    OfferEnd::Transferred,
                ) if self.supports_level(level::LATE_INPUT) => {
                    let agent = past.agent.clone();
                    return self.record_late_input(principal, session, &agent, command);
                }
                _ => {
                    if let Some(repeat) = self.second_contact_retry_reply(command)? {
                        return Ok(repeat);
                    }
                }
            }
        }
        Err(self.stale_token(slot))
    }

    /// Returns the rejection for a command with an outdated offer token. It states whether the
    /// contact is now waiting or with an agent.
    pub(crate) fn stale_token(&self, slot: Slot<Contact>) -> Rejection {
        let contact = self.contacts.get(slot);
        let now = match contact.stage.engagement() {
            None => ContactNow::Waiting,
            Some(_) => ContactNow::WithAgent,
        };
        Rejection::StaleToken { contact: contact.id.clone(), now }
    }

    pub(crate) fn wrong_state(&self, slot: Slot<Contact>) -> Rejection {
        let contact = self.contacts.get(slot);
        Rejection::WrongState { contact: contact.id.clone(), state: contact.stage.word() }
    }

    fn require_live(&self, slot: Slot<Contact>) -> Result<(), Rejection> {
        if self.contacts.get(slot).stage.is_live() { Ok(()) } else { Err(self.wrong_state(slot)) }
    }

    // -- Accepting --------------------------------------------------------------------------------

    pub(crate) fn accept(&mut self, slot: Slot<Contact>, with: Engagement) -> Outcome {
        self.resolve_ring_all(slot, with);
        let contact = self.contacts.get(slot);
        let bridging = contact.channel.needs_bridging();
        // In any later stage this is a retry.
        if let Stage::Offered { .. } = contact.stage {
            if bridging {
                let timeout = match contact.is_outgoing() {
                    true => limits::CALLING_FOR,
                    false => self.queues.get(contact.queue).config.connect_timeout,
                };
                let (deadline, hung_up) =
                    (self.attended_time_after(timeout), contact.callback().hung_up);
                let contact = self.contacts.get_mut(slot);
                contact.stage = Stage::Accepted { with, deadline };
                if hung_up {
                    contact.callback_mut().hung_up = false;
                }
                self.reserve_callback(slot, deadline);
                self.ring(slot, with, false);
                let agent = self.agents.get(with.agent).id().clone();
                self.emit_contact_event(slot, ContactEvent::Accepted { token: with.token, agent });
            } else {
                self.connect(slot, with);
            }
        }
        Ok(Reply::Accepted { bridging })
    }

    fn decline(&mut self, slot: Slot<Contact>, with: Engagement) -> Outcome {
        if !matches!(self.contacts.get(slot).stage, Stage::Offered { .. }) {
            return Err(self.wrong_state(slot));
        }
        // The phone rejected the call because it was busy.
        let was_busy = self.supports_level(level::BUSY_PHONES)
            && self.agents.get(with.agent).has_phone_alone()
            && self.has_other_call_reason(with.agent);
        let end = if was_busy { OfferEnd::BridgeFailed } else { OfferEnd::Declined };
        if !self.end_single_offer(slot, with, end) {
            self.return_to_queue(slot);
        }
        Ok(Reply::Done)
    }

    /// Connects customer and agent, and counts the contact as answered unless the agent initiated it.
    fn connect(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        let contact = self.contacts.get(slot);
        let queue = contact.queue;
        let config = &self.queues.get(queue).config;
        let (now, answered) = (self.clocks.now, self.event_time(slot));
        let waited = answered.since(contact.entered_queue);
        let deadline = self.attended_time_after(config.handle_max);
        let target = self.queues.get(queue).target(contact.channel, self.feature_level).within;
        let was_called =
            self.supports_level(level::CALLBACK_RETRIES) && contact.channel == Channel::Callback;
        let contact = self.contacts.get_mut(slot);
        if was_called {
            let callback = contact.callback_mut();
            (callback.on_the_line, callback.called_until) = (true, AttendedTime::default());
        }
        contact.stage = Stage::Connected { with: engagement, deadline };
        contact.answered = Some(answered);
        contact.hold_here = Millis::ZERO;
        contact.talk_here = Millis::ZERO;
        contact.preferred = None;
        if contact.way.awaits_initiator() {
            self.queues.get_mut(queue).length -= 1;
        } else if self.is_customer(slot) {
            let settings = &self.settings;
            let answer = |c: &mut QueueCounters| c.count_answered(waited, target);
            let queue = self.queues.get_mut(queue);
            queue.length -= 1;
            queue.metrics.count(now, settings, answer);
            self.sites.get_mut(engagement.site).metrics.count(now, settings, answer);
            self.agents
                .get_mut(engagement.agent)
                .metrics
                .count(now, settings, |c| c.count_answered());
            dispatch::on_wait_counted(self, answer);
        } else if self.contacts.get(slot).is_outbound_to_customer() {
            self.count_outbound(queue, engagement.agent, OutgoingCounters::count_reached);
            self.on_campaign_call_connected(slot, engagement.agent);
        }
        let agent = self.agents.get(engagement.agent).id().clone();
        self.emit_contact_event(
            slot,
            ContactEvent::Connected { token: engagement.token, agent, waited },
        );
        self.withdraw_abandoned_callback(slot);
        if self.is_customer(slot) {
            self.on_customer_served(slot);
        }
    }

    /// Handles the ingress's report that customer and agent are bridged.
    pub(crate) fn on_bridged(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        token: OfferToken,
    ) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, contact)? else {
            let same = self.closed.find(contact).is_some_and(|c| c.token == Some(token));
            return if same { Ok(Reply::Done) } else { Err(self.closed_or_unknown(contact)) };
        };
        match self.contacts.get(slot).stage {
            Stage::Accepted { with, .. } if with.token == token => {
                self.backdate(slot, Some(with.offered));
                self.connect(slot, with);
            }
            stage if stage.is_live() && stage.engagement().is_some_and(|w| w.token == token) => {}
            Stage::Offered { .. }
                if self.contacts.get(slot).engagement_by_token(token).is_some() =>
            {
                return Err(self.wrong_state(slot));
            }
            _ => return Err(self.stale_token(slot)),
        }
        Ok(Reply::Done)
    }

    /// Handles the ingress's report that bridging failed, with the cause if known.
    pub(crate) fn on_bridge_failed(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        token: OfferToken,
        cause: Option<BridgeFailure>,
    ) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, contact)? else {
            return Err(self.closed_or_unknown(contact));
        };
        if self.requeue_lost_remote_call(slot, token) {
            return Ok(Reply::Done);
        }
        if self.is_secondary_report(slot, principal, token) {
            return Err(self.wrong_state(slot));
        }
        let found = self.contacts.get(slot);
        if let Stage::Accepted { with, .. } = found.stage
            && with.token == token
        {
            self.clear_callback_reservation(slot);
            self.on_bridge_failure(slot, with, cause);
            return Ok(Reply::Done);
        }
        if let Stage::Offered { .. } = found.stage
            && let Some(with) = found.engagement_by_token(token)
            && self.agents.get(with.agent).has_phone_alone()
        {
            self.clear_callback_reservation(slot);
            if cause == Some(BridgeFailure::NoLine)
                && self.is_customer_leg_failure(slot, with.agent)
            {
                self.on_trunk_busy(slot, with);
                return Ok(Reply::Done);
            }
            // The customer has not been dialled, so the failure cannot be on their side.
            let rang = cause == Some(BridgeFailure::AgentNoAnswer);
            let end = if rang { OfferEnd::Rona } else { OfferEnd::BridgeFailed };
            self.requeue_offer(slot, with, end, cause);
            return Ok(Reply::Done);
        }
        let rang =
            self.supports_level(level::LATE_INPUT) && cause == Some(BridgeFailure::AgentNoAnswer);
        let repeat = |o: &crate::contact::PastOffer| {
            o.token == token && (o.end == OfferEnd::BridgeFailed || rang && o.end == OfferEnd::Rona)
        };
        if found.past_offers.iter().any(repeat)
            || self.supports_level(level::LATE_INPUT)
                && self.on_late_failure_report(slot, token, cause)
        {
            Ok(Reply::Done)
        } else {
            Err(self.stale_token(slot))
        }
    }

    /// Handles a failure to bridge the customer and the agent, according to its cause.
    fn on_bridge_failure(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        cause: Option<BridgeFailure>,
    ) {
        use BridgeFailure as F;
        if self.contacts.get(slot).is_outgoing() {
            return self.close_failed_outbound(slot, engagement, cause);
        }
        let is_called = self.is_pending_callback(slot);
        match cause {
            // An unknown cause may be the customer, so avoid ringing agents repeatedly.
            cause if is_called && cause.is_none_or(F::is_of_customer) => {
                self.on_callback_unreached(slot, engagement)
            }
            Some(F::NoLine) if self.is_customer_leg_failure(slot, engagement.agent) => {
                self.on_trunk_busy(slot, engagement)
            }
            _ => self.requeue_offer(slot, engagement, OfferEnd::BridgeFailed, cause),
        }
    }

    /// Ends an offer and requeues the contact at its original position, unless it is still offered to
    /// other agents.
    fn requeue_offer(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        end: OfferEnd,
        cause: Option<BridgeFailure>,
    ) {
        let (unanswered, site) = (self.missed_offer(slot), self.contacts.get(slot).site);
        let agent_site = self.link_site(self.agents.get(engagement.agent), engagement.site);
        let cause = self.classify_phone_failure(engagement.agent, agent_site, cause);
        let is_still_offered = self.end_single_offer(slot, engagement, end);
        self.suspend_agent_offers(engagement.agent, unanswered, cause);
        if !is_still_offered {
            self.return_to_queue(slot);
        }
        if cause == Some(BridgeFailure::AgentSiteUnreachable) {
            // Re-evaluates all waiting contacts, including this one.
            self.mark_link_down(site, agent_site);
        }
    }

    /// Returns the cause of a bridging failure, changing `AgentSiteUnreachable` to `AgentPhoneOff`
    /// if the agent's phone is not at `agent_site`. A failure to reach such a phone says nothing
    /// about the agent's site.
    pub(crate) fn classify_phone_failure(
        &self,
        agent: Slot<Agent>,
        agent_site: Slot<Site>,
        cause: Option<BridgeFailure>,
    ) -> Option<BridgeFailure> {
        let agent_site = self.sites.get(agent_site).id();
        let is_elsewhere =
            self.agents.get(agent).effective_phone().is_some_and(|phone| phone.site != *agent_site);
        match cause {
            Some(BridgeFailure::AgentSiteUnreachable) if is_elsewhere => {
                Some(BridgeFailure::AgentPhoneOff)
            }
            cause => cause,
        }
    }

    /// Stops offers to an agent whose phone was not answered or is off.
    pub(crate) fn suspend_agent_offers(
        &mut self,
        agent: Slot<Agent>,
        unanswered: MissedOffer,
        cause: Option<BridgeFailure>,
    ) {
        match cause {
            Some(BridgeFailure::AgentNoAnswer) => self.apply_rona(agent, unanswered),
            Some(BridgeFailure::AgentPhoneOff) => {
                self.request_not_ready(agent, NotReadyReason::PhoneOff);
            }
            _ => {}
        }
    }

    // -- In conversation --------------------------------------------------------------------------

    pub(crate) fn hold(&mut self, slot: Slot<Contact>) -> Outcome {
        match self.contacts.get(slot).stage {
            Stage::Connected { with, deadline } => {
                if !self.supports_level(level::CALL_PRIVACY) {
                    self.mute(slot, false)?;
                }
                self.split_conference(slot);
                let since = self.event_time(slot);
                self.contacts.get_mut(slot).stage = Stage::Held { with, since, deadline };
                self.emit_contact_event(slot, ContactEvent::Held);
                Ok(Reply::Done)
            }
            Stage::Held { .. } => Ok(Reply::Done),
            _ => Err(self.wrong_state(slot)),
        }
    }

    pub(crate) fn retrieve(&mut self, slot: Slot<Contact>) -> Outcome {
        match self.contacts.get(slot).stage {
            Stage::Held { with, since, deadline } => {
                let held = self.event_time(slot).since(since);
                let contact = self.contacts.get_mut(slot);
                contact.hold_here.0 = contact.hold_here.0.saturating_add(held.0);
                contact.stage = Stage::Connected { with, deadline };
                self.cancel_flow_transfer(slot);
                self.emit_contact_event(slot, ContactEvent::Retrieved);
                Ok(Reply::Done)
            }
            Stage::Connected { .. } => Ok(Reply::Done),
            _ => Err(self.wrong_state(slot)),
        }
    }

    /// Mutes or unmutes the agent.
    fn mute(&mut self, slot: Slot<Contact>, muted: bool) -> Outcome {
        let contact = self.contacts.get(slot);
        match contact.stage {
            Stage::Held { .. } if !self.supports_level(level::CALL_PRIVACY) => {
                Err(self.wrong_state(slot))
            }
            Stage::Connected { .. } | Stage::Held { .. } if contact.is_muted() == muted => {
                Ok(Reply::Done)
            }
            Stage::Connected { .. } | Stage::Held { .. } => {
                self.contacts.get_mut(slot).details_mut().muted = muted;
                self.emit_contact_event(slot, ContactEvent::Muted { muted });
                Ok(Reply::Done)
            }
            _ => Err(self.wrong_state(slot)),
        }
    }

    /// Requests that the contact's ingress start or pause call recording.
    fn request_recording(&mut self, slot: Slot<Contact>, on: bool) -> Outcome {
        match self.contacts.get(slot).stage {
            Stage::Connected { .. } | Stage::Held { .. } => {
                self.add_recording_request(slot, on);
                self.emit_contact_event(slot, ContactEvent::RecordingAsked { on });
                Ok(Reply::Done)
            }
            _ => Err(self.wrong_state(slot)),
        }
    }

    /// Emits an event that asks the call's ingress to play DTMF tones. The contact does not change,
    /// so the ingress recognises a retry by its `id`.
    fn request_dtmf(&mut self, slot: Slot<Contact>, digits: DtmfDigits, id: u64) -> Outcome {
        let contact = self.contacts.get(slot);
        if !contact.channel.needs_bridging() || !matches!(contact.stage, Stage::Connected { .. }) {
            return Err(self.wrong_state(slot));
        }
        self.emit_contact_event(slot, ContactEvent::DtmfRequested { digits, id });
        Ok(Reply::Done)
    }

    /// Returns whether the contact is an outbound call that has not been answered yet.
    fn is_dialling_out(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        contact.is_outgoing() && matches!(contact.stage, Stage::Accepted { .. })
    }

    /// Ends a contact's conversation, whether the customer or the agent ended it. The contact
    /// enters wrap-up, or is closed if there is no wrap-up time or the agent is disconnected.
    pub(crate) fn end_conversation(&mut self, slot: Slot<Contact>) -> Outcome {
        let contact = self.contacts.get(slot);
        let (Stage::Connected { with, .. } | Stage::Held { with, .. }) = contact.stage else {
            return match contact.stage {
                Stage::WrapUp { .. } => Ok(Reply::Done),
                _ => Err(self.wrong_state(slot)),
            };
        };
        let wrap_up = self.wrap_up_time(with.agent, contact.queue);
        let agent_is_there = self.agents.get(with.agent).live_session().is_some();
        let is_question =
            self.supports_level(level::CALL_CONTROL) && contact.consult_of().is_some();
        self.end_conference(slot);
        self.end_external_consultations(slot);
        self.finish_talk(slot);
        if wrap_up == Millis::ZERO || !agent_is_there || is_question {
            self.close(slot, Ending::Handled);
            return Ok(Reply::Done);
        }
        let (since, deadline) = (self.event_time(slot), self.attended_time_after(wrap_up));
        let contact = self.contacts.get_mut(slot);
        contact.orphaned = false;
        contact.stage = Stage::WrapUp { with, since, deadline };
        let agent = self.agents.get(with.agent).id().clone();
        self.emit_contact_event(slot, ContactEvent::WrapUpStarted { agent });
        self.release_shared_phone(with.agent);
        self.on_customer_disconnected(slot);
        Ok(Reply::Done)
    }

    /// Records that the agent ended the conversation, if one is in progress.
    fn record_ended_by_agent(&mut self, slot: Slot<Contact>) {
        if let Stage::Connected { .. } | Stage::Held { .. } = self.contacts.get(slot).stage {
            self.append_history(slot, None, HistoryEvent::Plain(SimpleEvent::Ended));
            self.delay_customer_callbacks(slot, limits::SURVEY_FOR);
        }
    }

    pub(crate) fn complete(
        &mut self,
        slot: Slot<Contact>,
        disposition: Option<Label>,
        resolved: Option<bool>,
    ) -> Outcome {
        self.require_live(slot)?;
        self.record_ended_by_agent(slot);
        if disposition.is_some() || resolved.is_some() {
            let details = self.contacts.get_mut(slot).details_mut();
            details.disposition = disposition.or(details.disposition.take());
            details.resolved = resolved.or(details.resolved);
        }
        if !matches!(self.contacts.get(slot).stage, Stage::WrapUp { .. }) {
            self.end_conference(slot);
            self.finish_talk(slot);
        }
        self.close(slot, Ending::Handled);
        Ok(Reply::Done)
    }

    /// Finalises the talk and hold time of a conversation that is ending.
    pub(crate) fn finish_talk(&mut self, slot: Slot<Contact>) {
        let now = self.event_time(slot);
        let contact = self.contacts.get_mut(slot);
        if let Stage::Held { since, .. } = contact.stage {
            contact.hold_here.0 = contact.hold_here.0.saturating_add(now.since(since).0);
        }
        let talked = contact.answered.map_or(Millis::ZERO, |answered| now.since(answered));
        contact.talk_here = Millis(talked.0.saturating_sub(contact.hold_here.0));
        if let Some(details) = &mut contact.details {
            (details.muted, details.in_conference) = (false, false);
        }
    }

    pub(crate) fn set_disposition(
        &mut self,
        slot: Slot<Contact>,
        disposition: Label,
        resolved: bool,
    ) {
        let details = self.contacts.get_mut(slot).details_mut();
        details.disposition = Some(disposition.clone());
        details.resolved = Some(resolved);
        let resolved = self.resolution(Some(&disposition), None).unwrap_or(resolved);
        self.emit_contact_event(slot, ContactEvent::DispositionSet { disposition, resolved });
    }
}
