//! The partition schedule, and which side has a quorum at each time.

use std::ops::Range;

use super::setup::{NODES, SITES};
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

/// The kind of network fault that a seed injects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scenario {
    /// Sites are partitioned for long enough to start islands.
    Islands,
    /// Only the link between the leader's site and one other site fails.
    PartialPartition,
    /// Sites are partitioned for long enough to be marked as lost, but not to enter island mode.
    ShortOutages,
}

impl Scenario {
    pub(super) fn of(seed: u64) -> Self {
        match seed % 10 {
            5 => Self::PartialPartition,
            6 => Self::ShortOutages,
            _ => Self::Islands,
        }
    }

    /// Returns the name under which the report counts this scenario's partitions.
    pub(super) fn fault_name(self) -> &'static str {
        match self {
            Self::Islands => "cut_off",
            Self::PartialPartition => "partial_partition",
            Self::ShortOutages => "short_outage",
        }
    }
}

/// A failed link between the leader's site and one other site. Sites are positions in [`SITES`].
struct LinkCut {
    leader: usize,
    site: usize,
    time: Range<u64>,
    /// Time at which the site that still reaches both others takes over leadership. `None` if that
    /// site is not eligible, in which case only session placement can restore service.
    transfer_at: Option<u64>,
}

/// The fault schedule of a seed. Times are virtual milliseconds.
pub(super) struct Plan {
    /// Number of votes per site.
    votes: [usize; SITES.len()],
    /// Partitions, as site index and interval.
    partitions: Vec<(usize, Range<u64>)>,
    links: Vec<LinkCut>,
    /// Time at which customers stop calling.
    pub(super) load_until: u64,
}

impl Plan {
    pub(super) fn new(seed: u64, rng: &mut SplitMix64) -> Self {
        let (mut partitions, mut links) = (Vec::new(), Vec::new());
        let mut from = 20_000;
        let count = SITES.len() as u64;
        match Scenario::of(seed) {
            Scenario::Islands => return Self::with_islands(seed, rng),
            Scenario::PartialPartition => {
                for _ in 0..rng.between(2, 3) {
                    let leader = rng.below(count);
                    let site = ((leader + rng.between(1, count - 1)) % count) as usize;
                    let time = from..from + rng.between(20_000, 45_000);
                    let transfer_at = rng.percent(50).then_some(from + LEADER_TRANSFER_DELAY);
                    // A site that is still returning cannot take over sessions.
                    from = time.end + rng.between(32_000, 40_000);
                    links.push(LinkCut { leader: leader as usize, site, time, transfer_at });
                }
            }
            Scenario::ShortOutages => {
                for _ in 0..rng.between(2, 5) {
                    let until = from + rng.between(3_400, 9_400);
                    partitions.push((rng.below(count) as usize, from..until));
                    from = until + rng.between(1_000, 30_000);
                }
            }
        }
        Self { votes: voters_per_site(), partitions, links, load_until: from + TRAILING_LOAD_MS }
    }

    /// Plans partitions of one site that last long enough for island mode, often recurring soon
    /// after the site returns.
    ///
    /// Sometimes a second site is partitioned at the same time, leaving no quorum. If the first
    /// site holds a quorum alone, it continues and the other sites become islands.
    fn with_islands(seed: u64, rng: &mut SplitMix64) -> Self {
        let count = SITES.len() as u64;
        let site = rng.below(count);
        let first = rng.between(20_000, 50_000);
        let (mut from, mut partitions) = (first, Vec::new());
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
        let mut votes = voters_per_site();
        if seed % SEED_VARIANTS == QUORUM_SITE_VARIANT {
            votes[site as usize] = NODES.len();
        }
        let last = partitions.iter().map(|(_, cut)| cut.end).max().unwrap_or(first);
        Self { votes, partitions, links: Vec::new(), load_until: last + TRAILING_LOAD_MS }
    }

    /// Returns whether `site` is partitioned from the other sites at `at`.
    fn is_partitioned(&self, site: usize, at: u64) -> bool {
        self.partitions.iter().any(|(cut, time)| *cut == site && time.contains(&at))
    }

    /// Returns whether `site` and `other_site` can reach each other at `time`.
    pub(super) fn has_link(&self, site: usize, other_site: usize, time: u64) -> bool {
        let is_down = self.link_cut(time).is_some_and(|cut| {
            [(site, other_site), (other_site, site)].contains(&(cut.leader, cut.site))
        });
        site == other_site
            || !is_down
                && !self.is_partitioned(site, time)
                && !self.is_partitioned(other_site, time)
    }

    fn link_cut(&self, at: u64) -> Option<&LinkCut> {
        self.links.iter().find(|cut| cut.time.contains(&at))
    }

    /// Returns the leader's site during a partial partition, or `None` if any site with a quorum
    /// may lead.
    pub(super) fn leader_site(&self, time: u64) -> Option<usize> {
        let cut = self.link_cut(time)?;
        match cut.transfer_at.is_some_and(|transfer_at| transfer_at <= time) {
            true => (0..SITES.len()).find(|site| ![cut.leader, cut.site].contains(site)),
            false => Some(cut.leader),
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
        if let Some(leader) = self.leader_site(time) {
            return self.has_link(site, leader, time);
        }
        let reached = (0..SITES.len()).filter(|other| self.has_link(site, *other, time));
        let reached: usize = reached.map(|other| self.votes[other]).sum();
        let all: usize = self.votes.iter().sum();
        2 * reached > all
    }

    /// Returns the number of planned site partitions and link failures.
    pub(super) fn partition_count(&self) -> u64 {
        (self.partitions.len() + self.links.len()) as u64
    }
}

/// Returns the number of voters at each site.
fn voters_per_site() -> [usize; SITES.len()] {
    SITES.map(|site| NODES.into_iter().filter(|node| *node == site).count())
}
