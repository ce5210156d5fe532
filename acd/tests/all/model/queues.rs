//! Creation, update, succession and closure of queues.

use acd::channel::Channel;
use acd::config::{Overflow, QueueConfig, RecordingRules, ScreenPopRules, SitePolicy};
use acd::event::{Event, ObjectKind, OverflowCause};
use acd::ids::{QueueId, Revision};
use acd::limits;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::time::LogTime;

use super::callbacks::Admission;
use super::config::{check_revision, check_unused, merge_assignments};
use super::entities::{Contact, Queue, Stage};
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn put_queue(&mut self, config: QueueConfig, expected: Option<Revision>) -> Outcome {
        let config = config.normalise()?;
        self.check_references(&config)?;
        let id = config.id.clone();
        let old = self.queues.get(&id).map(|q| q.revision);
        check_revision(id.as_str(), expected, old)?;
        if self.feature_level >= 4 && self.queues.get(&id).is_some_and(|old| old.config == config) {
            self.qm(&id).revision += 1;
        } else if old.is_some() {
            self.change_queue(config);
        } else {
            let queue = Queue::new(config, self.next_seq());
            self.queues.insert(id.clone(), queue);
        }
        self.emit_revised(ObjectKind::Queue, id.as_str(), old.unwrap_or(0) + 1)
    }

    pub fn put_recording(
        &mut self,
        id: &QueueId,
        rules: Option<RecordingRules>,
        expected: Option<Revision>,
    ) -> Outcome {
        let rules = rules.map(RecordingRules::normalise).transpose()?;
        check_revision(id.as_str(), expected, Some(self.find_queue(id)?.revision))?;
        let queue = self.qm(id);
        queue.recording = rules;
        queue.revision += 1;
        let revision = queue.revision;
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    pub fn put_screen_pop(
        &mut self,
        id: &QueueId,
        rules: ScreenPopRules,
        expected: Option<Revision>,
    ) -> Outcome {
        let rules = rules.normalise()?;
        check_revision(id.as_str(), expected, Some(self.find_queue(id)?.revision))?;
        let queue = self.qm(id);
        queue.screen_pop = rules;
        queue.revision += 1;
        let revision = queue.revision;
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    fn check_references(&self, config: &QueueConfig) -> Result<(), Rejection> {
        for step in &config.steps {
            for need in step.skills.iter() {
                if !self.skills.contains_key(&need.skill) {
                    return Err(unknown_object("skill", need.skill.as_str()));
                }
            }
            for site in &step.sites {
                self.find_site(site)?;
            }
            for queue in &step.extra_queues {
                if *queue != config.id {
                    self.find_queue(queue)?;
                }
            }
        }
        for overflow in [&config.overflow, &config.closed] {
            if let Overflow::Queue(queue) = overflow {
                self.find_queue(queue)?;
            }
        }
        if self.has_overflow_cycle(config) {
            return Err(Rejection::InvalidConfig { what: "queues overflow in a circle" });
        }
        if let SitePolicy::Shares(shares) = &config.site_policy {
            for (site, _) in shares {
                self.find_site(site)?;
            }
        }
        match &config.calendar {
            Some(id) if !self.calendars.contains_key(id) => {
                Err(unknown_object("calendar", id.as_str()))
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the queue's overflow chain leads back to it.
    fn has_overflow_cycle(&self, config: &QueueConfig) -> bool {
        let mut seen = vec![config.id.clone()];
        let mut at = config.clone();
        while let Overflow::Queue(next) = at.overflow.clone() {
            if seen.contains(&next) {
                return true;
            }
            let Some(queue) = self.queues.get(&next) else { return false };
            seen.push(next);
            at = queue.config.clone();
        }
        false
    }

    /// Updates a queue. Waiting contacts adopt the new routing requirements and keep their routing
    /// step, clamped to the number of steps.
    fn change_queue(&mut self, config: QueueConfig) {
        let id = config.id.clone();
        let last_step = config.steps.len() - 1;
        let queue = self.qm(&id);
        if queue.config.site_policy != config.site_policy {
            queue.credits.clear();
            queue.current_site = None;
        }
        queue.config = config;
        queue.revision += 1;
        for contact in self.select_contacts(|c| c.queue == id, Contact::queue_position) {
            let step = self.c(&contact).step.min(last_step);
            self.cm(&contact).step = step;
            if self.c(&contact).stage == Stage::Queued {
                self.start_waiting(&contact);
            }
        }
        for contact in self.select_contacts(|c| c.queue == id, Contact::queue_position) {
            self.review_held(&contact);
        }
    }

    pub fn delete_queue(
        &mut self,
        id: &QueueId,
        successor: Option<&QueueId>,
        expected: Option<Revision>,
    ) -> Outcome {
        check_revision(id.as_str(), expected, Some(self.find_queue(id)?.revision))?;
        match successor {
            Some(successor) => self.redirect_to_successor(id, successor)?,
            None => {
                let used = self.agents.values().any(|a| {
                    let usual = a.config.queues.iter();
                    usual.chain(a.queues()).any(|assignment| assignment.queue == *id)
                }) || self
                    .queues
                    .values()
                    .any(|q| q.config.id != *id && refers_to(&q.config, id))
                    || self.codes.values().any(|(choice, _)| choice.queues.contains(id))
                    || self.contacts.values().any(|c| c.queue == *id);
                check_unused(id.as_str(), used)?;
            }
        }
        self.queues.remove(id);
        self.emit_deleted(ObjectKind::Queue, id.as_str())
    }

    /// Redirects the contacts, agents and queues that refer to the queue `id`, which is being
    /// deleted, to its replacement `to`.
    fn redirect_to_successor(&mut self, id: &QueueId, to: &QueueId) -> Result<(), Rejection> {
        let taken = self.find_queue(to)?.config.clone();
        if id == to {
            return Err(Rejection::InvalidConfig { what: "a queue cannot succeed itself" });
        }
        let contacts = self.select_contacts(|c| c.queue == *id, Contact::queue_position);
        if contacts.iter().any(|c| !self.c(c).is_accepted_by(&taken)) {
            return Err(Rejection::ChannelNotTaken { queue: to.as_str().into() });
        }
        let mut doors = Vec::new();
        for contact in contacts.iter().map(|contact| self.c(contact)) {
            let is_with_somebody = contact.is_live() || contact.is_outbound();
            doors.push(match is_with_somebody || contact.consult_of.is_some() {
                true => Admission::Admitted,
                false => self.admit_from(id, to, contact.queueing_channel()),
            });
        }
        if doors.iter().any(|admission| matches!(admission, Admission::Rejected)) {
            return Err(self.closed_rejection(to));
        }
        for (contact, admission) in contacts.into_iter().zip(doors) {
            if !matches!(admission, Admission::Admitted) {
                self.move_unanswered(&contact, to, OverflowCause::Deleted, admission);
                continue;
            }
            if self.c(&contact).is_live() {
                self.cm(&contact).queue = to.clone();
                self.cm(&contact).step = 0;
                continue;
            }
            self.overflow_to(&contact, to, OverflowCause::Deleted);
            if self.c(&contact).stage == Stage::Queued {
                self.return_to_queue(&contact);
            } else {
                self.review_held(&contact);
            }
        }
        for agent in self.agents_by_seq() {
            let found = self.am(&agent);
            let moved = found.moved.iter().flat_map(|m| &m.queues);
            if !found.config.queues.iter().chain(moved).any(|a| a.queue == *id) {
                continue;
            }
            found.config.queues = merge_assignments(&found.config.queues, id, to);
            if let Some(moved) = &mut found.moved {
                moved.queues = merge_assignments(&moved.queues, id, to);
            }
            found.revision += 1;
            let revision = found.revision;
            self.emit_revised(ObjectKind::Agent, agent.as_str(), revision)?;
        }
        let mut queues: Vec<&Queue> = self
            .queues
            .values()
            .filter(|q| q.config.id != *id && refers_to(&q.config, id))
            .collect();
        queues.sort_by_key(|q| q.seq);
        let configs: Vec<_> = queues.into_iter().map(|q| redirected(&q.config, id, to)).collect();
        for mut config in configs {
            let queue = config.id.clone();
            if self.has_overflow_cycle(&config) {
                config.overflow = Overflow::Reject;
            }
            self.change_queue(config);
            let revision = self.queues[&queue].revision;
            self.emit_revised(ObjectKind::Queue, queue.as_str(), revision)?;
        }
        self.move_codes_to_successor(id, to)
    }

    pub fn close_queue(
        &mut self,
        id: &QueueId,
        until: LogTime,
        flush: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        check_revision(id.as_str(), expected, Some(self.find_queue(id)?.revision))?;
        if until <= self.now || until.since(self.now) > limits::DURATION_MAX {
            let (what, value) = ("end of a closure", until.0);
            return Err(Rejection::OutOfRange { what, value, min: 0, max: 0 });
        }
        let queue = self.qm(id);
        queue.closed_until = Some(until);
        queue.revision += 1;
        let revision = queue.revision;
        self.events.push(Event::QueueClosed { queue: id.clone(), until });
        let answer = self.emit_revised(ObjectKind::Queue, id.as_str(), revision);
        if flush {
            let on_the_line = |c: &Contact| {
                let waits = matches!(c.stage, Stage::Queued | Stage::Stranded);
                c.queue == *id && waits && c.queueing_channel() != Channel::Callback
            };
            for contact in self.select_contacts(on_the_line, Contact::queue_position) {
                // This may be a consultation that just ended with its parent.
                if self.contacts.contains_key(&contact) {
                    self.close_unanswered(&contact, Ending::Flushed);
                }
            }
        }
        self.review_callbacks(id);
        answer
    }

    pub fn reopen(&mut self, id: &QueueId) {
        let queue = self.qm(id);
        if queue.closed_until.take().is_some() {
            queue.revision += 1;
            let revision = Some(Revision(queue.revision));
            self.events.push(Event::QueueReopened { queue: id.clone() });
            let kind = ObjectKind::Queue;
            self.events.push(Event::Config { kind, id: id.as_str().into(), revision });
            self.review_callbacks(id);
        }
    }
}

fn refers_to(config: &QueueConfig, id: &QueueId) -> bool {
    let to = Overflow::Queue(id.clone());
    config.overflow == to
        || config.closed == to
        || config.steps.iter().any(|s| s.extra_queues.contains(id))
}

/// Returns a queue's configuration with references to the queue `from` replaced by `to`, dropping
/// self-references.
fn redirected(config: &QueueConfig, from: &QueueId, to: &QueueId) -> QueueConfig {
    let mut config = config.clone();
    for step in &mut config.steps {
        let extra = step.extra_queues.iter().map(|q| if q == from { to } else { q });
        let mut extra: Vec<QueueId> = extra.filter(|q| **q != config.id).cloned().collect();
        extra.sort();
        extra.dedup();
        step.extra_queues = extra;
    }
    for overflow in [&mut config.overflow, &mut config.closed] {
        if *overflow == Overflow::Queue(from.clone()) {
            let itself = *to == config.id;
            *overflow = if itself { Overflow::Reject } else { Overflow::Queue(to.clone()) };
        }
    }
    config
}
