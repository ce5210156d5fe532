//! Phones that hang up without waiting for the outcome of a transfer, and phones that call a queue
//! on another person's behalf.

use super::*;

/// Creates a call in which Anna's phone requested a transfer and hung up.
fn hung_up() -> Story {
    let mut story = Story::talking();
    story.call.on_phone_transfer("qc-7");
    story.call.gone("qc-7", 16);
    let music = ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce", "wake passedon"];
    assert_eq!(story.wants(), music);
    story
}

#[test]
fn phone_may_hang_up_before_transfer_completes() {
    let mut story = hung_up();
    story.happens(Happened::Transferred(Transferred::default()));
    story.wants();
    story.ring(8, "borys", true);
    assert_eq!(story.wants(), ["POST create"]);
    story.call.on_timer(Alarm::PassedOn(7));
    assert!(story.wants().is_empty());
}

/// The actions that requeue the customer with music.
const WAITS: [&str; 4] =
    ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce", "work something else"];

#[test]
fn failed_transfer_requeues_customer_if_phone_is_gone() {
    // The transfer is rejected, or times out.
    let mut story = hung_up();
    story.call.notify_transfer_outcome(false);
    assert_eq!(story.wants(), WAITS[3..], "hold music is already playing");
    story.call.on_timer(Alarm::PassedOn(7));
    assert!(story.wants().is_empty());
    let mut story = hung_up();
    story.call.on_timer(Alarm::PassedOn(7));
    assert_eq!(story.wants(), WAITS[3..]);
}

#[test]
fn hang_up_just_after_rejected_transfer_requeues_customer() {
    let refused = || {
        let mut story = Story::talking();
        story.call.on_phone_transfer("qc-7");
        story.call.notify_transfer_outcome(false);
        assert_eq!(story.wants(), ["POST transfer_progress", "wake refused"]);
        story
    };
    let mut story = refused();
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), WAITS);
    // The agent kept talking, so this hang-up ends the conversation.
    let mut story = refused();
    story.call.on_timer(Alarm::Refused(7));
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
}

#[test]
fn late_hold_event_keeps_bridge_during_attended_transfer() {
    let mut story = Story::talking();
    story.call.on_phone_hold("qc-7", true);
    // Asterisk retrieves the customer and reports it twice. Half a second later it expects the
    // phone to be in this bridge.
    story.call.on_phone_hold("qc-7", false);
    story.call.on_phone_hold("qc-7", false);
    assert_eq!(story.wants(), ["work hold", "work something else"]);
    story.happens(Happened::Held(nothing()));
    story.happens(Happened::Retrieved(nothing()));
    story.call.on_phone_hold("qc-7", false);
    assert!(story.wants().is_empty());
    // Then the agent uses the desktop.
    story.happens(Happened::Held(nothing()));
    assert_eq!(story.wants(), ["POST removeChannel", "POST moh"]);
}

#[test]
fn desktop_hold_works_regardless_of_earlier_phone_holds() {
    let parts = ["POST removeChannel", "POST moh"];
    // The phone retrieved without a hold, so the cluster's state is unchanged.
    let mut story = Story::talking();
    story.call.on_phone_hold("qc-7", false);
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    story.call.worked(WorkCommand::Retrieve(retrieve), Ok(done()));
    story.wants();
    story.happens(Happened::Held(nothing()));
    assert_eq!(story.wants(), parts);
    // The phone retrieved while Asterisk was unreachable, and the desktop did so in the cluster.
    let mut story = Story::talking();
    story.call.on_phone_hold("qc-7", true);
    story.happens(Happened::Held(nothing()));
    story.call.lost_touch();
    story.happens(Happened::Retrieved(nothing()));
    story.wants();
    story.happens(Happened::Held(nothing()));
    assert_eq!(story.wants(), parts);
    // The phone's hold was rejected because the cluster did not know of the conversation yet. The
    // rejection may arrive after the desktop's hold.
    for is_late in [false, true] {
        let mut story = Story::talking();
        story.call.on_phone_hold("qc-7", true);
        story.call.on_phone_hold("qc-7", false);
        story.wants();
        if is_late {
            story.happens(Happened::Held(nothing()));
        }
        let hold = work::Hold { contact: CALLER.into(), token: 7 };
        story.call.worked(WorkCommand::Hold(hold), Err(refused()));
        if !is_late {
            story.happens(Happened::Held(nothing()));
        }
        assert_eq!(story.wants(), parts, "{is_late}");
    }
}

#[test]
fn double_hold_ends_when_phone_retrieves_last() {
    let mut story = Story::talking();
    story.happens(Happened::Held(nothing()));
    story.call.on_phone_hold("qc-7", true);
    story.wants();
    story.happens(Happened::Retrieved(nothing()));
    assert!(story.wants().is_empty(), "the phone has put the call on hold");
    story.call.on_phone_hold("qc-7", false);
    assert!(story.connects());
}

#[test]
fn conversation_ends_with_agent_channel_unless_transferring() {
    let mut story = Story::talking();
    assert!(story.call.ends_with("qc-7") && !story.call.ends_with(CALLER));
    story.call.on_phone_transfer("qc-7");
    assert!(!story.call.ends_with("qc-7"));
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    assert!(!story.call.ends_with("qc-7"), "the phone is ringing");
}

#[test]
fn calling_phone_is_tracked_until_hang_up() {
    let viras = Channel { name: "PJSIP/vira-00000007".into(), ..caller() };
    let args = ["call".to_owned(), "support".to_owned()];
    let arrival = Arrival::new(&shared(), &args, &viras).expect("a queue");
    let mut call = Call::arrives(shared(), CALLER, &viras, arrival);
    assert!(call.is_from_endpoint("vira") && !call.is_from_endpoint("anna"));
    call.left(CALLER);
    assert!(!call.is_from_endpoint("vira"));
}

/// The channel of the person on whose behalf the caller called.
const OLEH: &str = "pbx1-9.0";

#[test]
fn replacement_caller_keeps_queue_position() {
    let mut story = Story::waiting();
    story.call.replace_caller_channel(OLEH);
    assert_eq!(story.wants(), ["POST variable", "POST moh"]);
    // The first caller's phone hangs up.
    story.call.left(CALLER);
    story.call.gone(CALLER, 16);
    assert!(story.wants().is_empty());
    story.call.left(OLEH);
    assert_eq!(story.wants(), ["tell hang-up"]);
}

#[test]
fn replacement_caller_keeps_talking_then_enters_outcome_context() {
    let mut story = Story::talking();
    story.call.replace_caller_channel(OLEH);
    story.call.left(CALLER);
    assert_eq!(story.wants(), ["POST variable"], "Asterisk has bridged the two parties");
    story.call.gone("qc-7", 16);
    story.wants();
    story.happens(Happened::WrapUpStarted("anna".into()));
    let goes_on = Request::continue_in_dialplan(OLEH, "quorumcall-outcome", "handled");
    assert_eq!(story.call.acts().last(), Some(&Act::Ask(goes_on, Asked::Nothing)));
}
