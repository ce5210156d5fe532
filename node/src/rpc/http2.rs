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
}

impl<RT: AsyncRuntime> Timer<RT> {
    #[expect(
        clippy::disallowed_methods,
        reason = "only durations relative to this instant are exposed"
    )]
    pub fn start() -> Self {
        Self { start: Instant::now(), runtime_start: RT::Instant::now() }
    }
}

impl<RT: AsyncRuntime> Clone for Timer<RT> {
    fn clone(&self) -> Self {
        Self { start: self.start, runtime_start: self.runtime_start }
    }
}

impl<RT: AsyncRuntime> hyper::rt::Timer for Timer<RT> {
    fn sleep(&self, duration: Duration) -> Pin<Box<dyn hyper::rt::Sleep>> {
        Box::pin(Sleep(Mutex::new(Box::pin(RT::sleep(duration)))))
    }

    fn sleep_until(&self, deadline: Instant) -> Pin<Box<dyn hyper::rt::Sleep>> {
        self.sleep(deadline.saturating_duration_since(self.now()))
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
