//! Phones that hang up without waiting for the outcome of a transfer, and phones that call a queue
//! on another person's behalf.

use super::*;

/// Creates a call in which Anna's phone requested a transfer and hung up.
fn hung_up() -> Scenario {
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_transfer("qc-7");
    scenario.call.on_channel_gone("qc-7", 16);
    let music = ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce", "wake transferpending"];
    assert_eq!(scenario.take_actions(), music);
    scenario
}

#[test]
fn phone_may_hang_up_before_transfer_completes() {
    let mut scenario = hung_up();
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.take_actions();
    scenario.ring(8, "borys", true);
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_timer(CallTimer::TransferPending(7));
    assert!(scenario.take_actions().is_empty());
}

/// The short names of the actions expected when a call requeues its customer and starts music on
/// hold.
const REQUEUE_ACTIONS: [&str; 4] =
    ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce", "work something else"];

#[test]
fn failed_transfer_requeues_customer_if_phone_is_gone() {
    // The transfer is rejected, or times out.
    let mut scenario = hung_up();
    scenario.call.notify_transfer_outcome(false);
    assert_eq!(scenario.take_actions(), REQUEUE_ACTIONS[3..], "hold music is already playing");
    scenario.call.on_timer(CallTimer::TransferPending(7));
    assert!(scenario.take_actions().is_empty());
    let mut scenario = hung_up();
    scenario.call.on_timer(CallTimer::TransferPending(7));
    assert_eq!(scenario.take_actions(), REQUEUE_ACTIONS[3..]);
}

#[test]
fn hang_up_just_after_rejected_transfer_requeues_customer() {
    let refused = || {
        let mut scenario = Scenario::talking();
        scenario.call.on_phone_transfer("qc-7");
        scenario.call.notify_transfer_outcome(false);
        assert_eq!(scenario.take_actions(), ["POST transfer_progress", "wake transferrejected"]);
        scenario
    };
    let mut scenario = refused();
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), REQUEUE_ACTIONS);
    // The agent kept talking, so this hang-up ends the conversation.
    let mut scenario = refused();
    scenario.call.on_timer(CallTimer::TransferRejected(7));
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
}

#[test]
fn late_hold_event_keeps_bridge_during_attended_transfer() {
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_hold("qc-7", true);
    // Asterisk retrieves the customer and reports it twice. Half a second later it expects the
    // phone to be in this bridge.
    scenario.call.on_phone_hold("qc-7", false);
    scenario.call.on_phone_hold("qc-7", false);
    assert_eq!(scenario.take_actions(), ["work hold", "work something else"]);
    scenario.apply_event(Happened::Held(nothing()));
    scenario.apply_event(Happened::Retrieved(nothing()));
    scenario.call.on_phone_hold("qc-7", false);
    assert!(scenario.take_actions().is_empty());
    // Then the agent uses the desktop.
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), ["POST removeChannel", "POST moh"]);
}

#[test]
fn desktop_hold_works_regardless_of_earlier_phone_holds() {
    let parts = ["POST removeChannel", "POST moh"];
    // The phone retrieved without a hold, so the cluster's state is unchanged.
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_hold("qc-7", false);
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    scenario.call.on_work_result(WorkCommand::Retrieve(retrieve), Ok(committed()));
    scenario.take_actions();
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), parts);
    // The phone retrieved while Asterisk was unreachable, and the desktop did so in the cluster.
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_hold("qc-7", true);
    scenario.apply_event(Happened::Held(nothing()));
    scenario.call.on_asterisk_lost();
    scenario.apply_event(Happened::Retrieved(nothing()));
    scenario.take_actions();
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), parts);
    // The phone's hold was rejected because the cluster did not know of the conversation yet. The
    // rejection may arrive after the desktop's hold.
    for is_late in [false, true] {
        let mut scenario = Scenario::talking();
        scenario.call.on_phone_hold("qc-7", true);
        scenario.call.on_phone_hold("qc-7", false);
        scenario.take_actions();
        if is_late {
            scenario.apply_event(Happened::Held(nothing()));
        }
        let hold = work::Hold { contact: CALLER.into(), token: 7 };
        scenario.call.on_work_result(WorkCommand::Hold(hold), Err(refused()));
        if !is_late {
            scenario.apply_event(Happened::Held(nothing()));
        }
        assert_eq!(scenario.take_actions(), parts, "{is_late}");
    }
}

#[test]
fn double_hold_ends_when_phone_retrieves_last() {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::Held(nothing()));
    scenario.call.on_phone_hold("qc-7", true);
    scenario.take_actions();
    scenario.apply_event(Happened::Retrieved(nothing()));
    assert!(scenario.take_actions().is_empty(), "the phone has put the call on hold");
    scenario.call.on_phone_hold("qc-7", false);
    assert!(scenario.ends_bridged());
}

#[test]
fn conversation_ends_with_agent_channel_unless_transferring() {
    let mut scenario = Scenario::talking();
    assert!(scenario.call.ends_with("qc-7") && !scenario.call.ends_with(CALLER));
    scenario.call.on_phone_transfer("qc-7");
    assert!(!scenario.call.ends_with("qc-7"));
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    assert!(!scenario.call.ends_with("qc-7"), "the phone is ringing");
}

#[test]
fn calling_phone_is_tracked_until_hang_up() {
    let viras = Channel { name: "PJSIP/vira-00000007".into(), ..caller() };
    let args = ["call".to_owned(), "support".to_owned()];
    let arrival = Arrival::new(&shared(), &args, &viras).expect("a queue");
    let mut call = Call::inbound(shared(), CALLER, &viras, arrival);
    assert!(call.is_from_endpoint("vira") && !call.is_from_endpoint("anna"));
    call.left(CALLER);
    assert!(!call.is_from_endpoint("vira"));
}

/// The channel id of the test customer Oleh. A third party calls a queue on his behalf.
const OLEH: &str = "pbx1-9.0";

#[test]
fn replacement_caller_keeps_queue_position() {
    let mut scenario = Scenario::waiting();
    scenario.call.replace_caller_channel(OLEH);
    assert_eq!(scenario.take_actions(), ["POST variable", "POST moh"]);
    // The first caller's phone hangs up.
    scenario.call.left(CALLER);
    scenario.call.on_channel_gone(CALLER, 16);
    assert!(scenario.take_actions().is_empty());
    scenario.call.left(OLEH);
    assert_eq!(scenario.take_actions(), ["tell hang-up"]);
}

#[test]
fn replacement_caller_keeps_talking_then_enters_outcome_context() {
    let mut scenario = Scenario::talking();
    scenario.call.replace_caller_channel(OLEH);
    scenario.call.left(CALLER);
    assert_eq!(scenario.take_actions(), ["POST variable"], "Asterisk has bridged the two parties");
    scenario.call.on_channel_gone("qc-7", 16);
    scenario.take_actions();
    scenario.apply_event(Happened::WrapUpStarted("anna".into()));
    let continued = Request::continue_in_dialplan(OLEH, "quorumcall-outcome", "handled");
    assert_eq!(
        scenario.call.take_actions().last(),
        Some(&CallAction::SendRequest(continued, RequestPurpose::Ignored))
    );
}
