use acd::channel::Channel;
use acd::codec::{queue_config_to_stored, queue_metrics_to_stored};
use acd::command::{ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission};
use acd::config::QueueConfig;
use acd::ids::{ContactId, PrincipalId, QueueId};
use acd::roles::{Role, Roles};
use acd::text::Label;

use super::*;
use crate::replica::ReplicaState;

/// 23:45 UTC, so that the tests also cross the end of a reporting day.
const START: LogTime = LogTime(20_000 * 86_400_000 - INTERVAL.0);

fn minute(minutes: u64) -> LogTime {
    START.plus(Millis::minutes(minutes))
}

fn billing() -> QueueId {
    QueueId::new("billing").unwrap()
}

fn kyiv() -> SiteId {
    SiteId::new("kyiv").unwrap()
}

/// A centre with one site and one queue.
struct Fixture {
    state: ReplicaState,
    samples: CounterSamples,
}

impl Fixture {
    fn new() -> Self {
        let fixture =
            Self { state: ReplicaState::standalone(10), samples: CounterSamples::default() };
        let init = ClusterCommand::Init {
            cluster: Label::new("test").unwrap(),
            site: kyiv(),
            admin: PrincipalId::new("olena").unwrap(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        fixture.apply(START, "olena", init);
        let (principal, roles) = (PrincipalId::new("edge").unwrap(), Roles::of(&[Role::Ingress]));
        let site = Some(kyiv());
        fixture.apply(
            START,
            "olena",
            ConfigCommand::PutPrincipal { principal, roles, site, expected: None },
        );
        let config = QueueConfig::new(billing(), Label::new("Billing").unwrap());
        fixture.apply(START, "olena", ConfigCommand::PutQueue { config, expected: None });
        fixture
    }

    fn apply(&self, at: LogTime, who: &str, command: impl Into<Command>) {
        let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
        self.state.apply(at, submission).1.unwrap();
    }

    fn abandon_call(&self, at: LogTime) {
        let contact = ContactId::new(&format!("call-{}", self.state.last_applied())).unwrap();
        let call = Enqueue::new(contact.clone(), billing(), Channel::Voice);
        self.apply(at, "edge", ContactCommand::Enqueue(call));
        self.apply(at, "edge", ContactCommand::HangUp { contact });
    }

    fn board(&self, at: LogTime) -> Board {
        self.state.view().centre().board().at(at)
    }

    /// Returns the rolling window's length in minutes and the queue's offered contacts.
    fn read(&self, at: LogTime) -> (u64, u32) {
        let board = self.board(at);
        let window = self.samples.window(&board);
        let counters = window.queue_counters(board.queue_rows(None)[0].queue);
        assert_eq!(window.site_counters(board.site_rows()[0].site), counters);
        (window.length().0 / 60_000, counters.offered)
    }

    /// Returns a dashboard snapshot in which the site has `busy` agents and one available agent.
    fn snapshot(&self, at: LogTime, busy: u32) -> api::Screen {
        let board = self.board(at);
        let row = &board.queue_rows(None)[0];
        let metrics = Some(queue_metrics_to_stored(&row.metrics));
        let site = api::SiteStatus {
            id: kyiv().to_string(),
            agents: Some(api::AgentCounts { busy, free: 1, ..Default::default() }),
            metrics: metrics.clone(),
            ..Default::default()
        };
        let config = Some(queue_config_to_stored(&row.queue.config));
        api::Screen {
            freshness: Some(api::Freshness { now_ms: at.0, ..Default::default() }),
            cluster: Some(api::ClusterStatus { sites: vec![site], ..Default::default() }),
            queues: vec![api::QueueStatus { config, metrics, ..Default::default() }],
            ..Default::default()
        }
    }
}

#[test]
fn window_slides_across_intervals_and_midnight() {
    let fixture = Fixture::new();
    for now in 0..60 {
        if now < 40 {
            fixture.abandon_call(minute(now));
        }
        let read = fixture.read(minute(now));
        if now >= 15 {
            let calls = (now - 14..=now).filter(|at| *at < 40).count() as u32;
            assert_eq!(read, (15, calls), "minute {now}");
        }
    }
    assert_eq!(fixture.samples.lock().len(), 17, "old samples expire");
}

#[test]
fn missing_samples_lengthen_the_window() {
    let fixture = Fixture::new();
    fixture.abandon_call(minute(1));
    assert_eq!(fixture.read(minute(2)), (17, 1), "the window starts with the previous interval");
    fixture.abandon_call(minute(10));
    assert_eq!(fixture.read(minute(22)), (20, 1), "the window starts at the last old sample");
    assert_eq!(fixture.read(minute(31)), (16, 0));
    assert_eq!(fixture.read(minute(600)), (15, 0), "log time has jumped");
}

#[test]
fn short_window_may_lie_within_one_interval() {
    let fixture = Fixture::new();
    for now in 0..10 {
        fixture.abandon_call(minute(now));
        fixture.read(minute(now));
    }
    let window = fixture.samples.window_of_length(minute(9), Millis::minutes(5));
    let board = fixture.board(minute(9));
    assert_eq!(window.queue_counters(board.queue_rows(None)[0].queue).offered, 5);
}

#[test]
fn recreated_queue_ignores_samples_of_its_predecessor() {
    let fixture = Fixture::new();
    fixture.abandon_call(minute(1));
    fixture.read(minute(2));
    fixture.abandon_call(minute(3));
    let board = fixture.board(minute(17));
    let window = fixture.samples.window(&board);
    let mut queue = board.queue_rows(None)[0].queue.clone();
    assert_eq!(window.queue_counters(&queue).offered, 1);
    queue.seq.0 += 100;
    assert_eq!(window.queue_counters(&queue).offered, 2);
}

#[test]
fn stored_snapshots_fill_gaps_after_restart() {
    let fixture = Fixture::new();
    fixture.abandon_call(minute(1));
    let early = fixture.snapshot(minute(5), 2);
    fixture.abandon_call(minute(10));
    let late = fixture.snapshot(minute(15), 4);
    assert_eq!(fixture.read(minute(20)), (20, 2));
    assert_eq!(fixture.samples.gaps(minute(20)), [Range { start: minute(4), end: minute(20) }]);

    fixture.samples.restore(&fixture.board(minute(20)), [late, early]);
    assert_eq!(fixture.read(minute(20)), (15, 1));
    assert_eq!(fixture.samples.gaps(minute(20)).len(), 3);
    let window = fixture.samples.window(&fixture.board(minute(20)));
    assert_eq!(window.agent_time(&kyiv()), (Millis::minutes(2 * 10 + 4 * 5), Millis::minutes(15)));
}
