//! Backfill of missing assets, and garbage collection of unreferenced ones.

use std::collections::BTreeSet;
use std::time::Duration;

use acd::asset::{Asset, AssetId};
use acd::features::prompts::wav;
use acd::level;
use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::StorageError;
use storage::assets::{AssetStore, DISCARDED_GRACE_PERIOD};

use super::Assets;
use crate::replica::ReplicaState;

/// Interval between comparisons of the store with the state.
const BACKFILL_INTERVAL: Duration = Duration::from_secs(2);
/// Interval between garbage collections.
const COLLECTION_INTERVAL: Millis = Millis::seconds(10);
/// Interval between warnings about missing assets.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

// Erased assets must be gone within five minutes. One collection starts the grace period and another
// ends it, which must leave a minute for rewriting lists and for the lag of log time.
const _: () = assert!(DISCARDED_GRACE_PERIOD.0 + 2 * COLLECTION_INTERVAL.0 <= Millis::minutes(4).0);

/// The latest erasure that the collector has seen. After a restart, any erasure counts as new.
#[derive(Clone, Copy, Default)]
struct SeenErasure {
    index: u64,
    seen_at: Option<LogTime>,
}

/// Returns whether `content` is a prompt or a part of a do-not-call list, whose deletion can be undone.
fn is_configuration(content: &[u8]) -> bool {
    wav::is_valid(content) || dialler::do_not_call::is_part(content)
}

/// The inputs of one garbage collection.
struct Collection {
    referenced: BTreeSet<Asset>,
    discarded: BTreeSet<AssetId>,
    /// Whether unavailable records may keep any asset that is not discarded.
    has_record_gap: bool,
    erased_at: Option<LogTime>,
    now: LogTime,
}

impl Collection {
    /// Deletes the assets whose grace period has ended, and returns their number.
    fn run(self, store: &AssetStore) -> Result<usize, StorageError> {
        let Self { mut referenced, discarded, has_record_gap, erased_at, now } = self;
        if has_record_gap {
            let stored = store.list().into_iter();
            referenced.extend(stored.filter(|asset| !discarded.contains(&asset.id)));
        }
        let expired = store.collect(&referenced, &discarded, now)?;
        let erased = erased_at.map(|at| store.collect_after_erasure(at, now, is_configuration));
        Ok(expired + erased.transpose()?.unwrap_or(0))
    }
}

impl<RT: AsyncRuntime> Assets<RT> {
    /// Keeps the store in line with the state. Never returns.
    ///
    /// Assets are deleted only while `is_current` holds, because a stale replica may not know of a
    /// newer reference. While `has_record_gap` holds, any asset may belong to an unavailable record,
    /// so only discarded and released assets are deleted.
    pub(crate) async fn run_upkeep(
        self,
        state: ReplicaState,
        is_current: impl Fn() -> bool,
        has_record_gap: impl Fn() -> bool,
    ) {
        let collection = async {
            let mut erasure = SeenErasure::default();
            loop {
                RT::sleep(Duration::from_millis(COLLECTION_INTERVAL.0)).await;
                if is_current() {
                    self.collect_garbage(&state, &mut erasure, has_record_gap()).await;
                }
            }
        };
        // The loops are concurrent, so that a long backfill delays neither an erasure nor a prompt.
        let (backfill, file_backfill) = (self.run_backfill(&state), self.run_file_backfill(&state));
        futures::future::join3(collection, backfill, file_backfill).await;
    }

    async fn collect_garbage(
        &self,
        state: &ReplicaState,
        erasure: &mut SeenErasure,
        has_gap: bool,
    ) {
        let (mut referenced, mut discarded, now) = {
            let view = state.view();
            let centre = view.centre();
            let index = centre.erasures().latest_index();
            if index != erasure.index {
                *erasure = SeenErasure { index, seen_at: Some(centre.now()) };
            }
            if self.store().usage().0 == 0 {
                return;
            }
            let discarded = centre
                .discarded_voicemails()
                .chain(centre.discarded_lists())
                .chain(centre.discarded_screenshots());
            (centre.assets(), discarded.map(|it| it.id).collect::<BTreeSet<_>>(), centre.now())
        };
        // Without the records' references, any asset may be in use. The backfill logs the cause.
        let Ok(files) = self.contact_files(state).await else { return };
        let (records, erased_at) = (self.vitals.records.clone(), erasure.seen_at);
        referenced.extend(files);
        discarded.extend(records.released_files());
        let has_record_gap = has_gap && state.view().centre().version() >= level::CONTACT_FILES;
        let collection = Collection { referenced, discarded, has_record_gap, erased_at, now };
        let collect = move |store: &AssetStore| {
            let count = collection.run(store)?;
            records.prune_released_files(|id| store.contains(id)).map(|()| count)
        };
        match self.with_store(collect).await {
            Ok(0) => {}
            Ok(count) => tracing::info!(count, "deleted unreferenced assets"),
            Err(status) => tracing::warn!(why = status.message(), "asset deletion failed"),
        }
    }

    async fn run_backfill(&self, state: &ReplicaState) {
        let mut next_warning = RT::Instant::now() + WARNING_INTERVAL;
        loop {
            RT::sleep(BACKFILL_INTERVAL).await;
            let warns = RT::Instant::now() >= next_warning;
            if warns {
                next_warning = RT::Instant::now() + WARNING_INTERVAL;
            }
            let referenced = state.view().centre().assets();
            self.backfill(&referenced, warns).await;
        }
    }

    /// Fetches the `referenced` assets that this node lacks.
    async fn backfill(&self, referenced: &BTreeSet<Asset>, warns: bool) {
        let (mut fetched, mut failure) = (0_usize, None);
        for asset in self.store().missing(referenced) {
            match self.ensure_local(asset, None).await {
                Ok(()) => fetched += 1,
                Err(status) => failure = Some(status),
            }
        }
        if fetched > 0 {
            tracing::info!(count = fetched, "fetched missing assets from peers");
        }
        if let Some(status) = failure.filter(|_| warns) {
            tracing::warn!(why = status.message(), "asset backfill failed; will retry");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use storage::assets::GRACE_PERIOD;

    use super::*;
    use crate::environment::RealDisk;

    #[test]
    fn record_gap_keeps_all_files_but_the_released() {
        let dir = tempfile::tempdir().unwrap();
        let store = AssetStore::open(Arc::new(RealDisk::new(dir.path()))).unwrap();
        let [unknown, released] = ["unknown", "released"].map(|it| store.insert(it.as_bytes()));
        let (unknown, released) = (unknown.unwrap(), released.unwrap());
        let stored_after = |periods: u64, has_record_gap| {
            let (referenced, discarded) = (BTreeSet::new(), BTreeSet::from([released.id]));
            let (erased_at, now) = (Some(LogTime(0)), LogTime(periods * GRACE_PERIOD.0));
            Collection { referenced, discarded, has_record_gap, erased_at, now }
                .run(&store)
                .unwrap();
            Vec::from_iter(store.list())
        };
        assert_eq!(stored_after(0, true).len(), 2);
        assert_eq!(stored_after(2, true), [unknown]);
        assert_eq!(stored_after(3, false), [unknown], "the grace period starts after the gap");
        assert_eq!(stored_after(4, false), []);
    }
}
