//! Search results: contacts, agents, queues, sites and codes.

use cli::output::duration;
use cli::records::{FindOutput, NO_RESULTS as NOTHING_FOUND, SearchHit, SearchHitKind};

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey};
use crate::command_line::explanation::EXPLAIN;
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{ListState, Listing, cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::format::clock_minutes;
use crate::data::views::View;
use crate::state::model::Model;

/// The minimum screen width for the date of arrival as well as the time.
const DATE_WIDTH_MIN: u16 = 60;

const fn columns(more: u16) -> [Column; 10] {
    [
        text("KIND", 8 + more, 3),
        text("ARRIVED", 16, 0),
        text("NUMBER", 13, 0),
        wide("NAME", 12, 0).with_max_width(30),
        text("QUEUE", 12, 4),
        text("AGENT", 12, 5),
        number("WAITED", 7 + more, 6),
        number("TALK", 7 + more, 7),
        wide("STATE", 14, 2).with_max_width(40),
        wide("ID", 12, 8),
    ]
}

const SPEC: ListSpec<SearchHit> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: NOTHING_FOUND,
    id,
    search_text: |hit| hit.state.clone(),
    sortable_columns: &[1, 2, 3, 4, 5, 6, 7, 8, 9],
    sort_key: |hit, column| {
        let text =
            |text: &Option<String>| SortKey::Text(text.as_deref().unwrap_or_default().into());
        match column {
            1 => SortKey::Number(hit.arrived_ms.unwrap_or(0)),
            2 => SortKey::Text(hit.address().unwrap_or_default().into()),
            3 => text(&hit.name),
            4 => text(&hit.queue),
            5 => text(&hit.agent),
            6 => SortKey::Number(hit.waited_ms.unwrap_or(0)),
            7 => SortKey::Number(hit.talk_ms.unwrap_or(0)),
            8 => SortKey::Text(hit.state_text.clone()),
            _ => SortKey::Text(hit.id.clone()),
        }
    },
};

/// Returns a unique row id. A queue and a site can share an id, and ingresses reuse contact ids.
fn id(hit: &SearchHit) -> String {
    format!("{:?} {} {}", hit.kind, hit.arrived_ms.unwrap_or(0), hit.id)
}

pub(crate) fn listing<'a>(found: &'a FindOutput, place: &ListState, width: u16) -> Listing<'a> {
    let has_date = width >= DATE_WIDTH_MIN;
    let mut listing = SPEC.build_listing(&found.found, place, move |hit| {
        let time = |ms: Option<u64>| ms.map(duration).unwrap_or_default();
        let live = hit.kind == SearchHitKind::Contact && hit.talk_ms.is_none();
        // A code has no name other than its id.
        let unnamed = if hit.kind == SearchHitKind::Code { hit.id.as_str() } else { "" };
        vec![
            cell(hit.kind_text()),
            cell(
                hit.arrived_ms
                    .map(|ms| if has_date { found.format_time(ms) } else { clock_minutes(ms) })
                    .unwrap_or_default(),
            ),
            cell(hit.address().unwrap_or_default()),
            cell(hit.name.as_deref().unwrap_or(unnamed)),
            cell(hit.queue.as_deref().unwrap_or_default()),
            cell(hit.agent.as_deref().unwrap_or_default()),
            cell(time(hit.waited_ms)),
            cell(time(hit.talk_ms)),
            styled_cell(&hit.state_text, if live { Tone::Good } else { Tone::Plain }),
            cell(&hit.id),
        ]
    });
    if !has_date {
        listing.columns[1] = text("TIME", 5, 0);
    }
    listing
}

fn find<'a>(model: &'a Model, row: &str) -> Option<&'a SearchHit> {
    let found = model.search.as_ref()?.found.as_deref()?;
    found.found.iter().find(|hit| id(hit) == row)
}

/// Returns the detail view for a row.
pub(crate) fn object(model: &Model, row: &str) -> Option<View> {
    let hit = find(model, row)?;
    let id = &*hit.id;
    Some(match hit.kind {
        SearchHitKind::Contact => View::for_contact(id),
        SearchHitKind::Agent => View::for_object("agent", id),
        SearchHitKind::Queue => View::for_object("queue", id),
        SearchHitKind::Site => View::for_object("site", id),
        SearchHitKind::Code => View::Page(vec![[EXPLAIN, id].map(str::to_owned).to_vec()]),
    })
}

/// Returns the id of a row's object, for copying.
pub(crate) fn name(model: &Model, row: &str) -> Option<String> {
    find(model, row).map(|hit| hit.id.clone())
}
