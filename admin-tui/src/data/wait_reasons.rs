//! Why the first contact in the selected queue is waiting.
//!
//! Snapshots explain contacts only when they carry a queue's rows. Other views read this
//! separately.

use std::time::Duration;

use api::explain_contact_response::Exclusion;
use client::{Client, ClientError};
use proto::api::v1 as api;

/// How often the console queries why contacts are waiting.
const REFRESH_INTERVAL: Duration = Duration::from_secs(5);

/// Why no agent is offered the first contact in a queue.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct WaitReason {
    pub queue: String,
    /// The waiting contact's stage: `queued` or `stranded`.
    pub stage: String,
    pub excluded: Vec<Exclusion>,
}

/// The latest explanation of why contacts are waiting, and the schedule for refreshing it.
#[derive(Default)]
pub(crate) struct WaitReasons {
    /// When the next read is due.
    due: Duration,
    /// The queue of the last read.
    queue: String,
    /// Whether a read is in flight. A hung node may take longer than [`REFRESH_INTERVAL`].
    in_flight: bool,
    reason: Option<WaitReason>,
}

impl WaitReasons {
    /// Returns whether a read for `queue` is due and, if so, marks it as in flight.
    pub(crate) fn start_if_due(&mut self, queue: &str, now: Duration) -> bool {
        let is_due = (now >= self.due || self.queue != queue) && !self.in_flight;
        if is_due {
            queue.clone_into(&mut self.queue);
            (self.due, self.in_flight) = (now + REFRESH_INTERVAL, true);
        }
        is_due
    }

    /// Stores the latest wait reason, which is `None` if no contact is waiting or the read failed.
    pub(crate) fn store(&mut self, reason: Option<WaitReason>) {
        (self.reason, self.in_flight) = (reason, false);
    }

    pub(crate) fn reason(&self) -> Option<&WaitReason> {
        self.reason.as_ref()
    }
}

/// Reads why the first contact in `queue` is waiting. Returns `None` if no contact is waiting.
pub(crate) async fn read(client: &Client, queue: &str) -> Result<Option<WaitReason>, ClientError> {
    for stage in ["queued", "stranded"] {
        let request = api::ListContactsRequest {
            queue: Some(queue.to_owned()),
            stage: Some(stage.to_owned()),
            page_size: 1,
            ..api::ListContactsRequest::default()
        };
        let listed = client.ask(request).await?;
        let Some(first) = listed.contacts.into_iter().next() else { continue };
        let request = api::ExplainContactRequest { contact: first.id, ..Default::default() };
        let api::ExplainContactResponse { stage, excluded, .. } = client.ask(request).await?;
        return Ok(Some(WaitReason { queue: queue.to_owned(), stage, excluded }));
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn read_is_not_repeated_while_in_flight() {
        let mut reasons = WaitReasons::default();
        assert!(
            reasons.start_if_due("a", Duration::ZERO)
                && !reasons.start_if_due("a", 2 * REFRESH_INTERVAL)
        );
        reasons.store(None);
        assert!(
            reasons.start_if_due("a", 2 * REFRESH_INTERVAL)
                && !reasons.start_if_due("a", 2 * REFRESH_INTERVAL)
        );
    }
}
