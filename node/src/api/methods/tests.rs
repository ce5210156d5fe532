//! Checks the access table against the `.proto` files and the intended permissions.

use std::collections::{BTreeMap, BTreeSet};

use acd::command::{ClusterCommand, Command, ConfigCommand, IdentityCommand, Submission};
use acd::ids::PrincipalId;
use acd::ids::SiteId;
use acd::roles::Role::{self, Agent, Ingress, Listener, Operator, Supervisor, Viewer};
use acd::roles::Roles;
use acd::scope::RoleLimit;
use acd::scope::Scope;
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::*;
use crate::api::auth::core_methods::check_stream_access;
use crate::api::auth::permissions::{
    AccessRule, ApiKeyUse, Effect, INGRESSES, READER_ROLES, SUPERVISORS, ScopePolicy, check_rule,
    scope_of,
};
use crate::api::discovery::descriptor::api_descriptor;
use crate::replica::ReplicaState;

/// The expected access table: each method with the roles that permit it. Nodes have the role
/// `node`.
const EXPECTED_TABLE: &str = include_str!("../../../../crates/test-support/permissions");

fn expected_access() -> BTreeMap<&'static str, Vec<&'static str>> {
    let lines = EXPECTED_TABLE.lines().filter_map(|line| {
        let mut fields = line.split_whitespace();
        Some((fields.next()?, fields.collect()))
    });
    lines.collect()
}

#[test]
fn every_method_allows_exactly_the_intended_roles() {
    let expected = expected_access();
    for method in api_descriptor().methods() {
        let needed =
            expected.get(&**method).unwrap_or_else(|| panic!("{method} has no permitted role"));
        let rule = find_method(method).unwrap_or_else(|| panic!("{method} has no rule")).rule;
        let mut callers: Vec<_> = Role::ALL.iter().map(|role| Some(*role)).collect();
        callers.push(None);
        for role in callers {
            let who = if role == Some(Role::Node) { "node-7" } else { "petro" };
            let who = PrincipalId::new(who).unwrap();
            let roles = role.map_or(Roles::NONE, |role| Roles::of(&[role]));
            let is_allowed = needed
                .iter()
                .any(|word| *word == "anybody" || role.is_some_and(|role| role.word() == *word));
            let verdict = check_rule(rule, &who, || roles);
            assert_eq!(verdict.is_ok(), is_allowed, "{method}, {role:?}: {verdict:?}");
        }
    }
}

#[test]
fn rules_and_methods_match_one_to_one() {
    let methods: BTreeSet<_> = api_descriptor().methods().iter().map(|m| &**m).collect();
    let ruled: BTreeSet<_> = all_methods().map(|method| method.path).collect();
    assert_eq!(ruled.len(), all_methods().count(), "a method has two rules");
    assert_eq!(ruled, methods);
    assert!(find_method("/quorumcall.api.v1.Contacts/Steal").is_none());
}

fn is_read_only(path: &str) -> bool {
    find_method(path).unwrap().effect == Effect::ReadOnly
}

fn init(admin: &PrincipalId) -> Command {
    Command::from(ClusterCommand::Init {
        cluster: Label::new("test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: admin.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    })
}

#[test]
fn scoped_callers_are_denied_only_centre_wide_methods() {
    let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
    let [olena, petro] = ["olena", "petro"].map(|who| PrincipalId::new(who).unwrap());
    let must = |command: Command| {
        state.apply(now, Submission::new(olena.clone(), command)).1.unwrap();
    };
    must(init(&olena));
    let (principal, expected) = (petro.clone(), None);
    let roles = Roles::of(&[Viewer, Supervisor, Operator, Ingress, Listener]);
    must(ConfigCommand::PutPrincipal { principal, roles, site: None, expected }.into());
    let before: Vec<_> =
        all_methods().map(|method| method.check_access(state.view().centre(), &petro)).collect();
    let (principal, sites) = (petro.clone(), vec![SiteId::new("kyiv").unwrap()]);
    let scope = Scope { sites, ..Scope::default() };
    must(ConfigCommand::PutScope { principal, scope, expected }.into());
    for (method, before) in all_methods().zip(before) {
        let is_allowed = method.check_access(state.view().centre(), &petro).is_ok();
        assert_eq!(
            is_allowed,
            before.is_ok() && method.scope != ScopePolicy::Denied,
            "{}",
            method.path
        );
    }
    let erased = check_stream_access(&state, &petro, "/quorumcall.api.v1.Reads/ListErasures");
    assert_eq!(erased, Ok(()), "ingresses delete the recordings");
}

#[test]
fn expired_group_roles_fail_closed() {
    let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
    let [olena, node, vira] = ["olena", "node-1", "vira"].map(|who| PrincipalId::new(who).unwrap());
    let must = |now: LogTime, who: &PrincipalId, command: Command| {
        state.apply(now, Submission::new(who.clone(), command)).1.unwrap();
    };
    must(now, &olena, init(&olena));
    let (principal, roles, until) =
        (vira.clone(), Roles::of(&[Viewer]), now.plus(Millis::minutes(1)));
    let scope = Scope { sites: vec![SiteId::new("kyiv").unwrap()], ..Scope::default() };
    let limits = vec![RoleLimit { roles, scope: scope.clone() }];
    must(now, &node, IdentityCommand::Vouch { principal, roles, limits, until }.into());
    let seen = || scope_of(state.view().centre(), &vira, READER_ROLES);
    assert_eq!(seen(), Ok(scope));
    let whole = check_stream_access(&state, &vira, "/quorumcall.api.v1.Reads/GetConfiguration");
    assert!(whole.is_err_and(|why| why.to_string().ends_with("vira is limited to a part of it")));
    must(until, &node, ClusterCommand::Tick.into());
    assert!(seen().is_err_and(|why| why.to_string().contains("vira has no roles")));
}

#[test]
fn read_only_methods_belong_to_read_only_services() {
    let methods = api_descriptor().methods().iter().filter(|method| is_read_only(method));
    let services: BTreeSet<_> = methods.filter_map(|method| method.split('/').nth(1)).collect();
    let expected = [
        "grpc.health.v1.Health",
        "grpc.reflection.v1.ServerReflection",
        "quorumcall.api.v1.Announcements",
        "quorumcall.api.v1.AutomaticBackups",
        "quorumcall.api.v1.Boards",
        "quorumcall.api.v1.Campaigns",
        "quorumcall.api.v1.Channels",
        "quorumcall.api.v1.DoNotCall",
        "quorumcall.api.v1.Exports",
        "quorumcall.api.v1.History",
        "quorumcall.api.v1.Identities",
        "quorumcall.api.v1.Inboxes",
        "quorumcall.api.v1.Incidents",
        "quorumcall.api.v1.Workforce",
        "quorumcall.api.v1.Islands",
        "quorumcall.api.v1.Ivr",
        "quorumcall.api.v1.Messages",
        "quorumcall.api.v1.PhonePins",
        "quorumcall.api.v1.Prompts",
        "quorumcall.api.v1.Quality",
        "quorumcall.api.v1.QueueHistory",
        "quorumcall.api.v1.Reads",
        "quorumcall.api.v1.Recordings",
        "quorumcall.api.v1.Restores",
        "quorumcall.api.v1.Scripts",
        "quorumcall.api.v1.Services",
        "quorumcall.api.v1.Watches",
    ];
    assert_eq!(services, BTreeSet::from(expected));
    assert!(!is_read_only("/quorumcall.api.v1.Identities/Issue"));
    assert!(!is_read_only("/quorumcall.api.v1.Islands/Begin"));
}

#[test]
fn denial_lists_required_and_held_roles() {
    let petro = PrincipalId::new("petro").unwrap();
    let refused = |rule, roles: &[Role]| {
        check_rule(rule, &petro, || Roles::of(roles)).unwrap_err().to_string()
    };
    assert_eq!(
        refused(INGRESSES, &[Viewer, Agent]),
        "takes one of the roles ingress, gateway; petro has viewer, agent"
    );
    assert_eq!(
        refused(SUPERVISORS, &[]),
        "takes the role supervisor; petro has no roles known to this node"
    );
    assert_eq!(refused(AccessRule::Nodes, &[Role::Node]), "is for nodes; petro is not a node");
}

#[test]
fn api_keys_only_read_enqueue_watch_announce_and_configure() {
    let taken = api_descriptor()
        .methods()
        .iter()
        .filter(|method| find_method(method).unwrap().api_keys != ApiKeyUse::Denied);
    let (administration, taken): (Vec<_>, Vec<_>) =
        taken.partition(|method| method.contains(".Administration/"));
    assert_eq!(administration, ["/quorumcall.api.v1.Administration/Configure"]);
    let mut services: Vec<_> =
        taken.into_iter().filter_map(|method| method.split('/').nth(1)).collect();
    services.sort_unstable();
    services.dedup();
    let expected = [
        "Announcements",
        "AutomaticBackups",
        "Campaigns",
        "Channels",
        "ContactUpdates",
        "Contacts",
        "DoNotCall",
        "History",
        "Inboxes",
        "Incidents",
        "Ivr",
        "Messages",
        "Prompts",
        "Quality",
        "QueueHistory",
        "Reads",
        "Recordings",
        "Scripts",
        "Services",
        "Voicemails",
        "Watches",
        "Workforce",
    ];
    let expected = expected.map(|name| format!("quorumcall.api.v1.{name}"));
    assert_eq!(services, expected);
}
