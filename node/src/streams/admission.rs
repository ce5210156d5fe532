//! A first-come, first-served token bucket that rate-limits the opening of streams.
//!
//! When a site or node is lost, all of its desktops reconnect at once. Logins take priority over
//! arrivals, so such a burst would delay routing. Spread over a few seconds, it is unnoticeable.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

use crate::errors;

/// Maximum time that a new desktop or ingress stream waits for the rate limiter to admit it: three
/// times the 10 s that 10,000 agent logins take on one node.
const WAIT_MAX: Duration = Duration::from_secs(30);

/// The rate limit for one kind of stream.
#[derive(Clone, Copy, Debug)]
pub(super) struct AdmissionRate {
    /// Admissions per second after the initial burst.
    pub(super) per_second: u32,
    /// Maximum concurrent admissions, and also the burst size.
    pub(super) concurrent_max: usize,
    /// Maximum number of waiting streams. Further streams are rejected.
    pub(super) waiting_max: usize,
}

/// The rate limit for admitting agent logins: 10,000 in 10 s, a third of the maximum wait. That
/// rate is 1 % of the 100,000 commands per second that a cluster can handle. As many logins may
/// wait as that rate admits within the maximum wait.
pub(super) const LOGIN_RATE: AdmissionRate =
    AdmissionRate { per_second: 1_000, concurrent_max: 64, waiting_max: 30_000 };
/// The rate limit for admitting ingress streams. It is low because ingresses are few, and each
/// disconnect costs a scan of all contacts.
pub(super) const ATTACH_RATE: AdmissionRate =
    AdmissionRate { per_second: 100, concurrent_max: 16, waiting_max: 1_024 };

pub(super) struct Admission<RT: AsyncRuntime> {
    rate: AdmissionRate,
    /// Limits concurrent admissions. Has no permits until [`open`](Self::open) is called.
    permits: Arc<Semaphore>,
    waiting: AtomicUsize,
    /// The token bucket state: the theoretical arrival time of the generic cell rate algorithm.
    due: Mutex<Option<RT::Instant>>,
}

/// An admission permit, released on drop.
pub(super) type AdmissionPermit = OwnedSemaphorePermit;

impl<RT: AsyncRuntime> Admission<RT> {
    /// Creates a limiter that admits nothing until opened.
    pub(super) fn new(rate: AdmissionRate) -> Self {
        let permits = Arc::new(Semaphore::new(0));
        Self { rate, permits, waiting: AtomicUsize::new(0), due: Mutex::new(None) }
    }

    /// Starts admitting streams. Must be called only once.
    pub(super) fn open(&self) {
        self.permits.add_permits(self.rate.concurrent_max);
    }

    /// Rejects all waiting and future streams.
    pub(super) fn close(&self) {
        self.permits.close();
    }

    /// Waits for admission.
    ///
    /// # Errors
    ///
    /// Returns `UNAVAILABLE` if the wait queue is full, the wait times out, or the node is shutting
    /// down.
    pub(super) async fn acquire(&self) -> Result<AdmissionPermit, Status> {
        let _waiting = WaitSlot::take(&self.waiting, self.rate.waiting_max)?;
        let place = RT::timeout(WAIT_MAX, self.permits.clone().acquire_owned()).await;
        let place = match place {
            Ok(Ok(place)) => place,
            Ok(Err(_)) => {
                return Err(errors::unavailable(error_text!("stream-node-shutting-down")));
            }
            Err(_) => {
                return Err(errors::unavailable(error_text!("stream-open-timeout")));
            }
        };
        // At most `concurrent_max` streams wait here, which takes under a second at any sensible
        // rate.
        let delay = self.delay();
        if !delay.is_zero() {
            RT::sleep(delay).await;
        }
        Ok(place)
    }

    /// Returns how long the next admission must wait to stay within the rate limit.
    fn delay(&self) -> Duration {
        let interval = Duration::from_secs(1) / self.rate.per_second;
        let ahead = interval * u32::try_from(self.rate.concurrent_max).unwrap_or(u32::MAX);
        let now = RT::Instant::now();
        let mut due = self.due.lock().unwrap_or_else(PoisonError::into_inner);
        let next = due.map_or(now, |due| due.max(now)) + interval;
        *due = Some(next);
        next.saturating_duration_since(now).saturating_sub(ahead)
    }
}

/// A guard for a slot in the queue of streams that are waiting for the rate limiter to admit them.
struct WaitSlot<'a>(&'a AtomicUsize);

impl<'a> WaitSlot<'a> {
    fn take(waiting: &'a AtomicUsize, max: usize) -> Result<Self, Status> {
        let before = waiting.fetch_add(1, Ordering::Relaxed);
        let taken = Self(waiting);
        if before >= max {
            return Err(errors::unavailable(error_text!("stream-backlog-full", max)));
        }
        Ok(taken)
    }
}

impl Drop for WaitSlot<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    type TestAdmission = Admission<TokioRuntime>;

    const RATE: AdmissionRate =
        AdmissionRate { per_second: 100, concurrent_max: 4, waiting_max: 50 };

    fn open(rate: AdmissionRate) -> Arc<TestAdmission> {
        let admission = Arc::new(TestAdmission::new(rate));
        admission.open();
        admission
    }

    /// Returns the admission times of `count` streams, in ms.
    async fn admission_times(admission: &Arc<TestAdmission>, count: usize) -> Vec<(usize, u128)> {
        let started = tokio::time::Instant::now();
        let (to, mut entered) = tokio::sync::mpsc::unbounded_channel();
        for number in 0..count {
            let (admission, to) = (admission.clone(), to.clone());
            TokioRuntime::spawn(async move {
                let _place = admission.acquire().await.unwrap();
                to.send((number, started.elapsed().as_millis())).unwrap();
            });
        }
        drop(to);
        let mut all = Vec::new();
        while let Some(one) = entered.recv().await {
            all.push(one);
        }
        all
    }

    #[tokio::test(start_paused = true)]
    async fn burst_is_spread_out_in_order() {
        let all = admission_times(&open(RATE), 44).await;
        assert!(all.iter().map(|(number, _)| *number).eq(0..44), "{all:?}");
        assert!(all[..4].iter().all(|(_, ms)| *ms == 0), "the initial burst is admitted: {all:?}");
        let (_, last) = all[43];
        assert!((400..=420).contains(&last), "then 100 per second: {all:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn ten_thousand_logins_take_about_ten_seconds() {
        let all = admission_times(&open(LOGIN_RATE), 10_000).await;
        let (_, last) = all[9_999];
        assert!((9_800..=11_000).contains(&last), "{last}");
    }

    #[tokio::test(start_paused = true)]
    async fn concurrent_admissions_are_limited() {
        let admission = open(RATE);
        let mut places = Vec::new();
        for _ in 0..RATE.concurrent_max {
            places.push(admission.acquire().await.unwrap());
        }
        let mut next = std::pin::pin!(admission.acquire());
        assert!((&mut next).now_or_never().is_none());
        drop(places.pop());
        assert!(next.await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn overflow_is_rejected_with_retry_advice() {
        let admission = Arc::new(TestAdmission::new(RATE));
        let waiting: Vec<_> = (0..RATE.waiting_max)
            .map(|_| {
                let admission = admission.clone();
                TokioRuntime::spawn(async move { admission.acquire().await.map(drop) })
            })
            .collect();
        tokio::task::yield_now().await;
        let refused = admission.acquire().await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::Unavailable);
        assert!(refused.message().contains("try another"), "{refused}");
        // While closed, no stream is admitted and every wait times out.
        for waits in waiting {
            let late = waits.await.unwrap().unwrap_err();
            assert!(late.message().contains("timed out"), "{late}");
        }
        admission.open();
        assert!(admission.acquire().await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn shutdown_rejects_waiting_streams() {
        let admission = Arc::new(TestAdmission::new(RATE));
        let waits = admission.clone();
        let waits = TokioRuntime::spawn(async move { waits.acquire().await.map(drop) });
        tokio::task::yield_now().await;
        admission.close();
        let refused = waits.await.unwrap().unwrap_err();
        assert!(refused.message().contains("shutting down"), "{refused}");
    }
}
