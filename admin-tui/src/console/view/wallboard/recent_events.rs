//! The recent events panel, newest first.

use std::borrow::Cow;

use crate::console::board::Board;
use crate::console::list::{Column, Listing, cell, number, styled_cell, wide};
use crate::console::model::Model;
use crate::console::past_event::PastEvent;
use crate::console::view::shape::{Columns, MORE, fitting, lasting};

const COLUMNS: Columns = [&columns(0), &columns(MORE)];

const fn columns(more: u16) -> [Column; 2] {
    [number("AGO", 7 + more, 0), wide("EVENT", 20, 0)]
}

pub(super) fn listing<'a>(model: &'a Model, board: &'a Board) -> Listing<'a> {
    let events = &model.recent_events.events;
    let now_ms = board.now_ms(model.now);
    Listing {
        columns: fitting(COLUMNS),
        ids: events.iter().map(|event| event.id.clone()).collect(),
        skipped: 0,
        total: events.len(),
        row: Box::new(move |at| {
            let PastEvent { at_ms, who, what, tone, .. } = &events[at];
            let ago = lasting(model, now_ms.saturating_sub(*at_ms));
            // Most events have no actor, so a separate column would be mostly empty.
            let what: Cow<'_, str> = match who.as_str() {
                "" => what.into(),
                who => format!("{who}: {what}").into(),
            };
            vec![cell(ago), styled_cell(what, *tone)]
        }),
        nothing: match (model.recent_events.is_read(), model.recent_events.is_missed) {
            (true, _) => "no events since yesterday",
            (false, true) => "no data from nodes",
            (false, false) => "loading …",
        },
        order: (0, false),
        orders: &[],
    }
}
