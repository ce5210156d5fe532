//! Tests of single-node recovery after quorum loss or from a backup.

use acd::command::{ClusterCommand, ContactCommand, DrillCommand, IdentityCommand, SiteCommand};
use acd::drill::DrillPlan;
use acd::event::Event;
use acd::ids::NodeId;
use acd::limits::NUMBERS_LEFT_OUT;
use acd::members::TokenEnd;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::site::NodeRole;
use acd::text::Address;
use acd::time::{LogTime, Millis};
use acd::{Centre, FIRST_EPOCH};

use crate::scene::*;

pub fn recovered(epoch: u64, node: u64, at: &str) -> ClusterCommand {
    recovered_with_ca(epoch, node, at, false)
}

pub fn recovered_with_ca(epoch: u64, node: u64, at: &str, new_authority: bool) -> ClusterCommand {
    ClusterCommand::Recovered {
        epoch,
        node: NodeId(node),
        site: site(at),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 99,
        new_authority,
    }
}

fn token(hash: u128, at: &str) -> SiteCommand {
    let ttl = Millis::hours(1);
    SiteCommand::IssueToken { hash, site: site(at), role: NodeRole::Voter, ttl }
}

fn redeem(hash: u128) -> SiteCommand {
    let address = Address::new("lviv-9:7400").unwrap();
    SiteCommand::RedeemToken { hash, key: 5, incarnation: 77, address }
}

/// Creates a test centre with one queue, the agent Anna available in Lviv, and Kyiv's ingress
/// attached.
fn busy_scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.attach("edge-kyiv", "kyiv");
    s
}

#[test]
fn recovery_keeps_one_node_and_skips_node_ids() {
    let mut s = Scene::new();
    s.apply_ok("olena", token(1, "lviv"));
    let before = s.centre.members_revision();
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    let members: Vec<_> = s.centre.members().map(|(node, site)| (node.id.0, site)).collect();
    assert_eq!(members, [(1, &site("kyiv"))]);
    let node = s.centre.node(NodeId(1)).unwrap();
    let home = node.home.as_ref().unwrap();
    assert_eq!(
        (node.role, home.address.as_str(), home.incarnation),
        (NodeRole::Voter, "kyiv-1:7400", 99)
    );
    assert_eq!(s.centre.last_node(), 1_003);
    assert!(s.centre.members_revision() > before);
    // The open token is revoked, and a new token yields a node id that was never used.
    assert!(matches!(s.centre.tokens().next().unwrap().end, Some(TokenEnd::Revoked { .. })));
    assert_eq!(s.refused("node-1", redeem(1)), Rejection::TokenRevoked);
    s.apply_ok("olena", token(2, "lviv"));
    assert_eq!(s.apply_ok("node-1", redeem(2)), Reply::NodeAdded { node: NodeId(1_004) });
    assert_eq!(s.refused("node-2", ClusterCommand::Tick).code(), "not-permitted");
}

#[test]
fn recovery_disconnects_clients_and_keeps_queue_positions() {
    let mut s = busy_scene();
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "offered");
    s.call("c2", "billing", "kyiv");
    s.connect("c1");
    let arrival = s.contact("c2").place();
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    assert!(matches!(s.presence("anna"), acd::agent::Presence::Unreachable { .. }));
    assert_eq!(s.state("c1"), "connected", "the talk path may be up");
    assert_eq!(s.state("c2"), "stranded", "the contact's ingress has no stream to any node");
    assert_eq!(s.contact("c2").place(), arrival);
    s.centre.check_invariants().unwrap();
}

#[test]
fn restored_cluster_starts_with_new_node() {
    let mut s = Scene::new();
    let node = s.centre.node_to_begin_with();
    assert_eq!(node, NodeId(1_004));
    s.apply_ok("node-1004", recovered(7, 1_004, "odesa"));
    let members: Vec<_> = s.centre.members().map(|(node, site)| (node.id.0, site)).collect();
    assert_eq!(members, [(1_004, &site("odesa"))]);
    assert_eq!((s.centre.last_node(), s.site_state("odesa")), (1_004, "active"));
    s.apply_ok("node-1004", ClusterCommand::Tick);
}

#[test]
fn only_recovering_node_can_submit_recovery() {
    let mut s = Scene::new();
    let hash = s.state_hash();
    for (who, node) in [("node-1004", 1), ("node-1005", 1_005), ("olena", 1_004), ("node-9", 9)] {
        assert_eq!(s.refused(who, recovered(7, node, "kyiv")).code(), "not-permitted", "{who}");
    }
    assert_eq!(s.refused("node-1", recovered(7, 9, "kyiv")).code(), "unknown");
    let late = s.apply_entry(vec![
        acd::command::Submission::new(principal("node-1"), ClusterCommand::Tick.into()),
        acd::command::Submission::new(principal("node-1"), recovered(7, 1, "kyiv").into()),
    ]);
    assert_eq!(late[1], Err(Rejection::NotFirst));
    assert_eq!((s.state_hash(), s.centre.epoch()), (hash, FIRST_EPOCH));
}

#[test]
fn recovery_is_audited_and_changes_epoch_and_hash() {
    let (mut s, mut other) = (Scene::new(), Scene::new());
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    other.apply_ok("node-1", recovered(8, 1, "kyiv"));
    assert_eq!((s.centre.epoch(), other.centre.epoch()), (7, 8));
    assert_ne!(s.centre.state_hash(), other.centre.state_hash());
    let audit = s.audit();
    let entry = audit.last().unwrap();
    assert_eq!(
        (entry.principal.as_str(), &entry.refused, &entry.inverse),
        ("node-1", &None, &None)
    );
    // Repeating the command changes nothing.
    let hash = s.state_hash();
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    assert_eq!(s.state_hash(), hash);
}

#[test]
fn snapshot_preserves_epoch() {
    let mut s = Scene::new();
    s.centre.leave_out_numbers();
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let restored = Centre::restore(&bytes).unwrap();
    assert_eq!(restored.recovery(), s.centre.recovery());
    assert_eq!(restored.state_hash(), s.centre.state_hash());
}

#[test]
fn downtime_after_recovery_counts_as_gap() {
    let mut s = busy_scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    s.events.clear();
    // The node starts two days later. As leader it begins a term and records the downtime as a gap.
    s.now += Millis::days(2).0;
    s.apply_ok("node-1", ClusterCommand::TermStarted { leader: NodeId(1), gap: Millis::days(2) });
    assert!(matches!(s.presence("anna"), acd::agent::Presence::Unreachable { .. }));
    assert_eq!(s.state("c1"), "connected", "the call was not ended by a timeout");
    let lost = |event: &Event| matches!(event, Event::NodeLost { .. });
    assert!(!s.events.iter().any(lost));
    // Clients that reconnect can continue.
    s.log_in("anna", "kyiv");
    s.apply_ok(
        "node-1",
        ContactCommand::Attach { ingress: principal("edge-kyiv"), node: NodeId(1) },
    );
}

#[test]
fn revoked_principal_stays_revoked_under_a_new_ca() {
    for level in [5, 6] {
        let mut s = Scene::at_level(level);
        let revoke =
            IdentityCommand::Revoke { principal: principal("desk"), serial: None, expected: None };
        s.apply_ok("olena", revoke);
        s.apply_ok("node-1", recovered_with_ca(7, 1, "kyiv", true));
        assert_eq!(s.centre.is_revoked(&principal("desk")), level == 6);
        assert_eq!(s.centre.is_ca_replaced(), level == 6);
    }
}

#[test]
fn new_ca_invalidates_previously_listed_certificates() {
    for new_authority in [false, true] {
        let mut s = Scene::new();
        let (serial, expires) = (5, LogTime(s.centre.now().0 + 86_400_000));
        let subject = principal("olena");
        let issue = IdentityCommand::Issue {
            principal: subject.clone(),
            serial,
            expires,
            instead: true,
            expected: None,
        };
        s.apply_ok("olena", issue);
        assert!(!s.centre.admits(&subject, 6));
        s.apply_ok("node-1", recovered_with_ca(7, 1, "kyiv", new_authority));
        assert_eq!(s.centre.admits(&subject, 6), new_authority);
    }
}

#[test]
fn recovery_ends_running_drill() {
    // Recover during the simulated failure of the surviving site and of another site, and after the
    // failure while the drill is still open.
    for (site, passed, is_aborted) in [("kyiv", 1, true), ("lviv", 1, true), ("kyiv", 30, false)] {
        let mut s = busy_scene();
        s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
        let plan = DrillPlan { overload: true, ..drill_of(site) };
        s.apply_ok("olena", DrillCommand::Start { plan, expected: None });
        s.advance(seconds(passed));
        s.events.clear();
        s.apply_ok("node-1", recovered(7, 1, "kyiv"));
        let drill = s.centre.drills().last().unwrap();
        assert_eq!(drill.ended, Some(LogTime(s.now)), "{site}");
        assert!(s.centre.running_drill().is_none());
        let by = drill.aborted.as_ref().map(|aborted| (aborted.by.as_str(), aborted.why.as_str()));
        assert_eq!(by, is_aborted.then_some(("node-1", "the cluster began anew")));
        let told = |event: &Event| matches!(event, Event::DrillAborted { .. });
        assert_eq!(s.events.iter().any(told), is_aborted);
        assert!(s.events.iter().any(|event| matches!(event, Event::DrillEnded { .. })));
        s.centre.check_invariants().unwrap();
        // Nodes can join and leave again.
        s.apply_ok("olena", token(2, "lviv"));
        s.apply_ok("node-1", redeem(2));
    }
}

#[test]
fn recovery_removes_omitted_contacts_in_any_stage() {
    let stages: [fn(&mut Scene); 5] = [
        |_| {},
        |s| s.accept("c1"),
        |s| s.connect("c1"),
        |s| {
            s.connect("c1");
            s.hold("c1");
        },
        |s| {
            s.connect("c1");
            s.end("c1");
        },
    ];
    for reach in stages {
        let mut s = busy_scene();
        for id in ["c1", "c2", "c3"] {
            s.call(id, "billing", "kyiv");
        }
        reach(&mut s);
        s.centre.leave_out(|live| live.id.as_str() != "c3");
        s.centre.check_invariants().unwrap();
        assert_eq!((s.centre.counts().0, s.state("c3")), (1, "offered"));
        s.apply_ok("node-1", recovered(7, 1, "kyiv"));
        assert!(s.records.iter().all(|record| !matches!(record, acd::record::Record::Contact(_))));
    }
}

#[test]
fn offer_tokens_are_not_reused_after_recovery() {
    let mut s = busy_scene();
    s.call("c1", "billing", "kyiv");
    let known = s.token("c1").0;
    s.centre.leave_out_numbers();
    s.centre.check_invariants().unwrap();
    s.apply_ok("node-1", recovered(7, 1, "kyiv"));
    s.add_ready_agent("borys", "kyiv", &[("billing", 1)]);
    s.attach("edge-kyiv", "kyiv");
    s.call("c2", "billing", "kyiv");
    assert!(s.token("c2").0 > known + NUMBERS_LEFT_OUT);
}

#[test]
fn two_recoveries_of_one_state_issue_different_tokens() {
    let first_token = |level, epoch| {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("billing"));
        s.centre.leave_out_numbers();
        s.apply_ok("node-1", recovered(epoch, 1, "kyiv"));
        s.add_ready_agent("borys", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.token("c1").0
    };
    let epochs = [0x9e37_79b9_7f4a_7c15, u64::MAX];
    let [first, second] = epochs.map(|epoch| first_token(5, epoch));
    assert!(first.abs_diff(second) > NUMBERS_LEFT_OUT && first.max(second) < 1 << 41);
    let [first, second] = epochs.map(|epoch| first_token(4, epoch));
    assert_eq!(first, second, "feature level 4 is frozen");
}
