//! Key actions and the views in which they apply.
//!
//! Help and hints are generated from the same [table](super::bindings), and commands are described
//! by the CLI's own help, so they cannot diverge.

use cli::audit_log::shell_quote;
use i18n::{localise_static, tr};

use super::bindings::BINDINGS;
use crate::command_line::partial_command::{find_subcommand, translate_help};
use crate::components::key::KeyPress;
use crate::data::failover::Loss;
use crate::data::views::View;
use crate::state::demo::DemoFault;

/// The console views in which a key binding applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BindingScope {
    Anywhere,
    Lists,
    /// Sortable lists.
    SortableLists,
    /// The view with this name. Actions on a row also apply to that row's detail view.
    View(&'static str),
    /// The failover view, for any kind of loss.
    Loss,
    /// The failover view of a drill.
    Drill,
    /// The failover view of a drain.
    Drain,
    /// A campaign's page, or its row in the operations view.
    Campaign,
    /// The view of a command's plan.
    Plan,
    /// All views, in the demo console only.
    Demo,
}

/// The effect of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyAction {
    Go(usize),
    Help,
    CommandLine,
    /// Starts a global search.
    Find,
    Filter,
    Back,
    Quit,
    Suspend,
    Freeze,
    ShowOutcome,
    Redraw,
    Elevate,
    /// Executes the command whose plan is open.
    Execute,
    Open,
    Move(CursorMove),
    /// Scrolls the tables of a text view to the right by this many columns.
    ScrollSideways(isize),
    Mark,
    /// Marks all rows from the last marked row to the selected one.
    MarkRange,
    MarkAll,
    UnmarkAll,
    Sort,
    Reverse,
    /// Prepares the command that undoes the selected audit entry.
    Undo,
    /// Applies the selected rebalancing option.
    ApplyOption,
    /// Ends the latest move that the rebalancing view applied.
    UndoMove,
    /// Prepares the recommended first command for the selected alarm.
    FirstStep,
    /// Copies the row's id and, on repeated presses, its other fields. In a text view, copies the
    /// whole text.
    Copy,
    /// Copies all phases of a failover.
    CopyPhases,
    /// Toggles mouse capture.
    ToggleMouse,
    /// Opens the wall display view.
    WallDisplay,
    /// Starts the drill of the selected failure.
    Rehearse,
    /// Adds pairs of sites to the failure matrix, or removes them.
    TogglePairs,
    /// Scrolls the selected failure's weaknesses by this many.
    ScrollWeaknesses(isize),
    /// Opens the timeline of the past hours.
    Timeline,
    /// Moves through the timeline.
    MoveTimeline(TimelineMove),
    /// Opens the drill or the failover that is in progress.
    Failover,
    /// Opens the report of the drill or of the selected incident.
    Report,
    /// Starts a note on an incident.
    AddNote,
    /// Moves this many rows through an incident's timeline.
    MoveIncidentEvent(isize),
    /// Switches between the cluster and an island.
    ToggleIsland,
    /// Injects this fault into a site.
    InjectFault(DemoFault),
    /// Runs a command line template. `{one}` is the selected row, `{all}` the marked rows, and each
    /// `_` is filled in by the operator. `{queue}` is the queue of a contact list.
    Command(&'static str),
}

/// A cursor movement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CursorMove {
    Rows(isize),
    /// Moves the cursor by this many half screens.
    HalfScreens(isize),
    First,
    Last,
}

/// A navigation step in the timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimelineMove {
    /// Moves this many cells along the chart.
    Cells(i64),
    /// Zooms out.
    ZoomOut,
    /// Zooms in.
    ZoomIn,
    /// Toggles the list between contact events and higher-level events.
    ToggleContacts,
    /// Selects the queue this many rows further down for the chart.
    Queues(isize),
    /// Jumps to the time of the selected row.
    There,
    /// Jumps to the latest incident before the selected moment.
    PreviousIncident,
    /// Leaves the timeline and returns to the present.
    ReturnToPresent,
}

/// A key binding.
#[derive(Debug)]
pub(crate) struct KeyBinding {
    pub keys: &'static [KeyPress],
    pub on: BindingScope,
    pub action: KeyAction,
    /// A short label for hints.
    pub(crate) name: &'static str,
    /// A one-sentence description for help. Empty for commands, which use the CLI's help.
    pub(crate) help: &'static str,
}

impl KeyBinding {
    /// Returns the localised label for hints.
    pub(crate) fn name(&self) -> &'static str {
        match self.name {
            // The label "open" is translated as an adjective.
            "open" => tr!("key-open"),
            name => localise_static(name),
        }
    }

    /// Returns the help sentence. For a command it includes the command line, with `row` filled in
    /// if given.
    pub(crate) fn help_text(&self, row: Option<&str>) -> String {
        let KeyAction::Command(line) = self.action else {
            return localise_static(self.help).to_owned();
        };
        let row = row.map(shell_quote);
        let [one, all] = ["ROW", "ROWS"].map(|any| row.as_deref().unwrap_or(any));
        let shown = line
            .replace("{one}", one)
            .replace("{all}", all)
            .replace("{queue}", "QUEUE")
            .replace(" _", " …");
        format!("{}: `{shown}`", command_description(line))
    }

    pub(crate) fn applies_to(&self, view: &View) -> bool {
        match self.on {
            BindingScope::Anywhere | BindingScope::Demo => true,
            BindingScope::Lists => match self.action {
                KeyAction::Move(_) => *view != View::WallDisplay,
                KeyAction::Open => view.is_list() || *view == View::Overview,
                KeyAction::Copy => {
                    let is_text = matches!(view, View::Page(_) | View::Outcome(_));
                    view.is_list() || is_text || *view == View::Overview
                }
                KeyAction::ScrollSideways(_) => view.is_text(),
                KeyAction::Filter => view.is_list() || view.is_text(),
                _ => view.is_list(),
            },
            // Failover phases have a fixed order.
            BindingScope::SortableLists => view.is_list() && !matches!(view, View::Failover(_)),
            BindingScope::View(name) => {
                let acts_on_row = matches!(
                    self.action,
                    KeyAction::Command(_) | KeyAction::AddNote | KeyAction::Undo
                );
                view.name() == name
                    || acts_on_row && view.subject().is_some_and(|(list, _)| list == name)
            }
            BindingScope::Loss => matches!(view, View::Failover(_)),
            BindingScope::Drill => matches!(view, View::Failover(Loss::Drill(_))),
            BindingScope::Drain => matches!(view, View::Failover(Loss::Drain(_))),
            BindingScope::Campaign => {
                *view == View::Operations || matches!(view.subject(), Some(("campaigns", _)))
            }
            BindingScope::Plan => view.planned_command().is_some(),
        }
    }

    /// Returns the keys that trigger this action in `view`, excluding those shadowed by other
    /// bindings.
    pub(crate) fn keys_in(&self, view: &View) -> impl Iterator<Item = KeyPress> {
        let reaches = move |key: &KeyPress| {
            let first = find_binding(view, *key);
            first.is_some_and(|first| (first.on, first.action) == (self.on, self.action))
        };
        self.keys.iter().copied().filter(reaches)
    }
}

/// Looks up a key's binding in a view. View-specific bindings take precedence over global ones.
pub(crate) fn find_binding(view: &View, key: KeyPress) -> Option<&'static KeyBinding> {
    BINDINGS.iter().find(|action| action.keys.contains(&key) && action.applies_to(view))
}

/// Returns the bindings available in a view, view-specific ones first.
pub(crate) fn bindings_for(view: &View) -> impl Iterator<Item = &'static KeyBinding> {
    BINDINGS.iter().filter(move |action| action.keys_in(view).next().is_some())
}

/// Returns the CLI's description of a command.
fn command_description(line: &str) -> String {
    translate_help(find_subcommand(line.split(' ')).get_about())
}

/// A command line template with the selected or marked rows substituted.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FilledTemplate {
    pub words: Vec<String>,
    /// The words after the first placeholder that the operator must fill in. `None` if the line is
    /// complete.
    pub after_placeholder: Option<Vec<String>>,
}

/// Substitutes the `selected` and `marked` rows into a command line template. Returns `None` if the
/// template needs a row and none is selected.
pub(crate) fn fill_template(
    template: &str,
    selected: Option<&str>,
    marked: &[String],
) -> Option<FilledTemplate> {
    let (mut words, mut after_placeholder, mut last) = (Vec::new(), None, Vec::new());
    for word in template.split(' ') {
        match word {
            // A contact id can look like an option.
            "{one}" if selected?.starts_with('-') => {
                last = vec!["--".to_owned(), selected?.to_owned()]
            }
            "{one}" => words.push(selected?.to_owned()),
            "{all}" if marked.is_empty() => return None,
            "{all}" => words.extend(marked.iter().cloned()),
            "_" => _ = after_placeholder.get_or_insert_with(Vec::new),
            word => after_placeholder.as_mut().unwrap_or(&mut words).push(word.to_owned()),
        }
    }
    after_placeholder.as_mut().unwrap_or(&mut words).append(&mut last);
    Some(FilledTemplate { words, after_placeholder })
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use cli::Cli;
    use i18n::Language;

    use super::*;
    use crate::command_line::partial_command::commands;
    use crate::components::key::KeyPress::Char;

    #[test]
    fn every_bound_command_line_parses() {
        for action in BINDINGS {
            if let BindingScope::View(name) = action.on {
                let contacts = View::Contacts(String::new());
                let unserved = View::Found(vec!["--call-back".to_owned()]);
                let exists = View::MAIN
                    .iter()
                    .chain([&contacts, &unserved, &View::Timeline])
                    .any(|view| view.name() == name);
                assert!(exists, "there is no view {name}");
            }
            let KeyAction::Command(line) = action.action else { continue };
            let whole =
                line.replace("--to _", "--to x").replace("{queue}", "x").replace(" _", " 1h");
            let FilledTemplate { words, .. } =
                fill_template(&whole, Some("1"), &["anna".into(), "petro".into()]).expect("rows");
            let parsed = Cli::try_parse_from(std::iter::once("quorumcall".to_owned()).chain(words));
            assert!(parsed.is_ok(), "{line}: {parsed:?}");
            assert!(!command_description(line).is_empty(), "{line}");
        }
    }

    #[test]
    fn keys_and_commands_are_translated() {
        let check = || {
            let keys =
                BINDINGS.iter().map(|action| (action.name.to_owned(), action.help_text(None)));
            let names =
                BINDINGS.iter().map(|action| (action.name.to_owned(), action.name().into()));
            for (name, text) in keys.chain(names).chain(commands()) {
                let is_translated = text.contains(|c: char| c.is_alphabetic() && !c.is_ascii());
                assert!(is_translated, "{:?}: {name}: {text}", Language::current());
            }
        };
        Language::Ukrainian.scope(check);
        Language::Russian.scope(check);
    }

    #[test]
    fn bindings_do_not_conflict_within_a_view() {
        let losses = [Loss::Drill(3), Loss::Site("lviv".into()), Loss::Drain("lviv".into())];
        let others = [View::Contacts("billing".into()), View::Help];
        let others = losses.map(View::Failover).into_iter().chain(others);
        for view in View::MAIN.into_iter().chain(others) {
            for action in BINDINGS.iter().filter(|action| action.applies_to(&view)) {
                let reached: Vec<_> = action.keys_in(&view).collect();
                // In lists and texts, `/` filters instead of searching.
                let is_filter =
                    |key: &KeyPress| action.action == KeyAction::Find && *key == Char('/');
                let mut keys = action.keys.iter();
                let is_reached = keys.all(|key| reached.contains(key) || is_filter(key));
                assert!(is_reached, "{} in {}: {reached:?}", action.name, view.name());
            }
        }
        // A view-specific binding shadows a global one, which is then omitted from the hints.
        let plan = View::for_plan(vec!["site".into(), "drain".into(), "lviv".into()]);
        for (view, key, name) in [(plan, 'E', "execute"), (View::Timeline, 't', "now")] {
            let keys = bindings_for(&view).filter(|it| it.keys_in(&view).any(|it| it == Char(key)));
            assert_eq!(keys.map(|it| it.name).collect::<Vec<_>>(), [name]);
        }
    }

    #[test]
    fn template_without_row_is_not_filled() {
        assert_eq!(fill_template("site drain {one}", None, &[]), None);
        assert_eq!(fill_template("agent ready {all}", Some("anna"), &[]), None);
    }

    #[test]
    fn template_accepts_any_row_id() {
        let filled = |line, one| {
            let FilledTemplate { words, after_placeholder } =
                fill_template(line, Some(one), &[]).expect("a row");
            (words.join(" "), after_placeholder.map(|words| words.join(" ")))
        };
        let line = "contact move {one} --to _";
        assert_eq!(filled(line, "c1"), ("contact move c1 --to".into(), Some(String::new())));
        assert_eq!(filled(line, "-c"), ("contact move --to".into(), Some("-- -c".into())));
        assert_eq!(filled("contact remove {one}", "-c"), ("contact remove -- -c".into(), None));
    }
}
