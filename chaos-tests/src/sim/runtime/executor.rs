//! A single-threaded executor in virtual time.
//!
//! Tasks run in the order in which they were woken. When none is runnable, time jumps to the next
//! timer. Timers with one deadline fire in the order of their creation.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use super::BoxedTask;
use crate::sim::lock;

thread_local! {
    static RUNNING: RefCell<Option<Executor>> = const { RefCell::new(None) };
}

/// Clones share state.
#[derive(Clone, Default)]
pub(super) struct Executor(Arc<Mutex<Schedule>>);

#[derive(Default)]
struct Schedule {
    now: Duration,
    /// The latest id of a task or timer.
    last_id: u64,
    runnable: VecDeque<Arc<TaskWaker>>,
    /// Spawned tasks by id. The future is absent while it is polled.
    tasks: BTreeMap<u64, Option<BoxedTask>>,
    /// Pending timers by deadline and id.
    timers: BTreeMap<(Duration, u64), Waker>,
}

struct TaskWaker {
    id: u64,
    is_queued: AtomicBool,
    schedule: Weak<Mutex<Schedule>>,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        if !self.is_queued.swap(true, Ordering::Relaxed)
            && let Some(schedule) = self.schedule.upgrade()
        {
            lock(&schedule).runnable.push_back(self);
        }
    }
}

/// Restores the thread's previous executor on drop.
struct RunningGuard(Option<Executor>);

impl Drop for RunningGuard {
    fn drop(&mut self) {
        RUNNING.set(self.0.take());
    }
}

impl Executor {
    fn current() -> Self {
        RUNNING.with_borrow(Clone::clone).expect("this must be called inside a simulation")
    }

    /// Returns the time since the start of the run, or zero outside a simulation.
    pub fn now() -> Duration {
        RUNNING.with_borrow(|running| running.as_ref().map_or(Duration::ZERO, |it| lock(&it.0).now))
    }

    pub fn spawn(future: BoxedTask) {
        let executor = Self::current();
        let id = executor.queue_new_task();
        lock(&executor.0).tasks.insert(id, Some(future));
    }

    pub fn sleep(duration: Duration) -> SimSleep {
        let executor = Self::current();
        let key = (Self::now().saturating_add(duration), executor.next_id());
        SimSleep { executor, key }
    }

    /// Runs all tasks until `future` completes.
    ///
    /// # Panics
    ///
    /// Panics if nothing can wake `future`.
    pub fn block_on<F: Future>(&self, future: F) -> F::Output {
        let _running = RunningGuard(RUNNING.replace(Some(self.clone())));
        let (mut future, main_id) = (pin!(future), self.queue_new_task());
        loop {
            let Some(task) = lock(&self.0).runnable.pop_front() else {
                self.fire_next_timer();
                continue;
            };
            task.is_queued.store(false, Ordering::Relaxed);
            let (id, waker) = (task.id, Waker::from(task));
            let cx = &mut Context::from_waker(&waker);
            if id != main_id {
                self.poll_task(id, cx);
            } else if let Poll::Ready(output) = future.as_mut().poll(cx) {
                return output;
            }
        }
    }

    fn next_id(&self) -> u64 {
        let mut schedule = lock(&self.0);
        schedule.last_id += 1;
        schedule.last_id
    }

    fn queue_new_task(&self) -> u64 {
        let (id, schedule) = (self.next_id(), Arc::downgrade(&self.0));
        Arc::new(TaskWaker { id, is_queued: AtomicBool::new(false), schedule }).wake();
        id
    }

    fn poll_task(&self, id: u64, cx: &mut Context<'_>) {
        let Some(mut task) = lock(&self.0).tasks.get_mut(&id).and_then(Option::take) else {
            return;
        };
        match task.as_mut().poll(cx) {
            Poll::Pending => lock(&self.0).tasks.insert(id, Some(task)),
            Poll::Ready(()) => lock(&self.0).tasks.remove(&id),
        };
    }

    fn fire_next_timer(&self) {
        let next = lock(&self.0).timers.pop_first();
        let ((deadline, _), waker) =
            next.expect("deadlock: no task is runnable, and no timer is pending");
        lock(&self.0).now = deadline;
        waker.wake();
    }
}

/// A future that completes at a virtual time.
pub struct SimSleep {
    executor: Executor,
    key: (Duration, u64),
}

impl Future for SimSleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let mut schedule = lock(&self.executor.0);
        if schedule.now >= self.key.0 {
            return Poll::Ready(());
        }
        schedule.timers.insert(self.key, cx.waker().clone());
        Poll::Pending
    }
}

impl Drop for SimSleep {
    fn drop(&mut self) {
        lock(&self.executor.0).timers.remove(&self.key);
    }
}
