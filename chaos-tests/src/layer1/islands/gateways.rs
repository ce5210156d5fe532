//! Simulated gateways. Every second they poll the nodes and choose a side with the real gateway's
//! logic; in between they relay user actions.

use acd::codec::given_back_to_stored;
use acd::command::{AgentCommand, ContactCommand, Submission};
use acd::ids::SiteId;
use client::islands::{Decision, Side};
use proto::api::v1 as api;

use super::node::{Island, Node};
use super::probe;
use super::setup::{self, CITIES, ISLAND_AFTER};
use super::{LOST_AFTER, World};
use crate::history::Outcome;
use crate::mutation::Mutation;

impl World {
    /// Returns a node's response to `Islands.GetIsland`.
    fn says(&self, node: &Node) -> api::GetIslandResponse {
        let heard_ms = self.now - node.heard;
        // An island continues from the previous one, which only one node holds.
        let known = &self.applied(node).centre;
        let connector = setup::connector(&self.cities[node.city].site);
        let is_up_to_date = |island: &Island| {
            let own = island.now.centre.island();
            own.is_some_and(|own| {
                !own.island.is_out_of_date(connector.as_str(), known.given_back())
            })
        };
        let goes_on =
            node.islands.last().is_some_and(|last| !last.serves() && last.is_needed(known));
        let has_one = |other: &&Node| {
            other.city == node.city
                && other.id != node.id
                && !goes_on
                && other.islands.last().is_some_and(is_up_to_date)
        };
        let refuses = match self.nodes.iter().filter(|other| other.runs()).find(has_one) {
            Some(other) => format!("{} has an island", other.address()),
            None if heard_ms <= LOST_AFTER => "it hears a majority".to_owned(),
            None => String::new(),
        };
        let given_back = known.given_back().map(given_back_to_stored);
        api::GetIslandResponse {
            node: node.id.0,
            site: CITIES[node.city].to_owned(),
            heard_ms: Some(heard_ms),
            in_service: self.is_in_service(node),
            after_ms: Some(ISLAND_AFTER.0),
            refuses,
            island: node.islands.last().map(Island::status),
            given_back: given_back.collect(),
            accepts_sessions: Some(true),
            site_active: Some(self.is_in_service(node)),
            // Relays are simulated with real nodes, in the `partial_partition` tests.
            relays_streams: false,
            relays_sessions: false,
        }
    }

    /// Has a gateway poll the nodes and act on its decision.
    pub(super) fn look(&mut self, at: usize) {
        let is_reached = |node: &&Node| node.runs() && self.plan.has_line(at, node.city, self.now);
        let reached = self.nodes.iter().filter(is_reached);
        let answers = reached.map(|node| (node.address(), self.says(node))).collect();
        let before = self.cities[at].remote.clone();
        let decision = self.cities[at].decide(self.now, answers);
        if self.mutation == Some(Mutation::PlacementIgnored) {
            self.cities[at].remote = None;
        }
        if let Some(left) = before.filter(|left| self.cities[at].remote.as_ref() != Some(left)) {
            self.report_lost_streams(at, |node| node.address() == left);
        }
        match decision {
            Decision::Stay => {}
            Decision::Begin(address) => {
                if let Some(epoch) = self.begin(&address) {
                    self.go_over(at, self.cities[at].island(epoch, address));
                }
            }
            Decision::Go(epoch, address) => {
                self.go_over(at, self.cities[at].island(epoch, address));
            }
            Decision::End(epoch, address) => {
                let has_all = self.end(&address, epoch);
                if has_all || self.mutation == Some(Mutation::TwoSides) {
                    self.go_over(at, Side::Cluster);
                }
            }
            Decision::Leave => self.go_over(at, Side::Cluster),
        }
    }

    fn go_over(&mut self, at: usize, side: Side) {
        if self.cities[at].side == side {
            return;
        }
        if self.cities[at].side == Side::Cluster {
            let remote = self.cities[at].remote.take();
            self.report_lost_streams(at, |node| node.city == at || Some(node.address()) == remote);
        }
        self.cities[at].go_over(side);
    }

    /// Ends a gateway's streams and sessions at the matching nodes, which report that to the cluster as soon as they can.
    fn report_lost_streams(&mut self, at: usize, is_left: impl Fn(&Node) -> bool) {
        let site = &self.cities[at].site;
        for node in self.nodes.iter_mut().filter(|node| is_left(node)) {
            let ingress = setup::connector(site);
            let detach = node.say(ContactCommand::Detach { ingress, node: node.id });
            node.reports.push(detach);
            for agent in setup::agents(site) {
                let known = self.cluster.centre.agent(&agent);
                let session = known.and_then(|agent| agent.session);
                if let Some(session) = session.filter(|session| session.node == node.id) {
                    let lost = AgentCommand::SessionLost { agent, epoch: session.epoch };
                    node.reports.push(node.say(lost));
                }
            }
        }
    }

    /// Runs a site's users for one step and submits their commands to its side.
    pub(super) fn serve(&mut self, at: usize) {
        let (now, is_busy) = (self.now, self.now < self.plan.busy_until);
        let city = &mut self.cities[at];
        city.probe(now, is_busy);
        let mut running = self.nodes.iter().filter(|node| node.runs());
        let there = match &city.side {
            Side::Cluster => {
                let node = running.find(|node| match &city.remote {
                    Some(remote) => node.address() == *remote,
                    None => node.city == at,
                });
                let node = node.filter(|node| {
                    self.plan.has_line(at, node.city, now) && self.plan.has_majority(node.city, now)
                });
                node.map(|node| (&self.cluster.centre, node.id))
            }
            Side::Island { epoch, address, .. } => {
                let node = running.find(|node| node.address() == *address);
                node.and_then(|node| {
                    let mut islands = node.islands.iter().filter(|island| island.serves());
                    let island = islands.find(|island| island.epoch == *epoch)?;
                    Some((&island.now.centre, node.id))
                })
            }
        };
        let Some((centre, node)) = there else { return city.be_apart(is_busy) };
        let reaches = |site: &SiteId| {
            let other = CITIES.iter().position(|city| *city == site.as_str());
            other.is_some_and(|other| self.plan.has_line(at, other, now))
        };
        let asked = city.act(centre, node, reaches, is_busy);
        for submission in asked {
            let outcome = self.ask(at, &submission).unwrap_or(Outcome::Unknown);
            for (held, verdict) in self.cities[at].hear(submission, &outcome) {
                let stamp = self.stamp();
                self.sides.parted(&held, verdict, stamp);
            }
        }
    }

    /// Submits a command to a site's current side. Returns `None` if no reply arrives, whether or
    /// not the command took effect.
    fn ask(&mut self, at: usize, submission: &Submission) -> Option<Outcome> {
        let stamp = self.stamp();
        let answer = match self.cities[at].side.clone() {
            Side::Cluster => {
                self.cities[at].carried_out = Some(self.now);
                self.enter(submission.clone())
            }
            Side::Island { epoch, address, .. } => {
                let mut running = self.nodes.iter_mut().filter(|node| node.runs());
                let node = running.find(|node| node.address() == address)?;
                let island = node.island_mut(epoch).filter(|island| island.serves())?;
                let entry = island.apply(stamp, submission.clone(), &mut self.sides);
                entry.answers[0].clone()
            }
        };
        self.acknowledged += usize::from(answer.is_ok());
        let is_lost = !probe::is_probe_command(&submission.command) && self.dice.percent(2);
        (!is_lost).then(|| Outcome::of(0, &answer))
    }
}
