//! A cluster of bare state machines: one executes commands, and a second applies the same log. It
//! supports injected bugs, which the checks must detect.

mod runner;

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use acd::Centre;
use acd::codec;
use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::event::Event;
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::time::{LogTime, Millis};
use chaos_tests::history::{
    AppliedEntry, CommandResult, Outcome, Recorder, ResumeToken, contacts_of, hash_after,
};
#[cfg(any(debug_assertions, feature = "mutations"))]
use chaos_tests::mutation::Mutation;
use chaos_tests::sim::NodeRuntime;
use chaos_tests::workload::{Transport, Watch, WatchUpdate};
use futures::StreamExt;
use futures::channel::{mpsc, oneshot};
use openraft_rt::AsyncRuntime;
pub use runner::{run_seed, verdicts};
use test_support::MORNING_MS;

const SITES: [&str; 3] = ["kyiv", "lviv", "odesa"];

/// A bug injected into the simulated cluster, which the invariant checks must detect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedBug {
    Nothing,
    /// The cluster replies before a log entry is durable, and sometimes loses that entry.
    LosesAcknowledged,
    /// A replica applies a log entry twice.
    AppliesTwice,
    SkipsInWatches,
    /// The state machine has the bug that this `Mutation` injects.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    Mutation(Mutation),
}

impl InjectedBug {
    /// Injects the bug into a replica's state machine. A restored state machine starts without it.
    #[allow(unused_variables, reason = "release builds have no bugs to switch on")]
    fn inject_into(self, replica: &mut Replica) {
        #[cfg(any(debug_assertions, feature = "mutations"))]
        {
            if let Self::Mutation(mutation) = self {
                replica.centre.mutate(mutation.centre_mutation(replica.node));
            }
        }
    }
}

struct Replica {
    centre: Centre,
    run: usize,
    node: u64,
    applied: u64,
}

struct State {
    bug: InjectedBug,
    rng: u64,
    index: u64,
    replicas: Vec<Replica>,
    pending: VecDeque<(Submission, oneshot::Sender<Outcome>)>,
    /// The events of each log entry, by index, kept so that watches can resume.
    events: BTreeMap<u64, Arc<Vec<Event>>>,
    watches: Vec<(u64, mpsc::UnboundedSender<WatchUpdate>)>,
    /// Unreachable nodes, with their recovery times.
    down: BTreeMap<u64, u64>,
    is_over: bool,
}

/// A transport to a simulated cluster of bare state machines, without Raft or a network.
pub struct OneCentre {
    state: Mutex<State>,
    recorder: Recorder,
}

pub struct OneWatch(mpsc::UnboundedReceiver<WatchUpdate>);

impl Watch for OneWatch {
    async fn next(&mut self) -> WatchUpdate {
        self.0.next().await.unwrap_or(WatchUpdate::Ended)
    }
}

impl Transport for OneCentre {
    type Watch = OneWatch;

    async fn submit(&self, node: u64, submission: Submission) -> Outcome {
        let receiver = {
            let mut state = self.state();
            if state.is_down(node) {
                return Outcome::Unavailable;
            }
            let (sender, receiver) = oneshot::channel();
            state.pending.push_back((submission, sender));
            receiver
        };
        receiver.await.unwrap_or(Outcome::Unknown)
    }

    async fn watch(&self, node: u64, from: Option<ResumeToken>) -> Option<OneWatch> {
        let mut state = self.state();
        if state.is_down(node) {
            return None;
        }
        let (sender, receiver) = mpsc::unbounded();
        let first = state.events.first_key_value().map_or(0, |(index, _)| *index);
        let send = |seen| sender.unbounded_send(seen).expect("the receiver is alive");
        match from {
            Some(token) if token.index + 1 < first => {
                send(WatchUpdate::Compacted);
                return Some(OneWatch(receiver));
            }
            Some(token) => {
                for (index, events) in state.events.range(token.index + 1..) {
                    let token = ResumeToken { epoch: 1, index: *index };
                    send(WatchUpdate::Entry { token, events: events.clone() });
                }
            }
            None => {
                let token = ResumeToken { epoch: 1, index: state.index };
                send(WatchUpdate::Listed {
                    token,
                    contacts: contacts_of(&state.replicas[0].centre),
                });
            }
        }
        state.watches.push((node, sender));
        Some(OneWatch(receiver))
    }
}

impl State {
    fn roll(&mut self, n: u64) -> u64 {
        self.rng = self.rng.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.rng >> 33) % n
    }

    fn is_down(&self, node: u64) -> bool {
        self.down.contains_key(&node)
    }
}

impl OneCentre {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("the lock is not poisoned")
    }

    fn stamp(&self) -> LogTime {
        LogTime(MORNING_MS + self.recorder.now())
    }

    /// Applies `batch` as one log entry on all replicas, and sends its events to all watches.
    fn apply_entry(
        &self,
        state: &mut State,
        mut batch: Vec<(Submission, Option<oneshot::Sender<Outcome>>)>,
    ) {
        state.index += 1;
        let (index, stamp) = (state.index, self.stamp());
        let submissions: Vec<Submission> = batch.iter().map(|(s, _)| round_trip(s)).collect();
        let shown: Vec<Submission> = batch.iter().map(|(s, _)| s.clone()).collect();
        let lost = state.bug == InjectedBug::LosesAcknowledged && state.roll(40) == 0;
        if lost {
            // Compute the reply on a copy of the state. No replica applies the entry.
            let mut copy = restored(&state.replicas[0].centre);
            let (answers, ..) = apply(&mut copy, index, stamp, &submissions);
            send_replies(index, &mut batch, &answers);
            return;
        }
        let mut first: Option<(Vec<CommandResult>, Vec<Event>)> = None;
        for replica in &mut state.replicas {
            let (answers, events, hash) = apply(&mut replica.centre, index, stamp, &submissions);
            replica.applied = index;
            let entry = AppliedEntry {
                index,
                stamp,
                submissions: shown.clone(),
                results: answers.clone(),
                events: events.clone(),
                hash,
            };
            self.recorder.record_apply(replica.run, entry);
            first.get_or_insert((answers, events));
        }
        let (answers, events) = first.expect("there is a replica");
        send_replies(index, &mut batch, &answers);
        self.notify_watches(state, index, events);
    }

    fn notify_watches(&self, state: &mut State, index: u64, events: Vec<Event>) {
        if events.is_empty() || state.bug == InjectedBug::SkipsInWatches && state.roll(200) == 0 {
            return;
        }
        let events = Arc::new(events);
        let token = ResumeToken { epoch: 1, index };
        state.events.insert(index, events.clone());
        if state.events.len() > 60 {
            state.events.pop_first();
        }
        state.watches.retain(|(_, watch)| {
            watch.unbounded_send(WatchUpdate::Entry { token, events: events.clone() }).is_ok()
        });
    }

    fn submit_as_node(&self, state: &mut State, command: impl Into<Command>) {
        let node = PrincipalId::new("node-1").expect("a slug");
        self.apply_entry(state, vec![(Submission::new(node, command.into()), None)]);
    }

    /// Applies submissions in order, and injects faults if `inject_faults` is set.
    async fn run(self: Arc<Self>, inject_faults: bool) {
        let node = NodeId(1);
        loop {
            let wait = self.state().roll(12);
            NodeRuntime::sleep(Duration::from_millis(wait)).await;
            if self.state().is_over {
                return;
            }
            if inject_faults && self.state().roll(1_500) == 0 {
                // Simulate a leaderless period.
                let silence = 800 + self.state().roll(3_000);
                let from = self.recorder.now();
                NodeRuntime::sleep(Duration::from_millis(silence)).await;
                self.recorder.record_leaderless(from, self.recorder.now());
                let gap = Millis(silence);
                let started = ClusterCommand::TermStarted { leader: node, gap };
                self.submit_as_node(&mut self.state(), started);
            }
            let state = &mut *self.state();
            if inject_faults {
                self.inject_fault(state);
            }
            let now = self.recorder.now();
            let back: Vec<u64> =
                state.down.iter().filter(|(_, until)| **until <= now).map(|(n, _)| *n).collect();
            for node in back {
                state.down.remove(&node);
            }
            let due = state.replicas[0].centre.next_deadline().is_some_and(|d| d <= self.stamp());
            let size = 1 + state.roll(6) as usize;
            let mut batch: Vec<_> = Vec::new();
            while batch.len() < size
                && let Some((submission, sender)) = state.pending.pop_front()
            {
                batch.push((submission, Some(sender)));
            }
            if !batch.is_empty() {
                self.apply_entry(state, batch);
            } else if due {
                self.submit_as_node(state, ClusterCommand::Tick);
            }
        }
    }

    fn inject_fault(&self, state: &mut State) {
        let site = |at: u64| SiteId::new(SITES[at as usize % 3]).expect("a slug");
        match state.roll(3_000) {
            0..4 => {
                // A node goes down, with its sessions and watches.
                let node = 1 + state.roll(3);
                let until = self.recorder.now() + 500 + state.roll(3_000);
                state.down.insert(node, until);
                state.watches.retain(|(at, _)| *at != node);
                self.submit_as_node(state, SiteCommand::NodeLost { node: NodeId(node) });
            }
            4..7 => {
                let site = site(state.roll(3));
                self.submit_as_node(state, SiteCommand::Suspect { site: site.clone() });
                if state.roll(2) == 0 {
                    self.submit_as_node(state, SiteCommand::Lost { site: site.clone() });
                    self.submit_as_node(state, SiteCommand::CaughtUp { site });
                } else {
                    self.submit_as_node(state, SiteCommand::Heard { site });
                }
            }
            7..13 => self.restart(state),
            13..20 => {
                self.submit_as_node(
                    state,
                    ClusterCommand::Checkpoint { about: 0, votes: Vec::new() },
                );
            }
            20..23 => {
                let to = self.stamp();
                self.submit_as_node(state, ClusterCommand::SetTime { to });
            }
            _ => {}
        }
        if state.bug == InjectedBug::AppliesTwice && state.roll(400) == 0 {
            let replica = &mut state.replicas[1];
            let tick = Submission::new(
                PrincipalId::new("node-1").expect("a slug"),
                ClusterCommand::Tick.into(),
            );
            let (index, stamp) = (replica.applied, self.stamp());
            let (results, events, hash) =
                apply(&mut replica.centre, index, stamp, std::slice::from_ref(&tick));
            let entry =
                AppliedEntry { index, stamp, submissions: vec![tick], results, events, hash };
            self.recorder.record_apply(replica.run, entry);
        }
    }

    /// Restores one or both replicas from a snapshot.
    fn restart(&self, state: &mut State) {
        let (at, broken) = (state.roll(3), state.bug);
        for replica in state.replicas.iter_mut() {
            if at != 2 && at + 1 != replica.node {
                continue;
            }
            replica.centre = restored(&replica.centre);
            broken.inject_into(replica);
            replica.run = self.recorder.record_start(replica.node);
            self.recorder.record_restore(replica.run, replica.applied, replica.centre.state_hash());
        }
    }
}

/// Round-trips a submission through the codec, as the log would.
fn round_trip(submission: &Submission) -> Submission {
    let bytes = codec::encode_submission(submission);
    codec::decode_submission(&bytes).expect("the encoding round-trips")
}

fn apply(
    centre: &mut Centre,
    index: u64,
    stamp: LogTime,
    submissions: &[Submission],
) -> (Vec<CommandResult>, Vec<Event>, Option<u128>) {
    let mut events = Vec::new();
    centre.begin(index, stamp);
    let answers = submissions.iter().map(|s| centre.execute(s.clone(), &mut events)).collect();
    centre.end(&mut events);
    (answers, events, hash_after(index, centre))
}

fn send_replies(
    index: u64,
    batch: &mut Vec<(Submission, Option<oneshot::Sender<Outcome>>)>,
    answers: &[CommandResult],
) {
    for ((_, sender), answer) in batch.drain(..).zip(answers) {
        if let Some(sender) = sender {
            // The client may have stopped waiting.
            let _ = sender.send(Outcome::of(index, answer));
        }
    }
}

fn restored(centre: &Centre) -> Centre {
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    Centre::restore(&bytes).expect("the snapshot restores")
}
