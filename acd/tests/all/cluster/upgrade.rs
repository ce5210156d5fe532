//! Feature levels: each feature is available from its level and absent before it.

use acd::Centre;
use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, ListenerPhone, Request,
    SiteCommand, Submission,
};
use acd::event::Event;
use acd::ids::{NodeId, RequestId, Revision};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::record::Outcome;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role;
use acd::scope::Scope;
use acd::site::NodeRole;
use acd::text::Address;
use acd::time::{LogTime, Millis};

use crate::scene::*;

fn init(level: Option<u32>) -> ClusterCommand {
    let (cluster, site, admin) = (label("test"), site("kyiv"), principal("olena"));
    ClusterCommand::Init { cluster, site, admin, replay: false, rules: level }
}

/// Creates a single-node cluster bootstrapped at the given feature level.
fn bootstrapped(level: Option<u32>) -> Scene {
    let mut s = Scene::blank();
    s.apply_ok("olena", init(level));
    s
}

fn raise(to: u32) -> ClusterCommand {
    ClusterCommand::RaiseVersion { to }
}

fn keep(node: u64) -> SiteCommand {
    SiteCommand::KeepNode { node: NodeId(node), expected: None }
}

#[test]
fn init_sets_feature_level() {
    assert_eq!(
        bootstrapped(None).centre.version(),
        1,
        "a log from before feature levels is at level 1"
    );
    assert_eq!(bootstrapped(Some(1)).centre.version(), 1);
    assert_eq!(bootstrapped(Some(2)).centre.version(), 2);
    assert_eq!(bootstrapped(None).centre.state_hash(), bootstrapped(Some(1)).centre.state_hash());
    let mut s = Scene::blank();
    assert_eq!(s.try_as("olena", init(Some(0))).unwrap_err().code(), "out-of-range");
    assert_eq!(s.centre.version(), 0);
    let next = CLUSTER_VERSION_MAX + 1;
    let s = bootstrapped(Some(next));
    assert!(s.events.contains(&Event::VersionUnknown { to: next }), "this binary must stop");
}

#[test]
fn level_rises_stepwise_and_outdated_replica_reports_it() {
    let mut s = bootstrapped(Some(CLUSTER_VERSION_MAX));
    let (now, next) = (CLUSTER_VERSION_MAX, CLUSTER_VERSION_MAX + 1);
    for to in [now, next + 1] {
        assert_eq!(s.refused("olena", raise(to)), Rejection::WrongVersion { now, next, to });
    }
    s.apply_ok("olena", raise(next));
    assert_eq!(s.centre.version(), next);
    assert!(s.events.contains(&Event::VersionRaised { to: next }));
    assert!(s.events.contains(&Event::VersionUnknown { to: next }));
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let refused = Centre::restore(&bytes).err().expect("refused");
    assert_eq!(refused, Rejection::RulesUnknown { version: next, known: now });
}

#[test]
fn command_of_later_level_has_no_side_effects() {
    let mut s = bootstrapped(None);
    let needs = Rejection::NeedsUpgrade { now: 1, needs: 2 };
    assert_eq!(s.refused("olena", keep(1)), needs);
    assert!(needs.to_string().contains("`quorumcall cluster finalize-upgrade`"), "{needs}");
    assert_eq!(s.refused("nobody", keep(1)), needs, "rejected for any principal");
    // The command is neither deduplicated nor audited, and does not count as the entry's first
    // command.
    let request = Some(Request { id: RequestId(7), issued_at: LogTime(s.now), elevation: None });
    let submission = Submission { request, ..Submission::new(principal("olena"), keep(1).into()) };
    let (before, events) = (s.centre.state_hash(), s.events.len());
    assert_eq!(s.submit(submission.clone()), Err(needs));
    assert_eq!((s.centre.state_hash(), s.events.len()), (before, events));
    let first = ClusterCommand::TermStarted { leader: NodeId(1), gap: Millis::ZERO };
    let first = Submission::new(principal("node-1"), first.into());
    let answers = s.apply_entry(vec![submission.clone(), first]);
    assert!(answers[0].is_err() && answers[1].is_ok(), "{answers:?}");
    // The same request succeeds once the feature level supports it.
    s.apply_ok("olena", raise(2));
    assert_eq!(s.submit(submission), Ok(Reply::Revised { revision: Revision(1) }));
}

#[test]
fn initialisation_is_checked_before_feature_level() {
    let mut s = Scene::blank();
    assert_eq!(s.try_as("olena", keep(1)), Err(Rejection::NotInitialised));
}

#[test]
fn cancelling_retirement_restores_node_role() {
    let mut s = Scene::new();
    s.apply_ok(
        "olena",
        SiteCommand::SetNodeRole {
            node: NodeId(3),
            role: NodeRole::Witness,
            fewer: false,
            expected: None,
        },
    );
    s.retire(NodeId(3));
    let inverse = s.audit().pop().unwrap().inverse.clone();
    assert_eq!(
        inverse.as_deref(),
        Some(&Command::from(keep(3))),
        "the audit log has the inverse command"
    );
    let before = s.centre.members_revision();
    let stale = SiteCommand::KeepNode { node: NodeId(3), expected: Some(Revision(1)) };
    assert_eq!(s.refused("olena", stale).code(), "stale-revision");
    let revision = Revision(before.0 + 1);
    assert_eq!(s.apply_ok("olena", keep(3)), Reply::Revised { revision });
    let node = s.centre.node(NodeId(3)).unwrap();
    assert_eq!((node.role, node.leaving), (NodeRole::Witness, false));
    let kept = Event::NodeRoleChanged { node: NodeId(3), role: NodeRole::Witness };
    assert_eq!(s.events.iter().filter(|event| **event == kept).count(), 2);
    // A no-op when repeated, and for a node that was never retiring.
    for node in [3, 2] {
        assert_eq!(s.apply_ok("olena", keep(node)), Reply::Revised { revision });
    }
    // A leader that has not yet seen the cancellation cannot remove the node.
    let remove = SiteCommand::RemoveNode { node: NodeId(3) };
    assert_eq!(s.refused("node-1", remove.clone()), Rejection::NodeStays { node: NodeId(3) });
    s.retire(NodeId(3));
    s.apply_ok("node-1", remove);
    assert_eq!(s.refused("olena", keep(3)).code(), "unknown", "the command comes too late");
}

#[test]
fn retirement_cannot_be_cancelled_after_replacement_joins() {
    let mut s = Scene::new();
    let join = |s: &mut Scene, hash| {
        let (site, ttl) = (site("lviv"), Millis::hours(1));
        s.apply_ok("olena", SiteCommand::IssueToken { hash, site, role: NodeRole::Voter, ttl });
        let address = Address::new("lviv-2:7400").unwrap();
        s.apply_ok(
            "node-1",
            SiteCommand::RedeemToken { hash, key: hash, incarnation: hash, address },
        )
    };
    assert_eq!(join(&mut s, 1), Reply::NodeAdded { node: NodeId(4) });
    s.retire(NodeId(4));
    assert_eq!(join(&mut s, 2), Reply::NodeAdded { node: NodeId(5) });
    assert_eq!(s.refused("olena", keep(4)), Rejection::AddressTaken { node: NodeId(5) });
}

#[test]
fn retirement_is_irreversible_at_level_1() {
    let mut s = bootstrapped(None);
    s.apply_ok("olena", SiteCommand::AddNode { site: site("kyiv") });
    s.apply_ok("olena", SiteCommand::AddNode { site: site("kyiv") });
    s.retire(NodeId(3));
    assert_eq!(s.audit().pop().unwrap().inverse, None);
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: NodeId(2) });
}

#[test]
fn recovery_raises_feature_level_to_support_it() {
    let mut s = bootstrapped(Some(1));
    let address = Address::new("kyiv-1:7400").unwrap();
    let (node, site) = (NodeId(1), site("kyiv"));
    let (epoch, incarnation, new_authority) = (7, 99, false);
    s.apply_ok(
        "node-1",
        ClusterCommand::Recovered { epoch, node, site, address, incarnation, new_authority },
    );
    assert_eq!(s.centre.version(), 2);
    assert!(s.events.contains(&Event::VersionRaised { to: 2 }));
}

#[test]
fn level_3_features_are_unavailable_at_level_2() {
    let mut s = bootstrapped(Some(2));
    s.grant("edge-kyiv", &[Role::Ingress], Some("kyiv"));
    s.put_queue(queue_config("billing"));
    let withdraw = |id: &str| ContactCommand::WithdrawCallback { contact: contact(id) };
    let callback = |id: &str| {
        let (contact, not_before) = (contact(id), None);
        ContactCommand::RequestCallback { contact, not_before }
    };
    for id in ["before", "over", "after"] {
        s.call(id, "billing", "kyiv");
    }
    s.apply_ok("edge-kyiv", callback("before"));
    let needs = Rejection::NeedsUpgrade { now: 2, needs: 3 };
    assert_eq!(s.refused("edge-kyiv", withdraw("before")), needs);
    s.hang_up("before", "kyiv");
    assert_eq!(s.record("before").outcome, Outcome::Abandoned);
    let (agent, phone) = (agent("anna"), Some(phone("201", "kyiv")));
    let put = ConfigCommand::PutPhone { agent: agent.clone(), phone, expected: None };
    assert_eq!(s.refused("olena", put), needs);
    let put = ConfigCommand::PutTeams { agent, teams: vec![team("night")], expected: None };
    assert_eq!(s.refused("olena", put), needs);
    let attributes = vec![label("account")];
    let put = ConfigCommand::PutCustomerAttributes { attributes, expected: None };
    assert_eq!(s.refused("olena", put), needs);
    let (principal, scope) = (principal("edge-kyiv"), Scope::default());
    let put = ConfigCommand::PutScope { principal, scope, expected: None };
    assert_eq!(s.refused("olena", put), needs);
    s.apply_ok("edge-kyiv", callback("over"));
    for id in ["over", "after"] {
        assert_eq!(s.contact(id).details, None, "no details are stored in the state");
    }

    s.apply_ok("olena", raise(3));
    s.hang_up("over", "kyiv");
    assert_eq!(s.state("over"), "queued", "the call that requested the callback spans the upgrade");
    s.apply_ok("edge-kyiv", callback("after"));
    s.hang_up("after", "kyiv");
    assert_eq!(s.state("after"), "queued");
    s.apply_ok("edge-kyiv", withdraw("after"));
}

#[test]
fn callbacks_requested_before_level_3_wait_while_closed() {
    let mut s = bootstrapped(Some(2));
    s.grant("edge-kyiv", &[Role::Ingress], Some("kyiv"));
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    let (id, not_before) = (contact("c1"), None);
    s.apply_ok("edge-kyiv", ContactCommand::RequestCallback { contact: id, not_before });
    let until = LogTime(s.now).plus(Millis::hours(1));
    let (queue, flush, expected) = (queue("billing"), false, None);
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush, expected });
    assert_eq!(s.state("c1"), "queued");
    s.apply_ok("olena", raise(3));
    assert_eq!(s.state("c1"), "scheduled");
    s.advance(Millis(Millis::hours(1).0 + 1));
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn consultations_do_not_count_towards_queue_length_from_level_3() {
    let mut s = bootstrapped(Some(2));
    s.grant("edge-kyiv", &[Role::Ingress], Some("kyiv"));
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("cust", "billing", "kyiv");
    s.connect("cust");
    s.consult("cust", "ask", to_queue("billing"));
    let length = |s: &Scene| s.centre.queue(&queue("billing")).unwrap().length();
    assert_eq!(length(&s), 1);
    s.apply_ok("olena", raise(3));
    assert_eq!(length(&s), 0);
    s.hang_up("ask", "kyiv");
    assert_eq!(length(&s), 0);
}

/// Tests a message that encodes two commands, one of which needs a higher feature level than the
/// cluster has. Only the supported command is executed, as on nodes of the previous release.
#[test]
fn newer_command_in_same_message_is_ignored_before_its_level() {
    let mut s = bootstrapped(Some(3));
    s.grant("edge-kyiv", &[Role::Ingress], Some("kyiv"));
    s.put_queue(queue_config("billing"));
    let encode = |command| encode_submission(&Submission::new(principal("edge-kyiv"), command));
    let call = Enqueue::new(contact("c1"), queue("billing"), Channel::Voice);
    let call = encode(ContactCommand::Enqueue(call).into());
    let (contact, phone) = (contact("c1"), phone("201", "kyiv"));
    let outcome = ListenerPhone::Busy;
    let later = encode(ContactCommand::ListenerCalled { contact, phone, outcome }.into());
    s.index += 1;
    s.centre.begin(s.index, LogTime(s.now));
    let needs = Rejection::NeedsUpgrade { now: 3, needs: 4 };
    assert_eq!(s.centre.execute_encoded(&later, &mut s.events), Err(needs));
    let both = s.centre.execute_encoded(&[call, later].concat(), &mut s.events);
    s.centre.end(&mut s.events);
    assert!(matches!(both, Ok(Reply::Enqueued { .. })), "{both:?}");
    assert_eq!(s.state("c1"), "queued");
}
