//! Keeps the time of an event while the command that reports it is retried.
//!
//! A [`Call`](crate::call::Call) has no clock. It retries a command by emitting it again while it
//! handles the command's answer.

use tokio::time::Instant;

/// Preserves a command's original timestamp across a retry. Holds the command while its response
/// from the cluster is being handled. The timestamp is when the reported event, such as a hang-up,
/// occurred.
#[derive(Debug)]
pub(crate) struct Retry<C>(Option<(C, Instant)>);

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
    /// Ends the handling of the response, and returns its command.
    pub fn take(&mut self) -> Option<C> {
        self.0.take().map(|(command, _)| command)
    }

    /// Returns the timestamp for the event that `command` reports, such as a hang-up. A retried
    /// command keeps its original timestamp. Any other command gets the current time.
    pub fn event_time(&self, command: &C) -> Instant {
        let retried = self.0.as_ref().filter(|(answered, _)| answered == command);
        retried.map_or_else(Instant::now, |(_, happened)| *happened)
    }
}
