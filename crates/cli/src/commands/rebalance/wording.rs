//! Describes rebalancing options. The console and the alarm list share these texts.

use acd::time::Millis;
use client::rebalancing::{LevelRange, QueueBalance, QueueEffect, Rebalancing, RebalancingOption};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;

use crate::connection::ClusterConnection;
use crate::failure::ErrorCode;
use crate::output::{decimal, duration, estimate};
use crate::text::sanitise;

/// The most donor queues that a title names.
const DONORS_NAMED_MAX: usize = 3;
/// The predicted shortfall in service level from which a queue is not balanced.
const SHORTFALL_MIN: f64 = 0.05;

/// Describes an option, as in `move 8 agents to sales from billing`.
pub fn title(option: &RebalancingOption) -> String {
    let (queue, agents) = (&option.queue, tr!("agent-count", count = option.agents.len()));
    let donors = option.effects.iter().filter(|effect| effect.agents_after < effect.agents_before);
    let mut donors: Vec<_> =
        donors.take(DONORS_NAMED_MAX).map(|effect| effect.queue.as_str()).collect();
    donors.sort_unstable();
    match (option.action, &option.helper) {
        ("move", _) if donors.is_empty() => tr!("rebalance-option-add", agents, queue),
        ("move", _) => tr!("rebalance-option-move", agents, donors = donors.join(", "), queue),
        ("return", _) => tr!("rebalance-option-return", agents, queue),
        (_, Some(helper)) => tr!("rebalance-option-overflow", queue, helper),
        _ => tr!("rebalance-option-widen", queue),
    }
}

/// Describes an option with its predicted gain, as in `move 8 agents … (45 % → 88 %)`.
pub fn title_with_gain(option: &RebalancingOption) -> String {
    match option.effects.first() {
        Some(own) => {
            format!("{} ({} → {})", title(option), estimate(own.before), estimate(own.after))
        }
        None => title(option),
    }
}

/// Formats the 80 % range of a prediction, as in `72–91 %`. An unknown range is a dash.
pub fn range(range: Option<LevelRange>) -> String {
    match range {
        Some(range) => format!("{}–{}", decimal(range.low * 100.0, 0), estimate(Some(range.high))),
        None => estimate(None),
    }
}

/// Formats a predicted service level with its range, as in `84 % (72–91 %)`.
pub(super) fn level_with_range(level: Option<f64>, bounds: Option<LevelRange>) -> String {
    match bounds {
        Some(_) => format!("{} ({})", estimate(level), range(bounds)),
        None => estimate(level),
    }
}

/// Describes what a donor loses besides service level, as in `outbound -38 %, 12 waiting`.
pub fn donor_costs(donor: &QueueEffect) -> Vec<String> {
    let outbound =
        donor.outbound_loss.map(|it| tr!("rebalance-loses-outbound", share = estimate(Some(it))));
    let backlog =
        (donor.waiting > 0).then(|| tr!("rebalance-donor-waiting", count = donor.waiting));
    outbound.into_iter().chain(backlog).collect()
}

/// Describes an action's effect on a donor, as in `sales 99 % → 91 %` or `renewals outbound -38 %`.
pub fn donor_loss(donor: &QueueEffect) -> String {
    let mut parts = donor_costs(donor);
    if donor.before.is_some() || parts.is_empty() {
        parts.insert(0, format!("{} → {}", estimate(donor.before), estimate(donor.after)));
    }
    format!("{} {}", donor.queue, parts.join(", "))
}

/// Explains why no option is recommended, or returns `None` if one is.
pub fn no_action(balance: &Rebalancing) -> Option<String> {
    if balance.options.first().is_some_and(|best| best.recommended) {
        return None;
    }
    let horizon = duration(balance.horizon_ms);
    let Some(queue) = &balance.queue else { return Some(tr!("rebalance-none-needed", horizon)) };
    Some(match balance.reason {
        Some("recovers") => tr!("rebalance-reason-recovers", queue, horizon),
        Some("no-eligible-agents") => tr!("rebalance-reason-no-agents", queue),
        Some("gain-too-small") => tr!("rebalance-reason-small-gain", queue),
        _ => tr!("rebalance-none-helps", queue),
    })
}

/// Returns the localised verdict on an option.
pub fn verdict(option: &RebalancingOption) -> &'static str {
    match option.verdict {
        "meets-target" => tr!("rebalance-verdict-meets-target"),
        "helps" => tr!("rebalance-verdict-helps"),
        "harms-donor" => tr!("rebalance-verdict-harms-donor"),
        _ => tr!("rebalance-verdict-ineffective"),
    }
}

/// Returns a queue's surplus of agents, which is negative for a shortfall.
pub fn surplus(queue: &QueueBalance) -> i64 {
    let surplus = (queue.allocated - queue.required).round() as i64;
    // Erlang A underestimates queues that share agents, so the simulation decides.
    if !queue.backlog && queue.predicted.is_none_or(|level| level >= queue.target) {
        surplus.max(0)
    } else {
        surplus.min(0)
    }
}

/// Describes a queue's staffing, as in `short by 7`.
pub fn staffing(queue: &QueueBalance) -> String {
    let is_failing = queue.predicted.is_some_and(|level| level <= queue.target - SHORTFALL_MIN);
    let outbound = queue.outbound.round() as i64;
    match surplus(queue) {
        0 if queue.backlog => tr!("rebalance-staffing-backlog").into(),
        0 if is_failing => tr!("rebalance-staffing-below-target").into(),
        0 if outbound > 0 => tr!("rebalance-staffing-outbound", count = outbound),
        0 => tr!("rebalance-staffing-balanced").into(),
        count @ 1.. => tr!("rebalance-staffing-spare", count),
        count => tr!("rebalance-staffing-short", count = -count),
    }
}

/// Returns the command line that applies an option, without the binary name.
pub fn command_line(option: &RebalancingOption) -> Vec<String> {
    let mut line = vec!["rebalance".to_owned(), option.action.to_owned(), option.queue.clone()];
    line.extend(option.agents.iter().chain(&option.helper).cloned());
    // Without `--for`, a change of routing would be permanent.
    if let Some(length_ms) = option.duration_ms.filter(|_| option.agents.is_empty()) {
        line.extend(["--for".to_owned(), centre_file::Duration(Millis(length_ms)).to_string()]);
    }
    line
}

/// Returns a line with the best option for `queue`, or for the worst queue. Returns nothing if there
/// is none or the node cannot tell, because the advice only supplements other output.
pub(crate) fn advice(connection: &ClusterConnection, queue: Option<String>) -> Option<String> {
    let request = api::GetRebalancingRequest { queue, temporary: true, ..Default::default() };
    let response = connection.read(request).ok()?;
    let best = RebalancingOption::from(response.options.first()?);
    let option = sanitise(&title_with_gain(&best)).into_owned();
    best.recommended.then(|| tr!("rebalance-advice", option, queue = best.queue) + "\n")
}

/// Predicts the service level without a site's agents, for the plans of drains and drills. Returns
/// nothing if there is no traffic or the node is of an earlier release.
pub(crate) fn prediction_without(connection: &ClusterConnection, site: &str) -> Option<String> {
    let (kind, site) = (Kind::WithoutSite.into(), site.to_owned());
    let action = Some(api::RebalancingAction { kind, site, ..Default::default() });
    let response =
        match connection.read(api::GetRebalancingRequest { action, ..Default::default() }) {
            Ok(response) => response,
            Err(failure) if failure.code == ErrorCode::Unavailable => {
                return Some(tr!("rebalance-prediction-unavailable", why = failure.why));
            }
            Err(_) => return None,
        };
    let option = response.options.first()?;
    let (overall, worst) = (option.overall?, option.effects.first()?);
    Some(tr!(
        "rebalance-prediction-without-site",
        horizon = duration(response.horizon_ms),
        before = estimate(Some(overall.before?)),
        after = estimate(overall.after),
        queue = worst.queue,
        lowest = estimate(worst.level?.after),
    ))
}
