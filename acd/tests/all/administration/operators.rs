//! What local owners and the role `operator` may do, and from which feature level.

use acd::command::{Command, ConfigCommand, IdentityCommand, SiteCommand};
use acd::ids::NodeId;
use acd::level;
use acd::roles::Role::{Admin, Listener, Operator, Supervisor, Viewer};
use acd::roles::{Roles, owned_node, owner_principal};
use acd::scope::Scope;
use acd::site::NodeRole;

use crate::scene::*;

const OWNER: &str = "node-2-owner.lviv";

#[test]
fn owner_has_the_roles_that_its_node_implies() {
    let mut s = Scene::new();
    let node = Scene::node_of("lviv");
    assert_eq!(owner_principal(node, &site("lviv")), principal(OWNER));
    let all = Roles::of(&[Viewer, Supervisor, Operator, Admin, Listener]);
    for (role, roles) in [
        (NodeRole::Witness, all),
        (NodeRole::Learner, Roles::of(&[Viewer])),
        (NodeRole::Voter, all),
    ] {
        s.apply_ok("olena", SiteCommand::SetNodeRole { node, role, fewer: true, expected: None });
        assert_eq!(s.centre.roles_of(&principal(OWNER)), roles, "{role:?}");
    }
    s.apply_ok(OWNER, drain("dnipro"));
    assert_eq!(s.audit().last().unwrap().principal, principal(OWNER));

    for other in ["node-2-owner.kyiv", "node-02-owner.lviv", "node-9-owner.lviv", "node-2-owner"] {
        assert_eq!(s.centre.roles_of(&principal(other)), Roles::NONE, "{other}");
    }
    s.retire(node);
    s.apply_ok("node-1", SiteCommand::RemoveNode { node });
    assert_eq!(s.centre.roles_of(&principal(OWNER)), Roles::NONE);
}

#[test]
fn owner_cannot_be_revoked_or_configured() {
    let mut s = Scene::new();
    let (principal, roles) = (principal(OWNER), Roles::of(&[Viewer]));
    let revoke =
        IdentityCommand::Revoke { principal: principal.clone(), serial: None, expected: None };
    let put = ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None };
    for command in [Command::from(revoke), put.into()] {
        s.refused("olena", command);
    }
    s.apply_ok(OWNER, drain("dnipro"));
}

#[test]
fn owner_of_a_site_with_a_long_id_has_a_name() {
    let node = NodeId(u64::MAX);
    assert_eq!(owned_node(&owner_principal(node, &site(&"a".repeat(63)))), Some(node));
}

fn scene_with_operator(level: u32) -> (Scene, ConfigCommand) {
    let mut s = Scene::at_level(level);
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("claims"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.grant("noc", &[Operator], None);
    let queues = roster_entry("anna", "kyiv", &[("claims", 1)]).queues;
    let (agent, duration) = (agent("anna"), Some(seconds(600)));
    (s, ConfigCommand::MoveAgent { agent, queues, home_site: None, duration, expected: None })
}

#[test]
fn operator_moves_agents_and_undoes_that_within_its_scope() {
    let (mut s, to_claims) = scene_with_operator(level::OPERATOR_MOVES);
    s.apply_ok("noc", to_claims.clone());
    let undo = s.audit().last().unwrap().inverse.clone().unwrap();
    s.apply_ok("noc", *undo);
    assert!(s.centre.agent(&agent("anna")).unwrap().moved.is_none());

    let scope = Scope { sites: vec![site("lviv")], ..Scope::default() };
    let limit = ConfigCommand::PutScope { principal: principal("noc"), scope, expected: None };
    s.apply_ok("olena", limit);
    assert_eq!(s.refused("noc", to_claims).code(), "out-of-scope");
}

#[test]
fn earlier_level_has_neither_owners_nor_operator_moves() {
    let (mut s, to_claims) = scene_with_operator(level::OPERATOR_MOVES - 1);
    assert_eq!(s.refused("noc", to_claims).code(), "not-permitted");
    assert_eq!(s.refused(OWNER, drain("dnipro")).code(), "not-permitted");
}
