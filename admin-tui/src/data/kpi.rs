//! The contact centre's KPIs, each with its target or limit.

use acd::alarm::JUDGED_MIN;
use acd::metrics::{QueueCounters, Ratio};
use cli::output::duration;
use i18n::{localise_static, tr};

use super::dashboard::Dashboard;
use super::format::tenths_percent;
use super::time_series::Metric;
use crate::components::theme::Tone;

/// The highest acceptable abandon rate, in percent. This is a common industry target.
const ABANDONED_PERCENT_MAX: u64 = 5;
/// The highest healthy occupancy, in percent. Above it, agents burn out.
const OCCUPANCY_PERCENT_MAX: u64 = 92;
/// The multiples of a queue's service level threshold at which a wait is a warning and is critical.
/// A target allows some contacts to wait longer than the threshold itself.
const WAIT_FACTORS: [u64; 2] = [3, 10];

pub(crate) struct Kpi {
    pub metric: Metric,
    pub name: &'static str,
    /// The period that the value covers.
    pub window: String,
    /// The value, in the metric's unit. `None` if there is no data.
    pub value: Option<f64>,
    /// The value as displayed, without its unit.
    pub digits: String,
    pub unit: &'static str,
    /// The target or limit, in the metric's unit, or 0 if there is none.
    pub limit: f64,
    pub limit_text: String,
    pub tone: Tone,
}

impl Kpi {
    /// Creates a KPI for a ratio over the rolling window, in whole percent.
    fn percentage(
        metric: Metric,
        name: &'static str,
        dashboard: &Dashboard,
        ratio: Ratio,
        limit: u64,
    ) -> Self {
        Self {
            metric,
            name,
            window: dashboard.window_text(),
            value: ratio.per_mille().map(|tenths| tenths as f64 / 10.0),
            digits: ratio.scaled(100).unwrap_or(0).to_string(),
            unit: "%",
            limit: limit as f64,
            limit_text: tr!("console-kpi-limit", limit = format!("{limit}%")),
            tone: warn_if(ratio.per_mille() > Some(limit * 10)),
        }
    }
}

fn warn_if(is_over_limit: bool) -> Tone {
    if is_over_limit { Tone::Warning } else { Tone::Good }
}

/// Computes the KPIs over all queues and sites, most important first.
pub(crate) fn kpis(dashboard: &Dashboard) -> [Kpi; 5] {
    let mut recent = QueueCounters::default();
    dashboard.queues.iter().for_each(|queue| recent.merge(&queue.recent));
    let (level, target) = (recent.service_level().negative, centre_target(dashboard));
    let name = tr!("console-kpi-service-level");
    let service_level = Kpi {
        // Rounded down, so that a missed target never looks met.
        digits: (level.per_mille().unwrap_or(0) / 10).to_string(),
        limit_text: tr!("console-kpi-target", target),
        tone: level_tone(level, target),
        ..Kpi::percentage(Metric::ServiceLevel, name, dashboard, level, target.into())
    };
    let (rate, name) = (recent.abandon_rate(), tr!("console-kpi-abandoned"));
    let mut abandoned =
        Kpi::percentage(Metric::Abandoned, name, dashboard, rate, ABANDONED_PERCENT_MAX);
    if rate.per_mille().is_some_and(|tenths| tenths < 100) {
        abandoned.digits = tenths_percent(rate).replace('%', "");
    }
    if rate.of < u64::from(JUDGED_MIN) {
        abandoned.tone = Tone::Dim;
    }
    [service_level, waiting(dashboard), longest_wait(dashboard), abandoned, occupancy(dashboard)]
}

/// Returns the mean of the queues' service level targets in percent, weighted by their traffic.
pub(crate) fn centre_target(dashboard: &Dashboard) -> u32 {
    let (mut targets, mut weights) = (0, 0);
    for queue in &dashboard.queues {
        let weight = u64::from(queue.recent.offered) + 1;
        targets += u64::from(queue.target.percent) * weight;
        weights += weight;
    }
    u32::try_from(targets.checked_div(weights).unwrap_or(80)).unwrap_or(100)
}

/// Computes the number of waiting contacts. It has no limit of its own, since an acceptable number
/// depends on the traffic; it is a warning when a contact has waited too long.
fn waiting(dashboard: &Dashboard) -> Kpi {
    let queues = || dashboard.queues.iter();
    let count: u64 = queues().map(|queue| u64::from(queue.total_waiting())).sum();
    let is_unserved = queues().any(|queue| queue.unserved > 0);
    let backlogs = queues().filter(|queue| queue.total_waiting() > 0).count();
    Kpi {
        metric: Metric::Waiting,
        name: tr!("console-kpi-waiting"),
        window: tr!("console-time-now").into(),
        value: Some(count as f64),
        digits: count.to_string(),
        unit: "",
        limit: 0.0,
        limit_text: match backlogs {
            _ if is_unserved => tr!("console-kpi-unserved").into(),
            0 => String::new(),
            count => tr!("console-kpi-in-queues", count),
        },
        tone: match is_unserved {
            true => Tone::Critical,
            false => warn_if(longest_wait(dashboard).tone.is_problem()),
        },
    }
}

fn longest_wait(dashboard: &Dashboard) -> Kpi {
    // Pick the longest wait relative to its target, since an e-mail may legitimately wait for
    // hours.
    let waits = dashboard.queues.iter().map(|queue| queue.most_urgent_wait());
    let longest = waits.max_by_key(|(wait, within)| {
        (wait.saturating_mul(1_000) / (*within).max(1), u64::MAX - within)
    });
    let (wait_ms, within_ms) = longest.unwrap_or_default();
    let limit_ms = within_ms.saturating_mul(WAIT_FACTORS[0]);
    let (count, unit) = match wait_ms / 1_000 {
        seconds @ 0..600 => (seconds, "s"),
        seconds @ 600..36_000 => (seconds / 60, "m"),
        seconds => (seconds / 3_600, "h"),
    };
    Kpi {
        metric: Metric::LongestWait,
        name: tr!("console-kpi-longest-wait"),
        window: tr!("console-time-now").into(),
        value: Some((wait_ms / 1_000) as f64),
        digits: count.to_string(),
        unit: localise_static(unit),
        limit: limit_ms as f64 / 1_000.0,
        limit_text: longest
            .map(|_| tr!("console-kpi-limit", limit = duration(limit_ms)))
            .unwrap_or_default(),
        tone: wait_tone(wait_ms, within_ms).problem_or(Tone::Good),
    }
}

fn occupancy(dashboard: &Dashboard) -> Kpi {
    let point = &dashboard.point;
    let kpi = |busy: u64, available: u64| {
        let (name, ratio) = (tr!("console-kpi-occupancy"), Ratio::new(busy, busy + available));
        Kpi::percentage(Metric::Occupancy, name, dashboard, ratio, OCCUPANCY_PERCENT_MAX)
    };
    match (point.rolling_handling_ms, point.rolling_available_ms) {
        // Nodes of earlier releases report no agent time, so count the agents of sites in service.
        (0, 0) => Kpi { window: tr!("console-time-now").into(), ..kpi(point.busy, point.free) },
        (handling_ms, available_ms) => kpi(handling_ms, available_ms),
    }
}

/// Returns the colour tone of a service level relative to its target; `Tone::Dim` if there are too
/// few contacts to judge.
pub(crate) fn level_tone(level: Ratio, target_percent: u32) -> Tone {
    match level.per_mille() {
        None => Tone::Dim,
        _ if level.of < u64::from(JUDGED_MIN) => Tone::Dim,
        Some(level) if level >= u64::from(target_percent) * 10 => Tone::Good,
        // Less than half of the target.
        Some(level) if level < u64::from(target_percent) * 5 => Tone::Critical,
        Some(_) => Tone::Warning,
    }
}

/// Returns the colour tone of the longest wait relative to the service level threshold.
pub(crate) fn wait_tone(wait_ms: u64, threshold_ms: u64) -> Tone {
    match WAIT_FACTORS.map(|factor| wait_ms > threshold_ms.saturating_mul(factor)) {
        [_, true] => Tone::Critical,
        [true, _] => Tone::Warning,
        _ => Tone::Plain,
    }
}
