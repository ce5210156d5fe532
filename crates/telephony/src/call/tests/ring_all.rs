//! Several phones that ring for one call.

use super::restart::line;
use super::*;

/// Creates a call for which the phones of the offers 7, 8 and 9 are ringing.
fn ringing() -> Scenario {
    let mut scenario = Scenario::waiting();
    for token in 7..=9 {
        ring(&mut scenario, token);
        scenario.call.on_channel_started(&format!("qc-{token}-all"));
        assert_eq!(scenario.take_actions(), ["POST create", "POST dial", "wake noring"]);
    }
    scenario
}

fn ring(scenario: &mut Scenario, token: u64) {
    let agent = format!("agent-{token}");
    let phone = Some(stored::Phone { name: agent.clone(), site: "lviv".into() });
    scenario.apply_event(Happened::Ring(Ring {
        token,
        agent,
        phone,
        answers: true,
        parallel: true,
    }));
}

fn accepted(token: u64) -> Happened {
    Happened::Accepted(event::Accepted { token, agent: format!("agent-{token}") })
}

#[test]
fn only_the_confirmed_answer_is_bridged() {
    let mut scenario = ringing();
    scenario.call.on_channel_state("qc-7-all", true);
    scenario.call.on_channel_state("qc-8-all", true);
    assert_eq!(scenario.take_actions(), ["work accept", "work accept"]);
    scenario.accept(8);
    assert_eq!(
        scenario.take_actions()[2..],
        ["POST addChannel", "DELETE qc-7-all", "DELETE qc-9-all", "wake settled"]
    );
    let late = work::Accept { contact: CALLER.into(), token: 7 };
    scenario.call.on_work_result(WorkCommand::Accept(late), Err(refused()));
    assert!(scenario.take_actions().is_empty());
    assert_eq!(scenario.call.bridged_token(), Some(8));
}

#[test]
fn declining_or_a_verdict_leaves_the_other_phones_ringing() {
    let mut scenario = ringing();
    scenario.call.on_channel_gone("qc-7-all", 21);
    assert_eq!(scenario.take_actions(), ["work decline"]);
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(8)));
    (7..=9).for_each(|token| ring(&mut scenario, token));
    assert!(scenario.take_actions().is_empty());
    scenario.call.left(CALLER);
    assert_eq!(scenario.take_actions(), ["DELETE qc-8-all", "DELETE qc-9-all", "tell hang-up"]);
}

/// After a restart, the second stream's verdict can overtake the events that ended the old offers.
#[test]
fn verdict_for_a_newer_offer_stops_the_old_legs() {
    let mut scenario = ringing();
    (10..=11).for_each(|token| ring(&mut scenario, token));
    scenario.take_actions();
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(10)));
    assert_eq!(scenario.take_actions(), ["DELETE qc-7-all", "DELETE qc-8-all", "DELETE qc-9-all"]);
    assert!(scenario.call.has_leg(10) && scenario.call.has_leg(11));
}

/// A second stream claims the call while the phones ring, and the response to `Accept` overtakes the
/// claim's verdict and its repeated `Ring` events.
#[test]
fn verdict_older_than_the_answer_keeps_the_winner() {
    for winner in 7..=9 {
        let mut scenario = ringing();
        scenario.call.on_channel_state(&format!("qc-{winner}-all"), true);
        scenario.accept(winner);
        scenario.take_actions();
        scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
        (7..=9).for_each(|token| ring(&mut scenario, token));
        scenario.apply_event(accepted(winner));
        let actions = scenario.take_actions();
        let changes_leg = |it: &String| it.starts_with("DELETE") || it == "POST create";
        assert!(!actions.iter().any(changes_leg), "winner {winner}: {actions:?}");
        assert_eq!(scenario.call.bridged_token(), Some(winner));
    }
}

/// The `Accepted` event was lost with a stream, and the call has since been offered again.
#[test]
fn verdict_newer_than_the_answer_rings_again() {
    let mut scenario = ringing();
    scenario.call.on_channel_state("qc-8-all", true);
    scenario.accept(8);
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(10)));
    (10..=11).for_each(|token| ring(&mut scenario, token));
    assert!(scenario.take_actions().contains(&"DELETE qc-8-all".to_owned()));
    assert!(scenario.call.has_leg(10) && scenario.call.has_leg(11));
}

#[test]
fn answer_during_a_restart_is_submitted_before_bridging() {
    let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let caller = customer.1.clone();
    let rings = line("qc-7-all", "Ringing", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let answered = line("qc-8-all", "Up", "quorumcall,agent,pbx1-1.0,8,vira", CALLER);
    let channels = BTreeMap::from([customer, rings, answered]);
    let call = Call::restore(shared(), &caller, &Inventory { channels, bridges: Vec::new() });
    let mut scenario = Scenario { call: call.expect("a customer") };
    scenario.take_actions();
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), ["work accept"]);
    scenario.accept(8);
    assert!(scenario.take_actions().contains(&"DELETE qc-7-all".to_owned()));
    assert_eq!(scenario.call.bridged_token(), Some(8));
}

#[test]
fn caller_waits_again_if_the_winner_hangs_up_at_once() {
    for has_settled in [false, true] {
        let mut scenario = ringing();
        scenario.call.on_channel_state("qc-8-all", true);
        scenario.accept(8);
        scenario.apply_event(accepted(8));
        scenario.call.on_response(RequestPurpose::Bridging(8), 204);
        if has_settled {
            scenario.call.on_timer(CallTimer::Settled(8));
        }
        scenario.take_actions();
        scenario.call.on_channel_gone("qc-8-all", 16);
        assert_eq!(scenario.take_actions().contains(&"POST moh".to_owned()), !has_settled);
    }
}
