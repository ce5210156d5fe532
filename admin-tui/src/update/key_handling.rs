//! Key handling: text input, prompts, and shortcuts that start commands.

use std::time::Duration;

use cli::audit_log::shell_quote;
use i18n::tr;

use super::demo::inject_fault;
use super::dialog::on_answer_key;
use super::navigation::{
    close_view, go, go_back, move_cursor, navigate_timeline, open, open_selected, open_timeline,
    reject_without_row, row_under_cursor, sort,
};
use super::{first_step, incidents, marks, rebalancing, resilience};
use crate::command_line::partial_command;
use crate::command_line::prompt::{self, PromptLine};
use crate::components::key::KeyPress;
use crate::components::layout;
use crate::components::text_input::TextInput;
use crate::data::failover::{LAST_DRILL, Loss};
use crate::data::outage::current_outage;
use crate::data::views::View;
use crate::keymap::actions::{self, FilledTemplate, KeyAction};
use crate::state::completion;
use crate::state::message::Effect;
use crate::state::model::{CommandPrompt, InputLine, Model, PromptAnswer, RecalledCommand};
use crate::view;

/// How long keystrokes are buffered after a confirmation, in case the command then prompts for a
/// reason.
const REASON_PROMPT_TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) fn on_key(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    // Keys must not act on what the operator cannot see.
    if layout::is_too_small(model.size) {
        if matches!(key.shortcut(), KeyPress::Char('q') | KeyPress::Ctrl('c')) {
            quit(model, effects);
        }
        return;
    }
    if is_prompt_visible(model) {
        return on_answer_key(model, key, effects);
    }
    let asks_why = |agreed: Duration| model.now.saturating_sub(agreed) < REASON_PROMPT_TIMEOUT;
    if model.input.is_none() && model.reason_expected_at.is_some_and(asks_why) {
        return model.type_ahead.push(key);
    }
    match model.input.take() {
        Some(InputLine::Filter(typing)) => on_filter_key(model, typing, key),
        Some(InputLine::Command(typing, back)) => on_prompt_key(model, typing, back, key, effects),
        None => on_shortcut(model, key.shortcut(), effects),
    }
}

/// Returns whether a visible prompt is awaiting an answer.
pub(super) fn is_prompt_visible(model: &Model) -> bool {
    let is_seen = |question: &CommandPrompt| question.shown_at.is_some();
    model.input.is_none() && model.prompts.front().is_some_and(is_seen)
}

pub(super) fn on_paste(model: &mut Model, text: &str) {
    if layout::is_too_small(model.size) {
        return;
    }
    if is_prompt_visible(model) {
        let reason = model.prompts.front_mut().and_then(|question| question.reason.as_mut());
        if let Some(field) = reason.filter(|field| field.has_focus) {
            return field.input.paste(text);
        }
        let answer = model.prompts.front_mut().map(|question| &mut question.answer);
        if let Some(PromptAnswer::Text(typing) | PromptAnswer::Secret(typing)) = answer {
            typing.paste(text);
        }
        return;
    }
    match model.input.take() {
        Some(InputLine::Filter(mut typing)) => {
            typing.paste(text);
            apply_filter(model, typing);
        }
        Some(InputLine::Command(mut typing, back)) => {
            typing.paste(text);
            model.input = Some(InputLine::Command(typing, back));
        }
        None => {}
    }
}

/// Replays the keystrokes buffered since the last confirmation, once the prompt for a reason
/// appears.
pub(super) fn replay_type_ahead(model: &mut Model, effects: &mut Vec<Effect>) {
    let is_next = is_prompt_visible(model) && model.last_answered.is_some();
    if !is_next && model.last_answered.is_some() {
        return;
    }
    model.reason_expected_at = None;
    let ahead = std::mem::take(&mut model.type_ahead);
    let is_text = |question: &CommandPrompt| matches!(question.answer, PromptAnswer::Text(_));
    if is_next && model.prompts.front().is_some_and(is_text) {
        ahead.into_iter().for_each(|key| on_key(model, key, effects));
    }
}

fn on_filter_key(model: &mut Model, mut typing: TextInput, key: KeyPress) {
    match key {
        KeyPress::Enter => return,
        KeyPress::Esc => typing = TextInput::default(),
        key => _ = typing.on_key(key),
    }
    apply_filter(model, typing);
    if key == KeyPress::Esc {
        model.input = None;
    }
}

/// Filters the list by the typed text and moves the cursor to the first row.
fn apply_filter(model: &mut Model, input: TextInput) {
    let mut place = model.list_state();
    place.filter = input.text().to_owned();
    (place.selected, place.selected_index, place.top, place.mark_all_pending) = (None, 0, 0, false);
    model.page.scroll = 0;
    model.set_list_state(place);
    model.input = Some(InputLine::Filter(input));
}

fn on_prompt_key(
    model: &mut Model,
    mut typing: TextInput,
    mut back: Option<RecalledCommand>,
    key: KeyPress,
    effects: &mut Vec<Effect>,
) {
    match key {
        KeyPress::Esc | KeyPress::Ctrl('c') => return,
        KeyPress::Enter if jump_to_missing_value(&mut typing) => {}
        KeyPress::Enter => {
            let text = typing.text().trim().to_owned();
            if !text.is_empty() && !execute_line(model, &text, effects) {
                // Keep the line so that the operator can correct it.
                model.input = Some(InputLine::Command(typing, back));
            }
            return;
        }
        KeyPress::Tab => {
            let objects = |value: &str| completion::candidates(model, value);
            if let Some((word, _)) =
                partial_command::suggestions(typing.before_cursor(), objects).first()
            {
                let prefix = typing.before_cursor().rsplit(' ').next().unwrap_or_default().len();
                typing.paste(&word[prefix.min(word.len())..]);
                typing.on_key(KeyPress::Char(' '));
            }
            jump_to_missing_value(&mut typing);
        }
        KeyPress::Up => {
            let history_index =
                back.as_ref().map_or(model.history.len(), |back| back.history_index);
            if let Some((history_index, line)) = history_index
                .checked_sub(1)
                .and_then(|history_index| Some((history_index, model.history.get(history_index)?)))
            {
                let draft = back.map_or(typing, |back| back.draft);
                back = Some(RecalledCommand { history_index, draft });
                typing = TextInput::new(line.clone());
            }
        }
        KeyPress::Down => {
            if let Some(RecalledCommand { history_index, draft }) = back.take() {
                match model.history.get(history_index + 1) {
                    Some(line) => {
                        typing = TextInput::new(line.clone());
                        back = Some(RecalledCommand { history_index: history_index + 1, draft });
                    }
                    None => typing = draft,
                }
            }
        }
        key => {
            typing.on_key(partial_command::transliterate_key(typing.before_cursor(), key));
        }
    }
    model.input = Some(InputLine::Command(typing, back));
    completion::request_agents(model, effects);
}

/// Moves the cursor to the end of the command line if its last option lacks a value. Returns
/// `false` if no value is missing, or if an earlier one is.
fn jump_to_missing_value(input: &mut TextInput) -> bool {
    let continues = input.before_cursor().len() < input.text().len()
        && partial_command::lacks_value(input.text())
        && !partial_command::lacks_value(input.before_cursor());
    if continues {
        input.on_key(KeyPress::End);
        input.on_key(KeyPress::Char(' '));
    }
    continues
}

/// Executes a typed line. Returns `false` if it does not parse.
pub(super) fn execute_line(model: &mut Model, text: &str, effects: &mut Vec<Effect>) -> bool {
    let line = match prompt::parse(text) {
        Ok(line) => line,
        Err(why) => {
            model.refuse(why);
            return false;
        }
    };
    model.notice = None;
    model.push_history(text);
    match line {
        PromptLine::Go(View::Timeline) => open_timeline(model, effects),
        // Help is opened on top of the current view, whose keys it lists first.
        PromptLine::Go(View::Help) => open(model, View::Help, effects),
        PromptLine::Go(view) => go(model, view, effects),
        PromptLine::Quit => quit(model, effects),
        PromptLine::Theme(theme) => model.appearance.theme = theme,
        PromptLine::Elevate(duration, reason) => {
            model.elevation_reason = Some(reason.clone());
            effects.push(Effect::Elevate(duration, reason));
        }
        PromptLine::DropElevation => match model.elevation.take() {
            Some(elevated) => {
                effects.push(Effect::DropElevation(elevated.number));
                model.say(tr!("console-write-access-dropped"));
            }
            None => model.say(tr!("console-already-read-only")),
        },
        PromptLine::Find(words) => start_search(model, words, effects),
        PromptLine::Read(words) => open(model, View::Page(vec![words]), effects),
        PromptLine::Once(words) => start_command(model, words, effects),
        PromptLine::Change(words) => run(model, words, effects),
    }
    true
}

/// Starts a search, even if it repeats the previous one.
fn start_search(model: &mut Model, args: Vec<String>, effects: &mut Vec<Effect>) {
    if matches!(model.view(), View::Found(_)) {
        model.pop_view();
    }
    model.search = None;
    open(model, View::Found(args), effects);
}

/// Runs a mutating command if the session has write access. Otherwise shows the command's dry-run
/// plan, which needs no write access.
pub(super) fn run(model: &mut Model, args: Vec<String>, effects: &mut Vec<Effect>) {
    if !can_run_command(model, &args) && partial_command::supports_dry_run(&args) {
        open(model, View::for_plan(args), effects);
        model.say(tr!("console-read-only-plan"));
    } else if !can_run_command(model, &args) {
        reject_read_only(model);
    } else if model.tasks().iter().any(|task| task.line == args) {
        model.refuse(tr!("console-plan-pending"));
    } else {
        start_command(model, args, effects);
    }
}

/// Reports that the session is read-only.
fn reject_read_only(model: &mut Model) {
    model.refuse(tr!("console-read-only"));
}

/// Returns whether the session may run a command. Acknowledgements, notes and waiting change no
/// routing, and so need no elevation.
fn can_run_command(model: &Model, args: &[String]) -> bool {
    let command: Vec<_> = args.iter().take(2).map(String::as_str).collect();
    model.elevation_left_ms().is_some()
        || matches!(
            command[..],
            ["alarm", "acknowledge" | "ack"] | ["incident", "note"] | ["node", "wait"]
        )
}

/// Starts the command whose plan is open. The command shows a fresh plan and asks for confirmation.
pub(super) fn execute_plan(model: &mut Model, effects: &mut Vec<Effect>) {
    if let Some(words) = model.view().planned_command() {
        close_view(model, effects);
        run(model, words, effects);
    }
}

fn start_command(model: &mut Model, words: Vec<String>, effects: &mut Vec<Effect>) {
    marks::unfreeze(model);
    let task = model.start_task(words.clone());
    let line = words.join(" ");
    let asks_at_once = line.starts_with("alarm ") || line.starts_with("drill run ");
    if asks_at_once && !model.has_reason(task) {
        // These commands prompt at once for a note, reason or duration, so start buffering keys
        // now.
        (model.last_answered, model.reason_expected_at) = (Some(task), Some(model.now));
    }
    let elevation = model.elevation.map_or(0, |elevated| elevated.number);
    // A drill's reason is printed in its report, so it must be the drill's own.
    let reason = model.elevation_reason.clone().filter(|_| !line.starts_with("drill run "));
    effects.push(Effect::Run { task, line: words, elevation, reason });
}

fn on_shortcut(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    let action =
        actions::find_binding(model.view(), key).filter(|action| action.is_available(model));
    let Some(action) = action else { return };
    model.notice = None;
    model.quit_requested &= action.action == KeyAction::Quit;
    model.copied = model.copied.take().filter(|_| action.action == KeyAction::Copy);
    match action.action {
        KeyAction::Go(at) => go(model, View::MAIN[at].clone(), effects),
        KeyAction::Help if *model.view() == View::Help => {
            (model.page.is_expanded, model.page.scroll) = (!model.page.is_expanded, 0)
        }
        KeyAction::Help => open(model, View::Help, effects),
        KeyAction::CommandLine => {
            model.input = Some(InputLine::Command(TextInput::default(), None))
        }
        KeyAction::Find => model.input = Some(InputLine::Command(TextInput::new("find "), None)),
        KeyAction::Execute if model.elevation_left_ms().is_some() => execute_plan(model, effects),
        KeyAction::Elevate | KeyAction::Execute => {
            model.input = Some(InputLine::Command(TextInput::new("elevate 15m "), None));
        }
        KeyAction::Filter => {
            model.input = Some(InputLine::Filter(TextInput::new(model.list_state().filter)))
        }
        KeyAction::Back => go_back(model, effects),
        KeyAction::Quit => quit(model, effects),
        KeyAction::Suspend => effects.push(Effect::Suspend),
        KeyAction::Freeze => model.toggle_freeze(),
        KeyAction::Redraw => effects.push(Effect::Redraw),
        KeyAction::ShowOutcome => show_outcome(model, effects),
        KeyAction::Open => open_selected(model, effects),
        KeyAction::Move(step) => move_cursor(model, step),
        KeyAction::ScrollSideways(columns) => {
            let scrolled = model.page.scroll_right.saturating_add_signed(columns);
            model.page.scroll_right = scrolled.min(view::page_overflow(model));
        }
        KeyAction::Mark => marks::toggle_mark(model),
        KeyAction::MarkRange => marks::mark_range(model),
        KeyAction::MarkAll => marks::mark_all(model),
        KeyAction::UnmarkAll => marks::clear(model),
        KeyAction::Sort | KeyAction::Reverse => sort(model, action.action == KeyAction::Reverse),
        KeyAction::Undo => undo(model, effects),
        KeyAction::FirstStep => first_step::prepare(model, effects),
        KeyAction::Copy => copy(model, effects),
        KeyAction::CopyPhases => {
            let text = view::phases_text(model);
            copy_text(model, text, effects);
        }
        KeyAction::ToggleMouse => {
            model.captures_mouse = !model.captures_mouse;
            effects.push(Effect::CaptureMouse(model.captures_mouse));
            model.say(match model.captures_mouse {
                true => tr!("console-mouse-selects-rows"),
                false => tr!("console-mouse-selects-text"),
            });
        }
        KeyAction::Command(line) => run_or_prefill_command(model, line, effects),
        KeyAction::InjectFault(mishap) => inject_fault(model, mishap, effects),
        KeyAction::WallDisplay => open(model, View::WallDisplay, effects),
        KeyAction::Timeline => open_timeline(model, effects),
        KeyAction::MoveTimeline(travel) => navigate_timeline(model, travel, effects),
        KeyAction::Failover => {
            let loss = model.latest().and_then(current_outage).unwrap_or(Loss::Drill(LAST_DRILL));
            open(model, View::Failover(loss), effects);
        }
        KeyAction::ApplyOption => rebalancing::apply_selected(model, effects),
        KeyAction::UndoMove => rebalancing::undo_move(model, effects),
        KeyAction::Rehearse => resilience::rehearse_selected(model, effects),
        KeyAction::TogglePairs => resilience::toggle_pairs(model),
        KeyAction::ScrollWeaknesses(rows) => resilience::scroll_weaknesses(model, rows),
        KeyAction::AddNote => incidents::start_note(model),
        KeyAction::MoveIncidentEvent(rows) => model.incidents.move_cursor(rows),
        KeyAction::ToggleIsland => effects.push(Effect::ToggleIsland),
        KeyAction::Report if *model.view() == View::Incidents => open_selected(model, effects),
        KeyAction::Report => {
            if let Some(report) = view::report_view(model) {
                open(model, report, effects);
            }
        }
    }
}

/// Runs the command line bound to a shortcut key, or opens it at the prompt for the operator to
/// complete.
fn run_or_prefill_command(model: &mut Model, line: &str, effects: &mut Vec<Effect>) {
    if !line.contains('{') {
        match prompt::parse(line) {
            Ok(PromptLine::Read(words)) => return open(model, View::Page(vec![words]), effects),
            Ok(PromptLine::Find(words)) => return start_search(model, words, effects),
            _ => {}
        }
    }
    let queue = model.breadcrumbs().iter().find_map(|view| match view {
        View::Contacts(queue) => Some(queue.as_str()),
        _ => None,
    });
    let line = &line.replace("{queue}", queue.unwrap_or_default());
    let filled = match model.view().subject() {
        Some((_, id)) => actions::fill_template(line, Some(id), &[id.to_owned()]),
        None => actions::fill_template(line, model.selected_object().as_deref(), &model.marked()),
    };
    let Some(FilledTemplate { words, after_placeholder }) = filled else {
        return reject_without_row(model);
    };
    if !can_run_command(model, &words) && !partial_command::supports_dry_run(&words) {
        return reject_read_only(model);
    }
    match after_placeholder {
        None => run(model, words, effects),
        Some(after_placeholder) => {
            let text = |words: &[String]| -> String {
                words.iter().map(|word| format!("{} ", shell_quote(word))).collect()
            };
            let after_placeholder = format!(" {}", text(&after_placeholder));
            let typing = TextInput::with_cursor_between(text(&words), after_placeholder.trim_end());
            model.input = Some(InputLine::Command(typing, None));
        }
    }
}

/// Shows the latest unviewed command whose outcome is unknown, or else the most recently active
/// command, even if it is still running. Repeated calls step back through earlier commands.
fn show_outcome(model: &mut Model, effects: &mut Vec<Effect>) {
    let unclear = model.outcomes.iter().rfind(|outcome| outcome.is_unknown && !outcome.is_seen);
    let ended = model.outcomes.iter().map(|outcome| (outcome.ended_at, outcome.number));
    let running = model.tasks().iter().map(|task| (task.last_message_at, task.number));
    let mut all: Vec<_> = ended.chain(running).collect();
    all.sort_unstable();
    if let View::Outcome(shown) = model.view() {
        let before = all.iter().position(|(_, number)| number == shown);
        all.truncate(before.unwrap_or(all.len()));
    }
    let last = || all.last().map(|(_, number)| *number);
    let Some(number) = unclear.map(|outcome| outcome.number).or_else(last) else {
        return model.say(tr!("console-no-earlier-command"));
    };
    if let Some(outcome) = model.outcomes.iter_mut().find(|outcome| outcome.number == number) {
        outcome.is_seen = true;
        // With no lookup pending, the outcome needs no further attention.
        outcome.is_unknown &= outcome.look_up_at.is_some();
    }
    open(model, View::Outcome(number), effects);
}

/// Copies the selected row's id, its next field on a repeated press, or the whole text of a text
/// view.
fn copy(model: &mut Model, effects: &mut Vec<Effect>) {
    if matches!(model.view(), View::Page(_) | View::Outcome(_)) {
        let text = view::page_text(model);
        return copy_text(model, text, effects);
    }
    let spot = row_under_cursor(model).filter(|(_, id)| !id.is_empty());
    let Some(spot) = spot else { return reject_without_row(model) };
    let mut fields = view::fields(model, &spot);
    let last = model.copied.take().filter(|(row, _)| *row == spot);
    let at = last.map_or(0, |(_, at)| (at + 1) % fields.len());
    let text = fields.swap_remove(at);
    model.copied = Some((spot, at));
    model.say(tr!("console-copied-text", text));
    effects.push(Effect::Copy(text));
}

/// Copies multi-line `text` to the clipboard, or reports that there is nothing to copy.
fn copy_text(model: &mut Model, text: Option<String>, effects: &mut Vec<Effect>) {
    let Some(text) = text else { return model.refuse(tr!("console-nothing-to-copy")) };
    let lines = text.lines().count();
    model.say(tr!("console-copied-lines", lines));
    effects.push(Effect::Copy(text));
}

/// Starts the command that undoes the selected row, with the usual plan and confirmation.
fn undo(model: &mut Model, effects: &mut Vec<Effect>) {
    if let Some(("audit", request)) = model.view().subject() {
        return run(model, ["audit", "undo", request].map(str::to_owned).to_vec(), effects);
    }
    let Some(selected) = model.selected() else { return reject_without_row(model) };
    match view::row_undo_command(model, &selected) {
        Some(line) => _ = execute_line(model, &line, effects),
        None => model.refuse(tr!("console-cannot-undo")),
    }
}

fn quit(model: &mut Model, effects: &mut Vec<Effect>) {
    if !model.tasks().is_empty() && !model.quit_requested {
        model.quit_requested = true;
        let count = model.tasks().len();
        return model.refuse(tr!("console-quit-confirm", count));
    }
    effects.push(Effect::Quit);
}
