//! Large service level charts for the worst queues, drawn in the space left by the lists.

use std::iter::repeat_n;

use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::graph::chart;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::service_levels::INTERVAL_COUNT;
use crate::state::model::Model;
use crate::view::tabs::queues;

/// Lines above a chart: the title and the queue.
const HEADER_LINES: u16 = 2;
/// The minimum height of a service level chart. A shorter chart would add nothing to the sparkline
/// in the queue list.
const LINES_MIN: u16 = 4;
const LINES_MAX: u16 = 14;
/// Left margin of a chart, in cells.
const GAP: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let Rect { width, height, .. } = canvas.area;
    let worst = queues::worst_first(model, dashboard);
    let across = worst.len().min(usize::from(width / (GAP + INTERVAL_COUNT))) as u16;
    let lines = height.saturating_sub(HEADER_LINES).min(LINES_MAX);
    if lines < LINES_MIN || across == 0 {
        return;
    }
    let words = tr!("console-chart-service-level");
    canvas.text(GAP, 0, width, words, Tone::Title);
    let each = width / across;
    // Cells per 15-minute interval.
    let cells = usize::from((each - GAP) / INTERVAL_COUNT);
    let hours = queues::service_level_history(model, dashboard);
    for (at, queue) in (0..across).zip(worst) {
        let x = at * each + GAP;
        let title = format!("{} {}", queue.id, queues::format_target(queue));
        canvas.text(x, 1, each - GAP, &title, Tone::Plain);
        let levels = hours.levels(queue, dashboard.freshness.now_ms, INTERVAL_COUNT);
        let levels: Vec<_> = levels.into_iter().flat_map(|level| repeat_n(level, cells)).collect();
        let target = u64::from(queue.target.percent) * 10;
        for (y, line) in
            (HEADER_LINES..).zip(chart(canvas.appearance, &levels, target, lines.into()))
        {
            canvas.text(x, y, each - GAP, &line, Tone::Good);
        }
    }
}
