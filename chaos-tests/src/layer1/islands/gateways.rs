//! Simulated gateways. Every second they poll the nodes and choose a side with the real gateway's
//! logic; in between they relay user actions.

use std::time::Duration;

use acd::codec::given_back_to_stored;
use acd::command::{AgentCommand, Command, ContactCommand, Submission};
use acd::event::SiteState;
use acd::ids::{NodeId, SiteId};
use client::islands::{Decision, Side};
use node::island::StartConditions;
use proto::api::v1 as api;

use super::IslandWorld;
use super::node::{Island, Node};
use super::probe;
use super::setup::{self, ISLAND_DELAY};
use crate::history::Outcome;
use crate::mutation::Mutation;

impl IslandWorld {
    /// Returns a node's response to an `Islands.GetIsland` request from the gateway of `caller`.
    fn island_response(&self, node: &Node, caller: &SiteId) -> api::GetIslandResponse {
        let quorum_age_ms = self.now - node.last_quorum;
        let centre = &self.applied_state(node).centre;
        let connector = setup::connector_principal(caller);
        let is_peer =
            |other: &&Node| other.is_running() && other.site == node.site && other.id != node.id;
        let peer_islands = self.nodes.iter().filter(is_peer).filter_map(|peer| {
            Some((peer.id.0, peer.islands.last()?.current.centre.island()?.island.clone()))
        });
        let last = node.islands.last().filter(|last| !last.is_serving());
        let conditions = StartConditions {
            centre,
            node: node.id,
            has_halted: false,
            quorum_age: Some(Duration::from_millis(quorum_age_ms)),
            staleness: Some(Duration::from_millis(node.lag)),
            wall_ms: self.stamp().0,
            requester: connector.as_str(),
            by_operator: false,
            ended_by: None,
            has_unmerged_calls: last.is_some_and(|last| last.has_calls_to_continue(centre)),
            peer_islands: peer_islands.collect(),
        };
        let site = &self.sites[node.site].site;
        api::GetIslandResponse {
            node: node.id.0,
            site: site.to_string(),
            heard_ms: Some(quorum_age_ms),
            in_service: self.has_rejoined(node),
            after_ms: Some(ISLAND_DELAY.0),
            refuses: conditions.refusal().unwrap_or_default(),
            island: node.islands.last().map(Island::status),
            given_back: centre.merges().map(given_back_to_stored).collect(),
            accepts_sessions: Some(self.plan.topology.witness_site != Some(node.site)),
            site_active: Some(centre.site(site).is_some_and(|site| site.state.takes_offers())),
            relays_streams: centre.relays_streams(node.id, caller),
            relays_sessions: centre.relays_sessions(node.id, caller),
        }
    }

    /// Makes a site's gateway poll the nodes and, if necessary, switch between the cluster and an
    /// island.
    pub(super) fn poll_nodes(&mut self, site_index: usize) {
        let is_reached =
            |node: &&Node| node.is_running() && self.plan.has_link(site_index, node.site, self.now);
        let reached = self.nodes.iter().filter(is_reached);
        let caller = &self.sites[site_index].site;
        let answers =
            reached.map(|node| (node.address(), self.island_response(node, caller))).collect();
        let before = self.sites[site_index].remote_node.clone();
        let decision = self.sites[site_index].decide(self.now, answers);
        if self.mutation == Some(Mutation::PlacementIgnored) {
            self.sites[site_index].remote_node = None;
        }
        if let Some(left) =
            before.filter(|left| self.sites[site_index].remote_node.as_ref() != Some(left))
        {
            self.report_lost_streams(site_index, |node| node.address() == left);
        }
        match decision {
            Decision::Stay => {}
            Decision::Begin(address) => {
                if let Some(epoch) = self.begin_island(&address) {
                    self.switch_side(
                        site_index,
                        self.sites[site_index].island_side(epoch, address),
                    );
                }
            }
            Decision::Go(epoch, address) => {
                self.switch_side(site_index, self.sites[site_index].island_side(epoch, address));
            }
            Decision::End(epoch, address) => {
                let has_all = self.end_island(&address, epoch);
                if has_all || self.mutation == Some(Mutation::TwoSides) {
                    self.switch_side(site_index, Side::Cluster);
                }
            }
            Decision::Leave => self.switch_side(site_index, Side::Cluster),
        }
    }

    fn switch_side(&mut self, at: usize, side: Side) {
        if self.sites[at].side == side {
            return;
        }
        if self.sites[at].side == Side::Cluster {
            let remote = self.sites[at].remote_node.take();
            self.report_lost_streams(at, |node| node.site == at || Some(node.address()) == remote);
        }
        self.sites[at].switch_side(side);
    }

    /// Ends the streams and sessions of a site's gateway at the nodes for which `is_disconnected`
    /// returns `true`. Those nodes report the loss to the cluster as soon as they can.
    fn report_lost_streams(&mut self, site_index: usize, is_disconnected: impl Fn(&Node) -> bool) {
        let site = &self.sites[site_index].site;
        for node in self.nodes.iter_mut().filter(|node| is_disconnected(node)) {
            let ingress = setup::connector_principal(site);
            let detach = node.say(ContactCommand::Detach { ingress, node: node.id });
            node.reports.push(detach);
            for agent in setup::agents(site) {
                let cluster_view = self.cluster.centre.agent(&agent);
                let session = cluster_view.and_then(|agent| agent.session);
                if let Some(session) = session.filter(|session| session.node == node.id) {
                    let lost = AgentCommand::SessionLost { agent, epoch: session.epoch };
                    node.reports.push(node.say(lost));
                }
            }
        }
    }

    /// Runs a site's callers and agents for one step, and submits their commands to the cluster or
    /// island that the site uses.
    pub(super) fn step_site(&mut self, site_index: usize) {
        let (now, is_busy) = (self.now, self.now < self.plan.load_until);
        let site_name = &mut self.sites[site_index];
        site_name.advance_probe(now, is_busy);
        let mut running = self.nodes.iter().filter(|node| node.is_running());
        let side_state = match &site_name.side {
            Side::Cluster => {
                let node = running.find(|node| match &site_name.remote_node {
                    Some(remote) => node.address() == *remote,
                    None => node.site == site_index,
                });
                let node = node.filter(|node| {
                    self.plan.has_link(site_index, node.site, now)
                        && self.plan.has_quorum(node.site, now)
                });
                node.map(|node| (&self.cluster.centre, node.id))
            }
            Side::Island { epoch, address, .. } => {
                let node = running.find(|node| node.address() == *address);
                node.and_then(|node| {
                    let mut islands = node.islands.iter().filter(|island| island.is_serving());
                    let island = islands.find(|island| island.epoch == *epoch)?;
                    Some((&island.current.centre, node.id))
                })
            }
        };
        let Some((centre, node)) = side_state else { return site_name.step_disconnected(is_busy) };
        let reaches = |site: &SiteId| {
            self.plan.has_link(site_index, self.plan.topology.site_index(site.as_str()), now)
        };
        let submissions = site_name.next_commands(centre, node, reaches, is_busy);
        for submission in submissions {
            let outcome = self.submit(site_index, &submission).unwrap_or(Outcome::Unknown);
            if matches!(outcome, Outcome::Committed { .. })
                && let Some(relay) = self.relayed_probe_kind(site_index, node, &submission.command)
            {
                self.count_fault(relay);
            }
            for (held, verdict) in self.sites[site_index].on_outcome(submission, &outcome) {
                let stamp = self.stamp();
                self.sides.record_disconnect(&held, verdict, stamp);
            }
        }
    }

    /// Returns the kind of relay that `node` is for a site, as the report names it, if `command`
    /// connects one of the site's probe calls.
    fn relayed_probe_kind(
        &self,
        site_index: usize,
        node: NodeId,
        command: &Command,
    ) -> Option<&'static str> {
        let centre = &self.cluster.centre;
        let is_relayed_probe = matches!(command, Command::Contact(ContactCommand::Bridged { .. }))
            && probe::is_probe_command(command)
            && centre.relays_sessions(node, &self.sites[site_index].site);
        let relay = self.nodes.iter().find(|relay| is_relayed_probe && relay.id == node)?;
        Some(match centre.site(&self.sites[relay.site].site)?.state {
            _ if self.plan.topology.witness_site == Some(relay.site) => "served_through_witness",
            SiteState::Draining | SiteState::Drained => "served_through_drained_site",
            _ => "served_through_returning_site",
        })
    }

    /// Submits a command to the cluster or island that a site uses. Returns `None` if no reply
    /// arrives, whether or not the command took effect.
    fn submit(&mut self, site_index: usize, submission: &Submission) -> Option<Outcome> {
        let stamp = self.stamp();
        let answer = match self.sites[site_index].side.clone() {
            Side::Cluster => {
                self.sites[site_index].last_executed = Some(self.now);
                self.commit(submission.clone())
            }
            Side::Island { epoch, address, .. } => {
                let mut running = self.nodes.iter_mut().filter(|node| node.is_running());
                let node = running.find(|node| node.address() == address)?;
                let island = node.island_mut(epoch).filter(|island| island.is_serving())?;
                let entry = island.apply(stamp, submission.clone(), &mut self.sides);
                entry.results[0].clone()
            }
        };
        self.acknowledged += usize::from(answer.is_ok());
        let is_lost = !probe::is_probe_command(&submission.command) && self.rng.percent(2);
        (!is_lost).then(|| Outcome::of(0, &answer))
    }
}
