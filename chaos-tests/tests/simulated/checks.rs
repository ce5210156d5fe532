//! Tests each checker on a valid history, and on the same history modified to show a fault.

mod deadlines;
mod records;

use crate::story::{
    MORNING, Story, agent, assert_bad, assert_good, change, contact, label, offer_in, request,
    verdict,
};
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, ContactCommand, Enqueue, WorkCommand,
};
use acd::event::{ContactEvent, Event};
use acd::ids::{QueueId, Seq, SkillId};
use acd::reply::Reply;
use acd::time::LogTime;
use chaos_tests::checks::{Invariant, Verdict};
use chaos_tests::history::{ContactPlace, History, Outcome, ReplicaAct, Told, Watched};
use chaos_tests::report::Report;

const BOTH: [u64; 2] = [1, 2];

/// Returns a history in which a call is enqueued, answered and completed.
fn served() -> (Story, u64) {
    let mut story = Story::new();
    story.ready("ada");
    story.call("c-1");
    let offered = story.index;
    let (contact, token) = (contact("c-1"), story.token("c-1"));
    story.must("ada", WorkCommand::Accept { contact: contact.clone(), token });
    story.must("edge", ContactCommand::Bridged { contact: contact.clone(), token });
    story.pass(1_000);
    let complete = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    story.must("ada", complete);
    (story, offered)
}

#[test]
fn served_call_satisfies_all_invariants() {
    let history = served().0.end();
    assert_good(&history);
    let verdicts = chaos_tests::checks::judge(&history, Default::default());
    let report = Report::new(7, 1, Default::default(), &history, &verdicts);
    let json = serde_json::to_value(&report).expect("the value serialises");
    assert_eq!(json["seed"], 7);
    assert_eq!(json["invariants"]["I5"], "true");
    assert_eq!(json["history_hash"].as_str().map(str::len), Some(32));
}

#[test]
fn empty_history_is_unknown() {
    let history = History::default();
    for invariant in Invariant::ALL {
        assert!(matches!(verdict(&history, invariant), Verdict::Unknown { .. }));
    }
}

#[test]
fn detects_lost_or_invented_contact() {
    let mut history = served().0.end();
    let ending = history.ending.as_mut().expect("the run ended");
    ending.nodes[1].contacts.insert(contact("c-2"), ContactPlace::Queued);
    assert_bad(&history, Invariant::I1);

    let mut story = Story::new();
    story.call("c-1");
    let entered = story.index;
    let mut history = story.end();
    change(&mut history, entered, &BOTH, |entry| entry.events.clear());
    assert_bad(&history, Invariant::I1);
}

#[test]
fn detects_second_live_offer() {
    let (mut story, offered) = served();
    story.tick();
    let after = offered + 1;
    let mut history = story.end();
    let mut second = None;
    change(&mut history, offered, &BOTH[..1], |entry| {
        offer_in(entry, "c-1");
    });
    if let ReplicaAct::Applied(entry) = &history.runs[0].acts[offered as usize - 1] {
        second = entry.events.iter().find(|e| is_offer(e)).cloned();
    }
    let second = second.expect("the contact was offered");
    change(&mut history, after, &BOTH, |entry| entry.events.insert(0, second.clone()));
    assert_bad(&history, Invariant::I2);
    // The contact already occupies the only voice slot.
    assert_bad(&history, Invariant::I3);
}

fn is_offer(event: &Event) -> bool {
    matches!(event, Event::Contact { what: ContactEvent::Offered { .. }, .. })
}

/// Returns a history with two waiting callers, the first of which lost its offer along with the
/// agent's session.
fn returned_to_its_place() -> (Story, u64) {
    let mut story = Story::new();
    let epoch = story.ready("ada");
    story.call("c-1");
    story.pass(500);
    story.call("c-2");
    story.must("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    story.pass(500);
    story.ready("bo");
    let offered = story.index;
    (story, offered)
}

#[test]
fn detects_lost_queue_position_after_requeue() {
    let (story, offered) = returned_to_its_place();
    let mut history = story.end();
    assert_good(&history);
    // With its arrival time reset, the first caller would come after the second.
    change(&mut history, offered, &BOTH, |entry| {
        if let Event::Contact { contact: id, .. } = offer_in(entry, "c-1") {
            *id = contact("c-2");
        }
    });
    assert_bad(&history, Invariant::I4);
}

#[test]
fn detects_queue_position_change_without_step() {
    let (story, offered) = returned_to_its_place();
    let mut history = story.end();
    change(&mut history, offered, &BOTH, |entry| {
        let what = ContactEvent::PlaceChanged { from: 0, to: 1, step: 0 };
        entry.events.insert(0, Event::Contact { contact: contact("c-1"), what });
    });
    assert_bad(&history, Invariant::I4);
}

#[test]
fn detects_reply_before_entry_is_durable() {
    // Power fails after the reply: the entry is lost, and the next entry reuses its index.
    let mut history = served().0.end();
    let last = history.operations.len() - 1;
    history.operations.remove(last);
    for run in &mut history.runs {
        run.acts.retain(|act| !matches!(act, ReplicaAct::Applied(e) if e.index == 5));
    }
    assert_bad(&history, Invariant::I5);

    // The same loss at the end of the log.
    let (story, _) = served();
    let mut history = story.end();
    let ending = history.ending.as_mut().expect("the run ended");
    for node in &mut ending.nodes {
        node.applied -= 1;
    }
    assert_bad(&history, Invariant::I5);
}

#[test]
fn detects_two_leaders_in_one_term() {
    // A forgotten vote was cast twice, giving two acknowledged entries at one index.
    let mut history = served().0.end();
    change(&mut history, 6, &[2], |entry| entry.stamp = LogTime(entry.stamp.0 + 1));
    assert_bad(&history, Invariant::I5);

    // Only the leader ever sees one of the entries, before a restart.
    let mut history = served().0.end();
    history.runs[1].acts.remove(5);
    assert_bad(&history, Invariant::I5);
}

/// Returns a history in which a contact is enqueued and abandoned, and after a restart both the
/// enqueue and an administrative request are retried.
fn repeated_after_a_restart() -> (Story, u64, u64) {
    let mut story = Story::new();
    story.call("c-1");
    story.must("edge", ContactCommand::HangUp { contact: contact("c-1") });
    let skill = SkillId::new("polish").expect("a slug");
    let expected = Some(acd::ids::Revision(0));
    let command = ConfigCommand::PutSkill { skill, name: label("Polish"), expected };
    let submission = request(&story, 1, command);
    story.ask(submission.clone()).expect("the command is applied");
    story.restart();
    story.call("c-1");
    let repeated = story.index;
    story.ask(submission).expect("a retry gets the original response");
    let asked_again = story.index;
    (story, repeated, asked_again)
}

#[test]
fn detects_state_missing_from_snapshot() {
    let (story, repeated, asked_again) = repeated_after_a_restart();
    let history = story.end();
    assert_good(&history);

    let mut forgotten = history.clone();
    change(&mut forgotten, repeated, &BOTH, |entry| {
        entry.answers = vec![Ok(Reply::Enqueued { seq: Seq(99), arrived: entry.stamp })];
    });
    assert_bad(&forgotten, Invariant::I6);

    let mut invented = history.clone();
    let entered = enqueued(&history);
    change(&mut invented, repeated, &BOTH, |entry| entry.events.push(entered.clone()));
    assert_bad(&invented, Invariant::I1);

    let mut refused = history.clone();
    change(&mut refused, asked_again, &BOTH, |entry| {
        let revision = acd::ids::Revision(0);
        let (id, actual) = ("polish".to_owned(), acd::ids::Revision(1));
        let stale = acd::rejection::Rejection::StaleRevision { id, expected: revision, actual };
        entry.answers = vec![Err(stale)];
    });
    assert_bad(&refused, Invariant::I6);

    let mut other_state = history;
    for run in &mut other_state.runs {
        if let Some(ReplicaAct::Restored { hash, .. }) = run.acts.first_mut() {
            *hash ^= 1;
        }
    }
    assert_bad(&other_state, Invariant::I9);
}

fn enqueued(history: &History) -> Event {
    let acts = history.runs.iter().flat_map(|run| &run.acts);
    let mut events = acts.filter_map(|act| match act {
        ReplicaAct::Applied(entry) => Some(&entry.events),
        ReplicaAct::Restored { .. } => None,
    });
    let is_it = |event: &&Event| {
        matches!(event, Event::Contact { what: ContactEvent::Enqueued { .. }, .. })
    };
    events
        .find_map(|events| events.iter().find(is_it))
        .cloned()
        .expect("a matching event was received")
}

#[test]
fn detects_missed_repeated_or_split_watch_entries() {
    let history = served().0.end();
    let edited = |edit: &dyn Fn(&mut Watched)| {
        let mut history = history.clone();
        edit(history.watches.get_mut("board").expect("the watch exists"));
        assert_bad(&history, Invariant::I7);
    };
    edited(&|told| {
        told.remove(6);
    });
    edited(&|told| told.insert(6, told[5].clone()));
    edited(&|told| told.swap(5, 6));
    edited(&|told| {
        if let Told::Entry { events, .. } = &mut told[6].1 {
            std::sync::Arc::make_mut(events).pop();
        }
    });
    let mut compacted = history.clone();
    let told = compacted.watches.get_mut("board").expect("the watch exists");
    told.truncate(6);
    told.push((0, Told::Compacted));
    told.push((0, Told::Closed));
    assert_eq!(verdict(&compacted, Invariant::I7), Verdict::True);
}

#[test]
fn detects_forgotten_watch() {
    let history = served().0.end();
    let ended = |how: Option<Told>| {
        let mut history = history.clone();
        let told = history.watches.get_mut("board").expect("the watch exists");
        told.truncate(6);
        told.extend(how.map(|how| (0, how)));
        history
    };
    assert_bad(&ended(None), Invariant::I7);
    // The client never reopened the watch, or no node responded.
    assert_bad(&ended(Some(Told::Ended)), Invariant::I7);
    assert_bad(&ended(Some(Told::Compacted)), Invariant::I7);
    assert_bad(&ended(Some(Told::Asked { node: 1, from: None })), Invariant::I7);
    assert_eq!(verdict(&ended(Some(Told::Closed)), Invariant::I7), Verdict::True);
}

#[test]
fn detects_accepted_stale_token() {
    let mut story = Story::new();
    story.ready("ada");
    story.call("c-1");
    let (id, old) = (contact("c-1"), story.token("c-1"));
    story.must("ada", WorkCommand::Decline { contact: id.clone(), token: old });
    story.pass(1_500);
    story.tick();
    let present = story.token("c-1");
    story
        .asks("ada", WorkCommand::Accept { contact: id.clone(), token: old })
        .expect_err("the token is stale");
    let refused = story.index;
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, refused, &BOTH, |entry| {
        entry.answers = vec![Ok(Reply::Accepted { bridging: true })];
    });
    assert_bad(&history, Invariant::I8);
    // It is also detected if only the command's effect is visible.
    change(&mut history, refused, &BOTH, |entry| {
        entry.answers = vec![Ok(Reply::Done)];
        entry.submissions[0].command = ClusterCommand::Tick.into();
        let what = ContactEvent::Accepted { token: present, agent: agent("ada") };
        entry.events.push(Event::Contact { contact: id.clone(), what });
    });
    assert_bad(&history, Invariant::I8);
}

#[test]
fn detects_accepted_stale_session() {
    let mut story = Story::new();
    let old = story.ready("ada");
    story.ready("ada");
    let ready = AgentCommand::Ready { agent: agent("ada"), epoch: old };
    story.asks("ada", ready).expect_err("the session is stale");
    let refused = story.index;
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, refused, &BOTH, |entry| entry.answers = vec![Ok(Reply::Done)]);
    assert_bad(&history, Invariant::I8);
}

#[test]
fn detects_diverging_replica() {
    let (story, offered) = served();
    let history = story.end();
    let mut other_hash = history.clone();
    change(&mut other_hash, offered, &[2], |entry| entry.hash = None);
    assert_bad(&other_hash, Invariant::I9);
    let mut other_order = history.clone();
    change(&mut other_order, offered, &[2], |entry| entry.events.reverse());
    assert_bad(&other_order, Invariant::I9);
    let mut other_end = history;
    other_end.ending.as_mut().expect("the run ended").nodes[1].hash ^= 1;
    assert_bad(&other_end, Invariant::I9);
}

#[test]
fn agreement_is_unknown_with_single_restarted_replica() {
    let mut story = Story::new();
    story.call("c-1");
    story.restart();
    let mut history = story.end();
    history.runs.retain(|run| run.node == 1);
    assert_eq!(history.runs.len(), 2);
    assert!(matches!(verdict(&history, Invariant::I9), Verdict::Unknown { .. }));
}

#[test]
fn detects_failure_to_recover() {
    let history = served().0.end();
    let mut headless = history.clone();
    headless.ending.as_mut().expect("the run ended").nodes[1].leader = Some(2);
    assert_bad(&headless, Invariant::I10);
    let mut behind = history.clone();
    behind.ending.as_mut().expect("the run ended").nodes[1].applied -= 1;
    assert_bad(&behind, Invariant::I10);
    let mut mute = history.clone();
    let healed = mute.ending.as_ref().expect("the run ended").healed;
    for operation in mute.operations.iter_mut().filter(|o| o.called >= healed) {
        operation.outcome = Outcome::Unknown;
    }
    assert_bad(&mute, Invariant::I10);
    let usual = chaos_tests::checks::judge(&history, Default::default());
    let slow = usual.get(&Invariant::I10);
    assert!(matches!(slow, Some(Verdict::False { .. })), "a minute is too long: {slow:?}");
    let mut unfinished = history;
    unfinished.ending = None;
    assert!(matches!(verdict(&unfinished, Invariant::I10), Verdict::Unknown { .. }));
}

#[test]
fn detects_forgotten_callback() {
    let mut story = Story::new();
    let sales = QueueId::new("sales").expect("a slug");
    let callback = Enqueue::new(contact("c-1"), sales, Channel::Callback);
    let not_before = Some(LogTime(MORNING + 5_000));
    story.must("edge", ContactCommand::Enqueue(Enqueue { not_before, ..callback }));
    story.pass(5_000);
    story.tick();
    let due = story.index;
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, due, &BOTH, |entry| entry.events.clear());
    assert_bad(&history, Invariant::I10);
}

#[test]
fn detects_stall_while_disks_are_slow() {
    let mut story = Story::new();
    let from = story.recorder().now();
    story.pass(4_000);
    story.call("c-1");
    let to = story.recorder().now();
    story.recorder().slow_disks(from, to);
    assert_eq!(verdict(&story.end(), Invariant::I10), Verdict::True);

    let mut story = Story::new();
    story.pass(1);
    let from = story.recorder().now();
    story.pass(4_000);
    story.recorder().slow_disks(from, story.recorder().now());
    story.pass(1);
    story.call("c-1");
    assert_bad(&story.end(), Invariant::I10);
}

#[test]
fn detects_offer_to_ineligible_agent() {
    let (story, offered) = served();
    let mut history = story.end();
    change(&mut history, offered, &BOTH, |entry| {
        if let Event::Contact { what: ContactEvent::Offered { agent: to, .. }, .. } =
            offer_in(entry, "c-1")
        {
            *to = agent("bo"); // This agent is not logged in.
        }
    });
    assert_bad(&history, Invariant::I11);
}
