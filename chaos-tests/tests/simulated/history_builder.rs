//! Builder for short hand-written histories with two replicas, a client and a manual clock. Tests
//! add the traces of a fault afterwards.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use acd::Centre;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission,
};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, QueueId, RequestId, SessionEpoch, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::time::{LogTime, Millis};
use chaos_tests::checks::{Bounds, Invariant, Verdict, check_all};
use chaos_tests::history::{
    AppliedEntry, CommandResult, FinalNode, History, Outcome, Recorder, ReplicaAction, ResumeToken,
    contacts_of,
};
pub use test_support::{MORNING_MS, label, principal};

pub fn contact(id: &str) -> ContactId {
    ContactId::new(id).expect("printable")
}
pub fn agent(id: &str) -> AgentId {
    AgentId::new(id).expect("a slug")
}
/// Builds a short, hand-written test history with two replicas, a client and a manual clock.
pub struct HistoryBuilder {
    clock: Arc<AtomicU64>,
    recorder: Recorder,
    centre: Centre,
    runs: [usize; 2],
    /// Index of the last log entry added to the history.
    pub index: u64,
}

impl HistoryBuilder {
    /// Creates a history with the queue `sales`, its agents `ada` and `bo`, and the ingress `edge`.
    pub fn new() -> Self {
        let clock = Arc::new(AtomicU64::new(0));
        let read = clock.clone();
        let now = move || read.load(Ordering::Relaxed);
        let recorder = Recorder::with_clock(LogTime(MORNING_MS), now);
        let runs = [recorder.record_start(1), recorder.record_start(2)];
        let mut builder = Self { clock, recorder, centre: Centre::new(), runs, index: 0 };
        let site = SiteId::new("kyiv").expect("a slug");
        let sales = QueueId::new("sales").expect("a slug");
        let admin = principal("olena");
        let init = ClusterCommand::Init {
            cluster: label("t"),
            site: site.clone(),
            admin,
            replay: false,
            rules: None,
        };
        builder.must_execute("olena", init);
        let edge = ConfigCommand::PutPrincipal {
            principal: principal("edge"),
            roles: Roles::of(&[Role::Ingress]),
            site: Some(site.clone()),
            expected: None,
        };
        builder.must_execute("olena", edge);
        let mut config = QueueConfig::new(sales.clone(), label("Sales"));
        config.offer_timeout = Millis(3_000);
        config.cool_down = Millis(1_000);
        builder.must_execute("olena", ConfigCommand::PutQueue { config, expected: None });
        for name in ["ada", "bo"] {
            let grade = Grade::new(1).expect("from 1 to 10");
            let config = AgentConfig {
                id: agent(name),
                name: label(name),
                home_site: site.clone(),
                skills: Vec::new(),
                queues: vec![Assignment { queue: sales.clone(), grade }],
                capacity: Capacity::default(),
            };
            builder.must_execute("olena", ConfigCommand::PutAgent { config, expected: None });
        }
        builder
    }

    pub fn advance_time(&mut self, ms: u64) {
        self.clock.fetch_add(ms, Ordering::Relaxed);
    }

    pub fn recorder(&self) -> &Recorder {
        &self.recorder
    }

    /// Submits a command and applies it on both replicas.
    pub fn submit(&mut self, submission: Submission) -> CommandResult {
        let stamp = LogTime(MORNING_MS + self.recorder.now());
        self.apply(submission, stamp)
    }

    /// Writes a command to the log just before the leader is lost. The next leader commits it after
    /// `leaderless_ms` without a leader.
    pub fn submit_across_election(
        &mut self,
        who: &str,
        command: impl Into<Command>,
        leaderless_ms: u64,
    ) {
        let from = self.recorder.now();
        self.recorder.record_write(self.index + 1, from);
        self.advance_time(leaderless_ms);
        self.recorder.record_leaderless(from, self.recorder.now());
        let submission = Submission::new(principal(who), command.into());
        self.apply(submission, LogTime(MORNING_MS + from)).expect("the command is applied");
    }

    fn apply(&mut self, submission: Submission, stamp: LogTime) -> CommandResult {
        self.index += 1;
        let index = self.index;
        let operation = self.recorder.record_invocation("client", 1, submission.clone());
        let mut events = Vec::new();
        let answer = self.centre.apply(index, stamp, submission.clone(), &mut events);
        let hash = Some(self.centre.state_hash());
        let watch_events = events.clone();
        for run in self.runs {
            let (submissions, results) = (vec![submission.clone()], vec![answer.clone()]);
            let events = events.clone();
            let entry = AppliedEntry { index, stamp, submissions, results, events, hash };
            self.recorder.record_apply(run, entry);
        }
        self.recorder.record_return(operation, Outcome::of(index, &answer));
        let token = ResumeToken { epoch: 1, index };
        if index == 1 {
            self.recorder.record_watch_subscribed("board", 1, None);
            let start = ResumeToken { epoch: 1, index: 0 };
            self.recorder.record_watch_listing("board", start, Default::default());
        }
        self.recorder.record_watch_entry("board", token, &watch_events);
        answer
    }

    pub fn submit_as(&mut self, who: &str, command: impl Into<Command>) -> CommandResult {
        self.submit(Submission::new(principal(who), command.into()))
    }

    pub fn must_execute(&mut self, who: &str, command: impl Into<Command>) -> Reply {
        self.submit_as(who, command).expect("the command is applied")
    }

    pub fn ready(&mut self, name: &str) -> SessionEpoch {
        let log_in = AgentCommand::LogIn { agent: agent(name), node: NodeId(1) };
        let Reply::LoggedIn { epoch, .. } = self.must_execute(name, log_in) else {
            unreachable!("a login returns a session")
        };
        self.must_execute(name, AgentCommand::Ready { agent: agent(name), epoch });
        epoch
    }

    pub fn call(&mut self, id: &str) -> Reply {
        self.must_execute("edge", call(id))
    }

    pub fn token(&self, id: &str) -> OfferToken {
        let live = self.centre.contact(&contact(id)).expect("the contact is live");
        live.stage.engagement().expect("the contact has an agent").token
    }

    pub fn tick(&mut self) {
        self.must_execute("node-1", ClusterCommand::Tick);
    }

    /// Advances time by `ms` without a leader.
    pub fn advance_leaderless(&mut self, ms: u64) {
        let from = self.recorder.now();
        self.advance_time(ms);
        self.recorder.record_leaderless(from, self.recorder.now());
        self.start_term(ms);
    }

    /// Restores both replicas from a snapshot.
    pub fn restart(&mut self) {
        let hash = self.centre.state_hash();
        for (at, run) in self.runs.iter_mut().enumerate() {
            *run = self.recorder.record_start(at as u64 + 1);
            self.recorder.record_restore(*run, self.index, hash);
        }
    }

    /// Starts a new Raft term whose leader logs that there was no leader for `gap_ms` milliseconds.
    pub fn start_term(&mut self, gap_ms: u64) {
        let (leader, gap) = (NodeId(1), Millis(gap_ms));
        self.must_execute("node-1", ClusterCommand::TermStarted { leader, gap });
    }

    /// Closes all remaining contacts, sends a final command, and returns the history.
    pub fn finish(mut self) -> History {
        self.recorder.record_healed();
        let left: Vec<ContactId> = contacts_of(&self.centre).into_keys().collect();
        for contact in left {
            self.must_execute("edge", ContactCommand::HangUp { contact });
        }
        self.advance_time(60_000);
        self.tick();
        let node = |node| FinalNode {
            node,
            leader: Some(1),
            applied: self.index,
            hash: self.centre.state_hash(),
            contacts: contacts_of(&self.centre),
            purged: None,
            records: None,
        };
        self.recorder.record_final_state(vec![node(1), node(2)]);
        self.recorder.history()
    }
}

pub fn call(id: &str) -> ContactCommand {
    ContactCommand::Enqueue(Enqueue::new(
        contact(id),
        QueueId::new("sales").expect("a slug"),
        Channel::Voice,
    ))
}

/// Builds a submission with `request_id`, issued at the builder's current time.
pub fn request_submission(
    builder: &HistoryBuilder,
    request_id: u128,
    command: impl Into<Command>,
) -> Submission {
    let issued_at = LogTime(MORNING_MS + builder.recorder().now());
    let request =
        Some(acd::command::Request { id: RequestId(request_id), issued_at, elevation: None });
    Submission { request, ..Submission::new(principal("olena"), command.into()) }
}

/// Calls `modify` on the log entry at `index`, as applied by each of `nodes`.
pub fn modify_entry(
    history: &mut History,
    index: u64,
    nodes: &[u64],
    modify: impl Fn(&mut AppliedEntry),
) {
    for run in history.runs.iter_mut().filter(|run| nodes.contains(&run.node)) {
        for action in &mut run.actions {
            if let ReplicaAction::Applied(entry) = action
                && entry.index == index
            {
                modify(Arc::make_mut(entry));
            }
        }
    }
}

/// Returns the event in `entry` that offers contact `id`.
pub fn find_offer_event<'a>(entry: &'a mut AppliedEntry, id: &str) -> &'a mut Event {
    let is_match = |event: &&mut Event| match event {
        Event::Contact { contact, what: ContactEvent::Offered { .. } } => contact.as_str() == id,
        _ => false,
    };
    entry.events.iter_mut().find(is_match).expect("the entry contains the offer")
}

/// Returns the verdict for one invariant.
pub fn verdict(history: &History, invariant: Invariant) -> Verdict {
    let bounds = Bounds { drained: 120_000, ..Bounds::default() };
    check_all(history, bounds).remove(&invariant).expect("every invariant has a verdict")
}

/// Asserts that every invariant holds.
pub fn assert_all_hold(history: &History) {
    for invariant in Invariant::ALL {
        assert_eq!(verdict(history, invariant), Verdict::True, "{invariant}");
    }
}

/// Asserts that `invariant` is violated.
pub fn assert_violated(history: &History, invariant: Invariant) {
    let verdict = verdict(history, invariant);
    assert!(matches!(verdict, Verdict::False { .. }), "{invariant}: {verdict:?}");
}
