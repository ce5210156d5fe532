//! Conversations that an agent takes without an offer: from a list, or by writing first.
//!
//! Both commands reply with the contact and its last sequence number.

use alloc::format;

use super::recipients::check_address;
use super::{Conversation, ConversationRoute, ConversationSlots, InactiveThread};
use crate::agent::Agent;
use crate::apply::{Outcome, unknown_object};
use crate::board::Board;
use crate::channel::Channel;
use crate::codec::stored::malformed;
use crate::config::Requirement;
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::ids::{AgentId, ContactId, InboxId, PrincipalId, QueueId, ThreadKey};
use crate::level;
use crate::queue::Queue;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, MatchView, named, view};
use crate::table::Slot;
use crate::text::{Attributes, Label};

pub(super) fn is_member(agent: &Agent, queue: &QueueId) -> bool {
    agent.queues().iter().any(|served| served.queue == *queue)
}

fn has_skills(agent: &Agent, needed: &[Requirement]) -> bool {
    needed.iter().all(|it| {
        agent.skills().iter().any(|(skill, level)| *skill == it.skill && *level >= it.level)
    })
}

impl InactiveThread {
    /// Returns whether `agent` may read and take the thread: as its owner, or as a qualified member
    /// of its queue if it has no owner or the queue `allows_picking`.
    pub fn is_open_to(&self, agent: &Agent, allows_picking: bool) -> bool {
        self.owner.as_ref() == Some(agent.id())
            || (allows_picking || self.owner.is_none())
                && is_member(agent, &self.route.queue)
                && has_skills(agent, &self.requirements)
    }
}

impl Conversation {
    /// Returns whether `agent` may read and take the conversation while its `contact` waits in
    /// `queue`: as its owner, or as a qualified member of a queue that allows picking.
    pub fn is_open_to(&self, agent: &Agent, contact: &Contact, queue: &Queue) -> bool {
        let step = queue.config.steps.get(usize::from(contact.step));
        let is_qualified = || {
            is_member(agent, queue.id())
                && has_skills(agent, &contact.requirements)
                && step.is_none_or(|step| has_skills(agent, &step.skills))
        };
        matches!(contact.stage, Stage::Queued | Stage::Offered { .. })
            && (self.owner.as_ref() == Some(agent.id()) || queue.options.pick && is_qualified())
    }
}

impl Board {
    /// Iterates over the queues that allow picking.
    pub fn picking_queues(&self) -> impl Iterator<Item = &QueueId> {
        self.queues.iter().filter(|queue| queue.options.pick).map(Queue::id)
    }
}

impl Centre {
    /// Returns whether `agent` may take the waiting, pending or closed conversation of contact `id`.
    pub fn can_pick(&self, agent: &Agent, id: &ContactId) -> bool {
        match self.contact(id).zip(self.conversation(id)) {
            Some((contact, live)) => {
                live.is_open_to(agent, contact, self.queues.get(contact.queue))
            }
            None => self.inactive_contact(id).is_some_and(|thread| {
                let queue = self.queues.by_key(thread.route.queue.as_str());
                thread.is_open_to(agent, queue.is_some_and(|queue| queue.options.pick))
            }),
        }
    }

    /// Checks that an agent is online, and has capacity for a contact. They need not be ready.
    pub(super) fn check_can_take(
        &self,
        agent: Slot<Agent>,
        channel: Channel,
    ) -> Result<(), Rejection> {
        let agent = self.agents.get(agent);
        if !agent.live_session().is_some_and(|session| self.session_takes_offers(session)) {
            return Err(malformed(
                "go online in the agent workspace, at a site in service, to take a conversation"
                    .into(),
            ));
        }
        match agent.has_capacity(channel.medium()) {
            true => Ok(()),
            false => Err(Rejection::AgentBusy { agent: agent.id().as_str().into() }),
        }
    }

    /// Connects a queued conversation to an agent who can take it.
    pub(super) fn connect_conversation(
        &mut self,
        slots: ConversationSlots,
        agent: Slot<Agent>,
    ) -> Outcome {
        let mut reason = named(agent, slots.contact, view!(self));
        reason.preferred = false;
        self.offer(slots.contact, AgentSelection { agent, reason, site_state: None });
        self.touch(agent);
        self.accept_conversation(slots)
    }

    /// Connects a new contact to the agent who opened it. No customer has waited for that answer.
    fn connect_initiator(&mut self, slots: ConversationSlots, agent: Slot<Agent>) -> Outcome {
        if self.supports_level(level::AGENT_INITIATED) {
            let event = HistoryEvent::Plain(SimpleEvent::AgentInitiated);
            self.append_history(slots.contact, None, event);
        }
        self.connect_conversation(slots, agent)
    }

    fn accept_conversation(&mut self, slots: ConversationSlots) -> Outcome {
        if let Some(with) = self.contacts.get(slots.contact).stage.engagement() {
            self.accept(slots.contact, with)?;
        }
        let conversation = self.features.conversations.live.get(slots.conversation);
        Ok(Reply::Posted { contact: conversation.contact.clone(), seq: conversation.last_seq })
    }

    /// Finds a conversation among the work of `agent`.
    fn find_in_work(
        &self,
        agent: Slot<Agent>,
        is_wanted: impl Fn(&Conversation) -> bool,
    ) -> Option<ConversationSlots> {
        let mut work = self.agents.get(agent).work.iter().map(|slot| &self.contacts.get(*slot).id);
        self.conversation_slots(work.find(|id| self.conversation(id).is_some_and(&is_wanted))?)
    }

    pub(super) fn pick(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let live = self.find_contact(id).and_then(|_| self.conversation_slots(id));
        let agent = self.find_agent(&AgentId::new(principal.as_str())?)?;
        // A retry, or an offer to the same agent.
        if let Some(own) =
            self.find_in_work(agent, |it| it.contact == *id || it.continues.as_ref() == Some(id))
        {
            return self.accept_conversation(own);
        }
        if !self.can_pick(self.agents.get(agent), id) {
            return Err(Rejection::ConversationTaken { contact: id.clone() });
        }
        let Some(slots) = live else { return self.reopen_for(agent, id) };
        let Contact { channel, stage, .. } = *self.contacts.get(slots.contact);
        self.check_can_take(agent, channel)?;
        if let Some(with) = stage.engagement() {
            self.end_offer(slots.contact, with, OfferEnd::Withdrawn);
        }
        self.connect_conversation(slots, agent)
    }

    /// Continues the pending or closed thread of contact `id` with `agent`.
    fn reopen_for(&mut self, agent: Slot<Agent>, id: &ContactId) -> Outcome {
        let earlier = self.inactive_contact(id).ok_or_else(|| self.closed_or_unknown(id))?.clone();
        self.check_can_take(agent, earlier.route.channel)?;
        let contact = self.create_contact(self.prepare_continuation(&earlier)?).0;
        let slots = self.start_conversation(contact, earlier.inbox, earlier.thread);
        let conversation = self.features.conversations.live.get_mut(slots.conversation);
        conversation.continues = Some(earlier.contact);
        // The visitor reads the replies on their return.
        conversation.customer_left = earlier.route.channel == Channel::Chat;
        if earlier.parking.is_none() {
            conversation.mark_outbound();
        }
        self.connect_initiator(slots, agent)
    }

    pub(super) fn start_mail(
        &mut self,
        principal: &PrincipalId,
        id: &Label,
        inbox: InboxId,
        queue: QueueId,
        to: &Label,
    ) -> Outcome {
        let agent = self.find_agent(&AgentId::new(principal.as_str())?)?;
        // The cluster derives the key, so that an agent cannot name an existing thread.
        self.digest.clear();
        let key = self.digest.str(principal.as_str()).str(id.as_str()).str(to.as_str()).finish();
        let thread = ThreadKey::new(&format!("{key:032x}"))?;
        let live = self.thread_conversation(&inbox, &thread).map(|it| &it.contact);
        if let Some(contact) =
            live.or_else(|| self.inactive_thread(&inbox, &thread).map(|it| &it.contact))
        {
            return Ok(Reply::Posted { contact: contact.clone(), seq: 0 }); // A retry.
        }
        check_address(to.as_str())?;
        if !self.is_mailbox(&inbox) {
            return Err(unknown_object("inbox", inbox.as_str()));
        }
        if !is_member(self.agents.get(agent), &queue) {
            return Err(Rejection::OutOfScope { principal: principal.as_str().into() });
        }
        self.check_can_take(agent, Channel::Email)?;
        let attributes = Attributes::default().with_appended("from", to.as_str())?;
        let route = ConversationRoute::new(queue, Channel::Email, attributes);
        let ingress = PrincipalId::new(super::opening::INGRESS)?;
        let contact = self.create_contact(self.prepare_conversation(&ingress, &inbox, &route)?).0;
        let slots = self.start_conversation(contact, inbox, thread);
        self.features.conversations.live.get_mut(slots.conversation).mark_outbound();
        self.connect_initiator(slots, agent)
    }
}
