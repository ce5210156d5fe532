//! Parking a conversation, and its return.
//!
//! Parking closes the contact, so a pending thread takes no capacity of agents, queues or the
//! cluster. It returns as a new contact, with the customer's next message or when it is due.

use super::messages::NewMessage;
use super::{InactiveThread, MessageContent, ThreadClock, limits};
use crate::agent::{Agent, Presence};
use crate::apply::Outcome;
use crate::channel::Channel;
use crate::codec::stored::{malformed, stored_messages};
use crate::config::{Calendar, limit};
use crate::contact::{Contact, Stage};
use crate::event::NotReadyReason;
use crate::ids::{ContactId, OfferToken, PrincipalId};
use crate::level;
use crate::limits::CONTACTS_MAX;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The id of the notice with which a pending thread returns when it is due.
pub const REMINDER_ID: &str = "reminder";
/// Many threads are due at the same hour. Small batches keep them from delaying calls.
const DUE_PER_ENTRY_MAX: usize = 32;
/// The delay before a due thread that found no room tries again.
const RETRY_DELAY: Millis = Millis::minutes(5);

/// The terms of a pending thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Parking {
    /// When the thread is due.
    pub until: LogTime,
    /// Whether the thread waits for the customer, which pauses its time in opening hours.
    pub awaits_customer: bool,
    clock: ThreadClock,
}

stored_messages! { Parking { awaits_customer, clock; until as until_ms } }

impl Parking {
    /// Returns the clock of a thread that returns at `time`.
    pub(super) fn resume(mut self, time: LogTime, calendar: Option<&Calendar>) -> ThreadClock {
        if self.awaits_customer {
            self.clock.counted_until = time;
        }
        self.clock.at(time, calendar)
    }
}

impl Centre {
    /// Iterates over the pending threads, in an order that differs between replicas.
    pub fn pending_threads(&self) -> impl Iterator<Item = &InactiveThread> {
        self.features.conversations.pending.iter()
    }

    /// Returns the number of pending threads.
    pub fn pending_count(&self) -> usize {
        self.features.conversations.pending.len()
    }

    /// Returns the number of due threads for which their queues have had no room.
    pub fn overdue_count(&self) -> usize {
        self.features
            .conversations
            .pending
            .due_by(self.now().plus(RETRY_DELAY))
            .filter(|it| it.parking.is_some_and(|parking| parking.until < it.deadline))
            .count()
    }

    /// Returns whether `contact` has returned from parking, and its owner `agent` is at work, if only
    /// on a break. An agent who has missed an offer may have left.
    pub(crate) fn is_owner_at_work(&self, contact: &Contact, agent: &Agent) -> bool {
        let medium = contact.channel.medium();
        let site = |slot| self.sites.get(slot);
        self.supports_level(level::WAITING_MESSAGES)
            && self.conversation(&contact.id).is_some_and(|conversation| {
                conversation.parked_until.is_some()
                    && conversation.owner.as_ref() == Some(agent.id())
            })
            && agent
                .live_session()
                .is_some_and(|session| session.is_staffed(site, self.feature_level))
            && agent.presence != Presence::NotReady(NotReadyReason::Rona)
            && agent.media_when_ready().contains(medium)
            && !agent.closed_media.contains(medium)
    }

    pub(super) fn park(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        token: OfferToken,
        until: LogTime,
        awaits_customer: bool,
    ) -> Outcome {
        let parked = self.inactive_contact(id).and_then(|it| it.parking);
        if parked.is_some_and(|it| (it.until, it.awaits_customer) == (until, awaits_customer)) {
            return Ok(Reply::Done); // A retry.
        }
        let slots = self.find_own_conversation(principal, id, token)?;
        let contact = self.contacts.get(slots.contact);
        let conversation = self.features.conversations.live.get(slots.conversation);
        if contact.channel == Channel::Chat {
            return Err(malformed("a web chat cannot be parked".into()));
        }
        if matches!(contact.stage, Stage::WrapUp { .. }) || conversation.ended_unread {
            return Err(self.wrong_state(slots.contact));
        }
        self.check_messages_read(slots.contact)?;
        if self.has_unseen_failure(slots.contact) {
            return Err(Rejection::UnreadMessages);
        }
        let days = |duration: Millis| duration.0.div_ceil(Millis::days(1).0);
        let (value, max) =
            (days(until.since(self.now())), days(self.within_retention(limits::PARKING_MAX)));
        if until <= self.now() {
            return Err(malformed("a conversation must be parked until a future time".into()));
        } else if value > max {
            return Err(Rejection::OutOfRange { what: "days of parking", value, min: 0, max });
        }
        limit("pending conversations", self.pending_count() + 1, limits::PENDING_MAX)?;

        let mut clock = self.thread_clock(
            contact,
            conversation,
            if awaits_customer { self.now() } else { until },
        );
        clock.was_answered |= conversation.first_reply.is_some();
        let mut thread = self.to_closed_thread(contact, conversation);
        (thread.parking, thread.deadline) =
            (Some(Parking { until, awaits_customer, clock }), until);
        self.features.conversations.insert_inactive(thread);
        self.complete(slots.contact, None, None)
    }

    /// Returns due threads to their queues, and forgets old closed ones.
    pub(super) fn on_thread_deadlines(&mut self) {
        let now = self.now();
        for _ in 0..DUE_PER_ENTRY_MAX {
            self.features.conversations.closed.pop_due(now);
            let Some(mut due) = self.features.conversations.pending.pop_due(now) else { continue };
            // The new contact removes the entry again.
            due.deadline = now.plus(RETRY_DELAY);
            self.features.conversations.pending.insert(due.clone());
            if self.enqueue_reminder(due).is_some() {
                self.settle();
            }
        }
    }

    /// Enqueues a due thread. Returns `None` if no queue takes its channel, or if it would use the
    /// half of the cluster's or the queue's places that is left to new contacts.
    fn enqueue_reminder(&mut self, due: InactiveThread) -> Option<Reply> {
        let new = self.prepare_continuation(&due).ok()?;
        let queue = self.queues.get(new.queue);
        if self.contacts.len() >= CONTACTS_MAX / 2
            || queue.length >= (queue.config.length_max / 2).max(1)
        {
            return None;
        }
        let text = MessageContent::plain("This pending conversation is due.").ok()?;
        let notice = NewMessage::notice(Label::new(REMINDER_ID).ok()?, text);
        let contact = self.create_contact(new).0;
        let slots = self.start_conversation(contact, due.inbox, due.thread);
        Some(self.post_message(slots, notice))
    }
}
