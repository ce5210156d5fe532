//! Compares the customers' ledger with the product's reports.

mod counts;
mod matrix;
mod outreach;
mod recovery;
mod service;
#[cfg(test)]
mod tests;
mod unserved;

use std::fmt;

use super::ledger::{Call, Ending, InjectedFault, Ledger, Line};
use super::plan::FaultKind;
use super::reports::Reports;
pub use matrix::{Evidence, RowComparison, compare_row, matrix_row_kind};
pub use service::is_owed_contact;
pub use unserved::forgotten_customers;

/// The allowed difference between the customers' and the product's times. An event this close to
/// a fault may or may not have reached a quorum.
const TOLERANCE_MS: u64 = 2_000;

/// A guarantee that the whole-system test checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guarantee {
    /// Every customer was served, still waits, left voluntarily, or is listed as affected.
    Accounted,
    /// A caller whose PBX died is called back, unless they redial.
    Rescued,
    /// A redial regains its position, and dead calls do not delay live ones.
    Position,
    /// No customer is contacted after an objection, and erased data stays erased.
    Objection,
    /// The report lists every repeated contact, and restored work waits for its release.
    Once,
    /// The reports' contacts and totals equal the ledger's.
    Counts,
    /// Service continues or resumes, recovery times agree, and unobserved intervals are unknown.
    Recovery,
    /// The failure matrix's row for a fault agrees with what customers and agents experienced.
    Prediction,
}

/// A broken guarantee.
#[derive(Debug)]
pub struct Violation {
    pub guarantee: Guarantee,
    /// The customer, fault or report concerned.
    pub subject: String,
    pub problem: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {}: {}", self.guarantee, self.subject, self.problem)
    }
}

/// Returns all violations of a finished run.
pub fn check(ledger: &Ledger, reports: &Reports) -> Vec<Violation> {
    let mut checker = Checker { ledger, reports, violations: Vec::new() };
    for (id, customer) in &ledger.customers {
        checker.check_objection(id, customer);
        checker.check_repeats(id, customer);
        if !customer.is_erased() {
            checker.check_service(id, customer);
            checker.check_records(id, customer);
            checker.check_listings(id, customer);
        }
    }
    for fault in &ledger.faults {
        checker.check_positions(fault);
        checker.check_recovery(fault);
        checker.check_island(fault);
        checker.check_unknown_interval(fault);
        checker.check_prediction(fault);
    }
    checker.check_service_continued();
    checker.check_totals();
    checker.violations
}

struct Checker<'a> {
    ledger: &'a Ledger,
    reports: &'a Reports,
    violations: Vec<Violation>,
}

impl Checker<'_> {
    fn fail(&mut self, guarantee: Guarantee, subject: impl ToString, problem: impl Into<String>) {
        let (subject, problem) = (subject.to_string(), problem.into());
        self.violations.push(Violation { guarantee, subject, problem });
    }
}

/// Returns whether a surviving component must have seen `call`, so that the reports must count it.
fn is_witnessed(ledger: &Ledger, call: &Call) -> bool {
    let is_hidden = ledger.faults.iter().any(|it| {
        let is_connector_down = it.fault.kind.hides_calls() && it.stops(call.site);
        is_connector_down
            && call.started_ms + TOLERANCE_MS > it.started_ms
            && first_answer_ms(ledger, it).is_none_or(|resumed_ms| call.ended_ms < resumed_ms)
    });
    // A caller who hangs up in a menu is no contact.
    let has_left_menu = call.queued_ms.is_none() && call.ending == Ending::Abandoned;
    let is_certain = !is_hidden && !has_left_menu;
    (is_certain || call.answered_ms.is_some())
        && !ledger.is_rolled_back(call.started_ms, call.ended_ms + TOLERANCE_MS)
}

/// Returns when the failed site answered a caller again. The workload keeps a caller waiting there.
fn first_answer_ms(ledger: &Ledger, fault: &InjectedFault) -> Option<u64> {
    let calls = ledger.calls().map(|(_, call)| call);
    let local = calls.filter(|call| fault.stops(call.site) && call.line != Line::Outbound);
    // A phone that rang at the time of the fault may still be answered.
    let answers = local.filter_map(|call| call.answered_ms);
    answers.filter(|at_ms| *at_ms > fault.started_ms + TOLERANCE_MS).min()
}

/// Returns whether a process was killed or cut off within the tolerance of `at_ms`, so that the
/// result of an operation at that time may be unknown to the cluster.
fn is_in_doubt(ledger: &Ledger, at_ms: u64) -> bool {
    ledger.faults.iter().any(|it| {
        (it.fault.kind.stops_routing() || it.fault.kind == FaultKind::Mail)
            && it.started_ms.abs_diff(at_ms) <= TOLERANCE_MS
    })
}
