//! The site list.

use cli::output::duration;
use cli::status::{IslandRow, SiteRow};
use i18n::tr;

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey};
use crate::components::bar::Gauge;
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{ListState, Listing, cell, count_cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};
use crate::data::format::{round_trip, rounded_percent};
use crate::data::services::pbx_failure;
use crate::data::topology::is_unreachable;
use crate::state::model::Model;

pub(crate) const NO_SITES: &str = "the cluster has no sites yet";

const fn columns(more: u16) -> [Column; 12] {
    [
        text("SITE", 10, 0),
        wide("NAME", 8, 9).with_max_width(16),
        text("STATE", 14 + more, 0),
        text("NODES", 6, 3),
        text("LEADER", 6, 2),
        number("RTT", 7, 6),
        number("LAG", 4, 7),
        number("AGENTS", 6, 1),
        number("AVAIL", 5 - more / 2, 4),
        number("BUSY", 5, 5).with_max_width(30),
        number("ACTIVE", 7 + more, 4),
        number("WAITING", 7, 1),
    ]
}

const SPEC: ListSpec<Site> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: NO_SITES,
    id: |site| site.id.clone(),
    search_text: |site| format!("{} {} {} {}", site.id, site.name, site.state, site.state_text()),
    sortable_columns: &[1, 2, 3, 7, 8, 9, 10, 11],
    sort_key: |site, column| match column {
        1 => SortKey::Text(site.name.clone()),
        2 => SortKey::Text(site.state.into()),
        3 => SortKey::Number(site.silent_nodes as u64),
        7 => SortKey::Number(site.agents),
        8 => SortKey::Number(site.agents_by_state.free.into()),
        9 => SortKey::Number(site.load.per_mille().unwrap_or(0)),
        10 => SortKey::Number(site.engaged.into()),
        11 => SortKey::Number(site.waiting.into()),
        _ => SortKey::Text(site.id.clone()),
    },
};

/// Returns the colour tone for a site's state.
pub(crate) fn tone(site: &SiteRow) -> Tone {
    match site.state {
        _ if site.is_serving() => Tone::Good,
        "lost" if !site.is_shut_down_as_planned() => Tone::Critical,
        _ => Tone::Warning,
    }
}

/// Returns the colour tone for the health of a site's nodes.
pub(crate) fn nodes_tone(site: &SiteRow) -> Tone {
    if site.silent_nodes > 0 { Tone::Warning } else { Tone::Plain }
}

/// Returns the island that serves a site's callers, if the site is in island mode.
pub(crate) fn island<'a>(
    model: &'a Model,
    dashboard: &Dashboard,
    site: &SiteRow,
) -> Option<&'a IslandRow> {
    model.islands.for_site(&site.id).filter(|_| !site.is_serving() && !dashboard.is_historical)
}

/// Returns a site's state in a word or two, with its tone.
pub(crate) fn state(model: &Model, dashboard: &Dashboard, site: &SiteRow) -> (Tone, &'static str) {
    match island(model, dashboard, site) {
        Some(_) => (Tone::Warning, tr!("state-island")),
        // Without a leader, no site is ever declared lost.
        None if site.silent && site.drain.is_none() && !dashboard.freshness.has_recent_leader() => {
            (Tone::Critical, site.short_state())
        }
        None => match pbx_failure(dashboard, &site.id).filter(|_| site.is_serving()) {
            Some(tone) => (tone, tr!("console-site-pbx-down")),
            None => (tone(site), site.short_state()),
        },
    }
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    place: &ListState,
) -> Listing<'a> {
    let now_ms = dashboard.now_ms(model.now);
    SPEC.build_listing(&dashboard.sites, place, move |site| {
        let nodes = || dashboard.nodes.iter().filter(|node| node.site == site.id);
        let leads = nodes().any(|node| node.state == "leading");
        // The last figures of a lost site say nothing about the present.
        let reachable = || nodes().filter(|node| !is_unreachable(node) && site.state != "lost");
        let round_trip_us = reachable().filter_map(|node| node.round_trip_us).max();
        let lag = reachable().filter_map(|node| node.lag).max();
        let (island, (tone, word)) =
            (island(model, dashboard, site), state(model, dashboard, site));
        let state = format!("{} {word}", tone.symbol());
        let state = match site.returns_ms.filter(|_| !site.silent) {
            Some(at) => format!("{state} {}", duration(at.saturating_sub(now_ms))),
            None => state,
        };
        let all = nodes().count();
        let answer = all - site.silent_nodes;
        vec![
            cell(&site.id),
            cell(&site.name),
            styled_cell(state, tone),
            styled_cell(tr!("console-count-of-total", some = answer, all), nodes_tone(site)),
            styled_cell(if leads { tr!("console-site-leader") } else { "" }, Tone::Accent),
            cell(round_trip_us.map(round_trip).unwrap_or_default()),
            cell(lag.map_or(String::new(), |lag| lag.to_string())),
            count_cell(site.agents),
            count_cell(site.agents_by_state.free),
            cell(rounded_percent(site.load))
                .with_gauge(Gauge::new(site.occupancy.unwrap_or(0.0), Tone::Data), 4),
            // It is unknown whether a lost site's conversations are still active.
            cell(match (site.state, island) {
                // Includes the island's waiting contacts.
                (_, Some(island)) => island.contacts.to_string(),
                ("lost", None) => tr!("console-site-last-count", count = site.engaged),
                _ => site.engaged.to_string(),
            }),
            count_cell(site.waiting),
        ]
    })
}
