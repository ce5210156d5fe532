//! Reports computed from the records alone match the dashboard counters.

mod outbound_calls;

use std::collections::BTreeMap;

use acd::channel::Channel;
use acd::command::{BridgeFailure, ClusterCommand, Enqueue};
use acd::config::{QueueConfig, ServiceTarget, Settings};
use acd::event::AgentEvent;
use acd::limits;
use acd::metrics::interval_start;
use acd::record::{AgentRecord, AgentState, Record};
use acd::report::{
    AgentTime, Counter, IntervalStats, QueueVisit, RepeatCounters, Repeats, Report, ReportFigure,
    ReportSpec, Row, Subject, Sums,
};
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::contacts::callbacks::{fail, request_callback};
use crate::scene::*;

/// Simulates a few hours of two queues at two sites, in which contacts are answered, transferred,
/// abandoned and called back. Returns the test centre, with all contacts closed, and its records.
fn busy_day() -> (Scene, Vec<Record>) {
    let mut s = Scene::new();
    let channels = all_channels();
    for id in ["billing", "sales"] {
        let (wrap_up, cool_down) = (seconds(30), seconds(0));
        s.put_queue(QueueConfig { channels, wrap_up, cool_down, ..queue_config(id) });
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("sales", 2)]);
    s.add_ready_agent("borys", "lviv", &[("sales", 1)]);
    let mut contacts = Vec::new();
    for round in 0..4_u64 {
        let id = |n: u64| format!("c{round}-{n}");
        contacts.extend((0..6).map(id));
        // Answered after a wait, briefly held, ended by the customer, then wrapped up.
        s.call(&id(0), "billing", "lviv");
        s.advance(seconds(3 + 5 * round));
        s.connect(&id(0));
        s.advance(seconds(40));
        s.hold(&id(0));
        s.advance(seconds(11));
        s.retrieve(&id(0));
        s.advance(seconds(5));
        s.hang_up(&id(0), "lviv");
        s.advance(seconds(7));
        s.complete(&id(0));
        // Declined, transferred from hold to the other queue, and ended by the agent there.
        s.call(&id(1), "billing", "kyiv");
        s.decline(&id(1));
        s.connect(&id(1));
        s.advance(seconds(20));
        s.hold(&id(1));
        s.advance(seconds(2));
        s.transfer(&id(1), to_queue("sales"));
        s.advance(seconds(10));
        s.complete_transferred("anna", &id(1));
        s.connect(&id(1));
        s.advance(seconds(60));
        s.end(&id(1));
        s.advance(seconds(30));
        // No agent is ready: one caller abandons immediately, one after a while, and one requests a
        // callback.
        s.not_ready("anna", "lunch");
        s.not_ready("borys", "lunch");
        s.call(&id(2), "sales", "kyiv");
        s.call(&id(3), "sales", "kyiv");
        s.call(&id(4), "billing", "kyiv");
        s.advance(seconds(2));
        s.hang_up(&id(2), "kyiv");
        s.advance(seconds(600));
        s.hang_up(&id(3), "kyiv");
        request_callback(&mut s, &id(4));
        s.advance(seconds(300));
        s.set_ready("anna");
        s.connect(&id(4));
        s.advance(seconds(15));
        s.complete(&id(4));
        // RONA: the agent who misses the offer gets no further offers.
        s.call(&id(5), "billing", "dnipro");
        s.advance(seconds(20));
        s.set_ready("anna");
        s.connect(&id(5));
        s.complete(&id(5));
        s.set_ready("borys");
    }
    s.log_out("anna");
    s.log_out("borys");
    let of_contacts = contacts.iter().map(|id| Record::Contact(Box::new(s.record(id).clone())));
    let of_agent = |what: &AgentEvent| match what {
        AgentEvent::StateEnded(record) => Some(Record::Agent(record.clone())),
        _ => None,
    };
    let states = ["anna", "borys"].into_iter().flat_map(|id| s.agent_history(id));
    let records = of_contacts.chain(states.filter_map(of_agent)).collect();
    (s, records)
}

pub fn report(s: &Scene, records: &[Record], subject: Subject, every: Option<Millis>) -> Report {
    let targets = s.centre.tables().queues().map(|q| (q.id().clone(), q.config.target)).collect();
    let settings = s.centre.settings().clone();
    let scale = ReportSpec { every, settings, targets, ..ReportSpec::default() };
    let mut report = Report::new(subject, LogTime(0)..LogTime(u64::MAX), scale);
    records.iter().for_each(|record| report.add(record));
    report
}

/// Returns the interval statistics accumulated so far, including the current interval.
pub fn stats_records(s: &Scene) -> Vec<Record> {
    let written = s.records.iter().filter(|record| matches!(record, Record::Tally(_))).cloned();
    written.chain([Record::Tally(Box::new((**s.centre.interval_stats()).clone()))]).collect()
}

/// Returns the rows of a single-interval report, keyed by the id of their queue, agent or site.
pub fn by_id(report: &Report) -> BTreeMap<String, Row> {
    report.rows().iter().map(|((_, id), row)| (id.clone(), row.clone())).collect()
}

#[test]
fn queue_and_site_reports_match_live_counters() {
    let (s, records) = busy_day();
    let queues = by_id(&report(&s, &records, Subject::Queue, None));
    for id in ["billing", "sales"] {
        let counted = s.centre.queue(&queue(id)).unwrap().metrics.today;
        assert!(counted.answered > 0 && counted.transferred + counted.abandoned > 0);
        assert_eq!(queues[id].contacts, counted, "{id}");
    }
    let sites = by_id(&report(&s, &records, Subject::Site, None));
    for id in ["kyiv", "lviv"] {
        let counted = s.centre.site(&site(id)).unwrap().metrics.today;
        assert_eq!(sites[id].contacts, counted, "{id}");
    }
}

#[test]
fn drill_down_lists_contacts_behind_each_counter() {
    const QUARTER: Millis = Millis::minutes(15);
    const COUNTERS: [Counter; 8] = [
        |sums| sums.contacts.offered,
        |sums| sums.contacts.answered,
        |sums| sums.contacts.answered_in_target,
        |sums| sums.contacts.abandoned,
        |sums| sums.contacts.transferred,
        |sums| sums.contacts.declined,
        |sums| sums.contacts.rona,
        |sums| sums.contacts.handled,
    ];

    let (s, records) = busy_day();
    for subject in [Subject::Queue, Subject::Agent, Subject::Site] {
        let report = report(&s, &records, subject, Some(QUARTER));
        for ((from, id), row) in report.rows() {
            for (at, counter) in COUNTERS.into_iter().enumerate() {
                let queues = s.centre.tables().queues();
                let number = ReportFigure {
                    counter,
                    queue: (subject == Subject::Queue).then(|| queue(id)),
                    agent: (subject == Subject::Agent).then(|| agent(id)),
                    site: (subject == Subject::Site).then(|| site(id)),
                    time: *from..from.plus(QUARTER),
                    targets: queues.map(|q| (q.id().clone(), q.config.target)).collect(),
                };
                let is_counted = |record: &&Record| match record {
                    Record::Contact(record) => number.counts(record),
                    _ => false,
                };
                let contacts = records.iter().filter(is_counted).count();
                let sums = Sums {
                    contacts: row.contacts,
                    outgoing: row.outgoing,
                    demand: row.demand,
                    quality: row.quality,
                    responses: row.responses,
                };
                let count = counter(&sums) as usize;
                // An agent may handle the same contact twice.
                let is_right = match subject {
                    Subject::Queue => contacts == count,
                    _ => contacts <= count && (contacts > 0) == (count > 0),
                };
                assert!(is_right, "{from:?} {id}, counter {at}: {count} of {contacts} contacts");
            }
        }
    }
}

#[test]
fn agent_report_shows_activity_and_ready_time() {
    let (s, records) = busy_day();
    let agents = by_id(&report(&s, &records, Subject::Agent, None));
    for id in ["anna", "borys"] {
        let counted = s.centre.agent(&agent(id)).unwrap().metrics.today;
        let row = &agents[id];
        let is = &row.contacts;
        let actual = (is.answered, is.handled, is.transferred, is.declined, is.rona);
        let counts = (
            counted.answered,
            counted.handled,
            counted.transferred,
            counted.declined,
            counted.rona,
        );
        assert_eq!(actual, counts, "{id}");
        let spent = (is.talk_ms, is.hold_ms, is.wrap_up_ms);
        assert_eq!(spent, (counted.talk_ms, counted.hold_ms, counted.wrap_up_ms), "{id}");
        assert!(row.not_ready["lunch"] >= seconds(4 * 602), "{id}");
    }
    // The total is independent of the interval length.
    let cut = report(&s, &records, Subject::Agent, Some(Millis::minutes(15)));
    let of_anna = cut.rows().iter().filter(|((_, id), _)| id == "anna");
    let ready: Vec<u64> = of_anna.map(|(_, row)| row.ready.0).collect();
    assert!(ready.len() > 3 && ready.iter().all(|ready| *ready <= Millis::minutes(15).0));
    assert_eq!(ready.iter().sum::<u64>(), agents["anna"].ready.0);
}

#[test]
fn interval_statistics_and_records_yield_same_reports() {
    let (s, records) = busy_day();
    let tallies = stats_records(&s);
    // One record per 15-minute interval, except for intervals in which nothing ended.
    assert!(tallies.len() > 5, "{}", tallies.len());
    for subject in [Subject::Queue, Subject::Agent, Subject::Site] {
        for every in [None, Some(Millis::minutes(15)), Some(Millis::minutes(30))] {
            let rows = |records: &[Record]| {
                let mut rows = report(&s, records, subject, every).into_rows();
                // Only the interval statistics contain agent time.
                rows.values_mut().for_each(|row| row.time = AgentTime::default());
                rows.retain(|_, row| *row != Row::default());
                rows
            };
            let from_records = rows(&records);
            assert!(!from_records.is_empty());
            assert_eq!(rows(&tallies), from_records, "{subject:?} {every:?}");
        }
    }
}

#[test]
fn abandon_while_ringing_counts_for_queue_not_agent() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    assert_eq!(s.state("c1"), "offered");
    s.hang_up("c1", "lviv");
    let target = ServiceTarget { percent: 80, within: seconds(5), short_abandon: seconds(0) };
    let mut stats = IntervalStats::default();
    stats.add_contact(s.record("c1"), |_| target);
    let rows = stats.rows.sorted().into_iter();
    let rows: Vec<_> = rows.map(|(key, sums)| (key.id.as_str(), sums.contacts.abandoned)).collect();
    assert_eq!(rows, [("billing", 1), ("lviv", 1)]);
}

#[test]
fn transferring_agent_keeps_full_wrap_up_after_customer_leaves() {
    let mut s = Scene::new();
    for id in ["billing", "sales"] {
        s.put_queue(QueueConfig { wrap_up: seconds(60), ..queue_config(id) });
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("borys", "lviv", &[("sales", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.advance(seconds(20));
    s.transfer("c1", to_queue("sales"));
    s.connect("c1");
    s.advance(seconds(10));
    s.hang_up("c1", "kyiv");
    s.complete("c1");
    assert_eq!(s.state("c1"), "closed");
    s.advance(seconds(60));
    let counted = s.centre.agent(&agent("anna")).unwrap().metrics.today;
    assert_eq!(counted.wrap_up_ms, 60_000);
    for (subject, id) in
        [(Subject::Agent, "anna"), (Subject::Queue, "billing"), (Subject::Site, "kyiv")]
    {
        let rows = by_id(&report(&s, &stats_records(&s), subject, None));
        let counted = (rows[id].contacts.handled, rows[id].contacts.wrap_up_ms);
        assert_eq!(counted, (1, 60_000), "{id}");
    }
}

#[test]
fn double_transfer_uses_wrap_up_of_queue_that_has_one() {
    let mut s = Scene::new();
    for (id, wrap_up) in [("billing", 0), ("sales", 60)] {
        let (wrap_up, cool_down) = (seconds(wrap_up), seconds(0));
        s.put_queue(QueueConfig { wrap_up, cool_down, ..queue_config(id) });
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("sales", 1)]);
    s.call("c1", "billing", "kyiv");
    for next in ["sales", "billing"] {
        s.connect("c1");
        s.advance(seconds(20));
        s.transfer("c1", to_queue(next));
    }
    s.advance(seconds(5));
    s.complete_transferred("anna", "c1");
    s.connect("c1");
    s.complete("c1");
    let records = [Record::Contact(Box::new(s.record("c1").clone()))];
    let queues = by_id(&report(&s, &records, Subject::Queue, None));
    for (id, wrap_up_ms) in [("billing", 0), ("sales", 5_000)] {
        let counted = s.centre.queue(&queue(id)).unwrap().metrics.today;
        assert_eq!(counted.wrap_up_ms, wrap_up_ms, "{id}");
        assert_eq!(queues[id].contacts, counted, "{id}");
    }
}

#[test]
fn callback_counts_at_requesting_site() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { cool_down: seconds(0), ..queue_config("billing") });
    for site in ["kyiv", "lviv"] {
        let connector = format!("edge-{site}");
        s.grant(&connector, &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&connector, site);
    }
    s.call("c1", "billing", "kyiv");
    request_callback(&mut s, "c1");
    s.add_ready_agent("anna", "dnipro", &[("billing", 1)]);
    s.accept("c1");
    fail(&mut s, "c1", BridgeFailure::NoLine);
    assert_eq!(s.contact("c1").ingress.as_str(), "edge-lviv");
    s.advance(limits::NO_LINE_FOR);
    s.connect("c1");
    s.complete("c1");
    let records = [Record::Contact(Box::new(s.record("c1").clone()))];
    let sites = by_id(&report(&s, &records, Subject::Site, None));
    let callbacks = |site: &str| sites.get(site).map_or(0, |row| row.contacts.callbacks);
    assert_eq!((callbacks("kyiv"), callbacks("lviv")), (1, 0));
}

#[test]
fn activity_days_before_close_counts_in_its_own_interval() {
    let mut s = Scene::new();
    for id in ["billing", "sales"] {
        s.put_queue(QueueConfig { channels: all_channels(), ..queue_config(id) });
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(on_channel(Channel::Email, "mail", "billing"), "kyiv");
    let first_quarter = interval_start(s.centre.now());
    s.connect_chat("mail");
    s.transfer("mail", to_queue("sales"));
    s.advance(Millis::days(3));
    s.hang_up("mail", "kyiv");
    s.advance(Millis::minutes(15));
    assert!(s.record("mail").is_late(s.centre.now()));
    let tallies = s.records.iter().filter_map(|record| match record {
        Record::Tally(stats) if !stats.rows.is_empty() => Some(stats),
        _ => None,
    });
    let (late, others): (Vec<_>, Vec<_>) = tallies.partition(|stats| stats.is_late(s.centre.now()));
    let is_first =
        |stats: &IntervalStats| stats.rows.iter().all(|(key, _)| key.quarter == first_quarter);
    assert!(late.iter().all(|stats| is_first(stats)));
    assert_eq!(
        (late.len(), others.len()),
        (2, 1),
        "row counts for agents, and for queues and sites"
    );
}

#[test]
fn reported_occupancy_matches_dashboard() {
    let (s, _) = busy_day();
    let agents = by_id(&report(&s, &stats_records(&s), Subject::Agent, None));
    for id in ["anna", "borys"] {
        let counted = s.centre.agent(&agent(id)).unwrap().metrics.today;
        let AgentTime { handling, available } = agents[id].time;
        assert!(handling > Millis::ZERO && available > Millis::ZERO, "{id}");
        assert_eq!((handling.0, available.0), (counted.handling_ms, counted.available_ms), "{id}");
        assert_eq!(agents[id].time.occupancy(), counted.occupancy(), "{id}");
    }
}

#[test]
fn days_and_weeks_have_one_row_across_dst_change() {
    const HOUR: u64 = Millis::hours(1).0;

    // Midnight in Kyiv on 2026-10-25, a Sunday, which has 25 hours.
    let sunday = LogTime(1_792_875_600_000);
    let [monday, tuesday] = [25, 49].map(|hours| sunday.plus(Millis::hours(hours)));
    let ready = AgentRecord {
        agent: agent("anna"),
        site: site("kyiv"),
        state: AgentState::Ready,
        began: sunday,
        ended: tuesday,
        set_by: None,
    };
    let hours = |scale: ReportSpec| {
        let settings = Settings { day_starts: vec![sunday, monday, tuesday], ..scale.settings };
        let scale = ReportSpec { settings, ..scale };
        let mut report = Report::new(Subject::Agent, sunday..tuesday, scale);
        report.add(&Record::Agent(Box::new(ready.clone())));
        let rows = report.into_rows().into_iter();
        rows.map(|((from, _), row)| (from, row.ready.0 / HOUR)).collect::<Vec<_>>()
    };
    let every = |every| ReportSpec { every: Some(every), ..ReportSpec::default() };
    assert_eq!(hours(every(Millis::days(1))), [(sunday, 25), (monday, 24)]);
    assert_eq!(hours(every(Millis::hours(1))).len(), 49);
    let after = |hours| sunday.plus(Millis::hours(hours));
    let halves = [(sunday, 12), (after(12), 13), (monday, 12), (after(37), 12)];
    assert_eq!(hours(every(Millis::hours(12))), halves);
    let weeks = vec![LogTime(sunday.0 - 6 * 24 * HOUR), monday, monday.plus(Millis::days(7))];
    assert_eq!(hours(ReportSpec { weeks, ..ReportSpec::default() }), [(sunday, 25), (monday, 24)]);
    let parts = vec![sunday, after(13), monday, after(37), tuesday];
    let by_the_clock = ReportSpec { parts, ..every(Millis::hours(12)) };
    assert_eq!(hours(by_the_clock), [(sunday, 13), (after(13), 12), (monday, 12), (after(37), 12)]);
}

#[test]
fn report_compares_with_earlier_period() {
    const PART: Millis = Millis::minutes(45);

    let (s, records) = busy_day();
    let of = |range| {
        let scale = ReportSpec { every: Some(Millis::minutes(15)), ..ReportSpec::default() };
        let mut report = Report::new(Subject::Queue, range, scale);
        records.iter().for_each(|record| report.add(record));
        report
    };
    // Compare two consecutive 45-minute periods.
    let start = interval_start(s.record("c0-0").arrived);
    let middle = start.plus(PART);
    let (earlier, later) = (start..middle, middle..middle.plus(PART));
    let (first, then) = (of(earlier.clone()), of(later.clone()));
    let mut both = of(later.clone());
    both.compare(of(earlier.clone()), |at| at.plus(PART));
    for ((from, id), row) in both.rows() {
        let of = |report: &Report, from| report.rows().get(&(from, id.clone())).cloned();
        let before = LogTime(from.0 - PART.0);
        assert_eq!(row.earlier.as_deref().cloned(), of(&first, before), "{from:?} {id}");
        let alone = Row { earlier: None, ..row.clone() };
        assert_eq!(alone, of(&then, *from).unwrap_or_default(), "{from:?} {id}");
    }
    let with_earlier = both.rows().values().filter(|row| row.earlier.is_some()).count();
    assert_eq!(with_earlier, first.rows().len(), "no counter is lost");
    // Map the entire earlier period to one interval, as a clock change might.
    let mut whole = of(later);
    whole.compare(of(earlier), |_| LogTime(0));
    let sum = |report: &Report| {
        let offered = |row: &Row| u64::from(row.contacts.offered);
        report.rows().values().map(offered).sum::<u64>()
    };
    let earlier = whole.rows().values().filter_map(|row| row.earlier.as_deref());
    let offered = earlier.map(|row| u64::from(row.contacts.offered)).sum::<u64>();
    assert!(offered > 0 && offered == sum(&first), "{offered}");
}

#[test]
fn repeat_contacts_count_against_first_contact_resolution() {
    const DAY: Millis = Millis::days(1);

    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("sales", 1)]);
    let start = s.centre.now();
    let mut ids = Vec::new();
    let mut come = |s: &mut Scene, from: &str, to: &str, is_answered: bool| {
        let id = format!("c{}", ids.len());
        let attributes = Attributes::default().with_prepended("from", from).unwrap();
        s.enqueue(Enqueue { attributes, ..call(&id, to) }, "kyiv");
        if is_answered {
            s.connect(&id);
            s.complete(&id);
        } else {
            s.hang_up(&id, "kyiv");
        }
        ids.push(id);
    };
    // The customer abandons and is then answered, which is the first contact. They call again the
    // next day.
    come(&mut s, "+380441111111", "billing", false);
    come(&mut s, "+380441111111", "billing", true);
    come(&mut s, "+380442222222", "billing", true);
    come(&mut s, "anonymous", "billing", true);
    s.advance(DAY);
    come(&mut s, "+380441111111", "billing", true);
    // A call to another queue is not a repeat contact.
    come(&mut s, "+380442222222", "sales", true);
    come(&mut s, "anonymous", "billing", true);
    // Eight days after the previous contact.
    s.advance(Millis::days(8));
    come(&mut s, "+380441111111", "billing", true);
    let now = s.centre.now();

    let scale = ReportSpec { every: Some(DAY), ..ReportSpec::default() };
    let mut report = Report::new(Subject::Queue, LogTime(0)..LogTime(u64::MAX), scale);
    for id in ["billing", "sales"] {
        let mut repeats = Repeats::new(&report, Millis::days(7), now);
        let records = ids.iter().map(|id| s.record(id));
        let of_queue = records.filter(|record| record.queues().contains(&&queue(id)));
        of_queue.filter_map(QueueVisit::of).for_each(|visit| repeats.add(visit));
        assert!(!repeats.has_too_many_customers());
        repeats.finish(&queue(id), &mut report);
    }
    let first_day = report.rows().keys().next().unwrap().0;
    assert!(first_day <= start);
    let of = |day: u64, id: &str| {
        let row = report.rows().get(&(first_day.plus(Millis::days(day)), id.to_owned()));
        row.map(|row| row.repeats).unwrap()
    };
    let (first_contacts, resolved, unknown) = (2, 1, 1);
    let is = RepeatCounters { first_contacts, resolved, unknown, ..RepeatCounters::default() };
    assert_eq!(of(0, "billing"), is);
    assert_eq!(is.resolution().per_mille(), Some(500));
    let is = RepeatCounters { repeats: 1, unknown: 1, ..RepeatCounters::default() };
    assert_eq!(of(1, "billing"), is);
    let is = RepeatCounters { first_contacts: 1, resolved: 1, ..RepeatCounters::default() };
    assert_eq!(of(1, "sales"), is);
    let is = RepeatCounters { undecided: 1, ..RepeatCounters::default() };
    assert_eq!(of(9, "billing"), is);
}

#[test]
fn changing_service_target_does_not_affect_past_statistics() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(10));
    s.connect("c1");
    s.complete("c1");
    let target = ServiceTarget { percent: 80, within: seconds(5), short_abandon: seconds(1) };
    s.put_queue(QueueConfig { target, ..queue_config("billing") });
    s.advance(Millis::minutes(15));
    let contact = [Record::Contact(Box::new(s.record("c1").clone()))];
    for records in [&stats_records(&s)[..], &contact] {
        let queues = by_id(&report(&s, records, Subject::Queue, None));
        assert_eq!(queues["billing"].contacts.answered_in_target, 1);
    }
    let drill_down = ReportFigure {
        counter: |sums| sums.contacts.answered_in_target,
        queue: Some(queue("billing")),
        agent: None,
        site: None,
        time: LogTime(0)..LogTime(u64::MAX),
        targets: BTreeMap::from([(queue("billing"), target)]),
    };
    assert!(drill_down.counts(s.record("c1")), "the drill-down still includes the contact");
}

#[test]
fn contacts_are_counted_once_from_upgrade_onwards() {
    let mut s = Scene::at_level(2);
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let serve = |s: &mut Scene, id: &str| {
        s.call(id, "billing", "kyiv");
        s.connect(id);
        s.hang_up(id, "kyiv");
        s.complete(id);
    };
    serve(&mut s, "before");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 3 });
    serve(&mut s, "in-that-moment");
    assert!(s.centre.interval_stats().rows.is_empty(), "the contact is distinguished by its time");
    s.advance(Millis(1));
    serve(&mut s, "after");
    let since = s.centre.interval_stats().since;
    let older = s.records.iter().filter(|record| match record {
        Record::Contact(record) => record.closed < since,
        _ => false,
    });
    assert_eq!(older.count(), 2);
    let all =
        s.centre.interval_stats().rows.values().map(|sums| sums.contacts.answered).sum::<u32>();
    assert_eq!(all, 3, "one row each for the queue, the agent and the site");
}

#[test]
fn legacy_records_without_history_are_partially_counted() {
    let (s, records) = busy_day();
    let old = records.iter().map(|record| match record {
        Record::Contact(record) => {
            let mut record = record.clone();
            record.way.clear();
            Record::Contact(record)
        }
        other => other.clone(),
    });
    let queues = by_id(&report(&s, &old.collect::<Vec<_>>(), Subject::Queue, None));
    let sum = |count: fn(&Row) -> u32| queues.values().map(count).sum::<u32>();
    // Each contact counts in its last queue.
    assert_eq!((sum(|row| row.contacts.offered), sum(|row| row.contacts.abandoned)), (24, 8));
    assert_eq!((sum(|row| row.contacts.answered), sum(|row| row.contacts.transferred)), (16, 4));
}
