//! Agent-controlled recording.

use super::*;

#[test]
fn agent_starts_and_pauses_recording_by_dtmf() {
    let mut scenario = Scenario::talking();
    let place = || Some("2026-12-21/pbx1-1.0".to_owned());
    scenario.press("12*2");
    let part = scenario.take_new_part().expect("the call is connected");
    assert!(part.is_wanted && part.prefix.is_none());
    scenario.call.on_recording_decision(part, place());
    assert_eq!(scenario.take_actions(), ["POST record", "POST variable"]);
    scenario.call.on_response(RequestPurpose::Recording, 201);
    assert_eq!(scenario.take_actions(), ["tell set-recording", "beep"]);
    scenario.press("*3");
    assert_eq!(scenario.take_actions(), ["POST mute", "POST variable", "beep"]);
    scenario.press("*3");
    assert_eq!(scenario.take_actions(), ["DELETE mute", "POST variable", "beep"]);
    // Recording stops during a hold, then continues in a new file unless paused.
    for is_paused in [false, true] {
        scenario.apply_event(Happened::Held(nothing()));
        assert_eq!(scenario.take_actions()[0], "POST stop");
        if is_paused {
            scenario.press("*3");
        }
        scenario.apply_event(Happened::Retrieved(nothing()));
        let part = scenario.take_new_part();
        assert_eq!(part.is_none(), is_paused);
        if let Some(part) = part {
            assert!(part.is_wanted && part.prefix == place());
            scenario.call.on_recording_decision(part, place());
            scenario.take_actions();
        }
    }
    scenario.press("*3");
    assert!(scenario.take_new_part().is_some(), "the operation continues");
}

#[test]
fn agent_controls_recording_from_workspace() {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::RecordingAsked(true));
    let part = scenario.take_new_part().expect("the call is connected");
    assert!(part.is_wanted);
    scenario.call.on_recording_decision(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    scenario.take_actions();
    scenario.call.on_response(RequestPurpose::Recording, 201);
    assert_eq!(scenario.take_actions(), ["tell set-recording", "beep"]);
    scenario.apply_event(Happened::RecordingAsked(false));
    assert_eq!(scenario.take_actions(), ["POST mute", "POST variable", "beep"]);
    // The phone and the workspace share one pause state.
    scenario.press("*3");
    assert_eq!(scenario.take_actions(), ["DELETE mute", "POST variable", "beep"]);
    scenario.apply_event(Happened::RecordingAsked(true));
    assert_eq!(scenario.take_actions(), ["POST variable", "beep"], "recording is already on");
}

#[test]
fn paused_recording_is_never_muted_twice_in_a_row() {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::RecordingAsked(true));
    let part = scenario.take_new_part().expect("the call is connected");
    scenario.call.on_recording_decision(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    scenario.call.on_response(RequestPurpose::Recording, 201);
    scenario.take_actions();
    scenario.apply_event(Happened::RecordingAsked(false));
    scenario.take_actions();

    scenario.apply_event(Happened::RecordingAsked(false));
    assert_eq!(scenario.take_actions(), ["POST variable", "beep"]);
    // After a reconnection, the recording's state is unknown.
    scenario.call.on_asterisk_lost();
    assert_eq!(scenario.take_actions(), super::controls::SAFE_MUTE);
    scenario.call.on_response(RequestPurpose::Recording, 409);
    assert_eq!(scenario.take_actions(), ["tell set-recording"]);
}

#[test]
fn denied_recording_beeps_only_if_agent_requested_it() {
    let mut scenario = Scenario::talking();
    let part = |scenario: &mut Scenario, keys| {
        scenario.press(keys);
        scenario.take_new_part()
    };
    let wanted = part(&mut scenario, "*2").expect("the call is connected");
    scenario.call.on_recording_decision(NewPart { is_wanted: false, ..wanted.clone() }, None);
    assert!(scenario.take_actions().is_empty(), "the request was already sent");
    scenario.call.on_recording_decision(wanted, None);
    assert_eq!(scenario.take_actions(), ["beep"]);
    assert_eq!(part(&mut scenario, "2*"), None);
}

#[test]
fn beeps_wait_for_last_dtmf_tone_to_end() {
    let mut scenario = Scenario::talking();
    let wake = |ms, count| CallAction::SetTimer(Duration::from_millis(ms), CallTimer::Beep(count));
    scenario.press("*3");
    assert!(scenario.call.take_actions().contains(&wake(150, 2)));
    scenario.call.on_dtmf("qc-7", "5", Duration::from_millis(250));
    assert_eq!(scenario.call.take_actions(), [wake(320, 3)]);
    for (count, wanted) in [(2, &[][..]), (3, &["POST play"]), (3, &[])] {
        scenario.call.on_timer(CallTimer::Beep(count));
        assert_eq!(scenario.take_actions(), wanted, "after key {count}");
    }
}

#[test]
fn part_names_the_customer_but_not_the_dialled_number() {
    let mut scenario = Scenario::talking();
    scenario.call.arrival.dialled = "+380800500500".into();
    scenario.call.arrival.attributes.push(("customer".into(), "c7".into()));
    scenario.press("*2");
    let part = scenario.take_new_part().unwrap();
    scenario.call.on_recording_decision(part, Some("2026-12-21/pbx1-1.0".into()));
    scenario.call.on_response(RequestPurpose::Recording, 201);
    let origin = scenario.call.take_actions().into_iter().find_map(|action| match action {
        CallAction::Recording(_, crate::recording_upload::PartEvent::Started(origin)) => {
            Some(origin)
        }
        _ => None,
    });
    assert_eq!(origin.unwrap().customer_ids, ["c7", "+380441234567"]);
}
