//! Background maintenance of the record index: indexes missing records and merges files.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};
use storage::records::RecordStore;

/// Retry delay after record index maintenance fails, for example on a full disk.
const RETRY_DELAY: Duration = Duration::from_secs(10);
/// Time without a new record segment after which the record index files are merged. On a busy day,
/// a segment is written every few minutes.
const QUIET_PERIOD: Duration = Duration::from_secs(5);

/// Maintains the record index until the runtime shuts down, using at most half a core in slices of
/// a few milliseconds.
pub(crate) async fn maintain_index<RT: AsyncRuntime>(records: Arc<RecordStore>) {
    // Do not compete with startup for CPU.
    wait_for_quiet::<RT>(&records).await;
    loop {
        let started_at = RT::Instant::now();
        let tended = records.clone();
        match RT::spawn_blocking(move || tended.maintain_index()).await {
            Ok(Ok(true)) => {
                RT::sleep(RT::Instant::now().saturating_duration_since(started_at)).await;
            }
            Ok(Ok(false)) => {
                records.wait_for_work().await;
                wait_for_quiet::<RT>(&records).await;
            }
            Ok(Err(error)) => {
                tracing::warn!(%error, "record index maintenance failed");
                RT::sleep(RETRY_DELAY).await;
            }
            // The runtime is shutting down.
            Err(_) => return,
        }
    }
}

/// Waits until record index maintenance is urgent or no segment has been written for
/// [`QUIET_PERIOD`]. Until then, commands take priority for CPU.
async fn wait_for_quiet<RT: AsyncRuntime>(records: &RecordStore) {
    while !records.is_maintenance_urgent() {
        if RT::timeout(QUIET_PERIOD, pin!(records.wait_for_work())).await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::record::Record;
    use acd::time::LogTime;
    use openraft_rt_tokio::{TokioInstant, TokioRuntime};
    use storage::records::{LoggedRecord, SORTED_INDEX_DIR, SortedIndex};
    use storage::testing::contact;

    use super::*;
    use crate::environment::{Disk, RealDisk};

    #[tokio::test(start_paused = true)]
    async fn index_files_are_merged_when_idle_including_after_startup() {
        let dir = tempfile::tempdir().unwrap();
        let disk = RealDisk::new(dir.path());
        let index = Box::new(SortedIndex::open(disk.clone()).unwrap());
        let records = Arc::new(RecordStore::open(Arc::new(disk.clone()), index).unwrap());
        let write = |index: u64| {
            let record = Record::Contact(Box::new(contact(index)));
            let logged = LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record };
            records.write_segment(index..=index, vec![logged]).unwrap();
        };
        let count_files = || disk.list(SORTED_INDEX_DIR).unwrap().len() as u64;
        // Enough files for one merge.
        (0..8).for_each(write);
        let mut tending = pin!(maintain_index::<TokioRuntime>(records.clone()));
        for next in 8..10 {
            let tended = TokioRuntime::timeout(QUIET_PERIOD / 2, tending.as_mut()).await;
            assert!(tended.is_err());
            assert_eq!(count_files(), next);
            write(next);
        }
        assert!(TokioRuntime::timeout(QUIET_PERIOD * 2, tending.as_mut()).await.is_err());
        // The merge has started and takes real time, which the paused clock cannot skip.
        tokio::time::resume();
        let started_at = TokioInstant::now();
        while count_files() != 3 {
            assert!(started_at.elapsed() < Duration::from_secs(60), "{} files", count_files());
            assert!(
                TokioRuntime::timeout(Duration::from_millis(5), tending.as_mut()).await.is_err()
            );
        }
    }
}
