//! The measurements in `docs/supervisors/accuracy.md`. They are slow or need external data, so they
//! run only with `--ignored --nocapture`.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, Instant};

use acd::config::RebalancingRules;
use acd::time::Millis;
use jiff::ToSpan;
use jiff::civil::Date;
use workforce::erlang::{Traffic, blocking};
use workforce::forecast::{Forecast, Profile, SLOTS};
use workforce::rebalance::Advisor;
use workforce::staffing::OCCUPANCY_MAX;
use workforce::what_if::Change;

use crate::advice::sample;
use crate::automatic::automatic;
use crate::erlang::assert_digits;
use crate::scenario::{BILLING, HANDLE_S, SALES, Scenario, level, level_if_any, minute};
use crate::{rebalance, what_if};

/// The interval at which a cluster's leader decides.
const INTERVAL: Millis = Millis::seconds(15);
/// A longer interval after a surge's first move, when most decisions need simulations.
const SURGE_INTERVAL: Millis = Millis::minutes(1);

fn variable(name: &str) -> String {
    std::env::var(name).unwrap_or_else(|_| panic!("set {name}"))
}

/// Reads the rows of the CSV file whose path is in the variable `name`, without the header.
fn rows(name: &str) -> Vec<Vec<String>> {
    let text = std::fs::read_to_string(variable(name)).unwrap();
    text.lines().skip(1).map(|line| line.split(',').map(String::from).collect()).collect()
}

/// Returns the seeds in `SEEDS`, such as `100..110`.
fn seeds() -> Range<u64> {
    let seeds = variable("SEEDS");
    let (first, end) = seeds.split_once("..").unwrap();
    first.parse().unwrap()..end.parse().unwrap()
}

/// Columns: model, calls per half-hour, handle time, agents, patience, threshold, then the expected
/// share blocked or waiting, service level, mean wait and share abandoned.
#[test]
#[ignore = "needs ERLANG_CSV"]
fn erlang_table() {
    let rows = rows("ERLANG_CSV");
    for row in &rows {
        let number = |column: usize| row[column].parse::<f64>().ok();
        let traffic = Traffic {
            rate: number(1).unwrap() / 1_800.0,
            handle_s: number(2).unwrap(),
            patience_s: number(4),
            threshold_s: number(5).unwrap_or_default(),
        };
        let agents = row[3].parse().unwrap();
        let result = traffic.performance(agents);
        let first = if row[0] == "B" { blocking(traffic.load(), agents) } else { result.waiting };
        let values = [first, result.service_level, result.wait_s, result.abandoned];
        for (value, expected) in values.into_iter().zip(&row[6..]).filter(|it| !it.1.is_empty()) {
            assert_digits(value, expected);
        }
    }
    println!("{} rows match", rows.len());
}

/// Columns: the date and its 48 half-hours. The first 12 weeks serve only as history.
#[test]
#[ignore = "needs ARRIVALS_CSV, and HOLIDAYS as dates separated by commas"]
fn forecast_error() {
    let holidays: Vec<Date> =
        variable("HOLIDAYS").split(',').map(|it| it.parse().unwrap()).collect();
    let profile = |row: &[String]| std::array::from_fn(|slot| row[slot + 1].parse().unwrap());
    let history: BTreeMap<Date, Profile> =
        rows("ARRIVALS_CSV").iter().map(|row| (row[0].parse().unwrap(), profile(row))).collect();
    let (mut errors, mut calls, mut covered, mut busy) = ([0.0; 3], 0.0, 0, 0);
    for (number, (date, actual)) in (0..).zip(&history).skip(12 * 7) {
        let week_start = *date - (number % 7).days();
        let known = history.range(..week_start).map(|(day, it)| (*day, *it)).collect();
        let forecast = Forecast::of(*date, &known, |day| holidays.contains(&day)).unwrap();
        let plain = Forecast::of(*date, &known, |_| false).unwrap();
        for slot in 0..SLOTS {
            let mean = (1..=8).map(|ago| history[&(*date - ago.weeks())][slot]).sum::<f64>() / 8.0;
            let expected = [forecast.expected[slot], plain.expected[slot], mean];
            for (error, expected) in errors.iter_mut().zip(expected) {
                *error += (expected - actual[slot]).abs();
            }
            calls += actual[slot];
            if forecast.expected[slot] >= 10.0 {
                let (low, high) = forecast.range(slot);
                busy += 1;
                covered += u32::from((low..=high).contains(&actual[slot]));
            }
        }
    }
    let [forecast, plain, mean] = errors.map(|error| 100.0 * error / calls);
    println!("WAPE: forecast {forecast:.2}, without holidays {plain:.2}, mean {mean:.2}");
    println!("the range covers {covered} of {busy} half-hours with 10 or more expected calls");
    assert!(forecast < mean);
}

/// The outcomes of automatic rebalancing on days with a surge of sales calls.
#[derive(Default)]
struct SurgeOutcomes {
    /// The minutes until each day's first move. Infinite if there was none.
    delays: Vec<f64>,
    /// Each day's sales and billing levels: without moves, with moves and with full pooling.
    levels: Vec<[[f64; 3]; 2]>,
}

impl SurgeOutcomes {
    fn add(&mut self, day: Scenario, surge: Range<u64>) {
        let interval = |moves: &[_]| if moves.is_empty() { INTERVAL } else { SURGE_INTERVAL };
        let ((with, moves), without) = (day.run_with_adaptive_leader(interval), day.visits());
        let pooled = day.pooled().visits();
        let levels = [SALES, BILLING]
            .map(|at| [&without, &with, &pooled].map(|it| level(it, at, surge.clone())));
        let since_start = |time_ms: u64| (time_ms as f64 - minute(surge.start).0 as f64) / 60_000.0;
        let moves: Vec<_> = moves
            .iter()
            .map(|it| {
                (it.agents.len(), since_start(it.started_ms), it.reverted_ms.map(since_start))
            })
            .collect();
        println!("sales and billing: {levels:.2?}; agents, start and end of moves: {moves:?}");
        self.delays
            .push(moves.iter().map(|it| it.1).find(|at| *at >= 0.0).unwrap_or(f64::INFINITY));
        self.levels.push(levels);
    }

    /// Prints a summary, and returns the median delay.
    fn report(&mut self) -> f64 {
        self.delays.sort_by(f64::total_cmp);
        let days = self.delays.len();
        let median = f64::midpoint(self.delays[(days - 1) / 2], self.delays[days / 2]);
        println!("first move after a median of {median} min: {:?}", self.delays);
        let mean = |queue: usize, policy: usize| {
            self.levels.iter().map(|day| day[queue][policy]).sum::<f64>() / days as f64
        };
        let means = [0, 1].map(|queue| [0, 1, 2].map(|policy| mean(queue, policy)));
        println!("mean of sales and billing without moves, with moves and pooled: {means:.3?}");
        median
    }
}

/// The stability of advice, and the coverage of the predicted ranges of sales.
#[derive(Default)]
struct AdviceOutcomes {
    samples: u32,
    changes: u32,
    /// The changes that came less than five minutes after the previous one.
    quick_changes: u32,
    /// The samples with a backlog, but without a recommendation or a reason.
    ignored_backlogs: u32,
    ranges: u32,
    covered: u32,
}

impl AdviceOutcomes {
    /// Asks for advice at every `step`th of `minutes`, and applies none of it.
    fn add(&mut self, day: &Scenario, minutes: Range<u64>, step: usize) {
        let (visits, mut advisor) = (day.visits(), Advisor::default());
        let mut simulation = day.run_until(minute(minutes.start));
        let (mut previous, mut changed_at) = (None, None);
        for at in minutes.step_by(step) {
            simulation.run_until(minute(at));
            let sample = sample(&mut advisor, &simulation);
            let action = sample.action().cloned();
            if previous.replace(action.clone()).is_some_and(|previous| previous != action) {
                self.changes += 1;
                if changed_at.replace(at).is_some_and(|it| at < it + 5) {
                    self.quick_changes += 1;
                    println!("quick change in minute {at}, to {:?}", sample.action());
                }
            }
            self.samples += 1;
            self.ignored_backlogs += u32::from(sample.has_backlog && sample.advice.is_none());
            let outcome = level_if_any(&visits, SALES, at..at + sample.horizon.0 / 60_000);
            if let Some(((low, high), outcome)) = sample.range.zip(outcome) {
                self.ranges += 1;
                self.covered += u32::from((low..=high).contains(&outcome));
            }
        }
    }

    /// Prints a summary, and returns the share of the outcomes within their ranges.
    fn report(&self, name: &str) -> f64 {
        let Self { samples, changes, quick_changes, ignored_backlogs, ranges, covered } = *self;
        println!("{name}: {covered} of {ranges} outcomes in range");
        println!("{name}: {changes} changes in {samples} samples, {quick_changes} within 5 min");
        assert_eq!(ignored_backlogs, 0);
        f64::from(covered) / f64::from(ranges)
    }
}

#[test]
#[ignore = "slow; needs SEEDS"]
fn surge_days() {
    let [mut doubled, mut tripled] = [10.0, 20.0].map(|added| {
        let mut outcomes = SurgeOutcomes::default();
        for seed in seeds() {
            let day = Scenario::calm(seed, 210).with_load(SALES, added, 120..210);
            outcomes.add(day.with_rules(automatic()), 120..210);
        }
        outcomes
    });
    doubled.report();
    assert!(tripled.report() <= 5.0);
    for [[sales_without, sales_with, _], [_, billing_with, _]] in doubled.levels {
        assert!(sales_with > sales_without + 0.3 && billing_with >= 0.8);
    }
}

/// Four times the load of [`surge_days`], with a shorter surge.
#[test]
#[ignore = "slow; needs SEEDS"]
fn large_surge_days() {
    let mut outcomes = SurgeOutcomes::default();
    for seed in seeds() {
        let day = Scenario::new(seed, 60, [90, 46]).with_load(BILLING, 40.0, 0..60);
        let day = day.with_load(SALES, 40.0, 0..60).with_load(SALES, 40.0, 30..60);
        outcomes.add(day.with_rules(RebalancingRules { agents_max: 40, ..automatic() }), 30..60);
    }
    assert!(outcomes.report() <= 5.0);
}

#[test]
#[ignore = "slow; needs SEEDS"]
fn large_calm_days() {
    for seed in seeds() {
        let day = Scenario::new(seed, 480, [90, 46]).with_load(BILLING, 40.0, 0..480);
        let day = day.with_load(SALES, 40.0, 0..480).with_rules(automatic());
        assert_eq!(day.run_with_leader(INTERVAL).1, [], "seed {seed}");
    }
}

#[test]
#[ignore = "slow; needs SEEDS"]
fn advice_days() {
    let (mut surge, mut calm) = (AdviceOutcomes::default(), AdviceOutcomes::default());
    for seed in seeds() {
        surge.add(&Scenario::surge(seed, 90, 30..90), 45..75, 1);
        calm.add(&Scenario::calm(seed, 210), 30..195, 15);
    }
    for coverage in [surge.report("surge"), calm.report("calm")] {
        assert!((0.7..=0.9).contains(&coverage), "{coverage}");
    }
    assert_eq!(surge.quick_changes, 0);
}

/// Reads a call log in the Anonymous Bank format. Returns, for each day with at least 400 calls from
/// 10:00 to 16:00, their times since 10:00 and the talk times of those that were answered.
fn bank_calls() -> BTreeMap<String, Vec<(Millis, Option<Millis>)>> {
    let text = std::fs::read_to_string(variable("QUORUMCALL_CALLS")).unwrap();
    let mut days: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for line in text.lines().skip(1) {
        let row: Vec<_> = line.split('\t').collect();
        let seconds = |column: usize| {
            row[column].split(':').fold(0, |sum, part| sum * 60 + part.parse::<u64>().unwrap())
        };
        let (left_menu, is_answered) = (seconds(7), row[12] == "AGENT");
        if (36_000..57_600).contains(&left_menu) && (is_answered || seconds(11) > 0) {
            let talk = is_answered.then(|| Millis::seconds(seconds(15)));
            days.entry(row[5].into())
                .or_default()
                .push((Millis::seconds(left_menu - 36_000), talk));
        }
    }
    days.retain(|_, calls| calls.len() >= 400);
    days
}

/// Returns a day whose sales calls are `calls`, staffed for their busiest hour, and their mean load.
fn bank_day(seed: u64, calls: &[(Millis, Option<Millis>)]) -> (Scenario, f64) {
    let talks: Vec<_> = calls.iter().filter_map(|call| call.1).collect();
    let handle_s = talks.iter().map(|talk| talk.0 as f64 / 1e3).sum::<f64>() / talks.len() as f64;
    let in_hour = |hour| calls.iter().filter(|call| call.0.0 / 3_600_000 == hour).count();
    let rate = (0..6).map(in_hour).max().unwrap() as f64 / 3_600.0;
    let traffic = Traffic { rate, handle_s, patience_s: Some(300.0), threshold_s: 20.0 };
    let agents = traffic.agents_required(0.8, OCCUPANCY_MAX) as usize;
    // The drawn calls supply the patience, and the handle times of abandoned calls.
    let mut day = Scenario::new(seed, 360, [24, agents]).with_load(SALES, 30.0, 0..360);
    day.arrivals.truncate(calls.len());
    for (arrival, (at, talk)) in day.arrivals.iter_mut().zip(calls) {
        (arrival.at, arrival.handle) = (minute(0).plus(*at), talk.unwrap_or(arrival.handle));
    }
    let erlangs = calls.len() as f64 / 21_600.0 * HANDLE_S;
    (day.with_load(BILLING, 10.0, 0..360).with_rules(automatic()), erlangs)
}

/// Each day runs as it was, and with twice and three times the sales calls from 12:00 to 13:30.
#[test]
#[ignore = "needs QUORUMCALL_CALLS"]
fn bank_days() {
    let (mut doubled, mut tripled) = (SurgeOutcomes::default(), SurgeOutcomes::default());
    let mut calm_moves = 0;
    let (mut surge, mut calm) = (AdviceOutcomes::default(), AdviceOutcomes::default());
    for (seed, (date, calls)) in (0..).zip(bank_calls()) {
        let (day, erlangs) = bank_day(seed, &calls);
        let (moves, unaided) = (day.run_with_leader(INTERVAL).1, day.visits());
        println!("{date}: {erlangs:.1} erlangs, level {:.2}", level(&unaided, SALES, 0..360));
        for done in moves {
            let at = (done.started_ms - minute(0).0) / 60_000;
            let outcome = level(&unaided, SALES, at..at + 15);
            println!("move in minute {at}; without it, the next 15 minutes have {outcome:.2}");
            // Real days have surges of their own.
            calm_moves += usize::from(outcome >= 0.8);
        }
        calm.add(&day, 30..345, 30);
        let with_surge = |added: f64| {
            let mut day = bank_day(seed, &calls).0.with_load(SALES, added, 120..210);
            day.period.end = minute(210);
            day
        };
        surge.add(&with_surge(erlangs), 135..165, 1);
        doubled.add(with_surge(erlangs), 120..210);
        tripled.add(with_surge(2.0 * erlangs), 120..210);
    }
    doubled.report();
    tripled.report();
    calm.report("calm");
    assert!((0.7..=0.9).contains(&surge.report("surge")));
    assert_eq!((calm_moves, surge.quick_changes), (0, 0));
}

#[test]
#[ignore = "slow; needs SEEDS"]
fn calm_days() {
    let mut total = 0;
    for seed in seeds() {
        let (visits, moves) =
            Scenario::calm(seed, 480).with_rules(automatic()).run_with_leader(INTERVAL);
        println!("seed {seed}: sales {:.3}, {} moves", level(&visits, SALES, 0..480), moves.len());
        total += moves.len();
    }
    assert_eq!(total, 0);
}

#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn speed_of_recommendation() {
    let day = Scenario::new(0, 20, [1_500, 1_000]).with_load(BILLING, 1_100.0, 0..20);
    let day = day.with_load(SALES, 1_200.0, 0..20);
    let simulation = day.run_until(minute(20));
    let start = Instant::now();
    let options = rebalance::options(&simulation);
    let (agents, levels) = (options[0].action.agents().len(), options[0].levels());
    println!("{} options in {:?}; {agents} agents: {levels:.2?}", options.len(), start.elapsed());
    assert!(options[0].is_recommended());
    assert!(start.elapsed() <= Duration::from_secs(2));
}

#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn speed_of_what_if() {
    let day = Scenario::new(0, 600, [30, 30]).with_load(BILLING, 25.0, 0..600);
    let day = what_if::past_day(day.with_load(SALES, 25.0, 0..600));
    let start = Instant::now();
    let all = day.compare(&[Change::Volume { factor: 1.15, queue: None }]).unwrap().pop_first();
    println!("{} calls, {} pairs in {:?}: {all:.3?}", day.contacts(), day.pairs(), start.elapsed());
    assert!(start.elapsed() <= Duration::from_secs(3));
}
