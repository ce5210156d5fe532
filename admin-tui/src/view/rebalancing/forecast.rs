//! A chart of a queue's measured service level, continued by its prediction with an option and
//! without it.

use cli::output::{duration, estimate, mean_duration};
use client::rebalancing::QueueBalance;
use i18n::tr;
use proto::api::v1::PredictedLevel;
use ratatui::layout::Rect;

use super::level_tone;
use crate::components::braille::plot;
use crate::components::canvas::Canvas;
use crate::components::pane::Pane;
use crate::components::rich_text::rich;
use crate::components::stroke::Stroke;
use crate::components::theme::{Ground, Tone};
use crate::data::time_series::Metric;
use crate::state::model::Model;
use crate::view::panes::chart::series_key;

/// The width of the value axis with its labels.
const AXIS_WIDTH: u16 = 6;
const LEGEND_WIDTH: u16 = 9;
/// The rows of the time axis and its labels.
const AXIS_HEIGHT: u16 = 2;
/// The dot columns from one dot of the line without the option to the next.
const DOT_PITCH: usize = 2;
const PAST_WIDTH_MIN: u64 = 5;
const MINUTE_MS: u64 = 60_000;

/// Draws the queue's recent past and `course`, which divides the horizon into equal parts.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    queue: &QueueBalance,
    course: &[PredictedLevel],
    horizon_ms: u64,
) {
    let (rate, aht) = (queue.arrivals_per_minute.round() as u64, mean_duration(queue.aht_ms));
    let legend = rich(tr!("console-forecast-measured"), Tone::Data)
        .and(format!(" → {}", tr!("console-forecast-predicted")), Tone::Dim);
    let pane = Pane::new(tr!("console-pane-course", queue = queue.queue))
        .summary(legend)
        .footer(rich(tr!("console-forecast-assumptions", rate, aht), Tone::Dim));
    let canvas = &mut pane.draw(canvas, area);
    let width = canvas.area.width.saturating_sub(AXIS_WIDTH + LEGEND_WIDTH);
    let rows = canvas.area.height.saturating_sub(AXIS_HEIGHT);
    if width < 8 || rows < 3 {
        return;
    }
    let line = |level: fn(&PredictedLevel) -> Option<f64>| -> Vec<f64> {
        queue.measured.into_iter().chain(course.iter().filter_map(level)).collect()
    };
    let (without, with) = (line(|it| it.before), line(|it| it.after));
    let (past_ms, past) = measured(model, queue, horizon_ms, width / 2);
    let now = (past.len() / 2) as u16;
    let lowest = past.iter().flatten().chain(&without).chain(&with).copied();
    // The axis starts at a multiple of 20 % below every line.
    let floor = ((lowest.fold(queue.target, f64::min) - 0.05).max(0.0) * 5.0).floor() / 5.0;

    // A row's value lies between its second and third dot.
    let dot = |level: f64| {
        let depth = ((1.0 - level) / (1.0 - floor)).clamp(0.0, 1.0);
        1 + (depth * f64::from(4 * (rows - 1))) as u16
    };
    let row = |level: f64| dot(level) / 4;
    (0..rows).for_each(|y| canvas.symbol(AXIS_WIDTH - 1, y, '│', Tone::Frame));
    for level in [(floor + queue.target) / 2.0, floor, 1.0, queue.target] {
        canvas.symbol(AXIS_WIDTH - 1, row(level), '┤', Tone::Frame);
        let label = format!("{:>3.0}%", level * 100.0);
        canvas.put_right(AXIS_WIDTH - 2, row(level), &rich(label, Tone::Dim));
    }
    let columns = AXIS_WIDTH..AXIS_WIDTH + width;
    Stroke { tone: Tone::Dim, is_dashed: true }.across(canvas, columns.clone(), row(queue.target));
    Stroke { tone: Tone::Frame, is_dashed: false }.across(canvas, columns.clone(), rows);
    canvas.symbol(AXIS_WIDTH - 1, rows, '└', Tone::Frame);
    canvas.put_right(columns.end, rows + 1, &rich(format!("+{}", duration(horizon_ms)), Tone::Dim));
    canvas.put(AXIS_WIDTH + now - 1, rows + 1, &rich(tr!("console-forecast-now"), Tone::Dim));
    if now > 0 {
        canvas.symbol(AXIS_WIDTH + now, rows, '┬', Tone::Frame);
        canvas.put(AXIS_WIDTH - 2, rows + 1, &rich(format!("-{}", duration(past_ms)), Tone::Dim));
    }

    let predicted = |line: &[f64], column: usize| {
        interpolate(line, column.checked_sub(past.len())?, usize::from(2 * width) - past.len())
    };
    let solid = |column: usize| past.get(column).map_or_else(|| predicted(&with, column), |it| *it);
    let chart = &mut canvas.region(AXIS_WIDTH, 0, width, rows);
    plot(chart, |column| {
        let y = dot(predicted(&without, column)?);
        column.is_multiple_of(DOT_PITCH).then_some((y, y, Tone::Dim))
    });
    plot(chart, |column| {
        let level = solid(column)?;
        let previous = solid(column.saturating_sub(1)).unwrap_or(level);
        let tone =
            if column < past.len() { Tone::Data } else { level_tone(Some(level), queue.target) };
        Some((dot(level.max(previous)), dot(level.min(previous)) + 1, tone))
    });
    if chart.appearance.has_shades() {
        chart.region(now, 0, width - now, rows).paint(Ground::Selection);
    }

    let (Some(&with), Some(&without)) = (with.last(), without.last()) else { return };
    // Each legend takes two rows, next to the end of its line if the other one leaves room.
    let with_row = row(with).min(rows.saturating_sub(4));
    let without_row = row(without).min(rows - 1).max(with_row + 2);
    let with_tone = level_tone(Some(with), queue.target);
    for (y, name, level, tone) in [
        (with_row, tr!("console-prediction-with"), with, with_tone),
        (without_row, tr!("console-prediction-without"), without, Tone::Dim),
    ] {
        canvas.text(columns.end + 1, y, LEGEND_WIDTH - 1, name, tone);
        canvas.text(columns.end + 1, y + 1, LEGEND_WIDTH - 1, &estimate(Some(level)), tone.bold());
    }
}

/// Returns a period before now, of at most `horizon_ms`, and the queue's service level in that
/// period for each dot column of `width` cells. There are no columns if nothing has been measured.
fn measured(
    model: &Model,
    queue: &QueueBalance,
    horizon_ms: u64,
    width: u16,
) -> (u64, Vec<Option<f64>>) {
    let (series, now_ms) =
        (model.series.get(&series_key(model, Some(&queue.queue))), model.now_ms());
    let period_ms = series.reach_ms(now_ms).unwrap_or(0).min(horizon_ms) / MINUTE_MS * MINUTE_MS;
    // Both halves have the same scale, but the labels need some room.
    let cells = (u64::from(width) * period_ms / horizon_ms.max(1)).max(PAST_WIDTH_MIN);
    if period_ms == 0 || cells > width.into() {
        return (0, Vec::new());
    }
    let period = now_ms.saturating_sub(period_ms)..now_ms;
    let percentages = series.resample(Metric::ServiceLevel, &period, 2 * cells as usize);
    (period_ms, percentages.into_iter().map(|level| Some(level? / 100.0)).collect())
}

/// Returns the value in dot column `column` of a line through evenly spaced `points`.
fn interpolate(points: &[f64], column: usize, columns: usize) -> Option<f64> {
    let position = column as f64 * points.len().checked_sub(1)? as f64 / (columns - 1) as f64;
    let (from, share) = (*points.get(position as usize)?, position.fract());
    Some(from + share * (points.get(position as usize + 1).unwrap_or(&from) - from))
}
