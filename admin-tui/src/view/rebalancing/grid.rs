//! The grid of queues and sites. In each cell, waiting contacts extend to the left of an axis and
//! available agents to its right.

use cli::commands::rebalance::wording::{staffing, surplus};
use cli::output::estimate;
use client::rebalancing::{QueueBalance, Rebalancing, RebalancingOption};
use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use super::level_tone;
use crate::components::canvas::Canvas;
use crate::components::pane::{Pane, content};
use crate::components::rich_text::{RichText, rich};
use crate::components::stroke::Stroke;
use crate::components::theme::Tone;
use crate::data::format::clock_minutes;

/// The rows of the frame, the site names and the column headings.
const FRAME_HEIGHT: u16 = 4;
const QUEUE_WIDTH: u16 = 13;
const LEVEL_WIDTH: u16 = 11;
const STAFFING_WIDTH: u16 = 15;
/// The width of the arrow that shows a move, with its counts.
const ARROW_WIDTH: u16 = 9;
const SITE_WIDTH_MIN: u16 = 11;
/// The cells beside a bar that its count needs.
const COUNT_WIDTH: u16 = 5;

/// Returns the height of the grid with `pitch` rows from one queue to the next.
pub(super) fn height(balance: &Rebalancing, pitch: u16) -> u16 {
    FRAME_HEIGHT + (balance.queues.len().min(100) as u16 * pitch).saturating_sub(pitch - 1)
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    balance: &Rebalancing,
    selected: Option<&RebalancingOption>,
) {
    if area.height <= FRAME_HEIGHT {
        return;
    }
    let width = content(area).width;
    let mut queues: Vec<_> = balance.queues.iter().collect();
    let rows = usize::from(area.height - FRAME_HEIGHT);
    if queues.len() > rows {
        // Show the queues that are furthest from balance.
        queues.sort_by_key(|queue| (!queue.backlog, surplus(queue) >= 0, -surplus(queue).abs()));
    }
    let mut sites: Vec<_> =
        queues.iter().flat_map(|queue| &queue.sites).map(|site| site.site.as_str()).collect();
    sites.sort_unstable();
    sites.dedup();
    let room = width.saturating_sub(QUEUE_WIDTH + LEVEL_WIDTH + STAFFING_WIDTH);
    let has_arrow = usize::from(room.saturating_sub(ARROW_WIDTH) / SITE_WIDTH_MIN) >= sites.len();
    let room = if has_arrow { room.saturating_sub(ARROW_WIDTH) } else { room };
    let hidden = queues.len().saturating_sub(rows)
        + sites.len().saturating_sub((room / SITE_WIDTH_MIN).into());
    sites.truncate((room / SITE_WIDTH_MIN).into());
    let more = if hidden == 0 { String::new() } else { tr!("list-count-more", count = hidden) };
    let expiries = balance.temporary_routings.iter().map(|routing| {
        tr!(
            "console-routing-expiry",
            queue = routing.queue,
            until = clock_minutes(routing.until_ms)
        )
    });
    let pane = Pane::new(tr!("console-pane-balance"))
        .note(rich(expiries.collect::<Vec<_>>().join("; "), Tone::Accent))
        .summary(rich(tr!("console-balance-legend"), Tone::Dim))
        .footer(rich(more, Tone::Dim));
    let canvas = &mut pane.draw(canvas, area);

    let site_width = room / sites.len().max(1) as u16;
    let axis = |at: u16| QUEUE_WIDTH + at * site_width + site_width / 2;
    let heading = |name| rich(localise_static(name), Tone::Dim);
    canvas.put(0, 1, &heading("QUEUE"));
    canvas.put_right(width - STAFFING_WIDTH, 1, &heading("PREDICTED"));
    canvas.put_right(width, 1, &heading("STAFFING"));
    let (waiting, available) = (heading("WAITING"), heading("AVAILABLE"));
    for (at, site) in (0..).zip(&sites) {
        let name = rich(*site, Tone::Title);
        canvas.text(
            axis(at) - name.width().min(site_width - 1) / 2,
            0,
            site_width - 1,
            site,
            Tone::Title,
        );
        canvas.symbol(axis(at), 1, '│', Tone::Frame);
        if 2 * waiting.width().max(available.width()) + 3 <= site_width {
            canvas.put_right(axis(at) - 1, 1, &waiting);
            canvas.put(axis(at) + 2, 1, &available);
        }
    }
    let counts =
        queues.iter().flat_map(|queue| &queue.sites).map(|site| site.waiting.max(site.available));
    let bar_width = u32::from((site_width / 2).saturating_sub(COUNT_WIDTH));
    let full = counts.max().unwrap_or(0).max(bar_width).max(1);
    let bar =
        |count: u32, tone| rich("▇".repeat((count * bar_width).div_ceil(full) as usize), tone);
    let pitch = if area.height >= height(balance, 2) { 2 } else { 1 };
    let placed: Vec<(u16, _)> = (2..).step_by(pitch).zip(queues.into_iter().take(rows)).collect();
    if let Some(option) = selected.filter(|_| has_arrow) {
        draw_move(canvas, QUEUE_WIDTH + room + ARROW_WIDTH - 1, &placed, option);
    }
    for (y, queue) in placed {
        draw_totals(canvas, y, queue);
        let backlog_tone = level_tone(queue.predicted, queue.target).problem_or(Tone::Waiting);
        for (at, site) in (0..).zip(&sites) {
            let cell = queue.sites.iter().find(|cell| cell.site == *site);
            let (waiting, available) = cell.map_or((0, 0), |cell| (cell.waiting, cell.available));
            canvas.put_right(
                axis(at),
                y,
                &count(waiting).and(" ", Tone::Plain).then(bar(waiting, backlog_tone)),
            );
            (y - 1..=y).for_each(|y| canvas.symbol(axis(at), y, '│', Tone::Frame));
            canvas.put(
                axis(at) + 1,
                y,
                &bar(available, Tone::Good).and(" ", Tone::Plain).then(count(available)),
            );
        }
    }
}

/// Draws an arrow in column `x` from the queues that give capacity to the one that gains it.
fn draw_move(
    canvas: &mut Canvas<'_>,
    x: u16,
    rows: &[(u16, &QueueBalance)],
    option: &RebalancingOption,
) {
    let changes = rows.iter().filter_map(|(y, queue)| {
        let effect = option.effects.iter().find(|effect| effect.queue == queue.queue)?;
        let change = i64::from(effect.agents_after) - i64::from(effect.agents_before);
        let label = match (change, &option.helper) {
            (1.., _) => format!("{change:+} ◀─"),
            (..0, _) => format!("{change} ──"),
            (0, Some(_)) if queue.queue == option.queue => "◀────".to_owned(),
            (0, Some(helper)) if queue.queue == *helper => "─────".to_owned(),
            (0, _) => return None,
        };
        Some((*y, label))
    });
    let changes: Vec<_> = changes.collect();
    let (Some(&(top, _)), Some(&(bottom, _))) = (changes.first(), changes.last()) else { return };
    Stroke { tone: Tone::Accent, is_dashed: false }.down(canvas, x, top..bottom);
    for (y, label) in changes {
        canvas.put_right(x, y, &rich(label, Tone::Accent.bold()));
        let corner = match (y == top, y == bottom) {
            (true, true) => '─',
            (true, false) => '╮',
            (false, true) => '╯',
            (false, false) => '┤',
        };
        canvas.symbol(x, y, corner, Tone::Accent);
    }
}

fn count(count: u32) -> RichText {
    if count == 0 { rich("·", Tone::Dim) } else { rich(count.to_string(), Tone::Plain) }
}

/// Draws a queue's name, predicted service level and staffing.
fn draw_totals(canvas: &mut Canvas<'_>, y: u16, queue: &QueueBalance) {
    let (width, tone) =
        (canvas.area.width, level_tone(queue.predicted, queue.target).problem_or(Tone::Plain));
    canvas.text(0, y, QUEUE_WIDTH - 1, &queue.queue, Tone::Plain);
    canvas.put_right(width - STAFFING_WIDTH, y, &rich(tone.flag(&estimate(queue.predicted)), tone));
    let tone = match surplus(queue) {
        0 if !queue.backlog => Tone::Dim,
        1.. => Tone::Good,
        _ => Tone::Warning,
    };
    canvas.put_right(width, y, &rich(staffing(queue), tone));
}
