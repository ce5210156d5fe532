//! Cached disk space, for callers that must not block on a disk that may stall for seconds.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

use super::probe::{Age, age_of};
use crate::environment::DiskSpace;

/// Interval between disk space measurements. Dashboard snapshots are saved at the same rate, so
/// this adds no extra thread wake-ups.
const REFRESH_INTERVAL: Duration = Duration::from_secs(10);

/// The most recent measurement of disk space. Clones share state.
#[derive(Clone)]
pub struct DiskSpaceCache {
    /// Measures the disk space. Blocks on I/O.
    measure: Arc<dyn Fn() -> Option<DiskSpace> + Send + Sync>,
    last: Arc<Mutex<DiskSpaceSample>>,
}

struct DiskSpaceSample {
    /// The measured disk space, or `None` if unknown.
    space: Option<DiskSpace>,
    /// The age of the measurement, or `None` while a refresh is in progress.
    age: Option<Age>,
}

impl DiskSpaceCache {
    /// Creates the cache, blocking on the first measurement.
    pub fn new<RT: AsyncRuntime>(
        measure: impl Fn() -> Option<DiskSpace> + Send + Sync + 'static,
    ) -> Self {
        let last =
            DiskSpaceSample { space: measure(), age: Some(age_of::<RT>(RT::Instant::now())) };
        Self { measure: Arc::new(measure), last: Arc::new(Mutex::new(last)) }
    }

    fn lock(&self) -> MutexGuard<'_, DiskSpaceSample> {
        // Poisoning is harmless: each change is a single assignment.
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the cached disk space, starting a background refresh if one is due.
    pub fn get<RT: AsyncRuntime>(&self) -> Option<DiskSpace> {
        let mut last = self.lock();
        if last.age.take_if(|age| age() >= REFRESH_INTERVAL).is_some() {
            let (cache, started_at) = (self.clone(), RT::Instant::now());
            drop(RT::spawn_blocking(move || {
                let space = (cache.measure)();
                *cache.lock() = DiskSpaceSample { space, age: Some(age_of::<RT>(started_at)) };
            }));
        }
        last.space
    }

    /// Measures the disk space now, waiting for the disk.
    pub async fn measure_now<RT: AsyncRuntime>(&self) -> Option<DiskSpace> {
        let measure = self.measure.clone();
        // An error means the node is shutting down.
        RT::spawn_blocking(move || measure()).await.ok()?
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use tokio::task::yield_now;
    use tokio::time::advance;

    use super::*;
    use crate::runtime::TokioRuntime;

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
