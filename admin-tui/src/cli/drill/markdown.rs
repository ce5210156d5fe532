//! Renders a drill report as localised Markdown.

use language::{in_context, received, text, tr};

use super::Watched;
use super::goals::verdict;
use super::report::{Aborted, DrillSummary, Island, Leader, Log, MovedOffer, Times};
use crate::cli::status::MergeRow;
use crate::output::{QueueCounters, duration, percent, plain, time};

pub(super) fn markdown(drill: &DrillSummary) -> String {
    let mut report = String::new();
    let mut line = |words: &str| {
        report.push_str(&plain(words));
        report.push('\n');
    };
    line(&match drill.island {
        Some(_) => tr!("# Drill {drill}: partition of {site}", drill = drill.id, site = drill.site),
        None => tr!("# Drill {drill}: loss of {site}", drill = drill.id, site = drill.site),
    });
    line("");
    line(&match &drill.objective {
        Some(objective) => tr!("- Objective: {objective}", objective),
        None => tr!("- Objective: none was said").to_owned(),
    });
    let nodes: Vec<String> = drill.nodes.iter().map(u64::to_string).collect();
    line(&tr!(
        "- Scope: city {site}, nodes {nodes}, for {planned}",
        site = drill.site,
        nodes = nodes.join(", "),
        planned = duration(drill.duration_ms)
    ));
    let reason = drill.reason.as_deref().unwrap_or(tr!("no reason was given"));
    line(&tr!("- Run by: {who} ({reason})", who = drill.by, reason));
    line(&tr!("- Would be aborted: {when}", when = stops(drill)));
    line(&tr!("- State: {state}", state = drill.state_text()));
    if let Some(Aborted { at_ms, by, why }) = &drill.aborted {
        let after = duration(at_ms.saturating_sub(drill.times.fault_ms));
        line(&tr!("- **Aborted** after {after} by {by}: {why}", after, by, why = received(why)));
    }
    line("");
    line(tr!("## Times"));
    line("");
    line(tr!("| what | when | after the fault | goal | verdict |"));
    line("|---|---|---|---|---|");
    for (what, at, name) in milestones(&drill.times) {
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
    line(tr!("## Recovery"));
    line("");
    line(&tr!(
        "- Seen by clients: nothing was committed for {still} at the longest (to 0.1 s), \
         from {from}",
        still = duration(drill.recovery.nothing_committed_ms),
        from = time(drill.recovery.nothing_committed_from_ms)
    ));
    if let Some(Leader { gap_ms, .. }) = &drill.times.leader {
        let gap = duration(*gap_ms);
        line(&tr!("- Nobody could be heard for {gap}, before the new leader", gap));
    }
    line(&describe_observed_outage(drill));
    line(&tr!("- Acknowledged operations lost: {lost}", lost = lost(drill)));
    line("");
    line(tr!("## Work that moved"));
    line("");
    let moved = &drill.moved;
    line(&tr!("- Offers taken back: {offers}", offers = moved.taken_back));
    line(&tr!(
        "- Contacts without their front end: {stranded}, of which came back: {resumed}",
        stranded = moved.stranded,
        resumed = moved.resumed
    ));
    line(&tr!("- Conversations without agent or front end: {orphaned}", orphaned = moved.orphaned));
    line(&tr!(
        "- Agents unreachable: {agents}, log-ins in other cities meanwhile: {elsewhere}",
        agents = moved.agents_unreachable,
        elsewhere = moved.log_ins_elsewhere
    ));
    if let Some(island) = &drill.island {
        line("");
        line(&tr!("## What {site} did alone", site = drill.site));
        line("");
        for words in describe_island(drill, island) {
            line(&words);
        }
    }
    line("");
    line(tr!("## Service"));
    line("");
    line(tr!("| | offered | answered | in target | abandoned | service level | longest wait |"));
    line("|---|---|---|---|---|---|---|");
    let service = &drill.service;
    line(&format_counters(in_context("drill: before"), &service.before));
    line(&format_counters(in_context("drill: during"), &service.during));
    line(&format_counters(in_context("drill: after"), &service.after));
    line("");
    line(tr!("## Deviations"));
    line("");
    if drill.deviations.is_empty() {
        line(tr!("none"));
    }
    for deviation in &drill.deviations {
        line(&format!("- {}", received(deviation)));
    }
    report
}

/// Describes the outage as observed by this terminal.
fn describe_observed_outage(drill: &DrillSummary) -> String {
    if let Some(ms) = drill.recovery.seen_by_this_terminal_ms {
        return tr!(
            "- Seen by this terminal: no node of another city answered for {silent} at the longest",
            silent = duration(ms)
        );
    }
    let Some(Watched { from_ms, to_ms, silence_ms, .. }) = drill.watched else {
        return tr!("- Seen by this terminal: it did not watch").to_owned();
    };
    let [from, to] = [from_ms, to_ms].map(|at| duration(at.saturating_sub(drill.times.fault_ms)));
    tr!(
        "- Seen by this terminal: it watched from {from} to {to} after the fault, and no node answered it for \
         {silent} at the longest",
        from,
        to,
        silent = duration(silence_ms)
    )
}

/// Describes what a partitioned site did in island mode.
fn describe_island(drill: &DrillSummary, island: &Island) -> Vec<String> {
    let mut all = Vec::new();
    for MergeRow { began_ms, at_ms, whole, closed, live, .. } in &island.given_back {
        let since = |at: u64| duration(at.saturating_sub(drill.times.fault_ms));
        all.push(tr!(
            "- It served its own callers from {from} after the fault on",
            from = since(*began_ms)
        ));
        let (at, calls) = (since(*at_ms), closed + live);
        all.push(match whole {
            true => tr!(
                "- It had {calls} call, answered or not; the merge ended {at} after the fault"
                    | "- It had {calls} calls, answered or not; the merge ended {at} after the fault",
                calls,
                at
            ),
            false => tr!("- It has handed back {calls} calls so far", calls),
        });
        all.push(tr!("- Of these, {live} went on in the cluster", live));
    }
    if island.given_back.is_empty() {
        all.push(tr!("- It has handed back nothing").into());
    }
    all.push(tr!(
        "- Parted from their agent or front end for good: {parted}",
        parted = island.parted
    ));
    all
}

fn stops(drill: &DrillSummary) -> String {
    let mut all = vec![tr!("when another voter or city does not answer").to_owned()];
    if let Some(ms) = drill.abort_if.longest_wait_ms {
        all.push(tr!("when somebody waits for longer than {wait}", wait = duration(ms)));
    }
    if let Some(level) = drill.abort_if.service_level_percent {
        all.push(tr!("when fewer than {level} % are answered in target", level));
    }
    all.join("; ")
}

/// Returns each milestone's label, time and target name. The name is empty if there is no target.
fn milestones(times: &Times) -> [(String, Option<u64>, &'static str); 10] {
    let (leader, led) = match &times.leader {
        Some(Leader { node, site, at_ms, .. }) => {
            (tr!("another leader: node {node} ({site})", node, site), Some(*at_ms))
        }
        None => (tr!("another leader: none, the lead was elsewhere").into(), None),
    };
    let (moved, offered) = match &times.first_moved_offer {
        Some(MovedOffer { contact, at_ms }) => {
            let what = tr!("first offer elsewhere of what agents there had: {contact}", contact);
            (what, Some(*at_ms))
        }
        None => (tr!("first offer elsewhere of what agents there had").into(), None),
    };
    [
        (in_context("drill: fault").into(), Some(times.fault_ms), ""),
        (tr!("not heard of").into(), times.suspect_ms, ""),
        (tr!("detected: lost").into(), times.detected_ms, "detected_ms"),
        (leader, led, ""),
        (tr!("first offer elsewhere").into(), times.first_offer_ms, "first_offer_ms"),
        (moved, offered, ""),
        (tr!("failure over").into(), times.failure_over_ms, ""),
        (in_context("drill: back").into(), times.returning_ms, ""),
        (tr!("full return: in service").into(), times.full_return_ms, ""),
        (tr!("account closed").into(), times.closed_ms, ""),
    ]
}

fn lost(drill: &DrillSummary) -> String {
    let log =
        |log: &Log| tr!("node {node}: {verdict}", node = log.node, verdict = text(log.verdict));
    let logs: Vec<String> = drill.logs.iter().map(log).collect();
    let by = match logs.as_slice() {
        [] => String::new(),
        logs => {
            let logs = logs.join(", ");
            format!(" ({})", tr!("entry at the fault in the cluster's log: {logs}", logs))
        }
    };
    match drill.acknowledged_operations_lost {
        Some(0) => format!("0{by}"),
        Some(least) => format!("{}{by}", tr!("AT LEAST {least}", least)),
        None => format!("{}{by}", tr!("unknown")),
    }
}

fn format_counters(what: &str, counters: &QueueCounters) -> String {
    let sums = counters.sums();
    let level = percent(sums.service_level().negative);
    format!(
        "| {what} | {} | {} | {} | {} | {level} | {} |",
        sums.offered,
        sums.answered,
        sums.answered_in_target,
        sums.abandoned,
        duration(sums.wait_max_ms)
    )
}
