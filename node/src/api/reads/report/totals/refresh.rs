//! The background task that computes missing and stale totals.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use acd::level;
use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::StorageError;
use storage::records::{Fingerprints, RecordStore};
use storage::totals::TotalKey;

use super::super::StateFork;
use super::builder::{BuiltTotal, build_main, build_repeats};
use super::calendar::Calendar;
use super::{MAIN, REPEAT_WINDOWS, current_stamp, is_final, stored_stamp};
use crate::replica::ReplicaState;

/// The delay before a refresh, so that a series of changes, such as an erasure, shares one.
const SETTLING_TIME: Duration = Duration::from_secs(5);
/// The delay after a failed refresh, for example while the records are being indexed.
const RETRY_DELAY: Duration = Duration::from_secs(60);
/// The most days whose repeat contacts share a scan. Their rows fit a report even with 4,096 queues.
const REPEAT_DAYS_PER_STEP: usize = 24;

/// Keeps the daily totals current until the runtime shuts down, using at most half a core.
pub(crate) async fn maintain_totals<RT: AsyncRuntime>(
    state: ReplicaState,
    records: Arc<RecordStore>,
) {
    loop {
        let missing = records.missing();
        RT::sleep(SETTLING_TIME).await;
        // Each backfilled segment would make totals stale again.
        if records.missing() != missing {
            continue;
        }
        match refresh::<RT>(&state, &records).await {
            Some(Ok(())) => records.totals().wait_for_refresh().await,
            Some(Err(error)) => {
                tracing::warn!(%error, "failed to compute daily totals; reports read the records");
                RT::sleep(RETRY_DELAY).await;
            }
            None => return,
        }
    }
}

/// Runs one [`Refresh`] on the blocking threads. Returns `None` if the runtime is shutting down.
async fn refresh<RT: AsyncRuntime>(
    state: &ReplicaState,
    records: &Arc<RecordStore>,
) -> Option<Result<(), StorageError>> {
    let (fork, codes) = {
        let view = state.view();
        let centre = view.centre();
        // Until the upgrade is finalised, nodes write only files that the previous release knows.
        if centre.version() < level::LARGE_CENTRES {
            return Some(Ok(()));
        }
        let codes: BTreeSet<_> = centre.codes().map(|code| code.config.id.to_string()).collect();
        (StateFork::of(centre), codes)
    };
    let store = records.clone();
    let mut refresh = RT::spawn_blocking(move || Refresh::plan(&store, &fork, codes)).await.ok()?;
    while !refresh.is_finished() {
        let (store, started_at) = (records.clone(), RT::Instant::now());
        let step = RT::spawn_blocking(move || {
            refresh.step(&store);
            refresh
        });
        refresh = step.await.ok()?;
        RT::sleep(RT::Instant::now().saturating_duration_since(started_at)).await;
    }
    Some(refresh.finish())
}

/// One pass over the totals that are missing or stale.
pub(super) struct Refresh {
    calendar: Calendar,
    /// The configured disposition codes.
    codes: BTreeSet<String>,
    stale: VecDeque<TotalKey>,
    /// The number of totals that this pass has begun, but not stored.
    unstored: usize,
    error: Option<StorageError>,
}

impl Refresh {
    /// Lists the totals to compute, and deletes those of other days.
    pub fn plan(records: &RecordStore, fork: &StateFork, codes: BTreeSet<String>) -> Self {
        let (store, segments) = (records.totals(), records.fingerprints());
        // The state's time is not used, since it lags behind the segments after a restart.
        let recorded = segments.period().map_or(fork.now..fork.now, |it| it.from..it.to);
        let calendar = Calendar::new(fork, recorded);
        store.retain(|key| calendar.day_of(key.day.start) == key.day);
        let kinds = std::iter::once(MAIN).chain(REPEAT_WINDOWS);
        let keys = kinds.flat_map(|kind| calendar.days().map(move |day| TotalKey { kind, day }));
        let stale: VecDeque<_> = keys
            .filter(|key| is_final(&segments, key) && stored_stamp(store, &segments, key).is_none())
            .collect();
        store.set_pending(stale.len());
        Self { calendar, codes, stale, unstored: 0, error: None }
    }

    pub fn is_finished(&self) -> bool {
        self.stale.is_empty()
    }

    /// Computes the next total, or the repeat contacts of several consecutive days.
    pub fn step(&mut self, records: &RecordStore) {
        let Some(TotalKey { kind, day }) = self.stale.pop_front() else { return };
        let mut days = vec![day];
        while kind != MAIN
            && days.len() < REPEAT_DAYS_PER_STEP
            && let Some(next) = self.stale.front()
            && (next.kind, Some(next.day.start)) == (kind, days.last().map(|day| day.end))
        {
            days.extend(self.stale.pop_front().map(|key| key.day));
        }
        self.unstored += days.len();
        let segments = records.fingerprints();
        let built = match kind {
            MAIN => build_main(records, &self.calendar, &self.codes, &days[0]).map(Vec::from_iter),
            window => build_repeats(records, &days, Millis::days(window.into())),
        };
        match built {
            Ok(totals) => {
                let keys = days.into_iter().map(|day| TotalKey { kind, day });
                if let Err(error) = self.store_unchanged(records, &segments, keys, &totals) {
                    self.abort(error);
                }
            }
            Err(error @ StorageError::Unindexed { .. }) => self.abort(error),
            // One unreadable day must not delay the others.
            Err(error) => self.error = Some(error),
        }
        if self.is_finished() {
            records.totals().flush();
        }
        records.totals().set_pending(self.stale.len() + self.unstored);
    }

    /// Returns the pass's last error, if any.
    pub fn finish(self) -> Result<(), StorageError> {
        self.error.map_or(Ok(()), Err)
    }

    fn abort(&mut self, error: StorageError) {
        self.unstored += self.stale.len();
        self.stale.clear();
        self.error = Some(error);
    }

    /// Stores the `totals` of `keys`. A total that is missing, or whose records have changed since
    /// the snapshot `segments`, is left to another pass.
    fn store_unchanged(
        &mut self,
        records: &RecordStore,
        segments: &Fingerprints,
        keys: impl Iterator<Item = TotalKey>,
        totals: &[BuiltTotal],
    ) -> Result<(), StorageError> {
        for (at, key) in keys.enumerate() {
            match totals.get(at).filter(|it| is_unchanged(records, segments, &key, it.since)) {
                Some(total) => {
                    self.store(records, segments, &key, total)?;
                    self.unstored -= 1;
                }
                None => records.totals().request_refresh(),
            }
        }
        Ok(())
    }

    /// Stores a total, and those of the following days without records.
    fn store(
        &mut self,
        records: &RecordStore,
        segments: &Fingerprints,
        key: &TotalKey,
        total: &BuiltTotal,
    ) -> Result<(), StorageError> {
        let put = |key: &TotalKey, total: &BuiltTotal| {
            let stamp = current_stamp(segments, key, total.since);
            stamp.map_or(Ok(()), |stamp| records.totals().put(key, stamp, &total.parts))
        };
        put(key, total)?;
        while self
            .stale
            .front()
            .is_some_and(|it| it.kind == key.kind && it.day.end <= total.idle_until)
            && let Some(idle) = self.stale.pop_front()
        {
            put(&idle, &BuiltTotal::empty(&idle.day))?;
        }
        Ok(())
    }
}

/// Returns whether a total's records are still those of the snapshot `before`, and no records have
/// turned out to be unreadable since.
fn is_unchanged(
    records: &RecordStore,
    before: &Fingerprints,
    key: &TotalKey,
    since: LogTime,
) -> bool {
    let (after, always) = (records.fingerprints(), LogTime(0)..LogTime(u64::MAX));
    current_stamp(before, key, since) == current_stamp(&after, key, since)
        && before.of_gaps(&always) == after.of_gaps(&always)
}
