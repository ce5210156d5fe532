//! The site list.

use language::tr;

use super::shape::{Key, MORE, Shape, WORST_FIRST, share};
use crate::cli::SiteRow;
use crate::console::board::Board;
use crate::console::list::{Column, Listing, Place, cell, number, styled_cell, text, wide};
use crate::console::model::Model;
use crate::console::theme::Tone;
use crate::output::duration;

const fn columns(more: u16) -> [Column; 12] {
    [
        text("SITE", 10, 0),
        wide("NAME", 8, 9).up_to(24),
        text("STATE", 14 + more, 0),
        text("NODES", 6, 3),
        text("LEADER", 6, 2),
        number("RTT", 6, 6),
        number("LAG", 4, 7),
        number("AGENTS", 6, 1),
        number("AVAIL", 4, 4),
        number("BUSY", 7, 5),
        number("WITH AGENTS", 11 - more, 4),
        number("WAITING", 7, 1),
    ]
}

const SHAPE: Shape<SiteRow> = Shape {
    columns: [&columns(0), &columns(MORE)],
    nothing: "the cluster has no sites yet",
    id: |site| site.id.clone(),
    words: |site| format!("{} {} {} {}", site.id, site.name, site.state, site.state_text()),
    orders: &[1, 2, 3, 7, 8, 9, 10, 11],
    key: |site, column| match column {
        1 => Key::Text(site.name.clone()),
        2 => Key::Text(site.state.into()),
        3 => Key::Number(site.silent_nodes as u64),
        7 => Key::Number(site.agents),
        8 => Key::Number(site.agents_by_state.free.into()),
        9 => Key::Number(site.load.per_mille().unwrap_or(0)),
        10 => Key::Number(site.engaged.into()),
        11 => Key::Number(site.waiting.into()),
        WORST_FIRST => Key::Number(tone(site).order().min(nodes_tone(site).order())),
        _ => Key::Text(site.id.clone()),
    },
};

/// Returns the tone for a site's state.
pub(super) fn tone(site: &SiteRow) -> Tone {
    match site.state {
        _ if site.serves() => Tone::Good,
        "lost" if !site.is_off_as_planned() => Tone::Critical,
        _ => Tone::Warning,
    }
}

/// Returns the tone for the health of a site's nodes.
fn nodes_tone(site: &SiteRow) -> Tone {
    if site.silent_nodes > 0 { Tone::Warning } else { Tone::Plain }
}

pub(super) fn listing<'a>(model: &'a Model, board: &'a Board, place: &Place) -> Listing<'a> {
    let now_ms = board.now_ms(model.now);
    SHAPE.list(&board.sites, place, move |site| {
        let nodes = || board.nodes.iter().filter(|node| node.site == site.id);
        let leads = nodes().any(|node| node.state == "leading");
        let round_trip = nodes().filter_map(|node| node.round_trip_us).max();
        let lag = nodes().filter_map(|node| node.lag).max();
        let island = model.islands.of(&site.id).filter(|_| !site.serves() && !board.is_past);
        let (tone, word) = match island {
            Some(_) => (Tone::Warning, tr!("state-island")),
            None => (tone(site), site.short_state()),
        };
        let state = format!("{} {word}", model.look.symbol(tone));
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
            cell(round_trip.map_or(String::new(), super::nodes::round_trip)),
            cell(lag.map_or(String::new(), |lag| lag.to_string())),
            cell(site.agents.to_string()),
            cell(site.agents_by_state.free.to_string()),
            cell(share(site.load)),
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
