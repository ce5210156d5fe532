//! Adapts a runtime's tasks and timers to hyper.

use std::future::Future;
use std::marker::PhantomData;
use std::pin::Pin;
use std::sync::{Mutex, PoisonError};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use openraft_rt::{AsyncRuntime, Instant as _};

/// Spawns hyper's tasks.
pub struct Executor<RT>(PhantomData<fn() -> RT>);

impl<RT> Default for Executor<RT> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<RT> Clone for Executor<RT> {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl<RT, F> hyper::rt::Executor<F> for Executor<RT>
where
    RT: AsyncRuntime,
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    fn execute(&self, task: F) {
        // Dropping the handle detaches the task.
        drop(RT::spawn(task));
    }
}

/// A hyper timer backed by the runtime's clock.
///
/// hyper uses [`Instant`] and the runtime has its own instant type. The two are aligned when the
/// timer is created.
pub struct Timer<RT: AsyncRuntime> {
    start: Instant,
    runtime_start: RT::Instant,
    /// The interval to whose multiples deadlines are rounded down, or zero.
    grid: Duration,
}

impl<RT: AsyncRuntime> Timer<RT> {
    #[expect(
        clippy::disallowed_methods,
        reason = "only durations relative to this instant are exposed"
    )]
    pub fn start() -> Self {
        Self { start: Instant::now(), runtime_start: RT::Instant::now(), grid: Duration::ZERO }
    }

    /// Returns a timer that rounds deadlines down to multiples of `grid`, so that the pings of all
    /// connections share a wake-up. Waking is most of an idle process's CPU time.
    pub(super) fn coalesced(&self, grid: Duration) -> Self {
        Self { grid, ..*self }
    }
}

impl<RT: AsyncRuntime> Clone for Timer<RT> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

impl<RT: AsyncRuntime> hyper::rt::Timer for Timer<RT> {
    fn sleep(&self, duration: Duration) -> Pin<Box<dyn hyper::rt::Sleep>> {
        Box::pin(Sleep(Mutex::new(Box::pin(RT::sleep(duration)))))
    }

    fn sleep_until(&self, deadline: Instant) -> Pin<Box<dyn hyper::rt::Sleep>> {
        let since_start = deadline.saturating_duration_since(self.start).as_nanos();
        let excess =
            Duration::from_nanos(since_start.checked_rem(self.grid.as_nanos()).unwrap_or(0) as u64);
        self.sleep(deadline.saturating_duration_since(self.now()).saturating_sub(excess))
    }

    fn now(&self) -> Instant {
        self.start + RT::Instant::now().saturating_duration_since(self.runtime_start)
    }
}

/// A sleep future. The mutex makes it `Sync`, as hyper requires, and is never contended.
struct Sleep(Mutex<Pin<Box<dyn Future<Output = ()> + Send>>>);

impl hyper::rt::Sleep for Sleep {}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        self.0.get_mut().unwrap_or_else(PoisonError::into_inner).as_mut().poll(cx)
    }
}

#[cfg(test)]
mod tests {
    use hyper::rt::Timer as _;

    use super::*;
    use crate::runtime::TokioRuntime;

    #[tokio::test(start_paused = true)]
    async fn coalesced_deadlines_are_never_late() {
        let exact = Timer::<TokioRuntime>::start();
        let coalesced = exact.coalesced(Duration::from_millis(500));
        for (timer, deadline_ms, woken_ms) in [
            (&coalesced, 501, 500),
            (&coalesced, 999, 500),
            (&coalesced, 1_000, 1_000),
            (&exact, 1_234, 1_234),
        ] {
            timer.sleep_until(timer.start + Duration::from_millis(deadline_ms)).await;
            assert_eq!((timer.now() - timer.start).as_millis(), woken_ms);
        }
    }
}
