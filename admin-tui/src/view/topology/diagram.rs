//! The diagram of one to three sites as peers.
//!
//! ```text
//! ╭ kyiv ───╮  8ms   ╭ lviv ───╮
//! │         ├────────┤         │
//! ╰──┬──────╯        ╰──────┬──╯
//!    │ 7ms ╭ dnipro ─╮ 14ms │
//!    ╰─────┤         ├──────╯
//!          ╰─────────╯
//! ```

use ratatui::layout::Rect;

use super::card::{Card, node_lines};
use super::link;
use crate::components::canvas::Canvas;
use crate::components::rich_text::RichText;
use crate::data::dashboard::{Dashboard, Site};

const CARD_WIDTH_MIN: u16 = 17;
const CARD_WIDTH_MAX: u16 = 34;
/// The columns between the upper boxes, which hold the link's labels.
const GAP_MIN: u16 = 8;
const GAP_MAX: u16 = 28;
/// The rows between the upper boxes and the lower one.
const DROP_MIN: u16 = 2;
const DROP_MAX: u16 = 6;

/// Places the boxes in `area`, or returns `None` if they do not fit.
pub(super) fn arrange<'a>(area: Rect, sites: &[&'a Site]) -> Option<Vec<Card<'a>>> {
    let (upper, lower) = sites.split_at(sites.len().min(2));
    if upper.is_empty() || lower.len() > 1 {
        return None;
    }
    let gap = if upper.len() > 1 { (area.width / 6).clamp(GAP_MIN, GAP_MAX) } else { 0 };
    let width = (area.width.checked_sub(gap)? / upper.len() as u16).min(CARD_WIDTH_MAX);
    let row_height = |row: &[&Site], facts: u16| {
        row.iter().map(|site| node_lines(site) + facts + 2).max().unwrap_or(0)
    };
    let drop_min = if lower.is_empty() { 0 } else { DROP_MIN };
    let height = |facts: u16| row_height(upper, facts) + drop_min + row_height(lower, facts);
    let facts = (1..=4)
        .rev()
        .find(|facts| height(*facts) <= area.height)
        .filter(|_| width >= CARD_WIDTH_MIN)?;
    let drop =
        if lower.is_empty() { 0 } else { (area.height - height(facts) + DROP_MIN).min(DROP_MAX) };
    let total_width = width * upper.len() as u16 + gap;
    let x = area.x + (area.width - total_width) / 2;
    let y = area.y + (area.height - (height(facts) - drop_min + drop)) / 2;
    let upper_height = row_height(upper, facts);
    let areas = [
        Rect::new(x, y, width, upper_height),
        Rect::new(x + width + gap, y, width, upper_height),
        Rect::new(
            x + (total_width - width) / 2,
            y + upper_height + drop,
            width,
            row_height(lower, facts),
        ),
    ];
    Some(sites.iter().zip(areas).map(|(site, area)| Card { site, area }).collect())
}

pub(super) fn draw_links(canvas: &mut Canvas<'_>, dashboard: &Dashboard, cards: &[Card<'_>]) {
    let [left, right, lower @ ..] = cards else { return };
    draw_level_link(canvas, dashboard, left, right);
    if let [lower] = lower {
        draw_elbow(canvas, dashboard, left, lower);
        draw_elbow(canvas, dashboard, right, lower);
    }
}

/// Returns a screen area relative to the canvas.
pub(super) fn relative(canvas: &Canvas<'_>, area: Rect) -> Rect {
    Rect { x: area.x - canvas.area.x, y: area.y - canvas.area.y, ..area }
}

/// Draws the link between two boxes that are side by side.
pub(super) fn draw_level_link(
    canvas: &mut Canvas<'_>,
    dashboard: &Dashboard,
    left: &Card<'_>,
    right: &Card<'_>,
) {
    let (from, to) = (relative(canvas, left.area), relative(canvas, right.area));
    let (stroke, label) = link::style(dashboard, left.site, right.site);
    stroke.across(canvas, from.right()..to.x, from.y + 2);
    stroke.attach(canvas, from.right() - 1, from.y + 2, '├');
    stroke.attach(canvas, to.x, from.y + 2, '┤');
    let gap = &mut canvas.region(from.right(), from.y, to.x - from.right(), from.height);
    gap.put_centred(1, &label);
    gap.put_centred(3, &link::flow(dashboard, "▶", left.site, right.site));
    gap.put_centred(4, &link::flow(dashboard, "◀", right.site, left.site));
}

/// Draws the link from the bottom of an upper box to the side of the lower one.
fn draw_elbow(canvas: &mut Canvas<'_>, dashboard: &Dashboard, upper: &Card<'_>, lower: &Card<'_>) {
    let (from, to) = (relative(canvas, upper.area), relative(canvas, lower.area));
    let (stroke, label) = link::style(dashboard, upper.site, lower.site);
    let flows = [
        link::flow(dashboard, "↓", upper.site, lower.site),
        link::flow(dashboard, "↑", lower.site, upper.site),
    ];
    let (is_left, y) = (from.x < to.x, to.y + 2);
    let x = if is_left { from.x + from.width / 3 } else { from.right() - 1 - from.width / 3 };
    stroke.attach(canvas, x, from.bottom() - 1, '┬');
    stroke.down(canvas, x, from.bottom()..y);
    canvas.symbol(x, y, if is_left { '╰' } else { '╯' }, stroke.tone);
    stroke.across(canvas, if is_left { x + 1..to.x } else { to.right()..x }, y);
    stroke.attach(
        canvas,
        if is_left { to.x } else { to.right() - 1 },
        y,
        if is_left { '┤' } else { '├' },
    );
    let top = from.bottom() + (to.y - from.bottom() - 1) / 2;
    for (y, line) in (top..).zip([label, RichText::join(flows, " ")]) {
        match is_left {
            true => _ = canvas.put(x + 2, y, &line),
            false => canvas.put_right(x - 1, y, &line),
        }
    }
}
