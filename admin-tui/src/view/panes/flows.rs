//! Where each site's contacts are handled and where its agents are connected, as two matrices.

use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::pane::Pane;
use crate::components::rich_text::{cells, rich};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};

/// The maximum width of a site's name.
const NAME_WIDTH_MAX: u16 = 12;

pub(in crate::view) fn draw(canvas: &mut Canvas<'_>, area: Rect, dashboard: &Dashboard) {
    let canvas = &mut Pane::new(tr!("console-pane-flows")).draw(canvas, area);
    let Rect { width, height, .. } = canvas.area;
    let contacts = Matrix {
        title: tr!("console-flows-contacts"),
        count: Site::contacts_at,
        rest: (tr!("console-chart-waiting"), |site| site.waiting, Tone::Waiting),
    };
    let agents = Matrix {
        title: tr!("console-flows-agents"),
        count: Site::agents_connected_at,
        rest: (
            tr!("state-lost"),
            |site| site.agents_at.iter().map(|at| at.unreachable).sum(),
            Tone::Critical,
        ),
    };
    let matrix_height = dashboard.sites.len() as u16 + 2;
    contacts.draw(canvas, &dashboard.sites);
    // Nodes of earlier releases do not report where agents are.
    if height > 2 * matrix_height && dashboard.sites.iter().any(|site| !site.agents_at.is_empty()) {
        agents
            .draw(&mut canvas.region(0, matrix_height + 1, width, matrix_height), &dashboard.sites);
    }
}

/// Counts with one row per origin and one column per destination.
struct Matrix {
    title: &'static str,
    count: fn(&Site, &str) -> u32,
    /// The heading, count and tone of the last column, for what has no destination.
    rest: (&'static str, fn(&Site) -> u32, Tone),
}

impl Matrix {
    fn draw(&self, canvas: &mut Canvas<'_>, sites: &[Site]) {
        let width = canvas.area.width;
        let (rest_heading, rest_count, rest_tone) = self.rest;
        let name_width =
            sites.iter().map(|site| cells(&site.id)).max().unwrap_or(0).clamp(5, NAME_WIDTH_MAX);
        let room = width.saturating_sub(name_width + 9);
        let step = (room / (sites.len() as u16).max(1)).clamp(name_width + 1, 16);
        let destinations = || (1..=room / step).map(|column| name_width + column * step).zip(sites);
        let number = |count: u32, tone: Tone| {
            if count == 0 { rich("·", Tone::Frame) } else { rich(count.to_string(), tone) }
        };
        canvas.text(0, 0, width, self.title, Tone::Title);
        for (end, site) in destinations() {
            canvas.draw_text_right(end - name_width, 1, name_width, &site.id, Tone::Dim);
        }
        canvas.put_right(width, 1, &rich(rest_heading, Tone::Dim));
        for (y, origin) in (2..canvas.area.height).zip(sites) {
            canvas.text(0, y, name_width, &origin.id, Tone::Plain);
            for (end, site) in destinations() {
                let tone = if site.id == origin.id { Tone::Plain } else { Tone::Accent };
                canvas.put_right(end, y, &number((self.count)(origin, &site.id), tone));
            }
            canvas.put_right(width, y, &number(rest_count(origin), rest_tone));
        }
    }
}
