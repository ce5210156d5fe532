//! The list of incidents: a table, or a sidebar with two lines per incident.

use cli::commands::incident::IncidentRow;
use cli::output::{duration, round_for_display};
use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::columns::{Column, number as numeric, text, wide};
use crate::components::list::{ListState, Listing, cell, styled_cell};
use crate::components::pane::{Pane, interior};
use crate::components::rich_text::rich;
use crate::components::theme::Tone;
use crate::data::format::{NO_VALUE, clock_minutes, date_and_time};
use crate::data::incidents::{number, severity};
use crate::state::model::Model;
use crate::view::tabs::local_list::{EXTRA_WIDTH, ListSpec, SortKey};

/// The rows of a sidebar entry, including the blank one after it.
pub(super) const ENTRY_HEIGHT: u16 = 3;

const fn columns(extra_width: u16) -> [Column; 5] {
    [
        numeric("ID", 3, 3),
        text("STARTED", 16, 0),
        wide("INCIDENT", 14, 0),
        numeric("LENGTH", 7 + extra_width, 2),
        text("STATE", 11, 1),
    ]
}

const SPEC: ListSpec<IncidentRow> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: "no incidents",
    id: |row| number(row).to_string(),
    search_text: |row| {
        format!(
            "{} {} {}",
            row.summary.kind,
            row.summary.sites.join(" "),
            row.summary.queues.join(" ")
        )
    },
    sortable_columns: &[2, 3],
    sort_key: |row, column| match column {
        2 => SortKey::Text(row.title.clone()),
        _ => SortKey::Number(row.summary.duration_ms),
    },
};

/// Returns the tone of an incident in a list, where resolved incidents are grey.
fn list_tone(row: &IncidentRow) -> Tone {
    if row.ended_ms.is_some() { Tone::Dim } else { severity(row) }
}

fn length(row: &IncidentRow) -> String {
    duration(round_for_display(row.summary.duration_ms))
}

/// Formats the start with its date, or with `today` in place of the current date.
fn start(row: &IncidentRow, now_ms: u64) -> String {
    let day = date_and_time(row.started_ms).0;
    let day = if day == date_and_time(now_ms).0 { tr!("console-incident-today") } else { &day };
    format!("{day} {}", clock_minutes(row.started_ms))
}

pub(in crate::view) fn listing<'a>(model: &'a Model, state: &ListState) -> Listing<'a> {
    let Some(rows) = &model.incidents.rows else { return Listing::empty(state) };
    let now_ms = model.now_ms();
    SPEC.build_listing(rows, state, move |row| {
        vec![
            styled_cell(
                row.summary.id.map_or_else(|| NO_VALUE.into(), |id| id.to_string()),
                Tone::Dim,
            ),
            cell(start(row, now_ms)),
            styled_cell(severity(row).flag(&row.title), list_tone(row).problem_or(Tone::Plain)),
            cell(length(row)),
            styled_cell(row.state_text(), list_tone(row)),
        ]
    })
}

/// Returns how many entries fit into a sidebar's interior.
pub(super) fn capacity(area: Rect) -> u16 {
    (area.height + 1) / ENTRY_HEIGHT
}

pub(super) fn draw_sidebar(
    canvas: &mut Canvas<'_>,
    area: Rect,
    pane: Pane,
    model: &Model,
    listing: &Listing<'_>,
    state: &ListState,
) {
    let capacity = capacity(interior(area));
    let hidden = match listing.total.saturating_sub(state.top + usize::from(capacity)) {
        0 => String::new(),
        count => format!("↓ {}", tr!("list-count-more", count)),
    };
    pane.footer(rich(hidden, Tone::Dim)).draw(canvas, area);
    let canvas = &mut canvas.clipped(interior(area));
    let right = canvas.area.width - 1;
    if listing.total == 0 {
        canvas.text(1, 0, right, localise_static(listing.empty_text), Tone::Dim);
    }
    let find = |id: &String| {
        model.incidents.rows.iter().flatten().find(|row| id.parse() == Ok(number(row)))
    };
    for (at, id) in (0..capacity).zip(listing.ids.iter().skip(state.top)) {
        let Some(row) = find(id) else { continue };
        let (y, is_selected) = (at * ENTRY_HEIGHT, state.selected.as_ref() == Some(id));
        canvas.text(1, y, 1, severity(row).symbol(), list_tone(row));
        canvas.text(
            3,
            y,
            right - 3,
            &row.title,
            if is_selected { Tone::Title } else { Tone::Plain },
        );
        canvas.text(3, y + 1, right - 3, &start(row, model.now_ms()), Tone::Dim);
        let status = if row.ended_ms.is_some() && row.summary.id.is_some() {
            length(row)
        } else {
            row.state_text().to_owned()
        };
        canvas.put_right(right, y + 1, &rich(format!(" {status}"), list_tone(row)));
        if is_selected {
            canvas.select_rows(y, 2);
        }
    }
}
