use super::*;

fn interval(answered_in: u32, abandoned_in: u32, late: u32, late_abandons: u32) -> QueueCounters {
    let (target, short) = (Millis::seconds(20), Millis::ZERO);
    let mut c = QueueCounters::default();
    (0..answered_in).for_each(|_| c.count_answered(Millis::seconds(20), target));
    (0..abandoned_in).for_each(|_| c.count_abandoned(Millis::seconds(20), target, short));
    (0..late).for_each(|_| c.count_answered(Millis(20_001), target));
    (0..late_abandons).for_each(|_| c.count_abandoned(Millis(20_001), target, short));
    c
}

fn per_mille(c: &QueueCounters) -> [Option<u64>; 4] {
    let s = c.service_level();
    [s.ignore, s.negative, s.positive, s.answered].map(Ratio::per_mille)
}

#[test]
fn service_levels_match_published_vectors() {
    let c = interval(70, 10, 20, 0);
    assert_eq!(per_mille(&c), [Some(778), Some(700), Some(800), Some(778)]);
    let c = interval(70, 10, 20, 5);
    assert_eq!(per_mille(&c), [Some(737), Some(667), Some(762), Some(778)]);
}

#[test]
fn nothing_divides_by_zero() {
    let c = QueueCounters::default();
    assert_eq!(per_mille(&c), [None; 4]);
    assert_eq!(c.asa_ms().scaled(1), None);
    assert_eq!(c.aht_ms().scaled(1), None);
    assert_eq!(c.abandon_rate().per_mille(), None);
    assert_eq!(AgentCounters::default().occupancy().per_mille(), None);
}

#[test]
fn block_rolls_over_with_interval_and_day() {
    let settings = Settings::default();
    let mut block = Block::<AgentCounters>::default();
    let day = 86_400_000;
    block.count(LogTime(day - 1), &settings, AgentCounters::count_answered);
    block.count(LogTime(day), &settings, AgentCounters::count_answered);
    assert_eq!((block.interval.answered, block.previous.answered), (1, 1));
    assert_eq!(block.today.answered, 1, "counters reset on a new day");
    let later = block.at(LogTime(day + 3 * limits::INTERVAL.0), &settings);
    assert_eq!((later.interval.answered, later.previous.answered), (0, 0));
    assert_eq!(later.today.answered, 1);
    for now in [0, day - 1, day, day + 1, day + 3 * limits::INTERVAL.0, 2 * day, 3 * day] {
        let now = LogTime(now);
        assert_eq!(block.today_at(now, &settings), block.at(now, &settings).today, "{now:?}");
    }
}
