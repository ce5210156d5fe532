//! Tests each checker on a valid history, and on the same history modified to show a fault.

mod deadlines;
mod records;

use crate::history_builder::{
    HistoryBuilder, MORNING_MS, agent, assert_all_hold, assert_violated, contact, find_offer_event,
    label, modify_entry, request_submission, verdict,
};
use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, ContactCommand, Enqueue, WorkCommand,
};
use acd::config::Priority;
use acd::event::{ContactEvent, Event};
use acd::ids::{QueueId, Seq, SkillId};
use acd::reply::Reply;
use acd::time::LogTime;
use chaos_tests::checks::{Invariant, Verdict};
use chaos_tests::history::{
    ContactPlace, History, Outcome, ReplicaAction, WatchHistory, WatchMessage,
};
use chaos_tests::report::Report;

const BOTH_REPLICAS: [u64; 2] = [1, 2];

/// Returns a history in which a call is enqueued, answered and completed.
fn served_call_history() -> (HistoryBuilder, u64) {
    let mut builder = HistoryBuilder::new();
    builder.ready("ada");
    builder.call("c-1");
    let offered = builder.index;
    let (contact, token) = (contact("c-1"), builder.token("c-1"));
    builder.must_execute("ada", WorkCommand::Accept { contact: contact.clone(), token });
    builder.must_execute("edge", ContactCommand::Bridged { contact: contact.clone(), token });
    builder.advance_time(1_000);
    let complete = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    builder.must_execute("ada", complete);
    (builder, offered)
}

#[test]
fn served_call_satisfies_all_invariants() {
    let history = served_call_history().0.finish();
    assert_all_hold(&history);
    let verdicts = chaos_tests::checks::check_all(&history, Default::default());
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
    let mut history = served_call_history().0.finish();
    let ending = history.final_state.as_mut().expect("the run ended");
    ending.nodes[1].contacts.insert(contact("c-2"), ContactPlace::Queued);
    assert_violated(&history, Invariant::I1);

    let mut builder = HistoryBuilder::new();
    builder.call("c-1");
    let entered = builder.index;
    let mut history = builder.finish();
    modify_entry(&mut history, entered, &BOTH_REPLICAS, |entry| entry.events.clear());
    assert_violated(&history, Invariant::I1);
}

#[test]
fn detects_second_live_offer() {
    let (mut builder, offered) = served_call_history();
    builder.tick();
    let after = offered + 1;
    let mut history = builder.finish();
    let mut second = None;
    modify_entry(&mut history, offered, &BOTH_REPLICAS[..1], |entry| {
        find_offer_event(entry, "c-1");
    });
    if let ReplicaAction::Applied(entry) = &history.runs[0].actions[offered as usize - 1] {
        second = entry.events.iter().find(|e| is_offer(e)).cloned();
    }
    let second = second.expect("the contact was offered");
    modify_entry(&mut history, after, &BOTH_REPLICAS, |entry| {
        entry.events.insert(0, second.clone())
    });
    assert_violated(&history, Invariant::I2);
    // The contact already occupies the only voice slot.
    assert_violated(&history, Invariant::I3);
}

fn is_offer(event: &Event) -> bool {
    matches!(event, Event::Contact { what: ContactEvent::Offered { .. }, .. })
}

/// Returns a history with two waiting callers, the first of which lost its offer along with the
/// agent's session.
fn requeued_history() -> (HistoryBuilder, u64) {
    let mut builder = HistoryBuilder::new();
    let epoch = builder.ready("ada");
    builder.call("c-1");
    builder.advance_time(500);
    builder.call("c-2");
    builder.must_execute("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    builder.advance_time(500);
    builder.ready("bo");
    let offered = builder.index;
    (builder, offered)
}

#[test]
fn detects_lost_queue_position_after_requeue() {
    let (builder, offered) = requeued_history();
    let mut history = builder.finish();
    assert_all_hold(&history);
    // With its arrival time reset, the first caller would come after the second.
    modify_entry(&mut history, offered, &BOTH_REPLICAS, |entry| {
        if let Event::Contact { contact: id, .. } = find_offer_event(entry, "c-1") {
            *id = contact("c-2");
        }
    });
    assert_violated(&history, Invariant::I4);
}

#[test]
fn detects_queue_position_change_without_step() {
    let (builder, offered) = requeued_history();
    let mut history = builder.finish();
    modify_entry(&mut history, offered, &BOTH_REPLICAS, |entry| {
        let what = ContactEvent::PlaceChanged { from: 0, to: 1, step: 0 };
        entry.events.insert(0, Event::Contact { contact: contact("c-1"), what });
    });
    assert_violated(&history, Invariant::I4);
}

#[test]
fn detects_raised_priority_that_moves_contact_back() {
    let (builder, offered) = served_call_history();
    let mut history = builder.finish();
    modify_entry(&mut history, offered, &BOTH_REPLICAS, |entry| {
        let (from, to) = (Priority::default(), Priority::new(9).expect("a priority"));
        let what = ContactEvent::PriorityChanged { from, to, effective: i64::MAX };
        entry.events.push(Event::Contact { contact: contact("c-1"), what });
    });
    assert_violated(&history, Invariant::I4);
}

#[test]
fn detects_reply_before_entry_is_durable() {
    // Power fails after the reply: the entry is lost, and the next entry reuses its index.
    let mut history = served_call_history().0.finish();
    let last = history.operations.len() - 1;
    history.operations.remove(last);
    for run in &mut history.runs {
        run.actions.retain(|action| !matches!(action, ReplicaAction::Applied(e) if e.index == 5));
    }
    assert_violated(&history, Invariant::I5);

    // The same loss at the end of the log.
    let (builder, _) = served_call_history();
    let mut history = builder.finish();
    let ending = history.final_state.as_mut().expect("the run ended");
    for node in &mut ending.nodes {
        node.applied -= 1;
    }
    assert_violated(&history, Invariant::I5);
}

#[test]
fn detects_two_leaders_in_one_term() {
    // A forgotten vote was cast twice, giving two acknowledged entries at one index.
    let mut history = served_call_history().0.finish();
    modify_entry(&mut history, 6, &[2], |entry| entry.stamp = LogTime(entry.stamp.0 + 1));
    assert_violated(&history, Invariant::I5);

    // Only the leader ever sees one of the entries, before a restart.
    let mut history = served_call_history().0.finish();
    history.runs[1].actions.remove(5);
    assert_violated(&history, Invariant::I5);
}

/// Returns a history in which a contact is enqueued and abandoned, and after a restart both the
/// enqueue and an administrative request are retried.
fn retry_after_restart_history() -> (HistoryBuilder, u64, u64) {
    let mut builder = HistoryBuilder::new();
    builder.call("c-1");
    builder.must_execute("edge", ContactCommand::HangUp { contact: contact("c-1") });
    let skill = SkillId::new("polish").expect("a slug");
    let expected = Some(acd::ids::Revision(0));
    let command = ConfigCommand::PutSkill { skill, name: label("Polish"), expected };
    let submission = request_submission(&builder, 1, command);
    builder.submit(submission.clone()).expect("the command is applied");
    builder.restart();
    builder.call("c-1");
    let repeated = builder.index;
    builder.submit(submission).expect("a retry gets the original response");
    let asked_again = builder.index;
    (builder, repeated, asked_again)
}

#[test]
fn retry_through_another_node_may_have_other_lookups() {
    let (builder, repeated, _) = retry_after_restart_history();
    let mut history = builder.finish();
    modify_entry(&mut history, repeated, &BOTH_REPLICAS, |entry| {
        let none = acd::ids::Revision(0);
        entry.submissions[0].screening =
            Some(acd::command::Screening { assets_revision: none, listed_by: none, dialled: None });
    });
    assert_eq!(verdict(&history, Invariant::I6), Verdict::True);
}

#[test]
fn detects_state_missing_from_snapshot() {
    let (builder, repeated, asked_again) = retry_after_restart_history();
    let history = builder.finish();
    assert_all_hold(&history);

    let mut forgotten = history.clone();
    modify_entry(&mut forgotten, repeated, &BOTH_REPLICAS, |entry| {
        entry.results = vec![Ok(Reply::Enqueued { seq: Seq(99), arrived: entry.stamp })];
    });
    assert_violated(&forgotten, Invariant::I6);

    let mut invented = history.clone();
    let entered = enqueued(&history);
    modify_entry(&mut invented, repeated, &BOTH_REPLICAS, |entry| {
        entry.events.push(entered.clone())
    });
    assert_violated(&invented, Invariant::I1);

    let mut refused = history.clone();
    modify_entry(&mut refused, asked_again, &BOTH_REPLICAS, |entry| {
        let revision = acd::ids::Revision(0);
        let (id, actual) = ("polish".to_owned(), acd::ids::Revision(1));
        let stale = acd::rejection::Rejection::StaleRevision { id, expected: revision, actual };
        entry.results = vec![Err(stale)];
    });
    assert_violated(&refused, Invariant::I6);

    let mut other_state = history;
    for run in &mut other_state.runs {
        if let Some(ReplicaAction::Restored { hash, .. }) = run.actions.first_mut() {
            *hash ^= 1;
        }
    }
    assert_violated(&other_state, Invariant::I9);
}

fn enqueued(history: &History) -> Event {
    let actions = history.runs.iter().flat_map(|run| &run.actions);
    let mut events = actions.filter_map(|action| match action {
        ReplicaAction::Applied(entry) => Some(&entry.events),
        ReplicaAction::Restored { .. } => None,
    });
    let is_match = |event: &&Event| {
        matches!(event, Event::Contact { what: ContactEvent::Enqueued { .. }, .. })
    };
    events
        .find_map(|events| events.iter().find(is_match))
        .cloned()
        .expect("a matching event was received")
}

#[test]
fn detects_missed_repeated_or_split_watch_entries() {
    let history = served_call_history().0.finish();
    let edited = |edit: &dyn Fn(&mut WatchHistory)| {
        let mut history = history.clone();
        edit(history.watches.get_mut("board").expect("the watch exists"));
        assert_violated(&history, Invariant::I7);
    };
    edited(&|messages| {
        messages.remove(6);
    });
    edited(&|messages| messages.insert(6, messages[5].clone()));
    edited(&|messages| messages.swap(5, 6));
    edited(&|messages| {
        if let WatchMessage::Entry { events, .. } = &mut messages[6].1 {
            std::sync::Arc::make_mut(events).pop();
        }
    });
    let mut compacted = history.clone();
    let messages = compacted.watches.get_mut("board").expect("the watch exists");
    messages.truncate(6);
    messages.push((0, WatchMessage::Compacted));
    messages.push((0, WatchMessage::Closed));
    assert_eq!(verdict(&compacted, Invariant::I7), Verdict::True);
}

#[test]
fn detects_forgotten_watch() {
    let history = served_call_history().0.finish();
    let ended = |how: Option<WatchMessage>| {
        let mut history = history.clone();
        let messages = history.watches.get_mut("board").expect("the watch exists");
        messages.truncate(6);
        messages.extend(how.map(|how| (0, how)));
        history
    };
    assert_violated(&ended(None), Invariant::I7);
    // The client never reopened the watch, or no node responded.
    assert_violated(&ended(Some(WatchMessage::Ended)), Invariant::I7);
    assert_violated(&ended(Some(WatchMessage::Compacted)), Invariant::I7);
    assert_violated(&ended(Some(WatchMessage::Subscribed { node: 1, from: None })), Invariant::I7);
    assert_eq!(verdict(&ended(Some(WatchMessage::Closed)), Invariant::I7), Verdict::True);
}

#[test]
fn detects_accepted_stale_token() {
    let mut builder = HistoryBuilder::new();
    builder.ready("ada");
    builder.call("c-1");
    let (id, old) = (contact("c-1"), builder.token("c-1"));
    builder.must_execute("ada", WorkCommand::Decline { contact: id.clone(), token: old });
    builder.advance_time(1_500);
    builder.tick();
    let present = builder.token("c-1");
    builder
        .submit_as("ada", WorkCommand::Accept { contact: id.clone(), token: old })
        .expect_err("the token is stale");
    let refused = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, refused, &BOTH_REPLICAS, |entry| {
        entry.results = vec![Ok(Reply::Accepted { bridging: true })];
    });
    assert_violated(&history, Invariant::I8);
    // It is also detected if only the command's effect is visible.
    modify_entry(&mut history, refused, &BOTH_REPLICAS, |entry| {
        entry.results = vec![Ok(Reply::Done)];
        entry.submissions[0].command = ClusterCommand::Tick.into();
        let what = ContactEvent::Accepted { token: present, agent: agent("ada") };
        entry.events.push(Event::Contact { contact: id.clone(), what });
    });
    assert_violated(&history, Invariant::I8);
}

#[test]
fn detects_accepted_stale_session() {
    let mut builder = HistoryBuilder::new();
    let old = builder.ready("ada");
    builder.ready("ada");
    let ready = AgentCommand::Ready { agent: agent("ada"), epoch: old };
    builder.submit_as("ada", ready).expect_err("the session is stale");
    let refused = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, refused, &BOTH_REPLICAS, |entry| {
        entry.results = vec![Ok(Reply::Done)]
    });
    assert_violated(&history, Invariant::I8);
}

#[test]
fn detects_diverging_replica() {
    let (builder, offered) = served_call_history();
    let history = builder.finish();
    let mut other_hash = history.clone();
    modify_entry(&mut other_hash, offered, &[2], |entry| entry.hash = None);
    assert_violated(&other_hash, Invariant::I9);
    let mut other_order = history.clone();
    modify_entry(&mut other_order, offered, &[2], |entry| entry.events.reverse());
    assert_violated(&other_order, Invariant::I9);
    let mut other_end = history;
    other_end.final_state.as_mut().expect("the run ended").nodes[1].hash ^= 1;
    assert_violated(&other_end, Invariant::I9);
}

#[test]
fn agreement_is_unknown_with_single_restarted_replica() {
    let mut builder = HistoryBuilder::new();
    builder.call("c-1");
    builder.restart();
    let mut history = builder.finish();
    history.runs.retain(|run| run.node == 1);
    assert_eq!(history.runs.len(), 2);
    assert!(matches!(verdict(&history, Invariant::I9), Verdict::Unknown { .. }));
}

#[test]
fn detects_failure_to_recover() {
    let history = served_call_history().0.finish();
    let mut headless = history.clone();
    headless.final_state.as_mut().expect("the run ended").nodes[1].leader = Some(2);
    assert_violated(&headless, Invariant::I10);
    let mut lagging = history.clone();
    lagging.final_state.as_mut().expect("the run ended").nodes[1].applied -= 1;
    assert_violated(&lagging, Invariant::I10);
    let mut mute = history.clone();
    let healed = mute.final_state.as_ref().expect("the run ended").healed;
    for operation in mute.operations.iter_mut().filter(|o| o.invoked >= healed) {
        operation.outcome = Outcome::Unknown;
    }
    assert_violated(&mute, Invariant::I10);
    let usual = chaos_tests::checks::check_all(&history, Default::default());
    let slow = usual.get(&Invariant::I10);
    assert!(matches!(slow, Some(Verdict::False { .. })), "a minute is too long: {slow:?}");
    let mut unfinished = history;
    unfinished.final_state = None;
    assert!(matches!(verdict(&unfinished, Invariant::I10), Verdict::Unknown { .. }));
}

#[test]
fn detects_forgotten_callback() {
    let mut builder = HistoryBuilder::new();
    let sales = QueueId::new("sales").expect("a slug");
    let callback = Enqueue::new(contact("c-1"), sales, Channel::Callback);
    let not_before = Some(LogTime(MORNING_MS + 5_000));
    builder.must_execute("edge", ContactCommand::Enqueue(Enqueue { not_before, ..callback }));
    builder.advance_time(5_000);
    builder.tick();
    let due = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, due, &BOTH_REPLICAS, |entry| entry.events.clear());
    assert_violated(&history, Invariant::I10);
}

#[test]
fn detects_stall_while_disks_are_slow() {
    let mut builder = HistoryBuilder::new();
    let from = builder.recorder().now();
    builder.advance_time(4_000);
    builder.call("c-1");
    let to = builder.recorder().now();
    builder.recorder().record_slow_disks(from, to);
    assert_eq!(verdict(&builder.finish(), Invariant::I10), Verdict::True);

    let mut builder = HistoryBuilder::new();
    builder.advance_time(1);
    let from = builder.recorder().now();
    builder.advance_time(4_000);
    builder.recorder().record_slow_disks(from, builder.recorder().now());
    builder.advance_time(1);
    builder.call("c-1");
    assert_violated(&builder.finish(), Invariant::I10);
}

#[test]
fn detects_offer_to_ineligible_agent() {
    let (builder, offered) = served_call_history();
    let mut history = builder.finish();
    modify_entry(&mut history, offered, &BOTH_REPLICAS, |entry| {
        if let Event::Contact { what: ContactEvent::Offered { agent: to, .. }, .. } =
            find_offer_event(entry, "c-1")
        {
            *to = agent("bo"); // This agent is not logged in.
        }
    });
    assert_violated(&history, Invariant::I11);
}
