//! The withdrawal of previews whose campaign has stopped.

use alloc::vec::Vec;

use super::Campaign;
use crate::contact::Stage;
use crate::level;
use crate::state::centre::Centre;

impl Centre {
    /// Withdraws the open previews of the campaigns that satisfy `predicate`. Their rows are
    /// deferred, and keep their attempts.
    pub(crate) fn withdraw_previews(&mut self, predicate: impl Fn(&Campaign) -> bool) {
        if !self.supports_level(level::CAMPAIGN_SAFEGUARDS) {
            return;
        }
        let campaigns = self.campaigns().filter(|it| predicate(it));
        let calls = campaigns.flat_map(|it| self.live_campaign_calls(&it.id));
        let previews = calls
            .filter_map(|call| self.contact(&call.contact))
            .filter(|it| it.is_outgoing() && matches!(it.stage, Stage::Offered { .. }));
        let previews: Vec<_> = previews.map(|contact| contact.id.clone()).collect();
        previews.iter().for_each(|contact| self.withdraw_pending_call(contact));
    }
}
