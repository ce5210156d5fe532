//! Closing contacts: records, counters and the memory of closed contacts.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::apply::contacts::history::service_target;
use crate::apply::unknown_object;
use crate::contact::{Contact, ContactSegment, Details, Engagement, Stage};
use crate::dedup::ClosedContact;
use crate::event::{ContactEvent, Event, OfferEnd, OverflowCause};
use crate::features::dispatch;
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::level;
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::record::{ContactRecord, Outcome};
use crate::rejection::{ContactNow, Rejection};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::{Attributes, Label};
use crate::time::{LogTime, Millis};

impl Centre {
    /// Closes a contact and emits its record. The contact must no longer be waiting in a queue. If
    /// an agent has the contact, adds the handling time to the statistics and frees the agent, even
    /// if the conversation is orphaned.
    pub(crate) fn close(&mut self, slot: Slot<Contact>, outcome: Outcome) {
        self.clamp_history(slot);
        let stage = self.contacts.get(slot).stage;
        let (now, ended) = (self.clocks.now, self.event_time(slot));
        let wrap_up = match stage {
            Stage::WrapUp { since, .. } => now.since(since),
            _ => Millis::ZERO,
        };
        if let Some(with) = stage.engagement() {
            self.count_handled(slot, with, wrap_up);
            self.release(slot, with);
        }
        self.end_consultations(slot);
        let contact = self.contacts.remove(slot);
        self.calls.remove(slot, &contact);
        dispatch::on_contact_closed(self, &contact.id);
        let conversation = self.close_conversation(&contact, outcome);
        let others = match self.supports_level(level::CUSTOMER_BUSY) {
            true => self.other_calls(slot, &contact),
            false => Vec::new(),
        };
        let was_passed_out = contact.details.as_ref().is_some_and(|details| details.passed_out);
        let outcome = match outcome {
            Outcome::Handled if was_passed_out => Outcome::PassedOut,
            outcome => self.campaign_outcome(&contact, outcome),
        };
        let queue = self.queues.get_mut(contact.queue);
        queue.contacts -= 1;
        queue.length -= u32::from(contact.is_queued(self.feature_level));
        let remembered = ClosedContact {
            id: contact.id.clone(),
            seq: contact.seq,
            ingress: contact.ingress.clone(),
            arrived: contact.arrived,
            closed: now,
            fingerprint: contact.fingerprint,
            channel: contact.channel,
            outcome,
            token: stage.engagement().map(|with| with.token),
            agent: stage.engagement().map(|with| self.agents.get(with.agent).id().clone()),
        };
        self.closed.insert(remembered, &mut self.digest);
        if let Some(own) = &mut self.island
            && own.island.has(contact.ingress.as_str())
        {
            own.closed = own.closed.saturating_add(1);
        }
        let (id, last_queue) = (contact.id.clone(), contact.queue);
        let (mut record, input) = self.build_record(contact, outcome, ended, wrap_up);
        record.conversation = conversation;
        if self.supports_level(level::INTERVAL_STATISTICS) {
            let (channel, level) = (record.channel, self.feature_level);
            let target = |queue: &QueueId| service_target(&self.queues, queue, channel, level);
            record.targets = if record.was_in_one_queue() {
                Vec::from([self.queues.get(last_queue).target(channel, level)])
            } else {
                record.queues().into_iter().map(target).collect()
            };
            let stats = Arc::make_mut(&mut self.stats);
            match ended < now {
                // The current statistics interval may have begun after the backdated end.
                true => stats.add_earlier_contact(&record, self.feature_level),
                false => stats.add_contact_with(&record, target, self.feature_level),
            }
        }
        self.finish_campaign_call(&id, Some(&record));
        let what = ContactEvent::Closed(record);
        self.events.push(Event::Contact { contact: id.clone(), what });
        for what in input {
            self.events.push(Event::Contact { contact: id.clone(), what });
        }
        self.review_held_callbacks(others);
    }

    /// Converts a contact to its record. Also returns the events to emit after the record.
    pub(crate) fn build_record(
        &mut self,
        contact: Contact,
        outcome: Outcome,
        ended: LogTime,
        wrap_up: Millis,
    ) -> (Box<ContactRecord>, Vec<ContactEvent>) {
        let (agent, agent_site, token) = match contact.stage.engagement() {
            Some(with) => (
                Some(self.agents.get(with.agent).id().clone()),
                Some(self.sites.get(with.site).id().clone()),
                Some(with.token),
            ),
            None => (None, None, None),
        };
        let (chunks, history) = contact.way.into_parts();
        let mut record = Box::new(ContactRecord {
            contact: contact.id,
            seq: contact.seq,
            channel: contact.channel,
            priority: contact.priority,
            ingress: contact.ingress,
            site: self.sites.get(contact.site).id().clone(),
            queue: self.queues.get(contact.queue).id().clone(),
            agent,
            agent_site,
            token,
            outcome,
            arrived: contact.arrived,
            entered_queue: contact.entered_queue,
            answered: contact.answered,
            closed: ended,
            talk: Millis(contact.talk.0.saturating_add(contact.talk_here.0)),
            hold: Millis(contact.hold.0.saturating_add(contact.hold_here.0)),
            wrap_up,
            transfers: contact.transfers,
            failed_offers: contact.failed_offers,
            disposition: None,
            resolved: None,
            recording: None,
            consult_of: None,
            attributes: contact.attributes,
            passages: chunks,
            way: history,
            notes: None,
            origin: None,
            targets: Vec::new(),
            about: Attributes::default(),
            conversation: None,
            script: None,
        });
        let input = contact.details.map(|details| self.add_details(&mut record, *details));
        (record, input.unwrap_or_default())
    }

    /// Copies a closing contact's `details`, such as its disposition, notes and recording, into its
    /// record. Returns an event for each disposition that an earlier agent set before a transfer
    /// and that differs from the record's.
    fn add_details(&mut self, record: &mut ContactRecord, details: Details) -> Vec<ContactEvent> {
        record.notes = details.all_notes().written();
        let Details {
            disposition,
            resolved,
            recording,
            consult_of,
            consults: _,
            callback: _,
            mut earlier,
            muted: _,
            in_conference: _,
            passed_out: _,
            notes: _,
            origin,
            about,
            erased,
            script,
        } = details;
        record.wrap_up.0 = record.wrap_up.0.saturating_add(self.total_wrap_up(&earlier).0);
        // The last agent's disposition wins.
        let mut input = earlier.iter().rev();
        record.disposition = disposition.or_else(|| input.find_map(|e| e.disposition.clone()));
        let mut input = earlier.iter().rev();
        let stated = resolved.or_else(|| input.find_map(|e| e.resolved));
        record.resolved = self.resolution(record.disposition.as_ref(), stated);
        for segment in &mut earlier {
            segment.resolved = self.resolution(segment.disposition.as_ref(), segment.resolved);
        }
        (record.recording, record.consult_of) = (recording, consult_of);
        (record.origin, record.about, record.script) = (origin, about, script);
        let others = disposition_amendments(earlier, record.disposition.as_ref(), record.resolved);
        if let Some(customer) = erased {
            self.anonymise_record(record, customer);
        }
        others
    }

    /// Closes an unanswered contact that is not offered to an agent, and adds its `outcome` and
    /// waiting time to the counters of its queue and site.
    pub(crate) fn close_unanswered(&mut self, slot: Slot<Contact>, outcome: Outcome) {
        let contact = self.contacts.get(slot);
        let (queue, site) = (contact.queue, contact.site);
        let target = self.queues.get(queue).target(contact.channel, self.feature_level);
        let waited = self.event_time(slot).since(contact.entered_queue);
        let knows_closed = self.supports_level(level::CLOSED_QUEUE_ACCOUNTING);
        let (now, settings) = (self.clocks.now, &self.settings);
        let count = |c: &mut QueueCounters| {
            c.count_unanswered_close(outcome, waited, target);
            if knows_closed {
                c.count_if_queue_closed(outcome);
            }
        };
        if self.is_customer(slot) {
            self.queues.get_mut(queue).metrics.count(now, settings, count);
            self.sites.get_mut(site).metrics.count(now, settings, count);
            dispatch::on_wait_counted(self, count);
        }
        self.close(slot, outcome);
    }

    /// Removes an unanswered contact from its queue or offer and closes it.
    pub(crate) fn close_before_answer(
        &mut self,
        slot: Slot<Contact>,
        outcome: Outcome,
        end: OfferEnd,
    ) {
        match self.contacts.get(slot).stage {
            Stage::Queued => self.stop_waiting(slot),
            Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                self.end_last_offer(slot, with, end);
            }
            _ => {}
        }
        self.close_unanswered(slot, outcome);
    }

    /// Adds the talk, hold and wrap-up time that an agent spent on a contact to the counters of the
    /// queue, the site and the agent. Outbound calls are counted separately.
    pub(crate) fn count_handled(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        wrap_up: Millis,
    ) {
        let contact = self.contacts.get(slot);
        let (talk, hold, queue) = (contact.talk_here, contact.hold_here, contact.queue);
        if contact.is_outbound_to_customer() {
            return self
                .count_outbound(queue, engagement.agent, |c| c.count_handled(talk, hold, wrap_up));
        }
        if !self.is_customer(slot) {
            return;
        }
        let (now, settings) = (self.clocks.now, &self.settings);
        self.queues
            .get_mut(queue)
            .metrics
            .count(now, settings, |c| c.count_handled(talk, hold, wrap_up));
        self.sites
            .get_mut(engagement.site)
            .metrics
            .count(now, settings, |c| c.count_handled(talk, hold, wrap_up));
        self.agents
            .get_mut(engagement.agent)
            .metrics
            .count(now, settings, |c| c.count_handled(talk, hold, wrap_up));
    }

    /// Updates the counters of `queue` for a contact that overflows from it to another queue after
    /// waiting for `waited`.
    pub(crate) fn count_overflow(
        &mut self,
        queue: Slot<Queue>,
        waited: Millis,
        cause: OverflowCause,
    ) {
        let was_closed =
            cause == OverflowCause::Closed && self.supports_level(level::CLOSED_QUEUE_ACCOUNTING);
        let (now, settings) = (self.clocks.now, &self.settings);
        let count = |c: &mut QueueCounters| c.count_overflowed(waited, was_closed);
        self.queues.get_mut(queue).metrics.count(now, settings, count);
        dispatch::on_wait_counted(self, count);
    }

    /// Withdraws a contact's unanswered consultations and ends its external ones, because the
    /// consulting agent no longer has the contact.
    pub(crate) fn withdraw_consultations(&mut self, slot: Slot<Contact>) {
        let details = self.contacts.get(slot).details.as_deref();
        for consult in details.map(|details| details.consults.clone()).unwrap_or_default() {
            if let Some(second) = self.contacts.find(consult.as_str()) {
                self.cancel_consultation(second);
            }
        }
    }

    /// Ends a closing contact's consultations, except those in which the consulted agent is already
    /// talking. If the closing contact is itself a consultation, unlinks it from the customer's
    /// contact.
    fn end_consultations(&mut self, slot: Slot<Contact>) {
        if self.contacts.get(slot).details.is_none() {
            return; // Common case: no details, so no consultations.
        }
        self.withdraw_consultations(slot);
        let contact = self.contacts.get(slot);
        let Some(details) = contact.details.as_deref() else {
            return;
        };
        let (parent, id) = (details.consult_of.clone(), contact.id.clone());
        if let Some(parent) = parent.and_then(|p| self.contacts.find(p.as_str()))
            && let Some(details) = &mut self.contacts.get_mut(parent).details
        {
            details.consults.retain(|consult| *consult != id);
        }
    }

    /// Looks up a contact and checks that `principal` is its ingress or may act for that ingress.
    /// Returns `None` if the contact is closed or unknown.
    pub(crate) fn find_own_contact(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
    ) -> Result<Option<Slot<Contact>>, Rejection> {
        let Some(slot) = self.find_contact(id) else {
            if let Some(closed) = self.closed.find(id) {
                self.check_owner(principal, closed.ingress.as_str())?;
            }
            return Ok(None);
        };
        self.check_owner(principal, self.contacts.get(slot).ingress.as_str())?;
        Ok(Some(slot))
    }

    /// Returns the rejection for a command on a contact that is not open: a stale token if the
    /// contact closed recently, and otherwise an unknown contact.
    pub(crate) fn closed_or_unknown(&self, id: &ContactId) -> Rejection {
        match self.closed.find(id) {
            Some(_) => Rejection::StaleToken { contact: id.clone(), now: ContactNow::Closed },
            None => unknown_object("contact", id.as_str()),
        }
    }
}

/// Returns the dispositions of a contact's earlier agents that differ from the one in its record,
/// as amendments to emit after the record.
fn disposition_amendments(
    earlier_segments: Vec<ContactSegment>,
    disposition: Option<&Label>,
    resolved: Option<bool>,
) -> Vec<ContactEvent> {
    let is_other = |input: &ContactSegment| {
        input.disposition.is_some() && input.disposition.as_ref() != disposition
            || input.resolved.is_some() && input.resolved != resolved
    };
    let others = earlier_segments.into_iter().filter(is_other);
    others.filter_map(|input| disposition_event(input.disposition, input.resolved)).collect()
}

/// Returns the event for a disposition or resolution, or `None` if neither is given.
pub(crate) fn disposition_event(
    disposition: Option<Label>,
    resolved: Option<bool>,
) -> Option<ContactEvent> {
    match (disposition, resolved) {
        (Some(disposition), Some(resolved)) => {
            Some(ContactEvent::DispositionSet { disposition, resolved })
        }
        (Some(disposition), None) => Some(ContactEvent::SubjectSet { disposition }),
        (None, resolved) => resolved.map(|resolved| ContactEvent::ResolvedSet { resolved }),
    }
}
