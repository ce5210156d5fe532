//! Search results, shared by `find`, `report contacts` and the console.

use serde::Serialize;

use super::clock::CentreClock;
use super::hit::SearchHit;
use crate::output::{Freshness, Printable, Table, left, whole};

/// Search results, best match first.
#[derive(Debug, Serialize)]
pub struct FindOutput {
    pub freshness: Freshness,
    /// Whether the responding nodes may be missing contacts.
    pub incomplete: bool,
    /// Whether there may be more matching contacts.
    pub more: bool,
    pub found: Vec<SearchHit>,
    /// A warning about results that may be missing.
    #[serde(skip)]
    pub warning: Option<String>,
    #[serde(skip)]
    pub(crate) clock: CentreClock,
}

impl FindOutput {
    /// Formats a timestamp in the time zone of these results.
    pub fn format_time(&self, ms: u64) -> String {
        self.clock.text(ms)
    }
}

/// The text shown when there are no results.
pub const NO_RESULTS: &str = "no results; add a day to search further back: `find 0138 2026-12-20`";

impl Printable for FindOutput {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("KIND"),
            left("ARRIVED"),
            left("NUMBER"),
            left("NAME"),
            left("QUEUE"),
            left("AGENT"),
            left("STATE"),
            whole("ID"),
        ]);
        for hit in &self.found {
            table.row([
                hit.kind_text().into_owned(),
                hit.arrived_ms.map(|ms| self.format_time(ms)).unwrap_or_default(),
                hit.number.clone().unwrap_or_default(),
                hit.name.clone().unwrap_or_default(),
                hit.queue.clone().unwrap_or_default(),
                hit.agent.clone().unwrap_or_default(),
                hit.state_text.clone(),
                hit.id.clone(),
            ]);
        }
        let warning = self.warning.as_ref().map(|warning| format!("{warning}\n"));
        let warning = warning.unwrap_or_default();
        let (table, times) = (table.text(NO_RESULTS), self.clock.zone_footer());
        format!("{table}\n{warning}{times}{}", self.freshness.footer())
    }
}
