//! Tracks a stream's in-flight requests, to limit their number and detect timeouts.

use std::collections::VecDeque;

use openraft_rt::AsyncRuntime;

use super::answer::COMMAND_DEADLINE;

/// A stream's in-flight requests, numbered in arrival order. Tags are chosen by the client.
pub struct InFlightWindow<RT: AsyncRuntime> {
    /// Each request's tag and deadline, oldest first. The tag is `None` once the request has
    /// completed.
    requests: VecDeque<(Option<u64>, RT::Instant)>,
    /// The sequence number of the oldest request in `requests`.
    first: u64,
}

impl<RT: AsyncRuntime> Default for InFlightWindow<RT> {
    fn default() -> Self {
        Self { requests: VecDeque::new(), first: 0 }
    }
}

impl<RT: AsyncRuntime> InFlightWindow<RT> {
    /// Adds a request that arrived at `now` and times out after [`COMMAND_DEADLINE`]. Returns its
    /// number.
    pub fn add(&mut self, tag: u64, now: RT::Instant) -> u64 {
        self.requests.push_back((Some(tag), now + COMMAND_DEADLINE));
        self.first + self.requests.len() as u64 - 1
    }

    /// Returns the number of requests since the oldest pending request, including those that have
    /// completed.
    pub fn len(&self) -> usize {
        self.requests.len()
    }

    pub fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    /// Waits until the oldest request times out, and returns its number.
    pub async fn wait_timeout(&self) -> u64 {
        match self.requests.front() {
            Some((_, deadline)) => RT::sleep_until(*deadline).await,
            None => std::future::pending().await,
        }
        self.first
    }

    /// Marks a request as completed or timed out, and returns its tag. Returns `None` if it was
    /// already marked.
    pub fn complete(&mut self, number: u64) -> Option<u64> {
        let at = number.checked_sub(self.first)?;
        let (waiting, _) = self.requests.get_mut(usize::try_from(at).ok()?)?;
        let tag = waiting.take();
        while let Some((None, _)) = self.requests.front() {
            self.requests.pop_front();
            self.first += 1;
        }
        if self.requests.is_empty() {
            // Free the memory, since most streams are idle most of the time.
            self.requests = VecDeque::new();
        }
        tag
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt::Instant as _;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn now() -> <TokioRuntime as AsyncRuntime>::Instant {
        <TokioRuntime as AsyncRuntime>::Instant::now()
    }

    #[tokio::test(start_paused = true)]
    async fn responses_complete_once_in_any_order() {
        let mut unanswered = InFlightWindow::<TokioRuntime>::default();
        let numbers = [7, 7, 9].map(|tag| unanswered.add(tag, now()));
        assert_eq!(numbers, [0, 1, 2]);
        assert_eq!(unanswered.complete(1), Some(7));
        assert_eq!(unanswered.complete(1), None);
        assert_eq!(unanswered.len(), 3, "the oldest request is still pending");
        assert_eq!(unanswered.complete(0), Some(7));
        assert_eq!(unanswered.len(), 1);
        assert_eq!(unanswered.complete(2), Some(9));
        assert!(unanswered.is_empty());
        assert_eq!(unanswered.add(4, now()), 3);
    }

    #[tokio::test(start_paused = true)]
    async fn oldest_request_times_out_first() {
        let mut unanswered = InFlightWindow::<TokioRuntime>::default();
        unanswered.add(1, now());
        tokio::time::advance(COMMAND_DEADLINE / 2).await;
        unanswered.add(2, now());
        let started = tokio::time::Instant::now();
        assert_eq!(unanswered.wait_timeout().await, 0);
        assert_eq!(started.elapsed(), COMMAND_DEADLINE / 2);
        assert_eq!(unanswered.complete(0), Some(1));
        assert_eq!(unanswered.complete(0), None, "a late response is not delivered");
        assert_eq!(unanswered.wait_timeout().await, 1);
        assert_eq!(started.elapsed(), COMMAND_DEADLINE);
    }
}
