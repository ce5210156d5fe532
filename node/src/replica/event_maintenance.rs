//! Event store maintenance. Each node independently flushes its events, expires old ones and purges
//! those of erased customers.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::ContactId;
use acd::record::Record;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::StorageError;
use storage::events::EventStore;
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore};

use super::ReplicaState;

/// Interval between checks for expired events and erased customers.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Retry delay after a failed write of events, for example on a full disk.
const RETRY_DELAY: Duration = Duration::from_secs(10);

/// Flushes accumulated events and deletes expired ones, until the runtime shuts down.
pub(crate) async fn maintain_events<RT: AsyncRuntime>(
    state: ReplicaState,
    events: Arc<EventStore>,
) {
    loop {
        let now = state.view().centre().now();
        let store = events.clone();
        let result = RT::spawn_blocking(move || {
            let written = store.write_if_due();
            store.expire(now);
            written
        });
        match result.await {
            Ok(Ok(())) => _ = RT::timeout(CHECK_INTERVAL, pin!(events.wait_write_due())).await,
            Ok(Err(error)) => {
                tracing::warn!(%error, "failed to write events; buffering them in memory");
                RT::sleep(RETRY_DELAY).await;
            }
            // The runtime is shutting down.
            Err(_) => return,
        }
    }
}

/// Purges the events of erased customers until the runtime shuts down, using at most half a core.
pub(crate) async fn purge_erased_events<RT: AsyncRuntime>(
    state: ReplicaState,
    events: Arc<EventStore>,
    records: Arc<RecordStore>,
) {
    // Whether a rescan is owed because contacts without a record were kept while records were
    // incomplete.
    let mut is_owed = false;
    loop {
        let erased = ErasedCustomers::by(state.view().centre());
        let started_at = RT::Instant::now();
        let is_whole = !records.is_index_incomplete();
        let again = is_whole && is_owed;
        let (store, task_state, recorded) = (events.clone(), state.clone(), records.clone());
        let step = move || {
            if again {
                store.restart_erasure_scan()?;
            }
            store.erase_with_orphans(&erased, |contact| {
                Ok(!is_whole || is_contact_retained(contact, &task_state, &recorded, &erased)?)
            })
        };
        let pause = match RT::spawn_blocking(step).await {
            Ok(Ok(more)) => {
                is_owed = !is_whole;
                if more {
                    RT::Instant::now().saturating_duration_since(started_at)
                } else {
                    CHECK_INTERVAL
                }
            }
            Ok(Err(error)) => {
                tracing::warn!(%error, "failed to purge erased customers from events");
                CHECK_INTERVAL
            }
            // The runtime is shutting down.
            Err(_) => return,
        };
        RT::sleep(pause).await;
    }
}

/// Returns whether a contact is live or has a record that is not being erased.
fn is_contact_retained(
    contact: &ContactId,
    state: &ReplicaState,
    records: &RecordStore,
    erased: &ErasedCustomers,
) -> Result<bool, StorageError> {
    if state.view().centre().contact(contact).is_some() {
        return Ok(true);
    }
    let is_retained = |logged: &LoggedRecord| match &logged.record {
        Record::Contact(record) => !erased.must_erase(logged.index, record),
        _ => false,
    };
    // Check memory first, because recent records move from memory to disk.
    if state.recent_of_contact(contact).iter().any(is_retained) {
        return Ok(true);
    }
    match records.contact(contact) {
        Ok(found) => Ok(found.iter().any(is_retained)),
        // Undecidable, so keep the events.
        Err(StorageError::SegmentDamaged { .. }) => Ok(true),
        Err(error) => Err(error),
    }
}
