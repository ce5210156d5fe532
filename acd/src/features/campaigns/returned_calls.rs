//! Closes the rows of customers who call back and talk to an agent.
//!
//! The state machine cannot read a list, so each campaign indexes the numbers that it has dialled.

use alloc::vec::Vec;

use proto::stored::v1::RowResult;

use super::refusals::is_final;
use crate::channel::Channel;
use crate::contact::Contact;
use crate::features::do_not_call::hash_number;
use crate::ids::{CampaignId, ContactId};
use crate::level;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;

impl Centre {
    /// Notes that `row` of a campaign is being dialled at `number`.
    pub(super) fn index_dialled_row(&mut self, id: &CampaignId, row: u32, number: &str) {
        let (hash, row) = (hash_number(self.number_key(), number), u64::from(row));
        if self.supports_level(level::CAMPAIGN_SAFEGUARDS)
            && let Ok(campaign) = self.campaign_mut(id)
            && campaign.dialled.values(hash, row).next() != Some(row)
        {
            campaign.dialled.insert(hash, row, 0);
        }
    }

    /// Handles an agent's answer to a customer's inbound contact or callback.
    pub(crate) fn on_customer_served(&mut self, slot: Slot<Contact>) {
        if !self.features.campaigns.by_id.is_empty() {
            let contact = self.contacts.get(slot);
            self.close_returned_rows(contact.channel, &contact.attributes.clone());
        }
    }

    /// Marks the rows that have tried the customer of an answered call as reached, and withdraws
    /// their pending attempts. A campaign that has not dialled the customer yet is unaffected.
    pub(super) fn close_returned_rows(&mut self, channel: Channel, attributes: &Attributes) {
        if !matches!(channel, Channel::Voice | Channel::Callback) {
            return;
        }
        let (key, now) = (self.number_key(), self.now());
        let mut rows = Vec::new();
        for (_, number) in attributes.items(|name| matches!(name, "from" | "callback")) {
            let hash = hash_number(key, number);
            for campaign in self.campaigns().filter(|it| !it.has_ended(now)) {
                let found = campaign.dialled.values(hash, 0);
                rows.extend(found.map(|row| (campaign.id.clone(), row as u32)));
            }
        }
        for (id, row) in rows {
            let attempt = self.live_campaign_calls(&id).find(|call| call.row == row);
            let attempt: Option<ContactId> = attempt.map(|call| call.contact.clone());
            attempt.iter().for_each(|contact| self.withdraw_pending_call(contact));
            let Ok(campaign) = self.campaign_mut(&id) else { continue };
            let Some(state) = campaign.progress.get(row) else { continue };
            // An indexed row is pending only after a reset.
            let was_dialled = state.attempts > 0 || state.result == RowResult::Pending;
            if was_dialled && !is_final(state.result) && state.result != RowResult::InProgress {
                campaign.set_result(row, RowResult::Reached, false, now);
            }
        }
    }
}
