//! The help view, generated from the key and command tables. It lists the keys of the originating
//! view and row first, then all other keys and commands.

use i18n::{localise_static, tr};

use super::{display_name, overview};
use crate::command_line::partial_command::commands;
use crate::components::canvas::StyledLine;
use crate::components::key::KeyPress;
use crate::components::theme::Tone;
use crate::data::views::View;
use crate::keymap::actions::{BindingScope, KeyBinding, bindings_for};
use crate::keymap::bindings::BINDINGS;
use crate::state::model::Model;

/// Returns general notes that apply to all keys and commands.
fn general_notes() -> [&'static str; 3] {
    [tr!("console-help-freshness"), tr!("console-help-commands"), tr!("console-help-prompt")]
}

/// Returns the view from which help was opened, and its selected row.
fn origin_view(model: &Model) -> (View, Option<String>) {
    let view = model.previous_view().cloned().unwrap_or(View::Overview);
    let row = match &view {
        View::Overview => model.overview_cursor.clone().or_else(|| overview::selected_row(model)),
        // Rows in these views are moments and phases, not objects.
        View::Timeline | View::Failover(_) => None,
        list => model.list_state_for(list).selected.map(|id| (list.clone(), id)),
    };
    let row = row.map(|(list, id)| display_name(model, &list, &id).unwrap_or(id));
    (view, row.filter(|name| !name.is_empty()))
}

fn binding_line(
    action: &KeyBinding,
    keys: impl Iterator<Item = KeyPress>,
    row: Option<&str>,
) -> StyledLine<'static> {
    let keys: Vec<_> = keys.map(KeyPress::name).collect();
    let (name, help) = (action.name(), action.help_text(row));
    (format!("  {:<14} {name:<14} {help}", keys.join(" ")).into(), Tone::Plain)
}

pub(super) fn lines(model: &Model) -> Vec<StyledLine<'static>> {
    let (view, row) = origin_view(model);
    let is_available = |action: &&KeyBinding| action.is_available(model);
    let (everywhere, view_specific): (Vec<_>, Vec<_>) = bindings_for(&view)
        .filter(is_available)
        .partition(|action| action.on == BindingScope::Anywhere);
    let title = match &row {
        Some(row) => format!("{} › {row}", view.title()),
        None => view.title(),
    };
    let heading = |title: &str| -> StyledLine<'static> { (title.to_owned().into(), Tone::Title) };
    let mut all = vec![heading(&title)];
    all.extend(
        view_specific.into_iter().map(|it| binding_line(it, it.keys_in(&view), row.as_deref())),
    );
    all.push(heading(tr!("console-help-global")));
    all.extend(everywhere.into_iter().map(|it| binding_line(it, it.keys_in(&view), None)));
    all.extend(general_notes().map(|line| (line.into(), Tone::Plain)));
    all.extend(model.welcome.iter().map(|line| (line.clone().into(), Tone::Plain)));
    let mut last = String::new();
    for action in BINDINGS.iter().filter(is_available).filter(|action| !action.applies_to(&view)) {
        let title = match action.on {
            BindingScope::Anywhere | BindingScope::Demo => tr!("console-help-global").to_owned(),
            BindingScope::Lists | BindingScope::SortableLists => {
                tr!("console-help-in-lists").to_owned()
            }
            BindingScope::View(view) => tr!("console-help-in-view", view = localise_static(view)),
            BindingScope::Loss | BindingScope::Drill | BindingScope::Drain => {
                tr!("console-help-in-view", view = localise_static("failover"))
            }
            BindingScope::Plan => tr!("console-help-in-plan").to_owned(),
        };
        if last != title {
            all.push(heading(&title));
            last = title;
        }
        all.push(binding_line(action, action.keys.iter().copied(), None));
    }
    all.push(heading(tr!("console-help-command-list")));
    let to_line = |(name, about)| (format!("  {name:<28} {about}").into(), Tone::Plain);
    all.extend(commands().into_iter().map(to_line));
    all
}
