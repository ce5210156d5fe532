//! Waiting contacts: queue position, routing steps, site spill-over and preferred agents.

use alloc::boxed::Box;

use crate::apply::contacts::admission::Admission;
use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::channel::{Channel, Media, Medium};
use crate::config::{Overflow, SitePolicy};
use crate::contact::{Callback, Contact, Origin, Preferred, Stage};
use crate::event::{ContactEvent, OverflowCause};
use crate::ids::{AgentId, PrincipalId};
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::record::{Outcome, RejectReason};
use crate::state::centre::Centre;
use crate::state::matching::fit::DemandKey;
use crate::state::matching::{MatchView, view};
use crate::table::Slot;
use crate::time::{AttendedTime, LogTime, Millis};
use crate::{level, limits};

impl Centre {
    /// Enqueues a contact at its queue position, with its current routing requirements. It is
    /// matched to an agent at the end of the command.
    pub(crate) fn start_waiting(&mut self, slot: Slot<Contact>) {
        if self.hold_if_closed(slot) {
            return;
        }
        self.advance_step(slot);
        self.spill_if_due(slot);
        let line = self.agent_to_wait_for(slot);
        let contact = self.contacts.get(slot);
        let (place, review) = (contact.place(), self.next_review(contact));
        let shared = match line {
            Some(agent) => {
                self.matcher.enqueue_for_agent(slot, place, agent);
                None
            }
            None => {
                let key = self.demand_key(contact);
                Some(self.matcher.add_contact(slot, place, key, view!(self)))
            }
        };
        let contact = self.contacts.get_mut(slot);
        contact.stage = Stage::Queued;
        contact.review = review;
        if let Some(requirements) = shared {
            contact.requirements = requirements;
        }
        self.to_match.push(slot);
    }

    /// Removes a waiting contact from the matcher so that it is no longer offered to agents, and
    /// cancels its re-evaluation timer.
    pub(crate) fn stop_waiting(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        self.matcher.remove_contact(slot, contact.place());
        if contact.review.is_some() {
            self.contacts.get_mut(slot).review = None;
        }
    }

    /// Re-evaluates a waiting contact's demand (its requirements for an agent).
    pub(crate) fn refresh_demand(&mut self, slot: Slot<Contact>) {
        self.stop_waiting(slot);
        self.start_waiting(slot);
    }

    /// Requeues a contact at its original position, for example after an offer has ended, a
    /// callback has become due or its ingress has reconnected. If its maximum wait has expired, the
    /// queue's overflow rule applies instead.
    pub(crate) fn return_to_queue(&mut self, slot: Slot<Contact>) {
        self.unmark_kept_for_island(slot);
        let contact = self.contacts.get_mut(slot);
        contact.stage = Stage::Queued;
        if mutated!(self, ArrivalResetOnRequeue) {
            contact.effective = self.clocks.now.0 as i64;
        }
        // A campaign retries an unanswered call as a new contact.
        if contact.is_outgoing()
            && contact.answered.is_none()
            && self.feature_level >= level::CAMPAIGNS
        {
            return self.close(slot, Outcome::Unreached);
        }
        if self.clocks.attended() >= contact.wait_deadline {
            return self.on_max_wait(slot, false);
        }
        if self.may_have_dialled_rescue(slot) {
            return self.close_unanswered(slot, self.unreported_rescue_outcome(slot));
        }
        if self.hold_if_closed(slot) {
            return;
        }
        if self.lacks_ingress(slot) {
            return self.strand(slot);
        }
        let queue = self.queues.get(self.contacts.get(slot).queue).id().clone();
        self.emit_contact_event(slot, ContactEvent::Queued { queue });
        self.start_waiting(slot);
    }

    /// Enqueues a contact that is not a new arrival, or strands it (keeps its position without
    /// offering it) if its ingress is disconnected.
    pub(crate) fn wait_or_strand(&mut self, slot: Slot<Contact>) {
        if self.lacks_ingress(slot) { self.strand(slot) } else { self.start_waiting(slot) }
    }

    /// Returns whether the contact's channel needs a connected ingress and the contact's ingress is
    /// disconnected.
    pub(crate) fn lacks_ingress(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        contact.channel.needs_ingress() && self.is_ingress_detached(&contact.ingress)
            || self.is_visitor_cut_off(slot)
    }

    /// Returns a contact's current demand (its requirements for an agent).
    pub(crate) fn demand_key(&self, contact: &Contact) -> DemandKey {
        let (queue, site) = (self.queues.get(contact.queue), self.sites.get(contact.site));
        DemandKey::of(contact, queue, site, self.feature_level)
    }

    /// Advances a waiting contact to the latest routing step (a widening of the eligible agents)
    /// that is due. Steps are timed from entry into the queue, including time spent in offers.
    ///
    /// A step's head start improves a waiting contact's queue position. That change
    /// always emits an event, and is never undone. In another queue the steps restart but the
    /// effective arrival time is kept, so head starts accumulate across queues.
    fn advance_step(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let next = usize::from(contact.step) + 1;
        let config = &self.queues.get(contact.queue).config;
        if config.steps.len() <= next {
            return;
        }
        let config = config.clone();
        let waited = self.clocks.now.since(contact.entered_queue);
        for (number, step) in config.steps.iter().enumerate().skip(next) {
            if waited < step.after {
                break;
            }
            let number = number as u8;
            let contact = self.contacts.get_mut(slot);
            contact.step = number;
            let from = contact.effective;
            let to = from.saturating_sub_unsigned(step.head_start.0);
            contact.effective = to;
            self.emit_contact_event(slot, ContactEvent::StepReached { step: number });
            if from != to {
                self.emit_contact_event(
                    slot,
                    ContactEvent::PlaceChanged { from, to, step: number },
                );
            }
        }
    }

    /// In a local-first queue, makes a contact eligible for agents at other sites once it has
    /// waited for the queue's `spill_after`, or immediately if its own site is out of service.
    fn spill_if_due(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let SitePolicy::LocalFirst { spill_after } =
            self.queues.get(contact.queue).config.site_policy
        else {
            return;
        };
        let waited = self.clocks.now.since(contact.entered_queue);
        let own_is_out = self.sites.get(contact.site).state.is_out();
        if !contact.spilled && (waited >= spill_after || own_is_out) {
            self.contacts.get_mut(slot).spilled = true;
            self.emit_contact_event(slot, ContactEvent::Spilled);
        }
    }

    /// Returns the contact's preferred agent if the contact should wait for that agent. Otherwise
    /// clears the preference and returns `None`.
    ///
    /// The contact waits for a busy agent until the preference expires. An available agent is
    /// chosen even after that.
    fn agent_to_wait_for(&mut self, slot: Slot<Contact>) -> Option<Slot<crate::agent::Agent>> {
        let contact = self.contacts.get(slot);
        let Preferred { agent: id, until } = contact.preferred.as_deref()?.clone();
        let medium = contact.channel.medium();
        let in_time = self.clocks.now < until;
        let found = self.agents.find(id.as_str()).filter(|agent| {
            self.can_wait_for(contact, *agent)
                && (in_time || self.is_available_for(*agent, medium))
                && !contact.excludes(&id, self.clocks.now)
                && self.can_reach(contact, self.agents.get(*agent))
        });
        if found.is_none() {
            self.give_up_preferred_agent(slot);
        }
        found
    }

    /// Returns whether `contact` may wait for `agent` as its preferred agent.
    pub(crate) fn can_wait_for(&self, contact: &Contact, agent: Slot<crate::agent::Agent>) -> bool {
        self.media_waited_for(agent).contains(contact.channel.medium())
            || self.is_owner_at_work(contact, self.agents.get(agent))
    }

    /// Clears a contact's preferred agent. Does not update the matcher.
    pub(super) fn give_up_preferred_agent(&mut self, slot: Slot<Contact>) {
        if let Some(preferred) = self.contacts.get_mut(slot).preferred.take() {
            let agent = preferred.agent;
            self.emit_contact_event(slot, ContactEvent::PreferredGivenUp { agent });
        }
    }

    /// Returns whether the agent could be offered a contact of `medium` now.
    pub(crate) fn is_available_for(
        &self,
        agent: Slot<crate::agent::Agent>,
        medium: Medium,
    ) -> bool {
        let agent = self.agents.get(agent);
        let session = agent.live_session();
        session.is_some_and(|s| self.session_takes_offers(s)) && agent.open_media().contains(medium)
    }

    /// Returns the media in which a contact may wait for this agent as its preferred agent. These
    /// are the media that the agent is on duty for, whether currently available or busy.
    pub(crate) fn media_waited_for(&self, agent: Slot<crate::agent::Agent>) -> Media {
        let agent = self.agents.get(agent);
        let is_present = agent
            .live_session()
            .is_some_and(|s| s.is_staffed(|site| self.sites.get(site), self.feature_level));
        if is_present { agent.media_on_duty() } else { Media::NONE }
    }

    /// Returns the next time at which a waiting contact's eligible agents may change. This is the
    /// earliest of its next routing step, its spill-over to other sites, the end of its wait for a
    /// preferred agent, the end of an agent's exclusion after a failed offer, the next check
    /// for an empty queue and, for a callback, its queue's closing time.
    fn next_review(&self, contact: &Contact) -> Option<LogTime> {
        let config = &self.queues.get(contact.queue).config;
        let step = config.steps.get(usize::from(contact.step) + 1);
        let step = step.map(|s| contact.entered_queue.plus(s.after));
        let spill = match config.site_policy {
            SitePolicy::LocalFirst { spill_after } if !contact.spilled => {
                Some(contact.entered_queue.plus(spill_after))
            }
            _ => None,
        };
        let now = self.clocks.now;
        // A timer set here must not be due in the current entry.
        let soonest = now.plus(Millis(1));
        let preferred = contact.preferred.as_ref().map(|p| p.until.max(soonest));
        let cool_downs = contact.past_offers.iter().filter_map(|o| o.excluded_until);
        let cool_down = cool_downs.filter(|until| *until > now).min();
        [
            step,
            spill,
            preferred,
            cool_down,
            self.callback_cutoff(contact),
            self.next_empty_check(contact),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Sets a contact's preferred agent, for whom it waits until `until` at the latest.
    pub(crate) fn set_preferred_agent(
        &mut self,
        slot: Slot<Contact>,
        agent: AgentId,
        until: LogTime,
    ) {
        self.contacts.get_mut(slot).preferred = Some(Box::new(Preferred { agent, until }));
    }

    /// Returns the time at which a contact that enters `queue` now would reach the maximum wait.
    /// Callbacks, and contacts in queues without a maximum, get the longest supported duration.
    pub(crate) fn wait_deadline(&self, queue: Slot<Queue>, channel: Channel) -> AttendedTime {
        let longest = self.queues.get(queue).config.wait_max;
        let none = longest == Millis::ZERO || channel == Channel::Callback;
        self.attended_time_after(if none { limits::DURATION_MAX } else { longest })
    }

    /// Applies the queue's overflow rule to a contact that has reached the maximum wait: moves it
    /// to another queue, converts it to a callback or closes it. `in_place` states whether the
    /// contact must first be removed from the matcher.
    pub(crate) fn on_max_wait(&mut self, slot: Slot<Contact>, in_place: bool) {
        if in_place {
            self.stop_waiting(slot);
        }
        let contact = self.contacts.get(slot);
        let config = self.queues.get(contact.queue).config.clone();
        let channel = contact.waits_as();
        let is_closed = self.supports_level(level::CLOSED_QUEUE_RULES)
            && self.rejection_cause(contact.queue) == Some(RejectReason::Closed);
        let rule = match &config.overflow {
            Overflow::Reject if is_closed => &config.closed,
            rule => rule,
        };
        // Fallback in case the overflow queue is closed too.
        let called_back =
            is_closed && config.closed == Overflow::Callback && self.is_callback_eligible(slot);
        match rule {
            Overflow::Queue(other) => {
                let accepts_channel =
                    |q: &Slot<Queue>| self.queues.get(*q).config.channels.contains(channel);
                match self.queues.find(other.as_str()).filter(accepts_channel) {
                    Some(other) => {
                        let from = self.contacts.get(slot).queue;
                        let admission = self.admit_from(from, other, channel);
                        if let Admission::NotAdmitted(_) = admission {
                            return self.end_expired_wait(slot, called_back);
                        }
                        self.apply_admission(slot, other, OverflowCause::WaitedTooLong, admission);
                        self.return_to_queue(slot);
                    }
                    None => self.end_expired_wait(slot, called_back),
                }
            }
            Overflow::Callback => self.end_expired_wait(slot, self.is_callback_eligible(slot)),
            Overflow::Reject => self.end_expired_wait(slot, false),
        }
    }

    fn end_expired_wait(&mut self, slot: Slot<Contact>, called_back: bool) {
        if called_back {
            self.turn_into_callback(slot, Some(OverflowCause::WaitedTooLong));
            self.return_to_queue(slot);
        } else if self.is_asynchronous_conversation(slot) {
            let deadline = self.attended_time_after(limits::DURATION_MAX);
            self.contacts.get_mut(slot).wait_deadline = deadline;
            self.return_to_queue(slot);
        } else {
            self.close_unanswered(slot, Outcome::WaitedTooLong);
        }
    }

    /// Moves a contact that has been taken out of its queue to queue `to`, and counts this as an
    /// overflow. Its routing steps restart, but it keeps the effective arrival time that determines
    /// its queue position.
    pub(crate) fn enter_queue(
        &mut self,
        slot: Slot<Contact>,
        to: Slot<Queue>,
        cause: OverflowCause,
    ) {
        let from = self.contacts.get(slot).queue;
        let waited = self.clocks.now.since(self.contacts.get(slot).entered_queue);
        if self.is_customer(slot) {
            self.count_overflow(from, waited, cause);
        }
        self.change_queue(slot, to);
        let event = ContactEvent::Overflowed {
            from: self.queues.get(from).id().clone(),
            to: self.queues.get(to).id().clone(),
            cause,
        };
        self.emit_contact_event(slot, event);
    }

    /// Updates the queue counters and the contact's own fields when an unanswered contact moves to
    /// queue `to`.
    pub(crate) fn change_queue(&mut self, slot: Slot<Contact>, to: Slot<Queue>) {
        let contact = self.contacts.get(slot);
        let (from, channel) = (contact.queue, contact.waits_as());
        let in_line = u32::from(contact.is_queued(self.feature_level));
        // Like a callback, a voicemail has no maximum wait.
        let is_voicemail = self.voicemail(&contact.id).is_some();
        let deadline =
            self.wait_deadline(to, if is_voicemail { Channel::Callback } else { channel });
        let left = self.queues.get_mut(from);
        left.length -= in_line;
        left.contacts -= 1;
        let entered = self.queues.get_mut(to);
        entered.length += in_line;
        entered.contacts += 1;
        let entered_at = self.event_time(slot);
        let contact = self.contacts.get_mut(slot);
        contact.queue = to;
        contact.entered_queue = entered_at;
        contact.step = 0;
        contact.spilled = false;
        contact.wait_deadline = deadline;
        self.note_new_callback(slot);
    }

    /// Returns whether the contact can become a callback in its queue. Consultations and written
    /// conversations never can.
    pub(crate) fn is_callback_eligible(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let config = &self.queues.get(contact.queue).config;
        can_become_callback(config, contact.waits_as())
            && self.is_customer(slot)
            && !self.is_conversation(slot)
    }

    /// Converts a dequeued contact to a callback with the same queue position. Consultations and
    /// written conversations are left unchanged.
    pub(crate) fn turn_into_callback(&mut self, slot: Slot<Contact>, cause: Option<OverflowCause>) {
        if !self.is_customer(slot) || self.is_conversation(slot) {
            return;
        }
        let queue = self.contacts.get(slot).queue;
        let deadline = self.wait_deadline(queue, Channel::Callback);
        let contact = self.contacts.get_mut(slot);
        let came_as = contact.channel;
        self.calls.remove(slot, contact);
        // For an outbound call, the dialled number becomes the callback number.
        if came_as == Channel::Outgoing
            && let Some(number) = contact.attributes.value(DIALLED_ATTRIBUTE)
            && let Ok(attributes) = contact.attributes.with_prepended("callback", &number)
        {
            contact.attributes = attributes;
        }
        contact.channel = Channel::Callback;
        contact.wait_deadline = deadline;
        let site = contact.site;
        if self.supports_level(level::CALLBACK_RETRIES) {
            let callback = Callback { had_called: true, ..Callback::default() };
            let origin = Origin { channel: came_as, site: self.sites.get(site).id().clone() };
            let details = self.contacts.get_mut(slot).details_mut();
            details.callback = Some(callback);
            details.origin.get_or_insert(origin);
        }
        let (now, settings) = (self.clocks.now, &self.settings);
        let count = |c: &mut QueueCounters| c.count_callback(cause.is_some());
        self.queues.get_mut(queue).metrics.count(now, settings, count);
        self.sites.get_mut(site).metrics.count(now, settings, count);
        self.emit_contact_event(slot, ContactEvent::BecameCallback { cause });
        self.calls.add(slot, self.contacts.get(slot));
        self.note_new_callback(slot);
        self.on_customer_disconnected(slot);
    }

    /// Returns whether an ingress is disconnected: it once had an event stream to a node and now
    /// has none.
    pub(crate) fn is_ingress_detached(&self, ingress: &PrincipalId) -> bool {
        self.ingresses.get(ingress).is_some_and(|nodes| nodes.is_empty())
    }
}

/// Returns whether contacts of `channel` can become callbacks in this queue.
pub(crate) fn can_become_callback(config: &crate::config::QueueConfig, channel: Channel) -> bool {
    matches!(channel, Channel::Voice | Channel::Chat) && config.channels.contains(Channel::Callback)
}
