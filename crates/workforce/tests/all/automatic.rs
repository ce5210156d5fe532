//! Automatic moves, with the state machine enforcing the guard rails.

use acd::command::SiteCommand;
use acd::config::RebalancingRules;
use acd::ids::TeamId;
use acd::time::Millis;

use crate::scenario::{BILLING, SALES, Scenario, lead, level, minute, submit};

/// Longer than the leader's 15 s, to keep the tests quick.
const INTERVAL: Millis = Millis::minutes(3);

pub fn automatic() -> RebalancingRules {
    RebalancingRules { automatic: true, ..RebalancingRules::default() }
}

#[test]
fn surge_is_relieved_without_oscillation() {
    let day = Scenario::surge(1, 100, 15..70).with_rules(automatic());
    let (visits, moves) = day.run_with_leader(INTERVAL);
    let (without, with) = (level(&day.visits(), SALES, 15..70), level(&visits, SALES, 15..70));
    assert!(with > without + 0.3, "{without} {with}");
    assert!(level(&visits, BILLING, 15..70) >= 0.8);
    assert!(moves.iter().map(|it| it.agents.len()).sum::<usize>() <= 10, "{moves:?}");
    for done in &moves {
        assert_eq!(done.queue, "sales");
        assert!(done.assessed && done.effects[0].measured_per_mille.is_some(), "{done:?}");
        let reverted_ms = done.reverted_ms.expect("the surge is over");
        assert!(reverted_ms >= minute(70).0.max(done.started_ms + automatic().stay_min.0));
    }
}

#[test]
fn large_surge_is_relieved_within_minutes() {
    let day = Scenario::new(0, 24, [40, 14]).with_load(SALES, 10.0, 0..24);
    let day = day.with_load(SALES, 20.0, 20..24);
    let day = day.with_rules(RebalancingRules { agents_max: 30, ..automatic() });
    assert_ne!(day.run_with_leader(Millis::minutes(1)).1, []);
}

#[test]
fn surge_in_a_small_queue_is_compared_with_earlier_hours() {
    let day = Scenario::new(0, 140, [24, 9]).with_load(SALES, 5.0, 0..140);
    let day = day.with_load(SALES, 5.0, 120..140).with_rules(automatic());
    assert_ne!(day.run_with_leader(INTERVAL).1, []);
}

#[test]
fn surge_beyond_all_spare_agents_still_gets_them() {
    let day = Scenario::new(0, 10, [12, 2]).with_load(SALES, 20.0, 0..10);
    let day = day.with_rules(RebalancingRules { agents_max: 4, ..automatic() });
    assert_eq!(day.run_with_leader(Millis::minutes(9)).1[0].agents.len(), 4);
}

#[test]
fn off_duty_site_causes_a_move_at_once_but_maintenance_does_not() {
    let day = Scenario::new(0, 40, [24, 14]).with_load(BILLING, 2.0, 0..40);
    let day = day.with_load(SALES, 10.0, 0..40).with_rules(automatic());
    let mut simulation = day.run_until(minute(30));
    lead(&mut simulation);
    assert_eq!(simulation.centre().automatic_moves(), []);
    let site = day.model.sites[1].clone();
    let (deadline, expiry) = (Millis::minutes(5), Millis::hours(1));
    let (callback, force, expected) = (false, false, None);
    let drain =
        SiteCommand::Drain { site: site.clone(), deadline, expiry, callback, force, expected };
    submit(&mut simulation, "simulation-operator", drain.into());
    lead(&mut simulation);
    assert_eq!(simulation.centre().automatic_moves(), []);
    let cancel = SiteCommand::CancelDrain { site: site.clone(), expected };
    submit(&mut simulation, "simulation-operator", cancel.into());
    let drain = SiteCommand::DrainOffDuty { site, deadline, expiry, callback, force, expected };
    submit(&mut simulation, "simulation-operator", drain.into());
    lead(&mut simulation);
    assert_eq!(simulation.centre().automatic_moves()[0].queue, "sales");
}

#[test]
fn calm_days_have_no_moves() {
    for seed in 0..3 {
        let day = Scenario::calm(seed, 180).with_rules(automatic());
        assert_eq!(day.run_with_leader(INTERVAL).1, [], "seed {seed}");
    }
}

#[test]
fn nothing_moves_by_default() {
    let day = Scenario::surge(1, 40, 0..40).with_rules(RebalancingRules::default());
    assert_eq!(day.run_with_leader(INTERVAL).1, []);
}

/// Returns the agents who are moved on a day with 9 erlangs for 5 sales agents.
fn moved_agents(rules: RebalancingRules, team_size: usize) -> Vec<String> {
    let day = Scenario::new(2, 24, [12, 5]).with_load(BILLING, 2.0, 0..24);
    let day = day.with_load(SALES, 9.0, 0..24).with_team(&team(), team_size).with_rules(rules);
    day.run_with_leader(INTERVAL).1.into_iter().flat_map(|it| it.agents).collect()
}

fn team() -> TeamId {
    TeamId::new("flexible").unwrap()
}

#[test]
fn moves_stop_at_the_agent_limit() {
    assert_eq!(moved_agents(RebalancingRules { agents_max: 4, ..automatic() }, 0).len(), 4);
}

#[test]
fn only_eligible_teams_move() {
    let moved = moved_agents(RebalancingRules { teams: vec![team()], ..automatic() }, 4);
    assert_eq!(moved, ["billing-0000", "billing-0001", "billing-0002", "billing-0003"]);
}

#[test]
fn donor_floor_limits_moves() {
    let moves = |donor_floor| {
        let day = Scenario::new(3, 16, [10, 2]).with_load(BILLING, 7.0, 0..16);
        let rules = RebalancingRules { donor_floor: Some(donor_floor), ..automatic() };
        day.with_load(SALES, 8.0, 0..16).with_rules(rules).run_with_leader(Millis::minutes(15)).1
    };
    assert_eq!(moves(99), []);
    assert_eq!(moves(1).len(), 1);
}
