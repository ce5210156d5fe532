//! Enforcement: the lookup before a call, and the withdrawal of pending calls.

use alloc::string::String;
use alloc::vec::Vec;

use super::hash_number;
use crate::apply::calls::gate::number_to_dial;
use crate::channel::Channel;
use crate::command::{CallPurpose, Screening};
use crate::contact::Contact;
use crate::customer_id::plain;
use crate::event::OfferEnd;
use crate::ids::ContactId;
use crate::level;
use crate::record::Outcome;
use crate::rejection::Rejection;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;

/// Returns whether `contact` is a callback or an outbound call that has not reached its customer.
fn is_pending_call(contact: &Contact) -> bool {
    !contact.stage.is_live()
        && (contact.waits_as() == Channel::Callback || contact.is_outbound_to_customer())
}

impl Centre {
    /// Rejects a call other than a campaign's to `number`, given the result of its lookup in the
    /// list's assets.
    ///
    /// # Errors
    ///
    /// Fails if the number is listed, or if the list has assets and `screening` is not current.
    pub fn screen_number(
        &self,
        number: &str,
        screening: Option<Screening>,
    ) -> Result<(), Rejection> {
        self.screen_call(number, CallPurpose::Service, screening.as_ref())
    }

    /// Like [`Self::screen_number`], for the entries that apply to `purpose`. The lookup of a
    /// marketing call covers the assets of both scopes.
    pub(crate) fn screen_call(
        &self,
        number: &str,
        purpose: CallPurpose,
        screening: Option<&Screening>,
    ) -> Result<(), Rejection> {
        let Some(state) = self.do_not_call() else { return Ok(()) };
        let hash = hash_number(state.key, number);
        let entry = self.recent_do_not_call().get(&hash);
        let changed_by = entry.map(|entry| entry.change.revision);
        let marketing = self.recent_do_not_call().get(&super::marketing_hash(hash));
        let objects_to_marketing = marketing.map(|entry| entry.change.revision) > changed_by;
        if entry.is_some_and(|entry| entry.listed)
            || purpose == CallPurpose::Marketing && objects_to_marketing
        {
            return Err(Rejection::DoNotCall);
        }
        if state.assets().next().is_none() {
            return Ok(());
        }
        let screening = screening.filter(|it| it.assets_revision == state.assets_revision);
        let listed_by = screening.ok_or(Rejection::DoNotCallStale)?.listed_by;
        if listed_by > changed_by.unwrap_or_default() { Err(Rejection::DoNotCall) } else { Ok(()) }
    }

    /// Applies the list to a command that the outbound gate has not seen, as below feature level 7.
    fn screen_ungated_call(&self, number: &str, purpose: CallPurpose) -> Result<(), Rejection> {
        // Extensions and emergency numbers cannot be listed, and must not wait for the assets.
        if self.gated_number().is_some() || number.len() < super::DIGITS_MIN {
            return Ok(());
        }
        self.screen_call(number, purpose, self.entry.screening.as_ref())
    }

    /// Rejects the current command's call to `number` if the list forbids it.
    pub(crate) fn check_do_not_call(&self, number: &str) -> Result<(), Rejection> {
        self.screen_ungated_call(number, CallPurpose::Service)
    }

    /// Rejects a campaign's call to `number` if the list forbids it in either scope.
    pub(crate) fn check_marketing_call(&self, number: &str) -> Result<(), Rejection> {
        self.screen_ungated_call(number, CallPurpose::Marketing)
    }

    /// Returns whether `contact` is a campaign's attempt, which marketing entries forbid.
    pub fn is_marketing_call(&self, contact: &Contact) -> bool {
        contact.is_outgoing() && self.campaign_of_call(&contact.id).is_some()
    }

    /// Rejects a new callback with `attributes` at `site` if the list forbids it.
    pub(crate) fn check_callback_number(
        &self,
        site: Slot<Site>,
        attributes: &Attributes,
    ) -> Result<(), Rejection> {
        let Some(written) = number_to_dial(Channel::Callback, attributes) else { return Ok(()) };
        let full =
            self.number_plan_at(Some(site)).and_then(|it| self.complete_number(it, &written));
        self.check_do_not_call(&full.unwrap_or(written))
    }

    /// Returns the callbacks and outbound calls that have not reached their customers, with their
    /// numbers, oldest first. Scans all contacts.
    pub fn pending_calls(&self) -> Vec<(&Contact, String)> {
        let pending = self.contacts.iter().filter(|contact| is_pending_call(contact));
        let mut calls: Vec<_> =
            pending.filter_map(|it| Some((it, self.pending_number(it)?))).collect();
        calls.sort_unstable_by_key(|(contact, _)| contact.seq);
        calls
    }

    fn pending_number(&self, contact: &Contact) -> Option<String> {
        let written = number_to_dial(contact.channel, &contact.attributes)?;
        if !self.supports_level(level::OUTBOUND_GATE) {
            return Some(written);
        }
        // The number is not in E.164 if it predates the numbering plan, or if there is none.
        let full = self.number_plan_at(Some(contact.site)).and_then(|it| it.in_full(&written));
        Some(full.unwrap_or_else(|| plain(&written).into_owned()))
    }

    /// Closes a callback or an outbound call, unless it has reached its customer.
    pub(crate) fn withdraw_pending_call(&mut self, contact: &ContactId) {
        if mutated!(self, ListedCallKept) {
            return;
        }
        let slot = self.contacts.find(contact.as_str());
        if let Some(slot) = slot.filter(|slot| is_pending_call(self.contacts.get(*slot))) {
            self.close_before_answer(slot, Outcome::Withdrawn, OfferEnd::Withdrawn);
        }
    }
}
