//! Runs the workload against bare state machines. Every invariant holds across several seeds, and
//! the checks detect injected bugs; `mutation_gate` has more. `chaos-tests/before-release` runs 500
//! seeds.

use crate::one_centre::{InjectedBug, run_seed, verdicts};
use chaos_tests::checks::{Invariant, Verdict};
use chaos_tests::history::{AgreedLog, History};
use chaos_tests::report::Report;
use chaos_tests::workload::Coverage;

/// Returns `QUORUMCALL_SEEDS` consecutive seeds (3 by default), from `QUORUMCALL_SEED` (1).
fn seeds() -> std::ops::Range<u64> {
    let number = |name: &str, default: u64| {
        std::env::var(name).map_or(default, |text| text.parse().expect("a number"))
    };
    let first = number("QUORUMCALL_SEED", 1);
    first..first + number("QUORUMCALL_SEEDS", 3)
}

#[test]
fn every_invariant_holds_without_bugs_and_runs_are_deterministic() {
    let mut coverage = Coverage::default();
    let mut hashes = Vec::new();
    for seed in seeds() {
        let history = run_seed(seed, InjectedBug::Nothing);
        let verdicts = verdicts(&history);
        let broken: Vec<_> = verdicts.iter().filter(|(_, verdict)| !verdict.holds()).collect();
        assert!(broken.is_empty(), "seed {seed}: {broken:#?}");
        let report = Report::new(seed, 0, Default::default(), &history, &verdicts);
        assert!(report.passes());
        println!("seed {seed}: {} acknowledged", report.operations_acknowledged);
        coverage.add(&AgreedLog::of(&history));
        hashes.push(history.hash());
    }
    println!("{coverage}");
    assert_eq!(run_seed(seeds().start, InjectedBug::Nothing).hash(), hashes[0]);
    assert!(
        hashes[1..].iter().all(|hash| *hash != hashes[0]),
        "a different seed gives a different history"
    );
}

/// Runs seeds with `bug` injected until a check fails, and returns the violated invariants.
fn violated_invariants(bug: InjectedBug) -> Vec<Invariant> {
    for seed in 1..=4 {
        let history: History = run_seed(seed, bug);
        let failed: Vec<Invariant> = verdicts(&history)
            .into_iter()
            .filter(|(_, verdict)| matches!(verdict, Verdict::False { .. }))
            .map(|(invariant, verdict)| {
                println!("{bug:?}, seed {seed}: {invariant} {verdict:?}");
                invariant
            })
            .collect();
        if !failed.is_empty() {
            return failed;
        }
    }
    Vec::new()
}

#[test]
fn detects_lost_acknowledged_command() {
    assert!(violated_invariants(InjectedBug::LosesAcknowledged).contains(&Invariant::I5));
}

#[test]
fn detects_entry_applied_twice() {
    assert!(violated_invariants(InjectedBug::AppliesTwice).contains(&Invariant::I5));
}

#[test]
fn detects_watch_skipping_entry() {
    assert!(violated_invariants(InjectedBug::SkipsInWatches).contains(&Invariant::I7));
}
