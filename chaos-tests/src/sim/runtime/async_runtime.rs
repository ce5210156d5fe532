//! The simulated runtime of a node: tasks, clock and randomness.

use std::fmt;
use std::future::{Future, poll_fn};
use std::io;
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant, OptionalSend};
use openraft_rt_tokio::TokioRuntime;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use tokio::sync::oneshot;

use super::watch::OrderedWatch;
use super::{
    BLOCKING_DELAY_MAX, BoxedTask, EnterGuard, Executor, Host, SimSleep, Task, TaskWrapper, World,
    virtual_nanos,
};
use crate::sim::{derive_seed, lock};

/// A single-threaded runtime that runs many hosts in virtual time.
pub struct NodeRuntime {
    inner: Executor,
    world: World,
}

impl NodeRuntime {
    /// Creates a runtime whose randomness derives from `seed`.
    pub fn with_seed(seed: u64) -> Self {
        Self { inner: Executor::default(), world: World::new(seed) }
    }

    pub fn world(&self) -> World {
        self.world.clone()
    }
}

impl fmt::Debug for NodeRuntime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeRuntime").field("world", &self.world).finish_non_exhaustive()
    }
}

impl Drop for NodeRuntime {
    fn drop(&mut self) {
        // Task destructors read clocks and cancel timers, so run them inside the runtime, in their
        // own lives. Tasks spawned by a destructor are dropped in the next round.
        let world = self.world.clone();
        world.state().is_over = true;
        self.inner.block_on(async {
            loop {
                let tasks: Vec<_> = {
                    let mut state = world.state();
                    let hosts = state.hosts.values_mut();
                    hosts.flat_map(|h| std::mem::take(&mut h.tasks).into_values()).collect()
                };
                if tasks.is_empty() {
                    break;
                }
                for task in tasks {
                    world.drop_future(task.lifetime, &task);
                }
            }
            let mut state = world.state();
            let saved = (
                std::mem::take(&mut state.crash_hooks),
                state.main_waker.take(),
                state
                    .hosts
                    .values_mut()
                    .map(|h| std::mem::take(&mut h.crash_waiters))
                    .collect::<Vec<_>>(),
            );
            drop(state);
            drop(saved);
        });
    }
}

/// A handle to a task's result. Dropping it detaches the task.
pub struct NodeJoinHandle<T> {
    receiver: oneshot::Receiver<T>,
    task: Arc<Task>,
}

/// Error returned when a task ends without producing a result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NodeJoinError {
    #[error("task panicked: {0}")]
    Panic(String),
    #[error("task cancelled: its host crashed")]
    Cancelled,
}

impl<T> Future for NodeJoinHandle<T> {
    type Output = Result<T, NodeJoinError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        match Pin::new(&mut self.receiver).poll(cx) {
            Poll::Pending => Poll::Pending,
            Poll::Ready(Ok(outcome)) => Poll::Ready(Ok(outcome)),
            Poll::Ready(Err(_)) => Poll::Ready(Err(match lock(&self.task.panic).clone() {
                Some(message) => NodeJoinError::Panic(message),
                None => NodeJoinError::Cancelled,
            })),
        }
    }
}

/// An instant on a host's monotonic clock, in nanoseconds. Instants from different hosts are not
/// comparable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeInstant(u64);

impl NodeInstant {
    /// Returns the nanoseconds since the clock's origin.
    pub fn nanos(self) -> u64 {
        self.0
    }
}

impl fmt::Debug for NodeInstant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:09}s", self.0 / 1_000_000_000, self.0 % 1_000_000_000)
    }
}

fn nanos(duration: Duration) -> u64 {
    // Callers pass huge durations to mean "never", so saturate at 584 years.
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX)
}

impl Add<Duration> for NodeInstant {
    type Output = Self;

    fn add(self, rhs: Duration) -> Self {
        Self(self.0.saturating_add(nanos(rhs)))
    }
}

impl AddAssign<Duration> for NodeInstant {
    fn add_assign(&mut self, rhs: Duration) {
        *self = *self + rhs;
    }
}

impl Sub<Duration> for NodeInstant {
    type Output = Self;

    fn sub(self, rhs: Duration) -> Self {
        Self(self.0.checked_sub(nanos(rhs)).expect("an instant before the clock's start"))
    }
}

impl SubAssign<Duration> for NodeInstant {
    fn sub_assign(&mut self, rhs: Duration) {
        *self = *self - rhs;
    }
}

impl Sub for NodeInstant {
    type Output = Duration;

    /// Saturates at zero if `rhs` is later, like [`std::time::Instant`].
    fn sub(self, rhs: Self) -> Duration {
        Duration::from_nanos(self.0.saturating_sub(rhs.0))
    }
}

impl Instant for NodeInstant {
    fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(nanos(duration)).map(Self)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(nanos(duration)).map(Self)
    }

    #[track_caller]
    fn now() -> Self {
        let host = World::current_lifetime().host;
        let now = virtual_nanos();
        Self(World::current().with_host(host, |h| h.clock.local(now)))
    }
}

/// A future that sleeps until a deadline on the clock of the host that created it.
pub struct NodeSleep {
    world: World,
    host: Host,
    deadline: u64,
    timer: Option<(u64, SimSleep)>,
}

impl Future for NodeSleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let this = &mut *self;
        loop {
            let now = virtual_nanos();
            let (local, version, due) = this.world.with_host(this.host, |h| {
                (h.clock.local(now), h.clock.version, h.clock.virtual_at(this.deadline))
            });
            if local >= this.deadline {
                this.timer = None;
                return Poll::Ready(());
            }
            if this.timer.as_ref().is_none_or(|(set_at, _)| *set_at != version) {
                let wait = due.saturating_sub(now).clamp(1, u64::MAX / 4);
                this.timer = Some((version, Executor::sleep(Duration::from_nanos(wait))));
            }
            if let Some((_, timer)) = &mut this.timer {
                match Pin::new(timer).poll(cx) {
                    Poll::Ready(()) => this.timer = None,
                    Poll::Pending => return Poll::Pending,
                }
            }
        }
    }
}

pub struct NodeTimeout<F> {
    future: Pin<Box<F>>,
    sleep: NodeSleep,
}

/// Error returned when a timeout expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("deadline has elapsed")]
pub struct Elapsed;

impl<F: Future> Future for NodeTimeout<F> {
    type Output = Result<F::Output, Elapsed>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        if let Poll::Ready(output) = self.future.as_mut().poll(cx) {
            return Poll::Ready(Ok(output));
        }
        Pin::new(&mut self.sleep).poll(cx).map(|()| Err(Elapsed))
    }
}

impl AsyncRuntime for NodeRuntime {
    type JoinError = NodeJoinError;
    type JoinHandle<T: OptionalSend + 'static> = NodeJoinHandle<T>;
    type Sleep = NodeSleep;
    type Instant = NodeInstant;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = NodeTimeout<T>;
    type ThreadLocalRng = SmallRng;

    /// Spawns a task on the running host. If that host has already crashed, as can happen in a
    /// destructor, the task never runs.
    #[track_caller]
    fn spawn<T>(future: T) -> NodeJoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        let world = World::current();
        let lifetime = World::current_lifetime();
        let (sender, receiver) = oneshot::channel();
        let observer = world.clone();
        let future: BoxedTask = Box::pin(async move {
            let outcome = future.await;
            // A task that crashed its own host must not report a result.
            if observer.is_alive(lifetime) {
                // The join handle may have been dropped.
                let _ = sender.send(outcome);
            }
        });
        let id = {
            let mut state = world.state();
            state.next_task += 1;
            state.next_task
        };
        let task = Arc::new(Task {
            id,
            lifetime,
            future: Mutex::new(Some(future)),
            waker: Mutex::new(None),
            woken_while_paused: Mutex::new(false),
            panic: Mutex::new(None),
        });
        world.with_host(lifetime.host, |h| {
            if h.generation == lifetime.generation {
                h.tasks.insert(id, task.clone());
            }
        });
        // The underlying runtime sees only the shell complete; the result goes through the channel.
        Executor::spawn(Box::pin(TaskWrapper { world, task: task.clone() }));
        NodeJoinHandle { receiver, task }
    }

    #[track_caller]
    fn sleep(duration: Duration) -> NodeSleep {
        Self::sleep_until(NodeInstant::now() + duration)
    }

    #[track_caller]
    fn sleep_until(deadline: NodeInstant) -> NodeSleep {
        let host = World::current_lifetime().host;
        NodeSleep { world: World::current(), host, deadline: deadline.0, timer: None }
    }

    #[track_caller]
    fn timeout<R, F>(duration: Duration, future: F) -> NodeTimeout<F>
    where
        F: Future<Output = R> + OptionalSend,
    {
        NodeTimeout { future: Box::pin(future), sleep: Self::sleep(duration) }
    }

    #[track_caller]
    fn timeout_at<R, F>(deadline: NodeInstant, future: F) -> NodeTimeout<F>
    where
        F: Future<Output = R> + OptionalSend,
    {
        NodeTimeout { future: Box::pin(future), sleep: Self::sleep_until(deadline) }
    }

    fn is_panic(join_error: &NodeJoinError) -> bool {
        matches!(join_error, NodeJoinError::Panic(_))
    }

    /// Returns a random number generator seeded from the running host's own stream, so that other
    /// hosts' use of randomness does not affect it.
    #[track_caller]
    fn thread_rng() -> SmallRng {
        let world = World::current();
        let host = World::current_lifetime().host;
        let draw = world.with_host(host, |h| {
            h.draws += 1;
            h.draws
        });
        SmallRng::seed_from_u64(derive_seed(derive_seed(world.seed(), host.stream()), draw))
    }

    // These channels and the mutex wake waiters in FIFO order, and need no runtime.
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Watch = OrderedWatch;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    /// Creates a runtime with seed 0. The thread count is ignored, since there is always one
    /// thread.
    fn new(_threads: usize) -> Self {
        Self::with_seed(0)
    }

    /// Runs a future to completion on the test's own host, which is not a node. Panics as soon as
    /// any task has panicked.
    fn block_on<F, T>(&mut self, future: F) -> T
    where
        F: Future<Output = T>,
    {
        let world = self.world.clone();
        let outside = world.lifetime(Host::Outside);
        let mut future = Box::pin(future);
        self.inner.block_on(poll_fn(|cx| {
            world.state().main_waker = Some(cx.waker().clone());
            let polled = {
                let _entered = EnterGuard::new(&world, outside);
                future.as_mut().poll(cx)
            };
            let panics = std::mem::take(&mut world.state().panics);
            assert!(panics.is_empty(), "{}", panics.join("\n"));
            polled
        }))
    }

    /// Runs `f` in a single simulation step after a simulated wait for a thread, then delays the
    /// result by the simulated duration of its `SimDisk` operations.
    fn spawn_blocking<F, T>(f: F) -> impl Future<Output = Result<T, io::Error>> + Send
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        let wait = Self::thread_rng().random_range(Duration::ZERO..BLOCKING_DELAY_MAX);
        let task = Self::spawn(async move {
            Self::sleep(wait).await;
            let world = World::current();
            world.state().blocking_cost = Duration::ZERO;
            let outcome = f();
            let cost = std::mem::take(&mut world.state().blocking_cost);
            if !cost.is_zero() {
                Self::sleep(cost).await;
            }
            outcome
        });
        async move { task.await.map_err(io::Error::other) }
    }
}
