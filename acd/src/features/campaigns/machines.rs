//! Predictive lines that answering-machine detection has ended.
//!
//! No one learns which of these calls reached a person, so a configured share counts as abandoned.

use proto::stored::v1::RowResult;

use crate::Centre;
use crate::ids::{ContactId, PrincipalId};
use crate::record::Outcome;
use crate::rejection::Rejection;

impl Centre {
    pub(super) fn on_machine_detected(
        &mut self,
        connector: &PrincipalId,
        id: &ContactId,
    ) -> Result<(), Rejection> {
        let slot =
            self.find_own_contact(connector, id)?.ok_or_else(|| self.closed_or_unknown(id))?;
        let Some(call) = self.features.campaigns.calls.get_mut(id).filter(|it| it.ringing) else {
            return Err(self.wrong_state(slot));
        };
        (call.ringing, call.fallback) = (false, RowResult::AnsweringMachine);
        let (campaign, row, day) = (call.campaign.clone(), call.row, call.day);
        let campaign = self.campaign_mut(&campaign)?;
        // Later attempts have their own agent, so a person is not mistaken twice.
        campaign.progress.update(row, |row| row.was_abandoned = true);
        let error = campaign.settings.machine_error_permille();
        let day = campaign.day_mut(day);
        let mistaken = day.mistaken_permille + error;
        day.answered += mistaken / 1_000;
        day.abandoned += mistaken / 1_000;
        day.mistaken_permille = mistaken % 1_000;
        self.note_call_through(slot);
        self.close(slot, Outcome::Unreached);
        Ok(())
    }
}
