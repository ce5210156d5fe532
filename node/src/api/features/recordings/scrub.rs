//! Verifies all audio in the background, so that corruption is found while an intact copy exists.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use rand::RngExt;
use storage::recordings::PartKey;

use super::holder::Holder;

/// With [`READ_INTERVAL`], limits the scrub to 4 MiB and four parts a second.
const READ_BYTES: u64 = 1 << 20;
const READ_INTERVAL: Duration = Duration::from_millis(250);
const PASS_PAUSE: Duration = Duration::from_secs(600);

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    // Progress is not stored. Starting at an arbitrary hour keeps restarts from starving old parts.
    let mut skipped = RT::thread_rng().random::<u32>() as usize;
    loop {
        let Some(store) = holder.store.get().filter(|store| !store.is_indexing()) else {
            RT::sleep(READ_INTERVAL).await;
            continue;
        };
        let mut hours = store.hours();
        let count = std::mem::take(&mut skipped) % hours.len().max(1);
        hours.rotate_right(count);
        for hour in hours.into_iter().rev() {
            for (key, bytes) in intact_parts(&holder, hour).await {
                verify_part(&holder, &key, bytes).await;
            }
        }
        RT::sleep(PASS_PAUSE).await;
    }
}

/// Returns the key and the size of each of an hour's parts that is not quarantined.
async fn intact_parts<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    hour: u64,
) -> Vec<(PartKey, u64)> {
    loop {
        RT::sleep(READ_INTERVAL).await;
        let parts = holder.with_store(move |_, store, _| {
            let intact = store.entries(hour).into_iter().rev().filter(|part| !part.is_damaged);
            Ok(intact.map(|part| (part.key.clone(), part.bytes)).collect())
        });
        // The read fails only while the replica is behind.
        if let Ok(parts) = parts.await {
            return parts;
        }
    }
}

async fn verify_part<RT: AsyncRuntime>(holder: &Arc<Holder<RT>>, key: &PartKey, bytes: u64) {
    let mut offset = 0;
    while offset < bytes {
        RT::sleep(READ_INTERVAL).await;
        let key = key.clone();
        let is_intact = holder
            .with_store(move |_, store, _| Ok(store.read_audio(&key, offset, READ_BYTES).is_ok()));
        match is_intact.await {
            Ok(true) => offset += READ_BYTES,
            // The part was deleted, or the read has quarantined it.
            Ok(false) => return,
            // The replica is behind, so the read is repeated.
            Err(_) => {}
        }
    }
}
