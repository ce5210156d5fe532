//! The list of gateways, external services, recordings and backups.

use cli::output::{duration, round_for_display};

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey};
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{ListState, Listing, cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::format::NO_VALUE;
use crate::data::services::ServiceRow;
use crate::data::views::View;
use crate::state::model::Model;

const fn columns(more: u16) -> [Column; 8] {
    [
        text("SITE", 6, 0),
        text("KIND", 9, 0),
        text("NAME", 8, 1),
        text("STATE", 12, 0),
        number("AGE", 7 + more, 2),
        number("BACKLOG", 7, 3),
        text("GATEWAY", 8, 5),
        wide("LAST ERROR", 20, 4),
    ]
}

const SPEC: ListSpec<ServiceRow> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: "no external services are reported",
    id: ServiceRow::id,
    search_text: |_| String::new(),
    sortable_columns: &[1, 2, 3, 4, 5, 6],
    sort_key: |row, column| match column {
        1 => SortKey::Text(row.kind.into()),
        2 => SortKey::Text(row.name.clone()),
        3 => SortKey::Text(row.state.clone()),
        4 => SortKey::Number(row.since_ms.map_or(u64::MAX, |ms| u64::MAX - ms)),
        5 => SortKey::Number(row.backlog.unwrap_or(0)),
        _ => SortKey::Text(row.gateway.clone()),
    },
};

fn state(row: &ServiceRow) -> String {
    format!("{} {}", row.tone.symbol(), row.state)
}

pub(crate) fn listing<'a>(model: &'a Model, list_state: &ListState) -> Listing<'a> {
    let Some(rows) = &model.services.rows else { return Listing::empty(list_state) };
    let now_ms = model.now_ms();
    let mut listing = SPEC.build_listing(rows, list_state, move |row| {
        let age = row.since_ms.map(|ms| duration(round_for_display(now_ms.saturating_sub(ms))));
        vec![
            cell(if row.site.is_empty() { NO_VALUE } else { row.site.as_str() }),
            cell(row.kind),
            cell(&row.name),
            styled_cell(state(row), row.tone),
            cell(age.unwrap_or_default()),
            cell(row.backlog.map(|backlog| backlog.to_string()).unwrap_or_default()),
            styled_cell(&row.gateway, Tone::Dim),
            styled_cell(
                &row.last_error,
                if row.tone.is_problem() { Tone::Plain } else { Tone::Dim },
            ),
        ]
    });
    let (columns, width) = (&mut listing.columns, model.size.0);
    columns[0] = columns[0].fitted(rows.iter().map(|row| &row.site), width / 6);
    columns[1] = columns[1].fitted(rows.iter().map(|row| row.kind), width / 4);
    columns[2] = columns[2].fitted(rows.iter().map(|row| &row.name), width / 5);
    columns[3] = columns[3].fitted(rows.iter().map(state), width / 3);
    columns[6] = columns[6].fitted(rows.iter().map(|row| &row.gateway), width / 8);
    listing
}

/// Returns the page of the site to which a row belongs.
pub(crate) fn detail_view(model: &Model, id: &str) -> Option<View> {
    let site = &model.services.row(id)?.site;
    (!site.is_empty()).then(|| View::for_object("site", site))
}
