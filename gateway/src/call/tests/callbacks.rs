//! Customers who are called back.

use super::*;

#[test]
fn a_customer_is_called_back_after_the_agent_picked_up() {
    let mut story = Story::waiting();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert_eq!(story.wants(), ["tell request-callback"]);
    story.happens(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(story.wants(), ["DELETE moh", "POST variable", "POST continue"]);
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    story.accepts(7);
    // Another connector may have the callback by now.
    assert_eq!(story.wants()[4..], ["lookupnumber(7)"]);
    story.call.found_number(7, None);
    assert_eq!(story.wants(), ["POST create", "POST play"]);
    story.call.started("qc-7-customer");
    story.call.changed("qc-7-customer", true);
    assert_eq!(story.wants().last().map(String::as_str), Some("POST addChannel"));
}

#[test]
fn a_customer_is_called_at_the_number_that_the_cluster_has() {
    // A CRM may know another one than the line.
    for known in [None, Some("+380447654321")] {
        let mut story = Story::waiting();
        story.happens(Happened::BecameCallback(event::BecameCallback::default()));
        story.ring(7, "anna", true);
        story.call.started("qc-7");
        story.call.changed("qc-7", true);
        story.accepts(7);
        story.wants();
        story.call.found_number(7, known.map(str::to_owned));
        let endpoint = format!("PJSIP/{}@trunk", known.unwrap_or("+380441234567"));
        let rings = |act: &Act| matches!(act, Act::Ask(request, Asked::Customer) if request.encode(0).contains(&endpoint));
        let acts = story.call.acts();
        assert!(acts.iter().any(rings), "{acts:?}");
    }
}

#[test]
fn a_caller_without_a_number_is_called_back_if_the_crm_has_one() {
    for number in ["anonymous", "+266696687", "0000000000"] {
        let mut caller = caller();
        caller.caller.number = number.into();
        let args = ["call".to_owned(), "support".to_owned()];
        let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
        assert_eq!(arrival.number, "anonymous", "agents are shown no number to call");
        let mut story = Story { call: Call::arrives(shared(), CALLER, &caller, arrival) };
        assert!(!story.call.offers_callback());
        story.call.learn_number(Some("+380447654321".into()));
        assert!(story.call.offers_callback());
    }
}

impl Story {
    /// The customer waits for a callback, an agent picks up for it, and the customer's telephone rings.
    pub(super) fn calls_back(&mut self) {
        self.happens(Happened::BecameCallback(event::BecameCallback::default()));
        assert!(self.call.is_to_be_called());
        self.ring(7, "anna", true);
        self.call.started("qc-7");
        self.call.changed("qc-7", true);
        self.accepts(7);
        self.call.found_number(7, None);
        self.call.started("qc-7-customer");
        self.wants();
        assert!(!self.call.is_to_be_called());
    }

    /// The customer who is called back picks up, and talks with the agent.
    pub(super) fn reaches_customer(&mut self) {
        self.call.changed("qc-7-customer", true);
        self.call.answered(Asked::Joined(7), 204);
        self.wants();
    }
}

/// An agent has picked up for a customer whose telephone rings.
fn calling_back() -> Story {
    let mut story = Story::waiting();
    story.calls_back();
    story
}

#[test]
fn a_connector_without_its_asterisk_knows_whom_it_was_calling_back() {
    assert_eq!(calling_back().call.calls_back_by(), Some(7));
    assert_eq!(Story::talking().call.calls_back_by(), None);
    assert_eq!(Call::absent(shared(), CALLER).calls_back_by(), None, "it waits");
}

#[test]
fn a_connector_that_cannot_ask_calls_nobody_and_keeps_nothing_of_what_another_one_has() {
    let mut story = Story { call: Call::absent(shared(), CALLER) };
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    story.accepts(7);
    assert_eq!(story.wants().last().map(String::as_str), Some("lookupnumber(7)"));
    story.call.not_to_be_called(7);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
    let why = stored::BridgeFailure::NoLine.into();
    let failed =
        stored::contact_command::BridgeFailedBecause { contact: CALLER.into(), token: 7, why };
    story.call.handle_answer(Command::BridgeFailedBecause(failed.clone()), Err(away()));
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
    story.call.handle_answer(Command::BridgeFailedBecause(failed), Ok(done()));
    assert_eq!(story.wants(), ["claim"]);
    story.call.judge(Verdict::NotYours);
    assert_eq!(story.wants(), ["forget"]);
}

#[test]
fn who_was_reached_while_the_cluster_was_away_is_not_called_again() {
    let talking = || {
        let mut story = calling_back();
        story.reaches_customer();
        story
    };
    // The cluster has given up the call, and the two keep talking.
    let mut story = talking();
    story.call.judge(Verdict::Waiting);
    assert_eq!(story.wants(), ["tell withdraw-callback"]);
    let outcome = stored::Outcome::Withdrawn.into();
    let closed = stored::ContactRecord { outcome, ..Default::default() };
    story.happens(Happened::Closed(closed));
    assert_eq!(story.wants(), ["talkson"]);
    story.call.gone("qc-7-customer", 16);
    assert_eq!(story.wants().last().map(String::as_str), Some("tell hang-up"));
    let hang_up = stored::contact_command::HangUp { contact: CALLER.into() };
    story.call.handle_answer(Command::HangUp(hang_up), Ok(done()));
    assert_eq!(story.wants(), ["forget"]);
    // They hung up before the cluster was back.
    let mut story = talking();
    story.call.gone("qc-7-customer", 16);
    story.wants();
    story.call.judge(Verdict::Waiting);
    assert_eq!(story.wants(), ["tell withdraw-callback"]);
    // The cluster knows of the conversation. The rest is as for every caller.
    let mut story = talking();
    story.happens(Happened::Connected(event::Connected::default()));
    story.call.judge(Verdict::Waiting);
    assert!(story.wants().contains(&"DELETE qc-7".to_owned()));
}

#[test]
fn a_call_back_that_was_not_heard_of_is_none_in_vain() {
    let mut story = Story { call: Call::absent(shared(), CALLER) };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["wake unheard"]);
    story.call.handle_alarm(Alarm::Unheard(7));
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn nobody_is_promised_a_call_that_cannot_be_made() {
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
fn who_picks_up_too_late_does_not_wait_on_the_line_for_the_next_call() {
    let mut story = calling_back();
    story.call.changed("qc-7-customer", true);
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    story.happens(Happened::ScheduledUntilMs(60_000));
    assert_eq!(story.wants().last().map(String::as_str), Some("POST continue"));
    assert!(story.call.is_to_be_called());
}

#[test]
fn a_customer_does_not_pick_up_for_an_agent_who_is_gone() {
    let mut story = calling_back();
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    let counts = "tell BRIDGE_FAILURE_CUSTOMER_NO_ANSWER";
    assert_eq!(story.wants(), ["DELETE qc-7-customer", "DELETE qc-7", counts]);
    // A line that was lost with Asterisk does not count as a failed call.
    let mut story = calling_back();
    story.call.gone("qc-7-customer", MISSED);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell BRIDGE_FAILURE_NO_LINE"]);
}

#[test]
fn a_caller_may_ask_to_be_called_back_while_a_phone_rings() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.wants();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert_eq!(story.wants(), ["tell request-callback"]);
    let request = stored::contact_command::RequestCallback::default();
    story.call.handle_answer(Command::RequestCallback(request), Err(away()));
    assert_eq!(story.wants(), ["tell request-callback"], "the cluster has not heard it");
    story.happens(Happened::BecameCallback(event::BecameCallback::default()));
    assert_eq!(story.wants(), ["DELETE qc-7", "DELETE moh", "POST variable", "POST continue"]);
    let mut story = Story::talking();
    story.call.key(CALLER, "1", Duration::ZERO);
    assert!(story.wants().is_empty(), "they talk");
}

#[test]
fn what_a_queue_refuses_is_not_offered_again() {
    let mut story = Story::waiting();
    assert!(story.call.offers_callback());
    let no = ClientError::Refused { code: "channel-not-taken".into(), message: String::new() };
    let request = stored::contact_command::RequestCallback::default();
    story.call.handle_answer(Command::RequestCallback(request), Err(no));
    assert!(!story.call.offers_callback());
    // Another queue may offer callbacks.
    let queue = "sales".to_owned();
    story.happens(Happened::Offered(Offered { queue, ..Offered::default() }));
    assert!(story.call.offers_callback());
}

#[test]
fn no_phone_rings_for_a_call_back_that_this_city_cannot_make() {
    let mut config = shared().config.clone();
    config.phones.outside = None;
    let shared = Arc::new(Shared { config, begun: 1_000 });
    let mut story = Story { call: Call::absent(shared, CALLER) };
    story.ring(7, "anna", true);
    assert_eq!(story.wants(), ["tell BRIDGE_FAILURE_NO_LINE"]);
}
