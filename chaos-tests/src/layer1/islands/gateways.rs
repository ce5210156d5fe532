//! Simulated gateways. Every second they poll the nodes and choose a side with the real gateway's
//! logic; in between they relay user actions.

use acd::codec::given_back_to_stored;
use acd::command::{AgentCommand, ContactCommand, Submission};
use acd::ids::SiteId;
use client::islands::{Decision, Side};
use proto::api::v1 as api;

use super::node::{Island, Node};
use super::probe;
use super::setup::{self, ISLAND_DELAY, SITES};
use super::{IslandWorld, LOST_TIMEOUT};
use crate::history::Outcome;
use crate::mutation::Mutation;

impl IslandWorld {
    /// Returns a node's response to `Islands.GetIsland`.
    fn island_response(&self, node: &Node) -> api::GetIslandResponse {
        let quorum_age_ms = self.now - node.last_quorum;
        // An island continues from the previous one, which only one node holds.
        let cluster_view = &self.applied_state(node).centre;
        let connector = setup::connector_principal(&self.sites[node.site].site);
        let is_up_to_date = |island: &Island| {
            let own = island.current.centre.island();
            own.is_some_and(|own| {
                !own.island.is_out_of_date(connector.as_str(), cluster_view.merges())
            })
        };
        let continues = node
            .islands
            .last()
            .is_some_and(|last| !last.is_serving() && last.is_needed(cluster_view));
        let has_one = |other: &&Node| {
            other.site == node.site
                && other.id != node.id
                && !continues
                && other.islands.last().is_some_and(is_up_to_date)
        };
        let refuses = match self.nodes.iter().filter(|other| other.is_running()).find(has_one) {
            Some(other) => format!("{} has an island", other.address()),
            None if quorum_age_ms <= LOST_TIMEOUT => "it hears a majority".to_owned(),
            None => String::new(),
        };
        let merged = cluster_view.merges().map(given_back_to_stored);
        api::GetIslandResponse {
            node: node.id.0,
            site: SITES[node.site].to_owned(),
            heard_ms: Some(quorum_age_ms),
            in_service: self.is_in_service(node),
            after_ms: Some(ISLAND_DELAY.0),
            refuses,
            island: node.islands.last().map(Island::status),
            given_back: merged.collect(),
            accepts_sessions: Some(true),
            site_active: Some(self.is_in_service(node)),
            // Relays are simulated with real nodes, in the `partial_partition` tests.
            relays_streams: false,
            relays_sessions: false,
        }
    }

    /// Makes a site's gateway poll the nodes and, if necessary, switch between the cluster and an
    /// island.
    pub(super) fn poll_nodes(&mut self, site_index: usize) {
        let is_reached =
            |node: &&Node| node.is_running() && self.plan.has_link(site_index, node.site, self.now);
        let reached = self.nodes.iter().filter(is_reached);
        let answers = reached.map(|node| (node.address(), self.island_response(node))).collect();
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
            let other = SITES.iter().position(|site_name| *site_name == site.as_str());
            other.is_some_and(|other| self.plan.has_link(site_index, other, now))
        };
        let submissions = site_name.next_commands(centre, node, reaches, is_busy);
        for submission in submissions {
            let outcome = self.submit(site_index, &submission).unwrap_or(Outcome::Unknown);
            for (held, verdict) in self.sites[site_index].on_outcome(submission, &outcome) {
                let stamp = self.stamp();
                self.sides.record_disconnect(&held, verdict, stamp);
            }
        }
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
