//! Events that a connector reports late are recorded with the time at which they happened.

use acd::codec::encode_submission;
use acd::command::{Command, ContactCommand, Submission, WorkCommand};
use acd::limits;
use acd::record::Outcome;
use acd::time::{LogTime, Millis};

use super::{centre, connect_site, merge, offered_by_interval, partition};
use crate::scene::*;

/// Returns a submission in which Kyiv's connector reports an event that happened `age` ago.
fn late_submission(age: Millis, command: impl Into<Command>) -> Submission {
    Submission { age: Some(age), ..Submission::new(principal("edge-kyiv"), command.into()) }
}

fn report(s: &mut Scene, age_s: u64, command: impl Into<Command>) {
    s.submit(late_submission(seconds(age_s), command)).expect("the command is applied");
}

fn arrival(id: &str) -> ContactCommand {
    ContactCommand::Enqueue(call(id, "billing"))
}

fn hang_up(id: &str) -> ContactCommand {
    ContactCommand::HangUp { contact: contact(id) }
}

#[test]
fn gap_before_an_island_is_recorded_as_the_callers_lived_it() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("talks", "billing", "kyiv");
    s.connect("talks");
    let token = s.token("talks");
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("talks", Some(token))]);
    report(&mut island, 8, hang_up("talks"));
    connect_site(&mut island, &["anna"], &[]);
    report(&mut island, 7, arrival("abandons"));
    report(&mut island, 6, arrival("waits"));
    report(&mut island, 3, hang_up("abandons"));
    island.connect("waits");
    island.complete("waits");

    merge(&mut s, &mut island);
    let [talks, abandons, waits] = ["talks", "abandons", "waits"].map(|id| s.record(id));
    assert_eq!(talks.talk, seconds(2));
    let waited = abandons.closed.since(abandons.arrived);
    assert_eq!((abandons.outcome, waited), (Outcome::Abandoned, seconds(4)));
    assert_eq!(waits.answered.map(|at| at.since(waits.arrived)), Some(seconds(6)));
    for record in [talks, abandons, waits] {
        assert!(record.way.is_sorted_by_key(|event| event.after), "{record:?}");
        assert!(record.way.iter().all(|event| record.arrived.plus(event.after) <= record.closed));
    }
}

#[test]
fn late_arrival_is_ahead_of_callers_who_came_after_it() {
    let mut s = centre();
    s.call("second", "billing", "lviv");
    report(&mut s, 5, arrival("first"));
    assert!(s.contact("first").place() < s.contact("second").place());
}

#[test]
fn answer_hold_and_end_are_backdated() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.accept("c1");
    let (id, token) = (|| contact("c1"), s.token("c1"));
    s.advance(seconds(20));
    report(&mut s, 19, ContactCommand::Bridged { contact: id(), token });
    report(&mut s, 15, WorkCommand::Hold { contact: id(), token });
    report(&mut s, 12, WorkCommand::Retrieve { contact: id(), token });
    report(&mut s, 10, WorkCommand::End { contact: id(), token });
    s.complete("c1");
    let record = s.record("c1");
    assert_eq!(record.answered, Some(record.arrived.plus(seconds(1))));
    assert_eq!((record.talk, record.hold, record.wrap_up), (seconds(6), seconds(3), seconds(10)));
}

#[test]
fn event_is_never_dated_before_the_previous_one_or_the_limit() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.submit(late_submission(Millis::days(9), arrival("c1"))).expect("the command is applied");
    assert_eq!(LogTime(s.now).since(s.contact("c1").arrived), limits::EVENT_AGE_MAX);
    s.connect("c1");
    let answered = s.now;
    s.advance(seconds(5));
    report(&mut s, 60, hang_up("c1"));
    s.complete("c1");
    let record = s.record("c1");
    assert_eq!((record.answered, record.talk), (Some(LogTime(answered)), Millis::ZERO));
}

#[test]
fn hang_up_from_before_the_current_tally_is_counted() {
    let mut s = centre();
    s.advance(seconds(1));
    s.call("counted", "billing", "kyiv");
    s.hang_up("counted", "kyiv");
    s.call("c1", "billing", "kyiv");
    s.advance(Millis::minutes(16));
    report(&mut s, 15 * 60, hang_up("c1"));
    assert_eq!(offered_by_interval(&s).iter().map(|(_, ended)| ended).sum::<u32>(), 2);
}

#[test]
fn level_4_ignores_the_age() {
    let mut s = Scene::at_level(4);
    s.put_queue(queue_config("billing"));
    let bytes = encode_submission(&late_submission(seconds(5), arrival("c1")));
    s.centre.begin(s.index + 1, LogTime(s.now));
    s.centre.execute_encoded(&bytes, &mut s.events).expect("the command is applied");
    assert_eq!(s.contact("c1").arrived, LogTime(s.now));
}
