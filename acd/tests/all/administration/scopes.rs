//! Scoped permissions: what a principal limited to certain queues, teams or sites may manage.

use std::borrow::Cow;

use acd::codec::encode_submission;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, IdentityCommand, OperationsCommand,
    Request, Submission,
};
use acd::ids::{AlarmId, QueueId, RequestId, SiteId, TeamId};
use acd::roles::{Role, Roles};
use acd::scope::{RoleLimit, Scope};
use acd::time::{LogTime, Millis};

use crate::scene::*;

fn limit(who: &str, scope: Scope) -> ConfigCommand {
    ConfigCommand::PutScope { principal: principal(who), scope, expected: None }
}

fn queues(ids: &[&str]) -> Scope {
    let queues = ids.iter().map(|id| queue(id)).collect::<Vec<QueueId>>();
    Scope { queues, ..Scope::default() }
}

fn teams(ids: &[&str]) -> Scope {
    let teams = ids.iter().map(|id| team(id)).collect::<Vec<TeamId>>();
    Scope { teams, ..Scope::default() }
}

fn sites(ids: &[&str]) -> Scope {
    let sites = ids.iter().map(|id| site(id)).collect::<Vec<SiteId>>();
    Scope { sites, ..Scope::default() }
}

fn set_ready(id: &str) -> AgentCommand {
    AgentCommand::SetReady { agent: agent(id) }
}

/// Submits an identity provider's assertion for the user Vira. Each entry in `groups` grants her a
/// role that is restricted to a scope.
fn submit_assertion(s: &mut Scene, groups: &[(Role, Scope)]) {
    let roles = groups.iter().fold(Roles::NONE, |roles, (role, _)| roles.with(*role));
    let limit = |(role, scope): &(Role, Scope)| RoleLimit {
        roles: Roles::of(&[*role]),
        scope: scope.clone(),
    };
    let limits = groups.iter().map(limit).collect();
    let until = LogTime(s.now).plus(Millis::minutes(1));
    s.apply_ok(
        "node-1",
        IdentityCommand::Vouch { principal: principal("vira"), roles, limits, until },
    );
}

/// Creates a test centre in which the agent Anna serves `billing` in Kyiv, the agent Borys serves
/// `loans` in Lviv on the night team, and Vera is a supervisor.
fn scene() -> Scene {
    let mut s = Scene::new();
    for id in ["billing", "loans"] {
        s.put_queue(queue_config(id));
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("borys", "lviv", &[("loans", 1)]);
    let (agent, teams) = (agent("borys"), vec![team("night")]);
    s.apply_ok("olena", ConfigCommand::PutTeams { agent, teams, expected: None });
    s.grant("vera", &[Role::Supervisor], None);
    s
}

#[test]
fn supervisor_manages_only_agents_in_scope() {
    let mut s = scene();
    for (scope, within, beyond) in [
        (queues(&["billing"]), "anna", "borys"),
        (teams(&["night"]), "borys", "anna"),
        (sites(&["kyiv"]), "anna", "borys"),
    ] {
        s.apply_ok("olena", limit("vera", scope));
        s.apply_ok("vera", set_ready(within));
        assert_eq!(s.refused("vera", set_ready(beyond)).code(), "out-of-scope");
    }
    let both = Scope { queues: vec![queue("billing")], ..teams(&["night"]) };
    s.apply_ok("olena", limit("vera", both));
    s.apply_ok("vera", set_ready("anna"));
    s.apply_ok("vera", set_ready("borys"));
    s.apply_ok("olena", limit("vera", Scope::default()));
    s.apply_ok("vera", set_ready("anna"));
}

#[test]
fn agent_scope_follows_home_site() {
    let mut s = scene();
    s.log_in("anna", "dnipro");
    s.apply_ok("olena", limit("vera", sites(&["kyiv"])));
    s.apply_ok("vera", set_ready("anna"));
    s.apply_ok("olena", limit("vera", sites(&["dnipro"])));
    assert_eq!(s.refused("vera", set_ready("anna")).code(), "out-of-scope");
}

#[test]
fn supervisor_dismisses_closed_contacts_of_own_queues() {
    use acd::record::{Amended, Record};
    let mut s = scene();
    let dismiss = |name: &str, ids: &[&str]| ContactCommand::Dismiss {
        queue: queue(name),
        contacts: ids.iter().map(|id| contact(id)).collect(),
    };
    for (id, queue) in [("b1", "billing"), ("b2", "billing"), ("l1", "loans")] {
        s.call(id, queue, "kyiv");
    }
    s.hang_up("b1", "kyiv");
    s.hang_up("l1", "kyiv");
    s.apply_ok("olena", limit("vera", queues(&["billing"])));
    assert_eq!(s.refused("vera", dismiss("loans", &["l1"])).code(), "out-of-scope");
    assert_eq!(s.refused("vera", dismiss("billing", &["b1", "b2"])).code(), "wrong-state");
    assert_eq!(s.refused("vera", dismiss("billing", &[])).code(), "out-of-range");
    s.apply_ok("vera", dismiss("billing", &["b1"]));
    let dismissed = s.records.iter().filter_map(|record| match record {
        Record::Amendment(it) if it.what == Amended::Dismissed => Some(it.contact.as_str()),
        _ => None,
    });
    assert_eq!(dismissed.collect::<Vec<_>>(), ["b1"]);
}

#[test]
fn supervisor_manages_contacts_of_own_queues_and_agents() {
    let mut s = scene();
    let remove = |id: &str| ContactCommand::Remove { contact: contact(id) };
    let to = |id: &str, to: &str| ContactCommand::Move { contact: contact(id), to: queue(to) };
    for (id, queue) in [("b1", "billing"), ("b2", "billing"), ("l1", "loans"), ("l2", "loans")] {
        s.call(id, queue, "kyiv");
    }
    s.apply_ok("olena", limit("vera", queues(&["billing"])));
    assert_eq!(s.refused("vera", remove("l2")).code(), "out-of-scope");
    assert_eq!(s.refused("vera", to("b2", "loans")).code(), "out-of-scope");
    assert_eq!(s.refused("vera", remove("b9")).code(), "unknown");
    s.apply_ok("vera", remove("b2"));
    s.apply_ok("olena", limit("vera", teams(&["night"])));
    assert_eq!(
        s.refused("vera", remove("l2")).code(),
        "out-of-scope",
        "no agent has the contact yet"
    );
    // The contact is with Borys, who is in Vera's scope, so any rejection must have another cause.
    let refused = s.try_as("vera", remove("l1")).err();
    assert!(refused.is_none_or(|why| why.code() != "out-of-scope"));
}

#[test]
fn supervisor_cannot_move_agents_out_of_foreign_scope() {
    let mut s = scene();
    s.put_queue(queue_config("sales"));
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1), ("loans", 3)]));
    let serve = |ids: &[(&str, u32)], home: Option<&str>, duration| ConfigCommand::MoveAgent {
        agent: agent("anna"),
        queues: roster_entry("anna", "kyiv", ids).queues,
        home_site: home.map(site),
        duration,
        expected: None,
    };
    let an_hour = Some(Millis::hours(1));
    let both = Scope { sites: vec![site("lviv")], ..queues(&["billing", "sales"]) };
    s.apply_ok("olena", limit("vera", both));
    for duration in [an_hour, None] {
        for (ids, home) in [
            (&[("billing", 2)][..], None),
            (&[("billing", 2), ("loans", 9)], None),
            (&[("billing", 2), ("loans", 3)], Some("lviv")),
        ] {
            let refused = s.refused("vera", serve(ids, home, duration));
            assert_eq!(refused.code(), "out-of-scope", "{ids:?} {home:?}");
        }
        s.apply_ok("vera", serve(&[("sales", 2), ("loans", 3)], Some("kyiv"), duration));
    }
    // Another user has temporarily assigned Anna to loans at a different grade.
    s.apply_ok("olena", serve(&[("sales", 2), ("loans", 1)], None, an_hour));
    assert_eq!(s.refused("vera", serve(&[("loans", 3)], None, an_hour)).code(), "out-of-scope");
    s.apply_ok("vera", serve(&[("loans", 1)], None, an_hour));
    s.apply_ok("olena", limit("vera", sites(&["kyiv"])));
    s.apply_ok("vera", serve(&[], None, None));

    // Anna is assigned to Lviv for an hour. Lviv may reassign her temporarily, but not permanently.
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1), ("loans", 3)]));
    s.apply_ok("olena", serve(&[("billing", 1)], Some("lviv"), an_hour));
    s.apply_ok("olena", limit("vera", sites(&["lviv"])));
    s.apply_ok("vera", serve(&[], None, an_hour));
    assert_eq!(s.refused("vera", serve(&[], Some("lviv"), None)).code(), "out-of-scope");
}

#[test]
fn supervisor_can_recall_temporarily_moved_agents() {
    let mut s = scene();
    let lend = |ids: &[(&str, u32)], home: &str, duration| ConfigCommand::MoveAgent {
        agent: agent("anna"),
        queues: roster_entry("anna", "kyiv", ids).queues,
        home_site: Some(site(home)),
        duration,
        expected: None,
    };
    let an_hour = Some(Millis::hours(1));
    let back = || ConfigCommand::EndMove { agent: agent("anna"), expected: None };
    for scope in [queues(&["billing"]), sites(&["kyiv"])] {
        s.apply_ok("olena", limit("vera", scope.clone()));
        s.apply_ok("olena", lend(&[("loans", 1)], "lviv", an_hour));
        s.apply_ok("vera", set_ready("anna"));
        s.apply_ok("vera", back());
        s.apply_ok("olena", lend(&[("loans", 1)], "lviv", an_hour));
        s.apply_ok("vera", lend(&[("billing", 1)], "kyiv", None));
    }
    s.apply_ok("vera", lend(&[], "kyiv", an_hour));
    s.apply_ok("vera", lend(&[("billing", 1)], "kyiv", an_hour));
}

#[test]
fn retry_returns_first_reply_even_if_now_out_of_scope() {
    let mut s = scene();
    s.apply_ok("olena", limit("vera", queues(&["billing"])));
    let (queues, home_site) = (Vec::new(), None);
    let agent = agent("anna");
    let leave =
        ConfigCommand::MoveAgent { agent, queues, home_site, duration: None, expected: None };
    let issued_at = LogTime(s.now);
    let mut submit = |id| {
        let request = Some(Request { id: RequestId(id), issued_at, elevation: None });
        s.submit(Submission { request, ..Submission::new(principal("vera"), leave.clone().into()) })
    };
    let first = submit(1);
    assert!(first.is_ok(), "{first:?}");
    assert_eq!(submit(1), first);
    assert_eq!(submit(2).unwrap_err().code(), "out-of-scope");
}

#[test]
fn centre_wide_commands_require_unscoped_principal() {
    let mut s = scene();
    let until = LogTime(s.now + 60_000);
    let close = |id: &str| ConfigCommand::CloseQueue {
        queue: queue(id),
        until,
        flush: false,
        expected: None,
    };
    let serve = |ids: &[(&str, u32)]| ConfigCommand::MoveAgent {
        agent: agent("anna"),
        queues: roster_entry("anna", "kyiv", ids).queues,
        home_site: None,
        duration: None,
        expected: None,
    };
    s.grant("vera", &[Role::Supervisor, Role::Operator], None);
    s.apply_ok("olena", limit("vera", queues(&["billing"])));
    s.apply_ok("vera", close("billing"));
    s.apply_ok("vera", serve(&[("billing", 2)]));
    let alarm = AlarmId::new("site-lost:lviv").unwrap();
    let put = ConfigCommand::PutQueue { config: queue_config("billing"), expected: None };
    let put_agent = roster_entry("anna", "kyiv", &[]);
    let beyond: Vec<Command> = vec![
        close("loans").into(),
        serve(&[("billing", 1), ("loans", 1)]).into(),
        put.into(),
        ConfigCommand::PutAgent { config: put_agent, expected: None }.into(),
        drain("kyiv").into(),
        OperationsCommand::AcknowledgeAlarm { alarm }.into(),
    ];
    for command in beyond {
        assert_eq!(s.refused("vera", command.clone()).code(), "out-of-scope", "{command:?}");
    }
}

#[test]
fn scoped_client_enqueues_only_to_its_queues() {
    let mut s = scene();
    s.apply_ok("olena", limit("edge-kyiv", queues(&["billing"])));
    s.call("c1", "billing", "kyiv");
    let enqueue = ContactCommand::Enqueue(call("c2", "loans"));
    assert_eq!(s.refused("edge-kyiv", enqueue.clone()).code(), "out-of-scope");
    // The check also applies to the encoded form that nodes read from the log.
    let encoded = encode_submission(&Submission::new(principal("edge-kyiv"), enqueue.into()));
    s.index += 1;
    s.centre.begin(s.index, LogTime(s.now));
    let outcome = s.centre.execute_encoded(&encoded, &mut s.events);
    s.centre.end(&mut s.events);
    assert_eq!(outcome.unwrap_err().code(), "out-of-scope");
    s.hang_up("c1", "kyiv");
}

#[test]
fn scope_does_not_restrict_admins_or_agents_own_work() {
    let mut s = scene();
    assert_eq!(s.refused("olena", limit("olena", queues(&["billing"]))).code(), "invalid-config");
    s.apply_ok("olena", limit("vera", queues(&["billing"])));
    s.grant("vera", &[Role::Supervisor, Role::Admin], None);
    s.apply_ok("vera", set_ready("borys"));
    s.grant("vera", &[Role::Supervisor], None);
    assert_eq!(
        s.refused("vera", set_ready("borys")).code(),
        "out-of-scope",
        "the value is retained"
    );
    s.grant("anna", &[Role::Supervisor], None);
    s.apply_ok("olena", limit("anna", queues(&["loans"])));
    s.not_ready("anna", "lunch");
    s.set_ready("anna");
}

#[test]
fn role_scope_is_union_of_granting_groups() {
    let mut s = scene();
    let (viewer, supervisor) = (Role::Viewer, Role::Supervisor);
    submit_assertion(&mut s, &[(supervisor, sites(&["kyiv"]))]);
    s.apply_ok("vira", set_ready("anna"));
    assert_eq!(s.refused("vira", set_ready("borys")).code(), "out-of-scope");
    submit_assertion(&mut s, &[(supervisor, sites(&["kyiv"])), (supervisor, teams(&["night"]))]);
    s.apply_ok("vira", set_ready("anna"));
    s.apply_ok("vira", set_ready("borys"));
    // One group grants unscoped read access; another grants management of one team.
    submit_assertion(&mut s, &[(viewer, Scope::default()), (supervisor, teams(&["night"]))]);
    assert_eq!(s.refused("vira", set_ready("anna")).code(), "out-of-scope");
    let limit_of = |role| {
        let limit = s.centre.limit_of(&principal("vira"), Roles::of(&[role]));
        limit.map(Cow::into_owned)
    };
    assert_eq!(limit_of(viewer), None);
    assert_eq!(limit_of(supervisor), Some(teams(&["night"])));
    // A directly granted role is not limited by group scopes.
    s.grant("vira", &[supervisor], None);
    s.apply_ok("vira", set_ready("anna"));
}

#[test]
fn personal_scope_overrides_group_scopes() {
    let mut s = scene();
    s.grant("vira", &[], None);
    s.apply_ok("olena", limit("vira", queues(&["loans"])));
    for scope in [Scope::default(), sites(&["kyiv"])] {
        submit_assertion(&mut s, &[(Role::Supervisor, scope)]);
        s.apply_ok("vira", set_ready("borys"));
        assert_eq!(s.refused("vira", set_ready("anna")).code(), "out-of-scope");
    }
    submit_assertion(
        &mut s,
        &[(Role::Supervisor, sites(&["lviv"])), (Role::Admin, Scope::default())],
    );
    s.apply_ok("vira", set_ready("anna"));
}

#[test]
fn deleting_scoped_queue_does_not_lift_scope() {
    let mut s = scene();
    s.put_queue(queue_config("old"));
    assert_eq!(s.refused("olena", limit("vera", queues(&["none"]))).code(), "unknown");
    s.apply_ok("olena", limit("vera", queues(&["old"])));
    let (queue, successor) = (queue("old"), None);
    s.apply_ok("olena", ConfigCommand::DeleteQueue { queue, successor, expected: None });
    assert_eq!(s.refused("vera", set_ready("anna")).code(), "out-of-scope");
}
