//! The access table: the roles that may call each method, and how it treats scoped callers.
//!
//! This is only the outermost check; the state machine authorises each command again in detail.

use std::borrow::Cow;

use acd::Centre;
use acd::ids::PrincipalId;
use acd::roles::Role::{
    self, Admin, Agent, Gateway, Ingress, Listener, Operator, Supervisor, Viewer, Wallboard,
};
use acd::roles::Roles;
use acd::scope::Scope;

use crate::identity::node_of;
use crate::replica::ReplicaState;

/// The callers that may use a method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccessRule {
    /// The method is for callers without a certificate, who may call no other method.
    Unauthenticated,
    /// Any caller with a cluster certificate.
    Authenticated,
    /// Only cluster nodes may call the method. The service itself verifies membership and disk
    /// incarnation on each call, because an uninitialised cluster already has members.
    Nodes,
    /// Any caller with one of these roles.
    AnyOf(&'static [Role]),
}

/// How a method treats callers scoped to certain teams, queues and sites ([`acd::scope`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScopePolicy {
    /// Scope is irrelevant: the method concerns only the caller's own data, or no contacts or
    /// agents.
    Irrelevant,
    /// The method submits commands, and the state machine rejects those that are out of scope.
    Commands,
    /// The response is filtered to the caller's scope.
    Filtered,
    /// The method is denied because it concerns the whole centre.
    Denied,
}

const INGRESSES: AccessRule = AccessRule::AnyOf(&[Ingress, Gateway]);
/// The roles that may start and end island mode for a site: ingresses, gateways, operators and
/// admins.
const ISLAND_CONTROLLERS: AccessRule = AccessRule::AnyOf(&[Ingress, Gateway, Operator, Admin]);
const DESKTOPS: AccessRule = AccessRule::AnyOf(&[Agent, Gateway]);
/// Roles that may read everything except the audit log.
pub(super) const READER_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
const READERS: AccessRule = AccessRule::AnyOf(READER_ROLES);
/// Roles that may read statistics and agent availability, including publicly visible wallboards.
pub(super) const STATS_READER_ROLES: &[Role] =
    &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
const STATS_READERS: AccessRule = AccessRule::AnyOf(STATS_READER_ROLES);
/// Roles that may read the audit log. Gateways are excluded.
pub(super) const AUDITOR_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin];
const AUDITORS: AccessRule = AccessRule::AnyOf(AUDITOR_ROLES);
const SUPERVISORS: AccessRule = AccessRule::AnyOf(&[Supervisor]);

const ACCESS_RULES: &[(&str, AccessRule, ScopePolicy)] = &[
    ("/grpc.health.v1.Health/Check", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    ("/grpc.health.v1.Health/List", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    ("/grpc.health.v1.Health/Watch", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    (
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        AccessRule::Authenticated,
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.Administration/Configure",
        AccessRule::AnyOf(&[Supervisor, Operator, Admin]),
        ScopePolicy::Commands,
    ),
    (
        "/quorumcall.api.v1.Administration/SteerSite",
        AccessRule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Commands,
    ),
    ("/quorumcall.api.v1.Administration/SteerAgent", SUPERVISORS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Administration/SteerContact", SUPERVISORS, ScopePolicy::Commands),
    (
        "/quorumcall.api.v1.Administration/PlayRecording",
        AccessRule::AnyOf(&[Listener]),
        ScopePolicy::Filtered,
    ),
    (
        "/quorumcall.api.v1.Administration/EraseCustomer",
        AccessRule::AnyOf(&[Admin]),
        ScopePolicy::Denied,
    ),
    (
        "/quorumcall.api.v1.Administration/SteerIdentity",
        AccessRule::AnyOf(&[Admin]),
        ScopePolicy::Commands,
    ),
    (
        "/quorumcall.api.v1.Administration/TransferLeader",
        AccessRule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Denied,
    ),
    (
        "/quorumcall.api.v1.Administration/FinalizeUpgrade",
        AccessRule::AnyOf(&[Admin]),
        ScopePolicy::Denied,
    ),
    (
        "/quorumcall.api.v1.Administration/AdvanceTime",
        AccessRule::AnyOf(&[Operator, Gateway]),
        ScopePolicy::Denied,
    ),
    ("/quorumcall.api.v1.Backups/Save", AccessRule::AnyOf(&[Admin]), ScopePolicy::Denied),
    (
        "/quorumcall.api.v1.Administration/SteerDrill",
        AccessRule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Commands,
    ),
    ("/quorumcall.api.v1.Boards/Follow", READERS, ScopePolicy::Filtered),
    (
        "/quorumcall.api.v1.Administration/SteerDuty",
        AccessRule::AnyOf(&[Supervisor, Operator, Admin]),
        ScopePolicy::Commands,
    ),
    // The state machine checks each command's role.
    ("/quorumcall.api.v1.Commands/Submit", AccessRule::Authenticated, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/Enqueue", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/HangUp", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/Bridged", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailed", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailedBecause", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/RequestCallback", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/WithdrawCallback", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/SetRecording", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/RecordCsat", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Desktop/Session", DESKTOPS, ScopePolicy::Irrelevant),
    (
        "/quorumcall.api.v1.GatewayCertificates/Renew",
        AccessRule::AnyOf(&[Gateway]),
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.GatewayCertificates/ReportHttps",
        AccessRule::AnyOf(&[Viewer, Gateway]),
        ScopePolicy::Irrelevant,
    ),
    ("/quorumcall.api.v1.History/GetScreen", STATS_READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.History/GetCurve", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.History/ListEvents", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Identities/Issue", AccessRule::AnyOf(&[Admin]), ScopePolicy::Denied),
    (
        "/quorumcall.api.v1.Identities/List",
        AccessRule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Denied,
    ),
    ("/quorumcall.api.v1.Ingress/Attach", INGRESSES, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Islands/GetIsland", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Islands/Begin", ISLAND_CONTROLLERS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Islands/End", ISLAND_CONTROLLERS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Joining/Join", AccessRule::Unauthenticated, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Reads/GetCluster", STATS_READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ListAudit", AUDITORS, ScopePolicy::Denied),
    ("/quorumcall.api.v1.Reads/ListQueues", STATS_READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ListAgents", STATS_READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/GetAgent", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ListContacts", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/GetContact", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ExplainContact", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/GetConfiguration", READERS, ScopePolicy::Denied),
    // Agents need the reason and disposition codes.
    (
        "/quorumcall.api.v1.Reads/GetRules",
        AccessRule::AnyOf(&[Viewer, Supervisor, Operator, Admin, Agent, Gateway]),
        ScopePolicy::Filtered,
    ),
    ("/quorumcall.api.v1.Reads/GetSiteImpact", READERS, ScopePolicy::Denied),
    ("/quorumcall.api.v1.Reads/GetOutcome", READERS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Reads/GetReport", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ListRecords", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Reads/ListAgentStates", READERS, ScopePolicy::Filtered),
    // Non-admins receive only recording references.
    (
        "/quorumcall.api.v1.Reads/ListErasures",
        AccessRule::AnyOf(&[Admin, Ingress, Gateway]),
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.Reads/ListWebhooks",
        AccessRule::AnyOf(&[Operator, Admin, Gateway]),
        ScopePolicy::Denied,
    ),
    ("/quorumcall.api.v1.Reads/GetDrill", READERS, ScopePolicy::Denied),
    ("/quorumcall.api.v1.Reads/ListDrills", READERS, ScopePolicy::Filtered),
    // The state machine also authorises the previewed commands.
    ("/quorumcall.api.v1.Reads/Preview", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Seat/GetCard", AccessRule::AnyOf(&[Agent]), ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Seat/GetDay", AccessRule::AnyOf(&[Agent]), ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Seat/GetNames", AccessRule::AnyOf(&[Agent]), ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Seat/GetReturned", AccessRule::AnyOf(&[Agent]), ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Seat/ListTargets", AccessRule::AnyOf(&[Agent]), ScopePolicy::Irrelevant),
    (
        "/quorumcall.api.v1.SignIn/WithPassword",
        AccessRule::AnyOf(&[Gateway]),
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.SignIn/WithInvitation",
        AccessRule::AnyOf(&[Gateway]),
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.SignIn/GetProvider",
        AccessRule::AnyOf(&[Gateway]),
        ScopePolicy::Irrelevant,
    ),
    (
        "/quorumcall.api.v1.SignIn/WithProvider",
        AccessRule::AnyOf(&[Gateway]),
        ScopePolicy::Irrelevant,
    ),
    ("/quorumcall.api.v1.SignIn/GetPerson", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.SignIn/SignOut", AccessRule::Authenticated, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Watches/Watch", READERS, ScopePolicy::Filtered),
    ("/quorumcall.api.v1.Work/Accept", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Decline", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Hold", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Retrieve", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/End", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Complete", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/SetDisposition", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Transfer", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Consult", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Conference", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Mute", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/Record", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/SetNotes", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/CallBackAt", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.api.v1.Work/EndConsult", DESKTOPS, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/Append", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/Vote", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/PreVote", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/TransferLeader", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/EndDrill", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/DrillService", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/InstallSnapshot", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/FetchAuthority", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/FetchRecords", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/FetchEvents", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/FetchScreens", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/Members", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/ReadIndex", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/HandOver", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/RaiseVersion", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/Probe", AccessRule::Nodes, ScopePolicy::Irrelevant),
    ("/quorumcall.peer.v1.Peer/Renew", AccessRule::Nodes, ScopePolicy::Irrelevant),
];

fn method_policy(path: &str) -> Option<(AccessRule, ScopePolicy)> {
    ACCESS_RULES.iter().find(|(method, ..)| *method == path).map(|(_, rule, limit)| (*rule, *limit))
}

/// Returns the access rule for a gRPC method path, or `None` if the method does not exist.
pub fn access_rule(path: &str) -> Option<AccessRule> {
    method_policy(path).map(|(rule, _)| rule)
}

/// Returns whether a method is read-only.
pub(super) fn is_read_only(path: &str) -> bool {
    const SERVICES: [&str; 4] = ["Boards", "History", "Reads", "Watches"];
    let method = path.strip_prefix("/quorumcall.api.v1.");
    let service = method.and_then(|method| method.split('/').next());
    path.starts_with("/grpc.")
        || service.is_some_and(|service| SERVICES.contains(&service))
        || matches!(method, Some("Identities/List" | "Islands/GetIsland"))
}

/// Returns whether a method is administrative. The audit log records such calls, and the node logs
/// denied attempts.
pub(super) fn is_administration(path: &str) -> bool {
    path.starts_with("/quorumcall.api.v1.Administration/")
        || path == "/quorumcall.api.v1.Backups/Save"
        || path == "/quorumcall.api.v1.Identities/Issue"
        || path == "/quorumcall.api.v1.Islands/Begin"
        || path == "/quorumcall.api.v1.Islands/End"
}

/// Returns whether a method stays available while a drill isolates the node: health checks, drill
/// supervision and island control.
pub(super) fn is_fence_exempt(path: &str) -> bool {
    path == "/quorumcall.peer.v1.Peer/EndDrill"
        || path == "/quorumcall.peer.v1.Peer/DrillService"
        || path.starts_with("/grpc.health.v1.Health/")
        || path.starts_with("/quorumcall.api.v1.Islands/")
}

/// Checks that a caller is still authorised for a stream that it opened with this method.
pub(super) fn check_stream_access(
    state: &ReplicaState,
    principal: &PrincipalId,
    path: &str,
) -> Result<(), String> {
    check_access(state.view().centre(), principal, path)
}

/// Checks that `principal` may call the gRPC method at `path`, using a state that is already
/// locked.
pub(super) fn check_access(
    centre: &Centre,
    principal: &PrincipalId,
    path: &str,
) -> Result<(), String> {
    let (rule, limit) =
        method_policy(path).ok_or_else(|| format!("{path} is not available on this node"))?;
    check_rule(rule, principal, || centre.roles_of(principal))?;
    let needed = match rule {
        AccessRule::AnyOf(needed) => needed,
        AccessRule::Unauthenticated | AccessRule::Authenticated | AccessRule::Nodes => &Role::ALL,
    };
    match limit {
        ScopePolicy::Denied if centre.limit_of(principal, Roles::of(needed)).is_some() => {
            Err(format!("is of the whole centre; {principal} is limited to a part of it"))
        }
        _ => Ok(()),
    }
}

/// Returns the caller's scope for operations that require one of the `needed` roles.
///
/// # Errors
///
/// Fails if the caller has none of the roles. Group roles, and their scopes, can expire during a
/// call.
pub(super) fn scope_of(
    centre: &Centre,
    principal: &PrincipalId,
    needed: &'static [Role],
) -> Result<Scope, String> {
    check_rule(AccessRule::AnyOf(needed), principal, || centre.roles_of(principal))?;
    let limit = centre.limit_of(principal, Roles::of(needed));
    Ok(limit.map(Cow::into_owned).unwrap_or_default())
}

/// Checks a caller against an access rule. The error lists the required roles and the roles held.
fn check_rule(
    rule: AccessRule,
    principal: &PrincipalId,
    roles: impl FnOnce() -> Roles,
) -> Result<(), String> {
    let (needed, held) = match rule {
        AccessRule::Unauthenticated | AccessRule::Authenticated => return Ok(()),
        AccessRule::Nodes if node_of(principal).is_some() => return Ok(()),
        AccessRule::Nodes => return Err(format!("is for nodes; {principal} is not a node")),
        AccessRule::AnyOf(needed) => (Roles::of(needed), roles()),
    };
    if held.any_of(needed) {
        return Ok(());
    }
    let plural = if needed.iter().count() > 1 { "one of the roles" } else { "the role" };
    let held =
        if held.is_empty() { "no roles known to this node".into() } else { held.to_string() };
    Err(format!("takes {plural} {needed}; {principal} has {held}"))
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use acd::command::{ClusterCommand, Command, ConfigCommand, IdentityCommand, Submission};
    use acd::ids::SiteId;
    use acd::scope::RoleLimit;
    use acd::text::Label;
    use acd::time::{LogTime, Millis};

    use super::*;
    use crate::api::descriptor::api_descriptor;

    /// The expected access table: each method with the roles that permit it. Nodes have the role
    /// `node`.
    const EXPECTED_TABLE: &str = include_str!("../../../crates/test-support/permissions");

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
            let rule = access_rule(method).unwrap_or_else(|| panic!("{method} has no rule"));
            let mut callers: Vec<_> = Role::ALL.iter().map(|role| Some(*role)).collect();
            callers.push(None);
            for role in callers {
                let who = if role == Some(Role::Node) { "node-7" } else { "petro" };
                let who = PrincipalId::new(who).unwrap();
                let roles = role.map_or(Roles::NONE, |role| Roles::of(&[role]));
                let is_allowed = needed.iter().any(|word| {
                    *word == "anybody" || role.is_some_and(|role| role.word() == *word)
                });
                let verdict = check_rule(rule, &who, || roles);
                assert_eq!(verdict.is_ok(), is_allowed, "{method}, {role:?}: {verdict:?}");
            }
        }
    }

    #[test]
    fn rules_and_methods_match_one_to_one() {
        let methods: BTreeSet<_> = api_descriptor().methods().iter().map(|m| &**m).collect();
        let ruled: BTreeSet<_> = ACCESS_RULES.iter().map(|(path, ..)| *path).collect();
        assert_eq!(ruled.len(), ACCESS_RULES.len(), "a method has two rules");
        assert_eq!(ruled, methods);
        assert_eq!(access_rule("/quorumcall.api.v1.Contacts/Steal"), None);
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
        let before: Vec<_> = ACCESS_RULES
            .iter()
            .map(|(path, ..)| check_stream_access(&state, &petro, path))
            .collect();
        let (principal, sites) = (petro.clone(), vec![SiteId::new("kyiv").unwrap()]);
        let scope = Scope { sites, ..Scope::default() };
        must(ConfigCommand::PutScope { principal, scope, expected }.into());
        for ((path, _, limit), before) in ACCESS_RULES.iter().zip(before) {
            let is_allowed = check_stream_access(&state, &petro, path).is_ok();
            assert_eq!(is_allowed, before.is_ok() && *limit != ScopePolicy::Denied, "{path}");
        }
        let erased = check_stream_access(&state, &petro, "/quorumcall.api.v1.Reads/ListErasures");
        assert_eq!(erased, Ok(()), "ingresses delete the recordings");
    }

    #[test]
    fn expired_group_roles_fail_closed() {
        let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
        let [olena, node, vira] =
            ["olena", "node-1", "vira"].map(|who| PrincipalId::new(who).unwrap());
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
        assert!(whole.is_err_and(|why| why.ends_with("vira is limited to a part of it")));
        must(until, &node, ClusterCommand::Tick.into());
        assert!(seen().is_err_and(|why| why.contains("vira has no roles")));
    }

    #[test]
    fn read_only_methods_belong_to_read_only_services() {
        let methods = api_descriptor().methods().iter().filter(|method| is_read_only(method));
        let services: BTreeSet<_> = methods.filter_map(|method| method.split('/').nth(1)).collect();
        let expected = [
            "grpc.health.v1.Health",
            "grpc.reflection.v1.ServerReflection",
            "quorumcall.api.v1.Boards",
            "quorumcall.api.v1.History",
            "quorumcall.api.v1.Identities",
            "quorumcall.api.v1.Islands",
            "quorumcall.api.v1.Reads",
            "quorumcall.api.v1.Watches",
        ];
        assert_eq!(services, BTreeSet::from(expected));
        assert!(!is_read_only("/quorumcall.api.v1.Identities/Issue"));
        assert!(!is_read_only("/quorumcall.api.v1.Islands/Begin"));
    }

    #[test]
    fn denial_lists_required_and_held_roles() {
        let petro = PrincipalId::new("petro").unwrap();
        let refused =
            |rule, roles: &[Role]| check_rule(rule, &petro, || Roles::of(roles)).unwrap_err();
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
}
