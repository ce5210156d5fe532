//! The agent list, which the node sorts, filters and paginates.

use cli::output::{AgentMetrics, duration};
use cli::status::AgentRow;
use cli::text::NotReady;
use i18n::tr;

use super::local_list::{Columns, EXTRA_WIDTH, elapsed_text, localised_columns};
use crate::components::list::{Column, ListState, Listing, cell, number, styled_cell, text, wide};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::state::columns::AGENT_COLUMNS;
use crate::state::model::Model;

/// The columns of the agent list. Sorting is done by the node; see
/// `update::subscription`.
const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const fn columns(more: u16) -> [Column; 10] {
    [
        text("AGENT", 13 - more, 0),
        wide("NAME", 14, 5),
        text("SITE", 10, 1),
        wide("STATE", 14, 0),
        number("SINCE", 7 + more, 0),
        text("", 5, 2),
        number("CONTACTS", 8, 4),
        // Offers missed today (RONA).
        number("MISSED", 8, 6),
        wide("QUEUES", 10, 3),
        text("MOVED UNTIL", 11 + more, 6),
    ]
}

fn tone(agent: &AgentRow, is_long: bool) -> Tone {
    let is_missed = |why: &NotReady| matches!(why.kind, "rona" | "phone-off");
    match agent.doing.as_str() {
        "unreachable" => Tone::Critical,
        "not-ready" if agent.reason.as_ref().is_some_and(is_missed) => Tone::Warning,
        _ if is_long => Tone::Warning,
        "ready" => Tone::Good,
        "offline" => Tone::Dim,
        _ => Tone::Plain,
    }
}

fn missed_text(metrics: &AgentMetrics) -> String {
    metrics.today().rona.to_string()
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    place: &ListState,
) -> Listing<'a> {
    let (now_ms, holds_until_ms) =
        (dashboard.now_ms(model.now), dashboard.extrapolation_limit_ms(model.now));
    let appearance = model.appearance;
    Listing {
        columns: localised_columns(COLUMNS),
        ids: dashboard.agents.iter().map(|agent| agent.id.clone()).collect(),
        skipped: dashboard.skipped,
        total: dashboard.total,
        row: Box::new(move |at| {
            let agent = &dashboard.agents[at];
            let site = agent.site.as_ref().unwrap_or(&agent.home_site);
            let until = agent.moved.as_ref().map(|moved| moved.until_ms.saturating_sub(now_ms));
            let duration_ms = holds_until_ms.saturating_sub(agent.doing_since_ms);
            let is_long = agent.long_from_ms.is_some_and(|from| holds_until_ms >= from);
            let tone = tone(agent, is_long);
            // Pad with a space to keep the labels aligned.
            let symbol = match tone {
                Tone::Warning | Tone::Critical => appearance.symbol(tone),
                _ => " ",
            };
            vec![
                cell(&agent.id),
                cell(&agent.name),
                cell(site),
                styled_cell(format!("{symbol} {}", agent.state_text()), tone),
                styled_cell(
                    elapsed_text(model, duration_ms),
                    if is_long { Tone::Warning } else { Tone::Plain },
                ),
                styled_cell(if is_long { tr!("console-filter-long") } else { "" }, Tone::Warning),
                cell(agent.work.len().to_string()),
                cell(agent.metrics.as_ref().map_or_else(String::new, missed_text)),
                cell(agent.queues_text()),
                cell(
                    until
                        .map(|left| tr!("console-time-left", left = duration(left)))
                        .unwrap_or_default(),
                ),
            ]
        }),
        empty_text: "no agents match",
        order: (place.sort_column, place.descending),
        sortable_columns: AGENT_COLUMNS,
    }
}
