//! Feeds the same entries to a centre, its twin and the reference model, and compares their output
//! and state.

use std::panic::{AssertUnwindSafe, catch_unwind};

use acd::Centre;
use acd::command::Submission;
use acd::event::Event;
use acd::ids::{ContactId, OfferToken};
use acd::reply::Reply;
use acd::time::LogTime;

use super::compare;
use super::coverage::Coverage;
use crate::model::{Model, Outcome};

/// Number of log entries after which the test replaces the state machine with a copy restored from
/// its own snapshot.
const RESTORE_INTERVAL: u64 = 7;

/// Number of most recent log entries printed when a randomised test fails.
const TRACE_ENTRIES_SHOWN: usize = 40;

pub struct Driver {
    pub centre: Centre,
    /// A second centre that applies the same log entries, to detect non-determinism.
    replica: Centre,
    pub model: Model,
    pub index: u64,
    /// The timestamp of the next log entry.
    pub timestamp: LogTime,
    /// Approximate simulated time between generated log entries, in ms.
    pub pace: u64,
    /// All commands submitted so far, kept so that the test can retry them.
    pub past_submissions: Vec<Submission>,
    /// The contact id and token of every offer made so far.
    pub tokens: Vec<(ContactId, OfferToken)>,
    /// Number of contact ids that the test has generated so far.
    pub contact_count: u64,
    pub coverage: Coverage,
    /// The log entries applied so far, kept for failure reports.
    trace: Vec<(LogTime, Vec<Submission>)>,
}

impl Driver {
    pub fn new(timestamp: LogTime) -> Self {
        Self {
            centre: Centre::new(),
            replica: Centre::new(),
            model: Model::default(),
            index: 0,
            timestamp,
            pace: 1_000,
            past_submissions: Vec::new(),
            tokens: Vec::new(),
            contact_count: 0,
            coverage: Coverage::default(),
            trace: Vec::new(),
        }
    }

    /// Applies one log entry to the centre, its replica and the reference model. An error describes
    /// how they differ and the entries that led to it.
    pub fn apply_entry(&mut self, submissions: Vec<Submission>) -> Result<Vec<Outcome>, String> {
        self.trace.push((self.timestamp, submissions.clone()));
        let result = catch_unwind(AssertUnwindSafe(|| self.apply(&submissions)));
        let result = result.unwrap_or_else(|panic| {
            let text = panic.downcast_ref::<String>().cloned();
            let text = text.or(panic.downcast_ref::<&str>().map(|s| (*s).to_owned()));
            Err(format!("panic: {}", text.unwrap_or_default()))
        });
        self.past_submissions.extend(submissions);
        result.map_err(|what| format!("{what}\nafter:\n{}", self.format_trace()))
    }

    /// Formats the most recent log entries for a failure report.
    fn format_trace(&self) -> String {
        let mut text = String::new();
        let from = self.trace.len().saturating_sub(TRACE_ENTRIES_SHOWN);
        for (index, (stamp, submissions)) in self.trace.iter().enumerate().skip(from) {
            text += &format!("{} at {}:\n", index + 1, stamp.0);
            for Submission { principal, request, command, .. } in submissions {
                text += &format!("    {principal}: {command:?} {request:?}\n");
            }
        }
        text
    }

    fn apply(&mut self, submissions: &[Submission]) -> Result<Vec<Outcome>, String> {
        self.index += 1;
        let mut events = Vec::new();
        let outcomes = feed(&mut self.centre, self.index, self.timestamp, submissions, &mut events);
        let again = &mut Vec::new();
        feed(&mut self.replica, self.index, self.timestamp, submissions, again);

        self.model.begin(self.index, self.timestamp);
        let expected: Vec<Outcome> =
            submissions.iter().map(|s| self.model.execute(s.clone())).collect();
        self.model.end();
        let expected_events = std::mem::take(&mut self.model.events);

        for (number, (is, should)) in outcomes.iter().zip(&expected).enumerate() {
            compare::compare_outcomes(is, should).map_err(|e| format!("command {number}: {e}"))?;
            if let Ok(Reply::Checkpoint { hash }) = is {
                self.model.checkpoint = Some((self.index, *hash));
            }
        }
        compare::events(&events, &expected_events)?;
        compare::compare_states(&self.centre, &self.model)?;
        if *again != events {
            return Err("a second centre told something else".into());
        }
        self.coverage.record_entry(submissions, &outcomes, &events);
        self.tokens.extend(offers(&events));
        self.restore_if_due()?;
        Ok(outcomes)
    }

    /// Every `RESTORE_INTERVAL` log entries, checks that the centre under test and its replica have
    /// the same state hash, then replaces the centre with a copy restored from its snapshot. The
    /// replica is never replaced, so it exposes any later difference. The invariants of both are
    /// checked.
    fn restore_if_due(&mut self) -> Result<(), String> {
        if !self.index.is_multiple_of(RESTORE_INTERVAL) {
            return Ok(());
        }
        if self.replica.state_hash() != self.centre.state_hash() {
            return Err("a second centre came to another state".into());
        }
        self.replica.check_invariants()?;
        let mut bytes = Vec::new();
        self.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
        let restored = Centre::restore(&bytes).map_err(|r| format!("not restored: {r}"))?;
        restored.check_invariants()?;
        if restored.next_deadline() != self.centre.next_deadline() {
            return Err("the restored centre has another next deadline".into());
        }
        self.centre = restored;
        Ok(())
    }
}

fn feed(
    centre: &mut Centre,
    index: u64,
    stamp: LogTime,
    submissions: &[Submission],
    events: &mut Vec<Event>,
) -> Vec<Outcome> {
    centre.begin(index, stamp);
    let outcomes = submissions.iter().map(|s| centre.execute(s.clone(), events)).collect();
    centre.end(events);
    outcomes
}

fn offers(events: &[Event]) -> impl Iterator<Item = (ContactId, OfferToken)> {
    events.iter().filter_map(|event| match event {
        Event::Contact { contact, what: acd::event::ContactEvent::Offered { token, .. } } => {
            Some((contact.clone(), *token))
        }
        _ => None,
    })
}
