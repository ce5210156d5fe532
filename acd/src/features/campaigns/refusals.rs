//! Refusals that reach a campaign after its rows were stored.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use proto::stored::v1::RowResult;

use super::{Campaign, limits};
use crate::apply::unknown_object;
use crate::config::limit;
use crate::ids::CampaignId;
use crate::rejection::Rejection;
use crate::state::centre::Centre;

/// Returns whether a row with `result` is never dialled again, not even after a reset.
pub fn is_final(result: RowResult) -> bool {
    use RowResult::{Converted, DoNotCall, Erased, Reached};
    matches!(result, Reached | Converted | DoNotCall | Erased)
}

impl Campaign {
    /// Replaces the result of a row whose customer refuses calls, unless that result is final.
    pub(super) fn close_refused_row(&mut self, row: u32) {
        if self.progress.get(row).is_some_and(|state| !is_final(state.result)) {
            self.progress.update(row, |state| state.result = RowResult::DoNotCall);
        }
    }
}

impl Centre {
    /// Closes `rows`. A row in a conversation closes when its attempt ends.
    pub(super) fn refuse_rows(
        &mut self,
        id: &CampaignId,
        created_index: u64,
        rows: Vec<u32>,
    ) -> Result<(), Rejection> {
        limit("rows of a list", rows.len(), limits::EXCLUDED_AT_ONCE_MAX)?;
        let (rows, now) = (BTreeSet::from_iter(rows), self.now());
        let campaign = self.campaign_mut(id)?;
        if campaign.created_index != created_index {
            return Err(unknown_object("campaign", id.as_str()));
        }
        for row in rows.iter().copied() {
            let result = campaign.progress.get(row).map(|state| state.result);
            if result.is_some_and(|it| !is_final(it) && it != RowResult::InProgress) {
                campaign.set_result(row, RowResult::DoNotCall, false, now);
            }
        }
        let mut contacts = Vec::new();
        for call in self.features.campaigns.calls.values_mut() {
            if call.campaign == *id && rows.contains(&call.row) {
                call.is_refused = true;
                contacts.push(call.contact.clone());
            }
        }
        contacts.iter().for_each(|contact| self.withdraw_pending_call(contact));
        Ok(())
    }
}
