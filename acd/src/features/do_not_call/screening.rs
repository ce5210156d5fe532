//! Enforcement: the check before a call, and the withdrawal of pending calls.

use alloc::string::String;
use alloc::vec::Vec;

use super::hash_number;
use crate::apply::contacts::numbers::{DIALLED_ATTRIBUTE, completed_number};
use crate::channel::Channel;
use crate::command::{AgentCommand, Command, ContactCommand, Screening, Submission, WorkCommand};
use crate::contact::Contact;
use crate::event::OfferEnd;
use crate::features::campaigns::CampaignCommand;
use crate::ids::ContactId;
use crate::record::Outcome;
use crate::rejection::Rejection;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;

/// Returns the number that is dialled to reach the customer of a contact with these properties.
fn number_to_dial(channel: Channel, attributes: &Attributes) -> Option<String> {
    match channel {
        Channel::Outgoing => attributes.value(DIALLED_ATTRIBUTE),
        _ => attributes.value("callback").or_else(|| attributes.value("from")),
    }
}

/// Returns whether `contact` is a callback or an outbound call that has not reached its customer.
fn is_pending_call(contact: &Contact) -> bool {
    !contact.stage.is_live()
        && (contact.waits_as() == Channel::Callback || contact.is_outbound_to_customer())
}

impl Centre {
    /// Returns the number that `submission` may cause to be dialled, if the receiving node must look
    /// it up in the list's assets.
    pub fn number_to_screen(&self, submission: &Submission) -> Option<String> {
        self.do_not_call()?.assets().next()?;
        let written = match &submission.command {
            Command::Agent(AgentCommand::Call { number, .. })
            | Command::Work(WorkCommand::CallBackAt { number: Some(number), .. })
            | Command::Campaign(CampaignCommand::RequestCallback { number, .. }) => {
                number.as_str().into()
            }
            Command::Campaign(CampaignCommand::Dial { order, .. }) => order.number.as_str().into(),
            Command::Work(WorkCommand::CallBackAt { contact, .. }) => {
                let contact = self.contact(contact)?;
                number_to_dial(contact.channel, &contact.attributes)?
            }
            Command::Contact(ContactCommand::Enqueue(new)) if new.channel == Channel::Callback => {
                number_to_dial(new.channel, &new.attributes)?
            }
            Command::Contact(ContactCommand::HangUp { contact }) => {
                let calls_back =
                    |it: &&Contact| self.queues.get(it.queue).options.call_back_abandoned;
                self.contact(contact).filter(calls_back)?.attributes.value("from")?
            }
            _ => return None,
        };
        let plan = self.numbers_to_complete(submission).map(|(plan, _)| plan);
        Some(
            plan.and_then(|plan| completed_number(&submission.numbers, plan, &written))
                .unwrap_or(written),
        )
    }

    /// Rejects a call to `number`, given the result of its lookup in the list's assets.
    ///
    /// # Errors
    ///
    /// Fails if the number is listed, or if the list has assets and `screening` is not current.
    pub fn screen_number(
        &self,
        number: &str,
        screening: Option<Screening>,
    ) -> Result<(), Rejection> {
        let Some(state) = self.do_not_call() else { return Ok(()) };
        let entry = self.recent_do_not_call().get(&hash_number(state.key, number));
        if entry.is_some_and(|entry| entry.listed) {
            return Err(Rejection::DoNotCall);
        }
        if state.assets().next().is_none() {
            return Ok(());
        }
        let screening = screening.filter(|it| it.assets_revision == state.assets_revision);
        let listed_by = screening.ok_or(Rejection::DoNotCallStale)?.listed_by;
        let removed_by = entry.map(|entry| entry.change.revision).unwrap_or_default();
        if listed_by > removed_by { Err(Rejection::DoNotCall) } else { Ok(()) }
    }

    /// Rejects the current command's call to `number` if the list forbids it.
    pub(crate) fn check_do_not_call(&self, number: &str) -> Result<(), Rejection> {
        // Extensions and emergency numbers cannot be listed, and must not wait for the assets.
        match number.len() < super::DIGITS_MIN {
            true => Ok(()),
            false => self.screen_number(number, self.entry.screening),
        }
    }

    /// Rejects a campaign's call to `number` if the list forbids it in either scope. The command's
    /// lookup covers the assets of both.
    pub(crate) fn check_marketing_call(&self, number: &str) -> Result<(), Rejection> {
        if let Some(state) = self.do_not_call() {
            let revision = |hash| self.recent_do_not_call().get(&hash).map(|it| it.change.revision);
            let hash = hash_number(state.key, number);
            if revision(super::marketing_hash(hash)) > revision(hash) {
                return Err(Rejection::DoNotCall);
            }
        }
        self.check_do_not_call(number)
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
        let mut calls: Vec<_> = pending
            .filter_map(|it| Some((it, number_to_dial(it.channel, &it.attributes)?)))
            .collect();
        calls.sort_unstable_by_key(|(contact, _)| contact.seq);
        calls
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
