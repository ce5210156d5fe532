//! Requested and confirmed recording, mute and hold.

use acd::command::{ContactCommand, WorkCommand};
use acd::event::ContactEvent;
use acd::level;
use acd::roles::Role;
use proto::stored::v1::{ConfirmedControls, RecordingState, RequestedControls};

use crate::contacts::histories::restore;
use crate::scene::*;

fn talking(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.put_queue(queue_config("support"));
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("c1", "support", "kyiv");
    s.connect("c1");
    s
}

fn record(s: &mut Scene, on: bool) {
    s.work("c1", |contact, token| WorkCommand::Record { contact, token, on });
}

fn report(s: &mut Scene, state: Option<ConfirmedControls>) -> RequestedControls {
    let (contact, token) = (contact("c1"), s.token("c1"));
    s.apply_ok("edge-kyiv", ContactCommand::ReportControls { contact, token, state });
    match s.history("c1").pop() {
        Some(ContactEvent::ControlsRequested(requested)) => (**requested).clone(),
        other => panic!("unexpected event: {other:?}"),
    }
}

fn paused(recording_request_id: u64) -> Option<ConfirmedControls> {
    let recording = RecordingState::Paused.into();
    Some(ConfirmedControls { recording, recording_request_id, ..Default::default() })
}

/// Returns the length of each unconfirmed pause in seconds, or `None` for an open one.
fn pauses(s: &Scene) -> Vec<Option<u64>> {
    let pauses = s.centre.unconfirmed_pauses(&contact("c1")).iter();
    pauses.map(|pause| Some((pause.until_ms? - pause.from_ms) / 1_000)).collect()
}

#[test]
fn pause_is_pending_until_its_own_confirmation() {
    let mut s = talking(level::LATEST);
    record(&mut s, false);
    let first = report(&mut s, None).recording_request_id;
    s.advance(seconds(2));
    record(&mut s, true);
    record(&mut s, false);
    s.advance(seconds(3));
    restore(&mut s);
    let requested = report(&mut s, paused(first));
    assert_eq!((requested.recording_request, pauses(&s)), (Some(false), vec![Some(2), None]));
    assert_eq!(report(&mut s, paused(requested.recording_request_id)).recording_request, None);
    assert_eq!(pauses(&s), [Some(2), Some(3)]);
}

#[test]
fn unconfirmed_pauses_outlive_the_contact_and_keep_the_longest() {
    let mut s = talking(level::LATEST);
    record(&mut s, false);
    s.advance(seconds(9));
    [true, false].repeat(40).into_iter().for_each(|on| record(&mut s, on));
    s.complete("c1");
    restore(&mut s);
    let pauses = pauses(&s);
    assert_eq!((pauses.len(), pauses[0], pauses[31]), (32, Some(9), None));
}

#[test]
fn recording_state_is_unknown_without_the_ingress() {
    let mut s = talking(level::LATEST);
    s.attach("edge-kyiv", "kyiv");
    report(&mut s, paused(0));
    assert_eq!(s.centre.confirmed_controls(s.contact("c1")), paused(0));
    s.detach("edge-kyiv", "kyiv");
    assert_eq!(s.centre.confirmed_controls(s.contact("c1")), Some(ConfirmedControls::default()));
}

#[test]
fn next_agent_inherits_a_pending_or_confirmed_pause() {
    type History = fn(&mut Scene);
    let histories: [(History, Option<bool>); 4] = [
        (|s| record(s, false), Some(false)),
        (|s| drop(report(s, paused(0))), Some(false)),
        (|s| [false, true].into_iter().for_each(|on| record(s, on)), None),
        (|_| (), None),
    ];
    for (before, inherited) in histories {
        let mut s = talking(level::LATEST);
        s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
        before(&mut s);
        s.transfer("c1", to_agent("petro"));
        s.connect("c1");
        restore(&mut s);
        assert_eq!(report(&mut s, None).recording_request, inherited);
        assert_eq!(pauses(&s).contains(&None), inherited.is_some());
        record(&mut s, true);
        assert_eq!(report(&mut s, None).recording_request, Some(true));
        assert!(!pauses(&s).contains(&None));
    }
}

#[test]
fn next_agent_inherits_nothing_at_level_6() {
    let mut s = talking(level::CONFIRMED_CONTROLS);
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    report(&mut s, paused(0));
    record(&mut s, false);
    let (contact, token, state) = (contact("c1"), s.token("c1"), paused(0));
    s.transfer("c1", to_agent("petro"));
    s.connect("c1");
    assert_eq!(s.centre.recording_request(s.contact("c1")), None);
    s.apply_ok("edge-kyiv", ContactCommand::ReportControls { contact, token, state });
    assert_eq!((s.centre.confirmed_controls(s.contact("c1")), pauses(&s)), (None, vec![Some(0)]));
}

#[test]
fn returning_connector_cannot_cancel_a_hold_that_it_missed() {
    let mut s = talking(level::LATEST);
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    report(&mut s, paused(0));
    s.hold("c1");
    let retrieve = WorkCommand::Retrieve { contact: contact("c1"), token: s.token("c1") };
    s.apply_ok("edge-kyiv", retrieve.clone());
    assert!(report(&mut s, None).is_hold_pending);
    report(&mut s, Some(ConfirmedControls { held: true, ..Default::default() }));
    s.apply_ok("edge-kyiv", retrieve);
    assert_eq!(s.state("c1"), "connected");
}

#[test]
fn controls_are_not_stored_before_the_upgrade() {
    let mut s = talking(level::CONFIRMED_CONTROLS - 1);
    record(&mut s, false);
    assert!(pauses(&s).is_empty());
    let (contact, token) = (contact("c1"), s.token("c1"));
    let report = ContactCommand::ReportControls { contact, token, state: None };
    assert_eq!(s.refused("edge-kyiv", report).code(), "needs-upgrade");
}

#[test]
fn hold_ends_a_mute_at_level_6() {
    let mut s = talking(level::CONFIRMED_CONTROLS);
    let mute = WorkCommand::Mute { contact: contact("c1"), token: s.token("c1"), muted: true };
    s.work("c1", |contact, token| WorkCommand::Mute { contact, token, muted: true });
    s.hold("c1");
    assert!(!s.contact("c1").is_muted());
    assert_eq!(s.refused("anna", mute).code(), "wrong-state");
}
