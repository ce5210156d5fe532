//! Compares a fault's row of the failure matrix with the customers' and agents' experience.
//!
//! A short fault may end before a queue or channel serves a customer, and a busy machine delays
//! answers. Both leave a statement unconfirmed, which only the release check rejects.

use serde_json::{Value, json};

use super::Guarantee::Prediction;
use super::{Checker, TOLERANCE_MS};
use crate::layer3::ledger::RequestChannel::{self, Callback, Chat, Mail};
use crate::layer3::ledger::{Call, Customer, Ending, InjectedFault, Ledger, Line};
use crate::layer3::plan::{Fault, FaultKind};
use crate::layer3::reports::items;

/// The time from dialling until the caller hears an available agent, without a fault.
const ANSWER_MS: u64 = 3_000;
/// The name of the test's mailbox. The other inbox is the chat.
const MAILBOX: &str = "support";

/// What a run shows about a statement of the matrix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    Confirmed,
    Unconfirmed,
    Contradicted,
}

/// One row of the matrix, with the evidence for each of its statements.
#[derive(Debug)]
pub struct RowComparison {
    /// The row's kind and sites.
    pub name: String,
    pub statements: Vec<(String, Evidence)>,
}

impl RowComparison {
    pub fn is_confirmed(&self) -> bool {
        self.statements.iter().all(|(_, evidence)| *evidence == Evidence::Confirmed)
    }
}

/// Returns the kind of the matrix's row that predicts a fault, if one does.
pub fn matrix_row_kind(kind: FaultKind) -> Option<&'static str> {
    match kind {
        FaultKind::PowerCut | FaultKind::Removal => Some("site"),
        FaultKind::Pbx | FaultKind::PbxHost => Some("pbx"),
        FaultKind::Gateway => Some("gateway"),
        FaultKind::Link => Some("link"),
        _ => None,
    }
}

/// Compares the row of `injected` with the ledger. Returns `None` unless a matrix from before the
/// fault has that row; earlier releases have no matrix.
pub fn compare_row(ledger: &Ledger, injected: &InjectedFault) -> Option<RowComparison> {
    let Fault { kind, site, .. } = injected.fault;
    let matrix = ledger.matrices.get(&injected.started_ms)?;
    let assessed_ms =
        matrix["freshness"]["now_ms"].as_u64().filter(|at| *at < injected.started_ms)?;
    let mut sites = vec![site.to_string()];
    sites.extend((kind == FaultKind::Link).then(|| site.next().to_string()));
    sites.sort();
    let row_kind = matrix_row_kind(kind)?;
    let mut rows = items(&matrix["failures"]).iter();
    let row = rows.find(|row| row["kind"] == row_kind && row["sites"] == json!(sites))?;

    let experience = Experience { ledger, injected };
    let mut statements = experience.compare_availability(row);
    statements.push(experience.compare_rescues(row, assessed_ms));
    statements.extend(experience.compare_recovery(row));
    Some(RowComparison { name: format!("{row_kind} {}", sites.join(" ")), statements })
}

/// The part of the ledger that lies between a fault and its repair.
struct Experience<'a> {
    ledger: &'a Ledger,
    injected: &'a InjectedFault,
}

impl Experience<'_> {
    /// Returns whether an event at `at_ms` was certainly produced during the fault.
    fn is_during_fault(&self, at_ms: u64) -> bool {
        (self.injected.started_ms + TOLERANCE_MS..self.injected.repair_ms).contains(&at_ms)
    }

    fn has_answered(&self, is_wanted: impl Fn(&Customer, &Call) -> bool) -> bool {
        self.ledger.customers.values().any(|customer| {
            let mut calls = customer.calls.iter().filter(|call| is_wanted(customer, call));
            calls.any(|call| call.answered_ms.is_some_and(|at_ms| self.is_during_fault(at_ms)))
        })
    }

    fn has_delivered(&self, channel: RequestChannel) -> bool {
        let customers = self.ledger.customers.values().filter(|it| has_requested(it, channel));
        customers.flat_map(|it| &it.received).any(|it| self.is_during_fault(it.at_ms))
    }

    /// Compares the statements that the quorum, each queue and each channel continue or stop.
    fn compare_availability(&self, row: &Value) -> Vec<(String, Evidence)> {
        let weaknesses = |kind: &'static str| {
            items(&row["weaknesses"]).iter().filter(move |weakness| weakness["kind"] == kind)
        };
        let keeps = |kind| weaknesses(kind).next().is_none();
        let keeps_queue = |queue: &str| weaknesses("queue").all(|it| it["subject"] != queue);
        let keeps_inbox =
            |is_mail: bool| weaknesses("inbox").all(|it| (it["subject"] == MAILBOX) != is_mail);
        let answered = |lines: &[Line]| self.has_answered(|_, call| lines.contains(&call.line));
        // An agent's login is a write.
        let has_written = self.injected.expert_ready_ms.is_some_and(|at| self.is_during_fault(at));
        let has_called_back = self.has_answered(|it, _| has_requested(it, Callback));
        let all = [
            ("the quorum", row["keeps_quorum"] == true, has_written),
            ("queue support", keeps_queue("support"), answered(&[Line::Support, Line::Ivr])),
            ("queue expert", keeps_queue("expert"), answered(&[Line::Expert])),
            ("queue sales", keeps_queue("sales"), self.has_answered(|it, _| it.is_in_campaign)),
            ("queue callbacks", keeps_queue("callbacks"), has_called_back),
            ("queue messages", keeps_queue("messages"), self.has_delivered(Chat)),
            ("inbound calling", keeps("inbound-calls"), answered(&[Line::Support, Line::Expert])),
            ("outbound calling", keeps("outbound-calls"), answered(&[Line::Outbound])),
            ("chat", keeps_inbox(false), self.has_delivered(Chat)),
            ("mail", keeps_inbox(true), self.has_delivered(Mail)),
        ];
        let compare = |(subject, continues, has_worked): (&str, bool, bool)| {
            let evidence = match (continues, has_worked) {
                (false, true) => Evidence::Contradicted,
                (true, false) => Evidence::Unconfirmed,
                _ => Evidence::Confirmed,
            };
            (format!("{subject} {}", if continues { "continues" } else { "stops" }), evidence)
        };
        all.map(compare).into()
    }

    /// Compares the callers to rescue with the calls that were on the line at `assessed_ms`.
    fn compare_rescues(&self, row: &Value, assessed_ms: u64) -> (String, Evidence) {
        let InjectedFault { fault, started_ms, .. } = *self.injected;
        let calls = || self.ledger.calls().map(|(_, call)| call).filter(|it| it.site == fault.site);
        let cut = calls().filter(|call| {
            call.ending == Ending::Cut
                && call.ended_ms.abs_diff(started_ms) <= TOLERANCE_MS
                && call.line != Line::Outbound
                && call.started_ms + TOLERANCE_MS < assessed_ms
        });
        // Calls that started or ended around the assessment may count either way.
        let exposed = calls().filter(|call| {
            fault.kind.kills_pbx()
                && call.started_ms < assessed_ms + TOLERANCE_MS
                && call.ended_ms + TOLERANCE_MS > assessed_ms
        });
        let (observed, predicted) = (cut.count()..=exposed.count(), &row["callers_to_rescue"]);
        let evidence = match predicted.as_u64() {
            Some(count) if observed.contains(&(count as usize)) => Evidence::Confirmed,
            // A slow connector reports calls late, but cannot explain a rescue without a dead PBX.
            Some(_) if fault.kind.kills_pbx() => Evidence::Unconfirmed,
            _ => Evidence::Contradicted,
        };
        (format!("{predicted} callers need a rescue (observed: {observed:?})"), evidence)
    }

    /// Compares the recovery time with the wait of the call that is dialled as the fault starts.
    fn compare_recovery(&self, row: &Value) -> Option<(String, Evidence)> {
        let (started_ms, predicted_ms) = (self.injected.started_ms, row["recovery_ms"].as_u64()?);
        let calls = self.ledger.calls().map(|(_, call)| call).filter(|call| {
            call.line == Line::Support
                && call.site == self.injected.fault.probe_site()
                && call.started_ms >= started_ms
        });
        let answered_ms = calls.min_by_key(|call| call.started_ms).and_then(|it| it.answered_ms);
        let observed_ms = answered_ms.map(|at_ms| at_ms - started_ms);
        let evidence = match observed_ms {
            Some(wait_ms) if wait_ms <= predicted_ms + ANSWER_MS => Evidence::Confirmed,
            _ => Evidence::Unconfirmed,
        };
        Some((
            format!("recovery takes {predicted_ms} ms (answered after {observed_ms:?})"),
            evidence,
        ))
    }
}

fn has_requested(customer: &Customer, channel: RequestChannel) -> bool {
    customer.request.is_some_and(|request| request.channel == channel)
}

impl Checker<'_> {
    pub(super) fn check_prediction(&mut self, injected: &InjectedFault) {
        let Some(row) = compare_row(self.ledger, injected) else { return };
        for (statement, evidence) in row.statements {
            if evidence == Evidence::Contradicted {
                self.fail(
                    Prediction,
                    injected.fault,
                    format!("the matrix wrongly says: {statement}"),
                );
            }
        }
    }
}
