//! Queue position and expected wait, computed on request.

use crate::agent::Presence;
use crate::contact::{Contact, QueuePosition, Stage};
use crate::ids::{ContactId, QueueId};
use crate::metrics::{QueueCounters, Ratio};
use crate::state::centre::Centre;
use crate::time::Millis;

/// Position of a contact in its queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// Number of customers ahead in the queue.
    pub ahead: u32,
    /// Number of customers waiting in the queue.
    pub waiting: u32,
}

/// Two estimates of the wait of a contact that arrives now. Neither considers skills or priorities.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExpectedWait {
    /// The current wait of the first contact in the queue, or `None` if it is empty.
    ///
    /// This is the head-of-line estimator of Ibrahim and Whitt, "Real-Time Delay Estimation Based
    /// on Delay History", 2009.
    pub head_of_line: Option<Millis>,
    /// The wait estimated as (waiting + 1) × today's average handling time ÷ ready agents, or
    /// `None` if no agent is ready or nothing was handled today.
    ///
    /// This is the queue-length estimator of Ibrahim and Whitt, "Real-Time Delay Estimation Based
    /// on Delay History", 2009, using the measured service rate.
    pub queue_length: Option<Millis>,
}

impl Centre {
    /// Returns a contact's queue position, or `None` if it is not waiting. Scans all contacts.
    pub fn position(&self, id: &ContactId) -> Option<Position> {
        let contact = self.contacts.by_key(id.as_str())?;
        if contact.stage != Stage::Queued {
            return None;
        }
        let place = contact.place();
        let mut position = Position { ahead: 0, waiting: 0 };
        for other in self.contacts.iter().filter(|other| other.is_customer(self.feature_level)) {
            if other.queue == contact.queue && other.stage == Stage::Queued {
                position.waiting += 1;
                position.ahead += u32::from(other.place() < place);
            }
        }
        Some(position)
    }

    /// Returns the expected wait of a contact that arrives now, or `None` if the queue does not
    /// exist. Scans all contacts and agents.
    pub fn expected_wait(&self, id: &QueueId) -> Option<ExpectedWait> {
        let slot = self.queues.find(id.as_str())?;
        let queue = self.queues.get(slot);
        let mut first: Option<(QueuePosition, Millis)> = None;
        let mut waiting = 0u64;
        let in_line = |c: &&Contact| {
            c.queue == slot && c.stage == Stage::Queued && c.is_customer(self.feature_level)
        };
        for contact in self.contacts.iter().filter(in_line) {
            waiting += 1;
            if first.is_none_or(|(earliest, _)| contact.place() < earliest) {
                first = Some((contact.place(), self.clocks.now.since(contact.entered_queue)));
            }
        }
        let ready = self.agents.iter().filter(|agent| {
            let serves = agent.queues().iter().any(|a| a.queue == *id);
            let takes_offers =
                agent.session.is_some_and(|s| s.is_in_service(|site| self.sites.get(site)));
            serves && takes_offers && agent.presence == Presence::Ready && agent.pending.is_none()
        });
        let ready = ready.count() as u64;
        let today = queue.metrics.at(self.clocks.now, &self.settings).today;
        let queue_length = estimate_by_queue_length(&today, waiting, ready);
        Some(ExpectedWait { head_of_line: first.map(|(_, waited)| waited), queue_length })
    }
}

/// Estimates a new contact's wait from the numbers of waiting contacts and ready agents, and
/// today's average handling time.
pub(crate) fn estimate_by_queue_length(
    today: &QueueCounters,
    waiting: u64,
    ready: u64,
) -> Option<Millis> {
    let handling = today.aht_ms();
    let per_agent = Ratio::new(handling.part, handling.of.saturating_mul(ready));
    per_agent.scaled(waiting + 1).map(Millis)
}
