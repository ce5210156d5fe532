//! The phases of the current site outage, each against its objective.

use cli::output::duration;
use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::pane::Pane;
use crate::components::rich_text::{cells, rich};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::format::{NO_VALUE, capitalise, clock_seconds};
use crate::state::model::Model;
use crate::view::tabs::phases::{Phase, phases};

/// The width of a phase's name, of its time and of its objective.
const NAME_WIDTH: u16 = 23;
const TIME_WIDTH: u16 = 6;
const GAUGE_WIDTH_MAX: u16 = 24;

pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
) {
    let (Some(loss), false) = (model.site_outage.loss(), area.is_empty()) else { return };
    let progress = model.site_outage.progress();
    let title = match loss {
        Loss::Site(_) => tr!("console-pane-failover").into(),
        Loss::Drain(_) => tr!("console-pane-drain").into(),
        Loss::Drill(drill) => capitalise(&tr!("console-title-drill", drill)),
    };
    let began = progress.filter(|progress| progress.began_ms > 0);
    let began =
        began.map(|progress| tr!("console-outage-began", time = clock_seconds(progress.began_ms)));
    let is_intact = progress.is_some_and(|progress| is_data_intact(dashboard, loss, progress));
    let footer = is_intact
        .then(|| rich("✓ ", Tone::Good).and(tr!("console-phase-no-data-lost"), Tone::Plain));
    let canvas = &mut Pane::keyed('f', &title)
        .summary(rich(began.unwrap_or_default(), Tone::Dim))
        .footer(footer.unwrap_or_default())
        .draw(canvas, area);
    let Some(progress) = progress else {
        canvas.put(0, 0, &rich(tr!("console-loading"), Tone::Dim));
        return;
    };
    let mut phases = phases(model, dashboard, loss, progress);
    if progress.is_site_loss() && !matches!(loss, Loss::Drain(_)) {
        // Leave the minor phases to the failover view, so that the remarks fit.
        phases.retain(|phase| match phase.id {
            _ if phase.is_current => true,
            "cut-off" | "silent" | "report" => false,
            "back" | "active" => progress.returning_ms.is_some(),
            _ => true,
        });
    }
    let Rect { width, height, .. } = canvas.area;
    let gauge_width = width.saturating_sub(NAME_WIDTH + 2 * TIME_WIDTH + 1).min(GAUGE_WIDTH_MAX);
    let gauge_width = if gauge_width < 4 { 0 } else { gauge_width };
    let time_end = width.saturating_sub(TIME_WIDTH + gauge_width + u16::from(gauge_width > 0));
    let has_headings = usize::from(height) > phases.len();
    if has_headings {
        canvas.put(0, 0, &rich(localise_static("PHASE"), Tone::Dim));
        if gauge_width > 0 {
            canvas.put_right(time_end, 0, &rich(localise_static("AFTER"), Tone::Dim));
        }
        canvas.put_right(width, 0, &rich(localise_static("OBJECTIVE"), Tone::Dim));
    }
    let mut y = u16::from(has_headings);
    let rows = usize::from(height - y);
    // Keep the phase in progress visible, and give spare rows to the remarks.
    let current = phases.iter().position(|phase| phase.is_current).unwrap_or(0);
    let mut spare = rows.saturating_sub(phases.len());
    for phase in phases.iter().skip((current + 1).saturating_sub(rows)).take(rows) {
        let Phase { description, elapsed, objective_ms, remark, .. } = phase;
        let elapsed = if elapsed == tr!("drill-goal-pending") { NO_VALUE } else { elapsed };
        let (symbol, symbol_tone) = phase.symbol();
        let name_tone = if phase.is_current {
            Tone::Title
        } else if phase.tone == Tone::Dim {
            Tone::Dim
        } else {
            Tone::Plain
        };
        canvas.text(0, y, 1, symbol, symbol_tone);
        canvas.text(2, y, time_end.saturating_sub(cells(elapsed) + 3), description, name_tone);
        canvas.put_right(time_end, y, &rich(elapsed, phase.tone.problem_or(name_tone)));
        if let Some(gauge) = phase.gauge(progress, dashboard.now_ms(model.now)) {
            canvas.put(time_end + 1, y, &gauge.render(gauge_width));
        }
        canvas.put_right(
            width,
            y,
            &rich(objective_ms.map(duration).unwrap_or_default(), Tone::Dim),
        );
        y += 1;
        if spare > 0 && !remark.is_empty() {
            canvas.put(0, y, &rich("│ ", Tone::Frame).and(remark, Tone::Dim));
            (y, spare) = (y + 1, spare - 1);
        }
    }
}

/// Returns whether the cluster is known to have everything that was committed before the loss. A
/// quorum proves that unless it results from a recovery, which removes the lost site's nodes.
fn is_data_intact(dashboard: &Dashboard, loss: &Loss, progress: &FailoverProgress) -> bool {
    let mut checks = progress.drill.iter().flat_map(|drill| &drill.logs);
    !matches!(loss, Loss::Drain(_))
        && progress.lost_ms.is_some()
        && dashboard.freshness.has_recent_leader()
        && dashboard.nodes.iter().any(|node| node.site == progress.site)
        && checks.all(|check| check.same != Some(false))
}
