//! Reads and keys of the incidents view, and of the incidents in the timeline.

use cli::commands::incident::IncidentRow;
use i18n::tr;

use crate::components::text_input::TextInput;
use crate::data::incidents::{number, period};
use crate::data::views::View;
use crate::state::message::Effect;
use crate::state::model::{InputLine, Model};

/// Requests the list and the selected incident, if the open view shows them and they are due.
pub(super) fn read(model: &mut Model, effects: &mut Vec<Effect>) {
    if !matches!(model.view(), View::Incidents | View::Timeline) || model.frozen {
        return;
    }
    effects.extend(model.incidents.request_list(model.now).map(Effect::ReadIncidents));
    if let Some(incident) = selected(model).map(number) {
        effects
            .extend(model.incidents.request_detail(incident, model.now).map(Effect::ReadIncident));
    }
}

/// Returns the incident under the cursor of the incidents view.
pub(super) fn selected(model: &Model) -> Option<&IncidentRow> {
    let id: u64 = (*model.view() == View::Incidents).then(|| model.selected())??.parse().ok()?;
    model.incidents.rows.iter().flatten().find(|row| number(row) == id)
}

/// Starts a note on the selected incident, or on the one whose report is open.
pub(super) fn start_note(model: &mut Model) {
    let id = model.view().subject().map(|(_, id)| id.to_owned());
    match id.or_else(|| selected(model).map(|row| number(row).to_string())) {
        None => model.refuse(tr!("console-no-row-selected")),
        Some(id) if id == "0" => model.refuse(tr!("incident-note-provisional-remedy")),
        Some(id) => {
            model.input =
                Some(InputLine::Command(TextInput::new(format!("incident note {id} ")), None))
        }
    }
}

/// Moves the timeline to `at_ms`, with the chart on `incident`.
pub(super) fn show_in_timeline(model: &mut Model, incident: &IncidentRow, at_ms: u64) {
    let now_ms = model.now_ms();
    model.timeline.widen_to(2 * incident.summary.duration_ms, now_ms);
    model.timeline.go_to(at_ms, now_ms);
    model.timeline.queue =
        incident.summary.queues.first().filter(|_| !incident.is_critical()).cloned();
}

/// Moves the timeline to the middle of the latest incident before the selected moment.
pub(super) fn go_to_previous(model: &mut Model) {
    let middle = |row: &IncidentRow| period(row).start.midpoint(period(row).end);
    let Some(at_ms) = model.timeline.window().map(|window| window.at_ms) else { return };
    let earlier = model.incidents.rows.iter().flatten().filter(|row| middle(row) < at_ms);
    match earlier.max_by_key(|row| middle(row)).cloned() {
        Some(incident) => show_in_timeline(model, &incident, middle(&incident)),
        None => model.say(tr!("console-incident-none-earlier")),
    }
}
