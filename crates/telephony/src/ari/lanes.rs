//! Assigns requests to websockets by shortest queue, while keeping related requests in order.

use std::collections::{BTreeMap, HashMap};

/// Assigns ARI requests to a pool of websockets, and tracks the requests in flight on each.
pub(super) struct Lanes {
    /// Number of in-flight ARI requests per websocket.
    load: Vec<usize>,
    /// The in-flight ARI requests, by sequence number. Each value is the index of the request's
    /// websocket and the id of the channel or bridge that it affects.
    in_flight: BTreeMap<u64, (usize, String)>,
    /// The channels and bridges that have ARI requests in flight, by id. Each value is the index of
    /// the websocket in use and the number of requests.
    subjects: HashMap<String, (usize, usize)>,
}

impl Lanes {
    /// Creates a tracker of in-flight ARI requests for a pool of `count` websockets. `count` must
    /// be at least one.
    pub fn new(count: usize) -> Self {
        Self { load: vec![0; count], in_flight: BTreeMap::new(), subjects: HashMap::new() }
    }

    /// Picks a websocket for ARI request `number`, and returns its index.
    ///
    /// Normally picks the least loaded websocket. `request_subject` is the channel or bridge that
    /// the request affects. Concurrent requests for the same subject share a websocket, which keeps
    /// them in order.
    pub fn choose(&mut self, number: u64, request_subject: &str) -> usize {
        let lane = match self.subjects.get_mut(request_subject) {
            Some((lane, count)) => {
                *count += 1;
                *lane
            }
            None => {
                let lane = (0..self.load.len()).min_by_key(|lane| self.load[*lane]).unwrap_or(0);
                self.subjects.insert(request_subject.to_owned(), (lane, 1));
                lane
            }
        };
        self.load[lane] += 1;
        self.in_flight.insert(number, (lane, request_subject.to_owned()));
        lane
    }

    /// Records that ARI request `number` has received its response and is no longer in flight.
    pub fn on_response(&mut self, number: u64) {
        let Some((lane, about)) = self.in_flight.remove(&number) else { return };
        self.load[lane] -= 1;
        if let Some((_, count)) = self.subjects.get_mut(&about) {
            *count -= 1;
            if *count == 0 {
                self.subjects.remove(&about);
            }
        }
    }

    /// Returns whether any ARI request with a sequence number below `number` is still in flight.
    pub fn has_in_flight_before(&self, number: u64) -> bool {
        self.in_flight.first_key_value().is_some_and(|(first, _)| *first < number)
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
        lanes.on_response(3);
        assert_eq!(lanes.choose(5, "petro"), 1, "that lane has no pending requests");
        lanes.on_response(1);
        assert_eq!(lanes.choose(6, "ann"), 0, "the second request is still pending");
        lanes.on_response(2);
        lanes.on_response(6);
        lanes.on_response(4);
        assert_eq!(lanes.choose(7, "vira"), 0);
    }

    #[test]
    fn earlier_in_flight_requests_are_tracked() {
        let mut lanes = Lanes::new(2);
        lanes.choose(1, "ann");
        lanes.choose(3, "oleh");
        assert!(lanes.has_in_flight_before(2));
        lanes.on_response(1);
        assert!(!lanes.has_in_flight_before(2) && lanes.has_in_flight_before(4));
    }
}
