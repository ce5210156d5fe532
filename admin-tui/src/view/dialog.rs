//! The confirmation dialog, which shows a command's plan and its prompt.

use acd::text::Label;
use cli::audit_log::shell_line;
use i18n::{localise_static, tr};
use ratatui::layout::{Margin, Rect};

use super::banner::FrameAreas;
use crate::components::canvas::Canvas;
use crate::components::pane::{Border, Pane};
use crate::components::rich_text::{RichText, cells, key_hint, rich};
use crate::components::theme::{Ground, Tone};
use crate::components::wrap::{wrap, wrap_paragraph};
use crate::data::format::NO_VALUE;
use crate::state::model::{CommandPrompt, Model, PromptAnswer};
use crate::state::reason_field::ReasonField;

/// The minimum and maximum width of the dialog's text. Plans are made for 80 columns.
const TEXT_WIDTH_MIN: u16 = 56;
const TEXT_WIDTH_MAX: u16 = 100;

/// The dialog's wrapped text and its position.
struct Dialog {
    plan: Vec<String>,
    question: Vec<RichText>,
    /// The number of plan lines visible at once.
    plan_height: u16,
    /// The cells between the frame and the text, horizontally and vertically.
    padding: Margin,
    area: Rect,
}

impl Dialog {
    fn new(model: &Model, prompt: &CommandPrompt) -> Self {
        // Keep the status line and the banner visible.
        let banner = FrameAreas::of(model).banner;
        let top = if banner.is_empty() { 1 } else { banner.bottom() };
        let (width, height) = (model.size.0, model.size.1 - top);
        let widest =
            prompt.text.lines().chain(prompt.question.lines()).map(cells).max().unwrap_or(0);
        let wanted = widest.max(cells(&title(model, prompt))).clamp(TEXT_WIDTH_MIN, TEXT_WIDTH_MAX);
        let side = (width.saturating_sub(wanted + 2) / 2).clamp((width < 80).into(), 2);
        let text_width = wanted.min(width - 2 - 2 * side);
        let plan: Vec<_> = prompt
            .text
            .trim_end()
            .lines()
            .flat_map(|line| wrap(line, text_width.into(), "    "))
            .collect();
        let mut question: Vec<_> = prompt
            .question
            .lines()
            .flat_map(|line| wrap_paragraph(line, text_width, Tone::Title))
            .collect();
        // The frame and the input take three rows, and at least one line of the plan stays visible.
        let reason_height = u16::from(prompt.reason.is_some());
        let room = usize::from(height - 3 - reason_height);
        if question.len() >= room {
            question.truncate(room - 1);
            let last = question.pop().unwrap_or_default();
            question.push(last.and(" …", Tone::Title));
        }
        let plan_height = plan.len().min(room - question.len()) as u16;
        let text_height = plan_height + reason_height + question.len() as u16 + 1;
        let padding = Margin::new(side, (text_height + 5 <= height).into());
        let size = (
            text_width + 2 + 2 * side,
            text_height + 2 + padding.vertical * (2 + u16::from(plan_height > 0)),
        );
        let area = Rect::new((width - size.0) / 2, top + (height - size.1) / 2, size.0, size.1);
        Self { plan, question, plan_height, padding, area }
    }
}

/// Returns the command line that is prompting.
fn title(model: &Model, prompt: &CommandPrompt) -> String {
    let task = model.tasks().iter().find(|task| task.number == prompt.task);
    task.map(|task| shell_line(&task.line)).unwrap_or_default()
}

/// Returns the maximum scroll offset of the plan.
pub(crate) fn scroll_max(model: &Model, prompt: &CommandPrompt) -> usize {
    let Dialog { plan, plan_height, .. } = Dialog::new(model, prompt);
    plan.len() - usize::from(plan_height)
}

/// Returns a plan's line, with the verdict of a precondition in its colour.
pub(super) fn plan_line(line: &str) -> Option<RichText> {
    let (verdict, rest) = line.trim_start().split_once("  ")?;
    let tone = [("NO", Tone::Critical), ("ok", Tone::Good)]
        .into_iter()
        .find(|(word, _)| localise_static(word) == verdict)?
        .1;
    Some(rich(&line[..line.len() - rest.len()], tone.bold()).and(rest, Tone::Plain))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, prompt: &CommandPrompt) {
    let Dialog { plan, question, plan_height, padding, area } = Dialog::new(model, prompt);
    let from = prompt.scroll.min(plan.len() - usize::from(plan_height));
    let below = plan.len() - from - usize::from(plan_height);
    let edited_reason = prompt.reason.as_ref().filter(|field| field.has_focus);
    let surplus = match &prompt.answer {
        PromptAnswer::Text(input) => input.excess_bytes(),
        PromptAnswer::YesOrNo | PromptAnswer::Secret(_) => 0,
    };
    let surplus = edited_reason.map_or(surplus, |field| field.input.excess_bytes());
    let keys = match &prompt.answer {
        _ if surplus > 0 => rich(tr!("console-dialog-too-long", surplus), Tone::Warning),
        PromptAnswer::YesOrNo if edited_reason.is_none() => RichText::join(
            [key_hint("y", tr!("word-yes")), key_hint("Enter", tr!("word-no"))],
            "   ",
        ),
        _ => RichText::join(
            [
                key_hint("Enter", tr!("console-dialog-continue")),
                key_hint("Esc", tr!("console-dialog-cancel")),
            ],
            "   ",
        ),
    };
    let hidden = match (from, below) {
        (0, 0) => String::new(),
        _ if area.width < 76 => format!("↑{from} ↓{below}"),
        _ => tr!("console-dialog-scroll", from, below),
    };
    canvas.clipped(area.outer(Margin::new(1, 0))).clear();
    let pane = Pane::new(title(model, prompt)).frame(Tone::Accent, Border::Thick);
    pane.note(keys).footer(rich(hidden, Tone::Key)).draw(canvas, area);
    let canvas =
        &mut canvas.clipped(area.inner(Margin::new(1 + padding.horizontal, 1 + padding.vertical)));
    let visible = plan[from..].iter().take(plan_height.into());
    let mut lines: Vec<_> =
        visible.map(|line| plan_line(line).unwrap_or_else(|| rich(line, Tone::Plain))).collect();
    lines.extend((plan_height > 0 && padding.vertical > 0).then(RichText::default));
    let width = canvas.area.width;
    if let Some(field) = &prompt.reason {
        draw_reason(&mut canvas.region(0, lines.len() as u16, width, 1), field);
        lines.push(RichText::default());
    }
    lines.extend(question);
    canvas.put_lines(&lines);
    if edited_reason.is_none() {
        draw_answer(&mut canvas.region(0, lines.len() as u16, width, 1), prompt);
    }
}

fn draw_reason(row: &mut Canvas<'_>, field: &ReasonField) {
    let width = row.area.width;
    let x = row.text(0, 0, width, tr!("console-dialog-reason"), Tone::Dim) + 2;
    if field.has_focus {
        let input = &mut row.region(x, 0, width - x, 1);
        input.draw_input_line(0, "> ", field.input.before_cursor(), field.input.text());
        if let Some(inherited) = field.inherited.as_ref().filter(|_| field.input.text().is_empty())
        {
            input.text(4, 0, width, inherited.as_str(), Tone::Dim);
        }
        return input.paint(Ground::Selection);
    }
    let hint = key_hint("Tab", tr!("console-dialog-edit"));
    let room = width.saturating_sub(x + hint.width() + 2);
    let reason = field.value();
    let end =
        x + row.text(x, 0, room, reason.as_ref().map_or(NO_VALUE, Label::as_str), Tone::Plain);
    row.put(end + 2, 0, &hint);
}

fn draw_answer(field: &mut Canvas<'_>, prompt: &CommandPrompt) {
    match &prompt.answer {
        PromptAnswer::YesOrNo => {
            let hint = match prompt.non_latin_pressed {
                true => rich(tr!("console-dialog-latin-layout"), Tone::Warning),
                false => rich(tr!("console-dialog-default-no"), Tone::Dim),
            };
            field.put(0, 0, &hint);
            return;
        }
        PromptAnswer::Text(input) => {
            field.draw_input_line(0, "> ", input.before_cursor(), input.text())
        }
        PromptAnswer::Secret(input) => {
            let hidden = |text: &str| "*".repeat(text.chars().count());
            field.draw_input_line(0, "> ", &hidden(input.before_cursor()), &hidden(input.text()));
        }
    }
    field.paint(Ground::Selection);
}
