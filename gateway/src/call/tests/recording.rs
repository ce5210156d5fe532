//! Agent-controlled recording.

use super::*;

#[test]
fn agent_starts_and_pauses_recording_by_dtmf() {
    let mut story = Story::talking();
    let place = || Some("2026-12-21/pbx1-1.0".to_owned());
    story.press("12*2");
    let part = story.part().expect("the call is connected");
    assert!(part.is_wanted && part.place.is_none());
    story.call.ruled(part, place());
    assert_eq!(story.wants(), ["POST record", "POST variable"]);
    story.call.answered(Asked::Recording, 201);
    assert_eq!(story.wants(), ["tell set-recording", "beep"]);
    story.press("*3");
    assert_eq!(story.wants(), ["POST mute", "POST variable", "beep"]);
    story.press("*3");
    assert_eq!(story.wants(), ["DELETE mute", "POST variable", "beep"]);
    // Recording stops during a hold, then continues in a new file unless paused.
    for is_paused in [false, true] {
        story.happens(Happened::Held(nothing()));
        assert_eq!(story.wants()[0], "POST stop");
        if is_paused {
            story.press("*3");
        }
        story.happens(Happened::Retrieved(nothing()));
        let part = story.part();
        assert_eq!(part.is_none(), is_paused);
        if let Some(part) = part {
            assert!(part.is_wanted && part.place == place());
            story.call.ruled(part, place());
            story.wants();
        }
    }
    story.press("*3");
    assert!(story.part().is_some(), "the operation continues");
}

#[test]
fn agent_controls_recording_from_workspace() {
    let mut story = Story::talking();
    story.happens(Happened::RecordingAsked(true));
    let part = story.part().expect("the call is connected");
    assert!(part.is_wanted);
    story.call.ruled(part, Some("2026-12-21/pbx1-1.0".to_owned()));
    story.wants();
    story.call.answered(Asked::Recording, 201);
    assert_eq!(story.wants(), ["tell set-recording", "beep"]);
    story.happens(Happened::RecordingAsked(false));
    assert_eq!(story.wants(), ["POST mute", "POST variable", "beep"]);
    // The phone and the workspace share one pause state.
    story.press("*3");
    assert_eq!(story.wants(), ["DELETE mute", "POST variable", "beep"]);
    story.happens(Happened::RecordingAsked(true));
    assert_eq!(story.wants(), ["POST variable", "beep"], "recording is already on");
}

#[test]
fn denied_recording_beeps_only_if_agent_requested_it() {
    let mut story = Story::talking();
    let part = |story: &mut Story, keys| {
        story.press(keys);
        story.part()
    };
    let wanted = part(&mut story, "*2").expect("the call is connected");
    story.call.ruled(Part { is_wanted: false, ..wanted.clone() }, None);
    assert!(story.wants().is_empty(), "the request was already sent");
    story.call.ruled(wanted, None);
    assert_eq!(story.wants(), ["beep"]);
    assert_eq!(part(&mut story, "2*"), None);
}

#[test]
fn beeps_wait_for_last_dtmf_tone_to_end() {
    let mut story = Story::talking();
    let wake = |ms, count| Act::Wake(Duration::from_millis(ms), Alarm::Beep(count));
    story.press("*3");
    assert!(story.call.acts().contains(&wake(150, 2)));
    story.call.key("qc-7", "5", Duration::from_millis(250));
    assert_eq!(story.call.acts(), [wake(320, 3)]);
    for (count, wanted) in [(2, &[][..]), (3, &["POST play"]), (3, &[])] {
        story.call.on_timer(Alarm::Beep(count));
        assert_eq!(story.wants(), wanted, "after key {count}");
    }
}
