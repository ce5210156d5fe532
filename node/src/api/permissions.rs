//! The access table: for each method the roles that may call it, and what it does for callers with a limit.
//!
//! The state machine checks each command once more, in detail: the table is only the outermost
//! check.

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
    /// Callers without a certificate. They may call nothing else.
    Nameless,
    /// Every caller with a certificate of the cluster.
    Anybody,
    /// Nodes. The service itself checks at each call that the node is a member with the disk it
    /// joined with, as a cluster that is not initialised has members already.
    Nodes,
    /// Every caller with one of these roles.
    AnyOf(&'static [Role]),
}

/// The behaviour of a method for callers who are limited to some teams, queues and sites ([`acd::scope`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Limit {
    /// Nothing: it is only about what is the caller's own, or says nothing of contacts and agents.
    Own,
    /// It sends commands. The state machine refuses those that are beyond the limit.
    Commands,
    /// It answers with what is within the limit.
    Within,
    /// It is refused: what it tells or does is of the whole centre.
    Whole,
}

const FRONT_ENDS: Rule = Rule::AnyOf(&[Ingress, Gateway]);
/// Gateways decide when their city serves its own callers; people can do it in their place.
const ISLANDERS: Rule = Rule::AnyOf(&[Ingress, Gateway, Operator, Admin]);
const DESKTOPS: Rule = Rule::AnyOf(&[Agent, Gateway]);
/// The roles that may read everything but the audit trail.
pub(super) const READING: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
const READERS: Rule = Rule::AnyOf(READING);
/// The roles that may read figures, and who is ready: also a screen before which anybody may stand.
pub(super) const COUNTING: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
const COUNTERS: Rule = Rule::AnyOf(COUNTING);
/// The audit trail is for people; gateways do not read it.
pub(super) const AUDITING: &[Role] = &[Viewer, Supervisor, Operator, Admin];
const AUDITORS: Rule = Rule::AnyOf(AUDITING);
const SUPERVISORS: Rule = Rule::AnyOf(&[Supervisor]);

const RULES: &[(&str, Rule, Limit)] = &[
    ("/grpc.health.v1.Health/Check", Rule::Anybody, Limit::Own),
    ("/grpc.health.v1.Health/List", Rule::Anybody, Limit::Own),
    ("/grpc.health.v1.Health/Watch", Rule::Anybody, Limit::Own),
    ("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Rule::Anybody, Limit::Own),
    (
        "/quorumcall.api.v1.Administration/Configure",
        Rule::AnyOf(&[Supervisor, Operator, Admin]),
        Limit::Commands,
    ),
    (
        "/quorumcall.api.v1.Administration/SteerSite",
        Rule::AnyOf(&[Operator, Admin]),
        Limit::Commands,
    ),
    ("/quorumcall.api.v1.Administration/SteerAgent", SUPERVISORS, Limit::Commands),
    ("/quorumcall.api.v1.Administration/SteerContact", SUPERVISORS, Limit::Commands),
    ("/quorumcall.api.v1.Administration/PlayRecording", Rule::AnyOf(&[Listener]), Limit::Within),
    ("/quorumcall.api.v1.Administration/EraseCustomer", Rule::AnyOf(&[Admin]), Limit::Whole),
    ("/quorumcall.api.v1.Administration/SteerIdentity", Rule::AnyOf(&[Admin]), Limit::Commands),
    (
        "/quorumcall.api.v1.Administration/TransferLeader",
        Rule::AnyOf(&[Operator, Admin]),
        Limit::Whole,
    ),
    ("/quorumcall.api.v1.Administration/FinalizeUpgrade", Rule::AnyOf(&[Admin]), Limit::Whole),
    (
        "/quorumcall.api.v1.Administration/AdvanceTime",
        Rule::AnyOf(&[Operator, Gateway]),
        Limit::Whole,
    ),
    ("/quorumcall.api.v1.Backups/Save", Rule::AnyOf(&[Admin]), Limit::Whole),
    (
        "/quorumcall.api.v1.Administration/SteerDrill",
        Rule::AnyOf(&[Operator, Admin]),
        Limit::Commands,
    ),
    ("/quorumcall.api.v1.Boards/Follow", READERS, Limit::Within),
    (
        "/quorumcall.api.v1.Administration/SteerDuty",
        Rule::AnyOf(&[Supervisor, Operator, Admin]),
        Limit::Commands,
    ),
    // The state machine checks each command's role.
    ("/quorumcall.api.v1.Commands/Submit", Rule::Anybody, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/Enqueue", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/HangUp", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/Bridged", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailed", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/BridgeFailedBecause", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/RequestCallback", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/WithdrawCallback", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/SetRecording", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Contacts/RecordCsat", FRONT_ENDS, Limit::Commands),
    ("/quorumcall.api.v1.Desktop/Session", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.GatewayCertificates/Renew", Rule::AnyOf(&[Gateway]), Limit::Own),
    (
        "/quorumcall.api.v1.GatewayCertificates/ReportHttps",
        Rule::AnyOf(&[Viewer, Gateway]),
        Limit::Own,
    ),
    ("/quorumcall.api.v1.History/GetScreen", COUNTERS, Limit::Within),
    ("/quorumcall.api.v1.History/GetCurve", READERS, Limit::Within),
    ("/quorumcall.api.v1.History/ListEvents", READERS, Limit::Within),
    ("/quorumcall.api.v1.Identities/Issue", Rule::AnyOf(&[Admin]), Limit::Whole),
    ("/quorumcall.api.v1.Identities/List", Rule::AnyOf(&[Operator, Admin]), Limit::Whole),
    ("/quorumcall.api.v1.Ingress/Attach", FRONT_ENDS, Limit::Own),
    ("/quorumcall.api.v1.Islands/GetIsland", Rule::Anybody, Limit::Own),
    ("/quorumcall.api.v1.Islands/Begin", ISLANDERS, Limit::Commands),
    ("/quorumcall.api.v1.Islands/End", ISLANDERS, Limit::Commands),
    ("/quorumcall.api.v1.Joining/Join", Rule::Nameless, Limit::Own),
    ("/quorumcall.api.v1.Reads/GetCluster", COUNTERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ListAudit", AUDITORS, Limit::Whole),
    ("/quorumcall.api.v1.Reads/ListQueues", COUNTERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ListAgents", COUNTERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/GetAgent", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ListContacts", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/GetContact", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ExplainContact", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/GetConfiguration", READERS, Limit::Whole),
    // Agents read the lists that they choose from.
    (
        "/quorumcall.api.v1.Reads/GetRules",
        Rule::AnyOf(&[Viewer, Supervisor, Operator, Admin, Agent, Gateway]),
        Limit::Within,
    ),
    ("/quorumcall.api.v1.Reads/GetSiteImpact", READERS, Limit::Whole),
    ("/quorumcall.api.v1.Reads/GetOutcome", READERS, Limit::Own),
    ("/quorumcall.api.v1.Reads/GetReport", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ListRecords", READERS, Limit::Within),
    ("/quorumcall.api.v1.Reads/ListAgentStates", READERS, Limit::Within),
    // Whoever is no admin gets references to recordings alone.
    ("/quorumcall.api.v1.Reads/ListErasures", Rule::AnyOf(&[Admin, Ingress, Gateway]), Limit::Own),
    (
        "/quorumcall.api.v1.Reads/ListWebhooks",
        Rule::AnyOf(&[Operator, Admin, Gateway]),
        Limit::Whole,
    ),
    ("/quorumcall.api.v1.Reads/GetDrill", READERS, Limit::Whole),
    ("/quorumcall.api.v1.Reads/ListDrills", READERS, Limit::Within),
    // The state machine checks who may do it, too.
    ("/quorumcall.api.v1.Reads/Preview", READERS, Limit::Within),
    ("/quorumcall.api.v1.Seat/GetCard", Rule::AnyOf(&[Agent]), Limit::Own),
    ("/quorumcall.api.v1.Seat/GetDay", Rule::AnyOf(&[Agent]), Limit::Own),
    ("/quorumcall.api.v1.Seat/GetNames", Rule::AnyOf(&[Agent]), Limit::Own),
    ("/quorumcall.api.v1.Seat/GetReturned", Rule::AnyOf(&[Agent]), Limit::Own),
    ("/quorumcall.api.v1.Seat/ListTargets", Rule::AnyOf(&[Agent]), Limit::Own),
    ("/quorumcall.api.v1.SignIn/WithPassword", Rule::AnyOf(&[Gateway]), Limit::Own),
    ("/quorumcall.api.v1.SignIn/WithInvitation", Rule::AnyOf(&[Gateway]), Limit::Own),
    ("/quorumcall.api.v1.SignIn/GetProvider", Rule::AnyOf(&[Gateway]), Limit::Own),
    ("/quorumcall.api.v1.SignIn/WithProvider", Rule::AnyOf(&[Gateway]), Limit::Own),
    ("/quorumcall.api.v1.SignIn/GetPerson", Rule::Anybody, Limit::Own),
    ("/quorumcall.api.v1.SignIn/SignOut", Rule::Anybody, Limit::Own),
    ("/quorumcall.api.v1.Watches/Watch", READERS, Limit::Within),
    ("/quorumcall.api.v1.Work/Accept", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Decline", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Hold", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Retrieve", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/End", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Complete", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/SetDisposition", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Transfer", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Consult", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Conference", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Mute", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/Record", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/SetNotes", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/CallBackAt", DESKTOPS, Limit::Own),
    ("/quorumcall.api.v1.Work/EndConsult", DESKTOPS, Limit::Own),
    ("/quorumcall.peer.v1.Peer/Append", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/Vote", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/PreVote", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/TransferLeader", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/EndDrill", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/DrillService", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/InstallSnapshot", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/FetchAuthority", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/FetchRecords", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/FetchEvents", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/FetchScreens", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/Members", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/ReadIndex", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/HandOver", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/RaiseVersion", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/Probe", Rule::Nodes, Limit::Own),
    ("/quorumcall.peer.v1.Peer/Renew", Rule::Nodes, Limit::Own),
];

fn rules(path: &str) -> Option<(Rule, Limit)> {
    RULES.iter().find(|(known, ..)| *known == path).map(|(_, rule, limit)| (*rule, *limit))
}

/// The rule for a method, by its path. None: the method does not exist.
pub fn rule(path: &str) -> Option<Rule> {
    rules(path).map(|(rule, _)| rule)
}

/// Whether a method changes nothing.
pub(super) fn only_reads(path: &str) -> bool {
    const SERVICES: [&str; 4] = ["Boards", "History", "Reads", "Watches"];
    let method = path.strip_prefix("/quorumcall.api.v1.");
    let service = method.and_then(|method| method.split('/').next());
    path.starts_with("/grpc.")
        || service.is_some_and(|service| SERVICES.contains(&service))
        || matches!(method, Some("Identities/List" | "Islands/GetIsland"))
}

/// Whether a method changes the contact centre or its cluster for people. The audit trail records
/// who did so; the node's log records refused attempts.
pub(super) fn is_administration(path: &str) -> bool {
    path.starts_with("/quorumcall.api.v1.Administration/")
        || path == "/quorumcall.api.v1.Backups/Save"
        || path == "/quorumcall.api.v1.Identities/Issue"
        || path == "/quorumcall.api.v1.Islands/Begin"
        || path == "/quorumcall.api.v1.Islands/End"
}

/// Calls that a node answers while a drill cuts it off: its health, the calls that supervise the drill, and what begins and ends an
/// island.
pub(super) fn passes_a_fence(path: &str) -> bool {
    path == "/quorumcall.peer.v1.Peer/EndDrill"
        || path == "/quorumcall.peer.v1.Peer/DrillService"
        || path.starts_with("/grpc.health.v1.Health/")
        || path.starts_with("/quorumcall.api.v1.Islands/")
}

/// Whether a caller may continue a stream that began as a call of this method.
pub(super) fn may_go_on(state: &State, principal: &PrincipalId, path: &str) -> Result<(), String> {
    may(state.view().centre(), principal, path)
}

/// Like [`may_go_on`], with a state that the caller holds already.
pub(super) fn may(centre: &Centre, principal: &PrincipalId, path: &str) -> Result<(), String> {
    let (rule, limit) = rules(path).ok_or_else(|| format!("there is no {path} here"))?;
    check(rule, principal, || centre.roles_of(principal))?;
    let needed = match rule {
        Rule::AnyOf(needed) => needed,
        Rule::Nameless | Rule::Anybody | Rule::Nodes => &Role::ALL,
    };
    match limit {
        Limit::Whole if centre.limit_of(principal, Roles::of(needed)).is_some() => {
            Err(format!("is of the whole centre; {principal} is limited to a part of it"))
        }
        _ => Ok(()),
    }
}

/// The limit of a caller for what needs one of these roles.
///
/// # Errors
///
/// The caller has none of them. Roles from groups can end during a call, and their limits with them.
pub(super) fn scope_of(
    centre: &Centre,
    principal: &PrincipalId,
    needed: &'static [Role],
) -> Result<Scope, String> {
    check(Rule::AnyOf(needed), principal, || centre.roles_of(principal))?;
    let limit = centre.limit_of(principal, Roles::of(needed));
    Ok(limit.map(Cow::into_owned).unwrap_or_default())
}

/// Checks a caller against a rule. The error names the roles that are needed and those that the
/// caller has.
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
        if held.is_empty() { "none that this node knows of".into() } else { held.to_string() };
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

    /// The intended table: each method with its roles, of which one is enough. A node has the role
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
    fn every_method_is_for_the_roles_it_was_meant_for_and_no_others() {
        let meant = meant();
        for method in contract().methods() {
            let needed = meant.get(&**method).unwrap_or_else(|| panic!("{method} is for nobody"));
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
    fn every_rule_is_about_a_method_and_each_has_one() {
        let methods: BTreeSet<_> = contract().methods().iter().map(|m| &**m).collect();
        let ruled: BTreeSet<_> = RULES.iter().map(|(path, ..)| *path).collect();
        assert_eq!(ruled.len(), RULES.len(), "a method has two rules");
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
    fn callers_with_a_limit_are_refused_what_is_of_the_whole_centre_and_nothing_else() {
        let (state, now) = (State::alone(10), LogTime(1_795_420_800_000));
        let [olena, petro] = ["olena", "petro"].map(|who| PrincipalId::new(who).unwrap());
        let must = |command: Command| {
            state.apply(now, Submission::new(olena.clone(), command)).1.unwrap();
        };
        must(init(&olena));
        let (principal, expected) = (petro.clone(), None);
        let roles = Roles::of(&[Viewer, Supervisor, Operator, Ingress, Listener]);
        must(ConfigCommand::PutPrincipal { principal, roles, site: None, expected }.into());
        let before: Vec<_> =
            RULES.iter().map(|(path, ..)| may_go_on(&state, &petro, path)).collect();
        let (principal, sites) = (petro.clone(), vec![SiteId::new("kyiv").unwrap()]);
        let scope = Scope { sites, ..Scope::default() };
        must(ConfigCommand::PutScope { principal, scope, expected }.into());
        for ((path, _, limit), before) in RULES.iter().zip(before) {
            let may = may_go_on(&state, &petro, path).is_ok();
            assert_eq!(may, before.is_ok() && *limit != Limit::Whole, "{path}");
        }
        let erased = may_go_on(&state, &petro, "/quorumcall.api.v1.Reads/ListErasures");
        assert_eq!(erased, Ok(()), "front ends delete the recordings");
    }

    #[test]
    fn whoever_has_lost_the_roles_of_their_groups_sees_nothing_and_not_everything() {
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
        let seen = || scope_of(state.view().centre(), &vira, READING);
        assert_eq!(seen(), Ok(scope));
        let whole = may_go_on(&state, &vira, "/quorumcall.api.v1.Reads/GetConfiguration");
        assert!(whole.is_err_and(|why| why.ends_with("vira is limited to a part of it")));
        must(until, &node, ClusterCommand::Tick.into());
        assert!(seen().is_err_and(|why| why.contains("vira has none")));
    }

    #[test]
    fn whoever_only_looks_calls_no_method_that_changes_something() {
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
    fn whoever_is_refused_is_told_what_it_takes_and_what_they_have() {
        let petro = PrincipalId::new("petro").unwrap();
        let refused = |rule, roles: &[Role]| check(rule, &petro, || Roles::of(roles)).unwrap_err();
        assert_eq!(
            refused(FRONT_ENDS, &[Viewer, Agent]),
            "takes one of the roles ingress, gateway; petro has viewer, agent"
        );
        assert_eq!(
            refused(SUPERVISORS, &[]),
            "takes the role supervisor; petro has none that this node knows of"
        );
        assert_eq!(refused(Rule::Nodes, &[Role::Node]), "is for nodes; petro is not a node");
    }
}
