//! Recovery from events and requests lost while Asterisk was unreachable.

use super::restart::{bridge, line};
use super::*;

/// Simulates a reconnection that finds Asterisk with these channels and bridges.
fn come_back(call: &mut Call, channels: &[(&str, &str)], bridges: Vec<crate::ari::Bridge>) {
    call.lost_touch();
    let lines = call.lines();
    let channels = channels.iter().map(|(id, state)| line(id, state, "", CALLER)).collect();
    call.compare(&lines, &Inventory { channels, bridges });
}

#[test]
fn music_resumes_after_asterisk_reconnects() {
    // The end-of-playback event was lost.
    let mut story = Story::waiting();
    story.call.announce(Some(QueueEstimate { ahead: 0, wait: None }));
    assert_eq!(story.wants(), ["POST play", "POST moh"]);
    come_back(&mut story.call, &[(CALLER, "Up")], Vec::new());
    assert_eq!(
        story.wants(),
        ["DELETE qc-say-pbx1-1.0-2", "DELETE moh", "POST moh", "wake announce"]
    );
    // The offer ended, but Asterisk did not receive the resulting requests.
    let mut story = Story::talking();
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    story.wants();
    come_back(&mut story.call, &[(CALLER, "Up")], vec![bridge("qc-talk", &[CALLER])]);
    assert_eq!(story.wants(), ["DELETE qc-talk", "POST moh", "wake announce"]);
    // The call was never answered.
    let mut story = Story::waiting();
    come_back(&mut story.call, &[(CALLER, "Ring")], Vec::new());
    assert_eq!(story.wants(), ["POST answer", "POST moh", "wake announce"]);
}

#[test]
fn customer_and_agent_are_bridged_after_reconnect() {
    let there = [(CALLER, "Up"), ("qc-7", "Up")];
    let mut story = Story::talking();
    come_back(&mut story.call, &there, Vec::new());
    let again = ["DELETE moh", "POST qc-talk-pbx1-1.0-3", "POST addChannel"];
    assert_eq!(story.wants()[..3], again);
    // The two are bridged, but the response was lost.
    let talk = vec![bridge("qc-talk-pbx1-1.0-3", &[CALLER, "qc-7"])];
    come_back(&mut story.call, &there, talk);
    assert_eq!(story.wants(), ["tell bridged"]);
}

#[test]
fn consultation_is_bridged_after_reconnect() {
    let mut story = Story::talking();
    colleagues::asks(&mut story, "question", 8, "borys");
    story.wants();
    come_back(&mut story.call, &[(CALLER, "Up"), ("qc-7", "Up"), ("qc-8", "Up")], Vec::new());
    assert_eq!(story.wants(), ["POST qc-ask-pbx1-1.0-4", "POST addChannel", "POST moh"]);
}

#[test]
fn transfer_to_colleague_is_bridged_and_reported_after_reconnect() {
    let mut story = Story::talking();
    colleagues::asks(&mut story, "question", 8, "borys");
    story.wants();
    story.happens(Happened::Transferred(Transferred::default()));
    story.wants();
    story.ring(9, "borys", true);
    story.happens(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    story.wants();
    // Asterisk did not receive the bridge request.
    let question = vec![bridge("qc-ask-pbx1-1.0-3", &["qc-8"])];
    come_back(&mut story.call, &[(CALLER, "Up"), ("qc-8", "Up")], question);
    let acts = story.call.acts();
    assert!(acts.iter().any(|act| matches!(act, Act::Ask(_, Asked::Joined(9)))), "{acts:?}");
}

#[test]
fn bridge_is_restored_after_supervisor_barged_during_outage() {
    let mut story = Story::talking();
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Barge.into();
    story.happens(Happened::Overheard(event::Overheard { principal: "boss".into(), phone, how }));
    let boss = "qc-boss-pbx1-1.0-3";
    story.call.started(boss);
    story.call.changed(boss, false);
    story.wants();
    story.call.lost_touch();
    story.call.changed(boss, true);
    assert_eq!(story.wants(), ["POST addChannel"]);
    let channels = BTreeMap::from([CALLER, "qc-7", boss].map(|id| line(id, "Up", "", CALLER)));
    let lines = story.call.lines();
    story.call.compare(&lines, &Inventory { channels, bridges: Vec::new() });
    let wants = story.wants();
    assert!(wants.contains(&"POST qc-talk-pbx1-1.0-4".to_owned()), "{wants:?}");
}

#[test]
fn undialled_phone_is_not_blamed_on_agent() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.wants();
    come_back(&mut story.call, &[(CALLER, "Up"), ("qc-7", "Down")], Vec::new());
    assert_eq!(story.wants().last().map(String::as_str), Some("wake silent"));
    story.call.on_timer(Alarm::Silent(7));
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
}
