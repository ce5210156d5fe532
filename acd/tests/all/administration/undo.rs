//! Tests that the undo command in each audit entry restores the previous configuration.

use acd::agent::Presence;
use acd::command::{AgentCommand, Command, ConfigCommand, ContactCommand, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, Calendar, CardPage, CardUrl, CodeConfig, CodeList, QueueConfig,
    RecordingRules, Retention, ScreenPopRules, Settings, SiteConfig,
};
use acd::event::NotReadyReason;
use acd::ids::{CalendarId, PrincipalId};
use acd::roles::{Role, Roles};
use acd::scope::Scope;
use acd::time::{LogTime, Millis};
use acd::webhook::WebhookConfig;

use crate::scene::*;

fn office() -> CalendarId {
    CalendarId::new("office").unwrap()
}

fn calendar(id: &str, days: u64) -> Calendar {
    let covers_until = LogTime(MORNING_MS).plus(Millis::days(days));
    let id = CalendarId::new(id).unwrap();
    Calendar { id, name: label("office"), open: Vec::new(), covers_until }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.put_skill("french");
    s.apply_ok(
        "olena",
        ConfigCommand::PutCalendar { config: calendar("office", 400), expected: None },
    );
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    s
}

/// Formats the centre's configuration without revision numbers, for comparison.
fn configuration(s: &Scene) -> String {
    let tables = s.centre.tables();
    let mut all: Vec<String> = Vec::new();
    for queue in tables.queues() {
        let rules = (&queue.recording, &queue.card);
        all.push(format!("{:?} {:?} {rules:?}", queue.config, queue.closure));
    }
    for agent in tables.agents() {
        let (config, moved) = (&agent.config, &agent.moved);
        all.push(format!("{config:?} {moved:?} {:?} {:?}", agent.phone, agent.presence));
    }
    for site in tables.sites() {
        all.push(format!("{:?} {:?} {:?}", site.config, site.state, site.drain));
    }
    all.extend(s.centre.webhooks().map(|webhook| format!("{:?}", webhook.config)));
    for who in ["olena", "desk", "edge-kyiv", "petro"] {
        let found = s.centre.principal(&PrincipalId::new(who).unwrap());
        all.push(format!("{who} {:?}", found.map(|p| (p.roles, &p.site))));
    }
    all.push(format!("{:?} {:?}", s.centre.settings(), s.centre.customer_attributes()));
    all.sort();
    all.join("\n")
}

/// Applies `action` and then its undo command from the audit log, and asserts that the original
/// configuration is restored.
fn assert_undo_restores(s: &mut Scene, action: impl Into<Command>) {
    let (action, before) = (action.into(), configuration(s));
    s.apply_ok("olena", action.clone());
    let inverse = s.audit().pop().unwrap().inverse.clone();
    let inverse = *inverse.unwrap_or_else(|| panic!("no inverse: {action:?}"));
    s.apply_ok("olena", inverse.clone());
    let after = configuration(s);
    let differs: Vec<_> = before.lines().zip(after.lines()).filter(|(a, b)| a != b).collect();
    assert_eq!(differs, [], "{action:?}\nundone by\n{inverse:?}");
    assert_eq!(before.len(), after.len());
}

/// Applies `action` and asserts that its audit entry has no undo command.
fn assert_no_undo(s: &mut Scene, action: impl Into<Command>) {
    s.apply_ok("olena", action);
    assert_eq!(s.audit().pop().unwrap().inverse, None);
}

fn move_anna(to: &str, duration: Option<Millis>) -> ConfigCommand {
    let (queues, home_site) = (vec![Assignment { queue: queue(to), grade: grade(2) }], None);
    ConfigCommand::MoveAgent { agent: agent("anna"), queues, home_site, duration, expected: None }
}

fn close(seconds_from_now: u64) -> ConfigCommand {
    let until = LogTime(MORNING_MS).plus(seconds(seconds_from_now));
    ConfigCommand::CloseQueue { queue: queue("loans"), until, flush: false, expected: None }
}

#[test]
fn creation_and_update_can_be_undone() {
    let mut s = scene();
    let expected = None;
    assert_undo_restores(&mut s, ConfigCommand::PutQueue { config: queue_config("new"), expected });
    let config = QueueConfig { auto_answer: true, ..queue_config("loans") };
    assert_undo_restores(&mut s, ConfigCommand::PutQueue { config, expected });
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutSkill { skill: skill("german"), name: label("G"), expected },
    );
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutSkill { skill: skill("french"), name: label("F"), expected },
    );
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutCalendar { config: calendar("new", 300), expected },
    );
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutCalendar { config: calendar("office", 300), expected },
    );
    let config = roster_entry("boris", "lviv", &[("loans", 3)]);
    assert_undo_restores(&mut s, ConfigCommand::PutAgent { config, expected });
    let config = AgentConfig { name: label("Анна"), ..roster_entry("anna", "lviv", &[]) };
    assert_undo_restores(&mut s, ConfigCommand::PutAgent { config, expected });
    let rules = Some(RecordingRules { share: 10, keep: Millis::days(90) });
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutRecording { queue: queue("loans"), rules, expected },
    );
    let url = CardUrl::new("https://crm.example/?phone={from}").unwrap();
    let page = CardPage { url, framed: true, by_hand: false };
    let rules = ScreenPopRules { page: Some(page), look_up: None };
    assert_undo_restores(&mut s, ConfigCommand::PutCard { queue: queue("loans"), rules, expected });
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutChoice { config: break_reason("lunch"), expected },
    );
    s.apply_ok("olena", ConfigCommand::PutChoice { config: break_reason("lunch"), expected });
    let config = CodeConfig { is_work: true, ..break_reason("lunch") };
    assert_undo_restores(&mut s, ConfigCommand::PutChoice { config, expected });
    let (list, choice) = (CodeList::Breaks, break_reason("lunch").id);
    assert_undo_restores(&mut s, ConfigCommand::DeleteChoice { list, choice, expected });
    let (agent, phone) = (agent("anna"), Some(phone("201", "lviv")));
    assert_undo_restores(&mut s, ConfigCommand::PutPhone { agent: agent.clone(), phone, expected });
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutTeams { agent, teams: vec![team("night")], expected },
    );
    let put =
        |config| ConfigCommand::PutWebhook { config, secret: Some(webhook_secret()), expected };
    assert_undo_restores(&mut s, put(webhook("crm")));
    s.apply_ok("olena", put(webhook("crm")));
    assert_no_undo(&mut s, put(WebhookConfig { queues: vec![queue("loans")], ..webhook("crm") }));
    for (who, site) in [("petro", None), ("edge-kyiv", Some(site("lviv")))] {
        let (principal, roles) = (principal(who), Roles::of(&[Role::Viewer]));
        assert_undo_restores(
            &mut s,
            ConfigCommand::PutPrincipal { principal, roles, site, expected },
        );
    }
    let limited = |queue_id: &str| {
        let scope = Scope { queues: vec![queue(queue_id)], ..Scope::default() };
        ConfigCommand::PutScope { principal: principal("edge-kyiv"), scope, expected }
    };
    assert_undo_restores(&mut s, limited("loans"));
    s.apply_ok("olena", limited("loans"));
    let settings = Settings { orphan_after: seconds(1), ..Settings::default() };
    assert_undo_restores(&mut s, ConfigCommand::PutSettings { settings, expected });
    let keep = Retention { contacts: Some(Millis::days(400)), ..Retention::default() };
    assert_undo_restores(&mut s, ConfigCommand::PutRetention { keep, expected });
    assert_undo_restores(
        &mut s,
        ConfigCommand::PutProvider { provider: Some(provider()), expected },
    );
    let attributes = vec![label("account")];
    assert_undo_restores(&mut s, ConfigCommand::PutCustomerAttributes { attributes, expected });
    let config = SiteConfig { leader_priority: 1, ..SiteConfig::new(site("lviv"), label("L")) };
    assert_undo_restores(&mut s, SiteCommand::Put { config, expected });
    let config = SiteConfig::new(site("odesa"), label("Odesa"));
    assert_undo_restores(&mut s, SiteCommand::Put { config, expected });
}

#[test]
fn deletion_can_be_undone() {
    let mut s = scene();
    let expected = None;
    assert_undo_restores(
        &mut s,
        ConfigCommand::DeleteQueue { queue: queue("loans"), successor: None, expected },
    );
    assert_undo_restores(&mut s, ConfigCommand::DeleteSkill { skill: skill("french"), expected });
    assert_undo_restores(&mut s, ConfigCommand::DeleteCalendar { calendar: office(), expected });
    assert_undo_restores(&mut s, ConfigCommand::DeleteAgent { agent: agent("anna"), expected });
    assert_undo_restores(
        &mut s,
        ConfigCommand::DeletePrincipal { principal: principal("desk"), expected },
    );
    let config = SiteConfig::new(site("odesa"), label("Odesa"));
    s.apply_ok("olena", SiteCommand::Put { config, expected });
    assert_undo_restores(&mut s, SiteCommand::Delete { site: site("odesa"), expected });
}

#[test]
fn agent_moves_can_be_undone_and_redone() {
    let mut s = scene();
    assert_undo_restores(&mut s, move_anna("loans", None));
    assert_undo_restores(&mut s, move_anna("loans", Some(Millis::hours(1))));
    s.apply_ok("olena", move_anna("loans", Some(Millis::hours(1))));
    s.advance(seconds(60));
    assert_undo_restores(&mut s, ConfigCommand::EndMove { agent: agent("anna"), expected: None });
    assert_undo_restores(&mut s, move_anna("billing", Some(Millis::hours(5))));
}

#[test]
fn permanent_move_ending_temporary_one_has_no_undo() {
    let mut s = scene();
    s.apply_ok("olena", move_anna("loans", Some(Millis::hours(1))));
    assert_no_undo(&mut s, move_anna("loans", None));
}

#[test]
fn closures_can_be_undone() {
    let mut s = scene();
    assert_undo_restores(&mut s, close(60));
    s.apply_ok("olena", close(60));
    assert_undo_restores(&mut s, close(600));
    assert_undo_restores(
        &mut s,
        ConfigCommand::ReopenQueue { queue: queue("loans"), expected: None },
    );
}

#[test]
fn drain_can_be_undone() {
    let mut s = scene();
    assert_undo_restores(&mut s, drain("lviv"));
    s.suspect("lviv");
    assert_no_undo(&mut s, SiteCommand::DeclareLost { site: site("lviv"), expected: None });
}

#[test]
fn contact_move_can_be_undone() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    assert_undo_restores(
        &mut s,
        ContactCommand::Move { contact: contact("c1"), to: queue("loans") },
    );
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 1);
    assert_no_undo(&mut s, ContactCommand::Remove { contact: contact("c1") });
}

#[test]
fn set_not_ready_has_undo_only_if_agent_was_ready() {
    let mut s = scene();
    let not_ready =
        || AgentCommand::SetNotReady { agent: agent("anna"), reason: label("training") };
    s.log_in("anna", "kyiv");
    s.set_ready("anna");
    assert_undo_restores(&mut s, not_ready());
    s.not_ready("anna", "lunch");
    assert_no_undo(&mut s, not_ready());
    let supervisor = NotReadyReason::Supervisor(label("training"));
    assert_eq!(*s.presence("anna"), Presence::NotReady(supervisor));
}
