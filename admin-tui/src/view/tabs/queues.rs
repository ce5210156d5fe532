//! The list of queues.

use acd::metrics::Ratio;
use cli::commands::QueueRow;
use cli::output::{duration, percent};
use i18n::{localise_static, tr};

use super::local_list::{
    Columns, EXTRA_WIDTH, ListSpec, SortKey, WORST_FIRST, elapsed_text, localised_columns,
    ratio_text,
};
use crate::components::graph::sparkline;
use crate::components::list::{
    self, Column, ListState, Listing, cell, number, styled_cell, text, wide,
};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::kpi::{level_tone, wait_tone};
use crate::data::service_levels::{INTERVAL_COUNT, ServiceLevelHistory};
use crate::state::model::Model;

/// Index of the current service level column.
const SERVICE_LEVEL_COLUMN: usize = 5;

/// Sparkline widths (one cell per 15 minutes) with their column sets, widest first.
const SPARKLINE_LAYOUTS: [(u16, Columns); 3] = [
    (
        INTERVAL_COUNT,
        [
            &columns(0, "LAST 8 HOURS", INTERVAL_COUNT),
            &columns(EXTRA_WIDTH, "LAST 8 HOURS", INTERVAL_COUNT),
        ],
    ),
    (16, [&columns(0, "LAST 4 HOURS", 16), &columns(EXTRA_WIDTH, "LAST 4 HOURS", 16)]),
    (12, [&columns(0, "LAST 3 HOURS", 12), &columns(EXTRA_WIDTH, "LAST 3 HOURS", 12)]),
];

const fn columns(more: u16, sparkline_heading: &'static str, quarters: u16) -> [Column; 18] {
    [
        text("QUEUE", 12, 0),
        wide("NAME", 7, 7),
        text("OPEN", 6 + more, 1),
        number("WAITING", 7, 0),
        number("LONGEST", 7 + more, 0),
        number("SL NOW", 9, 1),
        number("TARGET", 6 + more / 2, 1),
        text(sparkline_heading, quarters, 2),
        number("TODAY", 7, 4),
        number("ASA", 6 + more, 5),
        number("ABANDONED", 9, 7),
        number("EST WAIT", 8 + more, 8),
        number("AVAIL", 5 - more / 2, 3),
        number("BUSY", 5, 3),
        number("NOT READY", 9, 8),
        number("LOST", 4, 11),
        number("OFFLINE", 7, 12),
        number("OPENS IN", 8 + more, 10),
    ]
}

/// Returns the widest sparkline that displaces no other column at `width`, with its column set.
fn columns_for_width(width: u16) -> (u16, &'static [Column]) {
    let [long, middle, short] =
        SPARKLINE_LAYOUTS.map(|(quarters, columns)| (quarters, localised_columns(columns)));
    let most = list::fitting_columns(width, short.1);
    match [long, middle].map(|(_, columns)| list::fitting_columns(width, columns) == most) {
        [true, _] => long,
        [_, true] => middle,
        _ => short,
    }
}

const SPEC: ListSpec<QueueRow> = ListSpec {
    columns: SPARKLINE_LAYOUTS[0].1,
    empty_text: "no queues yet: create them with `quorumcall apply -f centre.toml`",
    id: |queue| queue.id.clone(),
    search_text: |queue| {
        let state = queue.open_text();
        format!("{} {} {state} {}", queue.id, queue.name, localise_static(state))
    },
    sortable_columns: &[1, 2, 3, 4, SERVICE_LEVEL_COLUMN, 6, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17],
    sort_key: |queue, column| match column {
        1 => SortKey::Text(queue.name.clone()),
        2 => SortKey::Text(queue.open_text().into()),
        3 => SortKey::Number(queue.total_waiting().into()),
        4 => SortKey::Number(queue.oldest_wait_ms.unwrap_or(0)),
        SERVICE_LEVEL_COLUMN => {
            SortKey::Number(current_service_level(queue).per_mille().unwrap_or(1_001))
        }
        6 => SortKey::Number(queue.target.percent.into()),
        8 => SortKey::Number(
            queue.metrics.today().service_level().negative.per_mille().unwrap_or(1_001),
        ),
        9 => SortKey::Number(queue.metrics.today().asa_ms().scaled(1).unwrap_or(0)),
        10 => SortKey::Number(queue.metrics.today().abandon_rate().per_mille().unwrap_or(0)),
        11 => SortKey::Number(queue_expected_wait(queue).unwrap_or(0)),
        12 => SortKey::Number(queue.agents.free.into()),
        13 => SortKey::Number(queue.agents.busy.into()),
        14 => SortKey::Number(queue.agents.not_ready.into()),
        15 => SortKey::Number(queue.agents.unreachable.into()),
        16 => SortKey::Number(queue.agents.offline.into()),
        17 => SortKey::Number(queue.reopens_at().unwrap_or(u64::MAX)),
        // The rows are already in this order.
        WORST_FIRST => SortKey::Number(0),
        _ => SortKey::Text(queue.id.clone()),
    },
};

/// Returns the current service level, as used by the leader's alarms and the supervisor web app.
pub(crate) fn current_service_level(queue: &QueueRow) -> Ratio {
    queue.metrics.current().service_level().negative
}

/// Returns whether the queue is open or when it reopens, as text such as `in 80m`.
pub(crate) fn state(queue: &QueueRow, now_ms: u64) -> String {
    let Some(until_ms) = queue.reopens_at() else {
        return if queue.open { tr!("state-open") } else { tr!("state-closed") }.into();
    };
    let minutes = until_ms.saturating_sub(now_ms).div_ceil(60_000);
    let (count, unit) = match minutes {
        0..100 => (minutes, "m"),
        100..5_900 => ((minutes + 30) / 60, "h"),
        _ => ((minutes + 720) / 1_440, "d"),
    };
    tr!("console-opens-in-short", count, unit = localise_static(unit))
}

/// Returns whether any contact is waiting, including stranded ones.
pub(crate) fn has_waiting(queue: &QueueRow) -> bool {
    queue.total_waiting() > 0
}

/// Returns all queues, most troubled first, then by id.
pub(crate) fn worst_first<'a>(model: &Model, dashboard: &'a Dashboard) -> Vec<&'a QueueRow> {
    let mut queues: Vec<_> = dashboard.queues.iter().collect();
    queues.sort_by_key(|queue| model.queue_problems.problem_for(dashboard, queue));
    queues
}

/// Returns the most troubled queue with waiting contacts, or else the most troubled queue of all.
/// Returns `None` if there are no queues.
pub(crate) fn worst<'a>(model: &Model, dashboard: &'a Dashboard) -> Option<&'a QueueRow> {
    let queues = worst_first(model, dashboard);
    queues.iter().find(|queue| has_waiting(queue)).or(queues.first()).copied()
}

/// Returns the history of service levels leading up to `dashboard`.
pub(crate) fn service_level_history<'a>(
    model: &'a Model,
    dashboard: &Dashboard,
) -> &'a ServiceLevelHistory {
    if dashboard.is_historical { &model.timeline.service_levels } else { &model.service_levels }
}

/// Returns the expected wait of a new contact, preferring the queue-length estimator.
fn queue_expected_wait(queue: &QueueRow) -> Option<u64> {
    queue.expected_wait.queue_length_ms.or(queue.expected_wait.head_of_line_ms)
}

/// Formats the service level target conventionally: `80/20` means 80 % within 20 seconds.
pub(crate) fn format_target(queue: &QueueRow) -> String {
    let within = match queue.target.within_ms {
        ms @ 1_000..120_000 => (ms / 1_000).to_string(),
        // Other durations need an explicit unit.
        ms => duration(ms),
    };
    format!("{}/{within}", queue.target.percent)
}

/// Returns the queue list for a width of `width` cells.
pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    list_state: &ListState,
    width: u16,
) -> Listing<'a> {
    let (appearance, now_ms) = (model.appearance, dashboard.now_ms(model.now));
    let (quarters, columns) = columns_for_width(width);
    let hours = service_level_history(model, dashboard);
    let opens_in = move |until_ms: u64| duration(until_ms.saturating_sub(now_ms));
    let queues = match list_state.sort_column {
        WORST_FIRST => worst_first(model, dashboard),
        _ => dashboard.queues.iter().collect(),
    };
    let listing = SPEC.build_listing(queues, list_state, move |queue| {
        let today = queue.metrics.today();
        let level = current_service_level(queue);
        let tone = level_tone(level, queue.target.percent);
        let level = match tone {
            Tone::Dim => ratio_text(level),
            tone => format!("{} {}", appearance.symbol(tone), percent(level)),
        };
        let oldest = queue.oldest_wait_ms.unwrap_or(0);
        let closed = if queue.open { Tone::Plain } else { Tone::Warning };
        vec![
            cell(&queue.id),
            cell(&queue.name),
            styled_cell(state(queue, now_ms), closed),
            match queue.unserved {
                0 => cell(queue.total_waiting().to_string()),
                _ => {
                    let symbol = appearance.symbol(Tone::Critical);
                    styled_cell(format!("{symbol} {}", queue.total_waiting()), Tone::Critical)
                }
            },
            styled_cell(
                queue.oldest_wait_ms.map(|wait| elapsed_text(model, wait)).unwrap_or_default(),
                wait_tone(oldest, queue.target.within_ms),
            ),
            styled_cell(level, tone),
            cell(format_target(queue)),
            cell(sparkline(appearance, hours.levels(queue, dashboard.freshness.now_ms, quarters))),
            cell(ratio_text(today.service_level().negative)),
            cell(today.asa_ms().scaled(1).map(duration).unwrap_or_default()),
            cell(ratio_text(today.abandon_rate())),
            cell(
                queue_expected_wait(queue)
                    .map(|wait| elapsed_text(model, wait))
                    .unwrap_or_default(),
            ),
            cell(queue.agents.free.to_string()),
            cell(queue.agents.busy.to_string()),
            cell(queue.agents.not_ready.to_string()),
            // Agents with unreachable sessions.
            cell(queue.agents.unreachable.to_string()),
            cell(queue.agents.offline.to_string()),
            cell(queue.reopens_at().map(opens_in).unwrap_or_default()),
        ]
    });
    Listing { columns, ..listing }
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn sparkline_grows_without_displacing_columns() {
        assert_eq!([80, 130, 200].map(|width| columns_for_width(width).0), [12, 16, 32]);
        Language::Ukrainian.scope(|| {
            assert_eq!([80, 130, 200].map(|width| columns_for_width(width).0), [12, 12, 32]);
        });
    }
}
