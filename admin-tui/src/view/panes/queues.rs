//! The abridged queue list of the overview, worst first, and the selected queue's wait reason.

use cli::commands::rebalance::wording;
use cli::output::{duration, mean_duration};
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::columns::{number, text};
use crate::components::list::{self, ListState, Listing, cell, count_cell, styled_cell};
use crate::components::pane::{Pane, interior};
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::format::tenths_percent;
use crate::data::kpi::wait_tone;
use crate::data::views::View;
use crate::data::wait_reasons::WaitReason;
use crate::state::model::Model;
use crate::view::tabs::{contacts, queues};

/// The minimum list width for service level gauges.
const GAUGE_LIST_WIDTH_MIN: u16 = 56;
/// Cells of the bottom edge that are kept for the count of hidden rows.
const FOOTER_WIDTH: u16 = 16;

pub(in crate::view) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    width: u16,
) -> Listing<'a> {
    let rows = queues::worst_first(model, dashboard);
    let has_gauge = width >= GAUGE_LIST_WIDTH_MIN;
    let columns = vec![
        text("QUEUE", 0, 0).fitted(rows.iter().map(|queue| &queue.id), (width / 4).min(24)),
        if has_gauge { number("SL", 18, 0).with_max_width(44) } else { number("SL", 6, 0) },
        number("WAITING", 7, 0).with_max_width(if has_gauge { 14 } else { 7 }),
        number("LONGEST", 7, 1),
        number("AVAIL", 5, 2),
        number("ABAND", 5, 3),
        number("MISSED", 5, 4),
        number("ASA", 5, 6),
        number("BUSY", 4, 5),
        number("TARGET", 6, 7),
    ];
    // The last columns must not take the gauges' room.
    let columns = columns[..if width >= 110 { columns.len() } else { 7 }].to_vec();
    let backlog_max = queues::backlog_scale(dashboard);
    Listing {
        columns,
        variable_heading: Some((1, queues::level_heading(dashboard))),
        ids: rows.iter().map(|queue| queue.id.clone()).collect(),
        skipped: 0,
        total: rows.len(),
        row: Box::new(move |at| {
            let queue = rows[at];
            vec![
                cell(&queue.id),
                match (queue.open, has_gauge) {
                    (true, _) => queues::level_cell(queue),
                    (false, true) => {
                        styled_cell(queues::state(queue, dashboard.freshness.now_ms), Tone::Warning)
                    }
                    (false, false) => styled_cell(tr!("state-closed"), Tone::Warning),
                },
                queues::waiting_cell(queue, backlog_max),
                queues::longest_cell(model, queue),
                count_cell(queue.agents.free),
                cell(tenths_percent(queue.recent.abandon_rate())),
                count_cell(queue.recent.rona),
                cell(queue.recent.asa_ms().scaled(1).map(mean_duration).unwrap_or_default()),
                count_cell(queue.agents.busy),
                styled_cell(queues::format_target(queue), Tone::Dim),
            ]
        }),
        empty_text: queues::NO_QUEUES,
        order: (0, false),
        sortable_columns: &[],
    }
}

/// Returns the list state that shows `selected` in a list at `area`, headings included.
pub(in crate::view) fn list_state(
    listing: &Listing<'_>,
    area: Rect,
    selected: Option<&Queue>,
) -> ListState {
    ListState::showing(listing, selected.map(|queue| &*queue.id), area.height.saturating_sub(1))
}

pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&Queue>,
    has_focus: bool,
) {
    let listing = listing(model, dashboard, interior(area).width);
    let state = list_state(&listing, interior(area), selected);
    let target = selected.map(|queue| {
        tr!(
            "console-queue-target",
            percent = queue.target.percent,
            within = duration(queue.target.within_ms)
        )
    });
    let has_footer = listing.total >= interior(area).height.into();
    let width = area.width.saturating_sub(if has_footer { FOOTER_WIDTH } else { 4 });
    let pane = Pane::keyed('3', &View::Queues.title())
        .summary(rich(target.unwrap_or_default(), Tone::Dim))
        .note(selected.and_then(|queue| note(model, dashboard, queue, width)).unwrap_or_default())
        .focused(has_focus);
    list::draw_in_pane(canvas, area, pane, &listing, &state);
}

/// Returns why contacts are waiting in `queue`, dropping the least informative reasons to fit
/// `width`. For an empty queue that an operator closed, returns how it treats new contacts.
pub(in crate::view) fn note(
    model: &Model,
    dashboard: &Dashboard,
    queue: &Queue,
    width: u16,
) -> Option<RichText> {
    let live = model.wait_reasons.reason().filter(|_| !dashboard.is_historical);
    let mut reasons = dashboard.wait_reasons.iter().chain(live);
    let reason = reasons.find(|reason| reason.queue == queue.id && queue.total_waiting() > 0);
    let Some(WaitReason { stage, excluded, .. }) = reason else {
        let closure = |_| {
            tr!("console-queue-closed-note", queue = queue.id, newcomers = queue.closed_treatment())
        };
        return queue.manually_closed_until().map(|until| rich(closure(until), Tone::Warning));
    };
    let label = format!("{} ", tr!("console-wait-reason", queue = queue.id));
    let idle = queue.agents.free + queue.agents.out_of_service;
    let describe = |count| contacts::why(stage, excluded, &dashboard.sites, idle, count);
    let mut forms = (1..=contacts::REASONS_MAX).rev().map(describe);
    let text =
        forms.find(|text| cells(&label) + cells(text) <= width).unwrap_or_else(|| describe(1));
    let (wait_ms, threshold_ms) = queue.most_urgent_wait();
    let tone = wait_tone(wait_ms, threshold_ms);
    let note = rich(label, Tone::Dim)
        .and(text, if tone.is_problem() { Tone::Warning } else { Tone::Plain });
    let best =
        model.balance.recommendation(&queue.id, model.now).filter(|_| !dashboard.is_historical);
    let advice = best.map(|best| rich("  9 ", Tone::Key).and(wording::title(best), Tone::Title));
    let advice = advice.filter(|advice| note.width() + advice.width() <= width);
    Some(note.then(advice.unwrap_or_default()))
}
