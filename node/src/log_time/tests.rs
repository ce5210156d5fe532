//! Tests of log time with clocks that jump, drift and pause.

use std::sync::atomic::{AtomicU64, Ordering};

use openraft_rt_tokio::TokioRuntime;

use super::*;

#[derive(Default)]
struct FakeWallClock(AtomicU64);

impl WallClock for FakeWallClock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

fn clock(wall_ms: u64, last: u64) -> (Arc<FakeWallClock>, LogClock<TokioRuntime>) {
    let wall = Arc::new(FakeWallClock(AtomicU64::new(wall_ms)));
    (wall.clone(), LogClock::new(wall, LogTime(last)))
}

fn leader(term: u64) -> LeaderId {
    LeaderId { term, node_id: 1 }
}

fn begin_term(clock: &LogClock<TokioRuntime>, term: u64) {
    clock.begin_term(leader(term));
    clock.on_term_begun(leader(term));
}

fn now() -> <TokioRuntime as AsyncRuntime>::Instant {
    Instant::now()
}

async fn advance_time(ms: u64) {
    tokio::time::advance(Duration::from_millis(ms)).await;
}

#[tokio::test(start_paused = true)]
async fn new_log_starts_at_wall_time() {
    let (_, clock) = clock(5_000, 0);
    assert_eq!(clock.begin_term(leader(1)), (LogTime(5_000), Millis(5_000)));
}

#[tokio::test(start_paused = true)]
async fn timestamps_continue_from_last_regardless_of_wall_clock() {
    for wall_ms in [0, 1_000_000_000] {
        let (_, clock) = clock(wall_ms, 0);
        clock.observe(LogTime(50_000), now());
        advance_time(1_000).await;
        let stamp = clock.next_timestamp().0;
        assert!((50_990..=51_010).contains(&stamp), "{stamp} with the wall clock at {wall_ms}");
    }
}

#[tokio::test(start_paused = true)]
async fn slewing_accumulates_over_small_steps() {
    let (wall, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    for step in 0..1_000 {
        advance_time(1).await;
        wall.0.store(50_400 + step, Ordering::Relaxed);
        clock.next_timestamp();
    }
    let stamp = clock.next_timestamp().0;
    assert!((51_008..=51_011).contains(&stamp), "{stamp}");
}

#[tokio::test(start_paused = true)]
async fn time_resumes_from_last_timestamp_after_downtime() {
    let (_, clock) = clock(100_000, 40_000);
    assert_eq!(clock.begin_term(leader(2)), (LogTime(40_000), Millis(0)));
    assert_eq!(clock.correction(100_000), Some(LogTime(100_000)));
}

#[tokio::test(start_paused = true)]
async fn gap_starts_at_last_contact_with_leader() {
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    advance_time(5_000).await;
    clock.on_leader_entry(leader(3));
    advance_time(300).await;
    clock.record_append(leader(3), now());
    advance_time(300).await;
    clock.record_append(leader(4), now()); // This leader never wrote the first entry of its term.
    advance_time(400).await;
    let (_, gap) = clock.begin_term(leader(5));
    assert_eq!(gap, Millis(700));
}

#[tokio::test(start_paused = true)]
async fn failed_term_start_does_not_shorten_gap() {
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    advance_time(3_000).await;
    let (_, gap) = clock.begin_term(leader(3));
    assert_eq!(gap, Millis(2_970), "slewed towards a clock that is behind");
    advance_time(100).await;
    assert_eq!(clock.begin_term(leader(3)).1, Millis(3_069));
}

#[tokio::test(start_paused = true)]
async fn quorum_outage_within_term_is_a_gap() {
    const LEASE: Duration = Duration::from_millis(450);
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    begin_term(&clock, 7);
    for _ in 0..10 {
        advance_time(100).await;
        clock.on_quorum_response(leader(7), now(), LEASE);
    }
    assert!(!clock.has_gap(LEASE), "an idle leader's heartbeats prevent a gap");
    advance_time(30_000).await;
    assert!(clock.has_gap(LEASE));
    clock.on_quorum_response(leader(7), now(), LEASE);
    advance_time(100).await;
    clock.on_quorum_response(leader(7), now(), LEASE);
    assert!(clock.has_gap(LEASE), "the gap remains until it is logged");
    assert_eq!(clock.begin_term(leader(7)).1, Millis(30_000));
    clock.on_term_begun(leader(7));
    assert!(!clock.has_gap(LEASE));
}

#[tokio::test(start_paused = true)]
async fn quorum_outage_during_first_commit_is_a_gap() {
    const LEASE: Duration = Duration::from_millis(450);
    for answer_comes_first in [true, false] {
        let (_, clock) = clock(0, 0);
        clock.observe(LogTime(50_000), now());
        clock.begin_term(leader(7));
        advance_time(4_000).await;
        if answer_comes_first {
            clock.on_quorum_response(leader(7), now(), LEASE);
        }
        clock.on_term_begun(leader(7));
        clock.on_quorum_response(leader(7), now(), LEASE);
        assert!(clock.has_gap(LEASE));
        assert_eq!(clock.begin_term(leader(7)).1, Millis(4_000));
    }
}

#[tokio::test(start_paused = true)]
async fn slow_disk_is_not_a_gap() {
    const LEASE: Duration = Duration::from_millis(450);
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    clock.begin_term(leader(7));
    for _ in 0..40 {
        advance_time(100).await;
        clock.on_quorum_response(leader(7), now(), LEASE);
    }
    clock.on_term_begun(leader(7));
    assert!(!clock.has_gap(LEASE), "otherwise the leader would log nothing but gaps");
}

#[tokio::test(start_paused = true)]
async fn older_term_does_not_override_newer_one() {
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    clock.begin_term(leader(7));
    clock.on_leader_entry(leader(8));
    clock.record_append(leader(8), now());
    advance_time(300).await;
    clock.on_term_begun(leader(7));
    clock.on_leader_entry(leader(7));
    assert_eq!(clock.since_attended(), Some(Duration::from_millis(300)));
    clock.record_append(leader(8), now());
    assert_eq!(clock.since_attended(), Some(Duration::ZERO));
}

#[tokio::test(start_paused = true)]
async fn corrected_time_is_not_corrected_again() {
    let (_, clock) = clock(100_000, 40_000);
    clock.begin_term(leader(2));
    clock.set(clock.correction(100_000).unwrap());
    advance_time(1_000).await;
    assert_eq!(clock.correction(101_000), None);
    assert!(clock.time_until(LogTime(100_500)) <= Duration::from_millis(500));
}

#[tokio::test(start_paused = true)]
async fn only_large_forward_offsets_are_corrected() {
    let (_, clock) = clock(0, 0);
    clock.observe(LogTime(50_000), now());
    for (wall_ms, correction) in [(40_000, None), (51_500, None), (52_500, Some(LogTime(52_500)))] {
        assert_eq!(clock.correction(wall_ms), correction);
    }
}

#[tokio::test(start_paused = true)]
async fn confirmed_time_changes_only_with_a_later_confirmation() {
    let (_, clock) = clock(0, 0);
    let earlier = now();
    clock.observe(LogTime(50_000), earlier);
    advance_time(10).await;
    let latest = now();
    assert_eq!(clock.time_at(latest), LogTime(50_010));
    clock.observe(LogTime(50_015), latest);
    assert_eq!([earlier, latest].map(|at| clock.time_at(at)), [LogTime(50_010); 2]);
    advance_time(10).await;
    assert_eq!(clock.time_at(now()), LogTime(50_025));
}
