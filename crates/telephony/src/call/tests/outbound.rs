//! Outbound calls by agents.

use super::*;

fn failed(scenario: &mut Scenario, cause: u32) -> Vec<String> {
    scenario.call.on_channel_gone("qc-7-customer", cause);
    scenario.take_actions()
}

/// Creates an outbound call that Anna started on the desktop and has answered.
fn from_desktop() -> Scenario {
    let mut scenario = Scenario { call: Call::desktop_outbound(shared(), CALLER) };
    scenario.ring(7, "anna", false);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("lookupnumber(7)"));
    scenario
}

#[test]
fn outbound_call_rings_agent_then_customer() {
    let mut scenario = from_desktop();
    // Agents may call short numbers, too.
    scenario.call.on_callback_number(7, Some("118".into()));
    assert_eq!(scenario.take_actions(), ["POST create", "POST play"]);
    scenario.call.on_channel_started("qc-7-customer");
    scenario.call.on_channel_state("qc-7-customer", true);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("POST addChannel"));
    scenario.call.on_response(RequestPurpose::Bridging(7), 204);
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
}

#[test]
fn conversation_that_ends_during_an_outage_is_still_reported() {
    let mut scenario = from_desktop();
    scenario.call.on_callback_number(7, Some("118".into()));
    scenario.call.on_channel_started("qc-7-customer");
    scenario.call.on_channel_state("qc-7-customer", true);
    scenario.take_actions();
    scenario.call.on_response(RequestPurpose::Bridging(7), 204);
    scenario.call.on_channel_gone("qc-7-customer", 16);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("tell hang-up"));
    scenario.call.on_command_result(Command::Bridged(bridged_command()), Err(unavailable()));
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
    // The offer has not failed, although it has no leg.
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), [""; 0]);
}

#[test]
fn unreached_customer_is_reported_with_reason() {
    for (cause, why) in [
        (17, "tell BRIDGE_FAILURE_CUSTOMER_BUSY"),
        (19, "tell BRIDGE_FAILURE_CUSTOMER_NO_ANSWER"),
        (1, "tell BRIDGE_FAILURE_CUSTOMER_WRONG_NUMBER"),
        (34, "tell BRIDGE_FAILURE_NO_LINE"),
    ] {
        let mut scenario = from_desktop();
        scenario.call.on_callback_number(7, Some("+380441234567".into()));
        scenario.take_actions();
        assert_eq!(failed(&mut scenario, cause), ["DELETE qc-7", why], "{cause}");
    }
    // The agent hangs up before the customer answers.
    let mut scenario = from_desktop();
    scenario.call.on_callback_number(7, Some("+380441234567".into()));
    scenario.take_actions();
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), ["DELETE qc-7-customer", "work end"]);
}

/// Creates an outbound call that Anna dialled on her phone.
fn from_phone() -> Scenario {
    let line = Channel { id: CALLER.into(), state: "Ring".into(), ..Channel::default() };
    let call = Call::phone_outbound(shared(), &line, "anna", "support", "+380441234567");
    let mut scenario = Scenario { call };
    let request = Request::set_variable(CALLER, "PJSIP_TRANSFER_HANDLING()", "ari-only");
    assert_eq!(
        scenario.call.take_actions()[1..],
        [CallAction::SendRequest(request, RequestPurpose::Ignored)]
    );
    scenario
}

#[test]
fn dialling_phone_hears_ringback_and_is_not_rung() {
    let mut scenario = from_phone();
    scenario.ring(7, "anna", false);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    let calls = ["POST variable", "POST variable", "POST create", "POST play"];
    assert_eq!(scenario.take_actions(), calls);
    scenario.call.on_channel_started("qc-7-customer");
    scenario.call.on_channel_state("qc-7-customer", true);
    let wants = scenario.take_actions();
    assert!(wants.contains(&"POST answer".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("POST addChannel"));
    // The call fails, and the phone shows the cause.
    let mut scenario = from_phone();
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    scenario.take_actions();
    scenario.call.on_channel_gone("qc-7-customer", 17);
    let busy = CallAction::SendRequest(Request::hang_up(CALLER, 17), RequestPurpose::Ignored);
    assert_eq!(scenario.call.take_actions().last(), Some(&busy));
}

#[test]
fn rejected_dial_gets_busy_and_abandoned_dial_is_not_rung() {
    let mut scenario = from_phone();
    scenario.call.on_outbound_rejected();
    let wants = scenario.take_actions();
    assert_eq!(wants, [&format!("DELETE {CALLER}"), "tell hang-up"]);
    let mut scenario = from_phone();
    scenario.call.on_channel_gone(CALLER, 16);
    scenario.take_actions();
    scenario.ring(7, "anna", false);
    assert_eq!(scenario.take_actions(), ["work end"]);
}
