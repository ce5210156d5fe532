//! The site list.

use cli::output::duration;
use cli::status::SiteRow;
use i18n::tr;

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey, WORST_FIRST, ratio_text};
use crate::components::list::{Column, ListState, Listing, cell, number, styled_cell, text, wide};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::state::model::Model;

const fn columns(more: u16) -> [Column; 12] {
    [
        text("SITE", 10, 0),
        wide("NAME", 8, 9).with_max_width(24),
        text("STATE", 14 + more, 0),
        text("NODES", 6, 3),
        text("LEADER", 6, 2),
        number("RTT", 6, 6),
        number("LAG", 4, 7),
        number("AGENTS", 6, 1),
        number("AVAIL", 5 - more / 2, 4),
        number("BUSY", 7, 5),
        number("ACTIVE", 10 - more / 2, 4),
        number("WAITING", 7, 1),
    ]
}

const SPEC: ListSpec<SiteRow> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: "the cluster has no sites yet",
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
        WORST_FIRST => {
            SortKey::Number(tone(site).severity_rank().min(nodes_tone(site).severity_rank()))
        }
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
fn nodes_tone(site: &SiteRow) -> Tone {
    if site.silent_nodes > 0 { Tone::Warning } else { Tone::Plain }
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
        let round_trip = nodes().filter_map(|node| node.round_trip_us).max();
        let lag = nodes().filter_map(|node| node.lag).max();
        let island = model
            .islands
            .for_site(&site.id)
            .filter(|_| !site.is_serving() && !dashboard.is_historical);
        let (tone, word) = match island {
            Some(_) => (Tone::Warning, tr!("state-island")),
            None => (tone(site), site.short_state()),
        };
        let state = format!("{} {word}", model.appearance.symbol(tone));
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
            styled_cell(if leads { tr!("console-site-leader") } else { "" }, Tone::Good),
            cell(round_trip.map_or(String::new(), super::nodes::format_round_trip)),
            cell(lag.map_or(String::new(), |lag| lag.to_string())),
            cell(site.agents.to_string()),
            cell(site.agents_by_state.free.to_string()),
            cell(ratio_text(site.load)),
            // It is unknown whether a lost site's conversations are still active.
            cell(match (site.state, island) {
                // Includes the island's waiting contacts.
                (_, Some(island)) => island.contacts.to_string(),
                ("lost", None) => tr!("console-site-last-count", count = site.engaged),
                _ => site.engaged.to_string(),
            }),
            cell(site.waiting.to_string()),
        ]
    })
}
