//! Arrival of contacts: enqueueing, rejection and overflow.

use alloc::string::String;
use alloc::sync::Arc;

use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::command::{Enqueue, TransferTarget};
use crate::config::queue::normalise_requirements;
use crate::config::{Priority, Requirements};
use crate::contact::{Contact, Stage};
use crate::event::ContactEvent;
use crate::event_history::ContactHistory;
use crate::ids::{ContactId, PrincipalId};
use crate::queue::Queue;
use crate::record::{Outcome as Ending, RejectReason, is_valid_identifier};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::state::matching::fit::{DemandKey, SiteScope};
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::{LogTime, Millis};
use crate::{level, limits};

use crate::apply::contacts::admission::Admission;
use crate::apply::{Outcome, unknown_object};

/// Parameters for creating a contact.
pub(crate) struct NewContact {
    pub(crate) id: ContactId,
    pub(crate) channel: Channel,
    pub(crate) priority: Priority,
    pub(crate) queue: Slot<Queue>,
    pub(crate) site: Slot<Site>,
    pub(crate) ingress: PrincipalId,
    pub(crate) requirements: Requirements,
    pub(crate) attributes: Attributes,
    pub(crate) fingerprint: u64,
    pub(crate) effective_arrival: i64,
    pub(crate) consult_of: Option<ContactId>,
}

impl Centre {
    pub(crate) fn enqueue(&mut self, principal: &PrincipalId, command: Enqueue) -> Outcome {
        let asked_for = command.asked_for.filter(|_| self.supports_level(level::CALLBACK_RETRIES));
        let fingerprint = match asked_for {
            Some(asked_for) => request_fingerprint(principal, asked_for, &mut self.digest),
            None => enqueue_fingerprint(principal, &command, &mut self.digest),
        };
        if let Some(repeat) = self.enqueue_retry_reply(&command.contact, fingerprint)? {
            return Ok(repeat);
        }
        self.check_island_arrival(principal, command.channel)?;
        let Enqueue { contact, queue, channel, priority, site, requirements, .. } = command;
        let queue = self.find_queue(&queue)?;
        let config = &self.queues.get(queue).config;
        if !config.channels.contains(channel) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        let (head_start, preferred_wait) = (config.head_start(priority), config.preferred_wait);
        let own = self.manual_principal(principal);
        let own_site = own.and_then(|p| p.site.as_ref());
        let site = self.find_site(site.as_ref().or(own_site).ok_or(Rejection::NoSite)?)?;
        let requirements = normalise_requirements(requirements)?;
        for requirement in requirements.iter() {
            if self.skills.find(requirement.skill.as_str()).is_none() {
                return Err(unknown_object("skill", requirement.skill.as_str()));
            }
        }
        if let Some(agent) = &command.preferred {
            self.find_agent(agent)?;
        }
        if let Some(wait) = command.preferred_wait {
            crate::config::queue::check_duration(wait)?;
        }
        let is_later = command.not_before.is_some_and(|at| at > self.clocks.now);
        if is_later && channel != Channel::Callback {
            let what = "only callbacks can be scheduled";
            return Err(Rejection::InvalidConfig { what });
        }
        let later = self.checked_callback_time(command.not_before)?;
        // A connector enqueues a callback only at the request of the caller.
        if channel == Channel::Callback && self.site_of_connector(principal).is_none() {
            self.check_callback_number(site, &command.attributes)?;
        }
        self.check_contact_limit()?;
        let new = NewContact {
            id: contact,
            channel,
            priority,
            queue,
            site,
            // Clone the table's id so that all contacts share one string.
            ingress: own.map_or(principal, |p| &p.id).clone(),
            requirements,
            attributes: command.attributes,
            fingerprint,
            effective_arrival: self
                .reported_time()
                .0
                .cast_signed()
                .saturating_sub_unsigned(head_start.0),
            consult_of: None,
        };
        let admission =
            if later.is_some() { Admission::Admitted } else { self.admit(queue, channel) };
        self.check_demand_limit(&new)?;

        // No rejections from here on. Mark the ingress as live, or the contact would be stranded
        // after its first missed offer.
        self.mark_ingress_live(principal);
        self.unregister_caller(&new.id);
        let (slot, reply) = self.create_contact(new);
        if command.can_ring_all && self.supports_level(level::RING_ALL) {
            self.contacts.get_mut(slot).can_ring_all = true;
        }
        let redial = self.find_redial(slot);
        let has_place = match redial {
            Some(redial) => redial.has_place,
            None => self.note_early_redial(slot),
        };
        match admission {
            _ if has_place => {}
            Admission::Admitted => {}
            Admission::Overflow(other, cause) => self.enter_queue(slot, other, cause),
            Admission::AsCallback(cause) => self.turn_into_callback(slot, Some(cause)),
            Admission::NotAdmitted(why) => {
                let outcome = match why {
                    RejectReason::Closed => Ending::TurnedAwayClosed,
                    RejectReason::Full => Ending::TurnedAwayFull,
                };
                self.close_unanswered(slot, outcome);
                return Ok(Reply::TurnedAway { why });
            }
        }
        if let Some(agent) = command.preferred {
            let wait = command.preferred_wait.unwrap_or(preferred_wait);
            let from = later.unwrap_or(self.clocks.now);
            self.set_preferred_agent(slot, agent, from.plus(wait));
        }
        if let Some(redial) = redial {
            self.apply_redial(slot, redial);
        }
        self.on_customer_connected(slot);
        match later {
            Some(until) => self.schedule(slot, until),
            None => self.start_waiting(slot),
        }
        Ok(reply)
    }

    /// Validates a callback's requested time. Returns `None` unless it is in the future.
    pub(crate) fn checked_callback_time(
        &self,
        not_before: Option<LogTime>,
    ) -> Result<Option<LogTime>, Rejection> {
        let Some(at) = not_before.filter(|at| *at > self.clocks.now) else {
            return Ok(None);
        };
        let value = at.since(self.clocks.now).0;
        let max = limits::DURATION_MAX.0;
        if value > max {
            let what = "time of a callback from now, ms";
            return Err(Rejection::OutOfRange { what, value, min: 0, max });
        }
        Ok(Some(at))
    }

    /// Returns the original reply if an enqueue of contact `id` is a retry, or `None` if the id is
    /// new. Fails if the id belongs to a contact that was created by a different request, as
    /// identified by `fingerprint`.
    pub(crate) fn enqueue_retry_reply(
        &self,
        id: &ContactId,
        fingerprint: u64,
    ) -> Result<Option<Reply>, Rejection> {
        let (existing, reply) = if let Some(live) = self.contacts.by_key(id.as_str()) {
            let reply = Reply::Enqueued { seq: live.seq, arrived: live.arrived };
            (live.fingerprint, reply)
        } else if let Some(closed) = self.closed.find(id) {
            (closed.fingerprint, closed.enqueue_reply())
        } else {
            return Ok(None);
        };
        if existing == fingerprint {
            Ok(Some(reply))
        } else {
            Err(Rejection::ContactIdReused { contact: id.clone() })
        }
    }

    /// Rejects a new contact if the number of live contacts has reached its limit.
    pub(crate) fn check_contact_limit(&self) -> Result<(), Rejection> {
        if self.contacts.len() >= limits::CONTACTS_MAX {
            let max = limits::CONTACTS_MAX as u64;
            return Err(Rejection::LimitReached { what: "contacts", max });
        }
        Ok(())
    }

    /// Rejects a contact that needs a new demand class (a group of contacts with the same routing
    /// requirements) if the limit on such classes is reached.
    pub(crate) fn check_demand_limit(&self, new: &NewContact) -> Result<(), Rejection> {
        let max = limits::demand_classes_max(self.feature_level);
        if !self.matcher.is_full(max) {
            return Ok(());
        }
        let scope = SiteScope { own_site: new.site, spilled: false };
        let key = DemandKey {
            queue: new.queue,
            channel: new.channel,
            step: 0,
            requirements: new.requirements.clone(),
            scope: scope.in_queue(self.queues.get(new.queue)),
            unreachable_sites: self
                .sites
                .get(new.site)
                .unreachable_sites(new.channel, self.feature_level),
            returning: self
                .sites
                .get(new.site)
                .is_local_only(self.feature_level)
                .then_some(new.site),
        };
        if self.matcher.is_full_for(&key, max) {
            let max = max as u64;
            return Err(Rejection::LimitReached { what: "distinct demands that wait", max });
        }
        Ok(())
    }

    /// Returns the current log time as a contact's effective arrival time, which determines its
    /// queue position.
    pub(crate) fn arrival_now(&self) -> i64 {
        i64::try_from(self.clocks.now.0).unwrap_or(i64::MAX)
    }

    /// Creates a contact and counts it in its queue's length, but does not yet make it eligible for
    /// offers. Returns its slot and the reply to the enqueue.
    pub(crate) fn create_contact(&mut self, new: NewContact) -> (Slot<Contact>, Reply) {
        if self.erasures.has_contact(&new.id) {
            Arc::make_mut(&mut self.erasures).unlist_contact(&new.id);
        }
        let seq = self.next_seq();
        let now = self.reported_time();
        let wait_deadline = self.wait_deadline(new.queue, new.channel);
        let NewContact { id, channel, priority, queue, site, ingress, requirements, .. } = new;
        let mut contact = Contact {
            id,
            seq,
            channel,
            priority,
            queue,
            site,
            ingress: ingress.clone(),
            requirements,
            attributes: new.attributes,
            fingerprint: new.fingerprint,
            arrived: now,
            effective: new.effective_arrival,
            entered_queue: now,
            step: 0,
            spilled: false,
            orphaned: false,
            preferred: None,
            wait_deadline,
            review: None,
            stage: Stage::Queued,
            can_ring_all: false,
            parallel_offers: alloc::boxed::Box::default(),
            past_offers: alloc::vec::Vec::new(),
            failed_offers: 0,
            answered: None,
            talk: Millis::ZERO,
            hold: Millis::ZERO,
            hold_here: Millis::ZERO,
            talk_here: Millis::ZERO,
            transfers: 0,
            way: ContactHistory::default(),
            details: None,
        };
        if let Some(customer) = new.consult_of {
            let live = self
                .contacts
                .by_key(customer.as_str())
                .filter(|_| self.supports_level(level::CALL_CONTROL));
            let details = contact.details_mut();
            details.about = live.map(Contact::consultation_subject).unwrap_or_default();
            details.erased = live.and_then(|live| live.details.as_deref()?.erased);
            details.consult_of = Some(customer);
        } else {
            self.complete_numbers(&mut contact);
            self.set_customer_attribute(&mut contact);
        }
        let in_line = u32::from(contact.is_customer(self.feature_level));
        let slot = self.contacts.insert(contact);
        self.calls.add(slot, self.contacts.get(slot));
        self.note_new_callback(slot);
        let entered = self.queues.get_mut(queue);
        entered.length += in_line;
        entered.contacts += 1;
        let event = ContactEvent::Enqueued {
            queue: entered.id().clone(),
            channel,
            priority,
            effective: new.effective_arrival,
            site: self.sites.get(site).id().clone(),
            ingress,
        };
        self.emit_contact_event(slot, event);
        (slot, Reply::Enqueued { seq, arrived: now })
    }

    /// Copies the values of the attributes that are configured as customer ids into the contact's
    /// standard `customer` attribute. A value that would exceed the attributes' size limit is
    /// stored separately and used only for search.
    fn set_customer_attribute(&self, contact: &mut Contact) {
        let plan = self.number_plan_at(Some(contact.site));
        for attribute in &self.customer_attributes {
            let name = contact.attributes.value(attribute.as_str());
            let is_new = |name: &String| {
                let (existing, whole) = (
                    contact.raw_customer_ids(),
                    plan.and_then(|plan| self.complete_number(plan, name)),
                );
                is_valid_identifier(name)
                    && !existing.contains(name)
                    && whole.is_none_or(|whole| !existing.contains(&whole))
            };
            let Some(name) = name.filter(is_new) else { continue };
            // Leave room for a `callback` attribute.
            let number = "0".repeat(limits::PHONE_BYTES_MAX);
            let has_room = |all: &Attributes| all.with_prepended("callback", &number).is_ok();
            match contact.attributes.with_appended("customer", &name).ok().filter(has_room) {
                Some(all) => contact.attributes = all,
                None => {
                    let further = &mut contact.details_mut().about;
                    if let Ok(all) = further.with_appended("customer", &name) {
                        *further = all;
                    }
                }
            }
        }
    }

    /// Schedules a callback for `until`.
    pub(crate) fn schedule(&mut self, slot: Slot<Contact>, until: LogTime) {
        let contact = self.contacts.get_mut(slot);
        contact.stage = Stage::Scheduled { until };
        contact.review = Some(until);
        let queue = contact.queue;
        self.queues.get_mut(queue).length -= u32::from(self.is_customer(slot));
        self.emit_contact_event(slot, ContactEvent::Scheduled { until });
    }
}

/// Computes the fingerprint that distinguishes a retried enqueue from a different contact with the
/// same id.
fn enqueue_fingerprint(principal: &PrincipalId, command: &Enqueue, out: &mut Digest) -> u64 {
    let Enqueue {
        contact: _,
        queue,
        channel,
        priority,
        site,
        requirements,
        preferred,
        preferred_wait,
        not_before,
        attributes,
        asked_for: _,
        can_ring_all: _,
    } = command;
    out.clear();
    out.str(principal.as_str()).str(queue.as_str()).u8(*channel as u8).u8(priority.get());
    out.option(site.as_ref(), |out, s| {
        out.str(s.as_str());
    });
    out.list(requirements.iter(), |out, r| {
        out.str(r.skill.as_str()).u8(r.level.get());
    });
    out.option(preferred.as_ref(), |out, a| {
        out.str(a.as_str());
    });
    out.option(*preferred_wait, |out, ms| {
        out.u64(ms.0);
    });
    out.option(*not_before, |out, at| {
        out.u64(at.0);
    });
    out.u64(attributes.hash());
    out.finish() as u64
}

/// Computes the fingerprint that identifies a retried enqueue, from the `request_hash` that the
/// ingress supplied rather than from the command's fields. Used when the ingress adds data that may
/// differ between retries.
fn request_fingerprint(principal: &PrincipalId, request_hash: u64, out: &mut Digest) -> u64 {
    out.clear();
    out.str("asked for").str(principal.as_str()).u64(request_hash);
    out.finish() as u64
}

/// Computes the fingerprint that distinguishes a retried consultation request from a different
/// contact with the same id.
pub(crate) fn consult_fingerprint(parent: &ContactId, to: &TransferTarget) -> u64 {
    let mut out = Digest::default();
    out.str("consult").str(parent.as_str());
    match to {
        TransferTarget::Queue(queue) => out.u8(0).str(queue.as_str()),
        TransferTarget::Agent(agent) => out.u8(1).str(agent.as_str()),
        TransferTarget::Number(number) => out.u8(2).str(number.as_str()),
        TransferTarget::Flow(flow) => out.u8(3).str(flow.as_str()),
    };
    out.finish() as u64
}
