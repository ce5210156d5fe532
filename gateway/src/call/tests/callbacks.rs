//! Callbacks.

use super::*;

#[test]
fn callback_dials_customer_after_agent_answers() {
    let mut story = Story::waiting();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert_eq!(story.wants(), ["tell request-callback"]);
    story.happens(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(story.wants(), ["DELETE moh", "POST variable", "POST continue"]);
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    story.accepts(7);
    // Another connector may own the callback by now.
    assert_eq!(story.wants()[4..], ["lookupnumber(7)"]);
    story.call.on_callback_number(7, None);
    assert_eq!(story.wants(), ["POST create", "POST play"]);
    story.call.started("qc-7-customer");
    story.call.changed("qc-7-customer", true);
    assert_eq!(story.wants().last().map(String::as_str), Some("POST addChannel"));
}

#[test]
fn callback_dials_number_from_cluster() {
    // A CRM may supply a number other than the caller ID.
    for known in [None, Some("+380447654321")] {
        let mut story = Story::waiting();
        story.happens(Happened::BecameCallback(event::BecameCallback::default()));
        story.ring(7, "anna", true);
        story.call.started("qc-7");
        story.call.changed("qc-7", true);
        story.accepts(7);
        story.wants();
        story.call.on_callback_number(7, known.map(str::to_owned));
        let endpoint = format!("PJSIP/{}@trunk", known.unwrap_or("+380441234567"));
        let rings = |act: &Act| matches!(act, Act::Ask(request, Asked::Customer) if request.encode(0).contains(&endpoint));
        let acts = story.call.acts();
        assert!(acts.iter().any(rings), "{acts:?}");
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
        let mut story = Story { call: Call::arrives(shared(), CALLER, &caller, arrival) };
        assert!(!story.call.offers_callback());
        story.call.set_callback_number(Some("+380447654321".into()));
        assert!(story.call.offers_callback());
    }
}

impl Story {
    /// Converts the call to a callback and advances until the agent has answered and the customer's
    /// phone rings.
    pub(super) fn calls_back(&mut self) {
        self.happens(Happened::BecameCallback(event::BecameCallback::default()));
        assert!(self.call.is_awaiting_callback());
        self.ring(7, "anna", true);
        self.call.started("qc-7");
        self.call.changed("qc-7", true);
        self.accepts(7);
        self.call.on_callback_number(7, None);
        self.call.started("qc-7-customer");
        self.wants();
        assert!(!self.call.is_awaiting_callback());
    }

    /// Has the called-back customer answer and talk to the agent.
    pub(super) fn reaches_customer(&mut self) {
        self.call.changed("qc-7-customer", true);
        self.call.answered(Asked::Joined(7), 204);
        self.wants();
    }
}

/// Creates a callback in which the agent has answered and the customer's phone is ringing.
fn calling_back() -> Story {
    let mut story = Story::waiting();
    story.calls_back();
    story
}

#[test]
fn calls_back_by_reports_active_callback_offer() {
    assert_eq!(calling_back().call.callback_token(), Some(7));
    assert_eq!(Story::talking().call.callback_token(), None);
    assert_eq!(Call::absent(shared(), CALLER).callback_token(), None, "the contact is waiting");
}

#[test]
fn unconfirmed_callback_is_dropped_without_dialling() {
    let mut story = Story { call: Call::absent(shared(), CALLER) };
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    story.accepts(7);
    assert_eq!(story.wants().last().map(String::as_str), Some("lookupnumber(7)"));
    story.call.drop_callback(7);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
    let why = stored::BridgeFailure::NoLine.into();
    let failed =
        stored::contact_command::BridgeFailedBecause { contact: CALLER.into(), token: 7, why };
    story.call.on_command_result(Command::BridgeFailedBecause(failed.clone()), Err(away()));
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
    story.call.on_command_result(Command::BridgeFailedBecause(failed), Ok(done()));
    assert_eq!(story.wants(), ["claim"]);
    story.call.judge(Verdict::NotYours);
    assert_eq!(story.wants(), ["forget"]);
}

#[test]
fn customer_reached_during_outage_is_not_called_again() {
    let talking = || {
        let mut story = calling_back();
        story.reaches_customer();
        story
    };
    // The cluster has given up on the call, but the conversation continues.
    let mut story = talking();
    story.call.judge(Verdict::Waiting);
    assert_eq!(story.wants(), ["tell withdraw-callback"]);
    let outcome = stored::Outcome::Withdrawn.into();
    let closed = stored::ContactRecord { outcome, ..Default::default() };
    story.happens(Happened::Closed(closed));
    assert_eq!(story.wants(), ["reportphoneinuse"]);
    story.call.gone("qc-7-customer", 16);
    assert_eq!(story.wants().last().map(String::as_str), Some("tell hang-up"));
    let hang_up = stored::contact_command::HangUp { contact: CALLER.into() };
    story.call.on_command_result(Command::HangUp(hang_up), Ok(done()));
    assert_eq!(story.wants(), ["forget"]);
    // The two hung up before the cluster returned.
    let mut story = talking();
    story.call.gone("qc-7-customer", 16);
    story.wants();
    story.call.judge(Verdict::Waiting);
    assert_eq!(story.wants(), ["tell withdraw-callback"]);
    // The cluster knows of the conversation, so the call is treated like any other.
    let mut story = talking();
    story.happens(Happened::Connected(event::Connected::default()));
    story.call.judge(Verdict::Waiting);
    assert!(story.wants().contains(&"DELETE qc-7".to_owned()));
}

#[test]
fn missed_callback_offer_does_not_count_as_attempt() {
    let mut story = Story { call: Call::absent(shared(), CALLER) };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["wake unheard"]);
    story.call.on_timer(Alarm::Unheard(7));
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn callback_is_not_promised_without_dialable_number() {
    let mut caller = caller();
    caller.caller.number = "anonymous".into();
    let args = ["call".to_owned(), "support".to_owned()];
    for (asked, says) in [("", "closed"), ("0441234567", "callback")] {
        caller.channelvars.insert("QC_CALLBACK".into(), asked.into());
        let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
        let mut story = Story { call: Call::arrives(shared(), CALLER, &caller, arrival) };
        story.enqueued(Ok(in_queue()));
        story.wants();
        story.happens(Happened::BecameCallback(event::BecameCallback::default()));
        let outcome = Act::Ask(Request::set(CALLER, "QC_OUTCOME", says), Asked::Nothing);
        assert!(story.call.acts().contains(&outcome), "{says}");
    }
}

#[test]
fn customer_who_answers_too_late_is_released() {
    let mut story = calling_back();
    story.call.changed("qc-7-customer", true);
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    story.happens(Happened::ScheduledUntilMs(60_000));
    assert_eq!(story.wants().last().map(String::as_str), Some("POST continue"));
    assert!(story.call.is_awaiting_callback());
}

#[test]
fn callback_is_cancelled_when_agent_is_gone() {
    let mut story = calling_back();
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    let counts = "tell BRIDGE_FAILURE_CUSTOMER_NO_ANSWER";
    assert_eq!(story.wants(), ["DELETE qc-7-customer", "DELETE qc-7", counts]);
    // A channel lost while Asterisk was unreachable does not count as a failed attempt.
    let mut story = calling_back();
    story.call.gone("qc-7-customer", CAUSE_UNOBSERVED);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn caller_can_request_callback_while_agent_phone_rings() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.wants();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert_eq!(story.wants(), ["tell request-callback"]);
    let request = stored::contact_command::RequestCallback::default();
    story.call.on_command_result(Command::RequestCallback(request), Err(away()));
    assert_eq!(
        story.wants(),
        ["tell request-callback"],
        "the cluster has not received the request"
    );
    story.happens(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(story.wants(), ["DELETE qc-7", "DELETE moh", "POST variable", "POST continue"]);
    let mut story = Story::talking();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert!(story.wants().is_empty(), "the call is connected");
}

#[test]
fn callback_rejected_by_queue_is_not_offered_again() {
    let mut story = Story::waiting();
    assert!(story.call.offers_callback());
    let no = ClientError::Refused { code: "channel-not-taken".into(), message: String::new() };
    let request = stored::contact_command::RequestCallback::default();
    story.call.on_command_result(Command::RequestCallback(request), Err(no));
    assert!(!story.call.offers_callback());
    // Another queue may offer callbacks.
    let queue = "sales".to_owned();
    story.happens(Happened::Offered(Offered { queue, ..Offered::default() }));
    assert!(story.call.offers_callback());
}

#[test]
fn site_without_trunk_does_not_ring_agent_for_callback() {
    let mut config = shared().config.clone();
    config.phones.outside = None;
    let shared = Arc::new(Shared { config, begun: 1_000 });
    let mut story = Story { call: Call::absent(shared, CALLER) };
    story.ring(7, "anna", true);
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}
