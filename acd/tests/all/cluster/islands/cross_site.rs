//! Conversations between a caller on an island and an agent at another site.

use acd::agent::Presence;
use acd::command::{ClusterCommand, ContactCommand, WorkCommand};
use acd::event::NotReadyReason;
use acd::ids::OfferToken;
use acd::record::Outcome;
use acd::reply::Verdict;
use acd::time::Millis;

use super::randomised::check_time;
use super::{
    centre, closed_contacts, connect_site, enable_island_mode, fork_scene, isolated, merge,
    partition,
};
use crate::contacts::histories::restore;
use crate::scene::*;

/// Sets up a test centre in which the agent Lesia in Lviv has accepted the call `c1` from Kyiv, and
/// the agent Anna in Kyiv is logged out.
fn accept_cross_site_call(mut s: Scene) -> (Scene, OfferToken) {
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    s.call("c1", "billing", "kyiv");
    s.accept("c1");
    let token = s.token("c1");
    (s, token)
}

fn talking() -> (Scene, OfferToken) {
    let (mut s, token) = accept_cross_site_call(centre());
    s.bridge("c1");
    (s, token)
}

fn end(token: OfferToken) -> WorkCommand {
    WorkCommand::End { contact: contact("c1"), token }
}

fn is_in_other_call(s: &Scene) -> bool {
    *s.presence("lesia") == Presence::NotReady(NotReadyReason::OtherCall)
}

#[test]
fn conversation_survives_the_island_and_keeps_its_agent_busy() {
    // The second partition outlasts `orphan_after`.
    for duration in [seconds(30), Millis::minutes(30)] {
        let (mut s, token) = talking();
        let (held, verdicts) = ([("c1", Some(token))], [Verdict::WithAgent(token)]);
        let answered = s.now;
        let mut island = partition(&mut s);
        assert_eq!(connect_site(&mut island, &[], &held), verdicts);
        restore(&mut island);
        s.call("c2", "billing", "lviv");
        s.work("c1", |contact, token| WorkCommand::SetDisposition {
            contact,
            token,
            disposition: label("moving"),
            resolved: true,
        });
        s.advance(duration);
        island.advance(duration);

        merge(&mut s, &mut island);
        assert_eq!(connect_site(&mut s, &[], &held), verdicts);
        assert_eq!((s.state("c1"), s.state("c2")), ("connected", "queued"));
        s.advance(seconds(5));
        s.complete("c1");
        let record = s.record("c1");
        assert_eq!((record.outcome, &record.agent), (Outcome::Handled, &Some(agent("lesia"))));
        assert_eq!((record.talk, record.transfers), (Millis(s.now - answered), 0));
        assert_eq!(record.disposition, Some(label("moving")));
        assert_eq!(s.with("c2").as_deref(), Some("lesia"));
        check_time(&s).expect("only the cluster counts the remote agent's time");
    }
}

#[test]
fn conversation_that_ends_on_the_island_has_one_record_with_its_agent() {
    let (mut s, token) = talking();
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("c1", Some(token))]);
    island.advance(seconds(20));
    island.hang_up("c1", "kyiv");
    s.advance(seconds(29));
    s.apply_ok("edge-lviv", end(token));
    s.advance(Millis::minutes(1));
    assert_eq!(*s.presence("lesia"), Presence::Ready, "the agent's connector saw the call end");

    merge(&mut s, &mut island);
    assert_eq!(closed_contacts(&s), ["c1"]);
    let record = s.record("c1");
    assert_eq!((record.outcome, &record.agent), (Outcome::Handled, &Some(agent("lesia"))));
    assert_eq!((record.talk, record.transfers), (seconds(30), 0));
}

#[test]
fn caller_keeps_their_place_when_the_trunk_fails() {
    // A connector that was restarted meanwhile only knows that the agent's line is gone.
    for was_restarted in [false, true] {
        let (mut s, token) = talking();
        s.advance(seconds(1));
        s.call("later", "billing", "kyiv");
        let place = s.contact("c1").place();
        let mut island = partition(&mut s);
        let held = [("c1", (!was_restarted).then_some(token)), ("later", None)];
        connect_site(&mut island, &["anna"], &held);
        let id = contact("c1");
        match was_restarted {
            true => {
                island.apply_ok("edge-kyiv", ContactCommand::BridgeFailed { contact: id, token })
            }
            false => {
                let to = to_queue("billing");
                island.apply_ok("edge-kyiv", WorkCommand::Transfer { contact: id, token, to })
            }
        };
        assert_eq!(island.contact("c1").place(), place);
        island.set_ready("anna");
        assert_eq!(island.with("c1").as_deref(), Some("anna"));
        island.connect("c1");
        s.work("c1", |contact, token| WorkCommand::Complete {
            contact,
            token,
            disposition: Some(label("moving")),
            resolved: None,
        });

        let held = [("c1", Some(island.token("c1")))];
        merge(&mut s, &mut island);
        connect_site(&mut s, &["anna"], &held);
        s.complete("c1");
        assert_eq!(closed_contacts(&s), ["c1"]);
        assert_eq!(
            s.record("c1").disposition,
            Some(label("moving")),
            "the disposition is the one Lesia entered"
        );
    }
}

#[test]
fn accepted_call_continues_only_if_it_was_bridged() {
    for is_bridged in [false, true] {
        let (mut s, token) = accept_cross_site_call(centre());
        let mut island = partition(&mut s);
        let held = [("c1", is_bridged.then_some(token))];
        let verdict = if is_bridged { Verdict::WithAgent(token) } else { Verdict::Waiting };
        assert_eq!(connect_site(&mut island, &[], &held), [verdict]);
        if is_bridged {
            island.bridge("c1");
        }
        s.advance(Millis::minutes(1));
        assert!(is_in_other_call(&s), "the cluster cannot know whether the agent is in a call");

        merge(&mut s, &mut island);
        assert_eq!(connect_site(&mut s, &[], &held), [verdict]);
        assert_eq!(
            is_in_other_call(&s),
            !is_bridged,
            "the connector releases the agent unless the call is bridged"
        );
    }
}

#[test]
fn agent_who_leaves_the_call_at_the_desktop_gets_no_offer_while_the_line_is_up() {
    let to = to_queue("billing");
    let (_, token) = talking();
    for command in [end(token), WorkCommand::Transfer { contact: contact("c1"), token, to }] {
        let (mut s, _) = talking();
        partition(&mut s);
        s.call("c2", "billing", "lviv");
        s.apply_ok("lesia", command);
        s.advance(Millis::minutes(2));
        assert!(is_in_other_call(&s));
        assert_eq!(s.state("c2"), "queued");
    }
}

#[test]
fn merge_does_not_log_out_an_unreachable_remote_agent() {
    let (mut s, token) = talking();
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[("c1", Some(token))]);
    island.advance(seconds(20));
    s.lose_session("lesia");
    merge(&mut s, &mut island);
    s.log_in("lesia", "lviv");
    assert_eq!(*s.presence("lesia"), Presence::Ready);
}

#[test]
fn level_4_still_parts_the_two_when_the_island_starts() {
    let mut s = Scene::at_level(3);
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 4 });
    enable_island_mode(&mut s);
    s.put_queue(queue_config("billing"));
    let (mut s, token) = accept_cross_site_call(s);
    s.bridge("c1");
    let mut island = fork_scene(&s);
    island.apply_ok("node-1", isolated(7));
    assert_eq!(connect_site(&mut island, &[], &[("c1", Some(token))]), [Verdict::Closed]);
}
