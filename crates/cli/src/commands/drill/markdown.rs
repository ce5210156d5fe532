//! Renders a drill report as localised Markdown.

use i18n::{localise_received, text, tr};

use super::goals::verdict;
use super::report::{
    Aborted, Arrivals, DrillSummary, Island, Leader, Log, Milestones, MovedOffer, TestCall,
};
use super::scenario::{PBX_LOSS, SITE_LOSS, ScenarioSummary};
use crate::options::DrillObservation;
use crate::output::{QueueCounters, duration, percent, time};
use crate::status::MergeRow;
use crate::text::sanitise;

pub(super) fn markdown(drill: &DrillSummary) -> String {
    let mut report = String::new();
    let mut line = |text: &str| {
        report.push_str(&sanitise(text));
        report.push('\n');
    };
    line(&title(drill));
    line("");
    line(&match &drill.objective {
        Some(objective) => tr!("drill-report-objective", objective),
        None => tr!("drill-report-no-objective").to_owned(),
    });
    line(&scope(drill));
    let reason = drill.reason.as_deref().unwrap_or(tr!("drill-report-no-reason"));
    line(&tr!("drill-report-run-by", who = drill.by, reason));
    line(&tr!("drill-report-abort-conditions", when = stop_rules_text(drill)));
    line(&tr!("drill-report-state", state = drill.state_text()));
    if let Some(Aborted { at_ms, by, why }) = &drill.aborted {
        let after = duration(at_ms.saturating_sub(drill.times.fault_ms));
        line(&tr!("drill-report-aborted", after, by, why = localise_received(why)));
    }
    line("");
    line(tr!("drill-report-timeline-heading"));
    line("");
    line(tr!("drill-report-timeline-columns"));
    line("|---|---|---|---|---|");
    let mut timeline = milestones(&drill.times).to_vec();
    timeline.sort_by_key(|(_, at, _)| at.unwrap_or(u64::MAX));
    if drill.scenario.kind != SITE_LOSS {
        // The other scenarios may skip milestones.
        timeline.retain(|(_, at, _)| at.is_some());
    }
    for (what, at, name) in timeline {
        let [goal, verdict] = verdict(&drill.goals, name);
        line(&match at {
            Some(at) => {
                let after = duration(at.saturating_sub(drill.times.fault_ms));
                format!("| {what} | {} | {after} | {goal} | {verdict} |", time(at))
            }
            None => format!("| {what} | – | – | {goal} | {verdict} |"),
        });
    }
    line("");
    line(tr!("drill-report-recovery-heading"));
    line("");
    line(&tr!(
        "drill-report-commit-stall",
        still = duration(drill.recovery.nothing_committed_ms),
        from = time(drill.recovery.nothing_committed_from_ms)
    ));
    if let Some(Leader { gap_ms, .. }) = &drill.times.leader {
        let gap = duration(*gap_ms);
        line(&tr!("drill-report-leaderless", gap));
    }
    line(&describe_observed_outage(drill));
    line(&tr!("drill-report-operations-lost", lost = data_loss_text(drill)));
    line("");
    line(tr!("drill-report-impact-heading"));
    line("");
    let moved = &drill.moved;
    line(&tr!("drill-report-offers-withdrawn", offers = moved.taken_back));
    line(&tr!("drill-report-stranded", stranded = moved.stranded, resumed = moved.resumed));
    line(&tr!("drill-report-orphaned", orphaned = moved.orphaned));
    line(&tr!(
        "drill-report-agents",
        agents = moved.agents_unreachable,
        elsewhere = moved.log_ins_elsewhere
    ));
    if let Some(Arrivals { at_site, elsewhere }) = drill.calls {
        line(&tr!("drill-report-calls", site = drill.scenario.site, at_site, elsewhere));
    }
    if let Some(call) = &drill.test_call {
        line(&describe_test_call(call, drill.times.fault_ms));
    }
    if let Some(island) = &drill.island {
        line("");
        line(&tr!("drill-report-island-heading", site = drill.scenario.site));
        line("");
        for text in describe_island(drill, island) {
            line(&text);
        }
    }
    line("");
    line(tr!("drill-report-service-heading"));
    line("");
    line(tr!("drill-report-service-columns"));
    line("|---|---|---|---|---|---|---|");
    let service = &drill.service;
    line(&format_counters(tr!("drill-period-before"), &service.before));
    line(&format_counters(tr!("drill-period-during"), &service.during));
    line(&format_counters(tr!("drill-period-after"), &service.after));
    line("");
    line(tr!("drill-report-service-note"));
    line("");
    line(tr!("drill-report-deviations-heading"));
    line("");
    if drill.deviations.is_empty() {
        line(tr!("word-none"));
    }
    for deviation in &drill.deviations {
        line(&format!("- {}", localise_received(deviation)));
    }
    report
}

fn title(drill: &DrillSummary) -> String {
    let (ScenarioSummary { kind, site, other }, is_island) =
        (&drill.scenario, drill.island.is_some());
    match (*kind, other) {
        (_, Some(other)) => tr!("drill-report-title-link", drill = drill.id, site, other),
        (PBX_LOSS, _) => tr!("drill-report-title-pbx", drill = drill.id, site),
        _ if is_island => tr!("drill-report-title-partition", drill = drill.id, site),
        _ => tr!("drill-report-title-loss", drill = drill.id, site),
    }
}

fn scope(drill: &DrillSummary) -> String {
    let ScenarioSummary { kind, site, other } = &drill.scenario;
    let nodes: Vec<String> = drill.nodes.iter().map(u64::to_string).collect();
    let (nodes, planned) = (nodes.join(", "), duration(drill.duration_ms));
    match (*kind, other) {
        (_, Some(other)) => tr!("drill-report-scope-link", site, other, nodes, planned),
        (PBX_LOSS, _) => tr!("drill-report-scope-pbx", site, planned),
        _ => tr!("drill-report-scope", site, nodes, planned),
    }
}

fn describe_test_call(call: &TestCall, fault_ms: u64) -> String {
    let TestCall { queue, site, enqueued_ms, answered_ms, agent, .. } = call;
    let Some((site, enqueued_ms)) = site.as_ref().zip(*enqueued_ms) else {
        return tr!("drill-report-test-call-missing", queue);
    };
    let after = duration(enqueued_ms.saturating_sub(fault_ms));
    match agent.as_ref().zip(*answered_ms) {
        Some((agent, at)) => {
            let wait = duration(at.saturating_sub(enqueued_ms));
            tr!("drill-report-test-call-answered", queue, site, after, agent, wait)
        }
        None => tr!("drill-report-test-call-unanswered", queue, site, after),
    }
}

/// Describes the outage as observed by this terminal.
fn describe_observed_outage(drill: &DrillSummary) -> String {
    if let Some(ms) = drill.recovery.seen_by_this_terminal_ms {
        return tr!("drill-report-observed-other-sites", silent = duration(ms));
    }
    let Some(DrillObservation { from_ms, to_ms, longest_gap_ms, .. }) = drill.watched else {
        return tr!("drill-report-not-observed").to_owned();
    };
    let [from, to] = [from_ms, to_ms].map(|at| duration(at.saturating_sub(drill.times.fault_ms)));
    tr!("drill-report-observed-partly", from, to, silent = duration(longest_gap_ms))
}

/// Describes what a partitioned site did in island mode.
fn describe_island(drill: &DrillSummary, island: &Island) -> Vec<String> {
    let mut all = Vec::new();
    for MergeRow { began_ms, at_ms, whole, closed, live, .. } in &island.given_back {
        let since = |at: u64| duration(at.saturating_sub(drill.times.fault_ms));
        all.push(tr!("drill-report-island-began", from = since(*began_ms)));
        let (at, calls) = (since(*at_ms), closed + live);
        all.push(match whole {
            true => tr!("drill-report-island-merged", calls, at),
            false => tr!("drill-report-island-merging", calls),
        });
        all.push(tr!("drill-report-island-live", live));
    }
    if island.given_back.is_empty() {
        all.push(tr!("drill-report-island-not-merged").into());
    }
    all.push(tr!("drill-report-island-parted", parted = island.parted));
    all
}

fn stop_rules_text(drill: &DrillSummary) -> String {
    let mut all = vec![tr!("drill-abort-on-unreachable").to_owned()];
    if let Some(ms) = drill.abort_if.longest_wait_ms {
        all.push(tr!("drill-abort-on-wait", wait = duration(ms)));
    }
    if let Some(level) = drill.abort_if.service_level_percent {
        all.push(tr!("drill-abort-on-service-level", level));
    }
    all.join("; ")
}

/// Returns each milestone's label, time and target name. The name is empty if there is no target.
fn milestones(times: &Milestones) -> [(String, Option<u64>, &'static str); 10] {
    let (leader, led) = match &times.leader {
        Some(Leader { node, site, at_ms, .. }) => {
            (tr!("drill-event-new-leader", node, site), Some(*at_ms))
        }
        None => (tr!("drill-event-leader-unchanged").into(), None),
    };
    let (moved, offered) = match &times.first_moved_offer {
        Some(MovedOffer { contact, at_ms }) => {
            let what = tr!("drill-event-first-reoffer-contact", contact);
            (what, Some(*at_ms))
        }
        None => (tr!("drill-event-first-reoffer").into(), None),
    };
    [
        (tr!("drill-event-fault").into(), Some(times.fault_ms), ""),
        (tr!("drill-event-unreachable").into(), times.suspect_ms, ""),
        (tr!("drill-event-declared-lost").into(), times.detected_ms, "detected_ms"),
        (leader, led, ""),
        (tr!("drill-event-first-offer").into(), times.first_offer_ms, "first_offer_ms"),
        (moved, offered, ""),
        (tr!("drill-event-fault-ended").into(), times.failure_over_ms, ""),
        (tr!("drill-event-reconnected").into(), times.returning_ms, ""),
        (tr!("drill-event-in-service").into(), times.full_return_ms, ""),
        (tr!("drill-event-report-finalised").into(), times.closed_ms, ""),
    ]
}

fn data_loss_text(drill: &DrillSummary) -> String {
    let log =
        |log: &Log| tr!("drill-report-node-verdict", node = log.node, verdict = text(log.verdict));
    let logs: Vec<String> = drill.logs.iter().map(log).collect();
    let by = match logs.as_slice() {
        [] => String::new(),
        logs => {
            let logs = logs.join(", ");
            format!(" ({})", tr!("drill-report-log-comparison", logs))
        }
    };
    match drill.acknowledged_operations_lost {
        Some(0) => format!("0{by}"),
        Some(least) => format!("{}{by}", tr!("drill-report-at-least", least)),
        None => format!("{}{by}", tr!("word-unknown")),
    }
}

fn format_counters(what: &str, counters: &QueueCounters) -> String {
    let sums = counters.sums();
    let level = percent(sums.service_level().negative);
    // A wait is counted when it ends, so contacts may be waiting although none is counted.
    let longest_wait = if sums.offered == 0 { "–".into() } else { duration(sums.wait_max_ms) };
    format!(
        "| {what} | {} | {} | {} | {} | {level} | {longest_wait} |",
        sums.offered, sums.answered, sums.answered_in_target, sums.abandoned,
    )
}
