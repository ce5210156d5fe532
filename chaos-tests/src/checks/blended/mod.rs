//! K1 to K8: the invariants of campaigns, the do-not-call list, e-mail and rebalancing.
//!
//! They compare the customers' ledger with the log. A run in which an invariant's situation never
//! arose proves nothing, so its verdict is unknown.

mod mail;
mod outbound;
mod rebalancing;

use std::collections::{BTreeMap, BTreeSet};

use acd::command::Command;
use acd::config::RebalancingRules;
use acd::event::{ContactEvent, Event};
use acd::features::campaigns::RowState;
use acd::ids::{AgentId, ContactId};
use acd::reply::Reply;
use proto::stored::v1::CampaignSettings;

use super::{Bounds, Findings, Invariant, Verdict, verdict};
use crate::history::{AgreedLog, AppliedEntry, CustomerLedger, History};

/// The configuration and the evidence of a blended run.
pub struct BlendedRun {
    pub history: History,
    pub ledger: CustomerLedger,
    pub campaign: CampaignSettings,
    /// The number of the campaign's agents, which limits its concurrent calls.
    pub dialling_agents: usize,
    /// Each row's number, and the progress that the cluster reports at the end.
    pub rows: Vec<(String, RowState)>,
    pub rebalancing: RebalancingRules,
    /// The members of the teams that may be moved.
    pub movable_agents: BTreeSet<AgentId>,
}

impl BlendedRun {
    /// Checks K1 to K8, and the general invariants that do not depend on the routing workload.
    pub fn check(&self) -> BTreeMap<Invariant, Verdict> {
        let log = &AgreedLog::of(&self.history);
        let mut verdicts = BTreeMap::from([
            (Invariant::K1, outbound::check_retry_rules(self, log)),
            (Invariant::K2, outbound::check_carrier_faults(self, log)),
            (Invariant::K3, outbound::check_objections(&self.ledger, log)),
            (Invariant::K4, mail::check_inbox(&self.ledger, log)),
            (Invariant::K5, mail::check_outbox(&self.ledger, log)),
            (Invariant::K6, mail::check_set_aside(&self.ledger, log)),
            (Invariant::K7, rebalancing::check_moves(self, log)),
            (Invariant::K8, mail::check_parking(&self.ledger, log)),
        ]);
        let general = [Invariant::I2, Invariant::I3, Invariant::I5, Invariant::I9];
        verdicts.extend(general.map(|it| (it, verdict(it, &self.history, log, Bounds::default()))));
        verdicts
    }
}

/// Iterates over the commands that were not rejected, with their entries and replies.
fn executed(log: &AgreedLog) -> impl Iterator<Item = (&AppliedEntry, &Command, &Reply)> {
    log.entries.values().flat_map(|entry| {
        let results = entry.submissions.iter().zip(&entry.results);
        results.filter_map(move |(sent, result)| {
            Some((&**entry, &sent.command, result.as_ref().ok()?))
        })
    })
}

/// Returns the index of the first event of `contact` that `is_wanted`.
fn event_index(
    log: &AgreedLog,
    contact: &ContactId,
    is_wanted: fn(&ContactEvent) -> bool,
) -> Option<u64> {
    let is_match = |event: &Event| matches!(event, Event::Contact { contact: id, what } if id == contact && is_wanted(what));
    log.entries.values().find(|entry| entry.events.iter().any(is_match)).map(|entry| entry.index)
}

impl Findings {
    /// Records `violation` about `subject` unless the condition `holds`.
    fn require(&mut self, holds: bool, subject: impl std::fmt::Display, violation: &str) {
        if !holds {
            self.at(|| violation.to_owned(), || subject.to_string());
        }
    }

    /// Returns the verdict, which cannot be true unless the `situation` has occurred.
    fn verdict_if(self, has_occurred: bool, situation: &str) -> Verdict {
        match self.verdict() {
            Verdict::True if !has_occurred => {
                Verdict::Unknown { why: format!("the run had no {situation}") }
            }
            verdict => verdict,
        }
    }
}
