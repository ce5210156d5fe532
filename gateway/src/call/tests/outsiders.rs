//! Consultations with external parties.

use super::*;

const BANK: &str = "+380447654321";

/// Creates a call in which Anna consults the bank about the customer.
fn calls_the_bank() -> Story {
    let mut story = Story::talking();
    story.happens(Happened::ConsultStarted("question".into()));
    let channel = stored::Channel::Outgoing.into();
    let new = event::Enqueued { channel, ..event::Enqueued::default() };
    story.call.happened("question", Happened::Enqueued(new));
    let accepted = event::Accepted { token: 8, agent: "anna".into() };
    story.call.happened("question", Happened::Accepted(accepted));
    assert!(story.call.acts().contains(&Act::LookUpExternalNumber("question".into())));
    story.call.dial_external_party("question", Some(BANK));
    assert_eq!(story.wants(), ["POST create"]);
    story.call.started("qc-8");
    story.wants();
    story
}

#[test]
fn external_consultation_holds_customer_and_can_become_transfer() {
    let mut story = calls_the_bank();
    story.call.changed("qc-8", true);
    let asks =
        ["POST qc-ask-pbx1-1.0-3", "POST addChannel", "DELETE qc-talk-pbx1-1.0-2", "POST moh"];
    assert_eq!(story.wants(), asks);
    story.call.answered(Asked::Joined(8), 204);
    assert_eq!(story.wants(), ["tell bridged"]);
    let passed_out = event::PassedOut { agent: "anna".into(), number: BANK.into() };
    story.happens(Happened::PassedOut(passed_out));
    let acts = story.call.acts();
    let lines = [CALLER.to_owned(), "qc-8".to_owned()];
    assert!(acts.contains(&Act::Pair { bridge: "qc-pair-pbx1-1.0-4".into(), lines }), "{acts:?}");
    let ended = |line| Act::Ask(Request::hang_up(line, NORMAL), Asked::Nothing);
    assert!(acts.contains(&ended("qc-7")) && !acts.contains(&ended("qc-8")), "{acts:?}");
}

#[test]
fn failed_external_consultation_leaves_customer_with_agent() {
    let mut story = calls_the_bank();
    story.call.gone("qc-8", 17);
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_CUSTOMER_BUSY"]);
    assert_eq!(story.call.talks_by(), Some(7));
}
