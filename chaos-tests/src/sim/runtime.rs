//! Tasks and monotonic clocks for hosts that crash, pause and drift.
//!
//! [`NodeRuntime`] is the async runtime of simulated nodes. Each task belongs to one `HostLifetime`
//! of a host. A thread-local holds the life of the task being polled, and spawned tasks inherit it.
//! A crash ends the life and immediately drops its tasks in that life's context, so their
//! destructors cannot affect the next life.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::future::{Future, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, Mutex};
use std::task::{Poll, Waker};
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::{derive_seed, lock, system};

mod async_runtime;
mod executor;
mod host;
mod task;
mod watch;

pub use async_runtime::{
    Elapsed, NodeInstant, NodeJoinError, NodeJoinHandle, NodeRuntime, NodeSleep, NodeTimeout,
};
use executor::Executor;
pub use executor::SimSleep;
pub use host::{Host, UnknownHost};
use task::{BoxedTask, Task, TaskWrapper};

/// Minimum initial value of a host's monotonic clock, large enough for code to subtract a timeout
/// from the current instant.
const CLOCK_START_NANOS: u64 = 86_400 * 1_000_000_000;

/// Maximum simulated delay before a `spawn_blocking` closure gets a thread.
const BLOCKING_DELAY_MAX: Duration = Duration::from_micros(200);

/// Stack size of the simulation thread, which polls all futures, possibly unoptimised.
const STACK_BYTES: usize = 16 << 20;

const PPM: i128 = 1_000_000;

/// One incarnation of a simulated host, from a start to the next crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HostLifetime {
    pub host: Host,
    /// Number of times that the host crashed before this incarnation.
    pub generation: u64,
}

/// How a simulated host crashed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Crash {
    /// The machine lost power, so unsynced writes may be lost.
    Power,
    /// The process was killed, and the machine keeps its writes.
    Process,
}

type CrashHook = Arc<dyn Fn(Host, Crash) + Send + Sync>;

/// The simulated hosts of a run, with their tasks and clocks. Cheap to clone.
#[derive(Clone)]
pub struct World {
    shared: Arc<Shared>,
}

struct Shared {
    seed: u64,
    state: Mutex<State>,
}

struct State {
    hosts: BTreeMap<Host, HostState>,
    next_task: u64,
    /// Wakes the main future so that the test fails when a task panics.
    main_waker: Option<Waker>,
    panics: Vec<String>,
    crash_hooks: Vec<CrashHook>,
    events: Option<Vec<String>>,
    fingerprint: u64,
    /// Simulated duration of the running `spawn_blocking` closure, excluding its wait for a thread.
    blocking_cost: Duration,
    streams: u64,
    /// Whether the run has ended, after which no task is polled.
    is_over: bool,
}

struct HostState {
    generation: u64,
    paused: bool,
    tasks: BTreeMap<u64, Arc<Task>>,
    clock: Clock,
    draws: u64,
    crash_waiters: Vec<Waker>,
}

/// A host's drifting clock, which showed `base_local` at virtual time `base_virtual` and drifts by
/// `ppm` parts per million.
struct Clock {
    base_virtual: u64,
    base_local: u64,
    ppm: i64,
    /// Counter that is incremented whenever the clock's drift changes, so that pending sleeps
    /// recompute their deadlines.
    version: u64,
    wall_offset_ms: i64,
}

impl Clock {
    fn local(&self, virtual_now: u64) -> u64 {
        let passed = i128::from(virtual_now.saturating_sub(self.base_virtual));
        // Overflows only after 292 years, and the drift is never below -100%.
        self.base_local + (passed * (PPM + i128::from(self.ppm)) / PPM) as u64
    }

    /// Returns the first virtual time at which this clock shows `local`.
    fn virtual_at(&self, local: u64) -> u64 {
        let wanted = i128::from(local.saturating_sub(self.base_local));
        let rate = PPM + i128::from(self.ppm);
        let passed = (wanted * PPM + rate - 1) / rate;
        self.base_virtual.saturating_add(u64::try_from(passed).unwrap_or(u64::MAX))
    }
}

/// The thread-local simulation context: the world and the host incarnation whose code is running.
struct Current {
    world: World,
    lifetime: HostLifetime,
}

thread_local! {
    static CURRENT: RefCell<Option<Current>> = const { RefCell::new(None) };
}

/// Guard that makes a host incarnation the running one, and restores the previous context on drop.
struct EnterGuard(Option<Current>);

impl EnterGuard {
    fn new(world: &World, lifetime: HostLifetime) -> Self {
        let current = Current { world: world.clone(), lifetime };
        system::set_time(virtual_nanos());
        Self(CURRENT.with(|c| c.borrow_mut().replace(current)))
    }
}

impl Drop for EnterGuard {
    fn drop(&mut self) {
        let before = self.0.take();
        let inner = CURRENT.with(|c| std::mem::replace(&mut *c.borrow_mut(), before));
        drop(inner);
    }
}

fn virtual_nanos() -> u64 {
    // A `u64` of nanoseconds holds 584 years.
    Executor::now().as_nanos() as u64
}

impl World {
    fn new(seed: u64) -> Self {
        let state = State {
            hosts: BTreeMap::new(),
            next_task: 0,
            main_waker: None,
            panics: Vec::new(),
            crash_hooks: Vec::new(),
            events: None,
            fingerprint: seed,
            blocking_cost: Duration::ZERO,
            streams: 0,
            is_over: false,
        };
        Self { shared: Arc::new(Shared { seed, state: Mutex::new(state) }) }
    }

    /// Returns the simulated world that runs on this thread.
    ///
    /// # Panics
    ///
    /// Panics if called outside [`NodeRuntime::block_on`].
    #[track_caller]
    pub fn current() -> Self {
        CURRENT
            .with(|c| c.borrow().as_ref().map(|c| c.world.clone()))
            .expect("this must be called inside a simulation")
    }

    /// Returns the host incarnation whose code is currently running.
    ///
    /// # Panics
    ///
    /// Panics if called outside [`NodeRuntime::block_on`].
    #[track_caller]
    pub fn current_lifetime() -> HostLifetime {
        CURRENT
            .with(|c| c.borrow().as_ref().map(|c| c.lifetime))
            .expect("this must be called inside a simulation")
    }

    pub fn seed(&self) -> u64 {
        self.shared.seed
    }

    /// Returns a new random number generator, seeded from the run's seed and the number of earlier
    /// calls.
    pub fn rng(&self) -> SmallRng {
        let mut state = self.state();
        state.streams += 1;
        SmallRng::seed_from_u64(derive_seed(derive_seed(self.shared.seed, 3), state.streams))
    }

    /// Returns the virtual time since the start of the run, without drift.
    pub fn now(&self) -> Duration {
        Duration::from_nanos(virtual_nanos())
    }

    /// Sleeps in virtual time, independently of the running host's clock.
    pub fn sleep(&self, duration: Duration) -> SimSleep {
        Executor::sleep(duration)
    }

    /// Returns the current incarnation of `host`.
    pub fn lifetime(&self, host: Host) -> HostLifetime {
        let generation = self.with_host(host, |h| h.generation);
        HostLifetime { host, generation }
    }

    /// Returns the incarnation to which an operation on `host` belongs. If that host's code is
    /// running, this is the running incarnation, even if it crashed during this poll. Otherwise it
    /// is the host's current incarnation.
    pub(super) fn lifetime_for(&self, host: Host) -> HostLifetime {
        let running = CURRENT.with(|c| c.borrow().as_ref().map(|c| c.lifetime));
        running.filter(|lifetime| lifetime.host == host).unwrap_or_else(|| self.lifetime(host))
    }

    /// Returns whether `lifetime` is still its host's current incarnation, that is, the host has
    /// not crashed since.
    pub fn is_alive(&self, lifetime: HostLifetime) -> bool {
        self.lifetime(lifetime.host) == lifetime
    }

    /// Spawns a task on `host`. The task is dropped if the host crashes.
    pub fn spawn_on<F>(&self, host: Host, future: F) -> NodeJoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let _entered = EnterGuard::new(self, self.lifetime(host));
        NodeRuntime::spawn(future)
    }

    /// Runs a closure as code of `host`, so that the tasks it spawns belong to that host's current
    /// incarnation.
    pub fn run_on<T>(&self, host: Host, f: impl FnOnce() -> T) -> T {
        let _entered = EnterGuard::new(self, self.lifetime(host));
        f()
    }

    /// Cuts a host's power: its tasks are dropped, its connections are reset, and unsynced writes
    /// may be lost. The host may be restarted immediately.
    pub fn crash(&self, host: Host) {
        self.end_lifetime(host, Crash::Power);
    }

    /// Kills a host's process. Like [`crash`](Self::crash), but all writes are kept.
    pub fn kill(&self, host: Host) {
        self.end_lifetime(host, Crash::Process);
    }

    /// Cuts the power of several hosts before any of them can react.
    pub fn power_cut(&self, hosts: &[Host]) {
        for host in hosts {
            self.crash(*host);
        }
    }

    fn end_lifetime(&self, host: Host, crash: Crash) {
        assert_ne!(host, Host::Outside, "the test itself cannot crash");
        self.record_event(format_args!("{host} ends: {crash:?}"));
        let (lifetime, tasks, waiters) = self.with_host(host, |h| {
            let generation = h.generation;
            h.generation += 1;
            h.paused = false;
            let lifetime = HostLifetime { host, generation };
            (lifetime, std::mem::take(&mut h.tasks), std::mem::take(&mut h.crash_waiters))
        });
        for task in tasks.values() {
            self.drop_future(lifetime, task);
        }
        for task in tasks.values() {
            // The underlying runtime still holds these tasks' shells. One more poll completes them.
            let waker = lock(&task.waker).take();
            if let Some(waker) = waker {
                waker.wake();
            }
        }
        let hooks = self.state().crash_hooks.clone();
        for hook in hooks {
            hook(host, crash);
        }
        for waiter in waiters {
            waiter.wake();
        }
    }

    /// Drops a task's future in the context of the host incarnation that owns it. A task that is
    /// being polled is dropped after the poll.
    fn drop_future(&self, lifetime: HostLifetime, task: &Task) {
        let future = lock(&task.future).take();
        if let Some(future) = future {
            let _entered = EnterGuard::new(self, lifetime);
            if let Err(payload) = catch_unwind(AssertUnwindSafe(|| drop(future))) {
                self.report_panic(task, payload.as_ref());
            }
        }
    }

    /// Waits until the host incarnation `lifetime` ends, whether by power loss or by a killed
    /// process.
    pub async fn wait_for_end(&self, lifetime: HostLifetime) {
        poll_fn(|cx| {
            self.with_host(lifetime.host, |h| {
                if h.generation != lifetime.generation {
                    return Poll::Ready(());
                }
                if !h.crash_waiters.iter().any(|waiter| waiter.will_wake(cx.waker())) {
                    h.crash_waiters.push(cx.waker().clone());
                }
                Poll::Pending
            })
        })
        .await
    }

    /// Suspends all tasks of a host, like a long GC pause, a suspended VM or `SIGSTOP`. Its clocks
    /// keep running.
    pub fn pause(&self, host: Host) {
        assert_ne!(host, Host::Outside, "the test itself cannot pause");
        self.record_event(format_args!("{host} pauses"));
        self.with_host(host, |h| h.paused = true);
    }

    /// Resumes a paused host. Tasks woken during the pause run in spawn order.
    pub fn resume(&self, host: Host) {
        self.record_event(format_args!("{host} resumes"));
        let tasks: Vec<_> = self.with_host(host, |h| {
            h.paused = false;
            h.tasks.values().cloned().collect()
        });
        for task in tasks {
            if std::mem::take(&mut *lock(&task.woken_while_paused)) {
                Self::wake(&task);
            }
        }
    }

    pub fn is_paused(&self, host: Host) -> bool {
        self.with_host(host, |h| h.paused)
    }

    fn wake(task: &Task) {
        let waker = lock(&task.waker).clone();
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    /// Sets the drift of a host's clocks, in parts per million; negative if slow.
    pub fn set_drift_ppm(&self, host: Host, ppm: i64) {
        assert!(ppm > -1_000_000, "a clock does not run backwards");
        self.record_event(format_args!("{host} drifts by {ppm} ppm"));
        let now = virtual_nanos();
        let tasks: Vec<_> = self.with_host(host, |h| {
            let local = h.clock.local(now);
            h.clock.base_local = local;
            h.clock.base_virtual = now;
            h.clock.ppm = ppm;
            h.clock.version += 1;
            h.tasks.values().cloned().collect()
        });
        // Sleeps that started at the old rate must re-arm their timers.
        for task in tasks {
            Self::wake(&task);
        }
    }

    /// Moves a host's wall clock forwards, or backwards if `by_ms` is negative. The monotonic clock
    /// is unaffected.
    pub fn jump_wall_ms(&self, host: Host, by_ms: i64) {
        self.record_event(format_args!("wall clock of {host} jumps by {by_ms} ms"));
        self.with_host(host, |h| h.clock.wall_offset_ms += by_ms);
    }

    /// Returns the offset of a host's wall clock from the start time of the run, in milliseconds.
    pub(super) fn wall_elapsed_ms(&self, host: Host) -> i64 {
        let now = virtual_nanos();
        self.with_host(host, |h| {
            let start = clock_start(self.shared.seed, host);
            let local = h.clock.local(now) - start;
            // A `u64` of nanoseconds, converted to milliseconds, fits in an `i64`.
            (local / 1_000_000) as i64 + h.clock.wall_offset_ms
        })
    }

    /// Records a simulation trace event, with its virtual time and the running host. Identical runs
    /// have identical events.
    pub fn record_event(&self, event: impl fmt::Display) {
        let host = CURRENT.with(|c| c.borrow().as_ref().map_or(Host::Outside, |c| c.lifetime.host));
        let line = format!("{:>13.6} {host}: {event}", self.now().as_secs_f64());
        let mut state = self.state();
        state.fingerprint = xxh3_64_with_seed(line.as_bytes(), state.fingerprint);
        if let Some(events) = &mut state.events {
            events.push(line);
        }
    }

    /// Starts retaining trace events for [`take_events`](Self::take_events).
    pub fn retain_events(&self) {
        self.state().events.get_or_insert_default();
    }

    /// Removes and returns the trace events retained since the last call.
    pub fn take_events(&self) -> Vec<String> {
        self.state().events.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Returns a hash of all events and the task schedule. Identical runs have identical hashes.
    pub fn fingerprint(&self) -> u64 {
        self.state().fingerprint
    }

    /// Registers a hook that runs whenever a host crashes or is killed, after its tasks have been
    /// dropped.
    pub(super) fn on_crash(&self, hook: impl Fn(Host, Crash) + Send + Sync + 'static) {
        self.state().crash_hooks.push(Arc::new(hook));
    }

    /// Adds `cost` to the simulated duration of the running `spawn_blocking` closure.
    pub(super) fn charge_blocking(&self, cost: Duration) {
        self.state().blocking_cost += cost;
    }

    fn state(&self) -> std::sync::MutexGuard<'_, State> {
        lock(&self.shared.state)
    }

    fn with_host<T>(&self, host: Host, f: impl FnOnce(&mut HostState) -> T) -> T {
        let seed = self.shared.seed;
        let mut state = self.state();
        let state = state.hosts.entry(host).or_insert_with(|| HostState {
            generation: 0,
            paused: false,
            tasks: BTreeMap::new(),
            clock: Clock {
                base_virtual: 0,
                base_local: clock_start(seed, host),
                ppm: 0,
                version: 0,
                wall_offset_ms: 0,
            },
            draws: 0,
            crash_waiters: Vec::new(),
        });
        f(state)
    }

    fn report_panic(&self, task: &Task, payload: &(dyn Any + Send)) {
        let message = panic_message(payload);
        *lock(&task.panic) = Some(message.clone());
        let waker = {
            let mut state = self.state();
            state.panics.push(format!("a task of {} panicked: {message}", task.lifetime.host));
            state.main_waker.take()
        };
        if let Some(waker) = waker {
            waker.wake();
        }
    }
}

impl fmt::Debug for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("World").field("seed", &self.shared.seed).finish_non_exhaustive()
    }
}

/// Returns the initial value of a host's monotonic clock. Hosts differ by up to an hour, so that
/// their instants are not comparable, as on real machines.
fn clock_start(seed: u64, host: Host) -> u64 {
    CLOCK_START_NANOS + derive_seed(seed, host.stream()) % (3_600 * 1_000_000_000)
}

fn panic_message(payload: &(dyn Any + Send)) -> String {
    if let Some(message) = payload.downcast_ref::<&str>() {
        (*message).to_owned()
    } else if let Some(message) = payload.downcast_ref::<String>() {
        message.clone()
    } else {
        "with something that is not a text".to_owned()
    }
}

/// Runs `test` in a deterministic simulation seeded with `seed`, and returns its result.
///
/// # Panics
///
/// Panics if any task in the run panics.
pub fn run<T, F>(seed: u64, test: impl FnOnce(World) -> F + Send + 'static) -> T
where
    F: Future<Output = T>,
    T: Send + 'static,
{
    // Use a fresh thread, so that no thread-local state carries over.
    let thread = std::thread::Builder::new().name(format!("seed {seed}")).stack_size(STACK_BYTES);
    let thread = thread.spawn(move || {
        system::seed_thread(seed);
        let mut runtime = NodeRuntime::with_seed(seed);
        let world = runtime.world();
        runtime.block_on(async move { test(world).await })
    });
    // The test cannot run if the thread cannot be spawned.
    match thread.expect("a thread").join() {
        Ok(outcome) => outcome,
        Err(payload) => resume_unwind(payload),
    }
}

#[cfg(test)]
mod tests;
