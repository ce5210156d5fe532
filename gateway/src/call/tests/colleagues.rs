//! Third parties in a conversation: consulted colleagues and monitoring supervisors.

use super::*;

#[test]
fn consulted_colleague_takes_transfer_on_same_channel() {
    let mut story = Story::talking();
    let ask = |call: &mut Call, what| call.happened("question", what);
    story.happens(Happened::ConsultStarted("question".into()));
    let phone = Some(stored::Phone { name: "borys".into(), site: "lviv".into() });
    let agent = "borys".to_owned();
    let ring = Ring { token: 8, agent: agent.clone(), phone, answers: true };
    ask(&mut story.call, Happened::Ring(ring));
    story.call.started("qc-8");
    story.call.changed("qc-8", true);
    story.wants();
    ask(&mut story.call, Happened::Accepted(event::Accepted { token: 8, agent: agent.clone() }));
    // Anna and Borys talk, and the customer hears music.
    let wants = story.wants();
    let parts =
        ["POST qc-ask-pbx1-1.0-3", "POST addChannel", "DELETE qc-talk-pbx1-1.0-2", "POST moh"];
    assert_eq!(wants, parts);
    story.happens(Happened::Transferred(Transferred::default()));
    story.happens(Happened::WrapUpStarted("anna".into()));
    ask(&mut story.call, Happened::Closed(Default::default()));
    let wants = story.wants();
    assert!(wants.contains(&"DELETE qc-7".to_owned()), "{wants:?}");
    assert!(!wants.contains(&"DELETE qc-8".to_owned()), "{wants:?}");
    // The phone will not be rung, so its other channels do not matter.
    assert!(story.call.has_spare_leg("borys"));
    story.ring(9, "borys", true);
    story.happens(Happened::Accepted(event::Accepted { token: 9, agent }));
    let wants = story.wants();
    assert!(wants.contains(&"POST addChannel".to_owned()), "{wants:?}");
    assert!(!wants.contains(&"POST create".to_owned()), "{wants:?}");
}

/// Starts a consultation and has the colleague answer.
pub(super) fn asks(story: &mut Story, question: &str, token: u64, agent: &str) {
    story.happens(Happened::ConsultStarted(question.into()));
    let phone = Some(stored::Phone { name: agent.into(), site: "lviv".into() });
    let ring = Ring { token, agent: agent.into(), phone, answers: true };
    story.call.happened(question, Happened::Ring(ring));
    story.call.started(&format!("qc-{token}"));
    story.call.changed(&format!("qc-{token}"), true);
    let accepted = event::Accepted { token, agent: agent.into() };
    story.call.happened(question, Happened::Accepted(accepted));
}

#[test]
fn consultation_of_two_colleagues_continues_when_one_leaves() {
    let mut story = Story::talking();
    asks(&mut story, "first", 8, "borys");
    story.wants();
    asks(&mut story, "second", 9, "vira");
    let joins = Request::join("qc-ask-pbx1-1.0-3", &["qc-9"]);
    assert!(story.call.acts().contains(&Act::Ask(joins, Asked::Joined(9))));
    story.call.gone("qc-8", 16);
    assert_eq!(story.wants(), ["work end"], "the other parties stay connected");
    story.call.gone("qc-9", 16);
    assert!(story.connects(), "the customer is reconnected");
}

#[test]
fn music_continues_after_consultation_until_phone_retrieves() {
    for holds_before in [true, false] {
        let mut story = Story::talking();
        if holds_before {
            story.call.on_phone_hold("qc-7", true);
        }
        asks(&mut story, "question", 8, "borys");
        story.wants();
        // A duplicate event if the hold started earlier.
        story.call.on_phone_hold("qc-7", true);
        story.wants();
        story.call.gone("qc-8", 16);
        assert_eq!(story.wants(), ["work end"], "the hold music continues");
        story.call.on_phone_hold("qc-7", false);
        assert!(story.connects());
    }
}

#[test]
fn consulted_colleagues_are_released_when_customer_hangs_up() {
    let mut story = Story::talking();
    story.happens(Happened::ConsultStarted("question".into()));
    let phone = Some(stored::Phone { name: "borys".into(), site: "lviv".into() });
    let ring = Ring { token: 8, agent: "borys".into(), phone, answers: true };
    story.call.happened("question", Happened::Ring(ring));
    story.wants();
    story.call.left(CALLER);
    let wants = story.wants();
    assert!(wants.contains(&"DELETE qc-8".to_owned()), "{wants:?}");
    assert_eq!(wants.iter().filter(|want| *want == "tell hang-up").count(), 2, "{wants:?}");
    // The consultation's hang-up must not end the call while the customer's is still pending.
    let question = stored::contact_command::HangUp { contact: "question".into() };
    story.call.on_command_result(Command::HangUp(question), Ok(done()));
    assert!(story.wants().is_empty());
}

#[test]
fn monitored_agent_hears_only_warning_beep() {
    let mut story = Story::talking();
    let shared = Arc::get_mut(&mut story.call.shared).expect("the reference is unique");
    shared.config.phones.tell_when_overheard = true;
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Listen.into();
    story.happens(Happened::Overheard(event::Overheard { principal: "boss".into(), phone, how }));
    story.call.started("qc-boss-pbx1-1.0-3");
    story.call.changed("qc-boss-pbx1-1.0-3", true);
    story.wants();
    story.call.started("qc-snoop-pbx1-1.0-4");
    // Bridging while the tone plays would block all other calls in Asterisk.
    assert_eq!(story.wants(), ["POST play"]);
    story.call.said("qc-say-pbx1-1.0-5");
    let muted =
        Act::Ask(Request::join_muted("qc-ear-pbx1-1.0-6", "qc-boss-pbx1-1.0-3"), Asked::Nothing);
    assert_eq!(story.call.acts().last(), Some(&muted));
}

#[test]
fn barging_supervisor_stays_after_hold() {
    let mut story = Story::talking();
    let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
    let how = stored::Overhearing::Barge.into();
    story.happens(Happened::Overheard(event::Overheard { principal: "boss".into(), phone, how }));
    story.call.started("qc-boss-pbx1-1.0-3");
    story.wants();
    story.call.changed("qc-boss-pbx1-1.0-3", false);
    assert_eq!(story.wants(), ["tell LISTENER_PHONE_RINGS"]);
    story.call.changed("qc-boss-pbx1-1.0-3", true);
    assert_eq!(story.wants(), ["POST addChannel"]);
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.happens(Happened::Retrieved(nothing()));
    let joins = story.call.acts();
    let joined = Request::join("qc-talk-pbx1-1.0-4", &["qc-boss-pbx1-1.0-3"]);
    assert!(joins.contains(&Act::Ask(joined, Asked::Nothing)), "{joins:?}");
}

#[test]
fn supervisor_phone_failure_is_reported() {
    const LINE: &str = "qc-boss-pbx1-1.0-3";
    type End = (fn(&mut Call), &'static str);
    let ends: [End; 4] = [
        (|call| call.answered(Asked::Listener(3), 500), "UNREACHABLE"),
        (|call| call.gone(LINE, 17), "BUSY"),
        (|call| call.gone(LINE, 20), "UNREACHABLE"),
        (
            |call| {
                call.changed(LINE, false);
                call.gone(LINE, 17);
            },
            "RINGS",
        ),
    ];
    for (end, outcome) in ends {
        let mut story = Story::talking();
        let phone = Some(stored::Phone { name: "202".into(), site: "lviv".into() });
        let how = stored::Overhearing::Listen.into();
        let overheard = event::Overheard { principal: "boss".into(), phone, how };
        story.happens(Happened::Overheard(overheard));
        story.wants();
        end(&mut story.call);
        let told = format!("tell LISTENER_PHONE_{outcome}");
        let wants = story.wants();
        assert_eq!(
            wants.iter().filter(|want| want.starts_with("tell ")).collect::<Vec<_>>(),
            [&told]
        );
    }
}
