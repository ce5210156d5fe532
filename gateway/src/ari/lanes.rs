//! Assigns requests to websockets by shortest queue, while keeping related requests in order.

use std::collections::{BTreeMap, HashMap};

/// Tracks the in-flight requests of each websocket.
pub(super) struct Lanes {
    /// Number of in-flight requests per websocket.
    load: Vec<usize>,
    /// Websocket and subject, by request number.
    asked: BTreeMap<u64, (usize, String)>,
    /// Websocket and number of in-flight requests, by subject.
    busy: HashMap<String, (usize, usize)>,
}

impl Lanes {
    /// Creates a tracker for `count` websockets, which must be at least one.
    pub fn new(count: usize) -> Self {
        Self { load: vec![0; count], asked: BTreeMap::new(), busy: HashMap::new() }
    }

    /// Chooses the websocket for a request. While a request about the same subject is in flight,
    /// its websocket is reused to preserve order.
    pub fn choose(&mut self, number: u64, about: &str) -> usize {
        let lane = match self.busy.get_mut(about) {
            Some((lane, count)) => {
                *count += 1;
                *lane
            }
            None => {
                let lane = (0..self.load.len()).min_by_key(|lane| self.load[*lane]).unwrap_or(0);
                self.busy.insert(about.to_owned(), (lane, 1));
                lane
            }
        };
        self.load[lane] += 1;
        self.asked.insert(number, (lane, about.to_owned()));
        lane
    }

    /// Marks a request as answered.
    pub fn answered(&mut self, number: u64) {
        let Some((lane, about)) = self.asked.remove(&number) else { return };
        self.load[lane] -= 1;
        if let Some((_, count)) = self.busy.get_mut(&about) {
            *count -= 1;
            if *count == 0 {
                self.busy.remove(&about);
            }
        }
    }

    /// Returns whether any request before `number` is still in flight.
    pub fn has_before(&self, number: u64) -> bool {
        self.asked.first_key_value().is_some_and(|(first, _)| *first < number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_stay_ordered_per_call_without_blocking_others() {
        let mut lanes = Lanes::new(3);
        assert_eq!([lanes.choose(1, "ann"), lanes.choose(2, "ann")], [0, 0]);
        assert_eq!([lanes.choose(3, "oleh"), lanes.choose(4, "vira")], [1, 2]);
        lanes.answered(3);
        assert_eq!(lanes.choose(5, "petro"), 1, "that lane has no pending requests");
        lanes.answered(1);
        assert_eq!(lanes.choose(6, "ann"), 0, "the second request is still pending");
        lanes.answered(2);
        lanes.answered(6);
        lanes.answered(4);
        assert_eq!(lanes.choose(7, "vira"), 0);
    }

    #[test]
    fn earlier_in_flight_requests_are_tracked() {
        let mut lanes = Lanes::new(2);
        lanes.choose(1, "ann");
        lanes.choose(3, "oleh");
        assert!(lanes.has_before(2));
        lanes.answered(1);
        assert!(!lanes.has_before(2) && lanes.has_before(4));
    }
}
