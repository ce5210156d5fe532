//! A stopwatch for code that is not generic over the runtime.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};

/// A function that returns the time elapsed since its creation. Clones share the start time.
pub type Stopwatch = Arc<dyn Fn() -> Duration + Send + Sync>;

pub fn stopwatch<RT: AsyncRuntime>() -> Stopwatch {
    let started = RT::Instant::now();
    Arc::new(move || RT::Instant::now().saturating_duration_since(started))
}
