//! Recovery after a connector restart or a lost connection to Asterisk.

use proto::stored::v1::transfer_target::Target;

use super::*;

#[test]
fn held_customer_stays_held_after_restart() {
    let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let caller = customer.1.clone();
    let agent = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let there = Inventory {
        channels: BTreeMap::from([customer, agent]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &["qc-7"])],
    };
    let mut story = Story { call: Call::found(shared(), &caller, &there).expect("a customer") };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["POST moh", "tell bridged"]);
    story.happens(Happened::Retrieved(nothing()));
    assert!(story.connects());
}

#[test]
fn channel_with_contact_of_another_site_is_not_resumed() {
    let (_, mut passed_on) = line(CALLER, "Up", "quorumcall,call,support", "pbx2-1.0");
    passed_on.channelvars.insert("QC_TOKEN".into(), "7".into());
    assert!(Call::found(shared(), &passed_on, &Inventory::default()).is_none());
}

#[test]
fn replaced_caller_channel_is_resumed_after_restart() {
    // Some replacement channels have no arguments.
    for data in ["quorumcall,call,support", "quorumcall"] {
        let (id, oleh) = line("pbx1-9.0", "Up", data, CALLER);
        let anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna,,support", CALLER);
        let there = Inventory {
            channels: BTreeMap::from([(id, oleh.clone()), anna]),
            bridges: vec![bridge("qc-talk-pbx1-1.0-2", &["pbx1-9.0", "qc-7"])],
        };
        let call = Call::found(shared(), &oleh, &there).expect("a customer");
        assert_eq!((call.contact(), call.talks_by()), (CALLER, Some(7)), "{data}");
    }
}

#[test]
fn caller_is_recovered_if_agent_hung_up_during_restart() {
    let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let caller = customer.1.clone();
    let there = Inventory {
        channels: BTreeMap::from([customer]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER])],
    };
    let mut story = Story { call: Call::found(shared(), &caller, &there).expect("a customer") };
    assert_eq!(story.wants(), ["DELETE qc-talk-pbx1-1.0-2", "POST moh", "wake announce"]);
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    // Unless it knows of the conversation, the cluster would look for another agent.
    assert_eq!(story.wants(), ["tell bridged", "lookupagentlesshandling(7)"]);
    story.call.on_agentless_customer(7, None);
    assert_eq!(story.wants(), ["wake unheard"]);
    story.call.on_timer(Alarm::Unheard(7));
    assert_eq!(story.wants(), ["tell bridge-failed"]);
    let failed = stored::contact_command::BridgeFailed { contact: CALLER.into(), token: 7 };
    story.call.on_command_result(Command::BridgeFailed(failed), Err(refused()));
    assert_eq!(story.wants(), ["work end"]);
    let end = work::End { contact: CALLER.into(), token: 7 };
    story.call.worked(WorkCommand::End(end), Ok(done()));
    assert_eq!(story.wants(), ["DELETE moh", "POST variable", "POST continue"]);
}

#[test]
fn held_caller_is_requeued_if_agent_left_during_restart() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    // Asterisk failed to join the phone's two channels, and hung them up.
    let there = Inventory {
        channels: BTreeMap::from([(id, customer.clone())]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER])],
    };
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    story.wants();
    story.call.on_agentless_customer(7, Some(Target::Queue("sales".into())));
    let to = Some(Target::Queue("sales".into()));
    let to = Some(stored::TransferTarget { target: to });
    let transfer = work::Transfer { contact: CALLER.into(), token: 7, to };
    assert_eq!(story.call.acts(), [Act::Work(WorkCommand::Transfer(transfer))]);
    story.happens(Happened::Transferred(Transferred::default()));
    story.ring(8, "borys", true);
    assert_eq!(story.wants(), ["POST create"], "the hold music continues");
    // If the caller hangs up first, there is nothing to requeue.
    story.call.left(CALLER);
    story.wants();
    story.call.on_agentless_customer(7, Some(Target::Queue("sales".into())));
    assert_eq!(story.wants(), ["tell hang-up"]);
}

#[test]
fn conversation_ended_during_restart_is_not_requeued() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    for (talked, last) in [(true, "forget"), (false, "reenqueue")] {
        let there = Inventory {
            channels: BTreeMap::from([(id.clone(), customer.clone())]),
            bridges: talked.then(|| bridge("qc-talk-pbx1-1.0-2", &[CALLER])).into_iter().collect(),
        };
        let call = Call::found(shared(), &customer, &there).expect("a customer");
        let mut story = Story { call };
        story.call.judge(Verdict::Closed);
        let wants = story.wants();
        assert!(wants.last().is_some_and(|want| want.starts_with(last)), "{wants:?}");
    }
}

#[test]
fn unanswered_caller_hears_music_when_enqueued_after_restart() {
    let (id, customer) = line(CALLER, "Ring", "quorumcall,call,support", CALLER);
    let there =
        Inventory { channels: BTreeMap::from([(id, customer.clone())]), bridges: Vec::new() };
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    assert!(story.wants().is_empty(), "the phone keeps ringing until the cluster responds");
    story.call.judge(Verdict::Closed);
    let wants = story.wants();
    assert_eq!(wants[0], "POST answer");
    assert!(wants[1].starts_with("reenqueue"), "{wants:?}");
}

#[test]
fn phone_rings_when_offer_event_follows_verdict() {
    let mut story = Story::waiting();
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    story.wants();
    story.call.on_agentless_customer(7, None);
    assert_eq!(story.wants(), ["wake unheard"]);
    story.ring(7, "anna", true);
    assert_eq!(story.wants(), ["POST create"]);
    story.call.on_timer(Alarm::Unheard(7));
    assert!(story.wants().is_empty());
}

#[test]
fn pending_alone_lookup_keeps_music_and_next_offer() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let line = Channel { state: "Up".into(), ..caller() };
    let mut story = Story { call: Call::arrives(shared(), CALLER, &line, arrival) };
    story.wants();
    // The enqueue response was lost with a stream, so the verdict arrives before the events.
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["POST moh", "wake announce", "lookupagentlesshandling(7)"]);
    story.ring(7, "anna", true);
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    story.ring(8, "borys", true);
    story.wants();
    story.call.on_agentless_customer(7, None);
    assert!(story.wants().is_empty(), "Borys's phone keeps ringing");
}

#[test]
fn ringing_callback_is_bridged_after_restart() {
    let customer = line("qc-7-customer", "Ringing", "quorumcall,customer,pbx1-1.0", CALLER);
    let agent = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let rings = customer.1.clone();
    let there =
        Inventory { channels: BTreeMap::from([customer.clone(), agent]), bridges: Vec::new() };
    let mut story = Story { call: Call::found(shared(), &rings, &there).expect("a customer") };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["work accept"], "a ringing phone must not be bridged");
    story.accepts(7);
    story.call.changed("qc-7-customer", true);
    // The agent's ringback would block all other requests for the channel.
    let connects = ["DELETE qc-7-tone", "POST qc-talk-pbx1-1.0-1001", "POST addChannel"];
    assert_eq!(story.wants(), connects);
    // Without the agent, the ringing callback is not resumed.
    let there = Inventory { channels: BTreeMap::from([customer]), bridges: Vec::new() };
    assert!(Call::found(shared(), &rings, &there).is_none());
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
    let there = Inventory {
        channels: BTreeMap::from([
            line(CALLER, "Up", "quorumcall,call,support", CALLER),
            line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER),
        ]),
        bridges: vec![crate::ari::Bridge {
            id: "qc-talk-pbx1-1.0-2".into(),
            channels: vec![CALLER.into(), "qc-7".into()],
        }],
    };
    let call = Call::found(shared(), &there.channels[CALLER], &there).expect("a customer");
    assert_eq!(call.talks_by(), Some(7));
    let mut story = Story { call };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    assert_eq!(story.wants(), ["tell bridged"], "the call is connected");
    // The agent hung up during the outage.
    let lines = story.call.lines();
    story.call.compare(
        &lines,
        &Inventory {
            channels: BTreeMap::from([line(CALLER, "Up", "", CALLER)]),
            bridges: Vec::new(),
        },
    );
    assert_eq!(story.wants(), ["work end", "wake parted"]);
}

/// Resumes a conversation after a restart, with `recording` as the stored recording state.
fn noted(recording: &str) -> Story {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let mut anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    anna.1.channelvars.insert("QC_RECORDING".into(), recording.into());
    let there = Inventory {
        channels: BTreeMap::from([(id, customer.clone()), anna]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])],
    };
    Story { call: Call::found(shared(), &customer, &there).expect("a customer") }
}

#[test]
fn recording_can_be_paused_after_restart() {
    let mut story = noted("a/b-2@support,");
    assert_eq!(story.part(), None, "the call is already being recorded");
    story.press("*3");
    assert_eq!(story.wants()[0], "POST mute");
    // The previous release stores only the name.
    let mut story = noted("a/b-2@support");
    assert_eq!(story.part(), None, "the call is already being recorded");
    story.press("*3");
    assert_eq!(story.wants()[0], "POST mute");
    let mut story = noted("a/b-1@support");
    assert_eq!(story.part(), None, "the recording is paused");
    story.press("*3");
    assert!(story.part().is_some(), "the operation continues");
}

#[test]
fn recorded_hold_ended_during_restart_stops_music() {
    let found = || {
        let mut story = noted("a/b-2@support,");
        let phones = ["lookupphonehold(\"qc-7\")", "lookupphonehold(\"pbx1-1.0\")"];
        assert_eq!(story.wants(), phones);
        story
    };
    let mut story = found();
    story.call.on_phone_hold_state("qc-7", false);
    assert_eq!(story.wants(), ["DELETE moh", "work something else"]);
    story.call.on_phone_hold_state(CALLER, false);
    assert_eq!(story.wants(), ["DELETE moh"]);
    // The hold continues, or started during the restart.
    let mut story = found();
    story.call.on_phone_hold_state("qc-7", true);
    assert_eq!(story.wants(), ["POST moh", "work hold"]);
    // The phone's event arrives before the response.
    let mut story = found();
    story.call.on_phone_hold("qc-7", true);
    story.wants();
    story.call.on_phone_hold_state("qc-7", false);
    assert!(story.wants().is_empty());
    // The desktop's hold arrives before the response.
    let mut story = found();
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.call.on_phone_hold_state("qc-7", false);
    assert!(story.wants().is_empty());
}

/// Holds and retrieves the customer, and returns the new part if it may be recorded.
fn next_part(story: &mut Story) -> Option<Part> {
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.happens(Happened::Retrieved(nothing()));
    story.part()
}

#[test]
fn recording_pause_survives_restart_and_hold() {
    let mut story = Story::talking();
    story.press("*3");
    let paused = Act::Ask(Request::set("qc-7", "QC_RECORDING", ",paused"), Asked::Nothing);
    assert!(story.call.acts().contains(&paused));
    for recording in [",paused", "a/b-2@support,paused", "a/b-1@support,wanted paused"] {
        let mut story = noted(recording);
        assert_eq!(next_part(&mut story), None, "{recording}");
        story.press("*3");
        assert!(story.part().is_some(), "{recording}: the recording continues");
    }
    // Without a hold, the same keys end the pause.
    let mut story = noted("a/b-2@support,paused");
    story.wants();
    story.press("*3");
    assert!(story.wants().contains(&"DELETE mute".to_owned()));
}

#[test]
fn agent_request_to_record_survives_restart() {
    let mut story = noted("a/b-2@support,wanted");
    let part = next_part(&mut story).expect("the recording is not paused");
    assert!(part.is_wanted);
    assert_eq!(part.place.as_deref(), Some("a/b"));
}

/// Returns Asterisk's state while Anna consults Borys and the customer hears music.
fn asking() -> (Channel, Inventory) {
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
    let (customer, there) = asking();
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    assert!(story.call.owns_channel("qc-8"));
    assert!(story.call.acts().contains(&Act::RouteContactEvents("question".into())));
    let with = |token| Verdict::WithAgent(acd::ids::OfferToken(token));
    story.call.judge(with(7));
    story.call.apply_consult_verdict("question", with(8));
    assert_eq!(story.wants(), ["tell bridged", "tell bridged"], "no channel is moved");
    // When the consultation ends, the agent returns to the customer.
    story.call.happened("question", Happened::Closed(Default::default()));
    assert!(story.connects());
}

#[test]
fn conferenced_colleague_keeps_customer_if_agent_leaves_after_restart() {
    let (customer, mut there) = asking();
    there.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &[CALLER, "qc-7", "qc-8"])];
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    let with = |token| Verdict::WithAgent(acd::ids::OfferToken(token));
    story.call.judge(with(7));
    story.call.apply_consult_verdict("question", with(8));
    story.wants();
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
    story.happens(Happened::Transferred(Transferred::default()));
    let wants = story.wants();
    assert!(wants.is_empty(), "no hold music is played: {wants:?}");
}

#[test]
fn colleague_gets_customer_held_in_conference_during_restart() {
    let (customer, mut there) = asking();
    there.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &["qc-7", "qc-8"])];
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    story.happens(Happened::Transferred(Transferred::default()));
    story.wants();
    story.ring(9, "borys", true);
    story.happens(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    assert!(story.connects());
}

#[test]
fn colleague_ringing_during_restart_accepts_by_answering() {
    let (customer, mut there) = asking();
    there.channels.get_mut("qc-8").expect("Borys").state = "Ringing".into();
    there.bridges = vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])];
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    story.wants();
    story.call.changed("qc-8", true);
    assert_eq!(story.wants(), ["work accept"]);
    let accept = work::Accept { contact: "question".into(), token: 8 };
    story.call.worked(WorkCommand::Accept(accept), Ok(done()));
    assert_eq!(story.wants()[1..], ["POST addChannel", "DELETE qc-talk-pbx1-1.0-2", "POST moh"]);
}

#[test]
fn colleague_keeps_transferred_customer_after_restart() {
    let (customer, mut there) = asking();
    there.channels.remove("qc-7");
    let borys = there.channels.get_mut("qc-8").expect("Borys");
    borys.channelvars.insert("QC_CONTACT".into(), CALLER.into());
    borys.channelvars.insert("QC_TOKEN".into(), "9".into());
    there.bridges = vec![bridge("qc-talk-pbx1-1.0-4", &[CALLER, "qc-8"])];
    let call = Call::found(shared(), &customer, &there).expect("a customer");
    assert_eq!(call.talks_by(), Some(9));
}

#[test]
fn pending_outbound_call_is_dialled_after_restart() {
    for (state, picks_up) in [("Ringing", true), ("Up", false)] {
        let anna = line("qc-7", state, "quorumcall,agent,to-ann,7,anna", "to-ann");
        let phone = anna.1.clone();
        let there = Inventory { channels: BTreeMap::from([anna]), bridges: Vec::new() };
        let call = Call::recover_with_caller(shared(), &phone, &there).expect("an agent");
        let mut story = Story { call };
        story.wants();
        story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
        if picks_up {
            assert!(story.wants().is_empty());
            story.call.changed("qc-7", true);
        }
        assert_eq!(story.wants(), ["work accept"]);
        let accept = work::Accept { contact: "to-ann".into(), token: 7 };
        story.call.worked(WorkCommand::Accept(accept), Ok(done()));
        assert_eq!(story.wants(), ["lookupnumber(7)"]);
        story.call.on_callback_number(7, Some("+380441234567".into()));
        let wants = story.wants();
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
    let there = Inventory { channels: BTreeMap::from([customer, anna]), bridges: Vec::new() };
    let mut story = Story { call: Call::found(shared(), &rings, &there).expect("a customer") };
    story.call.judge(Verdict::WithAgent(acd::ids::OfferToken(7)));
    story.accepts(7);
    story.wants();
    story.call.changed("qc-7-customer", true);
    let wants = story.wants();
    assert!(wants.contains(&"POST answer".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("POST addChannel"));
}

#[test]
fn transferred_call_keeps_new_queue_after_restart() {
    let anna = |args: &str| line("qc-7", "Up", &format!("quorumcall,{args}"), CALLER);
    let talk = |customer: &str| vec![bridge("qc-talk-pbx1-1.0-2", &[customer, "qc-7"])];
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
        let bridges = talk(&caller.id);
        let channels = BTreeMap::from([customer, anna(&format!("agent,{CALLER},{args}"))]);
        let call = Call::found(shared(), &caller, &Inventory { channels, bridges });
        let mut story = Story { call: call.expect("a customer") };
        assert_eq!(story.part().expect("the call is connected").queue, queue, "{args}");
    }
}

#[test]
fn phone_retrieves_customer_held_before_restart() {
    let (id, customer) = line(CALLER, "Up", "quorumcall,call,support", CALLER);
    let anna = line("qc-7", "Up", "quorumcall,agent,pbx1-1.0,7,anna", CALLER);
    let there = Inventory {
        channels: BTreeMap::from([(id, customer.clone()), anna]),
        bridges: vec![bridge("qc-talk-pbx1-1.0-2", &[CALLER, "qc-7"])],
    };
    let mut story = Story { call: Call::found(shared(), &customer, &there).expect("a customer") };
    story.wants();
    story.call.on_phone_hold("qc-7", false);
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    assert_eq!(story.call.acts(), [Act::Work(WorkCommand::Retrieve(retrieve))]);
}
