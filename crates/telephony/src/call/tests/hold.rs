//! Phone holds in recorded conversations, where Asterisk plays no music.

use super::*;

/// Creates a recorded conversation between Anna and the customer.
pub(super) fn recorded() -> Scenario {
    let mut scenario = Scenario::talking();
    begin_recording(&mut scenario);
    scenario.take_actions();
    scenario
}

fn begin_recording(scenario: &mut Scenario) {
    scenario.press("*2");
    let part = scenario.take_new_part().expect("the call is connected");
    scenario.call.on_recording_decision(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    assert_eq!(scenario.take_actions(), ["POST record", "POST variable"]);
    scenario.call.on_response(RequestPurpose::Recording, 201);
}

#[test]
fn customer_hears_music_and_is_not_recorded_during_phone_hold() {
    let mut scenario = recorded();
    scenario.call.on_phone_hold("qc-7", true);
    assert_eq!(scenario.take_actions(), ["POST mute", "POST moh", "work hold"]);
    scenario.apply_event(Happened::Held(nothing()));
    assert!(scenario.take_actions().is_empty(), "the customer stays in the bridge");
    scenario.call.on_phone_hold("qc-7", false);
    assert_eq!(scenario.take_actions(), ["DELETE moh", "DELETE mute", "work something else"]);
}

#[test]
fn music_is_stopped_twice_unless_held_again() {
    let mut scenario = recorded();
    scenario.call.on_phone_hold("qc-7", true);
    scenario.take_actions();
    scenario.call.on_phone_hold("qc-7", false);
    assert!(
        scenario
            .call
            .take_actions()
            .iter()
            .any(|action| matches!(action, CallAction::SetTimer(_, CallTimer::MusicStopped)))
    );
    scenario.call.on_timer(CallTimer::MusicStopped);
    assert_eq!(
        scenario.take_actions(),
        ["DELETE moh", "DELETE moh"],
        "music stops for both customer and agent"
    );

    scenario.call.on_phone_hold("qc-7", true);
    scenario.take_actions();
    scenario.call.on_timer(CallTimer::MusicStopped);
    assert_eq!(
        scenario.call.take_actions(),
        [CallAction::SendRequest(Request::stop_music("qc-7"), RequestPurpose::Ignored)]
    );
}

#[test]
fn recorded_agent_hears_music_during_customer_hold() {
    let (start, ends) = (Request::start_music("qc-7", ""), Request::stop_music("qc-7"));
    let mut scenario = recorded();
    for (holds, request) in [(true, start.clone()), (false, ends.clone())] {
        scenario.call.on_phone_hold(CALLER, holds);
        scenario.call.on_phone_hold(CALLER, holds);
        let mut actions = scenario.call.take_actions();
        actions
            .retain(|action| !matches!(action, CallAction::SetTimer(_, CallTimer::MusicStopped)));
        assert_eq!(actions, [CallAction::SendRequest(request, RequestPurpose::Ignored)]);
    }
    // The music stops while the agent holds from the desktop, and resumes afterwards.
    scenario.call.on_phone_hold(CALLER, true);
    scenario.take_actions();
    scenario.apply_event(Happened::Held(nothing()));
    assert!(
        scenario
            .call
            .take_actions()
            .contains(&CallAction::SendRequest(ends.clone(), RequestPurpose::Ignored))
    );
    scenario.apply_event(Happened::Retrieved(nothing()));
    let part = scenario.take_new_part().expect("the call is connected");
    scenario.call.on_recording_decision(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    scenario.take_actions();
    scenario.call.on_response(RequestPurpose::Recording, 201);
    assert!(
        scenario
            .call
            .take_actions()
            .contains(&CallAction::SendRequest(start, RequestPurpose::Ignored))
    );
    // The caller connects the agent to the person on whose behalf they called.
    scenario.call.replace_caller_channel("pbx1-9.0");
    assert!(
        scenario
            .call
            .take_actions()
            .contains(&CallAction::SendRequest(ends, RequestPurpose::Ignored))
    );
}

#[test]
fn hold_before_callback_does_not_carry_over() {
    let mut scenario = Scenario::waiting();
    scenario.call.on_phone_hold(CALLER, true);
    scenario.start_callback();
    scenario.connect_customer();
    begin_recording(&mut scenario);
    assert_eq!(scenario.take_actions(), ["tell set-recording", "beep"]);
}

#[test]
fn recorded_hold_ended_during_outage_is_detected() {
    let mut scenario = recorded();
    scenario.call.on_phone_hold("qc-7", true);
    scenario.apply_event(Happened::Held(nothing()));
    scenario.take_actions();
    scenario.call.on_asterisk_lost();
    assert!(scenario.take_actions().is_empty());
    scenario.call.on_phone_hold_state("qc-7", false);
    assert_eq!(
        scenario.take_actions(),
        ["DELETE moh", "DELETE mute", "DELETE pause", "work something else"]
    );
}

#[test]
fn hold_music_continues_when_recording_starts() {
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_hold("qc-7", true);
    assert_eq!(scenario.take_actions(), ["work hold"], "Asterisk plays the hold music itself");
    begin_recording(&mut scenario);
    assert_eq!(scenario.take_actions(), ["POST mute", "POST moh", "tell set-recording", "beep"]);
}

#[test]
fn transfer_from_recorded_hold_switches_to_queue_music() {
    let mut scenario = recorded();
    scenario.call.on_phone_hold("qc-7", true);
    scenario.take_actions();
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    let ends = "DELETE qc-talk-pbx1-1.0-2";
    assert_eq!(
        scenario.take_actions(),
        ["DELETE moh", ends, "DELETE qc-7", "POST moh", "wake announce"]
    );
}

#[test]
fn barge_replaces_music_during_recorded_hold() {
    let mut scenario = recorded();
    scenario.call.on_phone_hold("qc-7", true);
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Barge.into();
    scenario.apply_event(Happened::Overheard(event::Overheard {
        principal: "boss".into(),
        phone,
        how,
    }));
    let boss = "qc-boss-pbx1-1.0-4";
    scenario.call.on_channel_started(boss);
    scenario.call.on_channel_state(boss, false);
    scenario.take_actions();
    scenario.call.on_channel_state(boss, true);
    assert_eq!(scenario.take_actions(), ["DELETE moh", "POST addChannel", "DELETE mute"]);
    scenario.call.on_phone_hold("qc-7", false);
    scenario.call.on_phone_hold("qc-7", true);
    assert_eq!(
        scenario.take_actions(),
        ["work something else", "work hold"],
        "the conversation continues"
    );
    scenario.call.on_channel_gone(boss, 16);
    assert_eq!(
        scenario.take_actions(),
        ["POST mute", "DELETE qc-boss-pbx1-1.0-4", "POST moh"],
        "no other party remains"
    );
}
