//! Callbacks.

use super::*;

#[test]
fn callback_dials_customer_after_agent_answers() {
    let mut scenario = Scenario::waiting();
    scenario.call.on_dtmf(CALLER, "1", Duration::ZERO);
    assert_eq!(scenario.take_actions(), ["tell request-callback"]);
    scenario.apply_event(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(scenario.take_actions(), ["DELETE moh", "POST variable", "POST continue"]);
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    scenario.accept(7);
    // Another connector may own the callback by now.
    assert_eq!(scenario.take_actions()[4..], ["lookupnumber(7)"]);
    scenario.call.on_callback_number(7, None);
    assert_eq!(scenario.take_actions(), ["POST create", "POST play"]);
    scenario.call.on_channel_started("qc-7-customer");
    scenario.call.on_channel_state("qc-7-customer", true);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("POST addChannel"));
}

#[test]
fn callback_dials_number_from_cluster() {
    // A CRM may supply a number other than the caller ID.
    for number in [None, Some("+380447654321")] {
        let mut scenario = Scenario::waiting();
        scenario.apply_event(Happened::BecameCallback(event::BecameCallback::default()));
        scenario.ring(7, "anna", true);
        scenario.call.on_channel_started("qc-7");
        scenario.call.on_channel_state("qc-7", true);
        scenario.accept(7);
        scenario.take_actions();
        scenario.call.on_callback_number(7, number.map(str::to_owned));
        let endpoint = format!("PJSIP/{}@trunk", number.unwrap_or("+380441234567"));
        let rings = |action: &CallAction| matches!(action, CallAction::SendRequest(request, RequestPurpose::CustomerChannel) if request.encode(0).contains(&endpoint));
        let actions = scenario.call.take_actions();
        assert!(actions.iter().any(rings), "{actions:?}");
    }
}

#[test]
fn anonymous_caller_is_called_back_at_crm_number() {
    for number in ["anonymous", "+266696687", "0000000000"] {
        let mut caller = caller();
        caller.caller.number = number.into();
        let args = ["call".to_owned(), "support".to_owned()];
        let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
        assert_eq!(arrival.number, "anonymous", "agents see no callable number");
        let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &caller, arrival) };
        assert!(!scenario.call.offers_callback());
        scenario.call.set_callback_number(Some("+380447654321".into()));
        assert!(scenario.call.offers_callback());
    }
}

impl Scenario {
    /// Converts the call to a callback and advances until the agent has answered and the customer's
    /// phone rings.
    pub(super) fn start_callback(&mut self) {
        self.apply_event(Happened::BecameCallback(event::BecameCallback::default()));
        assert!(self.call.is_awaiting_callback());
        self.ring(7, "anna", true);
        self.call.on_channel_started("qc-7");
        self.call.on_channel_state("qc-7", true);
        self.accept(7);
        self.call.on_callback_number(7, None);
        self.call.on_channel_started("qc-7-customer");
        self.take_actions();
        assert!(!self.call.is_awaiting_callback());
    }

    /// Simulates the called-back customer answering and being bridged with the agent.
    pub(super) fn connect_customer(&mut self) {
        self.call.on_channel_state("qc-7-customer", true);
        self.call.on_response(RequestPurpose::Bridging(7), 204);
        self.take_actions();
    }
}

/// Creates a callback in which the agent has answered and the customer's phone is ringing.
fn ringing_callback() -> Scenario {
    let mut scenario = Scenario::waiting();
    scenario.start_callback();
    scenario
}

#[test]
fn calls_back_by_reports_active_callback_offer() {
    assert_eq!(ringing_callback().call.callback_token(), Some(7));
    assert_eq!(Scenario::talking().call.callback_token(), None);
    assert_eq!(
        Call::restore_callback(shared(), CALLER).callback_token(),
        None,
        "the contact is waiting"
    );
}

#[test]
fn unconfirmed_callback_is_dropped_without_dialling() {
    let mut scenario = Scenario { call: Call::restore_callback(shared(), CALLER) };
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    scenario.accept(7);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("lookupnumber(7)"));
    scenario.call.drop_callback(7);
    assert_eq!(scenario.take_actions(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
    let why = stored::BridgeFailure::NoLine.into();
    let failed =
        stored::contact_command::BridgeFailedBecause { contact: CALLER.into(), token: 7, why };
    scenario
        .call
        .on_command_result(Command::BridgeFailedBecause(failed.clone()), Err(unavailable()));
    assert_eq!(scenario.take_actions(), ["tell BRIDGE_FAILURE_NO_LINE"]);
    scenario.call.on_command_result(Command::BridgeFailedBecause(failed), Ok(committed()));
    assert_eq!(scenario.take_actions(), ["claim"]);
    scenario.call.apply_verdict(Verdict::NotYours);
    assert_eq!(scenario.take_actions(), ["dropcall"]);
}

#[test]
fn customer_reached_during_outage_is_not_called_again() {
    let talking = || {
        let mut scenario = ringing_callback();
        scenario.connect_customer();
        scenario
    };
    // The cluster has given up on the call, but the conversation continues.
    let mut scenario = talking();
    scenario.call.apply_verdict(Verdict::Waiting);
    assert_eq!(scenario.take_actions(), ["tell withdraw-callback"]);
    let outcome = stored::Outcome::Withdrawn.into();
    let closed = stored::ContactRecord { outcome, ..Default::default() };
    scenario.apply_event(Happened::Closed(closed));
    assert_eq!(scenario.take_actions(), ["reportphoneinuse"]);
    scenario.call.on_channel_gone("qc-7-customer", 16);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("tell hang-up"));
    let hang_up = stored::contact_command::HangUp { contact: CALLER.into() };
    scenario.call.on_command_result(Command::HangUp(hang_up), Ok(committed()));
    assert_eq!(scenario.take_actions(), ["dropcall"]);
    // The two hung up before the cluster returned.
    let mut scenario = talking();
    scenario.call.on_channel_gone("qc-7-customer", 16);
    scenario.take_actions();
    scenario.call.apply_verdict(Verdict::Waiting);
    assert_eq!(scenario.take_actions(), ["tell withdraw-callback"]);
    // The cluster knows of the conversation, so the call is treated like any other.
    let mut scenario = talking();
    scenario.apply_event(Happened::Connected(event::Connected::default()));
    scenario.call.apply_verdict(Verdict::Waiting);
    assert!(scenario.take_actions().contains(&"DELETE qc-7".to_owned()));
}

#[test]
fn missed_callback_offer_does_not_count_as_attempt() {
    let mut scenario = Scenario { call: Call::restore_callback(shared(), CALLER) };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), ["wake nophoneevent"]);
    scenario.call.on_timer(CallTimer::NoPhoneEvent(7));
    assert_eq!(scenario.take_actions(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn callback_is_not_promised_without_dialable_number() {
    let mut caller = caller();
    caller.caller.number = "anonymous".into();
    let args = ["call".to_owned(), "support".to_owned()];
    for (number, expected) in [("", "closed"), ("0441234567", "callback")] {
        caller.channelvars.insert("QC_CALLBACK".into(), number.into());
        let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
        let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &caller, arrival) };
        scenario.on_enqueued(Ok(in_queue()));
        scenario.take_actions();
        scenario.apply_event(Happened::BecameCallback(event::BecameCallback::default()));
        let outcome = CallAction::SendRequest(
            Request::set_variable(CALLER, "QC_OUTCOME", expected),
            RequestPurpose::Ignored,
        );
        assert!(scenario.call.take_actions().contains(&outcome), "{expected}");
    }
}

#[test]
fn customer_who_answers_too_late_is_released() {
    let mut scenario = ringing_callback();
    scenario.call.on_channel_state("qc-7-customer", true);
    scenario.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    scenario.apply_event(Happened::ScheduledUntilMs(60_000));
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("POST continue"));
    assert!(scenario.call.is_awaiting_callback());
}

#[test]
fn callback_is_cancelled_when_agent_is_gone() {
    let mut scenario = ringing_callback();
    scenario.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    let counts = "tell BRIDGE_FAILURE_CUSTOMER_NO_ANSWER";
    assert_eq!(scenario.take_actions(), ["DELETE qc-7-customer", "DELETE qc-7", counts]);
    // A channel lost while Asterisk was unreachable does not count as a failed attempt.
    let mut scenario = ringing_callback();
    scenario.call.on_channel_gone("qc-7-customer", CAUSE_UNOBSERVED);
    assert_eq!(scenario.take_actions(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn caller_can_request_callback_while_agent_phone_rings() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    scenario.take_actions();
    scenario.call.on_dtmf(CALLER, "1", Duration::ZERO);
    assert_eq!(scenario.take_actions(), ["tell request-callback"]);
    let request = stored::contact_command::RequestCallback::default();
    scenario.call.on_command_result(Command::RequestCallback(request), Err(unavailable()));
    assert_eq!(
        scenario.take_actions(),
        ["tell request-callback"],
        "the cluster has not received the request"
    );
    scenario.apply_event(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(
        scenario.take_actions(),
        ["DELETE qc-7", "DELETE moh", "POST variable", "POST continue"]
    );
    let mut scenario = Scenario::talking();
    scenario.call.on_dtmf(CALLER, "1", Duration::ZERO);
    assert!(scenario.take_actions().is_empty(), "the call is connected");
}

#[test]
fn callback_rejected_by_queue_is_not_offered_again() {
    let mut scenario = Scenario::waiting();
    assert!(scenario.call.offers_callback());
    let no = ClientError::Refused { code: "channel-not-taken".into(), message: String::new() };
    let request = stored::contact_command::RequestCallback::default();
    scenario.call.on_command_result(Command::RequestCallback(request), Err(no));
    assert!(!scenario.call.offers_callback());
    // Another queue may offer callbacks.
    let queue = "sales".to_owned();
    scenario.apply_event(Happened::Offered(Offered { queue, ..Offered::default() }));
    assert!(scenario.call.offers_callback());
}

#[test]
fn site_without_trunk_does_not_ring_agent_for_callback() {
    let mut config = shared().config.clone();
    config.phones.outside = None;
    let shared = Arc::new(CallContext { config, started_at: 1_000, prompts: Default::default() });
    let mut scenario = Scenario { call: Call::restore_callback(shared, CALLER) };
    scenario.ring(7, "anna", true);
    assert_eq!(scenario.take_actions(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn callback_shows_the_number_that_the_customer_dialled() {
    let mut scenario = Scenario::waiting();
    scenario.call.arrival.dialled = "600".into();
    assert_eq!(scenario.call.outbound_caller_id(), None);
    scenario.call.arrival.dialled = "+380442223344".into();
    assert_eq!(scenario.call.outbound_caller_id().as_deref(), Some("<+380442223344>"));
}

#[test]
fn premium_number_is_not_called_back() {
    let mut scenario = Scenario::waiting();
    assert!(scenario.call.can_call_back());
    scenario.call.set_callback_number(Some("+380900212345".into()));
    assert!(!scenario.call.can_call_back() && !scenario.call.can_dial("+380900212345"));
}
