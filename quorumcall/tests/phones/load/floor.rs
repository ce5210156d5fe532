//! Shared state and observations of a load run.
//!
//! Latency is the time from the caller's INVITE to the INVITE at the first phone that rings, both
//! measured at the phones' sockets. Only calls that found an available agent and were unaffected by
//! failures are measured.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use super::CITIES;

/// Margin of idle agents required for a call to count as finding one. The cluster learns of idle
/// agents with a delay.
const SPARE: usize = 5;
/// Time after a failure during which calls are not measured, while the backlog is served.
const SETTLES_IN: Duration = Duration::from_secs(10);
/// Time within which a phone must ring for a caller who found an available agent.
const RINGS_WITHIN: Duration = Duration::from_secs(5);
/// Time within which a phone must stop ringing after another starts ringing for the same caller.
const RINGS_ON: Duration = Duration::from_secs(5);

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// An agent talked with the caller.
    Served,
    /// The caller abandoned.
    GaveUp,
    /// The Asterisk that carried the call died.
    Lost,
    /// The call was never answered.
    Forgotten,
}

/// A phone that rang for a caller.
struct Ring {
    agent: String,
    city: usize,
    began: Instant,
    ended: Option<Instant>,
}

/// Observations of one call.
struct Seen {
    city: usize,
    began: Instant,
    found_free: bool,
    rings: Vec<Ring>,
    /// Agents with audio to or from the caller.
    talked: BTreeSet<String>,
    end: Option<End>,
}

/// When an Asterisk was killed and when it recovered.
#[derive(Clone, Copy)]
struct Death {
    at: Instant,
    back: Option<Instant>,
}

#[derive(Default)]
struct State {
    calls: BTreeMap<usize, Seen>,
    /// Total number of rings.
    rings: usize,
    /// Number of idle agents.
    idle: usize,
    /// Number of callers for whom no phone has rung yet.
    waiting: usize,
    /// Agents that should dial the ready code.
    keys: BTreeSet<String>,
    deaths: [Option<Death>; 2],
    troubles: Vec<(Instant, Option<Instant>)>,
    faults: Vec<String>,
    is_closed: bool,
}

/// Shared state and observations of a run.
#[derive(Default)]
pub struct Floor(Mutex<State>);

impl Floor {
    fn state(&self) -> MutexGuard<'_, State> {
        // Ignore poisoning: the other panic fails the test anyway.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    // -- Agents -----------------------------------------------------------------------------------------

    /// Asks `agent` to dial the ready code.
    pub fn wants_calls(&self, agent: &str) {
        self.state().keys.insert(agent.to_owned());
    }

    /// Returns whether `agent` should dial the ready code.
    pub fn has_key(&self, agent: &str) -> bool {
        self.state().keys.contains(agent)
    }

    /// Like `has_key`, but clears the request.
    pub fn takes_key(&self, agent: &str) -> bool {
        self.state().keys.remove(agent)
    }

    /// Records that an agent has become idle.
    pub fn idle(&self) {
        self.state().idle += 1;
    }

    /// Records that an agent is no longer idle.
    pub fn busy(&self) {
        self.state().idle -= 1;
    }

    /// Records that a phone rings for `caller`, and returns the number of earlier rings.
    pub fn rings(&self, caller: usize, agent: &str, city: usize, began: Instant) -> usize {
        let mut guard = self.state();
        let state = &mut *guard;
        state.rings += 1;
        match state.calls.get_mut(&caller) {
            Some(call) => {
                if call.rings.is_empty() && call.end.is_none() {
                    state.waiting -= 1;
                }
                call.rings.push(Ring { agent: agent.to_owned(), city, began, ended: None });
            }
            None => {
                state.faults.push(format!("{agent}'s phone rings for {caller}, who never called"))
            }
        }
        state.rings - 1
    }

    /// Records that a phone has stopped ringing.
    pub fn stopped(&self, caller: usize, agent: &str, began: Instant) {
        let mut state = self.state();
        let rings = state.calls.get_mut(&caller).map(|call| call.rings.iter_mut());
        let mut rings = rings.into_iter().flatten();
        if let Some(ring) = rings.find(|ring| ring.agent == agent && ring.began == began) {
            ring.ended = Some(Instant::now());
        }
    }

    // -- Callers ----------------------------------------------------------------------------------------

    /// Returns the number of callers so far.
    pub fn calls(&self) -> usize {
        self.state().calls.len()
    }

    /// Records a call attempt, possibly a redial, and returns its start time.
    pub fn dials(&self, caller: usize, city: usize) -> Instant {
        let mut guard = self.state();
        let state = &mut *guard;
        let found_free = state.idle >= state.waiting + SPARE;
        let began = Instant::now();
        match state.calls.entry(caller) {
            Entry::Vacant(place) => {
                state.waiting += 1;
                let (rings, talked) = (Vec::new(), BTreeSet::new());
                place.insert(Seen { city, began, found_free, rings, talked, end: None });
            }
            Entry::Occupied(mut call) => {
                let call = call.get_mut();
                (call.began, call.found_free) = (began, false);
            }
        }
        began
    }

    /// Records audio between `caller` and `agent`, in either direction.
    pub fn talk(&self, caller: usize, agent: &str) {
        if let Some(call) = self.state().calls.get_mut(&caller) {
            call.talked.insert(agent.to_owned());
        }
    }

    /// Returns whether an agent has talked with `caller`.
    pub fn has_talked(&self, caller: usize) -> bool {
        self.state().calls.get(&caller).is_some_and(|call| !call.talked.is_empty())
    }

    /// Records the end of a call.
    pub fn ended(&self, caller: usize, end: End) {
        let mut guard = self.state();
        let state = &mut *guard;
        if let Some(call) = state.calls.get_mut(&caller) {
            if call.rings.is_empty() {
                state.waiting -= 1;
            }
            call.end = Some(end);
        }
    }

    // -- Failures ---------------------------------------------------------------------------------------

    /// Records the start of an injected failure.
    pub fn trouble_begins(&self) {
        self.state().troubles.push((Instant::now(), None));
    }

    /// Records that the killed component has restarted.
    pub fn trouble_ends(&self) {
        if let Some((_, until)) = self.state().troubles.last_mut() {
            *until = Some(Instant::now());
        }
    }

    /// Returns whether a failure or its settling time overlaps the interval.
    pub fn was_trouble(&self, from: Instant, to: Instant) -> bool {
        self.state().was_trouble(from, to)
    }

    /// Records that a site's Asterisk was killed.
    pub fn died(&self, city: usize) {
        self.state().deaths[city] = Some(Death { at: Instant::now(), back: None });
    }

    /// Records that a site's Asterisk accepts calls again.
    pub fn is_back(&self, city: usize) {
        if let Some(death) = &mut self.state().deaths[city] {
            death.back = Some(Instant::now());
        }
    }

    /// Returns whether a site's Asterisk has died after `since`.
    pub fn has_died(&self, city: usize, since: Instant) -> bool {
        self.state().has_died(city, since)
    }

    /// Returns whether a phone rang for `caller` on an Asterisk that has since died.
    pub fn has_lost_agent(&self, caller: usize) -> bool {
        let state = self.state();
        let has_died = |ring: &Ring| state.has_died(ring.city, ring.began);
        state.calls.get(&caller).is_some_and(|call| call.rings.iter().any(has_died))
    }

    /// Returns whether a site's Asterisk was down at the time `at`.
    pub fn was_away(&self, city: usize, at: Instant) -> bool {
        self.state().deaths[city]
            .is_some_and(|death| death.at <= at && death.back.is_none_or(|back| at < back))
    }

    // -- Results ----------------------------------------------------------------------------------

    /// Records a violation.
    pub fn fault(&self, what: String) {
        self.state().faults.push(what);
    }

    /// Signals all participants to stop.
    pub fn close(&self) {
        self.state().is_closed = true;
    }

    /// Returns whether the run is stopping.
    pub fn is_closed(&self) -> bool {
        self.state().is_closed
    }

    /// Returns all violations.
    pub fn faults(&self) -> Vec<String> {
        let state = self.state();
        let mut faults = state.faults.clone();
        for (caller, call) in &state.calls {
            if state.was_stalled(call) {
                faults.push(format!("caller {caller} waited although agents were free"));
            }
            // A caller whose agent was on the killed Asterisk may get a second agent.
            let has_lost = (0..CITIES.len()).any(|city| {
                let is_there = |agent: &String| agent.starts_with(CITIES[city]);
                state.has_died(city, call.began) && call.talked.iter().any(is_there)
            });
            if call.talked.len() > 1 && !has_lost {
                faults.push(format!("caller {caller} was answered by {:?}", call.talked));
            }
            // A ringing phone is not notified when the caller's Asterisk dies.
            let is_known = |ring: &&Ring| !state.has_died(call.city, ring.began);
            faults.extend(call.rang_on().filter(is_known).map(|ring| {
                format!("{}'s phone rang on for caller {caller}, after another one", ring.agent)
            }));
        }
        faults
    }

    /// Summarises call counts, outcomes and ring latency.
    pub fn summary(&self) -> String {
        let state = self.state();
        let calls = || state.calls.values();
        let took = calls().map(|call| call.began).min().map_or(Duration::ZERO, |at| at.elapsed());
        let ended = |end: End| calls().filter(|call| call.end == Some(end)).count();
        let mut text = format!(
            "{} calls in {:.0} s: {} answered, {} gave up, {} were on the Asterisk that died, {} forgotten\n",
            state.calls.len(),
            took.as_secs_f64(),
            ended(End::Served),
            ended(End::GaveUp),
            ended(End::Lost),
            ended(End::Forgotten)
        );
        let counted = calls().filter_map(|call| {
            let first = call.rings.iter().min_by_key(|ring| ring.began)?;
            let counts = call.found_free && !state.was_trouble(call.began, first.began);
            let is_near = first.city == call.city;
            counts.then(|| (is_near, first.began.saturating_duration_since(call.began)))
        });
        let counted: Vec<_> = counted.collect();
        let of = |is_near: bool| {
            let here = counted.iter().filter(move |(near, _)| *near == is_near);
            here.map(|(_, took)| *took)
        };
        let near: Vec<_> = of(true).collect();
        let far: Vec<_> = of(false).collect();
        let all = [near.as_slice(), far.as_slice()].concat();
        text += "from arrival to ringing phone, ms    calls     p50     p90     p99     max\n";
        for (which, took) in
            [("all", all), ("in the caller's city", near), ("in the other city", far)]
        {
            row(&mut text, which, took);
        }
        text
    }
}

impl State {
    fn was_trouble(&self, from: Instant, to: Instant) -> bool {
        let touches = |(begun, ended): &(Instant, Option<Instant>)| {
            *begun <= to && ended.is_none_or(|ended| from <= ended + SETTLES_IN)
        };
        self.troubles.iter().any(touches)
    }

    fn has_died(&self, city: usize, since: Instant) -> bool {
        self.deaths[city].is_some_and(|death| since < death.at)
    }

    /// Returns whether a caller waited too long for a ring, with agents available and before any
    /// failure.
    fn was_stalled(&self, call: &Seen) -> bool {
        // A caller who abandoned did not wait long.
        if !call.found_free
            || call.end == Some(End::GaveUp)
            || self.was_trouble(call.began, call.began)
        {
            return false;
        }
        let troubles = self.troubles.iter().map(|(begun, _)| *begun);
        let rings = call.rings.iter().map(|ring| ring.began);
        let until = troubles.filter(|begun| *begun > call.began).chain(rings).min();
        let until = until.unwrap_or_else(Instant::now);
        until.saturating_duration_since(call.began) > RINGS_WITHIN
    }
}

impl Seen {
    /// Returns the rings that continued after a later phone started ringing.
    fn rang_on(&self) -> impl Iterator<Item = &Ring> {
        self.rings.iter().filter(move |ring| {
            let is_later = |other: &&Ring| other.began > ring.began;
            let next = self.rings.iter().filter(is_later).map(|other| other.began).min();
            let ended = ring.ended.unwrap_or_else(Instant::now);
            next.is_some_and(|next| ended.saturating_duration_since(next) > RINGS_ON)
        })
    }
}

/// Appends a table row of nearest-rank percentiles.
fn row(text: &mut String, which: &str, mut took: Vec<Duration>) {
    took.sort();
    *text += &format!("{which:<34} {:>7}", took.len());
    for share in [50, 90, 99, 100] {
        let rank = (took.len() * share).div_ceil(100);
        match rank.checked_sub(1).and_then(|place| took.get(place)) {
            Some(took) => *text += &format!(" {:>7.1}", took.as_secs_f64() * 1_000.0),
            None => *text += "       –",
        }
    }
    text.push('\n');
}

#[test]
fn stalled_call_is_fault_even_if_asterisk_dies_later() {
    const SECOND: Duration = Duration::from_secs(1);
    let began = Instant::now();
    for (killed_after, is_fault) in [(4, false), (6, true)] {
        let floor = Floor::default();
        let (rings, talked) = (Vec::new(), BTreeSet::new());
        let end = Some(End::Lost);
        let caller = Seen { city: 1, began, found_free: true, rings, talked, end };
        let killed = began + SECOND * killed_after;
        floor.state().calls.insert(0, caller);
        floor.state().troubles.push((killed, Some(killed + SECOND)));
        floor.state().deaths[1] = Some(Death { at: killed, back: None });
        assert_eq!(floor.faults().len(), usize::from(is_fault), "killed after {killed_after} s");
    }
}
