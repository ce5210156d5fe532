//! Ingress streams: attachment, orphaning of contacts when the last stream is lost, and reclaiming
//! of live contacts.

use alloc::vec::Vec;

use crate::apply::{Outcome, unknown_object};
use crate::channel::Channel;
use crate::command::HeldContact;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, OfferEnd};
use crate::ids::{ContactId, NodeId, OfferToken, PrincipalId};
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::{Reply, Verdict};
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::AttendedTime;
use crate::{level, limits};

impl Centre {
    /// Checks that `principal` may report that the event stream of `ingress` has connected or
    /// disconnected. Only the ingress itself, a node or a gateway may.
    fn check_stream(
        &self,
        principal: &PrincipalId,
        ingress: &PrincipalId,
    ) -> Result<(), Rejection> {
        if self.has_any_role(principal, Roles::of(&[Role::Node])) {
            return Ok(());
        }
        self.check_owner(principal, ingress.as_str())
    }

    pub(super) fn attach(
        &mut self,
        principal: &PrincipalId,
        ingress: PrincipalId,
        node: NodeId,
    ) -> Outcome {
        self.check_stream(principal, &ingress)?;
        if !self.site_of_principal(&ingress).is_some_and(|site| self.relays_streams(node, site)) {
            self.find_host_site(node)?;
        }
        if !self.has_any_role(&ingress, Roles::of(&[Role::Ingress, Role::Gateway])) {
            return Err(unknown_object("ingress", ingress.as_str()));
        }
        self.record_island_ingress(&ingress);
        let nodes = self.ingresses.entry(ingress.clone()).or_default();
        if let Err(at) = nodes.binary_search(&node) {
            nodes.insert(at, node);
            let nodes = nodes.len() as u32;
            self.events.push(Event::IngressStreams { ingress: ingress.clone(), nodes });
            if nodes == 1 {
                self.resume_callbacks(&ingress);
            }
        }
        Ok(Reply::Done)
    }

    pub(super) fn detach(
        &mut self,
        principal: &PrincipalId,
        ingress: PrincipalId,
        node: NodeId,
    ) -> Outcome {
        self.check_stream(principal, &ingress)?;
        self.on_stream_lost(&ingress, node);
        Ok(Reply::Done)
    }

    /// Records that `ingress` has lost its event stream to `node`. If that was its last stream, its
    /// waiting contacts are stranded (not offered until it reconnects) and its conversations are
    /// marked as orphans.
    pub(crate) fn on_stream_lost(&mut self, ingress: &PrincipalId, node: NodeId) {
        let Some(nodes) = self.ingresses.get_mut(ingress) else {
            return;
        };
        let Ok(at) = nodes.binary_search(&node) else {
            return;
        };
        nodes.remove(at);
        let left = nodes.len() as u32;
        self.events.push(Event::IngressStreams { ingress: ingress.clone(), nodes: left });
        if left > 0 {
            return;
        }
        if self.principals.find(ingress.as_str()).is_none() {
            self.ingresses.remove(ingress); // The principal was deleted, so it cannot reconnect.
        }
        self.extend_rescue(ingress);
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().collect();
        contacts.retain(|slot| {
            let contact = self.contacts.get(*slot);
            contact.ingress == *ingress && contact.channel.needs_ingress()
        });
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).seq);
        for &slot in &contacts {
            match self.contacts.get(slot).stage {
                // The call may already be connected, so the ingress has until the connect deadline
                // to return.
                Stage::Accepted { .. } if self.supports_level(level::INGRESS_FAILOVER) => {}
                Stage::Queued => {
                    self.stop_waiting(slot);
                    self.strand(slot);
                }
                Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                    self.end_offer(slot, with, OfferEnd::IngressLost);
                    self.strand(slot);
                }
                Stage::Connected { .. } | Stage::Held { .. } => self.orphan(slot),
                Stage::Scheduled { .. } | Stage::Stranded { .. } | Stage::WrapUp { .. } => {}
            }
        }
        contacts.into_iter().for_each(|slot| self.on_call_interrupted(slot));
        self.strand_registered_callers(ingress);
        self.orphan_running_records(ingress);
    }

    /// Strands a dequeued contact whose ingress is disconnected: the contact keeps its queue
    /// position but is not offered.
    ///
    /// A callback survives however long its ingress is away, and another connector may take it
    /// over.
    pub(crate) fn strand(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let deadline = match contact.waits_as() {
            Channel::Callback if self.supports_level(level::INGRESS_FAILOVER) => {
                self.reserved_until(contact)
            }
            Channel::Callback => self.attended_time_after(self.settings.stranded_callback_for),
            _ => self.attended_time_after(self.settings.stranded_for),
        };
        self.contacts.get_mut(slot).stage = Stage::Stranded { deadline };
        self.mark_kept_for_island(slot);
        self.emit_contact_event(slot, ContactEvent::Stranded { deadline });
        self.schedule_automatic_rescue(slot);
    }

    /// Marks a conversation whose agent or ingress is gone as an orphan, which continues for a
    /// limited time.
    ///
    /// If a live ingress carries the call, the deadline is not shortened: the ingress reports the
    /// end, and a lost desktop must not drop the call.
    pub(crate) fn orphan(&mut self, slot: Slot<Contact>) {
        let sooner = self.attended_time_after(self.orphan_timeout(slot));
        let (is_carried, is_renewed) =
            (self.has_live_ingress(slot), self.supports_level(level::AGENT_PHONES));
        let contact = self.contacts.get_mut(slot);
        let (Stage::Connected { deadline, .. } | Stage::Held { deadline, .. }) = &mut contact.stage
        else {
            return;
        };
        let next = if is_carried { *deadline } else { sooner.min(*deadline) };
        // The ingress may be lost after the agent.
        if contact.orphaned && (!is_renewed || next == *deadline) {
            return;
        }
        *deadline = next;
        if !core::mem::replace(&mut contact.orphaned, true) {
            self.emit_contact_event(slot, ContactEvent::Orphaned { deadline: next });
        }
    }

    /// Returns whether the ingress that carries the contact's conversation is connected.
    fn has_live_ingress(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        self.supports_level(level::AGENT_PHONES)
            && contact.channel.needs_bridging()
            && !self.is_ingress_detached(&contact.ingress)
    }

    /// Extends the deadline of an orphaned conversation whose ingress has reconnected but whose
    /// agent has not.
    fn extend_orphan_deadline(&mut self, slot: Slot<Contact>, renewed: AttendedTime) {
        let sooner = self.attended_time_after(self.settings.orphan_after);
        if !self.has_live_ingress(slot) {
            return;
        }
        if let Stage::Connected { deadline, .. } | Stage::Held { deadline, .. } =
            &mut self.contacts.get_mut(slot).stage
            && *deadline <= sooner
            && *deadline < renewed
        {
            *deadline = renewed;
        }
    }

    /// Returns whether a disconnected ingress may still report that `contact` has ended.
    pub fn awaits_ingress(&self, contact: &Contact) -> bool {
        if matches!(contact.stage, Stage::Stranded { .. }) {
            // A connected ingress has reported the call as lost; only its position is kept.
            return self.streams_of(&contact.ingress).is_empty();
        }
        let Some(with) = contact.stage.engagement().filter(|_| contact.orphaned) else {
            return false;
        };
        // With its agent present, a conversation stays orphaned until its ingress claims it.
        contact.channel.needs_ingress()
            && (self.is_ingress_detached(&contact.ingress)
                || self.agents.get(with.agent).live_session().is_some())
    }

    /// Restores an orphaned conversation once its agent and ingress are both back.
    pub(crate) fn restore_orphan(&mut self, slot: Slot<Contact>) {
        let contact = self.contacts.get(slot);
        let Some(with) = contact.stage.engagement().filter(|_| contact.orphaned) else {
            return;
        };
        let agent_is_there = self.agents.get(with.agent).live_session().is_some();
        let media_is_there =
            !contact.channel.needs_ingress() || !self.is_ingress_detached(&contact.ingress);
        if !media_is_there {
            return;
        }
        let longest = self.queues.get(contact.queue).config.handle_max;
        let renewed = self.attended_time_after(longest);
        if !agent_is_there {
            return self.extend_orphan_deadline(slot, renewed);
        }
        let contact = self.contacts.get_mut(slot);
        contact.orphaned = false;
        if let Stage::Connected { deadline, .. } | Stage::Held { deadline, .. } = &mut contact.stage
        {
            *deadline = renewed;
        }
        self.emit_contact_event(slot, ContactEvent::Adopted);
    }

    /// Handles a reconnected ingress's list of the contacts that it still carries, and replies with
    /// each contact's status, such as waiting, with an agent or closed. Contacts that were stranded
    /// by the disconnection are requeued unless the customer is already talking to an agent.
    pub(super) fn reattach(&mut self, principal: &PrincipalId, held: &[HeldContact]) -> Outcome {
        if held.len() > limits::REATTACH_CONTACTS_MAX {
            let max = limits::REATTACH_CONTACTS_MAX as u64;
            return Err(Rejection::LimitReached { what: "contacts in a re-attachment", max });
        }
        let mut verdicts = Vec::with_capacity(held.len());
        for HeldContact { contact, token } in held {
            verdicts.push(self.claim(principal, contact, *token));
        }
        Ok(Reply::Verdicts(verdicts))
    }

    /// Treats an ingress as connected because it has sent a command, even if it has no event stream
    /// to any node.
    pub(crate) fn mark_ingress_live(&mut self, ingress: &PrincipalId) {
        self.record_island_ingress(ingress);
        if self.is_ingress_detached(ingress) {
            self.ingresses.remove(ingress);
            self.resume_callbacks(ingress);
        }
    }

    fn claim(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        token: Option<OfferToken>,
    ) -> Verdict {
        let found = self.find_own_contact(principal, id);
        let was_rescued = matches!(found, Ok(Some(slot)) if self.cancel_rescue(slot, principal));
        if token.is_some() {
            self.confirm_running_record(principal, id);
        }
        if token.is_some() && found.is_ok() {
            self.note_surviving_conversation(id, principal);
        }
        let slot = match found {
            Err(_) => return Verdict::NotYours,
            Ok(None) if self.closed.find(id).is_some() => return Verdict::Closed,
            Ok(None) => return Verdict::Unknown,
            // Another connector has taken over the call.
            Ok(Some(slot)) if self.is_foreign_contact(slot, principal) => {
                return match self.close_if_reached(slot, token) {
                    true => Verdict::Closed,
                    false => Verdict::NotYours,
                };
            }
            Ok(Some(slot)) => slot,
        };
        // A claim proves that the ingress is live, even if no stream was reported.
        let ingress = self.contacts.get(slot).ingress.clone();
        self.mark_ingress_live(&ingress);
        if self.contacts.try_get(slot).is_none() || self.close_if_reached(slot, token) {
            return Verdict::Closed;
        }
        self.withdraw_unbridged_remote_offer(slot, token);
        if self.contacts.try_get(slot).is_none() {
            return Verdict::Closed;
        }
        match self.contacts.get(slot).stage {
            // The customer must not be offered to another agent.
            Stage::Stranded { .. } if self.has_unreported_conversation(slot, token) => {
                if let Some(token) = token.filter(|_| was_rescued)
                    && self.restore_conversation(slot, token)
                {
                    return Verdict::WithAgent(token);
                }
                self.close_unanswered(slot, Ending::Orphaned);
                Verdict::Closed
            }
            // A partition may end before a node at another site notices its dead stream, in which
            // case the contact was requeued instead of stranded.
            Stage::Queued | Stage::Offered { .. } | Stage::Accepted { .. }
                if self.supports_level(level::UNREPORTED_BRIDGES)
                    && self.has_unreported_conversation(slot, token) =>
            {
                self.close_before_answer(slot, Ending::Orphaned, OfferEnd::Withdrawn);
                Verdict::Closed
            }
            Stage::Stranded { .. } => {
                self.emit_contact_event(slot, ContactEvent::Resumed);
                self.return_to_queue(slot);
                // Its maximum wait may have expired in the meantime.
                if self.contacts.find(id.as_str()).is_some() {
                    Verdict::Waiting
                } else {
                    Verdict::Closed
                }
            }
            Stage::Queued | Stage::Scheduled { .. } => Verdict::Waiting,
            stage => {
                self.restore_orphan(slot);
                self.repeat_parallel_rings(slot);
                stage.engagement().map_or(Verdict::Waiting, |with| Verdict::WithAgent(with.token))
            }
        }
    }

    /// Closes a callback if its customer turns out to have been reached under offer `token`, which
    /// the cluster had already ended, so that the customer is not called again. Returns whether the
    /// callback was closed.
    fn close_if_reached(&mut self, slot: Slot<Contact>, token: Option<OfferToken>) -> bool {
        let is_reached =
            self.is_pending_callback(slot) && self.has_unreported_conversation(slot, token);
        if is_reached {
            self.close_before_answer(slot, Ending::Orphaned, OfferEnd::Withdrawn);
        }
        is_reached
    }

    /// Returns whether an ingress that still carries the contact under offer `token` has bridged
    /// the customer to an agent, although the cluster has ended that offer.
    ///
    /// This happens if the connect timeout or the agent's session expired while the ingress could
    /// not report the bridge, or if a restore has lost the offer. Returns `false` if the contact
    /// has been transferred since, because it is then really waiting.
    fn has_unreported_conversation(&self, slot: Slot<Contact>, token: Option<OfferToken>) -> bool {
        use OfferEnd as E;
        let contact = self.contacts.get(slot);
        if token.is_some_and(|token| self.is_offer_after_backup(contact, token)) {
            return true;
        }
        let past = contact.past_offers.iter().rev();
        let mut since = past.take_while(|past| past.end != E::Transferred);
        let is_unheard = |end: E| matches!(end, E::AgentLost | E::BridgeTimeout | E::IngressLost);
        self.supports_level(level::INGRESS_FAILOVER)
            && since.any(|past| Some(past.token) == token && is_unheard(past.end))
    }
}
