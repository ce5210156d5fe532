//! Report rows and their spreadsheet columns.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::metrics::{QueueCounters as QueueSums, Ratio, ServiceLevel};
use acd::report::RepeatCounters as RepeatSums;
use i18n::{Language, text};

use crate::output::{Cell, ColumnType, Heading, OutgoingCounters, duration, share};

pub(super) use client::counters::ReportRow as Row;

/// The maximum number of not-ready reasons with their own column. A centre has about ten, but
/// agents can enter free text.
const REASON_COLUMNS_MAX: usize = 50;

/// Formats the not-ready reasons with the duration of each.
pub(super) fn format_reasons(row: &Row) -> String {
    let reason = |(reason, ms): (&String, &u64)| {
        let reason = match reason.as_str() {
            built_in @ ("logged-in" | "rona" | "phone-off" | "other-call") => text(built_in),
            custom => custom.into(),
        };
        format!("{reason} {}", duration(*ms))
    };
    row.not_ready_ms.iter().map(reason).collect::<Vec<_>>().join(", ")
}

/// Returns a report row's repeat-contact totals.
pub(super) fn repeats(row: &Row) -> RepeatSums {
    row.repeats.map(|repeats| *repeats.sums()).unwrap_or_default()
}

/// A spreadsheet column: its heading and a function that computes its cells.
pub(super) struct Column {
    pub heading: Heading,
    cell: Box<dyn Fn(&Row) -> Cell>,
}

impl Column {
    fn new(
        name: impl Into<String>,
        kind: ColumnType,
        cell: impl Fn(&Row) -> Cell + 'static,
    ) -> Self {
        Self { heading: Heading::new(name, kind), cell: Box::new(cell) }
    }

    pub(super) fn cell(&self, row: &Row) -> Cell {
        (self.cell)(row)
    }
}

/// Returns the columns for contact counters.
pub(super) fn contact_columns() -> Vec<Column> {
    let count = |name: &str, count: fn(&QueueSums) -> u32| {
        Column::new(name, ColumnType::Count, move |row| {
            Cell::Count(count(row.contacts.sums()).into())
        })
    };
    let mean = |name: &str, mean: fn(&QueueSums) -> Ratio| {
        let cell = |ratio: Ratio| ratio.scaled(1).map_or(Cell::Empty, Cell::Duration);
        Column::new(name, ColumnType::Duration, move |row| cell(mean(row.contacts.sums())))
    };
    let time = |name: &str, time: fn(&QueueSums) -> u64| {
        Column::new(name, ColumnType::Duration, move |row| {
            Cell::Duration(time(row.contacts.sums()))
        })
    };
    vec![
        count("offered", |sums| sums.offered),
        count("answered", |sums| sums.answered),
        count("answered_in_target", |sums| sums.answered_in_target),
        count("abandoned", |sums| sums.abandoned),
        count("abandoned_in_target", |sums| sums.abandoned_in_target),
        count("short_abandons", |sums| sums.short_abandons),
        count("overflowed", |sums| sums.overflowed),
        count("rejected", |sums| sums.rejected),
        count("callbacks", |sums| sums.callbacks),
        count("lost", |sums| sums.lost),
        count("transferred", |sums| sums.transferred),
        count("declined", |sums| sums.declined),
        count("rang_in_vain", |sums| sums.rona),
        count("handled", |sums| sums.handled),
        Column::new("service_level", ColumnType::Ratio, |row| {
            share(row.contacts.sums().service_level().negative).map_or(Cell::Empty, Cell::Ratio)
        }),
        mean("mean_wait_s", QueueSums::asa_ms),
        time("longest_wait_s", |sums| sums.wait_max_ms),
        mean("mean_handling_s", QueueSums::aht_ms),
        time("talk_s", |sums| sums.talk_ms),
        time("hold_s", |sums| sums.hold_ms),
        time("wrap_up_s", |sums| sums.wrap_up_ms),
    ]
}

/// Returns the columns for the alternative service level formulas.
pub(super) fn service_level_columns() -> Vec<Column> {
    let level = |name: &str, level: fn(ServiceLevel) -> Ratio| {
        Column::new(name, ColumnType::Ratio, move |row| {
            let level = level(row.contacts.sums().service_level());
            share(level).map_or(Cell::Empty, Cell::Ratio)
        })
    };
    vec![
        level("service_level_ignore", |levels| levels.ignore),
        level("service_level_positive", |levels| levels.positive),
        level("service_level_answered", |levels| levels.answered),
    ]
}

/// Returns the columns that reconcile the ratios with the counters.
pub(super) fn ratio_columns() -> Vec<Column> {
    vec![
        Column::new("abandon_rate", ColumnType::Ratio, |row| {
            share(row.contacts.sums().abandon_rate()).map_or(Cell::Empty, Cell::Ratio)
        }),
        Column::new("offered_while_closed", ColumnType::Count, |row| {
            Cell::Count(row.contacts.sums().closed.into())
        }),
    ]
}

/// Returns the columns for outbound calls.
pub(super) fn outbound_columns() -> Vec<Column> {
    let count = |name: &str, count: fn(&OutgoingCounters) -> u32| {
        Column::new(name, ColumnType::Count, move |row| Cell::Count(count(&row.outgoing).into()))
    };
    let time = |name: &str, time: fn(&OutgoingCounters) -> u64| {
        Column::new(name, ColumnType::Duration, move |row| Cell::Duration(time(&row.outgoing)))
    };
    vec![
        count("outgoing_calls", |outgoing| outgoing.calls),
        count("outgoing_reached", |outgoing| outgoing.reached),
        time("outgoing_talk_s", |outgoing| outgoing.talk_ms),
        time("outgoing_handling_s", |outgoing| outgoing.handling_ms),
    ]
}

/// Returns the columns for softphone call quality.
pub(super) fn quality_columns() -> Vec<Column> {
    vec![
        Column::new("packets", ColumnType::Count, |row| {
            Cell::Count(row.quality.map_or(0, |it| it.packets))
        }),
        Column::new("packet_loss", ColumnType::Ratio, |row| {
            row.quality.and_then(|it| share(it.packet_loss())).map_or(Cell::Empty, Cell::Ratio)
        }),
        Column::new("jitter_ms", ColumnType::Count, |row| {
            row.quality.map_or(Cell::Empty, |it| Cell::Count(it.jitter_ms))
        }),
    ]
}

/// Returns the columns for the response times of written conversations.
pub(super) fn response_columns() -> Vec<Column> {
    let times = |row: &Row| row.responses.unwrap_or_default();
    vec![
        Column::new("responded", ColumnType::Count, move |row| Cell::Count(times(row).responded)),
        Column::new("mean_first_response_s", ColumnType::Duration, move |row| {
            times(row).mean_first_response_ms.map_or(Cell::Empty, Cell::Duration)
        }),
        Column::new("resolved", ColumnType::Count, move |row| Cell::Count(times(row).resolved)),
        Column::new("mean_resolution_s", ColumnType::Duration, move |row| {
            times(row).mean_resolution_ms.map_or(Cell::Empty, Cell::Duration)
        }),
    ]
}

/// Returns the columns for agents' time.
pub(super) fn agent_columns(rows: &[Row]) -> Vec<Column> {
    let mut columns = vec![
        Column::new("ready_s", ColumnType::Duration, |row| Cell::Duration(row.ready_ms)),
        Column::new("not_ready_s", ColumnType::Duration, |row| {
            Cell::Duration(row.not_ready_ms.values().sum())
        }),
        Column::new("unreachable_s", ColumnType::Duration, |row| {
            Cell::Duration(row.unreachable_ms)
        }),
        // Files are not localised.
        Column::new("not_ready_for", ColumnType::Text, |row| {
            Cell::Text(Language::English.scope(|| format_reasons(row)))
        }),
        Column::new("handling_s", ColumnType::Duration, |row| Cell::Duration(row.handling_ms)),
        Column::new("available_s", ColumnType::Duration, |row| Cell::Duration(row.available_ms)),
        Column::new("occupancy", ColumnType::Ratio, |row| {
            row.occupancy.map_or(Cell::Empty, Cell::Ratio)
        }),
    ];
    columns.extend(main_reasons(rows).into_iter().map(|reason| {
        Column::new(format!("not_ready_{reason}_s"), ColumnType::Duration, move |row| {
            Cell::Duration(row.not_ready_ms.get(&reason).copied().unwrap_or(0))
        })
    }));
    columns
}

/// Returns the columns for repeat contacts and first-contact resolution.
pub(super) fn repeat_columns() -> Vec<Column> {
    let count = |name: &str, count: fn(&RepeatSums) -> u32| {
        Column::new(name, ColumnType::Count, move |row| Cell::Count(count(&repeats(row)).into()))
    };
    vec![
        count("repeats", |counters| counters.repeats),
        count("first_contacts", |counters| counters.first_contacts),
        count("resolved_at_first_contact", |counters| counters.resolved),
        Column::new("first_contact_resolution", ColumnType::Ratio, |row| {
            share(repeats(row).resolution()).map_or(Cell::Empty, Cell::Ratio)
        }),
        count("too_early_to_say", |counters| counters.undecided),
        count("unknown_customers", |counters| counters.unknown),
    ]
}

/// Returns the not-ready reasons with the longest total time, sorted by name.
fn main_reasons(rows: &[Row]) -> Vec<String> {
    let mut sums = BTreeMap::<&String, u64>::new();
    for (reason, ms) in rows.iter().flat_map(|row| &row.not_ready_ms) {
        *sums.entry(reason).or_default() += ms;
    }
    let mut sums: Vec<_> = sums.into_iter().collect();
    sums.sort_by_key(|(_, ms)| Reverse(*ms));
    sums.truncate(REASON_COLUMNS_MAX);
    let mut reasons: Vec<_> = sums.into_iter().map(|(reason, _)| reason.clone()).collect();
    reasons.sort_by_cached_key(|reason| i18n::CollationKey::new(reason));
    reasons
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;

    use super::*;

    #[test]
    fn not_ready_reasons_get_columns_up_to_limit() {
        let agent = |reasons: Vec<(String, u64)>| {
            let time = |(reason, ms): (String, u64)| api::NotReadyTime { reason, ms };
            let not_ready = reasons.into_iter().map(time).collect();
            Row::of(api::ReportRow { not_ready, ..api::ReportRow::default() }, true)
        };
        let rows = [agent(vec![("lunch".into(), 1_800_000)]), agent(vec![("rona".into(), 9)])];
        let columns = agent_columns(&rows);
        let cell = |name: &str, row: &Row| {
            let found = columns.iter().find(|column| column.heading.name == name);
            found.map(|column| column.cell(row))
        };
        assert_eq!(cell("not_ready_lunch_s", &rows[0]), Some(Cell::Duration(1_800_000)));
        assert_eq!(cell("not_ready_lunch_s", &rows[1]), Some(Cell::Duration(0)));
        assert_eq!(cell("not_ready_rona_s", &rows[1]), Some(Cell::Duration(9)));
        let few = columns.len();
        let many = (1..=200).map(|n| (format!("reason-{n:03}"), n)).collect();
        let columns = agent_columns(&[agent(many)]);
        assert_eq!(columns.len(), few - 2 + REASON_COLUMNS_MAX);
        assert_eq!(
            columns.last().map(|column| &*column.heading.name),
            Some("not_ready_reason-200_s")
        );
    }

    #[test]
    fn files_are_not_localised() {
        let not_ready = vec![api::NotReadyTime { reason: "lunch".into(), ms: 1_800_000 }];
        let rows = [Row::of(api::ReportRow { not_ready, ..api::ReportRow::default() }, true)];
        let columns = agent_columns(&rows);
        let column = columns.iter().find(|column| column.heading.name == "not_ready_for");
        Language::Ukrainian.scope(|| {
            assert_eq!(format_reasons(&rows[0]), "lunch 30хв");
            let cell = column.map(|column| column.cell(&rows[0]));
            assert_eq!(cell, Some(Cell::Text("lunch 30m".into())));
        });
    }
}
