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
    let later = LogTime(NOW.0 + 30 * DAY);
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
fn removed_and_added_instants_are_reported() {
    let holiday =
        HOURS.replace("[calendar.weekly]", "holidays = [\"2027-02-08\"]\n\n[calendar.weekly]");
    let found = changes(HOURS, NOW, &holiday, NOW);
    let [change] = &found[..] else { panic!("{found:?}") };
    let expected = FieldChange {
        field: "open".into(),
        before: Some("2027-02-08T07:00:00Z/2027-02-08T16:00:00Z".into()),
        after: None,
    };
    assert_eq!(change.fields, [expected]);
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
    let open = change.fields.last().expect("fields");
    assert_eq!((&*open.field, open.after.as_deref()), ("open", Some("115 opening periods")));
}
