//! The help view, generated from the key and command tables. It lists the actions of the originating
//! view and row. Expanded or filtered, it also explains all other keys and commands.

use i18n::{localise_static, tr};

use super::page::text_area;
use super::{display_name, overview};
use crate::command_line::partial_command::commands;
use crate::components::canvas::StyledLine;
use crate::components::key::KeyPress;
use crate::components::rich_text::cells;
use crate::components::theme::Tone;
use crate::components::wrap::wrap;
use crate::data::views::View;
use crate::keymap::actions::{BindingScope, KeyAction, KeyBinding, bindings_for};
use crate::keymap::bindings::BINDINGS;
use crate::state::model::Model;

/// The narrowest column in which an explanation is wrapped.
const EXPLANATION_WIDTH_MIN: u16 = 30;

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
        View::Timeline | View::Failover(_) if view.subject().is_none() => None,
        page if page.subject().is_some() => {
            return (view.clone(), view.subject().map(|(_, id)| id.to_owned()));
        }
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

fn padded(text: &str, width: u16) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(cells(text)).into()))
}

/// Lays out keys, names and explanations in three columns. An explanation wraps within its column
/// unless the screen is too narrow.
fn action_table(
    model: &Model,
    view: &View,
    actions: &[&KeyBinding],
    row: Option<&str>,
) -> Vec<StyledLine<'static>> {
    let keys = |it: &KeyBinding| it.keys_in(view).map(KeyPress::name).collect::<Vec<_>>().join(" ");
    let keys_width = actions.iter().map(|it| cells(&keys(it)) + 2).max().unwrap_or(0);
    let name_width = actions.iter().map(|it| cells(it.name()) + 2).max().unwrap_or(0);
    let indent = 2 + keys_width + name_width;
    let room = text_area(model).width.saturating_sub(indent);
    let room = if room < EXPLANATION_WIDTH_MIN { usize::MAX } else { room.into() };
    let mut lines = Vec::new();
    for action in actions {
        let mut lead =
            format!("  {}{}", padded(&keys(action), keys_width), padded(action.name(), name_width));
        for text in wrap(&action.help_text(row), room, "") {
            let lead = std::mem::replace(&mut lead, padded("", indent));
            lines.push(((lead + &text).into(), Tone::Plain));
        }
    }
    lines
}

fn hints(view: &View, bindings: &[&KeyBinding]) -> Vec<String> {
    let hint =
        |it: &&KeyBinding| Some(format!("{} {}", it.keys_in(view).next()?.name(), it.name()));
    bindings.iter().filter_map(hint).collect()
}

/// Lays out `hints` in as many columns of `width` cells as fit.
fn key_grid(model: &Model, hints: &[String], width: u16) -> Vec<StyledLine<'static>> {
    let columns = (model.size.0.saturating_sub(6) / width).clamp(1, 6);
    let row = |hints: &[String]| {
        let cell = |hint: &String| padded(hint, width);
        (
            format!("  {}", hints.iter().map(cell).collect::<String>().trim_end()).into(),
            Tone::Accent,
        )
    };
    hints.chunks(columns.into()).map(row).collect()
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
    if !model.page.is_expanded && model.list_state().filter.is_empty() {
        let is_brief = |it: &&KeyBinding| {
            matches!(it.on, BindingScope::Lists | BindingScope::SortableLists)
                && it.action != KeyAction::Open
        };
        let (in_lists, mut actions): (Vec<_>, Vec<_>) =
            view_specific.into_iter().partition(is_brief);

        actions.sort_by_key(|it| it.on == BindingScope::Demo);
        all.extend(action_table(model, &view, &actions, row.as_deref()));
        // The tab bar shows the digits' tabs, but often has no room for the later ones.
        let global: Vec<_> = everywhere
            .into_iter()
            .filter(|it| !matches!(it.action, KeyAction::Go(0..=9) | KeyAction::Help))
            .collect();
        let (in_lists, global) = (hints(&view, &in_lists), hints(&view, &global));
        let width = in_lists.iter().chain(&global).map(|hint| cells(hint) + 2).max().unwrap_or(1);
        all.extend(key_grid(model, &in_lists, width));
        all.push(heading(tr!("console-help-global")));
        all.extend(key_grid(model, &global, width));
        all.extend(model.welcome.iter().map(|line| (line.clone().into(), Tone::Plain)));
        all.push((tr!("console-help-expand").into(), Tone::Dim));
        return all;
    }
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
            BindingScope::Campaign => {
                tr!("console-help-in-view", view = localise_static("operations"))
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
