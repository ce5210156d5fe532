//! Text views: command output, outcomes and help.

use cli::audit_log::shell_line;
use cli::text::sanitise;
use i18n::{SearchTerm, localise_static, tr};

use super::help;
use super::tabs::local_list::NO_MATCH;
use crate::components::canvas::{Canvas, StyledLine};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_line;
use crate::data::views::View;
use crate::state::model::{Model, Outcome, Task};

/// Returns the displayed text, wrapped to the screen width.
fn wrapped_lines(model: &Model) -> Vec<StyledLine<'_>> {
    let width = usize::from(model.size.0);
    let mut all = text(model);
    let place = model.list_state();
    if !place.filter.is_empty() {
        let wanted: Vec<_> = place.filter.split_whitespace().map(SearchTerm::new).collect();
        all.retain(|(line, _)| {
            let text = i18n::fold(line);
            is_table_header(line) || wanted.iter().all(|word| word.occurs_in(&text))
        });
        if all.is_empty() {
            all.push((localise_static(NO_MATCH).into(), Tone::Dim));
        }
    }
    all.into_iter().flat_map(|(line, tone)| wrap_line(line, width, tone)).collect()
}

/// Returns whether a line is a table header, that is, several upper-case words.
fn is_table_header(line: &str) -> bool {
    line.contains("  ") && line.contains(char::is_uppercase) && !line.contains(char::is_lowercase)
}

fn text(model: &Model) -> Vec<StyledLine<'_>> {
    match model.view() {
        View::Help => help::lines(model),
        View::Outcome(number) => {
            let outcome = model.outcomes.iter().find(|outcome| outcome.number == *number);
            let running =
                || model.tasks().iter().find(|task| task.number == *number).map(task_lines);
            outcome.map(outcome_lines).or_else(running).unwrap_or_default()
        }
        _ if model.page.lines.is_empty() => vec![(tr!("console-loading").into(), Tone::Dim)],
        _ => model.page.lines.iter().map(|line| (line.into(), tone(line))).collect(),
    }
}

/// Returns the full, unwrapped text of the view, or `None` if it has not loaded.
///
/// Control characters are stripped: the text is partly untrusted, and a terminal would interpret
/// them on paste.
pub(crate) fn page_text(model: &Model) -> Option<String> {
    let lines: Vec<StyledLine<'_>> = match model.view() {
        View::Page(_) if model.page.lines.is_empty() => return None,
        View::Page(_) | View::Outcome(_) => text(model),
        _ => return None,
    };
    Some(lines.iter().map(|(line, _)| format!("{}\n", sanitise(line))).collect())
}

/// Returns the number of lines in the open text view after wrapping.
pub(crate) fn page_line_count(model: &Model) -> usize {
    wrapped_lines(model).len()
}

/// Returns the tone that highlights CLI warnings and errors.
///
/// In every language, a warning starts with an upper-case word and an error has its code as the
/// second word. Tables are recognised by their wide gaps.
fn tone(line: &str) -> Tone {
    let mut words = line.split(' ');
    let first = words.next().unwrap_or_default().trim_end_matches(':');
    let is_loud = first.chars().count() > 1 && first.chars().all(char::is_uppercase);
    let is_warning = is_loud && line.contains(char::is_lowercase) && !line.contains("  ");
    let is_error = words.next().is_some_and(|word| word.starts_with("E-"));
    if is_warning || is_error { Tone::Warning } else { Tone::Plain }
}

fn outcome_lines(outcome: &Outcome) -> Vec<StyledLine<'_>> {
    let mut all = vec![(format!("$ {}", shell_line(&outcome.line)).into(), Tone::Title)];
    all.extend(outcome.text.lines().map(|line| (line.into(), tone(line))));
    if let Some(failure) = &outcome.failure {
        let message = failure.to_string();
        all.extend(message.lines().map(|line| (line.to_owned().into(), Tone::Warning)));
    }
    all
}

/// Returns a running command and its output so far.
fn task_lines(task: &Task) -> Vec<StyledLine<'_>> {
    let mut all = vec![(format!("$ {}", shell_line(&task.line)).into(), Tone::Title)];
    all.extend(task.messages.iter().map(|line| (line.into(), tone(line))));
    all.push((tr!("console-command-running").into(), Tone::Dim));
    all
}

pub(crate) fn draw(canvas: &mut Canvas<'_>, model: &Model) {
    let lines = wrapped_lines(model);
    let (width, height) = (canvas.area.width, usize::from(canvas.area.height));
    let from = model.page.scroll.min(lines.len().saturating_sub(1));
    let left = lines.get(from..).unwrap_or_default();
    // Reserve the last line for the overflow hint.
    let shown = if left.len() > height { height.saturating_sub(1) } else { left.len() };
    for (y, (line, tone)) in (0..).zip(&left[..shown]) {
        canvas.text(0, y, width, line, *tone);
    }
    let below = left.len() - shown;
    if below > 0 {
        let more = format!(" {} ", tr!("console-more-lines", below));
        canvas.draw_text_right(0, canvas.area.height - 1, width, &more, Tone::Key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_are_highlighted_in_every_language() {
        for loud in [
            "STALE: node 1 was the leader but has lost its quorum; this data may be out of date",
            "NO LEADER is known to node 2; this data may be out of date",
            "error E-NOT-FOUND: not found",
            "НЕМАЄ ЛІДЕРА за даними вузла 2",
            "ошибка E-NOT-FOUND: этого нет",
        ] {
            assert_eq!(tone(loud), Tone::Warning, "{loud}");
        }
        for other in ["", "NAME  STATE", "VIP  open", "DRILL", "as of 0.2 s ago", "і ще один"]
        {
            assert_eq!(tone(other), Tone::Plain, "{other}");
        }
    }

    #[test]
    fn filter_keeps_table_headers() {
        assert!(
            is_table_header("FROM       AGENT  MISSED (RONA)") && is_table_header("ВІД  ОПЕРАТОР")
        );
        for other in ["anna  12", "  +380441234567  12", "VIP", ""] {
            assert!(!is_table_header(other), "{other}");
        }
    }
}
