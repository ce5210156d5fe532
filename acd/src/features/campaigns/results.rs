//! The end of an attempt: its row's result and its day's counters.

use proto::stored::v1::{CampaignDay, CampaignSettings, RowResult};

use super::limits::{LATE_DISPOSITION, TRUNK_BACKOFF};
use crate::agent::Agent;
use crate::channel::Channel;
use crate::command::BridgeFailure;
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::ContactId;
use crate::level;
use crate::metrics::OutgoingCounters;
use crate::record::{ContactRecord, Outcome};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;

/// Returns the result of a conversation with `disposition`.
fn conversation_result(settings: &CampaignSettings, disposition: Option<&Label>) -> RowResult {
    match disposition.map(Label::as_str) {
        Some(code) if settings.machine_disposition.as_deref() == Some(code) => {
            RowResult::AnsweringMachine
        }
        Some(code) if settings.conversion_dispositions.iter().any(|it| it == code) => {
            RowResult::Converted
        }
        Some(code) if settings.retry_dispositions.iter().any(|it| it == code) => {
            RowResult::CallAgain
        }
        _ => RowResult::Reached,
    }
}

/// Adds `change` to the counters that include `result`.
fn count(day: &mut CampaignDay, result: RowResult, change: i32) {
    use RowResult::{Abandoned, AnsweringMachine, CallAgain, Converted, Reached};
    for (counter, includes) in [
        (&mut day.answered, matches!(result, Reached | Converted | CallAgain | Abandoned)),
        (&mut day.abandoned, result == Abandoned),
        (&mut day.machines, result == AnsweringMachine),
        (&mut day.conversions, result == Converted),
    ] {
        *counter = counter.saturating_add_signed(change * i32::from(includes));
    }
}

/// Returns whether `record` is a campaign's attempt without a conversation. Such an attempt counts
/// as a dialled call unless it was withdrawn, with or without an agent.
pub(crate) fn is_unanswered_attempt(record: &ContactRecord) -> bool {
    record.channel == Channel::Outgoing
        && record.contact.as_str().starts_with("campaign-")
        && record.passages.is_none()
        && record.way.iter().all(|it| it.what != HistoryEvent::Plain(SimpleEvent::Connected))
}

impl Centre {
    /// Counts an answered outbound call as dialled, if the call belongs to a campaign.
    pub(crate) fn on_campaign_call_connected(&mut self, slot: Slot<Contact>, agent: Slot<Agent>) {
        let contact = self.contacts.get(slot);
        if self.supports_level(level::DIAL_RESULTS) && self.campaign_of_call(&contact.id).is_some()
        {
            self.count_outbound(contact.queue, agent, OutgoingCounters::count_call);
            self.note_call_through(slot);
        }
    }

    fn count_unanswered_attempt(&mut self, record: &ContactRecord) {
        let queue = self.queues.find(record.queue.as_str());
        let agent = record.agent.as_ref().and_then(|agent| self.agents.find(agent.as_str()));
        let of_queue = queue.map(|slot| &mut self.queues.get_mut(slot).outgoing);
        let of_agent = agent.map(|slot| &mut self.agents.get_mut(slot).outgoing);
        for block in of_queue.into_iter().chain(of_agent) {
            let block = block.get_or_insert_default();
            block.count(self.clocks.now, &self.settings, OutgoingCounters::count_call);
        }
    }

    /// Withdraws a pending call to a number that was added to the do-not-call list, and closes its
    /// row if the call belongs to a campaign.
    pub(crate) fn withdraw_listed_call(&mut self, contact: &ContactId) {
        let call = self.features.campaigns.calls.get(contact);
        let is_unanswered = self.contact(contact).is_some_and(Contact::is_outgoing);
        let call = call.filter(|_| is_unanswered).cloned();
        self.withdraw_pending_call(contact);
        if self.supports_level(level::DIAL_RESULTS)
            && self.contact(contact).is_none()
            && let Some(call) = call
            && let Some(campaign) = self.features.campaigns.by_id.get_mut(&call.campaign)
        {
            campaign.set_result(call.row, RowResult::DoNotCall, false, self.clocks.now);
        }
    }

    /// Notes why an outbound call is about to close, if the call belongs to a campaign.
    pub(crate) fn on_campaign_call_failure(
        &mut self,
        slot: Slot<Contact>,
        cause: Option<BridgeFailure>,
    ) {
        let contact = self.contacts.get(slot);
        let state = &mut self.features.campaigns;
        let call = state.calls.get_mut(&contact.id);
        let Some(call) = call.filter(|it| it.fallback == RowResult::Failed) else { return };
        if cause.is_some_and(BridgeFailure::is_of_agent) {
            call.fallback = RowResult::Deferred;
        }
        // `NoLine` counts as an attempt, because the customer's phone may have rung. A connector
        // without a trunk therefore reports `AgentSiteUnreachable`.
        if matches!(cause, Some(BridgeFailure::NoLine | BridgeFailure::AgentSiteUnreachable)) {
            let site = self.sites.get(contact.site).id().clone();
            state.backoffs.insert(site, self.clocks.now.plus(TRUNK_BACKOFF));
        }
    }

    /// Notes that the offer of a campaign's preview ends, so that its customer was not dialled.
    pub(crate) fn on_campaign_offer_end(&mut self, slot: Slot<Contact>, end: OfferEnd) {
        let contact = self.contacts.get(slot);
        if let Some(call) = self.features.campaigns.calls.get_mut(&contact.id)
            && matches!(contact.stage, Stage::Offered { .. })
            && contact.is_outgoing()
        {
            let is_skipped = end == OfferEnd::Declined;
            call.fallback = if is_skipped { RowResult::Skipped } else { RowResult::Deferred };
        }
    }

    /// Returns the outcome to record for a closing contact: `outcome`, unless a campaign knows that
    /// the call was abandoned or never dialled.
    pub(crate) fn campaign_outcome(&self, contact: &Contact, outcome: Outcome) -> Outcome {
        let call = self.features.campaigns.calls.get(&contact.id);
        let Some(call) = call.filter(|_| contact.answered.is_none()) else { return outcome };
        match call.fallback {
            _ if call.ringing && outcome == Outcome::Withdrawn => outcome,
            _ if outcome == Outcome::Orphaned && self.supports_level(level::LATE_CALL_RESULTS) => {
                outcome
            }
            RowResult::Abandoned => Outcome::Abandoned,
            RowResult::Deferred | RowResult::Skipped => Outcome::Withdrawn,
            _ => outcome,
        }
    }

    /// Finishes the attempt of a closed contact, if the contact belongs to a campaign. Without a
    /// `record`, the result is unknown.
    pub(crate) fn finish_campaign_call(
        &mut self,
        contact: &ContactId,
        record: Option<&ContactRecord>,
    ) {
        let has_late_results = self.supports_level(level::LATE_CALL_RESULTS);
        let (state, now) = (&mut self.features.campaigns, self.clocks.now);
        let Some(call) = state.calls.get_mut(contact).filter(|it| it.closed.is_none()) else {
            return;
        };
        let Some(campaign) = state.by_id.get_mut(&call.campaign) else { return };
        let conversation = record.filter(|record| record.answered.is_some());
        let result = match (conversation, record.map(|record| record.outcome)) {
            (Some(record), _) => {
                conversation_result(&campaign.settings, record.disposition.as_ref())
            }
            // The connector reported the conversation after its offer had ended.
            (_, Some(Outcome::Orphaned)) if has_late_results => RowResult::Reached,
            (_, Some(Outcome::NoAnswer)) => RowResult::NoAnswer,
            (_, Some(Outcome::Busy)) => RowResult::Busy,
            (_, Some(Outcome::WrongNumber)) => RowResult::InvalidNumber,
            (_, Some(Outcome::Withdrawn)) if call.ringing => RowResult::Failed,
            _ => call.fallback,
        };
        let mut dialled = !matches!(result, RowResult::Deferred | RowResult::Skipped);
        if mutated!(self, AttemptNotCounted) {
            dialled &= conversation.is_some();
        }
        campaign.set_result(call.row, result, dialled, now);
        if call.is_refused {
            campaign.close_refused_row(call.row);
        }
        if dialled {
            campaign.progress.set_cause(call.row, None);
        }
        let day = campaign.day_mut(call.day);
        day.attempts += u32::from(dialled);
        count(day, result, 1);
        if let Some(ContactRecord { talk, hold, wrap_up, outcome, .. }) = conversation {
            day.handle_ms = [talk, hold, wrap_up]
                .iter()
                .fold(day.handle_ms, |sum, it| sum.saturating_add(it.0));
            let was_dropped = matches!(
                outcome,
                Outcome::Orphaned | Outcome::LostIngress | Outcome::Cut | Outcome::Unreached
            );
            day.abandoned += u32::from(was_dropped && result == RowResult::Reached);
        }
        (call.closed, call.ringing, call.fallback) = (Some(now), false, result);
        let id = call.campaign.clone();
        state.calls.retain(|_, call| {
            let can_change =
                |at| call.fallback == RowResult::Reached && now.since(at) < LATE_DISPOSITION;
            call.closed.is_none_or(can_change)
        });
        self.release_surplus_agents(&id);
        if let Some(record) = record.filter(|_| !dialled) {
            self.refund_attempt(record.attributes.value("to").as_deref(), record.arrived);
        }
        if self.supports_level(level::DIAL_RESULTS)
            && let Some(record) = record.filter(|it| is_unanswered_attempt(it))
            && record.outcome != Outcome::Withdrawn
        {
            self.count_unanswered_attempt(record);
        }
    }

    /// Applies a disposition that an agent has set after the wrap-up time.
    pub(super) fn on_late_disposition(&mut self, contact: &ContactId, disposition: &Label) {
        let state = &mut self.features.campaigns;
        let call = state.calls.get_mut(contact).filter(|it| it.fallback == RowResult::Reached);
        let Some(call) = call else { return };
        let Some(campaign) = state.by_id.get_mut(&call.campaign) else { return };
        call.fallback = conversation_result(&campaign.settings, Some(disposition));
        campaign.progress.update(call.row, |row| row.result = call.fallback);
        if call.is_refused {
            campaign.close_refused_row(call.row);
        }
        let day = campaign.day_mut(call.day);
        count(day, RowResult::Reached, -1);
        count(day, call.fallback, 1);
    }
}
