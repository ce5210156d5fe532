//! Recording of contact histories.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::centre::Centre;
use crate::config::ServiceTarget;
use crate::contact::{Contact, Origin};
use crate::ids::QueueId;
use crate::queue::Queue;
use crate::record::{Amended, Amendment, queues_on};
use crate::table::{Slot, Table};
use crate::time::Millis;
use crate::way::{CarryOver, Happened, Moment, Passage};

impl Centre {
    /// Appends an event to a contact's history. `first` is the contact's previous queue, if it has
    /// just left one.
    pub(crate) fn append_history(
        &mut self,
        slot: Slot<Contact>,
        first: Option<QueueId>,
        what: Happened,
    ) {
        if !self.supports_level(3) {
            return;
        }
        self.clamp_history(slot);
        let contact = self.contacts.get(slot);
        let queue = contact.queue;
        let after = self.event_time(slot).since(contact.arrived);
        let entered = contact.entered_queue.since(contact.arrived);
        let first = contact.way.moments().is_empty().then(|| match first {
            Some(first) => Moment { after: Millis::ZERO, what: Happened::Enqueued(first) },
            // It may have come from another queue before histories were recorded.
            None => {
                let first = self.queues.get(queue).id().clone();
                Moment { after: entered, what: Happened::Enqueued(first) }
            }
        });
        if contact.way.is_full() {
            self.flush_history_chunk(slot);
        }
        let way = &mut self.contacts.get_mut(slot).way;
        first.into_iter().for_each(|first| way.note(first));
        way.note(Moment { after, what });
    }

    /// Keeps a contact's history in order before a backdated event is added to it.
    pub(super) fn clamp_history(&mut self, slot: Slot<Contact>) {
        if let Some(at) = self.backdated_time(slot) {
            let contact = self.contacts.get_mut(slot);
            contact.way.clamp_to(at.since(contact.arrived));
        }
    }

    /// Moves the oldest events of a full history to the records as a history chunk, and counts them
    /// now.
    fn flush_history_chunk(&mut self, slot: Slot<Contact>) {
        let moments = self.contacts.get_mut(slot).way.take_first();
        let contact = self.contacts.get(slot);
        let known = contact.details.as_ref().and_then(|details| details.origin.clone());
        let origin = known.unwrap_or_else(|| {
            let site = self.sites.get(contact.site).id().clone();
            Origin { channel: contact.channel, site }
        });
        let (earlier, carried) = match contact.way.passages() {
            Some(passages) => (passages.moments, passages.carried.clone()),
            None => {
                // Every history begins in a queue.
                let first = queues_on(&moments).next();
                let first = first.unwrap_or_else(|| self.queues.get(contact.queue).id()).clone();
                (0, CarryOver::at_arrival(first, origin.channel))
            }
        };
        let mut passage = Passage {
            arrived: contact.arrived,
            origin,
            channel: contact.channel,
            is_question: contact.consult_of().is_some(),
            earlier,
            carried,
            moments,
            targets: Vec::new(),
        };
        let target = |queue: &QueueId| target_of(&self.queues, queue);
        passage.targets = passage.queues().into_iter().map(target).collect();
        let (now, knows_closed) = (self.clocks.now, self.supports_level(4));
        Arc::make_mut(&mut self.tally).add_chunk_with(&passage, now, knows_closed);
        let contact = self.contacts.get_mut(slot);
        contact.way.summarise_chunk(&passage);
        let contact = contact.id.clone();
        self.passages.push(Amendment { contact, what: Amended::Passage(Box::new(passage)) });
    }
}

/// Returns a queue's service level target, or no target if the queue was deleted.
pub(super) fn target_of(queues: &Table<Queue>, queue: &QueueId) -> ServiceTarget {
    queues.by_key(queue.as_str()).map_or(ServiceTarget::NONE, |queue| queue.config.target)
}
