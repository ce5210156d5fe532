//! Compares the centre with a naive reference model that scans everything.
//!
//! After every entry of long sequences of valid, hostile and repeated commands, both must have the
//! same replies, events and state. A second centre fed the same entries must have the same hash.
//!
//! `QUORUMCALL_CASES` sets the number of sequences and `QUORUMCALL_SEED` the random seed.
//! `QUORUMCALL_COVERAGE_CASES` and `QUORUMCALL_CROWDS` set the length of the other tests.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed, TestCaseError, TestError, TestRunner};

use acd::time::LogTime;

use crate::adversarial::coverage::Coverage;
use crate::adversarial::rng::TestRng;
use crate::adversarial::{arrivals, commands, initial_state};

#[allow(clippy::disallowed_methods, reason = "a test may be told how long to run")]
fn from_environment(name: &str, default: u64) -> u64 {
    std::env::var(name).ok().and_then(|n| n.parse().ok()).unwrap_or(default)
}

/// Runs a random command sequence against the centre and the reference model. An error describes
/// where they diverge.
fn run_sequence(initial_seed: u64, entry_seeds: &[u64]) -> Result<Coverage, String> {
    let mut world = initial_state::found(&mut TestRng::new(initial_seed))?;
    for number in entry_seeds {
        commands::submit_random_entry(&mut world, *number)?;
    }
    Ok(world.coverage)
}

#[test]
fn centre_matches_reference_model() {
    // Few cases suffice: the sequences below are compared in the same way and cover more.
    let cases = from_environment("QUORUMCALL_CASES", 5);
    let config = Config {
        cases: cases as u32,
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(from_environment("QUORUMCALL_SEED", 1)),
        max_shrink_iters: 3_000,
        ..Config::default()
    };
    let sequences = (any::<u64>().no_shrink(), vec(any::<u64>().no_shrink(), 50..400));
    let result = TestRunner::new(config).run(&sequences, |(beginning, numbers)| {
        run_sequence(beginning, &numbers).map(|_| ()).map_err(TestCaseError::fail)
    });
    match result {
        Ok(()) => {}
        Err(TestError::Fail(reason, _)) => panic!("{reason}"),
        Err(TestError::Abort(reason)) => panic!("aborted: {reason}"),
    }
}

#[test]
fn contact_updates_match_reference_model() {
    let mut seen = Coverage::default();
    for seed in 0..from_environment("QUORUMCALL_CASES", 12) {
        let mut rng = TestRng::new(seed);
        let played = initial_state::found(&mut rng).and_then(|mut world| {
            for _ in 0..200 {
                commands::submit_random_entry(&mut world, rng.next_u64())?;
                let update = arrivals::update(&world, &mut rng);
                world.apply_entry(vec![update])?;
            }
            Ok(world.coverage)
        });
        seen.add(played.unwrap_or_else(|difference| panic!("seed {seed}: {difference}")));
    }
    let missing =
        seen.missing(&[("carried out", "Update Discard"), ("contact", "PriorityChanged")]);
    assert!(missing.is_empty(), "never seen: {missing:#?}");
}

#[test]
fn deferred_work_of_full_entry_precedes_later_commands() {
    for beginning in 0..from_environment("QUORUMCALL_CROWDS", 1) {
        let mut rng = TestRng::new(beginning);
        let played = initial_state::found(&mut rng).and_then(|mut world| {
            for _ in 0..100 {
                commands::submit_random_entry(&mut world, rng.next_u64())?;
            }
            let soon = LogTime(world.model.now.0 + 1_000);
            let crowd = arrivals::deadline_burst(&mut world, soon);
            world.timestamp = world.model.now;
            world.apply_entry(crowd)?;
            commands::submit_after_gap(&mut world, &mut rng, 3_600_000)?;
            (0..5).try_for_each(|_| commands::submit_random_entry(&mut world, rng.next_u64()))
        });
        played.unwrap_or_else(|difference| panic!("{difference}"));
    }
}

/// The commands, events, outcomes and rejections that the random sequences must cover, by kind.
/// Excludes rejections of malformed bytes and text, which are parsed before the state machine,
/// rejections of snapshots, and two rare rejections: `last-voter` and `address-taken`.
const REACHABLE: &[(&str, &str)] = &[
    (
        "carried out",
        "Init Tick TermStarted SetTime AdvanceTo Checkpoint TransferLeader RaiseVersion Recovered",
    ),
    ("carried out", "BackUp ExtendCalendar ExtendDays Erase"),
    ("carried out", "Enqueue HangUp Bridged BridgeFailed RequestCallback SetRecording RecordCsat"),
    ("carried out", "Attach Detach Reattach Move Remove BridgeFailedBecause WithdrawCallback"),
    ("carried out", "Overhear ListenerCalled OnTheLine UsePhone PhoneInUse PutPhone PutTeams"),
    ("carried out", "Accept Decline Hold Retrieve End Complete SetDisposition Transfer Consult"),
    ("carried out", "Call Conference Mute Record SetNotes CallBackAt EndConsult PlayRecording"),
    ("carried out", "LogIn LogOut Ready NotReady OpenMedium SessionLost"),
    ("carried out", "SetReady SetNotReady ForceLogOut"),
    ("carried out", "Put Delete AddNode RemoveNode NodeLost Suspect Heard Lost CaughtUp"),
    ("carried out", "IssueToken RevokeToken RedeemToken SetNodeRole RetireNode KeepNode MoveNode"),
    ("carried out", "DeclareLost Drain CancelDrain Return"),
    ("carried out", "DrillStart DrillAbort DrillEnd"),
    ("carried out", "PutQueue DeleteQueue CloseQueue ReopenQueue PutCalendar DeleteCalendar"),
    ("carried out", "PutSkill DeleteSkill PutAgent DeleteAgent MoveAgent EndMove"),
    ("carried out", "PutPrincipal DeletePrincipal PutSettings PutCallbacks PutTimetable"),
    ("carried out", "PutRecording PutChoice DeleteChoice PutRetention PutCard PutProvider"),
    (
        "carried out",
        "PutWebhook DeleteWebhook ReportWebhook PutCustomerAttributes WholeQueue WholeAgent",
    ),
    ("carried out", "WholeCalendar WholePrincipal WholeSettings"),
    ("carried out", "Issue Revoke PutSshKey DeleteSshKey SignIn SignOut"),
    ("carried out", "Invite SetPassword DeletePassword Vouch"),
    ("carried out", "Elevate StepDown RaiseAlarm ClearAlarm AcknowledgeAlarm ShelveAlarm Read"),
    ("reply", "Done Enqueued TurnedAway Accepted LoggedIn Revised NodeAdded Verdicts Time"),
    ("reply", "Checkpoint TokenIssued DrillStarted Elevated"),
    ("verdict", "Waiting WithAgent Closed Unknown NotYours"),
    ("contact", "Enqueued Queued Scheduled StepReached PlaceChanged Spilled PreferredGivenUp"),
    ("contact", "Offered OfferEnded Accepted Connected Held Retrieved WrapUpStarted Transferred"),
    ("contact", "Overflowed BecameCallback Stranded Resumed Orphaned Adopted ConsultStarted"),
    ("contact", "DispositionSet SubjectSet ResolvedSet RecordingSet CsatReceived Closed"),
    ("contact", "Ring Overheard ConferenceStarted Muted PassedOut RecordingPlayed NotesSet"),
    ("contact", "RecordingAsked ListenerCalled"),
    ("offer end", "Declined Rona AgentLost BridgeFailed BridgeTimeout Abandoned IngressLost"),
    ("offer end", "Withdrawn Transferred"),
    ("overflow", "Closed Full WaitedTooLong Moved Deleted"),
    ("callback", "Asked Closed Full WaitedTooLong Drained"),
    ("ending", "Handled Abandoned WaitedTooLong TurnedAwayClosed TurnedAwayFull Flushed"),
    ("ending", "LostIngress Orphaned Removed ConsultOver Cut Unreached Withdrawn"),
    ("ending", "NoAnswer Busy WrongNumber PassedOut"),
    ("strategy", "LongestIdle LeastOccupied MostSkilled RoundRobin"),
    ("site choice", "Any Local Spilled Share FreeCapacity"),
    ("step", "0 1 2 3"),
    ("preferred", "true false"),
    ("agent", "LoggedIn LoggedOut Unreachable Offline Ready NotReady NotReadyWhenFree"),
    ("agent", "MediumClosed MediumOpened Moved MoveEnded WrapUpEnded StateEnded"),
    ("site", "Active Suspect Lost Returning Draining Drained"),
    ("alarm", "CalendarEnds DrainExpiredUnwell Raised Cleared"),
    ("event", "DrainDeadline QueueClosed QueueReopened Config NodeAdded NodeRemoved NodeLost"),
    ("event", "NodeRoleChanged NodeLeaving TokenEnded VersionRaised Identity"),
    ("event", "DrillStarted DrillAborted DrillEnded"),
    ("event", "IngressStreams TermStarted TimeSet Checkpoint Diverged Audit"),
    ("rejection", "out-of-range named-twice reserved-name invalid-config not-permitted not-yours"),
    ("rejection", "already-initialised not-initialised unknown stale-revision in-use"),
    (
        "rejection",
        "limit-reached contact-id-reused channel-not-taken no-site no-connector stale-token queue-closed",
    ),
    (
        "rejection",
        "reason-missing wrong-state stale-session agent-busy customer-busy wrong-site-state time-goes-back",
    ),
    ("rejection", "token-unknown token-expired token-used token-revoked token-known"),
    ("rejection", "node-leaving node-stays fewer-voters wrong-node needs-upgrade wrong-version"),
    ("rejection", "node-identity identity-revoked last-admin not-elevated"),
    ("rejection", "drill-running drill-over drill-unsafe drill-overload"),
    ("rejection", "not-a-replay not-first request-too-old request-from-future request-reused"),
];

/// Seeds of random command sequences that together exercise all reachable commands, events,
/// outcomes and rejections. If a code change leaves gaps in that coverage, the test tries further
/// seeds and prints those that fill them.
const COVERAGE_SEEDS: [u64; 29] = [
    176, 115, 152, 177, 209, 43, 139, 52, 154, 137, 200, 94, 57, 64, 3, 5, 17, 48, 143, 79, 142,
    54, 218, 220, 1, 22, 37, 149, 196,
];

#[test]
fn sequences_cover_every_command_event_and_rejection() {
    let mut seen = Coverage::default();
    let mut missing = seen.missing(REACHABLE);
    let others = 0..from_environment("QUORUMCALL_COVERAGE_CASES", 260);
    for beginning in
        COVERAGE_SEEDS.into_iter().chain(others.filter(|other| !COVERAGE_SEEDS.contains(other)))
    {
        if missing.is_empty() {
            break;
        }
        let mut rng = TestRng::new(beginning);
        let numbers: Vec<u64> = (0..350).map(|_| rng.next_u64()).collect();
        seen.add(
            run_sequence(beginning, &numbers).unwrap_or_else(|difference| panic!("{difference}")),
        );
        let before = std::mem::replace(&mut missing, seen.missing(REACHABLE)).len();
        if missing.len() < before {
            println!("{beginning}: {} more", before - missing.len());
        }
    }
    assert!(missing.is_empty(), "never seen: {missing:#?}");
}
