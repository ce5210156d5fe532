//! Keys in the dialog that shows a command's plan and prompt.

use std::time::Duration;

use crate::components::key::KeyPress;
use crate::state::message::Effect;
use crate::state::model::{Model, PromptAnswer};
use crate::state::reason_field::ReasonField;
use crate::view;

/// How long a plan must be visible before a single key can confirm it.
const CONFIRM_DELAY: Duration = Duration::from_millis(400);

/// Handles a key for the current prompt, which captures all keys until it is answered.
pub(super) fn on_answer_key(model: &mut Model, key: KeyPress, effects: &mut Vec<Effect>) {
    let Some(mut question) = model.prompts.pop_front() else { return };
    let is_cancel = matches!(key, KeyPress::Esc | KeyPress::Ctrl('c'));
    if !is_cancel && question.reason.as_mut().is_some_and(|field| field.on_key(key)) {
        return model.prompts.push_front(question);
    }
    let (task, reason) = (question.task, question.reason.as_ref().map(ReasonField::value));
    let is_editing_reason = question.reason.as_ref().is_some_and(|field| field.has_focus);
    let seen = question.shown_at.map(|since| model.now.saturating_sub(since));
    let is_read = seen.is_some_and(|seen| seen >= CONFIRM_DELAY);
    let is_plan = !question.text.is_empty();
    let respond = |text: Option<String>| {
        model.last_answered = text.is_some().then_some(task);
        let asks_why =
            is_plan && reason.is_none() && model.last_answered.is_some() && !model.has_reason(task);
        model.reason_expected_at = asks_why.then_some(model.now);
        effects.push(match (text, reason) {
            (Some(text), Some(reason)) => Effect::Confirm { task, text, reason },
            (text, _) => Effect::Answer { task, text },
        });
    };
    match (&mut question.answer, key) {
        (_, KeyPress::Esc | KeyPress::Ctrl('c')) => return respond(None),
        (_, KeyPress::Up) => question.scroll = question.scroll.saturating_sub(1),
        (_, KeyPress::Down) => question.scroll += 1,
        (_, KeyPress::PageUp) => question.scroll = question.scroll.saturating_sub(10),
        (_, KeyPress::PageDown) => question.scroll += 10,
        _ if is_editing_reason => {}
        // Too early: the key was probably meant for something else.
        (PromptAnswer::YesOrNo, KeyPress::Char('y' | 'Y') | KeyPress::Enter) if !is_read => {}
        (PromptAnswer::Text(typing) | PromptAnswer::Secret(typing), KeyPress::Enter)
            if !is_read && typing.text().is_empty() => {}
        (PromptAnswer::YesOrNo, KeyPress::Char('y' | 'Y')) => return respond(Some("yes".into())),
        // Enter defaults to no.
        (PromptAnswer::YesOrNo, KeyPress::Char('n' | 'N') | KeyPress::Enter) => {
            return respond(None);
        }
        // On a Cyrillic layout the `y` key types the first letter of "no", so the intent is
        // ambiguous.
        (PromptAnswer::YesOrNo, KeyPress::Char(c)) if !c.is_ascii() => {
            question.non_latin_pressed = true
        }
        (PromptAnswer::YesOrNo, _) => {}
        // The view shows that the text is too long, and by how much.
        (PromptAnswer::Text(typing), KeyPress::Enter) if typing.excess_bytes() > 0 => {}
        (PromptAnswer::Text(typing) | PromptAnswer::Secret(typing), KeyPress::Enter) => {
            return respond(Some(typing.text().to_owned()));
        }
        (PromptAnswer::Text(typing) | PromptAnswer::Secret(typing), key) => _ = typing.on_key(key),
    }
    question.scroll = question.scroll.min(view::scroll_max(model, &question));
    model.prompts.push_front(question);
}
