//! Outbound calls made by agents are not counted as inbound contacts.

use std::collections::BTreeMap;

use acd::command::BridgeFailure;
use acd::metrics::{OutgoingCounters, QueueCounters};
use acd::record::Record;
use acd::report::{Counter, ReportFigure, Subject};
use acd::time::LogTime;

use super::{by_id, report, stats_records};
use crate::contacts::callbacks::{fail, request_callback};
use crate::contacts::outbound;
use crate::scene::*;

#[test]
fn outbound_calls_match_dashboard_and_are_counted_separately() {
    let mut s = outbound::scene();
    s.put_queue(queue_config("cards"));
    // Contacts closed at the instant of the upgrade predate the interval statistics.
    s.advance(seconds(1));
    s.apply_ok("anna", outbound::outbound_call("anna", "busy"));
    fail(&mut s, "busy", BridgeFailure::CustomerBusy);
    s.apply_ok("anna", outbound::outbound_call("anna", "talked"));
    s.bridge("talked");
    s.advance(seconds(20));
    s.hold("talked");
    s.advance(seconds(5));
    s.retrieve("talked");
    s.advance(seconds(10));
    s.hang_up("talked", "kyiv");
    s.advance(seconds(15));
    s.complete("talked");
    // The customer abandons in the next queue: once after Anna's wrap-up ends, and once before.
    s.apply_ok("anna", outbound::outbound_call("anna", "waited"));
    s.bridge("waited");
    s.advance(seconds(30));
    s.transfer("waited", to_queue("cards"));
    s.advance(seconds(10));
    s.complete_transferred("anna", "waited");
    s.hang_up("waited", "kyiv");
    s.apply_ok("anna", outbound::outbound_call("anna", "left"));
    s.bridge("left");
    s.advance(seconds(7));
    s.transfer("left", to_queue("cards"));
    s.hang_up("left", "kyiv");
    s.advance(seconds(12));
    s.complete_transferred("anna", "left");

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
        let (of_tallies, of_records) = (row(&stats_records(&s)), row(&records));
        assert_eq!(of_tallies.outgoing, counted, "{id}");
        // The record omits a wrap-up that ends after the contact has closed.
        let in_records = OutgoingCounters { handling_ms: 97_000, ..counted };
        assert_eq!(of_records.outgoing, in_records, "{id}");
        assert_eq!((of_tallies.contacts.answered, of_tallies.contacts.handled), (0, 0), "{id}");
        let drill_down = |counter| {
            let number = ReportFigure {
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
        assert_eq!((drill_down(called), drill_down(reached)), (4, 3), "{id}");
    }
}

#[test]
fn outbound_call_stays_outbound_after_callback() {
    let mut s = outbound::scene();
    s.put_queue(queue_config("cards"));
    s.apply_ok("anna", outbound::outbound_call("anna", "out"));
    s.bridge("out");
    s.advance(seconds(20));
    s.transfer("out", to_queue("cards"));
    s.advance(seconds(5));
    request_callback(&mut s, "out");
    s.add_ready_agent("borys", "lviv", &[("cards", 1)]);
    s.connect("out");
    s.advance(seconds(30));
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
