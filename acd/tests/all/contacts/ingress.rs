//! Tests of ingresses that lose their streams: contacts are stranded and resume, and conversations
//! continue.

use acd::channel::Channel;
use acd::command::{ContactCommand, HeldContact, WorkCommand};
use acd::config::QueueConfig;
use acd::event::{ContactEvent, OfferEnd};
use acd::ids::OfferToken;
use acd::record::Outcome;
use acd::reply::{Reply, Verdict};
use acd::time::Millis;

use crate::scene::*;

/// Creates one queue and attaches Lviv's ingress to Lviv's node.
fn scene_with_attached_ingress() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
    s.attach("edge-lviv", "lviv");
    s
}

#[test]
fn contact_strands_only_when_last_stream_is_lost() {
    let mut s = scene_with_attached_ingress();
    s.attach("edge-lviv", "kyiv");
    s.call("c1", "billing", "lviv");
    s.detach("edge-lviv", "lviv");
    assert_eq!(s.state("c1"), "queued", "there is another stream");
    s.detach("edge-lviv", "kyiv");
    assert_eq!(s.state("c1"), "stranded");
}

#[test]
fn stranded_contact_is_not_offered_and_keeps_position() {
    let mut s = scene_with_attached_ingress();
    s.call("c1", "billing", "lviv");
    s.advance(seconds(1));
    s.call("c2", "billing", "kyiv");
    s.detach("edge-lviv", "lviv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c2").as_deref(), Some("anna"), "c1 cannot be offered");
    s.attach("edge-lviv", "dnipro");
    assert_eq!(s.reattach("edge-lviv", &["c1"]), [Verdict::Waiting]);
    assert!(s.history("c1").contains(&&ContactEvent::Resumed));
    s.call("c3", "billing", "kyiv");
    s.decline("c2");
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "before c3");
}

#[test]
fn offer_is_withdrawn_when_ingress_is_lost() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.detach("edge-lviv", "lviv");
    assert_eq!((s.state("c1"), s.offer_ends("c1")), ("stranded", vec![OfferEnd::IngressLost]));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "offered", "the agent is available");
}

#[test]
fn ingress_returning_in_time_can_still_report_bridge() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.accept("c1");
    s.detach("edge-lviv", "lviv");
    s.advance(seconds(29));
    let token = s.token("c1");
    assert_eq!(s.reattach("edge-lviv", &["c1"]), [Verdict::WithAgent(token)]);
    s.bridge("c1");
    assert_eq!((s.state("c1"), s.with("c1").as_deref()), ("connected", Some("anna")));
}

#[test]
fn accepted_offer_ends_if_ingress_stays_down() {
    for channel in [Channel::Voice, Channel::Callback] {
        let mut s = scene_with_attached_ingress();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.enqueue(on_channel(channel, "c1", "billing"), "lviv");
        s.accept("c1");
        s.detach("edge-lviv", "lviv");
        s.advance(seconds(30));
        assert_eq!((s.state("c1"), s.offer_ends("c1")), ("stranded", vec![OfferEnd::IngressLost]));
        s.call("c2", "billing", "kyiv");
        assert_eq!(s.state("c2"), "offered", "the agent is available");
    }
}

#[test]
fn stranded_contact_closes_as_lost_ingress_at_deadline() {
    let mut s = scene_with_attached_ingress();
    s.call("c1", "billing", "lviv");
    s.enqueue(on_channel(Channel::Callback, "c2", "billing"), "lviv");
    s.detach("edge-lviv", "lviv");
    s.advance(Millis(Millis::minutes(5).0 - 1));
    assert_eq!(s.state("c1"), "stranded");
    s.advance(Millis(1));
    assert_eq!(s.record("c1").outcome, Outcome::LostIngress);
    assert_eq!(
        s.state("c2"),
        "stranded",
        "a callback has no live caller, so it stays stranded longer"
    );
}

#[test]
fn email_is_not_stranded_without_ingress() {
    let mut s = scene_with_attached_ingress();
    s.enqueue(on_channel(Channel::Email, "c1", "billing"), "lviv");
    s.detach("edge-lviv", "lviv");
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn reattach_returns_verdict_for_each_contact() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("talking", "billing", "lviv");
    s.connect("talking");
    s.call("waiting", "billing", "lviv");
    s.call("gone", "billing", "lviv");
    s.hang_up("gone", "lviv");
    s.call("theirs", "billing", "kyiv");
    s.detach("edge-lviv", "lviv");
    let token = s.token("talking");
    let claimed = ["talking", "waiting", "gone", "theirs", "never-heard-of"];
    let verdicts = [
        Verdict::WithAgent(token),
        Verdict::Waiting,
        Verdict::Closed,
        Verdict::NotYours,
        Verdict::Unknown,
    ];
    s.attach("edge-lviv", "lviv");
    assert_eq!(s.reattach("edge-lviv", &claimed), verdicts);
    assert_eq!(
        s.reattach("edge-lviv", &claimed),
        verdicts,
        "a repeated reattach gets the same verdicts"
    );
}

/// Reattaches Lviv's ingress, which reports that the customer of contact `c1` is talking to an
/// agent under the offer `token`. Returns the cluster's reply.
fn claim_conversation(s: &mut Scene, token: OfferToken) -> Reply {
    s.attach("edge-lviv", "dnipro");
    let held = HeldContact { contact: contact("c1"), token: Some(token) };
    s.apply_ok("edge-lviv", ContactCommand::Reattach { contacts: vec![held] })
}

#[test]
fn contact_bridged_just_before_partition_is_not_requeued() {
    for (is_site_lost, end) in [(false, OfferEnd::IngressLost), (true, OfferEnd::AgentLost)] {
        let mut s = scene_with_attached_ingress();
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.call("c1", "billing", "lviv");
        s.accept("c1");
        let token = s.token("c1");
        match is_site_lost {
            false => s.detach("edge-lviv", "lviv"),
            true => s.lose("lviv"),
        }
        s.advance(seconds(60));
        assert_eq!((s.state("c1"), s.offer_ends("c1")), ("stranded", vec![end]));
        assert_eq!(claim_conversation(&mut s, token), Reply::Verdicts(vec![Verdict::Closed]));
        assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
    }
}

/// Loses Lviv while its ingress is bridging `c1` and still has a stream to Kyiv. Returns the token of
/// the ended offer.
fn lose_site_during_bridge(s: &mut Scene) -> OfferToken {
    s.put_queue(queue_config("billing"));
    s.attach("edge-lviv", "kyiv");
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.accept("c1");
    let token = s.token("c1");
    s.lose("lviv");
    token
}

#[test]
fn contact_bridged_during_short_partition_is_not_offered_again() {
    for stage in ["queued", "offered", "accepted"] {
        let mut s = Scene::new();
        let token = lose_site_during_bridge(&mut s);
        if stage != "queued" {
            s.add_ready_agent("bohdan", "kyiv", &[("billing", 1)]);
        }
        if stage == "accepted" {
            s.accept("c1");
        }
        assert_eq!(s.state("c1"), stage);
        assert_eq!(claim_conversation(&mut s, token), Reply::Verdicts(vec![Verdict::Closed]));
        assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
    }
}

#[test]
fn contact_bridged_during_short_partition_waits_at_level_4() {
    let mut s = Scene::at_level(4);
    let token = lose_site_during_bridge(&mut s);
    assert_eq!(claim_conversation(&mut s, token), Reply::Verdicts(vec![Verdict::Waiting]));
}

#[test]
fn outdated_claim_does_not_end_later_conversation() {
    let mut s = Scene::new();
    let outdated = lose_site_during_bridge(&mut s);
    s.add_ready_agent("bohdan", "kyiv", &[("billing", 1)]);
    s.connect("c1");
    let verdict = Verdict::WithAgent(s.token("c1"));
    assert_eq!(claim_conversation(&mut s, outdated), Reply::Verdicts(vec![verdict]));
}

#[test]
fn contact_transferred_while_ingress_was_down_waits_again() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    let token = s.token("c1");
    s.detach("edge-lviv", "lviv");
    s.transfer("c1", to_queue("billing"));
    assert_eq!(claim_conversation(&mut s, token), Reply::Verdicts(vec![Verdict::Waiting]));
}

// -- Orphans --------------------------------------------------------------------------------------

#[test]
fn conversation_continues_without_ingress_until_orphan_deadline() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.detach("edge-lviv", "lviv");
    assert_eq!(s.state("c1"), "connected");
    s.advance(Millis(Millis::minutes(10).0 - 1));
    assert_eq!(s.state("c1"), "connected");
    s.advance(Millis(1));
    assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "offered", "the agent is not stuck");
}

#[test]
fn orphan_is_adopted_when_ingress_claims_it() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.detach("edge-lviv", "lviv");
    s.advance(Millis::minutes(9));
    s.attach("edge-lviv", "kyiv");
    s.reattach("edge-lviv", &["c1"]);
    assert!(s.history("c1").contains(&&ContactEvent::Adopted));
    s.advance(Millis::minutes(9));
    assert_eq!(s.state("c1"), "connected");
}

#[test]
fn orphan_is_adopted_when_agent_logs_in_again() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.lose_session("anna");
    assert!(matches!(s.history("c1").last(), Some(ContactEvent::Orphaned { .. })));
    s.advance(Millis::minutes(9));
    s.log_in("anna", "lviv");
    assert!(s.history("c1").contains(&&ContactEvent::Adopted));
    s.advance(Millis::minutes(9));
    s.complete("c1");
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

#[test]
fn double_orphan_is_adopted_when_both_return() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.lose_session("anna");
    s.detach("edge-lviv", "lviv");
    s.log_in("anna", "kyiv");
    assert!(s.contact("c1").orphaned, "the contact's media is still gone");
    s.attach("edge-lviv", "lviv");
    s.reattach("edge-lviv", &["c1"]);
    assert!(!s.contact("c1").orphaned);
}

#[test]
fn only_the_loss_of_its_ingress_leaves_the_end_of_a_conversation_unknown() {
    let mut s = scene_with_attached_ingress();
    let is_awaited = |s: &Scene| s.centre.awaits_ingress(s.contact("c1"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.lose_session("anna");
    assert!(s.contact("c1").orphaned && !is_awaited(&s));
    s.detach("edge-lviv", "lviv");
    assert!(is_awaited(&s));
    s.log_in("anna", "kyiv");
    s.attach("edge-lviv", "lviv");
    assert!(is_awaited(&s), "the ingress has not claimed the call");
    s.reattach("edge-lviv", &["c1"]);
    assert!(!is_awaited(&s));
}

#[test]
fn conversation_survives_while_ingress_carries_it() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    // The agent's desktop is lost, but the phone is not.
    s.lose_session("anna");
    s.advance(Millis::minutes(60));
    assert_eq!(s.state("c1"), "connected");
    // The ingress also disconnects for a while and returns.
    s.detach("edge-lviv", "lviv");
    s.advance(Millis::minutes(9));
    s.attach("edge-lviv", "lviv");
    s.reattach("edge-lviv", &["c1"]);
    s.advance(Millis::minutes(60));
    assert_eq!(s.state("c1"), "connected");
    s.detach("edge-lviv", "lviv");
    s.advance(Millis::minutes(10));
    assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
}

#[test]
fn written_contact_moves_to_colleague_when_agent_is_lost() {
    for channel in [Channel::Chat, Channel::Email, Channel::Message] {
        let mut s = scene_with_attached_ingress();
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.enqueue(on_channel(channel, "c1", "billing"), "lviv");
        s.connect_chat("c1");
        let token = s.token("c1");
        s.lose_session("anna");
        s.enqueue(on_channel(channel, "c2", "billing"), "lviv");
        s.advance(Millis(Millis::minutes(10).0 - 1));
        assert_eq!(s.with("c1").as_deref(), Some("anna"), "the agent may have closed her laptop");
        s.advance(Millis(1));
        assert_eq!(s.state("c1"), "queued");
        // Her last notes arrive when she reconnects.
        s.log_in("anna", "lviv");
        let notes = notes("Wants a refund.");
        let late = WorkCommand::SetNotes { contact: contact("c1"), token, notes: notes.clone() };
        s.apply_ok("anna", late);
        s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
        assert_eq!(s.with("c1").as_deref(), Some("boris"));
        assert!(s.token("c1") < s.token("c2"), "the contact keeps its queue position");
        assert_eq!(s.contact("c1").notes(), notes);
        s.connect_chat("c1");
        s.complete("c1");
        assert_eq!(s.record("c1").outcome, Outcome::Handled);
    }
}

#[test]
fn written_consultation_ends_when_colleague_is_lost() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(on_channel(Channel::Chat, "c1", "billing"), "lviv");
    s.connect_chat("c1");
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.consult("c1", "c2", to_agent("boris"));
    s.connect_chat("c2");
    s.lose_session("boris");
    s.advance(Millis::minutes(10));
    assert_eq!(s.record("c2").outcome, Outcome::Orphaned);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn held_contact_can_be_orphaned() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.hold("c1");
    s.detach("edge-lviv", "lviv");
    s.advance(Millis::minutes(10));
    assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
    assert_eq!(s.record("c1").hold, Millis::minutes(10));
}

#[test]
fn hang_up_with_lost_agent_closes_contact() {
    let mut s = scene_with_attached_ingress();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.lose_session("anna");
    s.hang_up("c1", "lviv");
    assert_eq!(s.record("c1").outcome, Outcome::Handled, "no agent is present to wrap up");
}

#[test]
fn callback_without_ingress_strands_when_due() {
    let mut s = scene_with_attached_ingress();
    let not_before = Some(acd::time::LogTime(s.now + 60_000));
    let later =
        acd::command::Enqueue { not_before, ..on_channel(Channel::Callback, "c1", "billing") };
    s.enqueue(later, "lviv");
    s.detach("edge-lviv", "lviv");
    assert_eq!(s.state("c1"), "scheduled");
    s.advance(seconds(60));
    assert_eq!(s.state("c1"), "stranded");
}
