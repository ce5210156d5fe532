//! Recovery from events and requests lost while Asterisk was unreachable.

use super::restart::{bridge, line};
use super::*;

/// Simulates losing and regaining the connection to Asterisk during `call`. After the reconnection,
/// Asterisk lists `channels` and `bridges`.
fn reconnect(call: &mut Call, channels: &[(&str, &str)], bridges: Vec<crate::ari::Bridge>) {
    call.on_asterisk_lost();
    let lines = call.expected_channels();
    let channels = channels.iter().map(|(id, state)| line(id, state, "", CALLER)).collect();
    call.catch_up(&lines, &Inventory { channels, bridges });
}

#[test]
fn music_resumes_after_asterisk_reconnects() {
    // The end-of-playback event was lost.
    let mut scenario = Scenario::waiting();
    scenario.call.announce(Some(QueueEstimate { ahead: 0, wait: None }));
    assert_eq!(scenario.take_actions(), ["POST play", "POST moh"]);
    reconnect(&mut scenario.call, &[(CALLER, "Up")], Vec::new());
    assert_eq!(
        scenario.take_actions(),
        ["DELETE qc-say-pbx1-1.0-2", "DELETE moh", "POST moh", "wake announce"]
    );
    // The offer ended, but Asterisk did not receive the resulting requests.
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    scenario.take_actions();
    reconnect(&mut scenario.call, &[(CALLER, "Up")], vec![bridge("qc-talk", &[CALLER])]);
    assert_eq!(scenario.take_actions(), ["DELETE qc-talk", "POST moh", "wake announce"]);
    // The call was never answered.
    let mut scenario = Scenario::waiting();
    reconnect(&mut scenario.call, &[(CALLER, "Ring")], Vec::new());
    assert_eq!(scenario.take_actions(), ["POST answer", "POST moh", "wake announce"]);
}

#[test]
fn customer_and_agent_are_bridged_after_reconnect() {
    let channels = [(CALLER, "Up"), ("qc-7", "Up")];
    let mut scenario = Scenario::talking();
    reconnect(&mut scenario.call, &channels, Vec::new());
    let again = ["DELETE moh", "POST qc-talk-pbx1-1.0-3", "POST addChannel"];
    assert_eq!(scenario.take_actions()[..3], again);
    // The two are bridged, but the response was lost.
    let talk_bridges = vec![bridge("qc-talk-pbx1-1.0-3", &[CALLER, "qc-7"])];
    reconnect(&mut scenario.call, &channels, talk_bridges);
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
}

#[test]
fn consultation_is_bridged_after_reconnect() {
    let mut scenario = Scenario::talking();
    colleagues::asks(&mut scenario, "question", 8, "borys");
    scenario.take_actions();
    reconnect(&mut scenario.call, &[(CALLER, "Up"), ("qc-7", "Up"), ("qc-8", "Up")], Vec::new());
    assert_eq!(scenario.take_actions(), ["POST qc-ask-pbx1-1.0-4", "POST addChannel", "POST moh"]);
}

#[test]
fn transfer_to_colleague_is_bridged_and_reported_after_reconnect() {
    let mut scenario = Scenario::talking();
    colleagues::asks(&mut scenario, "question", 8, "borys");
    scenario.take_actions();
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.take_actions();
    scenario.ring(9, "borys", true);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    scenario.take_actions();
    // Asterisk did not receive the bridge request.
    let consult_bridges = vec![bridge("qc-ask-pbx1-1.0-3", &["qc-8"])];
    reconnect(&mut scenario.call, &[(CALLER, "Up"), ("qc-8", "Up")], consult_bridges);
    let actions = scenario.call.take_actions();
    assert!(
        actions.iter().any(|action| matches!(
            action,
            CallAction::SendRequest(_, RequestPurpose::Bridging(9))
        )),
        "{actions:?}"
    );
}

#[test]
fn bridge_is_restored_after_supervisor_barged_during_outage() {
    let mut scenario = Scenario::talking();
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Barge.into();
    scenario.apply_event(Happened::Overheard(event::Overheard {
        principal: "boss".into(),
        phone,
        how,
    }));
    let boss = "qc-boss-pbx1-1.0-3";
    scenario.call.on_channel_started(boss);
    scenario.call.on_channel_state(boss, false);
    scenario.take_actions();
    scenario.call.on_asterisk_lost();
    scenario.call.on_channel_state(boss, true);
    assert_eq!(scenario.take_actions(), ["POST addChannel"]);
    let channels = BTreeMap::from([CALLER, "qc-7", boss].map(|id| line(id, "Up", "", CALLER)));
    let lines = scenario.call.expected_channels();
    scenario.call.catch_up(&lines, &Inventory { channels, bridges: Vec::new() });
    let wants = scenario.take_actions();
    assert!(wants.contains(&"POST qc-talk-pbx1-1.0-4".to_owned()), "{wants:?}");
}

#[test]
fn undialled_phone_is_not_blamed_on_agent() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    scenario.take_actions();
    reconnect(&mut scenario.call, &[(CALLER, "Up"), ("qc-7", "Down")], Vec::new());
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("wake noring"));
    scenario.call.on_timer(CallTimer::NoRing(7));
    assert_eq!(scenario.take_actions(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
}
