//! The creation of a conversation's contact.

use alloc::format;

use super::{Conversation, ConversationRoute, ConversationSlots, INBOX_ATTRIBUTE, ThreadClock};
use crate::apply::contacts::admission::Admission;
use crate::apply::contacts::enqueue::NewContact;
use crate::apply::unknown_object;
use crate::channel::Channel;
use crate::codec::stored::malformed;
use crate::config::queue::normalise_requirements;
use crate::config::{Priority, Requirements};
use crate::contact::Contact;
use crate::event::OverflowCause;
use crate::ids::{ContactId, InboxId, PrincipalId, ThreadKey};
use crate::level;
use crate::record::{Outcome as Ending, RejectReason};
use crate::rejection::Rejection;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::Millis;

/// The ingress of all conversations. It never attaches a stream, so the loss of a gateway or site
/// strands none of them.
pub(super) const INGRESS: &str = "quorumcall.inbox";

impl Centre {
    /// Validates `route`, and returns the parameters of its contact.
    pub(super) fn prepare_conversation(
        &self,
        principal: &PrincipalId,
        inbox: &InboxId,
        route: &ConversationRoute,
    ) -> Result<NewContact, Rejection> {
        if route.channel.needs_bridging() {
            return Err(malformed("a conversation's channel is chat, email or message".into()));
        }
        self.check_ingress_scope(principal, &route.queue)?;
        let queue = self.find_queue(&route.queue)?;
        let config = &self.queues.get(queue).config;
        if !config.channels.contains(route.channel) {
            return Err(Rejection::ChannelNotTaken { queue: route.queue.as_str().into() });
        }
        self.check_contact_limit()?;
        let source = Attributes::default().with_appended(INBOX_ATTRIBUTE, inbox.as_str())?;
        let priority = Priority::default();
        let mut new = NewContact {
            id: self.unused_contact_id(inbox)?,
            channel: route.channel,
            priority,
            queue,
            site: self.conversation_site(principal).ok_or(Rejection::NoSite)?,
            ingress: PrincipalId::new(INGRESS)?,
            requirements: Requirements::default(),
            attributes: route.attributes.patched(&source)?,
            // Retries are recognised by their receipts instead.
            fingerprint: 0,
            effective_arrival: self
                .arrival_now()
                .saturating_sub_unsigned(config.head_start(priority).0),
            consult_of: None,
        };
        if self.supports_level(level::SHARED_INBOX) {
            self.set_routing(&mut new, route.priority, route.requirements.clone())?;
        }
        Ok(new)
    }

    /// Validates and sets the priority and skills of a new contact.
    pub(super) fn set_routing(
        &self,
        new: &mut NewContact,
        priority: Priority,
        requirements: Requirements,
    ) -> Result<(), Rejection> {
        if let Some(unknown) =
            requirements.iter().find(|it| self.skills.find(it.skill.as_str()).is_none())
        {
            return Err(unknown_object("skill", unknown.skill.as_str()));
        }
        let head_start = self.queues.get(new.queue).config.head_start(priority);
        new.effective_arrival = self.arrival_now().saturating_sub_unsigned(head_start.0);
        (new.priority, new.requirements) = (priority, normalise_requirements(requirements)?);
        Ok(())
    }

    /// Derives a contact id from the next sequence number, which even a recovery does not reuse.
    fn unused_contact_id(&self, inbox: &InboxId) -> Result<ContactId, Rejection> {
        let stem = format!("{inbox}.c{}", self.last_seq.0.saturating_add(1));
        let (mut id, mut attempt) = (ContactId::new(&stem)?, 0);
        // Other ingresses choose their ids freely.
        while self.contact(&id).is_some() || self.closed.find(&id).is_some() {
            attempt += 1;
            id = ContactId::new(&format!("{stem}.{attempt}"))?;
        }
        Ok(id)
    }

    /// Returns the site that local-first routing and reports use for the conversations that
    /// `principal` opens: its own site, or else the oldest site in service.
    pub(crate) fn conversation_site(&self, principal: &PrincipalId) -> Option<Slot<Site>> {
        let own = self.manual_principal(principal).and_then(|own| own.site.as_ref());
        self.sites.slots().min_by_key(|slot| {
            let site = self.sites.get(*slot);
            (Some(site.id()) != own, site.state.is_out(), site.seq)
        })
    }

    /// Creates and enqueues a conversation's contact. A chat that its queue does not admit is closed
    /// at once; the other channels wait regardless. The arrival is backdated by `waited`.
    pub(super) fn open_conversation(
        &mut self,
        mut new: NewContact,
        inbox: InboxId,
        thread: ThreadKey,
        waited: Millis,
    ) -> Result<ConversationSlots, RejectReason> {
        if let Some(earlier) = self.inactive_thread(&inbox, &thread) {
            self.inherit_parameters(&mut new, earlier);
        }
        let channel = new.channel;
        let admission = self.admit(new.queue, channel);
        new.effective_arrival = new.effective_arrival.saturating_sub_unsigned(waited.0);
        let age = core::mem::replace(&mut self.entry.late.age, waited);
        let (contact, _) = self.create_contact(new);
        self.entry.late.age = age;
        match admission {
            Admission::Admitted => {}
            Admission::Overflow(other, cause) => self.enter_queue(contact, other, cause),
            _ if channel != Channel::Chat => {}
            // A visitor has no number to call back.
            Admission::NotAdmitted(RejectReason::Full)
            | Admission::AsCallback(OverflowCause::Full) => {
                self.close_unanswered(contact, Ending::TurnedAwayFull);
                return Err(RejectReason::Full);
            }
            Admission::NotAdmitted(RejectReason::Closed) | Admission::AsCallback(_) => {
                self.close_unanswered(contact, Ending::TurnedAwayClosed);
                return Err(RejectReason::Closed);
            }
        }
        Ok(self.start_conversation(contact, inbox, thread))
    }

    /// Makes a new contact the open conversation of its thread, and enqueues it.
    pub(super) fn start_conversation(
        &mut self,
        contact: Slot<Contact>,
        inbox: InboxId,
        thread: ThreadKey,
    ) -> ConversationSlots {
        let Contact { id, channel, arrived, .. } = self.contacts.get(contact);
        let earlier = self.inactive_thread(&inbox, &thread).cloned();
        let mut new =
            Conversation::new(id.clone(), inbox.clone(), thread.clone(), self.entry.index);
        if self.supports_level(level::SHARED_INBOX) {
            new.clock = Some(ThreadClock::starting(*arrived));
            new.has_envelope = *channel == Channel::Email && self.is_mailbox(&inbox);
        }
        let state = &mut self.features.conversations;
        state.threads.insert((inbox, thread), id.clone());
        let slots = ConversationSlots { contact, conversation: state.live.insert(new) };
        if let Some(earlier) = earlier {
            self.continue_thread(slots, earlier);
        }
        self.start_waiting(contact);
        slots
    }
}
