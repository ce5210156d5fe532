//! Node behaviour during island mode. A node may crash at any step and resumes after a restart.

use acd::agent::Agent;
use acd::command::{AgentCommand, ClusterCommand, SiteCommand};
use acd::time::Millis;
use node::island::has_rejoined;

use super::node::{AppliedState, Island, Node};
use super::setup;
use super::{IslandWorld, STEP, inject_mutation};

/// Maximum network delay of an island merge chunk, in virtual milliseconds.
const MERGE_CHUNK_DELAY_MAX: u64 = 30_000;
/// Maximum time for all nodes to report their lost streams to a new leader.
const REPORT_DELAY_MAX: u64 = 10_000;

impl IslandWorld {
    /// Returns a node's view of the cluster state.
    pub(super) fn applied_state<'a>(&'a self, node: &'a Node) -> &'a AppliedState {
        node.applied.as_ref().unwrap_or(&self.cluster)
    }

    /// Returns whether a node sees its site as back in the cluster.
    pub(super) fn has_rejoined(&self, node: &Node) -> bool {
        let site = self.applied_state(node).centre.site(&self.sites[node.site].site);
        site.is_some_and(has_rejoined)
    }

    fn node_index(&self, address: &str) -> Option<usize> {
        self.nodes.iter().position(|node| node.address() == address)
    }

    /// Updates a node's quorum status, freezing its applied state if it has no quorum.
    pub(super) fn update_quorum(&mut self, node_index: usize) {
        let node = &mut self.nodes[node_index];
        let has_quorum = |time| self.plan.has_quorum(node.site, time);
        if has_quorum(self.now) && has_quorum(self.now + node.lag) {
            node.last_quorum = self.now;
            if node.applied.take().is_some() {
                node.quorum_since = self.now;
            }
        } else if node.applied.is_none() {
            node.applied = Some(self.cluster.clone());
        }
    }

    /// Sends a node's reports of lost streams and sessions, shortly after the node can reach the
    /// cluster again.
    pub(super) fn send_reports(&mut self, node_index: usize) {
        let node = &mut self.nodes[node_index];
        if node.is_running() && node.applied.is_none() && self.rng.percent(30) {
            for report in std::mem::take(&mut node.reports) {
                let _ = self.commit(report);
            }
        }
    }

    /// Crashes a node with a probability of `percent` per cent, and returns whether it crashed. The
    /// crash is counted under `fault_name`.
    fn maybe_crash(&mut self, node_index: usize, fault_name: &str, percent: u64) -> bool {
        if !self.rng.percent(percent) {
            return false;
        }
        self.count_fault(fault_name);
        let node = &mut self.nodes[node_index];
        let back = self.now + self.rng.between(600, 4_000);
        node.downtime = Some(self.now..back);
        self.liveness.record_change(self.now);
        self.liveness.record_change(back);
        let lost = node.say(SiteCommand::NodeLost { node: node.id });
        if node.applied.is_none() {
            let _ = self.commit(lost);
        }
        true
    }

    /// Restarts a crashed node when due, and runs its island maintenance.
    pub(super) fn maintain_node(&mut self, node_index: usize) {
        let (now, stamp, mutation) = (self.now, self.stamp(), self.mutation);
        let node = &mut self.nodes[node_index];
        let mut gap = None;
        if let Some(down) = &node.downtime {
            if now < down.end {
                return;
            }
            gap = Some(Millis(now - down.start));
            node.downtime = None;
            for island in &mut node.islands {
                island.restart(&mut self.sides, |centre| inject_mutation(mutation, centre));
            }
        }
        let tick = node.say(ClusterCommand::Tick);
        let leads = gap.map(|gap| node.say(ClusterCommand::TermStarted { leader: node.id, gap }));
        let site = self.sites[node.site].site.clone();
        let ends = node.say(ClusterCommand::EndIsland { site });
        let cluster = &node.applied.as_ref().unwrap_or(&self.cluster).centre;
        for island in node.islands.iter_mut().filter(|island| island.is_serving()) {
            if let Some(leads) = &leads {
                island.apply(stamp, leads.clone(), &mut self.sides);
            }
            if island.current.centre.next_deadline().is_some_and(|next| next <= stamp) {
                island.apply(stamp, tick.clone(), &mut self.sides);
            }
            if island.is_superseded(cluster) {
                island.apply(stamp, ends.clone(), &mut self.sides);
            }
        }
        if node.applied.is_none() {
            self.send_merge_chunk(node_index);
        }
        if !self.nodes[node_index].islands.is_empty() && self.rng.below(10) == 0 {
            self.maybe_crash(node_index, "node_falls_with_an_island", 1);
        }
    }

    /// Sends the next merge chunk of a node's oldest island to the cluster. Chunks may be lost,
    /// delayed, duplicated or reordered.
    fn send_merge_chunk(&mut self, node_index: usize) {
        let node = &self.nodes[node_index];
        let Some(island) = node.islands.first() else { return };
        let cluster_view = self.cluster.centre.merge_of(island.epoch);
        let connector = setup::connector_principal(&self.sites[node.site].site);
        let is_expected = !self.cluster.centre.streams_of(&connector).is_empty();
        if cluster_view.is_none() && is_expected && self.now - node.quorum_since < REPORT_DELAY_MAX
        {
            return;
        }
        if cluster_view.is_some_and(|cluster_view| cluster_view.whole) {
            if !self.maybe_crash(node_index, "node_falls_before_it_deletes_an_island", 20) {
                self.nodes[node_index].islands.remove(0);
            }
            return;
        }
        let next = cluster_view.map_or(0, |cluster_view| cluster_view.next as usize);
        let number = match self.rng.below(100) {
            0..15 => next.saturating_sub(1),
            15..20 => next + 1,
            _ => next,
        };
        let Some(part) = island.merge_commands().into_iter().nth(number) else { return };
        let part = self.nodes[node_index].say(part);
        match self.rng.below(100) {
            0..10 => self.count_fault("part_lost"),
            10..25 => {
                self.count_fault("part_late");
                let arrives = self.now + self.rng.between(STEP, MERGE_CHUNK_DELAY_MAX);
                self.delayed_chunks.push((arrives, part));
            }
            _ => {
                let _ = self.commit(part);
            }
        }
        self.maybe_crash(node_index, "node_falls_while_it_hands_back", 3);
    }

    /// Starts an island at a node and returns its epoch, or that of the island already serving.
    /// Returns `None` if the node does not respond.
    pub(super) fn begin_island(&mut self, address: &str) -> Option<u64> {
        let at = self.node_index(address)?;
        if let Some(island) = self.nodes[at].islands.iter().find(|island| island.is_serving()) {
            return Some(island.epoch);
        }
        if self.maybe_crash(at, "node_falls_before_it_has_an_island", 10) {
            return None;
        }
        let (stamp, epoch) = (self.stamp(), self.rng.next() | 1);
        let node = &mut self.nodes[at];
        let applied = node.applied.clone()?;
        // The link may have failed again before the previous island was merged.
        let last = node.islands.last().filter(|last| last.has_calls_to_continue(&applied.centre));
        let first = last.map(|island| island.current.clone());
        let mut island = Island::new(epoch, first.unwrap_or(applied));
        let start_command = node.say(ClusterCommand::Isolated { epoch, node: node.id });
        let entry = island.apply(stamp, start_command, &mut self.sides);
        assert!(entry.results[0].is_ok(), "island mode did not start: {:?}", entry.results);
        // A real island reports the sessions that do not reconnect. Those of other sites never do.
        let visitors = self.sites.iter().enumerate().filter(|(site, _)| *site != node.site);
        for agent in visitors.flat_map(|(_, site)| setup::agents(&site.site)) {
            let session = island.current.centre.agent(&agent).and_then(Agent::live_session);
            if let Some(session) = session {
                let lost = node.say(AgentCommand::SessionLost { agent, epoch: session.epoch });
                island.apply(stamp, lost, &mut self.sides);
            }
        }
        node.islands.push(island);
        self.count_fault("island");
        (!self.maybe_crash(at, "node_falls_before_it_names_its_island", 10)).then_some(epoch)
    }

    /// Ends a node's island. Returns whether it has been fully merged.
    pub(super) fn end_island(&mut self, address: &str, epoch: u64) -> bool {
        let Some(at) = self.node_index(address) else { return false };
        let node = &self.nodes[at];
        let cluster_view = self.applied_state(node).centre.merge_of(epoch);
        if cluster_view.is_some_and(|cluster_view| cluster_view.whole) {
            return true;
        }
        let is_back = node.applied.is_none() && self.has_rejoined(node);
        if !is_back || self.maybe_crash(at, "node_falls_before_it_ends_an_island", 5) {
            return false;
        }
        let stamp = self.stamp();
        let node = &mut self.nodes[at];
        let site = self.sites[node.site].site.clone();
        let ends = node.say(ClusterCommand::EndIsland { site });
        if let Some(island) = node.island_mut(epoch).filter(|island| island.is_serving()) {
            island.apply(stamp, ends, &mut self.sides);
            self.maybe_crash(at, "node_falls_after_it_ended_an_island", 10);
        }
        false
    }
}
