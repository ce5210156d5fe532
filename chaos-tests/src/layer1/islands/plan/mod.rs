//! The fault schedule, and which sites have a quorum at each time.

mod mixed;

use std::ops::Range;

use acd::Centre;
use acd::event::SiteState;

use super::scenario::{Scenario, Topology};
use super::setup;
use crate::workload::SplitMix64;

/// Time for which customers keep calling after the last partition, in milliseconds.
const TRAILING_LOAD_MS: u64 = 15_000;

/// Number of consecutive seeds in one cycle of scenario variants. In each cycle, one seed has a
/// flapping link, and one has a site that holds a quorum alone, as in a two-site cluster.
const SEED_VARIANTS: u64 = 5;
const FLAPPING_VARIANT: u64 = 3;
const QUORUM_SITE_VARIANT: u64 = 4;

/// Time that a real leader needs to transfer leadership after losing one inter-site link, in
/// milliseconds.
const LEADER_TRANSFER_DELAY: u64 = 8_000;

/// A failed link between two sites.
struct LinkCut {
    sites: [usize; 2],
    time: Range<u64>,
}

/// The leadership from the start of `time` until its end, or until a later term begins.
struct Term {
    /// The leader's site, or `None` if there is no leader.
    leader: Option<usize>,
    time: Range<u64>,
}

/// The fault schedule of a seed. Times are virtual milliseconds.
pub(super) struct Plan {
    pub(super) topology: Topology,
    /// Number of votes per site.
    votes: Vec<usize>,
    /// Partitions of a site from all others, as site index and interval.
    partitions: Vec<(usize, Range<u64>)>,
    links: Vec<LinkCut>,
    /// Periods in which it matters which site leads, in order. Complete nodes ignore them.
    terms: Vec<Term>,
    /// Drains, as site index and interval.
    drains: Vec<(usize, Range<u64>)>,
    /// Time at which customers stop calling.
    pub(super) load_until: u64,
}

impl Plan {
    pub(super) fn new(seed: u64, rng: &mut SplitMix64) -> Self {
        let topology = Topology::of(seed);
        let votes = (0..topology.sites.len()).map(|site| topology.nodes_at(site).count());
        let mut plan = Self {
            topology,
            votes: votes.collect(),
            partitions: Vec::new(),
            links: Vec::new(),
            terms: Vec::new(),
            drains: Vec::new(),
            load_until: 0,
        };
        let faults_until = match Scenario::of(seed) {
            Scenario::Islands => plan.add_islands(seed, rng),
            Scenario::PartialPartition => plan.add_partial_partitions(rng),
            Scenario::ShortOutages => plan.add_short_outages(rng),
            Scenario::MixedFaults => plan.add_mixed_faults(rng),
        };
        Self { load_until: faults_until + TRAILING_LOAD_MS, ..plan }
    }

    /// Returns the indexes of all sites.
    pub(super) fn sites(&self) -> Range<usize> {
        0..self.votes.len()
    }

    /// Plans failures of one of the leader's links. Returns the time at which the faults end.
    ///
    /// In half of the cases, the third site takes over leadership. In the others, only session
    /// placement can restore service.
    fn add_partial_partitions(&mut self, rng: &mut SplitMix64) -> u64 {
        let (count, mut from) = (self.sites().len() as u64, 20_000);
        for _ in 0..rng.between(2, 3) {
            let leader = rng.below(count);
            let sites = [leader, (leader + rng.between(1, count - 1)) % count];
            let sites = sites.map(|site| site as usize);
            let time = from..from + rng.between(20_000, 45_000);
            self.terms.push(Term { leader: Some(sites[0]), time: time.clone() });
            if rng.percent(50) {
                let leader = self.sites().find(|site| !sites.contains(site));
                self.terms.push(Term { leader, time: from + LEADER_TRANSFER_DELAY..time.end });
            }
            // A site that is still returning cannot take over sessions.
            from = time.end + rng.between(32_000, 40_000);
            self.links.push(LinkCut { sites, time });
        }
        from
    }

    /// Plans outages that are shorter than the island delay. Returns the time at which the faults
    /// end.
    fn add_short_outages(&mut self, rng: &mut SplitMix64) -> u64 {
        let mut from = 20_000;
        for _ in 0..rng.between(2, 5) {
            from = self.add_short_outage(from, rng) + rng.between(1_000, 30_000);
        }
        from
    }

    /// Plans a short outage of a random site, starting at `from`. Returns its end.
    fn add_short_outage(&mut self, from: u64, rng: &mut SplitMix64) -> u64 {
        let until = from + rng.between(3_400, 9_400);
        self.partitions.push((rng.below(self.sites().len() as u64) as usize, from..until));
        until
    }

    /// Plans partitions of one site that last long enough for island mode, often recurring soon
    /// after the site returns.
    ///
    /// Sometimes a second site is partitioned at the same time, leaving no quorum. If the first
    /// site holds a quorum alone, it continues and the other sites become islands. Returns
    /// the time at which the faults end.
    fn add_islands(&mut self, seed: u64, rng: &mut SplitMix64) -> u64 {
        let count = self.sites().len() as u64;
        let site = rng.below(count);
        let first = rng.between(20_000, 50_000);
        let (mut from, partitions) = (first, &mut self.partitions);
        for _ in 0..rng.between(1, 3) {
            let until = from + rng.between(13_000, 40_000);
            partitions.push((site as usize, from..until));
            from = until + rng.between(300, 12_000);
        }
        if rng.percent(40) {
            let other = (site + rng.between(1, count - 1)) % count;
            let from = first + rng.below(20_000);
            partitions.push((other as usize, from..from + rng.between(2_000, 30_000)));
        }
        if seed % SEED_VARIANTS == FLAPPING_VARIANT {
            for _ in 0..rng.between(5, 12) {
                let until = from + rng.between(400, 9_000);
                partitions.push((site as usize, from..until));
                from = until + rng.between(300, 6_000);
            }
        }
        if seed % SEED_VARIANTS == QUORUM_SITE_VARIANT {
            self.votes[site as usize] = self.topology.nodes.len();
        }
        partitions.iter().map(|(_, cut)| cut.end).max().unwrap_or(first)
    }

    /// Returns whether `site` is partitioned from the other sites at `at`.
    fn is_partitioned(&self, site: usize, at: u64) -> bool {
        self.partitions.iter().any(|(cut, time)| *cut == site && time.contains(&at))
    }

    /// Returns whether `site` and `other_site` can reach each other at `time`.
    pub(super) fn has_link(&self, site: usize, other_site: usize, time: u64) -> bool {
        let is_down = self.links.iter().any(|cut| {
            cut.time.contains(&time) && cut.sites.contains(&site) && cut.sites.contains(&other_site)
        });
        site == other_site
            || !is_down
                && !self.is_partitioned(site, time)
                && !self.is_partitioned(other_site, time)
    }

    fn term(&self, time: u64) -> Option<&Term> {
        self.terms.iter().rfind(|term| term.time.contains(&time))
    }

    /// Returns whether a node at `site` may be the leader at `time`.
    pub(super) fn may_lead(&self, site: usize, time: u64) -> bool {
        match self.term(time) {
            Some(term) => term.leader == Some(site),
            None => self.reaches_majority(site, time),
        }
    }

    /// Returns the times at which a link fails or heals.
    pub(super) fn change_times(&self) -> impl Iterator<Item = u64> {
        let cuts = self.partitions.iter().map(|(_, time)| time);
        let links = self.links.iter().map(|cut| &cut.time);
        cuts.chain(links).flat_map(|time| [time.start, time.end])
    }

    /// Returns whether, at `time`, `site` can reach a leader that has a quorum.
    pub(super) fn has_quorum(&self, site: usize, time: u64) -> bool {
        match self.term(time) {
            Some(term) => term.leader.is_some_and(|leader| self.has_link(site, leader, time)),
            None => self.reaches_majority(site, time),
        }
    }

    /// Returns whether `site` has links to a majority of the voters at `time`.
    fn reaches_majority(&self, site: usize, time: u64) -> bool {
        let reached = self.sites().filter(|other| self.has_link(site, *other, time));
        let reached: usize = reached.map(|other| self.votes[other]).sum();
        let all: usize = self.votes.iter().sum();
        2 * reached > all
    }

    /// Returns whether the operator wants `site` to be drained at `time`.
    pub(super) fn is_drained(&self, site: usize, time: u64) -> bool {
        self.drains.iter().any(|(drained, period)| *drained == site && period.contains(&time))
    }

    /// Returns whether the liveness invariant applies to `site` at `time`: the site is undrained,
    /// and reaches a quorum or may start an island.
    ///
    /// `cluster` is the latest committed state, and `local` is the state at the site's node. A site
    /// reaches a quorum if it has a link to the leader or to one of its followers. An election is
    /// no excuse: without a `leader`, any site that can win one counts as the leader's.
    pub(super) fn requires_service(
        &self,
        site: usize,
        time: u64,
        leader: Option<usize>,
        (cluster, local): (&Centre, &Centre),
    ) -> bool {
        let id = setup::site(self.topology.sites[site]);
        let is_drained = cluster.site(&id).is_some_and(|site| site.drain.is_some());
        // A partitioned node cannot learn that its site's drain was lifted.
        let local_state = local.site(&id).map(|site| site.state);
        let may_start_island = self.topology.witness_site != Some(site)
            && !matches!(local_state, Some(SiteState::Draining | SiteState::Drained));
        let leader = leader.filter(|leader| self.reaches_majority(*leader, time));
        let mut leaders = self.sites().filter(|candidate| {
            leader.map_or_else(|| self.reaches_majority(*candidate, time), |at| at == *candidate)
        });
        let is_reached = |leader: usize| {
            let mut neighbours = self.sites().filter(|other| self.has_link(site, *other, time));
            neighbours.any(|neighbour| self.has_link(neighbour, leader, time))
        };
        !is_drained && (may_start_island || leaders.any(is_reached))
    }

    /// Returns the number of planned site partitions and link failures.
    pub(super) fn partition_count(&self) -> u64 {
        (self.partitions.len() + self.links.len()) as u64
    }

    /// Returns the names of the fault combinations that occur in the plan, once per occurrence.
    pub(super) fn combinations(&self) -> impl Iterator<Item = &'static str> {
        let failed_links =
            |time: u64| self.links.iter().filter(move |cut| cut.time.contains(&time));
        let overlaps = self
            .links
            .iter()
            .filter(move |cut| failed_links(cut.time.start).any(|other| other.sites != cut.sites));
        let outages = self.partitions.iter();
        let outages = outages.filter(move |(_, time)| failed_links(time.start).next().is_some());
        overlaps
            .map(|_| "several_failed_links")
            .chain(outages.map(|_| "short_outage_with_failed_links"))
    }
}
