//! Calls that agents make to customers.
//!
//! Such a call is a contact that is accepted the moment it begins: nobody waits, and nobody is asked. It is with its
//! agent until it is over or passed on; then the customer is a caller like any other. Until then only counters of its
//! own know it.

use alloc::boxed::Box;

use super::Outcome;
use crate::agent::Agent;
use crate::centre::Centre;
use crate::channel::{Channel, Medium};
use crate::command::BridgeFailure;
use crate::config::{PhoneNumber, Priority, Requirements};
use crate::contact::{Contact, Engagement};
use crate::digest::Digest;
use crate::ids::{AgentId, ContactId, PrincipalId, QueueId, SessionEpoch, SiteId};
use crate::matching::{Choice, View, named, view};
use crate::metrics::OutgoingCounters;
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::table::Slot;
use crate::text::Attributes;

use super::enqueue::NewContact;
use super::outside_consultations::CALLED;

/// A request of an agent to call a customer.
pub(crate) struct Calling {
    pub(crate) agent: AgentId,
    pub(crate) epoch: Option<SessionEpoch>,
    pub(crate) contact: ContactId,
    pub(crate) queue: QueueId,
    pub(crate) number: PhoneNumber,
    pub(crate) attributes: Attributes,
}

impl Calling {
    /// Tells a repeat from another call with the same id.
    fn fingerprint(&self) -> u64 {
        let mut out = Digest::default();
        out.str("call").str(self.agent.as_str()).str(self.queue.as_str());
        out.str(self.number.as_str()).u64(self.attributes.hash());
        out.finish() as u64
    }
}

impl Centre {
    pub(crate) fn call_customer(&mut self, principal: &PrincipalId, asked: Calling) -> Outcome {
        self.check_owner(principal, asked.agent.as_str())?;
        let fingerprint = asked.fingerprint();
        if let Some(repeat) = self.repeated_enqueue(&asked.contact, fingerprint)? {
            return Ok(repeat);
        }
        let Calling { agent, epoch, contact: id, queue, number, attributes } = asked;
        let slot = match epoch {
            Some(epoch) => self.live_session_of(&agent, epoch)?,
            None => self.logged_in(&agent)?,
        };
        let queue = self.find_queue(&queue)?;
        let config = &self.queues.get(queue).config;
        if !config.channels.contains(Channel::Voice) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        let site = self.room_for_call(slot)?;
        let ingress = self.connector_at(self.sites.get(site).id().as_str(), principal)?;
        let number = self.number_in_full(Some(site), number);
        self.check_line_to(&number)?;
        self.check_room_for_contact()?;
        let attributes = attributes.behind(CALLED, number.as_str())?;
        // There must be room for the number once more, if the customer has to be called back later.
        attributes.behind("callback", number.as_str())?;
        let new = NewContact {
            id,
            channel: Channel::Outgoing,
            priority: Priority::default(),
            queue,
            site,
            ingress,
            requirements: Requirements::default(),
            attributes,
            fingerprint,
            effective: self.arrival_now(),
            consult_of: None,
        };
        let (contact, reply) = self.create_contact(new);
        self.count_outgoing(queue, slot, OutgoingCounters::call);
        self.comes_on_line(contact);
        let reason = named(slot, contact, view!(self));
        self.offer(contact, Choice { agent: slot, reason, site_memory: None });
        if let Some(with) = self.contacts.get(contact).stage.engagement() {
            // An offer is accepted in any state.
            let _ = self.accept(contact, with);
        }
        self.touch(slot);
        Ok(reply)
    }

    /// The site whose connector rings the phone of an agent who can take a call now, ready or not.
    fn room_for_call(&self, slot: Slot<Agent>) -> Result<Slot<crate::site::Site>, Rejection> {
        let agent = self.agents.get(slot);
        let works_at = self.agents.get(slot).live_session().map(|session| session.site);
        let Some(works_at) = works_at else {
            return Err(Rejection::StaleSession { agent: agent.id().as_str().into() });
        };
        let site = self.sites.get(works_at);
        if site.state.is_out() {
            let (site, state) = (site.id().as_str().into(), site.state.word());
            return Err(Rejection::WrongSiteState { site, state });
        }
        if !agent.has_room(Medium::Voice) {
            return Err(Rejection::AgentBusy { agent: agent.id().as_str().into() });
        }
        match agent.rings() {
            Some(phone) => self.find_site(&phone.site),
            None => Ok(works_at),
        }
    }

    /// The connector of a site: an attached front end there that also speaks for agents. If there are several, the
    /// one that asks, or else the first by name.
    pub(crate) fn connector_at(
        &self,
        site: &str,
        asks: &PrincipalId,
    ) -> Result<PrincipalId, Rejection> {
        let there = self.connectors().filter(|(_, at)| at.as_str() == site);
        let found = there.map(|(id, _)| id).min_by_key(|id| (*id != asks, *id));
        found.cloned().ok_or_else(|| Rejection::NoConnector { site: site.into() })
    }

    /// The connectors that are attached, each with its site.
    pub(crate) fn connectors(&self) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        let attached = self.ingresses.iter().filter(|(_, nodes)| !nodes.is_empty());
        attached.filter_map(|(id, _)| Some((id, self.site_of_connector(id)?)))
    }

    /// The connectors that were attached once and are not now, each with its site.
    pub fn gone_connectors(&self) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        let gone = self.ingresses.iter().filter(|(_, nodes)| nodes.is_empty());
        gone.filter_map(|(id, _)| Some((id, self.site_of_connector(id)?)))
    }

    /// The site of a connector, which is a front end that also speaks for agents; none: it is something else.
    pub fn site_of_connector(&self, id: &PrincipalId) -> Option<&SiteId> {
        let known = self.principals.by_key(id.as_str())?;
        let is_connector =
            known.roles.contains(Role::Ingress) && known.roles.contains(Role::Gateway);
        known.site.as_ref().filter(|_| is_connector)
    }

    /// Whether somebody is a connector of this site.
    pub(crate) fn is_connector_of(&self, id: &PrincipalId, site: &SiteId) -> bool {
        self.site_of_connector(id) == Some(site)
    }

    /// A call that came to nothing: there is no second try.
    pub(crate) fn end_call(
        &mut self,
        slot: Slot<Contact>,
        with: Engagement,
        why: Option<BridgeFailure>,
    ) {
        let unanswered = self.unanswered(slot);
        self.close(
            slot,
            match why {
                Some(BridgeFailure::CustomerNoAnswer) => Ending::NoAnswer,
                Some(BridgeFailure::CustomerBusy) => Ending::Busy,
                Some(BridgeFailure::CustomerWrongNumber) => Ending::WrongNumber,
                _ => Ending::Unreached,
            },
        );
        self.blame_agent(with.agent, unanswered, why);
    }

    pub(crate) fn count_outgoing(
        &mut self,
        queue: Slot<Queue>,
        agent: Slot<Agent>,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        let (now, settings) = (self.clocks.now, &self.settings);
        let of_queue = &mut self.queues.get_mut(queue).outgoing;
        let of_agent = &mut self.agents.get_mut(agent).outgoing;
        for block in [of_queue, of_agent] {
            block.get_or_insert_with(Box::default).count(now, settings, &add);
        }
    }
}
