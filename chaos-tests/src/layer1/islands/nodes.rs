//! What nodes do for a city that is cut off. They may fall in each step, and go on where they were.

use acd::command::{ClusterCommand, SiteCommand};
use acd::event::SiteState;
use acd::time::Millis;

use super::node::{Applied, Island, Node};
use super::setup;
use super::{STEP, World, change};

/// The latest that a part of an island arrives which was on its way for long.
const LATE_MAX: u64 = 30_000;
/// The longest time for all nodes to tell a new leader which streams have ended.
const SETTLES_WITHIN: u64 = 10_000;

impl World {
    /// What a node knows of the cluster.
    pub(super) fn applied<'a>(&'a self, node: &'a Node) -> &'a Applied {
        node.applied.as_ref().unwrap_or(&self.cluster)
    }

    /// Whether a node knows that its city is among the others again.
    pub(super) fn is_in_service(&self, node: &Node) -> bool {
        let site = self.applied(node).centre.site(&self.cities[node.city].site);
        site.is_some_and(|site| site.state == SiteState::Active)
    }

    fn find(&self, address: &str) -> Option<usize> {
        self.nodes.iter().position(|node| node.address() == address)
    }

    /// A node hears a majority, or keeps what it has applied.
    pub(super) fn hear(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let hears = |time| self.plan.has_majority(node.city, time);
        if hears(self.now) && hears(self.now + node.lag) {
            node.heard = self.now;
            if node.applied.take().is_some() {
                node.since = self.now;
            }
        } else if node.applied.is_none() {
            node.applied = Some(self.cluster.clone());
        }
    }

    /// A node tells the cluster which streams and sessions are gone, soon after it can.
    pub(super) fn report(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        if node.runs() && node.applied.is_none() && self.dice.percent(30) {
            for report in std::mem::take(&mut node.reports) {
                let _ = self.enter(report);
            }
        }
    }

    /// Whether a node falls at this moment, with this probability in percent.
    fn falls(&mut self, at: usize, when: &str, percent: u64) -> bool {
        if !self.dice.percent(percent) {
            return false;
        }
        self.count(when);
        let node = &mut self.nodes[at];
        let back = self.now + self.dice.between(600, 4_000);
        node.down = Some(self.now..back);
        self.liveness.record_change(self.now);
        self.liveness.record_change(back);
        let lost = node.say(SiteCommand::NodeLost { node: node.id });
        if node.applied.is_none() {
            let _ = self.enter(lost);
        }
        true
    }

    /// Starts a node again, and has it look after its islands.
    pub(super) fn tend(&mut self, at: usize) {
        let (now, stamp, mutation) = (self.now, self.stamp(), self.mutation);
        let node = &mut self.nodes[at];
        let mut gap = None;
        if let Some(down) = &node.down {
            if now < down.end {
                return;
            }
            gap = Some(Millis(now - down.start));
            node.down = None;
            for island in &mut node.islands {
                island.start_again(&mut self.sides, |centre| change(mutation, centre));
            }
        }
        let tick = node.say(ClusterCommand::Tick);
        let leads = gap.map(|gap| node.say(ClusterCommand::TermStarted { leader: node.id, gap }));
        let site = self.cities[node.city].site.clone();
        let ends = node.say(ClusterCommand::EndIsland { site });
        let cluster = &node.applied.as_ref().unwrap_or(&self.cluster).centre;
        for island in node.islands.iter_mut().filter(|island| island.serves()) {
            if let Some(leads) = &leads {
                island.apply(stamp, leads.clone(), &mut self.sides);
            }
            if island.now.centre.next_deadline().is_some_and(|next| next <= stamp) {
                island.apply(stamp, tick.clone(), &mut self.sides);
            }
            if island.is_passed_over(cluster) {
                island.apply(stamp, ends.clone(), &mut self.sides);
            }
        }
        if node.applied.is_none() {
            self.hand_back(at);
        }
        if !self.nodes[at].islands.is_empty() && self.dice.below(10) == 0 {
            self.falls(at, "node_falls_with_an_island", 1);
        }
    }

    /// Hands back the next part of a node's oldest island. It may be lost, come late, come again, or come before the one that it
    /// follows.
    fn hand_back(&mut self, at: usize) {
        let node = &self.nodes[at];
        let Some(island) = node.islands.first() else { return };
        let known = self.cluster.centre.given_back_by(island.epoch);
        let connector = setup::connector(&self.cities[node.city].site);
        let is_expected = !self.cluster.centre.streams_of(&connector).is_empty();
        if known.is_none() && is_expected && self.now - node.since < SETTLES_WITHIN {
            return;
        }
        if known.is_some_and(|known| known.whole) {
            if !self.falls(at, "node_falls_before_it_deletes_an_island", 20) {
                self.nodes[at].islands.remove(0);
            }
            return;
        }
        let next = known.map_or(0, |known| known.next as usize);
        let number = match self.dice.below(100) {
            0..15 => next.saturating_sub(1),
            15..20 => next + 1,
            _ => next,
        };
        let Some(part) = island.parts().into_iter().nth(number) else { return };
        let part = self.nodes[at].say(part);
        match self.dice.below(100) {
            0..10 => self.count("part_lost"),
            10..25 => {
                self.count("part_late");
                let arrives = self.now + self.dice.between(STEP, LATE_MAX);
                self.late.push((arrives, part));
            }
            _ => {
                let _ = self.enter(part);
            }
        }
        self.falls(at, "node_falls_while_it_hands_back", 3);
    }

    /// Has a node begin an island, or tell which one serves there. None: it does not answer.
    pub(super) fn begin(&mut self, address: &str) -> Option<u64> {
        let at = self.find(address)?;
        if let Some(island) = self.nodes[at].islands.iter().find(|island| island.serves()) {
            return Some(island.epoch);
        }
        if self.falls(at, "node_falls_before_it_has_an_island", 10) {
            return None;
        }
        let (stamp, epoch) = (self.stamp(), self.dice.next() | 1);
        let node = &mut self.nodes[at];
        let applied = node.applied.clone()?;
        // The line may have been cut again before the last one was handed back.
        let last = node.islands.last().filter(|last| last.is_needed(&applied.centre));
        let first = last.map(|island| island.now.clone());
        let mut island = Island::new(epoch, first.unwrap_or(applied));
        let begins = node.say(ClusterCommand::Isolated { epoch, node: node.id });
        let entry = island.apply(stamp, begins, &mut self.sides);
        assert!(entry.answers[0].is_ok(), "no island begins: {:?}", entry.answers);
        node.islands.push(island);
        self.count("island");
        (!self.falls(at, "node_falls_before_it_names_its_island", 10)).then_some(epoch)
    }

    /// Has a node end its island. Returns whether the cluster has all of it.
    pub(super) fn end(&mut self, address: &str, epoch: u64) -> bool {
        let Some(at) = self.find(address) else { return false };
        let node = &self.nodes[at];
        let known = self.applied(node).centre.given_back_by(epoch);
        if known.is_some_and(|known| known.whole) {
            return true;
        }
        let is_back = node.applied.is_none() && self.is_in_service(node);
        if !is_back || self.falls(at, "node_falls_before_it_ends_an_island", 5) {
            return false;
        }
        let stamp = self.stamp();
        let node = &mut self.nodes[at];
        let site = self.cities[node.city].site.clone();
        let ends = node.say(ClusterCommand::EndIsland { site });
        if let Some(island) = node.island_mut(epoch).filter(|island| island.serves()) {
            island.apply(stamp, ends, &mut self.sides);
            self.falls(at, "node_falls_after_it_ended_an_island", 10);
        }
        false
    }
}
