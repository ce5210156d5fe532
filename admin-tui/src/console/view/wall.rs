//! The wall display: unattended, with a fixed layout that is legible from four metres.
//!
//! ```text
//! alarms, in reserved lines
//! centre KPIs, three of them large if there is room
//! ● dnipro        ● kyiv         ✖ lviv lost
//! queues by id: waiting contacts, service level and its chart for recent hours
//! ```

use std::iter::repeat_n;

use language::{fixed, tr};
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

use super::shape::lasting;
use super::{queues, sites, wallboard};
use crate::cli::QueueRow;
use crate::console::board::Board;
use crate::console::canvas::Canvas;
use crate::console::digits::{Size, digits};
use crate::console::figures::{Figure, level_tone, wait_tone};
use crate::console::graph::{chart, curve};
use crate::console::hours::INTERVAL_COUNT;
use crate::console::model::Model;
use crate::console::theme::Tone;
use crate::output::duration;

/// Minimum width and height for large KPIs.
const LARGE_KPI_SIZE_MIN: (u16, u16) = (100, 30);
/// Minimum width for showing KPIs.
const KPI_WIDTH_MIN: u16 = 72;
/// The KPIs drawn large: service level, waiting contacts and occupancy.
const LARGE_KPIS: [usize; 3] = [0, 2, 4];
/// Cells reserved for a site's state after its id.
const STATE: usize = 14;
/// Minimum width and height of a queue tile.
const TILE_SIZE_MIN: (u16, u16) = (26, 6);
/// Minimum width and height of a queue tile with large digits.
const LARGE_TILE_SIZE_MIN: (u16, u16) = (50, 14);
/// Width of a single-line queue entry.
const ROW_WIDTH: u16 = 38;
/// Minimum height for a multi-line chart, and its maximum height.
const CHART_HEIGHT_MIN: u16 = 4;
const CHART_HEIGHT_MAX: u16 = 20;
const QUARTER_MS: u64 = acd::limits::INTERVAL.0;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let area = canvas.area;
    let is_roomy = area.width >= LARGE_KPI_SIZE_MIN.0 && area.height >= LARGE_KPI_SIZE_MIN.1;
    let below = |y: u16| Rect { y: area.y + y, height: area.height.saturating_sub(y), ..area };
    let alarms: u16 = if area.height >= LARGE_KPI_SIZE_MIN.1 { 3 } else { 2 };
    wallboard::draw_alarms(canvas, model, board, 0, alarms.into());
    let mut y = alarms;
    if area.width >= KPI_WIDTH_MIN {
        let figures = wallboard::kpis_of(model, board);
        y += match is_roomy {
            true => draw_large_kpis(&mut canvas.part(below(y)), &figures),
            false => wallboard::draw_kpis(&mut canvas.part(below(y)), model, board, &figures),
        };
    }
    y += draw_sites(&mut canvas.part(below(y)), board);
    y += u16::from(area.height >= TILE_SIZE_MIN.1 * 2);
    draw_queues(&mut canvas.part(below(y)), model, board);
}

/// Draws three KPIs large with the others beside them. Returns the number of lines used.
fn draw_large_kpis(canvas: &mut Canvas<'_>, figures: &[Figure]) -> u16 {
    let Rect { x, y, width, .. } = canvas.area;
    let wide = width / (LARGE_KPIS.len() as u16 + 1);
    let height = 1 + Size::Small.lines();
    let part = |at: u16, line: u16, height: u16| Rect {
        x: x + at * wide,
        y: y + line,
        width: wide.saturating_sub(2),
        height,
    };
    let (large, others): (Vec<_>, Vec<_>) =
        figures.iter().enumerate().partition(|(at, _)| LARGE_KPIS.contains(at));
    for (place, (at, figure)) in (0..).zip(large) {
        // All but the waiting count are per-mille ratios.
        let is_share = at != LARGE_KPIS[1];
        let number = figure.value.map(|value| if is_share { value / 10 } else { value });
        let number = Number { name: figure.name, number, unit: if is_share { "%" } else { "" } };
        draw_number(&mut canvas.part(part(place, 0, height)), &number, figure.tone);
    }
    for (line, (_, figure)) in (0..).zip(others) {
        wallboard::draw_kpi(&mut canvas.part(part(LARGE_KPIS.len() as u16, line, 1)), figure, "");
    }
    height + 1
}

struct Number {
    name: &'static str,
    /// `None` if there is no data.
    number: Option<u64>,
    unit: &'static str,
}

/// Draws a number below its label and status symbol.
fn draw_number(canvas: &mut Canvas<'_>, number: &Number, tone: Tone) {
    let Rect { width, height, .. } = canvas.area;
    let Number { name, number, unit } = *number;
    let symbol = canvas.look.symbol(tone);
    canvas.parts(0, 0, &[(symbol, tone), (" ", Tone::Plain), (name, Tone::Plain)]);
    let size = if height > Size::Large.lines() { Size::Large } else { Size::Small };
    let lines = digits(canvas.look, number, size);
    if let Some(number) = number
        && lines.iter().any(|line| line.width() > usize::from(width))
    {
        // Too wide for block digits; fall back to plain text.
        canvas.text(0, 2, width, &number.to_string(), tone);
        return;
    }
    for (y, line) in (1..).zip(&lines) {
        canvas.text(0, y, width, line, letters(tone));
    }
    let end = lines[0].width() as u16 + 1;
    canvas.text(end, size.lines(), width, unit, letters(tone));
}

/// Returns the tone for large glyphs, whose shape the critical tone's background would obscure.
fn letters(tone: Tone) -> Tone {
    if tone == Tone::Critical { Tone::Warning } else { tone }
}

/// Draws all sites by id, with status symbols. Returns the number of lines used.
fn draw_sites(canvas: &mut Canvas<'_>, board: &Board) -> u16 {
    let longest = board.sites.iter().map(|site| site.id.width()).max().unwrap_or(0);
    let Rect { x, y, width, .. } = canvas.area;
    let wide = (longest + STATE) as u16;
    let across = (width / wide).max(1);
    for (at, site) in (0..).zip(&board.sites) {
        let tone = sites::tone(site);
        let (x, y) = (x + at % across * wide, y + at / across);
        let state = if tone == Tone::Good { "" } else { site.short_state() };
        let words = format!("{} {} {state}", canvas.look.symbol(tone), site.id);
        let area = Rect { x, y, width: wide - 1, height: 1 };
        canvas.part(area).text(0, 0, wide - 1, words.trim_end(), tone);
    }
    (board.sites.len() as u16).div_ceil(across)
}

/// Draws the queues by id: as tiles if all fit, otherwise one per line.
fn draw_queues(canvas: &mut Canvas<'_>, model: &Model, board: &Board) {
    let Rect { x, y, width, height } = canvas.area;
    let count = board.queues.len() as u16;
    // Use as few rows as possible and balance the queues across them.
    let down = count.div_ceil((width / TILE_SIZE_MIN.0).max(1)).max(1);
    let across = count.div_ceil(down).max(1);
    let (wide, tall) = (width / across, height / down);
    if width >= TILE_SIZE_MIN.0 && tall >= TILE_SIZE_MIN.1 {
        for (at, queue) in (0..).zip(&board.queues) {
            let (x, y) = (x + at % across * wide, y + at / across * tall);
            let gap = u16::from(down > 1 && tall > TILE_SIZE_MIN.1);
            let area = Rect { x, y, width: wide - 2, height: tall - gap };
            draw_queue_tile(&mut canvas.part(area), model, board, queue);
        }
        return;
    }
    let across = (width / ROW_WIDTH).max(1);
    let wide = width / across;
    let all = usize::from(across * height);
    let has_rest = board.queues.len() > all;
    let shown = if has_rest { all.saturating_sub(1) } else { board.queues.len() };
    for (at, queue) in (0..).zip(&board.queues[..shown]) {
        let (x, y) = (x + at / height * wide, y + at % height);
        let area = Rect { x, y, width: wide.saturating_sub(2), height: 1 };
        draw_row(&mut canvas.part(area), model, queue);
    }
    if has_rest {
        let words = tr!("list-count-more", count = board.queues.len() - shown);
        canvas.text((across - 1) * wide, height.saturating_sub(1), wide, &words, Tone::Dim);
    }
}

/// Returns the current service level in percent, with its tone.
fn level(queue: &QueueRow) -> (Option<u64>, Tone) {
    let level = queues::judged(queue);
    (level.per_mille().map(|level| level / 10), level_tone(level, queue.target.percent))
}

/// Returns the tone for the waiting count.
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
    let (waits, (level, level_tone)) = (waiting_tone(queue), level(queue));
    let symbol = canvas.look.symbol(waits);
    let right = |end: u16| width.saturating_sub(end);
    canvas.text(0, 0, 1, symbol, waits);
    canvas.text(2, 0, right(25), &queue.id, Tone::Title);
    canvas.text_right(right(23), 0, 5, &queue.total_waiting().to_string(), waits);
    let oldest = queue.oldest_wait_ms.map(|wait| lasting(model, wait)).unwrap_or_default();
    canvas.text_right(right(17), 0, 8, &oldest, Tone::Plain);
    let level = level.map(|level| format!("{} {level} %", canvas.look.symbol(level_tone)));
    canvas.text_right(right(8), 0, 8, &level.unwrap_or_default(), level_tone);
}

/// Draws a queue tile with block digits and a chart.
fn draw_queue_tile(canvas: &mut Canvas<'_>, model: &Model, board: &Board, queue: &QueueRow) {
    let Rect { x, y, width, height } = canvas.area;
    let is_roomy = width >= LARGE_TILE_SIZE_MIN.0 && height >= LARGE_TILE_SIZE_MIN.1;
    let size = if is_roomy { Size::Large } else { Size::Small };
    let oldest = queue.oldest_wait_ms.map(|wait| lasting(model, wait)).unwrap_or_default();
    let waits = waiting_tone(queue);
    canvas.text_right(0, 0, width, &oldest, letters(waits));
    let closed = match queue.opens() {
        _ if queue.open => String::new(),
        None => format!("  {}", tr!("state-closed")),
        Some(_) => {
            let when = queues::state(queue, board.now_ms(model.now));
            format!("  {}", tr!("console-wall-opens", when))
        }
    };
    // The name is truncated first if space is short.
    let room = width.saturating_sub(oldest.width() as u16 + 2);
    canvas.part(Rect { x, y, width: room, height: 1 }).parts(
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
    let waiting = Number { name: fixed("WAITING"), number, unit: "" };
    draw_number(&mut canvas.part(part(x, half - 1)), &waiting, waits);
    let (number, tone) = level(queue);
    let level = Number { name: fixed("SL NOW"), number, unit: "%" };
    draw_number(&mut canvas.part(part(x + half, width - half)), &level, tone);
    let above = 2 + size.lines();
    let area = Rect { y: y + above, height: height.saturating_sub(above), ..canvas.area };
    draw_chart(&mut canvas.part(area), model, board, queue, letters(tone));
}

/// Draws the service level of recent hours, with a target line.
fn draw_chart(canvas: &mut Canvas<'_>, model: &Model, board: &Board, queue: &QueueRow, tone: Tone) {
    let Rect { width, height, .. } = canvas.area;
    let quarters = width.min(INTERVAL_COUNT);
    let levels = queues::hours(model, board).levels(queue, board.freshness.now_ms, quarters);
    if height < CHART_HEIGHT_MIN {
        canvas.text(0, 0, width, &curve(canvas.look, levels), tone);
        return;
    }
    let cells = usize::from(width / quarters.max(1));
    let levels: Vec<_> = levels.into_iter().flat_map(|level| repeat_n(level, cells)).collect();
    // Reserve a blank line and the time axis.
    let lines = (height - 2).min(CHART_HEIGHT_MAX);
    let target = u64::from(queue.target.percent) * 10;
    for (y, line) in (1..).zip(chart(canvas.look, &levels, target, lines.into())) {
        canvas.text(0, y, width, &line, tone);
    }
    let begun = duration(u64::from(quarters) * QUARTER_MS);
    canvas.text(0, lines + 1, width, &tr!("time-ago", duration = begun), Tone::Dim);
    canvas.text_right(0, lines + 1, levels.len() as u16, tr!("console-time-now"), Tone::Dim);
}
