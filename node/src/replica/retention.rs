//! Record retention. Each node independently removes expired records and those of erased customers.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::level;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::StorageError;
use storage::records::{ErasedCustomers, Expiry, RecordStore};

use super::ReplicaState;

/// Interval between checks for expired records and changed retention rules.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// How long the erasure of customers' records waits for a stalled backfill before proceeding
/// despite missing records. Records that arrive later are scanned once backfill is complete.
const BACKFILL_STALL_TIMEOUT: Duration = Duration::from_secs(60 * 60);

/// Removes expired records and those of erased customers until the runtime shuts down, using at
/// most half a core.
pub(crate) async fn expire_records<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
) {
    let (mut missing, mut changed) = (Vec::new(), RT::Instant::now());
    loop {
        // A node that fell behind gets the current time and retention rules from a snapshot.
        let replaced = pin!(state.replaced());
        let (expiry, forgotten, key) = {
            let view = state.view();
            let centre = view.centre();
            let key = centre.erasures().key().filter(|_| centre.version() >= level::LARGE_CENTRES);
            (Expiry::at(centre.now(), centre.retention()), ErasedCustomers::by(centre), key)
        };
        let started_at = RT::Instant::now();
        let still_missing = records.missing();
        if still_missing != missing {
            (missing, changed) = (still_missing, started_at);
        }
        // Every backfilled file restarts the scan, because the peer may not have finished erasing.
        // Queries filter out erased customers regardless.
        let has_settled = missing.is_empty()
            || started_at.saturating_duration_since(changed) >= BACKFILL_STALL_TIMEOUT;
        let (store, task_state) = (records.clone(), state.clone());
        let step = move || {
            if let Some(Err(error)) = key.map(|key| store.set_erasure_key(key)) {
                tracing::warn!(%error, "failed to store the erasure key; erasure scans all records");
            }
            run_retention_step(&store, expiry, has_settled.then_some(&forgotten), &task_state)
        };
        // The runtime is shutting down.
        let Ok(done) = RT::spawn_blocking(step).await else { return };
        let pause = match done.iter().any(|done| matches!(done, Ok(true))) {
            true => RT::Instant::now().saturating_duration_since(started_at),
            false => {
                for error in done.into_iter().filter_map(Result::err) {
                    tracing::warn!(%error, "failed to purge expired or erased records");
                }
                CHECK_INTERVAL
            }
        };
        let due = pin!(state.retention_due().notified());
        RT::select3(replaced, due, RT::sleep(pause)).await;
    }
}

/// Runs one step each of expiry and erasure, and returns whether each has more work. Unreadable
/// expired records do not block erasure.
fn run_retention_step(
    records: &RecordStore,
    expiry: Expiry,
    erased: Option<&ErasedCustomers>,
    state: &ReplicaState,
) -> [Result<bool, StorageError>; 2] {
    state.drop_expired(&expiry);
    let expired = records.expire(expiry, || state.unrecorded_contacts());
    let forgotten = match erased.filter(|_| !matches!(expired, Ok(true))) {
        Some(erased) => records.erase_step(erased, || state.unrecorded_contacts()),
        None => Ok(false),
    };
    [expired, forgotten]
}

#[cfg(test)]
mod tests {
    use std::fs;

    use acd::command::{ClusterCommand, Submission};
    use acd::erasure::Erasures;
    use acd::ids::SiteId;
    use acd::record::{ContactRecord, Record};
    use acd::text::Attributes;
    use acd::time::LogTime;
    use proto::erased::hashed;
    use storage::records::{LoggedRecord, MemoryIndex, segment_file};
    use storage::testing::contact;
    use test_support::{MORNING_MS, label, principal};

    use super::*;
    use crate::environment::RealDisk;

    #[test]
    fn unreadable_expired_records_do_not_block_erasure() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let caller = "+380441234567";
        for index in 0..2 {
            let attributes = Attributes::default().with_prepended("from", caller).unwrap();
            let record = Record::Contact(Box::new(ContactRecord { attributes, ..contact(index) }));
            let logged =
                LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record };
            records.write_segment(index..=index, vec![logged]).unwrap();
        }
        fs::remove_file(dir.path().join(segment_file(0, 0))).unwrap();
        let expiry = Expiry { contacts: LogTime(500), ..Expiry::default() };
        let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, caller)], 2));
        let state = ReplicaState::standalone(1);
        let step = || run_retention_step(&records, expiry, Some(&erased), &state);
        let mut done = step();
        while done.iter().any(|done| matches!(done, Ok(true))) {
            done = step();
        }
        assert!(done.iter().all(Result::is_err), "{done:?}: both report the read failure");
        assert_eq!(records.records(1..=1).unwrap(), []);
    }

    #[test]
    fn cached_record_of_an_erased_contact_protects_no_amendments() {
        let (state, now, caller) =
            (ReplicaState::standalone(10), LogTime(MORNING_MS), "+380441234567");
        let admin = principal("olena");
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: SiteId::new("kyiv").unwrap(),
            admin: admin.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        state.apply(now, Submission::new(admin.clone(), init.into())).1.unwrap();
        let attributes = Attributes::default().with_prepended("from", caller).unwrap();
        let closed = [ContactRecord { attributes, ..contact(1) }, contact(2)].map(|contact| {
            let record = Record::Contact(Box::new(contact));
            Arc::new(LoggedRecord { index: 1, ordinal: 0, timestamp: now, record })
        });
        state.cache_records(&closed, 0);
        assert_eq!(state.unrecorded_contacts().contacts.len(), 2);

        let customers = vec![hashed(5, caller)];
        let erase =
            ClusterCommand::Erase { key: 5, customers, recordings: vec![], contacts: vec![] };
        state.apply(now, Submission::new(admin, erase.into())).1.unwrap();
        assert_eq!(state.unrecorded_contacts().contacts, [contact(2).contact].into());
    }

    #[test]
    fn expired_records_are_dropped_from_recent_cache() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let state = ReplicaState::standalone(1);
        let closed = |index: u64| {
            let record = Record::Contact(Box::new(contact(index)));
            let timestamp = LogTime(1_000 * index);
            Arc::new(LoggedRecord { index, ordinal: 0, timestamp, record })
        };
        state.cache_records(&[1, 2, 3].map(closed), 0);
        let expiry = Expiry { contacts: LogTime(2_500), ..Expiry::default() };
        assert!(run_retention_step(&records, expiry, None, &state).iter().all(Result::is_ok));
        let left: Vec<_> = state.recent_records().iter().map(|logged| logged.index).collect();
        assert_eq!(left, [3]);
    }
}
