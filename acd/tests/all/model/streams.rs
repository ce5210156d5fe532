//! Ingress streams, and the effect of their loss on contacts.

use acd::channel::Channel;
use acd::command::HeldContact;
use acd::event::{ContactEvent, Event, OfferEnd};
use acd::ids::{ContactId, NodeId, OfferToken, PrincipalId, SiteId};
use acd::limits;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::{Reply, Verdict};
use acd::roles::Role;
use acd::site::NodeRole;

use super::entities::Stage;
use super::sites::is_out_of_service;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn check_stream(&self, who: &PrincipalId, ingress: &PrincipalId) -> Result<(), Rejection> {
        if self.roles_of(who).contains(Role::Node) {
            return Ok(());
        }
        self.check_owner(who, ingress.as_str())
    }

    /// Returns whether `node` may host the agent sessions and ingress streams of `site`, which is
    /// lost or has only witnesses. The node must be at another site, and be a witness or at a site
    /// that is out of service.
    pub fn is_relay(&self, node: NodeId, site: &SiteId) -> bool {
        let Some(node) = self.nodes.get(&node) else { return false };
        let is_idle =
            node.role == NodeRole::Witness || is_out_of_service(self.sites[&node.site].state);
        let own = || self.nodes.values().filter(|own| own.site == *site);
        let has_only_witnesses = self.feature_level >= 5
            && own().next().is_some()
            && own().all(|own| own.role == NodeRole::Witness)
            && self.sites[site].drain.is_none();
        let needs_relay = self.can_be_relayed(site) || has_only_witnesses;
        is_idle && !node.leaving && node.site != *site && needs_relay
    }

    pub fn attach(&mut self, who: &PrincipalId, ingress: PrincipalId, node: NodeId) -> Outcome {
        self.check_stream(who, &ingress)?;
        let own = self.principals.get(&ingress).and_then(|known| known.site.as_ref());
        if !own.is_some_and(|own| self.is_relay(node, own)) {
            self.find_host(node)?;
        }
        let held = self.roles_of(&ingress);
        if !held.contains(Role::Ingress) && !held.contains(Role::Gateway) {
            return Err(unknown_object("ingress", ingress.as_str()));
        }
        let nodes = self.ingresses.entry(ingress.clone()).or_default();
        if nodes.insert(node) {
            let nodes = nodes.len() as u32;
            self.events.push(Event::IngressStreams { ingress: ingress.clone(), nodes });
            if nodes == 1 {
                self.resume_callbacks(&ingress);
            }
        }
        Ok(Reply::Done)
    }

    pub fn lose_stream(&mut self, ingress: &PrincipalId, node: NodeId) {
        let exists = self.principals.contains_key(ingress);
        let Some(nodes) = self.ingresses.get_mut(ingress) else { return };
        if !nodes.remove(&node) {
            return;
        }
        let left = nodes.len() as u32;
        self.events.push(Event::IngressStreams { ingress: ingress.clone(), nodes: left });
        if left > 0 {
            return;
        }
        if !exists {
            self.ingresses.remove(ingress);
        }
        for id in
            self.select_contacts(|c| c.ingress == *ingress && c.channel.needs_ingress(), |c| c.seq)
        {
            match self.c(&id).stage {
                Stage::Accepted if self.feature_level >= 3 => {}
                Stage::Queued => self.strand(&id),
                Stage::Offered | Stage::Accepted => {
                    self.end_offer(&id, OfferEnd::IngressLost);
                    self.strand(&id);
                }
                Stage::Connected | Stage::Held { .. } => self.orphan(&id),
                Stage::Scheduled { .. } | Stage::Stranded | Stage::WrapUp { .. } => {}
            }
        }
    }

    pub fn strand(&mut self, id: &ContactId) {
        let deadline = match self.c(id).queueing_channel() {
            Channel::Callback if self.feature_level >= 3 => {
                let longest = self.c(id).wait_deadline;
                let called_until = self.c(id).callback.unwrap_or_default().called_until;
                let left = self.attended_in(limits::CALLBACKS_LEFT_AFTER).max(called_until);
                if self.is_replaceable(&self.c(id).ingress) { left.min(longest) } else { longest }
            }
            Channel::Callback => self.attended_in(self.settings.stranded_callback_for),
            _ => self.attended_in(self.settings.stranded_for),
        };
        let contact = self.cm(id);
        contact.stage = Stage::Stranded;
        contact.deadline = Some(deadline);
        contact.review = None;
        self.emit_contact_event(id, ContactEvent::Stranded { deadline });
    }

    pub fn orphan(&mut self, id: &ContactId) {
        let sooner = self.attended_in(self.settings.orphan_after);
        let is_carried = self.has_live_ingress(id);
        let (version, contact) = (self.feature_level, self.cm(id));
        if !contact.is_talking() || contact.orphaned && version < 3 {
            return;
        }
        let before = contact.deadline.expect("a conversation has a deadline");
        let deadline = if is_carried { before } else { before.min(sooner) };
        if contact.orphaned && deadline == before {
            return;
        }
        let was_orphaned = contact.orphaned;
        (contact.orphaned, contact.deadline) = (true, Some(deadline));
        if !was_orphaned {
            self.emit_contact_event(id, ContactEvent::Orphaned { deadline });
        }
    }

    /// Returns whether contact `id` is a call whose ingress is still connected and will therefore
    /// report when the conversation ends.
    fn has_live_ingress(&self, id: &ContactId) -> bool {
        let contact = self.c(id);
        self.feature_level >= 3
            && contact.channel.needs_bridging()
            && !self.is_ingress_lost(&contact.ingress)
    }

    pub fn restore_orphan(&mut self, id: &ContactId) {
        let contact = self.c(id);
        let Some(with) = contact.with.as_ref().filter(|_| contact.orphaned) else { return };
        let agent_is_there = self.agents[&with.agent].works_at().is_some();
        let media_is_there =
            !contact.channel.needs_ingress() || !self.is_ingress_lost(&contact.ingress);
        let renewed = self.attended_in(self.queues[&contact.queue].config.handle_max);
        let sooner = self.attended_in(self.settings.orphan_after);
        if !agent_is_there && self.has_live_ingress(id) && self.c(id).is_talking() {
            let before = self.c(id).deadline.expect("a conversation has a deadline");
            if before <= sooner && before < renewed {
                self.cm(id).deadline = Some(renewed);
            }
        }
        if !agent_is_there || !media_is_there {
            return;
        }
        let contact = self.cm(id);
        contact.orphaned = false;
        if contact.is_talking() {
            contact.deadline = Some(renewed);
        }
        self.emit_contact_event(id, ContactEvent::Adopted);
    }

    pub fn reattach(&mut self, who: &PrincipalId, held: &[HeldContact]) -> Outcome {
        if held.len() > limits::REATTACH_CONTACTS_MAX {
            let max = limits::REATTACH_CONTACTS_MAX as u64;
            return Err(Rejection::LimitReached { what: "contacts in a re-attachment", max });
        }
        Ok(Reply::Verdicts(held.iter().map(|h| self.claim(who, &h.contact, h.token)).collect()))
    }

    pub fn on_ingress_seen(&mut self, ingress: &PrincipalId) {
        if self.is_ingress_lost(ingress) {
            self.ingresses.remove(ingress);
            self.resume_callbacks(ingress);
        }
    }

    /// Returns whether the customer may still be talking to the agent of the past offer `token`.
    /// This holds if the offer ended only because the connection was never confirmed (agent lost,
    /// ingress lost or bridge timeout) and the contact has not been transferred since.
    fn is_bridged_unreported(&self, id: &ContactId, token: Option<OfferToken>) -> bool {
        let past = &self.c(id).past_offers;
        let Some(at) = past.iter().position(|o| Some(o.token) == token) else { return false };
        let unsaid = [OfferEnd::AgentLost, OfferEnd::BridgeTimeout, OfferEnd::IngressLost];
        self.feature_level >= 3
            && unsaid.contains(&past[at].end)
            && past[at..].iter().all(|o| o.end != OfferEnd::Transferred)
    }

    fn claim(&mut self, who: &PrincipalId, id: &ContactId, token: Option<OfferToken>) -> Verdict {
        match self.check_contact_owner(who, id) {
            Err(_) => return Verdict::NotYours,
            Ok(false) if self.find_closed(id).is_some() => return Verdict::Closed,
            Ok(false) => return Verdict::Unknown,
            Ok(true) => {}
        }
        let is_connector = self.feature_level >= 3 && self.connector_site(who).is_some();
        let is_anothers = is_connector && self.c(id).ingress != *who;
        if !is_anothers {
            // A claim shows that the ingress is connected, regardless of the reported stream state.
            let ingress = self.c(id).ingress.clone();
            self.on_ingress_seen(&ingress);
        }
        if !self.contacts.contains_key(id) {
            return Verdict::Closed;
        }
        if self.c(id).queueing_channel() == Channel::Callback
            && self.is_bridged_unreported(id, token)
        {
            // The current owner must not call the customer again.
            self.close_before_answer(id, Ending::Orphaned, OfferEnd::Withdrawn);
        } else if is_anothers {
            return Verdict::NotYours;
        } else if self.c(id).stage == Stage::Stranded && self.is_bridged_unreported(id, token) {
            self.close_unanswered(id, Ending::Orphaned);
        } else if self.c(id).stage == Stage::Stranded {
            self.emit_contact_event(id, ContactEvent::Resumed);
            self.return_to_queue(id);
        } else if self.feature_level >= 5
            && matches!(self.c(id).stage, Stage::Queued | Stage::Offered | Stage::Accepted)
            && self.is_bridged_unreported(id, token)
        {
            self.close_before_answer(id, Ending::Orphaned, OfferEnd::Withdrawn);
        } else {
            self.restore_orphan(id);
        }
        match self.contacts.get(id) {
            None => Verdict::Closed,
            Some(contact) => {
                let with = contact.with.as_ref();
                with.map_or(Verdict::Waiting, |with| Verdict::WithAgent(with.token))
            }
        }
    }
}
