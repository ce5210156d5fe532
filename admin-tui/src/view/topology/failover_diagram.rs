//! The diagram of a failover: the site that is out of service, and where its work went.
//!
//! ```text
//!    ╭╌╌╌╌╌╌┌ kyiv ╌╌╌╌╌╌╌ LOST ┐╌╌╌╌╌╌╮
//!    ✖ down └╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┘ down ✖
//!    ╎ 26 agents ┃         ┃ 15 agents ╎
//! ╭ lviv ─────── ▼ ╮     ╭ ▼ dnipro ──────╮
//! │                ├─────┤                │
//! ╰────────────────╯     ╰────────────────╯
//! ```

use i18n::tr;
use ratatui::layout::Rect;

use super::card::{Card, node_lines};
use super::diagram::{draw_level_link, relative};
use super::link;
use crate::components::canvas::Canvas;
use crate::components::rich_text::{rich, with_numbers};
use crate::components::stroke::arrow_down;
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};

const WIDTH_MIN: u16 = 62;
const WIDTH_MAX: u16 = 96;
/// The rows between the boxes, which hold the arrows and their labels.
const DROP_MIN: u16 = 3;
const DROP_MAX: u16 = 6;
/// The distance of links and arrows from the corner of a box.
const INSET: u16 = 4;

/// Places the boxes in `area`. Returns `None` unless they fit and exactly one of three sites is out
/// of service.
pub(super) fn arrange<'a>(area: Rect, sites: &[&'a Site]) -> Option<[Card<'a>; 3]> {
    let (serving, out): (Vec<&Site>, Vec<&Site>) = sites.iter().partition(|site| site.is_serving());
    let (&[left, right], &[out], WIDTH_MIN..) = (&serving[..], &out[..], area.width) else {
        return None;
    };
    let upper_height = |facts: u16| node_lines(out) + facts.min(2) + 2;
    let lower_height = |facts: u16| node_lines(left).max(node_lines(right)) + facts + 2;
    let boxes = |facts: u16| upper_height(facts) + lower_height(facts);
    let facts = (1..=4)
        .rev()
        .find(|facts| boxes(*facts) + DROP_MIN + u16::from(*facts > 1) <= area.height)?;
    let drop = (area.height - boxes(facts)).min(DROP_MAX);
    let width = area.width.min(WIDTH_MAX);
    let (x, y) =
        (area.x + (area.width - width) / 2, area.y + (area.height - boxes(facts) - drop) / 2);
    let (upper_width, lower_width) = (width - width * 9 / 34 * 2, width * 7 / 17);
    let lower = Rect::new(x, y + upper_height(facts) + drop, lower_width, lower_height(facts));
    Some([
        Card {
            site: out,
            area: Rect::new(x + (width - upper_width) / 2, y, upper_width, upper_height(facts)),
        },
        Card { site: left, area: lower },
        Card { site: right, area: Rect { x: x + width - lower_width, ..lower } },
    ])
}

pub(super) fn draw_links(
    canvas: &mut Canvas<'_>,
    dashboard: &Dashboard,
    [out, left, right]: &[Card<'_>; 3],
) {
    draw_level_link(canvas, dashboard, left, right);
    draw_side(canvas, dashboard, out, left);
    draw_side(canvas, dashboard, out, right);
    let took_over = |to: &Card<'_>| {
        out.site.agents_connected_at(&to.site.id) + out.site.contacts_at(&to.site.id) > 0
    };
    let caption = match out.site.state {
        _ if !took_over(left) && !took_over(right) => "",
        "lost" => tr!("console-topology-failed-over"),
        "draining" | "drained" => tr!("console-topology-moved"),
        _ => "",
    };
    let upper = relative(canvas, out.area);
    let y = upper.bottom() + (left.area.y - out.area.bottom() - 2) / 2;
    let between = &mut canvas.region(upper.x + INSET + 1, y, upper.width - 2 * INSET - 2, 1);
    between.put_centred(0, &rich(caption, Tone::Dim));
}

/// Draws the link between the site that is out of service and a lower one, and the work that moved.
fn draw_side(canvas: &mut Canvas<'_>, dashboard: &Dashboard, out: &Card<'_>, lower: &Card<'_>) {
    let (from, to) = (relative(canvas, out.area), relative(canvas, lower.area));
    let (stroke, label) = link::style(dashboard, out.site, lower.site);
    let (is_left, y) = (to.x < from.x, from.y + 1);
    let x = if is_left { to.x + INSET } else { to.right() - 1 - INSET };
    stroke.across(canvas, if is_left { x + 1..from.x } else { from.right()..x }, y);
    stroke.attach(
        canvas,
        if is_left { from.x } else { from.right() - 1 },
        y,
        if is_left { '┤' } else { '├' },
    );
    canvas.symbol(x, y, if is_left { '╭' } else { '╮' }, stroke.tone);
    stroke.down(canvas, x, y + 1..to.y);
    match is_left {
        true => _ = canvas.put(x + 2, y + 1, &label),
        false => canvas.put_right(x - 1, y + 1, &label),
    }

    let x = if is_left { from.x + INSET } else { from.right() - 1 - INSET };
    let (agents, contacts) =
        (out.site.agents_connected_at(&lower.site.id), out.site.contacts_at(&lower.site.id));
    arrow_down(
        canvas,
        x,
        from.bottom()..to.y,
        if agents + contacts > 0 { Tone::Accent } else { Tone::Frame },
    );
    // Nodes of earlier releases report neither count, or only the contacts.
    let agents = (!out.site.agents_at.is_empty()).then(|| tr!("agent-count", count = agents));
    let contacts =
        out.site.handled_at.as_ref().map(|_| tr!("console-contact-count", count = contacts));
    let top = from.bottom() + (to.y - from.bottom() - 2) / 2;
    for (y, text) in (top..).zip(agents.into_iter().chain(contacts)) {
        let line = with_numbers(&text, Tone::Title);
        match is_left {
            true => canvas.put_right(x - 1, y, &line),
            false => _ = canvas.put(x + 2, y, &line),
        }
    }
}
