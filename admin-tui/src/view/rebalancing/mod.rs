//! The rebalancing view: demand and capacity by queue and site, the options, and the selected
//! option's prediction.

mod forecast;
mod grid;
mod prediction;

use cli::commands::rebalance::wording;
use cli::output::{duration, estimate};
use client::rebalancing::{Rebalancing, RebalancingOption};
use i18n::tr;
use ratatui::layout::Rect;

use super::banner::body_area;
use super::panes::{CONTEXT_HEIGHT_MIN, draw_context};
use super::tabs::local_list::{ListSpec, SortKey};
use crate::components::canvas::Canvas;
use crate::components::columns::{Column, number, text, wide};
use crate::components::layout::{is_compact, take_top};
use crate::components::list::{
    ListState, Listing, cell, draw as draw_table, draw_in_pane, styled_cell,
};
use crate::components::pane::{Pane, content, interior};
use crate::components::rich_text::rich;
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::Dashboard;
use crate::data::format::capitalise;
use crate::data::rebalancing::row_id;
use crate::state::model::Model;

/// The rows of a pane's frame and column headings.
const TABLE_FRAME_HEIGHT: u16 = 3;
const PREDICTION_HEIGHT_MIN: u16 = 6;
const RECOMMENDED_MARK: &str = "★";

const COLUMNS: [Column; 5] = [
    wide("ACTION", 24, 0),
    number("PREDICTED", 13, 0),
    number("80 % RANGE", 12, 2),
    text("WORST DONOR", 25, 3),
    text("RESULT", 18, 1),
];

const SPEC: ListSpec<RebalancingOption> = ListSpec {
    columns: [&COLUMNS, &COLUMNS],
    empty_text: "no options",
    id: row_id,
    search_text: |option| option.agents.join(" "),
    sortable_columns: &[0],
    sort_key: |option, _| SortKey::Text(wording::title(option)),
};

pub(super) fn listing<'a>(model: &'a Model, state: &ListState) -> Listing<'a> {
    SPEC.build_listing(model.balance.options(), state, |option| {
        let own = option.effects.first();
        let change = own.map(|it| format!("{} → {}", estimate(it.before), estimate(it.after)));
        // A campaign has no service level, so it would never be the worst donor.
        let campaign = option.effects.iter().find(|it| it.outbound_loss.is_some());
        let donor = campaign.filter(|_| option.verdict != "harms-donor").or(option.effects.get(1));
        let best = model.balance.options().first().filter(|best| best.recommended);
        let is_best = best.is_some_and(|best| std::ptr::eq(best, option));
        let mark = if is_best { RECOMMENDED_MARK } else { " " };
        vec![
            cell(format!("{mark} {}", capitalise(&wording::title(option)))),
            cell(change.unwrap_or_default()),
            styled_cell(wording::range(own.and_then(|it| it.after_range)), Tone::Dim),
            cell(donor.map(wording::donor_loss).unwrap_or_default()),
            styled_cell(
                wording::verdict(option),
                match option.verdict {
                    _ if option.recommended => Tone::Good,
                    "harms-donor" => Tone::Warning,
                    _ => Tone::Dim,
                },
            ),
        ]
    })
}

/// Returns the areas of the grid and the options, and the rest of the view.
fn layout(model: &Model) -> [Rect; 3] {
    let mut area = body_area(model);
    if is_compact(model.size) {
        return [Rect::default(), area, Rect::default()];
    }
    let options = TABLE_FRAME_HEIGHT + model.balance.options().len().clamp(1, 6) as u16;
    let spare = area.height.saturating_sub(options + PREDICTION_HEIGHT_MIN);
    let grid = model.balance.latest.as_ref().map_or(0, |balance| {
        let spaced = grid::height(balance, 2);
        let fits = spaced + options + prediction::HEIGHT_MIN <= area.height;
        if fits { spaced } else { grid::height(balance, 1).min(spare) }
    });
    [take_top(&mut area, grid), take_top(&mut area, options), area]
}

/// Returns the screen area of the options, including their headings.
pub(super) fn list_area(model: &Model) -> Rect {
    let [_, options, _] = layout(model);
    if is_compact(model.size) { options } else { interior(options) }
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    listing: &Listing<'_>,
    state: &ListState,
) {
    let [grid, options, mut rest] = layout(model);
    if is_compact(model.size) {
        return draw_table(&mut canvas.clipped(options), listing, state);
    }
    let mut pane = Pane::new(tr!("console-pane-options")).focused(true);
    let balance = model.balance.latest.as_ref();
    let selected = state.selected.as_ref().and_then(|id| model.balance.option(id));
    if let Some(balance) = balance {
        grid::draw(canvas, grid, balance, selected.map(|(_, option)| option));
        if balance.automatic {
            pane = pane.summary(rich(tr!("rebalance-automatic-on"), Tone::Accent));
        }
    }
    let age = model.balance.outdated_age(model.now);
    if let Some(age) = age {
        let age = duration(age.as_secs() * 1_000);
        pane = pane.summary(rich(tr!("console-page-age", age), Tone::Warning));
    }
    if model.balance.options().is_empty() {
        // An outdated "no action is needed" may hide a surge that has begun since.
        let current = balance.filter(|balance| age.is_none() || balance.queue.is_some());
        let (text, tone) = explain_empty(current, model.balance.failure.as_deref());
        pane.draw(canvas, options).put_lines(&wrap_paragraph(&text, content(options).width, tone));
    } else {
        pane = pane.note(match balance.and_then(wording::no_action) {
            Some(reason) => rich(reason, Tone::Warning),
            None => rich(tr!("console-option-recommended", mark = RECOMMENDED_MARK), Tone::Dim),
        });
        draw_in_pane(canvas, options, pane, listing, state);
    }
    if let Some((balance, (at, option))) = balance.zip(selected) {
        let needed = prediction::height(option);
        let height = if rest.height >= needed + CONTEXT_HEIGHT_MIN { needed } else { rest.height };
        prediction::draw(
            canvas,
            take_top(&mut rest, height),
            model,
            balance,
            option,
            &model.balance.courses[at],
        );
    }
    if !rest.is_empty() {
        draw_context(canvas, rest, model, dashboard);
    }
}

/// Says why there are no options.
fn explain_empty(balance: Option<&Rebalancing>, failure: Option<&str>) -> (String, Tone) {
    match (balance, failure) {
        (_, Some(failure)) => (failure.to_owned(), Tone::Warning),
        (None, None) => (tr!("console-loading").to_owned(), Tone::Dim),
        (Some(balance), None) => {
            let tone = if balance.queue.is_some() { Tone::Warning } else { Tone::Plain };
            (wording::no_action(balance).unwrap_or_default(), tone)
        }
    }
}

/// Returns the tone of a service level.
fn level_tone(level: Option<f64>, target: f64) -> Tone {
    if level.is_some_and(|level| level < target) { Tone::Warning } else { Tone::Good }
}
