//! The report of a run, for human readers and the mutation gate.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Serialize;

use crate::checks::{Invariant, Verdict};
use crate::history::History;

/// The report of the test run for one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Report {
    pub seed: u64,
    /// The test layer: 0 for the state machine alone, 1 for simulated nodes, 2 for real processes.
    pub layer: u8,
    /// Number of operations that were executed and acknowledged.
    pub operations_acknowledged: usize,
    /// Number of injected faults, by name.
    pub faults: BTreeMap<String, u64>,
    /// Why the run ended early, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// The verdicts by invariant: "true", "false" or "unknown".
    pub invariants: BTreeMap<String, &'static str>,
    /// The canonical hash of the history, in hexadecimal.
    pub history_hash: String,
    /// Path of the run's saved history, if it is kept.
    pub history: Option<PathBuf>,
    /// The invariants that must have a verdict for the run to pass.
    #[serde(skip)]
    pub judged_by: &'static [Invariant],
}

impl Report {
    /// Creates a report from a history and its verdicts.
    pub fn new(
        seed: u64,
        layer: u8,
        faults: BTreeMap<String, u64>,
        history: &History,
        verdicts: &BTreeMap<Invariant, Verdict>,
    ) -> Self {
        let labels = verdicts.iter().map(|(which, verdict)| (which.to_string(), verdict.label()));
        Self {
            seed,
            layer,
            operations_acknowledged: history.acknowledged_count(),
            faults,
            stopped: None,
            invariants: labels.collect(),
            history_hash: format!("{:032x}", history.hash()),
            history: None,
            judged_by: &Invariant::ALL,
        }
    }

    /// Returns whether the run completed and every invariant held. An unknown verdict is a failure.
    pub fn passes(&self) -> bool {
        let is_judged = |which: &Invariant| self.invariants.contains_key(&which.to_string());
        let holds = self.invariants.values().all(|word| *word == "true");
        self.stopped.is_none() && holds && self.judged_by.iter().all(is_judged)
    }
}
