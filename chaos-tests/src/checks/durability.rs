//! I5: acknowledged operations and the records of closed contacts are durable. I9: replicas that
//! have applied the same entries have the same state.

use std::collections::{BTreeMap, BTreeSet};

use acd::command::Submission;

use super::{Findings, Verdict, records};
use crate::history::{AgreedLog, Conflict, History, Outcome};

/// Checks that acknowledged operations and the records of closed contacts are durable (invariant
/// I5).
pub(super) fn check_durability(history: &History, log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    report_conflicts(log, &mut findings, Conflict::is_log_divergence);
    let Some(ending) = &history.final_state else {
        return match findings.verdict() {
            Verdict::True => Verdict::Unknown { why: "the final state was not recorded".into() },
            other => other,
        };
    };
    let reached = ending.nodes.iter().map(|node| node.applied).max().unwrap_or(0);
    for (number, operation) in history.operations.iter().enumerate() {
        let Some(index) = operation.outcome.index() else { continue };
        let place = || format!("operation {number} at index {index}");
        let command = &operation.submission.command;
        if index > reached {
            findings.at(|| format!("{command:?} was acknowledged but is lost"), place);
            continue;
        }
        let Some(entry) = log.entries.get(&index) else {
            findings.at(|| format!("{command:?} was acknowledged but never applied"), place);
            continue;
        };
        let answers = entry.submissions.iter().zip(&entry.results);
        let mut same =
            answers.filter(|(found, _)| is_same_submission(found, &operation.submission));
        if !same.any(|(_, answer)| is_same_outcome(&Outcome::of(index, answer), &operation.outcome))
        {
            let outcome = &operation.outcome;
            findings.at(
                || format!("{command:?} returned {outcome:?}, which contradicts the log"),
                place,
            );
        }
    }
    records::check_purged_coverage(history, &mut findings);
    match findings.verdict() {
        Verdict::True => records::unknown_if_unwritten(history).unwrap_or(Verdict::True),
        other => other,
    }
}

/// Returns whether the client `received` the outcome that this release computes from the log.
///
/// A leader of the previous release cannot decode a command of a later feature level, so its
/// rejection has another code. The `client` crate converts that code too.
fn is_same_outcome(replayed: &Outcome, received: &Outcome) -> bool {
    match (replayed, received) {
        (Outcome::Rejected { code: expected, .. }, Outcome::Rejected { code, message, .. })
            if expected == "needs-upgrade" && code == "malformed" =>
        {
            message.ends_with("unknown to this version")
        }
        _ => replayed == received,
    }
}

/// Returns whether `found` is the submission that the client sent, ignoring the fields that nodes
/// add.
fn is_same_submission(found: &Submission, sent: &Submission) -> bool {
    let Submission {
        principal,
        session,
        request,
        reason,
        way: _,
        age: _,
        numbers: _,
        screening: _,
        command,
    } = found;
    *principal == sent.principal
        && *session == sent.session
        && *request == sent.request
        && *reason == sent.reason
        && *command == sent.command
}

/// Checks that replicas at the same applied index have the same state hash (invariant I9).
pub(super) fn check_replicas_agree(history: &History, log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    report_conflicts(log, &mut findings, |conflict| !conflict.is_log_divergence());
    let mut hashes: BTreeMap<u64, u128> = BTreeMap::new();
    for node in history.final_state.iter().flat_map(|ending| &ending.nodes) {
        let place = || format!("node {} at index {}", node.node, node.applied);
        if *hashes.entry(node.applied).or_insert(node.hash) != node.hash {
            findings.at(|| "two nodes differ at the same index".into(), place);
        }
        if log.hash_at(node.applied).is_some_and(|hash| hash != node.hash) {
            findings.at(|| "the node differs from the log".into(), place);
        }
    }
    let verdict = findings.verdict();
    let replicas: BTreeSet<u64> = history.runs.iter().map(|run| run.node).collect();
    if verdict.holds() && replicas.len() < 2 {
        return Verdict::Unknown { why: "there was only one replica".into() };
    }
    verdict
}

fn report_conflicts(log: &AgreedLog, findings: &mut Findings, which: impl Fn(&Conflict) -> bool) {
    for conflict in log.conflicts.iter().filter(|conflict| which(conflict)) {
        match conflict {
            Conflict::Content { index, node } => {
                findings
                    .report_at_index(*index, || format!("node {node} applied a different entry"));
            }
            Conflict::Skipped { index, node } => {
                findings
                    .report_at_index(*index, || format!("node {node} skipped an applied entry"));
            }
            Conflict::OutOfOrder { index, node } => {
                findings.report_at_index(*index, || {
                    format!("node {node} applied the entry out of order")
                });
            }
            Conflict::Effect { index, node, what } => {
                findings.report_at_index(*index, || format!("node {node} differs in its {what}"));
            }
            Conflict::Restore { index, node } => {
                findings.report_at_index(*index, || {
                    format!("node {node} restored a snapshot that differs from the log")
                });
            }
        }
    }
}
