//! Three-way conferences.

use super::*;

const TALK: &str = "qc-talk-pbx1-1.0";

/// Creates a conference between the customer, Anna and the consulted colleague Borys.
fn conference() -> Story {
    let mut story = Story::talking();
    story.happens(Happened::ConsultStarted("question".into()));
    let phone = Some(stored::Phone { name: "borys".into(), site: "lviv".into() });
    let agent = "borys".to_owned();
    let ring = Ring { token: 8, agent: agent.clone(), phone, answers: true };
    story.call.happened("question", Happened::Ring(ring));
    story.call.started("qc-8");
    story.call.changed("qc-8", true);
    story.call.happened("question", Happened::Accepted(event::Accepted { token: 8, agent }));
    story.wants();
    story.happens(Happened::ConferenceStarted("question".into()));
    let joined = [Request::join(&talk(4), &[CALLER, "qc-7"]), Request::join(&talk(4), &["qc-8"])];
    let acts = story.call.acts();
    for join in joined {
        assert!(acts.contains(&Act::Ask(join, Asked::Nothing)), "{acts:?}");
    }
    story
}

fn talk(number: u32) -> String {
    format!("{TALK}-{number}")
}

fn ends(story: &mut Story, bridge: &str) -> bool {
    story.call.acts().contains(&Act::Ask(Request::destroy_bridge(bridge), Asked::Nothing))
}

#[test]
fn remaining_parties_stay_bridged_when_one_leaves_conference() {
    let mut story = conference();
    story.call.happened("question", Happened::Closed(Default::default()));
    assert_eq!(story.wants(), ["DELETE qc-8"]);
    // The colleague's phone hangs up.
    let mut story = conference();
    story.call.gone("qc-8", 16);
    assert_eq!(story.wants(), ["work end"]);
    // The agent's phone hangs up: the colleague keeps the customer, and no music plays.
    let mut story = conference();
    story.call.gone("qc-7", 44);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
    story.happens(Happened::Transferred(Transferred::default()));
    // The response may arrive before the other events.
    let end = work::End { contact: CALLER.into(), token: 7 };
    story.call.worked(WorkCommand::End(end), Ok(done()));
    story.call.happened("question", Happened::Closed(Default::default()));
    assert!(story.wants().is_empty());
    story.ring(9, "borys", true);
    story.happens(Happened::Accepted(event::Accepted { token: 9, agent: "borys".into() }));
    assert_eq!(story.wants(), ["POST variable", "POST variable", "tell bridged"]);
    assert_eq!(story.call.talks_by(), Some(9));
    // The call ends with the last phone.
    story.call.left(CALLER);
    assert!(ends(&mut story, &talk(4)));
}

#[test]
fn conference_continues_while_agent_exit_is_unconfirmed() {
    let mut story = conference();
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
    for _ in 0..2 {
        story.call.on_timer(Alarm::Parted);
        assert_eq!(story.wants(), ["wake parted"]);
    }
    // The cluster has given up on the contact.
    story.call.judge(Verdict::Closed);
    assert_eq!(story.wants(), ["reportphoneinuse"]);
    assert!(story.call.is_other_call("qc-8") && !story.call.is_other_call("qc-7"));
    // The colleague hangs up, too.
    story.call.gone("qc-8", 16);
    assert_eq!(story.wants(), ["work end"]);
    story.call.on_timer(Alarm::Parted);
    let wants = story.wants();
    assert!(wants.contains(&"POST continue".to_owned()), "{wants:?}");
    assert_eq!(wants.last().map(String::as_str), Some("tell hang-up"));
}

#[test]
fn conferenced_colleague_keeps_customer_until_another_agent_accepts() {
    let mut story = conference();
    story.call.gone("qc-7", 16);
    story.happens(Happened::Transferred(Transferred::default()));
    story.ring(9, "vira", true);
    story.call.started("qc-9");
    story.wants();
    story.call.changed("qc-9", true);
    assert_eq!(story.wants(), ["work accept"]);
    story.accepts(9);
    assert!(story.connects());
    story.happens(Happened::Accepted(event::Accepted { token: 9, agent: "vira".into() }));
    assert_eq!(story.wants(), ["DELETE qc-8"], "the colleague does not wait in silence");
}

#[test]
fn holding_customer_leaves_agent_and_colleague_bridged() {
    let mut story = conference();
    story.happens(Happened::Held(nothing()));
    assert_eq!(story.wants(), ["POST removeChannel", "POST moh"]);
    story.happens(Happened::Retrieved(nothing()));
    story.wants();
    story.happens(Happened::ConferenceStarted("question".into()));
    assert!(story.connects());
    // The colleague hears music while the other two keep talking.
    story.call.happened("question", Happened::Held(nothing()));
    assert_eq!(story.wants(), ["POST removeChannel", "POST moh"]);
}

#[test]
fn muted_colleague_is_unmuted_on_taking_over_customer() {
    let mut story = Story::talking();
    story.happens(Happened::Muted(true));
    assert_eq!(story.wants(), ["POST mute"]);
    story.happens(Happened::Muted(false));
    assert_eq!(story.wants(), ["DELETE mute"]);
    let mut story = conference();
    story.call.happened("question", Happened::Muted(true));
    assert_eq!(story.call.acts(), [Act::Ask(Request::mute("qc-8", true), Asked::Nothing)]);
    story.happens(Happened::Transferred(Transferred::default()));
    story.wants();
    story.ring(9, "borys", true);
    assert_eq!(story.wants().last().map(String::as_str), Some("DELETE mute"));
}

#[test]
fn external_transfer_is_dialled_by_dial_plan() {
    let mut story = Story::talking();
    let passed = event::PassedOut { agent: "anna".into(), number: "0447654321".into() };
    story.happens(Happened::PassedOut(passed));
    let number = Act::Ask(Request::set(CALLER, "QC_TRANSFER", "0447654321"), Asked::Nothing);
    let acts = story.call.acts();
    assert!(
        acts.contains(&number) && acts.contains(&Act::Ask(Request::go_on(CALLER), Asked::Nothing))
    );
}
