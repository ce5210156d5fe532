//! The staffing plan, which the console shares.

use client::rebalancing::rounded;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::ShiftSource;
use serde::Serialize;

use crate::failure::Failure;
use crate::output::{
    Freshness, Printable, Table, clock, decimal, estimate, incomplete_warning, left, right,
};

/// The forecast and the staffing of some days.
#[derive(Clone, Debug, Serialize)]
pub struct StaffingPlan {
    pub freshness: Freshness,
    /// The share of scheduled time in which agents are expected to be ready. `None` if unknown.
    pub presence: Option<f64>,
    pub days: Vec<StaffingDay>,
    /// Whether the responding node lacks records, and so may underestimate the demand.
    pub incomplete: bool,
    /// Whether the table omits the rows without a gap.
    #[serde(skip)]
    pub(super) shows_only_gaps: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct StaffingDay {
    pub date: String,
    /// Where the forecast and the shifts come from, as sentences.
    pub basis: String,
    /// By time and queue.
    pub rows: Vec<StaffingRow>,
}

/// One queue in one half-hour.
#[derive(Clone, Debug, Serialize)]
pub struct StaffingRow {
    pub from_ms: u64,
    pub queue: String,
    /// The expected contacts, with their 10th and 90th percentiles.
    pub contacts: f64,
    pub contacts_low: u32,
    pub contacts_high: u32,
    pub required: u32,
    pub scheduled: f64,
    pub present: f64,
    /// The agents who are missing. 0 if there are enough.
    pub gap: u32,
    /// `None` if no contacts are expected.
    pub service_level: Option<f64>,
    pub target: f64,
}

impl StaffingRow {
    fn of(row: api::PlanRow) -> Self {
        let present = rounded(row.present.into());
        let shortfall = f64::from(row.required) - present;
        // In a small queue, a fraction of an agent decides whether the target is met.
        let is_short = shortfall > 0.0 && row.service_level.is_some_and(|it| it < row.target);
        Self {
            from_ms: row.from_ms,
            queue: row.queue,
            contacts: rounded(row.contacts.into()),
            contacts_low: row.contacts_low,
            contacts_high: row.contacts_high,
            required: row.required,
            scheduled: rounded(row.scheduled.into()),
            present,
            gap: (shortfall.round() as u32).max(is_short.into()),
            service_level: row.service_level.map(|level| rounded(level.into())),
            target: rounded(row.target.into()),
        }
    }

    /// Formats the expected contacts with their range, as in `41 (30–54)`.
    pub fn contacts_text(&self) -> String {
        format!("{:.0} ({}–{})", self.contacts, self.contacts_low, self.contacts_high)
    }

    /// Formats the gap, or returns an empty text if there is none.
    pub fn gap_text(&self) -> String {
        if self.gap == 0 {
            String::new()
        } else {
            tr!("rebalance-staffing-short", count = self.gap)
        }
    }
}

impl StaffingDay {
    /// Summarises the day: its contacts, its service level and its gaps.
    pub fn summary(&self) -> String {
        let contacts: f64 = self.rows.iter().map(|row| row.contacts).sum();
        let in_target: f64 =
            self.rows.iter().map(|row| row.contacts * row.service_level.unwrap_or(0.0)).sum();
        let missing = f64::from(self.rows.iter().map(|row| row.gap).sum::<u32>()) / 2.0;
        let level = estimate((contacts > 0.0).then(|| in_target / contacts));
        tr!(
            "plan-day-summary",
            contacts = contacts.round() as u64,
            level,
            hours = decimal(missing, 1)
        )
    }
}

/// Describes where a day's shifts come from.
pub(super) fn describe_shifts(source: ShiftSource) -> &'static str {
    match source {
        ShiftSource::Schedule => tr!("plan-shifts-schedule"),
        ShiftSource::Actual => tr!("plan-shifts-actual"),
        ShiftSource::LastWeek => tr!("plan-shifts-last-week"),
        ShiftSource::LoggedIn | ShiftSource::Unspecified => tr!("plan-shifts-logged-in"),
    }
}

impl StaffingPlan {
    /// Converts a node's response.
    ///
    /// # Errors
    ///
    /// Fails if a required field is missing.
    pub fn of(response: api::GetPlanResponse) -> Result<Self, Failure> {
        let api::GetPlanResponse { freshness, days, presence, incomplete } = response;
        let day = |day: api::PlanDay| {
            let forecast = match (day.history_days, day.by_weekday) {
                (0, _) => tr!("plan-forecast-current").to_owned(),
                (days, true) => tr!("plan-forecast-weekdays", days),
                (days, false) => tr!("plan-forecast-days", days),
            };
            let mut basis = format!("{forecast} {}", describe_shifts(day.shifts()));
            if presence.is_some() && day.shifts() != ShiftSource::LastWeek {
                basis += &format!(" {}", tr!("plan-presence", share = estimate(presence)));
            }
            StaffingDay {
                date: day.date,
                basis,
                rows: day.rows.into_iter().map(StaffingRow::of).collect(),
            }
        };
        let (freshness, days) = (Freshness::of(freshness)?, days.into_iter().map(day).collect());
        Ok(Self {
            freshness,
            presence: presence.map(rounded),
            days,
            incomplete,
            shows_only_gaps: false,
        })
    }
}

impl Printable for StaffingPlan {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("DAY").only_if(self.days.len() > 1),
            left("TIME"),
            left("QUEUE"),
            right("CONTACTS"),
            right("REQUIRED"),
            right("SCHEDULED"),
            right("PRESENT"),
            right("SERVICE LEVEL"),
            left("GAP"),
        ]);
        let mut notes = String::new();
        for day in &self.days {
            for row in day.rows.iter().filter(|row| row.gap > 0 || !self.shows_only_gaps) {
                table.row([
                    day.date.clone(),
                    clock(row.from_ms),
                    row.queue.clone(),
                    row.contacts_text(),
                    row.required.to_string(),
                    decimal(row.scheduled, 1),
                    decimal(row.present, 1),
                    estimate(row.service_level),
                    row.gap_text(),
                ]);
            }
            notes += &format!("{}: {}\n  {}\n", day.date, day.summary(), day.basis);
        }
        notes.extend(incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n")));
        let empty = if self.shows_only_gaps { "no gaps" } else { "no contacts are expected" };
        format!("{}\n{notes}\n{}", table.text(empty), self.freshness.footer())
    }
}
