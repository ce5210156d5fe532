//! Reads and keys of the rebalancing view.

use cli::commands::rebalance::wording::command_line;
use i18n::tr;

use super::key_handling::run;
use super::navigation::{open, reject_without_row};
use crate::data::views::View;
use crate::state::message::Effect;
use crate::state::model::Model;

/// Requests the balance if it is due, and the open view shows it or an alarm that it may resolve.
pub(super) fn read(model: &mut Model, effects: &mut Vec<Effect>) {
    let mut alarms = model.latest().into_iter().flat_map(|dashboard| &dashboard.alarms);
    let is_shown = match model.view() {
        View::Rebalance => true,
        View::Overview | View::Alarms => alarms.any(|alarm| alarm.id.starts_with("queue-")),
        _ => false,
    };
    if is_shown && !model.frozen && model.balance.start_if_due(model.now) {
        effects.push(Effect::ReadRebalancing);
    }
}

/// Applies the selected option, with the usual plan and confirmation.
pub(super) fn apply_selected(model: &mut Model, effects: &mut Vec<Effect>) {
    match model.selected().and_then(|id| model.balance.option(&id)) {
        Some((_, option)) => run(model, command_line(option), effects),
        None => reject_without_row(model),
    }
}

/// Undoes the latest option that this console applied, with the usual plan and confirmation. If its
/// command line does not name a temporary change, the option is undone from its audit entry.
pub(super) fn undo_move(model: &mut Model, effects: &mut Vec<Effect>) {
    const CHANGES: [&str; 5] = ["apply", "move", "overflow", "return", "widen"];
    let applied = model.outcomes.iter().rev().filter(|outcome| outcome.failure.is_none());
    let lines: Vec<_> = applied.map(|outcome| &outcome.line).collect();
    let latest = lines.iter().enumerate().find_map(|(age, line)| match &line[..] {
        [noun, verb, arguments @ ..] if noun == "rebalance" && CHANGES.contains(&verb.as_str()) => {
            let undo = undo_line(verb, arguments);
            let is_undone = undo.as_ref().is_some_and(|undo| lines[..age].contains(&undo));
            (!is_undone).then_some(undo)
        }
        _ => None,
    });
    match latest {
        Some(Some(line)) => run(model, line, effects),
        Some(None) => {
            open(model, View::Audit, effects);
            model.say(tr!("console-undo-in-audit-log"));
        }
        None => model.refuse(tr!("console-no-move-to-undo")),
    }
}

/// Returns the command line that ends the temporary change of `rebalance VERB ARGUMENTS`.
fn undo_line(verb: &str, arguments: &[String]) -> Option<Vec<String>> {
    let (queue, rest) = arguments.split_first().filter(|(queue, _)| !queue.starts_with('-'))?;
    match verb {
        "move" => {
            let agents = rest.iter().take_while(|word| !word.starts_with('-')).cloned();
            Some(["agent", "end-move"].map(str::to_owned).into_iter().chain(agents).collect())
        }
        "overflow" | "widen" if rest.iter().any(|word| word.starts_with("--for")) => {
            Some(["rebalance", "restore", queue.as_str()].map(str::to_owned).to_vec())
        }
        _ => None,
    }
}
