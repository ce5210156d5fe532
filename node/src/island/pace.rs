//! The pace at which parts are handed back: a sliding window, with a gap between two parts.
//!
//! A command of somebody else waits for the part before it, so parts are small and apart. Between distant cities one at a time
//! would then take minutes, so several are under way.

use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use openraft_rt::AsyncRuntime;

/// Parts that are under way together: 64 KiB, which is all that a slow line ever has to carry first.
const WINDOW: usize = 8;
/// The time from one part to the next: many times what the nodes need for one.
const GAP: Duration = Duration::from_millis(7);

/// Sends parts in their order. Returns the answer to the last one; none: there was no part.
///
/// # Errors
///
/// That of the first part that fails. No more are sent then.
pub(super) async fn one_after_another<RT: AsyncRuntime, P, T, E, F>(
    parts: Vec<P>,
    send: impl Fn(P) -> F,
) -> Result<Option<T>, E>
where
    F: Future<Output = Result<T, E>>,
{
    let apart = stream::iter(parts).then(|part| async {
        RT::sleep(GAP).await;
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

    /// The parts of 5,000 calls.
    const PARTS: usize = 360;

    /// Sends parts, each of which takes a time and fails from a number on. Returns the result, and when each was sent.
    async fn sent(takes: Duration, fails: usize) -> (Result<Option<usize>, usize>, Vec<Duration>) {
        let (begun, times) = (TokioInstant::now(), RefCell::new(Vec::new()));
        let send = async |part: usize| {
            assert_eq!(part, times.borrow().len(), "in their order");
            times.borrow_mut().push(begun.elapsed());
            TokioRuntime::sleep(takes).await;
            if part < fails { Ok(part) } else { Err(part) }
        };
        let result =
            one_after_another::<TokioRuntime, _, _, _, _>((0..PARTS).collect(), &send).await;
        (result, times.take())
    }

    #[tokio::test(start_paused = true)]
    async fn parts_are_apart_and_few_are_under_way_and_distant_cities_need_seconds() {
        // The part goes to the leader and from there to a majority, with round trips of 80 ms.
        for takes in [1, 160].map(Duration::from_millis) {
            let (result, times) = sent(takes, PARTS).await;
            assert_eq!(result, Ok(Some(PARTS - 1)));
            assert!(times.windows(2).all(|two| two[1] - two[0] >= GAP));
            assert!(times.windows(WINDOW + 1).all(|all| all[WINDOW] - all[0] >= takes));
            assert!(times[PARTS - 1] < Duration::from_secs(10), "{:?}", times[PARTS - 1]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn no_more_parts_are_sent_once_one_has_failed() {
        let (result, times) = sent(Duration::from_millis(160), 20).await;
        assert_eq!(result, Err(20));
        assert!(times.len() <= 20 + WINDOW, "{times:?}");
    }
}
