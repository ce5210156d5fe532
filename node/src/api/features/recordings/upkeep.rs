//! Opens a holder's store, deletes expired and erased parts, and derives the transcription backlog.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};
use storage::recordings::RecordingStore;
use tonic::Status;

use super::holder::{Holder, storage_status};
use super::rules::PartRules;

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
        if version.is_some() && (version != swept_version || RT::Instant::now() >= next_sweep) {
            if let Err(status) = holder.with_store(sweep).await {
                tracing::error!(why = status.message(), "recording sweep failed; will retry");
            }
            (swept_version, next_sweep) = (version, RT::Instant::now() + SWEEP_INTERVAL);
        }
        let (parts, bytes) = store.usage();
        holder.status.parts.store(parts as u64, Ordering::Relaxed);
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
                let dir = holder.status.dir.display();
                tracing::error!(%error, %dir, "cannot open the recordings directory; will retry");
            }
        }
        RT::sleep(OPEN_RETRY_DELAY).await;
    }
}

/// Applies the rules to every part. A part that cannot be deleted does not stop the sweep.
fn sweep<RT: AsyncRuntime>(
    holder: &Holder<RT>,
    store: &RecordingStore,
    rules: &PartRules,
) -> Result<(), Status> {
    let (mut deleted, mut result) = (0_usize, Ok(()));
    for part in store.scan(None) {
        if !rules.is_kept(&part) {
            match store.remove(&part.key) {
                Ok(()) => deleted += 1,
                Err(error) => result = Err(storage_status(error)),
            }
        } else if rules.transcription_reason(&part).is_some() {
            holder.update_backlog(store, rules, &part.key);
        }
    }
    // Drops the parts that were deleted or are no longer selected.
    let pending = holder.backlog().keys();
    pending.iter().for_each(|key| holder.update_backlog(store, rules, key));
    if deleted > 0 {
        tracing::info!(count = deleted, "deleted expired or erased recording parts");
    }
    holder.measure_space(store).and(result)
}
