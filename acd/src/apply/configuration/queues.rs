//! Creating, updating, deleting, closing and reopening queues.
//!
//! Waiting contacts are moved to the demand that they have under the new configuration.

use alloc::vec::Vec;

use crate::apply::configuration::objects::{check_revision, check_table_capacity, check_unused};
use crate::apply::contacts::admission::Admission;
use crate::apply::{Outcome, unknown_object};
use crate::config::{Assignment, Overflow, QueueConfig, SitePolicy};
use crate::contact::{Contact, Stage};
use crate::event::{Event, ObjectKind, OverflowCause};
use crate::features::object_kind;
use crate::ids::{QueueId, Revision};
use crate::queue::{Closure, Queue};
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::LogTime;
use crate::{level, limits};

impl Centre {
    pub(crate) fn put_queue(&mut self, config: QueueConfig, expected: Option<Revision>) -> Outcome {
        let id = config.id.clone();
        let slot = self.configure_queue(config, expected)?;
        let revision = self.queues.get(slot).revision;
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    /// Creates or updates a queue. The calling function must emit the event for the new revision.
    pub(crate) fn configure_queue(
        &mut self,
        config: QueueConfig,
        expected: Option<Revision>,
    ) -> Result<Slot<Queue>, Rejection> {
        let config = config.normalise()?;
        self.check_queue_references(&config)?;
        self.check_queue_channels(&config)?;
        let id = config.id.as_str();
        match self.queues.find(id) {
            Some(slot) => {
                let queue = self.queues.get(slot);
                check_revision(id, expected, Some(queue.revision))?;
                if self.supports_level(level::OBJECT_PUT) && *queue.config == config {
                    // Unchanged, so waiting contacts need not be requeued.
                    self.queues.get_mut(slot).revision.0 += 1;
                } else {
                    self.replace_queue_config(slot, config);
                }
                Ok(slot)
            }
            None => {
                check_revision(id, expected, None)?;
                check_table_capacity(&self.queues, "queues", limits::QUEUES_MAX)?;
                let seq = self.next_seq();
                Ok(self.queues.insert(Queue::new(config, seq)))
            }
        }
    }

    /// Applies a partial change to a queue and increments its revision.
    pub(crate) fn amend_queue(
        &mut self,
        id: &QueueId,
        expected: Option<Revision>,
        change: impl FnOnce(&mut Queue),
    ) -> Outcome {
        let slot = self.find_queue(id)?;
        check_revision(id.as_str(), expected, Some(self.queues.get(slot).revision))?;
        let queue = self.queues.get_mut(slot);
        change(queue);
        queue.revision.0 += 1;
        let revision = queue.revision;
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    fn check_queue_references(&self, config: &QueueConfig) -> Result<(), Rejection> {
        for step in &config.steps {
            for requirement in step.skills.iter() {
                if self.skills.find(requirement.skill.as_str()).is_none() {
                    return Err(unknown_object("skill", requirement.skill.as_str()));
                }
            }
            for site in &step.sites {
                self.find_site(site)?;
            }
            for queue in step.extra_queues.iter().filter(|queue| **queue != config.id) {
                self.find_queue(queue)?;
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
            Some(id) if self.calendars.find(id.as_str()).is_none() => {
                Err(unknown_object("calendar", id.as_str()))
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the queue's overflow chain forms a cycle. Cycles are rejected because a
    /// contact would loop forever and be counted again in each queue.
    fn has_overflow_cycle(&self, config: &QueueConfig) -> bool {
        let mut next = &config.overflow;
        // Terminates because no other cycle can exist.
        while let Overflow::Queue(queue) = next {
            if *queue == config.id {
                return true;
            }
            let Some(other) = self.queues.by_key(queue.as_str()) else {
                return false;
            };
            next = &other.config.overflow;
        }
        false
    }

    /// Returns all contacts that refer to `queue`, in queue order.
    pub(crate) fn contacts_of(&self, queue: Slot<Queue>) -> Vec<Slot<Contact>> {
        if self.queues.get(queue).contacts == 0 {
            return Vec::new();
        }
        let mut contacts: Vec<Slot<Contact>> =
            self.contacts.slots().filter(|c| self.contacts.get(*c).queue == queue).collect();
        contacts.sort_unstable_by_key(|c| self.contacts.get(*c).place());
        contacts
    }

    /// Replaces a queue's configuration while contacts wait in it. Each contact keeps its wait
    /// deadline and its routing step, or moves to the new last step if there are now fewer steps.
    fn replace_queue_config(&mut self, slot: Slot<Queue>, config: QueueConfig) {
        let last_step = config.steps.len() as u8 - 1;
        let contacts = self.contacts_of(slot);
        let mut waiting = Vec::new();
        for contact in contacts.iter().copied() {
            if self.contacts.get(contact).stage == Stage::Queued {
                self.stop_waiting(contact);
                waiting.push(contact);
            }
            if self.contacts.get(contact).step > last_step {
                self.contacts.get_mut(contact).step = last_step;
            }
        }
        self.queues.get_mut(slot).set_config(config);
        self.matcher.drop_empty_classes();
        for contact in waiting {
            self.start_waiting(contact);
        }
        for contact in contacts {
            self.review_held_callback(contact);
        }
    }

    pub(crate) fn delete_queue(
        &mut self,
        id: &QueueId,
        successor: Option<&QueueId>,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.find_queue(id)?;
        check_revision(id.as_str(), expected, Some(self.queues.get(slot).revision))?;
        // The rejection is replicated, and released nodes name a script before any other user.
        let script = self.queue_script(id).map(|it| alloc::format!("script {}", it.script.id));
        check_unused(id.as_str(), script.into_iter())?;
        let others = object_kind::describe_users(self, "queue", id.as_str());
        check_unused(id.as_str(), self.describe_island_calls().chain(others))?;
        match successor {
            None => self.check_queue_unused(slot, id)?,
            Some(successor) => self.redirect_to_successor(slot, id, successor)?,
        }
        self.queues.remove(slot);
        self.emit_deleted(ObjectKind::Queue, id.as_str())
    }

    fn check_queue_unused(&self, slot: Slot<Queue>, id: &QueueId) -> Result<(), Rejection> {
        let serves = |list: &[Assignment]| list.iter().any(|a| a.queue == *id);
        let agents =
            self.agents.iter().filter(|a| serves(a.queues()) || serves(&a.config.profile.queues));
        let agents = agents.map(|a| alloc::format!("agent {}", a.id()));
        let queues = self.queues.iter().filter(|q| q.id() != id && refers_to(q, id));
        let queues = queues.map(|q| alloc::format!("queue {}", q.id()));
        let contacts = self.queues.get(slot).contacts;
        let contacts = (contacts > 0).then(|| alloc::format!("{contacts} contacts"));
        let choices = self.codes.values().filter(|entry| entry.config.queues.contains(id));
        let choices =
            choices.map(|entry| alloc::format!("{} {}", entry.config.list.word(), entry.config.id));
        check_unused(id.as_str(), agents.chain(queues).chain(contacts).chain(choices))
    }

    /// Prepares queue `id` for deletion by moving its contacts to `successor`, and by making the
    /// agents, queues and disposition codes that refer to it refer to `successor` instead.
    fn redirect_to_successor(
        &mut self,
        slot: Slot<Queue>,
        id: &QueueId,
        successor: &QueueId,
    ) -> Result<(), Rejection> {
        let to = self.find_queue(successor)?;
        if to == slot {
            return Err(Rejection::InvalidConfig { what: "a queue cannot succeed itself" });
        }
        let contacts = self.contacts_of(slot);
        let taken = self.queues.get(to).config.channels;
        if contacts.iter().any(|c| !self.contacts.get(*c).matches_channels(taken)) {
            return Err(Rejection::ChannelNotTaken { queue: successor.as_str().into() });
        }
        let mut admissions = Vec::with_capacity(contacts.len());
        for contact in &contacts {
            let admission = self.admit_successor(slot, to, self.contacts.get(*contact));
            if let Admission::NotAdmitted(_) = admission {
                return Err(self.is_closed(to));
            }
            admissions.push(admission);
        }
        for (contact, admission) in contacts.into_iter().zip(admissions) {
            match self.contacts.get(contact).stage {
                _ if !matches!(admission, Admission::Admitted) => {
                    self.move_unanswered(contact, to, OverflowCause::Deleted, admission);
                }
                Stage::Queued => {
                    self.stop_waiting(contact);
                    self.enter_queue(contact, to, OverflowCause::Deleted);
                    self.return_to_queue(contact);
                }
                stage if stage.is_live() => {
                    self.queues.get_mut(slot).contacts -= 1;
                    self.queues.get_mut(to).contacts += 1;
                    let contact = self.contacts.get_mut(contact);
                    contact.queue = to;
                    contact.step = 0;
                }
                _ => {
                    self.enter_queue(contact, to, OverflowCause::Deleted);
                    self.review_held_callback(contact);
                }
            }
        }
        let mut agents: Vec<_> = self.agents.slots().collect();
        agents.sort_unstable_by_key(|a| self.agents.get(*a).seq);
        for agent in agents {
            self.replace_assignment(agent, id, successor);
        }
        let mut queues: Vec<_> = self.queues.slots().filter(|q| *q != slot).collect();
        queues.retain(|q| refers_to(self.queues.get(*q), id));
        queues.sort_by_key(|q| self.queues.get(*q).seq);
        for queue in queues {
            let mut config = redirect((*self.queues.get(queue).config).clone(), id, successor);
            if self.has_overflow_cycle(&config) {
                config.overflow = Overflow::Reject;
            }
            if let Some(rule) = &mut self.queues.get_mut(queue).treatment.empty {
                redirect_rule(rule, &config.id, id, successor);
            }
            self.replace_queue_config(queue, config);
            let (id, revision) =
                (self.queues.get(queue).id().clone(), self.queues.get(queue).revision);
            self.emit_revised(ObjectKind::Queue, id.as_str(), revision)?;
        }
        self.reassign_dispositions(successor, id);
        Ok(())
    }

    /// Decides whether a contact in a queue that is being deleted may move to the successor queue.
    /// Conversations, outbound calls and consultations are admitted even if the successor is
    /// closed.
    fn admit_successor(&self, from: Slot<Queue>, to: Slot<Queue>, contact: &Contact) -> Admission {
        let is_outgoing = contact.is_outgoing();
        if contact.stage.is_live() || is_outgoing || contact.consult_of().is_some() {
            return Admission::Admitted;
        }
        self.admit_from(from, to, contact.waits_as())
    }

    // -- Closures ---------------------------------------------------------------------------------

    pub(crate) fn close_queue(
        &mut self,
        id: &QueueId,
        until: LogTime,
        flush: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.find_queue(id)?;
        check_revision(id.as_str(), expected, Some(self.queues.get(slot).revision))?;
        let now = self.clocks.now;
        if until <= now || until.since(now) > limits::DURATION_MAX {
            return Err(Rejection::OutOfRange {
                what: "end of a closure",
                value: until.0,
                min: now.0 + 1,
                max: now.plus(limits::DURATION_MAX).0,
            });
        }
        let queue = self.queues.get_mut(slot);
        queue.closure = Some(Closure { until });
        queue.revision.0 += 1;
        let revision = queue.revision;
        self.events.push(Event::QueueClosed { queue: id.clone(), until });
        self.emit_revision(ObjectKind::Queue, id.as_str(), revision);
        self.withdraw_previews(|campaign| campaign.settings.queue == id.as_str());
        if flush {
            // Callbacks, voicemails and mail have no customer on the line, so they keep waiting.
            for contact in self.contacts_of(slot) {
                // Closing a contact also closes its consultations.
                let Some(found) = self.contacts.try_get(contact) else { continue };
                let on_the_line = found.waits_as() != crate::channel::Channel::Callback
                    && self.voicemail(&found.id).is_none()
                    && !self.is_asynchronous_conversation(contact);
                // An island may be serving the contact and would not see the flush.
                let is_kept = found.is_kept();
                match found.stage {
                    Stage::Queued if on_the_line => {
                        self.stop_waiting(contact);
                        self.close_unanswered(contact, Ending::Flushed);
                    }
                    Stage::Stranded { .. } if on_the_line && !is_kept => {
                        self.close_unanswered(contact, Ending::Flushed);
                    }
                    _ => {}
                }
            }
        }
        self.review_callbacks(slot);
        Ok(Reply::Revised { revision })
    }

    pub(crate) fn reopen_queue(&mut self, id: &QueueId, expected: Option<Revision>) -> Outcome {
        let slot = self.find_queue(id)?;
        check_revision(id.as_str(), expected, Some(self.queues.get(slot).revision))?;
        self.reopen(slot);
        Ok(Reply::Revised { revision: self.queues.get(slot).revision })
    }

    pub(crate) fn reopen(&mut self, slot: Slot<Queue>) {
        let queue = self.queues.get_mut(slot);
        if queue.closure.take().is_some() {
            queue.revision.0 += 1;
            let (id, revision) = (queue.id().clone(), queue.revision);
            self.events.push(Event::QueueReopened { queue: id.clone() });
            self.emit_revision(ObjectKind::Queue, id.as_str(), revision);
            self.review_callbacks(slot);
        }
    }
}

/// Returns whether a queue's configuration names queue `id`, as an overflow target or as an extra
/// queue in a routing step.
fn refers_to(queue: &Queue, id: &QueueId) -> bool {
    let config = &queue.config;
    let mut overflows =
        [&config.overflow, &config.closed].into_iter().chain(&queue.treatment.empty);
    config.steps.iter().any(|s| s.extra_queues.contains(id))
        || overflows.any(|o| *o == Overflow::Queue(id.clone()))
}

/// Replaces references to queue `from` in `config` with queue `to`, dropping any self-references.
fn redirect(mut config: QueueConfig, from: &QueueId, to: &QueueId) -> QueueConfig {
    let own = config.id.clone();
    for step in &mut config.steps {
        for extra in &mut step.extra_queues {
            if extra == from {
                *extra = to.clone();
            }
        }
        step.extra_queues.sort();
        step.extra_queues.dedup();
        step.extra_queues.retain(|extra| *extra != own);
    }
    for overflow in [&mut config.overflow, &mut config.closed] {
        redirect_rule(overflow, &own, from, to);
    }
    config
}

/// Makes an overflow rule of queue `own` that names queue `from` name queue `to` instead.
fn redirect_rule(rule: &mut Overflow, own: &QueueId, from: &QueueId, to: &QueueId) {
    if *rule == Overflow::Queue(from.clone()) {
        *rule = if to == own { Overflow::Reject } else { Overflow::Queue(to.clone()) };
    }
}
