//! Tests of what is counted, when and where. Ratios are computed by readers.

use acd::channel::Channel;
use acd::command::{ClusterCommand, ConfigCommand, ContactCommand};
use acd::config::{Overflow, QueueConfig, ServiceTarget};
use acd::ids::NodeId;
use acd::limits;
use acd::metrics::{AgentCounters, QueueCounters, Ratio};
use acd::report::Subject;
use acd::time::{LogTime, Millis};

use super::reports::{report, stats_records};
use crate::scene::*;

/// Creates a test centre with one queue, served by the agent Anna in Kyiv, with a 20 s service
/// level target and a 5 s short-abandon threshold.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s
}

/// Returns the current reporting day's counters for the queue `id`.
fn queue_day(s: &Scene, id: &str) -> QueueCounters {
    let queue = s.centre.queue(&queue(id)).unwrap();
    queue.metrics.at(LogTime(s.now), s.centre.settings()).today
}

fn site_day(s: &Scene, site_name: &str) -> QueueCounters {
    let site = s.centre.site(&site(site_name)).unwrap();
    site.metrics.at(LogTime(s.now), s.centre.settings()).today
}

fn agent_day(s: &Scene, id: &str) -> AgentCounters {
    let agent = s.centre.agent(&agent(id)).unwrap();
    agent.metrics.at(LogTime(s.now), s.centre.settings()).today
}

/// Returns the name and value of each non-zero contact count in `c`. Time totals and the wait
/// histogram are omitted.
fn counts(c: &QueueCounters) -> Vec<(&'static str, u32)> {
    let all = [
        ("offered", c.offered),
        ("answered", c.answered),
        ("answered in target", c.answered_in_target),
        ("abandoned", c.abandoned),
        ("abandoned in target", c.abandoned_in_target),
        ("short abandons", c.short_abandons),
        ("overflowed", c.overflowed),
        ("rejected", c.rejected),
        ("closed", c.closed),
        ("callbacks", c.callbacks),
        ("lost", c.lost),
        ("transferred", c.transferred),
        ("declined", c.declined),
        ("rona", c.rona),
        ("handled", c.handled),
    ];
    all.into_iter().filter(|(_, n)| *n > 0).collect()
}

// -- One transition, one count --------------------------------------------------------------------

#[test]
fn answered_call_counts_once_for_queue_site_and_agent() {
    let mut s = scene();
    s.call("c1", "billing", "lviv");
    assert_eq!(counts(&queue_day(&s, "billing")), [], "counted when waiting ends");
    s.advance(seconds(4));
    s.connect("c1");
    let answered = [("offered", 1), ("answered", 1), ("answered in target", 1)];
    assert_eq!(counts(&queue_day(&s, "billing")), answered);
    s.advance(seconds(60));
    s.hold("c1");
    s.advance(seconds(7));
    s.end("c1");
    s.advance(seconds(10));
    s.complete("c1");
    let all = [&answered[..], &[("handled", 1)]].concat();
    let day = queue_day(&s, "billing");
    assert_eq!(counts(&day), all);
    assert_eq!((day.wait_ms, day.wait_max_ms), (4_000, 4_000));
    assert_eq!((day.talk_ms, day.hold_ms, day.wrap_up_ms), (60_000, 7_000, 10_000));
    assert_eq!(day.wait_histogram[0], 1, "the wait is in the bucket up to 5 s");
    assert_eq!((site_day(&s, "kyiv"), site_day(&s, "lviv")), (day, QueueCounters::default()));
    let anna = agent_day(&s, "anna");
    assert_eq!((anna.answered, anna.handled), (1, 1));
    assert_eq!((anna.talk_ms, anna.hold_ms, anna.wrap_up_ms), (60_000, 7_000, 10_000));
}

#[test]
fn abandon_counts_with_its_wait_at_media_site() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for (id, wait) in [("short", 4_999), ("in-target", 5_000), ("late", 20_001)] {
        s.call(id, "billing", "lviv");
        s.advance(Millis(wait));
        s.hang_up(id, "lviv");
    }
    let day = queue_day(&s, "billing");
    let expected =
        [("offered", 3), ("abandoned", 3), ("abandoned in target", 2), ("short abandons", 1)];
    assert_eq!(counts(&day), expected);
    assert_eq!(day.abandon_rate(), Ratio::new(2, 3), "short abandons are excluded");
    assert_eq!(site_day(&s, "lviv"), day);
}

#[test]
fn rona_does_not_count_as_second_offered() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(20));
    assert_eq!(counts(&queue_day(&s, "billing")), [("rona", 1)]);
    assert_eq!((agent_day(&s, "anna").rona, site_day(&s, "kyiv").rona), (1, 1));
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    s.advance(seconds(5));
    s.connect("c1");
    assert_eq!(counts(&queue_day(&s, "billing")), [("offered", 1), ("answered", 1), ("rona", 1)]);
    assert_eq!(queue_day(&s, "billing").wait_ms, 25_000, "ring time counts as wait time");
}

#[test]
fn decline_counts_for_declining_agent() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    assert_eq!(counts(&queue_day(&s, "billing")), [("declined", 1)]);
    assert_eq!((agent_day(&s, "anna").declined, site_day(&s, "kyiv").declined), (1, 1));
}

#[test]
fn hang_up_during_offer_counts_only_as_abandoned() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(10));
    s.hang_up("c1", "kyiv");
    let abandoned = [("offered", 1), ("abandoned", 1), ("abandoned in target", 1)];
    assert_eq!(counts(&queue_day(&s, "billing")), abandoned);
    assert_eq!(agent_day(&s, "anna").handled, 0);
}

#[test]
fn transfer_ends_one_wait_and_starts_another() {
    let mut s = scene();
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("boris", "lviv", &[("loans", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.advance(seconds(30));
    s.transfer("c1", to_queue("loans"));
    let from = [
        ("offered", 1),
        ("answered", 1),
        ("answered in target", 1),
        ("transferred", 1),
        ("handled", 1),
    ];
    assert_eq!(counts(&queue_day(&s, "billing")), from);
    assert_eq!(counts(&queue_day(&s, "loans")), []);
    s.advance(seconds(8));
    s.connect("c1");
    s.advance(seconds(5));
    s.complete("c1");
    let loans = queue_day(&s, "loans");
    assert_eq!((loans.answered, loans.wait_ms, loans.talk_ms), (1, 8_000, 5_000));
    assert_eq!(queue_day(&s, "billing").talk_ms, 30_000);
    assert_eq!((agent_day(&s, "anna").transferred, agent_day(&s, "boris").transferred), (1, 0));
}

#[test]
fn overflow_is_offered_in_both_queues_and_answered_in_one() {
    let mut s = Scene::new();
    s.put_queue(queue_config("general"));
    let overflow = Overflow::Queue(queue("general"));
    s.put_queue(QueueConfig { wait_max: seconds(60), overflow, ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(60));
    assert_eq!(counts(&queue_day(&s, "billing")), [("offered", 1), ("overflowed", 1)]);
    assert_eq!(counts(&queue_day(&s, "general")), []);
    s.add_ready_agent("anna", "kyiv", &[("general", 1)]);
    s.connect("c1");
    let general = queue_day(&s, "general");
    assert_eq!((general.offered, general.answered, general.wait_ms), (1, 1, 0));
}

#[test]
fn planned_closure_does_not_lower_service_level() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    let (queue, until) = (queue("billing"), LogTime(s.now + 3_600_000));
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush: true, expected: None });
    s.call("c3", "billing", "kyiv");
    let day = queue_day(&s, "billing");
    assert_eq!((day.offered, day.answered_in_target, day.rejected, day.closed), (3, 1, 2, 2));
    assert_eq!(day.service_level().negative.per_mille(), Some(1_000));
    assert_eq!(site_day(&s, "kyiv").closed, 2);
}

#[test]
fn overflow_from_closed_queue_does_not_lower_service_level() {
    for (level, closed) in [(3, 0), (4, 1)] {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("sales"));
        let overflow = Overflow::Queue(queue("sales"));
        s.put_queue(QueueConfig { closed: overflow, ..queue_config("billing") });
        let (queue, until) = (queue("billing"), LogTime(s.now + 3_600_000));
        s.apply_ok(
            "olena",
            ConfigCommand::CloseQueue { queue, until, flush: false, expected: None },
        );
        s.advance(seconds(1));
        s.call("c1", "billing", "kyiv");
        let day = queue_day(&s, "billing");
        assert_eq!((day.overflowed, day.closed), (1, closed), "feature level {level}");
        assert_eq!(day.served(), 1 - closed);
        s.hang_up("c1", "kyiv");
        let stats = s.centre.interval_stats().rows.iter().map(|(_, sums)| sums.contacts.closed);
        assert_eq!(stats.max(), Some(closed), "feature level {level}");
        // A long history is counted chunk by chunk.
        s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
        s.call("c2", "billing", "kyiv");
        s.connect("c2");
        for _ in 0..limits::PASSAGE_MOMENTS {
            s.hold("c2");
            s.retrieve("c2");
        }
        assert!(s.contact("c2").way.chunk_summary().is_some());
        let stats = s.centre.interval_stats().rows.iter().map(|(_, sums)| sums.contacts.closed);
        assert_eq!(stats.max(), Some(2 * closed), "feature level {level}");
    }
}

#[test]
fn closed_counter_is_unused_before_level_4() {
    for (level, expected) in [(3, 0), (4, 1)] {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("billing"));
        let (queue, until) = (queue("billing"), LogTime(s.now + 3_600_000));
        s.apply_ok(
            "olena",
            ConfigCommand::CloseQueue { queue, until, flush: false, expected: None },
        );
        s.advance(seconds(1));
        s.call("c1", "billing", "kyiv");
        let closed = |counters: &QueueCounters| counters.closed;
        assert_eq!(closed(&queue_day(&s, "billing")), expected, "feature level {level}");
        let stats = s.centre.interval_stats().rows.iter().map(|(_, sums)| closed(&sums.contacts));
        assert_eq!(stats.max(), Some(expected), "feature level {level}");
    }
}

#[test]
fn full_queue_and_maximum_wait_count_as_rejected() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { length_max: 1, wait_max: seconds(9), ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    s.advance(seconds(9));
    assert_eq!(counts(&queue_day(&s, "billing")), [("offered", 2), ("rejected", 2)]);
}

#[test]
fn callback_is_counted_and_keeps_waiting() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    let contact = contact("c1");
    s.apply_ok("edge-kyiv", ContactCommand::RequestCallback { contact, not_before: None });
    assert_eq!(counts(&queue_day(&s, "billing")), [("callbacks", 1)]);
}

#[test]
fn given_up_contact_counts_as_lost_not_abandoned() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.attach("edge-lviv", "lviv");
    s.call("c1", "billing", "lviv");
    s.detach("edge-lviv", "lviv");
    s.call("c2", "billing", "kyiv");
    s.apply_ok("olena", ContactCommand::Remove { contact: contact("c2") });
    s.advance(Millis::minutes(5));
    assert_eq!(counts(&queue_day(&s, "billing")), [("offered", 2), ("lost", 2)]);
}

// -- Ratios through real commands -----------------------------------------------------------------

/// Enqueues, answers and completes `calls` calls in turn, each after a wait of `wait` seconds.
/// Their ids start with `prefix`.
fn answer(s: &mut Scene, prefix: &str, calls: usize, wait: u64) {
    for n in 0..calls {
        let id = format!("{prefix}{n}");
        s.call(&id, "billing", "kyiv");
        s.advance(seconds(wait));
        s.connect(&id);
        s.complete(&id);
    }
}

#[test]
fn four_service_levels_match_published_example() {
    let mut s = Scene::new();
    let target = ServiceTarget { percent: 80, within: seconds(2), short_abandon: Millis::ZERO };
    s.put_queue(QueueConfig { target, ..queue_config("billing") });
    for n in 0..10 {
        let id = format!("abandoned{n}");
        s.call(&id, "billing", "kyiv");
        s.advance(seconds(2));
        s.hang_up(&id, "kyiv");
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    answer(&mut s, "in", 70, 2);
    answer(&mut s, "late", 20, 3);
    let level = |s: &Scene| {
        let level = queue_day(s, "billing").service_level();
        [level.ignore, level.negative, level.positive, level.answered].map(|r| r.per_mille())
    };
    assert_eq!(level(&s), [Some(778), Some(700), Some(800), Some(778)]);
    s.not_ready("anna", "lunch");
    for n in 0..5 {
        let id = format!("gave-up{n}");
        s.call(&id, "billing", "kyiv");
        s.advance(seconds(3));
        s.hang_up(&id, "kyiv");
    }
    assert_eq!(level(&s), [Some(737), Some(667), Some(762), Some(778)]);
    assert_eq!(queue_day(&s, "billing").asa_ms().scaled(1), Some(2_222), "(70 × 2 + 20 × 3) / 90");
}

#[test]
fn handling_time_and_occupancy() {
    let mut s = scene();
    s.advance(seconds(100));
    for id in ["c1", "c2"] {
        s.call(id, "billing", "kyiv");
        s.advance(seconds(5));
        s.connect(id);
        s.advance(seconds(60));
        s.hold(id);
        s.advance(seconds(15));
        s.end(id);
        s.advance(seconds(20));
        s.complete(id);
    }
    assert_eq!(queue_day(&s, "billing").aht_ms().scaled(1), Some(95_000), "60 + 15 + 20 s");
    let anna = agent_day(&s, "anna");
    assert_eq!(
        (anna.handling_ms, anna.available_ms),
        (200_000, 100_000),
        "ring time counts as handling time"
    );
    assert_eq!(anna.occupancy().per_mille(), Some(667));
}

#[test]
fn break_time_is_neither_handling_nor_available() {
    let mut s = scene();
    s.advance(seconds(10));
    s.not_ready("anna", "lunch");
    s.advance(seconds(1_000));
    s.set_ready("anna");
    s.advance(seconds(10));
    s.log_out("anna");
    let anna = agent_day(&s, "anna");
    assert_eq!((anna.handling_ms, anna.available_ms), (0, 20_000));
}

// -- Intervals ------------------------------------------------------------------------------------

#[test]
fn wait_counts_in_interval_in_which_it_ended() {
    let mut s = scene();
    s.advance(Millis(limits::INTERVAL.0 - 5_000));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(10));
    s.connect("c1");
    let block = |s: &Scene| {
        let queue = s.centre.queue(&queue("billing")).unwrap();
        queue.metrics.at(LogTime(s.now), s.centre.settings())
    };
    assert_eq!((block(&s).previous.offered, block(&s).interval.offered), (0, 1));
    s.advance(limits::INTERVAL);
    assert_eq!((block(&s).previous.offered, block(&s).interval.offered), (1, 0));
    assert_eq!(block(&s).today.offered, 1);
    s.advance(Millis::days(1));
    assert_eq!(block(&s).today.offered, 0, "counters reset on a new day");
}

#[test]
fn agent_time_is_split_among_its_intervals_from_level_7() {
    for (level, live, reported) in [
        (6, [(0, 20), (20, 0)], vec![(0, 20), (20, 0)]),
        (7, [(10, 5), (10, 0)], vec![(0, 15), (10, 5), (10, 0)]),
    ] {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("billing"));
        s.advance(limits::INTERVAL);
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.advance(Millis::minutes(20));
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        s.advance(Millis::minutes(20));
        s.complete("c1");

        let minutes = |handling: u64, available: u64| (handling / 60_000, available / 60_000);
        let block = s.centre.agent(&agent("anna")).unwrap().metrics;
        let counted =
            [block.previous, block.interval].map(|it| minutes(it.handling_ms, it.available_ms));
        assert_eq!(counted, live, "level {level}");
        assert_eq!(minutes(block.today.handling_ms, block.today.available_ms), (20, 20));
        let report = report(&s, &stats_records(&s), Subject::Agent, Some(limits::INTERVAL));
        let times = report.rows().values().map(|row| row.time);
        let times = times.map(|it| minutes(it.handling.0, it.available.0));
        assert_eq!(times.filter(|it| *it != (0, 0)).collect::<Vec<_>>(), reported, "level {level}");
    }
}

#[test]
fn todays_agent_time_excludes_yesterday() {
    let mut s = scene();
    s.advance(Millis::days(1));
    s.log_out("anna");
    let since_midnight = s.now - s.centre.settings().day_start(LogTime(s.now)).0;
    assert_eq!(agent_day(&s, "anna").available_ms, since_midnight);
}

#[test]
fn long_span_keeps_its_total_in_a_bounded_number_of_intervals() {
    let mut s = scene();
    s.advance(Millis::days(30));
    s.log_out("anna");
    let times = &s.centre.interval_stats().times;
    assert_eq!(times.len(), 7 * 24 * 4);
    assert_eq!(times.values().map(|time| time.available.0).sum::<u64>(), Millis::days(30).0);
}

#[test]
fn leaderless_gap_counts_as_waiting_time() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.now += 30_000;
    s.apply_ok("node-2", ClusterCommand::TermStarted { leader: NodeId(2), gap: seconds(30) });
    s.connect("c1");
    let day = queue_day(&s, "billing");
    assert_eq!((day.answered_in_target, day.wait_ms), (0, 30_000));
}

#[test]
fn email_is_counted_like_calls() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.accept("m1");
    s.complete("m1");
    let day = queue_day(&s, "billing");
    assert_eq!((day.offered, day.answered, day.handled), (1, 1, 1));
}
