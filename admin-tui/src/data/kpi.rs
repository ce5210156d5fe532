//! The contact centre's six KPIs, each with its target.

use acd::alarm::JUDGED_MIN;
use acd::metrics::{QueueCounters, Ratio};
use cli::output::{duration, percent, round_for_display};
use cli::status::{LinkRow, SiteRow};
use i18n::{localise_static, tr};

use super::dashboard::Dashboard;
use crate::components::theme::Tone;

/// The highest acceptable abandon rate, in thousandths. This is a common industry target.
const ABANDONED_PER_MILLE_MAX: u64 = 50;
/// The highest healthy occupancy, in thousandths. Above it, agents burn out.
const OCCUPANCY_PER_MILLE_MAX: u64 = 850;

/// The length of the nodes' statistics intervals.
const INTERVAL_MS: u64 = acd::limits::INTERVAL.0;

pub(crate) const KPI_COUNT: usize = 6;
/// The index of the site availability KPI in the array of KPIs.
pub(crate) const SITES_KPI: usize = 5;

pub(crate) struct Kpi {
    pub name: &'static str,
    /// The numeric value, for trends. `None` if there is no data.
    pub value: Option<u64>,
    pub text: String,
    pub target: String,
    pub tone: Tone,
    /// The KPI's status as a word, so that it is not conveyed by colour alone.
    pub status_label: &'static str,
}

impl Kpi {
    fn new(
        name: &'static str,
        value: Option<u64>,
        text: String,
        target: String,
        tone: Tone,
    ) -> Self {
        let status_label = match (value, tone) {
            (None, _) => tr!("console-figure-no-data"),
            (_, Tone::Dim) => tr!("console-figure-few-samples"),
            (_, Tone::Critical) => tr!("console-figure-critical"),
            (_, Tone::Warning) => tr!("console-figure-warning"),
            _ => tr!("console-figure-ok"),
        };
        let tone = if value.is_none() { Tone::Dim } else { tone };
        Self { name, value, text, target, tone, status_label }
    }

    /// Marks the value as unknown, showing the last known value beside it.
    pub(crate) fn mark_unknown(&mut self) {
        self.target = tr!("console-figure-last-known", value = self.text);
        (self.value, self.text) = (None, localise_static("unknown").into());
        (self.tone, self.status_label) = (Tone::Warning, tr!("console-figure-no-data"));
    }
}

fn threshold_tone(value: Option<u64>, max: u64) -> Tone {
    match value {
        Some(value) if value > max.saturating_mul(2) => Tone::Critical,
        Some(value) if value > max => Tone::Warning,
        _ => Tone::Good,
    }
}

/// Computes the KPIs over all queues and sites.
pub(crate) fn kpis(dashboard: &Dashboard) -> [Kpi; KPI_COUNT] {
    let (mut now, mut before) = (QueueCounters::default(), QueueCounters::default());
    let (mut targets, mut weights) = (0, 0);
    let (mut waiting, mut in_time) = (0, 0);
    for queue in &dashboard.queues {
        let (interval, previous) = (queue.metrics.interval(), queue.metrics.previous());
        now.merge(interval);
        before.merge(previous);
        let weight = u64::from(interval.offered) + 1;
        targets += u64::from(queue.target.percent) * weight;
        weights += weight;
        waiting += u64::from(queue.total_waiting());
        in_time += u64::from(previous.answered) * queue.target.within_ms;
    }
    // Little's law: at this answer rate, this many contacts can wait and still meet the service
    // level. Divide the sum, because each small queue would round down to zero.
    let can_wait = in_time / INTERVAL_MS;
    let target = u32::try_from(targets.checked_div(weights).unwrap_or(0)).unwrap_or(100);
    // Use the same window as for individual queues.
    let lately = QueueCounters::lately(&now, &before);
    let level = lately.service_level().negative;
    // Pick the longest wait relative to its target, since an e-mail may legitimately wait for
    // hours.
    let longest = dashboard
        .queues
        .iter()
        .filter_map(|queue| Some((queue.oldest_wait_ms?, queue.target.within_ms, &queue.id)))
        .max_by_key(|(wait, within, _)| wait.saturating_mul(1_000) / (*within).max(1));
    let longest_tone =
        longest.map_or(Tone::Good, |(wait, within, _)| match wait_tone(wait, within) {
            Tone::Plain => Tone::Good,
            tone => tone,
        });
    let abandoned = lately.abandon_rate();
    let abandoned_tone = match abandoned.of < u64::from(JUDGED_MIN) {
        true => Tone::Dim,
        false => threshold_tone(abandoned.per_mille(), ABANDONED_PER_MILLE_MAX),
    };
    // Count only sites in service: agents elsewhere cannot take any load.
    let in_service: Vec<_> = dashboard.sites.iter().filter(|site| site.is_serving()).collect();
    let sum = |count: fn(&cli::output::AgentCounts) -> u32| -> u64 {
        in_service.iter().map(|site| u64::from(count(&site.agents_by_state))).sum()
    };
    let (busy, free) = (sum(|agents| agents.busy), sum(|agents| agents.free));
    let occupancy = Ratio::new(busy, busy + free);
    let serve = in_service.len() as u64;
    let sites = dashboard.sites.len() as u64;
    let has_broken_line = dashboard.links.iter().any(LinkRow::is_broken);
    [
        Kpi::new(
            tr!("console-figure-service-level"),
            level.per_mille(),
            percent(level),
            tr!("console-target-service-level", target),
            level_tone(level, target),
        ),
        Kpi::new(
            tr!("console-figure-longest-wait"),
            Some(longest.map_or(0, |(wait, ..)| wait)),
            duration(longest.map_or(0, |(wait, ..)| round_for_display(wait))),
            match longest {
                Some((_, within, queue)) => {
                    tr!("console-target-longest-wait", wait = duration(within), queue)
                }
                None => tr!("queue-empty").into(),
            },
            longest_tone,
        ),
        Kpi::new(
            tr!("label-waiting"),
            Some(waiting),
            waiting.to_string(),
            match before.answered {
                0 => tr!("console-target-no-answer-rate").into(),
                _ => tr!("console-target-waiting", can_wait),
            },
            match before.answered {
                _ if dashboard.queues.iter().any(|queue| queue.unserved > 0) => Tone::Critical,
                0 => Tone::Good,
                _ => threshold_tone(Some(waiting), can_wait.max(1)),
            },
        ),
        Kpi::new(
            tr!("console-figure-abandoned"),
            abandoned.per_mille(),
            percent(abandoned),
            tr!("console-target-abandoned").into(),
            abandoned_tone,
        ),
        Kpi::new(
            tr!("console-figure-agents-busy"),
            occupancy.per_mille(),
            tr!("console-count-of-total", some = busy, all = busy + free),
            tr!("console-target-agents-busy").into(),
            match occupancy.per_mille() {
                Some(1_000) => Tone::Critical,
                Some(busy) if busy > OCCUPANCY_PER_MILLE_MAX => Tone::Warning,
                _ => Tone::Good,
            },
        ),
        Kpi::new(
            tr!("kind-sites"),
            Some(serve),
            tr!("console-count-of-total", some = serve, all = sites),
            match serve == sites && has_broken_line {
                true => tr!("console-sites-link-down").into(),
                false => tr!("console-sites-all-in-service").into(),
            },
            match dashboard.sites.iter().any(is_unexpectedly_down) {
                true => Tone::Critical,
                // A site is draining, shut down as planned, or returning.
                false if serve < sites || has_broken_line => Tone::Warning,
                false => Tone::Good,
            },
        ),
    ]
}

/// Returns whether a site is down unexpectedly.
fn is_unexpectedly_down(site: &SiteRow) -> bool {
    (site.state == "lost" || site.silent) && !site.is_shut_down_as_planned()
}

/// Returns the colour tone of a service level relative to its target; `Tone::Dim` if there are too
/// few contacts to judge.
pub(crate) fn level_tone(level: Ratio, target_percent: u32) -> Tone {
    match level.per_mille() {
        None => Tone::Dim,
        _ if level.of < u64::from(JUDGED_MIN) => Tone::Dim,
        Some(level) if level >= u64::from(target_percent) * 10 => Tone::Good,
        // Less than three quarters of the target.
        Some(level) if level * 4 < u64::from(target_percent) * 30 => Tone::Critical,
        Some(_) => Tone::Warning,
    }
}

/// Returns the colour tone of the longest wait relative to the service level threshold.
pub(crate) fn wait_tone(wait_ms: u64, threshold_ms: u64) -> Tone {
    match wait_ms {
        _ if wait_ms <= threshold_ms => Tone::Plain,
        _ if wait_ms <= threshold_ms.saturating_mul(10) => Tone::Warning,
        _ => Tone::Critical,
    }
}
