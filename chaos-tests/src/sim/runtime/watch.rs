//! tokio's watch channel, with receivers that wake in the order in which they began to wait.
//! tokio's own order is random.

use std::sync::Arc;

use openraft_rt::watch::{RecvError, SendError, Watch, WatchReceiver, WatchSender};
use openraft_rt::{OptionalSend, OptionalSync};
use tokio::sync::{Notify, watch};

pub struct OrderedWatch;

/// A sender or receiver, with the queue in which the channel's receivers wait.
#[derive(Clone)]
pub struct WatchHandle<C, W> {
    // Dropped first, so that woken receivers see a closed channel.
    channel: C,
    waiters: W,
}

/// A sender's access to the waiting receivers.
#[derive(Clone)]
pub struct WakeOnDrop(Arc<Notify>);

impl Drop for WakeOnDrop {
    fn drop(&mut self) {
        self.0.notify_waiters();
    }
}

type Sender<T> = WatchHandle<watch::Sender<T>, WakeOnDrop>;
type Receiver<T> = WatchHandle<watch::Receiver<T>, Arc<Notify>>;

impl Watch for OrderedWatch {
    type Sender<T: OptionalSend + OptionalSync> = Sender<T>;
    type Receiver<T: OptionalSend + OptionalSync> = Receiver<T>;
    type Ref<'a, T: OptionalSend + 'a> = watch::Ref<'a, T>;

    fn channel<T: OptionalSend + OptionalSync>(init: T) -> (Sender<T>, Receiver<T>) {
        let sender =
            Sender { channel: watch::Sender::new(init), waiters: WakeOnDrop(Arc::default()) };
        let receiver = sender.subscribe();
        (sender, receiver)
    }
}

impl<T: OptionalSend + OptionalSync> WatchSender<OrderedWatch, T> for Sender<T> {
    fn send(&self, value: T) -> Result<(), SendError<T>> {
        self.channel.send(value).map_err(|error| SendError(error.0))?;
        self.waiters.0.notify_waiters();
        Ok(())
    }

    fn send_if_modified<F: FnOnce(&mut T) -> bool>(&self, modify: F) -> bool {
        let is_modified = self.channel.send_if_modified(modify);
        if is_modified {
            self.waiters.0.notify_waiters();
        }
        is_modified
    }

    fn borrow_watched(&self) -> watch::Ref<'_, T> {
        self.channel.borrow()
    }

    fn subscribe(&self) -> Receiver<T> {
        Receiver { channel: self.channel.subscribe(), waiters: self.waiters.0.clone() }
    }
}

impl<T: OptionalSend + OptionalSync> WatchReceiver<OrderedWatch, T> for Receiver<T> {
    async fn changed(&mut self) -> Result<(), RecvError> {
        // A simulation has one thread, so nothing is sent between the check and the wait.
        while matches!(self.channel.has_changed(), Ok(false)) {
            self.waiters.notified().await;
        }
        self.channel.changed().await.map_err(|_| RecvError(()))
    }

    fn borrow_watched(&self) -> watch::Ref<'_, T> {
        self.channel.borrow()
    }

    fn borrow_and_update(&mut self) -> watch::Ref<'_, T> {
        self.channel.borrow_and_update()
    }
}
