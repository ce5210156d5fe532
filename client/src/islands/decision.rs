//! Decides whether an ingress, with all its streams, phones and agent workspaces, works with the
//! cluster or with an island.
//!
//! ```text
//!           no node sees a quorum: Begin, or Go to an existing island
//!  cluster ────────────────────────────────────────────────────────────────────▶ island
//!          ◀────────────────────────────────────────────────────────────────────
//!           the site is back: End; once the island is fully merged: Leave
//! ```
//!
//! A node cannot decide this alone. Its connector may still reach the other sites, which would put
//! callers on one side and agents on the other.
//!
//! An ingress stays on an island until it is fully merged, even if the island stops responding. The
//! cluster does not know the island's conversations yet and would disconnect them.

use std::cmp::Reverse;

use acd::codec::{given_back_from_stored, island_from_stored};
use acd::island::{Island, IslandMerge};
use proto::api::v1 as api;
use proto::api::v1::island_status::State;

/// The time in ms for which a node that saw a leader with a quorum is assumed to possibly still
/// have one. This is also the minimum wait before an island starts.
pub(super) const QUORUM_RECENT_MS: u64 = 3_000;
/// Grace period in ms after a node starts, during which it may not have opened its island yet.
const ISLAND_OPEN_GRACE_MS: u64 = 3_000;
/// Time in ms to wait for an island to start after it was due, before giving up on it.
const ISLAND_START_TIMEOUT_MS: u64 = 15_000;
/// Time in ms after which an unreachable node is considered gone rather than restarting, so that
/// its island is abandoned.
const NODE_GONE_TIMEOUT_MS: u64 = 20_000;
/// Time in ms within which an ended island must be fully merged. Otherwise it is abandoned, because
/// its callers are unserved meanwhile.
const MERGE_TIMEOUT_MS: u64 = 60_000;
/// Number of finished but unmerged items above which an island keeps serving while it is being
/// merged.
///
/// An ended island's callers are unserved until the merge completes, and merging handles only a few
/// hundred calls per second between distant sites.
const MERGE_BACKLOG_THRESHOLD: u32 = 2_000;
/// Maximum time for which an island keeps serving after its site is back. Its node would end it
/// soon afterwards anyway.
const EXTENDED_SERVICE_MS_MAX: u64 = 120_000;

/// The side of a partition that an ingress works with: the cluster or an island.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Side {
    /// The main cluster, rather than an island.
    #[default]
    Cluster,
    /// A site in island mode.
    Island {
        /// The island's epoch.
        epoch: u64,
        /// The island's site.
        site: String,
        /// The endpoint of the node that hosts the island.
        address: String,
    },
}

/// The next action of an ingress in choosing between the cluster and an island.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Keep working with the current cluster or island.
    Stay,
    /// Start an island on this node and switch to it.
    Begin(String),
    /// Switch to the island with this epoch on this node.
    Go(u64, String),
    /// End the island with this epoch on this node. An ingress that works on the island switches to
    /// the cluster once the node reports that the merge is complete.
    End(u64, String),
    /// Switch to the cluster, because the island is fully merged or never will be.
    Leave,
}

/// An ingress's view of the nodes at one moment. All times are durations in ms.
#[derive(Clone, Debug, Default)]
pub struct ObservedCluster {
    /// The ingress's name.
    pub front_end: String,
    /// The ingress's site.
    pub site: String,
    /// Whether the ingress is an endpoint for telephone calls. If not, it never starts an island.
    pub has_callers: bool,
    /// Whether the ingress has just started, so that its existing calls may belong to a running
    /// island.
    pub is_new: bool,
    /// Whether the ingress is still waiting for the first response from a node at its site, which
    /// may host a running island.
    pub awaits_city: bool,
    /// Time since the cluster last applied one of the ingress's commands, or `None` if not
    /// recently.
    pub carried_out_ms: Option<u64>,
    /// All nodes that have ever responded.
    pub nodes: Vec<ObservedNode>,
}

/// An ingress's view of one node.
#[derive(Clone, Debug, Default)]
pub struct ObservedNode {
    /// The node's endpoint.
    pub address: String,
    /// The node's last response to the island status poll.
    pub says: api::GetIslandResponse,
    /// How long the node has responded to every poll.
    pub answers_for_ms: u64,
    /// How long the node has been unreachable, or 0 if it is responding.
    pub silent_ms: u64,
    /// How long the node's site has been back in the cluster.
    pub back_ms: u64,
    /// Time since the node's island ended and became able to merge.
    pub gives_back_ms: u64,
}

impl ObservedNode {
    /// Returns the time without quorum after which the node would start an island, or `None` if it
    /// would not.
    fn start_delay_ms(&self) -> Option<u64> {
        self.says.after_ms.filter(|_| self.says.refuses.is_empty())
    }

    /// Returns the time since the node last saw a leader with a quorum, extrapolated from its last
    /// response so that one lost response does not look like a partition.
    pub(super) fn quorum_age_ms(&self) -> Option<u64> {
        Some(self.says.heard_ms?.saturating_add(self.silent_ms))
    }

    /// Returns whether the node's island keeps serving although the site is back, because much of
    /// its finished work is not merged yet.
    fn is_serving_during_merge(&self) -> bool {
        let island = self.says.island.as_ref().filter(|island| island.state() == State::Serves);
        let over = island.map_or(0, |island| island.to_give_back.saturating_sub(island.contacts));
        over > MERGE_BACKLOG_THRESHOLD && self.back_ms < EXTENDED_SERVICE_MS_MAX
    }

    /// Returns whether this node knows that the island with `epoch` is fully merged.
    fn is_fully_merged(&self, epoch: u64) -> bool {
        let whole = self.says.given_back.iter().filter(|back| back.whole);
        let mut whole = whole.filter_map(|back| back.island.as_ref());
        whole.any(|island| island.epoch == epoch)
            || island_epoch_in_state(&self.says, State::GivenBack) == Some(epoch)
    }

    /// Returns the node's island, if it is serving or being merged.
    fn island(&self) -> Option<Island> {
        let status = self.says.island.as_ref().filter(|it| it.state() != State::GivenBack)?;
        // Nodes send only validated data, so decoding does not fail.
        island_from_stored(status.island.clone()?).ok()
    }

    /// Returns the start time of the latest fully merged island of `site` that this node knows of.
    fn last_merged_start_ms(&self, site: &str) -> Option<u64> {
        let whole = self.says.given_back.iter().filter(|back| back.whole);
        let whole = whole.filter_map(|back| back.island.as_ref());
        whole.filter(|island| island.site == site).map(|island| island.began_ms).max()
    }
}

/// Returns whether a node's site is back in the cluster.
pub(super) fn has_rejoined(status: &api::GetIslandResponse) -> bool {
    status.in_service && status.heard_ms.is_some_and(|ago| ago <= QUORUM_RECENT_MS)
}

/// Returns the epoch of a node's island if the island is in `state`.
pub(super) fn island_epoch_in_state(status: &api::GetIslandResponse, state: State) -> Option<u64> {
    let island = status.island.as_ref().filter(|island| island.state() == state)?;
    Some(island.island.as_ref()?.epoch)
}

/// Decides whether an ingress that currently works with `side` should next work with the cluster or
/// an island.
pub fn decide(observed: &ObservedCluster, side: &Side) -> Decision {
    match side {
        Side::Cluster => observed.decide_at_cluster(),
        Side::Island { epoch, address, .. } => observed.decide_at_island(*epoch, address),
    }
}

impl ObservedCluster {
    /// Returns the responding nodes.
    fn responding_nodes(&self) -> impl Iterator<Item = &ObservedNode> {
        self.nodes.iter().filter(|node| node.silent_ms == 0)
    }

    /// Returns the responding nodes at the ingress's site.
    fn local_nodes(&self) -> impl Iterator<Item = &ObservedNode> {
        self.responding_nodes().filter(|node| node.says.site == self.site)
    }

    /// Returns the merged islands known to any node. A single node may have missed the latest merge
    /// if the link failed again right away.
    fn merged_islands(&self) -> Vec<IslandMerge> {
        let all = self.nodes.iter().flat_map(|node| &node.says.given_back);
        all.filter_map(|given| given_back_from_stored(given.clone()).ok()).collect()
    }

    /// Returns whether `node` hosts an island that does not know this ingress's calls.
    fn is_out_of_date(&self, node: &ObservedNode) -> bool {
        let predicate =
            |island: Island| island.is_out_of_date(&self.front_end, self.merged_islands().iter());
        node.island().is_some_and(predicate)
    }

    /// Chooses a local island that is serving, or also one that has ended if `include_ended` is
    /// set. Prefers the latest island that this ingress has worked on.
    fn choose_local_island(&self, include_ended: bool) -> Option<Decision> {
        let islands =
            self.local_nodes().filter(|node| !self.is_out_of_date(node)).filter_map(|node| {
                let (island, serves) =
                    (node.island()?, island_epoch_in_state(&node.says, State::Serves).is_some());
                let is_own = island.has(&self.front_end);
                let rank = (is_own, is_own || serves, island.began);
                (serves || include_ended).then_some((rank, island.epoch, node))
            });
        let (_, epoch, node) = islands.max_by_key(|(rank, ..)| *rank)?;
        Some(Decision::Go(epoch, node.address.clone()))
    }

    /// Returns the time since the ingress or any node last saw a quorum, or `None` if none is known
    /// to have.
    fn quorum_age_ms(&self) -> Option<u64> {
        self.nodes.iter().filter_map(ObservedNode::quorum_age_ms).chain(self.carried_out_ms).min()
    }

    /// Returns whether the ingress or any node has recently seen a quorum.
    fn has_recent_quorum(&self) -> bool {
        self.quorum_age_ms().is_some_and(|ago| ago <= QUORUM_RECENT_MS)
    }

    /// Returns how long no quorum has been seen, or `None` if no node responds. A node that has
    /// never seen a quorum counts from when it started responding.
    fn no_quorum_ms(&self) -> Option<u64> {
        let new = self.responding_nodes().filter(|node| node.says.heard_ms.is_none());
        new.map(|node| node.answers_for_ms).chain(self.quorum_age_ms()).min()
    }

    /// Returns whether the site will soon enter island mode unless the quorum returns.
    pub fn awaits_island(&self) -> bool {
        let unheard_ms = self.no_quorum_ms().unwrap_or_default();
        let mut begins_after_ms = self.local_nodes().filter_map(ObservedNode::start_delay_ms);
        self.has_callers
            && !self.has_recent_quorum()
            && begins_after_ms
                .any(|after_ms| unheard_ms <= after_ms.saturating_add(ISLAND_START_TIMEOUT_MS))
    }

    fn decide_at_cluster(&self) -> Decision {
        if self.awaits_city {
            return Decision::Stay;
        }
        // End an island whose ingresses are gone.
        let mut back = self.local_nodes().filter(|node| has_rejoined(&node.says));
        let left =
            back.find_map(|node| Some((island_epoch_in_state(&node.says, State::Serves)?, node)));
        let end = left.map(|(epoch, node)| Decision::End(epoch, node.address.clone()));
        let go = self
            .choose_local_island(self.is_new)
            .filter(|_| self.is_new || !self.has_recent_quorum());
        go.or(end)
            .unwrap_or_else(|| self.choose_island_node(self.local_nodes(), self.no_quorum_ms()))
    }

    fn decide_at_island(&self, epoch: u64, address: &str) -> Decision {
        if self.responding_nodes().any(|node| node.is_fully_merged(epoch)) {
            return Decision::Leave;
        }
        let Some(node) = self.nodes.iter().find(|node| node.address == address) else {
            return Decision::Leave;
        };
        if node.silent_ms > 0 {
            return match node.silent_ms > NODE_GONE_TIMEOUT_MS {
                false => Decision::Stay,
                true if self.has_recent_quorum() => Decision::Leave,
                // Another local node may be able to serve the callers.
                true => self.decide_at_cluster(),
            };
        }
        let [serves, ended] =
            [State::Serves, State::Ended].map(|is| island_epoch_in_state(&node.says, is));
        match (serves == Some(epoch), ended == Some(epoch)) {
            (false, false) if node.answers_for_ms < ISLAND_OPEN_GRACE_MS => Decision::Stay,
            (false, false) => {
                let next = serves.map(|next| Decision::Go(next, address.to_owned()));
                next.or_else(|| self.choose_local_island(false)).unwrap_or(Decision::Leave)
            }
            _ if node.gives_back_ms > MERGE_TIMEOUT_MS => Decision::Leave,
            _ if has_rejoined(&node.says) && !node.is_serving_during_merge() => {
                Decision::End(epoch, address.to_owned())
            }
            (true, _) => Decision::Stay,
            // The link failed again before the merge completed. No other node knows the island's
            // calls or can merge them, so a quorum at other nodes does not help.
            (false, true) => {
                let no_quorum_ms = node.says.heard_ms.unwrap_or(node.answers_for_ms);
                self.choose_island_node([node].into_iter(), Some(no_quorum_ms))
            }
        }
    }

    /// Chooses the best of `nodes` that is willing and due to start an island after `no_quorum_ms`
    /// without a quorum.
    ///
    /// Nodes that missed the last merge rank last, because they do not know its conversations.
    /// Nodes with an out-of-date island rank just above them.
    fn choose_island_node<'a>(
        &self,
        nodes: impl Iterator<Item = &'a ObservedNode>,
        no_quorum_ms: Option<u64>,
    ) -> Decision {
        let Some(unheard_ms) = no_quorum_ms.filter(|ago| *ago > QUORUM_RECENT_MS) else {
            return Decision::Stay;
        };
        let is_time = |node: &&ObservedNode| {
            node.start_delay_ms().is_some_and(|after_ms| after_ms <= unheard_ms)
        };
        let order = |node: &&ObservedNode| {
            (
                Reverse(node.last_merged_start_ms(&self.site)),
                self.is_out_of_date(node),
                node.says.node,
            )
        };
        let first = nodes.filter(is_time).min_by_key(order);
        match first.filter(|_| self.has_callers) {
            Some(node) => Decision::Begin(node.address.clone()),
            None => Decision::Stay,
        }
    }
}

#[cfg(test)]
mod tests;
