use acd::config::ServiceTarget;
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::ids::{QueueId, SiteId};
use acd::limits::INTERVAL;
use acd::record::{AgentRecord, AgentState, ContactRecord};
use acd::report::{RepeatCounters, Row};
use acd::text::Attributes;
use acd::time::Millis;
use storage::records::{ErasedCustomers, MemoryIndex, segment_file};
use storage::testing::{contact, declined_history, history_chunk};

use super::super::testing::sources;
use super::*;
use crate::api::reads::service::testing::store_of;
use crate::environment::RealDisk;

/// Returns an agent state record for one minute in which the agent Anna was ready.
fn ready_minute(number: u64) -> AgentRecord {
    AgentRecord {
        agent: AgentId::new("anna").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        state: AgentState::Ready,
        began: LogTime(60_000 * (number - 1)),
        ended: LogTime(60_000 * number),
        set_by: None,
    }
}

/// Returns 40 minutes of test records, one minute per log entry, and interval statistics that cover
/// all but the first ten minutes.
fn records() -> (Vec<LoggedRecord>, IntervalStats) {
    let mut records = Vec::new();
    let mut stats = IntervalStats::default();
    for number in 1..=40 {
        let timestamp = LogTime(60_000 * number);
        let mut log = |ordinal, record| {
            records.push(LoggedRecord { index: number, ordinal, timestamp, record });
        };
        let state = ready_minute(number);
        log(0, Record::Agent(Box::new(state.clone())));
        // The first entry of a 15-minute interval closes the previous interval.
        if number > 10 && number % 15 == 0 {
            let written = std::mem::replace(&mut stats, IntervalStats::since(timestamp));
            log(1, Record::Tally(Box::new(written)));
        }
        match number {
            1..=9 => {}
            10 => stats = IntervalStats::since(timestamp.plus(Millis(1))),
            _ => stats.add_state(&state),
        }
    }
    (records, stats)
}

#[test]
fn records_count_once_on_disk_or_in_memory() {
    for (on_disk, recent_from) in [(0, 1), (40, 1), (20, 11), (40, 41), (29, 30), (30, 20)] {
        let (records, pending_stats) = records();
        let written = records.iter().filter(|logged| logged.index <= on_disk).cloned();
        let (_dir, store) = store_of(&written.collect::<Vec<_>>());
        let recent = records.into_iter().filter(|logged| logged.index >= recent_from);
        let recent: Vec<_> = recent.map(Arc::new).collect();
        let scale = ReportSpec { every: Some(INTERVAL), ..ReportSpec::default() };
        let time = LogTime(0)..LogTime(2_700_000);
        let (states, pending_stats) = (Vec::new(), Arc::new(pending_stats));
        let (times, now) = (Vec::new(), LogTime(2_400_000));
        let query = ReportInputs {
            subject: Subject::Agent,
            feature_level: acd::level::LATEST,
            time,
            scale,
            states,
            times,
            now,
            pending_stats,
        };
        let (report, incomplete) = aggregate(&sources(&store, &recent), &query).unwrap();
        assert!(!incomplete);
        let rows = report.into_rows();
        let ready: Vec<_> =
            rows.into_iter().map(|((from, id), row)| (from.0, id, row.ready.0)).collect();
        let anna = || "anna".to_owned();
        let wanted =
            [(0, anna(), 900_000), (900_000, anna(), 900_000), (1_800_000, anna(), 600_000)];
        assert_eq!(ready, wanted, "{on_disk} on the disk, recent from {recent_from}");
    }
}

#[test]
fn email_closed_days_later_counts_on_its_own_day() {
    // The e-mail is answered immediately and then transferred.
    let (billing, sales) = (QueueId::new("billing").unwrap(), QueueId::new("sales").unwrap());
    let (agent, site) = (AgentId::new("anna").unwrap(), SiteId::new("kyiv").unwrap());
    let history = [
        HistoryEvent::Enqueued(billing),
        HistoryEvent::Offered { agent, site },
        HistoryEvent::Plain(SimpleEvent::Connected),
        HistoryEvent::Transferred(sales.clone()),
    ];
    let history = (0..)
        .zip(history)
        .map(|(seconds, what)| HistoryEntry { after: Millis::seconds(seconds), what });
    let arrived = LogTime(100 * DAY.0);
    let closed = arrived.plus(Millis::days(11));
    let mail = ContactRecord {
        queue: sales,
        arrived,
        answered: Some(arrived),
        closed,
        way: history.collect(),
        ..contact(1)
    };
    let mut written = IntervalStats::since(arrived);
    let target = ServiceTarget { percent: 80, within: DAY, short_abandon: Millis::ZERO };
    written.add_contact(&mail, |_| target);
    // Agent rows are written to a separate record.
    let of_queues = written.rows.into_iter().filter(|(key, _)| key.subject == Subject::Queue);
    let written = IntervalStats { rows: of_queues.collect(), ..written };
    // Feature level 2 has no interval statistics.
    let (of_3, of_2) = (Record::Tally(Box::new(written)), Record::Contact(Box::new(mail)));
    for (record, stats) in [(of_3, IntervalStats::since(closed)), (of_2, IntervalStats::default())]
    {
        let (logged, stats) =
            ([LoggedRecord { index: 1, ordinal: 0, timestamp: closed, record }], Arc::new(stats));
        for is_on_disk in [true, false] {
            let (on_disk, recent) = logged.split_at(usize::from(is_on_disk));
            let (_dir, store) = store_of(on_disk);
            let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
            for days in [1, 5, 30] {
                let query = ReportInputs {
                    subject: Subject::Queue,
                    feature_level: acd::level::LATEST,
                    time: arrived..arrived.plus(Millis::days(days)),
                    scale: ReportSpec { every: Some(DAY), ..ReportSpec::default() },
                    states: Vec::new(),
                    times: Vec::new(),
                    now: closed,
                    pending_stats: stats.clone(),
                };
                let (report, incomplete) = aggregate(&sources(&store, &recent), &query).unwrap();
                assert!(!incomplete);
                let first_day = report.rows().get(&(arrived, "billing".to_owned()));
                let first_day = first_day.map(|row| row.contacts).unwrap_or_default();
                assert_eq!(
                    (first_day.answered, first_day.transferred),
                    (1, 1),
                    "{days} days, on disk: {is_on_disk}, {:?}",
                    report.rows()
                );
            }
        }
    }
}

#[test]
fn late_history_chunk_counts_after_interval_statistics_expire() {
    let arrived = LogTime(100 * DAY.0);
    let mail = ContactRecord { arrived, ..contact(1) };
    let record = history_chunk(&mail, 0, declined_history(Millis(10)));
    let timestamp = arrived.plus(Millis::days(11));
    let (logged, now) =
        ([LoggedRecord { index: 1, ordinal: 0, timestamp, record }], timestamp.plus(DAY));
    for is_on_disk in [true, false] {
        let (on_disk, recent) = logged.split_at(usize::from(is_on_disk));
        let (_dir, store) = store_of(on_disk);
        let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
        for days in [1, 30] {
            let query = ReportInputs {
                subject: Subject::Queue,
                feature_level: acd::level::LATEST,
                time: arrived..arrived.plus(Millis::days(days)),
                scale: ReportSpec { every: Some(DAY), ..ReportSpec::default() },
                states: Vec::new(),
                times: Vec::new(),
                now,
                pending_stats: Arc::new(IntervalStats::since(now)),
            };
            let (report, _) = aggregate(&sources(&store, &recent), &query).unwrap();
            let first_day = report.rows().get(&(arrived, "billing".to_owned()));
            let found = first_day.map(|row| row.contacts.declined);
            assert_eq!(found, Some(1), "{days} days, on disk: {is_on_disk}");
        }
    }
}

#[test]
fn damaged_records_are_skipped_and_reported_missing() {
    let (dir, store) = store_of(&[]);
    let (records, stats) = records();
    for range in [0..=29, 30..=30, 31..=40] {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    }
    // The statistics of the second interval are the last record in their file.
    let file = dir.path().join(segment_file(30, 30));
    let mut bytes = std::fs::read(&file).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    std::fs::write(&file, bytes).unwrap();

    let query = ReportInputs {
        subject: Subject::Agent,
        feature_level: acd::level::LATEST,
        time: LogTime(0)..LogTime(2_700_000),
        scale: ReportSpec { every: Some(INTERVAL), ..ReportSpec::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2_400_000),
        pending_stats: Arc::new(stats),
    };
    let (report, incomplete) = aggregate(&sources(&store, &[]), &query).unwrap();
    assert!(incomplete);
    let ready: Vec<_> = report.into_rows().into_values().map(|row| row.ready.0).collect();
    assert_eq!(ready, [14 * 60_000, 60_000, 600_000]);
}

/// Returns whether a report on the first 15-minute interval, in which interval statistics began, is
/// incomplete.
fn is_incomplete(store: &RecordStore, stats: IntervalStats) -> bool {
    let query = ReportInputs {
        subject: Subject::Agent,
        feature_level: acd::level::LATEST,
        time: LogTime(0)..LogTime(900_000),
        scale: ReportSpec { every: Some(INTERVAL), ..ReportSpec::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2_400_000),
        pending_stats: Arc::new(stats),
    };
    aggregate(&sources(store, &[]), &query).unwrap().1
}

#[test]
fn damaged_later_file_makes_pre_statistics_report_incomplete() {
    let dir = tempfile::tempdir().unwrap();
    let open = || {
        let disk = Arc::new(RealDisk::new(dir.path()));
        RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap()
    };
    let (records, stats) = records();
    let store = open();
    for range in [0..=20, 21..=40] {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    }
    assert!(!is_incomplete(&store, stats.clone()));
    drop(store);
    let file = dir.path().join(segment_file(21, 40));
    let mut bytes = std::fs::read(&file).unwrap();
    bytes[0] ^= 1;
    std::fs::write(&file, bytes).unwrap();
    assert!(is_incomplete(&open(), stats));
}

#[test]
fn report_is_incomplete_until_later_records_are_fetched() {
    let (_dir, store) = store_of(&[]);
    let (records, stats) = records();
    let write = |range: std::ops::RangeInclusive<u64>| {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    };
    write(0..=20);
    // The node was offline and caught up from a snapshot.
    store.on_restored(39, LogTime(60_000 * 39));
    assert!(is_incomplete(&store, stats.clone()));
    write(40..=40);
    write(30..=39);
    assert!(is_incomplete(&store, stats.clone()));
    write(21..=29);
    assert!(!is_incomplete(&store, stats));
}

#[test]
fn repeats_are_counted_on_disk_and_in_memory() {
    let queue = QueueId::new("billing").unwrap();
    let contact_record = |number: u64, customer: &str| {
        let at = LogTime(number * DAY.0);
        let record = ContactRecord {
            queue: queue.clone(),
            answered: Some(at),
            closed: at,
            attributes: Attributes::default().with_prepended("from", customer).unwrap(),
            ..contact(number)
        };
        let record = Record::Contact(Box::new(record));
        LoggedRecord { index: number, ordinal: 0, timestamp: at, record }
    };
    let (one, other) = ("+380441111111", "+380442222222");
    let all = [
        contact_record(1, one),
        contact_record(2, other),
        contact_record(3, one),
        contact_record(30, other),
        contact_record(31, "anonymous"),
    ];
    for on_disk in 0..=all.len() {
        let (_dir, store) = store_of(&all[..on_disk]);
        // Some records are both on disk and in memory.
        let recent: Vec<_> =
            all[on_disk.saturating_sub(1)..].iter().cloned().map(Arc::new).collect();
        let time = LogTime(0)..LogTime(40 * DAY.0);
        let mut report = Report::new(Subject::Queue, time.clone(), ReportSpec::default());
        let (window, now) = (Millis::days(7), LogTime(35 * DAY.0));
        let query = RepeatsQuery { window, now, forgotten: ErasedCustomers::default() };
        let (sources, spec) = (sources(&store, &recent), ReportSpec::default());
        let lacks_some = count_repeats(&sources, &mut report, &time, &spec, &query).unwrap();
        assert!(!lacks_some);
        let rows: Vec<_> = report.into_rows().into_values().map(|row| row.repeats).collect();
        let counted =
            RepeatCounters { repeats: 1, first_contacts: 2, resolved: 1, undecided: 1, unknown: 1 };
        assert_eq!(rows, [counted], "{on_disk} on the disk");
    }
}

#[test]
fn report_compares_with_previous_day() {
    let (_dir, store) = store_of(&[]);
    let (records, stats) = records();
    let recent: Vec<_> = records.into_iter().map(Arc::new).collect();
    let stats = Arc::new(stats);
    let of_day = |day: u64| ReportInputs {
        subject: Subject::Agent,
        feature_level: acd::level::LATEST,
        time: LogTime(day * DAY.0)..LogTime(day * DAY.0 + 1_800_000),
        scale: ReportSpec { every: Some(INTERVAL), ..ReportSpec::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2 * DAY.0),
        pending_stats: stats.clone(),
    };
    let (time, spec, compared_with) = (of_day(0).time, of_day(0).scale, of_day(1).time);
    let period = ComparisonPeriod { time, spec, compared_with, days: 1, zone: None };
    let (sources, earlier) = (sources(&store, &recent), Some((&period, of_day(0))));
    let (report, _) = aggregate_with_comparison(&sources, &of_day(1), earlier, None).unwrap();
    let rows = report.into_rows().into_iter();
    let ready = |row: Row| (row.ready.0, row.earlier.map(|earlier| earlier.ready.0));
    let rows: Vec<_> = rows.map(|((from, _), row)| (from.0 - DAY.0, ready(row))).collect();
    assert_eq!(rows, [(0, (0, Some(900_000))), (900_000, (0, Some(900_000)))]);
}

#[test]
fn days_later_keeps_local_time_across_dst() {
    let kyiv: Zone = "Europe/Kyiv".parse().unwrap();
    // 2026-04-01 10:00 local time, after the change to summer time.
    let (summer, day) = (LogTime(1_775_026_800_000), DAY.0);
    let hour = 3_600_000;
    assert_eq!(days_later(Some(&kyiv), summer, -7), LogTime(summer.0 - 7 * day + hour));
    assert_eq!(days_later(None, summer, -7), LogTime(summer.0 - 7 * day));
    assert_eq!(days_later(None, LogTime(1), -7), LogTime(0));
}
