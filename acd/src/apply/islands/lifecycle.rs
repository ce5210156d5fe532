//! Island mode: the state that a partitioned site keeps, the commands that it accepts, and how it
//! ends.

use alloc::vec::Vec;

use crate::agent::{Agent, Presence, Session};
use crate::apply::{Outcome, unknown_object};
use crate::channel::{Channel, Medium};
use crate::command::{ClusterCommand, Command, ContactCommand, SiteCommand};
use crate::contact::{Contact, Engagement, Stage};
use crate::dedup::RequestDedupTable;
use crate::event::{OfferEnd, SiteState};
use crate::features::dispatch;
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::island::{Island, OwnIsland, island_seq_base};
use crate::level;
use crate::members::Recovery;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::report::IntervalStats;
use crate::site::{NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    // -- Operation --------------------------------------------------------------------------------

    /// Returns whether this is the state of an island that has ended. No deadlines fire in it and
    /// nothing expires.
    pub(crate) fn is_ended_island(&self) -> bool {
        self.island.as_ref().is_some_and(|own| own.over.is_some())
    }

    /// Returns the reply to `command` if this is the frozen state of a site whose island mode has
    /// ended. Returns `None` if the command should be applied as usual, because this is not such a
    /// state or the command starts island mode again.
    pub(crate) fn ended_island_reply(&self, command: &Command) -> Option<Outcome> {
        use ClusterCommand as L;
        let own = self.island.as_ref().filter(|own| own.over.is_some())?;
        Some(match command {
            Command::Cluster(L::Isolated { .. }) => return None,
            Command::Cluster(L::EndIsland { .. }) => Ok(Reply::Done),
            // The island's node may still send housekeeping commands.
            Command::Cluster(L::Tick | L::TermStarted { .. } | L::SetTime { .. }) => {
                Ok(self.time_reply())
            }
            _ => Err(Rejection::IslandOver { site: own.island.site.as_str().into() }),
        })
    }

    /// On an island, rejects any new contact other than a call from the site's own connectors.
    pub(crate) fn check_island_arrival(
        &self,
        principal: &PrincipalId,
        channel: Channel,
    ) -> Result<(), Rejection> {
        match &self.island {
            Some(own)
                if channel != Channel::Voice
                    || !self.is_connector_of(principal, &own.island.site) =>
            {
                Err(Rejection::CutOff { site: own.island.site.as_str().into() })
            }
            _ => Ok(()),
        }
    }

    /// On an island, rejects commands reserved for the cluster: all administration except that of
    /// agents and calls.
    pub(crate) fn check_island_command(&self, command: &Command) -> Result<(), Rejection> {
        use ClusterCommand as L;
        use ContactCommand as C;
        use SiteCommand as S;
        let Some(own) = &self.island else { return Ok(()) };
        let is_its_own = match command {
            // The contacts of integrations stay with the cluster.
            Command::Contact(C::Update { .. } | C::Annotate { .. } | C::Discard { .. }) => false,
            // The connector repeats its report after the merge.
            Command::Contact(C::ReportCaller { .. }) => false,
            Command::Contact(_) | Command::Work(_) | Command::Agent(_) => true,
            Command::Cluster(command) => !matches!(
                command,
                L::Adopt { .. }
                    | L::BackUp { .. }
                    | L::Erase { .. }
                    | L::RaiseVersion { .. }
                    | L::Recovered { .. }
                    | L::TransferLeader { .. }
            ),
            Command::Site(command) => matches!(
                command,
                S::NodeLost { .. }
                    | S::Suspect { .. }
                    | S::Heard { .. }
                    | S::Lost { .. }
                    | S::CaughtUp { .. }
            ),
            _ if dispatch::is_feature_command(command) => dispatch::is_allowed_on_island(command),
            // Reads of customer data are audited on an island too.
            Command::Duty(_) => true,
            _ => false,
        };
        match is_its_own {
            true => Ok(()),
            false => Err(Rejection::CutOff { site: own.island.site.as_str().into() }),
        }
    }

    // -- Start ------------------------------------------------------------------------------------

    /// Starts island mode at the partitioned site of `node`. Applied as the first log entry on top
    /// of the last state that the node received from the cluster.
    pub(crate) fn begin_island(&mut self, epoch: u64, node: NodeId) -> Outcome {
        if self.island.as_ref().is_some_and(|own| own.island.epoch == epoch) {
            return Ok(Reply::Done);
        }
        self.require_first_in_entry()?;
        let site_name = self.find_host_site(node)?;
        let at = self.sites.get(site_name);
        if at.drain.is_some() {
            let (site, state) = (at.id().as_str().into(), at.state.word());
            return Err(Rejection::WrongSiteState { site, state });
        }
        let (site, began) = (at.id().clone(), self.clocks.now);
        // The site may have been partitioned again before its previous island was merged.
        let before = self.island.take();
        let since = before.as_ref().and_then(|own| own.over).unwrap_or(self.entry.previous);
        // No commands could be received in that time.
        self.clocks.gaps.0 = self.clocks.gaps.0.saturating_add(began.since(since).0);
        let index = match before {
            Some(own) => own.island.index,
            None => self.entry.index.saturating_sub(1),
        };
        let (after, ingresses) = (self.last_seq, Vec::new());
        let island = Island { epoch, site, began, index, after, front_ends: ingresses };
        self.island = Some(OwnIsland { island, over: None, ended_by: None, closed: 0 });
        if !mutated!(self, IslandNumbers) {
            self.last_seq = island_seq_base(self.last_seq, node);
        }
        if !mutated!(self, IslandTally) {
            // The cluster counts everything before this point.
            self.stats = IntervalStats::since(began).into();
            let agents: Vec<_> = self.agents.slots().collect();
            for agent in agents {
                self.agents.get_mut(agent).activity_since = began;
            }
        }
        self.discard_cluster_state();
        for contact in self.ring_all_contacts() {
            self.end_parallel_offers(contact, OfferEnd::AgentLost);
        }
        self.rehome_sessions(site_name, node);
        self.discard_remote_contacts(site_name);
        self.log_out_remote_agents(site_name);
        self.become_sole_member(site_name, node);
        self.recovery = Some(Recovery { epoch, at: began, known: Seq(0) });
        // Deadlines fire at the end of the entry, once those of the discarded state are gone.
        Ok(Reply::Done)
    }

    /// Discards the state that an island does not need because only the cluster maintains it, such
    /// as join tokens.
    fn discard_cluster_state(&mut self) {
        self.tokens.clear();
        self.requests = RequestDedupTable::default();
        dispatch::on_island_start(self);
    }

    /// When island mode starts, moves the sessions of agents whose phones are at `site` to that
    /// site's `node`. Such an agent may be logged in at another site's node, because sessions do
    /// not move back after a local node is restarted.
    ///
    /// The island tells its own agents from remote ones by their sites, so every agent is then taken
    /// to work at the site that carries their session.
    fn rehome_sessions(&mut self, site: Slot<Site>, node: NodeId) {
        let site_id = self.sites.get(site).id();
        let rehomed = |slot: Slot<Agent>| {
            let agent = self.agents.get(slot);
            let before = agent.session?;
            let is_astray = before.host != site
                && agent.effective_phone().is_some_and(|phone| phone.site == *site_id);
            let (host, node) = if is_astray { (site, node) } else { (before.host, before.node) };
            let session = Session { site: host, host, node, ..before };
            (session != before).then_some((slot, session))
        };
        let mut agents: Vec<_> = self.agents.slots().filter_map(rehomed).collect();
        agents.sort_by_key(|(slot, _)| self.agents.get(*slot).seq);
        for (slot, session) in agents {
            self.switch_phone(slot, false, |agent| agent.session = Some(session));
            for contact in self.agents.get(slot).work.clone() {
                let Some(with) = self.contacts.get_mut(contact).stage.engagement_mut() else {
                    continue;
                };
                let previous_site = core::mem::replace(&mut with.site, session.site);
                self.sites.get_mut(previous_site).engaged -= 1;
                self.sites.get_mut(session.site).engaged += 1;
            }
            self.reclassify(slot);
        }
    }

    fn discard_remote_contacts(&mut self, site: Slot<Site>) {
        if mutated!(self, OtherCalls) {
            return;
        }
        let is_others = |slot: &Slot<Contact>| !self.is_site_call(site, self.contacts.get(*slot));
        let mut others: Vec<_> = self.contacts.slots().filter(is_others).collect();
        others.sort_by_key(|slot| self.contacts.get(*slot).seq);
        others.into_iter().for_each(|slot| drop(self.remove_contact_silently(slot)));
    }

    /// Returns whether an island at `site` keeps `contact`: a call that the site's connector
    /// carries or is about to place. A call with an agent at another site is kept only if it is a
    /// customer's call and not in wrap-up.
    fn is_site_call(&self, site: Slot<Site>, contact: &Contact) -> bool {
        let is_called = matches!(contact.stage, Stage::Accepted { .. });
        let is_on_line = contact.channel.medium() == Medium::Voice
            && (contact.waits_as() != Channel::Callback || is_called);
        let is_local = |with: Engagement| with.site == site;
        is_on_line
            && self.is_connector_of(&contact.ingress, self.sites.get(site).id())
            && (contact.stage.engagement().is_none_or(is_local)
                || contact.is_customer(self.feature_level)
                    && !matches!(contact.stage, Stage::WrapUp { .. }))
    }

    /// When island mode starts at `site`, marks the agents who are logged in at other sites as
    /// offline in the island's state.
    fn log_out_remote_agents(&mut self, site: Slot<Site>) {
        let is_elsewhere = |slot: &Slot<Agent>| {
            self.agents.get(*slot).session.is_some_and(|session| session.site != site)
        };
        let mut agents: Vec<_> = self.agents.slots().filter(is_elsewhere).collect();
        agents.sort_by_key(|slot| self.agents.get(*slot).seq);
        for slot in agents {
            self.change_phone(slot, |agent| (agent.session, agent.session_phone) = (None, None));
            let agent = self.agents.get_mut(slot);
            agent.presence = Presence::Offline;
            (agent.pending, agent.stretch) = (None, None);
            for transferred in core::mem::take(&mut agent.passed_on) {
                agent.load[transferred.medium.index()] -= 1;
                self.transfer_wrap_ups.remove(&transferred.token);
            }
            self.touch(slot);
            if self.supports_level(level::CROSS_SITE_CALLS) {
                // The trunk may still work: the connector reports what becomes of these calls.
                self.release_agent_work(slot, true);
                continue;
            }
            self.release_agent_work(slot, false);
            for contact in self.agents.get(slot).work.clone() {
                let stage = self.contacts.try_get(contact).map(|contact| contact.stage);
                if let Some(Stage::Connected { with, .. } | Stage::Held { with, .. }) = stage {
                    self.split_cross_site_call(contact, with);
                }
            }
        }
    }

    /// Makes `node` the only member when island mode starts. All clients must reconnect.
    fn become_sole_member(&mut self, site_name: Slot<Site>, node: NodeId) {
        let sites: Vec<_> = self.sites.slots().collect();
        for slot in sites {
            let was_local_only = self.sites.get(slot).is_local_only(self.feature_level);
            self.set_drain(slot, None);
            let site = self.sites.get_mut(slot);
            site.state = if slot == site_name { SiteState::Active } else { SiteState::Lost };
            (site.silent, site.calls_over, site.island_until) = (false, None, None);
            site.rescue = None;
            site.cut_off.clear();
            if was_local_only || site.is_local_only(self.feature_level) {
                self.reclassify_site(slot);
            }
        }
        let site_id = self.sites.get(site_name).id().clone();
        let ingresses = core::mem::take(&mut self.ingresses).into_iter();
        self.ingresses = ingresses.filter(|(id, _)| self.is_connector_of(id, &site_id)).collect();
        let nodes: Vec<_> = self.nodes.keys().copied().collect();
        for other in nodes {
            self.on_node_lost(other);
        }
        self.nodes.retain(|other, _| *other == node);
        if let Some(own) = self.nodes.get_mut(&node) {
            own.role = NodeRole::Voter;
        }
        self.members_revision.0 += 1;
    }

    /// In island mode, records that `ingress` has connected to this island, which handles its calls
    /// from now on. Until now another island at the same site may have handled those calls and
    /// counted their agents' time.
    pub(crate) fn record_island_ingress(&mut self, ingress: &PrincipalId) {
        if self.has_calls_of(ingress) {
            return;
        }
        let counts_elsewhere = |slot: &Slot<Agent>| {
            self.agents.get(*slot).is_busy() && self.is_counted_elsewhere(*slot)
        };
        let agents: Vec<_> = self.agents.slots().filter(counts_elsewhere).collect();
        for agent in agents {
            self.agents.get_mut(agent).activity_since = self.clocks.now;
        }
        if let Some(own) = &mut self.island {
            own.island.front_ends.push(ingress.clone());
        }
    }

    // -- End --------------------------------------------------------------------------------------

    /// Ends island mode at `site` and freezes the island's state for the merge into the cluster.
    /// All agents and ingresses are disconnected as on a node loss, so open contacts are merged as
    /// stranded or orphaned.
    pub(crate) fn end_island(&mut self, principal: &PrincipalId, site: &SiteId) -> Outcome {
        if self.island.as_ref().is_none_or(|own| own.island.site != *site) {
            return Err(unknown_object("island", site.as_str()));
        }
        let nodes: Vec<_> = self.nodes.keys().copied().collect();
        nodes.into_iter().for_each(|node| self.on_node_lost(node));
        let is_local = |slot: &Slot<Agent>| {
            let agent = self.agents.get(*slot);
            agent.session.is_some() || agent.is_busy()
        };
        let agents: Vec<_> = self.agents.slots().filter(is_local).collect();
        for agent in agents {
            self.account_time(agent);
        }
        let now = self.clocks.now;
        if let Some(own) = &mut self.island {
            let is_node = crate::apply::access::owners::is_node(principal);
            (own.over, own.ended_by) = (Some(now), (!is_node).then(|| principal.clone()));
        }
        Ok(Reply::Done)
    }
}
