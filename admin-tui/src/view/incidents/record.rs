//! What happened during an incident: its timeline, the changes made and operators' notes.

use cli::commands::incident::{ChangeRow, IncidentDetail, TimelineRow, TimelineTone};
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, take_right, take_top};
use crate::components::pane::{Pane, content, interior};
use crate::components::rich_text::{RichText, cells, key_hint, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap;
use crate::data::format::{clock_minutes, clock_seconds};

/// Returns the letter by which the chart marks each timeline row. Routine events have none.
pub(super) fn letters(timeline: &[TimelineRow]) -> impl Iterator<Item = Option<char>> {
    let mut letters = 'A'..='Z';
    timeline
        .iter()
        .map(move |event| (event.tone != TimelineTone::Neutral).then(|| letters.next())?)
}

/// Draws the timeline with row `cursor` selected and, if there is room, the changes and notes.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    mut area: Rect,
    detail: &IncidentDetail,
    cursor: usize,
) {
    let mut footer =
        tr!("console-incident-counts", changes = detail.changes.len(), notes = detail.notes.len());
    if area.width >= TWO_COLUMN_WIDTH_MIN && area.height >= 6 {
        let width = area.width * 9 / 20;
        let mut side = take_right(&mut area, width);
        let height = (detail.changes.len().clamp(1, 100) as u16 + 2).min(side.height / 2);
        draw_changes(canvas, take_top(&mut side, height), &detail.changes);
        draw_notes(canvas, side, detail);
        footer.clear();
    }
    draw_timeline(canvas, area, &detail.timeline, cursor, &footer);
}

fn draw_timeline(
    canvas: &mut Canvas<'_>,
    area: Rect,
    timeline: &[TimelineRow],
    cursor: usize,
    note: &str,
) {
    let height = usize::from(interior(area).height).max(1);
    let top = cursor.saturating_sub(height / 2).min(timeline.len().saturating_sub(height));
    let pane = Pane::new(tr!("incident-report-timeline"))
        .summary(key_hint("[ ]", tr!("console-incident-select")));
    let pane = pane
        .note(rich(note, Tone::Dim))
        .footer(hidden_count("↓", timeline.len().saturating_sub(top + height)));
    pane.draw(canvas, area);
    let canvas = &mut canvas.clipped(interior(area));
    let rows = timeline.iter().zip(letters(timeline)).enumerate().skip(top);
    for (y, (at, (event, letter))) in (0..canvas.area.height).zip(rows) {
        let (symbol, tone) = match event.tone {
            TimelineTone::Critical => ("✖", Tone::Critical),
            TimelineTone::Warning => ("▲", Tone::Warning),
            TimelineTone::Recovery => ("✓", Tone::Good),
            TimelineTone::Action => ("»", Tone::Accent),
            TimelineTone::Neutral => ("·", Tone::Dim),
        };
        let line = rich(letter.unwrap_or(' '), Tone::Title)
            .and(format!(" {} ", clock_seconds(event.at_ms)), Tone::Dim);
        let text_tone = if at == cursor { Tone::Title } else { Tone::Plain };
        let width = canvas.area.width - 2;
        canvas.region(1, y, width, 1).put(
            0,
            0,
            &line.and(symbol, tone).and(format!(" {}", event.text), text_tone),
        );
        if at == cursor {
            canvas.select_rows(y, 1);
        }
    }
}

/// Draws the latest changes that fit. The likely cause stands out.
fn draw_changes(canvas: &mut Canvas<'_>, area: Rect, changes: &[ChangeRow]) {
    let line = |change: &ChangeRow| {
        let action = rich(&change.action, if change.is_cause { Tone::Title } else { Tone::Plain });
        let reason = rich(change.reason.as_deref().unwrap_or_default(), Tone::Dim);
        let origin = rich(clock_minutes(change.at_ms), Tone::Dim)
            .and(format!(" {}", change.principal), Tone::Accent);
        RichText::join([origin, action, reason], "  ")
    };
    draw_latest(
        canvas,
        area,
        Pane::keyed('8', tr!("console-incident-changes")),
        changes.iter().map(line).collect(),
    );
}

fn draw_notes(canvas: &mut Canvas<'_>, area: Rect, detail: &IncidentDetail) {
    let width = content(area).width;
    let mut lines = Vec::new();
    // Each note takes at least one line.
    for note in &detail.notes[detail.notes.len().saturating_sub(area.height.into())..] {
        let mut origin = rich(clock_minutes(note.at_ms), Tone::Dim)
            .and(format!(" {}  ", note.author), Tone::Accent);
        let indent = " ".repeat(origin.width().min(width / 2).into());
        for line in
            note.text.lines().flat_map(|line| wrap(line, (width - cells(&indent)).into(), ""))
        {
            lines.push(
                std::mem::replace(&mut origin, rich(&indent, Tone::Plain)).and(line, Tone::Plain),
            );
        }
    }
    let pane = Pane::new(tr!("console-incident-notes"))
        .summary(key_hint("a", tr!("console-key-add-note")));
    draw_latest(canvas, area, pane, lines);
}

/// Draws the last of `lines` that fit into the pane.
fn draw_latest(canvas: &mut Canvas<'_>, area: Rect, pane: Pane, mut lines: Vec<RichText>) {
    if lines.is_empty() {
        lines.push(rich(tr!("incident-report-none"), Tone::Dim));
    }
    let hidden = lines.len().saturating_sub(content(area).height.into());
    pane.footer(hidden_count("↑", hidden)).draw(canvas, area).put_lines(&lines[hidden..]);
}

fn hidden_count(arrow: &str, count: usize) -> RichText {
    match count {
        0 => RichText::default(),
        _ => rich(format!("{arrow} {}", tr!("list-count-more", count)), Tone::Dim),
    }
}
