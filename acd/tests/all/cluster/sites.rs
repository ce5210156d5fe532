//! Site states (suspect, lost, returning), node loss and site revisions. See `drains.rs` for
//! drains.

use acd::agent::Presence;
use acd::command::{ClusterCommand, ContactCommand, Enqueue, SiteCommand};
use acd::config::{QueueConfig, ReturnMode, SiteConfig, SitePolicy};
use acd::event::OfferEnd;
use acd::explain::Rule;
use acd::ids::{NodeId, Revision};
use acd::rejection::Rejection;
use acd::reply::{Reply, Verdict};
use acd::time::Millis;

use crate::scene::*;

/// Creates a test centre with one queue, served by the agent Anna in Lviv.
fn anna_in_lviv() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s
}

fn set_return_mode(s: &mut Scene, site_name: &str, return_mode: ReturnMode) {
    let config = SiteConfig { return_mode, ..SiteConfig::new(site(site_name), label(site_name)) };
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
}

fn revision(s: &Scene, site_name: &str) -> Revision {
    s.centre.site(&site(site_name)).unwrap().revision
}

// -- Suspect --------------------------------------------------------------------------------------

#[test]
fn suspect_site_keeps_existing_offers_but_gets_no_more() {
    let mut s = anna_in_lviv();
    s.call("c1", "billing", "lviv");
    s.add_ready_agent("bohdan", "lviv", &[("billing", 1)]);
    s.suspect("lviv");
    assert_eq!(s.site_state("lviv"), "suspect");
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the offer remains valid");
    assert_eq!(*s.presence("bohdan"), Presence::Ready);
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "queued");
    s.connect("c1");
    s.complete("c1");
    assert_eq!(s.state("c2"), "queued");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    assert_eq!((s.site_state("lviv"), s.with("c2").as_deref()), ("active", Some("bohdan")));
}

#[test]
fn heartbeat_alone_does_not_restore_lost_site() {
    let mut s = anna_in_lviv();
    s.lose("lviv");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    s.suspect("lviv");
    assert_eq!(s.site_state("lviv"), "lost");
}

// -- Lost -----------------------------------------------------------------------------------------

#[test]
fn site_is_off_as_planned_once_drained_and_idle() {
    let is_planned = |s: &Scene| s.centre.site(&site("lviv")).unwrap().is_off_as_planned();
    let mut s = anna_in_lviv();
    s.lose("lviv");
    assert!(!is_planned(&s), "the site was not drained");
    let mut s = anna_in_lviv();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.drain("lviv");
    s.lose("lviv");
    assert!(!is_planned(&s), "Anna is in a call at the site");
    let mut s = anna_in_lviv();
    s.drain("lviv");
    assert!(!is_planned(&s), "the site is still up");
    s.lose("lviv");
    assert!(is_planned(&s));
    s.caught_up("lviv");
    assert!(!is_planned(&s), "the site is up again");
}

#[test]
fn offers_of_lost_site_are_requeued_immediately_in_order() {
    let mut s = anna_in_lviv();
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(1));
    s.call("c2", "billing", "kyiv");
    s.lose("lviv");
    assert_eq!((s.state("c1"), s.offer_ends("c1")), ("queued", vec![OfferEnd::AgentLost]));
    s.add_ready_agent("boris", "dnipro", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"), "before c2");
}

#[test]
fn agents_of_lost_site_become_unreachable_but_keep_conversations() {
    let mut s = anna_in_lviv();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.lose("lviv");
    assert!(matches!(s.presence("anna"), Presence::Unreachable { .. }));
    assert_eq!(s.state("c1"), "connected");
    s.log_in("anna", "kyiv");
    assert_eq!(*s.presence("anna"), Presence::Ready);
    s.complete("c1");
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.with("c2").as_deref(), Some("anna"), "the agent now works from Kyiv");
}

#[test]
fn site_loss_strands_contacts_only_without_another_stream() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.attach("edge-lviv", "lviv");
    s.attach("edge-dnipro", "dnipro");
    s.attach("edge-dnipro", "lviv");
    s.call("c1", "billing", "lviv");
    s.call("c2", "billing", "dnipro");
    s.lose("lviv");
    assert_eq!((s.state("c1"), s.state("c2")), ("stranded", "queued"));
    s.attach("edge-lviv", "kyiv");
    assert_eq!(s.reattach("edge-lviv", &["c1"]), [Verdict::Waiting]);
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn operator_can_declare_site_lost() {
    let mut s = anna_in_lviv();
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "lost");
    assert!(matches!(s.presence("anna"), Presence::Unreachable { .. }));
}

#[test]
fn declaring_already_lost_site_lost_requires_level_3() {
    for level in [2, 3] {
        let mut s = Scene::at_level(level);
        s.lose("lviv");
        let declare = SiteCommand::DeclareLost { site: site("lviv"), expected: None };
        match level {
            2 => assert_eq!(s.refused("olena", declare).code(), "wrong-site-state"),
            _ => assert!(matches!(s.apply_ok("olena", declare), Reply::Revised { .. })),
        }
        assert_eq!(s.site_state("lviv"), "lost");
    }
}

// -- Returning ------------------------------------------------------------------------------------

#[test]
fn returning_site_gets_remote_offers_only_after_hold_down() {
    let mut s = anna_in_lviv();
    s.lose("lviv");
    s.caught_up("lviv");
    assert_eq!(s.site_state("lviv"), "returning");
    s.log_in("anna", "lviv");
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(29_999));
    assert_eq!((s.site_state("lviv"), s.state("c1")), ("returning", "queued"));
    s.advance(Millis(1));
    assert_eq!((s.site_state("lviv"), s.with("c1").as_deref()), ("active", Some("anna")));
}

/// Creates a test centre in which the Lviv site has reconnected after a loss but awaits an
/// operator's return to service. The agent Anna has logged in there again.
fn lviv_returning(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    set_return_mode(&mut s, "lviv", ReturnMode::ByHand);
    s.lose("lviv");
    s.caught_up("lviv");
    s.log_in("anna", "lviv");
    s
}

#[test]
fn returning_site_serves_only_its_own_callers() {
    let mut s = lviv_returning(5);
    s.call("remote", "billing", "kyiv");
    s.call("local", "billing", "lviv");
    assert_eq!((s.state("remote"), s.with("local").as_deref()), ("queued", Some("anna")));
    s.connect("local");
    s.complete("local");
    let explained = s.centre.explain(&contact("remote")).unwrap();
    assert_eq!(explained.agents, [(agent("anna"), Rule::SiteOutOfService)]);

    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.with("remote").as_deref(), Some("anna"));
}

#[test]
fn callers_queued_during_outage_are_offered_on_return() {
    let mut s = anna_in_lviv();
    s.lose("lviv");
    s.call("c1", "billing", "lviv");
    s.log_in("anna", "lviv");
    assert_eq!(s.state("c1"), "queued");
    s.caught_up("lviv");
    assert_eq!((s.site_state("lviv"), s.with("c1").as_deref()), ("returning", Some("anna")));
}

#[test]
fn returning_site_gets_no_offers_while_suspect_or_draining() {
    let mut s = lviv_returning(5);
    s.suspect("lviv");
    s.call("c1", "billing", "lviv");
    assert_eq!(s.state("c1"), "queued");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    s.connect("c1");
    s.complete("c1");
    s.drain("lviv");
    s.call("c2", "billing", "lviv");
    assert_eq!(s.state("c2"), "queued");
}

#[test]
fn returning_site_transfers_its_callers_between_its_agents() {
    let mut s = lviv_returning(5);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.add_ready_agent("bohdan", "lviv", &[]);
    s.transfer("c1", to_agent("bohdan"));
    assert_eq!(s.with("c1").as_deref(), Some("bohdan"));
}

#[test]
fn returning_site_starts_serving_when_feature_level_is_raised() {
    let mut s = lviv_returning(4);
    s.call("remote", "billing", "kyiv");
    s.call("local", "billing", "lviv");
    assert_eq!(s.state("local"), "queued");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 5 });
    assert_eq!((s.state("remote"), s.with("local").as_deref()), ("queued", Some("anna")));
}

#[test]
fn manual_return_waits_for_operator() {
    let mut s = anna_in_lviv();
    set_return_mode(&mut s, "lviv", ReturnMode::ByHand);
    s.lose("lviv");
    let back = SiteCommand::Return { site: site("lviv"), expected: None };
    assert_eq!(s.refused("olena", back.clone()).code(), "wrong-site-state", "not caught up");
    s.caught_up("lviv");
    s.advance(Millis::hours(3));
    assert_eq!(s.site_state("lviv"), "returning");
    s.apply_ok("olena", back);
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn returning_site_can_be_lost_again() {
    let mut s = anna_in_lviv();
    s.lose("lviv");
    s.caught_up("lviv");
    s.lose("lviv");
    s.advance(Millis::minutes(1));
    assert_eq!(s.site_state("lviv"), "lost");
}

#[test]
fn operator_can_skip_hold_down() {
    let mut s = anna_in_lviv();
    s.lose("lviv");
    s.caught_up("lviv");
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "active");
}

// -- Nodes ----------------------------------------------------------------------------------------

#[test]
fn node_loss_affects_only_its_sessions_and_streams() {
    let mut s = anna_in_lviv();
    let reply = s.apply_ok("olena", SiteCommand::AddNode { site: site("lviv") });
    let Reply::NodeAdded { node } = reply else { panic!("{reply:?}") };
    s.put_agent(roster_entry("boris", "lviv", &[("billing", 1)]));
    s.apply_ok("boris", acd::command::AgentCommand::LogIn { agent: agent("boris"), node });
    s.set_ready("boris");
    s.apply_ok("node-1", ContactCommand::Attach { ingress: principal("edge-lviv"), node });
    s.call("c1", "billing", "lviv");
    s.call("c2", "billing", "kyiv");
    assert_eq!((s.with("c1"), s.with("c2")), (Some("anna".into()), Some("boris".into())));
    assert!(s.centre.has_connections(node));
    s.apply_ok("node-1", SiteCommand::NodeLost { node });
    assert!(!s.centre.has_connections(node));
    assert_eq!((s.site_state("lviv"), s.presence("anna")), ("active", &Presence::Ready));
    assert!(matches!(s.presence("boris"), Presence::Unreachable { .. }));
    assert_eq!((s.state("c1"), s.state("c2")), ("stranded", "offered"), "Anna is available for c2");
}

#[test]
fn node_ids_are_never_reused() {
    let mut s = Scene::new();
    assert_eq!(
        s.refused("olena", SiteCommand::RemoveNode { node: NodeId(3) }).code(),
        "not-permitted"
    );
    s.retire(NodeId(3));
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: NodeId(3) });
    let reply = s.apply_ok("olena", SiteCommand::AddNode { site: site("dnipro") });
    assert_eq!(reply, Reply::NodeAdded { node: NodeId(4) });
    let tick = acd::command::ClusterCommand::Tick;
    assert_eq!(
        s.refused("node-3", tick.clone()).code(),
        "not-permitted",
        "the node no longer has any permissions"
    );
    s.apply_ok("node-4", tick);
}

// -- Revisions ------------------------------------------------------------------------------------

#[test]
fn stale_site_revision_is_rejected() {
    let mut s = Scene::new();
    let planned = revision(&s, "lviv");
    set_return_mode(&mut s, "lviv", ReturnMode::ByHand);
    let actual = revision(&s, "lviv");
    let expected = Some(planned);
    let declare = SiteCommand::DeclareLost { site: site("lviv"), expected };
    let stale = Rejection::StaleRevision { id: "lviv".into(), expected: planned, actual };
    assert_eq!(s.refused("olena", declare), stale);
    let SiteCommand::Drain { site, deadline, expiry, callback, force, .. } = drain("lviv") else {
        unreachable!()
    };
    let drain = |expected| SiteCommand::Drain {
        site: site.clone(),
        deadline,
        expiry,
        callback,
        force,
        expected,
    };
    assert_eq!(s.refused("olena", drain(Some(planned))), stale);
    let reply = s.apply_ok("olena", drain(Some(actual)));
    assert_eq!(reply, Reply::Revised { revision: Revision(actual.0 + 1) });
}

#[test]
fn failure_detection_does_not_bump_site_revision() {
    let mut s = Scene::new();
    let planned = revision(&s, "lviv");
    s.suspect("lviv");
    s.lose("lviv");
    s.caught_up("lviv");
    assert_eq!(revision(&s, "lviv"), planned);
}

#[test]
fn suspect_site_does_not_change_local_first_routing() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig {
        site_policy: SitePolicy::LocalFirst { spill_after: seconds(60) },
        ..queue_config("billing")
    });
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.suspect("lviv");
    s.enqueue(Enqueue { preferred: Some(agent("anna")), ..call("c1", "billing") }, "kyiv");
    s.call("c2", "billing", "lviv");
    assert_eq!((s.state("c1"), s.state("c2")), ("queued", "queued"), "Boris is available");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the preference was retained");
    s.suspect("lviv");
    s.lose("lviv");
    let waits_elsewhere = [s.with("c1"), s.with("c2")].into_iter().flatten().next();
    assert_eq!(
        waits_elsewhere.as_deref(),
        Some("boris"),
        "a contact does not wait for an unreachable agent"
    );
}
