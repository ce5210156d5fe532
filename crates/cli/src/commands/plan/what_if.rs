//! The result of a what-if.

use client::rebalancing::rounded;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::staffing::describe_shifts;
use crate::failure::Failure;
use crate::output::{
    Freshness, Printable, Table, clock, decimal, estimate, incomplete_warning, left, mean_duration,
    right,
};

#[derive(Debug, Serialize)]
pub(super) struct WhatIf {
    freshness: Freshness,
    date: String,
    /// The number of pairs of runs.
    runs: u32,
    /// Where the shifts come from, as a sentence.
    basis: &'static str,
    /// All contacts, then each queue, then each hour.
    rows: Vec<Row>,
    incomplete: bool,
}

#[derive(Debug, Serialize)]
struct Row {
    queue: Option<String>,
    from_ms: Option<u64>,
    /// What really happened. `None` for a forecast day.
    actual: Option<Figures>,
    before: Figures,
    after: Figures,
    /// The change in service level, and half the width of its 95 % confidence interval.
    change: f64,
    margin: f64,
    /// The lowest and the highest service level of the runs with the changes.
    lowest: f64,
    highest: f64,
}

#[derive(Debug, Serialize)]
struct Figures {
    contacts: u64,
    service_level: f64,
    abandoned: f64,
    asa_ms: u64,
}

impl From<api::WhatIfFigures> for Figures {
    fn from(figures: api::WhatIfFigures) -> Self {
        let api::WhatIfFigures { contacts, service_level, abandoned, asa_ms } = figures;
        let (service_level, abandoned) = (rounded(service_level), rounded(abandoned));
        Self { contacts: contacts.round() as u64, service_level, abandoned, asa_ms }
    }
}

impl WhatIf {
    pub(super) fn of(date: String, response: api::GetWhatIfResponse) -> Result<Self, Failure> {
        let basis = describe_shifts(response.shifts());
        let api::GetWhatIfResponse { freshness, runs, rows, incomplete, .. } = response;
        let rows = rows.into_iter().map(|row| {
            let (before, after) = (row.before.unwrap_or_default(), row.after.unwrap_or_default());
            Row {
                queue: row.queue,
                from_ms: row.from_ms,
                actual: row.actual.map(Into::into),
                change: rounded(after.service_level - before.service_level),
                before: before.into(),
                after: after.into(),
                margin: rounded(row.margin),
                lowest: rounded(row.lowest),
                highest: rounded(row.highest),
            }
        });
        Ok(Self {
            freshness: Freshness::of(freshness)?,
            date,
            runs,
            basis,
            rows: rows.collect(),
            incomplete,
        })
    }
}

impl Printable for WhatIf {
    fn table(&self) -> String {
        let is_past = self.rows.iter().any(|row| row.actual.is_some());
        let mut table = Table::new([
            left("GROUP"),
            right("CONTACTS"),
            right("ACTUAL").only_if(is_past),
            right("SERVICE LEVEL"),
            right("CHANGE"),
            right("RANGE"),
            right("ABANDONED"),
            right("ASA"),
        ]);
        for row in &self.rows {
            let both = |format: fn(&Figures) -> String| match [&row.before, &row.after].map(format)
            {
                [before, after] if before == after => after,
                [before, after] => format!("{before} → {after}"),
            };
            let group = row.queue.clone().or(row.from_ms.map(clock));
            let sign = if row.change > 0.0 { "+" } else { "" };
            table.row([
                group.unwrap_or_else(|| tr!("plan-group-all").to_owned()),
                both(|it| it.contacts.to_string()),
                estimate(row.actual.as_ref().map(|actual| actual.service_level)),
                both(|it| estimate(Some(it.service_level))),
                format!(
                    "{sign}{} ± {}",
                    decimal(row.change * 100.0 + 0.0, 1),
                    decimal(row.margin * 100.0, 1)
                ),
                format!("{:.0}–{}", row.lowest * 100.0, estimate(Some(row.highest))),
                both(|it| estimate(Some(it.abandoned))),
                both(|it| match it.asa_ms {
                    // No contact was answered.
                    0 if it.service_level == 0.0 => "–".to_owned(),
                    ms => mean_duration(ms),
                }),
            ]);
        }
        let source = if is_past { tr!("plan-what-if-past") } else { tr!("plan-what-if-forecast") };
        let mut notes = format!(
            "{}: {source} {}\n{}\n",
            self.date,
            self.basis,
            tr!("plan-what-if-uncertainty", runs = self.runs)
        );
        notes.extend(incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n")));
        if self.rows.is_empty() {
            notes = format!("{}\n", tr!("plan-what-if-empty", date = self.date));
            return format!("{notes}\n{}", self.freshness.footer());
        }
        format!("{}\n{notes}\n{}", table.text(""), self.freshness.footer())
    }
}
