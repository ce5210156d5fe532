//! Recording of contact histories.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::ServiceTarget;
use crate::contact::{Contact, Origin};
use crate::event_history::{CarryOver, HistoryChunk, HistoryEntry, HistoryEvent};
use crate::ids::QueueId;
use crate::level;
use crate::queue::Queue;
use crate::record::{Amended, Amendment, queues_on};
use crate::state::centre::Centre;
use crate::table::{Slot, Table};
use crate::time::Millis;

impl Centre {
    /// Appends an event to a contact's history. `previous_queue` is set if the contact has just
    /// left a queue.
    pub(crate) fn append_history(
        &mut self,
        slot: Slot<Contact>,
        previous_queue: Option<QueueId>,
        event: HistoryEvent,
    ) {
        if !self.supports_level(level::CONTACT_HISTORY) {
            return;
        }
        self.clamp_history(slot);
        let contact = self.contacts.get(slot);
        let queue = contact.queue;
        let after = self.event_time(slot).since(contact.arrived);
        let entered = contact.entered_queue.since(contact.arrived);
        let previous_queue = contact.way.entries().is_empty().then(|| match previous_queue {
            Some(previous_queue) => {
                HistoryEntry { after: Millis::ZERO, what: HistoryEvent::Enqueued(previous_queue) }
            }
            // It may have come from another queue before histories were recorded.
            None => {
                let previous_queue = self.queues.get(queue).id().clone();
                HistoryEntry { after: entered, what: HistoryEvent::Enqueued(previous_queue) }
            }
        });
        if contact.way.is_full() {
            self.flush_history_chunk(slot);
        }
        let history = &mut self.contacts.get_mut(slot).way;
        previous_queue.into_iter().for_each(|previous_queue| history.push(previous_queue));
        history.push(HistoryEntry { after, what: event });
    }

    /// If the current command's event is backdated, moves any later events in the contact's history
    /// back to that event's time, so that the history stays in chronological order.
    pub(crate) fn clamp_history(&mut self, slot: Slot<Contact>) {
        if let Some(at) = self.backdated_time(slot) {
            let contact = self.contacts.get_mut(slot);
            contact.way.clamp_to(at.since(contact.arrived));
        }
    }

    /// Moves the oldest events of a contact history that has reached its size limit into a separate
    /// record (a history chunk), and adds them to the interval statistics immediately.
    fn flush_history_chunk(&mut self, slot: Slot<Contact>) {
        let moments = self.contacts.get_mut(slot).way.take_oldest();
        let contact = self.contacts.get(slot);
        let existing = contact.details.as_ref().and_then(|details| details.origin.clone());
        let origin = existing.unwrap_or_else(|| {
            let site = self.sites.get(contact.site).id().clone();
            Origin { channel: contact.channel, site }
        });
        let (earlier, carried) = match contact.way.chunk_summary() {
            Some(chunks) => (chunks.moments, chunks.carried.clone()),
            None => {
                // Every history begins in a queue.
                let first = queues_on(&moments).next();
                let first = first.unwrap_or_else(|| self.queues.get(contact.queue).id()).clone();
                (0, CarryOver::at_arrival(first, origin.channel))
            }
        };
        let mut chunk = HistoryChunk {
            arrived: contact.arrived,
            origin,
            channel: contact.channel,
            is_question: contact.consult_of().is_some(),
            earlier,
            carried,
            moments,
            targets: Vec::new(),
        };
        let (channel, level) = (chunk.channel, self.feature_level);
        let target = |queue: &QueueId| service_target(&self.queues, queue, channel, level);
        chunk.targets = chunk.queues().into_iter().map(target).collect();
        Arc::make_mut(&mut self.stats).add_chunk_with(&chunk, self.clocks.now, self.feature_level);
        let contact = self.contacts.get_mut(slot);
        contact.way.summarise_chunk(&chunk);
        let contact = contact.id.clone();
        self.history_chunks.push(Amendment { contact, what: Amended::Passage(Box::new(chunk)) });
    }
}

/// Returns a queue's service level target for `channel`, or no target if the queue was deleted.
pub(crate) fn service_target(
    queues: &Table<Queue>,
    queue: &QueueId,
    channel: crate::channel::Channel,
    feature_level: u32,
) -> ServiceTarget {
    let queue = queues.by_key(queue.as_str());
    queue.map_or(ServiceTarget::NONE, |queue| queue.target(channel, feature_level))
}
