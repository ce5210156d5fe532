//! Phone holds in recorded conversations, where Asterisk plays no music.

use super::*;

/// Creates a recorded conversation between Anna and the customer.
fn recorded() -> Story {
    let mut story = Story::talking();
    begin_recording(&mut story);
    story.wants();
    story
}

fn begin_recording(story: &mut Story) {
    story.press("*2");
    let part = story.part().expect("the call is connected");
    story.call.ruled(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    assert_eq!(story.wants(), ["POST record", "POST variable"]);
    story.call.answered(Asked::Recording, 201);
}

#[test]
fn recorded_customer_hears_music_during_phone_hold() {
    let mut story = recorded();
    story.call.on_phone_hold("qc-7", true);
    assert_eq!(story.wants(), ["POST moh", "work hold"]);
    story.happens(Happened::Held(nothing()));
    assert!(story.wants().is_empty(), "the customer stays in the bridge, and is recorded");
    story.call.on_phone_hold("qc-7", false);
    assert_eq!(story.wants(), ["DELETE moh", "work something else"]);
}

#[test]
fn music_is_stopped_twice_unless_held_again() {
    let mut story = recorded();
    story.call.on_phone_hold("qc-7", true);
    story.wants();
    story.call.on_phone_hold("qc-7", false);
    assert!(story.call.acts().iter().any(|act| matches!(act, Act::Wake(_, Alarm::Music))));
    story.call.on_timer(Alarm::Music);
    assert_eq!(
        story.wants(),
        ["DELETE moh", "DELETE moh"],
        "music stops for both customer and agent"
    );

    story.call.on_phone_hold("qc-7", true);
    story.wants();
    story.call.on_timer(Alarm::Music);
    assert_eq!(story.call.acts(), [Act::Ask(Request::stop_music("qc-7"), Asked::Nothing)]);
}

#[test]
fn recorded_agent_hears_music_during_customer_hold() {
    let (begins, ends) = (Request::music("qc-7", ""), Request::stop_music("qc-7"));
    let mut story = recorded();
    for (holds, request) in [(true, begins.clone()), (false, ends.clone())] {
        story.call.on_phone_hold(CALLER, holds);
        story.call.on_phone_hold(CALLER, holds);
        let mut acts = story.call.acts();
        acts.retain(|act| !matches!(act, Act::Wake(_, Alarm::Music)));
        assert_eq!(acts, [Act::Ask(request, Asked::Nothing)]);
    }
    // The music stops while the agent holds from the desktop, and resumes afterwards.
    story.call.on_phone_hold(CALLER, true);
    story.wants();
    story.happens(Happened::Held(nothing()));
    assert!(story.call.acts().contains(&Act::Ask(ends.clone(), Asked::Nothing)));
    story.happens(Happened::Retrieved(nothing()));
    let part = story.part().expect("the call is connected");
    story.call.ruled(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    story.wants();
    story.call.answered(Asked::Recording, 201);
    assert!(story.call.acts().contains(&Act::Ask(begins, Asked::Nothing)));
    // The caller connects the agent to the person on whose behalf they called.
    story.call.replace_caller_channel("pbx1-9.0");
    assert!(story.call.acts().contains(&Act::Ask(ends, Asked::Nothing)));
}

#[test]
fn hold_before_callback_does_not_carry_over() {
    let mut story = Story::waiting();
    story.call.on_phone_hold(CALLER, true);
    story.calls_back();
    story.reaches_customer();
    begin_recording(&mut story);
    assert_eq!(story.wants(), ["tell set-recording", "beep"]);
}

#[test]
fn recorded_hold_ended_during_outage_is_detected() {
    let mut story = recorded();
    story.call.on_phone_hold("qc-7", true);
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.call.lost_touch();
    assert!(story.wants().is_empty());
    story.call.on_phone_hold_state("qc-7", false);
    assert_eq!(story.wants(), ["DELETE moh", "work something else"]);
}

#[test]
fn hold_music_continues_when_recording_starts() {
    let mut story = Story::talking();
    story.call.on_phone_hold("qc-7", true);
    assert_eq!(story.wants(), ["work hold"], "Asterisk plays the hold music itself");
    begin_recording(&mut story);
    assert_eq!(story.wants(), ["POST moh", "tell set-recording", "beep"]);
}

#[test]
fn transfer_from_recorded_hold_switches_to_queue_music() {
    let mut story = recorded();
    story.call.on_phone_hold("qc-7", true);
    story.wants();
    story.happens(Happened::Transferred(Transferred::default()));
    let ends = "DELETE qc-talk-pbx1-1.0-2";
    assert_eq!(story.wants(), ["DELETE moh", ends, "DELETE qc-7", "POST moh", "wake announce"]);
}

#[test]
fn barge_replaces_music_during_recorded_hold() {
    let mut story = recorded();
    story.call.on_phone_hold("qc-7", true);
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Barge.into();
    story.happens(Happened::Overheard(event::Overheard { principal: "boss".into(), phone, how }));
    let boss = "qc-boss-pbx1-1.0-4";
    story.call.started(boss);
    story.call.changed(boss, false);
    story.wants();
    story.call.changed(boss, true);
    assert_eq!(story.wants(), ["DELETE moh", "POST addChannel"]);
    story.call.on_phone_hold("qc-7", false);
    story.call.on_phone_hold("qc-7", true);
    assert_eq!(story.wants(), ["work something else", "work hold"], "the conversation continues");
    story.call.gone(boss, 16);
    assert_eq!(story.wants(), ["DELETE qc-boss-pbx1-1.0-4", "POST moh"], "no other party remains");
}
