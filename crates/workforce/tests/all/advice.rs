//! The advisor: backlogs, reasons, ranges, stability, error correction and all kinds of work.

use acd::channel::Channel;
use acd::time::{LogTime, Millis};
use workforce::rebalance::{
    Action, Advice, AdviceRequest, Advisor, LOOKBACK, NoActionReason, Predictor, Situation,
};
use workforce::simulation::Simulation;
use workforce::visit::{Demand, Visit, VisitEnd};

use crate::scenario::{BILLING, HANDLE_S, SALES, Scenario, closed_since, minute, queue, submit};

/// What an operator sees about the sales queue at one time.
pub struct Sample {
    pub advice: Option<Advice>,
    pub has_backlog: bool,
    pub horizon: Millis,
    pub level: Option<f64>,
    pub range: Option<(f64, f64)>,
}

impl Sample {
    pub fn action(&self) -> Option<&Action> {
        let advice = self.advice.as_ref().filter(|advice| advice.reason.is_none())?;
        Some(&advice.options[0].action)
    }
}

fn recent(simulation: &Simulation<'_>) -> Vec<Visit> {
    closed_since(simulation, LogTime(simulation.centre().now().0 - LOOKBACK.0))
}

pub fn sample(advisor: &mut Advisor, simulation: &Simulation<'_>) -> Sample {
    let board = simulation.centre().board();
    let mut situation = Situation::new(&board, recent(simulation));
    advisor.correct(&mut situation);
    let predictor = Predictor::new(&situation).unwrap();
    Sample {
        advice: advisor.advise(&predictor, AdviceRequest::default()),
        has_backlog: situation.queues[SALES].has_backlog,
        horizon: situation.horizon,
        level: predictor.baseline.service_level(SALES),
        range: predictor.baseline.range(SALES),
    }
}

fn first_sample(day: &Scenario, at: u64) -> Sample {
    sample(&mut Advisor::default(), &day.run_until(minute(at)))
}

#[test]
fn arrival_rate_follows_a_surge() {
    let day = Scenario::new(0, 30, [0, 60]).with_load(SALES, 20.0, 0..30);
    let day = day.with_load(SALES, 40.0, 20..30);
    let mut simulation = day.run_until(minute(22));
    for at in 23..30 {
        simulation.run_until(minute(at));
        let board = simulation.centre().board();
        let rate = Situation::new(&board, recent(&simulation)).queues[SALES].load.traffic.rate;
        assert!((48.0..75.0).contains(&(rate * HANDLE_S)), "minute {at}: {rate}");
    }
}

#[test]
fn steady_surge_keeps_its_recommendation() {
    let day = Scenario::new(0, 30, [16, 6]).with_load(BILLING, 2.0, 0..30);
    let day = day.with_load(SALES, 10.0, 0..30);
    let (mut advisor, mut simulation) = (Advisor::default(), day.run_until(minute(20)));
    let first = sample(&mut advisor, &simulation);
    let ((low, high), level) = (first.range.unwrap(), first.level.unwrap());
    assert!(first.action().is_some() && low <= level && level < high);
    for at in [21, 22] {
        simulation.run_until(minute(at));
        assert_eq!(sample(&mut advisor, &simulation).action(), first.action());
    }
}

#[test]
fn surge_at_the_donor_ends_a_hold() {
    let day = Scenario::new(0, 30, [12, 6]).with_load(BILLING, 2.0, 0..30);
    let day = day.with_load(SALES, 10.0, 0..30).with_load(BILLING, 25.0, 20..30);
    let (mut advisor, mut simulation) = (Advisor::default(), day.run_until(minute(20)));
    let first = sample(&mut advisor, &simulation);
    assert_eq!(first.action().and_then(Action::queue), Some(&queue(SALES)));
    simulation.run_until(minute(23));
    assert_ne!(sample(&mut advisor, &simulation).action(), first.action());
}

#[test]
fn gradually_rising_load_ends_a_hold() {
    let day = Scenario::new(0, 30, [60, 6]).with_load(SALES, 16.0, 0..30);
    let simulation = day.run_until(minute(20));
    let (board, mut advisor) = (simulation.centre().board(), Advisor::default());
    let sizes = [1.0, 1.5, 2.2].map(|factor| {
        let mut situation = Situation::new(&board, recent(&simulation));
        let sales = &mut situation.queues[SALES];
        sales.load.traffic.rate *= factor;
        sales.required = sales.load.agents_required();
        let advice = advisor.advise(&Predictor::new(&situation).unwrap(), AdviceRequest::default());
        advice.unwrap().options[0].action.agents().len()
    });
    assert!(sizes[0] == sizes[1] && sizes[1] != sizes[2], "{sizes:?}");
}

#[test]
fn backlog_without_a_remedy_has_a_reason() {
    let reason = |agents, donor_load| {
        let day = Scenario::new(0, 20, agents).with_load(BILLING, donor_load, 0..20);
        let sample = first_sample(&day.with_load(SALES, 10.0, 0..20), 20);
        assert!(sample.has_backlog);
        sample.advice.unwrap().reason
    };
    assert_eq!(reason([0, 2], 0.0), Some(NoActionReason::NoEligibleAgents));
    assert_eq!(reason([5, 2], 4.0), Some(NoActionReason::HarmsDonors));
}

/// Returns a day on which `count` sales contacts arrive at once, and never abandon.
fn burst(agents: [usize; 2], count: usize) -> Scenario {
    let mut day = Scenario::new(0, 90, agents).with_load(SALES, 20.0, 0..60);
    day.arrivals.truncate(count);
    for arrival in &mut day.arrivals {
        (arrival.at, arrival.patience) = (minute(1), None);
    }
    day
}

#[test]
fn long_queue_is_a_backlog_before_any_contact_is_overdue() {
    let has_backlog = |count| {
        let day = burst([10, 16], count);
        let simulation = day.run_until(minute(1).plus(Millis::seconds(5)));
        Situation::new(&simulation.centre().board(), recent(&simulation)).queues[SALES].has_backlog
    };
    assert_eq!([has_backlog(16 + 9), has_backlog(16 + 10)], [false, true]);
}

#[test]
fn old_backlog_gets_a_recommendation() {
    assert!(first_sample(&burst([10, 0], 4), 40).action().is_some());
}

#[test]
fn deferred_backlog_counts_as_load() {
    let sample = |count| {
        let mut day = burst([12, 2], count);
        day.model.queues[SALES].target.within = Millis::hours(2);
        first_sample(&day, 20)
    };
    // Two agents clear about 80 contacts within the threshold.
    assert_eq!(sample(40).advice, None);
    let overloaded = sample(300);
    assert!(overloaded.level < Some(0.6) && overloaded.action().is_some());
}

#[test]
fn campaign_agents_are_not_spare() {
    let day = Scenario::new(0, 20, [8, 4]).with_load(SALES, 6.0, 0..20);
    let simulation = day.run_until(minute(20));
    let (board, mut visits) = (simulation.centre().board(), recent(&simulation));
    let demand =
        Demand { queue: queue(BILLING), channel: Channel::Outgoing, ..visits[0].demand.clone() };
    let (handle, site) = (Some(Millis::minutes(10)), demand.site.clone());
    let end = VisitEnd::Answered { ring: Millis::ZERO, handle, site };
    visits.extend(vec![Visit { demand, arrived: minute(10), waited: Millis::ZERO, end }; 5]);
    let mut situation = Situation::new(&board, visits);
    assert!((situation.queues[BILLING].outbound - 5.0).abs() < 0.01);
    situation.reserve_for_campaigns(&[queue(BILLING)]);
    let campaign = &situation.queues[BILLING];
    assert!((campaign.required - campaign.allocated).abs() < 0.01 && campaign.outbound > 7.0);

    let best = Predictor::new(&situation).unwrap().recommend(SALES, None).remove(0);
    let share = best.action.agents().len() as f64 / 8.0;
    assert_eq!(best.effects[1].outbound_loss, Some(share), "{best:?}");
}

#[test]
fn rerouting_is_offered_once_and_expires() {
    let day = Scenario::new(0, 60, [0, 12]).with_load(SALES, 7.0, 0..60).with_local_sales();
    let (mut advisor, mut simulation) = (Advisor::default(), day.run_until(minute(30)));
    let action = sample(&mut advisor, &simulation).action().cloned().unwrap();
    let board = simulation.centre().board();
    let commands =
        Situation::new(&board, Vec::new()).temporary_commands(&action, Millis::minutes(20));
    submit(&mut simulation, "simulation-operator", commands.unwrap().remove(0));
    assert_ne!(sample(&mut advisor, &simulation).action(), Some(&action));
    simulation.run_until(minute(51));
    let board = simulation.centre().board();
    let policy = &Situation::new(&board, Vec::new()).model.queues[SALES].site_policy;
    assert_eq!(*policy, day.model.queues[SALES].site_policy);
}

#[test]
fn errors_correct_later_predictions() {
    // Evenly spaced calls of equal length never wait, although random ones would.
    let mut day = Scenario::new(0, 20, [0, 11]).with_load(SALES, 100.0, 0..20);
    day.arrivals.truncate(600);
    for (number, arrival) in (0..).zip(&mut day.arrivals) {
        (arrival.at, arrival.handle) =
            (minute(0).plus(Millis::seconds(2 * number)), Millis(21_000));
    }
    day.model.queues[SALES].target.within = Millis::seconds(2);
    let (mut advisor, mut simulation) = (Advisor::default(), day.run_until(minute(5)));
    for at in [5, 8, 11, 14] {
        simulation.run_until(minute(at));
        sample(&mut advisor, &simulation);
    }
    let [corrected, plain] =
        [advisor, Advisor::default()].map(|mut it| sample(&mut it, &simulation).level.unwrap());
    assert!(corrected > plain + 0.1, "{plain} {corrected}");
}
