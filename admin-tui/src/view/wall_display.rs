//! The wall display: unattended, with a fixed layout that is legible from four metres.
//!
//! ```text
//! alarms, in reserved lines
//! centre KPIs, three of them large if there is room
//! ● dnipro        ● kyiv         ✖ lviv lost
//! queues by id: waiting contacts, service level and its chart for recent hours
//! ```

use std::iter::repeat_n;

use cli::commands::QueueRow;
use cli::output::duration;
use i18n::{localise_static, tr};
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::tabs::local_list::elapsed_text;
use super::tabs::{queues, sites};
use super::wallboard;
use crate::components::canvas::Canvas;
use crate::components::digits::{DigitSize, render_digits};
use crate::components::graph::{chart, sparkline};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::kpi::{Kpi, level_tone, wait_tone};
use crate::data::service_levels::INTERVAL_COUNT;
use crate::state::model::Model;

/// Minimum width and height for large KPIs.
const LARGE_KPI_SIZE_MIN: (u16, u16) = (100, 30);
/// Minimum width for showing KPIs.
const KPI_WIDTH_MIN: u16 = 72;
/// The indices of the KPIs that the wall display draws in large digits: service level, waiting
/// contacts and occupancy.
const LARGE_KPIS: [usize; 3] = [0, 2, 4];
/// Cells reserved for a site's state after its id.
const STATE_WIDTH: usize = 14;
/// Minimum width and height of a queue tile.
const TILE_SIZE_MIN: (u16, u16) = (26, 6);
/// Minimum width and height of a queue tile with large digits.
const LARGE_TILE_SIZE_MIN: (u16, u16) = (50, 14);
/// Width of a single-line queue entry.
const ROW_WIDTH: u16 = 38;
/// The minimum height of a multi-line service level chart, in lines.
const CHART_HEIGHT_MIN: u16 = 4;
const CHART_HEIGHT_MAX: u16 = 20;
const QUARTER_MS: u64 = acd::limits::INTERVAL.0;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let area = canvas.area;
    let is_roomy = area.width >= LARGE_KPI_SIZE_MIN.0 && area.height >= LARGE_KPI_SIZE_MIN.1;
    let below = |y: u16| Rect { y: area.y + y, height: area.height.saturating_sub(y), ..area };
    let alarms: u16 = if area.height >= LARGE_KPI_SIZE_MIN.1 { 3 } else { 2 };
    wallboard::draw_alarms(canvas, model, dashboard, 0, alarms.into());
    let mut y = alarms;
    if area.width >= KPI_WIDTH_MIN {
        let figures = wallboard::displayed_kpis(model, dashboard);
        y += match is_roomy {
            true => draw_large_kpis(&mut canvas.clipped(below(y)), &figures),
            false => {
                wallboard::draw_kpis(&mut canvas.clipped(below(y)), model, dashboard, &figures)
            }
        };
    }
    y += draw_sites(&mut canvas.clipped(below(y)), dashboard);
    y += u16::from(area.height >= TILE_SIZE_MIN.1 * 2);
    draw_queues(&mut canvas.clipped(below(y)), model, dashboard);
}

/// Draws three KPIs in large digits, with the remaining KPIs beside them. Returns the number of
/// lines used.
fn draw_large_kpis(canvas: &mut Canvas<'_>, kpis: &[Kpi]) -> u16 {
    let Rect { x, y, width, .. } = canvas.area;
    let wide = width / (LARGE_KPIS.len() as u16 + 1);
    let height = 1 + DigitSize::Small.lines();
    let part = |at: u16, line: u16, height: u16| Rect {
        x: x + at * wide,
        y: y + line,
        width: wide.saturating_sub(2),
        height,
    };
    let (large, others): (Vec<_>, Vec<_>) =
        kpis.iter().enumerate().partition(|(at, _)| LARGE_KPIS.contains(at));
    for (place, (at, figure)) in (0..).zip(large) {
        // All but the waiting count are per-mille ratios.
        let is_share = at != LARGE_KPIS[1];
        let number = figure.value.map(|value| if is_share { value / 10 } else { value });
        let number = BigNumber { name: figure.name, number, unit: if is_share { "%" } else { "" } };
        draw_number(&mut canvas.clipped(part(place, 0, height)), &number, figure.tone);
    }
    for (line, (_, figure)) in (0..).zip(others) {
        wallboard::draw_kpi(
            &mut canvas.clipped(part(LARGE_KPIS.len() as u16, line, 1)),
            figure,
            "",
        );
    }
    height + 1
}

struct BigNumber {
    name: &'static str,
    /// The value to display, or `None` if there is no data.
    number: Option<u64>,
    unit: &'static str,
}

/// Draws a number below its label and status symbol.
fn draw_number(canvas: &mut Canvas<'_>, number: &BigNumber, tone: Tone) {
    let Rect { width, height, .. } = canvas.area;
    let BigNumber { name, number, unit } = *number;
    let symbol = canvas.appearance.symbol(tone);
    canvas.draw_spans(0, 0, &[(symbol, tone), (" ", Tone::Plain), (name, Tone::Plain)]);
    let size = if height > DigitSize::Large.lines() { DigitSize::Large } else { DigitSize::Small };
    let lines = render_digits(canvas.appearance, number, size);
    if let Some(number) = number
        && lines.iter().any(|line| line.width() > usize::from(width))
    {
        // Too wide for block digits; fall back to plain text.
        canvas.text(0, 2, width, &number.to_string(), tone);
        return;
    }
    for (y, line) in (1..).zip(&lines) {
        canvas.text(0, y, width, line, glyph_tone(tone));
    }
    let end = lines[0].width() as u16 + 1;
    canvas.text(end, size.lines(), width, unit, glyph_tone(tone));
}

/// Returns the tone for large glyphs, whose shape the critical tone's background would obscure.
fn glyph_tone(tone: Tone) -> Tone {
    if tone == Tone::Critical { Tone::Warning } else { tone }
}

/// Draws all sites by id, with status symbols. Returns the number of lines used.
fn draw_sites(canvas: &mut Canvas<'_>, dashboard: &Dashboard) -> u16 {
    let longest = dashboard.sites.iter().map(|site| site.id.width()).max().unwrap_or(0);
    let Rect { x, y, width, .. } = canvas.area;
    let wide = (longest + STATE_WIDTH) as u16;
    let across = (width / wide).max(1);
    for (at, site) in (0..).zip(&dashboard.sites) {
        let tone = sites::tone(site);
        let (x, y) = (x + at % across * wide, y + at / across);
        let state = if tone == Tone::Good { "" } else { site.short_state() };
        let label = format!("{} {} {state}", canvas.appearance.symbol(tone), site.id);
        let area = Rect { x, y, width: wide - 1, height: 1 };
        canvas.clipped(area).text(0, 0, wide - 1, label.trim_end(), tone);
    }
    (dashboard.sites.len() as u16).div_ceil(across)
}

/// Draws the queues by id: as tiles if all fit, otherwise one per line.
fn draw_queues(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let Rect { x, y, width, height } = canvas.area;
    let count = dashboard.queues.len() as u16;
    // Use as few rows as possible and balance the queues across them.
    let down = count.div_ceil((width / TILE_SIZE_MIN.0).max(1)).max(1);
    let across = count.div_ceil(down).max(1);
    let (wide, tall) = (width / across, height / down);
    if width >= TILE_SIZE_MIN.0 && tall >= TILE_SIZE_MIN.1 {
        for (at, queue) in (0..).zip(&dashboard.queues) {
            let (x, y) = (x + at % across * wide, y + at / across * tall);
            let gap = u16::from(down > 1 && tall > TILE_SIZE_MIN.1);
            let area = Rect { x, y, width: wide - 2, height: tall - gap };
            draw_queue_tile(&mut canvas.clipped(area), model, dashboard, queue);
        }
        return;
    }
    let across = (width / ROW_WIDTH).max(1);
    let wide = width / across;
    let all = usize::from(across * height);
    let has_rest = dashboard.queues.len() > all;
    let shown = if has_rest { all.saturating_sub(1) } else { dashboard.queues.len() };
    for (at, queue) in (0..).zip(&dashboard.queues[..shown]) {
        let (x, y) = (x + at / height * wide, y + at % height);
        let area = Rect { x, y, width: wide.saturating_sub(2), height: 1 };
        draw_row(&mut canvas.clipped(area), model, queue);
    }
    if has_rest {
        let label = tr!("list-count-more", count = dashboard.queues.len() - shown);
        canvas.text((across - 1) * wide, height.saturating_sub(1), wide, &label, Tone::Dim);
    }
}

/// Returns the current service level in percent, with its tone.
fn service_level_percent(queue: &QueueRow) -> (Option<u64>, Tone) {
    let level = queues::current_service_level(queue);
    (level.per_mille().map(|level| level / 10), level_tone(level, queue.target.percent))
}

/// Returns the colour tone for a queue's count of waiting contacts.
fn waiting_tone(queue: &QueueRow) -> Tone {
    match wait_tone(queue.oldest_wait_ms.unwrap_or(0), queue.target.within_ms) {
        _ if queue.unserved > 0 => Tone::Critical,
        Tone::Plain => Tone::Good,
        tone => tone,
    }
}

/// Draws a queue on a single line.
fn draw_row(canvas: &mut Canvas<'_>, model: &Model, queue: &QueueRow) {
    let width = canvas.area.width;
    let (waits, (level, level_tone)) = (waiting_tone(queue), service_level_percent(queue));
    let symbol = canvas.appearance.symbol(waits);
    let right = |end: u16| width.saturating_sub(end);
    canvas.text(0, 0, 1, symbol, waits);
    canvas.text(2, 0, right(25), &queue.id, Tone::Title);
    canvas.draw_text_right(right(23), 0, 5, &queue.total_waiting().to_string(), waits);
    let oldest = queue.oldest_wait_ms.map(|wait| elapsed_text(model, wait)).unwrap_or_default();
    canvas.draw_text_right(right(17), 0, 8, &oldest, Tone::Plain);
    let level = level.map(|level| format!("{} {level} %", canvas.appearance.symbol(level_tone)));
    canvas.draw_text_right(right(8), 0, 8, &level.unwrap_or_default(), level_tone);
}

/// Draws a queue tile with block digits and a chart.
fn draw_queue_tile(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    queue: &QueueRow,
) {
    let Rect { x, y, width, height } = canvas.area;
    let is_roomy = width >= LARGE_TILE_SIZE_MIN.0 && height >= LARGE_TILE_SIZE_MIN.1;
    let size = if is_roomy { DigitSize::Large } else { DigitSize::Small };
    let oldest = queue.oldest_wait_ms.map(|wait| elapsed_text(model, wait)).unwrap_or_default();
    let waits = waiting_tone(queue);
    canvas.draw_text_right(0, 0, width, &oldest, glyph_tone(waits));
    let closed = match queue.reopens_at() {
        _ if queue.open => String::new(),
        None => format!("  {}", tr!("state-closed")),
        Some(_) => {
            let when = queues::state(queue, dashboard.now_ms(model.now));
            format!("  {}", tr!("console-wall-opens", when))
        }
    };
    // The name is truncated first if space is short.
    let room = width.saturating_sub(oldest.width() as u16 + 2);
    canvas.clipped(Rect { x, y, width: room, height: 1 }).draw_spans(
        0,
        0,
        &[
            (&queue.id, Tone::Title),
            (&closed, Tone::Warning),
            ("  ", Tone::Dim),
            (&queue.name, Tone::Dim),
        ],
    );
    let half = width / 2;
    let part = |x: u16, width: u16| Rect { x, y: y + 1, width, height: 1 + size.lines() };
    let number = Some(u64::from(queue.total_waiting()));
    let waiting = BigNumber { name: localise_static("WAITING"), number, unit: "" };
    draw_number(&mut canvas.clipped(part(x, half - 1)), &waiting, waits);
    let (number, tone) = service_level_percent(queue);
    let level = BigNumber { name: localise_static("SL NOW"), number, unit: "%" };
    draw_number(&mut canvas.clipped(part(x + half, width - half)), &level, tone);
    let above = 2 + size.lines();
    let area = Rect { y: y + above, height: height.saturating_sub(above), ..canvas.area };
    draw_chart(&mut canvas.clipped(area), model, dashboard, queue, glyph_tone(tone));
}

/// Draws the service level of recent hours, with a target line.
fn draw_chart(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    queue: &QueueRow,
    tone: Tone,
) {
    let Rect { width, height, .. } = canvas.area;
    let quarters = width.min(INTERVAL_COUNT);
    let levels = queues::service_level_history(model, dashboard).levels(
        queue,
        dashboard.freshness.now_ms,
        quarters,
    );
    if height < CHART_HEIGHT_MIN {
        canvas.text(0, 0, width, &sparkline(canvas.appearance, levels), tone);
        return;
    }
    let cells = usize::from(width / quarters.max(1));
    let levels: Vec<_> = levels.into_iter().flat_map(|level| repeat_n(level, cells)).collect();
    // Reserve a blank line and the time axis.
    let lines = (height - 2).min(CHART_HEIGHT_MAX);
    let target = u64::from(queue.target.percent) * 10;
    for (y, line) in (1..).zip(chart(canvas.appearance, &levels, target, lines.into())) {
        canvas.text(0, y, width, &line, tone);
    }
    let span = duration(u64::from(quarters) * QUARTER_MS);
    canvas.text(0, lines + 1, width, &tr!("time-ago", duration = span), Tone::Dim);
    canvas.draw_text_right(0, lines + 1, levels.len() as u16, tr!("console-time-now"), Tone::Dim);
}
