//! Opens a holder's store, deletes expired and erased parts, and derives the transcription backlog.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acd::limits::ERASED_RECORDINGS_MAX;
use acd::text::Label;
use acd::time::Millis;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use storage::recordings::{EntrySource, PartKey, RecordingStore};
use tonic::Status;

use super::erasure;
use super::holder::{Holder, storage_status};
use super::problems::problem_of;
use super::rules::{PartRules, PartVerdict};
use crate::errors;

/// Interval between checks for changed rules, such as a new erasure.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between sweeps while the rules do not change.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);
const OPEN_RETRY_DELAY: Duration = Duration::from_secs(30);

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let store = open(&holder).await;
    let (mut swept_version, mut next_sweep) = (None, RT::Instant::now());
    loop {
        // Without current rules, the holder serves nothing either.
        let version = holder.rules.current().await.ok().map(|rules| rules.version());
        let version = version.map(|it| (it, holder.is_migrated.load(Ordering::Relaxed)));
        if holder.is_sweep_due.swap(false, Ordering::Relaxed) {
            next_sweep = RT::Instant::now();
        }
        if version.is_some() && (version != swept_version || RT::Instant::now() >= next_sweep) {
            holder.rules.remember_periods();
            if let Err(status) = sweep_and_report(&holder).await {
                tracing::error!(why = status.message(), "recording sweep failed; will retry");
            }
            (swept_version, next_sweep) = (version, RT::Instant::now() + SWEEP_INTERVAL);
        }
        // The first sweep completes interrupted deletions, which look like damage.
        if swept_version.is_some() {
            let quarantined = store.quarantined_count() as u64;
            holder.status.quarantined_parts.store(quarantined, Ordering::Relaxed);
            holder.status.is_unreadable.store(store.has_unlisted_days(), Ordering::Relaxed);
        }
        let (parts, bytes) = store.usage();
        holder.status.parts.store(parts as u64, Ordering::Relaxed);
        holder.status.is_counted.store(true, Ordering::Release);
        holder.status.audio_bytes.store(bytes, Ordering::Relaxed);
        RT::sleep(CHECK_INTERVAL).await;
    }
}

async fn open<RT: AsyncRuntime>(holder: &Holder<RT>) -> &RecordingStore {
    loop {
        let dir = holder.status.dir.clone();
        match RT::spawn_blocking(move || RecordingStore::open(&dir)).await {
            Ok(Ok(store)) => {
                tracing::info!(parts = store.usage().0, "opened the recordings directory");
                return holder.store.get_or_init(|| store);
            }
            Ok(Err(error)) | Err(error) => {
                holder.status.is_unreadable.store(true, Ordering::Relaxed);
                let dir = holder.status.dir.display();
                tracing::error!(%error, %dir, "cannot open the recordings directory; will retry");
            }
        }
        RT::sleep(OPEN_RETRY_DELAY).await;
    }
}

/// Sweeps the store. A part that holds the last trace of an erased recording on a PBX is deleted
/// only after its reference is reported.
async fn sweep_and_report<RT: AsyncRuntime>(holder: &Arc<Holder<RT>>) -> Result<(), Status> {
    let unreported =
        holder.with_store(|holder, store, rules| Ok(sweep(holder, store, rules))).await?;
    for batch in unreported.chunks(ERASED_RECORDINGS_MAX) {
        let (keys, references): (Vec<_>, BTreeSet<_>) = batch.iter().cloned().unzip();
        if !erasure::report(&holder.node, references).await {
            return Err(errors::unavailable(error_text!("recording-erasure-not-reported")));
        }
        let removed = holder.with_store(move |_, store, _| {
            keys.iter().try_for_each(|key| store.remove(key)).map_err(storage_status)
        });
        removed.await?;
    }
    holder.with_store(|holder, store, _| holder.measure_space(store).map(drop)).await
}

/// Applies the rules to every part, and returns those that must be reported before their deletion.
/// A part that cannot be deleted does not stop the sweep.
fn sweep<RT: AsyncRuntime>(
    holder: &Holder<RT>,
    store: &RecordingStore,
    rules: &PartRules,
) -> Vec<(PartKey, Label)> {
    let (mut deleted, mut failure) = (0_usize, None);
    let mut count = |removal: io::Result<()>| match removal {
        Ok(()) => deleted += 1,
        Err(error) => failure = Some(error),
    };
    let (mut unreported, mut without_queue) = (Vec::new(), Vec::new());
    let (mut longest_period, mut unattributed) = (None, 0);
    for part in store.scan(None) {
        match rules.verdict(&part) {
            PartVerdict::Delete => count(store.remove(&part.key)),
            PartVerdict::ReportAndDelete => match store.reference(&part.key) {
                Some(reference) => unreported.push((part.key.clone(), reference)),
                None => count(store.remove(&part.key)),
            },
            PartVerdict::Keep { expiry: None } if part.source != EntrySource::Metadata => {
                without_queue.push(part.key.clone());
            }
            PartVerdict::Keep { expiry } => {
                let period = expiry.map_or(u64::MAX, |at| at.0.saturating_sub(part.key.started_ms));
                longest_period = longest_period.max(Some(Millis(period)));
                unattributed +=
                    u64::from(!part.is_damaged && problem_of(rules, &part, expiry).is_some());
                if rules.transcription_reason(&part).is_some() {
                    holder.update_backlog(store, rules, &part.key);
                }
            }
        }
    }
    if store.quarantined_count() > 0 {
        let is_deleted = rules.deletes_by_name(longest_period);
        for key in without_queue.iter().filter(|key| is_deleted(key.name())) {
            count(store.remove(key));
        }
        for name in store.orphans().into_iter().filter(|name| is_deleted(*name)) {
            count(store.remove_orphan(name));
        }
    }
    holder.status.unattributed_parts.store(unattributed, Ordering::Relaxed);
    // Drops the parts that were deleted or are no longer selected.
    let pending = holder.backlog().keys();
    pending.iter().for_each(|key| holder.update_backlog(store, rules, key));
    if deleted > 0 {
        tracing::info!(count = deleted, "deleted expired or erased recording parts");
    }
    holder.status.has_failed_deletion.store(failure.is_some(), Ordering::Relaxed);
    if let Some(error) = failure {
        tracing::error!(%error, "cannot delete expired or erased recording parts; will retry");
    }
    unreported
}
