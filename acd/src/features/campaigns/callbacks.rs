//! Callbacks that a program requests, and callbacks to callers who have abandoned a queue.

use alloc::format;
use alloc::vec::Vec;
use core::cmp::Reverse;

use crate::apply::contacts::enqueue::NewContact;
use crate::apply::contacts::interruptions::complete_number_in;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::command::CallPurpose;
use crate::config::queue::normalise_requirements;
use crate::config::{PhoneNumber, Priority, Requirement, SkillLevel};
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::ids::{ContactId, PrincipalId, QueueId, SiteId, SkillId};
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::state::lines::customer_index_hash;
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::{LogTime, Millis};

/// The attribute that names the principal that has requested a callback.
const REQUESTER_ATTRIBUTE: &str = "requested_by";
/// The attribute that names the abandoned contact for which a callback was created.
const ABANDONED_ATTRIBUTE: &str = "abandoned_call";
/// The delay before an abandoned call is returned, in which the caller may dial again.
const ABANDONED_DELAY: Millis = Millis::minutes(1);

/// The fields of [`CampaignCommand::RequestCallback`](super::CampaignCommand::RequestCallback).
pub(super) struct CallbackRequest {
    pub(super) contact: ContactId,
    pub(super) queue: QueueId,
    pub(super) number: PhoneNumber,
    pub(super) at: Option<LogTime>,
    pub(super) site: Option<SiteId>,
    pub(super) skills: Vec<SkillId>,
    pub(super) attributes: Attributes,
}

impl Centre {
    pub(super) fn create_requested_callback(
        &mut self,
        principal: &PrincipalId,
        request: CallbackRequest,
    ) -> Outcome {
        let CallbackRequest { contact, queue, number, at, site, skills, attributes } = request;
        self.check_ingress_scope(principal, &queue)?;
        let attributes = attributes
            .with_prepended(REQUESTER_ATTRIBUTE, principal.as_str())?
            .with_prepended("from", number.as_str())?
            .with_prepended("callback", number.as_str())?;
        let mut digest = Digest::default();
        digest.str(queue.as_str()).u64(attributes.hash()).u64(at.unwrap_or_default().0);
        for id in skills.iter().map(SkillId::as_str).chain(site.as_ref().map(SiteId::as_str)) {
            digest.str(id);
        }
        let fingerprint = digest.finish() as u64;
        if let Some(reply) = self.enqueue_retry_reply(&contact, fingerprint)? {
            return Ok(reply);
        }
        let queue = self.find_queue(&queue)?;
        self.check_new_callback(queue, number.as_str())?;
        let later = self.checked_callback_time(at)?;
        if later.is_some_and(|at| self.next_opening(queue, at) > at) {
            return Err(self.is_closed(queue));
        }
        if let Some(unknown) = skills.iter().find(|it| self.skills.find(it.as_str()).is_none()) {
            return Err(unknown_object("skill", unknown.as_str()));
        }
        let level = SkillLevel::new(1)?;
        let requirements = skills.into_iter().map(|skill| Requirement { skill, level }).collect();
        let (ingress, site) = match site {
            Some(id) => {
                let site = self.find_site(&id)?;
                (self.connector_at(id.as_str(), principal)?, site)
            }
            None => self.closest_connector(&number)?,
        };
        let new = NewContact {
            id: contact,
            channel: Channel::Callback,
            priority: Priority::default(),
            queue,
            site,
            ingress,
            requirements: normalise_requirements(requirements)?,
            attributes,
            fingerprint,
            effective_arrival: self.arrival_now(),
            consult_of: None,
        };
        self.check_demand_limit(&new)?;
        Ok(self.create_callback(new, later))
    }

    fn check_new_callback(&self, queue: Slot<Queue>, number: &str) -> Result<(), Rejection> {
        let config = &self.queues.get(queue).config;
        if !config.channels.contains(Channel::Callback) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        self.check_do_not_call(number)?;
        let calls = self.calls.with(customer_index_hash(number));
        // The new callback replaces one that a restore holds.
        let mut calls = calls.filter(|it| !self.is_held_by_restore(self.contacts.get(*it)));
        if calls.any(|it| self.is_pending_callback(it) && self.contacts.get(it).queue == queue) {
            return Err(Rejection::CallbackPending);
        }
        self.check_contact_limit()
    }

    /// Returns a connector of the site whose country and area codes match most of `number`. Sites in
    /// service come first.
    fn closest_connector(
        &self,
        number: &PhoneNumber,
    ) -> Result<(PrincipalId, Slot<Site>), Rejection> {
        let closeness = |site| {
            let plan = self.number_plan_at(Some(site))?;
            let national =
                number.as_str().strip_prefix('+')?.strip_prefix(plan.country.as_str())?;
            Some(!plan.area.is_empty() && national.starts_with(plan.area.as_str()))
        };
        let all = self
            .connectors()
            .filter_map(|(id, at)| Some((id.clone(), self.sites.find(at.as_str())?)));
        let best =
            all.min_by_key(|(_, at)| (self.sites.get(*at).state.is_out(), Reverse(closeness(*at))));
        best.ok_or_else(|| {
            let first = self.sites.iter().map(|site| site.id().as_str()).min();
            Rejection::NoConnector { site: first.unwrap_or_default().into() }
        })
    }

    fn create_callback(&mut self, new: NewContact, later: Option<LogTime>) -> Reply {
        let (slot, reply) = self.create_contact(new);
        // A hang-up must end only an attempt, not the callback.
        self.contacts.get_mut(slot).callback_mut().had_called = true;
        match later {
            Some(until) => self.schedule(slot, until),
            None => self.wait_or_strand(slot),
        }
        reply
    }

    pub(super) fn cancel_requested_callback(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
    ) -> Outcome {
        let Some(slot) = self.find_contact(id) else {
            let is_retry = self.closed.find(id).is_some_and(|it| it.outcome == Ending::Withdrawn);
            return if is_retry { Ok(Reply::Done) } else { Err(self.closed_or_unknown(id)) };
        };
        let requester = self.contacts.get(slot).attributes.value(REQUESTER_ATTRIBUTE);
        self.check_owner(
            principal,
            &requester.ok_or_else(|| unknown_object("contact", id.as_str()))?,
        )?;
        if !self.is_pending_callback(slot) {
            return Err(self.wrong_state(slot));
        }
        self.close_before_answer(slot, Ending::Withdrawn, OfferEnd::Abandoned);
        Ok(Reply::Done)
    }

    /// Makes a callback that no agent has accepted wait until `until`.
    pub(super) fn postpone_callback(
        &mut self,
        id: &ContactId,
        until: LogTime,
    ) -> Result<(), Rejection> {
        let slot = self.find_contact(id).ok_or_else(|| self.closed_or_unknown(id))?;
        let Some(until) = self.checked_callback_time(Some(until))? else { return Ok(()) };
        let stage = self.contacts.get(slot).stage;
        match stage {
            _ if !self.is_pending_callback(slot) => return Err(self.wrong_state(slot)),
            Stage::Queued => self.stop_waiting(slot),
            Stage::Offered { with, .. } => self.end_offer(slot, with, OfferEnd::Withdrawn),
            Stage::Scheduled { .. } | Stage::Stranded { .. } => {}
            _ => return Err(self.wrong_state(slot)),
        }
        // A held callback would become due as soon as its queue opens or its customer hangs up.
        self.contacts.get_mut(slot).callback_mut().held = false;
        match stage {
            Stage::Scheduled { .. } => self.reschedule(slot, until),
            _ => self.schedule(slot, until),
        }
        Ok(())
    }

    /// Closes a contact whose customer has hung up unanswered, and creates a callback if its queue
    /// asks for that. The call still counts as abandoned.
    pub(crate) fn abandon(&mut self, slot: Slot<Contact>) {
        let callback = self.callback_for_abandoned(self.contacts.get(slot));
        self.close_before_answer(slot, Ending::Abandoned, OfferEnd::Abandoned);
        if let Some(new) = callback {
            self.create_callback(new, Some(self.now().plus(ABANDONED_DELAY)));
        }
    }

    fn callback_for_abandoned(&self, contact: &Contact) -> Option<NewContact> {
        let queue = self.queues.get(contact.queue);
        let is_wanted = queue.options.call_back_abandoned
            && contact.channel == Channel::Voice
            // A caller from a backup may have been served since.
            && !self.is_from_backup(contact)
            && contact.consult_of().is_none()
            && contact.details.as_ref().is_none_or(|details| details.erased.is_none())
            && self.now().since(contact.arrived) >= queue.config.target.short_abandon;
        if !is_wanted {
            return None;
        }
        let number = complete_number_in(&contact.attributes, "from")?;
        self.check_outbound_call(CallPurpose::Service).ok()?;
        self.check_new_callback(contact.queue, &number).ok()?;
        let id = ContactId::new(&format!("callback-{}", contact.seq.0)).ok()?;
        let attributes = contact.attributes.with_prepended("callback", &number).ok()?;
        let attributes =
            attributes.with_prepended(ABANDONED_ATTRIBUTE, contact.id.as_str()).ok()?;
        (self.contact(&id).is_none() && self.closed.find(&id).is_none()).then(|| NewContact {
            id,
            channel: Channel::Callback,
            priority: contact.priority,
            queue: contact.queue,
            site: contact.site,
            ingress: contact.ingress.clone(),
            requirements: contact.requirements.clone(),
            attributes,
            fingerprint: 0,
            effective_arrival: contact.effective,
            consult_of: None,
        })
    }

    /// Withdraws the callback for an abandoned call, now that its customer has reached an agent of
    /// the same queue in contact `slot`.
    pub(crate) fn withdraw_abandoned_callback(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        if !self.queues.get(contact.queue).options.call_back_abandoned {
            return;
        }
        let obsolete = self.other_calls(slot, contact).into_iter().filter(|slot| {
            let other = self.contacts.get(*slot);
            // A callback that an agent has promised since inherits the attribute.
            self.is_pending_callback(*slot)
                && (other.queue, other.fingerprint) == (contact.queue, 0)
                && other.attributes.value(ABANDONED_ATTRIBUTE).is_some()
        });
        if let Some(callback) = obsolete.min_by_key(|slot| self.contacts.get(*slot).seq) {
            self.close_before_answer(callback, Ending::Withdrawn, OfferEnd::Withdrawn);
        }
    }
}
