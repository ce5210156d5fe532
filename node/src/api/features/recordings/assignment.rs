//! Starts this node's holder when the node becomes one, and deletes a surplus holder's parts.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::ids::NodeId;
use futures::future::{AbortHandle, Abortable, BoxFuture};
use openraft_rt::AsyncRuntime;
use storage::recordings::{RecordingStore, delete_store};

use super::holder::Holder;
use super::rules::RulesSource;
use super::{handover, indexing, inspection, replication, scrub, upkeep};
use crate::holder_status::HolderStatus;
use crate::node::Node;

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// This node's holder, while it has one.
pub(crate) struct LocalHolder<RT: AsyncRuntime> {
    node: Node<RT>,
    pub(super) rules: Arc<RulesSource<RT>>,
    current: Mutex<Option<Arc<Holder<RT>>>>,
}

impl<RT: AsyncRuntime> LocalHolder<RT> {
    /// Follows the node's assignment until shutdown. A node that is a holder already has its holder
    /// when this returns.
    pub(super) fn start(node: Node<RT>, rules: Arc<RulesSource<RT>>) -> Arc<Self> {
        let slot = node.own_vitals().holder.clone();
        let local = Arc::new(Self { node, rules, current: Mutex::default() });
        local.set(slot.status());
        local.node.local_holder().get_or_init(|| Arc::downgrade(&local));
        if slot.is_eligible || local.get().is_some() {
            drop(RT::spawn(local.node.shutdown().cancel_on_shutdown::<RT>(local.clone().run())));
        }
        local
    }

    pub(super) fn get(&self) -> Option<Arc<Holder<RT>>> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set(&self, status: Option<Arc<HolderStatus>>) {
        let holder = status.map(|it| Holder::new(self.node.clone(), self.rules.clone(), it));
        *self.current.lock().unwrap_or_else(PoisonError::into_inner) = holder.map(Arc::new);
    }

    fn is_chosen(&self) -> bool {
        let view = self.node.state().view();
        let own = view.centre().recording_holder(NodeId(self.node.number()));
        own.is_some_and(|own| !own.is_configured && !own.is_surplus)
    }

    async fn run(self: Arc<Self>) {
        let slot = self.node.own_vitals().holder.clone();
        loop {
            let Some(holder) = self.get() else {
                RT::sleep(POLL_INTERVAL).await;
                if slot.is_eligible && self.is_chosen() {
                    tracing::info!("this node was chosen to hold recordings");
                    self.set(Some(slot.occupy()));
                }
                continue;
            };
            let tasks = spawn_tasks(&holder);
            let sequence = handover::run(&holder).await;
            tasks.iter().for_each(AbortHandle::abort);
            self.set(None);
            match delete_parts(holder, sequence).await {
                true => slot.vacate(),
                false => self.set(Some(slot.occupy())),
            }
        }
    }
}

fn spawn_tasks<RT: AsyncRuntime>(holder: &Arc<Holder<RT>>) -> [AbortHandle; 5] {
    let tasks: [BoxFuture<'static, ()>; 5] = [
        Box::pin(indexing::run(holder.clone())),
        Box::pin(upkeep::run(holder.clone())),
        Box::pin(replication::run(holder.clone())),
        Box::pin(inspection::run(holder.clone())),
        Box::pin(scrub::run(holder.clone())),
    ];
    tasks.map(|task| {
        let (handle, registration) = AbortHandle::new_pair();
        let task = async { Abortable::new(task, registration).await.unwrap_or_default() };
        drop(RT::spawn(holder.node.shutdown().cancel_on_shutdown::<RT>(task)));
        handle
    })
}

/// Closes a stopped holder's store, and deletes it unless it has changed since `sequence`, for which
/// the handover was verified. Returns whether the store is gone.
async fn delete_parts<RT: AsyncRuntime>(mut holder: Arc<Holder<RT>>, sequence: u64) -> bool {
    // Requests and blocking operations may still be running.
    let holder = loop {
        RT::sleep(POLL_INTERVAL).await;
        match Arc::try_unwrap(holder) {
            Ok(holder) => break holder,
            Err(shared) => holder = shared,
        }
    };
    let (store, dir) = (holder.store.into_inner(), holder.status.dir.clone());
    let deleted = RT::spawn_blocking(move || {
        let is_unchanged = store.as_ref().map(RecordingStore::last_sequence) == Some(sequence);
        drop(store);
        is_unchanged.then(|| delete_store(&dir)).transpose()
    });
    match deleted.await.flatten() {
        Ok(Some(())) => {
            tracing::info!("deleted this node's recordings, which the other holders have");
            true
        }
        Ok(None) => false,
        Err(error) => {
            tracing::error!(%error, "cannot delete the recordings directory; will retry");
            false
        }
    }
}
