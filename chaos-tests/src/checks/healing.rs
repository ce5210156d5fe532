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
use crate::history::{History, Log, Outcome};

/// Checks I10.
pub(super) fn recovers(history: &History, log: &Log, bounds: Bounds) -> Verdict {
    let Some(ending) = &history.ending else {
        return Verdict::Unknown { why: "nobody looked in the end".into() };
    };
    let Some(first) = ending.nodes.first() else {
        return Verdict::Unknown { why: "no node was there in the end".into() };
    };
    let mut findings = Findings::default();
    let at_end = || format!("{} ms after healing", ending.noted - ending.healed);
    for node in &ending.nodes {
        let number = node.node;
        match node.leader {
            None => findings.at(|| format!("node {number} knows no leader"), at_end),
            Some(leader) if Some(leader) != first.leader => {
                findings.at(|| format!("node {number} follows {leader}, others do not"), at_end);
            }
            Some(_) => {}
        }
        if node.applied < log.last() {
            let (applied, last) = (node.applied, log.last());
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
    if ending.noted.saturating_sub(ending.healed) > bounds.drained {
        findings.at(|| "it took longer than it may".into(), at_end);
    }
    if !some_write(history, ending.healed, ending.healed + bounds.fresh_write) {
        findings.at(|| "no fresh write was carried out in time".into(), at_end);
    }
    for (from, to) in &history.slow_disks {
        if !some_write(history, *from, *to) {
            findings.at(
                || "all disks were slow, and no write was carried out".into(),
                || format!("{from} to {to} ms"),
            );
        }
    }
    calls_back_in_time(&mut findings, log);
    findings.verdict()
}

/// Checks that no callback stays scheduled past its time, since every entry fires the due timers.
///
/// The final state cannot reveal this, because customers cancel their callbacks at the end.
fn calls_back_in_time(findings: &mut Findings, log: &Log) {
    let mut due: BTreeSet<(ContactId, LogTime)> = BTreeSet::new();
    ledger::walk(log, |ledger, entry, event| {
        if event.is_some() {
            return; // Check once per entry, against the state before it.
        }
        let now = ledger.previous.max(entry.stamp);
        let contacts = ledger.contacts.iter().filter_map(|(id, contact)| match contact.stage {
            Stage::Scheduled { until } if until <= now => Some((id.clone(), until)),
            _ => None,
        });
        let before = std::mem::replace(&mut due, contacts.collect());
        if let Some((id, until)) = due.intersection(&before).next() {
            let why = || format!("{id} was to be called back at {until:?}, and is forgotten");
            findings.at_index(entry.index, why);
        }
    });
}

/// Returns whether a write was both invoked and committed between `from` and `to`.
fn some_write(history: &History, from: u64, to: u64) -> bool {
    history.operations.iter().any(|operation| {
        operation.called >= from
            && operation.returned.is_some_and(|returned| returned <= to)
            && matches!(operation.outcome, Outcome::Committed { .. })
    })
}
