//! Predictive lines: reservations and the abandonment guard.

use acd::agent::Presence;
use acd::record::Outcome;

use super::*;
use crate::adversarial::rng::TestRng;
use crate::state_machine::snapshots::restored;

/// Creates a predictive campaign whose answered calls allow one abandoned call.
fn scene_with_budget() -> Scene {
    let mut s = scene(DialMode::Predictive);
    for row in 4_000..4_020 {
        assert_eq!(dial_error(&mut s, row, true), "dial-rejected");
        let call = dial(&mut s, row, false);
        s.bridge(&call);
        s.complete(&call);
    }
    s
}

fn report(s: &mut Scene, line: &str, failure: Option<BridgeFailure>) {
    s.apply_ok("edge-kyiv", CampaignCommand::ReportLine { contact: contact(line), failure });
}

#[test]
fn surplus_answer_is_abandoned_and_its_retry_has_an_agent() {
    let mut s = scene_with_budget();
    let [first, second] = [0, 1].map(|row| dial(&mut s, row, true));
    assert_eq!(dial_error(&mut s, 2, true), "dial-rejected");
    for line in [&second, &second, &first] {
        report(&mut s, line, None);
    }
    assert_eq!(
        (s.with(&second).as_deref(), s.record(&first).outcome),
        (Some("anna"), Outcome::Abandoned)
    );
    let mut call = second;
    for row in 10..30 {
        s.bridge(&call);
        s.complete(&call);
        call = dial(&mut s, row, false);
    }
    s.advance(Millis::hours(5));
    assert_eq!(campaign(&s).abandon_budget(today(&s)), 1);
    assert_eq!(dial_error(&mut s, 0, true), "dial-rejected");
    dial(&mut s, 0, false);
}

#[test]
fn inbound_caller_waits_only_for_the_ringing_lines() {
    let mut s = scene_with_budget();
    let line = dial(&mut s, 0, true);
    s.call("inbound", "sales", "kyiv");
    s.centre = restored(&s.centre);
    assert_eq!(
        (dial_error(&mut s, 1, true).as_str(), s.state("inbound")),
        ("dial-rejected", "queued")
    );
    report(&mut s, &line, Some(BridgeFailure::CustomerNoAnswer));
    assert_eq!(s.with("inbound").as_deref(), Some("anna"));
}

#[test]
fn break_begins_once_the_guard_holds_without_the_agent() {
    let mut s = scene_with_budget();
    let [line, _] = [0, 1].map(|row| dial(&mut s, row, true));
    s.not_ready("anna", "lunch");
    assert_eq!(*s.presence("anna"), Presence::Ready);
    report(&mut s, &line, Some(BridgeFailure::CustomerBusy));
    assert!(matches!(s.presence("anna"), Presence::NotReady(_)));
}

#[test]
fn lost_lines_count_as_abandoned_and_stop_predictive_dialling() {
    let mut s = scene_with_budget();
    dial(&mut s, 0, true);
    dial(&mut s, 1, true);
    s.advance(seconds(41));
    assert_eq!((campaign(&s).day(today(&s)).abandoned, row(&s, 0)), (2, (RowResult::Abandoned, 1)));
    assert_eq!(dial_error(&mut s, 2, true), "dial-rejected");
    dial(&mut s, 2, false);
}

#[test]
fn budget_does_not_carry_over_to_the_next_day() {
    let mut s = scene_with_budget();
    s.advance(Millis::days(1));
    assert_eq!(dial_error(&mut s, 0, true), "dial-rejected");
}

const AGENTS: [&str; 4] = ["anna", "petro", "iryna", "taras"];

/// Dials as much as the state machine permits, while the answer rate jumps, agents take breaks and
/// callers arrive. Calls `after_step` after each command.
fn dial_recklessly(seed: u64, mut after_step: impl FnMut(&mut Scene, &mut TestRng)) -> Scene {
    let (mut s, mut rng, mut answer_rate) = (scene_with_budget(), TestRng::new(seed), 100);
    AGENTS[1..].iter().for_each(|who| s.add_ready_agent(who, "lviv", &[("sales", 1)]));
    for step in 0..1_500 {
        let mut contacts: Vec<_> =
            s.centre.tables().contacts().map(|it| it.id.to_string()).collect();
        contacts.sort();
        let who = rng.name(&AGENTS);
        match rng.below(100) {
            0 => answer_rate = rng.below(101),
            1 => s.call(&format!("inbound-{step}"), "sales", "kyiv"),
            2..4 => s.not_ready(who, "lunch"),
            4..12 => s.set_ready(who),
            12..45 => {
                if s.try_as("node-1", order(&s, step, true)).is_err() {
                    // Rejected unless an agent is spare.
                    let _ = s.try_as("node-1", order(&s, step, false));
                }
            }
            _ if contacts.is_empty() => {}
            _ => {
                let call = rng.of(&contacts);
                let failure =
                    (!rng.percent(answer_rate)).then_some(BridgeFailure::CustomerNoAnswer);
                match s.state(call) {
                    "scheduled" if s.contact(call).is_outgoing() => report(&mut s, call, failure),
                    "offered" => s.accept(call),
                    "accepted" => s.bridge(call),
                    "connected" => s.complete(call),
                    _ => {}
                }
            }
        }
        after_step(&mut s, &mut rng);
    }
    s
}

#[test]
fn no_dialler_can_exceed_the_limit() {
    for seed in 0..12 {
        let s = dial_recklessly(seed, |s, _| {
            let day = campaign(s).day(today(s));
            assert!(day.abandoned * 20 <= day.answered, "seed {seed}: {day:?}");
        });
        assert!(campaign(&s).day(today(&s)).abandoned > 0, "seed {seed} did not reach the limit");
    }
}

#[test]
fn failures_leave_no_row_in_progress_and_no_agent_reserved() {
    for seed in 0..12 {
        let mut s = dial_recklessly(seed, |s, rng| match rng.below(150) {
            0 => s.detach("edge-lviv", "lviv"),
            1 | 2 => s.attach("edge-lviv", "lviv"),
            3 => s.advance(seconds(rng.below(60))),
            4 => s.centre = restored(&s.centre),
            5 => {
                let who = rng.name(&AGENTS);
                s.lose_session(who);
                s.log_in(who, "kyiv");
            }
            _ => {}
        });
        s.lose("lviv");
        s.advance(Millis::days(1));
        s.centre.check_invariants().unwrap();
        let Campaign { progress, reserved, days, .. } = campaign(&s);
        assert_eq!(
            (progress.count(|result, _| result == RowResult::InProgress), reserved.len()),
            (0, 0)
        );
        assert_eq!(progress.count(|_, attempts| attempts == 1), days[0].attempts, "seed {seed}");
    }
}

#[test]
fn share_of_detected_machines_counts_as_abandoned() {
    let mut s = scene_with_budget();
    let settings = CampaignSettings {
        machine_error_permille: Some(500),
        ..CampaignSettings::clone(&campaign(&s).settings)
    };
    s.apply_ok(
        "olena",
        CampaignCommand::Configure { campaign: id(), settings: settings.into(), revision: None },
    );
    // At a limit of 5 %, half an abandoned call needs ten conversations.
    for at in 0..2 {
        for row in (100 * (at + 1)..).take(10) {
            assert_eq!(dial_error(&mut s, row, true), "dial-rejected");
            let call = dial(&mut s, row, false);
            s.bridge(&call);
            s.complete(&call);
        }
        let line = dial(&mut s, at, true);
        s.apply_ok("edge-kyiv", CampaignCommand::ReportMachine { contact: contact(&line) });
        assert_eq!(row(&s, at), (RowResult::AnsweringMachine, 1));
        s.centre = restored(&s.centre);
    }
    assert_eq!(campaign(&s).day(today(&s)).abandoned, 1);
    assert_eq!(dial_error(&mut s, 2, true), "dial-rejected");
}
