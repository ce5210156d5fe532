//! A task that is polled only while its life lasts and its host is not paused.

use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};

use super::{EnterGuard, HostLifetime, World, virtual_nanos};
use crate::sim::{derive_seed, lock};

pub(super) type BoxedTask = Pin<Box<dyn Future<Output = ()> + Send>>;

pub(super) struct Task {
    pub id: u64,
    pub lifetime: HostLifetime,
    /// The task's future, or `None` while the task is being polled and after it has ended.
    pub future: Mutex<Option<BoxedTask>>,
    pub waker: Mutex<Option<Waker>>,
    /// Whether the task was woken while its host was paused.
    pub woken_while_paused: Mutex<bool>,
    pub panic: Mutex<Option<String>>,
}

/// The wrapper future that the underlying runtime polls for a task.
pub(super) struct TaskWrapper {
    pub world: World,
    pub task: Arc<Task>,
}

impl Future for TaskWrapper {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let Self { world, task } = &*self;
        let lifetime = task.lifetime;
        *lock(&task.waker) = Some(cx.waker().clone());
        let over = world.state().is_over;
        let (alive, paused) =
            world.with_host(lifetime.host, |h| (h.generation == lifetime.generation, h.paused));
        if over || !alive {
            world.drop_future(lifetime, task);
            return Poll::Ready(());
        }
        if paused {
            *lock(&task.woken_while_paused) = true;
            return Poll::Pending;
        }
        let Some(mut future) = lock(&task.future).take() else { return Poll::Ready(()) };
        {
            let mut state = world.state();
            let step = virtual_nanos() ^ derive_seed(task.id, lifetime.host.stream());
            state.fingerprint = derive_seed(state.fingerprint, step);
        }
        let polled = {
            let _entered = EnterGuard::new(world, lifetime);
            catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(cx)))
        };
        match polled {
            Ok(Poll::Pending) if world.is_alive(lifetime) => {
                *lock(&task.future) = Some(future);
                return Poll::Pending;
            }
            Ok(_) => {}
            Err(payload) => world.report_panic(task, payload.as_ref()),
        }
        *lock(&task.future) = Some(future);
        world.drop_future(lifetime, task);
        world.with_host(lifetime.host, |h| h.tasks.remove(&task.id));
        Poll::Ready(())
    }
}
