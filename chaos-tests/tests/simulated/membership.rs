//! Runs a simulation seed with membership changes.
//!
//! For more seeds: `cargo run --release -p chaos-tests -- --layer 1 --members --seeds 0..200`

use chaos_tests::layer1::{Mode, run_repeated};

#[test]
#[ignore = "slow: `chaos-tests/soak` runs it"]
fn membership_changes_under_faults_are_safe_and_reproducible() {
    let outcome = run_repeated(1, Mode::DynamicMembership);
    assert!(
        outcome.report.passes(),
        "{:?}\n{:#?}\nagain: cargo run --release -p chaos-tests -- --layer 1 --members --seed 1 -o json",
        outcome.report.stopped,
        outcome.verdicts
    );
}
