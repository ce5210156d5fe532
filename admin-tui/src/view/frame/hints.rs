//! The bottom line: the input line with its suggestions, a notice, or key hints.

use std::ops::Range;
use std::time::Duration;

use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use crate::command_line::partial_command::{console_command, expected_value, suggestions};
use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, is_compact};
use crate::components::pane::Pane;
use crate::components::rich_text::{RichText, cells, key_hint, rich};
use crate::components::text_input::TextInput;
use crate::components::theme::Tone;
use crate::data::views::{UNSERVED_COMMAND, View};
use crate::keymap::actions::{
    BindingScope, CursorMove, KeyAction, KeyBinding, TimelineMove, bindings_for,
};
use crate::state::advice::{meaning, recommended_command};
use crate::state::completion;
use crate::state::model::{InputLine, Model, Notice, Severity};
use crate::view::banner::{body_area, is_no_quorum_screen};
use crate::view::overview;

/// How long a running command's latest message displaces key hints.
const MESSAGE_DISPLAY_TIME: Duration = Duration::from_secs(5);
/// Maximum length of the view name in the back-key hint.
const BACK_LABEL_MAX: u16 = 16;
/// The column at which a suggestion's description starts, unless its name is longer.
const DESCRIPTION_COLUMN: u16 = 18;

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model) {
    let Rect { width, height, .. } = canvas.area;
    if let Some(InputLine::Command(input, _)) = &model.input {
        draw_suggestions(&mut canvas.clipped(body_area(model)), model, input);
    }
    let line = &mut canvas.region(1, height - 1, width - 2, 1);
    match (&model.input, &model.notice) {
        (Some(InputLine::Filter(input)), _) => {
            line.draw_input_line(0, "/", input.before_cursor(), input.text())
        }
        (Some(InputLine::Command(input, _)), _) => {
            line.draw_input_line(0, ":", input.before_cursor(), input.text())
        }
        (None, Some(notice)) => draw_notice(line, model, notice),
        (None, None) => draw_hints(line, model),
    }
}

/// Draws the completions, and the reason why the last line was rejected, at the canvas's bottom.
fn draw_suggestions(canvas: &mut Canvas<'_>, model: &Model, input: &TextInput) {
    let typed = input.before_cursor();
    let objects = |value: &str| completion::candidates(model, value);
    let mut found =
        console_command(typed).map_or_else(|| suggestions(typed, objects), |own| vec![own]);
    if found.is_empty() {
        found.extend(expected_value(typed));
    }
    let (area, frame) = (canvas.area, if is_compact(model.size) { 0 } else { 2 });
    found.truncate(usize::from(
        area.height.saturating_sub(frame + u16::from(model.notice.is_some())),
    ));
    let line = |(name, about): (String, String)| {
        let padding = " ".repeat(DESCRIPTION_COLUMN.saturating_sub(cells(&name)).max(2).into());
        rich(name, Tone::Key).and(padding + &about, Tone::Dim)
    };
    let rejection = model.notice.as_ref().map(|notice| rich(&notice.text, Tone::Warning));
    let lines: Vec<_> = found.into_iter().map(line).chain(rejection).collect();
    if lines.is_empty() {
        return;
    }
    let height = lines.len() as u16 + frame;
    let area = Rect { y: area.bottom() - height, height, ..area };
    canvas.fade();
    canvas.clipped(area).clear();
    let pane = Pane::new(tr!("console-pane-command")).focused(true);
    match frame {
        0 => canvas.clipped(area).put_lines(&lines),
        _ => pane
            .summary(key_hint("Tab", tr!("console-hint-complete")))
            .draw(canvas, area)
            .put_lines(&lines),
    }
}

fn draw_notice(canvas: &mut Canvas<'_>, model: &Model, notice: &Notice) {
    let tone = match notice.severity {
        Severity::Info if notice.has_details => Tone::Good,
        Severity::Info => Tone::Plain,
        Severity::Rejected => Tone::Warning,
        Severity::Unknown => Tone::Critical,
    };
    let width = canvas.area.width;
    let details = notice
        .has_details
        .then(|| rich("  ", Tone::Dim).then(key_hint("v", tr!("console-show-full"))));
    let details = details.unwrap_or_default();
    let end = canvas.text(0, 0, width.saturating_sub(details.width()), &notice.text, tone);
    let (end, fixed) = (canvas.put(end, 0, &details), fixed_hints(model));
    if end + 2 + fixed.width() <= width {
        if !notice.has_details {
            draw_view_hints(canvas, end + 3..width - fixed.width() - 2, model);
        }
        canvas.put_right(width, 0, &fixed);
    }
}

/// Returns the key hints that are always visible: back or quit, and help.
fn fixed_hints(model: &Model) -> RichText {
    let is_narrow = is_compact(model.size);
    let help = key_hint("?", localise_static("help"));
    let hints = match model.previous_view() {
        _ if !model.list_state().filter.is_empty() => {
            vec![key_hint("Esc", tr!("console-clear-filter")), help]
        }
        None if is_narrow => vec![help],
        None => vec![help, key_hint("q", localise_static("quit"))],
        Some(view) => {
            let title =
                Some(view.title()).filter(|title| !is_narrow && cells(title) <= BACK_LABEL_MAX);
            vec![key_hint("Esc", title.as_deref().unwrap_or(localise_static("back"))), help]
        }
    };
    RichText::join(hints, "  ")
}

fn draw_hints(canvas: &mut Canvas<'_>, model: &Model) {
    let (width, fixed) = (canvas.area.width, fixed_hints(model));
    let mut x = match model.tasks() {
        [] => 0,
        // Give immediate feedback for a key press, before the plan arrives.
        [.., task] if model.now.saturating_sub(task.last_message_at) < MESSAGE_DISPLAY_TIME => {
            let label = tr!("console-task-running", task = task.status_text());
            canvas.text(0, 0, width / 2, &label, Tone::Good) + 2
        }
        tasks => {
            let label = tr!("console-tasks-running", count = tasks.len());
            canvas.put(0, 0, &rich(label, Tone::Good).and(" 6", Tone::Key)) + 2
        }
    };
    let end = width.saturating_sub(fixed.width() + 2);
    if let Some(advice) = alarm_advice(model) {
        x = canvas.region(0, 0, end, 1).put(x, 0, &advice) + 2;
    } else {
        x = draw_view_hints(canvas, x..end, model);
    }
    let branded = fixed.clone().and("  Quorumcall", Tone::Title);
    let has_room = width >= TWO_COLUMN_WIDTH_MIN && x + branded.width() <= width;
    canvas.put_right(width, 0, if has_room { &branded } else { &fixed });
}

/// Draws the view's hints that fit in `columns`. Returns the next free column.
fn draw_view_hints(canvas: &mut Canvas<'_>, columns: Range<u16>, model: &Model) -> u16 {
    let mut x = columns.start;
    for hint in view_hints(model) {
        if x + hint.width() > columns.end {
            break;
        }
        x = canvas.put(x, 0, &hint) + 2;
    }
    x
}

/// Returns the suggested command and the explanation for the alarm selected on the overview, or
/// `None` if no alarm is selected or this release does not know its kind.
fn alarm_advice(model: &Model) -> Option<RichText> {
    let alarm = overview::selected_alarm(model)?;
    let command = recommended_command(model, &alarm)?.replace(" _", " …");
    Some(
        rich("d ", Tone::Key)
            .and(command, Tone::Title)
            .and(format!("  {}", meaning(model, &alarm)), Tone::Dim),
    )
}

/// Returns the hints for the open view's keys, most useful first.
fn view_hints(model: &Model) -> Vec<RichText> {
    let view = model.view();
    let available = bindings_for(view).filter(|binding| binding.is_available(model));
    let mut ranked: Vec<_> =
        available.filter_map(|binding| Some((hint_rank(model, binding)?, binding))).collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    let hint = |(_, binding): (u8, &KeyBinding)| {
        Some(key_hint(&binding.keys_in(view).next()?.name(), binding.name()))
    };
    ranked.into_iter().filter_map(hint).collect()
}

/// Returns the position of a binding's hint, or `None` if only the help lists the binding.
fn hint_rank(model: &Model, binding: &KeyBinding) -> Option<u8> {
    use KeyAction::{
        CommandLine, Copy, Elevate, Failover, Filter, Find, Go, InjectFault, Move, MoveTimeline,
        Open, Timeline, WallDisplay,
    };
    let is_overview = *model.view() == View::Overview;
    let has_single_points = model.resilience.single_points(model.now) > Some(0);
    match binding.action {
        // The wall display is unattended.
        _ if *model.view() == View::WallDisplay => None,
        Copy | Move(CursorMove::Rows(_)) if is_no_quorum_screen(model) => Some(0),
        Go(at) if is_no_quorum_screen(model) => {
            matches!(View::MAIN[at], View::Nodes | View::Alarms).then_some(1)
        }
        Timeline | CommandLine if is_no_quorum_screen(model) => Some(2),
        _ if is_no_quorum_screen(model) => None,
        KeyAction::ToggleIsland => Some(0),
        InjectFault(_) => is_overview.then_some(0),
        Failover => (is_overview && model.site_outage.loss().is_some()).then_some(1),
        // There are no rows before the first snapshot.
        Open => model.dashboard().map(|_| if is_overview { 1 } else { 3 }),
        Move(_) => matches!(binding.on, BindingScope::View(_)).then_some(5),
        MoveTimeline(
            TimelineMove::Cells(-1 | 1)
            | TimelineMove::Queues(1)
            | TimelineMove::PreviousIncident
            | TimelineMove::ReturnToPresent
            | TimelineMove::ZoomIn
            | TimelineMove::ZoomOut,
        ) => Some(1),
        Find => Some(if is_overview { 3 } else { 7 }),
        Filter => Some(3),
        CommandLine | Elevate => Some(4),
        Timeline if *model.view() == View::Incidents => Some(2),
        KeyAction::MoveIncidentEvent(_) | KeyAction::ScrollWeaknesses(_) => None,
        Go(at) if View::MAIN[at] == *model.view() => None,
        Go(at) if View::MAIN[at] == View::Resilience && is_overview && has_single_points => Some(1),
        // These tabs are the first to be scrolled out of the tab bar.
        Go(at) if matches!(View::MAIN[at], View::Resilience | View::Services) => match model.view()
        {
            View::Overview | View::Resilience | View::Services => Some(4),
            View::Sites | View::Nodes => Some(2),
            _ => None,
        },
        Timeline => is_overview.then_some(4),
        WallDisplay => is_overview.then_some(6),
        Copy => (!is_overview).then_some(6),
        KeyAction::Sort => Some(5),
        KeyAction::Command(UNSERVED_COMMAND) => Some(8),
        _ if matches!(
            binding.on,
            BindingScope::Anywhere | BindingScope::Lists | BindingScope::SortableLists
        ) =>
        {
            None
        }
        _ => Some(2),
    }
}
