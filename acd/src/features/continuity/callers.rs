//! Callers who have not reached a queue.
//!
//! A caller in an IVR flow is only registered. If the connector or the PBX is lost, the registration
//! becomes a stranded contact, which is recovered like any interrupted call. That contact has its
//! own id, because the call may have survived and must still be able to enter a queue.

use alloc::string::String;
use alloc::vec::Vec;

use super::entry::RegisteredCaller;
use super::{CallerReport, CallerState, Continuity, ENTRIES_MAX};
use crate::apply::contacts::enqueue::NewContact;
use crate::apply::contacts::interruptions::complete_number_in;
use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::config::{PhoneNumber, limit};
use crate::contact::Contact;
use crate::event::OfferEnd;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::{ContactId, PrincipalId, SiteId};
use crate::limits;
use crate::record::{
    LEFT_GREETING_ATTRIBUTE, Outcome as Ending, RejectReason, erasure_identifiers, raw_identifiers,
};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::state::lines::customer_index_hash;
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::{AttendedTime, LogTime, Millis};

impl Continuity {
    fn caller(&self, call: &ContactId) -> Option<&RegisteredCaller> {
        self.entries.get(call)?.caller.as_ref()
    }

    /// Returns the registered callers that match `predicate`, by call id.
    fn callers(
        &self,
        predicate: impl Fn(&RegisteredCaller) -> bool,
    ) -> Vec<(ContactId, RegisteredCaller)> {
        let all = self.entries.values().filter_map(|it| Some((&it.id, it.caller.as_ref()?)));
        all.filter(|(_, it)| predicate(it)).map(|(id, it)| (id.clone(), it.clone())).collect()
    }
}

impl Centre {
    /// Returns the site of each caller who is in an IVR flow or a greeting.
    pub fn ivr_caller_sites(&self) -> impl Iterator<Item = &SiteId> {
        let callers = self.features.continuity.entries.values().filter_map(|it| it.caller.as_ref());
        // An interrupted caller already has a contact.
        let present = callers.filter(|caller| caller.contact.is_none());
        present.filter_map(|caller| self.site_of_connector(&caller.ingress))
    }

    /// Drops all registrations and customer data, for a restore: those calls have ended, and may have
    /// been erased.
    pub(crate) fn forget_registered_callers(&mut self) {
        self.anonymise_running_records(|_| Some(0));
        let state = &mut self.features.continuity;
        for (call, _) in state.callers(|_| true) {
            state.remove(&call);
        }
    }

    /// Returns the only call from the number of the call in `slot` that another connector has
    /// registered.
    pub(crate) fn same_caller_in_ivr(&self, slot: Slot<Contact>) -> Option<ContactId> {
        let (new, state) = (self.contacts.get(slot), &self.features.continuity);
        if new.channel != Channel::Voice || state.entries.is_empty() {
            return None;
        }
        let number = complete_number_in(&new.attributes, "from")?;
        let mut found = state.callers(|it| {
            it.ingress != new.ingress
                && it.attributes.items(|name| name == "from").any(|(_, from)| from == number)
        });
        found.pop().filter(|_| found.is_empty()).map(|(call, _)| call)
    }

    pub(crate) fn on_caller_report(
        &mut self,
        principal: &PrincipalId,
        report: CallerReport,
    ) -> Outcome {
        let CallerReport { call, queue, attributes, state, duration, age, known_index } = report;
        let site = self.find_site(self.site_of_connector(principal).ok_or(Rejection::NoSite)?)?;
        let earlier = self.features.continuity.caller(&call);
        if earlier.is_some_and(|earlier| earlier.ingress != *principal) {
            return Err(Rejection::ContactIdReused { contact: call });
        }
        if self.is_known_contact(&call) {
            let ending = match state {
                CallerState::TurnedAway => Ending::LostIngress,
                CallerState::Abandoned => Ending::Abandoned,
                _ => return Ok(Reply::Done),
            };
            self.close_turned_away(principal, &call, age, ending);
            return Ok(Reply::Done);
        }
        let complete =
            |written: &str| self.complete_number(self.number_plan_at(Some(site))?, written);
        let completed =
            attributes.with_changed(|name| name == "from" || name == "callback", complete);
        let happened = LogTime(self.reported_time().0.saturating_sub(age.0));
        let mut caller = RegisteredCaller {
            ingress: principal.clone(),
            queue,
            attributes: completed.unwrap_or(attributes),
            arrived: LogTime(happened.0.saturating_sub(duration.0)),
            // A restarted connector knows only a later index.
            known_index: earlier.map_or(known_index, |it| it.known_index.min(known_index)),
            contact: None,
        };
        if let (Some(earlier), CallerState::Present | CallerState::Interrupted) = (earlier, state) {
            caller.arrived = caller.arrived.min(earlier.arrived);
        }
        if self.is_caller_erased(&caller) {
            caller.attributes = Attributes::default();
        }
        let (event, ending) = match state {
            CallerState::Present => return self.register_caller(&call, caller),
            CallerState::Left => {
                let has_record = self.unregister_caller(&call).is_some();
                self.record_unserved_flow_caller(&call, &caller, happened);
                if !has_record {
                    self.record_greeting_hang_up(&call, caller, happened);
                }
                return Ok(Reply::Done);
            }
            CallerState::Interrupted => {
                if earlier.is_none_or(|earlier| earlier.contact.is_none()) {
                    self.strand_caller(&call, caller)?;
                }
                let id = self.features.continuity.caller(&call).and_then(|it| it.contact.as_ref());
                if let Some(slot) = id.and_then(|id| self.contacts.find(id.as_str())) {
                    self.confirm_call_lost(slot);
                }
                return Ok(Reply::Done);
            }
            CallerState::Abandoned => (SimpleEvent::TurnedAway, Ending::Abandoned),
            CallerState::TurnedAway => (SimpleEvent::TurnedAway, Ending::LostIngress),
            CallerState::RefusedToCarrier => (SimpleEvent::RefusedToCarrier, Ending::LostIngress),
        };
        let new = self.describe_caller(&call, &caller)?;
        self.unregister_caller(&call);
        let slot = self.create_caller_contact(new, &caller);
        self.entry.late.backdated = Some((slot, happened));
        self.append_history(slot, None, HistoryEvent::Plain(event));
        self.close_unanswered(slot, ending);
        Ok(Reply::Done)
    }

    /// Writes a record for an identifiable caller who left a flow unserved. The record has its own
    /// id, because the dial plan may still enqueue the call. A short abandon is taken for a misdial.
    fn record_unserved_flow_caller(
        &mut self,
        call: &ContactId,
        caller: &RegisteredCaller,
        left: LogTime,
    ) {
        use crate::record::{LEFT_FLOW_ABANDONED, LEFT_FLOW_ATTRIBUTE, LEFT_FLOW_SUFFIX, customer};
        if self.supports_level(crate::level::UNSERVED_CUSTOMERS)
            && let Some(ending) = caller.attributes.value(LEFT_FLOW_ATTRIBUTE)
            && customer(Channel::Voice, &caller.attributes).is_some()
            && let Ok(id) = ContactId::new(&alloc::format!("{call}{LEFT_FLOW_SUFFIX}"))
            && !self.is_known_contact(&id)
            && let Ok(new) = self.describe_caller(&id, caller)
        {
            let short_abandon = self.queues.get(new.queue).config.target.short_abandon;
            if ending == LEFT_FLOW_ABANDONED && left.since(caller.arrived) < short_abandon {
                return;
            }
            let slot = self.create_caller_contact(new, caller);
            self.entry.late.backdated = Some((slot, left));
            self.close_unanswered(slot, Ending::Discarded);
        }
    }

    /// Counts a caller who hung up during a greeting like one who entered the queue and left at once.
    fn record_greeting_hang_up(&mut self, call: &ContactId, caller: RegisteredCaller, at: LogTime) {
        if self.supports_level(crate::level::UNSERVED_CUSTOMERS)
            && caller.attributes.value(LEFT_GREETING_ATTRIBUTE).is_some()
            // A greeting is not waiting time.
            && let caller = (RegisteredCaller { arrived: at, ..caller })
            && let Ok(new) = self.describe_caller(call, &caller)
        {
            let ending = match self.rejection_cause(new.queue) {
                Some(RejectReason::Closed) => Ending::TurnedAwayClosed,
                _ => Ending::Abandoned,
            };
            let slot = self.create_caller_contact(new, &caller);
            self.entry.late.backdated = Some((slot, at));
            self.close_unanswered(slot, ending);
        }
    }

    /// Closes a call whose enqueue was committed although its connector had given up on it.
    fn close_turned_away(
        &mut self,
        connector: &PrincipalId,
        call: &ContactId,
        age: Millis,
        ending: Ending,
    ) {
        let Some(slot) = self.find_contact(call) else { return };
        let contact = self.contacts.get(slot);
        if contact.ingress == *connector
            && contact.channel == Channel::Voice
            && contact.answered.is_none()
        {
            self.entry.late.age.0 += age.0;
            self.backdate(slot, None);
            self.append_history(slot, None, HistoryEvent::Plain(SimpleEvent::TurnedAway));
            self.close_before_answer(slot, ending, OfferEnd::IngressLost);
        }
    }

    fn register_caller(&mut self, call: &ContactId, caller: RegisteredCaller) -> Outcome {
        let entries = &self.features.continuity.entries;
        limit("contacts", entries.len() + usize::from(!entries.contains_key(call)), ENTRIES_MAX)?;
        self.unregister_caller(call);
        self.hold_callbacks_to_caller(call, &caller, true);
        let until = self.attended_time_after(limits::OPEN_LINE_FOR);
        self.features.continuity.keep(call, until).caller = Some(caller);
        Ok(Reply::Done)
    }

    /// Holds or releases the callbacks to a registered caller, so that a customer who has redialled
    /// is not dialled while in the IVR.
    fn hold_callbacks_to_caller(
        &mut self,
        call: &ContactId,
        caller: &RegisteredCaller,
        is_held: bool,
    ) {
        let number = caller.attributes.value("from").and_then(|it| PhoneNumber::new(&it).ok());
        let Some(number) = number else { return };
        if !is_held || self.calls.with(customer_index_hash(number.as_str())).next().is_some() {
            // The connector's own leases use the call's id.
            let Ok(lease) = ContactId::new(&alloc::format!("{call}.ivr")) else { return };
            // At the limit of leases, the callback merely finds the customer busy.
            let _ = self.on_channel_report(&caller.ingress, lease, number, is_held);
        }
    }

    /// Ends the registration of a call that was not interrupted, and discards its contact, if any.
    /// Returns that contact's id if it has closed or its customer may have been dialled.
    pub(crate) fn unregister_caller(&mut self, call: &ContactId) -> Option<ContactId> {
        let caller = self.features.continuity.caller(call)?.clone();
        self.features.continuity.remove(call);
        self.hold_callbacks_to_caller(call, &caller, false);
        let id = caller.contact?;
        let is_undialled = |slot: &Slot<Contact>| {
            self.contacts.get(*slot).answered.is_none() && !self.may_have_dialled_rescue(*slot)
        };
        let Some(slot) = self.contacts.find(id.as_str()).filter(is_undialled) else {
            return Some(id);
        };
        self.close_before_answer(slot, Ending::Discarded, OfferEnd::Withdrawn);
        None
    }

    /// Turns the registered callers of a disconnected connector into stranded contacts.
    pub(crate) fn strand_registered_callers(&mut self, connector: &PrincipalId) {
        let is_affected = |it: &RegisteredCaller| it.ingress == *connector && it.contact.is_none();
        for (call, caller) in self.features.continuity.callers(is_affected) {
            // Without room or a queue for the contact, the caller could not have been served either.
            let _ = self.strand_caller(&call, caller);
        }
    }

    fn strand_caller(
        &mut self,
        call: &ContactId,
        caller: RegisteredCaller,
    ) -> Result<(), Rejection> {
        let mut new = self.describe_caller(call, &caller)?;
        new.id = self.derive_contact_id(call, "ivr");
        let contact = Some(new.id.clone());
        let slot = self.create_caller_contact(new, &caller);
        self.append_history(slot, None, HistoryEvent::Plain(SimpleEvent::InIvr));
        self.strand(slot);
        self.hold_callbacks_to_caller(call, &caller, false);
        self.extend_rescue(&caller.ingress);
        self.note_redial_of_ivr_caller(call, slot);
        self.on_call_interrupted(slot);
        let until = self.attended_time_after(limits::ISLAND_FOR);
        self.features.continuity.keep(call, until).caller =
            Some(RegisteredCaller { attributes: Attributes::default(), contact, ..caller });
        Ok(())
    }

    fn describe_caller(
        &self,
        id: &ContactId,
        caller: &RegisteredCaller,
    ) -> Result<NewContact, Rejection> {
        self.check_contact_limit()?;
        let oldest = || {
            let queues = self.queues.slots();
            let voice =
                queues.filter(|it| self.queues.get(*it).config.channels.contains(Channel::Voice));
            voice.min_by_key(|it| self.queues.get(*it).seq)
        };
        let name = caller.queue.as_ref().map_or("", |queue| queue.as_str());
        Ok(NewContact {
            id: id.clone(),
            channel: Channel::Voice,
            priority: Default::default(),
            queue: self
                .queues
                .find(name)
                .or_else(oldest)
                .ok_or_else(|| unknown_object("queue", name))?,
            site: self
                .find_site(self.site_of_connector(&caller.ingress).ok_or(Rejection::NoSite)?)?,
            ingress: caller.ingress.clone(),
            requirements: Default::default(),
            attributes: caller.attributes.clone(),
            fingerprint: 0,
            effective_arrival: caller.arrived.0.cast_signed(),
            consult_of: None,
        })
    }

    fn create_caller_contact(
        &mut self,
        new: NewContact,
        caller: &RegisteredCaller,
    ) -> Slot<Contact> {
        let age =
            core::mem::replace(&mut self.entry.late.age, self.clocks.now.since(caller.arrived));
        let (slot, _) = self.create_contact(new);
        self.entry.late.age = age;
        // A contact also has the customer ids from the centre's own attributes.
        let ids = self.contacts.get(slot).erasure_ids(self.feature_level);
        if let Some(customer) = self.erased_after(caller.known_index, &ids) {
            self.contacts.get_mut(slot).details_mut().erased = Some(customer);
        }
        slot
    }

    /// Returns the hash of one of `ids` if that customer was erased after log entry `index`.
    fn erased_after(&self, index: u64, ids: &[String]) -> Option<u128> {
        let key = self.erasures.key()?;
        // An index from before a restore may be ahead of the log.
        let is_later = |erased: u64| erased > index || index >= self.entry.index;
        let mut customers = ids.iter().map(|id| proto::erased::hashed(key, id));
        customers.find(|customer| self.erasures.of(*customer).is_some_and(is_later))
    }

    fn is_caller_erased(&self, caller: &RegisteredCaller) -> bool {
        let raw = raw_identifiers(Channel::Voice, &caller.attributes, None);
        self.erased_after(caller.known_index, &erasure_identifiers(raw, self.feature_level))
            .is_some()
    }

    pub(super) fn erase_registered_callers(&mut self) {
        for (call, caller) in self.features.continuity.callers(|it| self.is_caller_erased(it)) {
            self.features.continuity.keep(&call, AttendedTime::default()).caller =
                Some(RegisteredCaller { attributes: Attributes::default(), ..caller });
        }
    }
}
