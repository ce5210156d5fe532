//! Schedules in which several links fail at once, during drains and short outages.

use std::collections::BTreeSet;

use super::super::scenario::RETURN_HOLD;
use super::{LEADER_TRANSFER_DELAY, LinkCut, Plan, Term};
use crate::workload::SplitMix64;

/// Time at which the first links fail, in milliseconds.
const FIRST_FAILURE: u64 = 8_000;

impl Plan {
    /// Plans a few phases, each with its own set of failed links. Returns the time at which the
    /// faults end.
    ///
    /// Most phases outlast the liveness bound. The shorter ones, and the short pauses between
    /// phases, interrupt session moves and returns. If sites return quickly, the same site keeps
    /// failing, each time at about the moment when it merges its island.
    pub(super) fn add_mixed_faults(&mut self, rng: &mut SplitMix64) -> u64 {
        let mut from = FIRST_FAILURE;
        let flapping = (self.topology.return_hold == RETURN_HOLD).then(|| self.random_site(rng));
        for _ in 0..rng.between(3, 4) {
            let (min, max) = if rng.percent(75) { (18_000, 28_000) } else { (1_000, 12_000) };
            let time = from..from + rng.between(min, max);
            let drained = rng.percent(50).then(|| self.random_site(rng));
            if let Some(site) = drained {
                let start = from - rng.below(4_000);
                self.drains.push((site, start..time.end + rng.below(4_000)));
            }
            for sites in self.choose_failed_links(drained, flapping, rng) {
                self.links.push(LinkCut { sites, time: time.clone() });
            }
            if rng.percent(40) {
                self.add_short_outage(from + rng.below(3_000), rng);
            }
            let pause = match flapping {
                Some(_) => RETURN_HOLD.0 + rng.below(2_500),
                None if rng.percent(30) => 0,
                None => rng.between(300, 8_000),
            };
            from = time.end + pause;
        }
        self.add_terms(rng);
        self.change_times().max().unwrap_or(from)
    }

    fn random_site(&self, rng: &mut SplitMix64) -> usize {
        rng.below(self.sites().len() as u64) as usize
    }

    /// Chooses the links that fail in a phase. Uniform choices seldom need a relay, so one site
    /// usually loses all links but one: preferably the link to the `drained` site or the witness.
    fn choose_failed_links(
        &self,
        drained: Option<usize>,
        flapping: Option<usize>,
        rng: &mut SplitMix64,
    ) -> Vec<[usize; 2]> {
        let relay = drained.or(self.topology.witness_site);
        let relay = relay.filter(|_| rng.percent(80)).unwrap_or_else(|| self.random_site(rng));
        let remote = flapping.or_else(|| rng.percent(75).then(|| self.random_site(rng)));
        let is_isolated = remote == Some(relay) || flapping.is_some() && rng.percent(30);
        let percent = if remote.is_some() { 15 } else { 45 };
        let links = self.sites().flat_map(|second| (0..second).map(move |first| [first, second]));
        let fails = |sites: &[usize; 2]| match remote.is_some_and(|remote| sites.contains(&remote))
        {
            true => is_isolated || !sites.contains(&relay),
            false => rng.percent(percent),
        };
        links.filter(fails).collect()
    }

    /// Derives the leadership from the planned faults.
    ///
    /// A leader stays while it reaches a majority. Otherwise, any site that reaches one may win the
    /// election. Transfers for reachability happen only sometimes, because a real leader backs off.
    fn add_terms(&mut self, rng: &mut SplitMix64) {
        let changes: BTreeSet<u64> = self.change_times().chain([0, u64::MAX]).collect();
        let mut leader = Some(self.random_site(rng));
        for (&from, &until) in changes.iter().zip(changes.iter().skip(1)) {
            leader = leader.filter(|site| self.reaches_majority(*site, from));
            self.terms.push(Term { leader, time: from..until });
            let (delay, successor) = match leader {
                Some(leader) => {
                    let better = self.better_connected_site(leader, from);
                    (LEADER_TRANSFER_DELAY, better.filter(|_| rng.percent(50)))
                }
                None => {
                    let electable = self.sites().filter(|site| self.reaches_majority(*site, from));
                    let electable: Vec<usize> = electable.collect();
                    (rng.between(600, 2_000), rng.pick(&electable).copied())
                }
            };
            if successor.is_some() && from + delay < until {
                leader = successor;
                self.terms.push(Term { leader, time: from + delay..until });
            }
        }
    }

    /// Returns a site to which the leader's placement policy may transfer leadership at `time`.
    fn better_connected_site(&self, leader: usize, time: u64) -> Option<usize> {
        let reached = |from: usize| -> BTreeSet<usize> {
            self.sites().filter(|site| self.has_link(from, *site, time)).collect()
        };
        let current = reached(leader);
        current.iter().copied().find(|site| {
            let reached = reached(*site);
            reached.is_superset(&current)
                && reached.difference(&current).any(|gained| !self.is_drained(*gained, time))
        })
    }
}
