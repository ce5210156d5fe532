//! Details of the selected alarm: its meaning, first step, owner and handover note.

use cli::commands::acknowledged_text;
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::body_area;
use crate::components::list::{self, ListState, Listing};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_line;
use crate::data::dashboard::Dashboard;
use crate::state::advice::{meaning, recommended_command};
use crate::state::model::Model;

/// The minimum view height at which the selected alarm's explanation is shown.
const MEANING_HEIGHT_MIN: u16 = 16;
/// The height of the alarm details pane, in tall and in short views.
const PANE_HEIGHTS: [u16; 2] = [8, 3];
/// The maximum number of lines for an alarm's explanation, leaving room for the separator, the
/// suggested command and the owner.
const MEANING_LINES_MAX: usize = 5;
/// Column at which the text after a key hint starts.
const COMMAND_COLUMN: u16 = 3;

fn is_tall(area: Rect) -> bool {
    area.height >= MEANING_HEIGHT_MIN
}

/// Returns the screen area of the alarm list, above the details pane.
pub(crate) fn list_area(size: (u16, u16)) -> Rect {
    area_above(body_area(size))
}

fn area_above(area: Rect) -> Rect {
    let below = if is_tall(area) { PANE_HEIGHTS[0] } else { PANE_HEIGHTS[1] };
    Rect { height: area.height.saturating_sub(below), ..area }
}

pub(crate) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    listing: &Listing<'_>,
    place: &ListState,
) {
    let area = canvas.area;
    let above = area_above(area);
    list::draw(&mut canvas.clipped(above), listing, place);
    let selected = place.selected.as_ref().filter(|_| place.is_selection_loaded(listing));
    let alarm = dashboard.alarms.iter().find(|alarm| Some(&alarm.id) == selected);
    let Some(alarm) = alarm else { return };
    let below = Rect { y: above.bottom(), height: area.height - above.height, ..area };
    let canvas = &mut canvas.clipped(below);
    let width = usize::from(area.width);
    let mut y = 0;
    if is_tall(area) {
        canvas.draw_rule(0);
        y = 1;
        let meaning = meaning(model, &alarm.id);
        for (line, tone) in
            wrap_line(meaning.into(), width, Tone::Plain).into_iter().take(MEANING_LINES_MAX)
        {
            canvas.text(0, y, area.width, &line, tone);
            y += 1;
        }
    }
    if let Some(line) = recommended_command(model, &alarm.id) {
        let line = line.replace(" _", " …");
        canvas.text(0, y, 1, "d", Tone::Key);
        canvas.text(COMMAND_COLUMN, y, area.width, &line, Tone::Title);
        y += 1;
    }
    let now_ms = dashboard.now_ms(model.now);
    let who = match &alarm.acknowledged_by {
        Some(by) => acknowledged_text(by, alarm.acknowledged_since_ms, now_ms),
        None => tr!("console-alarm-not-acknowledged").into(),
    };
    let ownership = match &alarm.note {
        Some(note) => format!("{who}: {note}"),
        None => who,
    };
    canvas.text(0, y, 1, "a", Tone::Key);
    let room = width.saturating_sub(COMMAND_COLUMN.into());
    for (line, tone) in wrap_line(ownership.into(), room, Tone::Plain) {
        canvas.text(COMMAND_COLUMN, y, area.width, &line, tone);
        y += 1;
    }
}
