//! Queueing: steps, spilling, preferred agents and maximum waits.

use acd::channel::Channel;
use acd::config::{Overflow, QueueConfig, SitePolicy};
use acd::contact::{Callback, Origin};
use acd::event::{ContactEvent, OverflowCause};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId};
use acd::limits;
use acd::metrics::QueueCounters;
use acd::record::{Outcome as Ending, RejectReason};
use acd::time::{AttendedTime, LogTime, Millis};

use super::Model;
use super::callbacks::Admission;
use super::entities::Stage;
use super::metrics::{WaitEnd, count_unserved};
use super::outbound::with_callback;
use super::sites::is_out_of_service;

impl Model {
    /// Puts a contact into the queued stage and updates which agents are eligible for it: its
    /// routing step, whether other sites may take it, and its preferred agent.
    pub fn start_waiting(&mut self, id: &ContactId) {
        if self.hold_if_closed(id) {
            return;
        }
        self.cm(id).stage = Stage::Queued;
        self.cm(id).deadline = None;
        let config = self.queues[&self.c(id).queue].config.clone();
        let waited = self.now.since(self.c(id).entered_queue);
        let now = self.now;

        // Advance through the steps that are due.
        while let Some(step) = config.steps.get(self.c(id).step + 1).filter(|s| waited >= s.after) {
            let contact = self.cm(id);
            contact.step += 1;
            let (number, from) = (contact.step as u8, contact.effective_arrival);
            contact.effective_arrival -= step.head_start.0 as i64;
            let to = contact.effective_arrival;
            self.emit_contact_event(id, ContactEvent::StepReached { step: number });
            if to != from {
                self.emit_contact_event(id, ContactEvent::PlaceChanged { from, to, step: number });
            }
        }
        // Stay local until the spill time, or until the contact's own site is out of service.
        let mut spill = None;
        if let SitePolicy::LocalFirst { spill_after } = config.site_policy
            && !self.c(id).spilled
        {
            let own_is_out = is_out_of_service(self.sites[&self.c(id).site].state);
            if waited >= spill_after || own_is_out {
                self.cm(id).spilled = true;
                self.emit_contact_event(id, ContactEvent::Spilled);
            } else {
                spill = Some(self.c(id).entered_queue.plus(spill_after));
            }
        }
        // Wait for the preferred agent only while that agent is present and until the limit. An
        // available agent needs no wait.
        if let Some((agent, until)) = self.c(id).preferred.clone() {
            let medium = self.c(id).channel.medium();
            let is_free = || self.free_media(&self.agents[&agent]).contains(medium);
            if !self.can_wait_for(&agent, id) || (now >= until && !is_free()) {
                self.cm(id).preferred = None;
                self.emit_contact_event(id, ContactEvent::PreferredGivenUp { agent });
            }
        }
        // Compute the next review time.
        let contact = self.c(id);
        let step = config.steps.get(contact.step + 1);
        let step = step.map(|s| contact.entered_queue.plus(s.after));
        let preferred = contact.preferred.as_ref();
        let preferred = preferred.map(|(_, until)| (*until).max(now.plus(Millis(1))));
        let exclusions = contact.past_offers.iter().filter_map(|o| o.excluded_until);
        let cool_down = exclusions.filter(|until| *until > now).min();
        let review: Option<LogTime> =
            [step, spill, preferred, cool_down, self.closing_time(contact)]
                .into_iter()
                .flatten()
                .min();
        self.cm(id).review = review;
        self.to_match.push(id.clone());
    }

    /// Returns whether `contact` may keep waiting for its preferred `agent`, who may be busy but
    /// must be logged in, ready and allowed to take it.
    pub fn can_wait_for(&self, agent: &AgentId, contact: &ContactId) -> bool {
        let contact = self.c(contact);
        self.agents.get(agent).is_some_and(|a| {
            a.hosted_at().is_some_and(|site| {
                !is_out_of_service(self.sites[site].state) || self.is_local_only(site)
            }) && a.can_be_waited_for(contact.channel.medium())
                && !self.is_off_duty(a)
                && (contact.channel.medium() != acd::channel::Medium::Voice
                    || self.drained_pbx(a).is_none())
                && !contact.excludes(agent, self.now)
                && self.can_reach(contact, agent)
        })
    }

    /// Requeues an unassigned contact, unless its maximum wait has passed.
    pub fn return_to_queue(&mut self, id: &ContactId) {
        if self.feature_level >= 5 && self.c(id).is_outbound() && self.c(id).answered.is_none() {
            return self.close(id, Ending::Unreached);
        }
        if self.attended() >= self.c(id).wait_deadline {
            return self.on_wait_timeout(id);
        }
        if self.hold_if_closed(id) {
            return;
        }
        if self.lacks_ingress(id) {
            return self.strand(id);
        }
        let queue = self.c(id).queue.clone();
        self.emit_contact_event(id, ContactEvent::Queued { queue });
        self.start_waiting(id);
    }

    /// Returns whether the ingress needed to connect the contact is disconnected.
    pub fn lacks_ingress(&self, id: &ContactId) -> bool {
        let contact = self.c(id);
        contact.channel.needs_ingress() && self.is_ingress_lost(&contact.ingress)
    }

    pub fn on_wait_timeout(&mut self, id: &ContactId) {
        self.cm(id).review = None;
        let contact = self.c(id);
        let channel = contact.queueing_channel();
        let config = self.queues[&contact.queue].config.clone();
        let is_closed = self.rejection_cause(&contact.queue) == Some(RejectReason::Closed);
        let is_closed = self.feature_level >= 3 && is_closed;
        let instead = is_closed && config.overflow == Overflow::Reject;
        let called_back =
            is_closed && config.closed == Overflow::Callback && self.may_become_callback(id);
        match if instead { config.closed } else { config.overflow } {
            Overflow::Queue(other)
                if self.queues.get(&other).is_some_and(|q| q.config.channels.contains(channel)) =>
            {
                let admission = self.admit_from(&self.c(id).queue, &other, channel);
                if let Admission::Rejected = admission {
                    if !called_back {
                        return self.close_unanswered(id, Ending::WaitedTooLong);
                    }
                    self.become_callback(id, Some(OverflowCause::WaitedTooLong));
                    return self.return_to_queue(id);
                }
                self.apply_admission(id, &other, OverflowCause::WaitedTooLong, admission);
                self.return_to_queue(id);
            }
            Overflow::Queue(_) if called_back => {
                self.become_callback(id, Some(OverflowCause::WaitedTooLong));
                self.return_to_queue(id);
            }
            Overflow::Callback if self.may_become_callback(id) => {
                self.become_callback(id, Some(OverflowCause::WaitedTooLong));
                self.return_to_queue(id);
            }
            _ => self.close_unanswered(id, Ending::WaitedTooLong),
        }
    }

    pub fn wait_deadline(&self, queue: &QueueId, channel: Channel) -> AttendedTime {
        let longest = self.queues[queue].config.wait_max;
        let unlimited = longest == Millis::ZERO || channel == Channel::Callback;
        self.attended_in(if unlimited { limits::DURATION_MAX } else { longest })
    }

    /// Moves a waiting contact to the queue `to`, and counts it as overflowed in the queue that it
    /// leaves.
    pub fn overflow_to(&mut self, id: &ContactId, to: &QueueId, cause: OverflowCause) {
        let from = self.c(id).queue.clone();
        let waited = self.now.since(self.c(id).entered_queue);
        if self.is_customer(id) {
            let was_closed = self.feature_level >= 4 && cause == OverflowCause::Closed;
            let add = |c: &mut QueueCounters| {
                count_unserved(c, waited, WaitEnd::Overflowed);
                c.closed += u32::from(was_closed);
            };
            self.count_queue(&from, add);
            self.count_drill(add);
        }
        self.enter_queue(id, to);
        self.emit_contact_event(id, ContactEvent::Overflowed { from, to: to.clone(), cause });
    }

    /// Moves a contact to the queue `to`. Its routing steps and waiting time restart, but it keeps
    /// the effective arrival time that determines its queue position.
    pub fn enter_queue(&mut self, id: &ContactId, to: &QueueId) {
        self.note_new_callback(id);
        let deadline = self.wait_deadline(to, self.c(id).queueing_channel());
        let now = self.now;
        let contact = self.cm(id);
        contact.queue = to.clone();
        contact.entered_queue = now;
        contact.step = 0;
        contact.spilled = false;
        contact.wait_deadline = deadline;
    }

    pub fn may_become_callback(&self, id: &ContactId) -> bool {
        let contact = self.c(id);
        self.is_customer(id)
            && takes_callbacks(&self.queues[&contact.queue].config, contact.queueing_channel())
    }

    pub fn become_callback(&mut self, id: &ContactId, cause: Option<OverflowCause>) {
        if !self.is_customer(id) {
            return; // A consultation cannot become a callback.
        }
        let (queue, site) = (self.c(id).queue.clone(), self.c(id).site.clone());
        let deadline = self.wait_deadline(&queue, Channel::Callback);
        let came_as = self.c(id).channel;
        let contact = self.cm(id);
        if came_as == Channel::Outgoing {
            let number = contact.attributes.value("to").expect("the dialled number");
            contact.attributes =
                with_callback(&contact.attributes, &number).expect("the attributes fit");
        }
        contact.channel = Channel::Callback;
        contact.wait_deadline = deadline;
        if self.feature_level >= 3 {
            let callback = Callback { had_called: true, ..Callback::default() };
            let contact = self.cm(id);
            contact.callback = Some(callback);
            if contact.origin.is_none() {
                contact.origin = Some(Origin { channel: came_as, site: site.clone() });
            }
        }
        let overflowed = u32::from(cause.is_some());
        for count_site in [false, true] {
            let add = |c: &mut acd::metrics::QueueCounters| {
                c.callbacks += 1;
                c.overflowed += overflowed;
            };
            if count_site { self.count_site(&site, add) } else { self.count_queue(&queue, add) }
        }
        self.emit_contact_event(id, ContactEvent::BecameCallback { cause });
        self.note_new_callback(id);
        self.on_possible_hang_up(id);
    }

    /// Returns whether `ingress` has disconnected: it once had a stream to a node and now has none.
    pub fn is_ingress_lost(&self, ingress: &PrincipalId) -> bool {
        self.ingresses.get(ingress).is_some_and(|nodes| nodes.is_empty())
    }
}

pub fn takes_callbacks(config: &QueueConfig, channel: Channel) -> bool {
    matches!(channel, Channel::Voice | Channel::Chat) && config.channels.contains(Channel::Callback)
}
