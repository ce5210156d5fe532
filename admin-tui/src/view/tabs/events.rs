//! The timeline's list of the events up to the selected moment.

use cli::output::time;
use i18n::{CollationKey, SearchTerm, fold};

use super::local_list::NO_MATCH;
use crate::components::columns::{Column, text, wide};
use crate::components::list::{Cell, Graphic, ListState, Listing, cell, styled_cell};
use crate::components::rich_text::rich;
use crate::components::theme::Tone;
use crate::data::format::{clock_seconds, date_and_time};
use crate::data::past_event::{EventCategory, PastEvent};
use crate::data::timeline::LISTED_EVENTS_MAX;
use crate::data::views::View;
use crate::state::model::Model;

const COLUMNS: &[Column] = &[text("DAY", 10, 1), text("TIME", 8, 0), wide("EVENT", 26, 0)];
/// The index of the sortable column. The default order is by time.
const EVENT_COLUMN: usize = 2;

pub(crate) fn listing<'a>(model: &'a Model, place: &ListState) -> Listing<'a> {
    let timeline = &model.timeline;
    let wanted: Vec<_> = place.filter.split_whitespace().map(SearchTerm::new).collect();
    let matches = |event: &&PastEvent| {
        let text = fold(&format!("{} {}", time(event.at_ms), event.text()));
        wanted.iter().all(|word| word.occurs_in(&text))
    };
    let shown = timeline.events.iter().filter(matches).take(LISTED_EVENTS_MAX);
    let mut events: Vec<_> = shown.collect();
    if place.sort_column == EVENT_COLUMN {
        events.sort_by_cached_key(|event| CollationKey::new(&event.text()));
    }
    if place.descending {
        events.reverse();
    }
    Listing {
        columns: COLUMNS.to_vec(),
        variable_heading: None,
        ids: events.iter().map(|event| event.id.clone()).collect(),
        skipped: 0,
        total: events.len(),
        row: Box::new(move |at| {
            let event = events[at];
            let (symbol, tone) = symbol(event);
            let line = rich(symbol, tone).and(format!(" {}", event.text()), Tone::Plain);
            vec![
                styled_cell(date_and_time(event.at_ms).0, Tone::Dim),
                styled_cell(clock_seconds(event.at_ms), Tone::Dim),
                Cell { graphic: Some(Graphic::Symbols(line)), ..cell(event.text()) },
            ]
        }),
        empty_text: match (timeline.is_loaded(), &timeline.failure) {
            (true, None) if !timeline.is_complete() => "loading …",
            (true, _) if !place.filter.is_empty() => NO_MATCH,
            (true, _) => "no events recorded or retained for this period",
            (false, Some(_)) => "no data from nodes",
            (false, None) => "loading …",
        },
        order: (place.sort_column, place.descending),
        sortable_columns: &[EVENT_COLUMN],
    }
}

/// Returns the event with this id in the open view: the timeline's, or else a recent one.
pub(crate) fn find<'a>(model: &'a Model, id: &str) -> Option<&'a PastEvent> {
    let is_past = *model.view() == View::Timeline;
    let events = if is_past { &model.timeline.events } else { &model.recent_events.events };
    events.iter().find(|event| event.id == id)
}

/// Returns the time of the event with this id.
pub(crate) fn moment(model: &Model, id: &str) -> Option<u64> {
    find(model, id).map(|event| event.at_ms)
}

/// Returns the symbol for an event's kind, with its tone.
pub(crate) fn symbol(event: &PastEvent) -> (&'static str, Tone) {
    match (event.kind, event.tone) {
        (EventCategory::LeaderElected, _) => ("★", Tone::Accent),
        (EventCategory::Command, _) => ("»", Tone::Accent),
        (_, Tone::Good) => ("✓", Tone::Good),
        (_, tone) if tone.is_problem() => (tone.symbol(), tone),
        _ => ("·", Tone::Dim),
    }
}
