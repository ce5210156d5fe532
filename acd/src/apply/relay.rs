//! Relayed sessions and streams (feature level 5).
//!
//! In a partial partition, a lost site may reach the quorum only through a witness or through a
//! site that is out of service. Such a node then relays for the lost site. A relayed session
//! belongs to the lost site rather than the node's, so its agent is offered only the lost site's
//! contacts and does not hold up a drain of the node's site.
//!
//! A site whose nodes are all witnesses cannot host its own sessions, so it may need a relay even
//! while it is in service.

use crate::agent::{Agent, Session};
use crate::ids::{NodeId, PrincipalId, SiteId};
use crate::level;
use crate::site::{NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    /// Returns whether `node` accepts the event streams of ingresses at `site` on that site's
    /// behalf during a partial partition. This requires that `site` is undrained, and either lost
    /// or without nodes other than witnesses. The node must be at another site, and be a witness or
    /// at a site that is out of service.
    pub fn relays_streams(&self, node: NodeId, site: &SiteId) -> bool {
        let Some(relay) = self.nodes.get(&node).filter(|relay| !relay.leaving) else {
            return false;
        };
        let host = self.sites.get(relay.site);
        (relay.role == NodeRole::Witness || host.state.is_out())
            && host.id() != site
            && self.sites.find(site.as_str()).is_some_and(|site| self.may_need_relay(site))
    }

    /// Returns whether a site is undrained and has no node that could serve its agents.
    fn may_need_relay(&self, slot: Slot<Site>) -> bool {
        let site = self.sites.get(slot);
        let nodes = || self.nodes.values().filter(|node| node.site == slot);
        let has_only_witnesses =
            nodes().next().is_some() && nodes().all(|node| node.role == NodeRole::Witness);
        site.can_be_relayed(self.feature_level)
            || has_only_witnesses && site.drain.is_none() && self.supports_level(level::RELAYS)
    }

    /// Returns whether `node` hosts agent sessions on behalf of `site` during a
    /// partial partition.
    ///
    /// The node must be relaying the site's ingress streams (`Self::relays_streams`), and one of
    /// the site's connectors must be connected, which shows that the site is partitioned rather
    /// than down. The agents of a site that is down work elsewhere.
    pub fn relays_sessions(&self, node: NodeId, site: &SiteId) -> bool {
        let mut attached = self.ingresses.iter().filter(|(_, nodes)| !nodes.is_empty());
        self.relays_streams(node, site) && attached.any(|(id, _)| self.is_connector_of(id, site))
    }

    /// Returns the site on whose behalf `node` would host an agent's new session, or `None`
    /// for an ordinary login.
    ///
    /// The agent is taken to work at the site of the `principal` that logs them in, or else at
    /// their phone's site, or else at their home site.
    pub(super) fn relayed_site(
        &self,
        principal: &PrincipalId,
        agent: &Agent,
        node: NodeId,
    ) -> Option<Slot<Site>> {
        let site = self.site_of_principal(principal);
        let site =
            site.or(agent.effective_phone().map(|phone| &phone.site)).unwrap_or(agent.home_site());
        self.sites.find(site.as_str()).filter(|_| self.relays_sessions(node, site))
    }

    /// Returns whether an agent with this session can receive offers, given the states of the
    /// session's sites.
    pub(crate) fn session_takes_offers(&self, session: Session) -> bool {
        let is_relayed =
            || self.nodes.get(&session.node).is_some_and(|node| node.site != session.host);
        self.sites.get(session.host).serves_session(is_relayed, self.feature_level)
            && !self.sites.get(session.site).is_off_duty()
    }

    /// Returns the site at which a principal is registered.
    pub fn site_of_principal(&self, id: &PrincipalId) -> Option<&SiteId> {
        self.principal(id)?.site.as_ref()
    }
}
