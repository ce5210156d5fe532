//! Three-way conferences.

use super::*;

const TALK_BRIDGE: &str = "qc-talk-pbx1-1.0";

/// Creates a conference between the customer, Anna and the consulted colleague Borys.
fn conference() -> Scenario {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::ConsultStarted("question".into()));
    let phone = Some(stored::Phone { name: "borys".into(), site: "lviv".into() });
    let agent = "borys".to_owned();
    let ring = Ring { token: 8, agent: agent.clone(), phone, answers: true, parallel: false };
    scenario.call.happened("question", Happened::Ring(ring));
    scenario.call.on_channel_started("qc-8");
    scenario.call.on_channel_state("qc-8", true);
    scenario.call.happened("question", Happened::Accepted(event::Accepted { token: 8, agent }));
    scenario.take_actions();
    scenario.apply_event(Happened::ConferenceStarted("question".into()));
    let joined = [
        Request::join(&talk_bridge(4), &[CALLER, "qc-7"]),
        Request::join(&talk_bridge(4), &["qc-8"]),
    ];
    let actions = scenario.call.take_actions();
    for join in joined {
        assert!(
            actions.contains(&CallAction::SendRequest(join, RequestPurpose::Ignored)),
            "{actions:?}"
        );
    }
    scenario
}

fn talk_bridge(number: u32) -> String {
    format!("{TALK_BRIDGE}-{number}")
}

fn destroys_bridge(scenario: &mut Scenario, bridge: &str) -> bool {
    scenario.call.take_actions().contains(&CallAction::SendRequest(
        Request::destroy_bridge(bridge),
        RequestPurpose::Ignored,
    ))
}

#[test]
fn remaining_parties_stay_bridged_when_one_leaves_conference() {
    let mut scenario = conference();
    scenario.call.happened("question", Happened::Closed(Default::default()));
    assert_eq!(scenario.take_actions(), ["DELETE qc-8"]);
    // The colleague's phone hangs up.
    let mut scenario = conference();
    scenario.call.on_channel_gone("qc-8", 16);
    assert_eq!(scenario.take_actions(), ["work end"]);
    // The agent's phone hangs up: the colleague keeps the customer, and no music plays.
    let mut scenario = conference();
    scenario.call.on_channel_gone("qc-7", 44);
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    // The response may arrive before the other events.
    let end = work::End { contact: CALLER.into(), token: 7 };
    scenario.call.on_work_result(WorkCommand::End(end), Ok(committed()));
    scenario.call.happened("question", Happened::Closed(Default::default()));
    assert!(scenario.take_actions().is_empty());
    scenario.ring(9, "borys", true);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    assert_eq!(scenario.take_actions(), ["POST variable", "POST variable", "tell bridged"]);
    assert_eq!(scenario.call.bridged_token(), Some(9));
    // The call ends with the last phone.
    scenario.call.left(CALLER);
    assert!(destroys_bridge(&mut scenario, &talk_bridge(4)));
}

#[test]
fn colleague_who_takes_over_recorded_conference_gets_own_part() {
    let mut scenario = conference();
    scenario.press("*2");
    let part = scenario.take_new_part().expect("the call is connected");
    scenario.call.on_recording_decision(part, Some("day/call".into()));
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.ring(9, "borys", true);
    scenario.take_actions();
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    assert_eq!(scenario.take_new_part().map(|part| part.bridge), Some(talk_bridge(5)));
}

#[test]
fn conference_continues_while_agent_exit_is_unconfirmed() {
    let mut scenario = conference();
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
    for _ in 0..2 {
        scenario.call.on_timer(CallTimer::AfterConversation);
        assert_eq!(scenario.take_actions(), ["wake afterconversation"]);
    }
    // The cluster has given up on the contact.
    scenario.call.apply_verdict(Verdict::Closed);
    assert_eq!(scenario.take_actions(), ["reportphoneinuse"]);
    assert!(scenario.call.is_other_call("qc-8") && !scenario.call.is_other_call("qc-7"));
    // The colleague hangs up, too.
    scenario.call.on_channel_gone("qc-8", 16);
    assert_eq!(scenario.take_actions(), ["work end"]);
    scenario.call.on_timer(CallTimer::AfterConversation);
    let wants = scenario.take_actions();
    assert!(wants.contains(&"POST continue".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("tell hang-up"));
}

#[test]
fn conferenced_colleague_keeps_customer_until_another_agent_accepts() {
    let mut scenario = conference();
    scenario.call.on_channel_gone("qc-7", 16);
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.ring(9, "vira", true);
    scenario.call.on_channel_started("qc-9");
    scenario.take_actions();
    scenario.call.on_channel_state("qc-9", true);
    assert_eq!(scenario.take_actions(), ["work accept"]);
    scenario.accept(9);
    assert!(scenario.ends_bridged());
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 9, agent: "vira".into() }));
    assert_eq!(scenario.take_actions(), ["DELETE qc-8"], "the colleague does not wait in silence");
}

#[test]
fn holding_customer_leaves_agent_and_colleague_bridged() {
    let mut scenario = conference();
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), ["POST removeChannel", "POST moh"]);
    scenario.apply_event(Happened::Retrieved(nothing()));
    scenario.take_actions();
    scenario.apply_event(Happened::ConferenceStarted("question".into()));
    assert!(scenario.ends_bridged());
    // The colleague hears music while the other two keep talking.
    scenario.call.happened("question", Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), ["POST removeChannel", "POST moh"]);
}

#[test]
fn muted_colleague_is_unmuted_on_taking_over_customer() {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::Muted(true));
    assert_eq!(scenario.take_actions(), ["POST mute"]);
    scenario.apply_event(Happened::Muted(false));
    assert_eq!(scenario.take_actions(), ["DELETE mute"]);
    let mut scenario = conference();
    scenario.call.happened("question", Happened::Muted(true));
    assert_eq!(
        scenario.call.take_actions()[0],
        CallAction::SendRequest(Request::mute("qc-8", true), RequestPurpose::Ignored)
    );
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.take_actions();
    scenario.ring(9, "borys", true);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("DELETE mute"));
}

#[test]
fn external_transfer_is_dialled_by_dial_plan() {
    let mut scenario = Scenario::talking();
    let passed = event::PassedOut { agent: "anna".into(), number: "0447654321".into() };
    scenario.apply_event(Happened::PassedOut(passed));
    let number = CallAction::SendRequest(
        Request::set_variable(CALLER, "QC_TRANSFER", "0447654321"),
        RequestPurpose::Ignored,
    );
    let actions = scenario.call.take_actions();
    assert!(
        actions.contains(&number)
            && actions.contains(&CallAction::SendRequest(
                Request::return_to_dialplan(CALLER),
                RequestPurpose::Ignored
            ))
    );
}

#[test]
fn retried_dtmf_is_played_once_and_never_to_a_colleague() {
    let mut scenario = conference();
    scenario.take_actions();
    let tones = |id| Happened::DtmfRequested(event::DtmfRequested { digits: "1".into(), id });
    for id in [5, 6, 5] {
        scenario.apply_event(tones(id));
    }
    scenario.call.happened("question", tones(7));
    assert_eq!(scenario.take_actions(), ["POST dtmf", "POST dtmf", "wake tonesplayed"]);
}
