//! Paces the merge with a sliding window and a gap between parts.
//!
//! Other commands queue behind a part, so parts are small and spaced out. Sending one at a time
//! would take minutes between distant sites, so several are in flight.

use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use openraft_rt::AsyncRuntime;

/// Maximum number of island merge chunks in flight. At most 64 KiB is therefore ever queued ahead
/// of other traffic on a slow link.
const WINDOW: usize = 8;
/// Interval between island merge chunks, many times longer than a node needs to process one.
const PART_INTERVAL: Duration = Duration::from_millis(7);

/// Sends the merge chunks in `parts` in order, paced by a sliding window. Returns the response to
/// the last chunk, or `None` if there were none.
///
/// # Errors
///
/// Returns the first error, after which no more chunks are sent.
pub(super) async fn send_windowed<RT: AsyncRuntime, P, T, E, F>(
    parts: Vec<P>,
    send: impl Fn(P) -> F,
) -> Result<Option<T>, E>
where
    F: Future<Output = Result<T, E>>,
{
    let apart = stream::iter(parts).then(|part| async {
        RT::sleep(PART_INTERVAL).await;
        part
    });
    apart.map(send).buffered(WINDOW).try_fold(None, |_, answer| async { Ok(Some(answer)) }).await
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use openraft_rt::Instant as _;
    use openraft_rt_tokio::TokioInstant;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    /// The number of merge chunks for an island that handled 5,000 calls.
    const PARTS: usize = 360;

    /// Sends mock merge chunks that each take `latency` and that fail from index `first_failure`
    /// onwards. Returns the result and each chunk's send time.
    async fn send_parts(
        latency: Duration,
        first_failure: usize,
    ) -> (Result<Option<usize>, usize>, Vec<Duration>) {
        let (started, times) = (TokioInstant::now(), RefCell::new(Vec::new()));
        let send = async |part: usize| {
            assert_eq!(part, times.borrow().len(), "chunks are sent in order");
            times.borrow_mut().push(started.elapsed());
            TokioRuntime::sleep(latency).await;
            if part < first_failure { Ok(part) } else { Err(part) }
        };
        let result = send_windowed::<TokioRuntime, _, _, _, _>((0..PARTS).collect(), &send).await;
        (result, times.take())
    }

    #[tokio::test(start_paused = true)]
    async fn parts_are_spaced_windowed_and_finish_in_seconds() {
        // 160 ms is two round trips of 80 ms: to the leader, and from there to a quorum.
        for latency in [1, 160].map(Duration::from_millis) {
            let (result, times) = send_parts(latency, PARTS).await;
            assert_eq!(result, Ok(Some(PARTS - 1)));
            assert!(times.windows(2).all(|two| two[1] - two[0] >= PART_INTERVAL));
            assert!(times.windows(WINDOW + 1).all(|all| all[WINDOW] - all[0] >= latency));
            assert!(times[PARTS - 1] < Duration::from_secs(10), "{:?}", times[PARTS - 1]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn sending_stops_after_first_failure() {
        let (result, times) = send_parts(Duration::from_millis(160), 20).await;
        assert_eq!(result, Err(20));
        assert!(times.len() <= 20 + WINDOW, "{times:?}");
    }
}
