//! Read access to the replicated state.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use acd::Centre;
use acd::features::conversations::ConversationChange;
use acd::ids::{ContactId, ThreadKey};
use acd::record::Record;
use dialler::do_not_call::DoNotCallIndex;
use futures::future::BoxFuture;
use openraft_rt::AsyncRuntime;
use tokio::sync::{Notify, broadcast};

use super::recent::RecentRecords;
use super::rolling::CounterSamples;
use super::watch::{EventRing, Watch, WatchEnd, WatchToken};
use crate::raft::{LogId, StoredMembership};
#[cfg(test)]
use storage::events::EntryEvents;
use storage::records::{ErasedCustomers, Expiry, LoggedRecord, UnrecordedContacts};

/// Number of log entries whose conversation changes are buffered for a slow subscriber.
const CONVERSATION_BACKLOG: usize = 1_024;

/// A subscription to the conversations that each log entry changes. `None` means that a snapshot has
/// replaced the state, so that any conversation may have changed.
pub type ConversationChanges = broadcast::Receiver<Option<Arc<[ConversationChange]>>>;

/// The reason why this replica must stop.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HaltReason {
    /// The replica's state has diverged from the quorum's.
    #[error(
        "this node's state has diverged from the majority's since the checkpoint at log index \
         {index} (local hash {own:032x}), so the node has halted. Copy its data directory for \
         analysis, empty it except for `island`, `backups` and `recording-store`, and rejoin"
    )]
    Diverged {
        index: u64,
        /// This replica's state hash at the log index where it diverged.
        own: u128,
    },
    /// The cluster's feature level is not supported by this binary.
    #[error(
        "the cluster is at feature level {version}, but this binary supports only level {known}: \
         upgrade this node and restart it; it will resume where it stopped"
    )]
    VersionUnknown { version: u32, known: u32 },
    /// The cluster has removed this node.
    #[error(
        "this node was removed from the cluster, or its certificate was revoked. Node IDs are \
         never reused: to bring this machine back, empty its data directory except for `island`, \
         `backups` and `recording-store`, and rejoin. The new node merges any calls from island mode"
    )]
    Removed,
    /// A log entry is missing.
    #[error(
        "the log has a gap: expected entry {expected}, found entry {index}. Copy the node's data \
         directory for analysis, empty it except for `island`, `backups` and `recording-store`, and rejoin"
    )]
    OutOfOrder {
        index: u64,
        /// The index following the last applied entry.
        expected: u64,
    },
    /// A task that must run for the node's lifetime has exited.
    #[error("{task} exited unexpectedly: this is a bug. Restart the node")]
    TaskEnded { task: &'static str },
    /// A log entry cannot be decoded.
    #[error("cannot decode log entry {index}: {why}. Install the release that wrote it")]
    Unreadable { index: u64, why: String },
}

/// The replicated state and its last applied entry. Clones share state.
#[derive(Clone)]
pub struct ReplicaState {
    shared: Arc<Shared>,
}

struct Shared {
    inner: RwLock<Inner>,
    ring: Arc<EventRing>,
    halt: OnceLock<HaltReason>,
    halting: Notify,
    access_changed: Arc<Notify>,
    replaced: Notify,
    retention_due: Notify,
    conversations: broadcast::Sender<Option<Arc<[ConversationChange]>>>,
    records: RecentRecords,
    samples: CounterSamples,
    do_not_call: Mutex<Arc<DoNotCallIndex>>,
}

pub(super) struct Inner {
    pub(super) centre: Centre,
    pub(super) applied: Option<LogId>,
    pub(super) membership: StoredMembership,
}

/// A read guard on the state at one index. It blocks the application of entries, so hold it only
/// briefly.
pub struct StateView<'a>(RwLockReadGuard<'a, Inner>);

impl StateView<'_> {
    pub fn centre(&self) -> &Centre {
        &self.0.centre
    }

    pub fn applied(&self) -> Option<LogId> {
        self.0.applied
    }

    pub(super) fn membership(&self) -> StoredMembership {
        self.0.membership.clone()
    }
}

impl ReplicaState {
    /// Returns this node's index of the do-not-call assets, which may lag behind the state.
    pub(crate) fn do_not_call_index(&self) -> Arc<DoNotCallIndex> {
        self.shared.do_not_call.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(crate) fn set_do_not_call_index(&self, index: DoNotCallIndex) {
        *self.shared.do_not_call.lock().unwrap_or_else(PoisonError::into_inner) = Arc::new(index);
    }

    /// Creates a state that buffers up to `events_max` events for watches.
    pub(super) fn new(inner: Inner, events_max: usize) -> Self {
        let ring = Arc::new(EventRing::new(events_max, index(inner.applied)));
        let shared = Shared {
            inner: RwLock::new(inner),
            ring,
            halt: OnceLock::new(),
            halting: Notify::new(),
            access_changed: Arc::default(),
            replaced: Notify::new(),
            retention_due: Notify::new(),
            conversations: broadcast::Sender::new(CONVERSATION_BACKLOG),
            records: RecentRecords::default(),
            samples: CounterSamples::default(),
            do_not_call: Mutex::default(),
        };
        Self { shared: Arc::new(shared) }
    }

    pub fn view(&self) -> StateView<'_> {
        StateView(self.shared.inner.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn write(&self) -> RwLockWriteGuard<'_, Inner> {
        self.shared.inner.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns this node's counter samples, from which rolling windows are computed.
    pub fn samples(&self) -> &CounterSamples {
        &self.shared.samples
    }

    /// Caches new records for readers. See [`RecentRecords::extend`].
    pub(super) fn cache_records(&self, new: &[Arc<LoggedRecord>], written: u64) {
        self.shared.records.extend(new, written);
    }

    /// Drops expired records from the recent-record cache.
    pub(super) fn drop_expired(&self, expiry: &Expiry) {
        self.shared.records.drop_expired(expiry);
    }

    /// Returns the most recent records in log order, reaching back at least to the last segment.
    ///
    /// Call this before reading segments, so that a record being flushed concurrently is seen twice
    /// rather than missed.
    pub fn recent_records(&self) -> Vec<Arc<LoggedRecord>> {
        self.shared.records.all()
    }

    /// Returns the [recent records](Self::recent_records) of a contact.
    pub fn recent_of_contact(&self, id: &ContactId) -> Vec<LoggedRecord> {
        let records = self.shared.records.for_contact(id).into_iter();
        records.map(Arc::unwrap_or_clone).collect()
    }

    /// Returns the [recent records](Self::recent_records) of a
    /// [customer](acd::record::ContactRecord::customer)'s contacts.
    pub fn recent_of_customer(&self, customer_id: &str) -> Vec<Arc<LoggedRecord>> {
        self.shared.records.for_customer(customer_id)
    }

    /// Returns the [recent](Self::recent_records) messages of the threads with this key.
    pub fn recent_of_thread(&self, thread: &ThreadKey) -> Vec<Arc<LoggedRecord>> {
        self.shared.records.for_thread(thread)
    }

    /// Returns the contacts whose records may not be in a segment yet: live contacts and those in
    /// the recent records. An erased contact is omitted, because its cached record outlives the
    /// deleted one and would protect its later amendments.
    pub fn unrecorded_contacts(&self) -> UnrecordedContacts {
        let (index, board, erased) = {
            let view = self.view();
            (index(view.applied()), view.centre().board(), ErasedCustomers::by(view.centre()))
        };
        let mut contacts: BTreeSet<_> =
            board.contacts().map(|contact| contact.id.clone()).collect();
        // Read the records second, so that a contact closed in between appears in at least one
        // source.
        for logged in self.recent_records() {
            if let Record::Contact(record) = &logged.record
                && !erased.must_erase(logged.index, record)
            {
                contacts.insert(record.contact.clone());
            }
        }
        UnrecordedContacts { index, contacts }
    }

    /// Returns a future that completes once any caller's access may have been revoked after this
    /// call.
    pub fn access_changed(&self) -> BoxFuture<'static, ()> {
        Box::pin(self.shared.access_changed.clone().notified_owned())
    }

    pub(super) fn notify_admissions_changed(&self) {
        self.shared.access_changed.notify_waiters();
    }

    /// Returns a future that completes once a snapshot replaces the state, which makes log time
    /// jump.
    pub fn replaced(&self) -> tokio::sync::futures::Notified<'_> {
        self.shared.replaced.notified()
    }

    pub(super) fn notify_replaced(&self) {
        self.shared.replaced.notify_waiters();
        // Sending fails only if there is no subscriber.
        let _ = self.shared.conversations.send(None);
    }

    /// Returns the signal that starts the next check for expired and erased records early.
    pub(crate) fn retention_due(&self) -> &Notify {
        &self.shared.retention_due
    }

    /// Subscribes to changes of conversations. Messages and typing produce no events.
    pub fn conversation_changes(&self) -> ConversationChanges {
        self.shared.conversations.subscribe()
    }

    pub(super) fn publish_conversation_changes(&self, changes: &[ConversationChange]) {
        if !changes.is_empty() {
            // Sending fails only if there is no subscriber.
            let _ = self.shared.conversations.send(Some(changes.into()));
        }
    }

    pub(super) fn ring(&self) -> &EventRing {
        &self.shared.ring
    }

    pub fn last_applied(&self) -> u64 {
        self.shared.ring.last_applied()
    }

    /// Waits until `index` has been applied.
    ///
    /// # Errors
    ///
    /// Returns [`WatchEnd::Closed`] if the node shuts down first.
    pub async fn wait_applied(&self, index: u64) -> Result<(), WatchEnd> {
        self.shared.ring.wait_applied(index).await
    }

    /// Returns a future that completes when the next entry is applied.
    pub fn next_applied(&self) -> tokio::sync::futures::Notified<'_> {
        self.shared.ring.applied.notified()
    }

    /// Runs `list` on the current state, and returns its result together with a watch on all later
    /// events.
    pub fn watch<T>(&self, list: impl FnOnce(&Centre) -> T) -> (T, Watch) {
        let view = self.view();
        let listed = list(view.centre());
        let ring = self.shared.ring.clone();
        (listed, Watch::at(ring, view.centre().epoch(), index(view.applied())))
    }

    /// Returns the token for watching all changes after `view`.
    pub fn token(&self, view: &StateView<'_>) -> WatchToken {
        WatchToken { epoch: view.centre().epoch(), index: index(view.applied()) }
    }

    /// Resumes a watch from `token`.
    ///
    /// # Errors
    ///
    /// Returns `WatchEnd::Compacted` if the watcher must relist, or `WatchEnd::Behind` if this
    /// replica does not reach the token within a second.
    pub async fn resume<RT: AsyncRuntime>(&self, token: WatchToken) -> Result<Watch, WatchEnd> {
        let epoch = self.view().centre().epoch();
        Watch::resume::<RT>(self.shared.ring.clone(), epoch, token).await
    }

    /// Returns a watch for a token older than the buffered events, or `None` if the token is from
    /// another epoch.
    ///
    /// The watcher must read the older events from elsewhere before requesting the
    /// [next](Watch::next) entry.
    pub fn watch_behind(&self, token: WatchToken) -> Option<Watch> {
        let epoch = self.view().centre().epoch();
        (token.epoch == epoch).then(|| Watch::at(self.shared.ring.clone(), epoch, token.index))
    }

    /// Returns why this replica halted, if it has.
    pub fn halt_reason(&self) -> Option<&HaltReason> {
        self.shared.halt.get()
    }

    /// Waits until this replica halts.
    pub async fn until_halted(&self) -> &HaltReason {
        loop {
            // Register before checking, so that a concurrent halt is not missed.
            let halting = self.shared.halting.notified();
            if let Some(halt) = self.halt_reason() {
                return halt;
            }
            halting.await;
        }
    }

    /// Halts this replica and ends all watches. The last state remains readable for diagnosis.
    pub(crate) fn halt(&self, reason: HaltReason) {
        tracing::error!(%reason, "halting the node");
        // Keep only the first reason.
        let _ = self.shared.halt.set(reason);
        self.shared.halting.notify_waiters();
        self.close();
    }

    /// Returns whether watches have ended because the node is shutting down or has halted.
    pub fn is_closed(&self) -> bool {
        self.shared.ring.is_closed()
    }

    /// Ends all watches.
    pub fn close(&self) {
        self.shared.ring.close();
    }
}

pub(super) fn index(applied: Option<LogId>) -> u64 {
    applied.map_or(0, |id| id.index)
}

/// Helpers for testing readers of the state without Raft.
#[cfg(test)]
impl ReplicaState {
    /// Creates a state with an empty centre.
    pub(crate) fn standalone(events_max: usize) -> Self {
        let membership = StoredMembership::default();
        Self::new(Inner { centre: Centre::new(), applied: None, membership }, events_max)
    }

    /// Applies a command in its own entry.
    pub(crate) fn apply(
        &self,
        stamp: acd::time::LogTime,
        submission: acd::command::Submission,
    ) -> (u64, Result<acd::reply::Reply, acd::rejection::Rejection>) {
        let mut inner = self.write();
        let next = index(inner.applied) + 1;
        let mut events = Vec::new();
        let outcome = inner.centre.apply(next, stamp, submission, &mut events);
        inner.applied = Some(LogId::new(crate::raft::LeaderId { term: 1, node_id: 1 }, next));
        self.ring().push(next, EntryEvents::of(next, inner.centre.now(), events));
        (next, outcome)
    }

    /// Drops all events buffered for watches, as installing a snapshot does.
    pub(crate) fn clear_events(&self) {
        let inner = self.write();
        self.ring().reset(index(inner.applied));
    }
}
