//! Deadline handling.

use alloc::boxed::Box;
use alloc::sync::Arc;

use crate::agent::Agent;
use crate::collections::timers::{DeadlineOwner, Due};
use crate::command::{Command, Subject};
use crate::contact::{Contact, Stage};
use crate::event::{AgentEvent, Alarm, Event, OfferEnd};
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::features::dispatch;
use crate::ids::QueueId;
use crate::record::Outcome;
use crate::report::IntervalStats;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::{level, limits};

impl Centre {
    /// Fires due deadlines once per log entry, up to [`limits::DEADLINES_PER_ENTRY_MAX`]. The rest
    /// fire at the start of the next entry.
    ///
    /// Each deadline is fully processed, like a command, before the next fires, so simultaneous
    /// deadlines need no special ordering. Any deadlines that they set are in the future and do not
    /// fire here.
    pub(crate) fn fire_due(&mut self) {
        if self.entry.fired || self.is_ended_island() {
            return;
        }
        self.entry.fired = true;
        self.flush_interval_stats();
        dispatch::fire_due(self);
        for _ in 0..limits::DEADLINES_PER_ENTRY_MAX {
            let Some(due) = self.timers.pop_due(self.clocks) else {
                break;
            };
            self.fire(due);
            self.settle();
            self.schedule_changed();
        }
    }

    /// Sets aside the interval statistics for recording once a 15-minute interval has ended, and
    /// starts new ones. A site in island mode keeps its statistics until the merge.
    fn flush_interval_stats(&mut self) {
        let now = self.clocks.now;
        // An island keeps its agents' time in its statistics until the merge.
        if self.island.is_none() && self.stats.is_due(now) {
            let tally = core::mem::replace(&mut self.stats, Arc::new(IntervalStats::since(now)));
            self.completed_stats = Some(Box::new(Arc::unwrap_or_clone(tally)));
        }
    }

    /// Fires a contact's overdue deadlines, which must happen before any command is applied to that
    /// contact. Returns whether any deadline fired.
    pub(crate) fn fire_overdue(&mut self, slot: Slot<Contact>) -> bool {
        self.fire_overdue_of(DeadlineOwner::Contact, slot.index())
    }

    /// Fires the overdue deadlines of the agent, queue or site that `command` targets.
    pub(crate) fn fire_overdue_subject(&mut self, command: &Command) {
        if self.next_deadline().is_none_or(|next| next > self.clocks.now) {
            return; // Nothing is overdue.
        }
        let (owner, slot) = match command.metadata().subject {
            Subject::Agent(id) => {
                (DeadlineOwner::Agent, self.agents.find(id.as_str()).map(Slot::index))
            }
            Subject::Queue(id) => {
                (DeadlineOwner::Queue, self.queues.find(id.as_str()).map(Slot::index))
            }
            // Whether a drill may start depends on the site's state.
            Subject::Site(id) => {
                (DeadlineOwner::Site, self.sites.find(id.as_str()).map(Slot::index))
            }
            // A contact's deadlines are fired on lookup.
            Subject::Contact(_) | Subject::Other(_) | Subject::Centre => return,
        };
        if let Some(slot) = slot {
            self.fire_overdue_of(owner, slot);
        }
    }

    /// Fires the overdue deadlines of the queue that a contact is entering.
    pub(crate) fn fire_overdue_queue(&mut self, queue: &QueueId) {
        if self.next_deadline().is_none_or(|next| next > self.clocks.now) {
            return;
        }
        if let Some(slot) = self.queues.find(queue.as_str()) {
            self.fire_overdue_of(DeadlineOwner::Queue, slot.index());
        }
    }

    pub(crate) fn fire_overdue_of(&mut self, owner: DeadlineOwner, slot: usize) -> bool {
        let mut any = false;
        // A removed owner has no deadlines, which ends the loop.
        while let Some(due) = self.timers.take_due(owner, slot as u32, self.clocks) {
            any = true;
            self.fire(due);
            self.settle();
            self.schedule_changed();
        }
        any
    }

    fn fire(&mut self, due: Due) {
        match due.owner {
            DeadlineOwner::Contact => {
                let slot = Slot::new(due.slot);
                // The timer has left the heap, so mark the owner as changed to have its timers set
                // again.
                self.contacts.get_mut(slot);
                if due.attended {
                    self.on_contact_deadline(slot)
                } else {
                    self.review_contact(slot)
                }
            }
            DeadlineOwner::Agent => {
                let slot = Slot::new(due.slot);
                self.agents.get_mut(slot);
                if due.attended { self.on_agent_deadline(slot) } else { self.end_move(slot) }
            }
            DeadlineOwner::Queue => {
                let slot = Slot::new(due.slot);
                self.queues.get_mut(slot);
                self.reopen(slot);
            }
            DeadlineOwner::Site => {
                let slot = Slot::new(due.slot);
                self.sites.get_mut(slot);
                self.on_site_timer(slot);
            }
            DeadlineOwner::Calendar => {
                let entry = self.calendars.get_mut(Slot::new(due.slot));
                entry.alarm = None;
                let calendar = entry.config.id.as_str().into();
                let at = entry.config.covers_until;
                self.events.push(Event::Alarm(Alarm::CalendarEnds { calendar, at }));
            }
        }
    }

    /// Handles an agent's deadline: a transferred contact's wrap-up expired, or the agent did not
    /// reconnect.
    fn on_agent_deadline(&mut self, slot: Slot<Agent>) {
        let now = self.clocks.attended();
        let agent = self.agents.get(slot);
        let due = agent.passed_on.iter().filter(|transferred| transferred.deadline <= now);
        let first = due.min_by_key(|transferred| (transferred.deadline, transferred.token));
        match first.map(|transferred| transferred.token) {
            Some(token) => self.end_wrap_up(slot, token),
            None => self.go_offline(slot, AgentEvent::Offline),
        }
    }

    /// Handles the expiry of the timeout for a contact's current stage, such as its maximum wait or
    /// its offer, connect or wrap-up timeout.
    fn on_contact_deadline(&mut self, slot: Slot<Contact>) {
        if self.postpone_connect_timeout(slot) || self.postpone_call_deadline(slot) {
            return;
        }
        match self.contacts.get(slot).stage {
            Stage::Queued => self.on_max_wait(slot, true),
            Stage::Stranded { .. } if self.is_failover_deadline(slot) => {
                self.release_callback(slot)
            }
            Stage::Stranded { .. } => self.on_stranded_deadline(slot),
            Stage::Offered { .. } => {
                let unanswered = self.missed_offer(slot);
                // Every agent of a ring-all has missed the call.
                while let Stage::Offered { with, .. } = self.contacts.get(slot).stage {
                    self.end_single_offer(slot, with, OfferEnd::Rona);
                    match self.was_extra_offer(slot, with.agent) {
                        true => self.shorten_cool_down(slot),
                        false => self.apply_rona(with.agent, unanswered),
                    }
                }
                self.return_to_queue(slot);
            }
            Stage::Accepted { with, .. } if self.contacts.get(slot).is_outgoing() => {
                self.give_up_outbound(slot, with);
            }
            Stage::Accepted { with, .. }
                if self.supports_level(level::INGRESS_FAILOVER)
                    && self.lacks_ingress(slot)
                    && !self.can_fail_over(slot) =>
            {
                self.end_offer(slot, with, OfferEnd::IngressLost);
                self.strand(slot);
            }
            // Also applies if the connector is gone: it may have dialled the customer, so another
            // must not do so immediately.
            Stage::Accepted { with, .. } if self.is_pending_callback(slot) => {
                self.on_callback_connect_timeout(slot, with);
            }
            Stage::Accepted { with, .. } => {
                self.end_offer(slot, with, OfferEnd::BridgeTimeout);
                if self.is_ingress_unresponsive(slot) {
                    self.strand(slot);
                } else {
                    self.return_to_queue(slot);
                }
            }
            Stage::Connected { with, .. } | Stage::Held { with, .. }
                if self.can_reassign(slot, with)
                    || self.is_unfinished_voicemail(slot)
                    || self.is_unfinished_conversation(slot) =>
            {
                self.reassign_from_lost_agent(slot, with);
            }
            Stage::Connected { with, .. } | Stage::Held { with, .. } => {
                self.on_conversation_dropped(slot, with.agent);
                self.finish_talk(slot);
                self.close(slot, Outcome::Orphaned);
            }
            Stage::WrapUp { .. } => self.close(slot, Outcome::Handled),
            Stage::Scheduled { .. } => {}
        }
    }

    /// Returns whether the contact's most recent offers all timed out waiting for the ingress to
    /// bridge the call. The ingress is then treated as disconnected, and no agent is rung until the
    /// ingress confirms that it still has the contact.
    fn is_ingress_unresponsive(&self, slot: Slot<Contact>) -> bool {
        let past = &self.contacts.get(slot).past_offers;
        let last = past.iter().rev().take(limits::BRIDGE_TIMEOUTS_MAX);
        past.len() >= limits::BRIDGE_TIMEOUTS_MAX
            && last.into_iter().all(|offer| offer.end == OfferEnd::BridgeTimeout)
    }

    /// Re-evaluates a waiting contact's demand (its requirements for an agent), or enqueues a
    /// scheduled callback that is due.
    pub(crate) fn review_contact(&mut self, slot: Slot<Contact>) {
        match self.contacts.get(slot).stage {
            Stage::Queued => {
                let has_left = self.leave_empty_queue(slot);
                if !has_left {
                    self.refresh_demand(slot);
                }
            }
            Stage::Scheduled { .. } => {
                // Steps and waiting time start when the contact becomes due. A rescued caller did
                // not ask for a later call, so a short delay is part of their wait.
                let contact = self.contacts.get(slot);
                let continues_wait = self.supports_level(crate::level::DEFAULT_RESCUE)
                    && self.is_pending_rescue(slot)
                    && !contact.callback().held;
                let wait_deadline = self.wait_deadline(contact.queue, contact.channel);
                let contact = self.contacts.get_mut(slot);
                contact.review = None;
                if contact.callback().held {
                    contact.callback_mut().held = false;
                }
                contact.wait_deadline = wait_deadline;
                let queue = contact.queue;
                if !continues_wait {
                    contact.entered_queue = self.clocks.now;
                    (contact.step, contact.spilled) = (0, false);
                    self.append_history(slot, None, HistoryEvent::Plain(SimpleEvent::Due));
                }
                self.queues.get_mut(queue).length += u32::from(self.is_customer(slot));
                self.return_to_queue(slot);
            }
            _ => {}
        }
    }
}
