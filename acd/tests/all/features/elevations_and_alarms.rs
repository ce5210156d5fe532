//! Tests of write access (elevation) and alarms.

use acd::Centre;
use acd::alarm::Alarm;
use acd::command::{
    ClusterCommand, Command, ConfigCommand, OperationsCommand, Request, Submission,
};
use acd::elevation::Elevation;
use acd::event::{self, Event};
use acd::ids::{AlarmId, RequestId, Seq};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role;
use acd::text::Address;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates a test centre with three sites, two operators, a supervisor and a viewer.
fn centre() -> Scene {
    let mut s = Scene::new();
    let users = [
        ("oksana", Role::Operator),
        ("orest", Role::Operator),
        ("sofia", Role::Supervisor),
        ("vira", Role::Viewer),
    ];
    for (who, role) in users {
        s.grant(who, &[role], None);
    }
    s
}

fn elevate(s: &mut Scene, who: &str, duration: Millis) -> Elevation {
    match s.apply_ok(who, OperationsCommand::Elevate { duration }) {
        Reply::Elevated(elevation) => elevation,
        other => panic!("{other:?}"),
    }
}

/// Submits a drain of the Lviv site as the console user `who`, with request id `id`.
fn submit_drain(
    s: &mut Scene,
    id: u128,
    who: &str,
    elevation: Option<Seq>,
) -> Result<Reply, Rejection> {
    submit_request(s, id, who, elevation, drain("lviv"))
}

fn submit_request(
    s: &mut Scene,
    id: u128,
    who: &str,
    elevation: Option<Seq>,
    command: impl Into<Command>,
) -> Result<Reply, Rejection> {
    let request = Request { id: RequestId(id), issued_at: LogTime(MORNING_MS), elevation };
    s.submit(Submission {
        request: Some(request),
        ..Submission::new(principal(who), command.into())
    })
}

fn restored(centre: &Centre) -> Centre {
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    Centre::restore(&bytes).unwrap()
}

fn id(alarm: &str) -> AlarmId {
    AlarmId::new(alarm).unwrap()
}

fn raise(s: &mut Scene, alarm: &str, critical: bool) -> Result<Reply, Rejection> {
    let raise =
        OperationsCommand::RaiseAlarm { alarm: id(alarm), text: label("it is gone"), critical };
    s.try_as("node-1", raise)
}

// -- Elevations -----------------------------------------------------------------------------------

#[test]
fn console_makes_changes_only_while_elevated() {
    let mut s = centre();
    let code = |outcome: Result<Reply, Rejection>| outcome.unwrap_err().code().to_owned();
    assert_eq!(code(submit_drain(&mut s, 1, "oksana", Some(Seq(0)))), "not-elevated");
    let valid = elevate(&mut s, "oksana", Millis::minutes(5));
    assert_eq!(valid.until, LogTime(s.now).plus(Millis::minutes(5)));
    assert_eq!(s.centre.elevations_of(&principal("oksana")).collect::<Vec<_>>(), [&valid]);
    let of_orest = submit_drain(&mut s, 2, "orest", Some(valid.number)).unwrap_err();
    assert!(of_orest.to_string().contains("somebody else's"), "{of_orest}");
    assert!(of_orest.to_string().contains("`:elevate 15m REASON`"), "the error says what to do");
    let records = s.audit();
    let last = records.last().unwrap();
    assert_eq!(last.refused.as_ref().map(Rejection::code), Some("not-elevated"));
    assert_eq!(last.request.unwrap().elevation, Some(valid.number));
    submit_drain(&mut s, 3, "oksana", Some(valid.number)).unwrap();

    s.advance(Millis::minutes(5));
    assert_eq!(s.centre.elevations_of(&principal("oksana")).count(), 0);
    assert_eq!(
        code(submit_request(&mut s, 4, "oksana", Some(valid.number), drain("kyiv"))),
        "not-elevated"
    );
    assert_eq!(s.site_state("kyiv"), "active");
    // A retry still gets its original reply.
    assert!(submit_drain(&mut s, 3, "oksana", Some(valid.number)).is_ok(), "a repeat");
    // Clients other than consoles need no elevation.
    submit_request(&mut s, 5, "oksana", None, drain("kyiv")).unwrap();
}

#[test]
fn request_rejected_as_not_elevated_can_be_retried_elevated() {
    let mut s = centre();
    submit_drain(&mut s, 1, "oksana", Some(Seq(0))).unwrap_err();
    let valid = elevate(&mut s, "oksana", Millis::minutes(5));
    submit_drain(&mut s, 1, "oksana", Some(valid.number)).unwrap();
}

#[test]
fn duty_commands_need_no_elevation() {
    let mut s = centre();
    let elevate = OperationsCommand::Elevate { duration: Millis::hours(8) };
    submit_request(&mut s, 1, "sofia", Some(Seq(0)), elevate).unwrap();
    raise(&mut s, "site-lost:lviv", true).unwrap();
    let acknowledge = OperationsCommand::AcknowledgeAlarm { alarm: id("site-lost:lviv") };
    submit_request(&mut s, 2, "sofia", Some(Seq(0)), acknowledge).unwrap();
}

#[test]
fn elevation_grants_no_additional_roles() {
    let mut s = centre();
    let elevate_for = |duration| OperationsCommand::Elevate { duration };
    assert_eq!(s.refused("vira", elevate_for(Millis::minutes(5))).code(), "not-permitted");
    let valid = elevate(&mut s, "sofia", Millis::minutes(5));
    let refused = submit_drain(&mut s, 1, "sofia", Some(valid.number)).unwrap_err();
    assert_eq!(refused.code(), "not-permitted");
    for duration in [Millis(59_999), Millis(Millis::hours(8).0 + 1)] {
        assert_eq!(s.refused("sofia", elevate_for(duration)).code(), "out-of-range");
    }
}

#[test]
fn owner_or_admin_can_end_elevation() {
    let mut s = centre();
    let first = elevate(&mut s, "oksana", Millis::minutes(5)).number;
    let inverse = s.audit().pop().unwrap().inverse.clone();
    let step_down = OperationsCommand::StepDown { elevation: first };
    assert_eq!(
        inverse.as_deref(),
        Some(&step_down.clone().into()),
        "the audit log has the inverse command"
    );
    assert_eq!(s.refused("orest", step_down.clone()).code(), "not-yours");
    s.apply_ok("oksana", step_down.clone());
    assert_eq!(submit_drain(&mut s, 1, "oksana", Some(first)).unwrap_err().code(), "not-elevated");
    assert_eq!(s.refused("oksana", step_down).code(), "unknown", "the elevation has ended");
    let second = elevate(&mut s, "oksana", Millis::minutes(5)).number;
    s.apply_ok("olena", OperationsCommand::StepDown { elevation: second });
    assert_eq!(s.centre.elevations_of(&principal("oksana")).count(), 0);
}

#[test]
fn elevations_are_limited_per_principal_until_they_expire() {
    let mut s = centre();
    for _ in 0..limits::ELEVATIONS_PER_PRINCIPAL_MAX {
        elevate(&mut s, "oksana", Millis::minutes(1));
    }
    let one_more = OperationsCommand::Elevate { duration: Millis::minutes(1) };
    assert_eq!(s.refused("oksana", one_more).code(), "limit-reached");
    elevate(&mut s, "orest", Millis::minutes(1));
    s.advance(Millis::minutes(1));
    elevate(&mut s, "oksana", Millis::minutes(1));
    assert_eq!(restored(&s.centre).state_hash(), s.centre.state_hash());
}

#[test]
fn recovery_clears_elevations() {
    let mut s = centre();
    let valid = elevate(&mut s, "oksana", Millis::minutes(5)).number;
    let recovered = ClusterCommand::Recovered {
        epoch: 7,
        node: acd::ids::NodeId(1),
        site: site("kyiv"),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 9,
        new_authority: false,
    };
    s.apply_ok("node-1", recovered);
    assert_eq!(submit_drain(&mut s, 1, "oksana", Some(valid)).unwrap_err().code(), "not-elevated");
}

// -- Alarms ---------------------------------------------------------------------------------------

#[test]
fn alarm_keeps_start_and_acknowledgement_until_cleared() {
    let mut s = centre();
    raise(&mut s, "site-lost:lviv", false).unwrap();
    let since = LogTime(s.now);
    s.apply_ok("sofia", OperationsCommand::AcknowledgeAlarm { alarm: id("site-lost:lviv") });
    s.advance(seconds(5));
    raise(&mut s, "site-lost:lviv", true).unwrap();
    let alarm = Alarm {
        id: id("site-lost:lviv"),
        text: label("it is gone"),
        critical: true,
        since,
        acknowledged_by: Some(principal("sofia")),
        acknowledged_since: Some(since),
        note: None,
        shelved_until: None,
    };
    assert_eq!(s.centre.alarms(), [&alarm]);
    assert_eq!(restored(&s.centre).alarms(), [&alarm]);
    let clear = OperationsCommand::ClearAlarm { alarm: id("site-lost:lviv") };
    s.apply_ok("node-1", clear.clone());
    s.apply_ok("node-1", clear);
    let cleared = Event::Alarm(event::Alarm::Cleared { alarm: id("site-lost:lviv") });
    assert_eq!(s.events.iter().filter(|event| **event == cleared).count(), 1);
    raise(&mut s, "site-lost:lviv", true).unwrap();
    assert_eq!(s.centre.alarms()[0].acknowledged_by, None, "a new alarm is not acknowledged");
}

#[test]
fn acknowledgement_leaves_note_for_next_shift() {
    let mut s = centre();
    raise(&mut s, "site-lost:lviv", true).unwrap();
    s.advance(seconds(5));
    let acknowledge = |s: &mut Scene, who: &str, note: Option<&str>| {
        let command = OperationsCommand::AcknowledgeAlarm { alarm: id("site-lost:lviv") };
        let reason = note.map(label);
        s.submit(Submission { reason, ..Submission::new(principal(who), command.into()) }).unwrap();
        restored(&s.centre).alarms()[0].clone()
    };
    let first = LogTime(s.now);
    let alarm = acknowledge(&mut s, "sofia", Some("the carrier looks for the break"));
    assert_eq!(alarm.note, Some(label("the carrier looks for the break")));
    s.advance(seconds(60));
    let alarm = acknowledge(&mut s, "sofia", Some("it is a digger: until noon"));
    assert_eq!(
        (alarm.acknowledged_since, alarm.note.as_ref()),
        (Some(first), Some(&label("it is a digger: until noon")))
    );
    s.advance(seconds(60));
    // The next shift takes over the alarm, and the note stays until it is replaced.
    let alarm = acknowledge(&mut s, "orest", None);
    assert_eq!(
        (alarm.acknowledged_by, alarm.acknowledged_since),
        (Some(principal("orest")), Some(LogTime(s.now)))
    );
    assert_eq!(alarm.note, Some(label("it is a digger: until noon")));
}

#[test]
fn alarm_has_no_note_before_level_4() {
    let mut s = Scene::at_level(3);
    raise(&mut s, "site-lost:lviv", true).unwrap();
    let command = OperationsCommand::AcknowledgeAlarm { alarm: id("site-lost:lviv") };
    let reason = Some(label("on it"));
    s.submit(Submission { reason, ..Submission::new(principal("olena"), command.into()) }).unwrap();
    let alarm = s.centre.alarms()[0].clone();
    assert_eq!(alarm.acknowledged_by, Some(principal("olena")));
    assert_eq!((alarm.acknowledged_since, alarm.note), (None, None));
}

#[test]
fn shelved_alarm_sorts_last_and_returns_automatically() {
    let mut s = centre();
    for alarm in ["queue-behind:loans", "queue-behind:billing", "site-silent:lviv"] {
        raise(&mut s, alarm, false).unwrap();
        s.advance(seconds(1));
    }
    let order = |s: &Scene| -> Vec<String> {
        s.centre.alarms().iter().map(|alarm| alarm.id.to_string()).collect()
    };
    let shelve =
        |duration| OperationsCommand::ShelveAlarm { alarm: id("queue-behind:loans"), duration };
    s.apply_ok("sofia", shelve(Millis::minutes(10)));
    assert_eq!(order(&s), ["queue-behind:billing", "site-silent:lviv", "queue-behind:loans"]);
    s.advance(Millis::minutes(10));
    assert_eq!(order(&s), ["queue-behind:loans", "queue-behind:billing", "site-silent:lviv"]);
    for duration in [Millis(1), Millis(Millis::days(7).0 + 1)] {
        assert_eq!(s.refused("sofia", shelve(duration)).code(), "out-of-range");
    }
    let nothing = OperationsCommand::AcknowledgeAlarm { alarm: id("site-lost:odesa") };
    assert_eq!(s.refused("sofia", nothing).code(), "unknown");
}

#[test]
fn undoing_shelve_restores_previous_state() {
    let mut s = centre();
    raise(&mut s, "site-silent:lviv", false).unwrap();
    let shelve =
        |duration| OperationsCommand::ShelveAlarm { alarm: id("site-silent:lviv"), duration };
    let mut inverse_of = |duration| {
        s.apply_ok("sofia", shelve(duration));
        s.advance(Millis::minutes(1));
        s.audit().pop().unwrap().inverse.clone().map(|inverse| *inverse)
    };
    assert_eq!(inverse_of(Millis::hours(1)), Some(shelve(Millis::ZERO).into()));
    assert_eq!(inverse_of(Millis::ZERO), Some(shelve(Millis::minutes(59)).into()));
}

#[test]
fn alarm_limit_drops_least_severe_and_newest() {
    let mut s = centre();
    for n in 0..limits::ALARMS_MAX {
        raise(&mut s, &format!("queue-behind:q{n}"), n == 0).unwrap();
        s.now += 1;
    }
    assert_eq!(raise(&mut s, "queue-behind:more", false).unwrap_err().code(), "limit-reached");
    raise(&mut s, "site-lost:lviv", true).unwrap();
    let ids: Vec<&str> = s.centre.alarms().iter().map(|alarm| alarm.id.as_str()).collect();
    assert_eq!(ids.len(), limits::ALARMS_MAX);
    assert!(ids.contains(&"site-lost:lviv") && !ids.contains(&"queue-behind:q255"));
    for n in 1..limits::ALARMS_MAX {
        raise(&mut s, &format!("site-lost:s{n}"), true).ok();
    }
    assert_eq!(raise(&mut s, "site-lost:last", true).unwrap_err().code(), "limit-reached");
    assert_eq!(restored(&s.centre).state_hash(), s.centre.state_hash());
}

// -- Feature level 1 ------------------------------------------------------------------------------

#[test]
fn elevation_is_ignored_at_level_1() {
    let run = |elevation| {
        let mut s = Scene::blank();
        let (cluster, site, admin) = (label("test"), site("kyiv"), principal("olena"));
        s.apply_ok(
            "olena",
            ClusterCommand::Init { cluster, site, admin, replay: false, rules: Some(1) },
        );
        let put = || ConfigCommand::PutSkill {
            skill: skill("french"),
            name: label("French"),
            expected: None,
        };
        submit_request(&mut s, 1, "olena", elevation, put()).unwrap();
        // This counts as a retry, regardless of its elevation.
        submit_request(&mut s, 1, "olena", None, put()).unwrap();
        (s.centre.state_hash(), s.events)
    };
    assert!(run(Some(Seq(0))) == run(None));
}
