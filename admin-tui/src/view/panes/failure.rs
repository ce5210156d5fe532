//! One row of the failure matrix: its weaknesses with their remedies, and its prediction beside the
//! measurement of a drill.

use i18n::resilience::{describe_remedy, describe_weakness};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::weakness::Kind;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, two_columns};
use crate::components::pane::{Pane, content};
use crate::components::rich_text::{RichText, cells, key_hint, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::format::{NO_VALUE, capitalise};
use crate::data::resilience::drill_command;
use crate::state::model::Model;
use crate::view::tabs::resilience::{drill_age, level_text, name, time_text, tone};

/// The width of the column of measurements, including its gap.
const VALUE_WIDTH: u16 = 12;

/// A figure's label, its prediction and its measurement.
type Figure = (&'static str, String, String);

/// Returns the figures that a drill measures.
fn figures(row: &api::FailureAssessment) -> [Figure; 3] {
    let drill = row.drill.as_ref();
    [
        (
            tr!("console-resilience-pause"),
            time_text(row.pause_ms),
            time_text(drill.map(|drill| drill.pause_ms)),
        ),
        (
            tr!("console-resilience-recovery"),
            time_text(row.recovery_ms),
            time_text(drill.and_then(|drill| drill.recovery_ms)),
        ),
        (
            tr!("console-resilience-level"),
            level_text(row.service_level),
            level_text(drill.and_then(|drill| drill.service_level)),
        ),
    ]
}

/// Names the drill that measured a failure, or says whether there can be one.
fn drill_note(row: &api::FailureAssessment, now_ms: u64) -> RichText {
    match &row.drill {
        Some(drill) => {
            let title = tr!("console-title-drill", drill = drill.drill);
            rich(format!("{title}, {}", drill_age(drill, now_ms)), Tone::Dim)
        }
        None if drill_command(row).is_some() => key_hint("D", tr!("console-resilience-drill-hint")),
        None => rich(tr!("console-resilience-no-drill-kind"), Tone::Dim),
    }
}

/// Draws the panes for the row `id`.
pub(in crate::view) fn draw(canvas: &mut Canvas<'_>, area: Rect, model: &Model, id: Option<&str>) {
    let Some((id, row)) = id.and_then(|id| Some((id, model.resilience.row(id)?))) else {
        Pane::new(tr!("console-pane-details")).draw(canvas, area);
        return;
    };
    let (first, now_ms) = (model.resilience.first_weakness(id), model.now_ms());
    if area.width >= TWO_COLUMN_WIDTH_MIN {
        let (main, side) = two_columns(area);
        draw_weaknesses(canvas, main, row, first, Vec::new());
        draw_comparison(canvas, side, row, now_ms);
    } else {
        draw_weaknesses(canvas, area, row, first, comparison_lines(row, now_ms));
    }
}

/// Returns a weakness and its remedy: on one line if they fit in `width`, and otherwise wrapped.
fn weakness_lines(weakness: &api::Weakness, width: u16) -> Vec<RichText> {
    let tone = match weakness.kind() {
        Kind::BelowTarget | Kind::BelowTargetAtPeak => Tone::Warning,
        _ => Tone::Critical,
    };
    let (what, remedy) = (describe_weakness(weakness), describe_remedy(weakness));
    let symbol = rich(tone.flag(""), tone);
    let line =
        symbol.clone().and(&what, Tone::Plain).and(" → ", Tone::Accent).and(&remedy, Tone::Title);
    if line.width() <= width {
        return vec![line];
    }
    let hang = |lead: RichText, text: &str, tone: Tone| -> Vec<RichText> {
        let indent = rich(" ".repeat(lead.width().into()), Tone::Plain);
        let lines = wrap_paragraph(text, width.saturating_sub(lead.width()), tone);
        let leads = std::iter::once(lead).chain(std::iter::repeat(indent));
        leads.zip(lines).map(|(lead, line)| lead.then(line)).collect()
    };
    let mut lines = hang(symbol, &what, Tone::Plain);
    lines.extend(hang(rich("  → ", Tone::Accent), &remedy, Tone::Title));
    lines
}

/// Draws the weaknesses from index `first` on, and the lines `below` at the bottom of the pane.
fn draw_weaknesses(
    canvas: &mut Canvas<'_>,
    area: Rect,
    row: &api::FailureAssessment,
    first: usize,
    below: Vec<RichText>,
) {
    let Rect { width, height, .. } = content(area);
    let room = usize::from(height).saturating_sub(below.len());
    let (mut lines, mut end) = (Vec::new(), first);
    for weakness in row.weaknesses.iter().skip(first) {
        let more = weakness_lines(weakness, width);
        if end > first && lines.len() + more.len() > room {
            break;
        }
        lines.extend(more);
        end += 1;
    }
    let verdict_tone = tone(row.verdict());
    if lines.is_empty() && verdict_tone == Tone::Good {
        let text = tr!("console-resilience-no-weakness");
        lines.push(rich("✓ ", Tone::Good).and(text, Tone::Plain));
    }
    lines.resize(room, RichText::default());
    lines.extend(below);

    let hidden = |key: &str, arrow: char, count: usize| {
        let text = format!("{arrow} {}", tr!("list-count-more", count));
        (count > 0).then(|| key_hint(key, &text))
    };
    let scrolling = [hidden("[", '↑', first), hidden("]", '↓', row.weaknesses.len() - end)];
    let unlisted = match row.more_weaknesses {
        0 => String::new(),
        count => tr!("console-resilience-unlisted", count),
    };
    Pane::new(capitalise(&name(row)))
        .summary(rich(tr!("console-resilience-rescue", count = row.callers_to_rescue), Tone::Dim))
        .note(rich(unlisted, Tone::Dim))
        .footer(RichText::join(scrolling.into_iter().flatten(), "  "))
        .draw(canvas, area)
        .put_lines(&lines);
}

/// Returns the prediction and the measurement on a line each, with their figures aligned.
fn comparison_lines(row: &api::FailureAssessment, now_ms: u64) -> Vec<RichText> {
    let pad = |text: &str, width: u16| {
        format!("{text}{}", " ".repeat(width.saturating_sub(cells(text)).into()))
    };
    let labels = [tr!("console-resilience-predicted"), tr!("console-resilience-measured")];
    let width = cells(labels[0]).max(cells(labels[1])) + 2;
    let [mut predicted, mut measured] = labels.map(|label| rich(pad(label, width), Tone::Dim));
    for (label, prediction, measurement) in figures(row) {
        let (label, width) = (format!("{label} "), cells(&prediction).max(cells(&measurement)) + 2);
        predicted = predicted.and(&label, Tone::Dim).and(pad(&prediction, width), Tone::Plain);
        if row.drill.is_some() {
            measured = measured.and(label, Tone::Dim).and(pad(&measurement, width), Tone::Plain);
        }
    }
    vec![predicted, measured.then(drill_note(row, now_ms))]
}

/// Draws the prediction and the measurement as two columns.
fn draw_comparison(canvas: &mut Canvas<'_>, area: Rect, row: &api::FailureAssessment, now_ms: u64) {
    let pane = Pane::new(tr!("console-resilience-pane-comparison")).note(drill_note(row, now_ms));
    let canvas = &mut pane.draw(canvas, area);
    let right = canvas.area.width;
    let middle = right.saturating_sub(VALUE_WIDTH);
    canvas.put_right(
        middle,
        0,
        &rich(tr!("console-resilience-predicted").to_uppercase(), Tone::Dim),
    );
    canvas.put_right(right, 0, &rich(tr!("console-resilience-measured").to_uppercase(), Tone::Dim));
    let unmeasured = [
        (tr!("console-resilience-peak-level"), level_text(row.peak_service_level)),
        (tr!("console-resilience-voters"), format!("{}/{}", row.voters_left, row.voters)),
    ];
    let unmeasured = unmeasured.map(|(label, value)| (label, value, NO_VALUE.to_owned()));
    for (y, (label, prediction, measurement)) in
        (1..).zip(figures(row).into_iter().chain(unmeasured))
    {
        canvas.text(0, y, middle, label, Tone::Dim);
        canvas.put_right(middle, y, &rich(prediction, Tone::Plain));
        canvas.put_right(right, y, &rich(measurement, Tone::Title));
    }
}
