//! The recommended first command for an alarm.

use i18n::tr;

use super::key_handling::execute_line;
use super::navigation::reject_without_row;
use crate::components::text_input::TextInput;
use crate::data::views::View;
use crate::state::advice::recommended_command;
use crate::state::message::Effect;
use crate::state::model::{InputLine, Model};
use crate::view;

/// Starts the recommended command for the selected alarm, with the usual plan and confirmation.
pub(super) fn prepare(model: &mut Model, effects: &mut Vec<Effect>) {
    let alarm = match model.view() {
        View::Overview => view::selected_alarm(model),
        _ => model.selected(),
    };
    let Some(alarm) = alarm else { return reject_without_row(model) };
    let Some(line) = recommended_command(model, &alarm) else {
        return model.refuse(tr!("console-alarm-kind-unknown"));
    };
    match line.strip_suffix('_') {
        Some(partial_line) => {
            model.input = Some(InputLine::Command(TextInput::new(partial_line), None))
        }
        None => _ = execute_line(model, &line, effects),
    }
}
