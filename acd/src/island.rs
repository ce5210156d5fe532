//! Islands: a city that is cut off from the majority serves its own callers, and gives everything back.
//!
//! ```text
//! state of the cluster ── Isolated ──▶ island: its callers, its agents, a log of its own ── EndIsland
//!                                          │ what is over, while it serves                  │ the rest
//! cluster: keeps their places ◀── Adopt 0, 1, 2, … ─────────────────────────────────────────┘
//! ```
//!
//! - An island has the voice calls that the connectors of its city have on the line, and those that begin there. All else would
//!   be served on both sides.
//! - It draws numbers that no other side draws, so offers and sessions are told apart when it is over.
//! - What it hands back comes in parts, in their order, each once: a repeat changes nothing.
//! - Contacts that are over become records, and count where and when they ended. Others go on as they are: nobody loses the place
//!   in a queue, or the agent.

use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use v1::island_item::Item;

use crate::centre::Centre;
use crate::codec::encode_record;
use crate::command::ClusterCommand;
use crate::digest::Digest;
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::limits::ISLAND_PART_BYTES;
use crate::record::Record;
use crate::time::LogTime;

/// A city that served its own callers while it was cut off from the majority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Island {
    /// Random number of it, not 0.
    pub epoch: u64,
    /// The city.
    pub site: SiteId,
    /// Time at which it began.
    pub began: LogTime,
    /// Index of the last entry that it has of the log of the cluster.
    pub index: u64,
    /// The last number that the cluster had drawn there.
    pub after: Seq,
    /// Front ends that have come to it so far. It hands back their calls only: those of others may be on another island of the city.
    pub front_ends: Vec<PrincipalId>,
}

/// The island whose state this is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnIsland {
    /// Which one.
    pub island: Island,
    /// Since when it takes nothing more; none: it serves.
    pub over: Option<LogTime>,
    /// The person who ended it; none: it serves, or its node did.
    pub ended_by: Option<PrincipalId>,
    /// Contacts that were over there.
    pub closed: u32,
}

/// What an island has handed back so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GivenBack {
    /// Which one.
    pub island: Island,
    /// The next part.
    pub next: u32,
    /// Whether nothing more will come.
    pub whole: bool,
    /// Time at which the last part came.
    pub at: LogTime,
    /// Index of the entry with that part.
    pub index: u64,
    /// Contacts that were over there.
    pub closed: u32,
    /// Contacts that go on.
    pub live: u32,
}

impl Island {
    /// Whether a front end has come to it.
    pub fn has(&self, front_end: &str) -> bool {
        self.front_ends.iter().any(|known| known.as_str() == front_end)
    }

    /// Whether a front end would lose calls here: it has handed back another island that this one knows nothing of, or this one is
    /// given up.
    pub fn is_out_of_date<'a>(
        &self,
        front_end: &str,
        given_back: impl Iterator<Item = &'a GivenBack> + Clone,
    ) -> bool {
        let is_unknown = |given: &GivenBack| match self.has(front_end) {
            // It has left this one for that.
            true => given.island.began > self.began,
            // That came back after the last entry that this one has of the cluster.
            false => given.index > self.index,
        };
        let mut worked_on =
            self.of_its_city(given_back.clone()).filter(|it| it.island.has(front_end));
        worked_on.any(is_unknown) || self.is_given_up(given_back)
    }

    /// Whether the city has handed back later islands, to which all front ends of this one had gone.
    fn is_given_up<'a>(&self, given_back: impl Iterator<Item = &'a GivenBack>) -> bool {
        let all = self.of_its_city(given_back).map(|given| &given.island);
        let later: Vec<_> = all.filter(|other| other.began > self.began).collect();
        let has_gone = |one: &PrincipalId| later.iter().any(|other| other.has(one.as_str()));
        !later.is_empty() && self.front_ends.iter().all(has_gone)
    }

    /// The islands of its city of which the cluster has all.
    fn of_its_city<'a>(
        &self,
        given_back: impl Iterator<Item = &'a GivenBack>,
    ) -> impl Iterator<Item = &'a GivenBack> {
        given_back.filter(|given| given.whole && given.island.site == self.site)
    }

    fn digest(&self, out: &mut Digest) {
        let Self { epoch, site, began, index, after, front_ends } = self;
        out.str(site.as_str()).u64s([*epoch, began.0, *index, after.0, front_ends.len() as u64]);
        for front_end in front_ends {
            out.str(front_end.as_str());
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

impl GivenBack {
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { island, next, whole, at, index, closed, live } = self;
        out.start(29);
        island.digest(out);
        out.u32s([*next, *closed, *live]).u8(u8::from(*whole)).u64s([at.0, *index]).finish()
    }
}

/// Numbers that the islands of one node draw: those of a month at 100 a second.
const RANGE: u64 = 1 << 28;
/// Nodes whose islands draw different numbers at the same time.
const RANGES: u64 = 64;

/// The number before the first one that an island draws. Those of the cluster, of islands that are over and of other nodes'
/// islands are all left out. Half a million islands later they are still numbers that JavaScript can read.
pub(crate) fn before_first(drawn: Seq, node: NodeId) -> Seq {
    let round = RANGE * RANGES;
    Seq((drawn.0 / round + 1) * round + node.0 % RANGES * RANGE)
}

/// Makes the parts that an island hands back. The same records and the same state make the same parts again.
pub struct HandBack<'a> {
    centre: &'a Centre,
    own: &'a OwnIsland,
    part: u32,
    items: Vec<Bytes>,
    bytes: usize,
}

impl<'a> HandBack<'a> {
    /// For the state of an island; none: it is that of a cluster.
    pub fn new(centre: &'a Centre) -> Option<Self> {
        let own = centre.island()?;
        Some(Self { centre, own, part: 0, items: Vec::new(), bytes: 0 })
    }

    /// The same from a part on, for who knows with which record that begins.
    pub fn from_part(centre: &'a Centre, part: u32) -> Option<Self> {
        Some(Self { part, ..Self::new(centre)? })
    }

    /// Adds a record of the island. They come in the order of its log, from the first one on. Returns a part when one is full.
    pub fn add(&mut self, record: &Record) -> Option<ClusterCommand> {
        match record {
            // The state has the time of agents until the end, and the cluster counts contacts anew.
            Record::Tally(_) => None,
            record => self.push(Item::Record(encode_record(record).into())),
        }
    }

    /// All other parts, with what goes on. None before the island is over.
    pub fn rest(mut self) -> Vec<ClusterCommand> {
        let mut parts = Vec::new();
        if let Some(over) = self.own.over {
            for item in self.centre.items_to_hand_back(&self.own.island, over) {
                parts.extend(self.push(item));
            }
            parts.push(self.take(true));
        }
        parts
    }

    fn push(&mut self, item: Item) -> Option<ClusterCommand> {
        let item = v1::IslandItem { item: Some(item) }.encode_to_vec();
        let is_full = self.bytes + item.len() > ISLAND_PART_BYTES && !self.items.is_empty();
        let part = is_full.then(|| self.take(false));
        self.bytes += item.len();
        self.items.push(item.into());
        part
    }

    fn take(&mut self, last: bool) -> ClusterCommand {
        let (part, items) = (self.part, core::mem::take(&mut self.items));
        (self.part, self.bytes) = (part + 1, 0);
        // While the island draws numbers, the cluster must not go on behind them.
        let drawn =
            if self.own.over.is_some() { self.centre.last_seq } else { self.own.island.after };
        let island = self.own.island.clone();
        ClusterCommand::Adopt { island, drawn, part, last, items }
    }
}

impl Centre {
    /// The island whose state this is; none: it is that of a cluster.
    pub fn island(&self) -> Option<&OwnIsland> {
        self.island.as_ref()
    }

    /// Whether this side has the calls of a front end. An island has those of the ones that came to it.
    pub(crate) fn has_calls_of(&self, front_end: &PrincipalId) -> bool {
        self.island.as_ref().is_none_or(|own| own.island.has(front_end.as_str()))
    }

    /// What islands have handed back lately, by epoch.
    pub fn given_back(&self) -> impl Iterator<Item = &GivenBack> + Clone {
        self.given_back.values()
    }

    /// What one island has handed back; none: nothing yet, or long ago.
    pub fn given_back_by(&self, epoch: u64) -> Option<&GivenBack> {
        self.given_back.get(&epoch)
    }

    /// Whether this is an island that its city has done without: no front end works here, and the cluster has all of the later
    /// islands to which they went. So what it knows of calls is out of date.
    pub fn is_passed_over(&self, cluster: &Centre) -> bool {
        let is_given_up = |own: &OwnIsland| own.island.is_given_up(cluster.given_back());
        !self.has_front_ends_at_work() && self.island().is_some_and(is_given_up)
    }

    /// Whether this is an island to which a front end has a stream now.
    pub fn has_front_ends_at_work(&self) -> bool {
        let mut front_ends = self.island().into_iter().flat_map(|own| &own.island.front_ends);
        front_ends.any(|front_end| !self.streams_of(front_end).is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_sides_draw_the_same_numbers() {
        let (kyiv, lviv) = (NodeId(1), NodeId(2));
        let cluster = Seq(5_000_000_000);
        let first = before_first(cluster, kyiv);
        let other = before_first(cluster, lviv);
        assert!(first > cluster && other.0 - first.0 == RANGE);
        // The line was cut again before the first one was handed back, and again after that.
        let again = before_first(Seq(first.0 + 1_000), kyiv);
        assert!(again.0 > other.0 + RANGE);
        assert!(before_first(Seq(again.0 + 7), lviv) > before_first(again, kyiv));
        assert!(before_first(Seq(500_000 * RANGE * RANGES), NodeId(63)).0 < 1 << 53);
    }
}
