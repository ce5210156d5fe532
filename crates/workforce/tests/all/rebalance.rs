//! Recommendations for an operator.

use acd::config::{Assignment, QueueConfig};
use acd::ids::{AgentId, QueueId};
use acd::time::{LogTime, Millis};
use workforce::rebalance::{Action, Assessment, Predictor, Situation, Verdict};
use workforce::resilience::plan_weaknesses;
use workforce::simulation::Simulation;

use crate::scenario::{BILLING, SALES, Scenario, closed_since, level, minute, queue, submit};

/// Returns the options for the worst queue, best first. There are none if no queue needs help.
pub fn options(simulation: &Simulation<'_>) -> Vec<Assessment> {
    let board = simulation.centre().board();
    let since = LogTime(board.now().0 - workforce::rebalance::LOOKBACK.0);
    let situation = Situation::new(&board, closed_since(simulation, since));
    let predictor = Predictor::new(&situation).unwrap();

    predictor.worst_queue(|_| true).map_or(Vec::new(), |needy| predictor.recommend(needy, None))
}

#[test]
fn cancelled_predictor_stops_simulating() {
    let day = Scenario::surge(0, 70, 15..70);
    let simulation = day.run_until(minute(30));
    let board = simulation.centre().board();
    let situation = Situation::new(&board, closed_since(&simulation, minute(0)));
    let level = |is_cancelled| {
        Predictor::cancellable(&situation, &|| is_cancelled).unwrap().baseline.overall()
    };
    assert!(level(false).is_some());
    assert_eq!(level(true), None);
}

#[test]
fn recommended_move_relieves_a_surge() {
    let day = Scenario::surge(0, 70, 15..70);
    let mut simulation = day.run_until(minute(30));
    let mut options = options(&simulation);
    options.retain(|option| !option.action.is_rerouting());
    let best = options.remove(0);
    let (before, after) = best.levels();
    assert!(best.is_recommended() && before < 0.4 && after > 0.7, "{best:?}");
    assert!(matches!(best.action, Action::Move { .. }), "{best:?}");
    assert!(best.action.agents().iter().all(|agent| agent.as_str().starts_with("billing")));
    assert!(best.effects.iter().map(|effect| effect.queue).eq([SALES, BILLING]));

    let board = simulation.centre().board();
    let commands = Situation::new(&board, Vec::new()).commands(&best.action, Millis::hours(1));
    for command in commands.unwrap() {
        submit(&mut simulation, "simulation-operator", command);
    }
    simulation.run_until(minute(90));
    let (with, without) = (simulation.visits(), day.visits());
    let levels = [(&without, SALES), (&with, SALES), (&with, BILLING)];
    let [unaided, aided, donor] = levels.map(|(visits, queue)| level(visits, queue, 30..70));
    assert!(aided > unaided + 0.25 && donor > 0.7, "{unaided} {aided} {donor}");
}

/// The only billing agent at Lviv in [`surge_with_one_agent_at_lviv`].
const AT_LVIV: &str = "billing-0001";

fn surge_with_one_agent_at_lviv() -> Scenario {
    let mut day = Scenario::new(0, 30, [30, 4]).with_load(SALES, 8.0, 0..30);
    let kyiv = day.model.sites[0].clone();
    for (agent, shift) in day.model.agents.iter_mut().zip(&mut day.shifts).take(30).skip(2) {
        (agent.home_site, shift.site) = (kyiv.clone(), kyiv.clone());
    }
    day
}

#[test]
fn move_leaves_its_donor_agents_at_two_sites() {
    let day = surge_with_one_agent_at_lviv();
    let options = options(&day.run_until(minute(20)));
    let moved: Vec<_> = options.iter().flat_map(|option| option.action.agents()).collect();
    assert!(moved.len() > 3 && moved.iter().all(|agent| agent.as_str() != AT_LVIV), "{moved:?}");
}

#[test]
fn temporary_move_reports_the_single_point_of_failure_that_it_creates() {
    let day = surge_with_one_agent_at_lviv();
    let created_by_moving = |agent: &str| {
        let mut simulation = day.run_until(minute(1));
        let before = simulation.centre().board();
        let action =
            Action::Move { queue: queue(SALES), agents: vec![AgentId::new(agent).unwrap()] };
        let commands = Situation::new(&before, Vec::new()).commands(&action, Millis::hours(1));
        for command in commands.unwrap() {
            submit(&mut simulation, "simulation-operator", command);
        }
        let created = plan_weaknesses(&before, &simulation.centre().board(), &[]).unwrap();
        created.into_iter().map(|it| [it.site, it.weakness.unwrap().subject]).collect::<Vec<_>>()
    };
    assert_eq!(created_by_moving(AT_LVIV), [["kyiv", "billing"]]);
    assert!(created_by_moving("billing-0000").is_empty());
}

#[test]
fn backlog_after_a_burst_gets_a_recommendation() {
    let mut day = Scenario::new(0, 30, [30, 0]).with_load(SALES, 9.0, 0..30);
    day.arrivals.truncate(20);
    for arrival in &mut day.arrivals {
        (arrival.at, arrival.patience) = (minute(1), None);
    }
    let best = options(&day.run_until(minute(5))).remove(0);
    assert!(best.is_recommended() && best.effects[0].queue == SALES, "{best:?}");
}

#[test]
fn calm_centre_needs_no_action() {
    assert_eq!(options(&Scenario::calm(0, 30).run_until(minute(30))), []);
}

#[test]
fn idle_centre_needs_no_action() {
    assert_eq!(options(&Scenario::new(0, 30, [2, 0]).run_until(minute(30))), []);
}

#[test]
fn donor_without_spare_agents_is_protected() {
    let day = Scenario::new(0, 30, [5, 4]).with_load(BILLING, 3.5, 0..30);
    let options = options(&day.with_load(SALES, 9.0, 0..30).run_until(minute(30)));
    let moves: Vec<_> = options.iter().filter(|it| !it.action.agents().is_empty()).collect();
    assert!(!moves.is_empty());
    assert!(moves.iter().all(|it| it.verdict == Verdict::HarmsDonor), "{moves:?}");
}

#[test]
fn queue_with_few_shared_agents_keeps_them() {
    let mut day = Scenario::new(0, 30, [30, 8]).with_load(BILLING, 0.5, 0..30);
    let web = QueueId::new("web").unwrap();
    day.model.queues.push(QueueConfig { id: web.clone(), ..day.model.queues[BILLING].clone() });
    for arrival in &mut day.arrivals {
        (arrival.demand.queue, arrival.reported_in) = (web.clone(), web.clone());
    }
    for agent in &mut day.model.agents[..4] {
        agent.queues.push(Assignment { queue: web.clone(), grade: agent.queues[0].grade });
    }
    let day = day.with_load(BILLING, 6.0, 0..30).with_load(SALES, 16.0, 0..30);
    let options = options(&day.run_until(minute(30)));
    assert!(options.iter().any(|it| it.action.agents().len() > 4), "{options:?}");
    let mut effects = options.iter().flat_map(|it| &it.effects);
    assert!(effects.all(|effect| effect.agents.1 > 0), "{options:?}");
}

#[test]
fn surge_at_one_site_widens_the_site_policy() {
    let day = Scenario::new(0, 30, [0, 12]).with_load(SALES, 7.0, 0..30).with_local_sales();
    let best = options(&day.run_until(minute(30))).remove(0);
    assert!(best.is_recommended() && matches!(best.action, Action::Widen { .. }), "{best:?}");
}
