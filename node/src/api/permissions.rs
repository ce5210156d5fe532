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
use crate::replica::State;

/// The callers that may use a method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// Callers without a certificate, who may call no other method.
    Nameless,
    /// Any caller with a cluster certificate.
    Anybody,
    /// Nodes. The service itself verifies membership and disk incarnation on each call, because an
    /// uninitialised cluster already has members.
    Nodes,
    /// Any caller with one of these roles.
    AnyOf(&'static [Role]),
}

/// How a method treats callers scoped to certain teams, queues and sites ([`acd::scope`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScopePolicy {
    /// Scope is irrelevant: the method concerns only the caller's own data, or no contacts or
    /// agents.
    Own,
    /// The method submits commands, and the state machine rejects those that are out of scope.
    Commands,
    /// The response is filtered to the caller's scope.
    Within,
    /// The method is denied because it concerns the whole centre.
    Whole,
}

const INGRESSES: Rule = Rule::AnyOf(&[Ingress, Gateway]);
/// Gateways start and end island mode for their site; operators and admins can also do so.
const ISLAND_CONTROLLERS: Rule = Rule::AnyOf(&[Ingress, Gateway, Operator, Admin]);
const DESKTOPS: Rule = Rule::AnyOf(&[Agent, Gateway]);
/// Roles that may read everything except the audit log.
pub(super) const READER_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
const READERS: Rule = Rule::AnyOf(READER_ROLES);
/// Roles that may read statistics and agent availability, including publicly visible wallboards.
pub(super) const STATS_READER_ROLES: &[Role] =
    &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
const STATS_READERS: Rule = Rule::AnyOf(STATS_READER_ROLES);
/// Roles that may read the audit log. Gateways are excluded.
pub(super) const AUDITOR_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin];
const AUDITORS: Rule = Rule::AnyOf(AUDITOR_ROLES);
const SUPERVISORS: Rule = Rule::AnyOf(&[Supervisor]);

const ACCESS_RULES: &[(&str, Rule, ScopePolicy)] = &[
    ("/grpc.health.v1.Health/Check", Rule::Anybody, ScopePolicy::Own),
    ("/grpc.health.v1.Health/List", Rule::Anybody, ScopePolicy::Own),
    ("/grpc.health.v1.Health/Watch", Rule::Anybody, ScopePolicy::Own),
    ("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Rule::Anybody, ScopePolicy::Own),
    (
        "/quorumcall.api.v1.Administration/Configure",
        Rule::AnyOf(&[Supervisor, Operator, Admin]),
        ScopePolicy::Commands,
    ),
    (
        "/quorumcall.api.v1.Administration/SteerSite",
        Rule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Commands,
    ),
    ("/quorumcall.api.v1.Administration/SteerAgent", SUPERVISORS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Administration/SteerContact", SUPERVISORS, ScopePolicy::Commands),
    (
        "/quorumcall.api.v1.Administration/PlayRecording",
        Rule::AnyOf(&[Listener]),
        ScopePolicy::Within,
    ),
    ("/quorumcall.api.v1.Administration/EraseCustomer", Rule::AnyOf(&[Admin]), ScopePolicy::Whole),
    (
        "/quorumcall.api.v1.Administration/SteerIdentity",
        Rule::AnyOf(&[Admin]),
        ScopePolicy::Commands,
    ),
    (
        "/quorumcall.api.v1.Administration/TransferLeader",
        Rule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Whole,
    ),
    (
        "/quorumcall.api.v1.Administration/FinalizeUpgrade",
        Rule::AnyOf(&[Admin]),
        ScopePolicy::Whole,
    ),
    (
        "/quorumcall.api.v1.Administration/AdvanceTime",
        Rule::AnyOf(&[Operator, Gateway]),
        ScopePolicy::Whole,
    ),
    ("/quorumcall.api.v1.Backups/Save", Rule::AnyOf(&[Admin]), ScopePolicy::Whole),
    (
        "/quorumcall.api.v1.Administration/SteerDrill",
        Rule::AnyOf(&[Operator, Admin]),
        ScopePolicy::Commands,
    ),
    ("/quorumcall.api.v1.Boards/Follow", READERS, ScopePolicy::Within),
    (
        "/quorumcall.api.v1.Administration/SteerDuty",
        Rule::AnyOf(&[Supervisor, Operator, Admin]),
        ScopePolicy::Commands,
    ),
    // The state machine checks each command's role.
    ("/quorumcall.api.v1.Commands/Submit", Rule::Anybody, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/Enqueue", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/HangUp", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/Bridged", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailed", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailedBecause", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/RequestCallback", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/WithdrawCallback", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/SetRecording", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Contacts/RecordCsat", INGRESSES, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Desktop/Session", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.GatewayCertificates/Renew", Rule::AnyOf(&[Gateway]), ScopePolicy::Own),
    (
        "/quorumcall.api.v1.GatewayCertificates/ReportHttps",
        Rule::AnyOf(&[Viewer, Gateway]),
        ScopePolicy::Own,
    ),
    ("/quorumcall.api.v1.History/GetScreen", STATS_READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.History/GetCurve", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.History/ListEvents", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Identities/Issue", Rule::AnyOf(&[Admin]), ScopePolicy::Whole),
    ("/quorumcall.api.v1.Identities/List", Rule::AnyOf(&[Operator, Admin]), ScopePolicy::Whole),
    ("/quorumcall.api.v1.Ingress/Attach", INGRESSES, ScopePolicy::Own),
    ("/quorumcall.api.v1.Islands/GetIsland", Rule::Anybody, ScopePolicy::Own),
    ("/quorumcall.api.v1.Islands/Begin", ISLAND_CONTROLLERS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Islands/End", ISLAND_CONTROLLERS, ScopePolicy::Commands),
    ("/quorumcall.api.v1.Joining/Join", Rule::Nameless, ScopePolicy::Own),
    ("/quorumcall.api.v1.Reads/GetCluster", STATS_READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ListAudit", AUDITORS, ScopePolicy::Whole),
    ("/quorumcall.api.v1.Reads/ListQueues", STATS_READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ListAgents", STATS_READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/GetAgent", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ListContacts", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/GetContact", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ExplainContact", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/GetConfiguration", READERS, ScopePolicy::Whole),
    // Agents need the reason and disposition codes.
    (
        "/quorumcall.api.v1.Reads/GetRules",
        Rule::AnyOf(&[Viewer, Supervisor, Operator, Admin, Agent, Gateway]),
        ScopePolicy::Within,
    ),
    ("/quorumcall.api.v1.Reads/GetSiteImpact", READERS, ScopePolicy::Whole),
    ("/quorumcall.api.v1.Reads/GetOutcome", READERS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Reads/GetReport", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ListRecords", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Reads/ListAgentStates", READERS, ScopePolicy::Within),
    // Non-admins receive only recording references.
    (
        "/quorumcall.api.v1.Reads/ListErasures",
        Rule::AnyOf(&[Admin, Ingress, Gateway]),
        ScopePolicy::Own,
    ),
    (
        "/quorumcall.api.v1.Reads/ListWebhooks",
        Rule::AnyOf(&[Operator, Admin, Gateway]),
        ScopePolicy::Whole,
    ),
    ("/quorumcall.api.v1.Reads/GetDrill", READERS, ScopePolicy::Whole),
    ("/quorumcall.api.v1.Reads/ListDrills", READERS, ScopePolicy::Within),
    // The state machine also authorises the previewed commands.
    ("/quorumcall.api.v1.Reads/Preview", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Seat/GetCard", Rule::AnyOf(&[Agent]), ScopePolicy::Own),
    ("/quorumcall.api.v1.Seat/GetDay", Rule::AnyOf(&[Agent]), ScopePolicy::Own),
    ("/quorumcall.api.v1.Seat/GetNames", Rule::AnyOf(&[Agent]), ScopePolicy::Own),
    ("/quorumcall.api.v1.Seat/GetReturned", Rule::AnyOf(&[Agent]), ScopePolicy::Own),
    ("/quorumcall.api.v1.Seat/ListTargets", Rule::AnyOf(&[Agent]), ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/WithPassword", Rule::AnyOf(&[Gateway]), ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/WithInvitation", Rule::AnyOf(&[Gateway]), ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/GetProvider", Rule::AnyOf(&[Gateway]), ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/WithProvider", Rule::AnyOf(&[Gateway]), ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/GetPerson", Rule::Anybody, ScopePolicy::Own),
    ("/quorumcall.api.v1.SignIn/SignOut", Rule::Anybody, ScopePolicy::Own),
    ("/quorumcall.api.v1.Watches/Watch", READERS, ScopePolicy::Within),
    ("/quorumcall.api.v1.Work/Accept", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Decline", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Hold", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Retrieve", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/End", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Complete", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/SetDisposition", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Transfer", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Consult", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Conference", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Mute", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/Record", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/SetNotes", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/CallBackAt", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.api.v1.Work/EndConsult", DESKTOPS, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/Append", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/Vote", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/PreVote", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/TransferLeader", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/EndDrill", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/DrillService", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/InstallSnapshot", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/FetchAuthority", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/FetchRecords", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/FetchEvents", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/FetchScreens", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/Members", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/ReadIndex", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/HandOver", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/RaiseVersion", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/Probe", Rule::Nodes, ScopePolicy::Own),
    ("/quorumcall.peer.v1.Peer/Renew", Rule::Nodes, ScopePolicy::Own),
];

fn rules(path: &str) -> Option<(Rule, ScopePolicy)> {
    ACCESS_RULES.iter().find(|(known, ..)| *known == path).map(|(_, rule, limit)| (*rule, *limit))
}

/// Returns the rule for a method path, or `None` if the method does not exist.
pub fn rule(path: &str) -> Option<Rule> {
    rules(path).map(|(rule, _)| rule)
}

/// Returns whether a method is read-only.
pub(super) fn only_reads(path: &str) -> bool {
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
    state: &State,
    principal: &PrincipalId,
    path: &str,
) -> Result<(), String> {
    may(state.view().centre(), principal, path)
}

/// Like [`check_stream_access`], but uses a state that is already locked.
pub(super) fn may(centre: &Centre, principal: &PrincipalId, path: &str) -> Result<(), String> {
    let (rule, limit) =
        rules(path).ok_or_else(|| format!("{path} is not available on this node"))?;
    check(rule, principal, || centre.roles_of(principal))?;
    let needed = match rule {
        Rule::AnyOf(needed) => needed,
        Rule::Nameless | Rule::Anybody | Rule::Nodes => &Role::ALL,
    };
    match limit {
        ScopePolicy::Whole if centre.limit_of(principal, Roles::of(needed)).is_some() => {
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
    check(Rule::AnyOf(needed), principal, || centre.roles_of(principal))?;
    let limit = centre.limit_of(principal, Roles::of(needed));
    Ok(limit.map(Cow::into_owned).unwrap_or_default())
}

/// Checks a caller against a rule. The error lists the required and the held roles.
fn check(rule: Rule, who: &PrincipalId, roles: impl FnOnce() -> Roles) -> Result<(), String> {
    let (needed, held) = match rule {
        Rule::Nameless | Rule::Anybody => return Ok(()),
        Rule::Nodes if node_of(who).is_some() => return Ok(()),
        Rule::Nodes => return Err(format!("is for nodes; {who} is not a node")),
        Rule::AnyOf(needed) => (Roles::of(needed), roles()),
    };
    if held.any_of(needed) {
        return Ok(());
    }
    let plural = if needed.iter().count() > 1 { "one of the roles" } else { "the role" };
    let held =
        if held.is_empty() { "no roles known to this node".into() } else { held.to_string() };
    Err(format!("takes {plural} {needed}; {who} has {held}"))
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
    use crate::api::contract::contract;

    /// The expected access table: each method with the roles that permit it. Nodes have the role
    /// `node`.
    const MEANT: &str = include_str!("../../../test-support/permissions");

    fn meant() -> BTreeMap<&'static str, Vec<&'static str>> {
        let lines = MEANT.lines().filter_map(|line| {
            let mut words = line.split_whitespace();
            Some((words.next()?, words.collect()))
        });
        lines.collect()
    }

    #[test]
    fn every_method_allows_exactly_the_intended_roles() {
        let meant = meant();
        for method in contract().methods() {
            let needed =
                meant.get(&**method).unwrap_or_else(|| panic!("{method} has no permitted role"));
            let rule = rule(method).unwrap_or_else(|| panic!("{method} has no rule"));
            let mut callers: Vec<_> = Role::ALL.iter().map(|role| Some(*role)).collect();
            callers.push(None);
            for role in callers {
                let who = if role == Some(Role::Node) { "node-7" } else { "petro" };
                let who = PrincipalId::new(who).unwrap();
                let roles = role.map_or(Roles::NONE, |role| Roles::of(&[role]));
                let may = needed.iter().any(|word| {
                    *word == "anybody" || role.is_some_and(|role| role.word() == *word)
                });
                let verdict = check(rule, &who, || roles);
                assert_eq!(verdict.is_ok(), may, "{method}, {role:?}: {verdict:?}");
            }
        }
    }

    #[test]
    fn rules_and_methods_match_one_to_one() {
        let methods: BTreeSet<_> = contract().methods().iter().map(|m| &**m).collect();
        let ruled: BTreeSet<_> = ACCESS_RULES.iter().map(|(path, ..)| *path).collect();
        assert_eq!(ruled.len(), ACCESS_RULES.len(), "a method has two rules");
        assert_eq!(ruled, methods);
        assert_eq!(rule("/quorumcall.api.v1.Contacts/Steal"), None);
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
        let (state, now) = (State::alone(10), LogTime(1_795_420_800_000));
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
            let may = check_stream_access(&state, &petro, path).is_ok();
            assert_eq!(may, before.is_ok() && *limit != ScopePolicy::Whole, "{path}");
        }
        let erased = check_stream_access(&state, &petro, "/quorumcall.api.v1.Reads/ListErasures");
        assert_eq!(erased, Ok(()), "ingresses delete the recordings");
    }

    #[test]
    fn expired_group_roles_fail_closed() {
        let (state, now) = (State::alone(10), LogTime(1_795_420_800_000));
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
        let methods = contract().methods().iter().filter(|method| only_reads(method));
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
        assert!(!only_reads("/quorumcall.api.v1.Identities/Issue"));
        assert!(!only_reads("/quorumcall.api.v1.Islands/Begin"));
    }

    #[test]
    fn denial_lists_required_and_held_roles() {
        let petro = PrincipalId::new("petro").unwrap();
        let refused = |rule, roles: &[Role]| check(rule, &petro, || Roles::of(roles)).unwrap_err();
        assert_eq!(
            refused(INGRESSES, &[Viewer, Agent]),
            "takes one of the roles ingress, gateway; petro has viewer, agent"
        );
        assert_eq!(
            refused(SUPERVISORS, &[]),
            "takes the role supervisor; petro has no roles known to this node"
        );
        assert_eq!(refused(Rule::Nodes, &[Role::Node]), "is for nodes; petro is not a node");
    }
}
