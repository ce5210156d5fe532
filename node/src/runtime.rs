//! The tokio runtime used in production.

use std::io;
use std::time::Duration;

use futures::FutureExt;
use futures::channel::oneshot;
use openraft_rt::{AsyncRuntime, OptionalSend};
use openraft_rt_tokio::TokioRuntime as Tokio;

/// openraft's tokio runtime, except that blocking work runs on tokio's thread pool. openraft would
/// spawn an OS thread for each task.
#[derive(Debug)]
pub struct TokioRuntime(Tokio);

impl AsyncRuntime for TokioRuntime {
    type JoinError = <Tokio as AsyncRuntime>::JoinError;
    type JoinHandle<T: OptionalSend + 'static> = <Tokio as AsyncRuntime>::JoinHandle<T>;
    type Sleep = <Tokio as AsyncRuntime>::Sleep;
    type Instant = <Tokio as AsyncRuntime>::Instant;
    type TimeoutError = <Tokio as AsyncRuntime>::TimeoutError;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = <Tokio as AsyncRuntime>::Timeout<R, T>;
    type ThreadLocalRng = <Tokio as AsyncRuntime>::ThreadLocalRng;

    type Mpsc = <Tokio as AsyncRuntime>::Mpsc;
    type Watch = <Tokio as AsyncRuntime>::Watch;
    type Oneshot = <Tokio as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <Tokio as AsyncRuntime>::Mutex<T>;

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        // Boxed, so that tokio's task code is compiled per output type instead of per future.
        Tokio::spawn(future.boxed())
    }

    fn sleep(duration: Duration) -> Self::Sleep {
        Tokio::sleep(duration)
    }

    fn sleep_until(deadline: Self::Instant) -> Self::Sleep {
        Tokio::sleep_until(deadline)
    }

    fn timeout<R, F>(duration: Duration, future: F) -> Self::Timeout<R, F>
    where
        F: Future<Output = R> + OptionalSend,
    {
        Tokio::timeout(duration, future)
    }

    fn timeout_at<R, F>(deadline: Self::Instant, future: F) -> Self::Timeout<R, F>
    where
        F: Future<Output = R> + OptionalSend,
    {
        Tokio::timeout_at(deadline, future)
    }

    fn is_panic(join_error: &Self::JoinError) -> bool {
        Tokio::is_panic(join_error)
    }

    fn thread_rng() -> Self::ThreadLocalRng {
        Tokio::thread_rng()
    }

    fn new(threads: usize) -> Self {
        Self(Tokio::new(threads))
    }

    fn block_on<F, T>(&mut self, future: F) -> T
    where
        F: Future<Output = T>,
    {
        self.0.block_on(future)
    }

    #[allow(clippy::disallowed_methods, reason = "this is the runtime abstraction itself")]
    fn spawn_blocking<F, T>(f: F) -> impl Future<Output = Result<T, io::Error>> + Send
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        // The result takes a channel, so that tokio's task code is compiled only once.
        let (sender, result) = oneshot::channel();
        // Sending fails only if the caller no longer needs the result.
        let work: Box<dyn FnOnce() + Send> = Box::new(move || drop(sender.send(f())));
        // The trait requires the work to start now, not when the future is first polled.
        let task = tokio::task::spawn_blocking(work);
        async move {
            task.await.map_err(io::Error::other)?;
            result.await.map_err(io::Error::other)
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    #[tokio::test]
    async fn blocking_work_runs_without_being_awaited() {
        let (done, finished) = mpsc::channel();
        drop(TokioRuntime::spawn_blocking(move || done.send(7)));
        assert_eq!(finished.recv(), Ok(7));
        assert_eq!(TokioRuntime::spawn_blocking(|| 8).await.unwrap(), 8);
    }
}
