//! Callbacks, which are placed during opening hours and retried if the customer is not reached.
//!
//! Once reached, the customer is treated like any other caller for the rest of the call.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::command::BridgeFailure;
use crate::config::Calendar;
use crate::contact::{Contact, Engagement, PastOffer, Stage};
use crate::event::{ContactEvent, OfferEnd};
use crate::ids::{ContactId, OfferToken, PrincipalId, SiteId};
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::CUSTOMER_ACTION_ROLES;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::{AttendedTime, LogTime, Millis};
use crate::{level, limits};

impl Centre {
    // -- Opening hours --------------------------------------------------------------------------------

    pub(crate) fn queue_calendar(&self, queue: &Queue) -> Option<&Calendar> {
        let calendar = self.calendars.by_key(queue.config.calendar.as_ref()?.as_str())?;
        Some(&calendar.config)
    }

    /// Returns the earliest known time at or after `from` at which `queue` is open.
    pub(crate) fn next_opening(&self, queue: Slot<Queue>, from: LogTime) -> LogTime {
        let queue = self.queues.get(queue);
        let from = queue.closure.map_or(from, |closure| closure.until.max(from));
        self.queue_calendar(queue).map_or(from, |hours| hours.opens(from))
    }

    /// Returns the next closing time of a waiting callback's queue, after which the callback must
    /// wait for the queue to reopen. Returns `None` if the contact is not a callback or no closing
    /// time is known.
    pub(crate) fn callback_cutoff(&self, contact: &Contact) -> Option<LogTime> {
        if !self.supports_level(level::CALLBACK_RETRIES) || contact.waits_as() != Channel::Callback
        {
            return None;
        }
        self.queue_calendar(self.queues.get(contact.queue))?.closes(self.clocks.now)
    }

    /// If the contact is a callback in a closed queue, postpones it until the queue opens and
    /// returns `true`. The callback keeps its queue position.
    ///
    /// A site in island mode postpones every callback, leaving it for the cluster to place.
    pub(crate) fn hold_if_closed(&mut self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        if !self.supports_level(level::CALLBACK_RETRIES) || contact.waits_as() != Channel::Callback
        {
            return false;
        }
        let opens = match self.island {
            Some(_) => self.clocks.now.plus(limits::ISLAND_FOR),
            // The callback is postponed again each day, until an operator resumes it.
            None if self.is_held_by_restore(contact) => self.clocks.now.plus(Millis::days(1)),
            None => self.next_opening(contact.queue, self.clocks.now),
        };
        if opens <= self.clocks.now {
            return false;
        }
        self.contacts.get_mut(slot).callback_mut().held = true;
        self.schedule(slot, opens);
        true
    }

    /// Migrates existing callbacks to feature level 3, at which a hang-up does not cancel a
    /// callback and none is placed while its queue is closed.
    ///
    /// The state does not record which callbacks began as a call, so all are assumed to have, and
    /// the ingress must withdraw each explicitly. An extra call is better than a forgotten
    /// customer.
    pub(crate) fn migrate_callbacks(&mut self) {
        let all: Vec<_> = self.contacts.slots().collect();
        for slot in all {
            let contact = self.contacts.get(slot);
            if contact.channel == Channel::Callback {
                let on_the_line = contact.stage.is_live() || contact.consult_of().is_some();
                let callback = self.contacts.get_mut(slot).callback_mut();
                (callback.had_called, callback.on_the_line) = (true, on_the_line);
            }
        }
        let mut queues: Vec<_> = self.queues.slots().collect();
        queues.sort_by_key(|queue| self.queues.get(*queue).seq);
        for queue in queues {
            self.review_callbacks(queue);
        }
        for slot in self.stranded_callbacks(|_| true) {
            let Some(contact) = self.contacts.try_get(slot) else { continue };
            if self.is_ingress_detached(&contact.ingress) {
                // Restart the stranding deadline under the new rules.
                self.strand(slot);
            } else {
                self.resume_callback(slot);
            }
        }
    }

    /// Recomputes when each of a queue's callbacks may be placed, after the queue's opening hours
    /// have changed.
    pub(crate) fn review_callbacks(&mut self, queue: Slot<Queue>) {
        if !self.supports_level(level::CALLBACK_RETRIES) {
            return;
        }
        for slot in self.contacts_of(queue) {
            let contact = self.contacts.get(slot);
            if contact.stage == Stage::Queued && contact.waits_as() == Channel::Callback {
                self.refresh_demand(slot);
            } else {
                self.review_held_callback(slot);
            }
        }
    }

    /// Recomputes the time at which a callback held for a closed queue becomes due.
    pub(crate) fn review_held_callback(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let Stage::Scheduled { until: before } = contact.stage else { return };
        if !contact.callback().held {
            return;
        }
        // A timer set here must not be due in the current entry.
        let now = self.clocks.now;
        let until = self.next_opening(contact.queue, now).max(now.plus(Millis(1)));
        if until != before {
            self.reschedule(slot, until);
        }
    }

    /// Changes the time at which a callback is due.
    pub(crate) fn reschedule(&mut self, slot: Slot<Contact>, until: LogTime) {
        let contact = self.contacts.get_mut(slot);
        contact.stage = Stage::Scheduled { until };
        contact.review = Some(until);
        self.emit_contact_event(slot, ContactEvent::Scheduled { until });
    }

    // -- Customers ------------------------------------------------------------------------------------

    /// Returns whether the contact is a callback whose customer has not been reached yet.
    pub(crate) fn is_pending_callback(&self, slot: Slot<Contact>) -> bool {
        self.supports_level(level::CALLBACK_RETRIES)
            && self.contacts.get(slot).waits_as() == Channel::Callback
    }

    pub(crate) fn withdraw_callback(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let Some(slot) = self.find_own_contact(principal, id)? else {
            let closed = self.closed.find(id).is_some();
            return if closed {
                Ok(Reply::Done)
            } else {
                Err(unknown_object("contact", id.as_str()))
            };
        };
        let contact = self.contacts.get(slot);
        if contact.waits_as() != Channel::Callback || contact.stage.is_live() {
            let state = contact.stage.word();
            return Err(Rejection::WrongState { contact: id.clone(), state });
        }
        self.close_before_answer(slot, Ending::Withdrawn, OfferEnd::Abandoned);
        Ok(Reply::Done)
    }

    /// Requeues the callbacks that were stranded while `ingress` was disconnected, now that it has
    /// connected. The ingress need not claim them, because they have no call in progress.
    ///
    /// If the ingress is a connector, it also takes over the callbacks of connectors that have
    /// stayed disconnected.
    pub(crate) fn resume_callbacks(&mut self, ingress: &PrincipalId) {
        if !self.supports_level(level::CALLBACK_RETRIES) {
            return;
        }
        let site = self.connectors().find(|(id, _)| *id == ingress).map(|(_, site)| site.clone());
        if site.is_some() {
            self.expedite_retries(ingress);
        }
        let can_resume = |contact: &Contact| {
            // A rescue that found no connector has already waited for its own.
            let is_undialled_rescue = self.tracks_continuity()
                && contact.callback().rescued
                && contact.callback().called_until == AttendedTime::default();
            contact.ingress == *ingress
                || site.is_some() && (is_undialled_rescue || self.is_callback_released(contact))
        };
        for slot in self.stranded_callbacks(can_resume) {
            // A callback that expired may have closed its consultations too.
            let Some(contact) = self.contacts.try_get(slot) else { continue };
            if contact.ingress != *ingress
                && let Some(site) = &site
            {
                self.reassign_callback(slot, ingress.clone(), site);
            }
            match self.may_have_original_call(slot) {
                // The connector's claim, which cancels the rescue, follows its attachment.
                true => self.schedule(slot, self.clocks.now.plus(limits::RESCUE_GRACE)),
                false => self.resume_callback(slot),
            }
        }
    }

    /// Brings forward the retries of callbacks that a returning connector was placing when it was
    /// lost.
    ///
    /// The connector reports its live calls immediately. The remaining customers are not in a call,
    /// so the retry pause does not apply to them.
    fn expedite_retries(&mut self, connector: &PrincipalId) {
        let soon = self.clocks.now.plus(limits::NO_LINE_FOR);
        let waits = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            contact.ingress == *connector
                && !contact.callback().hung_up
                && unreported_retry_time(contact).is_some_and(|until| until > soon)
        };
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().filter(waits).collect();
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        for slot in contacts {
            self.reschedule(slot, soon);
        }
    }

    fn resume_callback(&mut self, slot: Slot<Contact>) {
        self.emit_contact_event(slot, ContactEvent::Resumed);
        self.return_to_queue(slot);
    }

    // -- Connector failover -----------------------------------------------------------------------

    /// Returns whether the contact is a callback that has not reached its customer and that a
    /// connector other than its current ingress could place.
    pub(crate) fn can_fail_over(&self, slot: Slot<Contact>) -> bool {
        self.is_pending_callback(slot) && self.is_replaceable(&self.contacts.get(slot).ingress)
    }

    /// Returns whether another connector can take over the callbacks of `ingress`.
    ///
    /// This holds if `ingress` is a connector. It also holds if `ingress` has lost the roles needed
    /// to reconnect, since it is then unknown whether it was a connector.
    fn is_replaceable(&self, ingress: &PrincipalId) -> bool {
        self.site_of_connector(ingress).is_some()
            || !self.has_any_role(ingress, CUSTOMER_ACTION_ROLES)
    }

    /// Returns the time until which only a callback's current ingress may place it, even if that
    /// ingress is disconnected.
    ///
    /// No other connector takes over while that ingress may have the customer on a call, so a
    /// customer is never called by two connectors at once.
    pub(crate) fn reserved_until(&self, contact: &Contact) -> AttendedTime {
        if !self.is_replaceable(&contact.ingress) {
            return contact.wait_deadline;
        }
        let soonest = self.attended_time_after(limits::CALLBACKS_LEFT_AFTER);
        soonest.max(contact.callback().called_until).min(contact.wait_deadline)
    }

    /// Records, when an agent accepts a callback, how long its ingress may have the customer on a
    /// call: until `connected_by` plus the maximum talk time.
    pub(crate) fn reserve_callback(&mut self, slot: Slot<Contact>, connected_by: AttendedTime) {
        if self.is_pending_callback(slot) {
            let queue = self.contacts.get(slot).queue;
            let longest = self.queues.get(queue).config.handle_max.min(limits::CALLED_BACK_FOR);
            self.contacts.get_mut(slot).callback_mut().called_until = connected_by.plus(longest);
        }
    }

    /// Clears the reservation of a callback for its ingress, after the ingress has reported that
    /// the latest call attempt failed.
    pub(crate) fn clear_callback_reservation(&mut self, slot: Slot<Contact>) {
        if self.contacts.get(slot).callback().called_until != AttendedTime::default() {
            self.contacts.get_mut(slot).callback_mut().called_until = AttendedTime::default();
            self.on_customer_disconnected(slot);
        }
    }

    /// Returns whether any connector may take over a stranded callback (one whose own connector is
    /// disconnected). The callback's only remaining deadline is then the end of its wait.
    fn is_callback_released(&self, contact: &Contact) -> bool {
        let is_last = |deadline| deadline >= contact.wait_deadline;
        matches!(contact.stage, Stage::Stranded { deadline } if is_last(deadline))
            && self.clocks.attended() >= contact.callback().called_until
            && self.is_replaceable(&contact.ingress)
    }

    /// Returns whether the deadline that has fired for a stranded contact (one whose ingress is
    /// disconnected) should pass it to another connector rather than close it. This holds for a
    /// callback whose maximum wait has not expired.
    pub(crate) fn is_failover_deadline(&self, slot: Slot<Contact>) -> bool {
        self.is_pending_callback(slot)
            && self.clocks.attended() < self.contacts.get(slot).wait_deadline
    }

    /// Passes a callback whose connector has stayed disconnected to another connector. If none is
    /// connected, the callback waits for the next one to connect.
    pub(crate) fn release_callback(&mut self, slot: Slot<Contact>) {
        if self.assign_next_connector(slot) {
            return self.resume_callback(slot);
        }
        let contact = self.contacts.get_mut(slot);
        contact.stage = Stage::Stranded { deadline: contact.wait_deadline };
    }

    /// Returns whether `principal` is a connector other than the one that carries the contact. A
    /// connector may be permitted to act for other ingresses, but that does not mean that it
    /// carries their calls.
    pub(crate) fn is_foreign_contact(&self, slot: Slot<Contact>, principal: &PrincipalId) -> bool {
        self.supports_level(level::INGRESS_FAILOVER)
            && self.contacts.get(slot).ingress != *principal
            && self.site_of_connector(principal).is_some()
    }

    /// Returns whether the contact is a callback and `principal` is a connector other than the one
    /// assigned to place it.
    pub(crate) fn is_foreign_callback(&self, slot: Slot<Contact>, principal: &PrincipalId) -> bool {
        self.contacts.get(slot).channel == Channel::Callback
            && self.is_foreign_contact(slot, principal)
    }

    /// Returns whether `principal` is a connector that reports on callback attempt `token` while a
    /// different, connected connector is assigned to place that callback.
    ///
    /// The reporting connector knows only that the leg to a phone at its site ended, so its report
    /// is accepted only if the assigned connector is disconnected.
    pub(crate) fn is_secondary_report(
        &self,
        slot: Slot<Contact>,
        principal: &PrincipalId,
        token: OfferToken,
    ) -> bool {
        let contact = self.contacts.get(slot);
        let latest = match contact.stage {
            Stage::Accepted { with, .. } => Some(with.token),
            _ if unreported_retry_time(contact).is_some() => {
                contact.past_offers.last().map(|o| o.token)
            }
            _ => None,
        };
        latest == Some(token)
            && self.is_foreign_callback(slot, principal)
            && !self.is_ingress_detached(&contact.ingress)
    }

    /// Ends the callback attempts of lost `connectors` after an operator has confirmed that their
    /// site is down.
    pub(crate) fn abort_callback_attempts(&mut self, connectors: &[PrincipalId]) {
        let may_talk = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            connectors.contains(&contact.ingress)
                && contact.callback().called_until != AttendedTime::default()
        };
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().filter(may_talk).collect();
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        for slot in contacts {
            if self.may_have_dialled_rescue(slot) {
                let outcome = self.unreported_rescue_outcome(slot);
                self.close_before_answer(slot, outcome, OfferEnd::IngressLost);
                continue;
            }
            let contact = self.contacts.get(slot);
            // The pause may instead be due to a customer who rejected the call, or to a closed
            // queue.
            let is_paused = matches!(contact.stage, Stage::Scheduled { .. })
                && (contact.callback().hung_up || unreported_retry_time(contact).is_none());
            self.clear_callback_reservation(slot);
            if !is_paused {
                self.fail_over_callback(slot);
            }
        }
    }

    /// Ends a callback's current dialling attempt and schedules a retry, through another connector
    /// if there is one.
    fn fail_over_callback(&mut self, slot: Slot<Contact>) {
        let stage = self.contacts.get(slot).stage;
        match stage {
            // If the call is in fact connected, the connector reports it on reconnecting.
            Stage::Accepted { with, .. } => self.end_offer(slot, with, OfferEnd::IngressLost),
            Stage::Scheduled { .. } | Stage::Stranded { .. } => {}
            _ => return,
        }
        let again = self.reroute_after_trunk_busy(slot);
        match stage {
            Stage::Scheduled { .. } => self.reschedule(slot, again),
            _ => self.schedule(slot, again),
        }
    }

    /// Reassigns a callback to the connector that follows its current one in id order, preferring
    /// connectors at sites in service. Returns `false` if no other connector can take it.
    pub(super) fn assign_next_connector(&mut self, slot: Slot<Contact>) -> bool {
        let own = &self.contacts.get(slot).ingress;
        if !self.is_replaceable(own) {
            return false;
        }
        let is_out =
            |site: &SiteId| self.sites.by_key(site.as_str()).is_none_or(|site| site.state.is_out());
        let others = self.connectors().filter(|(id, _)| *id != own);
        let next = others.min_by_key(|(id, site)| (is_out(site), *id < own, *id));
        let Some((id, site)) = next.map(|(id, site)| (id.clone(), site.clone())) else {
            return false;
        };
        self.reassign_callback(slot, id, &site);
        true
    }

    fn reassign_callback(&mut self, slot: Slot<Contact>, to: PrincipalId, site: &SiteId) {
        if let Some(site) = self.sites.find(site.as_str()) {
            let contact = self.contacts.get_mut(slot);
            (contact.ingress, contact.site) = (to, site);
        }
    }

    /// Returns whether a connector's "no trunk available" report means that a callback's customer
    /// could not be dialled.
    ///
    /// Returns `false` if the agent's phone is in another call: the phone was then not rung, and
    /// the report says nothing about the customer's leg.
    pub(crate) fn is_customer_leg_failure(&self, slot: Slot<Contact>, agent: Slot<Agent>) -> bool {
        let agent = self.agents.get(agent);
        // An agent who has since become ready could get the same offer again immediately.
        let was_not_rung = agent.phone_in_use && agent.pending.is_some();
        self.is_pending_callback(slot) && !(self.supports_level(level::BUSY_PHONES) && was_not_rung)
    }

    /// Ends the offer of a callback because no trunk channel was free to dial the customer, and
    /// schedules a retry.
    pub(crate) fn on_trunk_busy(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        self.end_offer(slot, engagement, OfferEnd::BridgeFailed);
        let again = self.reroute_after_trunk_busy(slot);
        self.schedule(slot, again);
    }

    /// Passes the callback to another connector, if any, because no trunk channel was free. Returns
    /// the retry time.
    fn reroute_after_trunk_busy(&mut self, slot: Slot<Contact>) -> LogTime {
        self.assign_next_connector(slot);
        self.clocks.now.plus(limits::NO_LINE_FOR)
    }

    /// Returns the stranded callbacks that match `predicate`, in queue order.
    fn stranded_callbacks(&self, predicate: impl Fn(&Contact) -> bool) -> Vec<Slot<Contact>> {
        let waits = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            matches!(contact.stage, Stage::Stranded { .. })
                && contact.waits_as() == Channel::Callback
                && predicate(contact)
        };
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().filter(waits).collect();
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        contacts
    }

    /// Handles a callback that did not reach the customer: retries after a pause, or closes it
    /// after the last attempt.
    pub(crate) fn on_callback_unreached(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        self.end_offer(slot, engagement, OfferEnd::BridgeFailed);
        if self.count_attempt(slot) {
            self.close_unanswered(slot, Ending::Unreached);
        } else {
            self.schedule_callback_retry(slot);
        }
    }

    /// Ends the offer of a callback whose connect timeout expired without a report from the
    /// ingress, and schedules a retry.
    ///
    /// The ingress may not have dialled, so this counts towards the limit on attempts only once the
    /// ingress reports a failure, or if the customer hung up. The retry pause still applies so that
    /// agents are not rung repeatedly.
    pub(crate) fn on_callback_connect_timeout(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
    ) {
        self.end_offer(slot, engagement, OfferEnd::BridgeTimeout);
        if self.contacts.get(slot).callback().hung_up && self.count_attempt(slot) {
            self.close_unanswered(slot, Ending::Unreached);
        } else {
            self.schedule_callback_retry(slot);
        }
    }

    fn schedule_callback_retry(&mut self, slot: Slot<Contact>) {
        let pause = self.queues.get(self.contacts.get(slot).queue).callbacks.pause;
        self.schedule(slot, self.clocks.now.plus(pause));
    }

    /// Applies an ingress's report that bridging failed for offer `token` after that offer's
    /// connect timeout had expired, as happens when an unresponsive phone takes longer to fail.
    /// Returns `false` if the contact has no such timed-out offer.
    pub(crate) fn on_late_failure_report(
        &mut self,
        slot: Slot<Contact>,
        token: OfferToken,
        failure: Option<BridgeFailure>,
    ) -> bool {
        let contact = self.contacts.get_mut(slot);
        let is_late =
            |past: &&mut PastOffer| past.token == token && past.end == OfferEnd::BridgeTimeout;
        let Some(past) = contact.past_offers.iter_mut().find(is_late) else { return false };
        past.end = OfferEnd::BridgeFailed;
        let (agent, ended) = (past.agent.clone(), past.ended);
        // The ingress may be dialling for a later offer.
        let is_latest = contact.past_offers.last().is_some_and(|past| past.token == token)
            && !matches!(contact.stage, Stage::Accepted { .. });
        let site = contact.site;
        // A hang-up has already been counted.
        let is_called = contact.waits_as() == Channel::Callback && !contact.callback().hung_up;
        let again = unreported_retry_time(contact).filter(|_| is_latest);
        let unanswered = self.missed_offer(slot);
        if is_latest {
            self.clear_callback_reservation(slot);
        }
        if let Some(agent) = self.agents.find(agent.as_str()) {
            let found = self.agents.get(agent);
            let agent_site = found.session.map(|session| self.link_site(found, session.site));
            let failure =
                agent_site.map_or(failure, |at| self.classify_phone_failure(agent, at, failure));
            self.suspend_agent_offers(agent, unanswered, failure);
            if let (Some(BridgeFailure::AgentSiteUnreachable), Some(at)) = (failure, agent_site) {
                self.mark_link_down(site, at);
            }
        }
        if !is_called {
            return true;
        }
        let contact = self.contacts.get(slot);
        let paused = ended.plus(self.queues.get(contact.queue).callbacks.pause);
        if failure.is_none_or(BridgeFailure::is_of_customer) {
            if !self.count_attempt(slot) {
                // The retry was brought forward when the ingress reconnected; restore the pause.
                if again.is_some_and(|again| again < paused) {
                    self.reschedule(slot, paused);
                }
            } else if !self.contacts.get(slot).stage.is_live() {
                self.close_before_answer(slot, Ending::Unreached, OfferEnd::Withdrawn);
            }
        } else if failure.is_some_and(BridgeFailure::is_of_agent) {
            // The customer was never dialled, so skip the pause.
            if contact.stage == (Stage::Scheduled { until: paused }) {
                self.review_contact(slot);
            }
        } else if again.is_some() || is_latest && matches!(contact.stage, Stage::Stranded { .. }) {
            self.fail_over_callback(slot);
        }
        true
    }

    /// Counts a failed callback attempt and returns whether it was the last one allowed.
    fn count_attempt(&mut self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get_mut(slot);
        let queue = contact.queue;
        let callback = contact.callback_mut();
        callback.attempts = callback.attempts.saturating_add(1);
        callback.rescued || callback.attempts >= self.queues.get(queue).callbacks.attempts
    }
}

/// Returns the scheduled retry time of a callback whose ingress has not reported the outcome of the
/// latest call attempt. Returns `None` if the callback is waiting for any other reason.
fn unreported_retry_time(contact: &Contact) -> Option<LogTime> {
    let callback = contact.callback();
    let is_unsaid = callback.called_until != AttendedTime::default() && !callback.held;
    match contact.stage {
        Stage::Scheduled { until } if is_unsaid => Some(until),
        _ => None,
    }
}
