//! The confirmation dialog, which shows a command's plan and its prompt.

use std::borrow::Cow;

use cli::audit_log::shell_line;
use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::theme::Tone;
use crate::components::wrap::wrap_line;
use crate::state::model::{CommandPrompt, Model, PromptAnswer};

/// The dialog's lines other than the plan and prompt: the command, a separator, the input and the
/// key hints.
const CHROME_LINES: u16 = 4;

/// The dialog's wrapped text.
struct DialogContents<'a> {
    plan: Vec<Cow<'a, str>>,
    question: Vec<Cow<'a, str>>,
    /// Number of plan lines visible at once.
    plan_height: u16,
}

impl<'a> DialogContents<'a> {
    fn new((width, height): (u16, u16), question: &'a CommandPrompt) -> Self {
        let fitting = |text: &'a str| -> Vec<Cow<'a, str>> {
            let wrap = |line| wrap_line(Cow::Borrowed(line), usize::from(width - 1), Tone::Plain);
            text.lines().flat_map(wrap).map(|(line, _)| line).collect()
        };
        let (plan, mut question) = (fitting(&question.text), fitting(&question.question));
        // Keep the cluster name and banner visible.
        let plan_height = usize::from(height - 2 - CHROME_LINES);
        // Keep at least one line of the plan visible.
        if question.len() >= plan_height {
            question.truncate(plan_height - 1);
            if let Some(last) = question.last_mut() {
                *last = format!("{last} …").into();
            }
        }
        let plan_height = plan.len().min(plan_height - question.len()) as u16;
        Self { plan, question, plan_height }
    }
}

/// Returns the maximum scroll offset of the plan.
pub(crate) fn scroll_max(size: (u16, u16), prompt: &CommandPrompt) -> usize {
    let DialogContents { plan, plan_height, .. } = DialogContents::new(size, prompt);
    plan.len() - usize::from(plan_height)
}

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, question: &CommandPrompt) {
    let Rect { x, y, width, height } = canvas.area;
    let DialogContents { plan, question: prompt_lines, plan_height } =
        DialogContents::new((width, height), question);
    let tall = plan_height + prompt_lines.len() as u16 + CHROME_LINES;
    let area = Rect { x, y: y + height - tall, width, height: tall };
    let mut window = canvas.clipped(area);
    window.clear();
    window.stale = false;
    let line = model.tasks().iter().find(|task| task.number == question.task);
    let title = line.map_or_else(String::new, |task| format!(" {}", shell_line(&task.line)));
    window.text(0, 0, width, &title, Tone::Banner);
    window.paint_row(0, Tone::Banner);
    let from = question.scroll.min(plan.len() - usize::from(plan_height));
    for (at, line) in (1..=plan_height).zip(&plan[from..]) {
        // The first word of a precondition says whether it holds.
        let tone = match line.trim_start().split("  ").next() {
            Some(word) if word == localise_static("NO") => Tone::Critical,
            Some(word) if word == localise_static("ok") => Tone::Good,
            _ => Tone::Plain,
        };
        window.text(1, at, width - 1, line, tone);
    }
    let below = plan.len() - from - usize::from(plan_height);
    window.draw_rule(plan_height + 1);
    if below > 0 || from > 0 {
        let more = tr!("console-dialog-scroll", from, below);
        let more = format!(" {more} ");
        window.draw_text_right(0, plan_height + 1, width, &more, Tone::Key);
    }
    for (at, line) in (plan_height + 2..).zip(&prompt_lines) {
        window.text(1, at, width - 1, line, Tone::Title);
    }
    let mut field =
        window.clipped(Rect { x: x + 1, y: y + height - 2, width: width - 1, height: 1 });
    let is_text = match &question.answer {
        PromptAnswer::YesOrNo => {
            let (message, tone) = match question.non_latin_pressed {
                true => (tr!("console-dialog-latin-layout"), Tone::Warning),
                false => (tr!("console-dialog-default-no"), Tone::Plain),
            };
            field.text(0, 0, width, message, tone);
            false
        }
        PromptAnswer::Text(typing) => {
            field.draw_input_line(0, "> ", typing.before_cursor(), typing.text());
            true
        }
        PromptAnswer::Secret(typing) => {
            let hidden = |text: &str| "*".repeat(text.chars().count());
            field.draw_input_line(0, "> ", &hidden(typing.before_cursor()), &hidden(typing.text()));
            true
        }
    };
    let surplus = match &question.answer {
        PromptAnswer::Text(typing) => typing.excess_bytes(),
        PromptAnswer::YesOrNo | PromptAnswer::Secret(_) => 0,
    };
    if surplus > 0 {
        let message = tr!("console-dialog-too-long", surplus);
        window.text(1, tall - 1, width - 1, &message, Tone::Warning);
        return;
    }
    let keys = match is_text {
        true => [("Enter", tr!("console-dialog-continue")), ("Esc", tr!("console-dialog-cancel"))],
        false => [("y", tr!("word-yes")), ("Enter", tr!("word-no"))],
    };
    let mut x = 1;
    for (key, label) in keys {
        x = window.draw_spans(
            x,
            tall - 1,
            &[(key, Tone::Key), (" ", Tone::Dim), (label, Tone::Dim)],
        ) + 3;
    }
}
