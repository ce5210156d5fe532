use std::panic::catch_unwind;
use std::sync::atomic::{AtomicU64, Ordering};

use node::environment::WallClock;
use openraft_rt::Instant;
use rand::RngExt;

use super::*;
use crate::sim::SimWallClock;
use crate::sim::clock::START_MS;

const NODE: Host = Host::Node(1);
const SECOND: Duration = Duration::from_secs(1);

/// Returns a future that increments `counter` 100 times per second.
fn count_ticks(counter: &Arc<AtomicU64>) -> impl Future<Output = ()> + Send + use<> {
    let counter = counter.clone();
    async move {
        loop {
            NodeRuntime::sleep(Duration::from_millis(10)).await;
            counter.fetch_add(1, Ordering::Relaxed);
        }
    }
}

#[test]
fn crashed_node_runs_no_tasks() {
    run(1, |world| async move {
        let counter = Arc::new(AtomicU64::new(0));
        let other = Arc::new(AtomicU64::new(0));
        let task = world.spawn_on(NODE, count_ticks(&counter));
        // Child tasks end with the same life.
        let inner = count_ticks(&counter);
        world.spawn_on(NODE, async move { drop(NodeRuntime::spawn(inner)) });
        world.spawn_on(Host::Node(2), count_ticks(&other));
        world.sleep(SECOND).await;
        world.crash(NODE);
        let at_crash = counter.load(Ordering::Relaxed);
        assert_eq!(task.await, Err(NodeJoinError::Cancelled));
        world.sleep(SECOND).await;
        assert!(at_crash >= 190);
        assert_eq!(counter.load(Ordering::Relaxed), at_crash);
        assert!(other.load(Ordering::Relaxed) >= 190);
    });
}

#[test]
fn crash_drops_tasks_immediately_in_ending_life() {
    struct DropRecorder(Arc<Mutex<Vec<(HostLifetime, bool)>>>);
    impl Drop for DropRecorder {
        fn drop(&mut self) {
            let lifetime = World::current_lifetime();
            let alive = World::current().is_alive(lifetime);
            lock(&self.0).push((lifetime, alive));
            // A task spawned by a destructor never runs.
            drop(NodeRuntime::spawn(async { panic!("a task ran after the crash") }));
        }
    }
    run(1, |world| async move {
        let seen = Arc::new(Mutex::new(Vec::new()));
        let witness = DropRecorder(seen.clone());
        let lifetime = world.lifetime(NODE);
        world.spawn_on(NODE, async move {
            let _witness = witness;
            std::future::pending::<()>().await;
        });
        world.sleep(SECOND).await;
        world.crash(NODE);
        assert_eq!(*lock(&seen), [(lifetime, false)]);
        world.sleep(SECOND).await;
    });
}

#[test]
fn node_can_crash_itself_and_be_awaited() {
    run(1, |world| async move {
        let lifetime = world.lifetime(NODE);
        let inner = world.clone();
        let task = world.spawn_on(NODE, async move {
            NodeRuntime::sleep(SECOND).await;
            inner.crash(NODE);
            std::future::pending::<()>().await;
        });
        world.wait_for_end(lifetime).await;
        assert_eq!(world.now(), SECOND);
        assert_eq!(task.await, Err(NodeJoinError::Cancelled));
        assert_eq!(world.spawn_on(NODE, async { 7 }).await, Ok(7));
    });
}

#[test]
fn paused_node_resumes_where_it_stopped() {
    run(1, |world| async move {
        let counter = Arc::new(AtomicU64::new(0));
        world.spawn_on(NODE, count_ticks(&counter));
        world.sleep(SECOND).await;
        world.pause(NODE);
        let at_pause = counter.load(Ordering::Relaxed);
        world.sleep(10 * SECOND).await;
        assert_eq!(counter.load(Ordering::Relaxed), at_pause);
        world.resume(NODE);
        world.sleep(SECOND).await;
        // One late tick, then the normal rate: missed ticks are skipped.
        let since = counter.load(Ordering::Relaxed) - at_pause;
        assert!((98..=101).contains(&since), "{since}");
    });
}

#[test]
fn clock_advances_while_node_is_paused() {
    run(1, |world| async move {
        let before = world.run_on(NODE, NodeInstant::now);
        world.pause(NODE);
        world.sleep(10 * SECOND).await;
        world.resume(NODE);
        assert_eq!(world.run_on(NODE, NodeInstant::now) - before, 10 * SECOND);
    });
}

#[test]
fn drift_affects_sleeps_instants_and_wall_time() {
    run(1, |world| async move {
        let wall = SimWallClock::new(&world, NODE);
        assert_eq!(wall.now_ms(), START_MS);
        world.set_drift_ppm(NODE, 100_000);
        let task = world.spawn_on(NODE, async {
            let start = NodeInstant::now();
            NodeRuntime::sleep(11 * SECOND).await;
            NodeInstant::now() - start
        });
        assert_eq!(task.await, Ok(11 * SECOND));
        assert_eq!(world.now(), 10 * SECOND);
        assert_eq!(wall.now_ms(), START_MS + 11_000);
    });
}

#[test]
fn drift_change_adjusts_pending_sleeps() {
    run(1, |world| async move {
        let sleeper = world.run_on(NODE, || NodeRuntime::sleep(10 * SECOND));
        let task = world.spawn_on(NODE, sleeper);
        world.sleep(5 * SECOND).await;
        world.set_drift_ppm(NODE, 1_000_000);
        task.await.expect("no crash");
        assert_eq!(world.now(), Duration::from_millis(7_500));
    });
}

#[test]
fn wall_clock_jump_leaves_monotonic_clock_unchanged() {
    run(1, |world| async move {
        let wall = SimWallClock::new(&world, NODE);
        let before = world.run_on(NODE, NodeInstant::now);
        world.jump_wall_ms(NODE, -3_600_000);
        assert_eq!(wall.now_ms(), START_MS - 3_600_000);
        assert_eq!(world.run_on(NODE, NodeInstant::now), before);
        assert_eq!(SimWallClock::new(&world, Host::Node(2)).now_ms(), START_MS);
    });
}

#[test]
fn blocking_work_is_delayed_and_takes_charged_time() {
    run(1, |world| async move {
        let inner = world.clone();
        let work = move || {
            inner.charge_blocking(SECOND);
            7
        };
        let task = world.spawn_on(NODE, async { NodeRuntime::spawn_blocking(work).await });
        assert_eq!(task.await.expect("no crash").expect("no panic"), 7);
        assert!(world.now() >= SECOND && world.now() < SECOND + BLOCKING_DELAY_MAX);
    });
}

#[test]
fn panic_in_any_task_fails_run() {
    let outcome = catch_unwind(|| {
        run(1, |world| async move {
            world.spawn_on(NODE, async { panic!("a bug") });
            world.sleep(SECOND).await;
        });
    });
    let payload = outcome.expect_err("the run fails");
    let message = panic_message(payload.as_ref());
    assert!(message.contains("node-1") && message.contains("a bug"), "{message}");
}

#[test]
fn run_is_determined_by_seed() {
    let fingerprint = |seed| {
        run(seed, |world| async move {
            for node in 1..=3 {
                world.spawn_on(Host::Node(node), async move {
                    loop {
                        let wait = NodeRuntime::thread_rng().random_range(1..50);
                        NodeRuntime::sleep(Duration::from_millis(wait)).await;
                        World::current().record_event("tick");
                    }
                });
            }
            world.sleep(SECOND).await;
            world.crash(NODE);
            world.sleep(SECOND).await;
            world.fingerprint()
        })
    };
    assert_eq!(fingerprint(1), fingerprint(1));
    assert_ne!(fingerprint(1), fingerprint(2));
}
