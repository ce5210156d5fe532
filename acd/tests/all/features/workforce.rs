//! Schedules, the guard rails of automatic moves, and temporary routing.

use acd::command::Put;
use acd::config::{QueueConfig, RebalancingRules, SettingsOptions, WholeSettings};
use acd::features::workforce::{WorkforceCommand, encode_schedule, periods};
use acd::time::{LogTime, Millis};
use proto::stored::v1::{AutomaticMove, SchedulePart};

use crate::scene::*;
use crate::state_machine::snapshots::restored;

const ADMIN: &str = "olena";
const LEADER: &str = "node-1";

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("loans"));
    s.put_queue(queue_config("cards"));
    for id in ["anna", "borys"] {
        s.add_ready_agent(id, "kyiv", &[("cards", 1)]);
    }
    s
}

fn record(id: u64, agent: &str) -> Box<AutomaticMove> {
    Box::new(AutomaticMove {
        id,
        queue: "loans".into(),
        agents: vec![agent.into()],
        ..Default::default()
    })
}

fn start(id: u64, agent: &str) -> WorkforceCommand {
    WorkforceCommand::StartMove { record: record(id, agent) }
}

#[test]
fn automatic_moves_stay_within_guard_rails() {
    let mut s = scene();
    s.refused(LEADER, start(1, "anna"));
    let rebalancing =
        Some(RebalancingRules { automatic: true, agents_max: 1, ..Default::default() });
    let settings = WholeSettings {
        config: Default::default(),
        days: None,
        keep: Default::default(),
        provider: None,
        customer_attributes: Vec::new(),
        options: SettingsOptions { rebalancing, ..Default::default() },
    };
    s.apply_ok(ADMIN, Put::new(settings));
    s.refused(ADMIN, start(1, "anna"));
    s.apply_ok(LEADER, start(1, "anna"));
    // A deposed leader's duplicate, and one agent too many.
    s.refused(LEADER, start(1, "anna"));
    s.refused(LEADER, start(2, "borys"));
    s.call("c1", "loans", "kyiv");
    assert_eq!(s.offered_to("c1"), ["anna"]);
    assert_eq!(restored(&s.centre).automatic_moves(), s.centre.automatic_moves());
    s.hang_up("c1", "kyiv");

    s.apply_ok(LEADER, WorkforceCommand::RevertMove { record: record(1, "anna") });
    s.call("c2", "loans", "kyiv");
    assert_eq!(s.state("c2"), "queued");
    s.refused(LEADER, start(2, "anna"));
    s.advance(Millis::minutes(15));
    s.apply_ok(LEADER, start(2, "anna"));
}

#[test]
fn schedule_applies_only_with_its_last_part() {
    let mut s = scene();
    let day = Millis::days(1).0;
    let from_ms = s.centre.now().0 / day * day + day;
    let shift = LogTime(from_ms)..LogTime(from_ms).plus(Millis::hours(8));
    let part = |number, agent| {
        let agents = vec![encode_schedule(agent, [shift.clone()])];
        let part = SchedulePart {
            upload: 1,
            number,
            count: 2,
            from_ms,
            to_ms: from_ms + day,
            replaces_all: false,
            agents,
        };
        WorkforceCommand::ImportSchedule { part: Box::new(part) }
    };
    s.apply_ok(ADMIN, part(0, "anna"));
    s.refused(ADMIN, part(1, "nobody"));
    assert_eq!(s.centre.schedules().iter().len(), 0);
    // The unfinished upload survives a snapshot.
    s.centre = restored(&s.centre);

    s.apply_ok(ADMIN, part(1, "borys"));
    let centre = restored(&s.centre);
    for id in ["anna", "borys"] {
        assert!(periods(centre.schedules().of(&agent(id)).unwrap()).eq([shift.clone()]));
    }
    assert_eq!(Scene::at_level(4).refused(ADMIN, part(0, "anna")).code(), "needs-upgrade");
}

#[test]
fn night_shift_is_replaced_with_the_day_on_which_it_starts() {
    let mut s = scene();
    let day = Millis::days(1).0;
    let midnight = LogTime(s.centre.now().0 / day * day + day);
    let hour = |hours: u64| midnight.plus(Millis::hours(hours));
    // Imports one shift for the day `number`, and returns the resulting schedule.
    let mut import = |number: u64, from: u64, to: u64| {
        let part = SchedulePart {
            count: 1,
            from_ms: hour(24 * number).0,
            to_ms: hour(24 * number + 24).0,
            agents: vec![encode_schedule("anna", [hour(from)..hour(to)])],
            ..Default::default()
        };
        s.apply_ok(ADMIN, WorkforceCommand::ImportSchedule { part: Box::new(part) });
        periods(s.centre.schedules().of(&agent("anna")).unwrap()).collect::<Vec<_>>()
    };
    import(0, 22, 30);
    assert_eq!(import(1, 46, 54), [hour(22)..hour(30), hour(46)..hour(54)]);
    assert_eq!(import(0, 9, 17), [hour(9)..hour(17), hour(46)..hour(54)]);
}

fn overflow_loans() -> WorkforceCommand {
    let (helper, duration) = (Some(queue("cards")), Millis::minutes(10));
    WorkforceCommand::Reroute { queue: queue("loans"), helper, duration, expected: None }
}

fn loans(s: &Scene) -> QueueConfig {
    let mut queues = s.centre.tables().queues();
    (*queues.find(|it| it.id().as_str() == "loans").unwrap().config).clone()
}

#[test]
fn temporary_routing_expires_or_is_undone() {
    let mut s = scene();
    let (original, restore) =
        (loans(&s), WorkforceCommand::RestoreRouting { queue: queue("loans") });
    s.refused(ADMIN, restore.clone());
    s.apply_ok(ADMIN, overflow_loans());
    assert_ne!(loans(&s), original);
    assert_eq!(restored(&s.centre).temporary_routings(), s.centre.temporary_routings());
    s.apply_ok(ADMIN, restore);
    assert_eq!(loans(&s), original);

    // A second change extends the first, and keeps the original routing.
    for _ in 0..2 {
        s.apply_ok(ADMIN, overflow_loans());
        s.advance(Millis::minutes(6));
    }
    assert_ne!(loans(&s), original);
    s.advance(Millis::minutes(4));
    assert_eq!((loans(&s), s.centre.temporary_routings()), (original, Vec::new()));
}

#[test]
fn expiry_keeps_later_edits() {
    let mut s = scene();
    let original = loans(&s);
    s.apply_ok(ADMIN, overflow_loans());
    s.put_queue(QueueConfig { length_max: 7, ..loans(&s) });
    s.advance(Millis::minutes(10));
    assert_eq!(loans(&s), QueueConfig { length_max: 7, ..original.clone() });

    s.apply_ok(ADMIN, overflow_loans());
    let edited = QueueConfig { steps: vec![step_at(0), step_at(30)], ..original };
    s.put_queue(edited.clone());
    assert_eq!(s.centre.temporary_routings(), []);
    s.advance(Millis::minutes(10));
    assert_eq!(loans(&s), edited);
}

#[test]
fn temporary_routing_needs_its_feature_level() {
    let mut s = Scene::at_level(acd::level::TEMPORARY_ROUTING - 1);
    let rejection = s.refused(ADMIN, overflow_loans());
    assert!(matches!(rejection, acd::rejection::Rejection::NeedsUpgrade { .. }), "{rejection:?}");
}
