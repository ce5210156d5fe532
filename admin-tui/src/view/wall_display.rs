//! The wall display: unattended, with a fixed layout that is legible from four metres.
//!
//! KPI tiles and the alarms are at the top. Below, each queue has a tile with its waiting contacts,
//! its service level and a chart, or a single row if there are too many queues.

use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use super::banner::body_area;
use super::panes::{chart, kpis};
use super::tabs::local_list::elapsed_text;
use super::tabs::{alarms, queues};
use super::topology;
use crate::components::big_text::block_digits;
use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, grid, is_compact, take_right, take_top};
use crate::components::pane::{Border, Pane, content};
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::Tone;
use crate::components::tile::{SHORT_TILE_HEIGHT, TALL_TILE_HEIGHT};
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::format::whole_percent;
use crate::data::kpi::{level_tone, wait_tone};
use crate::data::views::View;
use crate::state::model::Model;

/// The minimum view height for large KPIs.
const TALL_HEIGHT_MIN: u16 = 28;
/// The minimum width and height of a queue tile.
const TILE_SIZE_MIN: (u16, u16) = (30, 6);
/// The minimum content size of a queue tile with double-size digits.
const LARGE_DIGITS_SIZE_MIN: (u16, u16) = (48, 6);
/// The minimum size of a queue tile's chart.
const CHART_SIZE_MIN: (u16, u16) = (30, 6);
/// The maximum number of queue tiles with charts, which bounds the load on the nodes.
const CHARTS_MAX: usize = 12;
/// The width of a single-row queue entry.
const ROW_WIDTH: u16 = 36;

/// Returns the areas of the KPIs, the alarms and the queues.
fn areas(model: &Model) -> [Rect; 3] {
    let mut area = body_area(model);
    let (kpis, alarms) = match area.height >= TALL_HEIGHT_MIN && area.width >= TWO_COLUMN_WIDTH_MIN
    {
        _ if is_compact(model.size) => (1, 1),
        true => (TALL_TILE_HEIGHT, if area.height >= 40 { 5 } else { 4 }),
        false => (SHORT_TILE_HEIGHT, 4),
    };
    [take_top(&mut area, kpis), take_top(&mut area, alarms), area]
}

/// Returns the area of each queue's tile, or `None` if they do not all fit.
fn tiles(area: Rect, count: usize) -> Option<Vec<Rect>> {
    let count = u16::try_from(count).ok().filter(|count| *count > 0)?;
    let shapes = (1..=count.min(area.width / TILE_SIZE_MIN.0))
        .map(|columns| (columns, count.div_ceil(columns)));
    let fitting = shapes.filter(|(_, rows)| area.height / rows >= TILE_SIZE_MIN.1);
    // Prefer few empty places, and then tiles about five times as wide as high.
    let distortion =
        |(columns, rows): &(u16, u16)| (area.width / columns).abs_diff(area.height / rows * 5);
    let (columns, rows) =
        fitting.min_by_key(|shape| (shape.0 * shape.1 - count) * 20 + distortion(shape))?;
    Some(grid(area, columns, rows).collect())
}

/// Returns the ids of the queues that have charts.
pub(super) fn charted_queues(model: &Model, dashboard: &Dashboard) -> Vec<String> {
    let [.., area] = areas(model);
    let tiles = tiles(area, dashboard.queues.len()).unwrap_or_default();
    let charted = dashboard
        .queues
        .iter()
        .zip(tiles)
        .filter(|(_, tile)| !tile_parts(*tile, dashboard).1.is_empty());
    charted.map(|(queue, _)| queue.id.clone()).collect()
}

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let [kpi_area, alarm_area, area] = areas(model);
    if is_compact(model.size) {
        canvas.clipped(kpi_area).put(1, 0, &kpis::summary_line(model, dashboard));
        draw_alarms(canvas.clipped(alarm_area).region(1, 0, area.width - 2, 1), model, dashboard);
        return draw_rows(
            &mut canvas.clipped(area).region(1, 0, area.width - 1, area.height),
            model,
            dashboard,
        );
    }
    kpis::draw(canvas, kpi_area, model, dashboard);
    let pane = Pane::new(View::Alarms.title()).footer(topology::status_strip(model, dashboard));
    draw_alarms(pane.draw(canvas, alarm_area), model, dashboard);
    match tiles(area, dashboard.queues.len()) {
        Some(tiles) => dashboard
            .queues
            .iter()
            .zip(tiles)
            .for_each(|(queue, tile)| draw_tile(canvas, tile, model, dashboard, queue)),
        None => {
            draw_rows(&mut Pane::new(View::Queues.title()).draw(canvas, area), model, dashboard)
        }
    }
}

/// Draws the open alarms, worst first. The tab bar counts them all.
fn draw_alarms(mut canvas: Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let (open, Rect { width, height, .. }) = (dashboard.open_alarms(), canvas.area);
    for (y, alarm) in (0..height).zip(&open) {
        alarms::draw_line(&mut canvas.region(0, y, width, 1), model, dashboard, alarm);
    }
    if open.is_empty() {
        let status = match model.is_state_unknown(dashboard) {
            true => rich(tr!("alarm-status-unknown"), Tone::Warning),
            false => rich("● ", Tone::Good).and(tr!("alarms-none"), Tone::Dim),
        };
        canvas.put(0, 0, &status);
    }
}

/// Returns the tones of a queue's waiting contacts and of its service level.
fn tones(queue: &Queue) -> (Tone, Tone) {
    let (wait_ms, threshold_ms) = queue.most_urgent_wait();
    let wait = wait_tone(wait_ms, threshold_ms);
    let waiting = if queue.unserved > 0 { Tone::Critical } else { wait };
    (waiting, level_tone(queue.recent.service_level().negative, queue.target.percent))
}

/// Draws the queues one per row, in as many columns as fit.
fn draw_rows(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let Rect { width, height, .. } = canvas.area;
    let columns = (width / ROW_WIDTH).max(1);
    let places = usize::from(columns * height);
    let count = dashboard.queues.len();
    let (shown, width) =
        (if count > places { places.saturating_sub(1) } else { count }, width / columns);
    for (at, queue) in (0..).zip(&dashboard.queues[..shown]) {
        let row = &mut canvas.region(at / height * width, at % height, width.saturating_sub(2), 1);
        let (end, (waiting, level)) = (row.area.width, tones(queue));
        let longest =
            queue.oldest_wait_ms.map(|wait| elapsed_text(model, wait)).unwrap_or_default();
        row.text(0, 0, end.saturating_sub(23), &queue.id, Tone::Title);
        row.put_right(
            end.saturating_sub(17),
            0,
            &rich(waiting.flag(&queue.total_waiting().to_string()), waiting),
        );
        row.put_right(end.saturating_sub(7), 0, &rich(longest, Tone::Dim));
        row.put_right(
            end,
            0,
            &rich(level.flag(&whole_percent(queue.recent.service_level().negative)), level),
        );
    }
    if shown < count {
        let more = rich(tr!("list-count-more", count = count - shown), Tone::Dim);
        canvas.put((columns - 1) * width, height.saturating_sub(1), &more);
    }
}

/// Returns the areas of a tile's numbers and of its chart, and the scale of the digits.
fn tile_parts(tile: Rect, dashboard: &Dashboard) -> (Rect, Rect, u16) {
    let mut area = content(tile);
    let is_large = area.width >= LARGE_DIGITS_SIZE_MIN.0 && area.height >= LARGE_DIGITS_SIZE_MIN.1;
    // Smaller digits are better than no chart.
    let is_large = is_large && !(10..12).contains(&area.height);
    let (scale, width, height) =
        if is_large { (2, LARGE_DIGITS_SIZE_MIN.0, LARGE_DIGITS_SIZE_MIN.1) } else { (1, 26, 4) };
    if dashboard.queues.len() > CHARTS_MAX {
        (area, Rect::ZERO, scale)
    } else if area.height >= height + CHART_SIZE_MIN.1 {
        let gap = u16::from(area.height > height + CHART_SIZE_MIN.1 + 2);
        (take_top(&mut area, height + gap), area, scale)
    } else if area.width >= width + CHART_SIZE_MIN.0 {
        let chart_width = area.width - width;
        let chart = take_right(&mut area, chart_width);
        (area, chart, scale)
    } else {
        (area, Rect::ZERO, scale)
    }
}

fn draw_tile(
    canvas: &mut Canvas<'_>,
    tile: Rect,
    model: &Model,
    dashboard: &Dashboard,
    queue: &Queue,
) {
    let (waiting_tone, level_tone) = tones(queue);
    let summary = match queue.oldest_wait_ms {
        _ if !queue.open => rich(queues::state(queue, dashboard.freshness.now_ms), Tone::Warning),
        Some(wait) => rich(
            tr!("console-wall-longest", wait = elapsed_text(model, wait)),
            waiting_tone.problem_or(Tone::Dim),
        ),
        None => RichText::default(),
    };
    let worst = if waiting_tone == Tone::Critical {
        waiting_tone
    } else {
        level_tone.problem_or(waiting_tone)
    };
    Pane::new(&queue.id)
        .summary(summary)
        .frame(worst.problem_or(Tone::Frame), Border::Rounded)
        .draw(canvas, tile);
    let (mut numbers, chart_area, scale) = tile_parts(tile, dashboard);
    let level_width = numbers.width * 5 / 9;
    let level_area = take_right(&mut numbers, level_width);
    let level = queue.recent.service_level().negative.per_mille().map(|tenths| tenths / 10);
    let waiting = Some(queue.total_waiting().into());
    draw_number(
        &mut canvas.clipped(numbers),
        localise_static("WAITING"),
        waiting,
        "",
        waiting_tone,
        scale,
    );
    draw_number(
        &mut canvas.clipped(level_area),
        &queues::level_heading(dashboard),
        level,
        "%",
        level_tone,
        scale,
    );
    if !chart_area.is_empty() {
        chart::build(chart_area, model, dashboard, Some(&queue.id))
            .draw(&mut canvas.clipped(chart_area));
    }
}

/// Draws a number in block digits below its label, at the largest scale up to `scale` that fits.
fn draw_number(
    canvas: &mut Canvas<'_>,
    label: &str,
    number: Option<u64>,
    unit: &str,
    tone: Tone,
    scale: u16,
) {
    canvas.put(0, 0, &rich(tone.flag(label), tone.problem_or(Tone::Dim)));
    let mut sizes = (1..=scale).rev().map(|scale| block_digits(number, scale.into()));
    let rows = sizes.find(|rows| cells(&rows[0]) < canvas.area.width);
    let rows = rows.unwrap_or_else(|| vec![number.unwrap_or(0).to_string()]);
    for (y, row) in (1..).zip(&rows) {
        canvas.put(0, y, &rich(row, tone));
    }
    canvas.put(cells(&rows[0]) + 1, rows.len() as u16, &rich(unit, tone.bold()));
}
