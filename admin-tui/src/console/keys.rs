//! Key handling: text input, prompts, and shortcuts that start commands.

use std::time::Duration;

use language::tr;

use super::actions::{self, Does, FilledTemplate};
use super::completion;
use super::demonstration;
use super::failover::{LAST_DRILL, Loss};
use super::first_step;
use super::key::KeyPress;
use super::marks;
use super::model::{Answer, Entry, Model, Question, RecalledCommand};
use super::navigation::{
    back, closer, go, leave, navigate_timeline, open, open_timeline, reject_without_row, sort,
    spot, walk,
};
use super::prompt::{self, PromptLine};
use super::text_input::TextInput;
use super::typed;
use super::update::Effect;
use super::view;
use super::views::View;
use crate::cli::quoted;

/// How long a plan must be visible before a single key can confirm it.
const CONFIRM_DELAY: Duration = Duration::from_millis(400);
/// How long keys are buffered after a confirmation, in expectation of the prompt for a reason.
const REASON_PROMPT_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) fn press(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    // Keys must not act on what the operator cannot see.
    if view::is_too_small(model.size) {
        if matches!(key.shortcut(), KeyPress::Char('q') | KeyPress::Ctrl('c')) {
            quit(model, effects);
        }
        return;
    }
    if is_asked(model) {
        return answer(model, key, effects);
    }
    let asks_why = |agreed: Duration| model.now.saturating_sub(agreed) < REASON_PROMPT_TIMEOUT;
    if model.entry.is_none() && model.agreed_at.is_some_and(asks_why) {
        return model.ahead.push(key);
    }
    match model.entry.take() {
        Some(Entry::Filter(typing)) => filter(model, typing, key),
        Some(Entry::Line(typing, back)) => on_prompt_key(model, typing, back, key, effects),
        None => shortcut(model, key.shortcut(), effects),
    }
}

/// Returns whether a visible prompt is awaiting an answer.
pub(super) fn is_asked(model: &Model) -> bool {
    let is_seen = |question: &Question| question.since.is_some();
    model.entry.is_none() && model.questions.front().is_some_and(is_seen)
}

pub(super) fn paste(model: &mut Model, text: &str) {
    if view::is_too_small(model.size) {
        return;
    }
    if is_asked(model) {
        let answer = model.questions.front_mut().map(|question| &mut question.answer);
        if let Some(Answer::Text(typing) | Answer::Secret(typing)) = answer {
            typing.paste(text);
        }
        return;
    }
    match model.entry.take() {
        Some(Entry::Filter(mut typing)) => {
            typing.paste(text);
            apply_filter(model, typing);
        }
        Some(Entry::Line(mut typing, back)) => {
            typing.paste(text);
            model.entry = Some(Entry::Line(typing, back));
        }
        None => {}
    }
}

/// Handles a key for the current prompt, which captures all keys until it is answered.
fn answer(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    let Some(mut question) = model.questions.pop_front() else { return };
    let task = question.task;
    let seen = question.since.map(|since| model.now.saturating_sub(since));
    let is_read = seen.is_some_and(|seen| seen >= CONFIRM_DELAY);
    let is_plan = !question.text.is_empty();
    let mut say = |text: Option<String>| {
        model.answered = text.is_some().then_some(task);
        let asks_why = is_plan && model.answered.is_some() && !model.has_reason(task);
        model.agreed_at = asks_why.then_some(model.now);
        effects.push(Effect::Answer { task, text });
    };
    match (&mut question.answer, key) {
        (_, KeyPress::Esc | KeyPress::Ctrl('c')) => return say(None),
        (_, KeyPress::Up) => question.scrolled = question.scrolled.saturating_sub(1),
        (_, KeyPress::Down) => question.scrolled += 1,
        (_, KeyPress::PageUp) => question.scrolled = question.scrolled.saturating_sub(10),
        (_, KeyPress::PageDown) => question.scrolled += 10,
        // Too early: the key was probably meant for something else.
        (Answer::YesOrNo, KeyPress::Char('y' | 'Y') | KeyPress::Enter) if !is_read => {}
        (Answer::Text(typing) | Answer::Secret(typing), KeyPress::Enter)
            if !is_read && typing.text().is_empty() => {}
        (Answer::YesOrNo, KeyPress::Char('y' | 'Y')) => return say(Some("yes".into())),
        // Enter defaults to no.
        (Answer::YesOrNo, KeyPress::Char('n' | 'N') | KeyPress::Enter) => return say(None),
        // On a Cyrillic layout the `y` key types the first letter of "no", so the intent is
        // ambiguous.
        (Answer::YesOrNo, KeyPress::Char(c)) if !c.is_ascii() => question.wants_latin = true,
        (Answer::YesOrNo, _) => {}
        // The view shows that the text is too long, and by how much.
        (Answer::Text(typing), KeyPress::Enter) if typing.surplus() > 0 => {}
        (Answer::Text(typing) | Answer::Secret(typing), KeyPress::Enter) => {
            return say(Some(typing.text().to_owned()));
        }
        (Answer::Text(typing) | Answer::Secret(typing), key) => _ = typing.press(key),
    }
    question.scrolled = question.scrolled.min(view::scroll_max(model.size, &question));
    model.questions.push_front(question);
}

/// Replays the keys that were typed ahead into the prompt for a reason.
pub(super) fn catch_up(model: &mut Model, effects: &mut Vec<Effect>) {
    let is_next = is_asked(model) && model.answered.is_some();
    if !is_next && model.answered.is_some() {
        return;
    }
    model.agreed_at = None;
    let ahead = std::mem::take(&mut model.ahead);
    let is_text = |question: &Question| matches!(question.answer, Answer::Text(_));
    if is_next && model.questions.front().is_some_and(is_text) {
        ahead.into_iter().for_each(|key| press(model, key, effects));
    }
}

fn filter(model: &mut Model, mut typing: TextInput, key: KeyPress) {
    match key {
        KeyPress::Enter => return,
        KeyPress::Esc => typing = TextInput::default(),
        key => _ = typing.press(key),
    }
    apply_filter(model, typing);
    if key == KeyPress::Esc {
        model.entry = None;
    }
}

/// Filters the list by the typed text and moves the cursor to the first row.
fn apply_filter(model: &mut Model, typing: TextInput) {
    let mut place = model.place();
    place.filter = typing.text().to_owned();
    (place.selected, place.at, place.top, place.marks_all) = (None, 0, 0, false);
    model.page.scrolled = 0;
    model.set_list_state(place);
    model.entry = Some(Entry::Filter(typing));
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
            if !text.is_empty() && !carry_out(model, &text, effects) {
                // Keep the line so that the operator can correct it.
                model.entry = Some(Entry::Line(typing, back));
            }
            return;
        }
        KeyPress::Tab => {
            let objects = |value: &str| completion::objects(model, value);
            if let Some((word, _)) = typed::suggestions(typing.before(), objects).first() {
                let begun = typing.before().rsplit(' ').next().unwrap_or_default().len();
                typing.paste(&word[begun.min(word.len())..]);
                typing.press(KeyPress::Char(' '));
            }
            jump_to_missing_value(&mut typing);
        }
        KeyPress::Up => {
            let at = back.as_ref().map_or(model.lines.len(), |back| back.at);
            if let Some((at, line)) =
                at.checked_sub(1).and_then(|at| Some((at, model.lines.get(at)?)))
            {
                let draft = back.map_or(typing, |back| back.draft);
                back = Some(RecalledCommand { at, draft });
                typing = TextInput::new(line.clone());
            }
        }
        KeyPress::Down => {
            if let Some(RecalledCommand { at, draft }) = back.take() {
                match model.lines.get(at + 1) {
                    Some(line) => {
                        typing = TextInput::new(line.clone());
                        back = Some(RecalledCommand { at: at + 1, draft });
                    }
                    None => typing = draft,
                }
            }
        }
        key => {
            typing.press(typed::meant(typing.before(), key));
        }
    }
    model.entry = Some(Entry::Line(typing, back));
    completion::ask(model, effects);
}

/// Moves the cursor to the missing value at the end of the line. Returns `false` if none is missing
/// or an earlier value is.
fn jump_to_missing_value(typing: &mut TextInput) -> bool {
    let goes_on = typing.before().len() < typing.text().len()
        && typed::lacks_value(typing.text())
        && !typed::lacks_value(typing.before());
    if goes_on {
        typing.press(KeyPress::End);
        typing.press(KeyPress::Char(' '));
    }
    goes_on
}

/// Executes a typed line. Returns `false` if it does not parse.
pub(super) fn carry_out(model: &mut Model, text: &str, effects: &mut Vec<Effect>) -> bool {
    let line = match prompt::parse(text) {
        Ok(line) => line,
        Err(why) => {
            model.refuse(why);
            return false;
        }
    };
    model.notice = None;
    model.remember(text);
    match line {
        PromptLine::Go(View::Timeline) => open_timeline(model, effects),
        // Help is opened on top of the current view, whose keys it lists first.
        PromptLine::Go(View::Help) => open(model, View::Help, effects),
        PromptLine::Go(view) => go(model, view, effects),
        PromptLine::Quit => quit(model, effects),
        PromptLine::Theme(theme) => model.look.theme = theme,
        PromptLine::Elevate(duration, reason) => {
            model.reason = Some(reason.clone());
            effects.push(Effect::Elevate(duration, reason));
        }
        PromptLine::StepDown => match model.elevated.take() {
            Some(elevated) => {
                effects.push(Effect::StepDown(elevated.number));
                model.say(tr!("console-write-access-dropped"));
            }
            None => model.say(tr!("console-already-read-only")),
        },
        PromptLine::Find(words) => find(model, words, effects),
        PromptLine::Read(words) => open(model, View::Page(vec![words]), effects),
        PromptLine::Once(words) => begin(model, words, effects),
        PromptLine::Change(words) => run(model, words, effects),
    }
    true
}

/// Starts a search, even if it repeats the previous one.
fn find(model: &mut Model, words: Vec<String>, effects: &mut Vec<Effect>) {
    if matches!(model.view(), View::Found(_)) {
        model.back();
    }
    model.finding = None;
    open(model, View::Found(words), effects);
}

/// Runs a mutating command if the session has write access. Otherwise shows its plan, which needs
/// none.
fn run(model: &mut Model, words: Vec<String>, effects: &mut Vec<Effect>) {
    if !can_run_command(model, &words) && typed::has_plan(&words) {
        open(model, View::for_plan(words), effects);
        model.say(tr!("console-read-only-plan"));
    } else if !can_run_command(model, &words) {
        reject_read_only(model);
    } else if model.tasks().iter().any(|task| task.line == words) {
        model.refuse(tr!("console-plan-pending"));
    } else {
        begin(model, words, effects);
    }
}

/// Reports that the session is read-only.
fn reject_read_only(model: &mut Model) {
    model.refuse(tr!("console-read-only"));
}

/// Returns whether the session may run a command. Acknowledging an alarm hides nothing, and so
/// needs no elevation.
fn can_run_command(model: &Model, words: &[String]) -> bool {
    model.elevation_left_ms().is_some()
        || matches!(words, [noun, verb, ..] if noun == "alarm" && (verb == "acknowledge" || verb == "ack"))
}

/// Starts the command whose plan is open. The command shows a fresh plan and asks for confirmation.
pub(super) fn execute_plan(model: &mut Model, effects: &mut Vec<Effect>) {
    if let Some(words) = model.view().plan() {
        leave(model, effects);
        run(model, words, effects);
    }
}

fn begin(model: &mut Model, words: Vec<String>, effects: &mut Vec<Effect>) {
    marks::release(model);
    let task = model.begin(words.clone());
    let line = words.join(" ");
    let asks_at_once = line.starts_with("alarm ") || line.starts_with("drill run ");
    if asks_at_once && !model.has_reason(task) {
        // These commands prompt at once for a note, reason or duration, so start buffering keys
        // now.
        (model.answered, model.agreed_at) = (Some(task), Some(model.now));
    }
    let elevation = model.elevated.map_or(0, |elevated| elevated.number);
    let reason = model.reason.clone();
    effects.push(Effect::Run { task, line: words, elevation, reason });
}

fn shortcut(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    let action = actions::action(model.view(), key).filter(|action| action.is_there(model));
    let Some(action) = action else { return };
    model.notice = None;
    model.leaving &= action.does == Does::Quit;
    model.copied = model.copied.take().filter(|_| action.does == Does::Copy);
    match action.does {
        Does::Go(at) => go(model, View::MAIN[at].clone(), effects),
        Does::Help => open(model, View::Help, effects),
        Does::Type => model.entry = Some(Entry::Line(TextInput::default(), None)),
        Does::Find => model.entry = Some(Entry::Line(TextInput::new("find "), None)),
        Does::Execute if model.elevation_left_ms().is_some() => execute_plan(model, effects),
        Does::Elevate | Does::Execute => {
            model.entry = Some(Entry::Line(TextInput::new("elevate 15m "), None));
        }
        Does::Filter => model.entry = Some(Entry::Filter(TextInput::new(model.place().filter))),
        Does::Back => back(model, effects),
        Does::Quit => quit(model, effects),
        Does::Stop => effects.push(Effect::Stop),
        Does::Freeze => model.freeze(),
        Does::Redraw => effects.push(Effect::Redraw),
        Does::ShowOutcome => show_outcome(model, effects),
        Does::Open => closer(model, effects),
        Does::Move(step) => walk(model, step),
        Does::Mark => marks::mark(model),
        Does::MarkRange => marks::mark_range(model),
        Does::MarkAll => marks::mark_all(model),
        Does::UnmarkAll => marks::clear(model),
        Does::Sort | Does::Reverse => sort(model, action.does == Does::Reverse),
        Does::Undo => undo(model, effects),
        Does::Begin => first_step::prepare(model, effects),
        Does::Copy => copy(model, effects),
        Does::CopyPhases => {
            let text = view::phases_text(model);
            copy_text(model, text, effects);
        }
        Does::Pointer => {
            model.points = !model.points;
            effects.push(Effect::Point(model.points));
            model.say(match model.points {
                true => tr!("console-mouse-selects-rows"),
                false => tr!("console-mouse-selects-text"),
            });
        }
        Does::Line(line) => prepare(model, line, effects),
        Does::Lose(mishap) => demonstration::lose(model, mishap, effects),
        Does::Wall => open(model, View::Wall, effects),
        Does::Timeline => open_timeline(model, effects),
        Does::Travel(travel) => navigate_timeline(model, travel, effects),
        Does::Failover => {
            let loss = view::present(model).unwrap_or(Loss::Drill(LAST_DRILL));
            open(model, View::Failover(loss), effects);
        }
        Does::Report => {
            if let Some(report) = view::report(model) {
                open(model, report, effects);
            }
        }
    }
}

/// Runs a key's command line, or opens it for the operator to complete.
fn prepare(model: &mut Model, line: &str, effects: &mut Vec<Effect>) {
    let filled = actions::fill(line, model.selected().as_deref(), &model.marked());
    let Some(FilledTemplate { words, after }) = filled else { return reject_without_row(model) };
    if !can_run_command(model, &words) && !typed::has_plan(&words) {
        return reject_read_only(model);
    }
    match after {
        None => run(model, words, effects),
        Some(after) => {
            let text = |words: &[String]| -> String {
                words.iter().map(|word| format!("{} ", quoted(word))).collect()
            };
            let after = format!(" {}", text(&after));
            let typing = TextInput::with_cursor_between(text(&words), after.trim_end());
            model.entry = Some(Entry::Line(typing, None));
        }
    }
}

/// Shows the latest unseen unknown outcome, or else the most recently active command, even if still
/// running. Repeated presses step back through earlier commands.
fn show_outcome(model: &mut Model, effects: &mut Vec<Effect>) {
    let unclear = model.outcomes.iter().rfind(|outcome| outcome.is_unclear && !outcome.is_seen);
    let ended = model.outcomes.iter().map(|outcome| (outcome.ended_at, outcome.number));
    let running = model.tasks().iter().map(|task| (task.heard_at, task.number));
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
        outcome.is_unclear &= outcome.look_up_at.is_some();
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
    let spot = spot(model).filter(|(_, id)| !id.is_empty());
    let Some(spot) = spot else { return reject_without_row(model) };
    let mut fields = view::fields(model, &spot);
    let last = model.copied.take().filter(|(row, _)| *row == spot);
    let at = last.map_or(0, |(_, at)| (at + 1) % fields.len());
    let text = fields.swap_remove(at);
    model.copied = Some((spot, at));
    model.say(tr!("console-copied-text", text));
    effects.push(Effect::Copy(text));
}

/// Copies a multi-line text, if there is one.
fn copy_text(model: &mut Model, text: Option<String>, effects: &mut Vec<Effect>) {
    let Some(text) = text else { return model.refuse(tr!("console-nothing-to-copy")) };
    let lines = text.lines().count();
    model.say(tr!("console-copied-lines", lines));
    effects.push(Effect::Copy(text));
}

/// Starts the command that undoes the selected row, with the usual plan and confirmation.
fn undo(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some(selected) = model.selected() else { return reject_without_row(model) };
    match view::undo(model, &selected) {
        Some(line) => _ = carry_out(model, &line, effects),
        None => model.refuse(tr!("console-cannot-undo")),
    }
}

fn quit(model: &mut Model, effects: &mut Vec<Effect>) {
    if !model.tasks().is_empty() && !model.leaving {
        model.leaving = true;
        let count = model.tasks().len();
        return model.refuse(tr!("console-quit-confirm", count));
    }
    effects.push(Effect::Quit);
}
