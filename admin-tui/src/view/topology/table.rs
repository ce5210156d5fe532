//! The sites as a table, with a summary of their links, where a diagram does not fit.

use std::collections::BTreeSet;

use cli::status::LinkRow;
use i18n::tr;
use ratatui::layout::Rect;

use super::card::node_symbols;
use crate::components::canvas::Canvas;
use crate::components::columns::{number, text};
use crate::components::list::{
    self, Cell, Graphic, ListState, Listing, cell, count_cell, styled_cell,
};
use crate::components::pane::{Pane, content, interior};
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};
use crate::data::format::round_trip;
use crate::data::services::pbx_failure;
use crate::data::topology::Link;
use crate::state::model::Model;
use crate::view::tabs::sites;

/// Returns the sites, worst first.
pub(super) fn rows(dashboard: &Dashboard) -> Vec<&Site> {
    let mut rows: Vec<_> = dashboard.sites.iter().collect();
    rows.sort_by_key(|site| {
        let has_pbx = pbx_failure(dashboard, &site.id).is_none();
        (sites::tone(site).severity_rank(), has_pbx, site.silent_nodes == 0)
    });
    rows
}

/// Returns a site's round trip to the leader or, if the site has a problem, its state.
fn status_cell<'a>(model: &Model, dashboard: &Dashboard, site: &Site) -> Cell<'a> {
    let leader = dashboard.nodes.iter().find(|node| node.state == "leading");
    match (sites::state(model, dashboard, site), leader) {
        _ if super::is_unknown(model, dashboard) => styled_cell("?", Tone::Dim),
        ((tone, state), _) if tone.is_problem() => styled_cell(tone.flag(state), tone),
        (_, Some(leader)) if leader.site == site.id => {
            styled_cell(tr!("console-site-leader"), Tone::Accent)
        }
        (_, leader) => {
            match leader.map(|leader| Link::between(dashboard, &leader.site, &site.id)) {
                Some(Link::Up { round_trip_us }) => cell(round_trip(round_trip_us)),
                Some(Link::Down) => {
                    styled_cell(Tone::Critical.flag(tr!("console-link-down-short")), Tone::Critical)
                }
                _ => cell(""),
            }
        }
    }
}

fn listing<'a>(model: &'a Model, dashboard: &'a Dashboard) -> Listing<'a> {
    let rows = rows(dashboard);
    let statuses: Vec<_> = rows.iter().map(|site| status_cell(model, dashboard, site)).collect();
    let status_texts = statuses.iter().map(|status| &*status.text);
    Listing {
        columns: vec![
            text("SITE", 0, 0).fitted(rows.iter().map(|site| &site.id), 14),
            text("NODES", 5, 1),
            number("AGENTS", 5, 2),
            number("AVAIL", 4, 3),
            number("WAITING", 5, 4),
            number("RTT", 0, 0).fitted(status_texts.chain(["0.00ms"]), 14),
        ],
        variable_heading: None,
        ids: rows.iter().map(|site| site.id.clone()).collect(),
        skipped: 0,
        total: rows.len(),
        row: Box::new(move |at| {
            let site = rows[at];
            let nodes = match (site.nodes.len(), site.silent_nodes) {
                (0..=3, _) => Cell {
                    graphic: Some(Graphic::Symbols(node_symbols(model, dashboard, site))),
                    ..cell("")
                },
                (all, silent) => styled_cell(
                    format!("{}/{all}", all.saturating_sub(silent)),
                    sites::nodes_tone(site),
                ),
            };
            let available = site.agents_by_state.free;
            vec![
                cell(&site.id),
                nodes,
                count_cell(site.agents),
                count_cell(available),
                count_cell(site.waiting),
                statuses[at].clone(),
            ]
        }),
        empty_text: sites::NO_SITES,
        order: (0, false),
        sortable_columns: &[],
    }
}

/// Returns the site on screen row `y` of a table at `area`.
pub(super) fn site_at(
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&str>,
    y: u16,
) -> Option<String> {
    let listing = listing(model, dashboard);
    ListState::showing(&listing, selected, area.height.saturating_sub(1))
        .id_on_row(&listing, area, y)
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    pane: Pane,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&str>,
) {
    let (listing, rows) = (listing(model, dashboard), interior(area).height.saturating_sub(1));
    let links = link_summary(dashboard).filter(|_| !super::is_unknown(model, dashboard));
    let mut notes: Vec<_> = links
        .into_iter()
        .chain(super::displaced_contacts(dashboard, content(area).width))
        .collect();
    // The notes take the last free rows, and then the frame.
    let free_rows = usize::from(rows).saturating_sub(listing.total);
    let in_frame =
        if notes.len() > free_rows { notes.remove(free_rows) } else { RichText::default() };
    list::draw_in_pane(
        canvas,
        area,
        pane.note(in_frame),
        &listing,
        &ListState::showing(&listing, selected, rows),
    );
    let count = notes.len().min(free_rows) as u16;
    canvas
        .clipped(Rect { y: content(area).bottom() - count, height: count, ..content(area) })
        .put_lines(&notes);
}

/// Names the broken links, or else counts the working ones. Returns `None` for a single site.
fn link_summary(dashboard: &Dashboard) -> Option<RichText> {
    let pairs = LinkRow::pairs(&dashboard.links);
    let broken: Vec<_> =
        pairs.iter().filter(|pair| pair.is_broken()).map(|pair| &*pair.text).collect();
    if !broken.is_empty() {
        return Some(rich(Tone::Warning.flag(&broken.join(", ")), Tone::Warning));
    }
    let working = dashboard.links.iter().filter(|link| link.round_trip_us.is_some());
    let slowest = working.clone().filter_map(|link| link.round_trip_us).max()?;
    let ends: BTreeSet<_> = working
        .map(|link| (link.from.as_str().min(&link.to), link.from.as_str().max(&link.to)))
        .collect();
    let text = tr!(
        "console-links-up",
        some = ends.len(),
        all = pairs.len(),
        slowest = round_trip(slowest)
    );
    let tone = if ends.len() < pairs.len() { Tone::Dim } else { Tone::Good };
    Some(rich(format!("{} ", tone.symbol()), tone).and(text, Tone::Dim))
}
