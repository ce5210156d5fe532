//! Outbound calls from agents to customers.
//!
//! An outbound call is a contact that is accepted on creation, with no wait and no offer to answer.
//! It stays with its agent and appears only in the outbound counters until it ends or is
//! transferred. After a transfer the customer is treated like any other caller.

use alloc::boxed::Box;

use crate::agent::Agent;
use crate::apply::Outcome;
use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::channel::{Channel, Medium};
use crate::collections::digest::Digest;
use crate::command::BridgeFailure;
use crate::config::{PhoneNumber, Priority, Requirements};
use crate::contact::{Contact, Engagement};
use crate::ids::{AgentId, ContactId, PrincipalId, QueueId, SessionEpoch, SiteId};
use crate::metrics::OutgoingCounters;
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, MatchView, named, view};
use crate::table::Slot;
use crate::text::Attributes;

use crate::apply::contacts::enqueue::NewContact;

/// An agent's request to call a customer.
pub(crate) struct OutboundCallRequest {
    pub(crate) agent: AgentId,
    pub(crate) epoch: Option<SessionEpoch>,
    pub(crate) contact: ContactId,
    pub(crate) queue: QueueId,
    pub(crate) number: PhoneNumber,
    pub(crate) attributes: Attributes,
}

impl OutboundCallRequest {
    /// Computes the fingerprint that distinguishes a retry of this request from a different
    /// outbound call with the same contact id.
    fn fingerprint(&self) -> u64 {
        let mut out = Digest::default();
        out.str("call").str(self.agent.as_str()).str(self.queue.as_str());
        out.str(self.number.as_str()).u64(self.attributes.hash());
        out.finish() as u64
    }
}

impl Centre {
    pub(crate) fn place_outbound_call(
        &mut self,
        principal: &PrincipalId,
        request: OutboundCallRequest,
    ) -> Outcome {
        self.check_owner(principal, request.agent.as_str())?;
        let fingerprint = request.fingerprint();
        if let Some(repeat) = self.enqueue_retry_reply(&request.contact, fingerprint)? {
            return Ok(repeat);
        }
        let OutboundCallRequest { agent, epoch, contact: id, queue, number, attributes } = request;
        let slot = match epoch {
            Some(epoch) => self.live_session_of(&agent, epoch)?,
            None => self.find_logged_in(&agent)?,
        };
        let queue = self.find_queue(&queue)?;
        let config = &self.queues.get(queue).config;
        if !config.channels.contains(Channel::Voice) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        let site = self.check_agent_can_call(slot)?;
        let ingress = self.connector_at(self.sites.get(site).id().as_str(), principal)?;
        let number = self.normalise_site_number(Some(site), number);
        // A call dialled on a phone is already on its PBX, and a short number means something else elsewhere.
        let can_move = ingress != *principal && number.as_str().starts_with('+');
        let (ingress, site) =
            self.alternative_trunk(&ingress).filter(|_| can_move).unwrap_or((ingress, site));
        self.check_do_not_call(number.as_str())?;
        self.check_customer_free(&number)?;
        self.check_contact_limit()?;
        // A connector's own knowledge of its trunk is newer than its report.
        if ingress != *principal && self.is_trunk_full(&ingress) {
            return Err(Rejection::TrunkFull);
        }
        let attributes = attributes.with_prepended(DIALLED_ATTRIBUTE, number.as_str())?;
        // Leave room for a second copy of the number in case the call becomes a callback.
        attributes.with_prepended("callback", number.as_str())?;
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
            effective_arrival: self.arrival_now(),
            consult_of: None,
        };
        let (contact, reply) = self.create_contact(new);
        self.count_outbound(queue, slot, OutgoingCounters::count_call);
        self.on_customer_connected(contact);
        let reason = named(slot, contact, view!(self));
        self.offer(contact, AgentSelection { agent: slot, reason, site_state: None });
        if let Some(with) = self.contacts.get(contact).stage.engagement() {
            // Accepting never fails.
            let _ = self.accept(contact, with);
        }
        self.touch(slot);
        Ok(reply)
    }

    /// Checks that an agent can place an outbound call now, whether or not they are ready. Returns
    /// the site whose connector rings the agent's phone.
    fn check_agent_can_call(
        &self,
        slot: Slot<Agent>,
    ) -> Result<Slot<crate::site::Site>, Rejection> {
        let agent = self.agents.get(slot);
        let Some(session) = agent.live_session() else {
            return Err(Rejection::StaleSession { agent: agent.id().as_str().into() });
        };
        let (works_at, host) = (session.site, self.sites.get(session.host));
        let pbx = || match agent.effective_phone() {
            Some(phone) => self.site(&phone.site),
            None => Some(self.sites.get(works_at)),
        };
        let out_of_service = Some(self.sites.get(works_at))
            .filter(|site| site.is_off_duty())
            .or(Some(host).filter(|site| site.state.is_out()))
            .or_else(|| agent.is_phone_drained.then(pbx).flatten());
        if let Some(site) = out_of_service {
            let (site, state) = (site.id().as_str().into(), site.state.word());
            return Err(Rejection::WrongSiteState { site, state });
        }
        if agent.is_softphone_missing() {
            return Err(Rejection::InvalidConfig {
                what: "the softphone is not connected; open the web app and allow the microphone",
            });
        }
        if !agent.has_capacity(Medium::Voice) && !self.can_call_from_conversation(agent) {
            return Err(Rejection::AgentBusy { agent: agent.id().as_str().into() });
        }
        match agent.effective_phone() {
            Some(phone) => self.find_site(&phone.site),
            None => Ok(works_at),
        }
    }

    /// Returns a connector of `site` that is connected to the cluster: `preferred` if it is one,
    /// otherwise the one with the lowest id. Fails if there is none.
    pub(crate) fn connector_at(
        &self,
        site: &str,
        preferred: &PrincipalId,
    ) -> Result<PrincipalId, Rejection> {
        let at_site = self.connectors().filter(|(_, at)| at.as_str() == site);
        let found = at_site.map(|(id, _)| id).min_by_key(|id| (*id != preferred, *id));
        found.cloned().ok_or_else(|| Rejection::NoConnector { site: site.into() })
    }

    /// Returns the Asterisk connectors that are connected to the cluster, each with its site.
    pub fn connectors(&self) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        let attached = self.ingresses.iter().filter(|(_, nodes)| !nodes.is_empty());
        attached.filter_map(|(id, _)| Some((id, self.site_of_connector(id)?)))
    }

    /// Returns the Asterisk connectors that were connected to the cluster but no longer are, each
    /// with its site.
    #[doc(alias = "detached_connectors")]
    pub fn gone_connectors(&self) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        let gone = self.ingresses.iter().filter(|(_, nodes)| nodes.is_empty());
        gone.filter_map(|(id, _)| Some((id, self.site_of_connector(id)?)))
    }

    /// Returns the site of principal `id` if it is a connector: an ingress for a PBX, which also
    /// has the gateway role so that it can act for agents. Returns `None` for any other principal.
    pub fn site_of_connector(&self, id: &PrincipalId) -> Option<&SiteId> {
        let principal = self.principals.by_key(id.as_str())?;
        let is_connector =
            principal.roles.contains(Role::Ingress) && principal.roles.contains(Role::Gateway);
        principal.site.as_ref().filter(|_| is_connector)
    }

    /// Returns whether `id` is a connector of `site`.
    pub(crate) fn is_connector_of(&self, id: &PrincipalId, site: &SiteId) -> bool {
        self.site_of_connector(id) == Some(site)
    }

    /// Closes a failed outbound call without retrying it.
    pub(crate) fn close_failed_outbound(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        cause: Option<BridgeFailure>,
    ) {
        let unanswered = self.missed_offer(slot);
        self.on_campaign_call_failure(slot, cause);
        self.close(slot, failed_outcome(cause));
        self.suspend_agent_offers(engagement.agent, unanswered, cause);
    }

    pub(crate) fn count_outbound(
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

/// Returns the outcome of an outbound call that failed for `cause`.
pub(crate) fn failed_outcome(cause: Option<BridgeFailure>) -> Ending {
    match cause {
        Some(BridgeFailure::CustomerNoAnswer) => Ending::NoAnswer,
        Some(BridgeFailure::CustomerBusy) => Ending::Busy,
        Some(BridgeFailure::CustomerWrongNumber) => Ending::WrongNumber,
        _ => Ending::Unreached,
    }
}
