//! The state of [island mode](crate::island): the status of an island, and the progress of merges.

use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::ids::{NodeId, PrincipalId, Seq};
use crate::state::centre::Centre;
use crate::time::LogTime;
pub use crate::values::island::Island;

/// The status of an island, as recorded in that island's own state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnIsland {
    /// The epoch, site and other details that identify this period of island mode.
    pub island: Island,
    /// The time at which island mode ended, or `None` while it is running.
    pub over: Option<LogTime>,
    /// The user who ended island mode manually. `None` if it is still running or was ended
    /// automatically by its node.
    pub ended_by: Option<PrincipalId>,
    /// The number of contacts that the site closed while in island mode.
    pub closed: u32,
}

/// The progress of merging into the cluster the contacts and records that a partitioned site
/// produced in island mode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IslandMerge {
    /// The period of island mode whose data is being merged.
    pub island: Island,
    /// The index of the next batch of the island's data that the cluster expects to merge.
    pub next: u32,
    /// Whether the merge is complete.
    pub whole: bool,
    /// Time at which the latest batch of the island's data was merged.
    pub at: LogTime,
    /// The cluster log index at which the latest batch of the island's data was merged.
    pub index: u64,
    /// The number of contacts that were closed in island mode and have been merged into the
    /// cluster.
    pub closed: u32,
    /// The number of contacts that were still live when island mode ended and have been merged into
    /// the cluster.
    pub live: u32,
}

impl Island {
    /// Returns whether this island's view of calls is stale, so that `ingress` would lose calls by
    /// connecting to it.
    ///
    /// That is the case if all of this island's ingresses have moved to later islands in `merges`,
    /// or if `ingress` used another merged island whose calls this island lacks.
    #[doc(alias = "is_stale")]
    pub fn is_out_of_date<'a>(
        &self,
        ingress: &str,
        merges: impl Iterator<Item = &'a IslandMerge> + Clone,
    ) -> bool {
        let is_unknown = |given: &IslandMerge| match self.has(ingress) {
            // The ingress left this island for the other.
            true => given.island.began > self.began,
            // The other island was merged after this island's last cluster entry.
            false => given.index > self.index,
        };
        let mut worked_on =
            self.merged_at_same_site(merges.clone()).filter(|it| it.island.has(ingress));
        worked_on.any(is_unknown) || self.is_superseded(merges)
    }

    /// Returns whether all of this island's ingresses moved to later islands of the site that have
    /// been merged.
    fn is_superseded<'a>(&self, merges: impl Iterator<Item = &'a IslandMerge>) -> bool {
        let all = self.merged_at_same_site(merges).map(|given| &given.island);
        let later: Vec<_> = all.filter(|other| other.began > self.began).collect();
        let has_gone = |one: &PrincipalId| later.iter().any(|other| other.has(one.as_str()));
        !later.is_empty() && self.front_ends.iter().all(has_gone)
    }

    /// Iterates over the fully merged islands of this island's site.
    fn merged_at_same_site<'a>(
        &self,
        merges: impl Iterator<Item = &'a IslandMerge>,
    ) -> impl Iterator<Item = &'a IslandMerge> {
        merges.filter(|given| given.whole && given.island.site == self.site)
    }

    fn digest(&self, out: &mut Digest) {
        let Self { epoch, site, began, index, after, front_ends: ingresses } = self;
        out.str(site.as_str()).u64s([*epoch, began.0, *index, after.0, ingresses.len() as u64]);
        for ingress in ingresses {
            out.str(ingress.as_str());
        }
    }
}

impl OwnIsland {
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { island, over, ended_by, closed } = self;
        out.start(28);
        island.digest(out);
        out.option(*over, |out, at| {
            out.u64(at.0);
        });
        out.option(ended_by.as_ref(), |out, who| {
            out.str(who.as_str());
        });
        out.u32(*closed).finish()
    }
}

impl IslandMerge {
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { island, next, whole, at, index, closed, live } = self;
        out.start(29);
        island.digest(out);
        out.u32s([*next, *closed, *live]).u8(u8::from(*whole)).u64s([at.0, *index]).finish()
    }
}

/// The size of the range of sequence numbers that each node may assign in island mode. Lasts a
/// month at 100 numbers per second.
const SEQ_RANGE_SIZE: u64 = 1 << 28;
/// Number of nodes whose islands can have disjoint sequence number ranges at the same time.
const SEQ_RANGE_COUNT: u64 = 64;

/// Returns the base of the range of sequence numbers that `node` assigns in island mode. The first
/// number assigned is the base plus one.
///
/// The range is disjoint from those of the cluster, of ended islands and of other nodes' islands.
/// After half a million islands, the numbers are still safe integers in JavaScript.
pub(crate) fn island_seq_base(last_seq: Seq, node: NodeId) -> Seq {
    let round = SEQ_RANGE_SIZE * SEQ_RANGE_COUNT;
    Seq((last_seq.0 / round + 1) * round + node.0 % SEQ_RANGE_COUNT * SEQ_RANGE_SIZE)
}

impl Centre {
    /// Returns the island mode status if this is the state of a partitioned site, or `None` if it
    /// is the cluster's state.
    pub fn island(&self) -> Option<&OwnIsland> {
        self.island.as_ref()
    }

    /// Returns whether this state contains the calls of `ingress`. Always true of the cluster's
    /// state. In island mode, true only if the ingress joined the island.
    pub(crate) fn has_calls_of(&self, ingress: &PrincipalId) -> bool {
        self.island.as_ref().is_none_or(|own| own.island.has(ingress.as_str()))
    }

    /// Iterates over recent island merges, sorted by epoch.
    pub fn merges(&self) -> impl Iterator<Item = &IslandMerge> + Clone {
        self.merges.values()
    }

    /// Returns the merge progress of the island with this epoch, or `None` if its merge has not
    /// started or is no longer remembered.
    pub fn merge_of(&self, epoch: u64) -> Option<&IslandMerge> {
        self.merges.get(&epoch)
    }

    /// Returns whether this island has been superseded, so that its view of calls is stale: it has
    /// no attached ingress, and `cluster` has fully merged the later islands to which its ingresses
    /// moved.
    #[doc(alias = "is_superseded")]
    pub fn is_passed_over(&self, cluster: &Centre) -> bool {
        let is_given_up = |own: &OwnIsland| own.island.is_superseded(cluster.merges());
        !self.has_front_ends_at_work() && self.island().is_some_and(is_given_up)
    }

    /// Returns whether this state belongs to a site in island mode to which at least one ingress is
    /// connected.
    #[doc(alias = "has_attached_ingress")]
    pub fn has_front_ends_at_work(&self) -> bool {
        let mut ingresses = self.island().into_iter().flat_map(|own| &own.island.front_ends);
        ingresses.any(|ingress| !self.streams_of(ingress).is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequence_ranges_are_disjoint() {
        let (kyiv, lviv) = (NodeId(1), NodeId(2));
        let cluster = Seq(5_000_000_000);
        let first = island_seq_base(cluster, kyiv);
        let other = island_seq_base(cluster, lviv);
        assert!(first > cluster && other.0 - first.0 == SEQ_RANGE_SIZE);
        // Two more partitions occur before the first island is merged.
        let again = island_seq_base(Seq(first.0 + 1_000), kyiv);
        assert!(again.0 > other.0 + SEQ_RANGE_SIZE);
        assert!(island_seq_base(Seq(again.0 + 7), lviv) > island_seq_base(again, kyiv));
        assert!(
            island_seq_base(Seq(500_000 * SEQ_RANGE_SIZE * SEQ_RANGE_COUNT), NodeId(63)).0
                < 1 << 53
        );
    }
}
