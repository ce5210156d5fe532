//! What a front end has seen of the nodes, one look after the other.

use std::collections::BTreeMap;

use proto::api::v1 as api;
use proto::api::v1::island_status::State;

use super::decision::{Seen, SeenNode, is_back, island_that};

/// A front end that was started so lately may have found calls that belong to an island.
const NEW_MS: u64 = 5_000;
/// For so long it waits for the nodes of its city: one may have been started together with it.
const CITY_MS: u64 = 3_000;

/// Adds one look at the nodes after the other to what [`decide`](super::decide) needs.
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
