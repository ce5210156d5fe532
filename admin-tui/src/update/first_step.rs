//! The recommended first command for an alarm.

use client::labels::drilled_now;
use i18n::{Advice, tr};

use super::key_handling::execute_line;
use super::model::{InputLine, Model};
use super::navigation::reject_without_row;
use super::text_input::TextInput;
use super::update::Effect;
use super::view;
use super::views::View;

fn advice(model: &Model, alarm: &str) -> Option<Advice> {
    let drill = model.dashboard()?.drill.as_ref();
    Advice::for_alarm_in_drill(drill.and_then(|drill| drilled_now(drill, model.now_ms())), alarm)
}

/// Returns an alarm's meaning, or an empty string if this release does not know its kind.
pub(crate) fn meaning(model: &Model, alarm: &str) -> &'static str {
    advice(model, alarm).map_or("", |advice| advice.explanation)
}

/// Returns the recommended command for an alarm, without the `quorumcall` prefix. A trailing ` _`
/// is for the operator to fill in.
///
/// Returns `None` if this release does not know the alarm's kind.
pub(crate) fn recommended_command(model: &Model, alarm: &str) -> Option<String> {
    let Advice { line, fallback_command, .. } = advice(model, alarm)?;
    let (_, object) = alarm.split_once(':')?;
    let mut queues = model.dashboard()?.queues.iter();
    let has_breaks = queues.any(|queue| queue.id == object && queue.agents.not_ready > 0);
    Some(fallback_command.filter(|_| !has_breaks).unwrap_or(line))
}

/// Starts the recommended command for the selected alarm, with the usual plan and confirmation.
pub(super) fn prepare(model: &mut Model, effects: &mut Vec<Effect>) {
    let alarm = match model.view() {
        View::Wallboard => view::selected_alarm(model),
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
