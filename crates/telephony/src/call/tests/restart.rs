//! Recovery after a connector restart or a lost connection to Asterisk.

use proto::stored::v1::transfer_target::Target;

use super::*;

#[test]
fn held_customer_stays_held_after_restart() {
    let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let caller = customer.1.clone();
    let agent = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let inventory = Inventory {
        channels: BTreeMap::from([customer, agent]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &["qc-7"])],
    };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &caller, &inventory).expect("a customer") };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), ["POST moh", "tell bridged"]);
    scenario.apply_event(Happened::Retrieved(nothing()));
    assert!(scenario.ends_bridged());
}

#[test]
fn channel_with_contact_of_another_site_is_not_resumed() {
    let (_, mut transferred) = line(CALLER, "Up", "quorumcall,call,support", "pbx2-1.0");
    transferred.channelvars.insert("QC_TOKEN".into(), "7".into());
    assert!(Call::restore(shared(), &transferred, &Inventory::default()).is_none());
}

#[test]
fn replaced_caller_channel_is_resumed_after_restart() {
    // Some replacement channels have no arguments.
    for data in ["quorumcall,call,support", "quorumcall"] {
        let (id, oleh) = line("pbx1-9.0", "Up", data, CALLER);
        let anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna,,support", CALLER);
        let inventory = Inventory {
            channels: BTreeMap::from([(id, oleh.clone()), anna]),
            bridges: vec![bridge("qc-talk-pbx1-1.0-2", &["pbx1-9.0", "qc-7"])],
        };
        let call = Call::restore(shared(), &oleh, &inventory).expect("a customer");
        assert_eq!((call.contact(), call.bridged_token()), (CALLER, Some(7)), "{data}");
    }
}

#[test]
fn caller_is_recovered_if_agent_hung_up_during_restart() {
    let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let caller = customer.1.clone();
    let inventory = Inventory {
        channels: BTreeMap::from([customer]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER])],
    };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &caller, &inventory).expect("a customer") };
    assert_eq!(scenario.take_actions(), ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce"]);
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    // Unless it knows of the conversation, the cluster would look for another agent.
    assert_eq!(scenario.take_actions(), ["tell bridged", "lookupagentlesshandling(7)"]);
    scenario.call.on_agentless_customer(7, None);
    assert_eq!(scenario.take_actions(), ["wake nophoneevent"]);
    // An election delays the report of the bridge, which the failure must not overtake.
    scenario.call.on_timer(CallTimer::NoPhoneEvent(7));
    assert_eq!(scenario.take_actions(), ["wake nophoneevent"]);
    let bridged =
        || Command::Bridged(stored::contact_command::Bridged { contact: CALLER.into(), token: 7 });
    scenario.call.on_command_result(bridged(), Err(ClientError::Unknown { last: String::new() }));
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
    scenario.call.on_command_result(bridged(), Ok(committed()));
    scenario.call.on_timer(CallTimer::NoPhoneEvent(7));
    assert_eq!(scenario.take_actions(), ["tell bridge-failed"]);
    let failed = stored::contact_command::BridgeFailed { contact: CALLER.into(), token: 7 };
    scenario.call.on_command_result(Command::BridgeFailed(failed), Err(refused()));
    assert_eq!(scenario.take_actions(), ["work end"]);
    let end = work::End { contact: CALLER.into(), token: 7 };
    scenario.call.on_work_result(WorkCommand::End(end), Ok(committed()));
    assert_eq!(scenario.take_actions(), ["DELETE moh", "POST variable", "POST continue"]);
}

#[test]
fn held_caller_is_requeued_if_agent_left_during_restart() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    // Asterisk failed to join the phone's two channels, and hung them up.
    let inventory = Inventory {
        channels: BTreeMap::from([(id, customer.clone())]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER])],
    };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    scenario.take_actions();
    scenario.call.on_agentless_customer(7, Some(Target::Queue("sales".into())));
    let to = Some(Target::Queue("sales".into()));
    let to = Some(stored::TransferTarget { target: to });
    let transfer = work::Transfer { contact: CALLER.into(), token: 7, to };
    assert_eq!(
        scenario.call.take_actions(),
        [CallAction::SubmitWork(WorkCommand::Transfer(transfer))]
    );
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.ring(8, "borys", true);
    assert_eq!(scenario.take_actions(), ["POST create"], "the hold music continues");
    // If the caller hangs up first, there is nothing to requeue.
    scenario.call.left(CALLER);
    scenario.take_actions();
    scenario.call.on_agentless_customer(7, Some(Target::Queue("sales".into())));
    assert_eq!(scenario.take_actions(), ["tell hang-up"]);
}

#[test]
fn conversation_ended_during_restart_is_not_requeued() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    for (talked, last) in [(true, "dropcall"), (false, "reenqueue")] {
        let inventory = Inventory {
            channels: BTreeMap::from([(id.clone(), customer.clone())]),
            bridges: talked.then(|| bridge("qc-talk-pbx1-1.0-2", &[CALLER])).into_iter().collect(),
        };
        let call = Call::restore(shared(), &customer, &inventory).expect("a customer");
        let mut scenario = Scenario { call };
        scenario.call.apply_verdict(Verdict::Closed);
        let wants = scenario.take_actions();
        assert!(wants.last().is_some_and(|want| want.starts_with(last)), "{wants:?}");
    }
}

#[test]
fn unanswered_caller_hears_music_when_enqueued_after_restart() {
    let (id, customer) = line(CALLER, "Ring", "quorumcall,call,support", CALLER);
    let inventory =
        Inventory { channels: BTreeMap::from([(id, customer.clone())]), bridges: Vec::new() };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    assert!(
        scenario.take_actions().is_empty(),
        "the phone keeps ringing until the cluster responds"
    );
    scenario.call.apply_verdict(Verdict::Closed);
    let wants = scenario.take_actions();
    assert_eq!(wants[0], "POST answer");
    assert!(wants[1].starts_with("reenqueue"), "{wants:?}");
}

#[test]
fn phone_rings_when_offer_event_follows_verdict() {
    let mut scenario = Scenario::waiting();
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    scenario.take_actions();
    scenario.call.on_agentless_customer(7, None);
    assert_eq!(scenario.take_actions(), ["wake nophoneevent"]);
    scenario.ring(7, "anna", true);
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_timer(CallTimer::NoPhoneEvent(7));
    assert!(scenario.take_actions().is_empty());
}

#[test]
fn pending_alone_lookup_keeps_music_and_next_offer() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let line = Channel { state: "Up".into(), ..caller() };
    let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &line, arrival) };
    scenario.take_actions();
    // The enqueue response was lost with a stream, so the verdict arrives before the events.
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(
        scenario.take_actions(),
        ["POST moh", "wake announce", "lookupagentlesshandling(7)"]
    );
    scenario.ring(7, "anna", true);
    scenario.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    scenario.ring(8, "borys", true);
    scenario.take_actions();
    scenario.call.on_agentless_customer(7, None);
    assert!(scenario.take_actions().is_empty(), "Borys's phone keeps ringing");
}

#[test]
fn ringing_callback_is_bridged_after_restart() {
    let customer = line("qc-7-customer", "Ringing", "quorumcall,customer,pbx1-1.0", CALLER);
    let agent = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let rings = customer.1.clone();
    let inventory =
        Inventory { channels: BTreeMap::from([customer.clone(), agent]), bridges: Vec::new() };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &rings, &inventory).expect("a customer") };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), ["work accept"], "a ringing phone must not be bridged");
    scenario.accept(7);
    scenario.call.on_channel_state("qc-7-customer", true);
    // The agent's ringback would block all other requests for the channel.
    let connects = ["DELETE qc-7-tone", "POST qc-talk-pbx1-1.0-1001", "POST addChannel"];
    assert_eq!(scenario.take_actions(), connects);
    // Without the agent, the ringing callback is not resumed.
    let inventory = Inventory { channels: BTreeMap::from([customer]), bridges: Vec::new() };
    assert!(Call::restore(shared(), &rings, &inventory).is_none());
}

/// Creates an Asterisk channel, paired with its id.
pub(super) fn line(id: &str, state: &str, data: &str, contact: &str) -> (String, Channel) {
    let mut channel = Channel { id: id.into(), state: state.into(), ..Channel::default() };
    channel.dialplan.app_data = data.into();
    channel.channelvars.insert("QC_CONTACT".into(), contact.into());
    (channel.id.clone(), channel)
}

pub(super) fn bridge(id: &str, channels: &[&str]) -> crate::ari::Bridge {
    let channels = channels.iter().map(|channel| (*channel).to_owned()).collect();
    crate::ari::Bridge { id: id.into(), channels }
}

#[test]
fn conversation_resumes_after_restart() {
    let inventory = Inventory {
        channels: BTreeMap::from([
            line(CALLER, "Up", "quorumcall,call,support", CALLER),
            line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER),
        ]),
        bridges: vec![crate::ari::Bridge {
            id: "qc-talk-pbx1-1.0-2".into(),
            channels: vec![CALLER.into(), "qc-7".into()],
        }],
    };
    let call =
        Call::restore(shared(), &inventory.channels[CALLER], &inventory).expect("a customer");
    assert_eq!(call.bridged_token(), Some(7));
    let mut scenario = Scenario { call };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(scenario.take_actions(), ["tell bridged"], "the call is connected");
    // The agent hung up during the outage.
    let lines = scenario.call.expected_channels();
    scenario.call.catch_up(
        &lines,
        &Inventory {
            channels: BTreeMap::from([line(CALLER, "Up", "", CALLER)]),
            bridges: Vec::new(),
        },
    );
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
}

/// Creates a conversation that was recovered after a connector restart. `recording` is the
/// recording state stored on the agent's channel.
pub(super) fn resumed_with(recording: &str) -> Scenario {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let mut anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    anna.1.channelvars.insert("QC_RECORDING".into(), recording.into());
    let inventory = Inventory {
        channels: BTreeMap::from([(id, customer.clone()), anna]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])],
    };
    Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") }
}

#[test]
fn restored_pause_is_reported_before_reconciliation() {
    let event = crate::recording_upload::PartEvent::Paused;
    let paused = CallAction::Recording("a/b-2@support".into(), event);
    assert!(resumed_with("a/b-2@support,paused").call.take_actions().contains(&paused));
}

#[test]
fn recording_can_be_paused_after_restart() {
    let mut scenario = resumed_with("a/b-2@support,");
    assert_eq!(scenario.take_new_part(), None, "the call is already being recorded");
    scenario.press("*3");
    assert_eq!(scenario.take_actions()[..4], super::controls::SAFE_MUTE);
    // The previous release stores only the name.
    let mut scenario = resumed_with("a/b-2@support");
    assert_eq!(scenario.take_new_part(), None, "the call is already being recorded");
    scenario.press("*3");
    assert_eq!(scenario.take_actions()[..4], super::controls::SAFE_MUTE);
    let mut scenario = resumed_with("a/b-1@support");
    assert_eq!(scenario.take_new_part(), None, "the recording is paused");
    scenario.press("*3");
    assert!(scenario.take_new_part().is_some(), "the operation continues");
}

#[test]
fn recorded_hold_ended_during_restart_stops_music() {
    let found = || {
        let mut scenario = resumed_with("a/b-2@support,");
        let phones = ["lookupphonehold(\"qc-7\")", "lookupphonehold(\"pbx1-1.0\")"];
        assert_eq!(scenario.take_actions(), phones);
        scenario
    };
    let mut scenario = found();
    scenario.call.on_phone_hold_state("qc-7", false);
    assert_eq!(
        scenario.take_actions(),
        ["DELETE moh", "DELETE mute", "DELETE pause", "work something else"]
    );
    scenario.call.on_phone_hold_state(CALLER, false);
    assert_eq!(scenario.take_actions(), ["DELETE moh"]);
    // The hold continues, or started during the restart.
    let mut scenario = found();
    scenario.call.on_phone_hold_state("qc-7", true);
    assert_eq!(
        scenario.take_actions(),
        [&super::controls::SAFE_MUTE[..], &["POST moh", "work hold"]].concat()
    );
    // The phone's event arrives before the response.
    let mut scenario = found();
    scenario.call.on_phone_hold("qc-7", true);
    scenario.take_actions();
    scenario.call.on_phone_hold_state("qc-7", false);
    assert!(scenario.take_actions().is_empty());
    // The desktop's hold arrives before the response.
    let mut scenario = found();
    scenario.apply_event(Happened::Held(nothing()));
    scenario.take_actions();
    scenario.call.on_phone_hold_state("qc-7", false);
    assert!(scenario.take_actions().is_empty());
}

/// Starts a new recording segment by putting the customer on hold and resuming. Returns the segment
/// if the call requests a recording decision for it.
fn next_part(scenario: &mut Scenario) -> Option<NewPart> {
    scenario.apply_event(Happened::Held(nothing()));
    scenario.take_actions();
    scenario.apply_event(Happened::Retrieved(nothing()));
    scenario.take_new_part()
}

#[test]
fn recording_pause_survives_restart_and_hold() {
    let mut scenario = Scenario::talking();
    scenario.press("*3");
    let paused = CallAction::SendRequest(
        Request::set_variable("qc-7", "QC_RECORDING", ",paused"),
        RequestPurpose::Ignored,
    );
    assert!(scenario.call.take_actions().contains(&paused));
    for recording in [",paused", "a/b-2@support,paused", "a/b-1@support,wanted paused"] {
        let mut scenario = resumed_with(recording);
        assert_eq!(next_part(&mut scenario), None, "{recording}");
        scenario.press("*3");
        assert!(scenario.take_new_part().is_some(), "{recording}: the recording continues");
    }
    // Without a hold, the same keys end the pause.
    let mut scenario = resumed_with("a/b-2@support,paused");
    scenario.take_actions();
    scenario.press("*3");
    assert!(scenario.take_actions().contains(&"DELETE mute".to_owned()));
}

#[test]
fn agent_request_to_record_survives_restart() {
    let mut scenario = resumed_with("a/b-2@support,wanted");
    let part = next_part(&mut scenario).expect("the recording is not paused");
    assert!(part.is_wanted);
    assert_eq!(part.prefix.as_deref(), Some("a/b"));
}

/// Builds the Asterisk state of a consultation: the agent Anna talks to Borys while the customer
/// hears music. Returns the customer's channel and the list of all channels and bridges.
fn consulting() -> (Channel, Inventory) {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let borys = line("qc-8", "Up", "quorumcall,agent,question,8,borys,pbx1-1.0", "question");
    let channels = BTreeMap::from([(id, customer.clone()), anna, borys]);
    (
        customer,
        Inventory { channels, bridges: vec![bridge("qc-ask-pbx1-1.0-3", &["qc-7", "qc-8"])] },
    )
}

#[test]
fn consultation_survives_restart() {
    let (customer, inventory) = consulting();
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    assert!(scenario.call.owns_channel("qc-8"));
    assert!(
        scenario.call.take_actions().contains(&CallAction::RouteContactEvents("question".into()))
    );
    let with = |token| Verdict::WithAgent(acd::ids::OfferToken(token));
    scenario.call.apply_verdict(with(7));
    scenario.call.apply_consult_verdict("question", with(8));
    assert_eq!(scenario.take_actions(), ["tell bridged", "tell bridged"], "no channel is moved");
    // When the consultation ends, the agent returns to the customer.
    scenario.call.happened("question", Happened::Closed(Default::default()));
    assert!(scenario.ends_bridged());
}

#[test]
fn conferenced_colleague_keeps_customer_if_agent_leaves_after_restart() {
    let (customer, mut inventory) = consulting();
    inventory.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &[CALLER, "qc-7", "qc-8"])];
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    let with = |token| Verdict::WithAgent(acd::ids::OfferToken(token));
    scenario.call.apply_verdict(with(7));
    scenario.call.apply_consult_verdict("question", with(8));
    scenario.take_actions();
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    let wants = scenario.take_actions();
    assert!(wants.is_empty(), "no hold music is played: {wants:?}");
}

#[test]
fn colleague_gets_customer_held_in_conference_during_restart() {
    let (customer, mut inventory) = consulting();
    inventory.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &["qc-7", "qc-8"])];
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.take_actions();
    scenario.ring(9, "borys", true);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    assert!(scenario.ends_bridged());
}

#[test]
fn colleague_ringing_during_restart_accepts_by_answering() {
    let (customer, mut inventory) = consulting();
    inventory.channels.get_mut("qc-8").expect("Borys").state = "Ringing".into();
    inventory.bridges = vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])];
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    scenario.take_actions();
    scenario.call.on_channel_state("qc-8", true);
    assert_eq!(scenario.take_actions(), ["work accept"]);
    let accept = work::Accept { contact: "question".into(), token: 8 };
    scenario.call.on_work_result(WorkCommand::Accept(accept), Ok(committed()));
    assert_eq!(
        scenario.take_actions()[1..],
        ["POST addChannel", "DELETE qc-talk-pbx1-1.0-2", "POST moh"]
    );
}

#[test]
fn colleague_keeps_transferred_customer_after_restart() {
    let (customer, mut inventory) = consulting();
    inventory.channels.remove("qc-7");
    let borys = inventory.channels.get_mut("qc-8").expect("Borys");
    borys.channelvars.insert("QC_CONTACT".into(), CALLER.into());
    borys.channelvars.insert("QC_TOKEN".into(), "9".into());
    inventory.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &[CALLER, "qc-8"])];
    let call = Call::restore(shared(), &customer, &inventory).expect("a customer");
    assert_eq!(call.bridged_token(), Some(9));
}

#[test]
fn pending_outbound_call_is_dialled_after_restart() {
    for (state, picks_up) in [("Ringing", true), ("Up", false)] {
        let anna = line("qc-7", state, "quorumcall,agent,to-ann,7,anna", "to-ann");
        let phone = anna.1.clone();
        let inventory = Inventory { channels: BTreeMap::from([anna]), bridges: Vec::new() };
        let call = Call::recover_with_caller(shared(), &phone, &inventory).expect("an agent");
        let mut scenario = Scenario { call };
        scenario.take_actions();
        scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
        if picks_up {
            assert!(scenario.take_actions().is_empty());
            scenario.call.on_channel_state("qc-7", true);
        }
        assert_eq!(scenario.take_actions(), ["work accept"]);
        let accept = work::Accept { contact: "to-ann".into(), token: 7 };
        scenario.call.on_work_result(WorkCommand::Accept(accept), Ok(committed()));
        assert_eq!(scenario.take_actions(), ["lookupnumber(7)"]);
        scenario.call.on_callback_number(7, Some("+380441234567".into()));
        let wants = scenario.take_actions();
        assert_eq!(wants.last().map(String::as_str), Some("POST play"));
        assert_eq!(wants.contains(&"DELETE qc-7-tone".to_owned()), !picks_up);
    }
}

#[test]
fn dialling_phone_is_bridged_after_restart() {
    let customer = line("qc-7-customer", "Ringing", "quorumcall,customer,pbx1-1.0", CALLER);
    let mut anna = line(CALLER, "Ring", "quorumcall,dial,support,0441234567", CALLER);
    anna.1.channelvars.insert("QC_TOKEN".into(), "7".into());
    let rings = customer.1.clone();
    let inventory = Inventory { channels: BTreeMap::from([customer, anna]), bridges: Vec::new() };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &rings, &inventory).expect("a customer") };
    scenario.call.apply_verdict(Verdict::WithAgent(acd::ids::OfferToken(7)));
    scenario.accept(7);
    scenario.take_actions();
    scenario.call.on_channel_state("qc-7-customer", true);
    let wants = scenario.take_actions();
    assert!(wants.contains(&"POST answer".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("POST addChannel"));
}

#[test]
fn transferred_call_keeps_new_queue_after_restart() {
    let anna = |args: &str| line("qc-7", "Up", &format!("quorumcall,{args}"), CALLER);
    let talk_bridges = |customer: &str| vec![bridge("qc-talk-pbx1-1.0-2", &[customer, "qc-7"])];
    for (customer, args, queue) in [
        (line(CALLER, "Up", "quorumcall,call,support", CALLER), "7,anna,,sales", "sales"),
        // A channel created by the previous release.
        (line(CALLER, "Up", "quorumcall,call,support", CALLER), "7,anna", "support"),
        // A callback.
        (
            line("qc-7-customer", "Up", "quorumcall,customer,pbx1-1.0", CALLER),
            "7,anna,,sales",
            "sales",
        ),
        (
            line("qc-7-customer", "Up", "quorumcall,customer,pbx1-1.0,sales", CALLER),
            "7,anna",
            "sales",
        ),
    ] {
        let caller = customer.1.clone();
        let bridges = talk_bridges(&caller.id);
        let channels = BTreeMap::from([customer, anna(&format!("agent,{CALLER},{args}"))]);
        let call = Call::restore(shared(), &caller, &Inventory { channels, bridges });
        let mut scenario = Scenario { call: call.expect("a customer") };
        assert_eq!(scenario.take_new_part().expect("the call is connected").queue, queue, "{args}");
    }
}

#[test]
fn phone_retrieves_customer_held_before_restart() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let inventory = Inventory {
        channels: BTreeMap::from([(id, customer.clone()), anna]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])],
    };
    let mut scenario =
        Scenario { call: Call::restore(shared(), &customer, &inventory).expect("a customer") };
    scenario.take_actions();
    scenario.call.on_phone_hold("qc-7", false);
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    assert_eq!(
        scenario.call.take_actions(),
        [CallAction::SubmitWork(WorkCommand::Retrieve(retrieve))]
    );
}
