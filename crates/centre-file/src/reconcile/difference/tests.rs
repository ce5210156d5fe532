use acd::config::{SkillOptions, WholeSkill};
use acd::text::Label;

use super::*;
use crate::CentreFile;

const DAY: u64 = 86_400_000;
/// The tests' current time: 2027-02-01T10:00:00Z.
const NOW: LogTime = LogTime(1_801_476_000_000);

const HOURS: &str = r#"
[settings]
time_zone = "Europe/Kyiv"

[[calendar]]
id = "office"
name = "Office"
time_zone = "Europe/Kyiv"

[calendar.weekly]
mon = ["09:00-18:00"]
thu = ["22:00-02:00"]
"#;

/// Compiles a file into objects as of `at`.
fn compile(toml: &str, at: LogTime) -> Vec<Whole> {
    CentreFile::parse(toml).expect("proper").to_objects(at).expect("proper")
}

fn changes(before: &str, then: LogTime, after: &str, now: LogTime) -> Vec<ObjectChange> {
    let before = compile(before, then);
    let after = compile(after, now);
    let pairs = before.iter().zip(&after);
    pairs
        .filter_map(|(before, after)| changed(&Object::of(after), Revision(1), before, after, now))
        .collect()
}

#[test]
fn extended_hours_are_renewed_not_changed() {
    assert!(
        changes(HOURS, NOW, HOURS, LogTime(NOW.0 + 3_600_000)).is_empty(),
        "no changes on the same day"
    );
    let soon = LogTime(NOW.0 + 200 * DAY);
    assert!(changes(HOURS, NOW, HOURS, soon).is_empty(), "the leader extends them in time");
    let later = LogTime(NOW.0 + 330 * DAY);
    let found = changes(HOURS, NOW, HOURS, later);
    let whats: Vec<_> = found.iter().map(|change| (change.object.kind, change.kind)).collect();
    assert_eq!(
        whats,
        [(ObjectKind::Calendar, ChangeKind::Renewed), (ObjectKind::Settings, ChangeKind::Renewed)]
    );
    let fields: Vec<_> = found[0].fields.iter().map(|field| field.field.as_str()).collect();
    assert_eq!(fields, ["covers_until"], "the diff does not list every instant");
    let [days] = &found[1].fields[..] else { panic!("{:?}", found[1].fields) };
    assert_eq!(days.field, "day_starts");
}

#[test]
fn different_hours_are_changed_regardless_of_horizon() {
    let later = LogTime(NOW.0 + 30 * DAY);
    let closed_early = HOURS.replace("09:00-18:00", "09:00-17:00");
    let found = changes(HOURS, NOW, &closed_early, later);
    assert_eq!((found[0].object.kind, found[0].kind), (ObjectKind::Calendar, ChangeKind::Changed));
    let other_days = HOURS.replacen("Europe/Kyiv", "Asia/Tokyo", 1);
    let found = changes(HOURS, NOW, &other_days, later);
    let settings = found.iter().find(|change| change.object.kind == ObjectKind::Settings);
    assert_eq!(settings.map(|change| change.kind), Some(ChangeKind::Changed));
    // A renewal with a new name counts as a change.
    let renamed = HOURS.replace("\"Office\"", "\"Hours\"");
    assert_eq!(changes(HOURS, NOW, &renamed, later)[0].kind, ChangeKind::Changed);
}

#[test]
fn changed_hours_are_named_as_entered() {
    let before =
        HOURS.replace("[calendar.weekly]", "holidays = [\"2027-03-08\"]\n[calendar.weekly]");
    let after = before
        .replace("2027-03-08", "2028-01-01")
        .replace("09:00-18:00\"]", "10:00-18:00\"]\nfri = [\"09:00-12:00\"]")
        .replacen("Europe/Kyiv", "Asia/Tokyo", 1);
    let found = changes(&before, NOW, &after, LogTime(NOW.0 + 30 * DAY));
    let lines: Vec<_> = found.iter().flat_map(|it| &it.fields).map(ToString::to_string).collect();
    let expected = [
        "holiday removed: 8 March 2027",
        "holiday added: 1 January 2028",
        r#"weekly.mon: ["09:00-18:00"] → ["10:00-18:00"]"#,
        r#"weekly.fri: ["09:00-12:00"]"#,
        r#"time_zone: "Europe/Kyiv" → "Asia/Tokyo""#,
    ];
    assert_eq!(lines, expected);
    let ukrainian = i18n::Language::Ukrainian.scope(|| found[0].fields[1].to_string());
    assert_eq!(ukrainian, "додано свято: 1 січня 2028");
}

#[test]
fn long_lists_of_instants_are_abbreviated() {
    let few_of = |count: usize| {
        let texts: Vec<_> = (0..count).map(|n| n.to_string()).collect();
        abbreviate_list(&texts.iter().collect::<Vec<_>>())
    };
    assert_eq!(few_of(0), None);
    assert_eq!(few_of(3).as_deref(), Some("0, 1, 2"));
    assert_eq!(few_of(5).as_deref(), Some("0, 1, 2 and 2 more"));
}

#[test]
fn new_object_reports_only_non_default_fields() {
    let toml =
        "[[queue]]\nid = \"q\"\nname = \"Q\"\nwrap_up = \"0s\"\nstrategy = \"longest-idle\"\n";
    let [queue] = &compile(toml, NOW)[..] else { panic!("one object") };
    let change = added(&Object::of(queue), queue);
    let field = |field: &str, after: &str| FieldChange {
        field: field.into(),
        before: None,
        after: Some(after.into()),
    };
    assert_eq!(change.fields, [field("name", "\"Q\""), field("wrap_up", "\"0s\"")]);
    assert_eq!(change.revision, Revision(0));
    let skill = WholeSkill {
        id: acd::ids::SkillId::new("english").expect("a slug"),
        name: Label::new("English").expect("a label"),
        options: SkillOptions::default(),
    };
    let change = added(&Object { kind: ObjectKind::Skill, id: "english".into() }, &skill.into());
    assert_eq!(change.fields, [field("name", "\"English\"")]);
    let calendar = compile(HOURS, NOW).remove(0);
    let change = added(&Object::of(&calendar), &calendar);
    let names: Vec<_> = change.fields.iter().map(|field| field.field.as_str()).collect();
    assert_eq!(names, ["name", "time_zone", "weekly.mon", "weekly.thu"]);
}
