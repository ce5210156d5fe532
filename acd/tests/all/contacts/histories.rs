//! Contact histories. The state keeps only the latest events of a long history; earlier events are
//! recorded as history chunks.

use std::collections::BTreeMap;

use acd::Centre;
use acd::codec::encode_record;
use acd::command::{BridgeFailure, ClusterCommand, Enqueue};
use acd::config::QueueConfig;
use acd::event_history::{HistoryChunk, HistoryEntry, HistoryEvent, SimpleEvent};
use acd::limits;
use acd::record::Record;
use acd::report::{Counter, ReportFigure, Subject, Sums};
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::Millis;

use crate::contacts::callbacks::{fail, request_callback};
use crate::contacts::outbound;
use crate::scene::*;
use crate::views::reports::{by_id, report, stats_records};

/// Creates a test centre with two agents: Anna in Kyiv for the `billing` queue and Borys in Lviv
/// for `sales`. Both queues have wrap-up.
fn two_queues() -> Scene {
    let mut s = Scene::new();
    for id in ["billing", "sales"] {
        let (wrap_up, cool_down) = (seconds(30), seconds(0));
        s.put_queue(QueueConfig { wrap_up, cool_down, ..queue_config(id) });
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("borys", "lviv", &[("sales", 1)]);
    // Contacts closed at the instant of the upgrade predate the interval statistics.
    s.advance(seconds(1));
    s
}

/// Replaces the test centre's state with a copy restored from a snapshot.
pub fn restore(s: &mut Scene) {
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let restored = Centre::restore(&bytes).unwrap();
    assert_eq!(restored.state_hash(), s.centre.state_hash());
    s.centre = restored;
}

fn hold_and_retrieve(s: &mut Scene, id: &str, times: u64) {
    for _ in 0..times {
        s.advance(seconds(2));
        s.hold(id);
        s.advance(seconds(1));
        s.retrieve(id);
        assert!(s.contact(id).way.entries().len() <= limits::MOMENTS_MAX);
    }
}

fn history_chunks<'a>(s: &'a Scene, id: &str) -> Vec<&'a HistoryChunk> {
    let all = s.records.iter().filter_map(Record::history_chunk);
    all.filter(|(contact, _)| contact.as_str() == id).map(|(_, chunk)| chunk).collect()
}

/// Reassembles the full history of a closed contact from its history chunks and its record.
fn full_history(s: &Scene, id: &str) -> Vec<HistoryEntry> {
    let record = s.record(id);
    let mut history: Vec<HistoryEntry> = Vec::new();
    for chunk in history_chunks(s, id) {
        assert_eq!((chunk.arrived, chunk.earlier as usize), (record.arrived, history.len()));
        history.extend(chunk.moments.iter().cloned());
    }
    assert_eq!(record.passages.as_ref().map(|passed| passed.moments as usize), Some(history.len()));
    assert!(record.way.len() <= limits::MOMENTS_MAX);
    history.extend(record.way.iter().cloned());
    assert!(history.is_sorted_by_key(|event| event.after), "{history:?}");
    history
}

/// Returns the contact records and amendment records that the test centre has produced.
fn contact_records(s: &Scene) -> Vec<Record> {
    let is_one = |record: &&Record| matches!(record, Record::Contact(_) | Record::Amendment(_));
    s.records.iter().filter(is_one).cloned().collect()
}

/// Asserts that the report rows of `queues` match their dashboard counters, whether the report is
/// built from contact records or from interval statistics.
fn check_reports(s: &Scene, queues: &[&str]) {
    for records in [stats_records(s), contact_records(s)] {
        let rows = by_id(&report(s, &records, Subject::Queue, None));
        for id in queues {
            let counted = s.centre.queue(&queue(id)).unwrap();
            let is = &rows[*id];
            assert_eq!(is.contacts, counted.metrics.today, "{id}");
            let called = counted.outgoing.as_ref().map(|block| block.today);
            assert_eq!(is.outgoing, called.unwrap_or_default(), "{id}");
        }
    }
}

#[test]
fn records_hold_every_event_of_long_history_in_order() {
    const HOLDS: u64 = 100;

    let mut s = two_queues();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    hold_and_retrieve(&mut s, "c1", HOLDS);
    s.hang_up("c1", "kyiv");
    s.complete("c1");

    let offered = HistoryEvent::Offered { agent: agent("anna"), site: site("kyiv") };
    let plain = HistoryEvent::Plain;
    let mut expected =
        vec![HistoryEvent::Enqueued(queue("billing")), offered, plain(SimpleEvent::Connected)];
    for _ in 0..HOLDS {
        expected.extend([SimpleEvent::Held, SimpleEvent::Retrieved].map(plain));
    }
    expected.extend([SimpleEvent::HungUp, SimpleEvent::WrapUp].map(plain));
    let history = full_history(&s, "c1").into_iter().map(|event| event.what);
    assert_eq!(history.collect::<Vec<_>>(), expected);
    // Events are batched, since one record per event would be too expensive.
    assert!(history_chunks(&s, "c1").len() <= expected.len() / limits::PASSAGE_MOMENTS);
}

#[test]
fn conversations_with_many_holds_keep_full_duration() {
    let mut s = two_queues();
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    for next in [Some("sales"), None] {
        s.connect("c1");
        hold_and_retrieve(&mut s, "c1", 64);
        if let Some(next) = next {
            s.transfer("c1", to_queue(next));
            s.complete_transferred("anna", "c1");
        }
    }
    s.complete("c1");
    full_history(&s, "c1");
    for (id, declined) in [("billing", 1), ("sales", 0)] {
        let counted = s.centre.queue(&queue(id)).unwrap().metrics.today;
        let of_calls = (counted.declined, counted.talk_ms, counted.hold_ms);
        assert_eq!(of_calls, (declined, 128_000, 64_000), "{id}");
    }
    check_reports(&s, &["billing", "sales"]);
}

#[test]
fn contact_transferred_for_hours_is_fully_counted() {
    const COUNTERS: [Counter; 5] = [
        |sums| sums.contacts.offered,
        |sums| sums.contacts.answered,
        |sums| sums.contacts.transferred,
        |sums| sums.contacts.declined,
        |sums| sums.contacts.handled,
    ];

    let mut s = two_queues();
    s.call("c1", "billing", "dnipro");
    for round in 0..10 {
        for (agent, next) in [("anna", "sales"), ("borys", "billing")] {
            s.decline("c1");
            s.advance(seconds(3));
            s.connect("c1");
            s.advance(Millis::minutes(10));
            s.transfer("c1", to_queue(next));
            s.advance(seconds(5));
            s.complete_transferred(agent, "c1");
        }
        if round == 5 {
            restore(&mut s);
        }
    }
    s.connect("c1");
    s.advance(seconds(7));
    s.complete("c1");
    full_history(&s, "c1");
    for id in ["billing", "sales"] {
        let counted = s.centre.queue(&queue(id)).unwrap().metrics.today;
        assert_eq!((counted.declined, counted.transferred, counted.wrap_up_ms), (10, 10, 50_000));
    }
    check_reports(&s, &["billing", "sales"]);
    let rows = |subject| by_id(&report(&s, &stats_records(&s), subject, None));
    for id in ["kyiv", "lviv"] {
        let counted = s.centre.site(&site(id)).unwrap().metrics.today;
        assert_eq!(rows(Subject::Site)[id].contacts, counted, "{id}");
    }
    for id in ["anna", "borys"] {
        let counted = s.centre.agent(&agent(id)).unwrap().metrics.today;
        let is = rows(Subject::Agent)[id].contacts;
        let of_report = (is.answered, is.handled, is.declined, is.talk_ms, is.wrap_up_ms);
        let counted = (
            counted.answered,
            counted.handled,
            counted.declined,
            counted.talk_ms,
            counted.wrap_up_ms,
        );
        assert_eq!(of_report, counted, "{id}");
    }

    let (record, chunks) = (s.record("c1"), history_chunks(&s, "c1"));
    let every = Millis::minutes(15);
    for subject in [Subject::Queue, Subject::Agent, Subject::Site] {
        for ((from, id), row) in report(&s, &stats_records(&s), subject, Some(every)).rows() {
            for (at, counter) in COUNTERS.into_iter().enumerate() {
                let number = ReportFigure {
                    counter,
                    queue: (subject == Subject::Queue).then(|| queue(id)),
                    agent: (subject == Subject::Agent).then(|| agent(id)),
                    site: (subject == Subject::Site).then(|| site(id)),
                    time: *from..from.plus(every),
                    targets: BTreeMap::new(),
                };
                let in_chunk = chunks.iter().any(|chunk| number.counts_passage(chunk));
                let sums = Sums {
                    contacts: row.contacts,
                    outgoing: row.outgoing,
                    demand: row.demand,
                    quality: row.quality,
                    responses: row.responses,
                };
                let is_behind = in_chunk || number.counts(record);
                assert_eq!(is_behind, counter(&sums) > 0, "{from:?} {id}, counter {at}");
            }
        }
    }
    // Lists by queue and by agent therefore include the contact, regardless of its latest events.
    assert_eq!(record.queues(), [&queue("billing"), &queue("sales")]);
    assert_eq!(record.agents(), [&agent("anna"), &agent("borys")]);
}

#[test]
fn wrap_up_after_transfer_is_fully_reported() {
    let mut s = two_queues();
    s.call("c1", "billing", "dnipro");
    s.connect("c1");
    for round in 0..15 {
        for (agent, next) in [("anna", "sales"), ("borys", "billing")] {
            s.advance(seconds(20));
            s.transfer("c1", to_queue(next));
            s.connect("c1");
            s.advance(seconds(5));
            // In some of these rounds, the wrap-up began before the latest history chunk.
            if round % 4 == 0 {
                restore(&mut s);
            }
            s.complete_transferred(agent, "c1");
        }
    }
    s.complete("c1");
    full_history(&s, "c1");
    for id in ["billing", "sales"] {
        let counted = s.centre.queue(&queue(id)).unwrap().metrics.today;
        assert_eq!(counted.wrap_up_ms, 15 * 5_000);
    }
    check_reports(&s, &["billing", "sales"]);
}

#[test]
fn callback_counts_once_despite_hour_without_trunk() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { cool_down: seconds(0), ..queue_config("billing") });
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.attach("edge-kyiv", "kyiv");
    s.advance(seconds(1));
    s.call("c1", "billing", "kyiv");
    request_callback(&mut s, "c1");
    s.add_ready_agent("anna", "dnipro", &[("billing", 1)]);
    for _ in 0..60 {
        s.accept("c1");
        fail(&mut s, "c1", BridgeFailure::NoLine);
        s.advance(limits::NO_LINE_FOR);
    }
    s.advance(seconds(2));
    s.connect("c1");
    s.advance(seconds(30));
    s.complete("c1");
    full_history(&s, "c1");
    let counted = s.centre.queue(&queue("billing")).unwrap().metrics.today;
    assert_eq!((counted.callbacks, counted.answered, counted.wait_ms), (1, 1, 2_000));
    check_reports(&s, &["billing"]);
}

#[test]
fn long_outbound_call_counts_as_outbound_until_transferred() {
    let mut s = outbound::scene();
    s.put_queue(queue_config("cards"));
    s.add_ready_agent("vira", "lviv", &[("cards", 1)]);
    s.advance(seconds(1));
    s.apply_ok("anna", outbound::outbound_call("anna", "out"));
    s.bridge("out");
    hold_and_retrieve(&mut s, "out", 50);
    s.transfer("out", to_queue("cards"));
    s.complete_transferred("anna", "out");
    s.connect("out");
    s.advance(seconds(9));
    s.complete("out");
    full_history(&s, "out");
    check_reports(&s, &["support", "cards"]);
}

#[test]
fn long_consultation_is_excluded_from_reports() {
    let mut s = two_queues();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.add_ready_agent("ihor", "kyiv", &[("billing", 1)]);
    s.consult("c1", "ask", to_agent("ihor"));
    s.connect("ask");
    hold_and_retrieve(&mut s, "ask", 50);
    s.end("ask");
    s.complete("c1");
    full_history(&s, "ask");
    assert!(history_chunks(&s, "ask").iter().all(|chunk| chunk.is_question));
    check_reports(&s, &["billing"]);
}

#[test]
fn long_conversation_predating_histories_counts_as_answered() {
    let mut s = Scene::at_level(2);
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 3 });
    hold_and_retrieve(&mut s, "c1", 50);
    s.complete("c1");
    assert!(!history_chunks(&s, "c1").is_empty());
    let counted = Sums::of(s.record("c1")).contacts;
    assert_eq!((counted.answered, counted.handled, counted.lost), (1, 1, 0));
}

#[test]
fn history_chunk_recorded_days_later_is_late() {
    let mut s = two_queues();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.transfer("c1", to_queue("sales"));
    s.connect("c1");
    hold_and_retrieve(&mut s, "c1", 40);
    s.complete("c1");
    let first = history_chunks(&s, "c1")[0];
    let recorded = s.record("c1").closed;
    assert!(!first.is_late(recorded) && !s.record("c1").is_late(recorded));
    let days_later = recorded.plus(Millis::days(3));
    assert!(first.is_late(days_later) && s.record("c1").is_late(days_later));
}

#[test]
fn record_with_full_history_is_small() {
    // Compression halves this on disk.
    const BYTES_MAX: usize = 580;

    let mut s = Scene::new();
    for id in ["support", "sales"] {
        s.put_queue(QueueConfig { wrap_up: seconds(30), ..queue_config(id) });
    }
    s.add_ready_agent("anna.k", "kyiv", &[("support", 1)]);
    s.add_ready_agent("borys.m", "lviv", &[("support", 2)]);
    s.add_ready_agent("vira.s", "lviv", &[("sales", 1)]);
    let id = "kyiv-1797854400.12345";
    let attributes = Attributes::default().with_prepended("note", &"x".repeat(244)).unwrap();
    assert!((256..260).contains(&attributes.as_bytes().len()));
    s.enqueue(Enqueue { attributes, ..call(id, "support") }, "kyiv");
    s.advance(seconds(20)); // Anna misses the offer.
    s.connect(id);
    s.advance(seconds(180));
    s.transfer(id, to_queue("sales"));
    s.connect(id);
    s.advance(seconds(240));
    s.hang_up(id, "kyiv");
    s.advance(seconds(30));
    let record = s.record(id);
    assert_eq!(record.way.len(), 12, "{:?}", record.way);
    let bytes = encode_record(&Record::Contact(Box::new(record.clone()))).len();
    assert!(bytes <= BYTES_MAX, "{bytes} bytes");
}
