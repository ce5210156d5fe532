//! Log time: gaps, deadlines, calendars, closures.

use acd::agent::Presence;
use acd::command::{ClusterCommand, ConfigCommand, ContactCommand, SiteCommand, Submission};
use acd::config::{Calendar, Interval, Overflow, QueueConfig, Settings};
use acd::event::{Alarm, Event, OfferEnd};
use acd::ids::{CalendarId, NodeId, Revision};
use acd::limits;
use acd::record::Outcome;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::time::{LogTime, Millis};
use acd::timetable::Rules;

use crate::scene::*;

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s
}

/// Simulates a leaderless period of length `duration`, after which node 2 becomes leader.
fn simulate_leaderless_period(s: &mut Scene, duration: Millis) {
    s.now += duration.0;
    s.apply_ok("node-2", ClusterCommand::TermStarted { leader: NodeId(2), gap: duration });
}

fn tick() -> Submission {
    Submission::new(principal("node-1"), ClusterCommand::Tick.into())
}

fn by(who: &str, command: impl Into<acd::command::Command>) -> Submission {
    Submission::new(principal(who), command.into())
}

// -- Gaps -----------------------------------------------------------------------------------------

#[test]
fn leaderless_gap_does_not_cause_mass_rona() {
    let mut s = scene();
    for n in 0..20 {
        s.add_ready_agent(&format!("a{n}"), "kyiv", &[("billing", 1)]);
        s.call(&format!("c{n}"), "billing", "kyiv");
    }
    s.advance(seconds(5));
    simulate_leaderless_period(&mut s, seconds(30));
    for n in 0..20 {
        assert_eq!(s.state(&format!("c{n}")), "offered");
    }
    s.advance(Millis(14_999));
    assert_eq!(s.state("c0"), "offered", "20 s answer timeout, minus the 5 s already elapsed");
    s.advance(Millis(1));
    assert_eq!(s.offer_ends("c0"), [OfferEnd::Rona]);
}

#[test]
fn waiting_time_includes_leaderless_gaps() {
    let mut s = scene();
    let steps = vec![acd::config::Step { sites: vec![site("lviv")], ..step_at(0) }, step_at(30)];
    s.put_queue(QueueConfig { steps, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    simulate_leaderless_period(&mut s, seconds(30));
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the 30 s duration is unaffected");
    s.connect("c1");
    s.complete("c1");
    let record = s.record("c1");
    assert_eq!(record.answered.unwrap().since(record.arrived), seconds(30));
}

#[test]
fn agent_and_ingress_deadlines_shift_by_gap() {
    let mut s = scene();
    s.put_queue(QueueConfig { wait_max: seconds(60), ..queue_config("billing") });
    s.attach("edge-lviv", "lviv");
    s.put_agent(roster_entry("anna", "kyiv", &[]));
    s.log_in("anna", "kyiv");
    s.call("waiting", "billing", "kyiv");
    s.call("stranded", "billing", "lviv");
    s.detach("edge-lviv", "lviv");
    s.lose_session("anna");
    s.advance(seconds(50));
    simulate_leaderless_period(&mut s, Millis::minutes(10));
    assert_eq!((s.state("waiting"), s.state("stranded")), ("queued", "stranded"));
    assert!(matches!(s.presence("anna"), Presence::Unreachable { .. }));
    s.advance(seconds(10));
    assert_eq!(s.record("waiting").outcome, Outcome::WaitedTooLong);
    s.advance(seconds(60));
    assert_eq!(*s.presence("anna"), Presence::Offline);
    s.advance(seconds(180));
    assert_eq!(s.record("stranded").outcome, Outcome::LostIngress);
}

#[test]
fn gap_is_capped_at_time_since_last_entry() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.now += 1_000;
    let gap = Millis::hours(9);
    s.apply_ok("node-2", ClusterCommand::TermStarted { leader: NodeId(2), gap });
    s.advance(seconds(20));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona]);
}

// -- Deadlines ------------------------------------------------------------------------------------

/// Creates a test centre with `count` queued calls that exceeded their queue's maximum wait one
/// millisecond ago.
fn overdue_calls(count: usize) -> Scene {
    let mut s = scene();
    s.put_queue(QueueConfig { wait_max: seconds(60), ..queue_config("impatient") });
    let arrive = |n| by("edge-kyiv", ContactCommand::Enqueue(call(&format!("d{n}"), "impatient")));
    s.apply_entry((0..count).map(arrive).collect());
    s.now += 60_001;
    s
}

/// Returns the number of closed contacts.
fn closed_count(s: &Scene) -> usize {
    let closed = |event: &&Event| {
        let Event::Contact { what, .. } = event else { return false };
        matches!(what, acd::event::ContactEvent::Closed(_))
    };
    s.events.iter().filter(closed).count()
}

#[test]
fn deadlines_beyond_per_entry_limit_fire_in_next_entry() {
    let most = limits::DEADLINES_PER_ENTRY_MAX as usize;
    let mut s = overdue_calls(most + 200);
    s.apply_entry(vec![tick(), tick(), tick()]);
    assert_eq!(closed_count(&s), most, "the limit is independent of the entry's command count");
    assert_eq!(s.centre.next_deadline(), Some(LogTime(s.now - 1)), "the deadline is already due");
    s.apply_entry(vec![tick()]);
    assert_eq!(closed_count(&s), most + 200);
}

#[test]
fn overdue_contact_deadline_fires_before_command() {
    let last = limits::DEADLINES_PER_ENTRY_MAX as usize;
    let mut s = overdue_calls(last + 1);
    let hang_up = ContactCommand::HangUp { contact: contact(&format!("d{last}")) };
    s.apply_ok("edge-kyiv", hang_up);
    let record = s.record(&format!("d{last}"));
    assert_eq!(record.outcome, Outcome::WaitedTooLong, "the wait limit expired before the hang-up");
}

#[test]
fn overdue_agent_deadline_fires_before_command() {
    let mut s = overdue_calls(limits::DEADLINES_PER_ENTRY_MAX as usize);
    s.now -= 60_001;
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.lose_session("anna");
    s.now += Millis::minutes(2).0;
    s.log_in("anna", "kyiv");
    let offline = acd::event::AgentEvent::Offline;
    assert!(s.agent_history("anna").contains(&&offline), "the deadline had passed");
    assert!(matches!(s.presence("anna"), Presence::NotReady(_)));
}

#[test]
fn expired_closure_ends_before_command() {
    let mut s = overdue_calls(limits::DEADLINES_PER_ENTRY_MAX as usize);
    s.now -= 60_001;
    let until = LogTime(s.now + 60_001);
    s.apply_ok("olena", close("billing", until, false));
    s.now += 60_001;
    let reply = s.apply_ok("edge-kyiv", ContactCommand::Enqueue(call("c1", "billing")));
    assert!(matches!(reply, Reply::Enqueued { .. }), "{reply:?}");
}

#[test]
fn expired_cordon_ends_before_command() {
    let mut s = overdue_calls(limits::DEADLINES_PER_ENTRY_MAX as usize);
    s.now -= 60_001;
    let (deadline, expiry) = (Millis(60_001), Millis(60_001));
    let (callback, force, expected) = (false, false, None);
    let lviv = site("lviv");
    s.apply_ok(
        "olena",
        SiteCommand::Drain { site: lviv, deadline, expiry, callback, force, expected },
    );
    s.now += 60_001;
    let cancel = SiteCommand::CancelDrain { site: site("lviv"), expected: None };
    assert_eq!(s.try_as("olena", cancel).unwrap_err().code(), "wrong-site-state");
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn deadline_does_not_fire_in_entry_that_set_it() {
    let mut s = scene();
    s.put_queue(QueueConfig { offer_timeout: Millis(1), ..queue_config("hasty") });
    s.add_ready_agent("anna", "kyiv", &[("hasty", 1)]);
    let late = ClusterCommand::SetTime { to: LogTime(s.now).plus(seconds(60)) };
    let enqueue = ContactCommand::Enqueue(call("c1", "hasty"));
    let answers = s.apply_entry(vec![by("edge-kyiv", enqueue), by("node-1", late), tick()]);
    assert_eq!(answers[1], Err(Rejection::NotFirst));
    assert_eq!(s.state("c1"), "offered");
    s.now += 1;
    s.apply_entry(vec![]);
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona], "an empty entry advances time");
}

// -- The clock ------------------------------------------------------------------------------------

#[test]
fn time_never_goes_back() {
    let mut s = scene();
    let now = s.centre.now();
    s.now -= 5_000;
    s.apply_entry(vec![tick()]);
    assert_eq!(s.centre.now(), now);
    s.now += 5_000;
    let back = ClusterCommand::SetTime { to: LogTime(now.0 - 1) };
    assert_eq!(s.refused("node-1", back), Rejection::TimeGoesBack);
}

#[test]
fn clock_correction_does_not_count_as_waiting() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let (from, to) = (LogTime(s.now), LogTime(s.now).plus(Millis::hours(1)));
    s.apply_ok("node-1", ClusterCommand::SetTime { to });
    s.now = to.0;
    assert_eq!((s.centre.now(), s.state("c1")), (to, "offered"));
    assert!(s.events.contains(&Event::TimeSet { from, to }));
    let audited = s.audit().pop().unwrap();
    assert_eq!(audited.command, ClusterCommand::SetTime { to }.into());
    s.advance(seconds(20));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona]);
}

#[test]
fn clients_can_advance_time_only_in_replay() {
    let mut s = scene();
    let to = LogTime(s.now).plus(seconds(60));
    assert_eq!(s.refused("desk", ClusterCommand::AdvanceTo { to }), Rejection::NotAReplay);
    let mut s = Scene::blank();
    let (cluster, site, admin) = (label("replay"), site("kyiv"), principal("olena"));
    s.apply_ok("olena", ClusterCommand::Init { cluster, site, admin, replay: true, rules: None });
    let to = LogTime(915_148_800_000);
    let reply = s.apply_ok("olena", ClusterCommand::AdvanceTo { to });
    assert_eq!(reply, Reply::Time { now: to, next_deadline: None });
    s.now += 5_000;
    s.apply_entry(vec![tick()]);
    assert_eq!(s.centre.now(), to, "timestamps are ignored");
    let back = ClusterCommand::AdvanceTo { to: LogTime(to.0 - 1) };
    assert_eq!(s.refused("olena", back), Rejection::TimeGoesBack);
}

// -- Opening hours --------------------------------------------------------------------------------

/// Returns a calendar that is open for an hour from `now` and covers one day.
fn calendar(now: u64) -> Calendar {
    let (start, end) = (LogTime(now), LogTime(now).plus(Millis::hours(1)));
    Calendar {
        id: CalendarId::new("office").unwrap(),
        name: label("office"),
        open: vec![Interval { start, end }],
        covers_until: LogTime(now).plus(Millis::days(1)),
    }
}

fn office() -> Scene {
    let mut s = Scene::new();
    let config = calendar(s.now);
    s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
    let calendar = Some(CalendarId::new("office").unwrap());
    s.put_queue(QueueConfig { calendar, closed: Overflow::Reject, ..queue_config("billing") });
    s
}

#[test]
fn closing_time_serves_waiting_contacts_and_rejects_new_ones() {
    let mut s = office();
    s.advance(Millis(Millis::hours(1).0 - 1));
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(1));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.record("c2").outcome, Outcome::TurnedAwayClosed);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn expired_calendar_raises_alarm_and_leaves_queue_open() {
    let mut s = office();
    s.advance(Millis::days(1));
    let alarm = Alarm::CalendarEnds { calendar: "office".into(), at: LogTime(s.now) };
    assert!(s.events.contains(&Event::Alarm(alarm)));
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn alarm_is_raised_a_month_before_calendar_expires() {
    let mut s = Scene::new();
    let mut config = calendar(s.now);
    config.covers_until = LogTime(s.now).plus(Millis::days(400));
    s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
    let alarms = |s: &Scene| s.events.iter().filter(|e| matches!(e, Event::Alarm(_))).count();
    s.advance(Millis(Millis::days(370).0 - 1));
    assert_eq!(alarms(&s), 0);
    s.advance(Millis(1));
    assert_eq!(alarms(&s), 1);
}

// -- Closures -------------------------------------------------------------------------------------

fn close(id: &str, until: LogTime, flush: bool) -> ConfigCommand {
    ConfigCommand::CloseQueue { queue: queue(id), until, flush, expected: None }
}

#[test]
fn closure_expires_automatically() {
    let mut s = scene();
    let until = LogTime(s.now).plus(seconds(60));
    s.apply_ok("olena", close("billing", until, false));
    s.advance(Millis(59_999));
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.record("c1").outcome, Outcome::TurnedAwayClosed);
    s.advance(Millis(1));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "queued");
}

#[test]
fn closure_rejects_waiting_callers_only_with_flush() {
    for (flush, state) in [(false, "queued"), (true, "closed")] {
        let mut s = scene();
        s.call("c1", "billing", "kyiv");
        s.enqueue(on_channel(acd::channel::Channel::Callback, "back", "billing"), "kyiv");
        let until = LogTime(s.now).plus(seconds(60));
        s.apply_ok("olena", close("billing", until, flush));
        assert_eq!((s.state("c1"), s.state("back")), (state, "scheduled"));
    }
}

#[test]
fn queue_can_be_reopened_early() {
    let mut s = scene();
    s.apply_ok("olena", close("billing", LogTime(s.now).plus(seconds(60)), false));
    s.apply_ok("olena", ConfigCommand::ReopenQueue { queue: queue("billing"), expected: None });
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn closure_must_end_in_the_future() {
    let mut s = scene();
    let now = close("billing", LogTime(s.now), false);
    assert_eq!(s.refused("olena", now).code(), "out-of-range");
}

#[test]
fn leader_derives_opening_hours_from_timetable() {
    let mut s = scene();
    let calendar = CalendarId::new("office").unwrap();
    let hours = |covers_until| Calendar {
        id: CalendarId::new("office").unwrap(),
        name: label("office"),
        open: vec![],
        covers_until: LogTime(covers_until),
    };
    let (soon, later) = (s.now + 1_000, LogTime(s.now + 100_000));
    s.apply_ok("olena", ConfigCommand::PutCalendar { config: hours(soon), expected: None });
    let extend = |revision| ClusterCommand::ExtendCalendar {
        calendar: calendar.clone(),
        revision: Revision(revision),
        open: vec![],
        covers_until: later,
    };
    assert_eq!(s.refused("node-1", extend(1)).code(), "unknown", "no feature level was specified");
    let rules = Some(Rules::new("never").unwrap());
    s.apply_ok("olena", ConfigCommand::PutTimetable { of: Some(calendar.clone()), rules });
    s.apply_ok("node-1", extend(1));
    assert_eq!(s.centre.calendar(&calendar), Some((&hours(later.0), Revision(1))));
    assert_eq!(s.refused("node-1", extend(2)).code(), "stale-revision");
}

#[test]
fn timetables_apply_until_overridden_by_explicit_times() {
    let mut s = office();
    let id = CalendarId::new("office").unwrap();
    let (day, now) = (Millis::days(1), LogTime(s.now));
    let settings = |hours: &[u64]| Settings {
        day_starts: hours.iter().map(|hour| now.plus(Millis::hours(*hour))).collect(),
        ..Settings::default()
    };
    let put_days = |hours| ConfigCommand::PutSettings { settings: settings(hours), expected: None };
    s.apply_ok("olena", put_days(&[0, 24, 47]));
    let put_rules = |s: &mut Scene| {
        for of in [None, Some(id.clone())] {
            let rules = Some(Rules::new("as ever").unwrap());
            s.apply_ok("olena", ConfigCommand::PutTimetable { of, rules });
        }
    };
    let outdated = |s: &Scene| s.centre.timetables().map(|t| t.outdated).collect::<Vec<_>>();
    let put = |s: &mut Scene, config| {
        s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
    };
    put_rules(&mut s);

    // A client unaware of timetables reapplies the file, dropping past intervals and appending new
    // ones.
    s.advance(Millis::minutes(10));
    let mut config = calendar(s.now);
    config.open[0].end = now.plus(Millis::hours(1));
    config.covers_until = now.plus(day).plus(day);
    let next = Interval { start: now.plus(day), end: now.plus(day).plus(Millis::hours(1)) };
    config.open.push(next);
    put(&mut s, config.clone());
    s.apply_ok("olena", put_days(&[24, 47, 71]));
    assert_eq!(outdated(&s), [false, false]);

    // An operator sets different hours and days. The leader must not overwrite them from the old
    // timetables.
    config.open[1].end = now.plus(day).plus(Millis::hours(2));
    put(&mut s, config.clone());
    assert_eq!(outdated(&s), [false, true]);
    s.apply_ok("olena", put_days(&[24, 48, 72]));
    assert_eq!(outdated(&s), [true, true]);
    let (revision, covers_until) = (s.centre.calendar(&id).unwrap().1, config.covers_until);
    let extend = ClusterCommand::ExtendCalendar {
        calendar: id.clone(),
        revision,
        open: vec![],
        covers_until,
    };
    assert_eq!(s.refused("node-1", extend).code(), "unknown");
    let (revision, day_starts) = (s.centre.settings_revision(), vec![]);
    let extend = ClusterCommand::ExtendDays { revision, day_starts };
    assert_eq!(s.refused("node-1", extend).code(), "unknown");
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    assert!(acd::Centre::restore(&bytes).unwrap().timetables().all(|t| t.outdated));
    put_rules(&mut s);
    assert_eq!(outdated(&s), [false, false]);
}

#[test]
fn todays_counters_survive_time_zone_change() {
    // The call is at 06:00 UTC, and the zone changes at 08:00.
    for (level, midnight_hour, expected) in [(6, 3, 1), (6, -2, 1), (6, 7, 0), (5, 3, 0)] {
        let mut s = Scene::at_level(level);
        let utc_midnight = Settings::default().day_end(LogTime(s.now));
        s.advance(utc_midnight.plus(Millis::hours(6)).since(LogTime(s.now)));
        s.put_queue(queue_config("billing"));
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        s.complete("c1");
        s.advance(Millis::hours(2));
        let midnight = LogTime(utc_midnight.0.saturating_add_signed(midnight_hour * 3_600_000));
        let settings = Settings { day_starts: vec![midnight], ..Settings::default() };
        s.apply_ok("olena", ConfigCommand::PutSettings { settings, expected: None });
        let answered = |at: LogTime| {
            let settings = s.centre.settings();
            let billing = s.centre.queue(&queue("billing")).unwrap().metrics.at(at, settings);
            let anna = s.centre.agent(&agent("anna")).unwrap().metrics.at(at, settings);
            [billing.today.answered, anna.today.answered]
        };
        let later = LogTime(s.now).plus(limits::INTERVAL);
        assert_eq!(answered(later), [expected; 2], "level {level}, hour {midnight_hour}");
        assert_eq!(answered(midnight.plus(Millis::days(1))), [0; 2]);
    }
}
