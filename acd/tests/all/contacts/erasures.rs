//! Tests of customer erasure.

use acd::channel::Channel;
use acd::command::{ClusterCommand, Command, ContactCommand, Enqueue, TransferTarget, WorkCommand};
use acd::config::PhoneNumber;
use acd::limits;
use acd::record::{Outcome, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::contacts::histories::restore;
use crate::scene::*;

const CALLER: &str = "+380441234567";

/// Returns a command that enqueues a call from the phone number `CALLER`.
fn from_caller(id: &str) -> Enqueue {
    let attributes = Attributes::default().with_prepended("from", CALLER).unwrap();
    Enqueue { attributes, ..call(id, "billing") }
}

fn erase(key: u128, customers: impl IntoIterator<Item = u128>) -> ClusterCommand {
    let recordings = vec![label("kyiv:2026-12-21/c1-*")];
    let (customers, contacts) = (customers.into_iter().collect(), vec![]);
    ClusterCommand::Erase { key, customers, recordings, contacts }
}

#[test]
fn erasure_covers_records_up_to_latest_request() {
    let mut s = Scene::new();
    s.apply_ok("olena", erase(7, [1, 2]));
    let first = s.centre.erasures().of(1);
    assert!(first.is_some() && s.centre.erasures().of(3).is_none());
    s.apply_ok("olena", erase(7, [1, 1]));
    let erasures = s.centre.erasures();
    assert!(erasures.of(1) > first && erasures.of(2) == first);
    assert_eq!((erasures.len(), erasures.key()), (2, Some(7)));
}

#[test]
fn erasures_share_one_key_that_audit_log_omits() {
    let mut s = Scene::new();
    s.apply_ok("olena", erase(7, [1]));
    assert_eq!(s.refused("olena", erase(8, [1])).code(), "malformed");
    let audited: Vec<_> = s.audit().iter().map(|record| record.command.clone()).collect();
    let erased = audited
        .iter()
        .filter(|command| matches!(command, Command::Cluster(ClusterCommand::Erase { .. })));
    assert_eq!(erased.collect::<Vec<_>>(), [&erase(0, [1]).into(), &erase(0, [1]).into()]);
}

#[test]
fn level_6_lifts_the_limit_on_erasures() {
    let mut s = Scene::at_level(5);
    let (max, some) = (limits::ERASURES_MAX as u128, limits::ERASED_AT_ONCE_MAX as u128);
    for from in (0..max).step_by(some as usize) {
        let command = ClusterCommand::Erase {
            key: 7,
            customers: (from..from + some).collect(),
            recordings: vec![],
            contacts: vec![],
        };
        s.apply_ok("olena", command);
    }
    s.apply_ok("olena", erase(7, [1]));
    assert_eq!(s.refused("olena", erase(7, [max])).code(), "limit-reached");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: acd::level::LARGE_CENTRES });
    s.apply_ok("olena", erase(7, [max]));
    let erasures = s.centre.erasures().clone();
    assert_eq!(erasures.len(), limits::ERASURES_MAX + 1);
    assert_eq!(Some(erasures.latest_index()), erasures.of(max));
    assert!(erasures.with_lists().map(|erasure| erasure.customer).eq([1, max]));
    restore(&mut s);
    assert!(*s.centre.erasures() == erasures, "a snapshot holds them all");
}

#[test]
fn erased_recordings_stay_listed_for_connectors() {
    let mut s = Scene::new();
    let named = |customer: u128| {
        let name = |n| label(&format!("kyiv:2026-12-21/{customer}.{n}-*"));
        let recordings = (0..limits::ERASED_RECORDINGS_MAX).map(name).collect();
        ClusterCommand::Erase { key: 7, customers: vec![customer], recordings, contacts: vec![] }
    };
    s.apply_ok("olena", named(0));
    // Erasing again without recordings keeps those that are still to be deleted.
    let (customers, recordings, contacts) = (vec![0], vec![], vec![]);
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    let count = |s: &Scene, customer| {
        let mut all = s.centre.erasures().iter();
        all.find(|erasure| erasure.customer == customer).unwrap().recordings.len()
    };
    assert_eq!(count(&s, 0), limits::ERASED_RECORDINGS_MAX);
    let all = (limits::ERASED_RECORDINGS_KEPT / limits::ERASED_RECORDINGS_MAX) as u128;
    (1..=all).for_each(|customer| drop(s.apply_ok("olena", named(customer))));
    assert_eq!((count(&s, 0), count(&s, 1)), (0, limits::ERASED_RECORDINGS_MAX));
    assert_eq!(s.centre.erasures().len(), all as usize + 1, "the customers stay erased");
    restore(&mut s);
    s.apply_ok("olena", named(all + 1));
    assert_eq!(
        (count(&s, 1), count(&s, 2)),
        (0, limits::ERASED_RECORDINGS_MAX),
        "the next erasure evicts the oldest recordings"
    );
}

#[test]
fn recording_reported_after_erasure_is_deleted_too() {
    let mut s = Scene::new();
    let (recordings, contacts) = (vec![label("kyiv:2026-12-21/c1-*")], vec![contact("c2")]);
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers: vec![1], recordings, contacts });
    // The connector was partitioned.
    for id in ["c2", "c3"] {
        let reference = label(&format!("kyiv:2026-12-21/{id}-*"));
        s.apply_ok("edge-kyiv", ContactCommand::SetRecording { contact: contact(id), reference });
    }
    let erasures = s.centre.erasures().iter();
    let deleted: Vec<_> = erasures.flat_map(|erasure| &erasure.recordings).collect();
    let names = ["kyiv:2026-12-21/c2-*", "kyiv:2026-12-21/c1-*"].map(label);
    assert_eq!(deleted, names.iter().collect::<Vec<_>>());
    let recorded = s.records.iter().filter_map(|record| match record {
        Record::Amendment(amendment) => Some(amendment.contact.as_str()),
        _ => None,
    });
    assert_eq!(recorded.collect::<Vec<_>>(), ["c3"]);
}

#[test]
fn new_contact_reusing_erased_id_keeps_its_data() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    let (customers, recordings, contacts) = (vec![1], vec![], vec![contact("c1")]);
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    s.call("c1", "billing", "kyiv");
    s.hang_up("c1", "kyiv");
    let reference = label("kyiv:2026-12-22/c1-*");
    s.apply_ok("edge-kyiv", ContactCommand::SetRecording { contact: contact("c1"), reference });
    assert!(s.centre.erasures().iter().all(|erasure| erasure.recordings.is_empty()));
    assert!(matches!(s.records.last(), Some(Record::Amendment(_))), "{:?}", s.records.last());
}

/// Erases the data of the customer with the number `CALLER`. `live` lists that customer's open
/// contacts.
fn erase_caller(s: &mut Scene, live: &[&str]) {
    let (customers, recordings) = (vec![1], vec![]);
    let contacts = live.iter().map(|id| contact(id)).collect();
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
}

#[test]
fn erased_customer_is_not_called_back() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let callback = |id| Enqueue { channel: Channel::Callback, ..from_caller(id) };
    s.enqueue(callback("now"), "kyiv");
    s.accept("now");
    let tomorrow = LogTime(s.now + Millis::days(1).0);
    s.enqueue(Enqueue { not_before: Some(tomorrow), ..callback("tomorrow") }, "kyiv");
    erase_caller(&mut s, &["now", "tomorrow"]);
    for id in ["now", "tomorrow"] {
        let record = s.record(id);
        assert_eq!((record.outcome, record.customers().len()), (Outcome::Withdrawn, 0), "{id}");
    }
    s.advance(Millis::days(1));
    assert!(s.offered_to("tomorrow").is_empty());
}

#[test]
fn live_conversation_is_recorded_without_erased_customer() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(from_caller("c1"), "kyiv");
    s.connect("c1");
    let token = s.token("c1");
    let write = |text| WorkCommand::SetNotes { contact: contact("c1"), token, notes: notes(text) };
    s.apply_ok("anna", write("lost card"));
    erase_caller(&mut s, &["c1"]);
    restore(&mut s);
    assert_eq!(
        s.contact("c1").customers(),
        [CALLER],
        "Anna still sees the customer of her active call"
    );

    let reference = label("kyiv:2026-12-21/c1-*");
    let recorded = ContactCommand::SetRecording { contact: contact("c1"), reference };
    s.apply_ok("edge-kyiv", recorded);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.consult("c1", "ask", to_agent("boris"));
    s.connect("ask");
    s.work("ask", |contact, token| {
        let notes = notes("she has two cards");
        WorkCommand::SetNotes { contact, token, notes }
    });
    s.complete("ask");
    let (callback, at) = (contact("back"), LogTime(s.now + Millis::hours(1).0));
    s.work("c1", |contact, token| WorkCommand::CallBackAt {
        contact,
        token,
        callback,
        at,
        number: None,
    });
    s.complete("c1");
    for id in ["c1", "ask"] {
        let record = s.record(id);
        assert_eq!((record.outcome, record.customers().len()), (Outcome::Handled, 0), "{id}");
        assert_eq!((&record.notes, &record.recording), (&None, &None), "{id}");
    }
    let deleted = s.centre.erasures().iter().flat_map(|erasure| &erasure.recordings);
    assert_eq!(deleted.collect::<Vec<_>>(), [&label("kyiv:2026-12-21/c1-*")]);
    let before = s.records.len();
    s.apply_ok("anna", write("call back at 15:00"));
    assert_eq!(s.records.len(), before, "notes that the agent writes later are not stored either");

    s.advance(Millis::hours(1));
    assert_eq!(
        s.contact("back").customers(),
        [CALLER],
        "the promised callback keeps the customer's number"
    );
    s.connect("back");
    s.complete("back");
    let record = s.record("back");
    assert_eq!((record.outcome, record.customers().len()), (Outcome::Handled, 0));
}

#[test]
fn consultation_is_recorded_under_customer_identifiers() {
    const BANK: &str = "+380447654321";

    let submit = |level| {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("billing"));
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.enqueue(from_caller("c1"), "kyiv");
        s.connect("c1");
        s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
        s.consult("c1", "ask", to_agent("boris"));
        s.connect("ask");
        s
    };
    let mut s = submit(3);
    s.add_ready_agent("vira", "kyiv", &[("billing", 1)]);
    s.consult("ask", "ask-too", to_agent("vira"));
    s.consult("c1", "bank", TransferTarget::Number(PhoneNumber::new(BANK).unwrap()));
    // Boris's consultation continues after the customer has left.
    s.complete("c1");
    assert_eq!(s.contact("ask").customers(), [CALLER]);
    s.complete("ask");
    for id in ["c1", "ask", "ask-too"] {
        assert_eq!(s.record(id).customers(), [CALLER], "{id}");
    }
    assert_eq!(s.record("bank").customers(), [BANK, CALLER]);

    let mut s = submit(2);
    s.complete("ask");
    assert!(s.record("ask").customers().is_empty(), "older releases do not record the customer");
}
