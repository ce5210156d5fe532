//! A short layer 2 run, with real processes behind the proxy.
//!
//! For longer runs: `cargo run --release -p chaos-tests -- --layer 2 --seed 7 --minutes 5`

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use chaos_tests::layer1::SeedOutcome;
use chaos_tests::layer2::failover::{self, LossKind};
use chaos_tests::layer2::{self, Settings};
use test_support::ClusterPermit;

/// Lock that serialises the tests, since each test process has only one set of cluster addresses.
static ADDRESS_LOCK: Mutex<()> = Mutex::new(());

fn check(outcome: &SeedOutcome) {
    let SeedOutcome { report, verdicts, .. } = outcome;
    assert!(report.passes(), "{verdicts:?}\n{report:#?}");
}

#[test]
fn invariants_hold_under_faults_at_leaders_site() {
    let _addresses = ADDRESS_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let _turn = ClusterPermit::acquire_loaded();
    // With this seed, the leader's site is soon killed, then loses outbound traffic, and is then
    // partitioned.
    let fault_phase = Duration::from_secs(15);
    let settings = Settings { seed: 1_819, fault_phase, rtt_ms: Some(20), history_dir: None };
    let outcome = layer2::run(&settings).expect("the cluster bootstraps");
    println!("{:?}", outcome.report);
    check(&outcome);
    assert!(outcome.report.operations_acknowledged > 0);
    assert!(outcome.report.faults.values().sum::<u64>() > 0, "no error occurred");
}

/// Checks that every agent of a frozen site gets a call through another site, within the target.
#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn agents_of_frozen_site_fail_over() {
    let _addresses = ADDRESS_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let _turn = ClusterPermit::acquire_loaded();
    let settings = failover::Settings {
        seed: 4,
        repetitions: 1,
        rtt_ms: 20,
        loss_kind: LossKind::Freeze,
        contacts_per_second: failover::CONTACTS_PER_SECOND / 4,
        history_dir: None,
        binary: None,
    };
    let (measured, outcome) = failover::measure(&settings).expect("the cluster bootstraps");
    check(&outcome);
    let have_all_had_calls = matches!(measured.times.its_agents_ms[..], [Some(_)]);
    assert!(have_all_had_calls, "not all agents have had a call: {measured:?}");
    assert_eq!(measured.missed_targets(), [""; 0]);
}
