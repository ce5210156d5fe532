//! Shared state and observations of a load run.
//!
//! Latency is the time from the caller's INVITE to the INVITE at the first phone that rings, both
//! measured at the phones' sockets. Only calls that found an available agent and were unaffected by
//! failures are measured.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use super::SITES;

/// Number of idle agents, beyond the waiting callers, needed for a new call to count as having
/// found an idle agent. The margin exists because the cluster learns of idle agents with a delay.
const IDLE_MARGIN: usize = 5;
/// Time after a failure during which calls are not measured, while the backlog is served.
const SETTLE_TIME: Duration = Duration::from_secs(10);
/// Time within which a phone must ring for a caller who found an available agent.
const RING_TIMEOUT: Duration = Duration::from_secs(5);
/// Time within which a phone must stop ringing after another starts ringing for the same caller.
const RING_OVERLAP_MAX: Duration = Duration::from_secs(5);

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallOutcome {
    /// An agent talked with the caller.
    Served,
    /// The caller abandoned.
    Abandoned,
    /// The Asterisk that carried the call died.
    Lost,
    /// The call was not answered within the maximum waiting time.
    Forgotten,
}

/// One period during which an agent's phone rang for a caller.
struct Ring {
    agent: String,
    site: usize,
    started: Instant,
    ended: Option<Instant>,
}

/// What the simulated phones observed during one call.
struct ObservedCall {
    site: usize,
    started: Instant,
    found_idle_agent: bool,
    rings: Vec<Ring>,
    /// Agents with audio to or from the caller.
    connected_agents: BTreeSet<String>,
    outcome: Option<CallOutcome>,
}

/// When an Asterisk was killed and when it recovered.
#[derive(Clone, Copy)]
struct PbxOutage {
    at: Instant,
    recovered: Option<Instant>,
}

#[derive(Default)]
struct State {
    calls: BTreeMap<usize, ObservedCall>,
    /// Total number of times that any agent's phone has rung.
    rings: usize,
    /// Number of idle agents.
    idle: usize,
    /// Number of callers for whom no phone has rung yet.
    waiting: usize,
    /// Agents who have been asked to dial the ready feature code.
    ready_requests: BTreeSet<String>,
    outages: [Option<PbxOutage>; 2],
    failures: Vec<(Instant, Option<Instant>)>,
    violations: Vec<String>,
    is_closed: bool,
}

/// State and observations shared by the simulated agents and callers of a phone load test.
#[derive(Default)]
pub struct LoadTracker(Mutex<State>);

impl LoadTracker {
    fn state(&self) -> MutexGuard<'_, State> {
        // Ignore poisoning: the other panic fails the test anyway.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    // -- Agents -----------------------------------------------------------------------------------------

    /// Asks `agent` to dial the ready code.
    pub fn request_ready(&self, agent: &str) {
        self.state().ready_requests.insert(agent.to_owned());
    }

    /// Returns whether `agent` should dial the ready code.
    pub fn has_ready_request(&self, agent: &str) -> bool {
        self.state().ready_requests.contains(agent)
    }

    /// Returns whether `agent` has been asked to dial the ready feature code, and clears the
    /// request.
    pub fn take_ready_request(&self, agent: &str) -> bool {
        self.state().ready_requests.remove(agent)
    }

    /// Records that an agent has become idle.
    pub fn record_idle(&self) {
        self.state().idle += 1;
    }

    /// Records that an agent is no longer idle.
    pub fn record_busy(&self) {
        self.state().idle -= 1;
    }

    /// Records that an agent's phone has started ringing for `caller`, and returns the total number
    /// of earlier rings.
    pub fn record_ring(&self, caller: usize, agent: &str, site: usize, started: Instant) -> usize {
        let mut guard = self.state();
        let state = &mut *guard;
        state.rings += 1;
        match state.calls.get_mut(&caller) {
            Some(call) => {
                if call.rings.is_empty() && call.outcome.is_none() {
                    state.waiting -= 1;
                }
                call.rings.push(Ring { agent: agent.to_owned(), site, started, ended: None });
            }
            None => state
                .violations
                .push(format!("{agent}'s phone rings for {caller}, who never called")),
        }
        state.rings - 1
    }

    /// Records that a phone has stopped ringing.
    pub fn record_ring_end(&self, caller: usize, agent: &str, started: Instant) {
        let mut state = self.state();
        let rings = state.calls.get_mut(&caller).map(|call| call.rings.iter_mut());
        let mut rings = rings.into_iter().flatten();
        if let Some(ring) = rings.find(|ring| ring.agent == agent && ring.started == started) {
            ring.ended = Some(Instant::now());
        }
    }

    // -- Callers ----------------------------------------------------------------------------------------

    /// Returns the number of callers so far.
    pub fn calls(&self) -> usize {
        self.state().calls.len()
    }

    /// Records a call attempt, possibly a redial, and returns its start time.
    pub fn record_dial(&self, caller: usize, site: usize) -> Instant {
        let mut guard = self.state();
        let state = &mut *guard;
        let found_idle_agent = state.idle >= state.waiting + IDLE_MARGIN;
        let started = Instant::now();
        match state.calls.entry(caller) {
            Entry::Vacant(place) => {
                state.waiting += 1;
                let (rings, connected_agents) = (Vec::new(), BTreeSet::new());
                place.insert(ObservedCall {
                    site,
                    started,
                    found_idle_agent,
                    rings,
                    connected_agents,
                    outcome: None,
                });
            }
            Entry::Occupied(mut call) => {
                let call = call.get_mut();
                (call.started, call.found_idle_agent) = (started, false);
            }
        }
        started
    }

    /// Records audio between `caller` and `agent`, in either direction.
    pub fn record_audio(&self, caller: usize, agent: &str) {
        if let Some(call) = self.state().calls.get_mut(&caller) {
            call.connected_agents.insert(agent.to_owned());
        }
    }

    /// Returns whether an agent has talked with `caller`.
    pub fn has_talked(&self, caller: usize) -> bool {
        self.state().calls.get(&caller).is_some_and(|call| !call.connected_agents.is_empty())
    }

    /// Records the end of a call.
    pub fn record_outcome(&self, caller: usize, outcome: CallOutcome) {
        let mut guard = self.state();
        let state = &mut *guard;
        if let Some(call) = state.calls.get_mut(&caller) {
            if call.rings.is_empty() {
                state.waiting -= 1;
            }
            call.outcome = Some(outcome);
        }
    }

    // -- Failures ---------------------------------------------------------------------------------------

    /// Records the start of an injected failure.
    pub fn record_failure_start(&self) {
        self.state().failures.push((Instant::now(), None));
    }

    /// Records that the component killed by the latest injected failure has restarted.
    pub fn record_failure_end(&self) {
        if let Some((_, until)) = self.state().failures.last_mut() {
            *until = Some(Instant::now());
        }
    }

    /// Returns whether an injected failure, or the settling time after it, overlaps the interval
    /// from `from` to `to`.
    pub fn overlaps_failure(&self, from: Instant, to: Instant) -> bool {
        self.state().has_failure_between(from, to)
    }

    /// Records that a site's Asterisk was killed.
    pub fn record_pbx_down(&self, site: usize) {
        self.state().outages[site] = Some(PbxOutage { at: Instant::now(), recovered: None });
    }

    /// Records that a site's Asterisk accepts calls again.
    pub fn record_pbx_up(&self, site: usize) {
        if let Some(death) = &mut self.state().outages[site] {
            death.recovered = Some(Instant::now());
        }
    }

    /// Returns whether a site's Asterisk has died after `since`.
    pub fn has_died(&self, site: usize, since: Instant) -> bool {
        self.state().has_died(site, since)
    }

    /// Returns whether a phone rang for `caller` on an Asterisk that has since died.
    pub fn has_lost_agent(&self, caller: usize) -> bool {
        let state = self.state();
        let has_died = |ring: &Ring| state.has_died(ring.site, ring.started);
        state.calls.get(&caller).is_some_and(|call| call.rings.iter().any(has_died))
    }

    /// Returns whether a site's Asterisk was down at `time`.
    pub fn was_down(&self, site: usize, time: Instant) -> bool {
        self.state().outages[site]
            .is_some_and(|death| death.at <= time && death.recovered.is_none_or(|back| time < back))
    }

    // -- Results ----------------------------------------------------------------------------------

    /// Records a violation of the expected call handling, which fails the load test.
    pub fn record_violation(&self, description: String) {
        self.state().violations.push(description);
    }

    /// Signals all simulated agents and callers to stop.
    pub fn signal_stop(&self) {
        self.state().is_closed = true;
    }

    /// Returns whether the simulated agents and callers have been signalled to stop.
    pub fn is_closed(&self) -> bool {
        self.state().is_closed
    }

    /// Returns descriptions of all violations of the expected call handling observed in the load
    /// test.
    pub fn violations(&self) -> Vec<String> {
        let state = self.state();
        let mut faults = state.violations.clone();
        for (caller, call) in &state.calls {
            if state.was_stalled(call) {
                faults.push(format!("caller {caller} waited although agents were free"));
            }
            // A caller whose agent was on the killed Asterisk may get a second agent.
            let has_lost = (0..SITES.len()).any(|site| {
                let is_at_site = |agent: &String| agent.starts_with(SITES[site]);
                state.has_died(site, call.started) && call.connected_agents.iter().any(is_at_site)
            });
            if call.connected_agents.len() > 1 && !has_lost {
                let since = |at: Instant| at.saturating_duration_since(call.started);
                let rings: Vec<_> =
                    call.rings.iter().map(|ring| (&ring.agent, since(ring.started))).collect();
                let failures: Vec<_> = state.failures.iter().map(|(at, _)| since(*at)).collect();
                faults.push(format!("caller {caller} was answered by {:?}; rings: {rings:?}; failures: {failures:?}", call.connected_agents));
            }
            // A ringing phone is not notified when the caller's Asterisk dies.
            let is_known = |ring: &&Ring| !state.has_died(call.site, ring.started);
            faults.extend(call.overlapping_rings().filter(is_known).map(|ring| {
                format!("{}'s phone rang on for caller {caller}, after another one", ring.agent)
            }));
        }
        faults
    }

    /// Summarises call counts, outcomes and ring latency.
    pub fn summary(&self) -> String {
        let state = self.state();
        let calls = || state.calls.values();
        let took = calls().map(|call| call.started).min().map_or(Duration::ZERO, |at| at.elapsed());
        let ended = |end: CallOutcome| calls().filter(|call| call.outcome == Some(end)).count();
        let mut text = format!(
            "{} calls in {:.0} s: {} answered, {} abandoned, {} were on the Asterisk that died, {} forgotten\n",
            state.calls.len(),
            took.as_secs_f64(),
            ended(CallOutcome::Served),
            ended(CallOutcome::Abandoned),
            ended(CallOutcome::Lost),
            ended(CallOutcome::Forgotten)
        );
        let [near, remote] = [true, false].map(|is_local| state.ring_latencies(is_local));
        let all = [near.as_slice(), remote.as_slice()].concat();
        text += "from arrival to ringing phone, ms    calls     p50     p90     p99     max\n";
        for (which, took) in
            [("all", all), ("at the caller's site", near), ("at the other site", remote)]
        {
            append_percentile_row(&mut text, which, took);
        }
        text
    }

    /// Returns the call-to-ring latencies at all sites, in ascending order.
    pub fn ring_latencies(&self) -> Vec<Duration> {
        let state = self.state();
        let mut latencies = [true, false].map(|is_local| state.ring_latencies(is_local)).concat();
        latencies.sort();
        latencies
    }
}

impl State {
    /// Returns the call-to-ring latencies to agents at the caller's site, or at the other site.
    /// Counts only calls that found an available agent and overlapped with no failure.
    fn ring_latencies(&self, is_local: bool) -> Vec<Duration> {
        let latencies = self.calls.values().filter_map(|call| {
            let first = call.rings.iter().min_by_key(|ring| ring.started)?;
            let counts = call.found_idle_agent
                && !self.has_failure_between(call.started, first.started)
                && (first.site == call.site) == is_local;
            counts.then(|| first.started.saturating_duration_since(call.started))
        });
        latencies.collect()
    }

    fn has_failure_between(&self, from: Instant, to: Instant) -> bool {
        let touches = |(started, ended): &(Instant, Option<Instant>)| {
            *started <= to && ended.is_none_or(|ended| from <= ended + SETTLE_TIME)
        };
        self.failures.iter().any(touches)
    }

    fn has_died(&self, site: usize, since: Instant) -> bool {
        self.outages[site].is_some_and(|death| since < death.at)
    }

    /// Returns whether a caller who found an idle agent waited too long for a phone to ring. Time
    /// after an injected failure does not count.
    fn was_stalled(&self, call: &ObservedCall) -> bool {
        // A caller who abandoned did not wait long.
        if !call.found_idle_agent
            || call.outcome == Some(CallOutcome::Abandoned)
            || self.has_failure_between(call.started, call.started)
        {
            return false;
        }
        let troubles = self.failures.iter().map(|(started, _)| *started);
        let rings = call.rings.iter().map(|ring| ring.started);
        let until = troubles.filter(|started| *started > call.started).chain(rings).min();
        let until = until.unwrap_or_else(Instant::now);
        until.saturating_duration_since(call.started) > RING_TIMEOUT
    }
}

impl ObservedCall {
    /// Returns the rings for this call that continued for too long after another agent's phone
    /// started ringing.
    fn overlapping_rings(&self) -> impl Iterator<Item = &Ring> {
        self.rings.iter().filter(move |ring| {
            let is_later = |other: &&Ring| other.started > ring.started;
            let next = self.rings.iter().filter(is_later).map(|other| other.started).min();
            let ended = ring.ended.unwrap_or_else(Instant::now);
            next.is_some_and(|next| ended.saturating_duration_since(next) > RING_OVERLAP_MAX)
        })
    }
}

/// Appends a table row with `label` and the nearest-rank percentiles of `latencies`.
fn append_percentile_row(text: &mut String, label: &str, mut latencies: Vec<Duration>) {
    latencies.sort();
    *text += &format!("{label:<34} {:>7}", latencies.len());
    for share in [50, 90, 99, 100] {
        let rank = (latencies.len() * share).div_ceil(100);
        match rank.checked_sub(1).and_then(|place| latencies.get(place)) {
            Some(latencies) => *text += &format!(" {:>7.1}", latencies.as_secs_f64() * 1_000.0),
            None => *text += "       –",
        }
    }
    text.push('\n');
}

#[test]
fn stalled_call_is_fault_even_if_asterisk_dies_later() {
    const SECOND: Duration = Duration::from_secs(1);
    let started = Instant::now();
    for (killed_after, is_fault) in [(4, false), (6, true)] {
        let tracker = LoadTracker::default();
        let (rings, connected_agents) = (Vec::new(), BTreeSet::new());
        let outcome = Some(CallOutcome::Lost);
        let caller = ObservedCall {
            site: 1,
            started,
            found_idle_agent: true,
            rings,
            connected_agents,
            outcome,
        };
        let killed = started + SECOND * killed_after;
        tracker.state().calls.insert(0, caller);
        tracker.state().failures.push((killed, Some(killed + SECOND)));
        tracker.state().outages[1] = Some(PbxOutage { at: killed, recovered: None });
        assert_eq!(
            tracker.violations().len(),
            usize::from(is_fault),
            "killed after {killed_after} s"
        );
    }
}
