use acd::config::ServiceTarget;
use acd::ids::{QueueId, SiteId};
use acd::limits::INTERVAL;
use acd::record::{AgentRecord, AgentState, ContactRecord};
use acd::report::{RepeatCounters, Row};
use acd::text::Attributes;
use acd::way::{Happened, Moment, Plain};

use super::*;
use crate::api::reads::testing::store_of;
use crate::seams::RealDisk;
use crate::storage::records::tests::contact;
use crate::storage::records::tests::passages::{declined, passage};
use crate::storage::records::{MemoryIndex, segment_file};

/// Returns a record of one minute in which Anna was ready.
fn minute(number: u64) -> AgentRecord {
    AgentRecord {
        agent: AgentId::new("anna").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        state: AgentState::Ready,
        began: LogTime(60_000 * (number - 1)),
        ended: LogTime(60_000 * number),
        set_by: None,
    }
}

/// Returns 40 minutes of records, one minute per entry. Interval statistics start after the tenth
/// and cover all later records.
fn records() -> (Vec<LoggedRecord>, Tally) {
    let mut records = Vec::new();
    let mut tally = Tally::default();
    for number in 1..=40 {
        let stamp = LogTime(60_000 * number);
        let mut log = |ordinal, record| {
            records.push(LoggedRecord { index: number, ordinal, stamp, record });
        };
        let state = minute(number);
        log(0, Record::Agent(Box::new(state.clone())));
        // The first entry of a 15-minute interval closes the previous interval.
        if number > 10 && number % 15 == 0 {
            let written = std::mem::replace(&mut tally, Tally::since(stamp));
            log(1, Record::Tally(Box::new(written)));
        }
        match number {
            1..=9 => {}
            10 => tally = Tally::since(stamp.plus(Millis(1))),
            _ => tally.add_state(&state),
        }
    }
    (records, tally)
}

#[test]
fn records_count_once_on_disk_or_in_memory() {
    for (on_disk, recent_from) in [(0, 1), (40, 1), (20, 11), (40, 41), (29, 30), (30, 20)] {
        let (records, tally) = records();
        let written = records.iter().filter(|logged| logged.index <= on_disk).cloned();
        let (_folder, store) = store_of(&written.collect::<Vec<_>>());
        let recent = records.into_iter().filter(|logged| logged.index >= recent_from);
        let recent: Vec<_> = recent.map(Arc::new).collect();
        let scale = Scale { every: Some(INTERVAL), ..Scale::default() };
        let time = LogTime(0)..LogTime(2_700_000);
        let (states, tally) = (Vec::new(), Arc::new(tally));
        let (times, now) = (Vec::new(), LogTime(2_400_000));
        let asked = Asked { subject: Subject::Agent, time, scale, states, times, now, tally };
        let (report, incomplete) = add_up(&store, &recent, asked, || true).unwrap();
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
    let way = [
        Happened::Enqueued(billing),
        Happened::Offered { agent, site },
        Happened::Plain(Plain::Connected),
        Happened::Transferred(sales.clone()),
    ];
    let way =
        (0..).zip(way).map(|(seconds, what)| Moment { after: Millis::seconds(seconds), what });
    let arrived = LogTime(100 * DAY.0);
    let closed = arrived.plus(Millis::days(11));
    let mail = ContactRecord {
        queue: sales,
        arrived,
        answered: Some(arrived),
        closed,
        way: way.collect(),
        ..contact(1)
    };
    let mut written = Tally::since(arrived);
    let target = ServiceTarget { percent: 80, within: DAY, short_abandon: Millis::ZERO };
    written.add_contact(&mail, |_| target);
    // Agent rows are written to a separate record.
    let of_queues = written.rows.into_iter().filter(|(key, _)| key.subject == Subject::Queue);
    let written = Tally { rows: of_queues.collect(), ..written };
    // Feature level 2 has no interval statistics.
    let (of_3, of_2) = (Record::Tally(Box::new(written)), Record::Contact(Box::new(mail)));
    for (record, tally) in [(of_3, Tally::since(closed)), (of_2, Tally::default())] {
        let (logged, tally) =
            ([LoggedRecord { index: 1, ordinal: 0, stamp: closed, record }], Arc::new(tally));
        for is_on_disk in [true, false] {
            let (on_disk, recent) = logged.split_at(usize::from(is_on_disk));
            let (_folder, store) = store_of(on_disk);
            let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
            for days in [1, 5, 30] {
                let asked = Asked {
                    subject: Subject::Queue,
                    time: arrived..arrived.plus(Millis::days(days)),
                    scale: Scale { every: Some(DAY), ..Scale::default() },
                    states: Vec::new(),
                    times: Vec::new(),
                    now: closed,
                    tally: tally.clone(),
                };
                let (report, incomplete) = add_up(&store, &recent, asked, || true).unwrap();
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
    let record = passage(&mail, 0, declined(Millis(10)));
    let stamp = arrived.plus(Millis::days(11));
    let (logged, now) = ([LoggedRecord { index: 1, ordinal: 0, stamp, record }], stamp.plus(DAY));
    for is_on_disk in [true, false] {
        let (on_disk, recent) = logged.split_at(usize::from(is_on_disk));
        let (_folder, store) = store_of(on_disk);
        let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
        for days in [1, 30] {
            let asked = Asked {
                subject: Subject::Queue,
                time: arrived..arrived.plus(Millis::days(days)),
                scale: Scale { every: Some(DAY), ..Scale::default() },
                states: Vec::new(),
                times: Vec::new(),
                now,
                tally: Arc::new(Tally::since(now)),
            };
            let (report, _) = add_up(&store, &recent, asked, || true).unwrap();
            let first_day = report.rows().get(&(arrived, "billing".to_owned()));
            let found = first_day.map(|row| row.contacts.declined);
            assert_eq!(found, Some(1), "{days} days, on disk: {is_on_disk}");
        }
    }
}

#[test]
fn damaged_records_are_skipped_and_reported_missing() {
    let (folder, store) = store_of(&[]);
    let (records, tally) = records();
    for range in [0..=29, 30..=30, 31..=40] {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    }
    // The statistics of the second interval are the last record in their file.
    let file = folder.path().join(segment_file(30, 30));
    let mut bytes = std::fs::read(&file).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    std::fs::write(&file, bytes).unwrap();

    let asked = Asked {
        subject: Subject::Agent,
        time: LogTime(0)..LogTime(2_700_000),
        scale: Scale { every: Some(INTERVAL), ..Scale::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2_400_000),
        tally: Arc::new(tally),
    };
    let (report, incomplete) = add_up(&store, &[], asked, || true).unwrap();
    assert!(incomplete);
    let ready: Vec<_> = report.into_rows().into_values().map(|row| row.ready.0).collect();
    assert_eq!(ready, [14 * 60_000, 60_000, 600_000]);
}

/// Returns whether a report on the first 15-minute interval, in which interval statistics began, is
/// incomplete.
fn incomplete(store: &RecordStore, tally: Tally) -> bool {
    let asked = Asked {
        subject: Subject::Agent,
        time: LogTime(0)..LogTime(900_000),
        scale: Scale { every: Some(INTERVAL), ..Scale::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2_400_000),
        tally: Arc::new(tally),
    };
    add_up(store, &[], asked, || true).unwrap().1
}

#[test]
fn damaged_later_file_makes_pre_statistics_report_incomplete() {
    let folder = tempfile::tempdir().unwrap();
    let open = || {
        let disk = Arc::new(RealDisk::new(folder.path()));
        RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap()
    };
    let (records, tally) = records();
    let store = open();
    for range in [0..=20, 21..=40] {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    }
    assert!(!incomplete(&store, tally.clone()));
    drop(store);
    let file = folder.path().join(segment_file(21, 40));
    let mut bytes = std::fs::read(&file).unwrap();
    bytes[0] ^= 1;
    std::fs::write(&file, bytes).unwrap();
    assert!(incomplete(&open(), tally));
}

#[test]
fn report_is_incomplete_until_later_records_are_fetched() {
    let (_folder, store) = store_of(&[]);
    let (records, tally) = records();
    let write = |range: std::ops::RangeInclusive<u64>| {
        let written = records.iter().filter(|logged| range.contains(&logged.index)).cloned();
        store.write_segment(range.clone(), written.collect()).unwrap();
    };
    write(0..=20);
    // The node was offline and caught up from a snapshot.
    store.restored(39, LogTime(60_000 * 39));
    assert!(incomplete(&store, tally.clone()));
    write(40..=40);
    write(30..=39);
    assert!(incomplete(&store, tally.clone()));
    write(21..=29);
    assert!(!incomplete(&store, tally));
}

#[test]
fn repeats_are_counted_on_disk_and_in_memory() {
    let queue = QueueId::new("billing").unwrap();
    let came = |number: u64, customer: &str| {
        let at = LogTime(number * DAY.0);
        let record = ContactRecord {
            queue: queue.clone(),
            answered: Some(at),
            closed: at,
            attributes: Attributes::default().behind("from", customer).unwrap(),
            ..contact(number)
        };
        let record = Record::Contact(Box::new(record));
        LoggedRecord { index: number, ordinal: 0, stamp: at, record }
    };
    let (one, other) = ("+380441111111", "+380442222222");
    let all = [came(1, one), came(2, other), came(3, one), came(30, other), came(31, "anonymous")];
    for on_disk in 0..=all.len() {
        let (_folder, store) = store_of(&all[..on_disk]);
        // Some records are both on disk and in memory.
        let recent: Vec<_> =
            all[on_disk.saturating_sub(1)..].iter().cloned().map(Arc::new).collect();
        let time = LogTime(0)..LogTime(40 * DAY.0);
        let mut report = Report::new(Subject::Queue, time.clone(), Scale::default());
        let (within, now) = (Millis::days(7), LogTime(35 * DAY.0));
        let asked = RepeatsQuery { within, now, forgotten: Forgotten::default() };
        let lacks_some =
            count_repeats(&store, &recent, &mut report, time, &asked, || true).unwrap();
        assert!(!lacks_some);
        let rows: Vec<_> = report.into_rows().into_values().map(|row| row.repeats).collect();
        let counted =
            RepeatCounters { repeats: 1, first_contacts: 2, resolved: 1, undecided: 1, unknown: 1 };
        assert_eq!(rows, [counted], "{on_disk} on the disk");
    }
}

#[test]
fn report_compares_with_previous_day() {
    let (_folder, store) = store_of(&[]);
    let (records, tally) = records();
    let recent: Vec<_> = records.into_iter().map(Arc::new).collect();
    let tally = Arc::new(tally);
    let of_day = |day: u64| Asked {
        subject: Subject::Agent,
        time: LogTime(day * DAY.0)..LogTime(day * DAY.0 + 1_800_000),
        scale: Scale { every: Some(INTERVAL), ..Scale::default() },
        states: Vec::new(),
        times: Vec::new(),
        now: LogTime(2 * DAY.0),
        tally: tally.clone(),
    };
    let earlier = Earlier { asked: of_day(0), days: 1, zone: None };
    let (report, _) =
        aggregate_with_comparison(&store, &recent, of_day(1), Some(earlier), None, || true)
            .unwrap();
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
