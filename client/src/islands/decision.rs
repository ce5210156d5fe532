//! The side on which a front end works, for all its streams, phones and pages at once: the cluster, or its own city alone.
//!
//! ```text
//!           nobody hears the majority: Begin, or Go to an island that is there
//!  cluster ────────────────────────────────────────────────────────────────────▶ island
//!          ◀────────────────────────────────────────────────────────────────────
//!           the city is back: End; when the cluster has all of the island: Leave
//! ```
//! A node alone cannot decide this. Its connector may still reach the others, and would have its callers on one side and its
//! agents on the other.
//!
//! Until the cluster has all of an island, a front end stays there, even if nobody answers any more: the cluster does not know the
//! island's conversations yet, and would part them.

use std::cmp::Reverse;

use acd::codec::{given_back_from_stored, island_from_stored};
use acd::island::{GivenBack, Island};
use proto::api::v1 as api;
use proto::api::v1::island_status::State;

/// Whoever heard of a leader with a majority so lately may still do so. Nobody waits for less than that.
pub(super) const HEARD_MS: u64 = 3_000;
/// A node that was started so lately may not have opened its island yet.
const OPENED_MS: u64 = 3_000;
/// An island that has not begun so long after its time will not begin soon: nobody waits for it any longer.
const BEGUN_MS: u64 = 15_000;
/// A node that is silent for so long does not just start again: its island is given up.
const GONE_MS: u64 = 20_000;
/// An island that is over is given up, too, if the cluster does not have all of it after so long: nobody serves its callers.
const GIVEN_BACK_MS: u64 = 60_000;
/// Nobody serves the callers of an island that is over before the cluster has all of it. So one with more than this that is over
/// serves on while the cluster gets it: some hundred calls a second if the cities are far apart.
const MUCH: u32 = 2_000;
/// But no longer than this after the city is back. Its node would end it soon after.
const SERVES_ON_MS: u64 = 120_000;

/// A side on which front ends work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Side {
    /// The cluster.
    #[default]
    Cluster,
    /// A city that serves its own callers.
    Island {
        /// Which island.
        epoch: u64,
        /// The city.
        site: String,
        /// The endpoint of the node that has it.
        address: String,
    },
}

/// What a front end does next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Nothing: it works on the right side.
    Stay,
    /// It has this node begin an island, and goes over to it.
    Begin(String),
    /// It goes over to this island, which this node has.
    Go(u64, String),
    /// It has this node end this island. If it works there, it goes over to the cluster when the node says that the cluster has all
    /// of it.
    End(u64, String),
    /// It goes over to the cluster: that has all of the island, or nobody will ever give it back.
    Leave,
}

/// What a front end knows at one moment. All times are lengths in ms.
#[derive(Clone, Debug, Default)]
pub struct Seen {
    /// Its name.
    pub front_end: String,
    /// Its city.
    pub site: String,
    /// Whether it has callers on the line. Others begin no island.
    pub has_callers: bool,
    /// Whether it has just been started. Calls from before may belong to an island that is there.
    pub is_new: bool,
    /// Whether it still waits for the first answer of a node of its city, which may have that island.
    pub awaits_city: bool,
    /// How long ago the cluster has carried out something for it. None: not lately.
    pub carried_out_ms: Option<u64>,
    /// The nodes that have ever answered it.
    pub nodes: Vec<SeenNode>,
}

/// A node, as a front end knows it.
#[derive(Clone, Debug, Default)]
pub struct SeenNode {
    /// Its endpoint.
    pub address: String,
    /// What it said last.
    pub says: api::GetIslandResponse,
    /// For how long it has answered each time.
    pub answers_for_ms: u64,
    /// For how long it has not answered. 0: it does.
    pub silent_ms: u64,
    /// For how long its city has been among the others again.
    pub back_ms: u64,
    /// For how long its island has been over, and could have been handed back.
    pub gives_back_ms: u64,
}

impl SeenNode {
    /// After how long without a majority it would begin an island. None: it would not.
    fn begins_after_ms(&self) -> Option<u64> {
        self.says.after_ms.filter(|_| self.says.refuses.is_empty())
    }

    /// How long ago it heard of a leader with a majority, as far as it has said. A line that loses one answer is not cut.
    pub(super) fn heard_ms(&self) -> Option<u64> {
        Some(self.says.heard_ms?.saturating_add(self.silent_ms))
    }

    /// Whether its island serves on although the city is back, as the cluster lacks much of what is over there.
    fn serves_on(&self) -> bool {
        let island = self.says.island.as_ref().filter(|island| island.state() == State::Serves);
        let over = island.map_or(0, |island| island.to_give_back.saturating_sub(island.contacts));
        over > MUCH && self.back_ms < SERVES_ON_MS
    }

    /// Whether the cluster has all of an island, as this node knows.
    fn knows_whole(&self, epoch: u64) -> bool {
        let whole = self.says.given_back.iter().filter(|back| back.whole);
        let mut whole = whole.filter_map(|back| back.island.as_ref());
        whole.any(|island| island.epoch == epoch)
            || island_that(&self.says, State::GivenBack) == Some(epoch)
    }

    /// The island that serves there, or is being handed back.
    fn island(&self) -> Option<Island> {
        let status = self.says.island.as_ref().filter(|it| it.state() != State::GivenBack)?;
        // Nodes write what they have checked, so none is unreadable.
        island_from_stored(status.island.clone()?).ok()
    }

    /// When the last island of a city began of which the cluster has all, as this node knows. None: there was none.
    fn last_whole_ms(&self, site: &str) -> Option<u64> {
        let whole = self.says.given_back.iter().filter(|back| back.whole);
        let whole = whole.filter_map(|back| back.island.as_ref());
        whole.filter(|island| island.site == site).map(|island| island.began_ms).max()
    }
}

/// Whether the city of a node is among the others again.
pub(super) fn is_back(says: &api::GetIslandResponse) -> bool {
    says.in_service && says.heard_ms.is_some_and(|ago| ago <= HEARD_MS)
}

/// The island of a node, if that is in this state.
pub(super) fn island_that(says: &api::GetIslandResponse, is: State) -> Option<u64> {
    let island = says.island.as_ref().filter(|island| island.state() == is)?;
    Some(island.island.as_ref()?.epoch)
}

/// Decides on which side a front end works from now on.
pub fn decide(now: &Seen, side: &Side) -> Decision {
    match side {
        Side::Cluster => now.at_cluster(),
        Side::Island { epoch, address, .. } => now.at_island(*epoch, address),
    }
}

impl Seen {
    /// The nodes that answer.
    fn there(&self) -> impl Iterator<Item = &SeenNode> {
        self.nodes.iter().filter(|node| node.silent_ms == 0)
    }

    /// Those of its city.
    fn here(&self) -> impl Iterator<Item = &SeenNode> {
        self.there().filter(|node| node.says.site == self.site)
    }

    /// What the nodes know of islands that were handed back. One may have missed the last if the line was cut again at once.
    fn given_back(&self) -> Vec<GivenBack> {
        let all = self.nodes.iter().flat_map(|node| &node.says.given_back);
        all.filter_map(|given| given_back_from_stored(given.clone()).ok()).collect()
    }

    /// Whether a node has an island that does not know its calls.
    fn is_out_of_date(&self, node: &SeenNode) -> bool {
        let is_so =
            |island: Island| island.is_out_of_date(&self.front_end, self.given_back().iter());
        node.island().is_some_and(is_so)
    }

    /// Goes to an island of its city that serves, or is over if `may_be_over`. Of two, to the last one where it has worked.
    fn go(&self, may_be_over: bool) -> Option<Decision> {
        let islands = self.here().filter(|node| !self.is_out_of_date(node)).filter_map(|node| {
            let (island, serves) =
                (node.island()?, island_that(&node.says, State::Serves).is_some());
            let is_own = island.has(&self.front_end);
            let rank = (is_own, is_own || serves, island.began);
            (serves || may_be_over).then_some((rank, island.epoch, node))
        });
        let (_, epoch, node) = islands.max_by_key(|(rank, ..)| *rank)?;
        Some(Decision::Go(epoch, node.address.clone()))
    }

    /// How long ago anybody has heard of a leader with a majority. None: nobody has, as far as is known.
    fn heard_ms(&self) -> Option<u64> {
        self.nodes.iter().filter_map(SeenNode::heard_ms).chain(self.carried_out_ms).min()
    }

    /// Whether anybody has just heard of a leader with a majority.
    fn hears_majority(&self) -> bool {
        self.heard_ms().is_some_and(|ago| ago <= HEARD_MS)
    }

    /// How long nobody has heard of a leader with a majority. Nodes that never did count since they are there. None: nobody
    /// answers.
    fn unheard_ms(&self) -> Option<u64> {
        let new = self.there().filter(|node| node.says.heard_ms.is_none());
        new.map(|node| node.answers_for_ms).chain(self.heard_ms()).min()
    }

    /// Whether its city will soon serve its own callers if the majority stays away.
    pub fn awaits_island(&self) -> bool {
        let unheard_ms = self.unheard_ms().unwrap_or_default();
        let mut begins_after_ms = self.here().filter_map(SeenNode::begins_after_ms);
        self.has_callers
            && !self.hears_majority()
            && begins_after_ms.any(|after_ms| unheard_ms <= after_ms.saturating_add(BEGUN_MS))
    }

    fn at_cluster(&self) -> Decision {
        if self.awaits_city {
            return Decision::Stay;
        }
        // Whoever worked there is gone.
        let mut back = self.here().filter(|node| is_back(&node.says));
        let left = back.find_map(|node| Some((island_that(&node.says, State::Serves)?, node)));
        let end = left.map(|(epoch, node)| Decision::End(epoch, node.address.clone()));
        let go = self.go(self.is_new).filter(|_| self.is_new || !self.hears_majority());
        go.or(end).unwrap_or_else(|| self.begin(self.here()))
    }

    fn at_island(&self, epoch: u64, address: &str) -> Decision {
        if self.there().any(|node| node.knows_whole(epoch)) {
            return Decision::Leave;
        }
        let Some(node) = self.nodes.iter().find(|node| node.address == address) else {
            return Decision::Leave;
        };
        if node.silent_ms > 0 {
            return match node.silent_ms > GONE_MS {
                false => Decision::Stay,
                true if self.hears_majority() => Decision::Leave,
                // Another node of the city may serve the callers.
                true => self.at_cluster(),
            };
        }
        let [serves, ended] = [State::Serves, State::Ended].map(|is| island_that(&node.says, is));
        match (serves == Some(epoch), ended == Some(epoch)) {
            (false, false) if node.answers_for_ms < OPENED_MS => Decision::Stay,
            (false, false) => {
                let next = serves.map(|next| Decision::Go(next, address.to_owned()));
                next.or_else(|| self.go(false)).unwrap_or(Decision::Leave)
            }
            _ if node.gives_back_ms > GIVEN_BACK_MS => Decision::Leave,
            _ if is_back(&node.says) && !node.serves_on() => {
                Decision::End(epoch, address.to_owned())
            }
            (true, _) => Decision::Stay,
            // The line was cut again before the cluster had all of it. No other node knows its calls.
            (false, true) => self.begin([node].into_iter()),
        }
    }

    /// Has the first of these nodes that would do it begin an island, if it is time. Those that have missed the return of the last
    /// island come last, as they do not know its conversations, and before them those whose island is out of date.
    fn begin<'a>(&self, nodes: impl Iterator<Item = &'a SeenNode>) -> Decision {
        let Some(unheard_ms) = self.unheard_ms().filter(|ago| *ago > HEARD_MS) else {
            return Decision::Stay;
        };
        let is_time = |node: &&SeenNode| {
            node.begins_after_ms().is_some_and(|after_ms| after_ms <= unheard_ms)
        };
        let order = |node: &&SeenNode| {
            (Reverse(node.last_whole_ms(&self.site)), self.is_out_of_date(node), node.says.node)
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
