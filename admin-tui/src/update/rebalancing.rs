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

/// Ends the latest move that this console applied, with the usual plan and confirmation. A change to
/// a queue's routing is undone from its audit entry, which has the earlier configuration.
pub(super) fn undo_move(model: &mut Model, effects: &mut Vec<Effect>) {
    let mut applied = model.outcomes.iter().rev().filter(|outcome| outcome.failure.is_none());
    let latest = applied.find_map(|outcome| match &outcome.line[..] {
        [noun, verb, _queue, rest @ ..]
            if noun == "rebalance" && matches!(verb.as_str(), "move" | "overflow" | "widen") =>
        {
            Some((verb == "move", rest.to_vec()))
        }
        _ => None,
    });
    match latest {
        Some((true, words)) => {
            let agents = words.into_iter().take_while(|word| !word.starts_with('-'));
            let line = ["agent", "end-move"].map(str::to_owned).into_iter().chain(agents);
            run(model, line.collect(), effects);
        }
        Some((false, _)) => {
            open(model, View::Audit, effects);
            model.say(tr!("console-undo-in-audit-log"));
        }
        None => model.refuse(tr!("console-no-move-to-undo")),
    }
}
