mod history;

use std::cell::Cell;
use std::fs;

use proto::api::v1 as api;
use rand::RngExt;
use storage::records::{Expiry, UnrecordedContacts};
use storage::totals::TOTALS_DIR;

use self::history::{CODE, FREE_TEXT, History, NUMBER_PREFIX, START};
use super::super::query::ReportQuery;
use super::super::{AgentsToday, DAY, Sources, WEEK};
use super::*;

const GROUPS: [api::ReportSubject; 3] =
    [api::ReportSubject::Queues, api::ReportSubject::Agents, api::ReportSubject::Sites];
const ALL_STEPS: usize = usize::MAX;

/// Computes a report, and counts the records that it reads.
fn report(
    history: &History,
    request: &api::GetReportRequest,
    uses_totals: bool,
) -> (api::GetReportResponse, usize) {
    let (query, fork) = (ReportQuery::parse(request).unwrap(), history.fork());
    let (disabled, records_read) = (TotalsStore::default(), Cell::new(0));
    let mut totals = TotalsReader::new(&history.records, &fork, query.earliest_time());
    if !uses_totals {
        totals.store = &disabled;
    }
    let is_wanted = || {
        records_read.set(records_read.get() + 1);
        true
    };
    let (records, recent) = (&history.records, &history.recent);
    let sources = Sources { records, recent, totals, is_wanted: &is_wanted };
    (query.run(&fork, &sources).unwrap(), records_read.get())
}

/// Returns a request for everything about the whole history.
fn whole_report(subject: api::ReportSubject) -> api::GetReportRequest {
    api::GetReportRequest {
        subject: subject.into(),
        from_ms: START.0 - 20 * DAY.0,
        repeat_days: (subject == api::ReportSubject::Queues).then_some(3),
        dispositions: true,
        surveys: true,
        ..Default::default()
    }
}

fn random_request(history: &mut History, subject: api::ReportSubject) -> api::GetReportRequest {
    let step = history.pick(&[DAY.0, DAY.0, Millis::hours(5).0]);
    let steps = history.now.since(START).0 / step;
    let from_ms = START.0 + step * history.rng.random_range(0..steps / 2);
    let to_ms = from_ms + step * history.rng.random_range(1..steps);
    let email = proto::stored::v1::Channel::Email.into();
    let whole = whole_report(subject);
    api::GetReportRequest {
        from_ms,
        to_ms: history.pick(&[None, Some(to_ms), Some(to_ms)]),
        interval_ms: history.pick(&[None, Some(DAY.0), Some(WEEK.0), Some(DAY.0 / 4)]),
        channel: history.pick(&[None, None, Some(email)]),
        earlier_days: history.pick(&[None, Some(3), Some(7)]),
        repeat_days: whole.repeat_days.map(|_| history.pick(&[2, 3, 7])),
        ..whole
    }
}

/// Checks that reports equal those from the records, with the stored totals and after a refresh.
fn check(history: &mut History, after: &str) {
    let subject = history.pick(&GROUPS);
    let mut requests = GROUPS.map(|subject| random_request(history, subject)).to_vec();
    requests.push(whole_report(subject));
    let expected: Vec<_> = requests.iter().map(|it| report(history, it, false).0).collect();
    for totals in ["stale", "refreshed"] {
        for (request, expected) in requests.iter().zip(&expected) {
            let (found, _) = report(history, request, true);
            assert_eq!(found, *expected, "{totals} totals after {after}: {request:?}");
        }
        history.refresh(ALL_STEPS);
        assert_eq!(history.records.totals().pending(), Some(0), "after {after}");
    }
}

/// Set `SEEDS` to try more histories.
#[test]
fn reports_from_totals_equal_reports_from_records() {
    for seed in 0..std::env::var("SEEDS").map_or(1, |count| count.parse().unwrap()) {
        println!("seed {seed}");
        let mut history = History::new(seed);
        history.advance(6);
        let (range, withheld) = history.take_segment();
        history.advance(8);
        check(&mut history, "a gap");

        history.records.write_segment(range, withheld).unwrap();
        check(&mut history, "backfill");

        history.advance(4);
        check(&mut history, "late amendments and merged islands");

        history.erase(1);
        check(&mut history, "erasure");

        history.crash(|earlier_release| earlier_release.erase(2));
        check(&mut history, "a rollback");

        history.zone = "America/St_Johns";
        history.refresh(5);
        history.crash(|_| {});
        check(&mut history, "a crash while the time zone changes");

        history.zone = "Europe/Kyiv";
        history.refresh(ALL_STEPS);
        let (contacts, counters) = (START.plus(Millis::hours(130)), START.plus(Millis::hours(60)));
        let expire = |history: &History| {
            let expiry = Expiry { contacts, counters, audit: LogTime(0) };
            history.records.expire(expiry, UnrecordedContacts::default).unwrap()
        };
        assert!(expire(&history));
        check(&mut history, "the start of expiry");
        while expire(&history) {}
        check(&mut history, "expiry");
    }
}

#[test]
fn long_report_reads_only_the_latest_records() {
    let mut history = History::new(7);
    history.advance(30);
    history.refresh(ALL_STEPS);
    for subject in GROUPS {
        let (from_ms, interval_ms) = (START.0 + 9 * DAY.0, Some(DAY.0));
        let request = api::GetReportRequest { from_ms, interval_ms, ..whole_report(subject) };
        let (expected, all) = report(&history, &request, false);
        let (found, read) = report(&history, &request, true);
        assert_eq!(found, expected);
        assert!(read < all / 4, "{subject:?}: {read} of {all} records");

        let counts = found.dispositions.unwrap().counts;
        assert!(counts.iter().any(|count| count.disposition.as_deref() == Some(FREE_TEXT)));
        assert!(found.surveys.unwrap().rows.iter().any(|row| row.csat_responses > 0));
        assert!(found.rows.iter().any(|row| row.contacts.is_some()) && !found.incomplete);
    }
}

#[test]
fn days_without_records_take_no_steps() {
    let mut history = History::new(11);
    history.append_entry();
    history.now = history.now.plus(Millis::days(100));
    history.append_entry();
    let (range, records) = history.take_segment();
    history.records.write_segment(range, records).unwrap();
    history.refresh(0);
    assert!(history.records.totals().pending() > Some(250));
    history.refresh(1 + REPEAT_WINDOWS.len());
    assert_eq!(history.records.totals().pending(), Some(0));
}

#[test]
fn totals_hold_no_customer_data() {
    let mut history = History::new(8);
    history.advance(10);
    history.refresh(ALL_STEPS);
    let stored = fs::read(history.dir.path().join(TOTALS_DIR).join("db")).unwrap();
    let stored = String::from_utf8_lossy(&stored);
    assert!(stored.contains(CODE) && stored.contains("borys"));
    for private in [FREE_TEXT, NUMBER_PREFIX, "call-"] {
        assert!(!stored.contains(private), "{private}");
    }
}

#[test]
fn pages_add_up_to_the_whole_report() {
    let mut history = History::new(9);
    history.advance(18);
    history.refresh(ALL_STEPS);
    // The comparison crosses the change of the clocks.
    let cases = [(WEEK.0, 1, 3), (DAY.0, 5, 7), (DAY.0 / 24, 97, 7), (DAY.0 / 96, 389, 1)];
    for ((interval, page_size, days), surveys) in cases.into_iter().zip([false, true, false, false])
    {
        let whole = api::GetReportRequest {
            from_ms: START.0 + 50 * Millis::hours(1).0,
            interval_ms: Some(interval),
            earlier_days: Some(days),
            dispositions: false,
            surveys,
            ..whole_report(api::ReportSubject::Queues)
        };
        let (expected, _) = report(&history, &whole, true);
        let mut request = api::GetReportRequest { page_size, ..whole };
        let (mut rows, mut survey_rows, mut pages) = (Vec::new(), Vec::new(), 0);
        while pages == 0 || request.page_from_ms.is_some() {
            let (page, _) = report(&history, &request, true);
            rows.extend(page.rows);
            survey_rows.extend(page.surveys.unwrap_or_default().rows);
            (request.page_from_ms, pages) = (page.next_from_ms, pages + 1);
        }
        assert!(pages > 2, "{whole:?}");
        assert_eq!(survey_rows, expected.surveys.unwrap_or_default().rows, "{whole:?}");
        assert_eq!(rows, if surveys { Vec::new() } else { expected.rows }, "{whole:?}");
    }
}

#[test]
fn incremental_agent_statistics_equal_a_full_read() {
    let (mut history, mut today) = (History::new(10), AgentsToday::default());
    for entry in 1..30 {
        history.append_entry();
        if entry % 4 == 0 {
            let (range, records) = history.take_segment();
            history.records.write_segment(range, records).unwrap();
        }
        let (fork, records, recent) = (history.fork(), &history.records, &history.recent);
        let expected = AgentsToday::default().refresh(&fork, records, recent).unwrap();
        assert!(!expected.0.is_empty());
        for _ in 0..2 {
            assert_eq!(today.refresh(&fork, records, recent).unwrap(), expected, "entry {entry}");
        }
    }
}
