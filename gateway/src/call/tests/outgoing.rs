//! Outbound calls by agents.

use super::*;

fn failed(story: &mut Story, cause: u32) -> Vec<String> {
    story.call.gone("qc-7-customer", cause);
    story.wants()
}

/// Creates an outbound call that Anna started on the desktop and has answered.
fn from_the_desktop() -> Story {
    let mut story = Story { call: Call::outgoing(shared(), CALLER) };
    story.ring(7, "anna", false);
    story.happens(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    assert_eq!(story.wants(), ["POST create"]);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    assert_eq!(story.wants().last().map(String::as_str), Some("lookupnumber(7)"));
    story
}

#[test]
fn outbound_call_rings_agent_then_customer() {
    let mut story = from_the_desktop();
    // Agents may call short numbers, too.
    story.call.on_callback_number(7, Some("118".into()));
    assert_eq!(story.wants(), ["POST create", "POST play"]);
    story.call.started("qc-7-customer");
    story.call.changed("qc-7-customer", true);
    assert_eq!(story.wants().last().map(String::as_str), Some("POST addChannel"));
    story.call.answered(Asked::Joined(7), 204);
    assert_eq!(story.wants(), ["tell bridged"]);
}

#[test]
fn unreached_customer_is_reported_with_reason() {
    for (cause, why) in [
        (17, "tell BRIDGE_FAILURE_CUSTOMER_BUSY"),
        (19, "tell BRIDGE_FAILURE_CUSTOMER_NO_ANSWER"),
        (1, "tell BRIDGE_FAILURE_CUSTOMER_WRONG_NUMBER"),
        (34, "tell BRIDGE_FAILURE_NO_LINE"),
    ] {
        let mut story = from_the_desktop();
        story.call.on_callback_number(7, Some("+380441234567".into()));
        story.wants();
        assert_eq!(failed(&mut story, cause), ["DELETE qc-7", why], "{cause}");
    }
    // The agent hangs up before the customer answers.
    let mut story = from_the_desktop();
    story.call.on_callback_number(7, Some("+380441234567".into()));
    story.wants();
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["DELETE qc-7-customer", "work end"]);
}

/// Creates an outbound call that Anna dialled on her phone.
fn dialled() -> Story {
    let line = Channel { id: CALLER.into(), state: "Ring".into(), ..Channel::default() };
    let call = Call::dialled(shared(), &line, "anna", "support", "+380441234567");
    let mut story = Story { call };
    let told = Request::set(CALLER, "PJSIP_TRANSFER_HANDLING()", "ari-only");
    assert_eq!(story.call.acts()[1..], [Act::Ask(told, Asked::Nothing)]);
    story
}

#[test]
fn dialling_phone_hears_ringback_and_is_not_rung() {
    let mut story = dialled();
    story.ring(7, "anna", false);
    story.happens(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    let calls = ["POST variable", "POST variable", "POST create", "POST play"];
    assert_eq!(story.wants(), calls);
    story.call.started("qc-7-customer");
    story.call.changed("qc-7-customer", true);
    let wants = story.wants();
    assert!(wants.contains(&"POST answer".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("POST addChannel"));
    // The call fails, and the phone shows the cause.
    let mut story = dialled();
    story.happens(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    story.wants();
    story.call.gone("qc-7-customer", 17);
    let busy = Act::Ask(Request::hang_up(CALLER, 17), Asked::Nothing);
    assert_eq!(story.call.acts().last(), Some(&busy));
}

#[test]
fn rejected_dial_gets_busy_and_abandoned_dial_is_not_rung() {
    let mut story = dialled();
    story.call.on_outbound_rejected();
    let wants = story.wants();
    assert_eq!(wants, [&format!("DELETE {CALLER}"), "tell hang-up"]);
    let mut story = dialled();
    story.call.gone(CALLER, 16);
    story.wants();
    story.ring(7, "anna", false);
    assert_eq!(story.wants(), ["work end"]);
}
