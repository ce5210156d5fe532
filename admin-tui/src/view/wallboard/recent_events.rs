//! The recent events panel, newest first.

use std::borrow::Cow;

use crate::components::list::{Column, Listing, cell, number, styled_cell, wide};
use crate::data::dashboard::Dashboard;
use crate::data::past_event::PastEvent;
use crate::state::model::Model;
use crate::view::tabs::local_list::{Columns, EXTRA_WIDTH, elapsed_text, localised_columns};

const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const fn columns(more: u16) -> [Column; 2] {
    [number("AGO", 7 + more, 0), wide("EVENT", 20, 0)]
}

pub(super) fn listing<'a>(model: &'a Model, dashboard: &'a Dashboard) -> Listing<'a> {
    let events = &model.recent_events.events;
    let now_ms = dashboard.now_ms(model.now);
    Listing {
        columns: localised_columns(COLUMNS),
        ids: events.iter().map(|event| event.id.clone()).collect(),
        skipped: 0,
        total: events.len(),
        row: Box::new(move |at| {
            let PastEvent { at_ms, actor, description, tone, .. } = &events[at];
            let ago = elapsed_text(model, now_ms.saturating_sub(*at_ms));
            // Most events have no actor, so a separate column would be mostly empty.
            let description: Cow<'_, str> = match actor.as_str() {
                "" => description.into(),
                actor => format!("{actor}: {description}").into(),
            };
            vec![cell(ago), styled_cell(description, *tone)]
        }),
        empty_text: match (model.recent_events.is_loaded(), model.recent_events.last_read_failed) {
            (true, _) => "no events since yesterday",
            (false, true) => "no data from nodes",
            (false, false) => "loading …",
        },
        order: (0, false),
        sortable_columns: &[],
    }
}
