//! Keeps the time of an event while the command that reports it is retried.
//!
//! A [`Call`](crate::call::Call) has no clock. It retries a command by emitting it again while it
//! handles the command's answer.

use tokio::time::Instant;

/// The command whose response from the cluster is being handled, with the time of the event that it
/// reports, such as a hang-up. If the command is retried, it keeps that original time.
#[derive(Debug)]
pub(super) struct Retry<C>(Option<(C, Instant)>);

impl<C> Default for Retry<C> {
    fn default() -> Self {
        Self(None)
    }
}

impl<C> From<Option<(C, Instant)>> for Retry<C> {
    fn from(answered: Option<(C, Instant)>) -> Self {
        Self(answered)
    }
}

impl<C: PartialEq> Retry<C> {
    /// Returns when the event that `command` reports to the cluster, such as a hang-up, occurred:
    /// the original time if the command is being retried, and otherwise now.
    pub fn event_time(&self, command: &C) -> Instant {
        let retried = self.0.as_ref().filter(|(answered, _)| answered == command);
        retried.map_or_else(Instant::now, |(_, happened)| *happened)
    }
}
