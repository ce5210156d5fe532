//! The measurements in `docs/workforce/accuracy.md`. They are slow or need external data, so they
//! run only with `--ignored --nocapture`.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acd::time::Millis;
use jiff::ToSpan;
use jiff::civil::Date;
use workforce::erlang::{Traffic, blocking};
use workforce::forecast::{Forecast, Profile, SLOTS};
use workforce::what_if::Change;

use crate::automatic::automatic;
use crate::erlang::assert_digits;
use crate::scenario::{BILLING, SALES, Scenario, level, minute};
use crate::{rebalance, what_if};

/// The interval at which a cluster's leader decides.
const INTERVAL: Millis = Millis::seconds(15);
/// A longer interval for surge days, on which most decisions need simulations.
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
fn seeds() -> std::ops::Range<u64> {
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

#[test]
#[ignore = "slow; needs SEEDS"]
fn surge_days() {
    for seed in seeds() {
        let day = Scenario::surge(seed, 150, 30..120).with_rules(automatic());
        let ((with, moves), without) = (day.run_with_leader(SURGE_INTERVAL), day.visits());
        let levels = [SALES, BILLING].map(|at| [&without, &with].map(|it| level(it, at, 30..120)));
        println!("seed {seed}: sales and billing, without and with moves: {levels:.3?}");
        for done in moves {
            let at = |time_ms: u64| (time_ms - minute(0).0) / 60_000;
            let (from, to) = (at(done.started_ms), done.reverted_ms.map(at));
            let effects = done.effects.iter();
            let effects =
                effects.map(|it| [it.before_per_mille, it.after_per_mille, it.measured_per_mille]);
            let effects: Vec<_> = effects.collect();
            println!("  {} to {}, {from} to {to:?}: {effects:?}", done.agents.len(), done.queue);
        }
        let [[sales_without, sales_with], [_, billing_with]] = levels;
        assert!(sales_with > sales_without + 0.3 && billing_with >= 0.8, "seed {seed}");
    }
}

#[test]
#[ignore = "slow; needs SEEDS"]
fn calm_days() {
    for seed in seeds() {
        let (visits, moves) =
            Scenario::calm(seed, 480).with_rules(automatic()).run_with_leader(INTERVAL);
        println!("seed {seed}: sales {:.3}, {} moves", level(&visits, SALES, 0..480), moves.len());
        assert_eq!(moves, [], "seed {seed}");
    }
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
