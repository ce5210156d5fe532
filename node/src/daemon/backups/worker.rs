//! Runs a job's blocking work on a thread of its own.
//!
//! A request to S3 or to a file server can hang for minutes, so nothing ever joins that thread. A
//! low-priority thread must also hold none of the node's locks, because routing would wait for it to
//! be scheduled. It therefore reaches the node only through [`Worker::call`].

use std::sync::{Arc, Weak};
use std::thread;

use backup::{Error, Progress};
use i18n::{Language, error_text};
use tokio::runtime::Handle;
use tokio::sync::oneshot;

use super::failure::JobFailure;
use super::space::Reserve;

/// The nice value of background work, which then gets about a tenth of a contended core.
const BACKGROUND_NICENESS: i32 = 10;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Priority {
    /// For work that has a deadline, or that an operator waits for.
    Normal,
    Background,
}

/// A job's link to the node's runtime. As the job's [`Progress`], it stops a cancelled job, and one
/// that would use the disk's reserve.
#[derive(Clone)]
pub(super) struct Worker {
    runtime: Handle,
    /// Dangles once nobody waits for the job.
    waiter: Weak<()>,
    reserve: Option<Reserve>,
}

/// Runs `job` on a new thread. Dropping the future cancels the job at its next step.
pub(super) async fn run<T: Send + 'static>(
    priority: Priority,
    job: impl FnOnce(Worker) -> Result<T, JobFailure> + Send + 'static,
) -> Result<T, JobFailure> {
    let (waiter, (sender, result)) = (Arc::new(()), oneshot::channel());
    let worker =
        Worker { runtime: Handle::current(), waiter: Arc::downgrade(&waiter), reserve: None };
    let work = move || {
        // On Linux, this affects only the calling thread and the threads that it starts.
        if priority == Priority::Background
            && let Err(error) = rustix::process::nice(BACKGROUND_NICENESS)
        {
            tracing::warn!(%error, "failed to lower the priority of a backup job");
        }
        // Errors are replicated, and read in every language.
        let _ = sender.send(Language::English.scope(|| job(worker)));
    };
    thread::Builder::new().name("backup".into()).spawn(work).map_err(JobFailure::other)?;
    result.await.map_err(JobFailure::other)?
}

impl Worker {
    pub fn with_reserve(&self, reserve: Option<Reserve>) -> Self {
        Self { reserve, ..self.clone() }
    }

    /// Runs `work` on the node's runtime, and blocks until it completes.
    pub fn call<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, Error> {
        self.check_cancelled()?;
        futures::executor::block_on(self.runtime.spawn(work)).map_err(|_| cancelled())
    }

    fn check_cancelled(&self) -> Result<(), Error> {
        self.waiter.upgrade().map(drop).ok_or_else(cancelled)
    }
}

fn cancelled() -> Error {
    Error::cancelled(error_text!("backup-node-shutting-down").message)
}

impl Progress for Worker {
    fn on_message(&mut self, text: &str) {
        tracing::debug!(text, "backup job progressed");
    }

    fn on_warning(&mut self, text: &str) {
        tracing::warn!(text, "backup job reported a problem");
    }

    fn admit(&mut self, bytes: u64) -> Result<(), Error> {
        self.check_cancelled()?;
        // Steps that write nothing, such as deletions, must work on a full disk.
        self.reserve.iter().filter(|_| bytes > 0).try_for_each(|reserve| reserve.admit(bytes))
    }
}

#[cfg(test)]
mod tests {
    use rustix::process::getpriority_process;

    use super::*;

    #[tokio::test]
    async fn only_the_jobs_thread_has_a_low_priority() {
        let niceness = || getpriority_process(None).unwrap();
        let normal = niceness();
        let job = move |worker: Worker| Ok((niceness(), worker.call(async move { niceness() })?));
        let (own, of_runtime) = run(Priority::Background, job).await.unwrap();
        assert_eq!((own, of_runtime), ((normal + BACKGROUND_NICENESS).min(19), normal));
    }

    #[tokio::test]
    async fn dropping_the_future_cancels_the_job() {
        let (sender, started) = oneshot::channel();
        let (resume, paused) = std::sync::mpsc::channel::<()>();
        let job = tokio::spawn(run(Priority::Normal, move |mut worker| {
            worker.admit(0)?;
            assert!(sender.send(worker).is_ok());
            paused.recv().map_err(JobFailure::other)
        }));
        let mut worker = started.await.unwrap();
        job.abort();
        assert!(job.await.unwrap_err().is_cancelled());
        assert!(matches!(worker.admit(0).unwrap_err().kind, backup::ErrorKind::Cancelled));
        drop(resume);
    }
}
