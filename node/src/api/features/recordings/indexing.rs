//! Opens a holder's store, and indexes the days whose files its index does not cover.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use storage::recordings::{RecordingStore, move_parts};

use super::holder::Holder;

const OPEN_RETRY_DELAY: Duration = Duration::from_secs(30);
/// Limits indexing to about 5,000 parts a second, which leaves the disk and the CPU to routing.
const STEP_PAUSE: Duration = Duration::from_millis(50);
/// The steps that precede the first request, so that a small store never answers incompletely.
const OPENING_STEPS: usize = 16;
const IDLE_PAUSE: Duration = Duration::from_secs(1);

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let (store, mut was_indexing) = (open(&holder).await, false);
    loop {
        let is_indexing = store.is_indexing();
        holder.status.is_indexing.store(is_indexing, Ordering::Relaxed);
        match (std::mem::replace(&mut was_indexing, is_indexing), is_indexing) {
            (false, true) => {
                tracing::info!("indexing recordings; lists and searches are incomplete")
            }
            (true, false) => tracing::info!(parts = store.totals().parts, "indexed the recordings"),
            _ => {}
        }
        // The step fails only while the replica is behind, and the feature level is thus unknown.
        let step = holder.with_store(|_, store, _| Ok(store.index_step())).await;
        RT::sleep(if step.unwrap_or(is_indexing) { STEP_PAUSE } else { IDLE_PAUSE }).await;
    }
}

async fn open<RT: AsyncRuntime>(holder: &Holder<RT>) -> &RecordingStore {
    loop {
        let dir = holder.status.dir.clone();
        let default_dir = holder.node.own_vitals().holder.default_dir.clone();
        let opened = RT::spawn_blocking(move || {
            // A default holder may have been given a `recordings_dir`.
            move_parts(&default_dir, &dir)?;
            RecordingStore::open(&dir).inspect(|store| {
                for _ in 0..OPENING_STEPS {
                    store.index_step();
                }
            })
        });
        match opened.await {
            Ok(Ok(store)) => {
                tracing::info!(parts = store.totals().parts, "opened the recordings directory");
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
