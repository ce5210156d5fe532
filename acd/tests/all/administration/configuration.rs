//! Tests of configuration: revisions, deletion of objects in use, successors and undo.

use acd::command::{Command, ConfigCommand, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, Calendar, Interval, Overflow, QueueConfig, Settings, SitePolicy,
    SkillLevel, Step,
};
use acd::event::{ContactEvent, Event, ObjectKind, OverflowCause};
use acd::ids::{CalendarId, Revision};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::time::{LogTime, Millis};

use crate::scene::*;

fn office() -> CalendarId {
    CalendarId::new("office").unwrap()
}

fn calendar(hours: u64) -> Calendar {
    let (start, end) = (LogTime(MORNING_MS), LogTime(MORNING_MS).plus(Millis::hours(hours)));
    let covers_until = LogTime(MORNING_MS).plus(Millis::days(400));
    Calendar {
        id: office(),
        name: label("office"),
        open: vec![Interval { start, end }],
        covers_until,
    }
}

/// Creates a test centre with the queues `billing` and `loans`, a skill, a calendar and the agent
/// Anna. The configuration of `billing` refers to the skill, the calendar, a site and `loans`.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_skill("french");
    s.apply_ok("olena", ConfigCommand::PutCalendar { config: calendar(9), expected: None });
    s.put_queue(queue_config("loans"));
    s.put_queue(QueueConfig {
        steps: vec![Step {
            skills: requires(&[("french", 3)]),
            sites: vec![site("lviv")],
            extra_queues: vec![queue("loans")],
            ..step_at(0)
        }],
        overflow: Overflow::Queue(queue("loans")),
        calendar: Some(office()),
        ..queue_config("billing")
    });
    let skills = vec![(skill("french"), SkillLevel::new(5).unwrap())];
    s.add_ready_agent_with(AgentConfig { skills, ..roster_entry("anna", "kyiv", &[("loans", 1)]) });
    s
}

fn delete_queue(id: &str, successor: Option<&str>) -> ConfigCommand {
    let successor = successor.map(queue);
    ConfigCommand::DeleteQueue { queue: queue(id), successor, expected: None }
}

// -- Revisions ------------------------------------------------------------------------------------

/// Returns the last revision that a configuration event reported for the object with this `kind`
/// and `id`, if any.
fn emitted_revision(s: &Scene, kind: ObjectKind, id: &str) -> Option<Revision> {
    let of = |event: &Event| match event {
        Event::Config { kind: k, id: i, revision } if *k == kind && i == id => *revision,
        _ => None,
    };
    s.events.iter().rev().find_map(of)
}

#[test]
fn revision_is_emitted_for_commands_and_timers() {
    let mut s = scene();
    let close = |s: &mut Scene| {
        let (queue, until) = (queue("loans"), LogTime(s.now + 60_000));
        s.apply_ok(
            "olena",
            ConfigCommand::CloseQueue { queue, until, flush: false, expected: None },
        )
    };
    let check = |s: &Scene, reply: Option<Reply>| {
        let is = s.centre.queue(&queue("loans")).unwrap().revision;
        assert_eq!(emitted_revision(s, ObjectKind::Queue, "loans"), Some(is));
        assert!(reply.is_none_or(|reply| reply == Reply::Revised { revision: is }));
    };
    let reply = close(&mut s);
    check(&s, Some(reply));
    let reply =
        s.apply_ok("olena", ConfigCommand::ReopenQueue { queue: queue("loans"), expected: None });
    check(&s, Some(reply));
    close(&mut s);
    s.advance(seconds(60));
    assert_eq!(s.centre.queue(&queue("loans")).unwrap().closure, None);
    check(&s, None);

    let to_billing = |s: &mut Scene| {
        let queues = vec![Assignment { queue: queue("billing"), grade: grade(1) }];
        let (agent, duration) = (agent("anna"), Some(seconds(60)));
        let home_site = None;
        let expected = None;
        s.apply_ok(
            "olena",
            ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected },
        )
    };
    let check = |s: &Scene| {
        let is = s.centre.agent(&agent("anna")).unwrap();
        assert!(is.moved.is_none());
        assert_eq!(emitted_revision(s, ObjectKind::Agent, "anna"), Some(is.revision));
    };
    to_billing(&mut s);
    s.apply_ok("olena", ConfigCommand::EndMove { agent: agent("anna"), expected: None });
    check(&s);
    to_billing(&mut s);
    s.advance(seconds(60));
    check(&s);

    for command in [drain("lviv"), SiteCommand::Return { site: site("lviv"), expected: None }] {
        let reply = s.apply_ok("olena", command);
        let is = s.centre.site(&site("lviv")).unwrap().revision;
        assert_eq!(reply, Reply::Revised { revision: is });
        assert_eq!(emitted_revision(&s, ObjectKind::Site, "lviv"), Some(is));
    }
}

#[test]
fn change_increments_revision_and_stale_one_is_rejected() {
    let mut s = Scene::new();
    let put = |expected: Option<u64>| ConfigCommand::PutQueue {
        config: queue_config("billing"),
        expected: expected.map(Revision),
    };
    let revised = |n| Reply::Revised { revision: Revision(n) };
    assert_eq!(
        s.apply_ok("olena", put(Some(0))),
        revised(1),
        "revision 0 requires that the object does not exist"
    );
    let (expected, actual) = (Revision(0), Revision(1));
    let stale = Rejection::StaleRevision { id: "billing".into(), expected, actual };
    assert_eq!(s.refused("olena", put(Some(0))), stale);
    assert_eq!(s.apply_ok("olena", put(Some(1))), revised(2));
    assert_eq!(
        s.apply_ok("olena", put(None)),
        revised(3),
        "an unconditional put accepts any revision"
    );
    assert_eq!(s.refused("olena", put(Some(2))).code(), "stale-revision");
}

#[test]
fn every_kind_of_object_has_revisions() {
    let mut s = scene();
    let expected = Some(Revision(77));
    let put_principal = ConfigCommand::PutPrincipal {
        principal: principal("desk"),
        roles: Roles::of(&[Role::Gateway]),
        site: None,
        expected,
    };
    let stale: Vec<Command> = vec![
        ConfigCommand::PutQueue { config: queue_config("loans"), expected }.into(),
        ConfigCommand::DeleteQueue { queue: queue("loans"), successor: None, expected }.into(),
        ConfigCommand::ReopenQueue { queue: queue("loans"), expected }.into(),
        ConfigCommand::PutCalendar { config: calendar(1), expected }.into(),
        ConfigCommand::DeleteCalendar { calendar: office(), expected }.into(),
        ConfigCommand::PutSkill { skill: skill("french"), name: label("x"), expected }.into(),
        ConfigCommand::DeleteSkill { skill: skill("french"), expected }.into(),
        ConfigCommand::PutAgent { config: roster_entry("anna", "kyiv", &[]), expected }.into(),
        ConfigCommand::DeleteAgent { agent: agent("anna"), expected }.into(),
        ConfigCommand::EndMove { agent: agent("anna"), expected }.into(),
        put_principal.into(),
        ConfigCommand::DeletePrincipal { principal: principal("desk"), expected }.into(),
        ConfigCommand::PutSettings { settings: Settings::default(), expected }.into(),
        SiteCommand::Delete { site: site("lviv"), expected }.into(),
        SiteCommand::CancelDrain { site: site("lviv"), expected }.into(),
    ];
    for command in stale {
        let code = s.refused("olena", command.clone()).code().to_string();
        // A site that is not draining has no drain to cancel, regardless of the revision.
        let expected = match &command {
            Command::Site(SiteCommand::CancelDrain { .. }) => "wrong-site-state",
            _ => "stale-revision",
        };
        assert_eq!(code, expected, "{command:?}");
    }
}

// -- Deletion -------------------------------------------------------------------------------------

#[test]
fn deleting_object_in_use_fails_and_names_referrer() {
    let mut s = scene();
    s.apply_ok(
        "olena",
        ConfigCommand::CloseQueue {
            queue: queue("loans"),
            until: LogTime(s.now + 1),
            flush: false,
            expected: None,
        },
    );
    s.advance(Millis(1));
    let expected = None;
    for (command, user) in [
        (Command::from(delete_queue("loans", None)), "agent anna"),
        (ConfigCommand::DeleteSkill { skill: skill("french"), expected }.into(), "agent anna"),
        (ConfigCommand::DeleteCalendar { calendar: office(), expected }.into(), "queue billing"),
        (SiteCommand::Delete { site: site("lviv"), expected }.into(), "node 2"),
    ] {
        match s.refused("olena", command) {
            Rejection::InUse { by, .. } => assert_eq!(by, user),
            other => panic!("{other}"),
        }
    }
    s.put_agent(roster_entry("anna", "kyiv", &[]));
    let loans = s.refused("olena", delete_queue("loans", None));
    assert_eq!(loans, Rejection::InUse { id: "loans".into(), by: "queue billing".into() });
}

#[test]
fn queue_with_live_contacts_is_in_use() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    let in_use = Rejection::InUse { id: "billing".into(), by: "1 contacts".into() };
    assert_eq!(s.refused("olena", delete_queue("billing", None)), in_use);
    s.hang_up("c1", "kyiv");
    s.apply_ok("olena", delete_queue("billing", None));
    let gone = Event::Config { kind: ObjectKind::Queue, id: "billing".into(), revision: None };
    assert!(s.events.contains(&gone));
}

#[test]
fn unused_objects_can_be_deleted() {
    let mut s = scene();
    s.log_out("anna");
    let expected = None;
    s.apply_ok("olena", ConfigCommand::DeleteAgent { agent: agent("anna"), expected });
    s.apply_ok("olena", delete_queue("billing", None));
    s.apply_ok("olena", delete_queue("loans", None));
    s.apply_ok("olena", ConfigCommand::DeleteSkill { skill: skill("french"), expected });
    s.apply_ok("olena", ConfigCommand::DeleteCalendar { calendar: office(), expected });
    let principal = principal("edge-dnipro");
    s.apply_ok("olena", ConfigCommand::DeletePrincipal { principal, expected });
    s.retire(Scene::node_of("dnipro"));
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: Scene::node_of("dnipro") });
    s.apply_ok("olena", SiteCommand::Delete { site: site("dnipro"), expected });
    assert_eq!(s.centre.counts(), (0, 0, 0, 2));
}

#[test]
fn successor_takes_over_everything() {
    let mut s = Scene::new();
    s.put_queue(queue_config("new"));
    s.put_queue(queue_config("old"));
    s.put_queue(QueueConfig {
        overflow: Overflow::Queue(queue("old")),
        steps: vec![Step { extra_queues: vec![queue("old")], ..step_at(0) }],
        ..queue_config("third")
    });
    s.add_ready_agent("anna", "kyiv", &[("old", 1), ("new", 5)]);
    s.call("talking", "old", "kyiv");
    s.connect("talking");
    s.add_ready_agent("boris", "kyiv", &[("old", 2)]);
    s.call("ringing", "old", "kyiv");
    s.advance(seconds(1));
    s.call("waiting", "old", "kyiv");
    let place = s.contact("waiting").place();
    s.apply_ok("olena", delete_queue("old", Some("new")));
    assert_eq!(s.centre.queue(&queue("old")).map(|_| ()), None);
    let moved = ContactEvent::Overflowed {
        from: queue("old"),
        to: queue("new"),
        cause: OverflowCause::Deleted,
    };
    assert!(s.history("waiting").contains(&&moved));
    assert_eq!(s.contact("waiting").place(), place);
    assert_eq!((s.state("talking"), s.state("ringing")), ("connected", "offered"));
    let serves = |s: &Scene, id: &str| s.centre.agent(&agent(id)).unwrap().queues().to_vec();
    let new = |n| vec![Assignment { queue: queue("new"), grade: grade(n) }];
    assert_eq!(
        (serves(&s, "anna"), serves(&s, "boris")),
        (new(1), new(2)),
        "the better grade applies"
    );
    let third = s.centre.queue(&queue("third")).unwrap().config.clone();
    assert_eq!(third.overflow, Overflow::Queue(queue("new")));
    assert_eq!(third.steps[0].extra_queues, [queue("new")]);
    s.connect("ringing");
    s.complete("talking");
    assert_eq!(s.with("waiting").as_deref(), Some("anna"));
    s.complete("ringing");
    assert_eq!(s.record("ringing").queue, queue("new"));
}

#[test]
fn successor_must_accept_channels_of_waiting_contacts() {
    let mut s = Scene::new();
    let channels = acd::channel::Channels::of(&[acd::channel::Channel::Email]);
    s.put_queue(QueueConfig { channels, ..queue_config("mail") });
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    let hand_over = delete_queue("billing", Some("mail"));
    assert_eq!(s.refused("olena", hand_over).code(), "channel-not-taken");
    let itself = delete_queue("billing", Some("billing"));
    assert_eq!(s.refused("olena", itself).code(), "invalid-config");
}

// -- Changes that affect waiting contacts ---------------------------------------------------------

#[test]
fn policy_change_applies_to_waiting_contacts() {
    let mut s = Scene::new();
    let site_policy = SitePolicy::LocalFirst { spill_after: Millis::hours(1) };
    s.put_queue(QueueConfig { site_policy, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    assert_eq!(s.state("c1"), "queued");
    s.put_queue(queue_config("billing"));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn new_skill_takes_effect_immediately() {
    let mut s = Scene::new();
    s.put_skill("french");
    let steps = vec![Step { skills: requires(&[("french", 3)]), ..step_at(0) }];
    s.put_queue(QueueConfig { steps, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let skills = vec![(skill("french"), SkillLevel::new(3).unwrap())];
    s.put_agent(AgentConfig { skills, ..roster_entry("anna", "kyiv", &[("billing", 1)]) });
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn recreated_queue_is_distinct_from_deleted_one() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.hang_up("c1", "kyiv");
    s.put_agent(roster_entry("anna", "kyiv", &[]));
    s.apply_ok("olena", delete_queue("billing", None));
    s.put_queue(queue_config("loans"));
    s.call("c2", "loans", "kyiv");
    assert_eq!(s.state("c2"), "queued", "Anna no longer serves any queue");
    s.put_queue(queue_config("billing"));
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    assert_eq!(s.state("c2"), "queued");
    s.call("c3", "billing", "kyiv");
    assert_eq!(s.with("c3").as_deref(), Some("anna"));
}

// -- Identities -----------------------------------------------------------------------------------

#[test]
fn last_admin_cannot_lose_admin_role() {
    let mut s = Scene::new();
    let put = |roles: &[Role]| ConfigCommand::PutPrincipal {
        principal: principal("olena"),
        roles: Roles::of(roles),
        site: None,
        expected: None,
    };
    let delete = ConfigCommand::DeletePrincipal { principal: principal("olena"), expected: None };
    assert_eq!(s.refused("olena", put(&[Role::Viewer])).code(), "invalid-config");
    assert_eq!(s.refused("olena", delete.clone()).code(), "invalid-config");
    s.grant("petro", &[Role::Admin], None);
    s.apply_ok("olena", delete);
    let petro = ConfigCommand::DeletePrincipal { principal: principal("petro"), expected: None };
    assert_eq!(s.refused("petro", petro).code(), "invalid-config");
}

#[test]
fn overflow_cycles_are_prevented() {
    let mut s = Scene::new();
    let to = |id: &str, other: &str| QueueConfig {
        overflow: Overflow::Queue(queue(other)),
        ..queue_config(id)
    };
    for id in ["a", "b", "c"] {
        s.put_queue(queue_config(id));
    }
    s.put_queue(to("a", "b"));
    s.put_queue(to("b", "c"));
    let back = ConfigCommand::PutQueue { config: to("c", "a"), expected: None };
    assert_eq!(s.refused("olena", back).code(), "invalid-config");
    // The successor would close the cycle: b would overflow to itself through a.
    let (queue, successor) = (queue("c"), Some(queue("a")));
    s.apply_ok("olena", ConfigCommand::DeleteQueue { queue, successor, expected: None });
    let config = &s.centre.queue(&crate::scene::queue("b")).unwrap().config;
    assert_eq!(config.overflow, Overflow::Reject);
}

#[test]
fn put_teams_replaces_agent_teams() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let put = |teams: &[&str]| {
        let teams = teams.iter().map(|id| team(id)).collect();
        ConfigCommand::PutTeams { agent: agent("anna"), teams, expected: None }
    };
    let teams = |s: &Scene| s.centre.agent(&agent("anna")).unwrap().teams.clone();
    s.apply_ok("olena", put(&["night", "leads"]));
    assert_eq!(teams(&s), [team("leads"), team("night")]);
    let config = AgentConfig { name: label("Ann"), ..roster_entry("anna", "kyiv", &[]) };
    s.apply_ok("olena", ConfigCommand::PutAgent { config, expected: None });
    assert_eq!(teams(&s).len(), 2, "another roster entry leaves the teams unchanged");
    assert_eq!(s.refused("olena", put(&["day", "day"])).code(), "named-twice");
    let many: Vec<_> = (0..17).map(|n| format!("team-{n}")).collect();
    let many: Vec<_> = many.iter().map(String::as_str).collect();
    assert_eq!(s.refused("olena", put(&many)).code(), "limit-reached");
    s.apply_ok("olena", put(&[]));
    assert!(teams(&s).is_empty());
}
