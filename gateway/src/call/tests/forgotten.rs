//! Conversations that continue after the cluster has closed their contact.

use super::*;

fn closed(outcome: stored::Outcome) -> Happened {
    Happened::Closed(stored::ContactRecord { outcome: outcome.into(), ..Default::default() })
}

/// Has the agent hang up on a contact that the cluster no longer tracks.
fn hangs_up(story: &mut Story, verdict: Verdict) {
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
    let end = work::End { contact: CALLER.into(), token: 7 };
    story.call.worked(WorkCommand::End(end), Err(refused()));
    assert_eq!(story.wants(), ["claim"]);
    story.call.judge(verdict);
    let goes_on = ["DELETE moh", "POST variable", "POST continue", "forget"];
    assert_eq!(story.wants()[1..], goes_on, "no caller is enqueued again");
}

#[test]
fn conversation_survives_cluster_giving_up_contact() {
    let mut story = Story::talking();
    assert!(!story.call.is_other_call("qc-7"));
    for _ in 0..2 {
        story.happens(closed(stored::Outcome::Orphaned));
    }
    assert_eq!(
        story.wants(),
        ["reportphoneinuse"],
        "the cluster is notified once, before it makes any offer"
    );
    assert!(story.call.is_other_call("qc-7") && story.call.is_with("anna", "201"));
    hangs_up(&mut story, Verdict::Closed);
    assert!(!story.call.is_other_call("qc-7") && !story.call.is_with("anna", "201"));
    // Ending the conversation on the desktop does end the call.
    let mut story = Story::talking();
    story.happens(closed(stored::Outcome::Handled));
    assert_eq!(story.wants().last().map(String::as_str), Some("forget"));
}

#[test]
fn talking_customer_is_not_enqueued_again() {
    for verdict in [Verdict::Closed, Verdict::Unknown] {
        let mut story = Story::talking();
        story.call.judge(verdict);
        assert_eq!(story.wants(), ["reportphoneinuse"]);
        hangs_up(&mut story, verdict);
    }
    // Waiting customers are enqueued again.
    let mut story = Story::waiting();
    story.call.judge(Verdict::Unknown);
    assert_eq!(story.wants(), ["tell enqueue"]);
}

/// Returns whether the only action is to enqueue the caller as a new contact.
fn enters_anew(story: &mut Story) -> bool {
    let acts = story.call.acts();
    matches!(&acts[..], [Act::Reenqueue { line, arrival }] if line == CALLER && arrival.queue == "support")
}

#[test]
fn waiting_callers_are_enqueued_again_after_outage() {
    let mut story = Story::waiting();
    story.call.judge(Verdict::Closed);
    assert!(enters_anew(&mut story));
    // The same, triggered by an event.
    let mut story = Story::waiting();
    story.happens(closed(stored::Outcome::LostIngress));
    assert!(enters_anew(&mut story));
    // A contact removed by a supervisor is not enqueued again.
    let mut story = Story::waiting();
    story.happens(closed(stored::Outcome::Removed));
    assert_eq!(story.wants().last().map(String::as_str), Some("forget"));
}

#[test]
fn held_customer_is_retrieved_when_contact_is_orphaned() {
    let mut story = Story::talking();
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.happens(closed(stored::Outcome::Orphaned));
    assert!(story.connects());
}
