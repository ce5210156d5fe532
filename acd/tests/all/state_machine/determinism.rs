//! Tests that the same log yields the same state and events on every replica and every run.

use std::sync::LazyLock;

use acd::Centre;
use acd::channel::Channel;
use acd::codec;
use acd::command::{CheckpointVote, ClusterCommand, Command, ContactCommand, Enqueue, Submission};
use acd::config::{Overflow, QueueConfig, SitePolicy, Step, Strategy};
use acd::event::Event;
use acd::ids::NodeId;
use acd::record::Outcome;
use acd::reply::Reply;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// A deterministic pseudo-random number generator.
struct TestRng(u64);

impl TestRng {
    fn roll(&mut self, sides: u64) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % sides
    }

    fn of<'a>(&mut self, items: &[&'a str]) -> &'a str {
        items[self.roll(items.len() as u64) as usize]
    }
}

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const QUEUES: [&str; 3] = ["calls", "chats", "shared"];

/// Creates three queues with different policies and twelve agents at three sites.
fn staffed_scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("calls") });
    s.put_queue(QueueConfig {
        channels: all_channels(),
        site_policy: SitePolicy::LocalFirst { spill_after: seconds(15) },
        strategy: Strategy::LeastOccupied,
        wait_max: seconds(90),
        overflow: Overflow::Queue(queue("calls")),
        ..queue_config("chats")
    });
    s.put_queue(QueueConfig {
        channels: all_channels(),
        steps: vec![step_at(0), Step { extra_queues: vec![queue("calls")], ..step_at(20) }],
        site_policy: SitePolicy::Shares(vec![(site("kyiv"), 2), (site("lviv"), 1)]),
        strategy: Strategy::RoundRobin,
        ..queue_config("shared")
    });
    for n in 0..12u32 {
        let queues = [("calls", n % 3 + 1), ("chats", (n + 1) % 3 + 1), ("shared", 1)];
        s.add_ready_agent(&format!("a{n}"), SITES[n as usize % 3], &queues[..1 + n as usize % 3]);
    }
    for site_name in SITES {
        s.attach(&format!("edge-{site_name}"), site_name);
    }
    s
}

/// A recorded run of the state machine: the log, the resulting events and the final state hash.
struct RecordedRun {
    log: Vec<(LogTime, Vec<Submission>)>,
    events: Vec<Event>,
    hash: u128,
}

/// A recorded run that simulates a condensed working day: customers arrive and leave, agents answer
/// or miss offers, and a site is lost and returns.
static DAY: LazyLock<RecordedRun> = LazyLock::new(|| {
    let mut s = staffed_scene();
    let mut dice = TestRng(8);
    let mut live: Vec<String> = Vec::new();
    for n in 0..1_200 {
        let city = dice.of(&SITES);
        live.retain(|id| s.state(id) != "closed");
        let id = live.get(dice.roll(30) as usize).cloned().unwrap_or("none".into());
        match (dice.roll(8), s.state(&id)) {
            (0 | 1, _) => {
                let channel = Channel::ALL[dice.roll(5) as usize];
                let new = on_channel(channel, &format!("c{n}"), dice.of(&QUEUES));
                let preferred = (dice.roll(4) == 0).then(|| agent("a1"));
                s.enqueue(Enqueue { preferred, ..new }, city);
                live.push(format!("c{n}"));
            }
            (2, _) => s.advance(seconds(dice.roll(9))),
            (3, _) if dice.roll(2) == 0 => {
                let who = format!("a{}", dice.roll(12));
                s.log_in(&who, city);
                s.set_ready(&who);
            }
            (4, _) if dice.roll(4) == 0 => {
                drop(s.try_as("desk", ContactCommand::HangUp { contact: contact(&id) }))
            }
            (5, "offered") => s.decline(&id),
            (_, "offered") => s.accept(&id),
            (_, "accepted") => s.bridge(&id),
            (5, "connected") => s.transfer(&id, to_queue(dice.of(&QUEUES))),
            (6, "connected") => s.hold(&id),
            (_, "connected") => s.end(&id),
            (_, "held") => s.retrieve(&id),
            _ => {}
        }
        match n {
            500 => s.lose("lviv"),
            700 => s.caught_up("lviv"),
            1_000 => s.drain("dnipro"),
            _ => {}
        }
    }
    // A call whose end is never reported closes as orphaned.
    s.put_queue(queue_config("night"));
    s.add_ready_agent("late", "kyiv", &[("night", 1)]);
    s.call("last", "night", "kyiv");
    s.connect("last");
    s.advance(Millis::hours(13));
    RecordedRun { hash: s.centre.state_hash(), log: s.log, events: s.events }
});

/// Applies a log to an empty centre.
fn replay(log: &[(LogTime, Vec<Submission>)]) -> (Centre, Vec<Event>) {
    let mut centre = Centre::new();
    let mut events = Vec::new();
    for (index, (stamp, submissions)) in (1..).zip(log) {
        centre.begin(index, *stamp);
        for submission in submissions {
            // Rejections are expected; the events and the hash are compared instead.
            let _ = centre.execute(submission.clone(), &mut events);
        }
        centre.end(&mut events);
    }
    (centre, events)
}

#[test]
fn replayed_log_yields_same_hash_and_events() {
    let happened = |what: &str| DAY.events.iter().any(|e| format!("{e:?}").contains(what));
    for what in
        ["Connected", "Transferred", "Overflowed", "Spilled", "Stranded", "Orphaned", "Rona"]
    {
        assert!(happened(what), "the scenario is long enough to cover {what}");
    }
    for _ in 0..2 {
        let (centre, events) = replay(&DAY.log);
        assert_eq!(centre.state_hash(), DAY.hash);
        assert!(events == DAY.events);
    }
}

#[test]
fn encoded_and_decoded_log_yields_same_hash() {
    let stored = |submission: &Submission| {
        codec::decode_submission(&codec::encode_submission(submission)).unwrap()
    };
    let log: Vec<_> =
        DAY.log.iter().map(|(stamp, entry)| (*stamp, entry.iter().map(stored).collect())).collect();
    assert_eq!(replay(&log).0.state_hash(), DAY.hash);
}

/// Tests that a command gets the same reply whether it is applied as encoded bytes, as nodes do, or
/// as a decoded value, as tools and tests do.
#[test]
fn encoded_and_decoded_commands_get_same_reply() {
    let (mut plain, mut encoded) = (Centre::new(), Centre::new());
    let (mut plain_events, mut encoded_events) = (Vec::new(), Vec::new());
    for (index, (stamp, submissions)) in (1..).zip(&DAY.log) {
        plain.begin(index, *stamp);
        encoded.begin(index, *stamp);
        for submission in submissions {
            let answer = plain.execute(submission.clone(), &mut plain_events);
            let bytes = codec::encode_submission(submission);
            assert_eq!(encoded.execute_encoded(&bytes, &mut encoded_events), answer);
        }
        plain.end(&mut plain_events);
        encoded.end(&mut encoded_events);
        assert_eq!(plain_events, encoded_events);
        if index.is_multiple_of(8) {
            assert_eq!(plain.state_hash(), encoded.state_hash());
        }
        plain_events.clear();
        encoded_events.clear();
    }
}

/// Tests that a contact's due deadline fires before an encoded command for that contact is applied.
/// The contact is still open when the command is decoded, but closed by the time it runs.
#[test]
fn deadline_precedes_encoded_command_for_same_contact() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wait_max: seconds(60), ..queue_config("calls") });
    s.call("c1", "calls", "kyiv");
    let hang_up = ContactCommand::HangUp { contact: contact("c1") };
    let hang_up = Submission::new(principal("edge-kyiv"), hang_up.into());
    s.centre.begin(s.index + 1, LogTime(s.now + 60_000));
    let answer = s.centre.execute_encoded(&codec::encode_submission(&hang_up), &mut s.events);
    s.centre.end(&mut s.events);
    assert_eq!(answer, Ok(Reply::Done));
    assert_eq!(s.record("c1").outcome, Outcome::WaitedTooLong);
}

#[test]
fn batched_commands_equal_separate_entries() {
    let mut one = staffed_scene();
    let mut many = staffed_scene();
    let submissions: Vec<_> = (0..50)
        .map(|n| {
            let enqueue = call(&format!("c{n}"), QUEUES[n % 3]);
            Submission::new(principal("edge-kyiv"), ContactCommand::Enqueue(enqueue).into())
        })
        .collect();
    one.apply_entry(submissions.clone());
    for submission in submissions {
        many.submit(submission).unwrap();
    }
    assert_eq!(one.centre.state_hash(), many.centre.state_hash());
}

#[test]
fn every_change_alters_hash() {
    let mut s = staffed_scene();
    let mut hashes = vec![s.centre.state_hash()];
    let mut note = |s: &Scene| {
        assert!(!hashes.contains(&s.centre.state_hash()));
        hashes.push(s.centre.state_hash());
    };
    s.advance(Millis(1));
    note(&s);
    s.call("c1", "calls", "kyiv");
    note(&s);
    s.accept("c1");
    note(&s);
    s.bridge("c1");
    note(&s);
    s.complete("c1");
    note(&s);
    s.put_skill("french");
    note(&s);
    s.suspect("lviv");
    note(&s);
    s.grant("petro", &[acd::roles::Role::Viewer], None);
    note(&s);
}

// -- Checkpoints ----------------------------------------------------------------------------------

/// Applies a checkpoint command and returns its log index and state hash. `votes` lists the (node
/// id, state hash) pairs reported for the earlier checkpoint at index `about`.
fn checkpoint(s: &mut Scene, about: u64, votes: &[(u64, u128)]) -> (u64, u128) {
    let vote = |(node, hash): &(u64, u128)| CheckpointVote { node: NodeId(*node), hash: *hash };
    let votes = votes.iter().map(vote).collect();
    let command: Command = ClusterCommand::Checkpoint { about, votes }.into();
    match s.apply_ok("node-1", command) {
        Reply::Checkpoint { hash } => (s.index, hash),
        other => panic!("{other:?}"),
    }
}

/// Takes a checkpoint and reports one state hash per node for it; `hashes` derives them from this
/// replica's own hash. Returns the majority's hash if this replica then detects that it has
/// diverged.
fn reported_divergence(hashes: impl Fn(u128) -> Vec<u128>) -> Option<u128> {
    let mut s = staffed_scene();
    let (index, own) = checkpoint(&mut s, 0, &[]);
    let votes: Vec<_> = (1..).zip(hashes(own)).collect();
    checkpoint(&mut s, index, &votes);
    s.events.iter().find_map(|event| match event {
        Event::Diverged { index: at, own: reported, majority } => {
            assert_eq!((*at, *reported), (index, own));
            Some(*majority)
        }
        _ => None,
    })
}

#[test]
fn agreeing_replicas_report_no_divergence() {
    assert_eq!(reported_divergence(|own| vec![own, own, own]), None);
}

#[test]
fn replica_in_majority_continues() {
    assert_eq!(reported_divergence(|own| vec![own, own + 1, own]), None);
}

#[test]
fn replica_in_minority_reports_divergence() {
    assert!(reported_divergence(|own| vec![own, own + 1, own + 1]).is_some());
}

#[test]
fn divergence_is_detected_in_large_clusters() {
    for node_count in [32, acd::limits::NODES_MAX as u64] {
        let mut s = staffed_scene();
        for _ in 3..node_count {
            s.apply_ok("olena", acd::command::SiteCommand::AddNode { site: site("kyiv") });
        }
        for (dissenters, expected) in [(node_count / 2, false), (node_count / 2 + 1, true)] {
            let (index, own) = checkpoint(&mut s, 0, &[]);
            let vote = |node| (node, own ^ u128::from(node <= dissenters));
            checkpoint(&mut s, index, &(1..=node_count).map(vote).collect::<Vec<_>>());
            let has_diverged = s.events.iter().any(|event| matches!(event, Event::Diverged { .. }));
            assert_eq!(has_diverged, expected, "{dissenters} of {node_count}");
        }
    }
}

#[test]
fn no_divergence_is_reported_without_majority() {
    assert_eq!(reported_divergence(|own| vec![own, own + 1]), None);
    assert_eq!(reported_divergence(|own| vec![own, own + 1, own + 2]), None);
}

#[test]
fn votes_on_another_checkpoint_are_ignored() {
    let mut s = staffed_scene();
    let (index, own) = checkpoint(&mut s, 0, &[]);
    checkpoint(&mut s, index - 1, &[(1, own + 1), (2, own + 1)]);
    assert!(!s.events.iter().any(|event| matches!(event, Event::Diverged { .. })));
}

#[test]
fn checkpoint_hash_equals_state_hash() {
    let mut s = staffed_scene();
    let (_, hash) = checkpoint(&mut s, 0, &[]);
    assert_eq!(hash, s.centre.state_hash());
}

#[test]
fn too_few_votes_and_non_member_votes_are_ignored() {
    // The cluster has three members. One vote is not a quorum, and nodes 8 and 9 are not members.
    assert_eq!(reported_divergence(|own| vec![own + 1]), None);
    let mut s = staffed_scene();
    let (index, own) = checkpoint(&mut s, 0, &[]);
    checkpoint(&mut s, index, &[(1, own), (8, own + 1), (9, own + 1)]);
    assert!(!s.events.iter().any(|event| matches!(event, Event::Diverged { .. })));
}
