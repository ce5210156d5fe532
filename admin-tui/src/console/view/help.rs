//! The help view, generated from the key and command tables. It lists the keys of the originating
//! view and row first, then all other keys and commands.

use language::{fixed, tr};

use super::{name, wallboard};
use crate::console::actions::{Action, On, bindings_for};
use crate::console::bindings::ACTIONS;
use crate::console::canvas::StyledLine;
use crate::console::key::KeyPress;
use crate::console::model::Model;
use crate::console::theme::Tone;
use crate::console::typed::commands;
use crate::console::views::View;

/// Returns general notes that apply to all keys and commands.
fn general_notes() -> [&'static str; 3] {
    [tr!("console-help-freshness"), tr!("console-help-commands"), tr!("console-help-prompt")]
}

/// Returns the view from which help was opened, and its selected row.
fn origin_view(model: &Model) -> (View, Option<String>) {
    let view = model.behind().cloned().unwrap_or(View::Wallboard);
    let row = match &view {
        View::Wallboard => model.spot.clone().or_else(|| wallboard::chosen(model)),
        // Rows in these views are moments and phases, not objects.
        View::Timeline | View::Failover(_) => None,
        list => model.list_state_for(list).selected.map(|id| (list.clone(), id)),
    };
    let row = row.map(|(list, id)| name(model, &list, &id).unwrap_or(id));
    (view, row.filter(|name| !name.is_empty()))
}

fn told(
    action: &Action,
    keys: impl Iterator<Item = KeyPress>,
    row: Option<&str>,
) -> StyledLine<'static> {
    let keys: Vec<_> = keys.map(KeyPress::name).collect();
    let (name, says) = (action.name(), action.says(row));
    (format!("  {:<14} {name:<13} {says}", keys.join(" ")).into(), Tone::Plain)
}

pub(super) fn lines(model: &Model) -> Vec<StyledLine<'static>> {
    let (view, row) = origin_view(model);
    let is_there = |action: &&Action| action.is_there(model);
    let (everywhere, here): (Vec<_>, Vec<_>) =
        bindings_for(&view).filter(is_there).partition(|action| action.on == On::Anywhere);
    let title = match &row {
        Some(row) => format!("{} {} {row}", view.title(), model.look.symbols().crumb),
        None => view.title(),
    };
    let heading = |title: &str| -> StyledLine<'static> { (title.to_owned().into(), Tone::Title) };
    let mut all = vec![heading(&title)];
    all.extend(here.into_iter().map(|it| told(it, it.keys_on(&view), row.as_deref())));
    all.push(heading(tr!("console-help-global")));
    all.extend(everywhere.into_iter().map(|it| told(it, it.keys_on(&view), None)));
    all.extend(general_notes().map(|line| (line.into(), Tone::Plain)));
    let mut last = String::new();
    for action in ACTIONS.iter().filter(is_there).filter(|action| !action.is_on(&view)) {
        let title = match action.on {
            On::Anywhere | On::Demonstration => tr!("console-help-global").to_owned(),
            On::Lists | On::Sorted => tr!("console-help-in-lists").to_owned(),
            On::View(view) => tr!("console-help-in-view", view = fixed(view)),
            On::Loss | On::Drill | On::Drain => {
                tr!("console-help-in-view", view = fixed("failover"))
            }
            On::Plan => tr!("console-help-in-plan").to_owned(),
        };
        if last != title {
            all.push(heading(&title));
            last = title;
        }
        all.push(told(action, action.keys.iter().copied(), None));
    }
    all.push(heading(tr!("console-help-command-list")));
    let told = |(name, about)| (format!("  {name:<28} {about}").into(), Tone::Plain);
    all.extend(commands().into_iter().map(told));
    all
}
