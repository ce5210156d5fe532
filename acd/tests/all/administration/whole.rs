//! Whole-object puts, which set all fields of an object at once.

use acd::codec::{decode_submission, encode_submission};
use acd::command::{Command, Put, Submission};
use acd::config::{
    Calendar, CalendarOptions, CallbackRules, LookUp, NumberPlan, Object, PrincipalOptions,
    RecordingRules, Retention, ScreenPopRules, Settings, SettingsOptions, SiteConfig, SkillOptions,
    WebUrl, WholeAgent, WholeCalendar, WholeChoice, WholePrincipal, WholeQueue, WholeSettings,
    WholeSite, WholeSkill,
};
use acd::event::Event;
use acd::ids::{CalendarId, Revision};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::scope::Scope;
use acd::time::{LogTime, Millis};
use acd::timetable::Rules;

use crate::scene::*;

fn crm() -> ScreenPopRules {
    let (url, within) = (WebUrl::new("https://crm.example/").unwrap(), Millis(300));
    ScreenPopRules { page: None, look_up: Some(LookUp { url, within, addresses: Vec::new() }) }
}

fn billing() -> WholeQueue {
    WholeQueue {
        callbacks: CallbackRules { attempts: 2, pause: seconds(60) },
        recording: Some(RecordingRules { share: 20, keep: Millis::days(90) }),
        card: crm(),
        ..queue_config("billing").into()
    }
}

fn anna() -> WholeAgent {
    let config = roster_entry("anna", "kyiv", &[("billing", 1)]);
    WholeAgent { phone: Some(phone("201", "lviv")), teams: vec![team("night")], ..config.into() }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.apply_ok("olena", Put::new(billing()));
    s.apply_ok("olena", Put::new(anna()));
    s
}

/// Returns the callback, recording and screen pop settings of the `billing` queue.
fn billing_rules(s: &Scene) -> (CallbackRules, Option<RecordingRules>, ScreenPopRules) {
    let queue = s.centre.queue(&queue("billing")).unwrap();
    (queue.callbacks, queue.recording, queue.card.clone())
}

/// Returns one configuration object of each kind (site, skill, queue and so on), ordered so that
/// each follows the objects that it refers to.
fn one_of_each() -> Vec<Object> {
    let office = CalendarId::new("office").unwrap();
    let covers_until = LogTime(MORNING_MS).plus(Millis::days(400));
    let hours = Calendar { id: office, name: label("Office"), open: Vec::new(), covers_until };
    let scope = Scope { queues: vec![queue("billing")], ..Scope::default() };
    let mut settings = WholeSettings {
        config: Settings { orphan_after: Millis::minutes(9), ..Settings::default() },
        days: Some(Rules::new("Europe/Kyiv").unwrap()),
        keep: Retention { contacts: Some(Millis::days(400)), ..Retention::default() },
        provider: Some(provider()),
        customer_attributes: vec![label("account")],
        options: SettingsOptions::default(),
    };
    settings.options.numbers = Some(NumberPlan::new("380"));
    vec![
        WholeSite::from(SiteConfig::new(site("odesa"), label("Odesa"))).into(),
        WholeSkill { id: skill("polish"), name: label("Polish"), options: SkillOptions::default() }
            .into(),
        WholeCalendar {
            config: hours,
            rules: Some(Rules::new("always").unwrap()),
            options: CalendarOptions::default(),
        }
        .into(),
        billing().into(),
        anna().into(),
        WholeChoice::from(break_reason("lunch")).into(),
        WholePrincipal {
            id: principal("vera"),
            roles: Roles::of(&[Role::Supervisor]),
            site: None,
            scope,
            options: PrincipalOptions::default(),
        }
        .into(),
        settings.into(),
    ]
}

fn whole_objects(s: &Scene) -> Vec<Object> {
    s.centre.configuration().wholes().map(|(object, _)| object).collect()
}

fn inverse(s: &Scene) -> Command {
    let inverse = s.audit().pop().unwrap().inverse.clone();
    *inverse.expect("the action can be undone")
}

#[test]
fn put_sets_all_fields_in_one_revision() {
    let mut s = Scene::new();
    let before = whole_objects(&s);
    let mut inverses = Vec::new();
    for object in one_of_each() {
        s.events.clear();
        s.apply_ok("olena", Put::new(object.clone()));
        assert!(whole_objects(&s).contains(&object), "{object:?}");
        let emitted = s.events.iter().filter(|event| matches!(event, Event::Config { .. }));
        assert_eq!(emitted.count(), 1, "{object:?}");
        inverses.push(inverse(&s));
    }
    for inverse in inverses.into_iter().rev() {
        s.apply_ok("olena", inverse);
    }
    assert_eq!(whole_objects(&s), before);
}

#[test]
fn supervisor_cannot_set_crm_of_queue() {
    let mut s = scene();
    s.grant("vira", &[Role::Supervisor], None);
    let named =
        |screen_pop| Put::new(WholeQueue { card: screen_pop, ..queue_config("billing").into() });
    assert_eq!(s.apply_ok("vira", named(crm())), Reply::Revised { revision: Revision(2) });
    assert_eq!(
        billing_rules(&s),
        (CallbackRules::default(), None, crm()),
        "the CRM setting is retained"
    );
    s.apply_ok("vira", named(ScreenPopRules::default()));
    assert_eq!(s.refused("vira", named(crm())).code(), "not-permitted");
    s.grant("alla", &[Role::Admin], None);
    assert_eq!(
        s.refused("alla", named(crm())).code(),
        "not-permitted",
        "the change also needs the permission to manage queues"
    );
}

#[test]
fn invalid_field_rejects_whole_put() {
    let mut s = scene();
    let recording = Some(RecordingRules { share: 101, keep: Millis::days(90) });
    let invalid = WholeQueue { recording, ..queue_config("billing").into() };
    assert_eq!(s.refused("olena", Put::new(invalid)).code(), "out-of-range");
    let at_unknown_site = WholeAgent { phone: Some(phone("201", "odesa")), ..anna() };
    assert_eq!(s.refused("olena", Put::new(at_unknown_site)).code(), "unknown");
    let stale = Put { expected: Some(Revision(7)), ..Put::new(billing()) };
    assert_eq!(s.refused("olena", stale).code(), "stale-revision");
}

#[test]
fn legacy_commands_preserve_newer_fields() {
    let mut s = scene();
    s.put_queue(queue_config("billing"));
    s.put_agent(roster_entry("anna", "kyiv", &[]));
    assert_eq!(billing_rules(&s).2, crm());
    assert_eq!(s.centre.agent(&agent("anna")).unwrap().teams, anna().teams);
}

#[test]
fn undoing_delete_restores_whole_object() {
    let mut s = Scene::new();
    for object in one_of_each() {
        s.apply_ok("olena", Put::new(object));
    }
    let before = whole_objects(&s);
    let mut inverses = Vec::new();
    for delete in one_of_each().iter().rev().filter_map(|object| object.deletion(None)) {
        s.apply_ok("olena", delete);
        inverses.push(inverse(&s));
    }
    assert_eq!(inverses.len(), one_of_each().len() - 1, "settings are retained");
    for inverse in inverses.into_iter().rev() {
        s.apply_ok("olena", inverse);
    }
    assert_eq!(whole_objects(&s), before);
}

#[test]
fn put_must_state_its_feature_level() {
    let put = |level| {
        Submission::new(principal("olena"), Put { rules: level, ..Put::new(billing()) }.into())
    };
    let read = |level| decode_submission(&encode_submission(&put(level)));
    assert!(
        matches!(read(0), Err(Rejection::Malformed { .. })),
        "the object's newest fields would be lost"
    );
    assert_eq!(read(4), Ok(put(4)));
}

#[test]
fn put_above_cluster_feature_level_is_rejected() {
    let mut old = Scene::at_level(3);
    let put = |level| Put { rules: level, ..Put::new(billing()) };
    assert_eq!(old.refused("olena", put(0)), Rejection::NeedsUpgrade { now: 3, needs: 4 });
    let mut s = scene();
    let now = s.centre.version();
    let later = Rejection::NeedsUpgrade { now, needs: now + 1 };
    assert_eq!(s.refused("olena", put(now + 1)), later);
    assert_eq!(put(now + 1).for_rules(now).rules, now, "no field needs the newer feature level");
}
