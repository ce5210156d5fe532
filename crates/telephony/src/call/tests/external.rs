//! Consultations with external parties.

use super::*;

const BANK: &str = "+380447654321";

/// Creates a call in which the agent Anna consults an external party, a bank, about the customer.
fn consulting_bank() -> Scenario {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::ConsultStarted("question".into()));
    let channel = stored::Channel::Outgoing.into();
    let new = event::Enqueued { channel, ..event::Enqueued::default() };
    scenario.call.happened("question", Happened::Enqueued(new));
    let accepted = event::Accepted { token: 8, agent: "anna".into() };
    scenario.call.happened("question", Happened::Accepted(accepted));
    assert!(
        scenario.call.take_actions().contains(&CallAction::LookUpExternalNumber("question".into()))
    );
    scenario.call.dial_external_party("question", Some(BANK));
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_channel_started("qc-8");
    scenario.take_actions();
    scenario
}

#[test]
fn external_consultation_holds_customer_and_can_become_transfer() {
    let mut scenario = consulting_bank();
    scenario.call.on_channel_state("qc-8", true);
    let requests =
        ["POST qc-ask-pbx1-1.0-3", "POST addChannel", "DELETE qc-talk-pbx1-1.0-2", "POST moh"];
    assert_eq!(scenario.take_actions(), requests);
    scenario.call.on_response(RequestPurpose::Bridging(8), 204);
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
    let passed_out = event::PassedOut { agent: "anna".into(), number: BANK.into() };
    scenario.apply_event(Happened::PassedOut(passed_out));
    let actions = scenario.call.take_actions();
    let channels = [CALLER.to_owned(), "qc-8".to_owned()];
    assert!(
        actions.contains(&CallAction::Pair { bridge: "qc-pair-pbx1-1.0-4".into(), channels }),
        "{actions:?}"
    );
    let ended =
        |line| CallAction::SendRequest(Request::hang_up(line, NORMAL), RequestPurpose::Ignored);
    assert!(actions.contains(&ended("qc-7")) && !actions.contains(&ended("qc-8")), "{actions:?}");
}

#[test]
fn failed_external_consultation_leaves_customer_with_agent() {
    let mut scenario = consulting_bank();
    scenario.call.on_channel_gone("qc-8", 17);
    assert_eq!(scenario.take_actions(), ["tell BRIDGE_FAILURE_CUSTOMER_BUSY"]);
    assert_eq!(scenario.call.bridged_token(), Some(7));
}
