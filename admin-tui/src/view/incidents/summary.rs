//! An incident's likely cause, evidence, impact and response times.

use cli::commands::incident::IncidentDetail;
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::layout::take_top;
use crate::components::pane::{Pane, content};
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap;
use crate::data::format::{capitalise, clock_minutes};
use crate::data::incidents::severity;

/// Draws the summary in the top rows of `area` and removes them, leaving at least `reserved` rows.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: &mut Rect,
    reserved: u16,
    detail: &IncidentDetail,
) {
    let lines = lines(detail, content(*area).width, area.height.saturating_sub(reserved + 2));
    let row = &detail.row;
    let heading = match row.summary.id {
        Some(id) => format!("#{id} {}", row.title),
        None => row.title.clone(),
    };
    let state = match row.ended_ms.filter(|_| row.summary.id.is_some()) {
        Some(_) => rich(format!("✓ {}", row.state_text()), Tone::Good),
        None => rich(severity(row).flag(row.state_text()), severity(row)),
    };
    let end = row.ended_ms.map_or_else(|| tr!("console-time-now").to_owned(), clock_minutes);
    let period = rich(format!("{}–{end}", clock_minutes(row.started_ms)), Tone::Dim);
    let pane = Pane::new(heading).summary(RichText::join([state, period], " · "));
    let pane = pane.note(rich(detail.caveats().join(" "), Tone::Warning));
    pane.draw(canvas, take_top(area, lines.len() as u16 + 2)).put_lines(&lines);
}

/// Returns up to `height` lines. If the facts need more, the least important ones are left out.
fn lines(detail: &IncidentDetail, width: u16, height: u16) -> Vec<RichText> {
    // Each fact with its rank for being left out.
    let mut facts = vec![
        (0, tr!("incident-fact-cause"), detail.cause_text.clone(), Tone::Title),
        (2, tr!("incident-fact-evidence"), detail.evidence.join(". "), Tone::Plain),
        (1, tr!("incident-fact-impact"), detail.impact_text.clone(), Tone::Plain),
        (3, tr!("incident-fact-response"), detail.response_text.clone(), Tone::Plain),
    ];
    facts.retain(|(_, _, text, _)| !text.is_empty());
    let indent = facts.iter().map(|(_, label, ..)| cells(label) + 2).max().unwrap_or(0);
    let up_to_rank = |most: u8| {
        let mut lines = Vec::new();
        for (_, label, text, tone) in facts.iter().filter(|(rank, ..)| *rank <= most) {
            let mut label = capitalise(label);
            for line in wrap(text, width.saturating_sub(indent).max(1).into(), "") {
                let padding = " ".repeat(indent.saturating_sub(cells(&label)).into());
                lines.push(rich(std::mem::take(&mut label) + &padding, Tone::Dim).and(line, *tone));
            }
        }
        lines
    };
    let fitting = (1..=3).rev().map(up_to_rank).find(|lines| lines.len() <= height.into());
    fitting.unwrap_or_else(|| up_to_rank(0))
}
