//! The row of KPI tiles.

use cli::output::duration;
use i18n::tr;
use ratatui::layout::Rect;

use super::chart::series_key;
use crate::components::canvas::Canvas;
use crate::components::layout::grid;
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::components::tile::Tile;
use crate::data::dashboard::Dashboard;
use crate::data::format::NO_VALUE;
use crate::data::kpi::{Kpi, kpis};
use crate::data::time_series::Metric;
use crate::state::model::Model;
use crate::state::verdict::Verdict;

/// The minimum width of a tile.
const TILE_WIDTH_MIN: u16 = 20;
/// The period of a trend and its sparkline. It starts short, so that a new cluster has one too.
const TREND_MS_MIN: u64 = 30_000;
const TREND_MS_MAX: u64 = 15 * 60_000;

/// Returns whether the snapshot's figures may be out of date. An election is too short to matter.
fn is_unknown(model: &Model, dashboard: &Dashboard) -> bool {
    model.is_state_unknown(dashboard) && Verdict::of(model, dashboard) != Verdict::Election
}

/// Draws as many tiles as fit.
pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    dashboard: &Dashboard,
) {
    let series = model.series.get(&series_key(model, None));
    let now_ms = dashboard.freshness.now_ms;
    let span_ms = series.reach_ms(now_ms).unwrap_or(0).clamp(TREND_MS_MIN, TREND_MS_MAX);
    let period = now_ms.saturating_sub(span_ms)..now_ms;
    let (kpis, is_unknown) = (kpis(dashboard), is_unknown(model, dashboard));
    // A new cluster starts from zero, which is no baseline for a trend.
    let skipped = if span_ms < TREND_MS_MAX { 5 } else { 0 };
    let count = (area.width / TILE_WIDTH_MIN).min(kpis.len() as u16);
    for (kpi, area) in kpis.iter().zip(grid(area, count, 1)) {
        let sparkline = |count: usize| to_shares(kpi, series.resample(kpi.metric, &period, count));
        let earlier = series
            .resample(kpi.metric, &period, 10)
            .into_iter()
            .skip(skipped)
            .take(2)
            .flatten()
            .next();
        let change = kpi.value.zip(earlier).map(|(now, earlier)| trend(kpi.metric, now - earlier));
        let last_known = kpi
            .value
            .map(|_| tr!("console-site-last-count", count = format!("{}{}", kpi.digits, kpi.unit)));
        let tile = Tile {
            title: kpi.name,
            window: &kpi.window,
            tone: kpi.tone,
            value: Some(&kpi.digits),
            unit: kpi.unit,
            trend: change.as_deref().unwrap_or_default(),
            note: &kpi.limit_text,
            sparkline: &sparkline,
        };
        let no_data =
            Tile { tone: Tone::Dim, value: None, trend: tr!("console-figure-no-data"), ..tile };
        match &last_known {
            None => no_data.draw(canvas, area),
            Some(note) if is_unknown => Tile { window: "", note, ..no_data }.draw(canvas, area),
            Some(_) => tile.draw(canvas, area),
        }
    }
}

/// Returns the service level and the waiting contacts on one line, for screens without tiles.
pub(in crate::view) fn summary_line(model: &Model, dashboard: &Dashboard) -> RichText {
    let [level, waiting, ..] = kpis(dashboard);
    let figure = |(name, kpi): (String, Kpi)| {
        let value = match kpi.value.filter(|_| !is_unknown(model, dashboard)) {
            Some(_) => rich(
                kpi.tone.flag(&(kpi.digits + kpi.unit)),
                kpi.tone.problem_or(Tone::Title).bold(),
            ),
            None => rich(NO_VALUE, Tone::Dim),
        };
        rich(name + " ", Tone::Dim).then(value)
    };
    let level_name = tr!("console-level-window", window = dashboard.window_text());
    RichText::join([(level_name, level), (tr!("label-waiting").into(), waiting)].map(figure), "   ")
}

/// Formats a change, such as `↑4`.
fn trend(metric: Metric, change: f64) -> String {
    let size = change.abs().round() as u64;
    let arrow = if change > 0.0 { '↑' } else { '↓' };
    match metric {
        _ if size == 0 => "±0".into(),
        Metric::LongestWait if size < 60 => format!("{arrow}{}", duration(size * 1_000)),
        Metric::LongestWait => format!("{arrow}{}", duration(size / 60 * 60_000)),
        _ => format!("{arrow}{size}"),
    }
}

/// Scales values for a sparkline, with headroom above the peak.
fn to_shares(kpi: &Kpi, values: Vec<Option<f64>>) -> Vec<Option<f64>> {
    let known = || values.iter().flatten().copied();
    let (low, high) = match kpi.metric {
        // These stay near 100 %, so a scale from zero would hide every change.
        Metric::ServiceLevel | Metric::Occupancy => {
            (known().fold(kpi.limit, f64::min) - 20.0, 110.0)
        }
        _ => (
            0.0,
            known().fold(kpi.limit.clamp(1.0, known().fold(1.0, f64::max) * 2.0), f64::max) * 1.3,
        ),
    };
    values.iter().map(|value| Some(((*value)? - low) / (high - low))).collect()
}
