//! The mutation gate: the fault tests must detect each injected bug by its expected symptom
//! ([`Mutation::symptoms`]). Other failures and panics do not count.

#![cfg(any(debug_assertions, feature = "mutations"))] // Release builds have no injectable bugs.

use std::panic::catch_unwind;

use chaos_tests::layer1::{Mode, blended, islands, run_until_caught};
use chaos_tests::mutation::Mutation;
use chaos_tests::report::Report;

use crate::one_centre::{InjectedBug, run_seed, verdicts};

/// Fallback seeds to try if a bug's usual seed no longer detects it, as can happen after a code
/// change.
const FALLBACK_SEEDS: std::ops::Range<u64> = 0..16;

/// Returns whether a state machine bug is detected without simulating nodes, which is much faster.
fn is_caught_without_nodes(mutation: Mutation) -> bool {
    (1..=2).any(|node| mutation.centre_mutation(node).is_some())
        && (1..=4).any(|seed| {
            // A panic is not an expected symptom.
            let played = catch_unwind(|| run_seed(seed, InjectedBug::Mutation(mutation)));
            let Ok(history) = played else { return false };
            let verdicts = verdicts(&history);
            let report = Report::new(seed, 0, Default::default(), &history, &verdicts);
            println!("{mutation:?} alone, seed {seed}: {:?}", report.invariants);
            mutation.is_caught(&report)
        })
}

/// The kind of simulation that detects an injected bug.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    StaticMembership,
    DynamicMembership,
    Islands,
    Blended,
}

fn assert_caught(mutation: Mutation, shown: Shown, recorded: u64) {
    if !matches!(shown, Shown::Islands | Shown::Blended) && is_caught_without_nodes(mutation) {
        return;
    }
    let is_caught = |seed: &u64| {
        let outcome = match shown {
            Shown::StaticMembership => run_until_caught(*seed, Mode::StaticMembership, mutation),
            Shown::DynamicMembership => run_until_caught(*seed, Mode::DynamicMembership, mutation),
            Shown::Blended => blended::run(*seed, Some(mutation)),
            Shown::Islands => islands::run(*seed, Some(mutation)),
        };
        let report = outcome.report;
        println!("{mutation:?}, seed {seed}: {:?} {:?}", report.stopped, report.invariants);
        mutation.is_caught(&report)
    };
    let others = FALLBACK_SEEDS.filter(|seed| *seed != recorded);
    let caught = std::iter::once(recorded).chain(others).find(is_caught);
    assert!(caught.is_some(), "{mutation:?} is caught by none of the seeds {FALLBACK_SEEDS:?}");
}

/// Defines a test for each injected bug, with the simulation and seed that detect it soonest. A bug
/// without a test is a compile error.
macro_rules! gate {
    ($($(#[$attribute:meta])? $test:ident: $mutation:ident $(($bug:ident))? in $shown:ident, $seed:literal;)*) => {
        $(
            #[test]
            $(#[$attribute])?
            fn $test() {
                assert_caught(Mutation::$mutation $((acd::Mutation::$bug))?, Shown::$shown, $seed);
            }
        )*
        const _: fn(Mutation) = |mutation| match mutation { $(Mutation::$mutation $((acd::Mutation::$bug))? => {})* };
    };
}

gate! {
    a_reply_before_the_fsync_is_caught: ReplyBeforeFsync in StaticMembership, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    a_vote_that_is_not_persisted_is_caught: VoteNotPersisted in StaticMembership, 0;
    a_fence_that_is_not_checked_is_caught: Centre(FenceNotChecked) in StaticMembership, 0;
    an_arrival_that_is_reset_on_requeue_is_caught: Centre(ArrivalResetOnRequeue) in StaticMembership, 0;
    a_memory_that_is_not_in_snapshots_is_caught: Centre(MemoryNotInSnapshot) in StaticMembership, 0;
    a_deadline_that_runs_in_a_gap_is_caught: Centre(DeadlineInGap) in StaticMembership, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    a_gap_that_is_not_announced_is_caught: GapNotAnnounced in StaticMembership, 1;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    a_replica_with_another_order_is_caught: Centre(OtherOrder) in StaticMembership, 1;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    records_that_are_not_written_are_caught: RecordsNotWritten in StaticMembership, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    a_vote_that_comes_too_early_is_caught: VoteTooEarly in DynamicMembership, 1;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    voters_that_become_fewer_by_themselves_are_caught: FewerVoters in DynamicMembership, 0;
    an_island_that_draws_the_numbers_of_its_cluster_is_caught: Centre(IslandNumbers) in Islands, 0;
    an_island_that_counts_what_its_cluster_has_counted_is_caught: Centre(IslandTally) in Islands, 0;
    an_island_that_serves_other_cities_is_caught: Centre(OtherCalls) in Islands, 4;
    an_island_that_is_taken_back_twice_is_caught: Centre(AdoptRepeats) in Islands, 0;
    a_gateway_on_two_sides_is_caught: TwoSides in Islands, 0;
    sessions_left_at_a_stalled_node_are_caught: PlacementIgnored in Islands, 5;
    an_idle_returning_site_is_caught: ReturningSiteIdle in Islands, 6;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    uncounted_campaign_attempt_is_caught: Centre(AttemptNotCounted) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    ignored_carrier_fault_is_caught: Centre(CarrierFaultIgnored) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    call_to_a_listed_number_is_caught: Centre(ListedCallKept) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    unfenced_inbox_lease_is_caught: Centre(LeaseNotFenced) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    dropped_outbox_is_caught: Centre(OutboxDropped) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    repeated_release_is_caught: Centre(ReleaseRepeats) in Blended, 0;
    #[ignore = "slow: `chaos-tests/soak` runs it"]
    unreverted_automatic_move_is_caught: Centre(MoveNotReverted) in Blended, 0;
}
