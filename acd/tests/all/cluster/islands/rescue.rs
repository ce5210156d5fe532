//! Tests of a rescue at a site that was believed dead but was an island.

use std::collections::BTreeMap;

use acd::channel::Channel;
use acd::command::{BridgeFailure, ContactCommand, HeldContact};
use acd::event::{ContactEvent, Event};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::record::{Amended, ContactRecord, Outcome, Record};
use acd::report::Subject;
use acd::time::Millis;

use super::{centre, closed_contacts, connect_site, merge, partition};
use crate::contacts::continuity::callers::erase;
use crate::contacts::continuity::{dial, has_event, offered, rescue};
use crate::contacts::histories::restore;
use crate::generator::CommandGenerator;
use crate::scene::*;
use crate::views::reports::{by_id, report};

const CALLED: HistoryEvent = HistoryEvent::Plain(SimpleEvent::CalledDespiteIsland);

/// Partitions Kyiv with one waiting caller, `cut`, whom the cluster rescues and the island serves.
/// Returns the cluster and the island.
fn served_on_island() -> (Scene, Scene) {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    let mut island = partition(&mut s);
    rescue(&mut s, "kyiv");
    connect_site(&mut island, &["anna"], &[("cut", None)]);
    island.set_ready("anna");
    island.connect("cut");
    island.complete("cut");
    (s, island)
}

/// Returns whether the cluster's history or amendments show that an island also served `id`.
fn is_reported(s: &Scene, id: &str) -> bool {
    s.records.iter().any(|record| match record {
        Record::Amendment(it) => it.contact.as_str() == id && it.what == Amended::ServedOnIsland,
        Record::Contact(it) => it.contact.as_str() == id && it.way.iter().any(|e| e.what == CALLED),
        _ => false,
    })
}

#[test]
fn merge_cancels_a_callback_that_is_queued_or_offered() {
    for is_offered in [false, true] {
        let (mut s, mut island) = served_on_island();
        s.now = island.now;
        if is_offered {
            s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
            assert_eq!(s.state("cut"), "offered");
        }
        merge(&mut s, &mut island);
        assert_eq!(closed_contacts(&s), ["cut"]);
        assert_eq!((s.record("cut").channel, is_reported(&s, "cut")), (Channel::Voice, false));
        assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 0);
        restore(&mut s);
    }
}

#[test]
fn callback_to_a_customer_served_on_the_island_is_reported() {
    for is_closed in [false, true] {
        let (mut s, mut island) = served_on_island();
        s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
        s.connect("cut");
        if is_closed {
            s.complete("cut");
        }
        merge(&mut s, &mut island);
        if !is_closed {
            assert!(has_event(&s, "cut", &CALLED));
            s.complete("cut");
        }
        assert!(is_reported(&s, "cut"));
        assert_eq!(closed_contacts(&s).len(), 2);
        assert_eq!([answers_and_talk(&s, "anna").0, answers_and_talk(&s, "lesia").0], [1, 1]);
    }
}

/// Merges an island on which Anna is still talking to `cut`, whom the cluster has called back, and
/// lets them talk for 20 minutes. Returns the time of Anna's answer too.
fn talking_after_merge() -> (Scene, u64) {
    let mut s = centre();
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    dial(&mut s, "cut", 1, "kyiv");
    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &[("cut", None)]);
    island.set_ready("anna");
    island.connect("cut");
    let (answered, token) = (island.now, Some(island.token("cut")));
    rescue(&mut s, "kyiv");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    s.connect("cut");
    s.complete("cut");
    merge(&mut s, &mut island);
    s.attach("edge-kyiv", "kyiv");
    let contacts = vec![HeldContact { contact: contact("cut"), token }];
    s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts });
    s.advance(Millis::minutes(20));
    restore(&mut s);
    (s, answered)
}

fn island_record(s: &Scene) -> &ContactRecord {
    let found = s.records.iter().find_map(|record| match record {
        Record::Contact(it) if it.contact.as_str().starts_with("cut.island-") => Some(&**it),
        _ => None,
    });
    found.expect("the island's conversation is recorded")
}

#[test]
fn conversation_that_outlasts_the_merge_is_recorded_to_its_end() {
    for is_erased in [false, true] {
        let (mut s, answered) = talking_after_merge();
        if is_erased {
            erase(&mut s);
        }
        s.hang_up("cut", "kyiv");
        assert_eq!(answers_and_talk(&s, "anna"), (1, s.now - answered));
        assert_eq!(island_record(&s).outcome, Outcome::Handled);
        assert_eq!(island_record(&s).attributes.value("from").is_none(), is_erased);
    }
}

#[test]
fn conversation_that_outlasts_the_merge_is_orphaned_with_its_connector() {
    let (mut s, answered) = talking_after_merge();
    let talk = Millis(s.now - answered);
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(10));
    assert_eq!((island_record(&s).outcome, island_record(&s).talk), (Outcome::Orphaned, talk));
}

fn answers_and_talk(s: &Scene, agent: &str) -> (u32, u64) {
    let counters = by_id(&report(s, &s.records, Subject::Agent, None))[agent].contacts;
    (counters.answered, counters.talk_ms)
}

#[test]
fn island_conversation_counts_once_beside_its_rescue() {
    for (began_before, has_ended) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut s = centre();
        s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
        dial(&mut s, "cut", 1, "kyiv");
        if began_before {
            s.log_in("anna", "kyiv");
            s.set_ready("anna");
            s.connect("cut");
        }
        let token = began_before.then(|| s.token("cut"));
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &[("cut", token)]);
        if !began_before {
            island.set_ready("anna");
            island.connect("cut");
        }
        let answered = island.contact("cut").answered.unwrap();
        s.advance(seconds(20));
        rescue(&mut s, "kyiv");
        s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
        s.connect("cut");
        s.complete("cut");
        island.advance(seconds(60));
        if has_ended {
            island.complete("cut");
        }
        merge(&mut s, &mut island);
        s.hang_up("cut", "kyiv");
        let expected = (1, island.now - answered.0);
        assert_eq!(answers_and_talk(&s, "anna"), expected, "{began_before} {has_ended}");
    }
}

/// Number of randomised site losses to run.
const RUNS: u64 = 80;
/// Number of customers who are on the line at Kyiv when it is lost.
const CALLERS: u64 = 8;

fn first_call(customer: u64) -> String {
    format!("first-{customer}")
}

fn is_open(s: &Scene, id: &str) -> bool {
    s.centre.tables().contacts().any(|it| it.id.as_str() == id)
}

/// Lets an agent act on one offer or conversation of `s`. If `can_fail`, a callback may fail.
fn work(s: &mut Scene, chance: &mut CommandGenerator, can_fail: bool) {
    let is_connected = |it: &&acd::contact::Contact| it.stage.word() == "connected" && !it.orphaned;
    let talking = s.centre.tables().contacts().filter(is_connected).map(|it| it.id.to_string());
    if let Some(id) = talking.min().filter(|_| chance.one_in(2)) {
        return s.complete(&id);
    }
    let Some(id) = offered(s).pop() else { return };
    if !can_fail || s.contact(&id).channel != Channel::Callback || !chance.one_in(4) {
        return s.connect(&id);
    }
    s.accept(&id);
    let (connector, token) = (s.contact(&id).ingress.to_string(), s.token(&id));
    let (contact, why) = (contact(&id), BridgeFailure::CustomerNoAnswer);
    s.apply_ok(&connector, ContactCommand::BridgeFailedBecause { contact, token, why });
}

/// Returns how often the cluster dialled each contact's customer for a callback.
fn callback_attempts(s: &Scene) -> BTreeMap<String, u32> {
    let mut attempts = BTreeMap::new();
    for event in &s.events {
        let Event::Contact { contact, what } = event else { continue };
        match what {
            ContactEvent::BecameCallback { .. } => {
                *attempts.entry(contact.to_string()).or_default() += 0
            }
            ContactEvent::Accepted { .. } => {
                attempts.entry(contact.to_string()).and_modify(|count| *count += 1);
            }
            _ => {}
        }
    }
    attempts
}

/// Loses Kyiv under traffic, rescues its callers at a random time, and lets some of them redial.
/// If `is_island`, Kyiv keeps serving and is merged later. Returns the cluster and the island.
fn run(seed: u64, is_island: bool) -> (Scene, Option<Scene>) {
    let mut chance = CommandGenerator::new(seed);
    let mut s = centre();
    for (id, site) in [("anna", "kyiv"), ("borys", "kyiv"), ("lesia", "lviv"), ("dana", "dnipro")] {
        s.add_ready_agent(id, site, &[("billing", 1)]);
    }
    for customer in 0..CALLERS {
        dial(&mut s, &first_call(customer), customer, "kyiv");
        offered(&s).iter().filter(|_| chance.one_in(2)).for_each(|id| s.connect(id));
    }
    let held = |s: &Scene| -> Vec<_> {
        let calls = s.centre.tables().contacts();
        let token = |it: &acd::contact::Contact| it.stage.engagement().map(|with| with.token);
        calls.map(|it| (it.id.to_string(), token(it).filter(|_| it.stage.is_live()))).collect()
    };
    let claim = |s: &mut Scene, calls: &[(String, _)]| {
        let calls: Vec<_> = calls.iter().map(|(id, token)| (id.as_str(), *token)).collect();
        connect_site(s, &["anna", "borys"], &calls);
    };
    let calls = held(&s);
    let mut island = is_island.then_some(partition(&mut s));
    if let Some(island) = &mut island {
        claim(island, &calls);
    }
    let (rescue_at, steps) = (chance.below(10), 10 + chance.below(30));
    for step in 0..steps {
        if step == rescue_at {
            rescue(&mut s, "kyiv");
        }
        let customer = chance.below(CALLERS);
        match (chance.below(5), &mut island) {
            (0, None) if is_open(&s, &first_call(customer)) => {
                if !s.contact(&first_call(customer)).callback().on_the_line {
                    dial(&mut s, &format!("again-{customer}"), customer, "lviv");
                }
            }
            (0 | 1, Some(island)) => work(island, &mut chance, false),
            (2, _) => restore(&mut s),
            _ => work(&mut s, &mut chance, true),
        }
    }
    if let Some(island) = &mut island {
        let calls = held(island);
        merge(&mut s, island);
        claim(&mut s, &calls);
    }
    for _ in 0..200 {
        work(&mut s, &mut chance, false);
        s.advance(Millis(500));
    }
    s.advance(Millis::hours(2));
    (s, island)
}

#[test]
fn no_caller_is_lost_or_called_back_twice() {
    let mut seen = BTreeMap::<&str, u32>::new();
    for seed in 0..RUNS {
        let (s, island) = run(seed, seed % 2 == 1);
        let (closed, attempts) = (closed_contacts(&s), callback_attempts(&s));
        assert_eq!(s.centre.tables().contacts().count(), 0, "seed {seed}");
        for customer in 0..CALLERS {
            let id = first_call(customer);
            let context = format!("seed {seed}, {id}");
            assert_eq!(closed.iter().filter(|it| **it == id).count(), 1, "{context}");
            let (record, dialled) = (s.record(&id), attempts.get(&id).copied().unwrap_or(0));
            let is_callback = record.channel == Channel::Callback;
            let on_island = island.as_ref().is_some_and(|it| closed_contacts(it).contains(&id));
            assert!(!is_callback || dialled <= 1, "{context}");
            let case = match record.outcome {
                Outcome::Redialled => {
                    let again = s.record(&format!("again-{customer}"));
                    assert_eq!((again.outcome, dialled), (Outcome::Handled, 0), "{context}");
                    "redialled"
                }
                Outcome::Handled | Outcome::Unreached if is_callback => {
                    assert_eq!(dialled, 1, "{context}");
                    assert!(!on_island || is_reported(&s, &id), "{context}");
                    if on_island { "called despite the island" } else { "called back" }
                }
                // The agent was at another site, and the conversation continued.
                Outcome::Handled | Outcome::Orphaned if island.is_some() => {
                    assert!(record.answered.is_some(), "{context}");
                    "served on the line"
                }
                outcome => panic!("{context}: {outcome:?}"),
            };
            *seen.entry(case).or_default() += 1;
        }
    }
    assert_eq!(seen.len(), 4, "every case occurs: {seen:?}");
}
