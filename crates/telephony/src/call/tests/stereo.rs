//! Separate recordings of the two sides.

use super::*;
use crate::recording_upload::PartEvent;

const PART: &str = "day/call-2@support";
const SNOOPS: [&str; 2] = ["qc-talk-pbx1-1.0-2-customer", "qc-talk-pbx1-1.0-2-agent"];

/// Creates a recorded conversation whose snoop channels have been requested.
fn starting() -> Scenario {
    let mut scenario = Scenario::talking();
    Arc::get_mut(&mut scenario.call.context).expect("one owner").config.recordings.stereo = true;
    scenario.press("*2");
    let part = scenario.take_new_part().expect("the call is connected");
    scenario.call.on_recording_decision(part, Some("day/call".into()));
    scenario.take_actions();
    scenario.call.on_response(RequestPurpose::Recording, 201);
    assert_eq!(scenario.take_actions()[..2], ["POST snoop", "POST snoop"]);
    scenario
}

fn running() -> Scenario {
    let mut scenario = starting();
    SNOOPS.iter().for_each(|snoop| scenario.call.on_channel_started(snoop));
    assert_eq!(scenario.take_actions(), ["POST record", "POST record"]);
    scenario
}

fn mute(side: &str, is_muted: bool) -> Request {
    Request::pause_recording(&format!("stereo/{side}/{PART}"), is_muted)
}

fn take_side_requests(scenario: &mut Scenario) -> Vec<Request> {
    let of_side = |action| match action {
        CallAction::SendRequest(request, RequestPurpose::Stereo) => Some(request),
        _ => None,
    };
    scenario.call.take_actions().into_iter().filter_map(of_side).collect()
}

#[test]
fn pause_and_phone_hold_mute_both_sides() {
    let mut scenario = running();
    scenario.call.on_phone_hold("qc-7", true);
    assert_eq!(take_side_requests(&mut scenario), [mute("customer", true), mute("agent", true)]);
    scenario.press("*3");
    assert_eq!(take_side_requests(&mut scenario), []);
    scenario.call.on_phone_hold("qc-7", false);
    assert_eq!(take_side_requests(&mut scenario), []);
    scenario.press("*3");
    assert_eq!(take_side_requests(&mut scenario), [mute("customer", false), mute("agent", false)]);
}

#[test]
fn recordings_are_never_muted_twice_in_a_row() {
    let mut scenario = running();
    scenario.press("*3");
    scenario.take_actions();
    scenario.apply_event(Happened::RecordingAsked(false));
    assert_eq!(scenario.take_actions(), ["POST variable", "beep"]);
    // After a reconnection to Asterisk, the state of all three recordings is unknown.
    scenario.call.on_asterisk_lost();
    scenario.call.on_response(RequestPurpose::Recording, 409);
    assert_eq!(scenario.take_actions()[..12], super::controls::SAFE_MUTE.repeat(3));
}

#[test]
fn sides_are_discarded_if_a_pause_fails() {
    let mut scenario = starting();
    scenario.press("*3");
    scenario.call.on_channel_started(SNOOPS[0]);
    assert_eq!(take_side_requests(&mut scenario)[1..], [mute("customer", true)]);
    // Asterisk cannot mute a recording that is still queued.
    scenario.call.on_response(RequestPurpose::Stereo, 409);
    let failed = CallAction::Recording(PART.into(), PartEvent::StereoFailed);
    assert!(scenario.call.take_actions().contains(&failed));
    assert!(!scenario.call.owns_channel(SNOOPS[0]));
}

#[test]
fn sides_end_when_customer_leaves_bridge() {
    for event in [Happened::Held(nothing()), Happened::Transferred(Transferred::default())] {
        let mut scenario = running();
        scenario.apply_event(event);
        let actions = scenario.take_actions();
        for snoop in SNOOPS {
            assert!(actions.contains(&format!("DELETE {snoop}")), "{actions:?}");
        }
    }
}
