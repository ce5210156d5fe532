//! Checks the continuity report's recovery times and unknown intervals.

use serde_json::Value;

use super::Guarantee::Recovery;
use super::{Checker, TOLERANCE_MS, first_answer_ms, is_witnessed};
use crate::layer3::ledger::{Call, Ending, InjectedFault, Line};
use crate::layer3::plan::FaultKind;
use crate::layer3::reports::items;

/// The longest wait for an available agent that invariant J7 allows.
const STALL_MAX_MS: u64 = 15_000;

impl Checker<'_> {
    pub(super) fn check_recovery(&mut self, injected: &InjectedFault) {
        let InjectedFault { fault, started_ms, .. } = *injected;
        if !fault.kind.stops_routing() {
            return;
        }
        let is_restore = fault.kind == FaultKind::Restore;
        let start = |failure: &Value| failure["started_ms"].as_u64().unwrap_or(0);
        let failures = self.reports.disruptions().iter().flat_map(|it| items(&it["failures"]));
        let failures = failures.filter(|it| match is_restore {
            true => it["recovery_time"]["basis"] == "restore",
            false => it["site"] == fault.site.to_string(),
        });
        let Some(failure) = failures.min_by_key(|it| start(it).abs_diff(started_ms)) else {
            return self.fail(Recovery, fault, "the report has no such failure");
        };
        // A restored cluster knows only that the fault followed the backup.
        let offset_ms = start(failure) as i64 - started_ms as i64;
        if offset_ms.unsigned_abs() > TOLERANCE_MS && (!is_restore || offset_ms > 0) {
            return self.fail(Recovery, fault, format!("the reported start is {offset_ms} ms off"));
        }

        let time = &failure["recovery_time"];
        let reported_ms = time["value_ms"].as_u64().map(|value_ms| {
            if is_restore { value_ms.saturating_add_signed(offset_ms) } else { value_ms }
        });
        // The report names the event that ended the recovery, and the ledger has its time.
        let (local_ms, elsewhere_ms) =
            (first_answer_ms(self.ledger, injected), self.reconnected_ms(injected));
        let end_ms = match time["basis"].as_str() {
            Some("redialled" | "called-back") => elsewhere_ms,
            _ => local_ms.or(elsewhere_ms),
        };
        let observed_ms = end_ms.map(|end_ms| end_ms - started_ms);
        let agrees = match (reported_ms, observed_ms) {
            (Some(reported), Some(observed)) => reported.abs_diff(observed) <= TOLERANCE_MS,
            (reported, observed) => reported == observed && time["verdict"] != "met",
        };
        if !agrees {
            let problem = format!("customers observed {observed_ms:?} ms; the report has {time}");
            self.fail(Recovery, fault, problem);
        }
    }

    /// Returns when the last of the callers whom the fault cut off reached an agent.
    fn reconnected_ms(&self, injected: &InjectedFault) -> Option<u64> {
        let is_cut = |call: &Call| {
            call.ending == Ending::Cut
                && call.line != Line::Outbound
                && call.ended_ms.abs_diff(injected.started_ms) <= TOLERANCE_MS
        };
        let reconnections = self.ledger.customers.values().filter_map(|customer| {
            let mut calls = customer.calls.iter();
            let cut = calls.find(|call| is_cut(call))?;
            let never = is_witnessed(self.ledger, cut).then_some(u64::MAX);
            calls.filter_map(|call| call.answered_ms).min().or(never)
        });
        reconnections.max().filter(|at| *at < u64::MAX)
    }

    /// Checks that only an outage of their own site delays the callers of a queue with spare agents.
    pub(super) fn check_service_continued(&mut self) {
        /// The longest wait that may precede an outage.
        const ANSWER_MAX_MS: u64 = 5_000;
        let ledger = self.ledger;
        let calls = ledger.calls().filter(|(_, it)| matches!(it.line, Line::Support | Line::Ivr));
        for (id, call) in calls {
            let mut from_ms = call.queued_ms.unwrap_or(call.started_ms);
            for outage in ledger.faults.iter().filter(|it| it.stops(call.site)) {
                if outage.started_ms < from_ms + ANSWER_MAX_MS {
                    from_ms = from_ms.max(outage.recovered_ms);
                }
            }
            if call.answered_ms.unwrap_or(call.ended_ms) > from_ms + STALL_MAX_MS {
                self.fail(Recovery, id, "waited for over 15 s at a site in service");
            }
        }
    }

    /// Checks that a partitioned site serves its waiting callers.
    pub(super) fn check_island(&mut self, injected: &InjectedFault) {
        let (fault, due_ms) = (injected.fault, injected.started_ms + STALL_MAX_MS);
        if fault.kind == FaultKind::Partition
            && due_ms < injected.repair_ms
            && first_answer_ms(self.ledger, injected).is_some_and(|at_ms| at_ms > due_ms)
        {
            self.fail(Recovery, fault, "the island answered no call within 15 s");
        }
    }

    pub(super) fn check_unknown_interval(&mut self, injected: &InjectedFault) {
        let fault = injected.fault;
        let (from_ms, to_ms) = match self.ledger.restore {
            Some(it) if fault.kind == FaultKind::Restore => (it.backup_done_ms, it.lost_ms),
            _ if fault.kind.hides_calls() => (injected.started_ms, injected.repair_ms),
            _ => return,
        };
        let mut times = (from_ms + TOLERANCE_MS..to_ms - TOLERANCE_MS).step_by(500);
        if let Some(at_ms) = times.find(|at_ms| !self.reports.is_unknown(fault.site, *at_ms)) {
            let problem = format!("not marked as unknown after {} ms", at_ms - from_ms);
            self.fail(Recovery, fault, problem);
        }
        // The next fault's interval can start right after the recovery, as at a restore's backup.
        let after_recovery_ms = injected.recovered_ms + TOLERANCE_MS;
        if fault.kind != FaultKind::Removal
            && self.reports.is_unknown_throughout(fault.site, injected.repair_ms, after_recovery_ms)
        {
            self.fail(Recovery, fault, "still marked as unknown after the recovery");
        }
    }
}
