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
use std::collections::BTreeMap;

use acd::codec::{given_back_from_stored, island_from_stored};
use acd::island::{GivenBack, Island};
use proto::api::v1 as api;
use proto::api::v1::island_status::State;

/// Whoever heard of a leader with a majority so lately may still do so. Nobody waits for less than that.
const HEARD_MS: u64 = 3_000;
/// A node that was started so lately may not have opened its island yet.
const OPENED_MS: u64 = 3_000;
/// A front end that was started so lately may have found calls that belong to an island.
const NEW_MS: u64 = 5_000;
/// For so long it waits for the nodes of its city: one may have been started together with it.
const CITY_MS: u64 = 3_000;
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
    fn heard_ms(&self) -> Option<u64> {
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
fn is_back(says: &api::GetIslandResponse) -> bool {
    says.in_service && says.heard_ms.is_some_and(|ago| ago <= HEARD_MS)
}

/// The island of a node, if that is in this state.
fn island_that(says: &api::GetIslandResponse, is: State) -> Option<u64> {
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

/// Adds one look at the nodes after the other to what [`decide`] needs.
#[derive(Debug)]
pub struct Looks {
    front_end: String,
    site: String,
    has_callers: bool,
    /// When it looked first, and last. None: it has not.
    first_ms: Option<u64>,
    last_ms: Option<u64>,
    /// The endpoints of its city's nodes. Empty: they are not known.
    city: Vec<String>,
    /// By endpoint.
    nodes: BTreeMap<String, Known>,
}

/// What a node said last, when that was, since when it has answered each time, since when its city is back, and since when it could
/// have handed back the island that is over there.
#[derive(Debug)]
struct Known {
    says: api::GetIslandResponse,
    at_ms: u64,
    since_ms: u64,
    back_since_ms: Option<u64>,
    gives_back_since_ms: Option<u64>,
}

impl Looks {
    /// For the front end with this name, in this city. `has_callers`: see [`Seen`].
    pub fn new(front_end: &str, site: &str, has_callers: bool) -> Self {
        let (front_end, site) = (front_end.to_owned(), site.to_owned());
        let (city, nodes) = (Vec::new(), BTreeMap::new());
        Self { front_end, site, has_callers, first_ms: None, last_ms: None, city, nodes }
    }

    /// Notes the endpoints of its city's nodes: any of them may have an island, and none knows of that of another one.
    pub fn note_city(&mut self, endpoints: Vec<String>) {
        self.city = endpoints;
    }

    /// Whether the nodes of its city have answered: they know of an island.
    fn knows_city(&self) -> bool {
        self.nodes.values().any(|known| known.says.site == self.site)
            && self.city.iter().all(|endpoint| self.nodes.contains_key(endpoint))
    }

    /// Whether it still waits for one of them.
    fn awaits_city(&self) -> bool {
        let waited_ms = self.last_ms.zip(self.first_ms).map_or(0, |(last, first)| last - first);
        !self.knows_city() && waited_ms < CITY_MS
    }

    /// Whether nobody else of so many nodes will tell where calls from before are: it no longer waits for those of its city, or
    /// all have answered. If none does, there is no majority to which they could go by mistake; or their programs know no islands.
    pub fn are_complete(&self, nodes: usize) -> bool {
        !self.awaits_city() || self.nodes.is_empty() || self.nodes.len() >= nodes
    }

    /// Takes the answers of a look ([`Client::islands`](crate::Client::islands)) at this time, by a clock that never goes back.
    /// `carried_out_ms`: see [`Seen`].
    pub fn take(
        &mut self,
        now_ms: u64,
        answers: Vec<(String, api::GetIslandResponse)>,
        carried_out_ms: Option<u64>,
    ) -> Seen {
        let (first_ms, last_ms) =
            (*self.first_ms.get_or_insert(now_ms), self.last_ms.replace(now_ms));
        let is_new = !self.knows_city() && now_ms.saturating_sub(first_ms) <= NEW_MS;
        for (address, says) in answers {
            let before = self.nodes.get(&address).filter(|known| Some(known.at_ms) == last_ms);
            let since_ms = before.map_or(now_ms, |known| known.since_ms);
            let since = |is_so: bool, before: Option<u64>| is_so.then(|| before.unwrap_or(now_ms));
            let is_back = is_back(&says);
            let back_since_ms = since(is_back, before.and_then(|known| known.back_since_ms));
            let gives_back = is_back && island_that(&says, State::Ended).is_some();
            let gives_back_since_ms =
                since(gives_back, before.and_then(|known| known.gives_back_since_ms));
            let known = Known { says, at_ms: now_ms, since_ms, back_since_ms, gives_back_since_ms };
            self.nodes.insert(address, known);
        }
        let nodes = self.nodes.iter().map(|(address, known)| SeenNode {
            address: address.clone(),
            says: known.says.clone(),
            answers_for_ms: known.at_ms.saturating_sub(known.since_ms),
            silent_ms: now_ms.saturating_sub(known.at_ms),
            back_ms: known.back_since_ms.map_or(0, |since_ms| known.at_ms - since_ms),
            gives_back_ms: known.gives_back_since_ms.map_or(0, |since_ms| known.at_ms - since_ms),
        });
        Seen {
            front_end: self.front_end.clone(),
            site: self.site.clone(),
            has_callers: self.has_callers,
            is_new,
            awaits_city: self.awaits_city(),
            carried_out_ms,
            nodes: nodes.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    /// The setting `island = "10s"`.
    const AFTER_MS: u64 = 10_000;

    /// Those of an island that the cluster does not have yet.
    const STATES: [State; 2] = [State::Serves, State::Ended];
    /// The gateway that decides.
    const OWN: &str = "pbx-1";

    /// A node that has answered for an hour.
    fn node(number: u64, site: &str, heard_ms: u64) -> SeenNode {
        let says = api::GetIslandResponse {
            node: number,
            site: site.to_owned(),
            heard_ms: Some(heard_ms),
            in_service: true,
            after_ms: Some(AFTER_MS),
            ..Default::default()
        };
        SeenNode {
            address: format!("node-{number}"),
            says,
            answers_for_ms: 3_600_000,
            ..SeenNode::default()
        }
    }

    /// An island of Kyiv with one connector. Those with higher epochs began later.
    fn island(epoch: u64, front_end: &str) -> Option<stored::Island> {
        let (site, front_ends) = ("kyiv".to_owned(), vec![front_end.to_owned()]);
        Some(stored::Island { epoch, site, began_ms: epoch, front_ends, ..Default::default() })
    }

    fn having(node: SeenNode, island: Option<stored::Island>, state: State) -> SeenNode {
        let island = api::IslandStatus { island, state: state.into(), ..Default::default() };
        SeenNode { says: api::GetIslandResponse { island: Some(island), ..node.says }, ..node }
    }

    fn with_island(node: SeenNode, epoch: u64, state: State) -> SeenNode {
        having(node, island(epoch, OWN), state)
    }

    /// The node knows that the cluster has all of an island.
    fn knowing(mut node: SeenNode, island: Option<stored::Island>) -> SeenNode {
        let back = stored::GivenBack { island, whole: true, index: 1, ..Default::default() };
        node.says.given_back.push(back);
        node
    }

    fn silent(node: SeenNode, silent_ms: u64) -> SeenNode {
        SeenNode { silent_ms, ..node }
    }

    /// What the gateway beside the Asterisk of Kyiv sees.
    fn seen(nodes: Vec<SeenNode>) -> Seen {
        let (front_end, site) = (OWN.to_owned(), "kyiv".to_owned());
        Seen { front_end, site, has_callers: true, nodes, ..Seen::default() }
    }

    fn on(epoch: u64) -> Side {
        Side::Island { epoch, site: "kyiv".to_owned(), address: "node-1".to_owned() }
    }

    fn begin(number: u64) -> Decision {
        Decision::Begin(format!("node-{number}"))
    }

    fn go(epoch: u64) -> Decision {
        Decision::Go(epoch, "node-1".to_owned())
    }

    fn end(epoch: u64) -> Decision {
        Decision::End(epoch, "node-1".to_owned())
    }

    #[test]
    fn an_island_begins_when_nobody_has_heard_the_majority_for_long_enough() {
        let cut_off = |ago| vec![node(1, "kyiv", ago), silent(node(2, "lviv", 0), ago)];
        assert_eq!(decide(&seen(cut_off(AFTER_MS - 1)), &Side::Cluster), Decision::Stay);
        assert_eq!(decide(&seen(cut_off(AFTER_MS)), &Side::Cluster), begin(1));
        assert!(seen(cut_off(AFTER_MS - 1)).awaits_island(), "callers wait for it");
        assert!(!seen(cut_off(2_000)).awaits_island());
        assert!(!seen(cut_off(AFTER_MS + 16_000)).awaits_island(), "no node begins it");

        // The gateway has another way to the majority than the node beside it.
        let mut by_lviv = cut_off(60_000);
        by_lviv.push(node(3, "dnipro", 100));
        assert_eq!(decide(&seen(by_lviv), &Side::Cluster), Decision::Stay);
        let carried_out = Seen { carried_out_ms: Some(2_900), ..seen(cut_off(AFTER_MS)) };
        assert_eq!(decide(&carried_out, &Side::Cluster), Decision::Stay);

        let only_pages = Seen { has_callers: false, ..seen(cut_off(AFTER_MS)) };
        assert_eq!(decide(&only_pages, &Side::Cluster), Decision::Stay);
        assert_eq!(decide(&seen(Vec::new()), &Side::Cluster), Decision::Stay, "nobody answers");
        let elsewhere = Seen { site: "odesa".to_owned(), ..seen(cut_off(AFTER_MS)) };
        assert_eq!(decide(&elsewhere, &Side::Cluster), Decision::Stay, "it has no node");
    }

    #[test]
    fn the_first_node_of_the_city_that_would_do_it_begins_the_island() {
        let asked = |change: fn(&mut api::GetIslandResponse)| {
            let mut nodes = vec![node(4, "kyiv", 20_000), node(1, "kyiv", 20_000)];
            change(&mut nodes[1].says);
            decide(&seen(nodes), &Side::Cluster)
        };
        assert_eq!(asked(|_| {}), begin(1));
        assert_eq!(asked(|says| says.refuses = "it is a witness".to_owned()), begin(4));
        assert_eq!(asked(|says| says.after_ms = None), begin(4));
        assert_eq!(asked(|says| says.after_ms = Some(60_000)), begin(4));
    }

    #[test]
    fn a_node_that_has_missed_the_return_of_an_island_serves_nobody_if_another_one_can() {
        let knows = knowing(node(4, "kyiv", AFTER_MS), island(8, OWN));
        let missed = node(1, "kyiv", AFTER_MS);
        let has_an_older_one = with_island(missed.clone(), 7, State::Serves);
        let knows_and_has_one = knowing(has_an_older_one.clone(), island(8, OWN));
        for other in [missed, has_an_older_one, knows_and_has_one] {
            assert_eq!(decide(&seen(vec![other, knows.clone()]), &Side::Cluster), begin(4));
        }
        let is_back = with_island(node(1, "kyiv", 0), 7, State::Serves);
        let now = seen(vec![is_back, knows]);
        assert_eq!(decide(&now, &Side::Cluster), end(7));
        assert_eq!(decide(&Seen { is_new: true, ..now }, &Side::Cluster), end(7));
    }

    #[test]
    fn of_two_islands_with_a_connector_each_a_gateway_keeps_to_the_one_with_its_calls() {
        let restarted = |nodes| decide(&Seen { is_new: true, ..seen(nodes) }, &Side::Cluster);
        let (first, other) = (|| node(1, "kyiv", AFTER_MS), || node(4, "kyiv", AFTER_MS));
        for (epoch, state) in [6, 8].into_iter().flat_map(|it| STATES.map(|state| (it, state))) {
            let theirs = || island(epoch, "pbx-2");
            let own = with_island(first(), 7, state);
            let both = STATES.map(|state| having(other(), theirs(), state));
            // The other connector has just had it begun, and has not come yet.
            let new = theirs().map(|island| stored::Island { front_ends: Vec::new(), ..island });
            let new = having(other(), new, State::Serves);
            for other in both.into_iter().chain([new, knowing(other(), theirs())]) {
                let nodes = vec![other, own.clone()];
                assert_eq!(restarted(nodes.clone()), go(7), "{nodes:?}");
                let next = if state == State::Ended { begin(1) } else { Decision::Stay };
                assert_eq!(decide(&seen(nodes), &on(7)), next);
            }

            // The line is cut again when only its own one is handed back.
            let nodes = vec![having(first(), theirs(), state), knowing(other(), island(7, OWN))];
            assert_eq!(decide(&seen(nodes.clone()), &Side::Cluster), begin(4));
            assert_eq!(restarted(nodes), begin(4));
        }
    }

    #[test]
    fn a_gateway_does_not_go_back_to_an_island_that_it_has_left_for_one_at_the_other_node() {
        let left = || with_island(node(4, "kyiv", AFTER_MS), 6, State::Serves);
        let mut ended = with_island(node(1, "kyiv", AFTER_MS), 7, State::Ended);
        ended.says.refuses = "olena has ended it".to_owned();
        assert_eq!(decide(&seen(vec![left(), ended]), &on(7)), Decision::Stay);

        // It has not learned that the next one has begun.
        let next = island(8, OWN).map(|it| stored::Island { front_ends: Vec::new(), ..it });
        let next = having(node(1, "kyiv", AFTER_MS), next, State::Serves);
        assert_eq!(decide(&seen(vec![left(), next]), &on(7)), go(8));

        let own = with_island(node(1, "kyiv", AFTER_MS), 7, State::Serves);
        for nodes in [vec![left(), own.clone()], vec![own, left()]] {
            for name in [OWN, "only-pages"] {
                let restarted =
                    Seen { front_end: name.into(), is_new: true, ..seen(nodes.clone()) };
                assert_eq!(decide(&restarted, &Side::Cluster), go(7), "{name}");
            }
        }
    }

    #[test]
    fn a_cluster_that_starts_is_no_reason_for_an_island() {
        // Nobody leads yet.
        let mut looks = Looks::new(OWN, "kyiv", true);
        let says = api::GetIslandResponse { heard_ms: None, ..node(1, "kyiv", 0).says };
        let mut look = |now_ms, is_there| {
            let answers =
                if is_there { vec![("node-1".to_owned(), says.clone())] } else { Vec::new() };
            decide(&looks.take(now_ms, answers, None), &Side::Cluster)
        };
        for now_ms in [0, 5_000, 9_000] {
            assert_eq!(look(now_ms, true), Decision::Stay, "{now_ms}");
        }
        // The node is started again.
        assert_eq!(look(9_500, false), Decision::Stay);
        assert_eq!(look(10_000, true), Decision::Stay);
        assert_eq!(look(19_000, true), Decision::Stay);
        assert_eq!(look(20_000, true), begin(1), "it is alone since it started");
    }

    /// What nodes answer a look.
    fn answers(nodes: Vec<SeenNode>) -> Vec<(String, api::GetIslandResponse)> {
        nodes.into_iter().map(|node| (node.address, node.says)).collect()
    }

    #[test]
    fn a_line_that_loses_answers_is_not_cut() {
        let mut looks = Looks::new(OWN, "kyiv", true);
        let mut look = |now_ms, others: &[SeenNode]| {
            let nodes = [&[node(1, "kyiv", 60_000)][..], others].concat();
            decide(&looks.take(now_ms, answers(nodes), None), &Side::Cluster)
        };
        // Only the gateway reaches Lviv.
        assert_eq!(look(0, &[node(2, "lviv", 100)]), Decision::Stay);
        for now_ms in [1_000, 9_000] {
            assert_eq!(look(now_ms, &[]), Decision::Stay, "{now_ms}");
        }
        assert_eq!(look(10_000, &[]), begin(1));
    }

    #[test]
    fn a_gateway_that_starts_together_with_its_node_finds_the_island_of_its_calls() {
        let lviv = || node(2, "lviv", 0);
        let mut returning = with_island(node(1, "kyiv", 0), 7, State::Serves);
        returning.says.in_service = false;
        let mut looks = Looks::new(OWN, "kyiv", true);
        assert!(looks.are_complete(2), "of an earlier release");
        let seen = looks.take(0, answers(vec![lviv()]), None);
        assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
        assert!(!looks.are_complete(2) && looks.are_complete(1));
        let seen = looks.take(1_000, answers(vec![lviv(), returning.clone()]), None);
        assert_eq!(decide(&seen, &Side::Cluster), go(7));
        assert!(looks.are_complete(3), "the others do not matter");

        // Another node of the city answers first.
        let mut looks = Looks::new(OWN, "kyiv", true);
        looks.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
        let both = || vec![lviv(), node(4, "kyiv", 0)];
        let seen = looks.take(0, answers(both()), None);
        assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
        assert!(!looks.are_complete(4));
        let all = [both(), vec![returning.clone()]].concat();
        let seen = looks.take(1_000, answers(all), None);
        assert_eq!(decide(&seen, &Side::Cluster), go(7));
        assert!(looks.are_complete(4));

        // That one would begin an island. It does once the other has had its time.
        for (at_ms, back, next) in
            [(2_000, vec![returning.clone()], go(7)), (3_000, vec![], begin(4))]
        {
            let mut looks = Looks::new(OWN, "kyiv", true);
            looks.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
            let alone = || vec![node(4, "kyiv", 60_000)];
            assert_eq!(
                decide(&looks.take(0, answers(alone()), None), &Side::Cluster),
                Decision::Stay
            );
            assert!(!looks.are_complete(4));
            let seen = looks.take(at_ms, answers([alone(), back].concat()), None);
            assert_eq!(decide(&seen, &Side::Cluster), next);
            assert!(looks.are_complete(4));
        }

        // It works with the others since long.
        let mut looks = Looks::new(OWN, "kyiv", true);
        looks.take(0, answers(vec![lviv()]), None);
        let seen = looks.take(60_000, answers(vec![lviv(), returning]), None);
        assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
    }

    #[test]
    fn gateways_go_to_an_island_that_another_one_has_begun_or_they_before_a_restart() {
        let serves = |heard_ms| vec![with_island(node(1, "kyiv", heard_ms), 7, State::Serves)];
        let pages = |heard_ms| Seen { has_callers: false, ..seen(serves(heard_ms)) };
        assert_eq!(decide(&pages(4_000), &Side::Cluster), go(7));
        let restarted = |nodes| Seen { is_new: true, ..seen(nodes) };
        let mut by_lviv = serves(60_000);
        by_lviv.push(node(2, "lviv", 0));
        assert_eq!(decide(&seen(by_lviv.clone()), &Side::Cluster), Decision::Stay);
        // The node was started again, too, and has heard nobody.
        let mut started = serves(0);
        (started[0].says.heard_ms, started[0].answers_for_ms) = (None, 0);
        assert_eq!(decide(&seen(started), &Side::Cluster), go(7));
        assert_eq!(decide(&restarted(by_lviv), &Side::Cluster), go(7), "its calls may be there");
        // The cluster does not know its conversations yet.
        let ended = vec![with_island(node(1, "kyiv", 0), 7, State::Ended)];
        assert_eq!(decide(&restarted(ended), &Side::Cluster), go(7));
        assert_eq!(decide(&restarted(vec![node(1, "kyiv", 0)]), &Side::Cluster), Decision::Stay);
        // Its gateway is gone for good.
        assert_eq!(decide(&seen(serves(0)), &Side::Cluster), end(7));
    }

    #[test]
    fn an_island_serves_until_its_city_is_back_and_the_gateway_stays_until_all_is_handed_back() {
        let mut returning = with_island(node(1, "kyiv", 0), 7, State::Serves);
        returning.says.in_service = false;
        assert_eq!(decide(&seen(vec![returning]), &on(7)), Decision::Stay);
        for state in [State::Serves, State::Ended] {
            let is_back = with_island(node(1, "kyiv", 0), 7, state);
            assert_eq!(decide(&seen(vec![is_back]), &on(7)), end(7), "{state:?}");
        }
        let mut knows = node(1, "kyiv", 0);
        let island = Some(stored::Island { epoch: 7, ..Default::default() });
        let mut back = stored::GivenBack { island, next: 3, ..Default::default() };
        knows.says.given_back = vec![back.clone()];
        let ending = with_island(knows.clone(), 7, State::Ended);
        assert_eq!(decide(&seen(vec![ending]), &on(7)), end(7), "more parts come");
        back.whole = true;
        knows.says.given_back = vec![back];
        assert_eq!(decide(&seen(vec![knows]), &on(7)), Decision::Leave);
    }

    #[test]
    fn after_many_calls_an_island_serves_until_the_cluster_has_most_of_them() {
        let mut looks = Looks::new(OWN, "kyiv", true);
        let mut look = |now_ms, over: u32| {
            let mut seen = with_island(node(1, "kyiv", 0), 7, State::Serves);
            if let Some(island) = &mut seen.says.island {
                (island.contacts, island.to_give_back) = (100, 100 + over);
            }
            decide(&looks.take(now_ms, answers(vec![seen]), None), &on(7))
        };
        assert_eq!(look(0, 50_000), Decision::Stay);
        assert_eq!(look(60_000, 2_001), Decision::Stay);
        assert_eq!(look(61_000, 2_000), end(7), "the rest takes a moment");
        assert_eq!(look(120_000, 50_000), end(7), "the others take nothing");
    }

    #[test]
    fn nobody_waits_for_ever_until_an_island_is_handed_back() {
        let mut looks = Looks::new(OWN, "kyiv", true);
        let mut look = |now_ms, state| {
            let nodes = vec![with_island(node(1, "kyiv", 0), 7, state)];
            decide(&looks.take(now_ms, answers(nodes), None), &on(7))
        };
        assert_eq!(look(0, State::Serves), end(7));
        for now_ms in [100_000, 130_000, 160_000] {
            assert_eq!(look(now_ms, State::Ended), end(7), "{now_ms}");
        }
        assert_eq!(look(161_000, State::Ended), Decision::Leave);
    }

    #[test]
    fn a_line_that_is_cut_again_begins_another_island_unless_a_person_has_ended_it() {
        let mut ended = with_island(node(1, "kyiv", AFTER_MS), 7, State::Ended);
        assert_eq!(decide(&seen(vec![ended.clone()]), &on(7)), begin(1));
        ended.says.refuses = "olena has ended it".to_owned();
        assert_eq!(decide(&seen(vec![ended]), &on(7)), Decision::Stay);
        let next = with_island(node(1, "kyiv", AFTER_MS), 8, State::Serves);
        assert_eq!(decide(&seen(vec![next]), &on(7)), go(8));
    }

    #[test]
    fn a_node_that_is_started_again_keeps_its_island_and_one_that_is_gone_does_not() {
        let lost = |silent_ms, other| seen(vec![silent(node(1, "kyiv", 0), silent_ms), other]);
        assert_eq!(decide(&lost(5_000, node(2, "lviv", 0)), &on(7)), Decision::Stay);
        assert_eq!(decide(&lost(21_000, node(2, "lviv", 0)), &on(7)), Decision::Leave);
        assert_eq!(decide(&lost(21_000, node(4, "kyiv", 60_000)), &on(7)), begin(4));
        // It answers before it has opened the island.
        let young = SeenNode { answers_for_ms: 500, ..node(1, "kyiv", 60_000) };
        assert_eq!(decide(&seen(vec![young]), &on(7)), Decision::Stay);
        assert_eq!(decide(&seen(vec![node(1, "kyiv", 60_000)]), &on(7)), Decision::Leave);
    }
}
