//! Cached disk space, for callers that must not block on a disk that may stall for seconds.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

use super::probe::{Age, age_of};
use crate::seams::DiskSpace;

/// Refresh interval. Dashboard snapshots are saved at the same rate, so this adds no extra thread
/// wake-ups.
const REFRESH_INTERVAL: Duration = Duration::from_secs(10);

/// The most recent measurement of disk space. Clones share state.
#[derive(Clone)]
pub struct DiskSpaceCache {
    /// Queries the disk. Blocks.
    ask: Arc<dyn Fn() -> Option<DiskSpace> + Send + Sync>,
    last: Arc<Mutex<DiskSpaceSample>>,
}

struct DiskSpaceSample {
    /// `None` if unknown.
    room: Option<DiskSpace>,
    /// `None` while a refresh is in progress.
    age: Option<Age>,
}

impl DiskSpaceCache {
    /// Creates the cache, blocking on the first measurement.
    pub fn new<RT: AsyncRuntime>(
        ask: impl Fn() -> Option<DiskSpace> + Send + Sync + 'static,
    ) -> Self {
        let last = DiskSpaceSample { room: ask(), age: Some(age_of::<RT>(RT::Instant::now())) };
        Self { ask: Arc::new(ask), last: Arc::new(Mutex::new(last)) }
    }

    fn lock(&self) -> MutexGuard<'_, DiskSpaceSample> {
        // Poisoning is harmless: each change is a single assignment.
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the cached disk space, starting a background refresh if one is due.
    pub fn get<RT: AsyncRuntime>(&self) -> Option<DiskSpace> {
        let mut last = self.lock();
        if last.age.take_if(|age| age() >= REFRESH_INTERVAL).is_some() {
            let (there, begun) = (self.clone(), RT::Instant::now());
            drop(RT::spawn_blocking(move || {
                let room = (there.ask)();
                *there.lock() = DiskSpaceSample { room, age: Some(age_of::<RT>(begun)) };
            }));
        }
        last.room
    }

    /// Measures the disk space now, waiting for the disk.
    pub async fn now<RT: AsyncRuntime>(&self) -> Option<DiskSpace> {
        let ask = self.ask.clone();
        // An error means the node is shutting down.
        RT::spawn_blocking(move || ask()).await.ok()?
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use tokio::task::yield_now;
    use tokio::time::advance;

    use super::*;
    use crate::TokioRuntime;

    #[tokio::test(start_paused = true)]
    async fn cached_space_is_available_while_disk_stalls() {
        let room = |free| Some(DiskSpace { free, size: 10 });
        let (disk, answers) = mpsc::channel();
        let answers = Mutex::new(answers);
        disk.send(room(9)).unwrap();
        let last =
            DiskSpaceCache::new::<TokioRuntime>(move || answers.lock().unwrap().recv().ok()?);
        for _ in 0..3 {
            assert_eq!(last.get::<TokioRuntime>(), room(9));
            advance(REFRESH_INTERVAL).await;
        }
        disk.send(room(8)).unwrap();
        while last.get::<TokioRuntime>() != room(8) {
            yield_now().await;
        }
    }
}
