//! Outbound calls made by agents are not counted as inbound contacts.

use std::collections::BTreeMap;

use acd::command::BridgeFailure;
use acd::metrics::{OutgoingCounters, QueueCounters};
use acd::record::Record;
use acd::report::{Counter, Number, Subject};
use acd::time::LogTime;

use super::{by_id, report, tallies};
use crate::callbacks::{ask_for_callback, fail};
use crate::outgoing;
use crate::scene::*;

#[test]
fn outbound_calls_match_dashboard_and_are_counted_separately() {
    let mut s = outgoing::scene();
    s.put_queue(queue_config("cards"));
    // Contacts closed at the instant of the upgrade predate the interval statistics.
    s.pass(seconds(1));
    s.must("anna", outgoing::calling("anna", "busy"));
    fail(&mut s, "busy", BridgeFailure::CustomerBusy);
    s.must("anna", outgoing::calling("anna", "talked"));
    s.bridge("talked");
    s.pass(seconds(20));
    s.hold("talked");
    s.pass(seconds(5));
    s.retrieve("talked");
    s.pass(seconds(10));
    s.hang_up("talked", "kyiv");
    s.pass(seconds(15));
    s.complete("talked");
    // The customer abandons in the next queue: once after Anna's wrap-up ends, and once before.
    s.must("anna", outgoing::calling("anna", "waited"));
    s.bridge("waited");
    s.pass(seconds(30));
    s.transfer("waited", to_queue("cards"));
    s.pass(seconds(10));
    s.complete_passed_on("anna", "waited");
    s.hang_up("waited", "kyiv");
    s.must("anna", outgoing::calling("anna", "left"));
    s.bridge("left");
    s.pass(seconds(7));
    s.transfer("left", to_queue("cards"));
    s.hang_up("left", "kyiv");
    s.pass(seconds(12));
    s.complete_passed_on("anna", "left");

    let counted = OutgoingCounters { calls: 4, reached: 3, handling_ms: 109_000, talk_ms: 67_000 };
    let on_boards = [
        &s.centre.queue(&queue("support")).unwrap().outgoing,
        &s.centre.agent(&agent("anna")).unwrap().outgoing,
    ];
    assert_eq!(on_boards.map(|block| block.as_ref().unwrap().today), [counted; 2]);
    let contacts = ["busy", "talked", "waited", "left"].map(|id| s.record(id));
    let records = contacts.map(|record| Record::Contact(Box::new(record.clone())));
    for (subject, id) in
        [(Subject::Queue, "support"), (Subject::Agent, "anna"), (Subject::Site, "kyiv")]
    {
        let row = |records: &[Record]| by_id(&report(&s, records, subject, None))[id].clone();
        let (of_tallies, of_records) = (row(&tallies(&s)), row(&records));
        assert_eq!(of_tallies.outgoing, counted, "{id}");
        // The record omits a wrap-up that ends after the contact has closed.
        let in_records = OutgoingCounters { handling_ms: 97_000, ..counted };
        assert_eq!(of_records.outgoing, in_records, "{id}");
        assert_eq!((of_tallies.contacts.answered, of_tallies.contacts.handled), (0, 0), "{id}");
        let behind = |counter| {
            let number = Number {
                counter,
                queue: (subject == Subject::Queue).then(|| queue(id)),
                agent: (subject == Subject::Agent).then(|| agent(id)),
                site: (subject == Subject::Site).then(|| site(id)),
                time: LogTime(0)..LogTime(u64::MAX),
                targets: BTreeMap::new(),
            };
            contacts.iter().filter(|record| number.counts(record)).count()
        };
        let called: Counter = |sums| sums.outgoing.calls;
        let reached: Counter = |sums| sums.outgoing.reached;
        assert_eq!((behind(called), behind(reached)), (4, 3), "{id}");
    }
}

#[test]
fn outbound_call_stays_outbound_after_callback() {
    let mut s = outgoing::scene();
    s.put_queue(queue_config("cards"));
    s.must("anna", outgoing::calling("anna", "out"));
    s.bridge("out");
    s.pass(seconds(20));
    s.transfer("out", to_queue("cards"));
    s.pass(seconds(5));
    ask_for_callback(&mut s, "out");
    s.staff("borys", "lviv", &[("cards", 1)]);
    s.connect("out");
    s.pass(seconds(30));
    s.complete("out");
    let records = [Record::Contact(Box::new(s.record("out").clone()))];
    let queues = by_id(&report(&s, &records, Subject::Queue, None));
    let support = s.centre.queue(&queue("support")).unwrap();
    assert_eq!(
        queues["support"].contacts,
        QueueCounters::default(),
        "Anna's share counts as her own call"
    );
    assert_eq!(queues["support"].outgoing, support.outgoing.as_ref().unwrap().today);
    let counted = s.centre.queue(&queue("cards")).unwrap().metrics.today;
    assert_eq!((counted.answered, counted.callbacks), (1, 1));
    assert_eq!(queues["cards"].contacts, counted);
}
