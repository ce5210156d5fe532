//! A campaign, its retry rules and its abandonment guard.

use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::{CampaignDay, CampaignSettings, DialMode, RejectionRun, RowResult};

use super::command::{CallListPart, CampaignStatus};
use super::number_index::NumberIndex;
use super::progress::{Progress, RowState};
use crate::ids::{AgentId, CampaignId, PrincipalId, Revision};
use crate::time::{LogTime, Millis};

/// An outbound campaign.
#[derive(Clone)]
pub struct Campaign {
    /// The campaign's id.
    pub id: CampaignId,
    /// The validated settings.
    pub settings: CampaignSettings,
    /// The status that a supervisor has set. See also [`Self::has_ended`].
    pub status: CampaignStatus,
    /// Changes with the settings, the status and the list.
    pub revision: Revision,
    /// The list's assets, in order.
    pub list: Vec<CallListPart>,
    /// The principal that created the campaign.
    pub created_by: PrincipalId,
    /// The time of creation.
    pub created: LogTime,
    /// The log index of the creation. Later erasures apply to the list.
    pub created_index: u64,
    /// The counters of each calendar day with an attempt, oldest first.
    pub days: Vec<CampaignDay>,
    /// Identifies the latest erasure that the list does not reflect yet, or 0. Stops dialling.
    pub pending_erasure: u64,
    /// The agents who are reserved for ringing lines, longest first.
    pub reserved: Vec<AgentId>,
    /// The state of each row.
    pub progress: Progress,
    /// The rejected calls and the suspension of each site whose latest calls were rejected.
    pub rejection_runs: Vec<RejectionRun>,
    /// The earlier bases of consent, oldest first. Empty text stands for none.
    pub former_consents: Vec<String>,
    /// The rows that have had an attempt, by number.
    pub(super) dialled: NumberIndex,
}

impl Campaign {
    /// Returns whether the campaign was ended or is past its end.
    pub fn has_ended(&self, now: LogTime) -> bool {
        self.status == CampaignStatus::Ended || now.0 >= self.settings.ends_ms
    }

    /// Returns whether the campaign is neither paused, ended nor complete.
    pub fn is_running(&self, now: LogTime) -> bool {
        self.status == CampaignStatus::Running && !self.has_ended(now) && self.remaining() > 0
    }

    /// Returns the number of rows that are in progress or have an attempt left.
    pub fn remaining(&self) -> u32 {
        self.progress.count(|result, attempts| {
            result == RowResult::InProgress || self.retry_minutes(result, attempts).is_some()
        })
    }

    /// Returns the delay before a row's next attempt, or `None` if the row has none.
    pub(super) fn retry_minutes(&self, result: RowResult, attempts: u32) -> Option<u32> {
        use RowResult as R;
        let settings = &self.settings;
        match result {
            _ if attempts >= settings.attempts => None,
            R::Pending | R::Deferred => Some(0),
            R::NoAnswer | R::CallAgain | R::Abandoned | R::Failed | R::Skipped => {
                Some(settings.retry_no_answer_minutes)
            }
            R::Busy => Some(settings.retry_busy_minutes),
            R::AnsweringMachine => Some(settings.retry_machine_minutes),
            R::Reached | R::Converted | R::InvalidNumber | R::DoNotCall | R::Erased => None,
            R::InProgress | R::Unspecified => None,
        }
    }

    /// Returns the index in [`Self::former_consents`] of the basis of the latest attempt at `row`, or
    /// `None` if the current basis applies.
    pub fn former_consent(&self, row: u32) -> Option<u32> {
        let state = self.progress.get(row)?;
        let index = self.progress.consent_index(row);
        let is_dialled = state.attempts > 0 || state.result == RowResult::InProgress;
        (is_dialled && (index as usize) < self.former_consents.len()).then_some(index)
    }

    fn first_minute(&self) -> LogTime {
        LogTime(self.created.0 - self.created.0 % 60_000)
    }

    /// Returns the time of a row's latest result, rounded up to a minute.
    pub fn result_time(&self, row: RowState) -> LogTime {
        self.first_minute().plus(Millis::minutes(row.minute.into()))
    }

    /// Returns a row's attempts on the customer's calendar day that began at `day`.
    pub(super) fn attempts_on(&self, row: RowState, day: LogTime) -> u32 {
        if self.result_time(row) > day { row.attempts_that_day } else { 0 }
    }

    /// Returns whether the retry rules allow an attempt at `now`. The customer's calendar day began
    /// at `day`.
    pub fn is_due(&self, row: RowState, now: LogTime, day: LogTime) -> bool {
        let has_waited =
            |delay: u32| self.result_time(row).plus(Millis::minutes(delay.into())) <= now;
        self.retry_minutes(row.result, row.attempts).is_some_and(has_waited)
            && self.attempts_on(row, day) < self.settings.attempts_per_day
    }

    /// Stores a row's result, and counts the attempt if the number was dialled.
    pub(super) fn set_result(&mut self, row: u32, result: RowResult, dialled: bool, now: LogTime) {
        let minute =
            u32::try_from(now.since(self.first_minute()).0 / 60_000 + 1).unwrap_or(u32::MAX);
        self.progress.update(row, |row| {
            (row.result, row.minute) = (result, minute);
            row.attempts += u32::from(dialled);
            row.attempts_that_day += u32::from(dialled);
            row.was_abandoned |= result == RowResult::Abandoned;
        });
    }

    /// Makes the rows with `result` pending again. Today's attempts still count towards the daily
    /// limit, and a customer who was abandoned still gets no predictive call.
    pub(super) fn reset_rows(&mut self, result: RowResult, now: LogTime) {
        let minute = u32::try_from(now.since(self.first_minute()).0 / 60_000).unwrap_or(u32::MAX);
        for row in 0..self.progress.untried_from() {
            if self.progress.get(row).is_some_and(|state| state.result == result) {
                self.progress.set_cause(row, None);
                self.progress.update(row, |state| {
                    (state.result, state.attempts) = (RowResult::Pending, 0);
                    state.minute = state.minute.min(minute);
                });
            }
        }
    }

    /// Returns the counters of the calendar day that begins at `start`.
    pub fn day(&self, start: LogTime) -> CampaignDay {
        let found = self.days.iter().rev().find(|day| day.start_ms == start.0);
        found.copied().unwrap_or(CampaignDay { start_ms: start.0, ..CampaignDay::default() })
    }

    pub(super) fn day_mut(&mut self, start: LogTime) -> &mut CampaignDay {
        let found = self.days.binary_search_by_key(&start.0, |day| day.start_ms);
        let at = found.unwrap_or_else(|at| {
            self.days.insert(at, CampaignDay { start_ms: start.0, ..CampaignDay::default() });
            at
        });
        &mut self.days[at]
    }

    /// Returns how many more calls could be abandoned on the calendar day that begins at `start`,
    /// without exceeding the limit. This is the most lines that may ring without a reserved agent.
    pub fn abandon_budget(&self, start: LogTime) -> usize {
        if self.settings.mode() != DialMode::Predictive {
            return 0;
        }
        let day = self.day(start);
        let allowed = u64::from(day.answered) * u64::from(self.settings.abandon_limit_permille);
        // Each call in progress, and the next, may be a person who is mistaken for a machine.
        let at_risk = self.settings.machine_error_permille.map_or(0, |error| {
            u64::from(error)
                * u64::from(self.progress.count(|it, _| it == RowResult::InProgress) + 1)
        });
        (allowed.saturating_sub(at_risk + u64::from(day.mistaken_permille)) / 1_000)
            .saturating_sub(day.abandoned.into()) as usize
    }
}
