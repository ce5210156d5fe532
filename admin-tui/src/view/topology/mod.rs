//! The sites pane: a diagram of up to three sites with their nodes and links, or else a table.

mod card;
mod diagram;
mod failover_diagram;
mod link;
mod table;

use i18n::tr;
use ratatui::layout::{Position, Rect};

use self::card::Card;
use super::tabs::sites;
use crate::components::canvas::Canvas;
use crate::components::pane::{Pane, content, interior};
use crate::components::rich_text::{RichText, rich, with_numbers};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};
use crate::data::views::View;
use crate::state::model::Model;

/// The minimum width for the long form of the note on displaced contacts.
const FULL_NOTE_WIDTH_MIN: u16 = 76;

/// How the pane shows the sites.
enum Arrangement<'a> {
    /// Up to two sites side by side, and a third below.
    Peers(Vec<Card<'a>>),
    /// The site that is out of service above the two that take over.
    Failover([Card<'a>; 3]),
    Table,
}

impl<'a> Arrangement<'a> {
    /// Chooses the most detailed arrangement that fits in `area`.
    fn of(area: Rect, dashboard: &'a Dashboard) -> Self {
        // Larger sites first, which keeps a small third site at the bottom.
        let mut sites: Vec<&Site> = dashboard.sites.iter().collect();
        sites.sort_by_key(|site| std::cmp::Reverse(site.nodes.len()));
        let failover = failover_diagram::arrange(area, &sites).map(Self::Failover);
        failover.or_else(|| diagram::arrange(area, &sites).map(Self::Peers)).unwrap_or(Self::Table)
    }

    fn cards(&self) -> &[Card<'a>] {
        match self {
            Self::Peers(cards) => cards,
            Self::Failover(cards) => cards,
            Self::Table => &[],
        }
    }
}

/// Returns whether a pane at `area` shows a diagram.
pub(super) fn has_diagram(area: Rect, dashboard: &Dashboard) -> bool {
    !Arrangement::of(content(area), dashboard).cards().is_empty()
}

/// Returns the ids of the sites in reading order.
pub(super) fn site_ids(area: Rect, dashboard: &Dashboard) -> Vec<String> {
    match Arrangement::of(content(area), dashboard) {
        Arrangement::Table => table::rows(dashboard).iter().map(|site| site.id.clone()).collect(),
        diagram => diagram.cards().iter().map(|card| card.site.id.clone()).collect(),
    }
}

/// Returns the site at a screen position, given the `selected` one.
pub(super) fn site_at(
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&str>,
    position: Position,
) -> Option<String> {
    match Arrangement::of(content(area), dashboard) {
        Arrangement::Table => {
            table::site_at(interior(area), model, dashboard, selected, position.y)
        }
        diagram => diagram
            .cards()
            .iter()
            .find(|card| card.area.contains(position))
            .map(|card| card.site.id.clone()),
    }
}

/// Draws the pane, highlighting the `selected` site.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&str>,
) {
    if area.is_empty() {
        return;
    }
    let pane = match model.view() {
        View::Sites => Pane::new(tr!("console-pane-topology")),
        view => Pane::keyed('2', &View::Sites.title())
            .focused(selected.is_some() && *view == View::Overview),
    };
    let pane = pane.summary(summary(model, dashboard));
    let arrangement = Arrangement::of(content(area), dashboard);
    if let Arrangement::Table = arrangement {
        return table::draw(canvas, area, pane, model, dashboard, selected);
    }
    let has_flows = |site: &Site| site.handled_at.iter().flatten().any(|at| at.site != site.id);
    let has_flows =
        dashboard.freshness.has_recent_leader() && dashboard.sites.iter().any(has_flows);
    let legend =
        has_flows.then(|| rich("▶ ", Tone::Accent).and(tr!("console-topology-legend"), Tone::Dim));
    pane.note(displaced_contacts(dashboard, content(area).width).or(legend).unwrap_or_default())
        .draw(canvas, area);
    for card in arrangement.cards() {
        card.draw(canvas, model, dashboard, selected == Some(&card.site.id));
    }
    match &arrangement {
        Arrangement::Failover(cards) => failover_diagram::draw_links(canvas, dashboard, cards),
        peers => diagram::draw_links(canvas, dashboard, peers.cards()),
    }
}

/// Returns whether nothing current is known about the sites. A node without a quorum still reports
/// the sites that it reaches.
fn is_unknown(model: &Model, dashboard: &Dashboard) -> bool {
    model.is_state_unknown(dashboard)
        && (model.outage.is_some() || dashboard.freshness.has_recent_leader())
}

/// Returns how many sites are in service.
fn summary(model: &Model, dashboard: &Dashboard) -> RichText {
    let (some, all) =
        (dashboard.sites.iter().filter(|site| site.is_serving()).count(), dashboard.sites.len());
    match dashboard.freshness.has_recent_leader() {
        _ if is_unknown(model, dashboard) => rich(tr!("console-sites-unknown"), Tone::Warning),
        true => rich(
            tr!("console-sites-up", some, all),
            if some < all { Tone::Warning } else { Tone::Dim },
        ),
        false => rich(
            tr!("console-sites-reachable", some, all),
            if some < all { Tone::Critical } else { Tone::Dim },
        ),
    }
}

/// Returns every site with its status symbol on one line, worst first, and then any broken links.
pub(super) fn status_strip(model: &Model, dashboard: &Dashboard) -> RichText {
    let entry = |site: &Site| match is_unknown(model, dashboard) {
        true => rich(format!("{} {}", Tone::Dim.symbol(), site.id), Tone::Dim),
        false => {
            let (tone, _) = sites::state(model, dashboard, site);
            rich(tone.symbol(), tone).and(format!(" {}", site.id), tone.problem_or(Tone::Plain))
        }
    };
    let sites = table::rows(dashboard).into_iter().map(entry);
    let is_hidden = dashboard.sites.iter().all(|site| site.is_serving())
        && dashboard.links.iter().any(|link| link.is_broken());
    let links =
        is_hidden.then(|| rich(Tone::Warning.flag(tr!("console-link-down")), Tone::Warning));
    RichText::join(links.into_iter().chain(sites), "  ")
}

/// Describes where the contacts of a site that is out of service are, such as
/// `contacts via lviv: 9 handled at kyiv, 5 at dnipro, 6 waiting`. Returns `None` if all sites are
/// in service, or the node is too old to report this.
fn displaced_contacts(dashboard: &Dashboard, width: u16) -> Option<RichText> {
    let site = dashboard
        .sites
        .iter()
        .find(|site| !site.is_serving())
        .filter(|_| dashboard.freshness.has_recent_leader())?;
    let carriers = site.handled_at.as_ref()?.iter().enumerate();
    let handled = carriers.map(|(at, carrier)| match at {
        // Only the first item spells out "handled", and only if there is room.
        0 if width >= FULL_NOTE_WIDTH_MIN => {
            tr!("console-load-with-agents", count = carrier.contacts, site = carrier.site)
        }
        _ => tr!("console-load-at-site", count = carrier.contacts, site = carrier.site),
    });
    let mut parts: Vec<_> = handled.collect();
    if site.waiting > 0 || parts.is_empty() {
        parts.push(tr!("console-waiting-count", count = site.waiting));
    }
    Some(with_numbers(
        &tr!("console-load-via-site", site = site.id, contacts = parts.join(", ")),
        Tone::Plain,
    ))
}
