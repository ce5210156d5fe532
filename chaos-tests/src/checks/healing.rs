//! I10: liveness after healing.
//!
//! Within a time limit there is a single leader, new writes commit, all contacts are served and all
//! nodes reach the same index. If slow disks are the only fault, writes commit even without
//! healing. No callback is forgotten.

use std::collections::BTreeSet;

use acd::ids::ContactId;
use acd::time::LogTime;

use super::entities::Stage;
use super::{Bounds, Findings, Verdict, ledger};
use crate::history::{AgreedLog, History, Outcome};

/// Checks that, within `bounds` after all faults heal, there is one leader, the queues drain and
/// new writes commit (invariant I10).
pub(super) fn check_recovery(history: &History, log: &AgreedLog, bounds: Bounds) -> Verdict {
    let Some(ending) = &history.final_state else {
        return Verdict::Unknown { why: "the final state was not recorded".into() };
    };
    let Some(first) = ending.nodes.first() else {
        return Verdict::Unknown { why: "no node was running at the end".into() };
    };
    let mut findings = Findings::default();
    let at_end = || format!("{} ms after healing", ending.recorded_at - ending.healed);
    for node in &ending.nodes {
        let number = node.node;
        match node.leader {
            None => findings.at(|| format!("node {number} knows no leader"), at_end),
            Some(leader) if Some(leader) != first.leader => {
                findings.at(|| format!("node {number} follows {leader}, others do not"), at_end);
            }
            Some(_) => {}
        }
        if node.applied < log.last_index() {
            let (applied, last) = (node.applied, log.last_index());
            findings.at(|| format!("node {number} is at {applied} of {last}"), at_end);
        }
        if !node.contacts.is_empty() {
            let left = node.contacts.len();
            let (contact, place) =
                node.contacts.first_key_value().expect("the collection is not empty");
            let why = || format!("{left} contacts are left, {contact} is {place:?}");
            findings.at(why, at_end);
        }
    }
    if ending.recorded_at.saturating_sub(ending.healed) > bounds.drained {
        findings.at(|| "the time limit was exceeded".into(), at_end);
    }
    if !has_committed_write(history, ending.healed, ending.healed + bounds.fresh_write) {
        findings.at(|| "no new write committed in time".into(), at_end);
    }
    for (from, to) in &history.slow_disks {
        if !has_committed_write(history, *from, *to) {
            findings.at(
                || "no write committed while all disks were slow".into(),
                || format!("{from} to {to} ms"),
            );
        }
    }
    check_callbacks_due(&mut findings, log);
    findings.verdict()
}

/// Checks that no callback stays scheduled past its due time, since every log entry fires the
/// timers that are due.
///
/// The final state cannot reveal an overdue callback, because customers cancel their callbacks at
/// the end of a run.
fn check_callbacks_due(findings: &mut Findings, log: &AgreedLog) {
    let mut due: BTreeSet<(ContactId, LogTime)> = BTreeSet::new();
    ledger::replay(log, |ledger, entry, event| {
        if event.is_some() {
            return; // Check once per entry, against the state before it.
        }
        let now = ledger.previous_time.max(entry.stamp);
        let contacts = ledger.contacts.iter().filter_map(|(id, contact)| match contact.stage {
            Stage::Scheduled { until } if until <= now => Some((id.clone(), until)),
            _ => None,
        });
        let before = std::mem::replace(&mut due, contacts.collect());
        if let Some((id, until)) = due.intersection(&before).next() {
            let why = || format!("callback {id} was due at {until:?} but was not queued");
            findings.report_at_index(entry.index, why);
        }
    });
}

/// Returns whether a write was both invoked and committed between `from` and `to`.
fn has_committed_write(history: &History, from: u64, to: u64) -> bool {
    history.operations.iter().any(|operation| {
        operation.invoked >= from
            && operation.returned.is_some_and(|returned| returned <= to)
            && matches!(operation.outcome, Outcome::Committed { .. })
    })
}
