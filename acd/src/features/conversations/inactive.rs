//! Threads without a live contact: pending or recently closed. A thread's next contact continues
//! from its entry.

use alloc::{collections::BTreeSet, format, string::String, vec::Vec};

use super::customer_table::{CustomerEntry, stored_entity};
use super::{Conversation, ConversationSlots, Conversations, Parking, ReturnRoute, limits};
use crate::apply::contacts::enqueue::NewContact;
use crate::channel::Channel;
use crate::codec::stored::stored_messages;
use crate::config::{Priority, Requirements};
use crate::contact::Contact;
use crate::ids::{AgentId, ContactId, InboxId, ThreadKey};
use crate::level;
use crate::output::record::{customer, erasure_identifiers, raw_identifiers};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Attributes;
use crate::time::{LogTime, Millis};

/// A pending or recently closed thread.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct InactiveThread {
    /// The thread's latest contact.
    pub contact: ContactId,
    /// The thread's inbox.
    pub inbox: InboxId,
    /// The thread's key.
    pub thread: ThreadKey,
    /// The latest contact's queue, channel and attributes.
    pub route: ReturnRoute,
    /// The last or assigned agent. `None` if no agent answered, or the agent was deleted.
    pub owner: Option<AgentId>,
    /// When the latest contact ended.
    pub since: LogTime,
    /// Present if the thread is pending.
    pub parking: Option<Parking>,
    /// The customer's further ids.
    about: Attributes,
    priority: Priority,
    pub(super) requirements: Requirements,
    /// When a pending thread next tries to return, or a closed one leaves the state.
    pub(super) deadline: LogTime,
}

stored_messages! {
    InactiveThread {
        contact, inbox, thread, route, about, priority, requirements, owner, parking;
        since as since_ms, deadline as deadline_ms
    }
}
stored_entity!(InactiveThread by contact);

/// Returns a thread's id in a table. No customer id contains NUL.
fn thread_id(inbox: &InboxId, thread: &ThreadKey) -> String {
    format!("{inbox}\0{}", thread.as_str())
}

impl CustomerEntry for InactiveThread {
    fn ids(&self) -> Vec<String> {
        let raw = raw_identifiers(self.route.channel, &self.route.attributes, Some(&self.about));
        let mut ids = erasure_identifiers(raw, level::SHARED_INBOX);
        ids.push(thread_id(&self.inbox, &self.thread));
        ids
    }

    fn deadline(&self) -> Option<LogTime> {
        Some(self.deadline)
    }
}

impl Conversations {
    pub(super) fn insert_inactive(&mut self, thread: InactiveThread) {
        if thread.parking.is_some() {
            return self.pending.insert(thread);
        }
        self.closed.insert(thread);
        if self.closed.len() > limits::CLOSED_THREADS_MAX {
            self.closed.pop_due(LogTime(u64::MAX));
        }
    }

    /// Removes a deleted agent, whose id may be reused, as the owner of all threads.
    pub(super) fn remove_owner(&mut self, agent: &str) {
        let is_owner =
            |owner: &Option<AgentId>| owner.as_ref().is_some_and(|it| it.as_str() == agent);
        for table in [&mut self.pending, &mut self.closed] {
            for thread in table.remove_where(|it| is_owner(&it.owner)) {
                table.insert(InactiveThread { owner: None, ..thread });
            }
        }
        for slot in
            Vec::from_iter(self.live.slots().filter(|it| is_owner(&self.live.get(*it).owner)))
        {
            self.live.get_mut(slot).owner = None;
        }
    }
}

impl Centre {
    /// Returns the pending or recently closed thread whose latest contact is `contact`.
    pub fn inactive_contact(&self, contact: &ContactId) -> Option<&InactiveThread> {
        let Conversations { pending, closed, .. } = &self.features.conversations;
        pending.get(contact.as_str()).or_else(|| closed.get(contact.as_str()))
    }

    /// Returns a thread, if it is pending or has closed recently.
    pub fn inactive_thread(&self, inbox: &InboxId, thread: &ThreadKey) -> Option<&InactiveThread> {
        let (Conversations { pending, closed, .. }, id) =
            (&self.features.conversations, thread_id(inbox, thread));
        pending.with_id(&id).next().or_else(|| closed.with_id(&id).next())
    }

    /// Returns the live, pending and recently closed e-mail threads of `inbox` whose customer has one
    /// of the canonical `addresses`, newest first. Scans the live conversations.
    pub fn customer_threads(&self, inbox: &InboxId, addresses: &[String]) -> Vec<&ThreadKey> {
        let Conversations { live, pending, closed, .. } = &self.features.conversations;
        let is_theirs = |channel, attributes: &Attributes| {
            channel == Channel::Email
                && customer(channel, attributes).is_some_and(|id| addresses.contains(&id))
        };
        let live = live.iter().filter(|it| it.inbox == *inbox).filter_map(|it| {
            let contact = self.contact(&it.contact)?;
            is_theirs(contact.channel, &contact.attributes).then_some((self.now(), &it.thread))
        });
        let inactive = (addresses.iter())
            .flat_map(|id| pending.with_id(id).chain(closed.with_id(id)))
            .filter(|it| it.inbox == *inbox && is_theirs(it.route.channel, &it.route.attributes));
        let mut threads = Vec::from_iter(live.chain(inactive.map(|it| (it.since, &it.thread))));
        threads.sort_unstable();
        // A thread in wrap-up is both live and closed.
        let mut seen = BTreeSet::new();
        threads.into_iter().rev().map(|(_, thread)| thread).filter(|it| seen.insert(*it)).collect()
    }

    /// Shortens `duration` to the retention of contacts.
    pub(super) fn within_retention(&self, duration: Millis) -> Millis {
        self.retention.contacts.map_or(duration, |retention| retention.min(duration))
    }

    /// Returns the time until which the state keeps data of a contact that ends now.
    pub(super) fn recent_until(&self) -> LogTime {
        self.now().plus(self.within_retention(limits::RECENT_FOR))
    }

    /// Describes a conversation that is ending as a closed thread.
    pub(super) fn to_closed_thread(
        &self,
        contact: &Contact,
        conversation: &Conversation,
    ) -> InactiveThread {
        let queue = self.queues.get(contact.queue).id().clone();
        InactiveThread {
            contact: contact.id.clone(),
            inbox: conversation.inbox.clone(),
            thread: conversation.thread.clone(),
            route: ReturnRoute::new(queue, contact.channel, contact.attributes.clone()),
            owner: contact.stage.engagement().map(|with| self.agents.get(with.agent).id().clone()),
            since: self.now(),
            parking: None,
            about: contact.details.as_ref().map(|it| it.about.clone()).unwrap_or_default(),
            priority: contact.priority,
            requirements: contact.requirements.clone(),
            deadline: self.recent_until(),
        }
    }

    /// Remembers the thread of a conversation that has ended, unless the thread has moved on.
    pub(super) fn remember_closed_thread(&mut self, closed: InactiveThread) {
        let InactiveThread { inbox, thread, contact, .. } = &closed;
        if self.supports_level(level::SHARED_INBOX)
            && !self.erasures.has_contact(contact)
            && self.thread_conversation(inbox, thread).is_none()
            && self.inactive_thread(inbox, thread).is_none()
        {
            self.features.conversations.insert_inactive(closed);
        }
    }

    /// Returns the parameters of a contact that is routed like the latest one of `earlier`.
    pub(super) fn prepare_continuation(
        &self,
        earlier: &InactiveThread,
    ) -> Result<NewContact, Rejection> {
        let mut new = self.prepare_reopening(&earlier.inbox, &earlier.route)?;
        let skills =
            earlier.requirements.iter().filter(|it| self.skills.find(it.skill.as_str()).is_some());
        self.set_routing(&mut new, earlier.priority, skills.cloned().collect())?;
        Ok(new)
    }

    /// Adapts the contact that a message opens to its thread's previous contact. A pending thread
    /// keeps its routing, and an e-mail thread its customer if another participant has written.
    pub(super) fn inherit_parameters(&self, new: &mut NewContact, earlier: &InactiveThread) {
        let (mut attributes, before) = (new.attributes.clone(), &earlier.route.attributes);
        if customer(new.channel, &attributes) != customer(new.channel, before) {
            if new.channel == Channel::Email {
                attributes = before.clone();
            }
        } else if let (None, Some(name)) = (attributes.value("name"), before.value("name")) {
            attributes = attributes.with_appended("name", &name).unwrap_or(attributes);
        }
        if earlier.parking.is_some()
            && earlier.route.channel == new.channel
            && let Ok(pending) = self.prepare_continuation(earlier)
        {
            *new = NewContact { site: new.site, ..pending };
        }
        new.attributes = attributes;
    }

    /// Lets a new conversation take the place of `earlier`, and prefer its owner.
    pub(super) fn continue_thread(&mut self, slots: ConversationSlots, earlier: InactiveThread) {
        let state = &mut self.features.conversations;
        state.pending.remove(earlier.contact.as_str());
        state.closed.remove(earlier.contact.as_str());
        let contact = self.contacts.get(slots.contact);
        // A returning visitor starts a new request, and should not wait for a particular agent.
        if contact.channel == Channel::Chat {
            return;
        }
        let queue = self.queues.get(contact.queue);
        let owner = earlier.owner.filter(|id| {
            earlier.parking.is_some()
                || self.agent(id).is_some_and(|it| super::picking::is_member(it, queue.id()))
        });
        let clock = earlier
            .parking
            .map(|it| it.resume(contact.arrived.max(earlier.since), self.queue_calendar(queue)));
        let wait = if earlier.parking.is_some() && self.supports_level(level::WAITING_MESSAGES) {
            limits::ASSIGNED_WAIT_MAX
        } else {
            queue.config.preferred_wait
        };
        if let Some(owner) = owner.clone() {
            self.set_preferred_agent(slots.contact, owner, self.now().plus(wait));
        }
        for (_, id) in earlier.about.items(|_| true) {
            self.add_customer_id(slots.contact, id);
        }
        let conversation = self.features.conversations.live.get_mut(slots.conversation);
        conversation.continues = Some(earlier.contact);
        conversation.owner = owner;
        conversation.parked_until = earlier.parking.map(|parking| parking.until);
        conversation.clock = clock.or(conversation.clock);
    }
}
