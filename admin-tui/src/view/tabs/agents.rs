//! The agent list, which the node sorts, filters and paginates.

use cli::output::{AgentMetrics, duration};
use cli::status::AgentRow;
use cli::text::NotReady;
use i18n::tr;

use super::local_list::{Columns, EXTRA_WIDTH, elapsed_text, localised_columns};
use crate::components::columns::{Column, number, text, wide};
use crate::components::layout::TWO_COLUMN_WIDTH_MIN;
use crate::components::list::{ListState, Listing, cell, count_cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::state::columns::AGENT_COLUMNS;
use crate::state::model::Model;

/// The columns of the agent list. Sorting is done by the node; see
/// `update::subscription`.
const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const SITE_COLUMNS: [usize; 2] = [2, 3];
const QUEUES_COLUMN: usize = 9;
/// The index of the column with the end of a temporary move.
const MOVED_COLUMN: usize = 10;

const fn columns(more: u16) -> [Column; 11] {
    [
        wide("AGENT", 12 - more, 0).with_max_width(14),
        wide("NAME", 14, 6).with_max_width(22),
        text("SITE", 8, 1),
        text("HOME", 8, 3),
        wide("STATE", 14, 0).with_max_width(20),
        number("SINCE", 7 + more, 0),
        text("", 4 + more / 2, 2),
        number("CONTACTS", 8, 8),
        // Offers missed today (RONA).
        number("MISSED", 6, 7),
        wide("QUEUES", 26, 4),
        text("MOVED UNTIL", 11 + more, 5),
    ]
}

fn tone(agent: &AgentRow, is_long: bool) -> Tone {
    let is_missed = |why: &NotReady| matches!(why.kind, "rona" | "phone-off");
    match agent.doing.as_str() {
        "unreachable" => Tone::Critical,
        "not-ready" if agent.reason.as_ref().is_some_and(is_missed) => Tone::Warning,
        _ if is_long => Tone::Warning,
        "ready" if agent.offer_block.is_some() => Tone::Warning,
        "ready" => Tone::Good,
        "ringing" | "connecting" => Tone::Accent,
        "wrap-up" => Tone::WrapUp,
        "offline" | "not-ready" => Tone::Dim,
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
    let mut columns = localised_columns(COLUMNS).to_vec();
    for at in SITE_COLUMNS {
        columns[at] = columns[at].fitted(dashboard.sites.iter().map(|site| &site.id), 14);
    }
    if model.size.0 < TWO_COLUMN_WIDTH_MIN {
        columns[QUEUES_COLUMN].width = 14;
    }
    if dashboard.agents.iter().all(|agent| agent.moved.is_none()) {
        // An empty column is the first to go.
        columns[MOVED_COLUMN].drop_rank = u8::MAX;
    }
    Listing {
        columns,
        variable_heading: None,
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
            let symbol = if tone.is_problem() { tone.symbol() } else { " " };
            vec![
                cell(&agent.id),
                cell(&agent.name),
                styled_cell(
                    site,
                    if *site == agent.home_site { Tone::Plain } else { Tone::Accent },
                ),
                styled_cell(&agent.home_site, Tone::Dim),
                styled_cell(format!("{symbol} {}", agent.state_text()), tone),
                styled_cell(
                    elapsed_text(model, duration_ms),
                    if is_long { Tone::Warning } else { Tone::Plain },
                ),
                styled_cell(if is_long { tr!("console-filter-long") } else { "" }, Tone::Warning),
                count_cell(agent.work.len() as u64),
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
